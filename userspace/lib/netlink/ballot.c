// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Ballots. The kernel gives a ballot to one socket. Only that socket may make requests with the
 * ballot. When the socket is closed, the kernel drops the ballot.
 */
#include <errno.h>
#include <string.h>

#include "nl.h"

static struct nlmsghdr *ballot_request(struct paxosnl *nl, uint8_t command,
				       const char *group, uint64_t ballot)
{
	struct nlmsghdr *nlh = nl_request(nl, command, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_BALLOT_GROUP_NAME, group);
	if (ballot)
		mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_BALLOT, ballot);
	return nlh;
}

static int ballot_get_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			 void *data)
{
	const struct nlattr *tb[PAXOS_A_BALLOT_MAX + 1];
	struct paxosnl_ballot *ballot = data;

	nl_parse(nlh, tb, PAXOS_A_BALLOT_MAX);
	memset(ballot, 0, sizeof(*ballot));
	ballot->ballot = nl_u64(tb[PAXOS_A_BALLOT_BALLOT]);
	ballot->next = nl_u64(tb[PAXOS_A_BALLOT_NEXT]);
	ballot->voters = nl_u32(tb[PAXOS_A_BALLOT_VOTERS]);
	ballot->quorum_1 = nl_u32(tb[PAXOS_A_BALLOT_QUORUM_1]);
	ballot->quorum_2 = nl_u32(tb[PAXOS_A_BALLOT_QUORUM_2]);
	ballot->quorum_fast = nl_u32(tb[PAXOS_A_BALLOT_QUORUM_FAST]);
	/*
	 * Of these numbers, only the fast quorum may be 0. Refuse the reply if any other number is
	 * 0. With a quorum of 0, for example, a proposer would decide without any voter.
	 */
	if (!ballot->ballot || !ballot->next || !ballot->voters ||
	    !ballot->quorum_1 || !ballot->quorum_2)
		return nl_error(nl, -EBADMSG, NULL);
	return 0;
}

int paxosnl_ballot_get(struct paxosnl *nl, const char *group, uint64_t above,
		       struct paxosnl_ballot *ballot)
{
	struct nlmsghdr *nlh;

	nlh = ballot_request(nl, PAXOS_CMD_BALLOT_GET, group, 0);
	if (above)
		mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_ABOVE, above);
	return nl_talk(nl, nlh, ballot_get_cb, ballot);
}

int paxosnl_ballot_prepare(struct paxosnl *nl, const char *group,
			   uint64_t ballot, uint64_t instance, bool single)
{
	struct nlmsghdr *nlh;

	nlh = ballot_request(nl, PAXOS_CMD_BALLOT_PREPARE, group, ballot);
	mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_INSTANCE, instance);
	if (single)
		mnl_attr_put(nlh, PAXOS_A_BALLOT_SINGLE, 0, NULL);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_ballot_accept(struct paxosnl *nl, const char *group,
			  uint64_t ballot, uint64_t instance,
			  const struct paxosnl_proposal *proposal)
{
	struct nlmsghdr *nlh;

	if (proposal->value && proposal->length > PAXOS_VALUE_MAX)
		return nl_error(nl, -EMSGSIZE, "the value is too long");
	nlh = ballot_request(nl, PAXOS_CMD_BALLOT_ACCEPT, group, ballot);
	mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_INSTANCE, instance);
	mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_CLIENT, proposal->client);
	mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_SEQUENCE, proposal->sequence);
	if (proposal->value) {
		mnl_attr_put_u32(nlh, PAXOS_A_BALLOT_KIND, proposal->kind);
		mnl_attr_put(nlh, PAXOS_A_BALLOT_VALUE, proposal->length,
			     proposal->value);
	} else {
		mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_DIGEST, proposal->digest);
	}
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_ballot_grant(struct paxosnl *nl, const char *group, uint64_t ballot,
			 uint64_t instance)
{
	struct nlmsghdr *nlh;

	nlh = ballot_request(nl, PAXOS_CMD_BALLOT_GRANT, group, ballot);
	mnl_attr_put_u64(nlh, PAXOS_A_BALLOT_INSTANCE, instance);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_ballot_renew(struct paxosnl *nl, const char *group, uint64_t ballot)
{
	return nl_talk(nl, ballot_request(nl, PAXOS_CMD_BALLOT_RENEW, group,
					  ballot), NULL, NULL);
}

int paxosnl_ballot_del(struct paxosnl *nl, const char *group, uint64_t ballot)
{
	return nl_talk(nl, ballot_request(nl, PAXOS_CMD_BALLOT_DEL, group,
					  ballot), NULL, NULL);
}
