// SPDX-License-Identifier: GPL-2.0
/*
 * This file works out which voters a group needs, and simulates an operator who changes the
 * membership. The group must be able to decide values after each change. So while a change is under
 * way, no fault may leave the new voters without a quorum.
 */
#include <stdlib.h>

#include "sim.h"

/*
 * Does the node vote? A voter on hold counts as voting, because it has kept its memory. But it does
 * not count if its journal is an old copy.
 */
bool voters_has_vote(const struct sim_node *node)
{
	const struct paxos_core *core = &node->core;

	if (core->hold && core->state == PAXOS_STATE_NON_VOTING && !node->old)
		return paxos_membership_names(&core->membership, node->id,
					      core->config.incarnation);
	return core->state == PAXOS_STATE_VOTING;
}

/* Returns the newest membership that a voting node uses, or NULL if no node votes. */
static const struct paxos_membership *newest(const struct sim *sim)
{
	const struct paxos_membership *m = NULL;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		const struct paxos_core *core = &sim->node[i].core;

		if (voters_has_vote(&sim->node[i]) &&
		    (!m || core->membership.version > m->version))
			m = &core->membership;
	}
	return m;
}

/* Returns the number of voters that the group needs to elect a leader and to decide. */
uint32_t voters_needed(const struct sim *sim)
{
	const struct paxos_membership *m = newest(sim);

	return m ? max(m->options.quorum.phase_1, m->options.quorum.phase_2) :
		   (uint32_t)max(sim->plan.quorum_1, sim->plan.quorum_2);
}

/* Do all nodes use the same membership, and is no change under way? */
bool voters_all_agree(const struct sim *sim)
{
	const struct paxos_membership *m = newest(sim);
	const struct paxos_submission *s;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		const struct paxos_core *core = &sim->node[i].core;

		if (!m || core->next.version || core->membership.version != m->version)
			return false;
		for (s = core->submissions.oldest; s; s = s->younger)
			if (s->value->kind == PAXOS_KIND_MEMBERSHIP)
				return false;
	}
	return true;
}

/* Does the node vote now, and will it still vote after it has received the newest membership? */
bool voters_count(const struct sim *sim, const struct sim_node *node)
{
	const struct paxos_membership *m = newest(sim);

	return voters_has_vote(node) &&
	       paxos_membership_names(m, node->id, node->core.config.incarnation);
}

/*
 * @value is a change of the membership that is under way. Could the new voters decide values if the
 * nodes in @crash lost their memory? Returns false if a bit of @value has flipped, because then the
 * new voters are unknown.
 */
static bool survives(const struct sim *sim, const struct sim_node *at, struct paxos_value *value,
		     uint64_t crash)
{
	struct paxos_wire_change w;
	struct paxos_wire_seat seat;
	uint32_t i, n = 0;

	if (!paxos_value_is_intact(value, at->core.descent.origin))
		return false;
	paxos_value_read(value, 0, (uint8_t *)&w, sizeof(w));
	for (i = 0; i < hweight64(w.options.voters); i++) {
		const struct sim_node *node;

		paxos_value_read(value, (uint32_t)(sizeof(w) + i * sizeof(seat)), (uint8_t *)&seat,
				 sizeof(seat));
		node = &sim->node[seat.node - 1];
		n += node->up && !node->old && !(crash & paxos_node_bit(seat.node)) &&
		     !memcmp(node->core.config.incarnation, seat.incarnation, PAXOS_ID_BYTES);
	}
	return n >= max(w.options.quorum_1, w.options.quorum_2);
}

static bool slot_survives(const struct sim *sim, const struct sim_node *at,
			  const struct paxos_slot *slot, uint64_t crash)
{
	if (slot && slot->vval && slot->vval->kind == PAXOS_KIND_MEMBERSHIP &&
	    !survives(sim, at, slot->vval, crash))
		return false;
	return !slot || !slot->chosen || slot->chosen->kind != PAXOS_KIND_MEMBERSHIP ||
	       survives(sim, at, slot->chosen, crash);
}

/*
 * May the nodes in @crash lose their memory? This function checks each change of the membership
 * that is not yet in force. Such a change is either in a node's queue of submissions or in a log.
 * The new voters of each change must keep a quorum.
 */
bool voters_survive(const struct sim *sim, uint64_t crash)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		const struct sim_node *node = &sim->node[i];
		const struct paxos_submission *s;
		uint64_t instance;

		if (!node->up)
			continue;
		for (s = node->core.submissions.oldest; s; s = s->younger)
			if (s->value->kind == PAXOS_KIND_MEMBERSHIP &&
			    (crash & paxos_node_bit(node->id) ||
			     !survives(sim, node, s->value, crash)))
				return false;
		instance = node->core.next.version ? node->core.next.version :
						     node->core.log.prefix + 1;
		for (; instance <= node->core.log.top; instance++)
			if (!slot_survives(sim, node, paxos_log_find(&node->core.log, instance),
					   crash))
				return false;
	}
	return true;
}

/*
 * May an operator give the node this role? The other voters must be able to decide without the
 * node, because the node may lose its memory before the change is decided.
 */
static bool may_change(const struct sim *sim, const struct sim_node *at,
		       const struct sim_node *node, uint8_t role)
{
	const struct paxos_membership *m = newest(sim);
	uint32_t i, n = 0, voters;

	if (!m || at->core.membership.version != m->version || !node->up ||
	    (at != node && memcmp(at->core.peer[node->id - 1].incarnation,
				  node->core.config.incarnation, PAXOS_ID_BYTES)))
		return false;
	voters = hweight64(role == PAXOS_ROLE_VOTER ?
			   m->options.voters | paxos_node_bit(node->id) :
			   m->options.voters & ~paxos_node_bit(node->id));
	for (i = 0; i < sim->n_nodes; i++)
		n += &sim->node[i] != node && voters_count(sim, &sim->node[i]);
	if (!sim->plan.crash && !sim->plan.fall)
		n += role == PAXOS_ROLE_VOTER;
	/* With the knob "renew", the quorum sizes follow the number of voters. */
	return n >= (sim->plan.renew ? voters / 2 + 1 :
		     max(voters / 2 + 1, max(sim->plan.quorum_1, sim->plan.quorum_2)));
}

static void change_role(struct sim *sim, struct sim_node *at, const struct sim_node *node,
			uint8_t role)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_CHANGE, .change = { .node = node->id } };

	ev.change.role = role;
	ev.change.submission = calloc(1, sizeof(*ev.change.submission));
	if (!ev.change.submission)
		abort();
	node_step(sim, at, &ev);
	if (ev.error) {
		sim_note(sim, "node %u refuses to make node %u a voter or learner: %s", at->id,
			 node->id, ev.why);
		free(ev.change.submission);
		return;
	}
	sim_note(sim, "node %u becomes a %s, by a request to node %u (change:%u)", node->id,
		 role == PAXOS_ROLE_VOTER ? "voter" : "learner", at->id, sim->ticks);
}

/* Turn the fast rounds off or on again. */
static void change_fast(struct sim *sim, struct sim_node *at)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_CHANGE,
		.change.submission = calloc(1, sizeof(*ev.change.submission)),
		.change.fast = !at->core.membership.options.fast,
	};

	if (!ev.change.submission)
		abort();
	node_step(sim, at, &ev);
	if (ev.error)
		free(ev.change.submission);
	else
		sim_note(sim, "node %u turns fast rounds %s", at->id,
			 ev.change.fast ? "on" : "off");
}

/* An operator changes the role of a node, or turns the fast rounds off or on. */
void voters_change(struct sim *sim)
{
	struct sim_node *at, *node;
	struct rng rng;
	uint8_t role;

	if (!fault_chance(sim, KNOB_change, &rng))
		return;
	at = &sim->node[rng_below(&rng, sim->n_nodes)];
	node = &sim->node[rng_below(&rng, sim->n_nodes)];
	role = rng_chance(&rng, 600) ? PAXOS_ROLE_VOTER : PAXOS_ROLE_LEARNER;
	if (!at->up || at->wake_at > sim->now || at->core.log.prefix > (uint64_t)SIM_CHANGED_MAX)
		return;
	if (sim->plan.fast && rng_chance(&rng, 200))
		change_fast(sim, at);
	else if (sim->plan.doom || may_change(sim, at, node, role))
		change_role(sim, at, node, role);
}

/*
 * With the knob "renew", the operator replaces the original voters. First all other nodes become
 * voters. After that, the original voters become learners. Returns the node whose role changes
 * next, and sets @role to its new role. Returns NULL if there is nothing to change.
 */
static struct sim_node *next_to_renew(struct sim *sim, uint8_t *role)
{
	const struct paxos_membership *m = newest(sim);
	const uint64_t first = plan_voters(&sim->plan);
	uint64_t id;

	if (!sim->plan.renew || !m || first == sim->n_nodes)
		return NULL;
	*role = PAXOS_ROLE_VOTER;
	for (id = first + 1; id <= sim->n_nodes; id++)
		if (!(m->options.voters & paxos_node_bit((uint32_t)id)))
			return sim_node(sim, (uint8_t)id);
	*role = PAXOS_ROLE_LEARNER;
	for (id = 1; id <= first; id++)
		if (m->options.voters & paxos_node_bit((uint32_t)id))
			return sim_node(sim, (uint8_t)id);
	return NULL;
}

/* An operator replaces the original voters one by one, even after the faults have stopped. */
void voters_renew(struct sim *sim)
{
	uint8_t role;
	struct sim_node *node = next_to_renew(sim, &role), *at;

	if (!node || !rng_chance(&sim->init, 100))
		return;
	at = &sim->node[rng_below(&sim->init, sim->n_nodes)];
	if (at->up && at->wake_at <= sim->now &&
	    at->core.log.prefix <= (uint64_t)SIM_CHANGED_MAX &&
	    (sim->plan.doom || may_change(sim, at, node, role)))
		change_role(sim, at, node, role);
}

/*
 * Has the operator replaced all original voters? Also returns true if the operator might never
 * finish. That is the case if the run has no candidates, if some links stay cut, or if the log is
 * too long for further changes.
 */
bool voters_renewed(struct sim *sim)
{
	uint8_t role;

	return !next_to_renew(sim, &role) || !sim->n_candidates || sim->plan.remains ||
	       sim->node[0].core.log.prefix > (uint64_t)SIM_CHANGED_MAX;
}
