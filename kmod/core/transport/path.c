// SPDX-License-Identifier: GPL-2.0
/*
 * P42: a datagram may exceed PAXOS_WIRE_MAX only while probes of its length arrive. ICMP is not
 * enough: it is often filtered, and anybody can forge it (RFC 8899).
 *
 * The core does not know the MTU of a route. It asks for the longest probe, which its caller
 * shortens to fit the route. The answer says how long the probe was.
 */
#include "offload.h"
#include "path.h"

/* While full datagrams go to a member, probes follow at this interval, or sooner after a loss. */
#define PROBE_MS	1000
#define PROBE_SOON_MS	250

/* An answer is valid for this time. */
#define VALID_MS	3000

/* A host with jumbo frames may be on a path without them, which passes this length. */
#define ETHERNET	1448

/* A flow's window holds at least this many datagrams, so that a slow link gets short ones. */
#define A_WINDOW	8

/* With a smaller window, the longest probe could overflow the queue of the path. */
#define JUMBO_WINDOW	(3 * PAXOS_WIRE_LONG)

/* Get the greatest length of values to all of @nodes before encryption, a multiple of eight. */
size_t paxos_path_limit(const struct paxos_core *core, u64 nodes)
{
	u32 limit = PAXOS_WIRE_LONG;

	for (; nodes; nodes &= nodes - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(nodes)];

		if (core->now >= peer->path.until || peer->flow.timeouts)
			return (size_t)PAXOS_WIRE_MAX - core->overhead;
		limit = min_t(u32, limit, peer->path.length);
		limit = min_t(u32, limit, peer->flow.cc.window / A_WINDOW & ~7U);
	}
	return max_t(u32, limit, PAXOS_WIRE_MAX) - core->overhead;
}

/* Values to @nodes were lost, perhaps for their length. Send short datagrams until a new answer. */
void paxos_path_doubt(struct paxos_core *core, u64 nodes)
{
	core->offloads.doubted |= nodes;
	for (; nodes; nodes &= nodes - 1) {
		struct paxos_path *path = &core->peer[__ffs64(nodes)].path;

		if (!path->until)
			continue;
		path->until = 0;
		path->nonce = 0;
		path->probe_at = path->probed_at + PROBE_SOON_MS;
	}
}

static void send_path(struct paxos_outbox *ob, u64 to, u64 nonce, u16 length, bool answer)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_PATH, to);

	if (!out)
		return;
	out->msg.path.nonce = nonce;
	out->msg.path.length = length;
	out->msg.path.answer = answer;
}

/* Send the probes that are due to @nodes. They are too rare to count in a flow. */
void paxos_path_probe(struct paxos_core *core, u64 nodes, struct paxos_outbox *ob)
{
	for (nodes &= core->members; nodes && ob->n_out + 2 <= ob->max_out; nodes &= nodes - 1) {
		struct paxos_peer *peer = &core->peer[__ffs64(nodes)];
		const bool jumbo = peer->flow.cc.window >= JUMBO_WINDOW;
		struct paxos_path *path = &peer->path;
		const u64 to = nodes & -nodes;

		if (core->now < path->probe_at && (!jumbo || path->jumbo))
			continue;
		path->nonce = ++core->features_nonce;
		path->probed_at = core->now;
		path->probe_at = core->now + PROBE_MS;
		send_path(ob, to, path->nonce, jumbo ? PAXOS_WIRE_LONG : ETHERNET, false);
		if (jumbo && path->narrow)
			send_path(ob, to, path->nonce + 1, ETHERNET, false);
		core->features_nonce++;
		path->answered = false;
		path->narrow = true;
		path->jumbo = jumbo;
	}
}

/* Receive PATH. Returns PAXOS_REASON_STALE for an answer to no open probe. */
enum paxos_reason paxos_path_receive(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				     struct paxos_outbox *ob)
{
	struct paxos_path *path = &paxos_core_peer(core, from)->path;

	if (!msg->path.answer) {
		send_path(ob, paxos_node_bit(from), msg->path.nonce, msg->path.length, true);
		return PAXOS_REASON_OK;
	}
	if (paxos_offload_answered(core, from, msg->path.nonce))
		return PAXOS_REASON_OK;
	if (!path->nonce || msg->path.nonce - path->nonce > 1)
		return PAXOS_REASON_STALE;
	if (msg->path.nonce == path->nonce)
		path->narrow = false;
	if (!path->answered || msg->path.length > path->length)
		path->length = msg->path.length;
	path->answered = true;
	path->until = path->probed_at + VALID_MS;
	return PAXOS_REASON_OK;
}
