// SPDX-License-Identifier: GPL-2.0
/*
 * Arrivals: submitted values that the intake cannot take yet, because they lack bytes or follow a
 * gap. A member sends its values in order, so this node asks for a gap as soon as it sees one. The
 * member repeats only what is missing, and several losses are repaired in one round trip. P36
 */
#include "arrival.h"
#include "replica/fragment.h"
#include "transport/rtt.h"

/* Values after gaps take this part of the pool, which the members share equally. */
#define POOL_PART	4U

/* This node keeps at most this many values of a member. */
#define AHEAD_MAX	1024

/* After a timeout, this node asks again for this many gaps of a member. */
#define ASKS_MAX	8

/* For so long after a loss, a gap counts as another one. */
#define LOSSY_MS	10000

/*
 * Is a gap more likely the first sign of reordering than a loss? The intake's timer then asks for
 * it, because a needless request would cost a long path its window for many round trips.
 */
bool paxos_arrival_doubts(const struct paxos_core *core, u8 from)
{
	const struct paxos_intake *in = &core->intake[from - 1];

	return in->keeps && core->now >= in->lossy_until &&
	       paxos_rtt_is_long(&core->peer[from - 1].flow.rtt);
}

/* Begin the answer to a SUBMIT. Returns NULL if the outbox is full. */
struct paxos_out *paxos_arrival_answer(const struct paxos_core *core, u8 to, u64 number,
				       struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_SUBMIT, paxos_node_bit(to));

	if (!out)
		return NULL;
	out->msg.submit.ballot = core->leader.ballot;
	out->msg.submit.number = number;
	out->msg.submit.answer = true;
	return out;
}

static void ask_for_values(const struct paxos_core *core, u8 from, u64 first, u64 end,
			   struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_arrival_answer(core, from, end, ob);

	if (!out)
		return;
	out->msg.submit.base = first;
	out->msg.submit.keep = true;
}

static void ask_for_bytes(const struct paxos_core *core, u8 from, struct paxos_arrival *a,
			  struct paxos_outbox *ob)
{
	if (a->bytes.missing)
		paxos_fragment_request(ob, paxos_node_bit(from), 0, core->leader.ballot,
				       &a->bytes.value->id, paxos_fragment_wanted(&a->bytes));
}

/* The member has sent all of a value, so the bytes that are missing are lost. */
static void end_value(const struct paxos_core *core, u8 from, struct paxos_arrival *a,
		      struct paxos_outbox *ob)
{
	a->ended = true;
	if (!paxos_arrival_doubts(core, from))
		ask_for_bytes(core, from, a, ob);
}

/*
 * The values that share a datagram with the expected one need some room even in a full log. New
 * values leave half of the member's share to the repairs.
 */
static bool may_keep(const struct paxos_core *core, const struct paxos_intake *in, u64 number,
		     bool in_order)
{
	const struct paxos_pool *pool = core->log.pool;
	const u32 part = in->last && number < in->last->number ? POOL_PART : 2 * POOL_PART;

	if (number == in->expected || (in_order && in->memory <= 2 * PAXOS_VALUE_MAX))
		return true;
	return number - in->expected < AHEAD_MAX && !paxos_pool_is_nearly_full(pool) &&
	       in->memory * part * (u32)hweight64(core->members) < pool->limit;
}

static struct paxos_value *begin_value(struct paxos_core *core, const struct paxos_entry *entry,
				       enum paxos_reason *reason)
{
	struct paxos_value *value;
	bool full = false;

	if (entry->carried)
		return paxos_fragment_copy_inline(core, entry, false, reason);
	value = paxos_value_alloc(core->log.pool, entry->length, entry->kind, &full);
	if (value)
		value->id = entry->id;
	else
		*reason = full ? PAXOS_REASON_FULL : PAXOS_REASON_POOL_EMPTY;
	return value;
}

static enum paxos_reason insert_arrival(struct paxos_core *core, struct paxos_intake *in,
					struct paxos_arrival **link, u64 number,
					const struct paxos_entry *entry)
{
	struct paxos_pool *pool = core->log.pool;
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_value *value = begin_value(core, entry, &reason);
	struct paxos_arrival *a;

	if (!value)
		return reason;
	a = paxos_pool_take(pool, PAXOS_CHUNK_SMALL);
	if (!a) {
		paxos_value_put(value);
		return paxos_pool_is_full(pool, PAXOS_CHUNK_SMALL) ? PAXOS_REASON_FULL :
								     PAXOS_REASON_POOL_EMPTY;
	}
	*a = (struct paxos_arrival){
		.next = *link, .number = number, .ended = entry->carried, .bytes.value = value,
		.bytes.missing = entry->carried ? 0 : paxos_fragment_mask(entry->length),
	};
	*link = a;
	if (!a->next)
		in->last = a;
	in->memory += paxos_arrival_memory(a);
	return PAXOS_REASON_OK;
}

/* The value @number is the newest, and follows @before. Ask for what lies between the two. */
static void ask_for_gap(struct paxos_core *core, u8 from, struct paxos_arrival *before, u64 number,
			struct paxos_outbox *ob)
{
	const u64 first = before ? before->number + 1 : core->intake[from - 1].expected;

	if (before && !before->ended)
		end_value(core, from, before, ob);
	if (first < number && !paxos_arrival_doubts(core, from))
		ask_for_values(core, from, first, number, ob);
}

static enum paxos_reason store_bytes(struct paxos_core *core, u8 from, struct paxos_arrival *a,
				     u32 offset, const u8 *bytes, u32 n, struct paxos_outbox *ob)
{
	struct paxos_reassembly *r = &a->bytes;

	paxos_fragment_store(r, offset, bytes, n, false);
	if (offset + n == r->value->length)
		end_value(core, from, a, ob);
	if (r->missing || paxos_value_is_intact(r->value, core->descent.origin))
		return PAXOS_REASON_OK;
	paxos_intake_drop_from(&core->intake[from - 1], a->number, core->log.pool);
	return PAXOS_REASON_DIGEST;
}

/* Get the arrival for entry @i of @msg. *@at is an arrival with a lower number, or NULL. */
static enum paxos_reason find_or_insert(struct paxos_core *core, u8 from,
					const struct paxos_msg *msg, u16 i,
					struct paxos_arrival **at, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	struct paxos_arrival *a = *at ?: in->first, *before = NULL;
	const u64 number = msg->submit.number + i;
	struct paxos_arrival **link;
	enum paxos_reason reason;

	if (in->last && in->last->number <= number)
		a = in->last;
	for (; a && a->number < number; a = a->next)
		before = a;
	if (a && a->number == number) {
		*at = a;
		if (paxos_fragment_is_of(a->bytes.value, &msg->entry[i]))
			return PAXOS_REASON_OK;
		/* P39: one of the two entries was false. */
		paxos_intake_drop_from(in, number, core->log.pool);
		before = in->last;
	}
	if (!may_keep(core, in, number, msg->submit.number <= in->expected))
		return PAXOS_REASON_AHEAD;
	link = before ? &before->next : &in->first;
	reason = insert_arrival(core, in, link, number, &msg->entry[i]);
	*at = *link;
	if (reason == PAXOS_REASON_OK && *at == in->last)
		ask_for_gap(core, from, before, number, ob);
	return reason;
}

/**
 * paxos_arrival_take - keep the entries of a SUBMIT
 * @core: the group
 * @from: the member
 * @msg: the message
 * @i: index of the first entry whose number is not below the expected one
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(entries), and O(AHEAD_MAX) for a repair.
 * Return: PAXOS_REASON_OK, or why an entry and those after it were dropped: AHEAD if the member has
 * used up its share, FULL, POOL_EMPTY or DIGEST.
 */
enum paxos_reason paxos_arrival_take(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				     u16 i, struct paxos_outbox *ob)
{
	const u16 end = msg->submit.keep ? msg->n_entries : i + 1;
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_arrival *a = NULL;

	for (; i < end && reason == PAXOS_REASON_OK; i++) {
		const struct paxos_entry *e = &msg->entry[i];

		reason = find_or_insert(core, from, msg, i, &a, ob);
		if (reason != PAXOS_REASON_OK)
			break;
		if (e->part && a->bytes.missing)
			reason = store_bytes(core, from, a, e->offset, e->bytes, e->part, ob);
		/* With KEEP, the intake's timer repeats a request for the bytes. */
		else if (msg->submit.again && !(a->ended && msg->submit.keep))
			end_value(core, from, a, ob);
	}
	return reason;
}

struct paxos_arrival *paxos_arrival_find(const struct paxos_intake *in, const struct paxos_vid *id)
{
	struct paxos_arrival *a = in->first;

	while (a && !paxos_vid_equal(&a->bytes.value->id, id))
		a = a->next;
	return a;
}

/* Store a FRAGMENT of @a. After PAXOS_REASON_DIGEST, @a and all later arrivals are gone. */
enum paxos_reason paxos_arrival_take_fragment(struct paxos_core *core, u8 from,
					      struct paxos_arrival *a, const struct paxos_msg *msg,
					      struct paxos_outbox *ob)
{
	const struct paxos_entry *entry = &msg->entry[0];

	if (!paxos_fragment_is_of(a->bytes.value, entry))
		return PAXOS_REASON_FIELD;
	if (!(a->bytes.missing & paxos_fragment_carried(msg)))
		return PAXOS_REASON_DUPLICATE;
	return store_bytes(core, from, a, msg->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE,
			   entry->bytes, paxos_wire_fragment_bytes(msg), ob);
}

/* The lowest gap has not closed in time, so ask for it and for the next ones. */
void paxos_arrival_ask_again(struct paxos_core *core, u8 from, struct paxos_outbox *ob)
{
	struct paxos_intake *in = &core->intake[from - 1];
	const int most = min(ob->n_out + ASKS_MAX, ob->max_out - ASKS_MAX);
	struct paxos_arrival *a;
	u64 first = in->expected;

	in->lossy_until = core->now + LOSSY_MS;
	for (a = in->first; a && ob->n_out < most; a = a->next) {
		if (first < a->number)
			ask_for_values(core, from, first, a->number, ob);
		if (a->ended || a->next)
			ask_for_bytes(core, from, a, ob);
		first = a->number + 1;
	}
}
