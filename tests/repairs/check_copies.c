// SPDX-License-Identifier: GPL-2.0
/* The rules 2 and 7: trims and removals leave enough copies, and wait for nothing else. */
#include "rules.h"

#define STALL_WITH_SOURCE	(4 * MINUTE)	/* a hung save or load holds the log for a while */

void check_writes(void)
{
	uint64_t sound = 0, copies = 0;

	if (w.decided_at == w.now || !is_main_scene()) {
		w.copies_since = w.now;
		w.source_since = w.now;
		return;
	}
	for_each_host(h) {
		const bool trims = answers(h, h) && can_write(h) && !h->no_service && !h->cut;

		sound |= is_sound(h) && !h->app.saves_fail ? bit_of(h) : 0;
		copies |= serves(h) && trims ? bit_of(h) & voting() : 0;
	}
	if (!are_enough(copies) || !is_quorum(&w.voters, copies))
		w.copies_since = w.now;
	else
		require(w.now - w.copies_since < STALL_WITH_COPIES, "2: writes go on with copies");
	if (!is_quorum(&w.voters, sound) || !(copies & sound & w.voters.nodes))
		w.source_since = w.now;
	else
		require(w.now - w.source_since < STALL_WITH_SOURCE + 4 * w.state / MIB * TICK,
			"2: writes go on with one source");
}

/* Does the policy promise that a state replaces the entries which the host trims? */
static bool protects_state(const struct host *h, const struct trim_wish *wish)
{
	if (own_state(h) > h->files.sessions || w.policy == PAXOS_TRIM_AFTER_SNAPSHOT)
		return true;
	/* The log may be all from which a lost state can be built. */
	if (wish->by_hand)
		return h->files.mark || (h->files.damaged && !h->files.sessions);
	if (w.policy != PAXOS_TRIM_AUTO)
		return h->files.mark && 8 * log_used(h) <= 5 * w.log_size;
	for_each_host(m)
		if (!h->trim && m->files.mark && w.voters.nodes & bit_of(m))
			return true;
	return h->files.mark;
}

static bool has_second_host(const struct host *h, uint64_t least)
{
	for_each_host(m)
		if (m != h && m->up && own_state(m) >= least)
			return true;
	return !(w.voters.nodes & ~bit_of(h));
}

static void check_state_remains(const struct host *h, const struct trim_wish *wish, uint64_t to)
{
	if (to <= h->files.snapshot || !protects_state(h, wish))
		return;
	if (to <= h->files.durable)
		return require(has_second_host(h, to), "7: a position needs a second host's state");
	require(w.policy == PAXOS_TRIM_AUTO && !wish->by_hand && some_store_runs(),
		"7: only \"trim auto\" passes an application, and only beside a running store");
	require(is_filling(h) && own_state(h) <= h->trim, "7: only a log without room passes it");
	require(are_enough(possible_copies(to)), "7: enough copies reach beyond such a trim");
}

static uint64_t frozen_state(const struct host *h)
{
	return w.kind == APP_DURABLE && h->app.work == WORK_SAVE ? h->app.instance : 0;
}

/* A save that has never told of progress may only be slow. */
static bool may_end_save(const struct host *h)
{
	return !h->app.progress_at || w.now - h->app.progress_at < 5 * MINUTE / 2;
}

static bool is_needed(const struct host *h)
{
	return w.now - h->files.needed_at < MINUTE / 4;
}

/* Get the state from @from on for which a node certainly waits, 0 = none. */
static uint64_t awaited_state(const struct host *h, uint64_t from)
{
	if (lowest_moving(h, from) || w.now - h->files.needed_at > ROUND || h->app.hung_at)
		return lowest_moving(h, from);
	if (frozen_state(h))
		return frozen_state(h);
	return h->files.request.exists ? 0 : h->files.snapshot;
}

static bool cuts_off(const struct host *h, uint64_t state, uint64_t to)
{
	return state && h->trim <= state && state < to;
}

/* A state on its way is of no use without the entries after it. */
static void check_entries_remain(const struct host *h, const struct trim_wish *wish, uint64_t to)
{
	const uint64_t awaited = awaited_state(h, h->trim);
	const uint64_t spare[] = { h->app.hung_at ? 0 : frozen_state(h), h->backup };

	if (cuts_off(h, awaited, to) && !wish->by_hand) {
		require(is_filling(h) && are_enough(possible_copies(awaited + 1)),
			"7: a repair yields only to a full log and enough later copies");
		require(!cuts_off(h, awaited_state(h, h->trim + 1), to) ||
			awaited_state(h, h->trim + 1) == h->trim,
			"7: only a repair at the trim point yields");
	}
	if (awaited || is_needed(h))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(spare); i++)
		if (cuts_off(h, spare[i], to))
			require(is_filling(h) && spare[i] == h->trim && !wish->by_hand,
				"7: a save or a backup yields only to a full log");
}

/* The action says which file must replace the trimmed entries. */
static enum trim_action action_for(const struct host *h, const struct trim_wish *wish, uint64_t to)
{
	const struct files *f = &h->files;

	if (to <= f->durable && f->durable > f->snapshot && f->durable >= f->sessions)
		return TRIM_BY_POSITION;
	if (to > own_state(h) && protects_state(h, wish))
		return TRIM_BY_COPIES;
	return to <= MAX(f->snapshot, f->sessions) ? TRIM_BY_SNAPSHOT : TRIM_BY_SESSIONS;
}

static bool may_hold_log(const struct host *h, const struct trim_wish *wish)
{
	const bool yields = is_filling(h) && !wish->by_hand;
	const bool saves = frozen_state(h) && may_end_save(h);
	const bool offers = h->files.snapshot == h->trim &&
			    !(h->files.request.exists && w.now - h->asked_at < ROUND);
	const bool repairs = lowest_moving(h, h->trim) || (is_needed(h) && (saves || offers));

	if (repairs && !wish->by_hand)
		return !yields || !are_enough(certain_copies(h, h->trim + 1));
	return !yields && (saves || h->backup == h->trim);
}

static bool has_running_second(const struct host *h, uint64_t least)
{
	const uint64_t copies = certain_copies(h, least);

	for_each_host(m)
		if (m != h && copies & bit_of(m) && m->app.running &&
		    m->files.durable >= m->files.sessions)
			return true;
	return false;
}

static bool must_trim(const struct host *h, const struct trim_wish *wish)
{
	const bool is_first = w.policy == PAXOS_TRIM_AUTO && !h->trim && !w.retired;
	const uint64_t next = h->trim + 1;

	if (MIN(wish->to, h->prefix) < next || h->unreadable || (h->trim && may_hold_log(h, wish)))
		return false;
	if (is_first && wish->unanswered && !h->files.mark)
		return false;
	if (!protects_state(h, wish) || h->files.snapshot >= next)
		return !h->files.sessions || h->files.sessions != h->files.durable;
	if (h->files.durable >= next && h->files.durable >= h->files.sessions)
		return has_running_second(h, next) || w.voters.nodes == bit_of(h);
	return w.policy == PAXOS_TRIM_AUTO && !wish->by_hand && is_filling(h) &&
	       are_enough(certain_copies(h, next));
}

/* Health names the reason of a trim that waits, and the helper acts on it. */
static void check_wait(const struct host *h, const struct trim_wish *wish,
		       const struct trim_plan *plan)
{
	const bool has_position = h->files.durable > h->files.snapshot;
	const bool crowded = 8 * log_used(h) > 5 * w.log_size;
	uint64_t silent = 0, runs = 0;

	if (must_trim(h, wish))
		note(h, "waits for reason %d, with the sessions of %" PRIu64 "%s", plan->reason,
		     h->files.sessions, wish->by_hand ? ", by hand" : "");
	require(!must_trim(h, wish), "2: no trim waits without a cause");
	require(plan->action == TRIM_WAIT || (plan->action == TRIM_RENEW && crowded),
		"2: a trim that waits writes nothing, and needs a state only for a crowded log");
	if ((plan->reason == WHY_OLD_POSITION || plan->reason == WHY_OLD_STATE) &&
	    !h->files.sessions)
		require(has_position == (plan->reason == WHY_OLD_POSITION),
			"8: a trim names the file that is too old");
	if (plan->reason < WHY_ALONE)
		return;
	require(!crowded || plan->action == TRIM_RENEW, "2: the wait for a second host has an end");
	for_each_host(m) {
		if (m == h)
			continue;
		if (!answers(h, m) || m->journal >= JOURNAL_FAILED)
			silent |= bit_of(m) & w.voters.nodes;
		else if (m->files.durable > MAX(m->trim, MAX(m->files.snapshot, m->files.sessions)))
			runs |= bit_of(m);
	}
	if (plan->reason == WHY_SECOND_BEHIND)
		require(plan->node && own_state(&w.host[plan->node - 1]),
			"8: a trim names the host whose application is behind");
	else if (plan->reason == WHY_SECOND_SILENT)
		require(!runs && silent & nodes_only(plan->node), "8: a trim names a silent voter");
	else
		require(!runs && !silent, "8: a trim says that no other host has the application");
}

/* Call this before the trim. */
void check_trim(const struct host *h, const struct trim_wish *wish, const struct trim_plan *plan)
{
	const uint64_t to = plan->limit;

	if (plan->reason == WHY_KEPT && to == frozen_state(h) && to != h->backup &&
	    !lowest_moving(h, to))
		require(may_end_save(h), "2: a save that hangs holds no entries");
	if (to <= h->trim)
		return check_wait(h, wish, plan);
	require(to <= MIN(wish->to, h->prefix), "7: a trim stays within the wish and the log");
	require(!h->unreadable, "7: a file that cannot be read may show an application");
	check_state_remains(h, wish, to);
	if (h->files.mark)
		check_entries_remain(h, wish, to);
	require(plan->action == action_for(h, wish, to), "7: the right file replaces the entries");
}

/* No member may ever fetch a state, so in the end the host's own application must save one. */
void check_lone_wait(struct host *h, const struct trim_plan *plan)
{
	const bool can_save = h->app.running && !h->app.hung_at && !h->app.work;
	const bool waits = plan->reason >= WHY_ALONE && plan->limit <= h->trim && is_filling(h);

	if (!waits || !can_save || h->files.request.exists || h->needs_snapshot || h->child_hangs)
		h->alone_since = 0;
	else if (!h->alone_since)
		h->alone_since = w.now;
	else
		require(w.now - h->alone_since < 5 * MINUTE / 2, "2: a lone host saves its state");
}

/* Is there a future voter that has trimmed past its application, and can be told to fetch? */
static bool has_passed_voter(const struct host *at, const struct margin_voters *next)
{
	for_each_host(h)
		if (next->nodes & bit_of(h) && answers(at, h) && is_passed(h))
			return true;
	return false;
}

/* Too few copies may remain only if no future voter could fetch one. */
void check_copies_remain(const struct host *at, const struct margin_voters *next)
{
	const bool passed = has_passed_voter(at, next);
	bool position = certain_copies(at, 0);

	for_each_host(h) {
		const struct files *f = &h->files;

		if (w.voters.nodes & bit_of(h))
			position |= f->durable > f->snapshot && f->durable >= h->trim;
	}
	require(!passed || !position || are_enough_of(next, possible_copies(0)),
		"7: no change of the voters gives up needed copies");
}

/* The count of the copies has ended a command, at its timeout or because it @gives_up. */
void check_copies_lack(const struct host *at, const struct margin_voters *next, bool gives_up)
{
	require(!are_enough_of(next, certain_copies(at, 0)) && has_passed_voter(at, next),
		"2: a change waits only for copies that are missing and can be made");
	for_each_host(h)
		if (gives_up && answers(at, h) && !h->needs_snapshot)
			require(h->files.snapshot <= h->trim &&
				!(certain_copies(at, 0) & bit_of(h)),
				"2: a change waits for a state that a host can give");
}

/* A removal makes the others learn the end of the log, but no member gets a state afterwards. */
void check_removal(const struct host *h)
{
	uint64_t end = 0;

	for_each_host(m)
		end = m != h && m->up ? MAX(end, m->prefix) : end;
	if (own_state(h) > MAX(h->trim, h->files.sessions))
		require(state_reach(~bit_of(h)) >= end, "7: no removal takes the last state");
}

void check_deletion(const struct host *h, bool allowed)
{
	bool end = false, start = false, whole = false;

	for_each_host(m) {
		if (m == h)
			continue;
		end |= m->prefix >= h->prefix;
		start |= m->trim <= h->trim || m->files.skipped != m->trim;
		if (answers(h, m) && !m->journal)
			whole |= m->trim <= h->trim && m->prefix >= h->prefix;
	}
	if (allowed)
		require(end && start, "7: no host deletes the last copy of an entry");
	else
		require(!whole, "2: a host may delete a log that a member has too");
}

void check_leave(const struct host *h)
{
	uint64_t holders = 0;

	for_each_host(m) {
		/* No check can know of a journal that a silent host has lost. */
		const uint64_t prefix = answers(h, m) && !m->journal ? m->prefix : m->reached;

		holders |= prefix >= w.removal ? bit_of(m) : 0;
	}
	check_deletion(h, true);
	require(nodes_count(holders & w.voters.nodes) >= w.voters.quorum_2,
		"7: after a leave, a quorum has the log up to the removal");
	if (own_state(h))
		require(state_reach(~bit_of(h)) >= h->prefix, "7: no leave takes the last state");
}

/* A command has found that only its subject has a state or some entries. */
void check_refusal(void)
{
	bool cause = w.hosts == 1;

	for_each_host(h) {
		cause |= !is_sound(h) || h->prefix < w.decided || h->files.skipped;
		if (w.kind != APP_NONE)
			cause |= !serves(h) || !own_state(h) || own_state(h) < h->trim ||
				 h->app.saves_fail || h->files.request.failures;
	}
	require(cause, "2: a healthy group lets any host go");
}
