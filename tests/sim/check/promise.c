// SPDX-License-Identifier: GPL-2.0
/*
 * This checker watches these rules:
 *
 * - P1: the promised ballot of a voter never falls. A voter promises a ballot to only one attempt,
 *   which is identified by the nonce in its PREPARE.
 * - P2: a voter votes only at or above the ballot that it has promised.
 * - P4, P6: a promise reports the voter's last vote at each instance. A long promise is sent in
 *   several messages, called pages. The voter sends no further page after it has promised a higher
 *   ballot.
 */
#include "check.h"
#include "types/ballot.h"

static const struct paxos_entry *entry_of(const struct paxos_msg *msg, uint64_t instance)
{
	uint16_t i;

	for (i = 0; i < msg->n_entries; i++)
		if (msg->entry[i].instance == instance)
			return &msg->entry[i];
	return NULL;
}

static void check_report(struct sim *sim, struct sim_node *node, const struct instance *in,
			 uint64_t instance, const struct paxos_msg *msg)
{
	const struct voter *v = &in->voter[node->id - 1];
	const struct vote *vote = v->n ? &v->vote[v->n - 1] : NULL;
	const struct paxos_entry *e;

	if (instance <= msg->promise.trim)
		return;
	e = entry_of(msg, instance);
	if (vote && !e)
		sim_fail(sim, "promise: node %u does not report its vote at instance %llu",
			 node->id, (unsigned long long)instance);
	if (!e || e->chosen)
		return;
	if (!vote || vote->ballot != e->ballot || !paxos_vid_equal(&vote->id, &e->id))
		sim_fail(sim, "promise: node %u reports a vote that it did not give, instance %llu",
			 node->id, (unsigned long long)instance);
	if (e->ballot >= msg->promise.ballot)
		sim_fail(sim,
			 "promise: node %u promises a ballot after a vote at it, instance %llu",
			 node->id, (unsigned long long)instance);
}

static void check_single(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct group *group = history_group(sim, node);
	struct instance *in = history_at(sim, group, msg->promise.from);
	const struct voter *v;
	uint64_t promised;

	if (!in)
		return;
	v = &in->voter[node->id - 1];
	promised = history_promised(group, in, node->id);
	if (msg->promise.ballot < promised)
		sim_fail(sim, "promise: node %u promises below its promise, instance %llu",
			 node->id, (unsigned long long)msg->promise.from);
	if (msg->promise.ballot == promised &&
	    (v->single != promised || v->nonce != msg->promise.nonce))
		sim_fail(sim, "promise: node %u promises one ballot to two attempts, instance %llu",
			 node->id, (unsigned long long)msg->promise.from);
	check_report(sim, node, in, msg->promise.from, msg);
}

/*
 * Called when a voter promises @ballot for all instances, and has not promised this ballot before.
 * The ballot must be above all of the voter's promises and votes at instance @from and higher.
 */
static void check_first(struct sim *sim, struct sim_node *node, uint64_t ballot, uint64_t from)
{
	struct group *group = history_group(sim, node);
	uint64_t s;

	if (group->promise[node->id - 1].made == ballot)
		return;
	for (s = from; s <= group->top; s++)
		if (group->instance[s].voter[node->id - 1].promised >= ballot)
			sim_fail(sim, "promise: node %u promises below its promise, instance %llu",
				 node->id, (unsigned long long)s);
}

static void check_page(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct group *group = history_group(sim, node);
	const struct promise *p = &group->promise[node->id - 1];
	uint64_t s;

	if (msg->promise.ballot < p->ballot)
		sim_fail(sim, "promise: node %u promises below its promise", node->id);
	if (msg->promise.ballot > p->ballot)
		check_first(sim, node, msg->promise.ballot, msg->promise.from);
	else if (msg->promise.nonce != p->nonce || msg->promise.from != p->from)
		sim_fail(sim, "promise: node %u promises one ballot to two attempts", node->id);
	for (s = msg->promise.page; s <= min(msg->promise.upto, group->top); s++) {
		const struct instance *in = &group->instance[s];

		if (in->voter[node->id - 1].promised > msg->promise.ballot)
			sim_fail(sim,
				 "promise: node %u sends a page below its promise, instance %llu",
				 node->id, (unsigned long long)s);
		check_report(sim, node, in, s, msg);
	}
}

/*
 * A voter that has promised the classic ballot of a hand-out may still vote at the fast ballot of
 * that hand-out. This is no longer allowed after the voter has voted at the classic ballot.
 */
static bool is_too_low(const struct group *group, const struct instance *in, uint8_t node,
		       uint64_t ballot)
{
	return paxos_ballot_outbids(history_promised(group, in, node), ballot) ||
	       ballot < in->voter[node - 1].promised;
}

static void check_accepted(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct group *group = history_group(sim, node);
	uint16_t i;

	for (i = 0; i < msg->n_entries; i++) {
		struct instance *in = history_at(sim, group, msg->entry[i].instance);

		/* A repeated ACCEPTED is allowed after a higher promise. */
		if (!in || history_vote(&in->voter[node->id - 1], msg->accepted.ballot))
			continue;
		if (is_too_low(group, in, node->id, msg->accepted.ballot))
			sim_fail(sim,
				 "promise: node %u votes at %s below its promise, instance %llu",
				 node->id, trace_ballot_text(msg->accepted.ballot),
				 (unsigned long long)msg->entry[i].instance);
	}
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	if (msg->type == PAXOS_WIRE_ACCEPTED)
		check_accepted(sim, node, msg);
	else if (msg->type == PAXOS_WIRE_PROMISE && msg->promise.single)
		check_single(sim, node, msg);
	else if (msg->type == PAXOS_WIRE_PROMISE)
		check_page(sim, node, msg);
}

/*
 * If a promise still waits for the disk, check it now, because the node may vote before the promise
 * is sent.
 */
static void state(struct sim *sim, struct sim_node *node)
{
	const struct paxos_promise *p = &node->core.promise;

	if (!node->disk || p->record <= node->core.durable)
		return;
	check_first(sim, node, p->ballot, p->from);
	history_group(sim, node)->promise[node->id - 1].made = p->ballot;
}

const struct checker checker_promise = {
	.name = "promise",
	.make = make,
	.state = state,
};
