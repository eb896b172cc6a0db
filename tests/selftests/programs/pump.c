// SPDX-License-Identifier: GPL-2.0
/*
 * pump GROUP COUNT BYTES OPEN: submit COUNT values of BYTES bytes through a channel, as fast as the
 * node takes them, but with at most OPEN values undecided. When all are decided, print the highest
 * number of undecided values, how often the node has refused to take more, and the longest time
 * between two results in ms. After SIGTERM, submit no further values.
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include <linux/paxos_channel.h>
#include <paxosnl.h>

#define BATCH	64

static struct paxos_channel_value values[BATCH];
static uint64_t submitted, decided, most, refused, result_at, longest;
static sig_atomic_t stopped;

static int fail(const char *why)
{
	fprintf(stderr, "pump: %s\n", why);
	return 1;
}

static void stop(int signal)
{
	stopped = signal;
}

static void time_result(void)
{
	struct timespec t;
	uint64_t now;

	clock_gettime(CLOCK_MONOTONIC_COARSE, &t);
	now = (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
	if (result_at)
		longest = MAX(longest, now - result_at);
	result_at = now;
}

/* Submit @n values. If @n is 0, wait for a result instead. */
static int enter(struct paxosnl_channel *ch, uint32_t n)
{
	struct paxos_channel_run runs[BATCH];
	struct paxos_channel_enter e = {
		.client = (uint64_t)getpid(),
		.sequence = submitted + 1,
		.values = (uintptr_t)values,
		.n_values = n,
		.kind = PAXOS_KIND_VALUE,
		.runs = (uintptr_t)runs,
		.max_runs = BATCH,
		.min_done = !n,
		.timeout = UINT64_MAX,
	};
	const int rc = paxosnl_channel_enter(ch, &e);
	uint32_t i;

	/* A full log is a reason to wait for the trim, as it is for the library's writers. */
	if ((rc == -EAGAIN || rc == -ENOSPC) && n) {
		refused++;
		return submitted > decided ? enter(ch, 0) : usleep(1000);
	}
	if (rc == -EINTR && !n)
		return 0;
	if (rc)
		return fail(paxosnl_channel_error(ch));
	submitted += e.taken;
	most = MAX(most, submitted - decided);
	if (e.n_runs)
		time_result();
	for (i = 0; i < e.n_runs; i++) {
		if (!runs[i].instance)
			return fail("the outcome of a value is not known");
		decided += runs[i].count;
	}
	return 0;
}

int main(int argc, char **argv)
{
	static char bytes[PAXOS_VALUE_MAX];
	struct paxosnl_channel *ch;
	uint64_t count, open, n;
	struct paxosnl *nl;
	int i, rc = 0;

	if (argc != 5)
		return fail("expected GROUP COUNT BYTES OPEN");
	count = strtoull(argv[2], NULL, 10);
	open = strtoull(argv[4], NULL, 10);
	for (i = 0; i < BATCH; i++) {
		values[i].addr = (uintptr_t)bytes;
		values[i].length = (uint32_t)strtoul(argv[3], NULL, 10);
	}
	if (paxosnl_open(&nl))
		return fail("no module");
	if (paxosnl_channel_open(nl, argv[1], &ch))
		return fail(paxosnl_error(nl));
	signal(SIGTERM, stop);
	while (!rc && decided < count) {
		n = MIN(count - submitted, open - (submitted - decided));
		rc = enter(ch, (uint32_t)MIN(n, BATCH));
		if (stopped)
			count = submitted;
	}
	printf("%" PRIu64 " %" PRIu64 " %" PRIu64 "\n", most, refused, longest);
	paxosnl_channel_close(ch);
	paxosnl_close(nl);
	return rc;
}
