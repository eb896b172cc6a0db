/* SPDX-License-Identifier: GPL-2.0 */
/* Parts of netlink messages that replies and events share. */
#ifndef _PAXOS_NLMSG_H
#define _PAXOS_NLMSG_H

#include <linux/types.h>

struct genl_family;
struct paxos_group;
struct sk_buff;

/* Space in bytes for the attributes of a group, of a member, and of most events. */
#define PAXOS_NLMSG_GROUP_SIZE	(1168 + 2 * PAXOS_PATH_MAX)
#define PAXOS_NLMSG_MEMBER_SIZE	512
#define PAXOS_NLMSG_EVENT_SIZE	256

/* Indexes of the multicast groups in the family's table. */
enum {
	PAXOS_NLGRP_DECIDED,
	PAXOS_NLGRP_EVENTS,
};

/* Defined in netlink/family.c, because it refers to the handlers. */
extern struct genl_family paxos_netlink_family;

struct sk_buff *paxos_nlmsg_new(u8 cmd, size_t size, void **head);
struct sk_buff *paxos_nlmsg_new_event(u8 cmd, size_t size, const struct paxos_group *group,
				      void **head);
int paxos_nlmsg_put_u64(struct sk_buff *skb, int attr, u64 value);
int paxos_nlmsg_put_instance(struct sk_buff *skb, const struct paxos_group *group, int attr,
			     u64 instance);
int paxos_nlmsg_put_group(struct sk_buff *skb, const struct paxos_group *group);
int paxos_nlmsg_fill_group(struct sk_buff *skb, struct paxos_group *group, bool admin);
int paxos_nlmsg_fill_member(struct sk_buff *skb, struct paxos_group *group, u8 node, bool admin);

#endif
