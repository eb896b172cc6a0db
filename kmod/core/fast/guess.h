/* SPDX-License-Identifier: GPL-2.0 */
/* Sends the submissions of this node straight to the voters, while the leader runs fast rounds. */
#ifndef _PAXOS_CORE_GUESS_H
#define _PAXOS_CORE_GUESS_H

#include "state/state.h"

/* Was a submission, which may be NULL, sent at the fast ballot of the present leader? */
static inline bool paxos_guess_is_sent(const struct paxos_submissions *all,
				       const struct paxos_submission *s)
{
	return s && s->ballot + 1 == all->ballot;
}

bool paxos_guess_push(struct paxos_core *core, struct paxos_outbox *ob);

#endif
