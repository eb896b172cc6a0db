// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A reader passes trimmed entries if a snapshot proves that none of them is a value for its
 * application, or if the segments have those values. It takes only the sessions, and the
 * application keeps its state, even an empty one.
 */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "reader.h"

/*
 * A state that a program has supplied is not in the log, and may be on another node only. The
 * registry tells of it, but only under "trim auto".
 */
static bool pass_may_start_empty(struct reader *r)
{
	struct registry registry;

	return r->st.group.trim_policy == PAXOS_TRIM_AUTO &&
	       !registry_read(r->st.nl, r->st.name, &registry) && !registry.seeded;
}

/* The reader goes on with @t, which it owns from now on, after the values from the segments. */
static int pass_begin_backlog(struct reader *r, struct paxosnl_sessions *t)
{
	const uint64_t at = reader_position(r), skipped = r->app.from ? r->app.from - 1 : 0;
	const struct backlog_reader reader = {
		.topic = r->label.topic,
		.have = MAX(at, skipped),
		.hash = skipped > at ? 0 : reader_is_ahead(r) ? r->service.hash : r->hash,
		.from_oldest = !reader_loads(r) && !r->app.from,
	};
	const int rc = backlog_begin(&r->backlog, &r->st, t, &reader);

	if (rc == -ESTALE)
		r->broken = rc;
	return rc;
}

/* Were the values that the application lacks to be kept? A state would be the faster way. */
static bool pass_has_backlog(const struct reader *r, const struct snapshot *s,
			     const struct paxosnl_sessions *t)
{
	const struct kept *kept = sessions_kept(t);
	const char *topic = r->label.topic;

	return !s->has_state && !s->durable && r->st.group.trim_policy == PAXOS_TRIM_AUTO &&
	       (!kept_is_covered(kept, topic) ||
		kept_omitted(kept, sessions_topics(t), topic) <= reader_position(r));
}

/* Segments may end at the trim point, and only earlier sessions can read the log from there. */
static bool pass_has_earlier(struct reader *r, const struct snapshot *later)
{
	struct snapshot s __attribute__((cleanup(snapshot_close)));

	return !store_find_sessions(&r->st, &s) && s.instance < later->instance;
}

static bool pass_to(struct reader *r, struct snapshot *s)
{
	const uint64_t at = reader_position(r);
	struct paxosnl_sessions *t;
	uint64_t last = 0;
	bool passes;

	if (s->instance < r->st.group.trim || (r->missed > at && s->instance >= r->missed) ||
	    paxosnl_sessions_open(&t, 1))
		return false;
	passes = !snapshot_read_sessions(s, t);
	if (passes) {
		last = topics_last(sessions_topics(t), r->label.topic);
		r->missed = last > at && !pass_has_backlog(r, s, t) ? last : 0;
	}
	passes = passes && !r->missed && (at || pass_may_start_empty(r)) &&
		 (!reader_is_ahead(r) || sessions_registry(t)->retired <= at);
	if (passes && last > at && !pass_has_earlier(r, s))
		return !pass_begin_backlog(r, t);
	passes = passes && last <= at;
	paxosnl_sessions_close(passes ? r->sessions : t);
	if (!passes)
		return false;
	r->sessions = t;
	r->hash = be64toh(s->base->hash);
	return true;
}

/* Is the state in @s known to be one that the log has led to? */
static bool pass_is_own(struct reader *r, struct snapshot *s)
{
	struct label label;

	return reader_position(r) && snapshot_read_label(s, &label) > 0 &&
	       label_equal(&label, &r->label);
}

/*
 * Returns true if the reader has passed the trim point. A service that resumes cannot check the
 * running hash of a trimmed instance. Unless lineage_check() has vouched for its state, only its
 * own file "durable" does. Logs that have diverged have one lineage, so a state in the snapshot is
 * safer than one whose hash is unchecked.
 */
bool reader_pass(struct reader *r)
{
	const bool unchecked = reader_is_ahead(r) && !lineage_is_known(r);
	const uint64_t at = reader_position(r);
	bool found, own, state, trusts, passed;
	struct snapshot s;

	if (at >= r->st.group.trim || lineage_kept(&r->lineage.log, at) < at)
		return false;
	/* The state may be that of the other log. P21f */
	if (r->st.nl->diverged && reader_is_unchecked(r))
		return false;
	found = !store_find_newest(&r->st, &s);
	own = pass_is_own(r, &s);
	state = s.has_state;
	trusts = !state || (own && !reader_is_unchecked(r));
	passed = (unchecked ? s.durable && own : found && trusts) && pass_to(r, &s);
	if (passed && state)
		r->saved = s.instance;
	/* Durable positions leave the last snapshot behind. */
	if (s.instance < r->st.group.trim && ((own && trusts) || s.instance <= at))
		state = false;
	snapshot_close(&s);
	if (passed || state || unchecked)
		return passed;
	passed = !store_find_sessions(&r->st, &s) && pass_to(r, &s);
	snapshot_close(&s);
	return passed;
}

static int pass_refuse(struct reader *r, uint64_t gone)
{
	return nl_errorf(r->st.nl, -ERANGE, "values up to instance %" PRIu64
			 " are no longer on this node: to go on without them, set the application's \"from\" to %"
			 PRIu64 " or to PAXOSNL_FROM_OLDEST (\"start\" and paxos.OLDEST in Python)%s",
			 gone, gone + 1, r->backlog.is_covered ? "; " BACKLOG_IS_COVERED : "");
}

/* Like reader_pass(), for an application that loads no snapshots. Returns 0 or a negative errno. */
int reader_pass_stateless(struct reader *r)
{
	const struct paxosnl_group *g = &r->st.group;
	const bool misses = r->app.from && r->app.from <= g->trim;
	struct paxosnl_sessions *t;
	int rc;

	/* The position may be in the other log. P21f */
	if (misses && r->st.nl->diverged && reader_is_unchecked(r))
		return pass_refuse(r, g->trim);
	if (paxosnl_sessions_open(&t, 1))
		return nl_error(r->st.nl, -ENOMEM, NULL);
	sessions_reset(t, reader_instance(r), 0);
	rc = paxosnl_sessions_load(r->st.nl, r->st.name, t);
	if (!rc)
		return pass_begin_backlog(r, t);
	paxosnl_sessions_close(t);
	if (rc == -ENODATA && misses && g->trim_policy != PAXOS_TRIM_AUTO)
		return pass_refuse(r, g->trim);
	return rc;
}

/* Until the backlog ends, the application is like a service that resumes after this value. */
static int pass_value_cb(const struct paxosnl_entry *entry, void *data)
{
	struct reader *r = data;

	r->service.instance = entry->instance;
	r->service.hash = entry->hash;
	r->lineage.given = lineage_of(&r->backlog.all.log, entry->instance);
	r->app.from = entry->instance + 1;
	return reader_deliver(r, entry);
}

/* Like reader_step(), while the reader has a backlog. */
int reader_step_backlog(struct reader *r)
{
	const int rc = backlog_step(&r->backlog, pass_value_cb, r);

	if (rc == -EAGAIN || (rc == -ERANGE && reader_loads(r))) {
		r->missed = r->backlog.gone;
		backlog_close(&r->backlog);
		return 1;
	}
	if (rc == -ERANGE || rc == -ESTALE)
		r->broken = rc == -ERANGE ? pass_refuse(r, r->backlog.gone) : rc;
	if (rc)
		return r->broken ? : rc;
	paxosnl_sessions_close(r->sessions);
	r->sessions = backlog_finish(&r->backlog);
	r->hash = 0;
	r->app.from = r->app.from ? : reader_instance(r) + 1;
	/* A barrier from before the trim may be below the values of the backlog. */
	r->doubted &= reader_is_ahead(r);
	return 1;
}
