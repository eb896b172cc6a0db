// SPDX-License-Identifier: GPL-2.0
/*
 * Reads and prints "member add", and adds a member, on this host or through the log.
 */
#include <errno.h>
#include <string.h>

#include "stored.h"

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
	struct group_spec own = { .path.size = sizeof(own.path) };

	return !paxosnl_group_get(ctl->nl, member->group, &own.group) && own.group.has_identity &&
	       !paxosnl_group_path(ctl->nl, &own.path) && own.group.node == member->node &&
	       address_equal(spec_address(&own), &member->address) &&
	       !json_object_get(ctl->added, member->group);
}

/* Must the member @have give up its address for another node of @s? @list has all members. */
static bool member_is_in_the_way(const struct stored *s, const struct paxosnl_member *list,
				 const struct paxosnl_member *have)
{
	const struct paxosnl_address *address = &have->address;
	uint32_t i;

	if (address_equal(&s->member[have->node - 1].address, address))
		return false;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (address_equal(&s->member[i].address, address) &&
		    !address_equal(&list[i].address, address))
			return true;
	return address_equal(spec_address(&s->spec), address) ||
	       address_equal(&s->spec.group.local, address);
}

static int member_note_cb(const struct paxosnl_member *member, void *list)
{
	((struct paxosnl_member *)list)[member->node - 1] = *member;
	return 0;
}

/**
 * member_vacate - make room for the addresses of a configuration
 * @ctl: the context
 * @s: the configuration
 * @moving: the members to which the caller gives their addresses next, bit N - 1 for node N
 *
 * Hosts may have exchanged their addresses, and the kernel gives none to two nodes. So a member of
 * @moving that is in the way gets a loopback address meanwhile. A former member is deleted.
 *
 * Return: an exit code.
 */
int member_vacate(struct ctl *ctl, const struct stored *s, uint64_t moving)
{
	struct paxosnl_member list[PAXOS_NODE_MAX] = { { 0 } }, *have, parked;
	const char *name = s->spec.name;

	if (paxosnl_member_dump(ctl->nl, name, member_note_cb, list))
		return fail_kernel(ctl->nl, "members of \"%s\"", name);
	for (have = list; have < list + PAXOS_NODE_MAX; have++) {
		if (!have->node || !member_is_in_the_way(s, list, have))
			continue;
		parked = (struct paxosnl_member){ .group = name, .node = have->node };
		address_parse(have->address.family == AF_INET ? "127.0.0.1" : "::1",
			      &parked.address);
		parked.address.port = (uint16_t)have->node;
		/* If the kernel refuses, the caller's request fails and names the member. */
		if (!s->member[have->node - 1].node)
			paxosnl_member_del(ctl->nl, name, have->node);
		else if (moving >> (have->node - 1) & 1)
			paxosnl_member_set(ctl->nl, &parked);
	}
	return EXIT_DONE;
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
		return rc ? : quorum_await_known(ctl, member->group, end);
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
	const uint64_t end = now_ms() + timeout;
	int rc;

	if (member_is_self(ctl, member))
		return voters_include(ctl, member->group, member->node) != learner ?
		       quorum_await_known(ctl, member->group, end) :
		       voters_change(ctl, member->group, member->node, member->role, timeout);
	rc = paxosnl_member_new(ctl->nl, member);
	if (!rc)
		return EXIT_DONE;
	if (rc == -EEXIST && member_is_there(ctl, member))
		return quorum_await_known(ctl, member->group, end);
	if ((rc == -EBUSY || rc == -EEXIST) && member_is_local(ctl, member->group))
		return member_add_after_restart(ctl, member);
	/* After "group init" the kernel refuses to add a voter, and a log entry must do it. */
	if (!learner && (rc == -EBUSY || (rc == -EEXIST && member_changes_role(ctl, member))))
		return member_grow(ctl, member, timeout);
	if (learner && rc == -EEXIST && member_changes_role(ctl, member))
		return voters_change(ctl, member->group, member->node, PAXOS_ROLE_LEARNER, timeout);
	return fail_kernel(ctl->nl, "cannot add member %u to \"%s\"", member->node, member->group);
}
