// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the value rule: a table of cases, and a check of all possible votes at a fast ballot. In
 * the comments, n is the number of voters, Q1 is the size of a quorum for promises, and F is the
 * size of a fast quorum.
 */
#include <stdint.h>
#include <string.h>

#include "logic/rule.h"
#include "tap.h"

/* For a given counter, these are node 1's fast ballot and its classic ballot. */
#define FAST(counter)		((uint64_t)(counter) << 17 | 1 << 1)
#define CLASSIC(counter)	(FAST(counter) | 1)

#define VALUE(name)		{ .client = 7, .sequence = (name), \
				  .digest = 100 + (name), .kind = 1 }
#define NONE			{ .node = 0 }
#define VOTE(at, name)		{ .voted = true, .ballot = (at), \
				  .value = VALUE(name) }
#define KNOWN(name)		{ .chosen = true, .value = VALUE(name) }

struct rule_case {
	const char *name;
	unsigned int voters;
	unsigned int fast;
	unsigned int count;
	struct rule_reply replies[5];
	enum rule_verdict verdict;
	uint64_t value;		/* sequence of the expected value */
};

static const struct rule_case cases[] = {
	{ "no votes: any value", 3, 0, 2, { NONE, NONE }, RULE_FREE },
	{ "one vote: its value", 3, 0, 2, { NONE, VOTE(CLASSIC(1), 1) },
	  RULE_VALUE, 1 },
	{ "votes at two ballots, highest first: the highest", 3, 0, 2,
	  { VOTE(CLASSIC(2), 2), VOTE(CLASSIC(1), 1) }, RULE_VALUE, 2 },
	{ "votes at two ballots, highest last: the highest", 3, 0, 2,
	  { VOTE(CLASSIC(1), 1), VOTE(CLASSIC(2), 2) }, RULE_VALUE, 2 },
	{ "two votes below one: the highest", 5, 0, 3,
	  { VOTE(CLASSIC(1), 1), VOTE(CLASSIC(1), 1), VOTE(CLASSIC(2), 2) },
	  RULE_VALUE, 2 },
	{ "chosen value and a vote: the chosen value", 3, 0, 2,
	  { KNOWN(1), VOTE(CLASSIC(5), 2) }, RULE_CHOSEN, 1 },
	{ "chosen value and a vote above the ballot: the chosen value", 3, 0, 2,
	  { VOTE(CLASSIC(11), 2), KNOWN(1) }, RULE_CHOSEN, 1 },
	{ "two chosen values: alarm", 3, 0, 2, { KNOWN(1), KNOWN(2) }, RULE_ALARM },
	{ "vote above the ballot: void", 3, 0, 2, { VOTE(CLASSIC(11), 1), NONE },
	  RULE_VOID },
	{ "vote at the ballot: void", 3, 0, 2, { VOTE(CLASSIC(10), 1), NONE },
	  RULE_VOID },
	{ "two values at a classic ballot, with fast rounds: alarm", 3, 3, 2,
	  { VOTE(CLASSIC(2), 1), VOTE(CLASSIC(2), 2) }, RULE_ALARM },
	{ "two values at a classic ballot: alarm", 3, 0, 2,
	  { VOTE(CLASSIC(2), 1), VOTE(CLASSIC(2), 2) }, RULE_ALARM },
	{ "two values at a classic ballot, one vote above: the highest", 5, 0, 3,
	  { VOTE(CLASSIC(2), 1), VOTE(CLASSIC(2), 2), VOTE(CLASSIC(3), 3) },
	  RULE_VALUE, 3 },
	{ "two values at a fast ballot without fast rounds: alarm", 3, 0, 2,
	  { VOTE(FAST(2), 1), VOTE(FAST(2), 2) }, RULE_ALARM },
	/*
	 * n = 4, F = 3, Q1 = 3. Two of the three replies report the same value. If the fourth voter
	 * has voted for that value, too, the value has a fast quorum.
	 */
	{ "fast: one value may have a quorum: that value", 4, 3, 3,
	  { VOTE(FAST(2), 1), VOTE(FAST(2), 1), VOTE(FAST(2), 2) },
	  RULE_VALUE, 1 },
	{ "fast: no value can have a quorum: any value", 4, 3, 3,
	  { VOTE(FAST(2), 1), VOTE(FAST(2), 3), VOTE(FAST(2), 2) },
	  RULE_FREE },
	/*
	 * n = 5, F = 4, Q1 = 3. Two replies report the same value. If the two voters that did not
	 * reply have voted for that value, too, the value has a fast quorum.
	 */
	{ "fast: two of three replies are enough: that value", 5, 4, 3,
	  { VOTE(FAST(2), 2), VOTE(FAST(2), 1), VOTE(FAST(2), 2) },
	  RULE_VALUE, 2 },
	{ "fast: two of four replies are too few: any value", 5, 4, 4,
	  { VOTE(FAST(2), 1), VOTE(FAST(2), 1), VOTE(FAST(2), 2),
	    VOTE(FAST(2), 2) }, RULE_FREE },
	/*
	 * The votes are too few for a fast quorum. But they are all for one value, so this value
	 * must be proposed. This is case (ii) in rule.c.
	 */
	{ "fast: one value with one vote: that value", 5, 4, 4,
	  { VOTE(FAST(2), 1), NONE, NONE, NONE }, RULE_VALUE, 1 },
	{ "fast: one value above another: the upper value", 5, 4, 4,
	  { VOTE(FAST(3), 1), VOTE(CLASSIC(2), 2), VOTE(CLASSIC(2), 2), NONE },
	  RULE_VALUE, 1 },
	{ "fast: a classic vote above: the classic value", 5, 4, 3,
	  { VOTE(FAST(2), 1), VOTE(CLASSIC(2), 2), VOTE(FAST(2), 1) },
	  RULE_VALUE, 2 },
	{ "fast: quorum sizes too small: alarm", 4, 2, 4,
	  { VOTE(FAST(2), 1), VOTE(FAST(2), 1), VOTE(FAST(2), 2),
	    VOTE(FAST(2), 2) }, RULE_ALARM },
};

static const struct rule_case *present;

static void rule_case(void)
{
	struct rule_value value = { 0 };
	enum rule_verdict verdict;
	uint64_t highest;

	verdict = rule_apply(present->replies, present->count, present->voters,
			     present->fast, CLASSIC(10), &value, &highest);
	check(verdict == present->verdict);
	if (verdict == RULE_VALUE || verdict == RULE_CHOSEN)
		check(value.sequence == present->value);
}

static void table_of_cases(void)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		present = &cases[i];
		snprintf(tap_note, sizeof(tap_note), "%s: ", present->name);
		rule_case();
	}
}

static void other_digest_or_kind_is_another_value(void)
{
	struct rule_reply replies[2] = { VOTE(CLASSIC(2), 1),
					 VOTE(CLASSIC(2), 1) };
	struct rule_value value;
	uint64_t highest;

	/* Two values differ if their bytes differ, even if client and sequence are equal. */
	replies[1].value.digest++;
	check(rule_apply(replies, 2, 3, 0, CLASSIC(3), &value, &highest) ==
	      RULE_ALARM);
	replies[1].value.digest--;
	replies[1].value.kind++;
	check(rule_apply(replies, 2, 3, 0, CLASSIC(3), &value, &highest) ==
	      RULE_ALARM);
}

static void void_returns_highest_ballot(void)
{
	const struct rule_reply replies[2] = { VOTE(CLASSIC(12), 1), NONE };
	struct rule_value value;
	uint64_t highest;

	check(rule_apply(replies, 2, 3, 0, CLASSIC(3), &value, &highest) ==
	      RULE_VOID);
	check(highest == CLASSIC(12));
}

/*
 * Try all ways in which n acceptors can vote at one fast ballot. Each acceptor votes for one of
 * three values, or does not vote. If a value has F votes, the rule must return this value for every
 * set of at least Q1 replies.
 */
static void no_fast_quorum_is_overlooked(void)
{
	static const unsigned int sizes[][3] = {
		/* n, Q1, F */
		{ 3, 2, 3 }, { 4, 3, 3 }, { 5, 3, 4 },
	};
	size_t size;

	for (size = 0; size < ARRAY_SIZE(sizes); size++) {
		unsigned int n = sizes[size][0];
		unsigned int q1 = sizes[size][1], fast = sizes[size][2];
		unsigned int votes, set, i, all = 1;

		for (i = 0; i < n; i++)
			all *= 4;
		for (votes = 0; votes < all; votes++) {
			unsigned int tally[4] = { 0 };
			unsigned int chosen = 0;

			for (i = 0; i < n; i++)
				tally[votes >> 2 * i & 3]++;
			for (i = 1; i < 4; i++)
				if (tally[i] >= fast)
					chosen = i;
			for (set = 0; set < 1u << n; set++) {
				struct rule_reply replies[5];
				struct rule_value value;
				unsigned int count = 0;
				enum rule_verdict verdict;
				uint64_t highest;

				for (i = 0; i < n; i++) {
					unsigned int v = votes >> 2 * i & 3;
					struct rule_reply vote =
						VOTE(FAST(2), v);

					if (!(set >> i & 1))
						continue;
					memset(&replies[count], 0,
					       sizeof(replies[0]));
					if (v)
						replies[count] = vote;
					replies[count++].node = i + 1;
				}
				if (count < q1)
					continue;
				verdict = rule_apply(replies, count, n, fast,
						     FAST(2) + 1, &value,
						     &highest);
				check(verdict != RULE_ALARM);
				check(verdict != RULE_VOID);
				if (!chosen)
					continue;
				check(verdict == RULE_VALUE);
				check(value.sequence == chosen);
			}
		}
	}
}

int main(void)
{
	run(table_of_cases);
	run(other_digest_or_kind_is_another_value);
	run(void_returns_highest_ballot);
	run(no_fast_quorum_is_overlooked);
	return finish();
}
