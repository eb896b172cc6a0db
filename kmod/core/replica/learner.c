// SPDX-License-Identifier: GPL-2.0
/* The learner records chosen values. It also learns them from other members. P17 to P22 */

#include "catchup.h"
#include "fragment.h"
#include "learner.h"
#include "state/divergence.h"
#include "types/ballot.h"

static void note_chosen(struct paxos_core *core, struct paxos_slot *slot, struct paxos_outbox *ob)
{
	const u64 record = paxos_core_record(core);

	/*
	 * If this node has voted for the chosen value, the journal stores the value with that vote.
	 * Otherwise mark the slot, so that the journal writes the chosen value.
	 */
	if (!slot->vval || !paxos_vid_equal(&slot->vval->id, &slot->chosen->id))
		slot->record = record;
	if (core->proposals)
		paxos_core_tell_chosen(core, slot, ob);
}

/**
 * paxos_learner_chosen - record that a value is chosen
 * @core: the group
 * @slot: the instance
 * @value: the value, complete; the slot takes a reference
 * @ob: the outbox
 *
 * The caller knows that the value is chosen for one of these reasons:
 *
 * - This node has counted a quorum of votes for the value. P18, P18b
 * - This node voted for the value at some ballot, and a member announced a decision at the same
 *   ballot. P18a
 * - A member sent the value as a chosen one.
 *
 * The decided prefix rises at the end of the step.
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK; DUPLICATE if this node already knew that the value is chosen; or
 * DISAGREEMENT if another value is chosen, which violates P17 and raises an alarm.
 */
enum paxos_reason paxos_learner_chosen(struct paxos_core *core, struct paxos_slot *slot,
				       struct paxos_value *value, struct paxos_outbox *ob)
{
	if (slot->chosen) {
		if (paxos_vid_equal(&slot->chosen->id, &value->id))
			return PAXOS_REASON_DUPLICATE;
		paxos_divergence_disagree(core, 0, slot->instance, ob);
		return PAXOS_REASON_DISAGREEMENT;
	}
	paxos_log_set_chosen(&core->log, slot, value);
	if (slot->reassembly.value)
		paxos_log_set_reassembly(&core->log, slot, NULL);
	note_chosen(core, slot, ob);
	return PAXOS_REASON_OK;
}

/*
 * P18a: a classic ballot has one value in an instance. So if this node is still collecting the
 * value of an ACCEPT at the decided @ballot, it need only fetch the rest.
 */
static void choose_reassembly(struct paxos_reassembly *r, u64 ballot)
{
	if (!r->value || r->flags != PAXOS_REASSEMBLY_ACCEPT || r->ballot != ballot)
		return;
	r->flags = PAXOS_REASSEMBLY_CHOSEN | PAXOS_REASSEMBLY_STREAMED;
	r->ballot = PAXOS_BALLOT_CHOSEN;
}

/* P18a */
static bool is_open_vote_at(const struct paxos_slot *slot, u64 ballot)
{
	return slot && !slot->chosen && slot->vval && slot->vbal == ballot;
}

/* Choose the votes at @ballot from @s to @upto. Returns true if the prefix can pass them all. */
static bool choose_votes(struct paxos_core *core, u64 ballot, u64 s, u64 upto,
			 struct paxos_outbox *ob)
{
	struct paxos_slot *slot = NULL;
	bool complete = true;

	for (; s <= upto; s++) {
		slot = paxos_log_after(&core->log, slot, s - 1);
		if (is_open_vote_at(slot, ballot))
			paxos_learner_vote_chosen(core, slot, ob);
		else if (slot && !slot->chosen)
			choose_reassembly(&slot->reassembly, ballot);
		/* The decided prefix stops at a damaged change of the membership. */
		complete &= slot && slot->chosen && slot->chosen->kind != PAXOS_KIND_MEMBERSHIP;
	}
	return complete;
}

/*
 * Like choose_votes(), which would walk all proposals for each instance. Tell the proposals in one
 * walk, and hide them meanwhile. P34
 */
static noinline bool choose_votes_beside_proposals(struct paxos_core *core, u64 ballot, u64 first,
						   u64 upto, struct paxos_outbox *ob)
{
	struct paxos_proposal *all = core->proposals, *p;
	bool complete;

	for (p = all; p; p = p->next) {
		const u64 instance = paxos_proposal_awaited(p);
		const struct paxos_slot *slot = paxos_log_find(&core->log, instance);

		if (instance >= first && instance <= upto && is_open_vote_at(slot, ballot))
			paxos_core_tell_proposal(p, slot->vval, ob);
	}
	core->proposals = NULL;
	complete = choose_votes(core, ballot, first, upto, ob);
	core->proposals = all;
	return complete;
}

/**
 * paxos_learner_decided - receive DECIDED: a quorum voted at one ballot
 * @core: the group
 * @from: the member that counted the votes
 * @d: ballot and range of instances
 * @ob: the outbox
 *
 * P18a: DECIDED contains a ballot, and does not say which values are chosen. If this node's vote in
 * an instance of the range has exactly that ballot, the value of the vote is chosen. For all other
 * instances of the range, this node has to ask a member for the value.
 *
 * Context: any, under the group's lock; O(range + proposals).
 * Return: PAXOS_REASON_OK; DUPLICATE if the decided prefix covers the range; or FAST if the ballot
 * is not classic.
 */
enum paxos_reason paxos_learner_decided(struct paxos_core *core, u8 from,
					const struct paxos_decided *d, struct paxos_outbox *ob)
{
	u64 s = max(d->first, core->log.prefix + 1);
	u64 upto = min(d->upto, paxos_log_window_end(&core->log));
	bool complete = s == core->log.prefix + 1 && upto == d->upto;

	if (d->ballot == core->leader.ballot)
		core->leader.announced = max(core->leader.announced, d->upto);
	if (d->upto <= core->log.prefix)
		return PAXOS_REASON_DUPLICATE;
	if (!paxos_ballot_is_classic(d->ballot))
		return PAXOS_REASON_FAST;
	if (core->proposals && core->proposals->next)
		complete &= choose_votes_beside_proposals(core, d->ballot, s, upto, ob);
	else
		complete &= choose_votes(core, d->ballot, s, upto, ob);
	if (!complete)
		paxos_catchup_set_target(core, from, d->upto);
	return PAXOS_REASON_OK;
}

/**
 * paxos_learner_claim - learn a chosen value from a member
 * @core: the group
 * @from: the member
 * @entry: the instance and the value's id; it also has the value's bytes unless the value is long
 * @ob: the outbox
 *
 * If the entry lacks the bytes and this node does not have them, this node begins to fetch them.
 * This node records the value as chosen only when all bytes have arrived. The caller stores a part.
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK, or why this node learned nothing new.
 */
enum paxos_reason paxos_learner_claim(struct paxos_core *core, u8 from,
				      const struct paxos_entry *entry, struct paxos_outbox *ob)
{
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_value *value;
	struct paxos_slot *slot;
	bool coming;

	if (entry->instance <= core->log.trim)
		return PAXOS_REASON_DUPLICATE;
	slot = paxos_log_slot(&core->log, entry->instance, &reason);
	if (!slot)
		return reason;
	if (slot->chosen) {
		if (paxos_vid_equal(&slot->chosen->id, &entry->id))
			return PAXOS_REASON_DUPLICATE;
		paxos_divergence_disagree(core, from, entry->instance, ob);
		return PAXOS_REASON_DISAGREEMENT;
	}
	/* When this node catches up, the slot is usually empty and the entry has the bytes. */
	if (entry->carried && paxos_log_is_bare(slot)) {
		value = paxos_fragment_copy_inline(core, entry, false, &reason);
		if (value) {
			paxos_log_fill(&core->log, slot, value);
			note_chosen(core, slot, ob);
			return PAXOS_REASON_OK;
		}
	} else {
		value = paxos_fragment_find_value(core, slot, entry, false, &reason);
	}
	if (value) {
		reason = paxos_learner_chosen(core, slot, value, ob);
		paxos_value_put(value);
		return reason;
	}
	if (reason == PAXOS_REASON_DIGEST)
		paxos_fragment_fetch_others(core, slot, entry, PAXOS_BALLOT_CHOSEN,
					    PAXOS_REASSEMBLY_CHOSEN, from, ob);
	if (reason != PAXOS_REASON_OK)
		return reason;
	coming = slot->reassembly.flags & PAXOS_REASSEMBLY_CHOSEN;
	/*
	 * This node is fetching one value as the chosen one, and now a member reports another value
	 * as chosen. One of the two reports is false. The false report may name a value that does
	 * not exist. No member could send the bytes of that value, so a fetch of it would never
	 * end. So always switch to the value that was reported last, until one of the values is
	 * complete.
	 */
	if (coming && !paxos_vid_equal(&slot->reassembly.value->id, &entry->id)) {
		paxos_divergence_contradict(core, from, entry->instance, ob);
		paxos_log_set_reassembly(&core->log, slot, NULL);
		coming = false;
	}
	reason = paxos_fragment_begin(core, slot, entry, PAXOS_BALLOT_CHOSEN,
				      PAXOS_REASSEMBLY_CHOSEN, from);
	if (reason != PAXOS_REASON_OK && reason != PAXOS_REASON_DUPLICATE)
		return reason;
	if (!entry->part)
		paxos_fragment_fetch(core, slot, paxos_node_bit(from), ob);
	/* If this node was fetching the value already, it has learned nothing new. */
	return coming ? PAXOS_REASON_DUPLICATE : PAXOS_REASON_OK;
}

/* Record the part of the log that the sender of a VALUES has. */
void paxos_learner_log_seen(struct paxos_core *core, u8 from, const struct paxos_msg *msg)
{
	paxos_core_peer(core, from)->trim = msg->values.trim;
	paxos_learner_prefix_seen(core, from, msg->values.prefix);
}

/**
 * paxos_learner_values - receive VALUES outside a stream: learn chosen values
 * @core: the group
 * @from: the member that sent them
 * @msg: the message
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(entries).
 * Return: the first result of paxos_learner_claim() that is not PAXOS_REASON_OK, or PAXOS_REASON_OK
 * if there is no such result. If the member has trimmed instances that this node still needs, no
 * entry is read, and the result is PAXOS_REASON_UNWANTED.
 */
__flatten
enum paxos_reason paxos_learner_values(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	enum paxos_reason first = PAXOS_REASON_OK;
	u16 i;

	paxos_learner_log_seen(core, from, msg);
	/* In fast rounds the leader sends VALUES unasked, and reports only what it has sent. */
	if (!msg->values.asked && core->membership.options.fast &&
	    from == paxos_ballot_node(core->leader.ballot)) {
		paxos_catchup_set_target(core, from, msg->values.prefix);
		paxos_core_feed(core);
	}
	if (msg->values.trim > core->log.prefix)
		return PAXOS_REASON_UNWANTED;
	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *entry = &msg->entry[i];
		const enum paxos_reason reason = paxos_learner_claim(core, from, entry, ob);

		if (first == PAXOS_REASON_OK)
			first = reason;
	}
	return first;
}

/* P18b: a voter may decide before its leader, and its report may overtake its votes. */
static bool awaits_votes(const struct paxos_core *core, const struct paxos_peer *peer)
{
	return peer->order.window && core->log.prefix + 1 >= core->grant.first &&
	       peer->prefix < core->grant.next && !core->grant.streams.overdue;
}

/**
 * paxos_learner_prefix_seen - record the decided prefix of a member
 * @core: the group
 * @from: the member
 * @prefix: its decided prefix
 */
void paxos_learner_prefix_seen(struct paxos_core *core, u8 from, u64 prefix)
{
	struct paxos_peer *peer = paxos_core_peer(core, from);

	peer->prefix = max(peer->prefix, prefix);
	core->highest_named = max(core->highest_named, prefix);
	if (!paxos_core_is_fed(core) && !awaits_votes(core, peer))
		paxos_catchup_set_target(core, from, prefix);
}

/**
 * paxos_learner_leader_prefix - record the decided prefix in a heartbeat
 * @core: the group
 * @from: the leader
 * @msg: the heartbeat
 *
 * The leader reports only instances that it has sent to this node or will not send. So while it is
 * sending values, this node must not ask for higher instances.
 */
void paxos_learner_leader_prefix(struct paxos_core *core, u8 from, const struct paxos_msg *msg)
{
	const u64 prefix = msg->heartbeat.prefix;

	paxos_learner_prefix_seen(core, from, prefix);
	paxos_catchup_set_target(core, from, prefix);
	if (paxos_core_is_fed(core) && msg->heartbeat.ballot == core->leader.ballot &&
	    msg->heartbeat.number > core->leader.number)
		core->catchup.target = min(core->catchup.target, prefix);
}

/* When the leader's stream has stopped, catch up with what other members have reported. */
void paxos_learner_tick(struct paxos_core *core)
{
	u64 members;

	if (!core->leader.fed_until || paxos_core_is_fed(core))
		return;
	core->leader.fed_until = 0;
	for (members = core->members; members; members &= members - 1)
		paxos_catchup_set_target(core, (u8)(__ffs64(members) + 1),
					 core->peer[__ffs64(members)].prefix);
}
