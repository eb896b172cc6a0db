/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * libpaxosnl, part 2: requests and building blocks. Applications need only paxosnl.h.
 * This part is unstable: the next release may make it private.
 *
 * The main tasks and their functions:
 *
 *	propose without a leader	paxosnl_propose()
 *	submit without a copy		paxosnl_channel_enter(), paxosnl_submitter_open()
 *	read the log			paxosnl_entry_dump()
 *	make a read linearizable	paxosnl_barrier()
 *	wait for entries and alarms	paxosnl_subscribe(), paxosnl_event_read()
 *	set up a group			paxosnl_group_new(), paxosnl_member_new(),
 *					paxosnl_group_init()
 *	let this node lead a group	paxosnl_candidate_run()
 *	write another proposer		paxosnl_ballot_get()
 *
 * Rules for all functions of part 2:
 *
 * - Functions that return int return 0 or a negative errno, unless their comment says otherwise. To
 *   get a text that explains the error, call the object's "_error" function, for example
 *   paxosnl_error(). Submitters are the only objects without such a function.
 * - If a structure begins with the field "size", zero the structure and set this field to its
 *   sizeof. A later release may append fields to such a structure, and to no other. The library
 *   touches only "size" bytes. It zeroes the fields that it does not know in a result, and fails
 *   with -E2BIG if such a field is set in a request.
 * - Without CAP_NET_ADMIN, a process can only read information about groups, members, leaders and
 *   counters.
 * - A request waits only for the kernel's reply, not for other nodes. The reply normally arrives at
 *   once. If it has not arrived after 500 ms, the function fails with -ETIMEDOUT, although the
 *   request may have taken effect. A dump (a request for a list) waits up to 30 s for each part of
 *   its reply.
 * - Pointers to strings and bytes in a result point into the handle's buffer. If the result is
 *   passed to a callback, the pointers are valid until the callback returns. Otherwise they are
 *   valid until the next call on the handle.
 * - The callback of a "_get" or "_dump" function must not make requests or read events on the same
 *   handle. Such a request fails with -EBUSY.
 */
#ifndef PAXOSNL_REQUESTS_H
#define PAXOSNL_REQUESTS_H

#ifndef PAXOSNL_H
#error "include <paxosnl.h>, which includes this file"
#endif

#ifdef __cplusplus
extern "C" {
#endif

/*
 * Handles
 *
 * In part 2, a handle is a struct paxosnl, which wraps one netlink socket. The handle stores the
 * text of the last error. It also stores events that arrive while a request waits for its reply.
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
 * paxosnl_open_group - open a handle for one group, with or without privileges
 * @nlp: as in paxosnl_open()
 * @group: name of the group
 *
 * This is paxosnl_open() if the process can use the group through netlink. Otherwise the handle
 * goes through the service, like one from paxosnl_log_open(). Its first request reports a missing
 * group or permission. It has no descriptor and no events, and only these functions work:
 *
 * - paxosnl_channel_open(), paxosnl_channel_open_rights() and paxosnl_entry_dump();
 * - paxosnl_session_begin(), paxosnl_session_is_open() and paxosnl_session_read();
 * - paxosnl_sessions_load() and paxosnl_snapshot_save();
 * - paxosnl_group_get(). It sets the id, the name and the fields that struct paxos_channel_status
 *   has. The identity and the incarnation are replaced by hashes of them.
 *
 * All other requests fail with -EPERM.
 *
 * Return: as paxosnl_open().
 */
int paxosnl_open_group(struct paxosnl **nlp, const char *group);

/**
 * paxosnl_close - close a handle
 * @nl: the handle, or NULL
 *
 * The kernel drops the ballots and barriers of the handle, and stops submitting the handle's
 * values. A value that the kernel has already sent may still be decided.
 */
void paxosnl_close(struct paxosnl *nl);

/**
 * paxosnl_fd - get the descriptor of a handle, to wait for events with poll()
 * @nl: the handle
 *
 * Before each poll(), call paxosnl_event_read() with a timeout of 0. Events that arrived during a
 * request have moved from the socket into the handle, so poll() does not report them.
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
 * paxosnl_refused - tell whether the last error was a refusal by the kernel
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
 * Return: true if they changed. In that case the results of the dump may be inconsistent. Repeat
 * the dump if you need consistent results.
 */
bool paxosnl_interrupted(const struct paxosnl *nl);

/*
 * Reading the log
 *
 * A node has the entries above its trim point, up to its decided prefix. Another node may have
 * entries that this node lacks.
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
 * The dump skips instances that are trimmed. The first entry after the skipped instances has the
 * trim point in its field "trimmed". If all instances up to @upto are trimmed, @cb is called once,
 * with instance 0 and with that field set.
 *
 * If @from lies in the gap that a recovery left in the instance numbers, the dump may go beyond
 * @upto.
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_entry_dump(struct paxosnl *nl, const char *group, uint64_t from,
		       uint64_t upto, paxosnl_entry_cb cb, void *data);

/*
 * Barriers: linearizable reads
 *
 * A linearizable read of the log takes three steps. Begin a barrier, wait until this node has
 * reached the barrier, and then read. The read sees every value that any node reported as decided
 * before the barrier began. It may miss a value that is in flight, such as one that timed out.
 */

/**
 * paxosnl_barrier - wait until this node has every value reported as decided before the call
 * @nl: the handle
 * @group: name of the group
 * @timeout: longest wait in ms
 * @instance: set to the barrier's instance. The decided prefix of this node has reached this
 *	instance. The log up to this instance contains every value that any node reported as decided
 *	before the call.
 *
 * Blocks until the barrier is reached. Events that arrive meanwhile are kept for
 * paxosnl_event_read().
 *
 * Return: 0; -ETIME if no leader confirmed the barrier in time; -EINTR if a signal came;
 * -EAGAIN if too many barriers are pending at this node; or another negative errno.
 */
int paxosnl_barrier(struct paxosnl *nl, const char *group, uint32_t timeout,
		    uint64_t *instance);

/**
 * struct paxosnl_barrier - event: a barrier was reached
 * @group: name of the group
 * @cookie: the cookie that was passed to paxosnl_barrier_begin()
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
 * @cookie: a new random number that identifies the barrier
 *
 * When the barrier is reached, the handle gets the event PAXOS_CMD_BARRIER_NTF with @cookie. A
 * leader must confirm the barrier, so the event does not come while there is no leader.
 *
 * Never use a cookie for a second barrier, not even in another process. A late event of the first
 * barrier could make the second barrier seem to be reached too early.
 *
 * Return: 0; -EAGAIN if too many barriers are pending at this node; or another negative errno.
 */
int paxosnl_barrier_begin(struct paxosnl *nl, const char *group,
			  uint64_t cookie);

/**
 * paxosnl_barrier_del - cancel a barrier
 * @nl: the handle
 * @group: name of the group
 * @cookie: the cookie that was passed to paxosnl_barrier_begin()
 *
 * If the barrier's event has already arrived, paxosnl_event_read() still delivers it.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_barrier_del(struct paxosnl *nl, const char *group, uint64_t cookie);

/*
 * Proposing one value at a time
 *
 * A proposer has its own socket and its own session. For the session, it keeps a random client id
 * and the sequence of the last value. It numbers its values so that each is applied once, see
 * "Applying each value exactly once" below.
 *
 * Nodes apply a value only if all earlier values of its session are applied. If the outcome of a
 * value is unknown, it is possible that the value is never chosen. Nodes would then skip all later
 * values of the session. So after an unknown outcome, the proposer begins a new session with a new
 * client id.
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
 * struct paxosnl_vote - a vote or a decision for a value, without the bytes of the value
 * @instance: the instance
 * @ballot: ballot of the vote
 * @client: client that made the value
 * @sequence: the client's number of the value
 * @digest: keyed hash of kind, length and bytes
 * @kind: enum paxos_kind
 * @length: length of the value in bytes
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
 * @applied: sequence of the last value that is applied, 0 = none. If paxosnl_session_begin() has
 *	just begun the session, no value is applied yet, but the field may be above 0. The first
 *	value of that session gets the sequence @applied + 1.
 * @instance: instance at which the value with the sequence @applied was applied, 0 = none
 * @closed: instance of the entry that ended the session, 0 = the session is open
 * @read: the other fields reflect the log up to this instance
 * @used: time of the last call of paxosnl_session_begin(); private to the library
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
 * @PAXOSNL_OTHER: another value is chosen at the requested instance, and the proposed value is not
 *	in the log
 * @PAXOSNL_NOT_PROPOSED: the value is not applied and never will be. There are three possible
 *	reasons. No voter was asked to accept the value. Or voters were asked to accept the value at
 *	some instances, but other values are chosen at all of these instances. Or the value's
 *	session had already ended.
 * @PAXOSNL_UNKNOWN: the value may be chosen now or later, because voters may have been asked to
 *	accept it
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
 * @instance: for PAXOSNL_CHOSEN, the instance where the value is chosen; for PAXOSNL_UNKNOWN, the
 *	instance where it may be chosen; for PAXOSNL_OTHER, the requested instance; 0 = none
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
 * Return: 0, -ENOENT if the module is not loaded, or another negative errno. The function does not
 * check that the group exists. If there is no such group, the first proposal fails.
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
 * paxosnl_proposer_refused - tell whether the last error was a refusal by the kernel
 * @p: the proposer
 *
 * Return: true if the kernel refused a request during the last call on the proposer; false if no
 * request failed, or if a request failed because its reply was lost.
 */
bool paxosnl_proposer_refused(const struct paxosnl_proposer *p);

/**
 * paxosnl_proposer_stop_when - let a proposal end early when the program has to exit
 * @p: the proposer
 * @stopped: returns true when the program has to exit, for example because a signal handler set a
 *	flag; NULL = never end early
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
 * Blocks until the outcome is known or the time is up. The value goes through the leader if the
 * group has one. Otherwise the proposer runs Basic Paxos, and hands the value over to a leader if
 * one appears meanwhile. To have many values in flight, use a channel, see paxosnl_channel_open().
 *
 * Do not repeat this call after the outcome PAXOSNL_UNKNOWN. Nodes would treat the same bytes as a
 * new value, and might apply them twice. Use paxosnl_propose_again() instead.
 *
 * Return: 0, or a negative errno if the value was not proposed. That happens if the value is too
 * long, if there is no such group, or if this node may not propose.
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
 * Blocks until the outcome is known or the time is up. If the group has a leader, this call makes
 * that node stop leading, because the proposer uses a higher ballot than the leader.
 *
 * If @instance is not 0, the value gets a session of its own. The reason is that the proposer's
 * later values might end up at lower instances than this value. In a shared session, that would
 * break the rule that a session's values are in the log in order.
 *
 * Return: as paxosnl_propose().
 */
int paxosnl_propose_basic(struct paxosnl_proposer *p, const void *value,
			  size_t length, uint64_t instance, unsigned int timeout,
			  struct paxosnl_outcome *outcome);

/**
 * paxosnl_propose_again - repeat a proposal whose outcome is unknown
 * @p: any proposer of the group, even in another process or on another node
 * @client: client id from the outcome of the first proposal
 * @sequence: sequence from the outcome of the first proposal
 * @value: the same bytes as before, NULL = none
 * @length: number of bytes
 * @timeout: longest wait in ms
 * @outcome: set if the function returns 0
 *
 * After this call the value may be in the log twice, but paxosnl_sessions_feed() skips the second
 * entry. The outcome PAXOSNL_CHOSEN does not prove that the value is applied, because its session
 * may have ended earlier. Call paxosnl_session_read() afterwards to find out.
 *
 * If this call does not get the value chosen, the outcome is PAXOSNL_UNKNOWN, because the first
 * proposal may still be chosen. The first proposal may also still be chosen if this call returns an
 * error.
 *
 * Like paxosnl_propose_basic(), this call blocks, runs Basic Paxos, and makes a leader stop
 * leading.
 *
 * Return: 0, or a negative errno if this call could not propose the value.
 */
int paxosnl_propose_again(struct paxosnl_proposer *p, uint64_t client,
			  uint64_t sequence, const void *value, size_t length,
			  unsigned int timeout, struct paxosnl_outcome *outcome);

/**
 * paxosnl_propose_close - close a session, so that no further value of it is applied
 * @p: any proposer of the group, even in another process or on another node
 * @client: client id of the session
 * @sequence: sequence of the value whose outcome is unknown. If several processes pass the same
 *	@client and @sequence, they all propose the same entry.
 * @timeout: longest wait in ms
 * @outcome: set if the function returns 0
 *
 * If the outcome is PAXOSNL_CHOSEN, @outcome contains the instance of the close. The log up to that
 * instance shows which values of the client are applied, and no later entry can change this.
 *
 * Like paxosnl_propose_basic(), this call blocks, runs Basic Paxos, and makes a leader stop
 * leading.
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
 * This setting affects paxosnl_propose_basic(), paxosnl_propose_again() and
 * paxosnl_propose_close(). When a leader appears, these functions return an outcome in which the
 * field "led" is set. The caller should then submit the value through the leader, with the client
 * and the sequence from the outcome. This may put the value into the log a second time, but only
 * one of the two entries is applied.
 */
void paxosnl_proposer_yield(struct paxosnl_proposer *p, bool yields);

/*
 * Applying each value exactly once
 *
 * The log may hold a value twice, because clients and leaders send a value again when they do not
 * know whether it was chosen. To detect such copies, each value is identified by its client id and
 * its sequence. All values of one client id form a session. A value is applied only if its sequence
 * is the next one in its session. Any other value is skipped.
 *
 * A session begins with its first value, whose sequence must come from paxosnl_session_begin(). An
 * entry of kind PAXOS_KIND_CLOSE ends a session. An entry of kind PAXOS_KIND_EXPIRE ends idle
 * sessions, and lets all nodes forget them.
 *
 * A table of sessions (struct paxosnl_sessions) implements these rules (P28). The caller passes
 * each entry of the log to the table, and the table says whether to apply the entry. The answer
 * depends only on the log, so all nodes apply the same values. The table does no I/O.
 */

/*
 * The first sequence of a session is 1 more than a multiple of this number: 1, 10001, 20001 and so
 * on. In a long session, a later value gets such a sequence, too. The client must not submit that
 * value until all earlier values of the session are applied. Otherwise that value could overtake
 * the first value, and nodes would mistake it for the start of the session.
 */
#define PAXOSNL_SESSION_STEP	10000

/**
 * enum paxosnl_verdict - whether to apply an entry of the log
 * @PAXOSNL_DELIVER: apply it; its kind is value, topic or lock
 * @PAXOSNL_SKIP_REPEAT: skip it: the same value was applied before
 * @PAXOSNL_SKIP_GAP: skip it: an earlier value of the same client is not applied yet
 * @PAXOSNL_SKIP_CLOSED: skip it: its session was closed before
 * @PAXOSNL_SKIP_UNKNOWN: skip it: the client has no session, and the value's sequence cannot begin
 *	a session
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
 * @instance: depends on @verdict. For PAXOSNL_DELIVER, the instance of this entry. For
 *	PAXOSNL_SKIP_REPEAT, the instance where the value was applied, or 0 if that is no longer
 *	known. For PAXOSNL_SKIP_CLOSED and PAXOSNL_SKIP_CLOSE, the instance where the session was
 *	closed. For all other verdicts, 0.
 * @applied: sequence of the client's last applied value, 0 = none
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
 * @keep: the table remembers the instances of the last @keep values of each session, so that it can
 *	report them with PAXOSNL_SKIP_REPEAT; rounded up to a power of two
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
 * @delivery: set to the table's answer, which says whether to apply the entry
 *
 * Pass every entry of the log, in order, because otherwise the table cannot tell a repeated value
 * from a new one. Start at instance 1, or after the snapshot that paxosnl_sessions_load() has
 * loaded. A call that fails changes nothing.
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
 * paxosnl_sessions_load - fill a table with the sessions from this node's snapshot
 * @nl: the handle
 * @group: name of the group
 * @t: the table
 *
 * Call this function if the node has trimmed the instance that the table needs next. Afterwards,
 * paxosnl_sessions_next() tells where to continue in the log.
 *
 * Return: 0; -ENODATA if no snapshot covers the trimmed instances; -EBADMSG if the snapshot is
 * damaged; -EPROTONOSUPPORT if it has a later format; or another negative errno. The text is in
 * paxosnl_error().
 */
int paxosnl_sessions_load(struct paxosnl *nl, const char *group, struct paxosnl_sessions *t);

/**
 * paxosnl_session_begin - get a session for new values
 * @nl: the handle
 * @group: name of the group
 * @timeout: if this node needs a snapshot, wait at most this many ms for it
 * @s: the session. Fill it with zeros before the first call. In later calls, pass the present
 *	session, but only after all its values are applied. If that session may expire soon, the
 *	function replaces it with a new session.
 *
 * Call this function before the first value, and again whenever no value is in flight. Give the
 * next value the client id @s->client and the sequence @s->applied + 1. Whenever a value is
 * applied, set @s->applied to the value's sequence, and set both @s->instance and @s->read to the
 * value's instance.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_session_begin(struct paxosnl *nl, const char *group, unsigned int timeout,
			  struct paxosnl_session *s);

/**
 * paxosnl_session_is_open - check that a session is still open according to this node's log
 * @nl: the handle
 * @group: name of the group
 * @s: the session
 *
 * The kernel reports each decided value to its client in a "completion". But nodes apply a decided
 * value only if its session is still open. So call this function after reading completions, and
 * before treating their values as applied. The function normally needs only one request to the
 * kernel.
 *
 * Return: true if the session is open; false if it has ended, or if the function cannot tell. If
 * the function returns false, call paxosnl_session_read() to find out which values are applied.
 */
bool paxosnl_session_is_open(struct paxosnl *nl, const char *group,
			     const struct paxosnl_session *s);

/**
 * paxosnl_session_read - find out from the snapshot and the log which values are applied
 * @nl: the handle
 * @group: name of the group
 * @s: the session, or a struct in which only the client id is set. The function updates @s from the
 *	log, up to the decided prefix or up to the entry that ends the session.
 * @sequence: sequence of the first value whose outcome the caller wants to know
 * @cb: called for each of the client's entries that are still in the log; may be NULL; a return
 *	value other than 0 ends the reading
 * @data: passed to @cb
 *
 * After the call, the values with sequences up to @s->applied are applied. If @s->closed is set,
 * values with higher sequences will never be applied.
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
 * variable PAXOS_STATE_DIR replaces /var/lib/paxos. The helper, which the service runs, trims the
 * log and fetches snapshots from other nodes.
 */

/**
 * paxosnl_snapshot_save - save a snapshot without paxosnl_log_follow()
 * @nl: the handle
 * @group: name of the group
 * @instance: last instance that was applied to the state
 * @save: writes the state, NULL = the group has no application
 * @data: passed to @save
 *
 * A child process or a thread can call this function with a copy of the state, while the
 * application goes on applying values. The snapshot is durable when the function returns.
 *
 * Return: 0; -EEXIST if the node has a later snapshot; -EBUSY if @save is NULL but is required;
 * -ECANCELED if @save failed; -EPROTONOSUPPORT if the node's snapshot has a later format; or
 * another negative errno. @save is required if the group has the option "trim after-snapshot", if
 * it has "trim auto" and an application, or if the node's present snapshot contains an
 * application's state.
 */
int paxosnl_snapshot_save(struct paxosnl *nl, const char *group, uint64_t instance,
			  paxosnl_state_cb save, void *data);

/*
 * Channels: submitting many values
 *
 * A channel is a file descriptor for one group. With one system call, a program both submits values
 * to the channel and reads completions. A completion reports the instance at which a value was
 * decided. The kernel sends the values to the leader. If the leader fails, the kernel sends them to
 * the next leader. See linux/paxos_channel.h for the structures.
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
 * paxosnl_channel_open_rights - like paxosnl_channel_open(), which gives only the right to submit
 * @nl: a handle; the channel does not need it afterwards
 * @group: name of the group
 * @rights: PAXOS_CHANNEL_MAY_SUBMIT, PAXOS_CHANNEL_MAY_READ or both
 * @chp: set to the channel, or to NULL on error
 *
 * Return: 0; -EINVAL for an unknown right; or another negative errno.
 */
int paxosnl_channel_open_rights(struct paxosnl *nl, const char *group, uint32_t rights,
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
 * completions or news.
 */
int paxosnl_channel_fd(const struct paxosnl_channel *ch);

/**
 * paxosnl_channel_enter - submit values, wait, and read completions
 * @ch: the channel
 * @enter: values to submit, time to wait, and room for completions
 *
 * Blocks for at most @enter->timeout. The kernel may take only the first few values. In that case,
 * submit the remaining values again, with the same sequences.
 *
 * If the call fails, or if the kernel does not take all values, a text gives the reason. The text
 * goes into the buffer @enter->text. If that field is 0, paxosnl_channel_error() returns the text
 * instead. Several threads may call this function at once if each thread passes its own buffer.
 *
 * Return: 0; -EAGAIN if too many values are under way or too many completions are unread;
 * -ENODEV if the group was deleted; -EINTR if a signal came before the call had taken a value or
 * read a completion; or another negative errno.
 */
int paxosnl_channel_enter(struct paxosnl_channel *ch,
			  struct paxos_channel_enter *enter);

/**
 * paxosnl_channel_call - make any call on a channel except PAXOS_CHANNEL_ENTER
 * @ch: the channel
 * @request: PAXOS_CHANNEL_STATUS, _READ, _BARRIER, _INFO or _OPEN
 * @call: the field "call" of the request's structure, with the size of that structure
 *
 * Never blocks. The reason of a failure is reported as for paxosnl_channel_enter().
 *
 * Return: 0 or a negative errno, see linux/paxos_channel.h.
 */
int paxosnl_channel_call(struct paxosnl_channel *ch, unsigned int request,
			 struct paxos_channel_call *call);

/**
 * paxosnl_channel_error - tell why the last call failed, or did not submit all values
 * @ch: the channel
 *
 * Return: the text, "" if the kernel took all values of the last call.
 */
const char *paxosnl_channel_error(const struct paxosnl_channel *ch);

/*
 * Submitters: which values to submit, and which to submit again
 *
 * A submitter helps a client to keep track of the values of one session. It does no I/O. The caller
 * gets a sequence from paxosnl_submitter_next(), submits the value with that sequence, and later
 * reports the value's completion to the submitter.
 *
 * A value that is chosen is not always applied. For example, suppose that value 6 is chosen while
 * value 5 is still missing from the log. All nodes then skip value 6. The submitter notices this
 * from the completions. Once value 5 is applied, paxosnl_submitter_next() returns 6 again.
 */

struct paxosnl_submitter;

/**
 * paxosnl_submitter_open - make a submitter for one session
 * @sp: set to the submitter, or to NULL on error
 * @window: limit on the number of values that have a sequence but are not applied yet
 *
 * Before the first value, get a session from paxosnl_session_begin(), and pass the session's field
 * "applied" to paxosnl_submitter_resume().
 *
 * Return: 0, -EINVAL if @window is 0, or -ENOMEM.
 */
int paxosnl_submitter_open(struct paxosnl_submitter **sp, unsigned int window);

/**
 * paxosnl_submitter_resume - tell a submitter up to which sequence the values are applied
 * @s: the submitter
 * @applied: last sequence of the session that is applied
 *
 * From now on, the submitter treats the values up to @applied as applied, so the caller must be
 * certain that these values really are applied. If a sequence above @applied was already used for a
 * value, the caller must never use that sequence for a different value. If in doubt, begin a new
 * session instead.
 */
void paxosnl_submitter_resume(struct paxosnl_submitter *s, uint64_t applied);

/**
 * paxosnl_submitter_close - free a submitter
 * @s: the submitter, or NULL
 *
 * Values that were submitted may still be applied. The only way to prevent this is an entry that
 * closes the session, see paxosnl_submit_close().
 */
void paxosnl_submitter_close(struct paxosnl_submitter *s);

/**
 * paxosnl_submitter_add - get the sequence for a new value
 * @s: the submitter
 * @sequence: set to the sequence
 *
 * Return: 0; -EAGAIN if the submitter's window is full; or -ESHUTDOWN if the session was closed.
 * After -ESHUTDOWN, begin a new session.
 */
int paxosnl_submitter_add(struct paxosnl_submitter *s, uint64_t *sequence);

/**
 * paxosnl_submitter_next - get the next value to submit
 * @s: the submitter
 *
 * From now on, the submitter treats the returned value as submitted.
 *
 * If nodes have skipped a value, that value must wait until the values before it are applied.
 * Meanwhile this function returns no later value either, because nodes would skip later values too.
 *
 * Return: the sequence of the value, 0 = there is nothing to submit now.
 */
uint64_t paxosnl_submitter_next(struct paxosnl_submitter *s);

/**
 * paxosnl_submitter_returned - report that a value could not be submitted
 * @s: the submitter
 * @sequence: sequence of the value; paxosnl_submitter_next() will return it again
 */
void paxosnl_submitter_returned(struct paxosnl_submitter *s, uint64_t sequence);

/**
 * paxosnl_submitter_again - schedule all unapplied values for another submission
 * @s: the submitter
 *
 * Call this function after a timeout, a change of the leader, or a loss of completions. The log may
 * then hold a value twice, but the value is applied only once.
 *
 * Normally paxosnl_submitter_completed() refuses an entry unless its instance is above all
 * instances that were reported before. This call lowers that limit to the instance of the last
 * applied value. So if completions were lost, read the log after that instance, and pass each entry
 * of the client to paxosnl_submitter_completed().
 */
void paxosnl_submitter_again(struct paxosnl_submitter *s);

/**
 * paxosnl_submitter_completed - report an entry of this client in the log
 * @s: the submitter
 * @kind: PAXOS_KIND_VALUE or PAXOS_KIND_CLOSE
 * @sequence: sequence of the entry
 * @instance: instance of the entry
 * @delivery: set to a verdict that says whether the nodes apply the entry, as in
 *	paxosnl_sessions_feed()
 *
 * Report entries in the order of the log, including repeated values. If the verdict is
 * PAXOSNL_SKIP_GAP or PAXOSNL_SKIP_UNKNOWN, paxosnl_submitter_next() will return the sequence
 * again. After the verdict PAXOSNL_SKIP_CLOSE, no further value is applied.
 *
 * The caller may miss entries, for example because completions are lost. If it misses a value, it
 * will submit that value again, which does no harm. But if it misses the entry that ends the
 * session, the submitter reports later values as applied although nodes skip them. So check the
 * session with paxosnl_session_is_open().
 *
 * Return:
 * * 0 on success.
 * * -EINVAL if @instance is not above the instance of the entry that was reported last.
 * * -EPROTONOSUPPORT if @kind is not one of the two kinds above.
 * * -EBADMSG if the submitter never gave out @sequence. This means that another program uses the
 *   same client id.
 */
int paxosnl_submitter_completed(struct paxosnl_submitter *s, uint32_t kind,
				uint64_t sequence, uint64_t instance,
				struct paxosnl_delivery *delivery);

/**
 * paxosnl_submitter_told - report a completion that was read from a channel
 * @s: the submitter
 * @sequence: sequence of the value
 * @instance: instance of the value, 0 = the channel does not know whether the value was decided
 * @delivery: set as in paxosnl_submitter_completed()
 *
 * A value that was submitted twice may be in the log twice. All nodes apply it at the first of the
 * two instances, but the channel may report only the second. So if a value was submitted twice, the
 * function refuses its completion with -ESTALE. In that case, call paxosnl_submitter_again(). Then
 * read the log after the instance of the last applied value, and pass each entry of the client to
 * paxosnl_submitter_completed().
 *
 * Return: as paxosnl_submitter_completed(); -ESTALE as described above; or -EAGAIN if @instance is
 * 0. After -EAGAIN, paxosnl_submitter_next() will return the sequence again.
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
 * paxosnl_submitter_added - get the last sequence that paxosnl_submitter_add() gave out
 * @s: the submitter
 *
 * Return: the sequence, 0 = none.
 */
uint64_t paxosnl_submitter_added(const struct paxosnl_submitter *s);

/*
 * Submitting by netlink requests
 *
 * These functions are an alternative to a channel. The values go to the kernel in a netlink
 * request, and the completions come back as events. Channels are faster.
 */

/**
 * paxosnl_submit - submit values to the leader
 * @nl: the handle
 * @group: name of the group
 * @client: client id, not 0
 * @sequence: the client's number of the first value, from 1; the other values get the following
 *	numbers
 * @values: the values
 * @count: number of values. If there are several, add up their lengths, and add 7 bytes for each
 *	value. The sum must not exceed PAXOS_VALUE_MAX.
 * @request: NULL = wait for the kernel's reply; otherwise the function does not wait, and sets this
 *	variable to the number of the request
 *
 * The kernel takes either all values or none. The event PAXOS_CMD_SUBMITTED_NTF reports when values
 * are decided.
 *
 * If @request is not NULL and the kernel refuses the values, the refusal comes as an event of type
 * PAXOS_CMD_SUBMIT. This event is already in the socket when the function returns. Check for it by
 * calling paxosnl_event_read() with a timeout of 0, before you submit the client's next values.
 * Nodes would skip those next values as long as the refused values are missing from the log.
 *
 * Return: 0; -EAGAIN if too many values are under way; -EMSGSIZE if the values are too long; or
 * another negative errno. After -EAGAIN, wait until some values are decided.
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
 * @horizon: a decided instance that is a multiple of PAXOSNL_SESSION_STEP. The entry ends a session
 *	only if the session was last used before this instance.
 * @names: the sessions to end. Each is a pair of big-endian 64-bit numbers: the client id, and the
 *	sequence of the last applied value.
 * @length: length of @names in bytes
 *
 * The helper, which the service runs, submits such entries when its node leads.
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
 * @journal_fd: if @store is PAXOS_STORE_JOURNAL, a descriptor of the journal, opened with O_RDWR,
 *	O_DIRECT and O_DSYNC; the caller may close it after paxosnl_group_new()
 * @journal_file: path of the journal, or NULL
 * @auth: enum paxos_auth
 * @key: if @auth is PAXOS_AUTH_KEY, the 32 bytes of the key; the kernel never returns it
 * @key_file: path of the file that @key was read from, or NULL
 * @key_missing: bit N - 1 is set if the messages of member N show that this member lacks the newest
 *	key
 * @force: for paxosnl_group_set() only. If the call changes the key, this node refuses the old key
 *	at once, even if some members lack the new key. If the call changes the address, this node
 *	uses the new address at once, even if the members do not know that address yet.
 * @role: enum paxos_role
 * @window: number of instances above the decided prefix that may be in progress
 * @window_bytes: limit in bytes for the total length of the values that are in progress
 * @log_size: size limit of the log in bytes
 * @quorum_1: number of voters that must promise a ballot
 * @quorum_2: number of voters that must accept a value
 * @quorum_fast: number of voters that must accept a value in a fast round
 * @fast: the group uses fast rounds, see paxosnl_group_fast()
 * @trim_policy: enum paxos_trim_policy
 * @keep: if @trim_policy is PAXOS_TRIM_KEEP, the number of instances that stay in the log
 * @heartbeat: time between two heartbeats of a leader in ms
 * @timeout_min: shortest election timeout in ms
 * @timeout_max: longest election timeout in ms
 * @voters: number of configured voters, including this node if it is one
 * @state: enum paxos_state
 * @has_identity: the group is initialised, the caller has CAP_NET_ADMIN, and @identity is valid
 * @identity: 128 bits that identify the group, computed at its initialisation or last recovery
 * @has_incarnation: the caller has CAP_NET_ADMIN, and @incarnation is valid
 * @incarnation: 128 random bits that identify this node's promises, votes and log; a node that
 *	loses this state gets a new incarnation
 * @membership: instance at which the present membership was decided, 0 = it is the first
 *	membership. If the membership comes from a recovery, this is the last instance that the
 *	recovery kept.
 * @next_membership: if a new membership is decided but not yet in force, the instance at which it
 *	was decided; otherwise 0
 * @manual_return: if this node loses its promises and votes, the leader does not automatically let
 *	it vote again
 * @moving: this node is moving to a new address, and some members may not know that address yet
 * @prefix: decided prefix: this node has decided all instances up to this one
 * @trim: trim point: this node has deleted all instances up to this one
 * @hash: running hash of the log at @prefix
 * @promised: ballot that this node has promised for all instances, 0 = none
 * @is_preparing: another node has asked this node to promise the ballot @promised. The field stays
 *	set after that node has finished preparing.
 * @preparing: if @is_preparing is set, the time in ms since the other node last asked for a new
 *	page. A page is one part of a promise, see struct paxosnl_promise.
 * @highest: highest ballot that this node has seen
 * @fast_ballot: ballot that the leader uses for fast rounds, 0 = it runs no fast rounds now
 * @log_used: bytes of the log that are in use
 * @journal_size: length of the journal in bytes, 0 = this node has not read a journal
 * @saved: the journal has the chosen values up to this instance
 * @write_time: duration of the last journal write, in ms
 * @boot: number of times that this node has started with this journal
 * @needs_snapshot: this node can catch up only with a snapshot, because it needs the instance after
 *	@prefix, and all reachable members that are ahead have trimmed that instance
 * @closed: instance of the last entry up to @prefix that closes a session, 0 = none. A node may
 *	skip a part of the log, for example when it installs a snapshot. The node then cannot tell
 *	whether the skipped entries close a session. So it reports the last skipped instance here,
 *	until it sees a later entry that closes a session.
 * @locked: like @closed, but for the last entry that is a request for a lock
 * @horizon: sessions that were used at this instance or later have not expired
 * @why: reason why this node may not propose, NULL = it may
 *
 * paxosnl_group_new() reads the fields from @id to @timeout_max, except @key_missing and @force. It
 * also reads @manual_return. It requires @id, @name, @node, @local, @store and @auth. For the other
 * settings, 0 selects the kernel's default.
 *
 * paxosnl_group_set() finds the group by @name. It can change @local, @log_size, @heartbeat,
 * @timeout_min, @timeout_max, @trim_policy, @keep, @key and @key_file, and it also reads @force. A
 * field that is 0 leaves its setting unchanged.
 *
 * Both functions read @keep only if @trim_policy is PAXOS_TRIM_KEEP. They then pass @keep to the
 * kernel even if it is 0.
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
 * A call that changes the local address must not change any other setting. After such a call, get
 * the group and check its field "moving". If the field is set, the members must learn the new
 * address through the log. To put the address into the log, call paxosnl_member_role() with this
 * node's id and its present role. The node switches to the new address when all running members
 * know that address.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_group_set(struct paxosnl *nl, const struct paxosnl_group *group);

/* A value of &paxosnl_path.scrub: the node scrubs only on request. */
#define PAXOSNL_PATH_NO_SCRUB	UINT32_MAX

/**
 * struct paxosnl_path - how the packets of a group leave this host, and further settings
 * @size: the caller sets this to sizeof(struct paxosnl_path)
 * @has_dev: @dev is valid
 * @has_dscp: @dscp is valid
 * @has_fwmark: @fwmark is valid
 * @dev: name of the device or VRF through which this node sends and receives, empty = any
 * @dscp: differentiated services code point, 0 to PAXOS_DSCP_MAX
 * @fwmark: firewall mark, 0 = none
 * @public_address: address at which the members reach this node, if NAT translates it to the local
 *	address; family 0 = none, and not valid. It changes only in a call that has the local
 *	address and "force", and the local address as its value removes it.
 * @has_encrypt: @encrypt is valid. Otherwise a node with a key begins to encrypt when the group has
 *	been founded, and all members have reported version 0.9 and the cipher.
 * @encrypt: this node sends and takes only encrypted datagrams. In a running group, each member
 *	must be able to encrypt, unless the call has "force"; the error is -EPROTONOSUPPORT. The
 *	members take the setting for stored, so store it before the call. False opts out of
 *	encryption.
 * @spare: zero
 * @scrub: ms between two scrubs, from PAXOS_SCRUB_MIN to PAXOS_SCRUB_MAX, or PAXOSNL_PATH_NO_SCRUB;
 *	0 = not valid.
 *
 * A setting that is not valid gets its default in a new group, and stays as it is in a running one.
 */
struct paxosnl_path {
	uint32_t size;
	bool has_dev;
	bool has_dscp;
	bool has_fwmark;
	char dev[PAXOS_DEV_MAX + 1];
	uint32_t dscp;
	uint32_t fwmark;
	struct paxosnl_address public_address;
	bool has_encrypt;
	bool encrypt;
	uint8_t spare[2];
	uint32_t scrub;
};

/**
 * paxosnl_group_path - get the path of the group that the handle has delivered last
 * @nl: the handle
 * @path: set to the path, with all settings valid; set @path->size before the call
 *
 * Call this function directly after paxosnl_group_get(), in the callback of paxosnl_group_dump(),
 * or in the callback for the event PAXOS_CMD_GROUP_NTF. It sends no request.
 *
 * Return: 0, or -EINVAL if @path->size is too small. paxosnl_error() has no text for this error.
 */
int paxosnl_group_path(const struct paxosnl *nl, struct paxosnl_path *path);

/**
 * paxosnl_group_new_path - like paxosnl_group_new(), with a path
 * @nl: the handle
 * @group: the settings, see struct paxosnl_group
 * @path: the path, or NULL
 *
 * Return: 0, -ENODEV if the device does not exist, or another negative errno.
 */
int paxosnl_group_new_path(struct paxosnl *nl, const struct paxosnl_group *group,
			   const struct paxosnl_path *path);

/**
 * paxosnl_group_set_path - like paxosnl_group_set(), with changes to the path
 * @nl: the handle
 * @group: name and new settings, see struct paxosnl_group
 * @path: the changes, or NULL
 *
 * The device can change only in a call that changes the local address. DSCP and firewall mark can
 * change only in other calls.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_group_set_path(struct paxosnl *nl, const struct paxosnl_group *group,
			   const struct paxosnl_path *path);

/**
 * paxosnl_journal_grow - let the journal of a running group grow
 * @nl: the handle
 * @name: name of the group
 * @size: new length in bytes, a multiple of 4096; the file or device must have it already
 *
 * The journal has grown when paxosnl_group_get() reports the length. It never shrinks, so a lower
 * @size changes nothing. The caller needs CAP_SYS_ADMIN.
 *
 * Return: 0; -ERANGE if the file or device is shorter; or another negative errno.
 */
int paxosnl_journal_grow(struct paxosnl *nl, const char *name, uint64_t size);

/**
 * paxosnl_group_fast - turn the fast rounds of a running group on or off
 * @nl: the handle
 * @name: name of the group
 * @fast: true = on, false = off
 *
 * Like paxosnl_member_role(), this function submits a change of the membership. All nodes get the
 * change through the log, so the setting applies to all nodes.
 *
 * Return: 0; -EEXIST if the group already has this setting; -EBUSY if there is no leader, or if
 * another change is under way; or another negative errno.
 */
int paxosnl_group_fast(struct paxosnl *nl, const char *name, bool fast);

/**
 * paxosnl_group_del - delete a group from this host, and free its memory
 * @nl: the handle
 * @name: name of the group
 *
 * Without a journal, this node's log is lost. With a journal, the node's state stays in the
 * journal.
 *
 * Return: 0 or a negative errno.
 */
int paxosnl_group_del(struct paxosnl *nl, const char *name);

/**
 * paxosnl_group_init - begin to initialise a group: give it an identity and its first voters
 * @nl: the handle
 * @name: name of the group
 *
 * All voters must be up. The function returns before the group is initialised. To wait for the
 * result, subscribe to PAXOS_MCGRP_EVENTS before this call. After the call, read events until
 * PAXOS_CMD_GROUP_NTF comes, and check the state of the group.
 *
 * Return: 0; -ENOTCONN if one of the voters does not answer; or another negative errno.
 */
int paxosnl_group_init(struct paxosnl *nl, const char *name);

/**
 * paxosnl_group_recover - make a new group out of the log of this node
 * @nl: the handle
 * @name: name of the group
 * @prefix: set to this node's decided prefix; the new group keeps the log up to this instance
 * @highest: set to the highest instance that this node or a member is known to have used. The
 *	values at instances above @prefix and up to @highest may be lost.
 *
 * Use this function only if voters have permanently lost their promises and votes, and the
 * remaining voters cannot form a quorum. The new instances begin at the next multiple of 2^32. So
 * recover an old copy of the log with "paxosctl group recover", which asks the clock instead.
 *
 * Return: 0; -EAGAIN if the node is still waiting for answers from the members (try again later);
 * -EBUSY if a quorum of the voters is up, or if a member has a longer log; or another negative
 * errno.
 */
int paxosnl_group_recover(struct paxosnl *nl, const char *name, uint64_t *prefix,
			  uint64_t *highest);

/**
 * paxosnl_group_trim - delete the log up to an instance at this node
 * @nl: the handle
 * @name: name of the group
 * @to: last instance to delete
 * @force: delete the instances even if no quorum of the voters is known to have them
 *
 * Save a snapshot first. Without a snapshot, a program that starts later lacks the sessions that it
 * needs to apply each value once. Also, a node that lacks the trimmed instances cannot catch up.
 *
 * Return: 0; -ERANGE if @to is not decided yet; -EBUSY if @force is false and the leader or a
 * quorum of the voters is not known to have the log up to @to; or another negative errno.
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
 * @incarnation: 128 random bits that identify the member's promises, votes and log
 * @prefix: decided prefix from its last HELLO
 * @trim: trim point from its last HELLO
 * @has_heard: the member has sent a HELLO, and @heard is valid
 * @heard: ms since the last HELLO
 * @follows: ballot of the leader that the member follows, or the member's own ballot if it leads;
 *	0 = the member has no leader
 * @has_answered: the member has answered a HELLO of this node, and @answered is valid
 * @answered: ms since that answer, which shows that the link works both ways
 * @saved: the member's journal has the chosen values up to this instance; equal to @prefix if the
 *	member has no journal
 * @stranger: the member belongs to another group with the same id
 * @counts: the member's votes count towards a quorum. For that, the membership must list the member
 *	with the member's present incarnation. Also, the member must not be a stranger, and must not
 *	have reported that it cannot use its journal.
 * @twins: two hosts use this node id
 * @lag: this node's decided prefix minus the member's decided prefix, at the time when the member's
 *	last HELLO arrived; 0 if the member was not behind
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
 * paxosnl_member_version - get the version of the member that the handle has delivered last
 * @nl: the handle
 *
 * Call it after paxosnl_member_get(), or in the callback of a dump or an event.
 *
 * Return: the version of the member's module, valid until the next call with @nl; NULL if the
 * member has not told it since it last started.
 */
const char *paxosnl_member_version(const struct paxosnl *nl);

/**
 * struct paxosnl_member_status - further state of a member
 * @size: the caller sets this to the size of the structure
 * @has_round_trip: this node has measured a round trip to the member, and @round_trip is valid
 * @no_journal: the member reports that it cannot use its journal, for example as its disk hangs
 * @round_trip: the last measured round-trip time in microseconds
 */
struct paxosnl_member_status {
	uint32_t size;
	bool has_round_trip;
	bool no_journal;
	uint32_t round_trip;
};

/**
 * paxosnl_member_status - get further state of the member that the handle has delivered last
 * @nl: the handle
 * @status: filled in; fields that this library does not know are set to 0
 *
 * Call it after paxosnl_member_get(), or in the callback of a dump or an event.
 *
 * Return: 0, or -EINVAL if the size in @status is too small.
 */
int paxosnl_member_status(const struct paxosnl *nl, struct paxosnl_member_status *status);

/**
 * paxosnl_member_new - add a member
 * @nl: the handle
 * @member: group, node, address and role
 *
 * After the group is initialised, the role must match the membership. So add a node as a voter only
 * if it already is a voter of the group. Add any other node as a learner. To make that node a
 * voter, call paxosnl_member_role() afterwards.
 *
 * Return: 0; -EBUSY if the role does not match the membership; or another negative errno.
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
 * @role: enum paxos_role; 0 = the node leaves the group, which is allowed only for a voter
 *
 * The change takes effect some instances after it is decided, see &paxosnl_group.next_membership.
 * It has no effect if a competing change is decided first.
 *
 * Return:
 * * 0 if the change was submitted.
 * * -EEXIST if @role is voter, but the node is already a voter.
 * * -ENOTCONN if @role is voter, but the node is not ready. Either too few voters receive its
 *   messages, or the node has not caught up with the log.
 * * -EBUSY if there is no leader, if another change is under way, or if too few of the remaining
 *   voters are up.
 * * Another negative errno for other errors.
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

/**
 * struct paxosnl_histogram - durations in a group at this node, in microseconds
 * @size: size of this structure in the library that has filled it in
 * @buckets: number of entries in @count
 * @name: "commit" for the time from the submission of a value at this node to its decision at this
 *	node, or "journal-write" for a write with its flush
 * @sum: sum of all durations
 * @limit: upper limit of the first bucket. Each further bucket doubles the limit, and the last
 *	bucket has none.
 * @count: number of durations in each bucket
 */
struct paxosnl_histogram {
	uint32_t size;
	uint32_t buckets;
	const char *name;
	uint64_t sum;
	uint64_t limit;
	const uint64_t *count;
};

typedef int (*paxosnl_histogram_cb)(const struct paxosnl_histogram *histogram, void *data);

/**
 * paxosnl_histogram_get - get the histograms of a group
 * @nl: the handle
 * @group: name of the group
 * @cb: called for each histogram, which is valid during the call; a return value other than 0 ends
 *	the request.
 * @data: passed to @cb
 *
 * Return: 0, a negative errno, or the value that @cb returned.
 */
int paxosnl_histogram_get(struct paxosnl *nl, const char *group, paxosnl_histogram_cb cb,
			  void *data);

/* Leaders */

/**
 * struct paxosnl_leader - the leader of a group, as this node knows it
 * @group_id: id of the group
 * @group: name of the group
 * @node: id of the leader; 0 = this node knows no leader. In that case the fields below are 0,
 *	except perhaps @followed and @relay.
 * @ballot: ballot of the leader
 * @heard: ms since the leader's last heartbeat
 * @leads: this node is the leader, and the fields from @first to @quorum are valid
 * @first: first instance that this node may use for new values under its grant
 * @next: instance that the next value will get
 * @number: number of heartbeats that this node has sent as the leader
 * @quorum: ms since a quorum of voters last answered
 * @followed: if this node knows no leader but another member follows one, the id of that leader;
 *	otherwise 0
 * @relay: if @followed is set, the id of the member that forwards this node's values to that leader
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
 * Return: 0 or a negative errno. The function returns 0 even if no leader is known.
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
 * paxosnl_leader_resign - make this node stop leading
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
 * A node leads a group only while a process on that node runs a candidate for the group. The
 * candidate notices when the group has no leader. It then prepares a ballot, and lets the kernel
 * lead with that ballot.
 */

/* The highest priority of a candidate. */
#define PAXOSNL_PRIORITY_MAX	10

/**
 * enum paxosnl_standing_type - the phase of a candidate
 * @PAXOSNL_IDLE: this node may not lead now
 * @PAXOSNL_FOLLOWING: another node leads
 * @PAXOSNL_ASKING: this node follows no leader, and asks the other voters whether they follow one
 * @PAXOSNL_WAITING: a quorum of the voters follows no leader, and the candidate backs off before it
 *	prepares a ballot
 * @PAXOSNL_PREPARING: the candidate collects promises
 * @PAXOSNL_FINISHING: this node leads, and is still completing the instances that were undecided
 *	when it began to lead
 * @PAXOSNL_LEADING: this node leads
 * @PAXOSNL_RESIGNED: the candidate has resigned, and waits so that another candidate can take over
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
 * @ballot: for PAXOSNL_FOLLOWING the leader's ballot, otherwise the candidate's own ballot;
 *	0 = none
 * @node: id of the node that made @ballot, 0 = none
 * @first: if this node leads, the first instance that the node may use for new values under its
 *	grant
 * @open: if this node leads, the number of instances below @first that it still has to complete
 * @ended: if this node has stopped leading since the last call of the callback, the reason as an
 *	enum paxos_grant_end; otherwise 0
 * @alarm: agreement is broken: voters have reported two different values for one instance, although
 *	the protocol rules that out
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
 * @cp: set to the candidate. After an error, it is either NULL or a candidate. If you get a
 *	candidate despite an error, get the reason from paxosnl_candidate_error(), and then close
 *	the candidate.
 * @group: name of the group
 * @priority: 1 to PAXOSNL_PRIORITY_MAX; a candidate with a lower priority waits longer before it
 *	tries to lead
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
 * paxosnl_candidate_refused - tell whether the last error was a refusal by the kernel
 * @c: the candidate
 *
 * Return: true if the kernel refused the request that failed.
 */
bool paxosnl_candidate_refused(const struct paxosnl_candidate *c);

/**
 * paxosnl_candidate_set_placement - let the lead move to a better placed voter, or not
 * @c: the candidate
 * @on: true, the default: as the leader, the candidate hands over to a voter that reaches a quorum
 *	clearly faster and has at least its priority. false: it neither gives nor gets the lead for
 *	that reason.
 */
void paxosnl_candidate_set_placement(struct paxosnl_candidate *c, bool on);

/* The costs are the microseconds in which this node and its successor reach a quorum. */
typedef void (*paxosnl_move_cb)(uint32_t successor, uint32_t own_cost, uint32_t successor_cost,
				void *data);

/**
 * paxosnl_candidate_on_move - set a callback for hand-overs to a better placed voter
 * @c: the candidate
 * @cb: called after this node has resigned; may be NULL
 * @data: passed to @cb
 */
void paxosnl_candidate_on_move(struct paxosnl_candidate *c, paxosnl_move_cb cb, void *data);

/*
 * The callback of paxosnl_candidate_on_expiry(). Normally @claim is a claim that is about to
 * expire. The callback is also called if the candidate cannot read the claims, and therefore cannot
 * end them. In that case @claim is NULL, and @why explains the error.
 */
typedef void (*paxosnl_expiry_cb)(const struct paxosnl_claim *claim, const char *why, void *data);

/**
 * paxosnl_candidate_on_expiry - set a callback for the expired claims that this candidate ends
 * @c: the candidate
 * @cb: called before the candidate submits the entry that makes a claim expire; may be NULL
 * @data: passed to @cb
 *
 * Every candidate, whether its node leads or not, watches the claims for locks and elections. If a
 * claim was not renewed in time, the candidate submits an entry that ends the claim. To know the
 * claims, the candidate must be able to read the snapshot of its node.
 */
void paxosnl_candidate_on_expiry(struct paxosnl_candidate *c, paxosnl_expiry_cb cb, void *data);

/**
 * paxosnl_candidate_run - run a candidate for some time
 * @c: the candidate
 * @timeout: time in ms
 * @cb: called when the state of the candidate changes; may be NULL; a return value other than 0
 *	ends the run
 * @data: passed to @cb
 *
 * Blocks for @timeout. Call the function again at once, because the candidate renews its grant only
 * during the call. If the pause between two calls is longer than two seconds, this node may stop
 * leading.
 *
 * Return: 0 when the time is up, -EINTR if a signal came, -ENOENT if the group was deleted,
 * another negative errno, or the value that @cb returned.
 */
int paxosnl_candidate_run(struct paxosnl_candidate *c, unsigned int timeout,
			  paxosnl_standing_cb cb, void *data);

/**
 * paxosnl_candidate_resign - stop leading, and keep this candidate from leading again
 * @c: the candidate
 *
 * The other nodes are informed, so their candidates begin an election at once.
 */
void paxosnl_candidate_resign(struct paxosnl_candidate *c);

/*
 * Ballots: for programs with a proposer or candidate of their own
 *
 * First call paxosnl_ballot_get() and paxosnl_ballot_prepare(). Then a proposer calls
 * paxosnl_ballot_accept(), and a candidate calls paxosnl_ballot_grant(). Finally call
 * paxosnl_ballot_del(). The answers of the voters come as events to the same handle.
 * Documentation/api/netlink.rst describes the protocol.
 */

/**
 * struct paxosnl_ballot - a ballot that the kernel gave to a handle
 * @ballot: the ballot
 * @next: lowest instance for which this node knows no chosen value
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
 * @value: the bytes; NULL = propose a value that a promise reported. The kernel finds that value by
 *	@client, @sequence and @digest.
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
 * @above: the new ballot will be higher than this ballot, and also higher than all ballots that the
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
 * @instance: first instance to prepare
 * @single: true = prepare only @instance; false = prepare @instance and all later instances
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
 * @ballot: a ballot for which a quorum of voters has sent complete promises
 * @instance: the instance
 * @proposal: the value
 *
 * The caller must follow the value rule (P13): if the promises reported votes for @instance, the
 * caller must propose the value of the vote with the highest ballot. The kernel does not check
 * this. The event PAXOS_CMD_CHOSEN_NTF reports the decision.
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
 * @ballot: a ballot for which a quorum of voters has sent complete promises; the ballot must have
 *	been prepared with "single" set to false
 * @instance: first instance for new values; the caller completes the instances below it with
 *	paxosnl_ballot_accept()
 *
 * The node leads until the caller calls paxosnl_ballot_del(), or until the event
 * PAXOS_CMD_GRANT_NTF reports that the grant has ended. Call paxosnl_ballot_renew() every second.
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
 * The kernel sends multicast events to the handles that subscribed to them. The events of a ballot,
 * a barrier or a submission need no subscription. These events go to the handle that made the
 * request.
 */

/**
 * struct paxosnl_decided - event: the decided prefix rose
 * @group_id: id of the group
 * @group: name of the group
 * @first: first of the instances that were added to the decided prefix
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
 * @votes: the voter's votes for the instances from @from to @upto; if an instance is not listed,
 *	the voter has not voted for it
 * @count: number of @votes
 * @whole: this page completes the voter's promise
 * @quorum: the kernel has complete promises from a quorum of the voters. This handle may still have
 *	missed some pages, because events can be lost. So a proposer must count the complete
 *	promises itself.
 *
 * A promise reports the voter's earlier votes. It may come in several parts, called pages. Each
 * page reports the votes for one range of instances.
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
 * @highest: if the member refused because it has promised a higher ballot, that higher ballot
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
 * struct paxosnl_chosen - event: the instance of one of this handle's proposals is decided
 * @group: name of the group
 * @ballot: the ballot
 * @upto: last instance of a range that is chosen, 0 = the event reports a single instance
 * @instance: the instance
 * @client: client of the chosen value; this value may come from another proposer
 * @sequence: sequence of the chosen value
 * @digest: digest of the chosen value
 * @kind: enum paxos_kind
 *
 * The event has two forms. Normally it reports a single instance. Then @upto is 0, and the fields
 * from @instance to @kind describe that instance.
 *
 * After paxosnl_ballot_grant(), the program still has to complete the instances below the first
 * instance of the grant. The event then reports the progress of this work: all instances up to
 * @upto are chosen. In this form, the fields from @instance to @kind are 0.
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
 * @highest: the higher ballot that made this node stop leading, 0 = none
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
 * @instance: instance of the first value, 0 = it is unknown whether the values were decided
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
 * struct paxosnl_refusal - event: the kernel refused a request that was sent without waiting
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
 * @type: PAXOS_CMD_*_NTF, or PAXOS_CMD_SUBMIT for a refused request
 * @name: @type as text, spelled as in the netlink specification
 * @group: for PAXOS_CMD_GROUP_NTF and PAXOS_CMD_GROUP_DEL_NTF; in the second case, only id and name
 *	are set
 * @member: for PAXOS_CMD_MEMBER_NTF and PAXOS_CMD_MEMBER_DEL_NTF; in the second case, only group
 *	and node are set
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
 * @mcgrp: PAXOS_MCGRP_DECIDED to get PAXOS_CMD_DECIDED_NTF; PAXOS_MCGRP_EVENTS to get alarms, and
 *	changes of groups, members and leaders
 *
 * Return: 0; -ENODEV if the module was unloaded after the handle was opened; or another negative
 * errno.
 */
int paxosnl_subscribe(struct paxosnl *nl, const char *mcgrp);

/**
 * paxosnl_event_read - read all events that have arrived, or wait for one
 * @nl: the handle
 * @timeout: longest wait for the first event in ms, 0 = do not wait, negative = no limit
 * @cb: called for each event. A return value other than 0 ends the call, and the remaining events
 *	are kept for the next call. @cb may make requests on the handle, but must not read events.
 * @data: passed to @cb
 *
 * If the program does not read events fast enough, the kernel drops some. The function then
 * delivers the events that were not dropped, and returns -ENOBUFS after them. In that case read the
 * current state, for example with a dump, and continue to read events.
 *
 * Return:
 * * 0 if events were read, or if none came in time. In rare cases, the function returns 0 early
 *   and without an event, because the kernel sent a message about another module.
 * * -ENOBUFS if events were lost.
 * * -EINTR if a signal came.
 * * -ENODEV if the handle has subscribed to events, and the module was unloaded. Close the handle,
 *   because it does not work with a newly loaded module.
 * * Another negative errno, or the value that @cb returned.
 */
int paxosnl_event_read(struct paxosnl *nl, int timeout, paxosnl_event_cb cb,
		       void *data);

/**
 * paxosnl_version - get the version of the library that the program runs with
 *
 * Return: a constant text, such as "0.9".
 */
const char *paxosnl_version(void);

/*
 * These functions return the name of an enum value. If the number has no name, they return
 * "unknown". If the netlink specification has the enum, the name is spelled as it is there. The
 * strings are constant.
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

#endif /* PAXOSNL_REQUESTS_H */
