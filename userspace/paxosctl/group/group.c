// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group: add, start, show, change and delete groups on this host.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "util/paxosctl.h"

#define TIMING_MAX	(3600 * 1000)	/* milliseconds */
#define INIT_TIMEOUT	5000u	/* milliseconds */
#define MOVE_TIMEOUT	30000u	/* milliseconds to wait until all members know a new address */
#define INIT_RETRY	100	/* milliseconds between two attempts */
#define INIT_SETTLE	1500	/* milliseconds, longer than the interval between two HELLOs */
#define ADDRESS_TRIES	50	/* each takes a tenth of a second */
#define RECOVER_TRIES	50	/* each takes a fifth of a second */

/**
 * group_filling - check whether an operator should trim the log
 * @group: the group
 *
 * Return: true if the log is more than three quarters full. The kernel raises its alarm at the same
 * level.
 */
bool group_filling(const struct paxosnl_group *group)
{
	return group->log_used > group->log_size / 4 * 3;
}

/*
 * Would this node lose useful votes if its group were deleted? That can happen only to a volatile
 * node in the state "voting". If @group->why is set, the node's votes are useless anyway, for
 * example because the group can never decide anything again.
 */
static bool group_would_lose_votes(const struct paxosnl_group *group)
{
	return !group->why && group->state == PAXOS_STATE_VOTING &&
	       group->store == PAXOS_STORE_VOLATILE;
}

/*
 * Says how many voters may still fail, which voters are silent, and whether too few are left to
 * decide anything.
 */
static void group_print_missing(struct print *p, const struct paxosnl_group *group,
				const struct group_missing *missing)
{
	uint32_t quorum = group->quorum_1 > group->quorum_2 ? group->quorum_1 : group->quorum_2;
	const uint64_t silent = missing->silent;
	uint32_t up = group->voters - (uint32_t)__builtin_popcountll(silent | missing->lost);

	if (group->state != PAXOS_STATE_CONFIGURED && up >= quorum) {
		print_break(p);
		print_number(p, "may-fail", up == quorum && group->voters > 1 ?
			     "NO MORE VOTER MAY FAIL: voters that may fail" :
			     "voters that may still fail", up - quorum);
	}
	if (silent)
		print_break(p);
	print_nodes(p, "silent", up < quorum ?
		    "no quorum, nothing can be decided now: no message from voter node" :
		    "no message from voter node", silent);
}

static void group_print_trimming(struct print *p, const struct paxosnl_group *group)
{
	if (p->json || group->trim_policy > PAXOS_TRIM_MANUAL) {
		print_break(p);
		print_string(p, "trim-policy", "trim",
			     paxosnl_trim_policy_name(group->trim_policy));
	}
	if (group->trim_policy == PAXOS_TRIM_KEEP)
		print_number(p, "keep", NULL, group->keep);
	if (group->needs_snapshot)
		print_break(p);
	print_bool(p, "needs-snapshot", NEEDS_SNAPSHOT, group->needs_snapshot);
}

static void group_print_journal(struct print *p, const struct paxosnl_group *group)
{
	if (group->store != PAXOS_STORE_JOURNAL)
		return;
	print_break(p);
	print_text(p, "journal");
	if (group->journal_file)
		print_string(p, "journal-file", NULL, group->journal_file);
	if (!group->journal_size)
		return;
	print_number(p, "journal-size", "size", group->journal_size);
	print_number(p, "saved", ", saved up to instance", group->saved);
	print_number(p, "boot", ", boot", group->boot);
	print_number(p, "write-time", ", last write took", group->write_time);
	print_text(p, "ms");
}

static void group_print_fast(struct print *p, const struct paxosnl_group *group)
{
	if (group->fast)
		print_break(p);
	print_bool(p, "fast", "fast rounds on", group->fast);
	if (!group->fast)
		return;
	print_number(p, "quorum-fast", ", fast quorum", group->quorum_fast);
	if (group->has_identity)
		print_string(p, "ballot-kind", ", the current ballot is",
			     group->fast_ballot ? "fast" : "classic");
}

static void group_print_path(struct print *p, const struct paxosnl *nl)
{
	struct paxosnl_path path;
	char mark[16];

	paxosnl_group_path(nl, &path);
	if (*path.dev)
		print_string(p, "dev", "dev", path.dev);
	if (p->json || path.dscp)
		print_number(p, "dscp", "dscp", path.dscp);
	snprintf(mark, sizeof(mark), "%#x", path.fwmark);
	if (p->json)
		print_number(p, "fwmark", NULL, path.fwmark);
	else if (path.fwmark)
		print_string(p, NULL, "fwmark", mark);
}

/**
 * group_print - print the fields of a group, between print_begin() and print_end()
 * @ctl: the context
 * @nl: the handle that has just delivered @group
 * @group: the group
 * @missing: voters that do not vote now; NULL if not known
 */
void group_print(struct ctl *ctl, const struct paxosnl *nl, const struct paxosnl_group *group,
		 const struct group_missing *missing)
{
	struct print *p = &ctl->print;
	bool more = p->json || ctl->statistics;

	print_string(p, "name", NULL, group->name);
	print_number(p, "id", "id", group->id);
	print_number(p, "node", "node", group->node);
	print_address(p, "local", "local", &group->local);
	group_print_path(p, nl);
	print_bool(p, "moving", "(moves to another address)", group->moving);
	print_string(p, "role", NULL, paxosnl_role_name(group->role));
	print_string(p, "store", NULL, paxosnl_store_name(group->store));
	print_string(p, "auth", "auth", paxosnl_auth_name(group->auth));
	print_string(p, "state", "state", paxosnl_state_name(group->state));
	if (group->key_file)
		print_string(p, "key-file", "key", group->key_file);
	print_nodes(p, "key-missing", group->auth == PAXOS_AUTH_KEY ?
		    "without this key: node" : "with a key: node", group->key_missing);
	print_break(p);
	print_number(p, "voters", "voters", group->voters);
	print_number(p, "quorum-1", ", quorum of promises", group->quorum_1);
	print_number(p, "quorum-2", ", quorum of votes", group->quorum_2);
	print_number(p, "window", ", window", group->window);
	print_number(p, "window-bytes", ", window-bytes", group->window_bytes);
	print_number(p, "log-size", ", log-size", group->log_size);
	group_print_fast(p, group);
	print_break(p);
	print_number(p, "heartbeat", "heartbeat", group->heartbeat);
	print_number(p, "timeout-min", "ms, timeout", group->timeout_min);
	print_number(p, "timeout-max", "to", group->timeout_max);
	print_text(p, "ms");
	print_break(p);
	print_number(p, "prefix", "decided up to instance", group->prefix);
	print_number(p, "trim", ", trimmed up to", group->trim);
	print_hex64(p, "hash", ", hash", group->hash);
	print_number(p, "log-used", ", log-used", group->log_used);
	print_text(p, "bytes");
	print_bool(p, "log-filling", "(three quarters full: trim the log)",
		   group_filling(group));
	group_print_trimming(p, group);
	group_print_journal(p, group);
	if (more) {
		print_break(p);
		if (group->has_incarnation)
			print_hex(p, "incarnation", "incarnation", group->incarnation,
				  sizeof(group->incarnation));
		if (group->has_identity)
			print_hex(p, "identity", "identity", group->identity,
				  sizeof(group->identity));
		if (group->state != PAXOS_STATE_CONFIGURED)
			print_number(p, "membership", "membership", group->membership);
		print_ballot(p, "promised", "promised", group->promised);
		print_ballot(p, "highest", "highest", group->highest);
	}
	if (missing)
		group_print_missing(p, group, missing);
	if (group->why) {
		print_break(p);
		print_string(p, "why", "this node cannot lead:", group->why);
	}
}

/**
 * struct group_silent - voters of a group that do not vote now
 * @id: the group's id
 * @missing: these voters
 */
struct group_silent {
	uint32_t id;
	struct group_missing missing;
};

/**
 * struct group_list - the groups that are shown
 * @ctl: the context
 * @silent: an entry for each group that has members
 * @count: number of entries
 * @next: index where the next search begins; groups are looked up in the order of @silent
 * @shown: number of groups that were printed
 */
struct group_list {
	struct ctl *ctl;
	struct group_silent *silent;
	size_t count;
	size_t next;
	size_t shown;
};

static int group_member_cb(const struct paxosnl_member *member, void *data)
{
	struct group_list *list = data;
	struct group_silent *last = list->count ? &list->silent[list->count - 1] : NULL;

	if (!last || last->id != member->group_id) {
		last = realloc(list->silent, (list->count + 1) * sizeof(*last));
		if (!last)
			return -ENOMEM;
		list->silent = last;
		last += list->count++;
		*last = (struct group_silent){ .id = member->group_id };
	}
	if (member->role != PAXOS_ROLE_VOTER)
		return 0;
	if (member_is_silent(member))
		last->missing.silent |= 1ull << (member->node - 1);
	else if (member->state == PAXOS_STATE_NON_VOTING)
		last->missing.lost |= 1ull << (member->node - 1);
	return 0;
}

static const struct group_silent *group_find_silent(struct group_list *list, uint32_t id)
{
	static const struct group_silent none;
	size_t i;

	for (i = 0; i < list->count; i++) {
		const struct group_silent *silent =
			&list->silent[(list->next + i) % list->count];

		if (silent->id != id)
			continue;
		list->next += i + 1;
		return silent;
	}
	return &none;
}

static int group_show_one(const struct paxosnl_group *group, void *data)
{
	struct group_list *list = data;
	struct group_missing missing = group_find_silent(list, group->id)->missing;
	struct ctl *ctl = list->ctl;

	if (group->state >= PAXOS_STATE_NON_VOTING && group->role == PAXOS_ROLE_VOTER)
		missing.lost |= 1ull << (group->node - 1);
	print_begin(&ctl->print);
	if (ctl->all)
		print_string(&ctl->print, "netns", "netns", ctl->netns);
	group_print(ctl, ctl->nl, group, &missing);
	print_end(&ctl->print);
	list->shown++;
	return 0;
}

static int group_batch_member(const struct paxosnl_member *member, void *data)
{
	struct ctl *ctl = data;
	char address[ADDRESS_MAX];

	fprintf(ctl->print.file, "member add %s node %u addr %s%s\n",
		member->group, member->node,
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

static void group_batch_packets(FILE *file, const struct paxosnl *nl)
{
	struct paxosnl_path path;

	paxosnl_group_path(nl, &path);
	if (strpbrk(path.dev, "\"'#\\"))
		group_batch_path(file, "dev", path.dev);
	else if (*path.dev)
		fprintf(file, " dev %s", path.dev);
	if (path.dscp)
		fprintf(file, " dscp %u", path.dscp);
	if (path.fwmark)
		fprintf(file, " fwmark %#x", path.fwmark);
}

/*
 * Prints the commands that add the group again, for use as a batch file.
 *
 * Quorum 1 and quorum 2 are left out if both have their default size. The fast quorum is left out
 * if it has its default size. So if a user later adds voters to the file, the group gets the
 * default sizes for the new number of voters.
 */
static int group_batch(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;
	char address[ADDRESS_MAX];
	uint32_t majority;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (group.auth == PAXOS_AUTH_KEY && !group.key_file)
		return fail("the path of the key file is not known, try \"paxosctl group set %s key FILE\"",
			    name);
	if (group.store == PAXOS_STORE_JOURNAL && !group.journal_size)
		return fail("group \"%s\" has no members, because it has not read its journal",
			    name);
	if (group.store == PAXOS_STORE_JOURNAL && !group.journal_file)
		return fail("the path of the journal of \"%s\" is not known", name);
	if (group_would_lose_votes(&group))
		fputs("# A voter that is deleted loses its votes. It votes again some seconds after it is added.\n",
		      ctl->print.file);
	fprintf(ctl->print.file, "group add %s id %u node %u local %s", group.name, group.id,
		group.node, address_format(&group.local, address));
	group_batch_packets(ctl->print.file, ctl->nl);
	if (group.store == PAXOS_STORE_JOURNAL)
		group_batch_path(ctl->print.file, "journal", group.journal_file);
	else
		fputs(" volatile", ctl->print.file);
	if (group.auth == PAXOS_AUTH_KEY)
		group_batch_path(ctl->print.file, "key", group.key_file);
	else
		fputs(" auth none", ctl->print.file);
	if (group.role == PAXOS_ROLE_LEARNER)
		fputs(" learner", ctl->print.file);
	if (group.manual_return)
		fputs(" manual-return", ctl->print.file);
	fprintf(ctl->print.file,
		" window %u window-bytes %u log-size %" PRIu64,
		group.window, group.window_bytes, group.log_size);
	fprintf(ctl->print.file, " heartbeat %u timeout %u %u",
		group.heartbeat, group.timeout_min, group.timeout_max);
	if (group.trim_policy > PAXOS_TRIM_MANUAL)
		fprintf(ctl->print.file, " trim %s", paxosnl_trim_policy_name(group.trim_policy));
	if (group.trim_policy == PAXOS_TRIM_KEEP)
		fprintf(ctl->print.file, " %" PRIu64, group.keep);
	majority = group.voters / 2 + 1;
	if (group.quorum_1 != majority || group.quorum_2 != majority)
		fprintf(ctl->print.file, " quorum 1 %u quorum 2 %u",
			group.quorum_1, group.quorum_2);
	if (group.fast)
		fputs(" fast", ctl->print.file);
	if (group.quorum_fast != (3 * group.voters + 3) / 4)
		fprintf(ctl->print.file, " quorum fast %u", group.quorum_fast);
	putc('\n', ctl->print.file);
	if (paxosnl_member_dump(ctl->nl, name, group_batch_member, ctl))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	return EXIT_DONE;
}

static int group_note_name(const struct paxosnl_group *group, void *names)
{
	return json_array_append_new(names, json_string_nocheck(group->name)) ? -ENOMEM : 0;
}

static int group_batch_all(struct ctl *ctl)
{
	json_t *names = json_array();
	int rc = EXIT_DONE;
	size_t i;

	if (paxosnl_group_dump(ctl->nl, group_note_name, names))
		rc = fail_kernel(ctl->nl, "group show");
	warn_interrupted(ctl->nl);
	for (i = 0; i < json_array_size(names) && !rc; i++)
		rc = group_batch(ctl, json_string_value(json_array_get(names, i)));
	json_decref(names);
	return rc;
}

/* Prints one group, or all groups of the network namespace if @name is NULL. */
static int group_show_list(struct ctl *ctl, const char *name)
{
	struct group_list list = { .ctl = ctl };
	struct paxosnl_group group;
	int rc = EXIT_DONE;

	/* Read all members first, because a member dump cannot run inside a group dump. */
	if (paxosnl_member_dump(ctl->nl, name, group_member_cb, &list) ||
	    (name ? paxosnl_group_get(ctl->nl, name, &group) :
		    paxosnl_group_dump(ctl->nl, group_show_one, &list)))
		rc = name ? fail_kernel(ctl->nl, "group \"%s\"", name) :
			    fail_kernel(ctl->nl, "group show");
	else if (name)
		group_show_one(&group, &list);
	else
		warn_interrupted(ctl->nl);
	if (!rc && !list.shown && !ctl->all)
		note(ctl, "no groups in this network namespace, try \"paxosctl -a group show\"");
	free(list.silent);
	return rc;
}

static int group_show_netns(struct ctl *ctl)
{
	return group_show_list(ctl, NULL);
}

static int group_show(struct ctl *ctl, int argc, char **argv)
{
	const char *name = NULL;
	bool batch = false;
	struct arg args[] = {
		{ "batch", ARG_FLAG, &batch },
	};
	int rc;

	rc = argc > 1 || (argc && strcmp(*argv, "batch")) ? args_group(&argc, &argv, &name) :
							    EXIT_DONE;
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && batch && ctl->print.json)
		rc = fail("\"batch\" prints no JSON, leave out -j");
	if (!rc)
		rc = ctl_open(ctl);
	if (rc)
		return rc;
	if (batch)
		return name ? group_batch(ctl, name) : group_batch_all(ctl);

	print_list_begin(&ctl->print);
	rc = ctl->all ? netns_each(ctl, group_show_netns) : group_show_list(ctl, name);
	print_list_end(&ctl->print);
	return rc;
}

static void group_take_key(struct paxosnl_group *group, const struct arg *arg)
{
	const struct key *key = arg->to;

	if (!arg->seen)
		return;
	group->auth = PAXOS_AUTH_KEY;
	group->key = key->bytes;
	group->key_file = *key->path ? key->path : NULL;
}

/* @args are the keywords "dev", "dscp" and "fwmark". */
static void group_take_path(struct paxosnl_path *path, const char *dev, const struct arg *args)
{
	snprintf(path->dev, sizeof(path->dev), "%s", dev);
	path->has_dev = args[0].seen;
	path->has_dscp = args[1].seen;
	path->has_fwmark = args[2].seen;
}

/*
 * When this host gets a new IPv6 address, Linux checks for about a second that no other host has
 * the same address. During that check the module cannot bind its socket to the address, so repeat
 * the request.
 */
static int group_try(struct ctl *ctl,
		     int (*request)(struct paxosnl *nl, const struct paxosnl_group *group,
				    const struct paxosnl_path *path),
		     const struct paxosnl_group *group, const struct paxosnl_path *path)
{
	const struct timespec pause = { 0, 100000000 };
	int tries = ADDRESS_TRIES, rc;

	while ((rc = request(ctl->nl, group, path)) == -EAGAIN && --tries)
		nanosleep(&pause, NULL);
	return rc;
}

/**
 * group_parse - read the arguments of "group add"
 * @argc: number of words
 * @argv: the words
 * @spec: set to the arguments; the caller must zero it first
 *
 * Return: an exit code.
 */
int group_parse(int argc, char **argv, struct group_spec *spec)
{
	static const char * const auths[] = { "none", NULL };
	struct paxosnl_group *group = &spec->group;
	bool is_volatile = false, learner = false;
	uint32_t timeout[2] = { 0, 0 };
	uint64_t window_bytes = 0;
	const char *dev = "";
	struct arg args[] = {
		{ "id", ARG_U32, &group->id, true, 1, UINT32_MAX },
		{ "node", ARG_U32, &group->node, true, 1, PAXOS_NODE_MAX },
		{ "local", ARG_ADDRESS, &group->local, true },
		{ "journal", ARG_PATH, spec->journal, true, .or = "volatile" },
		{ "key", ARG_KEY, &spec->key, true, .or = "auth" },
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
		{ "heartbeat", ARG_U32, &group->heartbeat, false, 1,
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

/**
 * group_create - add a group, without waiting for its journal
 * @ctl: the context
 * @spec: the group, from group_parse()
 *
 * Return: an exit code.
 */
int group_create(struct ctl *ctl, struct group_spec *spec)
{
	struct paxosnl_group *group = &spec->group;
	int rc = group->journal_file ? journal_for_group(group) : EXIT_DONE;
	char local[ADDRESS_MAX];

	if (rc)
		return rc;
	if (group_try(ctl, paxosnl_group_new_path, group, &spec->path))
		rc = fail_kernel(ctl->nl, "cannot add group \"%s\" at %s", group->name,
				 address_format(&group->local, local));
	if (group->journal_file)
		close(group->journal_fd);
	return rc;
}

/**
 * group_wait - wait until a group has left a state
 * @ctl: the context
 * @name: name of the group
 * @state: the state
 * @group: set to the group
 *
 * There is no timeout, so @state must be a state in which the node waits only for its own disk.
 * That is true of PAXOS_STATE_READING. It is also true of PAXOS_STATE_STARTING if this node is the
 * only voter.
 *
 * Return: an exit code, EXIT_REFUSED if the journal has failed.
 */
int group_wait(struct ctl *ctl, const char *name, uint32_t state, struct paxosnl_group *group)
{
	const struct timespec pause = { 0, 10000000 };
	int error;

	while (!(error = paxosnl_group_get(ctl->nl, name, group)) && group->state == state)
		nanosleep(&pause, NULL);
	if (error)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (group->state != PAXOS_STATE_FAILED)
		return EXIT_DONE;
	fail("group \"%s\" is in state \"failed\" until \"paxosctl group stop %s\": %s", name, name,
	     group->why ? : "see the kernel's log");
	return EXIT_REFUSED;
}

static int group_add(struct ctl *ctl, int argc, char **argv)
{
	struct group_spec spec = { .name = "" };
	int rc;

	rc = group_parse(argc, argv, &spec) ? : ctl_open(ctl) ? : group_create(ctl, &spec);
	if (!rc && *spec.journal)
		rc = group_wait(ctl, spec.name, PAXOS_STATE_READING, &spec.group);
	if (!rc && ctl->added && json_object_set_new(ctl->added, spec.name, json_true()))
		rc = fail("out of memory");
	return rc;
}

/*
 * Announce this node's new address through the log, and wait until the members know the address.
 * Until then this node also needs its old address.
 *
 * With "force", the node uses the new address at once. The members then ignore the node until an
 * operator gives them the address. So do not announce the address in that case, but print the
 * command that the operator must run.
 */
static int group_move(struct ctl *ctl, const char *name, bool force)
{
	const struct timespec pause = { 0, 100000000 };
	const uint64_t end = now_ms() + MOVE_TIMEOUT;
	struct paxosnl_group group;
	char local[ADDRESS_MAX];
	int rc;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (!group.moving)
		return EXIT_DONE;
	if (force) {
		note(ctl, "now run \"paxosctl member set %s node %u addr %s\" on the other members, and then this command without \"force\"",
		     name, group.node, address_format(&group.local, local));
		return EXIT_DONE;
	}
	rc = voters_change(ctl, name, group.node, group.role, MOVE_TIMEOUT);
	while (!rc && group.moving) {
		if (now_ms() >= end) {
			fprintf(stderr,
				"paxosctl: some members of \"%s\" do not know the new address yet: keep the old one, see \"paxosctl group show %s\"\n",
				name, name);
			return EXIT_UNKNOWN;
		}
		nanosleep(&pause, NULL);
		if (paxosnl_group_get(ctl->nl, name, &group))
			return fail_unwatched(ctl->nl, name);
	}
	return rc;
}

/**
 * group_change - change the settings or the address of a group
 * @ctl: the context
 * @group: the changes, see paxosnl_group_set()
 * @path: changes to the device and the marks
 *
 * Return: an exit code.
 */
int group_change(struct ctl *ctl, const struct paxosnl_group *group,
		 const struct paxosnl_path *path)
{
	if (group_try(ctl, paxosnl_group_set_path, group, path))
		return fail_kernel(ctl->nl, "cannot set group \"%s\"", group->name);
	return group->local.family ? group_move(ctl, group->name, group->force) : EXIT_DONE;
}

static int group_set(struct ctl *ctl, int argc, char **argv)
{
	static const char * const switches[] = { "off", "on", NULL };
	struct paxosnl_group group = { .id = 0 };
	uint32_t timeout[2] = { 0, 0 }, fast = 0;
	struct paxosnl_path path = { .dscp = 0 };
	const char *dev = "";
	bool no_dev = false;
	struct key key;
	struct arg args[] = {
		{ "key", ARG_KEY, &key },
		{ "force", ARG_FLAG, &group.force },
		{ "log-size", ARG_BYTES, &group.log_size, false, 1, UINT64_MAX },
		{ "heartbeat", ARG_U32, &group.heartbeat, false, 1,
		  TIMING_MAX },
		{ "timeout", ARG_RANGE, timeout, false, 1, TIMING_MAX },
		{ "local", ARG_ADDRESS, &group.local },
		{ "trim", ARG_TRIM, &group, false, 0, UINT64_MAX },
		{ "fast", ARG_WORD, &fast, .words = switches },
		{ "dev", ARG_TEXT, &dev, false, 1, PAXOS_DEV_MAX },
		{ "dscp", ARG_BITS, &path.dscp, false, 0, PAXOS_DSCP_MAX },
		{ "fwmark", ARG_BITS, &path.fwmark, false, 0, UINT32_MAX },
		{ "nodev", ARG_FLAG, &no_dev },
	};
	bool settings;
	int rc;

	rc = args_group(&argc, &argv, &group.name);
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	group_take_key(&group, &args[0]);
	group_take_path(&path, dev, &args[8]);
	if (!rc && path.has_dev && no_dev)
		rc = fail("\"dev\" and \"nodev\" exclude each other");
	path.has_dev |= no_dev;
	if (!rc && path.has_dev && !args[5].seen)
		rc = fail("\"dev\" and \"nodev\" work only with \"local\"");
	settings = group.log_size || group.heartbeat || timeout[0] || group.key || args[5].seen ||
		   group.trim_policy || path.has_dscp || path.has_fwmark;
	if (!rc && !settings && !args[7].seen)
		rc = fail("nothing to change: expected log-size, trim, heartbeat, timeout, key, dscp, fwmark, local or fast");
	if (!rc && group.force && !group.key && !args[5].seen)
		rc = fail("\"force\" works only with \"key\" or \"local\"");
	if (!rc)
		rc = ctl_open(ctl);
	if (rc)
		return rc;
	group.timeout_min = timeout[0];
	group.timeout_max = timeout[1];
	rc = settings ? group_change(ctl, &group, &path) : EXIT_DONE;
	if (!rc && args[7].seen)
		rc = voters_set_fast(ctl, group.name, fast == 2, MOVE_TIMEOUT);
	if (!rc && group.trim_policy && helper_is_missing(ctl, group.name))
		note(ctl, "nothing is trimmed until \"paxosctl snapshot run %s\" runs", group.name);
	return rc;
}

/*
 * Delete a group, and wait until its journal is closed. @journal is the path of the journal, or
 * NULL if the group has none.
 */
static int group_remove(struct ctl *ctl, const char *name, const char *journal)
{
	char path[PATH_MAX];

	/* Copy @journal, because it points into a reply that the next request overwrites. */
	snprintf(path, sizeof(path), "%s", journal ? : "");
	if (paxosnl_group_del(ctl->nl, name))
		return fail_kernel(ctl->nl, "cannot delete group \"%s\"", name);
	return *path ? journal_wait_closed(path) : EXIT_DONE;
}

/*
 * Delete a group only if it has a journal, because a volatile group would lose its state. systemd
 * runs this command when it stops the unit.
 */
static int group_stop(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group group;
	const char *name;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, NULL, 0);
	if (rc)
		return rc;
	rc = paxosnl_group_get(ctl->nl, name, &group);
	if (rc && rc != -ENOENT)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (!rc && group.store == PAXOS_STORE_JOURNAL)
		return group_remove(ctl, name, group.journal_file);
	note(ctl, "group \"%s\" %s", name,
	     rc ? "does not run" : "is volatile, so it goes on; \"group del\" deletes it");
	return EXIT_DONE;
}

/*
 * Deleting the group at a volatile voter destroys the voter's promises and votes. If too many
 * voters lose their state at the same time, the group can never decide again. So the command
 * requires the word "force" if group_would_lose_votes() is true.
 */
static int group_del(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group group;
	bool force = false;
	const char *name;
	struct arg args[] = {
		{ "force", ARG_FLAG, &force },
	};
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	if (paxosnl_group_get(ctl->nl, name, &group))
		return group_remove(ctl, name, NULL);
	if (!force && group_would_lose_votes(&group)) {
		fail("cannot delete group \"%s\": this node is one of its %u voters and would lose its votes; run \"paxosctl member del %s node %u\" first, or add \"force\"",
		     name, group.voters, name, group.node);
		return EXIT_REFUSED;
	}
	return group_remove(ctl, name, group.journal_file);
}

/*
 * Should "group init" repeat its request after this error?
 *
 * - EAGAIN: yes, because this error always means a temporary problem.
 * - ENOTCONN: yes. A voter does not answer, but it may still start.
 * - EEXIST, EINVAL: only during the first INIT_SETTLE ms. The kernel may have based the error on a
 *   voter's last HELLO, which may be out of date. A new HELLO arrives within that time.
 */
static bool group_init_again(int error, uint64_t waited)
{
	switch (-error) {
	case EAGAIN:
	case ENOTCONN:
		return true;
	case EEXIST:
	case EINVAL:
		return waited < INIT_SETTLE;
	default:
		return false;
	}
}

static bool group_is_up(const struct paxosnl_group *group)
{
	return group->state == PAXOS_STATE_VOTING ||
	       group->state == PAXOS_STATE_LEARNING;
}

static int group_ignore(const struct paxosnl_event *event, void *data)
{
	(void)event;
	(void)data;
	return 0;
}

/* Prints " 2 3" for the nodes 2 and 3. */
static void group_put_nodes(uint64_t nodes)
{
	uint32_t node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++)
		if (nodes >> (node - 1) & 1)
			fprintf(stderr, " %u", node);
}

/* Returns the voters that have sent no HELLO for SILENT_MS, or 0 if the request fails. */
static uint64_t group_silent_voters(struct ctl *ctl, const char *name)
{
	struct group_list list = { .ctl = ctl };
	uint64_t nodes = 0;

	if (!paxosnl_member_dump(ctl->nl, name, group_member_cb, &list) && list.count)
		nodes = list.silent->missing.silent;
	free(list.silent);
	return nodes;
}

/*
 * Report that "group init" failed because voters are silent. Print all silent voters and the usual
 * causes, because the kernel's error text mentions only one voter and no cause.
 */
static int group_init_silent(const struct paxosnl_group *group, uint64_t silent)
{
	char address[ADDRESS_MAX];

	fprintf(stderr, "paxosctl: cannot init group \"%s\": no message from node", group->name);
	group_put_nodes(silent);
	/* A voter with a different key seems silent, because this node drops its datagrams. */
	if (group->key_missing) {
		fputs("; another key at node", stderr);
		group_put_nodes(group->key_missing);
	}
	fprintf(stderr,
		"; check there that the group has id %u and the same key, that node %u at %s is its member, and that no firewall is between the nodes\n",
		group->id, group->node, address_format(&group->local, address));
	return EXIT_REFUSED;
}

/* If the fast quorum is too small, print the smallest size that is safe. P14 */
static void group_advise_fast_quorum(const struct paxosnl_group *group)
{
	const uint32_t least = (2 * group->voters - group->quorum_1) / 2 + 1;

	if (group->quorum_1 <= group->voters && group->quorum_fast < least)
		fail("%u voters with \"quorum 1 %u\" need \"quorum fast %u\" or more: delete the group on every voter, and add it again",
		     group->voters, group->quorum_1, least);
}

static int group_init_refused(struct ctl *ctl, const char *name, int error)
{
	int rc = paxosnl_refused(ctl->nl) ? EXIT_REFUSED : EXIT_USAGE;
	struct paxosnl_group group;
	uint64_t silent;
	char why[256];

	/* The requests below replace the text of the last error. */
	snprintf(why, sizeof(why), "%s", paxosnl_error(ctl->nl));
	if (error == -ENOTCONN && !paxosnl_group_get(ctl->nl, name, &group)) {
		silent = group.key_missing | group_silent_voters(ctl, name);
		if (silent)
			return group_init_silent(&group, silent);
	}
	fail("cannot init group \"%s\": %s", name, why);
	if (error == -EINVAL && !paxosnl_group_get(ctl->nl, name, &group) && group.voters)
		group_advise_fast_quorum(&group);
	return rc;
}

static int group_print_voter(const struct paxosnl_member *member, void *data)
{
	struct ctl *ctl = data;

	if (member->role == PAXOS_ROLE_VOTER)
		print_number(&ctl->print, NULL, NULL, member->node);
	return 0;
}

/*
 * Prints the voters so that the user can check the list. After "group init", only a log entry can
 * change the voters.
 */
static int group_init_done(struct ctl *ctl, const struct paxosnl_group *group)
{
	struct print *p = &ctl->print;
	const char *name = group->name;
	char text[32];

	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", name);
	snprintf(text, sizeof(text), "has %u voter%s: node", group->voters,
		 group->voters == 1 ? "" : "s");
	print_text(p, text);
	print_array_begin(p, "voters");
	if (group->role == PAXOS_ROLE_VOTER)
		print_number(p, NULL, NULL, group->node);
	paxosnl_member_dump(ctl->nl, name, group_print_voter, ctl);
	print_array_end(p);
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

/*
 * Repeat the init request until the kernel accepts it, then wait until this node votes. Give up
 * after @timeout milliseconds in total, because a voter may be down.
 */
static int group_init_wait(struct ctl *ctl, struct paxosnl *events,
			   const char *name, uint32_t timeout)
{
	uint64_t start = now_ms(), end = start + timeout, silent;
	struct paxosnl_group group;
	bool accepted = false;
	int rc;

	for (;;) {
		if (!accepted) {
			rc = paxosnl_group_init(ctl->nl, name);
			if (rc && (!group_init_again(rc, now_ms() - start) ||
				   now_ms() >= end))
				return group_init_refused(ctl, name, rc);
			accepted = !rc;
		}
		if (paxosnl_group_get(ctl->nl, name, &group))
			return accepted ? fail_unwatched(ctl->nl, name) :
					  fail_kernel(ctl->nl, "group \"%s\"", name);
		if (group_is_up(&group))
			return group_init_done(ctl, &group);
		if (accepted && group.state == PAXOS_STATE_NON_VOTING) {
			fail("cannot init group \"%s\": %s", name,
			     group.why ? group.why :
			     "this node lost its memory and does not vote");
			return EXIT_REFUSED;
		}
		if (now_ms() >= end)
			break;
		/* Check again after any event, or after INIT_RETRY if no event arrives. */
		paxosnl_event_read(events, INIT_RETRY, group_ignore, NULL);
	}
	fprintf(stderr,
		"paxosctl: group \"%s\" is in state \"%s\" after %u ms, and may start later",
		name, paxosnl_state_name(group.state), timeout);
	silent = group_silent_voters(ctl, name);
	if (silent) {
		fputs("; no message from node", stderr);
		group_put_nodes(silent);
	}
	putc('\n', stderr);
	return EXIT_UNKNOWN;
}

/*
 * A user who forgets "member add" would get a separate group on each node. To catch this mistake,
 * require the word "alone" if the group has only one voter.
 */
static int group_init_check(struct ctl *ctl, const char *name, bool alone)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, name, &group))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (group.has_identity || group.role != PAXOS_ROLE_VOTER)
		return EXIT_DONE;
	if (alone && group.voters > 1)
		return fail("\"alone\" is for a group with one voter, and \"%s\" has %u", name,
			    group.voters);
	if (!alone && group.voters == 1)
		return fail("group \"%s\" has no other voter: run \"paxosctl member add %s node N addr IP\" first, or add \"alone\" for a group of one node",
			    name, name);
	return EXIT_DONE;
}

static int group_init(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl *events;
	uint32_t timeout = INIT_TIMEOUT;
	bool alone = false;
	const char *name;
	struct arg args[] = {
		{ "alone", ARG_FLAG, &alone },
		{ "timeout", ARG_U32, &timeout, false, 1, UINT32_MAX },
	};
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args));
	if (!rc)
		rc = group_init_check(ctl, name, alone);
	if (rc)
		return rc;
	json_object_del(ctl->added, name);
	rc = paxosnl_open(&events);
	if (rc)
		return fail_open(rc);
	if (paxosnl_subscribe(events, PAXOS_MCGRP_EVENTS))
		rc = fail_kernel(events, "cannot init group \"%s\"", name);
	else
		rc = group_init_wait(ctl, events, name, timeout);
	paxosnl_close(events);
	return rc;
}

/*
 * Before a recovery, the kernel asks the members whether they are up. The kernel returns EAGAIN
 * until the members have had time to answer, so repeat the request for a while.
 */
static int group_recover(struct ctl *ctl, int argc, char **argv)
{
	const struct timespec pause = { 0, 200000000 };
	uint64_t prefix = 0, highest = 0;
	int tries = RECOVER_TRIES, rc;
	struct paxosnl_group group;
	struct print *p = &ctl->print;
	const char *name;

	rc = ctl_begin(ctl, argc, argv, &name, NULL, 0);
	if (rc)
		return rc;
	while ((rc = paxosnl_group_recover(ctl->nl, name, &prefix, &highest)) == -EAGAIN && --tries)
		nanosleep(&pause, NULL);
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
	print_number(p, "prefix", "it keeps all instances up to", prefix);
	print_number(p, "highest", ", and the highest one that any member named is", highest);
	print_end(p);
	print_list_end(p);
	return EXIT_DONE;
}

static const struct command commands[] = {
	{ "show", group_show, "show [ NAME ] [ batch ]" },
	{ "add", group_add,
	  "add NAME id N node N local ADDR[:PORT]\n"
	  "                      { journal PATH | volatile } { key FILE | auth none }\n"
	  "                      [ learner ] [ window N ] [ window-bytes N ] [ log-size N ]\n"
	  "                      [ quorum 1 N ] [ quorum 2 N ] [ fast ] [ quorum fast N ]\n"
	  "                      [ heartbeat MS ] [ timeout MIN MAX ] [ manual-return ]\n"
	  "                      [ trim { manual | keep N | after-snapshot } ]\n"
	  "                      [ dev NAME ] [ dscp N ] [ fwmark N ]\n"
	  "       Use the same \"id\" on all nodes. Give each node a different \"node\" number.\n"
	  "       journal: a node keeps its votes on a disk. Make PATH with \"paxosctl journal create\".\n"
	  "       volatile: a node keeps its votes in memory, so a reboot erases them. The node votes\n"
	  "       again some seconds later.\n"
	  "       manual-return: a node that has lost its votes does not vote again until you run\n"
	  "       \"paxosctl member replace\".\n"
	  "       fast: a node sends short values straight to the voters, which saves a round trip.\n"
	  "       key: make FILE with \"paxosctl genkey\", and copy it to all nodes." },
	{ "set", group_set,
	  "set NAME [ log-size N ] [ heartbeat MS ] [ timeout MIN MAX ]\n"
	  "                      [ trim { manual | keep N | after-snapshot } ]\n"
	  "                      [ key FILE [ force ] ] [ fast { on | off } ]\n"
	  "                      [ dscp N ] [ fwmark N ]\n"
	  "       group set NAME local ADDR[:PORT] [ dev NAME | nodev ] [ force ]\n"
	  "       local: do not remove the old address from this host until the command ends." },
	{ "init", group_init, "init NAME [ alone ] [ timeout MS ]" },
	{ "health", group_health,
	  "health NAME\n"
	  "       The exit status is 0 if the group has a leader, all voters vote, and no other\n"
	  "       fault is found." },
	{ "recover", group_recover,
	  "recover NAME\n"
	  "       Make a new group out of the log of this node. Use this command only if a majority of\n"
	  "       the voters has lost its state for good." },
	{ "sync", group_sync,
	  "sync FILE [ keep ]\n"
	  "       Add or change groups so that they match FILE. \"group show batch\" prints such a file.\n"
	  "       keep: only add missing groups and members. Do not change voters or settings." },
	{ "stop", group_stop,
	  "stop NAME\n"
	  "       If the group has a journal, delete the group. Wait until the journal\n"
	  "       is closed." },
	{ "del", group_del, "del NAME [ force ]" },
};

int do_group(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "group", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
