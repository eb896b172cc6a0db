// SPDX-License-Identifier: GPL-2.0
/* See pool.h. */
#include <stdlib.h>

#include "pool.h"

#define GRAIN	32
#define LARGEST	KIB

struct block {
	struct block *next;
	size_t size;	/* of @bytes */
	max_align_t bytes[];
};

static __thread struct block *spare[LARGEST / GRAIN + 1];
static __thread size_t allowance;

void pool_allow(size_t bytes)
{
	allowance += bytes;
}

void *pool_take(size_t size)
{
	const size_t grains = size / GRAIN + 1;
	struct block *b = grains < ARRAY_SIZE(spare) ? spare[grains] : NULL;

	if (b) {
		spare[grains] = b->next;
		allowance += b->size;
	} else {
		/* Without an allowance, a sanitizer sees the exact end of the block. */
		size = allowance && size < LARGEST ? grains * GRAIN : size;
		b = reallocate(NULL, sizeof(*b) + size);
		b->size = size;
	}
	return b->bytes;
}

void *pool_resize(void *memory, size_t size)
{
	void *new = pool_take(size);

	if (memory)
		memcpy(new, memory, MIN(size, container_of(memory, struct block, bytes)->size));
	pool_give(memory);
	return new;
}

void pool_give(void *memory)
{
	struct block *b;

	if (!memory)
		return;
	b = container_of(memory, struct block, bytes);
	if (b->size > LARGEST || b->size % GRAIN || b->size >= allowance)
		return free(b);
	allowance -= b->size;
	b->next = spare[b->size / GRAIN];
	spare[b->size / GRAIN] = b;
}
