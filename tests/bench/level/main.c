// SPDX-License-Identifier: GPL-2.0
/*
 * Makes a cluster of three nodes large in one dimension. See ../level.sh.
 *
 *   level values N     add N values to the group g1, in one session
 *   level sessions N   add N values to g1, each in a session of its own
 *   level locks N      take N locks in g1, and exit without releasing them
 *   level groups N     lead the groups g1 to gN, submit values to all of them, and print a row
 *
 * The values in g1 have a topic, so the program "app" does not count them.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <paxosnl.h>

#include "clock.h"
#include "grant.h"
#include "report.h"

#define SECOND		1000000000ULL
#define TTL		3600000	/* ms; no lock expires during a run */
#define HANDLE_LOCKS	500	/* locks in each handle */
#define RATE		4	/* values a second in each group */
#define ROUNDS		(2 * RATE)

static const char value[64] = "\001t";	/* with the topic "t" */

static void fail(const char *why)
{
	fprintf(stderr, "level: %s\n", why);
	exit(1);
}

static struct paxosnl_channel *open_channel(struct paxosnl *nl, unsigned int group)
{
	struct paxosnl_channel *channel;
	char name[16];

	snprintf(name, sizeof(name), "g%u", group);
	if (paxosnl_channel_open(nl, name, &channel))
		fail(paxosnl_error(nl));
	return channel;
}

static void commit(struct paxosnl_channel *channel, uint64_t client, uint64_t sequence)
{
	struct paxos_channel_value where = { .addr = (uintptr_t)value, .length = sizeof(value) };
	struct paxos_channel_run run;
	struct paxos_channel_enter enter = {
		.client = client,
		.sequence = sequence,
		.values = (uintptr_t)&where,
		.n_values = 1,
		.kind = PAXOS_KIND_TOPIC,
		.runs = (uintptr_t)&run,
		.max_runs = 1,
		.min_done = 1,
		.timeout = 10 * SECOND,
	};

	if (paxosnl_channel_enter(channel, &enter))
		fail(paxosnl_channel_error(channel));
	if (!enter.n_runs || !run.instance)
		fail("the outcome of a value is unknown");
}

static void add_values(unsigned int count)
{
	struct paxosnl_log *log;

	if (paxosnl_log_open(&log, "g1"))
		fail(paxosnl_log_error(log));
	while (count--)
		if (paxosnl_log_submit(log, "t", value, sizeof(value) - 2, NULL, NULL) ||
		    (count % 256 == 0 && paxosnl_log_flush(log)))
			fail(paxosnl_log_error(log));
}

static void add_sessions(unsigned int count)
{
	struct paxosnl_channel *channel;
	struct paxosnl *nl;

	if (paxosnl_open(&nl))
		fail("no netlink socket");
	channel = open_channel(nl, 1);
	for (; count; count--)
		commit(channel, count, 1);
}

static void add_locks(unsigned int count)
{
	struct paxosnl_log *log = NULL;
	struct paxosnl_lock *lock;
	char name[32];
	unsigned int i;

	for (i = 0; i < count; i++) {
		snprintf(name, sizeof(name), "held %u", i);
		if ((i % HANDLE_LOCKS == 0 && paxosnl_log_open(&log, "g1")) ||
		    paxosnl_lock_open(log, name, TTL, &lock) || paxosnl_lock_wait(lock, -1))
			fail(paxosnl_log_error(log));
	}
}

/*
 * Each group gets RATE values a second, however many groups there are. At a fixed total rate, the
 * heartbeats of more groups would be shared by the same number of values.
 */
static void measure_groups(unsigned int groups)
{
	struct report r = { .system = "level", .nodes = 3, .bytes = 64, .outstanding = 1 };
	struct paxosnl_channel **channels = calloc(groups, sizeof(*channels));
	struct paxosnl *nl = grants_take(groups);
	struct span span;
	uint64_t i;

	r.commits = (uint64_t)ROUNDS * groups;
	r.latency = calloc(r.commits, sizeof(*r.latency));
	if (!channels || !r.latency)
		fail("out of memory");
	for (i = 0; i < groups; i++) {
		channels[i] = open_channel(nl, i + 1);
		commit(channels[i], 1, 1);
	}
	span_begin(&span);
	for (i = 0; i < r.commits; i++) {
		const uint64_t due = span.start + (i + 1) * SECOND / RATE / groups;
		uint64_t now;

		if (i % (RATE * groups) == 0)
			grants_renew(groups);
		now = clock_now();
		if (now < due)
			usleep((due - now) / 1000);
		now = clock_now();
		commit(channels[i % groups], 1, 2 + i / groups);
		r.latency[r.n_latency++] = clock_now() - now;
	}
	r.instructions = span_end(&span, &r.elapsed);
	report_print(&r);
}

int main(int argc, char **argv)
{
	const int n = argc == 3 ? atoi(argv[2]) : 0;

	if (n <= 0)
		fail("usage: level values|sessions|locks|groups N");
	clock_check();
	if (!strcmp(argv[1], "values"))
		add_values(n);
	else if (!strcmp(argv[1], "sessions"))
		add_sessions(n);
	else if (!strcmp(argv[1], "locks"))
		add_locks(n);
	else if (!strcmp(argv[1], "groups"))
		measure_groups(n);
	else
		fail("unknown dimension: expected values, sessions, locks or groups");
	return 0;
}
