/* SPDX-License-Identifier: GPL-2.0 */
/* One pass over the keys of a span, in steps, which sees them as they were at one revision. */
#ifndef KV_SCAN_H
#define KV_SCAN_H

#include "store.h"

/* All zero is a closed scan. */
struct scan {
	struct span span;
	int64_t revision;
	struct hold hold;
	uint64_t cluster;	/* this and @imported identify the history */
	int64_t imported;
	struct buffer next;	/* the key at which the next step begins */
	bool done;
};

/* @v is NULL if the key had no value at the revision. Counts its own work in @a. */
typedef void (*scan_cb)(struct scan *scan, const struct key *k, const struct version *v,
			struct answer *a);

/* @keys has an end, and outlasts the scan. An open scan may begin again, at a later revision. */
void scan_open(struct scan *scan, struct store *s, struct span keys, int64_t revision);
void scan_close(struct scan *scan);
/* Must precede each step. @s may be a store that has replaced the first one. */
[[nodiscard]] enum error scan_check(const struct scan *scan, const struct store *s);
/* Stops at step_is_over(). */
void scan_step(struct scan *scan, scan_cb cb, struct answer *a, size_t visits);

static inline struct span span_of_all(void)
{
	return (struct span){ { (const uint8_t *)"", 1 }, { (const uint8_t *)"", 1 } };
}

#endif /* KV_SCAN_H */
