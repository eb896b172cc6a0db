/* SPDX-License-Identifier: GPL-2.0 */
/* Probes: messages whose answers acknowledge the values in flight. P40 */
#ifndef _PAXOS_CORE_PROBE_H
#define _PAXOS_CORE_PROBE_H

#include "state/state.h"

void paxos_probe_send(struct paxos_core *core, struct paxos_outbox *ob);

#endif
