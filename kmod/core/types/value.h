/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Values: the entries of the log. A value has a reference count, and its bytes are in chunks of a
 * pool. Once all bytes are written, the value does not change any more.
 */
#ifndef _PAXOS_CORE_VALUE_H
#define _PAXOS_CORE_VALUE_H

#include "pool.h"

/**
 * struct paxos_vid - the id of a value
 * @client: client that made the value, 0 = the value is a no-op
 * @sequence: number that the client assigned to the value
 * @digest: SipHash-1-3 of kind, length and bytes, keyed with the identity that the group had before
 *	any recovery
 */
struct paxos_vid {
	u64 client;
	u64 sequence;
	u64 digest;
};

#define PAXOS_VALUE_PAGES	(PAXOS_VALUE_MAX / 4096)

/**
 * struct paxos_value - a value and its bytes
 * @pool: pool that the value's chunks belong to
 * @node: entry in the pool's list of released values
 * @id: id of the value
 * @ref: number of references
 * @length: length in bytes
 * @kind: enum paxos_kind
 * @class: size class of the chunk that holds this struct, enum paxos_chunk_class
 * @pages: number of pages that hold the bytes, 0 = the bytes are in @bytes
 * @source: member that has submitted it to this leader and keeps the bytes, 0 = none
 * @head: kind and length, which are hashed together with the bytes
 * @bytes: the bytes of a short value; they may continue past the end of this struct, into the rest
 *	of the chunk
 * @page: pages with the bytes of a long value
 */
struct paxos_value {
	struct paxos_pool *pool;
	struct llist_node node;
	struct paxos_vid id;
	struct paxos_ref ref;
	u32 length;
	u8 kind;
	u8 class;
	u8 pages;
	u8 source;
	__be64 head;
	union {
		u8 bytes[8];
		u8 *page[PAXOS_VALUE_PAGES];
	};
};

static inline bool paxos_vid_equal(const struct paxos_vid *a, const struct paxos_vid *b)
{
	return a->client == b->client && a->sequence == b->sequence &&
	       a->digest == b->digest;
}

/* Get the number of FRAGMENT messages that a value needs. An empty value needs one, too. */
static inline u32 paxos_value_fragments(u32 length)
{
	return length ? DIV_ROUND_UP(length, PAXOS_WIRE_FRAGMENT_SIZE) : 1;
}

static inline u32 paxos_value_fragment_length(u32 length, u32 index)
{
	return min_t(u32, length - index * PAXOS_WIRE_FRAGMENT_SIZE, PAXOS_WIRE_FRAGMENT_SIZE);
}

/* Take another reference to a value. Does nothing if @value is NULL. */
static inline struct paxos_value *paxos_value_get(struct paxos_value *value)
{
	if (value)
		paxos_ref_get(&value->ref);
	return value;
}

/**
 * paxos_value_put - release a reference
 * @value: the value, or NULL
 *
 * Releasing the last reference only puts the value on a list, so this function needs no lock.
 * Later, paxos_pool_drain() frees the value's chunks under the group's lock.
 *
 * Context: any, with or without the group's lock; the pool must still exist.
 */
static inline void paxos_value_put(struct paxos_value *value)
{
	if (value && paxos_ref_put(&value->ref))
		llist_add(&value->node, &value->pool->returned);
}

/* Get the length of the longest value that one chunk holds. */
static inline size_t paxos_value_room(enum paxos_chunk_class class)
{
	return paxos_pool_chunk_size(class) - offsetof(struct paxos_value, bytes);
}

/* Get the bytes that a value takes from its pool. */
static inline size_t paxos_value_memory(const struct paxos_value *value)
{
	return paxos_pool_chunk_size(value->class) + value->pages * PAXOS_CHUNK_PAGE_SIZE;
}

/* Get the bytes of a value that has no pages. */
static inline u8 *paxos_value_short(struct paxos_value *value)
{
	return (u8 *)value + offsetof(struct paxos_value, bytes);
}

/* The bytes and the page pointers need no clearing: they are written before they are read. */
static inline void paxos_value_init(struct paxos_value *value, struct paxos_pool *pool,
				    enum paxos_chunk_class class, u32 length, u8 kind)
{
	memset(&value->id, 0, sizeof(value->id));
	value->pool = pool;
	paxos_ref_set(&value->ref, 1);
	value->length = length;
	value->kind = kind;
	value->class = (u8)class;
	value->pages = 0;
	value->source = 0;
}

struct paxos_value *paxos_value_alloc_any(struct paxos_pool *pool, u32 length, u8 kind, bool *full);

/**
 * paxos_value_alloc - make a value with room for its bytes
 * @pool: pool for its chunks
 * @length: length in bytes, 0 to PAXOS_VALUE_MAX
 * @kind: enum paxos_kind
 * @full: after a failure, tells the caller whether the pool is at its limit; may be NULL
 *
 * A small chunk stands in for a tiny one if none is free.
 *
 * Context: any, under the group's lock.
 * Return: the value with one reference and no id yet, or NULL.
 */
static inline struct paxos_value *paxos_value_alloc(struct paxos_pool *pool, u32 length, u8 kind,
						    bool *full)
{
	struct paxos_value *value;

	if (length > paxos_value_room(PAXOS_CHUNK_TINY) || !pool->free[PAXOS_CHUNK_TINY])
		return paxos_value_alloc_any(pool, length, kind, full);
	value = paxos_pool_take(pool, PAXOS_CHUNK_TINY);
	paxos_value_init(value, pool, PAXOS_CHUNK_TINY, length, kind);
	return value;
}

void paxos_value_free(struct paxos_value *value);
void paxos_pool_drain_all(struct paxos_pool *pool);
u8 *paxos_value_fragment(struct paxos_value *value, u32 index);
void paxos_value_write(struct paxos_value *value, u32 offset, const u8 *src, u32 length);
void paxos_value_read(struct paxos_value *value, u32 offset, u8 *dst, u32 length);
u64 paxos_value_digest(struct paxos_value *value, const u8 identity[16]);
u64 paxos_value_fill(struct paxos_value *value, const u8 *bytes, const u8 identity[16]);

/* Do the bytes of a complete value match its digest? */
static inline bool paxos_value_is_intact(struct paxos_value *value, const u8 identity[16])
{
	return paxos_value_digest(value, identity) == value->id.digest;
}

/**
 * paxos_pool_drain - free the chunks of values whose last reference was released
 * @pool: the pool
 *
 * Context: any, under the group's lock.
 */
static inline void paxos_pool_drain(struct paxos_pool *pool)
{
	if (READ_ONCE(pool->returned.first))
		paxos_pool_drain_all(pool);
}

#endif
