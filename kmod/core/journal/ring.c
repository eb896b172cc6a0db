// SPDX-License-Identifier: GPL-2.0
/* This file writes, finds and checks the superblocks and batches of a journal. P30 to P32b */

#include "ring.h"
#include "state/chain.h"
#include "types/digest.h"

static_assert(sizeof(struct paxos_journal_super) == 88, "no holes");
static_assert(sizeof(struct paxos_journal_batch) == 32, "no holes");
static_assert(sizeof(struct paxos_journal_slot) == 64, "no holes");
static_assert(sizeof(struct paxos_journal_node) == 176, "no holes");
static_assert(sizeof(struct paxos_journal_member) == 32, "no holes");

/*
 * Extra bytes that a journal needs for its superblocks, for the unused blocks at the end of the
 * ring, and for batches that are not full.
 */
#define SLACK		(16ULL * PAXOS_BATCH_BYTES)

/* A disk that fails more reads is dead, and each further read may take seconds. */
#define UNREADABLE_MAX	128

#define WHY_DAMAGED	paxos_ring_damaged
#define WHY_UNREADABLE	"the disk cannot read the journal"

const char paxos_ring_damaged[] =
	"the journal is damaged: replace it by a new one";
const char paxos_ring_invalid[] =
	"the journal contradicts itself: replace it by a new one";

/**
 * paxos_ring_least - get the minimum length of a journal for a given log-size
 * @log_size: log-size of the group in bytes
 *
 * The journal needs four times the log-size, for these reasons:
 *
 * - When half of the ring is used and no batch can be freed, the node copies its whole log to the
 *   head of the ring. Once the copy is complete, the older batches may be overwritten.
 * - So the copy must fit into the free half of the ring. P33a calls this space the reserve.
 * - The copied slots need less than the log-size, because a slot is shorter on the disk than in
 *   memory.
 * - The batches of the copy also store the slots that change in the meantime. The changed slots
 *   take at most a quarter of each batch. The copied slots fill the rest. So all batches of the
 *   copy together need less than twice the log-size.
 *
 * Half of the ring is therefore enough for the copy, even if the log is full.
 *
 * Return: length in bytes.
 */
u64 paxos_ring_least(u64 log_size)
{
	return 4 * log_size + SLACK;
}

/**
 * paxos_ring_log_size - get the maximum log-size for a journal of a given length
 * @bytes: length of the journal
 *
 * Return: log-size in bytes, see paxos_ring_least().
 */
u64 paxos_ring_log_size(u64 bytes)
{
	return bytes > SLACK ? (bytes - SLACK) / 4 : 0;
}

/**
 * paxos_ring_make - begin an empty journal
 * @ring: filled in
 * @id: random number
 * @blocks: length of the journal in blocks, including its superblocks
 */
void paxos_ring_make(struct paxos_ring *ring, const u8 id[16], u64 blocks)
{
	memset(ring, 0, sizeof(*ring));
	memcpy(ring->id, id, sizeof(ring->id));
	ring->blocks = blocks - PAXOS_JOURNAL_SUPERS;
	ring->tail.number = 1;
	ring->head = ring->tail;
}

static u64 super_checksum(const struct paxos_journal_super *w)
{
	return paxos_digest_bytes(w->id, w, offsetof(struct paxos_journal_super, checksum));
}

static u64 batch_checksum(const struct paxos_ring *ring, const u8 *batch, u32 length)
{
	return paxos_digest_bytes(ring->id, batch + sizeof(__be64), length - sizeof(__be64));
}

/**
 * paxos_ring_write_super - make the next superblock
 * @ring: the ring; all its batches are durable
 * @block: a block, filled in
 *
 * Return: number of the disk block to write @block to. This is the block that holds the older of
 * the two superblocks.
 */
u64 paxos_ring_write_super(struct paxos_ring *ring, u8 *block)
{
	const __be32 repairs = cpu_to_be32(ring->repairs);
	struct paxos_journal_super w = {
		.magic = cpu_to_be64(PAXOS_JOURNAL_MAGIC),
		.version = cpu_to_be32(PAXOS_JOURNAL_VERSION),
		.group = cpu_to_be32(ring->group),
		.node = ring->node,
		.generation = cpu_to_be64(ring->generation + 1),
		.blocks = cpu_to_be64(ring->blocks),
		.place = cpu_to_be64(ring->tail.place),
		.number = cpu_to_be64(ring->tail.number),
		.reached = cpu_to_be64(ring->head.number),
	};

	memcpy(w.pad + PAXOS_JOURNAL_REPAIRS, &repairs, sizeof(repairs));
	memcpy(w.id, ring->id, sizeof(w.id));
	w.checksum = cpu_to_be64(super_checksum(&w));
	memset(block, 0, PAXOS_JOURNAL_BLOCK);
	memcpy(block, &w, sizeof(w));
	return ++ring->generation % PAXOS_JOURNAL_SUPERS;
}

/* Move the head past a batch. */
static void ring_advance(struct paxos_ring *ring, const struct paxos_journal_batch *w)
{
	struct paxos_ring_mark *head = &ring->head;

	ring->before = be64_to_cpu(w->checksum);
	head->number++;
	head->place += DIV_ROUND_UP(be32_to_cpu(w->length), PAXOS_JOURNAL_BLOCK);
	if (paxos_ring_left(ring, head->place) < PAXOS_JOURNAL_BATCH)
		head->place += paxos_ring_left(ring, head->place);
}

/**
 * paxos_ring_append - prepare a batch to be written at the head, and move the head past it
 * @ring: the ring
 * @batch: the batch; this function fills in its header
 * @node: offset of the &struct paxos_journal_node in @batch
 * @length: length of @batch in bytes
 *
 * Return: number of blocks to write, or 0 if they would overwrite a batch that is needed. P33a
 */
u32 paxos_ring_append(struct paxos_ring *ring, u8 *batch, u32 node, u32 length)
{
	const u32 blocks = DIV_ROUND_UP(length, PAXOS_JOURNAL_BLOCK);
	struct paxos_journal_batch w = {
		.before = cpu_to_be64(ring->before),
		.number = cpu_to_be64(ring->head.number),
		.length = cpu_to_be32(length),
		.node = cpu_to_be32(node),
	};

	if (ring->head.place + blocks > ring->tail.place + ring->blocks)
		return 0;
	memcpy(batch, &w, sizeof(w));
	w.checksum = cpu_to_be64(batch_checksum(ring, batch, length));
	memcpy(batch, &w, sizeof(w));
	ring_advance(ring, &w);
	return blocks;
}

static int reader_refuse(struct paxos_ring_reader *reader, const char *why)
{
	reader->why = why;
	return -EBADMSG;
}

static int read_blocks(struct paxos_ring_reader *reader, u64 block, u32 n)
{
	const int err = reader->disk->read(reader->disk, block, n, &reader->bytes);

	reader->n = 0;
	if (err)
		reader->why = WHY_UNREADABLE;
	return err;
}

static void take_super(struct paxos_ring *ring, const struct paxos_journal_super *w)
{
	__be32 repairs;

	memcpy(ring->id, w->id, sizeof(ring->id));
	ring->group = be32_to_cpu(w->group);
	ring->node = w->node;
	memcpy(&repairs, w->pad + PAXOS_JOURNAL_REPAIRS, sizeof(repairs));
	ring->repairs = be32_to_cpu(repairs);
	ring->generation = be64_to_cpu(w->generation);
	ring->blocks = be64_to_cpu(w->blocks);
	ring->tail.place = be64_to_cpu(w->place);
	ring->tail.number = be64_to_cpu(w->number);
	ring->reached = be64_to_cpu(w->reached);
}

/* Begin a new reading at the oldest batch that is still needed. */
void paxos_ring_rewind(struct paxos_ring *ring, struct paxos_ring_reader *reader)
{
	ring->head = ring->tail;
	reader->failed = 0;
	reader->unreadable = 0;
	reader->boot = 0;
	memset(&reader->gaps, 0, sizeof(reader->gaps));
}

/**
 * paxos_ring_open - read the superblocks
 * @ring: filled in; its head is set to the oldest batch that is still needed
 * @reader: provides the disk
 *
 * Context: process; sleeps if the disk does.
 * Return: 0, -EBADMSG, or the errno of the disk.
 */
int paxos_ring_open(struct paxos_ring *ring, struct paxos_ring_reader *reader)
{
	const char *why = "this is no journal: check the path";
	struct paxos_journal_super w;
	int i, err, unreadable = 0;

	memset(ring, 0, sizeof(*ring));
	reader->supers = 0;
	reader->version = 0;
	if (reader->disk->blocks < PAXOS_JOURNAL_SUPERS)
		return reader_refuse(reader, why);
	for (i = 0; i < PAXOS_JOURNAL_SUPERS; i++) {
		err = read_blocks(reader, (u64)i, 1);
		if (paxos_ring_is_bad_block(err)) {
			unreadable = err;
			continue;
		}
		if (err)
			return err;
		memcpy(&w, reader->bytes, sizeof(w));
		if (be64_to_cpu(w.magic) != PAXOS_JOURNAL_MAGIC)
			continue;
		why = WHY_DAMAGED;
		if (be64_to_cpu(w.checksum) != super_checksum(&w))
			continue;
		if (be32_to_cpu(w.version) != PAXOS_JOURNAL_VERSION) {
			reader->version = be32_to_cpu(w.version);
			return reader_refuse(reader, "the journal has a later format: install a later release");
		}
		reader->supers++;
		if (be64_to_cpu(w.generation) > ring->generation)
			take_super(ring, &w);
	}
	if (unreadable && !reader->supers)
		return unreadable;
	if (ring->blocks < PAXOS_JOURNAL_BATCH || ring->tail.place > U64_MAX / 2 ||
	    ring->tail.number > U64_MAX / 2 ||
	    paxos_ring_left(ring, ring->tail.place) < PAXOS_JOURNAL_BATCH)
		return reader_refuse(reader, why);
	if (ring->blocks > reader->disk->blocks - PAXOS_JOURNAL_SUPERS)
		return reader_refuse(reader, "the journal is shorter than when it was made");
	paxos_ring_rewind(ring, reader);
	return 0;
}

/*
 * Get the bytes of @n blocks. The blocks must not cross the end of the ring. Most batches are
 * short, so read ahead, and serve the following calls from the same buffer. Where a long read has
 * failed, read only what is asked for, so that a bad block does not hide its neighbours.
 */
static int load_blocks(const struct paxos_ring *ring, struct paxos_ring_reader *reader, u64 place,
		       u32 n, const u8 **bytes)
{
	while (place < reader->place || place + n > reader->place + reader->n) {
		const u32 most = (u32)min_t(u64, paxos_ring_left(ring, place), PAXOS_JOURNAL_BATCH);
		const u32 count = place < reader->failed ? n : most;
		const int err = read_blocks(reader, paxos_ring_block(ring, place), count);

		if (!err) {
			reader->place = place;
			reader->n = count;
		} else if (count > n && paxos_ring_is_bad_block(err)) {
			reader->failed = place + count;
		} else {
			return err;
		}
	}
	*bytes = reader->bytes + (place - reader->place) * PAXOS_JOURNAL_BLOCK;
	return 0;
}

/*
 * Get the number of blocks of the batch with the header @w, or 0 if no such batch can begin at
 * @place. A batch whose number is below ring->head.number is left over from an earlier turn.
 */
static u32 batch_blocks(const struct paxos_ring *ring, u64 place,
			const struct paxos_journal_batch *w)
{
	const u32 length = be32_to_cpu(w->length);

	if (be64_to_cpu(w->number) < ring->head.number || length < sizeof(*w) ||
	    length > PAXOS_BATCH_BYTES ||
	    length > paxos_ring_left(ring, place) * PAXOS_JOURNAL_BLOCK)
		return 0;
	return DIV_ROUND_UP(length, PAXOS_JOURNAL_BLOCK);
}

static bool is_intact(const struct paxos_ring *ring, const u8 *batch,
		      const struct paxos_journal_batch *w)
{
	return be64_to_cpu(w->checksum) == batch_checksum(ring, batch, be32_to_cpu(w->length));
}

/* Does an intact batch begin at @place? Returns 1 if so, 0 if not, or the errno of the disk. */
static int find_batch(const struct paxos_ring *ring, struct paxos_ring_reader *reader, u64 place,
		      const u8 **batch)
{
	struct paxos_journal_batch w;
	u32 blocks;
	int err;

	err = load_blocks(ring, reader, place, 1, batch);
	if (err)
		return err;
	memcpy(&w, *batch, sizeof(w));
	blocks = batch_blocks(ring, place, &w);
	if (!blocks)
		return 0;
	err = load_blocks(ring, reader, place, blocks, batch);
	if (err)
		return err;
	/* A bad disk may return another header when the block is read again. */
	return !memcmp(&w, *batch, sizeof(w)) && is_intact(ring, *batch, &w);
}

/* Do the bytes from @at to @end consist of whole slots? */
static bool has_slots(const u8 *batch, u32 at, u32 end)
{
	struct paxos_journal_slot w;

	while (at + sizeof(w) <= end) {
		memcpy(&w, batch + at, sizeof(w));
		if (be32_to_cpu(w.length) > PAXOS_VALUE_MAX || w.kind > PAXOS_KIND_LOCK ||
		    (!w.kind && w.ballot))
			return false;
		at += paxos_ring_slot_size(be32_to_cpu(w.length));
	}
	return at == end;
}

/*
 * Check all lengths in a batch. A correct checksum does not make the lengths safe, because any
 * program that can write the file can also compute the checksum.
 */
static bool is_well_formed(const u8 *batch, const struct paxos_journal_batch *w)
{
	const u32 length = be32_to_cpu(w->length), at = be32_to_cpu(w->node);
	struct paxos_journal_node node;

	if (at > length || length - at < sizeof(node) || length - at > PAXOS_BATCH_NODE_MAX)
		return false;
	memcpy(&node, batch + at, sizeof(node));
	return node.voters <= PAXOS_VOTERS_MAX && node.jumps <= PAXOS_WIRE_JUMPS &&
	       has_slots(batch, sizeof(*w), at) &&
	       has_slots(batch, at + paxos_ring_node_size(&node), length);
}

/* P30: is @w the header of the batch that belongs at the head? */
static bool is_next(const struct paxos_ring *ring, const struct paxos_journal_batch *w)
{
	return be64_to_cpu(w->number) == ring->head.number &&
	       (ring->head.number == ring->tail.number || be64_to_cpu(w->before) == ring->before);
}

/* Can the batch @number begin at @place, if all batches from the head up to it are lost? */
static bool is_in_place(const struct paxos_ring *ring, u64 place, u64 number)
{
	const u64 lost = number - ring->head.number, distance = place - ring->head.place;

	if (!lost)
		return !distance;
	return lost <= distance && distance < (lost + 1) * PAXOS_JOURNAL_BATCH &&
	       paxos_ring_left(ring, place) >= PAXOS_JOURNAL_BATCH;
}

/* Move the head past the intact @batch at @place, and past the lost batches before it. */
static int take_batch(struct paxos_ring *ring, struct paxos_ring_reader *reader, u64 place,
		      const u8 *batch)
{
	struct paxos_ring_gaps *gaps = &reader->gaps;
	struct paxos_journal_node node;
	struct paxos_journal_batch w;
	u64 number;

	memcpy(&w, batch, sizeof(w));
	if (!is_well_formed(batch, &w))
		return reader_refuse(reader, WHY_DAMAGED);
	memcpy(&node, batch + be32_to_cpu(w.node), sizeof(node));
	number = be64_to_cpu(w.number);
	if (number > ring->head.number) {
		/* No checksum links the two sides of a gap, but an abandoned history is older. */
		if (be32_to_cpu(node.boot) < reader->boot)
			return reader_refuse(reader, WHY_DAMAGED);
		if (!gaps->lost)
			gaps->first = ring->head;
		gaps->lost += number - ring->head.number;
		gaps->last = number - 1;
		gaps->prefix = be64_to_cpu(node.prefix);
		gaps->open = true;
		ring->head = (struct paxos_ring_mark){ place, number };
	} else if (!is_next(ring, &w)) {
		return reader_refuse(reader, WHY_DAMAGED);
	}
	if (node.flags & PAXOS_JOURNAL_SETTLED)
		gaps->open = false;
	reader->boot = be32_to_cpu(node.boot);
	ring_advance(ring, &w);
	return 1;
}

/**
 * paxos_ring_read - read the next intact batch, and move the head past it
 * @ring: the ring
 * @reader: provides the disk, and records the damaged batches that this call skips
 * @batch: set to the batch, which is valid until the next read; its lengths are checked
 *
 * P32: if no later batch is anywhere in the ring, the journal ends here, because the write of the
 * missing batch was interrupted or never began. A node sends an answer only after the write has
 * completed, so no answer relies on that batch. But the journal is damaged if a superblock or a
 * misplaced batch shows that the missing batch was durable. And its end is not known if the disk
 * cannot read a block at which the missing batch or the next one may begin.
 *
 * Context: process; sleeps if the disk does; O(length of the ring) at the end of the journal.
 * Return: 1 if there is a batch, 0 at the end, -EBADMSG, or the errno of the disk.
 */
int paxos_ring_read(struct paxos_ring *ring, struct paxos_ring_reader *reader, const u8 **batch)
{
	struct paxos_journal_batch w;
	bool unknown = false;
	u64 place;
	int found;

	for (place = ring->head.place; place < ring->tail.place + ring->blocks; place++) {
		found = find_batch(ring, reader, place, batch);
		if (found < 0) {
			if (!paxos_ring_is_bad_block(found) ||
			    ++reader->unreadable > UNREADABLE_MAX)
				return found;
			if (place - ring->head.place < PAXOS_END_BLOCKS) {
				reader->gaps.error = found;
				unknown = true;
			}
		}
		if (found <= 0)
			continue;
		memcpy(&w, *batch, sizeof(w));
		if (is_in_place(ring, place, be64_to_cpu(w.number)))
			return take_batch(ring, reader, place, *batch);
		ring->reached = max(ring->reached, be64_to_cpu(w.number) + 1);
	}
	return unknown || ring->head.number < ring->reached ? paxos_ring_refuse(reader) : 0;
}

/*
 * Refuse a journal that lacks a batch. A disk that fails a read may work again later, so do not
 * advise a new journal then.
 */
int paxos_ring_refuse(struct paxos_ring_reader *reader)
{
	if (!reader->gaps.error)
		return reader_refuse(reader, WHY_DAMAGED);
	reader->why = WHY_UNREADABLE;
	return reader->gaps.error;
}

/**
 * paxos_ring_check_open - refuse gaps that may have held a promise or vote in an open instance
 * @reader: has read all batches
 * @last: the base record of the last batch
 *
 * P32a: no slot of a batch is more than a window above the prefix of that batch, and the prefix
 * never falls. An idle group never gets a window further, but it marks its batches as settled.
 *
 * Return: 0, -EBADMSG, or the errno of the disk.
 */
int paxos_ring_check_open(struct paxos_ring_reader *reader, const struct paxos_journal_node *last)
{
	const u64 highest = reader->gaps.prefix + be32_to_cpu(last->options.window);

	if (reader->gaps.open && highest > be64_to_cpu(last->prefix))
		return paxos_ring_refuse(reader);
	return 0;
}

/**
 * paxos_ring_check - read the whole journal, and find its end
 * @ring: the ring after paxos_ring_open(); its head is moved past the last valid batch
 * @reader: provides the disk. If it has gaps afterwards, the caller must check the decided values.
 * @node: buffer of PAXOS_BATCH_NODE_MAX bytes, aligned to 8; gets the &struct paxos_journal_node
 *	of the last valid batch, and all bytes that follow it in that batch
 *
 * Context: process; sleeps if the disk does; O(length of the ring).
 * Return: number of bytes in @node, 0 if there is no batch, -EBADMSG, or the errno of the disk.
 */
int paxos_ring_check(struct paxos_ring *ring, struct paxos_ring_reader *reader, u8 *node)
{
	struct paxos_journal_batch w;
	const u8 *batch;
	u32 length = 0;
	int err;

	while ((err = paxos_ring_read(ring, reader, &batch)) > 0) {
		memcpy(&w, batch, sizeof(w));
		length = be32_to_cpu(w.length) - be32_to_cpu(w.node);
		memcpy(node, batch + be32_to_cpu(w.node), length);
	}
	if (!err && length)
		err = paxos_ring_check_open(reader, (const void *)node);
	return err ? err : (int)length;
}

/* Store the id of each value in @batch whose instance is among the @n after @trim. */
static void collect_ids(const u8 *batch, u64 trim, u64 n, struct paxos_wire_vid *ids)
{
	struct paxos_journal_batch head;
	struct paxos_journal_slot w;
	u32 at;

	memcpy(&head, batch, sizeof(head));
	for (at = sizeof(head); at < be32_to_cpu(head.node);
	     at += paxos_ring_slot_size(be32_to_cpu(w.length))) {
		memcpy(&w, batch + at, sizeof(w));
		if (be64_to_cpu(w.instance) - trim - 1 < n)
			ids[be64_to_cpu(w.instance) - trim - 1] = w.value;
	}
}

/**
 * paxos_ring_check_decided - refuse gaps that have held a decided value, without loading the log
 * @ring: the ring after paxos_ring_check()
 * @reader: provides the disk
 * @last: the base record of the last batch
 * @ids: zeroed memory for each instance after the trim point, up to the decided prefix
 *
 * P32a: a start gets the same result from the running hash of the log that it has loaded.
 *
 * Context: process; sleeps if the disk does.
 * Return: 0, -EBADMSG, or the errno of the disk.
 */
int paxos_ring_check_decided(const struct paxos_ring *ring, struct paxos_ring_reader *reader,
			     const struct paxos_journal_node *last, struct paxos_wire_vid *ids)
{
	const u64 trim = be64_to_cpu(last->trim), n = be64_to_cpu(last->prefix) - trim;
	u64 key[2], hash = be64_to_cpu(last->trim_hash), i;
	struct paxos_ring again = *ring;
	const u8 *batch;
	int err;

	paxos_ring_rewind(&again, reader);
	while (again.head.number < ring->head.number) {
		err = paxos_ring_read(&again, reader, &batch);
		if (err <= 0)
			return err ? : paxos_ring_refuse(reader);
		collect_ids(batch, trim, n, ids);
	}
	paxos_digest_key(key, last->origin);
	for (i = 0; i < n; i++) {
		const struct paxos_vid id = {
			.client = be64_to_cpu(ids[i].client),
			.sequence = be64_to_cpu(ids[i].sequence),
			.digest = be64_to_cpu(ids[i].digest),
		};

		hash = paxos_chain_next(hash, key, trim + 1 + i, &id);
	}
	return hash == be64_to_cpu(last->hash) ? 0 : paxos_ring_refuse(reader);
}

/* Is @bytes the superblock that @ring has last written to @block? */
bool paxos_ring_verify_super(const struct paxos_ring *ring, u64 block, const u8 *bytes)
{
	const u64 generation = ring->generation - (ring->generation - block) % PAXOS_JOURNAL_SUPERS;
	struct paxos_journal_super w;

	memcpy(&w, bytes, sizeof(w));
	return be64_to_cpu(w.checksum) == super_checksum(&w) &&
	       !memcmp(w.id, ring->id, sizeof(w.id)) && be64_to_cpu(w.generation) == generation;
}

/**
 * paxos_ring_verify - move the head past the batches that lie wholly in some blocks
 * @ring: the ring
 * @bytes: the blocks from the head on, which must contain at least one whole batch
 * @n: number of these blocks; the batch after the last one that was written begins after them
 *
 * Return: false if the head has stopped at a damaged batch.
 */
bool paxos_ring_verify(struct paxos_ring *ring, const u8 *bytes, u32 n)
{
	const u64 first = ring->head.place;
	struct paxos_journal_batch w;
	u32 blocks;

	while (ring->head.place < first + n) {
		const u64 at = ring->head.place - first;
		const u8 *batch = bytes + at * PAXOS_JOURNAL_BLOCK;

		memcpy(&w, batch, sizeof(w));
		blocks = batch_blocks(ring, ring->head.place, &w);
		if (at + blocks > n)
			return at > 0;
		if (!blocks || !is_intact(ring, batch, &w) || !is_next(ring, &w))
			return false;
		ring_advance(ring, &w);
	}
	return true;
}
