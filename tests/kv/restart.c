// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD. After SIGCONT, epoll_wait() returns no events. This one returns all that have
 * come meanwhile, as it does in a process that has only waited for the CPU.
 */
#include <errno.h>
#include <stddef.h>
#include <sys/epoll.h>

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
	const int n = epoll_pwait(fd, events, count, timeout, NULL);

	return n < 0 && errno == EINTR ? epoll_pwait(fd, events, count, 0, NULL) : n;
}
