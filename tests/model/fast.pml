/* SPDX-License-Identifier: GPL-2.0 */
/*
 * This file models Fast Paxos for one instance. The model has two values and three hand-outs. The
 * acceptors run the module's core. The first and the last hand-out use only their classic ballots.
 * The second hand-out uses its fast ballot, and may use its classic ballot to recover from a
 * collision.
 *
 * The model has three hand-outs so that it covers the following case. A value is chosen in the
 * first hand-out. In the second hand-out, only a few acceptors cast fast votes. The proposer of the
 * third hand-out must still propose the chosen value.
 *
 * A move is one step of an acceptor or of a proposer. fast_world.c defines and numbers the moves.
 */
c_decl {
\#include "fast_world.h"
}

c_track "&world" "sizeof(struct world)" "Matched"
c_track "can_move" "sizeof(can_move)" "UnMatched"

bool wrong = false;

#define MOVE(n)								\
	:: d_step {							\
		c_expr { can_move[n] } ->				\
		c_code {						\
			now.wrong = !world_move(n);			\
			Printf("%s\n", world_told());			\
		};							\
		assert(!wrong)						\
	}

#define MOVES_4(n)	MOVE(n) MOVE(n + 1) MOVE(n + 2) MOVE(n + 3)
#define MOVES_20(n)	MOVES_4(n) MOVES_4(n + 4) MOVES_4(n + 8) MOVES_4(n + 12) MOVES_4(n + 16)

init {
	c_code { world_init(); };
end:	do
	MOVES_20(0)
	MOVES_20(20)
	MOVES_20(40)
	MOVES_20(60)
	MOVES_20(80)
	MOVES_20(100)
	od
}
