/* SPDX-License-Identifier: GPL-2.0 */
/* Submissions: values of this node's programs, from submission until they are decided. */
#ifndef _PAXOS_CORE_SUBMISSION_H
#define _PAXOS_CORE_SUBMISSION_H

#include "event.h"

/* One step drops at most this many submissions of a program that has ended. P34 */
#define PAXOS_DROP_MAX	4096

/* Programs with few submissions may exceed the node's limits by 1/PAXOS_SUBMISSION_EXCESS. P36 */
#define PAXOS_SUBMISSION_EXCESS	8

/*
 * A follower stores each value a second time when it votes. If its submissions filled the log, it
 * could not learn of their decision, and would keep them for ever. So they get a quarter.
 */
static inline u64 paxos_submission_share(const struct paxos_core *core)
{
	return READ_ONCE(core->log.pool->limit) / 4;
}

/*
 * Get the bytes that further submissions may take; one request may go beyond them.
 *
 * Context: any; without the group's lock, the result is only a hint.
 */
static inline u64 paxos_submission_room(const struct paxos_core *core)
{
	u64 share, memory;

	if (READ_ONCE(core->grant.ballot))
		return U64_MAX;
	share = paxos_submission_share(core);
	memory = READ_ONCE(core->submissions.memory);
	return share - min(share, memory);
}

/* Was a submission, which may be NULL, sent at the fast ballot of the present leader? */
static inline bool paxos_guess_is_sent(const struct paxos_submissions *all,
				       const struct paxos_submission *s)
{
	return s && s->ballot + 1 == all->ballot;
}

void paxos_submission_take(struct paxos_core *core, struct paxos_event *ev,
			   struct paxos_outbox *ob);
void paxos_submission_admit(struct paxos_core *core);
void paxos_submission_tick(struct paxos_core *core);
bool paxos_submission_drop(struct paxos_core *core, u64 owner, struct paxos_outbox *ob);
void paxos_submission_drop_orphans(struct paxos_core *core, struct paxos_submission *s,
				   struct paxos_outbox *ob);
void paxos_submission_drop_all(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_submission_drop_relayed(struct paxos_core *core);
void paxos_submission_give_up_damaged(struct paxos_core *core, struct paxos_submission *s,
				      struct paxos_outbox *ob);
u8 paxos_submission_route(const struct paxos_submissions *all);
bool paxos_submission_is_direct(const struct paxos_core *core);
bool paxos_submission_delivered(struct paxos_core *core, u64 first, u64 upto,
				struct paxos_outbox *ob);
enum paxos_reason paxos_submission_relay(struct paxos_core *core, struct paxos_value **value,
					 u32 n, u32 *taken);
u8 paxos_submission_find_relay(const struct paxos_core *core);
struct paxos_value *paxos_submission_value(struct paxos_core *core, const struct paxos_vid *id);

#endif
