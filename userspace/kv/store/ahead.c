// SPDX-License-Identifier: GPL-2.0
/* See ahead.h. */
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "ahead.h"

/* Linux cuts a longer request to the device's read-ahead, which is this much by default. */
#define WINDOW		(128 * KIB)
#define WINDOWS		(MAP_SIZE / WINDOW)
#define WALK_AHEAD	(4 * WINDOW)
#define LONG_RECORD	(8 * KIB)

/* This only starts the read. If it fails, the page faults still get the bytes. */
static void request(uintptr_t from, size_t length)
{
	madvise((void *)from, length, MADV_WILLNEED);
}

void ahead_record(struct bytes record)
{
	const uintptr_t start = (uintptr_t)record.data, end = start + record.length;
	uintptr_t at;

	if (record.length < LONG_RECORD)
		return;
	for (at = start - start % (uintptr_t)getpagesize(); at < end; at += WINDOW)
		request(at, MIN(end - at, WINDOW));
}

void ahead_around(struct ahead *a, struct bytes record)
{
	const uintptr_t start = (uintptr_t)record.data, last = (start + record.length) / WINDOW;
	uintptr_t window;

	if (!a->requested)
		a->requested = allocate(WINDOWS / 8);
	for (window = start / WINDOW; window <= last; window++) {
		uint8_t *bits = &a->requested[window % WINDOWS / 8];
		const uint8_t bit = (uint8_t)(1U << window % 8);

		if (!(*bits & bit))
			request(window * WINDOW, WINDOW);
		*bits |= bit;
	}
}

void ahead_after(struct ahead *a, struct bytes record)
{
	ahead_around(a, (struct bytes){ record.data, record.length + WALK_AHEAD });
}

void ahead_reset(struct ahead *a)
{
	free(a->requested);
	a->requested = NULL;
}
