// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl member: the other nodes of a group.
 */
#include <errno.h>
#include <string.h>

#include "config/stored.h"
#include "group.h"
#include "netlink/nl.h"
#include "trim/trim.h"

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

static int member_add(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_member member;
	uint32_t timeout;

	return member_parse(argc, argv, &member, &timeout) ? : ctl_open(ctl) ? :
	       member_put(ctl, &member, timeout) ? : stored_note(ctl, member.group);
}

/* Reads "GROUP node N [ timeout MS ]", and "force" unless @force is NULL. */
static int member_named(struct ctl *ctl, int argc, char **argv, const char **group,
			uint32_t *node, uint32_t *timeout, bool *force)
{
	struct arg args[] = {
		{ "node", ARG_U32, node, true, 1, PAXOS_NODE_MAX },
		{ "timeout", ARG_MS, timeout, false, 1, UINT32_MAX },
		{ "force", ARG_FLAG, force },
	};

	return ctl_begin(ctl, argc, argv, group, args, ARRAY_SIZE(args) - !force);
}

/*
 * "member replace" is for a voter that has lost its state. The voter may then vote again at once.
 */
static int member_replace(struct ctl *ctl, int argc, char **argv)
{
	uint32_t node = 0, timeout = CHANGE_TIMEOUT;
	const char *group;
	int rc;

	rc = member_named(ctl, argc, argv, &group, &node, &timeout, NULL);
	return rc ? rc : voters_change(ctl, group, node, PAXOS_ROLE_VOTER, timeout);
}

static int member_set(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_member member = { .node = 0 };
	struct arg args[] = {
		{ "node", ARG_U32, &member.node, true, 1, PAXOS_NODE_MAX },
		{ "addr", ARG_ADDRESS, &member.address, true },
	};
	bool done = false;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &member.group, args, ARRAY_SIZE(args)) ? :
	     stranded_set_member(ctl, &member, &done);
	if (rc || done)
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
	struct paxosnl_member member;
	bool leaves;
	int rc;

	if (voters_include(ctl, group, node))
		return voters_change(ctl, group, node, 0, timeout);
	leaves = !paxosnl_member_get(ctl->nl, group, node, &member) && ctl->nl->member_leaves;
	rc = leaves ? quorum_await_known(ctl, group, now_ms() + timeout) : EXIT_DONE;
	if (rc)
		return rc;
	rc = paxosnl_member_del(ctl->nl, group, node);
	if (rc && !(leaves && rc == -ENOENT))
		return fail_kernel(ctl->nl, "cannot delete member %u of \"%s\"",
				   node, group);
	return EXIT_DONE;
}

static int member_del(struct ctl *ctl, int argc, char **argv)
{
	uint32_t node = 0, timeout = CHANGE_TIMEOUT;
	bool force = false;
	const char *group;
	int rc;

	rc = member_named(ctl, argc, argv, &group, &node, &timeout, &force);
	if (!rc && voters_include(ctl, group, node))
		return voters_remove(ctl, group, node, timeout, force) ? : stored_note(ctl, group);
	if (!rc && !force)
		rc = copies_allow_removal(ctl, group, node);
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
	  "del GROUP node N [ timeout MS ] [ force ]\n"
	  "       To delete a learner, run this command on every node.\n"
	  "       To delete a voter of a running group, run the command on just one node." },
};

int do_member(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "member", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
