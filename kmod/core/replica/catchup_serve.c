// SPDX-License-Identifier: GPL-2.0
/*
 * Transfer: this file sends the fragments of long values, and answers the LEARNs of members that
 * lack decided values. Whatever the member's flow has no room for waits in a queue. P40
 *
 * The rate of the answers is also limited, so that they do not delay this node's votes. While
 * this node is busy voting, all members that are far behind share two allowances:
 *
 * - This node may send them two datagrams each millisecond.
 * - Each time its decided prefix grows by one instance, this node may send them two more values.
 *   Without this allowance, the members could never catch up with a log that grows fast.
 *
 * A LEARN that exceeds the allowances waits in the queue, in order of arrival. This rate limit
 * applies only if this node has voted in the last BUSY_MS. It never applies to a member that is
 * less than a window behind. P35
 */
#include "catchup_serve.h"
#include "fragment.h"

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

static bool is_near(const struct paxos_core *core, u64 from)
{
	const struct paxos_log *log = &core->log;

	return from > log->prefix || log->prefix - from < log->window;
}

/* Find the entry of the queue that is for the same member and the same LEARN or value as @like. */
static struct paxos_queued *find_queued(struct paxos_core *core, const struct paxos_queued *like)
{
	struct paxos_transfer *t = &core->transfer;
	struct paxos_queued *w;

	for (w = t->waiting; w < t->waiting + t->n; w++)
		if (w->node == like->node && w->value == like->value && w->from == like->from &&
		    w->ballot == like->ballot)
			return w;
	return NULL;
}

/* May a request of @node take a place in the queue? */
static bool takes_request(const struct paxos_transfer *t, u8 node)
{
	u32 i, n = 0;

	for (i = 0; i < t->n; i++)
		n += t->waiting[i].node == node;
	return t->n < PAXOS_TRANSFER_REQUESTS && n < PAXOS_TRANSFER_A_NODE;
}

/* If the queue is full, the entry is lost like a datagram. */
static void enqueue(struct paxos_core *core, const struct paxos_queued *w, struct paxos_outbox *ob)
{
	struct paxos_transfer *t = &core->transfer;

	if (t->n == PAXOS_TRANSFER_QUEUE) {
		ob->lost++;
		return;
	}
	t->waiting[t->n++] = *w;
	if (paxos_value_get(w->value))
		t->nodes |= paxos_node_bit(w->node);
}

/*
 * Count an answer towards the rate limit. @datagrams includes the FRAGMENTs of long values. The
 * member requests these FRAGMENTs after it has received the answer.
 */
static void charge_answer(struct paxos_core *core, u64 from, u64 instances, u32 datagrams)
{
	struct paxos_transfer *t = &core->transfer;
	const u64 prefix = core->log.prefix;

	if (is_near(core, from))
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

/* The growth of the log before the first stream is no allowance. */
void paxos_transfer_stream_begins(struct paxos_core *core)
{
	core->transfer.streamed = 2 * core->log.prefix;
}

/* Does the rate limit allow a stream another datagram at @from? @eager: no vote waits for it. */
bool paxos_transfer_may_stream(const struct paxos_core *core, u64 from, bool eager)
{
	const struct paxos_transfer *t = &core->transfer;

	if (!is_busy(core) || is_near(core, from))
		return true;
	return eager && (t->streamed < 2 * core->log.prefix ||
			 t->paid < core->now * PER_MS + PAXOS_LEARN_DATAGRAMS);
}

/* Count a datagram of a stream towards the rate limit. */
void paxos_transfer_streamed(struct paxos_core *core, u64 from, u64 instances, size_t size)
{
	struct paxos_transfer *t = &core->transfer;
	const u64 prefix = core->log.prefix;

	if (!is_busy(core) || is_near(core, from))
		return;
	/* One step may decide a whole window, but the allowance of more is not saved up. */
	if (t->streamed < 2 * prefix)
		t->streamed = max(t->streamed, 2 * (prefix - core->log.window)) + instances;
	else
		t->paid = max(t->paid, core->now * PER_MS) + max_t(u32, size / PAXOS_WIRE_MAX, 1);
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

void paxos_transfer_spend(struct paxos_core *core, struct paxos_peer *peer, size_t bytes)
{
	const u64 second = core->now / 1000;

	if (peer->second != second) {
		peer->second = second;
		peer->spent = 0;
	}
	peer->spent += bytes;
}

/*
 * Messages of these types answer a request, and can be much longer than the request. A FRAGMENT is
 * not always an answer, so paxos_transfer_receive_fetch() counts those that are. A stream is
 * sent in any kind of step, so supply.c counts it.
 */
static bool transfer_is_answer(const struct paxos_msg *msg)
{
	return (msg->type == PAXOS_WIRE_VALUES && !msg->values.stream) ||
	       msg->type == PAXOS_WIRE_PROMISE;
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
	u16 i;

	for (i = 0; i < ob->n_out; i++) {
		const struct paxos_out *out = &ob->out[i];

		/* An answer goes to one member, so skip messages that go to several members. */
		if (transfer_is_answer(&out->msg) && hweight64(out->to) == 1)
			paxos_transfer_spend(core, &core->peer[__ffs64(out->to)],
					     paxos_wire_size(&out->msg));
	}
}

/* Maximum number of FRAGMENTs that count towards the rate limit for one answer. */
#define LEARN_FRAGMENTS	(PAXOS_FETCH_MAX * (PAXOS_VALUE_MAX / PAXOS_WIRE_FRAGMENT_SIZE))

/* Begin a VALUES. Returns NULL if the outbox is full. */
struct paxos_out *paxos_transfer_values(struct paxos_core *core, u8 to, u64 asked,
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
	out = paxos_transfer_values(core, to, 0, ob);
	if (out && append_value(slot, out, ob))
		paxos_flow_charge(core, out->to, out->size);
}

/*
 * P35: answer a LEARN. The answer has at most PAXOS_LEARN_MAX instances, and consists of at most
 * PAXOS_LEARN_DATAGRAMS messages. The messages contain the bytes of short values only, and the
 * member fetches the bytes of long values later. The last message has the flag "last". When that
 * message arrives, the member assumes that any missing messages are lost.
 *
 * If the flow has no room for all messages, @w->next is the instance where a later call continues.
 * Otherwise it is 0.
 */
__flatten
static enum paxos_reason answer_learn(struct paxos_core *core, struct paxos_queued *w,
				      struct paxos_outbox *ob)
{
	const u64 to = paxos_node_bit(w->node), first = w->next;
	struct paxos_transfer *t = &core->transfer;
	unsigned int n = 0, fragments = 0;
	struct paxos_out *out = NULL;
	u64 s;

	w->next = 0;
	if (first <= core->log.trim) {
		/*
		 * The answer has no values. It contains this node's trim point, which tells the
		 * member that the values were trimmed. Without the trim point, the member might
		 * conclude that no value is chosen for these instances. P6, P22
		 */
		out = paxos_transfer_values(core, w->node, w->from, ob);
		if (out)
			out->msg.values.last = true;
		return PAXOS_REASON_TRIMMED;
	}
	for (s = first; s <= min(w->upto, core->log.top); s++) {
		struct paxos_slot *slot = paxos_log_find(&core->log, s);

		if (!slot || !slot->chosen)
			continue;
		if (!out || !append_value(slot, out, ob)) {
			if (w->datagrams == PAXOS_LEARN_DATAGRAMS)
				break;
			if (out)
				paxos_flow_charge(core, to, out->size);
			out = NULL;
			if (paxos_flow_open(core, to, ob))
				out = paxos_transfer_values(core, w->node, w->from, ob);
			if (!out) {
				w->next = s;
				break;
			}
			w->datagrams++;
			n++;
			append_value(slot, out, ob);
		}
		if (slot->chosen->length > PAXOS_INLINE_MAX && fragments < LEARN_FRAGMENTS)
			fragments += paxos_value_fragments(slot->chosen->length);
	}
	if (!n)
		return w->next ? PAXOS_REASON_OK : PAXOS_REASON_UNKNOWN;
	charge_answer(core, w->from, s - first, n + fragments);
	if (!out)
		return PAXOS_REASON_OK;
	out->msg.values.last = true;
	paxos_flow_charge(core, to, out->size);
	/* The member asks several times for the ids of long values, also if nothing is lost. */
	if (!fragments)
		t->answered[t->n_answered++ % PAXOS_TRANSFER_ANSWERS] =
			(struct paxos_answered){ .from = w->from, .end = s, .node = w->node };
	return PAXOS_REASON_OK;
}

/* If a member asks for a value that it was just sent, that value was lost. */
static void notice_loss(struct paxos_core *core, u8 node, u64 instance)
{
	struct paxos_answered *a = core->transfer.answered;

	for (; a < core->transfer.answered + PAXOS_TRANSFER_ANSWERS; a++) {
		if (a->node != node || instance < a->from || instance >= a->end)
			continue;
		a->node = 0;
		paxos_flow_lost(core, node);
	}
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
 * first instance is trimmed; PAXOS_REASON_UNKNOWN if this node knows none of the requested values;
 * PAXOS_REASON_RATE if too many requests wait.
 */
enum paxos_reason paxos_transfer_receive_learn(struct paxos_core *core, u8 from,
					       const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_queued w = {
		.from = msg->learn.from, .next = msg->learn.from, .upto = msg->learn.upto,
		.node = from,
	};
	struct paxos_transfer *t = &core->transfer;
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_queued *same;

	if (w.upto - w.from >= PAXOS_LEARN_MAX)
		w.upto = w.from + PAXOS_LEARN_MAX - 1;
	same = find_queued(core, &w);
	if (same) {
		same->upto = max(same->upto, w.upto);
		return reason;
	}
	if (!takes_request(t, from))
		return PAXOS_REASON_RATE;
	notice_loss(core, from, w.from);
	if (is_near(core, w.from) || (!t->limited && next_answer_at(core) <= core->now))
		reason = answer_learn(core, &w, ob);
	else
		t->limited = true;
	if (w.next)
		enqueue(core, &w, ob);
	return reason;
}

/*
 * Send the fragments of @w to the members in @to, as far as their flows allow. Queue the rest for
 * each member.
 */
static void send_fragments(struct paxos_core *core, struct paxos_queued *w, u64 to,
			   struct paxos_outbox *ob)
{
	while (w->fragments && to) {
		const u64 open = paxos_transfer_open(core, to, ob);

		for (to &= ~open; to; to &= to - 1) {
			w->node = (u8)(__ffs64(to) + 1);
			enqueue(core, w, ob);
		}
		to = open;
		if (to)
			w->fragments = paxos_fragment_send(core, w->from, w->ballot, w->value,
							   w->fragments, to, ob);
	}
}

/**
 * paxos_transfer_fragments - send all fragments of a value, now or later
 * @core: the group
 * @instance: instance of the value, 0 for a submitted value
 * @ballot: ballot of the ACCEPT or SUBMIT that the fragments belong to
 * @value: the value
 * @to: members that get them, bit node - 1 for each
 * @ob: the outbox
 *
 * Context: any, under the group's lock; a value has at most 32 fragments.
 */
void paxos_transfer_fragments(struct paxos_core *core, u64 instance, u64 ballot,
			      struct paxos_value *value, u64 to, struct paxos_outbox *ob)
{
	struct paxos_queued w = {
		.value = value, .from = instance, .ballot = ballot,
		.fragments = paxos_fragment_mask(value->length),
	};

	send_fragments(core, &w, to, ob);
}

/* Answer the FETCH @msg with fragments of @value, now or later. */
enum paxos_reason paxos_transfer_receive_fetch(struct paxos_core *core, u8 from,
					       const struct paxos_msg *msg,
					       struct paxos_value *value, struct paxos_outbox *ob)
{
	const u32 all = paxos_fragment_mask(value->length);
	struct paxos_queued w = {
		.value = value, .from = msg->entry[0].instance, .ballot = msg->entry[0].ballot,
		.fragments = msg->fetch.missing & all, .node = from,
	};

	/* The member's request has overtaken the fragments. It asks again if some are lost. */
	if (find_queued(core, &w))
		return PAXOS_REASON_DUPLICATE;
	if (!takes_request(&core->transfer, from))
		return PAXOS_REASON_RATE;
	paxos_transfer_spend(core, paxos_core_peer(core, from),
			     hweight32(w.fragments) * paxos_fragment_size(value, 0));
	if (w.fragments != all)
		paxos_flow_lost(core, from);
	send_fragments(core, &w, paxos_node_bit(from), ob);
	return PAXOS_REASON_OK;
}

/* Drop the waiting fragments of submitted values, except those that the receiver has asked for. */
void paxos_transfer_withdraw(struct paxos_core *core, const struct paxos_value *except)
{
	struct paxos_transfer *t = &core->transfer;
	struct paxos_queued *w;

	for (w = t->waiting; w < t->waiting + t->n; w++)
		if (w->value && !w->from && w->value != except)
			w->fragments = 0;
}

/* Returns false if a part of @w still has to wait. @answers is how many far answers may begin. */
static bool send_queued(struct paxos_core *core, struct paxos_queued *w, int *answers,
			struct paxos_outbox *ob)
{
	const struct paxos_peer *peer = paxos_core_peer(core, w->node);
	const u64 to = paxos_node_bit(w->node);

	if (w->value) {
		while (w->fragments && paxos_flow_open(core, to, ob))
			w->fragments = paxos_fragment_send(core, w->from, w->ballot, w->value,
							   w->fragments, to, ob);
		return !w->fragments || paxos_flow_is_dead(&peer->flow);
	}
	if (!paxos_flow_open(core, to, ob))
		return paxos_flow_is_dead(&peer->flow);
	if (!w->datagrams && !is_near(core, w->from)) {
		if (!*answers || next_answer_at(core) > core->now) {
			core->transfer.limited = true;
			return false;
		}
		--*answers;
	}
	answer_learn(core, w, ob);
	return !w->next;
}

/**
 * paxos_transfer_push - send what waits in the queue, as far as the limits allow
 * @core: the group
 * @tick: the step is a tick; answers that wait for the rate limit do not delay other steps
 * @ob: the outbox
 *
 * Context: any, under the group's lock; bounded by the outbox.
 */
void paxos_transfer_push(struct paxos_core *core, bool tick, struct paxos_outbox *ob)
{
	struct paxos_transfer *t = &core->transfer;
	int answers = tick ? ANSWERS_A_TICK : 0;
	u32 i, kept = 0;

	t->nodes = 0;
	t->limited = false;
	for (i = 0; i < t->n; i++) {
		struct paxos_queued *w = &t->waiting[i];

		/* The member may have been removed meanwhile. */
		if (!paxos_core_peer(core, w->node)->present ||
		    send_queued(core, w, &answers, ob)) {
			paxos_value_put(w->value);
			continue;
		}
		if (w->value)
			t->nodes |= paxos_node_bit(w->node);
		if (kept != i)
			t->waiting[kept] = *w;
		kept++;
	}
	t->n = kept;
}

/* Get the time in ms when the rate limit allows an answer that waits, U64_MAX = none waits. */
u64 paxos_transfer_deadline(const struct paxos_core *core)
{
	return core->transfer.limited ? next_answer_at(core) : U64_MAX;
}
