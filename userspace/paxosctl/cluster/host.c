// SPDX-License-Identifier: GPL-2.0
/*
 * Hosts as people name them: an address or a name, each with an optional port.
 */
#include <arpa/inet.h>
#include <ctype.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <string.h>

#include "cluster.h"
#include "util/device.h"

static bool is_loopback(const struct paxosnl_address *address)
{
	return address->family == AF_INET ? ntohl(address->v4.s_addr) >> 24 == IN_LOOPBACKNET :
					    IN6_IS_ADDR_LOOPBACK(&address->v6);
}

/* Without a @family, a name that has addresses of both families stands for its IPv4 address. */
static int choose_address(const char *name, const struct addrinfo *list, int family, uint16_t port,
			  struct paxosnl_address *address)
{
	char first[ADDRESS_MAX], second[ADDRESS_MAX];
	const struct addrinfo *ai;
	struct paxosnl_address one;

	for (ai = list; ai && !family; ai = ai->ai_next)
		if (address_from_socket(ai->ai_addr, port, &one) && one.family == AF_INET &&
		    !is_loopback(&one))
			family = AF_INET;
	address->family = 0;
	for (ai = list; ai; ai = ai->ai_next) {
		/* Debian's /etc/hosts gives a host's own name the address 127.0.1.1. */
		if (!address_from_socket(ai->ai_addr, port, &one) || is_loopback(&one) ||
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

	if (s->spec.group.node && address_equal(spec_address(&s->spec), address))
		return s->spec.group.node;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (s->member[i].node && address_equal(&s->member[i].address, address))
			return i + 1;
	return 0;
}

/* Does @address belong to this host? Returns an exit code. */
int host_is_own(const struct paxosnl_address *address, bool *own)
{
	const int error = address_is_own(address, own);

	return error ? fail("cannot read the addresses of this host: %s", strerror(-error)) :
		       EXIT_DONE;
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
static int host_find_own(const struct stored *s, uint32_t *node)
{
	uint32_t other = 0;
	const int rc = host_find_local(s, node, &other);

	if (rc)
		return rc;
	if (other)
		return fail("this host has the addresses of the nodes %u and %u: add \"node N\"",
			    other, *node);
	if (!*node)
		return fail("the file lists no address of this host: for a new host, use the file from \"paxosctl cluster add %s HOST\"; behind NAT, add \"node N\" with the node that has this host's public address",
			    s->spec.name);
	return EXIT_DONE;
}

/*
 * Find this host's node in a group file, unless @node names it. @local is the value of "local", or
 * NULL. Without it, a host that has the address of another node is not taken to be behind NAT.
 */
int host_choose(const struct stored *s, uint32_t *node, const char *local)
{
	uint32_t own, other;

	if (!*node && local)
		return fail("\"local\" needs \"node N\", with the node that has this host's public address");
	if (!*node)
		return host_find_own(s, node);
	if (!s->member[*node - 1].node)
		return fail("the file lists no node %u", *node);
	if (local || !address_is_gone(&s->member[*node - 1].address, ""))
		return EXIT_DONE;
	if (host_find_local(s, &own, &other))
		return EXIT_USAGE;
	if (!own)
		return EXIT_DONE;
	fail("this host has the address of node %u, not that of node %u", own, *node);
	return EXIT_REFUSED;
}

/*
 * Choose the address to which a node binds. @s has the one that the members know as its local
 * address. That becomes the public one if @local names another, or if this host lacks it.
 */
int host_bind(struct stored *s, const char *local)
{
	const struct paxosnl_address known = s->spec.group.local, *to = &known;
	struct paxosnl_address own = known;
	char text[ADDRESS_MAX];
	int i, rc;

	for (i = PAXOS_NODE_MAX - 1; i >= 0; i--)
		if (s->member[i].node && s->member[i].node != s->spec.group.node)
			to = &s->member[i].address;
	if (local) {
		rc = host_resolve(local, known.family, known.port, "", &own) ? :
		     host_check_one(s, &own);
		if (rc)
			return rc;
		if (address_is_gone(&own, s->spec.path.dev))
			return fail("invalid local \"%s\": expected an address of this host",
				    local);
	} else if (address_is_gone(&known, s->spec.path.dev)) {
		rc = address_route(to, &s->spec.path, &own);
		if (rc)
			return fail("cannot find this host's address for the way to %s: %s; add a route, or \"local ADDR\"",
				    address_format(to, text), strerror(-rc));
	}
	s->spec.group.local = own;
	if (!address_equal(&own, &known))
		s->spec.path.public_address = known;
	return device_choose_vrf(&own, &s->spec.path);
}

static int count_self_cb(const struct paxosnl_counter *counter, void *count)
{
	if (!strcmp(counter->name, "drop-self"))
		*(uint64_t *)count = counter->value;
	return 0;
}

/*
 * No node sends to its own address. So a host that gets datagrams with its node's id has the
 * address of another node. Behind NAT, nothing else shows that "node N" was wrong.
 */
bool host_is_mistaken(struct ctl *ctl, const char *name)
{
	struct paxosnl_path path = { .size = sizeof(path) };
	struct paxosnl_group group;
	uint64_t count = 0;

	return !paxosnl_group_get(ctl->nl, name, &group) && !paxosnl_group_path(ctl->nl, &path) &&
	       path.public_address.family &&
	       !paxosnl_counter_get(ctl->nl, name, count_self_cb, &count) && count;
}

static bool is_broadcast(const struct ifaddrs *list, in_addr_t address)
{
	struct paxosnl_address own, mask;

	for (; list; list = list->ifa_next)
		if (address_from_socket(list->ifa_addr, 0, &own) && own.family == AF_INET &&
		    address_from_socket(list->ifa_netmask, 0, &mask) &&
		    ntohl(~mask.v4.s_addr) > 1 && address == (own.v4.s_addr | ~mask.v4.s_addr))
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

static int fail_fault(const struct paxosnl_address *address, const char *fault)
{
	char text[ADDRESS_MAX];

	return fail("invalid host %s: that is %s address; expected a plain, global address of one host",
		    address_format(address, text), fault);
}

/* Refuse an address that the module would. This host's subnets count only if it is a member. */
int host_check_one(const struct stored *s, const struct paxosnl_address *address)
{
	uint32_t own = s->spec.group.node, other;
	struct ifaddrs *list;
	const char *fault;

	if (getifaddrs(&list))
		list = NULL;
	else if (!own)
		host_find_local(s, &own, &other);
	fault = address_fault(own ? list : NULL, address);
	if (list)
		freeifaddrs(list);
	return fault ? fail_fault(address, fault) : EXIT_DONE;
}

/* Returns NULL if @s has no such node. */
static const struct paxosnl_address *address_of(const struct stored *s, uint32_t node)
{
	if (node == s->spec.group.node)
		return spec_address(&s->spec);
	return s->member[node - 1].node ? &s->member[node - 1].address : NULL;
}

/* Check the addresses of the nodes in @nodes, bit N - 1 for node N. */
int host_check(const struct stored *s, uint64_t nodes)
{
	char loopback[ADDRESS_MAX], text[ADDRESS_MAX];
	const struct paxosnl_address *a, *b;
	uint32_t i, k;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (nodes >> i & 1 && address_of(s, i + 1) &&
		    host_check_one(s, address_of(s, i + 1)))
			return EXIT_USAGE;
	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		a = address_of(s, i + 1);
		for (k = 0; a && is_loopback(a) && k < PAXOS_NODE_MAX; k++) {
			b = address_of(s, k + 1);
			if (b && !is_loopback(b) && (nodes >> i | nodes >> k) & 1)
				return fail("host %s cannot reach the loopback address %s: give each host an address that the others reach",
					    address_format(b, text), address_format(a, loopback));
		}
	}
	return EXIT_DONE;
}

/* The hosts end at the first keyword. In "quorum fast" without a number, "quorum" is a host. */
int host_count(int argc, char **argv, const struct arg *args, size_t count)
{
	int hosts, words;
	size_t index;

	for (hosts = 0; hosts < argc; hosts++) {
		words = args_match(args, count, argc - hosts, argv + hosts, &index);
		if (words == 1 || *argv[hosts] == '-' ||
		    (words && hosts + words < argc && isdigit((unsigned char)*argv[hosts + words])))
			break;
	}
	return hosts;
}
