// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A writer submits values. Its submitter (submitter.c) decides which values are due. The writer
 * keeps the deadlines, and passes the values to the kernel through a descriptor, the channel. The
 * writer never waits. Each value gets one result, and the results come in the order of the values.
 *
 * Within a session, nodes apply a value only after all earlier values (P28). So if a value fails,
 * the writer also gives up all later values that it has. It reports these failures, and begins a
 * new session for the next value. This means that a value is never left out silently: the program
 * learns of the failure before any value of the new session is applied.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>

#include "logic/session.h"
#include "netlink/nl.h"
#include "netlink/watch.h"
#include "writer.h"

#define WRITER_PAUSE	2000	/* microseconds until the next attempt if the kernel has no room */
#define WRITER_CREDIT	(512U << 10)	/* bytes that may be submitted without a look at the log */

#define WRITER_SEE_HEALTH	"\"paxosctl group health\" on each node says what the trim waits for"

static struct writer_value *writer_at(struct writer *w, uint64_t place)
{
	return &w->values[(w->first + place) % PAXOSNL_IN_FLIGHT];
}

/* Get a value that has a sequence but no result, NULL = the writer has no such value. */
const struct writer_value *writer_find(struct writer *w, uint64_t client, uint64_t sequence)
{
	const uint64_t place = sequence - w->session.applied - 1;

	return client == w->session.client && place < w->numbered ? writer_at(w, place) : NULL;
}

static bool writer_in_doubt(const struct writer *w)
{
	return w->numbered && w->taken > w->session.applied && !w->session.closed;
}

/* Submit no further value. */
static int writer_stop(struct writer *w, int error, bool refused, const char *why)
{
	w->error = error;
	w->refused = refused;
	snprintf(w->why, sizeof(w->why), "%s", why);
	return error;
}

static int writer_request_failed(struct writer *w, int error)
{
	return writer_stop(w, error, paxosnl_refused(w->nl), paxosnl_error(w->nl));
}

void writer_init(struct writer *w, struct paxosnl *nl, const char *group, uint32_t timeout)
{
	*w = (struct writer){ nl, group, timeout, -1, .batch = WRITER_BATCH };
	w->credit = WRITER_CREDIT;
}

/*
 * Get the descriptor that is readable when writer_step() has work, -1 = none. Each call of
 * writer_step() may change the descriptor.
 */
int writer_fd(const struct writer *w)
{
	return w->channel ? paxosnl_channel_fd(w->channel) : -1;
}

/*
 * From now on, keep the descriptor of the channel in the set @epoll. If @epoll is -1, use no set.
 */
int writer_watch(struct writer *w, int epoll)
{
	struct epoll_event event = { EPOLLIN, { w->epoll_data } };

	w->epoll = epoll;
	if (epoll < 0 || !w->channel || !epoll_ctl(epoll, EPOLL_CTL_ADD, writer_fd(w), &event))
		return 0;
	return nl_errorf(w->nl, -errno, "cannot watch the channel: %m");
}

/* Get the time at which writer_step() is due, in microseconds, UINT64_MAX = no call is needed. */
uint64_t writer_wake(const struct writer *w)
{
	if (w->due)
		return 0;
	if (!w->count)
		return UINT64_MAX;
	return MIN(w->values[w->first].deadline, w->paused ? nl_now() + WRITER_PAUSE : UINT64_MAX);
}

/*
 * End the session and close the channel. The kernel then stops sending the values in flight. A
 * value that it has already sent may still be decided.
 */
static void writer_end_session(struct writer *w)
{
	/*
	 * Remove the channel from the epoll set explicitly. Closing it is not enough if a child
	 * process still has it open.
	 */
	if (w->channel && w->epoll >= 0)
		epoll_ctl(w->epoll, EPOLL_CTL_DEL, writer_fd(w), NULL);
	paxosnl_channel_close(w->channel);
	paxosnl_submitter_close(w->submitter);
	w->channel = NULL;
	w->submitter = NULL;
	w->session = (struct paxosnl_session){ .client = 0 };
	w->numbered = 0;
	w->look = false;
	w->over = false;
	w->error = 0;
}

/* Remove the oldest value, and pass @receipt to its callback. The callback may add new values. */
static void writer_report(struct writer *w, const struct paxosnl_receipt *receipt)
{
	const struct writer_value value = w->values[w->first];

	w->first = (w->first + 1) % PAXOSNL_IN_FLIGHT;
	w->count--;
	free(value.bytes);
	if (value.done)
		value.done(receipt, value.data);
}

/*
 * End the session, and report a failure for each value. A value that may still be applied gets the
 * status PAXOSNL_NOT_KNOWN.
 */
void writer_give_up(struct writer *w, int error, const char *why)
{
	const uint64_t taken = writer_in_doubt(w) ? w->taken : 0;
	const bool refused = !w->error || w->refused;
	struct paxosnl_receipt receipt = {
		.error = -error, .client = w->session.client, .sequence = w->session.applied,
		.why = why,
	};
	unsigned int n = w->count;

	writer_end_session(w);
	while (n--) {
		if (++receipt.sequence <= taken) {
			receipt.status = PAXOSNL_NOT_KNOWN;
		} else {
			receipt.status = refused ? PAXOSNL_REFUSED : PAXOSNL_FAILED;
			receipt.client = 0;
		}
		writer_report(w, &receipt);
	}
}

/* Like writer_give_up(), for an error that need not come from the group. */
void writer_fail(struct writer *w, int error, bool refused, const char *why)
{
	writer_give_up(w, writer_stop(w, error, refused, why), why);
}

/* End the session and free all values. Their callbacks are not called. */
void writer_clear(struct writer *w)
{
	writer_end_session(w);
	for (; w->count; w->count--)
		free(writer_at(w, w->count - 1)->bytes);
}

/*
 * Add a copy of a value to the writer. @topic is set only for PAXOS_KIND_TOPIC. This function makes
 * no request to the kernel, so callbacks may call it. Returns 0, -EAGAIN, -EMSGSIZE, -ENOMEM, or
 * -EDQUOT, for which gate_explain() has the text.
 */
int writer_add(struct writer *w, uint32_t kind, const char *topic, const void *bytes, size_t length,
	       paxosnl_done_cb done, void *data)
{
	const size_t head = topic ? 1 + strlen(topic) : 0;
	const uint64_t now = nl_now();
	char *copy;

	if (length > PAXOS_VALUE_MAX - head)
		return -EMSGSIZE;
	if (w->count == PAXOSNL_IN_FLIGHT)
		return -EAGAIN;
	if (gate_is_due(&w->gate, now, length) &&
	    gate_check(&w->gate, w->nl, w->group, kind, topic))
		return -EDQUOT;
	copy = malloc(head + length + 1);
	if (!copy)
		return -ENOMEM;
	if (topic) {
		*copy = (char)(head - 1);
		memcpy(copy + 1, topic, head - 1);
	}
	if (length)
		memcpy(copy + head, bytes, length);
	*writer_at(w, w->count++) = (struct writer_value){
		copy, (uint32_t)(head + length), kind, now + (uint64_t)w->timeout * 1000, done,
		data,
	};
	w->added++;
	w->due = true;
	return 0;
}

/*
 * Make a new submitter that continues after the last applied value of the session. Call this only
 * when no value is in flight.
 */
static int writer_resume(struct writer *w)
{
	paxosnl_submitter_close(w->submitter);
	if (paxosnl_submitter_open(&w->submitter, PAXOSNL_IN_FLIGHT))
		return writer_stop(w, -ENOMEM, false, "out of memory");
	paxosnl_submitter_resume(w->submitter, w->session.applied);
	w->taken = w->session.applied;
	return 0;
}

/*
 * Prepare to submit a value that was proposed before. The log may already contain it. The value
 * must be the writer's only value. The caller must have set @w->session to the session of the
 * earlier attempt. The value gets the sequence @w->session.applied + 1, which must be the sequence
 * that the value had in that attempt.
 *
 * Tell the submitter that the value was already submitted once. The value's next completion then
 * makes the writer search the log for an earlier copy.
 */
int writer_resend(struct writer *w)
{
	const int rc = writer_resume(w) ? : paxosnl_submitter_add(w->submitter, &w->taken);

	if (rc)
		return rc;
	w->numbered = 1;
	paxosnl_submitter_told(w->submitter, paxosnl_submitter_next(w->submitter), 0, NULL);
	return 0;
}

/*
 * The first sequence of a new session is computed from this node's decided prefix. If the node
 * needs a snapshot, its prefix may be below the horizon, and all nodes would skip the values of a
 * session that begins there. So wait for the snapshot, but for at most half of the timeout.
 */
static bool writer_awaits_snapshot(struct writer *w)
{
	struct paxosnl_group group;

	return !session_is_fresh(&w->session) &&
	       nl_now() + (uint64_t)w->timeout * 500 < writer_at(w, 0)->deadline &&
	       !watch_group(w->nl, w->group, &group) && group.needs_snapshot;
}

/*
 * A session may expire while the writer is idle. So before new values get their sequences, replace
 * the session if it may expire soon.
 */
static int writer_renew(struct writer *w)
{
	const uint64_t client = w->session.client;
	const int rc = paxosnl_session_begin(w->nl, w->group, 0, &w->session);

	if (rc)
		return writer_request_failed(w, rc);
	return w->submitter && w->session.client == client ? 0 : writer_resume(w);
}

/*
 * Values that wait in the kernel take the log's memory. If they filled it, all programs of the
 * group would have to wait for a trim. So keep no more in flight than the log has free.
 */
static uint32_t writer_credit(struct writer *w)
{
	struct paxosnl_group group;
	uint64_t room, in_flight = 0;
	unsigned int i;

	if (watch_group(w->nl, w->group, &group))
		return WRITER_CREDIT;
	room = MAX(group.log_size - MIN(group.log_used, group.log_size), WRITER_CREDIT);
	for (i = 0; i < w->numbered; i++)
		in_flight += writer_at(w, i)->length;
	return (uint32_t)MIN(room - MIN(in_flight, room), WRITER_CREDIT);
}

/* Give the next value a sequence. Returns false if it has to wait for a result. */
static bool writer_number(struct writer *w)
{
	const uint32_t length = writer_at(w, w->numbered)->length;
	uint64_t sequence;

	if (length > w->credit)
		w->credit = writer_credit(w);
	if (length > w->credit || paxosnl_submitter_add(w->submitter, &sequence))
		return false;
	w->credit -= length;
	w->numbered++;
	return true;
}

/* Give each new value a sequence, and open the channel. */
static void writer_prepare(struct writer *w)
{
	const unsigned int before = w->numbered;
	int rc;

	w->paused = !w->numbered && (w->held || writer_awaits_snapshot(w));
	if (w->paused || (!w->numbered && writer_renew(w)))
		return;
	while (w->numbered < w->count && writer_number(w))
		continue;
	if (w->before && w->numbered > before && w->before(w->data)) {
		writer_stop(w, -ECANCELED, false, "the program has cancelled it");
		return;
	}
	if (w->channel)
		return;
	rc = paxosnl_channel_open(w->nl, w->group, &w->channel) ? : writer_watch(w, w->epoll);
	if (rc)
		writer_request_failed(w, rc);
	w->over = rc;
}

/*
 * Report the values up to @sequence as applied. @instance is the instance of the value with
 * @sequence.
 *
 * Usually this reports one value. But if the entries of several values are trimmed, the writer
 * learns from a snapshot that they are applied. The snapshot has only the instance of the last
 * value, so the earlier values are reported with instance 0.
 */
static void writer_applied(struct writer *w, uint64_t sequence, uint64_t instance)
{
	struct paxosnl_session *s = &w->session;
	struct paxosnl_receipt receipt = { .client = s->client, .why = "" };

	s->instance = instance;
	s->read = MAX(s->read, instance);
	while (w->numbered && s->applied < sequence) {
		w->numbered--;
		receipt.sequence = ++s->applied;
		receipt.instance = s->applied < sequence ? 0 : instance;
		writer_report(w, &receipt);
	}
}

static void writer_run_done(struct writer *w, const struct paxos_channel_run *run)
{
	uint32_t i;

	for (i = 0; i < run->count && !w->look && run->client == w->session.client; i++) {
		const uint64_t instance = run->instance ? run->instance + i : 0;
		struct paxosnl_delivery delivery;
		int rc;

		/* Skip the completion if writer_look() has already read its instance. */
		if (instance && instance <= w->session.read)
			continue;
		rc = paxosnl_submitter_told(w->submitter, run->sequence + i, instance, &delivery);
		if (!rc && delivery.verdict == PAXOSNL_DELIVER)
			writer_applied(w, run->sequence + i, instance);
		/*
		 * -ESTALE means that the value was submitted more than once. Nodes may have applied
		 * an earlier copy, so search the log.
		 */
		w->look = rc == -ESTALE;
	}
}

static void writer_returned(struct writer *w, uint64_t first, uint32_t count)
{
	while (count--)
		paxosnl_submitter_returned(w->submitter, first + count);
}

/* Handle a call in which the kernel took no value. */
static void writer_refused(struct writer *w, uint64_t first, uint32_t count, int error)
{
	struct paxosnl_group group;

	/* The kernel still has this value from an earlier call, so wait for its completion. */
	if (error == -EEXIST && count == 1)
		return;
	writer_returned(w, first, count);
	/* The kernel may accept a smaller batch, so try half as many values next time. */
	if (count > 1)
		w->batch = count / 2;
	if (error == -EEXIST || (error == -EMSGSIZE && count > 1))
		return;
	writer_stop(w, error, true, paxosnl_channel_error(w->channel));
	/*
	 * If the kernel has no room at the moment, pause and try again. If the log is full, retry
	 * only if the trim policy is not "manual", because otherwise the helper makes no room.
	 */
	w->paused = error == -EAGAIN || error == -ENOMEM ||
		    (error == -ENOSPC && !watch_group(w->nl, w->group, &group) &&
		     group.trim_policy != PAXOS_TRIM_MANUAL);
	if (w->paused) {
		/* The kernel advises a trim, but the helper has a reason to wait with that. */
		if (error == -ENOSPC)
			snprintf(w->why, sizeof(w->why), "the log is full: " WRITER_SEE_HEALTH);
		w->error = 0;
		return;
	}
	w->over = first <= w->taken;
	group_explain(w->nl, w->group, error, w->why, sizeof(w->why));
}

/* Handle a call that has returned @rc. Returns true if it has read all completions. */
static bool writer_entered(struct writer *w, const struct paxos_channel_enter *e, int rc)
{
	const struct paxos_channel_run *runs = (const void *)(uintptr_t)e->runs;
	uint32_t i;

	if (rc && e->n_values) {
		writer_refused(w, e->sequence, e->n_values, rc);
	} else if (rc) {
		writer_stop(w, rc, true, paxosnl_channel_error(w->channel));
		w->over = true;
	}
	if (rc)
		return !e->n_values;
	if (e->taken)
		w->taken = MAX(w->taken, e->sequence + e->taken - 1);
	writer_returned(w, e->sequence + e->taken, e->n_values - e->taken);
	if (e->n_values && e->taken == e->n_values)
		w->batch = MIN(2 * w->batch, WRITER_BATCH);
	if (!e->n_runs)
		return true;
	w->due = true;
	w->look |= !paxosnl_session_is_open(w->nl, w->group, &w->session);
	for (i = 0; i < e->n_runs; i++)
		writer_run_done(w, &runs[i]);
	return e->n_runs < WRITER_RUNS;
}

static bool writer_is_hindered(const struct writer *w)
{
	return w->paused || w->error || w->look;
}

/*
 * Prepare a call that submits one batch of the values that are due, if any, and reads completions.
 * All values of a batch have the same kind and consecutive sequences. Returns true if further
 * values may be due.
 */
static bool writer_fill(struct writer *w, struct writer_call *call, struct paxos_channel_enter *e)
{
	uint64_t sequence;
	uint32_t n = 0;

	*e = (struct paxos_channel_enter){
		.client = w->session.client, .values = (uintptr_t)call->values,
		.runs = (uintptr_t)call->runs, .max_runs = WRITER_RUNS,
	};
	if (!w->numbered || writer_is_hindered(w))
		return false;
	while (n < w->batch && (sequence = paxosnl_submitter_next(w->submitter))) {
		const struct writer_value *value = writer_at(w, sequence - w->session.applied - 1);

		if (!n) {
			e->sequence = sequence;
			e->kind = value->kind;
		}
		if (sequence != e->sequence + n || value->kind != e->kind) {
			paxosnl_submitter_returned(w->submitter, sequence);
			return true;
		}
		call->values[n++] = (struct paxos_channel_value){
			(uintptr_t)value->bytes, value->length,
		};
		e->n_values = n;
	}
	return n == w->batch;
}

/* Submit all due values, and read completions unless @drained. Returns true after any call. */
static bool writer_enter(struct writer *w, bool drained)
{
	struct paxos_channel_enter e;
	struct writer_call call UNINITIALIZED;
	bool called = false;

	for (; w->channel; called = true) {
		writer_fill(w, &call, &e);
		if (drained && !e.n_values)
			break;
		drained = writer_entered(w, &e, paxosnl_channel_enter(w->channel, &e));
	}
	return called;
}

static int writer_entry_cb(const struct paxosnl_entry *entry,
			   const struct paxosnl_delivery *delivery, void *data)
{
	if (delivery->verdict == PAXOSNL_DELIVER)
		writer_applied(data, entry->sequence, entry->instance);
	return 0;
}

/*
 * Read the log to find out which values are applied. The remaining values will be submitted again,
 * unless the session has ended.
 */
static void writer_look(struct writer *w)
{
	struct paxosnl_session now = w->session;
	const int rc = paxosnl_session_read(w->nl, w->group, &now, now.applied + 1,
					    writer_entry_cb, w);
	char why[64];

	w->look = false;
	writer_applied(w, now.applied, now.instance);
	w->session.read = now.read;
	w->session.closed = now.closed;
	paxosnl_submitter_resume(w->submitter, w->session.applied);
	paxosnl_submitter_again(w->submitter);
	if (!w->numbered || (!rc && !now.closed))
		return;
	snprintf(why, sizeof(why), "instance %" PRIu64 " ended its session", now.closed);
	writer_stop(w, rc ? : -ESHUTDOWN, true, rc ? paxosnl_error(w->nl) : why);
	w->over = true;
}

/* Write an error text into @w->why: the time is up. The text names the likely cause. */
static void writer_explain_timeout(struct writer *w)
{
	struct paxosnl_leader leader;
	struct paxosnl_group group;
	const char *hint = "";
	const bool full = !watch_group(w->nl, w->group, &group) &&
			  group.log_used > group.log_size - group.log_size / 8;

	if (full && group.trim_policy == PAXOS_TRIM_MANUAL)
		hint = ", and the log is nearly full, so trim it on every node";
	else if (full)
		hint = ", and the log is nearly full: " WRITER_SEE_HEALTH;
	else if (!paxosnl_leader_get(w->nl, w->group, &leader) && !leader.node && !leader.followed)
		hint = ", and this node knows no leader";
	if (w->held && w->hint && !w->numbered)
		snprintf(w->why, sizeof(w->why), "not submitted within %u ms: %.250s%s", w->timeout,
			 w->hint, hint);
	else
		snprintf(w->why, sizeof(w->why), "not decided within %u ms%s", w->timeout, hint);
	group_explain(w->nl, w->group, full ? -ENOSPC : 0, w->why, sizeof(w->why));
}

static void writer_begin_step(struct writer *w)
{
	w->was_idle = w->channel && !w->numbered;
	w->due = false;
	w->paused = false;
	if (w->count && !w->error)
		writer_prepare(w);
}

static void writer_end_step(struct writer *w)
{
	if (w->look)
		writer_look(w);
	/* A result can make another value due, but the last one cannot. */
	w->due = w->due && w->count;
	if (w->error == -ENODEV && w->was_idle && !writer_in_doubt(w)) {
		/*
		 * The channel belongs to a group that was stopped. The group may have been started
		 * again, so try a new session with a new channel.
		 */
		writer_end_session(w);
		w->due = true;
	} else if (w->error && (w->over || !writer_in_doubt(w))) {
		writer_give_up(w, w->error, w->why);
	} else if (w->count && nl_now() >= writer_at(w, 0)->deadline) {
		if (!w->error && (writer_in_doubt(w) || !w->paused || !w->numbered))
			writer_explain_timeout(w);
		writer_give_up(w, w->error ? : -ETIMEDOUT, w->why);
	}
}

/* Submit the values that are due, and report those that have a result. */
void writer_step(struct writer *w)
{
	writer_begin_step(w);
	writer_enter(w, false);
	writer_end_step(w);
}

/* A turn submits before it waits, so a writer that is refused would never pause. */
bool writer_can_turn(const struct writer *w)
{
	return w->channel && !writer_is_hindered(w);
}

/* Begin a step whose first call is a part of @t. The turn may wait until writer_wake(). */
void writer_begin_turn(struct writer *w, struct writer_call *call, struct paxos_channel_turn *t)
{
	writer_begin_step(w);
	w->due = writer_fill(w, call, &t->enter) || writer_is_hindered(w);
	t->parts |= PAXOS_TURN_ENTER;
	t->writer = writer_fd(w);
}

/* End that step. Returns true if it may have reported results that are later than @t->status. */
bool writer_end_turn(struct writer *w, struct paxos_channel_turn *t)
{
	bool later = t->failed & PAXOS_TURN_ENTER, drained;
	const int rc = later ? paxosnl_channel_enter(w->channel, &t->enter) : 0;

	w->due = false;
	/* Only a status from after the completions proves that their session was open. P28 */
	watch_offer(w->nl, t->failed ? NULL : &t->status);
	drained = writer_entered(w, &t->enter, rc);
	watch_offer(w->nl, NULL);
	later |= writer_enter(w, drained) || w->look;
	writer_end_step(w);
	return later;
}
