// SPDX-License-Identifier: GPL-2.0
/*
 * The bulk writers of a scene of latency. Each keeps a fixed number of values in flight, from the
 * beginning of the load to the end of the scene. P45
 */
#include "latency.h"

#define CLIENT		(SIM_SUBMITTERS + 300)	/* plus the index of the writer */
#define MOST_WRITERS	(SIM_NODES * FLOOD_PROGRAMS)
#define BATCH		16	/* values in one request */
#define RETRY		200	/* us until a refused request is tried again */

static struct writer {
	uint8_t node;
	uint64_t submitted;
	uint64_t ended;
	bool woken;
} writers[MOST_WRITERS];

static uint32_t n_writers;

static void wake(struct sim *sim, struct writer *w, uint64_t after)
{
	if (w->woken)
		return;
	w->woken = true;
	queue_push(sim, (struct sim_event){
		.at = sim->now + after, .type = SIM_STEADY, .starts = TURN_FLOOD,
		.to = (uint8_t)(w - writers),
	});
}

void flood_begin(struct sim *sim, uint64_t after)
{
	uint64_t seat, i;

	n_writers = 0;
	for (seat = 0; seat < sim->n_nodes; seat++) {
		for (i = 0; sim->plan.bulk >> seat & 1 && i < sim->plan.bulk_programs; i++) {
			writers[n_writers] = (struct writer){ .node = node_at_seat(sim, seat) };
			wake(sim, &writers[n_writers++], after);
		}
	}
}

bool flood_owns(uint64_t client)
{
	return client >= CLIENT && client < CLIENT + MOST_WRITERS;
}

bool flood_proposed(uint64_t client, uint64_t sequence)
{
	return flood_owns(client) && sequence &&
	       sequence <= writers[client - CLIENT].submitted + BATCH;
}

void flood_turn(struct sim *sim, uint8_t index)
{
	struct writer *w = &writers[index];
	const struct sim_node *node = sim_node(sim, w->node);
	uint64_t n;

	w->woken = false;
	if (node->wake_at > sim->now)
		return wake(sim, w, node->wake_at - sim->now);
	steady_make_room(sim);
	while ((n = min(sim->plan.bulk_open - (w->submitted - w->ended), BATCH))) {
		n = submitter_submit(sim, w->node, CLIENT + index, w->submitted + 1, (uint32_t)n);
		if (!n)
			return wake(sim, w, RETRY);
		w->submitted += n;
	}
}

void flood_written(struct sim *sim, const struct paxos_submission *s)
{
	struct writer *w = &writers[s->value->id.client - CLIENT];

	if (!s->instance || s->value->id.sequence != ++w->ended)
		sim_fail(sim, "a bulk writer's value fails, or overtakes another");
	sim->latency->flooded += sim->latency->begun != 0;
	wake(sim, w, 1);
}

/* With the knob "unfair", a node admits all values at once. That run is the reference. */
void flood_before_submit(const struct sim *sim, struct sim_node *node)
{
	if (sim->plan.unfair)
		node->core.submissions.admission.budget = U32_MAX / 2;
}
