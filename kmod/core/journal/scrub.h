/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The scrub of a journal that is in use. paxos_scrub_next() names the blocks to read. The caller
 * reads them, passes them to paxos_scrub_check(), and passes a finding to paxos_journal_repair().
 * The journal may be written at any time in between. P32b
 */
#ifndef _PAXOS_CORE_SCRUB_H
#define _PAXOS_CORE_SCRUB_H

#include "ring.h"

/**
 * struct paxos_damage - a finding of a scrub, which may be the result of a race with a write
 * @batch: number of a batch that is damaged, 0 = none
 * @supers: mask of the superblocks that are damaged
 * @generation: &paxos_ring.generation before the superblocks were read
 * @unreadable_end: position after free blocks that are unreadable and close to the head, 0 = none
 */
struct paxos_damage {
	u64 batch;
	u32 supers;
	u64 generation;
	u64 unreadable_end;
};

/**
 * struct paxos_scrub_pass - one reading of the superblocks, the batches and the free blocks
 * @ring: the ring when the pass began; its head is the next batch or free block to read
 * @supers: number of superblocks that have been read
 * @end: number of the first batch that the pass does not check
 * @last: position at which the pass ends
 * @near: a start would need to read the free blocks before this position
 * @block: first block of the disk that the caller is to read
 * @n: number of these blocks, at most PAXOS_JOURNAL_BATCH
 * @damage: the last finding
 * @unreadable: number of reads of free blocks that have failed
 */
struct paxos_scrub_pass {
	struct paxos_ring ring;
	u32 supers;
	u64 end;
	u64 last;
	u64 near;
	u64 block;
	u32 n;
	struct paxos_damage damage;
	u32 unreadable;
};

/**
 * enum paxos_scrub_step - what the caller does next
 * @PAXOS_SCRUB_READ: read &paxos_scrub_pass.n blocks at &paxos_scrub_pass.block
 * @PAXOS_SCRUB_WAIT: ask again later, because the last finding is not repaired yet
 * @PAXOS_SCRUB_DONE: nothing; the pass has ended
 */
enum paxos_scrub_step {
	PAXOS_SCRUB_READ,
	PAXOS_SCRUB_WAIT,
	PAXOS_SCRUB_DONE,
};

/* Of free blocks, only read errors count. */
static inline bool paxos_scrub_reads_free(const struct paxos_scrub_pass *pass)
{
	return pass->supers == PAXOS_JOURNAL_SUPERS && pass->ring.head.number >= pass->end;
}

void paxos_scrub_begin(struct paxos_scrub_pass *pass, const struct paxos_ring *written);
enum paxos_scrub_step paxos_scrub_next(struct paxos_scrub_pass *pass,
				       const struct paxos_ring *written);
int __must_check paxos_scrub_check(struct paxos_scrub_pass *pass, const u8 *bytes, int err);
u64 paxos_scrub_left(const struct paxos_scrub_pass *pass);

#endif
