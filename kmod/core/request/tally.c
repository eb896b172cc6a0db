// SPDX-License-Identifier: GPL-2.0
/* The tally counts the votes for values that this node proposed. P18 */

#include "leader/leader.h"
#include "leader/stream.h"
#include "proposal.h"
#include "replica/catchup.h"
#include "replica/learner.h"
#include "tally.h"
#include "types/ballot.h"

/*
 * Announce that @instance is decided. If the previous DECIDED message ends just before @instance,
 * extend that message instead of adding a new one.
 */
static void announce_decided(struct paxos_core *core, u64 ballot, u64 instance,
			     struct paxos_out **last, struct paxos_outbox *ob)
{
	struct paxos_out *out = *last;

	if (out && out->msg.decided.upto + 1 == instance) {
		out->msg.decided.upto = instance;
		return;
	}
	out = paxos_outbox_message(ob, PAXOS_WIRE_DECIDED, paxos_core_members(core));
	if (!out)
		return;
	out->msg.decided.ballot = ballot;
	out->msg.decided.first = instance;
	out->msg.decided.upto = instance;
	*last = out;
}

/* Find the value that got the votes. Look in the slot, and then in the proposals. */
static struct paxos_value *counted_value(struct paxos_core *core, struct paxos_slot *slot)
{
	struct paxos_value *value = paxos_log_value(slot, &slot->tally.id);

	return value ? value : paxos_proposal_value(core, slot->instance, &slot->tally.id);
}

static enum paxos_reason count_vote(struct paxos_core *core, u8 from, u64 ballot,
				    const struct paxos_entry *entry, struct paxos_slot *slot,
				    struct paxos_out **decided, struct paxos_outbox *ob)
{
	struct paxos_value *value;

	/* P18: only votes for the same value at the same ballot add up. */
	if (!slot || slot->chosen || slot->tally.ballot != ballot ||
	    !paxos_vid_equal(&slot->tally.id, &entry->id))
		return PAXOS_REASON_STALE;
	if (slot->tally.voters & paxos_node_bit(from))
		return PAXOS_REASON_DUPLICATE;
	slot->tally.voters |= paxos_node_bit(from);
	if (!paxos_quorum_has(slot->tally.voters, core->membership.options.quorum.phase_2))
		return PAXOS_REASON_OK;
	if (paxos_core_leads(core, ballot))
		paxos_leader_counted(core, entry->instance);
	else
		announce_decided(core, ballot, entry->instance, decided, ob);
	if (slot->vval && paxos_vid_equal(&slot->vval->id, &entry->id)) {
		paxos_learner_vote_chosen(core, slot, ob);
		return PAXOS_REASON_OK;
	}
	value = counted_value(core, slot);
	if (value)
		return paxos_learner_chosen(core, slot, value, ob);
	/*
	 * The value is chosen, but this node no longer has it: the proposer released its ballot,
	 * and afterwards this node voted for another value. So learn the chosen value from the
	 * voter that sent this vote.
	 */
	paxos_catchup_set_target(core, from, entry->instance);
	return PAXOS_REASON_OK;
}

/**
 * paxos_tally_accepted - receive ACCEPTED: count votes for values that this node proposed
 * @core: the group
 * @from: the sender; the step has checked that it is a voter
 * @msg: the message
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(entries).
 * Return: PAXOS_REASON_OK, or the reason for the first vote that was not counted.
 */
enum paxos_reason paxos_tally_accepted(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	enum paxos_reason first = PAXOS_REASON_OK;
	struct paxos_out *decided = NULL;
	struct paxos_slot *slot = NULL;
	u16 i;

	if (paxos_ballot_node(msg->accepted.ballot) != core->config.node)
		return PAXOS_REASON_NOT_OWNER;
	if (from != core->config.node && msg->n_entries &&
	    paxos_core_leads(core, msg->accepted.ballot))
		paxos_stream_voted(core, from, msg->entry[0].instance, msg->n_entries);
	/* The votes of the slower voters come too late. */
	if (msg->n_entries && msg->entry[msg->n_entries - 1].instance <= core->log.prefix)
		return PAXOS_REASON_STALE;
	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *entry = &msg->entry[i];
		enum paxos_reason reason;

		slot = paxos_log_after(&core->log, slot, entry->instance - 1);
		reason = count_vote(core, from, msg->accepted.ballot, entry, slot, &decided, ob);
		if (first == PAXOS_REASON_OK)
			first = reason;
	}
	return first;
}
