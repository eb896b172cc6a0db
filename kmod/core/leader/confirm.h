/* SPDX-License-Identifier: GPL-2.0 */
/* The answering side of a linearizable read: the point, and the voters that confirm it. P26 */
#ifndef _PAXOS_CORE_CONFIRM_H
#define _PAXOS_CORE_CONFIRM_H

#include "state/state.h"
#include "types/ballot.h"

/*
 * Get the number of loyal voters that confirm a point. They overlap with each quorum of the larger
 * size, and a decision at a higher ballot needs quorums of both sizes.
 */
static inline u8 paxos_confirm_size(const struct paxos_core *core)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;

	return min(quorum->phase_1, quorum->phase_2);
}

/* A node that does not vote may have forgotten a higher promise. */
static inline bool paxos_confirm_is_loyal(const struct paxos_core *core, u64 ballot)
{
	return core->state == PAXOS_STATE_VOTING &&
	       !paxos_ballot_outbids(core->highest_promised, ballot);
}

/* Do this node and one other loyal voter confirm a point? */
static inline bool paxos_confirm_by_pair(const struct paxos_core *core, u64 ballot)
{
	return paxos_confirm_is_loyal(core, ballot) && paxos_confirm_size(core) <= 2;
}

bool paxos_confirm_poll(struct paxos_core *core, u8 from, u64 ballot, u64 *point);
enum paxos_reason paxos_confirm_keep(struct paxos_core *core, u8 from,
				     const struct paxos_barrier_msg *question,
				     struct paxos_outbox *ob);
u64 paxos_confirm_take(struct paxos_core *core, struct paxos_outbox *ob);

#endif
