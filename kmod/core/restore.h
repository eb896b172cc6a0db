/* SPDX-License-Identifier: GPL-2.0 */
/* Restoring: gives a node the state that its journal has. */
#ifndef _PAXOS_CORE_RESTORE_H
#define _PAXOS_CORE_RESTORE_H

#include "journal.h"

/**
 * struct paxos_restore - reads a journal into a group
 * @disk: reads the blocks
 * @refill: the group's pool needs chunks; returns false if it gets none
 * @node: memory of PAXOS_JOURNAL_NODE_MAX
 * @why: if paxos_restore() fails: a constant text for the operator
 * @instance: with @why: the affected instance, 0 = none
 */
struct paxos_restore {
	struct paxos_disk disk;
	bool (*refill)(struct paxos_restore *restore);
	u8 *node;
	const char *why;
	u64 instance;
};

int paxos_restore(struct paxos_core *core, struct paxos_journal *j, struct paxos_restore *r,
		  struct paxos_outbox *ob);

#endif
