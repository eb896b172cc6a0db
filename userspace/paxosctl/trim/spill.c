// SPDX-License-Identifier: GPL-2.0
/* Writes the values that no application's state covers from the log into segments. P22b */
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "snapshot/segment.h"
#include "trim.h"

/**
 * struct spill - a pass over the log
 * @st: the node
 * @t: the sessions before the next entry, NULL = none
 * @upto: last instance to read
 * @all: the node's segments, once a value needs them
 * @writer: gets the values
 */
struct spill {
	struct store *st;
	struct paxosnl_sessions *t;
	uint64_t upto;
	struct segments all;
	struct segment_writer writer;
};

static void spill_close(struct spill *s)
{
	segment_writer_free(&s->writer);
	segments_close(&s->all);
	paxosnl_sessions_close(s->t);
}

static uint64_t spill_instance(const struct spill *s)
{
	return paxosnl_sessions_next(s->t) - 1;
}

/* Get the earliest sessions after which the node has the log. The caller always closes them. */
int spill_first_sessions(struct store *st, struct paxosnl_sessions **tp)
{
	struct snapshot durable __attribute__((cleanup(snapshot_close))) = { .fd = -1 };
	int rc;

	if (!st->group.trim)
		return paxosnl_sessions_open(tp, 1) ? nl_error(st->nl, -ENOMEM, NULL) : 0;
	rc = reader_sessions(st, st->group.trim, tp);
	if (rc == -ENODATA && !store_find_durable(st, &durable) &&
	    durable.instance >= st->group.trim && !snapshot_read_sessions(&durable, *tp))
		return 0;
	if (rc == -ENODATA)
		return nl_errorf(st->nl, rc, "%s has no snapshot of the trimmed instances",
				 st->dir);
	return rc;
}

/* Most logs have no value to keep, and this pass does not copy their bytes. */
static int spill_skim(struct spill *s)
{
	const uint64_t before = sessions_kept(s->t)->last;
	uint64_t last = UINT64_MAX;
	int rc = 0;

	while (!rc && spill_instance(s) < s->upto && spill_instance(s) != last &&
	       sessions_kept(s->t)->last == before) {
		last = spill_instance(s);
		rc = reader_feed(s->st->nl, s->st->name, s->t, MIN(s->upto, last + READER_CHUNK),
				 NULL, NULL);
		/* A recovery has skipped the instances that follow. */
		if (!rc && spill_instance(s) == last)
			rc = reader_feed(s->st->nl, s->st->name, s->t, s->upto, NULL, NULL);
	}
	return rc;
}

static int spill_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	struct segment_value v = { .entry = *entry };
	struct paxosnl_delivery delivery;
	struct spill *s = data;

	if (entry->trimmed >= paxosnl_sessions_next(s->t))
		return nl_error(s->st->nl, -ERANGE, "another program has trimmed the log");
	if (entry->instance > s->upto)
		return 0;
	v.prior = topics_last_before(sessions_topics(s->t), entry);
	if (paxosnl_sessions_feed(s->t, entry, &delivery))
		return nl_error(s->st->nl, -EINVAL, paxosnl_sessions_error(s->t));
	if (sessions_kept(s->t)->last != entry->instance || entry->instance <= s->writer.after)
		return 0;
	return segment_writer_add(&s->writer, &v);
}

/* An earlier attempt may have written some of the values. */
static int spill_write(struct spill *s)
{
	struct segment_writer *w = &s->writer;
	struct store *st = s->st;
	int rc;

	paxosnl_sessions_close(s->t);
	s->t = NULL;
	rc = spill_first_sessions(st, &s->t) ? : segments_lock(&s->all);
	if (rc)
		return rc;
	s->all.reserve = spill_reserve(st);
	/* The log has the values of any segment beyond a hole, so such a file may be replaced. */
	*w = (struct segment_writer){
		.all = &s->all, .after = sessions_kept(s->t)->last, .discarded = UINT64_MAX,
	};
	rc = segments_reach(&s->all, &w->after, UINT64_MAX, true);
	if (!rc && spill_instance(s) < s->upto)
		rc = watch_entries(st->nl, st->name, spill_instance(s) + 1, s->upto, spill_entry_cb,
				   s);
	return rc ? : segment_writer_end(w, sessions_kept(s->t)->last);
}

/* The values below the first sessions cannot be told from their duplicates. */
static int spill_check(struct spill *s)
{
	const uint64_t needed = MIN(sessions_kept(s->t)->last, s->upto);
	uint64_t reach = s->st->group.trim;
	const int rc = segments_reach(&s->all, &reach, needed, true) ? : store_flush(s->st);

	if (rc || reach >= needed)
		return rc;
	return nl_errorf(s->st->nl, -ENODATA, "no segment has the values after instance %" PRIu64
			 ", and the node lacks the sessions to write one", reach);
}

/* Get the free bytes that segments leave for the files without which a node cannot trim. */
uint64_t spill_reserve(const struct store *st)
{
	return 4 * SNAPSHOT_BLOCK + store_reserve(st);
}

/**
 * spill_values - make sure that durable segments have the log's values to keep
 * @st: the node
 * @to: up to this decided instance
 * @trims: the caller is about to trim up to @to, so save the sessions of that instance too
 *
 * Return: 0, or a negative errno with a text.
 */
int spill_values(struct store *st, uint64_t to, bool trims)
{
	struct spill s __attribute__((cleanup(spill_close))) = { .st = st, .upto = to };
	uint64_t first;
	int rc = spill_first_sessions(st, &s.t);

	if (rc)
		return rc;
	first = spill_instance(&s);
	rc = spill_skim(&s);
	if (!rc && sessions_kept(s.t)->last > st->group.trim)
		rc = segments_open(&s.all, st) ? :
		     (sessions_kept(s.t)->last > first ? spill_write(&s) : 0) ? : spill_check(&s);
	segments_close(&s.all);
	/* This only spares plan_prepare() another pass. */
	if (!rc && trims && spill_instance(&s) > first)
		(void)store_save_sessions(st, s.t);
	return rc;
}

/* Is there a segment with values up to @to? Returns 1, 0 or a negative errno. */
static int spill_has_values(struct segments *all, uint64_t to)
{
	struct segment_list list __attribute__((cleanup(segment_list_free)));
	const int rc = segments_list(all, &list);

	for (size_t i = 0; !rc && i < list.count && list.items[i].after < to; i++)
		if (list.items[i].kind == SEGMENT_VALUES)
			return 1;
	return rc;
}

/*
 * Give up the kept values up to the trimmed instance @to. Under "trim auto", a tombstone must
 * also keep the helper from fetching them. Returns 0, or a negative errno with a text.
 */
int spill_discard(struct store *st, uint64_t to)
{
	struct spill s __attribute__((cleanup(spill_close))) = { .st = st };
	int rc = segments_open(&s.all, st);

	if (!rc && st->group.trim_policy != PAXOS_TRIM_AUTO) {
		rc = spill_has_values(&s.all, to);
		if (rc <= 0)
			return rc;
	} else if (rc) {
		return rc;
	}
	if (!spill_first_sessions(st, &s.t) && spill_instance(&s) >= to)
		to = MIN(to, sessions_kept(s.t)->last);
	return to ? segments_lock(&s.all) ? : segments_discard(&s.all, to) : 0;
}
