/* SPDX-License-Identifier: GPL-2.0 */
/* Writers: get values applied once and in order, through any number of leaders. */
#ifndef PAXOSNL_WRITER_H
#define PAXOSNL_WRITER_H

#include "paxosnl.h"

/**
 * struct writer_value - a value without a result
 * @bytes: its bytes, allocated
 * @length: number of bytes
 * @kind: enum paxos_kind
 * @deadline: time in microseconds when it is given up
 * @done: gets the result, or NULL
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
 * struct writer - values of one client
 * @nl: a handle for requests
 * @group: name of the group
 * @timeout: time for each new value in ms
 * @epoll: descriptor that must watch the channel, -1 = none
 * @before: called before the kernel gets new values, or NULL; if it fails, the writer gives up
 *	those values
 * @data: passed to @before
 * @channel: takes values and returns completions, NULL = not open now
 * @submitter: decides which values to submit, NULL = there is no session
 * @session: the session, up to the last value that was reported
 * @values: a ring; the value at @first has the sequence after the applied one
 * @first: index of the oldest value
 * @count: number of values
 * @numbered: number of values that have a sequence
 * @taken: highest sequence that the kernel took, or may have taken
 * @batch: number of values in the next call; it is halved when the kernel refuses a call
 * @due: the next step has work at once
 * @paused: the kernel takes no more values at the moment
 * @look: completions do not show whether their values are applied, so look into the log
 * @over: no further completions will come
 * @error: why no more values are submitted, 0 = they are; values in flight are still awaited
 * @refused: @error comes from the kernel or the group
 * @why: text for @error or @paused
 */
struct writer {
	struct paxosnl *nl;
	const char *group;
	uint32_t timeout;
	int epoll;
	int (*before)(void *data);
	void *data;
	struct paxosnl_channel *channel;
	struct paxosnl_submitter *submitter;
	struct paxosnl_session session;
	struct writer_value values[PAXOSNL_IN_FLIGHT];
	unsigned int first;
	unsigned int count;
	unsigned int numbered;
	uint64_t taken;
	size_t batch;
	bool due;
	bool paused;
	bool look;
	bool over;
	int error;
	bool refused;
	char why[400];
};

void writer_init(struct writer *w, struct paxosnl *nl, const char *group, uint32_t timeout);
void writer_clear(struct writer *w);
int writer_add(struct writer *w, uint32_t kind, const char *topic, const void *bytes, size_t length,
	       paxosnl_done_cb done, void *data);
int writer_resend(struct writer *w);
void writer_step(struct writer *w);
void writer_give_up(struct writer *w, int error, const char *why);
int writer_watch(struct writer *w, int epoll);
int writer_fd(const struct writer *w);
uint64_t writer_wake(const struct writer *w);

#endif /* PAXOSNL_WRITER_H */
