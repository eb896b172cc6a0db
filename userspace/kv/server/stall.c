// SPDX-License-Identifier: GPL-2.0
/*
 * Notices that the log takes no entries. A barrier cannot show that, because it needs no disk. Any
 * entry of any host counts as progress, so a long queue under overload is no stall.
 */
#include "server.h"

/* Below REQUEST_TIME, so that /health fails before the first write times out. */
#define STALL_TICKS	(6 * SECOND / TICK)

bool stall_is_seen(void)
{
	return server.stall.ticks >= STALL_TICKS;
}

void stall_note_position(uint64_t instance)
{
	if (instance == server.stall.instance)
		return;
	if (stall_is_seen())
		say("%s: the log takes entries again", server.options.group);
	server.stall.instance = instance;
	server.stall.ticks = 0;
}

/* An expiry without leases changes nothing, in any release. */
static void submit_empty_entry(void)
{
	Kv__Expiry expiry = KV__EXPIRY__INIT;
	Kv__Entry entry = KV__ENTRY__INIT;

	entry.is_case = KV__ENTRY__IS_EXPIRY;
	entry.expiry = &expiry;
	command_add(NULL, &entry, NULL);
}

/* It counts ticks, because these do not pass while the process is stopped. */
void stall_tick(void)
{
	const bool has_commands = server.counts.commands;

	if (!server.serving || server.paused || server.loading)
		return;
	if (!has_commands && !server.stall.ticks)
		return;
	if (!stall_is_seen() && ++server.stall.ticks == STALL_TICKS)
		say("%s: %s", server.options.group, STALLED);
	/* The clients may have given up, and a load balancer sends none while /health fails. */
	if (!has_commands && reads_silence() < LEADERLESS_TIME)
		submit_empty_entry();
}
