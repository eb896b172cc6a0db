/* SPDX-License-Identifier: GPL-2.0 */
/* Node addresses and links. A link holds the address of a node and the routes to it. */
#ifndef _PAXOS_ADDR_H
#define _PAXOS_ADDR_H

#include <linux/in.h>
#include <linux/in6.h>
#include <linux/list.h>
#include <linux/rcupdate.h>
#include <linux/types.h>
#include <net/dst_cache.h>

struct net;
struct netlink_ext_ack;
struct paxos_place;
struct paxos_remote;
struct sk_buff;

/**
 * struct paxos_addr - an address and a UDP port
 * @family: AF_INET or AF_INET6
 * @port: the port
 * @v4: the address, if AF_INET
 * @v6: the address, if AF_INET6
 */
struct paxos_addr {
	u16 family;
	__be16 port;
	union {
		__be32 v4;
		struct in6_addr v6;
	};
};

/* Size of a buffer for the text "[ADDRESS]:PORT". */
#define PAXOS_ADDR_TEXT		56

/**
 * struct paxos_marks - what a node puts on its packets, for routing rules, firewalls and queues
 * @dscp: code point in the IP header
 * @fwmark: mark of the skb
 */
struct paxos_marks {
	u32 dscp;
	u32 fwmark;
};

/**
 * struct paxos_peer_link - address of a member and the routes to it
 * @addr: address of the member; it never changes, because a member that moves gets a new link
 * @before: old address of a member that is moving to @addr; the member may still send from the
 *	old address; family 0 = none
 * @marks: marks of the packets; they select the route, so only paxos_xmit_set_marks() changes them
 * @cache: route to the member, one for each CPU
 * @backlog: count of the datagrams to the member that this host still holds, NULL = not counted
 * @sender_cpu: &sk_buff.sender_cpu of those datagrams
 * @period: number of the present period for @sent, see send.c
 * @sent: bytes of long messages that went to the member in that period and in the one before;
 *	under the group's output lock, as is @period
 * @remote: the receiver of LIVENESS messages at @addr; all groups that use the same socket and
 *	key share it; NULL if the group is being deleted, or if the member gets no LIVENESS messages
 * @sharing: entry in &paxos_remote.users, while @remote is set
 * @twin: first bytes of the incarnation of a possible twin; they come from the last HELLO that had
 *	the member's node id but another source address
 * @twin_at: time of that HELLO in ms, 0 = none
 * @foreign: true if the last datagram from @addr had an authentication tag that matched no key
 *	of the group
 * @rcu: frees the link
 */
struct paxos_peer_link {
	struct paxos_addr addr;
	struct paxos_addr before;
	struct paxos_marks marks;
	struct dst_cache cache;
	atomic_t *backlog;
	u32 sender_cpu;
	u32 period;
	u32 sent[2];
	struct paxos_remote *remote;
	struct list_head sharing;
	u64 twin;
	u64 twin_at;
	bool foreign;
	struct rcu_head rcu;
};

bool paxos_addr_equal(const struct paxos_addr *a, const struct paxos_addr *b);
const char *paxos_addr_text(const struct paxos_addr *addr, char text[PAXOS_ADDR_TEXT]);
int paxos_addr_check(struct net *net, const struct paxos_addr *addr,
		     struct netlink_ext_ack *extack);
int paxos_addr_check_public(struct net *net, const struct paxos_addr *public,
			    const struct paxos_addr *local, struct netlink_ext_ack *extack);
void paxos_addr_to_place(const struct paxos_addr *addr, struct paxos_place *place);
bool paxos_addr_from_place(const struct paxos_place *place, struct paxos_addr *addr);
bool paxos_addr_is_source(const struct paxos_addr *addr, const struct sk_buff *skb);

#endif
