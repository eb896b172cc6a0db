// SPDX-License-Identifier: GPL-2.0
/* A window over the sequence numbers of a sender, as in RFC 6479. */

#include "replay.h"

/**
 * paxos_replay_take - check whether a sequence number is new, and record it
 * @replay: the received numbers; zeroed memory at first
 * @number: the number
 *
 * Context: any, under the group's lock; O(1).
 * Return: true if the number is new. False if the number is 0, if it was received before, or if it
 * is so far below the highest number that the window no longer covers it.
 */
bool paxos_replay_take(struct paxos_replay *replay, u64 number)
{
	const u64 word = number / 64, bit = BIT_ULL(number % 64);
	u64 last = replay->highest / 64;
	u64 *seen = &replay->seen[word % PAXOS_REPLAY_WORDS];

	if (!number || (number <= replay->highest &&
			replay->highest - number >= PAXOS_REPLAY_SPAN))
		return false;
	if (number > replay->highest) {
		/* Clear the words that had bits of older numbers. */
		if (word - last > PAXOS_REPLAY_WORDS)
			last = word - PAXOS_REPLAY_WORDS;
		while (last < word)
			replay->seen[++last % PAXOS_REPLAY_WORDS] = 0;
		replay->highest = number;
	}
	if (*seen & bit)
		return false;
	*seen |= bit;
	return true;
}
