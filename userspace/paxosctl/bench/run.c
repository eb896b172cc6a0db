// SPDX-License-Identifier: GPL-2.0
/*
 * Makes the requests of a run, and times them. With a rate, the time of a request begins when it is
 * due. Otherwise a pause of the group would count once, and not for each client that it holds up.
 */
#include <poll.h>
#include <sys/param.h>
#include <sys/timerfd.h>

#include "bench.h"
#include "netlink/nl.h"
#include "util/progress.h"

#define IDLE_LEAST	300	/* a pause in which a look at the group delays no request */

static uint64_t pending(const struct bench *b)
{
	return b->added - b->latencies.count;
}

/* The oldest request in flight has its result. */
void bench_succeed(struct bench *b)
{
	if (b->status)
		return;
	b->ended = nl_now();
	latencies_add(&b->latencies, b->ended - b->due_at[b->latencies.count % PAXOSNL_IN_FLIGHT]);
}

/* End the run with the exit code @status. */
void bench_fail(struct bench *b, int status, const char *why)
{
	if (b->status)
		return;
	b->status = status;
	snprintf(b->why, sizeof(b->why), "%s", why);
}

static void add_request(struct bench *b, uint64_t now)
{
	const uint64_t due = b->schedule.rate ? b->schedule.due : now;
	const uint64_t ready = MAX(due, b->room_since);

	b->queued += ready - due;
	b->late += now - ready;
	b->due_at[b->added % PAXOSNL_IN_FLIGHT] = due;
	b->load->add(b);
	b->added++;
	if (b->schedule.rate)
		schedule_advance(&b->schedule);
}

/* A request that was due in time also counts if the bench wakes up after the deadline. */
static bool is_due(const struct bench *b, uint64_t now)
{
	if (b->schedule.rate)
		return b->schedule.due <= MIN(now, b->deadline);
	return !b->added || now < b->deadline;
}

/* Work off the backlog, or a pause at the end of the run would hardly show. */
static bool is_over(const struct bench *b, uint64_t now)
{
	return now >= b->deadline && (!is_due(b, now) || now - b->deadline >= 1000ULL * b->timeout);
}

/* Add the requests that are due and have room, or stop the run. */
static void add_requests(struct bench *b)
{
	const uint64_t places = MIN(b->in_flight - pending(b), b->count - b->added);
	const uint64_t room = places ? b->load->room(b) : 0;
	const uint64_t now = nl_now();
	uint64_t n;

	if (b->blocked)
		b->room_since = now;
	for (n = MIN(places, room); n && is_due(b, now); n--)
		add_request(b, now);
	b->blocked = !room || pending(b) == b->in_flight;
	if (b->added == b->count) {
		b->stopped = "count";
	} else if (b->added && stop_asked()) {
		b->stopped = "signal";
	} else if (room && is_over(b, now)) {
		b->stopped = "time";
		b->ended = MAX(b->ended, b->deadline);
	}
}

/* The kernel may end a timeout of poll() late, to save power. It does not delay a timerfd. */
static int set_timer(const struct bench *b, uint64_t at)
{
	const struct itimerspec when = {
		.it_value = { (time_t)(at / 1000000), (long)(at % 1000000 * 1000) },
	};

	timerfd_settime(b->timer, TFD_TIMER_ABSTIME, &when, NULL);
	return b->timer;
}

static void await_work(struct bench *b)
{
	struct pollfd fds[] = { { -1, POLLIN }, { -1, POLLIN } };
	const uint64_t now = nl_now(), wake = b->load->wake(b, &fds[0].fd);
	const uint64_t due = MIN(b->schedule.due, b->deadline);
	const bool adds = !b->stopped && !b->blocked;

	if (wake <= now || (adds && due <= now))
		return;
	if (adds)
		fds[1].fd = set_timer(b, due);
	/* The descriptor of a deleted group is always readable. */
	if (!pending(b))
		fds[0].fd = -1;
	poll(fds, ARRAY_SIZE(fds), (int)MIN((wake - now) / 1000 + 1, PROGRESS_PAUSE));
}

static bool is_idle(const struct bench *b)
{
	return !pending(b) && (!b->schedule.rate || b->schedule.due > nl_now() + IDLE_LEAST);
}

/* @time: length of the run in ms, 0 = no limit. */
void bench_run(struct bench *b, uint32_t time)
{
	uint64_t results;

	b->began = nl_now();
	b->ended = b->began;
	b->schedule.due = b->began;
	b->deadline = time ? b->began + 1000ULL * time : UINT64_MAX;
	for (;;) {
		observer_look(&b->observer, is_idle(b));
		if (!b->stopped)
			add_requests(b);
		results = b->latencies.count;
		b->load->step(b);
		if (b->status || (b->stopped && !pending(b)))
			return;
		progress_show(b->load->doing, b->latencies.count, time ? 0 : b->count,
			      b->load->unit);
		/* A result makes room for the next request. */
		if (b->latencies.count == results)
			await_work(b);
	}
}
