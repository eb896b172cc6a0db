// SPDX-License-Identifier: GPL-2.0
/* Values. A value has a reference count, and keeps its bytes in chunks from a pool. */

#include "digest.h"
#include "lanes.h"
#include "value.h"

#define INLINE_OFFSET	offsetof(struct paxos_value, bytes)

static_assert(sizeof(struct paxos_value) <= 128, "a value's head fits a tiny chunk");
static_assert(PAXOS_CHUNK_PAGE_SIZE % PAXOS_WIRE_FRAGMENT_SIZE == 0, "no fragment crosses a page");
static_assert(offsetof(struct paxos_value, head) + 8 == INLINE_OFFSET,
	      "head and bytes are hashed in one piece");
static_assert(PAXOS_VALUE_MAX / PAXOS_WIRE_FRAGMENT_SIZE <= 32,
	      "the mask of a FETCH has a bit for each fragment");

static struct paxos_value *no_value(const struct paxos_pool *pool, enum paxos_chunk_class class,
				    bool *full)
{
	if (full)
		*full = paxos_pool_is_full(pool, class);
	return NULL;
}

static struct paxos_value *with_pages(struct paxos_value *value, u32 pages, bool *full)
{
	struct paxos_pool *pool = value->pool;

	while (value->pages < pages) {
		u8 *page = paxos_pool_take(pool, PAXOS_CHUNK_PAGE);

		if (!page) {
			paxos_value_free(value);
			return no_value(pool, PAXOS_CHUNK_PAGE, full);
		}
		value->page[value->pages++] = page;
	}
	return value;
}

/* Like paxos_value_alloc(), if that finds no tiny chunk that holds the whole value. */
struct paxos_value *paxos_value_alloc_any(struct paxos_pool *pool, u32 length, u8 kind, bool *full)
{
	enum paxos_chunk_class class = PAXOS_CHUNK_SMALL;
	struct paxos_value *value;
	u32 pages = 0;

	if (PAXOS_VIOLATED(length > PAXOS_VALUE_MAX))
		return NULL;
	if (length > paxos_value_room(PAXOS_CHUNK_MIDDLE))
		pages = DIV_ROUND_UP(length, PAXOS_CHUNK_PAGE_SIZE);
	else if (length > paxos_value_room(PAXOS_CHUNK_SMALL))
		class = PAXOS_CHUNK_MIDDLE;
	if (pages && pool->free[PAXOS_CHUNK_TINY])
		class = PAXOS_CHUNK_TINY;

	value = paxos_pool_take(pool, class);
	if (!value)
		return no_value(pool, class, full);
	paxos_value_init(value, pool, class, length, kind);
	return pages ? with_pages(value, pages, full) : value;
}

/**
 * paxos_value_free - free the chunks of a value
 * @value: a value without references
 *
 * Context: any, under the group's lock.
 */
void paxos_value_free(struct paxos_value *value)
{
	struct paxos_pool *pool = value->pool;

	while (value->pages)
		paxos_pool_put(pool, PAXOS_CHUNK_PAGE, value->page[--value->pages]);
	paxos_pool_put(pool, value->class, value);
}

/**
 * paxos_value_fragment - get the bytes of a fragment
 * @value: the value
 * @index: number of the fragment, below paxos_value_fragments()
 *
 * Return: pointer to the first byte of the fragment. The bytes of a fragment are contiguous.
 */
u8 *paxos_value_fragment(struct paxos_value *value, u32 index)
{
	u32 offset = index * PAXOS_WIRE_FRAGMENT_SIZE;

	if (!value->pages)
		return (u8 *)value + INLINE_OFFSET + offset;
	return value->page[offset / PAXOS_CHUNK_PAGE_SIZE] + offset % PAXOS_CHUNK_PAGE_SIZE;
}

static u32 contiguous_length(struct paxos_value *value, u32 offset, u32 length)
{
	if (!value->pages)
		return length;
	return min_t(u32, length, PAXOS_CHUNK_PAGE_SIZE - offset % PAXOS_CHUNK_PAGE_SIZE);
}

static u8 *byte_at(struct paxos_value *value, u32 offset)
{
	return paxos_value_fragment(value, offset / PAXOS_WIRE_FRAGMENT_SIZE) +
	       offset % PAXOS_WIRE_FRAGMENT_SIZE;
}

/**
 * paxos_value_write - copy bytes into a value that is being made
 * @value: the value
 * @offset: offset in the value
 * @src: the bytes
 * @length: number of bytes; @offset + @length is at most the value's length
 */
__flatten
void paxos_value_write(struct paxos_value *value, u32 offset, const u8 *src, u32 length)
{
	if (PAXOS_VIOLATED(offset > value->length || length > value->length - offset))
		return;
	while (length) {
		u32 n = contiguous_length(value, offset, length);

		memcpy(byte_at(value, offset), src, n);
		src += n;
		offset += n;
		length -= n;
	}
}

/**
 * paxos_value_read - copy bytes out of a value
 * @value: the value
 * @offset: offset in the value
 * @dst: destination of the bytes
 * @length: number of bytes; @offset + @length is at most the value's length
 *
 * Context: any; the caller has a reference, so this needs no lock.
 */
__flatten
void paxos_value_read(struct paxos_value *value, u32 offset, u8 *dst, u32 length)
{
	if (PAXOS_VIOLATED(offset > value->length || length > value->length - offset))
		return;
	while (length) {
		u32 n = contiguous_length(value, offset, length);

		memcpy(dst, byte_at(value, offset), n);
		dst += n;
		offset += n;
		length -= n;
	}
}

static noinline u64 digest_fragments(struct paxos_value *value, const u8 identity[16])
{
	__be64 hash[1 + PAXOS_VALUE_MAX / PAXOS_WIRE_FRAGMENT_SIZE] __uninitialized;
	u32 fragments = DIV_ROUND_UP(value->length, PAXOS_WIRE_FRAGMENT_SIZE);
	u32 i = 0;

	hash[0] = value->head;
	if (value->pages)
		i = paxos_lanes_hash(identity, value->page,
				     value->length / PAXOS_WIRE_FRAGMENT_SIZE, hash + 1);
	for (; i < fragments; i++) {
		const u32 length = paxos_value_fragment_length(value->length, i);

		hash[1 + i] = cpu_to_be64(paxos_digest_bytes(identity,
							     paxos_value_fragment(value, i),
							     length));
	}
	return paxos_digest_bytes(identity, hash, (1 + fragments) * sizeof(hash[0]));
}

/**
 * paxos_value_digest - compute the digest of a complete value
 * @value: the value
 * @identity: key of the hash: the identity that the group had before any recovery, see
 *	&paxos_descent.origin
 *
 * The digest is paxos_digest_bytes() of kind, length and bytes. If the value has several fragments,
 * each fragment is hashed separately, and these hashes are used instead of the bytes. So the bytes
 * of a long value need not be contiguous in memory.
 *
 * Return: the digest.
 */
u64 paxos_value_digest(struct paxos_value *value, const u8 identity[16])
{
	value->head = cpu_to_be64((u64)value->kind << 32 | value->length);
	if (value->length > PAXOS_WIRE_FRAGMENT_SIZE)
		return digest_fragments(value, identity);
	return paxos_digest_bytes(identity, &value->head, sizeof(value->head) + value->length);
}

/**
 * paxos_value_fill - copy the bytes into a short value, and compute its digest
 * @value: the value
 * @bytes: all bytes of the value; they must fit into one fragment
 * @identity: the same as in paxos_value_digest()
 *
 * Return: the same as paxos_value_digest().
 */
u64 paxos_value_fill(struct paxos_value *value, const u8 *bytes, const u8 identity[16])
{
	if (!value->length)
		return paxos_value_digest(value, identity);
	value->head = cpu_to_be64((u64)value->kind << 32 | value->length);
	return paxos_digest_copy(identity, value->head, value->bytes, bytes, value->length);
}

/**
 * paxos_pool_drain_all - free the chunks of released values, see paxos_pool_drain()
 * @pool: the pool
 *
 * Context: any, under the group's lock.
 */
void paxos_pool_drain_all(struct paxos_pool *pool)
{
	struct llist_node *node = llist_del_all(&pool->returned);

	while (node) {
		struct paxos_value *value = llist_entry(node, struct paxos_value, node);

		node = node->next;
		paxos_value_free(value);
	}
}
