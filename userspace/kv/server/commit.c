// SPDX-License-Identifier: GPL-2.0
/*
 * Commits run beside the loop, one at a time. The sealed changes wait until this host's journal has
 * their entries, because a recovery cannot use a file that is ahead of the log. A thread then
 * writes them, and the loop reports their position (E17).
 */
#include <errno.h>
#include <pthread.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "server.h"

/* No event tells of the journal. The pause between two looks at it doubles within these bounds. */
#define LOOK_FIRST	(SECOND / 500)
#define LOOK_LAST	(SECOND / 25)
#define JOURNAL_TIME	(3 * SECOND)	/* for which commit_now() waits */
/* The pause after all attempts have lacked room. They fill the disk for a moment. */
#define RETRY_SOON	(SECOND / 2)	/* if there is more room, or a new compaction */
#define RETRY_LATE	(5 * SECOND)	/* otherwise; the room does not show a user's quota */

static enum { IDLE, WAITING, WRITING } stage;
static struct position sealed;
static int64_t sealed_compacted;
static struct source timer;	/* expires for the next look, and when the thread is done */
static uint64_t look;
static uint64_t write_time;
static pthread_t thread;
static bool is_written;

/* At the last attempt that has lacked room. */
static struct {
	uint64_t time;
	uint64_t room;
	int64_t compacted;
} failure;

/* 0 stops the timer. Each call drops an earlier expiry. */
static void wake_after(uint64_t time)
{
	const struct itimerspec at = { .it_value.tv_nsec = (long)time * 1000 };

	timerfd_settime(timer.fd, 0, &at, NULL);
}

static void *write_sealed(void *unused)
{
	const uint64_t began = clock_now();

	is_written = files_write();
	write_time = clock_now() - began;
	if (is_written)
		files_pack();
	wake_after(1);
	return unused;
}

/* Returns false if the node cannot be asked. */
static bool try_writing(void)
{
	uint64_t journaled;

	if (paxosnl_log_journaled(server.log, &journaled)) {
		wake_after(TICK);
		return false;
	}
	if (journaled < sealed.instance) {
		wake_after(look);
		look = MIN(2 * look, LOOK_LAST);
		return true;
	}
	wake_after(0);
	files_refuse_overwritten();
	errno = pthread_create(&thread, NULL, write_sealed, NULL);
	if (errno)
		die(EXIT_FAILED, "cannot start a thread for the commit: %m");
	stage = WRITING;
	return true;
}

static void settle(void)
{
	const struct store *s = server.store;

	if (is_written) {
		histogram_add(&server.counts.commits, write_time);
		files_settle(sealed);
		server.counts.purges += disk_has_purged(s->disk);
		return;
	}
	files_settle_unwritten();
	failure.time = clock_now();
	failure.room = disk_room(s->disk);
	failure.compacted = sealed_compacted;
}

static bool waits_for_room(void)
{
	const struct store *s = server.store;

	if (!disk_lack(s->disk) || disk_is_midway(s->disk))
		return false;
	if (server.now < failure.time + RETRY_SOON)
		return true;
	return server.now < failure.time + RETRY_LATE && s->state.compacted == failure.compacted &&
	       disk_room(s->disk) <= failure.room;
}

void commit_end(void)
{
	if (stage == WRITING) {
		pthread_join(thread, NULL);
		settle();
		files_report();
	}
	if (stage != IDLE)
		wake_after(0);
	stage = IDLE;
}

bool commit_is_writing(void)
{
	return stage == WRITING;
}

static void timer_ready(struct source *source, uint32_t events)
{
	(void)source;
	(void)events;
	if (stage == WAITING)
		try_writing();
	else
		commit_end();
}

/* A file of release 0.3 gets its lineage even in an idle group. */
static bool file_lacks(struct position at)
{
	const struct position file = files_position();

	return at.instance > file.instance || (at.instance && at.lineage && !file.lineage);
}

static bool file_needs_work(void)
{
	if (disk_is_midway(server.store->disk) || disk_lack(server.store->disk))
		return true;
	return files_are_packing() || (server.serving && store_can_purge(server.store));
}

bool commit_is_urgent(void)
{
	const struct store *s = server.store;

	if (stage != IDLE)
		return false;
	if (disk_is_midway(s->disk) || (server.awaits_purge && !disk_is_frozen(s->disk)))
		return true;
	return server.serving &&
	       (files_are_packing() || (disk_is_purging(s->disk) && store_can_purge(s)));
}

bool commit_begin(struct position at)
{
	if (stage != IDLE || !(file_lacks(at) || (at.instance && file_needs_work())))
		return false;
	if (waits_for_room())
		return false;
	if (!timer.ready) {
		timer.fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
		timer.ready = timer_ready;
		loop_watch(&timer, EPOLLIN);
	}
	store_seal(server.store, at);
	sealed = disk_narrow(server.store->disk);
	sealed_compacted = server.store->state.compacted;
	stage = WAITING;
	look = LOOK_FIRST;
	wake_after(look);
	return true;
}

void commit_now(struct position at)
{
	const uint64_t end = clock_now() + JOURNAL_TIME;

	commit_end();
	failure.time = 0;
	while (commit_begin(at)) {
		bool has_begun;

		while (try_writing() && stage == WAITING && clock_now() < end)
			usleep((useconds_t)look);
		has_begun = stage == WRITING;
		commit_end();
		if (!has_begun || !disk_is_midway(server.store->disk) || clock_now() >= end)
			return;
	}
}
