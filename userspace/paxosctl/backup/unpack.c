// SPDX-License-Identifier: GPL-2.0
/*
 * Turns the kept values of a backup into the segments of a node. This happens before the node has
 * a journal, so no helper can take a range for lost that is not written yet. P22b
 */
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "group/recover.h"
#include "restore.h"

/**
 * struct unpack - the node that gets the kept values
 * @b: the backup
 * @st: its directory; the group does not run
 * @all: its segments, in the log of @b
 * @old: the segments that the directory had before, and that stay
 * @next: index of the first one in @old that may be above @writer.after
 * @writer: its field "after" is the end of the range that is complete
 * @last: end of the hole that is being filled
 */
struct unpack {
	struct backup *b;
	struct store st;
	struct segments all;
	struct segment_list old;
	size_t next;
	struct segment_writer writer;
	uint64_t last;
};

static void unpack_close(struct unpack *u)
{
	segment_writer_free(&u->writer);
	segment_list_free(&u->old);
	segments_close(&u->all);
}

static int unpack_fail(struct unpack *u)
{
	return fail_kernel(u->st.nl, "cannot restore the kept values of \"%s\"", u->st.name);
}

/*
 * An old tombstone would hide values that the backup has. A segment of lost instances may be their
 * last copy, so it is only renamed. Its lineage alone would not keep it from readers if the restore
 * repeats an earlier jump, or removes one. Returns 0, or a negative errno with a text.
 */
static int unpack_sort_file(struct unpack *u, const char *name)
{
	char path[PATH_MAX], to[PATH_MAX], aside[NAME_MAX + 32];
	struct snapshot s __attribute__((cleanup(snapshot_close)));
	int rc = segment_open(&u->all, name, &s);

	store_path(&u->st, name, path);
	if (!rc && s.segment != SEGMENT_VALUES)
		return unlink(path) ? store_error(&u->st, -errno, "delete", name) : 0;
	if (!rc && (s.instance > u->b->end.instance || u->b->fold.done))
		rc = -ESTALE;
	if (!rc && (rc = snapshot_copy(&s, -1)))
		rc = segment_unreadable(&u->all, &s, rc);
	if (rc != -ESTALE)
		return rc == -ENOENT ? 0 : rc;
	snprintf(aside, sizeof(aside), "foreign.%s.%016" PRIx64, name, recover_clock());
	if (rename(path, store_path(&u->st, aside, to)))
		return store_error(&u->st, -errno, "rename", name);
	return 0;
}

/* Leave only intact segments of the backup's log in the directory. */
static int unpack_sort(struct unpack *u)
{
	DIR *dir = opendir(u->st.dir);
	const struct dirent *file;
	int rc;

	if (!dir)
		return errno == ENOENT ? 0 : store_error(&u->st, -errno, "read", "");
	rc = segments_lock(&u->all);
	for (errno = 0; !rc && (file = readdir(dir)); errno = 0)
		if (!strncmp(file->d_name, SEGMENT_PREFIX, strlen(SEGMENT_PREFIX)))
			rc = unpack_sort_file(u, file->d_name);
	if (!rc && errno)
		rc = store_error(&u->st, -errno, "read", "");
	closedir(dir);
	return rc ? : store_flush(&u->st);
}

/* Find the next hole up to @last, from @u->writer.after to @u->last. Returns false if none. */
static bool unpack_find_hole(struct unpack *u, uint64_t last)
{
	const struct segment_info *old = u->old.items;
	uint64_t *after = &u->writer.after;

	for (; u->next < u->old.count && old[u->next].after <= *after; u->next++)
		*after = MAX(*after, old[u->next].last);
	u->last = u->next < u->old.count ? MIN(old[u->next].after, last) : last;
	return *after < last;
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

/* Fill the holes up to @last as @kind says. @c has the values, NULL = there are none. */
static int unpack_fill(struct unpack *u, uint64_t last, uint64_t kind, const struct kept_cursor *c)
{
	/* Under other policies, readers do not wait at a hole. */
	const bool buries = u->b->group.spec.group.trim_policy == PAXOS_TRIM_AUTO &&
			    kind != RANGE_MISSING;
	int rc = EXIT_DONE, error = 0;

	while (!rc && !error && unpack_find_hole(u, last)) {
		if (kind == SEGMENT_VALUES) {
			error = segments_lock(&u->all);
			rc = error || !c ? EXIT_DONE : kept_each(u->b, c, unpack_value_cb, u);
			if (!rc && !error)
				error = segment_writer_end(&u->writer, u->last);
		} else if (buries) {
			error = segments_lock(&u->all) ? :
				segments_bury(&u->all, u->writer.after, u->last, kind);
		}
		u->writer.after = u->last;
	}
	return error ? unpack_fail(u) : rc;
}

/* Get the first instance of the restored log from @instance on. */
static uint64_t unpack_round_up(const struct unpack *u, uint64_t instance)
{
	for (int i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++)
		if (instance > u->all.log.kept[i] && instance < u->all.log.recovery[i])
			instance = u->all.log.recovery[i];
	return instance;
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
	       unpack_fill(u, unpack_round_up(u, needed), SEGMENT_VALUES, NULL);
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
	if (unpack_sort(&u) || segments_list(&u.all, &u.old))
		return unpack_fail(&u);
	return r->node == r->first ? unpack_ranges(&u) : EXIT_DONE;
}
