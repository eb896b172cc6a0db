// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD: a helper takes over 13 s to make a snapshot, as with a log of many GiB. It
 * computes now and then, unless SILENT is set. It then sends no sign of life.
 */
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int memfd_create(const char *name, unsigned int flags)
{
	const time_t end = time(NULL) + 14;
	clock_t rest;

	while (time(NULL) < end) {
		usleep(500000);
		for (rest = clock() + CLOCKS_PER_SEC / 50; !getenv("SILENT") && clock() < rest;)
			for (int i = 0; i < 100000; i++)
				__asm__ volatile("");
	}
	return (int)syscall(SYS_memfd_create, name, flags);
}
