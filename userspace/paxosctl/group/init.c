// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group init: start a group, and wait until it votes.
 */
#include <errno.h>

#include "group.h"

#define INIT_TIMEOUT	5000u	/* milliseconds */
#define INIT_RETRY	100	/* milliseconds between two attempts */
#define INIT_SETTLE	1500	/* milliseconds, longer than the interval between two HELLOs */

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
		/* A request that is still refused ends above, with its reason. */
		if (accepted && now_ms() >= end)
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

int group_init(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl *events;
	uint32_t timeout = INIT_TIMEOUT;
	bool alone = false;
	const char *name;
	struct arg args[] = {
		{ "alone", ARG_FLAG, &alone },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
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
