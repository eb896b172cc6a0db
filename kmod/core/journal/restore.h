/* SPDX-License-Identifier: GPL-2.0 */
/* Restoring: how a node loads its state from its journal. */
#ifndef _PAXOS_CORE_RESTORE_H
#define _PAXOS_CORE_RESTORE_H

#include "journal.h"

/**
 * struct paxos_restore - memory and functions for restoring a group from its journal
 * @reader: reads the disk; after a failure, it contains the reason
 * @refill: gives the group's pool the chunks that it wants, and lets other tasks run; returns a
 *	negative errno or 0
 * @ob: collects the messages and notes that restoring produces; they are never sent
 * @no_op: the last no-op that was read, or NULL; later slots with the same no-op share this value
 * @first: the first membership
 * @descent: the recoveries of the group
 * @unreadable: number of reads that have failed in the search for the journal's end
 * @repairs: the start has skipped damage, and repairs it
 * @node: the node's state as the last batch stores it, without the log
 * @bytes: @node and all bytes that follow it in the batch
 *
 * The caller sets &paxos_ring_reader.disk and @refill.
 */
struct paxos_restore {
	struct paxos_ring_reader reader;
	int (*refill)(struct paxos_disk *disk);
	struct paxos_outbox ob;
	struct paxos_value *no_op;
	struct paxos_membership first;
	struct paxos_descent descent;
	u32 unreadable;
	bool repairs;
	union {
		struct paxos_journal_node node;
		u8 bytes[PAXOS_BATCH_NODE_MAX];
	};
};

int __must_check paxos_restore(struct paxos_core *core, struct paxos_journal *j,
			       struct paxos_restore *r);

#endif
