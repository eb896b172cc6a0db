// SPDX-License-Identifier: GPL-2.0
/* Range, with its filters and its order. */
#include <stdlib.h>

#include "range.h"

#define SORT_SPARE	256	/* hits that collect beyond twice the limit before they are cut */

/* A key that passes the filters, and what it is sorted by. */
struct hit {
	const struct key *key;
	union {
		int64_t number;
		struct bytes bytes;
	};
};

static bool is_between(int64_t number, int64_t min, int64_t max)
{
	return (!min || number >= min) && (!max || number <= max);
}

static bool has_filter(const Kv__Range *r)
{
	return r->min_mod_revision || r->max_mod_revision || r->min_create_revision ||
	       r->max_create_revision;
}

bool range_needs_sort(const Kv__Range *r)
{
	return r->sort_order == KV__ORDER__DESCEND ||
	       (r->sort_target != KV__RANGE__TARGET__KEY &&
		(unsigned int)r->sort_order <= KV__ORDER__ASCEND);
}

static bool sorts_numbers(const Kv__Range *r)
{
	return r->sort_target >= KV__RANGE__TARGET__VERSION &&
	       r->sort_target <= KV__RANGE__TARGET__MOD;
}

/* Records that tie stay in the order of their keys, in both directions. */
static int hit_compare(const void *first, const void *second, void *range)
{
	const struct hit *a = first, *b = second;
	const Kv__Range *r = range;
	const int order = sorts_numbers(r) ? number_compare(a->number, b->number) :
					     bytes_compare(a->bytes, b->bytes);

	if (!order)
		return bytes_compare(key_name(a->key), key_name(b->key));
	return (order > 0) == (r->sort_order == KV__ORDER__DESCEND) ? -1 : 1;
}

/*
 * Tell how many records are read: one beyond the limit shows that there are more. Given a target
 * but no order and no filter, etcd sorts only these, and not the whole range.
 */
static uint64_t records_wanted(const Kv__Range *r)
{
	if (r->count_only)
		return 0;
	if (r->limit <= 0 || (range_needs_sort(r) && (r->sort_order || has_filter(r))))
		return UINT64_MAX;
	return (uint64_t)r->limit + 1;
}

static void answer_record(const Kv__Range *r, struct record *record, struct answer *a)
{
	size_t opened;

	if (!r->keys_only)
		return wire_bytes(&a->bytes, F_RANGE_KVS, record->encoded);
	record->value.length = 0;
	opened = wire_open(&a->bytes, F_RANGE_KVS);
	record_encode(&a->bytes, record);
	wire_close(&a->bytes, opened);
}

/* Without its value, the present version of a key is all in the index. */
static void read_record(struct store *s, const struct key *k, const struct version *v,
			bool with_value, struct record *record, struct answer *a)
{
	*record = (struct record){
		.key = key_name(k), .created = k->created, .modified = v->revision,
		.version = k->version, .lease = k->lease ? k->lease->id : 0,
	};
	if (!with_value && v == &k->versions[k->count - 1]) {
		a->visits += k->length / 128;
		return;
	}
	a->visits += version_visits(v);
	if (!answer_is_full(a))
		record_decode(version_read(s, v), record);
}

bool range_wants(struct store *s, const Kv__Range *r, const struct key *k, const struct version *v,
		 struct answer *a)
{
	struct record record;

	if (!is_between(v->revision, r->min_mod_revision, r->max_mod_revision))
		return false;
	if (!r->min_create_revision && !r->max_create_revision)
		return true;
	read_record(s, k, v, false, &record, a);
	return is_between(record.created, r->min_create_revision, r->max_create_revision);
}

void range_add(struct store *s, const Kv__Range *r, const struct key *k, const struct version *v,
	       struct answer *a)
{
	struct record record;

	a->visits += READ_VISITS;
	read_record(s, k, v, !r->keys_only, &record, a);
	answer_record(r, &record, a);
}

static struct hit hit_of(struct store *s, const Kv__Range *r, const struct key *k,
			 const struct version *v, struct answer *a)
{
	struct record record;

	switch (r->sort_target) {
	case KV__RANGE__TARGET__VERSION:
		read_record(s, k, v, false, &record, a);
		return (struct hit){ k, .number = record.version };
	case KV__RANGE__TARGET__CREATE:
		read_record(s, k, v, false, &record, a);
		return (struct hit){ k, .number = record.created };
	case KV__RANGE__TARGET__MOD:
		return (struct hit){ k, .number = v->revision };
	case KV__RANGE__TARGET__VALUE:
		read_record(s, k, v, true, &record, a);
		return (struct hit){ k, .bytes = record.value };
	default:
		a->visits += k->length / 128;
		return (struct hit){ k, .bytes = key_name(k) };
	}
}

/* Returns how many hits remain: at most one beyond the limit. */
static size_t sort_hits(const Kv__Range *r, struct buffer *hits)
{
	size_t n = hits->length / sizeof(struct hit);

	qsort_r(hits->data, n, sizeof(struct hit), hit_compare, (void *)r);
	if (r->limit > 0)
		n = (size_t)MIN(n, (uint64_t)r->limit + 1);
	hits->length = n * sizeof(struct hit);
	return n;
}

/* Returns the number of hits. After a cut, most further ones sort behind the last that it kept. */
static size_t add_hit(const Kv__Range *r, struct buffer *hits, bool *is_cut, struct hit hit)
{
	const size_t n = hits->length / sizeof(hit);

	if (*is_cut && hit_compare(&hit, (struct hit *)hits->data + r->limit, (void *)r) > 0)
		return n;
	buffer_add(hits, &hit, sizeof(hit));
	if (r->limit <= 0 || (n + 1) / 2 <= (uint64_t)r->limit + SORT_SPARE / 2)
		return n + 1;
	*is_cut = true;
	return sort_hits(r, hits);
}

/* Returns NULL if the key has no value at that moment. */
static const struct version *version_before(const struct key *k, struct place moment)
{
	uint32_t n = k->count;

	if (n && k->versions[n - 1].revision >= moment.revision) {
		n = versions_until(k, moment.revision);
		while (n && place_compare(version_place(&k->versions[n - 1]), moment) >= 0)
			n--;
	}
	return n && !k->versions[n - 1].deleted ? &k->versions[n - 1] : NULL;
}

static void select_key(struct selection *to, const struct key *k)
{
	*(const struct key **)buffer_extend(&to->keys, sizeof(k)) = k;
}

void excerpt_select(struct store *s, const struct excerpt *e, struct selection *to,
		    struct answer *a)
{
	const Kv__Range *r = e->range;
	const struct span span = { bytes_of(r->key), bytes_of(r->range_end) };
	const uint64_t wanted = records_wanted(r);
	const bool sorts = range_needs_sort(r);
	struct buffer hits = { NULL };
	const struct version *v;
	const struct key *k;
	bool is_cut = false;
	size_t n = 0, i;

	*to = (struct selection){ .count = 0 };
	for (k = key_first(s, span); k && !answer_is_full(a); k = key_next(k, span)) {
		a->visits++;
		v = version_before(k, e->moment);
		to->count += !!v;
		if (!v || n >= wanted || !range_wants(s, r, k, v, a))
			continue;
		if (sorts) {
			n = add_hit(r, &hits, &is_cut, hit_of(s, r, k, v, a));
		} else {
			select_key(to, k);
			n++;
		}
	}
	if (hits.length) {
		n = answer_is_full(a) ? 0 : sort_hits(r, &hits);
		for (i = 0; i < n; i++)
			select_key(to, ((struct hit *)hits.data)[i].key);
		buffer_free(&hits);
	}
	to->more = r->limit > 0 && n > (uint64_t)r->limit;
	to->records = n - to->more;
}

void excerpt_add(struct store *s, const struct excerpt *e, const struct key *k, struct answer *a)
{
	const struct version *v = version_before(k, e->moment);
	struct record record;

	if (e->range->keys_only) {
		read_record(s, k, v, false, &record, a);
		return answer_record(e->range, &record, a);
	}
	a->visits += version_visits(v);
	if (!answer_is_full(a))
		wire_bytes(&a->bytes, e->field, version_read(s, v));
}

size_t excerpt_measure(struct store *s, const struct excerpt *e, const struct key *k,
		       struct answer *a)
{
	const size_t before = a->bytes.length;
	size_t length;

	if (!e->range->keys_only)
		return wire_size(version_before(k, e->moment)->size);
	excerpt_add(s, e, k, a);
	length = a->bytes.length - before;
	a->bytes.length = before;
	return length;
}

void excerpt_add_counts(const struct excerpt *e, const struct selection *of, struct buffer *out)
{
	if (!e->has_counts)
		return;
	wire_uint(out, F_RANGE_MORE, of->more);
	wire_uint(out, F_RANGE_COUNT, of->count);
}

void excerpt_add_all(struct store *s, const struct excerpt *e, struct answer *a)
{
	struct selection all;
	size_t i;

	excerpt_select(s, e, &all, a);
	for (i = 0; i < all.records && !answer_is_full(a); i++)
		excerpt_add(s, e, selected_key(&all, i), a);
	excerpt_add_counts(e, &all, &a->bytes);
	buffer_free(&all.keys);
}
