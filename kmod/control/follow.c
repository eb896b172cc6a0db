// SPDX-License-Identifier: GPL-2.0
/* The calls by which a process follows the log through a channel. */

#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/uaccess.h>

#include "core/replica/catchup.h"
#include "follow.h"
#include "group/group.h"
#include "output/complete.h"
#include "run.h"

/* A read looks up this many entries each time that it holds the group's lock. */
#define ENTRIES_AT_ONCE	24

static int follow_refuse(const char **why, int error, const char *text)
{
	*why = text;
	return error;
}

static void fill_status(const struct paxos_group *group, struct paxos_channel_status *s)
{
	const struct paxos_core *core = &group->core;

	if (paxos_core_has_identity(core))
		s->state |= PAXOS_CHANNEL_JOINED;
	if (paxos_catchup_needs_snapshot(core))
		s->state |= PAXOS_CHANNEL_NEEDS_SNAPSHOT;
	s->node = core->config.node;
	s->recoveries = core->descent.jumps;
	s->trim_policy = group->trimming.policy;
	s->keep = s->trim_policy == PAXOS_TRIM_KEEP ? group->trimming.keep : 0;
	s->prefix = paxos_group_number(group, core->log.prefix);
	s->trim = paxos_group_number(group, core->log.trim);
	s->closed = paxos_group_number(group, core->log.closed);
	s->locked = paxos_group_number(group, core->log.locked);
	s->horizon = core->log.horizon;
	s->log_used = group->pool.used;
	s->log_size = group->log_size;
}

int paxos_follow_status(struct paxos_channel *ch, struct paxos_group *group,
			union paxos_follow_call *call, const char **why)
{
	struct paxos_channel_status *s = &call->status;
	bool dead;

	if (s->flags & ~(PAXOS_CHANNEL_CLEAR | PAXOS_CHANNEL_WATCH))
		return follow_refuse(why, -EINVAL, "invalid flags: expected clear or watch");
	spin_lock_bh(&ch->lock);
	s->state = ch->news ? PAXOS_CHANNEL_NEWS : 0;
	if (s->flags & PAXOS_CHANNEL_CLEAR)
		WRITE_ONCE(ch->news, false);
	s->barrier = ch->barrier;
	s->barrier_instance = ch->barrier_instance;
	spin_unlock_bh(&ch->lock);
	/* Watch before the state is read, so that no change falls between the two. */
	if (s->flags & PAXOS_CHANNEL_WATCH)
		paxos_complete_watch(group, ch);
	spin_lock_bh(&group->lock);
	dead = group->dead;
	if (!dead)
		fill_status(group, s);
	spin_unlock_bh(&group->lock);
	return dead ? follow_refuse(why, -ENODEV, "the group was deleted") : 0;
}

/**
 * struct batch - entries that a read has looked up
 * @first: instance of the first entry
 * @trim: the trim point at that time
 * @prefix: the decided prefix at that time
 * @n: number of entries
 * @value: their values, each with a reference
 * @hash: their running hashes
 */
struct batch {
	u64 first;
	u64 trim;
	u64 prefix;
	u32 n;
	struct paxos_value *value[ENTRIES_AT_ONCE];
	u64 hash[ENTRIES_AT_ONCE];
};

static u32 entry_size(const struct paxos_value *value)
{
	return sizeof(struct paxos_channel_entry) + ALIGN(value->length, 8);
}

/* Look up the next entries that fit into the read. Returns false if the group is dead. */
static bool find_batch(struct paxos_group *group, const struct paxos_channel_read *r,
		       struct batch *b)
{
	const u32 most = min_t(u32, r->max_entries - r->n_entries, ENTRIES_AT_ONCE);
	struct paxos_log *log = &group->core.log;
	u32 room = r->length - r->used;
	bool dead;

	spin_lock_bh(&group->lock);
	dead = group->dead;
	b->first = r->n_entries ? b->first + b->n : paxos_group_instance(group, r->from, true);
	b->trim = log->trim;
	b->prefix = log->prefix;
	b->n = 0;
	while (!dead && b->n < most && b->first > log->trim && b->first + b->n <= log->prefix) {
		const struct paxos_slot *slot = paxos_log_find(log, b->first + b->n);

		if (!slot || !slot->chosen || entry_size(slot->chosen) > room)
			break;
		room -= entry_size(slot->chosen);
		b->hash[b->n] = slot->hash;
		b->value[b->n++] = paxos_value_get(slot->chosen);
	}
	spin_unlock_bh(&group->lock);
	return !dead;
}

static int copy_entry(const struct paxos_group *group, const struct batch *b, u32 i,
		      u8 __user *to)
{
	struct paxos_value *value = b->value[i];
	const struct paxos_channel_entry entry = {
		.size = sizeof(entry),
		.instance = paxos_group_number(group, b->first + i),
		.previous = paxos_group_number(group, b->first + i - 1),
		.client = value->id.client,
		.sequence = value->id.sequence,
		.digest = value->id.digest,
		.hash = b->hash[i],
		.length = value->length,
		.kind = value->kind,
	};
	u32 at, n;

	if (copy_to_user(to, &entry, sizeof(entry)))
		return -EFAULT;
	for (at = 0; at < entry.length; at += n) {
		n = min_t(u32, entry.length - at, PAXOS_CHUNK_PAGE_SIZE);
		if (copy_to_user(to + sizeof(entry) + at,
				 paxos_value_fragment(value, at / PAXOS_WIRE_FRAGMENT_SIZE), n))
			return -EFAULT;
	}
	return 0;
}

static int copy_batch(const struct paxos_group *group, struct paxos_channel_read *r,
		      const struct batch *b)
{
	u8 __user *entries = u64_to_user_ptr(r->entries);
	int err = 0;
	u32 i;

	for (i = 0; i < b->n; i++) {
		err = err ? : copy_entry(group, b, i, entries + r->used);
		r->used += entry_size(b->value[i]);
		paxos_value_put(b->value[i]);
	}
	r->n_entries += b->n;
	return err;
}

int paxos_follow_read(struct paxos_channel *ch, struct paxos_group *group,
		      union paxos_follow_call *call, const char **why)
{
	struct paxos_channel_read *r = &call->read;
	struct batch b __uninitialized;

	if (!r->from || !r->max_entries)
		return follow_refuse(why, -EINVAL, "from and max_entries must be at least 1");
	r->used = 0;
	r->n_entries = 0;
	do {
		if (!find_batch(group, r, &b))
			return follow_refuse(why, -ENODEV, "the group was deleted");
		if (copy_batch(group, r, &b))
			return follow_refuse(why, -EFAULT, "entries: bad address");
		cond_resched();
	} while (b.n == ENTRIES_AT_ONCE && !fatal_signal_pending(current));
	r->trim = paxos_group_number(group, b.trim);
	r->prefix = paxos_group_number(group, b.prefix);
	if (r->n_entries || b.first > b.prefix)
		return 0;
	if (b.first <= b.trim)
		return follow_refuse(why, -ERANGE, "the instance is trimmed");
	return follow_refuse(why, -EMSGSIZE, "the first entry does not fit: raise length");
}

int paxos_follow_barrier(struct paxos_channel *ch, struct paxos_group *group,
			 union paxos_follow_call *call, const char **why)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_DROP_BARRIER,
		.drop = { .owner = PAXOS_CHANNEL_OWNER | ch->number },
	};
	struct paxos_barrier *b = NULL;

	if (call->barrier.number) {
		event.drop.cookie = call->barrier.number;
	} else {
		b = kzalloc(sizeof(*b), GFP_KERNEL_ACCOUNT);
		if (!b)
			return follow_refuse(why, -ENOMEM, "out of memory");
		b->owner = event.drop.owner;
		b->cookie = atomic64_inc_return(&ch->barriers);
		call->barrier.number = b->cookie;
		event.type = PAXOS_EVENT_BARRIER;
		event.barrier = b;
	}
	if (!paxos_group_step(group, &event))
		return 0;
	kfree(b);
	return follow_refuse(why, event.error, event.why);
}
