// SPDX-License-Identifier: GPL-2.0
/* Has the node's directory room for the next trim, for a save, and for a rebuild? */
#include <inttypes.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "check.h"
#include "snapshot/condition.h"

/* The fetched state replaces the snapshot, and the old store stays until the new one is whole. */
static uint64_t rebuild_lacks(const struct store *st, const struct room *room)
{
	const struct vitals v = store_vitals(st);
	const uint64_t old = store_snapshot_size(st);
	struct stat dir;

	if (v.device && !stat(st->dir, &dir) && (uint32_t)dir.st_dev == v.device)
		return room_lacking(room, 2 * v.size - MIN(old, v.size));
	return room_lacking(room, v.size);
}

static void check_room_for_copies(struct health *h, const struct room *room)
{
	const uint64_t save = store_save_lacks(&h->st), rebuild = rebuild_lacks(&h->st, room);

	if (save && store_save_is_asked(&h->st))
		found_fault(h, IS_NO_ROOM, 0, "a copy of the state is needed, and takes %" PRIu64
			    " more free bytes in %s", save, h->st.dir);
	else if (save)
		found_warning(h, IS_NO_ROOM, 0,
			      "a save of the state for a member or a backup would need %" PRIu64
			      " more free bytes in %s", save, h->st.dir);
	else if (rebuild && store_is_running(&h->st) && !store_is_saving(&h->st))
		found_warning(h, IS_NO_ROOM, 0, "a rebuild of the state would need %" PRIu64
			      " more free bytes in %s", rebuild, h->st.dir);
}

/* A trim writes the sessions, and without a store also a new snapshot beside the old one. */
void check_room(struct health *h)
{
	const struct room room = store_room(&h->st);
	const uint64_t trim = ROOM_SMALL_FILES + (room.store ? 0 : store_state_size(&h->st));
	struct statvfs fs;

	if (h->st.group.trim_policy <= PAXOS_TRIM_MANUAL || statvfs(h->st.dir, &fs))
		return;
	if (fs.f_flag & ST_RDONLY)
		found_fault(h, IS_NO_ROOM, 0, "the next trim cannot write to %s: it is read-only",
			    h->st.dir);
	else if (room.free < trim)
		found_fault(h, IS_NO_ROOM, 0, "the next trim needs %" PRIu64 " free bytes in %s",
			    trim, h->st.dir);
	else if (room.store)
		check_room_for_copies(h, &room);
}
