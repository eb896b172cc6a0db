// SPDX-License-Identifier: GPL-2.0
/*
 * Hosts as people name them: an address or a name, each with an optional port.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <string.h>

#include "cluster.h"

static bool is_loopback(const struct paxosnl_address *address)
{
	return address->family == AF_INET ? ntohl(address->v4.s_addr) >> 24 == IN_LOOPBACKNET :
					    IN6_IS_ADDR_LOOPBACK(&address->v6);
}

static bool from_socket(const struct sockaddr *from, uint16_t port, struct paxosnl_address *address)
{
	if (!from || (from->sa_family != AF_INET && from->sa_family != AF_INET6))
		return false;
	*address = (struct paxosnl_address){ .family = from->sa_family, .port = port };
	if (from->sa_family == AF_INET)
		address->v4 = ((const struct sockaddr_in *)from)->sin_addr;
	else
		address->v6 = ((const struct sockaddr_in6 *)from)->sin6_addr;
	return true;
}

/* Without a @family, a name that has addresses of both families stands for its IPv4 address. */
static int choose_address(const char *name, const struct addrinfo *list, int family, uint16_t port,
			  struct paxosnl_address *address)
{
	char first[ADDRESS_MAX], second[ADDRESS_MAX];
	const struct addrinfo *ai;
	struct paxosnl_address one;

	for (ai = list; ai && !family; ai = ai->ai_next)
		if (from_socket(ai->ai_addr, port, &one) && one.family == AF_INET &&
		    !is_loopback(&one))
			family = AF_INET;
	address->family = 0;
	for (ai = list; ai; ai = ai->ai_next) {
		/* Debian's /etc/hosts gives a host's own name the address 127.0.1.1. */
		if (!from_socket(ai->ai_addr, port, &one) || is_loopback(&one) ||
		    (family && one.family != family))
			continue;
		if (address->family && !address_equal(address, &one))
			return fail("host \"%s\" has the addresses %s and %s: give one of them",
				    name, address_format(address, first),
				    address_format(&one, second));
		*address = one;
	}
	if (address->family)
		return EXIT_DONE;
	return fail("host \"%s\" has only a loopback address here: give its address", name);
}

/*
 * @family is the family that the address must have, 0 = any. @port is used if @text has none.
 * @hint ends the error for an unknown name.
 */
int host_resolve(const char *text, int family, uint16_t port, const char *hint,
		 struct paxosnl_address *address)
{
	const struct addrinfo hints = { .ai_family = family, .ai_socktype = SOCK_DGRAM };
	const char *colon = strchr(text, ':');
	const int length = (int)strcspn(text, ":");
	uint64_t number = port;
	char name[NI_MAXHOST];
	struct addrinfo *list;
	int rc;

	if (address_parse(text, address)) {
		if (address->family == AF_INET ? !colon : !strstr(text, "]:"))
			address->port = port;
		if (!family || address->family == family)
			return EXIT_DONE;
		return fail("invalid host \"%s\": the other hosts use IPv%d", text,
			    family == AF_INET ? 4 : 6);
	}
	/* The resolver would take the mistyped address 10.0.1 for 10.0.0.1. */
	if ((int)strspn(text, "0123456789.") == length || length >= NI_MAXHOST || *text == '-' ||
	    (colon && !number_parse(colon + 1, 1, UINT16_MAX, &number)))
		return fail("invalid host \"%s\": expected a name or an address, and perhaps :PORT",
			    text);
	snprintf(name, sizeof(name), "%.*s", length, text);
	rc = getaddrinfo(name, NULL, &hints, &list);
	if (rc)
		return fail("cannot find the %saddress of host \"%s\": %s%s",
			    !family ? "" : family == AF_INET ? "IPv4 " : "IPv6 ", name,
			    gai_strerror(rc), hint);
	rc = choose_address(name, list, family, (uint16_t)number, address);
	freeaddrinfo(list);
	return rc;
}

/* Returns the node of @s that has @address, 0 = none. */
uint32_t host_node(const struct stored *s, const struct paxosnl_address *address)
{
	uint32_t i;

	if (s->spec.group.node && address_equal(&s->spec.group.local, address))
		return s->spec.group.node;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (s->member[i].node && address_equal(&s->member[i].address, address))
			return i + 1;
	return 0;
}

/* Does @address belong to this host? Returns an exit code. */
int host_is_own(const struct paxosnl_address *address, bool *own)
{
	struct paxosnl_address one;
	struct ifaddrs *list, *at;

	*own = false;
	if (getifaddrs(&list))
		return fail("cannot read the addresses of this host: %s", strerror(errno));
	for (at = list; at && !*own; at = at->ifa_next)
		*own = from_socket(at->ifa_addr, address->port, &one) &&
		       address_equal(&one, address);
	freeifaddrs(list);
	return EXIT_DONE;
}

/* Find the last two members of a group file whose addresses belong to this host, 0 = none. */
int host_find_local(const struct stored *s, uint32_t *node, uint32_t *other)
{
	uint32_t i;
	bool own;

	*node = 0;
	*other = 0;
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		if (!s->member[i].node)
			continue;
		if (host_is_own(&s->member[i].address, &own))
			return EXIT_USAGE;
		if (own) {
			*other = *node;
			*node = i + 1;
		}
	}
	return EXIT_DONE;
}

/* Find the one member of a group file whose address belongs to this host. */
int host_find_own(const struct stored *s, uint32_t *node)
{
	uint32_t other = 0;
	const int rc = host_find_local(s, node, &other);

	if (rc)
		return rc;
	if (other)
		return fail("this host has the addresses of the nodes %u and %u: add \"node N\"",
			    other, *node);
	if (!*node)
		return fail("the file lists no address of this host: for a new host, use the file from \"paxosctl cluster add %s HOST\"",
			    s->spec.name);
	return EXIT_DONE;
}

static bool is_broadcast(const struct ifaddrs *list, in_addr_t address)
{
	struct paxosnl_address own, mask;

	for (; list; list = list->ifa_next)
		if (from_socket(list->ifa_addr, 0, &own) && own.family == AF_INET &&
		    from_socket(list->ifa_netmask, 0, &mask) && ntohl(~mask.v4.s_addr) > 1 &&
		    address == (own.v4.s_addr | ~mask.v4.s_addr))
			return true;
	return address == INADDR_BROADCAST;
}

/* Follows paxos_addr_check() in kmod/group/addr.c. Returns NULL if a node can have @address. */
static const char *address_fault(const struct ifaddrs *list, const struct paxosnl_address *address)
{
	const bool v4 = address->family == AF_INET;

	if (v4 ? !address->v4.s_addr : IN6_IS_ADDR_UNSPECIFIED(&address->v6))
		return "a wildcard";
	if (v4 ? IN_MULTICAST(ntohl(address->v4.s_addr)) : IN6_IS_ADDR_MULTICAST(&address->v6))
		return "a multicast";
	if (v4)
		return is_broadcast(list, address->v4.s_addr) ? "a broadcast" : NULL;
	if (IN6_IS_ADDR_V4MAPPED(&address->v6))
		return "an IPv4-mapped";
	return IN6_IS_ADDR_LINKLOCAL(&address->v6) ? "a link-local" : NULL;
}

/* Refuse the addresses that the module would. This host's subnets count only if it is a member. */
int host_check_all(const struct stored *s)
{
	const char *fault = NULL;
	char text[ADDRESS_MAX];
	struct ifaddrs *list;
	uint32_t own = 0, other, i;

	if (getifaddrs(&list))
		list = NULL;
	else
		host_find_local(s, &own, &other);
	for (i = 0; s->member[i].node && !fault; i++)
		fault = address_fault(own ? list : NULL, &s->member[i].address);
	if (list)
		freeifaddrs(list);
	if (!fault)
		return EXIT_DONE;
	return fail("invalid host %s: that is %s address; expected a plain, global address of one host",
		    address_format(&s->member[i - 1].address, text), fault);
}
