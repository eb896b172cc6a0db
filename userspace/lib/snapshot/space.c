// SPDX-License-Identifier: LGPL-2.1-or-later
/* The size of the state, and the free space for a copy of it in the node's directory. */
#include <errno.h>
#include <inttypes.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "snapshot.h"

static uint64_t space_file_size(const struct store *st, const char *name)
{
	char path[PATH_MAX];
	struct stat file;

	return stat(store_path(st, name, path), &file) ? 0 : (uint64_t)file.st_size;
}

/* @device is that of the application's files, 0 = not known. */
struct disk_facts space_read_disk(const struct store *st, uint64_t device)
{
	struct disk_facts d = { .free = UINT64_MAX, .snapshot = space_file_size(st, "snapshot") };
	struct statvfs fs;
	struct stat dir;

	if (statvfs(st->dir, &fs))
		return d;
	d.read_only = fs.f_flag & ST_RDONLY;
	/* A file system without a limit, such as btrfs, counts no inodes at all. */
	d.lacks_inodes = fs.f_files && fs.f_favail < ROOM_INODES;
	if (fs.f_blocks) {
		d.free = (uint64_t)fs.f_bavail * fs.f_frsize;
		d.free_for_root = (uint64_t)fs.f_bfree * fs.f_frsize;
	}
	d.received = space_file_size(st, "received");
	d.has_store = device && !stat(st->dir, &dir) && (uint32_t)dir.st_dev == device;
	return d;
}

static struct room store_room(const struct store *st)
{
	const struct node_facts f = facts_begin(st, FACTS_ROOM);

	return node_room(&f);
}

/* Get the free bytes that the directory lacks for writing @bytes more of a state, 0 = none. */
uint64_t store_lacks_room(const struct store *st, uint64_t bytes)
{
	const struct room r = store_room(st);

	return room_lacking(&r, bytes);
}

/* For snapshot_check_room(). Without a store, a save that fills the disk ends no program. */
uint64_t store_reserve(const struct store *st)
{
	const struct room r = store_room(st);

	return r.store ? room_reserve(r.store, r.log_size) : 0;
}

/* The caller has locked the directory. A state that is on its way to a member stays. */
static bool space_may_drop(const struct store *st)
{
	const struct node_facts f = facts_begin(st, FACTS_ROOM);

	return node_may_drop_snapshot(&f) && !activity_lowest_moving(st, f.trim);
}

/* A running store that has flushed a later state replaces the snapshot in all its uses. P22 */
static void space_drop_snapshot(struct store *st)
{
	struct snapshot durable;
	char path[PATH_MAX];
	int lock = -1;

	if (!store_find_durable(st, &durable) && durable.instance >= st->group.trim &&
	    !store_keep_sessions(st, &durable, st->group.trim) && !store_flush(st))
		lock = store_lock(st, "lock", LOCK_EX);
	if (lock >= 0) {
		if (space_may_drop(st) && store_saved(st) && store_peek(st) <= durable.instance)
			unlink(store_path(st, "snapshot", path));
		store_unlock(lock);
	}
	snapshot_close(&durable);
}

/* A save that was killed has left its file. Returns false while another one is writing it. */
static bool space_drop_received(struct store *st)
{
	const int lock = store_lock(st, "receive", LOCK_EX | LOCK_NB);
	char path[PATH_MAX];

	if (lock >= 0) {
		unlink(store_path(st, "received", path));
		store_unlock(lock);
	}
	return lock != -EWOULDBLOCK;
}

/*
 * Refuse a save that will not fit, unless it fits without the old snapshot. That file refuses no
 * save by its size, because the state may have shrunk.
 */
int store_make_room(struct store *st)
{
	const struct node_facts f = facts_begin(st, FACTS_ROOM);
	const uint64_t size = f.application.size;
	const struct room room = node_room(&f);
	uint64_t lacking;

	if (!room_lacking(&room, node_state_size(&f)) || !space_drop_received(st))
		return 0;
	lacking = store_lacks_room(st, node_state_size(&f));
	if (lacking && !node_lacks_after_drop(&f, lacking))
		space_drop_snapshot(st);
	if (!size || !store_lacks_room(st, size))
		return 0;
	return nl_errorf(st->nl, -ENOSPC, "cannot save the state: it needs %" PRIu64
			 " MiB of free space in %s", howmany(size + store_reserve(st), 1 << 20),
			 st->dir);
}
