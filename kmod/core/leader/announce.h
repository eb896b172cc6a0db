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

/*
 * A leader is calm if it often pauses for so long after a value. The voters would then wait too
 * long for the next ACCEPT, and the leader has the time to tell them sooner.
 */
#define PAXOS_PAUSE_NS		400000U
#define PAXOS_PAUSE_WEIGHT	16U

static inline bool paxos_announce_is_calm(const struct paxos_core *core)
{
	return core->grant.announce.pauses > PAXOS_PAUSE_WEIGHT;
}

/* This leader has just proposed the values from the instance @first on. */
static inline void paxos_announce_proposed(struct paxos_core *core, u64 first)
{
	struct paxos_announcements *a = &core->grant.announce;

	if (core->now_ns > a->pauses_ns)
		a->pauses = min(a->pauses + PAXOS_PAUSE_WEIGHT, 3 * PAXOS_PAUSE_WEIGHT);
	else if (a->pauses)
		a->pauses--;
	a->pauses_ns = core->now_ns + (core->grant.next - first) * PAXOS_PAUSE_NS;
	a->busy = !paxos_announce_is_calm(core) && (a->due_at || first > core->log.prefix + 1);
}

u64 paxos_announce_alike(const struct paxos_core *core, u64 nodes);
u64 paxos_announce_take(struct paxos_core *core, u64 to, struct paxos_decided *d);
void paxos_announce_decided(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_announce_counted(struct paxos_core *core, u64 instance);
void paxos_announce_await(struct paxos_core *core, u8 node, u64 first, u64 last);
void paxos_announce_awaited(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_announce_again(struct paxos_core *core, u8 node, u64 prefix, struct paxos_outbox *ob);
void paxos_announce_with_accept(struct paxos_core *core, struct paxos_outbox *ob);

#endif
