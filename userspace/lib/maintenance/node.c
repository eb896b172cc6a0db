// SPDX-License-Identifier: LGPL-2.1-or-later
/* Derives the inputs of the rule for trims, and the room for a save, from a node's facts. */
#include <sys/param.h>

#include "node.h"

/* ext4 counts up to this many bytes as free, but does not let even root use them. */
#define WITHHELD	(16 * 1024 * 1024)

bool node_is_filling(const struct node_facts *f)
{
	return f->log_used > f->log_size / 4 * 3;
}

static uint64_t kept_of(const struct underway *u, const struct application_state *app, bool *needed)
{
	const struct trim_activity a = {
		.moving = u->moving, .frozen = u->frozen, .backup = u->backup,
		.snapshot = u->snapshot, .hangs = app->save_hangs, .requested = app->needed,
		.refused = app->wanted,
	};

	return trim_kept(&a, needed);
}

struct trim_view node_log(const struct node_facts *f)
{
	const struct application_state app = application_judge(&f->application);
	struct trim_view v = {
		.policy = f->policy, .trim = f->trim, .prefix = f->prefix,
		.crowded = f->log_used > trim_crowded(f->log_size), .filling = node_is_filling(f),
		.file = f->file, .instance = f->instance, .mark = f->mark, .damaged = f->damaged,
		.retired = f->retired, .saved = f->saved, .running = app.running,
	};
	bool needed;

	v.kept = kept_of(&f->from_trim, &app, &v.needed);
	if (v.kept && v.kept == f->trim)
		v.next_kept = kept_of(&f->beyond_trim, &app, &needed);
	return v;
}

bool node_saves_here(const struct node_facts *f)
{
	return f->file == FILE_POSITION || (f->file == FILE_STATE && f->instance != f->copied);
}

/* Does the node trim by the states of members, because no application has saved one here? */
bool node_state_is_fetched(const struct node_facts *f)
{
	const struct trim_view v = { .policy = f->policy, .mark = f->mark };

	return trim_needs_state(&v) && !node_saves_here(f);
}

/* Get the size that the application has told, or else that of the snapshot; 0 = not known. */
uint64_t node_state_size(const struct node_facts *f)
{
	return f->application.size ? : f->disk.snapshot;
}

/* A store of unknown size counts as large. It may be unable to use the blocks for root. */
struct room node_room(const struct node_facts *f)
{
	struct room r = { .free = f->disk.free, .log_size = f->log_size };
	const uint64_t for_root = f->disk.free_for_root;

	if (f->has_position || f->application.device)
		r.store = node_state_size(f) ? : UINT64_MAX;
	else
		r.free = MAX(r.free, for_root - MIN(for_root, WITHHELD));
	return r;
}

/* May a save delete the old snapshot first? A state of unknown size may not fit in its place. */
bool node_may_drop_snapshot(const struct node_facts *f)
{
	return f->has_position && application_judge(&f->application).running && f->application.size;
}

uint64_t node_lacks_after_drop(const struct node_facts *f, uint64_t lacking)
{
	const uint64_t gain = node_may_drop_snapshot(f) ? f->disk.snapshot : 0;

	return lacking - MIN(lacking, gain);
}

/* Get the free bytes that the next save lacks. The part that a running one has written counts. */
uint64_t node_save_lacks(const struct node_facts *f)
{
	/* The size may be unknown or too low, so a save that has failed needs a quarter more. */
	const uint64_t tried = f->application.request.room, next_try = tried + tried / 4;
	struct room r = node_room(f);

	r.free += MIN(f->disk.received, UINT64_MAX - r.free);
	return node_lacks_after_drop(f, room_lacking(&r, node_state_size(f))) ? :
	       next_try - MIN(next_try, r.free);
}

/* Is a store asked for a save that has no room? */
bool node_save_is_blocked(const struct node_facts *f)
{
	return f->application.request.exists && node_room(f).store && node_save_lacks(f);
}

/*
 * The fetched state replaces the snapshot, and the old store stays until the new one, of @store
 * bytes, is whole.
 */
uint64_t node_rebuild_lacks(const struct node_facts *f, uint64_t store)
{
	const uint64_t size = f->application.size;
	const struct room room = node_room(f);

	if (f->disk.has_store)
		return room_lacking(&room, store + size - MIN(f->disk.snapshot, size));
	return room_lacking(&room, size);
}
