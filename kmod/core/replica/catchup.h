/* SPDX-License-Identifier: GPL-2.0 */
/* Catching up: asks members for decided instances that this node lacks. */
#ifndef _PAXOS_CORE_CATCHUP_H
#define _PAXOS_CORE_CATCHUP_H

#include "state/state.h"

/* Does a member have decided instances that this node lacks? */
static inline bool paxos_catchup_is_behind(const struct paxos_core *core)
{
	return core->catchup.target > core->log.prefix;
}

static inline bool paxos_catchup_has_work(const struct paxos_core *core)
{
	return paxos_catchup_is_behind(core) || core->catchup.votes;
}

bool paxos_catchup_pull_votes(struct paxos_core *core, u8 holder, u64 upto);
void paxos_catchup_set_target(struct paxos_core *core, u8 source, u64 target);
u32 paxos_catchup_answer_time(const struct paxos_core *core, u64 asked_at);
void paxos_catchup_learned(struct paxos_core *core);
void paxos_catchup_progress(struct paxos_core *core, u8 from);
bool paxos_catchup_needs_snapshot(const struct paxos_core *core);
enum paxos_reason paxos_catchup_trimmed(struct paxos_core *core, u8 from,
					const struct paxos_msg *msg, struct paxos_outbox *ob);
void paxos_catchup_restart(struct paxos_core *core);
void paxos_catchup_tick(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_catchup_deadline(const struct paxos_core *core);

#endif
