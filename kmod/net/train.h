/* SPDX-License-Identifier: GPL-2.0 */
/* A train is a packet with several datagrams of one length; only the last one may be shorter. */
#ifndef _PAXOS_TRAIN_H
#define _PAXOS_TRAIN_H

#include <linux/atomic.h>
#include <linux/hrtimer.h>

struct paxos_socket;

/* A node begins a train only with a message of at least this many bytes. */
#define PAXOS_TRAIN_LEAST	512

/**
 * struct paxos_trains - whether a connected socket receives trains whole
 * @whole: 1 while it does. The CPU that sets this owns the plain fields, and then @timer does.
 * @gain: work saved in this period, in units of the queue's cost for one packet
 * @credit: what is left of the gains of earlier periods
 * @drops: the packets that UDP had dropped for the socket when @whole was set
 * @failures: the periods with drops since the last one that has paid
 * @timer: ends each period while @whole is set
 * @ended_at: the time at which @whole was last cleared, in jiffies
 * @pause: @whole stays clear for this many jiffies after @ended_at
 */
struct paxos_trains {
	atomic_t whole;
	atomic_t gain;
	int credit;
	int drops;
	int failures;
	struct hrtimer timer;
	unsigned long ended_at;
	unsigned long pause;
};

void paxos_trains_open(struct paxos_socket *socket);
void paxos_trains_expect(struct paxos_socket *socket);
void paxos_trains_close(struct paxos_socket *socket);

#endif
