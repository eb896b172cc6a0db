/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The log: what this node knows of each instance above its trim point. A slot is never evicted to
 * make room, and two instances never share a slot. P5
 */
#ifndef _PAXOS_CORE_LOG_H
#define _PAXOS_CORE_LOG_H

#include "types/pool.h"
#include "types/value.h"
#include "wire/wire.h"

/**
 * struct paxos_tally - votes that this node counts for one value at one ballot
 * @ballot: the ballot, 0 = this node counts no votes for the instance
 * @id: id of the value
 * @voters: voters that voted, as a mask in which bit n - 1 stands for node n
 *
 * If another node owns @ballot, the tally only says that this owner's vote is durable. P18b
 */
struct paxos_tally {
	u64 ballot;
	struct paxos_vid id;
	u64 voters;
};

#define PAXOS_REASSEMBLY_ACCEPT	1	/* an ACCEPT needs the value */
#define PAXOS_REASSEMBLY_CHOSEN	2	/* the value is known to be chosen */
#define PAXOS_REASSEMBLY_DAMAGED 4 /* the value arrived damaged; other members were asked for it */
#define PAXOS_REASSEMBLY_FETCHED 8 /* this node has asked for the value in order to propose it */
#define PAXOS_REASSEMBLY_STREAMED 16 /* the leader has sent the chosen value, and some was lost */

/**
 * struct paxos_reassembly - a value whose fragments arrive one at a time
 * @ballot: ballot that the value is proposed at, or PAXOS_BALLOT_CHOSEN
 * @value: the value, NULL = there is no reassembly
 * @missing: mask of the missing fragments; bit n stands for fragment n
 * @from: member that has the bytes. If an ACCEPT needs the value, this member is the sender of the
 *	ACCEPT, and this node answers the ACCEPT when the value is complete.
 * @flags: PAXOS_REASSEMBLY_*
 * @contested: another value was needed in the instance, and no fragment has arrived since
 * @doubted: some of the bytes came without a promise that they are undamaged, so the digest must be
 *	checked; see paxos_fragment_copy_inline()
 * @shuffled: parts have come out of order, so @missing may name fragments that were not lost
 * @reach: the last bytes that came ended at this multiple of eight, and their fragment is complete
 *	up to there; counted in units of eight bytes
 *
 * The reassembly is separate from the vote, because a vote needs the whole value.
 */
struct paxos_reassembly {
	u64 ballot;
	struct paxos_value *value;
	u32 missing;
	u8 from;
	u8 flags;
	u16 contested : 1;
	u16 doubted : 1;
	u16 shuffled : 1;
	u16 reach : 13;
};

/**
 * struct paxos_slot - what this node knows of one instance
 * @instance: the instance, 0 = nothing is known
 * @promised: ballot of a promise for this instance alone, 0 = none
 * @nonce: random number from the PREPARE that asked for that promise
 * @vbal: ballot of the last vote, 0 = none
 * @vval: value of the last vote
 * @chosen: the chosen value, NULL = not known; separate from the vote
 * @hash: running hash at this instance, valid up to the decided prefix
 * @record: record number of the slot's last change (a promise, a vote or a chosen value), see
 *	paxos_core_record(). This node's answers wait until that record is durable. 0 = no answer
 *	has to wait.
 * @tally: votes that this node counts
 * @reassembly: a value that is being received; a slot with a chosen value has none
 * @total: running sum of the log's memory up to this instance, valid up to the decided prefix. It
 *	takes the place of the reassembly's ballot, because a page has no room for more.
 */
struct paxos_slot {
	u64 instance;
	u64 promised;
	u64 nonce;
	u64 vbal;
	struct paxos_value *vval;
	struct paxos_value *chosen;
	u64 hash;
	u64 record;
	struct paxos_tally tally;
	union {
		struct paxos_reassembly reassembly;
		u64 total;
	};
};

/*
 * This must be a power of two. Otherwise 32-bit machines would need a 64-bit division to find the
 * page of an instance.
 */
#define PAXOS_SLOTS_PER_PAGE	32U

/**
 * struct paxos_log - the slots above the trim point
 * @pool: pool for pages and values
 * @dir: ring of pointers to the pages; the caller of the core owns the ring's memory
 * @dir_size: length of the ring, a power of two
 * @window: how many instances above @prefix may be open; an open instance is one that is in
 *	progress
 * @limit: highest instance that may be open, even if @window allows more; PAXOS_LOG_NO_LIMIT unless
 *	a change of the membership is pending
 * @window_bytes: limit on the total size of the values in all open instances, in bytes
 * @open_bytes: present total size of these values in bytes
 * @tail: lowest page that may still be in the ring
 * @head: one above the highest page that ever was in the ring
 * @ceiling: steps free trimmed pages while the pool uses more bytes than this, see reap.c
 * @top_at_tick: @top at the last tick that has freed pages
 * @total: &paxos_slot.total at @prefix
 * @trim_total: the same at @trim
 * @freed_total: the same at the last instance whose memory was released
 * @trim: trim point: instances up to here are deleted
 * @trim_hash: running hash at @trim
 * @prefix: decided prefix: the values of all instances up to here are chosen and known
 * @hash: running hash at @prefix
 * @top: highest instance that has a slot
 * @closed: instance of the last close (an entry that ends a session) at or below @prefix, 0 = none.
 *	P28
 * @locked: instance of the last lock request at or below @prefix, 0 = none. P27
 * @horizon: highest horizon that this node knows. It comes from an expire entry at or below
 *	@prefix, from a snapshot, or from the journal. P28
 *
 * After paxos_log_skip(), this node does not know which entries the skipped instances contain. So
 * that function sets @closed and @locked to the last skipped instance.
 */
struct paxos_log {
	struct paxos_pool *pool;
	struct paxos_slot **dir;
	u32 dir_size;
	u32 window;
	u32 window_bytes;
	u64 limit;
	u64 open_bytes;
	u64 tail;
	u64 head;
	u64 ceiling;
	u64 top_at_tick;
	u64 total;
	u64 trim_total;
	u64 freed_total;
	u64 trim;
	u64 trim_hash;
	u64 prefix;
	u64 hash;
	u64 top;
	u64 closed;
	u64 locked;
	u64 horizon;
};

/* The highest possible instance. U64_MAX is not an instance, because it means "no end". */
#define PAXOS_LOG_NO_LIMIT	(U64_MAX - 1)

/* Does paxos_log_reap() have something to free? */
static inline bool paxos_log_is_trimmed(const struct paxos_log *log)
{
	return log->tail < log->trim / PAXOS_SLOTS_PER_PAGE;
}

/* Get the bytes that the log uses, without those of trimmed instances that wait to be freed. P22 */
static inline u64 paxos_log_used(const struct paxos_log *log)
{
	return log->pool->used - min(log->pool->used, log->trim_total - log->freed_total);
}

/* Is less than an eighth of the log left, once its trimmed instances are freed? */
static inline bool paxos_log_is_nearly_full(const struct paxos_log *log)
{
	return paxos_log_used(log) > log->pool->limit - log->pool->limit / 8;
}

static inline u64 paxos_log_page(u64 instance)
{
	return (instance - 1) / PAXOS_SLOTS_PER_PAGE;
}

static inline struct paxos_slot **paxos_log_page_entry(const struct paxos_log *log, u64 page)
{
	return &log->dir[page & (log->dir_size - 1)];
}

/**
 * paxos_log_window_end - get the highest instance that may be open
 * @log: the log
 *
 * Return: the instance. P5
 */
static inline u64 paxos_log_window_end(const struct paxos_log *log)
{
	return log->limit - log->prefix < log->window ? log->limit : log->prefix + log->window;
}

/**
 * paxos_log_find - find the slot of an instance
 * @log: the log
 * @instance: the instance
 *
 * Return: the slot, or NULL if nothing is known of the instance or if it is trimmed.
 */
static inline struct paxos_slot *paxos_log_find(const struct paxos_log *log, u64 instance)
{
	struct paxos_slot *slot;

	if (instance <= log->trim || instance > log->top)
		return NULL;
	slot = *paxos_log_page_entry(log, paxos_log_page(instance));
	if (!slot)
		return NULL;
	slot += (instance - 1) % PAXOS_SLOTS_PER_PAGE;
	if (!slot->instance)
		return NULL;
	if (PAXOS_VIOLATED(slot->instance != instance))
		return NULL;
	return slot;
}

/* Find the slot after @slot, whose instance is @instance. Faster than paxos_log_find(). */
static inline struct paxos_slot *paxos_log_after(const struct paxos_log *log,
						 const struct paxos_slot *slot, u64 instance)
{
	if (slot && instance % PAXOS_SLOTS_PER_PAGE && slot[1].instance == instance + 1) {
		/* P5 */
		PAXOS_TEST_ASSERT(slot + 1 == paxos_log_find(log, instance + 1));
		return (struct paxos_slot *)slot + 1;
	}
	return paxos_log_find(log, instance + 1);
}

/*
 * Get the running hash at @instance. The instance must be at least the trim point and at most the
 * decided prefix.
 */
static inline u64 paxos_log_hash(const struct paxos_log *log, u64 instance)
{
	const struct paxos_slot *slot = paxos_log_find(log, instance);

	return slot ? slot->hash : log->trim_hash;
}

/* Return true if the slot holds no voted value, no chosen value and no reassembly. */
static inline bool paxos_log_is_bare(const struct paxos_slot *slot)
{
	return !slot->vval && !slot->chosen && !slot->reassembly.value;
}

/*
 * Count the bytes of the values in a slot. If several fields point to the same value, count that
 * value once.
 */
static inline u64 paxos_log_slot_bytes(const struct paxos_slot *slot)
{
	u64 bytes = 0;

	if (slot->vval)
		bytes += slot->vval->length;
	if (slot->chosen && slot->chosen != slot->vval)
		bytes += slot->chosen->length;
	if (slot->reassembly.value && slot->reassembly.value != slot->vval &&
	    slot->reassembly.value != slot->chosen)
		bytes += slot->reassembly.value->length;
	return bytes;
}

/**
 * paxos_log_has_room - is there room for the bytes of a value?
 * @log: the log
 * @slot: slot of the instance
 * @length: length of the value in bytes
 *
 * The values of all open instances together may have at most &paxos_log.window_bytes bytes. There
 * are two exceptions. A value of any length fits if the other open instances hold no bytes. And a
 * value for the lowest open instance always fits, because the instances above it cannot be
 * delivered without it.
 *
 * Return: true if the value fits.
 */
static inline bool paxos_log_has_room(const struct paxos_log *log, const struct paxos_slot *slot,
				      u32 length)
{
	u64 others = log->open_bytes;

	if (others + length <= log->window_bytes || slot->instance <= log->prefix + 1)
		return true;
	others -= paxos_log_slot_bytes(slot);
	return !others || others + length <= log->window_bytes;
}

/**
 * paxos_log_fill - record the chosen value in a slot that has no value yet
 * @log: the log
 * @slot: slot of the instance
 * @value: the value; the slot takes over the caller's reference
 *
 * This is a shortcut for paxos_log_set_chosen(), and the same rules apply. P17, P18a
 */
static inline void paxos_log_fill(struct paxos_log *log, struct paxos_slot *slot,
				  struct paxos_value *value)
{
	PAXOS_TEST_ASSERT(paxos_log_is_bare(slot));
	if (slot->instance > log->prefix)
		log->open_bytes += value->length;
	slot->chosen = value;
}

/* Like paxos_log_set_vote(), for a bare slot above the prefix. It takes the caller's reference. */
static inline void paxos_log_first_vote(struct paxos_log *log, struct paxos_slot *slot, u64 ballot,
					struct paxos_value *value)
{
	/* P3, P4 */
	PAXOS_TEST_ASSERT(ballot > slot->vbal);
	PAXOS_TEST_ASSERT(paxos_log_is_bare(slot) && slot->instance > log->prefix);
	log->open_bytes += value->length;
	slot->vbal = ballot;
	slot->vval = value;
}

u32 paxos_log_dir_size(u64 log_size, u32 window);
void paxos_log_init(struct paxos_log *log, struct paxos_pool *pool,
		    struct paxos_slot **dir, u32 dir_size);
struct paxos_slot *paxos_log_slot(struct paxos_log *log, u64 instance,
				  enum paxos_reason *reason);

/* Like paxos_log_slot() for the instance after @slot, which is above the trim point. */
static inline struct paxos_slot *paxos_log_slot_after(struct paxos_log *log,
						      struct paxos_slot *slot,
						      enum paxos_reason *reason)
{
	const u64 instance = slot->instance + 1;

	if (slot->instance % PAXOS_SLOTS_PER_PAGE == 0 || slot->instance != log->top ||
	    instance > paxos_log_window_end(log))
		return paxos_log_slot(log, instance, reason);
	/* P5 */
	PAXOS_TEST_ASSERT(instance > log->trim && instance <= paxos_log_window_end(log));
	PAXOS_TEST_ASSERT(!slot[1].instance);
	log->top = instance;
	slot[1].instance = instance;
	PAXOS_TEST_ASSERT(slot + 1 == paxos_log_find(log, instance));
	return slot + 1;
}

void paxos_log_set_vote(struct paxos_log *log, struct paxos_slot *slot, u64 ballot,
			struct paxos_value *value);
void paxos_log_set_reassembly(struct paxos_log *log, struct paxos_slot *slot,
			      const struct paxos_reassembly *reassembly);
void paxos_log_set_chosen(struct paxos_log *log, struct paxos_slot *slot,
			  struct paxos_value *value);
void paxos_log_restore(struct paxos_log *log, struct paxos_slot *slot, u64 ballot,
		       struct paxos_value *value);
u64 paxos_log_advance(struct paxos_log *log, const u8 identity[PAXOS_ID_BYTES], u64 change);
void paxos_log_trim(struct paxos_log *log, u64 to);
void paxos_log_skip(struct paxos_log *log, u64 to, u64 hash);
bool paxos_log_reap(struct paxos_log *log, unsigned int budget);
void paxos_log_forget(struct paxos_log *log);
void paxos_log_clear(struct paxos_log *log);
struct paxos_slot **paxos_log_move(struct paxos_log *log, struct paxos_slot **dir,
				   u32 dir_size);
struct paxos_value *paxos_log_value(const struct paxos_slot *slot,
				    const struct paxos_vid *id);

#endif
