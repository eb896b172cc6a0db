// SPDX-License-Identifier: GPL-2.0
/* Rule 6. Each trial stops hosts or changes the voters in a copy of the world. */
#include "rules.h"

#define TRIAL		10000	/* the longest wait for a value */

static bool decides_beyond(uint64_t instance)
{
	w.idle = false;
	for (const uint64_t end = w.now + TRIAL; w.decided <= instance && w.now < end;)
		run_for(TICK);
	return w.decided > instance;
}

/* A pending change must take effect, too. */
static bool goes_on(void)
{
	while (w.pending.nodes)
		if (!decides_beyond(w.decided))
			return false;
	return decides_beyond(w.decided);
}

static bool has_learned(const struct host *h, const struct watch *watch)
{
	return h->prefix > watch->prefix[h->node - 1];
}

/*
 * Get the hosts with a fault that @at cannot see. No HELLO tells of a disk, a candidate or a full
 * log. A log that was trimmed during the watch, or has only then been overtaken, looks just busy.
 */
static uint64_t hidden_faults(const struct host *at, const struct watch *watch)
{
	uint64_t set = 0;

	for_each_host(h) {
		const bool is_cut = h != at && (h->cut || at->cut), tells = reaches(at, h);
		const bool moves = h->prefix >= watch->decided || has_learned(h, watch);
		const bool trims = h->trim > watch->trim[h->node - 1];

		if ((h->journal == JOURNAL_DEAD_DISK && !tells) || (h->no_service && is_cut))
			set |= bit_of(h);
		if (moves && (h->needs_snapshot || (is_filling(h) && (trims || !tells))))
			set |= bit_of(h);
	}
	return set & voting();
}

static void try_stop(uint64_t nodes, uint64_t hidden, const char *rule)
{
	const struct world before = w;

	if (hidden & ~nodes)
		return;
	for_each_host(h) {
		if (nodes & bit_of(h)) {
			note(h, "stops for a trial");
			power(h, false);
		}
	}
	require(goes_on(), rule);
	w = before;
}

/* Get the hosts that have no fault which could keep them from voting or leading. */
static uint64_t flawless(void)
{
	uint64_t set = 0;

	for_each_host(h)
		if (is_sound(h) && h->prefix == w.decided && !is_filling(h))
			set |= bit_of(h);
	return set;
}

static int spare_of(const struct margin_voters *voters, uint64_t nodes)
{
	return (int)nodes_count(voters->nodes & nodes) - (int)quorum_of(voters);
}

static int spare_among(uint64_t nodes)
{
	const int present = spare_of(&w.voters, nodes);

	return w.pending.nodes ? MIN(present, spare_of(&w.pending, nodes)) : present;
}

static bool is_far_behind(const struct host *h)
{
	for_each_host(m)
		if (m->up && m->prefix >= h->prefix + w.window)
			return true;
	return false;
}

static bool has_failed_journal(void)
{
	for_each_host(h)
		if (h->journal)
			return true;
	return false;
}

/* Does the host still lack an entry that some host had at the first look? */
static bool is_late(const struct host *h, const struct watch *watch)
{
	for_each_host(m)
		if (m->up && watch->prefix[m->node - 1] > h->prefix)
			return true;
	return false;
}

/* Get the hosts that are flawless, or follow within the window. */
static uint64_t followers(const struct watch *watch)
{
	uint64_t set = flawless();

	for_each_host(h)
		if (is_late(h, watch) && has_learned(h, watch) && !h->journal &&
		    h->prefix + w.window > w.decided)
			set |= bit_of(h) & voting();
	return set;
}

/* A host whose disk takes no snapshot votes only until its log is full. */
static bool cannot_trim(const struct host *h)
{
	if (h->machine.status.obstacle == OBSTACLE_NO_ROOM)
		return true;
	return w.policy != PAXOS_TRIM_MANUAL && !can_write(h);
}

/* The alert for a lost quorum must be right, too. Status @asks the members; the metrics do not. */
static void check_count(const struct host *at, const struct watch *watch, bool asks)
{
	struct margin_facts f = take_census(at, watch);
	const bool decides = w.decided > watch->decided;
	const bool waits = w.leader == at->node && !w.idle && log_end(at) > w.decided;
	const bool stands = !decides && (waits || !w.leader);
	uint64_t lasting = voting(), most = voting(), least = followers(watch), learning = 0;
	struct margin margin;
	uint32_t electors;

	f.full &= asks ? UINT64_MAX : bit_of(at);
	margin = margin_count(&f);
	for_each_host(h) {
		const bool tells = asks ? reaches(at, h) : h == at;
		const bool shows_full = h->prefix == log_end(h) && (tells || stands);

		if (tells && cannot_trim(h) && !is_late(h, watch))
			lasting &= ~bit_of(h);
		if (!is_late(h, watch) || (has_learned(h, watch) && !is_far_behind(h)))
			continue;
		lasting &= ~bit_of(h);
		learning |= has_learned(h, watch) ? bit_of(h) : 0;
		if (is_far_behind(h) || !h->needs_snapshot || shows_full)
			most &= ~bit_of(h);
		else if (!(f.full & bit_of(h)) && !is_filling(h) && !stands &&
			 !has_failed_journal())
			least |= bit_of(h) & voting();
	}
	require(margin.may_fail <= MAX(spare_among(lasting), 0),
		"6: a voter that is late or lacks room replaces no other");
	require(margin.may_fail >= spare_among(flawless()), "6: status counts each flawless voter");
	if (w.pending.nodes)
		return;
	electors = MIN(nodes_count((most | learning) & w.voters.nodes), w.voters.quorum_1);
	require(margin.voting <= nodes_count(most & w.voters.nodes) ||
		(decides && margin.voting <= MAX(w.voters.quorum_2, electors)),
		"6: status counts no voter that cannot vote");
	require(margin.voting >= nodes_count(least & w.voters.nodes), "6: status counts each that can");
	require(margin.voting < quorum_of(&w.voters) || margin.may_fail >= 0, "6: a quorum raises no alert");
}

/* In a saturated group, the HELLOs of all members may be far behind. */
static void check_saturated(const struct host *at, const struct watch *watch)
{
	struct margin_facts f = take_census(at, watch);

	if (w.pending.nodes || w.decided_at < w.now || at->node != w.leader ||
	    w.removal > watch->decided || !has_learned(at, watch))
		return;
	for_each_host(h)
		if (h != at)
			f.log[h->node - 1] = (struct margin_log){ 0 };
	require(margin_count(&f).voting >= w.voters.quorum_2,
		"6: a group that decides values has its quorum");
	for_each_host(h)
		if (h != at)
			f.log[h->node - 1].prefix = 1;
	require(margin_count(&f).may_fail >= MIN(spare_among(flawless()), 0),
		"6: slow voters of a group that decides values raise no alert");
}

static void check_just_stopped(const struct host *at, const struct watch *watch)
{
	const struct world before = w;
	struct margin_facts f;

	for_each_host(h) {
		if (h == at)
			continue;
		power(h, false);
		f = take_census(at, watch);
		require(margin_count(&f).may_fail <= spare_among(voting()) &&
			margin_state(&f, h->node - 1) >= VOTER_UNCONFIRMED,
			"6: status counts no voter that has stopped");
	}
	w = before;
}

static bool is_overtaken(const struct host *h)
{
	bool lacks = false;

	for_each_host(m) {
		if (!m->up || m->prefix <= h->prefix)
			continue;
		if (m->trim <= h->prefix)
			return false;
		lacks = true;
	}
	return lacks;
}

/* "group show" takes only one look. */
static void check_glance(const struct host *at)
{
	const struct watch now = watch_begin();
	struct margin_facts f = take_census(at, &now);
	uint64_t near = 0, sound = 0, overtaken = 0;

	f.glance = true;
	for_each_host(h) {
		near |= is_far_behind(h) ? 0 : bit_of(h) & voting();
		overtaken |= is_overtaken(h) ? bit_of(h) : 0;
		sound |= h->journal || h->no_service || is_filling(h) ? 0 : bit_of(h);
		sound &= h->free < ROOMY || cannot_trim(h) ? ~bit_of(h) : UINT64_MAX;
	}
	require(margin_count(&f).may_fail <= spare_among(near) &&
		margin_count(&f).may_fail >= spare_among(near & sound & ~overtaken),
		"6: one look counts the voters within the window");
	require(margin_count(&f).may_fail <= MAX(spare_among(near & ~overtaken), 0),
		"6: one look relies on no voter that needs a snapshot");
}

/* A recovery loses values, so only a group that can never decide again needs one. */
static void check_recovery(const struct host *at, const struct recovery *r)
{
	uint64_t lost = 0, usable = 0;
	const struct host *chosen;

	for_each_host(h) {
		lost |= h->votes ? 0 : bit_of(h);
		if (h->journal == JOURNAL_OLD_COPY ? reaches(at, h) : h->journal != JOURNAL_FAILED)
			usable |= h->up ? bit_of(h) : 0;
	}
	if (!r->lost)
		return require(w.leader || is_quorum(&w.voters, ~(lost & usable)),
			       "8: health names a lost majority");
	require(!w.leader && !is_quorum(&w.voters, ~lost), "8: no recovery is needless");
	require(r->mend_first == (w.voters.nodes & ~usable & ~r->lost),
		"8: silent voters and failed journals are mended before a recovery");
	if (!usable)
		return;
	require(usable & nodes_only(r->node), "8: a recovery needs a journal");
	chosen = &w.host[r->node - 1];
	for_each_host(h) {
		const bool more_votes = w.voters.nodes & bit_of(h) && h->votes && !chosen->votes;

		if (usable & bit_of(h))
			require(chosen->prefix >= h->prefix + more_votes,
				"8: a recovery keeps the longest log, and the most votes");
	}
}

/* Call this when the faults have been steady for a minute. */
void check_margin(const struct host *at, const struct watch *watch)
{
	const struct margin_facts f = take_census(at, watch);
	const uint64_t voters = w.voters.nodes | w.pending.nodes;
	const uint64_t hidden = hidden_faults(at, watch) & voters;
	const struct recovery recovery = margin_recovery(&f);
	const struct margin margin = margin_count(&f);

	note(at, "status: %d voters may fail", margin.may_fail);
	for (uint64_t nodes = voters; nodes; nodes = (nodes - 1) & voters) {
		if ((int)nodes_count(nodes) == margin.may_fail)
			try_stop(nodes, hidden, "6: as many voters can stop as status says");
		else if (nodes == bit_of(at) && margin_spares(&f, nodes))
			try_stop(nodes, hidden, "6: a voter that the group spares can stop");
	}
	check_count(at, watch, true);
	check_count(at, watch, false);
	check_saturated(at, watch);
	check_just_stopped(at, watch);
	check_glance(at);
	if (spare_among(flawless() & ~bit_of(at)) >= 0)
		require(margin_spares(&f, bit_of(at)), "6: flawless voters spare another one");
	check_recovery(at, &recovery);
}

/* Returning a vote and removing a late or dead voter are repairs, which nothing may hold up. */
static bool may_wait(const struct host *at, const struct host *subject,
		     const struct margin_voters *next, const struct watch *watch)
{
	const bool removes = w.voters.nodes & ~next->nodes;
	uint64_t ready = flawless(), disks = 0;

	if (subject && next->nodes == w.voters.nodes)
		return false;
	if (removes && subject->up && !(voting() & bit_of(subject)))
		return false;
	if (removes && subject->up && is_late(subject, watch))
		ready = followers(watch);
	/* A log that fills up matters only if it is to replace a better one. */
	for_each_host(h)
		if ((!removes || take_census(at, watch).full & bit_of(subject)) && is_sound(h) &&
		    h->prefix == w.decided)
			ready |= bit_of(h);
	/* A further voter is the way out for a group that depends on a dead disk. */
	for_each_host(h)
		disks |= seems_up(h) && h->votes && !(h->journal && reaches(at, h)) ? bit_of(h) : 0;
	for_each_host(h)
		if (subject && !removes && !is_quorum(&w.voters, disks) && h->prefix == w.decided)
			ready |= bit_of(h) & voting();
	return !is_quorum(next, ready);
}

/* Unless a change is a repair, the writes must not have to wait for a voter after it. */
static void check_new_voters(const struct host *at, const struct host *subject, bool votes,
			     const struct watch *watch)
{
	const struct margin_voters next = voters_after(subject, votes);
	const bool removes = w.voters.nodes & ~next.nodes;
	const uint64_t full = take_census(at, watch).full;
	uint64_t ready = 0;
	bool is_slow;

	if (!is_quorum(&next, voting()) || (subject ? next.nodes == w.voters.nodes : !w.leader))
		return;
	if (removes && (!seems_up(subject) || !subject->votes || subject->journal))
		return;
	is_slow = removes && subject->prefix < watch->decided;
	if (is_slow && !has_learned(subject, watch))
		return;
	for_each_host(h)
		if ((!is_late(h, watch) || (is_slow && has_learned(h, watch))) &&
		    !(removes && h->journal))
			ready |= h->up ? bit_of(h) : 0;
	require(is_quorum(&next, ready), "6: a change waits for a late voter or a dead disk");
	if (removes && !is_slow && !is_filling(subject) && !(full & bit_of(subject)))
		require(is_quorum(&next, ready & ~full),
			"6: a removal waits for a voter whose log fills up");
}

/* A group that depends on a voter which takes no entries stops after a window in any case. */
static bool works_for_long(void)
{
	w.pending = w.voters;
	w.pending_end = w.decided + w.window;
	return goes_on();
}

void check_change(const struct host *at, const struct host *subject, bool votes,
		  const struct watch *watch, uint64_t awaited)
{
	const struct margin_voters next = voters_after(subject, votes);
	const struct world before = w;
	uint64_t hidden = hidden_faults(at, watch);
	bool works;

	if (awaited)
		return require(may_wait(at, subject, &next, watch) && !(awaited & flawless()),
			       "2: no change waits without a cause");
	check_new_voters(at, subject, votes, watch);
	/* A change asks no member about its candidate, or about a log that has kept up so far. */
	for_each_host(h)
		if (h->no_service || (h->prefix >= watch->decided && is_filling(h)))
			hidden |= bit_of(h);
	if (hidden & next.nodes || (subject && next.nodes == w.voters.nodes))
		return;
	works = works_for_long();
	w = before;
	note(subject ? : at, "trial of a change to the voters %#" PRIx64, next.nodes);
	if (works && kernel_change(subject, votes))
		require(goes_on(), "6: no change stops a working group");
	w = before;
}
