// SPDX-License-Identifier: GPL-2.0
/* The linearizable reads of a bench. As in a server, reads that begin together share a barrier. */
#include <errno.h>
#include <sodium.h>
#include <sys/param.h>

#include "bench.h"
#include "log/log.h"
#include "netlink/nl.h"

#define BARRIER_PAUSE	1000	/* until the next attempt if too many barriers wait */

static bool has_channel(const struct bench *b)
{
	return watch_fd(b->ctl->nl) >= 0;
}

static int reads_prepare(struct bench *b)
{
	randombytes_buf(&b->reads.cookie, sizeof(b->reads.cookie));
	return EXIT_DONE;
}

static uint64_t reads_room(struct bench *b)
{
	return b->in_flight;
}

static void reads_add(struct bench *b)
{
	b->reads.read[b->added % PAXOSNL_IN_FLIGHT].deadline = nl_now() + 1000ULL * b->timeout;
}

static int begin_barrier(struct bench *b, uint64_t *number)
{
	const struct bench_reads *r = &b->reads;

	if (has_channel(b))
		return watch_barrier(b->ctl->nl, number);
	/* More events could overflow the socket. */
	if (r->begun - r->reached == PAXOS_CHANNEL_BARRIERS_MAX)
		return -EAGAIN;
	*number = r->begun + 1;
	return paxosnl_barrier_begin(b->ctl->nl, b->group, r->cookie + *number);
}

static int cover_new_reads(struct bench *b)
{
	struct bench_reads *r = &b->reads;
	uint64_t number = 0;
	int rc;

	if (r->covered == b->added)
		return 0;
	rc = begin_barrier(b, &number);
	if (rc)
		return rc == -EAGAIN ? 0 : rc;
	r->begun = number;
	for (; r->covered < b->added; r->covered++)
		r->read[r->covered % PAXOSNL_IN_FLIGHT].barrier = number;
	return 0;
}

static int barrier_cb(const struct paxosnl_event *event, void *data)
{
	struct bench_reads *r = data;

	if (event->type == PAXOS_CMD_BARRIER_NTF && event->barrier.cookie - r->cookie <= r->begun)
		r->reached = event->barrier.cookie - r->cookie;
	return 0;
}

static int find_reached(struct bench *b)
{
	struct paxos_channel_status status;
	int rc;

	if (!has_channel(b))
		return paxosnl_event_read(b->ctl->nl, 0, barrier_cb, &b->reads);
	rc = watch_status(b->ctl->nl, PAXOS_CHANNEL_CLEAR, &status);
	if (!rc)
		b->reads.reached = status.barrier;
	return rc;
}

static uint64_t oldest_deadline(const struct bench *b)
{
	const uint64_t oldest = b->latencies.count;

	return oldest < b->added ? b->reads.read[oldest % PAXOSNL_IN_FLIGHT].deadline : UINT64_MAX;
}

static void reads_step(struct bench *b)
{
	const int rc = cover_new_reads(b) ? : find_reached(b);
	const struct bench_reads *r = &b->reads;
	char why[sizeof(b->why)];
	uint64_t i;

	for (i = b->latencies.count; i < r->covered; i++) {
		if (r->read[i % PAXOSNL_IN_FLIGHT].barrier > r->reached)
			break;
		bench_succeed(b);
	}
	if (rc && rc != -EINTR) {
		bench_fail(b, EXIT_REFUSED, paxosnl_error(b->ctl->nl));
	} else if (nl_now() >= oldest_deadline(b)) {
		snprintf(why, sizeof(why), "no answer within %u ms: " NO_LEADER, b->timeout,
			 b->group);
		bench_fail(b, EXIT_REFUSED, why);
	}
}

static uint64_t reads_wake(const struct bench *b, int *fd)
{
	*fd = has_channel(b) ? watch_fd(b->ctl->nl) : paxosnl_fd(b->ctl->nl);
	return b->reads.covered < b->added ? nl_now() + BARRIER_PAUSE : oldest_deadline(b);
}

const struct workload workload_reads = {
	"reading", "reads", reads_prepare, reads_room, reads_add, reads_step, reads_wake,
};
