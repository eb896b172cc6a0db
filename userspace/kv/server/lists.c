// SPDX-License-Identifier: GPL-2.0
/*
 * Reads whose answers may be long. Each is tried at once, and becomes a job if its answer is not
 * short. A Range in the order of the keys then has a cursor. Any other answer is made in one step.
 */
#include <stdlib.h>

#include "server.h"
#include "store/cursor.h"

#define PROMPT_BYTES	(64 * KIB)	/* a longer answer waits for a step of its own */

struct list {
	struct job job;
	struct arena arena;
	const void *request;
	query_cb query;
	right_cb right;
	struct cursor cursor;
	struct buffer header;	/* until it is sent */
};

static enum error ask(query_cb query, const void *request, struct answer *a)
{
	return server.store->state.importing ? ERR_IMPORTING : query(request, a);
}

/* Returns false, and sends nothing, if the answer is not short. */
static bool answer_short(struct call *call, const void *request, query_cb query)
{
	struct answer *a = answer_begin();
	enum error error;
	bool is_short;

	a->is_trial = true;
	error = ask(query, request, a);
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
	arena_free(&l->arena);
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

static bool whole_step(struct job *job, struct answer *part, size_t room)
{
	const struct list *l = container_of(job, struct list, job);
	struct answer *a = answer_begin();
	/* U4: the answer is of this moment, and so must the rights be. */
	const enum error error = !server.serving ? ERR_REPLACED :
				 call_check(job->call, l->right, l->request) ? :
				 ask(l->query, l->request, a);

	(void)room;
	part->visits += a->visits + a->bytes.length / 128;
	answer_send(job->call, error);
	return false;
}

void query_serve(struct call *call, const void *request, query_cb query, right_cb right)
{
	struct list *l;

	if (answer_short(call, request, query))
		return;
	l = list_new(call, request, whole_step);
	l->query = query;
	l->right = right;
	call->sends_whole = true;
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
		if (!c->measured || c->length > PROMPT_BYTES)
			return true;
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
	return range_read(server.store, request, a);
}

void range_serve(struct call *call, const void *request)
{
	struct list *l;

	if (range_needs_sort(request))
		return query_serve(call, request, range_query, right_range);
	if (answer_short(call, request, range_query))
		return;
	l = list_new(call, request, cursor_step);
	/* E4: the header is of the same moment as the keys. */
	header_add(&l->header, server.store->state.revision);
	cursor_open(&l->cursor, server.store, l->request);
	job_wake(&l->job);
}
