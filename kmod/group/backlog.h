/* SPDX-License-Identifier: GPL-2.0 */
/* The backlog of a group: its datagrams that still wait in this host. */
#ifndef _PAXOS_BACKLOG_H
#define _PAXOS_BACKLOG_H

#include <linux/atomic.h>
#include <linux/paxos.h>
#include <linux/workqueue.h>

struct sk_buff;

/**
 * struct paxos_backlog - datagrams that the network stack or a driver has not released yet
 * @datagrams: their number for each member, by node id - 1
 * @wait_ms: time between two runs of @reap
 * @reap: frees this structure when the group is gone and all numbers are 0
 */
struct paxos_backlog {
	atomic_t datagrams[PAXOS_NODE_MAX];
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
void paxos_backlog_free(struct paxos_backlog *backlog);
void paxos_backlog_uninit(void);

#endif
