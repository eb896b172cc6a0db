// SPDX-License-Identifier: GPL-2.0
/*
 * Transfer: a member that lacks decided values asks for them with LEARN messages. This file sends
 * the answers. It limits the rate of the answers, so that they do not delay this node's votes.
 *
 * While this node is busy voting, all members that are far behind share two allowances:
 *
 * - This node may send them two datagrams each millisecond.
 * - Each time its decided prefix grows by one instance, this node may send them two more values.
 *   Without this allowance, the members could never catch up with a log that grows fast.
 *
 * A LEARN that exceeds the allowances waits in a queue, in order of arrival. This rate limit
 * applies only if this node has voted in the last BUSY_MS. It never applies to a member that is
 * less than a window behind. P35
 */
#include "transfer.h"

/* A node is busy for this time after it has voted. */
#define BUSY_MS		10

/* The rate limit, in datagrams a millisecond. */
#define PER_MS		2

/*
 * Maximum number of answers that one tick sends. One answer would be too few. Two ticks are a
 * millisecond apart, and in that time a busy log may grow by more instances than an answer holds.
 */
#define ANSWERS_A_TICK	4

static bool is_busy(const struct paxos_core *core)
{
	const struct paxos_transfer *t = &core->transfer;

	return t->voted_at && core->now - t->voted_at < BUSY_MS;
}

/*
 * Has the log grown enough for an extra answer? Each newly decided instance allows this node to
 * send two values. A full answer has PAXOS_LEARN_MAX values, so it needs PAXOS_LEARN_MAX / 2 new
 * instances.
 */
static bool has_grown(const struct paxos_core *core)
{
	return core->log.prefix >= core->transfer.grown + PAXOS_LEARN_MAX / 2;
}

/* Time when the rate limit allows the next answer, in ms. */
static u64 next_answer_at(const struct paxos_core *core)
{
	return is_busy(core) && !has_grown(core) ?
	       max(core->now, DIV_ROUND_UP(core->transfer.paid, PER_MS)) : core->now;
}

static bool is_near(const struct paxos_core *core, const struct paxos_msg *msg)
{
	const struct paxos_log *log = &core->log;

	return msg->learn.from > log->prefix || log->prefix - msg->learn.from < log->window;
}

/* If the member repeats a LEARN that is still in the queue, the new copy replaces the old one. */
static void queue_learn(struct paxos_core *core, u8 node, const struct paxos_msg *msg)
{
	struct paxos_transfer *t = &core->transfer;
	struct paxos_queued_learn *w;
	u32 i;

	for (i = 0; i < t->n; i++) {
		w = &t->waiting[(t->head + i) % PAXOS_LEARNS_QUEUED];
		if (w->node == node && w->from == msg->learn.from)
			break;
	}
	/* If the queue is full, drop the LEARN. The member will send it again. */
	if (i == PAXOS_LEARNS_QUEUED)
		return;
	w = &t->waiting[(t->head + i) % PAXOS_LEARNS_QUEUED];
	w->node = node;
	w->from = msg->learn.from;
	w->upto = msg->learn.upto;
	if (i == t->n)
		t->n++;
}

/* Returns false if the LEARN has to wait. */
static bool admit_learn(struct paxos_core *core, u8 node, const struct paxos_msg *msg)
{
	if (is_near(core, msg) || (!core->transfer.n && next_answer_at(core) <= core->now))
		return true;
	queue_learn(core, node, msg);
	return false;
}

/*
 * Count an answer towards the rate limit. @datagrams includes the FRAGMENTs of long values. The
 * member requests these FRAGMENTs after it has received the answer.
 */
static void charge_answer(struct paxos_core *core, const struct paxos_msg *msg, u64 instances,
			  u32 datagrams)
{
	struct paxos_transfer *t = &core->transfer;
	const u64 prefix = core->log.prefix;

	if (is_near(core, msg))
		return;
	if (has_grown(core))
		/*
		 * The log may have grown a lot while no member asked. Only the last PAXOS_LEARN_MAX
		 * instances of that growth add to the allowance. So this node cannot save up the
		 * allowance for more than two full answers.
		 */
		t->grown = max(t->grown, prefix - min(prefix, PAXOS_LEARN_MAX)) +
			   DIV_ROUND_UP(instances, 2);
	else
		t->paid = max(t->paid, core->now * PER_MS) + datagrams;
}

/*
 * In one second, a member gets at most this many times the log size in answers. A member that
 * catches up needs far less, because it cannot lack more than one whole log.
 */
#define LOGS_A_SECOND	4

/**
 * paxos_transfer_may_answer - may this node answer a request of a member?
 * @core: the group
 * @node: the member, or this node
 *
 * P35: an answer is up to 305 times as long as its request. So limit the bytes of answers that each
 * member gets in a second. The limit also holds if the requests come from an attacker that forges
 * the member's address.
 *
 * Context: any, under the group's lock; O(1).
 * Return: false if the member has reached its limit for this second.
 */
bool paxos_transfer_may_answer(struct paxos_core *core, u8 node)
{
	const struct paxos_peer *peer = paxos_core_peer(core, node);

	return peer->second != core->now / 1000 ||
	       peer->spent < LOGS_A_SECOND * core->log.pool->limit;
}

/* Messages of these types answer a request, and can be much longer than the request. */
static bool transfer_is_answer(u8 type)
{
	return type == PAXOS_WIRE_VALUES || type == PAXOS_WIRE_FRAGMENT ||
	       type == PAXOS_WIRE_PROMISE;
}

/**
 * paxos_transfer_account - count the bytes of answers in the outbox
 * @core: the group
 * @ob: the outbox of a step
 *
 * Context: any, under the group's lock; O(messages).
 */
void paxos_transfer_account(struct paxos_core *core, const struct paxos_outbox *ob)
{
	const u64 second = core->now / 1000;
	u16 i;

	for (i = 0; i < ob->n_out; i++) {
		const struct paxos_out *out = &ob->out[i];
		struct paxos_peer *peer;

		/* An answer goes to one member, so skip messages that go to several members. */
		if (!transfer_is_answer(out->msg.type) || hweight64(out->to) != 1)
			continue;
		peer = &core->peer[__ffs64(out->to)];
		if (peer->second != second) {
			peer->second = second;
			peer->spent = 0;
		}
		peer->spent += paxos_wire_size(&out->msg);
	}
}

/* Maximum number of FRAGMENTs that count towards the rate limit for one answer. */
#define LEARN_FRAGMENTS	(PAXOS_FETCH_MAX * (PAXOS_VALUE_MAX / PAXOS_WIRE_FRAGMENT_SIZE))

static struct paxos_out *new_values(struct paxos_core *core, u8 to, u64 asked,
				    struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_VALUES, paxos_node_bit(to));

	if (!out)
		return NULL;
	out->msg.values.prefix = core->log.prefix;
	out->msg.values.trim = core->log.trim;
	out->msg.values.asked = (u32)asked;
	return out;
}

/* Returns false if the datagram has no room for the value. */
static bool append_value(const struct paxos_slot *slot, struct paxos_out *out,
			 struct paxos_outbox *ob)
{
	return paxos_outbox_put(ob, out, slot->instance, 0, slot->chosen, true);
}

/**
 * paxos_transfer_tell - send VALUES for one instance
 * @core: the group
 * @to: member that gets the message
 * @slot: the instance; its chosen value is known
 * @ob: the outbox
 */
void paxos_transfer_tell(struct paxos_core *core, u8 to, const struct paxos_slot *slot,
			 struct paxos_outbox *ob)
{
	struct paxos_out *out;

	if (!paxos_transfer_may_answer(core, to))
		return;
	out = new_values(core, to, 0, ob);
	if (out)
		append_value(slot, out, ob);
}

/*
 * P35: answer a LEARN. The answer has at most PAXOS_LEARN_MAX instances, and consists of at most
 * PAXOS_LEARN_DATAGRAMS messages. The messages contain the bytes of short values only, and the
 * member fetches the bytes of long values later. The last message has the flag "last". When that
 * message arrives, the member assumes that any missing messages are lost.
 */
__flatten
static enum paxos_reason answer_learn(struct paxos_core *core, u8 to,
				      const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	u64 s = max(msg->learn.from, core->log.trim + 1);
	u64 upto = msg->learn.upto;
	const u64 first = s;
	struct paxos_out *out = NULL, *next;
	unsigned int n = 0, fragments = 0;

	if (msg->learn.from <= core->log.trim) {
		/*
		 * The answer has no values. It contains this node's trim point, which tells the
		 * member that the values were trimmed. Without the trim point, the member might
		 * conclude that no value is chosen for these instances. P6, P22
		 */
		out = new_values(core, to, msg->learn.from, ob);
		if (out)
			out->msg.values.last = true;
		return PAXOS_REASON_TRIMMED;
	}
	if (upto - s >= PAXOS_LEARN_MAX)
		upto = s + PAXOS_LEARN_MAX - 1;
	for (; s <= min(upto, core->log.top); s++) {
		struct paxos_slot *slot = paxos_log_find(&core->log, s);

		if (!slot || !slot->chosen)
			continue;
		if (!out || !append_value(slot, out, ob)) {
			if (n == PAXOS_LEARN_DATAGRAMS)
				break;
			next = new_values(core, to, msg->learn.from, ob);
			if (!next)
				break;
			out = next;
			n++;
			if (!append_value(slot, out, ob))
				break;
		}
		if (slot->chosen->length > PAXOS_INLINE_MAX && fragments < LEARN_FRAGMENTS)
			fragments += paxos_value_fragments(slot->chosen->length);
	}
	if (!out)
		return PAXOS_REASON_UNKNOWN;
	out->msg.values.last = true;
	charge_answer(core, msg, s - first, n + fragments);
	return PAXOS_REASON_OK;
}

/**
 * paxos_transfer_receive_learn - receive LEARN: send chosen values, now or later
 * @core: the group
 * @from: the member that asks
 * @msg: the message
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK if the LEARN was answered or has to wait; PAXOS_REASON_TRIMMED if its
 * first instance is trimmed; PAXOS_REASON_UNKNOWN if this node knows none of the requested values.
 */
enum paxos_reason paxos_transfer_receive_learn(struct paxos_core *core, u8 from,
					       const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	if (!admit_learn(core, from, msg))
		return PAXOS_REASON_OK;
	return answer_learn(core, from, msg, ob);
}

static void answer_waiting(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_transfer *t = &core->transfer;
	const struct paxos_queued_learn *w = &t->waiting[t->head];
	struct paxos_msg msg = { .type = PAXOS_WIRE_LEARN };

	msg.learn.from = w->from;
	msg.learn.upto = w->upto;
	t->head = (t->head + 1) % PAXOS_LEARNS_QUEUED;
	t->n--;
	/* The member may have been removed meanwhile. */
	if (paxos_core_peer(core, w->node)->present)
		answer_learn(core, w->node, &msg, ob);
}

/**
 * paxos_transfer_tick - answer LEARNs that wait
 * @core: the group
 * @ob: the outbox
 *
 * Context: any, under the group's lock; at most ANSWERS_A_TICK answers.
 */
void paxos_transfer_tick(struct paxos_core *core, struct paxos_outbox *ob)
{
	const struct paxos_transfer *t = &core->transfer;
	int i;

	for (i = 0; i < ANSWERS_A_TICK && t->n && next_answer_at(core) <= core->now; i++)
		answer_waiting(core, ob);
}

/**
 * paxos_transfer_deadline - get the time of the next paxos_transfer_tick()
 * @core: the group
 *
 * Return: time in ms, U64_MAX = never.
 */
u64 paxos_transfer_deadline(const struct paxos_core *core)
{
	return core->transfer.n ? next_answer_at(core) : U64_MAX;
}
