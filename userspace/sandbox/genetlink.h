/* SPDX-License-Identifier: GPL-2.0 */
/* The part of kernel.h that is about netlink. See genetlink.c and handle.c. */
#ifndef SANDBOX_GENETLINK_H
#define SANDBOX_GENETLINK_H

#include <linux/genetlink.h>

struct net;
struct sock;

/* A message. @sk is the handle of a request; @next and @passed are for a handle's queue. */
struct sk_buff {
	struct sk_buff *next;
	struct sock *sk;
	int passed;
	u32 len;
	u32 data_len;
	u32 size;
	u8 data[] __attribute__((aligned(8)));
};

struct netlink_ext_ack {
	const char *_msg;
	char text[160];
};

#define NL_SET_BAD_ATTR		NOTHING
#define NL_SET_ERR_ATTR_MISS	NOTHING

void paxos_extack_text(struct netlink_ext_ack *extack, const char *text);
void paxos_extack_format(struct netlink_ext_ack *extack, const char *text, const char *format, ...);

/* Attributes */

enum { NLA_UNSPEC, NLA_U16, NLA_U32, NLA_U64, NLA_FLAG, NLA_NUL_STRING, NLA_BINARY };

/* If @max is not 0, it and @min limit a number, or else the length of NLA_BINARY. */
struct nla_policy {
	u8 type;
	u32 len, min, max;
};

#define NLA_POLICY_RANGE(kind, low, high)	{ .type = kind, .min = low, .max = high }
#define NLA_POLICY_MAX(kind, high)		NLA_POLICY_RANGE(kind, 0, high)
#define NLA_POLICY_EXACT_LEN(n)			NLA_POLICY_RANGE(NLA_BINARY, n, n)

#define nla_type(a)		((a)->nla_type & NLA_TYPE_MASK)
#define nla_len(a)		((a)->nla_len - NLA_HDRLEN)
#define nla_data(a)		((void *)((char *)(a) + NLA_HDRLEN))
#define nla_ok(a, left)		((left) >= NLA_HDRLEN && nla_len(a) >= 0 && (a)->nla_len <= (left))
#define nla_next(a, left) \
	(*(left) -= NLA_ALIGN((a)->nla_len), \
	 (struct nlattr *)((char *)(a) + NLA_ALIGN((a)->nla_len)))
#define nla_for_each_attr(a, first, length, left) \
	for (a = (first), left = (length); nla_ok(a, left); a = nla_next(a, &(left)))

#define nla_memcpy(to, a, n)	memcpy(to, nla_data(a), n)
#define nla_get_as(type, a)	({ type got; nla_memcpy(&got, a, sizeof(got)); got; })
#define nla_get_be16(a)		nla_get_as(__be16, a)
#define nla_get_u32(a)		nla_get_as(u32, a)
#define nla_get_u64(a)		nla_get_as(u64, a)
#define nla_get_in_addr		nla_get_u32
#define nla_get_in6_addr(a)	nla_get_as(struct in6_addr, a)
#define nla_get_flag(a)		(!!(a))

struct nlattr *nla_reserve(struct sk_buff *skb, int type, int length);
int nla_put(struct sk_buff *skb, int type, int length, const void *bytes);

#define nla_put_be16(skb, type, x)	nla_put(skb, type, 2, &(__be16){ x })
#define nla_put_u32(skb, type, x)	nla_put(skb, type, 4, &(u32){ x })
#define nla_put_s32			nla_put_u32
#define nla_put_in_addr			nla_put_u32
#define nla_put_in6_addr(skb, type, p)	nla_put(skb, type, 16, p)
#define nla_put_string(skb, type, text)	nla_put(skb, type, strlen(text) + 1, text)
#define nla_put_flag(skb, type)		nla_put(skb, type, 0, "")
#define nla_nest_start(skb, type)	nla_reserve(skb, (type) | NLA_F_NESTED, 0)
#define nla_nest_end(skb, nest)		((nest)->nla_len = (skb)->data + (skb)->len - (u8 *)(nest))
#define nla_nest_cancel(skb, nest)	((skb)->len = (u8 *)(nest) - (skb)->data)

/* The family */

#define GENL_ATTRS_MAX	128

struct genl_info {
	u32 snd_portid;
	u32 snd_seq;
	struct genlmsghdr *genlhdr;
	struct nlattr *attrs[GENL_ATTRS_MAX];
	void *user_ptr[1];
	struct netlink_ext_ack *extack;
};

struct netlink_callback {
	struct sk_buff *skb;
	const struct nlmsghdr *nlh;
	struct netlink_ext_ack *extack;
	struct genl_info *info;
	u32 min_dump_alloc;
	u32 seq;
	u64 ctx[6];
};

#define paxos_genl_ops			genl_ops
#define paxos_genl_dump_attrs(cb)	((cb)->info->attrs)

struct genl_ops {
	u8 cmd;
	u8 flags;
	u32 maxattr;
	const struct nla_policy *policy;
	int (*doit)(struct sk_buff *skb, struct genl_info *info);
	int (*start)(struct netlink_callback *cb);
	int (*dumpit)(struct sk_buff *skb, struct netlink_callback *cb);
};

#define GENL_MCAST_CAP_NET_ADMIN	1

struct genl_multicast_group {
	const char *name;
	u8 flags;
};

struct genl_family {
	const char *name;
	u32 version;
	bool netnsok, parallel_ops;
	void *module;
	int (*pre_doit)(const struct genl_ops *ops, struct sk_buff *skb, struct genl_info *info);
	void (*post_doit)(const struct genl_ops *ops, struct sk_buff *skb, struct genl_info *info);
	const struct genl_ops *ops;
	u32 n_ops;
	const struct genl_multicast_group *mcgrps;
	u32 n_mcgrps;
};

/* handle.c calls paxos_owner_gone() itself. */
struct netlink_notify {
	struct net *net;
	u32 portid;
	int protocol;
};

struct notifier_block {
	int (*notifier_call)(struct notifier_block *nb, unsigned long event, void *data);
};

#define NETLINK_URELEASE			1
#define NOTIFY_DONE				0
#define netlink_register_notifier(block)	0
#define netlink_unregister_notifier		NOTHING
#define genl_register_family(family)		0
#define genl_unregister_family			NOTHING

/* Messages. The head of one is its generic netlink header. */

struct sk_buff *skb_new(size_t size);
void *skb_begin(struct sk_buff *skb, u16 type, u16 flags, u32 sequence, size_t length);
void *genlmsg_put(struct sk_buff *skb, u32 port, u32 sequence, const struct genl_family *family,
		  int flags, u8 cmd);

#define nlmsg_of(head)		((struct nlmsghdr *)(head) - 1)
#define nlmsg_free		free
#define nlmsg_hdr(skb)		((struct nlmsghdr *)(skb)->data)
#define genlmsg_new(size, gfp)	skb_new(NLMSG_SPACE(GENL_HDRLEN + (size)))
#define genlmsg_data(head)	((void *)((char *)(head) + GENL_HDRLEN))
#define genlmsg_len(head)	((int)(nlmsg_of(head)->nlmsg_len - NLMSG_LENGTH(GENL_HDRLEN)))
#define genlmsg_end(skb, head) \
	(nlmsg_of(head)->nlmsg_len = (skb)->data + (skb)->len - (u8 *)nlmsg_of(head))
#define genlmsg_cancel(skb, head)	nla_nest_cancel(skb, nlmsg_of(head))
#define genlmsg_put_reply(skb, info, family, flags, cmd) \
	genlmsg_put(skb, 0, (info)->snd_seq, family, flags, cmd)
#define genl_dump_check_consistent	NOTHING

struct net *sock_net(const struct sock *sk);
bool sock_is_admin(const struct sock *sk);
bool genl_has_listeners(const struct genl_family *family, struct net *net, unsigned int group);
int genl_multicast(struct net *net, struct sk_buff *skb, unsigned int group);
int genlmsg_unicast(struct net *net, struct sk_buff *skb, u32 port);
int genlmsg_reply(struct sk_buff *skb, struct genl_info *info);

#define NETLINK_CB(skb)			((struct netlink_notify){ })
#define netlink_net_capable(skb, cap)	sock_is_admin((skb)->sk)
#define netlink_capable			netlink_net_capable
#define genlmsg_multicast_netns(family, net, skb, port, group, gfp) \
	genl_multicast(net, skb, group)

#endif /* SANDBOX_GENETLINK_H */
