// SPDX-License-Identifier: GPL-2.0
/*
 * P20: a node reports each decided instance exactly once, and in order. The node skips instances
 * only if a program installs a snapshot.
 */

#include "check.h"

static void note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	struct witness *w = history_witness(sim, node);
	uint64_t s;

	if (note->type != PAXOS_NOTE_DECIDED)
		return;
	if (note->from != w->told + 1 && note->from != node->core.log.trim + 1)
		sim_fail(sim, "order: node %u reports instance %llu after %llu", node->id,
			 (unsigned long long)note->from, (unsigned long long)w->told);
	if (note->upto < note->from || note->upto != node->core.log.prefix)
		sim_fail(sim, "order: node %u reports instances up to %llu, but has decided %llu",
			 node->id, (unsigned long long)note->upto,
			 (unsigned long long)node->core.log.prefix);
	for (s = note->from; s <= note->upto && !sim->failed; s++) {
		const struct paxos_slot *slot = paxos_log_find(&node->core.log, s);

		if (!slot || !slot->chosen)
			sim_fail(sim, "order: node %u reports instance %llu, but does not have it",
				 node->id, (unsigned long long)s);
	}
	w->told = note->upto;
}

static void event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	const struct witness *w = history_witness(sim, node);

	if (node->core.log.trim > w->prefix && (ev->type != PAXOS_EVENT_SET_BASE || ev->error))
		sim_fail(sim, "order: node %u skips instance %llu without a snapshot", node->id,
			 (unsigned long long)w->prefix + 1);
}

static void state(struct sim *sim, struct sim_node *node)
{
	const struct witness *w = history_witness(sim, node);

	if (node->core.log.prefix < w->prefix)
		sim_fail(sim, "order: node %u lowers its decided prefix to %llu", node->id,
			 (unsigned long long)node->core.log.prefix);
}

const struct checker checker_order = {
	.name = "order",
	.event = event,
	.note = note,
	.state = state,
};
