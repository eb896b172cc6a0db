/* SPDX-License-Identifier: GPL-2.0 */
/* The state for datagrams that arrive out of order, see order.c. */
#ifndef _PAXOS_CORE_ORDER_TYPES_H
#define _PAXOS_CORE_ORDER_TYPES_H

#include "types/quorum.h"
#include "types/value.h"

/* A group holds at most this many datagrams. */
#define PAXOS_HELD_MAX	256

/**
 * struct paxos_order - how a member's datagrams arrive; all zero after the member has started
 * @plain: a datagram with at least this sequence number needs no closer look. It is the last
 *	number while the path keeps the order, and U64_MAX while it does not.
 * @highest: highest sequence number; valid if @window is not 0, as are the fields below
 * @passed: number of a datagram that was handled although earlier ones were missing
 * @passed_ns: time of its arrival
 * @resumed: number of the last SUBMIT that followed all earlier values
 * @until: time at which the path counts as ordered again
 * @window: longest time in ns that a datagram is held, 0 = the path keeps the order
 */
struct paxos_order {
	u64 plain;
	u64 highest;
	u64 passed;
	u64 passed_ns;
	u64 resumed;
	u64 until;
	u32 window;
};

enum paxos_need_kind {
	PAXOS_NEED_LOG,		/* a decision, and the bytes of a value up to some point */
	PAXOS_NEED_VOTES,	/* the sender's votes below an instance */
	PAXOS_NEED_ARRIVAL,	/* the bytes before a SUBMIT with KEEP, even if they follow a gap */
	PAXOS_NEED_NUMBERS,	/* its submitted values below a number */
	PAXOS_NEED_SUBMITTED,	/* its submitted value with an id, up to some point */
};

/**
 * struct paxos_need - what must have arrived before a datagram
 * @chosen: instance whose chosen value must be known, 0 = none
 * @instance: instance of the value or of the votes, 0 = none
 * @number: the number, or the id folded to 64 bits
 * @bytes: the bytes of the value just below this offset must have come; U32_MAX = its last bytes
 * @kind: enum paxos_need_kind
 */
struct paxos_need {
	u64 chosen;
	u64 instance;
	u64 number;
	u32 bytes;
	u8 kind;
};

/**
 * struct paxos_held - a datagram that waits for earlier ones; a small chunk of the pool
 * @next: the held datagram that the member has sent next
 * @copy: the bytes
 * @sequence: its sequence number
 * @at_ns: time of its arrival
 * @need: what it waits for
 */
struct paxos_held {
	struct paxos_held *next;
	struct paxos_value *copy;
	u64 sequence;
	u64 at_ns;
	struct paxos_need need;
};

/**
 * struct paxos_holding - datagrams that wait for earlier ones
 * @nodes: their senders, bit node - 1 for each
 * @count: their number
 * @bytes: memory that they take from the pool
 * @first: for each node id - 1, a list of them in the order in which they were sent
 */
struct paxos_holding {
	u64 nodes;
	u32 count;
	u32 bytes;
	struct paxos_held *first[PAXOS_NODE_MAX];
};

static inline void paxos_holding_drop_first(struct paxos_holding *all, u8 node,
					    struct paxos_pool *pool)
{
	struct paxos_held *held = all->first[node - 1];

	all->first[node - 1] = held->next;
	if (!held->next)
		all->nodes &= ~paxos_node_bit(node);
	all->count--;
	all->bytes -= (u32)paxos_value_memory(held->copy);
	paxos_value_put(held->copy);
	paxos_pool_put(pool, PAXOS_CHUNK_SMALL, held);
}

#endif
