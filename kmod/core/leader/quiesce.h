/* SPDX-License-Identifier: GPL-2.0 */
/* Quiescence: LIVENESS messages replace the heartbeats of a leader without news. */
#ifndef _PAXOS_CORE_QUIESCE_H
#define _PAXOS_CORE_QUIESCE_H

#include "state/state.h"
#include "wire/liveness.h"

/* A quiesced leader sends only one of this many heartbeats. */
#define PAXOS_QUIESCE_BEATS	64

void paxos_quiesce_wake(struct paxos_core *core);
void paxos_quiesce_member_changed(struct paxos_core *core);
void paxos_quiesce_sent(struct paxos_core *core);
void paxos_quiesce_answered(struct paxos_core *core, u64 ballot);
void paxos_quiesce_update_quorum(struct paxos_core *core, const struct paxos_node_status *heard);
void paxos_quiesce_begin(struct paxos_core *core, const struct paxos_node_status *heard);
void paxos_quiesce_check(struct paxos_core *core, const struct paxos_node_status *heard);
void paxos_quiesce_extend_leader(struct paxos_core *core, const struct paxos_node_status *heard);
bool paxos_quiesce_ends_epoch(struct paxos_core *core);
bool paxos_quiesce_wants_liveness(struct paxos_core *core);
u64 paxos_quiesce_until(const struct paxos_core *core);
u64 paxos_quiesce_deadline(const struct paxos_core *core);

#endif
