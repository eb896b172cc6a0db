/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/*
 * The base: the kernel's part of a snapshot. A base belongs to one instance. A node that has the
 * base can continue the log after that instance, without having the earlier entries. Programs store
 * the base and pass it on unchanged.
 *
 * Numbers are big-endian and naturally aligned. Padding and unused bytes are zero. See
 * Documentation/spec/storage.rst.
 */
#ifndef _UAPI_LINUX_PAXOS_SNAPSHOT_H
#define _UAPI_LINUX_PAXOS_SNAPSHOT_H

#include <linux/types.h>
#include <linux/paxos.h>
#include <linux/paxos_wire.h>

/* Indexes of &paxos_base.change: the two changes of the membership that a base can contain. */
#define PAXOS_BASE_IN_FORCE	0	/* the change in force at the instance after the base */
#define PAXOS_BASE_PENDING	1	/* a change that is decided, but takes effect later */
#define PAXOS_BASE_CHANGES	2

/**
 * struct paxos_base_change - a change of the membership
 * @instance: instance at which the change was decided, 0 = there is no such change
 * @value: id of its value
 * @length: length of its value
 * @pad: zero
 * @bytes: its value, which begins with a &struct paxos_wire_change
 */
struct paxos_base_change {
	__be64	instance;
	struct paxos_wire_vid value;
	__be32	length;
	__u8	pad[4];
	__u8	bytes[PAXOS_WIRE_FRAGMENT_SIZE];
};

/**
 * struct paxos_base - the state of a group after an instance
 * @instance: the instance, numbered as in datagrams; after a recovery, programs see a different
 *	number for the same instance
 * @hash: running hash at @instance
 * @horizon: upper bound for the horizons of all expire entries (PAXOS_KIND_EXPIRE) up to @instance
 * @identity: identity of the group
 * @origin: identity of the group before any recovery
 * @options: options of the first membership
 * @voters: number of voters of the first membership
 * @jumps: number of recoveries
 * @pad: zero
 * @group: id of the group
 * @first: one &struct paxos_wire_voter for each voter of the first membership, directly followed by
 *	one &struct paxos_wire_jump for each recovery
 * @change: up to two changes of the membership, at the indexes PAXOS_BASE_IN_FORCE and
 *	PAXOS_BASE_PENDING
 */
struct paxos_base {
	__be64	instance;
	__be64	hash;
	__be64	horizon;
	__u8	identity[16];
	__u8	origin[16];
	struct paxos_wire_options options;
	__u8	voters;
	__u8	jumps;
	__u8	pad[2];
	__be32	group;
	__u8	first[PAXOS_VOTERS_MAX * sizeof(struct paxos_wire_voter) +
		      PAXOS_WIRE_JUMPS * sizeof(struct paxos_wire_jump)];
	struct paxos_base_change change[PAXOS_BASE_CHANGES];
};

#endif /* _UAPI_LINUX_PAXOS_SNAPSHOT_H */
