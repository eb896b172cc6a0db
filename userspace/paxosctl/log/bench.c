// SPDX-License-Identifier: GPL-2.0
/* paxosctl bench: append values as an application does, and measure them in real time. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "driver/reader.h"
#include "driver/writer.h"
#include "helper/run.h"
#include "log.h"
#include "util/progress.h"

#define TOPIC		"paxosctl-bench"
#define SIZE_DEFAULT	64
#define TIME_DEFAULT	5000	/* ms */
#define TIMEOUT_DEFAULT	10000	/* ms */
#define TRIM_LOOK	2	/* ms between two looks at a log that is about to be trimmed */
#define OVERHEAD	8192	/* most that the log needs beside the bytes of a value */

static const char usage[] =
	"Usage: paxosctl bench GROUP [ size BYTES ] [ in-flight N ] [ time MS ] [ count N ]\n"
	"                            [ timeout MS ] [ force ]\n"
	"       Append values with the topic \"" TOPIC "\", and print their rate and latency.\n"
	"       By default 64 bytes, one at a time, for 5 seconds. If nothing trims the log,\n"
	"       the run ends when it is half full.\n"
	"       \"force\" is needed if the group holds other values.\n";

/**
 * struct bench - a run of "bench"; times are in microseconds
 * @ctl: the context
 * @group: name of the group
 * @size: bytes of each value
 * @in_flight: most values that wait for their results
 * @count: most values of the run
 * @trims: the log has a trim policy, and no helper is known to be missing
 * @trim: the trim point before the run
 * @full_since: since when the log has had no room for the next value, 0 = it has room
 * @writer: submits the values
 * @added: number of values that the writer has got
 * @added_at: when the writer got each value in flight
 * @latencies: the times from there to the result, for all applied values
 * @began: time of the first value
 * @ended: time of the last result
 * @deadline: time after which no value is added
 * @stopped: why no further value is added, NULL = the run goes on
 * @status: result of the first value that is not applied
 * @why: the reason for it
 */
struct bench {
	struct ctl *ctl;
	const char *group;
	uint64_t size;
	uint32_t in_flight;
	uint64_t count;
	bool trims;
	uint64_t trim;
	uint64_t full_since;
	struct writer writer;
	uint64_t added;
	uint64_t added_at[PAXOSNL_IN_FLIGHT];
	struct latencies latencies;
	uint64_t began;
	uint64_t ended;
	uint64_t deadline;
	const char *stopped;
	enum paxosnl_status status;
	char why[400];
};

static int bench_other_cb(const struct paxosnl_entry *entry, void *data)
{
	char topic[PAXOSNL_NAME_MAX + 1];
	struct paxosnl_entry value;

	(void)data;
	return entry->kind == PAXOS_KIND_VALUE || entry->kind == PAXOS_KIND_LOCK ||
	       (entry->kind == PAXOS_KIND_TOPIC && !entry_has_topic(entry, TOPIC, &value, topic));
}

static int bench_find_claims(struct store *st, struct snapshot *s)
{
	struct paxosnl_sessions *t;
	const int rc = paxosnl_sessions_open(&t, 1) ? : snapshot_read_sessions(s, t);
	const bool found = !rc && (sessions_claims(t)->holders || sessions_registry(t)->instance);

	paxosnl_sessions_close(t);
	return rc ? store_unreadable(st, s, rc) : found;
}

/*
 * Returns 1 if the log or the snapshot has something of another program, 0 if not, or a negative
 * errno. Read the log first, because a trim moves values from there into the snapshot.
 */
static int bench_find_others(struct bench *b)
{
	struct snapshot s;
	struct store st;
	int rc = watch_entries(b->ctl->nl, b->group, 1, 0, bench_other_cb, NULL) ? :
		 store_init(&st, b->ctl->nl, b->group);

	if (rc || !st.group.trim)
		return rc;
	rc = store_find_newest(&st, &s);
	rc = rc == -ENODATA ? 0 : rc ? : s.has_state || s.durable ? 1 : bench_find_claims(&st, &s);
	snapshot_close(&s);
	return rc;
}

/*
 * Get the number of values that surely fit into the part of the log that the bench may use. The
 * helper trims above five eighths. Until it has done so, stay below the level that is a fault.
 */
static uint64_t bench_room(struct bench *b, const struct paxosnl_group *g)
{
	const uint64_t limit = g->log_size / 8 * (!b->trims ? 4 : g->trim == b->trim ? 6 : 7);
	const uint64_t room = (limit - MIN(limit, g->log_used)) / (b->size + OVERHEAD);

	b->full_since = room ? 0 : b->full_since ? : now_us();
	return room;
}

static bool bench_awaits_trim(const struct bench *b)
{
	return b->trims && b->full_since && now_us() - b->full_since < 1000ULL * b->writer.timeout;
}

/* Returns 0 if the log has room or will not get any, or a negative errno. */
static int bench_await_room(struct bench *b, struct paxosnl_group *g)
{
	int rc = 0;

	b->trims = g->trim_policy > PAXOS_TRIM_MANUAL && !helper_is_missing(b->ctl, b->group);
	b->trim = g->trim;
	while (!rc && !bench_room(b, g) && bench_awaits_trim(b)) {
		poll(NULL, 0, TRIM_LOOK);
		rc = watch_group(b->ctl->nl, b->group, g);
	}
	return rc;
}

static void bench_refuse_log(const struct bench *b, const struct paxosnl_group *g)
{
	if (b->trims)
		fail("the log of \"%s\" has no room, and was not trimmed within %u ms: see \"paxosctl group health %s\"",
		     b->group, b->writer.timeout, b->group);
	else if (g->trim_policy > PAXOS_TRIM_MANUAL)
		fail("the log of \"%s\" is half full, and no helper trims it: start the service, or \"paxosctl snapshot run %s\"",
		     b->group, b->group);
	else
		fail("the log of \"%s\" is half full: raise its log-size, or, if no program needs the old values, run \"paxosctl group set %s trim auto\" on each node",
		     b->group, b->group);
}

/* The barrier shows that the group works, and that this node has the other programs' values. */
static int bench_check(struct bench *b, uint32_t timeout, bool force)
{
	struct paxosnl *nl = b->ctl->nl;
	struct paxosnl_group g;
	uint64_t instance;
	int rc = watch_sync(nl, b->group, timeout, &instance) ? : watch_group(nl, b->group, &g);

	if (!rc && !force)
		rc = bench_find_others(b);
	rc = rc ? : bench_await_room(b, &g);
	if (rc == -ETIME)
		fail("no answer from \"%s\" within %u ms: " NO_LEADER, b->group, timeout, b->group);
	else if (rc < 0)
		return fail_kernel(nl, "group \"%s\"", b->group);
	else if (rc)
		fail("group \"%s\" holds other values, whose programs would slow down and share their log with the bench: use another group, or add \"force\"",
		     b->group);
	else if (b->full_since)
		bench_refuse_log(b, &g);
	else
		return EXIT_DONE;
	return EXIT_REFUSED;
}

static void bench_done_cb(const struct paxosnl_receipt *receipt, void *data)
{
	struct bench *b = data;

	if (b->status)
		return;
	b->status = receipt->status;
	if (b->status) {
		snprintf(b->why, sizeof(b->why), "%s", receipt->why);
		return;
	}
	b->ended = now_us();
	latencies_add(&b->latencies,
		      b->ended - b->added_at[b->latencies.count % PAXOSNL_IN_FLIGHT]);
}

/*
 * Give the writer further values, or end the run. The log's size includes a value only after the
 * kernel has taken it, so add none while the writer pauses. Returns an exit code.
 */
static int bench_add(struct bench *b)
{
	static const char bytes[PAXOS_VALUE_MAX];
	struct paxosnl_group g;
	uint64_t n, now;

	if (b->stopped || b->writer.paused || b->writer.count == b->in_flight)
		return EXIT_DONE;
	/* If the group is gone, the writer reports that, together with the fate of its values. */
	n = watch_group(b->ctl->nl, b->group, &g) ? 1 : bench_room(b, &g);
	now = now_us();
	if (b->added == b->count)
		b->stopped = "count";
	else if (b->added && stop_asked())
		b->stopped = "signal";
	else if (b->added && n && now >= b->deadline)
		b->stopped = "time";
	else if (!n && !bench_awaits_trim(b))
		b->stopped = "log";
	n = b->stopped ? 0 : MIN(MIN(n, b->count - b->added), b->in_flight - b->writer.count);
	while (n--) {
		b->added_at[b->added++ % PAXOSNL_IN_FLIGHT] = now;
		if (writer_add(&b->writer, PAXOS_KIND_TOPIC, TOPIC, bytes, b->size, bench_done_cb,
			       b))
			return fail("out of memory");
	}
	return EXIT_DONE;
}

static uint64_t bench_rate(const struct bench *b)
{
	return (uint64_t)(1e6 * (double)b->latencies.count / (double)MAX(b->ended - b->began, 1) +
			  0.5);
}

static void bench_wait(struct bench *b)
{
	struct pollfd fd = { writer_fd(&b->writer), POLLIN };
	const uint64_t now = now_us(), wake = writer_wake(&b->writer);
	const bool adds = !b->stopped && !b->writer.paused && b->writer.count < b->in_flight;

	progress_show("appending", b->latencies.count, 0, "values");
	if (wake > now && adds && b->full_since)
		poll(&fd, 1, TRIM_LOOK);
	else if (wake > now && b->writer.count && !adds)
		poll(&fd, 1, (int)MIN((wake - now) / 1000 + 1, PROGRESS_PAUSE));
}

static void bench_print(const struct bench *b)
{
	struct print *p = &b->ctl->print;

	print_list_begin(p);
	print_begin(p);
	print_string(p, "group", NULL, b->group);
	print_number(p, "size", "size", b->size);
	print_number(p, "in-flight", "in-flight", b->in_flight);
	print_break(p);
	print_number(p, "values", "values", b->latencies.count);
	print_number(p, "time", "in", (b->ended - b->began + 500) / 1000);
	print_text(p, "ms");
	print_number(p, "rate", ", rate", bench_rate(b));
	print_text(p, "a second");
	if (p->json)
		print_string(p, "stopped", NULL, b->stopped);
	else if (!strcmp(b->stopped, "log"))
		print_text(p, b->trims ? "(stopped because the log was not trimmed)" :
					 "(stopped because the log is half full)");
	print_break(p);
	print_text(p, "latency in microseconds:");
	print_number(p, "median-us", "median", latencies_percentile(&b->latencies, 50));
	print_number(p, "p99-us", ", p99", latencies_percentile(&b->latencies, 99));
	print_number(p, "max-us", ", maximum", b->latencies.max);
	print_end(p);
	print_list_end(p);
}

/* @time: length of the run in ms, 0 = no limit. */
static int bench_measure(struct bench *b, uint32_t time)
{
	int rc;

	stop_on_signals();
	b->began = now_us();
	b->ended = b->began;
	b->deadline = time ? b->began + 1000ULL * time : UINT64_MAX;
	do {
		rc = bench_add(b);
		writer_step(&b->writer);
		bench_wait(b);
	} while (!rc && !b->status && (!b->stopped || b->writer.count));
	if (b->status)
		fail("the bench of \"%s\" has failed after %" PRIu64 " values: %s", b->group,
		     b->latencies.count, b->why);
	else if (!rc)
		bench_print(b);
	return rc ? : (int)b->status;
}

static int bench_run(struct bench *b, int argc, char **argv)
{
	uint32_t time = 0, timeout = TIMEOUT_DEFAULT;
	bool force = false;
	struct arg args[] = {
		{ "count", ARG_U64, &b->count, false, 1, UINT64_MAX },
		{ "size", ARG_BYTES, &b->size, false, 0, PAXOS_VALUE_MAX - sizeof(TOPIC) },
		{ "in-flight", ARG_U32, &b->in_flight, false, 1, PAXOSNL_IN_FLIGHT },
		{ "time", ARG_MS, &time, false, 1, UINT32_MAX },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
		{ "force", ARG_FLAG, &force },
	};
	int rc = ctl_begin(b->ctl, argc, argv, &b->group, args, ARRAY_SIZE(args));

	if (rc)
		return rc;
	watch_keep(b->ctl->nl, b->group);
	writer_init(&b->writer, b->ctl->nl, b->group, timeout);
	rc = bench_check(b, timeout, force) ? :
	     bench_measure(b, time || args[0].seen ? time : TIME_DEFAULT);
	writer_clear(&b->writer);
	return rc;
}

int do_bench(struct ctl *ctl, int argc, char **argv)
{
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
	b->in_flight = 1;
	b->count = UINT64_MAX;
	rc = bench_run(b, argc, argv);
	free(b);
	return rc;
}
