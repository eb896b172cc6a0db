// SPDX-License-Identifier: LGPL-2.1-or-later
/* A catch-up by snapshot neither chooses between diverged logs nor overwrites one. P21d, P21e */
#include <linux/paxos.h>

#include "source.h"

/* Get the lowest decided prefix with which a member may ask for a snapshot. */
uint64_t source_least_prefix(uint64_t reported, bool is_silent)
{
	return is_silent || reported < SOURCE_BEHIND_MAX ? 0 : reported - SOURCE_BEHIND_MAX;
}

bool source_may_send(uint32_t standing)
{
	return !standing || standing == PAXOS_STANDING_CONFIRMED;
}

bool source_is_fit(const struct source_answer *source, const struct source_receiver *receiver)
{
	if (source->hashes == HASHES_DIFFER || !source_may_send(source->standing))
		return false;
	/* A source without the mark may just not have met the other side yet. */
	if (!source->standing && !receiver->standing)
		return !receiver->sees_mark;
	/* The receiver's log may be one side of the difference. */
	if (receiver->prefix && source->hashes != HASHES_EQUAL)
		return false;
	if (!source->standing)
		return receiver->standing == PAXOS_STANDING_CONFIRMED;
	/* The receiver's vote would confirm a log that it has only copied. */
	return source->is_witness || !receiver->has_vote;
}
