/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The ring: the layout of a journal on a disk. Two superblocks are followed by a ring of batches,
 * see uapi/linux/paxos_journal.h. This code does not depend on a running group, so paxosctl can use
 * it on a journal that is not in use.
 */
#ifndef _PAXOS_CORE_RING_H
#define _PAXOS_CORE_RING_H

#include "types/port.h"

/* Length of the longest batch in bytes. */
#define PAXOS_BATCH_BYTES	(PAXOS_JOURNAL_BATCH * PAXOS_JOURNAL_BLOCK)

/* A batch and the next one begin within this many blocks, even if the ring wraps between them. */
#define PAXOS_END_BLOCKS	(2 * PAXOS_JOURNAL_BATCH)

/*
 * Maximum number of bytes from the start of a &struct paxos_journal_node to the end of its batch.
 */
#define PAXOS_BATCH_NODE_MAX	8192

/**
 * struct paxos_disk - the disk of a journal; its functions may sleep, and return a negative errno
 *	or 0
 * @blocks: length of the disk in blocks
 * @read: read @n blocks, at most PAXOS_JOURNAL_BATCH, and point @bytes at their contents; the
 *	contents are aligned to 8 bytes, and valid until the next call
 * @write: write the first @n blocks of &paxos_journal.buf to the disk at @block, and wait until
 *	they are durable
 * @flush: wait until all earlier writes to the disk are durable
 */
struct paxos_disk {
	u64 blocks;
	int (*read)(struct paxos_disk *disk, u64 block, u32 n, const u8 **bytes);
	int __must_check (*write)(struct paxos_disk *disk, u64 block, u32 n);
	int __must_check (*flush)(struct paxos_disk *disk);
};

/**
 * struct paxos_ring_mark - a batch in the ring
 * @place: position of its first block; positions keep counting up when the ring wraps around, see
 *	paxos_ring_block()
 * @number: its number
 */
struct paxos_ring_mark {
	u64 place;
	u64 number;
};

/**
 * struct paxos_ring - the batches of a journal
 * @id: random number that identifies the journal; also the key for its checksums
 * @group: id of the group
 * @node: node id, 0 = no node has used the journal
 * @repairs: number of repairs. Each ends with a superblock, which stores this number. P32b
 * @generation: number of the last superblock
 * @blocks: length of the ring in blocks, without the superblocks
 * @tail: oldest batch that is still needed
 * @head: next batch to read or to write
 * @reached: all batches below this number were durable when the superblock was written
 * @before: checksum of the batch before @head
 */
struct paxos_ring {
	u8 id[16];
	u32 group;
	u8 node;
	u32 repairs;
	u64 generation;
	u64 blocks;
	struct paxos_ring_mark tail;
	struct paxos_ring_mark head;
	u64 reached;
	u64 before;
};

/**
 * struct paxos_ring_gaps - the damaged batches that a reading has skipped. P32a
 * @lost: number of these batches
 * @first: the first of them
 * @last: number of the last of them, 0 = none
 * @prefix: decided prefix in the batch after @last
 * @open: no batch after @last has PAXOS_JOURNAL_SETTLED
 * @error: errno of a block in a gap that cannot be read, or 0
 */
struct paxos_ring_gaps {
	u64 lost;
	struct paxos_ring_mark first;
	u64 last;
	u64 prefix;
	bool open;
	int error;
};

/**
 * struct paxos_ring_reader - reads a ring
 * @disk: the disk
 * @bytes: contents of the blocks that were read last
 * @place: position of the first of these blocks, as in &struct paxos_ring_mark
 * @n: number of these blocks
 * @failed: position after the last long read that has failed, 0 = none
 * @unreadable: number of short reads in the ring that have failed
 * @boot: boot counter in the last batch that was read
 * @gaps: the batches that were skipped
 * @supers: number of valid superblocks
 * @version: after a failure: version of the journal's format if that is not known here, or else 0
 * @why: after a failure: a constant text for the operator
 */
struct paxos_ring_reader {
	struct paxos_disk *disk;
	const u8 *bytes;
	u64 place;
	u32 n;
	u64 failed;
	u32 unreadable;
	u32 boot;
	struct paxos_ring_gaps gaps;
	u32 supers;
	u32 version;
	const char *why;
};

/* Convert a position in the ring to the number of a block on the disk. */
static inline u64 paxos_ring_block(const struct paxos_ring *ring, u64 place)
{
	return PAXOS_JOURNAL_SUPERS + place % ring->blocks;
}

/* Count the blocks from @place to the point where the ring wraps around. */
static inline u64 paxos_ring_left(const struct paxos_ring *ring, u64 place)
{
	return ring->blocks - place % ring->blocks;
}

/* Is the medium at fault? Other errors, such as a lack of memory, say nothing about a block. */
static inline bool paxos_ring_is_bad_block(int err)
{
	return err == -EIO || err == -ENODATA || err == -EILSEQ;
}

/* Get the length of the journal in bytes. */
static inline u64 paxos_ring_bytes(const struct paxos_ring *ring)
{
	return (PAXOS_JOURNAL_SUPERS + ring->blocks) * PAXOS_JOURNAL_BLOCK;
}

/*
 * Get the number of bytes that a slot occupies in a batch. @length is the length of the slot's
 * value.
 */
static inline u32 paxos_ring_slot_size(u32 length)
{
	return (u32)sizeof(struct paxos_journal_slot) + (length + 7) / 8 * 8;
}

/* Get the size in bytes of @node together with the members, voters and jumps that follow it. */
static inline u32 paxos_ring_node_size(const struct paxos_journal_node *node)
{
	return (u32)(sizeof(*node) + node->members * sizeof(struct paxos_journal_member) +
		     node->voters * sizeof(struct paxos_wire_voter) +
		     node->jumps * sizeof(struct paxos_wire_jump));
}

/* With these values of &paxos_ring_reader.why, only a new journal helps. */
extern const char paxos_ring_damaged[], paxos_ring_invalid[];

u64 paxos_ring_least(u64 log_size);
u64 paxos_ring_log_size(u64 bytes);
void paxos_ring_make(struct paxos_ring *ring, const u8 id[16], u64 blocks);
u64 paxos_ring_write_super(struct paxos_ring *ring, u8 *block);
u32 paxos_ring_append(struct paxos_ring *ring, u8 *batch, u32 node, u32 length);
int __must_check paxos_ring_open(struct paxos_ring *ring, struct paxos_ring_reader *reader);
void paxos_ring_rewind(struct paxos_ring *ring, struct paxos_ring_reader *reader);
int __must_check paxos_ring_read(struct paxos_ring *ring, struct paxos_ring_reader *reader,
				 const u8 **batch);
int __must_check paxos_ring_check(struct paxos_ring *ring, struct paxos_ring_reader *reader,
				  u8 *node);
int paxos_ring_refuse(struct paxos_ring_reader *reader);
int __must_check paxos_ring_check_open(struct paxos_ring_reader *reader,
				       const struct paxos_journal_node *last);
int __must_check paxos_ring_check_decided(const struct paxos_ring *ring,
					  struct paxos_ring_reader *reader,
					  const struct paxos_journal_node *last,
					  struct paxos_wire_vid *ids);
bool __must_check paxos_ring_verify_super(const struct paxos_ring *ring, u64 block,
					  const u8 *bytes);
bool __must_check paxos_ring_verify(struct paxos_ring *ring, const u8 *bytes, u32 n);

#endif
