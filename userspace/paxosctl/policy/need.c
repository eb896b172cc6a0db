// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A node needs a snapshot for a repair, if it lacks entries or the state of its application. It
 * needs one for a trim, if its log is crowded and the plans of its trims wait for a state.
 */
#include <sys/param.h>

#include "need.h"

#define PLAN_PAUSE_MAX		1000	/* ms between two plans of a trim that waits */
#define SECOND_HOST_WAIT	60000	/* ms until a filling log is trimmed by its own state */

/* A trim that waits for the members backs off. */
bool rebuild_may_plan(const struct rebuild *r, const struct trim_view *v,
		      const struct trim_wish *wish, uint64_t now)
{
	const bool begins_to_fill = v->filling && !r->trims.was_filling;

	return now >= r->trims.plan_at || begins_to_fill ||
	       trim_plan(v, NULL, wish).action != TRIM_ASK;
}

static uint64_t plan_pause(const struct trim_plan *plan, uint64_t waited)
{
	if (plan->reason == WHY_ROOM)
		return PLAN_PAUSE_MAX;
	return MIN(LOOK_BUSY + waited / 4, PLAN_PAUSE_MAX);
}

void rebuild_note_plan(struct rebuild *r, const struct trim_view *v, const struct trim_plan *plan,
		       bool has_position, uint64_t now)
{
	const bool alone = plan->action == TRIM_RENEW && plan->reason >= WHY_ALONE;
	const bool waits = alone || (plan->enough && plan->limit <= v->trim);
	struct rebuild_trims *t = &r->trims;

	if (plan->helped)
		t->helped = plan->helped;
	rebuild_track(&t->alone_since, alone, now);
	rebuild_track(&t->waits_since, waits, now);
	t->no_second = alone && plan->no_second;
	t->was_filling = v->filling;
	t->plan_at = waits ? now + plan_pause(plan, now - t->waits_since) : 0;
	if (v->policy != PAXOS_TRIM_AUTO || (plan->enough && trim_awaits_state(v)))
		t->may_pass = plan->passes && (v->kept || has_position);
	if (plan->passes)
		r->enough_at = now;
}

/*
 * Does a node that has trimmed past its application need a state, whatever the members have?
 * Only an application that has reported a durable position lets its node stay without a state.
 */
bool rebuild_needs_state(const struct rebuild_view *v)
{
	return v->needs_snapshot || v->wanted || !v->has_position || !v->has_sessions;
}

/* Are there entries that neither the log nor a file of this node has? */
bool need_has_gap(const struct rebuild *r, const struct rebuild_view *v)
{
	return v->needs_snapshot || (!r->rests && trim_covered(&v->log) < v->log.trim);
}

bool need_lacks_state(const struct rebuild *r, const struct rebuild_view *v)
{
	/* "trim auto" marks an application before it has a state. A whole log needs none. */
	if (v->log.policy == PAXOS_TRIM_AUTO && !v->log.trim)
		return false;
	return trim_is_passed(&v->log) ? !r->rests : trim_lacks_state(&v->log);
}

bool need_is_repair(const struct rebuild *r, const struct rebuild_view *v)
{
	return need_has_gap(r, v) || need_lacks_state(r, v);
}

/* A crowded log needs a newer snapshot, unless the members' copies let it be trimmed. */
static bool need_is_trim(const struct rebuild *r, const struct rebuild_view *v)
{
	if (v->log.policy == PAXOS_TRIM_MANUAL || !v->log.crowded)
		return false;
	return r->trims.alone_since || (trim_awaits_state(&v->log) && !r->trims.may_pass);
}

bool need_exists(const struct rebuild *r, const struct rebuild_view *v)
{
	return need_is_repair(r, v) || need_is_trim(r, v);
}

/* A member whose log has room fetches no state, so the wait for a second host might never end. */
bool need_own_save(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t waited = r->trims.alone_since ? now - r->trims.alone_since : 0;
	const bool can_save = v->log.running && !v->works;
	const bool has_saved = v->log.saved > v->log.trim;

	if (!can_save || has_saved)
		return false;
	return r->trims.no_second || (waited >= SECOND_HOST_WAIT && v->log.filling);
}
