// SPDX-License-Identifier: GPL-2.0
/*
 * To restore its state, a node reads its journal twice. The first reading finds the journal's end
 * and the trim point. The second reading puts all slots above the trim point into the log. If the
 * journal has several slots for one instance, the last one wins. Finally the node advances its
 * decided prefix to the prefix that the journal has stored. For this it calls paxos_step_advance(),
 * just as a running node does. P33
 */

#include "member/base.h"
#include "member/bootstrap.h"
#include "member/change.h"
#include "restore.h"
#include "step.h"
#include "types/ballot.h"

/* restore_prefix() lets other tasks run each time it has processed this many instances. */
#define CHUNK		1024

#define WHY_INVALID	paxos_ring_invalid
#define WHY_CHANGED	"the journal changed while it was read"
#define WHY_LONG	"the log in the journal is longer than log-size: raise log-size"

static int restore_refuse(struct paxos_restore *r, const char *why)
{
	r->reader.why = why;
	return -EBADMSG;
}

static int refill_pool(struct paxos_restore *r, struct paxos_core *core)
{
	int err;

	paxos_pool_drain(core->log.pool);
	err = r->refill(r->reader.disk);
	if (err)
		r->reader.why = "there is no memory for the log in the journal";
	return err;
}

/* Take a slot that was read from the journal, and build the slot's value in the pool. */
static int read_value(struct paxos_restore *r, struct paxos_core *core,
		      const struct paxos_journal_slot *w, const u8 *bytes,
		      struct paxos_value **value)
{
	const u32 length = be32_to_cpu(w->length);
	const struct paxos_vid id = {
		.client = be64_to_cpu(w->value.client),
		.sequence = be64_to_cpu(w->value.sequence),
		.digest = be64_to_cpu(w->value.digest),
	};
	bool full = false;
	int err;

	/*
	 * A leader that fills many slots with no-ops uses one value in memory for all of them.
	 * Share the value here, too. With a copy for each slot, the log might no longer fit into
	 * the pool.
	 */
	if (w->kind == PAXOS_KIND_NO_OP && r->no_op && paxos_vid_equal(&r->no_op->id, &id)) {
		*value = paxos_value_get(r->no_op);
		return 0;
	}
	paxos_pool_drain(core->log.pool);
	while (!(*value = paxos_value_alloc(core->log.pool, length, w->kind, &full))) {
		err = full ? restore_refuse(r, WHY_LONG) : refill_pool(r, core);
		if (err)
			return err;
	}
	(*value)->id = id;
	paxos_value_write(*value, 0, bytes, length);
	if (w->kind == PAXOS_KIND_NO_OP) {
		paxos_value_put(r->no_op);
		r->no_op = paxos_value_get(*value);
	}
	return 0;
}

static bool is_ballot(__be64 ballot)
{
	return !ballot || paxos_ballot_is_valid(be64_to_cpu(ballot));
}

/*
 * Put a slot from the journal into the log. For now, the slot's value is stored as a vote. A chosen
 * value that this node did not vote for becomes a vote with the ballot 0. After the last batch is
 * read, make_chosen() marks the values that are chosen.
 */
static int restore_slot(struct paxos_restore *r, struct paxos_core *core,
			const struct paxos_journal_slot *w, const u8 *bytes)
{
	const u64 instance = be64_to_cpu(w->instance);
	struct paxos_log *log = &core->log;
	struct paxos_value *value = NULL;
	enum paxos_reason reason;
	struct paxos_slot *slot;
	int err;

	if (instance <= log->trim)
		return 0;
	if (instance > paxos_log_window_end(log) || !is_ballot(w->ballot) ||
	    !is_ballot(w->promised))
		return restore_refuse(r, WHY_INVALID);
	if (paxos_log_page(instance) - log->tail >= log->dir_size)
		return restore_refuse(r, WHY_LONG);
	while (!(slot = paxos_log_slot(log, instance, &reason))) {
		err = reason == PAXOS_REASON_FULL ? restore_refuse(r, WHY_LONG) :
						    refill_pool(r, core);
		if (err)
			return err;
	}
	err = w->kind ? read_value(r, core, w, bytes, &value) : 0;
	if (err)
		return err;
	paxos_log_restore(log, slot, be64_to_cpu(w->ballot), value);
	paxos_value_put(value);
	slot->promised = be64_to_cpu(w->promised);
	slot->nonce = be64_to_cpu(w->nonce);
	return 0;
}

/* P32a: this reading judges its own gaps, because a block that the first one got may fail now. */
static int restore_slots(struct paxos_restore *r, struct paxos_core *core, struct paxos_journal *j)
{
	struct paxos_ring ring = j->ring;
	struct paxos_journal_batch head;
	struct paxos_journal_slot w;
	const u8 *batch;
	int err;
	u32 at;

	paxos_ring_rewind(&ring, &r->reader);
	while (ring.head.number < j->ring.head.number) {
		paxos_journal_add_cut(j, &ring.head);
		err = paxos_ring_read(&ring, &r->reader, &batch);
		if (err <= 0)
			return err ? err : restore_refuse(r, WHY_CHANGED);
		memcpy(&head, batch, sizeof(head));
		for (at = sizeof(head); at < be32_to_cpu(head.node);
		     at += paxos_ring_slot_size(be32_to_cpu(w.length))) {
			memcpy(&w, batch + at, sizeof(w));
			err = restore_slot(r, core, &w, batch + at + sizeof(w));
			if (err)
				return err;
		}
		j->top = core->log.top;
	}
	if (ring.before != j->ring.before)
		return restore_refuse(r, WHY_CHANGED);
	j->damaged = max(j->damaged, r->reader.gaps.last);
	return paxos_ring_check_open(&r->reader, &r->node);
}

static void restore_members(const struct paxos_restore *r, struct paxos_core *core)
{
	struct paxos_journal_member w;
	struct paxos_seen *seen;
	u8 i;

	for (i = 0; i < r->node.members; i++) {
		memcpy(&w, r->bytes + sizeof(r->node) + i * sizeof(w), sizeof(w));
		if (!w.member.node || w.member.node > PAXOS_NODE_MAX)
			continue;
		seen = &core->seen[w.member.node - 1];
		memcpy(seen->incarnation, w.member.incarnation, PAXOS_ID_BYTES);
		seen->batch = be64_to_cpu(w.batch);
		core->seen_nodes = max(core->seen_nodes, w.member.node);
	}
}

/* Read the first membership and the descent. Returns false if they are not valid. */
static bool read_first(struct paxos_restore *r)
{
	const u8 *at = r->bytes + sizeof(r->node) +
		       r->node.members * sizeof(struct paxos_journal_member);

	paxos_wire_read_options(&r->node.options, &r->first.options);
	memcpy(r->descent.origin, r->node.origin, PAXOS_ID_BYTES);
	return paxos_base_read_first(at, r->node.voters, r->node.jumps, &r->first, &r->descent);
}

/*
 * Read two changes of the membership: the change that is in force at the trim point, and the change
 * that is pending there. The caller releases both changes, even after an error.
 */
static int restore_changes(struct paxos_restore *r, struct paxos_core *core, u32 length,
			   struct paxos_change *change)
{
	const u64 trim = be64_to_cpu(r->node.trim);
	u32 at = paxos_ring_node_size(&r->node);
	struct paxos_journal_slot w;
	struct paxos_change *c;
	int err;

	for (; at < length; at += paxos_ring_slot_size(be32_to_cpu(w.length))) {
		memcpy(&w, r->bytes + at, sizeof(w));
		c = &change[paxos_change_stage(core, be64_to_cpu(w.instance), trim)];
		if (c->value)
			return restore_refuse(r, WHY_INVALID);
		c->instance = be64_to_cpu(w.instance);
		err = read_value(r, core, &w, r->bytes + at + sizeof(w), &c->value);
		if (err)
			return err;
		if (!paxos_value_is_intact(c->value, core->descent.origin))
			return restore_refuse(r, WHY_INVALID);
	}
	return paxos_change_fits(core, trim, change) ? 0 : restore_refuse(r, WHY_INVALID);
}

/*
 * Make the log begin at the trim point. Also restore the membership that was in force there, and
 * the change that was pending there, if any. P23a
 */
static int restore_trim(struct paxos_restore *r, struct paxos_core *core, u32 length)
{
	struct paxos_change change[PAXOS_BASE_CHANGES] = { { .value = NULL } };
	const int err = restore_changes(r, core, length, change);
	const u64 trim = be64_to_cpu(r->node.trim);

	if (!err && trim) {
		paxos_log_skip(&core->log, trim, be64_to_cpu(r->node.trim_hash));
		paxos_log_reap(&core->log, 1);
		core->log.horizon = be64_to_cpu(r->node.horizon);
		paxos_change_skip(core, change, &r->ob);
	}
	paxos_change_release(change);
	return err;
}

static void make_chosen(struct paxos_log *log, struct paxos_slot *slot)
{
	paxos_log_set_chosen(log, slot, slot->vval);
	if (!slot->vbal)
		paxos_log_restore(log, slot, 0, NULL);
}

/*
 * Mark the instances as decided, in order, up to the prefix that the journal has stored. The order
 * matters, because the log may contain changes of the membership. Each change must take effect
 * before this node marks the instances that the new voters have decided.
 */
static int restore_prefix(struct paxos_restore *r, struct paxos_core *core)
{
	struct paxos_log *log = &core->log;
	struct paxos_slot *slot;
	int err;
	u64 s;

	for (s = log->trim + 1; s <= core->saved; s++) {
		slot = paxos_log_find(log, s);
		if (!slot || !slot->vval)
			return restore_refuse(r, WHY_INVALID);
		make_chosen(log, slot);
		if (s % CHUNK && s < core->saved && s != log->limit &&
		    slot->chosen->kind != PAXOS_KIND_MEMBERSHIP)
			continue;
		paxos_step_advance(core, &r->ob);
		paxos_outbox_release(&r->ob);
		paxos_outbox_init(&r->ob);
		err = log->prefix < s ? restore_refuse(r, WHY_INVALID) : refill_pool(r, core);
		if (err)
			return err;
	}
	if (log->hash != be64_to_cpu(r->node.hash) || log->top > paxos_log_window_end(log))
		return restore_refuse(r, WHY_INVALID);
	return 0;
}

/*
 * Mark the chosen values above the decided prefix. The journal stores a value only if this node
 * voted for it or if it is chosen. This node did not vote for a value with the ballot 0, so such a
 * value must be chosen. A value with any other ballot stays a vote, because the journal does not
 * say whether it is chosen.
 */
static void restore_open(struct paxos_log *log)
{
	struct paxos_slot *slot;
	u64 s;

	for (s = log->prefix + 1; s <= log->top; s++) {
		slot = paxos_log_find(log, s);
		if (slot && slot->vval && !slot->vbal)
			make_chosen(log, slot);
	}
}

static int restore_log(struct paxos_restore *r, struct paxos_core *core, struct paxos_journal *j,
		       u32 length)
{
	const u64 trim = be64_to_cpu(r->node.trim), prefix = be64_to_cpu(r->node.prefix);
	struct paxos_log *log = &core->log;
	const u64 limit = log->pool->limit;
	u64 pending;
	int err;

	if (!read_first(r) || trim > prefix || prefix - trim > U32_MAX / 2 || prefix > U64_MAX / 2)
		return restore_refuse(r, WHY_INVALID);
	core->saved = prefix;
	j->trim = trim;
	paxos_bootstrap_restore(core, &r->first, &r->descent, r->node.flags & PAXOS_JOURNAL_LIVE,
				&r->ob);
	/*
	 * Double the pool's limit while the slots are read. Restoring a full log can need more
	 * memory than the log had before, for two reasons. The pool's memory may now be divided
	 * differently among the three sizes of chunks. Also, the journal contains outdated votes,
	 * and each of them occupies memory until a later slot for its instance is read.
	 */
	log->pool->limit = 2 * limit;
	log->window += (u32)(prefix - trim);
	r->no_op = NULL;
	err = restore_trim(r, core, length);
	/*
	 * A change of the membership may be pending at the trim point. In that case restore_trim()
	 * has set log->limit, and the log refuses all instances above that limit. But the change
	 * may have taken effect before the node stopped, and then the journal may contain such
	 * instances. So lift log->limit while the slots are read.
	 */
	pending = log->limit;
	log->limit = PAXOS_LOG_NO_LIMIT;
	err = err ? : restore_slots(r, core, j);
	log->limit = pending;
	paxos_value_put(r->no_op);
	log->window = r->first.options.window;
	paxos_pool_set_limit(log->pool, limit);
	if (err)
		return err;
	/* P32a: the running hash shows whether a gap has held a decided value. */
	err = restore_prefix(r, core);
	if (err)
		return err == -EBADMSG && r->reader.gaps.lost ? paxos_ring_refuse(&r->reader) : err;
	restore_open(log);
	paxos_pool_drain(log->pool);
	return log->pool->used > limit + limit / 8 ? restore_refuse(r, WHY_LONG) : 0;
}

static int restore_node(struct paxos_restore *r, struct paxos_core *core, struct paxos_journal *j,
			u32 length)
{
	const struct paxos_journal_node *w = &r->node;
	int err;

	if (!is_ballot(w->ballot) || !is_ballot(w->promised) || !is_ballot(w->highest) ||
	    be64_to_cpu(w->ballot) > be64_to_cpu(w->promised))
		return restore_refuse(r, WHY_INVALID);
	memcpy(core->config.incarnation, w->incarnation, PAXOS_ID_BYTES);
	core->config.boot = be32_to_cpu(w->boot) + 1;
	core->hold = w->flags & PAXOS_JOURNAL_OLD ? PAXOS_HOLD_OLD : PAXOS_HOLD_STARTING;
	core->batch = be64_to_cpu(w->batch);
	core->restored = core->batch;
	core->promise.ballot = be64_to_cpu(w->ballot);
	core->promise.nonce = be64_to_cpu(w->nonce);
	core->promise.from = be64_to_cpu(w->from);
	core->highest_promised = be64_to_cpu(w->promised);
	core->highest_seen = be64_to_cpu(w->highest);
	restore_members(r, core);
	err = w->voters ? restore_log(r, core, j, length) : 0;
	core->removed = w->flags & PAXOS_JOURNAL_REMOVED;
	core->old_votes = w->flags & PAXOS_JOURNAL_OLD_VOTES;
	core->divergence.equivocated = w->flags & PAXOS_JOURNAL_EQUIVOCATED;
	core->divergence.marked = w->flags & PAXOS_JOURNAL_DIVERGED;
	core->divergence.copied = w->flags & PAXOS_JOURNAL_COPIED;
	core->divergence.instance = core->divergence.marked ? core->log.prefix : 0;
	/*
	 * The node may have stopped while it was copying its log to the head of the ring. Resume
	 * that copy and do not begin a new one, because the ring has room for only one copy. See
	 * paxos_ring_least().
	 */
	if (be64_to_cpu(w->copy_number) > j->ring.tail.number) {
		j->copy.from.place = be64_to_cpu(w->copy_place);
		j->copy.from.number = be64_to_cpu(w->copy_number);
		j->copy.next = min(be64_to_cpu(w->copy_next), core->log.top);
	}
	return err;
}

static int open_journal(struct paxos_restore *r, const struct paxos_core *core,
			struct paxos_ring *ring)
{
	const int err = paxos_ring_open(ring, &r->reader);

	if (err)
		return err;
	if (ring->node && (ring->node != core->config.node || ring->group != core->config.group))
		return restore_refuse(r, "the journal belongs to another group or node");
	if (paxos_ring_bytes(ring) < paxos_ring_least(core->log.pool->limit))
		return restore_refuse(r, "the journal is too short: it needs 4 x log-size + 4 MiB");
	ring->node = core->config.node;
	ring->group = core->config.group;
	return 0;
}

/*
 * P33: the last batch may not be durable, because it may still be in the cache of the disk. So
 * flush the disk first. Then write both superblocks, because one of them may be old or damaged.
 * Finally write a batch that contains the new boot counter.
 */
static int write_boot(struct paxos_restore *r, struct paxos_core *core, struct paxos_journal *j)
{
	struct paxos_disk *disk = r->reader.disk;
	const u64 number = j->ring.head.number;
	int err = disk->flush(disk);
	struct paxos_event ev;
	u64 block;
	u32 n;

	j->supers = PAXOS_JOURNAL_SUPERS;
	while (!err && j->ring.head.number == number) {
		while (!paxos_journal_fill(j, core))
			;
		err = paxos_journal_seal(j, core->now, &block, &n) ? : disk->write(disk, block, n);
		paxos_journal_done(j, err, core->now, &ev);
	}
	j->fresh = true;
	if (err)
		r->reader.why = "the disk cannot write the journal";
	return err;
}

/**
 * paxos_restore - start a node with its journal
 * @core: a new group with a random incarnation; the node keeps this incarnation only if the journal
 *	is empty
 * @j: the journal, zeroed except for its buffer
 * @r: provides the disk; after a failure, its reader contains the reason
 *
 * After a failure the caller clears @core, and must not use it. P32
 *
 * Context: process; sleeps if the functions in @r do. No other task may use @core or its pool.
 * Return: 0, -EBADMSG, or an errno from a function in @r.
 */
int paxos_restore(struct paxos_core *core, struct paxos_journal *j, struct paxos_restore *r)
{
	int err;

	paxos_outbox_init(&r->ob);
	err = open_journal(r, core, &j->ring) ? : paxos_ring_check(&j->ring, &r->reader, r->bytes);
	j->copy_above = j->ring.blocks / 2;
	j->damaged = r->reader.gaps.last;
	r->unreadable = r->reader.unreadable;
	if (err > 0)
		err = restore_node(r, core, j, (u32)err);
	paxos_outbox_release(&r->ob);
	if (err)
		return err;
	r->repairs = j->damaged || r->reader.supers < PAXOS_JOURNAL_SUPERS;
	j->ring.repairs += r->repairs;
	core->durable = core->record;
	paxos_journal_free(j);
	return write_boot(r, core, j);
}
