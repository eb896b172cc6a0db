/* SPDX-License-Identifier: GPL-2.0 */
/* Passes messages to their handlers. */
#ifndef _PAXOS_CORE_DISPATCH_H
#define _PAXOS_CORE_DISPATCH_H

#include "state/event.h"

void paxos_prefix_rose(struct paxos_core *core, u64 n, struct paxos_outbox *ob);
enum paxos_reason paxos_dispatch_message(struct paxos_core *core, u8 from,
					 const struct paxos_msg *msg, struct paxos_outbox *ob);
void paxos_dispatch_receive(struct paxos_core *core, struct paxos_event *ev,
			    struct paxos_outbox *ob);

#endif
