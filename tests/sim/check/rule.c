// SPDX-License-Identifier: GPL-2.0
/*
 * P13, P16: the value rule must allow the value in an ACCEPT, given the promises that the proposer
 * has received.
 */

#include "check.h"
#include "types/ballot.h"

static const struct report *report_of(const struct heard *h, uint64_t instance)
{
	uint32_t i;

	for (i = 0; i < h->n; i++)
		if (h->report[i].instance == instance)
			return &h->report[i];
	return NULL;
}

/*
 * Count the complete promises that report no chosen value for @instance, and no vote above the
 * ballot @limit. If @limit is 0, a promise counts only if it reports no vote at all. Returns true
 * if there are at least @need such promises.
 */
static bool is_highest(const struct attempt *a, uint64_t instance, uint64_t limit, uint32_t need)
{
	uint32_t i, n = 0;

	for (i = 0; i < SIM_NODES; i++) {
		const struct report *r = report_of(&a->heard[i], instance);

		n += a->heard[i].whole && !(r && r->chosen) && (!r || r->ballot <= limit);
	}
	return n >= need;
}

/*
 * Count the voters whose promises show that they did not vote for the value @id at the ballot @k.
 * Such a promise reports no vote, a vote below @k, or a vote for another value at @k.
 */
static uint32_t count_against(const struct attempt *a, uint64_t instance, uint64_t k,
			      const struct paxos_vid *id)
{
	uint32_t i, n = 0;

	for (i = 0; i < SIM_NODES; i++) {
		const struct report *r = report_of(&a->heard[i], instance);

		if (a->heard[i].upto >= instance)
			n += !r || (!r->chosen && (r->ballot < k ||
				    (r->ballot == k && !paxos_vid_equal(&r->id, id))));
	}
	return n;
}

/*
 * Called if the highest votes are at the fast ballot @k. Do the promises prove that no value other
 * than @id has a fast quorum at @k?
 */
static bool fast_allows(const struct attempt *a, uint64_t instance, uint64_t k,
			const struct paxos_vid *id)
{
	const struct paxos_quorum *q = &a->membership->options.quorum;
	uint32_t i;

	for (i = 0; i < SIM_NODES; i++) {
		const struct report *r = report_of(&a->heard[i], instance);

		if (r && !r->chosen && r->ballot == k && !paxos_vid_equal(&r->id, id) &&
		    q->voters - count_against(a, instance, k, &r->id) >= q->fast)
			return false;
	}
	return true;
}

/*
 * Do the received promises allow this value? They do in each of these cases:
 *
 * - A quorum of complete promises reports no vote.
 * - A promise reports the value as chosen.
 * - A promise reports a vote for the value at a classic ballot, and a quorum of complete promises
 *   reports no higher vote.
 * - A promise reports a vote at a fast ballot, and a quorum of complete promises reports no higher
 *   vote. In addition, the promises prove that no other value has a fast quorum at that ballot.
 *
 * In the last three cases, the report may come from a page of an incomplete promise.
 */
bool rule_allows(const struct attempt *a, uint64_t instance, const struct paxos_vid *id)
{
	uint32_t i, need = a->membership->options.quorum.phase_1;

	if (is_highest(a, instance, 0, need))
		return true;
	for (i = 0; i < SIM_NODES; i++) {
		const struct report *r = report_of(&a->heard[i], instance);

		if (r && !r->chosen && !paxos_ballot_is_classic(r->ballot)) {
			if (is_highest(a, instance, r->ballot, need) &&
			    fast_allows(a, instance, r->ballot, id))
				return true;
			continue;
		}
		if (!r || !paxos_vid_equal(&r->id, id))
			continue;
		if (r->chosen || is_highest(a, instance, r->ballot, need))
			return true;
	}
	return false;
}

/* May the proposer choose the value freely? It may if a quorum has reported no vote. */
bool rule_is_free(const struct attempt *a, uint64_t instance)
{
	return is_highest(a, instance, 0, a->membership->options.quorum.phase_1);
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct group *group = history_group(sim, node);
	const struct attempt *a;
	uint16_t i;

	if (msg->type != PAXOS_WIRE_ACCEPT)
		return;
	a = history_attempt(group, msg->accept.ballot);
	for (i = 0; a && i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];
		struct instance *in = history_at(sim, group, e->instance);

		/* checker_fast checks the values for the instances of a span. */
		if (!in || history_request(in, msg->accept.ballot) ||
		    history_is_opened(in, msg->accept.ballot))
			continue;
		if (!rule_allows(a, e->instance, &e->id))
			sim_fail(sim,
				 "rule: node %u sends a value that P13 forbids, instance %llu, %s",
				 node->id, (unsigned long long)e->instance,
				 trace_ballot_text(msg->accept.ballot));
	}
}

const struct checker checker_rule = {
	.name = "rule",
	.make = make,
};
