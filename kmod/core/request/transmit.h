/* SPDX-License-Identifier: GPL-2.0 */
/* Puts submissions into SUBMITs, as far as the flow allows. */
#ifndef _PAXOS_CORE_TRANSMIT_H
#define _PAXOS_CORE_TRANSMIT_H

#include "state/state.h"

void paxos_transmit_new(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_transmit_lost(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_transmit_probe(struct paxos_core *core, struct paxos_outbox *ob);

#endif
