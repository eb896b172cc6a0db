// SPDX-License-Identifier: GPL-2.0
/* The state that all parts of the server share. */
#include <stdio.h>

#include "server.h"

struct server server;

/* Says each text once, however often it comes in a row. */
void group_complain(const char *why)
{
	if (strncmp(server.complaint, why, sizeof(server.complaint) - 1))
		say("%s: %s", server.options.group, why);
	snprintf(server.complaint, sizeof(server.complaint), "%s", why);
	server.complained_at = server.now;
}
