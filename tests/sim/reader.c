// SPDX-License-Identifier: GPL-2.0
/*
 * A reader is a process that waits for a barrier and then reads its node's log up to the barrier's
 * instance. The reader may run at a voter or at a learner. Sometimes the reader gives up waiting.
 * If the run has candidates, each reader waits for one last barrier after the faults have stopped,
 * and this wait must end.
 */
#include <stdlib.h>

#include "latency/latency.h"
#include "sim.h"

struct sim_reader {
	uint64_t id;
	uint8_t node;
	uint32_t starts;
	struct rng rng;
	uint64_t cookie;
	uint64_t since;
	uint64_t timeout;
	bool waits;
	bool last;
};

static void wake(struct sim *sim, struct sim_reader *r)
{
	const uint64_t pause = sim->plan.crowd ? 30000 : r->waits ? 100000 : 300000;

	queue_push(sim, (struct sim_event){
		.at = sim->now + rng_between(&r->rng, 500, pause),
		.type = SIM_READER,
		.to = (uint8_t)(r - sim->readers),
	});
}

/* A number for the barrier that is unique in the run. */
static uint64_t number_of(const struct sim *sim, const struct sim_reader *r)
{
	return r->cookie << 8 | (uint64_t)(r - sim->readers);
}

static void begin(struct sim *sim, struct sim_reader *r)
{
	struct sim_node *node = sim_node(sim, r->node);
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER };
	struct paxos_barrier *b = calloc(1, sizeof(*b));

	if (!b)
		abort();
	b->owner = r->id;
	b->cookie = ++r->cookie;
	ev.barrier = b;
	r->starts = node->starts;
	r->since = sim->now;
	r->timeout = rng_between(&r->rng, 10000, 3000000);
	r->waits = true;
	seen_read(sim, node, number_of(sim, r));
	node_step(sim, node, &ev);
	if (!ev.error)
		return;
	r->waits = false;
	free(b);
}

/*
 * Drop the barrier. In half of the cases, act as if the reader's process had ended, and drop
 * everything that the reader owns.
 */
static void give_up(struct sim *sim, struct sim_reader *r)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_DROP_BARRIER };

	if (rng_chance(&r->rng, 500))
		ev.type = PAXOS_EVENT_DROP_OWNER;
	ev.drop.owner = r->id;
	ev.drop.cookie = r->cookie;
	r->waits = false;
	node_step(sim, sim_node(sim, r->node), &ev);
}

static struct sim_reader *find(struct sim *sim, uint64_t id)
{
	uint32_t i;

	for (i = 0; i < sim->plan.readers; i++)
		if (sim->readers[i].id == id)
			return &sim->readers[i];
	return NULL;
}

/*
 * @b is a list of barriers from an outbox. Each barrier was either reached or dropped. Handle and
 * free these barriers.
 */
void reader_barriers(struct sim *sim, struct sim_node *node, struct paxos_barrier *b)
{
	while (b) {
		struct paxos_barrier *next = b->next;
		struct sim_reader *r = find(sim, b->owner);

		if (b->done && is_timed(sim)) {
			steady_read(sim, node, b);
		} else if (b->done && r && r->waits && r->cookie == b->cookie) {
			r->waits = false;
			sim_note(sim, "reader %llu at node %u reads up to %llu",
				 (unsigned long long)r->id, node->id,
				 (unsigned long long)b->point);
			if (!sim_is_unsafe(sim))
				seen_point(sim, node, number_of(sim, r), b->point);
		} else if (b->done) {
			sim_fail(sim, "barrier: node %u ends a barrier that was not waiting",
				 node->id);
		}
		free(b);
		b = next;
	}
}

/* Perform the action "read" of a story (see story.c). In a story, a reader never gives up. */
void reader_read(struct sim *sim, uint8_t node)
{
	struct sim_reader *r = &sim->readers[node - 1];

	sim_note(sim, "reader %llu at node %u begins to read", (unsigned long long)r->id, node);
	if (!r->waits || r->starts != sim_node(sim, node)->starts)
		begin(sim, r);
}

bool reader_waits(const struct sim *sim, uint8_t node)
{
	return sim->readers[node - 1].waits;
}

void reader_timer(struct sim *sim, uint8_t index)
{
	struct sim_reader *r = &sim->readers[index];
	struct sim_node *node = sim_node(sim, r->node);

	if (r->waits && r->starts != node->starts)
		r->waits = false;
	if (sim->calm && !sim->n_candidates) {
		if (r->waits)
			give_up(sim, r);
		return;
	}
	if (r->last)
		return;
	wake(sim, r);
	if (!node->up || node->wake_at > sim->now)
		return;
	if (sim->calm) {
		if (!r->waits)
			begin(sim, r);
		r->last = true;
	} else if (r->waits && sim->now - r->since > r->timeout) {
		give_up(sim, r);
	} else if (!r->waits) {
		begin(sim, r);
	}
}

void readers_start(struct sim *sim)
{
	uint32_t i;

	/* A story and a lie have one reader at each node, which reads when it is told to. */
	if (sim->order->story || sim->plan.lie)
		sim->plan.readers = sim->n_nodes;
	sim->readers = calloc(sim->plan.readers + 1, sizeof(*sim->readers));
	if (!sim->readers)
		abort();
	for (i = 0; i < sim->plan.readers; i++) {
		struct sim_reader *r = &sim->readers[i];

		r->id = 4 * SIM_OTHERS + i;
		r->rng = rng_stream(sim->order->seed, STREAM_CLIENT, r->id);
		r->node = (uint8_t)rng_between(&r->rng, 1, sim->n_nodes);
		if (sim->plan.crowd && i % 3)
			r->node = r[-1].node;
		if (sim->order->story || sim->plan.lie)
			r->node = (uint8_t)(i + 1);
		else
			wake(sim, r);
	}
}

/*
 * May a read at this node still be unfinished? If another node has trimmed instances that this node
 * lacks, this node may need a snapshot. But this node first asks the members that may still have
 * the instances, and backs off between these attempts. So in this case the read may end up to 10 s
 * after the last event that could prevent a stable leader.
 */
bool readers_may_skip(const struct sim *sim, const struct sim_node *node)
{
	uint32_t i;

	if (sim->now - sim->disturbed_at > 10000000)
		return false;
	for (i = 0; i < sim->n_nodes; i++)
		if (sim->node[i].core.log.trim > node->core.log.prefix)
			return true;
	return false;
}

/* P38: has every node that can reach a leader finished its reads? */
bool readers_settled(const struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->plan.readers; i++) {
		const struct sim_reader *r = &sim->readers[i];
		const struct sim_node *node = &sim->node[r->node - 1];

		if (r->waits && r->starts == node->starts && candidates_lead(sim, r->node) &&
		    !readers_may_skip(sim, node))
			return false;
	}
	return true;
}

void readers_free(struct sim *sim)
{
	free(sim->readers);
}
