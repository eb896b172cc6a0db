/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Read-ahead for a mapped file. The kernel's is off, because a short read would wait for it. A
 * reader of many records requests the window around each instead, and each window only once. So if
 * the page cache is too small, it goes on with single pages, and does not thrash.
 */
#ifndef KV_AHEAD_H
#define KV_AHEAD_H

#include "util/base.h"

#define MAP_SIZE	(sizeof(size_t) > 4 ? (size_t)(64ULL << 30) : 1024 * MIB)

/* All zero has requested nothing. */
struct ahead {
	uint8_t *requested;	/* a bit for each window */
};

/* Requests the pages of a long record, which would otherwise take a page fault each. */
void ahead_record(struct bytes record);
/* For a reader that jumps through the file. */
void ahead_around(struct ahead *a, struct bytes record);
/* For a reader in the order of the labels, which is mostly that of the file. */
void ahead_after(struct ahead *a, struct bytes record);
void ahead_reset(struct ahead *a);

#endif /* KV_AHEAD_H */
