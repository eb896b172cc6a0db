/* SPDX-License-Identifier: GPL-2.0 */
/* Holds: a node does not vote while its journal may lack a promise or a vote. P31, P33b */
#ifndef _PAXOS_CORE_HOLD_H
#define _PAXOS_CORE_HOLD_H

#include "state/state.h"

void paxos_hold_begin(struct paxos_core *core, u8 hold, u8 witness, struct paxos_outbox *ob);
u64 paxos_hold_seen(const struct paxos_core *core, const struct paxos_header *header);
void paxos_hold_hello(struct paxos_core *core, const struct paxos_header *header,
		      const struct paxos_msg *msg, bool answers, struct paxos_outbox *ob);
void paxos_hold_accepted(struct paxos_core *core, const struct paxos_header *header, u64 batch);
void paxos_hold_report(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_hold_strangers(const struct paxos_core *core);
void paxos_hold_check(struct paxos_core *core, struct paxos_outbox *ob);
const char *paxos_hold_why(const struct paxos_core *core);

#endif
