// SPDX-License-Identifier: GPL-2.0
/*
 * This checker watches these rules:
 *
 * - P10: only a voter hands out ballots. It hands out each ballot once, and the ballot is above all
 *   ballots that the voter has seen. The program that gets the ballot is its owner, and must not
 *   prepare the ballot twice. The node's own acceptor promises the ballot before PREPARE leaves.
 * - P11: only the owner may use a ballot, and only until the owner drops it. The node votes before
 *   it sends ACCEPT.
 * - P16: a node stops using a ballot when it has received a higher one. A leader stops as soon as
 *   its own acceptor has promised a higher ballot, even if that promise is for another instance.
 */
#include "check.h"
#include "types/ballot.h"

static void check_hand_out(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	const struct witness *w = history_witness(sim, node);
	const struct attempt *a = history_attempt(w->group, ev->ballot);

	/*
	 * Report a repeated ballot only if the node has not restarted in between. A node that has
	 * lost its memory gets a new incarnation, and may then hand out a ballot that it has used
	 * before. This is safe, because the new incarnation votes only after a change of the
	 * membership. After that change, no node can use a ballot that was prepared earlier (P12).
	 */
	if (a && a->number == node->starts)
		sim_fail(sim, "ballot: node %u hands %s out twice", node->id,
			 trace_ballot_text(ev->ballot));
	if (ev->ballot <= w->highest || ev->ballot <= ev->hand_out.above)
		sim_fail(sim, "ballot: node %u hands out %s, which is not above %s", node->id,
			 trace_ballot_text(ev->ballot), trace_ballot_text(w->highest));
	if (paxos_ballot_node(ev->ballot) != node->id)
		sim_fail(sim, "ballot: node %u hands out a ballot of node %u", node->id,
			 paxos_ballot_node(ev->ballot));
	if (!history_names(history_now(sim, node), node->id, node->core.config.incarnation))
		sim_fail(sim, "ballot: node %u hands out a ballot and is not a voter", node->id);
}

/* A successful request must come from the owner of the ballot. */
static void check_owner(struct sim *sim, struct sim_node *node, uint64_t ballot, uint64_t owner)
{
	const struct attempt *a = history_attempt(history_group(sim, node), ballot);

	if (!a || a->node != node->id || a->number != node->starts || a->owner != owner ||
	    a->dropped)
		sim_fail(sim, "ballot: node %u lets owner %llu use %s", node->id,
			 (unsigned long long)owner, trace_ballot_text(ballot));
}

static void event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	const struct attempt *a;

	if (ev->error || !history_group(sim, node))
		return;
	switch (ev->type) {
	case PAXOS_EVENT_HAND_OUT:
		return check_hand_out(sim, node, ev);
	case PAXOS_EVENT_PREPARE:
		check_owner(sim, node, ev->prepare.ballot, ev->prepare.owner);
		a = history_attempt(history_group(sim, node), ev->prepare.ballot);
		if (a && a->prepared)
			sim_fail(sim, "ballot: node %u prepares %s twice", node->id,
				 trace_ballot_text(ev->prepare.ballot));
		return;
	case PAXOS_EVENT_ACCEPT:
		return check_owner(sim, node, ev->accept.ballot, ev->accept.owner);
	case PAXOS_EVENT_DROP:
		return check_owner(sim, node, ev->drop.ballot, ev->drop.owner);
	default:
		return;
	}
}

static const struct attempt *in_use(struct sim *sim, struct sim_node *node, uint64_t ballot)
{
	const struct attempt *a = history_attempt(history_group(sim, node), ballot);

	if (!a || a->node != node->id || a->number != node->starts || !a->prepared || a->dropped) {
		sim_fail(sim, "ballot: node %u uses %s, which is not prepared here", node->id,
			 trace_ballot_text(ballot));
		return NULL;
	}
	if (!a->promised)
		sim_fail(sim, "ballot: node %u uses %s before its own promise", node->id,
			 trace_ballot_text(ballot));
	return a;
}

static void check_prepare(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	const struct attempt *a = in_use(sim, node, msg->prepare.ballot);

	if (a && (msg->prepare.nonce != a->nonce || msg->prepare.from != a->from ||
		  msg->prepare.single != a->single))
		sim_fail(sim, "ballot: node %u uses %s for two attempts", node->id,
			 trace_ballot_text(a->ballot));
}

static void check_accept(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	const struct attempt *a = in_use(sim, node, msg->accept.ballot);
	struct group *group = history_group(sim, node);
	uint16_t i;

	for (i = 0; a && i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];
		struct instance *in = history_at(sim, group, e->instance);
		const struct vote *own;

		if (!in)
			return;
		own = history_vote(&in->voter[node->id - 1], a->ballot);
		if (a->single ? e->instance != a->from : e->instance < a->from)
			sim_fail(sim, "ballot: node %u uses %s at instance %llu, and prepared %llu",
				 node->id, trace_ballot_text(a->ballot),
				 (unsigned long long)e->instance, (unsigned long long)a->from);
		if (!own || !paxos_vid_equal(&own->id, &e->id))
			sim_fail(sim,
				 "ballot: node %u sends ACCEPT before its own vote, instance %llu",
				 node->id, (unsigned long long)e->instance);
		if (a->outbid || history_promised(group, in, node->id) > a->ballot)
			sim_fail(sim, "ballot: node %u sends ACCEPT with %s after a higher ballot",
				 node->id, trace_ballot_text(a->ballot));
	}
}

static void check_leader(struct sim *sim, struct sim_node *node, uint64_t ballot)
{
	uint64_t bound = history_group(sim, node)->bound[node->id - 1];

	if (ballot == node->core.grant.ballot && bound > ballot)
		sim_fail(sim, "ballot: node %u leads with %s after it promised %s", node->id,
			 trace_ballot_text(ballot), trace_ballot_text(bound));
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	if (msg->type == PAXOS_WIRE_PREPARE)
		check_prepare(sim, node, msg);
	else if (msg->type == PAXOS_WIRE_ACCEPT)
		check_accept(sim, node, msg);
	if (msg->type == PAXOS_WIRE_ACCEPT)
		check_leader(sim, node, msg->accept.ballot);
}

const struct checker checker_ballot = {
	.name = "ballot",
	.event = event,
	.make = make,
};
