/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_HISTOGRAM_H
#define KV_HISTOGRAM_H

#include "base.h"

#define BUCKETS		14
#define BUCKET_FIRST	(SECOND / 1000)	/* the first bound; each next one is twice as high */

/* Times, in the unit of clock_now(). */
struct histogram {
	uint64_t counts[BUCKETS + 1];	/* the last one has no bound */
	uint64_t sum;
};

static inline void histogram_add(struct histogram *h, uint64_t time)
{
	unsigned int bucket = 0;

	while (bucket < BUCKETS && time > BUCKET_FIRST << bucket)
		bucket++;
	h->counts[bucket]++;
	h->sum += time;
}

#endif /* KV_HISTOGRAM_H */
