/* SPDX-License-Identifier: GPL-2.0 */
/* Puts the datagrams of a member back into their order. */
#ifndef _PAXOS_CORE_ORDER_H
#define _PAXOS_CORE_ORDER_H

#include "state/event.h"

/* Is this a datagram in order, on a path that keeps the order? */
static inline bool paxos_order_is_plain(struct paxos_order *order, u64 sequence)
{
	if (sequence < order->plain)
		return false;
	order->plain = sequence;
	return true;
}

enum paxos_reason paxos_order_receive(struct paxos_core *core, struct paxos_event *ev);
bool paxos_order_is_due(const struct paxos_core *core);
bool paxos_order_take(struct paxos_core *core, struct paxos_event *ev, u8 *buf,
		      struct paxos_header *header, struct paxos_msg *msg,
		      struct paxos_entry *entry);
u64 paxos_order_deadline(const struct paxos_core *core);

#endif
