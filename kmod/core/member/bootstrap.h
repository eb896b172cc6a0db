/* SPDX-License-Identifier: GPL-2.0 */
/* Bootstrap: gives a new group its identity, and exchanges HELLOs with the members. */
#ifndef _PAXOS_CORE_BOOTSTRAP_H
#define _PAXOS_CORE_BOOTSTRAP_H

#include "state/event.h"

#define PAXOS_WHY_SUCCESSOR							\
	"this group was recovered on another node: delete it here and add it again"

#define PAXOS_WHY_REMOVED							\
	"this node was removed from the group: delete the group here"

#define PAXOS_WHY_DEAD								\
	"too many voters lost their state, so the group decides nothing any more: "	\
	"run group recover on a node that has the log, then delete the group on the "	\
	"others and add it again"

void paxos_bootstrap_restore(struct paxos_core *core, const struct paxos_membership *m,
			     const struct paxos_descent *descent, bool live,
			     struct paxos_outbox *ob);
void paxos_bootstrap_init(struct paxos_core *core, struct paxos_event *ev,
			  struct paxos_outbox *ob);
enum paxos_reason paxos_bootstrap_receive_init(struct paxos_core *core, u8 from,
					       const struct paxos_msg *msg,
					       const struct paxos_header *header,
					       struct paxos_outbox *ob);
enum paxos_reason paxos_bootstrap_receive_hello(struct paxos_core *core, u8 from,
						const struct paxos_msg *msg,
						const struct paxos_header *header,
						struct paxos_outbox *ob);
void paxos_bootstrap_ask_members(struct paxos_core *core, struct paxos_outbox *ob);
bool paxos_bootstrap_is_dead(const struct paxos_core *core);
bool paxos_bootstrap_has_quorum(const struct paxos_core *core);
void paxos_bootstrap_reset_peers(struct paxos_core *core);
const char *paxos_bootstrap_why_never(const struct paxos_core *core);
const char *paxos_bootstrap_why_not(const struct paxos_core *core);
void paxos_bootstrap_tick(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_bootstrap_deadline(const struct paxos_core *core);

#endif
