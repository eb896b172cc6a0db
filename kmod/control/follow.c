// SPDX-License-Identifier: GPL-2.0
/* The calls by which a process follows the log through a channel. */

#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/uaccess.h>

#include "core/replica/catchup.h"
#include "core/types/ballot.h"
#include "core/types/digest.h"
#include "follow.h"
#include "group/group.h"
#include "output/complete.h"
#include "run.h"
#include "submit.h"

/* A read looks up this many entries each time that it holds the group's lock. */
#define ENTRIES_AT_ONCE	32

#define WATCHES		(PAXOS_CHANNEL_WATCH | PAXOS_CHANNEL_WATCH_USE)

static int follow_refuse(const char **why, int error, const char *text)
{
	*why = text;
	return error;
}

int paxos_follow_info(struct paxos_channel *ch, struct paxos_group *group,
		      union paxos_follow_call *call, const char **why)
{
	call->info.rights = ch->rights;
	call->info.group_id = group->id;
	strscpy_pad(call->info.group_name, group->name, sizeof(call->info.group_name));
	return 0;
}

static void fill_status(const struct paxos_group *group, struct paxos_channel_status *s)
{
	const struct paxos_core *core = &group->core;

	if (paxos_core_has_identity(core))
		s->state |= PAXOS_CHANNEL_JOINED;
	if (paxos_catchup_needs_snapshot(core))
		s->state |= PAXOS_CHANNEL_NEEDS_SNAPSHOT;
	if (core->divergence.marked)
		s->state |= PAXOS_CHANNEL_DIVERGED;
	s->node = core->config.node;
	s->recoveries = core->descent.jumps;
	s->trim_policy = group->trimming.policy;
	s->keep = s->trim_policy == PAXOS_TRIM_KEEP ? group->trimming.keep : 0;
	s->prefix = paxos_group_number(group, core->log.prefix);
	s->trim = paxos_group_number(group, core->log.trim);
	s->closed = paxos_group_number(group, core->log.closed);
	s->locked = paxos_group_number(group, core->log.locked);
	s->horizon = core->log.horizon;
	s->log_used = paxos_log_used(&group->core.log);
	s->log_size = group->log_size;
}

static_assert(PAXOS_CHANNEL_RECOVERIES == PAXOS_WIRE_JUMPS);

static void fill_roster(const struct paxos_core *core, struct paxos_channel_roster *r)
{
	int i;

	r->node = core->config.node;
	r->leader = paxos_ballot_node(core->leader.ballot);
	r->ballot = core->leader.ballot;
	r->members = core->members | paxos_core_self(core);
	r->voters = paxos_core_has_identity(core) ? core->membership.options.voters : 0;
	for (i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++)
		r->recovery[i] = i < core->descent.jumps ? core->descent.jump[i].next : 0;
}

int paxos_follow_check_flags(u32 flags, const char **why)
{
	if (flags & ~(PAXOS_CHANNEL_CLEAR | WATCHES) || (flags & WATCHES) == WATCHES)
		return follow_refuse(why, -EINVAL, "invalid flags: expected clear or one watch");
	return 0;
}

/* The caller has checked the flags. @roster may be NULL. */
int paxos_follow_state(struct paxos_channel *ch, struct paxos_group *group,
		       struct paxos_channel_status *s, struct paxos_channel_roster *roster,
		       const char **why)
{
	bool dead;

	spin_lock_bh(&ch->lock);
	s->state = ch->news ? PAXOS_CHANNEL_NEWS : 0;
	if (s->flags & PAXOS_CHANNEL_CLEAR)
		WRITE_ONCE(ch->news, false);
	s->barrier = ch->barrier;
	s->barrier_instance = ch->barrier_instance;
	spin_unlock_bh(&ch->lock);
	/* Watch before the state is read, so that no change falls between the two. */
	if (s->flags & WATCHES)
		paxos_complete_watch(group, ch, s->flags & PAXOS_CHANNEL_WATCH_USE);
	spin_lock_bh(&group->lock);
	dead = group->dead;
	if (!dead)
		fill_status(group, s);
	if (!dead && roster)
		fill_roster(&group->core, roster);
	spin_unlock_bh(&group->lock);
	return dead ? follow_refuse(why, -ENODEV, "the group was deleted") : 0;
}

int paxos_follow_status(struct paxos_channel *ch, struct paxos_group *group,
			union paxos_follow_call *call, const char **why)
{
	return paxos_follow_check_flags(call->status.flags, why) ? :
	       paxos_follow_state(ch, group, &call->status, NULL, why);
}

int paxos_follow_roster(struct paxos_channel *ch, struct paxos_group *group,
			union paxos_follow_call *call, const char **why)
{
	bool dead;

	spin_lock_bh(&group->lock);
	dead = group->dead;
	if (!dead)
		fill_roster(&group->core, &call->roster);
	spin_unlock_bh(&group->lock);
	return dead ? follow_refuse(why, -ENODEV, "the group was deleted") : 0;
}

static void fill_journal(const struct paxos_group *group, struct paxos_channel_journal *j)
{
	const struct paxos_core *core = &group->core;
	const struct paxos_descent *d = &core->descent;
	int i;

	j->saved = paxos_group_number(group, core->volatile_store ? core->log.prefix : core->saved);
	j->origin = paxos_core_has_identity(core) ? paxos_digest_mask(d->origin, 1) : 0;
	for (i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++) {
		j->kept[i] = i < d->jumps ? paxos_group_number(group, d->jump[i].last) : 0;
		j->recovery[i] = i < d->jumps ? d->jump[i].next : 0;
	}
}

int paxos_follow_journal(struct paxos_channel *ch, struct paxos_group *group,
			 union paxos_follow_call *call, const char **why)
{
	bool dead;

	spin_lock_bh(&group->lock);
	dead = group->dead;
	if (!dead)
		fill_journal(group, &call->journal);
	spin_unlock_bh(&group->lock);
	return dead ? follow_refuse(why, -ENODEV, "the group was deleted") : 0;
}

int paxos_follow_scrub(struct paxos_channel *ch, struct paxos_group *group,
		       union paxos_follow_call *call, const char **why)
{
	bool dead;

	spin_lock_bh(&group->lock);
	dead = group->dead;
	call->scrub.interval = group->scrub.interval;
	call->scrub.request = group->scrub.request;
	spin_unlock_bh(&group->lock);
	return dead ? follow_refuse(why, -ENODEV, "the group was deleted") : 0;
}

/**
 * struct batch - entries that a read has looked up
 * @skims: the read leaves out the bytes of the applications' values
 * @first: instance of the first entry
 * @number: that instance as programs see it; the other entries have the next numbers
 * @previous: the number before it
 * @trim: the trim point at that time
 * @trim_hash: its running hash
 * @prefix: the decided prefix at that time
 * @n: number of entries
 * @size: bytes that they take in the read
 * @value: their values, each with a reference
 * @hash: their running hashes
 */
struct batch {
	bool skims;
	u64 first;
	u64 number;
	u64 previous;
	u64 trim;
	u64 trim_hash;
	u64 prefix;
	u32 n;
	u32 size;
	struct paxos_value *value[ENTRIES_AT_ONCE];
	u64 hash[ENTRIES_AT_ONCE];
};

/* The rest of a change has the voters' incarnations, which need CAP_NET_ADMIN. */
static u32 shown_length(const struct paxos_value *value)
{
	if (unlikely(value->kind == PAXOS_KIND_MEMBERSHIP))
		return min_t(u32, value->length, sizeof(struct paxos_wire_change));
	return value->length;
}

static u32 skimmed_length(const struct paxos_value *value)
{
	if (value->kind == PAXOS_KIND_TOPIC && value->length)
		return min(value->length, 1u + (value->pages ? *value->page[0] : value->bytes[0]));
	return value->kind == PAXOS_KIND_VALUE ? 0 : shown_length(value);
}

static u32 copied_length(const struct paxos_value *value, bool skims)
{
	return unlikely(skims) ? skimmed_length(value) : shown_length(value);
}

static u32 entry_size(u32 length)
{
	return sizeof(struct paxos_channel_entry) + ALIGN(length, 8);
}

/*
 * Look up the next entries that fit into the read. Returns false if the group is dead.
 *
 * A trim cannot free these values until they are copied, and the process can stall the copy with a
 * page fault. So a batch is small, and a channel has only one.
 */
static bool find_batch(struct paxos_group *group, const struct paxos_channel_read *r,
		       struct batch *b)
{
	const u32 room = min_t(u32, r->length - r->used, PAXOS_CHANNEL_PINNED_MAX);
	u32 most = min_t(u32, r->max_entries - r->n_entries, ENTRIES_AT_ONCE), n, size = 0;
	const struct paxos_log *log = &group->core.log;
	const bool skims = b->skims;
	u64 first;
	bool dead;
	u32 more;

	spin_lock_bh(&group->lock);
	dead = group->dead;
	first = r->n_entries ? b->first + b->n : paxos_group_instance(group, r->from, true);
	b->number = paxos_group_number(group, first);
	b->previous = paxos_group_number(group, first - 1);
	b->trim = log->trim;
	b->trim_hash = log->trim_hash;
	b->prefix = log->prefix;
	most = dead || first <= log->trim || first > log->prefix ? 0 :
	       min_t(u64, most, log->prefix - first + 1);
	/* End the batch before the jump of a recovery. */
	while (most > 1 && paxos_group_number(group, first + most - 1) != b->number + most - 1)
		most /= 2;
	for (n = 0; n < most; n++) {
		const struct paxos_slot *slot = paxos_log_find(log, first + n);
		struct paxos_value *value = slot ? slot->chosen : NULL;

		if (!value)
			break;
		more = entry_size(copied_length(value, skims));
		if (size + more > room)
			break;
		size += more;
		b->hash[n] = slot->hash;
		b->value[n] = paxos_value_get(value);
	}
	spin_unlock_bh(&group->lock);
	b->first = first;
	b->n = n;
	b->size = size;
	return !dead;
}

/*
 * Copy the batch, except for the bytes of long values. Returns false after a bad address. No
 * function may be called while user memory is open. __flatten would not do, because it is turned
 * off under KASAN.
 */
__attribute__((__flatten__))
static bool copy_short(const struct batch *b, u8 __user *to)
{
	/* With an index, UBSAN would call out while user memory is open. */
	struct paxos_value *const *next = b->value;
	const u64 *hash = b->hash;
	const bool skims = b->skims;
	u64 previous = b->previous;
	u32 i;

	if (!user_write_access_begin(to, b->size))
		return false;
	for (i = 0; i < b->n; i++) {
		struct paxos_channel_entry __user *e = (void __user *)to;
		const struct paxos_value *value = *next++;
		u32 length = shown_length(value);

		unsafe_put_user(sizeof(*e), &e->size, fault);
		unsafe_put_user(value->kind, &e->kind, fault);
		unsafe_put_user(length, &e->length, fault);
		unsafe_put_user(b->number + i, &e->instance, fault);
		unsafe_put_user(previous, &e->previous, fault);
		unsafe_put_user(value->id.client, &e->client, fault);
		unsafe_put_user(value->id.sequence, &e->sequence, fault);
		unsafe_put_user(value->id.digest, &e->digest, fault);
		unsafe_put_user(hash[i], &e->hash, fault);
		length = copied_length(value, skims);
		if (value->length <= PAXOS_SHORT_COPY)
			unsafe_copy_to_user(to + sizeof(*e), value->bytes, length, fault);
		previous = b->number + i;
		to += sizeof(*e) + ALIGN(length, 8);
	}
	user_write_access_end();
	return true;
fault:
	user_write_access_end();
	return false;
}

static_assert(PAXOS_SHORT_COPY <= PAXOS_INLINE_MAX, "a short value has no pages");

static bool copy_long(struct paxos_value *value, u32 length, u8 __user *to)
{
	u32 at, n;

	for (at = 0; at < length; at += n) {
		n = min_t(u32, length - at, PAXOS_CHUNK_PAGE_SIZE);
		if (copy_to_user(to + at,
				 paxos_value_fragment(value, at / PAXOS_WIRE_FRAGMENT_SIZE), n))
			return false;
	}
	return true;
}

/* Also releases the values. Returns false after a bad address. */
static bool copy_batch(struct paxos_channel_read *r, const struct batch *b)
{
	u8 __user *to = u64_to_user_ptr(r->entries + r->used);
	bool copied = !b->n || copy_short(b, to);
	u32 i;

	for (i = 0; i < b->n; i++) {
		struct paxos_value *value = b->value[i];
		const u32 length = copied_length(value, b->skims);

		if (value->length > PAXOS_SHORT_COPY && copied)
			copied = copy_long(value, length, to + sizeof(struct paxos_channel_entry));
		to += entry_size(length);
		paxos_value_put(value);
	}
	r->used += b->size;
	r->n_entries += b->n;
	return copied;
}

/* The original identity never changes once a log has a hash, so this needs no lock. */
static void mask_batch(const struct paxos_group *group, struct batch *b)
{
	const u8 *identity = group->core.descent.origin;
	u32 i;

	b->trim_hash = paxos_digest_mask(identity, b->trim_hash);
	for (i = 0; i < b->n; i++)
		b->hash[i] = paxos_digest_mask(identity, b->hash[i]);
}

static int read_entries(struct paxos_group *group, struct paxos_channel_read *r, bool masked,
			bool skims, const char **why)
{
	struct batch b __uninitialized;

	b.skims = skims;
	r->used = 0;
	r->n_entries = 0;
	do {
		if (!find_batch(group, r, &b))
			return follow_refuse(why, -ENODEV, "the group was deleted");
		if (masked)
			mask_batch(group, &b);
		if (!copy_batch(r, &b))
			return follow_refuse(why, -EFAULT, "entries: bad address");
		cond_resched();
	} while (b.n && b.first + b.n <= b.prefix && r->n_entries < r->max_entries &&
		 !fatal_signal_pending(current));
	r->trim = paxos_group_number(group, b.trim);
	r->trim_hash = b.trim_hash;
	r->prefix = paxos_group_number(group, b.prefix);
	if (r->n_entries || b.first > b.prefix)
		return 0;
	if (b.first <= b.trim)
		return follow_refuse(why, -ERANGE, "the instance is trimmed");
	return follow_refuse(why, -EMSGSIZE, "the first entry does not fit: raise length");
}

int paxos_follow_entries(struct paxos_channel *ch, struct paxos_group *group,
			 struct paxos_channel_read *r, bool skims, const char **why)
{
	int err;

	if (!r->from || !r->max_entries)
		return follow_refuse(why, -EINVAL, "from and max_entries must be at least 1");
	if (!mutex_trylock(&ch->read_mutex))
		return follow_refuse(why, -EBUSY,
				     "another thread reads from this channel: open a further one");
	err = read_entries(group, r, ch->rights & PAXOS_CHANNEL_MASKED, skims, why);
	mutex_unlock(&ch->read_mutex);
	return err;
}

int paxos_follow_read(struct paxos_channel *ch, struct paxos_group *group,
		      union paxos_follow_call *call, const char **why)
{
	return paxos_follow_entries(ch, group, &call->read, false, why);
}

int paxos_follow_skim(struct paxos_channel *ch, struct paxos_group *group,
		      union paxos_follow_call *call, const char **why)
{
	return paxos_follow_entries(ch, group, &call->read, true, why);
}

static bool has_all_barriers(struct paxos_group *group, u64 owner)
{
	const struct paxos_barrier *b;
	u32 count = 0;

	if (READ_ONCE(group->core.barriers.count) < PAXOS_CHANNEL_BARRIERS_MAX)
		return false;
	spin_lock_bh(&group->lock);
	for (b = group->core.barriers.first; b; b = b->next)
		count += b->owner == owner;
	spin_unlock_bh(&group->lock);
	return count >= PAXOS_CHANNEL_BARRIERS_MAX;
}

static int step_barrier(struct paxos_channel *ch, struct paxos_group *group,
			struct paxos_channel_barrier *call, const char **why)
{
	const u64 owner = PAXOS_CHANNEL_OWNER | ch->number;
	struct paxos_event event __uninitialized;
	struct paxos_barrier *b = NULL;

	if (call->number) {
		event.type = PAXOS_EVENT_DROP_BARRIER;
		event.drop.owner = owner;
		event.drop.cookie = call->number;
	} else {
		if (has_all_barriers(group, owner))
			return follow_refuse(why, -EAGAIN,
					     "too many barriers wait on this channel: try again");
		b = kzalloc(sizeof(*b), GFP_KERNEL_ACCOUNT);
		if (!b)
			return follow_refuse(why, -ENOMEM, "out of memory");
		b->owner = owner;
		b->cookie = ++ch->barriers;
		call->number = b->cookie;
		event.type = PAXOS_EVENT_BARRIER;
		event.barrier = b;
	}
	if (!paxos_group_step(group, &event))
		return 0;
	kfree(b);
	return follow_refuse(why, event.error, event.why);
}

int paxos_follow_barrier(struct paxos_channel *ch, struct paxos_group *group,
			 union paxos_follow_call *call, const char **why)
{
	int err;

	mutex_lock(&ch->barrier_mutex);
	err = step_barrier(ch, group, &call->barrier, why);
	mutex_unlock(&ch->barrier_mutex);
	return err;
}
