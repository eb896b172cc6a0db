// SPDX-License-Identifier: GPL-2.0
/*
 * ANY is the message that opens a span of instances for fast rounds. The owner of a ballot is the
 * node that made the ballot. This checker watches these rules:
 *
 * - P3: a voter votes at a fast ballot only in two cases. Either the voter has received ANY for the
 *   instance since the voter last started, or the owner of the ballot asks for the vote.
 * - P14: the owner sends ANY only for instances where the promises leave the choice of the value
 *   free.
 * - P15: the owner sends ACCEPT for an instance of a span only after it has received the fast votes
 *   of a quorum. The value in the ACCEPT must be one that these votes allow.
 * - P28: within the spans of one leader, a value is chosen at most once.
 */
#include "check.h"
#include "types/ballot.h"

static void check_any(struct sim *sim, struct sim_node *node, const struct paxos_span *any)
{
	const uint64_t classic = paxos_ballot_classic(any->ballot);
	struct group *group = history_group(sim, node);
	const struct attempt *a = history_attempt(group, classic);
	uint64_t s;

	if (!a || a->node != node->id || a->number != node->starts || !a->prepared || a->dropped ||
	    a->single || any->from < a->from)
		return sim_fail(sim, "fast: node %u sends ANY with %s, which is not prepared here",
				node->id, trace_ballot_text(any->ballot));
	for (s = any->from; s <= any->upto && !sim->failed; s++) {
		const struct instance *in = history_at(sim, group, s);

		if (!in || history_is_opened(in, classic))
			continue;
		if (!rule_is_free(a, s) || history_request(in, classic) ||
		    history_membership(group, s) != a->membership)
			sim_fail(sim, "fast: node %u sends ANY for instance %llu, which is not free",
				 node->id, (unsigned long long)s);
	}
}

static void check_votes(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	const uint64_t ballot = msg->accepted.ballot;
	const uint32_t owner = paxos_ballot_node(ballot);
	const struct witness *w = history_witness(sim, node);
	const struct paxos_span *any = &w->any[owner - 1];
	uint16_t i;

	/* A node that is alone in its group sends no ANY, so the checker cannot see its spans. */
	if (!node->core.members)
		return;
	for (i = 0; i < msg->n_entries; i++) {
		const uint64_t s = msg->entry[i].instance;
		const struct instance *in = history_at(sim, w->group, s);

		if (!in || history_vote(&in->voter[node->id - 1], ballot))
			continue;
		/*
		 * The owner may open a span and vote in it in a single step. The checker may then
		 * see the vote before the ANY.
		 */
		if (owner == node->id && s <= node->core.fast.span.upto)
			continue;
		if (history_is_opened(in, ballot) &&
		    (w->asked == ballot || any->ballot > ballot ||
		     (any->ballot == ballot && s >= any->from && s <= any->upto)))
			continue;
		sim_fail(sim, "fast: node %u votes without ANY, instance %llu", node->id,
			 (unsigned long long)s);
	}
}

/* Returns a voter's fast vote if the leader has received that vote. Otherwise returns NULL. */
static const struct vote *heard_vote(const struct instance *in, uint32_t index, uint64_t ballot)
{
	const uint32_t leader = paxos_ballot_node(ballot);
	const struct vote *v = history_vote(&in->voter[index], ballot);

	return v && (index + 1 == leader ? v->out : v->heard & paxos_node_bit(leader)) ? v : NULL;
}

/*
 * Among the fast votes that the leader has received, count the votes for the value @id. If @id is
 * NULL, count the votes for all values.
 */
static uint32_t count_heard(const struct instance *in, uint64_t ballot, const struct paxos_vid *id)
{
	uint32_t i, n = 0;

	for (i = 0; i < SIM_NODES; i++) {
		const struct vote *v = heard_vote(in, i, ballot);

		n += v && (!id || paxos_vid_equal(&v->id, id));
	}
	return n;
}

static bool may_recover(const struct instance *in, const struct paxos_quorum *q, uint64_t ballot,
			const struct paxos_vid *id)
{
	const uint32_t heard = count_heard(in, ballot, NULL);
	uint32_t i;

	if (count_heard(in, ballot, id) >= q->fast)
		return true;
	for (i = 0; i < SIM_NODES; i++) {
		const struct vote *v = heard_vote(in, i, ballot);

		if (v && !paxos_vid_equal(&v->id, id) &&
		    count_heard(in, ballot, &v->id) + q->voters - heard >= q->fast)
			return false;
	}
	return heard >= q->phase_1;
}

static void check_recovery(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct group *group = history_group(sim, node);
	const uint64_t ballot = msg->accept.ballot;
	uint16_t i;

	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];
		const struct instance *in = history_at(sim, group, e->instance);

		if (in && history_is_opened(in, ballot) && !history_request(in, ballot) &&
		    !may_recover(in, &history_membership(group, e->instance)->options.quorum,
				 paxos_ballot_fast(ballot), &e->id))
			sim_fail(sim, "fast: node %u sends a value that P15 forbids, instance %llu",
				 node->id, (unsigned long long)e->instance);
	}
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	if (msg->type == PAXOS_WIRE_ANY && !msg->any.drain)
		check_any(sim, node, &msg->any);
	else if (msg->type == PAXOS_WIRE_ACCEPT)
		check_recovery(sim, node, msg);
	else if (msg->type == PAXOS_WIRE_ACCEPTED && !paxos_ballot_is_classic(msg->accepted.ballot))
		check_votes(sim, node, msg);
}

/*
 * P28: a leader got a value chosen at instance @s. Check that this leader did not also get the
 * value chosen at a lower instance. The search begins at the leader's first span. Two kinds of
 * values may be chosen twice, so skip them:
 *
 * - Values of the clients in client.c, because these clients submit values again by themselves. The
 *   ids of these clients are below SIM_CANDIDATES.
 * - Values of clients whose node has used a relay, because a relay also submits values again.
 */
static void check_once(struct sim *sim, const struct group *group, uint64_t s)
{
	const struct instance *in = &group->instance[s];
	const struct attempt *a = history_attempt(group, paxos_ballot_classic(in->ballot));
	uint64_t t;

	if (!a || !a->opened || in->id.client < SIM_CANDIDATES ||
	    sim->history->relayed[in->id.client % (4 * SIM_OTHERS)])
		return;
	for (t = a->opened; t < s; t++)
		if (paxos_ballot_classic(group->instance[t].ballot) == a->ballot &&
		    paxos_vid_equal(&group->instance[t].id, &in->id))
			sim_fail(sim, "fast: value %llu/%llu is chosen at %llu and at %llu",
				 (unsigned long long)in->id.client,
				 (unsigned long long)in->id.sequence, (unsigned long long)t,
				 (unsigned long long)s);
}

static void end(struct sim *sim)
{
	const struct group *group;
	uint64_t s;

	for (group = sim->history->groups; group; group = group->next)
		for (s = 1; s <= group->top && !sim->failed; s++)
			if (group->instance[s].chosen)
				check_once(sim, group, s);
}

const struct checker checker_fast = {
	.name = "fast",
	.make = make,
	.end = end,
};
