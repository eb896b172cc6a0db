// SPDX-License-Identifier: GPL-2.0
/* Lists the members of a node, and asks their helpers what they have. */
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
	return rc;
}

/* No question is repeated. A helper of 0.2 answers only a caller that @insists, which is slow. */
void survey_ask(struct survey *sv, uint64_t whom, bool insists)
{
	uint64_t old = 0;
	uint32_t i;

	ask_all(sv->st, sv->member, whom & ~sv->asked, WANT_HOLDINGS, HOLDINGS_QUICK, sv->reply);
	for_each_index(i, whom)
		old |= (uint64_t)(insists && sv->reply[i].error == -EOPNOTSUPP) << i;
	ask_all(sv->st, sv->member, old, WANT_HOLDINGS, HOLDINGS_VERIFIED, sv->reply);
	sv->asked |= whom;
	for_each_index(i, whom)
		sv->answered |= (uint64_t)!sv->reply[i].error << i;
}
