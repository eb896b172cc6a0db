// SPDX-License-Identifier: LGPL-2.1-or-later
/* Submitting values through a handle, and waiting for their results. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "handle.h"
#include "netlink/nl.h"

/*
 * This callback gets the result of each release of a lock. It also gets the result of each value
 * for which the program gave no callback. It keeps the first failure, so that paxosnl_log_flush()
 * can return that failure.
 */
void log_keep_failure(const struct paxosnl_receipt *receipt, void *data)
{
	struct paxosnl_log *log = data;

	if (receipt->status && !log->unflushed.status)
		failure_set(&log->unflushed, receipt->status, receipt->error, "%s", receipt->why);
}

static __attribute__((noinline))
enum paxosnl_status log_not_added(struct paxosnl_log *log, int error)
{
	char why[2 * SUMMARY_TEXT];

	if (error == -EMSGSIZE)
		return log_fail(log, EMSGSIZE, "the value and its topic exceed 32768 bytes");
	if (error != -EAGAIN && error != -EDQUOT)
		return log_fail(log, -error, NULL);
	failure_set(&log->last, PAXOSNL_REFUSED, -error, "%s",
		    error == -EAGAIN ? "too many values are in flight" :
				       gate_explain(&log->values.gate, log->group, why));
	return log_return(log, &log->last);
}

enum paxosnl_status paxosnl_log_submit(struct paxosnl_log *log, const char *topic,
				       const void *value, size_t length, paxosnl_done_cb done,
				       void *data)
{
	const enum paxosnl_status status = log_may_submit(log) ? : log_check_topic(log, topic);
	int rc;

	if (status)
		return status;
	if (topic && !strcmp(topic, PAXOSNL_ALL_TOPICS))
		return log_fail(log, EINVAL, "invalid topic: \"*\" stands for all topics");
	rc = writer_add(&log->values, topic ? PAXOS_KIND_TOPIC : PAXOS_KIND_VALUE, topic, value,
			length, done ? : log_keep_failure, done ? data : log);
	if (!rc && !done) {
		log->unwatched = log->values.added;
		log->submitter = getpid();
	}
	if (log->values.held)
		log->look_at = 0;
	log_arm(log);
	return rc ? log_not_added(log, rc) : PAXOSNL_OK;
}

/*
 * Prepare the values for the close of the handle. A program sees that a callback is still due, but
 * it would not notice the loss of a value without one. So such values stay for a last flush, unless
 * they wait for the closed application to register.
 */
void log_detach_values(struct paxosnl_log *log)
{
	struct writer *w = &log->values;
	const bool has_unwatched = w->added - w->count < log->unwatched;

	if (!has_unwatched || w->held || !owner_take(&log->owner)) {
		writer_clear(w);
		return;
	}
	for (size_t i = 0; i < PAXOSNL_IN_FLIGHT; i++)
		w->values[i].done = NULL;
	/* The release of a lock waits only for values that have been sent. */
	writer_step(w);
}

static bool log_has_values(const struct paxosnl_log *log)
{
	return log->values.count || !STAILQ_EMPTY(&log->commands);
}

enum paxosnl_status paxosnl_log_flush(struct paxosnl_log *log)
{
	enum paxosnl_status status = log_may_wait(log);
	const uint64_t end = log_deadline(log);

	if (status)
		return status;
	/*
	 * Wait for the releases of locks, but do not wait for renewals. Open locks keep submitting
	 * renewals, so a wait for renewals might never end.
	 */
	while (log_has_values(log) || (log->releases && nl_now() < end))
		log_turn(log, log_has_values(log) ? UINT64_MAX : end);
	if (log->releases && !log->unflushed.status)
		failure_set(&log->unflushed, PAXOSNL_NOT_KNOWN, ETIMEDOUT, WHY_UNRELEASED);
	status = log_return(log, &log->unflushed);
	log->unflushed.status = PAXOSNL_OK;
	return status;
}

void log_wait_cb(const struct paxosnl_receipt *receipt, void *data)
{
	struct log_wait *wait = data;

	wait->receipt = *receipt;
	wait->done = true;
	if (receipt->status)
		failure_set(&wait->failure, receipt->status, receipt->error, "%s", receipt->why);
}

/* An initializer would also clear the long text, which only a failure needs. */
void log_wait_init(struct log_wait *wait)
{
	wait->receipt = (struct paxosnl_receipt){ .status = PAXOSNL_OK };
	wait->failure.status = PAXOSNL_OK;
	wait->done = false;
}

/*
 * Wait for the result of a value or a barrier. @status is the result of the call that submitted the
 * value or began the barrier. If that call has failed, do not wait.
 */
enum paxosnl_status log_finish(struct paxosnl_log *log, enum paxosnl_status status,
			       struct log_wait *wait, struct paxosnl_receipt *receipt)
{
	while (!status && !wait->done)
		log_choose_turn(log, UINT64_MAX, true);
	status = status ? : log_return(log, &wait->failure);
	if (receipt) {
		*receipt = wait->receipt;
		receipt->status = status;
		receipt->error = status ? log->last.error : 0;
		receipt->why = status ? log->last.why : "";
	}
	return status;
}

/* Wait until the handle can take another value. */
enum paxosnl_status log_make_room(struct paxosnl_log *log)
{
	const enum paxosnl_status status = log_may_wait(log);

	while (!status && log->values.count == PAXOSNL_IN_FLIGHT)
		log_turn(log, UINT64_MAX);
	return status;
}

enum paxosnl_status paxosnl_log_append(struct paxosnl_log *log, const char *topic,
				       const void *value, size_t length,
				       struct paxosnl_receipt *receipt)
{
	const enum paxosnl_status status = log_make_room(log);
	struct log_wait wait UNINITIALIZED;

	log_wait_init(&wait);
	return log_finish(log, status ? : paxosnl_log_submit(log, topic, value, length, log_wait_cb,
							     &wait), &wait, receipt);
}
