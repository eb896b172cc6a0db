/* SPDX-License-Identifier: GPL-2.0 */
/* The inside of struct paxosnl_log. Times are in microseconds. */
#ifndef PAXOSNL_HANDLE_H
#define PAXOSNL_HANDLE_H

#include "reader.h"
#include "writer.h"

/**
 * struct failure - an error that the program gets later
 * @status: enum paxosnl_status, PAXOSNL_OK = there is none
 * @error: positive errno
 * @why: the text
 */
struct failure {
	enum paxosnl_status status;
	int error;
	char why[1024];
};

/**
 * struct paxosnl_log - a program's handle for one group
 * @nl: the socket for requests and barriers
 * @events: the socket for new entries, NULL = the handle only writes so far
 * @node: id of this node
 * @values: writes the values of the program
 * @requests: writes the requests for locks, so that they do not wait behind values
 * @unflushed: first failure without a callback since paxosnl_log_flush()
 * @reader: the application, NULL = none
 * @stuck: why the reader cannot go on
 * @unreported: error of the reader for paxosnl_log_run()
 * @barriers: list of the barriers that wait
 * @watches: @view is kept up to date
 * @view: the claims
 * @blind: why @view could not be brought up to date
 * @locks: list of the program's locks
 * @releases: number of closed locks whose release has no result yet
 * @look_at: time to read the log without an event
 * @busy: callbacks may be running
 * @epoll: descriptor for the program, -1 = it has not asked for it
 * @timer: timerfd in @epoll
 * @armed: time of @timer
 * @last: the last error that a function returned
 * @group: name of the group
 */
struct paxosnl_log {
	struct paxosnl *nl;
	struct paxosnl *events;
	uint32_t node;
	struct writer values;
	struct writer requests;
	struct failure unflushed;
	struct reader *reader;
	struct failure stuck;
	struct failure unreported;
	struct log_barrier *barriers;
	bool watches;
	struct view view;
	struct failure blind;
	struct paxosnl_lock *locks;
	unsigned int releases;
	uint64_t look_at;
	bool busy;
	int epoll;
	int timer;
	uint64_t armed;
	struct failure last;
	char group[];
};

/* log.c */

void failure_set(struct failure *f, enum paxosnl_status status, int error, const char *format, ...)
	__attribute__((format(printf, 4, 5)));
enum paxosnl_status log_return(struct paxosnl_log *log, const struct failure *f);
enum paxosnl_status log_fail(struct paxosnl_log *log, int error, const char *why);
enum paxosnl_status log_may_wait(struct paxosnl_log *log);
enum paxosnl_status log_watch_locks(struct paxosnl_log *log);
void log_keep_failure(const struct paxosnl_receipt *receipt, void *log);
void log_arm(struct paxosnl_log *log);
int log_turn(struct paxosnl_log *log, uint64_t until);

/* lock.c */

uint64_t lock_until(const struct paxosnl_lock *lock);
void locks_step(struct paxosnl_log *log);
uint64_t locks_wake(const struct paxosnl_log *log);
void locks_close(struct paxosnl_log *log);
void locks_free(struct paxosnl_log *log);

#endif /* PAXOSNL_HANDLE_H */
