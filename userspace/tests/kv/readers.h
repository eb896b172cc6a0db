/* SPDX-License-Identifier: GPL-2.0 */
/* Reading in steps, compared with reading at once. @between is called before each step. */
#ifndef KV_READERS_H
#define KV_READERS_H

#include "replica.h"
#include "store/events.h"

/* Returns the visits that the cursor has made, or 0 if its answer is wrong. */
size_t list_in_steps(struct replica *r, const char *range, void (*between)(void));
/* Reads until the watch is up to date. @whole has the same changes as @r, and never compacts. */
bool watch_in_steps(struct replica *r, struct replica *whole, const struct interest *i,
		    int64_t start, void (*between)(void));

#endif /* KV_READERS_H */
