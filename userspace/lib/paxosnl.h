/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * libpaxosnl - use and configure paxos.ko over generic netlink.
 *
 * Applications need only this file, which is part 1. libpaxosnl(3) has a complete program.
 *
 *	open a group			paxosnl_log_open()
 *	append one value, and wait	paxosnl_log_append()
 *	append many values		paxosnl_log_submit(), paxosnl_log_flush()
 *	settle an unknown outcome	paxosnl_log_resolve()
 *	apply each value once		paxosnl_log_follow(), paxosnl_log_run()
 *	resume, save in the background	paxosnl_log_serve()
 *	keep a large state on disk	paxosnl_log_durable()
 *	get the result of a command	paxosnl_log_execute(), paxosnl_log_request()
 *	read the latest state		paxosnl_log_sync()
 *	learn the leader, the members	paxosnl_log_info()
 *	take a lock			paxosnl_lock_open(), paxosnl_lock_wait()
 *	elect one process		paxosnl_election_open(), paxosnl_log_claims()
 *	use an event loop		paxosnl_log_fd()
 *
 * Part 2 is paxosnl_requests.h, which this file includes. It has functions that each make a single
 * request to the kernel, and the building blocks from which part 1 is made.
 *
 * Only one thread at a time may use an object, unless a function says otherwise. The library has no
 * signal handlers, no state outside its objects, and no threads unless an application asks for one.
 * Its file descriptors are closed on exec.
 *
 * After fork(), either the parent or the child may use or close an object, but not both. A struct
 * paxosnl_log or a proposer belongs to the first of them that uses it. In the other process, its
 * calls fail with EBADFD, its locks count as lost, and closing it only frees it. A child may always
 * close a struct paxosnl_log: that releases the locks only if the child has made or renewed one.
 */
#ifndef PAXOSNL_H
#define PAXOSNL_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/uio.h>

#include <linux/paxos.h>
#include <linux/paxos_channel.h>

#ifdef __cplusplus
extern "C" {
#endif

/*
 * Part 1: the log, locks and elections for applications
 *
 * A struct paxosnl_log is the handle for one group. The process needs CAP_NET_ADMIN, the permission
 * for a socket of the service (see "paxosctl service allow"), or a channel from another process.
 * The voters of the group must run the service paxosd, or another candidate.
 *
 * The handle sends values, renews locks and calls callbacks only while the program is in
 * paxosnl_log_run() or in a function that blocks. The comments below say that the handle "runs"
 * during these calls. The one exception is &paxosnl_service.freeze.
 *
 * A callback must not call paxosnl_log_run(), a function that blocks, paxosnl_log_save() or
 * paxosnl_log_claims_stale(). Such a call fails with EDEADLK. A callback must not close the handle
 * either.
 */

/**
 * enum paxosnl_status - the result of a call; paxosctl has the same exit statuses
 * @PAXOSNL_OK: done
 * @PAXOSNL_FAILED: a fault of this program or host, such as a wrong argument or a full disk. No
 *	value was appended.
 * @PAXOSNL_REFUSED: the kernel or the group has refused the request. No value was appended, so the
 *	program may try again.
 * @PAXOSNL_NOT_KNOWN: the group has not answered. If the call tried to append a value, the value
 *	may have been applied, or may be applied later. Append the value again only after
 *	paxosnl_log_resolve() has returned PAXOSNL_REFUSED.
 * @PAXOSNL_NO_RESULT: the command is applied, so do not repeat it, but this process has not
 *	computed its result. Only paxosnl_log_execute() and its variant end in this way.
 *
 * After any result other than PAXOSNL_OK, errno is set to the cause, and paxosnl_log_error()
 * returns a text that explains it.
 */
enum paxosnl_status {
	PAXOSNL_OK,
	PAXOSNL_FAILED,
	PAXOSNL_REFUSED,
	PAXOSNL_NOT_KNOWN,
	PAXOSNL_NO_RESULT,
};

#define PAXOSNL_IN_FLIGHT	1024	/* at most this many values of a handle await a result */
#define PAXOSNL_NAME_MAX	255	/* longest name of a topic, lock or election in bytes */
#define PAXOSNL_TTL_MIN		100	/* shortest time to live of a lock in ms */
#define PAXOSNL_ALL_TOPICS	"*"

struct paxosnl_log;

/**
 * paxosnl_log_open - open a group
 * @logp: set to the handle, or to NULL if there is no memory
 * @group: name of the group
 *
 * If the network namespace of the calling thread lacks the group, or the process lacks
 * CAP_NET_ADMIN, the handle uses the service's socket /run/paxos/GROUP/write. If it may use only
 * /run/paxos/GROUP/read, values, locks and an application that saves are refused with EPERM.
 * PAXOS_RUN_DIR replaces /run/paxos. The handle asks the service for a channel and for snapshots,
 * and any call may then wait for the answer, as it would for a disk.
 *
 * Inside "paxosctl sandbox", the handle is at the node PAXOS_NODE of that sandbox.
 *
 * @logp is set even if the call fails. In that case, get the reason from paxosnl_log_error(), and
 * then call paxosnl_log_close(). Both functions accept NULL.
 *
 * Return: PAXOSNL_OK; PAXOSNL_REFUSED if there is no such group, or with EACCES or EPERM if the
 * process may not use it; or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_open(struct paxosnl_log **logp, const char *group);

/**
 * paxosnl_log_open_channel - open the group of a channel, without netlink and without privileges
 * @logp: as in paxosnl_log_open()
 * @fd: descriptor of a channel with the right to read, see paxosnl_channel_open_rights(). The
 *	handle makes its own copy. Several handles may use the same channel.
 *
 * The handle works in any namespace. It differs from other handles in three ways:
 *
 * - Unless the channel has the right to submit, values and locks are refused with EPERM, and
 *   paxosnl_log_resolve() cannot close a session.
 * - It cannot save snapshots. It loads them if the process can read the node's directory.
 * - After the group is stopped or deleted, its calls fail with ENODEV, even if the group starts
 *   again. Close the handle and @fd, and get a new channel.
 *
 * Return: PAXOSNL_OK; PAXOSNL_REFUSED if the channel may not read, has too many handles, or its
 * group is gone; or PAXOSNL_FAILED, for example if @fd is no channel.
 */
enum paxosnl_status paxosnl_log_open_channel(struct paxosnl_log **logp, int fd);

/**
 * paxosnl_log_close - close a handle and its locks
 * @log: the handle, or NULL
 *
 * Blocks until the values that were submitted without a callback are decided and the locks are
 * released, or until they time out (see paxosnl_log_set_timeout()). It does not wait for values
 * while a new application has yet to register in the log. No callback is called, and a value whose
 * callback is still due may or may not be applied. To learn whether the values are applied, call
 * paxosnl_log_flush() first.
 */
void paxosnl_log_close(struct paxosnl_log *log);

/**
 * paxosnl_log_error - get the text of the last error
 * @log: the handle
 *
 * Return: the text, valid until the next call on the handle or its locks.
 */
const char *paxosnl_log_error(const struct paxosnl_log *log);

/**
 * paxosnl_log_set_timeout - set how long later calls wait for the group
 * @log: the handle
 * @timeout: longest wait in ms for each value or barrier; the default is 10,000
 *
 * Values get their results in the order in which they were submitted. So the handle checks only the
 * timeout of the oldest value in flight. When that value times out, all later values fail with it.
 */
void paxosnl_log_set_timeout(struct paxosnl_log *log, unsigned int timeout);

/**
 * paxosnl_log_run - wait for work, and do it
 * @log: the handle
 * @timeout: longest wait in ms, 0 = do not wait
 *
 * Returns when it has done some work or when a signal arrives. It waits for at most one second,
 * even if @timeout is longer. So call the function in a loop.
 *
 * The errors below occur only if the handle has an application. An application is a set of
 * callbacks that apply the values of the log. See paxosnl_log_follow().
 *
 * After the following errors, the program can go on using the handle:
 *
 * - ENOSPC or another error of the disk: a snapshot could not be saved. The application still gets
 *   values, and the handle tries again later.
 * - ENOENT: the group no longer exists on this host, perhaps only because it is being restarted.
 *
 * After the following errors, the handle gives up its locks and elections. Close it, and discard
 * the application's state:
 *
 * - ECANCELED: a callback of the application has failed. But if that was a save, the handle goes
 *   on, and paxosnl_log_stalled() returns NULL.
 * - EBADMSG: the snapshot is damaged.
 * - EMEDIUMTYPE: the group or its snapshot belongs to an application with another name or topic.
 * - ENODEV: the handle was made from a channel, whose group was stopped or deleted.
 * - ESTALE: the group was replaced by another group with the same name, or the state of an
 *   application does not come from this log.
 * - ERANGE: values were trimmed before the application got them, and the application has no
 *   callback that could load a snapshot instead.
 *
 * Return: PAXOSNL_OK, even if there was no work; or an error with errno set.
 */
enum paxosnl_status paxosnl_log_run(struct paxosnl_log *log, unsigned int timeout);

/**
 * paxosnl_log_fd - get a descriptor for poll() or epoll
 * @log: the handle
 *
 * Call paxosnl_log_run() with a timeout of 0 whenever the descriptor is readable. The descriptor
 * also becomes readable when a timer of the handle expires.
 *
 * Return: the descriptor, which belongs to the handle and never changes; or -1 with errno set.
 */
int paxosnl_log_fd(struct paxosnl_log *log);

/**
 * paxosnl_log_set_epoll - let the handle keep its descriptors in the program's epoll set
 * @log: the handle
 * @epoll: the set
 * @data: the events of these descriptors have this pointer as their data
 *
 * This costs less than paxosnl_log_fd(), because the handle needs no set and no timer of its own.
 * Wait for at most paxosnl_log_wait_time(). Call paxosnl_log_run() with a timeout of 0 after such
 * an event, and whenever that time is 0. paxosnl_log_close() removes the descriptors, in the
 * process that has made this call. So a program that becomes a daemon calls it after its fork().
 *
 * Return: PAXOSNL_OK, or PAXOSNL_FAILED with errno set. A handle has only one set: this function
 * and paxosnl_log_fd() fail with EEXIST after each other.
 */
enum paxosnl_status paxosnl_log_set_epoll(struct paxosnl_log *log, int epoll, void *data);

/**
 * paxosnl_log_wait_time - tell how long the program may wait for the handle's descriptors
 * @log: the handle
 *
 * Each call on the handle or its locks may shorten the time, so ask before each wait.
 *
 * Return: the time in ms, 0 = paxosnl_log_run() is due, INT_MAX = no timer is near.
 */
int paxosnl_log_wait_time(const struct paxosnl_log *log);

/*
 * Appending values
 *
 * All nodes apply each value of a handle exactly once. They apply the values in the order in which
 * the program appended them. This holds even if the leader changes.
 *
 * Suppose that values A and B are in flight, and that A was appended first. If A gets a result
 * other than PAXOSNL_OK, then B does not get PAXOSNL_OK either. B can be applied only if A is
 * applied, too.
 */

/**
 * struct paxosnl_receipt - the result of a value or of a barrier
 * @status: the result
 * @error: the cause as a positive errno, for example ETIMEDOUT or ENOSPC; 0 for PAXOSNL_OK
 * @instance: position of the value in the log; 0 if no position is known, for example because that
 *	part of the log is already trimmed
 * @client: id of the client that made the value; 0 if appending the value ended with
 *	PAXOSNL_REFUSED or PAXOSNL_FAILED. Together, @client and @sequence identify the value, both
 *	in the log and for paxosnl_log_resolve().
 * @sequence: the client's number of the value
 * @why: text for @error; valid until the callback returns, or until the next call on the handle
 */
struct paxosnl_receipt {
	enum paxosnl_status status;
	int error;
	uint64_t instance;
	uint64_t client;
	uint64_t sequence;
	const char *why;
};

typedef void (*paxosnl_done_cb)(const struct paxosnl_receipt *receipt, void *data);

/**
 * paxosnl_log_append - append a value, and block until it has a result
 * @log: the handle
 * @topic: topic of the value, NULL = none
 * @value: bytes of the value
 * @length: number of bytes, at most PAXOS_VALUE_MAX; a topic lowers this limit by
 *	strlen(@topic) + 1
 * @receipt: set to the result, or NULL
 *
 * When this call returns, the handle's application (see paxosnl_log_follow()) may not have the
 * value yet. paxosnl_log_sync() waits until the application has the value.
 *
 * Return: the status of the receipt. PAXOSNL_REFUSED with EDQUOT means that the group has no room
 * to keep the value, see "kept-size" in paxosctl(8). The value is then not submitted.
 */
enum paxosnl_status paxosnl_log_append(struct paxosnl_log *log, const char *topic,
				       const void *value, size_t length,
				       struct paxosnl_receipt *receipt);

/**
 * paxosnl_log_submit - append a value without waiting
 * @log: the handle
 * @topic: as in paxosnl_log_append()
 * @value: bytes of the value; the function copies them
 * @length: as in paxosnl_log_append()
 * @done: called once with the result of the value, unless this function fails. If @done is NULL,
 *	paxosnl_log_flush() reports a failure of the value.
 * @data: passed to @done
 *
 * The value is only queued. The next time that the handle runs, it sends all queued values.
 *
 * Return: PAXOSNL_OK; PAXOSNL_FAILED; or PAXOSNL_REFUSED with EAGAIN if the limit PAXOSNL_IN_FLIGHT
 * is reached. After EAGAIN, call paxosnl_log_run() and try again. EDQUOT is as in
 * paxosnl_log_append(), and the values that were queued before go on.
 */
enum paxosnl_status paxosnl_log_submit(struct paxosnl_log *log, const char *topic,
				       const void *value, size_t length, paxosnl_done_cb done,
				       void *data);

/**
 * paxosnl_log_flush - block until each value, command and lock release has a result
 * @log: the handle
 *
 * Return: PAXOSNL_OK, or the first error since the last flush. The function reports an error only
 * if a lock release has failed, or if a value without a callback has failed. An error does not mean
 * that all values have failed: some may have been applied.
 */
enum paxosnl_status paxosnl_log_flush(struct paxosnl_log *log);

/**
 * paxosnl_log_resolve - block until it is certain whether a value is applied
 * @log: any handle of the group, even in another process or on another node
 * @receipt: the caller sets the fields "client" and "sequence" to identify the value; the function
 *	fills in the result
 *
 * If the value is not applied yet, the function closes the session of the value's client. After
 * that close, neither this value nor any later value of the client can be applied. Call the
 * function within ten minutes of appending the value, because nodes forget idle clients.
 *
 * Return:
 * * PAXOSNL_OK if the value is applied.
 * * PAXOSNL_REFUSED if the value will never be applied, so the program may append it again.
 * * PAXOSNL_NOT_KNOWN if the group has not answered, or if another error prevents an answer.
 * * PAXOSNL_NOT_KNOWN with ESTALE if the group has forgotten the client.
 * * PAXOSNL_FAILED if the client or the sequence in @receipt is 0, or if the caller is a callback.
 */
enum paxosnl_status paxosnl_log_resolve(struct paxosnl_log *log, struct paxosnl_receipt *receipt);

/**
 * paxosnl_log_resolve_begin - do the same as paxosnl_log_resolve() without waiting
 * @log: any handle of the group
 * @client: from the receipt of the value
 * @sequence: from the receipt of the value
 * @done: called once with the result, unless this function fails
 * @data: passed to @done
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_resolve_begin(struct paxosnl_log *log, uint64_t client,
					      uint64_t sequence, paxosnl_done_cb done, void *data);

/*
 * Following the log
 *
 * An application gets each value once, in the same order on all nodes. If the application builds a
 * state from the values, the handle saves that state in a snapshot before the log is full. When the
 * application needs values that are already trimmed, the handle loads a snapshot instead. Set the
 * option "trim auto" for a group with such an application.
 */

/**
 * struct paxosnl_entry - one decided instance
 * @group_id: id of the group
 * @group: name of the group
 * @instance: the instance; 0 = the struct holds no entry, and only reports the trim point in
 *	@trimmed
 * @client: client that made the value
 * @sequence: the client's number of the value, from 1
 * @digest: keyed hash of kind, length and bytes
 * @kind: enum paxos_kind
 * @length: length of the value in bytes
 * @value: bytes of the value, without a terminating zero
 * @hash: running hash of the log at this instance, equal on all nodes
 * @previous: instance of the previous entry. This is @instance - 1, unless a recovery of the group
 *	has left a gap in the instance numbers.
 * @trimmed: the trim point, if paxosnl_entry_dump() skipped trimmed instances just before this
 *	entry; otherwise 0
 * @topic: topic of the value, NULL = none; set only in entries that are passed to an application
 */
struct paxosnl_entry {
	uint32_t group_id;
	const char *group;
	uint64_t instance;
	uint64_t client;
	uint64_t sequence;
	uint64_t digest;
	uint32_t kind;
	uint32_t length;
	const void *value;
	uint64_t hash;
	uint64_t previous;
	uint64_t trimmed;
	const char *topic;
};

typedef int (*paxosnl_entry_cb)(const struct paxosnl_entry *entry, void *data);

/* Writes or reads the whole state of an application. Returns 0 on success. Must not close @file. */
typedef int (*paxosnl_state_cb)(FILE *file, void *data);

#define PAXOSNL_FROM_OLDEST	UINT64_MAX

/**
 * struct paxosnl_application - the functions of an application; each returns 0 on success
 * @apply: apply one value; this must have the same effect on all nodes. The entry is valid until
 *	the function returns.
 * @save: write the state into a snapshot; NULL = this process makes no snapshots. A node has only
 *	one snapshot, so only one application of a group may have a state. The snapshot records
 *	@topic, and an application with another topic can neither load nor replace it. An
 *	application that sets @save must also set @load.
 * @load: replace the state with a state that @save wrote. @save may have run on another node. The
 *	handle may call @load at any time. NULL = the application has no state.
 * @topic: @apply gets only the values with this topic; NULL = only the values without a topic;
 *	PAXOSNL_ALL_TOPICS = all values
 * @from: first instance to pass to @apply; must be 0 if @load is set. 0 = begin at the start of
 *	the log. If a value of the topic from there on is no longer on this node, paxosnl_log_run()
 *	fails with ERANGE. PAXOSNL_FROM_OLDEST = begin with the oldest value that the node has.
 */
struct paxosnl_application {
	paxosnl_entry_cb apply;
	paxosnl_state_cb save;
	paxosnl_state_cb load;
	const char *topic;
	uint64_t from;
};

/**
 * paxosnl_log_follow - attach an application to a handle
 * @log: the handle; it can have only one application
 * @app: the application, whose state must be empty; the function copies this struct
 * @data: passed to the functions of @app
 *
 * Whenever the handle runs, it passes new values to the application. If @app->save is set, the
 * handle saves a snapshot as soon as it has read the first entries. It saves another snapshot
 * whenever the entries since the last snapshot fill a quarter of the log, or a member needs one.
 *
 * Return: PAXOSNL_OK or an error. A call that fails changes nothing.
 */
enum paxosnl_status paxosnl_log_follow(struct paxosnl_log *log,
				       const struct paxosnl_application *app, void *data);

/* Writes or reads the whole state of an application. Returns 0 on success. Must not close @fd. */
typedef int (*paxosnl_file_cb)(int fd, void *data);

/**
 * struct paxosnl_service - an application with more options; each function returns 0 on success
 * @size: zero the structure, and set this field to its sizeof
 * @name: recorded in each snapshot, like @topic. An application with another name can neither load
 *	nor replace the snapshot. NULL = none, as in struct paxosnl_application.
 * @topic: as in struct paxosnl_application
 * @instance: the state that the application already has includes the log up to this instance,
 *	0 = the state is empty
 * @hash: running hash at @instance, which shows that the state comes from this log; 0 = no check
 * @apply: as in struct paxosnl_application
 * @save: write the state into an empty regular file; NULL = this process makes no snapshots
 * @load: replace the state with one that @save wrote. The file is regular, verified, at offset 0,
 *	and contains nothing else. NULL = fail with ERANGE if the log does not reach back to
 *	@instance. An application that sets @save must also set @load.
 * @freeze: NULL = the handle waits for @save. Otherwise it calls @freeze, which quickly fixes a
 *	copy of the state, for example by a read transaction or by fork(). A thread of the library
 *	then calls @save with the same file, while the handle goes on applying values. Each
 *	successful @freeze is followed by one @save, before any other @freeze or @load, and before
 *	paxosnl_log_close() returns. That thread blocks all signals and has no real-time priority,
 *	and @save must not use the handle. @freeze may also write the state, and leave @save nothing
 *	to do.
 *
 * An application that keeps its state on disk stores paxosnl_log_instance() and paxosnl_log_hash()
 * in the same transaction as each change by @apply or @load, and passes them here at its next
 * start.
 */
struct paxosnl_service {
	uint32_t size;
	const char *name;
	const char *topic;
	uint64_t instance;
	uint64_t hash;
	paxosnl_entry_cb apply;
	paxosnl_file_cb save;
	paxosnl_file_cb load;
	paxosnl_file_cb freeze;
};

/**
 * paxosnl_log_serve - like paxosnl_log_follow(), for a struct paxosnl_service
 * @log: the handle; it can have only one application
 * @service: the application; the function copies this struct and its strings
 * @data: passed to the functions of @service
 *
 * An application with an instance gets the values after that instance, and loads a snapshot only if
 * the node cannot deliver them any more. All that this header says of applications holds here too.
 *
 * Return: PAXOSNL_OK or an error. A call that fails changes nothing.
 */
enum paxosnl_status paxosnl_log_serve(struct paxosnl_log *log,
				      const struct paxosnl_service *service, void *data);

/**
 * paxosnl_log_serve_streams - like paxosnl_log_serve(), but without a temporary copy of the state
 * @log: the handle; it can have only one application
 * @service: the application, without "save" and "load". Its "freeze" gets the descriptor -1.
 * @save: write the state into a stream, which cannot seek. Any write may fail, even the first.
 * @load: replace the state with one from a stream of verified bytes. Unless it is empty, the stream
 *	can seek, which tells its size. Any read may fail. The function must then fail too, and
 *	leave the state as it was. It may also do that and return -ENOSPC, and is then called again
 *	after a pause. Another thread may read the stream until the function returns.
 * @data: passed to the functions
 *
 * Return: PAXOSNL_OK or an error. A call that fails changes nothing.
 */
enum paxosnl_status paxosnl_log_serve_streams(struct paxosnl_log *log,
					      const struct paxosnl_service *service,
					      paxosnl_state_cb save, paxosnl_state_cb load,
					      void *data);

/**
 * paxosnl_log_instance - tell how far the application has got in the log
 * @log: the handle
 *
 * Return: the last instance that was applied or skipped, 0 = none. In the functions "apply" and
 * "load" of the application, the instance of the entry or the snapshot.
 */
uint64_t paxosnl_log_instance(const struct paxosnl_log *log);

/**
 * paxosnl_log_hash - get the running hash of the log at paxosnl_log_instance()
 * @log: the handle
 *
 * A handle that goes through the service's socket has other hashes than a privileged one.
 *
 * Return: the hash, for &paxosnl_service.hash; 0 = none.
 */
uint64_t paxosnl_log_hash(const struct paxosnl_log *log);

/**
 * paxosnl_log_durable - report that the application has flushed its state up to an instance
 * @log: the handle of an application with "save"
 * @instance: a value of paxosnl_log_instance() that the application has stored with its state and
 *	paxosnl_log_hash(), so that a power cut loses none of the three; 0 = none yet
 *
 * Call this right after paxosnl_log_serve(), with 0 if in doubt, and after each flush. From the
 * first call on, the node trims its log by these reports, and the handle calls "save" only if a
 * member, a backup or the program asks for the state. The call only notes the number, and "apply"
 * and "load" may make it.
 *
 * An application whose files are lost or damaged begins with &paxosnl_service.instance 0. It then
 * gets the log from its start, or a state from the node or a member. Until then it gets nothing.
 *
 * Return: PAXOSNL_OK; or PAXOSNL_FAILED, for example if the application has an instance and no
 * hash.
 */
enum paxosnl_status paxosnl_log_durable(struct paxosnl_log *log, uint64_t instance);

/**
 * paxosnl_log_withdraw - report that the next start would not find the flushed state
 * @log: as for paxosnl_log_durable()
 *
 * Call this if the files of a running application are deleted or replaced. No node relies on its
 * positions any more, and the handle saves snapshots instead, the first one at once. The next
 * paxosnl_log_durable() with an instance above 0 ends that.
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_withdraw(struct paxosnl_log *log);

/**
 * enum paxosnl_quarantine - what an application has found to be bad
 * @PAXOSNL_STATE_DAMAGED: its files. Until its next paxosnl_log_durable(), they count as no copy,
 *	and the handle saves nothing. A save that is under way fails. Earlier snapshots stay in use.
 * @PAXOSNL_STATE_DIVERGED: its state differs from that of the other hosts. In addition, the node
 *	sets its snapshot aside for good, and ends the transfers of it.
 * @PAXOSNL_SNAPSHOT_DAMAGED: the state that "load" is reading, although all reads have succeeded.
 *	"load" must then fail, and leave the application's state as it was. The node sets the
 *	snapshot aside, and the handle waits for that of another member.
 */
enum paxosnl_quarantine {
	PAXOSNL_STATE_DAMAGED = 1,
	PAXOSNL_STATE_DIVERGED,
	PAXOSNL_SNAPSHOT_DAMAGED
};

/**
 * paxosnl_log_quarantine - keep a bad state or snapshot from being copied
 * @log: the handle of an application with "save"; for a state, as for paxosnl_log_durable()
 * @what: what is bad
 *
 * The application goes on getting values. It may repeat the call, and makes it in place of the
 * first paxosnl_log_durable() if it starts with a bad state. After a call from a callback, or while
 * the service is away, the node learns of it in a later paxosnl_log_run().
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED. If the node's files cannot be changed, paxosnl_log_run()
 * may return that error, and the handle tries again.
 */
enum paxosnl_status paxosnl_log_quarantine(struct paxosnl_log *log, enum paxosnl_quarantine what);

/**
 * paxosnl_log_durable_due - tell whether the application should flush and report its position now
 * @log: the handle
 *
 * Ask after each paxosnl_log_run(). Locks and other topics fill the log too, so store the instance
 * and the hash even if "apply" has not run.
 *
 * Return: true if the entries since the last report fill an eighth of the log, or it is filling.
 */
bool paxosnl_log_durable_due(const struct paxosnl_log *log);

/**
 * paxosnl_log_journaled - tell up to which instance this node's journal has the log as decided
 * @log: the handle
 * @instance: set to that instance; at a node without a journal, to the last decided one
 *
 * "apply" gets an entry before the journal knows it as decided. If a power cut leaves a later state
 * than log, and the group is recovered from this node, that state is of no use. So flush a state
 * only when @instance has reached it. A state from "load" need not wait.
 *
 * The journal follows within a tenth of a second and one write, unless its disk hangs or has
 * failed. No event tells of that, so ask again after a pause. If a recovery has lost entries that
 * the application has got, @instance stays below them.
 *
 * Return: as paxosnl_log_info().
 */
enum paxosnl_status paxosnl_log_journaled(struct paxosnl_log *log, uint64_t *instance);

/**
 * paxosnl_log_pause - keep further entries from the application, or pass them on again
 * @log: a handle with an application
 * @paused: true = from the handle's next run on, it calls neither "apply" nor "load"
 *
 * This bounds what an application has not flushed. One run applies at most 1,024 entries. Locks,
 * saves and durable positions go on during the pause. Commands and barriers wait, and may time out.
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_pause(struct paxosnl_log *log, bool paused);

typedef void (*paxosnl_progress_cb)(void *data);

/**
 * paxosnl_log_set_progress - let the program do short work while a snapshot is prepared
 * @log: a handle with an application
 * @progress: gets the application's data, or NULL
 *
 * Before it calls "load", the handle verifies and copies the snapshot, which takes seconds for each
 * GiB. Meanwhile it calls @progress for each block. The rules for all callbacks apply.
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_set_progress(struct paxosnl_log *log, paxosnl_progress_cb progress);

/**
 * paxosnl_log_lineage - get a number that identifies the log at paxosnl_log_instance()
 * @log: the handle of an application that has called paxosnl_log_durable()
 *
 * Unlike paxosnl_log_hash(), the number can still be checked when the instance is trimmed. Store it
 * with the instance and the hash. It is the same for all nodes and users.
 *
 * Return: the number; 0 = not known.
 */
uint64_t paxosnl_log_lineage(const struct paxosnl_log *log);

/**
 * paxosnl_log_set_lineage - tell the lineage of the state with which an application resumes
 * @log: the handle, after paxosnl_log_serve() and before it runs
 * @lineage: paxosnl_log_lineage() at &paxosnl_service.instance, 0 = not known
 *
 * If that instance is trimmed, a state of another log then gives ESTALE, and one of this log
 * resumes even if the node has lost its record of the durable position.
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_set_lineage(struct paxosnl_log *log, uint64_t lineage);

/**
 * paxosnl_log_stalled - tell why the application gets no values
 * @log: the handle
 *
 * The application gets no values while the node waits for a snapshot, or has not joined its group
 * yet. paxosnl_log_run() does not report these conditions as errors.
 *
 * Return: a text for the operator, or NULL if nothing keeps the application from getting values.
 */
const char *paxosnl_log_stalled(const struct paxosnl_log *log);

#define PAXOSNL_REPORT_MAX	255	/* longest text or remedy of a report in bytes */

/**
 * enum paxosnl_health - how an application does, see paxosnl_log_report()
 * @PAXOSNL_HEALTH_GOOD: it works
 * @PAXOSNL_HEALTH_WARNING: it works, but needs attention
 * @PAXOSNL_HEALTH_FAULT: it does not do its share on this host, so no other host should restart
 * @PAXOSNL_HEALTH_ALARM: it has a fault that is the same on all hosts, such as a full quota, and
 *	that a restart neither cures nor makes worse
 */
enum paxosnl_health {
	PAXOSNL_HEALTH_GOOD,
	PAXOSNL_HEALTH_WARNING,
	PAXOSNL_HEALTH_FAULT,
	PAXOSNL_HEALTH_ALARM
};

/**
 * paxosnl_log_report - tell "paxosctl group health" how the application does on this host
 * @log: the handle
 * @health: the verdict
 * @text: what is wrong, and with which program; may be NULL with PAXOSNL_HEALTH_GOOD
 * @remedy: what the operator should do, or NULL
 *
 * The report replaces the handle's previous one, and lasts until the handle is closed or its
 * process ends, even if a child of fork() lives on. Repeating a report costs little. Up to 16
 * handles of a node can report. Only a handle's first report waits for the service, for at most a
 * second. A callback may call the function; it does not wait, and gets only an error that is known
 * already. A running handle passes the report on again after a restart of the service or the
 * group, so their absence is no error.
 *
 * Return: PAXOSNL_OK; PAXOSNL_REFUSED with EPERM if the handle may only read; or PAXOSNL_FAILED,
 * with EINVAL for an empty or too long text, with EOPNOTSUPP if the handle was made from a channel,
 * with EUSERS if too many handles report, or with the error of the node's directory. After the last
 * two, the handle keeps trying, and each call fails until the report is taken.
 */
enum paxosnl_status paxosnl_log_report(struct paxosnl_log *log, enum paxosnl_health health,
				       const char *text, const char *remedy);

/**
 * paxosnl_log_alive - give a sign of life, as to a watchdog
 * @log: the handle of an application with "save"
 *
 * After the first call, the application counts as hung whenever it has made none for 20 seconds.
 * "paxosctl group health" then fails, and the members do not rely on this host's state. So call
 * this about once a second, unless a thread of the application waits for its disk. A long callback,
 * such as "load", calls it whenever it has got further. A call costs little, and does not wait for
 * the service.
 *
 * Each handle is watched by itself, and counts among the 16 that can report. paxosnl_log_report()
 * tells whether the handle has got such a place.
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_alive(struct paxosnl_log *log);

/**
 * paxosnl_log_set_size - tell the size of the application's state
 * @log: the handle of an application with "save"
 * @bytes: about as many as "save" would write now, 0 = not known
 * @fd: any descriptor on the file system that has the application's files, or -1; it is not kept
 *
 * "paxosctl group health" then warns if the disk or the log is too small for a save or a rebuild.
 * The call only notes the numbers, and a callback may make it.
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_set_size(struct paxosnl_log *log, uint64_t bytes, int fd);

/**
 * paxosnl_log_rebuild_lacks - get the free bytes that the node's disk lacks for a rebuild
 * @log: the handle, after paxosnl_log_set_size()
 * @bytes: what "load" would write; this counts if the application's files are on that disk
 *
 * A rebuild stores a fetched snapshot in the node's directory. Ask before you give up a damaged
 * state that is still of use.
 *
 * Return: 0 if the room suffices, or is not known.
 */
uint64_t paxosnl_log_rebuild_lacks(const struct paxosnl_log *log, uint64_t bytes);

/**
 * enum paxosnl_scrub_result - what a scrub of the application's state has found
 * @PAXOSNL_SCRUB_NONE: no scrub has ended yet
 * @PAXOSNL_SCRUB_INTACT: no fault
 * @PAXOSNL_SCRUB_DAMAGED: the stored state is damaged
 * @PAXOSNL_SCRUB_DIFFERS: the replicas differ
 * @PAXOSNL_SCRUB_SKIPPED: the state could not be checked
 */
enum paxosnl_scrub_result {
	PAXOSNL_SCRUB_NONE,
	PAXOSNL_SCRUB_INTACT,
	PAXOSNL_SCRUB_DAMAGED,
	PAXOSNL_SCRUB_DIFFERS,
	PAXOSNL_SCRUB_SKIPPED,
};

/**
 * struct paxosnl_scrub - the argument of paxosnl_log_scrub()
 * @size: the caller sets this to sizeof(struct paxosnl_scrub)
 * @result: enum paxosnl_scrub_result of the last scrub that has ended
 * @served: the value of @request when that scrub began
 * @done: bytes that the running scrub has verified
 * @total: bytes that it has to verify, 0 = none runs
 * @interval: set to the group's setting "scrub" in ms, 0 = off
 * @request: set to a number that changes when an operator asks for a scrub, 0 = none has asked
 */
struct paxosnl_scrub {
	uint32_t size;
	uint32_t result;
	uint64_t served;
	uint64_t done;
	uint64_t total;
	uint64_t interval;
	uint64_t request;
};

/**
 * paxosnl_log_scrub - tell how the application's scrub goes, and learn when the next one is due
 * @log: the handle of an application with "save"
 * @scrub: the progress, and the place for the plan
 *
 * An application that keeps its state on disk verifies it once in each @scrub->interval, and
 * whenever @scrub->request differs from the value that it has served last. It calls this function
 * about four times a second. From the first call on, "paxosctl group scrub" waits for its result.
 * Explain a bad result with paxosnl_log_report() before you pass it here.
 *
 * A call costs little. Only the first one may wait, as for paxosnl_log_report(). While the group is
 * stopped, the plan stays as it was.
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_scrub(struct paxosnl_log *log, struct paxosnl_scrub *scrub);

/**
 * paxosnl_log_sync - block until the application has the latest state
 * @log: the handle
 *
 * When this function returns PAXOSNL_OK, the application has every value that was appended with the
 * result PAXOSNL_OK before the call. The application also has every value that any program had read
 * before the call. This includes the values that programs on other nodes appended or read. So a
 * read of the application's state is then linearizable.
 *
 * Return: PAXOSNL_OK; PAXOSNL_NOT_KNOWN if no leader has answered in time, or if the application
 * has not caught up in time; or an error of paxosnl_log_run().
 */
enum paxosnl_status paxosnl_log_sync(struct paxosnl_log *log);

/**
 * paxosnl_log_barrier - do the same as paxosnl_log_sync() without waiting
 * @log: the handle
 * @done: called once with the result, unless this function fails
 * @data: passed to @done
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_barrier(struct paxosnl_log *log, paxosnl_done_cb done, void *data);

/**
 * paxosnl_log_save - save a snapshot of the application now, for example for a backup
 * @log: the handle
 *
 * If the application has the function "freeze", the handle runs until the snapshot is complete.
 *
 * Return: PAXOSNL_OK if the snapshot is durable, or an error.
 */
enum paxosnl_status paxosnl_log_save(struct paxosnl_log *log);

/**
 * paxosnl_log_save_begin - let the handle do paxosnl_log_save() when it runs
 * @log: the handle
 * @done: called once with the result, unless this function fails. With PAXOSNL_OK, the receipt has
 *	the instance of the snapshot.
 * @data: passed to @done
 *
 * Return: PAXOSNL_OK or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_save_begin(struct paxosnl_log *log, paxosnl_done_cb done,
					   void *data);

/**
 * paxosnl_log_transfer_begin - ask the service to make a voter the leader
 * @log: the handle
 * @node: id of the voter
 * @done: called once with the result, unless this function fails. PAXOSNL_OK says that the voter
 *	leads, and PAXOSNL_NOT_KNOWN that it may yet. Among the errors of a refusal are EPERM if
 *	root has not run "paxosctl service allow GROUP transfer" on this host, EDQUOT after too many
 *	transfers, and ENXIO if @node is no voter.
 * @data: passed to @done
 *
 * Return: PAXOSNL_OK, PAXOSNL_REFUSED if the handle may only read, or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_transfer_begin(struct paxosnl_log *log, uint32_t node,
					       paxosnl_done_cb done, void *data);

/*
 * Commands: values with a result
 *
 * A command is a value whose result the handle's own application computes. The caller passes a
 * pointer of its own, the "request". The function "apply" gets the request from
 * paxosnl_log_request(), and stores the result there. In the log, a command is an ordinary value.
 */

/**
 * paxosnl_log_execute - append a value, and block until the handle's application has applied it
 * @log: the handle
 * @topic: as in paxosnl_log_append(); the application must get this topic
 * @value: bytes of the value
 * @length: as in paxosnl_log_append()
 * @request: see paxosnl_log_request(); the handle forgets it when the command has ended
 * @receipt: set to the outcome, or NULL
 *
 * Return:
 * * PAXOSNL_OK if "apply" has run for the command.
 * * PAXOSNL_NO_RESULT with ENOMSG if a snapshot has replaced the entry. The state includes the
 *   command's effect, but "apply" never sees the command. This happens only at a node that lags.
 * * PAXOSNL_NO_RESULT with ETIMEDOUT or an error of paxosnl_log_run(), if the application has not
 *   reached the entry. It may still apply the entry later, without the request.
 * * PAXOSNL_FAILED with EMEDIUMTYPE if the group belongs to another application, or with
 *   the error that has ended the application. The command is not submitted.
 * * Otherwise the errors of paxosnl_log_append(). After PAXOSNL_NOT_KNOWN, paxosnl_log_resolve()
 *   tells whether the command is applied, but not its result.
 */
enum paxosnl_status paxosnl_log_execute(struct paxosnl_log *log, const char *topic,
					const void *value, size_t length, void *request,
					struct paxosnl_receipt *receipt);

/**
 * paxosnl_log_execute_begin - do the same as paxosnl_log_execute() without waiting
 * @log: the handle
 * @topic: as in paxosnl_log_execute()
 * @value: bytes of the value; the function copies them
 * @length: as in paxosnl_log_append()
 * @done: called once with the outcome, unless this function fails. Commands end in the order in
 *	which they began.
 * @request: see paxosnl_log_request(); also passed to @done
 *
 * Return: as paxosnl_log_submit(), or an error of paxosnl_log_execute() that submits nothing.
 */
enum paxosnl_status paxosnl_log_execute_begin(struct paxosnl_log *log, const char *topic,
					      const void *value, size_t length,
					      paxosnl_done_cb done, void *request);

/**
 * paxosnl_log_request - tell "apply" whether its entry is a command of this handle
 * @log: the handle
 *
 * Return: the request of that command; NULL if no caller waits for the entry, and outside "apply".
 */
void *paxosnl_log_request(const struct paxosnl_log *log);

/*
 * The leader, the members and recoveries
 *
 * These functions need no privileges, and a callback may call them.
 */

/**
 * struct paxosnl_info - the group, as this node knows it
 * @size: the caller sets this field to the sizeof of the structure
 * @group_id: id of the group, the same on all nodes
 * @node: id of this node
 * @leader: id of the leader, 0 = this node follows none
 * @ballot: ballot of the leader, 0 = none. Each later leader has a higher one, but ballots may
 *	begin anew after a restore or recovery.
 * @members: bit N - 1 is set if node N is a member, with or without a vote; includes this node
 * @voters: likewise, for the voters
 * @recovery: instance at which the log goes on after the last restore or recovery, 0 = there was
 *	none. That instance may not be decided yet.
 *
 * Nodes learn these facts at different times, so "apply" must not let them change the state.
 */
struct paxosnl_info {
	uint32_t size;
	uint32_t group_id;
	uint32_t node;
	uint32_t leader;
	uint64_t ballot;
	uint64_t members;
	uint64_t voters;
	uint64_t recovery;
};

/**
 * paxosnl_log_info - get the leader and the members, without asking another node
 * @log: the handle
 * @info: the result
 *
 * To watch for changes, call this function whenever the handle has run. After its first call,
 * paxosnl_log_run() returns, and paxosnl_log_fd() is readable, whenever the result may differ.
 *
 * Return: PAXOSNL_OK; PAXOSNL_REFUSED with ENOENT while the group is stopped; or another error.
 */
enum paxosnl_status paxosnl_log_info(struct paxosnl_log *log, struct paxosnl_info *info);

/**
 * paxosnl_log_recovery - tell which restore or recovery the application has passed last
 * @log: a handle with an application
 * @instance: set to the instance at which the log went on after that recovery, 0 = there was none
 *	up to paxosnl_log_instance()
 *
 * The result depends only on the log and on paxosnl_log_instance(). So in "apply" it is the same on
 * all nodes, also in a replay and after "load". Keep it in the state: if "apply" gets another one,
 * values that programs had seen may have been lost just before this entry.
 *
 * Call the function once before the handle runs. In "apply" it then does not fail.
 *
 * Return: as paxosnl_log_info().
 */
enum paxosnl_status paxosnl_log_recovery(struct paxosnl_log *log, uint64_t *instance);

/*
 * Locks and elections
 *
 * A lock has a queue of claims, and the first claim in the queue holds the lock. Each claim has a
 * time to live, and expires unless it is renewed within that time. The handle renews a claim
 * whenever a quarter of that time has passed, but it can do so only while it runs.
 *
 * An election is a lock whose claims each carry a text, such as an address. A lock and an election
 * are unrelated even if they have the same name.
 *
 * A process can be paused right after it has checked that it holds a lock, and can lose the lock
 * during the pause. After the pause, the process still uses the resource that the lock protects. To
 * guard against this, send the lock's fencing token (see paxosnl_lock_token()) with each request to
 * the resource. The resource must remember the highest token that it has seen, and refuse requests
 * with a lower token.
 */

struct paxosnl_lock;

/**
 * enum paxosnl_lock_state - the state of a claim, as the process that owns it sees it
 * @PAXOSNL_LOCK_WAITING: the claim does not hold the lock yet
 * @PAXOSNL_LOCK_HELD: the claim holds the lock
 * @PAXOSNL_LOCK_LOST: the claim held the lock, but was not renewed in time, or the handle's
 *	application has ended. This state is final.
 * @PAXOSNL_LOCK_DENIED: the claim will not get the lock, and paxosnl_lock_wait() says why. This
 *	state is final.
 */
enum paxosnl_lock_state {
	PAXOSNL_LOCK_WAITING,
	PAXOSNL_LOCK_HELD,
	PAXOSNL_LOCK_LOST,
	PAXOSNL_LOCK_DENIED,
};

/**
 * paxosnl_lock_open - join the queue of a lock, without waiting
 * @log: the handle
 * @name: name of the lock
 * @ttl: time to live in ms; it should be many times as long as a change of the leader takes
 * @lockp: set to the claim, or to NULL on error
 *
 * Each call makes a new claim. So if a program opens the same lock twice, its second claim waits
 * until its first claim is released.
 *
 * Return: PAXOSNL_OK or an error. A call that fails changes nothing.
 */
enum paxosnl_status paxosnl_lock_open(struct paxosnl_log *log, const char *name, unsigned int ttl,
				      struct paxosnl_lock **lockp);

/**
 * paxosnl_lock_try - ask for a lock only if it is free, without waiting
 * @log: the handle
 * @name: name of the lock
 * @ttl: as in paxosnl_lock_open()
 * @lockp: set to the claim, or to NULL on error
 *
 * Call paxosnl_lock_wait() to learn whether the claim got the lock. That call takes at most twice
 * the timeout of the handle.
 *
 * Return: as paxosnl_lock_open().
 */
enum paxosnl_status paxosnl_lock_try(struct paxosnl_log *log, const char *name, unsigned int ttl,
				     struct paxosnl_lock **lockp);

/**
 * paxosnl_election_open - enter an election, without waiting
 * @log: the handle
 * @name: name of the election
 * @value: text that other programs can read, such as an address; at most PAXOSNL_NAME_MAX bytes;
 *	NULL = none
 * @ttl: as in paxosnl_lock_open()
 * @lockp: set to the claim, or to NULL on error. This process is elected for as long as the claim
 *	is in the state PAXOSNL_LOCK_HELD.
 *
 * Return: as paxosnl_lock_open().
 */
enum paxosnl_status paxosnl_election_open(struct paxosnl_log *log, const char *name,
					  const char *value, unsigned int ttl,
					  struct paxosnl_lock **lockp);

/**
 * paxosnl_lock_wait - block until a claim holds its lock
 * @lock: the claim
 * @timeout: longest wait in ms; -1 = no limit; 0 = only report the state. A callback may call this
 *	function with a timeout of 0.
 *
 * A signal ends the wait. After a signal or a timeout, the claim keeps its place in the queue.
 *
 * These results mean that the claim is still waiting:
 *
 * - PAXOSNL_REFUSED with EAGAIN: another claim holds the lock.
 * - PAXOSNL_NOT_KNOWN: the group has not answered.
 *
 * These results mean that the claim has ended:
 *
 * - PAXOSNL_REFUSED with EBUSY: paxosnl_lock_try() found that another claim held the lock.
 * - PAXOSNL_REFUSED with ESTALE: the claim held the lock, and has lost it.
 * - PAXOSNL_FAILED with ECANCELED: a callback has closed the claim.
 * - The error of paxosnl_log_run() that has ended the handle's application.
 *
 * A claim from paxosnl_lock_try() also ends if any other error occurs before it gets the lock. This
 * function then returns that error, which may be PAXOSNL_NOT_KNOWN.
 *
 * Return: PAXOSNL_OK if the claim holds the lock; otherwise one of the results above.
 */
enum paxosnl_status paxosnl_lock_wait(struct paxosnl_lock *lock, int timeout);

/**
 * paxosnl_lock_state - get the current state of a claim
 * @lock: the claim
 *
 * Return: the state. It changes to PAXOSNL_LOCK_LOST as soon as the time to live is over, even if
 * the handle has not run.
 */
enum paxosnl_lock_state paxosnl_lock_state(struct paxosnl_lock *lock);

/**
 * paxosnl_lock_token - get the fencing token of a claim
 * @lock: the claim
 *
 * Return: the instance at which the claim got the lock, 0 = the claim never got the lock. Each
 * later holder of the lock has a higher token.
 */
uint64_t paxosnl_lock_token(const struct paxosnl_lock *lock);

/**
 * paxosnl_lock_left - tell how much longer a claim holds its lock if it is not renewed
 * @lock: the claim
 *
 * Begin only work that ends within this time. Even if the handle's application fails, no other
 * claim gets the lock earlier, unless the program closes this one.
 *
 * Return: the time in ms, 0 = the claim does not hold the lock.
 */
unsigned int paxosnl_lock_left(const struct paxosnl_lock *lock);

/**
 * paxosnl_lock_close - release a lock or leave its queue, and free the claim
 * @lock: the claim in any state, or NULL
 *
 * Does not wait. paxosnl_log_flush() waits until the release is decided, for at most the timeout of
 * the handle. The handle repeats a failed release, also after that time, until it is closed.
 *
 * If the handle has already sent values that have no result yet, it submits the release when they
 * have one. So keep running the handle, or flush it.
 */
void paxosnl_lock_close(struct paxosnl_lock *lock);

/**
 * paxosnl_lock_close_begin - do the same as paxosnl_lock_close(), and report the release
 * @lock: the claim in any state
 * @done: called once, within the timeout of the handle, unless this function fails. With
 *	PAXOSNL_OK, the release is decided. Otherwise the handle goes on repeating it.
 * @data: passed to @done
 *
 * Return: PAXOSNL_OK; or PAXOSNL_FAILED, and the claim is still open.
 */
enum paxosnl_status paxosnl_lock_close_begin(struct paxosnl_lock *lock, paxosnl_done_cb done,
					     void *data);

/**
 * struct paxosnl_claim - a place in the queue of a lock or an election
 * @election: the claim is for an election, not for a lock
 * @name: name of the lock or the election
 * @value: in an election, the text that the claim's owner passed to paxosnl_election_open()
 * @node: node of the process that owns the claim
 * @pid: id of that process
 * @ttl: time to live in ms
 * @token: instance at which the claim got the lock, 0 = the claim is still waiting
 * @renewed: instance of the claim's last renewal
 */
struct paxosnl_claim {
	bool election;
	char name[PAXOSNL_NAME_MAX + 1];
	char value[PAXOSNL_NAME_MAX + 1];
	uint32_t node;
	uint32_t pid;
	uint32_t ttl;
	uint64_t token;
	uint64_t renewed;
};

typedef void (*paxosnl_claim_cb)(const struct paxosnl_claim *claim, void *data);

/**
 * paxosnl_log_claims - list the current claims of all locks and elections
 * @log: the handle
 * @cb: called for each claim. The claims for locks come first, and the claims for elections follow.
 *	Both lists are sorted by name, and claims with the same name come in the order of their
 *	queue.
 * @data: passed to @cb
 *
 * This is a linearizable read: the function blocks in paxosnl_log_sync() first.
 *
 * Return: as paxosnl_log_sync() or paxosnl_log_claims_stale(). The result is PAXOSNL_NOT_KNOWN if
 * no quorum confirms a leader in time. After an error, @cb has not been called.
 */
enum paxosnl_status paxosnl_log_claims(struct paxosnl_log *log, paxosnl_claim_cb cb, void *data);

/**
 * paxosnl_log_claims_stale - list the claims as this node knows them, without blocking
 * @log: the handle
 * @cb: as in paxosnl_log_claims()
 * @data: passed to @cb
 *
 * This needs no quorum, so a partitioned node may name a holder that has been replaced. An event
 * loop gets the current claims by calling this function after paxosnl_log_barrier() has succeeded.
 *
 * To watch the claims for changes, call this function after each paxosnl_log_run(). Once the claims
 * have been listed, paxosnl_log_run() returns whenever they may have changed.
 *
 * Return: PAXOSNL_OK; PAXOSNL_FAILED with ENODATA if the node has not joined its group yet, or
 * waits for a snapshot; or another error.
 */
enum paxosnl_status paxosnl_log_claims_stale(struct paxosnl_log *log, paxosnl_claim_cb cb,
					     void *data);

#ifdef __cplusplus
}
#endif

#include "paxosnl_requests.h"

#endif /* PAXOSNL_H */
