// SPDX-License-Identifier: GPL-2.0
/* Makes new ballots. */

#include "ballot.h"

/**
 * paxos_ballot_make - make a ballot
 * @counter: 1 to PAXOS_BALLOT_COUNTER_MAX
 * @node: node that will use the ballot, 1 to PAXOS_NODE_MAX
 * @classic: make a classic ballot; the fast ballot with the same counter is lower by one
 *
 * Context: any.
 * Return: the ballot.
 */
u64 paxos_ballot_make(u64 counter, u32 node, bool classic)
{
	return counter << PAXOS_BALLOT_COUNTER_SHIFT |
	       (u64)node << PAXOS_BALLOT_NODE_SHIFT | classic;
}

/**
 * paxos_ballot_above - make a classic ballot whose counter is one higher than that of @floor
 * @floor: the ballot to exceed, 0 = none
 * @node: node that will use the ballot
 *
 * P10: a hand-out also contains the fast ballot, which is the result minus one. The higher counter
 * ensures that both ballots are above @floor.
 *
 * Context: any.
 * Return: the ballot, or 0 if there is no higher counter.
 */
u64 paxos_ballot_above(u64 floor, u32 node)
{
	u64 counter = paxos_ballot_counter(floor);

	if (counter >= PAXOS_BALLOT_COUNTER_MAX)
		return 0;
	return paxos_ballot_make(counter + 1, node, true);
}
