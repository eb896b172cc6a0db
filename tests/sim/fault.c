// SPDX-License-Identifier: GPL-2.0
/*
 * Faults of hosts and links. These faults can strike every 20 ms, at moments that this file calls
 * ticks. Each kind of fault gets separate random numbers for each tick, so that other faults do not
 * affect when it strikes.
 */
#include "lie.h"
#include "sim.h"

#define TICK	20000	/* microseconds between two ticks */

static void record(struct sim_record *record, uint64_t fault)
{
	if (record->n_faults < ARRAY_SIZE(record->faults))
		record->faults[record->n_faults++] = fault;
}

/*
 * Does the fault strike on this occasion? Always draws exactly one number from @rng, even if the
 * option "faults" determines the answer.
 */
bool fault_strikes(struct sim *sim, enum sim_knob knob, uint8_t from, uint8_t to,
		   uint32_t number, struct rng *rng)
{
	bool strikes = rng_chance(rng, (uint32_t)plan_value(&sim->plan, knob));

	if (sim->order->listed)
		strikes = !sim->calm &&
			  order_lists(sim->order, sim_fault_id(knob, from, to, number));
	if (strikes && sim->record)
		record(sim->record, sim_fault_id(knob, from, to, number));
	return strikes;
}

bool fault_all_joined(const struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		if (sim->node[i].core.state < PAXOS_STATE_VOTING)
			return false;
	return true;
}

/*
 * May the nodes in the mask @nodes lose their memory? Enough voters must keep their memory, because
 * otherwise nothing can be decided. There are two exceptions:
 *
 * - Runs with the knob "doom" check only safety.
 * - If @all is set, all voters may crash together. The group is then initialized again.
 */
static bool may_crash(const struct sim *sim, uint64_t nodes, bool all)
{
	uint32_t i, before = 0, after = 0;

	for (i = 0; i < sim->n_nodes; i++) {
		bool votes = voters_count(sim, &sim->node[i]);

		before += votes;
		after += votes && !(nodes >> i & 1);
	}
	if (sim->plan.doom || (!after && all))
		return true;
	return (after == before || after >= voters_needed(sim)) && voters_survive(sim, nodes);
}

/* Crash and restart the nodes in the mask @nodes. If @keeps is set, their journals survive. */
static void crash(struct sim *sim, uint64_t nodes, bool keeps, const char *fault)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *node = &sim->node[i];
		bool spare;

		if (!(nodes >> i & 1) || !node->up)
			continue;
		sim_note(sim, "node %u loses its memory%s (%s:%u)", node->id,
			 keeps && node->disk ? ", but not its disk" : "", fault, sim->ticks);
		spare = keeps && node->disk && may_crash(sim, 1ULL << i, false);
		node_stop(sim, node);
		if (spare)
			disk_harm(sim, node);
		node->wake_at = 0;
		node_start(sim, node, keeps);
	}
}

bool fault_chance(struct sim *sim, enum sim_knob knob, struct rng *rng)
{
	*rng = rng_stream(sim->order->seed, STREAM_FAULT + knob, sim->ticks);
	return fault_strikes(sim, knob, 0, 0, sim->ticks, rng);
}

/* In most cases a crash does not destroy the disks. */
static bool keeps_disk(const struct sim *sim, struct rng *rng)
{
	return sim->plan.disk && rng_chance(rng, 700);
}

static void crashes(struct sim *sim)
{
	struct rng rng;
	uint64_t nodes;
	bool keeps;

	if (fault_chance(sim, KNOB_crash, &rng)) {
		nodes = 1ULL << rng_below(&rng, sim->n_nodes);
		keeps = keeps_disk(sim, &rng);
		if (keeps || may_crash(sim, nodes, false))
			crash(sim, nodes, keeps, "crash");
	}
	/* Crash a random set of nodes, or all nodes. */
	if (fault_chance(sim, KNOB_fall, &rng)) {
		nodes = rng_chance(&rng, 300) ? ~0ULL : rng_next(&rng);
		keeps = keeps_disk(sim, &rng);
		if (keeps || may_crash(sim, nodes, true))
			crash(sim, nodes, keeps, "fall");
	}
}

/*
 * Pause a node. Events for a paused node are postponed until the pause ends. No event may be
 * postponed beyond the time when the faults stop, so the pause ends at that time or earlier.
 */
static void pause_until(struct sim *sim, struct sim_node *node, uint64_t until, const char *fault)
{
	until = min(until, sim->end);
	node->wake_at = until;
	sim_note(sim, "node %u is paused for %llu ms (%s:%u)", node->id,
		 (unsigned long long)(until - sim->now) / 1000, fault, sim->ticks);
}

static void pause_node(struct sim *sim)
{
	struct sim_node *node;
	struct rng rng;
	uint64_t most;

	if (!fault_chance(sim, KNOB_pause, &rng))
		return;
	most = rng_chance(&rng, 100) ? 60000000 : 500000;
	node = &sim->node[rng_below(&rng, sim->n_nodes)];
	if (node->wake_at > sim->now)
		return;
	pause_until(sim, node, sim->now + rng_between(&rng, 1000, most), "pause");
}

/* Inject a fault from the option "faults" into the node, client or link that the fault names. */
static void strike(struct sim *sim, enum sim_knob knob, uint8_t victim, uint8_t to)
{
	const uint32_t most = knob == KNOB_kill ? sim->n_clients : sim->n_nodes;
	struct rng rng = rng_stream(sim->order->seed, STREAM_FAULT + knob, sim->ticks);
	bool keeps;

	if (!victim || victim > most || to > sim->n_nodes)
		return;
	switch (knob) {
	case KNOB_cut:
		links_cut_one(sim, victim, to);
		break;
	case KNOB_pause:
		pause_until(sim, sim_node(sim, victim), sim->now + 500000, "pause");
		break;
	case KNOB_crash:
		keeps = keeps_disk(sim, &rng);
		if (keeps || may_crash(sim, 1ULL << (victim - 1), false))
			crash(sim, 1ULL << (victim - 1), keeps, "crash");
		break;
	case KNOB_kill:
		client_kill(sim, &sim->client[victim - 1]);
		break;
	case KNOB_flip:
		damage_strike(sim, sim_node(sim, victim), &rng);
		break;
	default:
		/*
		 * The other faults need no action here. Each time such a fault could happen,
		 * fault_strikes() looks the fault up in the list.
		 */
		break;
	}
}

static void strike_listed(struct sim *sim)
{
	const struct sim_order *order = sim->order;
	size_t i;

	for (i = 0; order->listed && i < order->n_faults; i++) {
		const uint64_t fault = order->faults[i];

		if ((uint32_t)fault == sim->ticks)
			strike(sim, (enum sim_knob)(fault >> 56), (uint8_t)(fault >> 48),
			       (uint8_t)(fault >> 40));
	}
}

/* Decide at random which faults strike hosts and links at this tick. */
void fault_tick(struct sim *sim)
{
	struct rng rng;

	queue_push(sim, (struct sim_event){ .at = sim->now + TICK, .type = SIM_FAULT });
	if (sim->calm) {
		rot_tick(sim);
		sim->lost = damage_is_final(sim) || lie_is_final(sim);
		return;
	}
	sim->ticks++;
	links_tick(sim);
	if (sim->plan.forget)
		forget_tick(sim);
	pause_node(sim);
	crashes(sim);
	if (fault_chance(sim, KNOB_kill, &rng) && sim->n_clients) {
		sim_note(sim, "a proposer is killed (kill:%u)", sim->ticks);
		client_kill(sim, &sim->client[rng_below(&rng, sim->n_clients)]);
	}
	if (fault_chance(sim, KNOB_raise, &rng))
		remote_end_epoch(sim, &sim->node[rng_below(&rng, sim->n_nodes)]);
	if (fault_chance(sim, KNOB_flip, &rng))
		damage_strike(sim, &sim->node[rng_below(&rng, sim->n_nodes)], &rng);
	rot_tick(sim);
	strike_listed(sim);
	if (sim->plan.lie)
		lie_tick(sim);
}

void fault_start(struct sim *sim)
{
	if (sim->plan.lie)
		lie_start(sim);
	if (sim->plan.forget)
		forget_start(sim);
	queue_push(sim, (struct sim_event){ .at = sim->now + TICK, .type = SIM_FAULT });
}

void fault_stop(struct sim *sim)
{
	uint32_t i;

	sim->calm = true;
	plan_calm(&sim->plan);
	links_calm(sim);
	for (i = 0; i < sim->n_nodes; i++)
		sim->node[i].wake_at = 0;
	sim_note(sim, "the faults have stopped");
	if (sim->plan.lie)
		lie_stop(sim);
}
