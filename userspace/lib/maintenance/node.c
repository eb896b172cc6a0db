// SPDX-License-Identifier: LGPL-2.1-or-later
/* Derives the inputs of the rule for trims, of a rebuild and of the members from a node's facts. */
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

static bool saves_here(const struct node_facts *f)
{
	return f->file == FILE_POSITION || (f->file == FILE_STATE && f->instance != f->copied);
}

/* The helper adds the members, and what it knows of its child. */
struct rebuild_view node_view(const struct node_facts *f)
{
	const struct application_state app = application_judge(&f->application);

	return (struct rebuild_view){
		.log = node_log(f), .log_size = f->log_size, .needs_snapshot = f->needs_snapshot,
		.position = f->position, .has_position = f->has_position,
		.has_sessions = f->has_sessions, .wanted = app.wanted, .saves_here = saves_here(f),
		.works = f->application.works, .progress_at = app.progress_at, .node = f->node,
		.quarantine = f->quarantine, .start = UINT64_MAX,
	};
}

/* Add a member that is up. */
void node_view_member(struct rebuild_view *v, uint32_t node, uint64_t trim, uint64_t prefix)
{
	v->up |= nodes_only(node);
	v->highest = MAX(v->highest, prefix);
	if (prefix > v->log.prefix)
		v->start = MIN(v->start, trim);
}

/* Does the node trim by the states of members, because no application has saved one here? */
bool node_state_is_fetched(const struct node_facts *f)
{
	const struct trim_view v = { .policy = f->policy, .mark = f->mark };

	return trim_needs_state(&v) && !saves_here(f);
}

/* Get the instance of the node's copy. @verified is that of an intact snapshot, 0 = none. */
uint64_t node_copy(const struct node_facts *f, uint64_t verified)
{
	const struct trim_view v = {
		.trim = f->trim, .running = application_judge(&f->application).running,
	};

	/* The members have trimmed entries that would have to follow this node's state. */
	if (f->needs_snapshot)
		return 0;
	return trim_copy(&v, f->position, 0) ? : trim_copy(&v, 0, verified);
}

/* Get the node's answer to a member, without the names and without node_copy(). */
struct holdings node_holdings(const struct node_facts *f)
{
	const struct application_state app = application_judge(&f->application);
	const struct trim_view v = node_log(f);
	struct holdings h = {
		.trim = f->trim, .prefix = f->prefix, .state = trim_has_state(&v) ? f->instance : 0,
		.application = trim_has_application(&v) || trim_lacks_state(&v),
		.fetched = node_state_is_fetched(f), .durable = f->file == FILE_POSITION,
		.busy = app.busy, .saves = app.saves, .live = app.running,
		.passed = trim_is_passed(&v), .quarantined = f->quarantine.state,
	};

	/* A helper of 0.3 would trim by a position that this node can no longer save. */
	if (h.durable && h.passed) {
		h.state = 0;
		h.durable = false;
	}
	h.down = h.durable && (app.overdue || app.save_hangs || node_save_is_blocked(f));
	return h;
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

/*
 * Under the other policies, only the snapshot shows the application to a helper of 0.2. A state of
 * unknown size may not fit in its place either.
 */
bool node_may_drop_snapshot(const struct node_facts *f)
{
	if (f->policy != PAXOS_TRIM_AUTO && f->policy != PAXOS_TRIM_AFTER_SNAPSHOT)
		return false;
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
