// SPDX-License-Identifier: LGPL-2.1-or-later
/* The handle for applications: its errors, and how it is opened and closed. */
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "barrier.h"
#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

#define LOG_TIMEOUT	10000	/* ms */

void failure_set(struct failure *f, enum paxosnl_status status, int error, const char *format, ...)
{
	va_list args;

	f->status = status;
	f->error = error;
	va_start(args, format);
	vsnprintf(f->why, sizeof(f->why), format, args);
	va_end(args);
}

/* Fill @f with the error of the last call on @nl. */
struct failure *failure_of(struct failure *f, const struct paxosnl *nl, int error)
{
	failure_set(f, paxosnl_refused(nl) ? PAXOSNL_REFUSED : PAXOSNL_FAILED, -error, "%s",
		    paxosnl_error(nl));
	return f;
}

/* End a public function with this result. */
enum paxosnl_status log_return(struct paxosnl_log *log, const struct failure *f)
{
	if (!f->status)
		return PAXOSNL_OK;
	if (f != &log->last)
		log->last = *f;
	errno = f->error;
	return f->status;
}

/* End a public function with an error that arose in this process. @why may be NULL. */
enum paxosnl_status log_fail(struct paxosnl_log *log, int error, const char *why)
{
	failure_set(&log->last, PAXOSNL_FAILED, error, "%s", why ? : strerror(error));
	return log_return(log, &log->last);
}

static enum paxosnl_status log_request_failed(struct paxosnl_log *log, int error)
{
	return log_return(log, failure_of(&log->last, log->nl, error));
}

enum paxosnl_status log_need_callback(struct paxosnl_log *log, paxosnl_done_cb done)
{
	return done ? PAXOSNL_OK : log_fail(log, EINVAL, "the callback must not be NULL");
}

enum paxosnl_status log_may_use(struct paxosnl_log *log)
{
	return owner_take(&log->owner) ? PAXOSNL_OK : log_fail(log, EBADFD, OWNER_LOST);
}

enum paxosnl_status log_may_wait(struct paxosnl_log *log)
{
	return log->busy ? log_fail(log, EDEADLK, "a callback must not call this function") :
			   log_may_use(log);
}

enum paxosnl_status log_may_submit(struct paxosnl_log *log)
{
	if (access_need_write(log->nl))
		return log_request_failed(log, -EPERM);
	if (!log->reads_only)
		return log_may_use(log);
	failure_set(&log->last, PAXOSNL_REFUSED, EPERM,
		    "the channel was opened for reading only: get one with the right to submit");
	return log_return(log, &log->last);
}

uint64_t log_deadline(const struct paxosnl_log *log)
{
	return nl_now() + (uint64_t)log->values.timeout * 1000;
}

static struct paxosnl_log *log_alloc(size_t name_size)
{
	struct paxosnl_log *log = calloc(1, sizeof(*log) + name_size);

	if (!log || owner_open(&log->owner)) {
		free(log);
		return NULL;
	}
	STAILQ_INIT(&log->commands);
	log->epoll = -1;
	log->timer = -1;
	log->look_at = UINT64_MAX;
	TAILQ_INIT(&log->locks);
	TAILQ_INIT(&log->resting);
	TAILQ_INIT(&log->unreleased);
	return log;
}

/* @opened is the result of the call that has opened @log->nl. */
static enum paxosnl_status log_init(struct paxosnl_log *log, int opened)
{
	writer_init(&log->values, log->nl, log->group, LOG_TIMEOUT);
	writer_init(&log->requests, log->nl, log->group, LOG_TIMEOUT);
	if (!opened)
		return PAXOSNL_OK;
	return log_fail(log, -opened, nl_why_not_open(opened));
}

static enum paxosnl_status log_find_node(struct paxosnl_log *log)
{
	struct paxosnl_group g;
	const int rc = watch_group(log->nl, log->group, &g);

	if (rc)
		return log_request_failed(log, rc);
	log->group_id = g.id;
	log->node = g.node;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_open(struct paxosnl_log **logp, const char *group)
{
	struct paxosnl_log *log = log_alloc(strlen(group) + 1);

	*logp = log;
	if (!log)
		return PAXOSNL_FAILED;
	memcpy(log->group, group, strlen(group));
	return log_init(log, paxosnl_open_group(&log->nl, group)) ? : log_find_node(log);
}

enum paxosnl_status paxosnl_log_open_channel(struct paxosnl_log **logp, int fd)
{
	struct paxosnl_log *log = log_alloc(PAXOS_NAME_MAX + 1);
	struct paxos_channel_info info;
	int rc;

	*logp = log;
	if (!log || log_init(log, nl_open_as(&log->nl, MODE_PASSED)))
		return PAXOSNL_FAILED;
	rc = channel_adopt(log->nl, fd, &info);
	if (!rc) {
		memcpy(log->group, info.group_name, PAXOS_NAME_MAX);
		log->reads_only = !(info.rights & PAXOS_CHANNEL_MAY_SUBMIT);
		rc = watch_open(log->nl, log->group, info.group_id);
	}
	return rc ? log_request_failed(log, rc) : log_find_node(log);
}

/* Flush the values, and release the locks. */
static void log_settle(struct paxosnl_log *log)
{
	log_detach_values(log);
	if (log->values.count || !TAILQ_EMPTY(&log->locks) || !TAILQ_EMPTY(&log->resting)) {
		locks_close(log);
		paxosnl_log_flush(log);
	}
}

void paxosnl_log_close(struct paxosnl_log *log)
{
	struct log_barrier *b;

	if (!log)
		return;
	/*
	 * Drop all callbacks before paxosnl_log_flush() runs, because the program may have freed
	 * their data.
	 */
	admit_free(log);
	reader_close(log->reader);
	log->reader = NULL;
	log->values.gate.own = NULL;
	while ((b = log->barriers)) {
		log->barriers = b->next;
		free(b);
	}
	errands_free(log);
	report_free(log);
	commands_free(log);
	/* After fork(), the other process may still use the epoll set, so leave it as it is. */
	log_close_fd(log);
	/* A child that has only inherited the values and the locks leaves them to its parent. */
	if (log->submitter == getpid())
		log_settle(log);
	writer_clear(&log->values);
	writer_clear(&log->requests);
	locks_free(log);
	owner_close(&log->owner);
	paxosnl_sessions_close(log->view.sessions);
	if (log->nl)
		watch_close(log->nl);
	paxosnl_close(log->nl);
	free(log);
}

const char *paxosnl_log_error(const struct paxosnl_log *log)
{
	return log ? log->last.why : strerror(ENOMEM);
}

void paxosnl_log_set_timeout(struct paxosnl_log *log, unsigned int timeout)
{
	log->values.timeout = timeout;
	log->requests.timeout = timeout;
}
