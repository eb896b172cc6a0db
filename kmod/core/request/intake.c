// SPDX-License-Identifier: GPL-2.0
/*
 * Intake: receives the values that other members submit. Each member numbers its values, and this
 * node takes them in that order. For each member, this node stores only two things: the number that
 * it expects next, and the fragments of one long value. So a member cannot make the intake use more
 * memory by sending more. P36
 *
 * The leader proposes the values that it takes. If a member cannot reach the leader, a node that
 * follows the leader takes the member's values and relays them.
 */
#include "intake.h"
#include "leader/leader.h"
#include "leader/stall.h"
#include "replica/fragment.h"
#include "state/submission.h"

/* Is this node the leader with this ballot, or can it reach that leader? */
static bool is_reached(const struct paxos_core *core, u64 ballot)
{
	return ballot && core->leader.ballot == ballot && core->submissions.unreached != ballot;
}

static void intake_answer(struct paxos_core *core, u8 to, bool full, struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_SUBMIT, paxos_node_bit(to));

	if (!out)
		return;
	out->msg.submit.ballot = core->leader.ballot;
	out->msg.submit.number = core->intake[to - 1].expected;
	out->msg.submit.answer = true;
	out->msg.submit.full = full;
	if (full && core->grant.ballot)
		paxos_stall_refuse(core);
}

static void intake_fetch(struct paxos_core *core, u8 from, struct paxos_outbox *ob)
{
	const struct paxos_intake *in = &core->intake[from - 1];

	paxos_fragment_request(ob, paxos_node_bit(from), 0, core->leader.ballot, &in->value->id,
			       in->missing);
}

/*
 * Propose the values if this node leads, and otherwise relay them. If some of the values do not
 * fit, or none of them fits, tell the member which number to send next.
 */
static enum paxos_reason intake_assign(struct paxos_core *core, u8 from, struct paxos_value **value,
				       u32 n, struct paxos_outbox *ob)
{
	const u64 ballot = core->leader.ballot;
	enum paxos_reason reason;
	u32 taken;

	if (core->grant.ballot)
		reason = paxos_leader_assign(core, from, value, n, false, &taken, ob);
	else
		reason = paxos_submission_relay(core, value, n, &taken);
	if (!is_reached(core, ballot))
		return reason;
	core->intake[from - 1].expected += taken;
	if (taken < n)
		intake_answer(core, from, true, ob);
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
		assigned = intake_assign(core, from, value, n, ob);
		if (assigned != PAXOS_REASON_OK)
			reason = assigned;
	} else if (reason == PAXOS_REASON_FULL || reason == PAXOS_REASON_POOL_EMPTY) {
		intake_answer(core, from, true, ob);
	}
	while (n)
		paxos_value_put(value[--n]);
	return reason;
}

/*
 * Called when all fragments of a value have arrived. If the digest is wrong, the member has to send
 * the value again.
 */
static enum paxos_reason take_whole(struct paxos_core *core, u8 from, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	const u64 before = in->expected;
	enum paxos_reason reason;

	if (!paxos_value_is_intact(in->value, core->descent.origin)) {
		paxos_intake_drop_value(in);
		return PAXOS_REASON_DIGEST;
	}
	reason = intake_assign(core, from, &in->value, 1, ob);
	if (in->expected > before)
		paxos_intake_drop_value(in);
	return reason;
}

static enum paxos_reason take_long(struct paxos_core *core, u8 from,
				   const struct paxos_entry *entry, bool again,
				   struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	bool full = false;

	if (paxos_fragment_is_of(in->value, entry)) {
		if (!in->missing)
			return take_whole(core, from, ob);
		if (again)
			intake_fetch(core, from, ob);
		return PAXOS_REASON_OK;
	}
	paxos_intake_drop_value(in);
	in->value = paxos_value_alloc(core->log.pool, entry->length, entry->kind, &full);
	if (!in->value) {
		intake_answer(core, from, true, ob);
		return full ? PAXOS_REASON_FULL : PAXOS_REASON_POOL_EMPTY;
	}
	in->value->id = entry->id;
	in->missing = paxos_fragment_mask(entry->length);
	if (again)
		intake_fetch(core, from, ob);
	return PAXOS_REASON_OK;
}

/**
 * paxos_intake_receive - receive SUBMIT: values of a member
 * @core: the group
 * @from: the member
 * @msg: the message
 * @ob: the outbox
 *
 * This node expects a certain number next. If no value in the message has that number, this node
 * answers with the expected number.
 *
 * The field "base" of the message is the lowest number that the member may still send. If this node
 * expects a lower number, it stops waiting for that number and expects the base instead.
 *
 * Context: any, under the group's lock; O(entries).
 * Return: PAXOS_REASON_OK, or why a value was refused. PAXOS_REASON_OK does not mean that all
 * values were taken. For example, a long value may still lack fragments.
 */
enum paxos_reason paxos_intake_receive(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	u64 expected = max(in->expected, msg->submit.base);
	u64 skip;

	if (!is_reached(core, msg->submit.ballot))
		return PAXOS_REASON_STALE;
	if (expected != in->expected)
		paxos_intake_drop_value(in);
	in->expected = expected;
	if (msg->submit.number > expected) {
		intake_answer(core, from, false, ob);
		return PAXOS_REASON_AHEAD;
	}
	skip = expected - msg->submit.number;
	if (skip >= msg->n_entries) {
		intake_answer(core, from, false, ob);
		return PAXOS_REASON_DUPLICATE;
	}
	if (msg->entry[skip].carried)
		return take_short(core, from, msg, (u32)skip, ob);
	return take_long(core, from, &msg->entry[skip], msg->submit.again, ob);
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

	if (!is_reached(core, entry->ballot))
		return PAXOS_REASON_STALE;
	if (!in->value || !paxos_vid_equal(&in->value->id, &entry->id))
		return PAXOS_REASON_UNWANTED;
	if (in->value->length != entry->length || in->value->kind != entry->kind)
		return PAXOS_REASON_FIELD;
	if (!(in->missing & paxos_fragment_carried(msg)))
		return PAXOS_REASON_DUPLICATE;
	paxos_value_write(in->value, msg->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE, entry->bytes,
			  paxos_wire_fragment_bytes(msg));
	in->missing &= ~paxos_fragment_carried(msg);
	if (!in->missing)
		return take_whole(core, from, ob);
	/*
	 * Fragments are sent in order. So if the final fragment has arrived, assume that the
	 * missing ones are lost.
	 */
	if (paxos_fragment_is_last(msg))
		intake_fetch(core, from, ob);
	return PAXOS_REASON_OK;
}
