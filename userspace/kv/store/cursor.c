// SPDX-License-Identifier: GPL-2.0
/*
 * See cursor.h. Each page of a list reports the number of all keys up to the end of its span. So a
 * page leaves a tally of the keys after it, and the next page counts only its own.
 */
#include "cursor.h"

#define TALLY_BYTES	(8 * KIB)	/* of its two keys */
#define TALLY_CHANGES	16384		/* by which a tally of another revision is corrected */

static struct span span_from(const struct cursor *c, const struct buffer *key)
{
	return (struct span){ buffer_bytes(key), bytes_of(c->range->range_end) };
}

static bool tally_fits(const struct cursor *c, const struct store *s, const struct tally *t)
{
	const struct span span = span_from(c, &c->next);

	if (!t->revision || bytes_compare(buffer_bytes(&t->end), span.end) ||
	    bytes_compare(buffer_bytes(&t->key), span.key) < 0)
		return false;
	if (t->revision >= c->revision || t->revision < s->state.compacted)
		return t->revision == c->revision;
	return changes_from(s, c->revision + 1) - changes_from(s, t->revision + 1) <= TALLY_CHANGES;
}

static size_t tally_count(const struct cursor *c, const struct store *s, const struct tally *t)
{
	const struct change *change, *end = changes_from(s, c->revision + 1);
	const struct span span = span_from(c, &t->key);
	size_t count = t->count;

	for (change = changes_from(s, t->revision + 1); change < end; change++)
		if (change->version.deleted == change->ends_value &&
		    bytes_compare(key_name(change->key), span.key) >= 0 &&
		    (span_is_open(span) || bytes_compare(key_name(change->key), span.end) < 0))
			count = change->version.deleted ? count - 1 : count + 1;
	return count;
}

static void find_tally(struct cursor *c, const struct store *s)
{
	const struct tally *t, *best = NULL;

	for (t = s->tallies; t < s->tallies + TALLIES; t++)
		if (tally_fits(c, s, t) &&
		    (!best || bytes_compare(buffer_bytes(&t->key), buffer_bytes(&best->key)) < 0))
			best = t;
	if (!best)
		return;
	buffer_set(&c->known, buffer_bytes(&best->key));
	c->total = tally_count(c, s, best);
	c->tally = (unsigned int)(best - s->tallies);
}

static void leave_tally(const struct cursor *c, struct store *s)
{
	const struct span span = span_from(c, &c->more);
	struct tally *t;

	if (!span.key.length || span.key.length + span.end.length > TALLY_BYTES)
		return;
	t = &s->tallies[c->tally < TALLIES ? c->tally : s->next_tally++ % TALLIES];
	buffer_set(&t->key, span.key);
	buffer_set(&t->end, span.end);
	t->revision = c->revision;
	t->count = c->total - c->before_more;
}

void cursor_open(struct cursor *c, struct store *s, const Kv__Range *r)
{
	*c = (struct cursor){
		.range = r, .revision = r->revision > 0 ? r->revision : s->state.revision,
		.cluster = s->state.cluster, .imported = s->state.imported, .tally = TALLIES,
	};
	c->hold.key = bytes_of(r->key);
	if (!span_is_open(span_from(c, &c->next)))
		c->hold.end = bytes_of(r->range_end);
	hold_set(&c->hold, s, c->revision);
	buffer_set(&c->next, bytes_of(r->key));
	if (r->limit > 0)
		find_tally(c, s);
}

void cursor_close(struct cursor *c)
{
	hold_drop(&c->hold);
	buffer_free(&c->next);
	buffer_free(&c->more);
	buffer_free(&c->known);
}

enum error cursor_check(const struct cursor *c, const struct store *s)
{
	if (s->state.cluster != c->cluster || s->state.imported != c->imported ||
	    s->state.importing || s->state.revision < c->revision)
		return ERR_REPLACED;
	return c->hold.store ? ERR_NONE : ERR_COMPACTED;
}

static void add_counts(const struct cursor *c, struct buffer *out)
{
	wire_uint(out, F_RANGE_MORE, !!c->more.length);
	wire_uint(out, F_RANGE_COUNT, c->total);
}

static void measure_record(struct cursor *c, const struct key *k, const struct version *v,
			   struct answer *a)
{
	if (c->range->limit > 0 && c->records == (uint64_t)c->range->limit) {
		buffer_set(&c->more, key_name(k));
		c->before_more = c->count;
		/* A tally that lies beyond this page is that of another client. */
		if (!c->has_total)
			c->tally = TALLIES;
		return;
	}
	c->records++;
	if (c->range->keys_only)
		range_add(c->hold.store, c->range, k, v, a);
	else
		c->length += wire_size(v->size);
}

static void measure_key(struct cursor *c, const struct key *k, struct answer *a)
{
	const struct version *v = key_at(k, c->revision);

	a->visits++;
	if (c->known.length && bytes_compare(key_name(k), buffer_bytes(&c->known)) >= 0) {
		c->total += c->count;
		c->has_total = true;
		c->continues = !c->count;
		buffer_clear(&c->known);
	}
	if (v && !c->more.length && !c->range->count_only &&
	    range_wants(c->hold.store, c->range, k, v, a))
		measure_record(c, k, v, a);
	c->count += !!v;
}

/* Only the second page of a list shows that its client wants more than the first. */
static void plan_reads(struct cursor *c, struct disk *d)
{
	const bool is_page = c->more.length;
	const uint64_t rest = is_page ? (uint64_t)c->length / c->records * c->total : c->length;

	if (!disk_is_bulk(d, rest))
		return;
	if (!c->continues)
		disk_begin_bulk(d);
	c->is_bulk = !is_page || c->continues;
}

void cursor_measure(struct cursor *c, struct answer *a, size_t visits)
{
	const struct span span = span_from(c, &c->next);
	const struct key *k = key_first(c->hold.store, span);
	const size_t before = a->bytes.length;

	while (k && !step_is_over(a, visits)) {
		measure_key(c, k, a);
		k = c->has_total && c->more.length ? NULL : key_next(k, span);
	}
	buffer_set(&c->next, k ? key_name(k) : bytes_of(c->range->key));
	c->measured = !k;
	if (c->measured) {
		c->total = c->has_total ? c->total : c->count;
		leave_tally(c, c->hold.store);
		plan_reads(c, c->hold.store->disk);
		add_counts(c, &a->bytes);
	}
	/* This pass encodes fields only to learn their length. */
	c->length += a->bytes.length - before;
	a->bytes.length = before;
}

void cursor_write(struct cursor *c, struct answer *a, size_t visits, size_t room)
{
	const struct span span = span_from(c, &c->next);
	struct store *s = c->hold.store;
	const struct version *v;
	const struct key *k;

	for (k = key_first(s, span); k && c->records; k = key_next(k, span)) {
		if (a->bytes.length >= room || step_is_over(a, visits))
			return buffer_set(&c->next, key_name(k));
		a->visits++;
		v = key_at(k, c->revision);
		if (!v || !range_wants(s, c->range, k, v, a))
			continue;
		range_add(s, c->range, k, v, a);
		c->records--;
	}
	add_counts(c, &a->bytes);
	c->written = true;
}
