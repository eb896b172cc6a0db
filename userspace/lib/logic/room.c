// SPDX-License-Identifier: LGPL-2.1-or-later
/* A store that finds its disk full ends, so a save or a fetch must give up before. */
#include <sys/param.h>

#include "room.h"

#define ROOM_STORE_MAX	(64 * 1024 * 1024)

/*
 * Get the free bytes that are missing for writing @bytes more, 0 = they fit. A store flushes after
 * each eighth of the log, so half of the log lasts until the writer has looked again.
 */
uint64_t room_lacking(const struct room *r, uint64_t bytes)
{
	const uint64_t flushes = MIN(r->log_size / 2, ROOM_STORE_MAX);
	const uint64_t reserve = ROOM_SMALL_FILES + MIN(r->store, flushes);
	const uint64_t needed = MIN(bytes, UINT64_MAX - reserve) + reserve;

	return needed - MIN(needed, r->free);
}
