// SPDX-License-Identifier: GPL-2.0
/*
 * The journal. A step does not write to the disk. The step only marks the slots that it changes.
 * One write is in flight at a time. The next write contains all slots that were marked in the
 * meantime. So all answers that wait for these slots share one flush of the disk. P7, P30 to P33a
 */

#include "journal.h"
#include "member/base.h"

static_assert(sizeof(struct paxos_journal_node) +
	      PAXOS_NODE_MAX * sizeof(struct paxos_journal_member) +
	      PAXOS_VOTERS_MAX * sizeof(struct paxos_wire_voter) +
	      PAXOS_WIRE_JUMPS * sizeof(struct paxos_wire_jump) +
	      PAXOS_BASE_CHANGES * (sizeof(struct paxos_journal_slot) + PAXOS_INLINE_MAX) <=
	      PAXOS_BATCH_NODE_MAX,
	      "the node always has room");

/*
 * One call of paxos_journal_fill() looks at no more than SLICE_SLOTS slots. It also returns once it
 * has added more than SLICE_BYTES bytes to the batch.
 */
#define SLICE_SLOTS	1024
#define SLICE_BYTES	32768

/*
 * The slots in a batch may take ROOM bytes. While the log is being copied (see struct
 * paxos_journal_copy), the changed slots may take only ROOM_NEW of these bytes, and the remaining
 * bytes are for the copied slots. See paxos_ring_least().
 */
#define ROOM		(PAXOS_BATCH_BYTES - PAXOS_BATCH_NODE_MAX)
#define ROOM_NEW	(ROOM / 4)

/*
 * A virtual machine that was cloned or restored must not write. Its disk may contain batches that
 * are newer than the state in its memory, and a write could overwrite these batches.
 */
static bool may_write(const struct paxos_journal *j, const struct paxos_core *core)
{
	return !j->failed && core->hold != PAXOS_HOLD_CLONED;
}

static bool has_news(const struct paxos_journal *j, const struct paxos_core *core)
{
	return j->fresh || core->record > core->durable || core->log.prefix > core->saved ||
	       core->sightings != j->sightings;
}

/**
 * paxos_journal_deadline - get the time of the next write
 * @j: the journal; no write is in flight
 * @core: the group
 *
 * Context: any, under the group's lock.
 * Return: time in ms, 0 = at once, U64_MAX = never.
 */
u64 paxos_journal_deadline(const struct paxos_journal *j, const struct paxos_core *core)
{
	if (!may_write(j, core))
		return U64_MAX;
	if (core->awaited > core->durable || j->pass.next || j->copy.from.number || j->supers ||
	    j->wanted > j->ring.blocks || paxos_journal_is_damaged(j) ||
	    j->fill_to > j->ring.head.place)
		return 0;
	return has_news(j, core) ? j->at + PAXOS_JOURNAL_IDLE_MS : U64_MAX;
}

static void put_bytes(struct paxos_journal *j, const void *bytes, u32 length)
{
	memcpy(j->buf + j->length, bytes, length);
	j->length += length;
}

/*
 * Append a slot to the batch. Returns false if the batch would become longer than @room bytes. If
 * this node voted for a value other than the chosen one, store the chosen value and not the vote.
 * P5
 */
static bool put_slot(struct paxos_journal *j, const struct paxos_slot *slot, u32 room)
{
	struct paxos_value *value = slot->chosen ? slot->chosen : slot->vval;
	const bool voted = slot->vval && paxos_vid_equal(&slot->vval->id, &value->id);
	const u32 length = value ? value->length : 0, size = paxos_ring_slot_size(length);
	struct paxos_journal_slot w = {
		.instance = cpu_to_be64(slot->instance),
		.promised = cpu_to_be64(voted ? slot->promised : max(slot->promised, slot->vbal)),
		.nonce = cpu_to_be64(slot->nonce),
		.ballot = cpu_to_be64(voted ? slot->vbal : 0),
		.length = cpu_to_be32(length),
	};
	u8 *to = j->buf + j->length;

	if (j->length + size > room)
		return false;
	if (value) {
		w.value.client = cpu_to_be64(value->id.client);
		w.value.sequence = cpu_to_be64(value->id.sequence);
		w.value.digest = cpu_to_be64(value->id.digest);
		w.kind = value->kind;
		memset(to + size - 8, 0, 8);
		paxos_value_read(value, 0, to + sizeof(w), length);
	}
	memcpy(to, &w, sizeof(w));
	j->length += size;
	return true;
}

static bool is_crowded(const struct paxos_journal *j)
{
	return j->ring.head.place - j->ring.tail.place > j->copy_above;
}

static bool is_wrapped(const struct paxos_ring *ring)
{
	return ring->head.place / ring->blocks != ring->tail.place / ring->blocks;
}

/* Call this for each batch in turn, while j->top covers just the batches before it. */
void paxos_journal_add_cut(struct paxos_journal *j, const struct paxos_ring_mark *at)
{
	const u64 last = j->cuts ? j->cut[j->cuts - 1].at.place : j->ring.tail.place;

	if (j->cuts < PAXOS_JOURNAL_CUTS && at->place - last > j->copy_above / PAXOS_JOURNAL_CUTS)
		j->cut[j->cuts++] = (struct paxos_journal_cut){ *at, j->top };
}

/* Both superblocks get the new tail before the next batch, which may overwrite the old one. */
static void move_tail(struct paxos_journal *j, struct paxos_ring_mark to)
{
	u8 i, kept = 0;

	for (i = 0; i < j->cuts; i++)
		if (j->cut[i].at.number > to.number)
			j->cut[kept++] = j->cut[i];
	j->cuts = kept;
	j->ring.tail = to;
	j->supers = PAXOS_JOURNAL_SUPERS;
}

/*
 * P32b: a copy with a damaged batch must not replace the older batches. Give it up, so that the
 * next batch begins a new one. That needs the reserve, which a crowded ring lacks.
 */
static void drop_damaged_copy(struct paxos_journal *j)
{
	if (j->damaged >= j->copy.from.number && !is_crowded(j))
		j->copy = (struct paxos_journal_copy){ .next = 0 };
}

/*
 * P33a: free the batches that a start does not need. A start takes only slots above the trim point
 * from them, because the last batch has all other state. That must be the trim point on the disk:
 * a crash may lose the one in memory. If the last batch rots, a start cannot fall back to an
 * earlier trim point either, because the superblocks say that the batch was durable.
 *
 * The last batch must be durable before the caller writes the superblocks.
 */
void paxos_journal_free(struct paxos_journal *j)
{
	u8 n = 0;

	if (j->copy.from.number)
		drop_damaged_copy(j);
	if (j->copy.from.number) {
		if (j->copy.next)
			return;
		move_tail(j, j->copy.from);
		j->copy.from.number = 0;
	}
	if (!is_crowded(j))
		return;
	while (n < j->cuts && j->cut[n].top <= j->trim)
		n++;
	if (n)
		move_tail(j, j->cut[n - 1].at);
}

/*
 * P33a: batches that do not wrap around lie at the same blocks in a longer ring. So only the
 * superblocks change, and after a crash either of them describes all batches. A copy of the log
 * must have ended, because the batches store its place. They still do after drop_damaged_copy().
 */
static void grow_ring(struct paxos_journal *j)
{
	struct paxos_ring *ring = &j->ring;
	u64 turns;
	u8 i;

	if (j->grow_to <= ring->blocks || j->copy.from.number || paxos_journal_is_damaged(j) ||
	    is_wrapped(ring))
		return;
	turns = ring->tail.place - ring->tail.place % ring->blocks;
	ring->tail.place -= turns;
	ring->head.place -= turns;
	j->fill_to = 0;
	for (i = 0; i < j->cuts; i++)
		j->cut[i].at.place -= turns;
	ring->blocks = j->grow_to;
	j->copy_above = ring->blocks / 2;
	j->supers = PAXOS_JOURNAL_SUPERS;
}

/**
 * paxos_journal_repair - plan the writes that replace what a scrub has found damaged
 * @j: the journal; no write is in flight or begun
 * @damage: the finding
 *
 * P32b: the scrub reads while the journal is written. So a finding counts only if its batch is
 * still needed, or if no superblock has been written since. Unreadable free blocks lose no
 * data, so they do not count either. But they are overwritten if they would prevent a start.
 *
 * Context: any, under the group's lock.
 * Return: true if the finding counts, and is new.
 */
bool paxos_journal_repair(struct paxos_journal *j, const struct paxos_damage *damage)
{
	struct paxos_ring *ring = &j->ring;

	/* A position from before the ring has grown may be anywhere. */
	if (damage->unreadable_end < ring->head.place + PAXOS_END_BLOCKS + PAXOS_JOURNAL_BATCH)
		j->fill_to = max(j->fill_to, damage->unreadable_end);
	if (damage->batch >= ring->tail.number && damage->batch > j->damaged) {
		j->damaged = damage->batch;
		ring->repairs++;
		return true;
	}
	if (!damage->supers || damage->generation != ring->generation || j->supers == 1)
		return false;
	/* Write the damaged one first, because a power cut may tear the write. */
	if (damage->supers == 1U << (ring->generation % PAXOS_JOURNAL_SUPERS))
		ring->generation++;
	j->supers = PAXOS_JOURNAL_SUPERS;
	ring->repairs++;
	return true;
}

static bool needs_copy(const struct paxos_journal *j)
{
	/* A copy that begins after the wrap ends before the old tail, so it does not wrap. */
	return is_crowded(j) || paxos_journal_is_damaged(j) ||
	       (j->grow_to > j->ring.blocks && is_wrapped(&j->ring));
}

static void begin_batch(struct paxos_journal *j, const struct paxos_core *core)
{
	const struct paxos_ring *ring = &j->ring;

	paxos_journal_add_cut(j, &ring->head);
	j->length = sizeof(struct paxos_journal_batch);
	if (!j->pass.next) {
		j->pass.record = core->record;
		j->pass.prefix = core->log.prefix;
		j->pass.next = core->saved + 1;
		j->pass.last = core->log.top;
		j->pass.newest = 0;
	}
	j->pass.scan = 0;
	j->pass.release = j->pass.record;
	j->grow_to = j->wanted;
	if (!j->copy.from.number && needs_copy(j)) {
		j->copy.from = ring->head;
		/*
		 * Slots above j->top are not in the ring yet. Do not copy them, because their
		 * distance from the decided prefix in this batch may be larger than the window. A
		 * starting node would refuse such a slot.
		 */
		j->copy.next = j->top;
	}
}

static void put_members(struct paxos_journal *j, const struct paxos_core *core,
			struct paxos_journal_node *node)
{
	u8 i;

	for (i = 0; i < core->seen_nodes; i++) {
		struct paxos_journal_member w __uninitialized;

		if (!core->seen[i].batch)
			continue;
		memset(&w, 0, sizeof(w));
		w.member.node = (u8)(i + 1);
		memcpy(w.member.incarnation, core->seen[i].incarnation, PAXOS_ID_BYTES);
		w.batch = cpu_to_be64(core->seen[i].batch);
		put_bytes(j, &w, sizeof(w));
		node->members++;
	}
	j->sightings = core->sightings;
}

/*
 * P23a: store the first membership. After a trim, the node also keeps up to two of the trimmed log
 * entries, because they changed the membership. Store these entries too. One entry contains the
 * membership that is in force at the trim point. The other entry contains the next membership, if
 * that membership was decided but was not yet in force at the trim point. Later changes are still
 * in the log, so they are stored with the slots.
 */
static void put_memberships(struct paxos_journal *j, const struct paxos_core *core,
			    struct paxos_journal_node *node)
{
	u8 i;

	if (core->state != PAXOS_STATE_ADOPTED)
		node->flags |= PAXOS_JOURNAL_LIVE;
	if (core->removed)
		node->flags |= PAXOS_JOURNAL_REMOVED;
	node->voters = core->first.options.quorum.voters;
	node->jumps = core->descent.jumps;
	paxos_wire_write_options(&node->options, &core->first.options);
	memcpy(node->origin, core->descent.origin, PAXOS_ID_BYTES);
	j->length += paxos_base_write_first(core, j->buf + j->length);
	for (i = 0; i < PAXOS_BASE_CHANGES; i++) {
		const struct paxos_slot slot = {
			.instance = core->kept[i].instance,
			.chosen = core->kept[i].value,
		};

		if (slot.chosen)
			put_slot(j, &slot, PAXOS_BATCH_BYTES);
	}
}

/* Put the pass's changed slots into the batch. Returns false if @budget or @slice is used up. */
static bool put_changed(struct paxos_journal *j, const struct paxos_core *core, int *budget,
			u32 slice)
{
	const u32 room = j->copy.from.number ? ROOM_NEW : ROOM;
	struct paxos_journal_pass *pass = &j->pass;

	pass->next = max(pass->next, core->log.trim + 1);
	for (; pass->next <= pass->last; pass->next++) {
		const struct paxos_slot *slot;

		if (!(*budget)-- || j->length > slice)
			return false;
		slot = paxos_log_find(&core->log, pass->next);
		if (!slot || slot->record <= core->durable)
			continue;
		if (j->length > ROOM - j->unused || !put_slot(j, slot, room))
			break;
		if (slot->record <= pass->record)
			pass->newest = max(pass->newest, slot->record);
	}
	return true;
}

/*
 * P7: if the pass goes on after this batch, the batch makes only the records durable that lie below
 * those of all unwritten slots. A slot that changes meanwhile gets a record above the pass's, so
 * the lock may be released between two calls. Returns false if @budget is used up.
 */
static bool find_release(struct paxos_journal_pass *pass, const struct paxos_core *core,
			 int *budget)
{
	/* Decisions and memberships have records but no marked slot. They need the whole prefix. */
	if (pass->next <= min(pass->prefix, pass->last))
		pass->release = 0;
	pass->scan = max(pass->scan, pass->next);
	for (; pass->scan <= pass->last && pass->release > core->durable; pass->scan++) {
		const struct paxos_slot *slot;

		if (!(*budget)--)
			return false;
		slot = paxos_log_find(&core->log, pass->scan);
		if (slot && slot->record > core->durable)
			pass->release = min(pass->release, slot->record - 1);
	}
	return true;
}

/*
 * Fill in j->durable. It says how far the journal will be when this batch is durable.
 */
static void end_slots(struct paxos_journal *j, const struct paxos_core *core)
{
	struct paxos_journal_pass *pass = &j->pass;
	struct paxos_durable *d = &j->durable;

	j->top = max(j->top, pass->next - 1);
	d->prefix = max(min(pass->next - 1, pass->prefix), core->log.trim);
	j->fresh = pass->record > core->durable || d->prefix > core->saved;
	/*
	 * P33b: d->batch is the batch number that this node will report in its HELLOs. The number
	 * stays the same in two cases:
	 *
	 * - The batch has no records and no new decisions. This node writes such a batch when it
	 *   only has to store a member's new batch number. If this node then reported a new number
	 *   too, the member would have to write again. The two nodes would make each other write
	 *   for ever.
	 * - This node is on hold, so its journal may be an old copy. An old copy is detected
	 *   because its batch number is lower than the number that the members have seen. If new
	 *   batches raised the number, the old copy could go unnoticed.
	 */
	d->batch = j->fresh && !core->hold ? j->ring.head.number : core->batch;
	d->record = pass->next > pass->last ? pass->record : max(d->record, pass->release);
	/*
	 * A new pass also takes the slots that have changed meanwhile, so its batches are full. But
	 * it would write a slot again whose record this pass has written and cannot release yet.
	 */
	if (pass->next > pass->last || (d->record > core->durable && pass->newest <= d->record))
		pass->next = 0;
}

/*
 * P33a: the last part of each batch contains the whole state of the node, except for the slots. The
 * protocol calls this part of the batch the base record.
 */
static void put_node(struct paxos_journal *j, const struct paxos_core *core)
{
	const struct paxos_log *log = &core->log;
	struct paxos_journal_node w = {
		.boot = cpu_to_be32(core->config.boot),
		.flags = core->hold == PAXOS_HOLD_OLD ? PAXOS_JOURNAL_OLD : 0,
		.batch = cpu_to_be64(j->durable.batch),
		.prefix = cpu_to_be64(j->durable.prefix),
		.hash = cpu_to_be64(paxos_log_hash(log, j->durable.prefix)),
		.trim = cpu_to_be64(log->trim),
		.trim_hash = cpu_to_be64(log->trim_hash),
		.horizon = cpu_to_be64(log->horizon),
		.ballot = cpu_to_be64(core->promise.ballot),
		.nonce = cpu_to_be64(core->promise.nonce),
		.from = cpu_to_be64(core->promise.from),
		.promised = cpu_to_be64(core->highest_promised),
		.highest = cpu_to_be64(core->highest_seen),
		.copy_place = cpu_to_be64(j->copy.from.place),
		.copy_number = cpu_to_be64(j->copy.from.number),
		.copy_next = cpu_to_be64(j->copy.next),
	};

	memcpy(w.incarnation, core->config.incarnation, PAXOS_ID_BYTES);
	if (core->divergence.marked)
		w.flags |= PAXOS_JOURNAL_DIVERGED;
	if (core->divergence.copied)
		w.flags |= PAXOS_JOURNAL_COPIED;
	if (core->divergence.equivocated)
		w.flags |= PAXOS_JOURNAL_EQUIVOCATED;
	if (paxos_core_has_old_votes(core))
		w.flags |= PAXOS_JOURNAL_OLD_VOTES;
	/* P32a: the prefix in memory may be higher, but a crash would lose it. */
	if (j->top <= j->durable.prefix)
		w.flags |= PAXOS_JOURNAL_SETTLED;
	j->trim = log->trim;
	j->node = j->length;
	j->length += sizeof(w);
	put_members(j, core, &w);
	if (paxos_core_has_identity(core))
		put_memberships(j, core, &w);
	memcpy(j->buf + j->node, &w, sizeof(w));
}

/**
 * paxos_journal_fill - put the next part of the next write into the buffer
 * @j: the journal; no write is in flight
 * @core: the group
 *
 * The caller repeats this call until the buffer contains the whole write, and may release the lock
 * between the calls.
 *
 * Context: any, under the group's lock; O(1).
 * Return: true if the buffer now contains the whole write.
 */
bool paxos_journal_fill(struct paxos_journal *j, const struct paxos_core *core)
{
	struct paxos_journal_copy *copy = &j->copy;
	const struct paxos_log *log = &core->log;
	const u32 slice = j->length + SLICE_BYTES;
	const struct paxos_slot *slot;
	int n = SLICE_SLOTS;

	if (j->supers)
		return true;
	if (!j->length)
		begin_batch(j, core);
	if (!put_changed(j, core, &n, slice))
		return false;
	/*
	 * Copy the slots in descending order of their instances. A copy may take many batches, and
	 * the log may be trimmed meanwhile. A trim deletes the lowest instances, and the copy ends
	 * when it reaches the trim point. So whenever a slot is copied, all slots that were copied
	 * before it are still in the log. The copy therefore never needs more room than a full log.
	 */
	for (; copy->next > log->trim; copy->next--) {
		if (!n-- || j->length > slice)
			return false;
		slot = paxos_log_find(log, copy->next);
		if (slot && !put_slot(j, slot, ROOM))
			break;
	}
	if (copy->next <= log->trim)
		copy->next = 0;
	if (!find_release(&j->pass, core, &n))
		return false;
	end_slots(j, core);
	put_node(j, core);
	return true;
}

/* Clear the rest of the batch's last block. After another short batch, most of it is clear. */
static void pad_batch(struct paxos_journal *j)
{
	const u32 end = DIV_ROUND_UP(j->length, PAXOS_JOURNAL_BLOCK) * PAXOS_JOURNAL_BLOCK;
	const bool is_short = end == PAXOS_JOURNAL_BLOCK;
	const u32 dirty = is_short ? end - j->zeros : end;

	if (dirty > j->length)
		memset(j->buf + j->length, 0, dirty - j->length);
	j->zeros = is_short ? end - j->length : 0;
}

/**
 * paxos_journal_seal - make the buffer ready to be written, and get its place on the disk
 * @j: the journal; paxos_journal_fill() has returned true
 * @now: time in ms
 * @block: set to the block of the disk at which the caller must write &paxos_journal.buf
 * @n: set to the number of blocks
 *
 * Context: any, without the group's lock; O(bytes of the write).
 * Return: 0, or -ENOSPC if the ring has no room. The ring always has room if it has at least the
 * size that paxos_ring_least() returns.
 */
int paxos_journal_seal(struct paxos_journal *j, u64 now, u64 *block, u32 *n)
{
	j->at = now;
	if (j->supers) {
		*block = paxos_ring_write_super(&j->ring, j->buf);
		*n = 1;
	} else {
		pad_batch(j);
		*block = paxos_ring_block(&j->ring, j->ring.head.place);
		*n = paxos_ring_append(&j->ring, j->buf, j->node, j->length);
	}
	return *n ? 0 : -ENOSPC;
}

/**
 * paxos_journal_done - handle the end of a write
 * @j: the journal
 * @error: 0 if the write is durable, or a negative errno
 * @now: time in ms
 * @ev: filled in with an event. The caller passes the event to paxos_step(), and repeats that call
 *	while &paxos_event.more is set.
 *
 * P31: a failed write is never repeated, because the disk may have lost earlier writes, too. A
 * repetition would not bring those writes back.
 *
 * Context: any, without the group's lock.
 */
void paxos_journal_done(struct paxos_journal *j, int error, u64 now, struct paxos_event *ev)
{
	memset(ev, 0, sizeof(*ev));
	j->length = 0;
	if (error) {
		j->failed = true;
		ev->type = PAXOS_EVENT_HOLD;
		ev->hold = PAXOS_HOLD_FAILED;
		return;
	}
	ev->type = PAXOS_EVENT_DURABLE;
	ev->durable = j->durable;
	ev->durable.ms = (u32)min_t(u64, now - j->at, U32_MAX);
	j->at = now;
	if (j->supers) {
		j->supers--;
		return;
	}
	paxos_journal_free(j);
	grow_ring(j);
}

/**
 * paxos_journal_settle - record the end of a write, after the group has been stopped
 * @j: the journal; its last write is durable
 * @core: the group
 *
 * Context: any, under the group's lock.
 * Return: true if another write has to follow. An unfinished copy of the log is no reason for
 * another write, because the copy continues after the next start.
 */
bool paxos_journal_settle(const struct paxos_journal *j, struct paxos_core *core)
{
	core->durable = j->durable.record;
	core->saved = j->durable.prefix;
	core->batch = j->durable.batch;
	return may_write(j, core) && has_news(j, core);
}
