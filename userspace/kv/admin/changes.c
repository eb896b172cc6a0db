// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the writes that a copy between two servers has missed. The clients should be stopped, so
 * their leases may end at any time, and that is no write.
 */
#include "client.h"

static size_t count_leases(struct client *c)
{
	Kv__LeasesResponse *all = list_leases(c);
	const size_t count = all->n_leases;

	response_free(all);
	return count;
}

/* The order of the calls, here and below, counts a lease that ends between them as ended. */
struct mark mark_take(struct client *c)
{
	const size_t leases = count_leases(c);

	return (struct mark){ .revision = listing_begin(c).revision, .leases = leases };
}

/* The end of a lease takes at most one revision. */
bool has_changed_since(struct client *c, struct mark mark)
{
	const int64_t revisions = listing_begin(c).revision - mark.revision;
	const int64_t ended = (int64_t)mark.leases - (int64_t)count_leases(c);

	return revisions > ended;
}

static bool has_ended(struct client *c, const Kv__KeyValue *kv)
{
	return kv->lease && ask_lease(c, kv->lease)->ttl <= 0;
}

static bool are_equal(const Kv__KeyValue *a, const Kv__KeyValue *b)
{
	return a->lease == b->lease && !bytes_compare(bytes_of(a->value), bytes_of(b->value));
}

char *listings_compare(struct listing *a, struct listing *b, int64_t *equal)
{
	const Kv__KeyValue *in_a = listing_next(a), *in_b = listing_next(b);
	int order;

	for (*equal = 0; in_a || in_b; *equal += !order) {
		order = !in_a ? 1 : !in_b ? -1 :
			bytes_compare(bytes_of(in_a->key), bytes_of(in_b->key));
		if (order > 0 && !has_ended(a->client, in_b))
			return quoted(bytes_of(in_b->key));
		if (order < 0 && !has_ended(b->client, in_a))
			return quoted(bytes_of(in_a->key));
		if (!order && !are_equal(in_a, in_b))
			return quoted(bytes_of(in_a->key));
		if (order <= 0)
			in_a = listing_next(a);
		if (order >= 0)
			in_b = listing_next(b);
	}
	return NULL;
}
