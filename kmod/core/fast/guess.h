/* SPDX-License-Identifier: GPL-2.0 */
/* Sends the submissions of this node straight to the voters, while the leader runs fast rounds. */
#ifndef _PAXOS_CORE_GUESS_H
#define _PAXOS_CORE_GUESS_H

#include "state/submission.h"

bool paxos_guess_push(struct paxos_core *core, struct paxos_outbox *ob);

#endif
