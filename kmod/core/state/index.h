/* SPDX-License-Identifier: GPL-2.0 */
/* Finds a submission by the id of its value. */
#ifndef _PAXOS_CORE_INDEX_H
#define _PAXOS_CORE_INDEX_H

#include "submit_types.h"

/* For a bucket that is not empty. The functions below handle the usual cases without a call. */
struct paxos_submission *paxos_tree_find(struct paxos_submission **root,
					 const struct paxos_vid *id);
struct paxos_submission *paxos_tree_add(struct paxos_submission **root, struct paxos_submission *s);
void paxos_tree_remove(struct paxos_submission **root, struct paxos_submission *s);

static inline struct paxos_submission **paxos_index_root(struct paxos_index *index,
							 const struct paxos_vid *id)
{
	return &index->root[(id->client + id->sequence) % PAXOS_INDEX_BUCKETS];
}

static inline struct paxos_submission *paxos_index_find(struct paxos_index *index,
							const struct paxos_vid *id)
{
	struct paxos_submission **root = paxos_index_root(index, id);

	if (!*root || paxos_vid_equal(&(*root)->value->id, id))
		return *root;
	return paxos_tree_find(root, id);
}

/* Add @s and return NULL. If another submission has the same id, return that one instead. */
static inline struct paxos_submission *paxos_index_add(struct paxos_index *index,
						       struct paxos_submission *s)
{
	struct paxos_submission **root = paxos_index_root(index, &s->value->id);

	if (*root)
		return paxos_tree_add(root, s);
	s->lower = NULL;
	s->higher = NULL;
	*root = s;
	return NULL;
}

static inline void paxos_index_remove(struct paxos_index *index, struct paxos_submission *s)
{
	struct paxos_submission **root = paxos_index_root(index, &s->value->id);

	if (*root == s && !s->lower)
		*root = s->higher;
	else
		paxos_tree_remove(root, s);
}

#endif
