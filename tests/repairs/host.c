// SPDX-License-Identifier: GPL-2.0
/* The disks and directories of the hosts, and the raw facts that the product reads from them. */
#include "rules.h"

/* Bytes in a tick. A sound host is as fast as health assumes before its first rebuild. */
uint64_t speed_of(const struct host *h)
{
	return h->slow ? MIB : 8 * MIB;
}

uint64_t free_bytes(const struct host *h)
{
	const uint64_t used = h->files.partial + (h->files.snapshot ? w.state : 0);

	return h->free - MIN(h->free, used);
}

/* On every second host, a disk that has space and takes no new file has run out of inodes. */
bool lacks_inodes(const struct host *h)
{
	return h->read_only && h->node % 2 == 0 && free_bytes(h) >= MIB + w.state;
}

/* Does the disk take a small file? */
bool can_write(const struct host *h)
{
	return !h->read_only && free_bytes(h) >= ROOM_SMALL_FILES;
}

/* Get the bytes that the product misses before it writes @bytes of a state. */
uint64_t lacks_room(const struct host *h, uint64_t bytes)
{
	const struct node_facts f = host_facts(h);
	const struct room room = node_room(&f);

	return room_lacking(&room, bytes);
}

bool reaches(const struct host *from, const struct host *to)
{
	return from == to || (to->up && !to->no_service && !from->cut && !to->cut);
}

bool answers(const struct host *from, const struct host *to)
{
	return reaches(from, to) && !to->unreadable;
}

void ask_save(struct host *h)
{
	if (!h->files.request.exists || w.now - h->asked_at > 2 * ROUND)
		h->asked_since = w.now;
	h->asked_at = w.now;
	application_ask(&h->files.request, w.now * 1000);
}

void note_need(struct host *h)
{
	if (has_position(h))
		h->files.needed_at = w.now;
}

uint64_t new_digest(bool is_bad)
{
	return 2 * ++w.digests + (is_bad ? BAD : 0);
}

void put_snapshot(struct host *h, uint64_t instance, uint64_t digest)
{
	struct files *f = &h->files;

	if (instance < MAX(f->snapshot, f->sessions))
		return;
	f->snapshot = instance;
	f->digest = digest;
	f->sessions = 0;
	f->damaged = false;
	f->request = (struct save_request){ .exists = false };
}

static uint64_t from_on(uint64_t instance, uint64_t from)
{
	return instance >= from ? instance : 0;
}

/* Get the lowest state from @from on that the host sends, receives or loads, 0 = none. */
uint64_t lowest_moving(const struct host *h, uint64_t from)
{
	uint64_t lowest = from_on(h->machine.keep, from);

	for_each_host(to)
		if (to->child.source == h && has_position(h) && from_on(to->child.offer, from))
			lowest = MIN(lowest ? : UINT64_MAX, to->child.offer);
	return lowest;
}

static struct underway underway_of(const struct host *h, uint64_t saving, uint64_t from)
{
	return (struct underway){
		.frozen = from_on(saving, from), .backup = from_on(h->backup, from),
		.snapshot = from_on(h->files.snapshot, from), .moving = lowest_moving(h, from),
	};
}

static struct stamp stamp_of(uint64_t ms)
{
	return (struct stamp){ ms * 1000, w.now * 1000 };
}

static void read_application(const struct host *h, struct application_facts *f)
{
	const struct application *a = &h->app;

	f->request = h->files.request;
	f->request.last.read_at = w.now * 1000;
	if (w.kind != APP_DURABLE)
		return;
	f->attached = a->running;
	f->works = a->work;
	f->worked = stamp_of(h->files.worked_at);
	f->need = stamp_of(h->files.needed_at);
	f->saving = a->work == WORK_SAVE ? a->instance : 0;
	f->progress = stamp_of(f->saving ? a->progress_at : 0);
	f->alive = stamp_of(a->started ? a->hung_at ? : w.now : 0);
	if (!a->hides_size && (a->started || has_position(h))) {
		f->size = w.state;
		f->device = 1;
	}
}

static void read_files(const struct host *h, struct node_facts *f)
{
	const struct files *files = &h->files;

	f->mark = files->mark ? MARK_PRESENT : MARK_ABSENT;
	if (h->unreadable == UNREADABLE_MARK) {
		f->mark = MARK_UNREADABLE;
	} else if (h->unreadable) {
		f->file = FILE_UNREADABLE;
		return;
	}
	f->position = files->durable;
	f->instance = MAX(MAX(files->snapshot, files->sessions), files->durable);
	if (!f->instance) {
		f->damaged = files->damaged;
	} else if (f->instance == files->snapshot) {
		f->file = FILE_STATE;
		f->state_bytes = w.state;
	} else if (f->instance == files->durable) {
		f->file = FILE_POSITION;
		f->saved = from_on(files->snapshot, h->trim);
	} else {
		f->file = FILE_SESSIONS;
	}
}

/* This stands for userspace/lib/snapshot/view.c. */
struct node_facts host_facts(const struct host *h)
{
	struct node_facts f = {
		.node = h->node, .policy = w.policy, .keep = w.keep, .trim = h->trim,
		.prefix = h->prefix, .log_used = log_used(h), .log_size = w.log_size,
		.needs_snapshot = h->needs_snapshot, .retired = w.retired && !h->trim,
		.has_position = has_position(h), .has_sessions = true, .copied = h->files.copied,
		.quarantine = h->files.quarantine,
		.disk = {
			.read_only = h->read_only && !lacks_inodes(h),
			.lacks_inodes = lacks_inodes(h), .has_store = h->shares_disk,
			.free = free_bytes(h), .snapshot = h->files.snapshot ? w.state : 0,
		},
	};

	read_application(h, &f.application);
	read_files(h, &f);
	if (f.mark == MARK_PRESENT) {
		f.from_trim = underway_of(h, f.application.saving, h->trim);
		f.beyond_trim = underway_of(h, f.application.saving, h->trim + 1);
	}
	return f;
}

struct holdings host_answer(struct host *h)
{
	const struct node_facts f = host_facts(h);
	struct holdings has = node_holdings(&f);

	has.skipped = h->trim && h->files.skipped == h->trim;
	has.extended = true;
	has.copy_instance = node_copy(&f, h->files.snapshot);
	check_answer(h, &has);
	if (f.application.works)
		h->files.worked_at = w.now;
	return has;
}

/* Put a question to the members in @asked. @v is the view of @h. */
struct trim_members host_survey(const struct host *h, const struct trim_view *v, uint64_t asked)
{
	struct trim_members m = {
		.voters = w.voters.nodes & ~bit_of(h), .live = v->running ? bit_of(h) : 0,
		.present = { w.voters.nodes, w.voters.quorum_2 },
		.pending = { w.pending.nodes, w.pending.quorum_2 },
	};

	m.copy[h->node - 1] = trim_own_copy(v);
	for_each_host(o) {
		struct holdings has;

		if (o == h || !o->up)
			continue;
		m.usable |= o->journal < JOURNAL_FAILED ? bit_of(o) : 0;
		m.asked |= asked & bit_of(o);
		if (!(asked & bit_of(o)) || !answers(h, o))
			continue;
		has = host_answer(o);
		m.answered |= bit_of(o);
		holdings_count(&m, o->node - 1, &has, true);
	}
	return m;
}
