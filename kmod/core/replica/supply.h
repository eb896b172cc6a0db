/* SPDX-License-Identifier: GPL-2.0 */
/* Supply: streams values of the log to members that pull them. */
#ifndef _PAXOS_CORE_SUPPLY_H
#define _PAXOS_CORE_SUPPLY_H

#include "state/event.h"

enum paxos_reason paxos_supply_receive(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg);
void paxos_supply_forget(struct paxos_core *core, u8 node);
bool paxos_supply_sends_votes(const struct paxos_core *core);
void paxos_supply_repair(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_supply_push(struct paxos_core *core, const struct paxos_event *ev,
		       struct paxos_outbox *ob);

#endif
