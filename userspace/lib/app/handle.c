// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The handle for applications. A turn waits for work, and then does all of it in one step. Each
 * blocking function makes turns in a loop. So the handle keeps renewing locks and applying values,
 * no matter what the program is waiting for.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/random.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "driver/saver.h"
#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

#define LOG_TIMEOUT	10000	/* ms */
#define BARRIER_PAUSE	2000	/* microseconds until the next attempt if the kernel has no room */
#define STUCK_PAUSE	100000	/* microseconds until a stuck reader asks the service again */
#define WAIT_MAX	1000000	/* microseconds that one turn waits */

/**
 * struct log_barrier - a call of paxosnl_log_barrier()
 * @next: the next barrier of the handle
 * @cookie: number that identifies the barrier in the kernel
 * @deadline: time to give up the barrier
 * @begun: the kernel has the barrier
 * @begin_at: time at which the handle next tries to give the barrier to the kernel
 * @dropped: the kernel has had the barrier before
 * @repeated: it has been begun again, because its instance was below the application's state
 * @reached: the kernel has reported @instance
 * @instance: the application must apply the log up to this instance
 * @done: gets the result
 * @data: passed to @done
 */
struct log_barrier {
	struct log_barrier *next;
	uint64_t cookie;
	uint64_t deadline;
	bool begun;
	uint64_t begin_at;
	bool dropped;
	bool repeated;
	bool reached;
	uint64_t instance;
	paxosnl_done_cb done;
	void *data;
};

struct log_show {
	paxosnl_claim_cb cb;
	void *data;
};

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

/* Get the time of the next step, UINT64_MAX = none. */
static uint64_t log_wake(const struct paxosnl_log *log)
{
	uint64_t wake = MIN(writer_wake(&log->values), writer_wake(&log->requests));
	const struct log_barrier *b;

	/*
	 * While the library waits for the reply to a request, it may read events from the socket
	 * and queue them in @log->nl. poll() does not report these events. So the next step is due
	 * at once if there are such events, or if events were lost.
	 */
	if (log->nl->events || log->nl->overrun || watch_has_ended(log->nl))
		return 0;
	for (b = log->barriers; b; b = b->next)
		wake = MIN(wake, b->begun ? b->deadline : b->begin_at);
	if (log->errands)
		wake = MIN(wake, log->errands_at);
	if (log->report)
		wake = MIN(wake, log->report_at);
	if (!STAILQ_EMPTY(&log->commands))
		wake = MIN(wake, commands_wake(log));
	return MIN(MIN(wake, log->look_at), locks_wake(log));
}

/* Make the program's descriptor readable at the time of the next step. */
void log_arm(struct paxosnl_log *log)
{
	struct itimerspec at = { .it_value = { 0, 0 } };
	uint64_t wake;

	if (log->epoll < 0 || log->busy)
		return;
	wake = log->unreported.status ? 0 : log_wake(log);
	/* One step too early costs less than setting the timer for each value. */
	if (wake == log->armed || (wake > log->armed && log->armed && log->armed > nl_now()))
		return;
	log->armed = wake;
	if (log->timer < 0)
		return;
	/* Add 1 ns, because a time of 0 would stop the timer. */
	if (wake != UINT64_MAX)
		at.it_value = (struct timespec){ (time_t)(wake / 1000000),
						 (long)(wake % 1000000) * 1000 + 1 };
	timerfd_settime(log->timer, TFD_TIMER_ABSTIME, &at, NULL);
}

static int log_event_cb(const struct paxosnl_event *event, void *data)
{
	struct paxosnl_log *log = data;
	const char *group = NULL;
	struct log_barrier *b;

	if (event->type == PAXOS_CMD_DECIDED_NTF)
		group = event->decided.group;
	if (event->type == PAXOS_CMD_GROUP_NTF || event->type == PAXOS_CMD_GROUP_DEL_NTF)
		group = event->group.name;
	if (group && !strcmp(group, log->group))
		log->look_at = 0;
	for (b = log->barriers; b && event->type == PAXOS_CMD_BARRIER_NTF; b = b->next) {
		if (b->cookie != event->barrier.cookie)
			continue;
		b->reached = true;
		b->instance = event->barrier.instance;
		log->look_at = 0;
	}
	return 0;
}

/* Tell "group health" that the application has failed, or has passed an earlier failure. */
static void log_report(struct paxosnl_log *log)
{
	struct reader *r = log->reader;
	const uint64_t instance = reader_instance(r);
	uint64_t ahead = 0;
	int rc = 0;

	if (!instance || nl_now() < log->reports_at)
		return;
	if (r->broken == -ECANCELED)
		rc = store_note_failed(&r->st, reader_saves(r), instance, &r->label);
	else if (!r->broken)
		rc = store_note_passed(&r->st, reader_saves(r), instance, &r->label, &ahead);
	/* A service that hangs must not block the program again and again. */
	if (remote_is_away(rc) && rc != -ETIMEDOUT)
		log->reports_at = nl_now() + 1000 * READER_LOOK;
	else
		log->reports_from = ahead ? : UINT64_MAX;
}

/* Returns true if the reader has more log entries to read. */
static bool log_step_reader(struct paxosnl_log *log)
{
	struct reader *r = log->reader;
	const uint64_t before = reader_instance(r);
	int rc;

	if (r->saver && saver_has_finished(r->saver, &r->st)) {
		rc = reader_end_save(r);
		log->unsaved.status = PAXOSNL_OK;
		if (rc)
			failure_of(&log->unsaved, log->nl, rc);
		if (r->unsaved)
			log->unreported = log->unsaved;
	}
	if (log->stuck.status && nl_now() < log->stuck_until) {
		log->look_at = log->stuck_until;
		return false;
	}
	rc = reader_step(r);
	/* The check of the durable position gets its own step, or it would delay a value. */
	if (r->flushed.running >= 0 && reader_instance(r) > before)
		log->look_at = MIN(log->look_at, r->flushed.running_at);
	if (rc == -ENODATA && nl_mode(log->nl)->served)
		log->stuck_until = nl_now() + STUCK_PAUSE;
	/*
	 * A broken reader returns the same error in every step, but it sets the error text only in
	 * the first of these steps. So do not overwrite that text.
	 */
	if (rc >= 0)
		log->stuck.status = PAXOSNL_OK;
	else if (rc != r->broken || log->stuck.error != -rc || !log->stuck.status)
		failure_of(&log->stuck, log->nl, rc);
	if (r->broken == -ESTALE)
		flushed_disown(r);
	if (rc < 0 && rc != -ENODATA)
		log->unreported = log->stuck;
	/* The node keeps a rejected snapshot until it hears of a later state. */
	if (r->rejects) {
		r->rejects = false;
		log->reports_from = reader_instance(r) + 1;
	}
	if (r->broken && !log->gave_up) {
		log->gave_up = true;
		locks_give_up(log);
		log->reports_from = 0;
		log->reports_at = 0;
	}
	if (log->reports_from != UINT64_MAX && reader_instance(r) >= log->reports_from)
		log_report(log);
	/* A failed save does not stall the reader, because the application's state is intact. */
	if (rc < 0 && rc == r->unsaved)
		log->stuck.status = PAXOSNL_OK;
	if (log->stuck.status)
		flushed_stall(r);
	return rc > 0;
}

/* Like log_step_reader(). An application that runs after its retirement registers again. */
static bool log_step_application(struct paxosnl_log *log)
{
	bool more = (log->admission && admit_check(log)) || log_step_reader(log);
	struct reader *r = log->reader;
	const uint64_t retired = sessions_registry(r->sessions)->retired;

	if (retired > log->retired && reader_saves(r) && !admit_begin(log)) {
		log->retired = retired;
		r->saved = r->saved > retired ? r->saved : 0;
		r->flushed.stored = 0;
		return true;
	}
	/* The first snapshot comes before the first result. */
	if (log->admission && admit_step(log))
		more = log_step_reader(log);
	return more;
}

static bool log_step_view(struct paxosnl_log *log)
{
	const int rc = view_step(&log->view, log->nl, log->group);

	log->blind.status = PAXOSNL_OK;
	if (rc < 0)
		failure_of(&log->blind, log->nl, rc);
	return rc > 0;
}

/* Each attempt needs a new cookie, because the event for an earlier attempt may still arrive. */
static int log_begin_barrier(struct paxosnl_log *log, struct log_barrier *b)
{
	struct paxosnl_group g;
	int rc;

	if (b->begun || nl_now() < b->begin_at)
		return 0;
	b->cookie = 0;
	if (log->nl->watch)
		rc = watch_barrier(log->nl, &b->cookie);
	else if (nl_mode(log->nl)->served)
		rc = paxosnl_group_get(log->nl, log->group, &g) ? : -EAGAIN;
	else if (getrandom(&b->cookie, sizeof(b->cookie), 0) < 0)
		rc = nl_error(log->nl, -errno, NULL);
	else
		rc = paxosnl_barrier_begin(log->nl, log->group, b->cookie);
	b->begun = !rc;
	log->deferred.status = PAXOSNL_OK;
	if (rc == -EAGAIN && (log->nl->watch || !nl_mode(log->nl)->served))
		failure_of(&log->deferred, log->nl, rc);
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
	if (log->nl->watch)
		watch_barrier(log->nl, &b->cookie);
	else
		paxosnl_barrier_del(log->nl, log->group, b->cookie);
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

static void log_step_barriers(struct paxosnl_log *log)
{
	struct log_barrier **link = &log->barriers, *b;
	struct paxosnl_receipt receipt;
	struct failure refusal;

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

/* Begin the waiting barriers again, because their results may not arrive. */
static void log_repeat_barriers(struct paxosnl_log *log)
{
	struct log_barrier *b;

	for (b = log->barriers; b; b = b->next)
		log_drop_barrier(log, b);
}

static int log_watch_fd(struct paxosnl_log *log, int fd)
{
	struct epoll_event event = { EPOLLIN, { log->epoll_data } };

	return log->epoll >= 0 && fd >= 0 && epoll_ctl(log->epoll, EPOLL_CTL_ADD, fd, &event);
}

/* Get the descriptor that is readable when the group has changed, -1 = none. */
static int log_news_fd(const struct paxosnl_log *log)
{
	return log->events ? paxosnl_fd(log->events) : watch_fd(log->nl);
}

/* Closing a descriptor does not remove it from the set if a child process still has it open. */
static void log_unwatch_fd(struct paxosnl_log *log, int fd)
{
	if (log->epoll >= 0 && fd >= 0)
		epoll_ctl(log->epoll, EPOLL_CTL_DEL, fd, NULL);
}

/* Subscribe to the events about new log entries. */
static void log_listen(struct paxosnl_log *log, struct failure *f)
{
	struct paxosnl *events;
	int rc = nl_need_socket(log->nl);

	if (rc) {
		failure_of(f, log->nl, rc);
		return;
	}
	rc = nl_open_like(log->nl, &events);
	if (rc)
		return failure_set(f, PAXOSNL_FAILED, -rc, "%s", strerror(-rc));
	rc = nl_subscribe_group(events, log->group, true);
	if (!rc && log_watch_fd(log, paxosnl_fd(events)))
		rc = nl_error(events, -errno, NULL);
	if (rc) {
		failure_of(f, events, rc);
		paxosnl_close(events);
		return;
	}
	log->events = events;
}

/* The group is gone. If the subscription fails, the handle still looks for it at intervals. */
static void log_end_watch(struct paxosnl_log *log)
{
	struct failure ignored;

	log_repeat_barriers(log);
	log_unwatch_fd(log, watch_fd(log->nl));
	watch_close(log->nl);
	if (log->follows)
		log_listen(log, &ignored);
	log->look_at = 0;
}

/* Replace the events by a watch, if the module and the group allow that. */
static void log_begin_watch(struct paxosnl_log *log)
{
	if (!(log->follows || log->barriers || log->values.count) ||
	    watch_open(log->nl, log->group, 0))
		return;
	if (log_watch_fd(log, watch_fd(log->nl)))
		return watch_close(log->nl);
	if (log->events)
		log_unwatch_fd(log, paxosnl_fd(log->events));
	paxosnl_close(log->events);
	log->events = NULL;
	log->look_at = 0;
}

/* Does a barrier wait for its netlink event? */
static bool log_awaits_event(const struct paxosnl_log *log)
{
	const struct log_barrier *b = log->barriers;

	while (b && (!b->begun || b->reached))
		b = b->next;
	return b;
}

/* A channel has few barriers, so all that have not begun share one. */
static void log_share_barrier(struct paxosnl_log *log)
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

static uint32_t log_status_flags(const struct paxosnl_log *log)
{
	return PAXOS_CHANNEL_CLEAR | (log->follows ? PAXOS_CHANNEL_WATCH : 0);
}

static void log_note_news(struct paxosnl_log *log, const struct paxos_channel_status *s)
{
	struct log_barrier *b;
	bool has_room = false;

	if (!(s->state & PAXOS_CHANNEL_NEWS))
		return;
	watch_offer(log->nl, s);
	log->look_at = 0;
	for (b = log->barriers; b; b = b->next) {
		if (!b->begun || b->reached || b->cookie > s->barrier)
			continue;
		b->reached = true;
		b->instance = s->barrier_instance;
		has_room = true;
	}
	/* Barriers that found the channel full need not wait for the end of their pause. */
	for (b = log->barriers; has_room && b; b = b->next)
		b->begin_at = 0;
}

/* The barriers begin first, because some are reached at once. */
static void log_read_news(struct paxosnl_log *log, struct paxos_channel_status *s)
{
	watch_offer(log->nl, NULL);
	log_share_barrier(log);
	if (!watch_status(log->nl, log_status_flags(log), s))
		log_note_news(log, s);
}

static bool writer_has_work(const struct writer *w)
{
	return w->count || w->due;
}

/* A writer without values needs a step only if its channel has a late result or has ended. */
static void log_step_writer(struct paxosnl_log *log, struct writer *w, bool readable)
{
	if (writer_has_work(w) || readable || !log->nl->watch)
		writer_step(w);
}

static void log_read_socket(struct paxosnl_log *log, bool readable)
{
	if ((readable || log->nl->events || log->nl->overrun) &&
	    paxosnl_event_read(log->nl, 0, log_event_cb, log) == -ENOBUFS)
		log_repeat_barriers(log);
}

static void log_begin_step(struct paxosnl_log *log)
{
	log->busy = true;
	if (log->reader)
		log->reader->roster_at = 0;
}

/* Do the work that follows from the results and the news. */
static void log_end_step(struct paxosnl_log *log)
{
	if (nl_now() >= log->look_at) {
		log->look_at = log->follows ? nl_now() + 1000 * READER_LOOK : UINT64_MAX;
		if (log->reader && log_step_application(log))
			log->look_at = 0;
		if (log->watches && log_step_view(log))
			log->look_at = 0;
	}
	watch_offer(log->nl, NULL);
	locks_step(log);
	if (!STAILQ_EMPTY(&log->commands))
		commands_step(log);
	log_step_barriers(log);
	if (log->errands)
		errands_step(log);
	if (log->report && nl_now() >= log->report_at)
		report_step(log);
	if (log->reader && (log->reader->saver || log->reader->flushed.reporter))
		log->look_at = MIN(log->look_at, nl_now() + SAVER_LOOK);
	log->busy = false;
	log_arm(log);
}

enum { FD_SOCKET, FD_NEWS, FD_VALUES, FD_REQUESTS, FDS };

/* @fds: revents is set for the descriptors that may be readable. */
static void log_step(struct paxosnl_log *log, const struct pollfd fds[FDS])
{
	struct paxos_channel_status status;

	log_begin_step(log);
	if (watch_has_ended(log->nl))
		log_end_watch(log);
	if (!log->nl->watch && !log_awaits_event(log))
		log_begin_watch(log);
	/*
	 * Read the events or the news first, and read the log afterwards. If an entry is decided
	 * after the log was read, the descriptor is then readable and wakes the program.
	 */
	if (log->events && paxosnl_event_read(log->events, 0, log_event_cb, log))
		log->look_at = 0;
	log_read_socket(log, fds[FD_SOCKET].revents || !log->nl->watch);
	log_step_writer(log, &log->requests, fds[FD_REQUESTS].revents);
	log_step_writer(log, &log->values, fds[FD_VALUES].revents);
	if (log->nl->watch)
		log_read_news(log, &status);
	log_end_step(log);
}

/* A turn of single calls, which works in each state and with each module. */
static int log_turn_singly(struct paxosnl_log *log, uint64_t until)
{
	struct pollfd fds[FDS] = {
		[FD_SOCKET] = { paxosnl_fd(log->nl), POLLIN },
		[FD_NEWS] = { log_news_fd(log), POLLIN },
		[FD_VALUES] = { writer_fd(&log->values), POLLIN },
		[FD_REQUESTS] = { writer_fd(&log->requests), POLLIN },
	};
	const uint64_t due = log_wake(log), wake = MIN(until, due), now = due ? nl_now() : 0;
	int rc = 0, i;

	if (wake > now && poll(fds, FDS, (int)((MIN(wake - now, WAIT_MAX) + 999) / 1000)) < 0)
		rc = EINTR;
	/* If work was due at once, the descriptors can wait for a later turn. */
	for (i = 0; due && wake <= now && i < FDS; i++)
		fds[i].revents = POLLIN;
	log_step(log, fds);
	return rc;
}

/* The new barriers share that of the turn. They have the cookie 0 until it has begun. */
static void log_plan_turn(struct paxosnl_log *log, struct paxos_channel_turn *t)
{
	const struct reader *r = log->reader;
	struct log_barrier *b;

	for (b = log->barriers; b; b = b->next) {
		if (b->begun || b->begin_at)
			continue;
		b->begun = true;
		b->cookie = 0;
		t->parts |= PAXOS_TURN_BARRIER;
	}
	t->parts |= PAXOS_TURN_STATUS;
	t->status.flags = log_status_flags(log);
	if (r && !r->paused && !log->stuck.status) {
		t->parts |= PAXOS_TURN_READ;
		t->read.from = reader_instance(r) + 1;
	}
}

static void log_number_barriers(struct paxosnl_log *log, uint64_t number)
{
	struct log_barrier *b;

	for (b = log->barriers; b; b = b->next) {
		if (!b->begun || b->cookie)
			continue;
		b->begun = number;
		b->cookie = number;
	}
}

/* Get the ns for which a turn may wait. */
static uint64_t log_timeout(const struct paxosnl_log *log, uint64_t until)
{
	const uint64_t wake = until ? log_wake(log) : 0, now = wake ? nl_now() : 0;

	until = MIN(until, wake);
	return until > now ? 1000 * MIN(until - now, WAIT_MAX) : 0;
}

/*
 * A turn does not look at the socket and at idle writers. They get only late answers, which can
 * wait until a turn finds no other work. They would then keep the program's descriptor readable.
 */
static void log_drain(struct paxosnl_log *log, const struct paxos_channel_turn *t)
{
	const bool idle = !(t->status.state & PAXOS_CHANNEL_NEWS) && !t->enter.taken &&
			  !t->enter.n_runs && !t->barrier;

	log_read_socket(log, idle || log->errands);
	if (idle && !writer_has_work(&log->requests))
		writer_step(&log->requests);
	if (idle && !writer_has_work(&log->values))
		writer_step(&log->values);
}

/* A turn of one call. @w is the only writer that has work, or NULL. */
static int log_turn_at_once(struct paxosnl_log *log, struct writer *w, uint64_t until, bool blocks)
{
	struct paxos_channel_turn t = { .writer = -1 };
	const bool was_due = w && w->due;
	struct writer_call call;
	bool outdated;
	int rc;

	log_begin_step(log);
	if (w)
		writer_begin_turn(w, &call, &t);
	log_plan_turn(log, &t);
	if (blocks || !(was_due || t.enter.n_values || t.parts & PAXOS_TURN_BARRIER))
		t.timeout = log_timeout(log, until);
	rc = watch_turn(log->nl, &t);
	if (t.parts & PAXOS_TURN_BARRIER)
		log_number_barriers(log, t.barrier);
	outdated = (w && writer_end_turn(w, &t)) || t.failed;
	log_drain(log, &t);
	if (!(t.failed & PAXOS_TURN_STATUS))
		log_note_news(log, &t.status);
	/* A callback may have made the handle follow, and the turn has not asked for such news. */
	if (outdated || t.status.flags != log_status_flags(log)) {
		log_read_news(log, &t.status);
	} else {
		log_share_barrier(log);
		if (log->reader)
			reader_note_roster(log->reader, &t.roster, t.status.prefix);
	}
	log_end_step(log);
	watch_end_turn(log->nl);
	return rc == -EINTR ? EINTR : 0;
}

/* @blocks: the caller wants only results, so the turn waits even after it has submitted. */
static int log_choose_turn(struct paxosnl_log *log, uint64_t until, bool blocks)
{
	struct writer *values = writer_has_work(&log->values) ? &log->values : NULL;
	struct writer *w = writer_has_work(&log->requests) ? &log->requests : values;

	if (!watch_can_turn(log->nl) || (values && w != values) || (w && !writer_can_turn(w)))
		return log_turn_singly(log, until);
	return log_turn_at_once(log, w, until, blocks);
}

/*
 * Wait for work, but at most until @until. Then do one step. Returns EINTR if a signal came,
 * otherwise 0.
 */
int log_turn(struct paxosnl_log *log, uint64_t until)
{
	return log_choose_turn(log, until, false);
}

enum paxosnl_status paxosnl_log_run(struct paxosnl_log *log, unsigned int timeout)
{
	enum paxosnl_status status = log_may_wait(log);

	if (status)
		return status;
	log_turn(log, log->unreported.status || !timeout ? 0 : nl_now() + (uint64_t)timeout * 1000);
	if (!log->unreported.status)
		return PAXOSNL_OK;
	status = log_return(log, &log->unreported);
	log->unreported.status = PAXOSNL_OK;
	log_arm(log);
	return status;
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

static void log_close_fd(struct paxosnl_log *log)
{
	/* The program's set outlasts the handle. A child must leave it as its parent needs it. */
	if (log->lender && log->lender == getpid()) {
		log_unwatch_fd(log, paxosnl_fd(log->nl));
		log_unwatch_fd(log, log_news_fd(log));
		log_unwatch_fd(log, writer_fd(&log->values));
		log_unwatch_fd(log, writer_fd(&log->requests));
	}
	log->lender = 0;
	if (log->epoll >= 0)
		close(log->epoll);
	if (log->timer >= 0)
		close(log->timer);
	log->epoll = -1;
	log->timer = -1;
	writer_watch(&log->values, -1);
	writer_watch(&log->requests, -1);
}

void paxosnl_log_close(struct paxosnl_log *log)
{
	struct log_barrier *b;

	if (!log)
		return;
	/*
	 * Drop the reader, the barriers and the values before paxosnl_log_flush() runs. Their
	 * callbacks must not be called, because the program may have freed the callbacks' data.
	 */
	admit_free(log);
	reader_close(log->reader);
	log->reader = NULL;
	while ((b = log->barriers)) {
		log->barriers = b->next;
		free(b);
	}
	errands_free(log);
	report_free(log);
	commands_free(log);
	/* After fork(), the other process may still use the epoll set, so leave it as it is. */
	log_close_fd(log);
	writer_clear(&log->values);
	if (!TAILQ_EMPTY(&log->locks) || !TAILQ_EMPTY(&log->resting)) {
		locks_close(log);
		paxosnl_log_flush(log);
	}
	writer_clear(&log->requests);
	locks_free(log);
	owner_close(&log->owner);
	paxosnl_sessions_close(log->view.sessions);
	paxosnl_close(log->events);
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

/* Put the handle's descriptors into its new set. If that is -1, errno has the reason. */
static enum paxosnl_status log_fill_epoll(struct paxosnl_log *log, int epoll, void *data)
{
	int error;

	log->epoll = epoll;
	log->epoll_data = data;
	log->values.epoll_data = data;
	log->requests.epoll_data = data;
	log->armed = UINT64_MAX;
	if (epoll < 0 || log_watch_fd(log, log->timer) ||
	    log_watch_fd(log, paxosnl_fd(log->nl)) || log_watch_fd(log, log_news_fd(log)) ||
	    writer_watch(&log->values, epoll) || writer_watch(&log->requests, epoll)) {
		error = errno;
		log_close_fd(log);
		return log_fail(log, error, NULL);
	}
	log_arm(log);
	return PAXOSNL_OK;
}

int paxosnl_log_fd(struct paxosnl_log *log)
{
	if (log->lender) {
		log_fail(log, EEXIST, "the handle uses the program's epoll set");
		return -1;
	}
	if (log->epoll < 0) {
		log->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
		log_fill_epoll(log, log->timer < 0 ? -1 : epoll_create1(EPOLL_CLOEXEC), NULL);
	}
	return log->epoll;
}

enum paxosnl_status paxosnl_log_set_epoll(struct paxosnl_log *log, int epoll, void *data)
{
	if (log->epoll >= 0)
		return log_fail(log, EEXIST, "the handle has an epoll set already");
	log->lender = getpid();
	return log_fill_epoll(log, fcntl(epoll, F_DUPFD_CLOEXEC, 0), data);
}

int paxosnl_log_wait_time(const struct paxosnl_log *log)
{
	const uint64_t wake = log->unreported.status ? 0 :
			      log->epoll < 0 ? log_wake(log) : log->armed;
	const uint64_t now = wake ? nl_now() : 0;

	return wake > now ? (int)MIN((wake - now - 1) / 1000 + 1, INT_MAX) : 0;
}

/*
 * Read new log entries from now on. A handle that only writes never calls this function, so the
 * values of other programs do not wake such a handle.
 */
enum paxosnl_status log_subscribe(struct paxosnl_log *log)
{
	log->look_at = 0;
	if (!log->events && !log->nl->watch && !nl_mode(log->nl)->served) {
		log_listen(log, &log->last);
		if (!log->events)
			return log_return(log, &log->last);
	}
	log->follows = true;
	return PAXOSNL_OK;
}

/* Keep the claims up to date from now on. */
enum paxosnl_status log_watch_locks(struct paxosnl_log *log)
{
	const enum paxosnl_status status = log_subscribe(log);

	log->watches |= !status;
	log_arm(log);
	return status;
}

static void log_show_cb(struct claim *claim, void *data)
{
	const struct log_show *show = data;

	show->cb(&claim->shown, show->data);
}

enum paxosnl_status paxosnl_log_claims(struct paxosnl_log *log, paxosnl_claim_cb cb, void *data)
{
	enum paxosnl_status status = log_may_wait(log);

	if (!status && !log->watches)
		status = log_watch_locks(log);
	if (status)
		return status;
	while (log_step_view(log))
		continue;
	log->busy = true;
	locks_step(log);
	log->busy = false;
	log_arm(log);
	if (log->blind.status)
		return log_return(log, &log->blind);
	log->busy = true;
	claims_each(sessions_claims(log->view.sessions), log_show_cb,
		    &(struct log_show){ cb, data });
	log->busy = false;
	log_arm(log);
	return PAXOSNL_OK;
}

static enum paxosnl_status log_check_topic(struct paxosnl_log *log, const char *topic)
{
	if (!topic || (*topic && strlen(topic) <= PAXOSNL_NAME_MAX))
		return PAXOSNL_OK;
	return log_fail(log, EINVAL, "invalid topic: expected 1 to 255 bytes");
}

/* @service is NULL, or the service that @app stands for. */
static enum paxosnl_status log_follow(struct paxosnl_log *log,
				      const struct paxosnl_application *app,
				      const struct paxosnl_service *service, void *data)
{
	enum paxosnl_status status = log_may_use(log) ? : log_check_topic(log, app->topic);
	const bool saves = app->save || (service && service->save);

	if (status)
		return status;
	if (log->reader)
		return log_fail(log, EEXIST, "the handle has an application already");
	if (saves && access_need_write(log->nl)) {
		failure_set(&log->last, PAXOSNL_REFUSED, EPERM,
			    "%s; to only load snapshots, leave out the application's \"save\"",
			    paxosnl_error(log->nl));
		return log_return(log, &log->last);
	}
	if (saves && nl_mode(log->nl)->bound)
		return log_fail(log, EOPNOTSUPP,
				"a handle that was made from a channel cannot save snapshots: leave save NULL");
	if (!app->apply || (app->save && !app->load) || (app->from && app->load))
		return log_fail(log, EINVAL,
				"an application needs apply, save needs load, and load excludes from");
	status = log_subscribe(log);
	if (!status && reader_open(&log->reader, log->nl, log->group, app, data))
		return log_fail(log, ENOMEM, NULL);
	if (!status && service)
		reader_serve(log->reader, service);
	if (!status && saves && admit_begin(log)) {
		reader_close(log->reader);
		log->reader = NULL;
		return log_fail(log, ENOMEM, NULL);
	}
	log_arm(log);
	return status;
}

enum paxosnl_status paxosnl_log_follow(struct paxosnl_log *log,
				       const struct paxosnl_application *app, void *data)
{
	return log_follow(log, app, NULL, data);
}

/* @app has the functions for streams, or none. */
static enum paxosnl_status log_serve(struct paxosnl_log *log, const struct paxosnl_service *s,
				     struct paxosnl_application app, void *data)
{
	size_t i;

	if (s->size < sizeof(*s))
		return log_fail(log, EINVAL, "invalid size: expected sizeof(struct paxosnl_service)");
	for (i = sizeof(*s); i < s->size; i++)
		if (((const char *)s)[i])
			return log_fail(log, E2BIG, "the application needs a later library");
	if (s->name && (!*s->name || strlen(s->name) > PAXOSNL_NAME_MAX))
		return log_fail(log, EINVAL, "invalid name: expected 1 to 255 bytes");
	if (s->instance > INT64_MAX || (s->hash && !s->instance))
		return log_fail(log, EINVAL, "invalid instance: expected paxosnl_log_instance()");
	if (!s->apply || (s->save && !s->load) || (s->freeze && !s->save && !app.save))
		return log_fail(log, EINVAL,
				"an application needs apply, save needs load, and freeze needs save");
	if (app.save && s->load)
		return log_fail(log, EINVAL, "with streams, the structure must lack save and load");
	app.apply = s->apply;
	app.topic = s->topic;
	return log_follow(log, &app, s, data);
}

enum paxosnl_status paxosnl_log_serve(struct paxosnl_log *log,
				      const struct paxosnl_service *service, void *data)
{
	return log_serve(log, service, (struct paxosnl_application){ NULL }, data);
}

enum paxosnl_status paxosnl_log_serve_streams(struct paxosnl_log *log,
					      const struct paxosnl_service *service,
					      paxosnl_state_cb save, paxosnl_state_cb load,
					      void *data)
{
	if (!save || !load)
		return log_fail(log, EINVAL, "streams need both save and load");
	return log_serve(log, service, (struct paxosnl_application){ NULL, save, load }, data);
}

uint64_t paxosnl_log_instance(const struct paxosnl_log *log)
{
	const struct reader *r = log->reader;

	return r ? reader_position(r) : 0;
}

uint64_t paxosnl_log_hash(const struct paxosnl_log *log)
{
	const struct reader *r = log->reader;

	if (!r)
		return 0;
	return reader_is_ahead(r) ? r->service.hash : r->hash;
}

/* From here on, the node trims by the positions that the application reports. */
static enum paxosnl_status log_use_positions(struct paxosnl_log *log, uint64_t instance)
{
	struct reader *r = log->reader;

	if (log_may_use(log))
		return PAXOSNL_FAILED;
	if (!r || !reader_service_saves(r))
		return log_fail(log, EINVAL, "the handle has no application that saves");
	if (r->service.instance && !r->service.hash)
		return log_fail(log, EINVAL, "durable positions need the hash of the state");
	if (instance > paxosnl_log_instance(log)) {
		failure_set(&log->last, PAXOSNL_FAILED, EINVAL,
			    "invalid instance %" PRIu64 ": the application is only at %" PRIu64,
			    instance, paxosnl_log_instance(log));
		return log_return(log, &log->last);
	}
	r->flushed.on = true;
	r->flushed.withdrawn &= !instance;
	r->loading = report_loading;
	r->handle = log;
	r->flushed.instance = MAX(r->flushed.instance, instance);
	/* The reader that is calling "apply" or "load" stores the position afterwards. */
	if (!log->busy) {
		log->look_at = 0;
		log_arm(log);
	}
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_durable(struct paxosnl_log *log, uint64_t instance)
{
	const enum paxosnl_status status = log_use_positions(log, instance);

	if (!status)
		flushed_resume(log->reader);
	return status;
}

enum paxosnl_status paxosnl_log_withdraw(struct paxosnl_log *log)
{
	const enum paxosnl_status status = log_use_positions(log, 0);

	if (!status)
		flushed_withdraw(log->reader);
	return status;
}

static enum paxosnl_status log_reject_snapshot(struct paxosnl_log *log)
{
	if (log_may_use(log) || log_may_save(log))
		return PAXOSNL_FAILED;
	if (!log->reader->in_load)
		return log_fail(log, EINVAL, "only \"load\" can report a damaged snapshot");
	log->reader->rejects = true;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_quarantine(struct paxosnl_log *log, enum paxosnl_quarantine what)
{
	int rc;

	if (what == PAXOSNL_SNAPSHOT_DAMAGED)
		return log_reject_snapshot(log);
	if (what != PAXOSNL_STATE_DAMAGED && what != PAXOSNL_STATE_DIVERGED)
		return log_fail(log, EINVAL, "invalid kind: expected enum paxosnl_quarantine");
	if (log_use_positions(log, 0))
		return PAXOSNL_FAILED;
	flushed_quarantine(log->reader, what);
	/* A callback may run in the middle of a reply, which a request would cut. */
	if (log->busy)
		return PAXOSNL_OK;
	rc = flushed_tell_quarantine(log->reader);
	/* As with a position, a full disk must not keep the application from starting. */
	if (rc)
		failure_of(&log->unreported, log->nl, rc);
	return PAXOSNL_OK;
}

bool paxosnl_log_durable_due(const struct paxosnl_log *log)
{
	return log->reader && flushed_is_due(log->reader);
}

enum paxosnl_status paxosnl_log_pause(struct paxosnl_log *log, bool paused)
{
	if (log_may_use(log))
		return PAXOSNL_FAILED;
	if (!log->reader)
		return log_fail(log, EINVAL, "the handle has no application");
	log->reader->paused = paused;
	log->look_at = 0;
	log_arm(log);
	return PAXOSNL_OK;
}

const char *paxosnl_log_stalled(const struct paxosnl_log *log)
{
	return log->stuck.status ? log->stuck.why : NULL;
}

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
	if (log->values.held)
		log->look_at = 0;
	log_arm(log);
	if (rc == -EMSGSIZE)
		return log_fail(log, EMSGSIZE, "the value and its topic exceed 32768 bytes");
	if (rc != -EAGAIN)
		return rc ? log_fail(log, -rc, NULL) : PAXOSNL_OK;
	failure_set(&log->last, PAXOSNL_REFUSED, EAGAIN, "too many values are in flight");
	return log_return(log, &log->last);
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
	struct log_wait wait;

	log_wait_init(&wait);
	return log_finish(log, status ? : paxosnl_log_submit(log, topic, value, length, log_wait_cb,
							     &wait), &wait, receipt);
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
	struct log_wait wait;

	log_wait_init(&wait);
	return log_finish(log, log_may_wait(log) ? : paxosnl_log_barrier(log, log_wait_cb, &wait),
			  &wait, NULL);
}
