// SPDX-License-Identifier: GPL-2.0
/* The URLs in options. */
#include <http_parser.h>
#include <stdio.h>

#include "url.h"

static struct bytes part_of(const char *text, const struct http_parser_url *parts, int which)
{
	return (struct bytes){ (const uint8_t *)text + parts->field_data[which].off,
			       parts->field_data[which].len };
}

void url_parse(struct url *u, const char *option, const char *text)
{
	struct http_parser_url parts = { 0 };
	const bool parsed = strlen(text) < sizeof(u->host) &&
			    !http_parser_parse_url(text, strlen(text), 0, &parts);
	const struct bytes scheme = part_of(text, &parts, UF_SCHEMA);
	const struct bytes host = part_of(text, &parts, UF_HOST);

	u->text = text;
	u->tls = bytes_are(scheme, "https");
	if (!parsed || parts.field_set != (1 << UF_SCHEMA | 1 << UF_HOST | 1 << UF_PORT) ||
	    !(u->tls || bytes_are(scheme, "http")))
		die(EXIT_FAILED,
		    "invalid %s \"%s\": expected http://HOST:PORT or https://HOST:PORT", option, text);
	snprintf(u->host, sizeof(u->host), "%.*s", (int)host.length, host.data);
	snprintf(u->port, sizeof(u->port), "%u", parts.port);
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
