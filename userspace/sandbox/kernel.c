// SPDX-License-Identifier: GPL-2.0
/* The functions of kernel.h and of the core's port that need no node. */
#include <sodium.h>
#include <time.h>

#include "sandbox.h"

#define LEAP_NS	(NSEC_PER_MSEC * 2 * TURN_MS)

struct xa_entry {
	struct xa_entry *next;
	unsigned long index;
	void *item;
};

bool paxos_violated(const char *what, const char *file, int line)
{
	pr_err("%s:%d: violated: %s\n", file, line, what);
	abort();
}

/* The results never leave the sandbox, so they need not equal those of a kernel. */
u64 paxos_siphash(const u64 key[2], const void *data, size_t len)
{
	u64 hash;

	crypto_shorthash_siphash24((u8 *)&hash, data, len, (const u8 *)key);
	return hash;
}

void paxos_blake2s(u8 out[32], const void *data, size_t len)
{
	crypto_generichash(out, 32, data, len, NULL, 0);
}

/* The clock stands still while the process does not run, so a busy host causes no election. */
ktime_t ktime_get_boottime(void)
{
	static ktime_t now = 1000LL * NSEC_PER_MSEC, before;
	struct timespec ts;
	ktime_t real;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	real = 1000LL * NSEC_PER_MSEC * ts.tv_sec + ts.tv_nsec;
	now += min(real - before, LEAP_NS);
	before = real;
	return now;
}

void string_lower(char *to, const char *from)
{
	size_t i;

	for (i = 0; from[i]; i++)
		to[i] = tolower(from[i]);
	to[i] = '\0';
}

void strreplace(char *text, char old, char new)
{
	while ((text = strchr(text, old)))
		*text++ = new;
}

int copy_struct_from_user(void *to, size_t size, const void *from, size_t length)
{
	if (length > size && !sodium_is_zero(from + size, length - size))
		return -E2BIG;
	memcpy(to, from, size);
	return 0;
}

void list_add(struct hlist_node *entry, struct hlist_node *head)
{
	*entry = (struct hlist_node){ head->next, head };
	if (head->next)
		head->next->back = entry;
	head->next = entry;
}

void list_del(struct hlist_node *entry)
{
	if (entry->back)
		entry->back->next = entry->next;
	if (entry->next)
		entry->next->back = entry->back;
	*entry = (struct hlist_node){ };
}

/* The right subtree moves below the last node of the left one. */
void rb_erase(struct rb_node *node, struct rb_root *root)
{
	struct rb_node **end = &node->rb_left, *last = NULL, *parent = node->parent;

	for (; *end; end = &last->rb_right)
		last = *end;
	*end = node->rb_right;
	if (*end)
		(*end)->parent = last;
	if (node->rb_left)
		node->rb_left->parent = parent;
	if (!parent)
		root->rb_node = node->rb_left;
	else if (parent->rb_left == node)
		parent->rb_left = node->rb_left;
	else
		parent->rb_right = node->rb_left;
}

struct rb_node *rb_find(const void *key, const struct rb_root *root,
			int (*compare)(const void *key, const struct rb_node *node))
{
	struct rb_node *node = root->rb_node;
	int order;

	while (node && (order = compare(key, node)))
		node = order < 0 ? node->rb_left : node->rb_right;
	return node;
}

static struct xa_entry **xa_seek(const struct xarray *xa, unsigned long index)
{
	struct xa_entry **at = (struct xa_entry **)&xa->first;

	while (*at && (*at)->index < index)
		at = &(*at)->next;
	return at;
}

/* Get the first item at or above *@index, and set that to its index. */
void *xa_from(const struct xarray *xa, unsigned long *index)
{
	const struct xa_entry *e = *xa_seek(xa, *index);

	if (!e)
		return NULL;
	*index = e->index;
	return e->item;
}

void *xa_load(const struct xarray *xa, unsigned long index)
{
	const struct xa_entry *e = *xa_seek(xa, index);

	return e && e->index == index ? e->item : NULL;
}

int xa_add(struct xarray *xa, unsigned long index, void *item)
{
	struct xa_entry **at = xa_seek(xa, index), *e;

	if (*at && (*at)->index == index)
		return -EBUSY;
	e = malloc(sizeof(*e));
	if (!e)
		return -ENOMEM;
	*e = (struct xa_entry){ *at, index, item };
	*at = e;
	return 0;
}

void xa_erase(struct xarray *xa, unsigned long index)
{
	struct xa_entry **at = xa_seek(xa, index), *e = *at;

	if (!e || e->index != index)
		return;
	*at = e->next;
	free(e);
}
