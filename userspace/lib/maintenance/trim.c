// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * How far a node may trim its log. Each step can only lower the limit. The kernel checks that a
 * quorum has the entries, and store_admit() checks a new snapshot again under the lock. P22, P22a
 */
#include <sys/param.h>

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

/* Is the log trimmed as far as the state of the node's own application allows? */
bool trim_awaits_state(const struct trim_view *v)
{
	return v->file != FILE_UNREADABLE && v->mark != MARK_UNREADABLE &&
	       trim_has_application(v) && trim_covered(v) <= v->trim;
}

static bool may_pass(const struct trim_view *v)
{
	return v->policy == PAXOS_TRIM_AUTO && v->mark == MARK_PRESENT && trim_awaits_state(v);
}

/* Has the node trimmed past its application, or lost the state that it has trimmed by? */
bool trim_is_passed(const struct trim_view *v)
{
	return may_pass(v) && v->instance < v->trim;
}

/*
 * Get the instance of a node's copy, 0 = none. @position is its durable position, and @verified the
 * instance of an intact snapshot with the state. The log must follow either.
 */
uint64_t trim_copy(const struct trim_view *v, uint64_t position, uint64_t verified)
{
	const uint64_t copy = MAX(v->running ? position : 0, verified);

	return copy >= v->trim ? copy : 0;
}

/* The node's snapshot is not verified for this, because no trim past a state depends on it. */
uint64_t trim_own_copy(const struct trim_view *v)
{
	const uint64_t position = v->file == FILE_POSITION ? v->instance : 0;

	return trim_copy(v, position, v->file == FILE_STATE ? v->instance : v->saved);
}

uint32_t trim_enough(const struct trim_voters *voters)
{
	return MAX(MAX(2, nodes_count(voters->nodes) / 2 + 1), voters->quorum_2);
}

/* Get the nodes that have a copy of @least or later. */
uint64_t trim_holders(const struct trim_members *m, uint64_t least)
{
	uint64_t holders = 0;
	uint32_t i;

	for_each_index(i, m->present.nodes | m->pending.nodes)
		holders |= (uint64_t)(m->copy[i] && m->copy[i] >= least) << i;
	return holders;
}

static bool are_enough(const struct trim_voters *voters, uint64_t holders)
{
	return nodes_count(voters->nodes & holders) >= trim_enough(voters);
}

/* Get the highest instance of which there are enough copies, 0 = there are too few of any. */
uint64_t trim_reach(const struct trim_members *m)
{
	uint64_t reach = 0, holders;
	uint32_t i;

	for_each_index(i, m->present.nodes | m->pending.nodes) {
		holders = trim_holders(m, m->copy[i]);
		if (are_enough(&m->present, holders) &&
		    (!m->pending.nodes || are_enough(&m->pending, holders)))
			reach = MAX(reach, m->copy[i]);
	}
	return reach;
}

/* May a node that has trimmed past its application stay without a state? */
bool trim_may_rest(const struct trim_members *m)
{
	return m->live && trim_reach(m);
}

static uint64_t lowest_nonzero(uint64_t a, uint64_t b)
{
	return a && b ? MIN(a, b) : a | b;
}

/* Get &trim_view.kept and &trim_view.needed. A repair comes before a backup. */
uint64_t trim_kept(const struct trim_activity *a, bool *needed)
{
	const uint64_t frozen = a->hangs ? 0 : a->frozen;
	/* A request for a later state must not hold the log at this one. */
	const uint64_t offered = a->refused ? 0 : a->snapshot;
	const uint64_t repair = a->moving ? : !a->requested ? 0 : frozen ? : offered;

	*needed = repair;
	return repair ? : lowest_nonzero(frozen, a->backup);
}

static void lower(struct trim_plan *p, uint64_t limit, enum trim_reason reason, uint32_t node)
{
	if (limit >= p->limit)
		return;
	p->limit = limit;
	p->reason = reason;
	p->node = node;
}

/* A few answers are usually enough, and a member behind a firewall would delay each trim. */
static uint64_t whom_to_ask(const struct trim_members *m, uint64_t first)
{
	const uint64_t unasked = m->usable & ~m->asked;

	return unasked & first ? : unasked;
}

/* Returns trim_reach(), and asks further members while that is below @goal. */
static uint64_t count_copies(struct trim_plan *p, const struct trim_view *v,
			     const struct trim_members *m, uint64_t goal, uint64_t first)
{
	const uint64_t reach = trim_reach(m), holders = trim_holders(m, v->trim + 1);

	p->copies = nodes_count(holders & m->present.nodes);
	p->enough = trim_enough(&m->present);
	p->helped = trim_holders(m, MAX(reach, v->trim + 1));
	if (reach < goal || !m->live)
		p->ask = whom_to_ask(m, first);
	return reach;
}

/* Beyond its snapshot, the application's files are this host's only state. */
static void limit_by_second(struct trim_plan *p, const struct trim_view *v,
			    const struct trim_members *m, uint64_t first)
{
	const uint64_t silent = m->voters & ~m->answered;
	uint64_t state = v->saved;
	uint32_t i;

	for_each_index(i, m->usable & m->answered) {
		if (m->state[i] > state) {
			state = m->state[i];
			p->helped = p->enough ? p->helped : 1ull << i;
		}
	}
	if (state >= p->limit)
		return;
	p->ask = whom_to_ask(m, first ? : m->usable & -m->usable);
	p->no_second = m->usable && !(m->usable & ~m->unfit);
	if (!p->ask && m->running)
		lower(p, state, WHY_SECOND_BEHIND, nodes_first(m->running));
	else if (!p->ask)
		lower(p, state, silent ? WHY_SECOND_SILENT : WHY_ALONE, nodes_first(silent));
}

/* Enough copies reach up to @reach. */
static void limit_by_state(struct trim_plan *p, const struct trim_view *v, uint64_t reach)
{
	if (p->passes && v->filling)
		lower(p, reach, WHY_COPIES, 0);
	else if (p->passes)
		lower(p, v->trim, WHY_ROOM, 0);
	else if (trim_has_application(v))
		lower(p, trim_covered(v),
		      v->file == FILE_POSITION ? WHY_OLD_POSITION : WHY_OLD_STATE, 0);
}

static bool may_pass_kept(const struct trim_view *v, const struct trim_wish *wish, bool yields,
			  uint64_t reach)
{
	if (!v->needed)
		return yields;
	/* The last repair must not starve, so it yields only to enough later copies. */
	return wish->by_hand || (yields && reach > v->kept);
}

static enum trim_action next_action(const struct trim_plan *p, const struct trim_view *v)
{
	if (p->limit > v->trim && p->passes)
		return TRIM_BY_COPIES;
	if (p->limit > v->trim && v->file == FILE_POSITION)
		return TRIM_BY_POSITION;
	if (p->limit > v->trim)
		return p->limit > v->instance ? TRIM_BY_SESSIONS : TRIM_BY_SNAPSHOT;
	if (!v->crowded)
		return TRIM_WAIT;
	if (p->reason == WHY_OLD_STATE || p->reason == WHY_OLD_POSITION || p->reason >= WHY_ALONE)
		return TRIM_RENEW;
	return TRIM_WAIT;
}

/* @m may be NULL. The action is then TRIM_ASK if the members matter. */
struct trim_plan trim_plan(const struct trim_view *v, const struct trim_members *m,
			   const struct trim_wish *wish)
{
	const uint64_t most = MIN(wish->to, v->prefix);
	/* The helper wants to trim a crowded log. */
	const bool presses = !wish->by_hand && v->crowded && most > v->trim;
	/* The entries after a state on its way are about to stop the writes. */
	const bool yields = presses && v->filling && v->kept == v->trim;
	/* The application lets no entry go, but the members' copies may. */
	const bool stuck = presses && may_pass(v);
	/* The plan depends on the number of copies. */
	const bool counts = stuck || (yields && v->kept && v->needed);
	struct trim_plan p = { .limit = wish->to };
	const uint64_t reach = counts && m ? count_copies(&p, v, m, most, wish->first) : most;
	bool second;

	p.passes = stuck && reach > v->trim && (!m || m->live);
	if (v->policy == PAXOS_TRIM_AUTO && !v->trim && v->mark != MARK_PRESENT && !v->retired &&
	    wish->unanswered)
		lower(&p, 0, WHY_UNANSWERED, 0);
	/* A file that cannot be read may be all that shows an application. */
	if (v->file == FILE_UNREADABLE || v->mark == MARK_UNREADABLE)
		lower(&p, 0, WHY_UNREADABLE, 0);
	limit_by_state(&p, v, reach);
	/* A state is of no use without the entries after it. */
	if (v->kept && !may_pass_kept(v, wish, yields, reach))
		lower(&p, v->kept, WHY_KEPT, 0);
	else if (yields && v->next_kept)
		lower(&p, v->next_kept, WHY_KEPT, 0);
	/* The log may be all from which a lost state can be built. "keep" spares it if it can. */
	if (wish->by_hand ? trim_lacks_state(v) || v->damaged : trim_lacks_state(v) && !v->crowded)
		lower(&p, 0, WHY_LOST_STATE, 0);
	lower(&p, v->prefix, WHY_UNDECIDED, 0);
	/* A trim by a position needs the state of a second host. */
	second = v->file == FILE_POSITION && !p.passes && p.limit > v->trim;
	if (second && m && m->voters && !p.ask)
		limit_by_second(&p, v, m, wish->first);
	p.action = (m ? p.ask : counts || second) ? TRIM_ASK : next_action(&p, v);
	return p;
}
