// SPDX-License-Identifier: GPL-2.0
/*
 * Fast rounds: the part that every member runs. The leader opens a span of instances with the
 * message ANY. For these instances, any member may send its values straight to the voters. A voter
 * votes for the first value that it receives for an instance. The voter sends its vote to the
 * leader and to the member that sent the value. The leader and that member both count the votes,
 * separately for each value. See Lamport, "Fast Paxos", 2006. P3, P18
 */
#include "fast.h"
#include "leader/quiesce.h"
#include "replica/acceptor.h"
#include "replica/fragment.h"
#include "replica/learner.h"
#include "replica/plausible.h"
#include "state/submission.h"
#include "transport/flow.h"
#include "types/ballot.h"

static_assert(sizeof(struct paxos_fast_tally) <= 256, "a tally fits into a small chunk");
static_assert(PAXOS_VOTERS_MAX <= 16, "a tally has a bit for each voter");

/**
 * paxos_fast_room - get the number of values that a step can still propose at once
 * @ob: the outbox
 *
 * Each value may need two messages in the outbox. One is a FAST_ACCEPT to the voters. The other is
 * an ACCEPTED that contains this node's own vote.
 *
 * Context: any.
 * Return: the number, at most PAXOS_FAST_BATCH.
 */
u32 paxos_fast_room(const struct paxos_outbox *ob)
{
	const int room = min(ob->max_out - ob->n_out,
			     ob->max_entries - ob->n_entries) - PAXOS_FLOW_RESERVE;

	return room < 0 ? 0 : min((u32)room / 2, PAXOS_FAST_BATCH);
}

/**
 * paxos_fast_set_span - replace the span by a later one
 * @core: the group
 * @span: the new span
 *
 * Context: any, under the group's lock.
 */
void paxos_fast_set_span(struct paxos_core *core, const struct paxos_span *span)
{
	core->fast.span = *span;
	core->fast.next = span->from;
	core->fast.drains = false;
}

/**
 * paxos_fast_use - record that a member has proposed a value in an instance of the span
 * @core: the group
 * @instance: the instance
 *
 * P26: if this node leads, every barrier that begins from now on waits for this instance, too.
 *
 * Context: any, under the group's lock.
 */
void paxos_fast_use(struct paxos_core *core, u64 instance)
{
	struct paxos_grant *g = &core->grant;

	core->fast.next = max(core->fast.next, instance + 1);
	if (!paxos_core_has_span(core, g->ballot) || instance < g->next)
		return;
	g->next = instance + 1;
	paxos_quiesce_wake(core);
}

static bool is_in_span(const struct paxos_core *core, u64 ballot, u64 instance)
{
	const struct paxos_span *span = &core->fast.span;

	return ballot == span->ballot && instance >= span->from && instance <= span->upto;
}

/**
 * paxos_fast_receive_any - receive ANY: the leader opens, extends or closes a span
 * @core: the group
 * @from: the voter that sent it
 * @msg: the message
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK, or why it was dropped.
 */
enum paxos_reason paxos_fast_receive_any(struct paxos_core *core, u8 from,
					 const struct paxos_msg *msg)
{
	struct paxos_span *span = &core->fast.span;
	const struct paxos_span *any = &msg->any;

	if (paxos_ballot_node(any->ballot) != from)
		return PAXOS_REASON_NOT_OWNER;
	/*
	 * P39: this function does no plausibility check of the ballot. So accept an ANY only from
	 * the leader that this node follows. The ballot of that leader has already passed the
	 * check.
	 */
	if (paxos_ballot_classic(any->ballot) != core->leader.ballot)
		return PAXOS_REASON_STALE;
	if (any->drain) {
		core->fast.drains = true;
		return PAXOS_REASON_OK;
	}
	if (any->ballot != span->ballot || any->from > span->from)
		paxos_fast_set_span(core, any);
	if (any->from < span->from)
		return PAXOS_REASON_STALE;
	span->upto = max(span->upto, any->upto);
	span->closed |= any->closed;
	return PAXOS_REASON_OK;
}

/*
 * Get the slot for a fast vote. Returns NULL and sets @reason if this node is not voting, or if it
 * cannot get a slot. If this node has not yet voted in the instance at @ballot, the function also
 * fails in two more cases: the instance is decided, or the log has no room for the value.
 * paxos_acceptor_vote() checks the promises later.
 */
static struct paxos_slot *votable_slot(struct paxos_core *core, u64 ballot, u64 instance,
				       u32 length, enum paxos_reason *reason)
{
	struct paxos_slot *slot;

	if (core->state != PAXOS_STATE_VOTING) {
		*reason = PAXOS_REASON_NON_VOTING;
		return NULL;
	}
	slot = paxos_log_slot(&core->log, instance, reason);
	if (!slot || slot->vbal == ballot)
		return slot;
	/*
	 * P3: do not vote in a decided instance. Before a restart, this node may have voted there
	 * for a value that was not chosen. The journal keeps only the chosen value, so the slot
	 * does not show that vote. A vote now could therefore be a second vote at the same ballot.
	 */
	if (slot->chosen)
		*reason = PAXOS_REASON_SETTLED;
	else if (!paxos_log_has_room(&core->log, slot, length))
		*reason = PAXOS_REASON_WINDOW;
	return *reason == PAXOS_REASON_OK ? slot : NULL;
}

/*
 * P3: vote for the first value that arrives for this instance and ballot. Answer any later value by
 * repeating that vote.
 */
static enum paxos_reason vote_fast(struct paxos_core *core, u8 from, u64 ballot,
				   const struct paxos_entry *entry, struct paxos_out **last,
				   struct paxos_outbox *ob)
{
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_value *value;
	struct paxos_slot *slot;

	if (is_in_span(core, ballot, entry->instance))
		paxos_fast_use(core, entry->instance);
	else if (paxos_ballot_node(ballot) != from)
		return PAXOS_REASON_NO_SPAN;
	slot = votable_slot(core, ballot, entry->instance, entry->length, &reason);
	if (!slot)
		return reason;
	if (slot->vbal != ballot) {
		value = entry->value ? paxos_value_get(entry->value) :
			paxos_fragment_find_value(core, slot, entry, false, &reason);
		if (value)
			reason = paxos_acceptor_vote(core, from, slot, ballot, value, ob);
		paxos_value_put(value);
		if (reason != PAXOS_REASON_OK)
			return reason;
	}
	/*
	 * The ACCEPTED goes to the leader and to one other member. Choose that member here. If the
	 * vote is durable, the ACCEPTED is sent now, so it goes to @from. If the vote is not
	 * durable yet, the ACCEPTED waits for the journal. Several members may send values during
	 * that time. In that case, the ACCEPTED goes to the member whose value got the vote.
	 */
	if (slot->record <= core->durable || paxos_vid_equal(&slot->vval->id, &entry->id))
		core->fast.submitter[entry->instance % PAXOS_SPAN_MAX] = from;
	paxos_acceptor_answer_vote(core, slot, last, ob);
	return PAXOS_REASON_OK;
}

/**
 * paxos_fast_accept - receive FAST_ACCEPT: vote for the values of a member
 * @core: the group
 * @from: the member
 * @msg: the message
 * @ob: the outbox
 *
 * P3: if the sender is not the leader, this node votes only in instances of the span. This node
 * never answers with REFUSED. Only the leader could act on a refusal, and the leader learns the
 * same facts from the answers to its heartbeats.
 *
 * Context: any, under the group's lock; O(entries).
 * Return: PAXOS_REASON_OK if this node has voted in at least one of the instances, now or earlier.
 * Otherwise the reason why it has not.
 */
enum paxos_reason paxos_fast_accept(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				    struct paxos_outbox *ob)
{
	const u64 ballot = msg->accept.ballot;
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_out *last = NULL;
	bool voted = false;
	u16 i;

	if (paxos_ballot_node(ballot) == from && !paxos_claim_ballot(core, from, ballot, ob))
		return PAXOS_REASON_LEAP;
	for (i = 0; i < msg->n_entries; i++) {
		reason = vote_fast(core, from, ballot, &msg->entry[i], &last, ob);
		voted |= reason == PAXOS_REASON_OK;
	}
	return voted ? PAXOS_REASON_OK : reason;
}

/**
 * paxos_fast_propose - send FAST_ACCEPT to the voters, and vote if this node is a voter
 * @core: the group
 * @ballot: the fast ballot
 * @guess: the values with their instances, lowest instance first; the values must be undamaged, and
 *	the caller keeps its references to them
 * @n: number of values, at most paxos_fast_room()
 * @to: the other voters that get the values
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(@n).
 */
void paxos_fast_propose(struct paxos_core *core, u64 ballot, const struct paxos_guess *guess, u32 n,
			u64 to, struct paxos_outbox *ob)
{
	struct paxos_out *out = NULL;
	u32 i;

	for (i = 0; i < n; i++) {
		const struct paxos_entry entry = {
			.instance = guess[i].instance,
			.id = guess[i].value->id,
			.length = guess[i].value->length,
			.value = guess[i].value,
		};

		vote_fast(core, core->config.node, ballot, &entry, &out, ob);
	}
	for (i = 0, out = NULL; i < n; i++) {
		if (out &&
		    paxos_outbox_append(ob, out, guess[i].instance, ballot, guess[i].value, false))
			continue;
		if (out)
			paxos_flow_charge(core, to, out->size);
		out = paxos_outbox_message(ob, PAXOS_WIRE_FAST_ACCEPT, to);
		if (!out)
			return;
		out->msg.accept.ballot = ballot;
		if (!paxos_outbox_append(ob, out, guess[i].instance, ballot, guess[i].value,
					 false)) {
			ob->n_out--;
			return;
		}
	}
	if (out)
		paxos_flow_charge(core, to, out->size);
}

/**
 * paxos_fast_tally - find the counted votes of an instance of the span
 * @core: the group
 * @instance: the instance
 *
 * Context: any, under the group's lock.
 * Return: the tally, or NULL if no vote was counted.
 */
struct paxos_fast_tally *paxos_fast_tally(const struct paxos_core *core, u64 instance)
{
	struct paxos_fast_tally *tally = core->fast.tally[instance % PAXOS_SPAN_MAX];

	return tally && tally->instance == instance && tally->ballot == core->fast.span.ballot ?
	       tally : NULL;
}

/*
 * Begin to count the votes of an instance. Returns NULL if there is no memory. Instances that are
 * PAXOS_SPAN_MAX apart use the same memory, so this may overwrite the tally of a decided instance.
 */
static struct paxos_fast_tally *begin_fast_tally(struct paxos_core *core, u64 instance)
{
	struct paxos_fast_tally **place = &core->fast.tally[instance % PAXOS_SPAN_MAX];

	if (!*place)
		*place = paxos_pool_take(core->log.pool, PAXOS_CHUNK_SMALL);
	if (!*place)
		return NULL;
	memset(*place, 0, sizeof(**place));
	(*place)->instance = instance;
	(*place)->ballot = core->fast.span.ballot;
	return *place;
}

/*
 * P26: has the leader seen this instance in use? A barrier waits only for the instances that the
 * leader has seen. If a value were reported as decided in any other instance, a later read could
 * miss that value. So a node may treat a fast quorum as a decision only if the leader has seen the
 * instance. A node that does not lead takes the leader's vote in the instance as proof of that.
 */
static bool leader_knows(const struct paxos_core *core, const struct paxos_fast_tally *tally)
{
	const u8 leader = (u8)paxos_ballot_node(tally->ballot);
	const int i = paxos_membership_index(&core->membership, leader);

	return leader == core->config.node || (i >= 0 && tally->voted & 1U << i);
}

/**
 * paxos_fast_decide - record the chosen value if a fast quorum has voted for it
 * @core: the group
 * @tally: the votes of an undecided instance
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 * Return: false if no value has a fast quorum. Also false if this node cannot record the value yet,
 * because it lacks the leader's vote, a slot, or the bytes of the value.
 */
bool paxos_fast_decide(struct paxos_core *core, const struct paxos_fast_tally *tally,
		       struct paxos_outbox *ob)
{
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_value *value;
	struct paxos_slot *slot;
	int i;

	for (i = 0; i < PAXOS_FAST_VALUES; i++)
		if (paxos_quorum_has(tally->voters[i], core->membership.options.quorum.fast))
			break;
	if (i == PAXOS_FAST_VALUES || !leader_knows(core, tally))
		return false;
	slot = paxos_log_slot(&core->log, tally->instance, &reason);
	if (!slot)
		return false;
	value = paxos_log_value(slot, &tally->id[i]);
	if (!value)
		value = paxos_submission_value(core, &tally->id[i]);
	if (!value)
		return false;
	if (paxos_learner_chosen(core, slot, value, ob) == PAXOS_REASON_OK &&
	    slot->chosen->kind != PAXOS_KIND_NO_OP)
		core->fast.counter[PAXOS_FAST_DECIDED]++;
	return true;
}

/* P18: only votes for the same value add up, and each voter counts once. */
static enum paxos_reason count_fast_vote(struct paxos_core *core, u16 voter, u64 ballot,
					 const struct paxos_entry *vote, struct paxos_outbox *ob)
{
	struct paxos_fast_tally *tally;
	int i;

	if (!is_in_span(core, ballot, vote->instance) || vote->instance <= core->log.prefix)
		return PAXOS_REASON_STALE;
	if (vote->instance - core->log.prefix > PAXOS_SPAN_MAX)
		return PAXOS_REASON_WINDOW;
	paxos_fast_use(core, vote->instance);
	tally = paxos_fast_tally(core, vote->instance);
	if (!tally)
		tally = begin_fast_tally(core, vote->instance);
	if (!tally)
		return PAXOS_REASON_POOL_EMPTY;
	if (tally->voted & voter)
		return PAXOS_REASON_DUPLICATE;
	tally->voted |= voter;
	for (i = 0; i < PAXOS_FAST_VALUES; i++) {
		if (tally->voters[i] && !paxos_vid_equal(&tally->id[i], &vote->id))
			continue;
		tally->id[i] = vote->id;
		tally->voters[i] |= voter;
		break;
	}
	paxos_fast_decide(core, tally, ob);
	return PAXOS_REASON_OK;
}

/**
 * paxos_fast_accepted - receive ACCEPTED with a fast ballot: count the votes by value
 * @core: the group
 * @from: the sender; the step has checked that it is a voter
 * @msg: the message
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(entries).
 * Return: PAXOS_REASON_OK if at least one vote was counted. Otherwise the reason why the last vote
 * was dropped.
 */
enum paxos_reason paxos_fast_accepted(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				      struct paxos_outbox *ob)
{
	const int voter = paxos_membership_index(&core->membership, from);
	enum paxos_reason reason = PAXOS_REASON_NO_VOTER;
	bool counted = false;
	u16 i;

	for (i = 0; voter >= 0 && i < msg->n_entries; i++) {
		reason = count_fast_vote(core, (u16)(1U << voter), msg->accepted.ballot,
					 &msg->entry[i], ob);
		counted |= reason == PAXOS_REASON_OK;
	}
	return counted ? PAXOS_REASON_OK : reason;
}
