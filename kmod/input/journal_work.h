/* SPDX-License-Identifier: GPL-2.0 */
/* The store: the worker that reads and writes the journal of a group. */
#ifndef _PAXOS_JOURNAL_WORK_H
#define _PAXOS_JOURNAL_WORK_H

#include <linux/types.h>

struct netlink_ext_ack;
struct paxos_group;

int paxos_store_open(struct paxos_group *group, u32 fd, const char *path,
		     struct netlink_ext_ack *extack);
void paxos_store_close(struct paxos_group *group);
void paxos_store_start(struct paxos_group *group);
int paxos_store_grow(struct paxos_group *group, u64 bytes, struct netlink_ext_ack *extack);

#endif
