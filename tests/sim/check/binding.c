// SPDX-License-Identifier: GPL-2.0
/*
 * A node must ignore the following messages. They must not change the node's state, and the node
 * must not answer them as a voter.
 *
 * - P24: a message that has the node's own id as the sender.
 * - P24: a message with the identity of another group, unless it is a HELLO or an INIT.
 * - P24: a PREPARE, PROMISE, ACCEPT, ACCEPTED, HEARTBEAT or ANY whose sender uses another version
 *   of the membership. These messages must also be ignored if the membership does not list the
 *   sender with the sender's incarnation.
 * - P24: a FAST_ACCEPT whose sender uses another version of the membership.
 * - P10: a PREPARE, ACCEPT or leader's HEARTBEAT whose ballot does not belong to the sender.
 * - P10: an ACCEPT with a fast ballot.
 */
#include "check.h"
#include "types/ballot.h"

/* The parts of a node's state that an ignored message must not change. */
struct snapshot {
	uint64_t record;
	uint64_t highest;
	uint64_t bound;
	uint64_t promise;
	uint64_t prefix;
	uint64_t top;
	uint64_t target;
	uint64_t proposals;
	uint8_t state;
};

static struct snapshot before;
static bool foreign;	/* wrong identity, incarnation, membership or sender */
static bool wrong_ballot;	/* ballot that is not the sender's, or a fast ballot */

static struct snapshot take_snapshot(const struct sim_node *node)
{
	const struct paxos_core *core = &node->core;
	const struct paxos_proposal *p;
	struct snapshot i;

	memset(&i, 0, sizeof(i));
	i.record = core->record;
	i.highest = core->highest_seen;
	i.bound = core->highest_promised;
	i.promise = core->promise.ballot;
	i.prefix = core->log.prefix;
	i.top = core->log.top;
	i.target = core->catchup.target;
	i.state = core->state;
	for (p = core->proposals; p; p = p->next)
		i.proposals = (i.proposals * 1000003 + p->ballot) * 1000003 +
			      (p->whole << 8 ^ p->phase ^ p->reported);
	return i;
}

static bool is_foreign(struct sim *sim, struct sim_node *node, const struct paxos_header *h,
		       const struct paxos_msg *msg)
{
	const struct group *group = history_group(sim, node);

	if (h->sender == node->id)
		return true;
	switch (msg->type) {
	case PAXOS_WIRE_HELLO:
	case PAXOS_WIRE_INIT:
	case PAXOS_WIRE_FEATURES:
		return false;
	case PAXOS_WIRE_PREPARE:
	case PAXOS_WIRE_PROMISE:
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_ACCEPTED:
	case PAXOS_WIRE_HEARTBEAT:
	case PAXOS_WIRE_ANY:
		if (group && (h->membership != history_now(sim, node)->version ||
			      !history_names(history_now(sim, node), h->sender, h->incarnation)))
			return true;
		break;
	case PAXOS_WIRE_FAST_ACCEPT:
		if (group && h->membership != history_now(sim, node)->version)
			return true;
		break;
	default:
		break;
	}
	return !group || memcmp(h->identity, group->identity, PAXOS_ID_BYTES);
}

static bool has_wrong_ballot(const struct paxos_header *h, const struct paxos_msg *msg)
{
	if (msg->type == PAXOS_WIRE_PREPARE)
		return paxos_ballot_node(msg->prepare.ballot) != h->sender;
	if (msg->type == PAXOS_WIRE_HEARTBEAT && !msg->heartbeat.answer)
		return paxos_ballot_node(msg->heartbeat.ballot) != h->sender;
	return msg->type == PAXOS_WIRE_ACCEPT &&
	       (paxos_ballot_node(msg->accept.ballot) != h->sender ||
		!paxos_ballot_is_classic(msg->accept.ballot));
}

static void receive(struct sim *sim, struct sim_node *node, const struct paxos_header *header,
		    const struct paxos_msg *msg)
{
	foreign = is_foreign(sim, node, header, msg);
	wrong_ballot = has_wrong_ballot(header, msg);
	if (foreign || wrong_ballot)
		before = take_snapshot(node);
}

static void event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	struct snapshot after;

	foreign = foreign && ev->type == PAXOS_EVENT_MESSAGE;
	wrong_ballot = wrong_ballot && ev->type == PAXOS_EVENT_MESSAGE;
	if (!foreign && !wrong_ballot)
		return;
	after = take_snapshot(node);
	/*
	 * If only the ballot is wrong, the node may still remember it as the highest ballot seen.
	 * The only effect is that the node's own next ballot is higher.
	 */
	if (!foreign)
		after.highest = before.highest;
	/*
	 * @target is the instance up to which the node wants to catch up. It may fall in any step,
	 * because a node may stop asking for instances that no member has.
	 */
	if (after.target < before.target)
		after.target = before.target;
	if (memcmp(&before, &after, sizeof(before)))
		sim_fail(sim, "binding: node %u acts on a %s that it must ignore",
			 node->id, paxos_wire_type_name(ev->message.msg->type));
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	if (!foreign && !wrong_ballot)
		return;
	switch (msg->type) {
	case PAXOS_WIRE_PROMISE:
	case PAXOS_WIRE_ACCEPTED:
	case PAXOS_WIRE_VALUES:
	case PAXOS_WIRE_FRAGMENT:
	case PAXOS_WIRE_DECIDED:
		sim_fail(sim, "binding: node %u answers a message that it must ignore",
			 node->id);
		return;
	default:
		return;
	}
}

const struct checker checker_binding = {
	.name = "binding",
	.receive = receive,
	.event = event,
	.make = make,
};
