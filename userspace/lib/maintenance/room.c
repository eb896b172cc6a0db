// SPDX-License-Identifier: LGPL-2.1-or-later
/* A store that finds its disk full ends, so a save or a fetch must give up before. */
#include <sys/param.h>

#include "room.h"

#define ROOM_STORE_MAX	(64 * 1024 * 1024)

/* A store flushes after each eighth of the log, so half of it lasts until a writer looks again. */
uint64_t room_reserve(uint64_t store, uint64_t log_size)
{
	const uint64_t flushes = MIN(log_size / 2, ROOM_STORE_MAX);

	return ROOM_SMALL_FILES + MIN(store, flushes);
}

/* Get the free bytes that are missing for writing @bytes more, 0 = they fit. */
uint64_t room_lacking(const struct room *r, uint64_t bytes)
{
	const uint64_t reserve = room_reserve(r->store, r->log_size);
	const uint64_t needed = MIN(bytes, UINT64_MAX - reserve) + reserve;

	return needed - MIN(needed, r->free);
}
