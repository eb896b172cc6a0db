/* SPDX-License-Identifier: GPL-2.0 */
/* Early demultiplexing: datagrams of the busiest member skip the lookups of route and socket. */
#ifndef _PAXOS_DEMUX_H
#define _PAXOS_DEMUX_H

#include <linux/spinlock.h>
#include <linux/workqueue.h>

#include "group/addr.h"

struct socket;

/* One of this many datagrams of a member is passed to paxos_demux_sample(). */
#define PAXOS_DEMUX_SAMPLE	64

/* The rank of a sample. A sender with a higher rank has precedence. */
enum paxos_demux_rank {
	PAXOS_DEMUX_IDLE,	/* a HELLO, which each member sends */
	PAXOS_DEMUX_BUSY,
	PAXOS_DEMUX_LONG,	/* only the connected socket receives trains whole */
	PAXOS_DEMUX_RANKS,
};

/**
 * struct paxos_demux - a second socket at the address of a &struct paxos_socket
 * @sock: the socket, NULL = none
 * @lock: guards the fields below; taken with bottom halves off
 * @peer: address to which @sock is connected, or is about to be; family 0 = none
 * @seen_at: for each rank, the time of the last sample from @peer with at least that rank, in
 *	jiffies
 * @connect: connects @sock to @peer
 */
struct paxos_demux {
	struct socket *sock;
	spinlock_t lock;	/* guards the fields below */
	struct paxos_addr peer;
	unsigned long seen_at[PAXOS_DEMUX_RANKS];
	struct work_struct connect;
};

void paxos_demux_open(struct paxos_demux *demux, struct socket **sock,
		      const struct paxos_addr *local);
bool paxos_demux_sample(struct paxos_demux *demux, const struct paxos_addr *from,
			enum paxos_demux_rank rank);
void paxos_demux_close(struct paxos_demux *demux);

#endif
