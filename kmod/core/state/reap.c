// SPDX-License-Identifier: GPL-2.0
/*
 * Trimmed values are in no cache, so freeing a page of them takes longer than a commit. A step
 * therefore frees only as much as new values have taken, and the ticks free the rest.
 */
#include "reap.h"

#define SAMPLES	4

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

/* A tick frees more if it delays no commit, or if the node would go on acting as a full one. */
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

/* Count the first slots of a page whose values an earlier trim has released. */
static unsigned int count_released(const struct paxos_log *log, u64 page)
{
	const struct paxos_slot *slot = *paxos_log_page_entry(log, page);
	unsigned int i = 0;

	while (slot && i < PAXOS_SLOTS_PER_PAGE && !slot[i].chosen)
		i++;
	return i;
}

/* Get the mean bytes of some instances in a page, with their slots. */
static u64 sample_page(const struct paxos_log *log, u64 page)
{
	const struct paxos_slot *slot = *paxos_log_page_entry(log, page);
	const unsigned int first = count_released(log, page);
	const unsigned int end = min(first + SAMPLES, PAXOS_SLOTS_PER_PAGE);
	u64 bytes = 0;
	unsigned int i;

	if (!slot || first == end)
		return 0;
	for (i = first; i < end; i++)
		if (slot[i].chosen)
			bytes += paxos_value_memory(slot[i].chosen);
	return div_u64(bytes, end - first) + PAXOS_CHUNK_PAGE_SIZE / PAXOS_SLOTS_PER_PAGE;
}

/*
 * Estimate the bytes that wait to be freed. If they counted as used, programs would take a log that
 * they have just trimmed for a full one. But too little use would mislead them more, so take the
 * least of three sizes for an instance: the log's mean, and a sample from each end of these pages.
 */
noinline u64 paxos_reap_pending(const struct paxos_log *log)
{
	const u64 end = min(log->head, log->trim / PAXOS_SLOTS_PER_PAGE);
	const u64 slots = (end - min(end, log->tail)) * PAXOS_SLOTS_PER_PAGE;
	const u64 trimmed = slots ? slots - count_released(log, log->tail) : 0;
	const u64 all = trimmed + log->top - log->trim;
	u64 oldest, newest, mean;

	if (!trimmed || all > U32_MAX)
		return 0;
	mean = div_u64(log->pool->used, (u32)all);
	oldest = sample_page(log, log->tail);
	newest = sample_page(log, end - 1);
	return min(mean, min(oldest, newest)) * trimmed;
}
