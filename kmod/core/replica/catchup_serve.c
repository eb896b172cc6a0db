// SPDX-License-Identifier: GPL-2.0
/*
 * Transfer: this file sends the fragments of long values. Whatever the member's flow has no room
 * for waits in a queue. P40
 *
 * It also limits the rate of the streams in supply.c, so that they do not delay this node's votes.
 * While this node is busy voting, all members that are far behind share two allowances:
 *
 * - This node may send them two datagrams each millisecond.
 * - Each time its decided prefix grows by one instance, this node may send them two more values.
 *   Without this allowance, the members could never catch up with a log that grows fast.
 *
 * This rate limit applies only if this node has voted in the last BUSY_MS. It never applies to a
 * member that is less than a window behind. P35
 */
#include "catchup_serve.h"
#include "fragment.h"

/* A node is busy for this time after it has voted. */
#define BUSY_MS		10

/* The rate limit, in datagrams a millisecond, and the burst that it allows. */
#define PER_MS		2
#define BURST		8

static bool is_busy(const struct paxos_core *core)
{
	const struct paxos_transfer *t = &core->transfer;

	return t->voted_at && core->now - t->voted_at < BUSY_MS;
}

static bool is_near(const struct paxos_core *core, u64 from)
{
	const struct paxos_log *log = &core->log;

	return from > log->prefix || log->prefix - from < log->window;
}

/* Find the entry of the queue that is for the same member and the same value as @like. */
static struct paxos_queued *find_queued(struct paxos_core *core, const struct paxos_queued *like)
{
	struct paxos_transfer *t = &core->transfer;
	struct paxos_queued *w;

	for (w = t->waiting; w < t->waiting + t->n; w++)
		if (w->node == like->node && w->value == like->value &&
		    w->instance == like->instance && w->ballot == like->ballot)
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
	paxos_value_get(w->value);
	t->nodes |= paxos_node_bit(w->node);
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
			 t->paid < core->now * PER_MS + BURST);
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
 * P35: an answer can be far longer than its request. So limit the bytes of answers that each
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
	if (out && paxos_outbox_put(ob, out, slot->instance, 0, slot->chosen, true))
		paxos_flow_charge(core, out->to, out->size);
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
			w->fragments = paxos_fragment_send(core, w->instance, w->ballot, w->value,
							   w->fragments, to, ob);
	}
}

/**
 * paxos_transfer_fragments - send all fragments of a value, now or later
 * @core: the group
 * @instance: instance of the value
 * @ballot: ballot of the ACCEPT that the fragments belong to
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
		.value = value, .instance = instance, .ballot = ballot,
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
		.value = value, .instance = msg->entry[0].instance, .ballot = msg->entry[0].ballot,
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

/* Drop the waiting fragments of submitted values, which this node is about to send again. */
void paxos_transfer_withdraw(struct paxos_core *core)
{
	struct paxos_transfer *t = &core->transfer;
	struct paxos_queued *w;

	for (w = t->waiting; w < t->waiting + t->n; w++)
		if (!w->instance)
			w->fragments = 0;
}

/* Returns false if a part of @w still has to wait. */
static bool send_queued(struct paxos_core *core, struct paxos_queued *w, struct paxos_outbox *ob)
{
	const u64 to = paxos_node_bit(w->node);

	while (w->fragments && paxos_flow_open(core, to, ob))
		w->fragments = paxos_fragment_send(core, w->instance, w->ballot, w->value,
						   w->fragments, to, ob);
	return !w->fragments || paxos_flow_is_dead(&paxos_core_peer(core, w->node)->flow);
}

/**
 * paxos_transfer_push - send what waits in the queue, as far as the flows allow
 * @core: the group
 * @ob: the outbox
 *
 * Context: any, under the group's lock; bounded by the outbox.
 */
void paxos_transfer_push(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_transfer *t = &core->transfer;
	u32 i, kept = 0;

	t->nodes = 0;
	for (i = 0; i < t->n; i++) {
		struct paxos_queued *w = &t->waiting[i];

		/* The member may have been removed meanwhile. */
		if (!paxos_core_peer(core, w->node)->present ||
		    send_queued(core, w, ob)) {
			paxos_value_put(w->value);
			continue;
		}
		t->nodes |= paxos_node_bit(w->node);
		if (kept != i)
			t->waiting[kept] = *w;
		kept++;
	}
	t->n = kept;
}
