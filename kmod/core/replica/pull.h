/* SPDX-License-Identifier: GPL-2.0 */
/* Pull: catches up from a member that streams its values. */
#ifndef _PAXOS_CORE_PULL_H
#define _PAXOS_CORE_PULL_H

#include "state/state.h"

void paxos_pull_forgotten(struct paxos_core *core, u8 node);
bool paxos_pull_is_current(const struct paxos_core *core, u8 from, const struct paxos_msg *msg);
void paxos_pull_received(struct paxos_core *core, u8 from, const struct paxos_msg *msg, u16 taken,
			 struct paxos_outbox *ob);
bool paxos_pull_brings(const struct paxos_core *core, u64 instance);
bool paxos_pull_is_late(struct paxos_core *core);
void paxos_pull_restart_timers(struct paxos_core *core);
void paxos_pull_tick(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_pull_deadline(const struct paxos_core *core);

#endif
