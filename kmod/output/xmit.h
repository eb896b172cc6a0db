/* SPDX-License-Identifier: GPL-2.0 */
/* Transmission of a datagram to a node, by a cached route. */
#ifndef _PAXOS_XMIT_H
#define _PAXOS_XMIT_H

#include "group/stats.h"

struct page;
struct paxos_group;
struct paxos_marks;
struct paxos_peer_link;
struct paxos_socket;

/**
 * struct paxos_payload - one datagram, or several that the network stack or a device separates
 * @bytes: the datagrams, one after the other
 * @length: their total length in bytes
 * @segment: length of each datagram; only the last may be shorter
 * @page: NULL for one datagram, which is copied. Otherwise the page that contains @bytes; the
 *	packet takes a reference to it.
 */
struct paxos_payload {
	const u8 *bytes;
	u32 length;
	u32 segment;
	struct page *page;
};

int paxos_xmit_payload(struct paxos_socket *socket, struct paxos_peer_link *link,
		       const struct paxos_payload *p);

/* Send one datagram, see paxos_xmit_payload(). */
static inline int paxos_xmit(struct paxos_socket *socket, struct paxos_peer_link *link,
			     const u8 *bytes, u32 length)
{
	const struct paxos_payload p = { .bytes = bytes, .length = length, .segment = length };

	return paxos_xmit_payload(socket, link, &p);
}

u32 paxos_xmit_room(struct paxos_socket *socket, struct paxos_peer_link *link);
void paxos_xmit_disown(struct paxos_socket *socket, struct paxos_peer_link *link);
void paxos_xmit_set_marks(struct paxos_peer_link *link, const struct paxos_marks *marks);
void paxos_xmit_account(struct paxos_group *group, u8 type, u32 length, int err);
enum paxos_counter paxos_xmit_error(int err);

#endif
