// SPDX-License-Identifier: GPL-2.0
/* The edits that the file lacks. A shared layer never changes, so its readers need no lock. */
#include <stdlib.h>

#include "layers.h"
#include "util/wire.h"

#define JOIN_MAX	MIB	/* a larger layer is not copied; there can be only few of them */

struct layer {
	struct tree edits;
	struct edit *highest;
	struct edit *changed;	/* the last one that was put again */
	struct arena memory;
	unsigned int users;	/* atomic */
};

int label_compare(const struct label *a, const struct label *b)
{
	const size_t half = memcmp(a->bytes, b->bytes, 8) ? 0 : 8;
	const uint64_t x = number_get(a->bytes + half, 8), y = number_get(b->bytes + half, 8);

	return (x > y) - (x < y);
}

static struct edit *edit_of(const struct node *node)
{
	return node ? container_of(node, struct edit, node) : NULL;
}

static int edit_compare(const void *label, const struct node *node)
{
	return label_compare(label, &container_of(node, struct edit, node)->label);
}

static struct layer *open_layer(struct layers *l)
{
	if (!l->is_open) {
		struct layer *layer = allocate(sizeof(*layer));

		layer->edits.compare = edit_compare;
		layer->users = 1;
		l->list = reallocate(l->list, (l->count + 1) * sizeof(*l->list));
		l->list[l->count++] = layer;
		l->is_open = true;
	}
	return l->list[l->count - 1];
}

/* Most labels are those of new revisions, or of old ones that a compaction deletes in order. */
static struct edit *edit_for(struct layer *layer, const struct label *at)
{
	const bool appends = !layer->highest || label_compare(at, &layer->highest->label) > 0;
	struct edit *e = appends || !layer->changed ? NULL : edit_of(layer->changed->node.next);

	if (!appends && (!e || label_compare(at, &e->label)))
		e = edit_of(tree_find(&layer->edits, at));
	if (e) {
		layer->changed = e;
		return e;
	}
	e = arena_allocate(&layer->memory, sizeof(*e));
	e->label = *at;
	e->record = (struct bytes){ NULL };
	tree_insert(&layer->edits, appends ? NULL : at, &e->node);
	if (appends)
		layer->highest = e;
	return e;
}

void layers_put(struct layers *l, const struct label *at, const struct bytes *record)
{
	struct layer *layer = open_layer(l);
	struct edit *e = edit_for(layer, at);
	uint8_t *copy;

	/* Each attempt at a commit puts the state again, which must not fill the memory. */
	if (record && e->record.data && !bytes_compare(e->record, *record))
		return;
	copy = record ? arena_allocate(&layer->memory, record->length) : NULL;
	e->record = (struct bytes){ copy, record ? record->length : 0 };
	if (e->record.length)
		memcpy(copy, record->data, record->length);
}

const struct edit *layers_find(const struct layers *l, const struct label *label)
{
	const struct node *found = NULL;
	size_t i = l->count;

	while (!found && i--)
		found = tree_find(&l->list[i]->edits, label);
	return edit_of(found);
}

const struct edit *layers_above(const struct layers *l, const struct label *label)
{
	const struct edit *e, *lowest = NULL;
	size_t i;

	for (i = 0; i < l->count; i++) {
		e = edit_of(tree_ceiling(&l->list[i]->edits, label));
		if (e && !label_compare(&e->label, label))
			e = edit_of(e->node.next);
		if (e && (!lowest || label_compare(&e->label, &lowest->label) <= 0))
			lowest = e;
	}
	return lowest;
}

const struct edit *layers_next(const struct layers *l, const struct edit *e)
{
	return l->count == 1 ? edit_of(e->node.next) : layers_above(l, &e->label);
}

struct layers layers_share(struct layers *l)
{
	const struct layers copy = { allocate((l->count + 1) * sizeof(*l->list)), l->count };
	size_t i;

	for (i = 0; i < l->count; i++) {
		copy.list[i] = l->list[i];
		__atomic_add_fetch(&l->list[i]->users, 1, __ATOMIC_RELAXED);
	}
	l->is_open = false;
	return copy;
}

static void release(struct layer *layer)
{
	if (__atomic_sub_fetch(&layer->users, 1, __ATOMIC_ACQ_REL))
		return;
	arena_free(&layer->memory);
	free(layer);
}

void layers_drop(struct layers *l, size_t count)
{
	size_t i;

	for (i = 0; i < count; i++)
		release(l->list[i]);
	l->count -= count;
	if (l->count) {
		memmove(l->list, l->list + count, l->count * sizeof(*l->list));
		return;
	}
	free(l->list);
	*l = (struct layers){ NULL };
}

void layers_keep(struct layers *l, size_t count)
{
	while (l->count > count)
		release(l->list[--l->count]);
}

void layers_join(struct layers *l, size_t kept)
{
	while (l->count >= kept + 2) {
		struct layer *upper = l->list[l->count - 1], *lower = l->list[l->count - 2];
		const bool is_shared = __atomic_load_n(&lower->users, __ATOMIC_ACQUIRE) > 1;
		const struct edit *e;

		if (is_shared || upper->memory.size > JOIN_MAX)
			return;
		l->count--;
		l->is_open = true;
		for (e = edit_of(upper->edits.first); e; e = edit_of(e->node.next))
			layers_put(l, &e->label, e->record.data ? &e->record : NULL);
		release(upper);
	}
}

size_t layers_size_from(const struct layers *l, size_t first)
{
	size_t i, size = 0;

	for (i = first; i < l->count; i++)
		size += l->list[i]->memory.size;
	return size;
}

size_t layers_size(const struct layers *l)
{
	return layers_size_from(l, 0);
}
