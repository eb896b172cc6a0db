/* SPDX-License-Identifier: GPL-2.0 */
/* Peers: the other members of a group, with their addresses and roles. */
#ifndef _PAXOS_PEER_H
#define _PAXOS_PEER_H

#include <linux/types.h>

struct netlink_ext_ack;
struct paxos_addr;
struct paxos_group;
struct paxos_marks;
struct work_struct;

int paxos_peer_add(struct paxos_group *group, u8 node, u8 role,
		   const struct paxos_addr *addr, struct netlink_ext_ack *extack);
int paxos_peer_set(struct paxos_group *group, u8 node, const struct paxos_addr *addr,
		   struct netlink_ext_ack *extack);
int paxos_peer_del(struct paxos_group *group, u8 node, struct netlink_ext_ack *extack);
int paxos_peer_move(struct paxos_group *group, const struct paxos_addr *addr,
		    const struct paxos_addr *public, const char *dev, bool force,
		    struct netlink_ext_ack *extack);
void paxos_peer_set_marks(struct paxos_group *group, const struct paxos_marks *marks);
void paxos_peer_update(struct work_struct *work);
int paxos_peer_settle(struct paxos_group *group);
void paxos_peer_relink(struct paxos_group *group);
void paxos_peer_detach(struct paxos_group *group);
void paxos_peer_disown(struct paxos_group *group);
void paxos_peer_forget(struct paxos_group *group);

#endif
