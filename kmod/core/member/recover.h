/* SPDX-License-Identifier: GPL-2.0 */
/* Recovery: makes a new group out of the log of one node. */
#ifndef _PAXOS_CORE_RECOVER_H
#define _PAXOS_CORE_RECOVER_H

#include "state/event.h"

void paxos_recover(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);
void paxos_recover_entry(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);

#endif
