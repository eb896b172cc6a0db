// SPDX-License-Identifier: GPL-2.0
/* Answers that are made in one step, but for their gaps, and the header of all answers. */
#include <stdlib.h>

#include "server.h"
#include "store/outline.h"

/* The job that fills the gaps of an answer. */
struct filling {
	struct job job;
	struct outline *outline;
};

static struct answer answer;
static bool is_misread;	/* it has zeros in place of a damaged record */

void header_add(struct buffer *out, int64_t revision)
{
	const size_t opened = wire_open(out, F_HEADER);

	wire_uint(out, F_HEADER_CLUSTER, server.store->state.cluster);
	wire_uint(out, F_HEADER_MEMBER, server.info.node);
	wire_int(out, F_HEADER_REVISION, revision);
	wire_uint(out, F_HEADER_TERM, server.term);
	wire_close(out, opened);
}

struct answer *answer_begin(void)
{
	buffer_clear(&answer.bytes);
	if (answer.outline) {
		outline_free(answer.outline);
		answer.outline = NULL;
	}
	answer.visits = 0;
	answer.allows_gaps = true;
	is_misread = false;
	return &answer;
}

/* Only a job's step or the one answer reads records. A call that has ended sends nothing. */
void answer_note_misread(void)
{
	is_misread = true;
	job_fail_running(ERR_DAMAGED);
}

static bool filling_step(struct job *job, struct answer *part, size_t room)
{
	struct outline *o = container_of(job, struct filling, job)->outline;
	const bool has_begun = o->measured;
	const enum error error = outline_step(o, server.store, part, STEP_VISITS, room);

	if (error) {
		call_fail(job->call, error);
		return false;
	}
	call_keep(job->call, o->selection.keys.room);
	job->call->needs_memory = outline_needs_memory(o);
	if (o->measured && !has_begun) {
		job_expect(job, o->length);
		call_send_begin(job->call, o->length);
	}
	call_send_part(job->call, buffer_bytes(&part->bytes));
	return !o->written;
}

static void filling_free(struct job *job)
{
	struct filling *f = container_of(job, struct filling, job);

	outline_free(f->outline);
	call_keep(job->call, 0);
	call_release(job->call);
	free(f);
}

/* The outline has copies of the request's ranges, so the call keeps its place in its lane. */
static void filling_begin(struct call *call)
{
	struct filling *f = allocate(sizeof(*f));

	f->job = (struct job){ .call = call, .step = filling_step, .free = filling_free };
	f->outline = outline_take(&answer, call->gives);
	call->job = &f->job;
	call->needs_memory = outline_needs_memory(f->outline);
	call_hold(call);
	job_wake(&f->job);
}

void answer_send(struct call *call, enum error error)
{
	reads_charge(&answer);
	/* One stream renews all leases of a client, so one that is refused only gets no TTL. */
	if (error == ERR_DENIED && call->lane == LANE_RENEWAL && call->is_grpc) {
		refusal_note(REFUSED_RIGHT, call->conn, NULL);
		error = ERR_NONE;
	}
	if (is_misread)
		error = ERR_DAMAGED;
	if (error || answer_is_full(&answer)) {
		call_fail(call, error ? : ERR_LONG_ANSWER);
	} else {
		header_add(&answer.bytes, server.store->state.revision);
		if (answer.outline && !call->ended)
			filling_begin(call);
		else
			call_send(call, buffer_bytes(&answer.bytes));
	}
	answer_begin();
}

void page_text(struct call *call, unsigned int status, const char *text)
{
	call_page(call, status, PLAIN_TEXT, text_bytes(text));
}

void page_refuse(struct call *call, enum error error)
{
	struct buffer text = { NULL };

	call_note_refusal(call, error);
	buffer_print(&text, "%s\n", error_text(error));
	call_page(call, error == ERR_TIMEOUT ? 503 : error == ERR_GUARDED ? 403 : 401, PLAIN_TEXT,
		  buffer_bytes(&text));
	buffer_free(&text);
}

void page_timed_out(struct call *call, const void *request)
{
	(void)request;
	page_refuse(call, ERR_TIMEOUT);
}
