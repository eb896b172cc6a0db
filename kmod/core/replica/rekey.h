/* SPDX-License-Identifier: GPL-2.0 */
/* Changes the key of a group that is in use. */
#ifndef _PAXOS_CORE_REKEY_H
#define _PAXOS_CORE_REKEY_H

#include "state/event.h"

void paxos_rekey_prepare(struct paxos_core *core, struct paxos_event *ev);
void paxos_rekey_begin(struct paxos_core *core, struct paxos_event *ev);
void paxos_rekey_go_on(struct paxos_core *core);
bool paxos_rekey_is_over(const struct paxos_core *core);
bool paxos_rekey_lacks(const struct paxos_core *core, u8 node);
bool paxos_rekey_derive(const struct paxos_core *core, u32 id, const u8 nonces[PAXOS_NONCES_LEN],
			u8 key[PAXOS_KEY_LEN]);

#endif
