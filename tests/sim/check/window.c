// SPDX-License-Identifier: GPL-2.0
/*
 * P5: a node votes only inside the window. It keeps decided instances until they are trimmed, and
 * no two instances share a slot. A node also limits the bytes in its window. The node counts these
 * bytes, and the count must equal the total length of the values above its decided prefix.
 */
#include "check.h"

static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	const struct witness *w = history_witness(sim, node);
	uint16_t i;

	if (msg->type != PAXOS_WIRE_ACCEPTED)
		return;
	for (i = 0; i < msg->n_entries; i++) {
		uint64_t s = msg->entry[i].instance;
		struct instance *in = history_at(sim, w->group, s);

		if (!in || history_vote(&in->voter[node->id - 1], msg->accepted.ballot))
			continue;
		/* The same step may have decided instances, which moves the window. */
		if (s <= w->trim || s > max(w->prefix, node->core.log.prefix) +
				     w->group->first.options.window)
			sim_fail(sim,
				 "window: node %u votes at instance %llu, outside of %llu to %llu",
				 node->id, (unsigned long long)s, (unsigned long long)w->trim + 1,
				 (unsigned long long)w->prefix +
				 w->group->first.options.window);
	}
}

/*
 * Add up the lengths of the values above the decided prefix. If a slot refers to a value several
 * times, count the value once.
 */
static void check_bytes(struct sim *sim, const struct sim_node *node)
{
	const struct paxos_log *log = &node->core.log;
	uint64_t s, bytes = 0;

	for (s = log->prefix + 1; s <= log->top; s++) {
		const struct paxos_slot *slot = paxos_log_find(log, s);
		const struct paxos_value *vote, *chosen, *parts;

		if (!slot)
			continue;
		vote = slot->vval;
		chosen = slot->chosen;
		parts = slot->reassembly.value;
		bytes += vote ? vote->length : 0;
		bytes += chosen && chosen != vote ? chosen->length : 0;
		bytes += parts && parts != vote && parts != chosen ? parts->length : 0;
	}
	if (bytes != log->open_bytes)
		sim_fail(sim, "window: node %u counts %llu open bytes instead of %llu", node->id,
			 (unsigned long long)log->open_bytes, (unsigned long long)bytes);
}

static void end(struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *node = &sim->node[i];
		const struct witness *w = history_witness(sim, node);
		uint64_t s;

		if (!node->up || !w->group)
			continue;
		check_bytes(sim, node);
		for (s = w->trim + 1; s <= w->prefix; s++) {
			const struct paxos_slot *slot = paxos_log_find(&node->core.log, s);
			const struct instance *in = history_at(sim, w->group, s);

			if (!in || !slot || !slot->chosen ||
			    !paxos_vid_equal(&slot->chosen->id, &in->id))
				return sim_fail(sim, "window: node %u lost instance %llu",
						node->id, (unsigned long long)s);
		}
	}
}

const struct checker checker_window = {
	.name = "window",
	.make = make,
	.end = end,
};
