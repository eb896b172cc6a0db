/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Plausibility checks for the ballots and instances that a member reports. A false number could
 * stop this node for good. So this node compares a suspicious number with the numbers from the
 * other members. P39
 */
#ifndef _PAXOS_CORE_PLAUSIBLE_H
#define _PAXOS_CORE_PLAUSIBLE_H

#include "state/state.h"

/*
 * A ballot's counter may exceed the highest counter seen so far by at most this amount. If the
 * difference is larger, the ballot counts as false, unless a majority of the voters reports such a
 * counter. An election raises the counter only by one.
 */
#define PAXOS_BALLOT_LEAP	BIT_ULL(32)

/* In the long run, members can raise the counter by at most this much per millisecond. */
#define PAXOS_BALLOT_RISE	128

bool paxos_claim_ballot(struct paxos_core *core, u8 from, u64 ballot, struct paxos_outbox *ob);
void paxos_claim_hello(struct paxos_core *core, u8 from, u64 ballot, struct paxos_outbox *ob);
bool paxos_claim_take(struct paxos_core *core, u64 ballot);
u64 paxos_claim_highest(const struct paxos_core *core);
void paxos_claim_tick(struct paxos_core *core);

#endif
