// SPDX-License-Identifier: GPL-2.0
/* Reads and verifies the kept values in a backup, and says which ones it lacks. P22b */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "file.h"
#include "util/progress.h"

static int kept_unreadable(const struct backup *b, int error)
{
	if (error == -EBADMSG || error == -EPROTONOSUPPORT)
		return backup_damaged(b, "its kept values are invalid");
	return fail("cannot read \"%s\": %s", b->path, strerror(-error));
}

/* Get the last kept value that the sessions in @s know. Returns 0 or a negative errno. */
int kept_last_of(struct snapshot *s, uint64_t *last)
{
	struct paxosnl_sessions *t = NULL;
	const int error = paxosnl_sessions_open(&t, 1) ? : snapshot_read_sessions(s, t);

	*last = error ? s->instance : sessions_kept(t)->last;
	paxosnl_sessions_close(t);
	return error;
}

/* Get the last value that a reader of the restored log seeks in the segments, or a higher bound. */
uint64_t kept_last_needed(struct backup *b)
{
	uint64_t last = 0;

	if (b->start.instance)
		kept_last_of(b->sessions.base ? &b->sessions : &b->snapshot, &last);
	return last;
}

/* Move the zeroed or used @c to the next range. Returns 1, 0 at the end, or a negative errno. */
int kept_next(const struct backup *b, struct kept_cursor *c)
{
	const uint64_t at = (c->offset ? : b->kept.offset) + c->length, after = c->range.last;
	struct backup_range head;

	if (at == b->kept.end) {
		c->range = (struct range){
			.after = after, .last = MAX(after, b->kept.trimmed),
			.kind = SEGMENT_DISCARDED,
		};
		return c->range.last > after;
	}
	if (b->kept.end - at < sizeof(head))
		return -EBADMSG;
	if (pread(fileno(b->file), &head, sizeof(head), (off_t)at) != sizeof(head))
		return -EIO;
	*c = (struct kept_cursor){
		.range = { .after = after, .last = be64toh(head.last), .kind = be64toh(head.kind) },
		.offset = at + sizeof(head),
		.length = be64toh(head.length),
	};
	if (c->range.last <= after || c->length > b->kept.end - c->offset)
		return -EBADMSG;
	if (c->range.kind == SEGMENT_VALUES)
		return 1;
	return !c->length && kept_reason(c->range.kind) ? 1 : -EBADMSG;
}

/* Returns NULL unless a range of this @kind lacks its values. */
const char *kept_reason(uint64_t kind)
{
	return kind == SEGMENT_DISCARDED ? "discarded" : kind == SEGMENT_LOST ? "lost" :
	       kind == RANGE_MISSING ? "missing" : NULL;
}

/* Pass each value of the range at @c to @cb, which returns an exit code. */
int kept_each(const struct backup *b, const struct kept_cursor *c, kept_value_cb cb, void *data)
{
	struct segment_cursor place __attribute__((cleanup(segment_rewind))) = { .bytes = NULL };
	struct snapshot s __attribute__((cleanup(snapshot_close)));
	int rc = snapshot_open_part(&s, fcntl(fileno(b->file), F_DUPFD_CLOEXEC, 0), c->offset,
				    c->length);
	struct segment_value v;
	uint64_t previous = 0;

	if (!rc && (s.segment != SEGMENT_VALUES || s.after > c->range.after ||
		    s.instance < c->range.last))
		rc = -EBADMSG;
	while (!rc && (rc = segment_next(&s, &place, &v)) > 0) {
		if (v.entry.instance <= previous)
			return kept_unreadable(b, -EBADMSG);
		previous = v.entry.instance;
		rc = previous > c->range.after && previous <= c->range.last ? cb(&v, data) : 0;
	}
	return rc < 0 ? kept_unreadable(b, rc) : rc;
}

static int kept_count_cb(const struct segment_value *v, void *data)
{
	struct backup *b = data;

	(void)v;
	b->kept.values++;
	return EXIT_DONE;
}

int kept_verify(struct backup *b)
{
	const uint64_t needed = kept_last_needed(b);
	struct kept_cursor c = { .offset = 0 };
	int rc = EXIT_DONE, more;

	b->kept.trimmed = MIN(needed, b->start.instance);
	while (!rc && (more = kept_next(b, &c))) {
		progress_show("verifying the kept values", b->kept.values, 0, "values");
		if (more < 0)
			return kept_unreadable(b, more);
		if (c.range.last > b->snapshot.instance)
			return kept_unreadable(b, -EBADMSG);
		if (c.range.kind == SEGMENT_VALUES)
			rc = kept_each(b, &c, kept_count_cb, b);
	}
	return rc;
}

/* Discarded values get no warning, because the operator has chosen that. */
void kept_warn(const struct backup *b)
{
	for (struct kept_cursor c = { .offset = 0 }; kept_next(b, &c) > 0;)
		if (c.range.kind == SEGMENT_LOST || c.range.kind == RANGE_MISSING)
			fail("warning: \"%s\" lacks the values of instances %" PRIu64 " to %" PRIu64
			     ": %s", b->path, c.range.after + 1, c.range.last,
			     c.range.kind == SEGMENT_LOST ? "the group had lost them" :
			     "its node had yet to fetch them, and another host may have them");
}

void kept_print_lacks(struct print *p, const struct backup *b)
{
	print_array_begin(p, "lacks");
	for (struct kept_cursor c = { .offset = 0 }; kept_next(b, &c) > 0;) {
		if (c.range.kind == SEGMENT_VALUES)
			continue;
		print_break(p);
		print_object_begin(p, NULL);
		print_number(p, "from", "lacks the values of instances", c.range.after + 1);
		print_number(p, "to", "to", c.range.last);
		print_string(p, "reason", ", which are", kept_reason(c.range.kind));
		print_object_end(p);
	}
	print_array_end(p);
}
