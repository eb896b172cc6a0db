// SPDX-License-Identifier: GPL-2.0
/*
 * Leader and Observe. An observer goes from one change of the candidates to the next, so it gets
 * each leader and each value in order, as long as the store keeps its revision.
 */
#include <stdlib.h>

#include "waits.h"

struct observer {
	struct job job;
	struct search search;
	struct wait wait;
	struct place sent;	/* of the last record */
	bool is_idle;		/* it holds no revision, and @wait ends that */
};

static void send_leader(struct observer *o, struct answer *part)
{
	const int64_t revision = o->search.scan.revision;
	const struct key *k = key_find(server.store, buffer_bytes(&o->search.found));
	const struct version *v = key_at(k, revision);

	if (!place_compare(o->sent, version_place(v)))
		return;
	o->sent = version_place(v);
	part->visits += READ_VISITS + version_visits(v);
	header_add(&part->bytes, revision);
	wire_bytes(&part->bytes, F_LEADER_KV, version_read(server.store, v));
	call_send(o->job.call, buffer_bytes(&part->bytes));
}

/* The search finds the changes after @revision that the store has, and the wait any later one. */
static void look_at(struct observer *o, int64_t revision)
{
	search_begin(&o->search, MIN(revision, server.store->state.revision));
	wait_begin(&o->wait, &o->job, search_span(&o->search).key);
	o->is_idle = false;
}

/* Returns false if nothing is left to do. */
static bool go_on(struct observer *o)
{
	const int64_t next = MIN(o->search.next_change ? : INT64_MAX,
				 o->wait.job ? INT64_MAX : o->wait.quiet_until + 1);

	o->is_idle = next == INT64_MAX;
	if (o->is_idle)
		hold_drop(&o->search.scan.hold);
	else
		look_at(o, next);
	return !o->is_idle;
}

/* E8: a client of JSON may not read the error. */
static void observer_fail(struct call *call, enum error error)
{
	call->closes = call->is_stream;
	candidate_fail(call, error);
}

static bool observer_step(struct job *job, struct answer *part, size_t room)
{
	struct observer *o = container_of(job, struct observer, job);
	struct search *s = &o->search;
	enum error error;

	(void)room;
	if (o->is_idle && o->wait.job)
		return false;
	error = search_step(s, part);
	if (error == ERR_COMPACTED) {
		look_at(o, o->is_idle ? o->wait.quiet_until + 1 : INT64_MAX);
		return true;
	}
	if (!error && !s->scan.done)
		return true;
	if (!error && !s->found.length && !job->call->is_stream)
		error = ERR_NO_CANDIDATE;
	if (error) {
		observer_fail(job->call, error);
		return false;
	}
	if (s->found.length)
		send_leader(o, part);
	return !job->call->ended && go_on(o);
}

/* U5 */
static void observer_recheck(struct job *job)
{
	const struct observer *o = container_of(job, struct observer, job);
	const enum error error = call_may(job->call, search_span(&o->search), RIGHT_READ);

	if (error)
		observer_fail(job->call, error);
}

static void observer_free(struct job *job)
{
	struct observer *o = container_of(job, struct observer, job);

	wait_end(&o->wait);
	search_free(&o->search);
	free(o);
}

void leader_serve(struct call *call, const void *request)
{
	struct observer *o = allocate(sizeof(*o));

	o->job = (struct job){
		.call = call, .step = observer_step, .free = observer_free,
		.recheck = observer_recheck,
	};
	call->job = &o->job;
	if (!search_init(&o->search, bytes_of(((const Kv__Leader *)request)->name)))
		return candidate_fail(call, ERR_BUSY);
	look_at(o, INT64_MAX);
	job_wake(&o->job);
	/* The connection must end now if its client has closed it while the request waited. */
	conn_touch(call->conn);
}
