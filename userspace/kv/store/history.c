// SPDX-License-Identifier: GPL-2.0
/*
 * The keys and their versions. The file has each change under its revision, so a watch reads them
 * in order, and LMDB's limit for the length of a key does not matter. The order of the keys is in
 * memory only.
 */
#include <stdlib.h>

#include "store.h"

#define COMPACT_STEP	1000	/* most revisions by which the history exceeds its setting */

/* A compaction at @revision frees an older version of @key, which costs @cost. */
struct garbage {
	struct key *key;
	int64_t revision;
	int64_t cost;
};

static struct key *key_of(const struct node *n)
{
	return n ? container_of(n, struct key, node) : NULL;
}

static int key_compare(const void *name, const struct node *n)
{
	return bytes_compare(*(const struct bytes *)name,
			     key_name(container_of(n, struct key, node)));
}

void history_init(struct store *s)
{
	s->keys = (struct tree){ .compare = key_compare };
	s->bytes = 0;
	s->live_bytes = 0;
	s->live_keys = 0;
}

void history_free(struct store *s)
{
	struct key *k, *next;

	for (k = key_of(s->keys.first); k; k = next) {
		next = key_of(k->node.next);
		if (k->lease)
			LIST_INIT(&k->lease->keys);
		free(k->versions);
		free(k);
	}
	buffer_free(&s->changed);
	buffer_free(&s->garbage);
}

bool record_decode(struct bytes encoded, struct record *r)
{
	struct field f;

	*r = (struct record){ .encoded = encoded };
	while (wire_next(&encoded, &f)) {
		if (f.id == F_KV_KEY)
			r->key = f.bytes;
		else if (f.id == F_KV_CREATED)
			r->created = (int64_t)f.number;
		else if (f.id == F_KV_MODIFIED)
			r->modified = (int64_t)f.number;
		else if (f.id == F_KV_VERSION)
			r->version = (int64_t)f.number;
		else if (f.id == F_KV_VALUE)
			r->value = f.bytes;
		else if (f.id == F_KV_LEASE)
			r->lease = (int64_t)f.number;
	}
	return !encoded.length && r->key.length;
}

void record_encode(struct buffer *out, const struct record *r)
{
	wire_bytes(out, F_KV_KEY, r->key);
	wire_int(out, F_KV_CREATED, r->created);
	wire_int(out, F_KV_MODIFIED, r->modified);
	wire_int(out, F_KV_VERSION, r->version);
	if (r->value.length)
		wire_bytes(out, F_KV_VALUE, r->value);
	wire_int(out, F_KV_LEASE, r->lease);
}

struct key *key_find(const struct store *s, struct bytes name)
{
	return key_of(tree_find(&s->keys, &name));
}

static struct key *key_below_end(const struct node *n, struct span span)
{
	return n && (span_is_open(span) || key_compare(&span.end, n) > 0) ? key_of(n) : NULL;
}

struct key *key_first(const struct store *s, struct span span)
{
	return span.end.length ? key_below_end(tree_ceiling(&s->keys, &span.key), span) :
				 key_find(s, span.key);
}

struct key *key_next(const struct key *k, struct span span)
{
	return span.end.length ? key_below_end(k->node.next, span) : NULL;
}

/* Count the versions up to @revision. */
static uint32_t versions_until(const struct key *k, int64_t revision)
{
	uint32_t low = 0, high = k->count, middle;

	if (!high || k->versions[high - 1].revision <= revision)
		return high;
	while (low < high) {
		middle = low + (high - low) / 2;
		if (k->versions[middle].revision <= revision)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct version *key_at(const struct key *k, int64_t revision)
{
	const uint32_t n = k ? versions_until(k, revision) : 0;

	return n && !k->versions[n - 1].deleted ? &k->versions[n - 1] : NULL;
}

static struct label version_label(const struct version *v)
{
	return label_of(LABEL_CHANGE, (uint64_t)v->revision, v->index);
}

static int64_t version_cost(const struct version *v)
{
	return (int64_t)v->size + RECORD_COST;
}

struct bytes version_read(struct store *s, const struct version *v)
{
	return disk_get(s->disk, version_label(v));
}

int64_t history_now(const struct store *s)
{
	return s->state.revision + !!s->changed.length;
}

static struct key *key_add(struct store *s, struct bytes name)
{
	struct key *k = allocate(sizeof(*k) + name.length);

	k->length = (uint32_t)name.length;
	memcpy(k->name, name.data, name.length);
	tree_insert(&s->keys, &name, &k->node);
	return k;
}

static void key_resize(struct key *k, uint32_t room)
{
	k->room = room;
	k->versions = reallocate(k->versions, room * sizeof(*k->versions));
}

/* Enter a change into the index. It must be the latest of its key. */
static void index_change(struct store *s, struct key *k, const struct record *r, uint32_t index)
{
	const struct version v = {
		r->modified, index, (uint32_t)r->encoded.length & INT32_MAX, !r->version,
	};
	const int64_t ended = k->version ? version_cost(&k->versions[k->count - 1]) : 0;

	if (ended || v.deleted) {
		const struct garbage g = { k, v.revision, ended };

		buffer_add(&s->garbage, &g, sizeof(g));
		k->queued++;
	}
	s->bytes += version_cost(&v);
	s->live_bytes += (v.deleted ? 0 : version_cost(&v)) - ended;
	s->live_keys = s->live_keys + !v.deleted - !!ended;
	if (k->count == k->room)
		key_resize(k, k->room + k->room / 2 + 1);
	k->versions[k->count++] = v;
	k->created = r->created;
	k->version = r->version;
	if (k->lease)
		LIST_REMOVE(k, link);
	k->lease = r->lease ? lease_find(s, r->lease) : NULL;
	if (k->lease)
		LIST_INSERT_HEAD(&k->lease->keys, k, link);
}

bool history_restore(struct store *s, const struct label *label, struct bytes encoded)
{
	struct record r;

	if (!record_decode(encoded, &r) || (uint64_t)r.modified != label_major(label) ||
	    r.modified < 1 || r.modified > MAX(s->state.revision, s->state.imported))
		return false;
	index_change(s, key_find(s, r.key) ? : key_add(s, r.key), &r, label_minor(label));
	return true;
}

/* The value may lie in the file, so it is copied before the file changes. */
static void encode_change(struct store *s, struct record *r)
{
	s->scratch.length = 0;
	record_encode(&s->scratch, r);
	r->encoded = buffer_bytes(&s->scratch);
}

static void add_change(struct store *s, struct key *k, struct record *r)
{
	const uint32_t index = (uint32_t)(s->changed.length / sizeof(k));

	r->key = key_name(k);
	r->modified = s->state.revision + 1;
	encode_change(s, r);
	disk_append(s->disk, label_of(LABEL_CHANGE, (uint64_t)r->modified, index), r->encoded);
	index_change(s, k, r, index);
	buffer_add(&s->changed, &k, sizeof(k));
}

void history_put(struct store *s, struct key *k, struct bytes name, struct bytes value,
		 int64_t lease)
{
	struct record r = { .value = value, .lease = lease };

	k = k ? : key_add(s, name);
	r.created = k->version ? k->created : s->state.revision + 1;
	r.version = k->version + 1;
	add_change(s, k, &r);
}

void history_delete(struct store *s, struct key *k)
{
	add_change(s, k, &(struct record){ .version = 0 });
}

/* The key must be new. The number of keys serves as an index that no other change has. */
void history_import(struct store *s, const struct record *imported)
{
	const uint32_t index = (uint32_t)s->keys.count;
	struct record r = *imported;

	encode_change(s, &r);
	disk_put(s->disk, label_of(LABEL_CHANGE, (uint64_t)r.modified, index), r.encoded);
	index_change(s, key_add(s, r.key), &r, index);
}

/* E1: a request that has changed keys takes one revision, and any other takes none. */
void history_end_revision(struct store *s)
{
	if (!s->changed.length)
		return;
	s->state.revision++;
	if (s->hooks)
		s->hooks->changed();
	buffer_clear(&s->changed);
}

/* E7: keep the changes from @revision on, and the value that the key had at @revision. */
static void key_prune(struct store *s, struct key *k, int64_t revision)
{
	uint32_t drop = versions_until(k, revision - 1), i;

	if (drop && key_at(k, revision) == &k->versions[drop - 1])
		drop--;
	if (!drop)
		return;
	for (i = 0; i < drop; i++) {
		s->bytes -= version_cost(&k->versions[i]);
		disk_delete(s->disk, version_label(&k->versions[i]));
	}
	k->count -= drop;
	memmove(k->versions, k->versions + drop, k->count * sizeof(*k->versions));
	if (k->count < k->room / 4)
		key_resize(k, k->room / 4);
}

void history_compact(struct store *s, int64_t revision)
{
	const struct garbage *g = (void *)s->garbage.data;
	const size_t count = s->garbage.length / sizeof(*g);
	size_t i, done = 0;

	s->state.compacted = revision;
	for (i = 0; i < count && g[i].revision <= revision; i++) {
		struct key *k = g[i].key;
		const struct bytes name = key_name(k);

		key_prune(s, k, revision);
		/* A deletion at @revision stays, so the next compaction must see its key again. */
		if (g[i].revision == revision)
			continue;
		done++;
		if (--k->queued || k->count)
			continue;
		tree_remove(&s->keys, &name);
		free(k->versions);
		free(k);
	}
	buffer_consume(&s->garbage, done * sizeof(*g));
}

/* Find the lowest revision at which a compaction frees @bytes. */
static int64_t revision_that_frees(const struct store *s, int64_t bytes)
{
	const struct garbage *g = (void *)s->garbage.data;
	size_t i;

	for (i = 0; i < s->garbage.length / sizeof(*g); i++) {
		if (g[i].revision > s->state.compacted)
			bytes -= g[i].cost;
		if (bytes <= 0)
			return g[i].revision;
	}
	return s->state.revision;
}

/* E16: some clients never compact. */
void history_bound(struct store *s)
{
	const Kv__State *state = &s->state;
	const int64_t old = s->bytes - s->live_bytes;
	const int64_t room = MAX(state->quota - (store_used(s) - old), 0);
	const int64_t oldest = state->revision - state->history;

	if (!state->history || state->compacted == state->revision)
		return;
	if (oldest > MAX(state->compacted, 0) + MIN(state->history / 8, COMPACT_STEP))
		history_compact(s, oldest);
	else if (old > room / 2)
		history_compact(s, revision_that_frees(s, old - room / 2 + room / 64));
}

/* Remove all keys and their history, without a revision. */
void history_erase(struct store *s)
{
	const struct key *k;
	uint32_t i;

	for (k = key_of(s->keys.first); k; k = key_of(k->node.next))
		for (i = 0; i < k->count; i++)
			disk_delete(s->disk, version_label(&k->versions[i]));
	history_free(s);
	history_init(s);
}
