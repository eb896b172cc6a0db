// SPDX-License-Identifier: GPL-2.0
/*
 * The knob "forget": disks lose flushed writes, and a node starts with such a journal even if no
 * witness can tell. Paxos does not survive that, so only check/divergence.c watches the rest of the
 * run. Random faults seldom make the logs differ, so a run also has episodes:
 *
 * 1. Some nodes are cut off, while the others decide values.
 * 2. Some of the others crash, and lose their last batches. The rest are witnesses. These are cut
 *    off in turn, while the group decides other values.
 */
#include "disk.h"

enum phase { PHASE_IDLE, PHASE_DECIDE, PHASE_FORGOTTEN };

/**
 * struct episode - the state of the present run
 * @phase: enum phase
 * @until: tick at which the phase ends
 * @apart: the nodes that are cut off from the others
 * @batch: number of the next batch of each node when the episode began, by node id - 1
 * @rng: random numbers
 */
static struct episode {
	enum phase phase;
	uint32_t until;
	uint64_t apart;
	uint64_t batch[SIM_NODES];
	struct rng rng;
} episode;

void forget_start(struct sim *sim)
{
	episode = (struct episode){
		.until = 20,
		.rng = rng_named(sim->order->seed, STREAM_NODE, "forget"),
	};
}

/* Choose at least one and fewer than half of the nodes, but none in @except. */
static uint64_t choose_minority(const struct sim *sim, uint64_t except)
{
	const uint32_t most = max((sim->n_nodes - 1) / 2, 1U);
	uint32_t n = rng_chance(&episode.rng, 700) ? most : 1, tries;
	uint64_t nodes = 0;

	for (tries = 0; n && tries < 100; tries++) {
		const uint64_t node = BIT_ULL(rng_below(&episode.rng, sim->n_nodes));

		n -= !(node & (nodes | except));
		nodes |= node & ~except;
	}
	return nodes;
}

static void begin_episode(struct sim *sim)
{
	uint32_t i;

	episode.apart = choose_minority(sim, 0);
	for (i = 0; i < sim->n_nodes; i++)
		if (sim->node[i].up)
			episode.batch[i] = sim->node[i].disk->journal.ring.head.number;
}

/* Lose the batches of the episode, or flip a bit in the last one. */
static void lose_batches(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	const uint64_t head = d->journal.ring.head.number;
	const bool flips = rng_chance(&episode.rng, 250);
	uint64_t n = flips ? 1 : head - min(head, episode.batch[node->id - 1]);

	sim_note(sim, "the disk of node %u %s", node->id,
		 flips ? "damages the last batch" : "loses flushed writes");
	d->harmed = true;
	d->lost_tail = true;
	for (n = min_t(uint64_t, n, RECENT); n; n--) {
		const struct extent e = d->recent[(head - n) % RECENT];

		if (e.n && flips)
			disk_touch(d, e)[rng_below(&episode.rng, 200)] ^= 1;
		else if (e.n)
			memset(disk_touch(d, e), 0, (size_t)e.n * BLOCK);
	}
}

static void crash_and_forget(struct sim *sim)
{
	const uint64_t witnesses = choose_minority(sim, episode.apart);
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *node = &sim->node[i];

		if (!node->up || (witnesses | episode.apart) >> i & 1)
			continue;
		node_stop(sim, node);
		lose_batches(sim, node);
		node->wake_at = 0;
		node_start(sim, node, true);
	}
	episode.apart = witnesses;
}

static void next_phase(struct sim *sim)
{
	memset(sim->cut, 0, sizeof(sim->cut));
	switch (episode.phase) {
	case PHASE_IDLE:
		begin_episode(sim);
		episode.phase = PHASE_DECIDE;
		episode.until += (uint32_t)rng_between(&episode.rng, 2, 25);
		break;
	case PHASE_DECIDE:
		crash_and_forget(sim);
		episode.phase = PHASE_FORGOTTEN;
		episode.until += (uint32_t)rng_between(&episode.rng, 10, 70);
		break;
	default:
		episode.apart = 0;
		episode.phase = PHASE_IDLE;
		episode.until += (uint32_t)rng_between(&episode.rng, 20, 400);
	}
}

/* Called at each tick of fault.c until the faults stop, after the faults of the links. */
void forget_tick(struct sim *sim)
{
	uint32_t i;

	if (sim->ticks >= episode.until)
		next_phase(sim);
	for (i = 0; i < sim->n_nodes; i++)
		sim->cut[i] |= episode.apart >> i & 1 ? ~episode.apart : episode.apart;
}
