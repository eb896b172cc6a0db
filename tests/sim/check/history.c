// SPDX-License-Identifier: GPL-2.0
/* This file records the history of a run. */

#include <stdlib.h>

#include "history.h"
#include "types/ballot.h"

static void *grow(void *array, uint32_t n, uint32_t *size, size_t each)
{
	if (n < *size)
		return array;
	*size = *size ? 2 * *size : 4;
	array = realloc(array, *size * each);
	if (!array)
		abort();
	return array;
}

void history_start(struct sim *sim)
{
	sim->history = calloc(1, sizeof(*sim->history));
	if (!sim->history)
		abort();
}

static void free_attempts(struct group *group)
{
	uint32_t i, k;

	for (i = 0; i < SIM_ATTEMPTS; i++) {
		struct attempt *a = group->attempt[i];

		while (a) {
			struct attempt *next = a->next;

			for (k = 0; k < SIM_NODES; k++)
				free(a->heard[k].report);
			free(a->beat);
			free(a);
			a = next;
		}
	}
}

void history_free(struct sim *sim)
{
	struct group *group = sim->history->groups;
	uint32_t i;

	while (group) {
		struct group *next = group->next;
		uint64_t s;

		for (s = 0; s <= group->top; s++) {
			for (i = 0; i < SIM_NODES; i++)
				free(group->instance[s].voter[i].vote);
			free(group->instance[s].request);
		}
		free_attempts(group);
		while (group->change) {
			struct change *before = group->change->before;

			free(group->change);
			group->change = before;
		}
		free(group);
		group = next;
	}
	for (i = 0; i < SIM_NODES; i++)
		free(sim->history->saved[i]);
	free(sim->history->reading);
	free(sim->history);
	sim->history = NULL;
}

/* Does the membership name this node with this incarnation? P8 */
bool history_names(const struct paxos_membership *m, uint8_t node,
		   const uint8_t incarnation[PAXOS_ID_BYTES])
{
	uint32_t i;

	for (i = 0; i < m->options.quorum.voters; i++)
		if (m->voter[i].node == node)
			return !memcmp(m->voter[i].incarnation, incarnation, PAXOS_ID_BYTES);
	return false;
}

/* Returns the membership that is in force at an instance. P23 */
const struct paxos_membership *history_membership(const struct group *group, uint64_t instance)
{
	const struct change *c;

	for (c = group->change; c; c = c->before)
		if (instance >= c->membership.version + group->first.options.alpha)
			return &c->membership;
	return &group->first;
}

/* Returns the membership that the node has to use at the beginning of the step. */
const struct paxos_membership *history_now(struct sim *sim, const struct sim_node *node)
{
	const struct witness *w = history_witness(sim, node);

	return history_membership(w->group, w->prefix + 1);
}

struct instance *history_at(struct sim *sim, struct group *group, uint64_t instance)
{
	if (!instance || instance > SIM_INSTANCES) {
		sim_fail(sim, "history: no room for instance %llu",
			 (unsigned long long)instance);
		return NULL;
	}
	group->top = max(group->top, instance);
	return &group->instance[instance];
}

static struct attempt **bucket(struct group *group, uint64_t ballot)
{
	return &group->attempt[(ballot >> PAXOS_BALLOT_COUNTER_SHIFT) % SIM_ATTEMPTS];
}

struct attempt *history_attempt(const struct group *group, uint64_t ballot)
{
	struct attempt *a = *bucket((struct group *)group, ballot);

	while (a && a->ballot != ballot)
		a = a->next;
	return a;
}

struct vote *history_vote(const struct voter *voter, uint64_t ballot)
{
	uint32_t i;

	for (i = voter->n; i > 0; i--)
		if (voter->vote[i - 1].ballot == ballot)
			return &voter->vote[i - 1];
	return NULL;
}

struct request *history_request(const struct instance *in, uint64_t ballot)
{
	uint32_t i;

	for (i = in->n_requests; i > 0; i--)
		if (in->request[i - 1].ballot == ballot)
			return &in->request[i - 1];
	return NULL;
}

/* Has the owner of this fast or classic ballot sent ANY for the instance? */
bool history_is_opened(const struct instance *in, uint64_t ballot)
{
	return history_request(in, paxos_ballot_fast(ballot));
}

/* Returns the ballot that Documentation/spec/protocol.rst calls promised(s). */
uint64_t history_promised(const struct group *group, const struct instance *in, uint8_t node)
{
	return max(group->promise[node - 1].ballot, in->voter[node - 1].promised);
}

/* Returns the voters whose promise the proposer has received completely. */
uint64_t history_whole(const struct attempt *attempt)
{
	uint64_t whole = 0;
	uint32_t i;

	for (i = 0; i < SIM_NODES; i++)
		if (attempt->heard[i].whole)
			whole |= 1ULL << i;
	return whole;
}

/* &witness.highest before the present step. */
static uint64_t highest_before;

/* Called before each step. */
void history_begin(struct sim *sim, struct sim_node *node)
{
	struct witness *w = history_witness(sim, node);

	if (w->number != node->starts) {
		memset(w, 0, sizeof(*w));
		w->number = node->starts;
	}
	w->record = node->core.record;
	highest_before = w->highest;
}

static struct group *find_group(struct sim *sim, const uint8_t identity[PAXOS_ID_BYTES])
{
	struct group *group;

	for (group = sim->history->groups; group; group = group->next)
		if (!memcmp(group->identity, identity, PAXOS_ID_BYTES))
			return group;
	return NULL;
}

/*
 * A crash may destroy a vote if the node has not sent ACCEPTED for it yet. Remove the destroyed
 * votes from the history.
 */
static void forget_lost_votes(struct voter *v, const struct paxos_slot *slot)
{
	while (v->n && !v->vote[v->n - 1].out &&
	       (!slot || slot->vbal != v->vote[v->n - 1].ballot))
		v->n--;
	v->promised = max(v->single, v->n ? v->vote[v->n - 1].ballot : 0);
}

/*
 * Called when a node has restarted with its journal. The node is still bound by the promises and
 * votes that it sent before the restart. P33
 */
void history_restart(struct sim *sim, struct sim_node *node)
{
	struct witness *w = history_witness(sim, node);
	struct group *group;
	uint64_t s;

	memset(w, 0, sizeof(*w));
	w->number = node->starts;
	w->group = find_group(sim, node->core.identity);
	w->prefix = node->core.log.prefix;
	w->trim = node->core.log.trim;
	w->told = node->core.log.prefix;
	w->highest = node->core.highest_seen;
	if (w->group) {
		struct promise *p = &w->group->promise[node->id - 1];

		w->group->bound[node->id - 1] = node->core.highest_promised;
		/* If the last promise was not durable, the node may repeat the one before. */
		p->made = min(p->made, node->core.promise.ballot);
	}
	/*
	 * Look at all groups, because w->group is NULL if the node crashed before its journal had
	 * stored the identity.
	 */
	for (group = sim->history->groups; group; group = group->next) {
		for (s = 1; s <= group->top; s++) {
			struct voter *v = &group->instance[s].voter[node->id - 1];

			forget_lost_votes(v, paxos_log_find(&node->core.log, s));
			/*
			 * P33: the node may forget its promises for a decided instance, because it
			 * reports and accepts only the chosen value there, whatever the ballot is.
			 */
			if (s <= w->prefix)
				v->promised = 0;
		}
	}
}

static bool is_none(const uint8_t identity[PAXOS_ID_BYTES])
{
	static const uint8_t none[PAXOS_ID_BYTES];

	return !memcmp(identity, none, PAXOS_ID_BYTES);
}

/*
 * Record a change of the membership, unless the history has it already. So the history gets each
 * change from the first node that learns of it, and checker_voter compares the other nodes with the
 * history. Fail if the change is decided before the previous change is in force (P23), unless
 * the two may belong to different logs.
 */
static void record_change(struct sim *sim, struct group *group, const struct paxos_membership *m)
{
	struct change *c = group->change;

	while (c && c->membership.version != m->version)
		c = c->before;
	if (!m->version || c)
		return;
	if (group->change && !sim_is_unsafe(sim) &&
	    m->version < group->change->membership.version + group->first.options.alpha)
		sim_fail(sim, "voter: instance %llu changes the membership before %llu is in force",
			 (unsigned long long)m->version,
			 (unsigned long long)group->change->membership.version);
	c = calloc(1, sizeof(*c));
	if (!c)
		abort();
	c->membership = *m;
	c->before = group->change;
	group->change = c;
}

/*
 * Called after each step. If the node has adopted an identity, this function assigns the node to
 * the group with that identity.
 */
void history_adopt(struct sim *sim, struct sim_node *node)
{
	struct witness *w = history_witness(sim, node);
	struct group *group;

	if (w->group) {
		record_change(sim, w->group, &node->core.membership);
		record_change(sim, w->group, &node->core.next);
		return;
	}
	if (is_none(node->core.identity))
		return;
	group = find_group(sim, node->core.identity);
	if (!group) {
		group = calloc(1, sizeof(*group));
		if (!group)
			abort();
		memcpy(group->identity, node->core.identity, PAXOS_ID_BYTES);
		group->first = node->core.first;
		group->next = sim->history->groups;
		sim->history->groups = group;
	}
	w->group = group;
	/*
	 * A new incarnation may forget what the old one promised, because the new incarnation
	 * counts as a different voter.
	 */
	memset(&group->promise[node->id - 1], 0, sizeof(group->promise[0]));
	group->bound[node->id - 1] = 0;
	if (history_names(&group->first, node->id, node->core.config.incarnation))
		group->adopted |= paxos_node_bit(node->id);
}

/* P39: a node may ignore a ballot that is far above those that it knows. */
static bool is_near(const struct witness *w, uint64_t ballot)
{
	return paxos_ballot_counter(ballot) < paxos_ballot_counter(w->highest) + (1ULL << 30);
}

static void record_ballot(struct witness *w, uint64_t ballot)
{
	if (is_near(w, ballot))
		w->highest = max(w->highest, ballot);
}

/*
 * A long promise is sent in several messages, called pages. Record one page. Ignore the page if an
 * earlier page is missing, or if the page reports a vote at or above the ballot of the attempt. P6,
 * P13
 */
static void record_promise(struct attempt *a, uint8_t from, const struct paxos_msg *msg)
{
	struct heard *h = &a->heard[from - 1];
	uint16_t i;

	if (msg->promise.nonce != a->nonce || msg->promise.from != a->from ||
	    msg->promise.single != a->single || msg->promise.trim >= a->from || h->whole)
		return;
	for (i = 0; i < msg->n_entries; i++)
		if (!msg->entry[i].chosen && msg->entry[i].ballot >= a->ballot)
			return;
	if (!h->upto)
		h->upto = a->from - 1;
	if (msg->promise.page > h->upto + 1)
		return;
	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];

		if (e->instance <= h->upto)
			continue;
		h->report = grow(h->report, h->n, &h->size, sizeof(*h->report));
		h->report[h->n++] = (struct report){ e->instance, e->ballot, e->id, e->chosen };
	}
	h->whole = a->single || msg->promise.upto == U64_MAX;
	h->upto = max(h->upto, msg->promise.upto);
}

static void record_accepted(struct sim *sim, struct group *group, uint8_t from,
			    const struct paxos_msg *msg)
{
	uint16_t i;

	for (i = 0; i < msg->n_entries; i++) {
		struct instance *in = history_at(sim, group, msg->entry[i].instance);
		struct request *r = in ? history_request(in, msg->accepted.ballot) : NULL;

		if (r && paxos_vid_equal(&r->id, &msg->entry[i].id))
			r->heard |= paxos_node_bit(from);
	}
}

static void record_fast_votes(struct sim *sim, const struct sim_node *node, uint8_t from,
			      const struct paxos_msg *msg)
{
	uint16_t i;

	for (i = 0; i < msg->n_entries; i++) {
		struct instance *in = history_at(sim, history_group(sim, node),
						 msg->entry[i].instance);
		struct vote *v;

		v = in ? history_vote(&in->voter[from - 1], msg->accepted.ballot) : NULL;
		if (v)
			v->heard |= (uint8_t)paxos_node_bit(node->id);
	}
}

static void record_any(struct paxos_span *all, const struct paxos_span *any)
{
	if (any->drain)
		return;
	if (any->ballot > all->ballot)
		*all = *any;
	if (any->ballot < all->ballot)
		return;
	all->from = min(all->from, any->from);
	all->upto = max(all->upto, any->upto);
}

static void record_heartbeat(const struct witness *w, struct attempt *a, uint8_t from,
			     const struct paxos_msg *msg)
{
	uint64_t *at = &a->beat_answered[from - 1];

	if (msg->heartbeat.promised > a->ballot)
		a->outbid |= is_near(w, msg->heartbeat.promised);
	else if (msg->heartbeat.number <= a->n_beats)
		*at = max(*at, a->beat[msg->heartbeat.number - 1]);
}

/* Record a message that the sender was allowed to send. */
static void record_message(struct sim *sim, struct sim_node *node, uint8_t from,
			   const struct paxos_msg *msg)
{
	struct witness *w = history_witness(sim, node);
	struct attempt *a = NULL;

	if (msg->type == PAXOS_WIRE_PROMISE)
		a = history_attempt(w->group, msg->promise.ballot);
	else if (msg->type == PAXOS_WIRE_ACCEPTED)
		a = history_attempt(w->group, msg->accepted.ballot);
	else if (msg->type == PAXOS_WIRE_REFUSED)
		a = history_attempt(w->group, msg->refused.ballot);
	else if (msg->type == PAXOS_WIRE_HEARTBEAT)
		a = history_attempt(w->group, msg->heartbeat.ballot);
	if (a && (a->node != node->id || a->number != node->starts || !a->prepared))
		a = NULL;

	switch (msg->type) {
	case PAXOS_WIRE_PREPARE:
		record_ballot(w, msg->prepare.ballot);
		return;
	case PAXOS_WIRE_ACCEPT:
		record_ballot(w, msg->accept.ballot);
		return;
	case PAXOS_WIRE_PROMISE:
		if (a)
			record_promise(a, from, msg);
		return;
	case PAXOS_WIRE_ACCEPTED:
		if (a)
			record_accepted(sim, w->group, from, msg);
		if (!paxos_ballot_is_classic(msg->accepted.ballot))
			record_fast_votes(sim, node, from, msg);
		return;
	case PAXOS_WIRE_ANY:
		record_any(&w->any[from - 1], &msg->any);
		return;
	case PAXOS_WIRE_FAST_ACCEPT:
		if (paxos_ballot_node(msg->accept.ballot) == from)
			w->asked = msg->accept.ballot;
		return;
	case PAXOS_WIRE_REFUSED:
		if (a && msg->refused.reason == PAXOS_REFUSAL_BALLOT)
			a->outbid |= msg->refused.highest > a->ballot &&
				     is_near(w, msg->refused.highest);
		return;
	case PAXOS_WIRE_VALUES:
		w->reported[from - 1] = max(w->reported[from - 1], msg->values.prefix);
		return;
	case PAXOS_WIRE_HEARTBEAT:
		w->reported[from - 1] = max(w->reported[from - 1], msg->heartbeat.prefix);
		/* A node drops a heartbeat whose ballot is not the sender's, and learns nothing. */
		if (!msg->heartbeat.answer && paxos_ballot_node(msg->heartbeat.ballot) == from)
			record_ballot(w, msg->heartbeat.ballot);
		else if (msg->heartbeat.answer && a)
			record_heartbeat(w, a, from, msg);
		return;
	default:
		return;
	}
}

/*
 * Members report their decided prefixes. Such a report is valid only if it has the same incarnation
 * as the member's last HELLO. So if a HELLO has a new incarnation, the earlier reports become
 * invalid. Returns true if the message is a HELLO, or has the same incarnation as the last HELLO.
 */
static bool is_reporter(struct witness *w, const struct paxos_header *h, uint8_t type)
{
	uint8_t *reporter = w->reporter[h->sender - 1];

	if (!memcmp(reporter, h->incarnation, PAXOS_ID_BYTES))
		return true;
	if (type != PAXOS_WIRE_HELLO)
		return false;
	memcpy(reporter, h->incarnation, PAXOS_ID_BYTES);
	w->reported[h->sender - 1] = 0;
	return true;
}

/*
 * P24: may the node act on this message? PREPARE, PROMISE, ACCEPT, ACCEPTED, HEARTBEAT and ANY must
 * come from a voter that uses the same membership as the node. Other messages may come from any
 * member with a known incarnation. @known is set if the message has the same incarnation as the
 * sender's last HELLO.
 */
static bool is_of_version(struct sim *sim, const struct sim_node *node,
			  const struct paxos_header *h, uint8_t type, bool known)
{
	const struct paxos_membership *m = history_now(sim, node);

	if (!known && !history_names(m, h->sender, h->incarnation))
		return false;
	if (type != PAXOS_WIRE_PREPARE && type != PAXOS_WIRE_PROMISE &&
	    type != PAXOS_WIRE_ACCEPT && type != PAXOS_WIRE_ACCEPTED &&
	    type != PAXOS_WIRE_HEARTBEAT && type != PAXOS_WIRE_ANY)
		return true;
	return h->membership == m->version && history_names(m, h->sender, h->incarnation);
}

/*
 * P34: does the node accept the message as new, rather than drop it as a possible replay? A sender
 * proves that its HELLO is new by echoing a recent nonce of this node. The node requires this proof
 * if the HELLO has an unknown incarnation or boot. If the group has a key, two more rules apply.
 * The node also requires the proof if the HELLO has a sequence number that was used before. And the
 * node accepts other types of messages only from a sender that has given the proof, and, apart from
 * INIT and FEATURES, only with a new sequence number.
 */
static bool is_new(const struct sim_node *node, const struct paxos_header *h,
		   const struct paxos_msg *msg)
{
	const struct paxos_peer *peer;
	struct paxos_replay replay;

	if (!h->sender || h->sender > PAXOS_NODE_MAX)
		return false;
	peer = &node->core.peer[h->sender - 1];
	if (msg->type != PAXOS_WIRE_HELLO && (!h->key || paxos_wire_is_greeting(msg->type)))
		return !h->key || paxos_peer_is_proved(peer, h);
	if (msg->type == PAXOS_WIRE_HELLO && msg->hello.echo > peer->proved &&
	    msg->hello.echo <= node->core.nonce)
		return true;
	replay = peer->replay;
	return paxos_peer_is_proved(peer, h) &&
	       (!h->key || paxos_replay_take(&replay, h->sequence));
}

/*
 * Called before a step that handles a message. Messages that the node must ignore are not
 * recorded. P24
 */
void history_receive(struct sim *sim, struct sim_node *node, const struct paxos_header *header,
		     const struct paxos_msg *msg)
{
	struct witness *w = history_witness(sim, node);
	struct group *group = find_group(sim, header->identity);
	uint64_t before;
	bool reports;

	if (!is_new(node, header, msg))
		return;
	/* P43 */
	if (node->core.config.encrypt && !header->encrypted && msg->type != PAXOS_WIRE_FEATURES)
		return;
	if (!header->sender || header->sender > sim->n_nodes || header->sender == node->id)
		return;
	reports = is_reporter(w, header, msg->type);
	if (!group)
		return;
	/*
	 * Record the prefix that a HELLO reports, even if this node has not adopted the identity
	 * yet.
	 */
	if (msg->type == PAXOS_WIRE_HELLO)
		w->reported[header->sender - 1] = max(w->reported[header->sender - 1],
						      msg->hello.prefix);
	before = w->reported[header->sender - 1];
	if (msg->type != PAXOS_WIRE_HELLO && group == w->group &&
	    is_of_version(sim, node, header, msg->type, reports))
		record_message(sim, node, header->sender, msg);
	if (!reports)
		w->reported[header->sender - 1] = before;
}

void history_receive_own(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	if (history_group(sim, node))
		record_message(sim, node, node->id, msg);
}

static void hand_out(struct witness *w, struct sim_node *node, const struct paxos_event *ev)
{
	struct attempt **link = bucket(w->group, ev->ballot);
	struct attempt *a = calloc(1, sizeof(*a));

	if (!a)
		abort();
	a->ballot = ev->ballot;
	a->owner = ev->hand_out.owner;
	a->node = node->id;
	a->number = node->starts;
	a->next = *link;
	*link = a;
	w->highest = max(w->highest, ev->ballot);
}

static void drop_owner(struct group *group, const struct sim_node *node, uint64_t owner)
{
	struct attempt *a;
	uint32_t i;

	for (i = 0; i < SIM_ATTEMPTS; i++)
		for (a = group->attempt[i]; a; a = a->next)
			if (a->node == node->id && a->number == node->starts && a->owner == owner)
				a->dropped = true;
}

/*
 * Called after each step. If the step has handled a program's request without an error, this
 * function records the request.
 */
void history_event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	struct witness *w = history_witness(sim, node);
	struct attempt *a;

	if (!w->group || ev->error)
		return;
	switch (ev->type) {
	case PAXOS_EVENT_MESSAGE:
		/* The node has not read the ballot of a datagram that it holds. */
		if (ev->message.held && ev->reason == PAXOS_REASON_AHEAD)
			w->highest = highest_before;
		return;
	case PAXOS_EVENT_HAND_OUT:
		hand_out(w, node, ev);
		return;
	case PAXOS_EVENT_PREPARE:
		a = history_attempt(w->group, ev->prepare.ballot);
		if (!a)
			return;
		a->prepared = true;
		a->nonce = ev->prepare.nonce;
		a->from = ev->prepare.instance;
		a->single = ev->prepare.single;
		a->membership = history_now(sim, node);
		return;
	case PAXOS_EVENT_DROP:
		a = history_attempt(w->group, ev->drop.ballot);
		if (a)
			a->dropped = true;
		return;
	case PAXOS_EVENT_DROP_OWNER:
		drop_owner(w->group, node, ev->drop.owner);
		return;
	default:
		return;
	}
}

static void raise_bound(struct group *group, const struct sim_node *node, uint64_t ballot)
{
	group->bound[node->id - 1] = max(group->bound[node->id - 1], ballot);
}

static void make_promise(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct witness *w = history_witness(sim, node);
	struct promise *p = &w->group->promise[node->id - 1];
	struct attempt *a = history_attempt(w->group, msg->promise.ballot);

	if (a && a->node == node->id)
		a->promised = true;
	raise_bound(w->group, node, msg->promise.ballot);
	if (msg->promise.single) {
		struct instance *in = history_at(sim, w->group, msg->promise.from);
		struct voter *v = in ? &in->voter[node->id - 1] : NULL;

		if (!v)
			return;
		v->single = msg->promise.ballot;
		v->nonce = msg->promise.nonce;
		v->promised = max(v->promised, v->single);
	} else {
		p->ballot = msg->promise.ballot;
		p->nonce = msg->promise.nonce;
		p->from = msg->promise.from;
	}
}

static void make_accepted(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct witness *w = history_witness(sim, node);
	uint16_t i;

	raise_bound(w->group, node, msg->accepted.ballot);
	for (i = 0; i < msg->n_entries; i++) {
		struct instance *in = history_at(sim, w->group, msg->entry[i].instance);
		struct voter *v = in ? &in->voter[node->id - 1] : NULL;

		if (!v || history_vote(v, msg->accepted.ballot))
			continue;
		v->vote = grow(v->vote, v->n, &v->size, sizeof(*v->vote));
		v->vote[v->n++] = (struct vote){
			.ballot = msg->accepted.ballot,
			.id = msg->entry[i].id,
		};
		v->promised = max(v->promised, msg->accepted.ballot);
	}
}

static void add_request(struct sim *sim, struct group *group, uint64_t instance, uint64_t ballot,
			const struct paxos_vid *id)
{
	struct instance *in = history_at(sim, group, instance);

	if (!in || history_request(in, ballot))
		return;
	/*
	 * Double the array whenever the number of requests is a power of two, because the array is
	 * full at that point.
	 */
	if (!(in->n_requests & (in->n_requests - 1))) {
		uint32_t n = in->n_requests ? 2 * in->n_requests : 1;

		in->request = realloc(in->request, n * sizeof(*in->request));
		if (!in->request)
			abort();
	}
	in->request[in->n_requests++] = (struct request){
		.ballot = ballot,
		.id = *id,
		.event = sim->events,
	};
}

static void make_accept(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	uint16_t i;

	for (i = 0; i < msg->n_entries; i++)
		add_request(sim, history_group(sim, node), msg->entry[i].instance,
			    msg->accept.ballot, &msg->entry[i].id);
}

static void make_any(struct sim *sim, struct sim_node *node, const struct paxos_span *any)
{
	struct group *group = history_group(sim, node);
	struct attempt *a = history_attempt(group, paxos_ballot_classic(any->ballot));
	uint64_t s;

	if (any->drain)
		return;
	if (a && !a->opened)
		a->opened = any->from;
	for (s = any->from; s <= any->upto; s++)
		add_request(sim, group, s, any->ballot, &(struct paxos_vid){ 0 });
}

/* Record a message that a node has made. Called after the checkers have checked the message. */
void history_make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	if (!history_group(sim, node))
		return;
	switch (msg->type) {
	case PAXOS_WIRE_PROMISE:
		return make_promise(sim, node, msg);
	case PAXOS_WIRE_ACCEPTED:
		return make_accepted(sim, node, msg);
	case PAXOS_WIRE_ACCEPT:
		return make_accept(sim, node, msg);
	case PAXOS_WIRE_ANY:
		return make_any(sim, node, &msg->any);
	default:
		return;
	}
}

/*
 * Called when a message leaves its node, or when the node handles its own message. From now on, the
 * votes in the message count toward a quorum.
 */
void history_leave(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	struct group *group = history_group(sim, node);
	uint16_t i;

	if (!group || msg->type != PAXOS_WIRE_ACCEPTED)
		return;
	for (i = 0; i < msg->n_entries; i++) {
		struct instance *in = history_at(sim, group, msg->entry[i].instance);
		struct vote *vote;

		vote = in ? history_vote(&in->voter[node->id - 1], msg->accepted.ballot) : NULL;
		if (vote && paxos_vid_equal(&vote->id, &msg->entry[i].id))
			vote->out = true;
	}
}

/* Called at the end of each step, after the step's messages and notes have been handled. */
void history_end_step(struct sim *sim, struct sim_node *node)
{
	struct witness *w = history_witness(sim, node);

	w->prefix = node->core.log.prefix;
	w->trim = node->core.log.trim;
	w->asked = 0;
}
