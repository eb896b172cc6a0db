/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_URL_H
#define KV_URL_H

#include <netdb.h>

#include "util/base.h"

struct url {
	const char *text;
	bool tls;
	char host[256];		/* without brackets */
	char port[6];
};

union ip_address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* Ends the process unless @text is http[s]://HOST:PORT. */
void url_parse(struct url *u, const char *option, const char *text);
/* Ends the process if the host is not known. The caller calls freeaddrinfo(). */
struct addrinfo *url_resolve(const struct url *u, int flags);
/* @text may be malformed. No name is looked up. */
bool url_is_loopback(const char *text);
bool address_is_loopback(const struct sockaddr *address);
bool address_is_wildcard(const struct sockaddr *address);
/* Would listeners at @a and @b compete for a connection? */
bool addresses_overlap(const struct sockaddr *a, const struct sockaddr *b);

#endif /* KV_URL_H */
