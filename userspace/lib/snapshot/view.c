// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Reads the facts of a node, which maintenance/node.c and policy/health.c judge. A caller asks
 * for the parts that it needs, so a calm node costs few system calls, and no part is read twice.
 */
#include <errno.h>
#include <unistd.h>

#include "condition.h"
#include "netlink/nl.h"

/* Begin a reading with the state of the group in @st, and with @parts. */
struct node_facts facts_begin(const struct store *st, unsigned int parts)
{
	const struct paxosnl_group *g = &st->group;
	struct node_facts f = {
		.node = g->node, .policy = g->trim_policy, .keep = g->keep, .trim = g->trim,
		.prefix = g->prefix, .log_used = g->log_used, .log_size = g->log_size,
		.needs_snapshot = g->needs_snapshot,
	};

	facts_read(st, &f, parts);
	return f;
}

static void read_vitals(const struct store *st, struct application_facts *a)
{
	const struct vitals vitals = store_vitals(st);

	a->alive = (struct stamp){ vitals.alive_at, nl_now() };
	a->size = vitals.size;
	a->device = vitals.device;
}

/* Add those of @parts that @f lacks. */
void facts_read(const struct store *st, struct node_facts *f, unsigned int parts)
{
	struct application_facts *a = &f->application;
	const unsigned int due = parts & ~f->parts;

	f->parts |= due;
	if (due & FACTS_ATTACHED)
		a->attached = activity_is_attached(st);
	if (due & FACTS_VITALS)
		read_vitals(st, a);
	if (due & FACTS_SAVE)
		activity_read_save(st, a);
	if (due & FACTS_REQUEST)
		a->request = want_read_request(st);
	if (due & FACTS_WORK) {
		a->works = activity_is_flocked(st);
		a->worked = want_read_stamp(st, "saving");
	}
	if (due & FACTS_HAS_POSITION)
		f->has_position = store_has_position(st);
	if (due & FACTS_DISK)
		f->disk = space_read_disk(st, a->device);
	if (due & FACTS_COPIED)
		f->copied = want_read_copied(st);
	if (due & FACTS_QUARANTINE)
		f->quarantine = store_quarantine(st);
}

/* In this order, a state that goes from one stage to the next shows in one of them. P22 */
static struct underway read_underway(const struct store *st, struct node_facts *f, uint64_t from)
{
	struct underway u = { .frozen = activity_lowest_frozen(st, from) };

	u.backup = activity_lowest_backup(st, from);
	if (!application_judge(&f->application).needed)
		f->application.need = want_read_stamp(st, "needed");
	if (application_judge(&f->application).needed) {
		facts_read(st, f, FACTS_REQUEST);
		u.snapshot = store_peek(st);
	}
	if (u.snapshot == UINT64_MAX || u.snapshot < from)
		u.snapshot = 0;
	u.moving = activity_lowest_moving(st, from);
	return u;
}

static int read_newest(struct store *st, struct node_facts *f, struct snapshot *s)
{
	const int found = store_find_newest(st, s), mark = store_read_mark(st);
	char path[PATH_MAX];

	if (found)
		f->file = found == -ENODATA ? FILE_ABSENT : FILE_UNREADABLE;
	else if (s->durable)
		f->file = FILE_POSITION;
	else
		f->file = s->has_state ? FILE_STATE : FILE_SESSIONS;
	f->instance = s->instance;
	f->state_bytes = s->state;
	f->mark = mark < 0 ? MARK_UNREADABLE : mark ? MARK_PRESENT : MARK_ABSENT;
	f->damaged = found && !access(store_path(st, "damaged", path), F_OK) && store_is_empty(st);
	if (f->file == FILE_UNREADABLE)
		return found;
	return mark < 0 ? mark : 0;
}

/*
 * Begin a reading with what node_log() needs, and open the newest file as @s, unless @s is NULL.
 * Returns 0, or the error of a file that @f shows as unreadable.
 */
int facts_read_log(struct store *st, struct node_facts *f, struct snapshot *s)
{
	struct snapshot newest;
	int rc;

	/* An application withdraws a position that it has lost before it counts as running. */
	*f = facts_begin(st, FACTS_ATTACHED);
	if (f->application.attached)
		facts_read(st, f, FACTS_VITALS);
	rc = read_newest(st, f, &newest);
	f->retired = !f->trim && store_retired(st);
	/* In this order, a save that ends meanwhile shows as on its way or as saved. */
	if (f->mark == MARK_PRESENT) {
		facts_read(st, f, FACTS_SAVE);
		f->from_trim = read_underway(st, f, f->trim);
		if (f->trim && node_log(f).kept == f->trim)
			f->beyond_trim = read_underway(st, f, f->trim + 1);
	}
	if (!rc && newest.durable && !store_is_below(st, f->trim))
		f->saved = store_saved(st);
	if (s)
		*s = newest;
	else
		snapshot_close(&newest);
	return rc;
}

/* After facts_read_log(), add the durable position, which a later snapshot may hide. */
void facts_read_position(struct store *st, struct node_facts *f)
{
	struct snapshot s;

	if (f->file == FILE_POSITION) {
		f->position = f->instance;
		return;
	}
	store_find_durable(st, &s);
	f->position = s.instance;
	snapshot_close(&s);
}

/* After facts_read_log(), add what node_view() needs for a node that may lack a state. */
void facts_read_repair(struct store *st, struct node_facts *f)
{
	facts_read_position(st, f);
	f->has_sessions = store_has_sessions(st, f->trim);
	facts_read(st, f, FACTS_APPLICATION | FACTS_HAS_POSITION | FACTS_QUARANTINE);
}

/* Like facts_read_log(), for a caller that needs only node_log(). */
int store_view(struct store *st, struct trim_view *v, struct snapshot *s)
{
	struct node_facts f;
	const int rc = facts_read_log(st, &f, s);

	*v = node_log(&f);
	return rc;
}

/* See node_state_is_fetched(). */
bool store_is_copy(struct store *st)
{
	struct node_facts f = facts_begin(st, 0);
	struct snapshot s;

	read_newest(st, &f, &s);
	snapshot_close(&s);
	facts_read(st, &f, FACTS_COPIED);
	return node_state_is_fetched(&f);
}
