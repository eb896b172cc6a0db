/* SPDX-License-Identifier: GPL-2.0 */
/* Bases: the kernel's part of a snapshot. P20, P23a */
#ifndef _PAXOS_CORE_BASE_H
#define _PAXOS_CORE_BASE_H

#include "state/event.h"

u32 paxos_base_write_first(const struct paxos_core *core, u8 *to);
bool paxos_base_read_first(const u8 *at, u8 voters, u8 jumps, struct paxos_membership *first,
			   struct paxos_descent *descent);
void paxos_base_get(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);
void paxos_base_check(const struct paxos_core *core, struct paxos_event *ev);
void paxos_base_adopt(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);
void paxos_base_install(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);

#endif
