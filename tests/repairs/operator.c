// SPDX-License-Identifier: GPL-2.0
/* An operator who does what "group health" says, and who changes the voters. */
#include <inttypes.h>

#include "logic/tally.h"
#include "world.h"

#define CHANGE_TIMEOUT	60000

/* The remedy for "state-lost". The operator first waits for the other remedies to work. */
static void copy_newest_files(struct host *to)
{
	const struct host *from = to;

	if (!w.faults_ended || w.now - w.faults_ended < 120000)
		return;
	for_each_host(h)
		from = h->app.store > from->app.store ? h : from;
	require(from->prefix, "3: a store beside an empty journal serves by itself");
	to->app.store = from->app.store;
	application_start(to);
}

/* Follow the most drastic remedy for a missing state. Returns false if health names no loss. */
bool follow_remedy(struct host *h)
{
	struct remedy_members m = { .voting = voting(), .quorum = quorum_of(w.voters) };
	const struct rebuild_view v = host_view(h);
	const bool survived = group_survives();
	struct holdings has[HOSTS];
	struct remedy remedy;
	struct host *member;

	if (!h->up || !remedy_misses_state(&v) || v.log.running)
		return false;
	m.asked = v.up;
	for_each_host(o) {
		has[o->node - 1] = host_holdings(o);
		m.has[o->node - 1] = reaches(h, o) ? &has[o->node - 1] : NULL;
	}
	remedy = remedy_choose(&v, &m);
	if (remedy.loss == STATE_NOWHERE)
		copy_newest_files(h);
	if (remedy.loss != STATE_OLDER && remedy.loss != STATE_STRANDED)
		return true;
	member = &w.host[remedy.node - 1];
	note(h, "remedy %d at node %u, new journal %d", remedy.loss, remedy.node,
	     remedy.new_journal);
	if (remedy.loss == STATE_STRANDED) {
		member->app.store = h->app.store;
		application_start(member);
	} else if (remedy.new_journal) {
		lose_journal(h);
	} else if (!member->app.started) {
		application_start(member);
	}
	require(!survived || group_survives(),
		"1: no remedy destroys the last state or the majority");
	return true;
}

/* Like check_rebuild(). Returns 0 if health names no log-size. */
static uint64_t named_size(const struct host *h)
{
	if (remedy_log_was_short(&h->reported, w.log_size, w.now))
		return h->reported.log_size;
	return !h->files.durable ? 0 : remedy_log_size(w.log_size, (double)(w.rate * ENTRY) / TICK,
						       remedy_rebuild_time(w.state, &h->reported));
}

/* Follow the first fault or warning. Returns false if the host says "works" and nothing else. */
bool follow_health(struct host *h)
{
	if (!h->app.started || h->app.hung_at) {
		note(h, "the operator starts the application");
		application_start(h);
	} else if (lacks_room(h, w.state)) {
		h->free += lacks_room(h, w.state);
	} else if (named_size(h)) {
		w.log_size = named_size(h);
		note(h, "health names a log of %" PRIu64 " bytes", w.log_size);
	} else {
		return follow_remedy(h) || !serves(h) || !h->votes;
	}
	return true;
}

/* Demote or promote @subject. A promotion never refuses. */
void change_begin(struct host *at, const struct host *subject)
{
	if (!w.change.voters)
		w.change = (typeof(w.change)){
			w.voters ^ bit_of(subject), at, 0, w.now, !(w.voters & bit_of(subject)),
		};
}

/* Is there a future voter that could have fetched a state, while too few have one? */
static bool change_wastes_copies(const struct trim_members *m)
{
	bool passed = false, position = false;

	for_each_host(h) {
		const struct holdings has = host_holdings(h);

		passed |= has.passed && w.change.voters & bit_of(h) && reaches(w.change.at, h);
		position |= has.durable && w.voters & bit_of(h);
	}
	return passed && position && !trim_reach(m);
}

/* Like copies_replenish(). */
static enum tally_verdict change_count(void)
{
	struct trim_members m = host_survey(w.change.at, UINT64_MAX);
	struct tally t = { .silent = m.usable & ~m.answered, .down = m.voters & ~m.usable };
	enum tally_verdict verdict;

	m.present.nodes = w.change.voters;
	for_each_host(h) {
		const struct holdings has = host_holdings(h);

		if (!reaches(w.change.at, h)) {
			t.passed |= w.change.fetch & bit_of(h);
			continue;
		}
		if (has.passed && w.change.fetch & bit_of(h))
			ask_save(h);
		tally_add(&t, &has, w.change.voters & bit_of(h));
	}
	w.change.fetch = t.passed;
	verdict = tally_judge(&t, &m, w.now - w.change.began <= TICK);
	require(verdict != TALLY_ALLOWS || !change_wastes_copies(&m),
		"1: no change of the voters gives up needed copies");
	return verdict;
}

/* The kernel makes the change when the old and the new voters have a quorum. */
void change_tick(void)
{
	enum tally_verdict verdict = TALLY_ALLOWS;
	uint64_t ready = 0;

	if (!w.change.voters)
		return;
	if (!w.change.at->up || w.now - w.change.began >= CHANGE_TIMEOUT)
		verdict = TALLY_REFUSES;
	else if (!w.change.allowed)
		verdict = change_count();
	w.change.allowed = verdict == TALLY_ALLOWS || verdict == TALLY_NOT_KNOWN;
	for_each_host(h)
		ready |= h->up && h->votes && h->prefix == w.decided ? bit_of(h) : 0;
	if (w.change.allowed && w.decided_at == w.now &&
	    nodes_count(ready & w.change.voters) >= quorum_of(w.change.voters)) {
		w.voters = w.change.voters;
		note(w.change.at, "the voters are %#" PRIx64, w.voters);
	}
	if (verdict == TALLY_REFUSES || w.voters == w.change.voters)
		w.change.voters = 0;
}
