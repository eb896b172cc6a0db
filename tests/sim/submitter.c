// SPDX-License-Identifier: GPL-2.0
/*
 * A submitter is a client that submits values to the leader. A submitter may run at a voter or at a
 * learner, and has several values in flight. Its node reports the instances of these values in the
 * order of the log.
 */
#include <stdlib.h>

#include "latency/latency.h"
#include "sim.h"

#define BATCH	12	/* maximum number of values in one request */
#define TOGETHER 100000	/* in some runs, all submitters submit at multiples of this time in us */
#define TOTAL	60	/* maximum values per submitter, because the checkers have limited room */

/**
 * struct sim_submitter - a submitter
 * @id: client id of its values; its node also uses this id to record the owner of a submission
 * @node: id of its node
 * @sequence: sequence of its last value
 * @rng: its random numbers
 */
struct sim_submitter {
	uint64_t id;
	uint8_t node;
	uint64_t sequence;
	struct rng rng;
};

static void wake(struct sim *sim, struct sim_submitter *m)
{
	uint64_t at = sim->now + 1000 + rng_below(&m->rng, 200000);

	/*
	 * In half of the runs with fast rounds, all submitters submit at the same times, so that
	 * their values collide.
	 */
	if (sim->plan.fast && sim->order->seed % 2)
		at += TOGETHER - at % TOGETHER;
	queue_push(sim, (struct sim_event){
		.at = at,
		.type = SIM_SUBMITTER,
		.to = (uint8_t)(m - sim->submitters),
	});
}

/*
 * Submit @n values, or fewer if the pool has no memory for all of them. The node takes either all
 * submitted values or none. Returns the number of values that the node took.
 */
uint32_t submitter_submit(struct sim *sim, uint8_t at, uint64_t id, uint64_t sequence,
			  uint32_t n)
{
	struct sim_node *node = sim_node(sim, at);
	struct paxos_event ev = { .type = PAXOS_EVENT_SUBMIT };
	struct paxos_submission **link = &ev.submit.first, *s, *next;

	/* The candidates' values would disturb the figures of a bulk load. */
	if (sim->order->load && id < SIM_SUBMITTERS)
		return 0;
	for (; ev.submit.count < n; ev.submit.count++) {
		struct paxos_value *value;

		value = client_make(sim, node, id, sequence + ev.submit.count);
		if (!value)
			break;
		*link = calloc(1, sizeof(**link));
		if (!*link)
			abort();
		(*link)->owner = id;
		(*link)->value = value;
		link = &(*link)->younger;
	}
	if (!ev.submit.count)
		return 0;
	n = ev.submit.count;
	flood_before_submit(sim, node);
	node_step(sim, node, &ev);
	if (!ev.error) {
		sim_note(sim, "client %llu at node %u submits values %llu to %llu",
			 (unsigned long long)id, at, (unsigned long long)sequence,
			 (unsigned long long)(sequence + n - 1));
		return n;
	}
	for (s = ev.submit.first; s; s = next) {
		next = s->younger;
		paxos_value_put(s->value);
		free(s);
	}
	return 0;
}

/*
 * Check and free the submissions that a step has completed. Their instances must be in rising
 * order, and the log must contain each value at the reported instance.
 */
void submitter_done(struct sim *sim, struct sim_node *node, struct paxos_outbox *ob)
{
	const struct paxos_submission *s;
	uint64_t last = 0;

	for (s = ob->done; s; s = s->next) {
		const struct paxos_slot *slot;

		client_done(sim, node, s);
		if (is_timed(sim))
			steady_written(sim, node, s);
		sim->map.unknown += !s->instance;
		if (!s->instance)
			continue;
		slot = paxos_log_find(&node->core.log, s->instance);
		if (s->instance <= last || s->instance > node->core.log.prefix || !slot ||
		    !slot->chosen || !paxos_vid_equal(&slot->chosen->id, &s->value->id))
			sim_fail(sim,
				 "single: node %u reports value %llu/%llu at wrong instance %llu",
				 node->id, (unsigned long long)s->value->id.client,
				 (unsigned long long)s->value->id.sequence,
				 (unsigned long long)s->instance);
		last = s->instance;
	}
	submitter_forget(ob);
}

void submitter_forget(struct paxos_outbox *ob)
{
	while (ob->done) {
		struct paxos_submission *s = ob->done;

		ob->done = s->next;
		paxos_value_put(s->value);
		free(s);
	}
	ob->last_done = NULL;
}

void submitter_timer(struct sim *sim, uint8_t index)
{
	struct sim_submitter *m = &sim->submitters[index];
	struct sim_node *node = sim_node(sim, m->node);
	uint32_t n;

	if (sim->calm || m->sequence >= TOTAL)
		return;
	wake(sim, m);
	if (!node->up || rng_chance(&m->rng, 300))
		return;
	n = (uint32_t)rng_between(&m->rng, 1, min_t(uint64_t, BATCH, TOTAL - m->sequence));
	/*
	 * A submitter has only TOTAL values. With smaller requests it submits more often, so more
	 * of its values collide in fast rounds.
	 */
	if (sim->plan.fast && rng_chance(&m->rng, 800))
		n = min(n, 2U);
	m->sequence += submitter_submit(sim, m->node, m->id, m->sequence + 1, n);
	if (rng_chance(&m->rng, 30)) {
		struct paxos_event gone = { .type = PAXOS_EVENT_DROP_OWNER, .drop = { m->id, 0 } };

		node_step(sim, node, &gone);
	}
}

bool submitter_proposed(const struct sim *sim, uint64_t id, uint64_t sequence)
{
	uint32_t i;

	for (i = 0; i < sim->plan.submitters; i++)
		if (sim->submitters[i].id == id)
			return sequence && sequence <= sim->submitters[i].sequence + BATCH;
	return false;
}

void submitters_start(struct sim *sim)
{
	uint32_t i;

	sim->submitters = calloc(sim->plan.submitters + 1, sizeof(*sim->submitters));
	if (!sim->submitters)
		abort();
	for (i = 0; i < sim->plan.submitters; i++) {
		struct sim_submitter *m = &sim->submitters[i];

		m->id = SIM_SUBMITTERS + i;
		m->rng = rng_stream(sim->order->seed, STREAM_CLIENT, m->id);
		m->node = (uint8_t)rng_between(&m->rng, 1, sim->n_nodes);
		wake(sim, m);
	}
}

void submitters_free(struct sim *sim)
{
	free(sim->submitters);
}
