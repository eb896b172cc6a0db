// SPDX-License-Identifier: GPL-2.0
/* The logs, the files and the applications of the hosts, and what a helper can see of them. */
#include <inttypes.h>

#include "world.h"

/* As in userspace/lib/snapshot. */
#define ASK_GAP		5000
#define NEED_GAP	6000
#define PROGRESS_LASTS	5000
#define PROGRESS_STALLS	120000
#define HUNG_AFTER	20000

uint64_t bit_of(const struct host *h)
{
	return nodes_only(h->node);
}

uint32_t quorum_of(uint64_t voters)
{
	return nodes_count(voters) / 2 + 1;
}

uint64_t voting(void)
{
	uint64_t set = 0;

	for_each_host(h)
		set |= h->up && h->votes ? bit_of(h) : 0;
	return set & w.voters;
}

/* Bytes in a tick. A sound host is as fast as health assumes before its first rebuild. */
uint64_t speed_of(const struct host *h)
{
	return h->slow ? MIB : 8 * MIB;
}

uint64_t lacks_room(const struct host *h, uint64_t bytes)
{
	const uint64_t used = h->files.partial + (h->files.snapshot ? w.state : 0);
	const struct room room = { h->free - MIN(h->free, used), w.state, w.log_size };

	return room_lacking(&room, bytes);
}

bool serves(const struct host *h)
{
	return h->up && h->app.running && !h->app.hung_at && h->app.store == w.decided;
}

bool reaches(const struct host *from, const struct host *to)
{
	return from == to || (to->up && !from->cut && !to->cut);
}

static bool is_wanted(const struct host *h)
{
	return w.now - h->files.wanted_last < ASK_GAP;
}

void ask_save(struct host *h)
{
	if (!is_wanted(h))
		h->files.wanted_first = w.now;
	h->files.wanted_last = w.now;
}

void put_snapshot(struct host *h, uint64_t instance, bool fetched)
{
	h->files.snapshot = MAX(h->files.snapshot, instance);
	h->files.fetched = fetched;
	h->files.wanted_last = 0;
}

static bool save_hangs(const struct host *h)
{
	return h->app.work == WORK_SAVE && w.now - h->app.progress_at >= PROGRESS_STALLS;
}

static uint64_t kept_from(const struct host *h, uint64_t trim, bool *needed)
{
	struct trim_activity a = {
		.moving = h->machine.keep >= trim ? h->machine.keep : 0,
		.frozen = h->app.work == WORK_SAVE && h->app.instance >= trim ? h->app.instance : 0,
		.hangs = save_hangs(h), .requested = w.now - h->files.needed_at < NEED_GAP,
		.snapshot = h->files.snapshot >= trim ? h->files.snapshot : 0,
		.refused = is_wanted(h),
	};

	for_each_host(to)
		if (to->child.source == h && h->files.durable && to->child.offer >= MAX(trim, 1))
			a.moving = MIN(a.moving ? : UINT64_MAX, to->child.offer);
	return trim_kept(&a, needed);
}

/* Like store_view(). */
struct trim_view log_view(const struct host *h)
{
	const uint64_t used = (h->prefix - h->trim) * ENTRY;
	const struct application *a = &h->app;
	const struct files *f = &h->files;
	struct trim_view v = {
		PAXOS_TRIM_AUTO, h->trim, h->prefix, used > trim_crowded(w.log_size),
		used > w.log_size / 4 * 3, f->snapshot ? FILE_STATE : FILE_ABSENT,
		MAX(f->snapshot, f->durable), MARK_PRESENT,
		.running = a->running && (a->old || !a->hung_at || w.now - a->hung_at < HUNG_AFTER),
	};
	bool needed;

	if (f->durable > f->snapshot) {
		v.file = FILE_POSITION;
		v.saved = f->snapshot >= h->trim ? f->snapshot : 0;
	}
	v.kept = kept_from(h, h->trim, &v.needed);
	if (v.kept && v.kept == h->trim)
		v.next_kept = kept_from(h, h->trim + 1, &needed);
	return v;
}

struct rebuild_view host_view(const struct host *h)
{
	const struct application *a = &h->app;
	struct rebuild_view v = {
		log_view(h), w.log_size, h->needs_snapshot, h->files.durable, h->files.durable,
		.has_sessions = true, .wanted = is_wanted(h), .works = a->work,
		.progress_at = a->work == WORK_LOAD && a->old ? 0 : a->progress_at,
		.child_steps = h->child.received, .received = h->child.received, .node = h->node,
		.leader = w.leader, .voters = w.voters & ~bit_of(h), .start = UINT64_MAX,
	};

	v.saves_here = v.log.file == FILE_POSITION || (h->files.snapshot && !h->files.fetched);
	for_each_host(m) {
		if (m == h || !m->up)
			continue;
		v.up |= bit_of(m);
		v.highest = MAX(v.highest, m->prefix);
		if (m->prefix > h->prefix)
			v.start = MIN(v.start, m->trim);
	}
	return v;
}

/* Like holdings_read(). */
struct holdings host_holdings(const struct host *h)
{
	const struct trim_view v = log_view(h);
	const struct files *f = &h->files;
	const bool overdue = is_wanted(h) && f->wanted_last - f->wanted_first >= ASK_GAP;
	struct holdings has = {
		h->trim, h->prefix, v.instance, .application = true, .busy = h->app.work,
		.fetched = v.file != FILE_POSITION && (!f->snapshot || f->fetched),
		.extended = true, .live = v.running, .passed = trim_is_passed(&v),
	};

	has.durable = v.file == FILE_POSITION && !has.passed;
	if (v.file == FILE_POSITION && has.passed)
		has.state = 0;
	has.down = has.durable && ((overdue && !h->app.work) || save_hangs(h));
	if (h->app.work == WORK_SAVE && w.now - h->app.progress_at < PROGRESS_LASTS)
		has.saves = h->app.instance;
	if (!h->needs_snapshot)
		has.copy_instance = trim_copy(&v, f->durable, 0) ? : trim_copy(&v, 0, f->snapshot);
	return has;
}

/* Like survey_members(), after a question to the members in @asked. */
struct trim_members host_survey(const struct host *h, uint64_t asked)
{
	struct trim_members m = { w.voters & ~bit_of(h), .present = { w.voters } };

	for_each_host(o) {
		struct holdings has;

		m.usable |= o != h && o->up ? bit_of(o) : 0;
		if (o != h && !(asked & bit_of(o) && reaches(h, o)))
			continue;
		has = host_holdings(o);
		m.copy[o->node - 1] = has.copy_instance;
		m.live |= has.live ? bit_of(o) : 0;
		if (o == h)
			continue;
		m.answered |= bit_of(o);
		m.state[o->node - 1] = holdings_state(&has);
		m.running |= has.state && !has.fetched ? bit_of(o) : 0;
	}
	m.asked = asked & m.usable;
	return m;
}

static uint64_t log_end(const struct host *h)
{
	return h->trim + w.log_size / ENTRY;
}

/* Decide the entries of one tick if a quorum has room for them, and let the others catch up. */
void log_tick(void)
{
	const uint64_t voters = voting();
	uint64_t ready = 0;
	bool decides;

	for_each_host(h)
		if (h->prefix == w.decided && log_end(h) >= w.decided + w.rate)
			ready |= bit_of(h) & voters;
	decides = nodes_count(ready) >= quorum_of(w.voters);
	if (decides) {
		w.decided += w.rate;
		w.decided_at = w.now;
		w.leader = ready & nodes_only(w.leader) ? w.leader : nodes_first(ready);
		for_each_host(h)
			h->prefix = ready & bit_of(h) ? w.decided : h->prefix;
	}
	for_each_host(h) {
		bool behind = false, served = false;

		for (const struct host *m = w.host; h->prefix < w.decided && m < w.host + w.hosts;
		     m++) {
			if (!h->up || !m->up || m->prefix <= h->prefix)
				continue;
			behind = true;
			if (m->trim > h->prefix)
				continue;
			served = true;
			h->prefix = MIN(m->prefix, log_end(h));
		}
		h->needs_snapshot = behind && !served;
		h->votes |= decides && h->prefix == w.decided;
	}
}

void lose_journal(struct host *h)
{
	h->votes = false;
	h->trim = 0;
	h->prefix = 0;
	helper_restart(h);
}

void application_stop(struct host *h)
{
	h->app = (struct application){
		.old = h->app.old, .store = h->app.store, .hangs_in = h->app.hangs_in,
	};
}

void application_start(struct host *h)
{
	application_stop(h);
	h->app.started = true;
	if (h->files.durable > h->app.store)
		h->files.durable = 0;
}

static void work_begin(struct host *h, enum work kind, uint64_t instance)
{
	struct application *a = &h->app;

	note(h, "%s %" PRIu64, kind == WORK_SAVE ? "saves" : "loads", instance);
	a->work = kind;
	a->instance = instance;
	a->done = 0;
	a->progress_at = w.now;
	w.saves += kind == WORK_SAVE;
	if (a->hangs_in == kind) {
		note(h, "hangs");
		a->hung_at = w.now;
		a->hangs_in = WORK_NONE;
	}
}

static void work_tick(struct host *h)
{
	struct application *a = &h->app;

	a->done += speed_of(h);
	a->progress_at = w.now;
	if (a->done < w.state)
		return;
	if (a->work == WORK_SAVE)
		put_snapshot(h, a->instance, false);
	else
		a->store = a->instance;
	a->work = WORK_NONE;
}

/* The store is flushed at once. Its position is stored as flushed_store() does. */
void application_tick(struct host *h)
{
	const uint64_t entries = w.log_size / ENTRY;
	struct application *a = &h->app;
	struct files *f = &h->files;

	if (!a->started || a->hung_at)
		return;
	if (a->work)
		work_tick(h);
	a->running = a->work != WORK_LOAD && a->store >= h->trim && a->store <= h->prefix;
	if (a->store < h->trim && !a->work && f->snapshot >= h->trim)
		work_begin(h, WORK_LOAD, f->snapshot);
	else if (a->store < h->trim && !a->work)
		ask_save(h);
	if (!a->running)
		return;
	if (!f->durable || f->durable < h->trim || a->store >= f->durable + entries / 8 ||
	    (h->prefix - h->trim > entries / 4 * 3 && !(w.now % ROUND)))
		f->durable = a->store;
	a->store = MIN(h->prefix, a->store + speed_of(h) / 4 / ENTRY);
	if (f->wanted_last && !a->work && a->store > f->snapshot && !lacks_room(h, w.state))
		work_begin(h, WORK_SAVE, a->store);
}
