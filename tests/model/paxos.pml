/* SPDX-License-Identifier: GPL-2.0 */
/*
 * This file models Basic Paxos for one instance. The model has three ballots and three acceptors.
 * The acceptors run the module's core. Each proposer sends PREPARE, picks a quorum of the promises
 * that were sent, applies the library's value rule, and sends ACCEPT once.
 *
 * A message that was sent can be received at any later time, any number of times, or never. So the
 * model covers loss, delay, duplication and reordering. Only the number of ballots bounds the
 * search.
 */
c_decl {
\#include "world.h"
}

c_track "&world" "sizeof(struct world)" "Matched"

bool wrong = false;

/*
 * A proposer sends ACCEPT after the acceptors in @quorum have promised. Both parameters are bit
 * masks of acceptors.
 *
 * A correct acceptor reports the same vote each time it repeats a promise (P1). A faulty acceptor
 * may promise the same ballot several times, and report a different vote each time. If the acceptor
 * is in @pick, the proposer uses the reported vote that has the highest ballot. If not, the
 * proposer uses the reported vote that has the lowest ballot.
 */
#define ASK(quorum, pick)						\
	:: atomic {							\
		c_expr { CAN_ASK_##quorum##_##pick } ->			\
		c_code {						\
			proposer_ask(Pproposer->ballot, quorum, pick);	\
			now.wrong = world_is_wrong();			\
			Printf("proposer %d: %s\n", Pproposer->ballot,	\
			       proposer_told(Pproposer->ballot));	\
		};							\
		assert(!wrong)						\
	}

/*
 * An acceptor receives a message of @ballot. The message is ACCEPT if @accept is 1, and PREPARE if
 * not.
 */
#define HEAR(ballot, accept)						\
	:: atomic {							\
		c_expr { CAN_HEAR_##ballot##_##accept } ->		\
		c_code {						\
			acceptor_hear(Pacceptor->id, ballot, accept);	\
			now.wrong = world_is_wrong();			\
			Printf("acceptor %d: %s\n", Pacceptor->id + 1,	\
			       acceptor_told(Pacceptor->id, ballot, accept)); \
		};							\
		assert(!wrong)						\
	}

proctype proposer(byte ballot)
{
	c_code {
		world.prepared[Pproposer->ballot] = 1;
		Printf("proposer %d: %s\n", Pproposer->ballot,
		       proposer_told(Pproposer->ballot));
	};
end:	do
	ASK(3, 0)
	ASK(5, 0)
	ASK(6, 0)
	ASK(7, 0)
	ASK(3, 3)
	ASK(5, 5)
	ASK(6, 6)
	ASK(7, 7)
	od
}

proctype acceptor(byte id)
{
end:	do
	HEAR(1, 0)
	HEAR(2, 0)
	HEAR(3, 0)
	HEAR(1, 1)
	HEAR(2, 1)
	HEAR(3, 1)
	od
}

init {
	atomic {
		c_code { acceptor_init(SINGLE); };
		run acceptor(0);
		run acceptor(1);
		run acceptor(2);
		run proposer(1);
		run proposer(2);
		run proposer(3)
	}
}
