// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the leader's placement (P44). They are bulk loads (see bulk.c) that last for the knob
 * "seconds". A program submits four values a second, or fills the links if these have a rate. It
 * runs at the first leader, or in "map" and "flaps" at a follower. Each value must be decided.
 *
 * map		Random delays and losses. The lead settles within twice the best cost plus 2 ms,
 *		among the voters that suit the program, and no move makes the program slower.
 * equal	The links are equal. The lead never moves.
 * bad-link	The leader's link gets 60 ms, or with an even seed 15 % loss. The lead leaves
 *		within half of the seconds.
 * barred	The same with delay, but the seed gives the others a reason not to take over.
 * chased	The delay follows the lead. Moves become rarer.
 * gaps		All links are silent for 0.1 s, every two seconds. No node loses its leader.
 * regions	Five voters in three regions. The seed selects the program's host; 1 is the first
 *		leader. The lead leaves its region only if the program runs elsewhere.
 * resigns	One voter gets 100 ms, and the leader resigns every 3 s. That voter never leads.
 * flaps	The best placed voter is cut off for a second, with the seed as the period in
 *		seconds. It gets the lead back ever more rarely.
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

/* Get the index of the node that comes @n places after the first leader. */
static uint32_t after_first(const struct sim *sim, uint64_t n)
{
	return (uint32_t)((sim->bulk.leader - 1U + n) % sim->n_nodes);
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

/* Get the ms that a value of the program takes if the node with index @i leads. */
static double latency_under(const struct sim *sim, uint32_t i)
{
	const uint32_t at = sim->bulk.at - 1U;
	const bool is_pair = sim->n_nodes == 3 && at != i;

	return path_cost(sim, at, i) + (is_pair ? 0 : voter_cost(sim, i));
}

/* The voters know a rate of loss only roughly, so latencies within a fifth count as equal. */
static bool is_slower(const struct sim *sim, uint32_t i, uint32_t than)
{
	return latency_under(sim, i) > 1.2 * latency_under(sim, than) + 1;
}

static bool is_well_placed(const struct sim *sim)
{
	const uint32_t leader = sim->map.leader - 1U;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		if (voter_cost(sim, leader) > 2 * voter_cost(sim, i) + 2 &&
		    is_slower(sim, leader, i))
			return false;
	return true;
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

/* The second region has the quickest quorum, which it forms with the third. */
static void draw_regions(struct sim *sim)
{
	static const uint32_t delay[3][3] = { { 0 }, { 30000 }, { 35000, 15000 } };
	uint32_t i, k;

	for (i = 0; i < min(sim->n_nodes, 5U); i++)
		for (k = 0; k < i; k++)
			set_link(&sim->map, after_first(sim, i), after_first(sim, k),
				 delay[i / 2][k / 2], 0);
}

/* The first leader is near all other nodes, and these are far from each other. */
static void draw_star(struct sim *sim)
{
	uint32_t i, k;

	for (i = 0; i < sim->n_nodes; i++)
		for (k = 0; k < i; k++)
			set_link(&sim->map, after_first(sim, i), after_first(sim, k),
				 k ? 15000 : 5000, 0);
}

static void flap(struct sim *sim)
{
	const uint64_t period = max(sim->order->seed, 2) * SECOND;
	const uint32_t first = after_first(sim, 0);
	uint32_t i;

	memset(sim->cut, 0, sizeof(sim->cut));
	if (elapsed(sim) < period || elapsed(sim) % period >= SECOND)
		return;
	for (i = 0; i < sim->n_nodes; i++)
		sim->cut[i] = i == first ? U64_MAX : BIT_ULL(first);
}

static void resign_in_turn(struct sim *sim)
{
	struct paxos_event resign = { .type = PAXOS_EVENT_RESIGN };
	const uint8_t far = (uint8_t)(after_first(sim, 1) + 1);

	spoil(sim, far, 50000, 0);
	if (sim->map.leader == far)
		sim_fail(sim, "placement: the far node %u leads", far);
	/* Just before the next value, all logs are equally long. */
	if ((elapsed(sim) + TURN) % (3 * SECOND) == 0)
		node_step(sim, sim_node(sim, sim->map.leader), &resign);
}

static void place_program(struct sim *sim)
{
	if (sim->order->load == LOAD_MAP || sim->order->load == LOAD_FLAPS)
		sim->bulk.at = (uint8_t)(after_first(sim, 1) + 1);
	if (sim->order->load == LOAD_REGIONS)
		sim->bulk.at = (uint8_t)(after_first(sim, sim->order->seed - 1) + 1);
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
	if (load == LOAD_RESIGNS && elapsed(sim) >= FAULT_AT)
		resign_in_turn(sim);
	if (load == LOAD_FLAPS)
		flap(sim);
	if (elapsed(sim) != FAULT_AT)
		return;
	if (load == LOAD_REGIONS)
		draw_regions(sim);
	if (load == LOAD_FLAPS)
		draw_star(sim);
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
	if (!elapsed(sim))
		place_program(sim);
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
		if (m->changes == moves && is_slower(sim, m->leader - 1U, after_first(sim, 0)))
			return false;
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
	case LOAD_REGIONS:
		if (sim->map.delay[sim->bulk.at - 1][after_first(sim, 0)])
			return moves == 1 && cost == best;
		return !m->changes;
	case LOAD_RESIGNS:
		return m->changes >= sim->plan.seconds / 4 && !moves;
	case LOAD_FLAPS:
		return m->moves[0] >= 2 && m->moves[0] <= 3 && m->moves[1] <= 1;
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
