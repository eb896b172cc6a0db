// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group recover: make a new group out of the log of this node.
 *
 * The log may be an old copy, which knows nothing of later recoveries and their instances. Only the
 * clock has seen them all. So the new instances begin at the number of microseconds since 1970.
 */
#include <errno.h>
#include <time.h>

#include "group.h"
#include "netlink/nl.h"
#include "recover.h"
#include "trim/trim.h"
#include "util/progress.h"

#define RECOVER_TRIES	50	/* each takes a fifth of a second */
#define CLOCK_MIN	1700000000000000ull	/* an earlier clock was never set */

uint64_t recover_clock(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

bool recover_clock_is_set(uint64_t clock)
{
	return clock >= CLOCK_MIN && clock <= JUMP_MAX;
}

/*
 * Like group_recover_at(). The kernel returns EAGAIN until the members have had time to say whether
 * they are up, so repeat the request for a while.
 */
int recover_ask(struct paxosnl *nl, const char *name, uint64_t jump, uint64_t instance[2])
{
	const struct timespec pause = { 0, 200000000 };
	int tries = RECOVER_TRIES, rc;

	while ((rc = group_recover_at(nl, name, jump, instance)) == -EAGAIN && --tries) {
		progress_show("recovering the group", 0, 0, NULL);
		nanosleep(&pause, NULL);
	}
	return rc;
}

/* A wrong clock must not keep the group down. */
static int recover_by_clock(struct paxosnl *nl, const char *name, uint64_t instance[2])
{
	const uint64_t clock = recover_clock();
	const int first = recover_clock_is_set(clock) ? recover_ask(nl, name, clock, instance) :
							-ERANGE;
	int rc;

	if (first != -ERANGE)
		return first;
	rc = recover_ask(nl, name, 0, instance);
	if (!rc)
		fail("warning: the clock is wrong or behind the log, so the new instances may repeat those of a recovery that this log lacks");
	return rc;
}

int group_recover(struct ctl *ctl, int argc, char **argv)
{
	uint64_t instance[2], jump = 0;
	bool force = false;
	struct arg args[] = {
		{ "jump", ARG_U64, &jump, false, 1, JUMP_MAX },
		{ "force", ARG_FLAG, &force },
	};
	struct print *p = &ctl->print;
	struct paxosnl_group group;
	const char *name;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args)) ? :
	     snapshot_catch_up(ctl, name) ? : copies_allow_recovery(ctl, name, force);
	if (rc)
		return rc;
	rc = jump ? recover_ask(ctl->nl, name, jump, instance) :
		    recover_by_clock(ctl->nl, name, instance);
	if (rc == -E2BIG) {
		fail("group \"%s\" was recovered too often: run \"paxosctl backup save %s FILE stale\" here, list the remaining hosts with \"paxosctl cluster create %s HOST... file GROUPFILE\", and run \"paxosctl cluster leave %s force\" and \"paxosctl backup restore FILE hosts GROUPFILE\" on each",
		     name, name, name, name);
		return EXIT_REFUSED;
	}
	if (rc)
		return fail_kernel(ctl->nl, "cannot recover group \"%s\"", name);
	rc = group_wait(ctl, name, PAXOS_STATE_STARTING, &group);
	if (rc)
		return rc;
	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", name);
	print_text(p, "goes on with this node as its only voter");
	print_break(p);
	print_number(p, "prefix", "it keeps all instances up to", instance[0]);
	print_number(p, "highest", ", and the highest one that any member named is", instance[1]);
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}
