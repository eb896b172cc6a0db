// SPDX-License-Identifier: GPL-2.0
/*
 * Memory of groups. A step must not allocate, so it takes chunks from the group's pool. The
 * functions here allocate these chunks, normally in process context.
 */

#include <linux/memcontrol.h>
#include <linux/mm.h>
#include <linux/netlink.h>
#include <linux/sched.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "core/state/reap.h"
#include "group/group.h"
#include "group/stats.h"
#include "memory.h"
#include "slab.h"

/* Maximum number of chunks to add to or take from a pool in one go, under the group's lock. */
#define CHUNKS_AT_ONCE		256

/* The same for each class after a step. This covers the values of a usual datagram. */
#define CHUNKS_AFTER_STEP	64

static struct paxos_chunk *take_spares(struct paxos_pool *pool, u32 left)
{
	struct paxos_chunk *chunks = NULL;
	int c;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++) {
		while (left && paxos_pool_spares(pool, c)) {
			struct paxos_chunk *chunk = paxos_pool_reclaim(pool, c);

			chunk->next = chunks;
			chunks = chunk;
			left--;
		}
	}
	return chunks;
}

/* Frees chunks that may have held values. Only an encrypted group pays for clearing them. */
static void free_used(const struct paxos_group *group, struct paxos_chunk *chunk)
{
	struct paxos_chunk *next;

	if (!READ_ONCE(group->secret)) {
		paxos_slab_free_chunks(chunk);
		return;
	}
	for (; chunk; chunk = next) {
		next = chunk->next;
		kfree_sensitive(chunk);
	}
}

/* Returns the chunks that the pool did not need after all. */
static struct paxos_chunk *give_chunks(struct paxos_pool *pool, enum paxos_chunk_class class,
				       struct paxos_chunk *chunks)
{
	u32 wants = paxos_pool_wants(pool, class);

	while (chunks && wants--) {
		struct paxos_chunk *next = chunks->next;

		paxos_pool_give(pool, class, chunks);
		chunks = next;
	}
	return chunks;
}

/*
 * One round of a refill. The group's lock is not held while chunks are freed or allocated. Sets
 * *@again if there was work to do.
 */
static int refill_once(struct paxos_group *group, gfp_t gfp, u32 most, bool *again)
{
	struct paxos_chunk *spares, *chunks[PAXOS_CHUNK_CLASSES];
	u32 wants[PAXOS_CHUNK_CLASSES];
	struct paxos_pool *pool = &group->pool;
	int c, err = 0;

	*again = false;
	spin_lock_bh(&group->lock);
	if (group->dead) {
		spin_unlock_bh(&group->lock);
		return -ENODEV;
	}
	paxos_pool_drain(pool);
	spares = take_spares(pool, most);
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++) {
		wants[c] = min(paxos_pool_wants(pool, c), most);
		if (wants[c])
			*again = true;
	}
	spin_unlock_bh(&group->lock);

	if (spares)
		*again = true;
	if (!*again)
		return 0;
	free_used(group, spares);
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++) {
		chunks[c] = paxos_slab_alloc_chunks(c, wants[c], gfp);
		if (wants[c] && !chunks[c])
			err = -ENOMEM;
	}

	spin_lock_bh(&group->lock);
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		if (!group->dead)
			chunks[c] = give_chunks(pool, c, chunks[c]);
	paxos_stats_add(group->stats, err ? PAXOS_COUNTER_REFILL_FAILED :
					    PAXOS_COUNTER_REFILLS, 1);
	spin_unlock_bh(&group->lock);
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		paxos_slab_free_chunks(chunks[c]);
	return err;
}

/**
 * paxos_memory_refill - allocate the chunks that the pool needs, and free its spare chunks
 * @group: the group
 * @effort: __GFP_NORETRY or __GFP_RETRY_MAYFAIL: how hard to try if memory is short
 *
 * Context: process.
 * Return: 0, -ENOMEM, or -ENODEV if the group is dead.
 */
int paxos_memory_refill(struct paxos_group *group, gfp_t effort)
{
	struct mem_cgroup *old = set_active_memcg(group->memcg);
	bool again;
	int err;

	do {
		err = refill_once(group, GFP_KERNEL | effort, CHUNKS_AT_ONCE, &again);
		cond_resched();
	} while (!err && again);
	set_active_memcg(old);
	return err;
}

/**
 * paxos_memory_top_up - add a few chunks to the pool, if the host has memory at hand
 * @group: the group
 *
 * Context: bottom halves off, without the group's lock.
 */
void paxos_memory_top_up(struct paxos_group *group)
{
	struct mem_cgroup *old = set_active_memcg(group->memcg);
	bool again;

	refill_once(group, GFP_NOWAIT, CHUNKS_AFTER_STEP, &again);
	set_active_memcg(old);
}

/* Free some trimmed pages for a request that needs their room. Returns false if there are none. */
static bool free_trimmed(struct paxos_group *group)
{
	struct paxos_log *log = &group->core.log;
	bool found;

	spin_lock_bh(&group->lock);
	found = !group->dead && !group->offline && paxos_log_is_trimmed(log);
	if (found) {
		paxos_log_reap(log, PAXOS_REAP_PAGES);
		paxos_pool_drain(&group->pool);
	}
	spin_unlock_bh(&group->lock);
	cond_resched();
	return found;
}

static u32 alloc_values(struct paxos_group *group, u8 kind, const u32 *length, u32 n,
			struct paxos_value **value, bool *full)
{
	u32 i = 0;

	*full = false;
	spin_lock_bh(&group->lock);
	if (!group->dead) {
		paxos_pool_drain(&group->pool);
		for (; i < n; i++) {
			value[i] = paxos_value_alloc(&group->pool, length[i], kind, full);
			if (!value[i])
				break;
		}
	}
	spin_unlock_bh(&group->lock);
	return i;
}

/**
 * paxos_group_values - allocate values
 * @group: the group
 * @kind: enum paxos_kind
 * @length: length of each value in bytes, at most PAXOS_VALUE_MAX
 * @n: number of values; must be small, because they are allocated under the group's lock
 * @value: filled in with the values; their ids and bytes are not set
 * @extack: set to the reason on failure
 *
 * Context: process; the caller must hold its reference to @group until it has released the values.
 * Return: 0 or a negative errno. After an error, no value is allocated.
 */
int paxos_group_values(struct paxos_group *group, u8 kind, const u32 *length, u32 n,
		       struct paxos_value **value, struct netlink_ext_ack *extack)
{
	u32 got = 0, more;
	bool full;

	do {
		if (got)
			paxos_memory_refill(group, __GFP_RETRY_MAYFAIL);
		more = alloc_values(group, kind, &length[got], n - got, &value[got], &full);
		if (!got && !more) {
			paxos_memory_refill(group, __GFP_RETRY_MAYFAIL);
			more = alloc_values(group, kind, length, n, value, &full);
		}
		got += more;
		if (got == n)
			return 0;
	} while (more || free_trimmed(group));
	while (got)
		paxos_value_put(value[--got]);
	if (READ_ONCE(group->dead)) {
		paxos_extack_text(extack, "the group is being deleted");
		return -ENODEV;
	}
	if (full) {
		paxos_extack_text(extack, "the log is full: trim it, or raise its log-size");
		return -ENOSPC;
	}
	paxos_extack_text(extack, "no free memory: try again");
	return -EAGAIN;
}

/**
 * paxos_group_value - allocate a value and copy @bytes into it
 * @group: the group
 * @kind: enum paxos_kind
 * @bytes: the bytes
 * @length: number of bytes, at most PAXOS_VALUE_MAX
 * @extack: set to the reason on failure
 *
 * Context: process; the caller must hold its reference to @group until it has released the value.
 * Return: the value, without an id, or an error pointer.
 */
struct paxos_value *paxos_group_value(struct paxos_group *group, u8 kind, const u8 *bytes,
				      u32 length, struct netlink_ext_ack *extack)
{
	struct paxos_value *value;
	int err = paxos_group_values(group, kind, &length, 1, &value, extack);

	if (err)
		return ERR_PTR(err);
	paxos_value_write(value, 0, bytes, length);
	return value;
}

/**
 * paxos_memory_alloc_dir - allocate the directory that points to a log's pages of slots
 * @size: number of entries
 *
 * Context: process.
 * Return: the directory, filled with zeros, or NULL.
 */
struct paxos_slot **paxos_memory_alloc_dir(u32 size)
{
	return kvcalloc(size, sizeof(struct paxos_slot *), GFP_KERNEL_ACCOUNT | __GFP_NOWARN);
}

/* Removes unused chunks from the pool while the pool has more than @log_size bytes. */
static struct paxos_chunk *take_excess(struct paxos_pool *pool, u64 log_size)
{
	struct paxos_chunk *chunks = NULL;
	unsigned int left = CHUNKS_AT_ONCE;
	int c;

	for (c = PAXOS_CHUNK_CLASSES - 1; c >= 0; c--) {
		while (left && pool->given > log_size) {
			struct paxos_chunk *chunk = paxos_pool_reclaim(pool, c);

			if (!chunk)
				break;
			chunk->next = chunks;
			chunks = chunk;
			left--;
		}
	}
	return chunks;
}

static int shrink_log(struct paxos_group *group, u64 log_size, struct netlink_ext_ack *extack)
{
	struct paxos_pool *pool = &group->pool;
	struct paxos_chunk *chunks = NULL;
	u64 old = pool->limit, used;

	while (free_trimmed(group))
		;
	do {
		spin_lock_bh(&group->lock);
		paxos_pool_drain(pool);
		used = pool->used;
		/*
		 * Lower the limit only if the contents of the log fit. If they do not fit, the
		 * shrink will fail anyway, and a lower limit would meanwhile make other allocations
		 * fail.
		 */
		if (used <= log_size) {
			paxos_pool_set_limit(pool, log_size);
			chunks = take_excess(pool, log_size);
		}
		if (used > log_size || (!chunks && pool->given > log_size)) {
			paxos_pool_set_limit(pool, old);
			chunks = NULL;
		}
		spin_unlock_bh(&group->lock);
		free_used(group, chunks);
		cond_resched();
	} while (chunks);
	if (READ_ONCE(pool->limit) == log_size)
		return 0;
	paxos_extack_format(extack, "the log holds more than the new log-size: trim it first",
			    "the log holds %llu bytes, more than log-size %llu: trim it first",
			    used, log_size);
	return -EBUSY;
}

static int grow_log(struct paxos_group *group, u64 log_size)
{
	struct paxos_log *log = &group->core.log;
	struct paxos_slot **dir = NULL;
	u32 dir_size = paxos_log_dir_size(log_size, log->window);

	/* Only the holder of the namespace's mutex changes dir_size. */
	if (dir_size > log->dir_size) {
		dir = paxos_memory_alloc_dir(dir_size);
		if (!dir)
			return -ENOMEM;
	}
	spin_lock_bh(&group->lock);
	if (dir)
		dir = paxos_log_move(log, dir, dir_size);
	paxos_pool_set_limit(&group->pool, log_size);
	spin_unlock_bh(&group->lock);
	kvfree(dir);
	return 0;
}

/**
 * paxos_memory_resize - change the memory limit of a group's log
 * @group: the group
 * @log_size: new limit in bytes; the caller has checked that it is enough for one window of
 *	instances
 * @extack: set to the reason on failure
 *
 * Context: process, under the namespace's mutex.
 * Return: 0, -ENOMEM, or -EBUSY if the log holds more than @log_size.
 */
int paxos_memory_resize(struct paxos_group *group, u64 log_size, struct netlink_ext_ack *extack)
{
	if (log_size < group->pool.limit)
		return shrink_log(group, log_size, extack);
	return grow_log(group, log_size);
}
