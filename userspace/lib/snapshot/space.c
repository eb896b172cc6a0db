// SPDX-License-Identifier: LGPL-2.1-or-later
/* The size of the state, and the free space for a copy of it in the node's directory. */
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "condition.h"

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
