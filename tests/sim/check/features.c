// SPDX-License-Identifier: GPL-2.0
/*
 * P41: once a node and a restarted member have accepted each other's HELLOs, the node knows no
 * features from an earlier start of that member.
 */

#include "check.h"

static void state(struct sim *sim, struct sim_node *node)
{
	uint32_t i;

	if (sim->plan.lie)
		return;
	for (i = 0; i < sim->n_nodes; i++) {
		const struct paxos_peer *peer = &node->core.peer[i];
		const uint64_t features = peer->features.release.features;
		const struct sim_node *member = &sim->node[i];
		struct paxos_header header;

		/* The upper half names the start. The bits for encryption change during a start. */
		if (!features || !member->up ||
		    features >> 32 == member->core.config.release.features >> 32)
			continue;
		paxos_core_header(&member->core, &header);
		if (paxos_peer_is_proved(peer, &header) &&
		    member->core.answered & paxos_node_bit(node->id))
			sim_fail(sim, "features: node %u knows node %u from start %llu, not %u",
				 node->id, member->id, (unsigned long long)features >> 32,
				 member->starts);
	}
}

const struct checker checker_features = {
	.name = "features",
	.state = state,
};
