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

/* Ends the process unless @text is http[s]://HOST:PORT. */
void url_parse(struct url *u, const char *option, const char *text);
/* Ends the process if the host is not known. The caller calls freeaddrinfo(). */
struct addrinfo *url_resolve(const struct url *u, int flags);
/* @text may be malformed. No name is looked up. */
bool url_is_loopback(const char *text);

#endif /* KV_URL_H */
