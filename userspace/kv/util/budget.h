/* SPDX-License-Identifier: GPL-2.0 */
/*
 * How many bytes a queue of commands may have in the log's handle. The handle keeps the order of
 * its values, so any short command waits for all of them. The budget is what keeps the group busy:
 * BUDGET_LEAST for the disks, and for the links what the log takes in two round trips.
 */
#ifndef KV_BUDGET_H
#define KV_BUDGET_H

#include "base.h"

#define BUDGET_LEAST	(512 * KIB)	/* a journal writes one batch, while the next one fills */

/* All zero is a budget with nothing in flight. Times are in us. */
struct budget {
	size_t flying;
	size_t for_links;
	size_t timed;		/* @flying at @timed_at */
	size_t timed_left;	/* of these, the bytes without a result; 0 = none are timed */
	uint64_t timed_at;
};

bool budget_is_open(const struct budget *b);
void budget_note_sent(struct budget *b, size_t bytes);
/* The queue has sent all that it can for now. */
void budget_end_burst(struct budget *b, uint64_t now);
/* @trip is a round trip to a quorum, without a disk. */
void budget_note_done(struct budget *b, size_t bytes, uint64_t now, uint64_t trip);

#endif /* KV_BUDGET_H */
