// SPDX-License-Identifier: GPL-2.0
/*
 * A client is a simulated program that proposes values at a node. It uses the proposer of
 * libpaxosnl. Like a netlink message, a note reaches the client after a delay, and may be lost.
 */

#include <stdlib.h>

#include "latency/latency.h"
#include "sim.h"

#define VALUE_TIMEOUT	20000000	/* microseconds until a client gives up on a value */
#define OPEN_BEFORE	100		/* deciding this many instances may take VALUE_TIMEOUT */

/* The bytes of a value follow from its client and sequence, so every checker can compute them. */
uint32_t client_value(const struct sim *sim, uint64_t client, uint64_t sequence,
		      uint8_t *bytes)
{
	static const uint32_t lengths[] = { 0, 1, 64, 200, 1000, 1024, 1025, 2048, 5000, 32768 };
	static const uint32_t longer[] = { 1025, 2048, 5000, 12000, 32768 };
	struct rng rng = { .state = client * 1000003 + sequence };
	uint32_t length = (uint32_t)rng_below(&rng, 100);
	uint64_t word;
	uint32_t i;

	if (rng_chance(&rng, 250))
		length = lengths[rng_below(&rng, ARRAY_SIZE(lengths))];
	/*
	 * The programs in ranger.c, rogue.c and submitter.c have ids of SIM_OTHERS or higher. They
	 * are meant to fill logs and windows, so half of their values are long. With the knob
	 * "rush" there are many more values, so only a few need to be long.
	 */
	if (client >= SIM_OTHERS && rng_chance(&rng, sim->plan.rush ? 5 : 500))
		length = longer[rng_below(&rng, ARRAY_SIZE(longer))];
	if (client >= SIM_SUBMITTERS && sim->plan.length)
		length = (uint32_t)sim->plan.length;
	if (is_timed(sim) && flood_owns(client))
		length = (uint32_t)sim->plan.bulk_length;
	length = min_t(uint32_t, length, sim->plan.bytes);
	length = story_length(sim, client, sequence, length);
	if (!bytes)
		return length;
	/* All 8-byte words of a value differ, so that the checkers notice a misplaced fragment. */
	word = rng_next(&rng);
	for (i = 0; i + sizeof(word) <= length; i += sizeof(word), word += 0x9e3779b97f4a7c15)
		memcpy(bytes + i, &word, sizeof(word));
	memcpy(bytes + i, &word, length - i);
	return length;
}

bool client_proposed(const struct sim *sim, uint64_t client, uint64_t sequence)
{
	uint32_t i;

	for (i = 0; i < sim->n_clients; i++)
		if (sim->client[i].id == client)
			return sequence && sequence <= sim->client[i].sequence;
	return candidate_proposed(sim, client, sequence) || lie_proposed(sim, client, sequence) ||
	       ranger_proposed(sim, client, sequence) || rogue_proposed(sim, client, sequence) ||
	       submitter_proposed(sim, client, sequence) || bulk_proposed(sim, client, sequence);
}

/* Free the proposals that a DROP or DROP_OWNER event has returned. */
void client_free(struct paxos_event *ev)
{
	while (ev->dropped) {
		struct paxos_proposal *p = ev->dropped;

		ev->dropped = p->next;
		free(p);
	}
}

/* Get a ballot from the node. Returns false if the node refuses. */
bool client_hand_out(struct sim *sim, struct sim_node *node, struct paxos_event *ev,
		     uint64_t owner)
{
	ev->hand_out.proposal = calloc(1, sizeof(*ev->hand_out.proposal));
	if (!ev->hand_out.proposal)
		abort();
	ev->hand_out.owner = owner;
	node_step(sim, node, ev);
	if (!ev->error)
		return true;
	free(ev->hand_out.proposal);
	return false;
}

/* Make a client's value in the pool of the node. Returns NULL if the pool is empty. */
struct paxos_value *client_make(const struct sim *sim, struct sim_node *node, uint64_t client,
				uint64_t sequence)
{
	static uint8_t bytes[PAXOS_VALUE_MAX];
	uint32_t length = client_value(sim, client, sequence, bytes);
	struct paxos_value *value;

	value = paxos_value_alloc(&node->pool, length, PAXOS_KIND_VALUE, NULL);
	if (!value)
		return NULL;
	value->id.client = client;
	value->id.sequence = sequence;
	paxos_value_write(value, 0, bytes, length);
	value->id.digest = paxos_value_digest(value, node->core.descent.origin);
	return value;
}

static void perform(struct sim *sim, struct sim_client *client, struct proposer_outbox *out);

static void feed(struct sim *sim, struct sim_client *client, const struct proposer_event *event)
{
	struct proposer_outbox out;

	proposer_step(&client->proposer, sim->now, event, &out);
	perform(sim, client, &out);
}

static void fail(struct sim *sim, struct sim_client *client, enum proposer_action_type type,
		 int error)
{
	feed(sim, client, &(struct proposer_event){
		.type = proposer_failure(&client->proposer, type, error),
	});
}

static bool get(struct sim *sim, struct sim_client *client, uint64_t above)
{
	struct sim_node *node = sim_node(sim, client->node);
	struct paxos_event ev = { .type = PAXOS_EVENT_HAND_OUT };
	struct proposer_event got = { .type = PROPOSER_BALLOT };

	ev.hand_out.above = above;
	if (!client_hand_out(sim, node, &ev, client->id)) {
		got.type = proposer_failure(&client->proposer, PROPOSER_GET, ev.error);
	} else {
		trace_ballot(sim, client, "has", ev.ballot);
		got.ballot.ballot = ev.ballot;
		got.ballot.next = ev.instance;
		got.ballot.voters = node->core.membership.options.quorum.voters;
		got.ballot.quorum_1 = node->core.membership.options.quorum.phase_1;
		got.ballot.quorum_2 = node->core.membership.options.quorum.phase_2;
		got.ballot.quorum_fast = node->core.membership.options.quorum.fast;
	}
	feed(sim, client, &got);
	return true;
}

static bool do_accept(struct sim *sim, struct sim_client *client,
		      const struct proposer_action *action)
{
	struct sim_node *node = sim_node(sim, client->node);
	struct paxos_event ev = { .type = PAXOS_EVENT_ACCEPT };
	struct paxos_value *value = NULL;

	ev.accept.owner = client->id;
	ev.accept.ballot = action->ballot;
	ev.accept.instance = action->instance;
	if (action->type == PROPOSER_ACCEPT) {
		value = client_make(sim, node, client->id, client->sequence);
		if (!value) {
			feed(sim, client, &(struct proposer_event){ .type = PROPOSER_FAILED });
			return true;
		}
		ev.accept.value = value;
	} else {
		ev.accept.id.client = action->value.client;
		ev.accept.id.sequence = action->value.sequence;
		ev.accept.id.digest = action->value.digest;
	}
	node_step(sim, node, &ev);
	paxos_value_put(value);
	client->error = ev.error;
	if (!ev.error && action->type == PROPOSER_ACCEPT)
		seen_send(sim, client);
	if (!ev.error)
		return false;
	fail(sim, client, action->type, ev.error);
	return true;
}

static bool prepare(struct sim *sim, struct sim_client *client,
		    const struct proposer_action *action)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_PREPARE };

	ev.prepare.owner = client->id;
	ev.prepare.ballot = action->ballot;
	ev.prepare.nonce = rng_next(&client->rng);
	ev.prepare.instance = action->instance;
	ev.prepare.single = true;
	seen_try(sim, client, action->instance);
	node_step(sim, sim_node(sim, client->node), &ev);
	client->error = ev.error;
	if (!ev.error)
		return false;
	fail(sim, client, action->type, ev.error);
	return true;
}

static void drop(struct sim *sim, struct sim_client *client, uint64_t ballot)
{
	struct paxos_event ev = { .type = ballot ? PAXOS_EVENT_DROP : PAXOS_EVENT_DROP_OWNER };

	ev.drop.owner = client->id;
	ev.drop.ballot = ballot;
	node_step(sim, sim_node(sim, client->node), &ev);
	client_free(&ev);
}

/*
 * P38: must the client know by now that its value was chosen? The answer is no if the client had
 * too little time, or if the protocol does not promise progress in the client's situation.
 */
static bool must_know(struct sim *sim, const struct sim_client *client)
{
	uint32_t i;

	/*
	 * The client's value may have to wait for ever if the leader or the client's node has a
	 * full log. Values that still wait for a leader can fill the log too, because they use the
	 * same memory.
	 */
	for (i = 0; i < sim->n_nodes && sim_may_fill(sim); i++)
		if (node_is_full(&sim->node[i]))
			return false;
	/*
	 * An earlier leader may have left instances undecided. If there is no leader now, the
	 * client must first get these instances decided, one after the other. If there were many of
	 * them, the client's time may have run out before it reached its own value.
	 */
	if (sim_node(sim, client->node)->core.log.prefix >= client->prefix + OPEN_BEFORE)
		return false;
	/*
	 * Skip a value that the client began to propose before the faults stopped, because the
	 * client's node may have been paused until the value's deadline.
	 */
	return !sim_is_duel(sim) && client->deadline >= sim->end + VALUE_TIMEOUT &&
	       client->error != -ENOSPC && sim_is_reachable(sim, client);
}

static void settle(struct sim *sim, struct sim_client *client, const struct paxosnl_outcome *o,
		   enum proposer_why why)
{
	sim_note(sim, "client %llu at node %u learns that value %llu/%llu is %s%llu",
		 (unsigned long long)client->id, client->node, (unsigned long long)client->id,
		 (unsigned long long)client->sequence,
		 o->result == PAXOSNL_CHOSEN ? "chosen: instance " : "not known to be chosen, at ",
		 (unsigned long long)o->instance);
	seen_end(sim, client, o->result == PAXOSNL_CHOSEN ? o->instance : 0,
		 o->result != PAXOSNL_NOT_PROPOSED);
	if (o->result == PAXOSNL_CHOSEN) {
		client->chosen++;
	} else {
		client->unknown++;
		if (must_know(sim, client) && why != PROPOSER_WHY_TRIMMED &&
		    (why != PROPOSER_WHY_FAILED || client->error != -ERANGE))
			sim_fail(sim, "liveness: client %llu value %llu: unexpected outcome %d, why %d",
				 (unsigned long long)client->id,
				 (unsigned long long)client->sequence, (int)o->result, (int)why);
	}
	client->busy = false;
	client->led = false;
	sim->disturbed_at = sim->now;
	client->next_at = sim->now + rng_below(&client->rng, 20000);
}

/* Stop proposing the value by Basic Paxos, and submit it to the leader. */
static void submit_to_leader(struct sim *sim, struct sim_client *client)
{
	sim->disturbed_at = sim->now;
	sim_note(sim, "client %llu at node %u submits value %llu/%llu to the leader",
		 (unsigned long long)client->id, client->node, (unsigned long long)client->id,
		 (unsigned long long)client->sequence);
	client->error = 0;
	handover_begin(sim, client);
}

static void queue_timer_at(struct sim *sim, struct sim_client *client, uint64_t at)
{
	if (client->wake_at == at)
		return;
	/* An earlier timer event stays in the queue, but client_timer() ignores it. */
	client->wake_at = at;
	queue_push(sim, (struct sim_event){
		.at = at,
		.type = SIM_CLIENT_TIMER,
		.to = (uint8_t)(client - sim->client),
	});
}

static void queue_timer(struct sim *sim, struct sim_client *client)
{
	uint64_t at = client->next_at;

	if (client->busy && client->led)
		at = min(client->handover.try_at, client->deadline);
	else if (client->busy)
		at = min(proposer_wake(&client->proposer), client->look_at);
	queue_timer_at(sim, client, max(at, sim->now + 1));
}

static void perform(struct sim *sim, struct sim_client *client, struct proposer_outbox *out)
{
	struct proposer_outbox todo = *out;
	unsigned int i;

	for (i = 0; i < todo.count; i++) {
		const struct proposer_action *action = &todo.actions[i];
		bool superseded = false;

		switch (action->type) {
		case PROPOSER_DROP:
			drop(sim, client, action->ballot);
			break;
		case PROPOSER_GET:
			superseded = get(sim, client, action->ballot);
			break;
		case PROPOSER_PREPARE:
			superseded = prepare(sim, client, action);
			break;
		case PROPOSER_ACCEPT:
		case PROPOSER_ADOPT:
			superseded = do_accept(sim, client, action);
			break;
		case PROPOSER_DONE:
			if (client->proposer.why == PROPOSER_WHY_LED)
				submit_to_leader(sim, client);
			else
				settle(sim, client, &client->proposer.outcome,
				       client->proposer.why);
			break;
		}
		if (superseded)
			return;
	}
	queue_timer(sim, client);
}

static struct sim_client *find(struct sim *sim, uint8_t node, uint64_t owner)
{
	uint32_t i;

	for (i = 0; i < sim->n_clients; i++)
		if (sim->client[i].node == node && sim->client[i].id == owner)
			return &sim->client[i];
	return NULL;
}

/* A note on its way to a client. Like a netlink message, it has its own copy of the votes. */
struct letter {
	struct paxos_note note;
	struct paxosnl_vote vote[];
};

static struct letter *write_letter(const struct paxos_note *note)
{
	struct letter *letter = calloc(1, sizeof(*letter) +
				       note->n_entries * sizeof(letter->vote[0]));
	uint16_t i;

	if (!letter)
		abort();
	letter->note = *note;
	for (i = 0; i < note->n_entries; i++) {
		const struct paxos_entry *e = &note->entry[i];

		letter->vote[i] = (struct paxosnl_vote){
			.instance = e->instance,
			.ballot = e->ballot,
			.client = e->id.client,
			.sequence = e->id.sequence,
			.digest = e->id.digest,
			.kind = e->kind,
			.length = e->length,
			.chosen = e->chosen,
		};
	}
	return letter;
}

void client_note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	struct sim_client *client = find(sim, node->id, note->owner);

	struct rng rng;

	if (!client)
		return;
	rng = rng_stream(sim->order->seed, STREAM_NOTE, client->id << 32 | ++client->notes);
	if (fault_strikes(sim, KNOB_deaf, (uint8_t)client->id, 0, client->notes, &rng)) {
		sim_note(sim, "client %llu at node %u loses a note (deaf:%llu:%u)",
			 (unsigned long long)client->id, client->node,
			 (unsigned long long)client->id, client->notes);
		return;
	}
	queue_push(sim, (struct sim_event){
		.at = sim->now + 1 + (sim->order->story ? 99 : rng_below(&rng, 200)),
		.type = SIM_CLIENT_NOTE,
		.to = (uint8_t)(client - sim->client),
		.starts = node->starts,
		.bytes = (uint8_t *)write_letter(note),
	});
}

void client_receive(struct sim *sim, const struct sim_event *event)
{
	struct sim_client *client = &sim->client[event->to];
	struct sim_node *node = sim_node(sim, client->node);
	const struct letter *letter = (const void *)event->bytes;
	const struct paxos_note *n = &letter->note;
	struct proposer_event ev = { 0 };
	uint16_t i;

	if (!node->up || event->starts != node->starts || n->owner != client->id || !client->busy ||
	    client->led)
		return;
	switch (n->type) {
	case PAXOS_NOTE_PROMISE:
		ev.type = PROPOSER_PROMISE;
		ev.promise = (struct paxosnl_promise){
			.ballot = n->ballot, .node = n->node, .from = n->from, .upto = n->upto,
			.trim = n->trim, .votes = letter->vote, .count = n->n_entries,
			.whole = n->whole, .quorum = n->quorum,
		};
		for (i = 0; i < n->n_entries; i++)
			if (letter->vote[i].chosen)
				seen_learned(sim, client, letter->vote[i].instance,
					     &(struct paxos_vid){ letter->vote[i].client,
							       letter->vote[i].sequence,
							       letter->vote[i].digest });
		break;
	case PAXOS_NOTE_REFUSED:
		ev.type = PROPOSER_REFUSED;
		ev.refused = (struct paxosnl_refused){
			.ballot = n->ballot, .node = n->node, .instance = n->instance,
			.refusal = n->reason, .highest = n->highest,
		};
		break;
	case PAXOS_NOTE_CHOSEN:
		ev.type = PROPOSER_CHOSEN;
		ev.chosen = (struct paxosnl_chosen){
			.ballot = n->ballot, .instance = n->instance, .client = n->id.client,
			.sequence = n->id.sequence, .digest = n->id.digest, .kind = n->kind,
		};
		seen_learned(sim, client, n->instance, &n->id);
		break;
	default:
		return;
	}
	feed(sim, client, &ev);
}

static void submit(struct sim *sim, struct sim_client *client)
{
	struct proposer_outbox out;

	if (client->sequence == client->values ||
	    sim_node(sim, client->node)->core.state != PAXOS_STATE_VOTING)
		return;
	client->sequence++;
	client->busy = true;
	seen_begin(sim, client);
	sim_note(sim, "client %llu at node %u proposes value %llu/%llu",
		 (unsigned long long)client->id, client->node, (unsigned long long)client->id,
		 (unsigned long long)client->sequence);
	client->deadline = sim->now + VALUE_TIMEOUT;
	client->prefix = sim_node(sim, client->node)->core.log.prefix;
	client->look_at = sim->n_candidates ? sim->now + PROPOSER_LOOK_AGAIN : UINT64_MAX;
	if (handover_is_due(sim, client)) {
		submit_to_leader(sim, client);
		queue_timer(sim, client);
		return;
	}
	proposer_start(&client->proposer, sim->now, client->id, client->sequence, 0,
		       client->deadline, &out);
	perform(sim, client, &out);
}

/*
 * The node reports the result of a submission. If the submission belongs to one of the clients,
 * pass the result on to that client.
 */
void client_done(struct sim *sim, const struct sim_node *node, const struct paxos_submission *s)
{
	struct sim_client *client = find(sim, node->id, s->owner);

	if (!client)
		return;
	handover_done(sim, client, s);
	queue_timer(sim, client);
}

/* The client has submitted its value to the leader. Check for a result or a timeout. */
static void await_leader(struct sim *sim, struct sim_client *client)
{
	struct paxosnl_outcome o = { .result = PAXOSNL_CHOSEN };

	o.instance = handover_step(sim, client);
	if (o.instance) {
		settle(sim, client, &o, PROPOSER_WHY_NONE);
	} else if (sim->now >= client->deadline) {
		o.result = PAXOSNL_UNKNOWN;
		settle(sim, client, &o, PROPOSER_WHY_DEADLINE);
		drop(sim, client, 0);
	}
	queue_timer(sim, client);
}

/* Go on with Basic Paxos, or submit the value if there is a leader now. */
static void continue_basic(struct sim *sim, struct sim_client *client)
{
	if (sim->now >= client->look_at) {
		client->look_at = sim->now + PROPOSER_LOOK_AGAIN;
		if (handover_is_due(sim, client)) {
			feed(sim, client, &(struct proposer_event){ .type = PROPOSER_LED });
			return;
		}
	}
	if (sim->now >= proposer_wake(&client->proposer))
		feed(sim, client, &(struct proposer_event){ .type = PROPOSER_TIMER });
	else
		queue_timer(sim, client);
}

void client_timer(struct sim *sim, struct sim_client *client)
{
	struct sim_node *node = sim_node(sim, client->node);

	if (client->wake_at != sim->now)
		return;

	if (node->wake_at > sim->now) {
		queue_timer_at(sim, client, node->wake_at);
		return;
	}
	if (client->busy) {
		if (client->led)
			await_leader(sim, client);
		else
			continue_basic(sim, client);
		return;
	}
	if (sim->now >= client->next_at)
		submit(sim, client);
	if (!client->busy && client->sequence < client->values) {
		client->next_at = sim->now + 50000;
		queue_timer(sim, client);
	}
}

/* Give the client one more value to propose. */
void client_propose(struct sim *sim, struct sim_client *client)
{
	client->values++;
	if (client->busy)
		return;
	client->next_at = sim->now;
	queue_timer(sim, client);
}

/*
 * Act as if the client's process were killed, which closes its socket. A new process starts later.
 */
void client_kill(struct sim *sim, struct sim_client *client)
{
	sim_note(sim, "client %llu at node %u is killed, and starts again",
		 (unsigned long long)client->id, client->node);
	drop(sim, client, 0);
	if (client->busy) {
		seen_end(sim, client, 0, true);
		client->unknown++;
	}
	client->busy = false;
	client->led = false;
	client->next_at = sim->now + 100000;
	proposer_init(&client->proposer, rng_next(&client->rng));
	queue_timer(sim, client);
}
