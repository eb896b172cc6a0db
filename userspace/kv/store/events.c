// SPDX-License-Identifier: GPL-2.0
/* See events.h. The index shows which changes a watch wants, and only their records are read. */
#include "events.h"

#define FRAGMENT_MAX	(MESSAGE_MAX - 64)	/* leaves room for the other fields */
#define SKIP_AFTER	16			/* unwanted changes in a row */

int64_t interest_needs(const struct interest *i, int64_t next)
{
	return next - (i->previous && next > i->compacted);
}

static bool wants(const struct interest *i, const struct change *c)
{
	return !(c->version.deleted ? i->no_delete : i->no_put) &&
	       bytes_compare(i->key, key_name(c->key)) <= 0 &&
	       interest_ends_above(i, key_name(c->key));
}

/* Skip to the next revision that changes a key of @i, unless it has more than @keys. */
static const struct change *skip(const struct store *s, const struct interest *i,
				 const struct change *c, size_t keys, struct answer *a)
{
	const struct span all = { i->key, { (const uint8_t *)"", 1 } };
	int64_t next = INT64_MAX;
	const struct key *k;
	uint32_t older;

	for (k = key_first(s, all); k && interest_ends_above(i, key_name(k));
	     k = key_next(k, all)) {
		a->visits++;
		older = versions_until(k, c->version.revision - 1);
		if (older < k->count)
			next = MIN(next, k->versions[older].revision);
		if (!keys-- || next == c->version.revision)
			return c + 1;
	}
	return changes_from(s, next);
}

/* The change after one that is not wanted. Failed skips at most triple the work. */
static const struct change *pass(const struct store *s, const struct interest *i,
				 const struct change *c, size_t *missed, struct answer *a)
{
	a->visits++;
	++*missed;
	return *missed >= SKIP_AFTER && powerof2(*missed) ? skip(s, i, c, *missed, a) : c + 1;
}

/* As in etcd, the Put that follows a deletion in one Txn has no previous value. */
static const struct version *previous_of(const struct interest *i, const struct change *c)
{
	const int64_t revision = c->version.revision;
	const struct version *v = c->key->versions;
	uint32_t n;

	if (!i->previous || revision <= i->compacted)
		return NULL;
	for (n = versions_until(c->key, revision - 1); v[n].index < c->version.index; n++)
		if (v[n].deleted && !c->version.deleted)
			return NULL;
	return key_at(c->key, revision - 1);
}

static size_t event_size(const struct interest *i, const struct change *c)
{
	const struct version *previous = previous_of(i, c);

	return wire_size((c->version.deleted ? 2 : 0) + wire_size(c->version.size) +
			 (previous ? wire_size(previous->size) : 0));
}

static void add_event(struct store *s, const struct interest *i, const struct change *c,
		      struct buffer *out)
{
	const struct version *previous = previous_of(i, c);
	const size_t opened = wire_open(out, F_WATCH_EVENTS);

	wire_uint(out, F_EVENT_TYPE, c->version.deleted ? KV__EVENT__TYPE__DELETE : 0);
	wire_bytes(out, F_EVENT_KV, version_read(s, &c->version));
	if (previous)
		wire_bytes(out, F_EVENT_PREVIOUS, version_read(s, previous));
	wire_close(out, opened);
}

/* E5: a batch ends only between two revisions, unless it is a fragment. */
static bool ends_before(const struct batch *b, const struct change *c, bool is_full)
{
	return !c->version.index && (b->follows_fragment ? b->length : is_full);
}

void batch_measure(struct batch *b, const struct store *s, const struct interest *i,
		   struct answer *a, size_t visits, size_t room)
{
	const struct change *c = change_at(s, b->end), *end = changes_end(s);
	/* If the previous step has ended within a revision, other watches have waited since. */
	const bool is_late = b->end.index;
	size_t missed = 0, size;

	while (c < end && !ends_before(b, c, is_late || a->visits >= visits || b->length >= room)) {
		if (a->visits >= visits) {
			b->end = version_place(&c->version);
			return;
		}
		if (!wants(i, c)) {
			c = pass(s, i, c, &missed, a);
			continue;
		}
		size = event_size(i, c);
		b->is_fragment = i->fragment && b->length && b->length + size > FRAGMENT_MAX;
		if (b->is_fragment)
			break;
		if (!b->length)
			b->next = version_place(&c->version);
		b->length += size;
		a->visits += 2;
		missed = 0;
		c++;
	}
	b->end = c < end ? version_place(&c->version) : (struct place){ s->state.revision + 1, 0 };
	b->measured = true;
}

void batch_write(struct batch *b, struct store *s, const struct interest *i, struct answer *a,
		 size_t visits, size_t room)
{
	const struct change *c = change_at(s, b->next);
	const size_t first = a->bytes.length;
	size_t missed = 0, before;

	while (b->length && a->bytes.length - first < room && !step_is_over(a, visits)) {
		if (!wants(i, c)) {
			c = pass(s, i, c, &missed, a);
			continue;
		}
		before = a->bytes.length;
		add_event(s, i, c++, &a->bytes);
		b->length -= a->bytes.length - before;
		a->visits += READ_VISITS + (a->bytes.length - before) / 128;
		missed = 0;
	}
	b->next = b->length ? version_place(&c->version) : b->end;
}
