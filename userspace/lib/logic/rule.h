/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The value rule (P13) takes the promises of a quorum and decides which value may be proposed. The
 * code does no I/O and keeps no state.
 */
#ifndef PAXOSNL_RULE_H
#define PAXOSNL_RULE_H

#include <stdbool.h>
#include <stdint.h>

/**
 * struct rule_value - identifies a value
 * @client: client that made the value
 * @sequence: the number that the client gave to the value
 * @digest: keyed hash of kind, length and bytes
 * @kind: enum paxos_kind; the kind is also an input of @digest
 */
struct rule_value {
	uint64_t client;
	uint64_t sequence;
	uint64_t digest;
	uint32_t kind;
};

/**
 * struct rule_reply - the promise of one voter for one instance
 * @node: the voter; each reply must come from a different voter
 * @voted: the voter reports a vote, which is in @ballot and @value
 * @chosen: the voter reports the chosen value, which is in @value; if so, @voted is false
 * @ballot: ballot of the vote
 * @value: the value that the voter voted for, or the chosen value
 */
struct rule_reply {
	uint32_t node;
	bool voted;
	bool chosen;
	uint64_t ballot;
	struct rule_value value;
};

/**
 * enum rule_verdict - the result of the value rule
 * @RULE_FREE: any value may be proposed
 * @RULE_VALUE: only one value may be proposed
 * @RULE_CHOSEN: a value is known to be chosen
 * @RULE_VOID: a voter has voted at or above the proposer's ballot, so nothing may be proposed with
 *	the proposer's ballot
 * @RULE_ALARM: the replies contradict each other: agreement is broken, or the quorum sizes
 *	are wrong
 */
enum rule_verdict {
	RULE_FREE = 1,
	RULE_VALUE,
	RULE_CHOSEN,
	RULE_VOID,
	RULE_ALARM,
};

enum rule_verdict rule_apply(const struct rule_reply *replies,
			     unsigned int count, unsigned int voters,
			     unsigned int fast, uint64_t ballot,
			     struct rule_value *value, uint64_t *highest);
bool rule_classic(uint64_t ballot);
uint32_t rule_node(uint64_t ballot);
bool rule_same(const struct rule_value *a, const struct rule_value *b);

#endif /* PAXOSNL_RULE_H */
