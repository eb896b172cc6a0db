// SPDX-License-Identifier: GPL-2.0
/* This file writes, finds and checks the superblocks and batches of a journal. P30, P32 */

#include "ring.h"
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

#define WHY_DAMAGED	paxos_ring_damaged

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

	memcpy(w.id, ring->id, sizeof(w.id));
	w.checksum = cpu_to_be64(super_checksum(&w));
	memset(block, 0, PAXOS_JOURNAL_BLOCK);
	memcpy(block, &w, sizeof(w));
	return ++ring->generation % PAXOS_JOURNAL_SUPERS;
}

/* Count the blocks from @place to the point where the ring wraps around. */
static u64 blocks_left(const struct paxos_ring *ring, u64 place)
{
	return ring->blocks - place % ring->blocks;
}

/* Move the head past a batch. */
static void ring_advance(struct paxos_ring *ring, const struct paxos_journal_batch *w)
{
	struct paxos_ring_mark *head = &ring->head;

	ring->before = be64_to_cpu(w->checksum);
	head->number++;
	head->place += DIV_ROUND_UP(be32_to_cpu(w->length), PAXOS_JOURNAL_BLOCK);
	if (blocks_left(ring, head->place) < PAXOS_JOURNAL_BATCH)
		head->place += blocks_left(ring, head->place);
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
		reader->why = "the disk cannot read the journal";
	return err;
}

static void take_super(struct paxos_ring *ring, const struct paxos_journal_super *w)
{
	memcpy(ring->id, w->id, sizeof(ring->id));
	ring->group = be32_to_cpu(w->group);
	ring->node = w->node;
	ring->generation = be64_to_cpu(w->generation);
	ring->blocks = be64_to_cpu(w->blocks);
	ring->tail.place = be64_to_cpu(w->place);
	ring->tail.number = be64_to_cpu(w->number);
	ring->reached = be64_to_cpu(w->reached);
	ring->head = ring->tail;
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
	const char *why = "this is no journal: make one with \"paxosctl journal create\"";
	struct paxos_journal_super w;
	int i, err;

	memset(ring, 0, sizeof(*ring));
	reader->supers = 0;
	reader->version = 0;
	if (reader->disk->blocks < PAXOS_JOURNAL_SUPERS)
		return reader_refuse(reader, why);
	err = read_blocks(reader, 0, PAXOS_JOURNAL_SUPERS);
	if (err)
		return err;
	for (i = 0; i < PAXOS_JOURNAL_SUPERS; i++) {
		memcpy(&w, reader->bytes + i * PAXOS_JOURNAL_BLOCK, sizeof(w));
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
	if (ring->blocks < PAXOS_JOURNAL_BATCH || ring->tail.place > U64_MAX / 2 ||
	    blocks_left(ring, ring->tail.place) < PAXOS_JOURNAL_BATCH)
		return reader_refuse(reader, why);
	if (ring->blocks > reader->disk->blocks - PAXOS_JOURNAL_SUPERS)
		return reader_refuse(reader, "the journal is shorter than when it was made");
	return 0;
}

/*
 * Get the bytes of @n blocks. The blocks must not cross the end of the ring. Most batches are
 * short, so read ahead, and serve the following calls from the same buffer.
 */
static int load_blocks(const struct paxos_ring *ring, struct paxos_ring_reader *reader, u64 place,
		       u32 n, const u8 **bytes)
{
	int err;

	if (place < reader->place || place + n > reader->place + reader->n) {
		n = (u32)min_t(u64, blocks_left(ring, place), PAXOS_JOURNAL_BATCH);
		err = read_blocks(reader, paxos_ring_block(ring, place), n);
		if (err)
			return err;
		reader->place = place;
		reader->n = n;
	}
	*bytes = reader->bytes + (place - reader->place) * PAXOS_JOURNAL_BLOCK;
	return 0;
}

/*
 * Does an intact batch begin at @place? Ignore a batch whose number is below ring->head.number,
 * because such a batch is left over from an earlier turn of the ring. Returns 1 if there is a
 * batch, 0 if there is none, or the errno of the disk.
 */
static int find_batch(const struct paxos_ring *ring, struct paxos_ring_reader *reader, u64 place,
		      const u8 **batch)
{
	struct paxos_journal_batch w;
	u32 length;
	int err;

	err = load_blocks(ring, reader, place, 1, batch);
	if (err)
		return err;
	memcpy(&w, *batch, sizeof(w));
	length = be32_to_cpu(w.length);
	if (be64_to_cpu(w.number) < ring->head.number || length < sizeof(w) ||
	    length > PAXOS_BATCH_BYTES || length > blocks_left(ring, place) * PAXOS_JOURNAL_BLOCK)
		return 0;
	err = load_blocks(ring, reader, place, DIV_ROUND_UP(length, PAXOS_JOURNAL_BLOCK), batch);
	if (err)
		return err;
	/* A bad disk may return another header when the block is read again. */
	return !memcmp(&w, *batch, sizeof(w)) &&
	       be64_to_cpu(w.checksum) == batch_checksum(ring, *batch, length);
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

/**
 * paxos_ring_read - read the batch at the head, and move the head past it
 * @ring: the ring
 * @reader: provides the disk
 * @batch: set to the batch, which is valid until the next read; its lengths are checked
 *
 * Context: process; sleeps if the disk does.
 * Return: 1 if there is a batch, 0 if there is none, -EBADMSG, or the errno of the disk.
 */
int paxos_ring_read(struct paxos_ring *ring, struct paxos_ring_reader *reader, const u8 **batch)
{
	const int found = find_batch(ring, reader, ring->head.place, batch);
	struct paxos_journal_batch w;

	if (found <= 0)
		return found;
	memcpy(&w, *batch, sizeof(w));
	if (be64_to_cpu(w.number) != ring->head.number || !is_well_formed(*batch, &w) ||
	    (ring->head.number != ring->tail.number && be64_to_cpu(w.before) != ring->before))
		return reader_refuse(reader, WHY_DAMAGED);
	ring_advance(ring, &w);
	return 1;
}

/*
 * Called if there is no valid batch at the head. P32: the journal is damaged if the superblock says
 * that the missing batch was durable. It is also damaged if a later batch is anywhere in the ring.
 * Otherwise the journal ends here, because the write of the missing batch was interrupted or never
 * began. A node sends an answer only after the write has completed, so no answer relies on that
 * batch.
 */
static int check_end(const struct paxos_ring *ring, struct paxos_ring_reader *reader)
{
	int found = ring->head.number < ring->reached;
	u64 place = ring->head.place;
	const u8 *batch;

	while (!found && ++place < ring->tail.place + ring->blocks)
		found = find_batch(ring, reader, place, &batch);
	return found > 0 ? reader_refuse(reader, WHY_DAMAGED) : found;
}

/**
 * paxos_ring_check - read the whole journal, and find its end
 * @ring: the ring after paxos_ring_open(); its head is moved past the last valid batch
 * @reader: provides the disk
 * @node: buffer of PAXOS_BATCH_NODE_MAX bytes; gets the &struct paxos_journal_node of the last
 *	valid batch, and all bytes that follow it in that batch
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
	if (!err)
		err = check_end(ring, reader);
	return err ? err : (int)length;
}
