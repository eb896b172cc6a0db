// SPDX-License-Identifier: GPL-2.0
/*
 * Reads whose answers may be long. Each is tried at once, and becomes a job if its answer is not
 * short. A Range in the order of the keys then has a cursor, and a sorted one an outline.
 * Leases and accounts have no history, so their lists are made in one step, and sent in parts.
 */
#include <stdlib.h>

#include "server.h"
#include "store/cursor.h"
#include "store/outline.h"

struct list {
	struct job job;
	struct arena arena;
	const void *request;
	query_cb query;
	right_cb right;
	struct cursor cursor;
	struct buffer header;	/* until it is sent */
	struct buffer rest;	/* of an answer that was made in one step */
};

/* Returns false, and sends nothing, if the answer is not short. */
static bool answer_short(struct call *call, const void *request, query_cb query)
{
	struct answer *a = answer_begin();
	enum error error;
	bool is_short;

	a->is_trial = true;
	a->allows_gaps = false;
	error = query(request, a);
	is_short = error || !answer_is_full(a);
	a->is_trial = false;
	if (is_short)
		answer_send(call, error);
	else
		reads_charge(a);
	return is_short;
}

static void list_free(struct job *job)
{
	struct list *l = container_of(job, struct list, job);

	cursor_close(&l->cursor);
	buffer_free(&l->header);
	buffer_free(&l->rest);
	arena_free(&l->arena);
	call_keep(job->call, 0);
	call_release(job->call);
	free(l);
}

static struct list *list_new(struct call *call, const void *request, step_cb step)
{
	struct list *l = allocate(sizeof(*l));

	l->request = wire_copy(&l->arena, request);
	l->job = (struct job){ .call = call, .step = step, .free = list_free };
	call->job = &l->job;
	call_hold(call);
	return l;
}

static bool rest_step(struct job *job, struct answer *part, size_t room)
{
	struct list *l = container_of(job, struct list, job);
	struct bytes later = buffer_bytes(&l->rest), now = { later.data };
	struct field f;

	while (now.length < room && wire_next(&later, &f))
		now.length = l->rest.length - later.length;
	part->visits += now.length / 128;
	call_send_part(job->call, now);
	buffer_consume(&l->rest, now.length);
	return l->rest.length;
}

static bool whole_step(struct job *job, struct answer *part, size_t room)
{
	struct list *l = container_of(job, struct list, job);
	struct answer a = { .visits = 0 };
	/* U4: the answer is of this moment, and so must the rights be. */
	enum error error = server.serving ? call_check(job->call, l->right, l->request) :
					    ERR_REPLACED;

	header_add(&a.bytes, server.store->state.revision);
	error = error ? : l->query(l->request, &a);
	l->rest = a.bytes;
	part->visits += a.visits + a.bytes.length / 128;
	if (error || answer_is_full(&a)) {
		call_fail(job->call, error ? : ERR_LONG_ANSWER);
		return false;
	}
	job->call->needs_memory = false;
	call_keep(job->call, l->rest.room);
	call_send_begin(job->call, l->rest.length);
	job->step = rest_step;
	return rest_step(job, part, room);
}

void query_serve(struct call *call, const void *request, query_cb query, right_cb right)
{
	struct list *l;

	if (answer_short(call, request, query))
		return;
	l = list_new(call, request, whole_step);
	l->query = query;
	l->right = right;
	call->needs_memory = true;
	job_resume(call);
}

static bool cursor_step(struct job *job, struct answer *part, size_t room)
{
	struct list *l = container_of(job, struct list, job);
	struct cursor *c = &l->cursor;
	const enum error error = cursor_check(c, server.store);

	if (error == ERR_COMPACTED)
		refusal_note(REFUSED_OVERTAKEN, job->call->conn, NULL);
	if (error) {
		call_fail(job->call, error);
		return false;
	}
	if (!c->measured) {
		cursor_measure(c, part, STEP_VISITS);
		if (!c->measured)
			return true;
		job->is_bulk = c->is_bulk;
	}
	if (l->header.length) {
		call_send_begin(job->call, l->header.length + c->length);
		buffer_add(&part->bytes, l->header.data, l->header.length);
		buffer_free(&l->header);
	}
	cursor_write(c, part, part->visits + STEP_VISITS, room);
	call_send_part(job->call, buffer_bytes(&part->bytes));
	return !c->written;
}

static enum error range_query(const void *request, struct answer *a)
{
	return server.store->state.importing ? ERR_IMPORTING : range_read(server.store, request, a);
}

void range_serve(struct call *call, const void *request)
{
	struct list *l;

	if (range_needs_sort(request))
		return answer_send(call, range_query(request, answer_begin()));
	if (answer_short(call, request, range_query))
		return;
	l = list_new(call, request, cursor_step);
	/* E4: the header is of the same moment as the keys. */
	header_add(&l->header, server.store->state.revision);
	cursor_open(&l->cursor, server.store, l->request);
	job_wake(&l->job);
}
