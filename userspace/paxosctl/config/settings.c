// SPDX-License-Identifier: GPL-2.0
/*
 * The words of "group add" and "member add": reads them, and prints them.
 */
#include <inttypes.h>
#include <string.h>

#include "config.h"

void group_take_key(struct paxosnl_group *group, const struct arg *arg)
{
	const struct key *key = arg->to;

	if (!arg->seen)
		return;
	group->auth = PAXOS_AUTH_KEY;
	group->key = key->bytes;
	group->key_file = *key->path ? key->path : NULL;
}

/* @args are the keywords "dev", "dscp" and "fwmark". */
void group_take_path(struct paxosnl_path *path, const char *dev, const struct arg *args)
{
	path->size = sizeof(*path);
	snprintf(path->dev, sizeof(path->dev), "%s", dev);
	path->has_dev = args[0].seen;
	path->has_dscp = args[1].seen;
	path->has_fwmark = args[2].seen;
}

/* With @shared, the words describe the group for all nodes, so they name no node and no file. */
static int group_parse_words(int argc, char **argv, struct group_spec *spec, bool shared)
{
	static const char * const auths[] = { "none", NULL };
	struct paxosnl_group *group = &spec->group;
	bool is_volatile = false, learner = false;
	uint32_t timeout[2] = { 0, 0 };
	uint64_t window_bytes = 0;
	const char *dev = "";
	struct arg args[] = {
		{ "id", ARG_U32, &group->id, true, 1, UINT32_MAX },
		{ "node", ARG_U32, &group->node, !shared, 1, PAXOS_NODE_MAX },
		{ "local", ARG_ADDRESS, &group->local, !shared },
		{ "journal", ARG_PATH, spec->journal, !shared, .or = "volatile" },
		{ "key", ARG_KEY, &spec->key, !shared, .or = "auth" },
		{ "auth", ARG_WORD, &group->auth, .words = auths },
		{ "volatile", ARG_FLAG, &is_volatile },
		{ "learner", ARG_FLAG, &learner },
		{ "window", ARG_U32, &group->window, false, 1, UINT32_MAX },
		{ "window-bytes", ARG_BYTES, &window_bytes, false, 1, UINT32_MAX },
		{ "log-size", ARG_BYTES, &group->log_size, false, 1, UINT64_MAX },
		{ "quorum 1", ARG_U32, &group->quorum_1, false, 1,
		  PAXOS_VOTERS_MAX },
		{ "quorum 2", ARG_U32, &group->quorum_2, false, 1,
		  PAXOS_VOTERS_MAX },
		{ "quorum fast", ARG_U32, &group->quorum_fast, false, 1, PAXOS_VOTERS_MAX },
		{ "fast", ARG_FLAG, &group->fast },
		{ "heartbeat", ARG_MS, &group->heartbeat, false, 1,
		  TIMING_MAX },
		{ "timeout", ARG_RANGE, timeout, false, 1, TIMING_MAX },
		{ "manual-return", ARG_FLAG, &group->manual_return },
		{ "trim", ARG_TRIM, group, false, 0, UINT64_MAX },
		{ "dev", ARG_TEXT, &dev, false, 1, PAXOS_DEV_MAX },
		{ "dscp", ARG_BITS, &spec->path.dscp, false, 0, PAXOS_DSCP_MAX },
		{ "fwmark", ARG_BITS, &spec->path.fwmark, false, 0, UINT32_MAX },
	};
	int rc;

	rc = args_group(&argc, &argv, &group->name);
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	if (shared && (group->node || group->local.family || *spec->journal || is_volatile ||
		       args[4].seen || learner || *dev))
		return fail("a file for all hosts cannot have node, local, journal, volatile, key, learner or dev in \"group add\"");
	if (args[4].seen && args[5].seen)
		return fail("\"key\" and \"auth none\" exclude each other");
	if (*spec->journal && is_volatile)
		return fail("\"journal\" and \"volatile\" exclude each other");
	snprintf(spec->name, sizeof(spec->name), "%s", group->name);
	group->name = spec->name;
	group->window_bytes = (uint32_t)window_bytes;
	group->store = is_volatile ? PAXOS_STORE_VOLATILE : PAXOS_STORE_JOURNAL;
	group->journal_file = is_volatile ? NULL : spec->journal;
	group_take_key(group, &args[4]);
	group_take_path(&spec->path, dev, &args[ARRAY_SIZE(args) - 3]);
	group->role = learner ? PAXOS_ROLE_LEARNER : PAXOS_ROLE_VOTER;
	group->timeout_min = timeout[0];
	group->timeout_max = timeout[1];
	return EXIT_DONE;
}

/* Reads the arguments of "group add". The caller must zero @spec first. */
int group_parse(int argc, char **argv, struct group_spec *spec)
{
	return group_parse_words(argc, argv, spec, false);
}

int group_parse_shared(int argc, char **argv, struct group_spec *spec)
{
	return group_parse_words(argc, argv, spec, true);
}

/**
 * member_parse - read the arguments of "member add"
 * @argc: number of words
 * @argv: the words
 * @member: filled in
 * @timeout: set to the time in ms to wait for a change of the voters
 *
 * Return: an exit code.
 */
int member_parse(int argc, char **argv, struct paxosnl_member *member, uint32_t *timeout)
{
	bool learner = false;
	struct arg args[] = {
		{ "node", ARG_U32, &member->node, true, 1, PAXOS_NODE_MAX },
		{ "addr", ARG_ADDRESS, &member->address, true },
		{ "learner", ARG_FLAG, &learner },
		{ "timeout", ARG_MS, timeout, false, 1, UINT32_MAX },
	};
	int rc;

	memset(member, 0, sizeof(*member));
	*timeout = CHANGE_TIMEOUT;
	rc = args_group(&argc, &argv, &member->group);
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	member->role = learner ? PAXOS_ROLE_LEARNER : PAXOS_ROLE_VOTER;
	return rc;
}

/* Prints a "member add" command to @file, which is a FILE. */
int group_batch_member(const struct paxosnl_member *member, void *file)
{
	char address[ADDRESS_MAX];

	fprintf(file, "member add %s node %u addr %s%s\n", member->group, member->node,
		address_format(&member->address, address),
		member->role == PAXOS_ROLE_LEARNER ? " learner" : "");
	return 0;
}

/*
 * Put the path in double quotes, because it may contain spaces. A batch file has no escape for a
 * double quote, so put that character in single quotes. The path a"b becomes "a"'"'"b".
 */
static void group_batch_path(FILE *file, const char *keyword, const char *path)
{
	fprintf(file, " %s \"", keyword);
	for (; *path; path++)
		if (*path == '"')
			fputs("\"'\"'\"", file);
		else
			putc(*path, file);
	putc('"', file);
}

static void group_batch_number(FILE *file, const char *keyword, uint64_t number)
{
	if (number)
		fprintf(file, " %s %" PRIu64, keyword, number);
}

static void group_batch_packets(FILE *file, const struct paxosnl_path *path)
{
	if (strpbrk(path->dev, "\"'#\\"))
		group_batch_path(file, "dev", path->dev);
	else if (*path->dev)
		fprintf(file, " dev %s", path->dev);
	group_batch_number(file, "dscp", path->dscp);
	if (path->fwmark)
		fprintf(file, " fwmark %#x", path->fwmark);
}

/* Prints a "group add" command without the settings that are 0. Node 0 stands for all nodes. */
void group_batch_add(FILE *file, const struct paxosnl_group *group, const struct paxosnl_path *path)
{
	char address[ADDRESS_MAX];

	fprintf(file, "group add %s id %u", group->name, group->id);
	if (group->node)
		fprintf(file, " node %u local %s", group->node,
			address_format(&group->local, address));
	group_batch_packets(file, path);
	if (group->node && group->store == PAXOS_STORE_JOURNAL)
		group_batch_path(file, "journal", group->journal_file);
	else if (group->node)
		fputs(" volatile", file);
	if (group->auth != PAXOS_AUTH_KEY)
		fputs(" auth none", file);
	else if (group->node)
		group_batch_path(file, "key", group->key_file);
	if (group->node && group->role == PAXOS_ROLE_LEARNER)
		fputs(" learner", file);
	if (group->manual_return)
		fputs(" manual-return", file);
	group_batch_number(file, "window", group->window);
	group_batch_number(file, "window-bytes", group->window_bytes);
	group_batch_number(file, "log-size", group->log_size);
	group_batch_number(file, "heartbeat", group->heartbeat);
	if (group->timeout_min)
		fprintf(file, " timeout %u %u", group->timeout_min, group->timeout_max);
	if (group->trim_policy > PAXOS_TRIM_MANUAL)
		fprintf(file, " trim %s", paxosnl_trim_policy_name(group->trim_policy));
	if (group->trim_policy == PAXOS_TRIM_KEEP)
		fprintf(file, " %" PRIu64, group->keep);
	group_batch_number(file, "quorum 1", group->quorum_1);
	group_batch_number(file, "quorum 2", group->quorum_2);
	if (group->fast)
		fputs(" fast", file);
	group_batch_number(file, "quorum fast", group->quorum_fast);
	putc('\n', file);
}

/*
 * Sets the quorums of a running group to 0 if they have their default sizes. So if a user later
 * adds voters to the file, the group gets the default sizes for the new number of voters.
 */
void group_omit_default_quorums(struct paxosnl_group *group)
{
	const uint32_t majority = group->voters / 2 + 1;

	if (group->quorum_1 == majority && group->quorum_2 == majority) {
		group->quorum_1 = 0;
		group->quorum_2 = 0;
	}
	if (group->quorum_fast == (3 * group->voters + 3) / 4)
		group->quorum_fast = 0;
}
