// SPDX-License-Identifier: GPL-2.0
/*
 * Intake: receives the values that other members submit. Each member numbers its values, and this
 * node takes them in that order. Values that cannot be taken yet wait in arrival.c. P36
 *
 * The leader proposes the values that it takes. If a member cannot reach the leader, a node that
 * follows the leader takes the member's values and relays them.
 */
#include "arrival.h"
#include "intake.h"
#include "leader/leader.h"
#include "leader/stall.h"
#include "leader/stream.h"
#include "replica/fragment.h"
#include "state/submission.h"
#include "transport/retry.h"

/* Is this node the leader with this ballot, or can it reach that leader? */
static bool is_reached(const struct paxos_core *core, u64 ballot)
{
	return ballot && core->leader.ballot == ballot && core->submissions.unreached != ballot;
}

/* Make the member send all values again from the expected one on. That one may keep its bytes. */
static void intake_refuse(struct paxos_core *core, u8 to, bool full, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[to - 1];
	struct paxos_out *out = paxos_arrival_answer(core, to, in->expected, ob);

	paxos_intake_drop_from(in, in->expected + 1, core->log.pool);
	in->refuses = true;
	core->intake_waits &= ~paxos_node_bit(to);
	if (!out)
		return;
	out->msg.submit.full = full;
	if (full && core->grant.ballot)
		paxos_stall_refuse(core);
}

/* Drop all arrivals. The member learns of that from the answer to its next SUBMIT. */
static void intake_give_up(struct paxos_core *core, u8 from)
{
	struct paxos_intake *in = &core->intake[from - 1];

	paxos_intake_drop_from(in, 0, core->log.pool);
	in->refuses = true;
	core->intake_waits &= ~paxos_node_bit(from);
}

/*
 * Propose the values if this node leads, and otherwise relay them. If some of the values do not
 * fit, tell the member which number to send next. Only arrivals can wait for the next outbox.
 */
static enum paxos_reason intake_assign(struct paxos_core *core, u8 from, struct paxos_value **value,
				       u32 n, bool waited, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	const u64 ballot = core->leader.ballot;
	enum paxos_reason reason;
	u32 taken;

	if (core->grant.ballot)
		reason = paxos_leader_assign(core, from, value, n, waited, &taken, ob);
	else
		reason = paxos_submission_relay(core, value, n, &taken);
	if (!is_reached(core, ballot))
		return reason;
	paxos_intake_expect(in, in->expected + taken, core->log.pool);
	if (reason == PAXOS_REASON_DIGEST)
		intake_give_up(core, from);
	else if (taken < n && (reason != PAXOS_REASON_OK || !in->first || !in->keeps))
		intake_refuse(core, from, true, ob);
	return reason;
}

static enum paxos_reason take_short(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				    u32 first, struct paxos_outbox *ob)
{
	struct paxos_value *value[PAXOS_LEADER_VALUES];
	enum paxos_reason reason = PAXOS_REASON_OK;
	enum paxos_reason assigned;
	u32 n = 0, i;

	for (i = first; i < msg->n_entries && n < PAXOS_LEADER_VALUES; i++) {
		if (!msg->entry[i].carried)
			break;
		value[n] = paxos_fragment_copy_inline(core, &msg->entry[i], false, &reason);
		if (!value[n])
			break;
		n++;
	}
	if (n) {
		assigned = intake_assign(core, from, value, n, false, ob);
		if (assigned != PAXOS_REASON_OK)
			reason = assigned;
	} else if (reason == PAXOS_REASON_FULL || reason == PAXOS_REASON_POOL_EMPTY) {
		intake_refuse(core, from, true, ob);
	}
	while (n)
		paxos_value_put(value[--n]);
	return reason;
}

static bool is_ready(const struct paxos_arrival *a, u64 number)
{
	return a && a->number == number && !a->bytes.missing;
}

/* Has the member sent something that is not taken, apart from a value that is still under way? */
static bool is_waiting(const struct paxos_intake *in)
{
	const struct paxos_arrival *a = in->first;

	return a && in->keeps && !in->refuses && (a->number > in->expected || a->ended || a->next);
}

/* Run the timer while values wait. @progress: the lowest missing value has got bytes. */
static void watch_gaps(struct paxos_core *core, u8 from, bool progress)
{
	struct paxos_intake *in = &core->intake[from - 1];
	const u64 bit = paxos_node_bit(from);

	if (!is_waiting(in)) {
		core->intake_waits &= ~bit;
		return;
	}
	if (progress || !(core->intake_waits & bit))
		paxos_retry_start(core, &in->retry,
				  paxos_pto_us(core, from) >> paxos_arrival_doubts(core, from));
	core->intake_waits |= bit;
}

/* Take the complete arrivals that are next. @waited: some were complete in an earlier step. */
static enum paxos_reason take_ready(struct paxos_core *core, u8 from, bool waited,
				    struct paxos_outbox *ob)
{
	const struct paxos_intake *in = &core->intake[from - 1];
	struct paxos_value *value[PAXOS_LEADER_VALUES] __uninitialized;
	const struct paxos_arrival *a = in->first;
	u32 n;

	for (n = 0; n < PAXOS_LEADER_VALUES && is_ready(a, in->expected + n); n++, a = a->next) {
		value[n] = a->bytes.value;
		if (in->keeps && core->grant.ballot)
			paxos_stream_submitted(core, from, value[n]);
	}
	return n ? intake_assign(core, from, value, n, waited, ob) : PAXOS_REASON_OK;
}

/* Keep the entries from index @i on, and take what is then ready. */
static enum paxos_reason take_arrivals(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, u16 i, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	const bool waited = in->first && (in->first->next || !in->first->bytes.missing);
	const bool progress = msg->submit.number <= in->expected && msg->entry[i].bytes;
	const enum paxos_reason reason = paxos_arrival_take(core, from, msg, i, ob);
	enum paxos_reason taken;

	/* The member checks only its oldest value, so take those before a damaged one. */
	taken = take_ready(core, from, waited, ob);
	if (taken != PAXOS_REASON_OK)
		return taken;
	if (reason == PAXOS_REASON_DIGEST)
		intake_give_up(core, from);
	else if (reason != PAXOS_REASON_OK)
		intake_refuse(core, from, reason != PAXOS_REASON_AHEAD, ob);
	watch_gaps(core, from, progress);
	return reason;
}

static bool has_parts(const struct paxos_msg *msg)
{
	u16 i;

	for (i = 0; i < msg->n_entries; i++)
		if (msg->entry[i].part)
			return true;
	return false;
}

/* This node has taken all values of @msg before. Say so, once for all parts of a value. */
static void answer_duplicate(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
			     struct paxos_outbox *ob)
{
	const struct paxos_intake *in = &core->intake[from - 1];
	const struct paxos_entry *entry = &msg->entry[0];
	struct paxos_out *out;

	if (entry->part && entry->offset + entry->part < entry->length)
		return;
	out = paxos_arrival_answer(core, from, in->expected, ob);
	if (out)
		out->msg.submit.keep = in->keeps;
}

/**
 * paxos_intake_receive - receive SUBMIT: values of a member
 * @core: the group
 * @from: the member
 * @msg: the message
 * @ob: the outbox
 *
 * This node expects a certain number next. If no value in the message has that number, and this
 * node does not keep them, it answers with the expected number.
 *
 * The field "base" of the message is the lowest number that the member may still send. If this node
 * expects a lower number, it stops waiting for that number and expects the base instead.
 *
 * Context: any, under the group's lock; O(entries + arrivals).
 * Return: PAXOS_REASON_OK, or why a value was refused. PAXOS_REASON_OK does not mean that all
 * values were taken. For example, a long value may still lack fragments.
 */
enum paxos_reason paxos_intake_receive(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	u64 skip;

	if (!is_reached(core, msg->submit.ballot))
		return PAXOS_REASON_STALE;
	if (msg->submit.base > in->expected)
		paxos_intake_expect(in, msg->submit.base, core->log.pool);
	in->keeps = msg->submit.keep;
	if (msg->submit.number > in->expected) {
		if (in->keeps && !in->refuses)
			return take_arrivals(core, from, msg, 0, ob);
		intake_refuse(core, from, false, ob);
		return PAXOS_REASON_AHEAD;
	}
	skip = in->expected - msg->submit.number;
	if (skip >= msg->n_entries) {
		answer_duplicate(core, from, msg, ob);
		return PAXOS_REASON_DUPLICATE;
	}
	/* The member has not gone back yet: this is the rest of a value that was refused. */
	if (in->refuses && msg->entry[skip].offset)
		return PAXOS_REASON_UNWANTED;
	in->refuses = false;
	if (!in->first && msg->entry[skip].carried && !has_parts(msg))
		return take_short(core, from, msg, (u32)skip, ob);
	return take_arrivals(core, from, msg, (u16)skip, ob);
}

/**
 * paxos_intake_receive_fragment - receive FRAGMENT of a submitted value
 * @core: the group
 * @from: the member
 * @msg: the message
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK, or why the fragment was dropped. If the fragment completed a value that
 * was then refused, the result is the reason for that refusal.
 */
enum paxos_reason paxos_intake_receive_fragment(struct paxos_core *core, u8 from,
						const struct paxos_msg *msg,
						struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	const struct paxos_entry *entry = &msg->entry[0];
	struct paxos_arrival *a = paxos_arrival_find(in, &entry->id);
	enum paxos_reason reason;

	if (!is_reached(core, entry->ballot))
		return PAXOS_REASON_STALE;
	if (!a)
		return PAXOS_REASON_UNWANTED;
	reason = paxos_arrival_take_fragment(core, from, a, msg, ob);
	if (reason == PAXOS_REASON_DIGEST)
		intake_give_up(core, from);
	if (reason != PAXOS_REASON_OK || a->number != in->expected)
		return reason;
	reason = take_ready(core, from, a->next, ob);
	watch_gaps(core, from, true);
	return reason;
}

static void push_member(struct paxos_core *core, u8 from, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];

	if (!is_reached(core, core->leader.ballot) || !(core->members & paxos_node_bit(from)))
		return intake_give_up(core, from);
	if (!is_waiting(in) || is_ready(in->first, in->expected)) {
		take_ready(core, from, true, ob);
		return watch_gaps(core, from, true);
	}
	if (core->now < in->retry.at)
		return;
	/* A member that has failed must not hold memory of the log. */
	if (in->retry.us == PAXOS_RETRY_MAX_US)
		return intake_give_up(core, from);
	if (paxos_arrival_doubts(core, from))
		paxos_retry_start(core, &in->retry, paxos_pto_us(core, from));
	else
		paxos_retry_back_off(core, &in->retry);
	paxos_arrival_ask_again(core, from, ob);
}

/* Take the values for which the last outbox had no room, and ask again for overdue gaps. */
noinline void paxos_intake_push(struct paxos_core *core, struct paxos_outbox *ob)
{
	u64 nodes;

	for (nodes = core->intake_waits; nodes; nodes &= (nodes - 1) & core->intake_waits)
		push_member(core, (u8)(__ffs64(nodes) + 1), ob);
}

/* Get the time in ms of the next paxos_intake_push(). */
noinline u64 paxos_intake_deadline(const struct paxos_core *core)
{
	u64 nodes, deadline = U64_MAX;

	for (nodes = core->intake_waits; nodes; nodes &= nodes - 1) {
		const struct paxos_intake *in = &core->intake[__ffs64(nodes)];

		if (is_ready(in->first, in->expected))
			return core->now + 1;
		deadline = min(deadline, in->retry.at);
	}
	return deadline;
}
