// SPDX-License-Identifier: GPL-2.0
/*
 * The defaults and limits of a group, for commands that must know them before the module does.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "config.h"
#include "types/quorum.h"

/*
 * The module reports neither its defaults nor its limits, and "cluster create" runs without it.
 * These follow kmod/control/config.c. The cluster test "create" compares the two.
 */
#define LOG_SIZE	(16ull << 20)
#define LOG_SIZE_MIN	1048576ull
#define LOG_SIZE_MAX	(256ull << 30)
#define WINDOW_MAX	65536
#define SLOT_BYTES	384ull
#define LOG_WINDOWS	8

/* Get the log size that "group add" gives to @group. */
uint64_t group_log_size(const struct paxosnl_group *group)
{
	struct group_spec full = { .group = *group };
	uint64_t values, slots;

	settings_fill(&full);
	values = (uint64_t)full.group.window_bytes + PAXOS_VALUE_MAX;
	slots = full.group.window * SLOT_BYTES;
	return group->log_size ? :
	       MAX(LOG_SIZE, MAX((values + slots) * 3 / 2, values + LOG_WINDOWS * slots));
}

/* Get the quorums that "group add" gives to @group. */
static struct paxos_quorum quorums_of(const struct paxosnl_group *group, uint32_t voters)
{
	struct paxos_quorum q;

	paxos_quorum_default(&q, voters);
	q.phase_1 = (u8)group->quorum_1 ? : q.phase_1;
	q.phase_2 = (u8)group->quorum_2 ? : q.phase_2;
	paxos_quorum_raise_fast(&q);
	q.fast = (u8)group->quorum_fast ? : q.fast;
	return q;
}

static int check_sizes(const struct paxosnl_group *g)
{
	const uint64_t least = MAX(LOG_SIZE_MIN, g->window * SLOT_BYTES + g->window_bytes +
						 PAXOS_VALUE_MAX);

	if (g->window > WINDOW_MAX)
		return fail("invalid window %u: expected at most %d", g->window, WINDOW_MAX);
	if (g->window_bytes < PAXOS_VALUE_MAX)
		return fail("invalid window-bytes %u: expected at least %d", g->window_bytes,
			    PAXOS_VALUE_MAX);
	if (g->log_size > LOG_SIZE_MAX)
		return fail("invalid log-size %" PRIu64 ": expected at most 256G", g->log_size);
	if (g->log_size && g->log_size < least)
		return fail("invalid log-size %" PRIu64 ": expected at least %" PRIu64
			    " bytes with window %u and window-bytes %u", g->log_size, least,
			    g->window, g->window_bytes);
	return EXIT_DONE;
}

/* Fails unless the module would add @group, and found it with so many voters. */
int group_check(const struct paxosnl_group *group, uint32_t voters)
{
	const struct paxos_quorum q = quorums_of(group, voters);
	const char *broken = paxos_quorum_check(&q);
	struct group_spec full = { .group = *group };

	if (broken)
		return fail("invalid quorums for %u host%s: %s", voters, voters > 1 ? "s" : "",
			    broken);
	settings_fill(&full);
	if (full.group.heartbeat > full.group.timeout_min / 2)
		return fail("heartbeat %u ms is above half of the lower timeout, %u ms: change \"heartbeat\" or \"timeout\"",
			    full.group.heartbeat, full.group.timeout_min);
	return check_sizes(&full.group);
}

/*
 * Sets the quorums of a running group to 0 if they have their default sizes. So if a user later
 * adds voters to the file, the group gets the default sizes for the new number of voters.
 */
void group_omit_default_quorums(struct paxosnl_group *group)
{
	struct paxos_quorum q;

	paxos_quorum_default(&q, group->voters);
	if (group->quorum_1 == q.phase_1 && group->quorum_2 == q.phase_2) {
		group->quorum_1 = 0;
		group->quorum_2 = 0;
	}
	if (group->quorum_fast == q.fast)
		group->quorum_fast = 0;
}
