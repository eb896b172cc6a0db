// SPDX-License-Identifier: GPL-2.0
/*
 * The simulated helper of a node. It gets a snapshot from a member and installs the snapshot's
 * base. A transfer takes time. So when the base arrives, the node may already have decided more
 * instances, restarted, or joined another group.
 */
#include "replica/catchup.h"
#include "sim.h"

/* Pick a random instance in the log of the member @source, and get the base for that instance. */
static void helper_fetch(struct sim *sim, struct sim_node *node, struct sim_node *source)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_GET_BASE, .base.bytes = &node->base };
	const struct paxos_log *log = &source->core.log;

	if (!source->up || source->wake_at > sim->now || !log->prefix ||
	    links_cut(sim, node->id, source->id) || links_cut(sim, source->id, node->id))
		return;
	ev.base.number = rng_between(&node->helper, log->trim, log->prefix);
	node_step(sim, source, &ev);
}

static void helper_install(struct sim *sim, struct sim_node *node)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_SET_BASE,
		.base = { &node->base, be64_to_cpu(node->base.instance) },
	};
	int expected = ev.base.number > node->core.log.prefix ? 0 : -EEXIST;

	if (memcmp(node->base.identity, node->core.identity, PAXOS_ID_BYTES))
		expected = -ESTALE;
	node_step(sim, node, &ev);
	sim_note(sim, "node %u installs a snapshot of instance %llu: %s", node->id,
		 (unsigned long long)ev.base.number, ev.why ? ev.why : "done");
	if (ev.error == -EAGAIN)
		return;
	if (ev.error != expected && !sim_is_unsafe(sim))
		sim_fail(sim, "order: node %u answers a snapshot with %d instead of %d", node->id,
			 ev.error, expected);
	node->base.instance = 0;
}

/*
 * As long as the fault "trim" is active, a helper also fetches and installs snapshots that its node
 * does not need. It does not in runs whose logs may diverge, where that would hide a difference.
 */
void helper_tick(struct sim *sim, struct sim_node *node)
{
	if (!paxos_core_has_identity(&node->core))
		return;
	if (node->base.instance) {
		if (sim->calm || rng_chance(&node->helper, 300))
			helper_install(sim, node);
	} else if (paxos_catchup_needs_snapshot(&node->core) ||
		   (!sim->plan.forget && rng_chance(&node->helper, (uint32_t)sim->plan.trim))) {
		helper_fetch(sim, node, &sim->node[rng_below(&node->helper, sim->n_nodes)]);
	}
}
