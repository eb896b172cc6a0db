/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Barriers for linearizable reads: a read waits until this node has every value that was reported
 * as decided before the read began. P26
 */
#ifndef _PAXOS_CORE_BARRIER_H
#define _PAXOS_CORE_BARRIER_H

#include "question.h"
#include "state/event.h"

/*
 * A read must wait for a certain instance. A question is a BARRIER message that asks the leader for
 * this instance. Return true in three cases: a read is waiting at this node, this node has to
 * forward a member's question, or this node's own question is in flight. This check runs in each
 * step, so it must be cheap.
 */
static inline bool paxos_barrier_asks(const struct paxos_core *core)
{
	return core->barriers.first || core->questions.waiting || paxos_question_is_open(core);
}

/* Is a read waiting at this node, or does this node have to forward or answer a question? */
static inline bool paxos_barrier_waits(const struct paxos_core *core)
{
	return core->barriers.first || core->questions.waiting || core->grant.reads.members;
}

void paxos_barrier_begin(struct paxos_core *core, struct paxos_event *ev);
void paxos_barrier_drop(struct paxos_core *core, struct paxos_event *ev, bool owner,
			struct paxos_outbox *ob);
enum paxos_reason paxos_barrier_receive(struct paxos_core *core, u8 from,
					const struct paxos_msg *msg, struct paxos_outbox *ob);
void paxos_barrier_end_step(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_barrier_deadline(const struct paxos_core *core);

#endif
