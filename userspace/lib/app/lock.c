// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Locks and elections. This code runs in the process that owns a claim.
 *
 * The owner reads its clock before it submits a request, and puts this time into the request. This
 * time is called the stamp. A claim in the log keeps the stamp of its latest renewal. The owner
 * adds the time to live to that stamp, and treats the lock as held until the resulting time. So
 * submitting a renewal is not enough to keep the lock: the renewal must be applied (P27).
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>
#include <unistd.h>

#include "handle.h"
#include "netlink/nl.h"

#define LOCK_RETRY	100	/* pause in ms before the retry of a failed request */
#define LOCK_RETRY_LATE	1000	/* the same for the release of a claim that should have expired */
#define WHY_SLOW	"the group needs more than half of the time to live for a decision"

/**
 * struct paxosnl_lock - a claim of this process; times are in ms, from nl_uptime()
 * @link: entry in &paxosnl_log.resting if @rests is set, else in &paxosnl_log.locks
 * @deferred_link: entry in &paxosnl_log.unreleased, if @deferred is set
 * @log: the handle
 * @rests: the lock is held, and needs no step until its renewal is due or its claim goes
 * @own: the claim, with the stamp of the last request
 * @verb: CLAIM_ACQUIRE or CLAIM_TRY
 * @state: enum paxosnl_lock_state
 * @token: fencing token (instance at which the claim got the lock), 0 = the claim has never held
 *	the lock
 * @until: time at which this process loses the lock, unless the claim is renewed
 * @pending: number of requests without a result
 * @applied: the last successful request of this lock is in the log at or below this instance. The
 *	lock ignores the handle's view of the claims until the view has reached this instance,
 *	because an older view might not show the request.
 * @logs: value of &view.logs when the last request got its result. That counter rises when the
 *	group is replaced by a new group with the same name. @applied is then ignored, because it
 *	is an instance of the old group.
 * @asked: the last request was a CLAIM_ACQUIRE or a CLAIM_TRY, and has not failed
 * @next_at: time of the next request
 * @deadline: for CLAIM_TRY, time to give up the attempt
 * @awaited: paxosnl_lock_wait() is using this structure, so the structure must not be freed even if
 *	a callback closes the lock
 * @expires: time at which the claim is expected to expire, 0 = no request can have reached the log
 * @leaves: the release is not decided yet, so it is repeated, also after its report
 * @after: the release waits for the results of so many of the handle's values, see &writer.added
 * @deferred: the release has had to wait, and is not submitted yet
 * @closed: the program has closed the lock
 * @report_at: time at which the program gets the result of the release, from nl_now();
 *	UINT64_MAX = it awaits none
 * @done: gets the result of the release, NULL = paxosnl_log_flush() does
 * @data: passed to @done
 * @failure: why the lock is not held; after the close, why the release has failed
 */
struct paxosnl_lock {
	TAILQ_ENTRY(paxosnl_lock) link;
	TAILQ_ENTRY(paxosnl_lock) deferred_link;
	struct paxosnl_log *log;
	bool rests;
	struct claim own;
	enum claim_verb verb;
	enum paxosnl_lock_state state;
	uint64_t token;
	uint64_t until;
	unsigned int pending;
	uint64_t applied;
	unsigned int logs;
	bool asked;
	uint64_t next_at;
	uint64_t deadline;
	bool awaited;
	uint64_t expires;
	bool leaves;
	uint64_t after;
	bool deferred;
	bool closed;
	uint64_t report_at;
	paxosnl_done_cb done;
	void *data;
	struct failure failure;
};

static void lock_end(struct paxosnl_lock *lock, int error, const char *why)
{
	lock->state = lock->token ? PAXOSNL_LOCK_LOST : PAXOSNL_LOCK_DENIED;
	failure_set(&lock->failure, PAXOSNL_REFUSED, error, "%s", why);
}

static bool lock_is_live(const struct paxosnl_lock *lock)
{
	return !lock->closed && lock->state <= PAXOSNL_LOCK_HELD;
}

static bool lock_owes_report(const struct paxosnl_lock *lock)
{
	return lock->report_at != UINT64_MAX;
}

static bool lock_error_is_final(const struct paxosnl_lock *lock, int error)
{
	const struct paxosnl *nl = lock->log->nl;

	return nl_mode(nl)->is_final && nl_mode(nl)->is_final(nl, error);
}

/*
 * Record an error. The error ends the claim only if the claim comes from paxosnl_lock_try() and has
 * not got the lock yet. All other claims stay active. They stay active even if the group is
 * missing, because the group may be in the middle of a restart. But a handle that was made from a
 * channel does not reach the restarted group, and neither does one that has lost its permission.
 */
static void lock_note_failure(struct paxosnl_lock *lock, enum paxosnl_status status, int error,
			      const char *why)
{
	if (!lock_is_live(lock))
		return;
	failure_set(&lock->failure, PAXOSNL_NOT_KNOWN, ETIMEDOUT, "%s", why);
	if (!lock->token && (lock->verb == CLAIM_TRY || lock_error_is_final(lock, error))) {
		lock_end(lock, error, why);
		lock->failure.status = status;
	}
}

static void lock_done_cb(const struct paxosnl_receipt *receipt, void *data)
{
	struct paxosnl_lock *lock = data;
	struct paxosnl_log *log = lock->log;

	lock->pending--;
	lock->logs = log->view.logs;
	log->look_at = 0;
	if (receipt->status) {
		lock_note_failure(lock, receipt->status, receipt->error, receipt->why);
		lock->asked = false;
		lock->next_at = nl_uptime() + LOCK_RETRY;
	} else {
		lock->applied = log->requests.session.read;
	}
	if (receipt->status == PAXOSNL_OK || receipt->status == PAXOSNL_NOT_KNOWN)
		lock->expires = lock->own.stamp + lock->own.shown.ttl;
}

static void lock_release_cb(const struct paxosnl_receipt *receipt, void *data)
{
	struct paxosnl_lock *lock = data;
	bool expired;

	lock->pending--;
	lock->log->look_at = 0;
	if (!lock->leaves)
		return;
	lock->leaves = receipt->status && lock->expires &&
		       !lock_error_is_final(lock, receipt->error);
	expired = nl_uptime() >= lock->expires;
	lock->next_at = nl_uptime() + (expired ? LOCK_RETRY_LATE : LOCK_RETRY);
	if (!lock_owes_report(lock))
		return;
	failure_set(&lock->failure, receipt->status, receipt->error, "%s", receipt->why);
	/* The program need not wait for further attempts if the claim expires anyway. */
	if (!lock->leaves || expired)
		lock->report_at = 0;
}

static void lock_request(struct paxosnl_lock *lock, enum claim_verb verb)
{
	uint8_t bytes[CLAIM_ENTRY_MAX];
	int rc;

	lock->log->submitter = getpid();
	lock->own.stamp = nl_uptime();
	rc = writer_add(&lock->log->requests, PAXOS_KIND_LOCK, NULL, bytes,
			claim_encode(&lock->own, verb, lock->own.stamp, bytes),
			verb == CLAIM_RELEASE ? lock_release_cb : lock_done_cb, lock);
	lock->pending += !rc;
	lock->asked = !rc && verb <= CLAIM_TRY;
	lock->next_at = lock->own.stamp + (rc ? LOCK_RETRY : lock->own.shown.ttl / 4);
}

/*
 * The kernel lets a request overtake values that wait for admission (P45). The next holder must
 * find the values that were written under the lock, so the release waits for their results.
 */
static bool lock_awaits_values(const struct paxosnl_lock *lock)
{
	const struct writer *values = &lock->log->values;

	return values->added - values->count < lock->after;
}

static bool lock_owes_release(const struct paxosnl_lock *lock)
{
	return lock->leaves && !lock->pending && !lock_awaits_values(lock);
}

/* A release names the claim's random owner, so a second copy has no effect. */
static void lock_release(struct paxosnl_lock *lock)
{
	lock->leaves = true;
	if (lock->deferred)
		TAILQ_REMOVE(&lock->log->unreleased, lock, deferred_link);
	lock->deferred = lock_awaits_values(lock);
	if (lock->deferred) {
		TAILQ_INSERT_HEAD(&lock->log->unreleased, lock, deferred_link);
		lock->next_at = 0;
	} else {
		lock_request(lock, CLAIM_RELEASE);
	}
}

/* A new claim must not overtake the handle's own release of that lock, or it would be denied. */
static bool lock_awaits_release(const struct paxosnl_lock *lock)
{
	const struct paxosnl_lock *closed;

	if (lock->own.stamp)
		return false;
	TAILQ_FOREACH(closed, &lock->log->unreleased, deferred_link)
		if (!strcmp(closed->own.shown.name, lock->own.shown.name))
			return true;
	return false;
}

/* Leave room in the writer, or many releases would keep the renewals of held locks out. */
static void lock_repeat_release(struct paxosnl_lock *lock)
{
	if (lock->log->requests.count < PAXOSNL_IN_FLIGHT / 2)
		lock_release(lock);
	else
		lock->next_at = nl_uptime() + LOCK_RETRY;
}

static void lock_name_holder(struct paxosnl_lock *lock, int error)
{
	const struct claims *all = sessions_claims(lock->log->view.sessions);
	const struct claim *holder = claims_holder(all, &lock->own);

	if (holder && holder->owner != lock->own.owner)
		failure_set(&lock->failure, PAXOSNL_REFUSED, error, "process %u at node %u holds it",
			    holder->shown.pid, holder->shown.node);
	else if (error == EBUSY)
		failure_set(&lock->failure, PAXOSNL_REFUSED, error, "another process held it");
	else
		failure_set(&lock->failure, PAXOSNL_NOT_KNOWN, ETIMEDOUT, WHY_SLOW);
}

/*
 * Update the state of @lock from @c. @c is the lock's claim in the handle's view, or NULL if the
 * view has no such claim.
 */
static void lock_follow_claim(struct paxosnl_lock *lock, const struct claim *c)
{
	const uint64_t now = nl_uptime(), ttl = lock->own.shown.ttl;

	if (lock->token && (!c || c->shown.token != lock->token)) {
		lock_end(lock, ESTALE, "it has expired in the log");
	} else if (lock->token) {
		if (c->stamp + ttl > lock->until)
			lock->failure.status = PAXOSNL_OK;
		lock->until = MAX(lock->until, c->stamp + ttl);
	} else if (c && c->shown.token && now < c->stamp + ttl / 2) {
		lock->state = PAXOSNL_LOCK_HELD;
		lock->token = c->shown.token;
		lock->until = c->stamp + ttl;
		lock->failure.status = PAXOSNL_OK;
	} else if (c && c->stamp == lock->own.stamp) {
		lock_name_holder(lock, EAGAIN);
	} else if (!c && lock->verb == CLAIM_TRY && lock->asked && !lock->pending &&
		   now < lock->own.stamp + ttl) {
		/*
		 * The CLAIM_TRY is applied, but the view has no claim for it. It is too early for
		 * the claim to have expired. So the request made no claim, which means that the
		 * lock had another holder.
		 */
		lock->state = PAXOSNL_LOCK_DENIED;
		lock_name_holder(lock, EBUSY);
	}
}

static void lock_check_time(struct paxosnl_lock *lock)
{
	char why[sizeof(lock->failure.why) + 32] UNINITIALIZED;

	if (lock_is_live(lock) && owner_is_lost(&lock->log->owner))
		lock_end(lock, EBADFD, OWNER_LOST);
	if (lock->closed || lock->state != PAXOSNL_LOCK_HELD || nl_uptime() < lock->until)
		return;
	snprintf(why, sizeof(why), "it was not renewed in time%s%s",
		 lock->failure.status ? ": " : "", lock->failure.status ? lock->failure.why : "");
	lock_end(lock, ESTALE, why);
}

/* Returns the claim of a live lock, if the view is up to date and has it. */
static struct claim *lock_step(struct paxosnl_lock *lock)
{
	const struct paxosnl_log *log = lock->log;
	const struct view *v = &log->view;
	struct claim *c = NULL;

	lock_check_time(lock);
	if (lock_owes_release(lock) && nl_uptime() >= lock->next_at)
		lock_repeat_release(lock);
	if (!lock_is_live(lock))
		return NULL;
	if (log->blind.status) {
		lock_note_failure(lock, log->blind.status, log->blind.error, log->blind.why);
	} else if (v->sessions && (v->upto >= lock->applied || v->logs != lock->logs)) {
		c = claims_find(sessions_claims(v->sessions), &lock->own);
		lock_follow_claim(lock, c);
	}
	if (!lock->token && !lock->pending && nl_uptime() >= lock->deadline)
		lock_note_failure(lock, PAXOSNL_NOT_KNOWN, ETIMEDOUT, WHY_SLOW);
	/*
	 * If the claim expired while it was waiting for the lock, join the queue again. But if the
	 * claim has ever held the lock, only renew the claim, and never join the queue again.
	 */
	if (lock_is_live(lock) && !lock->pending && nl_uptime() >= lock->next_at &&
	    !lock_awaits_release(lock))
		lock_request(lock, lock->token || c ? CLAIM_RENEW : lock->verb);
	return c;
}

/* Get the time at which a live lock needs a step, UINT64_MAX = none. */
static uint64_t lock_due(const struct paxosnl_lock *lock)
{
	return MIN(lock->pending ? UINT64_MAX : lock->next_at,
		   lock->token ? lock->until : UINT64_MAX);
}

/* The search begins at the end, because locks mostly have the same time to live. */
static void lock_rest(struct paxosnl_lock *lock, struct claim *c)
{
	struct paxosnl_log *log = lock->log;
	struct paxosnl_lock *before = TAILQ_LAST(&log->resting, lock_list);

	while (before && lock_due(before) > lock_due(lock))
		before = TAILQ_PREV(before, lock_list, link);
	TAILQ_REMOVE(&log->locks, lock, link);
	if (before)
		TAILQ_INSERT_AFTER(&log->resting, before, lock, link);
	else
		TAILQ_INSERT_HEAD(&log->resting, lock, link);
	lock->rests = true;
	c->watched = true;
}

static void lock_rouse(struct paxosnl_lock *lock)
{
	struct paxosnl_log *log = lock->log;
	struct claim *c;

	if (!lock->rests)
		return;
	c = claims_find(sessions_claims(log->view.sessions), &lock->own);
	if (c)
		c->watched = false;
	lock->rests = false;
	TAILQ_REMOVE(&log->resting, lock, link);
	TAILQ_INSERT_TAIL(&log->locks, lock, link);
}

static void lock_report_release(struct paxosnl_lock *lock)
{
	const struct failure *f = &lock->failure;
	const struct paxosnl_receipt receipt = {
		f->status, f->status ? f->error : 0, .why = f->status ? f->why : "",
	};

	lock->report_at = UINT64_MAX;
	lock->log->releases--;
	if (lock->done)
		lock->done(&receipt, lock->data);
	else
		log_keep_failure(&receipt, lock->log);
}

static bool lock_is_needed(const struct paxosnl_lock *lock)
{
	return lock->leaves || lock->pending || lock->awaited || lock_owes_report(lock);
}

/* Update each lock of a handle from its claim, and renew the claim. Free the released locks. */
void locks_step(struct paxosnl_log *log)
{
	const bool all = log->blind.status || log->upsets != log->view.upsets;
	struct lock_list closed = TAILQ_HEAD_INITIALIZER(closed);
	struct paxosnl_lock *lock, *next;
	struct claim *c;

	log->upsets = log->view.upsets;
	while ((lock = TAILQ_FIRST(&log->resting)) && (all || lock_due(lock) <= nl_uptime()))
		lock_rouse(lock);
	for (lock = TAILQ_FIRST(&log->locks); lock; lock = next) {
		next = TAILQ_NEXT(lock, link);
		c = lock_step(lock);
		if (lock->closed) {
			TAILQ_REMOVE(&log->locks, lock, link);
			TAILQ_INSERT_HEAD(&closed, lock, link);
		}
		if (c && lock->state == PAXOSNL_LOCK_HELD && !lock->pending &&
		    c->stamp == lock->own.stamp)
			lock_rest(lock, c);
	}
	/* A callback may open and close other locks, so it must not run in the loop above. */
	for (lock = TAILQ_FIRST(&closed); lock; lock = next) {
		next = TAILQ_NEXT(lock, link);
		if (nl_now() >= lock->report_at)
			lock_report_release(lock);
		if (lock_is_needed(lock))
			TAILQ_INSERT_HEAD(&log->locks, lock, link);
		else
			free(lock);
	}
}

/* Get the time of the next locks_step() in microseconds, UINT64_MAX = none. */
uint64_t locks_wake(const struct paxosnl_log *log)
{
	const struct paxosnl_lock *lock = TAILQ_FIRST(&log->resting);
	uint64_t at = lock ? lock_due(lock) : UINT64_MAX, report_at = UINT64_MAX, now;

	TAILQ_FOREACH(lock, &log->locks, link) {
		if (lock_is_live(lock) && !lock_awaits_release(lock))
			at = MIN(at, lock_due(lock));
		else if (lock_owes_release(lock))
			at = MIN(at, lock->next_at);
		report_at = MIN(report_at, lock->report_at);
	}
	if (at == UINT64_MAX)
		return report_at;
	now = nl_uptime();
	return at > now ? MIN(report_at, nl_now() + 1000 * (at - now)) : 0;
}

/* Submit new requests at once, because the program may not call paxosnl_log_run() for a while. */
static void locks_send(struct paxosnl_log *log)
{
	if (!log->busy)
		writer_step(&log->requests);
	log_arm(log);
}

static enum paxosnl_status lock_open(struct paxosnl_log *log, const char *name, const char *value,
				     unsigned int ttl, enum claim_verb verb,
				     struct paxosnl_lock **lockp)
{
	struct paxosnl_lock *lock;
	enum paxosnl_status status;

	*lockp = NULL;
	if (!*name || strlen(name) > PAXOSNL_NAME_MAX)
		return log_fail(log, EINVAL, "invalid name: expected 1 to 255 bytes");
	if (value && strlen(value) > PAXOSNL_NAME_MAX)
		return log_fail(log, EINVAL, "invalid value: expected at most 255 bytes");
	if (ttl < PAXOSNL_TTL_MIN)
		return log_fail(log, EINVAL, "invalid time to live: expected at least 100 ms");
	if (log->reader && log->reader->broken)
		return log_fail(log, -log->reader->broken, log->stuck.why);
	status = log_may_submit(log);
	if (status)
		return status;
	log_watch_locks(log);
	lock = calloc(1, sizeof(*lock));
	if (!lock || getrandom(&lock->own.owner, sizeof(lock->own.owner), 0) < 0) {
		free(lock);
		return log_fail(log, errno, NULL);
	}
	lock->own.shown = (struct paxosnl_claim){
		.election = value, .node = log->node, .pid = (uint32_t)getpid(), .ttl = ttl,
	};
	snprintf(lock->own.shown.name, sizeof(lock->own.shown.name), "%s", name);
	snprintf(lock->own.shown.value, sizeof(lock->own.shown.value), "%s", value ? : "");
	failure_set(&lock->failure, PAXOSNL_NOT_KNOWN, ETIMEDOUT,
		    "the group has not decided the request yet");
	lock->log = log;
	lock->verb = verb;
	lock->report_at = UINT64_MAX;
	lock->deadline = verb == CLAIM_TRY ? nl_uptime() + log->requests.timeout : UINT64_MAX;
	TAILQ_INSERT_HEAD(&log->locks, lock, link);
	*lockp = lock;
	if (!lock_awaits_release(lock))
		lock_request(lock, verb);
	locks_send(log);
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_lock_open(struct paxosnl_log *log, const char *name, unsigned int ttl,
				      struct paxosnl_lock **lockp)
{
	return lock_open(log, name, NULL, ttl, CLAIM_ACQUIRE, lockp);
}

enum paxosnl_status paxosnl_lock_try(struct paxosnl_log *log, const char *name, unsigned int ttl,
				     struct paxosnl_lock **lockp)
{
	return lock_open(log, name, NULL, ttl, CLAIM_TRY, lockp);
}

enum paxosnl_status paxosnl_election_open(struct paxosnl_log *log, const char *name,
					  const char *value, unsigned int ttl,
					  struct paxosnl_lock **lockp)
{
	return lock_open(log, name, value ? : "", ttl, CLAIM_ACQUIRE, lockp);
}

enum paxosnl_status paxosnl_lock_wait(struct paxosnl_lock *lock, int timeout)
{
	const uint64_t end = timeout < 0 ? UINT64_MAX : nl_now() + (uint64_t)timeout * 1000;

	if (timeout && log_may_wait(lock->log))
		return PAXOSNL_FAILED;
	if (timeout) {
		lock->awaited = true;
		while (lock_is_live(lock) && !lock->token && nl_now() < end &&
		       !log_turn(lock->log, end))
			continue;
		lock->awaited = false;
	}
	if (lock->closed)
		return log_fail(lock->log, ECANCELED, "a callback has closed the lock");
	if (paxosnl_lock_state(lock) == PAXOSNL_LOCK_HELD)
		return PAXOSNL_OK;
	return log_return(lock->log, &lock->failure);
}

enum paxosnl_lock_state paxosnl_lock_state(struct paxosnl_lock *lock)
{
	lock_check_time(lock);
	return lock->state;
}

uint64_t paxosnl_lock_token(const struct paxosnl_lock *lock)
{
	return lock->token;
}

/* Get the time until which the lock is held, on the clock nl_uptime(). 0 = it is not held. */
uint64_t lock_until(const struct paxosnl_lock *lock)
{
	return lock->state == PAXOSNL_LOCK_HELD && !owner_is_lost(&lock->log->owner) ?
	       lock->until : 0;
}

unsigned int paxosnl_lock_left(const struct paxosnl_lock *lock)
{
	const uint64_t now = nl_uptime();

	return (unsigned int)(MAX(lock_until(lock), now) - now);
}

/*
 * The application has ended, so another process must take over. Another thread may still work
 * under a held lock, so that claim stays until the program closes it, or until it expires.
 */
void locks_give_up(struct paxosnl_log *log)
{
	struct paxosnl_lock *lock;

	while ((lock = TAILQ_FIRST(&log->resting)))
		lock_rouse(lock);
	TAILQ_FOREACH(lock, &log->locks, link) {
		if (!lock_is_live(lock))
			continue;
		lock_end(lock, ESTALE, log->stuck.why);
		if (lock->token)
			continue;
		lock->failure = log->stuck;
		lock_release(lock);
	}
	writer_step(&log->requests);
}

static void lock_await_release(struct paxosnl_lock *lock)
{
	failure_set(&lock->failure, lock->leaves ? PAXOSNL_NOT_KNOWN : PAXOSNL_OK, ETIMEDOUT,
		    WHY_UNRELEASED);
	lock->report_at = lock->leaves ? log_deadline(lock->log) : 0;
	lock->log->releases++;
}

void paxosnl_lock_close(struct paxosnl_lock *lock)
{
	if (!lock || lock->closed)
		return;
	lock_rouse(lock);
	lock->closed = true;
	if (!owner_take(&lock->log->owner))
		return;
	if (lock->token && lock->log->values.numbered)
		lock->after = lock->log->values.added;
	/* A CLAIM_TRY has made no claim if the lock had another holder. */
	if (lock->failure.error != EBUSY || lock->token)
		lock_release(lock);
	lock_await_release(lock);
	locks_send(lock->log);
}

enum paxosnl_status paxosnl_lock_close_begin(struct paxosnl_lock *lock, paxosnl_done_cb done,
					     void *data)
{
	const enum paxosnl_status status = log_need_callback(lock->log, done) ? :
					   log_may_use(lock->log);

	if (status)
		return status;
	lock->done = done;
	lock->data = data;
	paxosnl_lock_close(lock);
	return PAXOSNL_OK;
}

void locks_close(struct paxosnl_log *log)
{
	struct paxosnl_lock *lock;

	while ((lock = TAILQ_FIRST(&log->resting)))
		lock_rouse(lock);
	TAILQ_FOREACH(lock, &log->locks, link) {
		lock->done = NULL;
		paxosnl_lock_close(lock);
		/* The program has waited for this release before, so it gets only one attempt. */
		if (lock->leaves && !lock_owes_report(lock) && nl_uptime() < lock->expires) {
			lock->expires = nl_uptime();
			lock->next_at = 0;
			lock_await_release(lock);
		}
	}
}

/*
 * Free all locks. The caller must first clear the writer @log->requests, because the writer's
 * requests point to the locks.
 */
void locks_free(struct paxosnl_log *log)
{
	struct paxosnl_lock *lock;

	TAILQ_INIT(&log->unreleased);
	TAILQ_CONCAT(&log->locks, &log->resting, link);
	while ((lock = TAILQ_FIRST(&log->locks))) {
		TAILQ_REMOVE(&log->locks, lock, link);
		free(lock);
	}
}
