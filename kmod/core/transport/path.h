/* SPDX-License-Identifier: GPL-2.0 */
/* Paths: how long a datagram to a member may be. P42 */
#ifndef _PAXOS_CORE_PATH_H
#define _PAXOS_CORE_PATH_H

#include "state/state.h"

size_t paxos_path_limit(const struct paxos_core *core, u64 nodes);
void paxos_path_doubt(struct paxos_core *core, u64 nodes);
void paxos_path_probe(struct paxos_core *core, u64 nodes, struct paxos_outbox *ob);
enum paxos_reason paxos_path_receive(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				     struct paxos_outbox *ob);

#endif
