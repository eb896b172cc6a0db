// SPDX-License-Identifier: LGPL-2.1-or-later
/* Makes the sessions of an instance from a snapshot and the log after it, and saves them. P28 */
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "snapshot.h"

/**
 * struct feed - the arguments of one call of reader_feed()
 * @nl: the handle
 * @t: the table of sessions that gets the entries
 * @upto: last instance, 0 = the decided prefix
 * @cb: called for each entry, or NULL
 * @data: passed to @cb
 */
struct feed {
	struct paxosnl *nl;
	struct paxosnl_sessions *t;
	uint64_t upto;
	paxosnl_delivery_cb cb;
	void *data;
};

static int feed_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	struct paxosnl_delivery delivery;
	struct feed *f = data;
	int rc;

	if (entry->trimmed >= paxosnl_sessions_next(f->t))
		return nl_errorf(f->nl, -ERANGE, "the log begins at instance %" PRIu64,
				 entry->trimmed + 1);
	/*
	 * A recovery leaves a gap in the instance numbers. If the requested range begins in such a
	 * gap, the kernel sends the first entry after the gap. Ignore this entry if it is above
	 * @f->upto.
	 */
	if (f->upto && entry->instance > f->upto)
		return 0;
	rc = paxosnl_sessions_feed(f->t, entry, &delivery);
	if (rc)
		return nl_error(f->nl, rc, paxosnl_sessions_error(f->t));
	return f->cb ? f->cb(entry, &delivery, f->data) : 0;
}

/* The sessions do not depend on the bytes of the applications' values. */
static int feed_run(struct feed *f, const char *group, uint64_t upto)
{
	const uint64_t from = paxosnl_sessions_next(f->t);

	return (f->cb ? watch_entries : watch_skim)(f->nl, group, from, upto, feed_entry_cb, f);
}

/*
 * Feed the table of sessions @t with the log entries that it needs next. Returns -ERANGE if these
 * entries are trimmed.
 */
int reader_feed(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t, uint64_t upto,
		paxosnl_delivery_cb cb, void *data)
{
	struct feed f = { nl, t, upto, cb, data };

	if (upto && paxosnl_sessions_next(t) > upto)
		return 0;
	return feed_run(&f, group, upto);
}

/* Like reader_feed(), but for at most READER_CHUNK entries. @upto must not be 0. */
int reader_feed_chunk(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t,
		      uint64_t upto, paxosnl_delivery_cb cb, void *data)
{
	const uint64_t from = paxosnl_sessions_next(t);
	struct feed f = { nl, t, upto, cb, data };
	const int rc = feed_run(&f, group, MIN(upto, from + READER_CHUNK - 1));

	if (rc || paxosnl_sessions_next(t) > from)
		return rc;
	return nl_error(nl, -ENODATA, "the node has lost a part of its log");
}

/*
 * Open the node's snapshot. Returns -ENODATA if there is none, or if it is too old. It is too old
 * if its instance is below the trim point, or below the instance that @t needs next.
 */
int reader_find(struct store *st, const struct paxosnl_sessions *t, struct snapshot *s)
{
	const int rc = store_find(st, s);

	if (rc && rc != -ENODATA)
		return rc;
	if (s->instance >= st->group.trim && s->instance >= paxosnl_sessions_next(t))
		return 0;
	snapshot_close(s);
	return nl_errorf(st->nl, -ENODATA, "the log begins at instance %" PRIu64
			 ", and %s has no snapshot of the trimmed instances",
			 st->group.trim + 1, st->dir);
}

/*
 * Load the file "sessions" (see reader_keep_sessions()) into @t. Returns false if the caller must
 * load the snapshot instead.
 */
static bool reader_load_kept(struct store *st, struct paxosnl_sessions *t)
{
	struct snapshot s;
	const bool loaded = !store_find_sessions(st, &s) &&
			    s.instance >= paxosnl_sessions_next(t) &&
			    !snapshot_read_sessions(&s, t);

	snapshot_close(&s);
	return loaded;
}

int paxosnl_sessions_load(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t)
{
	struct snapshot s;
	struct store st;
	int rc = store_init(&st, nl, group);

	if (rc || reader_load_kept(&st, t))
		return rc;
	rc = reader_find(&st, t, &s);
	if (rc)
		return rc;
	rc = snapshot_read_sessions(&s, t);
	if (rc)
		rc = store_unreadable(&st, &s, rc);
	snapshot_close(&s);
	return rc;
}

/*
 * Make a table that contains the sessions as they were at instance @upto. If @upto is 0, use the
 * decided prefix instead. If the entries up to @upto are trimmed, the table is loaded from a
 * snapshot and may be at a later instance. The caller must close the table, even after an error.
 */
int reader_sessions(struct store *st, uint64_t upto, struct paxosnl_sessions **tp)
{
	int rc;

	if (paxosnl_sessions_open(tp, 1))
		return nl_error(st->nl, -ENOMEM, NULL);
	while ((rc = reader_feed(st->nl, st->name, *tp, upto, NULL, NULL)) == -ERANGE) {
		rc = paxosnl_sessions_load(st->nl, st->name, *tp);
		if (rc)
			break;
	}
	return rc;
}

/*
 * Write the file "sessions". It contains the sessions as they were at instance @trim.
 *
 * If the snapshot is at a later instance than the trim point, the log still has the values between
 * the two. A reader can deliver these values only if it knows the sessions at the trim point, but
 * the snapshot has only the sessions at its own instance. So call this function before saving a
 * snapshot above the trim point, and before trimming to an instance below the snapshot.
 *
 * With the policy "after-snapshot", the helper may trim the log up to the snapshot at any time.
 * A reader cannot rely on the values below the snapshot then, so this function saves nothing.
 */
void reader_keep_sessions(struct store *st, uint64_t trim)
{
	struct paxosnl_sessions *t;
	struct snapshot s;
	bool kept;

	if (!trim || st->group.trim_policy == PAXOS_TRIM_AFTER_SNAPSHOT)
		return;
	kept = !store_find_sessions(st, &s) && s.instance >= trim;
	snapshot_close(&s);
	if (kept)
		return;
	/* Without the file, readers go on after the snapshot. A full disk must not stop a trim. */
	if (!reader_sessions(st, trim, &t))
		(void)store_save_sessions(st, t);
	paxosnl_sessions_close(t);
}

/* Like reader_sessions(), but fail unless a snapshot of @instance can have the table. */
int snapshot_sessions_at(struct store *st, uint64_t instance, bool has_state,
			 struct paxosnl_sessions **tp)
{
	uint64_t last;
	int rc;

	if (!instance || instance > st->group.prefix)
		return nl_errorf(st->nl, -ERANGE, "instance %" PRIu64 " is not known to be decided",
				 instance);
	rc = reader_sessions(st, instance, tp);
	if (rc)
		return rc;
	last = paxosnl_sessions_next(*tp) - 1;
	if (last > instance)
		return nl_errorf(st->nl, -EEXIST, "the node has a snapshot of instance %" PRIu64,
				 last);
	if (has_state && last < instance)
		return nl_errorf(st->nl, -ERANGE, READER_LOST, instance, last);
	return 0;
}

/* Like paxosnl_snapshot_save(), with a label, which may be NULL. */
int snapshot_save_as(struct paxosnl *nl, const char *group, uint64_t instance,
		     const struct label *label, paxosnl_state_cb save, void *data)
{
	struct paxosnl_sessions *t = NULL;
	struct store st;
	int rc = store_init(&st, nl, group);

	if (!rc && nl_mode(nl)->served)
		return remote_save(&st, instance, label, save, data);
	rc = rc ? : snapshot_sessions_at(&st, instance, save, &t);
	/*
	 * Save the file "sessions" first, so that readers can still deliver the values below the
	 * new snapshot.
	 *
	 * There is one exception. If @save is NULL and the policy "keep N" allows trimming up to
	 * @instance, the caller is probably the helper, which is about to trim that far. No values
	 * will remain below the snapshot, so the file is not needed.
	 */
	if (!rc && (save || instance + st.group.keep > st.group.prefix || !st.group.keep))
		reader_keep_sessions(&st, st.group.trim);
	rc = rc ? : store_save(&st, t, label, save, data);
	paxosnl_sessions_close(t);
	return rc;
}

/* Like snapshot_save_as(), for a caller that has the sessions, and so needs no earlier snapshot. */
int snapshot_save_table(struct store *st, const struct paxosnl_sessions *t,
			const struct label *label, paxosnl_state_cb save, void *data)
{
	if (nl_mode(st->nl)->served)
		return remote_save(st, paxosnl_sessions_next(t) - 1, label, save, data);
	reader_keep_sessions(st, st->group.trim);
	return store_save(st, t, label, save, data);
}

/* Like snapshot_save_table(), after store_fix_base(). */
int snapshot_save_frozen(struct store *st, const struct fixed *f, const struct paxosnl_sessions *t,
			 const struct label *label, paxosnl_state_cb save, void *data)
{
	if (nl_mode(st->nl)->served)
		return remote_upload(st->nl, f->fd, save, data);
	reader_keep_sessions(st, st->group.trim);
	return store_save_beside(st, &f->base, t, label, save, data);
}
