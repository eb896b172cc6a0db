/* SPDX-License-Identifier: GPL-2.0 */
/* Events that set the memory of the whole machine back: hibernation and clones. */
#ifndef _PAXOS_MACHINE_H
#define _PAXOS_MACHINE_H

int paxos_machine_init(void);
void paxos_machine_uninit(void);

#endif
