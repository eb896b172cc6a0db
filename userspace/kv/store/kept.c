// SPDX-License-Identifier: GPL-2.0
/*
 * Holds, and the dead records that they keep. These are copies in memory, so that the file and the
 * snapshots do not depend on the clients of one host.
 */
#include <stdlib.h>

#include "store.h"

struct kept {
	struct node node;
	struct place place;
	uint8_t bytes[];
};

static int compare_kept(const void *version, const struct node *n)
{
	return place_compare(version_place(version), container_of(n, struct kept, node)->place);
}

static int compare_holds(const void *hold, const struct node *n)
{
	const struct hold *a = hold, *b = container_of(n, struct hold, node);

	return number_compare(a->revision, b->revision) ? : (a > b) - (a < b);
}

void kept_init(struct store *s)
{
	s->kept = (struct tree){ .compare = compare_kept };
	s->holds = (struct tree){ .compare = compare_holds };
}

void kept_free(struct store *s)
{
	struct node *n, *next;

	for (n = s->kept.first; n; n = next) {
		next = n->next;
		free(container_of(n, struct kept, node));
	}
	while (s->holds.first)
		hold_drop(hold_oldest(s));
}

static struct kept *kept_find(const struct store *s, const struct version *v)
{
	const struct node *n = tree_find(&s->kept, v);

	return n ? container_of(n, struct kept, node) : NULL;
}

void kept_add(struct store *s, const struct version *v)
{
	const struct bytes record = disk_get(s->disk, version_label(v));
	struct kept *kept = reallocate(NULL, sizeof(*kept) + record.length);

	kept->place = version_place(v);
	memcpy(kept->bytes, record.data, record.length);
	tree_insert(&s->kept, v, &kept->node);
}

void kept_remove(struct store *s, const struct version *v)
{
	struct kept *kept = kept_find(s, v);

	if (kept)
		tree_remove(&s->kept, v);
	free(kept);
}

struct bytes version_read(struct store *s, const struct version *v)
{
	const struct kept *kept = kept_find(s, v);

	return kept ? (struct bytes){ kept->bytes, v->size } : disk_get(s->disk, version_label(v));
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

void holds_move(struct store *from, struct store *to)
{
	struct hold *h;

	while ((h = hold_oldest(from))) {
		hold_drop(h);
		hold_set(h, to, h->revision);
	}
}
