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
#define PURGE_TIME	(20 * SECOND)	/* for which a compaction may delay a stop */

static enum { IDLE, WAITING, WRITING } stage;
static struct position sealed;
static struct source timer;	/* expires for the next look, and when the thread is done */
static uint64_t look;
static uint64_t write_time;
static pthread_t thread;

/* 0 stops the timer. Each call drops an earlier expiry. */
static void wake_after(uint64_t time)
{
	const struct itimerspec at = { .it_value.tv_nsec = (long)time * 1000 };

	timerfd_settime(timer.fd, 0, &at, NULL);
}

static void *write_sealed(void *unused)
{
	const uint64_t began = clock_now();

	files_write();
	write_time = clock_now() - began;
	files_pack();
	wake_after(1);
	return unused;
}

/* Returns false if the node cannot be asked. With a module before 0.4, no commit waits. */
static bool try_writing(void)
{
	uint64_t journaled = UINT64_MAX;

	if (paxosnl_log_journaled(server.log, &journaled) && errno != EOPNOTSUPP) {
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

void commit_end(void)
{
	if (stage == WRITING) {
		pthread_join(thread, NULL);
		histogram_add(&server.counts.commits, write_time);
		files_settle(sealed);
		server.counts.purges += !disk_is_purging(server.store->disk);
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
	return files_are_packing() || (server.serving && store_can_purge(server.store));
}

bool commit_is_urgent(void)
{
	const struct store *s = server.store;

	return stage == IDLE && server.serving &&
	       (files_are_packing() || (disk_is_purging(s->disk) && store_can_purge(s)));
}

bool commit_begin(struct position at)
{
	if (stage != IDLE || !(file_lacks(at) || (at.instance && file_needs_work())))
		return false;
	if (!timer.ready) {
		timer.fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
		timer.ready = timer_ready;
		loop_watch(&timer, EPOLLIN);
	}
	store_seal(server.store, at);
	sealed = at;
	stage = WAITING;
	look = LOOK_FIRST;
	wake_after(look);
	return true;
}

void commit_now(struct position at)
{
	const uint64_t end = clock_now() + JOURNAL_TIME;

	commit_end();
	commit_begin(at);
	while (stage == WAITING && try_writing() && stage == WAITING && clock_now() < end)
		usleep((useconds_t)look);
	commit_end();
}

/* These commits need no journal, because the position stays. */
void commit_purge(struct position at)
{
	const struct position file = files_position();
	const uint64_t end = clock_now() + PURGE_TIME;
	struct store *s = server.store;

	if (!s || !file.instance)
		return;
	holds_drop(s);
	while (at.instance == file.instance && store_can_purge(s) && clock_now() < end) {
		store_seal(s, file);
		disk_write(s->disk);
		disk_settle(s->disk);
	}
	if (disk_is_marked(s->disk))
		say("the next start finishes a compaction; until then, releases before 0.5 refuse the store");
}
