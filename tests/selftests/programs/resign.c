// SPDX-License-Identifier: GPL-2.0
/*
 * resign GROUP NETNS: make the leader in the namespace with the path NETNS resign, and submit one
 * value at this node. Print the microseconds from the resignation until the value is decided.
 */
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include <linux/paxos_channel.h>
#include <paxosnl.h>

static int fail(const char *why)
{
	fprintf(stderr, "resign: %s\n", why);
	return 1;
}

static long long now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000LL + t.tv_nsec / 1000;
}

int main(int argc, char **argv)
{
	struct paxos_channel_value value = { .addr = (uintptr_t)"new", .length = 3 };
	struct paxos_channel_run run = { .instance = 0 };
	struct paxos_channel_enter e = {
		.client = (uint64_t)getpid(),
		.sequence = 1,
		.values = (uintptr_t)&value,
		.n_values = 1,
		.kind = PAXOS_KIND_VALUE,
		.runs = (uintptr_t)&run,
		.max_runs = 1,
		.min_done = 1,
		.timeout = 30000000000,
	};
	struct paxosnl *here, *leader;
	struct paxosnl_channel *ch;
	long long begun;

	if (argc != 3)
		return fail("expected GROUP NETNS");
	if (paxosnl_open(&here))
		return fail("no module");
	if (paxosnl_channel_open(here, argv[1], &ch))
		return fail(paxosnl_error(here));
	if (setns(open(argv[2], O_RDONLY), CLONE_NEWNET) || paxosnl_open(&leader))
		return fail("cannot enter the leader's namespace");
	begun = now_us();
	if (paxosnl_leader_resign(leader, argv[1]))
		return fail(paxosnl_error(leader));
	if (paxosnl_channel_enter(ch, &e))
		return fail(paxosnl_channel_error(ch));
	if (!e.n_runs || !run.instance)
		return fail("the value was not decided");
	printf("%lld\n", now_us() - begun);
	return 0;
}
