// SPDX-License-Identifier: GPL-2.0
/*
 * P39: a member, the liar, sends one datagram with a valid tag and a false field, and falls silent.
 * The seed selects the type and the field from the list in falsify.c. A run has four phases:
 *
 * 1. Load, losses, elections and restarts of the learner cause messages of every type. One message
 *    of the selected type becomes the lie. In half of the runs the liar is not the real sender, but
 *    another member, which sends the message as its own.
 * 2. The liar's links are cut, and there are no other faults. Every other node must get values
 *    decided and reads done, until the log has grown by more than a window.
 * 3. The same again after an election, because a false number may do harm only then.
 * 4. The liar's links work again, and the run ends with the usual checks.
 */
#include "lie.h"
#include "state/divergence.h"
#include "types/ballot.h"

#define FIRST_ID	(3 * SIM_OTHERS + 500)	/* client id of the values at node 1 */
#define BATCH		3		/* values that a node submits at once */
#define TRIES		50		/* attempts to get a false value past the decoder */

/* Longest wait for values and reads. A silent member counts as up for 3.5 s. */
#define PATIENCE	8000000

enum phase { PHASE_BEFORE, PHASE_SILENT, PHASE_ELECTED, PHASE_OVER };

/**
 * struct lie - the state of the present run
 * @field: the field that is to be false
 * @phase: enum phase
 * @from: time from which the lie may be told, 0 = the group has not started
 * @liar: the member that has lied
 * @costs: see &lie_field.costs
 * @harmed: instance that shows such harm as @final names, or showed it until a trim; 0 = none
 * @final: the lie has done harm that no node can repair
 * @goal: the phase ends when all nodes have decided this instance
 * @asked_at: time when the nodes last got values and reads
 * @sequence: sequence of the last value, by node id - 1
 * @rng: random numbers
 */
static struct lie {
	const struct lie_field *field;
	enum phase phase;
	uint64_t from;
	uint8_t liar;
	uint8_t costs;
	uint64_t harmed;
	bool final;
	uint64_t goal;
	uint64_t asked_at;
	uint64_t sequence[SIM_NODES];
	struct rng rng;
} lie;

/* Nodes send these messages only when a node starts. */
static bool needs_start(uint8_t type)
{
	return type == PAXOS_WIRE_INIT || type == PAXOS_WIRE_FEATURES;
}

/* Get the knobs of the run. The group must be able to do without any one member. */
void lie_plan(struct sim_plan *plan, uint64_t seed)
{
	const uint8_t type = falsify_pick(seed)->type;
	struct rng rng = rng_named(seed, STREAM_PLAN, "lie");

	*plan = (struct sim_plan){
		.lie = 1, .candidates = 1, .log_size = 1 << 23,
		.window_bytes = 1 << 15, .end = 120000, .calm = 90000, .drift = 200,
		.loss = 30, .cut = 40, .heal = 200,
	};
	plan->learners = rng_chance(&rng, 400) || needs_start(type);
	plan->nodes = plan->learners + (rng_chance(&rng, 800) ? 3 : 5);
	/* A voter that has missed a window of decisions sends REFUSED. */
	plan->window = rng_between(&rng, BATCH, type == PAXOS_WIRE_REFUSED ? BATCH : 16);
	plan->trim = rng_chance(&rng, 300) ? 50 : 0;
	plan->key = rng_chance(&rng, 500);
	plan->disk = rng_chance(&rng, 300) ? 500 : 0;
	plan->delay = rng_between(&rng, type == PAXOS_WIRE_PING ? 3000 : 200,
				  type == PAXOS_WIRE_PING ? 6000 : 3000);
	plan->liveness = rng_chance(&rng, 500) || type == PAXOS_WIRE_LIVENESS;
	plan->fast = rng_chance(&rng, 200) || type == PAXOS_WIRE_ANY ||
		     type == PAXOS_WIRE_FAST_ACCEPT;
	plan->bytes = plan->fast && type != PAXOS_WIRE_FRAGMENT && type != PAXOS_WIRE_FETCH &&
		      type != PAXOS_WIRE_PATH ? 1024 : 3000;
	plan->mtu = rng_between(&rng, 1500, 4000);
}

void lie_start(struct sim *sim)
{
	lie = (struct lie){
		.field = falsify_pick(sim->order->seed),
		.rng = rng_named(sim->order->seed, STREAM_NODE, "lie"),
	};
}

bool lie_proposed(const struct sim *sim, uint64_t id, uint64_t sequence)
{
	return sim->plan.lie && id >= FIRST_ID && id < FIRST_ID + sim->n_nodes && sequence &&
	       sequence <= lie.sequence[id - FIRST_ID] + BATCH;
}

bool lie_breaks_safety(const struct sim *sim)
{
	return sim->plan.lie && (lie.costs & LIE_FACT);
}

bool lie_is_final(const struct sim *sim)
{
	return sim->plan.lie && lie.final;
}

/* May a node raise this alarm because of the lie? */
bool lie_explains(const struct sim *sim, uint8_t alarm)
{
	if (!sim->plan.lie || !lie.liar)
		return false;
	switch (alarm) {
	case PAXOS_ALARM_BALLOT_LEAP:
	case PAXOS_ALARM_DIVERGENCE:
		return true;
	case PAXOS_ALARM_JOURNAL_OLD:
		return lie.costs & LIE_HOLDS;
	default:
		return lie.costs & LIE_FACT;
	}
}

static bool decode(const struct lie_datagram *d, struct paxos_msg *msg, struct paxos_entry *entry)
{
	struct paxos_liveness_msg liveness;
	struct paxos_header header;

	if (!paxos_liveness_is_message(d->bytes, d->len))
		return paxos_wire_decode(d->bytes, d->len, &header, msg, entry) == PAXOS_REASON_OK;
	*msg = (struct paxos_msg){ .type = PAXOS_WIRE_LIVENESS };
	return paxos_liveness_read(d->bytes, &liveness) == PAXOS_REASON_OK;
}

/* falsify.c lists the fields of the first entry only, but may also hit those of later entries. */
static bool has_false_entry(struct sim *sim, const struct paxos_msg *msg,
			    const struct lie_datagram *real)
{
	struct paxos_msg was;
	uint16_t i;

	if (msg->n_entries < 2 || !decode(real, &was, sim->scratch))
		return false;
	for (i = 1; i < msg->n_entries; i++) {
		const struct paxos_entry *a = &msg->entry[i], *b = &was.entry[i];

		if (a->instance != b->instance || a->ballot != b->ballot || a->kind != b->kind ||
		    a->length != b->length || !paxos_vid_equal(&a->id, &b->id))
			return true;
	}
	return false;
}

static void silence(struct sim *sim, uint8_t liar)
{
	uint32_t i;

	sim->plan.loss = 0;
	sim->plan.cut = 0;
	sim->plan.heal = 0;
	for (i = 0; i < sim->n_nodes; i++)
		sim->cut[i] = paxos_node_bit(liar);
	sim->cut[liar - 1] = ~0ULL;
	lie.liar = liar;
	lie.phase = PHASE_SILENT;
	lie.asked_at = sim->now;
}

static void deliver(struct sim *sim, struct lie_datagram *d, uint8_t liar, uint8_t to)
{
	const struct paxos_key *key = paxos_keyring_sends(&sim_node(sim, liar)->core.keys);
	struct sim_event event = {
		.at = sim->now + 1, .type = SIM_DATAGRAM, .to = to, .from = liar, .len = d->len,
		.bytes = datagram_alloc(d->len),
	};

	if (paxos_liveness_is_message(d->bytes, d->len))
		paxos_tag_seal_liveness(key, d->bytes);
	else
		paxos_tag_seal(key, &sim->subkeys, d->bytes, d->len);
	memcpy(event.bytes, d->bytes, d->len);
	queue_push(sim, event);
}

/* Some messages state facts about their sender, which are false if another member sends them. */
static uint8_t costs_of_copy(uint8_t type)
{
	switch (type) {
	case PAXOS_WIRE_HELLO:
		return LIE_HOLDS;
	case PAXOS_WIRE_PROMISE:
	case PAXOS_WIRE_ACCEPTED:
	case PAXOS_WIRE_BARRIER:
	case PAXOS_WIRE_SUBMIT:
		return LIE_FACT;
	default:
		return 0;
	}
}

static bool offers_pair(const struct paxos_msg *msg)
{
	return (msg->type == PAXOS_WIRE_ACCEPT && msg->accept.voted) ||
	       (msg->type == PAXOS_WIRE_BARRIER && msg->barrier.loyal);
}

/* VOTED and LOYAL stand for a vote and a promise. POLL says what an answer vouches for. */
static bool has_false_pair(const struct paxos_msg *msg, const struct lie_datagram *real)
{
	struct paxos_entry entry[PAXOS_ENTRIES_MAX];
	struct paxos_msg truth;

	if (msg->type == PAXOS_WIRE_BARRIER && msg->barrier.answer)
		return decode(real, &truth, entry) && truth.barrier.poll != msg->barrier.poll;
	return offers_pair(msg) && decode(real, &truth, entry) && !offers_pair(&truth);
}

/*
 * Make a lie out of the datagram @real of @sender. If the decoder refuses all attempts, as it does
 * for padding, the lie has the same effect as a loss.
 */
static void tell(struct sim *sim, const struct lie_datagram *real, uint8_t sender, uint8_t liar,
		 uint8_t to)
{
	const uint8_t type = lie.field->type;
	const struct lie_field *second = NULL;
	struct paxos_entry entry[PAXOS_ENTRIES_MAX];
	struct lie_datagram d;
	struct paxos_msg msg;
	int i;

	for (i = 0; i < TRIES; i++) {
		d = *real;
		if (liar != sender)
			falsify_owner(&d, sender, liar, &lie.rng);
		if (!falsify_field(sim, &d, lie.field, liar, &lie.rng))
			return;
		second = rng_chance(&lie.rng, 300) ? falsify_pick_another(type, &lie.rng) : NULL;
		if (second)
			falsify_field(sim, &d, second, liar, &lie.rng);
		if (memcmp(d.bytes, real->bytes, d.len) && decode(&d, &msg, entry))
			break;
	}
	sim_note(sim, "node %u lies to node %u about %s%s%s in a %s of node %u, and falls silent",
		 liar, to, lie.field->name, second ? " and " : "", second ? second->name : "",
		 paxos_wire_type_name(type), sender);
	silence(sim, liar);
	if (i == TRIES)
		return sim_note(sim, "the decoder refuses the lie");
	lie.costs = falsify_costs(&d, real) | (liar != sender ? costs_of_copy(type) : 0) |
		    (has_false_entry(sim, &msg, real) || has_false_pair(&msg, real) ? LIE_FACT : 0);
	/* The batch number at the end of an ACCEPTED is like that of a HELLO. */
	if (msg.type == PAXOS_WIRE_ACCEPTED && msg.accepted.batch &&
	    msg.accepted.batch > sim_node(sim, liar)->core.batch)
		lie.costs |= LIE_HOLDS;
	deliver(sim, &d, liar, to);
}

static bool is_due(struct sim *sim, uint8_t type)
{
	return sim->plan.lie && lie.phase == PHASE_BEFORE && type == lie.field->type && lie.from &&
	       sim->now >= lie.from && rng_chance(&lie.rng, 300);
}

static uint8_t any_of(struct sim *sim, uint64_t nodes)
{
	uint8_t id;

	do
		id = (uint8_t)rng_between(&lie.rng, 1, sim->n_nodes);
	while (!(nodes & paxos_node_bit(id)));
	return id;
}

/* Called before a message is sent. */
void lie_send(struct sim *sim, struct sim_node *from, const struct paxos_out *out)
{
	struct sim_node *liar = from;
	struct paxos_header header;
	struct lie_datagram real;
	uint64_t to = out->to;

	if (!to || !is_due(sim, out->msg.type))
		return;
	if (rng_chance(&lie.rng, 500)) {
		liar = sim_node(sim, any_of(sim, ~paxos_node_bit(from->id)));
		to = ~paxos_node_bit(liar->id);
	}
	paxos_core_header(&liar->core, &header);
	header.sequence = ++liar->sequence;
	real.len = (uint16_t)paxos_outbox_encode(out, real.bytes, sizeof(real.bytes), &header);
	tell(sim, &real, from->id, liar->id, any_of(sim, to));
}

void lie_send_liveness(struct sim *sim, struct sim_node *from, uint8_t to,
		       const uint8_t bytes[PAXOS_LIVENESS_SIZE])
{
	struct lie_datagram real = { .len = PAXOS_LIVENESS_SIZE };

	if (!is_due(sim, PAXOS_WIRE_LIVENESS))
		return;
	memcpy(real.bytes, bytes, real.len);
	tell(sim, &real, from->id, from->id, to);
}

static void submit(struct sim *sim, uint8_t id, uint32_t n)
{
	lie.sequence[id - 1] += submitter_submit(sim, id, FIRST_ID + id - 1,
						 lie.sequence[id - 1] + 1, n);
}

static void depose_leader(struct sim *sim)
{
	uint8_t id;

	for (id = 1; id <= sim->n_nodes; id++) {
		if (!sim_node(sim, id)->core.grant.ballot)
			continue;
		/* Leave votes behind, so that the next promises have entries. */
		submit(sim, id, 1);
		candidate_kill(sim, id);
	}
}

static void provoke(struct sim *sim)
{
	struct sim_node *learner = sim_node(sim, (uint8_t)sim->n_nodes);

	if (!lie.from && fault_all_joined(sim))
		lie.from = sim->now + rng_between(&lie.rng, 100000, 500000);
	if (!lie.from)
		return;
	/* The message is a rare one, and the logs must not fill up meanwhile. */
	if (sim->now > lie.from + PATIENCE)
		sim->plan.trim = 100;
	if (rng_chance(&lie.rng, 500))
		submit(sim, any_of(sim, ~0ULL), (uint32_t)rng_between(&lie.rng, 1, BATCH));
	if (rng_chance(&lie.rng, 200))
		reader_read(sim, any_of(sim, ~0ULL));
	if (rng_chance(&lie.rng, lie.field->type == PAXOS_WIRE_PROMISE ? 150 : 50))
		depose_leader(sim);
	if (needs_start(lie.field->type) && rng_chance(&lie.rng, 100)) {
		node_stop(sim, learner);
		node_start(sim, learner, false);
	}
}

static bool differ(const struct paxos_value *a, const struct paxos_value *b)
{
	return a && b && !paxos_vid_equal(&a->id, &b->id);
}

/*
 * Has the lie made two nodes decide different values, or vote for different values at one classic
 * ballot, or vote for damaged bytes? Or has a false decision displaced the proposal of a leader
 * that still leads? These are the limits that P39 states. Returns the instance, or 0.
 */
static uint64_t harm_between(const struct sim_node *a, const struct sim_node *b)
{
	uint64_t s;

	for (s = a->core.log.trim + 1; s <= a->core.log.top; s++) {
		const struct paxos_slot *x = paxos_log_find(&a->core.log, s);
		const struct paxos_slot *y = paxos_log_find(&b->core.log, s);

		if (!x || !y)
			continue;
		if (a == b && x->vval && !paxos_value_is_intact(x->vval, a->core.descent.origin))
			return s;
		if (differ(x->chosen, y->chosen) ||
		    (paxos_core_leads(&a->core, x->vbal) && differ(x->vval, x->chosen)) ||
		    (x->vbal == y->vbal && paxos_ballot_is_classic(x->vbal) &&
		     differ(x->vval, y->vval)))
			return s;
	}
	return 0;
}

static uint64_t find_harm(struct sim *sim)
{
	uint64_t s = 0;
	uint32_t i, j;

	for (i = 0; i < sim->n_nodes && (lie.costs & LIE_FACT); i++)
		for (j = i; j < sim->n_nodes; j++)
			s = s ? : harm_between(&sim->node[i], &sim->node[j]);
	return s;
}

/* Harm that a node has repaired excuses nothing. */
static void track_harm(struct sim *sim)
{
	uint32_t i;

	for (i = 0; lie.harmed && i < sim->n_nodes; i++)
		if (sim->node[i].core.log.trim >= lie.harmed)
			return;
	lie.harmed = find_harm(sim);
}

/* The operator adds a node again if it is on hold. That node needs the liar to get its vote. */
static bool has_lost_a_voter(const struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes && (lie.costs & LIE_HOLDS); i++)
		if (sim->node[i].voter && sim->node[i].core.state != PAXOS_STATE_VOTING)
			return true;
	return false;
}

/* Get a node that still waits for a value, a read, the log, a leader or a match; 0 = none. */
static uint8_t find_waiting(struct sim *sim, uint64_t *prefix)
{
	uint8_t id;

	for (id = 1; id <= sim->n_nodes; id++)
		if (id != lie.liar)
			*prefix = max(*prefix, sim_node(sim, id)->core.log.prefix);
	for (id = 1; id <= sim->n_nodes; id++) {
		const struct paxos_core *core = &sim_node(sim, id)->core;

		if (id != lie.liar && (core->submissions.count || core->barriers.count ||
				       core->log.prefix < *prefix || !core->leader.ballot ||
				       !paxos_divergence_serves(core)))
			return id;
	}
	return 0;
}

static void end_silence(struct sim *sim)
{
	lie.phase = PHASE_OVER;
	sim->end = sim->now;
}

static void check_progress(struct sim *sim)
{
	uint64_t prefix = 0;
	uint8_t id = find_waiting(sim, &prefix);

	track_harm(sim);
	if (id && sim->now - lie.asked_at < PATIENCE)
		return;
	lie.final = id && lie.harmed;
	if (id && (lie.final || has_lost_a_voter(sim)))
		return end_silence(sim);
	if (id)
		return sim_fail(sim, "liveness: node %u stands still after a false %s in a %s", id,
				lie.field->name, paxos_wire_type_name(lie.field->type));
	if (lie.goal && prefix >= lie.goal) {
		if (lie.phase == PHASE_ELECTED)
			return end_silence(sim);
		lie.phase = PHASE_ELECTED;
		lie.goal = prefix + 1;
		depose_leader(sim);
	} else if (!lie.goal) {
		lie.goal = prefix + sim->plan.window + 1;
	}
	lie.asked_at = sim->now;
	for (id = 1; id <= sim->n_nodes; id++) {
		if (id == lie.liar)
			continue;
		submit(sim, id, BATCH);
		reader_read(sim, id);
	}
}

/* Called at each tick of fault.c until the faults stop. */
void lie_tick(struct sim *sim)
{
	if (lie.phase == PHASE_BEFORE)
		provoke(sim);
	else if (lie.phase != PHASE_OVER)
		check_progress(sim);
}

/* Called when the faults stop. */
void lie_stop(struct sim *sim)
{
	if (lie.phase != PHASE_OVER)
		return sim_fail(sim, "lie: the run ends before a false %s in a %s is checked",
				lie.field->name, paxos_wire_type_name(lie.field->type));
	lie.final |= find_harm(sim) != 0;
	sim->lost = lie.final;
	if (sim->lost)
		sim_note(sim, "the lie is beyond repair");
	if (lie.costs & LIE_SELF) {
		node_stop(sim, sim_node(sim, lie.liar));
		node_start(sim, sim_node(sim, lie.liar), true);
	}
}
