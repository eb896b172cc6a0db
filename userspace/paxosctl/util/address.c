// SPDX-License-Identifier: GPL-2.0
/*
 * Addresses as text, such as 10.0.0.1, 10.0.0.1:3577, fd00::1 and [fd00::1]:3577, and the addresses
 * of this host.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <string.h>
#include <unistd.h>

#include "paxosctl.h"

union socket_address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* Parses the text after the address: nothing, or a colon and a port. */
static bool address_port(const char *text, uint16_t *port)
{
	uint64_t number;

	*port = PAXOS_DEFAULT_PORT;
	if (!*text)
		return true;
	if (*text != ':' || !number_parse(text + 1, 1, UINT16_MAX, &number))
		return false;
	*port = (uint16_t)number;
	return true;
}

/**
 * address_parse - parse an address with an optional port
 * @text: the text
 * @address: set to the address; its port is PAXOS_DEFAULT_PORT if @text has none
 *
 * Return: false if @text is not an address.
 */
bool address_parse(const char *text, struct paxosnl_address *address)
{
	char host[ADDRESS_MAX];
	const char *end;
	size_t length;

	memset(address, 0, sizeof(*address));
	if (*text == '[') {
		text++;
		end = strchr(text, ']');
		if (!end || !address_port(end + 1, &address->port))
			return false;
		length = (size_t)(end - text);
		address->family = AF_INET6;
	} else if (strchr(text, ':') != strrchr(text, ':')) {
		/* An IPv6 address without brackets cannot have a port. */
		length = strlen(text);
		address->port = PAXOS_DEFAULT_PORT;
		address->family = AF_INET6;
	} else {
		length = strcspn(text, ":");
		if (!address_port(text + length, &address->port))
			return false;
		address->family = AF_INET;
	}
	if (length >= sizeof(host))
		return false;
	memcpy(host, text, length);
	host[length] = '\0';
	return inet_pton(address->family, host, &address->v4) == 1;
}

const char *address_format(const struct paxosnl_address *address,
			   char text[ADDRESS_MAX])
{
	char host[INET6_ADDRSTRLEN] = "";

	if (address->family)
		inet_ntop(address->family, &address->v4, host, sizeof(host));
	snprintf(text, ADDRESS_MAX,
		 address->family == AF_INET6 ? "[%s]:%u" : "%s:%u", host,
		 address->port);
	return text;
}

/**
 * address_equal - compare two addresses with their ports
 * @a: an address; port 0 stands for the default port
 * @b: the address to compare it with
 *
 * Return: true if they are equal.
 */
bool address_equal(const struct paxosnl_address *a, const struct paxosnl_address *b)
{
	return a->family == b->family &&
	       (a->port ? : PAXOS_DEFAULT_PORT) == (b->port ? : PAXOS_DEFAULT_PORT) &&
	       (a->family == AF_INET ? a->v4.s_addr == b->v4.s_addr :
				       !memcmp(&a->v6, &b->v6, sizeof(a->v6)));
}

/* Returns false unless @from is an IP address. */
bool address_from_socket(const struct sockaddr *from, uint16_t port,
			 struct paxosnl_address *address)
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

static union socket_address address_to_socket(const struct paxosnl_address *a, uint16_t port)
{
	if (a->family == AF_INET)
		return (union socket_address){ .v4 = { AF_INET, htons(port), a->v4 } };
	return (union socket_address){ .v6 = { AF_INET6, htons(port), 0, a->v6 } };
}

/* Does an interface of this host have @address? Returns 0 or a negative errno. */
int address_is_own(const struct paxosnl_address *address, bool *own)
{
	struct paxosnl_address one;
	struct ifaddrs *list, *at;

	*own = false;
	if (getifaddrs(&list))
		return -errno;
	for (at = list; at && !*own; at = at->ifa_next)
		*own = address_from_socket(at->ifa_addr, address->port, &one) &&
		       address_equal(&one, address);
	freeifaddrs(list);
	return 0;
}

static int address_socket(int family, const char *dev)
{
	const int fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (fd >= 0 && *dev)
		setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, dev, (socklen_t)strlen(dev));
	return fd;
}

/*
 * Is it certain that this host lacks @address? A socket can have 127.0.0.2, which no interface has.
 * And it cannot have an interface's IPv6 address during the check for duplicates.
 */
bool address_is_gone(const struct paxosnl_address *address, const char *dev)
{
	const union socket_address local = address_to_socket(address, 0);
	const int fd = sandbox_root() ? -1 : address_socket(address->family, dev);
	const bool refused = fd >= 0 && bind(fd, &local.any, sizeof(local)) &&
			     errno == EADDRNOTAVAIL;
	bool own;

	if (fd >= 0)
		close(fd);
	return refused && !address_is_own(address, &own) && !own;
}

/*
 * Get the source address of this host's route to @to, without sending anything. The port of @from
 * stays. Returns 0 or a negative errno.
 */
int address_route(const struct paxosnl_address *to, const struct paxosnl_path *path,
		  struct paxosnl_address *from)
{
	union socket_address end = address_to_socket(to, to->port);
	const int fd = address_socket(to->family, path->dev);
	socklen_t length = sizeof(end);
	int rc;

	if (fd < 0)
		return -errno;
	rc = (path->fwmark &&
	      setsockopt(fd, SOL_SOCKET, SO_MARK, &path->fwmark, sizeof(path->fwmark))) ||
	     connect(fd, &end.any, length) || getsockname(fd, &end.any, &length) ? -errno : 0;
	close(fd);
	if (!rc)
		address_from_socket(&end.any, from->port, from);
	return rc;
}
