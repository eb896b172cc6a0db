/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The barriers of a handle. Times are in microseconds. */
#ifndef PAXOSNL_BARRIER_H
#define PAXOSNL_BARRIER_H

#include "handle.h"

/**
 * struct log_barrier - a call of paxosnl_log_barrier()
 * @next: the next barrier of the handle
 * @cookie: number that identifies the barrier in the watch
 * @deadline: time to give up the barrier
 * @begun: the kernel has the barrier
 * @begin_at: time at which the handle next tries to give the barrier to the kernel
 * @dropped: the kernel has had the barrier before
 * @repeated: it has been begun again, because its instance was below the application's state
 * @reached: the kernel has reported @instance
 * @instance: the application must apply the log up to this instance
 * @done: gets the result
 * @data: passed to @done
 */
struct log_barrier {
	struct log_barrier *next;
	uint64_t cookie;
	uint64_t deadline;
	bool begun;
	uint64_t begin_at;
	bool dropped;
	bool repeated;
	bool reached;
	uint64_t instance;
	paxosnl_done_cb done;
	void *data;
};

void log_step_barriers(struct paxosnl_log *log);
void log_repeat_barriers(struct paxosnl_log *log);
void log_share_barrier(struct paxosnl_log *log);
void log_number_barriers(struct paxosnl_log *log, uint64_t number);

#endif /* PAXOSNL_BARRIER_H */
