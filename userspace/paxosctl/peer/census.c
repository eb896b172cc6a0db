// SPDX-License-Identifier: GPL-2.0
/* Reads what this node knows of the voters. Nothing here waits for a disk. */
#include <endian.h>
#include <poll.h>
#include <string.h>

#include "ask.h"
#include "census.h"
#include "netlink/nl.h"
#include "status.h"

void census_add_member(struct margin_facts *f, const struct paxosnl *nl,
		       const struct paxosnl_member *member)
{
	const bool voter = member->role == PAXOS_ROLE_VOTER;
	const bool voting = member->state == PAXOS_STATE_VOTING;
	const uint64_t node = nodes_only(member->node);

	if (voter)
		f->present.nodes |= node;
	if (!member->has_heard || member->stranger)
		return;
	if (!member_is_silent(member))
		f->up |= node;
	if (voter ? !voting || !member->counts : member->state == PAXOS_STATE_CONFIGURED)
		f->no_vote |= node;
	if (nl->member_status.no_journal)
		f->no_journal |= node;
	else if (voter && !voting && !member->counts)
		f->lost |= node;
	f->log[member->node - 1] = (struct margin_log){
		member->prefix, member->prefix, member->trim,
	};
}

void census_add_self(struct margin_facts *f, const struct paxosnl *nl,
		     const struct paxosnl_group *g)
{
	const uint64_t node = nodes_only(g->node);

	f->present.quorum_1 = g->quorum_1;
	f->present.quorum_2 = g->quorum_2;
	f->window = g->window;
	f->up |= node;
	f->log[g->node - 1] = (struct margin_log){ g->prefix, g->prefix, g->trim };
	if (g->role == PAXOS_ROLE_VOTER)
		f->present.nodes |= node;
	if (g->role == PAXOS_ROLE_VOTER && (g->state != PAXOS_STATE_VOTING || g->why))
		f->no_vote |= node;
	if (g->needs_snapshot && group_filling(g))
		f->full |= node;
	switch (group_cause(nl, g)) {
	case PAXOS_CAUSE_JOURNAL_BAD:
	case PAXOS_CAUSE_JOURNAL_FAILED:
	case PAXOS_CAUSE_JOURNAL_HANGS:
	case PAXOS_CAUSE_CLONED:
		f->no_journal |= node;
		break;
	case PAXOS_CAUSE_STATE_LOST:
	case PAXOS_CAUSE_MAJORITY_LOST:
		if (g->state == PAXOS_STATE_NON_VOTING)
			f->lost |= node;
		break;
	default:
		break;
	}
}

static int look_member_cb(const struct paxosnl_member *member, void *census)
{
	struct census *c = census;

	census_add_member(&c->facts, c->nl, member);
	if (c->confirms && member->heard >= now_ms() - c->began)
		c->facts.unconfirmed |= nodes_only(member->node);
	if (c->nl->member_has_journal && member->saved < c->trial)
		c->facts.unsaved |= nodes_only(member->node);
	/* The entries that this node lacks may have given the member its vote back. */
	if (member->prefix > c->group.prefix)
		c->facts.lost &= ~nodes_only(member->node);
	return 0;
}

/* Is it known that the node has another incarnation than @seat names? */
static bool has_lost_seat(const struct census *c, const struct paxos_wire_seat *seat)
{
	const size_t size = sizeof(seat->incarnation);
	struct paxosnl_member member;

	if (seat->node == c->group.node)
		return c->group.has_incarnation &&
		       memcmp(c->group.incarnation, seat->incarnation, size);
	return !paxosnl_member_get(c->nl, c->name, seat->node, &member) &&
	       member.has_incarnation && memcmp(member.incarnation, seat->incarnation, size);
}

/* A new voter that has lost its journal looks like any learner until the change takes effect. */
static uint64_t find_lost_seats(const struct census *c, const struct paxos_base_change *change,
				uint32_t seats)
{
	const uint64_t joining = c->facts.pending.nodes & ~c->facts.present.nodes;
	size_t at = sizeof(struct paxos_wire_change);
	struct paxos_wire_seat seat;
	uint64_t lost = 0;

	for (; seats-- && at + sizeof(seat) <= sizeof(change->bytes); at += sizeof(seat)) {
		memcpy(&seat, change->bytes + at, sizeof(seat));
		if (joining & nodes_only(seat.node) && has_lost_seat(c, &seat))
			lost |= nodes_only(seat.node);
	}
	return lost;
}

/* A user who may not read the log counts only the present voters. */
static void read_pending(struct census *c)
{
	struct paxos_base base;
	const struct paxos_base_change *change = &base.change[PAXOS_BASE_PENDING];
	struct paxos_wire_change next;

	if (!c->group.next_membership || base_get(c->nl, c->name, c->group.prefix, &base) ||
	    !change->instance)
		return;
	memcpy(&next, change->bytes, sizeof(next));
	c->facts.pending = (struct margin_voters){
		be64toh(next.options.voters), next.options.quorum_1, next.options.quorum_2,
	};
	c->facts.no_vote |= find_lost_seats(c, change, next.seats);
}

static void read_leader(struct census *c)
{
	struct paxosnl_leader leader;

	if (paxosnl_leader_get(c->nl, c->name, &leader))
		return;
	c->facts.led = leader.node || leader.followed;
	c->facts.undecided = leader.leads && leader.next > c->group.prefix + 1;
	c->facts.no_candidate &= ~nodes_only(leader.node);
}

static void add_told(struct margin_facts *f, uint64_t node, uint32_t told)
{
	if (told & TOLD_ROLLED_BACK)
		f->rolled_back |= node & f->no_journal;
	if (told & TOLD_BAD_DISK)
		f->bad_disk |= node;
	if (told & TOLD_FULL)
		f->full |= node;
	if (told & TOLD_NO_SERVICE)
		f->no_candidate |= node;
}

/* The kernel counts its own vote for a change while its disk hangs, and would not refuse one. */
static void count_hang_as_bad_disk(struct census *c)
{
	const uint64_t node = nodes_only(c->group.node);

	if (c->group.role != PAXOS_ROLE_VOTER ||
	    group_cause(c->nl, &c->group) != PAXOS_CAUSE_JOURNAL_HANGS)
		return;
	c->facts.no_journal &= ~node;
	c->facts.no_vote &= ~node;
	c->facts.bad_disk |= node;
}

int census_look(struct census *c)
{
	const struct margin_facts before = c->facts;
	struct margin_facts *f = &c->facts;
	int rc = paxosnl_group_get(c->nl, c->name, &c->group);
	uint32_t i;

	if (rc)
		return rc;
	c->began = c->began ? : now_ms();
	memset(f, 0, sizeof(*f));
	census_add_self(f, c->nl, &c->group);
	if (c->confirms)
		count_hang_as_bad_disk(c);
	if (c->group.store == PAXOS_STORE_JOURNAL && c->group.saved < c->trial)
		f->unsaved |= nodes_only(c->group.node);
	add_told(f, nodes_only(c->group.node), status_own_journal(c->nl, c->name, &c->group));
	rc = paxosnl_member_dump(c->nl, c->name, look_member_cb, c);
	for_each_index(i, before.up)
		f->log[i].first = before.log[i].first;
	if (rc)
		return rc;
	for_each_index(i, f->up)
		add_told(f, 1ull << i, c->told[i]);
	read_pending(c);
	read_leader(c);
	return 0;
}

bool census_is_over(const struct census *c)
{
	return now_ms() - c->began >= MARGIN_WATCH_MS;
}

static bool has_late_voter(const struct margin_facts *f)
{
	const uint64_t voters = f->present.nodes | f->pending.nodes;

	return voters & margin_late(f) & margin_nodes(f, VOTER_STUCK);
}

/* Look until each voter has caught up, or has had the time for that. */
int census_watch(struct census *c)
{
	int rc;

	while (!(rc = census_look(c)) && has_late_voter(&c->facts) && !census_is_over(c))
		poll(NULL, 0, CENSUS_PAUSE);
	return rc;
}

/* Ask the services what no HELLO tells. The next look has the answers. */
void census_ask_journals(struct census *c, uint64_t whom)
{
	struct paxosnl_member member[PAXOS_NODE_MAX];
	struct reply reply[PAXOS_NODE_MAX];
	struct store st;
	uint32_t i;

	if (store_init(&st, c->nl, c->name))
		return;
	whom &= c->facts.up & ~nodes_only(c->group.node);
	for_each_index(i, whom)
		if (paxosnl_member_get(c->nl, c->name, i + 1, &member[i]))
			whom &= ~(1ull << i);
	ask_all(&st, member, whom, WANT_STATUS, STATUS_OF_JOURNAL, reply);
	for_each_index(i, whom)
		if (!reply[i].error)
			c->told[i] = (uint32_t)reply[i].number;
}

/* Get the end of a sentence about the node with the index @i. */
const char *census_explain(const struct census *c, uint32_t i)
{
	static const char * const texts[] = {
		[VOTER_READY] = "votes",
		[VOTER_CATCHES_UP] = "must learn the log first",
		[VOTER_FILLS_UP] = "cannot trim its log",
		[VOTER_NEEDS_SNAPSHOT] = "needs a snapshot",
		[VOTER_BEHIND] = "is far behind, and must learn the log first",
		[VOTER_STUCK] = "is far behind or has a full log",
		[VOTER_BAD_DISK] = "has a disk that fails or hangs",
		[VOTER_UNCONFIRMED] = "is silent",
		[VOTER_NO_VOTE] = "does not vote",
		[VOTER_NO_JOURNAL] = "does not vote",
		[VOTER_SILENT] = "is silent",
	};
	const enum voter_state state = margin_state(&c->facts, i);

	if (state == VOTER_READY && c->facts.unsaved >> i & 1)
		return "has not saved a trial write to its journal";
	return texts[state];
}
