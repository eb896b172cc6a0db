/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A leadership transfer to a chosen node. Pure; times are in ms. */
#ifndef PAXOSNL_HANDOVER_H
#define PAXOSNL_HANDOVER_H

#include "paxosnl.h"

/* Programs without privileges get so many transfers at once, and then one in each interval. */
#define HANDOVER_BURST		3
#define HANDOVER_INTERVAL	10000ull

/* A host's answer to a question. The numbers up to SAID_FAILED are on the wire. */
enum handover_said {
	SAID_YES = 1,
	SAID_NO_CANDIDATE,
	SAID_UNFIT,		/* it is being rebuilt, has no room, or its journal stalls */
	SAID_NOT_LEADER,
	SAID_BEHIND,		/* the successor has not caught up */
	SAID_FAILED,		/* its kernel has refused for another reason */
	SAID_CLOSED,		/* no helper listens there */
	SAID_NOTHING,		/* the question may have arrived all the same */
};

enum handover_step {
	HANDOVER_WAIT,
	HANDOVER_ASK_TARGET,	/* to expect its turn; then call handover_target_said() */
	HANDOVER_ASK_LEADER,	/* to resign to the target; then call handover_leader_said() */
	/* The rest are results. */
	HANDOVER_DONE,
	HANDOVER_NO_MEMBER,
	HANDOVER_LEARNER,
	HANDOVER_DOWN,
	HANDOVER_NOT_VOTING,
	HANDOVER_NO_CANDIDATE,
	HANDOVER_UNFIT,
	HANDOVER_BEHIND,
	HANDOVER_TARGET_CLOSED,
	HANDOVER_TARGET_SILENT,
	HANDOVER_NO_LEADER,
	HANDOVER_LEADER_CLOSED,
	HANDOVER_OTHER_LEADS,	/* the leader has resigned, but another node has won */
	/* The target may yet take over. */
	HANDOVER_LEADER_SILENT,
	HANDOVER_UNDECIDED,	/* the leader has resigned, and no other is known */
};

/* The leader and the target, as this node knows them. */
struct handover_view {
	uint64_t ballot;	/* of the leader, 0 = none */
	bool member;
	bool voter;
	bool heard;
	bool votes;
};

/**
 * struct handover - a transfer; the caller sets the first four fields, and zeroes the rest
 * @target: the node that is to lead
 * @deadline: no attempt begins later
 * @timeout_max: the group's longest election timeout
 * @served: this host runs the service, so a host without a helper has no candidate either
 * @ballot: the leader's ballot in the last step, 0 = none
 * @since: time since which that has been so
 * @expects: the target has just been asked, so the leader is next
 * @unchecked: the target could not tell whether it can lead
 * @asked: the last ballot whose leader has resigned or may have, 0 = none
 * @resigned: it has said so
 * @asked_at: time of that answer
 * @attempts: the number of such ballots
 * @retry_at: earliest time of the next question
 * @obstacle: the result if the time runs out, 0 = none yet
 * @final: @obstacle will not pass
 */
struct handover {
	uint32_t target;
	uint64_t deadline;
	uint64_t timeout_max;
	bool served;
	uint64_t ballot;
	uint64_t since;
	bool expects;
	bool unchecked;
	uint64_t asked;
	bool resigned;
	uint64_t asked_at;
	unsigned int attempts;
	uint64_t retry_at;
	enum handover_step obstacle;
	bool final;
};

enum handover_step handover_step(struct handover *h, const struct handover_view *v, uint64_t now);
void handover_target_said(struct handover *h, enum handover_said said, uint64_t now);
void handover_leader_said(struct handover *h, enum handover_said said, uint64_t now);
bool handover_awaits_costs(const struct handover *h, bool lacks_costs, uint64_t now);

/* @paid_at is the time at which a whole burst is allowed again, 0 at first. */
uint64_t handover_allowed_in(uint64_t paid_at, uint64_t now);
uint64_t handover_charge(uint64_t paid_at, uint64_t now);

#endif /* PAXOSNL_HANDOVER_H */
