/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/*
 * The journal of a node: what it has to remember after a crash. It is a file or a block device that
 * consists of blocks. The first two are superblocks. All others are a ring of batches.
 *
 * A batch is one write. It has the slots that have changed, and the whole state of the node apart
 * from its log. The next batch is written only when this one is on the disk. So a batch that was
 * not written completely is the last one. Numbers are big-endian and naturally aligned, and padding
 * is zero.
 */
#ifndef _UAPI_LINUX_PAXOS_JOURNAL_H
#define _UAPI_LINUX_PAXOS_JOURNAL_H

#include <linux/types.h>
#include <linux/paxos_wire.h>

#define PAXOS_JOURNAL_MAGIC	"paxosjnl"
#define PAXOS_JOURNAL_VERSION	1
#define PAXOS_JOURNAL_BLOCK	4096	/* bytes of a block */
#define PAXOS_JOURNAL_SUPERS	2	/* superblocks, at the beginning */
#define PAXOS_JOURNAL_BATCH	64	/* most blocks of a batch */

/**
 * struct paxos_journal_super - where the journal begins
 * @magic: PAXOS_JOURNAL_MAGIC, without a zero at the end
 * @version: PAXOS_JOURNAL_VERSION
 * @boot: how often the node started with this journal
 * @incarnation: random number that names the state in the journal; also the key of its checksums
 * @generation: number of this superblock; the one with the higher number is valid
 * @blocks: length of the ring
 * @place: first batch that is needed, in blocks from the beginning of the first turn of the ring
 * @number: number of that batch, from 1
 * @checksum: SipHash-2-4 of all bytes before it
 *
 * Both superblocks are written one after the other, so a damaged one loses nothing.
 */
struct paxos_journal_super {
	__u8	magic[8];
	__be32	version;
	__be32	boot;
	__u8	incarnation[16];
	__be64	generation;
	__be64	blocks;
	__be64	place;
	__be64	number;
	__be64	checksum;
};

/**
 * struct paxos_journal_batch - the beginning of a batch; slots and the node follow
 * @checksum: SipHash-2-4 of all bytes after it, up to @length
 * @before: @checksum of the batch before
 * @number: number of the batch; it rises by one
 * @length: length in bytes; the rest of the last block is zero
 * @slots: number of &struct paxos_journal_slot that follow
 * @node: offset of the &struct paxos_journal_node
 * @pad: zero
 *
 * A batch is never split by the end of the ring. If fewer than PAXOS_JOURNAL_BATCH blocks are left
 * there, it begins at the first block of the ring.
 */
struct paxos_journal_batch {
	__be64	checksum;
	__be64	before;
	__be64	number;
	__be32	length;
	__be32	slots;
	__be32	node;
	__be32	pad;
};

/**
 * struct paxos_journal_slot - an instance; it replaces all earlier ones with the same number
 * @instance: the instance
 * @promised: ballot of a promise for this instance alone, 0 = none
 * @nonce: nonce of the PREPARE for that promise
 * @ballot: ballot of the vote for the value, 0 = the node did not vote for it, but it is chosen
 * @value: id of the value
 * @length: length of the value in bytes
 * @kind: enum paxos_kind
 * @has_value: 1 = the bytes of the value follow, padded; 0 = there is no value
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
	__u8	has_value;
	__be16	pad;
};

/**
 * struct paxos_journal_node - the state of the node apart from its log
 * @group: id of the group
 * @node: node id
 * @members: number of &struct paxos_journal_member that follow
 * @pad: zero
 * @record: the journal has all records up to this number
 * @prefix: the journal has the chosen values up to this instance
 * @hash: running hash at @prefix
 * @trim: trim point
 * @trim_hash: running hash at @trim
 * @ballot: ballot that is promised for all instances, 0 = none
 * @nonce: nonce of the PREPARE for that promise
 * @from: first instance that the PREPARE asked for
 * @promised: highest ballot that the node promised or voted at, in any instance
 * @highest: highest ballot that the node has seen or handed out
 * @change: instance of the change of the membership that is in force at @trim, 0 = none
 * @change_value: id of that change, whose bytes follow the members, padded
 * @change_length: length of the change in bytes
 * @init: length of the INIT datagram that follows the change, with the first membership; 0 = the
 *	group has no identity yet
 * @tail: zero
 */
struct paxos_journal_node {
	__be32	group;
	__u8	node;
	__u8	members;
	__be16	pad;
	__be64	record;
	__be64	prefix;
	__be64	hash;
	__be64	trim;
	__be64	trim_hash;
	__be64	ballot;
	__be64	nonce;
	__be64	from;
	__be64	promised;
	__be64	highest;
	__be64	change;
	struct paxos_wire_vid change_value;
	__be32	change_length;
	__be16	init;
	__be16	tail;
};

/**
 * struct paxos_journal_member - what the node knows of the journal of a member
 * @incarnation: incarnation of the member
 * @record: highest record that the member has named
 * @node: node id of the member
 * @pad: zero
 */
struct paxos_journal_member {
	__u8	incarnation[16];
	__be64	record;
	__u8	node;
	__u8	pad[7];
};

#endif /* _UAPI_LINUX_PAXOS_JOURNAL_H */
