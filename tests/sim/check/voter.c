// SPDX-License-Identifier: GPL-2.0
/*
 * This checker watches these rules:
 *
 * - P8: a node promises and votes at an instance only if the membership for that instance lists the
 *   node and the node's incarnation. The node promises and votes only after every voter of the
 *   first membership has adopted the group's identity.
 * - P23: a node uses the membership of its first undecided instance. All nodes agree on the
 *   membership for that instance. The operator removes voters only through the log.
 */
#include "check.h"

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	const struct group *group = history_group(sim, node);
	const struct paxos_membership *m;

	if (msg->type == PAXOS_WIRE_PROMISE)
		m = history_now(sim, node);
	else if (msg->type == PAXOS_WIRE_ACCEPTED)
		m = history_membership(group, msg->entry[0].instance);
	else
		return;
	if (!history_names(m, node->id, node->core.config.incarnation))
		sim_fail(sim, "voter: node %u answers as a voter, but is not one", node->id);
	if (group->adopted != group->first.options.voters)
		sim_fail(sim, "voter: node %u answers before every voter has adopted the identity",
			 node->id);
}

static bool are_equal(const struct paxos_membership *a, const struct paxos_membership *b)
{
	return a->version == b->version && paxos_options_equal(&a->options, &b->options) &&
	       !memcmp(a->voter, b->voter, sizeof(a->voter));
}

static void event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	struct group *group = history_group(sim, node);
	const struct paxos_membership *m;
	uint8_t identity[PAXOS_ID_BYTES];

	if (!group)
		return;
	if (ev->type == PAXOS_EVENT_MEMBER_GONE && !ev->error &&
	    (history_now(sim, node)->options.voters & paxos_node_bit(ev->member.node)))
		sim_fail(sim, "voter: node %u removes voter %u", node->id, ev->member.node);
	if (!group->proven) {
		paxos_membership_identity(&node->core.first, node->core.config.group,
					  &node->core.descent, identity);
		if (memcmp(identity, node->core.identity, PAXOS_ID_BYTES))
			sim_fail(sim,
				 "voter: node %u has an identity that does not fit the membership",
				 node->id);
		group->proven = true;
	}
	m = history_membership(group, node->core.log.prefix + 1);
	if (!are_equal(&node->core.membership, m) || !are_equal(&node->core.first, &group->first))
		sim_fail(sim, "voter: node %u has another membership than that of instance %llu",
			 node->id, (unsigned long long)node->core.log.prefix + 1);
}

const struct checker checker_voter = {
	.name = "voter",
	.event = event,
	.make = make,
};
