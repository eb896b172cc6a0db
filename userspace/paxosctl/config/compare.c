// SPDX-License-Identifier: GPL-2.0
/*
 * Tells whether a configuration would start a node, and as it runs. A start gives each omitted
 * setting its default, whereas "group sync" of a running group leaves such a setting alone.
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

static const char *compare_settings(const struct group_spec *spec, const struct group_spec *have)
{
	const struct paxos_quorum q = quorums_of(&spec->group, have->group.voters);
	struct group_spec want = { .group = spec->group, .path = spec->path };

	settings_fill(&want);
	want.group.log_size = group_log_size(&want.group);
	want.group.quorum_1 = q.phase_1;
	want.group.quorum_2 = q.phase_2;
	want.group.quorum_fast = q.fast;
	/* After "group init", the node takes this option from the log. */
	if (have->group.has_identity)
		want.group.fast = have->group.fast;
	/* The operator may opt out in the file before a module runs that records it. */
	if (!have->path.has_encrypt && path_is_plaintext(&want.path))
		want.path.has_encrypt = false;
	return settings_compare(&want, have, false);
}

static int compare_note_member(const struct paxosnl_member *member, void *members)
{
	((struct paxosnl_member *)members)[member->node - 1] = *member;
	return 0;
}

static bool same_member(const struct paxosnl_member *a, const struct paxosnl_member *b)
{
	return a->node == b->node &&
	       (!a->node || (a->role == b->role && address_equal(&a->address, &b->address)));
}

/**
 * group_compare - find the first difference between a configuration and the running group
 * @nl: a handle in the group's network namespace
 * @spec: the arguments of "group add"
 * @members: the arguments of "member add", at index N - 1 for node N; node id 0 = no member
 * @differs: set to the keyword of a setting, to "member N", or to "" if nothing differs
 *
 * Return: an exit code.
 */
int group_compare(struct paxosnl *nl, const struct group_spec *spec,
		  const struct paxosnl_member *members, char differs[DIFFERS_MAX])
{
	struct paxosnl_member running[PAXOS_NODE_MAX] = { 0 };
	struct group_spec have = { .path.size = sizeof(have.path) };
	unsigned int i;

	if (paxosnl_member_dump(nl, spec->name, compare_note_member, running) ||
	    paxosnl_group_get(nl, spec->name, &have.group))
		return fail_kernel(nl, "group \"%s\"", spec->name);
	paxosnl_group_path(nl, &have.path);
	/* A module before 0.8 lacks this setting. */
	have.path.scrub = have.path.scrub ? : PAXOS_SCRUB_DEFAULT;
	snprintf(differs, DIFFERS_MAX, "%s", compare_settings(spec, &have) ? : "");
	for (i = 0; i < PAXOS_NODE_MAX && !*differs; i++)
		if (!same_member(&members[i], &running[i]))
			snprintf(differs, DIFFERS_MAX, "member %u", i + 1);
	return EXIT_DONE;
}
