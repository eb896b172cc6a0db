/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_TREE_H
#define KV_TREE_H

#include "base.h"

/* Part of an object in a tree. @previous and @next link the nodes in their order. */
struct node {
	struct node *left, *right;
	struct node *previous, *next;
	int height;
};

/* An ordered set. Only @compare must be set at first. */
struct tree {
	int (*compare)(const void *key, const struct node *node);
	void (*update)(struct node *node);	/* called after a node's subtree has changed */
	struct node *root;
	struct node *first;
	size_t count;
};

struct node *tree_find(const struct tree *t, const void *key);
/* Returns the first node that is not below @key, or NULL. */
struct node *tree_ceiling(const struct tree *t, const void *key);
/* No node may have @key yet. NULL stands for a key above all others. */
void tree_insert(struct tree *t, const void *key, struct node *node);
/* A node must have @key. */
void tree_remove(struct tree *t, const void *key);

#endif /* KV_TREE_H */
