/* SPDX-License-Identifier: GPL-2.0 */
/* Receives FETCH, FRAGMENT, and the VALUES of a stream. */
#ifndef _PAXOS_CORE_FETCH_H
#define _PAXOS_CORE_FETCH_H

#include "state/state.h"

enum paxos_reason paxos_fetch_serve(struct paxos_core *core, u8 from,
				    const struct paxos_msg *msg, struct paxos_outbox *ob);
enum paxos_reason paxos_fetch_receive(struct paxos_core *core, u8 from,
				      const struct paxos_msg *msg, struct paxos_outbox *ob);
enum paxos_reason paxos_fetch_stream(struct paxos_core *core, u8 from,
				     const struct paxos_msg *msg, struct paxos_outbox *ob);

#endif
