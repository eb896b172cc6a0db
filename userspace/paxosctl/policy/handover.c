// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * In an attempt, the target is told to expect its turn, and the leader then resigns to it. The
 * resignation is one datagram. If the target misses it, another node wins, and is asked in turn.
 */
#include <sys/param.h>

#include "handover.h"
#include "logic/election.h"

/* Each attempt costs an election, so a target that may be unable to lead gets fewer. */
#define ATTEMPTS		3
#define ATTEMPTS_UNCHECKED	2

#define RETRY		250
#define ANSWER_LATE	250	/* so long after the deadline, the caller may have given up */
#define SETTLE		200	/* a candidate that has begun at the same time may still outbid */
#define ELECTION_MAX	3000	/* is waited for, even after the deadline */

/* A new leader begins to compare costs within the first time, and has them within the second. */
#define COSTS_MIN	700
#define COSTS_MAX	3500

static enum handover_step find_obstacle(const struct handover_view *v)
{
	if (!v->member)
		return HANDOVER_NO_MEMBER;
	if (!v->voter)
		return HANDOVER_LEARNER;
	if (!v->heard)
		return HANDOVER_DOWN;
	return v->votes ? HANDOVER_WAIT : HANDOVER_NOT_VOTING;
}

/* This node may have missed the resignation, and still follow the old leader. */
static bool awaits_election(const struct handover *h)
{
	return h->asked && (!h->ballot || (h->ballot == h->asked && h->resigned));
}

static bool has_attempts_left(const struct handover *h)
{
	return h->ballot == h->asked ||
	       h->attempts < (h->unchecked ? ATTEMPTS_UNCHECKED : ATTEMPTS);
}

static enum handover_step try_next(struct handover *h, uint64_t now)
{
	if (h->final)
		return h->obstacle;
	if (!has_attempts_left(h))
		return HANDOVER_OTHER_LEADS;
	if (!h->ballot)
		h->obstacle = HANDOVER_NO_LEADER;
	else if (h->expects)
		return HANDOVER_ASK_LEADER;
	if (h->obstacle && now >= h->deadline)
		return h->obstacle;
	return h->ballot && now >= h->retry_at ? HANDOVER_ASK_TARGET : HANDOVER_WAIT;
}

/* A leader whose answer was lost may have resigned, whatever has gone wrong since. */
static bool may_have_resigned(const struct handover *h)
{
	return h->asked && h->ballot == h->asked && h->obstacle != HANDOVER_BEHIND;
}

enum handover_step handover_step(struct handover *h, const struct handover_view *v, uint64_t now)
{
	const bool may_wait = now < MAX(h->deadline, h->asked_at + ELECTION_MAX);
	enum handover_step step;

	if (v->ballot != h->ballot) {
		h->ballot = v->ballot;
		h->since = now;
		h->expects &= !!v->ballot;
	}
	if (awaits_election(h))
		return may_wait ? HANDOVER_WAIT : HANDOVER_UNDECIDED;
	if (h->asked && now - h->since < SETTLE && may_wait)
		return HANDOVER_WAIT;
	if (rule_node(h->ballot) == h->target)
		return HANDOVER_DONE;
	step = find_obstacle(v) ? : try_next(h, now);
	return step > HANDOVER_DONE && may_have_resigned(h) ? HANDOVER_LEADER_SILENT : step;
}

static void give_up(struct handover *h, enum handover_step result)
{
	h->obstacle = result;
	h->final = true;
}

static void retry(struct handover *h, enum handover_step obstacle, uint64_t at)
{
	h->obstacle = obstacle;
	h->retry_at = at;
}

void handover_target_said(struct handover *h, enum handover_said said, uint64_t now)
{
	h->unchecked = said == SAID_CLOSED && !h->served;
	if (now >= h->deadline + ANSWER_LATE)
		retry(h, HANDOVER_TARGET_SILENT, now);
	else if (said == SAID_YES || h->unchecked)
		h->expects = true;
	else if (said == SAID_NO_CANDIDATE)
		give_up(h, HANDOVER_NO_CANDIDATE);
	else if (said == SAID_UNFIT)
		give_up(h, HANDOVER_UNFIT);
	else if (said == SAID_CLOSED)
		give_up(h, HANDOVER_TARGET_CLOSED);
	else
		retry(h, HANDOVER_TARGET_SILENT, now + RETRY);
}

static void note_attempt(struct handover *h, bool resigned, uint64_t now)
{
	h->attempts += h->asked != h->ballot;
	h->asked = h->ballot;
	h->resigned = resigned;
	h->asked_at = now;
}

/*
 * A target that expects nothing ignores its turn if it has just resigned. And if it cannot lead,
 * the last leader must be able to take over again. So wait until both have rested.
 */
static uint64_t pause_after_attempt(const struct handover *h)
{
	return h->unchecked ? ELECTION_RESIGNED_TIMEOUTS * h->timeout_max : 0;
}

void handover_leader_said(struct handover *h, enum handover_said said, uint64_t now)
{
	h->expects = false;
	switch (said) {
	case SAID_YES:
		note_attempt(h, true, now);
		return retry(h, HANDOVER_OTHER_LEADS, now + pause_after_attempt(h));
	case SAID_CLOSED:
		return give_up(h, HANDOVER_LEADER_CLOSED);
	case SAID_BEHIND:
		return retry(h, HANDOVER_BEHIND, now + RETRY);
	case SAID_NOT_LEADER:
		return retry(h, HANDOVER_NO_LEADER, now + RETRY);
	default:
		note_attempt(h, false, now);
		return retry(h, HANDOVER_LEADER_SILENT, now + RETRY);
	}
}

/* The target leads, and has no rival so far. Is it too early to say that it will stay? */
bool handover_awaits_costs(const struct handover *h, bool lacks_costs, uint64_t now)
{
	return now - h->since < (lacks_costs ? COSTS_MAX : COSTS_MIN);
}

/* No charge leads that far ahead, so such a time is from the clock of an earlier boot. */
static uint64_t debt(uint64_t paid_at, uint64_t now)
{
	return paid_at > now && paid_at - now <= HANDOVER_BURST * HANDOVER_INTERVAL ?
	       paid_at - now : 0;
}

/* Get the time until a program without privileges may have its next transfer. */
uint64_t handover_allowed_in(uint64_t paid_at, uint64_t now)
{
	const uint64_t credit = (HANDOVER_BURST - 1) * HANDOVER_INTERVAL;

	return MAX(debt(paid_at, now), credit) - credit;
}

/* Get the next @paid_at. */
uint64_t handover_charge(uint64_t paid_at, uint64_t now)
{
	return now + debt(paid_at, now) + HANDOVER_INTERVAL;
}
