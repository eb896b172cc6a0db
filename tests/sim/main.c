// SPDX-License-Identifier: GPL-2.0
/*
 * sim FROM SEEDS: runs the seeds FROM, FROM + 1 and so on, and prints a line for each run that
 *	fails. SEEDS is the number of runs.
 * sim -t SEED: runs one seed and prints all its events.
 * sim -r SEED: the same, but does not print HELLO, INIT and LIVENESS messages.
 * sim -s SEED: looks for a smaller run that fails like this seed, and prints it.
 * sim -n FILE: runs a story, which is a script of a run. See story.c.
 * sim -b LOAD SEED: runs a bulk load, and prints and checks its figures. See bulk.c.
 * sim -B LOAD SEED: the same, and prints the events.
 * sim -l FROM SEEDS: runs scenes of latency, and prints a line for each. See latency/judge.c.
 * sim -L SEED: runs one such scene, and also prints its events and its slowest requests.
 * NAME=VALUE after the seed sets an option. Options that are not set are drawn from the seed.
 */
#include <errno.h>
#include <malloc.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "latency/latency.h"
#include "sim.h"

/* Only builds with sanitizers define this function. */
#pragma weak __sanitizer_set_death_callback
void __sanitizer_set_death_callback(void (*callback)(void));

static uint64_t running;

static int print_usage(FILE *file)
{
	fputs("usage: sim FROM SEEDS [NAME=VALUE]...\n"
	      "       sim { -t | -r | -s } SEED [NAME=VALUE]...\n"
	      "       sim -n STORY\n"
	      "       sim { -b | -B } LOAD SEED [NAME=VALUE]...\n"
	      "       sim { -l FROM SEEDS | -L SEED } [NAME=VALUE]...\n"
	      "       sim -h\n"
	      "LOAD := { leader | follower | fast | catch-up | idle | learner | return |\n"
	      "          hand-over | hand-over-two | planned | map | equal | bad-link |\n"
	      "          barred | chased | gaps | regions | resigns | flaps }\n", file);
	return 2;
}

static bool parse_seed(const char *text, uint64_t *seed)
{
	char *end;

	errno = 0;
	*seed = strtoull(text, &end, 0);
	if (*text < '0' || *text > '9' || *end || errno) {
		fprintf(stderr, "sim: invalid number \"%s\"\n", text);
		return false;
	}
	return true;
}

static int run_one(const struct sim_order *order, enum sim_trace trace)
{
	struct sim_plan plan;
	struct sim *sim;
	int failed;

	if (!plan_draw(&plan, order))
		return 2;
	printf("# seed %llu: ", (unsigned long long)order->seed);
	plan_print(&plan);
	/* If the run crashes the process, the trace up to the crash must not be lost. */
	setvbuf(stdout, NULL, _IOLBF, 0);
	sim = sim_run(order, trace, NULL);
	failed = sim->failed;
	printf("%s, hash %016llx, %llu events\n", failed ? sim->what : "all checkers passed",
	       (unsigned long long)sim->hash, (unsigned long long)sim->events);
	free(sim);
	return failed;
}

/* A run can crash the process. Report the crash like any other failure, with the run's seed. */
static void report_crash(void)
{
	char words[100];
	int len = snprintf(words, sizeof(words),
			   "not ok - seed %llu: process: this run crashes the simulator\n",
			   (unsigned long long)running);

	if (write(STDOUT_FILENO, words, (size_t)len) != len)
		_exit(1);
}

static void handle_signal(int sig)
{
	report_crash();
	signal(sig, SIG_DFL);
	raise(sig);
}

static void catch_crashes(void)
{
	signal(SIGILL, handle_signal);
	signal(SIGABRT, handle_signal);
	/* timeout(1) sends this signal if a run does not end. */
	signal(SIGTERM, handle_signal);
	if (__sanitizer_set_death_callback) {
		__sanitizer_set_death_callback(report_crash);
		return;
	}
	signal(SIGSEGV, handle_signal);
	signal(SIGBUS, handle_signal);
	signal(SIGFPE, handle_signal);
}

struct sum {
	uint64_t events;
	uint64_t sent;
	uint64_t chosen;
	uint64_t runs;
	uint64_t failed;
	uint64_t given_up;
	uint64_t forgot;
	uint64_t reported;
	uint64_t fast[PAXOS_FAST_COUNTER_COUNT];
};

/* The checker of linearizability may give up on at most one run in 1000. */
#define GIVE_UP	1000

/* Every hundredth seed runs twice, because equal seeds must give equal runs. */
static void run_again(struct sim *sim, const struct sim_order *order)
{
	struct sim *again = sim_run(order, SIM_TRACE_NONE, NULL);

	if (again->hash != sim->hash)
		sim_fail(sim, "again: two runs of the seed differ");
	free(again);
}

static void add_run(struct sum *sum, const struct sim_order *order)
{
	struct sim *sim = sim_run(order, SIM_TRACE_NONE, NULL);
	uint32_t i;

	sum->runs++;
	sum->events += sim->events;
	sum->sent += sim->sent;
	for (i = 0; i < sim->n_clients; i++)
		sum->chosen += sim->client[i].chosen;
	for (i = 0; i < PAXOS_FAST_COUNTER_COUNT; i++)
		sum->fast[i] += sim->fast[i];
	if (order->seed % 100 == 0)
		run_again(sim, order);
	sum->given_up += sim->given_up;
	sum->forgot += sim->forgot;
	sum->reported += sim->reported;
	if (sim->failed) {
		sum->failed++;
		printf("not ok - seed %llu: %s\n", (unsigned long long)order->seed, sim->what);
		fflush(stdout);
	}
	free(sim);
}

/* These figures show whether the runs have reached all parts of the fast rounds. */
static void print_fast(const struct sum *sum)
{
	static const char * const names[] = {
#define X(name, text, doc) (text),
		PAXOS_FAST_COUNTERS(X)
#undef X
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(names); i++)
		printf("%s %s %llu", i ? "," : "#", names[i], (unsigned long long)sum->fast[i]);
	putchar('\n');
}

/*
 * Do not return freed memory to the kernel, because the next run needs that memory again.
 * But get large blocks by mmap(). Then calloc() need not clear them, and the kernel clears
 * only the pages that a run uses.
 */
static void keep_memory(void)
{
	mallopt(M_MMAP_THRESHOLD, 1 << 20);
	mallopt(M_TRIM_THRESHOLD, 1 << 30);
}

static int run_many(struct sim_order *order, uint64_t seeds)
{
	const uint64_t from = order->seed;
	struct timespec start, end;
	struct sim_plan plan;
	struct sum sum = { 0 };
	double seconds;
	bool too_many;

	catch_crashes();
	keep_memory();
	clock_gettime(CLOCK_MONOTONIC, &start);
	for (; order->seed - from < seeds; order->seed++) {
		/* The user's options may contradict the values drawn from this seed. */
		if (!plan_draw(&plan, order))
			return 2;
		running = order->seed;
		add_run(&sum, order);
	}
	clock_gettime(CLOCK_MONOTONIC, &end);
	seconds = (double)(end.tv_sec - start.tv_sec) + (double)(end.tv_nsec - start.tv_nsec) / 1e9;
	printf("# %llu events, %.0f a second; %llu datagrams, %llu values chosen\n",
	       (unsigned long long)sum.events, (double)sum.events / seconds,
	       (unsigned long long)sum.sent, (unsigned long long)sum.chosen);
	if (order->value[KNOB_fast])
		print_fast(&sum);
	if (order->value[KNOB_forget])
		printf("# %llu runs have lost flushed writes; %llu have reported a divergence\n",
		       (unsigned long long)sum.forgot, (unsigned long long)sum.reported);
	printf("# gave up on the linearizability of %llu of %llu runs\n",
	       (unsigned long long)sum.given_up, (unsigned long long)sum.runs);
	too_many = sum.given_up > 1 + sum.runs / GIVE_UP;
	if (too_many)
		printf("not ok - linearizable: gave up on too many runs\n");
	printf("%llu passed, %llu failed\n", (unsigned long long)(sum.runs - sum.failed),
	       (unsigned long long)(sum.failed + too_many));
	return sum.failed || too_many;
}

static int shrink_one(struct sim_order *order)
{
	struct sim_plan plan;

	if (!plan_draw(&plan, order))
		return 2;
	if (shrink_order(order))
		return run_one(order, SIM_TRACE_ROUNDS);
	printf("seed %llu does not fail\n", (unsigned long long)order->seed);
	return 0;
}

static int run_story(const char *name, struct sim_order *order)
{
	struct sim_plan plan;
	struct sim *sim;
	int failed;

	if (!story_read(name, order) || !plan_draw(&plan, order)) {
		story_free(order);
		return 2;
	}
	sim = sim_run(order, SIM_TRACE_ROUNDS, false);
	failed = sim->failed;
	/* The story may have turned its trace off, so print the failure here. */
	if (failed)
		fprintf(stderr, "sim: %.3f ms: %s\n", (double)sim->now / 1000, sim->what);
	free(sim);
	story_free(order);
	return failed;
}

static int run_bulk(int argc, char **argv, struct sim_order *order)
{
	int i;

	if (argc < 4 || !bulk_order(order, argv[2]) || !parse_seed(argv[3], &order->seed))
		return print_usage(stderr);
	for (i = 4; i < argc; i++)
		if (!order_parse(order, argv[i]))
			return 2;
	return bulk_compare(order, argv[1][1] == 'B' ? SIM_TRACE_ROUNDS : SIM_TRACE_NONE);
}

static int run_latency(int argc, char **argv, struct sim_order *order)
{
	const bool traces = argv[1][1] == 'L';
	int i = traces ? 3 : 4;
	uint64_t seeds = 1;

	if (argc < i || !parse_seed(argv[2], &order->seed) ||
	    (!traces && !parse_seed(argv[3], &seeds)))
		return print_usage(stderr);
	for (; i < argc; i++)
		if (!order_parse(order, argv[i]))
			return 2;
	keep_memory();
	return judge_scenes(order, seeds, traces ? SIM_TRACE_ALL : SIM_TRACE_NONE);
}

static int run_mode(char mode, struct sim_order *order, uint64_t seeds)
{
	switch (mode) {
	case 't':
		return run_one(order, SIM_TRACE_ALL);
	case 'r':
		return run_one(order, SIM_TRACE_ROUNDS);
	case 's':
		return shrink_one(order);
	}
	return run_many(order, seeds);
}

int main(int argc, char **argv)
{
	struct sim_order order = { 0 };
	uint64_t seeds = 0;
	char mode = '\0';
	int i, rc;

	if (sodium_init() < 0)
		abort();
	if (argc == 2 && !strcmp(argv[1], "-h")) {
		print_usage(stdout);
		plan_help();
		return 0;
	}
	if (argc < 3)
		return print_usage(stderr);
	if (argc == 3 && !strcmp(argv[1], "-n")) {
		rc = run_story(argv[2], &order);
		free(order.faults);
		return rc;
	}
	if (!strcmp(argv[1], "-b") || !strcmp(argv[1], "-B")) {
		rc = run_bulk(argc, argv, &order);
		free(order.faults);
		return rc;
	}
	if (!strcmp(argv[1], "-l") || !strcmp(argv[1], "-L")) {
		rc = run_latency(argc, argv, &order);
		free(order.faults);
		return rc;
	}
	if (argv[1][0] == '-' && strlen(argv[1]) == 2 && strchr("trs", argv[1][1]))
		mode = argv[1][1];
	if (!parse_seed(argv[mode ? 2 : 1], &order.seed) || (!mode && !parse_seed(argv[2], &seeds)))
		return print_usage(stderr);
	for (i = 3; i < argc; i++)
		if (!order_parse(&order, argv[i]))
			return 2;
	rc = run_mode(mode, &order, seeds);
	free(order.faults);
	return rc;
}
