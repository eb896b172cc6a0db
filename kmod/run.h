/* SPDX-License-Identifier: GPL-2.0 */
/* Steps. Each runs under the group's lock. Its messages and events are sent without the lock. */
#ifndef _PAXOS_RUN_H
#define _PAXOS_RUN_H

struct paxos_event;
struct paxos_group;
struct paxos_scratch;
struct work_struct;

void __paxos_group_step(struct paxos_group *group, struct paxos_event *event,
			struct paxos_scratch *scratch);
int paxos_group_step(struct paxos_group *group, struct paxos_event *event);
void paxos_run_update_peers(struct paxos_group *group, unsigned int ms);
void paxos_run_plan_write(struct paxos_group *group);
void paxos_run_refill(struct work_struct *work);
int paxos_run_init(void);
void paxos_run_uninit(void);

#endif
