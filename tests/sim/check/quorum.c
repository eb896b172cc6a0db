// SPDX-License-Identifier: GPL-2.0
/*
 * This checker watches these rules:
 *
 * - P12: a node sends ACCEPT only after it has received complete promises from a phase 1 quorum of
 *   voters. The promises must be for the ballot and the nonce of the node's PREPARE.
 * - P12: the node uses a ballot only under the membership that the ballot was prepared for.
 * - P18: the node announces an instance as decided only after it has received votes from a phase 2
 *   quorum. These votes must be at the announced ballot.
 */
#include "check.h"

static uint32_t count(uint64_t voters)
{
	return (uint32_t)__builtin_popcountll(voters);
}

static void check_accept(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	const struct group *group = history_group(sim, node);
	const struct attempt *a = history_attempt(group, msg->accept.ballot);
	const struct paxos_membership *m = history_membership(group, msg->entry[0].instance);
	uint32_t n = a ? count(history_whole(a)) : 0;

	if (n < m->options.quorum.phase_1)
		sim_fail(sim, "quorum: node %u sends ACCEPT with %s after %u promises of %u",
			 node->id, trace_ballot_text(msg->accept.ballot), n,
			 m->options.quorum.phase_1);
	m = history_membership(group, msg->entry[msg->n_entries - 1].instance);
	if (a && a->membership != m)
		sim_fail(sim, "quorum: node %u uses %s after the membership has changed",
			 node->id, trace_ballot_text(msg->accept.ballot));
}

/*
 * Returns the voters whose votes the proposing node has received. This includes the node's own
 * vote.
 */
uint64_t quorum_votes(const struct instance *in, uint8_t node, uint64_t ballot)
{
	const struct request *r = history_request(in, ballot);
	const struct vote *own = history_vote(&in->voter[node - 1], ballot);
	uint64_t votes = r ? r->heard : 0;

	/*
	 * Count the node's own vote even if the node has sent no ACCEPT. A node that is the only
	 * voter never sends an ACCEPT.
	 */
	if (own && own->out && (!r || paxos_vid_equal(&own->id, &r->id)))
		votes |= paxos_node_bit(node);
	return votes;
}

static void check_decided(struct sim *sim, struct sim_node *node, const struct paxos_decided *d)
{
	struct group *group = history_group(sim, node);
	uint64_t s;

	for (s = d->first; s <= d->upto && !sim->failed; s++) {
		const struct instance *in = history_at(sim, group, s);
		uint64_t votes = in ? quorum_votes(in, node->id, d->ballot) : 0;
		uint32_t need = history_membership(group, s)->options.quorum.phase_2;

		if (count(votes) < need)
			sim_fail(sim, "quorum: node %u decides %llu at %s with %u votes of %u",
				 node->id, (unsigned long long)s, trace_ballot_text(d->ballot),
				 count(votes), need);
	}
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	if (msg->type == PAXOS_WIRE_DECIDED) {
		check_decided(sim, node, &msg->decided);
	} else if (msg->type == PAXOS_WIRE_HEARTBEAT && msg->heartbeat.decided.ballot) {
		check_decided(sim, node, &msg->heartbeat.decided);
	} else if (msg->type == PAXOS_WIRE_ACCEPT) {
		check_accept(sim, node, msg);
		if (msg->accept.decided.ballot)
			check_decided(sim, node, &msg->accept.decided);
	}
}

static void note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	const struct group *group = history_group(sim, node);
	const struct attempt *a;

	if (note->type != PAXOS_NOTE_PROMISE)
		return;
	a = history_attempt(group, note->ballot);
	if (!a || (note->whole && !a->heard[note->node - 1].whole) ||
	    (note->quorum && count(history_whole(a)) < a->membership->options.quorum.phase_1))
		sim_fail(sim, "quorum: node %u reports promises that it did not receive",
			 node->id);
}

const struct checker checker_quorum = {
	.name = "quorum",
	.make = make,
	.note = note,
};
