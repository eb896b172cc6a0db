/* SPDX-License-Identifier: GPL-2.0 */
/*
 * libpaxosnl - use and configure paxos.ko over generic netlink.
 *
 * Applications need only part 1 of this header. libpaxosnl(3) has a complete program.
 *
 *	open a group			paxosnl_log_open()
 *	append one value, and wait	paxosnl_log_append()
 *	append many values		paxosnl_log_submit(), paxosnl_log_flush()
 *	settle an unknown outcome	paxosnl_log_resolve()
 *	apply each value once		paxosnl_log_follow(), paxosnl_log_run()
 *	read the latest state		paxosnl_log_sync()
 *	take a lock			paxosnl_lock_open(), paxosnl_lock_wait()
 *	elect one process		paxosnl_election_open(), paxosnl_log_claims()
 *	use an event loop		paxosnl_log_fd()
 *
 * Part 2 has the single requests of the kernel, and the parts from which part 1 is made.
 *
 * One thread at a time may use an object, unless a function says otherwise. The library has no
 * threads, no signal handlers and no state outside its objects. Descriptors are closed on exec.
 * After fork() only one of the two processes may use or close an object.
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
 * A struct paxosnl_log is the handle for one group. The process needs CAP_NET_ADMIN. The voters of
 * the group must run "paxosctl leader run".
 *
 * The handle works only inside paxosnl_log_run() and inside the functions that block. During those
 * calls it sends values, renews locks and calls callbacks. A callback must not call any of those
 * functions, nor paxosnl_log_save() or paxosnl_log_claims(): they fail with EDEADLK. A callback
 * must not close the handle either.
 */

/**
 * enum paxosnl_status - the result of a call; paxosctl has the same exit statuses
 * @PAXOSNL_OK: done
 * @PAXOSNL_FAILED: a fault of this program or host, such as a wrong argument or a full disk. No
 *	value was appended.
 * @PAXOSNL_REFUSED: the kernel or the group has refused. No value was appended, so the program may
 *	try again.
 * @PAXOSNL_NOT_KNOWN: the group has not answered. A value may be applied, now or later. Do not
 *	append it again before paxosnl_log_resolve() has returned PAXOSNL_REFUSED.
 *
 * After any result but PAXOSNL_OK, errno has the cause and paxosnl_log_error() has a text.
 */
enum paxosnl_status {
	PAXOSNL_OK,
	PAXOSNL_FAILED,
	PAXOSNL_REFUSED,
	PAXOSNL_NOT_KNOWN,
};

#define PAXOSNL_IN_FLIGHT	1024	/* most values of a handle without a result */
#define PAXOSNL_NAME_MAX	255	/* most bytes in the name of a topic, lock or election */
#define PAXOSNL_TTL_MIN		100	/* shortest time to live of a lock in ms */
#define PAXOSNL_ALL_TOPICS	"*"

struct paxosnl_log;

/**
 * paxosnl_log_open - open a group in the network namespace of the calling thread
 * @logp: set to the handle, even after an error: in that case pass it to paxosnl_log_error() and
 *	close it. It is NULL if there is no memory, and both functions accept that.
 * @group: name of the group
 *
 * Return: PAXOSNL_OK; PAXOSNL_REFUSED if there is no such group; or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_open(struct paxosnl_log **logp, const char *group);

/**
 * paxosnl_log_close - close a handle and its locks
 * @log: the handle, or NULL
 *
 * Blocks until the locks are released, for the handle's timeout at most. Values that are still in
 * flight get no result, and may or may not be applied. So call paxosnl_log_flush() first.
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
 * @timeout: time for each value or barrier in ms; the default is 10,000
 *
 * A value gets its result only after all values that were submitted earlier.
 */
void paxosnl_log_set_timeout(struct paxosnl_log *log, unsigned int timeout);

/**
 * paxosnl_log_run - wait for work, and do it
 * @log: the handle
 * @timeout: longest wait in ms, 0 = do not wait
 *
 * Returns after some work, after a signal, and after a second at the latest. So call it in a loop.
 * The errors below occur only if the handle has an application, see paxosnl_log_follow().
 *
 * Return: PAXOSNL_OK, also if nothing happened. After an error of the disk, such as ENOSPC, the
 * application goes on and saves later. ENOENT means that the group is gone, perhaps for a restart.
 * After the following errors, close the handle and empty the application's state: ECANCELED if a
 * function of the application failed; EBADMSG if the snapshot was damaged; ESTALE if another group
 * has the name now; ERANGE if values were trimmed before an application without a state got them.
 */
enum paxosnl_status paxosnl_log_run(struct paxosnl_log *log, unsigned int timeout);

/**
 * paxosnl_log_fd - get a descriptor for poll() or epoll
 * @log: the handle
 *
 * Call paxosnl_log_run() with a timeout of 0 whenever the descriptor is readable. It also becomes
 * readable for the timers of the handle.
 *
 * Return: the descriptor, which belongs to the handle and never changes; or -1 with errno set.
 */
int paxosnl_log_fd(struct paxosnl_log *log);

/*
 * Appending values
 *
 * All nodes apply the values of a handle once, and in the order of the calls, even if the leader
 * changes. If a value does not get PAXOSNL_OK, neither does any later value that is in flight. Such
 * a later value can be applied only if all values before it are applied.
 */

/**
 * struct paxosnl_receipt - the result of a value or of a barrier
 * @status: the result
 * @error: the cause as a positive errno, for example ETIMEDOUT or ENOSPC; 0 for PAXOSNL_OK
 * @instance: place of the value in the log; 0 = none, or the instance is trimmed already
 * @client: together with @sequence, names the value in its entry and for paxosnl_log_resolve(); 0
 *	if the value was refused or has failed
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
 * @topic: its topic, NULL = none
 * @value: its bytes
 * @length: number of bytes, at most PAXOS_VALUE_MAX; a topic takes strlen(@topic) + 1 of them
 * @receipt: set to the result, or NULL
 *
 * When this call returns, the handle's application (see paxosnl_log_follow()) may not have the
 * value yet. paxosnl_log_sync() waits until it does.
 *
 * Return: the status of the receipt.
 */
enum paxosnl_status paxosnl_log_append(struct paxosnl_log *log, const char *topic,
				       const void *value, size_t length,
				       struct paxosnl_receipt *receipt);

/**
 * paxosnl_log_submit - append a value without waiting
 * @log: the handle
 * @topic: as in paxosnl_log_append()
 * @value: its bytes, which are copied
 * @length: as in paxosnl_log_append()
 * @done: called once with the result, unless this function fails; NULL = paxosnl_log_flush()
 *	reports it
 * @data: passed to @done
 *
 * The value is sent when the handle runs next, together with the others.
 *
 * Return: PAXOSNL_OK; PAXOSNL_REFUSED with EAGAIN if PAXOSNL_IN_FLIGHT values have no result yet,
 * so call paxosnl_log_run() and try again; or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_submit(struct paxosnl_log *log, const char *topic,
				       const void *value, size_t length, paxosnl_done_cb done,
				       void *data);

/**
 * paxosnl_log_flush - block until all values and all releases of locks have a result
 * @log: the handle
 *
 * Return: the first error since the last flush, among the releases and the values without a
 * callback. Other values may have been applied.
 */
enum paxosnl_status paxosnl_log_flush(struct paxosnl_log *log);

/**
 * paxosnl_log_resolve - block until it is certain whether a value is applied
 * @log: any handle of the group, also one of another process or node
 * @receipt: names the value by its client and sequence; set to the result
 *
 * If the value is not applied yet, an entry in the log makes sure that it never will be, nor any
 * later value of its client. Ask within ten minutes, because nodes forget idle clients.
 *
 * Return: PAXOSNL_OK if the value is applied; PAXOSNL_REFUSED if it never will be, so it can be
 * appended again; PAXOSNL_NOT_KNOWN if the group has not answered, or with ESTALE if it has
 * forgotten the client; or PAXOSNL_FAILED.
 */
enum paxosnl_status paxosnl_log_resolve(struct paxosnl_log *log, struct paxosnl_receipt *receipt);

/*
 * Following the log
 *
 * An application gets each value once, in the same order on all nodes. If it builds a state from
 * the values, the handle saves that state before the log is full, and loads it in place of trimmed
 * values. Set "trim after-snapshot" for such a group.
 */

/**
 * struct paxosnl_entry - one decided instance
 * @group_id: id of the group
 * @group: name of the group
 * @instance: the instance, 0 = there is no entry, only @trimmed
 * @client: client that made the value
 * @sequence: the client's number of the value, from 1
 * @digest: keyed hash of kind, length and bytes
 * @kind: enum paxos_kind
 * @length: bytes of the value
 * @value: the bytes, without a final zero
 * @hash: running hash of the log at this instance, equal on all nodes
 * @previous: the instance before this one; it is not @instance - 1 if the group was recovered in
 *	between, because the numbers jump there
 * @trimmed: in a dump, the trim point if the dump skipped trimmed instances before this
 *	entry, 0 = it skipped none
 * @topic: for an application, the topic of the value; NULL = none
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

/**
 * struct paxosnl_application - the functions of an application; each returns 0 on success
 * @apply: apply one value; this must have the same effect on all nodes. The entry is valid until
 *	the function returns.
 * @save: write the state; NULL = this process makes no snapshots. Only one kind of application of
 *	a group may make them.
 * @load: replace the state by one that @save wrote at any node; may be called at any time. NULL =
 *	there is no state.
 * @topic: @apply gets the values with this topic; NULL = those without one; PAXOSNL_ALL_TOPICS =
 *	all values
 * @from: without @load, the first instance that @apply wants; 0 = the oldest one that this node can
 *	deliver, which depends on its trims and snapshots. With 1, @apply gets all values; if that
 *	is no longer possible, paxosnl_log_run() fails with ERANGE.
 */
struct paxosnl_application {
	paxosnl_entry_cb apply;
	paxosnl_state_cb save;
	paxosnl_state_cb load;
	const char *topic;
	uint64_t from;
};

/**
 * paxosnl_log_follow - give the handle an application whose state is empty
 * @log: the handle; it can have one application
 * @app: the application, which is copied
 * @data: passed to the functions of @app
 *
 * The handle calls the functions of @app whenever it runs. If @app has a function to save, the
 * handle saves a snapshot after the first entries, and whenever the entries since the last snapshot
 * fill a quarter of the log.
 *
 * Return: PAXOSNL_OK, or an error; then nothing has changed.
 */
enum paxosnl_status paxosnl_log_follow(struct paxosnl_log *log,
				       const struct paxosnl_application *app, void *data);

/**
 * paxosnl_log_instance - get the instance of the application's state
 * @log: the handle
 *
 * Return: the last instance that was applied or skipped, 0 = none.
 */
uint64_t paxosnl_log_instance(const struct paxosnl_log *log);

/**
 * paxosnl_log_stalled - tell why the application gets no values
 * @log: the handle
 *
 * Waiting for a snapshot, or for the node to join its group, is no error of paxosnl_log_run().
 *
 * Return: a text for the operator, or NULL if this node delivers all that it has.
 */
const char *paxosnl_log_stalled(const struct paxosnl_log *log);

/**
 * paxosnl_log_sync - block until the application has the latest state
 * @log: the handle
 *
 * Afterwards the application has every value that was seen, or reported with PAXOSNL_OK, at any
 * node before the call. So a read of the application's state is linearizable.
 *
 * Return: PAXOSNL_OK; PAXOSNL_NOT_KNOWN if no leader has answered in time; or an error of
 * paxosnl_log_run().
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
 * Return: PAXOSNL_OK if the snapshot is durable, or an error.
 */
enum paxosnl_status paxosnl_log_save(struct paxosnl_log *log);

/*
 * Locks and elections
 *
 * A lock has a queue of claims, and the first one holds it. The handle renews each claim after a
 * quarter of the claim's time to live, but only while the handle runs. A claim that is not renewed
 * expires. An election is a lock whose claims have a value. Locks and elections with equal names
 * are unrelated.
 *
 * A process can be paused right after it has checked its lock. So pass the fencing token (see
 * paxosnl_lock_token()) to the resource with each request, and let the resource refuse tokens below
 * the highest one that it has seen.
 */

struct paxosnl_lock;

/**
 * enum paxosnl_lock_state - the state of a claim at its owner; the last two are final
 * @PAXOSNL_LOCK_WAITING: it does not hold the lock yet
 * @PAXOSNL_LOCK_HELD: it holds the lock
 * @PAXOSNL_LOCK_LOST: it held the lock, and was not renewed in time
 * @PAXOSNL_LOCK_DENIED: it will not get the lock; paxosnl_lock_wait() says why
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
 * @ttl: time to live in ms; it should be many times as long as a change of the leader
 * @lockp: set to the claim, or to NULL on error
 *
 * Each call makes a claim of its own, so a program that opens a lock twice waits for itself.
 *
 * Return: PAXOSNL_OK, or an error; then nothing has changed.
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
 * paxosnl_lock_wait() has the answer within twice the handle's timeout.
 *
 * Return: as paxosnl_lock_open().
 */
enum paxosnl_status paxosnl_lock_try(struct paxosnl_log *log, const char *name, unsigned int ttl,
				     struct paxosnl_lock **lockp);

/**
 * paxosnl_election_open - enter an election, without waiting
 * @log: the handle
 * @name: name of the election
 * @value: text for other programs, such as an address, of at most PAXOSNL_NAME_MAX bytes; or NULL
 * @ttl: as in paxosnl_lock_open()
 * @lockp: set to the claim, or to NULL on error; it holds the lock while this process is elected
 *
 * Return: as paxosnl_lock_open().
 */
enum paxosnl_status paxosnl_election_open(struct paxosnl_log *log, const char *name,
					  const char *value, unsigned int ttl,
					  struct paxosnl_lock **lockp);

/**
 * paxosnl_lock_wait - block until a claim holds its lock
 * @lock: the claim
 * @timeout: longest wait in ms; -1 = no limit; 0 = only report the state, also in a callback
 *
 * A signal ends the wait. A claim that still waits keeps its place in the queue.
 *
 * Return: PAXOSNL_OK if it holds the lock. While it still waits: PAXOSNL_REFUSED with EAGAIN if
 * another claim holds the lock, or PAXOSNL_NOT_KNOWN if the group has not answered. In a final
 * state: PAXOSNL_REFUSED with EBUSY if paxosnl_lock_try() found the lock taken; any other error
 * that ended such a try; PAXOSNL_REFUSED with ESTALE if the lock is lost; or PAXOSNL_FAILED with
 * ECANCELED if a callback has closed the claim.
 */
enum paxosnl_status paxosnl_lock_wait(struct paxosnl_lock *lock, int timeout);

/**
 * paxosnl_lock_state - get the state of a claim now
 * @lock: the claim
 *
 * Return: the state. It becomes PAXOSNL_LOCK_LOST on time, even if the handle does not run.
 */
enum paxosnl_lock_state paxosnl_lock_state(struct paxosnl_lock *lock);

/**
 * paxosnl_lock_token - get the fencing token of a claim
 * @lock: the claim
 *
 * Return: the instance where the claim got the lock, 0 = it has not got it. Each later holder has a
 * higher token.
 */
uint64_t paxosnl_lock_token(const struct paxosnl_lock *lock);

/**
 * paxosnl_lock_left - tell how long a claim holds its lock without a further renewal
 * @lock: the claim
 *
 * Begin only work that ends within this time.
 *
 * Return: the time in ms, 0 = it does not hold the lock.
 */
unsigned int paxosnl_lock_left(const struct paxosnl_lock *lock);

/**
 * paxosnl_lock_close - release a lock or leave its queue, and free the claim
 * @lock: the claim in any state, or NULL
 *
 * Does not wait. paxosnl_log_flush() waits until the release is decided.
 */
void paxosnl_lock_close(struct paxosnl_lock *lock);

/**
 * struct paxosnl_claim - a place in the queue of a lock or an election
 * @election: the claim is for an election, not for a lock
 * @name: name of the lock or the election
 * @value: in an election, the text of the candidate
 * @node: node of its owner
 * @pid: process id of its owner
 * @ttl: time to live in ms
 * @token: instance where it got the lock, 0 = it waits
 * @renewed: instance of its last renewal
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
 * paxosnl_log_claims - list the claims of all locks and elections, as this node knows them
 * @log: the handle
 * @cb: called for each claim: first those of locks, then those of elections. Both lists are sorted
 *	by name, and claims with the same name come in the order of their queue.
 * @data: passed to @cb
 *
 * Call paxosnl_log_sync() first to get the latest claims. To watch them, call this function after
 * each paxosnl_log_run(). Once this function was called, paxosnl_log_run() also returns when the
 * claims may have changed.
 *
 * Return: PAXOSNL_OK; PAXOSNL_FAILED with ENODATA while the node waits for its group or for a
 * snapshot; or another error.
 */
enum paxosnl_status paxosnl_log_claims(struct paxosnl_log *log, paxosnl_claim_cb cb, void *data);

/*
 * Part 2: requests and building blocks
 *
 * Which calls for which purpose:
 *
 *	propose without a leader	paxosnl_propose()
 *	submit without a copy		paxosnl_channel_enter(), paxosnl_submitter_open()
 *	read the log			paxosnl_entry_dump(), paxosnl_barrier() before it for
 *					a linearizable read
 *	wait for entries and alarms	paxosnl_subscribe(), paxosnl_event_read()
 *	set up a group			paxosnl_group_new(), paxosnl_member_new(),
 *					paxosnl_group_init()
 *	let this node lead a group	paxosnl_candidate_run()
 *	write another proposer		paxosnl_ballot_get()
 *
 * Rules for all of them:
 *
 * - Functions that return int return 0, or a negative errno. The text that explains the
 *   error is in the "_error" function of the same object.
 * - Without CAP_NET_ADMIN, a process can only get groups, members, leaders and counters.
 * - A request waits for the kernel's reply and not for the network. The reply is normally
 *   there at once. After 500 ms without it the request fails with -ETIMEDOUT, and it may
 *   have taken effect. A dump waits up to 30 s for each part.
 * - Strings and bytes in the results are in the handle's buffer. They are valid until the
 *   callback returns, or, outside a callback, until the next call on the handle.
 * - The callback of a "_get" or "_dump" function must not call functions on the same
 *   handle. They fail with -EBUSY.
 */

/*
 * Handles
 *
 * A handle is one netlink socket. It keeps the events that arrive while a request waits for
 * its reply, and the text of the last error.
 */

struct paxosnl;

/**
 * paxosnl_open - open a handle in the network namespace of the calling thread
 * @nlp: set to the handle, or to NULL on error
 *
 * Return: 0, -ENOENT if the module is not loaded, or another negative errno.
 */
int paxosnl_open(struct paxosnl **nlp);

/**
 * paxosnl_close - close a handle
 * @nl: the handle, or NULL
 *
 * The kernel drops the ballots and barriers of the handle, and stops submitting its values.
 * A value that the kernel has already sent may still be decided.
 */
void paxosnl_close(struct paxosnl *nl);

/**
 * paxosnl_fd - get the descriptor of a handle, to wait for events with poll()
 * @nl: the handle
 *
 * Before each poll(), call paxosnl_event_read() with a timeout of 0: events that arrived
 * during a request are no longer in the socket.
 *
 * Return: the descriptor, which belongs to the handle.
 */
int paxosnl_fd(const struct paxosnl *nl);

/**
 * paxosnl_error - get the text of the last error
 * @nl: the handle
 *
 * Return: the kernel's text if it sent one, otherwise the text of the errno.
 */
const char *paxosnl_error(const struct paxosnl *nl);

/**
 * paxosnl_refused - tell whether the kernel refused the last request that failed
 * @nl: the handle
 *
 * Return: true if the kernel refused the request, so that it had no effect; false if the
 * request did not reach the kernel, or its reply was lost.
 */
bool paxosnl_refused(const struct paxosnl *nl);

/**
 * paxosnl_interrupted - tell whether groups or members changed during the last dump
 * @nl: the handle
 *
 * Return: true if the parts of the dump may not fit together. Repeat the dump if that
 * matters.
 */
bool paxosnl_interrupted(const struct paxosnl *nl);

/*
 * Reading the log
 *
 * A node has the entries from its trim point to its decided prefix. Another node may have
 * more.
 */

/**
 * paxosnl_entry_get - get one decided instance
 * @nl: the handle
 * @group: name of the group
 * @instance: the instance
 * @entry: set to the entry
 *
 * Return: 0; -ENODATA if the instance is not known to be decided; -ERANGE if it is trimmed, or if a
 * recovery of the group skipped it; or another negative errno.
 */
int paxosnl_entry_get(struct paxosnl *nl, const char *group, uint64_t instance,
		      struct paxosnl_entry *entry);

/**
 * paxosnl_entry_dump - get decided instances in order
 * @nl: the handle
 * @group: name of the group
 * @from: first instance
 * @upto: last instance, 0 = the decided prefix when the dump begins
 * @cb: called for each entry; a return value other than 0 ends the dump
 * @data: passed to @cb
 *
 * If instances were trimmed, the next call of @cb has @trimmed set. If all instances up to @upto
 * are trimmed, @cb is called once with @trimmed and without an entry. If a recovery of the group
 * skipped the number @from, the dump may go beyond @upto.
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_entry_dump(struct paxosnl *nl, const char *group, uint64_t from,
		       uint64_t upto, paxosnl_entry_cb cb, void *data);

/*
 * Barriers: linearizable reads
 *
 * A read of the log is linearizable if it comes after a barrier. Such a read sees every value
 * whose decision any node reported before the barrier began.
 */

/**
 * paxosnl_barrier - wait until this node has all that was decided before the call
 * @nl: the handle
 * @group: name of the group
 * @timeout: longest wait in ms
 * @instance: set to the barrier's instance: every value that any node reported as decided
 *	before the call is at or below it, and this node has decided all instances up to it
 *
 * Blocks until the barrier is reached. Events that arrive meanwhile are kept for
 * paxosnl_event_read().
 *
 * Return: 0; -ETIME if no leader confirmed the barrier in time; -EINTR if a signal came;
 * -EAGAIN if too many barriers wait at this node; or another negative errno.
 */
int paxosnl_barrier(struct paxosnl *nl, const char *group, uint32_t timeout,
		    uint64_t *instance);

/**
 * struct paxosnl_barrier - event: a barrier was reached
 * @group: name of the group
 * @cookie: the cookie of paxosnl_barrier_begin()
 * @instance: as in paxosnl_barrier()
 */
struct paxosnl_barrier {
	const char *group;
	uint64_t cookie;
	uint64_t instance;
};

/**
 * paxosnl_barrier_begin - begin a barrier without waiting for it
 * @nl: the handle
 * @group: name of the group
 * @cookie: a new random number that names the barrier
 *
 * PAXOS_CMD_BARRIER_NTF with @cookie says that the barrier was reached. This event does not come
 * while no leader confirms the barrier. A cookie must not be used twice, not even by another
 * process, because an event of the first barrier could end the second too early.
 *
 * Return: 0; -EAGAIN if too many barriers wait at this node; or another negative errno.
 */
int paxosnl_barrier_begin(struct paxosnl *nl, const char *group,
			  uint64_t cookie);

/**
 * paxosnl_barrier_del - cancel a barrier
 * @nl: the handle
 * @group: name of the group
 * @cookie: the cookie of paxosnl_barrier_begin()
 *
 * If the barrier's event has already arrived, paxosnl_event_read() still delivers it.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_barrier_del(struct paxosnl *nl, const char *group, uint64_t cookie);

/*
 * Proposing one value at a time
 *
 * A proposer has a socket of its own and the state of one session: a random client id, and
 * the sequence of the last value. The proposer numbers its values as paxosnl_sessions_feed()
 * expects. When the outcome of a value is unknown, the proposer begins another session with another
 * client id. In the old session, later values would be skipped if the unknown value is never
 * chosen.
 *
 *	struct paxosnl_outcome outcome;
 *	struct paxosnl_proposer *p;
 *
 *	if (!paxosnl_proposer_open(&p, "db") &&
 *	    !paxosnl_propose(p, "hello", 5, 2000, &outcome) &&
 *	    outcome.result == PAXOSNL_CHOSEN)
 *		printf("instance %" PRIu64 "\n", outcome.instance);
 *	paxosnl_proposer_close(p);
 */

/**
 * struct paxosnl_vote - a value without its bytes, and the vote or decision for it
 * @instance: the instance
 * @ballot: ballot of the vote
 * @client: client that made the value
 * @sequence: the client's number of the value
 * @digest: keyed hash of kind, length and bytes
 * @kind: enum paxos_kind
 * @length: bytes of the value
 * @chosen: the voter knows that the value is chosen
 */
struct paxosnl_vote {
	uint64_t instance;
	uint64_t ballot;
	uint64_t client;
	uint64_t sequence;
	uint64_t digest;
	uint32_t kind;
	uint32_t length;
	bool chosen;
};

/**
 * struct paxosnl_session - state of a client in the log
 * @client: client id
 * @applied: last sequence that is applied. If none is: 0, or after paxosnl_session_begin() the
 *	sequence before the first one.
 * @instance: instance where @applied was applied, 0 = none
 * @closed: instance that ended the session, 0 = it is open
 * @read: the other fields describe the log up to this instance
 * @used: time of the last paxosnl_session_begin(), for that function only
 */
struct paxosnl_session {
	uint64_t client;
	uint64_t applied;
	uint64_t instance;
	uint64_t closed;
	uint64_t read;
	uint64_t used;
};

/**
 * enum paxosnl_result - the outcome of a proposal
 * @PAXOSNL_CHOSEN: the value is chosen
 * @PAXOSNL_OTHER: another value is chosen at the requested instance, and this one is not in
 *	the log
 * @PAXOSNL_NOT_PROPOSED: the value is not applied and never will be: no voter was asked to accept
 *	it, or voters were asked only at instances where another value is chosen, or its session had
 *	ended
 * @PAXOSNL_UNKNOWN: voters were asked to accept the value, and it may be chosen now or
 *	later
 */
enum paxosnl_result {
	PAXOSNL_CHOSEN = 1,
	PAXOSNL_OTHER,
	PAXOSNL_NOT_PROPOSED,
	PAXOSNL_UNKNOWN,
};

/**
 * struct paxosnl_outcome - the outcome of a proposal, and the instance
 * @result: the outcome
 * @instance: instance of the value: where it is chosen, where it may be chosen, or the one
 *	that was requested; 0 = none
 * @client: client id that the value was proposed with
 * @sequence: sequence that the value was proposed with
 * @chosen: for PAXOSNL_OTHER, the value that is chosen at @instance
 * @why: for PAXOSNL_NOT_PROPOSED and PAXOSNL_UNKNOWN, a text with the reason; valid until
 *	the next call on the proposer
 * @led: the proposer gave up because the group has a leader, see paxosnl_proposer_yield()
 * @session: after paxosnl_propose() and paxosnl_propose_basic(), the session of the value
 */
struct paxosnl_outcome {
	enum paxosnl_result result;
	uint64_t instance;
	uint64_t client;
	uint64_t sequence;
	struct paxosnl_vote chosen;
	const char *why;
	bool led;
	struct paxosnl_session session;
};

struct paxosnl_proposer;

/**
 * paxosnl_proposer_open - open a proposer for a group
 * @pp: set to the proposer, or to NULL on error
 * @group: name of the group
 *
 * Return: 0, -ENOENT if the module is not loaded, or another negative errno. A group that
 * does not exist is an error of the first proposal.
 */
int paxosnl_proposer_open(struct paxosnl_proposer **pp, const char *group);

/**
 * paxosnl_proposer_close - close a proposer
 * @p: the proposer, or NULL
 */
void paxosnl_proposer_close(struct paxosnl_proposer *p);

/**
 * paxosnl_proposer_error - get the text of the last error
 * @p: the proposer
 *
 * Return: the text, "" if no request of the last call failed.
 */
const char *paxosnl_proposer_error(const struct paxosnl_proposer *p);

/**
 * paxosnl_proposer_refused - tell whether the kernel refused the last request that failed
 * @p: the proposer
 *
 * Return: true if the kernel refused a request of the last call; false if no request
 * failed, or its reply was lost.
 */
bool paxosnl_proposer_refused(const struct paxosnl_proposer *p);

/**
 * paxosnl_proposer_stop_when - end a call before its timeout when the program has to end
 * @p: the proposer
 * @stopped: returns true when the program has to end, for example because a signal handler
 *	set a flag; NULL = never
 *
 * The proposer calls @stopped after each signal and at least twice a second. If @stopped returns
 * true, the value in progress gets the outcome PAXOSNL_NOT_PROPOSED or PAXOSNL_UNKNOWN, as after a
 * timeout.
 */
void paxosnl_proposer_stop_when(struct paxosnl_proposer *p, bool (*stopped)(void));

/**
 * paxosnl_propose - get a value chosen
 * @p: the proposer
 * @value: the bytes, NULL = none
 * @length: number of bytes, at most PAXOS_VALUE_MAX
 * @timeout: longest wait in ms
 * @outcome: set if the function returns 0
 *
 * Blocks until the outcome is known or the time is up. The value goes through the leader if
 * the group has one. Otherwise the proposer runs Basic Paxos, until the group has a leader.
 * For many values at once use a channel, see paxosnl_channel_open().
 *
 * After PAXOSNL_UNKNOWN, a second call with the same bytes proposes another value, so both
 * may be applied. Use paxosnl_propose_again() instead.
 *
 * Return: 0, or a negative errno if the value was not proposed: it is too long, or the
 * kernel refused because there is no such group or this node may not propose.
 */
int paxosnl_propose(struct paxosnl_proposer *p, const void *value,
		    size_t length, unsigned int timeout,
		    struct paxosnl_outcome *outcome);

/**
 * paxosnl_propose_basic - get a value chosen by Basic Paxos, without the leader
 * @p: the proposer
 * @value: the bytes, NULL = none
 * @length: number of bytes, at most PAXOS_VALUE_MAX
 * @instance: the only instance where the value may be chosen, 0 = the first free one
 * @timeout: longest wait in ms
 * @outcome: set if the function returns 0
 *
 * Blocks until the outcome is known or the time is up. If a node leads the group, this call ends
 * its lead, because the proposer uses a higher ballot.
 *
 * A value with an @instance gets a session of its own, because later values of the proposer
 * may be chosen at lower instances.
 *
 * Return: as paxosnl_propose().
 */
int paxosnl_propose_basic(struct paxosnl_proposer *p, const void *value,
			  size_t length, uint64_t instance, unsigned int timeout,
			  struct paxosnl_outcome *outcome);

/**
 * paxosnl_propose_again - propose a value again whose outcome is unknown
 * @p: any proposer of the group, also one of another process or node
 * @client: client id from the outcome
 * @sequence: sequence from the outcome
 * @value: the same bytes as before, NULL = none
 * @length: number of bytes
 * @timeout: longest wait in ms
 * @outcome: set if the function returns 0
 *
 * The value may then be in the log twice, and paxosnl_sessions_feed() skips the second
 * entry. A value that is chosen is still not applied if its session has ended before, so ask
 * paxosnl_session_read() afterwards.
 *
 * Like paxosnl_propose_basic(), this call blocks, runs Basic Paxos, and ends the lead of a
 * leader.
 *
 * Return: as paxosnl_propose().
 */
int paxosnl_propose_again(struct paxosnl_proposer *p, uint64_t client,
			  uint64_t sequence, const void *value, size_t length,
			  unsigned int timeout, struct paxosnl_outcome *outcome);

/**
 * paxosnl_propose_close - close a session, so that no further value of it is applied
 * @p: any proposer of the group, also one of another process or node
 * @client: client id of the session
 * @sequence: sequence of the value whose outcome is unknown; processes that pass the same @client
 *	and @sequence propose the same entry
 * @timeout: longest wait in ms
 * @outcome: set if the function returns 0
 *
 * If the outcome is PAXOSNL_CHOSEN, the log up to the instance in @outcome shows for good which
 * values of the client are applied.
 *
 * Like paxosnl_propose_basic(), this call blocks, runs Basic Paxos, and ends the lead of a
 * leader.
 *
 * Return: as paxosnl_propose().
 */
int paxosnl_propose_close(struct paxosnl_proposer *p, uint64_t client,
			  uint64_t sequence, unsigned int timeout,
			  struct paxosnl_outcome *outcome);

/**
 * paxosnl_proposer_yield - let Basic Paxos give up as soon as the group has a leader
 * @p: the proposer
 * @yields: whether Basic Paxos gives up; the default is false
 *
 * Applies to the functions that run Basic Paxos. When a leader appears, they return with
 * @led set in the outcome. In that case submit the value through the leader, with the client and
 * sequence of the outcome. The value may be in the log already, but only one of the two entries is
 * applied.
 */
void paxosnl_proposer_yield(struct paxosnl_proposer *p, bool yields);

/*
 * Applying each value exactly once
 *
 * The log may hold a value twice, because clients and leaders send a value again when they
 * do not know whether it was chosen. A value is therefore named by its client and the
 * client's sequence. All values of one client id form a session. The values of a session
 * are applied in the order of their sequences, without gaps, and all others are skipped.
 *
 * A session begins with its first value. That value needs a sequence from
 * paxosnl_session_begin(). An entry of kind PAXOS_KIND_CLOSE ends a session. One of kind
 * PAXOS_KIND_EXPIRE ends idle sessions, and lets all nodes forget them.
 *
 * A table of sessions applies this rule (P28). It depends on nothing but the log, so all
 * nodes apply the same values. The table does no I/O.
 */

/*
 * The first sequence of a session is 1 more than a multiple of this number. A client submits a
 * later value with such a sequence only when all its earlier values are applied.
 */
#define PAXOSNL_SESSION_STEP	10000

/**
 * enum paxosnl_verdict - whether to apply an entry of the log
 * @PAXOSNL_DELIVER: apply it; its kind is value, topic or lock
 * @PAXOSNL_SKIP_REPEAT: skip it: the same value was applied before
 * @PAXOSNL_SKIP_GAP: skip it: a value of the client with a lower sequence was not applied
 *	yet
 * @PAXOSNL_SKIP_CLOSED: skip it: its session was closed before
 * @PAXOSNL_SKIP_UNKNOWN: skip it: the client has no session, and this value cannot begin one
 * @PAXOSNL_SKIP_CLOSE: nothing to apply: the entry closes a session
 * @PAXOSNL_SKIP_NO_OP: nothing to apply: the entry is a no-op, changes the voters, or ends idle
 *	sessions
 */
enum paxosnl_verdict {
	PAXOSNL_DELIVER = 1,
	PAXOSNL_SKIP_REPEAT,
	PAXOSNL_SKIP_GAP,
	PAXOSNL_SKIP_CLOSED,
	PAXOSNL_SKIP_UNKNOWN,
	PAXOSNL_SKIP_CLOSE,
	PAXOSNL_SKIP_NO_OP,
};

/**
 * struct paxosnl_delivery - whether to apply an entry, and why
 * @verdict: the answer
 * @instance: PAXOSNL_DELIVER: this instance; PAXOSNL_SKIP_REPEAT: where the value was
 *	applied, 0 = no longer known; PAXOSNL_SKIP_CLOSED and PAXOSNL_SKIP_CLOSE: where the
 *	session was closed; otherwise 0
 * @applied: last sequence of the client that is applied, 0 = none
 */
struct paxosnl_delivery {
	enum paxosnl_verdict verdict;
	uint64_t instance;
	uint64_t applied;
};

typedef int (*paxosnl_delivery_cb)(const struct paxosnl_entry *entry,
				   const struct paxosnl_delivery *delivery, void *data);

struct paxosnl_sessions;

/**
 * paxosnl_sessions_open - make an empty table of sessions
 * @tp: set to the table, or to NULL on error
 * @keep: for how many of its last values each session remembers the instance, which
 *	PAXOSNL_SKIP_REPEAT reports; rounded up to a power of two
 *
 * Return: 0 or -ENOMEM.
 */
int paxosnl_sessions_open(struct paxosnl_sessions **tp, unsigned int keep);

/**
 * paxosnl_sessions_close - free a table of sessions
 * @t: the table, or NULL
 */
void paxosnl_sessions_close(struct paxosnl_sessions *t);

/**
 * paxosnl_sessions_error - get the text of the last error
 * @t: the table
 *
 * Return: the text.
 */
const char *paxosnl_sessions_error(const struct paxosnl_sessions *t);

/**
 * paxosnl_sessions_next - get the instance that the table needs next
 * @t: the table
 *
 * Return: the instance from which to read the log for paxosnl_sessions_feed(), 1 at first.
 */
uint64_t paxosnl_sessions_next(const struct paxosnl_sessions *t);

/**
 * paxosnl_sessions_feed - process the next entry of the log
 * @t: the table
 * @entry: the entry, from paxosnl_entry_dump()
 * @delivery: set to whether to apply the entry
 *
 * Pass every entry of the log, in order, starting at instance 1 or where paxosnl_sessions_load()
 * left the table. Otherwise the table cannot tell a repeated value from a new one. A call that
 * fails changes nothing.
 *
 * Return: 0; -EINVAL if this is not the next entry; -EPROTONOSUPPORT if the library does
 * not know the entry's kind; or -ENOMEM.
 */
int paxosnl_sessions_feed(struct paxosnl_sessions *t,
			  const struct paxosnl_entry *entry,
			  struct paxosnl_delivery *delivery);

/**
 * paxosnl_sessions_get - look a client up
 * @t: the table
 * @client: client id
 * @session: set to the state of the client's session after the last entry that was fed
 *
 * Return: 0, or -ENOENT if the session has not begun, or has expired.
 */
int paxosnl_sessions_get(struct paxosnl_sessions *t, uint64_t client,
			 struct paxosnl_session *session);

/**
 * paxosnl_sessions_load - continue a table after the snapshot of this node
 * @nl: the handle
 * @group: name of the group
 * @t: the table, whose next instance is trimmed
 *
 * Return: 0; -ENODATA if no snapshot covers the trimmed instances; -EBADMSG if the snapshot is
 * damaged; or another negative errno. The text is in paxosnl_error().
 */
int paxosnl_sessions_load(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t);

/**
 * paxosnl_session_begin - get a session for new values
 * @nl: the handle
 * @group: name of the group
 * @timeout: longest wait in ms while this node needs a snapshot
 * @s: zeroed, or the present session if all its values are applied; replaced by a new session if it
 *	may expire soon
 *
 * Call it before the first value, and again whenever no value is in flight. The next value gets the
 * client @s->client and the sequence @s->applied + 1. For each value that is applied, set
 * @s->applied to its sequence, and @s->instance and @s->read to its instance.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_session_begin(struct paxosnl *nl, const char *group, unsigned int timeout,
			  struct paxosnl_session *s);

/**
 * paxosnl_session_is_open - check that no entry at this node has ended a session
 * @nl: the handle
 * @group: name of the group
 * @s: the session
 *
 * Call it after completions were read, and before their values count as applied. It normally takes
 * one request.
 *
 * Return: false if the session has ended, or if that is not known. Then ask paxosnl_session_read().
 */
bool paxosnl_session_is_open(struct paxosnl *nl, const char *group,
			     const struct paxosnl_session *s);

/**
 * paxosnl_session_read - find out from the snapshot and the log which values are applied
 * @nl: the handle
 * @group: name of the group
 * @s: the session, or zeroed apart from its client; updated up to the decided prefix or to the end
 *	of the session
 * @sequence: sequence of the first value in question
 * @cb: called for each entry of the client that is not trimmed, or NULL; a return value other than
 *	0 ends the reading
 * @data: passed to @cb
 *
 * The values up to @s->applied are applied. If @s->closed is set, the others never will be.
 *
 * Return: 0; -ESTALE if the session has expired and its entries are trimmed, so that the outcome is
 * no longer known; or an error of paxosnl_sessions_load().
 */
int paxosnl_session_read(struct paxosnl *nl, const char *group, struct paxosnl_session *s,
			 uint64_t sequence, paxosnl_delivery_cb cb, void *data);

/*
 * Snapshots
 *
 * The snapshot of node N of a group is in the directory /var/lib/paxos/GROUP.nodeN. The environment
 * variable PAXOS_STATE_DIR replaces /var/lib/paxos. "paxosctl snapshot run" trims the log and
 * gets snapshots from other nodes.
 */

/**
 * paxosnl_snapshot_save - save a snapshot without paxosnl_log_follow()
 * @nl: the handle
 * @group: name of the group
 * @instance: last instance that the state has applied
 * @save: writes the state, NULL = the group has no application
 * @data: passed to @save
 *
 * A child process or a thread can call this with a copy of the state, while the application goes
 * on. The snapshot is durable when the function returns.
 *
 * Return: 0; -EEXIST if the node has a later snapshot; -EBUSY if @save is NULL and the node
 * has an application; -ECANCELED if @save failed; or another negative errno.
 */
int paxosnl_snapshot_save(struct paxosnl *nl, const char *group, uint64_t instance,
			  paxosnl_state_cb save, void *data);

/*
 * Channels: submitting many values
 *
 * A channel is a descriptor for one group. A program submits values to it and reads their
 * completions, both with one system call. The kernel sends the values to the leader, and to
 * the next leader if that one fails. See linux/paxos_channel.h for the structures.
 */

struct paxosnl_channel;

/**
 * paxosnl_channel_open - open a channel to a group
 * @nl: a handle; the channel does not need it afterwards
 * @group: name of the group
 * @chp: set to the channel, or to NULL on error
 *
 * Return: 0, or a negative errno with a text in paxosnl_error().
 */
int paxosnl_channel_open(struct paxosnl *nl, const char *group,
			 struct paxosnl_channel **chp);

/**
 * paxosnl_channel_close - close a channel
 * @ch: the channel, or NULL
 *
 * Values that were submitted may still be decided.
 */
void paxosnl_channel_close(struct paxosnl_channel *ch);

/**
 * paxosnl_channel_fd - get the descriptor of a channel, to wait with poll()
 * @ch: the channel
 *
 * Return: the descriptor, which belongs to the channel. It is readable while there are
 * completions.
 */
int paxosnl_channel_fd(const struct paxosnl_channel *ch);

/**
 * paxosnl_channel_enter - submit values, wait, and read completions
 * @ch: the channel
 * @enter: values to submit, time to wait, and room for completions
 *
 * Blocks for at most @enter->timeout. The kernel may take fewer values than it was given:
 * submit the others again, with the same sequences.
 *
 * If @enter->text is 0, the reason for an error, or for taking fewer values, is in
 * paxosnl_channel_error(). Several threads may call this function at once if each sets a
 * text buffer of its own.
 *
 * Return: 0; -EAGAIN if too many values are under way or too many completions are unread;
 * -ENODEV if the group was deleted; -EINTR if a signal came before any value was taken or
 * completion read; or another negative errno.
 */
int paxosnl_channel_enter(struct paxosnl_channel *ch,
			  struct paxos_channel_enter *enter);

/**
 * paxosnl_channel_error - get the reason why the last call failed or took fewer values
 * @ch: the channel
 *
 * Return: the text, "" if the last call took all values.
 */
const char *paxosnl_channel_error(const struct paxosnl_channel *ch);

/*
 * Submitters: which values to submit, and which to submit again
 *
 * A submitter keeps the state of one session at its client. It does no I/O. The caller
 * submits each value that paxosnl_submitter_next() names, and reports each completion.
 *
 * A value that is chosen is not always applied: if the value before it is lost, or is chosen later,
 * all nodes skip the chosen value. The submitter notices this from the completions, and names the
 * value again once the values before it are applied.
 */

struct paxosnl_submitter;

/**
 * paxosnl_submitter_open - make a submitter for one session
 * @sp: set to the submitter, or to NULL on error
 * @window: how many values may be submitted and not applied yet
 *
 * The caller gets a session by paxosnl_session_begin(), and then calls paxosnl_submitter_resume().
 *
 * Return: 0, -EINVAL if @window is 0, or -ENOMEM.
 */
int paxosnl_submitter_open(struct paxosnl_submitter **sp, unsigned int window);

/**
 * paxosnl_submitter_resume - continue after a sequence
 * @s: the submitter
 * @applied: last sequence of the session that is applied
 *
 * The values up to @applied count as applied from now on. The caller must be certain that they are
 * applied. If values with higher sequences were submitted before, the caller must use those
 * sequences for the same values again. If in doubt, begin a new session instead.
 */
void paxosnl_submitter_resume(struct paxosnl_submitter *s, uint64_t applied);

/**
 * paxosnl_submitter_close - free a submitter
 * @s: the submitter, or NULL
 *
 * Values that were submitted may still be applied. Only an entry that closes the session
 * prevents it, see paxosnl_submit_close().
 */
void paxosnl_submitter_close(struct paxosnl_submitter *s);

/**
 * paxosnl_submitter_add - get the sequence for a new value
 * @s: the submitter
 * @sequence: set to the sequence
 *
 * Return: 0; -EAGAIN if the window is full; -ESHUTDOWN if the session was closed, so begin
 * another.
 */
int paxosnl_submitter_add(struct paxosnl_submitter *s, uint64_t *sequence);

/**
 * paxosnl_submitter_next - get the next value to submit
 * @s: the submitter
 *
 * The value counts as submitted from now on. While a value that was skipped waits for the
 * values before it, the submitter names no value after it, because nodes would skip the later value
 * too.
 *
 * Return: the sequence, 0 = none now.
 */
uint64_t paxosnl_submitter_next(struct paxosnl_submitter *s);

/**
 * paxosnl_submitter_returned - report that a value could not be submitted
 * @s: the submitter
 * @sequence: sequence from paxosnl_submitter_next(), which will name it again
 */
void paxosnl_submitter_returned(struct paxosnl_submitter *s, uint64_t sequence);

/**
 * paxosnl_submitter_again - submit all values again that are not applied
 * @s: the submitter
 *
 * For use after a timeout, a change of the leader, or a loss of completions. The log may
 * then hold a value twice, and it is applied once.
 *
 * Afterwards the submitter accepts completions that follow the last applied value. A caller that
 * lost completions therefore reads the log after that value, and reports each entry of the client.
 */
void paxosnl_submitter_again(struct paxosnl_submitter *s);

/**
 * paxosnl_submitter_completed - report an entry of this client in the log
 * @s: the submitter
 * @kind: PAXOS_KIND_VALUE or PAXOS_KIND_CLOSE
 * @sequence: sequence of the entry
 * @instance: instance of the entry
 * @delivery: set to what all nodes do with the entry, as by paxosnl_sessions_feed()
 *
 * Report entries in the order of the log, repeated values included. After PAXOSNL_SKIP_GAP
 * and PAXOSNL_SKIP_UNKNOWN the submitter names the value again. After PAXOSNL_SKIP_CLOSE no
 * further value is applied.
 *
 * If completions of values are lost, the submitter submits these values again, which does
 * no harm. But the submitter may not notice that the session has ended, so ask
 * paxosnl_session_is_open().
 *
 * Return: 0; -EINVAL if @instance is not above that of the entry before; -EPROTONOSUPPORT
 * for another kind; -EBADMSG for a sequence that the submitter never gave out, which means
 * that another program uses the same client id.
 */
int paxosnl_submitter_completed(struct paxosnl_submitter *s, uint32_t kind,
				uint64_t sequence, uint64_t instance,
				struct paxosnl_delivery *delivery);

/**
 * paxosnl_submitter_told - report a completion of a channel
 * @s: the submitter
 * @sequence: sequence of the value
 * @instance: instance of the value, 0 = the channel does not know whether it was decided
 * @delivery: set as by paxosnl_submitter_completed()
 *
 * A value that was submitted twice may be in the log twice. All nodes apply it at the first
 * instance, and the channel may report only the second.
 *
 * Return: as paxosnl_submitter_completed(); -EAGAIN if @instance is 0, and the submitter
 * names the value again; -ESTALE if @instance may be the second one. After -ESTALE call
 * paxosnl_submitter_again(), and report the entries of the log after the last instance
 * where a value was applied.
 */
int paxosnl_submitter_told(struct paxosnl_submitter *s, uint64_t sequence,
			   uint64_t instance, struct paxosnl_delivery *delivery);

/**
 * paxosnl_submitter_applied - get the last sequence that is applied
 * @s: the submitter
 *
 * Return: the sequence, 0 = none. All lower sequences are applied too.
 */
uint64_t paxosnl_submitter_applied(const struct paxosnl_submitter *s);

/**
 * paxosnl_submitter_added - get the last sequence that was given out
 * @s: the submitter
 *
 * Return: the sequence, 0 = none.
 */
uint64_t paxosnl_submitter_added(const struct paxosnl_submitter *s);

/*
 * Submitting by netlink requests
 *
 * These functions do the same as a channel, with one request for the values and an event
 * for the completions. Channels are faster.
 */

/**
 * paxosnl_submit - submit values to the leader
 * @nl: the handle
 * @group: name of the group
 * @client: client id, not 0
 * @sequence: the client's number of the first value, from 1; the others get the numbers
 *	after it
 * @values: the values
 * @count: number of values; if there are several, their total length plus 7 bytes per value must
 *	not exceed PAXOS_VALUE_MAX
 * @request: NULL = wait for the kernel's reply; otherwise set to the number of the request
 *
 * The kernel takes all values or none. PAXOS_CMD_SUBMITTED_NTF reports the decided ones.
 *
 * With @request the function does not wait for a reply, and a refusal is an event of type
 * PAXOS_CMD_SUBMIT. The event is in the socket when the function returns. Read it with a
 * timeout of 0 before you submit the client's next values, because those are not applied if the
 * refused values are missing.
 *
 * Return: 0; -EAGAIN if too many values are under way, so wait until some are decided;
 * -EMSGSIZE if the values are too long; or another negative errno.
 */
int paxosnl_submit(struct paxosnl *nl, const char *group, uint64_t client,
		   uint64_t sequence, const struct iovec *values, size_t count,
		   uint32_t *request);

/**
 * paxosnl_submit_close - submit an entry that closes a client's session
 * @nl: the handle
 * @group: name of the group
 * @client: client id
 * @sequence: the client's next sequence
 * @request: as in paxosnl_submit()
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_submit_close(struct paxosnl *nl, const char *group, uint64_t client,
			 uint64_t sequence, uint32_t *request);

/**
 * paxosnl_submit_expire - submit an entry that ends idle sessions
 * @nl: the handle
 * @group: name of the group
 * @client: a random client id for the entry, not 0
 * @horizon: a decided instance that is a multiple of PAXOSNL_SESSION_STEP; only sessions that were
 *	last used before it end
 * @names: for each session its client and its last sequence, as big-endian numbers of 64 bits
 * @length: length of @names in bytes
 *
 * "paxosctl snapshot run" does this at the leader.
 *
 * Return: as paxosnl_submit().
 */
int paxosnl_submit_expire(struct paxosnl *nl, const char *group, uint64_t client,
			  uint64_t horizon, const void *names, size_t length);

/*
 * Groups
 *
 * To set up a group, call paxosnl_group_new() on every node, followed by paxosnl_member_new() for
 * each other node. Then call paxosnl_group_init() on one voter.
 */

/**
 * struct paxosnl_address - IP address and UDP port of a node
 * @family: AF_INET, AF_INET6, or 0 = no address
 * @port: UDP port in host byte order, 0 = the kernel's default
 * @v4: the address if @family is AF_INET
 * @v6: the address if @family is AF_INET6
 */
struct paxosnl_address {
	int family;
	uint16_t port;
	union {
		struct in_addr v4;
		struct in6_addr v6;
	};
};

/**
 * struct paxosnl_group - a group: its settings and its state at this node
 * @id: id of the group, the same on all nodes
 * @name: name of the group on this host
 * @node: id of this node
 * @local: address of this node
 * @store: enum paxos_store
 * @journal_fd: if @store is PAXOS_STORE_JOURNAL, the journal, open with O_RDWR, O_DIRECT and
 *	O_DSYNC; the caller may close it after paxosnl_group_new()
 * @journal_file: path of the journal, or NULL
 * @auth: enum paxos_auth
 * @key: if @auth is PAXOS_AUTH_KEY, the 32 bytes of the key; the kernel never returns it
 * @key_file: path of the file that @key was read from, or NULL
 * @key_missing: members that have not shown that they have the newest key, bit node - 1 for
 *	each
 * @force: for paxosnl_group_set() only: refuse datagrams with the old key at once, even if
 *	some members do not have the new one yet; or use the new address at once
 * @role: enum paxos_role
 * @window: number of instances that may be open above the decided prefix
 * @window_bytes: bytes of values in open instances
 * @log_size: size limit of the log in bytes
 * @quorum_1: number of voters that must promise a ballot
 * @quorum_2: number of voters that must accept a value
 * @quorum_fast: number of voters that must accept a value in a fast round
 * @fast: leaders open fast rounds, see paxosnl_group_fast()
 * @trim_policy: enum paxos_trim_policy
 * @keep: if @trim_policy is PAXOS_TRIM_KEEP, the number of instances that stay in the log
 * @heartbeat: time between two heartbeats of a leader in ms
 * @timeout_min: shortest election timeout in ms
 * @timeout_max: longest election timeout in ms
 * @voters: number of configured voters, including this node if it is one
 * @state: enum paxos_state
 * @has_identity: the group is initialised, the caller has CAP_NET_ADMIN, and @identity is valid
 * @identity: 128 bits that name the group, computed at its initialisation or last recovery
 * @has_incarnation: the caller has CAP_NET_ADMIN, and @incarnation is valid
 * @incarnation: 128 random bits that name this node's state, which is lost with its memory
 * @membership: instance that decided the membership in force, 0 = the first membership
 * @next_membership: instance that decided a membership which is not in force yet, 0 = none
 * @manual_return: if this node loses its state, the leader does not restore its vote automatically
 * @moving: this node gets another address, and the members do not know it yet
 * @prefix: decided prefix: this node has decided all instances up to this one
 * @trim: trim point: this node has deleted all instances up to this one
 * @hash: running hash of the log at @prefix
 * @promised: ballot that this node's acceptor promised for all instances, 0 = none
 * @is_preparing: another node prepares the ballot @promised, and fetches the promise page
 *	by page
 * @preparing: if @is_preparing, ms since that node last asked for a page
 * @highest: highest ballot that this node has seen
 * @fast_ballot: fast ballot of the leader, 0 = it runs classic rounds now
 * @log_used: bytes of the log that are in use
 * @journal_size: length of the journal in bytes, 0 = this node has read none
 * @saved: the journal has the chosen values up to this instance
 * @write_time: time that the last write to the journal took in ms
 * @boot: number of starts with this journal
 * @needs_snapshot: all members that answer have trimmed the instance after @prefix
 * @closed: no entry above this instance, up to @prefix, closes a session
 * @locked: no entry above this instance, up to @prefix, is a request for a lock
 * @horizon: sessions that were used at this instance or later have not expired
 * @why: reason why this node may not propose, NULL = it may
 *
 * paxosnl_group_new() reads @manual_return and the fields up to @timeout_max; 0 means the kernel's
 * default. paxosnl_group_set() reads @name, @local, @log_size, @heartbeat, @timeout_min,
 * @timeout_max, @trim_policy, @keep, @key, @key_file and @force, and 0 means no change.
 */
struct paxosnl_group {
	uint32_t id;
	const char *name;
	uint32_t node;
	struct paxosnl_address local;
	uint32_t store;
	int journal_fd;
	const char *journal_file;
	uint32_t auth;
	const uint8_t *key;
	const char *key_file;
	uint64_t key_missing;
	bool force;
	uint32_t role;
	uint32_t window;
	uint32_t window_bytes;
	uint64_t log_size;
	uint32_t quorum_1;
	uint32_t quorum_2;
	uint32_t quorum_fast;
	bool fast;
	uint32_t trim_policy;
	uint64_t keep;
	uint32_t heartbeat;
	uint32_t timeout_min;
	uint32_t timeout_max;
	uint32_t voters;
	uint32_t state;
	bool has_identity;
	uint8_t identity[16];
	bool has_incarnation;
	uint8_t incarnation[16];
	uint64_t membership;
	uint64_t next_membership;
	bool manual_return;
	bool moving;
	uint64_t prefix;
	uint64_t trim;
	uint64_t hash;
	uint64_t promised;
	bool is_preparing;
	uint32_t preparing;
	uint64_t highest;
	uint64_t fast_ballot;
	uint64_t log_used;
	uint64_t journal_size;
	uint64_t saved;
	uint32_t write_time;
	uint32_t boot;
	bool needs_snapshot;
	uint64_t closed;
	uint64_t locked;
	uint64_t horizon;
	const char *why;
};

typedef int (*paxosnl_group_cb)(const struct paxosnl_group *group, void *data);

/**
 * paxosnl_group_get - get one group
 * @nl: the handle
 * @name: name of the group
 * @group: set to the group
 *
 * Return: 0, -ENOENT if there is no such group, or another negative errno.
 */
int paxosnl_group_get(struct paxosnl *nl, const char *name,
		      struct paxosnl_group *group);

/**
 * paxosnl_group_dump - get all groups of the network namespace
 * @nl: the handle
 * @cb: called for each group; a return value other than 0 ends the dump
 * @data: passed to @cb
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_group_dump(struct paxosnl *nl, paxosnl_group_cb cb, void *data);

/**
 * paxosnl_group_new - add a group to this host
 * @nl: the handle
 * @group: the settings, see struct paxosnl_group
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_group_new(struct paxosnl *nl, const struct paxosnl_group *group);

/**
 * paxosnl_group_set - change settings of a group while it runs
 * @nl: the handle
 * @group: name and new settings, see struct paxosnl_group
 *
 * A new local address must be the only change. If the group is @moving afterwards, submit the
 * address to the log by paxosnl_member_role(), with this node and its present role. The node uses
 * the address once all members that are up know it.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_group_set(struct paxosnl *nl, const struct paxosnl_group *group);

/**
 * paxosnl_group_fast - turn the fast rounds of a running group on or off
 * @nl: the handle
 * @name: name of the group
 * @fast: the new option
 *
 * This submits a change of the membership, like paxosnl_member_role(). The option applies to all
 * nodes.
 *
 * Return: 0, -EEXIST if the option has this value already, -EBUSY if there is no leader or another
 * change is under way, or another negative errno.
 */
int paxosnl_group_fast(struct paxosnl *nl, const char *name, bool fast);

/**
 * paxosnl_group_del - delete a group from this host, with its log
 * @nl: the handle
 * @name: name of the group
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_group_del(struct paxosnl *nl, const char *name);

/**
 * paxosnl_group_init - begin to initialise a group: give it an identity and its first voters
 * @nl: the handle
 * @name: name of the group
 *
 * All voters must be up. The function returns before the group is initialised. To wait,
 * subscribe to PAXOS_MCGRP_EVENTS before this call, read until PAXOS_CMD_GROUP_NTF comes,
 * and check the state of the group.
 *
 * Return: 0; -ENOTCONN if this node has not heard from a voter; or another negative errno.
 */
int paxosnl_group_init(struct paxosnl *nl, const char *name);

/**
 * paxosnl_group_recover - make a new group out of the log of this node
 * @nl: the handle
 * @name: name of the group
 * @prefix: set to the last decided instance, which the new group keeps
 * @highest: set to the highest instance that any member named; the values above @prefix may be lost
 *
 * Only for a group that has lost the state of a quorum for good.
 *
 * Return: 0; -EAGAIN while members may still answer, so try again; -EBUSY if the group can go on,
 * or if a member has a longer log; or another negative errno.
 */
int paxosnl_group_recover(struct paxosnl *nl, const char *name, uint64_t *prefix,
			  uint64_t *highest);

/**
 * paxosnl_group_trim - delete the log up to an instance at this node
 * @nl: the handle
 * @name: name of the group
 * @to: last instance to delete
 * @force: delete although too few members are known to have decided these instances
 *
 * Save a snapshot first. Without one, a program that starts later cannot apply each value once, and
 * a late node cannot join.
 *
 * Return: 0; -ERANGE if @to is not decided yet; -EBUSY if too few members have decided @to and
 * @force is false; or another negative errno.
 */
int paxosnl_group_trim(struct paxosnl *nl, const char *name, uint64_t to,
		       bool force);

/* Members */

/**
 * struct paxosnl_member - another node of a group
 * @group_id: id of the group
 * @group: name of the group
 * @node: id of the member
 * @address: address of the member
 * @role: enum paxos_role; in paxosnl_member_new(), 0 = the kernel's default
 * @has_state: the member has sent a HELLO, and @state is valid
 * @state: enum paxos_state from its last HELLO
 * @has_incarnation: the member has sent a HELLO, the caller has CAP_NET_ADMIN, and @incarnation
 *	is valid
 * @incarnation: 128 random bits that name the member's state
 * @prefix: decided prefix from its last HELLO
 * @trim: trim point from its last HELLO
 * @has_heard: the member has sent a HELLO, and @heard is valid
 * @heard: ms since the last HELLO
 * @follows: ballot of the leader that the member follows or is, 0 = none
 * @has_answered: the member has answered a HELLO of this node, and @answered is valid
 * @answered: ms since that answer, which shows that the link works both ways
 * @saved: its journal has the chosen values up to this instance; @prefix if it has no journal
 * @stranger: the member belongs to another group with the same id
 * @counts: its votes count, because the membership names its present incarnation
 * @twins: two hosts use this node id
 * @lag: instances that this node had decided and the member had not, at its last HELLO
 */
struct paxosnl_member {
	uint32_t group_id;
	const char *group;
	uint32_t node;
	struct paxosnl_address address;
	uint32_t role;
	bool has_state;
	uint32_t state;
	bool has_incarnation;
	uint8_t incarnation[16];
	uint64_t prefix;
	uint64_t trim;
	bool has_heard;
	uint64_t heard;
	uint64_t follows;
	bool has_answered;
	uint64_t answered;
	uint64_t saved;
	bool stranger;
	bool counts;
	bool twins;
	uint64_t lag;
};

typedef int (*paxosnl_member_cb)(const struct paxosnl_member *member,
				 void *data);

/**
 * paxosnl_member_get - get one member
 * @nl: the handle
 * @group: name of the group
 * @node: id of the member
 * @member: set to the member
 *
 * Return: 0, -ENOENT if there is no such group or member, or another negative errno.
 */
int paxosnl_member_get(struct paxosnl *nl, const char *group, uint32_t node,
		       struct paxosnl_member *member);

/**
 * paxosnl_member_dump - get the members of a group, except this node
 * @nl: the handle
 * @group: name of the group, NULL = all groups
 * @cb: called for each member; a return value other than 0 ends the dump
 * @data: passed to @cb
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_member_dump(struct paxosnl *nl, const char *group,
			paxosnl_member_cb cb, void *data);

/**
 * paxosnl_member_new - add a member
 * @nl: the handle
 * @member: group, node, address and role
 *
 * Return: 0; -EBUSY for a voter if the group is initialised, because then only
 * paxosnl_member_role() changes the voters; or another negative errno.
 */
int paxosnl_member_new(struct paxosnl *nl, const struct paxosnl_member *member);

/**
 * paxosnl_member_set - change the address of a member
 * @nl: the handle
 * @member: group, node and new address
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_member_set(struct paxosnl *nl, const struct paxosnl_member *member);

/**
 * paxosnl_member_role - change the role of a node in a running group
 * @nl: the handle, which gets PAXOS_CMD_SUBMITTED_NTF when the change is decided
 * @group: name of the group
 * @node: id of the node, which must be a member or this node
 * @role: enum paxos_role, 0 = the node leaves the group
 *
 * The change takes effect some instances later, see &paxosnl_group.next_membership. It has no
 * effect if another change was decided before it.
 *
 * Return: 0; -EEXIST if the node is a voter already; -ENOTCONN if too few voters receive messages
 * from a new voter; -EBUSY if another change is under way, or if too few of the remaining voters
 * are up; or another negative errno.
 */
int paxosnl_member_role(struct paxosnl *nl, const char *group, uint32_t node, uint32_t role);

/**
 * paxosnl_member_del - delete a member
 * @nl: the handle
 * @group: name of the group
 * @node: id of the member
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_member_del(struct paxosnl *nl, const char *group, uint32_t node);

/* Counters */

/**
 * struct paxosnl_counter - a counter
 * @group_id: id of the group
 * @group: name of the group, NULL = the counter belongs to the network namespace
 * @name: name of the counter
 * @value: its value
 */
struct paxosnl_counter {
	uint32_t group_id;
	const char *group;
	const char *name;
	uint64_t value;
};

typedef int (*paxosnl_counter_cb)(const struct paxosnl_counter *counter,
				  void *data);

/**
 * paxosnl_counter_get - get the counters of one group
 * @nl: the handle
 * @group: name of the group
 * @cb: called for each counter; a return value other than 0 ends the calls
 * @data: passed to @cb
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_counter_get(struct paxosnl *nl, const char *group,
			paxosnl_counter_cb cb, void *data);

/**
 * paxosnl_counter_dump - get the counters of all groups and of the network namespace
 * @nl: the handle
 * @cb: called for each counter; a return value other than 0 ends the dump
 * @data: passed to @cb
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_counter_dump(struct paxosnl *nl, paxosnl_counter_cb cb, void *data);

/* Leaders */

/**
 * struct paxosnl_leader - the leader of a group, as this node knows it
 * @group_id: id of the group
 * @group: name of the group
 * @node: id of the leader, 0 = this node knows none; then only @followed and @relay can be
 *	set
 * @ballot: ballot of the leader
 * @heard: ms since the leader's last heartbeat
 * @leads: this node is the leader, and the fields from @first to @quorum are valid
 * @first: first instance of its grant
 * @next: instance of the next value
 * @number: number of heartbeats that it has sent
 * @quorum: ms since a quorum of voters last answered
 * @followed: id of a leader whose heartbeats reach another member and not this node, 0 =
 *	none; values submitted at this node reach it through @relay
 * @relay: id of that member
 *
 * In PAXOS_CMD_LEADER_NTF only the fields up to @ballot are set.
 */
struct paxosnl_leader {
	uint32_t group_id;
	const char *group;
	uint32_t node;
	uint64_t ballot;
	uint64_t heard;
	bool leads;
	uint64_t first;
	uint64_t next;
	uint64_t number;
	uint64_t quorum;
	uint32_t followed;
	uint32_t relay;
};

typedef int (*paxosnl_leader_cb)(const struct paxosnl_leader *leader,
				 void *data);

/**
 * paxosnl_leader_get - get the leader of a group, as this node knows it
 * @nl: the handle
 * @group: name of the group
 * @leader: set to the leader
 *
 * Return: 0, also if no leader is known, or a negative errno.
 */
int paxosnl_leader_get(struct paxosnl *nl, const char *group,
		       struct paxosnl_leader *leader);

/**
 * paxosnl_leader_dump - get the leaders of all groups of the network namespace
 * @nl: the handle
 * @cb: called for each group; a return value other than 0 ends the dump
 * @data: passed to @cb
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_leader_dump(struct paxosnl *nl, paxosnl_leader_cb cb, void *data);

/**
 * paxosnl_leader_resign - end the lead of this node
 * @nl: the handle
 * @group: name of the group
 *
 * The process that owns the leader's ballot receives PAXOS_CMD_GRANT_NTF.
 *
 * Return: 0, -EHOSTUNREACH if this node does not lead, or another negative errno.
 */
int paxosnl_leader_resign(struct paxosnl *nl, const char *group);

/**
 * paxosnl_leader_ask - ask the members of a group which leader they follow
 * @nl: the handle
 * @group: name of the group
 *
 * Does not wait for the answers. Each answer is an event PAXOS_CMD_MEMBER_NTF.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_leader_ask(struct paxosnl *nl, const char *group);

/*
 * Candidates
 *
 * A node leads a group only while a process on it runs a candidate for that group. The
 * candidate notices when the group has no leader, gets a ballot prepared, and lets the kernel lead
 * with that ballot.
 */

/* The highest priority of a candidate. */
#define PAXOSNL_PRIORITY_MAX	10

/**
 * enum paxosnl_standing_type - the phase of a candidate
 * @PAXOSNL_IDLE: this node may not lead now
 * @PAXOSNL_FOLLOWING: another node leads
 * @PAXOSNL_ASKING: this node follows no leader, and asks whether a quorum follows none
 *	either
 * @PAXOSNL_WAITING: a quorum follows none, and the candidate backs off before it begins
 * @PAXOSNL_PREPARING: it collects promises
 * @PAXOSNL_FINISHING: this node leads, and first completes the instances that were open
 * @PAXOSNL_LEADING: this node leads
 * @PAXOSNL_RESIGNED: it has resigned, and gives other candidates time
 */
enum paxosnl_standing_type {
	PAXOSNL_IDLE,
	PAXOSNL_FOLLOWING,
	PAXOSNL_ASKING,
	PAXOSNL_WAITING,
	PAXOSNL_PREPARING,
	PAXOSNL_FINISHING,
	PAXOSNL_LEADING,
	PAXOSNL_RESIGNED,
};

/**
 * struct paxosnl_standing - the state of a candidate
 * @type: enum paxosnl_standing_type
 * @group: name of the group
 * @ballot: ballot of the leader that it follows, or its own, 0 = none
 * @node: node of that ballot, 0 = none
 * @first: if this node leads, the first instance of its grant
 * @open: if this node leads, the number of instances below @first that are not complete
 * @ended: reason why this node stopped leading since the last report, enum
 *	paxos_grant_end; 0 = it did not
 * @alarm: voters reported two values where there can be only one, so agreement is broken
 */
struct paxosnl_standing {
	uint32_t type;
	const char *group;
	uint64_t ballot;
	uint32_t node;
	uint64_t first;
	uint64_t open;
	uint32_t ended;
	bool alarm;
};

typedef int (*paxosnl_standing_cb)(const struct paxosnl_standing *standing,
				   void *data);

struct paxosnl_candidate;

/**
 * paxosnl_candidate_open - open a candidate for a group
 * @cp: set to the candidate. After an error it may be NULL. If it is not,
 *	paxosnl_candidate_error() has the reason, and the caller must close the candidate.
 * @group: name of the group
 * @priority: 1 to PAXOSNL_PRIORITY_MAX; a candidate with a lower priority waits longer
 *
 * The candidate does nothing outside paxosnl_candidate_run().
 *
 * Return: 0; -ENOENT if the module is not loaded or there is no such group; -EINVAL for a
 * wrong @priority; or another negative errno.
 */
int paxosnl_candidate_open(struct paxosnl_candidate **cp, const char *group,
			   unsigned int priority);

/**
 * paxosnl_candidate_close - close a candidate, and resign if it made this node the leader
 * @c: the candidate, or NULL
 */
void paxosnl_candidate_close(struct paxosnl_candidate *c);

/**
 * paxosnl_candidate_error - get the text of the last error
 * @c: the candidate
 *
 * Return: the text.
 */
const char *paxosnl_candidate_error(const struct paxosnl_candidate *c);

/**
 * paxosnl_candidate_refused - tell whether the kernel refused the last request that failed
 * @c: the candidate
 *
 * Return: true if the kernel refused it.
 */
bool paxosnl_candidate_refused(const struct paxosnl_candidate *c);

/* Gets a claim that is about to expire; or NULL, and a text that says why none can expire. */
typedef void (*paxosnl_expiry_cb)(const struct paxosnl_claim *claim, const char *why, void *data);

/**
 * paxosnl_candidate_on_expiry - report the locks that this candidate lets expire
 * @c: the candidate
 * @cb: called before the candidate submits an expiry, or NULL
 * @data: passed to @cb
 *
 * Each candidate lets claims expire, whether it leads or not. To do so, it must be able to read the
 * snapshot of its node.
 */
void paxosnl_candidate_on_expiry(struct paxosnl_candidate *c, paxosnl_expiry_cb cb, void *data);

/**
 * paxosnl_candidate_run - run a candidate for some time
 * @c: the candidate
 * @timeout: time in ms
 * @cb: called when the state of the candidate changes, or NULL; a return value other than 0
 *	ends the run
 * @data: passed to @cb
 *
 * Blocks for @timeout. Call it again at once: if the pause between two calls is longer than
 * two seconds, the kernel may end the lead of this node.
 *
 * Return: 0 when the time is up, -EINTR if a signal came, -ENOENT if the group was deleted,
 * another negative errno, or the value that @cb returned.
 */
int paxosnl_candidate_run(struct paxosnl_candidate *c, unsigned int timeout,
			  paxosnl_standing_cb cb, void *data);

/**
 * paxosnl_candidate_resign - end the lead, and keep this candidate from leading again
 * @c: the candidate
 *
 * The other nodes are informed, so their candidates begin at once.
 */
void paxosnl_candidate_resign(struct paxosnl_candidate *c);

/*
 * Ballots: for programs with a proposer or candidate of their own
 *
 * The order of the calls is get, prepare, accept or grant, and del. Answers come as events
 * to the same handle. Documentation/netlink.rst describes the protocol.
 */

/**
 * struct paxosnl_ballot - a ballot that the kernel gave to a handle
 * @ballot: the ballot
 * @next: lowest instance that this node does not know to be chosen
 * @voters: number of voters of the group
 * @quorum_1: number of voters that must promise the ballot
 * @quorum_2: number of voters that must accept a value
 * @quorum_fast: number of voters that must accept a value in a fast round
 */
struct paxosnl_ballot {
	uint64_t ballot;
	uint64_t next;
	uint32_t voters;
	uint32_t quorum_1;
	uint32_t quorum_2;
	uint32_t quorum_fast;
};

/**
 * struct paxosnl_proposal - a value for paxosnl_ballot_accept()
 * @client: client that made the value
 * @sequence: the client's number of the value, from 1
 * @kind: enum paxos_kind
 * @value: the bytes, NULL = the value that a promise reported, named by @client, @sequence
 *	and @digest
 * @length: number of bytes
 * @digest: digest of the reported value, if @value is NULL
 */
struct paxosnl_proposal {
	uint64_t client;
	uint64_t sequence;
	uint32_t kind;
	const void *value;
	size_t length;
	uint64_t digest;
};

/**
 * paxosnl_ballot_get - get a new ballot
 * @nl: the handle that will own the ballot
 * @group: name of the group
 * @above: a ballot that the new one must exceed; the new one always exceeds all ballots that the
 *	kernel has seen
 * @ballot: set to the ballot
 *
 * Return: 0; -EPERM if this node may not propose; or another negative errno.
 */
int paxosnl_ballot_get(struct paxosnl *nl, const char *group, uint64_t above,
		       struct paxosnl_ballot *ballot);

/**
 * paxosnl_ballot_prepare - ask all voters to promise a ballot (phase 1)
 * @nl: the handle that owns the ballot
 * @group: name of the group
 * @ballot: the ballot
 * @instance: the first instance
 * @single: prepare only @instance; false = also all instances after it
 *
 * The answers are events PAXOS_CMD_PROMISE_NTF and PAXOS_CMD_REFUSED_NTF.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_ballot_prepare(struct paxosnl *nl, const char *group,
			   uint64_t ballot, uint64_t instance, bool single);

/**
 * paxosnl_ballot_accept - ask all voters to accept a value (phase 2)
 * @nl: the handle that owns the ballot
 * @group: name of the group
 * @ballot: a ballot that a quorum of voters has promised completely
 * @instance: the instance
 * @proposal: the value
 *
 * The caller must choose the value by the value rule (P13), because the kernel does not
 * check it: if the promises reported votes, the caller must propose the value with the highest
 * ballot. PAXOS_CMD_CHOSEN_NTF reports the decision.
 *
 * Return: 0, -EMSGSIZE if the value is too long, or another negative errno.
 */
int paxosnl_ballot_accept(struct paxosnl *nl, const char *group,
			  uint64_t ballot, uint64_t instance,
			  const struct paxosnl_proposal *proposal);

/**
 * paxosnl_ballot_grant - let the kernel lead with a ballot
 * @nl: the handle that owns the ballot
 * @group: name of the group
 * @ballot: a ballot that was prepared without @single, and that a quorum of voters has
 *	promised completely
 * @instance: first instance for new values; the caller completes the instances below it
 *	with paxosnl_ballot_accept()
 *
 * The lead lasts until paxosnl_ballot_del() or an event PAXOS_CMD_GRANT_NTF. Renew it every
 * second.
 *
 * Return: 0; -EINVAL if a promise reported a vote at or above @instance; -ESTALE if the
 * kernel has seen a higher ballot; or another negative errno.
 */
int paxosnl_ballot_grant(struct paxosnl *nl, const char *group, uint64_t ballot,
			 uint64_t instance);

/**
 * paxosnl_ballot_renew - renew the grant of a ballot
 * @nl: the handle that owns the ballot
 * @group: name of the group
 * @ballot: the ballot
 *
 * The kernel ends a grant that is not renewed for three seconds.
 *
 * Return: 0, -ESTALE if the grant has ended, or another negative errno.
 */
int paxosnl_ballot_renew(struct paxosnl *nl, const char *group,
			 uint64_t ballot);

/**
 * paxosnl_ballot_del - give a ballot back
 * @nl: the handle that owns the ballot
 * @group: name of the group
 * @ballot: the ballot
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_ballot_del(struct paxosnl *nl, const char *group, uint64_t ballot);

/*
 * Events
 *
 * The kernel sends multicast events to the handles that subscribed to them. It
 * sends the events of a ballot, a barrier or a submission to the handle that owns it,
 * without a subscription.
 */

/**
 * struct paxosnl_decided - event: the decided prefix rose
 * @group_id: id of the group
 * @group: name of the group
 * @first: first instance that is new
 * @upto: the decided prefix
 */
struct paxosnl_decided {
	uint32_t group_id;
	const char *group;
	uint64_t first;
	uint64_t upto;
};

/**
 * struct paxosnl_alarm - event: a condition that an operator must know of
 * @group_id: id of the group
 * @group: name of the group
 * @alarm: enum paxos_alarm
 * @node: the member concerned, 0 = none
 * @instance: the instance concerned, 0 = none
 */
struct paxosnl_alarm {
	uint32_t group_id;
	const char *group;
	uint32_t alarm;
	uint32_t node;
	uint64_t instance;
};

/**
 * struct paxosnl_promise - event: a page of a voter's promise
 * @group: name of the group
 * @ballot: the ballot that is promised
 * @node: the voter
 * @from: first instance of the page
 * @upto: last instance of the page, UINT64_MAX = no end
 * @trim: trim point of the voter
 * @votes: the voter's votes in these instances; an instance without an entry has no vote
 * @count: number of @votes
 * @whole: this page completes the voter's promise
 * @quorum: the complete promises are a quorum. Pages may be lost on the way to this handle,
 *	so a proposer must count the complete promises itself.
 */
struct paxosnl_promise {
	const char *group;
	uint64_t ballot;
	uint32_t node;
	uint64_t from;
	uint64_t upto;
	uint64_t trim;
	const struct paxosnl_vote *votes;
	size_t count;
	bool whole;
	bool quorum;
};

/**
 * struct paxosnl_refused - event: a member refused a ballot
 * @group: name of the group
 * @ballot: the ballot
 * @node: the member
 * @instance: the instance concerned
 * @refusal: enum paxos_refusal
 * @highest: the higher ballot that the member has promised, if that is the reason
 */
struct paxosnl_refused {
	const char *group;
	uint64_t ballot;
	uint32_t node;
	uint64_t instance;
	uint32_t refusal;
	uint64_t highest;
};

/**
 * struct paxosnl_chosen - event: a value is chosen at an instance where a ballot was used
 * @group: name of the group
 * @ballot: the ballot
 * @upto: 0 = the event is for one instance, and the fields after this one describe it.
 *	Otherwise the ballot is granted, and all instances up to this one are chosen. In that case
 *	@upto is below the first instance of the grant, and the fields after it are 0.
 * @instance: the instance
 * @client: client of the chosen value, which may be another proposer's
 * @sequence: sequence of the chosen value
 * @digest: digest of the chosen value
 * @kind: enum paxos_kind
 */
struct paxosnl_chosen {
	const char *group;
	uint64_t ballot;
	uint64_t upto;
	uint64_t instance;
	uint64_t client;
	uint64_t sequence;
	uint64_t digest;
	uint32_t kind;
};

/**
 * struct paxosnl_grant_end - event: this node no longer leads with a ballot
 * @group: name of the group
 * @ballot: the ballot
 * @why: enum paxos_grant_end
 * @highest: the higher ballot that ended the lead, 0 = none
 */
struct paxosnl_grant_end {
	const char *group;
	uint64_t ballot;
	uint32_t why;
	uint64_t highest;
};

/**
 * struct paxosnl_run - values with consecutive sequences at consecutive instances
 * @sequence: sequence of the first value
 * @instance: instance of the first value, 0 = unknown whether they were decided
 * @count: number of values
 */
struct paxosnl_run {
	uint64_t sequence;
	uint64_t instance;
	uint32_t count;
};

/**
 * struct paxosnl_submitted - event: values that this handle submitted are decided
 * @group: name of the group
 * @client: client of the values
 * @runs: the values and their instances
 * @count: number of @runs
 */
struct paxosnl_submitted {
	const char *group;
	uint64_t client;
	const struct paxosnl_run *runs;
	size_t count;
};

/**
 * struct paxosnl_refusal - event: the kernel refused a request that did not wait for a
 * reply
 * @request: number of the request, from paxosnl_submit()
 * @error: negative errno
 * @why: text with the reason
 */
struct paxosnl_refusal {
	uint32_t request;
	int error;
	const char *why;
};

/**
 * struct paxosnl_event - an event
 * @type: PAXOS_CMD_..._NTF, or PAXOS_CMD_SUBMIT for a refused request
 * @name: the same as text, as in the netlink specification
 * @group: for PAXOS_CMD_GROUP_NTF; for PAXOS_CMD_GROUP_DEL_NTF only id and name are set
 * @member: for PAXOS_CMD_MEMBER_NTF; for PAXOS_CMD_MEMBER_DEL_NTF only group and node are
 *	set
 * @decided: for PAXOS_CMD_DECIDED_NTF
 * @alarm: for PAXOS_CMD_ALARM_NTF
 * @promise: for PAXOS_CMD_PROMISE_NTF
 * @refused: for PAXOS_CMD_REFUSED_NTF
 * @chosen: for PAXOS_CMD_CHOSEN_NTF
 * @grant_end: for PAXOS_CMD_GRANT_NTF
 * @leader: for PAXOS_CMD_LEADER_NTF
 * @submitted: for PAXOS_CMD_SUBMITTED_NTF
 * @refusal: for PAXOS_CMD_SUBMIT
 * @barrier: for PAXOS_CMD_BARRIER_NTF
 */
struct paxosnl_event {
	uint32_t type;
	const char *name;
	union {
		struct paxosnl_group group;
		struct paxosnl_member member;
		struct paxosnl_decided decided;
		struct paxosnl_alarm alarm;
		struct paxosnl_promise promise;
		struct paxosnl_refused refused;
		struct paxosnl_chosen chosen;
		struct paxosnl_grant_end grant_end;
		struct paxosnl_leader leader;
		struct paxosnl_submitted submitted;
		struct paxosnl_refusal refusal;
		struct paxosnl_barrier barrier;
	};
};

typedef int (*paxosnl_event_cb)(const struct paxosnl_event *event, void *data);

/**
 * paxosnl_subscribe - subscribe a handle to events
 * @nl: the handle
 * @mcgrp: PAXOS_MCGRP_DECIDED for PAXOS_CMD_DECIDED_NTF, PAXOS_MCGRP_EVENTS for changes of
 *	groups, members and leaders, and for alarms
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_subscribe(struct paxosnl *nl, const char *mcgrp);

/**
 * paxosnl_event_read - read all events that have arrived, or wait for one
 * @nl: the handle
 * @timeout: longest wait for the first event in ms, 0 = do not wait, negative = no limit
 * @cb: called for each event; a return value other than 0 ends the call, and later events
 *	are kept. @cb may make requests on the handle, but must not read events.
 * @data: passed to @cb
 *
 * If the handle is not read fast enough, the kernel drops events. The function then first
 * delivers the events that are left, and returns -ENOBUFS after them. In that case read the current
 * state, for example with a dump, and continue to read events.
 *
 * Return: 0 if events were read, or none came in time; -ENOBUFS if events were lost; -EINTR if a
 * signal came; -ENODEV if no event came for a second and the module was unloaded; another negative
 * errno; or the value that @cb returned.
 */
int paxosnl_event_read(struct paxosnl *nl, int timeout, paxosnl_event_cb cb,
		       void *data);

/*
 * Names of numbers, as the netlink specification spells them. Each function returns
 * "unknown" for a number without a name. The strings are constant.
 */

const char *paxosnl_store_name(uint32_t store);
const char *paxosnl_auth_name(uint32_t auth);
const char *paxosnl_role_name(uint32_t role);
const char *paxosnl_state_name(uint32_t state);
const char *paxosnl_kind_name(uint32_t kind);
const char *paxosnl_trim_policy_name(uint32_t policy);
const char *paxosnl_refusal_name(uint32_t refusal);
const char *paxosnl_alarm_name(uint32_t alarm);
const char *paxosnl_grant_end_name(uint32_t why);
const char *paxosnl_verdict_name(uint32_t verdict);

#ifdef __cplusplus
}
#endif

#endif /* PAXOSNL_H */
