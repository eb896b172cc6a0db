// SPDX-License-Identifier: GPL-2.0
/*
 * A scene is a bulk load (see bulk.c) in which a member or the leader changes:
 *
 * idle		 A learner joins after the load. It must reach 80 % of the leader's stream.
 * learner	 A learner follows a steady load. Its lag must stay level.
 * return	 A voter is cut off and returns. When it has caught up, the other follower leaves.
 * hand-over	 The leader resigns with a full window on a busy link. A follower submits a value.
 * hand-over-two The same without the third voter, so that the old leader's promise is needed.
 * planned	 The same in an idle group with a short path and fast disks.
 *
 * Knobs that are not given are drawn from the seed, within the ranges that the limits are for.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "sim.h"
#include "types/ballot.h"

#define CLIENT		(SIM_SUBMITTERS + 101)
#define LOAD_BYTES	(24 << 20)
#define IDLE		1500000	/* us before a planned hand-over; the leader quiesces meanwhile */

#define LEAST_RATE	0.8	/* of the leader's stream */
#define MOST_LAG	4	/* round trips; on a busy link, the source may trail by a window */
#define MOST_PAUSE	200000	/* us */
#define MOST_BUSY	500000	/* us until a new value is decided */
#define MOST_PLANNED	3000

/* Get the voter that comes @n after the first leader. */
static uint8_t voter(const struct sim *sim, uint8_t n)
{
	return (uint8_t)((sim->bulk.leader + n - 1U) % plan_voters(&sim->plan) + 1);
}

static uint64_t prefix_at(struct sim *sim, uint8_t node)
{
	return sim_node(sim, node)->core.log.prefix;
}

static uint64_t lag_of(struct sim *sim, uint8_t node)
{
	const uint64_t prefix = prefix_at(sim, sim->bulk.leader);

	return prefix - min(prefix, prefix_at(sim, node));
}

/* Cut all links of @node, and heal the others. 0 = heal all. */
static void isolate(struct sim *sim, uint8_t node)
{
	uint8_t i;

	for (i = 1; i <= sim->n_nodes; i++)
		sim->cut[i - 1] = !node ? 0 : i == node ? U64_MAX : paxos_node_bit(node);
}

static void next_act(struct sim *sim, const char *what)
{
	sim_note(sim, "%s", what);
	sim->scene.at[sim->scene.act++] = sim->now;
}

void scene_start(struct sim *sim)
{
	/* Three windows of values take at least half a second. */
	if (sim->order->load == LOAD_RETURN)
		sim->scene.open = max(min(sim->plan.window * 12 * sim->plan.delay / 1000000,
					  sim->plan.window), 1);
	if (sim->order->load == LOAD_LEARNER)
		sim->scene.open = max(sim->plan.window / 8, 1);
}

bool scene_proposed(const struct sim *sim, uint64_t id, uint64_t sequence)
{
	return sim->order->load >= LOAD_HAND_OVER && id == CLIENT && sequence == 1;
}

static void watch_return(struct sim *sim)
{
	const uint64_t prefix = prefix_at(sim, sim->bulk.leader), window = sim->plan.window;
	struct sim_scene *s = &sim->scene;

	if (s->act == 0 && prefix >= window) {
		isolate(sim, voter(sim, 1));
		next_act(sim, "a voter is cut off");
	} else if (s->act == 1 && prefix >= 4 * window) {
		isolate(sim, 0);
		next_act(sim, "the voter returns");
	} else if (s->act == 2 && lag_of(sim, voter(sim, 1)) <= window) {
		isolate(sim, voter(sim, 2));
		next_act(sim, "the voter is within the window, and another one is cut off");
	}
	if (s->act == 3 && s->prefix < sim->bulk.count)
		s->pause = max(s->pause, sim->now - s->rose_at);
	if (prefix > s->prefix)
		s->rose_at = sim->now;
	s->prefix = prefix;
	if (prefix >= sim->bulk.count)
		isolate(sim, 0);
}

static bool is_due(struct sim *sim)
{
	if (sim->order->load == LOAD_PLANNED)
		return sim->now >= sim->bulk.begun + IDLE;
	return prefix_at(sim, sim->bulk.leader) >= sim->bulk.count / 4;
}

static void watch_hand_over(struct sim *sim)
{
	struct paxos_event resign = { .type = PAXOS_EVENT_RESIGN };
	const bool two = sim->order->load == LOAD_HAND_OVER_TWO;
	struct sim_scene *s = &sim->scene;

	if (s->act == 0 && two)
		isolate(sim, voter(sim, 2));
	if (s->act == 0 && is_due(sim)) {
		next_act(sim, "the leader resigns");
		node_step(sim, sim_node(sim, sim->bulk.leader), &resign);
		if (resign.error || !submitter_submit(sim, voter(sim, 1), CLIENT, 1, 1))
			sim_fail(sim, "scene: the leader cannot resign, or the value is refused");
	} else if (s->act == 1 && !sim_node(sim, voter(sim, 1))->core.submissions.count) {
		isolate(sim, 0);
		next_act(sim, "the new value is decided");
	}
}

/* Called after each event of a bulk load. */
void scene_watch(struct sim *sim)
{
	struct sim_scene *s = &sim->scene;
	uint64_t *lag;

	if (!sim->bulk.begun)
		return;
	switch (sim->order->load) {
	case LOAD_CATCH_UP:
		if (!s->act && sim->bulk.by_type[PAXOS_WIRE_VALUES])
			next_act(sim, "the first values leave for the learner");
		break;
	case LOAD_LEARNER:
		lag = &s->lag[prefix_at(sim, sim->bulk.leader) > sim->bulk.count / 2];
		*lag = max(*lag, lag_of(sim, (uint8_t)sim->n_nodes));
		break;
	case LOAD_RETURN:
		watch_return(sim);
		break;
	case LOAD_HAND_OVER:
	case LOAD_HAND_OVER_TWO:
	case LOAD_PLANNED:
		watch_hand_over(sim);
		break;
	default:
		break;
	}
}

static void fix(struct sim_order *order, enum sim_knob knob, uint64_t value)
{
	order->given[knob] = true;
	order->value[knob] = value;
}

/* Get a knob. Unless it is given, draw it: @low, doubled up to @doubles times, plus up to half. */
static uint64_t pick(struct sim_order *order, enum sim_knob knob, uint64_t low, uint64_t doubles)
{
	struct rng rng = rng_named(~order->seed, STREAM_PLAN, knob_name(knob));

	if (doubles) {
		low <<= rng_below(&rng, doubles + 1);
		low += rng_below(&rng, low / 4 + 1);
	}
	if (!order->given[knob])
		fix(order, knob, low);
	return order->value[knob];
}

static void draw_scene(struct sim_order *order)
{
	const enum sim_load load = order->load;
	const bool busy = load == LOAD_HAND_OVER || load == LOAD_HAND_OVER_TWO;
	const uint64_t length = busy ? pick(order, KNOB_length, 1000, 0) :
				       pick(order, KNOB_length, 50, load == LOAD_IDLE ? 9 : 7);
	const uint64_t count = min(LOAD_BYTES / length, 4096);

	fix(order, KNOB_bytes, PAXOS_VALUE_MAX);
	fix(order, KNOB_heal, 0);
	pick(order, KNOB_rate, busy ? 50 : 0, 0);
	pick(order, KNOB_queue, 4 << 20, 0);
	pick(order, KNOB_mtu, order->seed % 4 ? 1500 : 9000, 0);
	pick(order, KNOB_jitter, 0, 0);
	pick(order, KNOB_reorder, 0, 0);
	if (load == LOAD_PLANNED) {
		pick(order, KNOB_delay, 25, 2);
		fix(order, KNOB_disk, 100);
	} else {
		pick(order, KNOB_delay, 1000, busy || load == LOAD_RETURN ? 2 : 4);
	}
	pick(order, KNOB_load, load == LOAD_PLANNED ? 10 : busy ? 3000 : count, 0);
	if (load == LOAD_LEARNER || load == LOAD_RETURN)
		fix(order, KNOB_window, order->value[KNOB_load] / 16);
	if (load == LOAD_LEARNER) {
		fix(order, KNOB_nodes, 4);
		fix(order, KNOB_learners, 1);
		fix(order, KNOB_join, 0);
	}
}

static bool judge_idle(const struct sim *stream, struct sim_order *order, enum sim_trace trace)
{
	struct sim *sim;
	uint64_t took;
	bool good;

	order->load = LOAD_CATCH_UP;
	fix(order, KNOB_nodes, 4);
	fix(order, KNOB_learners, 1);
	sim = sim_run(order, trace, NULL);
	/* Both times last from the first value's departure to half a round trip after the last. */
	took = sim->bulk.begun + sim->bulk.took - sim->scene.at[0] + sim->plan.delay;
	fputs(sim->what, stdout);
	printf("catching up: %" PRIu64 " ms, the leader's stream: %" PRIu64 " ms",
	       took / 1000, stream->bulk.took / 1000);
	good = !sim->failed && (double)stream->bulk.took >= LEAST_RATE * (double)took;
	free(sim);
	return good;
}

static bool judge_scene(const struct sim *sim)
{
	const struct sim_scene *s = &sim->scene;
	const uint64_t first = s->at[1] - s->at[0], second = s->at[2] - s->at[1];

	switch (sim->order->load) {
	case LOAD_LEARNER:
		printf("greatest lag: %" PRIu64 ", then %" PRIu64 "; open values: %" PRIu64,
		       s->lag[0], s->lag[1], s->open);
		return s->lag[1] <= (sim->plan.rate ? 2 * sim->plan.window : MOST_LAG * s->open);
	case LOAD_RETURN:
		printf("away for %" PRIu64 " ms, within the window after %" PRIu64
		       " ms; longest pause after that: %" PRIu64 " ms", first / 1000, second / 1000,
		       s->pause / 1000);
		return s->act == 3 && second <= 2 * first && s->pause && s->pause <= MOST_PAUSE;
	default:
		printf("the new value took %.1f ms", (double)first / 1000);
		return first <= (sim->order->load == LOAD_PLANNED ? MOST_PLANNED : MOST_BUSY);
	}
}

/* Run a scene, and print its figures. Returns the exit status. */
int scene_play(const struct sim_order *given, enum sim_trace trace)
{
	const bool idle = given->load == LOAD_IDLE;
	struct sim_order order = *given;
	struct sim_plan plan;
	struct sim *sim;
	bool good;

	draw_scene(&order);
	if (!plan_draw(&plan, &order))
		return 2;
	order.listed &= !plan.loss;
	printf("rate=%" PRIu64 " delay=%" PRIu64 " length=%" PRIu64 " load=%" PRIu64 " mtu=%" PRIu64
	       ": ", plan.rate, plan.delay, plan.length, plan.load, plan.mtu);
	if (idle)
		order.load = LOAD_LEADER;
	sim = sim_run(&order, idle ? SIM_TRACE_NONE : trace, NULL);
	if (sim->failed)
		printf("%s", sim->what);
	good = !sim->failed && (idle ? judge_idle(sim, &order, trace) : judge_scene(sim));
	puts(good ? "" : " -- FAILED");
	free(sim);
	return !good;
}
