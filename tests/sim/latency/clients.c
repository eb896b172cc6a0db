// SPDX-License-Identifier: GPL-2.0
/*
 * The writers and readers of a scene of latency. Requests are due at the times of a Poisson
 * process, and their time counts from then on, even if the node takes them later. The load begins
 * before the first measured request, and goes on until the last one has ended. In a scene with an
 * event, the measurement begins when the group must have recovered. Of the requests since the end
 * of the warm-up, only the slowest is recorded.
 */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "latency.h"
#include "types/ballot.h"

#define CLIENT		(SIM_SUBMITTERS + 200)	/* plus the id of the node */
#define SETTLE		500000		/* us for the election, and again before the load */
#define RETRY		1000		/* us until a refused request is tried again */
#define PATIENCE	60000000	/* us in which some measured request must end */
#define WARM_TRIPS	10		/* the warm-up lasts for so many floors of a write, */
#define WARM_REQUESTS	30		/* and for so many requests */
#define WARM_TRIPS_BULK	30		/* bulk writers need so many floors for their slow start */
#define BEFORE_EVENT	50000		/* us between the warm-up and the event */
#define BACKLOG		8192		/* open requests of one program */

struct request {
	uint64_t due;
	uint64_t decided;	/* the highest instance that a client had seen by then */
	bool measured;
	bool disturbed;
};

/* The writer or the reader of one host. Its requests count from 1. */
struct program {
	uint64_t due;
	uint64_t taken;
	uint64_t ended;
	bool retries;
};

static struct request requests[MEASURE_DELIVERY][SIM_NODES][BACKLOG];

static struct {
	struct program program[MEASURE_DELIVERY][SIM_NODES];
	struct rng rng[MEASURE_DELIVERY];
	uint64_t ballot;	/* of the leader while the requests are measured */
	uint64_t warm_at;
	uint64_t recovered_at;	/* 0 = the warm-up has not ended */
	uint64_t begun;		/* requests so far */
	uint64_t measured;	/* those of them that are measured */
	uint64_t awaited;	/* samples that these have yet to give */
	uint64_t decided;
	uint8_t listener;	/* node at which deliveries are measured, 0 = none */
	uint64_t delivered;
} load;

static struct request *request_of(enum measure what, uint8_t node, uint64_t sequence)
{
	return &requests[what == MEASURE_READ][node - 1][sequence % BACKLOG];
}

static void wake(struct sim *sim, uint64_t after, enum turn turn, enum measure what, uint8_t node)
{
	queue_push(sim, (struct sim_event){
		.at = sim->now + after, .type = SIM_STEADY, .starts = turn, .from = what,
		.to = node,
	});
}

static void plan_request(struct sim *sim, enum measure what, uint64_t after)
{
	const uint64_t rate = what == MEASURE_READ ? sim->plan.reads : sim->plan.writes;
	uint64_t seat = what == MEASURE_READ ? sim->plan.reader : sim->plan.writer;
	const double uniform = (double)rng_between(&load.rng[what], 1, 1 << 24) / (1 << 24);

	if (!rate)
		return;
	if (seat == ANY_SEAT) {
		const bool skips = event_kills(&sim->plan);

		seat = rng_below(&load.rng[what], seats_up(&sim->plan) - skips);
		seat += skips && seat >= sim->plan.victim;
	}
	after += (uint64_t)(-log(uniform) * 1e6 / (double)rate);
	wake(sim, after, TURN_DUE, what, node_at_seat(sim, event_client_seat(sim, seat)));
}

void steady_start(struct sim *sim)
{
	enum measure what;

	memset(&load, 0, sizeof(load));
	load.rng[MEASURE_WRITE] = rng_named(sim->order->seed, STREAM_CLIENT, "writes");
	load.rng[MEASURE_READ] = rng_named(sim->order->seed, STREAM_CLIENT, "reads");
	sim->latency = calloc(1, sizeof(*sim->latency));
	if (!sim->latency)
		abort();
	for (what = 0; what < MEASURES; what++) {
		sim->latency->sample[what] = calloc(sim->plan.requests, sizeof(struct sample));
		if (!sim->latency->sample[what])
			abort();
	}
	repeats_start();
	events_start();
	wake(sim, SETTLE, TURN_BEGIN, 0, 0);
}

static void begin_load(struct sim *sim)
{
	const struct sim_plan *plan = &sim->plan;
	const uint64_t listener = plan->writer == 1 ? 2 : 1;
	uint32_t i;

	load.ballot = sim->node[0].core.leader.ballot;
	for (i = 0; i < sim->n_nodes; i++)
		if (!load.ballot || sim->node[i].core.leader.ballot != load.ballot)
			return wake(sim, SETTLE, TURN_BEGIN, 0, 0);
	sim->bulk.leader = paxos_ballot_node(load.ballot);
	sim_note(sim, "node %u has seat 0", sim->bulk.leader);
	if (plan->down)
		node_stop(sim, sim_node(sim, node_at_seat(sim, plan->nodes - 1)));
	if (!plan->event && plan->writer != ANY_SEAT && listener < seats_up(plan))
		load.listener = node_at_seat(sim, listener);
	load.warm_at = sim->now + SETTLE;
	load.warm_at += (plan->bulk ? WARM_TRIPS_BULK : WARM_TRIPS) *
			(uint64_t)formula_floor(plan, MEASURE_WRITE);
	for (i = 0; i < max(plan->open, 1); i++) {
		plan_request(sim, MEASURE_WRITE, SETTLE);
		plan_request(sim, MEASURE_READ, SETTLE);
	}
	flood_begin(sim, SETTLE);
}

/* Get a node that is up for the whole scene. */
static struct sim_node *survivor(struct sim *sim)
{
	return sim_node(sim, node_at_seat(sim, sim->plan.event == EVENT_LEADER_DIES));
}

/* Trim the older half of what all running nodes have. */
static void trim_logs(struct sim *sim)
{
	const uint64_t last = survivor(sim)->core.log.trim;
	struct paxos_event trim = { .type = PAXOS_EVENT_TRIM };
	uint64_t prefix = event_trim_limit();
	struct sim_node *node;

	for (node = sim->node; node < sim->node + sim->n_nodes; node++)
		if (node->up)
			prefix = min(prefix, node->core.log.prefix);
	trim.trim.to = (last + prefix + 1) / 2;
	for (node = sim->node; trim.trim.to > last && node < sim->node + sim->n_nodes; node++)
		if (node->up)
			node_step(sim, node, &trim);
}

void steady_make_room(struct sim *sim)
{
	const struct paxos_pool *pool = &survivor(sim)->pool;

	if (pool->used > pool->limit / 2)
		trim_logs(sim);
}

static bool begin_read(struct sim *sim, uint8_t node, uint64_t sequence)
{
	struct paxos_barrier *b = calloc(1, sizeof(*b));
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };

	if (!b)
		abort();
	b->owner = CLIENT + node;
	b->cookie = sequence;
	sim_note(sim, "read %u/%" PRIu64 " begins at node %u", CLIENT + node, sequence, node);
	node_step(sim, sim_node(sim, node), &ev);
	if (ev.error)
		free(b);
	return !ev.error;
}

static void hand_in(struct sim *sim, enum measure what, uint8_t node)
{
	struct program *p = &load.program[what][node - 1];
	const uint64_t wake_at = sim_node(sim, node)->wake_at;

	p->retries = wake_at > sim->now;
	if (p->retries)
		return wake(sim, wake_at - sim->now, TURN_RETRY, what, node);
	for (; p->taken < p->due; p->taken++) {
		if (what == MEASURE_READ)
			p->retries = !begin_read(sim, node, p->taken + 1);
		else
			p->retries = !submitter_submit(sim, node, CLIENT + node, p->taken + 1, 1);
		if (p->retries)
			return wake(sim, RETRY, TURN_RETRY, what, node);
	}
}

static void end_warm_up(struct sim *sim)
{
	const struct sim_plan *plan = &sim->plan;

	trim_logs(sim);
	load.recovered_at = sim->now;
	if (!plan->event)
		return;
	/* The event must not coincide with the trim, nor with a request. */
	wake(sim, BEFORE_EVENT, TURN_EVENT, 0, 0);
	load.recovered_at += BEFORE_EVENT + (uint64_t)formula_recovery(plan);
}

static void begin_event(struct sim *sim)
{
	const struct sim_plan *plan = &sim->plan;

	event_begin(sim);
	if (plan->event == EVENT_FOLLOWER_DIES)
		wake(sim, AWAY, TURN_REVERT, 0, 0);
	if (plan->event == EVENT_VOTERS_CHANGE)
		wake(sim, (uint64_t)formula_recovery(plan) / 2, TURN_REVERT, 0, 0);
	if (plan->event == EVENT_LEADERS_ARE_CUT_OFF)
		wake(sim, plan->freeze, TURN_REVERT, 0, 0);
}

static void revert_event(struct sim *sim)
{
	if (event_revert(sim))
		wake(sim, REST, TURN_EVENT, 0, 0);
}

static uint64_t present_ballot(struct sim *sim)
{
	return sim_node(sim, node_at_seat(sim, sim->latency->leader))->core.leader.ballot;
}

static void begin_measurement(struct sim *sim)
{
	struct latency_result *result = sim->latency;

	sim_note(sim, "the measurement begins");
	result->begun = sim->now;
	if (!sim->plan.event)
		return;
	result->leader = event_leader_seat(sim);
	if (result->leader && !formula_elects(&sim->plan))
		sim_fail(sim, "the event changes the leader");
	load.ballot = present_ballot(sim);
}

static void add_request(struct sim *sim, enum measure what, uint8_t node)
{
	const bool warm = ++load.begun > WARM_REQUESTS && sim->now >= load.warm_at;
	struct program *p = &load.program[what][node - 1];
	struct request *r = request_of(what, node, ++p->due);

	if (p->due - p->ended > BACKLOG / 2)
		return sim_fail(sim, "the group does not keep up");
	if (warm && !load.recovered_at)
		end_warm_up(sim);
	else
		steady_make_room(sim);
	*r = (struct request){ .due = sim->now, .decided = load.decided };
	r->disturbed = warm && sim->now < load.recovered_at;
	r->measured = warm && !r->disturbed && load.measured < sim->plan.requests;
	load.awaited += r->disturbed;
	if (r->measured) {
		load.measured++;
		load.awaited += 1 + (what == MEASURE_WRITE && load.listener);
	}
	if (r->measured && !sim->latency->begun)
		begin_measurement(sim);
	if (!p->retries)
		hand_in(sim, what, node);
	if (!sim->plan.open)
		plan_request(sim, what, 0);
}

void steady_timer(struct sim *sim, const struct sim_event *event)
{
	if (event->starts == TURN_BEGIN)
		begin_load(sim);
	else if (event->starts == TURN_DUE)
		add_request(sim, event->from, event->to);
	else if (event->starts == TURN_EVENT)
		begin_event(sim);
	else if (event->starts == TURN_REVERT)
		revert_event(sim);
	else if (event->starts == TURN_FLOOD)
		flood_turn(sim, event->to);
	else
		hand_in(sim, event->from, event->to);
}

static void take_sample(struct sim *sim, enum measure what, uint8_t node, uint64_t sequence)
{
	const struct request *r = request_of(what, node, sequence);
	const struct sample sample = { r->due, sim->now - r->due, sequence, node };
	struct latency_result *result = sim->latency;

	if (r->disturbed) {
		if (sample.took > result->disturbed.took)
			result->disturbed = sample;
		load.awaited--;
	}
	if (!r->measured)
		return;
	if (!load.awaited || result->count[what] == sim->plan.requests)
		return sim_fail(sim, "a request ends twice");
	result->sample[what][result->count[what]++] = sample;
	result->ended = sim->now;
	load.awaited--;
}

static void end_request(struct sim *sim, enum measure what, uint8_t node, uint64_t sequence,
			uint64_t instance)
{
	const struct request *r = request_of(what, node, sequence);
	const uint64_t lowest = what == MEASURE_WRITE ? r->decided + 1 : r->decided;

	sim_note(sim, "%s %u/%" PRIu64 " ends after %" PRIu64 " us",
		 what == MEASURE_READ ? "read" : "write", CLIENT + node, sequence,
		 sim->now - r->due);
	if (instance < lowest)
		sim_fail(sim, "a request fails, or misses an earlier one");
	load.decided = max(load.decided, instance);
	load.program[what][node - 1].ended++;
	take_sample(sim, what, node, sequence);
	if (sim->plan.open)
		plan_request(sim, what, 0);
}

void steady_written(struct sim *sim, const struct sim_node *node, const struct paxos_submission *s)
{
	if (flood_owns(s->owner))
		flood_written(sim, s);
	else if (s->value->kind != PAXOS_KIND_MEMBERSHIP)
		end_request(sim, MEASURE_WRITE, node->id, s->value->id.sequence, s->instance);
}

void steady_read(struct sim *sim, const struct sim_node *node, const struct paxos_barrier *b)
{
	end_request(sim, MEASURE_READ, node->id, b->cookie, b->point);
}

bool steady_proposed(const struct sim *sim, uint64_t id, uint64_t sequence)
{
	return id > CLIENT && id <= CLIENT + sim->n_nodes && sequence &&
	       sequence <= load.program[MEASURE_WRITE][id - CLIENT - 1].due;
}

static void watch_deliveries(struct sim *sim)
{
	const struct paxos_log *log = &sim_node(sim, load.listener)->core.log;

	while (load.delivered < log->prefix) {
		const struct paxos_slot *slot = paxos_log_find(log, ++load.delivered);
		const struct paxos_vid *id = slot ? &slot->chosen->id : NULL;

		if (id && steady_proposed(sim, id->client, id->sequence))
			take_sample(sim, MEASURE_DELIVERY, (uint8_t)(id->client - CLIENT),
				    id->sequence);
	}
}

/* Called after each event. Returns true when the scene is over. */
bool steady_watch(struct sim *sim)
{
	if (load.listener)
		watch_deliveries(sim);
	if (sim->now > sim->latency->ended + PATIENCE)
		sim_fail(sim, "the group makes no progress");
	if (sim->bulk.leader && (!sim->plan.event || sim->latency->begun) &&
	    present_ballot(sim) != load.ballot)
		sim_fail(sim, "the leader changes");
	return load.measured == sim->plan.requests && !load.awaited;
}
