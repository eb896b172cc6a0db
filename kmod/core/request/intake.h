/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Intake: receives the values that other members submit. This node proposes them if it leads, or
 * else relays them to the leader.
 */
#ifndef _PAXOS_CORE_INTAKE_H
#define _PAXOS_CORE_INTAKE_H

#include "state/state.h"

enum paxos_reason paxos_intake_receive(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob);
enum paxos_reason paxos_intake_receive_fragment(struct paxos_core *core, u8 from,
						const struct paxos_msg *msg,
						struct paxos_outbox *ob);
void paxos_intake_push(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_intake_deadline(const struct paxos_core *core);

#endif
