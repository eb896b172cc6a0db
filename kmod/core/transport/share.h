/* SPDX-License-Identifier: GPL-2.0 */
/* A flow's share of a queue in this host that other traffic keeps filled. P40 */
#ifndef _PAXOS_CORE_SHARE_H
#define _PAXOS_CORE_SHARE_H

#include "state/state.h"

#define PAXOS_SHARE_PERIOD_MS	64

/* Get the datagrams that a flow may keep in this host's queue beside other traffic, 0 = none. */
static inline u32 paxos_share(const struct paxos_core *core, const struct paxos_flow *f)
{
	if (!f->share.limit || (u32)core->now - f->share.seen_at >= PAXOS_SHARE_PERIOD_MS)
		return 0;
	return f->share.limit;
}

void paxos_share_watch(const struct paxos_core *core, struct paxos_flow *f, u32 queued);

#endif
