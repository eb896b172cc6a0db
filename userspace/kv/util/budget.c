// SPDX-License-Identifier: GPL-2.0
/* See budget.h. */
#include "budget.h"

#define TRIPS	2	/* of a write at a follower, among five voters */

bool budget_is_open(const struct budget *b)
{
	return b->flying < BUDGET_LEAST + b->for_links;
}

void budget_note_sent(struct budget *b, size_t bytes)
{
	b->flying += bytes;
}

void budget_end_burst(struct budget *b, uint64_t now)
{
	if (b->timed_left)
		return;
	b->timed = b->flying;
	b->timed_left = b->flying;
	b->timed_at = now;
}

void budget_note_done(struct budget *b, size_t bytes, uint64_t now, uint64_t trip)
{
	/* A refusal may come sooner than a round trip. */
	const uint64_t took = MAX(now - b->timed_at, trip) + 1;

	b->flying -= bytes;
	if (!b->timed_left)
		return;
	b->timed_left -= MIN(b->timed_left, bytes);
	if (!b->timed_left)
		b->for_links = (size_t)(TRIPS * trip * b->timed / took);
}
