// SPDX-License-Identifier: GPL-2.0
/*
 * Reordering is not loss. The handlers take a gap in a member's values, votes or announcements for
 * a loss: they ask for a repair, and the sender shrinks its window. So on a path that has lately
 * reordered datagrams, a datagram that would show a gap is held until the gap has closed, or until
 * the "reordering window" has passed (RFC 8985, 6.2). To the handlers, that is just a slower path.
 *
 * Sequence numbers show that a path reorders, and in which order datagrams were sent. They cannot
 * show a gap, because the sender also uses them for its datagrams to other members.
 */
#include "order.h"

#define MS		1000000U

/* The least reordering window in ns. */
#define WINDOW_MIN	(MS / 2)

/* A path counts as ordered again if no datagram was overtaken for this time. */
#define ORDERED_MS	10000

/* Held datagrams take at most this part of the pool. */
#define POOL_PART	32

/* Heartbeats may be held, too, so stay below the election timeout. */
static u32 longest_window(const struct paxos_core *core)
{
	const u32 timeout = core->config.timeout_min, spare = timeout - core->config.heartbeat;

	return max(min(min(timeout, 200U) * (MS / 2), min(spare, 150U) * 2 * MS / 3), WINDOW_MIN);
}

/* A datagram that arrived at @since has overtaken the present one. */
static void widen_window(const struct paxos_core *core, struct paxos_order *o, u64 since)
{
	const u64 late = core->now_ns - since;
	const u32 window = (u32)min_t(u64, late + late / 2, longest_window(core));

	o->window = max(o->window, window);
}

static void notice_arrival(struct paxos_core *core, const struct paxos_header *h, u8 type)
{
	const struct paxos_held *first = core->holding.first[h->sender - 1];
	struct paxos_order *o = &paxos_core_peer(core, h->sender)->order;
	const u64 highest = o->window ? o->highest : o->plain;

	/* Without a key, the highest number may be false, or from an earlier boot. */
	if (h->sequence >= highest || highest - h->sequence >= PAXOS_REPLAY_SPAN) {
		if (o->window && (first || core->now < o->until))
			o->highest = h->sequence;
		else
			*o = (struct paxos_order){ .plain = h->sequence };
		return;
	}
	/* The sender itself delays a heartbeat that shares a datagram with others. */
	if (type == PAXOS_WIRE_HEARTBEAT)
		return;
	if (!o->window)
		*o = (struct paxos_order){
			.plain = U64_MAX, .highest = highest, .window = WINDOW_MIN,
			.passed = highest, .passed_ns = core->now_ns,
		};
	o->until = core->now + ORDERED_MS;
	if (h->sequence < o->passed)
		widen_window(core, o, o->passed_ns);
	if (first && h->sequence < first->sequence)
		widen_window(core, o, first->at_ns);
}

/* An announcement follows the previous one, and the values up to @upto. */
static void need_announced(const struct paxos_decided *d, u64 upto, struct paxos_need *need)
{
	need->chosen = d->ballot ? d->first - 1 : upto;
	need->instance = upto;
	need->bytes = U32_MAX;
}

static void need_values(const struct paxos_entry *first, struct paxos_need *need)
{
	need->instance = first->instance - !first->offset;
	need->bytes = first->offset ? first->offset : U32_MAX;
}

/* Successive values may have the same bytes, so the digest alone does not tell them apart. */
static u64 fold_id(const struct paxos_vid *id)
{
	return (id->digest ^ id->client * 0x9e3779b97f4a7c15ULL) + id->sequence;
}

static void need_fragments(const struct paxos_core *core, const struct paxos_msg *msg,
			   struct paxos_need *need)
{
	const struct paxos_entry *entry = &msg->entry[0];

	need->bytes = msg->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE;
	if (!entry->instance) {
		need->kind = PAXOS_NEED_SUBMITTED;
		need->number = fold_id(&entry->id);
	} else if (need->bytes || entry->ballot == core->leader.ballot) {
		need->instance = entry->instance;
	}
}

/* Find out what the sender has sent just before @msg. A wrong guess costs one window of time. */
static struct paxos_need find_need(const struct paxos_core *core, const struct paxos_msg *msg)
{
	const bool fed = core->state == PAXOS_STATE_VOTING && paxos_core_is_fed(core);
	struct paxos_need need = { .kind = PAXOS_NEED_LOG };

	switch (msg->type) {
	case PAXOS_WIRE_ACCEPT:
		if (!fed || msg->accept.again || msg->accept.ballot != core->leader.ballot)
			break;
		need_announced(&msg->accept.decided, 0, &need);
		need_values(&msg->entry[0], &need);
		break;
	case PAXOS_WIRE_DECIDED:
		if (fed)
			need_announced(&msg->decided, msg->decided.upto, &need);
		break;
	case PAXOS_WIRE_HEARTBEAT:
		if (fed && !msg->heartbeat.answer)
			need_announced(&msg->heartbeat.decided, msg->heartbeat.prefix, &need);
		break;
	case PAXOS_WIRE_VALUES:
		if (msg->n_entries && (msg->values.stream || msg->entry[0].offset))
			need_values(&msg->entry[0], &need);
		else if (msg->n_entries && (msg->entry[0].carried || msg->entry[0].part))
			need.chosen = msg->entry[0].instance - 1;
		break;
	case PAXOS_WIRE_FRAGMENT:
		need_fragments(core, msg, &need);
		break;
	case PAXOS_WIRE_ACCEPTED:
		if (!msg->n_entries || !paxos_core_leads(core, msg->accepted.ballot))
			break;
		need.kind = PAXOS_NEED_VOTES;
		need.instance = msg->entry[0].instance;
		break;
	case PAXOS_WIRE_SUBMIT:
		if (msg->submit.answer || msg->submit.ballot != core->leader.ballot)
			break;
		need.kind = msg->submit.keep ? PAXOS_NEED_ARRIVAL : PAXOS_NEED_NUMBERS;
		need.bytes = msg->entry[0].offset;
		if (msg->submit.number > msg->submit.base || need.bytes)
			need.number = msg->submit.number;
		break;
	}
	return need;
}

/* Has the fragment come that ends with byte number @bytes? @missing is as for a reassembly. */
static bool has_fragment(u32 missing, u32 bytes)
{
	return !bytes || !(missing >> (bytes - 1) / PAXOS_WIRE_FRAGMENT_SIZE & 1);
}

static bool has_log(const struct paxos_log *log, const struct paxos_need *need)
{
	const struct paxos_reassembly *r;
	const struct paxos_slot *slot;
	u32 bytes;

	if (need->chosen > log->prefix) {
		slot = paxos_log_find(log, need->chosen);
		if (!slot || !slot->chosen)
			return false;
	}
	if (need->instance <= log->prefix)
		return true;
	slot = paxos_log_find(log, need->instance);
	if (!slot)
		return false;
	r = &slot->reassembly;
	if (!r->value)
		return slot->vval || slot->chosen;
	bytes = min(need->bytes, r->value->length);
	return r->reach >= bytes / 8 || has_fragment(r->missing, bytes);
}

/* With KEEP, a FRAGMENT is a repair, which follows nothing. */
static bool has_submitted(const struct paxos_intake *in, const struct paxos_need *need)
{
	const struct paxos_arrival *a = in->first;

	return in->keeps || (a && fold_id(&a->bytes.value->id) == need->number &&
			     has_fragment(a->bytes.missing, need->bytes));
}

static bool has_arrival(const struct paxos_intake *in, const struct paxos_need *need)
{
	const u64 before = need->number - !need->bytes;
	const struct paxos_arrival *last = in->last;

	if (!need->number || before < in->expected || (last && before < last->number))
		return true;
	if (!last || before > last->number)
		return false;
	return last->ended || (need->bytes && last->bytes.reach >= need->bytes / 8);
}

static bool is_met(const struct paxos_core *core, u8 node, const struct paxos_need *need)
{
	const struct paxos_intake *in = &core->intake[node - 1];
	const struct paxos_peer *peer = &core->peer[node - 1];

	switch (need->kind) {
	case PAXOS_NEED_VOTES:
		/* As in paxos_stream_voted(), a voter with a journal may have left votes out. */
		return need->instance <= peer->stream.expected ||
		       need->instance >= peer->stream.next ||
		       (peer->journal && need->instance - 1 <= core->log.prefix);
	case PAXOS_NEED_NUMBERS:
		return need->number <= in->expected;
	case PAXOS_NEED_SUBMITTED:
		return has_submitted(in, need);
	case PAXOS_NEED_ARRIVAL:
		return has_arrival(in, need);
	default:
		return has_log(&core->log, need);
	}
}

/* Returns false if there is no room for the datagram. */
static bool hold_datagram(struct paxos_core *core, const struct paxos_event *ev,
			  const struct paxos_need *need)
{
	const struct paxos_header *h = ev->message.header;
	struct paxos_holding *all = &core->holding;
	struct paxos_held *held, **link = &all->first[h->sender - 1];
	struct paxos_pool *pool = core->log.pool;
	struct paxos_value *copy;

	if (!ev->message.bytes || all->count == PAXOS_HELD_MAX ||
	    all->bytes > pool->limit / POOL_PART || paxos_pool_is_nearly_full(pool))
		return false;
	copy = paxos_value_alloc(pool, ev->message.length, 0, NULL);
	held = copy ? paxos_pool_take(pool, PAXOS_CHUNK_SMALL) : NULL;
	if (!held) {
		paxos_value_put(copy);
		return false;
	}
	paxos_value_write(copy, 0, ev->message.bytes, ev->message.length);
	while (*link && (*link)->sequence <= h->sequence)
		link = &(*link)->next;
	/* Only the first has a deadline, so a latecomer must not prolong the wait of the others. */
	*held = (struct paxos_held){
		.next = *link, .copy = copy, .sequence = h->sequence,
		.at_ns = *link ? (*link)->at_ns : core->now_ns, .need = *need,
	};
	*link = held;
	all->nodes |= paxos_node_bit(h->sender);
	all->count++;
	all->bytes += (u32)paxos_value_memory(copy);
	return true;
}

/**
 * paxos_order_receive - hold a datagram if it has overtaken others
 * @core: the group
 * @ev: PAXOS_EVENT_MESSAGE, whose sender is checked; its field "held" is set if it is held
 *
 * Context: any, under the group's lock; O(PAXOS_HELD_MAX).
 * Return: PAXOS_REASON_OK if the message is to be handled now, otherwise AHEAD or STALE.
 */
noinline enum paxos_reason paxos_order_receive(struct paxos_core *core, struct paxos_event *ev)
{
	const struct paxos_header *h = ev->message.header;
	struct paxos_order *o = &paxos_core_peer(core, h->sender)->order;
	struct paxos_need need;

	if (!ev->message.held)
		notice_arrival(core, h, ev->message.msg->type);
	if (!o->window)
		return PAXOS_REASON_OK;
	need = find_need(core, ev->message.msg);
	/* The member has gone back to a lost value. An answer would make it go back once more. */
	if (need.kind >= PAXOS_NEED_NUMBERS && h->sequence < o->resumed &&
	    o->resumed - h->sequence < PAXOS_REPLAY_SPAN)
		return PAXOS_REASON_STALE;
	if (is_met(core, h->sender, &need)) {
		if (need.kind == PAXOS_NEED_NUMBERS)
			o->resumed = h->sequence;
		return PAXOS_REASON_OK;
	}
	if (ev->message.held || !hold_datagram(core, ev, &need))
		return PAXOS_REASON_OK;
	ev->message.held = true;
	return PAXOS_REASON_AHEAD;
}

static u64 held_until(const struct paxos_core *core, unsigned int i)
{
	return core->holding.first[i]->at_ns + core->peer[i].order.window;
}

/* Get the member whose first held datagram waits no longer, 0 = none. */
static u8 find_due(const struct paxos_core *core)
{
	const struct paxos_holding *all = &core->holding;
	u64 nodes;

	for (nodes = all->nodes; nodes; nodes &= nodes - 1) {
		const unsigned int i = (unsigned int)__ffs64(nodes);

		if (core->now_ns >= held_until(core, i) || all->count == PAXOS_HELD_MAX ||
		    is_met(core, (u8)(i + 1), &all->first[i]->need))
			return (u8)(i + 1);
	}
	return 0;
}

/* Would paxos_order_take() find a datagram? */
noinline bool paxos_order_is_due(const struct paxos_core *core)
{
	return find_due(core);
}

/* A gap has not closed in time. If its datagram still comes, the window will grow again. */
static void notice_gap(const struct paxos_core *core, struct paxos_order *o,
		       const struct paxos_held *held)
{
	if (core->now_ns - o->passed_ns < longest_window(core) + o->window)
		return;
	o->passed = held->sequence;
	o->passed_ns = held->at_ns;
	o->window = max(o->window - o->window / 8, WINDOW_MIN);
}

/**
 * paxos_order_take - take the next datagram that waits no longer
 * @core: the group
 * @ev: set to the event for the datagram
 * @buf: memory for its bytes, PAXOS_WIRE_LONG of them
 * @header: memory for its header
 * @msg: memory for its message
 * @entry: memory for PAXOS_ENTRIES_MAX entries
 *
 * The caller passes @ev to paxos_step() before it releases the lock, so that the order stays.
 *
 * Context: any, under the group's lock.
 * Return: false if there is none.
 */
bool paxos_order_take(struct paxos_core *core, struct paxos_event *ev, u8 *buf,
		      struct paxos_header *header, struct paxos_msg *msg,
		      struct paxos_entry *entry)
{
	const u8 node = find_due(core);
	const struct paxos_held *held;
	struct paxos_order *o;
	u32 length;

	if (!node)
		return false;
	o = &paxos_core_peer(core, node)->order;
	held = core->holding.first[node - 1];
	if (o->window && !is_met(core, node, &held->need))
		notice_gap(core, o, held);
	length = held->copy->length;
	paxos_value_read(held->copy, 0, buf, length);
	paxos_holding_drop_first(&core->holding, node, core->log.pool);
	*ev = (struct paxos_event){
		.type = PAXOS_EVENT_MESSAGE,
		.message = { .header = header, .msg = msg, .length = (u16)length, .held = true },
	};
	return paxos_wire_decode(buf, length, header, msg, entry) == PAXOS_REASON_OK;
}

/* Get the time in ms at which the first of the held datagrams waits no longer. */
noinline u64 paxos_order_deadline(const struct paxos_core *core)
{
	u64 nodes, until = U64_MAX;

	for (nodes = core->holding.nodes; nodes; nodes &= nodes - 1)
		until = min(until, held_until(core, (unsigned int)__ffs64(nodes)));
	return div_u64(until, MS) + 1;
}
