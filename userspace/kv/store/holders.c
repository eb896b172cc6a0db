// SPDX-License-Identifier: GPL-2.0
/* The users of each role, so that deleting a role visits no others. This index is not stored. */
#include <stdlib.h>

#include "store.h"

struct holder {
	struct node node;
	const struct account *user;
	char role[];
};

struct holder_key {
	const char *role;
	const char *user;
};

static struct holder *holder_of(const struct node *n)
{
	return n ? container_of(n, struct holder, node) : NULL;
}

static int holder_compare(const void *key, const struct node *n)
{
	const struct holder *h = container_of(n, struct holder, node);
	const struct holder_key *k = key;

	return strcmp(k->role, h->role) ? : strcmp(k->user, h->user->record->name);
}

void holders_init(struct tree *holders)
{
	holders->compare = holder_compare;
}

/* Nothing checks that a stored list of roles is sorted, so a role may come twice. */
static void add_holder(struct tree *holders, const struct account *user, const char *role)
{
	const struct holder_key key = { role, user->record->name };
	const size_t size = strlen(role) + 1;
	struct holder *h;

	if (tree_find(holders, &key))
		return;
	h = allocate(sizeof(*h) + size);
	h->user = user;
	memcpy(h->role, role, size);
	tree_insert(holders, &key, &h->node);
}

static void remove_holder(struct tree *holders, const struct account *user, const char *role)
{
	const struct holder_key key = { role, user->record->name };
	struct holder *h = holder_of(tree_find(holders, &key));

	if (h)
		tree_remove(holders, &key);
	free(h);
}

void holders_update(struct tree *holders, const struct account *user, const Kv__Account *old,
		    const Kv__Account *new)
{
	const size_t n_old = old ? old->n_roles : 0, n_new = new ? new->n_roles : 0;
	size_t i = 0, k = 0;

	while (i < n_old || k < n_new) {
		const int order = i == n_old ? 1 : k == n_new ? -1 :
				  strcmp(old->roles[i], new->roles[k]);

		if (order < 0)
			remove_holder(holders, user, old->roles[i]);
		else if (order > 0)
			add_holder(holders, user, new->roles[k]);
		i += order <= 0;
		k += order >= 0;
	}
}

const struct account *holders_next(const struct tree *holders, const char *role,
				   const struct account *after)
{
	const struct holder_key key = { role, after ? after->record->name : "" };
	const struct holder *h = holder_of(tree_ceiling(holders, &key));

	if (h && h->user == after)
		h = holder_of(h->node.next);
	return h && !strcmp(h->role, role) ? h->user : NULL;
}
