/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A step takes one event, changes the state, and fills an outbox. The caller holds the group's lock
 * during the step. After releasing the lock, the caller sends the messages, delivers the notes and
 * frees memory.
 */
#ifndef _PAXOS_CORE_STEP_H
#define _PAXOS_CORE_STEP_H

#include "state/event.h"

/* Bits in the return value of paxos_step(). */
#define PAXOS_STEP_SEND		1	/* the outbox has messages */
#define PAXOS_STEP_NOTE		2	/* the outbox has notes or finished submissions */
#define PAXOS_STEP_REFILL	4	/* the pool runs low: refill it */
#define PAXOS_STEP_MEMORY	8	/* the pool has too little or too much free memory */
#define PAXOS_STEP_EPOCH_OVER	16	/* begin a new liveness epoch */
#define PAXOS_STEP_LIVENESS	32	/* start or keep sending LIVENESS to all members */
#define PAXOS_STEP_PEERS	64	/* the members or an address have changed */
#define PAXOS_STEP_HELD		128	/* a held datagram is due: call paxos_order_take() */

void paxos_step_advance(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_core_deadline(const struct paxos_core *core);
u32 paxos_step(struct paxos_core *core, struct paxos_event *event, struct paxos_outbox *ob);

#endif
