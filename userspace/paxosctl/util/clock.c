// SPDX-License-Identifier: GPL-2.0
/*
 * The clock for deadlines.
 */
#include <time.h>

#include "netlink/nl.h"
#include "paxosctl.h"

/* Returns the time in milliseconds. This clock never jumps, because no program can set it. */
uint64_t now_ms(void)
{
	return nl_now() / 1000;
}

/* Returns the ms since 1970, for times that outlast a boot. This clock may jump. */
uint64_t wall_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}
