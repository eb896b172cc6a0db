/* SPDX-License-Identifier: GPL-2.0 */
/* Ticks: a timer runs the steps and sends the LIVENESS messages that are due. */
#ifndef _PAXOS_TICK_H
#define _PAXOS_TICK_H

struct paxos_net;

void paxos_tick_open(struct paxos_net *home);
void paxos_tick_close(struct paxos_net *home);

#endif
