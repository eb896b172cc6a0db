// SPDX-License-Identifier: GPL-2.0
/* Coalescing: if several groups send heartbeats to one address, the heartbeats share a datagram. */

#include "coalesce.h"
#include "core/wire/bundle.h"
#include "group/addr.h"
#include "group/group.h"
#include "group/stats.h"
#include "group/trace.h"
#include "memory/scratch.h"
#include "xmit.h"

static struct paxos_coalesce *this_coalesce(void)
{
	return &paxos_scratch()->coalesce;
}

/* An encrypted heartbeat is too long for a bundle, so the ballots can be read from the bytes. */
static noinline void trace_bundle(const struct paxos_bundle *bundle, int err)
{
	const u8 *body = bundle->bytes + sizeof(struct paxos_wire_header);
	struct paxos_msg msg = { .type = PAXOS_WIRE_HEARTBEAT };
	struct paxos_wire_heartbeat wire;
	u32 i;

	for (i = 0; i < bundle->n; i++) {
		const struct paxos_group *group = bundle->group[i];

		memcpy(&wire, body + i * PAXOS_BUNDLE_UNIT, sizeof(wire));
		msg.heartbeat.ballot = be64_to_cpu(wire.ballot);
		trace_paxos_send(group->id, bundle->node[i], msg.type, PAXOS_BUNDLE_UNIT, err,
				 group->core.config.node, &msg);
	}
}

static void send_bundle(struct paxos_bundle *bundle)
{
	int err = paxos_xmit(bundle->socket, bundle->link, bundle->bytes, bundle->length);
	u32 i;

	if (trace_paxos_send_enabled())
		trace_bundle(bundle, err);
	for (i = 0; i < bundle->n; i++) {
		paxos_xmit_account(bundle->group[i], PAXOS_WIRE_HEARTBEAT, PAXOS_BUNDLE_UNIT, err);
		if (i && !err)
			paxos_stats_add(bundle->group[i]->stats, PAXOS_COUNTER_OUT_BUNDLED, 1);
	}
	bundle->n = 0;
	bundle->length = 0;
}

static bool same_path(const struct paxos_peer_link *a, const struct paxos_peer_link *b)
{
	return paxos_addr_equal(&a->addr, &b->addr) &&
	       READ_ONCE(a->marks.dscp) == READ_ONCE(b->marks.dscp) &&
	       READ_ONCE(a->marks.fwmark) == READ_ONCE(b->marks.fwmark);
}

/*
 * Returns the bundle for this socket and link, or else an empty bundle. If all bundles are in use
 * for other destinations, sends one of them and reuses it.
 */
static struct paxos_bundle *find_bundle(struct paxos_coalesce *c, struct paxos_socket *socket,
					struct paxos_peer_link *link)
{
	struct paxos_bundle *bundle = NULL;
	u32 i;

	for (i = 0; i < c->n_bundles; i++) {
		if (!c->bundle[i].n)
			bundle = &c->bundle[i];
		else if (c->bundle[i].socket == socket && same_path(c->bundle[i].link, link))
			return &c->bundle[i];
	}
	if (!bundle && c->n_bundles < PAXOS_COALESCE_BUNDLES)
		bundle = &c->bundle[c->n_bundles++];
	if (!bundle) {
		bundle = &c->bundle[c->next++ % PAXOS_COALESCE_BUNDLES];
		send_bundle(bundle);
	}
	bundle->socket = socket;
	bundle->link = link;
	return bundle;
}

/**
 * paxos_coalesce_begin - collect the heartbeats that this CPU sends from now on
 *
 * Context: bottom halves off, RCU read side. The caller must stay in this context until
 * paxos_coalesce_end().
 */
void paxos_coalesce_begin(void)
{
	struct paxos_coalesce *c = this_coalesce();

	WARN_ON_ONCE(c->active);
	c->active = true;
	c->n_bundles = 0;
}

/**
 * paxos_coalesce_is_active - check whether this CPU collects heartbeats
 *
 * Context: bottom halves off.
 * Return: true between paxos_coalesce_begin() and paxos_coalesce_end().
 */
bool paxos_coalesce_is_active(void)
{
	return this_coalesce()->active;
}

/**
 * paxos_coalesce_add - add a heartbeat to a bundle
 * @group: the group that sends it
 * @node: id of the member that receives it
 * @link: link to the member
 * @bytes: the message
 * @length: its length in bytes
 *
 * Context: bottom halves off, RCU read side, without the group's lock.
 * Return: true if the heartbeat was added; false if the caller must send it, because this CPU
 * does not collect heartbeats or @length is not PAXOS_BUNDLE_UNIT.
 */
bool paxos_coalesce_add(struct paxos_group *group, u8 node, struct paxos_peer_link *link,
			const u8 *bytes, u32 length)
{
	struct paxos_coalesce *c = this_coalesce();
	struct paxos_bundle *bundle;

	if (!c->active || length != PAXOS_BUNDLE_UNIT)
		return false;
	bundle = find_bundle(c, READ_ONCE(group->socket), link);
	memcpy(bundle->bytes + bundle->length, bytes, length);
	bundle->group[bundle->n] = group;
	bundle->node[bundle->n++] = node;
	bundle->length += length;
	if (bundle->n == PAXOS_BUNDLE_MAX)
		send_bundle(bundle);
	return true;
}

/**
 * paxos_coalesce_end - send all bundles and stop collecting
 *
 * Context: the same as for paxos_coalesce_begin().
 */
void paxos_coalesce_end(void)
{
	struct paxos_coalesce *c = this_coalesce();
	u32 i;

	for (i = 0; i < c->n_bundles; i++)
		if (c->bundle[i].n)
			send_bundle(&c->bundle[i]);
	c->active = false;
}
