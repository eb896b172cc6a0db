// SPDX-License-Identifier: GPL-2.0
/* paxosctl bench: measure a group in real time, and say where the time goes. */
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "bench.h"
#include "log/log.h"

#define SIZE_DEFAULT	64
#define TIME_DEFAULT	5000	/* ms */
#define TIMEOUT_DEFAULT	10000	/* ms */
#define RATE_MAX	10000000

static const char usage[] =
	"Usage: paxosctl bench GROUP [ read | size BYTES ] [ rate N ] [ in-flight N ]\n"
	"                            [ time MS ] [ count N ] [ timeout MS ] [ force ]\n"
	"       Append values with the topic \"" BENCH_TOPIC "\". Print their rate and latency,\n"
	"       and where the time goes. By default 64 bytes, one at a time, for 5 seconds.\n"
	"       If nothing trims the log, the run ends when it is half full.\n"
	"       \"rate\" offers N requests a second at random times, as many clients would.\n"
	"       \"read\" measures linearizable reads, and writes nothing.\n"
	"       \"force\" is needed to append to a group that holds other values.\n";

/* The barrier shows that the group works, and that this node has the other programs' values. */
static int bench_sync(struct bench *b)
{
	uint64_t instance;
	const int rc = watch_sync(b->ctl->nl, b->group, b->timeout, &instance);

	if (rc != -ETIME)
		return rc ? fail_kernel(b->ctl->nl, "group \"%s\"", b->group) : EXIT_DONE;
	fail("no answer from \"%s\" within %u ms: " NO_LEADER, b->group, b->timeout, b->group);
	return EXIT_REFUSED;
}

static void bench_report(struct bench *b)
{
	const struct latencies *l = &b->latencies;
	struct figures f = {
		.reads = b->load == &workload_reads,
		.paced = b->schedule.rate,
		.size = b->load == &workload_reads ? 0 : b->size,
		.requests = l->count,
		.time = b->ended - b->began,
		.fastest = l->min,
		.mean = l->sum / l->count,
		.median = latencies_quantile(l, 500),
		.p99 = latencies_quantile(l, 990),
		.p999 = latencies_quantile(l, 999),
		.slowest = l->max,
		.queued = (b->queued + b->held) / l->count,
		.held = b->held / l->count,
		.late = b->late / l->count,
	};

	observer_report(&b->observer, &f);
	bench_print(b, &f);
}

static int bench_measure(struct bench *b, uint32_t time)
{
	b->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
	if (b->timer < 0)
		return fail("cannot make a timer: %s", strerror(errno));
	randombytes_buf(b->schedule.seed, sizeof(b->schedule.seed));
	stop_on_signals();
	observer_begin(&b->observer, b->ctl->nl, b->group);
	bench_run(b, time);
	if (b->status)
		fail("the bench of \"%s\" has failed after %" PRIu64 " %s: %s", b->group,
		     b->latencies.count, b->load->unit, b->why);
	else
		bench_report(b);
	observer_close(&b->observer);
	close(b->timer);
	return b->status;
}

/* *@time gets the length of the run in ms, 0 = no limit. Returns an exit code. */
static int bench_parse(struct bench *b, int argc, char **argv, uint32_t *time)
{
	bool reads = false;
	struct arg args[] = {
		{ "count", ARG_U64, &b->count, false, 1, UINT64_MAX },
		{ "size", ARG_BYTES, &b->size, false, 0, PAXOS_VALUE_MAX - sizeof(BENCH_TOPIC) },
		{ "in-flight", ARG_U32, &b->in_flight, false, 1, PAXOSNL_IN_FLIGHT },
		{ "time", ARG_MS, time, false, 1, UINT32_MAX },
		{ "timeout", ARG_MS, &b->timeout, false, 1, UINT32_MAX },
		{ "force", ARG_FLAG, &b->force },
		{ "rate", ARG_U32, &b->schedule.rate, false, 1, RATE_MAX },
		{ "read", ARG_FLAG, &reads },
	};
	const size_t count = ARRAY_SIZE(args);
	const int rc = args_group(&argc, &argv, &b->group) ? : args_parse(argc, argv, args, count);

	if (rc)
		return rc;
	if (reads && args_find(args, count, "size")->seen)
		return fail("a read has no size: leave out \"size\" or \"read\"");
	b->load = reads ? &workload_reads : &workload_values;
	if (!b->in_flight)
		b->in_flight = b->schedule.rate ? PAXOSNL_IN_FLIGHT : 1;
	if (!*time && !args_find(args, count, "count")->seen)
		*time = TIME_DEFAULT;
	return EXIT_DONE;
}

int do_bench(struct ctl *ctl, int argc, char **argv)
{
	uint32_t time = 0;
	struct bench *b;
	int rc;

	if (argc && !strcmp(*argv, "help")) {
		fputs(usage, stdout);
		return EXIT_DONE;
	}
	b = calloc(1, sizeof(*b));
	if (!b)
		return fail("out of memory");
	b->ctl = ctl;
	b->size = SIZE_DEFAULT;
	b->count = UINT64_MAX;
	b->timeout = TIMEOUT_DEFAULT;
	rc = bench_parse(b, argc, argv, &time) ? : ctl_open(ctl);
	if (!rc) {
		watch_keep(ctl->nl, b->group);
		rc = bench_sync(b) ? : b->load->prepare(b) ? : bench_measure(b, time);
	}
	writer_clear(&b->values.writer);
	free(b);
	return rc;
}
