// SPDX-License-Identifier: GPL-2.0
/*
 * Supply: this node streams values of its log to a member that pulls them, see pull.c. The values
 * go in the order of their instances, in full datagrams, and as fast as the member's flow allows.
 * Repairs of the member's gaps wait in a queue, and go first. P35, P40
 */
#include "catchup_serve.h"
#include "supply.h"
#include "transport/path.h"
#include "types/ballot.h"

static struct paxos_value *value_at(const struct paxos_supply *s, const struct paxos_slot *slot)
{
	if (!slot)
		return NULL;
	return slot->chosen || !s->votes ? slot->chosen : slot->vval;
}

static bool is_wanted(const struct paxos_supply *s)
{
	return !s->wanted || s->wanted >> (PAXOS_WIRE_PULL_BLOCK - 1 - (s->upto - s->next)) & 1;
}

/*
 * Is this node yet to learn the next value? The member may have heard of a decision first. A stream
 * then waits, unless the instance is a gap below a decided one.
 */
static bool is_early(const struct paxos_core *core, const struct paxos_supply *s)
{
	return s->next > core->log.prefix && !s->wanted && !s->votes &&
	       !value_at(s, paxos_log_find(&core->log, s->next)) &&
	       !value_at(s, paxos_log_find(&core->log, s->upto));
}

/* Move on to the next value to send, and get its slot. NULL = there is none now. */
static const struct paxos_slot *find_next(const struct paxos_core *core, struct paxos_supply *s)
{
	for (; s->next <= s->upto && !is_early(core, s); s->next++, s->offset = 0) {
		const struct paxos_slot *slot = paxos_log_find(&core->log, s->next);

		if (is_wanted(s) && value_at(s, slot))
			return slot;
	}
	return NULL;
}

static struct paxos_out *begin_values(struct paxos_core *core, const struct paxos_supply *s,
				      struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_transfer_values(core, s->node, s->stream, ob);

	if (PAXOS_VIOLATED(!out))
		return NULL;
	out->msg.values.stream = true;
	out->limit = paxos_path_limit(core, out->to);
	return out;
}

/* Returns false if the datagram is full before the value ends. */
static bool put_rest(struct paxos_supply *s, const struct paxos_slot *slot, struct paxos_out *out,
		     struct paxos_outbox *ob)
{
	struct paxos_value *value = value_at(s, slot);

	if (value->length <= PAXOS_INLINE_MAX)
		return paxos_outbox_put(ob, out, s->next, 0, value, slot->chosen);
	/* A vote may have changed since the last part. */
	if (s->offset >= value->length)
		s->offset = 0;
	s->offset += (u16)paxos_outbox_part(ob, out, s->next, 0, value, s->offset, slot->chosen);
	return s->offset == value->length;
}

/* Send one datagram that begins with @slot. Returns the slot at which the next one begins. */
__flatten
static const struct paxos_slot *send_values(struct paxos_core *core, struct paxos_supply *s,
					    const struct paxos_slot *slot, struct paxos_outbox *ob)
{
	struct paxos_out *out = begin_values(core, s, ob);
	const u64 first = s->next;

	if (!out)
		return NULL;
	while (slot && paxos_flow_has_entry_room(ob) && put_rest(s, slot, out, ob)) {
		s->next++;
		s->offset = 0;
		slot = find_next(core, s);
	}
	out->msg.values.last = s->next > s->upto;
	paxos_flow_charge(core, out->to, out->size);
	paxos_transfer_spend(core, paxos_core_peer(core, s->node), out->size);
	if (!s->wanted)
		paxos_transfer_streamed(core, first, s->next - first, out->size);
	return slot;
}

/* P6, P22: an answer without values tells the member this node's trim point. */
static bool tell_trimmed(struct paxos_core *core, const struct paxos_supply *s,
			 struct paxos_outbox *ob)
{
	struct paxos_out *out = NULL;

	if (paxos_flow_open(core, paxos_node_bit(s->node), ob))
		out = begin_values(core, s, ob);
	if (!out)
		return false;
	out->msg.values.last = true;
	paxos_transfer_spend(core, paxos_core_peer(core, s->node), paxos_wire_size(&out->msg));
	return true;
}

/* Returns false if values are left for a later step. */
static bool supply_member(struct paxos_core *core, struct paxos_supply *s, bool eager,
			  struct paxos_outbox *ob)
{
	const struct paxos_peer *peer = paxos_core_peer(core, s->node);
	const u64 to = paxos_node_bit(s->node);
	const struct paxos_slot *slot;

	if (!peer->present || !paxos_transfer_may_answer(core, s->node))
		return true;
	if (s->next <= core->log.trim)
		return tell_trimmed(core, s, ob) || paxos_flow_is_dead(&peer->flow);
	for (slot = find_next(core, s); slot; slot = send_values(core, s, slot, ob)) {
		if (!s->wanted && !paxos_transfer_may_stream(core, s->next, eager)) {
			core->flows.waiting |= to;
			return false;
		}
		if (!paxos_transfer_open(core, to, ob))
			return paxos_flow_is_dead(&peer->flow);
		if (!s->wanted)
			core->supplies.last = s->node;
	}
	return s->next > s->upto;
}

static enum paxos_reason queue_repair(struct paxos_supplies *all, const struct paxos_supply *new)
{
	const u64 base = new->upto - (PAXOS_WIRE_PULL_BLOCK - 1);
	struct paxos_supply *s;
	u32 n = 0;

	for (s = all->repair; s < all->repair + all->n; s++) {
		if (s->node != new->node)
			continue;
		n++;
		if (s->upto != new->upto)
			continue;
		s->wanted &= U64_MAX << (s->next - base);
		if (new->next < s->next) {
			s->next = new->next;
			s->offset = 0;
		}
		s->wanted |= new->wanted;
		s->stream = new->stream;
		s->votes = new->votes;
		return PAXOS_REASON_OK;
	}
	if (all->n == PAXOS_SUPPLY_REPAIRS || n == PAXOS_SUPPLY_A_NODE)
		return PAXOS_REASON_RATE;
	all->repair[all->n++] = *new;
	return PAXOS_REASON_OK;
}

/*
 * A member whose LEARNs were held up, as by ARP after an outage, times out without a loss. That
 * must not end slow start in the first window, which is too small to fill a queue.
 */
static void notice_loss(struct paxos_core *core, const struct paxos_supply *new)
{
	if (!new->wanted && paxos_core_peer(core, new->node)->flow.cc.window <= PAXOS_FLOW_INITIAL)
		paxos_path_doubt(core, paxos_node_bit(new->node));
	else
		paxos_flow_lost(core, new->node);
}

/**
 * paxos_supply_receive - receive the LEARN of a stream
 * @core: the group
 * @from: the member that pulls
 * @msg: the message
 *
 * The end of the step sends the values.
 *
 * Context: any, under the group's lock.
 * Return: PAXOS_REASON_OK, or RATE if too many repairs wait.
 */
enum paxos_reason paxos_supply_receive(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg)
{
	struct paxos_supply *s = &paxos_core_peer(core, from)->supply;
	struct paxos_supplies *all = &core->supplies;
	struct paxos_supply new = {
		.next = msg->learn.from, .upto = msg->learn.upto, .wanted = msg->learn.wanted,
		.stream = msg->learn.stream, .node = from, .votes = msg->learn.votes,
	};

	if (msg->learn.stop) {
		if (s->stream == new.stream)
			all->nodes &= ~paxos_node_bit(from);
		return PAXOS_REASON_OK;
	}
	if (new.wanted)
		new.next += __ffs64(new.wanted);
	if (msg->learn.lost && new.next < s->next + !!s->offset)
		notice_loss(core, &new);
	if (new.wanted)
		return queue_repair(all, &new);
	if (new.upto - new.next >= paxos_pull_reach(core))
		new.upto = new.next + paxos_pull_reach(core) - 1;
	if (!all->nodes)
		paxos_transfer_stream_begins(core);
	if (s->stream != new.stream || s->next < new.next)
		*s = new;
	s->upto = max(s->upto, new.upto);
	if (s->next <= s->upto)
		all->nodes |= paxos_node_bit(from);
	return PAXOS_REASON_OK;
}

/* P41: a member that is deleted or may have restarted gets no more of what it has pulled. */
void paxos_supply_forget(struct paxos_core *core, u8 node)
{
	struct paxos_supplies *all = &core->supplies;
	u8 i, kept = 0;

	all->nodes &= ~paxos_node_bit(node);
	paxos_core_peer(core, node)->supply = (struct paxos_supply){ .stream = 0 };
	for (i = 0; i < all->n; i++)
		if (all->repair[i].node != node)
			all->repair[kept++] = all->repair[i];
	all->n = kept;
}

/* Does a stream of this node's votes run to its leader? */
bool paxos_supply_sends_votes(const struct paxos_core *core)
{
	const u8 leader = (u8)paxos_ballot_node(core->leader.ballot);

	return leader && core->supplies.nodes & paxos_node_bit(leader) &&
	       core->peer[leader - 1].supply.votes;
}

/* Send the repairs that wait, as far as the flows allow. Bounded by the outbox. */
void paxos_supply_repair(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_supplies *all = &core->supplies;
	u8 i, kept = 0;

	for (i = 0; i < all->n; i++)
		if (!supply_member(core, &all->repair[i], true, ob))
			all->repair[kept++] = all->repair[i];
	all->n = kept;
}

/**
 * paxos_supply_push - continue the streams, as far as the flows and the rate limit allow
 * @core: the group
 * @ev: the event of this step; a member that is far behind does not delay the steps of a vote
 * @ob: the outbox
 *
 * Context: any, under the group's lock; bounded by the outbox.
 */
void paxos_supply_push(struct paxos_core *core, const struct paxos_event *ev,
		       struct paxos_outbox *ob)
{
	const bool eager = ev->type == PAXOS_EVENT_TICK ||
			   (ev->type == PAXOS_EVENT_MESSAGE &&
			    ev->message.msg->type == PAXOS_WIRE_LEARN);
	struct paxos_supplies *all = &core->supplies;
	/* The members take turns, because they share the outbox and the rate limit. */
	const u64 later = all->last < PAXOS_NODE_MAX ? U64_MAX << all->last : 0;
	u64 left = all->nodes;

	while (left) {
		const unsigned int i = (unsigned int)__ffs64(left & later ?: left);

		left &= ~BIT_ULL(i);
		if (supply_member(core, &core->peer[i].supply, eager, ob))
			all->nodes &= ~BIT_ULL(i);
	}
}
