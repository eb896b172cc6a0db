/* SPDX-License-Identifier: GPL-2.0 */
/* Transmission of a datagram to a node, by a cached route. */
#ifndef _PAXOS_XMIT_H
#define _PAXOS_XMIT_H

#include "group/stats.h"

struct paxos_group;
struct paxos_marks;
struct paxos_peer_link;
struct paxos_socket;

int paxos_xmit(struct paxos_socket *socket, struct paxos_peer_link *link, const u8 *bytes,
	       u32 length);
void paxos_xmit_set_marks(struct paxos_peer_link *link, const struct paxos_marks *marks);
void paxos_xmit_account(struct paxos_group *group, u8 node, u8 type, u32 length, int err);
enum paxos_counter paxos_xmit_error(int err);

#endif
