// SPDX-License-Identifier: GPL-2.0
/*
 * Links with a rate. Each host has one interface, whose queue is shared by the datagrams to all
 * peers (knob "rate"). One node may also sit behind a slower link, whose queue is in a switch, out
 * of the senders' sight (knob "slow"). Both queues are FIFOs that drop what does not fit.
 */
#include "sim.h"

/* @leaves is set to the time when the last bit has left. Returns false if the queue is full. */
static bool enqueue(struct sim *sim, struct sim_port *port, uint64_t mbit, uint16_t len,
		    uint64_t *leaves)
{
	const uint64_t bytes = len + SIM_HEADERS, now = 1000 * sim->now;
	const uint64_t wait = max(port->free_at, now) - now;

	port->offered += bytes;
	*leaves = sim->now;
	if (!mbit || sim->unlimited)
		return true;
	if (wait * mbit / 8000 + bytes > sim->plan.queue) {
		port->dropped += bytes;
		return false;
	}
	port->longest = max(port->longest, wait / 1000);
	port->free_at = now + wait + bytes * 8000 / mbit;
	*leaves = DIV_ROUND_UP(port->free_at, 1000);
	return true;
}

/* Get what the core of @node may know of its host's queue, see &paxos_flows.queued. */
const uint32_t *port_queued(struct sim *sim, uint8_t node)
{
	struct sim_held *h = &sim->held[node - 1];

	if (!sim->plan.local || !sim->plan.rate)
		return NULL;
	for (; h->head != h->tail && h->datagram[h->head % SIM_HELD].leaves <= sim->now; h->head++)
		h->count[h->datagram[h->head % SIM_HELD].to - 1]--;
	return h->count;
}

/* TCP keeps a few large packets in its host's queue, and adds one whenever one has left. */
static void enqueue_rival(struct sim *sim, struct sim_port *port)
{
	const size_t n = ARRAY_SIZE(port->rival);

	while (port->rival[0] <= 1000 * sim->now) {
		port->free_at = max(port->free_at, port->rival[0] ?: 1000 * sim->now) +
				sim->plan.rival / n * 8000 / sim->plan.rate;
		memmove(port->rival, port->rival + 1, (n - 1) * sizeof(port->rival[0]));
		port->rival[n - 1] = port->free_at;
	}
}

bool port_send(struct sim *sim, uint8_t from, uint8_t to, uint16_t len, uint64_t *leaves)
{
	struct sim_held *h = &sim->held[from - 1];

	if (sim->plan.rival >= 1000 && sim->plan.rate && !sim->unlimited &&
	    from == sim->bulk.leader)
		enqueue_rival(sim, &sim->port[from - 1]);
	if (!enqueue(sim, &sim->port[from - 1], sim->plan.rate, len, leaves))
		return false;
	if (port_queued(sim, from) && h->tail - h->head < SIM_HELD) {
		h->datagram[h->tail % SIM_HELD].leaves = *leaves;
		h->datagram[h->tail++ % SIM_HELD].to = to;
		h->count[to - 1]++;
	}
	return true;
}

/* Returns true if the slow link has dropped the datagram, or will deliver it later. */
bool port_holds(struct sim *sim, struct sim_event *event)
{
	struct sim_event later = *event;

	if (event->to != sim->slow_node || event->passed || !sim->plan.slow || sim->unlimited)
		return false;
	if (!enqueue(sim, &sim->slow_port, sim->plan.slow, event->len, &later.at)) {
		sim_note(sim, "%u -> %u %u bytes -- the queue of the slow link is full",
			 event->from, event->to, event->len);
		return true;
	}
	later.passed = true;
	queue_push(sim, later);
	event->bytes = NULL;
	return true;
}
