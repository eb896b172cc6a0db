// SPDX-License-Identifier: GPL-2.0
/* The health of the members, as this node sees them. */
#include <string.h>
#include <sys/param.h>

#include "check.h"
#include "netlink/nl.h"
#include "trim/trim.h"

/**
 * struct look - a look at the members
 * @h: the check
 * @awaited: the voters for whose answer the trim of a filling log waits, bit N - 1 for node N
 * @highest: the highest decided prefix of the members that are up
 */
struct look {
	struct health *h;
	uint64_t awaited;
	uint64_t highest;
};

static void found_late(struct health *h, const struct paxosnl_member *member,
		       enum voter_state state)
{
	const struct paxosnl_group *g = &h->st.group;
	const char *how = "behind, and takes no entries";

	if (member->prefix < g->trim)
		how = "far behind, and may need a snapshot";
	else if (state == VOTER_BEHIND || member->lag >= g->window)
		how = "far behind, so that it cannot vote";
	found_doubt(h, IS_VOTER_BEHIND, member->node, "%s: voter node", how);
}

static void check_voter(struct look *s, const struct paxosnl_member *member)
{
	const uint32_t node = member->node;
	const uint64_t bit = 1ull << (node - 1);
	struct health *h = s->h;
	const enum voter_state state = margin_state(&h->watch.census.facts, node - 1);

	if (s->awaited & bit)
		found_fault(h, IS_TRIM_WAITS, node,
			    "the first trim waits for a host that may have an application: %s: voter node",
			    !member_is_silent(member) ?
			    "start its helper, and allow TCP at the group's port" :
			    "start it, or on each other host run \"paxosctl log trim\" once with keep-values if it has none");
	if (state == VOTER_SILENT)
		found_fault(h, h->st.group.key_missing & bit ? IS_OTHER_KEY : IS_VOTER_SILENT, node,
			    "no message from voter node");
	else if (state == VOTER_NO_JOURNAL)
		found_fault(h, IS_VOTER_DISK, node,
			    "its disk hangs, or it cannot use its journal: voter node");
	else if (state == VOTER_NO_VOTE)
		found_fault(h, IS_VOTER_NO_VOTE, node,
			    "no vote yet, or its state was lost: voter node");
	else if (state >= VOTER_NEEDS_SNAPSHOT && !h->watch.glance)
		found_late(h, member, state);
}

/* Say why the automatic switch to encryption waits for the member that was delivered last. */
static void found_awaited(struct health *h, const struct paxosnl_member *member)
{
	const char *release = paxosnl_member_version(h->st.nl);
	const char *why =
		"a further member is awaited, or the operator has turned encryption off at";

	if (member_is_silent(member) || !release)
		why = "no report has come from";
	else if (h->st.nl->encrypt_unable & nodes_only(member->node))
		why = "the kernel lacks the cipher at";
	else if (strverscmp(release, "0.9") < 0)
		why = "an earlier release runs at";
	else if (h->st.group.key_missing)
		why = "the change of the key is not over at";
	found_warning(h, IS_NOT_ENCRYPTED, member->node,
		      "the traffic is not encrypted, because %s node", why);
}

static int check_member_cb(const struct paxosnl_member *member, void *data)
{
	const bool silent = member_is_silent(member), votes = member->role == PAXOS_ROLE_VOTER;
	const uint32_t node = member->node;
	struct look *s = data;
	struct health *h = s->h;

	/* A removed host needs no remedy. */
	if (!votes && h->st.nl->member_leaves)
		return 0;
	h->members |= 1ull << (node - 1);
	h->voters |= (uint64_t)votes << (node - 1);
	h->silent |= (uint64_t)silent << (node - 1);
	/* The node drops its datagrams, so all else that is known of the member is out of date. */
	if (h->st.nl->member_outdated) {
		h->outdated |= nodes_only(node);
		found_fault(h, IS_OLD_RELEASE, node,
			    "refused, because its release %s is too old: node",
			    paxosnl_member_version(h->st.nl));
		return 0;
	}
	/* A replayed HELLO can look like a second host with the member's id. */
	if (member->twins)
		found_warning(h, IS_TWINS, 0, "two hosts use the id of node %u: stop one of them",
			      node);
	if (member->stranger && !silent) {
		found_fault(h, IS_STRANGER, node, "belongs to another group with this id: node");
		return 0;
	}
	/* "cluster join ... winner" waits until the winner names no such member. */
	if (!silent && h->st.nl->faults & PAXOS_FAULT_DIVERGED &&
	    h->st.nl->differing & nodes_only(node))
		found_fault(h, IS_DIVERGED, node, "another log than this one is in use at node");
	if (!silent)
		s->highest = MAX(s->highest, member->prefix);
	/* During a change of the key, a member that lacks the new key still works. */
	if (h->st.group.key_missing >> (node - 1) & 1) {
		if (votes && silent)
			found_fault(h, IS_OTHER_KEY, node, "has another key: voter node");
		else
			found_warning(h, IS_OTHER_KEY, 0, "node %u has another key", node);
	}
	if (h->st.nl->encrypt_differs >> (node - 1) & 1)
		found_doubt(h, IS_ENCRYPT_DIFFERS, node, "\"encrypt\" is %s at node",
			    h->path.encrypt ? "on here, but off" : "off here, but on");
	if (h->st.nl->encrypt_awaited & nodes_only(node))
		found_awaited(h, member);
	if (votes)
		check_voter(s, member);
	/* A host is a learner until it has run its "backup restore" or "cluster join". */
	else if (silent && h->stored && h->st.group.voters < 3)
		found_warning(h, IS_FEW_VOTERS, node,
			      "the group cannot do without any voter, and has no message from learner node");
	return 0;
}

void check_members(struct health *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct watch *w = &h->watch;
	struct look s = { h };

	h->members = 0;
	h->voters = 0;
	h->silent = 0;
	h->outdated = 0;
	w->census.nl = h->st.nl;
	w->census.name = h->name;
	if (group_filling(g) && !h->disk_hangs && store_needs_answers(&h->st))
		s.awaited = store_answers(&h->st).awaited;
	if (census_look(&w->census) || paxosnl_member_dump(h->st.nl, h->name, check_member_cb, &s))
		found_fault(h, IS_UNREADABLE, 0, "cannot read the list of members");
	if (h->st.nl->encrypt_awaited & nodes_only(g->node))
		found_warning(h, IS_NOT_ENCRYPTED, 0,
			      "the traffic is not encrypted, because the kernel of this host lacks the cipher");
	/* A busy node is always a little behind some member, but reaches that point in a moment. */
	w->target = w->target ? : s.highest;
	w->fetched |= g->prefix >= MIN(w->target, s.highest) && g->prefix + g->window >= s.highest;
	if (g->has_identity && !g->needs_snapshot && !w->fetched)
		found_doubt(h, IS_FETCHING, 0, "this node is still fetching the log");
	check_recovery(h);
}

/* Whether a silent voter can be removed depends on disks and logs of which no HELLO tells. */
void ask_remaining_voters(struct health *h)
{
	struct census *c = &h->watch.census;

	if (!h->watch.led || !has_fault(h, IS_VOTER_SILENT))
		return;
	census_ask_journals(c, h->voters & ~h->closed);
	census_look(c);
}

/*
 * The first trim under "auto" waits for each voter's helper. Later, a node without an application
 * of its own needs the helper of one that runs it. Otherwise only a host that returns needs
 * TCP.
 */
void check_tcp(struct health *h)
{
	struct store *st = &h->st;
	const struct paxosnl_member *m;
	bool lacks_source, stops;
	struct survey sv;
	uint32_t i;

	if (!st->group.has_identity || (st->group.trim_policy <= PAXOS_TRIM_MANUAL && !h->stored) ||
	    survey_begin(&sv, st))
		return;
	h->closed = ask_closed(st, sv.member, sv.up);
	lacks_source = h->closed && state_lacks_source(st, h->closed);
	for_each_index(i, h->closed & h->members) {
		m = &sv.member[i];
		stops = lacks_source || (store_needs_answers(st) && m->role == PAXOS_ROLE_VOTER);
		if (sandbox_root()) {
			(stops ? found_fault : found_warning)(h, IS_TCP_CLOSED, m->node,
				"a fault of the sandbox keeps snapshots from coming from node");
			continue;
		}
		(stops ? found_fault : found_warning)(h, IS_TCP_CLOSED, m->node,
			"TCP port %u is closed, so %s: node", m->address.port,
			stops && !st->group.needs_snapshot ? "the next trim will wait" :
							     "no snapshot can come from there");
	}
}
