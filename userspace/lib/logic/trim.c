// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * How far a node may trim its log. Each step can only lower the limit. The kernel checks that a
 * quorum has the entries, and store_admit() checks a new snapshot again under the lock. P22, P22a
 */
#include "trim.h"

bool trim_has_state(const struct trim_view *v)
{
	return v->file == FILE_STATE || v->file == FILE_POSITION;
}

/* Does the policy forbid snapshots without the state of an application? */
bool trim_needs_state(const struct trim_view *v)
{
	return v->policy == PAXOS_TRIM_AFTER_SNAPSHOT ||
	       (v->policy == PAXOS_TRIM_AUTO && v->mark == MARK_PRESENT);
}

bool trim_lacks_state(const struct trim_view *v)
{
	return !trim_has_state(v) && v->mark == MARK_PRESENT;
}

bool trim_has_application(const struct trim_view *v)
{
	return trim_has_state(v) || trim_needs_state(v);
}

/* Get the instance up to which the node's files can replace the log, 0 = none. */
uint64_t trim_covered(const struct trim_view *v)
{
	return trim_has_state(v) || !trim_needs_state(v) ? v->instance : 0;
}

static void lower(struct trim_plan *p, uint64_t limit, enum trim_reason reason, uint32_t node)
{
	if (limit >= p->limit)
		return;
	p->limit = limit;
	p->reason = reason;
	p->node = node;
}

static void limit_by_files(struct trim_plan *p, const struct trim_view *v,
			   const struct trim_wish *wish)
{
	if (v->policy == PAXOS_TRIM_AUTO && !v->trim && v->mark != MARK_PRESENT && !v->retired &&
	    wish->unanswered)
		lower(p, 0, WHY_UNANSWERED, 0);
	/* A file that cannot be read may be all that shows an application. */
	if (v->file == FILE_UNREADABLE || v->mark == MARK_UNREADABLE)
		lower(p, 0, WHY_UNREADABLE, 0);
	if (trim_has_application(v))
		lower(p, trim_covered(v),
		      v->file == FILE_POSITION ? WHY_OLD_POSITION : WHY_OLD_STATE, 0);
	/* A state is of no use without the entries that follow it. */
	if (v->frozen && v->frozen >= v->trim)
		lower(p, v->frozen, WHY_SAVING, 0);
	/* The log may be all from which a lost state can be built. "keep" spares it if it can. */
	if (wish->by_hand ? trim_lacks_state(v) || v->damaged : trim_lacks_state(v) && !v->crowded)
		lower(p, 0, WHY_LOST_STATE, 0);
	lower(p, v->prefix, WHY_UNDECIDED, 0);
}

/*
 * The log of a member fills while its application saves or loads. If the others overtook it, they
 * would have to save, and would be overtaken in turn.
 */
static void limit_by_busy(struct trim_plan *p, const struct trim_view *v,
			  const struct trim_members *m)
{
	uint32_t i;

	for_each_index(i, m->usable) {
		if (m->prefix[i] < v->trim || m->prefix[i] >= p->limit)
			continue;
		p->ask |= 1ull << i & ~m->asked;
		if (m->busy >> i & 1)
			lower(p, m->prefix[i], WHY_BUSY_MEMBER, i + 1);
	}
}

/* Beyond its snapshot, the application's files are this host's only state. */
static void limit_by_second(struct trim_plan *p, const struct trim_view *v,
			    const struct trim_members *m, uint32_t first)
{
	const uint64_t unasked = m->usable & ~m->asked, silent = m->voters & ~m->answered;
	uint64_t state = v->saved;
	uint32_t i;

	for_each_index(i, m->usable & m->answered) {
		if (m->state[i] > state) {
			state = m->state[i];
			p->second = i + 1;
		}
	}
	if (state >= p->limit)
		return;
	/* One answer is usually enough, and a member behind a firewall would delay each trim. */
	first = first ? : nodes_first(m->usable);
	if (unasked)
		p->ask = unasked & 1ull << (first - 1) ? : unasked;
	else if (m->running)
		lower(p, state, WHY_SECOND_BEHIND, nodes_first(m->running));
	else
		lower(p, state, silent ? WHY_SECOND_SILENT : WHY_ALONE, nodes_first(silent));
}

static void limit_by_members(struct trim_plan *p, const struct trim_view *v,
			     const struct trim_members *m, const struct trim_wish *wish)
{
	if (!wish->by_hand && wish->spared < TRIM_SPARE_MS)
		limit_by_busy(p, v, m);
	if (p->ask || p->limit <= v->trim)
		return;
	if (!wish->by_hand && v->needed)
		lower(p, v->saved, WHY_NEEDED, 0);
	if (m->voters)
		limit_by_second(p, v, m, wish->first);
}

static enum trim_action next_action(const struct trim_plan *p, const struct trim_view *v)
{
	if (p->limit > v->trim && v->file == FILE_POSITION)
		return TRIM_BY_POSITION;
	if (p->limit > v->trim)
		return p->limit > v->instance ? TRIM_BY_SESSIONS : TRIM_BY_SNAPSHOT;
	if (!v->crowded)
		return TRIM_WAIT;
	if (p->reason == WHY_OLD_STATE || p->reason == WHY_OLD_POSITION || p->reason >= WHY_ALONE)
		return TRIM_RENEW;
	return p->reason == WHY_NEEDED ? TRIM_DEMAND : TRIM_WAIT;
}

/* @m may be NULL. The action is then TRIM_ASK if the members matter. */
struct trim_plan trim_plan(const struct trim_view *v, const struct trim_members *m,
			   const struct trim_wish *wish)
{
	struct trim_plan p = { .limit = wish->to };
	bool asks = false;

	limit_by_files(&p, v, wish);
	if (v->file == FILE_POSITION && p.limit > v->trim) {
		if (m)
			limit_by_members(&p, v, m, wish);
		asks = !m || p.ask;
	}
	p.action = asks ? TRIM_ASK : next_action(&p, v);
	return p;
}
