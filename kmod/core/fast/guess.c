// SPDX-License-Identifier: GPL-2.0
/*
 * While the leader runs fast rounds, this file sends the submissions of this node straight to the
 * voters. This node guesses a free instance for each value. The node tries no other instance for
 * the value until the guessed instance is decided. So the value cannot get into the log twice.
 *
 * A node never has values in flight in fast rounds and in classic rounds at the same time, because
 * such values could overtake each other. P28
 */
#include "coordinator.h"
#include "fast.h"
#include "guess.h"
#include "state/submission.h"
#include "transport/flow.h"
#include "transport/retry.h"
#include "types/ballot.h"

/*
 * If more values than this are waiting, this node uses classic rounds. Fast rounds would be slower,
 * because a span allows only PAXOS_SPAN_MAX values in flight.
 */
#define MOST_VALUES	(PAXOS_SPAN_MAX / 2)

static u64 next_instance(const struct paxos_core *core)
{
	return max(core->fast.next, core->log.prefix + 1);
}

/* Would this value go in a fast round if there were a span? */
static bool suits_fast_round(const struct paxos_core *core, const struct paxos_value *value)
{
	const struct paxos_submissions *all = &core->submissions;

	return value->length <= PAXOS_INLINE_MAX && value->kind != PAXOS_KIND_MEMBERSHIP &&
	       all->count + all->relayed <= MOST_VALUES;
}

/* May this value go to the next instance of the span? */
static bool may_guess(const struct paxos_core *core, const struct paxos_value *value)
{
	const u64 instance = next_instance(core);

	return paxos_core_is_fast(core, core->submissions.ballot) &&
	       suits_fast_round(core, value) &&
	       instance <= min(core->fast.span.upto, paxos_log_window_end(&core->log)) &&
	       instance - core->log.prefix <= PAXOS_SPAN_MAX;
}

/* This node guesses an instance for its oldest submission. Has another value won that instance? */
static bool has_lost(const struct paxos_core *core)
{
	const struct paxos_submissions *all = &core->submissions;

	return paxos_guess_is_sent(all, all->oldest) && all->oldest->number <= core->log.prefix;
}

/*
 * If every value in flight has lost its instance to another value, queue the values that lost, so
 * that they are sent again. Returns false, and changes nothing, if one of the guessed instances is
 * still above the decided prefix.
 */
static bool take_back(struct paxos_core *core)
{
	struct paxos_submissions *all = &core->submissions;
	struct paxos_submission *s;

	for (s = all->oldest; paxos_guess_is_sent(all, s); s = s->younger)
		if (s->number > core->log.prefix)
			return false;
	for (s = all->oldest; paxos_guess_is_sent(all, s); s = s->younger) {
		s->ballot = 0;
		core->fast.counter[PAXOS_FAST_LOST]++;
	}
	all->first_unacked = all->oldest;
	all->next_to_send = all->oldest;
	return true;
}

static void assign_guess(struct paxos_core *core, struct paxos_submission *s)
{
	struct paxos_submissions *all = &core->submissions;

	s->ballot = core->fast.span.ballot;
	s->number = next_instance(core);
	paxos_fast_use(core, s->number);
	if (s == all->oldest)
		paxos_retry_submissions(core);
}

/*
 * Get the voters whose flows have room. Sets @bytes to that room, or to 0 if these voters are not
 * enough for a fast decision.
 */
static u64 open_voters(struct paxos_core *core, int *bytes, const struct paxos_outbox *ob)
{
	const u64 leader = paxos_node_bit(paxos_ballot_node(core->submissions.ballot));
	const u64 to = paxos_flow_open(core, paxos_core_others(core), ob);
	const u64 voters = to | (core->membership.options.voters & paxos_core_self(core));

	*bytes = (voters & leader) &&
		 paxos_quorum_has(voters, core->membership.options.quorum.fast) ?
		 paxos_flow_room(core, to) : 0;
	return to;
}

/* Send up to PAXOS_FAST_BATCH values. Returns false if no value could be sent. */
static bool send_guesses(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_submissions *all = &core->submissions;
	struct paxos_guess guess[PAXOS_FAST_BATCH];
	const u32 room = paxos_fast_room(ob);
	struct paxos_submission *s, *damaged = NULL;
	u32 n = 0;
	int bytes;
	u64 to;

	if (!all->next_to_send)
		return false;
	to = open_voters(core, &bytes, ob);
	for (s = all->next_to_send; s && n < room && bytes > 0; s = s->younger) {
		const bool again = paxos_guess_is_sent(all, s);

		/*
		 * Send no new value if the oldest value has lost its instance. The new value could
		 * be decided before the oldest one. Programs would then skip the new value, because
		 * it is out of order.
		 */
		if (!again && (has_lost(core) || !may_guess(core, s->value)))
			break;
		if (!paxos_value_is_intact(s->value, core->descent.origin)) {
			damaged = s;
			break;
		}
		if (!again)
			assign_guess(core, s);
		if (s->number <= core->log.prefix)
			continue;
		guess[n++] = (struct paxos_guess){ s->number, s->value };
		bytes -= (int)s->value->length;
	}
	all->next_to_send = s;
	paxos_fast_propose(core, paxos_ballot_fast(all->ballot), guess, n, to, ob);
	if (damaged)
		paxos_submission_give_up_damaged(core, damaged, ob);
	return n || damaged;
}

/*
 * This node may have decided its last value before the leader, by counting a pair. A SUBMIT would
 * then close the span that the leader is about to open, so wait a round trip for the leader. P18b
 */
static bool awaits_span(const struct paxos_core *core, const struct paxos_value *value)
{
	const struct paxos_submissions *all = &core->submissions;

	if (!core->fast.drains || !paxos_submission_is_direct(core) ||
	    !suits_fast_round(core, value) || core->leader.announced >= core->log.prefix)
		return false;
	return core->now_ns - all->decided_ns <
	       1000ULL * paxos_pto_us(core, paxos_submission_route(all));
}

/**
 * paxos_guess_push - send submissions in fast rounds, if that is possible
 * @core: the group; this node must be able to reach a leader, directly or through a relay
 * @ob: the outbox, which may have messages already
 *
 * If a value has lost two instances to other values, this node submits the losing value to the
 * leader, and the leader returns to classic rounds. Without this rule, a node that is far from the
 * voters could lose to a nearer node for ever. P38
 *
 * Context: any, under the group's lock; bounded by the outbox.
 * Return: false if the caller has to send the waiting submissions to the leader.
 */
bool paxos_guess_push(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_submissions *all = &core->submissions;
	const struct paxos_submission *s;

	all->held = false;
	if (!all->oldest || all->relay)
		return false;
	if (has_lost(core) && take_back(core)) {
		if (all->oldest->number == core->fast.retried)
			return false;
		core->fast.retried = next_instance(core);
	}
	s = all->next_to_send;
	if (!s)
		return true;
	if (!paxos_guess_is_sent(all, all->oldest)) {
		if (s->ballot == all->ballot)
			return false;
		/*
		 * At this point, older values of this node are in flight in classic rounds. If the
		 * next value suits a fast round, hold it back until the older values are decided.
		 * If the next value went to the leader, it would close the span or keep a span from
		 * opening.
		 */
		if (s != all->oldest) {
			all->held = may_guess(core, s->value) ||
				    (core->fast.drains && suits_fast_round(core, s->value));
			return all->held;
		}
		if (awaits_span(core, s->value)) {
			all->held = true;
			return true;
		}
		/*
		 * At this point, no value of this node is in flight. The leader may have asked the
		 * nodes to hold back new values, so that a span can open. If this node is that
		 * leader, try to open the span now.
		 */
		if (core->fast.drains)
			paxos_coordinator_step(core, ob);
		core->fast.drains = false;
		if (!may_guess(core, s->value))
			return false;
	}
	while (send_guesses(core, ob))
		;
	all->held = paxos_fast_room(ob);
	return true;
}
