// SPDX-License-Identifier: GPL-2.0
/*
 * P28: if a proposer does not know whether its value was chosen, it proposes the value again only
 * at the same instance. So such a value is in the log at most once.
 *
 * This checker skips values that were submitted to a leader (see single.c), because these values
 * may be in the log several times. Each leader may put such a value into the log once. There may be
 * one more copy if the client had proposed the value by Basic Paxos before it submitted the value.
 */
#include "check.h"

static void note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	struct group *group = history_group(sim, node);
	uint64_t s, t;

	if (note->type != PAXOS_NOTE_DECIDED)
		return;
	for (s = note->from; s <= note->upto; s++) {
		const struct paxos_slot *slot = paxos_log_find(&node->core.log, s);
		const struct paxos_vid *id;

		if (!slot || !slot->chosen || slot->chosen->kind == PAXOS_KIND_NO_OP ||
		    slot->chosen->kind == PAXOS_KIND_MEMBERSHIP ||
		    slot->chosen->id.client >= SIM_CANDIDATES)
			continue;
		id = &slot->chosen->id;
		for (t = 1; t < s; t++) {
			const struct instance *in = &group->instance[t];

			if (in->chosen && in->id.client == id->client &&
			    in->id.sequence == id->sequence &&
			    !seen_led(sim, id->client, id->sequence))
				sim_fail(sim, "once: value %llu/%llu is chosen at %llu and at %llu",
					 (unsigned long long)id->client,
					 (unsigned long long)id->sequence, (unsigned long long)t,
					 (unsigned long long)s);
		}
	}
}

const struct checker checker_once = {
	.name = "once",
	.note = note,
};
