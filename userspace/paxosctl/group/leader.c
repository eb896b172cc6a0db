// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl leader: show the leader of a group, or make it resign. For "leader run" see candidate.c.
 */
#include "group.h"
#include "lead_move.h"

static void leader_print(struct ctl *ctl, const struct paxosnl_leader *leader)
{
	struct print *p = &ctl->print;

	print_string(p, "group", NULL, leader->group);
	if (leader->followed) {
		print_number(p, "followed", "node", leader->followed);
		print_number(p, "relay", "leads, and is reached through node", leader->relay);
		return;
	}
	if (!leader->node) {
		print_text(p, "no leader");
		return;
	}
	print_number(p, "node", "node", leader->node);
	print_ballot(p, "ballot", "ballot", leader->ballot);
	if (!leader->leads || p->json)
		print_ago(p, "heard", ", last message", leader->heard);
	if (!leader->leads)
		return;
	print_text(p, "(this node)");
	print_break(p);
	print_number(p, "first", "leads from instance", leader->first);
	print_number(p, "next", ", next instance", leader->next);
	print_number(p, "heartbeats", ", heartbeats", leader->number);
	print_ago(p, "quorum", ", a quorum last answered", leader->quorum);
}

static int leader_show_one(const struct paxosnl_leader *leader, void *data)
{
	struct ctl *ctl = data;

	print_begin(&ctl->print);
	leader_print(ctl, leader);
	print_end(&ctl->print);
	return 0;
}

static int leader_show(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_leader leader;
	const char *group;
	int rc;

	rc = ctl_begin_any(ctl, argc, argv, &group);
	if (rc)
		return rc;
	print_list_begin(&ctl->print);
	if (group) {
		if (paxosnl_leader_get(ctl->nl, group, &leader))
			rc = fail_kernel(ctl->nl, "leader of \"%s\"", group);
		else
			leader_show_one(&leader, ctl);
	} else if (paxosnl_leader_dump(ctl->nl, leader_show_one, ctl)) {
		rc = fail_kernel(ctl->nl, "leader show");
	} else {
		warn_interrupted(ctl->nl);
	}
	print_list_end(&ctl->print);
	return rc;
}

static int leader_resign(struct ctl *ctl, int argc, char **argv)
{
	const char *group;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &group, NULL, 0);
	if (rc)
		return rc;
	if (paxosnl_leader_resign(ctl->nl, group))
		return fail_kernel(ctl->nl, "cannot resign as leader of \"%s\"", group);
	return EXIT_DONE;
}

static const struct command commands[] = {
	{ "show", leader_show, "show [ GROUP ]" },
	{ "run", leader_run, "run GROUP [ priority N ] [ no-placement ]" },
	{ "resign", leader_resign, "resign GROUP" },
	{ "transfer", leader_transfer,
	  "transfer GROUP node ID [ timeout MS ]\n"
	  "       Make that voter the leader, and wait until it leads. Run this on any member." },
};

int do_leader(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "leader", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
