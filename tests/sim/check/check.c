// SPDX-License-Identifier: GPL-2.0
/* The table of checkers, and the calls to them. */

#include <stdlib.h>

#include "check.h"

/*
 * Only the first checker that fails is reported. So the order matters: checkers that find the cause
 * of a failure come first, and checkers that find only its effects come later.
 */
static const struct checker *const checkers[] = {
	&checker_binding,
	&checker_voter,
	&checker_durable,
	&checker_digest,
	&checker_promise,
	&checker_ballot,
	&checker_quorum,
	&checker_rule,
	&checker_fast,
	&checker_window,
	&checker_trim,
	&checker_agreement,
	&checker_validity,
	&checker_barrier,
	&checker_once,
	&checker_single,
	&checker_order,
	&checker_hash,
	&checker_features,
	&checker_linearizable,
	&checker_divergence,
	&checker_liveness,
};

/*
 * A failure ends the run, so no further checker is called. After a fault that Paxos cannot survive
 * safely, only the last two checkers are left.
 */
#define for_each_checker(sim, i)							\
	for ((i) = sim_is_unsafe(sim) ? ARRAY_SIZE(checkers) - 2 : 0;			\
	     (i) < ARRAY_SIZE(checkers) && !(sim)->failed; (i)++)

void check_start(struct sim *sim)
{
	history_start(sim);
	seen_start(sim);
	divergence_start(sim);
}

void check_free(struct sim *sim)
{
	divergence_free(sim);
	seen_free(sim);
	history_free(sim);
}

/* Called before each step. */
void check_begin(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	size_t i;

	history_begin(sim, node);
	if (ev->type != PAXOS_EVENT_MESSAGE || sim_is_unsafe(sim))
		return;
	for_each_checker(sim, i)
		if (checkers[i]->receive)
			checkers[i]->receive(sim, node, ev->message.header, ev->message.msg);
	history_receive(sim, node, ev->message.header, ev->message.msg);
}

/* Called after each step, before its messages are checked. */
void check_event(struct sim *sim, struct sim_node *node, const struct paxos_event *ev)
{
	size_t i;

	history_adopt(sim, node);
	for_each_checker(sim, i)
		if (checkers[i]->event)
			checkers[i]->event(sim, node, ev);
	history_event(sim, node, ev);
}

void check_make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg)
{
	size_t i;

	if (history_group(sim, node))
		for_each_checker(sim, i)
			if (checkers[i]->make)
				checkers[i]->make(sim, node, msg);
	history_make(sim, node, msg);
}

/*
 * The node may have voted at @instance without making the ACCEPTED yet. If so, build an ACCEPTED
 * for the vote, and show it to the checkers now.
 */
static void check_early(struct sim *sim, struct sim_node *node, uint64_t instance)
{
	const struct paxos_slot *slot = paxos_log_find(&node->core.log, instance);
	struct instance *in = history_at(sim, history_group(sim, node), instance);
	struct paxos_entry vote = { .instance = instance };
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPTED,
		.n_entries = 1,
		.entry = &vote,
	};

	if (!slot || !slot->vval || !in || history_vote(&in->voter[node->id - 1], slot->vbal))
		return;
	msg.accepted.ballot = slot->vbal;
	vote.id = slot->vval->id;
	check_make(sim, node, &msg);
}

/*
 * A node may delay an ACCEPTED, or hold it back until the votes are on the disk. Check and record
 * such votes now, because the rules apply at the moment when the node votes.
 */
void check_delayed(struct sim *sim, struct sim_node *node)
{
	const struct paxos_delayed_answer *delayed = &node->core.delayed_answer;
	const struct paxos_core *core = &node->core;
	uint64_t s;

	if (!history_group(sim, node))
		return;
	for (s = delayed->first; delayed->ballot && s < delayed->end; s++)
		check_early(sim, node, s);
	for (s = max(core->saved, core->log.trim) + 1; node->disk && s <= core->log.top; s++) {
		const struct paxos_slot *slot = paxos_log_find(&core->log, s);

		if (slot && slot->record > core->durable)
			check_early(sim, node, s);
	}
}

/*
 * Called when a message leaves its node. If @heard is set, the node has sent the message only to
 * itself, and has already handled it.
 */
void check_leave(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg, bool heard)
{
	size_t i;

	history_leave(sim, node, msg);
	if (heard)
		history_receive_own(sim, node, msg);
	if (history_group(sim, node))
		for_each_checker(sim, i)
			if (checkers[i]->leave)
				checkers[i]->leave(sim, node, msg);
}

/* Called when a batch of the journal is on the disk. */
void check_saved(struct sim *sim, struct sim_node *node, const uint8_t *batch)
{
	durable_saved(sim, node, batch);
}

/* Called when a node starts. @keeps is set if the node has read its state from its journal. */
void check_restart(struct sim *sim, struct sim_node *node, bool keeps)
{
	if (keeps)
		return history_restart(sim, node);
	free(sim->history->saved[node->id - 1]);
	sim->history->saved[node->id - 1] = NULL;
}

void check_state(struct sim *sim, struct sim_node *node)
{
	size_t i;

	if (history_group(sim, node))
		for_each_checker(sim, i)
			if (checkers[i]->state)
				checkers[i]->state(sim, node);
}

void check_note(struct sim *sim, struct sim_node *node, const struct paxos_note *note)
{
	size_t i;

	if (history_group(sim, node))
		for_each_checker(sim, i)
			if (checkers[i]->note)
				checkers[i]->note(sim, node, note);
}

/* Called at the end of each step, after the step's notes have been delivered. */
void check_end_step(struct sim *sim, struct sim_node *node)
{
	history_end_step(sim, node);
}

void check_end(struct sim *sim)
{
	size_t i;

	for_each_checker(sim, i)
		if (checkers[i]->end)
			checkers[i]->end(sim);
}
