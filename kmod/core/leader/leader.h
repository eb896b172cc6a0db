/* SPDX-License-Identifier: GPL-2.0 */
/* The leader proposes values. It uses the ballot that a program granted to the kernel. */
#ifndef _PAXOS_CORE_LEADER_H
#define _PAXOS_CORE_LEADER_H

#include "state/event.h"
#include "types/ballot.h"

/*
 * Maximum number of values in one call of paxos_leader_assign(). A step may call that function more
 * than once.
 */
#define PAXOS_LEADER_VALUES	48

/**
 * paxos_leader_has_finished - does the grant's owner need news of decided instances?
 * @core: the group
 *
 * The owner of a grant is the program that gave the grant. The owner proposes the values for the
 * instances below &paxos_grant.first, and waits until these instances are decided. So the kernel
 * tells the owner each time the decided prefix covers more of these instances.
 *
 * Return: true if the step has to call paxos_leader_finished(), which tells the owner.
 */
static inline bool paxos_leader_has_finished(const struct paxos_core *core)
{
	const struct paxos_grant *g = &core->grant;

	return g->ballot && g->finished < g->first - 1 && g->finished < core->log.prefix;
}

/**
 * paxos_leader_is_outbid - did this node's acceptor promise a higher ballot than the grant's?
 * @core: the group
 *
 * Return: true if the step has to call paxos_leader_yield().
 */
static inline bool paxos_leader_is_outbid(const struct paxos_core *core)
{
	return core->grant.ballot &&
	       paxos_ballot_outbids(core->highest_promised, core->grant.ballot);
}

void paxos_leader_grant(struct paxos_core *core, struct paxos_proposal *p,
			struct paxos_event *ev, struct paxos_outbox *ob);
void paxos_leader_renew(struct paxos_core *core, struct paxos_event *ev);
void paxos_leader_resign(struct paxos_core *core, struct paxos_event *ev,
			 struct paxos_outbox *ob);
void paxos_leader_timing(struct paxos_core *core, const struct paxos_event *ev);
enum paxos_reason paxos_leader_assign(struct paxos_core *core, u8 from,
				      struct paxos_value **value, u32 n, bool kept, u32 *taken,
				      struct paxos_outbox *ob);
void paxos_leader_close_span(struct paxos_core *core);
void paxos_leader_recover(struct paxos_core *core, struct paxos_slot **slot,
			  struct paxos_value **value, u32 n, struct paxos_outbox *ob);
void paxos_leader_end(struct paxos_core *core, u8 why, u64 highest, struct paxos_outbox *ob);
void paxos_leader_yield(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_leader_finishes(struct paxos_core *core, u64 instance, bool sent);
void paxos_leader_finished(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_leader_counted(struct paxos_core *core, u64 instance);
void paxos_leader_prove(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_leader_fill(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_leader_beat(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_leader_probe(struct paxos_core *core, u64 voters, struct paxos_outbox *ob);
void paxos_leader_tick(struct paxos_core *core, const struct paxos_node_status *heard,
		       struct paxos_outbox *ob);
u64 paxos_leader_deadline(const struct paxos_core *core);

#endif
