// SPDX-License-Identifier: GPL-2.0
/* The timers, disks and links of a scene of latency. */
#include "latency.h"

#define SLACK	500	/* us, as in kmod/group/timer.c */

/*
 * Get the time of the next tick, as paxos_timer_arm() sets it. A timer uses all of its slack unless
 * another timer of the host expires meanwhile, which here happens to half of the ticks.
 */
uint64_t hosts_tick_time(struct sim *sim, struct sim_node *node, uint64_t deadline)
{
	const uint64_t now = node_ms(sim, node);
	const uint64_t ms = sim->now / 1000 + max(deadline, now + 1) - now;
	uint64_t other;

	if (node->tick_at && node->tick_at / 1000 <= ms)
		return node->tick_at;
	other = rng_below(&node->rng, 2 * SLACK);
	return 1000 * ms + min(other, SLACK);
}

uint64_t hosts_flush_time(const struct sim *sim, uint8_t node, uint64_t bytes, struct rng *rng)
{
	const struct sim_plan *plan = &sim->plan;
	const bool odd = plan->odd_disk && sim->bulk.leader &&
			 node == node_at_seat(sim, plan->odd_seat);
	const uint64_t mean = odd ? plan->odd_disk : plan->disk;
	const uint64_t spread = mean * plan->uneven / 100;
	const uint64_t transfer = plan->disk_rate ? bytes / plan->disk_rate : 0;

	return event_disk_stall(sim, node) + transfer +
	       rng_between(rng, mean - spread, mean + spread);
}

/*
 * Does the link lose its next datagram? Like the overflow of a queue, a burst ends after a round
 * trip. Its further datagrams replace later losses, so that the link keeps its rate of loss.
 */
bool hosts_lose(struct sim *sim, uint8_t from, uint8_t to, struct rng *rng)
{
	struct sim_burst *burst = &sim->burst[from - 1][to - 1];

	if (!sim->bulk.leader)
		return false;
	burst->owed += rng_chance(rng, (uint32_t)sim->plan.loss);
	if (burst->owed > 0) {
		burst->left = sim->plan.burst;
		burst->until = sim->now + 2 * sim->plan.delay;
	}
	if (!burst->left || sim->now >= burst->until)
		return false;
	burst->left--;
	burst->owed--;
	return true;
}
