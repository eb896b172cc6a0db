// SPDX-License-Identifier: GPL-2.0
/*
 * The simulated operator initializes the group and trims logs. If a node can no longer join the
 * group, the operator deletes the node and adds it again.
 */
#include "member/bootstrap.h"
#include "sim.h"

static bool is_up(const struct sim *sim, const struct sim_node *node)
{
	return node->up && node->wake_at <= sim->now;
}

/*
 * Must the operator skip "group init" at @node? A group may begin with one voter and gain more
 * voters later. If the first voter then loses its memory, its configuration still names it as the
 * only voter, and "group init" there would start a second group. To prevent this, the command
 * requires the option "alone" at a node that is the only voter. The operator gives this option only
 * while no node has the identity of a group.
 */
static bool is_alone(const struct sim *sim, const struct sim_node *node)
{
	struct paxos_options options;
	uint32_t i;

	paxos_core_options(&node->core, &options);
	for (i = 0; i < sim->n_nodes; i++)
		if (sim->node[i].core.state != PAXOS_STATE_CONFIGURED)
			return options.quorum.voters == 1;
	return false;
}

/* Pick a random node, and run "group init" there if the node has no identity yet. */
static void init(struct sim *sim)
{
	struct sim_node *node = &sim->node[rng_below(&sim->init, sim->n_nodes)];

	if (is_up(sim, node) && node->core.state == PAXOS_STATE_CONFIGURED && !is_alone(sim, node))
		node_step(sim, node, &(struct paxos_event){ .type = PAXOS_EVENT_INIT });
}

/* Count how many voters in the node's membership have kept their memory. */
static uint32_t remaining_voters(struct sim *sim, const struct sim_node *node)
{
	const struct paxos_membership *m = &node->core.membership;
	uint32_t i, n = 0;

	for (i = 0; i < m->options.quorum.voters; i++) {
		const struct sim_node *voter = sim_node(sim, m->voter[i].node);

		n += !memcmp(voter->core.config.incarnation, m->voter[i].incarnation,
			     PAXOS_ID_BYTES);
	}
	return n;
}

/*
 * A group is dead if too many voters have lost their memory. Does the node report that its group is
 * dead? Fail the run if such a report is false. With the knob "doom" the operator ignores the
 * report, so the function returns false.
 */
static bool reports_death(struct sim *sim, const struct sim_node *node)
{
	const struct paxos_quorum *quorum = &node->core.membership.options.quorum;

	if (!paxos_bootstrap_is_dead(&node->core))
		return false;
	if (remaining_voters(sim, node) >= max(quorum->phase_1, quorum->phase_2))
		sim_fail(sim, "liveness: node %u reports that its group is dead, but it is not",
			 node->id);
	return !sim->plan.doom;
}

static bool must_be_added_again(struct sim *sim, const struct sim_node *node,
				const struct sim_node *voting)
{
	if (!is_up(sim, node) || node->core.state == PAXOS_STATE_CONFIGURED)
		return false;
	if (reports_death(sim, node))
		return true;
	if (node->core.hold == PAXOS_HOLD_OLD)
		return true;
	if (voters_has_vote(node))
		return false;
	if (voting)
		return memcmp(node->core.identity, voting->core.identity, PAXOS_ID_BYTES);
	return remaining_voters(sim, node) < node->core.membership.options.quorum.voters;
}

/*
 * Delete each node that cannot start voting, and add it again. These are the cases:
 *
 * - Another node already votes, and this node has adopted a different group identity.
 * - No node votes yet, and a voter of the node's membership has lost its memory.
 * - The node's journal is an old copy.
 * - The node reports that its group is dead.
 */
static void readd_nodes(struct sim *sim)
{
	const struct sim_node *voting = NULL;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		if (voters_has_vote(&sim->node[i]))
			voting = &sim->node[i];
	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *node = &sim->node[i];

		if (!must_be_added_again(sim, node, voting))
			continue;
		sim_note(sim, "node %u is deleted and added anew", node->id);
		node_stop(sim, node);
		node_start(sim, node, false);
	}
}

/* If a node's disk has failed, restart the node. The restart comes after 200 ms on average. */
static void restart_failed(struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *node = &sim->node[i];

		if (!is_up(sim, node) || node->core.hold != PAXOS_HOLD_FAILED ||
		    (!sim->calm && !rng_chance(&node->rng, 100)))
			continue;
		node_stop(sim, node);
		node_start(sim, node, true);
	}
}

static bool trim(struct sim *sim, struct sim_node *node, uint64_t to, bool force)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_TRIM, .trim = { to, force } };

	helper_trim(sim, node, &ev);
	if (!ev.error)
		sim_note(sim, "node %u is trimmed to %llu%s", node->id, (unsigned long long)to,
			 force ? " by force" : "");
	return !ev.error;
}

static void trim_any(struct sim *sim)
{
	struct sim_node *node;
	struct rng rng;

	if (!fault_chance(sim, KNOB_trim, &rng))
		return;
	node = &sim->node[rng_below(&rng, sim->n_nodes)];
	if (is_up(sim, node))
		trim(sim, node,
		     node->core.log.trim + rng_below(&rng, node->core.log.prefix -
							   node->core.log.trim + 1),
		     rng_chance(&rng, (uint32_t)sim->plan.force));
}

/*
 * If a log is at least half full, trim it as far as the members allow. This is done only after the
 * faults have stopped.
 */
static void trim_full(struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *node = &sim->node[i];
		const struct paxos_log *log = &node->core.log;
		uint64_t to;

		if (!is_up(sim, node) || node->pool.used < node->pool.limit / 2)
			continue;
		for (to = log->prefix; to > log->trim; to -= (to - log->trim + 1) / 2)
			if (trim(sim, node, to, false))
				break;
	}
}

/* About once a second, one host gets the setting "encrypt" or loses it. */
static void change_encrypt(struct sim *sim)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_ENCRYPT, .encrypt.force = true };
	struct sim_node *node;

	if (!sim->plan.encrypt || sim->calm || !rng_chance(&sim->init, 20))
		return;
	node = &sim->node[rng_below(&sim->init, sim->n_nodes)];
	ev.encrypt.on = rng_chance(&sim->init, (uint32_t)sim->plan.encrypt);
	if (!is_up(sim, node))
		return;
	sim_note(sim, "node %u gets encrypt %s", node->id, ev.encrypt.on ? "on" : "off");
	node_step(sim, node, &ev);
}

void operator_tick(struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		if (is_up(sim, &sim->node[i]))
			helper_tick(sim, &sim->node[i]);
	init(sim);
	restart_failed(sim);
	readd_nodes(sim);
	trim_any(sim);
	change_encrypt(sim);
	voters_change(sim);
	voters_renew(sim);
	if (sim->calm)
		trim_full(sim);
}
