// SPDX-License-Identifier: GPL-2.0
/*
 * The core keeps some times and counts in 32 bits, which wrap after hours or weeks. With the knob
 * "wrap", a run begins just before they do, or before they would turn negative as signed numbers.
 */
#include "sim.h"

/* Draw the time in ms that a node's clock shows when the run begins. */
uint64_t wrap_origin(const struct sim *sim, struct sim_node *node)
{
	const uint64_t ms = rng_below(&node->rng, 1000000);

	return sim->plan.wrap ? BIT_ULL(sim->plan.wrap) - 500 - ms % 3000 : ms;
}

/* Only the differences between a flow's counts of bytes have a meaning. */
static void advance_flow(struct paxos_flow *f, uint32_t bytes)
{
	unsigned int i;

	f->sent += bytes;
	f->probes.marked += bytes;
	f->acked += bytes;
	f->cc.grown += bytes;
	f->share.sent += bytes;
	for (i = 0; i < f->probes.n; i++)
		f->probes.mark[i].sent += bytes;
}

/* Advance the counts of a node that has just started and added its members. */
void wrap_counts(const struct sim *sim, struct sim_node *node)
{
	const uint32_t edge = (uint32_t)BIT_ULL(sim->plan.wrap);
	uint8_t id;

	if (!sim->plan.wrap)
		return;
	node->core.survey.serial += edge - 3;
	for (id = 1; id <= sim->n_nodes; id++)
		advance_flow(&paxos_core_peer(&node->core, id)->flow, edge - (500U << id % 8));
}
