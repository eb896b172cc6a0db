// SPDX-License-Identifier: GPL-2.0
/* AVL trees. */
#include "tree.h"

#define HEIGHT_MAX	92	/* of a tree with 2^64 nodes */

static int height(const struct node *n)
{
	return n ? n->height : 0;
}

static struct node *refresh(const struct tree *t, struct node *n)
{
	n->height = 1 + MAX(height(n->left), height(n->right));
	if (t->update)
		t->update(n);
	return n;
}

static struct node *rotate_left(const struct tree *t, struct node *n)
{
	struct node *top = n->right;

	n->right = top->left;
	top->left = refresh(t, n);
	return refresh(t, top);
}

static struct node *rotate_right(const struct tree *t, struct node *n)
{
	struct node *top = n->left;

	n->left = top->right;
	top->right = refresh(t, n);
	return refresh(t, top);
}

static struct node *balance(const struct tree *t, struct node *n)
{
	const int lean = height(n->right) - height(n->left);

	if (lean > 1) {
		if (height(n->right->left) > height(n->right->right))
			n->right = rotate_right(t, n->right);
		return rotate_left(t, n);
	}
	if (lean < -1) {
		if (height(n->left->right) > height(n->left->left))
			n->left = rotate_left(t, n->left);
		return rotate_right(t, n);
	}
	return refresh(t, n);
}

struct node *tree_find(const struct tree *t, const void *key)
{
	struct node *n = t->root;
	int order;

	while (n && (order = t->compare(key, n)))
		n = order < 0 ? n->left : n->right;
	return n;
}

struct node *tree_ceiling(const struct tree *t, const void *key)
{
	struct node *n = t->root, *found = NULL;

	while (n) {
		if (t->compare(key, n) <= 0) {
			found = n;
			n = n->left;
		} else {
			n = n->right;
		}
	}
	return found;
}

void tree_insert(struct tree *t, const void *key, struct node *node)
{
	struct node **path[HEIGHT_MAX], **link = &t->root, *n;
	size_t depth = 0;
	int before;

	*node = (struct node){ NULL };
	while ((n = *link)) {
		path[depth++] = link;
		if (key && t->compare(key, n) < 0) {
			node->next = n;
			link = &n->left;
		} else {
			node->previous = n;
			link = &n->right;
		}
	}
	*link = refresh(t, node);
	while (depth) {
		link = path[--depth];
		before = (*link)->height;
		*link = balance(t, *link);
		if ((*link)->height == before && !t->update)
			break;
	}
	*(node->previous ? &node->previous->next : &t->first) = node;
	if (node->next)
		node->next->previous = node;
	t->count++;
}

static struct node *without_first(const struct tree *t, struct node *n)
{
	if (!n->left)
		return n->right;
	n->left = without_first(t, n->left);
	return balance(t, n);
}

static struct node *remove_below(struct tree *t, struct node *n, const void *key)
{
	const int order = t->compare(key, n);

	if (order) {
		struct node **child = order < 0 ? &n->left : &n->right;

		*child = remove_below(t, *child, key);
		return balance(t, n);
	}
	*(n->previous ? &n->previous->next : &t->first) = n->next;
	if (n->next)
		n->next->previous = n->previous;
	if (!n->right)
		return n->left;
	n->next->right = without_first(t, n->right);
	n->next->left = n->left;
	return balance(t, n->next);
}

void tree_remove(struct tree *t, const void *key)
{
	t->root = remove_below(t, t->root, key);
	t->count--;
}
