/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The ring: superblocks and batches of a journal on a disk. It needs no group, so paxosctl uses it
 * for a journal that is not in use.
 */
#ifndef _PAXOS_CORE_RING_H
#define _PAXOS_CORE_RING_H

#include "port.h"

/* Length of the longest batch in bytes. */
#define PAXOS_BATCH_BYTES	(PAXOS_JOURNAL_BATCH * PAXOS_JOURNAL_BLOCK)

/* A &struct paxos_journal_node and all that follows it is never longer than this. */
#define PAXOS_BATCH_NODE_MAX	8192

/**
 * struct paxos_disk - the disk of a journal; its functions may sleep, and return a negative errno
 *	or 0
 * @blocks: length of the disk
 * @read: read up to PAXOS_JOURNAL_BATCH blocks; sets a pointer to their bytes, which is aligned to
 *	8 bytes and valid until the next call
 * @write: write the first blocks of &paxos_journal.buf, and wait until they are durable
 * @flush: wait until all that was ever written is durable
 */
struct paxos_disk {
	u64 blocks;
	int (*read)(struct paxos_disk *disk, u64 block, u32 n, const u8 **bytes);
	int (*write)(struct paxos_disk *disk, u64 block, u32 n);
	int (*flush)(struct paxos_disk *disk);
};

/**
 * struct paxos_ring_mark - a batch in the ring
 * @place: its first block, counted from the beginning of the first turn of the ring
 * @number: its number
 */
struct paxos_ring_mark {
	u64 place;
	u64 number;
};

/**
 * struct paxos_ring - the batches of a journal
 * @id: names the journal, and is the key of its checksums
 * @group: id of the group
 * @node: node id, 0 = no node has used the journal
 * @generation: number of the last superblock
 * @blocks: length of the ring
 * @tail: first batch that is needed
 * @head: next batch to read or to write
 * @reached: according to the superblock, the journal has all batches below this number
 * @before: checksum of the batch before @head
 */
struct paxos_ring {
	u8 id[16];
	u32 group;
	u8 node;
	u64 generation;
	u64 blocks;
	struct paxos_ring_mark tail;
	struct paxos_ring_mark head;
	u64 reached;
	u64 before;
};

/**
 * struct paxos_ring_reader - reads a ring
 * @disk: the disk
 * @bytes: blocks of the last read
 * @place: place of the first of them
 * @n: number of these blocks
 * @supers: number of valid superblocks
 * @why: after a failure: a constant text for the operator
 */
struct paxos_ring_reader {
	struct paxos_disk *disk;
	const u8 *bytes;
	u64 place;
	u32 n;
	u32 supers;
	const char *why;
};

/* Get the block on the disk where a place of the ring is. */
static inline u64 paxos_ring_block(const struct paxos_ring *ring, u64 place)
{
	return PAXOS_JOURNAL_SUPERS + place % ring->blocks;
}

/* Get the length of the journal in bytes. */
static inline u64 paxos_ring_bytes(const struct paxos_ring *ring)
{
	return (PAXOS_JOURNAL_SUPERS + ring->blocks) * PAXOS_JOURNAL_BLOCK;
}

/* Get the length in bytes of a slot with a value of this length. */
static inline u32 paxos_ring_slot_size(u32 length)
{
	return (u32)sizeof(struct paxos_journal_slot) + (length + 7) / 8 * 8;
}

/* Get the length in bytes of a node with its members, voters and jumps. */
static inline u32 paxos_ring_node_size(const struct paxos_journal_node *node)
{
	return (u32)(sizeof(*node) + node->members * sizeof(struct paxos_journal_member) +
		     node->voters * sizeof(struct paxos_wire_voter) +
		     node->jumps * sizeof(struct paxos_wire_jump));
}

u64 paxos_ring_least(u64 log_size);
u64 paxos_ring_log_size(u64 bytes);
void paxos_ring_make(struct paxos_ring *ring, const u8 id[16], u64 blocks);
u64 paxos_ring_write_super(struct paxos_ring *ring, u8 *block);
u32 paxos_ring_append(struct paxos_ring *ring, u8 *batch, u32 node, u32 length);
int paxos_ring_open(struct paxos_ring *ring, struct paxos_ring_reader *reader);
int paxos_ring_read(struct paxos_ring *ring, struct paxos_ring_reader *reader, const u8 **batch);
int paxos_ring_check(struct paxos_ring *ring, struct paxos_ring_reader *reader, u8 *node);

#endif
