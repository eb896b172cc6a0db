/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The pool is the memory of a group. It consists of chunks of four sizes. Each size is called a
 * class. The core takes chunks from the pool and never allocates memory itself. The pool's owner
 * (kmod/memory/memory.c in the module) has a worker that may sleep. This worker adds chunks before
 * they are needed, up to a limit on their total size. P36
 */
#ifndef _PAXOS_CORE_POOL_H
#define _PAXOS_CORE_POOL_H

#include "port.h"

enum paxos_chunk_class {
	PAXOS_CHUNK_TINY,
	PAXOS_CHUNK_SMALL,
	PAXOS_CHUNK_MIDDLE,
	PAXOS_CHUNK_PAGE,
	PAXOS_CHUNK_CLASSES,
};

#define PAXOS_CHUNK_PAGE_SIZE	4096

struct paxos_chunk {
	struct paxos_chunk *next;
};

/**
 * struct paxos_pool - the memory of a group
 * @free: list of free chunks, by class
 * @n_free: number of free chunks, by class
 * @reserve: number of chunks that should be kept free, by class; the number depends on @limit and
 *	@window. It rises when the core needs a chunk of the class and finds none.
 * @returned: list of values that have no references left; paxos_pool_drain() frees their chunks
 * @given: bytes that the owner has added and not taken back
 * @used: bytes of chunks that are in use
 * @limit: the option log-size in bytes; the owner adds no chunk that would raise @given above this
 *	limit
 * @window: the group's window in instances, 0 = not known yet
 *
 * The group's lock protects all fields except @returned.
 */
struct paxos_pool {
	struct paxos_chunk *free[PAXOS_CHUNK_CLASSES];
	u32 n_free[PAXOS_CHUNK_CLASSES];
	u32 reserve[PAXOS_CHUNK_CLASSES];
	struct llist_head returned;
	u64 given;
	u64 used;
	u64 limit;
	u32 window;
};

/**
 * paxos_pool_chunk_size - get the size of a chunk
 * @class: class of the chunk
 *
 * Return: size in bytes.
 */
static inline size_t paxos_pool_chunk_size(enum paxos_chunk_class class)
{
	static const u16 size[PAXOS_CHUNK_CLASSES] = {
		[PAXOS_CHUNK_TINY] = 128,
		[PAXOS_CHUNK_SMALL] = 256,
		[PAXOS_CHUNK_MIDDLE] = 2048,
		[PAXOS_CHUNK_PAGE] = PAXOS_CHUNK_PAGE_SIZE,
	};

	return size[class];
}

static inline void paxos_pool_push(struct paxos_pool *pool, enum paxos_chunk_class class,
				   void *mem)
{
	struct paxos_chunk *chunk = mem;

	chunk->next = pool->free[class];
	pool->free[class] = chunk;
	pool->n_free[class]++;
}

static inline void *paxos_pool_pop(struct paxos_pool *pool, enum paxos_chunk_class class)
{
	struct paxos_chunk *chunk = pool->free[class];

	if (!chunk)
		return NULL;
	pool->free[class] = chunk->next;
	pool->n_free[class]--;
	return chunk;
}

void paxos_pool_ran_dry(struct paxos_pool *pool, enum paxos_chunk_class class);

/**
 * paxos_pool_take - take a chunk into use
 * @pool: the pool
 * @class: class of the chunk
 *
 * Context: any, under the group's lock.
 * Return: the chunk, whose bytes are undefined, or NULL.
 */
static inline void *paxos_pool_take(struct paxos_pool *pool, enum paxos_chunk_class class)
{
	void *chunk = paxos_pool_pop(pool, class);

	if (chunk)
		pool->used += paxos_pool_chunk_size(class);
	else
		paxos_pool_ran_dry(pool, class);
	return chunk;
}

/**
 * paxos_pool_put - free a chunk that was in use
 * @pool: the pool
 * @class: class of the chunk
 * @chunk: the chunk
 *
 * Context: any, under the group's lock.
 */
static inline void paxos_pool_put(struct paxos_pool *pool, enum paxos_chunk_class class,
				  void *chunk)
{
	pool->used -= paxos_pool_chunk_size(class);
	paxos_pool_push(pool, class, chunk);
}

void paxos_pool_init(struct paxos_pool *pool, u64 limit);
void paxos_pool_set_limit(struct paxos_pool *pool, u64 limit);
void paxos_pool_set_window(struct paxos_pool *pool, u32 window);
u32 paxos_pool_wants(const struct paxos_pool *pool, enum paxos_chunk_class class);
u32 paxos_pool_spares(const struct paxos_pool *pool, enum paxos_chunk_class class);
bool paxos_pool_is_low(const struct paxos_pool *pool);
bool paxos_pool_is_cramped(const struct paxos_pool *pool);
bool paxos_pool_wants_worker(const struct paxos_pool *pool);
bool paxos_pool_is_full(const struct paxos_pool *pool, enum paxos_chunk_class class);
void paxos_pool_give(struct paxos_pool *pool, enum paxos_chunk_class class, void *chunk);
void *paxos_pool_reclaim(struct paxos_pool *pool, enum paxos_chunk_class class);

static inline bool paxos_pool_has_reserve(const struct paxos_pool *pool,
					  enum paxos_chunk_class class)
{
	return pool->n_free[class] >= pool->reserve[class] / 2 &&
	       pool->n_free[class] <= 2 * pool->reserve[class];
}

/**
 * paxos_pool_is_steady - is there nothing to add and nothing to take back?
 * @pool: the pool
 *
 * This check runs after every step and is nearly always true. To be fast, it only looks at the
 * number of free chunks.
 *
 * Context: any, under the group's lock.
 * Return: true if, in each class, the number of free chunks is between half the reserve and twice
 * the reserve.
 */
static inline bool paxos_pool_is_steady(const struct paxos_pool *pool)
{
	return paxos_pool_has_reserve(pool, PAXOS_CHUNK_TINY) &&
	       paxos_pool_has_reserve(pool, PAXOS_CHUNK_SMALL) &&
	       paxos_pool_has_reserve(pool, PAXOS_CHUNK_MIDDLE) &&
	       paxos_pool_has_reserve(pool, PAXOS_CHUNK_PAGE);
}

/**
 * paxos_pool_is_nearly_full - is there little room for further values?
 * @pool: the pool
 *
 * Context: any, under the group's lock.
 * Return: true if less than an eighth of the limit is left.
 */
static inline bool paxos_pool_is_nearly_full(const struct paxos_pool *pool)
{
	return pool->used > pool->limit - pool->limit / 8;
}

/* Get the number of pages that are free, or that the owner may still add. */
static inline u64 paxos_pool_pages_left(const struct paxos_pool *pool)
{
	return pool->n_free[PAXOS_CHUNK_PAGE] +
	       (pool->limit - min(pool->given, pool->limit)) / PAXOS_CHUNK_PAGE_SIZE;
}

#endif
