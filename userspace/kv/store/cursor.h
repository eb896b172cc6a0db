/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A Range in the order of the keys, which is answered in steps at one revision. gRPC needs the
 * length of a message first, so the cursor passes the keys twice: it measures, and then it writes.
 */
#ifndef KV_CURSOR_H
#define KV_CURSOR_H

#include "store.h"

struct cursor {
	const Kv__Range *range;
	int64_t revision;
	struct hold hold;
	uint64_t cluster;	/* this and @imported identify the history */
	int64_t imported;
	struct buffer next;	/* the key at which the next step begins */
	size_t length;		/* of the answer, without its header */
	size_t records;		/* that are measured and not written */
	size_t count;		/* of the keys that the first pass has seen */
	struct buffer more;	/* the first key beyond the limit; empty = none */
	size_t before_more;	/* @count at that key */
	struct buffer known;	/* from this key on, a tally has counted; empty = none, or passed */
	size_t total;		/* that count, to which @count is added at @known */
	bool has_total;
	unsigned int tally;	/* the tally of the previous page, or TALLIES */
	bool continues;		/* it begins where another page has ended */
	bool is_bulk;		/* see disk_read_ahead(); known once it is measured */
	bool measured, written;
};

/* The revision of @r must be readable, and @r must last as long as the cursor. */
void cursor_open(struct cursor *c, struct store *s, const Kv__Range *r);
void cursor_close(struct cursor *c);
/* Must precede each step. @s may be a store that has replaced the first one. */
[[nodiscard]] enum error cursor_check(const struct cursor *c, const struct store *s);
/* Both stop at step_is_over(). Only the second adds bytes, up to @room and one record. */
void cursor_measure(struct cursor *c, struct answer *a, size_t visits);
void cursor_write(struct cursor *c, struct answer *a, size_t visits, size_t room);

#endif /* KV_CURSOR_H */
