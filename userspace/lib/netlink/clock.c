// SPDX-License-Identifier: LGPL-2.1-or-later
/* The clock for deadlines. */
#include <time.h>

#include "nl.h"

/* Time in microseconds. The clock starts at an arbitrary value and never jumps. */
uint64_t nl_now(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

/*
 * Time in ms. The holder of a lock measures the lock's time to live with this clock, because the
 * clock also runs while the machine is suspended.
 */
uint64_t nl_uptime(void)
{
	struct timespec now;

	clock_gettime(CLOCK_BOOTTIME, &now);
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}
