/* SPDX-License-Identifier: GPL-2.0 */
/* The questions with which a node gets the points of its barriers. P26 */
#ifndef _PAXOS_CORE_QUESTION_H
#define _PAXOS_CORE_QUESTION_H

#include "state/state.h"

static inline bool paxos_question_is_open(const struct paxos_core *core)
{
	return core->questions.answered != core->questions.asked;
}

/* Does a barrier or a member wait for the next question? The newest barrier is the last. */
static inline bool paxos_question_is_wanted(const struct paxos_core *core)
{
	const struct paxos_barrier *last = core->barriers.last;

	return core->questions.waiting || (last && last->question > core->questions.asked);
}

/* Get the number on the wire of the newest question. */
static inline u64 paxos_question_number(const struct paxos_core *core)
{
	return core->questions.ring[core->questions.asked % PAXOS_QUESTIONS_MAX].number;
}

void paxos_question_send(u64 to, const struct paxos_barrier_msg *msg, struct paxos_outbox *ob);
void paxos_question_answer(struct paxos_core *core, u64 members, struct paxos_outbox *ob);
enum paxos_reason paxos_question_receive(struct paxos_core *core, u8 from,
					 const struct paxos_barrier_msg *msg,
					 struct paxos_outbox *ob);
void paxos_question_ask(struct paxos_core *core, struct paxos_outbox *ob);
u64 paxos_question_deadline(const struct paxos_core *core);

#endif
