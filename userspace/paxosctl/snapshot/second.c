// SPDX-License-Identifier: GPL-2.0
/*
 * How far a node may trim by the position that its service has flushed. The service's files are
 * then this host's only state, so a second host must have one too. P22
 */
#include <errno.h>
#include <sys/param.h>

#include "ask.h"
#include "netlink/nl.h"
#include "util/paxosctl.h"

/**
 * struct others - the members of a node
 * @nl: the handle
 * @first: the node to put first in @member
 * @votes: one of them is a voter, up or not
 * @member: those that are up
 * @count: their number
 */
struct others {
	struct paxosnl *nl;
	uint32_t first;
	bool votes;
	struct paxosnl_member member[PAXOS_NODE_MAX];
	size_t count;
};

static int other_cb(const struct paxosnl_member *member, void *data)
{
	struct others *o = data;

	o->votes |= member->role == PAXOS_ROLE_VOTER;
	/* A member that leaves, or whose journal has failed, may be deleting its files. */
	if (member_is_silent(member) || member->stranger || o->nl->member_leaves ||
	    member->state == PAXOS_STATE_FAILED || o->count == PAXOS_NODE_MAX)
		return 0;
	o->member[o->count] = member->node == o->first ? o->member[0] : *member;
	o->member[member->node == o->first ? 0 : o->count] = *member;
	o->count++;
	return 0;
}

/* A helper of 0.2 answers only the slow question. A service that is down may lack its files. */
static uint64_t second_state(struct store *st, const struct paxosnl_member *member)
{
	struct holdings h;
	int rc = ask_holdings_quickly(st, member, &h);

	if (rc == -EOPNOTSUPP)
		rc = ask_holdings(st, member, &h);
	return rc || h.down ? 0 : h.state;
}

/**
 * second_limit - get the highest instance up to @to that a node may trim
 * @st: the node, whose file "durable" covers @to
 * @to: last instance that the caller wants to trim
 * @node: the member to ask first, 0 = any; set to the one with the newest state
 *
 * A state in the node's snapshot is a second copy already, so the members are asked only beyond it.
 */
uint64_t second_limit(struct store *st, uint64_t to, uint32_t *node)
{
	struct others o = { st->nl, *node };
	uint64_t limit = store_is_below(st, st->group.trim) ? 0 : store_saved(st), state;
	size_t i;

	if (limit >= to || paxosnl_member_dump(st->nl, st->name, other_cb, &o))
		return MIN(limit, to);
	if (!o.votes)
		return to;
	for (i = 0; i < o.count && limit < to; i++) {
		state = second_state(st, &o.member[i]);
		if (state > limit) {
			limit = state;
			*node = o.member[i].node;
		}
	}
	return MIN(limit, to);
}

/*
 * Lower @to to the log of a member whose service is saving or loading. Its log fills meanwhile. If
 * the others overtook it, they would have to save, and would be overtaken in turn.
 */
uint64_t second_spare_busy(struct store *st, uint64_t to)
{
	const struct paxosnl_member *m;
	struct others o = { st->nl };
	struct holdings h;

	paxosnl_member_dump(st->nl, st->name, other_cb, &o);
	for (m = o.member; m < o.member + o.count; m++)
		if (m->prefix >= st->group.trim && m->prefix < to &&
		    !ask_holdings_quickly(st, m, &h) && h.busy)
			to = m->prefix;
	return to;
}
