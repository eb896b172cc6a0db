// SPDX-License-Identifier: GPL-2.0
/*
 * This file defines the generic netlink family, and common functions for the handlers in
 * netlink_*.c. Requests run in parallel. Policies and operations are generated from the spec, see
 * netlink_gen.c.
 */

#include <linux/module.h>
#include <linux/netlink.h>
#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "control/owner.h"
#include "family.h"
#include "free.h"
#include "group/addr.h"
#include "group/group.h"
#include "group/pernet.h"
#include "netlink_gen.h"
#include "output/decided.h"
#include "output/nlmsg.h"
#include "run.h"

/*
 * The attributes for the group's id and name have the same numbers in every attribute set, so one
 * function can read them from any request.
 */
#define BEGINS_WITH_GROUP(set)							\
	static_assert((int)PAXOS_A_##set##_GROUP_ID == PAXOS_A_GROUP_ID &&	\
		      (int)PAXOS_A_##set##_GROUP_NAME == PAXOS_A_GROUP_NAME)
BEGINS_WITH_GROUP(MEMBER);
BEGINS_WITH_GROUP(ENTRY);
BEGINS_WITH_GROUP(BALLOT);
BEGINS_WITH_GROUP(LEADER);
BEGINS_WITH_GROUP(BARRIER);
BEGINS_WITH_GROUP(SUBMIT);
BEGINS_WITH_GROUP(CHANNEL);
BEGINS_WITH_GROUP(COUNTER);
BEGINS_WITH_GROUP(SNAPSHOT);

/**
 * paxos_nl_refuse - set the reason and the attribute for a refused request
 * @extack: filled in with @attr and @text; may be NULL
 * @error: a negative errno
 * @attr: the invalid attribute, or NULL
 * @text: the reason, a constant string
 *
 * Return: @error.
 */
int paxos_nl_refuse(struct netlink_ext_ack *extack, int error, const struct nlattr *attr,
		    const char *text)
{
	NL_SET_BAD_ATTR(extack, attr);
	paxos_extack_text(extack, text);
	return error;
}

/**
 * paxos_nl_missing - refuse a request that lacks an attribute
 * @extack: set to the reason; may be NULL
 * @attr: number of the missing attribute
 * @text: the reason, a constant string; the string must name the attribute, because programs show
 *	it rather than the number in @attr
 *
 * Return: -EINVAL.
 */
int paxos_nl_missing(struct netlink_ext_ack *extack, int attr, const char *text)
{
	NL_SET_ERR_ATTR_MISS(extack, NULL, attr);
	paxos_extack_text(extack, text);
	return -EINVAL;
}

/**
 * paxos_nl_find_group - find the group that a request names
 * @home: the namespace's state
 * @attrs: attributes of the request: the group's id, its name, or both
 * @extack: set to the reason on failure
 *
 * Context: process.
 * Return: the group with a reference, or an error pointer.
 */
struct paxos_group *paxos_nl_find_group(struct paxos_net *home, struct nlattr **attrs,
					struct netlink_ext_ack *extack)
{
	struct nlattr *id = attrs[PAXOS_A_GROUP_ID], *name = attrs[PAXOS_A_GROUP_NAME];
	struct paxos_group *group;

	if (name) {
		group = paxos_group_find_name(home, nla_data(name));
		if (!group) {
			NL_SET_BAD_ATTR(extack, name);
			paxos_extack_format(extack, "no group has this name", "no group named %s",
					    (const char *)nla_data(name));
			return ERR_PTR(-ENOENT);
		}
		if (id && nla_get_u32(id) != group->id) {
			paxos_group_put(group);
			return ERR_PTR(paxos_nl_refuse(extack, -EINVAL, id,
						       "name and id belong to different groups"));
		}
		return group;
	}
	if (!id)
		return ERR_PTR(paxos_nl_missing(extack, PAXOS_A_GROUP_NAME,
						"the group is missing: set its name or id"));
	group = paxos_group_find_id(home, nla_get_u32(id));
	if (!group) {
		NL_SET_BAD_ATTR(extack, id);
		paxos_extack_format(extack, "no group has this id", "no group with id %u",
				    nla_get_u32(id));
		return ERR_PTR(-ENOENT);
	}
	return group;
}

/*
 * A group is offline until it has read its journal. The worker that reads the journal uses the pool
 * without the group's lock, so no request may use the pool meanwhile. An offline group can
 * therefore only be shown and deleted.
 */
static const char *why_not_now(const struct paxos_group *group, u8 cmd)
{
	switch (cmd) {
	case PAXOS_CMD_GROUP_GET:
	case PAXOS_CMD_GROUP_DEL:
	case PAXOS_CMD_MEMBER_GET:
	case PAXOS_CMD_LEADER_GET:
	case PAXOS_CMD_COUNTER_GET:
		return NULL;
	default:
		return paxos_group_why_offline(group);
	}
}

/* Finds the group for the handler. Skips group-new, whose group does not exist yet. */
static int begin_request(const struct paxos_genl_ops *ops, struct sk_buff *skb,
			 struct genl_info *info)
{
	struct paxos_group *group;
	const char *why;

	if (info->genlhdr->cmd == PAXOS_CMD_GROUP_NEW)
		return 0;
	group = paxos_nl_find_group(paxos_nl_home(skb), info->attrs, info->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	why = why_not_now(group, info->genlhdr->cmd);
	if (why) {
		paxos_group_put(group);
		return paxos_nl_refuse(info->extack, -ENOMEDIUM, NULL, why);
	}
	/* The reply must not overtake an event. Other requests are open to all, and run no step. */
	if (ops->flags & GENL_UNS_ADMIN_PERM)
		paxos_decided_sync(group);
	info->user_ptr[0] = group;
	return 0;
}

static void end_request(const struct paxos_genl_ops *ops, struct sk_buff *skb,
			struct genl_info *info)
{
	const bool takes_key = ops->cmd == PAXOS_CMD_GROUP_NEW || ops->cmd == PAXOS_CMD_GROUP_SET;
	struct nlattr *key = takes_key ? info->attrs[PAXOS_A_GROUP_KEY] : NULL;

	/* Netlink frees the request without clearing it. */
	if (key)
		memzero_explicit(nla_data(key), nla_len(key));
	if (info->user_ptr[0])
		paxos_group_put(info->user_ptr[0]);
}

/**
 * paxos_nl_result - if a step has refused a request, set the error text for the reply
 * @info: the request
 * @event: the event that the step has processed
 * @error: result of the step
 *
 * Return: @error.
 */
int paxos_nl_result(struct genl_info *info, const struct paxos_event *event, int error)
{
	struct netlink_ext_ack *extack = info->extack;
	const char *why = event->why;
	u64 instance;

	if (!error || !why)
		return error;
	instance = paxos_group_number(paxos_nl_group(info), event->instance);
	if (event->node && instance)
		paxos_extack_format(extack, why, "%s: node %u, instance %llu", why, event->node,
				    instance);
	else if (event->node)
		paxos_extack_format(extack, why, "%s: node %u", why, event->node);
	else if (instance)
		paxos_extack_format(extack, why, "%s: instance %llu", why, instance);
	else
		paxos_extack_text(extack, why);
	return error;
}

/**
 * paxos_nl_step - run one step of the request's group
 * @info: the request
 * @event: the event
 *
 * Context: process.
 * Return: 0 or a negative errno.
 */
int paxos_nl_step(struct genl_info *info, struct paxos_event *event)
{
	return paxos_nl_result(info, event, paxos_group_step(paxos_nl_group(info), event));
}

/**
 * paxos_nl_get_u64 - read a mandatory number
 * @info: the request
 * @attr: the attribute
 * @text: the reason if the attribute is missing, a constant string
 * @value: set to the number
 *
 * Return: 0 or -EINVAL.
 */
int paxos_nl_get_u64(struct genl_info *info, int attr, const char *text, u64 *value)
{
	if (!info->attrs[attr])
		return paxos_nl_missing(info->extack, attr, text);
	*value = nla_get_u64(info->attrs[attr]);
	return 0;
}

/**
 * paxos_nl_get_addr - read an address and a port
 * @info: the request
 * @ipv4: attribute with an IPv4 address
 * @ipv6: attribute with an IPv6 address
 * @port: attribute with the port; if the attribute is missing, the port is PAXOS_DEFAULT_PORT
 * @addr: set to the address
 *
 * Return: 0 or -EINVAL.
 */
int paxos_nl_get_addr(struct genl_info *info, int ipv4, int ipv6, int port, struct paxos_addr *addr)
{
	struct nlattr **attrs = info->attrs;

	memset(addr, 0, sizeof(*addr));
	if (attrs[ipv4] && attrs[ipv6])
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[ipv6],
				       "both ipv4 and ipv6 are set: use one of them");
	if (attrs[ipv4]) {
		addr->family = AF_INET;
		addr->v4 = nla_get_in_addr(attrs[ipv4]);
	} else if (attrs[ipv6]) {
		addr->family = AF_INET6;
		addr->v6 = nla_get_in6_addr(attrs[ipv6]);
	} else {
		return paxos_nl_missing(info->extack, ipv4,
					"the address is missing: set ipv4 or ipv6");
	}
	addr->port = attrs[port] ? nla_get_be16(attrs[port]) : htons(PAXOS_DEFAULT_PORT);
	if (!addr->port)
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[port],
				       "invalid port: expected 1 to 65535, not 0");
	return 0;
}

/**
 * paxos_nl_check_value - check the length of a value
 * @info: the request
 * @bytes: attribute with the bytes of the value
 *
 * Return: 0 or -EMSGSIZE.
 */
int paxos_nl_check_value(struct genl_info *info, const struct nlattr *bytes)
{
	u32 length = nla_len(bytes);

	if (length <= PAXOS_VALUE_MAX)
		return 0;
	NL_SET_BAD_ATTR(info->extack, bytes);
	paxos_extack_format(info->extack, "the value is longer than 32768 bytes",
			    "the value has %u bytes: at most %u are allowed", length,
			    PAXOS_VALUE_MAX);
	return -EMSGSIZE;
}

/**
 * paxos_nl_reply_begin - begin the reply to a request
 * @reply: set to the reply
 * @size: space for attributes in bytes
 * @info: the request
 * @cmd: command of the reply
 *
 * Return: the header for paxos_nl_reply_end(), or an error pointer.
 */
void *paxos_nl_reply_begin(struct sk_buff **reply, size_t size, struct genl_info *info, u8 cmd)
{
	void *head;

	*reply = genlmsg_new(size, GFP_KERNEL);
	if (!*reply)
		return ERR_PTR(-ENOMEM);
	head = genlmsg_put_reply(*reply, info, &paxos_netlink_family, 0, cmd);
	if (!head) {
		nlmsg_free(*reply);
		return ERR_PTR(-EMSGSIZE);
	}
	return head;
}

/* Like genlmsg_end(), which does not count the pages from paxos_nlpages_put(). */
void paxos_nl_message_end(struct sk_buff *skb, void *head)
{
	genlmsg_end(skb, head);
	nlmsg_hdr(skb)->nlmsg_len += skb->data_len;
}

/**
 * paxos_nl_reply_end - send the reply to a request, or drop it
 * @reply: the reply
 * @head: its header
 * @error: 0 = send the reply, otherwise drop it
 * @info: the request
 *
 * Return: 0 or a negative errno.
 */
int paxos_nl_reply_end(struct sk_buff *reply, void *head, int error, struct genl_info *info)
{
	if (error) {
		nlmsg_free(reply);
		return error;
	}
	paxos_nl_message_end(reply, head);
	return genlmsg_reply(reply, info);
}

/**
 * paxos_nl_reply - reply with one message about the request's group
 * @info: the request
 * @size: space for attributes in bytes
 * @cmd: command of the reply
 * @fill: adds the attributes
 *
 * Return: 0 or a negative errno.
 */
int paxos_nl_reply(struct genl_info *info, size_t size, u8 cmd,
		   int (*fill)(struct sk_buff *reply, struct paxos_group *group))
{
	struct sk_buff *reply;
	void *head = paxos_nl_reply_begin(&reply, size, info, cmd);

	if (IS_ERR(head))
		return PTR_ERR(head);
	return paxos_nl_reply_end(reply, head, fill(reply, paxos_nl_group(info)), info);
}

/**
 * paxos_nl_dump_begin - let netlink detect whether groups or members change during a dump
 * @home: the namespace's state
 * @cb: the dump; marked as interrupted if groups or members change before it ends
 */
void paxos_nl_dump_begin(struct paxos_net *home, struct netlink_callback *cb)
{
	/* Set bit 31, because netlink skips its check for changes if cb->seq is 0. */
	cb->seq = (u32)atomic_read(&home->generation) | 1U << 31;
}

/**
 * paxos_nl_dump_message - begin one object of a dump
 * @skb: the message
 * @cb: the dump
 * @cmd: command of the object
 *
 * Return: the header of the object, or NULL if the message is full.
 */
void *paxos_nl_dump_message(struct sk_buff *skb, struct netlink_callback *cb, u8 cmd)
{
	void *head = genlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq,
				 &paxos_netlink_family, NLM_F_MULTI, cmd);

	if (head && cb->seq)
		genl_dump_check_consistent(cb, head);
	return head;
}

/**
 * paxos_nl_check_dump - refuse a group id or name if the request dumps all groups
 * @cb: the dump
 *
 * Return: 0 or -EINVAL.
 */
int paxos_nl_check_dump(struct netlink_callback *cb)
{
	struct nlattr **attrs = paxos_genl_dump_attrs(cb);
	struct nlattr *attr = attrs[PAXOS_A_GROUP_ID] ? : attrs[PAXOS_A_GROUP_NAME];

	if (!attr)
		return 0;
	return paxos_nl_refuse(cb->extack, -EINVAL, attr,
			       "a dump covers all groups: do not set id or name");
}

/**
 * paxos_nl_dump_groups - dump objects of all groups
 * @skb: the message
 * @cb: the dump
 * @put: adds the objects of one group, beginning at the cursor, until the message is full
 *
 * Return: length of the message, 0 at the end of the dump, or a negative errno.
 */
int paxos_nl_dump_groups(struct sk_buff *skb, struct netlink_callback *cb,
			 int (*put)(struct sk_buff *skb, struct netlink_callback *cb,
				    struct paxos_group *group))
{
	struct paxos_net *home = paxos_nl_home(skb);
	struct paxos_nl_cursor *c = paxos_nl_cursor(cb);
	struct paxos_group *group;
	int error = 0;

	paxos_nl_dump_begin(home, cb);
	while (!c->done) {
		const u32 wanted = c->group;

		group = paxos_group_next(home, &c->group);
		if (!group) {
			c->done = true;
			break;
		}
		/*
		 * The cursor may point to a member of a group that no longer exists. The dump then
		 * continues with a later group, and must begin at the first member of that group.
		 */
		if (c->group != wanted)
			c->node = 0;
		error = put(skb, cb, group);
		paxos_group_put(group);
		if (error)
			break;
		c->node = 0;
		c->done = ++c->group == 0;
	}
	return skb->len ? skb->len : error;
}

static const struct genl_multicast_group mcgrps[] = {
	[PAXOS_NLGRP_DECIDED]	= { PAXOS_MCGRP_DECIDED, GENL_MCAST_CAP_NET_ADMIN },
	[PAXOS_NLGRP_EVENTS]	= { PAXOS_MCGRP_EVENTS, GENL_MCAST_CAP_NET_ADMIN },
};

struct genl_family paxos_netlink_family __ro_after_init = {
	.name		= PAXOS_GENL_NAME,
	.version	= PAXOS_GENL_VERSION,
	.netnsok	= true,
	.parallel_ops	= true,
	.module		= THIS_MODULE,
	.pre_doit	= begin_request,
	.post_doit	= end_request,
	.ops		= paxos_nl_ops,
	.n_ops		= ARRAY_SIZE(paxos_nl_ops),
	.mcgrps		= mcgrps,
	.n_mcgrps	= ARRAY_SIZE(mcgrps),
};

/*
 * Called when any netlink socket of the host closes. Drops the ballots, barriers and
 * submissions of the socket. P10, P11
 */
static int socket_closed(struct notifier_block *nb, unsigned long event, void *data)
{
	const struct netlink_notify *notify = data;

	if (event == NETLINK_URELEASE && notify->protocol == NETLINK_GENERIC)
		paxos_owner_gone(paxos_net(notify->net), notify->portid);
	return NOTIFY_DONE;
}

static struct notifier_block notifier = {
	.notifier_call = socket_closed,
};

/**
 * paxos_netlink_init - register the netlink family
 *
 * Must be called last, because requests may arrive before it returns.
 *
 * Return: 0 or a negative errno.
 */
int __init paxos_netlink_init(void)
{
	int error = netlink_register_notifier(&notifier);

	if (error)
		return error;
	error = genl_register_family(&paxos_netlink_family);
	if (error)
		netlink_unregister_notifier(&notifier);
	return error;
}

/**
 * paxos_netlink_uninit - unregister the netlink family
 *
 * Each group holds a reference to the module, so no group exists when the module is unloaded. Only
 * groups cause events, so no event can be sent either. No request is running when this function
 * returns.
 */
void paxos_netlink_uninit(void)
{
	genl_unregister_family(&paxos_netlink_family);
	netlink_unregister_notifier(&notifier);
}
