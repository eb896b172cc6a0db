// SPDX-License-Identifier: GPL-2.0
/*
 * When "log append" continues an earlier run, the input must begin with the lines that this run has
 * read. Check all of them before anything is submitted, and keep those that the log lacks.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "append.h"

#define REPLAY_READ	65536	/* bytes of one read */

/**
 * struct replay - the input that was read
 * @bytes: the buffer
 * @size: its size
 * @kept: start of the first line that the log lacks
 * @at: start of the next line
 * @used: end of the input in @bytes
 * @ended: there is no more input
 */
struct replay {
	char *bytes;
	size_t size;
	size_t kept;
	size_t at;
	size_t used;
	bool ended;
};

static int replay_read(struct replay *in)
{
	ssize_t length;
	char *bytes;

	if (in->kept)
		memmove(in->bytes, in->bytes + in->kept, in->used - in->kept);
	in->used -= in->kept;
	in->at -= in->kept;
	in->kept = 0;
	if (in->used + REPLAY_READ > in->size) {
		in->size = 2 * (in->used + REPLAY_READ);
		bytes = realloc(in->bytes, in->size);
		if (!bytes)
			return fail("out of memory");
		in->bytes = bytes;
	}
	poll(&(struct pollfd){ STDIN_FILENO, POLLIN }, 1, -1);
	length = read(STDIN_FILENO, in->bytes + in->used, REPLAY_READ);
	if (length < 0 && errno != EAGAIN)
		return fail("cannot read standard input: %s", strerror(errno));
	in->ended = !length;
	in->used += (size_t)MAX(length, 0);
	return EXIT_DONE;
}

/* Read until the buffer has the next line, or the rest of the input. */
static int replay_line(struct replay *in, size_t *length, bool *open)
{
	const char *end;
	int rc = EXIT_DONE;

	do
		end = in->bytes ? memchr(in->bytes + in->at, '\n', in->used - in->at) : NULL;
	while (!end && !in->ended && !(rc = replay_read(in)));
	*length = (end ? (size_t)(end - in->bytes) : in->used) - in->at;
	*open = !end;
	return rc;
}

/* Does a proper prefix of this line give the hash @wanted? */
static bool replay_has_grown(uint64_t before, const char *line, size_t length, uint64_t wanted)
{
	size_t i;

	for (i = 1; i < length && i <= PAXOS_VALUE_MAX; i++)
		if (position_hash(before, line, i) == wanted)
			return true;
	return false;
}

static int replay_refuse(const struct bulk *b, uint64_t applied)
{
	return fail("nothing is appended, because the lines have changed since a run that appended %"
		    PRIu64 " of them: give the same input; or, if all lines are new, remove \"%s\"",
		    applied, b->file.path);
}

static int replay_lines(struct bulk *b, struct replay *in)
{
	struct bulk_record *r = &b->record;
	/* If the log has no line, any input will do. */
	const uint64_t read = r->applied ? r->read : 0, wanted = r->hash;
	const bool was_open = r->open;
	uint64_t line, before, hash = 0;
	size_t length;
	bool open;

	r->read = 0;
	r->hash = 0;
	r->open = 0;
	for (line = 1; line <= MAX(read, r->applied); line++) {
		if (replay_line(in, &length, &open))
			return EXIT_USAGE;
		if (open && !length && line > read && b->from)
			return fail("invalid \"from %" PRIu64 "\": the input has %" PRIu64 " lines",
				    b->from, line - 1);
		if (open && !length)
			return replay_refuse(b, r->applied);
		before = hash;
		hash = position_hash(before, in->bytes + in->at, length);
		if (line == read && hash != wanted) {
			if (!was_open ||
			    !replay_has_grown(before, in->bytes + in->at, length, wanted))
				return replay_refuse(b, r->applied);
			if (line == r->applied) {
				fail("warning: the log has only the beginning of line %" PRIu64
				     ", which was incomplete, so the whole line follows it; \"growing\" waits for the end of a line",
				     line);
				bulk_set_applied(b, line - 1, r->session.instance ? : r->since);
			}
		}
		if (line <= r->applied) {
			bulk_line(b, in->bytes + in->at, length, open);
			in->kept = in->at + length + !open;
		}
		in->at += length + !open;
	}
	return EXIT_DONE;
}

/* The user's "from" overrides the state file only to pass one line that no value can have. */
static int replay_follow_from(struct bulk *b, struct replay *in)
{
	struct bulk_record *r = &b->record;
	const uint64_t line = r->applied + 1;
	size_t length = 0;
	bool open;

	if (!b->from || b->from == line)
		return EXIT_DONE;
	in->at = in->kept;
	if (b->from == line + 1 && replay_line(in, &length, &open))
		return EXIT_USAGE;
	if (length <= submit_value_max(&b->order)) {
		note(b->ctl, "continuing at line %" PRIu64 ", as \"%s\" says, not at line %" PRIu64,
		     line, b->file.path, b->from);
		return EXIT_DONE;
	}
	if (open)
		return fail("line %" PRIu64 " is too long, and cannot be left out until it ends with a newline",
			    line);
	fail("warning: leaving out line %" PRIu64 ", which has %zu bytes", line, length);
	bulk_line(b, in->bytes + in->at, length, false);
	bulk_set_applied(b, line, r->session.instance ? : r->since);
	in->kept = in->at + length + 1;
	return EXIT_DONE;
}

/* Skip the lines that the log has, and submit the others. Returns an exit code. */
int bulk_replay(struct bulk *b)
{
	struct submit_order *order = &b->order;
	struct replay in = { .bytes = NULL };
	int rc = replay_lines(b, &in);

	b->earlier = b->record.applied;
	rc = rc ? : replay_follow_from(b, &in);
	if (!rc) {
		order->line = b->record.applied;
		order->input = in.bytes ? in.bytes + in.kept : NULL;
		order->input_length = in.used - in.kept;
		/* If the input grows after a line without a newline, the rest is no new line. */
		order->lines = !b->record.open;
		b->submitted = true;
		rc = bulk_end(b, submit_values(b->ctl, order));
	}
	free(in.bytes);
	return rc;
}
