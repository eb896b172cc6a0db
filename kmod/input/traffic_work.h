/* SPDX-License-Identifier: GPL-2.0 */
/* Makes and frees the traffic keys of a group. */
#ifndef _PAXOS_TRAFFIC_WORK_H
#define _PAXOS_TRAFFIC_WORK_H

struct work_struct;

void paxos_traffic_work(struct work_struct *work);

#endif
