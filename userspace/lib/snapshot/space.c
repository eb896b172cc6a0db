// SPDX-License-Identifier: LGPL-2.1-or-later
/* The size of the state, and the free space for a copy of it in the node's directory. */
#include <errno.h>
#include <inttypes.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "condition.h"
#include "netlink/nl.h"

/* ext4 counts up to this many bytes as free, but does not let even root use them. */
#define WITHHELD	(16 * 1024 * 1024)

uint64_t store_snapshot_size(const struct store *st)
{
	char path[PATH_MAX];
	struct stat file;

	return stat(store_path(st, "snapshot", path), &file) ? 0 : (uint64_t)file.st_size;
}

/* Get the size that the application has told, or else that of the snapshot; 0 = not known. */
uint64_t store_state_size(const struct store *st)
{
	return store_vitals(st).size ? : store_snapshot_size(st);
}

/* A store of unknown size counts as large. It may be unable to use the blocks for root. */
struct room store_room(const struct store *st)
{
	struct room r = { .free = UINT64_MAX, .log_size = st->group.log_size };
	struct statvfs fs;
	uint64_t for_root;

	if (store_has_position(st) || store_vitals(st).device)
		r.store = store_state_size(st) ? : UINT64_MAX;
	if (statvfs(st->dir, &fs) || !fs.f_blocks)
		return r;
	r.free = (uint64_t)fs.f_bavail * fs.f_frsize;
	for_root = (uint64_t)fs.f_bfree * fs.f_frsize;
	if (!r.store && for_root > r.free + WITHHELD)
		r.free = for_root - WITHHELD;
	return r;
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

/*
 * Under the other policies, only the snapshot shows the application to a helper of 0.2. A state of
 * unknown size may not fit in its place either.
 */
static bool space_may_drop(const struct store *st)
{
	const uint32_t policy = st->group.trim_policy;

	return (policy == PAXOS_TRIM_AUTO || policy == PAXOS_TRIM_AFTER_SNAPSHOT) &&
	       store_has_position(st) && store_is_running(st) && store_vitals(st).size;
}

static uint64_t space_lacks_after_drop(const struct store *st, uint64_t lacking)
{
	const uint64_t gain = lacking && space_may_drop(st) ? store_snapshot_size(st) : 0;

	return lacking - MIN(lacking, gain);
}

/* Get the free bytes that the next save lacks. What a running one has written is not lacking. */
uint64_t store_save_lacks(const struct store *st)
{
	const uint64_t tried = store_room_tried(st);
	struct room r = store_room(st);
	char path[PATH_MAX];
	struct stat file;

	if (r.free != UINT64_MAX && !stat(store_path(st, "received", path), &file))
		r.free += (uint64_t)file.st_size;
	/* The size may be unknown or too low. */
	return space_lacks_after_drop(st, room_lacking(&r, store_state_size(st))) ? :
	       r.free < tried + tried / 4 ? tried + tried / 4 - r.free : 0;
}

/* Is a store asked for a save that has no room? A full disk leaves the file "wanted" empty. */
bool store_save_is_blocked(const struct store *st)
{
	return store_save_is_asked(st) && store_reserve(st) && store_save_lacks(st);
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
		if (space_may_drop(st) && !store_is_sending(st) && store_saved(st) &&
		    store_peek(st) <= durable.instance)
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
	const uint64_t size = store_vitals(st).size;
	uint64_t lacking;

	if (!store_lacks_room(st, store_state_size(st)) || !space_drop_received(st))
		return 0;
	lacking = store_lacks_room(st, store_state_size(st));
	if (lacking && !space_lacks_after_drop(st, lacking))
		space_drop_snapshot(st);
	if (!size || !store_lacks_room(st, size))
		return 0;
	return nl_errorf(st->nl, -ENOSPC, "cannot save the state: it needs %" PRIu64
			 " MiB of free space in %s", howmany(size + store_reserve(st), 1 << 20),
			 st->dir);
}
