// SPDX-License-Identifier: GPL-2.0
/*
 * load SYSTEM NODES BYTES OUTSTANDING COUNT WHERE [LEARNER]: keeps OUTSTANDING values in flight and
 * reports the cost of COUNT values. Before the measurement, the program warms up the caches with
 * 2 * OUTSTANDING + min(COUNT, 200) values.
 *
 * WHERE tells the program how to reach the leader. Depending on SYSTEM, WHERE is an IPv4 address
 * for "etcd", the path of a socket for "twin" and "raft", the name of a group for "paxos-volatile",
 * and the number of nodes for "tcp".
 *
 * With $PAUSE_US, the program submits bursts of OUTSTANDING values with pauses between them, and
 * warms up with $WARM values. With $RATE, it is an open-loop client after the warm-up (see
 * clock_schedule()), and the latency of a value counts from the time when it was due.
 *
 * With $TRIM, the warm-up has so many values, and each node then trims them.
 *
 * LEARNER is the id of a node that the voters do not have as a member yet. The program adds this
 * node after the warm-up, and starts the measurement when the node begins to receive instances.
 */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "clock.h"
#include "learner.h"
#include "node.h"
#include "report.h"
#include "target.h"

#define NODES_MAX	15
#define TRIM_KEEP	100	/* a node may still lack the last values */
#define ADMIT_MAX	100000	/* fail if the learner has nothing after this many values */

/**
 * struct load - a run
 * @target: the system that gets the values
 * @trimmed: the group that is trimmed after the warm-up, NULL = none
 * @report: the sizes and the results
 * @warm: number of values before the measurement
 * @total: number of values that must complete before the measurement ends
 * @count: number of values to measure
 * @sent: number of values submitted
 * @done: number of values completed
 * @begun: time at which each value was submitted, indexed by value number; 0 = not in flight
 */
struct load {
	const struct target *target;
	const char *trimmed;
	struct report report;
	uint64_t warm;
	uint64_t total;
	uint64_t count;
	uint64_t sent;
	uint64_t done;
	uint64_t *begun;
};

static const struct target *targets[] = {
	&target_etcd,
	&target_paxos,
	&target_raft,
	&target_tcp,
	&target_twin,
};

static uint8_t bytes[TARGET_BYTES];

void die(const char *what)
{
	fprintf(stderr, "load: %s: %s\n", what, strerror(errno));
	exit(1);
}

/**
 * value_bytes - get the content of the value with this number; no two values are equal
 */
const uint8_t *value_bytes(uint64_t number)
{
	memcpy(bytes, &number, sizeof(number));
	return bytes;
}

static unsigned int parse(const char *text, unsigned int least, unsigned int most)
{
	char *end;
	unsigned long n = strtoul(text, &end, 10);

	if (end == text || *end || n < least || n > most) {
		fprintf(stderr, "load: '%s' is not a number from %u to %u\n", text, least, most);
		exit(1);
	}
	return (unsigned int)n;
}

static const struct target *find(const char *name)
{
	size_t i;

	for (i = 0; i < sizeof(targets) / sizeof(*targets); i++)
		if (!strcmp(targets[i]->system, name))
			return targets[i];
	fprintf(stderr, "load: unknown SYSTEM \"%s\"\n", name);
	exit(1);
}

static void submit(struct load *load)
{
	const struct report *r = &load->report;

	if (clock_pauses() && load->sent > load->done)
		return;
	clock_pause();
	for (;;) {
		uint64_t open = load->sent - load->done;
		unsigned int n = r->outstanding - (unsigned int)open, taken, i;
		uint64_t now;

		if (!n)
			return;
		if (n > TARGET_MANY)
			n = TARGET_MANY;
		now = clock_now();
		for (i = 0; i < n; i++)
			load->begun[load->sent + i] = now;
		taken = load->target->submit(load->sent, n, r->bytes);
		if (!taken) {
			if (!open)
				die("the system accepts no value");
			return;
		}
		load->sent += taken;
	}
}

static void complete(struct load *load, const uint64_t *done, unsigned int n, bool counts)
{
	struct report *r = &load->report;
	const uint64_t now = clock_now();
	unsigned int i;

	for (i = 0; i < n; i++) {
		if (done[i] >= load->sent || !load->begun[done[i]])
			die("a value completed that is not in flight");
		if (counts)
			r->latency[r->n_latency++] = now - load->begun[done[i]];
		load->begun[done[i]] = 0;
	}
	load->done += n;
}

static void reap(struct load *load, bool counts)
{
	uint64_t done[TARGET_MANY];

	complete(load, done, load->target->reap(done), counts);
}

/* One turn of the open loop. If the system takes no value, try again after a millisecond. */
static void offer(struct load *load)
{
	uint64_t done[TARGET_MANY], until = clock_now() + 1000000;

	while (load->sent < load->total && load->begun[load->sent] <= clock_now() &&
	       load->target->submit(load->sent, 1, load->report.bytes))
		load->sent++;
	if (load->sent < load->total && load->begun[load->sent] > clock_now())
		until = load->begun[load->sent];
	complete(load, done, load->target->reap_until(done, until), true);
}

static void warm(struct load *load)
{
	while (load->done < load->warm) {
		submit(load);
		reap(load, false);
	}
}

/* Add the learner. Keep submitting values, because the learner is meant to catch up under load. */
static void admit(struct load *load)
{
	const uint64_t most = load->done + ADMIT_MAX;

	learner_admit();
	while (!learner_learns()) {
		if (load->done >= most) {
			fputs("load: the learner receives no instances\n", stderr);
			exit(1);
		}
		submit(load);
		reap(load, false);
	}
	learner_begin(&load->report.lag);
}

/* Open all handles first, so that the measurement follows the trims at once. */
static void trim(const struct load *load)
{
	const unsigned int nodes = load->report.nodes;
	struct paxosnl *nl[NODES_MAX];
	unsigned int i;

	for (i = 0; i < nodes; i++)
		nl[i] = node_open(i + 1);
	for (i = 0; i < nodes; i++) {
		const uint64_t prefix = node_prefix(nl[i], load->trimmed);

		errno = -paxosnl_group_trim(nl[i], load->trimmed, prefix - TRIM_KEEP, true);
		if (errno)
			die("trim");
	}
}

static void run(struct load *load)
{
	struct report *r = &load->report;
	struct span span;
	uint64_t before;
	bool open;

	warm(load);
	if (load->trimmed)
		trim(load);
	if (r->learner)
		admit(load);
	before = load->done;
	load->total = before + load->count;
	open = load->target->reap_until &&
	       clock_schedule(load->begun + load->sent, load->total - load->sent);
	span_begin(&span);
	while (open && load->done < load->total)
		offer(load);
	while (load->done < load->total) {
		submit(load);
		reap(load, true);
	}
	r->instructions = span_end(&span, &r->elapsed);
	r->commits = load->done - before;
	if (r->learner)
		learner_end(&r->lag);
	while (load->done < load->sent)
		reap(load, false);
}

static void *array(uint64_t n, size_t size)
{
	void *memory = calloc(n, size);

	if (!memory)
		die("calloc");
	return memory;
}

static void prepare(struct load *load)
{
	struct report *r = &load->report;
	const uint64_t more = r->outstanding + TARGET_MANY;

	load->warm = (uint64_t)2 * r->outstanding + (load->count < 200 ? load->count : 200);
	if (clock_pauses())
		load->warm = parse(getenv("WARM") ? : "0", 0, 1000);
	if (load->trimmed)
		load->warm = parse(getenv("TRIM") ? : "", 2 * TRIM_KEEP, 1000000);
	load->begun = array(load->warm + (r->learner ? ADMIT_MAX + more : 0) + load->count + more,
			    sizeof(*load->begun));
	r->latency = array(load->count + r->outstanding + more, sizeof(*r->latency));
}

int main(int argc, char **argv)
{
	struct load load = { };
	struct report *r = &load.report;
	unsigned int learner = 0;

	if (argc < 7 || argc > 8) {
		fprintf(stderr,
			"usage: load SYSTEM NODES BYTES OUTSTANDING COUNT WHERE [LEARNER]\n");
		return 1;
	}
	load.target = find(argv[1]);
	r->system = load.target->system;
	r->nodes = parse(argv[2], 1, NODES_MAX);
	r->bytes = parse(argv[3], sizeof(uint64_t), load.target->bytes_max);
	r->outstanding = parse(argv[4], 1, 65536);
	load.count = parse(argv[5], 1, 100000000);
	r->learner = argc == 8;
	if (r->learner)
		learner = parse(argv[7], r->nodes + 1, NODES_MAX);
	if (r->learner && load.target != &target_paxos) {
		fprintf(stderr, "load: LEARNER needs the system paxos-volatile\n");
		return 1;
	}
	if (getenv("RATE") && (!load.target->reap_until || r->outstanding != 1)) {
		fprintf(stderr, "load: RATE needs the system etcd, and OUTSTANDING 1\n");
		return 1;
	}
	load.trimmed = getenv("TRIM") ? argv[6] : NULL;
	clock_check();
	/* Map all pages now, because page faults would add instructions to the result. */
	if (mlockall(MCL_CURRENT | MCL_FUTURE))
		die("mlockall");
	prepare(&load);
	if (r->learner)
		learner_open(argv[6], r->nodes, learner);
	load.target->open(argv[6]);
	run(&load);
	report_print(r);
	return 0;
}
