// SPDX-License-Identifier: GPL-2.0
/*
 * P7, P33: a promise or vote must be on the node's disk before the node sends it, or counts it
 * toward a quorum. Likewise, the node's own promise must be on the disk before the node sends
 * PREPARE (P10). To know what is on the disk, the checker parses each batch as soon as the batch is
 * written. It does not rely on what the core says about the disk.
 */
#include <stdlib.h>

#include <linux/paxos_journal.h>

#include "check.h"

/* An instance on the disk. @ballot is UINT64_MAX if the value is chosen without a vote. */
struct saved_slot {
	uint64_t promised;
	uint64_t ballot;
	struct paxos_vid id;
};

/* The disk of a node. */
struct saved {
	uint64_t prefix;
	uint64_t promise;
	uint64_t highest;
	uint64_t seen[SIM_NODES];
	struct saved_slot slot[SIM_INSTANCES + 1];
};

static void save_slot(struct saved *saved, const struct paxos_journal_slot *w)
{
	const uint64_t instance = be64toh(w->instance);

	if (instance <= SIM_INSTANCES)
		saved->slot[instance] = (struct saved_slot){
			.promised = be64toh(w->promised),
			.ballot = w->kind && !w->ballot ? UINT64_MAX : be64toh(w->ballot),
			.id = { be64toh(w->value.client), be64toh(w->value.sequence),
				be64toh(w->value.digest) },
		};
}

/* Called when a batch is on the disk. */
void durable_saved(struct sim *sim, const struct sim_node *node, const uint8_t *batch)
{
	struct saved **saved = &sim->history->saved[node->id - 1];
	struct paxos_journal_batch w;
	struct paxos_journal_slot slot;
	struct paxos_journal_member member;
	struct paxos_journal_node state;
	size_t at = sizeof(w), i;

	if (!*saved)
		*saved = calloc(1, sizeof(**saved));
	if (!*saved)
		abort();
	memcpy(&w, batch, sizeof(w));
	while (at < be32toh(w.node)) {
		memcpy(&slot, batch + at, sizeof(slot));
		save_slot(*saved, &slot);
		at += sizeof(slot) + (be32toh(slot.length) + 7) / 8 * 8;
	}
	if (at != be32toh(w.node))
		sim_fail(sim, "durable: node %u writes a batch with a wrong length", node->id);
	memcpy(&state, batch + at, sizeof(state));
	(*saved)->prefix = be64toh(state.prefix);
	(*saved)->promise = be64toh(state.ballot);
	(*saved)->highest = be64toh(state.highest);
	for (i = 0; i < state.members; i++) {
		memcpy(&member, batch + at + sizeof(state) + i * sizeof(member), sizeof(member));
		(*saved)->seen[member.member.node - 1] = be64toh(member.batch);
	}
}

/*
 * The journal has lost its last batches, which held no new promise or vote, but may have held
 * learned values. The caller shows the other batches again.
 */
void durable_cut(struct sim *sim, const struct sim_node *node)
{
	struct saved *saved = sim->history->saved[node->id - 1];
	uint64_t s;

	for (s = 1; saved && s <= SIM_INSTANCES; s++)
		if (saved->slot[s].ballot == UINT64_MAX)
			saved->slot[s] = (struct saved_slot){ 0 };
}

/*
 * Members report their batch numbers to each other. @node stores the reported numbers on its disk.
 * Get the highest number that @node has stored for @member.
 */
uint64_t durable_seen(const struct sim *sim, const struct sim_node *node,
		      const struct sim_node *member)
{
	const struct saved *saved = sim->history->saved[node->id - 1];

	return saved ? saved->seen[member->id - 1] : 0;
}

/* Get the ballot of the vote on the disk of @node, 0 = none, and set @id to its value. */
uint64_t durable_vote(const struct sim *sim, const struct sim_node *node, uint64_t instance,
		      struct paxos_vid *id)
{
	const struct saved *saved = sim->history->saved[node->id - 1];

	if (!saved || node->old || instance > SIM_INSTANCES ||
	    saved->slot[instance].ballot == UINT64_MAX)
		return 0;
	*id = saved->slot[instance].id;
	return saved->slot[instance].ballot;
}

static bool has_value(const struct paxos_slot *slot, const struct paxos_vid *id)
{
	const struct paxos_value *value = !slot ? NULL : slot->chosen ? : slot->vval;

	return value && paxos_vid_equal(&value->id, id);
}

static bool has_ballots(const struct paxos_slot *slot, const struct saved_slot *w)
{
	const uint64_t vote = w->ballot == UINT64_MAX ? 0 : w->ballot;

	return slot ? slot->promised >= w->promised && slot->vbal == vote : !w->promised && !vote;
}

/*
 * P32a: a start may skip damaged batches. The node must still have the last value that it has
 * written for each instance, and above its decided prefix also the last ballots.
 */
void durable_restored(struct sim *sim, const struct sim_node *node)
{
	const struct saved *saved = sim->history->saved[node->id - 1];
	const struct paxos_log *log = &node->core.log;
	const uint64_t last = min_t(uint64_t, log->prefix + log->window, SIM_INSTANCES);
	uint64_t s;

	for (s = log->trim + 1; saved && s <= last; s++) {
		const struct paxos_slot *slot = paxos_log_find(log, s);
		const struct saved_slot *w = &saved->slot[s];

		if (w->ballot && !has_value(slot, &w->id))
			return sim_fail(sim, "durable: node %u starts without its value of instance %llu",
					node->id, (unsigned long long)s);
		if (s > log->prefix && !has_ballots(slot, w))
			return sim_fail(sim, "durable: node %u starts without its ballots of instance %llu",
					node->id, (unsigned long long)s);
	}
}

static void check_vote(struct sim *sim, const struct sim_node *node, const struct saved *saved,
		       const struct paxos_entry *e, uint64_t ballot)
{
	const struct saved_slot *slot = &saved->slot[e->instance];

	if (e->instance <= saved->prefix || slot->ballot > ballot ||
	    (slot->ballot == ballot && paxos_vid_equal(&slot->id, &e->id)))
		return;
	sim_fail(sim, "durable: node %u sends a vote that is not on its disk, instance %llu",
		 node->id, (unsigned long long)e->instance);
}

/*
 * If @single is set, the promise is for the instance @from alone. Otherwise it is for all
 * instances, and @from is the first one that the PREPARE asked for.
 */
static void check_promise(struct sim *sim, const struct sim_node *node, const struct saved *saved,
			  uint64_t ballot, uint64_t from, bool single)
{
	if (single ? from <= saved->prefix || saved->slot[from].promised >= ballot :
		     saved->promise >= ballot)
		return;
	sim_fail(sim, "durable: node %u sends %s, but its promise is not on its disk", node->id,
		 trace_ballot_text(ballot));
}

static void leave(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	static const struct saved none;
	const struct saved *saved = sim->history->saved[node->id - 1];
	uint16_t i;

	if (!node->disk)
		return;
	if (!saved)
		saved = &none;
	if ((node->old || node->core.hold) &&
	    (msg->type == PAXOS_WIRE_PROMISE || msg->type == PAXOS_WIRE_ACCEPTED))
		sim_fail(sim, "durable: node %u answers, but its journal may be old or has failed",
			 node->id);
	switch (msg->type) {
	case PAXOS_WIRE_PROMISE:
		check_promise(sim, node, saved, msg->promise.ballot, msg->promise.from,
			      msg->promise.single);
		return;
	case PAXOS_WIRE_ACCEPTED:
		for (i = 0; i < msg->n_entries; i++)
			check_vote(sim, node, saved, &msg->entry[i], msg->accepted.ballot);
		return;
	case PAXOS_WIRE_ACCEPT:
		for (i = 0; msg->accept.voted && i < msg->n_entries; i++)
			check_vote(sim, node, saved, &msg->entry[i], msg->accept.ballot);
		return;
	case PAXOS_WIRE_HELLO:
		if (msg->hello.saved > saved->prefix)
			sim_fail(sim, "durable: node %u reports a prefix that is not on its disk",
				 node->id);
		return;
	case PAXOS_WIRE_PREPARE:
		check_promise(sim, node, saved, msg->prepare.ballot, msg->prepare.from,
			      msg->prepare.single);
		if (saved->highest < msg->prepare.ballot)
			sim_fail(sim, "durable: node %u may hand out %s again after a crash",
				 node->id, trace_ballot_text(msg->prepare.ballot));
		return;
	default:
		return;
	}
}

const struct checker checker_durable = {
	.name = "durable",
	.leave = leave,
};
