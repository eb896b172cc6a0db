/* SPDX-License-Identifier: GPL-2.0 */
/* Receives the heartbeats of other leaders, and the answers to this node's own. P38 */
#ifndef _PAXOS_CORE_HEARTBEAT_H
#define _PAXOS_CORE_HEARTBEAT_H

#include "state/state.h"

enum paxos_reason paxos_heartbeat_receive(struct paxos_core *core, u8 from,
					  const struct paxos_msg *msg, struct paxos_outbox *ob);

#endif
