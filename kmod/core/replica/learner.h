/* SPDX-License-Identifier: GPL-2.0 */
/* The learner: records chosen values, and learns them from other members. P17 to P22 */
#ifndef _PAXOS_CORE_LEARNER_H
#define _PAXOS_CORE_LEARNER_H

#include "state/state.h"

enum paxos_reason paxos_learner_chosen(struct paxos_core *core, struct paxos_slot *slot,
				       struct paxos_value *value, struct paxos_outbox *ob);

/* Like paxos_learner_chosen() for this node's vote, in a slot without a chosen value. */
static inline void paxos_learner_vote_chosen(struct paxos_core *core, struct paxos_slot *slot,
					     struct paxos_outbox *ob)
{
	const struct paxos_proposal *p = core->proposals;

	/* P17 */
	PAXOS_TEST_ASSERT(slot->vval && !slot->chosen);
	/* A leader's own proposal rarely waits for an instance. */
	if (slot->reassembly.value ||
	    (p && (p->next || p->single || p->instance == slot->instance))) {
		paxos_learner_chosen(core, slot, slot->vval, ob);
		return;
	}
	slot->chosen = paxos_value_get(slot->vval);
	paxos_core_record(core);
}

enum paxos_reason paxos_learner_decided(struct paxos_core *core, u8 from,
					const struct paxos_decided *d, struct paxos_outbox *ob);
enum paxos_reason paxos_learner_claim(struct paxos_core *core, u8 from,
				      const struct paxos_entry *entry, struct paxos_outbox *ob);
void paxos_learner_log_seen(struct paxos_core *core, u8 from, const struct paxos_msg *msg);
enum paxos_reason paxos_learner_values(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob);
void paxos_learner_prefix_seen(struct paxos_core *core, u8 from, u64 prefix);
void paxos_learner_leader_prefix(struct paxos_core *core, u8 from, const struct paxos_msg *msg);
void paxos_learner_tick(struct paxos_core *core);

#endif
