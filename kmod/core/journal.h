/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The journal: writes what the node has to remember as batches of blocks, and reads them again. The
 * caller owns the disk.
 */
#ifndef _PAXOS_CORE_JOURNAL_H
#define _PAXOS_CORE_JOURNAL_H

#include <linux/paxos_journal.h>

#include "event.h"

/* Length of a buffer for a batch. */
#define PAXOS_JOURNAL_BYTES	(PAXOS_JOURNAL_BATCH * PAXOS_JOURNAL_BLOCK)

/* The state of a node apart from its log is never longer than this. */
#define PAXOS_JOURNAL_NODE_MAX	8192

/* The next batch follows after this time if no answer waits for it. P32 */
#define PAXOS_JOURNAL_IDLE_MS	100

/**
 * struct paxos_disk - reads blocks of a journal
 * @read: read @n blocks from @block on into @buf; returns 0 or a negative errno
 */
struct paxos_disk {
	int (*read)(struct paxos_disk *disk, u64 block, u32 n, u8 *buf);
};

/**
 * struct paxos_journal - a journal, and the batch that is being written or read
 * @incarnation: incarnation of the node
 * @boot: how often the node started with the journal
 * @generation: number of the last superblock
 * @blocks: length of the ring
 * @place: place of the next batch, see &struct paxos_journal_super
 * @number: number of the next batch
 * @before: checksum of the last batch
 * @first_place: place of the first batch that is needed
 * @first_number: number of that batch
 * @moved: the superblocks have to be written, because @first_place has changed
 * @buf: memory of PAXOS_JOURNAL_BYTES for a batch
 * @length: length of the batch in bytes, 0 = none was begun
 * @slots: number of its slots
 * @loaded: number of blocks in @buf while the journal is read
 * @offset: place of the first of them
 * @busy: the records up to @record are being written, in one batch or several
 * @record: number of the last of these records
 * @prefix: decided prefix when that began
 * @next: next instance to look at
 * @whole: this batch completes the records
 * @saved: with this batch, the journal has the chosen values up to this instance
 * @fresh: the last batch has records, so another one has to follow. P32
 * @written_at: time when the last batch was written
 * @copying: the log is being copied to the head of the ring, so that the batches before it are
 *	needed no more
 * @copied: next instance to copy
 * @copy_to: last instance to copy
 * @copy_place: place of the first batch with copies
 * @copy_number: number of that batch
 */
struct paxos_journal {
	u8 incarnation[PAXOS_ID_BYTES];
	u32 boot;
	u64 generation;
	u64 blocks;
	u64 place;
	u64 number;
	u64 before;
	u64 first_place;
	u64 first_number;
	bool moved;
	u8 *buf;
	u32 length;
	u32 slots;
	u32 loaded;
	u64 offset;
	bool busy;
	u64 record;
	u64 prefix;
	u64 next;
	bool whole;
	u64 saved;
	bool fresh;
	u64 written_at;
	bool copying;
	u64 copied;
	u64 copy_to;
	u64 copy_place;
	u64 copy_number;
};

/* Get the block on the disk where a place of the ring is. */
static inline u64 paxos_journal_block(const struct paxos_journal *j, u64 place)
{
	return PAXOS_JOURNAL_SUPERS + place % j->blocks;
}

u64 paxos_journal_least(u64 log_size);
void paxos_journal_make(struct paxos_journal *j, const u8 incarnation[PAXOS_ID_BYTES], u64 blocks);
void paxos_journal_write_super(struct paxos_journal *j, u8 *buf);
bool paxos_journal_read_super(struct paxos_journal *j, const u8 *buf);
u64 paxos_journal_deadline(const struct paxos_journal *j, const struct paxos_core *core);
bool paxos_journal_fill(struct paxos_journal *j, const struct paxos_core *core);
u32 paxos_journal_seal(struct paxos_journal *j);
void paxos_journal_written(struct paxos_journal *j, const struct paxos_core *core, u64 now,
			   struct paxos_event *ev);
int paxos_journal_read(struct paxos_journal *j, struct paxos_disk *disk, const u8 **batch);

#endif
