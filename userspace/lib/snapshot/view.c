// SPDX-License-Identifier: LGPL-2.1-or-later
/* Reads what the rule for trims must know of a node's directory. */
#include <errno.h>
#include <unistd.h>

#include "snapshot.h"

static uint64_t view_next_kept(const struct store *st)
{
	struct store later = *st;
	bool needed;

	later.group.trim++;
	return store_kept(&later, &needed);
}

/*
 * Fill in @v, and open the file that it describes as @s, unless @s is NULL. Returns 0, or the error
 * of a file that @v shows as unreadable.
 */
int store_view(struct store *st, struct trim_view *v, struct snapshot *s)
{
	const struct paxosnl_group *g = &st->group;
	/* An application withdraws a position that it has lost before it counts as running. */
	const bool running = store_is_running(st);
	struct snapshot newest;
	const int found = store_find_newest(st, &newest), mark = store_read_mark(st);
	const int rc = found && found != -ENODATA ? found : mark < 0 ? mark : 0;
	char path[PATH_MAX];

	*v = (struct trim_view){
		.policy = g->trim_policy, .trim = g->trim, .prefix = g->prefix,
		.crowded = g->log_used > trim_crowded(g->log_size), .instance = newest.instance,
		.filling = g->log_used > g->log_size / 4 * 3, .running = running,
		.mark = mark < 0 ? MARK_UNREADABLE : mark ? MARK_PRESENT : MARK_ABSENT,
	};
	if (found)
		v->file = found == -ENODATA ? FILE_ABSENT : FILE_UNREADABLE;
	else if (newest.durable)
		v->file = FILE_POSITION;
	else
		v->file = newest.has_state ? FILE_STATE : FILE_SESSIONS;
	v->damaged = found && !access(store_path(st, "damaged", path), F_OK) && store_is_empty(st);
	v->retired = !g->trim && store_retired(st);
	/* In this order, a save that ends meanwhile shows in one of the two. */
	v->kept = mark > 0 ? store_kept(st, &v->needed) : 0;
	if (v->kept && v->kept == g->trim)
		v->next_kept = view_next_kept(st);
	if (!rc && newest.durable && !store_is_below(st, g->trim))
		v->saved = store_saved(st);
	if (s)
		*s = newest;
	else
		snapshot_close(&newest);
	return rc;
}
