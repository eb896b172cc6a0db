/* SPDX-License-Identifier: GPL-2.0 */
/* Lasting loss on the path to a member. It is only reported, and changes no decision. */
#ifndef _PAXOS_CORE_LOSS_H
#define _PAXOS_CORE_LOSS_H

#include "types/port.h"

#define PAXOS_LOSS_PERIOD_MS	8192
#define PAXOS_LOSS_PERIODS	8

/**
 * struct paxos_loss - the datagrams whose fate this node knows, by period; the newest is first
 * @period: number of the newest period
 * @arrived: those that have arrived
 * @lost: those that were lost; an outage counts as one
 */
struct paxos_loss {
	u64 period;
	u32 arrived[PAXOS_LOSS_PERIODS];
	u32 lost[PAXOS_LOSS_PERIODS];
};

void paxos_loss_answered(struct paxos_loss *loss, u64 now, bool missed);
void paxos_loss_greeted(struct paxos_loss *loss, u64 now, u64 gap);
u32 paxos_loss_lasting(const struct paxos_loss *loss, u64 now);

#endif
