// SPDX-License-Identifier: GPL-2.0
/* Holds. The dead records that they need stay in the file of this host, but enter no snapshot. */
#include "store.h"

#define RANGES_MAX	64	/* holds whose keys are compared; any further one keeps all keys */

static int compare_holds(const void *hold, const struct node *n)
{
	const struct hold *a = hold, *b = container_of(n, struct hold, node);

	return number_compare(a->revision, b->revision) ? : (a > b) - (a < b);
}

void holds_init(struct store *s)
{
	s->holds = (struct tree){ .compare = compare_holds };
}

void holds_drop(struct store *s)
{
	while (s->holds.first)
		hold_drop(hold_oldest(s));
}

bool hold_set(struct hold *h, struct store *s, int64_t revision)
{
	if (h->store && h->revision == revision)
		return true;
	if (revision < (h->store ? h->revision : s->state.compacted))
		return false;
	hold_drop(h);
	h->store = s;
	h->revision = revision;
	tree_insert(&s->holds, h, &h->node);
	return true;
}

void hold_drop(struct hold *h)
{
	if (h->store)
		tree_remove(&h->store->holds, h);
	h->store = NULL;
}

struct hold *hold_oldest(const struct store *s)
{
	return s->holds.first ? container_of(s->holds.first, struct hold, node) : NULL;
}

static bool covers(const struct hold *h, struct bytes key)
{
	return bytes_compare(h->key, key) <= 0 &&
	       (!h->end.length || bytes_compare(key, h->end) < 0);
}

int64_t holds_need(const struct store *s, const struct key *k, int64_t revision)
{
	unsigned int compared = 0;
	const struct node *n;

	for (n = s->holds.first; n; n = n->next) {
		const struct hold *h = container_of(n, struct hold, node);

		if (h->revision >= revision || compared++ == RANGES_MAX || covers(h, key_name(k)))
			return MIN(h->revision, revision);
	}
	return revision;
}

void holds_move(struct store *from, struct store *to)
{
	struct hold *h;

	while ((h = hold_oldest(from))) {
		hold_drop(h);
		hold_set(h, to, h->revision);
	}
}
