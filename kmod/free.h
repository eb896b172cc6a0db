/* SPDX-License-Identifier: GPL-2.0 */
/* Frees a group, with its memory, its keys and its backlog. */
#ifndef _PAXOS_FREE_H
#define _PAXOS_FREE_H

struct paxos_core;
struct paxos_group;

void paxos_group_clear_core(struct paxos_core *core);
void paxos_group_put(struct paxos_group *group);

#endif
