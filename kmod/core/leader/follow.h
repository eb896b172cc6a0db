/* SPDX-License-Identifier: GPL-2.0 */
/* Following: which leader this node follows, and when it stops following that leader. P38 */
#ifndef _PAXOS_CORE_FOLLOW_H
#define _PAXOS_CORE_FOLLOW_H

#include "state/state.h"
#include "wire/liveness.h"

void paxos_follow_leader(struct paxos_core *core, u64 ballot, u64 number, u64 epoch_id,
			 struct paxos_outbox *ob);
void paxos_follow_none(struct paxos_core *core, u8 successor, struct paxos_outbox *ob);
void paxos_follow_restart_timeout(struct paxos_core *core);
void paxos_follow_tick(struct paxos_core *core, const struct paxos_node_status *heard,
		       struct paxos_outbox *ob);

#endif
