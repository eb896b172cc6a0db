// SPDX-License-Identifier: GPL-2.0
/* Tests of the histograms of durations. */

#include <kunit/test.h>

#include "core/types/histogram.h"

static void durations_at_the_limits_get_their_buckets(struct kunit *test)
{
	struct paxos_histogram h = { .sum = 0 };
	unsigned int i;
	u64 sum = 0;

	paxos_histogram_add(&h, 0);
	for (i = 0; i < PAXOS_HISTOGRAM_BUCKETS - 1; i++) {
		const u64 us = (u64)PAXOS_HISTOGRAM_FIRST << i;

		paxos_histogram_add(&h, 1000 * us - 1);
		paxos_histogram_add(&h, 1000 * us);
		sum += 2 * us - 1;
	}
	KUNIT_EXPECT_EQ(test, h.sum, sum);
	paxos_histogram_add(&h, U64_MAX);
	for (i = 0; i < PAXOS_HISTOGRAM_BUCKETS; i++)
		KUNIT_EXPECT_EQ(test, h.count[i], 2);
}

static struct kunit_case histogram_cases[] = {
	KUNIT_CASE(durations_at_the_limits_get_their_buckets),
	{}
};

static struct kunit_suite histogram_suite = {
	.name = "paxos_histogram",
	.test_cases = histogram_cases,
};

kunit_test_suite(histogram_suite);
