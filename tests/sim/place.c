// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the leader's placement (P44). They are bulk loads (see bulk.c) that last for the knob
 * "seconds". A program at the first leader submits four values a second, or fills the links if
 * these have a rate. Each of its values must be decided.
 *
 * map		Random delays and losses. The lead settles within twice the best cost plus 2 ms.
 * equal	The links are equal. The lead never moves.
 * bad-link	The leader's link gets 60 ms, or with an even seed 15 % loss. The lead leaves
 *		within half of the seconds.
 * barred	The same with delay, but the seed gives the others a reason not to take over.
 * chased	The delay follows the lead. Moves become rarer.
 * gaps		All links are silent for 0.1 s, every two seconds. No node loses its leader.
 */
#include <stdlib.h>

#include "sim.h"

#define SECOND		1000000
#define TURN		10000	/* us between two turns of the program */
#define FAULT_AT	(5 * SECOND)
#define OPEN		16	/* values that fill a link */

void place_order(struct sim_order *order)
{
	static const char *const knobs[] = {
		"rate=0", "queue=4194304", "mtu=1500", "jitter=0", "reorder=0", "delay=50",
		"length=64", "heal=0", "drift=0",
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(knobs); i++)
		order_parse(order, knobs[i]);
}

static uint64_t elapsed(const struct sim *sim)
{
	return sim->now - sim->bulk.begun;
}

static void set_link(struct sim_map *m, uint32_t i, uint32_t k, uint32_t delay, uint32_t loss)
{
	m->delay[i][k] = delay;
	m->delay[k][i] = delay;
	m->loss[i][k] = loss;
	m->loss[k][i] = loss;
}

/* Get the ms of a round trip with its retransmissions, from the map and not from a measurement. */
static double path_cost(const struct sim *sim, uint32_t i, uint32_t k)
{
	const double trip = (double)(sim->plan.delay + sim->map.delay[i][k]) / 500;
	const double passes = 1 - sim->map.loss[i][k] / 1000.0;

	return i == k ? 0 : trip + max(1.5 * trip, 25.0) * (1 / (passes * passes) - 1);
}

static double voter_cost(const struct sim *sim, uint32_t i)
{
	uint32_t k, j, within;
	double cost = 1e9;

	for (k = 0; k < sim->n_nodes; k++) {
		for (j = 0, within = 0; j < sim->n_nodes; j++)
			within += path_cost(sim, i, j) <= path_cost(sim, i, k);
		if (within > sim->n_nodes / 2)
			cost = min(cost, path_cost(sim, i, k));
	}
	return cost;
}

static double best_cost(const struct sim *sim)
{
	double best = 1e9;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		best = min(best, voter_cost(sim, i));
	return best;
}

static bool is_well_placed(const struct sim *sim)
{
	return voter_cost(sim, sim->map.leader - 1U) <= 2 * best_cost(sim) + 2;
}

/* Draw a map on which the lead has to move. */
static void draw_map(struct sim *sim)
{
	struct rng rng = rng_named(sim->order->seed, STREAM_PLAN, "map");
	uint32_t i, k, delay, loss, tries;

	for (tries = 0; tries < 1000 && is_well_placed(sim); tries++) {
		for (i = 0; i < sim->n_nodes; i++) {
			for (k = 0; k < i; k++) {
				delay = (uint32_t)rng_between(&rng, 80, 160);
				delay <<= rng_below(&rng, 10);
				loss = rng_chance(&rng, 300) ? (uint32_t)rng_below(&rng, 151) : 0;
				set_link(&sim->map, i, k, delay, loss);
			}
		}
	}
}

/* Spoil the links of @node, and mend the others. */
static void spoil(struct sim *sim, uint8_t node, uint32_t delay, uint32_t loss)
{
	uint32_t i;

	memset(sim->map.delay, 0, sizeof(sim->map.delay));
	memset(sim->map.loss, 0, sizeof(sim->map.loss));
	for (i = 0; i < sim->n_nodes; i++)
		set_link(&sim->map, i, node - 1U, delay, loss);
}

static void bar(struct sim *sim, struct sim_node *node)
{
	struct paxos_event abstain = { .type = PAXOS_EVENT_ABSTAIN, .abstain = 3600000 };

	if (sim->order->seed % 3 == 0)
		node_step(sim, node, &abstain);
	else
		candidate_set_priority(sim, node->id, sim->order->seed % 3 == 1 ? 1 : 0);
}

static void change_links(struct sim *sim)
{
	const enum sim_load load = sim->order->load;
	const bool loses = load == LOAD_BAD_LINK && sim->order->seed % 2 == 0;
	uint32_t i;

	if (load == LOAD_CHASED)
		spoil(sim, sim->map.leader, 10000, 0);
	if (load == LOAD_GAPS && elapsed(sim) >= FAULT_AT)
		memset(sim->cut, elapsed(sim) % (2 * SECOND) < SECOND / 10 ? 0xff : 0,
		       sizeof(sim->cut));
	if (elapsed(sim) != FAULT_AT)
		return;
	if (load == LOAD_MAP)
		draw_map(sim);
	if (load == LOAD_BAD_LINK || load == LOAD_BARRED)
		spoil(sim, sim->map.leader, loses ? 0 : 30000, loses ? 150 : 0);
	for (i = 0; load == LOAD_BARRED && i < sim->n_nodes; i++)
		if (sim->node[i].id != sim->map.leader)
			bar(sim, &sim->node[i]);
}

static void trim_logs(struct sim *sim)
{
	struct paxos_event trim = { .type = PAXOS_EVENT_TRIM, .trim.to = U64_MAX };
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		trim.trim.to = min(trim.trim.to, sim->node[i].core.log.prefix);
	trim.trim.to -= min(trim.trim.to, 2 * OPEN);
	for (i = 0; i < sim->n_nodes; i++)
		node_step(sim, &sim->node[i], &trim);
}

/* Returns the us until the next turn. */
uint64_t place_turn(struct sim *sim, uint64_t client)
{
	struct sim_bulk *b = &sim->bulk;
	struct sim_map *m = &sim->map;
	uint32_t i, n = elapsed(sim) % (SECOND / 4) == 0;

	for (i = 0; i < sim->n_nodes; i++) {
		if (!sim->node[i].core.grant.ballot ||
		    (m->leader && sim_node(sim, m->leader)->core.grant.ballot))
			continue;
		m->changes += !!m->leader;
		m->leader = sim->node[i].id;
		m->settled_at = elapsed(sim);
	}
	change_links(sim);
	if (elapsed(sim) % SECOND == 0)
		trim_logs(sim);
	if (sim->plan.rate)
		n = OPEN - sim_node(sim, b->at)->core.submissions.count;
	if (elapsed(sim) < sim->plan.seconds * SECOND)
		b->submitted += submitter_submit(sim, b->at, client, b->submitted + 1, n);
	return TURN;
}

void place_moved(struct sim *sim)
{
	sim->map.moves[elapsed(sim) > sim->plan.seconds * SECOND / 2]++;
}

bool place_is_over(struct sim *sim)
{
	uint32_t i;

	if (elapsed(sim) < sim->plan.seconds * SECOND)
		return false;
	if (!sim->bulk.at || elapsed(sim) > (sim->plan.seconds + 60) * SECOND) {
		sim_fail(sim, "placement: the values are not decided");
		return true;
	}
	for (i = 0; i < sim->n_nodes; i++)
		if (sim->node[i].core.submissions.count ||
		    sim->node[i].core.log.prefix != sim->node[0].core.log.prefix)
			return false;
	return true;
}

static bool judge(const struct sim *sim)
{
	const struct sim_map *m = &sim->map;
	const uint32_t moves = m->moves[0] + m->moves[1];
	const double cost = voter_cost(sim, m->leader - 1U);
	const double best = best_cost(sim);
	double use;

	printf("%u + %u moves, %u changes, the last at %.1f s; cost %.1f ms, best %.1f; ",
	       m->moves[0], m->moves[1], m->changes, (double)m->settled_at / SECOND, cost, best);
	printf("%u values, %u failed", (uint32_t)sim->bulk.submitted, m->unknown);
	switch (sim->order->load) {
	case LOAD_MAP:
		return is_well_placed(sim) && moves <= 2 * (1 + m->changes - moves) &&
		       (!m->moves[1] || m->changes > moves);
	case LOAD_BAD_LINK:
		return cost == best && moves <= 1 &&
		       m->settled_at <= FAULT_AT + sim->plan.seconds * SECOND / 2;
	case LOAD_BARRED:
		return !moves && cost > best;
	case LOAD_CHASED:
		return m->moves[0] >= 2 && m->moves[1] <= m->moves[0] / 3;
	case LOAD_GAPS:
		return !sim->bulk.lost;
	default:
		if (!sim->plan.rate)
			return !moves;
		use = 8.0 * (double)sim->port[m->leader - 1].offered /
		      (double)(elapsed(sim) * sim->plan.rate);
		printf("; use of the link %.0f %%", 100 * use);
		return !moves && use >= 0.9;
	}
}

/* Run a test, and print its figures. Returns the exit status. */
int place_play(const struct sim_order *given, enum sim_trace trace)
{
	struct sim_order order = *given;
	struct sim_plan plan;
	struct sim *sim;
	bool good;

	if (!plan_draw(&plan, &order))
		return 2;
	order.listed &= !plan.loss;
	sim = sim_run(&order, trace, NULL);
	fputs(sim->what, stdout);
	good = !sim->failed && judge(sim) && !sim->map.unknown;
	puts(good ? "" : " -- FAILED");
	free(sim);
	return !good;
}
