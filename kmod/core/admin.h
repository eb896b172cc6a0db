/* SPDX-License-Identifier: GPL-2.0 */
/* An administrator's events. */
#ifndef _PAXOS_CORE_ADMIN_H
#define _PAXOS_CORE_ADMIN_H

#include "state/event.h"

void paxos_admin_add_member(struct paxos_core *core, struct paxos_event *ev);
void paxos_admin_move_member(struct paxos_core *core, struct paxos_event *ev);
void paxos_admin_remove_member(struct paxos_core *core, struct paxos_event *ev);
void paxos_admin_trim_log(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);

#endif
