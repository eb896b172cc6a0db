// SPDX-License-Identifier: GPL-2.0
/*
 * The options of a run are called knobs, and the values of all knobs are the run's plan. The seed
 * determines the values that the command line does not set. Each run leaves out some kinds of
 * faults, so that the remaining kinds can show more bugs (swarm testing, Groce et al., 2012).
 */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "plan.h"
#include "rng.h"

#define RENEW_WINDOW	128

enum how { FIXED, EVENLY, SCALE, HALF, SIZES, SELDOM, FAULT };

static const struct knob {
	const char *name;
	size_t offset;
	uint64_t smallest;
	uint64_t largest;
	enum how how;
	uint64_t low;
	uint64_t high;
	const char *means;
} knobs[] = {
#define X(name, smallest, largest, how, low, high, means) \
	{ #name, offsetof(struct sim_plan, name), smallest, largest, how, low, high, means },
	SIM_KNOBS(X)
#undef X
};

static uint64_t *field(struct sim_plan *plan, enum sim_knob knob)
{
	return (uint64_t *)((char *)plan + knobs[knob].offset);
}

uint64_t plan_value(const struct sim_plan *plan, enum sim_knob knob)
{
	return *(const uint64_t *)((const char *)plan + knobs[knob].offset);
}

const char *knob_name(enum sim_knob knob)
{
	return knobs[knob].name;
}

/* Does the knob give the probability of a fault? */
bool plan_is_fault(enum sim_knob knob)
{
	return knobs[knob].how == FAULT;
}

static bool refuse(const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	fputs("sim: ", stderr);
	vfprintf(stderr, fmt, args);
	fputc('\n', stderr);
	va_end(args);
	return false;
}

/*
 * Draw a number from @low to @high, so that all orders of magnitude are about equally likely. For
 * example, the range 1 to 10 is split into 1, 2 to 3, 4 to 7, and 8 to 10. First pick one of these
 * parts, and then a number within that part.
 */
static uint64_t draw_scale(struct rng *rng, uint64_t low, uint64_t high)
{
	uint64_t steps = 0, from;

	while (low << (steps + 1) <= high)
		steps++;
	from = low << rng_below(rng, steps + 1);
	return rng_between(rng, from, 2 * from - 1 < high ? 2 * from - 1 : high);
}

static uint64_t draw(const struct knob *knob, uint64_t seed)
{
	static const uint8_t sizes[] = { 1, 2, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7, 8 };
	struct rng rng = rng_named(seed, STREAM_PLAN, knob->name);

	switch (knob->how) {
	case FIXED:
		return knob->low;
	case EVENLY:
		return rng_between(&rng, knob->low, knob->high);
	case SCALE:
		return draw_scale(&rng, knob->low, knob->high);
	case HALF:
		return rng_chance(&rng, 500) ? 0 : draw_scale(&rng, knob->low, knob->high);
	case SIZES:
		return sizes[rng_below(&rng, sizeof(sizes))];
	case SELDOM:
		return rng_chance(&rng, 800) ? 0 : rng_between(&rng, knob->low, knob->high);
	case FAULT:
		return rng_chance(&rng, 500) ? 0 : rng_between(&rng, knob->low, knob->high);
	}
	return 0;
}

/*
 * Draw the value of a knob. With a probability of @edges per mille, return the lower or upper end
 * of the knob's range instead.
 */
static uint64_t draw_edge(const struct knob *knob, uint64_t seed, uint64_t edges)
{
	struct rng rng = rng_named(~seed, STREAM_PLAN, knob->name);

	if (knob->how == FIXED || knob->how == SIZES || !rng_chance(&rng, edges))
		return draw(knob, seed);
	return rng_chance(&rng, 500) ? knob->low : knob->high;
}

uint64_t plan_voters(const struct sim_plan *plan)
{
	return plan->nodes - plan->learners;
}

static void prefer(struct sim_plan *plan, const struct sim_order *order, enum sim_knob knob,
		   uint64_t value)
{
	if (!order->given[knob])
		*field(plan, knob) = value;
}

/*
 * Adjust the other knobs for fast rounds. Fast rounds need a leader, and they need submitters with
 * short values. Allow many submitters, so that their values collide at the same instance.
 */
static void fit_fast(struct sim_plan *plan, const struct sim_order *order)
{
	struct rng rng = rng_named(~order->seed, STREAM_PLAN, "fast rounds");

	prefer(plan, order, KNOB_submitters, rng_between(&rng, 1, 8));
	if (rng_chance(&rng, 900))
		prefer(plan, order, KNOB_candidates, 1);
	if (rng_chance(&rng, 800))
		prefer(plan, order, KNOB_bytes, 1024);
	if (rng_chance(&rng, 500)) {
		prefer(plan, order, KNOB_rangers, 0);
		prefer(plan, order, KNOB_rogues, 0);
	}
}

/* The logs diverge only if the group decides values between the faults. See forget.c. */
static void fit_forget(struct sim_plan *plan, const struct sim_order *order)
{
	static const enum sim_knob absent[] = {
		KNOB_clients, KNOB_rangers, KNOB_rogues, KNOB_renew, KNOB_remains, KNOB_flip,
	};
	struct rng rng = rng_named(~order->seed, STREAM_PLAN, "forget");
	enum sim_knob k;
	size_t i;

	for (k = 0; k < SIM_KNOB_COUNT; k++)
		if (plan_is_fault(k) && k != KNOB_trim)
			prefer(plan, order, k, rng_chance(&rng, 300) ? plan_value(plan, k) / 2 : 0);
	for (i = 0; i < sizeof(absent) / sizeof(*absent); i++)
		prefer(plan, order, absent[i], 0);
	prefer(plan, order, KNOB_nodes, plan->nodes < 3 ? 3 : plan->nodes);
	prefer(plan, order, KNOB_candidates, 1);
	prefer(plan, order, KNOB_submitters, rng_between(&rng, 2, 5));
	prefer(plan, order, KNOB_delay, draw_scale(&rng, 50, 5000));
	prefer(plan, order, KNOB_end, rng_between(&rng, 2000, 8000));
	if (!order->given[KNOB_disk] || !plan->disk)
		plan->disk = draw_scale(&rng, 50, 5000);
}

static void fit_lie(struct sim_plan *plan, const struct sim_order *order)
{
	struct sim_plan wanted;
	enum sim_knob k;

	lie_plan(&wanted, order->seed);
	for (k = 0; k < SIM_KNOB_COUNT; k++)
		prefer(plan, order, k, plan_value(&wanted, k));
}

/*
 * Make the knobs consistent with each other. To do so, this function may change knobs that were
 * drawn from the seed. If knobs from the command line contradict each other, print an error and
 * return false.
 */
static bool fit(struct sim_plan *plan, const struct sim_order *order)
{
	uint64_t n, least;

	if (plan->fast)
		fit_fast(plan, order);
	if (plan->forget)
		fit_forget(plan, order);
	if (plan->lie)
		fit_lie(plan, order);
	if (plan->encrypt)
		plan->key = 1;
	/* One seed in eleven has links with a rate. */
	if (order->seed % 11 != 10 && !order->load) {
		prefer(plan, order, KNOB_rate, 0);
		prefer(plan, order, KNOB_slow, 0);
		prefer(plan, order, KNOB_length, 0);
	}
	/* One seed in seven begins before the clocks wrap. */
	if (order->seed % 7 == 6 && !order->load && !order->story)
		prefer(plan, order, KNOB_wrap, 31 + order->seed % 2);
	if (plan->wrap && plan->wrap < 31)
		return refuse("wrap must be 0, 31 or 32");
	/*
	 * For one seed in ten, make write errors ten times as frequent, so that up to a tenth of
	 * the writes fail. Keep such runs rare, because their journals fail early.
	 */
	if (order->seed % 10 == 9 && !order->given[KNOB_error])
		plan->error *= 10;
	/*
	 * With "renew", half of the nodes begin as learners and later replace the first voters.
	 * Each change of the voters uses up as many instances as the window has, so keep the window
	 * small.
	 */
	if (plan->renew && !order->given[KNOB_learners])
		plan->learners = plan->nodes / 2;
	if (plan->renew && plan->window > RENEW_WINDOW && !order->given[KNOB_window])
		plan->window = RENEW_WINDOW;
	if (plan->learners >= plan->nodes && !order->given[KNOB_learners])
		plan->learners = 0;
	if (plan->learners >= plan->nodes)
		return refuse("learners=%" PRIu64 " of nodes=%" PRIu64 ": no node is a voter",
			      plan->learners, plan->nodes);
	n = plan_voters(plan);
	least = (1 << 18) + 3 * plan->window_bytes + 512 * plan->window;
	if (plan->log_size < least && !order->given[KNOB_log_size])
		plan->log_size = least;
	/*
	 * With "renew", use majorities. Any other quorum size stays fixed when the voters change,
	 * so it might not fit the new number of voters.
	 */
	if ((plan->quorum_2 > n || plan->renew) && !order->given[KNOB_quorum_2])
		plan->quorum_2 = 0;
	if (!plan->quorum_2)
		plan->quorum_2 = n / 2 + 1;
	if (!plan->quorum_1)
		plan->quorum_1 = plan->renew && plan->quorum_2 == n / 2 + 1 ?
				 plan->quorum_2 : n + 1 - plan->quorum_2;
	if (plan->quorum_1 > n || plan->quorum_2 > n)
		return refuse("a quorum is larger than the %" PRIu64 " voters", n);
	if (plan->quorum_1 + plan->quorum_2 <= n)
		return refuse("quorum_1=%" PRIu64 " and quorum_2=%" PRIu64 " of %" PRIu64
			      " voters are too small to overlap", plan->quorum_1, plan->quorum_2,
			      n);
	if (!plan->fast || plan->renew || plan->quorum_fast > n ||
	    plan->quorum_1 + 2 * plan->quorum_fast <= 2 * n)
		plan->quorum_fast = 0;
	return true;
}

/* Draw the plan. If the user's options contradict each other, print an error and return false. */
bool plan_draw(struct sim_plan *plan, const struct sim_order *order)
{
	const uint64_t edges = order->given[KNOB_edges] ? order->value[KNOB_edges] : 0;
	enum sim_knob k;

	for (k = 0; k < SIM_KNOB_COUNT; k++)
		*field(plan, k) = order->given[k] ? order->value[k] :
				  draw_edge(&knobs[k], order->seed, edges);
	return fit(plan, order);
}

/* Stop all faults. The rest of the run shows whether the group recovers. */
void plan_calm(struct sim_plan *plan)
{
	enum sim_knob k;

	for (k = 0; k < SIM_KNOB_COUNT; k++)
		if (knobs[k].how == FAULT)
			*field(plan, k) = 0;
	plan->delay = 500;
	plan->rate = 0;
	plan->slow = 0;
}

void plan_print(const struct sim_plan *plan)
{
	enum sim_knob k;

	for (k = 0; k < SIM_KNOB_COUNT; k++)
		printf("%s%s=%" PRIu64, k ? " " : "", knobs[k].name, plan_value(plan, k));
	putchar('\n');
}

void plan_help(void)
{
	enum sim_knob k;

	for (k = 0; k < SIM_KNOB_COUNT; k++)
		printf("  %-13s %" PRIu64 " to %" PRIu64 ": %s\n", knobs[k].name,
		       knobs[k].smallest, knobs[k].largest, knobs[k].means);
	printf("  %-13s inject only these faults: FAULT:NUMBER,... or none\n", "faults");
}

static bool parse_number(const char *text, uint64_t *value)
{
	char *end;

	errno = 0;
	*value = strtoull(text, &end, 0);
	return *text >= '0' && *text <= '9' && !*end && !errno;
}

static enum sim_knob find(const char *name, size_t len)
{
	enum sim_knob k;

	for (k = 0; k < SIM_KNOB_COUNT; k++)
		if (strlen(knobs[k].name) == len && !memcmp(knobs[k].name, name, len))
			break;
	return k;
}

static int compare(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

/*
 * Parse the name of one fault, as fault_name() writes it: NAME:NUMBER, NAME:PLACE:NUMBER or
 * NAME:FROM-TO:NUMBER. PLACE is a node or a client, and FROM-TO is a link. NUMBER says at which
 * occasion the fault strikes. For example, loss:1-2:5 is the loss of the fifth datagram from node 1
 * to node 2.
 */
static bool parse_fault(char *text, uint64_t *fault)
{
	size_t len = strcspn(text, ":");
	enum sim_knob k = find(text, len);
	uint64_t from = 0, to = 0, number;
	char *part = text + len, *dash, *last;

	if (k == SIM_KNOB_COUNT || (knobs[k].how != FAULT && k != KNOB_heal) || !*part)
		return false;
	last = strrchr(text, ':');
	if (last != part) {
		*last = '\0';
		dash = strchr(part, '-');
		if (dash) {
			*dash = '\0';
			if (!parse_number(dash + 1, &to) || to > 255)
				return false;
		}
		if (!parse_number(part + 1, &from) || from > 255)
			return false;
	}
	if (!parse_number(last + 1, &number) || number > UINT32_MAX || (k == KNOB_heal && from))
		return false;
	*fault = sim_fault_id(k, (uint8_t)from, (uint8_t)to, (uint32_t)number);
	return true;
}

static bool parse_faults(struct sim_order *order, const char *text)
{
	char *copy = strdup(text), *part, *rest = copy;
	bool valid = true;

	if (!copy)
		abort();
	order->listed = true;
	order->n_faults = 0;
	order->faults = realloc(order->faults, (strlen(text) + 1) * sizeof(*order->faults));
	if (!order->faults)
		abort();
	if (!strcmp(text, "none"))
		rest = NULL;
	while (valid && (part = strsep(&rest, ",")))
		valid = parse_fault(part, &order->faults[order->n_faults++]);
	qsort(order->faults, order->n_faults, sizeof(*order->faults), compare);
	free(copy);
	return valid || refuse("invalid faults=%s: expected FAULT:NUMBER,... or none", text);
}

/* Parse NAME=VALUE. If the text is invalid, print an error and return false. */
bool order_parse(struct sim_order *order, const char *text)
{
	size_t len = strcspn(text, "=");
	enum sim_knob k = find(text, len);
	uint64_t value;

	if (!text[len])
		return refuse("invalid option \"%s\": expected NAME=VALUE", text);
	if (len == 6 && !memcmp(text, "faults", 6))
		return parse_faults(order, text + len + 1);
	if (k == SIM_KNOB_COUNT)
		return refuse("unknown option \"%s\": run \"sim -h\" for a list", text);
	if (!parse_number(text + len + 1, &value))
		return refuse("invalid option \"%s\": the value is not a number", text);
	if (value < knobs[k].smallest || value > knobs[k].largest)
		return refuse("invalid option \"%s\": %s must be %" PRIu64 " to %" PRIu64, text,
			      knobs[k].name, knobs[k].smallest, knobs[k].largest);
	order->value[k] = value;
	order->given[k] = true;
	return true;
}

bool order_lists(const struct sim_order *order, uint64_t fault)
{
	return bsearch(&fault, order->faults, order->n_faults, sizeof(fault), compare);
}

/* Write the name of a fault in the form that order_parse() accepts. */
const char *fault_name(uint64_t fault, char name[FAULT_NAME])
{
	uint8_t from = (uint8_t)(fault >> 48), to = (uint8_t)(fault >> 40);
	const char *knob = knobs[fault >> 56].name;
	uint32_t number = (uint32_t)fault;

	if (to)
		snprintf(name, FAULT_NAME, "%s:%u-%u:%u", knob, from, to, number);
	else if (from)
		snprintf(name, FAULT_NAME, "%s:%u:%u", knob, from, number);
	else
		snprintf(name, FAULT_NAME, "%s:%u", knob, number);
	return name;
}

void order_print(FILE *file, const struct sim_order *order)
{
	char name[FAULT_NAME];
	const char *space = "";
	enum sim_knob k;
	size_t i;

	for (k = 0; k < SIM_KNOB_COUNT; k++) {
		if (!order->given[k])
			continue;
		fprintf(file, "%s%s=%" PRIu64, space, knobs[k].name, order->value[k]);
		space = " ";
	}
	if (!order->listed)
		return;
	fprintf(file, "%sfaults=%s", space, order->n_faults ? "" : "none");
	for (i = 0; i < order->n_faults; i++)
		fprintf(file, "%s%s", i ? "," : "", fault_name(order->faults[i], name));
}
