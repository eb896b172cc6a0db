// SPDX-License-Identifier: GPL-2.0
/*
 * Rule 8. For each symptom, one condition says when health must name it, and a wider one when it
 * may. In between lie the times and reserves that the product is free to choose.
 */
#include "rules.h"

#define expect(shown, must, may, what) do {					\
	if (shown)								\
		require(may, "8: health does not invent " what);		\
	else									\
		require(!(must), "8: health names " what);			\
} while (0)

static bool shows(const struct report *r, enum symptom_kind kind)
{
	return r->verdict.symptom[kind].severity;
}

static bool is_fault(const struct report *r, enum symptom_kind kind)
{
	return r->verdict.symptom[kind].severity == SEVERITY_FAULT;
}

static bool is_asked(const struct host *h, uint64_t within)
{
	return h->files.request.exists && w.now - h->asked_at <= within;
}

static bool tells_size(const struct host *h)
{
	return h->files.durable && !h->app.hides_size;
}

static void check_log(const struct host *h, const struct watch *watch, const struct report *r)
{
	const bool stands = is_filling(h) && h->trim <= watch->trim[h->node - 1];
	const bool keeps = is_filling(h) && 4 * w.keep * ENTRY > 3 * w.log_size;
	const bool manual = stands && w.policy == PAXOS_TRIM_MANUAL;
	const bool expects = own_state(h) || h->files.mark || w.policy == PAXOS_TRIM_AFTER_SNAPSHOT;
	const bool stalls = stands && !keeps && !manual && expects && !h->unreadable &&
			    (own_state(h) <= h->trim || h->files.sessions);

	expect(r->log, stands, stands || keeps, "a filling log");
	expect(r->log == LOG_KEEPS_MUCH, keeps, keeps, "a policy that keeps too much");
	expect(r->log == LOG_MANUAL, manual, manual, "a log that needs a trim by hand");
	expect(r->log == LOG_AWAITS_SAVE,
	       stalls && own_state(h) && !h->files.sessions &&
	       !(is_passed(h) && is_asked(h, MINUTE)),
	       stalls && !(is_passed(h) && is_asked(h, ROUND)), "a stalled application");
}

static void check_copies(const struct host *h, const struct report *r)
{
	const uint64_t possible = possible_copies(0), certain = certain_copies(h, 0);
	const bool counts = is_main_scene() && h->trim && nodes_count(w.voters.nodes) > 2;
	const bool knows = h->files.durable > MAX(h->files.snapshot, h->files.sessions) ||
			   serves(h);
	const bool rests = is_passed(h) && h->files.durable && !h->needs_snapshot;

	expect(shows(r, SYMPTOM_PASSED), rests && !is_asked(h, MINUTE) && are_enough(certain),
	       rests && !is_asked(h, ROUND) && are_enough(possible) && some_store_runs(),
	       "a host that may stay without a state");
	expect(shows(r, SYMPTOM_FEW_COPIES),
	       counts && knows && !h->unreadable && !are_enough_of(&w.voters, possible),
	       counts && !are_enough_of(&w.voters, certain), "too few copies");
	require(!r->verdict.enough || is_main_scene(), "8: health counts copies only for trims");
}

static void check_state(const struct host *h, const struct report *r)
{
	const struct files *f = &h->files;
	const bool stateless = own_state(h) < MAX(h->trim, f->sessions) && h->trim;
	const bool lacks = stateless && !shows(r, SYMPTOM_PASSED) &&
			   (!h->unreadable || h->unreadable == UNREADABLE_MARK);
	const bool may_rest = f->quarantine.state && are_enough(possible_copies(0));
	const bool certain = lacks && !h->needs_snapshot && !h->unreadable && !may_rest;
	const bool has_state = own_state(h) > MAX(h->trim, f->sessions) && !h->unreadable;
	const uint64_t named = r->verdict.symptom[SYMPTOM_STATE_MISSING].number;
	const bool unguarded = w.policy == PAXOS_TRIM_KEEP || w.policy == PAXOS_TRIM_MANUAL;
	/* The remedy for a lost state would stop an application that goes on with a bad one. */
	const bool keeps_bad = f->quarantine.state && h->app.started &&
			       r->remedy.loss == STATE_NOWHERE;
	const bool may_be_spared = keeps_bad && !is_asked(h, 5 * ROUND / 2);
	const bool is_spared = keeps_bad && !is_asked(h, MINUTE);
	bool overtaken = has_state && h->needs_snapshot && unguarded;
	bool members = false, second = false, older = false;

	for_each_host(m) {
		if (m == h || !m->up)
			continue;
		members = true;
		overtaken &= answers(h, m) && !m->files.mark && !own_state(m);
		second |= !answers(h, m) || own_state(m) >= MAX(m->trim, m->files.sessions) ||
			  !m->trim;
		older |= f->skipped == h->trim && m->trim < h->trim;
	}
	expect(shows(r, SYMPTOM_STATE_ALONE), has_state && members && !second && !h->needs_snapshot,
	       own_state(h) && !second, "the only state");
	expect(shows(r, SYMPTOM_STATE_MISSING),
	       (overtaken && members) ||
	       (certain && f->mark && !h->app.running && !may_be_spared),
	       !is_spared &&
	       (h->needs_snapshot || (lacks && !(w.kind == APP_DURABLE && serves(h)))),
	       "a missing state");
	expect(shows(r, SYMPTOM_NO_SESSIONS),
	       certain && (f->mark || f->sessions < h->trim) && w.policy != PAXOS_TRIM_MANUAL &&
	       !shows(r, SYMPTOM_STATE_MISSING) && !may_be_spared,
	       lacks && !h->needs_snapshot && w.policy != PAXOS_TRIM_MANUAL &&
	       (f->mark || f->sessions < h->trim), "a missing snapshot");
	expect(shows(r, SYMPTOM_BEGAN_LATE), older, older, "skipped entries");
	if (!shows(r, SYMPTOM_STATE_MISSING))
		return;
	if (r->remedy.loss == STATE_COMES && h->child.receives)
		require(named == h->child.source->node, "8: health names the source of a transfer");
	else if (r->remedy.loss != STATE_COMES || h->machine.status.phase <= PHASE_ASKING)
		require(named == r->remedy.node, "8: health names the member that can help");
}

static void check_application(const struct host *h, const struct report *r)
{
	const struct application *a = &h->app;
	const struct files *f = &h->files;
	const bool stopped = tells_size(h) && !a->started && !is_passed(h);
	const bool reader = f->reader_failed > h->trim, later = h->unreadable == UNREADABLE_FORMAT;
	const bool fault = a->reports == PAXOSNL_HEALTH_FAULT;
	const bool alarm = a->reports == PAXOSNL_HEALTH_ALARM;
	const bool rejects = f->quarantine.rejected.count, is_bad = f->quarantine.state;

	expect(is_fault(r, SYMPTOM_HUNG), hangs_for_long(h),
	       a->hung_at && w.now - a->hung_at > MINUTE / 6, "a hung application");
	expect(shows(r, SYMPTOM_STOPPED), stopped, stopped, "a stopped application");
	expect(is_fault(r, SYMPTOM_FAILED), f->failed, f->failed, "a failed application");
	expect(is_fault(r, SYMPTOM_REJECTED), rejects, rejects, "a rejected snapshot");
	expect(shows(r, SYMPTOM_QUARANTINED), is_bad, is_bad, "a bad state");
	expect(shows(r, SYMPTOM_READER_FAILED), reader, reader, "a failed reader");
	expect(is_fault(r, SYMPTOM_LATER_FORMAT), later, later, "a later format");
	expect(r->reported, a->reports, a->reports, "a report");
	expect(r->reported == SEVERITY_FAULT, fault || alarm, fault || alarm, "an alarm");
	expect(r->without_alarms == SEVERITY_FAULT, fault, fault, "a reported fault");
}

static void check_saves(const struct host *h, const struct report *r)
{
	const struct files *f = &h->files;
	const bool works = w.kind == APP_DURABLE && h->app.work, fails = f->request.failures > 1;
	const bool waits = is_asked(h, ROUND) && h->asked_at - h->asked_since > MINUTE / 4;
	const bool unmet = fails ? works || is_asked(h, ROUND) : waits && !works;
	const bool repeated = f->request.last.at > f->request.first;
	const bool lasts = fails ? works || is_asked(h, MINUTE) :
				   repeated && !works && is_asked(h, MINUTE);
	const bool fetched = f->copied == f->snapshot;
	const bool much = h->trim && f->snapshot && !has_position(h) && 2 * w.state > w.log_size;
	const bool may_save = !is_passed(h) && !f->quarantine.state;

	expect(is_fault(r, SYMPTOM_SAVE_OVERDUE), unmet && may_save && h->free >= ROOMY,
	       lasts && may_save && !is_fault(r, SYMPTOM_SAVE_ROOM), "an overdue save");
	expect(shows(r, SYMPTOM_SAVES_MUCH), much && !fetched && !h->unreadable,
	       much && !(fetched && w.policy == PAXOS_TRIM_AFTER_SNAPSHOT), "costly saves");
}

/* Rule 4 shows whether the forecast comes early enough. */
static void check_log_size(const struct host *h, const struct report *r)
{
	const bool was_short = h->reported.log_size > w.log_size;
	const bool pauses = was_short && h->machine.status.obstacle == OBSTACLE_LOG_SHORT;
	const uint64_t size = r->verdict.symptom[SYMPTOM_LOG_SHORT].number;
	const uint64_t written = w.idle ? 0 : r->verdict.rebuild_ms * w.rate * ENTRY / TICK;

	expect(shows(r, SYMPTOM_LOG_WAS_SHORT), was_short, was_short, "an overtaken rebuild");
	expect(is_fault(r, SYMPTOM_LOG_WAS_SHORT), pauses, pauses, "a paused rebuild");
	if (shows(r, SYMPTOM_LOG_SHORT))
		require(has_position(h) && size > w.log_size && 2 * written > w.log_size &&
			size < 8 * written, "8: health does not invent a short log");
}

static void check_room(const struct host *h, const struct report *r)
{
	const bool trims = w.policy != PAXOS_TRIM_MANUAL, writable = trims && !h->read_only;
	const bool stores = writable && w.kind == APP_DURABLE && can_write(h);
	const uint64_t free = free_bytes(h), old = h->files.snapshot ? w.state : 0;
	const uint64_t rebuild = h->shares_disk ? 2 * w.state - old : w.state;
	const bool requested = shows(r, SYMPTOM_SAVE_ROOM) && h->files.request.exists;
	const bool calm = h->app.running && !h->app.work;
	const bool fetch_waits = h->machine.status.obstacle == OBSTACLE_NO_ROOM;
	const bool no_inodes = trims && lacks_inodes(h);
	const bool read_only = trims && !writable && !no_inodes;

	expect(is_fault(r, SYMPTOM_READ_ONLY), read_only, read_only, "a read-only disk");
	expect(is_fault(r, SYMPTOM_TRIM_INODES), no_inodes, no_inodes, "a disk without inodes");
	expect(is_fault(r, SYMPTOM_TRIM_ROOM),
	       writable && (!can_write(h) || (w.kind == APP_SAVING && free < old)),
	       writable && free < MIB + (h->files.durable ? 0 : old), "a disk too full for a trim");
	expect(is_fault(r, SYMPTOM_FETCH_ROOM), fetch_waits, fetch_waits, "a blocked fetch");
	expect(shows(r, SYMPTOM_SAVE_ROOM), stores && tells_size(h) && free + old < w.state,
	       stores && free < 2 * w.state + w.log_size, "a disk too full for a save");
	expect(is_fault(r, SYMPTOM_SAVE_ROOM), requested, requested, "a blocked save");
	expect(shows(r, SYMPTOM_REBUILD_ROOM),
	       stores && tells_size(h) && calm && !h->app.hung_at && free < rebuild &&
	       !shows(r, SYMPTOM_SAVE_ROOM),
	       stores && calm && free < rebuild + w.log_size, "a disk too full for a rebuild");
}

void check_report(const struct host *h, const struct watch *watch, const struct report *r)
{
	check_log(h, watch, r);
	check_copies(h, r);
	check_state(h, r);
	check_application(h, r);
	check_saves(h, r);
	check_log_size(h, r);
	check_room(h, r);
}

/* By its answer, a member decides whether to wait for this host's save. */
void check_answer(const struct host *h, const struct holdings *has)
{
	const struct application *a = &h->app;
	const bool saves = w.kind == APP_DURABLE && a->work == WORK_SAVE;
	const bool works = w.kind == APP_DURABLE && a->work;
	const uint64_t rested = w.now - h->files.worked_at;

	expect(has->busy, works || rested < ROUND, works || rested < MINUTE, "a busy application");
	expect(has->saves, saves && w.now - a->progress_at < ROUND,
	       saves && w.now - a->progress_at < MINUTE / 4, "a save that gets further");
}

void check_progress(const struct host *h, uint64_t progress_at)
{
	const struct application *a = &h->app;
	const bool tells = w.kind == APP_DURABLE && a->work;

	expect(progress_at, tells && a->progress_at, tells, "the progress of a save or a load");
}
