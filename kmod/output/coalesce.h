/* SPDX-License-Identifier: GPL-2.0 */
/* Coalescing: heartbeats of several groups to one node share a datagram. */
#ifndef _PAXOS_COALESCE_H
#define _PAXOS_COALESCE_H

#include <linux/types.h>

struct paxos_group;
struct paxos_peer_link;

void paxos_coalesce_begin(void);
bool paxos_coalesce_is_active(void);
bool paxos_coalesce_add(struct paxos_group *group, u8 node, struct paxos_peer_link *link,
			const u8 *bytes, u32 length);
void paxos_coalesce_end(void);

#endif
