// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * This file makes the requests that concern leaders. They get the leader of a group, make this node
 * resign, or ask the members which leader they follow.
 */
#include <errno.h>
#include <string.h>

#include "leader.h"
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
	nl->round_trip = nl_u32(tb[PAXOS_A_LEADER_ROUND_TRIP]);
	nl->expected = tb[PAXOS_A_LEADER_EXPECTED];
	nl->candidate = nl_u32(tb[PAXOS_A_LEADER_CANDIDATE]);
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

static void costs_copy(void *to, size_t size, const struct nlattr *attr)
{
	if (attr && mnl_attr_get_payload_len(attr) == size)
		memcpy(to, mnl_attr_get_payload(attr), size);
}

static int costs_cb(struct paxosnl *nl, const struct nlmsghdr *nlh, void *data)
{
	const struct nlattr *tb[PAXOS_A_LEADER_MAX + 1];
	struct placement_view *view = data;

	nl_parse(nlh, tb, PAXOS_A_LEADER_MAX);
	if (nl_u32(tb[PAXOS_A_LEADER_NODE]) > PAXOS_NODE_MAX)
		return nl_error(nl, -EBADMSG, NULL);
	view->leader = nl_u32(tb[PAXOS_A_LEADER_NODE]);
	view->leads = view->leader && tb[PAXOS_A_LEADER_FIRST];
	view->loaded = tb[PAXOS_A_LEADER_LOADED];
	view->behind = nl_u64(tb[PAXOS_A_LEADER_BEHIND]);
	costs_copy(view->cost, sizeof(view->cost), tb[PAXOS_A_LEADER_COSTS]);
	costs_copy(view->latency, sizeof(view->latency), tb[PAXOS_A_LEADER_LATENCIES]);
	costs_copy(view->priority, sizeof(view->priority), tb[PAXOS_A_LEADER_PRIORITIES]);
	return 0;
}

int leader_costs(struct paxosnl *nl, const char *group, struct placement_view *view)
{
	memset(view, 0, sizeof(*view));
	return nl_talk(nl, leader_request(nl, PAXOS_CMD_LEADER_GET, group), costs_cb, view);
}

int leader_offer(struct paxosnl *nl, const char *group, uint32_t priority, bool places, bool drain,
		 struct placement_view *view)
{
	struct nlmsghdr *nlh = leader_request(nl, PAXOS_CMD_LEADER_OFFER, group);

	mnl_attr_put_u32(nlh, PAXOS_A_LEADER_PRIORITY, places ? priority : 0);
	if (priority && !places)
		mnl_attr_put_u32(nlh, PAXOS_A_LEADER_CANDIDATE, priority);
	if (drain)
		mnl_attr_put(nlh, PAXOS_A_LEADER_DRAIN, 0, "");
	memset(view, 0, sizeof(*view));
	return nl_talk(nl, nlh, costs_cb, view);
}

int leader_expect(struct paxosnl *nl, const char *group)
{
	return nl_talk(nl, leader_request(nl, PAXOS_CMD_LEADER_EXPECT, group), NULL, NULL);
}

int leader_abstain(struct paxosnl *nl, const char *group, uint32_t ms)
{
	struct nlmsghdr *nlh = leader_request(nl, PAXOS_CMD_LEADER_ABSTAIN, group);

	mnl_attr_put_u32(nlh, PAXOS_A_LEADER_DURATION, ms);
	return nl_talk(nl, nlh, NULL, NULL);
}

int leader_hand_over(struct paxosnl *nl, const char *group, uint32_t successor)
{
	struct nlmsghdr *nlh = leader_request(nl, PAXOS_CMD_LEADER_RESIGN, group);

	mnl_attr_put_u32(nlh, PAXOS_A_LEADER_SUCCESSOR, successor);
	return nl_talk(nl, nlh, NULL, NULL);
}
