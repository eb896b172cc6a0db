// SPDX-License-Identifier: GPL-2.0
/*
 * P19: a node votes for a value, or learns it, only if a program has proposed that value with
 * exactly the same bytes. No-ops are exempt. Changes of the membership are exempt too, because
 * checker_voter checks them. If a bit of a value flips in a node's memory, the value may have wrong
 * bytes on that node, but not on any other node.
 */

#include "check.h"

static void check_value(struct sim *sim, struct sim_node *node, struct paxos_value *value,
			const char *does)
{
	static uint8_t want[PAXOS_VALUE_MAX], have[PAXOS_VALUE_MAX];
	uint32_t length;

	if (value->kind == PAXOS_KIND_NO_OP || value->kind == PAXOS_KIND_MEMBERSHIP)
		return;
	if (!client_proposed(sim, value->id.client, value->id.sequence)) {
		sim_fail(sim, "validity: node %u %s a value that was never proposed", node->id,
			 does);
		return;
	}
	length = client_value(sim, value->id.client, value->id.sequence, want);
	if (length == value->length) {
		paxos_value_read(value, 0, have, length);
		damage_undo(sim, node, &value->id, have, want);
	}
	if (length != value->length || memcmp(want, have, length))
		sim_fail(sim, "validity: node %u %s a value with wrong bytes", node->id,
			 does);
}

/*
 * An ACCEPTED does not contain the bytes of the value, so take the bytes from the slot. If the node
 * has voted again in the same step, the slot may have another value. Skip the check in that case.
 */
static void make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	uint16_t i;

	if (msg->type != PAXOS_WIRE_ACCEPTED)
		return;
	for (i = 0; i < msg->n_entries && !sim->failed; i++) {
		const struct paxos_entry *e = &msg->entry[i];
		struct paxos_slot *slot = paxos_log_find(&node->core.log, e->instance);

		if (slot && slot->vval && paxos_vid_equal(&slot->vval->id, &e->id))
			check_value(sim, node, slot->vval, "votes for");
	}
}

static void note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	uint64_t s;

	if (note->type != PAXOS_NOTE_DECIDED)
		return;
	for (s = note->from; s <= note->upto && !sim->failed; s++) {
		struct paxos_slot *slot = paxos_log_find(&node->core.log, s);

		if (slot && slot->chosen)
			check_value(sim, node, slot->chosen, "learns");
	}
}

const struct checker checker_validity = {
	.name = "validity",
	.make = make,
	.note = note,
};
