// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of quorum sizes. They check the default sizes. They also check that a choice of sizes is
 * valid exactly if P14 allows it.
 */

#include <kunit/test.h>

#include "core/types/quorum.h"

struct expected {
	u8 voters;
	u8 majority;
	u8 fast;
};

/* For each number of voters: the majority, and the smallest fast quorum that P14 allows. */
static const struct expected defaults[] = {
	{ 1, 1, 1 }, { 2, 2, 2 }, { 3, 2, 3 }, { 4, 3, 3 }, { 5, 3, 4 },
	{ 6, 4, 5 }, { 7, 4, 6 }, { 8, 5, 6 }, { 9, 5, 7 }, { 10, 6, 8 },
	{ 11, 6, 9 }, { 12, 7, 9 }, { 13, 7, 10 }, { 14, 8, 11 }, { 15, 8, 12 },
};

static void describe(const struct expected *e, char *desc)
{
	snprintf(desc, KUNIT_PARAM_DESC_SIZE, "%u voters", e->voters);
}

KUNIT_ARRAY_PARAM(defaults, defaults, describe);

static void default_quorums_are_majorities(struct kunit *test)
{
	const struct expected *param = test->param_value;
	struct paxos_quorum q;

	paxos_quorum_default(&q, param->voters);
	KUNIT_EXPECT_EQ(test, q.voters, param->voters);
	KUNIT_EXPECT_EQ(test, q.phase_1, param->majority);
	KUNIT_EXPECT_EQ(test, q.phase_2, param->majority);
	KUNIT_EXPECT_EQ(test, q.fast, param->fast);
	KUNIT_EXPECT_NULL(test, paxos_quorum_check(&q));
}

/* The default is the smallest fast quorum that is safe. */
static void fast_quorum_below_the_default_is_refused(struct kunit *test)
{
	const struct expected *param = test->param_value;
	struct paxos_quorum q;

	paxos_quorum_default(&q, param->voters);
	q.fast--;
	KUNIT_EXPECT_NOT_NULL(test, paxos_quorum_check(&q));
}

/* Among @n nodes, does each set of @a nodes share a node with each set of @b nodes? */
static bool must_meet(unsigned int n, unsigned int a, unsigned int b)
{
	return a + b > n;
}

/*
 * Among @n nodes, take one set of @a nodes and two sets of @b nodes. Do the three sets always have
 * a node in common?
 */
static bool must_meet_three(unsigned int n, unsigned int a, unsigned int b)
{
	unsigned int common = 2 * b > n ? 2 * b - n : 0;

	return common && must_meet(n, a, common);
}

/* P14 */
static void unsafe_quorums_are_refused(struct kunit *test)
{
	const struct expected *param = test->param_value;
	const unsigned int n = param->voters;
	struct paxos_quorum q = { .voters = (u8)n };
	unsigned int one, two, fast;

	for (one = 0; one <= n + 1; one++)
		for (two = 0; two <= n + 1; two++)
			for (fast = 0; fast <= n + 1; fast++) {
				bool fits = one && two && fast && one <= n && two <= n &&
					    fast <= n;
				bool safe = fits && must_meet(n, one, two) &&
					    must_meet_three(n, one, fast);

				q.phase_1 = (u8)one;
				q.phase_2 = (u8)two;
				q.fast = (u8)fast;
				KUNIT_ASSERT_EQ_MSG(test, !paxos_quorum_check(&q), safe,
						    "%u %u %u of %u", one, two, fast, n);
			}
}

static void group_without_voters_or_with_more_than_15_is_refused(struct kunit *test)
{
	struct paxos_quorum q = { .voters = 0, .phase_1 = 0, .phase_2 = 0, .fast = 0 };

	KUNIT_EXPECT_NOT_NULL(test, paxos_quorum_check(&q));
	q = (struct paxos_quorum){ .voters = 16, .phase_1 = 9, .phase_2 = 9, .fast = 12 };
	KUNIT_EXPECT_NOT_NULL(test, paxos_quorum_check(&q));
	q = (struct paxos_quorum){ .voters = 255, .phase_1 = 255, .phase_2 = 255, .fast = 255 };
	KUNIT_EXPECT_NOT_NULL(test, paxos_quorum_check(&q));
}

static void quorum_needs_as_many_nodes_as_its_size(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, paxos_quorum_has(0, 0));
	KUNIT_EXPECT_FALSE(test, paxos_quorum_has(0, 1));
	KUNIT_EXPECT_TRUE(test, paxos_quorum_has(1ULL << 63 | 1, 2));
	KUNIT_EXPECT_FALSE(test, paxos_quorum_has(1ULL << 63 | 1, 3));
	KUNIT_EXPECT_TRUE(test, paxos_quorum_has(U64_MAX, 64));
}

static struct kunit_case quorum_cases[] = {
	KUNIT_CASE_PARAM(default_quorums_are_majorities, defaults_gen_params),
	KUNIT_CASE_PARAM(fast_quorum_below_the_default_is_refused, defaults_gen_params),
	KUNIT_CASE_PARAM(unsafe_quorums_are_refused, defaults_gen_params),
	KUNIT_CASE(group_without_voters_or_with_more_than_15_is_refused),
	KUNIT_CASE(quorum_needs_as_many_nodes_as_its_size),
	{}
};

static struct kunit_suite quorum_suite = {
	.name = "paxos_quorum",
	.test_cases = quorum_cases,
};

kunit_test_suite(quorum_suite);
