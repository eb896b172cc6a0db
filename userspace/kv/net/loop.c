// SPDX-License-Identifier: GPL-2.0
/* The event loop. */
#include <errno.h>

#include "loop.h"

int loop_fd(void)
{
	static int fd = -1;

	if (fd < 0)
		fd = epoll_create1(EPOLL_CLOEXEC);
	return fd;
}

void loop_watch(struct source *s, uint32_t events)
{
	struct epoll_event event = { events, { .ptr = s } };
	const int op = !events ? EPOLL_CTL_DEL : s->events ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;

	if (events != s->events && epoll_ctl(loop_fd(), op, s->fd, &event))
		die(EXIT_FAILED, "cannot wait for a descriptor: %m");
	s->events = events;
}

void loop_turn(int timeout)
{
	struct epoll_event events[64];
	const int n = epoll_wait(loop_fd(), events, ARRAY_SIZE(events), timeout);
	int i;

	if (n < 0 && errno != EINTR)
		die(EXIT_FAILED, "cannot wait for events: %m");
	for (i = 0; i < n; i++) {
		struct source *s = events[i].data.ptr;

		s->ready(s, events[i].events);
	}
}
