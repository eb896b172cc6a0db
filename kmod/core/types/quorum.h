/* SPDX-License-Identifier: GPL-2.0 */
/* Quorums: their sizes, and which sizes are safe together. */
#ifndef _PAXOS_CORE_QUORUM_H
#define _PAXOS_CORE_QUORUM_H

#include "port.h"

/**
 * struct paxos_quorum - sizes of the quorums of a membership
 * @voters: number of voters, n
 * @phase_1: promises that make a quorum, Q1
 * @phase_2: votes that make a quorum in a classic round, Q2
 * @fast: votes that make a quorum in a fast round, F
 */
struct paxos_quorum {
	u8 voters;
	u8 phase_1;
	u8 phase_2;
	u8 fast;
};

void paxos_quorum_default(struct paxos_quorum *q, unsigned int voters);
void paxos_quorum_raise_fast(struct paxos_quorum *q);
const char *paxos_quorum_check(const struct paxos_quorum *q);

static inline bool paxos_quorum_has(u64 nodes, unsigned int size)
{
	/*
	 * Count the bits in a loop. Only a few bits are set, so the loop is faster than hweight64()
	 * on a CPU without a population count instruction.
	 */
	while (nodes && size) {
		nodes &= nodes - 1;
		size--;
	}
	return !size;
}

#endif
