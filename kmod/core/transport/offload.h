/* SPDX-License-Identifier: GPL-2.0 */
/* Finds the members that trains do not reach, although single datagrams do. */
#ifndef _PAXOS_CORE_OFFLOAD_H
#define _PAXOS_CORE_OFFLOAD_H

#include "state/state.h"

void paxos_offload_tick(struct paxos_core *core, u64 trained, struct paxos_outbox *ob);
bool paxos_offload_answered(struct paxos_core *core, u8 from, u64 nonce);
u64 paxos_offload_deadline(const struct paxos_core *core);

#endif
