/* SPDX-License-Identifier: GPL-2.0 */
/* Where a leader's requests come from, and how long they would take under another leader. P44 */
#ifndef _PAXOS_CORE_CLIENTS_H
#define _PAXOS_CORE_CLIENTS_H

#include "state/state.h"

static inline void paxos_clients_count_writes(struct paxos_core *core, u8 from, u64 values)
{
	core->survey.clients[from - 1].writes += values * PAXOS_REQUEST_WEIGHT;
}

static inline void paxos_clients_count_read(struct paxos_core *core, u8 from)
{
	core->survey.clients[from - 1].reads += PAXOS_REQUEST_WEIGHT;
}

void paxos_clients_age(struct paxos_core *core);
void paxos_clients_forget(struct paxos_core *core);
u32 paxos_clients_latency(const struct paxos_core *core, u8 leader, const u32 *cost,
			  const u32 *own_path);

#endif
