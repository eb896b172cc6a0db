// SPDX-License-Identifier: GPL-2.0
/* Addresses of nodes. */

#include <linux/inetdevice.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/netlink.h>
#include <linux/udp.h>
#include <net/ipv6.h>
#include <net/route.h>

#include "addr.h"
#include "core/state/membership.h"

/**
 * paxos_addr_equal - compare two addresses
 * @a: the first address
 * @b: the second address
 *
 * Return: true if family, address and port are equal.
 */
bool paxos_addr_equal(const struct paxos_addr *a, const struct paxos_addr *b)
{
	if (a->family != b->family || a->port != b->port)
		return false;
	if (a->family == AF_INET)
		return a->v4 == b->v4;
	return ipv6_addr_equal(&a->v6, &b->v6);
}

/**
 * paxos_addr_text - print an address with its port
 * @addr: the address
 * @text: buffer for the text, such as "10.0.0.1:3577" or "[fd00::1]:3577"
 *
 * Return: @text.
 */
const char *paxos_addr_text(const struct paxos_addr *addr, char text[PAXOS_ADDR_TEXT])
{
	if (addr->family == AF_INET)
		snprintf(text, PAXOS_ADDR_TEXT, "%pI4:%u", &addr->v4, ntohs(addr->port));
	else
		snprintf(text, PAXOS_ADDR_TEXT, "[%pI6c]:%u", &addr->v6, ntohs(addr->port));
	return text;
}

/* Until its first address creates the local table, the kernel calls each address a broadcast. */
static bool lacks_ipv4(struct net *net)
{
	return inet_addr_type(net, htonl(INADDR_LOOPBACK)) == RTN_BROADCAST;
}

/**
 * paxos_addr_check - check that an address can belong to one node
 * @net: the network namespace; its interfaces determine which addresses are broadcast addresses
 * @addr: the address
 * @extack: set to the reason if the address is refused; may be NULL
 *
 * Context: process.
 * Return: 0 or -EINVAL.
 */
int paxos_addr_check(struct net *net, const struct paxos_addr *addr,
		     struct netlink_ext_ack *extack)
{
	const char *why = NULL;

	if (!addr->port) {
		why = "the port cannot be 0";
	} else if (addr->family == AF_INET) {
		if (ipv4_is_zeronet(addr->v4))
			why = "a wildcard address is not allowed: name one address";
		else if (lacks_ipv4(net))
			why = "this network namespace has no IPv4 address: set an interface up";
		else if (ipv4_is_multicast(addr->v4) ||
			 inet_addr_type(net, addr->v4) == RTN_BROADCAST)
			why = "a multicast or broadcast address is not allowed: name one node";
	} else if (ipv6_addr_any(&addr->v6)) {
		why = "a wildcard address is not allowed: name one address";
	} else if (ipv6_addr_is_multicast(&addr->v6)) {
		why = "a multicast or broadcast address is not allowed: name one node";
	} else if (ipv6_addr_v4mapped(&addr->v6)) {
		why = "IPv4-mapped address: write it as an IPv4 address";
	} else if (ipv6_addr_type(&addr->v6) & IPV6_ADDR_LINKLOCAL) {
		why = "a link-local address is not allowed: use a global one";
	}
	if (!why)
		return 0;
	paxos_extack_text(extack, why);
	return -EINVAL;
}

/* Like paxos_addr_check(), for the address that NAT translates to @local. Family 0 = none. */
int paxos_addr_check_public(struct net *net, const struct paxos_addr *public,
			    const struct paxos_addr *local, struct netlink_ext_ack *extack)
{
	if (!public->family)
		return 0;
	if (public->family == local->family)
		return paxos_addr_check(net, public, extack);
	paxos_extack_text(extack, "the public and the local address must have the same IP version");
	return -EINVAL;
}

/**
 * paxos_addr_to_place - convert an address for the core and for the log
 * @addr: the address
 * @place: set to the address
 */
void paxos_addr_to_place(const struct paxos_addr *addr, struct paxos_place *place)
{
	memset(place, 0, sizeof(*place));
	place->port = addr->port;
	if (addr->family == AF_INET) {
		place->family = 4;
		memcpy(place->addr, &addr->v4, sizeof(addr->v4));
	} else {
		place->family = 6;
		memcpy(place->addr, &addr->v6, sizeof(addr->v6));
	}
}

/**
 * paxos_addr_from_place - convert an address from the core
 * @place: the address
 * @addr: set to the address
 *
 * Return: false if @place has no address, which means that its family is neither 4 nor 6.
 */
bool paxos_addr_from_place(const struct paxos_place *place, struct paxos_addr *addr)
{
	memset(addr, 0, sizeof(*addr));
	addr->port = place->port;
	if (place->family == 4) {
		addr->family = AF_INET;
		memcpy(&addr->v4, place->addr, sizeof(addr->v4));
	} else {
		addr->family = AF_INET6;
		memcpy(&addr->v6, place->addr, sizeof(addr->v6));
	}
	return place->family == 4 || place->family == 6;
}

/**
 * paxos_addr_is_source - check whether a datagram came from an address
 * @addr: the address
 * @skb: the datagram; its data begins at the UDP header, and ip_hdr() must be valid
 *
 * Return: true if the source address and port of @skb are @addr. False if @addr is empty.
 */
bool paxos_addr_is_source(const struct paxos_addr *addr, const struct sk_buff *skb)
{
	const u16 family = READ_ONCE(addr->family);

	if (udp_hdr(skb)->source != addr->port)
		return false;
	if (family == AF_INET)
		return skb->protocol == htons(ETH_P_IP) && ip_hdr(skb)->saddr == addr->v4;
	return family == AF_INET6 && skb->protocol == htons(ETH_P_IPV6) &&
	       ipv6_addr_equal(&ipv6_hdr(skb)->saddr, &addr->v6);
}
