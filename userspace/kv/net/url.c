// SPDX-License-Identifier: GPL-2.0
/* The URLs in options. */
#include <fnmatch.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

#include "url.h"

void url_parse(struct url *u, const char *option, const char *text)
{
	static const char pattern[] =
		"^https?://([-._[:alnum:]]+|\\[([.:[:xdigit:]]+(%[-._~%[:alnum:]]+)?)]):([0-9]+)$";
	enum { ALL, HOST, IN_BRACKETS, ZONE, PORT, PARTS };
	unsigned long port = UINT16_MAX + 1;
	regmatch_t parts[PARTS], host;
	regex_t compiled;

	/* U7: the other message would repeat the password. */
	if (strchr(text, '@'))
		die(EXIT_FAILED, "invalid %s: a URL takes no login, see --user and --from-user",
		    option);
	if (regcomp(&compiled, pattern, REG_EXTENDED))
		die(EXIT_FAILED, "no memory for a pattern");
	if (strlen(text) < sizeof(u->host) && !regexec(&compiled, text, PARTS, parts, 0))
		port = strtoul(text + parts[PORT].rm_so, NULL, 10);
	regfree(&compiled);
	if (port > UINT16_MAX)
		die(EXIT_FAILED,
		    "invalid %s \"%s\": expected http://HOST:PORT or https://HOST:PORT", option, text);
	host = parts[parts[IN_BRACKETS].rm_so < 0 ? HOST : IN_BRACKETS];
	u->text = text;
	u->tls = text[strlen("http")] == 's';
	snprintf(u->host, sizeof(u->host), "%.*s", host.rm_eo - host.rm_so, text + host.rm_so);
	snprintf(u->port, sizeof(u->port), "%u", (uint16_t)port);
}

struct addrinfo *url_resolve(const struct url *u, int flags)
{
	const struct addrinfo hints = { .ai_flags = flags, .ai_socktype = SOCK_STREAM };
	struct addrinfo *list;
	const int rc = getaddrinfo(u->host, u->port, &hints, &list);

	if (rc)
		die(EXIT_FAILED, "cannot use the host of %s: %s", u->text,
		    flags & AI_NUMERICHOST ? "expected an IP address" : gai_strerror(rc));
	return list;
}

bool url_is_loopback(const char *text)
{
	return !fnmatch("*://127.*[0-9]:*", text, 0) || !fnmatch("*://localhost:*", text, 0) ||
	       strstr(text, "://[::1]:") || strstr(text, "://[::ffff:127.");
}

/* An address of IPv4 becomes a mapped one. */
static struct in6_addr as_ipv6(const struct sockaddr *address)
{
	struct in6_addr mapped = { .s6_addr = { [10] = 0xff, 0xff } };

	if (address->sa_family == AF_INET6)
		return ((const struct sockaddr_in6 *)address)->sin6_addr;
	mapped.s6_addr32[3] = ((const struct sockaddr_in *)address)->sin_addr.s_addr;
	return mapped;
}

bool address_is_loopback(const struct sockaddr *address)
{
	const struct in6_addr a = as_ipv6(address);

	if (IN6_IS_ADDR_V4MAPPED(&a))
		return a.s6_addr[12] == IN_LOOPBACKNET;
	return IN6_IS_ADDR_LOOPBACK(&a);
}

bool address_is_wildcard(const struct sockaddr *address)
{
	const struct in6_addr a = as_ipv6(address);

	return IN6_IS_ADDR_V4MAPPED(&a) ? !a.s6_addr32[3] : IN6_IS_ADDR_UNSPECIFIED(&a);
}

bool addresses_overlap(const struct sockaddr *a, const struct sockaddr *b)
{
	const struct in6_addr x = as_ipv6(a), y = as_ipv6(b);

	/* The port has the same place in the addresses of both families. */
	if (((const struct sockaddr_in *)a)->sin_port != ((const struct sockaddr_in *)b)->sin_port)
		return false;
	if (IN6_IS_ADDR_V4MAPPED(&x) && IN6_IS_ADDR_V4MAPPED(&y))
		return IN6_ARE_ADDR_EQUAL(&x, &y) || !x.s6_addr32[3] || !y.s6_addr32[3];
	return IN6_ARE_ADDR_EQUAL(&x, &y) || IN6_IS_ADDR_UNSPECIFIED(&x) ||
	       IN6_IS_ADDR_UNSPECIFIED(&y);
}
