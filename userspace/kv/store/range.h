/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_RANGE_H
#define KV_RANGE_H

#include "store.h"

/* A list of records in an answer. */
struct excerpt {
	const Kv__Range *range;
	struct place moment;	/* it sees the changes before this one, which may be within a Txn */
	uint32_t field;
	bool has_counts;	/* "more" and "count" follow */
};

/* The keys of an excerpt. They stay valid while their store holds its revision. */
struct selection {
	struct buffer keys;	/* a struct key * for each record, in their order */
	size_t records;
	size_t count;		/* of all keys in the range */
	bool more;
};

/* The result is incomplete if @a has become full. The caller frees its @keys. */
void excerpt_select(struct store *s, const struct excerpt *e, struct selection *to,
		    struct answer *a);
void excerpt_add(struct store *s, const struct excerpt *e, const struct key *k, struct answer *a);
/* The bytes that excerpt_add() would add. */
size_t excerpt_measure(struct store *s, const struct excerpt *e, const struct key *k,
		       struct answer *a);
void excerpt_add_counts(const struct excerpt *e, const struct selection *of, struct buffer *out);
void excerpt_add_all(struct store *s, const struct excerpt *e, struct answer *a);

static inline const struct key *selected_key(const struct selection *of, size_t i)
{
	return ((const struct key **)of->keys.data)[i];
}

#endif /* KV_RANGE_H */
