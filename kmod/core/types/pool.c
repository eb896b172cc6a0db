// SPDX-License-Identifier: GPL-2.0
/* The pool has chunks of four sizes. Its owner adds chunks, and the core takes them. */

#include "pool.h"

/*
 * The pool keeps some chunks of each class free, because a burst of values may need them before the
 * owner's worker can add more. These chunks are the reserve. This table sets the normal size of the
 * reserve.
 *
 * @part: the reserve gets 1/@part of the pool's limit, but no fewer than @least chunks and no more
 *	than @most chunks
 * @least: smallest reserve in chunks; the worker starts only when half of the reserve is used, so
 *	the other half must be enough for the longest value
 * @most: upper bound of the normal reserve in chunks; this many should be enough for one run of the
 *	softirq
 */
static const struct {
	u32 part;
	u32 least;
	u32 most;
} classes[PAXOS_CHUNK_CLASSES] = {
	[PAXOS_CHUNK_TINY]	= { 256, 32, 4096 },
	[PAXOS_CHUNK_SMALL]	= { 128, 64, 4096 },
	[PAXOS_CHUNK_MIDDLE]	= { 32, 16, 512 },
	[PAXOS_CHUNK_PAGE]	= { 128, 16, 512 },
};

/*
 * A large window or a burst can raise the reserve of a class above its normal size, up to the
 * pool's limit divided by MOST_PART.
 */
#define MOST_PART	16

/* The assumed size, in bytes, of a burst of values. It equals the default of window-bytes. */
#define BURST		(8U << 20)

/* If one class has this many spare chunks, the worker runs and takes them back. */
#define MANY_SPARES	256

static_assert(PAXOS_VALUE_MAX / PAXOS_CHUNK_PAGE_SIZE <= 16 / 2,
	      "half of the smallest reserve of pages holds a value");

/**
 * paxos_pool_init - make an empty pool
 * @pool: the pool
 * @limit: bytes that the pool may have
 */
void paxos_pool_init(struct paxos_pool *pool, u64 limit)
{
	memset(pool, 0, sizeof(*pool));
	paxos_pool_set_limit(pool, limit);
}

static u32 largest_reserve(const struct paxos_pool *pool, enum paxos_chunk_class class)
{
	return (u32)(pool->limit / MOST_PART / paxos_pool_chunk_size(class));
}

/*
 * A whole window of short values may arrive at once, and each of them needs a tiny or small chunk.
 * Get the number of chunks to keep free for this case.
 */
static u32 for_window(const struct paxos_pool *pool, enum paxos_chunk_class class)
{
	return class <= PAXOS_CHUNK_SMALL ? min(pool->window, largest_reserve(pool, class)) : 0;
}

/**
 * paxos_pool_set_limit - set the limit, and how many chunks are kept free
 * @pool: the pool
 * @limit: bytes that the pool may have; a pool that is already larger gets no further chunks until
 *	it has shrunk below the limit
 *
 * Context: any, under the group's lock.
 */
void paxos_pool_set_limit(struct paxos_pool *pool, u64 limit)
{
	enum paxos_chunk_class c;

	pool->limit = limit;
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++) {
		u64 part = limit / (classes[c].part * paxos_pool_chunk_size(c));

		pool->reserve[c] = max_t(u32, min_t(u64, part, classes[c].most),
					 classes[c].least);
		pool->reserve[c] = max(pool->reserve[c], for_window(pool, c));
	}
}

/**
 * paxos_pool_set_window - adjust the reserve to the group's window
 * @pool: the pool
 * @window: the window in instances; this many values may arrive before the worker can run
 *
 * Context: any, under the group's lock.
 */
void paxos_pool_set_window(struct paxos_pool *pool, u32 window)
{
	pool->window = window;
	paxos_pool_set_limit(pool, pool->limit);
}

/**
 * paxos_pool_ran_dry - react when the core needs a chunk and no chunk is free
 * @pool: the pool
 * @class: class of the chunk
 *
 * A burst of long values needs more memory than an idle group should keep free. So the reserve
 * starts small, and this function raises it to make room for the next burst.
 *
 * If the pool has reached its limit, a larger reserve would not help, because the owner cannot add
 * chunks. In this case the function resets the reserves of all classes to their normal sizes.
 *
 * Context: any, under the group's lock.
 */
void paxos_pool_ran_dry(struct paxos_pool *pool, enum paxos_chunk_class class)
{
	const u32 burst = BURST / (u32)paxos_pool_chunk_size(class);

	if (paxos_pool_is_full(pool, class))
		paxos_pool_set_limit(pool, pool->limit);
	else
		pool->reserve[class] =
			max(pool->reserve[class], min(largest_reserve(pool, class), burst));
}

/**
 * paxos_pool_wants - get the number of chunks that the owner should add now
 * @pool: the pool
 * @class: class of the chunks
 *
 * Context: any, under the group's lock.
 * Return: number of chunks; adding them does not take the pool above its limit.
 */
u32 paxos_pool_wants(const struct paxos_pool *pool, enum paxos_chunk_class class)
{
	u64 room = pool->limit > pool->given ? pool->limit - pool->given : 0;
	u32 lacks = 0;

	if (pool->n_free[class] < pool->reserve[class])
		lacks = pool->reserve[class] - pool->n_free[class];
	return (u32)min_t(u64, lacks, room / paxos_pool_chunk_size(class));
}

/**
 * paxos_pool_spares - get the number of free chunks that the owner may take back
 * @pool: the pool
 * @class: class of the chunks
 *
 * The pool keeps up to twice as many free chunks as the reserve requires. Without this margin, the
 * worker would add and take back the same chunks all the time.
 *
 * Context: any, under the group's lock.
 * Return: number of chunks.
 */
u32 paxos_pool_spares(const struct paxos_pool *pool, enum paxos_chunk_class class)
{
	/*
	 * After a log was restored from a journal, the pool may be above its limit. In that case
	 * the pool keeps no free chunks.
	 */
	u32 keep = pool->given > pool->limit ? 0 : 2 * pool->reserve[class];

	return pool->n_free[class] > keep ? pool->n_free[class] - keep : 0;
}

/**
 * paxos_pool_is_low - does the pool need chunks soon?
 * @pool: the pool
 *
 * Context: any, under the group's lock.
 * Return: true if some class has fewer free chunks than half its reserve, and the limit allows the
 * owner to add chunks of that class.
 */
bool paxos_pool_is_low(const struct paxos_pool *pool)
{
	enum paxos_chunk_class c;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		if (pool->n_free[c] < pool->reserve[c] / 2 &&
		    paxos_pool_wants(pool, c))
			return true;
	return false;
}

/* Is some class low, while the limit lets the owner add no chunk to it? */
bool paxos_pool_is_cramped(const struct paxos_pool *pool)
{
	enum paxos_chunk_class c;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		if (pool->n_free[c] < pool->reserve[c] / 2 && paxos_pool_is_full(pool, c))
			return true;
	return false;
}

/*
 * Returns true if the pool has reached its limit, one class is low, and another class has spare
 * chunks. The worker can then take the spare chunks back, which makes room for chunks of the low
 * class. That class may never get empty, because a long value takes all its pages or none.
 */
static bool is_lopsided(const struct paxos_pool *pool)
{
	enum paxos_chunk_class c;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		if (paxos_pool_spares(pool, c))
			return paxos_pool_is_cramped(pool);
	return false;
}

/**
 * paxos_pool_wants_worker - should the owner's worker run?
 * @pool: the pool, for which paxos_pool_is_steady() has returned false
 *
 * Context: any, under the group's lock.
 * Return: true if the worker has enough work: chunks to add, or spare chunks to take back.
 */
bool paxos_pool_wants_worker(const struct paxos_pool *pool)
{
	enum paxos_chunk_class c;

	if (paxos_pool_is_low(pool) || is_lopsided(pool))
		return true;
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		if (paxos_pool_spares(pool, c) >= MANY_SPARES)
			return true;
	return false;
}

/**
 * paxos_pool_is_full - would one more chunk take the pool above its limit?
 * @pool: the pool
 * @class: class of the chunk
 *
 * Context: any, under the group's lock.
 * Return: true if it would. Suppose that the caller has found no free chunk. Then true means that
 * the log is full, and false means that the worker will add chunks soon.
 */
bool paxos_pool_is_full(const struct paxos_pool *pool, enum paxos_chunk_class class)
{
	return pool->given + paxos_pool_chunk_size(class) > pool->limit;
}

/**
 * paxos_pool_give - add a chunk to the pool
 * @pool: the pool
 * @class: class of the chunk
 * @chunk: paxos_pool_chunk_size() bytes, aligned as by malloc()
 *
 * Context: any, under the group's lock.
 */
void paxos_pool_give(struct paxos_pool *pool, enum paxos_chunk_class class, void *chunk)
{
	pool->given += paxos_pool_chunk_size(class);
	paxos_pool_push(pool, class, chunk);
}

/**
 * paxos_pool_reclaim - take a free chunk back from the pool
 * @pool: the pool
 * @class: class of the chunk
 *
 * Context: any, under the group's lock.
 * Return: the chunk, which belongs to the caller now, or NULL if none is free.
 */
void *paxos_pool_reclaim(struct paxos_pool *pool, enum paxos_chunk_class class)
{
	void *chunk = paxos_pool_pop(pool, class);

	if (chunk)
		pool->given -= paxos_pool_chunk_size(class);
	return chunk;
}
