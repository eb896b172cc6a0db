// SPDX-License-Identifier: GPL-2.0
/*
 * P38: some time after the faults have stopped, the following must hold, unless the memory of a
 * node is full:
 *
 * - All nodes have the same log.
 * - A client has the result of each of its values, provided that its node is a voter and can
 *   exchange messages with a quorum. If the client has submitted the value to the leader, the
 *   client's node must also be able to exchange messages with the leader.
 *
 * With the simulator's option "depose", clients use Basic Paxos although there is a leader. If such
 * a run has candidates, its clients need not get results, because the clients and the candidates
 * may outbid each other for ever.
 */

#include "check.h"

static void end(struct sim *sim)
{
	uint64_t prefix = 0;
	bool full = false;
	uint32_t i;

	if (sim_is_stuck(sim))
		return;
	/*
	 * If the memory of any node is full, other nodes may lag, too, because they may need
	 * instances that only the full node has.
	 */
	for (i = 0; i < sim->n_nodes; i++) {
		prefix = max(prefix, sim->node[i].core.log.prefix);
		full = full || (sim_may_fill(sim) && node_is_full(&sim->node[i]));
	}
	if (!full && !voters_renewed(sim))
		sim_fail(sim, "liveness: the operator could not replace all first voters");
	for (i = 0; i < sim->n_nodes; i++) {
		const struct sim_node *node = &sim->node[i];

		if (node->core.state < PAXOS_STATE_VOTING && sim_can_rejoin(sim))
			sim_fail(sim, "liveness: node %u is in state %u", node->id,
				 node->core.state);
		if (node->core.log.prefix != prefix && !full)
			sim_fail(sim,
				 "liveness: node %u decided %llu of %llu, log: %llu of %llu bytes",
				 node->id, (unsigned long long)node->core.log.prefix,
				 (unsigned long long)prefix, (unsigned long long)node->pool.given,
				 (unsigned long long)node->pool.limit);
	}
	for (i = 0; i < sim->n_clients; i++) {
		const struct sim_client *c = &sim->client[i];

		if (c->busy && !full && !sim_is_duel(sim) && sim_is_reachable(sim, c))
			sim_fail(sim, "liveness: client %llu has not settled value %llu",
				 (unsigned long long)c->id, (unsigned long long)c->sequence);
	}
}

const struct checker checker_liveness = {
	.name = "liveness",
	.end = end,
};
