/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Barriers for linearizable reads: a read waits until this node has every value that was
 * acknowledged before the read began. P26
 */
#ifndef _PAXOS_CORE_BARRIER_H
#define _PAXOS_CORE_BARRIER_H

#include "event.h"

/*
 * Does this node have a barrier, a member's question to forward, or a question of its own in
 * flight? A question is a BARRIER message that asks the leader which instance a read must wait for.
 * This check runs in each step, so it must be cheap.
 */
static inline bool paxos_barrier_asks(const struct paxos_core *core)
{
	return core->barriers.first || core->barriers.waiting || core->barriers.number;
}

/* Does this node have a barrier, or a member's question that it has to forward or answer? */
static inline bool paxos_barrier_waits(const struct paxos_core *core)
{
	return core->barriers.first || core->barriers.waiting || core->grant.reads.members;
}

void paxos_barrier_begin(struct paxos_core *core, struct paxos_event *ev);
void paxos_barrier_drop(struct paxos_core *core, struct paxos_event *ev, bool owner,
			struct paxos_outbox *ob);
enum paxos_reason paxos_barrier_receive(struct paxos_core *core, u8 from,
					const struct paxos_msg *msg, struct paxos_outbox *ob);
void paxos_barrier_ask(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_barrier_end_step(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_barrier_deadline(const struct paxos_core *core);

#endif
