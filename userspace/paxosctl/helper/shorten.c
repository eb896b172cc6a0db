// SPDX-License-Identifier: GPL-2.0
/* The helper's trims: how far the policy wishes to go, and what follows from the rule's plan. */
#include <errno.h>
#include <sys/param.h>

#include "helper.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

#define ASK_AGAIN	10000	/* ms between two searches for an application at the members */

static int helper_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	*(struct paxosnl_entry *)data = *entry;
	return 0;
}

/*
 * Get the first entry at or above the instance @from. The entry is above @from if @from is in the
 * gap that a recovery has left. The caller may use the numbers in the entry, but not the bytes of
 * its value.
 */
static struct paxosnl_entry helper_entry(struct helper *h, uint64_t from)
{
	struct paxosnl_entry entry = { .instance = 0 };

	watch_skim(h->st.nl, h->st.name, from, from, helper_entry_cb, &entry);
	return entry;
}

/* Get the last instance of the oldest quarter of the log, or 0 if the log is empty. */
static uint64_t helper_oldest(struct helper *h)
{
	const uint64_t first = helper_entry(h, h->st.group.trim + 1).instance;

	return first && first <= h->st.group.prefix ? first + (h->st.group.prefix - first) / 4 : 0;
}

/*
 * Get the highest instance that may be trimmed under the trim policy. The policy "keep N" keeps the
 * last N entries. A recovery leaves a gap in the instance numbers. Instances in that gap have no
 * entries, so they do not count towards N.
 */
static uint64_t helper_unkept(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	uint64_t limit = g->prefix - MIN(g->prefix, g->keep);
	struct paxosnl_entry next;

	while (limit > g->trim && (next = helper_entry(h, limit)).instance > limit)
		limit = next.previous - MIN(next.previous, next.instance - 1 - limit);
	return limit;
}

/*
 * Under "trim auto", find out whether a member has an application. A node that trimmed without the
 * application's state could not replace that member. Ask before the first trim, and in each round
 * while that waits for an answer. Also ask at intervals, even if the log is idle, because the
 * member may be down when the log is crowded. Ask seldom if a firewall makes the search slow.
 */
void helper_search(struct helper *h, bool round)
{
	const bool crowded = helper_is_crowded(h), first = crowded && !h->searched_crowded;
	const uint64_t now = now_ms();
	const bool due = now >= h->search_at || (crowded && !h->answered);

	if (h->st.group.trim_policy != PAXOS_TRIM_AUTO)
		h->search.settled = 0;
	if (h->st.group.trim_policy != PAXOS_TRIM_AUTO || !(first || (round && due)))
		return;
	h->searched_crowded |= first;
	h->answered = auto_search(&h->search, &h->st,
				  !crowded && !rebuild_sees_writes(&h->machine, now));
	h->search_at = now_ms() + ASK_AGAIN + 20 * (now_ms() - now);
}

/*
 * Get the last instance that "trim auto" trims from a crowded log. If the window needs more room
 * than the newest entries leave, the group stands still, and these entries must go too.
 */
static uint64_t helper_unkept_bytes(struct helper *h, bool round)
{
	const uint64_t limit = auto_unkept(&h->eighths, &h->st);

	if (limit <= h->st.group.trim && round && group_filling(&h->st.group) &&
	    !rebuild_sees_writes(&h->machine, now_ms()) && now_ms() - h->trimmed_at >= ROUND)
		return helper_oldest(h);
	return limit;
}

/* If the entries are of other topics, the application can keep its state. Try that first. */
static bool helper_carries(struct helper *h, const struct trim_view *v)
{
	uint64_t instance = v->prefix;

	if (v->file != FILE_POSITION || v->instance == h->carried)
		return false;
	h->carried = v->instance;
	return carry_state(&h->st, &instance, false) > 0;
}

/*
 * Get the instance up to which to trim now, if the policy and the node's files allow @limit.
 *
 * The policies other than "trim auto" trim at most the oldest quarter of a crowded log. If the log
 * is not crowded, they trim an entry only if both of these conditions hold:
 *
 * - The policy already allowed trimming the entry in the previous round. This gives slow readers
 *   time to read it.
 * - All members that are up have the entry. So a member that installs a snapshot still finds the
 *   entries that follow it.
 */
static uint64_t helper_pace(struct helper *h, uint64_t limit, bool round)
{
	const uint64_t before = h->limit;
	struct rebuild_view members = { .highest = 0 };
	uint64_t to;

	if (round)
		h->limit = limit;
	if (limit <= h->st.group.trim)
		return limit;
	to = helper_is_crowded(h) ? helper_oldest(h) : helper_members(h, &members);
	return MIN(to, helper_is_crowded(h) ? limit : MIN(limit, before));
}

/*
 * Without an application, only the log has the values of this node's side of a divergence. A node
 * that catches up after a start may fill its log before a HELLO shows that, so it asks. P21b
 */
static bool helper_keeps_side(struct helper *h, const struct trim_view *v)
{
	struct paxosnl_group g;
	struct survey sv;

	if (trim_has_application(v))
		return false;
	if (!h->has_compared && h->st.group.boot > 1 && !survey_begin(&sv, &h->st))
		compare_with_members(&h->st, sv.member, sv.up);
	else if (!h->st.nl->diverged)
		return false;
	h->has_compared = true;
	return !paxosnl_group_get(h->st.nl, h->st.name, &g) && !source_may_send(h->st.nl->standing);
}

/*
 * Have the values up to @to flushed, here or else on a majority of the voters. Returns 1 for the
 * latter, 0, or a negative errno. A failed write is repeated only once a round. P22b
 */
static int helper_spill(struct helper *h, uint64_t to)
{
	struct unspilled *u = &h->unspilled;
	int rc;

	if (now_ms() >= u->retry_at) {
		rc = spill_values(&h->st, to, true);
		if (!rc)
			return 0;
		h->limiter.has_spill_failed |= rc == -ENOSPC;
		snprintf(u->why, sizeof(u->why), "%s", paxosnl_error(h->st.nl));
		u->retry_at = now_ms() + ROUND;
		h->repairer.trim = 0;
	} else if (u->is_refused) {
		return -EBUSY;
	}
	rc = stocks_allow_trim(&h->st, to, u->why);
	u->is_refused = rc == -ENOSPC;
	if (u->is_refused)
		u->retry_at = now_ms() + ROUND;
	return rc ? : 1;
}

static int helper_trim_by_plan(struct helper *h, struct snapshot *s, const struct trim_plan *plan)
{
	const uint32_t policy = h->st.group.trim_policy;
	struct store *st = &h->st;
	const int spilled = policy == PAXOS_TRIM_AUTO ? helper_spill(h, plan->limit) : 1;
	const int rc = MIN(spilled, 0) ? : plan_prepare(st, s, plan) ? :
		       paxosnl_group_trim(st->nl, st->name, plan->limit, false);

	if (!rc && !spilled && h->repairer.trim == st->group.trim)
		h->repairer.trim = plan->limit;
	return rc || policy != PAXOS_TRIM_KEEP ? rc : spill_discard(st, plan->limit);
}

static void helper_follow_plan(struct helper *h, const struct trim_view *v, struct snapshot *s,
			       const struct trim_wish *wish)
{
	const struct trim_plan plan = plan_make(&h->st, v, wish, 0);
	struct rebuild *r = &h->machine;
	int rc;

	rebuild_note_plan(r, v, &plan, plan.passes && store_has_position(&h->st), now_ms());
	if (r->trims.alone_since && now_ms() - r->trims.alone_since >= ASK_QUIET) {
		plan_explain(&h->st, v, s, &plan);
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	}
	if ((plan.passes && helper_carries(h, v)) || plan.limit <= v->trim ||
	    helper_keeps_side(h, v))
		return;
	rc = helper_trim_by_plan(h, s, &plan);
	if (rc && rc != -EBUSY)
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	if (!rc) {
		h->trimmed_at = now_ms();
		helper_mended(h, TROUBLE_TRIM);
	}
}

void helper_trim(struct helper *h, bool round)
{
	const struct paxosnl_group *g = &h->st.group;
	const bool crowded = helper_is_crowded(h), by_bytes = g->trim_policy == PAXOS_TRIM_AUTO;
	struct trim_wish wish = { .unanswered = !h->answered, .first = h->machine.trims.helped };
	struct trim_view v;
	struct snapshot s;

	if (g->trim_policy == PAXOS_TRIM_MANUAL || (by_bytes && !crowded))
		return helper_mended(h, TROUBLE_TRIM);
	if (!crowded && !round)
		return;
	/* The view must show the registrations up to its decided prefix. P22a */
	if (application_follow(&h->st, &h->followed))
		return helper_complain(h, TROUBLE_TRIM, "trim the log");
	wish.to = by_bytes ? helper_unkept_bytes(h, round) : helper_unkept(h);
	if (store_view(&h->st, &v, &s))
		helper_complain(h, TROUBLE_TRIM, "trim the log");
	else if (wish.to <= g->trim)
		helper_mended(h, TROUBLE_TRIM);
	if (!by_bytes)
		wish.to = helper_pace(h, trim_plan(&v, NULL, &wish).limit, round);
	if (rebuild_may_plan(&h->machine, &v, &wish, now_ms()))
		helper_follow_plan(h, &v, &s, &wish);
	snapshot_close(&s);
}
