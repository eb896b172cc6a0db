// SPDX-License-Identifier: GPL-2.0
/* This file sends a datagram to a node, and caches the route to that node. */

#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/security.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/ip.h>
#include <net/ip6_checksum.h>
#include <net/ip6_route.h>
#include <net/ipv6.h>
#include <net/route.h>
#include <net/udp.h>

#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "net/backlog.h"
#include "net/socket.h"
#include "xmit.h"

/* An IPv4 packet of this many bytes fits every path, even with the headers of a tunnel. */
#define ALWAYS_FITS	512

/*
 * With XPS, the sending CPU selects the transmit queue, and a device serves its queues in any
 * order. So, as in TCP, a link changes its queue only while none of its datagrams waits. The socket
 * cannot remember the queue, because all members and groups share it.
 */
static void keep_queue(struct sk_buff *skb, struct paxos_peer_link *to, bool follows)
{
#ifdef CONFIG_XPS
	if (follows)
		skb->sender_cpu = READ_ONCE(to->sender_cpu);
	else
		WRITE_ONCE(to->sender_cpu, raw_smp_processor_id() + 1);
#endif
}

/*
 * Every skb needs its socket: IPsec follows skb->sk to report an error, and firewalls match on it.
 * The skb keeps the struct sock allocated, so it may stay in a queue after the socket is closed.
 */
static void set_owner(struct sk_buff *skb, struct sock *sk, struct paxos_peer_link *to)
{
	skb_set_owner_w(skb, sk);
	if (to->backlog)
		keep_queue(skb, to, paxos_backlog_add(to->backlog, skb));
}

/* Other members' packets have the same pages, so the network stack must not write to them. */
static void attach_pages(struct sk_buff *skb, const struct paxos_payload *p)
{
	struct skb_shared_info *info = skb_shinfo(skb);

	get_page(p->page);
	skb_add_rx_frag(skb, 0, p->page, p->bytes - (const u8 *)page_address(p->page), p->length,
			p->length);
	info->flags |= SKBFL_SHARED_FRAG;
	info->gso_type = SKB_GSO_UDP_L4;
	info->gso_size = p->segment;
	info->gso_segs = DIV_ROUND_UP(p->length, p->segment);
}

/*
 * Makes an skb with the payload, and with space for the UDP, IP and link headers. Uses the NAPI
 * functions, as drivers do. These functions are cheap, because they reuse the skbs of received
 * datagrams and do not clear the buffer.
 */
static struct sk_buff *make_skb(struct sock *sk, struct paxos_peer_link *to,
				const struct dst_entry *dst, const struct paxos_payload *p)
{
	u32 room = LL_RESERVED_SPACE(dst->dev) + dst->header_len +
		sizeof(struct ipv6hdr) + sizeof(struct udphdr);
	const u32 linear = p->page ? 0 : p->length;
	u32 size = SKB_DATA_ALIGN(room + linear) +
		SKB_DATA_ALIGN(sizeof(struct skb_shared_info));
	struct sk_buff *skb;
	void *head;

	if (size > PAGE_SIZE) {
		skb = alloc_skb(room + linear, GFP_ATOMIC | __GFP_NOWARN);
	} else {
		head = napi_alloc_frag(size);
		skb = head ? napi_build_skb(head, size) : NULL;
		if (head && !skb)
			skb_free_frag(head);
	}
	if (!skb)
		return NULL;
	skb_reserve(skb, room);
	if (p->page)
		attach_pages(skb, p);
	else
		__skb_put_data(skb, p->bytes, linear);
	skb->mark = READ_ONCE(to->marks.fwmark);
	set_owner(skb, sk, to);
	return skb;
}

/* Get the length of the longest datagram that fits a route. @ip is the length of the IP header. */
static u32 route_room(const struct dst_entry *dst, u32 ip)
{
	const u32 mtu = dst_mtu(dst), headers = ip + sizeof(struct udphdr);

	return mtu > headers ? mtu - headers : 0;
}

/*
 * Returns -EMSGSIZE for a long datagram that would have to be fragmented. Returns -EOPNOTSUPP if
 * the datagrams must be sent one by one; IPsec does not take packets with segments.
 */
static int check_route(const struct dst_entry *dst, u32 ip, const struct paxos_payload *p)
{
	if (p->page)
		return dst_xfrm(dst) || p->segment > route_room(dst, ip) ? -EOPNOTSUPP : 0;
	return p->length > PAXOS_WIRE_MAX && p->length > route_room(dst, ip) ? -EMSGSIZE : 0;
}

/* May IP fragment the datagrams of a packet? A node can shorten only the long ones. */
static bool may_fragment(const struct paxos_payload *p)
{
	return p->segment <= PAXOS_WIRE_MAX;
}

/* The byte in the IP header that holds the DSCP. Its two bits for ECN stay 0. */
static u8 traffic_class(const struct paxos_peer_link *to)
{
	return READ_ONCE(to->marks.dscp) << 2;
}

static void push_udp(struct sk_buff *skb, const struct paxos_addr *from,
		     const struct paxos_addr *to)
{
	struct udphdr *udp = __skb_push(skb, sizeof(*udp));

	skb_reset_transport_header(skb);
	udp->source = from->port;
	udp->dest = to->port;
	udp->len = htons(skb->len);
	/* For a packet with segments, udp_set_csum() leaves these fields to its caller. */
	if (skb_is_gso(skb)) {
		skb->ip_summed = CHECKSUM_PARTIAL;
		skb->csum_start = skb_transport_header(skb) - skb->head;
		skb->csum_offset = offsetof(struct udphdr, check);
	}
}

/*
 * While an IPsec policy has no security association, the lookup yields a route that drops each
 * packet and reports success.
 */
static bool discards(const struct dst_entry *dst)
{
	return dst->output == dst_discard_out;
}

/*
 * Converts the result of ip_local_out(). NET_XMIT_CN is a drop, too: the queue has dropped this
 * packet, or an earlier one to make room for it.
 */
static int output_result(int result)
{
	return !result || result == -ENOMEM ? result : -ECOMM;
}

static struct rtable *route4(struct paxos_socket *socket, struct paxos_peer_link *to)
{
	const struct paxos_addr *from = &socket->addr;
	struct sock *sk = socket->sock->sk;
	struct flowi4 flow = { };
	struct rtable *rt;
	__be32 saddr;
	int ifindex;

	rt = dst_cache_get_ip4(&to->cache, &saddr);
	if (rt)
		return rt;
	ifindex = paxos_socket_follow_dev(socket);
	if (ifindex < 0)
		return ERR_PTR(ifindex);
	flowi4_init_output(&flow, ifindex, READ_ONCE(to->marks.fwmark), traffic_class(to),
			   RT_SCOPE_UNIVERSE, IPPROTO_UDP, 0, to->addr.v4, from->v4, to->addr.port,
			   from->port, GLOBAL_ROOT_UID);
	security_sk_classify_flow(sk, flowi4_to_flowi_common(&flow));
	rt = ip_route_output_flow(sock_net(sk), &flow, sk);
	if (IS_ERR(rt))
		return rt;
	/*
	 * Refuse broadcast and multicast routes. On such a route, one answer from this node would
	 * reach many hosts, so an attacker could use the node to amplify traffic.
	 */
	if (rt->rt_flags & (RTCF_BROADCAST | RTCF_MULTICAST)) {
		ip_rt_put(rt);
		return ERR_PTR(-EACCES);
	}
	if (discards(&rt->dst)) {
		ip_rt_put(rt);
		return ERR_PTR(-ECOMM);
	}
	dst_cache_set_ip4(&to->cache, &rt->dst, flow.saddr);
	return rt;
}

/*
 * Adds the UDP and IPv4 headers, and sends the skb. Does not use udp_tunnel_xmit_skb(), because
 * that function hides drops, and does work that only tunnels need.
 */
static int emit4(struct sock *sk, struct rtable *rt, struct sk_buff *skb,
		 const struct paxos_addr *from, const struct paxos_peer_link *to, bool fragments)
{
	struct iphdr *ip;

	push_udp(skb, from, &to->addr);
	udp_set_csum(false, skb, from->v4, to->addr.v4, skb->len);
	ip = __skb_push(skb, sizeof(*ip));
	skb_reset_network_header(skb);
	ip->version = 4;
	ip->ihl = sizeof(*ip) / 4;
	ip->tos = traffic_class(to);
	ip->id = 0;
	ip->frag_off = htons(IP_DF);
	ip->ttl = ip4_dst_hoplimit(&rt->dst);
	ip->protocol = IPPROTO_UDP;
	ip->saddr = from->v4;
	ip->daddr = to->addr.v4;
	/*
	 * A narrow tunnel on this host or on a router must be free to fragment a datagram that the
	 * node cannot make shorter. Only such packets need an id (RFC 6864), which is costly.
	 */
	if (fragments && (skb->len > ALWAYS_FITS || ip_mtu_locked(&rt->dst))) {
		ip->frag_off = 0;
		__ip_select_ident(sock_net(sk), ip, skb_shinfo(skb)->gso_segs ? : 1);
	}
	skb_dst_set(skb, &rt->dst);
	return output_result(ip_local_out(sock_net(sk), sk, skb));
}

static int send4(struct paxos_socket *socket, struct paxos_peer_link *to,
		 const struct paxos_payload *p)
{
	struct rtable *rt = route4(socket, to);
	struct sock *sk = socket->sock->sk;
	struct sk_buff *skb;
	int err;

	if (IS_ERR(rt))
		return PTR_ERR(rt);
	err = check_route(&rt->dst, sizeof(struct iphdr), p);
	skb = err ? NULL : make_skb(sk, to, &rt->dst, p);
	if (!skb) {
		ip_rt_put(rt);
		return err ? : -ENOMEM;
	}
	return emit4(sk, rt, skb, &socket->addr, to, may_fragment(p));
}

#if IS_ENABLED(CONFIG_IPV6)
/*
 * IPv6 ends a cached route only if the table of that route changes. While the table that a rule
 * selects lacks a route, the lookup goes on in the main table, and that route would stay for ever.
 * A rule can match any packet, so look each route up again every second.
 */
static void age_route6(struct paxos_peer_link *to)
{
	if (time_after(jiffies, READ_ONCE(to->cache.reset_ts) + HZ))
		dst_cache_reset(&to->cache);
}

static struct dst_entry *route6(struct paxos_socket *socket, struct paxos_peer_link *to)
{
	struct flowi6 flow = {
		.saddr = socket->addr.v6,
		.daddr = to->addr.v6,
		.fl6_sport = socket->addr.port,
		.fl6_dport = to->addr.port,
		.flowi6_proto = IPPROTO_UDP,
	};
	struct sock *sk = socket->sock->sk;
	struct in6_addr saddr;
	struct dst_entry *dst;

	age_route6(to);
	dst = dst_cache_get_ip6(&to->cache, &saddr);
	if (dst)
		return dst;
	flow.flowi6_oif = paxos_socket_follow_dev(socket);
	if (flow.flowi6_oif < 0)
		return ERR_PTR(flow.flowi6_oif);
	flow.flowi6_mark = READ_ONCE(to->marks.fwmark);
	flow.flowlabel = ip6_make_flowinfo(traffic_class(to), 0);
	security_sk_classify_flow(sk, flowi6_to_flowi_common(&flow));
	dst = ip6_dst_lookup_flow(sock_net(sk), sk, &flow, NULL);
	if (IS_ERR(dst))
		return dst;
	if (discards(dst)) {
		dst_release(dst);
		return ERR_PTR(-ECOMM);
	}
	dst_cache_set_ip6(&to->cache, dst, &flow.saddr);
	return dst;
}

static int emit6(struct sock *sk, struct dst_entry *dst, struct sk_buff *skb,
		 const struct paxos_addr *from, const struct paxos_peer_link *to, bool fragments)
{
	struct ipv6hdr *ip;

	push_udp(skb, from, &to->addr);
	udp6_set_csum(false, skb, &from->v6, &to->addr.v6, skb->len);
	ip = __skb_push(skb, sizeof(*ip));
	skb_reset_network_header(skb);
	ip6_flow_hdr(ip, traffic_class(to), 0);
	ip->nexthdr = IPPROTO_UDP;
	ip->hop_limit = ip6_dst_hoplimit(dst);
	ip->saddr = from->v6;
	ip->daddr = to->addr.v6;
	/* With the headers of IPsec, the packet may exceed the MTU. Let this host fragment it. */
	skb->ignore_df = fragments;
	skb_dst_set(skb, dst);
	return output_result(ip6_local_out(sock_net(sk), sk, skb));
}

static int send6(struct paxos_socket *socket, struct paxos_peer_link *to,
		 const struct paxos_payload *p)
{
	struct dst_entry *dst = route6(socket, to);
	struct sock *sk = socket->sock->sk;
	struct sk_buff *skb;
	int err;

	if (IS_ERR(dst))
		return PTR_ERR(dst);
	err = check_route(dst, sizeof(struct ipv6hdr), p);
	skb = err ? NULL : make_skb(sk, to, dst, p);
	if (!skb) {
		dst_release(dst);
		return err ? : -ENOMEM;
	}
	return emit6(sk, dst, skb, &socket->addr, to, may_fragment(p));
}
#else
static struct dst_entry *route6(struct paxos_socket *socket, struct paxos_peer_link *to)
{
	return ERR_PTR(-EAFNOSUPPORT);
}

static int send6(struct paxos_socket *socket, struct paxos_peer_link *to,
		 const struct paxos_payload *p)
{
	return -EAFNOSUPPORT;
}
#endif

/**
 * paxos_xmit_payload - send one packet to a node
 * @socket: local socket
 * @link: link to the node
 * @p: the datagrams in the packet
 *
 * Context: bottom halves off, RCU read side, without the group's lock.
 * Return: 0 or a negative errno; -ECOMM if the network stack of this host dropped the packet; see
 * also check_route().
 */
__flatten
int paxos_xmit_payload(struct paxos_socket *socket, struct paxos_peer_link *link,
		       const struct paxos_payload *p)
{
	if (unlikely(READ_ONCE(paxos_hibernating)))
		return -ECOMM;
	if (socket->addr.family == AF_INET)
		return send4(socket, link, p);
	return send6(socket, link, p);
}

static struct dst_entry *route(struct paxos_socket *socket, struct paxos_peer_link *link)
{
	if (socket->addr.family == AF_INET)
		return (struct dst_entry *)route4(socket, link);
	return route6(socket, link);
}

/* Get the length of the longest datagram that fits the route to a node, 0 = there is no route. */
u32 paxos_xmit_room(struct paxos_socket *socket, struct paxos_peer_link *link)
{
	const bool v4 = socket->addr.family == AF_INET;
	struct dst_entry *dst = route(socket, link);
	u32 room;

	if (IS_ERR(dst))
		return 0;
	room = route_room(dst, v4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr));
	dst_release(dst);
	return room;
}

static struct neighbour *next_hop(struct paxos_socket *socket, struct paxos_peer_link *link)
{
	struct dst_entry *dst = route(socket, link);
	struct neighbour *neighbour;

	if (IS_ERR(dst))
		return NULL;
	if (socket->addr.family == AF_INET)
		neighbour = dst_neigh_lookup(dst, &link->addr.v4);
	else
		neighbour = dst_neigh_lookup(dst, &link->addr.v6);
	dst_release(dst);
	return neighbour;
}

/* Call paxos_backlog_disown() for the next hop to a member. Context: process. */
void paxos_xmit_disown(struct paxos_socket *socket, struct paxos_peer_link *link)
{
	struct neighbour *neighbour;

	rcu_read_lock();
	local_bh_disable();
	neighbour = next_hop(socket, link);
	if (neighbour) {
		paxos_backlog_disown(link->backlog, neighbour);
		neigh_release(neighbour);
	}
	local_bh_enable();
	rcu_read_unlock();
}

/* Other CPUs may be sending through @link. The caller holds the namespace's mutex. */
void paxos_xmit_set_marks(struct paxos_peer_link *link, const struct paxos_marks *marks)
{
	WRITE_ONCE(link->marks.dscp, marks->dscp);
	WRITE_ONCE(link->marks.fwmark, marks->fwmark);
	/* A CPU that replaces its route after the reset must see the new marks. */
	smp_mb();
	dst_cache_reset(&link->cache);
}

/**
 * paxos_xmit_error - select the counter for a datagram that was not sent
 * @err: result of paxos_xmit(), or -ENOENT if there is no link to the member
 *
 * Return: the counter.
 */
enum paxos_counter paxos_xmit_error(int err)
{
	switch (err) {
	case -ENOENT:
		return PAXOS_COUNTER_SEND_NO_MEMBER;
	case -ENOMEM:
	case -ENOBUFS:
		return PAXOS_COUNTER_SEND_NO_MEMORY;
	case -EMSGSIZE:
		return PAXOS_COUNTER_SEND_LARGE;
	case -ECOMM:
	case -EPERM:	/* an IPsec policy blocks the route */
		return PAXOS_COUNTER_SEND_DROPPED;
	default:
		return PAXOS_COUNTER_SEND_NO_ROUTE;
	}
}

/**
 * paxos_xmit_account - count a message after an attempt to send it
 * @group: the group
 * @type: enum paxos_wire_type
 * @length: length of the message in bytes
 * @err: result of paxos_xmit(), or -ENOENT if there is no link to the member
 *
 * Context: bottom halves off, RCU read side, without the group's lock.
 */
void paxos_xmit_account(struct paxos_group *group, u8 type, u32 length, int err)
{
	if (err)
		paxos_stats_add(group->stats, paxos_xmit_error(err), 1);
	else
		paxos_stats_out(group->stats, type, length);
}
