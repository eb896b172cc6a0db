// SPDX-License-Identifier: GPL-2.0
/*
 * One run of the simulator. This file creates the nodes and clients that the plan asks for, handles
 * one event after another, and asks the checkers for a verdict.
 */

#include <stdarg.h>
#include <stdlib.h>

#include "latency/latency.h"
#include "lie.h"
#include "member/bootstrap.h"
#include "sim.h"

/* Hash sixteen bytes at a time for speed, because every byte of every datagram is hashed. */
static void hash_bytes(struct sim *sim, const void *data, size_t len)
{
	unsigned __int128 product;
	const uint8_t *p = data;
	uint64_t hash = sim->hash, word[2];

	for (; len >= sizeof(word); p += sizeof(word), len -= sizeof(word)) {
		memcpy(word, p, sizeof(word));
		product = (unsigned __int128)(hash ^ word[0]) * (word[1] ^ 0x9e3779b97f4a7c15ULL);
		hash = (uint64_t)(product >> 64) ^ (uint64_t)product ^ word[0];
	}
	while (len--)
		hash = (hash ^ *p++) * 0x100000001b3ULL;
	sim->hash = hash;
}

void sim_note(struct sim *sim, const char *fmt, ...)
{
	va_list args;

	if (!sim->trace)
		return;
	printf("%10llu.%03llu ", (unsigned long long)sim->now / 1000,
	       (unsigned long long)sim->now % 1000);
	va_start(args, fmt);
	vprintf(fmt, args);
	va_end(args);
	putchar('\n');
}

void sim_fail(struct sim *sim, const char *fmt, ...)
{
	va_list args;

	if (sim->failed)
		return;
	sim->failed = true;
	va_start(args, fmt);
	vsnprintf(sim->what, sizeof(sim->what), fmt, args);
	va_end(args);
	sim_note(sim, "%s", sim->what);
}

struct sim_node *sim_node(struct sim *sim, uint8_t id)
{
	return &sim->node[id - 1];
}

static void build_nodes(struct sim *sim)
{
	const struct sim_plan *plan = &sim->plan;
	uint32_t i;

	sim->n_nodes = (uint32_t)plan->nodes;
	sim->slow_node = (uint8_t)plan->nodes;
	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *node = &sim->node[i];

		node->id = (uint8_t)(i + 1);
		node->voter = i < plan_voters(plan);
		node->rng = rng_stream(sim->order->seed, STREAM_NODE, node->id);
		node->rate = (int32_t)rng_below(&node->rng, 2 * plan->drift + 1) -
			     (int32_t)plan->drift;
		node->origin = wrap_origin(sim, node);
	}
	for (i = 0; i < sim->n_nodes; i++) {
		if (story_is_late(sim, sim->node[i].id))
			continue;
		if (sim->node[i].voter || !plan->join)
			node_start(sim, &sim->node[i], false);
		else
			queue_push(sim, (struct sim_event){
				.at = 1000 * plan->join, .type = SIM_JOIN, .to = (uint8_t)(i + 1),
			});
	}
}

static void build_clients(struct sim *sim)
{
	const struct sim_plan *plan = &sim->plan;
	uint32_t i;

	sim->n_clients = (uint32_t)plan->clients;
	for (i = 0; i < sim->n_clients; i++) {
		struct sim_client *c = &sim->client[i];

		c->id = i + 1;
		c->rng = rng_stream(sim->order->seed, STREAM_CLIENT, c->id);
		c->node = (uint8_t)rng_between(&c->rng, 1, plan_voters(plan));
		if (plan->seats)
			c->node = (uint8_t)(i % plan_voters(plan) + 1);
		c->values = 1 + rng_below(&c->rng, plan->values);
		if (!plan->values || plan->mute >> i & 1)
			c->values = 0;
		c->next_at = sim->now + 100000 + i * 1000 * plan->stagger;
		c->wake_at = c->next_at;
		proposer_init(&c->proposer, rng_next(&c->rng));
		queue_push(sim, (struct sim_event){
			.at = c->next_at, .type = SIM_CLIENT_TIMER, .to = (uint8_t)i,
		});
	}
}

/*
 * Called if the receiver of a datagram is paused. Queue the datagram again for the time when the
 * pause ends. Lose half of such datagrams, because the buffers of a real host are limited. They are
 * enough for the short stalls in the scenes of latency.
 */
static void postpone(struct sim *sim, struct sim_event *ev, uint64_t until)
{
	if (!is_timed(sim) && rng_chance(&sim_node(sim, ev->to)->rng, 500))
		return;
	ev->at = until;
	queue_push(sim, *ev);
	ev->bytes = NULL;
}

/*
 * Handle one event. If the event is postponed, a copy of it is queued. The copy then owns the
 * bytes, so @ev->bytes is set to NULL.
 */
static void handle(struct sim *sim, struct sim_event *ev)
{
	struct sim_node *node = ev->to ? sim_node(sim, ev->to) : NULL;

	switch (ev->type) {
	case SIM_DATAGRAM:
		if (port_holds(sim, ev))
			break;
		/* A paused host receives its datagrams when the pause ends. */
		if (node->wake_at > sim->now) {
			postpone(sim, ev, node->wake_at);
			break;
		}
		network_deliver(sim, ev);
		break;
	case SIM_TICK:
		if (node->wake_at <= sim->now) {
			node_tick(sim, node, ev->starts);
		} else if (node->tick_at == sim->now && node->starts == ev->starts) {
			node->tick_at = node->wake_at;
			queue_push(sim, (struct sim_event){
				.at = node->wake_at, .type = SIM_TICK,
				.to = ev->to, .starts = ev->starts,
			});
		}
		break;
	case SIM_LIVENESS:
		if (node->wake_at <= sim->now) {
			remote_timer(sim, node, ev->starts);
		} else if (node->liveness_at == sim->now && node->starts == ev->starts) {
			node->liveness_at = node->wake_at;
			queue_push(sim, (struct sim_event){
				.at = node->wake_at, .type = SIM_LIVENESS,
				.to = ev->to, .starts = ev->starts,
			});
		}
		break;
	case SIM_JOIN:
		sim_note(sim, "node %u is added as a learner", node->id);
		node_start(sim, node, false);
		break;
	case SIM_CLIENT_TIMER:
		client_timer(sim, &sim->client[ev->to]);
		break;
	case SIM_CLIENT_NOTE:
		client_receive(sim, ev);
		break;
	case SIM_CANDIDATE:
		candidate_timer(sim, ev->to);
		break;
	case SIM_CANDIDATE_NOTE:
		if (node->wake_at > sim->now) {
			ev->at = node->wake_at;
			queue_push(sim, *ev);
			ev->bytes = NULL;
		} else {
			candidate_receive(sim, ev);
		}
		break;
	case SIM_RANGER:
		ranger_timer(sim, ev->to);
		break;
	case SIM_READER:
		reader_timer(sim, ev->to);
		break;
	case SIM_ROGUE:
		rogue_timer(sim, ev->to);
		break;
	case SIM_SUBMITTER:
		submitter_timer(sim, ev->to);
		break;
	case SIM_WORKER:
		node_refill(sim, node, ev->starts);
		break;
	case SIM_DISK:
		disk_written(sim, ev);
		break;
	case SIM_STORY:
		story_line(sim, ev->starts);
		break;
	case SIM_BULK:
		bulk_timer(sim);
		break;
	case SIM_STEADY:
		steady_timer(sim, ev);
		break;
	case SIM_FAULT:
		fault_tick(sim);
		operator_tick(sim);
		break;
	}
}

/* Has a fault struck that Paxos cannot survive safely? */
bool sim_is_unsafe(const struct sim *sim)
{
	return sim->forgot || lie_breaks_safety(sim);
}

/*
 * Is the group unable to decide any more values? This happens if too few voters have kept their
 * memory, or if no intact copy is left of a value that may have been chosen. In such a run the
 * simulator checks only safety, and requires no progress.
 */
bool sim_is_stuck(const struct sim *sim)
{
	uint32_t i, voting = 0;

	if (sim->lost || sim->forgot)
		return true;
	for (i = 0; i < sim->n_nodes; i++) {
		/*
		 * P33b: a restarted voter stays on hold until a quorum has answered it directly. If
		 * some links stay cut (the knob "remains"), that may never happen.
		 */
		if (sim->node[i].core.hold && sim->plan.remains)
			return true;
		voting += voters_count(sim, &sim->node[i]);
	}
	return voting && voting < voters_needed(sim) && sim->plan.doom;
}

/*
 * Can a node that has lost its memory join the group again? It cannot if the group is dead, which
 * means that too many voters have lost their memory.
 */
bool sim_can_rejoin(const struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		if (paxos_bootstrap_is_dead(&sim->node[i].core))
			return false;
	return true;
}

/*
 * Do clients compete with the leader in this run? With the knob "depose", clients use Basic Paxos
 * although there is a leader. Their ballots outbid the leader's ballot, and the candidates then
 * outbid the clients. So neither side is sure to get a value decided.
 */
bool sim_is_duel(const struct sim *sim)
{
	return sim->n_candidates && sim->plan.depose;
}

/* P38: must the values of @client be decided, given the state and the links of its node? */
bool sim_is_reachable(const struct sim *sim, const struct sim_client *client)
{
	/* If some links stay cut, the client's node might not reach the leader. */
	if (client->led && sim->plan.remains && !candidates_lead(sim, client->node))
		return false;
	return sim->node[client->node - 1].core.state == PAXOS_STATE_VOTING &&
	       links_quorum(sim, client->node) && !sim_is_stuck(sim);
}

/*
 * Can a log become full in this run? Even the smallest log of a random plan has room for all values
 * of the clients. So a log can become full only if other processes propose values, too.
 */
bool sim_may_fill(const struct sim *sim)
{
	return sim->n_candidates || sim->plan.submitters || sim->plan.grants;
}

static bool is_settled(struct sim *sim)
{
	uint32_t i;

	if (rot_unhealed(sim))
		return false;
	/* A learner may join after the faults, and needs the same time to hear from each member. */
	if (sim_is_stuck(sim))
		return sim->now > max(sim->end, 1000 * (uint64_t)sim->plan.join) + 5000000;
	for (i = 0; i < sim->n_nodes; i++)
		if ((sim->node[i].core.state < PAXOS_STATE_VOTING && sim_can_rejoin(sim)) ||
		    (sim->node[i].core.log.prefix != sim->node[0].core.log.prefix &&
		     !(sim_may_fill(sim) && node_is_full(&sim->node[i]))))
			return false;
	for (i = 0; i < sim->n_clients && !sim_is_duel(sim); i++) {
		const struct sim_client *c = &sim->client[i];

		if (sim_is_reachable(sim, c) && (c->busy || c->sequence < c->values))
			return false;
	}
	return candidates_settled(sim) && voters_renewed(sim);
}

static void run(struct sim *sim)
{
	const uint64_t calm = 1000 * sim->plan.calm;
	struct sim_event ev;
	uint32_t i;

	sim->init = rng_stream(sim->order->seed, STREAM_INIT, 0);
	sim->hash = 0xcbf29ce484222325ULL;
	sim->end = 1000 * sim->plan.end;
	invariant_watch(sim);
	check_start(sim);
	build_nodes(sim);
	build_clients(sim);
	story_start(sim);
	candidates_start(sim);
	rangers_start(sim);
	readers_start(sim);
	rogues_start(sim);
	submitters_start(sim);
	bulk_start(sim);
	if (!sim->order->story)
		fault_start(sim);
	while (!sim->failed && queue_pop(sim, &ev)) {
		if (sim->order->story && ev.at > sim->end) {
			event_free(&ev);
			break;
		}
		if (!sim->order->story && !sim->calm && ev.at >= sim->end) {
			sim->now = sim->end;
			fault_stop(sim);
		}
		sim->now = ev.at;
		sim->events++;
		if (sim->record) {
			sim->record->at = sim->now;
			sim->record->events = sim->events;
		}
		hash_bytes(sim, &ev.at, sizeof(ev.at));
		hash_bytes(sim, &ev.type, 1);
		if (ev.type == SIM_DATAGRAM && !sim->unchecked)
			hash_bytes(sim, ev.bytes, ev.len);
		handle(sim, &ev);
		event_free(&ev);
		if (sim->order->load && bulk_watch(sim))
			break;
		if (sim->calm)
			candidates_watch(sim);
		if (sim->calm && (is_settled(sim) || sim->now > sim->end + calm))
			break;
	}
	if (!sim->failed && sim->calm && rot_unhealed(sim))
		sim_fail(sim, "disk: node %u does not repair its journal", rot_unhealed(sim)->id);
	/* A scene of latency ends under load, so its logs differ. */
	if (!sim->failed && !is_timed(sim))
		check_end(sim);
	sim->trace = SIM_TRACE_NONE;
	for (i = 0; i < sim->n_nodes; i++)
		node_stop(sim, &sim->node[i]);
	candidates_free(sim);
	rangers_free(sim);
	readers_free(sim);
	rogues_free(sim);
	submitters_free(sim);
	queue_free(sim);
	check_free(sim);
	helper_free(sim);
	free(sim->damage);
}

/* The caller has checked with plan_draw() that the options do not contradict each other. */
struct sim *sim_run(const struct sim_order *order, enum sim_trace trace,
		    struct sim_record *record)
{
	struct sim *sim = calloc(1, sizeof(*sim));

	if (!sim || !plan_draw(&sim->plan, order))
		abort();
	memset(sim->longest, 0xff, sizeof(sim->longest));
	sim->order = order;
	sim->unchecked = is_timed(sim) && !sim->plan.checked;
	sim->trace = trace;
	sim->record = record;
	run(sim);
	return sim;
}
