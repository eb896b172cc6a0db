/* SPDX-License-Identifier: GPL-2.0 */
/* Sends the values that were submitted at this node to the leader, directly or through a relay. */
#ifndef _PAXOS_CORE_FORWARD_H
#define _PAXOS_CORE_FORWARD_H

#include "state/state.h"

/* Does paxos_client_push() have values to send, or a new leader to take note of? */
static inline bool paxos_client_has_work(const struct paxos_core *core)
{
	const struct paxos_submissions *all = &core->submissions;

	return all->oldest || all->relay || all->ballot != core->leader.ballot;
}

enum paxos_reason paxos_client_receive_answer(struct paxos_core *core, u8 from,
					      const struct paxos_msg *msg);
void paxos_client_push(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_client_tick(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_client_deadline(const struct paxos_core *core);

#endif
