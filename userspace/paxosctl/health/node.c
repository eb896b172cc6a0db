// SPDX-License-Identifier: GPL-2.0
/* The health of this node: its vote, its disk, its leader and its counters. */
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "check.h"
#include "netlink/nl.h"
#include "util/counters.h"

/*
 * Report a fault if no message has come from the leader for this time, in ms. On the leader, report
 * a fault if no quorum has answered for this time. If the election timeout is longer than LOST_MS,
 * use the election timeout instead.
 */
#define LOST_MS		1000

#define SLOW_MS		100	/* warn if the last write to the journal took this long */
#define RECENT_MS	300000	/* and of drops for this long */

#define ELECTIONS_MS	900000	/* as in the alert PaxosLeaderChanges */
#define ELECTIONS_GAP	10000	/* "cluster status" can cause checks at any rate */

static enum finding_kind kind_of(uint32_t cause)
{
	switch (cause) {
	case PAXOS_CAUSE_NOT_STARTED:
		return IS_NOT_FOUNDED;
	case PAXOS_CAUSE_READING:
		return IS_READING;
	case PAXOS_CAUSE_RESTARTED:
		return IS_RESTARTED;
	case PAXOS_CAUSE_REMOVED:
		return IS_REMOVED;
	case PAXOS_CAUSE_MAJORITY_LOST:
		return IS_MAJORITY_LOST;
	case PAXOS_CAUSE_SUPERSEDED:
		return IS_SUPERSEDED;
	case PAXOS_CAUSE_OTHER_IDENTITY:
	case PAXOS_CAUSE_JOURNAL_BAD:
		return IS_JOURNAL_BAD;
	case PAXOS_CAUSE_JOURNAL_FAILED:
	case PAXOS_CAUSE_CLONED:
		return IS_JOURNAL_FAILED;
	case PAXOS_CAUSE_JOURNAL_HANGS:
		return IS_DISK_HANGS;
	default:
		return IS_NO_VOTE;
	}
}

/* An election is no fault. But a host with many groups must not wait at each of them. */
void check_leader(struct health *h)
{
	const uint32_t timeout = h->st.group.timeout_max;
	const uint32_t lost = timeout > LOST_MS ? timeout : LOST_MS;
	const size_t before = h->count;
	struct paxosnl_leader leader;

	if (h->watch.led)
		return;
	if (paxosnl_leader_get(h->st.nl, h->name, &leader))
		found_fault(h, IS_UNREADABLE, 0, "cannot read which leader this node follows");
	else if (!leader.node && !leader.followed)
		found_fault(h, IS_NO_LEADER, 0, "no leader");
	else if (!leader.node)
		found_fault(h, IS_LEADER_LOST, leader.followed,
			    "this node does not reach the leader, node");
	else if (leader.leads && leader.quorum >= lost)
		found_fault(h, IS_LEADER_LOST, 0, "this leader has no answer from a quorum");
	else if (!leader.leads && leader.heard >= lost)
		found_fault(h, IS_LEADER_LOST, leader.node, "no message from the leader, node");
	h->watch.led = h->count == before;
	h->ballot = h->watch.led ? leader.ballot : 0;
	h->watch.doubts |= !h->watch.led && !h->failing && h->st.group.has_identity;
}

/* All elections between two checks count as one, and none counts if the voters have changed. */
void check_elections(struct health *h)
{
	struct history *past = &h->history;
	uint64_t *at = past->elected;

	if (h->ballot) {
		if (past->ballot && past->ballot != h->ballot &&
		    past->membership == h->st.group.membership &&
		    now_ms() - at[ELECTIONS - 1] >= ELECTIONS_GAP) {
			memmove(at, at + 1, (ELECTIONS - 1) * sizeof(*at));
			at[ELECTIONS - 1] = now_ms();
		}
		past->ballot = h->ballot;
		past->membership = h->st.group.membership;
	}
	if (*at && now_ms() - *at < ELECTIONS_MS)
		found_warning(h, IS_ELECTIONS, 0, "at least %d elections in the last %d minutes",
			      ELECTIONS, ELECTIONS_MS / 60000);
}

static bool has_sandbox_fault(const char *file)
{
	char path[SANDBOX_PATH_MAX];

	if (!sandbox_root())
		return false;
	sandbox_path(path, sandbox_node(), file);
	return !access(path, F_OK);
}

/* The losers of a recovery may be a majority of the old voters, and confirm each other. */
static const char *divergence_effect(const struct health *h)
{
	const uint32_t cause = group_cause(h->ctl->nl, &h->st.group);

	if (cause == PAXOS_CAUSE_SUPERSEDED)
		return "the group was recovered on another node, so this node's log has lost";
	if (h->ctl->nl->standing != PAXOS_STANDING_CONFIRMED)
		return "no majority has confirmed this node's log, so it serves no programs";
	return cause && cause != PAXOS_CAUSE_LEARNER ? "this node has the log of the majority" :
	       "this node has the log of the majority, and goes on";
}

/* These findings come first, because they change the remedies of the others. */
void check_faults(struct health *h)
{
	const struct paxosnl *nl = h->ctl->nl;

	if (nl->faults & PAXOS_FAULT_DIVERGED)
		found_fault(h, IS_DIVERGED, 0,
			    "the logs have diverged at or below instance %" PRIu64 ", and values may be lost: %s",
			    nl->diverged_at, divergence_effect(h));
	if (nl->faults & PAXOS_FAULT_EQUIVOCATION)
		found_fault(h, IS_EQUIVOCATION, 0,
			    "a member has proposed two values for one instance at one ballot");
}

/* The texts of the group are valid only until the next request, so call this before any. */
void check_node(struct health *h)
{
	const struct paxosnl_group *g = &h->st.group;
	const uint32_t cause = group_cause(h->ctl->nl, g);
	const enum finding_kind kind = kind_of(cause);

	/* A learner always has a reason, which is no fault unless it names another cause. */
	if (g->state == PAXOS_STATE_VOTING ? !!g->why :
	    g->state != PAXOS_STATE_LEARNING || kind != IS_NO_VOTE)
		found_fault(h, kind, 0, "%s", g->why ? : "this node does not vote");
	if (cause == PAXOS_CAUSE_OTHER_IDENTITY && h->stored)
		h->finding[h->count - 1].remedy =
			"decide which group to keep, and follow \"Diverged logs\" in the manual";
	/* This is no fault, because an idle group would keep it after a single slow write. */
	if (g->write_time >= SLOW_MS)
		found_warning(h, IS_SLOW_DISK, 0, "slow disk: the last write to the journal took %u ms",
			      g->write_time);
	if (has_sandbox_fault(SANDBOX_CUT) || has_sandbox_fault(SANDBOX_LAG))
		found_fault(h, IS_LEADER_LOST, 0, "this node of the sandbox is cut off or lags");
	if (g->moving)
		found_fault(h, IS_MOVING, g->node, "the log does not have the new address yet: node");
	if (g->next_membership)
		found_fault(h, IS_CHANGING, 0, "a change of the voters is under way");
}

bool found_address_gone(struct health *h, const struct paxosnl_address *local,
			const struct paxosnl_path *path)
{
	char text[ADDRESS_MAX];

	if (!address_is_gone(local, path->dev))
		return false;
	found_fault(h, IS_ADDRESS_GONE, 0, "this host has lost its address %s",
		    address_format(local, text));
	return true;
}

/* Behind NAT, a host cannot see that its public address is gone. */
void check_address(struct health *h)
{
	const struct paxosnl_group *g = &h->st.group;
	char text[ADDRESS_MAX];

	if (h->path.public_address.family && h->silent && h->silent == h->members && !h->unreached)
		found_warning(h, IS_ADDRESS_GONE, 0,
			      "no member answers, so this host may have lost its public address %s",
			      address_format(&h->path.public_address, text));
	else if (h->misplaced && !g->moving && h->watch.fetched)
		(h->stored ? found_fault : found_warning)(h, IS_ADDRESS_OLD, 0,
			"the log has an old address of this node, which a new member would get");
}

static int drops_cb(const struct paxosnl_counter *counter, void *sum)
{
	if (counter_warns_health(counter->name))
		*(uint64_t *)sum += counter->value;
	return 0;
}

/* The counters have no times, so compare them with the service's last check. */
void check_drops(struct health *h)
{
	struct verdict last;

	if (paxosnl_counter_get(h->st.nl, h->name, drops_cb, &h->drops) ||
	    !report_read_verdict(h->name, &last))
		return;
	h->dropped = h->drops > last.drops ? now_ms() : last.dropped;
	if (h->dropped && now_ms() - h->dropped < RECENT_MS)
		found_warning(h, IS_DROPS, 0,
			      "datagrams were dropped or not sent in the last %d minutes: see \"paxosctl stats show %s\"",
			      RECENT_MS / 60000, h->name);
}
