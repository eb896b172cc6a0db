// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * This file makes the requests that concern leaders. They get the leader of a group, make this node
 * resign, or ask the members which leader they follow.
 */
#include <errno.h>
#include <string.h>

#include "nl.h"

struct leader_dump {
	paxosnl_leader_cb cb;
	void *data;
};

void leader_decode(struct paxosnl *nl, const struct nlmsghdr *nlh, struct paxosnl_leader *leader)
{
	const struct nlattr *tb[PAXOS_A_LEADER_MAX + 1];

	nl_parse(nlh, tb, PAXOS_A_LEADER_MAX);
	memset(leader, 0, sizeof(*leader));
	leader->group_id = nl_u32(tb[PAXOS_A_LEADER_GROUP_ID]);
	leader->group = nl_string(tb[PAXOS_A_LEADER_GROUP_NAME]);
	leader->node = nl_u32(tb[PAXOS_A_LEADER_NODE]);
	leader->ballot = nl_u64(tb[PAXOS_A_LEADER_BALLOT]);
	leader->heard = nl_u64(tb[PAXOS_A_LEADER_HEARD]);
	leader->leads = tb[PAXOS_A_LEADER_FIRST];
	leader->first = nl_u64(tb[PAXOS_A_LEADER_FIRST]);
	leader->next = nl_u64(tb[PAXOS_A_LEADER_NEXT]);
	leader->number = nl_u64(tb[PAXOS_A_LEADER_NUMBER]);
	leader->quorum = nl_u64(tb[PAXOS_A_LEADER_QUORUM]);
	leader->followed = nl_u32(tb[PAXOS_A_LEADER_FOLLOWED]);
	leader->relay = nl_u32(tb[PAXOS_A_LEADER_RELAY]);
	nl->successor = nl_u32(tb[PAXOS_A_LEADER_SUCCESSOR]);
}

static struct nlmsghdr *leader_request(struct paxosnl *nl, uint8_t command,
				       const char *group)
{
	struct nlmsghdr *nlh = nl_request(nl, command, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_LEADER_GROUP_NAME, group);
	return nlh;
}

static int leader_get_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			 void *data)
{
	struct paxosnl_leader *leader = data;

	leader_decode(nl, nlh, leader);
	if (!leader->group)
		return nl_error(nl, -EBADMSG, NULL);
	return 0;
}

static int leader_dump_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			  void *data)
{
	struct leader_dump *dump = data;
	struct paxosnl_leader leader;
	int rc = leader_get_cb(nl, nlh, &leader);

	return rc ? rc : dump->cb(&leader, dump->data);
}

int paxosnl_leader_get(struct paxosnl *nl, const char *group,
		       struct paxosnl_leader *leader)
{
	return nl_talk(nl, leader_request(nl, PAXOS_CMD_LEADER_GET, group),
		       leader_get_cb, leader);
}

int paxosnl_leader_dump(struct paxosnl *nl, paxosnl_leader_cb cb, void *data)
{
	struct leader_dump dump = { .cb = cb, .data = data };

	return nl_dump(nl, nl_request(nl, PAXOS_CMD_LEADER_GET, 0),
		       leader_dump_cb, &dump);
}

int paxosnl_leader_resign(struct paxosnl *nl, const char *group)
{
	return nl_talk(nl, leader_request(nl, PAXOS_CMD_LEADER_RESIGN, group),
		       NULL, NULL);
}

int paxosnl_leader_ask(struct paxosnl *nl, const char *group)
{
	return nl_talk(nl, leader_request(nl, PAXOS_CMD_LEADER_ASK, group),
		       NULL, NULL);
}
