// SPDX-License-Identifier: GPL-2.0
/*
 * This checker watches these rules:
 *
 * - P17: among the votes that the nodes have sent for an instance, at most one value has a quorum.
 * - P18, P18a: a node treats a value as chosen only if a quorum has voted for it. This applies when
 *   the node stores the value, sends it, or reports it to a proposer.
 */
#include "check.h"
#include "types/ballot.h"

static void leave(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct group *group = history_group(sim, node);
	uint16_t i;
	bool classic;

	if (msg->type != PAXOS_WIRE_ACCEPTED)
		return;
	classic = paxos_ballot_is_classic(msg->accepted.ballot);
	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_vid *id = &msg->entry[i].id;
		struct instance *in = history_at(sim, group, msg->entry[i].instance);
		const struct paxos_membership *m;
		uint32_t k, votes = 0;

		if (!in)
			return;
		for (k = 0; k < SIM_NODES; k++) {
			const struct vote *v = history_vote(&in->voter[k], msg->accepted.ballot);

			votes += v && v->out && paxos_vid_equal(&v->id, id);
		}
		m = history_membership(group, msg->entry[i].instance);
		if (votes < (classic ? m->options.quorum.phase_2 : m->options.quorum.fast))
			continue;
		if (in->chosen && !paxos_vid_equal(&in->id, id))
			sim_fail(sim, "agreement: two values are chosen at instance %llu",
				 (unsigned long long)msg->entry[i].instance);
		if (!in->chosen)
			in->ballot = msg->accepted.ballot;
		in->chosen = true;
		in->id = *id;
	}
}

static bool is_chosen(struct sim *sim, struct sim_node *node, uint64_t instance,
		      const struct paxos_vid *id)
{
	struct instance *in = history_at(sim, history_group(sim, node), instance);

	return in && in->chosen && paxos_vid_equal(&in->id, id);
}

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	uint16_t i;

	if (msg->type != PAXOS_WIRE_VALUES && msg->type != PAXOS_WIRE_PROMISE)
		return;
	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];

		if (e->chosen && !is_chosen(sim, node, e->instance, &e->id))
			sim_fail(sim, "agreement: node %u sends an unchosen value, instance %llu",
				 node->id, (unsigned long long)e->instance);
	}
}

/* P18b: a node may count a vote that is on its disk, although a crash has kept it from leaving. */
static void count_unsent(struct sim *sim, struct sim_node *node, uint64_t instance)
{
	struct paxos_entry vote = { .instance = instance };
	struct paxos_msg msg = { .type = PAXOS_WIRE_ACCEPTED, .n_entries = 1, .entry = &vote };

	msg.accepted.ballot = durable_vote(sim, node, instance, &vote.id);
	if (!msg.accepted.ballot)
		return;
	history_leave(sim, node, &msg);
	leave(sim, node, &msg);
}

static void state(struct sim *sim, struct sim_node *node)
{
	const struct paxos_log *log = &node->core.log;
	uint64_t s;

	/*
	 * A node makes a record whenever it learns a value. So if this step made no record, there
	 * is nothing new to check.
	 */
	if (node->core.record == history_witness(sim, node)->record)
		return;
	for (s = history_witness(sim, node)->prefix + 1; s <= log->top; s++) {
		struct paxos_slot *slot = paxos_log_find(log, s);

		if (!slot || !slot->chosen)
			continue;
		if (!is_chosen(sim, node, s, &slot->chosen->id))
			count_unsent(sim, node, s);
		if (is_chosen(sim, node, s, &slot->chosen->id))
			history_group(sim, node)->instance[s].known = true;
		else
			sim_fail(sim, "agreement: node %u stores an unchosen value, instance %llu",
				 node->id, (unsigned long long)s);
	}
}

static void note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	if (note->type != PAXOS_NOTE_CHOSEN)
		return;
	/*
	 * If @upto is set, the note reports a range of instances. state() has already checked their
	 * values, so only check that the range ends within the decided prefix.
	 */
	if (note->upto ? note->upto > node->core.log.prefix :
			 !is_chosen(sim, node, note->instance, &note->id))
		sim_fail(sim, "agreement: node %u reports an unchosen value, instance %llu",
			 node->id, (unsigned long long)note->instance);
}

const struct checker checker_agreement = {
	.name = "agreement",
	.leave = leave,
	.make = make,
	.state = state,
	.note = note,
};
