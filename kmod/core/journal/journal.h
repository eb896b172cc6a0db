/* SPDX-License-Identifier: GPL-2.0 */
/*
 * This file prepares the writes to the journal, which keeps a node's state on a disk.
 * paxos_journal_deadline() returns the time of the next write. At that time, the caller runs
 * paxos_journal_fill() and paxos_journal_seal(). Then it writes the buffer to the disk, and runs
 * paxos_journal_done().
 */
#ifndef _PAXOS_CORE_JOURNAL_H
#define _PAXOS_CORE_JOURNAL_H

#include "ring.h"
#include "scrub.h"
#include "state/event.h"

/*
 * A batch is written at once if an answer to a message has to wait for it. A batch that is not
 * urgent is delayed until this much time has passed since the last write. P32
 */
#define PAXOS_JOURNAL_IDLE_MS	100

/**
 * struct paxos_journal_pass - a pass, which writes all changed slots in one or more batches
 * @record: the pass makes the records up to this one durable
 * @prefix: decided prefix when the pass began
 * @next: next instance to look at, 0 = no pass is under way
 * @last: last instance to look at
 * @newest: highest record up to @record among the slots that the pass has written
 * @scan: next instance at which the present batch looks for a record that it leaves unwritten
 * @release: the batch makes no record above this one durable, unless it ends the pass
 */
struct paxos_journal_pass {
	u64 record;
	u64 prefix;
	u64 next;
	u64 last;
	u64 newest;
	u64 scan;
	u64 release;
};

/**
 * struct paxos_journal_copy - state of copying the whole log into new batches. When the copy is
 *	complete, the older batches are free. P33a
 * @from: first batch that contains copied slots; its number is 0 if no copy is under way
 * @next: highest instance that is not copied yet, 0 = none
 */
struct paxos_journal_copy {
	struct paxos_ring_mark from;
	u64 next;
};

/* More cuts free the ring in finer steps, but each step costs two writes of a superblock. */
#define PAXOS_JOURNAL_CUTS	8

/**
 * struct paxos_journal_cut - a batch that can become the tail of the ring without a copy. P33a
 * @at: the batch
 * @top: no slot in the batches before @at has an instance above this one
 */
struct paxos_journal_cut {
	struct paxos_ring_mark at;
	u64 top;
};

/**
 * struct paxos_journal - a journal, and its next write
 * @ring: the circular area of the disk that contains the batches
 * @wanted: blocks to which the ring is to grow; the caller raises it under the group's lock, once
 *	the disk has them
 * @grow_to: value of @wanted when the last batch was begun
 * @damaged: number of a damaged batch, 0 = none; the log is copied until the tail is above it
 * @fill_to: batches are written, even empty ones, until the head is at this position. P32b
 * @copy_above: when more than this many blocks of the ring are in use, trimmed batches are freed.
 *	If that is not enough, a copy of the log begins.
 * @unused: a batch takes no further changed slot once less than this much room is left; tests raise
 *	it to get many short batches
 * @buf: memory of PAXOS_BATCH_BYTES for the write; the caller provides it, and must not change it
 *	after paxos_restore()
 * @length: length of the batch in @buf in bytes, 0 = none was begun
 * @zeros: this many bytes at the end of the first block of @buf are known to be zero
 * @node: offset of &struct paxos_journal_node in that batch
 * @durable: how far the journal will be when that batch is durable
 * @pass: progress in writing the slots that have changed
 * @copy: progress in copying the log; a complete copy frees old batches of the ring
 * @top: no slot in the ring has an instance above this one
 * @trim: trim point in the last batch
 * @cut: batches after the tail, oldest first
 * @cuts: number of entries in @cut
 * @sightings: value of &paxos_core.sightings when the last batch was filled
 * @supers: number of superblocks to write before the next batch
 * @fresh: true = the last batch has records or new decisions. Another batch then has to follow,
 *	even an empty one, because damage to the last batch looks like an interrupted write. P32
 * @failed: true = a write has failed, so no further write follows. P31
 * @at: time in ms when the last write began or ended
 */
struct paxos_journal {
	struct paxos_ring ring;
	u64 wanted;
	u64 grow_to;
	u64 damaged;
	u64 fill_to;
	u64 copy_above;
	u32 unused;
	u8 *buf;
	u32 length;
	u32 zeros;
	u32 node;
	struct paxos_durable durable;
	struct paxos_journal_pass pass;
	struct paxos_journal_copy copy;
	u64 top;
	u64 trim;
	struct paxos_journal_cut cut[PAXOS_JOURNAL_CUTS];
	u8 cuts;
	u64 sightings;
	u8 supers;
	bool fresh;
	bool failed;
	u64 at;
};

/* Has the last batch left slots of its pass, or of a copy of the log, unwritten? */
static inline bool paxos_journal_has_backlog(const struct paxos_journal *j)
{
	return j->pass.next || j->durable.record < j->pass.record || j->copy.from.number;
}

static inline bool paxos_journal_is_damaged(const struct paxos_journal *j)
{
	return j->damaged >= j->ring.tail.number;
}

u64 paxos_journal_deadline(const struct paxos_journal *j, const struct paxos_core *core);
void paxos_journal_add_cut(struct paxos_journal *j, const struct paxos_ring_mark *at);
void paxos_journal_free(struct paxos_journal *j);
bool __must_check paxos_journal_repair(struct paxos_journal *j, const struct paxos_damage *damage);
bool paxos_journal_fill(struct paxos_journal *j, const struct paxos_core *core);
int __must_check paxos_journal_seal(struct paxos_journal *j, u64 now, u64 *block, u32 *n);
void paxos_journal_done(struct paxos_journal *j, int error, u64 now, struct paxos_event *ev);
bool paxos_journal_settle(const struct paxos_journal *j, struct paxos_core *core);

#endif
