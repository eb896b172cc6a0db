// SPDX-License-Identifier: GPL-2.0
/* Has the node's directory room for the next trim, for a save, and for a rebuild? */
#include <inttypes.h>
#include <sys/statvfs.h>

#include "check.h"

/* A trim writes a new snapshot beside the old one, and the sessions. */
void check_room(struct health *h)
{
	const struct room room = store_room(&h->st);
	const uint64_t lacking = room_lacking(&room, store_snapshot_size(&h->st));
	struct statvfs fs;

	if (h->st.group.trim_policy <= PAXOS_TRIM_MANUAL || statvfs(h->st.dir, &fs))
		return;
	if (fs.f_flag & ST_RDONLY)
		found_fault(h, IS_NO_ROOM, 0, "the next trim cannot write to %s: it is read-only",
			    h->st.dir);
	else if (lacking)
		found_fault(h, IS_NO_ROOM, 0, "the next trim needs %" PRIu64 " free bytes in %s",
			    room.free + lacking, h->st.dir);
}
