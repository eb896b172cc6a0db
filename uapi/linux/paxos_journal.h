/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/*
 * The journal of a node: the state that it needs after a crash. It is a file or a block device that
 * consists of blocks. The first two are superblocks. The others form a ring of batches.
 *
 * A batch is one write. It has the slots that have changed, and the whole state of the node apart
 * from its log. Numbers are big-endian and naturally aligned, and padding is zero. Checksums are
 * SipHash-1-3 with the id of the journal as the key. See Documentation/journal.rst.
 */
#ifndef _UAPI_LINUX_PAXOS_JOURNAL_H
#define _UAPI_LINUX_PAXOS_JOURNAL_H

#include <linux/types.h>
#include <linux/paxos_wire.h>

#define PAXOS_JOURNAL_MAGIC	0x7061786f736a6e6cULL	/* "paxosjnl" */
#define PAXOS_JOURNAL_VERSION	1
#define PAXOS_JOURNAL_BLOCK	4096	/* bytes of a block */
#define PAXOS_JOURNAL_SUPERS	2	/* superblocks, at the beginning */
#define PAXOS_JOURNAL_BATCH	64	/* most blocks of a batch */

/**
 * struct paxos_journal_super - where the journal begins
 * @magic: PAXOS_JOURNAL_MAGIC
 * @version: PAXOS_JOURNAL_VERSION
 * @group: id of the group
 * @node: node id, 0 = no node has used the journal
 * @pad: zero
 * @id: random number that names the journal
 * @generation: number of this superblock; the one with the higher number is valid
 * @blocks: length of the ring in blocks
 * @place: first batch that is needed, in blocks from the beginning of the first turn of the ring
 * @number: number of that batch, from 1
 * @reached: all batches below this number were durable when the superblock was written
 * @checksum: covers all bytes before it
 *
 * The two superblocks are written one after the other, so if one is damaged, the other is enough.
 */
struct paxos_journal_super {
	__be64	magic;
	__be32	version;
	__be32	group;
	__u8	node;
	__u8	pad[7];
	__u8	id[16];
	__be64	generation;
	__be64	blocks;
	__be64	place;
	__be64	number;
	__be64	reached;
	__be64	checksum;
};

/**
 * struct paxos_journal_batch - the beginning of a batch; slots and the node follow
 * @checksum: covers all bytes after it, up to @length
 * @before: @checksum of the batch before
 * @number: number of the batch; it rises by one
 * @length: length in bytes; the rest of the last block is zero
 * @node: offset of the &struct paxos_journal_node, where the slots end
 *
 * A batch is never split by the end of the ring. If fewer than PAXOS_JOURNAL_BATCH blocks are left
 * before that end, the batch begins at the first block of the ring.
 */
struct paxos_journal_batch {
	__be64	checksum;
	__be64	before;
	__be64	number;
	__be32	length;
	__be32	node;
};

/**
 * struct paxos_journal_slot - the state of an instance; it replaces earlier slots of that instance
 * @instance: the instance
 * @promised: ballot of a promise for this instance alone, 0 = none
 * @nonce: nonce of the PREPARE for that promise
 * @ballot: ballot of the vote for the value, 0 = the node did not vote for it, but it is chosen
 * @value: id of the value
 * @length: length of the value; its bytes follow, padded to a multiple of 8
 * @kind: enum paxos_kind, 0 = there is no value
 * @pad: zero
 */
struct paxos_journal_slot {
	__be64	instance;
	__be64	promised;
	__be64	nonce;
	__be64	ballot;
	struct paxos_wire_vid value;
	__be32	length;
	__u8	kind;
	__u8	pad[3];
};

#define PAXOS_JOURNAL_LIVE	1	/* all first voters have adopted the identity */
#define PAXOS_JOURNAL_OLD	2	/* a member has seen a later batch: do not vote */
#define PAXOS_JOURNAL_REMOVED	4	/* the group has removed the node */

/**
 * struct paxos_journal_node - the state of the node apart from its log
 * @incarnation: random number that names the state in the journal
 * @boot: how often the node started with this journal
 * @flags: PAXOS_JOURNAL_LIVE, PAXOS_JOURNAL_OLD, PAXOS_JOURNAL_REMOVED
 * @members: number of &struct paxos_journal_member that follow
 * @voters: number of &struct paxos_wire_voter after them, which are the first membership; 0 = the
 *	group has no identity yet
 * @jumps: number of &struct paxos_wire_jump after them
 * @options: options of the first membership
 * @origin: identity of the group before any recovery
 * @batch: number of the batch that the node names in its HELLOs
 * @prefix: the values of all slots up to this instance are chosen
 * @hash: running hash at @prefix
 * @trim: trim point
 * @trim_hash: running hash at @trim
 * @horizon: no entry of the kind PAXOS_KIND_EXPIRE up to @trim has a higher sequence
 * @ballot: ballot that is promised for all instances, 0 = none
 * @nonce: nonce of the PREPARE for that promise
 * @from: first instance that the PREPARE asked for
 * @promised: highest ballot that the node promised or voted at, in any instance
 * @highest: highest ballot that the node has seen or handed out
 * @copy_place: place of the batch where a copy of the log began
 * @copy_number: number of that batch, 0 = no copy is under way
 * @copy_next: highest instance that is not copied yet, 0 = none
 *
 * The batch ends with a slot for the change of the membership that is in force at @trim, and one
 * for the change that is pending at @trim. Either slot may be missing.
 */
struct paxos_journal_node {
	__u8	incarnation[16];
	__be32	boot;
	__u8	flags;
	__u8	members;
	__u8	voters;
	__u8	jumps;
	struct paxos_wire_options options;
	__u8	origin[16];
	__be64	batch;
	__be64	prefix;
	__be64	hash;
	__be64	trim;
	__be64	trim_hash;
	__be64	horizon;
	__be64	ballot;
	__be64	nonce;
	__be64	from;
	__be64	promised;
	__be64	highest;
	__be64	copy_place;
	__be64	copy_number;
	__be64	copy_next;
};

/**
 * struct paxos_journal_member - the progress of a member's journal
 * @member: node id and incarnation of the member
 * @batch: highest batch that the member has named
 */
struct paxos_journal_member {
	struct paxos_wire_voter member;
	__be64	batch;
};

#endif /* _UAPI_LINUX_PAXOS_JOURNAL_H */
