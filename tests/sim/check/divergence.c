// SPDX-License-Identifier: GPL-2.0
/*
 * P21a to P21e, in runs with the knob "forget". The logs may then differ, so this checker keeps the
 * tree of all logs that any node has had. A difference must be reported, and no snapshot may
 * replace one side of it or add a vote to it.
 */
#include <stdlib.h>

#include "check.h"
#include "disk.h"
#include "state/divergence.h"

#define LIVES	64	/* incarnations in one run; a run with more is not checked any further */

/**
 * struct link - a decided prefix that some node has had
 * @instance: its last instance
 * @hash: its running hash
 * @lives: the incarnations that have had it, by their index in &struct tree
 * @before: the prefix that is one instance shorter, NULL = none
 * @rival: another prefix with this instance, NULL = none
 */
struct link {
	uint64_t instance;
	uint64_t hash;
	uint64_t lives;
	struct link *before;
	struct link *rival;
};

/* A hash in a HELLO that the receiver cannot compare yet; @prefix 0 = none. */
struct claim {
	uint64_t prefix;
	uint64_t hash;
	uint8_t incarnation[PAXOS_ID_BYTES];
};

/**
 * struct watched - what the checker knows of a node, as of its last step
 * @starts: see &sim_node.starts
 * @last: its decided prefix, NULL = it is empty
 * @marked: it must have the mark
 * @instance: it may serve only if a majority has had its log up to here
 * @record: the record with the mark
 * @batch: the batch that has made the mark durable, 0 = none
 * @change: see &paxos_grant.change
 * @disputed: @instance of the member whose snapshot is on its way, if that was marked; else 0
 * @claim: by node id - 1 of the sender
 */
struct watched {
	uint32_t starts;
	struct link *last;
	bool marked;
	uint64_t instance;
	uint64_t record;
	uint64_t batch;
	uint64_t change;
	uint64_t disputed;
	struct claim claim[SIM_NODES];
};

struct tree {
	struct link *at[SIM_INSTANCES + 1];
	uint64_t top;
	uint8_t life[LIVES][PAXOS_ID_BYTES];
	uint32_t n_lives;
	struct watched node[SIM_NODES];
};

void divergence_start(struct sim *sim)
{
	sim->tree = sim->plan.forget ? calloc(1, sizeof(*sim->tree)) : NULL;
	if (sim->plan.forget && !sim->tree)
		abort();
}

void divergence_free(struct sim *sim)
{
	struct link *link;
	uint64_t s;

	for (s = 1; sim->tree && s <= sim->tree->top; s++) {
		while ((link = sim->tree->at[s])) {
			sim->tree->at[s] = link->rival;
			free(link);
		}
	}
	free(sim->tree);
}

static bool is_watching(const struct sim *sim)
{
	return sim->tree && sim->tree->n_lives < LIVES;
}

/* Get the bit of an incarnation in &link.lives. */
static uint64_t life_of(struct tree *tree, const uint8_t incarnation[PAXOS_ID_BYTES])
{
	uint32_t i;

	for (i = 0; i < tree->n_lives; i++)
		if (!memcmp(tree->life[i], incarnation, PAXOS_ID_BYTES))
			return BIT_ULL(i);
	if (i == LIVES)
		return UINT64_MAX;
	memcpy(tree->life[tree->n_lives++], incarnation, PAXOS_ID_BYTES);
	return BIT_ULL(i);
}

static struct link *find_link(const struct tree *tree, const struct paxos_log *log, uint64_t s)
{
	struct link *link = tree->at[s];

	while (link && link->hash != paxos_log_hash(log, s))
		link = link->rival;
	return link;
}

/* Add the decided prefix of a node to the tree, and return it. */
static struct link *add_log(struct tree *tree, const struct paxos_core *core)
{
	const uint64_t life = life_of(tree, core->config.incarnation);
	const struct paxos_log *log = &core->log;
	struct link *last, *link;
	uint64_t s = log->prefix;

	while (!(last = find_link(tree, log, s)) && s > log->trim)
		s--;
	while (s++ < log->prefix) {
		link = malloc(sizeof(*link));
		if (!link)
			abort();
		*link = (struct link){ s, paxos_log_hash(log, s), 0, last, tree->at[s] };
		tree->at[s] = link;
		last = link;
	}
	tree->top = max(tree->top, log->prefix);
	for (link = last; link && !(link->lives & life); link = link->before)
		link->lives |= life;
	return last;
}

static const struct link *link_at(const struct link *link, uint64_t instance)
{
	while (link && link->instance > instance)
		link = link->before;
	return link;
}

static bool conflict(const struct link *a, const struct link *b)
{
	return a && b && link_at(a, b->instance) != link_at(b, a->instance);
}

static bool has_had(struct tree *tree, const struct watched *w, const uint8_t *incarnation)
{
	const struct link *link = link_at(w->last, w->instance);

	return !link || link->lives & life_of(tree, incarnation);
}

static bool has_majority(struct tree *tree, const struct sim_node *node)
{
	const struct paxos_membership *m = &node->core.membership;
	uint32_t i, n = 0;

	for (i = 0; i < m->options.quorum.voters; i++)
		n += has_had(tree, &tree->node[node->id - 1], m->voter[i].incarnation);
	return 2 * n > m->options.quorum.voters;
}

/* A start has written one batch, so the journal had those below its head, less one. */
static void note_start(struct watched *w, const struct sim_node *node)
{
	const bool survives = w->batch && node->born <= w->starts &&
			      w->batch < node->disk->journal.ring.head.number - 1;

	*w = (struct watched){
		.starts = node->starts,
		.marked = survives || node->core.divergence.marked,
		.instance = node->core.log.prefix,
		.batch = survives ? w->batch : 0,
	};
}

static void expect_mark(struct watched *w, const struct sim_node *node, uint64_t instance)
{
	if (w->marked)
		return;
	w->marked = true;
	w->instance = instance;
	w->record = node->core.record;
}

static void compare_claim(struct watched *w, const struct sim_node *node, const struct claim *c)
{
	const struct paxos_log *log = &node->core.log;

	if (c->prefix && c->prefix >= log->trim && paxos_log_hash(log, c->prefix) != c->hash)
		expect_mark(w, node, c->prefix);
}

static void take_hello(struct watched *w, const struct sim_node *node,
		       const struct paxos_header *header, const struct paxos_msg *msg)
{
	struct claim *kept = &w->claim[header->sender - 1];
	struct claim c = { .prefix = msg->hello.prefix, .hash = msg->hello.hash };

	memcpy(c.incarnation, header->incarnation, PAXOS_ID_BYTES);
	if (c.prefix <= node->core.log.prefix)
		compare_claim(w, node, &c);
	else if (!kept->prefix || c.prefix <= kept->prefix)
		*kept = c;
}

static void check_claims(struct watched *w, const struct sim_node *node)
{
	const struct paxos_core *core = &node->core;
	uint32_t i;

	for (i = 0; i < SIM_NODES; i++) {
		struct claim *c = &w->claim[i];

		if (memcmp(core->peer[i].incarnation, c->incarnation, PAXOS_ID_BYTES) ||
		    memcmp(core->peer[i].identity, core->identity, PAXOS_ID_BYTES))
			c->prefix = 0;
		if (c->prefix > core->log.prefix)
			continue;
		compare_claim(w, node, c);
		c->prefix = 0;
	}
}

static void check_service(struct sim *sim, const struct sim_node *node, const char *what)
{
	if (sim->tree->node[node->id - 1].marked && !has_majority(sim->tree, node))
		sim_fail(sim, "divergence: node %u %s, but no majority has had its log", node->id,
			 what);
}

/* The leader has proposed to give a voter its vote back. */
static void check_return(struct sim *sim, const struct sim_node *node)
{
	const struct paxos_membership *m = &node->core.membership;
	const struct watched *w = &sim->tree->node[node->id - 1];
	uint32_t i;

	check_service(sim, node, "gives a vote back");
	for (i = 0; i < m->options.quorum.voters; i++) {
		const uint8_t *now = node->core.peer[m->voter[i].node - 1].incarnation;

		if (m->voter[i].node != node->id &&
		    memcmp(now, m->voter[i].incarnation, PAXOS_ID_BYTES) &&
		    has_had(sim->tree, w, now))
			return;
	}
	if (w->marked)
		sim_fail(sim, "divergence: node %u gives a vote to another log", node->id);
}

static void check_requests(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	struct watched *w = &sim->tree->node[node->id - 1];

	if (!ev->error && (ev->type == PAXOS_EVENT_SUBMIT || ev->type == PAXOS_EVENT_CHANGE))
		check_service(sim, node, "takes a value");
	if (ev->type == PAXOS_EVENT_TICK && node->core.grant.change > w->change)
		check_return(sim, node);
	w->change = node->core.grant.change;
}

/* P21d: @node has made a snapshot for another node. */
static void check_source(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	const struct watched *w = &sim->tree->node[node->id - 1];
	uint32_t i;

	check_service(sim, node, "sends a snapshot");
	for (i = 0; i < sim->n_nodes; i++)
		if (ev->base.bytes == &sim->node[i].base)
			sim->tree->node[i].disputed = w->marked ? w->instance : 0;
}

/* P21d, P21e: @node has installed a snapshot, and had the log @before. */
static void check_copy(struct sim *sim, struct sim_node *node, const struct link *before)
{
	const struct watched *w = &sim->tree->node[node->id - 1];
	const struct paxos_core *core = &node->core;

	if (conflict(before, w->last))
		sim_fail(sim, "divergence: a snapshot replaces the other log of node %u", node->id);
	else if (w->disputed && !core->divergence.copied)
		sim_fail(sim, "divergence: node %u does not know that it is a copy", node->id);
	else if (w->disputed > (before ? before->instance : 0) && core->state == PAXOS_STATE_VOTING)
		sim_fail(sim, "divergence: a snapshot makes node %u a witness", node->id);
}

static void event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	const struct paxos_core *core = &node->core;
	const struct paxos_barrier *b;
	struct link *before;
	struct watched *w;

	if (!is_watching(sim) || !paxos_core_has_identity(core) || core->log.prefix > SIM_INSTANCES)
		return;
	w = &sim->tree->node[node->id - 1];
	if (w->starts != node->starts)
		note_start(w, node);
	check_requests(sim, node, ev);
	before = w->last;
	w->last = add_log(sim->tree, core);
	check_claims(w, node);
	if (ev->type == PAXOS_EVENT_MESSAGE && ev->message.msg->type == PAXOS_WIRE_HELLO &&
	    ev->reason == PAXOS_REASON_OK &&
	    !memcmp(ev->message.header->identity, core->identity, PAXOS_ID_BYTES))
		take_hello(w, node, ev->message.header, ev->message.msg);
	if (ev->type == PAXOS_EVENT_COMPARED && !ev->error && ev->compared.differs)
		expect_mark(w, node, ev->compared.instance);
	if (ev->type == PAXOS_EVENT_COPY)
		expect_mark(w, node, core->log.prefix);
	if (ev->type == PAXOS_EVENT_GET_BASE && !ev->error)
		check_source(sim, node, ev);
	if (ev->type == PAXOS_EVENT_SET_BASE && !ev->error)
		check_copy(sim, node, before);
	if (w->marked && !core->divergence.marked)
		sim_fail(sim, "divergence: node %u lacks the mark for instance %llu", node->id,
			 (unsigned long long)w->instance);
	if (w->marked && !w->batch && ev->type == PAXOS_EVENT_DURABLE && core->durable >= w->record)
		w->batch = node->disk->journal.ring.head.number - 1;
	for (b = sim->outbox.barriers; b; b = b->next)
		if (b->done)
			check_service(sim, node, "ends a barrier");
	sim->reported |= w->marked;
}

static void note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	struct watched *w;

	if (!is_watching(sim) || note->type != PAXOS_NOTE_ALARM)
		return;
	w = &sim->tree->node[node->id - 1];
	if (note->reason == PAXOS_ALARM_DISAGREEMENT)
		expect_mark(w, node, note->instance);
	if (note->reason == PAXOS_ALARM_DIVERGENCE && !w->marked)
		sim_fail(sim, "divergence: node %u raises an alarm without a cause", node->id);
}

static bool is_in_touch(const struct sim_node *a, const struct sim_node *b)
{
	return a->up && b->up && paxos_core_has_identity(&a->core) &&
	       !memcmp(a->core.identity, b->core.identity, PAXOS_ID_BYTES) &&
	       (a == b || paxos_core_hears(&a->core, &a->core.peer[b->id - 1]));
}

static void check_last_state(struct sim *sim, const struct sim_node *node)
{
	const struct watched *all = sim->tree->node, *w = &all[node->id - 1];
	const struct paxos_core *core = &node->core;
	uint32_t i, same = 0;

	for (i = 0; i < sim->n_nodes; i++) {
		const struct sim_node *other = &sim->node[i];
		const uint64_t prefix = other->core.log.prefix;

		if (!is_in_touch(node, other))
			continue;
		if (conflict(w->last, all[i].last) && !core->divergence.marked &&
		    prefix >= core->log.trim && prefix <= core->log.prefix)
			sim_fail(sim, "divergence: node %u does not report the other log of node %u",
				 node->id, other->id);
		same += w->last == all[i].last &&
			history_names(&core->membership, other->id, other->core.config.incarnation);
	}
	if (2 * same > core->membership.options.quorum.voters &&
	    core->log.prefix >= core->divergence.instance && !paxos_divergence_serves(core))
		sim_fail(sim, "divergence: node %u has the majority's log, but does not serve",
			 node->id);
}

static void end(struct sim *sim)
{
	uint32_t i;

	for (i = 0; is_watching(sim) && i < sim->n_nodes; i++)
		check_last_state(sim, &sim->node[i]);
}

const struct checker checker_divergence = {
	.name = "divergence",
	.event = event,
	.note = note,
	.end = end,
};
