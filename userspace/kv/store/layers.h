/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_LAYERS_H
#define KV_LAYERS_H

#include "disk.h"
#include "util/tree.h"

/* A record that was written or deleted. */
struct edit {
	struct node node;
	struct label label;
	struct bytes record;	/* no data = deleted */
};

/* Edits in layers, of which the later ones hide the earlier. All zero has none. */
struct layers {
	struct layer **list;
	size_t count;
	bool is_open;	/* the last layer takes further edits */
};

int label_compare(const struct label *a, const struct label *b);

/* Copies the record. NULL deletes it. */
void layers_put(struct layers *l, const struct label *at, const struct bytes *record);
/* These return NULL if there is no such edit. */
const struct edit *layers_find(const struct layers *l, const struct label *label);
const struct edit *layers_above(const struct layers *l, const struct label *label);
const struct edit *layers_next(const struct layers *l, const struct edit *e);
/* Returns the present edits, for any thread. Later ones go into a new layer. */
struct layers layers_share(struct layers *l);
/* Drops so many of the oldest layers. */
void layers_drop(struct layers *l, size_t count);
/* Drops all but so many of the oldest layers, from a result of layers_share(). */
void layers_keep(struct layers *l, size_t count);
/* Joins the newest layers if they are small and not shared. The oldest @kept stay as they are. */
void layers_join(struct layers *l, size_t kept);
size_t layers_size_from(const struct layers *l, size_t first);
size_t layers_size(const struct layers *l);

#endif /* KV_LAYERS_H */
