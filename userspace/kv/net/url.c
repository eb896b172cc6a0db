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
