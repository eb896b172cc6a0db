// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Finds the segments in a node's directory. A segment is named after the number in its range that
 * has the most trailing zero bits. Only one number with a given count of such bits can name a range
 * that includes a given instance, so a search tries at most 64 names and needs no index. See the
 * "fork node" in Kriegel, Potke and Seidl, "Managing intervals efficiently in object-relational
 * databases".
 */
#include <dirent.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "netlink/watch.h"
#include "segment.h"

/* Returns -ENODATA if the node has not joined its group. The caller closes @all in any case. */
int segments_open(struct segments *all, struct store *st)
{
	int rc;

	*all = (struct segments){ .st = st, .lock = -1 };
	rc = watch_journal(st->nl, st->name, &all->log);
	if (!rc && !all->log.origin)
		return nl_error(st->nl, -ENODATA, "the node has not joined its group yet");
	return rc;
}

void segments_close(struct segments *all)
{
	if (all->st && all->lock >= 0)
		store_unlock(all->lock);
	all->lock = -1;
}

/* Keep others from changing the segments until segments_close(). Readers take no lock. */
int segments_lock(struct segments *all)
{
	const int lock = all->lock >= 0 ? all->lock : store_lock(all->st, SEGMENT_LOCK, LOCK_EX);

	all->lock = MAX(lock, -1);
	return MIN(lock, 0);
}

static const char *segment_name_at(uint64_t number, char name[SEGMENT_NAME_MAX])
{
	snprintf(name, SEGMENT_NAME_MAX, SEGMENT_PREFIX "%" PRIu64, number);
	return name;
}

/* @after must be below @last. */
const char *segment_name(uint64_t after, uint64_t last, char name[SEGMENT_NAME_MAX])
{
	const int zeros = 63 - __builtin_clzll(after ^ last);

	return segment_name_at(last >> zeros << zeros, name);
}

/* Is the segment @s one of the node's log? */
bool segment_fits(const struct segments *all, const struct snapshot *s)
{
	return lineage_kept(&all->log, s->instance) == s->instance &&
	       lineage_of(&all->log, s->instance) == be64toh(s->base->hash);
}

/* The rename makes a hole. It must not hit a file that has just replaced the one open as @fd. */
static int segment_set_damaged(struct segments *all, const char *name, int fd)
{
	struct segments locked __attribute__((cleanup(segments_close))) = {
		.st = all->st, .lock = -1,
	};
	char aside[NAME_MAX + sizeof("damaged.")];
	struct store *st = all->st;

	snprintf(aside, sizeof(aside), "damaged.%s", name);
	if ((all->lock < 0 && segments_lock(&locked)) || store_rename_open(st, name, aside, fd))
		return nl_errorf(st->nl, -EBADMSG, "%s/%s is damaged", st->dir, name);
	all->found_damage = true;
	return nl_errorf(st->nl, -ENOENT, "%s/%s is damaged, and is now %s", st->dir, name, aside);
}

static int segment_fail(struct segments *all, const char *name, const struct snapshot *s, int error)
{
	struct store *st = all->st;

	if (error == -EPROTONOSUPPORT)
		return nl_errorf(st->nl, error, "%s/%s " SNAPSHOT_IS_LATER, st->dir, name,
				 s->version, SNAPSHOT_VERSION);
	if (error != -EBADMSG && error != -EIO)
		return store_error(st, error, "read", name);
	return segment_set_damaged(all, name, s->fd);
}

/* Report an error of reading a block. Returns -ENOENT if the segment's range is a hole now. */
int segment_unreadable(struct segments *all, const struct snapshot *s, int error)
{
	char name[SEGMENT_NAME_MAX];

	if (!s->remote)
		return segment_fail(all, segment_name(s->after, s->instance, name), s, error);
	if (error == -ENOMEM)
		return nl_error(all->st->nl, error, NULL);
	return nl_error(all->st->nl, -ENODATA, "the service has not sent the whole segment");
}

/*
 * Open the file @name in the node's directory. Returns -ENOENT if it is missing or was damaged, and
 * -ESTALE if it is from another log; these two need not leave a text.
 */
int segment_open(struct segments *all, const char *name, struct snapshot *s)
{
	char path[PATH_MAX], own[SEGMENT_NAME_MAX];
	const int fd = open(store_path(all->st, name, path), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	int rc;

	*s = (struct snapshot){ .fd = -1 };
	if (fd < 0)
		return errno == ENOENT ? -ENOENT : store_error(all->st, -errno, "open", name);
	rc = snapshot_open(s, fd);
	if (!rc && (!s->segment || strcmp(name, segment_name(s->after, s->instance, own))))
		rc = -EBADMSG;
	if (rc)
		rc = segment_fail(all, name, s, rc);
	else if (!segment_fits(all, s))
		rc = -ESTALE;
	if (rc)
		snapshot_close(s);
	return rc;
}

/* Open the segment or tombstone whose range includes @instance. Returns -ENOENT in a hole. */
int segment_find(struct segments *all, uint64_t instance, struct snapshot *s)
{
	char name[SEGMENT_NAME_MAX];
	int rc;

	if (nl_mode(all->st->nl)->served) {
		rc = remote_find(all->st, PAXOS_ACCESS_FIND_SEGMENT, instance, s);
		return rc == -ENXIO ? -ENOENT : rc;
	}
	*s = (struct snapshot){ .fd = -1 };
	for (int zeros = instance ? __builtin_ctzll(instance) : 64; zeros < 64; zeros++) {
		rc = segment_open(all, segment_name_at((instance >> zeros | 1) << zeros, name), s);
		if (!rc && s->after < instance && instance <= s->instance)
			return 0;
		if (rc && rc != -ENOENT && rc != -ESTALE)
			return rc;
		snapshot_close(s);
	}
	return nl_errorf(all->st->nl, -ENOENT, "no segment has instance %" PRIu64, instance);
}

/*
 * Raise *@instance to the end of the segments that follow it without a hole, but stop once it has
 * reached @enough. A tombstone counts as a segment if @tombstones is set, and else as a hole.
 */
int segments_reach(struct segments *all, uint64_t *instance, uint64_t enough, bool tombstones)
{
	struct snapshot s;
	int rc = 0;

	while (!rc && *instance < enough && !(rc = segment_find(all, *instance + 1, &s))) {
		if (tombstones || s.segment == SEGMENT_VALUES)
			*instance = s.instance;
		else
			rc = -ENOENT;
		snapshot_close(&s);
	}
	return rc == -ENOENT ? 0 : rc;
}

static int segment_list_add(struct segments *all, struct segment_list *list,
			    const struct segment_info *item)
{
	struct segment_info *items = list->items;

	if (powerof2(list->count))
		items = reallocarray(items, MAX(2 * list->count, 1), sizeof(*items));
	if (!items)
		return nl_error(all->st->nl, -ENOMEM, NULL);
	list->items = items;
	items[list->count++] = *item;
	return 0;
}

static int segment_list_read(struct segments *all, struct segment_list *list,
			     const struct dirent *entry)
{
	struct snapshot s __attribute__((cleanup(snapshot_close)));
	const int rc = segment_open(all, entry->d_name, &s);

	if (rc)
		return rc == -ENOENT || rc == -ESTALE ? 0 : rc;
	return segment_list_add(all, list, &(struct segment_info){
		.after = s.after,
		.last = s.instance,
		.bytes = howmany(s.body + s.index_length, 4096) * 4096,
		.kind = s.segment,
		.inode = entry->d_ino,
	});
}

static int segment_info_locate(const void *instance, const void *item)
{
	const uint64_t number = *(const uint64_t *)instance;
	const struct segment_info *info = item;

	return (number > info->last) - (number <= info->after);
}

/* Get the item that describes the file @entry, NULL = none. */
static const struct segment_info *segment_list_recall(const struct segment_list *list,
						      const struct dirent *entry)
{
	const uint64_t number = strtoull(entry->d_name + strlen(SEGMENT_PREFIX), NULL, 10);
	const struct segment_info *item = NULL;

	if (list->count)
		item = bsearch(&number, list->items, list->count, sizeof(*item),
			       segment_info_locate);
	return item && item->inode == entry->d_ino ? item : NULL;
}

static int segment_info_compare(const void *left, const void *right)
{
	const struct segment_info *a = left, *b = right;

	return (a->after > b->after) - (a->after < b->after);
}

/* Like segments_list(), but open only the files that @old, an earlier list of this log, lacks. */
int segments_relist(struct segments *all, const struct segment_list *old, struct segment_list *list)
{
	DIR *dir = opendir(all->st->dir);
	const struct segment_info *known;
	const struct dirent *file;
	int rc = 0;

	*list = (struct segment_list){ .items = NULL };
	if (!dir)
		return errno == ENOENT ? 0 : store_error(all->st, -errno, "read", "");
	for (errno = 0; !rc && (file = readdir(dir)); errno = 0) {
		if (strncmp(file->d_name, SEGMENT_PREFIX, strlen(SEGMENT_PREFIX)))
			continue;
		known = segment_list_recall(old, file);
		rc = known ? segment_list_add(all, list, known) :
			     segment_list_read(all, list, file);
	}
	if (!rc && errno)
		rc = store_error(all->st, -errno, "read", "");
	closedir(dir);
	if (list->count)
		qsort(list->items, list->count, sizeof(*list->items), segment_info_compare);
	return rc;
}

/* This opens each segment. The caller frees @list, also after an error. */
int segments_list(struct segments *all, struct segment_list *list)
{
	return segments_relist(all, &(struct segment_list){ .items = NULL }, list);
}

void segment_list_free(struct segment_list *list)
{
	free(list->items);
	*list = (struct segment_list){ .items = NULL };
}

/* Call @cb for each segment that was set aside, until it returns another value than 0. */
int segments_each_damaged(const struct store *st,
			  int (*cb)(const char *name, uint64_t instance, void *data), void *data)
{
	const size_t length = strlen(SEGMENT_DAMAGED_PREFIX);
	const struct dirent *file;
	char path[PATH_MAX];
	uint64_t instance;
	int rc = 0;
	DIR *dir;

	dir = access(store_path(st, SEGMENT_LOCK, path), F_OK) ? NULL : opendir(st->dir);
	if (!dir)
		return 0;
	while (!rc && (file = readdir(dir))) {
		if (strncmp(file->d_name, SEGMENT_DAMAGED_PREFIX, length))
			continue;
		instance = strtoull(file->d_name + length, NULL, 10);
		rc = instance ? cb(file->d_name, instance, data) : 0;
	}
	closedir(dir);
	return rc;
}

static int segment_stop_cb(const char *name, uint64_t instance, void *data)
{
	(void)name;
	(void)instance;
	(void)data;
	return 1;
}

bool segments_have_damage(const struct store *st)
{
	return segments_each_damaged(st, segment_stop_cb, NULL);
}
