// SPDX-License-Identifier: GPL-2.0
/* Tests of ballots: their parts, their order, and the highest value of their counter. */

#include <kunit/test.h>

#include "core/types/ballot.h"

static void ballot_has_the_parts_that_it_was_made_from(struct kunit *test)
{
	static const u64 counters[] = { 1, 2, 1000, 1ULL << 40, PAXOS_BALLOT_COUNTER_MAX };
	unsigned int i;
	u32 node;

	for (i = 0; i < ARRAY_SIZE(counters); i++)
		for (node = 1; node <= PAXOS_NODE_MAX; node++) {
			u64 ballot = paxos_ballot_make(counters[i], node, true);
			u64 fast = paxos_ballot_make(counters[i], node, false);

			KUNIT_EXPECT_EQ(test, paxos_ballot_counter(ballot), counters[i]);
			KUNIT_EXPECT_EQ(test, paxos_ballot_node(ballot), node);
			KUNIT_EXPECT_TRUE(test, paxos_ballot_is_classic(ballot));
			KUNIT_EXPECT_TRUE(test, paxos_ballot_is_valid(ballot));
			KUNIT_EXPECT_FALSE(test, paxos_ballot_is_classic(fast));
			KUNIT_EXPECT_TRUE(test, paxos_ballot_is_valid(fast));
			/* No ballot lies between a classic ballot and its fast ballot. P15 */
			KUNIT_EXPECT_EQ(test, ballot, fast + 1);
		}
}

static void ballots_are_ordered_by_counter_before_node(struct kunit *test)
{
	KUNIT_EXPECT_GT(test, paxos_ballot_make(2, 1, false),
			paxos_ballot_make(1, PAXOS_NODE_MAX, true));
	KUNIT_EXPECT_GT(test, paxos_ballot_make(2, 2, false), paxos_ballot_make(2, 1, true));
}

struct invalid {
	const char *desc;
	u64 ballot;
};

static const struct invalid invalids[] = {
	{ "none", 0 },
	{ "a node without a counter", 1 << PAXOS_BALLOT_NODE_SHIFT | 1 },
	{ "a counter without a node", 1ULL << PAXOS_BALLOT_COUNTER_SHIFT | 1 },
	{ "a node above the last", 1ULL << PAXOS_BALLOT_COUNTER_SHIFT |
	  (PAXOS_NODE_MAX + 1) << PAXOS_BALLOT_NODE_SHIFT | 1 },
	{ "the mark of chosen values", PAXOS_BALLOT_CHOSEN },
};

KUNIT_ARRAY_PARAM_DESC(invalids, invalids, desc);

static void invalid_ballot_is_detected(struct kunit *test)
{
	const struct invalid *param = test->param_value;

	KUNIT_EXPECT_FALSE(test, paxos_ballot_is_valid(param->ballot));
}

/* The new ballot must be above the given ballot, no matter which node made the given ballot. P10 */
static void next_ballot_is_above_the_given_one(struct kunit *test)
{
	u64 floor = 0;
	u32 node;

	for (node = PAXOS_NODE_MAX; node; node--) {
		u64 ballot = paxos_ballot_above(floor, node);

		KUNIT_EXPECT_GT(test, ballot, floor);
		/*
		 * The fast ballot of the same hand-out is ballot - 1. It must be above @floor, too.
		 */
		KUNIT_EXPECT_GT(test, ballot - 1, floor);
		KUNIT_EXPECT_EQ(test, paxos_ballot_node(ballot), node);
		KUNIT_EXPECT_TRUE(test, paxos_ballot_is_classic(ballot));
		KUNIT_EXPECT_TRUE(test, paxos_ballot_is_valid(ballot));
		floor = ballot;
	}
}

static void no_ballot_follows_the_highest_counter(struct kunit *test)
{
	const u64 max = PAXOS_BALLOT_COUNTER_MAX;
	u64 last = paxos_ballot_above(paxos_ballot_make(max - 1, 64, true), 1);

	KUNIT_EXPECT_EQ(test, paxos_ballot_counter(last), max);
	KUNIT_EXPECT_EQ(test, paxos_ballot_above(last, 2), 0);
	KUNIT_EXPECT_EQ(test, paxos_ballot_above(paxos_ballot_make(max, 1, false), 64), 0);
	KUNIT_EXPECT_EQ(test, paxos_ballot_above(U64_MAX, 1), 0);
}

static struct kunit_case ballot_cases[] = {
	KUNIT_CASE(ballot_has_the_parts_that_it_was_made_from),
	KUNIT_CASE(ballots_are_ordered_by_counter_before_node),
	KUNIT_CASE_PARAM(invalid_ballot_is_detected, invalids_gen_params),
	KUNIT_CASE(next_ballot_is_above_the_given_one),
	KUNIT_CASE(no_ballot_follows_the_highest_counter),
	{}
};

static struct kunit_suite ballot_suite = {
	.name = "paxos_ballot",
	.test_cases = ballot_cases,
};

kunit_test_suite(ballot_suite);
