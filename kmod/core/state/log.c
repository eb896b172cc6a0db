// SPDX-License-Identifier: GPL-2.0
/*
 * The log: one slot for each instance. Slots are allocated in pages, and a ring of pointers leads
 * to the pages. A slot is never evicted to make room.
 */

#include "chain.h"
#include "log.h"
#include "types/digest.h"

static_assert(sizeof(struct paxos_slot) * PAXOS_SLOTS_PER_PAGE <= PAXOS_CHUNK_PAGE_SIZE,
	      "a page holds its slots");
static_assert(offsetof(struct paxos_reassembly, value) >= sizeof(u64),
	      "a slot's total does not look like a reassembly");

/**
 * paxos_log_dir_size - get the length of the ring
 * @log_size: limit of the pool in bytes
 * @window: number of instances above the decided prefix that may be in progress
 *
 * The ring needs an entry for each page of slots. The pages up to the decided prefix are all
 * allocated from the pool, so @log_size limits their number. Above the decided prefix, @window
 * limits the number of pages.
 *
 * Return: number of pages, a power of two.
 */
u32 paxos_log_dir_size(u64 log_size, u32 window)
{
	u64 pages = log_size / PAXOS_CHUNK_PAGE_SIZE + window / PAXOS_SLOTS_PER_PAGE + 2;
	u32 size = 1;

	while (size < pages)
		size *= 2;
	return size;
}

/**
 * paxos_log_init - make an empty log
 * @log: the log
 * @pool: pool for its pages
 * @dir: zeroed memory for the ring
 * @dir_size: length of the ring, from paxos_log_dir_size()
 *
 * The caller sets @window and @window_bytes of the log afterwards.
 */
void paxos_log_init(struct paxos_log *log, struct paxos_pool *pool,
		    struct paxos_slot **dir, u32 dir_size)
{
	memset(log, 0, sizeof(*log));
	log->pool = pool;
	log->dir = dir;
	log->dir_size = dir_size;
	log->limit = PAXOS_LOG_NO_LIMIT;
}

/* Take a page from the pool, and return the slot that @instance has in this page. */
static struct paxos_slot *slot_of_new_page(struct paxos_log *log, u64 instance,
					   enum paxos_reason *reason)
{
	const u64 page = paxos_log_page(instance);
	struct paxos_slot *slot = paxos_pool_take(log->pool, PAXOS_CHUNK_PAGE);

	if (!slot) {
		*reason = paxos_pool_is_full(log->pool, PAXOS_CHUNK_PAGE) ?
			PAXOS_REASON_FULL : PAXOS_REASON_POOL_EMPTY;
		return NULL;
	}
	memset(slot, 0, PAXOS_CHUNK_PAGE_SIZE);
	*paxos_log_page_entry(log, page) = slot;
	log->head = max(log->head, page + 1);
	slot += (instance - 1) % PAXOS_SLOTS_PER_PAGE;
	slot->instance = instance;
	log->top = max(log->top, instance);
	return slot;
}

/**
 * paxos_log_slot - get the slot of an instance, or make one
 * @log: the log
 * @instance: the instance
 * @reason: set if there is no slot: TRIMMED, WINDOW, FULL or POOL_EMPTY
 *
 * Context: any, under the group's lock.
 * Return: the slot, or NULL.
 */
struct paxos_slot *paxos_log_slot(struct paxos_log *log, u64 instance,
				  enum paxos_reason *reason)
{
	struct paxos_slot *slot;

	if (instance <= log->trim) {
		*reason = PAXOS_REASON_TRIMMED;
		return NULL;
	}
	if (instance > paxos_log_window_end(log)) {
		*reason = PAXOS_REASON_WINDOW;
		return NULL;
	}
	/*
	 * Trimmed pages are freed only a few at a time. So this instance may need a ring entry that
	 * a trimmed page still occupies.
	 */
	if (paxos_log_page(instance) - log->tail >= log->dir_size) {
		*reason = PAXOS_REASON_POOL_EMPTY;
		return NULL;
	}
	slot = *paxos_log_page_entry(log, paxos_log_page(instance));
	if (!slot)
		return slot_of_new_page(log, instance, reason);
	slot += (instance - 1) % PAXOS_SLOTS_PER_PAGE;
	if (PAXOS_VIOLATED(slot->instance && slot->instance != instance)) {
		*reason = PAXOS_REASON_POOL_EMPTY;
		return NULL;
	}
	slot->instance = instance;
	log->top = max(log->top, instance);
	return slot;
}

/*
 * Check that the slot has no value other than @value. A slot without any value passes the check. A
 * slot with a reassembly never passes.
 */
static bool has_no_other(const struct paxos_slot *slot, const struct paxos_value *value)
{
	return !slot->reassembly.value && (!slot->vval || slot->vval == value) &&
	       (!slot->chosen || slot->chosen == value);
}

/* Replace one value of a slot, and keep log->open_bytes up to date. */
static void swap_values(struct paxos_log *log, struct paxos_slot *slot,
			struct paxos_value **field, struct paxos_value *value)
{
	bool open = slot->instance > log->prefix;
	struct paxos_value *old = *field;

	if (old == value)
		return;
	if (open)
		log->open_bytes -= paxos_log_slot_bytes(slot);
	*field = paxos_value_get(value);
	if (open)
		log->open_bytes += paxos_log_slot_bytes(slot);
	paxos_value_put(old);
}

/**
 * paxos_log_set_vote - record a vote
 * @log: the log
 * @slot: slot of the instance
 * @ballot: ballot of the vote; it must be higher than the ballot of the last vote
 * @value: the value; the slot takes a reference
 *
 * P2, P4: ballot and value change together, and the ballot never falls.
 */
void paxos_log_set_vote(struct paxos_log *log, struct paxos_slot *slot, u64 ballot,
			struct paxos_value *value)
{
	if (PAXOS_VIOLATED(ballot <= slot->vbal))
		return;
	slot->vbal = ballot;
	/* In nearly all cases the slot has no value yet. */
	if (value && paxos_log_is_bare(slot)) {
		if (slot->instance > log->prefix)
			log->open_bytes += value->length;
		slot->vval = paxos_value_get(value);
		return;
	}
	swap_values(log, slot, &slot->vval, value);
}

/**
 * paxos_log_set_reassembly - begin, replace or end a reassembly
 * @log: the log
 * @slot: slot of the instance
 * @reassembly: the new reassembly, NULL = end the present one
 */
void paxos_log_set_reassembly(struct paxos_log *log, struct paxos_slot *slot,
			      const struct paxos_reassembly *reassembly)
{
	/* It would overwrite the slot's total. */
	if (PAXOS_VIOLATED(slot->instance <= log->prefix))
		return;
	swap_values(log, slot, &slot->reassembly.value, reassembly ? reassembly->value : NULL);
	if (reassembly) {
		struct paxos_value *value = slot->reassembly.value;

		slot->reassembly = *reassembly;
		slot->reassembly.value = value;
	} else {
		memset(&slot->reassembly, 0, sizeof(slot->reassembly));
	}
}

/**
 * paxos_log_set_chosen - record the chosen value
 * @log: the log
 * @slot: slot of the instance; it must not have a chosen value yet
 * @value: the value; the slot takes a reference
 *
 * P17, P18a: the chosen value is written a single time. It is stored separately from the vote.
 */
void paxos_log_set_chosen(struct paxos_log *log, struct paxos_slot *slot,
			  struct paxos_value *value)
{
	if (PAXOS_VIOLATED(slot->chosen))
		return;
	/*
	 * In nearly all cases, this node has either voted for the chosen value, or has not voted at
	 * all.
	 */
	if (has_no_other(slot, value)) {
		if (!slot->vval && slot->instance > log->prefix)
			log->open_bytes += value->length;
		slot->chosen = paxos_value_get(value);
		return;
	}
	swap_values(log, slot, &slot->chosen, value);
}

/**
 * paxos_log_restore - put a vote from the journal back into its slot
 * @log: the log
 * @slot: slot of the instance
 * @ballot: ballot of the vote, 0 = none
 * @value: the value, NULL = none; the slot takes a reference
 */
void paxos_log_restore(struct paxos_log *log, struct paxos_slot *slot, u64 ballot,
		       struct paxos_value *value)
{
	swap_values(log, slot, &slot->vval, value);
	slot->vbal = ballot;
}

/*
 * Keep three numbers up to date: the instance of the latest close, the instance of the latest lock
 * request, and the highest horizon of an expire entry. A program can ask for these numbers. If they
 * have not changed, the program knows without reading the log that no session has ended and no lock
 * was requested.
 */
static void log_note_kind(struct paxos_log *log, const struct paxos_slot *slot)
{
	if (slot->chosen->kind == PAXOS_KIND_CLOSE)
		log->closed = slot->instance;
	else if (slot->chosen->kind == PAXOS_KIND_LOCK)
		log->locked = slot->instance;
	else if (slot->chosen->kind == PAXOS_KIND_EXPIRE)
		log->horizon = max(log->horizon, slot->chosen->id.sequence);
}

/* Get the bytes that the values of a slot take from the pool. */
static u64 slot_memory(const struct paxos_slot *slot)
{
	const struct paxos_value *vote = slot->vval, *parts = slot->reassembly.value;
	u64 bytes = slot->chosen ? paxos_value_memory(slot->chosen) : 0;

	if (vote && vote != slot->chosen)
		bytes += paxos_value_memory(vote);
	if (parts && parts != vote && parts != slot->chosen)
		bytes += paxos_value_memory(parts);
	return bytes;
}

/* A page counts with its last slot, because a trim must pass that one to free it. */
static u64 page_memory(u64 instance)
{
	return instance % PAXOS_SLOTS_PER_PAGE ? 0 : PAXOS_CHUNK_PAGE_SIZE;
}

/* Get the part of slot_memory() that the previous slot has counted. A leader's no-ops share it. */
static u64 shared_memory(const struct paxos_log *log, const struct paxos_slot *slot)
{
	const struct paxos_slot *before = paxos_log_find(log, slot->instance - 1);

	return before && before->chosen == slot->chosen ? paxos_value_memory(slot->chosen) : 0;
}

/**
 * paxos_log_advance - move the decided prefix over chosen instances
 * @log: the log
 * @identity: first identity of the group, see &paxos_descent.origin
 * @change: if the caller has checked a membership change, the instance of that change; 0 = none
 *
 * P20: the prefix moves in order, and stops at the first instance whose chosen value is unknown.
 * P21: each instance that the prefix passes gets its running hash.
 *
 * The caller has to check each change of the membership before the prefix may pass that change. So
 * the prefix also stops before any such change, except for the one at instance @change.
 *
 * Context: any, under the group's lock; O(instances that the prefix passes).
 * Return: number of instances that the prefix has passed.
 */
__flatten
u64 paxos_log_advance(struct paxos_log *log, const u8 identity[PAXOS_ID_BYTES], u64 change)
{
	const u64 before = log->prefix;
	struct paxos_slot *slot = paxos_log_find(log, before + 1);
	u64 key[2], prefix = before, hash = log->hash, bytes = 0;
	u64 total = log->total;

	paxos_digest_key(key, identity);
	for (; slot && slot->chosen; slot = paxos_log_after(log, slot, prefix)) {
		const struct paxos_value *value = slot->chosen;

		if (value->kind != PAXOS_KIND_VALUE) {
			if (value->kind == PAXOS_KIND_MEMBERSHIP && slot->instance != change)
				break;
			log_note_kind(log, slot);
			total -= shared_memory(log, slot);
		}
		hash = paxos_chain_next(hash, key, ++prefix, &value->id);
		slot->hash = hash;
		if (has_no_other(slot, value)) {
			bytes += value->length;
			total += paxos_value_memory(value);
		} else {
			bytes += paxos_log_slot_bytes(slot);
			total += slot_memory(slot);
		}
		total += page_memory(prefix);
		slot->total = total;
	}
	log->total = total;
	log->prefix = prefix;
	log->hash = hash;
	log->open_bytes -= bytes;
	return prefix - before;
}

static void slot_release(struct paxos_slot *slot)
{
	paxos_value_put(slot->vval);
	paxos_value_put(slot->chosen);
	paxos_value_put(slot->reassembly.value);
}

/*
 * The page at the trim point cannot be freed if some of its slots are above the trim point. Release
 * the values of its trimmed slots, because the page may stay for a long time, and a full log needs
 * the memory of these values. That waits for the earlier pages, so that memory is freed in order.
 */
static void release_beside(struct paxos_log *log)
{
	u64 page = paxos_log_page(log->trim + 1), instance = page * PAXOS_SLOTS_PER_PAGE + 1;
	struct paxos_slot *slot = *paxos_log_page_entry(log, page);

	if (paxos_log_is_trimmed(log))
		return;
	log->freed_total = log->trim_total;
	for (; slot && instance <= log->trim; instance++, slot++) {
		if (slot->instance != instance)
			continue;
		slot_release(slot);
		memset(slot, 0, sizeof(*slot));
	}
}

/**
 * paxos_log_trim - trim the log
 * @log: the log
 * @to: last instance to delete, at most the decided prefix
 *
 * Move the trim point to @to. From now on, paxos_log_find() returns NULL for all instances up to
 * @to. Their pages stay allocated until paxos_log_reap() frees them. P22
 */
void paxos_log_trim(struct paxos_log *log, u64 to)
{
	struct paxos_slot *slot = paxos_log_find(log, to);

	if (PAXOS_VIOLATED(to > log->prefix || (to > log->trim && !slot)))
		return;
	if (to <= log->trim)
		return;
	log->trim_hash = slot->hash;
	log->trim = to;
	log->trim_total = slot->total;
	log->ceiling = log->pool->used;
	release_beside(log);
}

/* Give totals to the open instances up to @to, which the prefix is about to skip. O(window) */
static void count_skipped(struct paxos_log *log, u64 to)
{
	const u64 last = min(to, log->head * PAXOS_SLOTS_PER_PAGE);
	u64 instance;

	for (instance = log->prefix + 1; instance <= last; instance++) {
		struct paxos_slot *slot = *paxos_log_page_entry(log, paxos_log_page(instance));

		if (!slot)
			continue;
		slot += (instance - 1) % PAXOS_SLOTS_PER_PAGE;
		log->total += slot_memory(slot) + page_memory(instance);
		slot->total = log->total;
	}
}

/**
 * paxos_log_skip - continue after a snapshot, or after the trim point in a journal
 * @log: the log
 * @to: the new trim point, above the decided prefix
 * @hash: running hash at the trim point
 *
 * P20: this node does not deliver the instances up to @to. Votes above @to stay.
 *
 * Context: any, under the group's lock; O(window).
 */
void paxos_log_skip(struct paxos_log *log, u64 to, u64 hash)
{
	u64 instance;

	if (PAXOS_VIOLATED(to <= log->prefix))
		return;
	count_skipped(log, to);
	log->trim_total = log->total;
	log->trim = to;
	log->trim_hash = hash;
	log->prefix = to;
	log->hash = hash;
	log->closed = to;
	log->locked = to;
	log->open_bytes = 0;
	for (instance = to + 1; instance <= log->top; instance++) {
		struct paxos_slot *slot = paxos_log_find(log, instance);

		if (slot)
			log->open_bytes += paxos_log_slot_bytes(slot);
	}
	log->top = max(log->top, to);
	log->ceiling = log->pool->used;
	release_beside(log);
}

static void page_release(struct paxos_log *log, u64 page)
{
	struct paxos_slot **entry = paxos_log_page_entry(log, page);
	unsigned int i;

	if (!*entry)
		return;
	/* Without this, each atomic operation would wait for its own cache miss. */
	for (i = 0; i < PAXOS_SLOTS_PER_PAGE; i++) {
		__builtin_prefetch((*entry)[i].chosen, 1);
		__builtin_prefetch(&(*entry)[i].reassembly);
	}
	for (i = 0; i < PAXOS_SLOTS_PER_PAGE; i++)
		slot_release(&(*entry)[i]);
	log->freed_total = (*entry)[PAXOS_SLOTS_PER_PAGE - 1].total;
	paxos_pool_put(log->pool, PAXOS_CHUNK_PAGE, *entry);
	*entry = NULL;
}

/**
 * paxos_log_reap - free pages of trimmed instances
 * @log: the log
 * @budget: maximum number of pages to handle in this call, so that no step takes long
 *
 * Context: any, under the group's lock; O(@budget).
 * Return: true if there is more to free.
 */
bool paxos_log_reap(struct paxos_log *log, unsigned int budget)
{
	u64 live = log->trim / PAXOS_SLOTS_PER_PAGE;

	while (log->tail < live && budget--) {
		/* paxos_log_skip() may jump over pages that never existed. */
		if (log->tail >= log->head) {
			log->tail = live;
			break;
		}
		page_release(log, log->tail);
		log->tail++;
	}
	release_beside(log);
	return log->tail < live;
}

/**
 * paxos_log_forget - mark the whole log as trimmed, so that paxos_log_reap() frees all of it
 * @log: the log; afterwards only paxos_log_reap() and paxos_log_clear() may use the log
 *
 * The caller can then free the pages a few at a time.
 */
void paxos_log_forget(struct paxos_log *log)
{
	log->trim = max(log->trim, log->head * PAXOS_SLOTS_PER_PAGE);
	log->prefix = log->trim;
	log->top = log->trim;
}

/**
 * paxos_log_clear - free all pages
 * @log: the log, which must not be used afterwards; the caller frees the memory of the ring
 *
 * Context: process, or under the group's lock; O(pages in use).
 */
void paxos_log_clear(struct paxos_log *log)
{
	for (; log->tail < log->head; log->tail++)
		page_release(log, log->tail);
	paxos_pool_drain(log->pool);
	log->top = log->trim;
}

/**
 * paxos_log_move - move the pages to a longer ring
 * @log: the log
 * @dir: zeroed memory for the new ring
 * @dir_size: length of the new ring, at least the present length
 *
 * Context: process, under the group's lock; O(pages in use).
 * Return: the old ring, which the caller frees.
 */
struct paxos_slot **paxos_log_move(struct paxos_log *log, struct paxos_slot **dir,
				   u32 dir_size)
{
	struct paxos_slot **old = log->dir;
	const u32 old_size = log->dir_size;
	u64 page;

	/*
	 * All pages in use fit into the old ring, and the new ring is at least as long. So no two
	 * pages get the same entry in the new ring.
	 */
	for (page = log->tail; page < log->head; page++)
		dir[page & (dir_size - 1)] = old[page & (old_size - 1)];
	log->dir = dir;
	log->dir_size = dir_size;
	return old;
}

/**
 * paxos_log_value - find a complete value in a slot
 * @slot: slot of the instance
 * @id: id of the value
 *
 * Return: the value without a new reference, or NULL.
 */
struct paxos_value *paxos_log_value(const struct paxos_slot *slot,
				    const struct paxos_vid *id)
{
	if (slot->chosen && paxos_vid_equal(&slot->chosen->id, id))
		return slot->chosen;
	if (slot->vval && paxos_vid_equal(&slot->vval->id, id))
		return slot->vval;
	if (slot->reassembly.value && !slot->reassembly.missing &&
	    paxos_vid_equal(&slot->reassembly.value->id, id))
		return slot->reassembly.value;
	return NULL;
}
