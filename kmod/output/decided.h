/* SPDX-License-Identifier: GPL-2.0 */
/* The event that reports decisions. */
#ifndef _PAXOS_DECIDED_H
#define _PAXOS_DECIDED_H

#include "group/group.h"

void paxos_decided_init(struct paxos_group *group);
void paxos_decided_report(struct paxos_group *group, u64 from, u64 upto);
void __paxos_decided_flush(struct paxos_group *group);
void paxos_decided_sync(struct paxos_group *group);
void paxos_decided_end(struct paxos_group *group);

/* Call this before any other event, under the output lock or after paxos_decided_end(). */
static inline void paxos_decided_flush(struct paxos_group *group)
{
	if (unlikely(group->unheard.active))
		__paxos_decided_flush(group);
}

#endif
