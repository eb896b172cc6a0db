// SPDX-License-Identifier: GPL-2.0
/*
 * Counts the datagrams of a scene, and those that only a loss would justify. It judges by what a
 * link has carried before, and trusts no flag or counter of the sender.
 */
#include "latency.h"

#define MEMORY	32768	/* contents that are remembered; a new one may replace an old one */

static uint64_t carried[MEMORY];

static struct link {
	uint64_t values_at;	/* time of the last datagram with values */
	uint64_t due[2];	/* time of the next regular HEARTBEAT and HELLO */
	uint64_t extra[2];	/* number or nonce of the last extra one */
} links[SIM_NODES][SIM_NODES];

void repeats_start(void)
{
	memset(carried, 0, sizeof(carried));
	memset(links, 0, sizeof(links));
}

static bool was_carried(uint64_t channel, uint64_t name, uint64_t part)
{
	const uint64_t hash = rng_stream(channel, name, part).state;
	const bool known = carried[hash % MEMORY] == hash;

	carried[hash % MEMORY] = hash;
	return known;
}

static bool repeats_entries(uint64_t channel, const struct paxos_msg *msg)
{
	const uint32_t index = msg->type == PAXOS_WIRE_FRAGMENT ? msg->fragment.index : 0;
	bool all = msg->n_entries;
	uint16_t i;

	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];

		all &= was_carried(channel, e->id.client << 32 | e->id.sequence,
				   e->instance << 32 | index << 16 | (e->part ? e->offset : 0));
	}
	return all;
}

/*
 * A probe is extra if a timer sends it without values, and ahead of the regular ones. A regular one
 * may be early by one period, because a trim or a late tick shifts the schedule.
 */
static bool is_extra_probe(struct sim *sim, uint8_t from, uint8_t to, bool hello, uint64_t number)
{
	const struct sim_node *node = sim_node(sim, from);
	const uint64_t period = 1000 * (hello ? PAXOS_HELLO_SOON_MS : node->core.config.heartbeat);
	struct link *link = &links[from - 1][to - 1];
	const bool ticks = !node->tick_at;

	if (!ticks || link->values_at == sim->now)
		return false;
	if (sim->now + period < link->due[hello]) {
		link->extra[hello] = number;
		return true;
	}
	link->due[hello] = max(link->due[hello], sim->now) + period;
	return false;
}

static bool answers_extra_probe(uint8_t from, uint8_t to, bool hello, uint64_t number)
{
	uint64_t *extra = &links[to - 1][from - 1].extra[hello];

	if (!number || number != *extra)
		return false;
	*extra = 0;
	return true;
}

static bool is_repeat(struct sim *sim, uint8_t from, uint8_t to, const struct paxos_msg *msg)
{
	const uint64_t channel = msg->type << 16 | from << 8 | to;

	switch (msg->type) {
	case PAXOS_WIRE_LEARN:
	case PAXOS_WIRE_VALUES:
	case PAXOS_WIRE_FETCH:
		return true;
	case PAXOS_WIRE_BARRIER:
		return was_carried(channel, msg->barrier.number, msg->barrier.answer);
	case PAXOS_WIRE_HEARTBEAT:
		if (msg->heartbeat.answer)
			return answers_extra_probe(from, to, false, msg->heartbeat.number);
		return is_extra_probe(sim, from, to, false, msg->heartbeat.number);
	case PAXOS_WIRE_HELLO:
		return answers_extra_probe(from, to, true, msg->hello.echo) ||
		       is_extra_probe(sim, from, to, true, msg->hello.nonce);
	case PAXOS_WIRE_ACCEPTED:
		return repeats_entries(channel, msg);
	case PAXOS_WIRE_SUBMIT:
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_FRAGMENT:
		/* The leader answers a SUBMIT only after a gap or a repeat, or if it is full. */
		if (msg->type == PAXOS_WIRE_SUBMIT && msg->submit.answer)
			return !msg->submit.full;
		links[from - 1][to - 1].values_at = sim->now;
		return repeats_entries(channel, msg);
	default:
		return false;
	}
}

void repeats_count(struct sim *sim, uint8_t from, uint8_t to, const struct paxos_msg *msg)
{
	struct latency_result *result = sim->latency;
	bool repeat;

	if (!sim->bulk.leader || !sim_node(sim, to)->up)
		return;
	repeat = is_repeat(sim, from, to, msg);
	if (!result->begun)
		return;
	result->sent[msg->type]++;
	result->repeats[msg->type] += repeat;
	if (repeat)
		trace_message(sim, from, to, msg, " -- leaves as a repeat");
}
