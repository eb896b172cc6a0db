/* SPDX-License-Identifier: GPL-2.0 */
/* Voters: makes changes of the membership, for operators and for voters that lost their state. */
#ifndef _PAXOS_CORE_VOTERS_H
#define _PAXOS_CORE_VOTERS_H

#include "state/event.h"

void paxos_voters_change(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);
void paxos_voters_tick(struct paxos_core *core, struct paxos_outbox *ob);

#endif
