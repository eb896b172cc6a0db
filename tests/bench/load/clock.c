// SPDX-License-Identifier: GPL-2.0
/*
 * Counts instructions in QEMU with -icount shift=0,sleep=off, where each instruction takes one
 * nanosecond of virtual time. The TSC reads that time. While the CPU is idle, the time jumps to the
 * next timer, so idle time must be subtracted.
 */
#include <math.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "clock.h"
#include "mark.h"

#define LOOPS	50000ULL
#define TRIES	50

/**
 * clock_now - virtual time in nanoseconds
 */
uint64_t clock_now(void)
{
	uint32_t low, high;

	__asm__ volatile("rdtsc" : "=a"(low), "=d"(high));
	return (uint64_t)high << 32 | low;
}

static void die(const char *what)
{
	fprintf(stderr, "bench: %s\n", what);
	exit(1);
}

/**
 * clock_idle - idle time of all CPUs since the start, in nanoseconds
 *
 * Reads /proc/timer_list, which gives the time in nanoseconds. /proc/stat gives it only in ticks.
 * The kernel counts idle time separately while a task waits for a disk.
 */
uint64_t clock_idle(void)
{
	FILE *file = fopen("/proc/timer_list", "r");
	unsigned long long idle = 0, one;
	bool found = false;
	char line[256];

	if (!file)
		die("no /proc/timer_list to read idle time from");
	while (fgets(line, sizeof(line), file)) {
		if (sscanf(line, " .idle_sleeptime : %llu nsecs", &one) != 1 &&
		    sscanf(line, " .iowait_sleeptime : %llu nsecs", &one) != 1)
			continue;
		idle += one;
		found = true;
	}
	fclose(file);
	if (!found)
		die("/proc/timer_list has no idle_sleeptime");
	return idle;
}

/**
 * clock_check - exit unless an instruction takes one nanosecond
 *
 * Measures the time of a loop of known length. Uses the shortest of several tries, because
 * interrupts and other processes add instructions.
 */
void clock_check(void)
{
	uint64_t best = UINT64_MAX;
	int tries;

	for (tries = 0; tries < TRIES; tries++) {
		uint64_t n = LOOPS, start = clock_now(), took;

		__asm__ volatile("1: dec %0\n\tjnz 1b" : "+r"(n));
		took = clock_now() - start;
		if (took < best)
			best = took;
	}
	if (best >= 2 * LOOPS && best < 2 * LOOPS + LOOPS / 100)
		return;
	fprintf(stderr, "bench: %llu instructions take %llu ns: this is not QEMU with -icount\n",
		2 * LOOPS, (unsigned long long)best);
	exit(1);
}

/* $PAUSE_US is the mean of the client's pauses. Without it, the client makes none. */
static long mean_pause(void)
{
	static long us = -1;

	if (us < 0)
		us = atol(getenv("PAUSE_US") ? : "0");
	return us;
}

bool clock_pauses(void)
{
	return mean_pause() > 0;
}

/* The length is random, so that the client does not fall into step with the scheduler's tick. */
void clock_pause(void)
{
	if (clock_pauses())
		usleep((useconds_t)(random() % (2 * mean_pause())));
}

/**
 * clock_schedule - draw the times at which @count requests are due
 *
 * An open-loop client sends $RATE requests a second, at independent times, whether or not the
 * earlier ones have an answer. Two clients need different $RATE_SEED. Returns false without $RATE.
 */
bool clock_schedule(uint64_t *due, uint64_t count)
{
	const double rate = atof(getenv("RATE") ? : "0");
	uint64_t at, i;

	if (rate <= 0)
		return false;
	srand48(atol(getenv("RATE_SEED") ? : "1"));
	for (at = 0, i = 0; i < count; i++) {
		at += (uint64_t)(-log(1 - drand48()) * 1e9 / rate);
		due[i] = at;
	}
	/* Begin late enough for the loop below and for span_begin(). */
	at = clock_now() + 20000000;
	for (i = 0; i < count; i++)
		due[i] += at;
	return true;
}

/* Wait until @fd is readable, or until the time @until. */
void clock_await(int fd, uint64_t until)
{
	const uint64_t now = clock_now(), ns = until > now ? until - now : 0;
	const struct timespec limit = { ns / 1000000000, ns % 1000000000 };
	struct pollfd wanted = { .fd = fd, .events = POLLIN };

	if (ppoll(&wanted, 1, &limit, NULL) < 0)
		die("ppoll fails");
}

void span_begin(struct span *span)
{
	span->idle = clock_idle();
	mark_begin();
	span->start = clock_now();
}

/**
 * span_end - number of instructions since span_begin()
 * @span: the measurement
 * @elapsed: set to the nanoseconds since span_begin(), including idle time; may be NULL
 */
uint64_t span_end(const struct span *span, uint64_t *elapsed)
{
	uint64_t took = clock_now() - span->start, idle;

	mark_end();
	idle = clock_idle() - span->idle;
	if (elapsed)
		*elapsed = took;
	return idle < took ? took - idle : 0;
}
