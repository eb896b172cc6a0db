/* SPDX-License-Identifier: GPL-2.0 */
/* Memory of groups: chunks for their pools, and values. */
#ifndef _PAXOS_MEMORY_H
#define _PAXOS_MEMORY_H

#include <linux/types.h>

struct netlink_ext_ack;
struct paxos_group;
struct paxos_slot;
struct paxos_value;

int paxos_memory_refill(struct paxos_group *group, gfp_t effort);
void paxos_memory_top_up(struct paxos_group *group);
int paxos_memory_resize(struct paxos_group *group, u64 log_size, struct netlink_ext_ack *extack);
struct paxos_slot **paxos_memory_alloc_dir(u32 size);
int paxos_group_values(struct paxos_group *group, u8 kind, const u32 *length, u32 n,
		       struct paxos_value **value, struct netlink_ext_ack *extack);
struct paxos_value *paxos_group_value(struct paxos_group *group, u8 kind, const u8 *bytes,
				      u32 length, struct netlink_ext_ack *extack);

#endif
