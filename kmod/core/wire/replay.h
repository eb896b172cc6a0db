/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Replay protection: a node remembers a sender's latest sequence numbers, so that a repeated
 * datagram is dropped. P34
 */
#ifndef _PAXOS_CORE_REPLAY_H
#define _PAXOS_CORE_REPLAY_H

#include "types/port.h"

#define PAXOS_REPLAY_WORDS	32

/* A datagram is dropped if its number is at least this far below the highest received number. */
#define PAXOS_REPLAY_SPAN	((PAXOS_REPLAY_WORDS - 1) * 64)

/**
 * struct paxos_replay - received sequence numbers
 * @highest: the highest one, 0 = none
 * @seen: ring of bits for the last PAXOS_REPLAY_SPAN numbers up to @highest; a bit is set if its
 *	number was received
 */
struct paxos_replay {
	u64 highest;
	u64 seen[PAXOS_REPLAY_WORDS];
};

bool paxos_replay_take(struct paxos_replay *replay, u64 number);

#endif
