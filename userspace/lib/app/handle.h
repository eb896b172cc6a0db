/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Internal definition of struct paxosnl_log. Times are in microseconds. */
#ifndef PAXOSNL_HANDLE_H
#define PAXOSNL_HANDLE_H

#include <errno.h>
#include <string.h>
#include <sys/queue.h>

#include "driver/reader.h"
#include "driver/writer.h"
#include "netlink/owner.h"

#define WHY_UNRELEASED	"the release of a lock was not decided in time"

/**
 * struct failure - an error that the program gets later
 * @status: enum paxosnl_status, PAXOSNL_OK = no error
 * @error: positive errno
 * @why: the text
 */
struct failure {
	enum paxosnl_status status;
	int error;
	char why[1024];
};

/* The result that a blocking function waits for. */
struct log_wait {
	struct paxosnl_receipt receipt;
	struct failure failure;
	bool done;
};

TAILQ_HEAD(lock_list, paxosnl_lock);
STAILQ_HEAD(command_list, command);

/**
 * struct paxosnl_log - a program's handle for one group
 * @nl: the socket for requests, with the watch (see watch.h) if the handle has one
 * @owner: tells whether another process has used the handle
 * @reads_only: the handle was made from a channel without the right to submit
 * @follows: the handle reads new log entries
 * @group_id: id of the group
 * @node: id of this node
 * @values: the writer (see writer.h) that submits the program's values
 * @requests: the writer for lock requests; it is separate from @values, so that these requests do
 *	not wait behind values
 * @unflushed: first failure since the last paxosnl_log_flush(). Only two kinds of submissions
 *	count: values that have no callback, and releases of locks.
 * @unwatched: &writer.added of @values after the last value that has no callback
 * @submitter: the last process that has submitted such a value, or a request for a lock
 * @reader: passes the log to the application, NULL = there is no application
 * @admission: see admit.c; NULL = the application needs none, or has it
 * @retired: the last retirement that the reader has read
 * @stuck: why the reader cannot go on
 * @stuck_until: earliest time of its next attempt
 * @gave_up: the application has ended, and the locks are given up
 * @reports_from: the handle tells the node how the application does when that has reached this
 *	instance, UINT64_MAX = it has nothing to tell
 * @reports_at: but not before this time
 * @unreported: error of the reader that the next paxosnl_log_run() will return
 * @unsaved: result of the last save in the background
 * @commands: the commands that have no outcome yet, the oldest first
 * @expected: no command before this one can be in an entry that the reader has yet to read
 * @request: the request of the command that the application is applying, NULL = none
 * @errands: list of the errands (see errand.c) that have no result yet
 * @errands_at: time of their next step
 * @report: see report.c; NULL = the program has reported nothing
 * @report_at: time of its next step
 * @barriers: list of the barriers that have no result yet
 * @deferred: why the kernel has put off the last attempt to begin one
 * @watches: the handle keeps @view up to date
 * @view: the claims of all locks in the group
 * @blind: why @view could not be brought up to date
 * @locks: the program's locks that each step looks at
 * @resting: its other locks, which are held and wait for their renewals; sorted by that time
 * @unreleased: its closed locks whose release waits for values, and is not submitted yet
 * @upsets: &view.upsets when the resting locks were last looked at
 * @releases: number of closed locks whose release has no result yet
 * @look_at: time of the next read of the log, even if the watch has no news
 * @busy: callbacks may be running
 * @epoll: the set that has the handle's descriptors, -1 = none
 * @epoll_data: the data of their events
 * @lender: the process that has given @epoll to the handle, 0 = the handle has made it
 * @timer: timerfd in a set that the handle has made, otherwise -1
 * @armed: time at which the user of @epoll is to run the handle
 * @last: the last error that a function returned
 * @group: name of the group
 */
struct paxosnl_log {
	struct paxosnl *nl;
	struct owner owner;
	bool reads_only;
	bool follows;
	uint32_t group_id;
	uint32_t node;
	struct writer values;
	struct writer requests;
	struct failure unflushed;
	uint64_t unwatched;
	pid_t submitter;
	struct reader *reader;
	struct admission *admission;
	uint64_t retired;
	struct failure stuck;
	uint64_t stuck_until;
	bool gave_up;
	uint64_t reports_from;
	uint64_t reports_at;
	struct failure unreported;
	struct failure unsaved;
	struct command_list commands;
	struct command *expected;
	void *request;
	struct errand *errands;
	uint64_t errands_at;
	struct report *report;
	uint64_t report_at;
	struct log_barrier *barriers;
	struct failure deferred;
	bool watches;
	struct view view;
	struct failure blind;
	struct lock_list locks;
	struct lock_list resting;
	struct lock_list unreleased;
	unsigned int upsets;
	unsigned int releases;
	uint64_t look_at;
	bool busy;
	int epoll;
	void *epoll_data;
	pid_t lender;
	int timer;
	uint64_t armed;
	struct failure last;
	char group[];
};

/* handle.c */

void failure_set(struct failure *f, enum paxosnl_status status, int error, const char *format, ...)
	__attribute__((format(printf, 4, 5)));
struct failure *failure_of(struct failure *f, const struct paxosnl *nl, int error);
enum paxosnl_status log_return(struct paxosnl_log *log, const struct failure *f);
enum paxosnl_status log_fail(struct paxosnl_log *log, int error, const char *why);
enum paxosnl_status log_need_callback(struct paxosnl_log *log, paxosnl_done_cb done);
enum paxosnl_status log_may_use(struct paxosnl_log *log);
enum paxosnl_status log_may_wait(struct paxosnl_log *log);
enum paxosnl_status log_may_submit(struct paxosnl_log *log);
uint64_t log_deadline(const struct paxosnl_log *log);

static inline enum paxosnl_status log_check_topic(struct paxosnl_log *log, const char *topic)
{
	if (!topic || (*topic && strlen(topic) <= PAXOSNL_NAME_MAX))
		return PAXOSNL_OK;
	return log_fail(log, EINVAL, "invalid topic: expected 1 to 255 bytes");
}

/* loop.c */

void log_subscribe(struct paxosnl_log *log);
void log_watch_locks(struct paxosnl_log *log);
int log_open_watch(struct paxosnl_log *log);
void log_arm(struct paxosnl_log *log);
int log_turn(struct paxosnl_log *log, uint64_t until);
int log_choose_turn(struct paxosnl_log *log, uint64_t until, bool blocks);
void log_close_fd(struct paxosnl_log *log);

/* append.c */

void log_keep_failure(const struct paxosnl_receipt *receipt, void *log);
void log_detach_values(struct paxosnl_log *log);
enum paxosnl_status log_make_room(struct paxosnl_log *log);
void log_wait_init(struct log_wait *wait);
void log_wait_cb(const struct paxosnl_receipt *receipt, void *wait);
enum paxosnl_status log_finish(struct paxosnl_log *log, enum paxosnl_status status,
			       struct log_wait *wait, struct paxosnl_receipt *receipt);

/* application.c */

bool log_step_application(struct paxosnl_log *log);

/* admit.c */

int admit_begin(struct paxosnl_log *log);
bool admit_check(struct paxosnl_log *log);
bool admit_step(struct paxosnl_log *log);
void admit_free(struct paxosnl_log *log);

/* command.c */

void commands_step(struct paxosnl_log *log);
uint64_t commands_wake(const struct paxosnl_log *log);
void commands_free(struct paxosnl_log *log);

/* errand.c */

enum paxosnl_status log_may_save(struct paxosnl_log *log);
void errands_step(struct paxosnl_log *log);
void errands_free(struct paxosnl_log *log);

/* report.c */

void report_step(struct paxosnl_log *log);
void report_loading(void *handle, bool advances);
void report_free(struct paxosnl_log *log);

/* lock.c */

uint64_t lock_until(const struct paxosnl_lock *lock);
void locks_step(struct paxosnl_log *log);
uint64_t locks_wake(const struct paxosnl_log *log);
void locks_give_up(struct paxosnl_log *log);
void locks_close(struct paxosnl_log *log);
void locks_free(struct paxosnl_log *log);

#endif /* PAXOSNL_HANDLE_H */
