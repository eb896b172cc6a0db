// SPDX-License-Identifier: LGPL-2.1-or-later
/* Passes the positions that a service has flushed on to the node's file "durable". */
#include <errno.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "saver.h"

/* Fractions of the log's memory: after the first, the service should flush. */
#define FLUSH_DUE	0.125
#define STORE_DUE	0.0625

/* Do the entries after @from, up to @to, take this fraction of the log's memory? */
bool reader_fills(const struct reader *r, uint64_t from, uint64_t to, double fraction)
{
	const struct paxosnl_group *g = &r->st.group;

	return (double)g->log_used * (double)(to - from) >=
	       fraction * (double)g->log_size * (double)(g->prefix - g->trim);
}

/* A log that is nearly full may get no further entries, so do not wait for a fraction of them. */
static bool flushed_is_urgent(const struct reader *r)
{
	return r->st.group.log_used > r->st.group.log_size / 4 * 3 &&
	       nl_now() - r->flushed.stored_at >= 1000 * READER_LOOK;
}

bool flushed_is_due(const struct reader *r)
{
	const struct flushed *f = &r->flushed;
	const uint64_t instance = reader_instance(r);

	if (f->withdrawn || f->quarantine)
		return false;
	return reader_is_durable(r) && !r->broken && instance > f->instance &&
	       (!f->instance || reader_fills(r, f->instance, instance, FLUSH_DUE) ||
		flushed_is_urgent(r) || (!f->stored && f->instance < r->st.group.trim));
}

/* Returns an error that the program should see. Others go away, as in reader_note_save(). */
static int flushed_note(struct reader *r, int rc)
{
	r->flushed.retry_at = rc ? nl_now() + 1000 * READER_LOOK : 0;
	if (rc == -EMEDIUMTYPE)
		r->broken = rc;
	if (rc == -EAGAIN || rc == -ERANGE || rc == -EEXIST || rc == -ENODATA)
		return 0;
	return rc;
}

static bool flushed_pauses(const struct flushed *f)
{
	return f->retry_at && nl_now() < f->retry_at;
}

/* Tell the node of the quarantine, if that is due. Returns an error that the program should see. */
int flushed_tell_quarantine(struct reader *r)
{
	struct flushed *f = &r->flushed;
	int rc;

	if (!f->quarantine || f->begun || flushed_pauses(f))
		return 0;
	/* The group may be starting again. */
	if (store_update(&r->st) || !r->st.group.has_identity)
		return 0;
	/* The state is bad, so it does not matter whether its save has worked. */
	if (r->saver && !saver_cancel(r->saver))
		(void)reader_end_save(r);
	if (f->quarantine == PAXOSNL_STATE_DIVERGED)
		r->saved = 0;
	rc = store_quarantine_state(&r->st, f->quarantine, &r->label);
	f->begun = !rc;
	return flushed_note(r, rc);
}

/* Tell the node once where the state has begun, see store_withdraw_durable(). Returns @broken. */
int flushed_begin(struct reader *r)
{
	struct flushed *f = &r->flushed;
	int rc;

	if (f->quarantine) {
		/* A later step tries again, and the application must get its values meanwhile. */
		(void)flushed_tell_quarantine(r);
		return r->broken;
	}
	if (f->begun || flushed_pauses(f))
		return 0;
	rc = store_withdraw_durable(&r->st,
				    f->withdrawn ? 0 : MAX(f->instance, r->service.instance),
				    &r->label);
	f->begun = !rc;
	flushed_note(r, rc);
	return r->broken;
}

/* @rc is the result of storing @instance. Returns an error that the program should see. */
static int flushed_stored(struct reader *r, uint64_t instance, int rc)
{
	struct flushed *f = &r->flushed;

	f->stored_at = nl_now();
	if (!rc) {
		f->stored = instance;
		f->begun = true;
	}
	rc = flushed_note(r, rc);
	if (rc && !r->broken) {
		r->unsaved = rc;
		r->checked_at = f->stored_at;
	}
	return rc;
}

/* Take the result of the reporter, if there is one. */
static int flushed_collect(struct reader *r, bool waits)
{
	struct flushed *f = &r->flushed;
	uint64_t instance;
	int rc;

	if (!f->reporter || (!waits && !saver_has_finished(f->reporter, &r->st)))
		return 0;
	rc = saver_end(f->reporter, r->st.nl, &instance);
	f->reporter = NULL;
	return flushed_stored(r, instance, rc);
}

/* The state has turned out to be from another log, so it is not the one that was reported. */
void flushed_disown(struct reader *r)
{
	flushed_collect(r, true);
	/* If this fails, flushed_begin() withdraws the position at the application's next start. */
	if (reader_is_durable(r))
		(void)store_withdraw_durable(&r->st, 0, &r->label);
	r->flushed.on = false;
}

/* The next step tells the node. No earlier report may arrive after that. */
static void flushed_forget(struct reader *r)
{
	struct flushed *f = &r->flushed;

	flushed_collect(r, true);
	flushed_stall(r);
	f->begun = false;
	f->instance = 0;
	f->stored = 0;
}

/* The next step also saves the state. */
void flushed_withdraw(struct reader *r)
{
	if (r->flushed.withdrawn)
		return;
	flushed_forget(r);
	r->flushed.withdrawn = true;
	r->saved = 0;
}

/* Makes no request, so a callback may call it. Damage does not end a divergence. */
void flushed_quarantine(struct reader *r, enum paxosnl_quarantine what)
{
	struct flushed *f = &r->flushed;

	if (f->quarantine == what || f->quarantine == PAXOSNL_STATE_DIVERGED)
		return;
	if (r->saver)
		saver_cancel(r->saver);
	flushed_forget(r);
	f->quarantine = what;
	f->retry_at = 0;
}

/* The application has reported a position, so its state is usable. */
void flushed_resume(struct reader *r)
{
	struct flushed *f = &r->flushed;

	if (!f->quarantine)
		return;
	f->quarantine = 0;
	f->begun = false;
}

static void flushed_keep_running(struct reader *r, uint64_t now)
{
	struct flushed *f = &r->flushed;
	int rc;

	if (now < f->running_at || r->unadmitted || !f->begun || f->withdrawn || f->quarantine)
		return;
	rc = store_keep_running(&r->st, &f->running);
	f->running_at = now + 1000 * READER_LOOK / 2;
	if (rc == -ENODATA)
		f->stored = 0;
}

/* The reader cannot go on, so the application no longer counts as running. */
void flushed_stall(struct reader *r)
{
	flushed_collect(r, false);
	store_end_saving(r->flushed.running);
	r->flushed.running = -1;
}

static bool flushed_may_store(const struct reader *r)
{
	const struct flushed *f = &r->flushed;

	return reader_is_durable(r) && !f->reporter && !r->unadmitted && f->instance &&
	       f->instance >= r->st.group.trim && !flushed_pauses(f);
}

/*
 * The reader must have checked the service's state. A service with "freeze" accepts threads, so it
 * does not wait for the two flushes of the file.
 */
int flushed_store(struct reader *r, uint64_t now)
{
	struct flushed *f = &r->flushed;
	int rc;

	flushed_keep_running(r, now);
	rc = flushed_collect(r, false);
	if (rc || !flushed_may_store(r))
		return rc;
	/* A position that has reached the snapshot lets the next save take its room. */
	if (f->stored && !flushed_is_urgent(r) &&
	    (f->stored >= r->saved || f->instance < r->saved) &&
	    (f->instance <= f->stored || !reader_fills(r, f->stored, f->instance, STORE_DUE)))
		return 0;
	if (r->saver && !saver_is_heeded(r->saver, &r->st))
		return 0;
	f->reporter = r->service.freeze ? saver_begin_report(r) : NULL;
	if (f->reporter)
		return 0;
	return flushed_stored(r, f->instance, store_note_durable(&r->st, f->instance, &r->label));
}

/*
 * The log is not trimmed beyond a value that the last stored position lacks, so storing may fail.
 * An application that starts with a bad state declares its quarantine again.
 */
void flushed_end(struct reader *r)
{
	struct flushed *f = &r->flushed;

	flushed_collect(r, true);
	(void)flushed_tell_quarantine(r);
	if (flushed_may_store(r) && !r->broken && !reader_is_ahead(r) && f->instance > f->stored)
		(void)store_note_durable(&r->st, f->instance, &r->label);
	flushed_stall(r);
}
