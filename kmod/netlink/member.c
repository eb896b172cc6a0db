// SPDX-License-Identifier: GPL-2.0
/* Netlink requests for members. */

#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "control/owner.h"
#include "control/peer.h"
#include "control/submit.h"
#include "family.h"
#include "free.h"
#include "group/addr.h"
#include "group/group.h"
#include "group/pernet.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"
#include "output/notify.h"

static int settle(struct paxos_group *group, struct netlink_ext_ack *extack)
{
	const int error = paxos_peer_settle(group);

	if (error)
		return paxos_nl_refuse(extack, error, NULL, "no memory for the group's members");
	return 0;
}

/* Every request for one member begins here, so this also brings the members up to date. */
static int get_node(struct genl_info *info, u8 *node)
{
	struct nlattr *attr = info->attrs[PAXOS_A_MEMBER_NODE];

	if (!attr)
		return paxos_nl_missing(info->extack, PAXOS_A_MEMBER_NODE, "the node is missing");
	*node = nla_get_u32(attr);
	return settle(paxos_nl_group(info), info->extack);
}

static int no_member(struct genl_info *info, u8 node)
{
	NL_SET_BAD_ATTR(info->extack, info->attrs[PAXOS_A_MEMBER_NODE]);
	paxos_extack_format(info->extack, "the group has no such member",
			    "the group has no member %u", node);
	return -ENOENT;
}

int paxos_nl_member_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct sk_buff *reply;
	void *head;
	int error;
	u8 node;

	error = get_node(info, &node);
	if (error)
		return error;
	head = paxos_nl_reply_begin(&reply, PAXOS_NLMSG_MEMBER_SIZE, info, PAXOS_CMD_MEMBER_GET);
	if (IS_ERR(head))
		return PTR_ERR(head);
	error = paxos_nlmsg_fill_member(reply, paxos_nl_group(info), node,
					netlink_net_capable(skb, CAP_NET_ADMIN));
	error = paxos_nl_reply_end(reply, head, error, info);
	return error == -ENOENT ? no_member(info, node) : error;
}

static int dump_members(struct sk_buff *skb, struct netlink_callback *cb,
			struct paxos_group *group)
{
	const bool admin = netlink_net_capable(cb->skb, CAP_NET_ADMIN);
	struct paxos_nl_cursor *c = paxos_nl_cursor(cb);
	void *head;
	int error;

	error = settle(group, cb->extack);
	if (error)
		return error;
	for (; c->node < PAXOS_NODE_MAX; c->node++) {
		head = paxos_nl_dump_message(skb, cb, PAXOS_CMD_MEMBER_GET);
		if (!head)
			return -EMSGSIZE;
		error = paxos_nlmsg_fill_member(skb, group, c->node + 1, admin);
		if (error)
			genlmsg_cancel(skb, head);
		else
			genlmsg_end(skb, head);
		if (error && error != -ENOENT)
			return error;
	}
	return 0;
}

int paxos_nl_member_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct nlattr **attrs = paxos_genl_dump_attrs(cb);
	struct paxos_net *home = paxos_nl_home(skb);
	struct paxos_group *group;
	int error;

	if (attrs[PAXOS_A_MEMBER_NODE])
		return paxos_nl_refuse(cb->extack, -EINVAL, attrs[PAXOS_A_MEMBER_NODE],
				       "a dump covers all members: do not set node");
	if (!attrs[PAXOS_A_GROUP_ID] && !attrs[PAXOS_A_GROUP_NAME])
		return paxos_nl_dump_groups(skb, cb, dump_members);
	group = paxos_nl_find_group(home, attrs, cb->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	paxos_nl_dump_begin(home, cb);
	error = dump_members(skb, cb, group);
	paxos_group_put(group);
	return skb->len ? skb->len : error;
}

int paxos_nl_member_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	u8 role = PAXOS_ROLE_VOTER;
	struct paxos_addr addr;
	int error;
	u8 node;

	if (info->attrs[PAXOS_A_MEMBER_ROLE])
		role = nla_get_u32(info->attrs[PAXOS_A_MEMBER_ROLE]);
	error = get_node(info, &node) ? :
		paxos_nl_get_addr(info, PAXOS_A_MEMBER_IPV4, PAXOS_A_MEMBER_IPV6,
				  PAXOS_A_MEMBER_PORT, &addr) ? :
		paxos_peer_add(group, node, role, &addr, info->extack);
	if (error)
		return error;
	paxos_net_changed(paxos_nl_home(skb));
	paxos_notify_member(group, node);
	return 0;
}

int paxos_nl_member_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	struct paxos_addr addr;
	int error;
	u8 node;

	error = get_node(info, &node) ? :
		paxos_nl_get_addr(info, PAXOS_A_MEMBER_IPV4, PAXOS_A_MEMBER_IPV6,
				  PAXOS_A_MEMBER_PORT, &addr) ? :
		paxos_peer_set(group, node, &addr, info->extack);
	if (!error)
		paxos_notify_member(group, node);
	return error;
}

int paxos_nl_member_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	int error;
	u8 node;

	error = get_node(info, &node) ? : paxos_peer_del(group, node, info->extack);
	if (error)
		return error;
	paxos_net_changed(paxos_nl_home(skb));
	paxos_notify_member_del(group, node);
	return 0;
}

int paxos_nl_member_role_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	struct nlattr *attr = info->attrs[PAXOS_A_MEMBER_ROLE];
	struct paxos_event event = {
		.type = PAXOS_EVENT_CHANGE,
		.change.role = attr ? nla_get_u32(attr) : 0,
	};

	return get_node(info, &event.change.node) ? :
	       paxos_owner_submits(group, info->snd_portid, info->extack) ? :
	       paxos_submit_change(group, info->snd_portid, &event, info->extack);
}

int paxos_nl_member_compared_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_COMPARED,
		.compared.differs = nla_get_flag(info->attrs[PAXOS_A_MEMBER_DIVERGED]),
	};
	u64 number = 0;
	const int error = get_node(info, &event.compared.node) ? :
			  paxos_nl_get_u64(info, PAXOS_A_MEMBER_PREFIX, "the prefix is missing",
					   &number);

	event.compared.instance = paxos_group_instance(paxos_nl_group(info), number, false);
	return error ? : paxos_nl_step(info, &event);
}
