/* SPDX-License-Identifier: GPL-2.0 */
/* The disk of a node, which disk.c writes and rot.c damages and scrubs. */
#ifndef SIM_DISK_H
#define SIM_DISK_H

#include "journal/journal.h"
#include "sim.h"

#define BLOCK	PAXOS_JOURNAL_BLOCK
#define RECENT	64	/* a fault may strike any of the last RECENT batches */

/* The blocks of a write. */
struct extent {
	uint64_t at;
	uint32_t n;
};

/* A block that cannot be read. If it is @flaky, one read in four succeeds. */
struct bad_block {
	uint64_t block;
	bool flaky;
};

/**
 * struct sim_rot - the damage that a disk has suffered while its node ran, and its scrub
 * @bad: blocks that cannot be read until they are written
 * @n_bad: number of entries in @bad
 * @reads: number of reads of flaky blocks
 * @struck: the disk was ever damaged
 * @spoiled: numbers of the last batches whose bytes are damaged, by batch number modulo RECENT
 * @overrule: first block of the last batch that has replaced a vote by another value, 0 = none
 * @top: highest instance in any batch
 * @written: the ring after the last write that has ended
 * @pass: the scrub
 * @scrubs: @pass has begun and not ended
 * @planned: the read of @pass is planned, and takes place at the next tick
 * @found: the journal has not seen the finding of @pass yet
 * @passes: number of passes that have begun since the faults stopped
 * @healed: the journal was whole after such a pass
 */
struct sim_rot {
	struct bad_block bad[32];
	uint32_t n_bad;
	uint32_t reads;
	bool struck;
	uint64_t spoiled[RECENT];
	uint64_t overrule;
	uint64_t top;
	struct paxos_ring written;
	struct paxos_scrub_pass pass;
	bool scrubs;
	bool planned;
	bool found;
	uint32_t passes;
	bool healed;
};

/**
 * struct sim_disk - a disk and the journal on it
 * @disk: its functions; must be first
 * @journal: the journal of the running node
 * @sim: the run
 * @node: the node
 * @write: the write in flight; @write.n is 0 if no write is in flight
 * @done_at: time when that write ends
 * @writes: number of writes
 * @timer: time of the next write, 0 = none is queued
 * @recent: the blocks of the last batches, by batch number modulo RECENT
 * @unflushed: the last write did not complete, so its bytes may be only in the disk's cache
 * @bad_block: number of a block that cannot be read, 0 = none
 * @bad_flush: the next flush fails
 * @harmed: a fault has struck while the node was down
 * @lost_tail: that fault may have destroyed the last batch
 * @boot: the node's boot counter at the time of the crash
 * @batch: number of the last batch that contained records and became durable
 * @checked: the checkers have seen all batches below this number
 * @rot: damage while the node runs
 * @low: first block of a range that was never written
 * @high: first block after that range
 * @bytes: content of the disk
 * @buf: the bytes of the write in flight
 */
struct sim_disk {
	struct paxos_disk disk;
	struct paxos_journal journal;
	struct sim *sim;
	struct sim_node *node;
	struct extent write;
	uint64_t done_at;
	uint32_t writes;
	uint64_t timer;
	struct extent recent[RECENT];
	bool unflushed;
	uint64_t bad_block;
	bool bad_flush;
	bool harmed;
	bool lost_tail;
	uint32_t boot;
	uint64_t batch;
	uint64_t checked;
	struct sim_rot rot;
	uint64_t low;
	uint64_t high;
	uint8_t *bytes;
	uint8_t buf[PAXOS_BATCH_BYTES];
};

/* disk.c */
uint8_t *disk_touch(struct sim_disk *d, struct extent e);
bool disk_strikes(struct sim_disk *d, enum sim_knob knob, struct rng *rng);

/* rot.c */
bool rot_fails_read(struct sim_disk *d, struct extent e);
void rot_written(struct sim_disk *d, struct extent e);
void rot_inspect(struct sim_disk *d);
bool rot_misdirects(struct sim_disk *d);
void rot_repair(struct sim_disk *d);
bool rot_has_spoiled(const struct sim_disk *d, uint64_t batch);
bool rot_tool_refuses(struct sim_disk *d);
void rot_start(struct sim_disk *d);

#endif
