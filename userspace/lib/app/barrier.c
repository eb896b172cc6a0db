// SPDX-License-Identifier: LGPL-2.1-or-later
/* The barriers of a handle, which let a program read the latest state. */
#include <errno.h>
#include <stdlib.h>

#include "barrier.h"
#include "handle.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

#define BARRIER_PAUSE	2000	/* microseconds until the next attempt if the kernel has no room */

static int log_begin_barrier(struct paxosnl_log *log, struct log_barrier *b)
{
	int rc;

	if (b->begun || nl_now() < b->begin_at)
		return 0;
	b->cookie = 0;
	/* The group may be back since the last attempt to open the watch. */
	rc = log->nl->watch ? 0 : log_open_watch(log);
	if (!rc)
		rc = watch_barrier(log->nl, &b->cookie);
	b->begun = !rc;
	log->deferred.status = PAXOSNL_OK;
	if (rc == -EAGAIN || rc == -EMFILE) {
		failure_of(&log->deferred, log->nl, rc);
		rc = -EAGAIN;
	}
	/* A barrier that has begun waits out a restart of its group. */
	if (b->dropped && (rc == -ENOENT || rc == -ENOMEDIUM))
		rc = -EAGAIN;
	if (rc == -EAGAIN)
		b->begin_at = nl_now() + BARRIER_PAUSE;
	return rc == -EAGAIN || watch_has_ended(log->nl) ? 0 : rc;
}

static void log_drop_barrier(struct paxosnl_log *log, struct log_barrier *b)
{
	const struct log_barrier *other;

	if (!b->begun || b->reached)
		return;
	b->begun = false;
	b->dropped = true;
	for (other = log->barriers; other; other = other->next)
		if (other->begun && other->cookie == b->cookie)
			return;
	watch_barrier(log->nl, &b->cookie);
}

/*
 * A state that is beyond a barrier is from another log, but only if the state is the older of the
 * two. A running application may have applied entries since the barrier began.
 */
static void log_doubt_state(struct paxosnl_log *log, struct log_barrier *b)
{
	struct reader *r = log->reader;

	if (b->repeated || reader_is_ahead(r)) {
		if (reader_doubt(r, b->instance))
			log->look_at = 0;
	} else if (b->instance < reader_position(r)) {
		b->repeated = true;
		b->begun = false;
		b->reached = false;
	}
}

/*
 * Returns true if the barrier has a result. The result is then in @receipt. If the kernel refuses
 * the barrier, the error text is stored in @refusal.
 */
static bool log_barrier_result(struct paxosnl_log *log, struct log_barrier *b,
			       struct paxosnl_receipt *receipt, struct failure *refusal)
{
	const int rc = log_begin_barrier(log, b);
	const struct failure *stuck = rc ? failure_of(refusal, log->nl, rc) : &log->stuck;

	*receipt = (struct paxosnl_receipt){ .instance = b->instance, .why = "" };
	if (b->reached && log->reader && reader_is_unchecked(log->reader)) {
		log_doubt_state(log, b);
	} else if (b->reached && !stuck->status && !log->values.held &&
		   (!log->reader || reader_instance(log->reader) >= b->instance)) {
		return true;
	}
	*receipt = (struct paxosnl_receipt){ stuck->status, stuck->error, .why = stuck->why };
	if (stuck->status && stuck->error != ENODATA)
		return true;
	if (nl_now() < b->deadline)
		return false;
	receipt->status = PAXOSNL_NOT_KNOWN;
	receipt->error = ETIMEDOUT;
	if (!stuck->status && !b->begun && log->deferred.status)
		receipt->why = log->deferred.why;
	else if (!stuck->status)
		receipt->why = b->reached ? "the application has not caught up in time" :
					    "no leader confirmed the barrier in time";
	return true;
}

void log_step_barriers(struct paxosnl_log *log)
{
	struct log_barrier **link = &log->barriers, *b;
	struct paxosnl_receipt receipt;
	struct failure refusal UNINITIALIZED;

	while ((b = *link)) {
		if (!log_barrier_result(log, b, &receipt, &refusal)) {
			link = &b->next;
			continue;
		}
		*link = b->next;
		log_drop_barrier(log, b);
		b->done(&receipt, b->data);
		free(b);
	}
}

/* Begin the waiting barriers again, because their watch has ended. */
void log_repeat_barriers(struct paxosnl_log *log)
{
	struct log_barrier *b;

	for (b = log->barriers; b; b = b->next)
		log_drop_barrier(log, b);
}

/* A channel has few barriers, so all that have not begun share one. */
void log_share_barrier(struct paxosnl_log *log)
{
	struct log_barrier *b, *first = NULL;

	for (b = log->barriers; b; b = b->next) {
		if (b->begun)
			continue;
		if (!first) {
			first = b;
			log_begin_barrier(log, b);
		}
		b->begun = first->begun;
		b->begin_at = first->begin_at;
		b->cookie = first->cookie;
	}
}

void log_number_barriers(struct paxosnl_log *log, uint64_t number)
{
	struct log_barrier *b;

	for (b = log->barriers; b; b = b->next) {
		if (!b->begun || b->cookie)
			continue;
		b->begun = number;
		b->cookie = number;
	}
}

enum paxosnl_status paxosnl_log_barrier(struct paxosnl_log *log, paxosnl_done_cb done, void *data)
{
	struct log_barrier *b;

	if (log_may_use(log))
		return PAXOSNL_FAILED;
	b = malloc(sizeof(*b));
	if (!b)
		return log_fail(log, ENOMEM, NULL);
	*b = (struct log_barrier){ .deadline = log_deadline(log), .done = done, .data = data };
	b->next = log->barriers;
	log->barriers = b;
	log_arm(log);
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_sync(struct paxosnl_log *log)
{
	struct log_wait wait UNINITIALIZED;

	log_wait_init(&wait);
	return log_finish(log, log_may_wait(log) ? : paxosnl_log_barrier(log, log_wait_cb, &wait),
			  &wait, NULL);
}
