// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The event loop of a handle. A turn waits for work, and then does all of it in one step. Each
 * blocking function makes turns in a loop. So the handle keeps renewing locks and applying values,
 * no matter what the program is waiting for.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "barrier.h"
#include "driver/saver.h"
#include "handle.h"
#include "netlink/access.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

#define WAIT_MAX	1000000	/* microseconds that one turn waits */

struct log_show {
	paxosnl_claim_cb cb;
	void *data;
};

/* Get the time of the next step, UINT64_MAX = none. */
static uint64_t log_wake(const struct paxosnl_log *log)
{
	uint64_t wake = MIN(writer_wake(&log->values), writer_wake(&log->requests));
	const struct log_barrier *b;

	if (watch_has_ended(log->nl))
		return 0;
	/* Nothing announces that a missing group is back. */
	if (!log->nl->watch && log->follows)
		wake = MIN(wake, log->nl->watch_at);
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

static bool log_step_view(struct paxosnl_log *log)
{
	const int rc = view_step(&log->view, log->nl, log->group);

	log->blind.status = PAXOSNL_OK;
	if (rc < 0)
		failure_of(&log->blind, log->nl, rc);
	return rc > 0;
}

static int log_watch_fd(struct paxosnl_log *log, int fd)
{
	struct epoll_event event = { EPOLLIN, { log->epoll_data } };

	return log->epoll >= 0 && fd >= 0 && epoll_ctl(log->epoll, EPOLL_CTL_ADD, fd, &event);
}

/* Closing a descriptor does not remove it from the set if a child process still has it open. */
static void log_unwatch_fd(struct paxosnl_log *log, int fd)
{
	if (log->epoll >= 0 && fd >= 0)
		epoll_ctl(log->epoll, EPOLL_CTL_DEL, fd, NULL);
}

/* The group was stopped or deleted. */
static void log_end_watch(struct paxosnl_log *log)
{
	log_repeat_barriers(log);
	log_unwatch_fd(log, watch_fd(log->nl));
	watch_close(log->nl);
	log->look_at = 0;
}

/* The handle must have no watch. Returns 0 or a negative errno. */
int log_open_watch(struct paxosnl_log *log)
{
	const int rc = watch_open(log->nl, log->group, 0);

	if (rc)
		return rc;
	if (log_watch_fd(log, watch_fd(log->nl)))
		return watch_fail(log->nl,
				  nl_errorf(log->nl, -errno, "cannot watch the channel: %m"));
	log->look_at = 0;
	return 0;
}

static bool log_wants_watch(const struct paxosnl_log *log)
{
	return (log->follows || log->barriers || log->values.count) &&
	       nl_now() >= log->nl->watch_at;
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
	if (log->barriers)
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

static int log_drop_event(const struct paxosnl_event *event, void *data)
{
	(void)event;
	(void)data;
	return 0;
}

/* The socket gets only the completions of closes, whose results the handle reads from the log. */
static void log_read_socket(struct paxosnl_log *log, bool readable)
{
	if (readable || log->nl->events)
		paxosnl_event_read(log->nl, 0, log_drop_event, NULL);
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
	const uint64_t now = nl_now();

	if (now >= log->look_at) {
		log->look_at = log->follows ? now + 1000 * READER_LOOK : UINT64_MAX;
		if (log->reader && log_step_application(log))
			log->look_at = 0;
		if (log->watches && log_step_view(log))
			log->look_at = 0;
	}
	watch_offer(log->nl, NULL);
	locks_step(log);
	if (!STAILQ_EMPTY(&log->commands))
		commands_step(log);
	if (log->barriers)
		log_step_barriers(log);
	if (log->errands)
		errands_step(log);
	if (log->report && now >= log->report_at)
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
	if (!log->nl->watch && log_wants_watch(log))
		log_open_watch(log);
	log_read_socket(log, fds[FD_SOCKET].revents);
	log_step_writer(log, &log->requests, fds[FD_REQUESTS].revents);
	log_step_writer(log, &log->values, fds[FD_VALUES].revents);
	/*
	 * Clear the news first, and read the log afterwards. If an entry is decided after the log
	 * was read, the descriptor is then readable and wakes the program.
	 */
	if (log->nl->watch)
		log_read_news(log, &status);
	log_end_step(log);
}

/* A turn of single calls, which works in each state. */
static int log_turn_singly(struct paxosnl_log *log, uint64_t until)
{
	struct pollfd fds[FDS] = {
		[FD_SOCKET] = { paxosnl_fd(log->nl), POLLIN },
		[FD_NEWS] = { watch_fd(log->nl), POLLIN },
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
	struct writer_call call UNINITIALIZED;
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
		if (log->barriers)
			log_share_barrier(log);
		if (log->reader)
			reader_note_roster(log->reader, &t.roster, t.status.prefix);
	}
	log_end_step(log);
	watch_end_turn(log->nl);
	return rc == -EINTR ? EINTR : 0;
}

/* @blocks: the caller wants only results, so the turn waits even after it has submitted. */
int log_choose_turn(struct paxosnl_log *log, uint64_t until, bool blocks)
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

void log_close_fd(struct paxosnl_log *log)
{
	/* The program's set outlasts the handle. A child must leave it as its parent needs it. */
	if (log->lender && log->lender == getpid()) {
		log_unwatch_fd(log, paxosnl_fd(log->nl));
		log_unwatch_fd(log, watch_fd(log->nl));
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
	    log_watch_fd(log, paxosnl_fd(log->nl)) || log_watch_fd(log, watch_fd(log->nl)) ||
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
void log_subscribe(struct paxosnl_log *log)
{
	log->look_at = 0;
	log->follows = true;
}

/* Keep the claims up to date from now on. */
void log_watch_locks(struct paxosnl_log *log)
{
	log_subscribe(log);
	log->watches = true;
	log_arm(log);
}

static void log_show_cb(struct claim *claim, void *data)
{
	const struct log_show *show = data;

	show->cb(&claim->shown, show->data);
}

enum paxosnl_status paxosnl_log_claims_stale(struct paxosnl_log *log, paxosnl_claim_cb cb,
					     void *data)
{
	const enum paxosnl_status status = log_may_wait(log);

	if (status)
		return status;
	if (!log->watches)
		log_watch_locks(log);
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

enum paxosnl_status paxosnl_log_claims(struct paxosnl_log *log, paxosnl_claim_cb cb, void *data)
{
	return paxosnl_log_sync(log) ? : paxosnl_log_claims_stale(log, cb, data);
}
