// SPDX-License-Identifier: GPL-2.0
/* Draws the knobs of a scene of latency that the command line does not set. */
#include <inttypes.h>
#include <math.h>

#include "latency.h"

#define MOST_RATE	5000	/* requests a second */
#define BUDGET		20000	/* datagrams of a scene, roughly */
#define BULK_SCENES	50	/* per mille of the random scenes have bulk writers */
#define LEAST_REQUESTS	200
#define MOST_REQUESTS	2000

/* The knobs that describe a scene, with their values under "plain". */
static const struct setting {
	enum sim_knob knob;
	uint64_t value;
} plain[] = {
	{ KNOB_nodes, 3 }, { KNOB_down, 0 }, { KNOB_delay, 50 }, { KNOB_jitter, 0 },
	{ KNOB_loss, 0 }, { KNOB_burst, 1 }, { KNOB_disk, 1 }, { KNOB_uneven, 0 },
	{ KNOB_odd_disk, 0 }, { KNOB_odd_seat, 0 }, { KNOB_length, 64 }, { KNOB_writes, 0 },
	{ KNOB_writer, 1 }, { KNOB_reads, 0 }, { KNOB_reader, 1 }, { KNOB_open, 0 },
	{ KNOB_requests, 4000 }, { KNOB_event, 0 }, { KNOB_victim, 0 }, { KNOB_freeze, 0 },
	{ KNOB_bulk, 0 }, { KNOB_bulk_programs, 1 }, { KNOB_bulk_open, 256 },
	{ KNOB_bulk_length, 32000 }, { KNOB_disk_rate, 0 }, { KNOB_rate, 0 },
};

/* A group as "cluster join" makes it. All knobs that this file does not name are 0. */
static const struct setting joined[] = {
	{ KNOB_window, 1024 }, { KNOB_window_bytes, 8 << 20 }, { KNOB_log_size, 16 << 20 },
	{ KNOB_candidates, 1 }, { KNOB_liveness, 1 }, { KNOB_mtu, 1500 }, { KNOB_queue, 4 << 20 },
	{ KNOB_bytes, PAXOS_VALUE_MAX }, { KNOB_end, 86400000 },
};

static uint64_t prefer(struct sim_order *order, enum sim_knob knob, uint64_t value)
{
	if (!order->given[knob])
		order->value[knob] = value;
	order->given[knob] = true;
	return order->value[knob];
}

static double draw_scale(struct rng *rng, double low, double high)
{
	return low * pow(high / low, (double)rng_below(rng, 1001) / 1000);
}

/* Draw a knob on a logarithmic scale in @percent of the scenes. In the others it is @otherwise. */
static uint64_t pick(struct sim_order *order, enum sim_knob knob, uint32_t percent, double low,
		     double high, uint64_t otherwise)
{
	struct rng rng = rng_named(~order->seed, STREAM_PLAN, knob_name(knob));

	if (!rng_chance(&rng, 10 * percent))
		return prefer(order, knob, otherwise);
	return prefer(order, knob, (uint64_t)lround(draw_scale(&rng, low, high)));
}

/*
 * Bulk writers fill any capacity, so the disks of such a scene are slow enough to bound its cost.
 * Its other clients send a few short requests in the time of a write.
 */
static void draw_bulk(struct sim_order *order)
{
	struct rng rng = rng_named(order->seed, STREAM_PLAN, "bulk");
	const bool several = rng_chance(&rng, 300);
	const uint64_t seats = several ? rng_between(&rng, 1, 7) : rng_between(&rng, 1, 2);
	double disk, delay;
	uint64_t rate;

	if (!prefer(order, KNOB_bulk, rng_chance(&rng, BULK_SCENES) ? seats : 0))
		return;
	disk = (double)pick(order, KNOB_disk, 100, 1000, 40000, 0);
	delay = (double)pick(order, KNOB_delay, 50, 50, fmin(disk, 25000), 50);
	rate = (uint64_t)(3e6 / (disk + 2 * delay));
	pick(order, KNOB_disk_rate, 50, 50, 500, 0);
	pick(order, KNOB_rate, 20, 1000, 10000, 0);
	pick(order, KNOB_loss, 25, 1, 5, 0);
	pick(order, KNOB_odd_disk, 30, disk, 40000, 0);
	pick(order, KNOB_bulk_length, 60, 64, 32768, 32000);
	pick(order, KNOB_bulk_open, 50, 32, 1024, 256);
	pick(order, KNOB_bulk_programs, 20, 2, 4, 1);
	prefer(order, KNOB_down, 0);
	prefer(order, KNOB_event, 0);
	prefer(order, KNOB_length, 64);
	prefer(order, KNOB_writes, rate);
	prefer(order, KNOB_reads, rng_chance(&rng, 300) ? rate : 0);
	prefer(order, KNOB_requests, LEAST_REQUESTS);
	prefer(order, KNOB_local, 1);
	prefer(order, KNOB_log_size, 1 << 26);
}

static void draw_event(struct sim_order *order)
{
	struct rng rng = rng_named(order->seed, STREAM_PLAN, "event");
	const uint64_t drawn = rng_between(&rng, 1, EVENT_DISK_STALLS);
	const uint64_t event = prefer(order, KNOB_event, rng_chance(&rng, 500) ? drawn : 0);
	const bool stalls = event == EVENT_HOST_STALLS || event == EVENT_DISK_STALLS;

	if (event == EVENT_FOLLOWER_DIES || event == EVENT_VOTERS_CHANGE)
		prefer(order, KNOB_victim, 2);
	prefer(order, KNOB_victim, stalls ? rng_below(&rng, 2) : 0);
	pick(order, KNOB_freeze, stalls ? 100 : 0, 1000, 40000, 0);
}

/* Does the event leave the group all its voters? Otherwise no further one may be down. */
static bool spares_voters(const struct sim_order *order)
{
	return !order->value[KNOB_event] || order->value[KNOB_event] >= EVENT_HOST_STALLS;
}

static void draw_hosts(struct sim_order *order)
{
	const double delay = (double)pick(order, KNOB_delay, 100, 50, 25000, 0);
	const double disk = (double)pick(order, KNOB_disk, 70, 50, 10000, 1);

	pick(order, KNOB_nodes, 35, 5, 5, 3);
	pick(order, KNOB_down, spares_voters(order) ? 25 : 0, 1, 1, 0);
	pick(order, KNOB_jitter, 30, delay / 50, delay / 5, 0);
	pick(order, KNOB_burst, pick(order, KNOB_loss, 60, 1, 10, 0) ? 30 : 0, 2, 8, 1);
	pick(order, KNOB_uneven, disk > 1 ? 30 : 0, 10, 90, 0);
	pick(order, KNOB_odd_seat, pick(order, KNOB_odd_disk, 20, disk, 10000, 0) ? 60 : 0, 1, 2,
	     0);
}

static uint64_t draw_seat(const struct sim_order *order, struct rng *rng)
{
	const uint64_t followers = order->value[KNOB_nodes] - order->value[KNOB_down] - 1;
	const uint64_t follower = rng_between(rng, 1, followers);
	const uint64_t seats[] = { 0, follower, follower, ANY_SEAT };
	const uint64_t seat = seats[rng_below(rng, ARRAY_SIZE(seats))];
	const uint64_t event = order->value[KNOB_event];

	if (event != EVENT_LEADER_DIES && event != EVENT_FOLLOWER_DIES)
		return seat;
	return seat == order->value[KNOB_victim] ? ANY_SEAT : seat;
}

/* The clients use between a tenth and a half of the datagrams that TCP could carry. */
static void draw_clients(struct sim_order *order)
{
	static const double shares[] = { 0, 0.25, 0.5, 1, 1 };
	struct rng rng = rng_named(order->seed, STREAM_PLAN, "steady clients");
	const uint64_t *value = order->value;
	const double writes = shares[rng_below(&rng, ARRAY_SIZE(shares))];
	const uint64_t length = pick(order, KNOB_length, writes ? 100 : 0, 64, 32768, 64);
	const double datagrams = writes * formula_datagrams(length) + 1 - writes;
	const double tcp = formula_window(value[KNOB_loss]) * 5e5 / (double)value[KNOB_delay];
	const double most = fmin(tcp / 2 / datagrams, draw_scale(&rng, 200, MOST_RATE));
	const double rate = most * draw_scale(&rng, 0.2, 1);
	/* Each follower gets the request, and answers. It also answers 100 heartbeats a second. */
	const double cost = (double)value[KNOB_nodes] * (datagrams + 2 + 200 / rate);

	prefer(order, KNOB_writes, writes ? (uint64_t)fmax(rate * writes, 1) : 0);
	prefer(order, KNOB_reads, writes < 1 ? (uint64_t)fmax(rate * (1 - writes), 1) : 0);
	prefer(order, KNOB_writer, draw_seat(order, &rng));
	prefer(order, KNOB_reader, draw_seat(order, &rng));
	prefer(order, KNOB_requests,
	       (uint64_t)fmin(fmax(BUDGET / cost, LEAST_REQUESTS), MOST_REQUESTS));
}

static const char *find_mistake(const struct sim_plan *plan)
{
	if (plan->nodes < 3 || plan->learners)
		return "three or more nodes, and no learners";
	if (!plan->writes && !plan->reads)
		return "writes or reads";
	if (!plan->length)
		return "a length above 0";
	if ((plan->writer != ANY_SEAT && plan->writer >= seats_up(plan)) ||
	    (plan->reader != ANY_SEAT && plan->reader >= seats_up(plan)))
		return "its writer and its reader at hosts that are up";
	if (plan->event && plan->victim >= seats_up(plan))
		return "a victim that is up";
	if (plan->event == EVENT_LEADERS_ARE_CUT_OFF &&
	    (plan->victim || plan->down || !plan->freeze))
		return "victim=0, down=0 and a freeze to cut leaders off";
	if (event_kills(plan) && (plan->writer == plan->victim || plan->reader == plan->victim))
		return "its writer and its reader at hosts that do not die";
	if (plan->bulk >> seats_up(plan) || (plan->bulk && plan->event))
		return "its bulk writers at hosts that are up, and no event beside them";
	return NULL;
}

/* Complete @order. If its knobs contradict each other, print an error and return false. */
bool settings_draw(struct sim_order *order, struct sim_plan *plan)
{
	const char *mistake;
	size_t i;

	order->load = LOAD_LATENCY;
	for (i = 0; order->value[KNOB_plain] && i < ARRAY_SIZE(plain); i++)
		prefer(order, plain[i].knob, plain[i].value);
	draw_bulk(order);
	for (i = 0; i < ARRAY_SIZE(joined); i++)
		prefer(order, joined[i].knob, joined[i].value);
	draw_event(order);
	draw_hosts(order);
	draw_clients(order);
	for (i = 0; i < ARRAY_SIZE(plain); i++)
		prefer(order, plain[i].knob, plain[i].value);
	for (i = 0; i < SIM_KNOB_COUNT; i++)
		prefer(order, (enum sim_knob)i, 0);
	if (!plan_draw(plan, order))
		return false;
	mistake = find_mistake(plan);
	if (mistake)
		fprintf(stderr, "sim: a scene of latency needs %s\n", mistake);
	return !mistake;
}

/* Print the knobs that give this scene together with plain=1. */
void settings_print(const struct sim_plan *plan)
{
	const struct setting *s;

	for (s = plain; s < plain + ARRAY_SIZE(plain); s++)
		if (plan_value(plan, s->knob) != s->value)
			printf(" %s=%" PRIu64, knob_name(s->knob), plan_value(plan, s->knob));
}
