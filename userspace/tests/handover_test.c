// SPDX-License-Identifier: GPL-2.0
/* Tests of policy/handover.c in virtual time. Node 1 leads at first, and node 3 is to. */
#include "logic/rule.h"
#include "policy/handover.h"
#include "tap.h"

#define BEGIN		1000000
#define TIMEOUT		10000
#define TIMEOUT_MAX	100
#define NEVER		UINT64_MAX

/**
 * struct world - the group
 * @view: what the asking node sees
 * @target: the target's answer, once @mute_target questions have got none
 * @leader: likewise for the leader
 * @mute_target: see @target
 * @mute_leader: see @leader
 * @obeys_mutely: a leader that does not answer resigns all the same
 * @unaware: the asking node misses resignations
 * @election: duration of an election
 * @winners: the node that wins each election
 * @outbids: this node takes over 50 ms after the first winner, 0 = none
 * @elected_at: end of the present election
 * @resignations: their number
 * @resigned_at: time of the last
 * @pause: time between the last two
 */
static struct world {
	struct handover_view view;
	enum handover_said target;
	enum handover_said leader;
	unsigned int mute_target;
	unsigned int mute_leader;
	bool obeys_mutely;
	bool unaware;
	uint64_t election;
	uint32_t winners[4];
	uint32_t outbids;
	uint64_t elected_at;
	unsigned int resignations;
	uint64_t resigned_at;
	uint64_t pause;
} w;

static struct handover h;
static uint64_t now;

static void elect(uint32_t node)
{
	static uint64_t round;

	w.view.ballot = ++round << 17 | node << 1;
	w.elected_at = NEVER;
	check(rule_node(w.view.ballot) == node);
}

static void begin(void)
{
	now = BEGIN;
	h = (struct handover){ 3, now + TIMEOUT, TIMEOUT_MAX, true };
	w = (struct world){
		{ 0, true, true, true, true }, SAID_YES, SAID_YES, .election = 30, .winners = { 3 },
	};
	elect(1);
}

static void resign(void)
{
	check(w.elected_at == NEVER && w.resignations < ARRAY_SIZE(w.winners));
	w.resignations++;
	w.pause = now - w.resigned_at;
	w.resigned_at = now;
	w.elected_at = now + w.election;
	if (!w.unaware)
		w.view.ballot = 0;
}

/* A question without an answer takes two seconds. */
static enum handover_said say(enum handover_said said, unsigned int *mute)
{
	if (!*mute)
		return said;
	--*mute;
	now += 2000;
	return SAID_NOTHING;
}

static void pass(uint64_t ms)
{
	now += ms;
	if (now >= w.elected_at)
		elect(w.winners[w.resignations - 1]);
	if (w.outbids && w.resignations && now >= w.resigned_at + w.election + 50) {
		elect(w.outbids);
		w.outbids = 0;
	}
}

static enum handover_step transfer(void)
{
	enum handover_step step, last = HANDOVER_WAIT;
	enum handover_said said;

	for (; (step = handover_step(&h, &w.view, now)) < HANDOVER_DONE; last = step) {
		check(now < BEGIN + 2 * TIMEOUT);
		if (step == HANDOVER_ASK_TARGET) {
			said = say(w.target, &w.mute_target);
			handover_target_said(&h, said, now);
		} else if (step == HANDOVER_ASK_LEADER) {
			check(last == HANDOVER_ASK_TARGET);
			if (w.leader == SAID_YES && (!w.mute_leader || w.obeys_mutely))
				resign();
			said = say(w.leader, &w.mute_leader);
			handover_leader_said(&h, said, now);
		}
		pass(10);
	}
	return step;
}

static bool is_refused_at_once(enum handover_step result)
{
	return transfer() == result && !w.resignations && !h.attempts && now < BEGIN + 50;
}

static void transfer_takes_one_resignation(void)
{
	begin();
	check(transfer() == HANDOVER_DONE && w.resignations == 1 && now < BEGIN + 300);
	begin();
	w.unaware = true;
	w.election = 2000;
	check(transfer() == HANDOVER_DONE && w.resignations == 1);
}

static void leader_is_not_disturbed_for_itself(void)
{
	begin();
	elect(3);
	check(is_refused_at_once(HANDOVER_DONE));
}

static void node_that_cannot_lead_is_refused_at_once(void)
{
	static const struct {
		struct handover_view view;
		enum handover_said said;
		enum handover_step result;
	} cases[] = {
		{ { 0, false }, SAID_YES, HANDOVER_NO_MEMBER },
		{ { 0, true, false, true }, SAID_YES, HANDOVER_LEARNER },
		{ { 0, true, true, false, true }, SAID_YES, HANDOVER_DOWN },
		{ { 0, true, true, true, false }, SAID_YES, HANDOVER_NOT_VOTING },
		{ { 0, true, true, true, true }, SAID_NO_CANDIDATE, HANDOVER_NO_CANDIDATE },
		{ { 0, true, true, true, true }, SAID_UNFIT, HANDOVER_UNFIT },
		{ { 0, true, true, true, true }, SAID_CLOSED, HANDOVER_TARGET_CLOSED },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(tap_note, sizeof(tap_note), "case %zu: ", i);
		begin();
		w.view = cases[i].view;
		w.target = cases[i].said;
		elect(1);
		check(is_refused_at_once(cases[i].result));
	}
}

static void leader_that_cannot_be_asked_is_reported_at_once(void)
{
	begin();
	w.leader = SAID_CLOSED;
	check(is_refused_at_once(HANDOVER_LEADER_CLOSED));
}

static bool is_refused_at_the_deadline(enum handover_step result)
{
	return transfer() == result && !w.resignations && now >= h.deadline;
}

static void passing_obstacles_are_waited_for(void)
{
	begin();
	w.mute_target = 2;
	w.mute_leader = 1;
	check(transfer() == HANDOVER_DONE && h.attempts == 1);
	begin();
	w.mute_target = 100;
	check(is_refused_at_the_deadline(HANDOVER_TARGET_SILENT));
	begin();
	w.mute_leader = 100;
	check(is_refused_at_the_deadline(HANDOVER_LEADER_SILENT));
	begin();
	w.leader = SAID_BEHIND;
	check(is_refused_at_the_deadline(HANDOVER_BEHIND));
	begin();
	w.view.ballot = 0;
	check(is_refused_at_the_deadline(HANDOVER_NO_LEADER));
}

static void lost_answer_of_the_leader_is_no_failure(void)
{
	begin();
	w.mute_leader = 1;
	w.obeys_mutely = true;
	check(transfer() == HANDOVER_DONE && w.resignations == 1);
}

static void lost_answer_leaves_the_result_unknown(void)
{
	begin();
	w.mute_leader = 1;
	w.leader = SAID_CLOSED;
	check(transfer() == HANDOVER_LEADER_SILENT);
}

static void leader_is_not_asked_long_after_the_deadline(void)
{
	begin();
	check(handover_step(&h, &w.view, now) == HANDOVER_ASK_TARGET);
	now = h.deadline + 1000;
	handover_target_said(&h, SAID_YES, now);
	check(handover_step(&h, &w.view, now) == HANDOVER_TARGET_SILENT);
}

static void other_winner_is_asked_in_turn_up_to_a_limit(void)
{
	begin();
	w.winners[0] = 2;
	w.winners[1] = 1;
	w.winners[2] = 3;
	check(transfer() == HANDOVER_DONE && w.resignations == 3);
	begin();
	w.winners[0] = 2;
	w.winners[1] = 1;
	w.winners[2] = 2;
	check(transfer() == HANDOVER_OTHER_LEADS && w.resignations == 3);
}

static void target_that_is_outbid_at_once_has_not_won(void)
{
	begin();
	w.outbids = 2;
	w.winners[1] = 3;
	check(transfer() == HANDOVER_DONE && w.resignations == 2);
}

static void unchecked_target_gets_a_second_attempt_after_the_rest(void)
{
	begin();
	h.served = false;
	w.target = SAID_CLOSED;
	w.winners[0] = 2;
	w.winners[1] = 1;
	check(transfer() == HANDOVER_OTHER_LEADS && w.resignations == 2);
	check(w.pause >= 10 * TIMEOUT_MAX);
}

static void election_is_awaited_beyond_the_deadline(void)
{
	begin();
	h.deadline = now + 1;
	w.election = 1000;
	check(transfer() == HANDOVER_DONE);
	begin();
	w.election = 10 * TIMEOUT;
	check(transfer() == HANDOVER_UNDECIDED && now >= h.deadline);
}

static void costs_are_awaited_only_while_they_lack(void)
{
	begin();
	check(transfer() == HANDOVER_DONE && handover_awaits_costs(&h, false, now));
	check(!handover_awaits_costs(&h, false, now + 1000));
	check(handover_awaits_costs(&h, true, now + 2500));
	check(!handover_awaits_costs(&h, true, now + 4000));
}

static unsigned int count_allowed(uint64_t *paid_at, uint64_t ms)
{
	const uint64_t end = now + ms;
	unsigned int count = 0;

	for (; now < end; now += 100) {
		if (handover_allowed_in(*paid_at, now))
			continue;
		*paid_at = handover_charge(*paid_at, now);
		count++;
	}
	return count;
}

static void program_gets_a_burst_and_then_one_transfer_in_ten_seconds(void)
{
	uint64_t paid_at = 0;

	now = BEGIN;
	check(count_allowed(&paid_at, 1000) == 3 && handover_allowed_in(paid_at, now) == 9000);
	check(count_allowed(&paid_at, 600000) == 60);
	now += 3600000;
	check(count_allowed(&paid_at, 1000) == 3);
	/* The host has booted, and the account has outlasted that. */
	now = 5000;
	check(count_allowed(&paid_at, 1000) == 3);
}

int main(void)
{
	run(transfer_takes_one_resignation);
	run(leader_is_not_disturbed_for_itself);
	run(node_that_cannot_lead_is_refused_at_once);
	run(leader_that_cannot_be_asked_is_reported_at_once);
	run(passing_obstacles_are_waited_for);
	run(lost_answer_of_the_leader_is_no_failure);
	run(lost_answer_leaves_the_result_unknown);
	run(leader_is_not_asked_long_after_the_deadline);
	run(other_winner_is_asked_in_turn_up_to_a_limit);
	run(target_that_is_outbid_at_once_has_not_won);
	run(unchecked_target_gets_a_second_attempt_after_the_rest);
	run(election_is_awaited_beyond_the_deadline);
	run(costs_are_awaited_only_while_they_lack);
	run(program_gets_a_burst_and_then_one_transfer_in_ten_seconds);
	return finish();
}
