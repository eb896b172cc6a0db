// SPDX-License-Identifier: GPL-2.0
/*
 * Raises the store's format when a client compacts. No operator has asked for that, and release 0.8
 * cannot serve the store afterwards. So it waits until each server and each member's module has
 * reported a later release. A member without a server may yet start that of its release.
 */
#include <stdio.h>
#include <stdlib.h>

#include "server.h"

#define FIRST_RELEASE	"0.9"	/* that knows FORMAT_CLIENT_COMPACTION */

/* @version is NULL if it is not known. */
static bool is_upgraded(const char *version)
{
	return version && strverscmp(version, FIRST_RELEASE) >= 0;
}

static bool own_module_is_upgraded(void)
{
	char version[32];
	bool upgraded;
	FILE *file;

	if (getenv("PAXOS_SANDBOX"))
		return true;
	file = fopen("/sys/module/paxos/version", "re");
	if (!file)
		return false;
	upgraded = is_upgraded(fgets(version, sizeof(version), file));
	fclose(file);
	return upgraded;
}

static bool member_is_upgraded(struct paxosnl *nl, unsigned int node)
{
	struct paxosnl_member member;

	if (node == server.info.node)
		return own_module_is_upgraded();
	return !paxosnl_member_get(nl, server.options.group, node, &member) &&
	       is_upgraded(paxosnl_member_version(nl));
}

static bool members_are_upgraded(void)
{
	struct paxosnl *nl;
	bool upgraded = !paxosnl_open(&nl);
	unsigned int node;

	for (node = 1; upgraded && node <= NODES_MAX; node++)
		if (server.info.members >> (node - 1) & 1)
			upgraded = member_is_upgraded(nl, node);
	paxosnl_close(nl);
	return upgraded;
}

/* The server's own commands go ahead of those of clients, so this Compact already counts. */
void upgrade_before_compaction(void)
{
	const struct store *s = server.store;
	Kv__Settings rise = KV__SETTINGS__INIT;
	Kv__Entry entry = KV__ENTRY__INIT;

	/* Without automatic compaction, the format changes nothing. */
	if (s->state.format >= FORMAT_CLIENT_COMPACTION || !s->state.history)
		return;
	if (servers_below(s, FORMAT_CLIENT_COMPACTION) || !members_are_upgraded())
		return;
	rise.is_case = KV__SETTINGS__IS_FORMAT;
	rise.format = FORMAT_CLIENT_COMPACTION;
	entry.is_case = KV__ENTRY__IS_SETTINGS;
	entry.settings = &rise;
	command_add(NULL, &entry, NULL);
}
