/* SPDX-License-Identifier: GPL-2.0 */
/* Stalls: a leader that sends heartbeats and decides nothing. P38 */
#ifndef _PAXOS_CORE_STALL_H
#define _PAXOS_CORE_STALL_H

#include "state/state.h"

u64 paxos_stall_with_room(const struct paxos_core *core, u64 after);
void paxos_stall_refuse(struct paxos_core *core);
void paxos_stall_answered(struct paxos_core *core, u8 from, bool full);
bool paxos_stall_is_over(struct paxos_core *core, struct paxos_outbox *ob);

#endif
