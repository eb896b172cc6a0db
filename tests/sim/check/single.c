// SPDX-License-Identifier: GPL-2.0
/*
 * P28: a leader assigns only one instance to each value, and keeps the values of a client in the
 * order in which they were submitted. This holds even if datagrams are lost, duplicated or
 * reordered. Only another leader may assign a second instance to a value.
 *
 * Relays weaken this rule. A relay may lose values, and a node may switch to another relay. In both
 * cases the leader receives some values again, and assigns further instances to them. These further
 * instances may be in any order. But the first instances of a client's values must still be in the
 * order of submission, because programs skip values that are out of order. The checker makes one
 * exception: a relayed value may be out of order if the submitting node no longer waits for that
 * value.
 */
#include "check.h"
#include "state/admission.h"
#include "step.h"
#include "types/ballot.h"

/* P45: only a decision, a drop or the end of a pause admits parked values, so one must come. */
static void check_admission(struct sim *sim, const struct sim_node *node)
{
	const struct paxos_submissions *all = &node->core.submissions;
	const uint64_t resumes_at = all->admission.resumes_at;

	if (resumes_at > node->core.now + 3 ||
	    (resumes_at && resumes_at < paxos_core_deadline(&node->core)))
		sim_fail(sim, "single: node %u pauses its admission for too long", node->id);
	if (all->admission.first && !resumes_at &&
	    all->admission.admitted < paxos_admission_budget(&node->core))
		sim_fail(sim, "single: node %u parks a value while its budget has room", node->id);
	if (!all->oldest && (all->admission.admitted || all->admission.sample.timed))
		sim_fail(sim, "single: node %u counts admitted values in an empty queue", node->id);
	if (all->orphans > all->count - all->admission.parked)
		sim_fail(sim, "single: node %u counts orphans that are not in its queue", node->id);
}

/*
 * A relay can lose values. So if this node uses a relay, go through the values that wait at the
 * node, and mark their clients as relayed.
 *
 * Mark the clients even if the node has sent no value to the relay, because choosing a relay can be
 * enough to cause duplicates. A leader recognises a retransmitted value by its number in the
 * SUBMIT. If the relay reports a different leader, the node renumbers its waiting values. But the
 * report may be out of date. The node then returns to the same leader with new numbers, and that
 * leader treats the values as new.
 */
static void state(struct sim *sim, struct sim_node *node)
{
	const struct paxos_submission *s;

	check_admission(sim, node);
	if (!node->core.submissions.relay)
		return;
	for (s = node->core.submissions.oldest; s; s = s->younger)
		sim->history->relayed[s->value->id.client % (4 * SIM_OTHERS)] = true;
}

/* Has this leader or an earlier leader already assigned a lower instance to the value? */
static bool is_repeated(struct sim *sim, const struct sim_node *node, struct group *group,
			const struct paxos_entry *e)
{
	uint64_t t;

	for (t = 1; t < e->instance; t++) {
		struct instance *in = history_at(sim, group, t);
		const struct vote *own;

		if (!in)
			return false;
		own = history_vote(&in->voter[node->id - 1], node->core.grant.ballot);
		if ((in->chosen && paxos_vid_equal(&in->id, &e->id)) ||
		    (own && paxos_vid_equal(&own->id, &e->id)))
			return true;
	}
	return false;
}

static bool is_submitted(struct sim *sim, const struct paxos_vid *id)
{
	const struct paxos_submission *s;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		for (s = sim->node[i].core.submissions.oldest; s; s = s->younger)
			if (s->owner != PAXOS_OWNER_RELAYED && paxos_vid_equal(&s->value->id, id))
				return true;
	return false;
}

static bool may_be_late(struct sim *sim, const struct sim_node *node, struct group *group,
			const struct paxos_entry *e)
{
	return sim->history->relayed[e->id.client % (4 * SIM_OTHERS)] &&
	       (is_repeated(sim, node, group, e) || !is_submitted(sim, &e->id));
}

static void check_order(struct sim *sim, struct sim_node *node, struct group *group,
			const struct paxos_entry *e)
{
	const struct paxos_grant *g = &node->core.grant;
	uint64_t t = g->first;

	if (history_is_opened(&group->instance[e->instance], g->ballot))
		return;
	/* A bulk load has a single client, so its values are in order if all neighbours are. */
	if (sim->order->load)
		t = max(t, e->instance - 1);
	for (; t < e->instance; t++) {
		struct instance *in = history_at(sim, group, t);
		const struct vote *own;

		if (!in)
			return;
		own = history_vote(&in->voter[node->id - 1], g->ballot);
		/*
		 * Ignore the instances of a span. In a fast round, a value can collide with another
		 * one and get a later instance. The client's next value may be chosen before that.
		 */
		if (history_is_opened(in, g->ballot))
			continue;
		if (own && own->id.client == e->id.client &&
		    own->id.sequence >= e->id.sequence && !may_be_late(sim, node, group, e))
			sim_fail(sim,
				 "single: node %u gives value %llu/%llu an instance after %llu",
				 node->id, (unsigned long long)e->id.client,
				 (unsigned long long)e->id.sequence,
				 (unsigned long long)own->id.sequence);
	}
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	uint16_t i;

	if (msg->type != PAXOS_WIRE_ACCEPT || msg->accept.ballot != node->core.grant.ballot)
		return;
	for (i = 0; i < msg->n_entries; i++)
		if (msg->entry[i].instance >= node->core.grant.first &&
		    msg->entry[i].id.client >= SIM_CANDIDATES)
			check_order(sim, node, history_group(sim, node), &msg->entry[i]);
}

const struct checker checker_single = {
	.name = "single",
	.make = make,
	.state = state,
};
