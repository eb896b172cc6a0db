// SPDX-License-Identifier: GPL-2.0
/*
 * Damage: a bit of a value flips in a node's memory. That node is allowed to go on using the
 * damaged bytes, because it does not check a value's digest each time it reads the value. But the
 * damage must not spread: no other node may store the damaged bytes.
 */
#include <stdlib.h>

#include "sim.h"

/**
 * struct sim_damage - a flipped bit
 * @node: node whose memory was damaged
 * @starts: value of &sim_node.born when the bit flipped
 * @client: client of the damaged value
 * @sequence: sequence of the damaged value
 * @offset: offset of the damaged byte
 * @bit: mask of the flipped bit
 */
struct sim_damage {
	uint8_t node;
	uint32_t starts;
	uint64_t client;
	uint64_t sequence;
	uint32_t offset;
	uint8_t bit;
};

/*
 * This struct picks one value at random from the values that are passed to offer(). The probability
 * of each value is proportional to its weight.
 */
struct draw {
	struct rng *rng;
	uint64_t weight;
	struct paxos_value *value;
};

static void offer(struct draw *draw, struct paxos_value *value, uint32_t weight)
{
	if (!value || !value->length)
		return;
	draw->weight += weight;
	if (rng_below(draw->rng, draw->weight) < weight)
		draw->value = value;
}

/*
 * Pick a value in the node's memory. Only a few values are above the decided prefix or still wait
 * for an instance. Give these values a higher weight, because otherwise they would rarely be
 * picked.
 */
static struct paxos_value *draw_value(const struct sim_node *node, struct rng *rng)
{
	const struct paxos_log *log = &node->core.log;
	struct draw draw = { .rng = rng };
	const struct paxos_submission *s;
	const struct paxos_proposal *p;
	const struct paxos_arrival *a;
	uint64_t i;

	for (i = log->trim + 1; i <= log->top; i++) {
		const struct paxos_slot *slot = paxos_log_find(log, i);
		const uint32_t weight = i > log->prefix ? 20 : 1;

		if (!slot)
			continue;
		offer(&draw, slot->vval, weight);
		offer(&draw, slot->chosen, weight);
		offer(&draw, slot->reassembly.value, weight);
	}
	for (s = node->core.submissions.oldest; s; s = s->younger)
		offer(&draw, s->value, 20);
	for (p = node->core.proposals; p; p = p->next)
		offer(&draw, p->value, 20);
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		for (a = node->core.intake[i].first; a; a = a->next)
			offer(&draw, a->bytes.value, 20);
	return draw.value;
}

static bool has_intact(const struct sim_node *node, uint64_t instance, const struct paxos_vid *id)
{
	const struct paxos_slot *slot = paxos_log_find(&node->core.log, instance);
	struct paxos_value *value = slot ? paxos_log_value(slot, id) : NULL;

	return value && paxos_value_is_intact(value, node->core.descent.origin);
}

static bool holds(const struct paxos_slot *slot, const struct paxos_value *value)
{
	return slot && (slot->vval == value || slot->chosen == value);
}

/*
 * May a bit of this value flip? A value in a slot might be the chosen value. If no intact copy of a
 * chosen value were left, nothing more could be decided. So flip a bit of such a value only if
 * another node has an intact copy. Runs with the knob "doom" check only safety, so they need no
 * intact copy.
 */
static bool may_strike(const struct sim *sim, const struct sim_node *node,
		       const struct paxos_value *value)
{
	const struct paxos_log *log = &node->core.log;
	uint64_t s;
	uint32_t i;

	for (s = log->trim + 1; s <= log->top && !holds(paxos_log_find(log, s), value); s++)
		;
	if (s > log->top || sim->plan.doom)
		return true;
	for (i = 0; i < sim->n_nodes; i++) {
		const struct sim_node *peer = &sim->node[i];

		if (peer != node && peer->up && has_intact(peer, s, &value->id))
			return true;
	}
	return false;
}

void damage_strike(struct sim *sim, struct sim_node *node, struct rng *rng)
{
	struct paxos_value *value = node->up ? draw_value(node, rng) : NULL;
	struct sim_damage *d;
	uint8_t *bytes;

	if (!value || !may_strike(sim, node, value))
		return;
	sim->damage = realloc(sim->damage, (sim->n_damages + 1) * sizeof(*sim->damage));
	if (!sim->damage)
		abort();
	d = &sim->damage[sim->n_damages++];
	*d = (struct sim_damage){
		.node = node->id,
		.starts = node->born,
		.client = value->id.client,
		.sequence = value->id.sequence,
		.offset = (uint32_t)rng_below(rng, value->length),
		.bit = (uint8_t)(1 << rng_below(rng, 8)),
	};
	bytes = paxos_value_fragment(value, d->offset / PAXOS_WIRE_FRAGMENT_SIZE);
	bytes[d->offset % PAXOS_WIRE_FRAGMENT_SIZE] ^= d->bit;
	sim_note(sim, "a bit flips in value %llu/%llu at node %u (flip:%u)",
		 (unsigned long long)d->client, (unsigned long long)d->sequence, node->id,
		 sim->ticks);
}

/*
 * @have is a copy of a value's bytes from the node's memory, and @want has the correct bytes. In
 * @have, restore those bits that the simulator has flipped at this node.
 */
void damage_undo(const struct sim *sim, const struct sim_node *node, const struct paxos_vid *id,
		 uint8_t *have, const uint8_t *want)
{
	size_t i;

	for (i = 0; i < sim->n_damages; i++) {
		const struct sim_damage *d = &sim->damage[i];

		if (d->node == node->id && d->starts == node->born && d->client == id->client &&
		    d->sequence == id->sequence && (have[d->offset] ^ want[d->offset]) & d->bit)
			have[d->offset] ^= d->bit;
	}
}

static bool is_within_reach(const struct sim *sim, uint8_t from, const struct sim_node *peer)
{
	return peer->up && !links_cut(sim, peer->id, from) && !links_cut(sim, from, peer->id);
}

/*
 * To decide its next instance, the node needs an intact copy of one particular value. If a
 * reachable node knows the chosen value, that value is needed. Otherwise the needed value is the
 * one in the vote with the highest ballot. Returns true if no reachable node has an intact copy.
 */
static bool is_stuck(const struct sim *sim, const struct sim_node *node)
{
	const uint64_t instance = node->core.log.prefix + 1;
	const struct paxos_vid *id = NULL;
	uint64_t ballot = 0;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		const struct sim_node *peer = &sim->node[i];
		const struct paxos_slot *slot = paxos_log_find(&peer->core.log, instance);

		if (!is_within_reach(sim, node->id, peer))
			continue;
		if (slot && slot->chosen) {
			id = &slot->chosen->id;
			ballot = UINT64_MAX;
		} else if (slot && slot->vval && slot->vbal > ballot) {
			id = &slot->vval->id;
			ballot = slot->vbal;
		}
	}
	for (i = 0; id && i < sim->n_nodes; i++)
		if (is_within_reach(sim, node->id, &sim->node[i]) &&
		    has_intact(&sim->node[i], instance, id))
			return false;
	return id;
}

static bool keeps_damaged_change(const struct paxos_core *core)
{
	const struct paxos_change *c;

	for (c = core->kept; c < core->kept + PAXOS_BASE_CHANGES; c++)
		if (c->value && !paxos_value_is_intact(c->value, core->descent.origin))
			return true;
	return false;
}

/*
 * Does the node need a snapshot that no member can make? When a member trims its log, it keeps the
 * last changes of the membership, because a snapshot must contain them. If one of these changes is
 * damaged, the member cannot make a snapshot. Returns true if some reachable members have trimmed
 * the node's next instance, and each of these members keeps a damaged change.
 */
static bool lacks_change(const struct sim *sim, const struct sim_node *node)
{
	bool damaged = false;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		const struct paxos_core *core = &sim->node[i].core;

		if (core->log.trim <= node->core.log.prefix ||
		    !is_within_reach(sim, node->id, &sim->node[i]))
			continue;
		if (!keeps_damaged_change(core))
			return false;
		damaged = true;
	}
	return damaged;
}

bool damage_is_final(const struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes && sim->n_damages; i++)
		if (sim->node[i].up &&
		    (is_stuck(sim, &sim->node[i]) || lacks_change(sim, &sim->node[i])))
			return true;
	return false;
}
