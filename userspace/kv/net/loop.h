/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_LOOP_H
#define KV_LOOP_H

#include <sys/epoll.h>

#include "util/base.h"

/* A descriptor in the event loop. Its memory must outlast the turn in which it is removed. */
struct source {
	int fd;
	uint32_t events;	/* for which the loop waits, 0 = it is not in the loop */
	void (*ready)(struct source *source, uint32_t events);
};

/* The epoll set. The data of each event is a struct source. */
int loop_fd(void);
void loop_watch(struct source *s, uint32_t events);
/* Waits for at most @timeout ms, and calls the sources that are ready. */
void loop_turn(int timeout);

#endif /* KV_LOOP_H */
