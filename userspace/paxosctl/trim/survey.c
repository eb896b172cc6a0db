// SPDX-License-Identifier: GPL-2.0
/* Lists the members of a node, and asks their helpers what they have. */
#include <endian.h>
#include <errno.h>
#include <string.h>

#include "netlink/nl.h"
#include "trim.h"

static int survey_member_cb(const struct paxosnl_member *member, void *data)
{
	const uint32_t i = member->node - 1;
	struct survey *sv = data;

	if (i >= PAXOS_NODE_MAX)
		return 0;
	sv->member[i] = *member;
	sv->voters |= (uint64_t)(member->role == PAXOS_ROLE_VOTER) << i;
	sv->listed |= (uint64_t)!member->stranger << i;
	sv->up |= (uint64_t)(!member->stranger && !member_is_silent(member)) << i;
	sv->leaving |= (uint64_t)!!sv->st->nl->member_leaves << i;
	sv->failed |= (uint64_t)(member->state == PAXOS_STATE_FAILED) << i;
	sv->hanging |= (uint64_t)!!sv->st->nl->member_status.no_journal << i;
	return 0;
}

/* Returns 0 or a negative errno. After an error, any node may be a voter that is down. */
int survey_begin(struct survey *sv, struct store *st)
{
	int rc;

	memset(sv, 0, offsetof(struct survey, member));
	sv->st = st;
	rc = paxosnl_member_dump(st->nl, st->name, survey_member_cb, sv);
	if (rc)
		*sv = (struct survey){ st, .voters = UINT64_MAX };
	sv->how = HOLDINGS_QUICK;
	return rc;
}

/* Ask those of @whom that this survey has not asked yet. */
void survey_ask(struct survey *sv, uint64_t whom)
{
	uint32_t i;

	ask_all(sv->st, sv->member, whom & ~sv->asked, WANT_HOLDINGS, sv->how, sv->reply);
	sv->asked |= whom;
	for_each_index(i, whom)
		sv->answered |= (uint64_t)!sv->reply[i].error << i;
}

/* Voters that cannot be read never have enough copies. */
static struct trim_voters survey_pending(struct store *st, const struct paxosnl_group *g)
{
	const struct paxos_base_change *change;
	struct paxos_wire_change next;
	struct paxos_base base;

	if (!g->next_membership)
		return (struct trim_voters){ 0 };
	if (base_get(st->nl, st->name, g->prefix, &base))
		return (struct trim_voters){ UINT64_MAX };
	change = &base.change[PAXOS_BASE_PENDING];
	if (!change->instance)
		change = &base.change[PAXOS_BASE_IN_FORCE];
	memcpy(&next, change->bytes, sizeof(next));
	return (struct trim_voters){ be64toh(next.options.voters) ? : UINT64_MAX,
				     next.options.quorum_2 };
}

/* Another host may have got the member's address, or the member another disk. */
static bool survey_trusts(const struct survey *sv, uint32_t i)
{
	const struct holdings *h = &sv->reply[i].has;

	return h->extended && sv->member[i].has_incarnation &&
	       !memcmp(h->identity, sv->st->group.identity, sizeof(h->identity)) &&
	       !memcmp(h->incarnation, sv->member[i].incarnation, sizeof(h->incarnation));
}

/* Put the answers into the form of the rule. @own and @live are this node's copy and activity. */
struct trim_members survey_members(const struct survey *sv, uint64_t own, bool live)
{
	const uint32_t self = sv->st->group.node - 1;
	struct trim_members m = {
		sv->voters, sv->up & ~sv->leaving & ~sv->failed, sv->asked, sv->answered,
		.present = { UINT64_MAX }, .live = (uint64_t)live << self,
	};
	struct paxosnl_group g;
	uint32_t i;

	/* The helper reads its group through a channel, which tells no membership. */
	if (!paxosnl_group_get(sv->st->nl, sv->st->name, &g)) {
		m.present.nodes = sv->voters | (uint64_t)(g.role == PAXOS_ROLE_VOTER) << self;
		m.present.quorum_2 = g.quorum_2;
		m.pending = survey_pending(sv->st, &g);
	}
	m.copy[self] = own;
	/* The state of another log replaces no entry of this one. */
	m.unfit = sv->st->nl->differing & m.answered;
	for_each_index(i, m.answered & ~m.unfit)
		holdings_count(&m, i, &sv->reply[i].has, survey_trusts(sv, i));
	return m;
}
