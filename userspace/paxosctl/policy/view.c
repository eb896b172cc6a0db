// SPDX-License-Identifier: LGPL-2.1-or-later
/* Derives the input of a rebuild, and the answer to a member, from a node's facts. */
#include <sys/param.h>

#include "view.h"

/* The helper adds the members, and what it knows of its child. */
struct rebuild_view node_view(const struct node_facts *f)
{
	const struct application_state app = application_judge(&f->application);

	return (struct rebuild_view){
		.log = node_log(f), .log_size = f->log_size, .needs_snapshot = f->needs_snapshot,
		.position = f->position, .has_position = f->has_position,
		.has_sessions = f->has_sessions, .wanted = app.wanted,
		.saves_here = node_saves_here(f), .works = f->application.works,
		.progress_at = app.progress_at, .node = f->node, .quarantine = f->quarantine,
		.start = UINT64_MAX,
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

	/*
	 * This node has trimmed past the position, so it cannot save that state. A member would
	 * take it for a second host, and a command would wait for the save for ever.
	 */
	if (h.durable && h.passed) {
		h.state = 0;
		h.durable = false;
	}
	h.down = h.durable && (app.overdue || app.save_hangs || node_save_is_blocked(f));
	return h;
}
