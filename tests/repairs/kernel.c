// SPDX-License-Identifier: GPL-2.0
/* The kernels: they elect a leader, decide entries, catch up, and change the voters. */
#include "world.h"

#define SILENT_AFTER	3000
#define FILL_RATE	64	/* empty entries in a tick, which end a change in an idle group */

uint32_t quorum_of(const struct margin_voters *voters)
{
	return MAX(voters->quorum_1, voters->quorum_2);
}

bool is_quorum(const struct margin_voters *voters, uint64_t nodes)
{
	return nodes_count(voters->nodes & nodes) >= quorum_of(voters);
}

bool seems_up(const struct host *h)
{
	return h->up || w.now - h->stopped_at < SILENT_AFTER;
}

static bool has_journal(const struct host *h)
{
	return h->up && h->journal < JOURNAL_FAILED;
}

/* Get the hosts that the kernel counts if they are voters. */
uint64_t voting(void)
{
	uint64_t set = 0;

	for_each_host(h)
		set |= has_journal(h) && h->votes ? bit_of(h) : 0;
	return set;
}

uint64_t log_end(const struct host *h)
{
	return h->trim + w.log_size / ENTRY;
}

/* Without a @subject, only an option changes. */
struct margin_voters voters_after(const struct host *subject, bool votes)
{
	const uint32_t majority = nodes_count(w.voters.nodes) / 2 + 1;
	const uint64_t bit = subject ? bit_of(subject) : 0;
	struct margin_voters next = w.voters;

	next.nodes = votes ? next.nodes | bit : next.nodes & ~bit;
	if (next.quorum_1 == majority && next.quorum_2 == majority) {
		next.quorum_1 = nodes_count(next.nodes) / 2 + 1;
		next.quorum_2 = next.quorum_1;
	}
	return next;
}

/* Like the module, this counts the voters that are up, however far behind they are. P23 */
bool kernel_change(const struct host *subject, bool votes)
{
	const struct margin_voters next = voters_after(subject, votes);
	uint64_t heard = 0;

	for_each_host(h)
		if (seems_up(h) && h->votes && h->journal < JOURNAL_FAILED)
			heard |= bit_of(h);
	if (w.pending.nodes || w.decided_at < w.now || !is_quorum(&next, heard))
		return false;
	if (votes && (!(voting() & bit_of(subject)) || subject->prefix + w.window < w.decided))
		return false;
	w.pending = next;
	w.pending_end = w.decided + w.window;
	return true;
}

/* Quorum 2 must have reported the entries. P22 */
bool kernel_allows_trim(uint64_t to)
{
	uint64_t have = 0;

	for_each_host(h)
		have |= h->prefix >= to ? bit_of(h) : 0;
	return nodes_count(have & w.voters.nodes) >= w.voters.quorum_2;
}

static bool can_lead(const struct host *h)
{
	return !h->no_service && h->prefix == w.decided;
}

/* A leader whose log is full gives way, if another voter has room. */
static void elect(uint64_t voters)
{
	uint64_t able = 0, roomy = 0;

	for_each_host(h) {
		able |= can_lead(h) ? bit_of(h) & voters : 0;
		roomy |= log_end(h) > w.decided ? bit_of(h) & able : 0;
	}
	if (nodes_count(voters) < w.voters.quorum_2)
		w.leader = 0;
	else if (nodes_count(voters) < w.voters.quorum_1)
		w.leader = nodes_first(able & nodes_only(w.leader));
	else if (!((roomy ? : able) & nodes_only(w.leader)))
		w.leader = nodes_first(roomy ? : able);
}

/* Phase 1 finds the entries that only a lost leader has learned, in the votes of a quorum. */
static void recover_entries(uint64_t voters)
{
	struct host *longest = NULL;

	if (!is_quorum(&w.voters, voters))
		return;
	for_each_host(h)
		if (voters & bit_of(h) && (!longest || h->prefix > longest->prefix))
			longest = h;
	if (longest && longest->prefix >= w.removal && longest->prefix + w.window >= w.decided)
		longest->prefix = MIN(w.decided, log_end(longest));
}

static bool keeps_pace(const struct host *h)
{
	return h->prefix == w.decided && (!h->lags || h->node == w.leader);
}

/* Get the last instance for which the host votes in this tick. */
static uint64_t vote_end(const struct host *h)
{
	if (h->prefix < w.removal)
		return 0;
	return keeps_pace(h) ? log_end(h) : MIN(log_end(h), h->prefix + w.window);
}

/* Get the last instance up to @end that has a quorum. */
static uint64_t quorum_end(uint64_t voters, uint64_t end)
{
	while (end) {
		uint64_t lower = 0;
		uint32_t votes = 0;

		for_each_host(h) {
			const uint64_t own = voters & bit_of(h) ? vote_end(h) : 0;

			votes += own >= end;
			lower = own < end ? MAX(lower, own) : lower;
		}
		if (votes >= w.voters.quorum_2)
			break;
		end = lower;
	}
	return end;
}

static void decide(uint64_t voters, uint64_t offered)
{
	const uint64_t room = log_end(&w.host[w.leader - 1]);
	const uint64_t end = quorum_end(voters, MIN(w.decided + MAX(offered, 1), room));

	if (end <= w.decided)
		return;
	w.decided_at = w.now;
	if (!offered)
		return;
	for_each_host(h)
		if (has_journal(h) && keeps_pace(h))
			h->prefix = MIN(end, log_end(h));
	w.decided = end;
	if (w.pending.nodes && end == w.pending_end) {
		w.voters = w.pending;
		w.removal = end;
		w.pending = (struct margin_voters){ 0 };
	}
}

static void catch_up(struct host *h)
{
	/* A slow link carries less than the clients offer, until they pause or wait for it. */
	const uint64_t pace = !w.idle && w.decided_at == w.now ? w.rate : w.usual_rate;
	const uint64_t carried = w.now % (4 * TICK) ? pace : 0;
	const uint64_t end = h->lags ? MIN(log_end(h), h->prefix + carried) : log_end(h);
	bool behind = false, served = false;

	for_each_host(m) {
		if (!has_journal(m) || m->prefix <= h->prefix)
			continue;
		behind = true;
		if (m->trim > h->prefix)
			continue;
		served = true;
		h->prefix = MIN(m->prefix, end);
	}
	h->needs_snapshot = behind && !served;
}

void kernel_tick(void)
{
	uint64_t offered = w.idle ? w.appends : w.rate, voters;

	if (w.pending.nodes)
		offered = MIN(MAX(offered, FILL_RATE), w.pending_end - w.decided);
	for_each_host(h)
		if (h->journal == JOURNAL_DEAD_DISK && (offered || h->prefix < w.decided))
			h->journal = JOURNAL_FAILED;
	voters = voting() & w.voters.nodes;
	elect(voters);
	if (w.leader)
		decide(voters, offered);
	else
		recover_entries(voters);
	w.appends = false;
	if (!w.idle)
		w.last_value = w.decided;
	for_each_host(h) {
		h->needs_snapshot = false;
		if (has_journal(h) && h->prefix < w.decided)
			catch_up(h);
		h->reached = MAX(h->reached, h->prefix);
		h->votes |= w.decided_at == w.now && has_journal(h) && h->prefix == w.decided;
	}
}
