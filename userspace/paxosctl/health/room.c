// SPDX-License-Identifier: GPL-2.0
/* The texts for a directory that lacks room for the next trim, a fetch, a save or a rebuild. */
#include <inttypes.h>

#include "check.h"

void tell_room(struct health *h)
{
	const struct symptom *s = h->verdict.symptom;
	const char *dir = h->st.dir;

	found_symptom(h, SYMPTOM_READ_ONLY, IS_NO_ROOM, 0,
		      "the next trim cannot write to %s: it is read-only", dir);
	found_symptom(h, SYMPTOM_TRIM_ROOM, IS_NO_ROOM, 0,
		      "the next trim needs %" PRIu64 " free bytes in %s",
		      s[SYMPTOM_TRIM_ROOM].number, dir);
	if (found_symptom(h, SYMPTOM_TRIM_INODES, IS_NO_ROOM, 0,
			  "the next trim needs %" PRIu64 " free inodes in %s",
			  s[SYMPTOM_TRIM_INODES].number, dir))
		h->finding[h->count - 1].remedy = "delete files on that file system; see \"df -i\"";
	found_symptom(h, SYMPTOM_FETCH_ROOM, IS_NO_ROOM, 0,
		      "this node needs a snapshot from a member, which does not fit into %s", dir);
	found_symptom(h, SYMPTOM_SAVE_ROOM, IS_NO_ROOM, 0, "%s %" PRIu64 " more free bytes in %s",
		      s[SYMPTOM_SAVE_ROOM].severity == SEVERITY_FAULT ?
		      "a copy of the state is needed, and takes" :
		      "a save of the state for a member or a backup would need",
		      s[SYMPTOM_SAVE_ROOM].number, dir);
	found_symptom(h, SYMPTOM_REBUILD_ROOM, IS_NO_ROOM, 0,
		      "a rebuild of the state would need %" PRIu64 " more free bytes in %s",
		      s[SYMPTOM_REBUILD_ROOM].number, dir);
}
