/* SPDX-License-Identifier: GPL-2.0 */
/* Limits on the number of groups and on the CPU time of their timers. */
#ifndef _PAXOS_QUOTA_H
#define _PAXOS_QUOTA_H

#include <linux/ktime.h>

struct netlink_ext_ack;
struct paxos_net;

int paxos_quota_add_group(struct paxos_net *home, struct netlink_ext_ack *extack);
void paxos_quota_del_group(struct paxos_net *home);
ktime_t paxos_quota_charge_run(struct paxos_net *home, ktime_t start, ktime_t end);
int paxos_quota_open(struct paxos_net *home);
void paxos_quota_close(struct paxos_net *home);
int paxos_quota_init(void);
void paxos_quota_uninit(void);

#endif
