/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The queue of the dead changes that are still in the file. The commits delete them in passes. A
 * pass goes in the order of the file, so it writes each page once, and it removes the deletion of
 * a key after the values before it. Otherwise a crash could bring such a value back.
 */
#ifndef KV_DEAD_H
#define KV_DEAD_H

#include "disk.h"

/* Both buffers have a struct place for each change. All zero is an empty queue. */
struct dead {
	struct buffer queue;
	size_t taken;		/* bytes at the front of @queue that the pass has; 0 = no pass */
	bool took_all;		/* the last pass began with all of @queue */
	/* The rest belongs to the thread of a commit. */
	struct buffer pass;	/* what the pass has not deleted in a settled commit */
	bool is_sorted;
	size_t step;		/* so many of them go with this commit */
};

/*
 * These follow the three steps of a commit, which may delete the first @length bytes of the queue.
 * The second returns the rest of the pass, and the third the bytes that have left the queue.
 */
void dead_seal(struct dead *d, size_t length);
const struct place *dead_sorted(struct dead *d);
size_t dead_settle(struct dead *d);
void dead_free(struct dead *d);

void places_sort(struct buffer *places);
/* Searches sorted places, and consumes those below @label. */
bool places_reach(struct buffer *places, const struct label *label);

static inline size_t places_count(const struct buffer *places)
{
	return places->length / sizeof(struct place);
}

static inline const struct place *places_of(const struct buffer *places)
{
	return (const void *)places->data;
}

#endif /* KV_DEAD_H */
