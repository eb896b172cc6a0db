// SPDX-License-Identifier: GPL-2.0
/*
 * Shrinking takes a failing run and finds a smaller run in which the same checker fails. It has
 * three stages:
 *
 * 1. Lower the knobs of the plan, and try the smaller plan with other seeds.
 * 2. Try to leave out half of the faults, then a quarter, and so on down to single faults (delta
 *    debugging, Zeller and Hildebrandt, 2002).
 * 3. Lower the knobs again.
 */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "sim.h"

#define TIME_LIMIT		60	/* seconds for all runs together */
#define RUN_TIME_LIMIT		20	/* seconds for one run, because it may never end */
#define SEEDS			600	/* other seeds that are tried with a smaller plan */
#define SEEDS_TIME_LIMIT	10	/* seconds for trying the other seeds */

/* Result of a run. The run happens in a child process, which writes the result to shared memory. */
struct verdict {
	bool over;
	bool failed;
	char what[256];
	struct sim_record record;
};

/**
 * struct shrink - state of the search for a smaller failing run
 * @order: the smallest failing run so far
 * @at: time when it fails
 * @events: number of its events
 * @checker: name of the checker that fails
 * @verdict: result of the last run
 * @runs: number of runs so far
 * @deadline: shrinking stops when seconds() reaches this value
 */
struct shrink {
	struct sim_order order;
	uint64_t at;
	uint64_t events;
	char checker[256];
	struct verdict *verdict;
	unsigned int runs;
	time_t deadline;
};

/*
 * Get the CPU time that all runs have used so far. The time limits use CPU time, so that a busy
 * host shrinks a run as far as an idle host does.
 */
static time_t seconds(void)
{
	struct rusage used;

	getrusage(RUSAGE_CHILDREN, &used);
	return used.ru_utime.tv_sec + used.ru_stime.tv_sec;
}

static bool is_late(const struct shrink *s)
{
	return seconds() >= s->deadline;
}

static void store_verdict(struct verdict *verdict, const struct sim *sim)
{
	verdict->failed = sim->failed;
	memcpy(verdict->what, sim->what, sizeof(verdict->what));
	verdict->over = true;
}

static void make_run(struct verdict *verdict, const struct sim_order *order)
{
	struct sim_plan plan;
	struct sim *sim;
	int quiet = open("/dev/null", O_WRONLY);

	/* plan_draw() prints an error if the options contradict each other. Hide that error. */
	if (quiet >= 0)
		dup2(quiet, STDERR_FILENO);
	setrlimit(RLIMIT_CPU, &(struct rlimit){ RUN_TIME_LIMIT, RUN_TIME_LIMIT });
	if (!plan_draw(&plan, order))
		_exit(2);
	sim = sim_run(order, SIM_TRACE_NONE, &verdict->record);
	store_verdict(verdict, sim);
	_exit(0);
}

/* Make the run in another process, because the run may crash or never end. */
static void observe(struct shrink *s, const struct sim_order *order)
{
	struct verdict *v = s->verdict;
	int status = 0;
	pid_t pid;

	v->over = false;
	v->failed = false;
	v->what[0] = '\0';
	v->record.at = 0;
	v->record.events = 0;
	v->record.n_faults = 0;
	s->runs++;
	fflush(stdout);
	pid = fork();
	if (pid < 0)
		abort();
	if (!pid)
		make_run(v, order);
	waitpid(pid, &status, 0);
	if (v->over || (WIFEXITED(status) && WEXITSTATUS(status) == 2))
		return;
	v->failed = true;
	if (WIFSIGNALED(status))
		snprintf(v->what, sizeof(v->what), "signal %d: the run crashed", WTERMSIG(status));
	else
		snprintf(v->what, sizeof(v->what), "exit %d: the run ended its process",
			 WEXITSTATUS(status));
}

/*
 * Get the name of the checker from the error message @what. The name is the text before the colon.
 * For an assertion, use the whole message, so that different assertions are different failures.
 */
static void name_checker(const char *what, char checker[256])
{
	size_t len = strncmp(what, "assertion:", 10) ? strcspn(what, ":") : strlen(what);

	snprintf(checker, 256, "%.*s", (int)len, what);
}

static void copy_order(struct sim_order *to, const struct sim_order *from)
{
	uint64_t *faults = to->faults;

	*to = *from;
	to->faults = realloc(faults, (from->n_faults + 1) * sizeof(*faults));
	if (!to->faults)
		abort();
	if (from->n_faults)
		memcpy(to->faults, from->faults, from->n_faults * sizeof(*faults));
}

/*
 * Run @order. If the same checker fails, and does so after fewer than @most events, store @order as
 * the smallest failing run so far, and return true.
 */
static bool attempt_sooner(struct shrink *s, const struct sim_order *order, uint64_t most)
{
	char checker[256];

	if (is_late(s))
		return false;
	observe(s, order);
	name_checker(s->verdict->what, checker);
	if (!s->verdict->failed || strcmp(checker, s->checker) || s->verdict->record.events >= most)
		return false;
	copy_order(&s->order, order);
	s->at = s->verdict->record.at;
	s->events = s->verdict->record.events;
	return true;
}

static bool attempt(struct shrink *s, const struct sim_order *order)
{
	return attempt_sooner(s, order, UINT64_MAX);
}

static uint64_t value(const struct shrink *s, enum sim_knob knob)
{
	struct sim_plan plan;

	if (!plan_draw(&plan, &s->order))
		abort();
	return plan_value(&plan, knob);
}

static bool attempt_value(struct shrink *s, enum sim_knob knob, uint64_t value)
{
	struct sim_order order = s->order;

	order.value[knob] = value;
	order.given[knob] = true;
	return attempt(s, &order);
}

/*
 * Try a few lower values of a knob, and keep the lowest value with which the run still fails.
 * Returns true if the knob is lower now.
 */
static bool lower(struct shrink *s, enum sim_knob knob, uint64_t least)
{
	uint64_t have = value(s, knob), try;
	unsigned int eighth;
	bool lowered = false;

	if (have <= 16) {
		for (try = least; try < have; try++)
			if (attempt_value(s, knob, try))
				return true;
		return false;
	}
	for (eighth = 0; eighth < 8;) {
		try = least + (have - least) * eighth / 8;
		if (try < have && attempt_value(s, knob, try)) {
			have = try;
			lowered = true;
			eighth = 0;
			if (have <= least)
				break;
		} else {
			eighth++;
		}
	}
	return lowered;
}

static bool mute_clients(struct shrink *s)
{
	uint64_t clients = value(s, KNOB_clients), i;
	bool muted = false;

	for (i = 0; i < clients; i++) {
		uint64_t have = value(s, KNOB_mute);

		if (!(have >> i & 1) && attempt_value(s, KNOB_mute, have | 1ULL << i))
			muted = true;
	}
	return muted;
}

/* Stop the faults right after the time of the failure, because later faults cannot matter. */
static void stop_early(struct shrink *s)
{
	uint64_t ms = s->at / 1000 + 1;

	if (ms < value(s, KNOB_end))
		attempt_value(s, KNOB_end, ms);
}

/*
 * Try majorities as quorums, so that a person who reads the trace need not think about unusual
 * quorum sizes.
 */
static bool simplify_quorums(struct shrink *s)
{
	struct sim_order order = s->order;
	struct sim_plan plan, simple;
	uint64_t majority;

	if (!plan_draw(&plan, &s->order))
		abort();
	majority = plan_voters(&plan) / 2 + 1;
	if (plan.quorum_1 + plan.quorum_2 == plan_voters(&plan) + 1 && plan.quorum_2 == majority)
		return false;
	/* Unset quorum_1, so that the plan computes it for any number of nodes. */
	order.given[KNOB_quorum_1] = false;
	order.value[KNOB_quorum_2] = 0;
	order.given[KNOB_quorum_2] = true;
	/* With "renew", both quorums are majorities already. An unchanged plan is no progress. */
	if (plan_draw(&simple, &order) && !memcmp(&simple, &plan, sizeof(plan)))
		return false;
	return attempt(s, &order);
}

/* Try the smaller plan with other seeds, because some seeds fail after far fewer events. */
static bool other_seeds(struct shrink *s)
{
	struct sim_order order = { 0 };
	const time_t until = seconds() + SEEDS_TIME_LIMIT;
	bool found = false;
	unsigned int i;

	for (i = 1; i <= SEEDS && seconds() < until; i++) {
		const uint64_t events = s->events;

		copy_order(&order, &s->order);
		order.seed += i;
		found |= attempt_sooner(s, &order, events - events / 4);
	}
	free(order.faults);
	return found;
}

static bool shrink_plan(struct shrink *s)
{
	bool smaller = false;

	stop_early(s);
	smaller |= lower(s, KNOB_nodes, 1);
	smaller |= lower(s, KNOB_learners, 0);
	smaller |= simplify_quorums(s);
	smaller |= lower(s, KNOB_rogues, 0);
	smaller |= lower(s, KNOB_submitters, 0);
	smaller |= lower(s, KNOB_rangers, 0);
	smaller |= lower(s, KNOB_readers, 0);
	smaller |= lower(s, KNOB_clients, 0);
	smaller |= mute_clients(s);
	smaller |= lower(s, KNOB_values, 0);
	smaller |= lower(s, KNOB_bytes, 8);
	smaller |= lower(s, KNOB_stagger, 0);
	smaller |= lower(s, KNOB_remains, 0);
	smaller |= lower(s, KNOB_doom, 0);
	smaller |= lower(s, KNOB_drift, 0);
	smaller |= value(s, KNOB_rate) && attempt_value(s, KNOB_rate, 0);
	smaller |= value(s, KNOB_slow) && attempt_value(s, KNOB_slow, 0);
	stop_early(s);
	smaller |= lower(s, KNOB_end, 1);
	return smaller;
}

static bool shrink_rates(struct shrink *s)
{
	bool smaller = false;
	enum sim_knob k;

	for (k = 0; k < SIM_KNOB_COUNT; k++)
		if (plan_is_fault(k) && value(s, k))
			smaller |= attempt_value(s, k, 0) || attempt_value(s, k, value(s, k) / 2);
	return smaller;
}

static int compare(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

/*
 * Replace the probabilities of faults by a list of the faults that happened, so that faults can be
 * removed one by one.
 */
static bool list_faults(struct shrink *s)
{
	struct sim_order order = s->order;
	enum sim_knob k;

	if (order.listed)
		return true;
	observe(s, &order);
	order.listed = true;
	order.n_faults = s->verdict->record.n_faults;
	order.faults = malloc((order.n_faults + 1) * sizeof(*order.faults));
	if (!order.faults)
		abort();
	memcpy(order.faults, s->verdict->record.faults, order.n_faults * sizeof(*order.faults));
	qsort(order.faults, order.n_faults, sizeof(*order.faults), compare);
	/* Unset the knobs for the rates of faults, because the list replaces them. */
	for (k = 0; k < SIM_KNOB_COUNT; k++)
		if (plan_is_fault(k))
			order.given[k] = false;
	attempt(s, &order);
	free(order.faults);
	return s->order.listed;
}

/* Remove @n faults from the list, starting at index @first, and try the run without them. */
static bool attempt_without(struct shrink *s, size_t first, size_t n)
{
	struct sim_order order = { 0 };
	bool still;

	copy_order(&order, &s->order);
	n = min(n, order.n_faults - first);
	memmove(&order.faults[first], &order.faults[first + n],
		(order.n_faults - first - n) * sizeof(*order.faults));
	order.n_faults -= n;
	still = attempt(s, &order);
	free(order.faults);
	return still;
}

static bool shrink_faults(struct shrink *s)
{
	size_t before = s->order.n_faults, first, n;

	for (n = before; n && !is_late(s); n /= 2) {
		size_t had;

		do {
			had = s->order.n_faults;
			for (first = 0; first < s->order.n_faults && !is_late(s);)
				if (!attempt_without(s, first, n))
					first += n;
			/*
			 * Repeat the pass over single faults, because removing a later fault may
			 * have made an earlier fault unnecessary.
			 */
		} while (n == 1 && s->order.n_faults < had && !is_late(s));
	}
	return s->order.n_faults < before;
}

static void report(const struct shrink *s, const struct sim_order *from, uint64_t events)
{
	struct sim_plan was, is;
	enum sim_knob k;

	if (!plan_draw(&was, from) || !plan_draw(&is, &s->order))
		abort();
	printf("# shrunk from %llu events to %llu in %u runs%s\n", (unsigned long long)events,
	       (unsigned long long)s->events, s->runs, is_late(s) ? ", time is up" : "");
	for (k = 0; k < SIM_KNOB_COUNT; k++)
		if (s->order.given[k] && plan_value(&was, k) != plan_value(&is, k))
			printf("#   %s: %llu of %llu\n", knob_name(k),
			       (unsigned long long)plan_value(&is, k),
			       (unsigned long long)plan_value(&was, k));
	if (s->order.listed)
		printf("#   faults: %zu in all\n", s->order.n_faults);
	if (s->order.seed != from->seed)
		printf("#   with another seed\n");
	printf("# again: make sim SEED=%llu SET=\"", (unsigned long long)s->order.seed);
	order_print(stdout, &s->order);
	printf("\"\n");
	fflush(stdout);
}

/*
 * A run ends with a long period without faults. The knob "calm" limits the length of this period.
 * If the bug is a lack of progress, the run fails only at the end of the period. So try to shorten
 * the period.
 */
static void shorten_calm(struct shrink *s)
{
	uint64_t ms;

	if (s->at / 1000 <= value(s, KNOB_end))
		return;
	for (ms = 2000; ms < value(s, KNOB_calm); ms *= 2)
		if (attempt_value(s, KNOB_calm, ms))
			return;
}

static void work(struct shrink *s)
{
	bool smaller;

	do
		smaller = shrink_plan(s) | shrink_rates(s);
	while (smaller && !is_late(s));
	while (!s->order.listed && !is_late(s) && other_seeds(s)) {
		shrink_plan(s);
		shrink_rates(s);
	}
	if (!list_faults(s))
		return;
	do {
		smaller = shrink_faults(s);
		smaller |= shrink_plan(s);
	} while (smaller && !is_late(s));
	shorten_calm(s);
}

/*
 * Search for smaller runs that fail in the same way as @order, and replace @order by the smallest
 * of them. Returns false if @order does not fail.
 */
bool shrink_order(struct sim_order *order)
{
	struct shrink s = { .deadline = seconds() + TIME_LIMIT };
	uint64_t events;

	s.verdict = mmap(NULL, sizeof(*s.verdict), PROT_READ | PROT_WRITE,
			 MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (s.verdict == MAP_FAILED)
		abort();
	copy_order(&s.order, order);
	observe(&s, order);
	if (!s.verdict->failed) {
		free(s.order.faults);
		munmap(s.verdict, sizeof(*s.verdict));
		return false;
	}
	name_checker(s.verdict->what, s.checker);
	s.at = s.verdict->record.at;
	s.events = s.verdict->record.events;
	events = s.events;
	printf("# seed %llu: %s\n", (unsigned long long)order->seed, s.verdict->what);
	work(&s);
	report(&s, order, events);
	copy_order(order, &s.order);
	free(s.order.faults);
	munmap(s.verdict, sizeof(*s.verdict));
	return true;
}
