// SPDX-License-Identifier: GPL-2.0
/*
 * Runs scenes of latency, and prints a line for each. A scene fails if a median or a p99 exceeds
 * the limit of formula.c or a target from the knobs, or if links without loss carry many repeats.
 * With an event, its slowest request is judged too, both during the event and after it.
 * Bulk writers must keep most of the rate that they have alone and without admission control.
 */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "latency.h"

#define MOST_REPEATS	1.0	/* percent of the datagrams */
#define LEAST_BULK	0.85	/* of that rate */
#define SLOWEST		10	/* requests of each kind that a trace names */
#define FAR		1000	/* us of delay from which a scene counts as far */

static const char *const names[MEASURES] = { "write", "read", "delivery" };

/* The names of the figures that have failed. */
struct verdict {
	char text[160];
};

static void blame(struct verdict *v, const char *name, const char *suffix)
{
	const size_t used = strlen(v->text);

	snprintf(v->text + used, sizeof(v->text) - used, " %s%s", name, suffix);
}

static int slowest_first(const void *a, const void *b)
{
	const struct sample *x = a, *y = b;

	return (x->took < y->took) - (x->took > y->took);
}

static void print_sample(const char *name, const struct sample *s)
{
	printf("# slow %s %" PRIu64 " of node %u: due at %.3f, took %.3f\n", name, s->sequence,
	       s->node, (double)s->due / 1000, (double)s->took / 1000);
}

static void print_slowest(const struct latency_result *result, enum measure what)
{
	uint32_t i;

	for (i = 0; i < min(result->count[what], SLOWEST); i++)
		print_sample(names[what], &result->sample[what][i]);
}

/* Print a time beside its limit. Returns true if it exceeds the limit. */
static bool exceeds(const char *name, double took, double limit)
{
	printf("%s %.2f %s %.2f", name, took / 1000, took > limit ? ">" : "<=", limit / 1000);
	return took > limit;
}

static uint64_t seat_after(uint64_t seat, uint64_t leader)
{
	return seat == ANY_SEAT ? ANY_SEAT : seat != leader;
}

/* Get the settings as they are after the event. */
static struct sim_plan plan_after(const struct sim *sim)
{
	struct sim_plan plan = sim->plan;

	if (plan.event == EVENT_LEADERS_ARE_CUT_OFF)
		return plan;
	plan.writer = seat_after(plan.writer, sim->latency->leader);
	plan.reader = seat_after(plan.reader, sim->latency->leader);
	plan.down += plan.event == EVENT_LEADER_DIES;
	return plan;
}

/* Get the values of bulk writers that the group has decided in a second. */
static double bulk_rate(const struct latency_result *result)
{
	return 1e6 * (double)result->flooded / (double)max(result->ended - result->begun, 1);
}

static void free_scene(struct sim *sim)
{
	enum measure what;

	for (what = 0; what < MEASURES; what++)
		free(sim->latency->sample[what]);
	free(sim->latency);
	free(sim);
}

static void judge_quantile(const struct sim *sim, const struct sim_plan *plan, enum measure what,
			   bool tail, struct verdict *v)
{
	const uint32_t count = sim->latency->count[what];
	const double took = (double)sim->latency->sample[what][count / (tail ? 100 : 2)].took;
	const uint64_t target = tail ? plan->p99 : plan->median;
	double limit = formula_limit(plan, what, tail, count) +
		       formula_backlog(plan, bulk_rate(sim->latency), tail);

	if (target && what == plan->aim)
		limit = fmin(limit, (double)target);
	if (exceeds(tail ? ", p99" : ", median", took, limit))
		blame(v, names[what], tail ? "-p99" : "-median");
}

/* An event must leave nothing behind that delays even a single request. */
static void judge_slowest(const struct sim *sim, const struct sim_plan *plan, enum measure what,
			  struct verdict *v)
{
	const struct latency_result *result = sim->latency;

	if (exceeds(", slowest", (double)result->sample[what][0].took,
		    formula_slowest(plan, what, result->count[what])))
		blame(v, names[what], "-slowest");
}

static void judge_event(const struct sim *sim, struct verdict *v)
{
	const struct sim_plan *plan = &sim->plan;
	const double target = plan->worst ? (double)plan->worst : INFINITY;
	const double limit = fmin(formula_worst(plan), target);

	if (exceeds(" | worst", (double)sim->latency->disturbed.took, limit))
		blame(v, "worst", "");
}

static void judge_rate(const struct sim *sim, struct verdict *v)
{
	const struct latency_result *result = sim->latency;
	const uint64_t rate = 1000000 * sim->plan.requests / max(result->ended - result->begun, 1);

	printf(" | %" PRIu64 " a second", rate);
	if (rate < sim->plan.least)
		blame(v, "rate", "");
}

/*
 * Get the rate of the bulk writers without admission control, in a run that is @times as long.
 * Reads at the leader take the place of the other requests.
 */
static double reference_rate(const struct sim *sim, uint64_t times)
{
	struct sim_order order = *sim->order;
	struct sim *alone;
	double rate;

	order.value[KNOB_unfair] = 1;
	order.value[KNOB_reads] += order.value[KNOB_writes];
	order.value[KNOB_writes] = 0;
	order.value[KNOB_reader] = 0;
	order.value[KNOB_requests] *= times;
	alone = sim_run(&order, SIM_TRACE_NONE, NULL);
	rate = alone->failed ? INFINITY : bulk_rate(alone->latency);
	free_scene(alone);
	return rate;
}

static void judge_bulk(const struct sim *sim, struct verdict *v)
{
	const double megabytes = (double)sim->plan.bulk_length / 1e6;
	const double rate = bulk_rate(sim->latency);
	double reference;

	printf(" | bulk %.2f MB/s", rate * megabytes);
	/* Under loss, the rate of so short a run is a matter of luck. */
	if (sim->plan.loss)
		return;
	reference = reference_rate(sim, 1);
	/* A long queue is decided in lumps, so a short run may exceed what the disks sustain. */
	if (rate < LEAST_BULK * reference)
		reference = reference_rate(sim, 10);
	printf(" of %.2f", reference * megabytes);
	if (rate < LEAST_BULK * reference)
		blame(v, "bulk-rate", "");
}

static void judge_datagrams(const struct sim *sim, struct verdict *v)
{
	const struct latency_result *result = sim->latency;
	double sent = 0, repeats = 0;
	uint8_t type;

	printf(" |");
	for (type = 0; type < ARRAY_SIZE(result->sent); type++) {
		if (result->sent[type])
			printf(" %s %u", paxos_wire_type_name(type), result->sent[type]);
		if (result->repeats[type])
			printf(" (%u)", result->repeats[type]);
		sent += result->sent[type];
		repeats += result->repeats[type];
	}
	printf(", repeats %.1f %%", 100 * repeats / sent);
	/* A leader whose window is full refuses values, which then come again. */
	if (!sim->plan.loss && !sim->plan.bulk && 100 * repeats > MOST_REPEATS * sent)
		blame(v, "repeats", "");
}

static void judge_figures(const struct sim *sim, struct verdict *v)
{
	const struct sim_plan plan = plan_after(sim);
	enum measure what;

	if (plan.event)
		judge_event(sim, v);
	for (what = 0; what < MEASURES; what++) {
		if (!sim->latency->count[what])
			continue;
		printf(" | %s floor %.2f", names[what], formula_floor(&plan, what) / 1000);
		judge_quantile(sim, &plan, what, false, v);
		judge_quantile(sim, &plan, what, true, v);
		if (plan.event)
			judge_slowest(sim, &plan, what, v);
	}
	if ((sim->plan.median || sim->plan.p99) && !sim->latency->count[sim->plan.aim])
		blame(v, names[sim->plan.aim], "-missing");
	if (sim->plan.open || sim->plan.least)
		judge_rate(sim, v);
	if (plan.bulk)
		judge_bulk(sim, v);
	judge_datagrams(sim, v);
}

static void print_kind(const struct sim_plan *plan)
{
	printf("[%s, %s, ", plan->delay < FAR ? "near" : "far", plan->loss ? "loss" : "no loss");
	if (plan->event || plan->bulk) {
		printf("%s]", plan->bulk ? "bulk writers" : event_name(plan));
		return;
	}
	if (plan->writes)
		printf("%s writes%s", plan->length > PAXOS_INLINE_MAX ? "long" : "short",
		       plan->reads ? " and " : "");
	printf("%s]", plan->reads ? "reads" : "");
}

static bool judge_scene(const struct sim_order *order, enum sim_trace trace)
{
	struct sim *sim = sim_run(order, trace, NULL);
	struct latency_result *result = sim->latency;
	struct verdict v = { "" };
	enum measure what;

	for (what = 0; what < MEASURES; what++) {
		qsort(result->sample[what], result->count[what], sizeof(struct sample),
		      slowest_first);
		if (trace)
			print_slowest(result, what);
	}
	if (trace && sim->plan.event)
		print_sample("request in the event", &result->disturbed);
	printf("%" PRIu64 " ", order->seed);
	print_kind(&sim->plan);
	settings_print(&sim->plan);
	if (sim->failed) {
		printf(" | at %.3f: %s", (double)sim->now / 1000, sim->what);
		blame(&v, "run", "");
	} else {
		judge_figures(sim, &v);
	}
	printf("%s%s\n", v.text[0] ? " -- FAILED" : "", v.text);
	fflush(stdout);
	free_scene(sim);
	return !v.text[0];
}

/* Run the scenes of @count seeds. Returns the exit status. */
int judge_scenes(const struct sim_order *order, uint64_t count, enum sim_trace trace)
{
	bool good = true;
	uint64_t i;

	for (i = 0; i < count; i++) {
		struct sim_order scene = *order;
		struct sim_plan plan;

		scene.seed += i;
		if (!settings_draw(&scene, &plan))
			return 2;
		good &= judge_scene(&scene, trace);
	}
	return !good;
}
