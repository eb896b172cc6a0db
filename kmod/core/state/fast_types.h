/* SPDX-License-Identifier: GPL-2.0 */
/* The state of fast rounds. */
#ifndef _PAXOS_CORE_FAST_TYPES_H
#define _PAXOS_CORE_FAST_TYPES_H

#include "log.h"
#include "wire/wire.h"

/*
 * A span reaches at most this many instances above the decided prefix. The limit is low, because
 * the leader has to fill all unused instances with no-ops when it closes the span. A node that has
 * many values in its queue uses classic rounds instead, see MOST_VALUES in guess.c.
 */
#define PAXOS_SPAN_MAX		64U

/*
 * In one instance of a fast round, votes are counted for at most this many different values.
 * Suppose that a vote for yet another value arrives. By then, more than half of the voters have
 * voted for the counted values. So the new value cannot get a majority, and a fast quorum is always
 * a majority. The vote can therefore be ignored. P14
 */
#define PAXOS_FAST_VALUES	((PAXOS_VOTERS_MAX + 1) / 2)

/**
 * struct paxos_fast_tally - the votes at a fast ballot in one instance, by value
 * @instance: the instance
 * @ballot: the ballot
 * @id: ids of the values
 * @voters: for each entry of @id, the voters that voted for this value, one bit for each index in
 *	the membership; 0 = the entry is unused
 * @voted: voters that have voted for any value
 * @fetching: the leader has asked for the bytes of the value that it must propose
 */
struct paxos_fast_tally {
	u64 instance;
	u64 ballot;
	struct paxos_vid id[PAXOS_FAST_VALUES];
	u16 voters[PAXOS_FAST_VALUES];
	u16 voted;
	bool fetching;
};

/* Counters of fast rounds: X(constant, name, description). */
#define PAXOS_FAST_COUNTERS(X)								\
	X(DECIDED, "fast-decided", "values for which this node counted a fast quorum")	\
	X(LOST, "fast-lost", "own values whose instance went to another value")	\
	X(COLLISIONS, "fast-collisions", "instances where no value could reach a fast quorum") \
	X(RECOVERIES, "fast-recoveries", "fast instances that needed a classic round")	\
	X(RETURNS, "fast-returns", "returns from fast to classic rounds")

enum paxos_fast_counter {
#define X(name, text, doc) PAXOS_FAST_##name,
	PAXOS_FAST_COUNTERS(X)
#undef X
	PAXOS_FAST_COUNTER_COUNT
};

/**
 * struct paxos_fast - a node's state for fast rounds; the journal does not store it. P3
 * @span: the latest span that this node knows of
 * @next: instance after the highest one of @span that this node has seen in use
 * @retried: this node sends its oldest value for a certain instance. If another value wins that
 *	instance, this node tries a second instance. This field is the instance of the last such
 *	second attempt, 0 = none.
 * @drains: this node submits no further value until the values in flight are decided, so that a
 *	span can open
 * @tally: the counted votes, indexed by instance modulo PAXOS_SPAN_MAX. Each entry points to a
 *	chunk of the pool, NULL = no vote was counted yet.
 * @submitter: member that asked for this node's vote, indexed by instance modulo PAXOS_SPAN_MAX,
 *	0 = none; this node sends its ACCEPTED both to that member and to the leader
 * @counter: by enum paxos_fast_counter
 */
struct paxos_fast {
	struct paxos_span span;
	u64 next;
	u64 retried;
	bool drains;
	struct paxos_fast_tally *tally[PAXOS_SPAN_MAX];
	u8 submitter[PAXOS_SPAN_MAX];
	u64 counter[PAXOS_FAST_COUNTER_COUNT];
};

#endif
