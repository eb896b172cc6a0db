// SPDX-License-Identifier: GPL-2.0
/* The thread of a scrub. It leaves most of a CPU and the disk's priority to the clients. */
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "server.h"

#define LOOK_BYTES	(16 * KIB)	/* between two looks at the clock */
#define RECORD_BYTES	128		/* hashing so many takes as long as finding a record */
#define WORK_TIME	(SECOND / 10000)
#define REST_TIME	(3 * WORK_TIME)
#define IOPRIO_THREAD	1
#define IOPRIO_LOWEST	(2 << 13 | 7)	/* of the class "best effort", so it does not starve */

static pthread_t thread;
static bool runs;
static struct scrub_result result;

/* All atomic. */
static struct {
	bool is_cancelled;
	bool yields;
	uint64_t bytes;
} shared;

struct pace {
	uint64_t bytes;
	size_t unseen;		/* work since the last look at the clock, in bytes */
	uint64_t rested_at;
};

static bool keep_pace(size_t bytes, void *pace)
{
	struct pace *p = pace;

	p->bytes += bytes;
	p->unseen += bytes + RECORD_BYTES;
	if (p->unseen < LOOK_BYTES)
		return true;
	p->unseen = 0;
	__atomic_store_n(&shared.bytes, p->bytes, __ATOMIC_RELAXED);
	if (clock_now() - p->rested_at >= WORK_TIME) {
		if (__atomic_load_n(&shared.yields, __ATOMIC_RELAXED))
			usleep(REST_TIME);
		else
			sched_yield();
		p->rested_at = clock_now();
	}
	return !__atomic_load_n(&shared.is_cancelled, __ATOMIC_RELAXED);
}

/*
 * A batch thread preempts no other when it wakes. An idle one could starve, and LMDB reuses no page
 * while the scrub runs.
 */
static void *scrub(void *frozen)
{
	struct pace pace = { .rested_at = clock_now() };

	pthread_setname_np(pthread_self(), "kv-scrub");
	pthread_setschedparam(pthread_self(), SCHED_BATCH, &(struct sched_param){ 0 });
	syscall(SYS_ioprio_set, IOPRIO_THREAD, 0, IOPRIO_LOWEST);
	result = disk_scrub(frozen, keep_pace, &pace);
	return NULL;
}

void scrubber_start(struct frozen *f)
{
	shared.is_cancelled = false;
	shared.bytes = 0;
	errno = pthread_create(&thread, NULL, scrub, f);
	if (errno)
		die(EXIT_FAILED, "cannot start a thread for the scrub: %m");
	runs = true;
}

void scrubber_yield(bool yields)
{
	__atomic_store_n(&shared.yields, yields, __ATOMIC_RELAXED);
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
