// SPDX-License-Identifier: GPL-2.0
/*
 * Long answers go in steps, while their clients have room. The jobs take turns, and each turn of
 * the loop does a bounded amount of their work (E16). The first step of a job has a queue of its
 * own, so that a single event or a short page does not wait for a step of each long list.
 */
#include "server.h"

#define TURN_VISITS	4096	/* for each queue */
#define EXTRA_MAX	16384
#define STEP_COST	16	/* visits for a step as such */

TAILQ_HEAD(job_queue, job);

static struct job_queue fresh = TAILQ_HEAD_INITIALIZER(fresh);
static struct job_queue lasting = TAILQ_HEAD_INITIALIZER(lasting);
static struct answer part;
static size_t extra;

static void enqueue(struct job *job, struct job_queue *queue)
{
	if (job->queue)
		return;
	job->queue = queue;
	TAILQ_INSERT_TAIL(queue, job, link);
}

static void dequeue(struct job *job)
{
	if (job->queue)
		TAILQ_REMOVE(job->queue, job, link);
	job->queue = NULL;
}

void job_wake(struct job *job)
{
	enqueue(job, &fresh);
}

void job_resume(struct call *call)
{
	if (call->job)
		enqueue(call->job, &lasting);
}

void job_end(struct call *call)
{
	struct job *job = call->job;

	if (!job)
		return;
	dequeue(job);
	call->job = NULL;
	job->free(job);
}

void jobs_allow(uint64_t visits)
{
	extra = (size_t)MIN(extra + visits, EXTRA_MAX);
}

/* Returns the visits that it has made. */
static size_t step(struct job *job)
{
	struct call *call = job->call;
	const size_t room = call_room(call);
	bool goes_on;

	part.bytes.length = 0;
	part.visits = STEP_COST;
	goes_on = room && job->step(job, &part, room);
	dequeue(job);
	if (call->ended)
		job_end(call);
	else if (goes_on)
		enqueue(job, &lasting);
	return part.visits;
}

static size_t run(struct job_queue *queue, size_t visits)
{
	size_t spent = 0;

	while (spent < visits && !TAILQ_EMPTY(queue))
		spent += step(TAILQ_FIRST(queue));
	return spent;
}

bool jobs_are_due(void)
{
	return !TAILQ_EMPTY(&fresh) || !TAILQ_EMPTY(&lasting);
}

void jobs_run(void)
{
	const size_t visits = TURN_VISITS + extra;
	size_t spent = 0;

	extra = 0;
	if (!jobs_are_due())
		return;
	run(&fresh, TURN_VISITS);
	/* One turn may have made more events than a stream has room for. */
	while (spent < visits && !TAILQ_EMPTY(&lasting)) {
		spent += run(&lasting, visits - spent);
		conns_flush();
	}
	if (!jobs_are_due() || part.bytes.room > 2 * MESSAGE_MAX)
		buffer_clear(&part.bytes);
}
