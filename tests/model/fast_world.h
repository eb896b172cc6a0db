/* SPDX-License-Identifier: GPL-2.0 */
/* The model for spin with fast ballots. The compiler's command line sets ACCEPTORS. */
#ifndef MODEL_FAST_WORLD_H
#define MODEL_FAST_WORLD_H

#include <stdbool.h>

#define HAND_OUTS	3
#define MOVES		120

/**
 * struct hand_out - the messages that were sent with the two ballots of a hand-out
 * @open: values that a FAST_ACCEPT may have, a bit for each
 * @value: value of the ACCEPT, 0 = none was sent
 * @promise: by acceptor: 0 = no promise; or 1, plus 4 * the number of the reported ballot, plus the
 *	reported value
 * @fast: by acceptor: values of its votes at the fast ballot, a bit for each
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
 * @acceptor: number of each acceptor's state, which identifies its whole memory
 * @hand_out: the messages, which are never removed
 */
struct world {
	int acceptor[ACCEPTORS];
	struct hand_out hand_out[HAND_OUTS];
};

extern struct world world;

/*
 * The moves that change @world. They follow from @world, so spin restores this array but does not
 * compare it.
 */
extern bool can_move[MOVES];

void world_init(void);
bool world_move(int move);
const char *world_told(void);

#endif
