// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The client's side of a session. The kernel tells the client at which instance a value was
 * decided. But a decided value is applied only if its session is still open, so the client must
 * also check that its session has not ended. P28
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "snapshot/snapshot.h"

/* The snapshot helper never expires a session that was used within this many microseconds. */
#define SESSION_FRESH	1000000

/**
 * struct trace - the state of one call of paxosnl_session_read()
 * @t: table of sessions; the table may have missed earlier entries of other clients, so it is
 *	reliable only for the client of @s
 * @s: the session
 * @sequence: sequence of the first value whose outcome the caller wants to know
 * @cb: called for the entries of the client, or NULL
 * @data: passed to @cb
 */
struct trace {
	struct paxosnl_sessions *t;
	struct paxosnl_session *s;
	uint64_t sequence;
	paxosnl_delivery_cb cb;
	void *data;
};

/*
 * The horizon rises over time, and may make a session unusable. This session is certain to be
 * usable while the horizon is at or below the returned number. There are two cases:
 *
 * - A value of the session has been applied. The session can expire only when the horizon is above
 *   the instance of the session's last applied value.
 * - No value has been applied yet. The session can begin only while its first sequence,
 *   @s->applied + 1, is above the horizon.
 */
static uint64_t session_outlasts(const struct paxosnl_session *s)
{
	return s->instance ? : s->applied;
}

/*
 * Get the state of the group. A new session takes its first sequence from the decided prefix, and
 * that sequence must be above the horizon. While this node needs a snapshot, its prefix may be too
 * low for that. So wait up to @timeout ms until the node has the snapshot.
 */
static int session_look(struct paxosnl *nl, const char *name, unsigned int timeout,
			struct paxosnl_group *group)
{
	const struct timespec pause = { 0, 20000000 };
	const uint64_t end = nl_now() + (uint64_t)timeout * 1000;
	int rc;

	do
		rc = watch_group(nl, name, group);
	while (!rc && group->needs_snapshot && nl_now() < end && !nanosleep(&pause, NULL));
	return rc;
}

/* Can the client use this session for its next value without first getting the group's state? */
bool session_is_fresh(const struct paxosnl_session *s)
{
	return s->client && !s->closed && s->instance && nl_now() - s->used < SESSION_FRESH;
}

int paxosnl_session_begin(struct paxosnl *nl, const char *group, unsigned int timeout,
			  struct paxosnl_session *s)
{
	const bool usable = s->client && !s->closed, fresh = session_is_fresh(s);
	struct paxosnl_group g;
	int rc;

	s->used = nl_now();
	if (fresh)
		return 0;
	rc = session_look(nl, group, timeout, &g);
	if (rc)
		return rc;
	if (!usable || g.closed > s->read || g.prefix < s->read ||
	    session_floor(g.prefix) > session_outlasts(s))
		*s = (struct paxosnl_session){ .applied = session_floor(g.prefix) };
	s->used = nl_now();
	s->read = g.prefix;
	while (!s->client)
		if (getrandom(&s->client, sizeof(s->client), 0) < 0)
			return nl_errorf(nl, -errno, "cannot get random bytes: %m");
	return 0;
}

bool paxosnl_session_is_open(struct paxosnl *nl, const char *group,
			     const struct paxosnl_session *s)
{
	struct paxosnl_session later = *s;
	struct paxosnl_group g;

	if (s->closed || watch_group(nl, group, &g))
		return false;
	if (g.closed <= s->read && g.horizon <= session_outlasts(s))
		return true;
	return !paxosnl_session_read(nl, group, &later, s->applied + 1, NULL, NULL) &&
	       !later.closed;
}

/*
 * Update @trace->s from the table. Returns false if the session has expired, or if it has not begun
 * and can no longer begin.
 */
static bool trace_update(struct trace *trace)
{
	struct paxosnl_session *s = trace->s, now = { .applied = 0 };

	paxosnl_sessions_get(trace->t, s->client, &now);
	if (now.applied) {
		s->applied = now.applied;
		s->instance = now.instance;
	} else if (s->instance || trace->sequence <= sessions_horizon(trace->t)) {
		return false;
	}
	s->closed = now.closed;
	return true;
}

static int trace_entry_cb(const struct paxosnl_entry *entry,
			  const struct paxosnl_delivery *delivery, void *data)
{
	struct trace *trace = data;
	struct paxosnl_session *s = trace->s;
	const bool own = entry->client == s->client;

	s->read = entry->instance;
	if ((own || entry->kind == PAXOS_KIND_EXPIRE) && !trace_update(trace))
		s->closed = entry->instance;
	return (own && trace->cb && trace->cb(entry, delivery, trace->data)) || s->closed;
}

int paxosnl_session_read(struct paxosnl *nl, const char *group, struct paxosnl_session *s,
			 uint64_t sequence, paxosnl_delivery_cb cb, void *data)
{
	struct trace trace = { NULL, s, sequence, cb, data };
	int rc = 0;

	if (paxosnl_sessions_open(&trace.t, 1))
		return nl_error(nl, -ENOMEM, NULL);
	sessions_reset(trace.t, s->read, 0);
	if (s->instance && sessions_put(trace.t, s))
		rc = nl_error(nl, -ENOMEM, NULL);
	while (!rc && !s->closed) {
		rc = reader_feed(nl, group, trace.t, 0, trace_entry_cb, &trace);
		if (rc != -ERANGE)
			break;
		rc = paxosnl_sessions_load(nl, group, trace.t);
		if (!rc && !trace_update(&trace))
			rc = nl_errorf(nl, -ESTALE, "the session of client %016" PRIx64
				       " has expired, and its entries are trimmed", s->client);
		if (!rc)
			s->read = paxosnl_sessions_next(trace.t) - 1;
	}
	paxosnl_sessions_close(trace.t);
	return rc < 0 ? rc : 0;
}
