/* SPDX-License-Identifier: GPL-2.0 */
/* Changes of the membership: entries of the log that replace the voters. P8, P12, P23 */
#ifndef _PAXOS_CORE_CHANGE_H
#define _PAXOS_CORE_CHANGE_H

#include "state/state.h"

/*
 * Is a membership decided but not yet in force? While that is so, this node does not begin to work
 * on any instance above core->log.limit.
 */
static inline bool paxos_change_is_pending(const struct paxos_core *core)
{
	return core->next.version;
}

/*
 * Suppose that a change was decided at instance @version. Is the change in force or still pending
 * when the log has reached @instance? Returns PAXOS_BASE_*. P23
 */
static inline int paxos_change_stage(const struct paxos_core *core, u64 version, u64 instance)
{
	return instance - version >= core->membership.options.alpha - 1 ? PAXOS_BASE_IN_FORCE :
									  PAXOS_BASE_PENDING;
}

u64 paxos_change_next(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_change_end_ballots(struct paxos_core *core, u8 why, u8 refusal, struct paxos_outbox *ob);
void paxos_change_switch(struct paxos_core *core, struct paxos_outbox *ob);
struct paxos_value *paxos_change_kept(const struct paxos_core *core,
				      const struct paxos_entry *entry);
bool paxos_change_repair(struct paxos_core *core, struct paxos_value *value,
			 const struct paxos_entry *entry);
bool paxos_change_at(struct paxos_core *core, u64 instance, struct paxos_change *change,
		     struct paxos_outbox *ob);
bool paxos_change_trim(struct paxos_core *core, u64 to, struct paxos_outbox *ob);
bool paxos_change_fits(const struct paxos_core *core, u64 instance,
		       const struct paxos_change *change);
void paxos_change_skip(struct paxos_core *core, const struct paxos_change *change,
		       struct paxos_outbox *ob);
void paxos_change_forget_hellos(struct paxos_core *core);
void paxos_change_add_peer(struct paxos_core *core, u8 node);
void paxos_change_drop_peer(struct paxos_core *core, u8 node);
bool paxos_change_is_misplaced(const struct paxos_core *core);
void paxos_change_tick(struct paxos_core *core, struct paxos_outbox *ob);

#endif
