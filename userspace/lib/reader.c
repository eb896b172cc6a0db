// SPDX-License-Identifier: GPL-2.0
/*
 * Readers: deliver each value once, from the snapshot of the node on. They also make the snapshots
 * of an application. P20, P28
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "nl.h"
#include "snapshot.h"

/* A snapshot is due when the entries after the last one fill this part of the log. */
#define SNAPSHOT_DUE	0.25

/* The helper sends no event when it has replaced a missing snapshot, so look after so many ms. */
#define READER_LOOK	1000

/**
 * struct feed - a run of reader_feed()
 * @nl: the handle
 * @t: the table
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

/**
 * struct paxosnl_reader - the state of an application in the log
 * @st: the node, with the handle for requests
 * @events: the handle for events
 * @sessions: the table; its last instance is that of the application's state
 * @app: the application
 * @data: passed to the functions of @app
 * @begun: the reader has looked for a snapshot to begin with
 * @broken: error that left the application's state unknown, 0 = none
 * @saved: instance of the last snapshot with the application's state, 0 = none
 * @checked_at: time in microseconds when the reader last looked for that file, or failed to save
 * @failed: the last attempt to save has failed
 * @identity: identity of the group at the last read
 * @incarnation: incarnation of the node at the last read
 * @group: name of the group
 */
struct paxosnl_reader {
	struct store st;
	struct paxosnl *events;
	struct paxosnl_sessions *sessions;
	struct paxosnl_application app;
	void *data;
	bool begun;
	int broken;
	uint64_t saved;
	uint64_t checked_at;
	bool failed;
	uint8_t identity[16];
	uint8_t incarnation[16];
	char group[];
};

static int feed_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	struct paxosnl_delivery delivery;
	struct feed *f = data;
	int rc;

	if (entry->trimmed >= paxosnl_sessions_next(f->t))
		return nl_errorf(f->nl, -ERANGE, "the log begins at instance %" PRIu64,
				 entry->trimmed + 1);
	/* A dump that begins at a recovery ends later than it was asked to. */
	if (f->upto && entry->instance > f->upto)
		return 0;
	rc = paxosnl_sessions_feed(f->t, entry, &delivery);
	if (rc)
		return nl_error(f->nl, rc, paxosnl_sessions_error(f->t));
	return f->cb ? f->cb(entry, &delivery, f->data) : 0;
}

/* Feed a table with the entries that it needs next. Returns -ERANGE if they are trimmed. */
int reader_feed(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t, uint64_t upto,
		paxosnl_delivery_cb cb, void *data)
{
	struct feed f = { nl, t, upto, cb, data };

	if (upto && paxosnl_sessions_next(t) > upto)
		return 0;
	return paxosnl_entry_dump(nl, group, paxosnl_sessions_next(t), upto, feed_entry_cb, &f);
}

/* Open a snapshot that reaches the trim point, and covers the instance that @t needs next. */
static int reader_find(struct store *st, const struct paxosnl_sessions *t, struct snapshot *s)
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

int paxosnl_sessions_load(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t)
{
	struct snapshot s;
	struct store st;
	int rc = store_init(&st, nl, group) ? : reader_find(&st, t, &s);

	if (rc)
		return rc;
	rc = snapshot_read_sessions(&s, t);
	if (rc)
		rc = store_unreadable(&st, &s, rc);
	snapshot_close(&s);
	return rc;
}

/*
 * Make a table with the sessions at instance @upto, 0 = at the decided prefix. It is at a later
 * instance if only the snapshot has @upto. The caller closes the table, also after an error.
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

int paxosnl_snapshot_save(struct paxosnl *nl, const char *group, uint64_t instance,
			  paxosnl_state_cb save, void *data)
{
	struct paxosnl_sessions *t = NULL;
	struct store st;
	int rc = store_init(&st, nl, group);

	if (!rc && (!instance || instance > st.group.prefix))
		rc = nl_errorf(nl, -ERANGE, "instance %" PRIu64 " is not known to be decided",
			       instance);
	rc = rc ? : reader_sessions(&st, instance, &t);
	if (!rc && paxosnl_sessions_next(t) - 1 > instance)
		rc = nl_errorf(nl, -EEXIST, "the node has a snapshot of instance %" PRIu64,
			       paxosnl_sessions_next(t) - 1);
	rc = rc ? : store_save(&st, t, save, data);
	paxosnl_sessions_close(t);
	return rc;
}

int paxosnl_reader_open(struct paxosnl_reader **rp, const char *group,
			const struct paxosnl_application *app, void *data)
{
	const size_t length = strlen(group) + 1;
	struct paxosnl_reader *r;
	int rc;

	*rp = NULL;
	if (!app->apply || (app->save && !app->load))
		return -EINVAL;
	r = calloc(1, sizeof(*r) + length);
	if (!r)
		return -ENOMEM;
	memcpy(r->group, group, length);
	r->app = *app;
	r->data = data;
	rc = paxosnl_sessions_open(&r->sessions, 1) ? :
	     paxosnl_open(&r->st.nl) ? : paxosnl_open(&r->events) ? :
	     paxosnl_subscribe(r->events, PAXOS_MCGRP_DECIDED) ? :
	     paxosnl_subscribe(r->events, PAXOS_MCGRP_EVENTS);
	if (rc)
		paxosnl_reader_close(r);
	else
		*rp = r;
	return rc;
}

void paxosnl_reader_close(struct paxosnl_reader *r)
{
	if (!r)
		return;
	paxosnl_sessions_close(r->sessions);
	paxosnl_close(r->events);
	paxosnl_close(r->st.nl);
	free(r);
}

const char *paxosnl_reader_error(const struct paxosnl_reader *r)
{
	return paxosnl_error(r->st.nl);
}

int paxosnl_reader_fd(const struct paxosnl_reader *r)
{
	return paxosnl_fd(r->events);
}

uint64_t paxosnl_reader_instance(const struct paxosnl_reader *r)
{
	return paxosnl_sessions_next(r->sessions) - 1;
}

/* Get the group. A recovery at this node changes the identity, but keeps the log. */
static int reader_look(struct paxosnl_reader *r)
{
	const struct paxosnl_group *g = &r->st.group;
	const int rc = r->broken ? : store_init(&r->st, r->st.nl, r->group);

	if (rc)
		return rc;
	if (!g->has_identity)
		return nl_error(r->st.nl, -ENODATA, "the node has not joined its group yet");
	if (paxosnl_reader_instance(r) && memcmp(r->identity, g->identity, sizeof(r->identity)) &&
	    memcmp(r->incarnation, g->incarnation, sizeof(r->incarnation)))
		return nl_error(r->st.nl, -ESTALE, "another group has this name now");
	memcpy(r->identity, g->identity, sizeof(r->identity));
	memcpy(r->incarnation, g->incarnation, sizeof(r->incarnation));
	return 0;
}

/* Continue after the snapshot of the node. */
static int reader_load(struct paxosnl_reader *r)
{
	struct snapshot s;
	int rc = reader_find(&r->st, r->sessions, &s);

	if (!rc && r->app.load && !s.has_state)
		rc = nl_errorf(r->st.nl, -ENODATA, "the snapshot in %s has only sessions",
			       r->st.dir);
	if (!rc) {
		rc = snapshot_read_sessions(&s, r->sessions);
		if (!rc && r->app.load)
			rc = snapshot_read_state(&s, r->app.load, r->data);
		r->broken = rc ? store_unreadable(&r->st, &s, rc) : 0;
		r->saved = s.instance;
	}
	snapshot_close(&s);
	return r->broken ? : rc;
}

static int reader_apply_cb(const struct paxosnl_entry *entry,
			   const struct paxosnl_delivery *delivery, void *data)
{
	struct paxosnl_reader *r = data;

	if (delivery->verdict == PAXOSNL_DELIVER && r->app.apply(entry, r->data))
		r->broken = nl_errorf(r->st.nl, -ECANCELED,
				      "the application has failed at instance %" PRIu64,
				      entry->instance);
	return r->broken;
}

int paxosnl_reader_save(struct paxosnl_reader *r)
{
	int rc = reader_look(r);

	if (!rc && !r->app.save)
		rc = nl_error(r->st.nl, -EINVAL, "the application has no function to save");
	if (rc || r->saved == paxosnl_reader_instance(r))
		return rc;
	rc = store_save(&r->st, r->sessions, r->app.save, r->data);
	r->failed = rc && rc != -EEXIST && rc != -ERANGE && rc != -EAGAIN;
	if (r->failed)
		r->checked_at = nl_now();
	if (!rc)
		r->saved = paxosnl_reader_instance(r);
	return rc;
}

/* Save again after a failure, and if the file is lost. The members may have none that fits. */
static void reader_check_file(struct paxosnl_reader *r)
{
	char path[PATH_MAX];

	if (nl_now() - r->checked_at < 1000 * READER_LOOK)
		return;
	r->checked_at = nl_now();
	r->failed = false;
	if (access(store_path(&r->st, "snapshot", path), F_OK))
		r->saved = 0;
}

/* The first snapshot is due at once. It keeps the helper from making some without the state. */
static bool reader_is_due(const struct paxosnl_reader *r)
{
	const uint64_t instance = paxosnl_reader_instance(r);
	const struct paxosnl_group *g = &r->st.group;

	if (!r->app.save || r->failed || instance == r->saved || instance > g->prefix)
		return false;
	return !r->saved ||
	       (double)g->log_used * (double)(instance - r->saved) >=
	       SNAPSHOT_DUE * (double)g->log_size * (double)(g->prefix - g->trim);
}

static int reader_catch_up(struct paxosnl_reader *r)
{
	int rc = reader_look(r);

	if (!rc && !r->begun && r->app.load) {
		rc = reader_load(r);
		rc = rc == -ENODATA ? 0 : rc;
		r->begun = !rc;
	}
	while (!rc && paxosnl_reader_instance(r) < r->st.group.prefix) {
		rc = reader_feed(r->st.nl, r->group, r->sessions, r->st.group.prefix,
				 reader_apply_cb, r);
		if (rc != -ERANGE || (!r->app.load && paxosnl_reader_instance(r)))
			break;
		rc = reader_look(r) ? : reader_load(r);
	}
	if (!rc)
		reader_check_file(r);
	if (rc || !reader_is_due(r))
		return rc;
	/* It is no failure if the helper has got a later snapshot, or if the kernel needs time. */
	rc = paxosnl_reader_save(r);
	return r->failed ? rc : 0;
}

static int reader_event_cb(const struct paxosnl_event *event, void *data)
{
	(void)event;
	(void)data;
	return 0;
}

int paxosnl_reader_run(struct paxosnl_reader *r, unsigned int timeout)
{
	const uint64_t before = paxosnl_reader_instance(r), end = nl_now() / 1000 + timeout;
	uint64_t wait = 0, now;
	int rc;

	for (;;) {
		/* Read events first, so that each later entry makes the descriptor readable. */
		if (paxosnl_event_read(r->events, (int)wait, reader_event_cb, NULL) == -EINTR)
			return r->broken ? : nl_error(r->st.nl, -EINTR, NULL);
		rc = reader_catch_up(r);
		now = nl_now() / 1000;
		if ((rc && rc != -ENODATA) || paxosnl_reader_instance(r) != before || now >= end)
			return rc;
		wait = end - now < READER_LOOK ? end - now : READER_LOOK;
	}
}
