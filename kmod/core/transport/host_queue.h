/* SPDX-License-Identifier: GPL-2.0 */
/* How many datagrams a flow keeps in the queues of this host. P40 */
#ifndef _PAXOS_CORE_HOST_QUEUE_H
#define _PAXOS_CORE_HOST_QUEUE_H

#include "state/state.h"

/* The first value of &paxos_host_queue.limit. */
#define PAXOS_HOST_QUEUE_INITIAL	6

#define PAXOS_SHARE_PERIOD_MS		64

/* Get the datagrams that a flow may keep in this host's queue beside other traffic, 0 = none. */
static inline u32 paxos_share(const struct paxos_core *core, const struct paxos_flow *f)
{
	if (!f->share.limit || (u32)core->now - f->share.seen_at >= PAXOS_SHARE_PERIOD_MS)
		return 0;
	return f->share.limit;
}

int paxos_host_queue_room(const struct paxos_core *core, struct paxos_peer *peer, u32 queued);
void paxos_share_watch(const struct paxos_core *core, struct paxos_flow *f, u32 queued);

#endif
