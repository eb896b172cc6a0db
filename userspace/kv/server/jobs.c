// SPDX-License-Identifier: GPL-2.0
/* Long answers go in steps, while their clients have room. Each job is a task of its connection. */
#include <sys/resource.h>

#include "server.h"

#define STEP_BYTES	(16 * KIB)
#define TLS_STEP_BYTES	(8 * KIB)	/* their encryption does not look at the clock */
#define STEP_COST	16		/* visits for a step as such */
#define NEW_VISITS	768		/* suffice for an answer of 64 KiB */
#define OWED_MAX	16384

static const struct task_clocks clocks = { clock_now, clock_cpu };
static struct answer part = { .is_late = turn_is_over };
static struct job *running;
static size_t owed;	/* visits that this turn must spend on events */

static void run_step(struct task *task);

static void enqueue(struct job *job)
{
	const enum task_class first = job->sends_events ? CLASS_NEW_EVENTS : CLASS_NEW;
	const enum task_class later = job->sends_events ? CLASS_EVENTS : CLASS_ANSWERS;

	job->task.step = run_step;
	task_add(&job->task, &job->call->conn->tasks, job->new_visits ? first : later);
}

void job_wake(struct job *job)
{
	if (!task_is_queued(&job->task))
		job->new_visits = NEW_VISITS;
	enqueue(job);
}

void job_resume(struct call *call)
{
	if (call->job)
		enqueue(call->job);
}

void job_end(struct call *call)
{
	struct job *job = call->job;

	if (!job)
		return;
	task_cancel(&job->task);
	call->job = NULL;
	job->free(job);
}

void job_fail_running(enum error error)
{
	if (!running)
		return;
	/* E8: a client of JSON may not read the error of a stream. */
	running->call->closes |= running->call->is_stream && running->call->encoding == AS_JSON;
	call_fail(running->call, error);
}

void job_expect(struct job *job, uint64_t bytes)
{
	job->is_bulk = bytes && disk_is_bulk(server.store->disk, bytes);
	job->reads_ahead &= job->is_bulk;
	if (job->is_bulk)
		disk_begin_bulk(server.store->disk);
}

void jobs_allow(uint64_t visits)
{
	owed = (size_t)MIN(owed + visits, OWED_MAX);
}

static void read_ahead(bool on)
{
	if (server.store)
		disk_read_ahead(server.store->disk, on);
}

static long page_faults(void)
{
	struct rusage usage;

	getrusage(RUSAGE_THREAD, &usage);
	return usage.ru_majflt;
}

/* Requests for cached pages would slow a list down, so they begin after the first fault. */
static bool call_step(struct job *job, size_t room)
{
	const bool watches_faults = job->is_bulk && !job->reads_ahead;
	const long faults = watches_faults ? page_faults() : 0;
	bool goes_on;

	read_ahead(job->reads_ahead);
	running = job;
	goes_on = job->step(job, &part, room);
	running = NULL;
	read_ahead(false);
	if (watches_faults && job->is_bulk)
		job->reads_ahead = page_faults() > faults;
	return goes_on;
}

static void run_step(struct task *task)
{
	struct job *job = container_of(task, struct job, task);
	struct call *call = job->call;
	struct conn *conn = call->conn;
	const size_t most = conn->tls ? TLS_STEP_BYTES : STEP_BYTES, room = call_room(call);
	bool goes_on;

	part.bytes.length = 0;
	part.visits = STEP_COST;
	part.next_look = STEP_COST + LOOK_VISITS;
	/* The step may wake its own job, which must not count as new work. */
	enqueue(job);
	goes_on = room && call_step(job, MIN(room, most));
	task_cancel(task);
	if (job->sends_events)
		owed -= MIN(owed, part.visits);
	job->new_visits -= MIN(job->new_visits, part.visits);
	if (goes_on && !call->ended)
		enqueue(job);
	/* Encryption may cost more than the step, so it counts against the same time slice. */
	if (call->ended)
		job_end(call);
	else if (conn->tls && call->out.length >= most)
		conn_prepare(conn);
}

/*
 * With @may_yield, an overrun is repaid. Otherwise a read would wait for one long step before its
 * barrier, and for another after it. The loop polls meanwhile, because it cannot sleep so briefly.
 */
void jobs_run(bool may_yield)
{
	read_ahead(false);
	if (tasks_are_due(ALL_CLASSES) && !(may_yield && tasks_owe_time(&clocks))) {
		/* The short answers of this turn do not wait for the background work. */
		conns_flush();
		tasks_run(ALL_CLASSES, &clocks);
	}
	while (owed) {
		/* One turn may have made more events than a stream has room for. */
		conns_flush();
		if (tasks_are_due(BIT(CLASS_NEW_EVENTS)))
			tasks_run(BIT(CLASS_NEW_EVENTS), &clocks);
		else if (tasks_are_due(BIT(CLASS_EVENTS)))
			tasks_run(BIT(CLASS_EVENTS), &clocks);
		else
			owed = 0;
	}
	if (part.bytes.room && (!tasks_are_due(ALL_CLASSES) || part.bytes.room > 2 * MESSAGE_MAX))
		buffer_clear(&part.bytes);
}
