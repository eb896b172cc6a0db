// SPDX-License-Identifier: GPL-2.0
/*
 * The commands "propose" and "log append" use this file to submit values through the leader. The
 * library's writer (writer.c) does the submitting. This file reads lines, and prints the
 * results in the order of the input.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "driver/writer.h"
#include "log.h"
#include "netlink/nl.h"

/**
 * struct submit - state of submit_values()
 * @ctl: the context
 * @order: describes the values to submit
 * @writer: submits the values
 * @input: bytes that were read and do not form a line yet
 * @used: number of bytes in @input
 * @taken: number of bytes of &submit_order.input that were moved to @input
 * @line: number of lines that were read
 * @told: number of the last line that has a result
 * @ended: there is no more input
 * @unwritten: first result that is printed but not flushed yet; its client is 0 if there is none
 * @printed: sequence of the last result that was printed
 * @failure: result of the first value that is not applied
 * @why: reason for @failure, as text
 * @where: "line 7: " for that value, or an empty text
 * @doubtful: highest sequence whose outcome is not known
 * @rc: exit code after an error in the input, EXIT_DONE = no such error
 */
struct submit {
	struct ctl *ctl;
	const struct submit_order *order;
	struct writer writer;
	char input[2 * (PAXOS_VALUE_MAX + 1)];
	size_t used;
	size_t taken;
	uint64_t line;
	uint64_t told;
	bool ended;
	struct paxosnl_receipt unwritten;
	uint64_t printed;
	struct paxosnl_receipt failure;
	char why[400];
	char where[32];
	uint64_t doubtful;
	int rc;
};

static void submit_print(struct submit *s, const struct paxosnl_receipt *receipt)
{
	struct print *p = &s->ctl->print;

	print_begin(p);
	if (p->json) {
		print_string(p, "outcome", NULL, receipt->status ? "unknown" : "chosen");
		if (s->order->lines)
			print_number(p, "line", NULL, s->told);
	}
	if (!receipt->status)
		print_applied(p, receipt->instance);
	if (p->json) {
		print_hex64(p, "client", NULL, receipt->client);
		print_number(p, "sequence", NULL, receipt->sequence);
	}
	print_end(p);
}

static void submit_done_cb(const struct paxosnl_receipt *receipt, void *data)
{
	struct submit *s = data;

	s->told++;
	/* On a slow link a line waits long for earlier lines. That is no reason to give it up. */
	if (!receipt->status && s->writer.count)
		s->writer.values[s->writer.first].deadline = nl_now() + 1000ULL * s->order->timeout;
	if (receipt->status && !s->failure.status) {
		s->failure = *receipt;
		snprintf(s->why, sizeof(s->why), "%s", receipt->why);
		if (s->order->lines)
			snprintf(s->where, sizeof(s->where), "line %" PRIu64 ": ", s->told);
	}
	if (receipt->status == PAXOSNL_NOT_KNOWN)
		s->doubtful = receipt->sequence;
	if (s->order->bulk) {
		bulk_result(s->order->bulk, receipt);
		return;
	}
	if (!receipt->status || (receipt->status == PAXOSNL_NOT_KNOWN && s->ctl->print.json))
		submit_print(s, receipt);
	if (!receipt->status) {
		s->unwritten = s->unwritten.client ? s->unwritten : *receipt;
		s->printed = receipt->sequence;
	}
}

/* Print why @gate has refused a value. @line is 0 if the value is no line of the input. */
int fail_at_limit(const struct gate *gate, const char *group, uint64_t line)
{
	char where[32] = "", why[2 * SUMMARY_TEXT];

	if (line)
		snprintf(where, sizeof(where), "line %" PRIu64 ": ", line);
	fail("%snot proposed to \"%s\": %s", where, group, gate_explain(gate, group, why));
	return EXIT_REFUSED;
}

static int submit_add(struct submit *s, const char *bytes, size_t length)
{
	const char *topic = s->order->topic;
	const int rc = writer_add(&s->writer, topic ? PAXOS_KIND_TOPIC : PAXOS_KIND_VALUE, topic,
				  bytes, length, submit_done_cb, s);

	if (rc == -EDQUOT)
		return fail_at_limit(&s->writer.gate, s->order->group, s->line);
	if (rc == -EMSGSIZE)
		return fail("line %" PRIu64 ": the value is too long, the limit is %zu bytes",
			    s->line, submit_value_max(s->order));
	return rc ? fail("out of memory") : EXIT_DONE;
}

/* @open: the line has no newline. */
static int submit_line(struct submit *s, const char *bytes, size_t length, bool open)
{
	int rc;

	if (open && s->order->whole && length <= PAXOS_VALUE_MAX) {
		fail("warning: line %" PRIu64 " is not appended until it ends with a newline",
		     s->line + 1);
		return EXIT_DONE;
	}
	s->line++;
	rc = submit_add(s, bytes, length);
	if (!rc && s->order->bulk)
		bulk_line(s->order->bulk, bytes, length, open);
	else if (s->order->bulk && length > submit_value_max(s->order))
		bulk_refuse_line(s->order->bulk);
	return rc;
}

/* Ends the input after an error. The outcome of earlier lines is still reported. */
static void submit_end_input(struct submit *s, int rc)
{
	s->rc = rc;
	s->ended = true;
	s->used = 0;
}

/* Turns complete lines of the input into values, until the writer has no more room. */
static void submit_lines(struct submit *s)
{
	size_t at = 0;
	int rc = EXIT_DONE;

	while (!rc && s->writer.count < PAXOSNL_IN_FLIGHT && at < s->used) {
		char *end = memchr(s->input + at, '\n', s->used - at);
		size_t length = end ? (size_t)(end - (s->input + at)) : s->used - at;

		/* The last line may have no newline. */
		if (!end && !s->ended && length <= PAXOS_VALUE_MAX)
			break;
		rc = submit_line(s, s->input + at, length, !end);
		at += length + (end ? 1 : 0);
	}
	memmove(s->input, s->input + at, s->used - at);
	s->used -= at;
	if (rc)
		submit_end_input(s, rc);
}

/* Waits until input arrives or the writer has work to do. Then reads any input. */
static void submit_wait(struct submit *s)
{
	const bool wants = !s->ended && s->writer.count < PAXOSNL_IN_FLIGHT &&
			   s->used < sizeof(s->input);
	struct pollfd fds[2] = {
		{ .fd = writer_fd(&s->writer), .events = POLLIN },
		{ .fd = wants ? STDIN_FILENO : -1, .events = POLLIN },
	};
	const uint64_t now = nl_now(), wake = writer_wake(&s->writer);
	const size_t left = MIN(s->order->input_length - s->taken, sizeof(s->input) - s->used);
	ssize_t length;

	if (wants && left) {
		memcpy(s->input + s->used, s->order->input + s->taken, left);
		s->used += left;
		s->taken += left;
		return;
	}
	if (poll(fds, 2, wake > now ? (int)MIN((wake - now) / 1000 + 1, 1000) : 0) <= 0 ||
	    !fds[1].revents)
		return;
	length = read(STDIN_FILENO, s->input + s->used, sizeof(s->input) - s->used);
	if (length < 0 && errno != EINTR && errno != EAGAIN)
		submit_end_input(s, fail("cannot read standard input: %s", strerror(errno)));
	s->ended |= !length;
	s->used += (size_t)MAX(length, 0);
}

static int submit_flush(struct submit *s)
{
	const char *why = ctl_unwritten(s->ctl);

	if (why && s->unwritten.client)
		return fail_unwritten(s->ctl, why, s->order->group, s->unwritten.client,
				      s->unwritten.sequence, s->printed);
	s->unwritten.client = 0;
	return why ? fail("cannot write the result: %s", why) : EXIT_DONE;
}

/* Prints the reason for the first failure of a value. Returns an exit code. */
static int submit_fail(struct submit *s)
{
	const struct paxosnl_receipt *f = &s->failure;

	if (f->status == PAXOSNL_NOT_KNOWN && s->order->bulk && bulk_continues(s->order->bulk))
		fail("%soutcome unknown: %s", s->where, s->why);
	else if (f->status == PAXOSNL_NOT_KNOWN)
		fail_unknown(s->ctl, s->where, s->why, s->order->group, f->client, f->sequence,
			     s->doubtful);
	else if (f->error == ESHUTDOWN)
		fail("%sthe value is not applied and never will be, because %s; you can propose it again",
		     s->where, s->why);
	else if (f->error != ECANCELED)
		fail("%snot proposed to \"%s\": %s", s->where, s->order->group, s->why);
	return (int)f->status;
}

/*
 * Handles SIGINT or SIGTERM. "propose" gives up on the values in flight. "log append" waits for
 * their results, so that its next run knows where to continue.
 */
static void submit_interrupt(struct submit *s)
{
	if (!s->order->bulk)
		writer_give_up(&s->writer, -EINTR, "interrupted");
	if (!s->failure.status && !s->rc && (!s->ended || s->used)) {
		fail("line %" PRIu64 ": not proposed to \"%s\": interrupted", s->line + 1,
		     s->order->group);
		submit_end_input(s, EXIT_REFUSED);
	}
}

static int submit_loop(struct submit *s)
{
	int rc;

	for (;;) {
		if (stop_asked())
			submit_interrupt(s);
		if (!s->failure.status)
			submit_lines(s);
		writer_step(&s->writer);
		/* Only the writer's channel wakes this loop when the group ends. */
		if (s->writer.channel)
			watch_keep(s->ctl->nl, s->order->group);
		else
			watch_close(s->ctl->nl);
		rc = submit_flush(s);
		if (rc) {
			writer_give_up(&s->writer, -ECANCELED, "its result cannot be written");
			return s->failure.status == PAXOSNL_NOT_KNOWN ? submit_fail(s) : rc;
		}
		if (s->failure.status)
			return submit_fail(s);
		if (s->ended && !s->used && !s->writer.count)
			return s->rc;
		submit_wait(s);
	}
}

static int submit_before_cb(void *data)
{
	struct submit *s = data;

	return bulk_save(s->order->bulk, &s->writer.session);
}

/* Adds the value that the caller gave, if any. */
static int submit_first(struct submit *s)
{
	const struct submit_order *order = s->order;
	int rc;

	if (!order->value)
		return EXIT_DONE;
	/* A value that was sent before may be applied, so it cannot be refused. */
	s->writer.gate.open_until = order->sent ? INT64_MAX : 0;
	rc = submit_add(s, order->value, order->length);
	s->writer.gate.open_until = 0;
	if (rc)
		return rc;
	s->told--;
	if (order->deadline)
		s->writer.values[0].deadline = 1000 * order->deadline;
	return order->sent && writer_resend(&s->writer) ? fail("out of memory") : EXIT_DONE;
}

/**
 * submit_values - put values into the log through the leader
 * @ctl: the context
 * @order: describes what to submit: one value, lines of standard input, or both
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
	s->order = order;
	s->line = order->line;
	s->told = order->line;
	s->ended = !order->lines;
	writer_init(&s->writer, ctl->nl, order->group, order->timeout);
	s->writer.session = order->session;
	s->writer.before = order->bulk ? submit_before_cb : NULL;
	s->writer.data = s;
	stop_on_signals();
	rc = submit_first(s) ? : submit_loop(s);
	writer_clear(&s->writer);
	free(s);
	return rc;
}
