// SPDX-License-Identifier: GPL-2.0
/*
 * Tells whether a configuration would start a node as it runs. A start gives each omitted setting
 * its default, whereas "group sync" of a running group leaves such a setting alone.
 */
#include <string.h>
#include <sys/param.h>

#include "config.h"

/* The module does not report its defaults. These follow set_defaults() in kmod/control/config.c. */
#define WINDOW		1024u
#define WINDOW_BYTES	(8u << 20)
#define LOG_SIZE	(16ull << 20)
#define HEARTBEAT	10u
#define TIMEOUT_MIN	50u
#define TIMEOUT_MAX	100u
#define SLOT_BYTES	384ull
#define LOG_WINDOWS	8

static uint64_t default_log_size(const struct paxosnl_group *group)
{
	const uint64_t values = (uint64_t)group->window_bytes + PAXOS_VALUE_MAX;
	const uint64_t slots = group->window * SLOT_BYTES;

	return MAX(LOG_SIZE, MAX((values + slots) * 3 / 2, values + LOG_WINDOWS * slots));
}

/* Get the log size that "group add" gives to @group. */
uint64_t group_log_size(const struct paxosnl_group *group)
{
	const struct paxosnl_group full = {
		.window = group->window ? : WINDOW,
		.window_bytes = group->window_bytes ? : WINDOW_BYTES,
	};

	return group->log_size ? : default_log_size(&full);
}

static uint32_t default_quorum_fast(const struct paxosnl_group *group)
{
	const uint32_t least = (2 * group->voters - group->quorum_1) / 2 + 1;

	return MIN(group->voters, MAX((3 * group->voters + 3) / 4, least));
}

static bool same_text(const char *a, const char *b)
{
	return !strcmp(a ? : "", b ? : "");
}

static const char *compare_settings(const struct group_spec *spec, const struct paxosnl_group *have,
				    const struct paxosnl_path *path)
{
	const struct paxosnl_group *want = &spec->group;
	const uint32_t majority = have->voters / 2 + 1;
	const struct {
		const char *keyword;
		bool same;
	} settings[] = {
		{ "id", want->id == have->id },
		{ "node", want->node == have->node },
		{ "local", address_equal(&want->local, &have->local) },
		/* The module knows the paths of journal and key only if it was told them. */
		{ "journal", want->store == have->store &&
			     (!have->journal_file ||
			      same_text(want->journal_file, have->journal_file)) },
		{ "key", want->auth == have->auth &&
			 (!have->key_file || same_text(want->key_file, have->key_file)) },
		{ "learner", want->role == have->role },
		{ "manual-return", want->manual_return == have->manual_return },
		{ "window", (want->window ? : WINDOW) == have->window },
		{ "window-bytes", (want->window_bytes ? : WINDOW_BYTES) == have->window_bytes },
		{ "log-size", (want->log_size ? : default_log_size(have)) == have->log_size },
		{ "trim", (want->trim_policy ? : PAXOS_TRIM_MANUAL) == have->trim_policy &&
			  (have->trim_policy != PAXOS_TRIM_KEEP || want->keep == have->keep) },
		{ "heartbeat", (want->heartbeat ? : HEARTBEAT) == have->heartbeat },
		{ "timeout", (want->timeout_min ? : TIMEOUT_MIN) == have->timeout_min &&
			     (want->timeout_max ? : TIMEOUT_MAX) == have->timeout_max },
		{ "quorum 1", (want->quorum_1 ? : majority) == have->quorum_1 },
		{ "quorum 2", (want->quorum_2 ? : majority) == have->quorum_2 },
		{ "quorum fast", (want->quorum_fast ? : default_quorum_fast(have)) ==
				 have->quorum_fast },
		/* After "group init", the node takes this option from the log. */
		{ "fast", want->fast == have->fast || have->has_identity },
		{ "dev", same_text(spec->path.dev, path->dev) },
		{ "dscp", spec->path.dscp == path->dscp },
		{ "fwmark", spec->path.fwmark == path->fwmark },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(settings); i++)
		if (!settings[i].same)
			return settings[i].keyword;
	return NULL;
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
	struct paxosnl_path path = { .size = sizeof(path) };
	struct paxosnl_group have;
	unsigned int i;

	if (paxosnl_member_dump(nl, spec->name, compare_note_member, running) ||
	    paxosnl_group_get(nl, spec->name, &have))
		return fail_kernel(nl, "group \"%s\"", spec->name);
	paxosnl_group_path(nl, &path);
	snprintf(differs, DIFFERS_MAX, "%s", compare_settings(spec, &have, &path) ? : "");
	for (i = 0; i < PAXOS_NODE_MAX && !*differs; i++)
		if (!same_member(&members[i], &running[i]))
			snprintf(differs, DIFFERS_MAX, "member %u", i + 1);
	return EXIT_DONE;
}
