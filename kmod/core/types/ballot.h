/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Ballots. A ballot packs a counter, a node id and a kind (fast or classic) into one integer, so
 * ballots compare as integers:
 *
 *	ballot = counter * 2^17 + node * 2 + (classic ? 1 : 0)
 *
 * Chubby makes its ballots in the same way, but multiplies the counter by the number of nodes. Here
 * the factor is fixed, so a ballot stays unique when the membership changes.
 */
#ifndef _PAXOS_CORE_BALLOT_H
#define _PAXOS_CORE_BALLOT_H

#include "port.h"

#define PAXOS_BALLOT_NODE_SHIFT		1
#define PAXOS_BALLOT_COUNTER_SHIFT	17
#define PAXOS_BALLOT_COUNTER_MAX	((1ULL << 47) - 1)
#define PAXOS_BALLOT_CLASSIC		1ULL

/*
 * While a slot collects the fragments of a value that is known to be chosen, this number stands in
 * for the ballot. It is above all real ballots.
 */
#define PAXOS_BALLOT_CHOSEN		U64_MAX

static inline u64 paxos_ballot_counter(u64 ballot)
{
	return ballot >> PAXOS_BALLOT_COUNTER_SHIFT;
}

static inline u32 paxos_ballot_node(u64 ballot)
{
	return (u32)(ballot >> PAXOS_BALLOT_NODE_SHIFT) & 0xffff;
}

static inline bool paxos_ballot_is_classic(u64 ballot)
{
	return ballot & PAXOS_BALLOT_CLASSIC;
}

/* Get the fast ballot of the same hand-out. */
static inline u64 paxos_ballot_fast(u64 ballot)
{
	return ballot & ~PAXOS_BALLOT_CLASSIC;
}

/* Get the classic ballot of the same hand-out. */
static inline u64 paxos_ballot_classic(u64 ballot)
{
	return ballot | PAXOS_BALLOT_CLASSIC;
}

/**
 * paxos_ballot_outbids - does one ballot supersede another ballot?
 * @ballot: the ballot
 * @other: the other ballot
 *
 * P15: the two ballots of a hand-out have the same owner, so neither outbids the other. If @other
 * is a classic ballot, the function simply tests @ballot > @other.
 *
 * Context: any.
 * Return: true if @ballot belongs to a higher hand-out than @other.
 */
static inline bool paxos_ballot_outbids(u64 ballot, u64 other)
{
	return ballot > paxos_ballot_classic(other);
}

/**
 * paxos_ballot_is_valid - may this number be a ballot?
 * @ballot: a number from the wire or from a program
 *
 * Context: any.
 * Return: false for 0, for a counter of 0, and for a node id that cannot exist.
 */
static inline bool paxos_ballot_is_valid(u64 ballot)
{
	u32 node = paxos_ballot_node(ballot);

	return paxos_ballot_counter(ballot) && node && node <= PAXOS_NODE_MAX;
}

u64 paxos_ballot_make(u64 counter, u32 node, bool classic);
u64 paxos_ballot_above(u64 floor, u32 node);

#endif
