// SPDX-License-Identifier: GPL-2.0
/* The state that all parts of the server share. */
#include <stdio.h>

#include "server.h"

#define SAID_MAX	4

struct server server;

/* A full disk causes several complaints in turns. */
static bool is_news(const char *why)
{
	static char said[SAID_MAX][sizeof(server.complaint)];
	static size_t count;
	size_t i;

	if (!*server.complaint)
		count = 0;
	for (i = 0; i < MIN(count, SAID_MAX); i++)
		if (!strncmp(said[i], why, sizeof(*said) - 1))
			return false;
	snprintf(said[count++ % SAID_MAX], sizeof(*said), "%s", why);
	return true;
}

/* Says each text once until the server has recovered. */
void group_complain(const char *why)
{
	if (is_news(why))
		say("%s: %s", server.options.group, why);
	snprintf(server.complaint, sizeof(server.complaint), "%s", why);
	server.complained_at = server.now;
}
