/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The model checker spin explores this model, which has fast ballots. The compiler's command line
 * sets ACCEPTORS.
 */
#ifndef MODEL_FAST_WORLD_H
#define MODEL_FAST_WORLD_H

#include <stdbool.h>

#define HAND_OUTS	3
#define MOVES		120

/**
 * struct hand_out - the sent messages that use one of the two ballots of a hand-out
 * @open: values that a FAST_ACCEPT may have, a bit for each
 * @value: value of the ACCEPT, 0 = none was sent
 * @promise: the promise of each acceptor: 0 = none, 1 = a promise without a vote. A promise that
 *	reports a vote for value V is stored as 1 + 4 * B + V. B is twice the counter of the
 *	reported ballot, plus 1 if that ballot is classic.
 * @fast: for each acceptor, the values that it voted for at the fast ballot, a bit for each
 * @classic: acceptors that voted at the classic ballot, a bit for each
 */
struct hand_out {
	unsigned char open;
	unsigned char value;
	unsigned char promise[ACCEPTORS];
	unsigned char fast[ACCEPTORS];
	unsigned char classic;
};

/**
 * struct world - the state that spin stores
 * @acceptor: for each acceptor, a number that identifies the acceptor's whole memory
 * @hand_out: the messages, which are never removed
 */
struct world {
	int acceptor[ACCEPTORS];
	struct hand_out hand_out[HAND_OUTS];
};

extern struct world world;

/*
 * This array says for each move whether the move is possible now. spin restores the array when it
 * backtracks. But spin ignores the array when it compares states, because the array is computed
 * from @world.
 */
extern bool can_move[MOVES];

void world_init(void);
bool world_move(int move);
const char *world_told(void);

#endif
