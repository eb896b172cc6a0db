// SPDX-License-Identifier: GPL-2.0
/*
 * Addresses as text, such as 10.0.0.1, 10.0.0.1:3577, fd00::1 and [fd00::1]:3577.
 */
#include <arpa/inet.h>
#include <string.h>

#include "paxosctl.h"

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
