// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl member: the other nodes of a group.
 */
#include <errno.h>
#include <string.h>

#include "service/stored.h"
#include "util/paxosctl.h"

/**
 * member_print - print the fields of a member, between print_begin() and print_end()
 * @ctl: the context
 * @nl: the handle that has just delivered @member
 * @member: the member
 */
void member_print(struct ctl *ctl, const struct paxosnl *nl, const struct paxosnl_member *member)
{
	const char *version = paxosnl_member_version(nl);
	struct print *p = &ctl->print;

	print_string(p, "group", NULL, member->group);
	print_number(p, "node", "node", member->node);
	print_address(p, "addr", "addr", &member->address);
	print_string(p, "role", NULL, paxosnl_role_name(member->role));
	if (member->has_heard)
		print_ago(p, "heard", member_is_silent(member) ? "SILENT, last message" :
			  "last message", member->heard);
	if (member->has_state)
		print_string(p, "state", member->has_heard ? ", state" : "state",
			     paxosnl_state_name(member->state));
	if (member->has_heard) {
		print_bool(p, "counts", ", counts", member->counts);
		if (!member->counts)
			print_text(p, ", does not count");
		print_number(p, "prefix", ", decided up to instance", member->prefix);
		print_number(p, "lag", ", lag", member->lag);
		print_number(p, "trim", ", trimmed up to", member->trim);
		if (member->follows)
			print_ballot(p, "follows", ", follows ballot", member->follows);
	} else {
		print_text(p, "no message yet");
	}
	if (version)
		print_string(p, "version", ", version", version);
	print_bool(p, "stranger", ", IN ANOTHER GROUP WITH THIS ID", member->stranger);
	print_bool(p, "twins", ", TWO HOSTS USE THIS ID", member->twins);
	/* Four bytes of the incarnation are enough to see that it has changed. */
	if (member->has_incarnation)
		print_hex(p, "incarnation", ", incarnation", member->incarnation,
			  p->json || ctl->statistics ? sizeof(member->incarnation) : 4);
}

static int member_show_one(const struct paxosnl_member *member, void *data)
{
	struct ctl *ctl = data;

	print_begin(&ctl->print);
	member_print(ctl, ctl->nl, member);
	print_end(&ctl->print);
	return 0;
}

static int member_show(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_member member;
	const char *group = NULL;
	uint32_t node = 0;
	struct arg args[] = {
		{ "node", ARG_U32, &node, false, 1, PAXOS_NODE_MAX },
	};
	int rc;

	rc = argc ? args_group(&argc, &argv, &group) : EXIT_DONE;
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc)
		rc = ctl_open(ctl);
	if (rc)
		return rc;
	print_list_begin(&ctl->print);
	if (node) {
		if (paxosnl_member_get(ctl->nl, group, node, &member))
			rc = fail_kernel(ctl->nl, "member %u of \"%s\"", node,
					 group);
		else
			member_show_one(&member, ctl);
	} else if (paxosnl_member_dump(ctl->nl, group, member_show_one, ctl)) {
		if (group)
			rc = fail_kernel(ctl->nl, "members of \"%s\"", group);
		else
			rc = fail_kernel(ctl->nl, "member show");
	} else {
		warn_interrupted(ctl->nl);
	}
	print_list_end(&ctl->print);
	return rc;
}

/*
 * Get the present settings of a member. Returns false if the group has not been initialised, or if
 * it has no such member.
 */
static bool member_runs(struct ctl *ctl, const struct paxosnl_member *member,
			struct paxosnl_member *now)
{
	struct paxosnl_group group;

	return !paxosnl_group_get(ctl->nl, member->group, &group) && group.has_identity &&
	       !paxosnl_member_get(ctl->nl, member->group, member->node, now);
}

/* Is the node a member of a running group, with a role other than the requested one? */
static bool member_changes_role(struct ctl *ctl, const struct paxosnl_member *member)
{
	struct paxosnl_member now;

	return member_runs(ctl, member, &now) && now.role != member->role;
}

/*
 * Does the running group already have @member, with the same role and address?
 *
 * After a reboot, a batch file adds all members again. While the file runs, this node may find a
 * member in the log and add that member by itself. The "member add" for that member must still
 * succeed.
 */
static bool member_is_there(struct ctl *ctl, const struct paxosnl_member *member)
{
	struct paxosnl_member now;

	return member_runs(ctl, member, &now) && now.role == member->role &&
	       address_equal(&now.address, &member->address);
}

/*
 * Add a member on this host only, typically after this node has restarted and lost its state.
 *
 * Only the log says whether the member is a voter, and this node may not have the log yet. So add
 * the member as a learner, and do not ask the group to change its role. If this node has already
 * found the member in the log, keep the address from the log, because the address in the batch file
 * may be old.
 */
static int member_add_after_restart(struct ctl *ctl, struct paxosnl_member *member)
{
	int rc;

	member->role = PAXOS_ROLE_LEARNER;
	rc = paxosnl_member_new(ctl->nl, member);
	if (!rc || rc == -EEXIST)
		return EXIT_DONE;
	return fail_kernel(ctl->nl, "cannot add member %u to \"%s\"", member->node, member->group);
}

/*
 * Should "member add" only configure this host, and leave the voters of the running group alone? It
 * should in two cases:
 *
 * - The command is part of a batch file that also adds the group. That file may be older than the
 *   last change of the voters.
 * - This node has no vote at the moment, although it is not configured as a learner.
 */
static bool member_is_local(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, name, &group) || !group.has_identity)
		return false;
	if (json_object_get(ctl->added, name))
		return true;
	if (group.state < PAXOS_STATE_NON_VOTING)
		return false;
	note(ctl, "this node has no vote yet, so the member is added only here; to change the voters, use another node");
	return true;
}

/* Is @member this node itself, in a running group? */
static bool member_is_self(struct ctl *ctl, const struct paxosnl_member *member)
{
	struct paxosnl_group group;

	return !paxosnl_group_get(ctl->nl, member->group, &group) && group.has_identity &&
	       group.node == member->node && address_equal(&group.local, &member->address) &&
	       !json_object_get(ctl->added, member->group);
}

/*
 * Make a node a voter of a running group. This takes two log entries. The first makes the node
 * known to all members as a learner, and the second makes it a voter.
 *
 * A new voter that has no contact with the other voters could stop the group. So the kernel refuses
 * the second entry until a quorum receives HELLOs from the node. For that, the voters must already
 * know the node as a member.
 */
static int member_grow(struct ctl *ctl, struct paxosnl_member *member, uint32_t timeout)
{
	const uint64_t end = now_ms() + timeout;
	bool added;
	int rc;

	member->role = PAXOS_ROLE_LEARNER;
	rc = paxosnl_member_new(ctl->nl, member);
	added = !rc;
	if (rc == -EEXIST)
		rc = paxosnl_member_set(ctl->nl, member);
	if (rc)
		return fail_kernel(ctl->nl, "cannot add member %u to \"%s\"", member->node,
				   member->group);
	rc = voters_introduce(ctl, member->group, member->node, timeout);
	if (rc == EXIT_REFUSED && added)
		paxosnl_member_del(ctl->nl, member->group, member->node);
	if (rc || voters_include(ctl, member->group, member->node))
		return rc;
	timeout = now_ms() < end ? (uint32_t)(end - now_ms()) : 0;
	return voters_change(ctl, member->group, member->node, PAXOS_ROLE_VOTER, timeout);
}

/**
 * member_put - add a member, or give it another role
 * @ctl: the context
 * @member: the member; its role may be overwritten
 * @timeout: time in ms to wait for a change of the voters
 *
 * Return: an exit code.
 */
int member_put(struct ctl *ctl, struct paxosnl_member *member, uint32_t timeout)
{
	const bool learner = member->role == PAXOS_ROLE_LEARNER;
	int rc;

	if (member_is_self(ctl, member))
		return voters_include(ctl, member->group, member->node) != learner ? EXIT_DONE :
		       voters_change(ctl, member->group, member->node, member->role, timeout);
	rc = paxosnl_member_new(ctl->nl, member);
	if (!rc || (rc == -EEXIST && member_is_there(ctl, member)))
		return EXIT_DONE;
	if ((rc == -EBUSY || rc == -EEXIST) && member_is_local(ctl, member->group))
		return member_add_after_restart(ctl, member);
	/* After "group init" the kernel refuses to add a voter, and a log entry must do it. */
	if (!learner && (rc == -EBUSY || (rc == -EEXIST && member_changes_role(ctl, member))))
		return member_grow(ctl, member, timeout);
	if (learner && rc == -EEXIST && member_changes_role(ctl, member))
		return voters_change(ctl, member->group, member->node, PAXOS_ROLE_LEARNER, timeout);
	return fail_kernel(ctl->nl, "cannot add member %u to \"%s\"", member->node, member->group);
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

static int member_add(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_member member;
	uint32_t timeout;

	return member_parse(argc, argv, &member, &timeout) ? : ctl_open(ctl) ? :
	       member_put(ctl, &member, timeout) ? : stored_note(ctl, member.group);
}

/* Reads "GROUP node N [ timeout MS ]". */
static int member_named(struct ctl *ctl, int argc, char **argv, const char **group,
			uint32_t *node, uint32_t *timeout)
{
	struct arg args[] = {
		{ "node", ARG_U32, node, true, 1, PAXOS_NODE_MAX },
		{ "timeout", ARG_MS, timeout, false, 1, UINT32_MAX },
	};

	return ctl_begin(ctl, argc, argv, group, args, ARRAY_SIZE(args));
}

/*
 * "member replace" is for a voter that has lost its state. The voter may then vote again at once.
 */
static int member_replace(struct ctl *ctl, int argc, char **argv)
{
	uint32_t node = 0, timeout = CHANGE_TIMEOUT;
	const char *group;
	int rc;

	rc = member_named(ctl, argc, argv, &group, &node, &timeout);
	return rc ? rc : voters_change(ctl, group, node, PAXOS_ROLE_VOTER, timeout);
}

static int member_set(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_member member = { .node = 0 };
	struct arg args[] = {
		{ "node", ARG_U32, &member.node, true, 1, PAXOS_NODE_MAX },
		{ "addr", ARG_ADDRESS, &member.address, true },
	};
	int rc;

	rc = ctl_begin(ctl, argc, argv, &member.group, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	if (paxosnl_member_set(ctl->nl, &member))
		return fail_kernel(ctl->nl, "cannot set member %u of \"%s\"",
				   member.node, member.group);
	return stored_note(ctl, member.group);
}

/**
 * member_remove - remove a member
 * @ctl: the context
 * @group: name of the group
 * @node: the member
 * @timeout: time in ms to wait for a change of the voters
 *
 * If the member is a voter of a running group, a log entry removes it. Any other member is removed
 * only on this host.
 *
 * Return: an exit code.
 */
int member_remove(struct ctl *ctl, const char *group, uint32_t node, uint32_t timeout)
{
	if (voters_include(ctl, group, node))
		return voters_change(ctl, group, node, 0, timeout);
	if (paxosnl_member_del(ctl->nl, group, node))
		return fail_kernel(ctl->nl, "cannot delete member %u of \"%s\"",
				   node, group);
	return EXIT_DONE;
}

static int member_del(struct ctl *ctl, int argc, char **argv)
{
	uint32_t node = 0, timeout = CHANGE_TIMEOUT;
	const char *group;
	int rc;

	rc = member_named(ctl, argc, argv, &group, &node, &timeout);
	return rc ? : member_remove(ctl, group, node, timeout) ? : stored_note(ctl, group);
}

static const struct command commands[] = {
	{ "show", member_show, "show [ GROUP [ node N ] ]" },
	{ "add", member_add,
	  "add GROUP node N addr ADDR[:PORT] [ learner ] [ timeout MS ]\n"
	  "       Before \"group init\", run this command on every node, for each other node.\n"
	  "       To add a voter after \"group init\", run the command on just one voter." },
	{ "set", member_set, "set GROUP node N addr ADDR[:PORT]" },
	{ "replace", member_replace,
	  "replace GROUP node N [ timeout MS ]\n"
	  "       Use this command if a voter has lost its state. It lets the voter vote at once.\n"
	  "       Otherwise the voter waits some seconds, or for ever with manual-return." },
	{ "del", member_del,
	  "del GROUP node N [ timeout MS ]\n"
	  "       To delete a learner, run this command on every node.\n"
	  "       To delete a voter of a running group, run the command on just one node." },
};

int do_member(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "member", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
