/* SPDX-License-Identifier: GPL-2.0 */
/* Lasting loss on the path to a member. It is only reported, and changes no decision. */
#ifndef _PAXOS_CORE_LOSS_H
#define _PAXOS_CORE_LOSS_H

#include "state/transport_types.h"

void paxos_loss_answered(struct paxos_loss *loss, u64 now, bool missed);
void paxos_loss_greeted(struct paxos_loss *loss, u64 now, u64 gap);
u32 paxos_loss_lasting(const struct paxos_loss *loss, u64 now);

#endif
