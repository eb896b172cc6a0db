// SPDX-License-Identifier: GPL-2.0
/*
 * Handover: as soon as a client's node knows of a leader, the client stops using Basic Paxos and
 * submits its value to the leader, as paxosctl does. The value may then be chosen twice: at the
 * instance where the client proposed it, and at the instance that the leader assigns. The client
 * submits the value with the same id as before, so that programs can recognise the second copy. P28
 */
#include "sim.h"
#include "state/submission.h"

#define PAUSE	2000	/* microseconds until the next attempt if the node is full */

/*
 * Should the client hand its value over? Like paxosctl, check whether the client's node follows a
 * leader, or whether another member does. In a run without candidates the answer is always no,
 * because such a run does not guarantee that there will be a leader.
 */
bool handover_is_due(struct sim *sim, const struct sim_client *client)
{
	const struct paxos_core *core = &sim_node(sim, client->node)->core;

	return sim->n_candidates && !sim->plan.depose &&
	       (core->leader.ballot || paxos_submission_find_relay(core));
}

static void submit(struct sim *sim, struct sim_client *client)
{
	/*
	 * Set @try_at before submitting, because the node's step may already call handover_done().
	 * That function also sets @try_at, and a later assignment would overwrite its time.
	 */
	client->handover.try_at = UINT64_MAX;
	if (!submitter_submit(sim, client->node, client->id, client->sequence, 1))
		client->handover.try_at = sim->now + PAUSE;
}

void handover_begin(struct sim *sim, struct sim_client *client)
{
	client->led = true;
	client->handover = (struct sim_handover){ 0 };
	seen_lead(sim, client);
	submit(sim, client);
}

/*
 * Called when the node has finished a submission. s->instance is the instance of the value, or 0 if
 * the instance is unknown.
 */
void handover_done(struct sim *sim, struct sim_client *client, const struct paxos_submission *s)
{
	if (!client->led || s->value->id.sequence != client->sequence)
		return;
	client->handover.instance = s->instance;
	client->handover.try_at = sim->now + 1 + rng_below(&client->rng, 200);
}

/* The value may be chosen at several instances. Programs apply it at the first of them. */
static uint64_t first(const struct paxos_core *core, const struct paxos_vid *id, uint64_t last)
{
	uint64_t s;

	for (s = core->log.trim + 1; s < last; s++) {
		const struct paxos_slot *slot = paxos_log_find(&core->log, s);

		if (slot && slot->chosen && slot->chosen->id.client == id->client &&
		    slot->chosen->id.sequence == id->sequence)
			return s;
	}
	return last;
}

/* Returns the instance of the client's value, or 0 if the instance is not known yet. */
uint64_t handover_step(struct sim *sim, struct sim_client *client)
{
	const struct paxos_vid id = { .client = client->id, .sequence = client->sequence };

	if (sim->now < client->handover.try_at)
		return 0;
	if (client->handover.instance)
		return first(&sim_node(sim, client->node)->core, &id, client->handover.instance);
	submit(sim, client);
	return 0;
}
