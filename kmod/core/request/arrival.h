/* SPDX-License-Identifier: GPL-2.0 */
/* Arrivals: submitted values that wait for their own bytes, or for earlier values. P36 */
#ifndef _PAXOS_CORE_ARRIVAL_H
#define _PAXOS_CORE_ARRIVAL_H

#include "state/state.h"

enum paxos_reason paxos_arrival_take(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				     u16 i, struct paxos_outbox *ob);
struct paxos_arrival *paxos_arrival_find(const struct paxos_intake *in, const struct paxos_vid *id);
enum paxos_reason paxos_arrival_take_fragment(struct paxos_core *core, u8 from,
					      struct paxos_arrival *a, const struct paxos_msg *msg,
					      struct paxos_outbox *ob);
bool paxos_arrival_doubts(const struct paxos_core *core, u8 from);
struct paxos_out *paxos_arrival_answer(const struct paxos_core *core, u8 to, u64 number,
				       struct paxos_outbox *ob);
void paxos_arrival_ask_again(struct paxos_core *core, u8 from, struct paxos_outbox *ob);

#endif
