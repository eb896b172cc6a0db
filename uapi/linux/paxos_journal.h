/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/*
 * The journal of a node stores the state that the node needs after a crash. The journal is a file
 * or a block device, and is divided into blocks. The first two blocks are superblocks. The other
 * blocks form a ring of batches.
 *
 * A batch is one write. It contains the slots that have changed, and the whole state of the node
 * apart from its log. Numbers are big-endian and naturally aligned, and padding is zero. Checksums
 * are SipHash-1-3 with the id of the journal as the key. See Documentation/spec/storage.rst.
 */
#ifndef _UAPI_LINUX_PAXOS_JOURNAL_H
#define _UAPI_LINUX_PAXOS_JOURNAL_H

#include <linux/types.h>
#include <linux/paxos_wire.h>

#define PAXOS_JOURNAL_MAGIC	0x7061786f736a6e6cULL	/* "paxosjnl" */
#define PAXOS_JOURNAL_VERSION	1
#define PAXOS_JOURNAL_BLOCK	4096	/* bytes of a block */
#define PAXOS_JOURNAL_SUPERS	2	/* superblocks, at the beginning */
#define PAXOS_JOURNAL_BATCH	64	/* maximum number of blocks in a batch */
#define PAXOS_JOURNAL_REPAIRS	3	/* offset in &paxos_journal_super.pad */

/**
 * struct paxos_journal_super - where the journal begins
 * @magic: PAXOS_JOURNAL_MAGIC
 * @version: PAXOS_JOURNAL_VERSION
 * @group: id of the group
 * @node: node id, 0 = no node has used the journal
 * @pad: zero up to PAXOS_JOURNAL_REPAIRS. Then follows a __be32 that says how often the node has
 *	repaired the journal; a release before 0.9 writes 0.
 * @id: random number that identifies the journal
 * @generation: rises with each write of a superblock; the superblock with the higher generation is
 *	the current one
 * @blocks: length of the ring in blocks
 * @place: position, in blocks, of the oldest batch that is still needed. Positions keep rising when
 *	the ring wraps around, so the batch is at block @place % @blocks of the ring.
 * @number: number of the batch at @place; batches are numbered from 1
 * @reached: all batches below this number were durable when the superblock was written
 * @checksum: covers all bytes before it
 *
 * The two superblocks are written one after the other, never together. If one of them is damaged,
 * the other is enough to read the journal.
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
 * struct paxos_journal_batch - the header of a batch; the slots and the node's state follow it
 * @checksum: checksum of the rest of the batch, from the next field up to offset @length
 * @before: @checksum of the previous batch
 * @number: number of the batch, one higher than that of the previous batch
 * @length: length of the batch in bytes; the rest of the last block is zero
 * @node: offset of the &struct paxos_journal_node in the batch; the slots end at this offset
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
 * struct paxos_journal_slot - the state of an instance; overrides its state in earlier batches
 * @instance: the instance
 * @promised: ballot of a promise for this instance alone, 0 = none
 * @nonce: nonce of the PREPARE for that promise
 * @ballot: ballot at which the node voted for the value; 0 = the node did not vote for it. A node
 *	stores a value that it did not vote for only if that value is chosen.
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

#define PAXOS_JOURNAL_LIVE	1	/* all initial voters have adopted the identity */
#define PAXOS_JOURNAL_OLD	2	/* the journal is an old copy: the node must not vote */
#define PAXOS_JOURNAL_REMOVED	4	/* the group has removed the node */
/* A batch that a release before 0.8 has written lacks the following flags. */
#define PAXOS_JOURNAL_SETTLED	8	/* no batch up to this one has a slot above the prefix */
#define PAXOS_JOURNAL_DIVERGED	16	/* a member has had another log */
#define PAXOS_JOURNAL_EQUIVOCATED 32	/* a member has proposed two values at one ballot */
#define PAXOS_JOURNAL_OLD_VOTES	64	/* the node has voted with this old copy */
#define PAXOS_JOURNAL_COPIED	128	/* the node has taken a snapshot during a divergence */

/**
 * struct paxos_journal_node - the state of the node apart from its log
 * @incarnation: random number that identifies the state in the journal
 * @boot: how often the node started with this journal
 * @flags: PAXOS_JOURNAL_LIVE, PAXOS_JOURNAL_OLD, PAXOS_JOURNAL_REMOVED, PAXOS_JOURNAL_SETTLED,
 *	PAXOS_JOURNAL_DIVERGED, PAXOS_JOURNAL_EQUIVOCATED, PAXOS_JOURNAL_OLD_VOTES,
 *	PAXOS_JOURNAL_COPIED
 * @members: number of &struct paxos_journal_member that follow this struct
 * @voters: number of &struct paxos_wire_voter that follow the members, one for each voter of the
 *	first membership; 0 = the group has no identity yet
 * @jumps: number of &struct paxos_wire_jump that follow the voters
 * @options: options of the first membership
 * @origin: identity of the group before any recovery
 * @batch: batch number that the node reports in its HELLOs, see &paxos_wire_hello.batch
 * @prefix: the values of all slots up to this instance are chosen
 * @hash: running hash at @prefix
 * @trim: trim point
 * @trim_hash: running hash at @trim
 * @horizon: upper bound for the horizons of all expire entries (PAXOS_KIND_EXPIRE) up to @trim
 * @ballot: ballot of the promise that covers all instances, 0 = none
 * @nonce: nonce of the PREPARE for that promise
 * @from: first instance that this PREPARE asked for
 * @promised: highest ballot that the node promised or voted at, in any instance
 * @highest: highest ballot that the node has seen or handed out
 * @copy_place: position of the batch in which the node began to copy its log (see below), counted
 *	like &paxos_journal_super.place
 * @copy_number: number of the batch at @copy_place, 0 = no copy is under way
 * @copy_next: highest instance that is not copied yet, 0 = none
 *
 * To free old batches, the node copies its whole log into new batches, beginning with the highest
 * instance. @copy_place, @copy_number and @copy_next show the progress of this copy.
 *
 * After the jumps, the batch ends with up to two slots that contain changes of the membership. The
 * first slot has the change that is in force at instance @trim + 1. The second slot has a change
 * that was decided at or before @trim, but takes effect after @trim + 1. Either slot may be
 * missing.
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
 * @batch: highest batch number that the member has reported in a HELLO
 */
struct paxos_journal_member {
	struct paxos_wire_voter member;
	__be64	batch;
};

#endif /* _UAPI_LINUX_PAXOS_JOURNAL_H */
