/* SPDX-License-Identifier: GPL-2.0 */
/* The comparison of the logs, and the mark that a difference leaves. */
#ifndef _PAXOS_CORE_DIVERGENCE_H
#define _PAXOS_CORE_DIVERGENCE_H

#include "event.h"

static inline void paxos_comparison_void_match(struct paxos_comparison *c)
{
	if (!c->differs)
		c->instance = 0;
}

void paxos_divergence_hello(struct paxos_core *core, u8 from, u64 prefix, u64 hash,
			    struct paxos_outbox *ob);
void paxos_divergence_compare_due(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_divergence_compared(struct paxos_core *core, struct paxos_event *ev,
			       struct paxos_outbox *ob);
void paxos_divergence_copy(struct paxos_core *core, struct paxos_event *ev,
			   struct paxos_outbox *ob);
void paxos_divergence_skip(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_divergence_disagree(struct paxos_core *core, u8 from, u64 instance,
			       struct paxos_outbox *ob);
void paxos_divergence_contradict(struct paxos_core *core, u8 from, u64 instance,
				 struct paxos_outbox *ob);
void paxos_divergence_equivocate(struct paxos_core *core, u8 from, u64 instance,
				 struct paxos_outbox *ob);
u64 paxos_divergence_matching(const struct paxos_core *core);
u64 paxos_divergence_differing(const struct paxos_core *core);
u32 paxos_divergence_standing(const struct paxos_core *core);
void paxos_divergence_refuse(const struct paxos_core *core, struct paxos_event *ev);
bool paxos_divergence_admits(const struct paxos_core *core, u8 node);
void paxos_divergence_clear(struct paxos_core *core, struct paxos_event *ev,
			    struct paxos_outbox *ob);

/* May this node take barriers and submissions? P21b */
static inline bool paxos_divergence_serves(const struct paxos_core *core)
{
	return !core->divergence.marked ||
	       paxos_divergence_standing(core) == PAXOS_STANDING_CONFIRMED;
}

#endif
