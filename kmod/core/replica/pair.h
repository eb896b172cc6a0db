/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Pairs: if two votes are a quorum, a voter that knows of the leader's durable vote adds its own,
 * and needs no announcement. The leader's side is in leader/notice.c. P18b
 */
#ifndef _PAXOS_CORE_PAIR_H
#define _PAXOS_CORE_PAIR_H

#include "learner.h"
#include "types/ballot.h"

/* Record the durable vote of the owner of @ballot. It may come before the value. */
static inline void paxos_pair_note(const struct paxos_core *core, struct paxos_slot *slot,
				   u64 ballot, const struct paxos_vid *id)
{
	struct paxos_tally *tally = &slot->tally;

	/* A proposal of this node needs its tally for retransmissions. */
	if (tally->ballot &&
	    (ballot <= tally->ballot || paxos_ballot_node(tally->ballot) == core->config.node))
		return;
	tally->ballot = ballot;
	tally->id = *id;
}

/*
 * Get the instance below which this node may count pairs at @ballot, 0 = none. The end of the
 * window may be the last instance of a membership, which the leader must be the first to decide.
 */
static inline u64 paxos_pair_end(const struct paxos_core *core, u64 ballot)
{
	if (!paxos_core_pairs_decide(core) || core->state != PAXOS_STATE_VOTING ||
	    paxos_ballot_node(ballot) == core->config.node)
		return 0;
	return paxos_log_window_end(&core->log);
}

/*
 * Take this node's vote as chosen if the ballot's owner has cast the same. @end is the result of
 * paxos_pair_end() for that vote. Make the ACCEPTED first, because a chosen slot may get none.
 */
static inline void paxos_pair_count(struct paxos_core *core, struct paxos_slot *slot, u64 end,
				    struct paxos_outbox *ob)
{
	if (slot->tally.ballot == slot->vbal && slot->instance < end && !slot->record &&
	    !slot->chosen && paxos_vid_equal(&slot->tally.id, &slot->vval->id))
		paxos_learner_vote_chosen(core, slot, ob);
}

#endif
