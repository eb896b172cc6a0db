/* SPDX-License-Identifier: GPL-2.0 */
/* The coordinator: the leader's part in fast rounds. P14, P15 */
#ifndef _PAXOS_CORE_COORDINATOR_H
#define _PAXOS_CORE_COORDINATOR_H

#include "state/state.h"

bool paxos_coordinator_wants(const struct paxos_core *core, u64 instance,
			     const struct paxos_vid *id);
void paxos_coordinator_step(struct paxos_core *core, struct paxos_outbox *ob);

#endif
