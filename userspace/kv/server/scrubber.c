// SPDX-License-Identifier: GPL-2.0
/* The thread of a scrub. The busier the server's loop is, the longer it rests between its steps. */
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "server.h"

#define LOOK_BYTES	(16 * KIB)	/* between two looks at the clock */
#define RECORD_BYTES	128		/* hashing so many takes as long as finding a record */
#define WORK_TIME	(SECOND / 10000)
#define REST_MAX	(50 * WORK_TIME)
#define REST_HURRIED	(3 * WORK_TIME)
#define BUSY_SHARE	5		/* a loop that takes one such part of a CPU gets REST_MAX */
#define CALM_TIME	(SECOND / 10)	/* in which the rest falls from REST_MAX to none */
#define NICENESS	10
#define IOPRIO_THREAD	1
#define IOPRIO_LOWEST	(2 << 13 | 7)	/* of the class "best effort", so it does not starve */

static pthread_t thread;
static clockid_t loop_clock;
static bool runs;
static struct scrub_result result;

/* All atomic. */
static struct {
	bool is_cancelled;
	bool hurries;
	uint64_t bytes;
} shared;

struct pace {
	uint64_t bytes;
	size_t unseen;		/* work since the last look at the clock, in bytes */
	uint64_t rested_at;
	uint64_t loop_time;	/* its CPU time then */
	uint64_t rest;
};

static uint64_t read_loop_time(void)
{
	struct timespec time = { 0 };

	clock_gettime(loop_clock, &time);
	return (uint64_t)time.tv_sec * SECOND + (uint64_t)time.tv_nsec / 1000;
}

/* The rest falls slowly, because the loop also idles while a client reads its answer. */
static void take_rest(struct pace *p)
{
	const bool hurries = __atomic_load_n(&shared.hurries, __ATOMIC_RELAXED);
	uint64_t passed, used, now;

	if (p->rest)
		usleep((useconds_t)(hurries ? MIN(p->rest, REST_HURRIED) : p->rest));
	now = clock_now();
	passed = now - p->rested_at;
	used = read_loop_time() - p->loop_time;
	p->rested_at = now;
	p->loop_time += used;
	p->rest -= MIN(p->rest, REST_MAX * passed / CALM_TIME);
	p->rest = MIN(MAX(p->rest, REST_MAX * BUSY_SHARE * used / passed), REST_MAX);
}

static bool keep_pace(size_t bytes, void *pace)
{
	struct pace *p = pace;

	p->bytes += bytes;
	p->unseen += bytes + RECORD_BYTES;
	if (p->unseen < LOOK_BYTES)
		return true;
	p->unseen = 0;
	__atomic_store_n(&shared.bytes, p->bytes, __ATOMIC_RELAXED);
	if (clock_now() - p->rested_at >= WORK_TIME)
		take_rest(p);
	return !__atomic_load_n(&shared.is_cancelled, __ATOMIC_RELAXED);
}

/*
 * A batch thread preempts no other when it wakes. An idle one could starve, and LMDB reuses no page
 * while the scrub runs.
 */
static void *run_thread(void *frozen)
{
	struct pace pace = { .rested_at = clock_now(), .loop_time = read_loop_time() };

	pthread_setname_np(pthread_self(), "kv-scrub");
	pthread_setschedparam(pthread_self(), SCHED_BATCH, &(struct sched_param){ 0 });
	setpriority(PRIO_PROCESS, (id_t)syscall(SYS_gettid), NICENESS);
	syscall(SYS_ioprio_set, IOPRIO_THREAD, 0, IOPRIO_LOWEST);
	result = disk_scrub(frozen, keep_pace, &pace);
	return NULL;
}

void scrubber_start(struct frozen *f)
{
	shared.is_cancelled = false;
	shared.bytes = 0;
	errno = pthread_getcpuclockid(pthread_self(), &loop_clock) ? :
		pthread_create(&thread, NULL, run_thread, f);
	if (errno)
		die(EXIT_FAILED, "cannot start a thread for the scrub: %m");
	runs = true;
}

void scrubber_hurry(bool hurries)
{
	__atomic_store_n(&shared.hurries, hurries, __ATOMIC_RELAXED);
}

void scrubber_cancel(void)
{
	__atomic_store_n(&shared.is_cancelled, true, __ATOMIC_RELAXED);
}

uint64_t scrubber_progress(void)
{
	return __atomic_load_n(&shared.bytes, __ATOMIC_RELAXED);
}

bool scrubber_collect(bool waits, struct scrub_result *outcome)
{
	if (!runs || (waits ? pthread_join(thread, NULL) : pthread_tryjoin_np(thread, NULL)))
		return false;
	runs = false;
	*outcome = result;
	return true;
}
