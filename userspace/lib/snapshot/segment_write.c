// SPDX-License-Identifier: LGPL-2.1-or-later
/* Writes and deletes segments. A segment gets its name only when it is complete and durable. */
#include <dirent.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "segment.h"

#define NEW_SEGMENT	"new-segment"

/*
 * The file may be the last copy of its values. Its checksum goes into the new name, so it can
 * replace only an equal file.
 */
static int segment_set_foreign(struct segments *all, const char *name)
{
	char path[PATH_MAX], to[PATH_MAX], aside[NAME_MAX + 32];
	struct snapshot s __attribute__((cleanup(snapshot_close)));
	struct store *st = all->st;
	int rc = snapshot_open(&s, open(store_path(st, name, path), O_RDONLY | O_CLOEXEC));

	if (rc)
		return store_error(st, rc, "read", name);
	snprintf(aside, sizeof(aside), "foreign.%s.%016" PRIx64, name, snapshot_digest(&s));
	rc = s.state ? rename(path, store_path(st, aside, to)) : unlink(path);
	return rc ? store_error(st, -errno, "rename", name) : 0;
}

/* Give the segments of other logs names that no deletion of this node's files includes. */
int segments_set_foreign_aside(struct segments *all)
{
	DIR *dir = opendir(all->st->dir);
	const struct dirent *file;
	struct snapshot s;
	int rc = 0;

	if (!dir)
		return store_error(all->st, -errno, "read", "");
	while (!rc && (file = readdir(dir))) {
		if (strncmp(file->d_name, SEGMENT_PREFIX, strlen(SEGMENT_PREFIX)))
			continue;
		if (segment_open(all, file->d_name, &s) == -ESTALE)
			rc = segment_set_foreign(all, file->d_name);
		snapshot_close(&s);
	}
	closedir(dir);
	return rc;
}

/*
 * A file with the name of the new segment overlaps it. Keep one of another log, because it may be
 * that log's last copy, and refuse to replace one that has other values.
 */
static int segment_free_name(struct segments *all, const char *name, const struct segment_info *new,
			     uint64_t discarded)
{
	struct store *st = all->st;
	struct snapshot old;
	int rc = segment_open(all, name, &old);

	if (!rc && (MAX(old.after, discarded) < new->after || old.instance > new->last) &&
	    old.instance > discarded)
		rc = store_error(st, -EEXIST, "write", name);
	snapshot_close(&old);
	if (rc != -ESTALE)
		return rc == -ENOENT ? 0 : rc;
	return segment_set_foreign(all, name);
}

/* The values up to @discarded may be replaced. The caller flushes the directory. */
static int segment_commit(struct segments *all, const struct segment_info *new, const void *body,
			  uint64_t discarded)
{
	const struct snapshot_trailer trailer = {
		.base.hash = htobe64(lineage_of(&all->log, new->last)),
		.instance = htobe64(new->last),
		.state = htobe64(new->bytes),
		.horizon = htobe64(new->after),
		.flags = htobe64(new->kind),
	};
	char name[SEGMENT_NAME_MAX], path[PATH_MAX], to[PATH_MAX];
	struct store *st = all->st;
	int fd, rc = segment_free_name(all, segment_name(new->after, new->last, name), new,
				       discarded);

	if (rc)
		return rc;
	unlink(store_path(st, NEW_SEGMENT, path));
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0)
		return store_error(st, -errno, "make", NEW_SEGMENT);
	rc = snapshot_write_segment(fd, new->bytes ? all->reserve : 0, &trailer, body);
	if (!rc && (fsync(fd) || rename(path, store_path(st, name, to))))
		rc = -errno;
	if (rc)
		unlink(path);
	close(fd);
	return rc ? store_error(st, rc, "write", name) : 0;
}

static int segment_writer_commit(struct segment_writer *w, uint64_t last)
{
	const struct segment_info new = {
		.after = w->after, .last = last, .bytes = w->length, .kind = SEGMENT_VALUES,
	};
	const int rc = segment_commit(w->all, &new, w->bytes, w->discarded);

	if (rc)
		return rc;
	w->after = last;
	w->length = 0;
	return 0;
}

/* The caller passes each kept value above @w->after, in the order of the log. */
int segment_writer_add(struct segment_writer *w, const struct segment_value *v)
{
	int rc = 0;

	w->bytes = w->bytes ? : malloc(SEGMENT_BYTES);
	if (!w->bytes)
		return nl_error(w->all->st->nl, -ENOMEM, NULL);
	while (!rc && !segment_put(w->bytes, &w->length, v))
		rc = segment_writer_commit(w, w->last);
	w->last = v->entry.instance;
	return rc;
}

/* The writer has got all kept values up to @last. Make them durable. */
int segment_writer_end(struct segment_writer *w, uint64_t last)
{
	return (last > w->after ? segment_writer_commit(w, last) : 0) ? : store_flush(w->all->st);
}

void segment_writer_free(struct segment_writer *w)
{
	free(w->bytes);
	w->bytes = NULL;
}

/* Write a tombstone for a hole. @kind is SEGMENT_DISCARDED or SEGMENT_LOST. */
int segments_bury(struct segments *all, uint64_t after, uint64_t last, enum segment_kind kind)
{
	const struct segment_info new = { .after = after, .last = last, .kind = kind };

	return segment_commit(all, &new, NULL, 0) ? : store_flush(all->st);
}

/* An error of reading @from is in its field "error", and leaves no text. */
static int segment_copy(struct segment_writer *w, struct snapshot *from, uint64_t last)
{
	struct segment_cursor c __attribute__((cleanup(segment_rewind))) = { .bytes = NULL };
	struct segment_value v;
	int rc;

	while ((rc = segment_next(from, &c, &v)) > 0 && v.entry.instance <= last) {
		rc = v.entry.instance > w->after ? segment_writer_add(w, &v) : 0;
		if (rc)
			return rc;
	}
	from->error = MIN(rc, 0);
	return from->error ? : segment_writer_end(w, last);
}

/*
 * Fill a hole with the values of @from above @after and up to @last, which must be in its range. If
 * @from cannot be read, its field "error" is set, and the function leaves no text.
 */
int segments_import(struct segments *all, struct snapshot *from, uint64_t after, uint64_t last)
{
	struct segment_writer w __attribute__((cleanup(segment_writer_free))) = {
		.all = all, .after = after,
	};

	return segment_copy(&w, from, last);
}

static int segment_delete(struct segments *all, uint64_t after, uint64_t last)
{
	char name[SEGMENT_NAME_MAX], path[PATH_MAX];

	if (unlink(store_path(all->st, segment_name(after, last, name), path)) && errno != ENOENT)
		return store_error(all->st, -errno, "delete", name);
	return 0;
}

/* Get the last instance up to @upto at which @s may have had a value. */
static int segment_last_upto(const struct snapshot *s, uint64_t upto, uint64_t *last)
{
	struct segment_cursor c __attribute__((cleanup(segment_rewind))) = { .bytes = NULL };
	struct segment_value v;
	int rc;

	*last = s->after;
	while ((rc = segment_next(s, &c, &v)) > 0 && v.entry.instance <= upto)
		*last = v.entry.instance;
	return MIN(rc, 0);
}

/* Take the values up to *@upto out of the segment @s, and lower *@upto to the last of them. */
static int segment_clip(struct segments *all, struct snapshot *s, uint64_t *upto)
{
	struct segment_writer w __attribute__((cleanup(segment_writer_free))) = { .all = all };
	char old[SEGMENT_NAME_MAX], new[SEGMENT_NAME_MAX];
	int rc = segment_last_upto(s, *upto, &w.after);

	if (rc)
		return segment_unreadable(all, s, rc);
	*upto = w.after;
	w.discarded = w.after;
	if (*upto == s->after)
		return 0;
	rc = segment_copy(&w, s, s->instance);
	if (rc)
		return s->error ? segment_unreadable(all, s, rc) : rc;
	segment_name(s->after, s->instance, old);
	if (!strcmp(old, segment_name(*upto, s->instance, new)))
		return 0;
	return segment_delete(all, s->after, s->instance);
}

/* Delete whole segments first, because the rest needs disk space. */
static int segments_delete_upto(struct segments *all, uint64_t upto)
{
	struct segment_list list __attribute__((cleanup(segment_list_free)));
	int rc = segments_list(all, &list);

	for (size_t i = 0; !rc && i < list.count && list.items[i].last <= upto; i++)
		rc = segment_delete(all, list.items[i].after, list.items[i].last);
	return rc;
}

/*
 * Replace the values up to the decided instance @upto by one tombstone. After a crash, the helper
 * may fetch some of them again.
 */
int segments_discard(struct segments *all, uint64_t upto)
{
	struct segment_info tombstone = {
		.last = lineage_kept(&all->log, upto), .kind = SEGMENT_DISCARDED,
	};
	struct snapshot s __attribute__((cleanup(snapshot_close)));
	int rc = segment_find(all, tombstone.last, &s);

	if (!tombstone.last || (!rc && s.segment == SEGMENT_DISCARDED && !s.after))
		return 0;
	if (!rc && s.segment != SEGMENT_VALUES)
		tombstone.last = s.instance;
	if (!rc || rc == -ENOENT)
		rc = segments_delete_upto(all, tombstone.last);
	if (rc)
		return rc;
	if (s.instance > tombstone.last)
		rc = segment_clip(all, &s, &tombstone.last);
	if (rc == -ENOENT)
		rc = 0;
	/* The deleted segments need their tombstone even if the next one has stayed whole. */
	if (rc)
		tombstone.last = s.after;
	return (tombstone.last ? segment_commit(all, &tombstone, NULL, tombstone.last) : 0) ? :
	       store_flush(all->st) ? : rc;
}
