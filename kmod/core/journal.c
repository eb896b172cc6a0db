// SPDX-License-Identifier: GPL-2.0
/*
 * The journal: a ring of batches on a disk. One write is in flight at a time. It has all slots that
 * have changed since the last one, so the answers that wait for them share it. P7, P30 to P33a
 */

#include "digest.h"
#include "journal.h"

static_assert(sizeof(struct paxos_journal_batch) == 40, "no holes");
static_assert(sizeof(struct paxos_journal_slot) == 64, "no holes");
static_assert(sizeof(struct paxos_journal_node) == 128, "no holes");
static_assert(sizeof(struct paxos_journal_member) == 32, "no holes");
static_assert(sizeof(struct paxos_journal_node) +
	      PAXOS_NODE_MAX * sizeof(struct paxos_journal_member) +
	      sizeof(struct paxos_wire_change) + PAXOS_NODE_MAX * sizeof(struct paxos_wire_seat) +
	      PAXOS_WIRE_MAX <= PAXOS_JOURNAL_NODE_MAX, "the node always has room");

/* Most slots that paxos_journal_fill() looks at in one call, and most bytes that it writes. */
#define SLICE_SLOTS	1024
#define SLICE_BYTES	32768

/* Bytes of a batch that slots may use. */
#define ROOM		(PAXOS_JOURNAL_BYTES - PAXOS_JOURNAL_NODE_MAX)

/**
 * paxos_journal_least - get the shortest journal for a group
 * @log_size: log-size of the group in bytes
 *
 * The log needs at most @log_size bytes on the disk. It is copied when a third of the ring is used,
 * and each batch has at least as many copies as new slots. So the ring never becomes full.
 *
 * Return: length in bytes.
 */
u64 paxos_journal_least(u64 log_size)
{
	return 4 * log_size + 16 * PAXOS_JOURNAL_BYTES;
}

/**
 * paxos_journal_make - begin an empty journal
 * @j: the journal, zeroed
 * @incarnation: random number, which becomes the incarnation of the node
 * @blocks: length of the ring
 */
void paxos_journal_make(struct paxos_journal *j, const u8 incarnation[PAXOS_ID_BYTES], u64 blocks)
{
	memcpy(j->incarnation, incarnation, PAXOS_ID_BYTES);
	j->blocks = blocks;
	j->number = 1;
	j->first_number = 1;
}

static u64 checksum(const struct paxos_journal *j, const void *data, size_t len)
{
	u64 key[2];

	paxos_digest_key(key, j->incarnation);
	return paxos_siphash(key, data, len);
}

/**
 * paxos_journal_write_super - make the next superblock
 * @j: the journal
 * @buf: a block, filled in
 *
 * The caller writes it over the older of the two, waits until it is on the disk, and then does the
 * same with the other one.
 */
void paxos_journal_write_super(struct paxos_journal *j, u8 *buf)
{
	struct paxos_journal_super w = {
		.magic = PAXOS_JOURNAL_MAGIC,
		.version = cpu_to_be32(PAXOS_JOURNAL_VERSION),
		.boot = cpu_to_be32(j->boot),
		.generation = cpu_to_be64(++j->generation),
		.blocks = cpu_to_be64(j->blocks),
		.place = cpu_to_be64(j->first_place),
		.number = cpu_to_be64(j->first_number),
	};

	memcpy(w.incarnation, j->incarnation, PAXOS_ID_BYTES);
	w.checksum = cpu_to_be64(checksum(j, &w, offsetof(struct paxos_journal_super, checksum)));
	memset(buf, 0, PAXOS_JOURNAL_BLOCK);
	memcpy(buf, &w, sizeof(w));
}

/**
 * paxos_journal_read_super - read a superblock, unless a newer one was read before
 * @j: the journal, zeroed before the first superblock
 * @buf: the block
 *
 * Return: false if the block is damaged, or no superblock of this version.
 */
bool paxos_journal_read_super(struct paxos_journal *j, const u8 *buf)
{
	struct paxos_journal from = { .generation = 0 };
	struct paxos_journal_super w;

	memcpy(&w, buf, sizeof(w));
	memcpy(from.incarnation, w.incarnation, PAXOS_ID_BYTES);
	if (memcmp(w.magic, PAXOS_JOURNAL_MAGIC, sizeof(w.magic)) ||
	    be32_to_cpu(w.version) != PAXOS_JOURNAL_VERSION ||
	    be64_to_cpu(w.checksum) !=
	    checksum(&from, &w, offsetof(struct paxos_journal_super, checksum)) ||
	    be64_to_cpu(w.blocks) < 2 * PAXOS_JOURNAL_BATCH)
		return false;
	if (be64_to_cpu(w.generation) <= j->generation)
		return true;
	memcpy(j->incarnation, w.incarnation, PAXOS_ID_BYTES);
	j->boot = be32_to_cpu(w.boot);
	j->generation = be64_to_cpu(w.generation);
	j->blocks = be64_to_cpu(w.blocks);
	j->first_place = be64_to_cpu(w.place);
	j->first_number = be64_to_cpu(w.number);
	j->place = j->first_place;
	j->number = j->first_number;
	return true;
}

/**
 * paxos_journal_deadline - get the time of the next batch
 * @j: the journal; no write is in flight
 * @core: the group
 *
 * Context: any, under the group's lock.
 * Return: time in ms, 0 = at once, U64_MAX = never.
 */
u64 paxos_journal_deadline(const struct paxos_journal *j, const struct paxos_core *core)
{
	if (j->busy || core->awaited > core->durable)
		return 0;
	if (j->fresh || core->record > core->durable || core->log.prefix > core->saved)
		return j->written_at + PAXOS_JOURNAL_IDLE_MS;
	return U64_MAX;
}

/* Write a slot. A chosen value replaces a vote for another one. P5 */
static bool put_slot(struct paxos_journal *j, const struct paxos_slot *slot, u32 room)
{
	struct paxos_value *value = slot->chosen ? slot->chosen : slot->vval;
	const bool voted = slot->vval && paxos_vid_equal(&slot->vval->id, &value->id);
	const u32 length = value ? value->length : 0, padded = (u32)paxos_wire_padded(length);
	struct paxos_journal_slot w = {
		.instance = cpu_to_be64(slot->instance),
		.promised = cpu_to_be64(voted ? slot->promised : max(slot->promised, slot->vbal)),
		.nonce = cpu_to_be64(slot->nonce),
		.ballot = cpu_to_be64(voted ? slot->vbal : 0),
		.length = cpu_to_be32(length),
	};
	u8 *to = j->buf + j->length;

	if (j->length + sizeof(w) + padded > room)
		return false;
	if (value) {
		w.value.client = cpu_to_be64(value->id.client);
		w.value.sequence = cpu_to_be64(value->id.sequence);
		w.value.digest = cpu_to_be64(value->id.digest);
		w.kind = value->kind;
		w.has_value = 1;
		paxos_value_read(value, 0, to + sizeof(w), length);
		memset(to + sizeof(w) + length, 0, padded - length);
	}
	memcpy(to, &w, sizeof(w));
	j->length += (u32)sizeof(w) + padded;
	j->slots++;
	return true;
}

/* Begin a batch, and copy the log if many blocks of the ring are in use. */
static void begin_batch(struct paxos_journal *j, const struct paxos_core *core)
{
	const struct paxos_log *log = &core->log;

	j->length = sizeof(struct paxos_journal_batch);
	j->slots = 0;
	if (!j->busy) {
		j->busy = true;
		j->record = core->record;
		j->prefix = log->prefix;
		j->next = core->saved + 1;
	}
	if (j->copying || j->place - j->first_place <= j->blocks / 3)
		return;
	j->copying = true;
	j->copied = log->trim + 1;
	j->copy_to = log->top;
	j->copy_place = j->place;
	j->copy_number = j->number;
}

static u8 put_members(struct paxos_journal *j, const struct paxos_core *core)
{
	u8 node, n = 0;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		const struct paxos_seen *seen = &core->seen[node - 1];
		struct paxos_journal_member w = {
			.record = cpu_to_be64(seen->record),
			.node = node,
		};

		if (!seen->record)
			continue;
		memcpy(w.incarnation, seen->incarnation, PAXOS_ID_BYTES);
		memcpy(j->buf + j->length, &w, sizeof(w));
		j->length += sizeof(w);
		n++;
	}
	return n;
}

static void put_change(struct paxos_journal *j, struct paxos_value *change)
{
	const u32 padded = (u32)paxos_wire_padded(change->length);

	memset(j->buf + j->length, 0, padded);
	paxos_value_read(change, 0, j->buf + j->length, change->length);
	j->length += padded;
}

static u16 put_init(struct paxos_journal *j, const struct paxos_core *core)
{
	struct paxos_header header;
	struct paxos_msg msg;
	size_t n;

	if (!paxos_core_has_identity(core))
		return 0;
	paxos_core_header(core, &header);
	paxos_msg_clear(&msg);
	msg.type = PAXOS_WIRE_INIT;
	msg.init.live = core->state != PAXOS_STATE_ADOPTED;
	paxos_core_write_init(core, &msg);
	n = paxos_wire_encode(j->buf + j->length, PAXOS_WIRE_MAX, &header, &msg);
	memset(j->buf + j->length + n - PAXOS_WIRE_TAG, 0, PAXOS_WIRE_TAG);
	j->length += (u32)n;
	return (u16)n;
}

/* Get the last instance up to which the journal has all chosen values with this batch. */
static u64 saved_with(const struct paxos_journal *j, const struct paxos_core *core)
{
	return max(min(j->next - 1, j->prefix), max(core->saved, core->log.trim));
}

static void put_node(struct paxos_journal *j, const struct paxos_core *core)
{
	const struct paxos_log *log = &core->log;
	const struct paxos_slot *slot;
	const u32 at = j->length;
	struct paxos_journal_node w = {
		.group = cpu_to_be32(core->config.group),
		.node = core->config.node,
		.trim = cpu_to_be64(log->trim),
		.trim_hash = cpu_to_be64(log->trim_hash),
		.ballot = cpu_to_be64(core->promise.ballot),
		.nonce = cpu_to_be64(core->promise.nonce),
		.from = cpu_to_be64(core->promise.from),
		.promised = cpu_to_be64(core->highest_promised),
		.highest = cpu_to_be64(core->highest_seen),
	};

	j->whole = j->next > log->top;
	j->saved = saved_with(j, core);
	slot = paxos_log_find(log, j->saved);
	w.record = cpu_to_be64(j->whole ? j->record : core->durable);
	w.prefix = cpu_to_be64(j->saved);
	w.hash = cpu_to_be64(slot ? slot->hash : log->trim_hash);
	j->length += sizeof(w);
	w.members = put_members(j, core);
	if (core->base) {
		w.change = cpu_to_be64(core->base_at);
		w.change_value.client = cpu_to_be64(core->base->id.client);
		w.change_value.sequence = cpu_to_be64(core->base->id.sequence);
		w.change_value.digest = cpu_to_be64(core->base->id.digest);
		w.change_length = cpu_to_be32(core->base->length);
		put_change(j, core->base);
	}
	w.init = cpu_to_be16(put_init(j, core));
	memcpy(j->buf + at, &w, sizeof(w));
	((struct paxos_journal_batch *)j->buf)->node = cpu_to_be32(at);
}

/**
 * paxos_journal_fill - fill a part of the next batch
 * @j: the journal; no write is in flight
 * @core: the group
 *
 * The caller repeats this until the batch is complete, and may release the lock in between.
 *
 * Context: any, under the group's lock; O(1).
 * Return: true once the batch is complete; paxos_journal_seal() comes next.
 */
bool paxos_journal_fill(struct paxos_journal *j, const struct paxos_core *core)
{
	const struct paxos_log *log = &core->log;
	const struct paxos_slot *slot;
	int n = SLICE_SLOTS;
	u32 slice;

	if (!j->length)
		begin_batch(j, core);
	slice = j->length + SLICE_BYTES;
	for (j->next = max(j->next, log->trim + 1); j->next <= log->top; j->next++) {
		if (!n-- || j->length > slice)
			return false;
		slot = paxos_log_find(log, j->next);
		if (slot && slot->record > core->durable &&
		    !put_slot(j, slot, j->copying ? ROOM / 2 : ROOM))
			break;
	}
	for (; j->copying && j->copied <= j->copy_to; j->copied++) {
		if (!n-- || j->length > slice)
			return false;
		slot = paxos_log_find(log, j->copied);
		if (slot && !put_slot(j, slot, ROOM))
			break;
	}
	put_node(j, core);
	return true;
}

/**
 * paxos_journal_seal - finish the batch
 * @j: the journal; paxos_journal_fill() has returned true
 *
 * The caller writes the batch to the blocks from paxos_journal_block() of @place on, and waits
 * until it is on the disk.
 *
 * Context: any, without the group's lock.
 * Return: number of blocks to write; 0 if the ring has no room for them, which never happens if it
 * has the length of paxos_journal_least().
 */
u32 paxos_journal_seal(struct paxos_journal *j)
{
	struct paxos_journal_batch *w = (struct paxos_journal_batch *)j->buf;
	const u32 blocks = DIV_ROUND_UP(j->length, PAXOS_JOURNAL_BLOCK);

	memset(j->buf + j->length, 0, blocks * PAXOS_JOURNAL_BLOCK - j->length);
	w->before = cpu_to_be64(j->before);
	w->number = cpu_to_be64(j->number);
	w->length = cpu_to_be32(j->length);
	w->slots = cpu_to_be32(j->slots);
	w->pad = 0;
	j->before = checksum(j, &w->before, j->length - sizeof(w->checksum));
	w->checksum = cpu_to_be64(j->before);
	return j->place + blocks > j->first_place + j->blocks ? 0 : blocks;
}

/* Go on behind a batch of this length. */
static void advance(struct paxos_journal *j, u32 length)
{
	u64 left;

	j->place += DIV_ROUND_UP(length, PAXOS_JOURNAL_BLOCK);
	j->number++;
	left = j->blocks - j->place % j->blocks;
	if (left < PAXOS_JOURNAL_BATCH)
		j->place += left;
}

/**
 * paxos_journal_written - the batch is on the disk
 * @j: the journal
 * @core: the group
 * @now: the time
 * @ev: filled in: the caller gives this event to paxos_step(), and repeats it while
 *	&paxos_event.more is set
 *
 * If &paxos_journal.moved is set now, the caller writes both superblocks before the next batch.
 *
 * Context: any, under the group's lock.
 */
void paxos_journal_written(struct paxos_journal *j, const struct paxos_core *core, u64 now,
			   struct paxos_event *ev)
{
	ev->type = PAXOS_EVENT_DURABLE;
	ev->durable.record = j->whole ? j->record : 0;
	ev->durable.prefix = j->saved;
	j->fresh = ev->durable.record > core->durable;
	j->written_at = now;
	advance(j, j->length);
	j->length = 0;
	j->busy = !j->whole;
	if (!j->copying || j->copied <= j->copy_to)
		return;
	j->copying = false;
	j->first_place = j->copy_place;
	j->first_number = j->copy_number;
	j->moved = true;
}

static int load(struct paxos_journal *j, struct paxos_disk *disk, u64 place)
{
	const u64 left = j->blocks - place % j->blocks;
	int err;

	j->offset = place;
	j->loaded = (u32)min_t(u64, left, PAXOS_JOURNAL_BATCH);
	err = disk->read(disk, paxos_journal_block(j, place), j->loaded, j->buf);
	if (err)
		j->loaded = 0;
	return err;
}

/* Get the bytes of a place if they were read, and the number of blocks from there on. */
static const u8 *loaded_at(const struct paxos_journal *j, u64 place, u32 *blocks)
{
	if (place < j->offset || place >= j->offset + j->loaded)
		return NULL;
	*blocks = (u32)(j->offset + j->loaded - place);
	return j->buf + (place - j->offset) * PAXOS_JOURNAL_BLOCK;
}

/* Does a block begin a batch, by its header? */
static bool is_plausible(const struct paxos_journal_batch *w)
{
	const u32 length = be32_to_cpu(w->length), node = be32_to_cpu(w->node);

	return length <= PAXOS_JOURNAL_BYTES && node >= sizeof(*w) && node % 8 == 0 &&
	       length >= node + sizeof(struct paxos_journal_node);
}

/*
 * Read the batch at a place. @number is its number, or a lower one if any higher number will do.
 * Returns 1 if the batch is valid, 0 if not, or a negative errno.
 */
static int read_batch(struct paxos_journal *j, struct paxos_disk *disk, u64 place, u64 number,
		      bool exact, const u8 **batch)
{
	struct paxos_journal_batch w;
	u32 blocks = 0;
	int err;

	*batch = loaded_at(j, place, &blocks);
	if (*batch)
		memcpy(&w, *batch, sizeof(w));
	if (!*batch || (is_plausible(&w) && be32_to_cpu(w.length) > blocks * PAXOS_JOURNAL_BLOCK)) {
		err = load(j, disk, place);
		if (err)
			return err;
		*batch = loaded_at(j, place, &blocks);
		memcpy(&w, *batch, sizeof(w));
	}
	if (!is_plausible(&w) || be32_to_cpu(w.length) > blocks * PAXOS_JOURNAL_BLOCK ||
	    (exact ? be64_to_cpu(w.number) != number : be64_to_cpu(w.number) <= number))
		return 0;
	return be64_to_cpu(w.checksum) ==
	       checksum(j, *batch + sizeof(w.checksum), be32_to_cpu(w.length) - sizeof(w.checksum));
}

/*
 * There is no valid batch at @place. If there is a later one, the journal is damaged. Otherwise the
 * node crashed while it wrote this one. P32
 */
static int find_later(struct paxos_journal *j, struct paxos_disk *disk)
{
	const u64 turn = j->place - j->place % j->blocks + j->blocks;
	const u8 *batch;
	u64 place;
	int r;

	for (place = j->place + 1; place <= j->place + PAXOS_JOURNAL_BATCH; place++) {
		r = read_batch(j, disk, place < turn ? place : turn, j->number, false, &batch);
		if (r)
			return r;
		if (place >= turn)
			break;
	}
	/* The next batch is at the beginning of the ring if this one ends near its end. */
	if (place < turn && turn - place < PAXOS_JOURNAL_BATCH)
		return read_batch(j, disk, turn, j->number, false, &batch);
	return 0;
}

/**
 * paxos_journal_read - read the next batch
 * @j: the journal, after paxos_journal_read_super()
 * @disk: reads its blocks
 * @batch: set to the batch, which is valid until the next call
 *
 * Context: process; may sleep if @disk does.
 * Return: 1 if there is a batch, 0 at the end of the journal, -EBADMSG if a batch before the end is
 * damaged, or the errno of @disk.
 */
int paxos_journal_read(struct paxos_journal *j, struct paxos_disk *disk, const u8 **batch)
{
	const bool first = j->number == j->first_number;
	struct paxos_journal_batch w;
	int r;

	r = read_batch(j, disk, j->place, j->number, true, batch);
	if (r < 0)
		return r;
	if (r) {
		memcpy(&w, *batch, sizeof(w));
		if (!first && be64_to_cpu(w.before) != j->before)
			return -EBADMSG;
		j->before = be64_to_cpu(w.checksum);
		advance(j, be32_to_cpu(w.length));
		return 1;
	}
	/* The superblock names the first batch only once it is on the disk. */
	if (first && j->number > 1)
		return -EBADMSG;
	r = find_later(j, disk);
	j->loaded = 0;
	return r > 0 ? -EBADMSG : r;
}
