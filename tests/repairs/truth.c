// SPDX-License-Identifier: GPL-2.0
/* Counts the states, logs and copies that the modelled hosts really have. */
#include "rules.h"

bool is_filling(const struct host *h)
{
	return 4 * log_used(h) > 3 * w.log_size;
}

/* A host is sound if at most its application has a fault. */
bool is_sound(const struct host *h)
{
	const bool disk = !h->journal && !h->read_only && !h->unreadable && h->free >= ROOMY;
	const bool network = !h->cut && !h->lags;

	return h->up && h->votes && disk && network && !h->no_service && !h->child_hangs;
}

bool hangs_for_long(const struct host *h)
{
	return w.kind == APP_DURABLE && h->app.hung_at && w.now - h->app.hung_at >= MINUTE / 2;
}

/* Get the instance of the newest state that the host's directory shows. */
uint64_t own_state(const struct host *h)
{
	return MAX(h->files.snapshot, h->files.durable);
}

bool is_passed(const struct host *h)
{
	return w.policy == PAXOS_TRIM_AUTO && h->files.mark && !h->unreadable &&
	       MAX(own_state(h), h->files.sessions) < h->trim;
}

/* Get the instance to which the logs of @hosts lead from @from. */
uint64_t log_reach(uint64_t hosts, uint64_t from)
{
	for (uint32_t i = 0; i < w.hosts; i++)
		for_each_host(h)
			if (hosts & bit_of(h) && h->trim <= from)
				from = MAX(from, h->prefix);
	return from;
}

/* Get the latest state that @hosts can build. */
uint64_t state_reach(uint64_t hosts)
{
	uint64_t newest = 0;

	for_each_host(h)
		if (hosts & bit_of(h))
			newest = MAX(newest, MAX(h->app.store, h->files.snapshot));
	return log_reach(hosts, newest);
}

/* Is there a quorum of journals, and a state from which the logs lead to the last entry? */
bool group_survives(void)
{
	uint64_t journals = 0, longest = 0;

	for_each_host(h) {
		journals |= h->votes ? bit_of(h) : 0;
		longest = MAX(longest, h->prefix);
	}
	/* The new voters take over only with the whole log of the old ones. P23 */
	if (longest < w.removal)
		return false;
	return is_quorum(&w.voters, journals) && is_quorum(&w.pending, journals) &&
	       state_reach(UINT64_MAX) == w.decided;
}

/* No program can know that the files of a stopped application are gone. */
bool positions_are_true(void)
{
	for_each_host(h)
		if (h->files.durable > h->app.store)
			return false;
	return true;
}

static bool store_runs(const struct host *h)
{
	return w.kind == APP_DURABLE && h->up && h->app.running && !hangs_for_long(h);
}

bool some_store_runs(void)
{
	for_each_host(h)
		if (store_runs(h))
			return true;
	return false;
}

/* Get the hosts that are up, and have a state of @least or later that their logs follow. */
uint64_t possible_copies(uint64_t least)
{
	uint64_t set = 0;

	for_each_host(h) {
		const uint64_t state = MAX(h->files.snapshot, store_runs(h) ? h->app.store : 0);

		if (h->up && state && state >= MAX(least, h->trim))
			set |= bit_of(h);
	}
	return set;
}

/* Get those of them that @at must count, because they answer and have told of their states. */
uint64_t certain_copies(const struct host *at, uint64_t least)
{
	uint64_t set = 0;
	bool runs = false;

	for_each_host(h) {
		const uint64_t state = h->app.running ? h->files.durable : h->files.snapshot;

		if (!answers(at, h) || h->journal || h->needs_snapshot || h->app.hung_at)
			continue;
		runs |= store_runs(h);
		if (state && state >= MAX(least, h->trim))
			set |= bit_of(h);
	}
	return runs ? set : 0;
}

/* Enough copies are two, a majority, and quorum 2. P22 */
bool are_enough_of(const struct margin_voters *voters, uint64_t copies)
{
	const uint32_t with = nodes_count(voters->nodes & copies);

	return with >= 2 && with > nodes_count(voters->nodes & ~copies) && with >= voters->quorum_2;
}

bool are_enough(uint64_t copies)
{
	return are_enough_of(&w.voters, copies) &&
	       (!w.pending.nodes || are_enough_of(&w.pending, copies));
}
