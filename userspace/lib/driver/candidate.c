// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Candidates. This file uses two netlink sockets and a clock to drive the state machine of
 * election.c. One socket holds the ballots and receives their events. The other socket receives the
 * multicast events, which report changes of leaders, members and groups.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>
#include <time.h>

#include "expirer.h"
#include "logic/election.h"
#include "netlink/leader.h"
#include "netlink/nl.h"

/*
 * Size of the queue of actions. candidate_get_state() runs many steps of the state machine before
 * any action is executed, and each step may add actions.
 */
#define CANDIDATE_ACTIONS	512

struct paxosnl_candidate {
	struct paxosnl *nl;
	struct paxosnl *events;
	struct election machine;
	struct expirer expirer;
	struct placement placement;
	bool places;
	uint64_t offer_at;	/* latest time of the next candidate_place() */
	paxosnl_move_cb move_cb;
	void *move_data;
	struct election_report *reports;
	struct election_action actions[CANDIDATE_ACTIONS];
	unsigned int begin;
	unsigned int end;
	uint32_t ended;		/* enum paxos_grant_end of the last grant, 0 = nothing to report */
	enum election_phase told;
	uint64_t told_ballot;
	paxosnl_standing_cb cb;
	void *data;
	int rc;			/* result of the callback, or the error that ends the run */
	bool refused;
	char text[1024];
	char group[];
};

static int candidate_fail(struct paxosnl_candidate *c, struct paxosnl *nl,
			  int error)
{
	c->refused = paxosnl_refused(nl);
	snprintf(c->text, sizeof(c->text), "%s", paxosnl_error(nl));
	if (!c->rc)
		c->rc = error;
	return error;
}

/* If the state of the candidate has changed, report the new state to the caller. */
static void candidate_report(struct paxosnl_candidate *c)
{
	const struct election *e = &c->machine;
	struct paxosnl_standing standing = { .type = (uint32_t)e->phase };
	uint64_t ballot = election_leads(e) ? e->ballot : e->leader;

	if (e->phase != ELECTION_FOLLOWING && !election_leads(e))
		ballot = e->ballot;
	if (e->phase == c->told && ballot == c->told_ballot)
		return;
	/* Delay the report until the ballot is known, so that the caller gets only one report. */
	if (e->phase == ELECTION_PREPARING && !ballot)
		return;
	c->told = e->phase;
	c->told_ballot = ballot;
	standing.group = c->group;
	standing.ballot = ballot;
	standing.node = ballot ? rule_node(ballot) : 0;
	standing.ended = c->ended;
	standing.alarm = e->alarm;
	if (election_leads(e)) {
		standing.first = e->first;
		standing.open = e->first - e->next;
	}
	c->ended = 0;
	if (c->cb && !c->rc)
		c->rc = c->cb(&standing, c->data);
}

static void candidate_step(struct paxosnl_candidate *c,
			   const struct election_event *event)
{
	struct election_outbox out;
	unsigned int i;

	election_step(&c->machine, nl_now(), event, &out);
	for (i = 0; i < out.count; i++) {
		/*
		 * Drop actions that do not fit. The state machine may wait for the result of such
		 * an action. After a timeout, the state machine tries again or starts over.
		 */
		if (c->end - c->begin == CANDIDATE_ACTIONS)
			break;
		c->actions[c->end++ % CANDIDATE_ACTIONS] = out.actions[i];
	}
	candidate_report(c);
}

static void candidate_group(struct paxosnl_candidate *c,
			    const struct paxosnl_group *group)
{
	struct election_event event = { .type = ELECTION_GROUP };

	event.group.node = group->node;
	event.group.quorum_1 = group->quorum_1;
	event.group.quorum_2 = group->quorum_2;
	event.group.timeout_min = (uint64_t)group->timeout_min * 1000;
	event.group.timeout_max = (uint64_t)group->timeout_max * 1000;
	event.group.prefix = group->prefix;
	event.group.promised = group->promised;
	event.group.prepares = group->is_preparing;
	event.group.since = (uint64_t)group->preparing * 1000;
	event.group.write_time = (uint64_t)group->write_time * 1000;
	event.group.votes = group->state == PAXOS_STATE_VOTING;
	candidate_step(c, &event);
}

static int candidate_member_cb(const struct paxosnl_member *member, void *data)
{
	struct paxosnl_candidate *c = data;
	struct election_event event = { .type = ELECTION_MEMBER };

	event.member.node = member->node;
	/*
	 * The role alone does not show whether a member votes. A voter that has lost its memory
	 * keeps its role, but is non-voting.
	 */
	event.member.voter = member->role == PAXOS_ROLE_VOTER &&
			     member->state == PAXOS_STATE_VOTING;
	event.member.answered = member->has_answered;
	event.member.since = member->answered * 1000;
	event.member.follows = member->follows;
	event.member.prefix = member->prefix;
	candidate_step(c, &event);
	return 0;
}

static void candidate_leader(struct paxosnl_candidate *c, uint64_t ballot)
{
	placement_leader(&c->placement, rule_node(ballot), c->events->successor, nl_now());
	candidate_step(c, &(struct election_event){
		.type = ELECTION_LEADER,
		.leader = ballot,
		.successor = c->events->successor,
		.expected = c->events->expected,
		.trip = 1000ull * c->events->round_trip,
	});
}

static int candidate_get_group(struct paxosnl_candidate *c)
{
	struct paxosnl_group group;
	int rc = paxosnl_group_get(c->events, c->group, &group);

	if (rc)
		return candidate_fail(c, c->events, rc);
	candidate_group(c, &group);
	return 0;
}

/*
 * Pass the leader, the members and the group to the state machine. The group comes last, because
 * ELECTION_GROUP starts the state machine if the machine is idle. By then, the machine must know
 * the leader and the members.
 */
static int candidate_get_state(struct paxosnl_candidate *c)
{
	struct paxosnl_leader leader;
	int rc;

	rc = paxosnl_leader_get(c->events, c->group, &leader);
	if (rc)
		return candidate_fail(c, c->events, rc);
	candidate_leader(c, leader.ballot);
	rc = paxosnl_member_dump(c->events, c->group, candidate_member_cb, c);
	if (rc)
		return candidate_fail(c, c->events, rc);
	return candidate_get_group(c);
}

static int candidate_propose(struct paxosnl_candidate *c,
			     const struct election_action *action)
{
	struct paxosnl_proposal proposal = {
		.client = action->value.client,
		.sequence = action->value.sequence,
		.kind = action->type == ELECTION_NO_OP ? PAXOS_KIND_NO_OP :
							 action->value.kind,
		.digest = action->value.digest,
	};

	/*
	 * If proposal.value is NULL, the request uses the digest to name a value that a promise has
	 * reported. A no-op is a new value, so pass an empty string instead of NULL.
	 */
	if (action->type == ELECTION_NO_OP)
		proposal.value = "";
	return paxosnl_ballot_accept(c->nl, c->group, action->ballot,
				     action->instance, &proposal);
}

/* Tell the kernel that this candidate runs, and hand the lead over if another voter is better. */
static void candidate_place(struct paxosnl_candidate *c)
{
	const uint32_t priority = c->machine.stop ? 0 : c->machine.priority;
	const uint64_t now = nl_now();
	struct placement_view view;
	uint32_t to;

	c->offer_at = now + PLACEMENT_PERIOD;
	if (leader_offer(c->events, c->group, priority, c->places, c->placement.drain, &view))
		return;
	view.leads &= election_leads(&c->machine);
	to = placement_step(&c->placement, &view, now);
	if (!to || leader_hand_over(c->events, c->group, to))
		return;
	placement_moved(&c->placement, &view, to, now);
	if (c->move_cb)
		c->move_cb(to, view.cost[view.leader - 1], view.cost[to - 1], c->move_data);
}

static bool candidate_is_stale(const struct paxosnl_candidate *c,
			       const struct election_action *action)
{
	if (action->type == ELECTION_GET)
		return c->machine.phase != ELECTION_PREPARING ||
		       c->machine.ballot;
	return action->ballot != c->machine.ballot;
}

static void candidate_execute(struct paxosnl_candidate *c,
			      const struct election_action *action)
{
	struct election_event event = { .type = ELECTION_FAILED };
	int rc = 0;

	switch (action->type) {
	case ELECTION_LOOK:
		candidate_get_state(c);
		return;
	case ELECTION_LOOK_GROUP:
		candidate_get_group(c);
		return;
	case ELECTION_ASK:
		/* The state machine repeats the question, so ignore errors. */
		paxosnl_leader_ask(c->events, c->group);
		return;
	case ELECTION_DROP:
		/* An error means that the kernel has already dropped the ballot. */
		paxosnl_ballot_del(c->nl, c->group, action->ballot);
		return;
	default:
		if (candidate_is_stale(c, action))
			return;
		break;
	}
	switch (action->type) {
	case ELECTION_GET:
		rc = paxosnl_ballot_get(c->nl, c->group, action->ballot,
					&event.ballot);
		if (!rc)
			event.type = ELECTION_BALLOT;
		break;
	case ELECTION_PREPARE:
		rc = paxosnl_ballot_prepare(c->nl, c->group, action->ballot,
					    action->instance, false);
		break;
	case ELECTION_GRANT:
		rc = paxosnl_ballot_grant(c->nl, c->group, action->ballot,
					  action->instance);
		if (!rc)
			event.type = ELECTION_GRANTED;
		break;
	case ELECTION_RENEW:
		rc = paxosnl_ballot_renew(c->nl, c->group, action->ballot);
		if (!rc)
			candidate_place(c);
		break;
	default:
		rc = candidate_propose(c, action);
		break;
	}
	/*
	 * The kernel gave no ballot. Read the state again, because the group may have been deleted
	 * or its state may have changed.
	 */
	if (rc && action->type == ELECTION_GET)
		candidate_get_state(c);
	if (rc) {
		event.failed.instance = action->instance;
		event.failed.error = rc;
	}
	if (rc || event.type != ELECTION_FAILED)
		candidate_step(c, &event);
}

/* Execute actions until the queue is empty. Each action may add further actions to the queue. */
static void candidate_execute_all(struct paxosnl_candidate *c)
{
	struct election_action action;

	while (c->begin != c->end) {
		action = c->actions[c->begin++ % CANDIDATE_ACTIONS];
		candidate_execute(c, &action);
	}
}

/* Process the events of ballots. */
static int candidate_ballot_cb(const struct paxosnl_event *from, void *data)
{
	struct paxosnl_candidate *c = data;
	struct election_event event;

	switch (from->type) {
	case PAXOS_CMD_PROMISE_NTF:
		event.type = ELECTION_PROMISE;
		event.promise = from->promise;
		break;
	case PAXOS_CMD_REFUSED_NTF:
		event.type = ELECTION_REFUSED;
		event.refused = from->refused;
		break;
	case PAXOS_CMD_CHOSEN_NTF:
		event.type = ELECTION_CHOSEN;
		event.chosen = from->chosen;
		break;
	case PAXOS_CMD_GRANT_NTF:
		event.type = ELECTION_ENDED;
		event.ended.ballot = from->grant_end.ballot;
		event.ended.why = from->grant_end.why;
		event.ended.highest = from->grant_end.highest;
		if (election_leads(&c->machine) &&
		    event.ended.ballot == c->machine.ballot)
			c->ended = event.ended.why;
		break;
	default:
		return 0;
	}
	candidate_step(c, &event);
	candidate_execute_all(c);
	return c->rc;
}

/* Process the multicast events about groups, members and leaders. */
static int candidate_event_cb(const struct paxosnl_event *from, void *data)
{
	struct paxosnl_candidate *c = data;

	switch (from->type) {
	case PAXOS_CMD_GROUP_NTF:
		if (!strcmp(from->group.name, c->group))
			candidate_group(c, &from->group);
		break;
	case PAXOS_CMD_GROUP_DEL_NTF:
		if (strcmp(from->group.name, c->group))
			break;
		snprintf(c->text, sizeof(c->text), "the group was deleted");
		c->refused = true;
		c->rc = -ENOENT;
		break;
	case PAXOS_CMD_MEMBER_NTF:
		if (!strcmp(from->member.group, c->group))
			candidate_member_cb(&from->member, c);
		break;
	case PAXOS_CMD_LEADER_NTF:
		if (!strcmp(from->leader.group, c->group))
			candidate_leader(c, from->leader.ballot);
		break;
	default:
		break;
	}
	candidate_execute_all(c);
	return c->rc;
}

static void candidate_read(struct paxosnl_candidate *c, struct paxosnl *nl,
			   paxosnl_event_cb cb)
{
	const struct election_event lost = { .type = ELECTION_LOST };
	int rc = paxosnl_event_read(nl, 0, cb, c);

	if (c->rc || !rc || rc == -EINTR || rc == -EAGAIN)
		return;
	if (rc != -ENOBUFS) {
		candidate_fail(c, nl, rc);
		return;
	}
	candidate_step(c, &lost);
	candidate_execute_all(c);
}

static int candidate_allocate(struct paxosnl_candidate *c, unsigned int priority)
{
	struct paxosnl_group group;
	uint64_t seed;
	size_t room;
	int rc;

	rc = paxosnl_group_get(c->events, c->group, &group);
	if (rc)
		return candidate_fail(c, c->events, rc);
	if (getrandom(&seed, sizeof(seed), 0) < 0)
		return -errno;
	room = 2 * (size_t)group.window;
	c->reports = calloc(room, sizeof(*c->reports));
	if (!c->reports)
		return -ENOMEM;
	election_init(&c->machine, seed, priority, c->reports, room);
	return 0;
}

int paxosnl_candidate_open(struct paxosnl_candidate **cp, const char *group,
			   unsigned int priority)
{
	size_t length = strlen(group) + 1;
	struct election_outbox out;
	struct paxosnl_candidate *c;
	int rc;

	*cp = NULL;
	if (!priority || priority > ELECTION_PRIORITY_MAX)
		return -EINVAL;
	c = calloc(1, sizeof(*c) + length);
	if (!c)
		return -ENOMEM;
	memcpy(c->group, group, length);
	c->places = true;
	rc = paxosnl_open(&c->nl);
	expirer_init(&c->expirer, c->nl, c->group);
	if (!rc)
		rc = paxosnl_open(&c->events);
	if (rc) {
		paxosnl_candidate_close(c);
		return rc;
	}
	*cp = c;
	rc = nl_subscribe_group(c->events, c->group);
	if (rc)
		return candidate_fail(c, c->events, rc);
	rc = candidate_allocate(c, priority);
	if (rc)
		return rc;
	election_start(&c->machine, nl_now(), &out);
	c->actions[c->end++] = out.actions[0];
	return 0;
}

void paxosnl_candidate_close(struct paxosnl_candidate *c)
{
	if (!c)
		return;
	expirer_clear(&c->expirer);
	paxosnl_close(c->nl);
	paxosnl_close(c->events);
	free(c->reports);
	free(c);
}

const char *paxosnl_candidate_error(const struct paxosnl_candidate *c)
{
	return c->text;
}

bool paxosnl_candidate_refused(const struct paxosnl_candidate *c)
{
	return c->refused;
}

void paxosnl_candidate_on_expiry(struct paxosnl_candidate *c, paxosnl_expiry_cb cb, void *data)
{
	c->expirer.cb = cb;
	c->expirer.data = data;
}

void paxosnl_candidate_set_placement(struct paxosnl_candidate *c, bool on)
{
	c->places = on;
}

void paxosnl_candidate_on_move(struct paxosnl_candidate *c, paxosnl_move_cb cb, void *data)
{
	c->move_cb = cb;
	c->move_data = data;
}

void candidate_omit_expirer(struct paxosnl_candidate *c)
{
	c->expirer.wake = UINT64_MAX;
}

/* Wait for an event, but at most until @until or until the next timer is due. */
static int candidate_wait(struct paxosnl_candidate *c, uint64_t until)
{
	struct pollfd fds[2] = {
		{ .fd = paxosnl_fd(c->nl), .events = POLLIN },
		{ .fd = paxosnl_fd(c->events), .events = POLLIN },
	};
	uint64_t wake = MIN(election_wake(&c->machine), MIN(c->expirer.wake, c->offer_at));
	uint64_t now = nl_now();
	struct timespec wait = { 0 };

	/*
	 * During an earlier request, the library may have moved events from a socket to the
	 * handle's queue. It may also have noticed that events were lost. ppoll() reports neither
	 * case, so do not wait in these cases.
	 */
	if (c->nl->events || c->nl->overrun || c->events->events ||
	    c->events->overrun)
		return 0;
	if (wake < until)
		until = wake;
	if (until > now) {
		wait.tv_sec = (time_t)((until - now) / 1000000);
		wait.tv_nsec = (long)((until - now) % 1000000) * 1000;
	}
	return ppoll(fds, 2, &wait, NULL) < 0 ? -errno : 0;
}

int paxosnl_candidate_run(struct paxosnl_candidate *c, unsigned int timeout,
			  paxosnl_standing_cb cb, void *data)
{
	const struct election_event timer = { .type = ELECTION_TIMER };
	uint64_t until = nl_now() + (uint64_t)timeout * 1000;
	int rc = 0;

	c->cb = cb;
	c->data = data;
	c->rc = 0;
	do {
		candidate_execute_all(c);
		if (!c->rc)
			rc = candidate_wait(c, until);
		if (!c->rc && !rc)
			candidate_read(c, c->nl, candidate_ballot_cb);
		if (!c->rc && !rc)
			candidate_read(c, c->events, candidate_event_cb);
		if (!c->rc && nl_now() >= election_wake(&c->machine)) {
			candidate_step(c, &timer);
			candidate_execute_all(c);
		}
		/* Being early saves a wake-up. */
		if (!c->rc && nl_now() + PLACEMENT_PERIOD / 4 >= c->offer_at)
			candidate_place(c);
		if (!c->rc && nl_now() >= c->expirer.wake)
			expirer_step(&c->expirer);
	} while (!c->rc && !rc && nl_now() < until);
	return c->rc ? c->rc : rc;
}

void paxosnl_candidate_resign(struct paxosnl_candidate *c)
{
	candidate_step(c, &(struct election_event){ .type = ELECTION_RESIGN });
	candidate_execute_all(c);
	candidate_place(c);
}
