// SPDX-License-Identifier: LGPL-2.1-or-later
/* Members: the other nodes of a group. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "nl.h"

#define STATUS_SIZE_MIN	12	/* of the shortest struct paxosnl_member_status */

struct member_dump {
	paxosnl_member_cb cb;
	void *data;
};

void member_decode(struct paxosnl *nl, const struct nlmsghdr *nlh, struct paxosnl_member *member)
{
	const struct nlattr *tb[PAXOS_A_MEMBER_MAX + 1];

	nl_parse(nlh, tb, PAXOS_A_MEMBER_MAX);
	memset(member, 0, sizeof(*member));
	member->group_id = nl_u32(tb[PAXOS_A_MEMBER_GROUP_ID]);
	member->group = nl_string(tb[PAXOS_A_MEMBER_GROUP_NAME]);
	member->node = nl_u32(tb[PAXOS_A_MEMBER_NODE]);
	nl_address(&member->address, tb[PAXOS_A_MEMBER_IPV4],
		   tb[PAXOS_A_MEMBER_IPV6], tb[PAXOS_A_MEMBER_PORT]);
	member->role = nl_u32(tb[PAXOS_A_MEMBER_ROLE]);
	member->has_state = tb[PAXOS_A_MEMBER_STATE];
	member->state = nl_u32(tb[PAXOS_A_MEMBER_STATE]);
	member->has_incarnation = nl_bytes(tb[PAXOS_A_MEMBER_INCARNATION],
					   member->incarnation,
					   sizeof(member->incarnation));
	member->prefix = nl_u64(tb[PAXOS_A_MEMBER_PREFIX]);
	member->trim = nl_u64(tb[PAXOS_A_MEMBER_TRIM]);
	member->has_heard = tb[PAXOS_A_MEMBER_HEARD];
	member->heard = nl_u64(tb[PAXOS_A_MEMBER_HEARD]);
	member->follows = nl_u64(tb[PAXOS_A_MEMBER_FOLLOWS]);
	member->has_answered = tb[PAXOS_A_MEMBER_ANSWERED];
	member->answered = nl_u64(tb[PAXOS_A_MEMBER_ANSWERED]);
	member->stranger = tb[PAXOS_A_MEMBER_STRANGER];
	member->saved = tb[PAXOS_A_MEMBER_SAVED] ? nl_u64(tb[PAXOS_A_MEMBER_SAVED]) :
						   member->prefix;
	member->counts = tb[PAXOS_A_MEMBER_COUNTS];
	member->twins = tb[PAXOS_A_MEMBER_TWINS];
	member->lag = nl_u64(tb[PAXOS_A_MEMBER_LAG]);
	nl->member_outdated = tb[PAXOS_A_MEMBER_OUTDATED];
	nl->member_leaves = tb[PAXOS_A_MEMBER_LEAVES];
	nl->member_has_journal = tb[PAXOS_A_MEMBER_SAVED];
	nl->member_no_trains = tb[PAXOS_A_MEMBER_NO_TRAINS];
	nl->member_loss = nl_u32(tb[PAXOS_A_MEMBER_LOSS]);
	snprintf(nl->member_version, sizeof(nl->member_version), "%s",
		 nl_string(tb[PAXOS_A_MEMBER_VERSION]) ? : "");
	nl->member_status.has_round_trip = tb[PAXOS_A_MEMBER_ROUND_TRIP];
	nl->member_status.round_trip = nl_u32(tb[PAXOS_A_MEMBER_ROUND_TRIP]);
	nl->member_status.no_journal = tb[PAXOS_A_MEMBER_NO_JOURNAL];
}

int paxosnl_member_status(const struct paxosnl *nl, struct paxosnl_member_status *status)
{
	const uint32_t size = status->size;

	if (size < STATUS_SIZE_MIN)
		return -EINVAL;
	memset(status, 0, size);
	memcpy(status, &nl->member_status, MIN(size, sizeof(*status)));
	status->size = size;
	return 0;
}

const char *paxosnl_member_version(const struct paxosnl *nl)
{
	return nl->member_version[0] ? nl->member_version : NULL;
}

static struct nlmsghdr *member_request(struct paxosnl *nl, uint8_t command,
				       const char *group, uint32_t node)
{
	struct nlmsghdr *nlh = nl_request(nl, command, 0);

	mnl_attr_put_strz(nlh, PAXOS_A_MEMBER_GROUP_NAME, group);
	mnl_attr_put_u32(nlh, PAXOS_A_MEMBER_NODE, node);
	return nlh;
}

static int member_get_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			 void *data)
{
	struct paxosnl_member *member = data;

	member_decode(nl, nlh, member);
	if (!member->group || !nl_is_node(member->node))
		return nl_error(nl, -EBADMSG, NULL);
	return 0;
}

static int member_dump_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
			  void *data)
{
	struct member_dump *dump = data;
	struct paxosnl_member member;
	int rc = member_get_cb(nl, nlh, &member);

	return rc ? rc : dump->cb(&member, dump->data);
}

int paxosnl_member_get(struct paxosnl *nl, const char *group, uint32_t node,
		       struct paxosnl_member *member)
{
	return nl_talk(nl, member_request(nl, PAXOS_CMD_MEMBER_GET, group, node),
		       member_get_cb, member);
}

int paxosnl_member_dump(struct paxosnl *nl, const char *group,
			paxosnl_member_cb cb, void *data)
{
	struct member_dump dump = { .cb = cb, .data = data };
	struct nlmsghdr *nlh = nl_request(nl, PAXOS_CMD_MEMBER_GET, 0);

	if (group)
		mnl_attr_put_strz(nlh, PAXOS_A_MEMBER_GROUP_NAME, group);
	return nl_dump(nl, nlh, member_dump_cb, &dump);
}

int paxosnl_member_new(struct paxosnl *nl, const struct paxosnl_member *member)
{
	struct nlmsghdr *nlh;

	nlh = member_request(nl, PAXOS_CMD_MEMBER_NEW, member->group,
			     member->node);
	nl_put_address(nlh, PAXOS_A_MEMBER_IPV4, PAXOS_A_MEMBER_IPV6,
		       PAXOS_A_MEMBER_PORT, &member->address);
	if (member->role)
		mnl_attr_put_u32(nlh, PAXOS_A_MEMBER_ROLE, member->role);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_member_set(struct paxosnl *nl, const struct paxosnl_member *member)
{
	struct nlmsghdr *nlh;

	nlh = member_request(nl, PAXOS_CMD_MEMBER_SET, member->group,
			     member->node);
	nl_put_address(nlh, PAXOS_A_MEMBER_IPV4, PAXOS_A_MEMBER_IPV6,
		       PAXOS_A_MEMBER_PORT, &member->address);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_member_role(struct paxosnl *nl, const char *group, uint32_t node, uint32_t role)
{
	struct nlmsghdr *nlh = member_request(nl, PAXOS_CMD_MEMBER_ROLE, group, node);

	if (role)
		mnl_attr_put_u32(nlh, PAXOS_A_MEMBER_ROLE, role);
	return nl_talk(nl, nlh, NULL, NULL);
}

int paxosnl_member_del(struct paxosnl *nl, const char *group, uint32_t node)
{
	return nl_talk(nl, member_request(nl, PAXOS_CMD_MEMBER_DEL, group, node),
		       NULL, NULL);
}

int member_note_compared(struct paxosnl *nl, const char *group, uint32_t node, uint64_t instance,
			 bool differs)
{
	struct nlmsghdr *nlh = member_request(nl, PAXOS_CMD_MEMBER_COMPARED, group, node);

	mnl_attr_put_u64(nlh, PAXOS_A_MEMBER_PREFIX, instance);
	if (differs)
		mnl_attr_put(nlh, PAXOS_A_MEMBER_DIVERGED, 0, NULL);
	return nl_talk(nl, nlh, NULL, NULL);
}
