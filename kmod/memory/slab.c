// SPDX-License-Identifier: GPL-2.0
/* Slab caches for submissions and for chunks. A chunk is a piece of memory in a pool. */

#include <linux/slab.h>
#include <linux/stddef.h>

#include "core/state/state.h"
#include "core/types/value.h"
#include "slab.h"

/* One cache for each size class of chunks. */
static struct kmem_cache *chunk_caches[PAXOS_CHUNK_CLASSES];

static struct kmem_cache *submission_cache;

/* Maximum number of objects that this file collects for one bulk call to the slab allocator. */
#define BATCH	16

static void destroy_chunk_caches(void)
{
	int c;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++) {
		kmem_cache_destroy(chunk_caches[c]);
		chunk_caches[c] = NULL;
	}
}

static int create_chunk_caches(void)
{
	static const char * const name[PAXOS_CHUNK_CLASSES] = {
		[PAXOS_CHUNK_TINY] = "paxos_tiny",
		[PAXOS_CHUNK_SMALL] = "paxos_small",
		[PAXOS_CHUNK_MIDDLE] = "paxos_middle",
		[PAXOS_CHUNK_PAGE] = "paxos_page",
	};
	int c;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++) {
		u32 size = paxos_pool_chunk_size(c), head = 0;

		/*
		 * With hardened usercopy, the first @head bytes of a chunk cannot be copied from or
		 * to userspace. In a chunk that holds a value, these bytes are the header of the
		 * value.
		 */
		if (c != PAXOS_CHUNK_PAGE)
			head = offsetof(struct paxos_value, bytes);
		chunk_caches[c] = kmem_cache_create_usercopy(name[c], size, 0, SLAB_ACCOUNT, head,
							     size - head, NULL);
		if (!chunk_caches[c]) {
			destroy_chunk_caches();
			return -ENOMEM;
		}
	}
	return 0;
}

/**
 * paxos_slab_free_chunks - free chunks
 * @chunk: list of chunks, or NULL
 *
 * Context: any.
 */
void paxos_slab_free_chunks(struct paxos_chunk *chunk)
{
	while (chunk) {
		struct paxos_chunk *next = chunk->next;

		kfree(chunk);
		chunk = next;
	}
}

/**
 * paxos_slab_alloc_chunks - allocate chunks
 * @class: class of the chunks
 * @n: number of chunks
 * @gfp: GFP_NOWAIT, or GFP_KERNEL with __GFP_NORETRY or __GFP_RETRY_MAYFAIL
 *
 * Does not invoke the OOM killer, because a failure is harmless: a pool that gets no memory merely
 * refuses new values.
 *
 * Context: process; with GFP_NOWAIT, any except hard interrupts.
 * Return: a list of at most @n chunks, shorter if memory is short; NULL = none.
 */
struct paxos_chunk *paxos_slab_alloc_chunks(enum paxos_chunk_class class, u32 n, gfp_t gfp)
{
	const gfp_t flags = gfp | __GFP_ACCOUNT | __GFP_NOMEMALLOC | __GFP_NOWARN;
	struct paxos_chunk *chunks = NULL;
	void *got[BATCH];

	while (n) {
		size_t want = min_t(u32, n, BATCH);

		if (!kmem_cache_alloc_bulk(chunk_caches[class], flags, want, got))
			break;
		n -= want;
		while (want--) {
			struct paxos_chunk *chunk = got[want];

			chunk->next = chunks;
			chunks = chunk;
		}
	}
	return chunks;
}

/**
 * paxos_slab_free_bulk - free the memory of submissions, but not their values
 * @memory: the submissions
 * @n: number of submissions, at least 1
 *
 * Context: any.
 */
void paxos_slab_free_bulk(void **memory, u32 n)
{
	if (n > 1)
		kmem_cache_free_bulk(submission_cache, n, memory);
	else
		kmem_cache_free(submission_cache, *memory);
}

/**
 * paxos_slab_free_submissions - free submissions and drop the references to their values
 * @first: list of submissions, linked by their field @next, or NULL
 *
 * Context: any, not under the group's lock; the caller keeps the group valid, because the values
 * are in the group's pool.
 */
void paxos_slab_free_submissions(struct paxos_submission *first)
{
	void *memory[BATCH] __uninitialized;
	u32 n = 0;

	while (first) {
		memory[n++] = first;
		paxos_value_put(first->value);
		first = first->next;
		if (n == BATCH || !first) {
			paxos_slab_free_bulk(memory, n);
			n = 0;
		}
	}
}

/**
 * paxos_slab_alloc_bulk - allocate memory for submissions
 * @memory: set to the submissions, which are not initialized
 * @n: number of submissions, at least 1
 *
 * Context: process.
 * Return: true on success. If there is not enough memory, allocates nothing and returns false.
 */
bool paxos_slab_alloc_bulk(void **memory, u32 n)
{
	if (n > 1)
		return kmem_cache_alloc_bulk(submission_cache, GFP_KERNEL_ACCOUNT, n, memory);
	*memory = kmem_cache_alloc(submission_cache, GFP_KERNEL_ACCOUNT);
	return *memory;
}

/**
 * paxos_slab_init - create the slab caches
 *
 * Return: 0 or -ENOMEM.
 */
int paxos_slab_init(void)
{
	int err = create_chunk_caches();

	if (err)
		return err;
	submission_cache = KMEM_CACHE(paxos_submission, SLAB_ACCOUNT);
	if (submission_cache)
		return 0;
	destroy_chunk_caches();
	return -ENOMEM;
}

/**
 * paxos_slab_uninit - destroy the slab caches, which must be empty
 */
void paxos_slab_uninit(void)
{
	kmem_cache_destroy(submission_cache);
	destroy_chunk_caches();
}
