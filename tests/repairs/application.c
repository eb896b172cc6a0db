// SPDX-License-Identifier: GPL-2.0
/* The application of a host, with the part of the library that saves and loads for it. */
#include "world.h"

bool serves(const struct host *h)
{
	return h->up && h->app.running && !h->app.hung_at && h->app.store == w.decided;
}

void application_stop(struct host *h)
{
	h->app = (struct application){
		.hides_size = h->app.hides_size, .hangs_in = h->app.hangs_in,
		.store = w.kind == APP_DURABLE ? h->app.store : 0,
	};
}

void application_start(struct host *h)
{
	if (w.kind == APP_NONE)
		return;
	application_stop(h);
	h->app.started = true;
	h->files.mark = true;
	h->files.failed = 0;
	if (h->files.durable > h->app.store)
		h->files.durable = 0;
}

static void work_begin(struct host *h, enum work kind, uint64_t instance)
{
	struct application *a = &h->app;

	note(h, "%s %" PRIu64, kind == WORK_SAVE ? "saves" : "loads", instance);
	a->work = kind;
	a->instance = instance;
	/* Work of a constant length could stay in step with the trims for ever. */
	a->done = draw(2) * speed_of(h);
	a->progress_at = 0;
	w.saves += kind == WORK_SAVE;
}

static void work_end(struct host *h)
{
	struct save_request *request = &h->files.request;
	struct application *a = &h->app;

	if (a->work == WORK_LOAD && a->digest & BAD) {
		reject_snapshot(h, a->instance, a->digest);
	} else if (a->work == WORK_LOAD) {
		a->store = a->instance;
	} else if (!a->saves_fail && !h->read_only && !lacks_room(h, w.state)) {
		put_snapshot(h, a->instance, new_digest(a->saves_bad));
	} else if (request->exists) {
		request->failures++;
		request->room = lacks_room(h, w.state) ? free_bytes(h) : 0;
	}
	a->work = WORK_NONE;
}

static void work_tick(struct host *h)
{
	struct application *a = &h->app;

	a->done += speed_of(h);
	a->progress_at = w.now;
	if (a->hangs_in == a->work) {
		note(h, "hangs");
		a->hung_at = w.now;
		a->hangs_in = WORK_NONE;
	} else if (a->done >= w.state) {
		work_end(h);
	}
}

/* A save of a known size begins only if it fits, if need be in place of the old snapshot. */
static bool make_room(struct host *h)
{
	const struct node_facts f = host_facts(h);
	const uint64_t lacking = lacks_room(h, f.application.size);

	if (!lacking)
		return true;
	if (node_lacks_after_drop(&f, lacking) || lowest_moving(h, h->trim) ||
	    h->files.durable < MAX(h->files.snapshot, h->trim))
		return false;
	h->files.snapshot = 0;
	return true;
}

static bool save_is_due(const struct host *h)
{
	const struct files *f = &h->files;

	if (h->app.work || h->app.store <= f->snapshot)
		return false;
	/* Without new entries, the library looks for a request only once a second. */
	if (f->request.exists && f->digest & BAD && w.idle)
		return !(w.now % ROUND);
	if (f->request.exists)
		return !f->request.failures || !(w.now % ROUND);
	if (w.kind == APP_DURABLE)
		return false;
	return !f->snapshot || h->app.store >= f->snapshot + w.log_size / ENTRY / 4;
}

/* The store is flushed at once. Its position is stored as flushed_store() does. */
static bool position_is_due(const struct host *h)
{
	const uint64_t durable = h->files.durable;

	if (!durable || durable < h->trim || h->app.store >= durable + w.log_size / ENTRY / 8)
		return true;
	return log_used(h) > w.log_size / 4 * 3 && !(w.now % ROUND);
}

static void get_state(struct host *h)
{
	if (h->files.snapshot < h->trim || h->unreadable) {
		ask_save(h);
	} else if (h->shares_disk && free_bytes(h) < w.state) {
		note(h, "the load finds the disk full");
		h->files.failed = h->files.snapshot;
		application_stop(h);
	} else {
		work_begin(h, WORK_LOAD, h->files.snapshot);
		h->app.digest = h->files.digest;
	}
}

void application_tick(struct host *h)
{
	struct application *a = &h->app;

	/* An application with a bad state goes on, but the node sees only its signs of life. */
	if (!a->started || a->hung_at || h->files.quarantine.state)
		return;
	if (a->work)
		work_tick(h);
	a->running = a->work != WORK_LOAD && a->store >= h->trim && a->store <= h->prefix;
	if (a->store < h->trim && !a->work)
		get_state(h);
	if (!a->running || (w.kind == APP_SAVING && a->work))
		return;
	if (w.kind == APP_DURABLE && position_is_due(h) && can_write(h))
		h->files.durable = a->store;
	a->store = MIN(h->prefix, a->store + speed_of(h) / 4 / ENTRY);
	if (a->store >= h->files.quarantine.rejected.instance)
		h->files.quarantine.rejected = (struct rejections){ .count = 0 };
	if (save_is_due(h) && make_room(h))
		work_begin(h, WORK_SAVE, a->store);
}
