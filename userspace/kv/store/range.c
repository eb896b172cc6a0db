// SPDX-License-Identifier: GPL-2.0
/* Range, with its filters and its order. */
#include <stdlib.h>

#include "store.h"

#define SORT_SPARE	256	/* hits that collect beyond twice the limit before they are cut */

/* A record that passes the filters. It may lack its value until it is sent. */
struct hit {
	struct record record;
	const struct version *version;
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

/* Records that tie stay in the order of their keys, in both directions. */
static int hit_compare(const void *first, const void *second, void *range)
{
	const struct record *a = &((const struct hit *)first)->record;
	const struct record *b = &((const struct hit *)second)->record;
	const Kv__Range *r = range;
	int order;

	switch (r->sort_target) {
	case KV__RANGE__TARGET__VERSION:
		order = number_compare(a->version, b->version);
		break;
	case KV__RANGE__TARGET__CREATE:
		order = number_compare(a->created, b->created);
		break;
	case KV__RANGE__TARGET__MOD:
		order = number_compare(a->modified, b->modified);
		break;
	case KV__RANGE__TARGET__VALUE:
		order = bytes_compare(a->value, b->value);
		break;
	default:
		order = bytes_compare(a->key, b->key);
	}
	if (!order)
		return bytes_compare(a->key, b->key);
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

/* Returns how many hits remain: at most one beyond the limit. */
static size_t sort_hits(const Kv__Range *r, struct buffer *hits)
{
	size_t n = hits->length / sizeof(struct hit);

	if (n && range_needs_sort(r))
		qsort_r(hits->data, n, sizeof(struct hit), hit_compare, (void *)r);
	if (r->limit > 0)
		n = (size_t)MIN(n, (uint64_t)r->limit + 1);
	hits->length = n * sizeof(struct hit);
	return n;
}

static void answer_hit(struct store *s, const Kv__Range *r, struct hit *hit, struct answer *a)
{
	if (!r->keys_only && !hit->record.encoded.length) {
		a->visits += version_visits(hit->version);
		if (answer_is_full(a))
			return;
		hit->record.encoded = version_read(s, hit->version);
	}
	answer_record(r, &hit->record, a);
}

void range_answer(struct store *s, const Kv__Range *r, struct answer *a)
{
	const struct span span = { bytes_of(r->key), bytes_of(r->range_end) };
	const int64_t revision = r->revision > 0 ? r->revision : history_now(s);
	const uint64_t wanted = records_wanted(r);
	struct buffer hits = { NULL };
	size_t n = 0, count = 0, i;
	const struct key *k;
	struct hit hit;

	for (k = key_first(s, span); k && !answer_is_full(a); k = key_next(k, span)) {
		a->visits++;
		hit.version = key_at(k, revision);
		count += !!hit.version;
		if (!hit.version || n >= wanted || !range_wants(s, r, k, hit.version, a))
			continue;
		read_record(s, k, hit.version, r->sort_target == KV__RANGE__TARGET__VALUE,
			    &hit.record, a);
		buffer_add(&hits, &hit, sizeof(hit));
		if (++n / 2 > (uint64_t)r->limit + SORT_SPARE / 2 && r->limit > 0)
			n = sort_hits(r, &hits);
	}
	n = answer_is_full(a) ? 0 : sort_hits(r, &hits);
	for (i = 0; i < n && (r->limit <= 0 || i < (uint64_t)r->limit) && !answer_is_full(a); i++)
		answer_hit(s, r, (struct hit *)hits.data + i, a);
	wire_uint(&a->bytes, F_RANGE_MORE, i < n);
	wire_uint(&a->bytes, F_RANGE_COUNT, count);
	buffer_free(&hits);
}

enum error range_read(struct store *s, const Kv__Range *r, struct answer *a)
{
	if (r->revision > s->state.revision)
		return ERR_FUTURE;
	if (r->revision > 0 && r->revision < s->state.compacted)
		return ERR_COMPACTED;
	range_answer(s, r, a);
	return ERR_NONE;
}
