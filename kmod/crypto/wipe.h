/* SPDX-License-Identifier: GPL-2.0 */
/* Clears the keys and values that a group has left in the memory of the CPUs. */
#ifndef _PAXOS_WIPE_H
#define _PAXOS_WIPE_H

void paxos_wipe_cpus(void);
int paxos_wipe_init(void);
void paxos_wipe_uninit(void);

#endif
