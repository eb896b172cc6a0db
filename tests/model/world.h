/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The model checker spin explores this model. The acceptors run the module's core. Each state of an
 * acceptor has a number.
 */
#ifndef MODEL_WORLD_H
#define MODEL_WORLD_H

#include <stdbool.h>

#define ACCEPTORS	3
#define BALLOTS		3

/**
 * struct world - the state that spin stores, besides its own processes
 * @acceptor: for each acceptor, a number that identifies the acceptor's whole memory
 * @prepared: for each ballot, whether its PREPARE was sent
 * @value: for each ballot, the value in its ACCEPT; 0 = no ACCEPT was sent
 * @promise: for each acceptor and ballot, the promises that the acceptor has sent. Bit k is set
 *	if a promise reported a vote at ballot k. Bit 0 is set if a promise reported no vote.
 * @voted: for each acceptor and ballot, whether the acceptor has sent ACCEPTED
 *
 * Sent messages are never removed, because each may arrive at any time, and more than once.
 */
struct world {
	int acceptor[ACCEPTORS];
	unsigned char prepared[BALLOTS + 1];
	unsigned char value[BALLOTS + 1];
	unsigned char promise[ACCEPTORS][BALLOTS + 1];
	unsigned char voted[ACCEPTORS][BALLOTS + 1];
};

extern struct world world;

void acceptor_init(bool single);
bool acceptor_can_hear(int acceptor, int ballot, bool accept);
void acceptor_hear(int acceptor, int ballot, bool accept);
bool proposer_can_ask(int ballot, int quorum, int pick);
void proposer_ask(int ballot, int quorum, int pick);
bool world_is_wrong(void);

/*
 * These functions describe the last step as text. spin prints these texts when it replays the steps
 * that led to an error.
 */
const char *acceptor_told(int acceptor, int ballot, bool accept);
const char *proposer_told(int ballot);

/*
 * The guards (c_expr) of paxos.pml must have no side effects, and spin assumes that every function
 * call has side effects. These macros hide the calls from spin.
 */
#define CAN_HEAR_1_0	acceptor_can_hear(Pacceptor->id, 1, 0)
#define CAN_HEAR_1_1	acceptor_can_hear(Pacceptor->id, 1, 1)
#define CAN_HEAR_2_0	acceptor_can_hear(Pacceptor->id, 2, 0)
#define CAN_HEAR_2_1	acceptor_can_hear(Pacceptor->id, 2, 1)
#define CAN_HEAR_3_0	acceptor_can_hear(Pacceptor->id, 3, 0)
#define CAN_HEAR_3_1	acceptor_can_hear(Pacceptor->id, 3, 1)
#define CAN_ASK_3_0	proposer_can_ask(Pproposer->ballot, 3, 0)
#define CAN_ASK_3_3	proposer_can_ask(Pproposer->ballot, 3, 3)
#define CAN_ASK_5_0	proposer_can_ask(Pproposer->ballot, 5, 0)
#define CAN_ASK_5_5	proposer_can_ask(Pproposer->ballot, 5, 5)
#define CAN_ASK_6_0	proposer_can_ask(Pproposer->ballot, 6, 0)
#define CAN_ASK_6_6	proposer_can_ask(Pproposer->ballot, 6, 6)
#define CAN_ASK_7_0	proposer_can_ask(Pproposer->ballot, 7, 0)
#define CAN_ASK_7_7	proposer_can_ask(Pproposer->ballot, 7, 7)

#endif
