// SPDX-License-Identifier: GPL-2.0
/*
 * The target "paxos-volatile" (see target.h): submits values to the module through a channel of
 * libpaxosnl. A channel is a file descriptor that accepts many values in one system call. The node
 * in this network namespace leads.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <paxosnl.h>

#include "clock.h"
#include "grant.h"
#include "target.h"

#define CLIENT		1
#define DONE_MAX	65536	/* most values in flight */
#define WAIT_NS		2000000000ULL
#define RENEW_NS	1000000000ULL

static struct paxosnl *nl;
static struct paxosnl_channel *channel;
static struct paxos_channel_enter next;
static const char *group;
static uint64_t ballot;
static uint64_t renewed;
static uint64_t finished[DONE_MAX];	/* completed values that paxos_reap() still has to return */
static uint64_t n_finished;
static uint64_t n_reaped;

static void paxos_open(const char *where)
{
	group = where;
	if (paxosnl_open(&nl))
		die("no netlink socket");
	ballot = grant_take(nl, group);
	renewed = clock_now();
	if (paxosnl_channel_open(nl, group, &channel)) {
		fprintf(stderr, "load: %s\n", paxosnl_error(nl));
		die("no channel");
	}
}

static void finish(const struct paxos_channel_run *run)
{
	uint32_t i;

	if (!run->instance)
		die("the outcome of a value is unknown");
	if (n_finished + run->count - n_reaped > DONE_MAX)
		die("more values completed than can be in flight");
	for (i = 0; i < run->count; i++)
		finished[n_finished++ % DONE_MAX] = run->sequence + i - 1;
}

/* Submit the values of the last paxos_submit() and wait for completions, in one system call. */
static void enter(unsigned int min_done)
{
	static struct paxos_channel_run runs[TARGET_MANY];
	unsigned int i;

	if (clock_now() - renewed >= RENEW_NS) {
		grant_renew(nl, group, ballot);
		renewed = clock_now();
	}
	next.runs = (uintptr_t)runs;
	next.max_runs = TARGET_MANY;
	next.min_done = min_done;
	next.timeout = WAIT_NS;
	if (paxosnl_channel_enter(channel, &next) || next.taken < next.n_values) {
		fprintf(stderr, "load: %s\n", paxosnl_channel_error(channel));
		die("channel");
	}
	next.n_values = 0;
	for (i = 0; i < next.n_runs; i++)
		finish(&runs[i]);
}

static unsigned int paxos_submit(uint64_t first, unsigned int count, unsigned int bytes)
{
	static uint8_t value[TARGET_MANY][TARGET_BYTES];
	static struct paxos_channel_value where[TARGET_MANY];
	unsigned int i;

	if (next.n_values)
		enter(0);
	for (i = 0; i < count; i++) {
		memcpy(value[i], value_bytes(first + i), bytes);
		where[i].addr = (uintptr_t)value[i];
		where[i].length = bytes;
	}
	next.client = CLIENT;
	/* Sequence numbers start at 1. */
	next.sequence = first + 1;
	next.values = (uintptr_t)where;
	next.n_values = count;
	next.kind = PAXOS_KIND_VALUE;
	return count;
}

static unsigned int paxos_reap(uint64_t done[TARGET_MANY])
{
	unsigned int n = 0;

	if (next.n_values || n_reaped == n_finished)
		enter(n_reaped == n_finished);
	if (n_reaped == n_finished)
		die("no value completes");
	while (n_reaped < n_finished && n < TARGET_MANY)
		done[n++] = finished[n_reaped++ % DONE_MAX];
	return n;
}

const struct target target_paxos = {
	.system = "paxos-volatile",
	.bytes_max = TARGET_BYTES,
	.open = paxos_open,
	.submit = paxos_submit,
	.reap = paxos_reap,
};
