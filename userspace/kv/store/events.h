/* SPDX-License-Identifier: GPL-2.0 */
/* The events of a watch. Like a cursor, a batch is first measured and then written, in steps. */
#ifndef KV_EVENTS_H
#define KV_EVENTS_H

#include "store.h"

/* The events that a watch asks for. */
struct interest {
	struct bytes key, end;	/* an empty @end is above all keys */
	int64_t compacted;	/* when it began; events up to there lack their previous values */
	bool no_put, no_delete, previous, fragment;
};

/* The events of one response. At first, only @next and @end are set, to the same place. */
struct batch {
	struct place next, end;
	size_t length;		/* of the events between them */
	bool measured;
	bool is_fragment;	/* the next batch begins with more events of @end.revision */
	bool follows_fragment;
};

/* The revision that must be held for the events from @next on. */
int64_t interest_needs(const struct interest *i, int64_t next);
/* Stops when @a has had @visits. A batch ends after the revision that fills @room. */
void batch_measure(struct batch *b, const struct store *s, const struct interest *i,
		   struct answer *a, size_t visits, size_t room);
/* Stops at step_is_over(). */
void batch_write(struct batch *b, struct store *s, const struct interest *i, struct answer *a,
		 size_t visits, size_t room);

static inline bool interest_ends_above(const struct interest *i, struct bytes key)
{
	return !i->end.length || bytes_compare(i->end, key) > 0;
}

#endif /* KV_EVENTS_H */
