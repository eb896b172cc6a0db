// SPDX-License-Identifier: GPL-2.0
/*
 * Trimmed values are in no cache, so freeing a page of them takes longer than a commit. A step
 * therefore frees only as much as new values have taken, and the ticks free the rest.
 */
#include "reap.h"

static void reap_pages(struct paxos_log *log, unsigned int pages)
{
	paxos_log_reap(log, pages);
	paxos_pool_drain(log->pool);
}

/* Could the next values fail to get memory, or a place in the ring? */
static bool lacks_room(const struct paxos_log *log)
{
	return paxos_pool_is_cramped(log->pool) ||
	       paxos_log_page(log->prefix + log->window) - log->tail >= log->dir_size;
}

/* A tick frees more if it delays no commit, or if little memory is free. */
static unsigned int reap_in_tick(struct paxos_log *log)
{
	const bool hurries = log->top == log->top_at_tick || paxos_pool_is_nearly_full(log->pool);
	const unsigned int pages = hurries ? PAXOS_REAP_PAGES : 1;
	const u64 before = log->pool->used;

	reap_pages(log, pages);
	log->ceiling -= min(log->ceiling, before - log->pool->used);
	log->top_at_tick = log->top;
	return pages;
}

/* Called at the end of each step while paxos_log_is_trimmed(). */
noinline void paxos_reap_step(struct paxos_log *log, bool ticks)
{
	unsigned int pages = ticks ? reap_in_tick(log) : 0;

	for (; pages < PAXOS_REAP_PAGES; pages++) {
		if (log->pool->used <= log->ceiling && !lacks_room(log))
			break;
		reap_pages(log, 1);
	}
}
