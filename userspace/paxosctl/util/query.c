// SPDX-License-Identifier: GPL-2.0
/*
 * Facts about a group that several commands need.
 */
#include <errno.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "paxosctl.h"

/**
 * leader_of - find the leader of a group
 * @ctl: the context
 * @group: name of the group
 *
 * Return: node id of the leader. If this node knows no leader, but another member follows a leader,
 * the function returns the id of that leader. 0 = no leader is known.
 */
uint32_t leader_of(struct ctl *ctl, const char *group)
{
	struct paxosnl_leader leader;

	if (paxosnl_leader_get(ctl->nl, group, &leader))
		return 0;
	return leader.node ? leader.node : leader.followed;
}

/**
 * member_is_silent - check whether a member seems to be down
 * @member: the member
 *
 * Return: true if no HELLO has come from it for SILENT_MS.
 */
bool member_is_silent(const struct paxosnl_member *member)
{
	return !member->has_heard || member->heard >= SILENT_MS;
}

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

/* Returns @group->why as an enum paxos_cause, or 0. @group is the last one that @nl has got. */
uint32_t group_cause(const struct paxosnl *nl, const struct paxosnl_group *group)
{
	return group->why ? nl->cause : 0;
}

/* A removed node has the state of a learner. */
bool group_is_removed(const struct paxosnl *nl, const struct paxosnl_group *group)
{
	return group_cause(nl, group) == PAXOS_CAUSE_REMOVED;
}

/* Get the last instance before the present voters took over, 0 = they are the first. */
uint64_t group_last_before_voters(const struct paxosnl_group *group)
{
	/* The voter of a recovery takes over at once. */
	return group->membership ? MIN(group->membership + group->window - 1, group->prefix) : 0;
}

/* Has a request failed because its group is deleted, or is being deleted? */
bool group_is_gone(int error)
{
	return error == -ENOENT || error == -ENODEV;
}

static int group_note_name(const struct paxosnl_group *group, void *names)
{
	return json_array_append_new(names, json_string_nocheck(group->name)) ? -ENOMEM : 0;
}

/* Append the names of all groups to the array @names. Returns 0 or a negative errno. */
int group_names(struct paxosnl *nl, json_t *names)
{
	return paxosnl_group_dump(nl, group_note_name, names);
}
