// SPDX-License-Identifier: GPL-2.0
/*
 * P22: a node trims instances only if a phase 2 quorum has reported them as decided, or if the
 * operator forces the trim. The trim point never falls, and is never above the decided prefix.
 */
#include "check.h"

static void event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	const struct witness *w = history_witness(sim, node);
	const struct paxos_membership *m;
	uint32_t i, have = 0;

	if (!w->group)
		return;
	if (node->core.log.trim < w->trim ||
	    node->core.log.trim > node->core.log.prefix)
		sim_fail(sim, "trim: node %u moves its trim point to %llu from %llu",
			 node->id, (unsigned long long)node->core.log.trim,
			 (unsigned long long)w->trim);
	if (ev->type != PAXOS_EVENT_TRIM || ev->error || ev->trim.force ||
	    ev->trim.to <= w->trim)
		return;
	m = history_now(sim, node);
	for (i = 1; i <= sim->n_nodes; i++) {
		if (i == node->id)
			have += history_names(m, node->id, node->core.config.incarnation) &&
				w->prefix >= ev->trim.to;
		else
			have += history_names(m, (uint8_t)i, w->reporter[i - 1]) &&
				w->reported[i - 1] >= ev->trim.to;
	}
	if (have < m->options.quorum.phase_2)
		sim_fail(sim, "trim: node %u trims to %llu, which only %u voters have reported",
			 node->id, (unsigned long long)ev->trim.to, have);
}

const struct checker checker_trim = {
	.name = "trim",
	.event = event,
};
