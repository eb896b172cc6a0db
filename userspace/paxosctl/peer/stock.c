// SPDX-License-Identifier: GPL-2.0
/* The two ends of WANT_STOCK. */
#include <endian.h>
#include <errno.h>
#include <stdlib.h>

#include "ask.h"

#define RANGES_MAX	1048576

enum {
	STOCK_COMPLETE = 1, STOCK_DAMAGE = 2, STOCK_KEEPS = 4, STOCK_FIT = 8, STOCK_MARKED = 16,
	STOCK_DROPS = 32,
};

struct transfer_stock {
	uint64_t flags;
	uint64_t count;
};

struct transfer_range {
	uint64_t after;
	uint64_t last;
	uint64_t kind;
};

int stock_send(struct transfer *t, const struct stock *s)
{
	const size_t count = s->ranges.count;
	struct transfer_range *out = calloc(count + 1, sizeof(*out));
	const struct transfer_stock head = {
		.flags = htobe64(s->is_complete * STOCK_COMPLETE | s->has_damage * STOCK_DAMAGE |
				 s->keeps * STOCK_KEEPS | s->is_fit * STOCK_FIT |
				 s->is_marked * STOCK_MARKED | s->drops * STOCK_DROPS),
		.count = htobe64(count),
	};
	const uint64_t length = HAS_HOLDINGS;
	int rc;

	if (!out)
		return -ENOMEM;
	for (size_t i = 0; i < count; i++)
		out[i] = (struct transfer_range){
			.after = htobe64(s->ranges.items[i].after),
			.last = htobe64(s->ranges.items[i].last),
			.kind = htobe64(s->ranges.items[i].kind),
		};
	rc = transfer_put(t, &length, sizeof(length)) ? : transfer_put(t, &head, sizeof(head)) ? :
	     count ? transfer_put(t, out, count * sizeof(*out)) : 0;
	free(out);
	return rc;
}

static int stock_receive_ranges(struct transfer *t, size_t count, struct segment_list *list)
{
	struct transfer_range *in = calloc(count, sizeof(*in));
	uint64_t after = 0;
	int rc;

	list->items = calloc(count, sizeof(*list->items));
	rc = in && list->items ? transfer_get(t, in, count * sizeof(*in)) : -ENOMEM;
	for (size_t i = 0; !rc && i < count; i++) {
		const uint64_t kind = be64toh(in[i].kind), before = after;

		after = be64toh(in[i].after);
		if (after < before || after >= be64toh(in[i].last) || kind < SEGMENT_VALUES ||
		    kind > SEGMENT_LOST)
			rc = -EPROTO;
		list->items[list->count++] = (struct segment_info){
			.after = after, .last = be64toh(in[i].last),
			.kind = (enum segment_kind)kind,
		};
	}
	free(in);
	if (rc)
		segment_list_free(list);
	return rc;
}

/* A source of release 0.8 does not know the question, and has no segments. */
int stock_receive(struct transfer *t, struct stock *s)
{
	struct transfer_stock head;
	uint64_t length, flags, count;
	int rc = transfer_get(t, &length, sizeof(length));

	*s = (struct stock){ .is_complete = true, .is_fit = true };
	if (rc || !length)
		return rc;
	rc = length == HAS_HOLDINGS ? transfer_get(t, &head, sizeof(head)) : -EPROTO;
	if (rc)
		return rc;
	flags = be64toh(head.flags);
	count = be64toh(head.count);
	*s = (struct stock){
		.is_complete = flags & STOCK_COMPLETE,
		.has_damage = flags & STOCK_DAMAGE,
		.keeps = flags & STOCK_KEEPS,
		.drops = flags & STOCK_DROPS,
		.is_fit = flags & STOCK_FIT,
		.is_marked = flags & STOCK_MARKED,
	};
	if (count > RANGES_MAX)
		return -EPROTO;
	return count ? stock_receive_ranges(t, count, &s->ranges) : 0;
}
