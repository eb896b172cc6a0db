// SPDX-License-Identifier: GPL-2.0
/*
 * Sends the probes that flows need, see flow.c. Every member answers a HELLO with a nonce. A leader
 * probes its voters with an extra heartbeat instead, which is cheaper and announces decisions.
 */
#include "leader/leader.h"
#include "leader/stream.h"
#include "probe.h"
#include "transport/flow.h"

/* Called at the end of a step, so that the probes follow the step's values. */
void paxos_probe_send(struct paxos_core *core, struct paxos_outbox *ob)
{
	u64 nodes, hello = 0, beat = 0;

	for (nodes = core->flows.unmarked & core->members; nodes; nodes &= nodes - 1) {
		const u8 node = (u8)(__ffs64(nodes) + 1);

		if (!paxos_flow_needs_probe(core, &paxos_core_peer(core, node)->flow))
			continue;
		if (core->grant.ballot && paxos_stream_answers_heartbeats(core, node))
			beat |= paxos_node_bit(node);
		else
			hello |= paxos_node_bit(node);
	}
	core->flows.unmarked = 0;
	/* A flow that gets no probe now asks again in the next step. */
	if (ob->n_out == ob->max_out)
		return;
	if (hello && paxos_core_send_hello(core, hello, true, ob))
		for (; hello; hello &= hello - 1)
			paxos_flow_mark(core, &core->peer[__ffs64(hello)].flow, PAXOS_WIRE_HELLO,
					core->nonce, true);
	if (beat)
		paxos_leader_probe(core, beat, ob);
}
