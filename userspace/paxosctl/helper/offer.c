// SPDX-License-Identifier: GPL-2.0
/* The answers of a source: a snapshot, or the start of its log. */
#include <errno.h>
#include <sys/mman.h>

#include "run.h"
#include "trim/auto.h"
#include "trim/trim.h"

#define START_TRIES	3	/* a trim may come in between */

/* Make a snapshot without a state in memory, at @upto or later; 0 = at the decided prefix. */
static int offer_make(struct store *st, uint64_t upto, struct snapshot *s)
{
	struct paxosnl_sessions *table;
	struct paxos_base base;
	int rc;

	*s = (struct snapshot){ .fd = memfd_create("snapshot", MFD_CLOEXEC) };
	if (s->fd < 0)
		return -errno;
	rc = reader_sessions(st, upto, &table) ? :
	     base_get(st->nl, st->name, paxosnl_sessions_next(table) - 1, &base) ? :
	     snapshot_write(s->fd, &base, table, NULL, NULL, NULL) ? : snapshot_open(s, s->fd);
	paxosnl_sessions_close(table);
	if (rc)
		snapshot_close(s);
	return rc;
}

/*
 * Open a snapshot of instance @least or higher, with an application's state if @state is true. @s
 * is left closed if this node has none. The application is then asked for one, so that the
 * receiver's next attempt succeeds. If it has not answered by then, it may have ended.
 *
 * Without an application, the snapshot is made at the end of the log. The receiver falls back on it
 * if this node trims faster than the receiver gets the older entries.
 */
void offer_snapshot(struct store *st, uint64_t least, bool state, struct snapshot *s)
{
	/* A request during a save could outlast it, and cause another. */
	const bool saving = store_is_saving(st);
	uint64_t end = st->group.prefix;
	struct trim_view v;
	int rc = store_view(st, &v, s);

	if (!rc && s->has_state && s->instance < least && least <= end && store_save_is_asked(st) &&
	    carry_state(st, &end, false) > 0) {
		snapshot_close(s);
		rc = store_view(st, &v, s);
	}
	/* Without the state, the receiver would believe that there is no application. */
	if (!rc && s->durable) {
		snapshot_close(s);
		rc = store_find(st, s);
		state = true;
	} else if (!rc && !trim_has_application(&v)) {
		snapshot_close(s);
		rc = state ? -ENODATA : offer_make(st, 0, s);
	}
	if (!rc && s->base && s->instance >= least && (!state || s->has_state))
		return;
	snapshot_close(s);
	if (least > st->group.prefix || trim_is_passed(&v))
		return;
	store_note_need(st);
	if (!saving)
		store_ask_save(st);
}

/**
 * struct excess - the oldest entries, for which a receiver has no room
 * @bytes: memory that the entries after @last take beyond that room
 * @last: last instance of these entries
 */
struct excess {
	int64_t bytes;
	uint64_t last;
};

static int excess_add_cb(const struct paxosnl_entry *entry, void *data)
{
	((struct excess *)data)->bytes += (int64_t)auto_cost(entry->length);
	return 0;
}

static int excess_drop_cb(const struct paxosnl_entry *entry, void *data)
{
	struct excess *e = data;

	if (e->bytes > 0 && entry->instance) {
		e->bytes -= (int64_t)auto_cost(entry->length);
		e->last = entry->instance;
	}
	return 0;
}

/* Get the lowest instance after which the entries do not crowd a smaller log of @log_size bytes. */
static uint64_t offer_oldest(struct store *st, uint64_t log_size)
{
	const struct paxosnl_group *g = &st->group;
	struct excess e = { .last = g->trim };

	if (log_size >= g->log_size)
		return g->trim;
	e.bytes = -(int64_t)trim_crowded(log_size);
	if (!paxosnl_entry_dump(st->nl, st->name, g->trim + 1, g->prefix, excess_add_cb, &e))
		paxosnl_entry_dump(st->nl, st->name, g->trim + 1, g->prefix, excess_drop_cb, &e);
	return e.last;
}

/* Open a snapshot without a state at the start of the log. @s is left closed if there is none. */
void offer_start(struct store *st, uint64_t log_size, struct snapshot *s)
{
	uint64_t start;
	int tries;

	*s = (struct snapshot){ .fd = -1 };
	for (tries = 0; tries < START_TRIES && !store_update(st); tries++) {
		start = offer_oldest(st, log_size);
		if (!start || !offer_make(st, start, s))
			return;
	}
}
