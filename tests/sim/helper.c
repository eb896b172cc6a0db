// SPDX-License-Identifier: GPL-2.0
/*
 * The simulated helper of a node. It gets a snapshot from a member and installs the snapshot's
 * base. A transfer takes time. So when the base arrives, the node may already have decided more
 * instances, restarted, or joined another group.
 *
 * It also keeps and compares hashes, as paxosctl does in peer/hashes.c and peer/compare.c. P21d
 */
#include <stdlib.h>

#include "check/history.h"
#include "logic/source.h"
#include "member/bootstrap.h"
#include "replica/catchup.h"
#include "sim.h"
#include "state/divergence.h"

/**
 * struct sim_hashes - the running hashes of trimmed instances
 * @born: &sim_node.born of the journal that has had them
 * @first: the lowest instance that is kept for each member, by node id - 1; 0 = none is
 * @at: by instance, 0 = not known
 */
struct sim_hashes {
	uint32_t born;
	uint64_t first[SIM_NODES];
	uint64_t at[SIM_INSTANCES + 1];
};

static void keep_hashes(struct sim *sim, struct sim_node *node, uint64_t to)
{
	const struct paxos_log *log = &node->core.log;
	struct sim_hashes *h = node->hashes;
	uint64_t s;
	uint32_t i;

	if (!h || h->born != node->born) {
		free(h);
		h = calloc(1, sizeof(*h));
		if (!h)
			abort();
		h->born = node->born;
		node->hashes = h;
	}
	for (i = 0; i < sim->n_nodes; i++) {
		const struct paxos_peer *peer = &node->core.peer[i];
		const uint64_t least = source_least_prefix(peer->prefix,
							   !paxos_core_hears(&node->core, peer));

		if (least && least >= log->trim)
			h->first[i] = 0;
		if (least < to && !h->first[i])
			h->first[i] = max(max(least, log->trim), 1ULL);
	}
	for (s = log->trim; s <= min_t(uint64_t, min(to, log->prefix), SIM_INSTANCES); s++)
		h->at[s] = paxos_log_hash(log, s);
}

/* @ev is a PAXOS_EVENT_TRIM. */
void helper_trim(struct sim *sim, struct sim_node *node, struct paxos_event *ev)
{
	keep_hashes(sim, node, ev->trim.to);
	node_step(sim, node, ev);
}

void helper_free(struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		free(sim->node[i].hashes);
}

/* Returns 0 if @source does not have its hash at @instance for @node. */
static uint64_t find_hash(const struct sim_node *source, const struct sim_node *node,
			  uint64_t instance)
{
	const struct paxos_log *log = &source->core.log;
	const struct sim_hashes *h = source->hashes;

	if (!instance || instance > log->prefix ||
	    memcmp(source->core.identity, node->core.identity, PAXOS_ID_BYTES))
		return 0;
	if (instance >= log->trim)
		return paxos_log_hash(log, instance);
	if (!h || h->born != source->born || !h->first[node->id - 1] || instance > SIM_INSTANCES)
		return 0;
	return instance >= h->first[node->id - 1] ? h->at[instance] : 0;
}

static bool answers(const struct sim *sim, const struct sim_node *node,
		    const struct sim_node *source)
{
	return source->up && source->wake_at <= sim->now && !links_cut(sim, node->id, source->id) &&
	       !links_cut(sim, source->id, node->id);
}

static uint32_t standing_of(const struct sim_node *node)
{
	return node->core.divergence.marked ? paxos_divergence_standing(&node->core) : 0;
}

static struct source_answer compare(struct sim *sim, struct sim_node *node, struct sim_node *source)
{
	const uint64_t prefix = node->core.log.prefix, hash = find_hash(source, node, prefix);
	const bool differs = hash != node->core.log.hash;
	struct paxos_event there = {
		.type = PAXOS_EVENT_COMPARED,
		.compared = { prefix, node->id, differs },
	};
	struct paxos_event here = there;

	here.compared.node = source->id;
	if (hash) {
		sim_note(sim, "node %u compares instance %llu with node %u: %s", node->id,
			 (unsigned long long)prefix, source->id, differs ? "differs" : "equal");
		node_step(sim, source, &there);
		node_step(sim, node, &here);
	}
	return (struct source_answer){
		.hashes = !hash ? HASHES_UNKNOWN : differs ? HASHES_DIFFER : HASHES_EQUAL,
		.standing = standing_of(source),
		.is_witness = paxos_divergence_matching(&source->core) & paxos_node_bit(node->id),
	};
}

/* Returns true if a member other than @source is marked. */
static bool compare_with_others(struct sim *sim, struct sim_node *node, struct sim_node *source)
{
	bool marked = false;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		struct sim_node *other = &sim->node[i];

		if (other != node && other != source && answers(sim, node, other))
			marked |= compare(sim, node, other).standing != 0;
	}
	return marked;
}

static bool is_fit(struct sim *sim, struct sim_node *node, struct sim_node *source,
		   bool asks_others)
{
	const struct paxos_core *core = &node->core;
	struct source_receiver self = { .prefix = core->log.prefix };
	struct source_answer answer;

	if (source == node || !answers(sim, node, source))
		return false;
	self.sees_mark = asks_others && compare_with_others(sim, node, source);
	answer = compare(sim, node, source);
	self.standing = standing_of(node);
	self.has_vote = paxos_core_voters_with_state(core) & paxos_core_self(core);
	return source_is_fit(&answer, &self);
}

static void note_copy(struct sim *sim, struct sim_node *node, const struct sim_node *source)
{
	struct paxos_event copy = { .type = PAXOS_EVENT_COPY };

	if (source->core.divergence.marked)
		node_step(sim, node, &copy);
}

static bool check_offer(struct sim *sim, struct sim_node *node, struct sim_node *source)
{
	if (!paxos_catchup_needs_snapshot(&node->core))
		return source_may_send(standing_of(source));
	if (!is_fit(sim, node, source, true))
		return false;
	note_copy(sim, node, source);
	return true;
}

static bool check_fetched(struct sim *sim, struct sim_node *node, uint64_t instance)
{
	const bool is_ahead = instance > node->core.log.prefix;

	if (!is_ahead && !node->core.divergence.marked)
		return true;
	if (!is_fit(sim, node, node->source, false))
		return false;
	if (is_ahead)
		note_copy(sim, node, node->source);
	return true;
}

/* Pick a random instance in the log of the member @source, and get the base for that instance. */
static void helper_fetch(struct sim *sim, struct sim_node *node, struct sim_node *source)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_GET_BASE, .base.bytes = &node->base };
	const struct paxos_log *log = &source->core.log;

	if (!log->prefix || !answers(sim, node, source) || !check_offer(sim, node, source))
		return;
	node->source = source;
	ev.base.number = rng_between(&node->helper, log->trim, log->prefix);
	node_step(sim, source, &ev);
}

static void helper_install(struct sim *sim, struct sim_node *node)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_SET_BASE,
		.base = { &node->base, be64_to_cpu(node->base.instance) },
	};
	int expected;

	if (!check_fetched(sim, node, ev.base.number)) {
		node->base.instance = 0;
		return;
	}
	expected = ev.base.number > node->core.log.prefix ? 0 : -EEXIST;
	if (memcmp(node->base.identity, node->core.identity, PAXOS_ID_BYTES))
		expected = -ESTALE;
	node_step(sim, node, &ev);
	sim_note(sim, "node %u installs a snapshot of instance %llu: %s", node->id,
		 (unsigned long long)ev.base.number, ev.why ? ev.why : "done");
	if (ev.error == -EAGAIN)
		return;
	if (ev.error != expected && !sim_is_unsafe(sim))
		sim_fail(sim, "order: node %u answers a snapshot with %d instead of %d", node->id,
			 ev.error, expected);
	node->base.instance = 0;
}

/*
 * As long as the fault "trim" is active, a helper also fetches and installs snapshots that its node
 * does not need. It does not in runs whose logs may diverge, because it would not compare first.
 */
void helper_tick(struct sim *sim, struct sim_node *node)
{
	if (!paxos_core_has_identity(&node->core))
		return;
	if (node->base.instance) {
		if (sim->calm || rng_chance(&node->helper, 300))
			helper_install(sim, node);
	} else if (paxos_catchup_needs_snapshot(&node->core) ||
		   (!sim->plan.forget && rng_chance(&node->helper, (uint32_t)sim->plan.trim))) {
		helper_fetch(sim, node, &sim->node[rng_below(&node->helper, sim->n_nodes)]);
	}
}
