// SPDX-License-Identifier: GPL-2.0
/*
 * The keys and their versions. The file has each change under its revision, so LMDB's limit for the
 * length of a key does not matter. The order of the keys is in memory only.
 */
#include <stdlib.h>

#include "store.h"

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
	s->name_bytes = 0;
	/* Pointers into the list are never NULL. */
	buffer_reserve(&s->changes, 0);
	holds_init(s);
}

void history_free(struct store *s)
{
	struct key *k, *next;
	struct tally *t;

	for (k = key_of(s->keys.first); k; k = next) {
		next = key_of(k->node.next);
		if (k->lease)
			lease_clear(k->lease);
		free(k->versions);
		free(k);
	}
	for (t = s->tallies; t < s->tallies + TALLIES; t++) {
		buffer_free(&t->key);
		buffer_free(&t->end);
		t->revision = 0;
	}
	buffer_free(&s->changes);
	holds_drop(s);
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

uint32_t versions_until(const struct key *k, int64_t revision)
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

const struct change *change_at(const struct store *s, struct place at)
{
	const struct change *low = (void *)s->changes.data, *high = changes_end(s), *middle;

	while (low < high) {
		middle = low + (high - low) / 2;
		if (place_compare(version_place(&middle->version), at) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

int64_t history_now(const struct store *s)
{
	return s->state.revision + !!s->changed;
}

static struct key *key_add(struct store *s, struct bytes name)
{
	struct key *k = allocate(sizeof(*k) + name.length);

	k->length = (uint32_t)name.length;
	memcpy(k->name, name.data, name.length);
	tree_insert(&s->keys, &name, &k->node);
	s->name_bytes += name.length;
	return k;
}

static void key_resize(struct key *k, uint32_t room)
{
	k->room = room;
	k->versions = reallocate(k->versions, room * sizeof(*k->versions));
}

void key_forget(struct key *k, uint32_t count)
{
	k->count -= count;
	k->gone -= count;
	memmove(k->versions, k->versions + count, k->count * sizeof(*k->versions));
	if (k->count < k->room / 4)
		key_resize(k, k->room / 4);
}

void key_remove(struct store *s, struct key *k)
{
	const struct bytes name = key_name(k);

	tree_remove(&s->keys, &name);
	s->name_bytes -= name.length;
	free(k->versions);
	free(k);
}

static void list_change(struct store *s, struct key *k, struct version v)
{
	const struct change c = {
		k, v, (uint64_t)s->ended & (UINT64_MAX >> 2), !!k->version,
		k->version && k->versions[k->count - 1].revision == v.revision,
	};

	buffer_add(&s->changes, &c, sizeof(c));
	k->queued += c.ends_value || v.deleted;
}

/* Enter a change into the index. It must be the latest of its key. */
static void index_change(struct store *s, struct key *k, const struct record *r, uint32_t index)
{
	const struct version v = {
		r->modified, index, (uint32_t)r->encoded.length & INT32_MAX, !r->version,
	};
	const int64_t ended = k->version ? version_cost(&k->versions[k->count - 1]) : 0;

	/* The others are only present values, and an import brings them in any order. */
	if (v.revision >= s->state.compacted && v.revision > s->state.imported)
		list_change(s, k, v);
	s->ended += ended;
	s->bytes += version_cost(&v);
	s->live_bytes += (v.deleted ? 0 : version_cost(&v)) - ended;
	s->live_keys = s->live_keys + !v.deleted - !!ended;
	if (k->count == k->room)
		key_resize(k, k->room + k->room / 2 + 1);
	k->versions[k->count++] = v;
	k->created = r->created;
	k->version = r->version;
	lease_attach(s, k, r->lease ? lease_find(s, r->lease) : NULL);
}

/* Undoes index_change() for the only version of @k, which is a value and is not listed. */
static void discard_restored(struct store *s, struct key *k)
{
	disk_discard(s->disk, version_place(k->versions));
	s->bytes -= version_cost(k->versions);
	s->live_bytes -= version_cost(k->versions);
	s->live_keys--;
	lease_attach(s, k, NULL);
	key_remove(s, k);
}

/* E7: the index and the quota's count come out as if the file had no dead records. */
bool history_restore(struct store *s, const struct label *label, struct bytes encoded)
{
	const int64_t compacted = s->state.compacted;
	struct record r;
	struct key *k;

	if (!record_decode(encoded, &r) || (uint64_t)r.modified != label_major(label) ||
	    r.modified < 1 || r.modified > MAX(s->state.revision, s->state.imported))
		return false;
	k = key_find(s, r.key);
	if (k && k->versions->revision < compacted && r.modified <= compacted) {
		discard_restored(s, k);
		k = NULL;
	}
	if (!r.version && r.modified < compacted) {
		disk_discard(s->disk, (struct place){ r.modified, label_minor(label) });
		return true;
	}
	k = k ? : key_add(s, r.key);
	index_change(s, k, &r, label_minor(label));
	if (r.lease && !k->lease)
		lease_attach(s, k, &s->lost);
	return true;
}

struct bytes version_misread(struct store *s, const struct version *v)
{
	static uint8_t zeros[RECORD_MAX];

	if (s->hooks)
		s->hooks->misread();
	return (struct bytes){ zeros, v->size };
}

const struct key *key_changed_at(const struct store *s, struct place at)
{
	const struct key *k;
	uint32_t n;

	for (k = key_of(s->keys.first); k; k = key_of(k->node.next))
		for (n = versions_until(k, at.revision); n--;) {
			if (!place_compare(version_place(&k->versions[n]), at))
				return k;
			if (k->versions[n].revision < at.revision)
				break;
		}
	return NULL;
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
	const uint32_t index = s->changed++;

	r->key = key_name(k);
	r->modified = s->state.revision + 1;
	encode_change(s, r);
	disk_put(s->disk, label_of(LABEL_CHANGE, (uint64_t)r->modified, index), r->encoded);
	index_change(s, k, r, index);
	s->unswept++;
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
	if (!s->changed)
		return;
	s->state.revision++;
	if (s->hooks)
		s->hooks->changed();
	s->changed = 0;
}

/* Remove all keys and their history, without a revision. */
void history_erase(struct store *s)
{
	const struct key *k;
	uint32_t i;

	for (k = key_of(s->keys.first); k; k = key_of(k->node.next))
		for (i = k->gone; i < k->count; i++)
			disk_delete(s->disk, version_label(&k->versions[i]));
	disk_delete_discarded(s->disk);
	history_free(s);
	history_init(s);
}
