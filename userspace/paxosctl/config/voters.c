// SPDX-License-Identifier: GPL-2.0
/*
 * This file changes the voters of a running group. Each change goes through the log and so reaches
 * all nodes. The operator needs to run only one command, on any node.
 */
#include <errno.h>
#include <sys/param.h>

#include "config.h"
#include "trim/trim.h"
#include "util/progress.h"

#define RETRY	100	/* milliseconds until a refused change is tried again */
#define GRACE	3000	/* milliseconds of the wait for the voters that a timeout leaves out */

#define CHANGE_NAME	16	/* bytes for "node" and any id */

/**
 * struct change - a change of a node's role, or of the option "fast"
 * @ctl: the context
 * @events: handle that submits the change, and that is notified when the change is decided
 * @group: name of the group
 * @node: the node, 0 = the change sets @fast
 * @fast: new value of the option "fast"
 * @role: new role of @node, enum paxos_role; 0 = the node leaves the group
 * @introduces: the change only announces @node to the members as a learner. The change is skipped
 *	if @node is a voter already.
 * @moves: the change records the new address of this node, which is @node
 * @guards: the change is a removal, which is refused if it would take the last copy of something
 * @forced: the change waits neither for copies nor for late voters
 * @timeout: longest time in ms for the change, and likewise for the copies
 * @checked: 1 + the membership for which the copies were checked, 0 = none
 * @end: time to give up, see now_ms()
 * @base: instance at which the old membership (the one before this change) was decided
 * @watched: the voters were watched once
 * @submitted: the change is submitted, and the kernel has not reported its result yet
 * @waited: the kernel has refused the change for a passing reason
 * @instance: instance at which the change was decided, 0 = none yet
 */
struct change {
	struct ctl *ctl;
	struct paxosnl *events;
	const char *group;
	uint32_t node;
	bool fast;
	uint32_t role;
	bool introduces;
	bool moves;
	bool guards;
	bool forced;
	uint32_t timeout;
	uint64_t checked;
	uint64_t end;
	uint64_t base;
	bool watched;
	bool submitted;
	bool waited;
	uint64_t instance;
};

enum change_state {
	CHANGE_WAITS,
	CHANGE_DONE,
	CHANGE_VOID,	/* another change came first */
};

/**
 * voters_include - check whether a node is a voter of a running group
 * @ctl: the context
 * @name: name of the group
 * @node: id of the node, which may be this one
 *
 * Return: true if the node is a voter. Only a change in the log can remove such a node.
 */
bool voters_include(struct ctl *ctl, const char *name, uint32_t node)
{
	struct paxosnl_member member;
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, name, &group) || !group.has_identity)
		return false;
	if (group.node == node)
		return group.role == PAXOS_ROLE_VOTER;
	return !paxosnl_member_get(ctl->nl, name, node, &member) &&
	       member.role == PAXOS_ROLE_VOTER;
}

static int change_decided(const struct paxosnl_event *event, void *data)
{
	struct change *c = data;

	if (event->type == PAXOS_CMD_SUBMITTED_NTF && event->submitted.count) {
		c->instance = event->submitted.runs[0].instance;
		c->submitted = false;
	}
	return 0;
}

/*
 * Should the change be tried again after this error? These errors may be temporary:
 *
 * - ENOTCONN: the new voter has no contact with a quorum yet, or is still learning the log.
 * - EBUSY: there is no leader, another change is under way, or too few voters are up.
 * - EAGAIN: the kernel has no room for the change at the moment.
 */
static bool change_may_retry(int error)
{
	return error == -ENOTCONN || error == -EBUSY || error == -EAGAIN;
}

/*
 * Called if the kernel has refused the change. Has the change taken effect all the same, for
 * example through an earlier attempt, or through a command that was killed?
 */
static bool change_is_done(const struct change *c, const struct paxosnl_group *group, int error)
{
	struct paxosnl_member member = { .node = 0 };
	struct paxosnl_group now;
	bool votes;

	if (!c->node)
		return group->has_identity && group->fast == c->fast && !group->next_membership;
	/* The change of another node that has moved may have had the address. */
	if (c->moves)
		return error == -EEXIST && !paxosnl_group_get(c->ctl->nl, c->group, &now) &&
		       !now.moving;
	if (error == -ENOENT && !c->role)
		return true;
	if (!c->instance && !(c->role ? c->waited && error == -EEXIST : error == -EINVAL))
		return false;
	if (group->node == c->node) {
		votes = group->role == PAXOS_ROLE_VOTER;
		member.state = group->state;
	} else {
		votes = !paxosnl_member_get(c->ctl->nl, c->group, c->node, &member) &&
			member.role == PAXOS_ROLE_VOTER;
	}
	return c->role == PAXOS_ROLE_VOTER ? votes && member.state == PAXOS_STATE_VOTING : !votes;
}

static enum change_state change_look(struct change *c, const struct paxosnl_group *group)
{
	if (group->membership == c->instance)
		return quorum_knows_voters(c->ctl, c->group, group) ? CHANGE_DONE : CHANGE_WAITS;
	if (group->membership > c->instance)
		return CHANGE_VOID;
	if (group->prefix < c->instance || group->next_membership)
		return CHANGE_WAITS;
	/* The membership is unchanged. That is correct if the change only introduces a learner. */
	return c->role == PAXOS_ROLE_LEARNER && group->membership == c->base ? CHANGE_DONE :
									       CHANGE_VOID;
}

static const char *change_name(const struct change *c, char name[CHANGE_NAME])
{
	snprintf(name, CHANGE_NAME, "node %u", c->node);
	return c->node ? name : "the option fast";
}

static int change_unknown(const struct change *c)
{
	char name[CHANGE_NAME];

	fprintf(stderr,
		"paxosctl: the change of %s in \"%s\" has not taken effect yet, and may do so later: see \"paxosctl group health %s\"\n",
		change_name(c, name), c->group, c->group);
	return EXIT_UNKNOWN;
}

/*
 * Get the group, with a membership for which enough copies remain. Two removals could each count
 * the other's copy. The kernel lets only one of them take effect, and the other one checks again.
 */
static int change_prepare(struct change *c, struct paxosnl_group *group)
{
	const bool votes = c->role == PAXOS_ROLE_VOTER;
	uint64_t began;
	int rc = EXIT_DONE;
	bool matter;

	while (!rc) {
		if (paxosnl_group_get(c->ctl->nl, c->group, group))
			return fail_kernel(c->ctl->nl, "group \"%s\"", c->group);
		if (!c->timeout || c->forced)
			break;
		if (group->next_membership && now_ms() < c->end) {
			c->waited = true;
			paxosnl_event_read(c->events, RETRY / 10, change_decided, c);
			continue;
		}
		if (c->checked == group->membership + 1 ||
		    voters_include(c->ctl, c->group, c->node) == votes)
			break;
		began = now_ms();
		matter = copies_matter(c->ctl, c->group);
		if (!matter && !c->guards)
			break;
		c->checked = group->membership + 1;
		if (c->guards)
			rc = copies_allow_removal(c->ctl, c->group, c->node);
		if (!rc && matter)
			rc = copies_replenish(c->ctl, c->group, c->node, votes, c->timeout);
		c->end += now_ms() - began;
	}
	return rc;
}

/* The kernel counts a voter that is late or has a dead disk, so wait here for such a voter. */
static int change_await_voters(struct change *c, const struct paxosnl_group *group)
{
	const uint64_t began = now_ms();
	int rc;

	if (c->forced || c->moves || c->introduces)
		return EXIT_DONE;
	/* The kernel refuses these, and says why. */
	if (group->next_membership || (!c->node && group->fast == c->fast))
		return EXIT_DONE;
	rc = quorum_await_ready(c->ctl, c->group, c->node, c->role == PAXOS_ROLE_VOTER, c->end);
	/* A change that is submitted without time for it would end with an unknown result. */
	if (!c->watched)
		c->end += MIN(now_ms() - began, GRACE);
	c->watched = true;
	return rc;
}

/* Get the group, with a membership for which both checks have passed. */
static int change_check(struct change *c, struct paxosnl_group *group)
{
	uint64_t membership;
	int rc;

	do {
		rc = change_prepare(c, group) ? : change_await_voters(c, group);
		if (rc)
			return rc;
		membership = group->membership;
		if (paxosnl_group_get(c->ctl->nl, c->group, group))
			return fail_kernel(c->ctl->nl, "group \"%s\"", c->group);
	} while (group->membership != membership);
	return EXIT_DONE;
}

static int change_run(struct change *c)
{
	enum change_state state = CHANGE_VOID;
	struct paxosnl_group group;
	char name[CHANGE_NAME];
	int error;

	/* If another change came first, try again. */
	while (state == CHANGE_VOID) {
		if (c->introduces && voters_include(c->ctl, c->group, c->node))
			return EXIT_DONE;
		error = change_check(c, &group);
		if (error)
			return error;
		if (!c->node && !c->moves && !group.has_identity) {
			fail("group \"%s\" has not started at this node: before \"group init\", only \"group add\" sets the option fast",
			     c->group);
			return EXIT_REFUSED;
		}
		if (c->moves && group_is_removed(c->ctl->nl, &group)) {
			fail("this node was removed from group \"%s\"", c->group);
			return EXIT_REFUSED;
		}
		if (c->moves) {
			c->node = group.node;
			c->role = group.role;
		}
		c->base = group.membership;
		error = c->node ? paxosnl_member_role(c->events, c->group, c->node, c->role) :
				  paxosnl_group_fast(c->events, c->group, c->fast);
		if (error && change_is_done(c, &group, error))
			return quorum_await_known(c->ctl, c->group, c->end);
		if (error && (!change_may_retry(error) || now_ms() >= c->end))
			return fail_kernel(c->events, "cannot change %s of \"%s\"",
					   change_name(c, name), c->group);
		if (error) {
			c->waited = true;
			if (c->role == PAXOS_ROLE_VOTER)
				progress_catch_up(c->ctl, c->group, c->node);
			paxosnl_event_read(c->events, RETRY, change_decided, c);
			continue;
		}
		progress_end();
		c->submitted = true;
		while (c->submitted && now_ms() < c->end)
			paxosnl_event_read(c->events, RETRY, change_decided, c);
		/* Instance 0 means that the kernel does not know whether the change is decided. */
		if (c->submitted || !c->instance)
			return change_unknown(c);
		do {
			if (now_ms() >= c->end)
				return change_unknown(c);
			paxosnl_event_read(c->events, RETRY / 10, change_decided, c);
			if (paxosnl_group_get(c->ctl->nl, c->group, &group))
				return fail_unwatched(c->ctl->nl, c->group);
			state = change_look(c, &group);
		} while (state == CHANGE_WAITS);
	}
	return EXIT_DONE;
}

static int change_open_and_run(struct change *c)
{
	int rc = paxosnl_open(&c->events);

	if (rc)
		return fail_open(rc);
	rc = change_run(c);
	progress_end();
	paxosnl_close(c->events);
	/* The request names no membership, so another change may have come after the count. */
	if (!rc && c->checked && c->role != PAXOS_ROLE_VOTER && copies_matter(c->ctl, c->group))
		copies_replenish(c->ctl, c->group, 0, true, c->timeout);
	return rc;
}

/**
 * voters_introduce - announce a node to all members as a learner, unless the node is a voter
 * @ctl: the context
 * @group: name of the group
 * @node: id of the node
 * @timeout: longest time in ms
 *
 * Return: an exit code.
 */
int voters_introduce(struct ctl *ctl, const char *group, uint32_t node, uint32_t timeout)
{
	struct change c = {
		.ctl = ctl, .group = group, .node = node, .role = PAXOS_ROLE_LEARNER,
		.introduces = true, .end = now_ms() + timeout,
	};

	return change_open_and_run(&c);
}

/**
 * voters_change - change a node's role in a running group, and wait for the change
 * @ctl: the context
 * @group: name of the group
 * @node: id of the node
 * @role: enum paxos_role, 0 = the node leaves the group
 * @timeout: longest time in ms
 *
 * Return: an exit code.
 */
int voters_change(struct ctl *ctl, const char *group, uint32_t node, uint32_t role,
		  uint32_t timeout)
{
	struct change c = {
		.ctl = ctl, .group = group, .node = node, .role = role, .timeout = timeout ? : 1,
		.end = now_ms() + timeout,
	};

	return change_open_and_run(&c);
}

/* Like voters_change() for a removal, but refuse it if copies would lack, unless it is @forced. */
int voters_remove(struct ctl *ctl, const char *group, uint32_t node, uint32_t timeout, bool forced)
{
	struct change c = {
		.ctl = ctl, .group = group, .node = node, .guards = true, .forced = forced,
		.timeout = timeout, .end = now_ms() + timeout,
	};

	return change_open_and_run(&c);
}

/* Write the new address of this node to the log. The node keeps its role. Returns an exit code. */
int voters_record_move(struct ctl *ctl, const char *group, uint32_t timeout)
{
	struct change c = { .ctl = ctl, .group = group, .moves = true, .end = now_ms() + timeout };

	return change_open_and_run(&c);
}

/**
 * voters_set_fast - turn the fast rounds of a running group on or off, and wait for the change
 * @ctl: the context
 * @group: name of the group
 * @fast: true to turn fast rounds on
 * @timeout: longest time in ms
 * @forced: do not wait for late voters
 *
 * Return: an exit code.
 */
int voters_set_fast(struct ctl *ctl, const char *group, bool fast, uint32_t timeout, bool forced)
{
	struct change c = {
		.ctl = ctl, .group = group, .fast = fast, .forced = forced,
		.end = now_ms() + timeout,
	};

	return change_open_and_run(&c);
}
