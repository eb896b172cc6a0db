// SPDX-License-Identifier: GPL-2.0
/*
 * The index of submissions. Programs and members choose the ids, and so the bucket. Each bucket is
 * therefore a splay tree (Sleator and Tarjan, 1985): whatever the ids are, an operation costs
 * O(log n) amortized, and consecutive sequences cost O(1). That needs no secret and no allocation.
 * P34
 */
#include "index.h"

static int compare(const struct paxos_vid *id, const struct paxos_submission *s)
{
	const struct paxos_vid *other = &s->value->id;

	if (id->sequence != other->sequence)
		return id->sequence < other->sequence ? -1 : 1;
	if (id->client != other->client)
		return id->client < other->client ? -1 : 1;
	if (id->digest != other->digest)
		return id->digest < other->digest ? -1 : 1;
	return 0;
}

/*
 * Move the submission with @id to the root of a tree that is not empty. If there is none, move a
 * neighbor of @id there. Returns how @id compares with the new root.
 */
static int splay(struct paxos_submission **root, const struct paxos_vid *id)
{
	struct paxos_submission *lower, **lower_end = &lower, *higher, **higher_end = &higher;
	struct paxos_submission *s = *root, *child;
	int order = compare(id, s);

	while (order) {
		if (order < 0) {
			child = s->lower;
			if (!child)
				break;
			order = compare(id, child);
			if (order < 0 && child->lower) {
				s->lower = child->higher;
				child->higher = s;
				s = child;
				child = s->lower;
				order = compare(id, child);
			}
			*higher_end = s;
			higher_end = &s->lower;
		} else {
			child = s->higher;
			if (!child)
				break;
			order = compare(id, child);
			if (order > 0 && child->higher) {
				s->higher = child->lower;
				child->lower = s;
				s = child;
				child = s->higher;
				order = compare(id, child);
			}
			*lower_end = s;
			lower_end = &s->higher;
		}
		s = child;
	}
	*lower_end = s->lower;
	*higher_end = s->higher;
	s->lower = lower;
	s->higher = higher;
	*root = s;
	return order;
}

struct paxos_submission *paxos_tree_find(struct paxos_submission **root, const struct paxos_vid *id)
{
	return splay(root, id) ? NULL : *root;
}

struct paxos_submission *paxos_tree_add(struct paxos_submission **root, struct paxos_submission *s)
{
	const int order = splay(root, &s->value->id);
	struct paxos_submission *neighbor = *root;

	if (!order)
		return neighbor;
	if (order < 0) {
		s->lower = neighbor->lower;
		s->higher = neighbor;
		neighbor->lower = NULL;
	} else {
		s->higher = neighbor->higher;
		s->lower = neighbor;
		neighbor->higher = NULL;
	}
	*root = s;
	return NULL;
}

void paxos_tree_remove(struct paxos_submission **root, struct paxos_submission *s)
{
	if (PAXOS_VIOLATED(!*root || paxos_tree_find(root, &s->value->id) != s))
		return;
	if (!s->lower) {
		*root = s->higher;
		return;
	}
	/* The highest of the lower submissions becomes the root, and has no higher child. */
	*root = s->lower;
	splay(root, &s->value->id);
	(*root)->higher = s->higher;
}
