// SPDX-License-Identifier: GPL-2.0
/* Quorums: default sizes, and the check that quorums intersect. */

#include "quorum.h"

/**
 * paxos_quorum_default - set the default quorum sizes
 * @q: filled in
 * @voters: number of voters n, 1 to PAXOS_VOTERS_MAX
 *
 * By default, the quorum of phase 1 (Q1) and the quorum of phase 2 are majorities, and the fast
 * quorum is F = ceil(3n/4). Safety requires Q1 + 2F > 2n, and this F is the smallest number that
 * meets the condition. For example, 5 voters have Q1 = 3 and F = 4. P14; Lamport, Fast Paxos, 2006,
 * section 2.2.
 *
 * Context: any.
 */
void paxos_quorum_default(struct paxos_quorum *q, unsigned int voters)
{
	q->voters = (u8)voters;
	q->phase_1 = (u8)(voters / 2 + 1);
	q->phase_2 = (u8)(voters / 2 + 1);
	q->fast = (u8)DIV_ROUND_UP(3 * voters, 4);
}

/**
 * paxos_quorum_raise_fast - make the fast quorum as large as the quorum of phase 1 requires
 * @q: the sizes; only @fast is changed
 *
 * P14: the smaller the quorum of phase 1, the larger the fast quorum must be.
 *
 * Context: any.
 */
void paxos_quorum_raise_fast(struct paxos_quorum *q)
{
	while (q->phase_1 + 2 * q->fast <= 2 * q->voters && q->fast < q->voters)
		q->fast++;
}

/**
 * paxos_quorum_check - do quorums of these sizes always intersect as Paxos requires?
 * @q: the sizes, from an operator or from the wire
 *
 * P14; Howard, Malkhi and Spiegelman, Flexible Paxos, 2016, section 3.
 *
 * Context: any.
 * Return: NULL if they do, or a constant text that names the broken rule.
 */
const char *paxos_quorum_check(const struct paxos_quorum *q)
{
	if (!q->voters)
		return "a group needs a voter";
	if (q->voters > PAXOS_VOTERS_MAX)
		return "a group has at most 15 voters";
	if (!q->phase_1 || q->phase_1 > q->voters)
		return "quorum 1 must be at least 1 and at most the number of voters";
	if (!q->phase_2 || q->phase_2 > q->voters)
		return "quorum 2 must be at least 1 and at most the number of voters";
	if (!q->fast || q->fast > q->voters)
		return "the fast quorum must be at least 1 and at most the number of voters";
	if (q->phase_1 + q->phase_2 <= q->voters)
		return "quorum 1 + quorum 2 must be more than the number of voters";
	if (q->phase_1 + 2 * q->fast <= 2 * q->voters)
		return "quorum 1 + 2 * fast quorum must be more than 2 * the number of voters";
	return NULL;
}
