// SPDX-License-Identifier: GPL-2.0
/*
 * Receives FETCH, FRAGMENT, and the VALUES of a stream. This node answers a FETCH with the
 * requested fragments. It stores each fragment and part. When all bytes of a value have arrived,
 * this node hands the value to the code that needs it.
 */

#include "fast/coordinator.h"
#include "fetch.h"
#include "member/change.h"
#include "replica/acceptor.h"
#include "replica/catchup.h"
#include "replica/catchup_serve.h"
#include "replica/fragment.h"
#include "replica/learner.h"
#include "replica/pull.h"
#include "request/intake.h"
#include "request/proposal.h"
#include "state/submission.h"
#include "types/ballot.h"

/* A first request for all fragments of a submission may be due to reordering. A second is not. */
static void note_fetched(struct paxos_core *core, u8 from, const struct paxos_vid *id)
{
	const bool answered = !(core->transfer.nodes & paxos_node_bit(from));

	if (answered && paxos_vid_equal(&core->submissions.fetched, id))
		paxos_flow_lost(core, from);
	core->submissions.fetched = *id;
}

/**
 * paxos_fetch_serve - receive FETCH: send fragments
 * @core: the group
 * @from: the member that needs them
 * @msg: the message
 * @ob: the outbox
 *
 * Return: PAXOS_REASON_OK; UNKNOWN if this node does not have the value; or why the request cannot
 * wait in the queue.
 */
enum paxos_reason paxos_fetch_serve(struct paxos_core *core, u8 from,
				    const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	const struct paxos_entry *entry = &msg->entry[0];
	struct paxos_slot *slot = paxos_log_find(&core->log, entry->instance);
	struct paxos_value *value = NULL;

	if (slot)
		value = paxos_log_value(slot, &entry->id);
	if (!value)
		value = paxos_change_kept(core, entry);
	if (!value)
		value = entry->instance ?
			paxos_proposal_value(core, entry->instance, &entry->id) :
			paxos_submission_value(core, &entry->id);
	if (!value)
		return PAXOS_REASON_UNKNOWN;
	if (!entry->instance)
		note_fetched(core, from, &entry->id);
	return paxos_transfer_receive_fetch(core, from, msg, value, ob);
}

static bool is_fetched(const struct paxos_core *core, const struct paxos_entry *entry)
{
	return paxos_proposal_wants(core, entry->instance, &entry->id) ||
	       paxos_coordinator_wants(core, entry->instance, &entry->id);
}

/*
 * Called when a fragment arrives and this node is not reassembling the fragment's value. May this
 * node begin a reassembly? It may if the instance is undecided and one of the following is true:
 *
 * - A proposal of this node needs the value.
 * - This node leads, and needs the value to recover an instance of a fast round.
 * - This node could vote at the fragment's ballot, and the sender owns that ballot. This case
 *   exists because a fragment may arrive before its ACCEPT.
 */
static bool may_begin(const struct paxos_core *core, u8 from, const struct paxos_slot *slot,
		      const struct paxos_entry *entry)
{
	if (slot->chosen)
		return false;
	if (is_fetched(core, entry))
		return true;
	return core->state == PAXOS_STATE_VOTING && entry->ballot != PAXOS_BALLOT_CHOSEN &&
	       paxos_ballot_node(entry->ballot) == from &&
	       !paxos_ballot_outbids(paxos_acceptor_promised(core, slot), entry->ballot);
}

/* Handle a complete, undamaged value: record it as chosen, or vote for it, or propose it. */
static enum paxos_reason complete_value(struct paxos_core *core, struct paxos_slot *slot,
					struct paxos_outbox *ob)
{
	const struct paxos_reassembly r = slot->reassembly;
	struct paxos_value *value = paxos_value_get(r.value);
	enum paxos_reason reason = PAXOS_REASON_OK;

	if (r.flags & PAXOS_REASSEMBLY_CHOSEN) {
		reason = paxos_learner_chosen(core, slot, value, ob);
	} else if (r.flags & PAXOS_REASSEMBLY_ACCEPT) {
		reason = paxos_acceptor_vote(core, r.from, slot, r.ballot, value, ob);
		if (reason == PAXOS_REASON_OK)
			paxos_acceptor_answer(core, r.from, r.ballot, slot, ob);
		else
			paxos_acceptor_refuse(core, r.from, r.ballot, slot->instance,
					      reason, ob);
	}
	if (!slot->chosen)
		paxos_proposal_have(core, r.from, slot, value, ob);
	paxos_value_put(value);
	return reason;
}

/*
 * Called if a value is complete but its digest is wrong. This node still needs the value if the
 * value is chosen, if an ACCEPT has asked for a vote on it, or if a proposal waits for it. In these
 * cases, request the value from all members except the sender. Otherwise drop the value.
 */
static void fetch_again(struct paxos_core *core, struct paxos_slot *slot, u8 from,
			struct paxos_outbox *ob)
{
	struct paxos_reassembly *reassembly = &slot->reassembly;

	if (!(reassembly->flags & (PAXOS_REASSEMBLY_ACCEPT | PAXOS_REASSEMBLY_CHOSEN)) &&
	    !paxos_proposal_wants(core, slot->instance, &reassembly->value->id)) {
		paxos_log_set_reassembly(&core->log, slot, NULL);
		return;
	}
	paxos_fragment_fetch_again(core, slot, from, ob);
}

/* Called when the last bytes of the slot's reassembly have come from @from. */
static enum paxos_reason check_value(struct paxos_core *core, struct paxos_slot *slot, u8 from,
				     struct paxos_outbox *ob)
{
	if (!paxos_value_is_intact(slot->reassembly.value, core->descent.origin)) {
		fetch_again(core, slot, from, ob);
		return PAXOS_REASON_DIGEST;
	}
	return complete_value(core, slot, ob);
}

/**
 * paxos_fetch_receive - receive FRAGMENT
 * @core: the group
 * @from: the member that sent it
 * @msg: the message
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK, or why the fragment was dropped.
 */
enum paxos_reason paxos_fetch_receive(struct paxos_core *core, u8 from,
				      const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	const struct paxos_entry *entry = &msg->entry[0];
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_reassembly *reassembly;
	struct paxos_value *value;
	struct paxos_slot *slot;

	if (!entry->instance)
		return paxos_intake_receive_fragment(core, from, msg, ob);
	value = paxos_change_kept(core, entry);
	if (!value) {
		slot = paxos_log_slot(&core->log, entry->instance, &reason);
		if (!slot)
			return reason;
		value = paxos_log_value(slot, &entry->id);
	}
	if (value)
		return paxos_change_repair(core, value, entry) ? PAXOS_REASON_OK :
								 PAXOS_REASON_DUPLICATE;
	reassembly = &slot->reassembly;
	if (!paxos_fragment_is_of(reassembly->value, entry)) {
		const u8 flags = is_fetched(core, entry) ? PAXOS_REASSEMBLY_FETCHED : 0;

		if (!may_begin(core, from, slot, entry))
			return PAXOS_REASON_UNWANTED;
		if (!paxos_log_has_room(&core->log, slot, entry->length))
			return PAXOS_REASON_WINDOW;
		reason = paxos_fragment_begin(core, slot, entry, entry->ballot, flags, from);
		if (reason != PAXOS_REASON_OK)
			return reason;
	}
	if (!(reassembly->missing & paxos_fragment_carried(msg)))
		return PAXOS_REASON_DUPLICATE;
	paxos_fragment_store(reassembly, msg->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE,
			     entry->bytes, paxos_wire_fragment_bytes(msg), false);
	if (reassembly->flags & PAXOS_REASSEMBLY_CHOSEN)
		paxos_catchup_progress(core, from);
	else if (entry->ballot == core->leader.ballot)
		paxos_core_feed(core);
	if (reassembly->missing) {
		/*
		 * Fragments are sent in order. So if the final fragment has arrived, assume that
		 * the missing ones are lost.
		 */
		if ((reassembly->flags & ~PAXOS_REASSEMBLY_FETCHED) && paxos_fragment_is_last(msg))
			paxos_fragment_fetch(core, slot, paxos_node_bit(from), ob);
		return PAXOS_REASON_OK;
	}
	return check_value(core, slot, from, ob);
}

static enum paxos_reason take_bytes(struct paxos_core *core, u8 from, struct paxos_slot *slot,
				    const struct paxos_entry *entry, struct paxos_outbox *ob)
{
	paxos_fragment_store(&slot->reassembly, entry->offset, entry->bytes,
			     entry->carried ? entry->length : entry->part, false);
	return slot->reassembly.missing ? PAXOS_REASON_STALE : check_value(core, slot, from, ob);
}

/* Take the value of a member's vote, for this new leader to propose. It is no vote of this node. */
static enum paxos_reason take_vote(struct paxos_core *core, u8 from, struct paxos_slot *slot,
				   const struct paxos_entry *entry, struct paxos_outbox *ob)
{
	enum paxos_reason reason;

	if (slot->chosen || paxos_log_value(slot, &entry->id))
		return PAXOS_REASON_DUPLICATE;
	if (slot->vbal == core->grant.ballot)
		return PAXOS_REASON_UNWANTED;
	reason = paxos_fragment_begin(core, slot, entry, core->grant.ballot,
				      PAXOS_REASSEMBLY_FETCHED, from);
	if (reason != PAXOS_REASON_OK && reason != PAXOS_REASON_DUPLICATE)
		return reason;
	return take_bytes(core, from, slot, entry, ob);
}

/*
 * Take an entry of a stream. Returns PAXOS_REASON_STALE if the value is not complete yet.
 *
 * P36: values above a gap must leave room for the value of the gap, so the limit of the window's
 * bytes applies unless the entry is @in_order.
 */
static enum paxos_reason take_streamed(struct paxos_core *core, u8 from,
				       const struct paxos_entry *entry, bool in_order,
				       struct paxos_outbox *ob)
{
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_slot *slot;

	if (!entry->chosen && entry->instance >= core->grant.first)
		return PAXOS_REASON_UNWANTED;
	if (in_order && entry->chosen && entry->carried)
		return paxos_learner_claim(core, from, entry, ob);
	slot = paxos_log_slot(&core->log, entry->instance, &reason);
	if (!slot)
		return reason;
	if (!in_order && paxos_log_is_bare(slot) &&
	    !paxos_log_has_room(&core->log, slot, entry->length))
		return PAXOS_REASON_WINDOW;
	if (!entry->chosen)
		return take_vote(core, from, slot, entry, ob);
	reason = paxos_learner_claim(core, from, entry, ob);
	if (slot->chosen || (reason != PAXOS_REASON_OK && reason != PAXOS_REASON_DUPLICATE))
		return reason;
	return take_bytes(core, from, slot, entry, ob);
}

/**
 * paxos_fetch_stream - receive VALUES that belong to a stream
 * @core: the group
 * @from: the member that sent them
 * @msg: the message
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(entries).
 * Return: PAXOS_REASON_OK, or why the first entry was dropped. If the member has trimmed instances
 * that this node still needs, no entry is read, and the result is that of paxos_catchup_trimmed().
 */
__flatten
enum paxos_reason paxos_fetch_stream(struct paxos_core *core, u8 from,
				     const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	enum paxos_reason first = PAXOS_REASON_OK;
	u16 i;

	paxos_learner_log_seen(core, from, msg);
	if (msg->values.trim > core->log.prefix)
		return paxos_catchup_trimmed(core, from, msg, ob);
	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *entry = &msg->entry[i];
		const bool in_order = entry->instance <= core->log.prefix + 1 + i;
		const enum paxos_reason reason = take_streamed(core, from, entry, in_order, ob);

		if (reason == PAXOS_REASON_OK)
			paxos_catchup_learned(core);
		else if (first == PAXOS_REASON_OK && reason != PAXOS_REASON_STALE)
			first = reason;
		if (reason == PAXOS_REASON_POOL_EMPTY || reason == PAXOS_REASON_FULL ||
		    reason == PAXOS_REASON_WINDOW)
			break;
	}
	paxos_pull_received(core, from, msg, i, ob);
	return first;
}
