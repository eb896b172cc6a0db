// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD. The file $TURNS gets the longest CPU time, in ns, that the main thread has taken
 * between two waits of its loop. Its reader may set it to 0.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
	static int64_t *longest, began;
	struct timespec t;
	int64_t now;

	if (gettid() == getpid()) {
		if (!longest)
			longest = mmap(NULL, sizeof(*longest), PROT_READ | PROT_WRITE, MAP_SHARED,
				       open(getenv("TURNS"), O_RDWR), 0);
		clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
		now = t.tv_sec * 1000000000LL + t.tv_nsec;
		if (now - began > *longest)
			*longest = now - began;
		began = now;
	}
	return epoll_pwait(fd, events, count, timeout, NULL);
}
