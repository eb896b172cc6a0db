/* SPDX-License-Identifier: GPL-2.0 */
/* The backlog of a group: its datagrams that still wait in this host. */
#ifndef _PAXOS_BACKLOG_H
#define _PAXOS_BACKLOG_H

#include <linux/atomic.h>
#include <linux/paxos.h>
#include <linux/refcount.h>
#include <linux/workqueue.h>

struct neighbour;
struct net;
struct sk_buff;

/**
 * struct paxos_backlog - datagrams that the network stack or a driver has not released yet
 * @datagrams: their number for each member, by node id - 1
 * @refs: one reference of the group, and one of @reap while that is in use
 * @wait_ms: time between two runs of @reap
 * @reap: releases the module when the group is deleted and all numbers are 0
 */
struct paxos_backlog {
	atomic_t datagrams[PAXOS_NODE_MAX];
	refcount_t refs;
	unsigned int wait_ms;
	struct delayed_work reap;
};

/* Get the numbers in the form that the core reads, see &paxos_flows.queued. */
static inline const u32 *paxos_backlog_queued(const struct paxos_backlog *backlog)
{
	return (const u32 *)&backlog->datagrams[0].counter;
}

struct paxos_backlog *paxos_backlog_alloc(void);
bool paxos_backlog_add(atomic_t *datagrams, struct sk_buff *skb);
void paxos_backlog_disown(atomic_t *datagrams, struct neighbour *neighbour);
void paxos_backlog_close(struct paxos_backlog *backlog);
void paxos_backlog_drain(struct paxos_backlog *backlog, const struct net *net);
void paxos_backlog_put(struct paxos_backlog *backlog);
void paxos_backlog_uninit(void);

#endif
