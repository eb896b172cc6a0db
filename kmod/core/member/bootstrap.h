/* SPDX-License-Identifier: GPL-2.0 */
/* A group's identity, the HELLOs between its members, and whether it can decide values. */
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

static inline bool paxos_id_is_zero(const u8 id[PAXOS_ID_BYTES])
{
	static const u8 zero[PAXOS_ID_BYTES];

	return !memcmp(id, zero, PAXOS_ID_BYTES);
}

/* bootstrap.c */
void paxos_bootstrap_restore(struct paxos_core *core, const struct paxos_membership *m,
			     const struct paxos_descent *descent, bool live,
			     struct paxos_outbox *ob);
void paxos_bootstrap_init(struct paxos_core *core, struct paxos_event *ev,
			  struct paxos_outbox *ob);
enum paxos_reason paxos_bootstrap_receive_init(struct paxos_core *core, u8 from,
					       const struct paxos_msg *msg,
					       const struct paxos_header *header,
					       struct paxos_outbox *ob);
void paxos_bootstrap_reset_peers(struct paxos_core *core);
void paxos_bootstrap_set_state(struct paxos_core *core, u8 state, struct paxos_outbox *ob);
u64 paxos_bootstrap_not_adopted(struct paxos_core *core);
void paxos_bootstrap_send_init(struct paxos_core *core, u64 to, struct paxos_outbox *ob);
void paxos_bootstrap_vote_if_adopted(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_answer_hello(struct paxos_core *core, const struct paxos_header *header, u64 nonce,
			bool ask, struct paxos_outbox *ob);

/* hello.c */
enum paxos_reason paxos_bootstrap_receive_hello(struct paxos_core *core, u8 from,
						const struct paxos_msg *msg,
						const struct paxos_header *header,
						struct paxos_outbox *ob);
void paxos_bootstrap_ask_members(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_bootstrap_tick(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_bootstrap_deadline(const struct paxos_core *core);

/* health.c */
bool paxos_bootstrap_is_dead(const struct paxos_core *core);
bool paxos_bootstrap_has_quorum(const struct paxos_core *core);
const char *paxos_bootstrap_why_never(const struct paxos_core *core);
u32 paxos_bootstrap_cause(const struct paxos_core *core);
const char *paxos_bootstrap_why_not(const struct paxos_core *core);

#endif
