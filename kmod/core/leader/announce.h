/* SPDX-License-Identifier: GPL-2.0 */
/* Announcements: the leader tells the members which instances are decided. P18a */
#ifndef _PAXOS_CORE_ANNOUNCE_H
#define _PAXOS_CORE_ANNOUNCE_H

#include "state/state.h"

/* Send a DECIDED a little later, unless an ACCEPT or a heartbeat comes first. */
static inline void paxos_announce_soon(struct paxos_core *core)
{
	if (!core->grant.announce.due_at)
		core->grant.announce.due_at = core->now + PAXOS_TELL_MS;
}

u64 paxos_announce_alike(const struct paxos_core *core, u64 nodes);
u64 paxos_announce_take(struct paxos_core *core, u64 to, struct paxos_decided *d);
void paxos_announce_decided(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_announce_await(struct paxos_core *core, u8 node, u64 first, u64 last);
void paxos_announce_awaited(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_announce_again(struct paxos_core *core, u8 node, u64 prefix, struct paxos_outbox *ob);
void paxos_announce_with_accept(struct paxos_core *core, struct paxos_outbox *ob);

#endif
