// SPDX-License-Identifier: GPL-2.0
/* The values of a bench. It appends them as an application does, and leaves room in the log. */
#include <errno.h>
#include <poll.h>
#include <sys/param.h>

#include "bench.h"
#include "driver/reader.h"
#include "helper/run.h"
#include "netlink/nl.h"

#define TRIM_LOOK	2	/* ms between two looks at a log that is about to be trimmed */
#define OVERHEAD	8192	/* most that the log needs beside the bytes of a value */

static int bench_other_cb(const struct paxosnl_entry *entry, void *data)
{
	char topic[PAXOSNL_NAME_MAX + 1];
	struct paxosnl_entry value;

	(void)data;
	return entry->kind == PAXOS_KIND_VALUE || entry->kind == PAXOS_KIND_LOCK ||
	       (entry->kind == PAXOS_KIND_TOPIC &&
		!entry_has_topic(entry, BENCH_TOPIC, &value, topic));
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
	struct bench_values *v = &b->values;
	const uint64_t limit = g->log_size / 8 * (!v->trims ? 4 : g->trim == v->trim ? 6 : 7);
	const uint64_t room = (limit - MIN(limit, g->log_used)) / (b->size + OVERHEAD);

	v->full_since = room ? 0 : v->full_since ? : nl_now();
	return room;
}

static bool bench_awaits_trim(const struct bench *b)
{
	const struct bench_values *v = &b->values;

	return v->trims && v->full_since && nl_now() - v->full_since < 1000ULL * b->timeout;
}

/* Returns 0 if the log has room or will not get any, or a negative errno. */
static int bench_await_room(struct bench *b, struct paxosnl_group *g)
{
	struct bench_values *v = &b->values;
	int rc = 0;

	v->trims = g->trim_policy > PAXOS_TRIM_MANUAL && !helper_is_missing(b->ctl, b->group);
	v->trim = g->trim;
	while (!rc && !bench_room(b, g) && bench_awaits_trim(b)) {
		poll(NULL, 0, TRIM_LOOK);
		rc = watch_group(b->ctl->nl, b->group, g);
	}
	return rc;
}

static void bench_refuse_log(const struct bench *b, const struct paxosnl_group *g)
{
	if (b->values.trims)
		fail("the log of \"%s\" has no room, and was not trimmed within %u ms: see \"paxosctl group health %s\"",
		     b->group, b->timeout, b->group);
	else if (g->trim_policy > PAXOS_TRIM_MANUAL)
		fail("the log of \"%s\" is half full, and no helper trims it: start the service, or \"paxosctl snapshot run %s\"",
		     b->group, b->group);
	else
		fail("the log of \"%s\" is half full: raise its log-size, or, if no program needs the old values, run \"paxosctl group set %s trim auto\" on each node",
		     b->group, b->group);
}

static int values_prepare(struct bench *b)
{
	struct paxosnl_group g;
	int rc = watch_group(b->ctl->nl, b->group, &g);

	writer_init(&b->values.writer, b->ctl->nl, b->group, b->timeout);
	if (!rc && !b->force)
		rc = bench_find_others(b);
	rc = rc ? : bench_await_room(b, &g);
	if (rc < 0)
		return fail_kernel(b->ctl->nl, "group \"%s\"", b->group);
	if (rc)
		fail("group \"%s\" holds other values, whose programs would slow down and share their log with the bench: use another group, or add \"force\"",
		     b->group);
	else if (b->values.full_since)
		bench_refuse_log(b, &g);
	else
		return EXIT_DONE;
	return EXIT_REFUSED;
}

static uint64_t values_room(struct bench *b)
{
	struct paxosnl_group g;
	uint64_t room;

	/* The log's size includes a value only after the kernel has taken it. */
	b->values.was_paused = b->values.writer.paused;
	if (b->values.was_paused)
		return 0;
	/*
	 * values_prepare() has found room for the first value. If the group is gone, the writer
	 * reports that, together with the fate of its values.
	 */
	if (!b->added || watch_group(b->ctl->nl, b->group, &g))
		return 1;
	room = bench_room(b, &g);
	if (!room && !bench_awaits_trim(b))
		b->stopped = "log";
	return room;
}

static void value_done_cb(const struct paxosnl_receipt *receipt, void *data)
{
	if (receipt->status)
		bench_fail(data, (int)receipt->status, receipt->why);
	else
		bench_succeed(data);
}

static void values_add(struct bench *b)
{
	static const char bytes[PAXOS_VALUE_MAX];

	if (writer_add(&b->values.writer, PAXOS_KIND_TOPIC, BENCH_TOPIC, bytes, b->size,
		       value_done_cb, b))
		bench_fail(b, EXIT_USAGE, "out of memory");
}

/* A value for which the module has no room stays in the writer, and that is no time for waking. */
static void values_step(struct bench *b)
{
	struct bench_values *v = &b->values;
	struct writer *w = &v->writer;
	const uint64_t now = nl_now();

	b->held += v->refused * (now - v->refused_at);
	writer_step(w);
	v->refused = w->count - MIN(w->count, w->taken - w->session.applied);
	v->refused_at = now;
}

static uint64_t values_wake(const struct bench *b, int *fd)
{
	const struct bench_values *v = &b->values;
	const uint64_t wake = writer_wake(&v->writer);

	*fd = writer_fd(&v->writer);
	if (!b->stopped && v->was_paused && !v->writer.paused)
		return 0;
	return v->full_since ? MIN(wake, nl_now() + 1000 * TRIM_LOOK) : wake;
}

const struct workload workload_values = {
	"appending", "values", values_prepare, values_room, values_add, values_step, values_wake,
};
