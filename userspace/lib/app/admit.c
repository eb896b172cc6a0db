// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A group has one application with a state. Until an application is admitted as that one, its
 * values, its barriers and its first snapshot wait. Under "trim auto" it registers in the log, so
 * each node that has one of its values also knows of it. P22a
 */
#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#include "handle.h"
#include "netlink/nl.h"

#define ADMIT_AGAIN	1000000	/* microseconds between two requests */

/**
 * struct admission - an application that the registry does not show at this node yet
 * @view: has the registry; the reader may be far behind, or wait for a state
 * @viewed: result of the last step of @view
 * @writer: submits the request
 * @submit_at: earliest time of the next request
 */
struct admission {
	struct view view;
	int viewed;
	struct writer writer;
	uint64_t submit_at;
};

static void admit_hold(struct paxosnl_log *log, bool holds)
{
	log->values.held = holds;
	log->values.due |= log->values.count;
	log->reader->unadmitted = holds;
}

int admit_begin(struct paxosnl_log *log)
{
	struct admission *a = log->admission ? : calloc(1, sizeof(*a));

	if (!a)
		return -ENOMEM;
	if (!log->admission)
		writer_init(&a->writer, log->nl, log->group, log->values.timeout);
	log->admission = a;
	log->values.gate.own = log->reader->label.topic;
	log->look_at = 0;
	admit_hold(log, true);
	return 0;
}

void admit_free(struct paxosnl_log *log)
{
	struct admission *a = log->admission;

	if (!a)
		return;
	writer_clear(&a->writer);
	paxosnl_sessions_close(a->view.sessions);
	free(a);
	log->admission = NULL;
}

/* Two applications of an earlier release may share a group. Each keeps the nodes that it has. */
static bool admit_has_snapshot(struct reader *r)
{
	struct label label;
	struct snapshot s;
	const bool own = !store_find_newest(&r->st, &s) && snapshot_read_label(&s, &label) > 0 &&
			 label_equal(&label, &r->label);

	snapshot_close(&s);
	return own;
}

/* Break the reader if another application has the group. Returns true if there is more to read. */
bool admit_check(struct paxosnl_log *log)
{
	struct admission *a = log->admission;
	struct reader *r = log->reader;
	const struct registry *registry;

	a->viewed = r->broken ? : store_update(&r->st);
	if (a->viewed || r->st.group.trim_policy != PAXOS_TRIM_AUTO)
		return false;
	a->viewed = view_step(&a->view, log->nl, log->group);
	if (a->viewed)
		return a->viewed > 0;
	registry = sessions_registry(a->view.sessions);
	if (!log->values.held || !registry->labelled || label_equal(&registry->label, &r->label) ||
	    admit_has_snapshot(r))
		return false;
	r->broken = label_refuse(log->nl, "the group", &registry->label, &r->label);
	log->stuck_until = 0;
	return false;
}

static void admit_register(struct paxosnl_log *log)
{
	struct admission *a = log->admission;
	uint8_t bytes[CLAIM_ENTRY_MAX];
	size_t length;

	if (a->writer.count || nl_now() < a->submit_at)
		return;
	a->submit_at = nl_now() + ADMIT_AGAIN;
	length = registry_encode(REGISTRY_ADD, log->node, &log->reader->label, bytes);
	writer_add(&a->writer, PAXOS_KIND_LOCK, NULL, bytes, length, NULL, NULL);
}

/* Returns true if nothing is left to do. */
static bool admit_ask(struct paxosnl_log *log)
{
	struct admission *a = log->admission;
	struct reader *r = log->reader;
	const struct paxosnl_group *g = &r->st.group;
	const struct registry *registry = a->viewed || !a->view.sessions ? NULL :
					  sessions_registry(a->view.sessions);

	if (g->trim_policy != PAXOS_TRIM_AUTO)
		return true;
	if (r->saved || (registry && registry->labelled))
		admit_hold(log, false);
	if (!registry)
		return false;
	if (registry->labelled &&
	    (registry->node == log->node || !label_equal(&registry->label, &r->label)))
		return true;
	/* An application that cannot get a state would only stop the trims. */
	if (log->stuck.status || g->needs_snapshot)
		return false;
	/* Only the end of a backlog shows that the segments lead to a state. */
	if (r->backlog.sessions || r->missed > reader_position(r))
		return false;
	/* In a full log, only a snapshot makes room for the request. */
	if (g->log_used > g->log_size / 4 * 3)
		r->unadmitted = false;
	admit_register(log);
	return false;
}

/* Call this after a step of the reader. Returns true if the application has just been admitted. */
bool admit_step(struct paxosnl_log *log)
{
	const struct failure *stuck = &log->stuck;
	struct admission *a = log->admission;
	const bool held = log->values.held;

	if (a->viewed > 0)
		return false;
	if (stuck->status && stuck->error != ENODATA &&
	    (!log->reader->broken || stuck->error == EMEDIUMTYPE)) {
		if (held && !log->values.numbered)
			writer_fail(&log->values, -stuck->error, stuck->status == PAXOSNL_REFUSED,
				    stuck->why);
		return false;
	}
	log->values.hint = stuck->status ? stuck->why : "the application has not registered yet";
	if (log->reader->broken || admit_ask(log)) {
		admit_hold(log, false);
		admit_free(log);
		return held;
	}
	writer_step(&a->writer);
	log->look_at = MIN(log->look_at, writer_wake(&a->writer));
	return held && !log->values.held;
}
