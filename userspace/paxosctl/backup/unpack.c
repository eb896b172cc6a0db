// SPDX-License-Identifier: GPL-2.0
/*
 * Turns the kept values of a backup into the segments of a node. This happens before the node has
 * a journal, so no helper can take a range for lost that is not written yet. P22b
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "restore.h"

/**
 * struct unpack - the node that gets the kept values
 * @b: the backup
 * @st: its directory; the group does not run
 * @all: its segments, in the log of @b
 * @writer: its field "after" is the end of the range that is complete
 * @last: end of the range that is being written
 */
struct unpack {
	struct backup *b;
	struct store st;
	struct segments all;
	struct segment_writer writer;
	uint64_t last;
};

static void unpack_close(struct unpack *u)
{
	segment_writer_free(&u->writer);
	segments_close(&u->all);
}

static int unpack_fail(struct unpack *u)
{
	return fail_kernel(u->st.nl, "cannot restore the kept values of \"%s\"", u->st.name);
}

/* The directory's segments may be of lost instances, or of a diverged log with this lineage. */
static int unpack_clear(struct unpack *u)
{
	struct segments none __attribute__((cleanup(segments_close))) = {
		.st = &u->st, .lock = -1,
	};

	if (access(u->st.dir, F_OK))
		return 0;
	return segments_lock(&none) ? : segments_set_foreign_aside(&none) ? : store_flush(&u->st);
}

static int unpack_value_cb(const struct segment_value *saved, void *data)
{
	struct segment_value v = *saved;
	struct unpack *u = data;

	v.entry.instance = backup_fold_kept(u->b, saved->entry.instance);
	v.prior = backup_fold_kept(u->b, saved->prior);
	if (v.entry.instance <= u->writer.after || v.entry.instance > u->last)
		return EXIT_DONE;
	return segment_writer_add(&u->writer, &v) ? unpack_fail(u) : EXIT_DONE;
}

/* Write the range up to @last as @kind says. @c has the values, NULL = there are none. */
static int unpack_fill(struct unpack *u, uint64_t last, uint64_t kind, const struct kept_cursor *c)
{
	/* Under other policies, readers do not wait at a hole. */
	const bool buries = u->b->group.spec.group.trim_policy == PAXOS_TRIM_AUTO &&
			    kind != RANGE_MISSING;
	int rc = EXIT_DONE, error = 0;

	if (last <= u->writer.after)
		return EXIT_DONE;
	u->last = last;
	if (kind == SEGMENT_VALUES) {
		error = segments_lock(&u->all);
		rc = error || !c ? EXIT_DONE : kept_each(u->b, c, unpack_value_cb, u);
		if (!rc && !error)
			error = segment_writer_end(&u->writer, last);
	} else if (buries) {
		error = segments_lock(&u->all) ? :
			segments_bury(&u->all, u->writer.after, last, kind);
	}
	u->writer.after = last;
	return error ? unpack_fail(u) : rc;
}

/* The sessions still name the last kept value by its old number, and readers go on up to that. */
static int unpack_ranges(struct unpack *u)
{
	const uint64_t needed = kept_last_needed(u->b);
	struct kept_cursor c = { .offset = 0 };
	int rc = EXIT_DONE, more;

	while (!rc && (more = kept_next(u->b, &c))) {
		if (more < 0)
			return fail("cannot read \"%s\": %s", u->b->path, strerror(-more));
		rc = unpack_fill(u, backup_fold_kept(u->b, c.range.last), c.range.kind, &c);
	}
	return rc ? : unpack_fill(u, backup_fold_kept(u->b, needed), SEGMENT_DISCARDED, NULL) ? :
	       unpack_fill(u, lineage_resumed(&u->all.log, needed), SEGMENT_VALUES, NULL);
}

/* Only the first voter gets the values, and the others fetch them. Returns an exit code. */
int restore_unpack(struct restore *r)
{
	struct unpack u __attribute__((cleanup(unpack_close))) = {
		.b = &r->b,
		.st = { .nl = r->ctl->nl, .name = r->name },
		.all = { .st = &u.st, .log = backup_log_of(r->b.end.base), .lock = -1 },
		.writer.all = &u.all,
	};

	snprintf(u.st.dir, sizeof(u.st.dir), "%s/%s.node%u", store_root(), r->name, r->node);
	if (unpack_clear(&u))
		return unpack_fail(&u);
	return r->node == r->first ? unpack_ranges(&u) : EXIT_DONE;
}
