// SPDX-License-Identifier: GPL-2.0
/* The store's use of this host's disk and memory. Neither changes what an entry does (E3). */
#include <inttypes.h>
#include <malloc.h>
#include <stdio.h>

#include "server.h"

#define ROOM_MIN	(32 * MIB)	/* for two full commits */
#define TRIM_MIN	(16 * MIB)

static char shortage[160];

/* One entry may delete all keys, which writes each name again. The rest gives the operator time. */
uint64_t room_wanted(void)
{
	const struct store *s = server.store;
	const uint64_t names = MIN(s->name_bytes, (uint64_t)s->live_bytes);

	return 2 * names + (uint64_t)s->live_keys * RECORD_COST + (uint64_t)store_used(s) / 4 +
	       ROOM_MIN;
}

const char *room_shortage(void)
{
	return *shortage ? shortage : NULL;
}

/*
 * A slow reader must not fill the disk. But the values that it holds were in the file before, and
 * may be the answer to a deletion. So it keeps them until the room shrinks by a third, or is short.
 */
static void bound_holds(uint64_t room, uint64_t least)
{
	static uint64_t most;	/* room since dead records are held */
	struct store *s = server.store;
	const struct hold *h = hold_oldest(s);

	most = h && h->revision < s->state.compacted ? MAX(most, room) : room;
	if (room < MAX(most - most / 3, least))
		compaction_bound_holds(s, (int64_t)(room / 2));
}

static void check_disk(void)
{
	const uint64_t room = disk_room(server.store->disk), least = room_wanted();
	const bool was_short = *shortage;
	/* The warning must not come and go with each commit. */
	const uint64_t enough = least + least / 16;

	bound_holds(room, least);
	*shortage = '\0';
	if (room < (was_short ? enough : least))
		snprintf(shortage, sizeof(shortage),
			 "%" PRIu64 " MiB are left, and it should have %" PRIu64 " MiB%s",
			 room / MIB, enough / MIB + 1,
			 sizeof(size_t) == 4 ? "; with 32 bits, the file is limited to 1 GiB" : "");
	if (*shortage && !was_short)
		say("the store is short of disk space: %s", shortage);
	else if (!*shortage && was_short)
		say("the store has enough disk space again");
}

/* free() gives back only the top of the heap. A busy server would need the pages again at once. */
static void trim_heap(void)
{
	static size_t peak;
	const struct store *s = server.store;
	const size_t unflushed = disk_unflushed(s->disk);
	const size_t size = s->keys.count * sizeof(struct key) + s->name_bytes + s->changes.length +
			    unflushed;

	peak = MAX(peak, size);
	if (peak - size < TRIM_MIN || unflushed > MIB || compaction_is_due(s))
		return;
	malloc_trim(0);
	peak = size;
}

void room_tick(void)
{
	check_disk();
	trim_heap();
}
