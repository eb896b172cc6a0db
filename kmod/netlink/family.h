/* SPDX-License-Identifier: GPL-2.0 */
/* The generic netlink family, and functions that the handlers in netlink_*.c share. */
#ifndef _PAXOS_FAMILY_H
#define _PAXOS_FAMILY_H

#include <linux/netlink.h>
#include <net/genetlink.h>
#include <net/sock.h>

#include <linux/paxos.h>

#include "group/pernet.h"

struct paxos_addr;
struct paxos_event;
struct paxos_group;

/* Space for a message without the bytes of a value, headers included. */
#define PAXOS_NL_MESSAGE_SIZE	256

/* Position of a dump. It holds no references, because userspace may never finish a dump. */
struct paxos_nl_cursor {
	u64 instance;	/* entries: next instance */
	u64 upto;	/* entries: last instance */
	u64 incarnation;	/* entries: incarnation of the group */
	u32 group;	/* id of the next group; entries: id of the dumped group */
	u8 node;	/* members: id of the next member, less 1 */
	bool begun;
	bool done;
};

static_assert(sizeof(struct paxos_nl_cursor) <= sizeof_field(struct netlink_callback, ctx));

static inline struct paxos_nl_cursor *paxos_nl_cursor(struct netlink_callback *cb)
{
	return (struct paxos_nl_cursor *)cb->ctx;
}

static inline struct paxos_net *paxos_nl_home(const struct sk_buff *skb)
{
	return paxos_net(sock_net(skb->sk));
}

/* The group that the request names. The request holds a reference to it. */
static inline struct paxos_group *paxos_nl_group(const struct genl_info *info)
{
	return info->user_ptr[0];
}

int paxos_nl_refuse(struct netlink_ext_ack *extack, int error, const struct nlattr *attr,
		    const char *text);
int paxos_nl_missing(struct netlink_ext_ack *extack, int attr, const char *text);
struct paxos_group *paxos_nl_find_group(struct paxos_net *home, struct nlattr **attrs,
					struct netlink_ext_ack *extack);
int paxos_nl_result(struct genl_info *info, const struct paxos_event *event, int error);
int paxos_nl_step(struct genl_info *info, struct paxos_event *event);

int paxos_nl_get_u64(struct genl_info *info, int attr, const char *text, u64 *value);
int paxos_nl_get_addr(struct genl_info *info, int ipv4, int ipv6, int port,
		      struct paxos_addr *addr);
int paxos_nl_check_value(struct genl_info *info, const struct nlattr *bytes);

void *paxos_nl_reply_begin(struct sk_buff **reply, size_t size, struct genl_info *info, u8 cmd);
void paxos_nl_message_end(struct sk_buff *skb, void *head);
int paxos_nl_reply_end(struct sk_buff *reply, void *head, int error, struct genl_info *info);
int paxos_nl_reply(struct genl_info *info, size_t size, u8 cmd,
		   int (*fill)(struct sk_buff *reply, struct paxos_group *group));

void paxos_nl_dump_begin(struct paxos_net *home, struct netlink_callback *cb);
void *paxos_nl_dump_message(struct sk_buff *skb, struct netlink_callback *cb, u8 cmd);
int paxos_nl_check_dump(struct netlink_callback *cb);
int paxos_nl_dump_groups(struct sk_buff *skb, struct netlink_callback *cb,
			 int (*put)(struct sk_buff *skb, struct netlink_callback *cb,
				    struct paxos_group *group));

int paxos_netlink_init(void);
void paxos_netlink_uninit(void);

#endif
