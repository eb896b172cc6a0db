/* SPDX-License-Identifier: GPL-2.0 */
/* Flows: how many bytes of values this node may send to a member now. P40 */
#ifndef _PAXOS_CORE_FLOW_H
#define _PAXOS_CORE_FLOW_H

#include "congestion.h"

/* Senders of values leave room for this many messages and entries in the outbox. */
#define PAXOS_FLOW_RESERVE	10

/* May a datagram of values that paxos_flow_open() has allowed take another entry? */
static inline bool paxos_flow_has_entry_room(const struct paxos_outbox *ob)
{
	return ob->n_entries < ob->max_entries - PAXOS_FLOW_RESERVE / 2;
}

/* Has the member left two probes in a row unanswered? */
static inline bool paxos_flow_is_dead(const struct paxos_flow *f)
{
	return f->timeouts >= 2;
}

/* Values have reached @node, even if the probes were lost. End the back-off. */
static inline void paxos_flow_arrived(struct paxos_core *core, u8 node)
{
	paxos_core_peer(core, node)->flow.timeouts = 0;
}

void paxos_flow_measure(struct paxos_core *core, u64 nodes);

/*
 * Get those of @nodes that may be sent another datagram of values. The others are left to a later
 * step, which paxos_flow_deadline() brings about.
 */
static inline u64 paxos_flow_open(struct paxos_core *core, u64 nodes, const struct paxos_outbox *ob)
{
	struct paxos_flows *all = &core->flows;
	u64 open = 0;

	if (nodes & ~all->measured)
		paxos_flow_measure(core, nodes & ~all->measured);
	if (ob->n_out < ob->max_out - PAXOS_FLOW_RESERVE &&
	    ob->n_entries < ob->max_entries - PAXOS_FLOW_RESERVE)
		open = nodes & ~all->closed;
	all->waiting |= nodes & ~open;
	return open;
}

/* Count a datagram of @size bytes as in flight to each of @nodes. */
static inline void paxos_flow_charge(struct paxos_core *core, u64 nodes, size_t size)
{
	const int bytes = (int)size + PAXOS_FLOW_HEADERS;
	struct paxos_flows *all = &core->flows;
	u64 left;

	if (nodes & ~all->measured)
		paxos_flow_measure(core, nodes & ~all->measured);
	if (size > PAXOS_INLINE_MAX)
		all->filled |= nodes;
	for (left = nodes; left; left &= left - 1) {
		struct paxos_flow *f = &core->peer[__ffs64(left)].flow;

		f->sent += (u32)bytes;
		f->sent_at = (u32)core->now;
		f->pacer.credit -= bytes;
		f->room -= bytes;
		if (f->room > 0)
			continue;
		f->host.held = f->host.binds;
		f->probes.stopped |= !f->host.binds;
		all->closed |= left & -left;
		all->unmarked |= left & -left;
	}
}

int paxos_flow_room(const struct paxos_core *core, u64 nodes);
bool paxos_flow_needs_probe(const struct paxos_core *core, const struct paxos_flow *f);
void paxos_flow_mark(struct paxos_core *core, struct paxos_flow *f, u8 type, u64 number,
		     bool counts);
void paxos_flow_asked(struct paxos_core *core, u64 nodes);
void paxos_flow_expect(struct paxos_core *core, u8 node, u32 bytes);
void paxos_flow_refresh(struct paxos_core *core, u64 nodes);
void paxos_flow_probe_again(struct paxos_core *core, u64 nodes);
void paxos_flow_answered(struct paxos_core *core, u8 node, u8 type, u64 number);
void paxos_flow_lost(struct paxos_core *core, u8 node);
u64 paxos_flow_deadline(const struct paxos_core *core);

#endif
