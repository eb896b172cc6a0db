// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The value rule (P13).
 *
 * In this file, n is the number of voters, Q1 is the number of promises that make a quorum, and F
 * is the size of a fast quorum. The proposer applies the rule after a quorum has promised the
 * proposer's ballot and has reported its votes.
 *
 * Let k be the highest ballot at which a voter of the quorum has voted. Only the votes at k matter,
 * because the proposer of k applied this rule too: if a value was chosen at a ballot below k, the
 * proposer of k proposed that same value. There are four cases:
 *
 * (i) No voter of the quorum has voted. So no value is chosen at a ballot below the proposer's.
 *     None can be chosen there later either, because the quorum has promised the proposer's ballot.
 *     Any value is allowed.
 * (ii) All votes at k are for one value. This value may have been chosen, at k or below, so it is
 *      the only value allowed. That is true even if k is a fast ballot and the votes are too few
 *      for a fast quorum, because the value may have been chosen at a classic ballot below k.
 * (iii) k is a fast ballot, the votes at k are for several values, and one of these values may have
 *       reached a fast quorum. To test a value, count its votes at k, and add the number of voters
 *       outside the quorum. The value passes if the sum is at least F. At most one value passes,
 *       because Q1 + 2F > 2n. Only the value that passes is allowed.
 * (iv) As in (iii), but no value passes the test. So no value is chosen at k. No value is chosen
 *      below k either, because in that case all votes at k would be for the chosen value. Any value
 *      is allowed.
 *
 * If k is a classic ballot, all votes at k are for one value, because the proposer of a classic
 * ballot sends only one value for each instance (P11).
 */
#include <stddef.h>

#include "rule.h"

/* A ballot is counter << 17 | node << 1 | classic. */
bool rule_classic(uint64_t ballot)
{
	return ballot & 1;
}

/* Get the id of the node that owns a ballot. */
uint32_t rule_node(uint64_t ballot)
{
	return (uint32_t)(ballot >> 1) & 0xffff;
}

bool rule_same(const struct rule_value *a, const struct rule_value *b)
{
	return a->client == b->client && a->sequence == b->sequence &&
	       a->digest == b->digest && a->kind == b->kind;
}

static enum rule_verdict rule_chosen(const struct rule_reply *replies,
				     unsigned int count,
				     struct rule_value *value)
{
	bool found = false;
	unsigned int i;

	for (i = 0; i < count; i++) {
		if (!replies[i].chosen)
			continue;
		if (found && !rule_same(value, &replies[i].value))
			return RULE_ALARM;
		*value = replies[i].value;
		found = true;
	}
	return found ? RULE_CHOSEN : RULE_FREE;
}

/* Count the votes for a value at a ballot. */
static unsigned int rule_votes(const struct rule_reply *replies,
			       unsigned int count, uint64_t ballot,
			       const struct rule_value *value)
{
	unsigned int votes = 0;
	unsigned int i;

	for (i = 0; i < count; i++)
		if (replies[i].voted && replies[i].ballot == ballot &&
		    rule_same(&replies[i].value, value))
			votes++;
	return votes;
}

/**
 * rule_apply - decide which value may be proposed at an instance
 * @replies: complete promises of different voters, at least Q1 of them
 * @count: number of @replies
 * @voters: number of voters n
 * @fast: size of a fast quorum F; if it is 0 and the votes at the highest ballot are for different
 *	values, the result is RULE_ALARM
 * @ballot: the promised ballot
 * @value: set to the value if the result is RULE_VALUE or RULE_CHOSEN
 * @highest: set to the highest ballot of a vote, 0 = no votes
 *
 * Return: the result.
 */
enum rule_verdict rule_apply(const struct rule_reply *replies,
			     unsigned int count, unsigned int voters,
			     unsigned int fast, uint64_t ballot,
			     struct rule_value *value, uint64_t *highest)
{
	const struct rule_value *first = NULL;
	enum rule_verdict verdict;
	bool several = false;
	bool found = false;
	uint64_t k = 0;
	unsigned int i;

	for (i = 0; i < count; i++)
		if (replies[i].voted && replies[i].ballot > k)
			k = replies[i].ballot;
	*highest = k;

	verdict = rule_chosen(replies, count, value);
	if (verdict != RULE_FREE)
		return verdict;
	if (!k)
		return RULE_FREE;
	if (k >= ballot)
		return RULE_VOID;

	for (i = 0; i < count; i++) {
		if (!replies[i].voted || replies[i].ballot != k)
			continue;
		if (!first)
			first = &replies[i].value;
		else if (!rule_same(first, &replies[i].value))
			several = true;
	}
	if (!several) {
		*value = *first;
		return RULE_VALUE;
	}
	/*
	 * The votes at k are for several values. If k is a classic ballot, this breaks P11. If k is
	 * a fast ballot and @fast is 0, the rule cannot tell which value may have been chosen.
	 */
	if (rule_classic(k) || !fast)
		return RULE_ALARM;

	for (i = 0; i < count; i++) {
		const struct rule_value *this = &replies[i].value;

		if (!replies[i].voted || replies[i].ballot != k)
			continue;
		/*
		 * Can the value have F votes? Besides the reported votes, it may have the votes of
		 * all voters that have not replied. There are @voters - @count such voters.
		 */
		if (rule_votes(replies, count, k, this) + voters < count + fast)
			continue;
		if (found && !rule_same(value, this))
			return RULE_ALARM;
		*value = *this;
		found = true;
	}
	return found ? RULE_VALUE : RULE_FREE;
}
