/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A writer submits the values of a program. It makes sure that they are applied once and in order,
 * even if the leader changes.
 */
#ifndef PAXOSNL_WRITER_H
#define PAXOSNL_WRITER_H

#include "gate.h"
#include "paxosnl.h"

#define WRITER_BATCH	256u	/* most values in one call */
#define WRITER_RUNS	64u	/* most completions that one call reads */

/* The memory that one call on the channel points to. */
struct writer_call {
	struct paxos_channel_value values[WRITER_BATCH];
	struct paxos_channel_run runs[WRITER_RUNS];
};

/**
 * struct writer_value - a value whose result the writer has not reported yet
 * @bytes: a copy of the value's bytes, from malloc()
 * @length: number of bytes
 * @kind: enum paxos_kind
 * @deadline: time at which the writer gives up on the value, in microseconds, see nl_now()
 * @done: callback that gets the result, or NULL
 * @data: passed to @done
 */
struct writer_value {
	char *bytes;
	uint32_t length;
	uint32_t kind;
	uint64_t deadline;
	paxosnl_done_cb done;
	void *data;
};

/**
 * struct writer - state of a writer, which submits the values of one client
 * @nl: a handle for requests
 * @group: name of the group
 * @timeout: how long the writer waits for the result of each new value, in ms
 * @epoll: epoll set in which the writer keeps the descriptor of @channel, -1 = none
 * @epoll_data: the data of its events
 * @before: called before the kernel gets new values, NULL = none; if the callback fails, the writer
 *	gives up those values
 * @data: passed to @before
 * @channel: passes values to the kernel and returns their completions, NULL = not open now. A
 *	completion is the kernel's report on a submitted value.
 * @submitter: decides which values to submit, NULL = there is no session
 * @session: state of the session; it covers the values whose results have been reported
 * @values: ring buffer of the values that have no result yet. The oldest value has the sequence
 *	@session.applied + 1.
 * @first: index of the oldest value in @values
 * @count: number of values in @values
 * @added: number of values that the writer has ever had
 * @numbered: how many of these values have been given a sequence
 * @credit: bytes of further values that may get a sequence before the writer looks at the log's use
 * @taken: highest sequence of a value that the kernel has queued, or may have queued
 * @batch: maximum number of values in the next call on @channel; the writer lowers this limit
 *	when the kernel refuses a call that has several values
 * @due: writer_step() has work to do, and should be called at once
 * @was_idle: the present step has begun with a channel, and without values in flight
 * @held: the caller lets the writer submit no new value for now
 * @hint: why it is @held, NULL = not known
 * @paused: the writer submits nothing at the moment, because the kernel has no room or the node
 *	waits for a snapshot
 * @look: the writer must read the log, because the completions do not show whether the values are
 *	applied
 * @over: no further completions will come
 * @error: negative errno that made the writer stop submitting, 0 = none. The writer still waits for
 *	the values in flight, unless @over is set.
 * @refused: @error comes from the kernel or the group
 * @why: text that explains @error or @paused
 * @gate: refuses new values at the limit of the kept values
 */
struct writer {
	struct paxosnl *nl;
	const char *group;
	uint32_t timeout;
	int epoll;
	void *epoll_data;
	int (*before)(void *data);
	void *data;
	struct paxosnl_channel *channel;
	struct paxosnl_submitter *submitter;
	struct paxosnl_session session;
	struct writer_value values[PAXOSNL_IN_FLIGHT];
	unsigned int first;
	unsigned int count;
	uint64_t added;
	unsigned int numbered;
	uint32_t credit;
	uint64_t taken;
	size_t batch;
	bool due;
	bool was_idle;
	bool held;
	const char *hint;
	bool paused;
	bool look;
	bool over;
	int error;
	bool refused;
	char why[400];
	struct gate gate;
};

void writer_init(struct writer *w, struct paxosnl *nl, const char *group, uint32_t timeout);
void writer_clear(struct writer *w);
int writer_add(struct writer *w, uint32_t kind, const char *topic, const void *bytes, size_t length,
	       paxosnl_done_cb done, void *data);
const struct writer_value *writer_find(struct writer *w, uint64_t client, uint64_t sequence);
int writer_resend(struct writer *w);
void writer_step(struct writer *w);
bool writer_can_turn(const struct writer *w);
void writer_begin_turn(struct writer *w, struct writer_call *call, struct paxos_channel_turn *t);
bool writer_end_turn(struct writer *w, struct paxos_channel_turn *t);
void writer_give_up(struct writer *w, int error, const char *why);
void writer_fail(struct writer *w, int error, bool refused, const char *why);
int writer_watch(struct writer *w, int epoll);
int writer_fd(const struct writer *w);
uint64_t writer_wake(const struct writer *w);

#endif /* PAXOSNL_WRITER_H */
