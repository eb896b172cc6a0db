// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A reader passes trimmed entries if a snapshot proves that none of them is a value for its
 * application. It takes only the sessions, and the application keeps its state, even an empty one.
 */
#include <endian.h>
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

static bool pass_to(struct reader *r, struct snapshot *s)
{
	const uint64_t at = reader_position(r);
	struct paxosnl_sessions *t;
	bool passes;

	if (s->instance < r->st.group.trim || (r->missed > at && s->instance >= r->missed) ||
	    paxosnl_sessions_open(&t, 1))
		return false;
	passes = !snapshot_read_sessions(s, t);
	if (passes)
		r->missed = topics_last(sessions_topics(t), r->label.topic);
	passes = passes && r->missed <= at && (at || pass_may_start_empty(r)) &&
		 (!reader_is_ahead(r) || sessions_registry(t)->retired <= at);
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
