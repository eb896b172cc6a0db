/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Claims: ballots and instances that one member names. A false number could stop this node for
 * good, so each number is compared with what the other members have said. P39
 */
#ifndef _PAXOS_CORE_CLAIM_H
#define _PAXOS_CORE_CLAIM_H

#include "state.h"

/*
 * A ballot counter that is further ahead than this counts as false, unless a majority of the voters
 * names it. An election raises the counter only by one.
 */
#define PAXOS_BALLOT_LEAP	BIT_ULL(32)

/* Over time, members can raise the counter by this much in each millisecond. */
#define PAXOS_BALLOT_RISE	128

bool paxos_claim_ballot(struct paxos_core *core, u8 from, u64 ballot, struct paxos_outbox *ob);
bool paxos_claim_take(struct paxos_core *core, u64 ballot);
u64 paxos_claim_highest(const struct paxos_core *core);

#endif
