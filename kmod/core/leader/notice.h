/* SPDX-License-Identifier: GPL-2.0 */
/* Notices: the leader tells the voters of its own durable votes. P18b */
#ifndef _PAXOS_CORE_NOTICE_H
#define _PAXOS_CORE_NOTICE_H

#include "state/state.h"

/* Does the flag VOTED in each ACCEPT replace the notices? */
static inline bool paxos_notice_is_implied(const struct paxos_core *core)
{
	return core->volatile_store && paxos_core_pairs_decide(core);
}

/* Votes of this node have become durable. */
static inline void paxos_notice_soon(struct paxos_core *core)
{
	if (core->grant.ballot && paxos_core_pairs_decide(core))
		core->grant.announce.unnoticed = paxos_core_others(core);
}

void paxos_notice_send(struct paxos_core *core, struct paxos_outbox *ob);
bool paxos_notice_suffices(const struct paxos_core *core, u64 voter);

#endif
