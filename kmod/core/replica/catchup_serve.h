/* SPDX-License-Identifier: GPL-2.0 */
/* Transfer: sends fragments, and decided instances for members that catch up. */
#ifndef _PAXOS_CORE_CATCHUP_SERVE_H
#define _PAXOS_CORE_CATCHUP_SERVE_H

#include "transport/flow.h"

/* Like paxos_flow_open(), but fragments that wait for a member go first. */
static inline u64 paxos_transfer_open(struct paxos_core *core, u64 nodes,
				      const struct paxos_outbox *ob)
{
	return paxos_flow_open(core, nodes & ~core->transfer.nodes, ob);
}

void paxos_transfer_stream_begins(struct paxos_core *core);
bool paxos_transfer_may_stream(const struct paxos_core *core, u64 from, bool eager);
void paxos_transfer_streamed(struct paxos_core *core, u64 from, u64 instances, size_t size);
struct paxos_out *paxos_transfer_values(struct paxos_core *core, u8 to, u64 asked,
					struct paxos_outbox *ob);
bool paxos_transfer_may_answer(struct paxos_core *core, u8 node);
void paxos_transfer_spend(struct paxos_core *core, struct paxos_peer *peer, size_t bytes);
void paxos_transfer_account(struct paxos_core *core, const struct paxos_outbox *ob);
void paxos_transfer_tell(struct paxos_core *core, u8 to, const struct paxos_slot *slot,
			 struct paxos_outbox *ob);
void paxos_transfer_fragments(struct paxos_core *core, u64 instance, u64 ballot,
			      struct paxos_value *value, u64 to, struct paxos_outbox *ob);
enum paxos_reason paxos_transfer_receive_fetch(struct paxos_core *core, u8 from,
					       const struct paxos_msg *msg,
					       struct paxos_value *value, struct paxos_outbox *ob);
void paxos_transfer_withdraw(struct paxos_core *core);
void paxos_transfer_push(struct paxos_core *core, struct paxos_outbox *ob);

#endif
