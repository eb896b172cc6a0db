// SPDX-License-Identifier: GPL-2.0
/*
 * Submit values through the leader. Many are in flight at once, and each is printed when it is
 * applied, in the order of the input. They form one session, unless the input pauses.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "paxosctl.h"

/* Most values in flight. The kernel may accept fewer. */
#define SUBMIT_WINDOW	1024u

/* Most values in one call. */
#define SUBMIT_BATCH	256u

/* Most runs of completions that one call reads. */
#define SUBMIT_RUNS	64u

/* Milliseconds until the next attempt if the kernel accepts no more values. */
#define SUBMIT_PAUSE	2

/**
 * struct value - a value that is not applied yet
 * @bytes: its bytes, allocated
 * @length: number of bytes
 * @line: number of the input line, 0 for an argument
 * @deadline: time when it is given up, see now_ms()
 */
struct value {
	char *bytes;
	size_t length;
	uint64_t line;
	uint64_t deadline;
};

/**
 * struct submit - state of submit_values()
 * @ctl: the context
 * @group: name of the group
 * @timeout: milliseconds for each value, counted from the time when it was read
 * @lines: values are lines of standard input
 * @channel: the kernel's channel that takes values and returns completions
 * @submitter: decides which values to submit, and which to submit again
 * @session: the session, up to the last value that was printed
 * @values: values that are not applied, by sequence modulo SUBMIT_WINDOW
 * @taken: highest sequence that the kernel accepted, or may have accepted
 * @written: highest sequence whose instance was written to standard output
 * @batch: number of values in the next call; it is halved when the kernel refuses a call
 * @input: bytes that were read and do not form a line yet
 * @used: number of bytes in @input
 * @line: number of lines so far
 * @ended: there is no more input
 * @heard: completions came since submit_due() ran, so more values may be due
 * @full: the kernel accepts no more values at the moment
 * @look: completions do not show whether their values are applied, so look into the log
 * @over: no further completions will come
 * @why: why the kernel refused the last call
 * @rc: exit code of the first error, EXIT_DONE = none; after an error no value is submitted, and
 *	values in flight are still awaited
 */
struct submit {
	struct ctl *ctl;
	const char *group;
	uint32_t timeout;
	bool lines;
	struct paxosnl_channel *channel;
	struct paxosnl_submitter *submitter;
	struct paxosnl_session session;
	struct value values[SUBMIT_WINDOW];
	uint64_t taken;
	uint64_t written;
	size_t batch;
	char *input;
	size_t used;
	uint64_t line;
	bool ended;
	bool heard;
	bool full;
	bool look;
	bool over;
	char why[256];
	int rc;
};

static struct value *submit_value(struct submit *s, uint64_t sequence)
{
	return &s->values[sequence % SUBMIT_WINDOW];
}

static uint64_t submit_open(const struct submit *s)
{
	return paxosnl_submitter_added(s->submitter) -
	       paxosnl_submitter_applied(s->submitter);
}

static bool submit_in_doubt(const struct submit *s)
{
	return s->taken > paxosnl_submitter_applied(s->submitter) && !s->session.closed;
}

/* Continue with the next value of the session. No value is in flight. */
static int submit_resume(struct submit *s)
{
	struct paxosnl_submitter *submitter;

	if (paxosnl_submitter_open(&submitter, SUBMIT_WINDOW))
		return fail("out of memory");
	paxosnl_submitter_close(s->submitter);
	s->submitter = submitter;
	paxosnl_submitter_resume(submitter, s->session.applied);
	s->taken = s->session.applied;
	s->written = s->session.applied;
	return EXIT_DONE;
}

/* The session may expire while the input pauses, so begin another one in time. */
static int submit_renew(struct submit *s)
{
	const uint64_t client = s->session.client;

	if (submit_open(s))
		return EXIT_DONE;
	if (paxosnl_session_begin(s->ctl->nl, s->group, s->timeout / 2, &s->session))
		return fail_kernel(s->ctl->nl, "cannot submit to \"%s\"", s->group);
	return s->session.client == client ? EXIT_DONE : submit_resume(s);
}

/* Adds a value. The caller has checked that the window has room. */
static int submit_add(struct submit *s, const char *bytes, size_t length)
{
	struct value *value;
	uint64_t sequence;
	char *copy;

	copy = malloc(length ? length : 1);
	if (!copy)
		return fail("out of memory");
	memcpy(copy, bytes, length);
	if (paxosnl_submitter_add(s->submitter, &sequence)) {
		free(copy);
		return fail("line %" PRIu64 ": the session was closed", s->line);
	}
	value = submit_value(s, sequence);
	value->bytes = copy;
	value->length = length;
	value->line = s->line;
	value->deadline = now_ms() + s->timeout;
	return EXIT_DONE;
}

static int submit_line(struct submit *s, const char *line, size_t length)
{
	s->line++;
	if (length > PAXOS_VALUE_MAX)
		return fail("line %" PRIu64 ": the value is too long, the limit is %d bytes",
			    s->line, PAXOS_VALUE_MAX);
	return submit_renew(s) ? : submit_add(s, line, length);
}

/* Ends the input after an error. The outcome of earlier lines is still reported. */
static void submit_end_input(struct submit *s, int rc)
{
	s->rc = rc;
	s->ended = true;
	s->used = 0;
}

/* Turns complete lines of the input into values, as far as the window has room. */
static void submit_lines(struct submit *s)
{
	size_t at = 0;
	int rc = EXIT_DONE;

	while (!rc && submit_open(s) < SUBMIT_WINDOW && at < s->used) {
		char *end = memchr(s->input + at, '\n', s->used - at);
		size_t length = end ? (size_t)(end - (s->input + at)) :
				      s->used - at;

		/* The last line may have no newline. */
		if (!end && !s->ended && length <= PAXOS_VALUE_MAX)
			break;
		rc = submit_line(s, s->input + at, length);
		at += length + (end ? 1 : 0);
	}
	memmove(s->input, s->input + at, s->used - at);
	s->used -= at;
	if (rc)
		submit_end_input(s, rc);
}

#define SUBMIT_INPUT	(2 * (PAXOS_VALUE_MAX + 1))

static void submit_read(struct submit *s)
{
	ssize_t length = read(STDIN_FILENO, s->input + s->used,
			      SUBMIT_INPUT - s->used);

	if (length < 0 && errno != EINTR && errno != EAGAIN)
		submit_end_input(s, fail("cannot read standard input: %s",
					 strerror(errno)));
	if (!length)
		s->ended = true;
	if (length > 0)
		s->used += (size_t)length;
	submit_lines(s);
}

/* Collects due values with consecutive sequences for one call. */
static uint32_t submit_gather(struct submit *s,
			      struct paxos_channel_value *values,
			      uint64_t *first)
{
	uint32_t count = 0;

	while (count < s->batch) {
		uint64_t sequence = paxosnl_submitter_next(s->submitter);
		struct value *value = submit_value(s, sequence);

		if (!sequence)
			break;
		if (!count)
			*first = sequence;
		if (sequence != *first + count) {
			paxosnl_submitter_returned(s->submitter, sequence);
			break;
		}
		values[count++] = (struct paxos_channel_value) {
			.addr = (uintptr_t)value->bytes,
			.length = (uint32_t)value->length,
		};
	}
	return count;
}

static void submit_print(struct submit *s, bool applied, uint64_t sequence, uint64_t instance)
{
	struct print *p = &s->ctl->print;

	print_begin(p);
	if (p->json) {
		print_string(p, "outcome", NULL, applied ? "chosen" : "unknown");
		if (s->lines)
			print_number(p, "line", NULL,
				     submit_value(s, sequence)->line);
	}
	if (applied)
		print_applied(p, instance);
	if (p->json) {
		print_hex64(p, "client", NULL, s->session.client);
		print_number(p, "sequence", NULL, sequence);
	}
	print_end(p);
}

/* The values up to @sequence are applied. A snapshot shows only the instance of the last one. */
static void submit_applied(struct submit *s, uint64_t sequence, uint64_t instance)
{
	struct paxosnl_session *session = &s->session;
	struct value *value;

	while (session->applied < MIN(sequence, paxosnl_submitter_added(s->submitter))) {
		value = submit_value(s, ++session->applied);
		submit_print(s, true, session->applied, session->applied < sequence ? 0 : instance);
		free(value->bytes);
		value->bytes = NULL;
	}
	session->instance = instance;
	session->read = MAX(session->read, instance);
}

static void submit_run_done(struct submit *s,
			    const struct paxos_channel_run *run)
{
	uint32_t i;

	for (i = 0; i < run->count && !s->look && run->client == s->session.client; i++) {
		uint64_t instance = run->instance ? run->instance + i : 0;
		struct paxosnl_delivery delivery;
		int rc;

		/* submit_look() has seen this instance. */
		if (instance && instance <= s->session.read)
			continue;
		rc = paxosnl_submitter_told(s->submitter, run->sequence + i,
					    instance, &delivery);
		if (!rc && delivery.verdict == PAXOSNL_DELIVER)
			submit_applied(s, run->sequence + i, instance);
		/* The log may also have the value at an earlier instance, where it is applied. */
		s->look = rc == -ESTALE;
	}
}

static void submit_returned(struct submit *s, uint64_t first, uint32_t count)
{
	while (count--)
		paxosnl_submitter_returned(s->submitter, first + count);
}

/* Prints why the kernel refuses all further values. */
static int submit_fail(struct submit *s)
{
	fail("cannot submit to \"%s\": %s", s->group, s->why);
	return EXIT_REFUSED;
}

/* Handles a call of which the kernel accepted no value. */
static void submit_refused(struct submit *s, uint64_t first, uint32_t count,
			   int error)
{
	struct paxosnl_group group;

	/* The helper will make room. */
	if (error == -ENOSPC && !paxosnl_group_get(s->ctl->nl, s->group, &group) &&
	    group.trim_policy != PAXOS_TRIM_MANUAL)
		error = -EAGAIN;
	/* The value is still in flight. */
	if (error == -EEXIST && count == 1)
		return;
	submit_returned(s, first, count);
	/* The kernel may accept a part of the values, so try half as many. */
	if (count > 1)
		s->batch = count / 2;
	switch (error) {
	case -EAGAIN:
	case -ENOMEM:
		s->full = true;
		break;
	case -EEXIST:
		break;
	default:
		submit_end_input(s, submit_fail(s));
		/*
		 * The kernel refuses a value that it accepted before, so do not wait for
		 * completions any more.
		 */
		s->over = first <= s->taken;
		break;
	}
}

/*
 * Makes one call, which submits values (@count may be 0) and reads completions. Returns true if
 * there may be more completions to read.
 */
static bool submit_enter(struct submit *s, uint64_t first,
			 const struct paxos_channel_value *values,
			 uint32_t count)
{
	struct paxos_channel_run runs[SUBMIT_RUNS];
	struct paxos_channel_enter enter = {
		.client = s->session.client,
		.sequence = first,
		.values = (uintptr_t)values,
		.n_values = count,
		.kind = PAXOS_KIND_VALUE,
		.runs = (uintptr_t)runs,
		.max_runs = SUBMIT_RUNS,
	};
	int rc = paxosnl_channel_enter(s->channel, &enter);
	uint32_t i;

	if (rc)
		snprintf(s->why, sizeof(s->why), "%s",
			 paxosnl_channel_error(s->channel));
	if (rc && count) {
		submit_refused(s, first, count, rc);
		return false;
	}
	if (rc && !s->rc) {
		/* The group was deleted. */
		submit_end_input(s, submit_fail(s));
		s->over = true;
	}
	if (enter.taken && s->taken < first + enter.taken - 1)
		s->taken = first + enter.taken - 1;
	submit_returned(s, first + enter.taken, count - enter.taken);
	if (count && enter.taken == count)
		s->batch = s->batch < SUBMIT_BATCH / 2 ? s->batch * 2 :
			   SUBMIT_BATCH;
	if (enter.n_runs && !paxosnl_session_is_open(s->ctl->nl, s->group, &s->session))
		s->look = true;
	for (i = 0; i < enter.n_runs; i++)
		submit_run_done(s, &runs[i]);
	if (enter.n_runs) {
		s->full = false;
		s->heard = true;
	}
	return enter.n_runs == SUBMIT_RUNS;
}

/* Submits due values in batches, until none is due or the kernel accepts no more. */
static void submit_due(struct submit *s)
{
	while (!s->full && !s->rc) {
		struct paxos_channel_value values[SUBMIT_BATCH];
		uint64_t first = 0;
		uint32_t count = submit_gather(s, values, &first);

		if (!count)
			return;
		submit_enter(s, first, values, count);
	}
}

/* Returns true if the oldest value that is not applied has passed its deadline. */
static bool submit_late(struct submit *s)
{
	uint64_t sequence = paxosnl_submitter_applied(s->submitter) + 1;

	return submit_open(s) && submit_value(s, sequence)->deadline <= now_ms();
}

/* Returns "line 7: " for the first line that is not applied, and an empty text without lines. */
static const char *submit_where(struct submit *s, char where[32])
{
	uint64_t sequence = paxosnl_submitter_applied(s->submitter) + 1;
	uint64_t line = s->line + 1;

	where[0] = '\0';
	if (submit_open(s))
		line = submit_value(s, sequence)->line;
	if (s->lines)
		snprintf(where, 32, "line %" PRIu64 ": ", line);
	return where;
}

/* Reports the values that the kernel accepted and that are not known to be decided. */
static int submit_unknown(struct submit *s, const char *why)
{
	uint64_t first = paxosnl_submitter_applied(s->submitter) + 1, i;
	char where[32];

	if (s->ctl->print.json)
		for (i = first; i <= s->taken; i++)
			submit_print(s, false, i, 0);
	return fail_unknown(s->ctl, submit_where(s, where), why, s->group, s->session.client, first,
			    s->taken);
}

/* A full log delays values until an operator trims it, so name it if it is the likely cause. */
static const char *submit_hint(struct submit *s)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(s->ctl->nl, s->group, &group) ||
	    group.log_used <= group.log_size - group.log_size / 8)
		return "";
	return ", and the log is nearly full, so trim it on every node";
}

/* Ends the run before all values are applied. Returns an exit code. */
static int submit_give_up(struct submit *s, int rc)
{
	char where[32], why[320] = "the kernel refuses further values";

	if (stop_asked())
		snprintf(why, sizeof(why), "interrupted");
	else if (submit_late(s))
		snprintf(why, sizeof(why), "not decided within %u ms%s", s->timeout,
			 submit_hint(s));
	else if (*s->why)
		snprintf(why, sizeof(why), "%s", s->why);
	if (submit_in_doubt(s))
		return submit_unknown(s, why);
	if (rc)
		return rc;
	fail("%snot proposed to \"%s\": %s", submit_where(s, where), s->group,
	     stop_asked() ? "interrupted" : s->why);
	return EXIT_REFUSED;
}

/* Returns milliseconds until the next deadline or the next attempt to submit. */
static int submit_wait_time(struct submit *s)
{
	uint64_t now = now_ms(), at;

	if (!submit_open(s))
		return 1000;
	at = submit_value(s, paxosnl_submitter_applied(s->submitter) + 1)->deadline;
	if (at <= now)
		return 0;
	at -= now;
	if (s->full && at > SUBMIT_PAUSE)
		return SUBMIT_PAUSE;
	return at > 1000 ? 1000 : (int)at;
}

static int submit_wait(struct submit *s)
{
	bool wants = !s->ended && submit_open(s) < SUBMIT_WINDOW &&
		     s->used < SUBMIT_INPUT;
	struct pollfd fds[2] = {
		{ .fd = paxosnl_channel_fd(s->channel), .events = POLLIN },
		{ .fd = wants ? STDIN_FILENO : -1, .events = POLLIN },
	};

	if (poll(fds, 2, submit_wait_time(s)) < 0) {
		if (errno == EINTR)
			return EXIT_DONE;
		return fail("poll: %s", strerror(errno));
	}
	s->full = false;
	if (fds[1].revents)
		submit_read(s);
	return EXIT_DONE;
}

static int submit_entry_cb(const struct paxosnl_entry *entry,
			   const struct paxosnl_delivery *delivery, void *data)
{
	if (delivery->verdict == PAXOSNL_DELIVER)
		submit_applied(data, entry->sequence, entry->instance);
	return 0;
}

/* Finds applied values in the log. The others are submitted again, unless the session has ended. */
static int submit_look(struct submit *s)
{
	struct paxosnl_session now = s->session;
	const int rc = paxosnl_session_read(s->ctl->nl, s->group, &now, now.applied + 1,
					    submit_entry_cb, s);
	char where[32];

	s->look = false;
	s->heard = true;
	submit_applied(s, now.applied, now.instance);
	s->session.read = now.read;
	s->session.closed = now.closed;
	paxosnl_submitter_resume(s->submitter, s->session.applied);
	paxosnl_submitter_again(s->submitter);
	if (!submit_open(s) || (!rc && !now.closed))
		return EXIT_DONE;
	if (rc)
		snprintf(s->why, sizeof(s->why), "%s", paxosnl_error(s->ctl->nl));
	else
		fail("%sthe value is not applied and never will be, because instance %" PRIu64 " ended its session; you can propose it again",
		     submit_where(s, where), now.closed);
	return EXIT_REFUSED;
}

static int submit_events(struct submit *s)
{
	uint64_t applied;
	const char *why;
	int rc;

	while (submit_enter(s, 0, NULL, 0))
		continue;
	rc = s->look ? submit_look(s) : EXIT_DONE;
	why = ctl_unwritten(s->ctl);
	applied = paxosnl_submitter_applied(s->submitter);
	if (why && applied > s->written)
		return fail_unwritten(s->ctl, why, s->group, s->session.client, s->written + 1,
				      applied);
	s->written = applied;
	return why ? fail("cannot write the result: %s", why) : rc;
}

static int submit_loop(struct submit *s)
{
	int rc;

	while (!stop_asked()) {
		s->heard = false;
		submit_lines(s);
		submit_due(s);
		/* Completions make room in the window, so look for due values again. */
		rc = submit_events(s);
		if (rc)
			return submit_give_up(s, rc);
		if (s->heard)
			continue;
		if (s->rc ? !submit_in_doubt(s) || s->over :
			    s->ended && !s->used && !submit_open(s))
			break;
		if (submit_late(s))
			break;
		rc = submit_wait(s);
		if (rc)
			return submit_give_up(s, rc);
	}
	if (!s->rc && s->ended && !s->used && !submit_open(s))
		return EXIT_DONE;
	return ctl_flush(s->ctl, submit_give_up(s, s->rc));
}

/* Adds the value that the caller gave, if any. */
static int submit_first(struct submit *s, const struct submit_order *order)
{
	struct value *value;
	int rc;

	if (!order->value)
		return EXIT_DONE;
	rc = (order->sent ? EXIT_DONE : submit_renew(s)) ? :
	     submit_add(s, order->value, order->length);
	if (rc)
		return rc;
	value = submit_value(s, paxosnl_submitter_added(s->submitter));
	if (order->deadline)
		value->deadline = order->deadline;
	if (order->sent) {
		/*
		 * The value may be in the log already. Count it as submitted once, so that its next
		 * completion makes submit_run_done() look into the log.
		 */
		s->taken = paxosnl_submitter_next(s->submitter);
		paxosnl_submitter_told(s->submitter, s->taken, 0, NULL);
	}
	return EXIT_DONE;
}

static int submit_begin(struct submit *s, const struct submit_order *order)
{
	if (paxosnl_channel_open(s->ctl->nl, s->group, &s->channel))
		return fail_kernel(s->ctl->nl, "cannot submit to \"%s\"", s->group);
	s->session = order->session;
	s->batch = SUBMIT_BATCH;
	stop_on_signals();
	return submit_resume(s) ? : submit_first(s, order);
}

static void submit_end(struct submit *s)
{
	unsigned int i;

	for (i = 0; i < SUBMIT_WINDOW; i++)
		free(s->values[i].bytes);
	paxosnl_submitter_close(s->submitter);
	paxosnl_channel_close(s->channel);
	free(s->input);
	free(s);
}

/**
 * submit_values - put values into the log through the leader
 * @ctl: the context
 * @order: the values: one value, lines of standard input, or both
 *
 * Return: an exit code.
 */
int submit_values(struct ctl *ctl, const struct submit_order *order)
{
	struct submit *s = calloc(1, sizeof(*s));
	int rc;

	if (!s)
		return fail("out of memory");
	s->ctl = ctl;
	s->group = order->group;
	s->timeout = order->timeout;
	s->lines = order->lines;
	s->line = order->line;
	s->ended = !order->lines;
	s->input = malloc(SUBMIT_INPUT);
	rc = s->input ? submit_begin(s, order) : fail("out of memory");
	if (!rc)
		rc = submit_loop(s);
	submit_end(s);
	return rc;
}
