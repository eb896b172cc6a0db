// SPDX-License-Identifier: GPL-2.0
/*
 * Tells lost datagrams from late ones. A timer repairs both, but a late message still gets its
 * answer, and leaves no gap. The counts here are lower bounds: in doubt, nothing counts as missing.
 */
#include <sys/param.h>

#include "explain.h"

static uint64_t surplus(uint64_t sent, uint64_t answered)
{
	return sent - MIN(sent, answered);
}

/* Get the most heartbeats that are under way at any time. */
static uint64_t heartbeats_in_flight(const struct figures *f, const struct traffic *t)
{
	uint64_t sum = 0;
	unsigned int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (f->voter[i].votes)
			sum += 1 + measured_or_0(f->voter[i].trip) / MAX(t->heartbeat, 1);
	return sum;
}

/* A learner's answer counts as stale, like the vote that a quorum has not needed. */
static uint64_t unanswered_heartbeats(const struct figures *f, const struct traffic *t)
{
	if (f->leader != f->node || t->has_absent_voter || t->has_learner)
		return 0;
	return surplus(t->count[OUT_HEARTBEAT], t->count[IN_HEARTBEAT] + t->count[DROP_DUPLICATE] +
						heartbeats_in_flight(f, t));
}

/* Each repeated question gets an answer, too. */
static uint64_t unanswered_questions(const struct figures *f, const struct traffic *t)
{
	if (!f->reads || !f->votes || t->has_absent_voter)
		return 0;
	return surplus(t->count[OUT_BARRIER], t->count[IN_BARRIER] + t->count[DROP_STALE]);
}

/* The leader answers a value that it already has, which shows that the repair was needless. */
static uint64_t unanswered_repairs(const struct figures *f, const struct traffic *t)
{
	if (f->reads || f->fast || f->leader == f->node)
		return 0;
	return surplus(f->repairs, t->count[IN_SUBMIT] + t->count[DROP_STALE]);
}

/* A voter gets each value unasked, so it asks only after a gap. */
static uint64_t gaps(const struct figures *f, const struct traffic *t)
{
	return f->votes ? t->count[OUT_LEARN] + t->count[OUT_FETCH] : 0;
}

uint64_t bench_unconfirmed_repairs(const struct figures *f, const struct traffic *t)
{
	uint64_t missing = gaps(f, t);

	if (f->repairs == UNMEASURED || !f->leader)
		return measured_or_0(f->repairs);
	missing = MAX(missing, unanswered_heartbeats(f, t));
	missing = MAX(missing, unanswered_questions(f, t));
	missing = MAX(missing, unanswered_repairs(f, t));
	return surplus(f->repairs, missing);
}
