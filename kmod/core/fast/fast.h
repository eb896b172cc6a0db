/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Fast rounds: the part that every member runs. A member receives the message ANY, in which the
 * leader announces a span. The member also proposes values, casts votes and counts votes.
 * P3, P18
 */
#ifndef _PAXOS_CORE_FAST_H
#define _PAXOS_CORE_FAST_H

#include "state/state.h"

/*
 * Maximum number of values in one call of paxos_fast_propose(). The number is small, because the
 * callers keep arrays of this length on the stack.
 */
#define PAXOS_FAST_BATCH	16U

/**
 * struct paxos_guess - a value, and the instance at which a member proposes it in a fast round
 * @instance: the instance
 * @value: the value, at most PAXOS_INLINE_MAX bytes long
 */
struct paxos_guess {
	u64 instance;
	struct paxos_value *value;
};

u32 paxos_fast_room(const struct paxos_outbox *ob);
void paxos_fast_set_span(struct paxos_core *core, const struct paxos_span *span);
void paxos_fast_use(struct paxos_core *core, u64 instance);
enum paxos_reason paxos_fast_receive_any(struct paxos_core *core, u8 from,
					 const struct paxos_msg *msg);
enum paxos_reason paxos_fast_accept(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				    struct paxos_outbox *ob);
void paxos_fast_propose(struct paxos_core *core, u64 ballot, const struct paxos_guess *guess, u32 n,
			u64 to, struct paxos_outbox *ob);
struct paxos_fast_tally *paxos_fast_tally(const struct paxos_core *core, u64 instance);
bool paxos_fast_decide(struct paxos_core *core, const struct paxos_fast_tally *tally,
		       struct paxos_outbox *ob);
enum paxos_reason paxos_fast_accepted(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
				      struct paxos_outbox *ob);

#endif
