// SPDX-License-Identifier: GPL-2.0
/* Tests of what a new leader, a change of the voters and many learners cost. P23, P38, P40 */

#include "led_group.h"

static struct cluster *new_group(struct kunit *test, u8 n, u8 learners)
{
	return start(cluster_new(test, n), learners);
}

static u32 window_of(struct cluster *c, u8 from, u8 to)
{
	return cluster_core(c, from)->peer[to - 1].flow.cc.window;
}

/* The leader of node 2 says that it has no room for any of that node's values. */
static void refuse(struct cluster *c)
{
	const struct paxos_submissions *all = &cluster_core(c, 2)->submissions;

	cluster_header(c->node[1], (u8)paxos_ballot_node(all->ballot), &c->header);
	memset(&c->msg, 0, sizeof(c->msg));
	c->msg.type = PAXOS_WIRE_SUBMIT;
	c->msg.submit.ballot = all->ballot;
	c->msg.submit.number = all->first_unacked->number;
	c->msg.submit.answer = true;
	c->msg.submit.full = true;
	KUNIT_EXPECT_EQ(c->test, give_message(c, 2), PAXOS_REASON_OK);
}

static void decide_another(struct cluster *c)
{
	c->now++;
	append(c, 1, SHORT);
	pass(c, 2);
}

/* Node 2 has sent a value that has not reached the leader. */
static struct cluster *new_submitter(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
	append(c, 2, SHORT);
	return c;
}

static void leader_that_stays_full_gets_a_smaller_window_and_no_retry(struct kunit *test)
{
	struct cluster *c = new_submitter(test);
	const u32 before = window_of(c, 2, 1);

	refuse(c);
	KUNIT_EXPECT_EQ(test, window_of(c, 2, 1), before);
	decide_another(c);
	cluster_core(c, 2)->submissions.first_unacked->sent_ns = cluster_core(c, 2)->now_ns;
	refuse(c);
	KUNIT_EXPECT_LT(test, window_of(c, 2, 1), before);
	c->losing = 0;
	pass(c, PAXOS_RETRY_MS - 5);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 0);
}

static void decision_before_a_refusal_allows_one_retry(struct kunit *test)
{
	struct cluster *c = new_submitter(test);

	c->now++;
	append(c, 1, SHORT);
	settle(c);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 2), 2);
	refuse(c);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_SUBMIT), 1);
	refuse(c);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_SUBMIT), 0);
}

static void refusals_keep_the_window_while_a_new_leader_has_open_instances(struct kunit *test)
{
	struct cluster *c = new_submitter(test);
	struct paxos_submissions *all = &cluster_core(c, 2)->submissions;
	u32 before, i;

	c->losing |= BIT_ULL(PAXOS_WIRE_ACCEPTED);
	append(c, 1, SHORT);
	settle(c);
	cluster_header(c->node[1], 3, &c->header);
	memset(&c->msg, 0, sizeof(c->msg));
	c->msg.type = PAXOS_WIRE_HEARTBEAT;
	c->msg.heartbeat.ballot = higher_ballot(c, 3);
	c->msg.heartbeat.number = 1;
	KUNIT_ASSERT_EQ(test, give_message(c, 2), PAXOS_REASON_OK);
	before = window_of(c, 2, 3);
	for (i = 0; i < 3; i++) {
		KUNIT_ASSERT_NULL(test, all->next_to_send);
		all->decided_ns = all->first_unacked->sent_ns + 1;
		refuse(c);
	}
	KUNIT_EXPECT_EQ(test, window_of(c, 2, 3), before);
}

static u64 version_of(struct cluster *c, u8 id)
{
	return cluster_core(c, id)->membership.version;
}

static bool misses_decisions(struct cluster *c, u8 to, struct paxos_out *out)
{
	return to == 3 && version_of(c, 1) && out->msg.type == PAXOS_WIRE_DECIDED;
}

static bool cannot_catch_up(struct cluster *c, u8 to, struct paxos_out *out)
{
	return misses_decisions(c, to, out) || (to == 3 && out->msg.type == PAXOS_WIRE_VALUES);
}

/* Make node 5 a learner. Node 3 misses the last decisions, and with @stuck cannot catch up. */
static struct cluster *change_without_3(struct kunit *test, bool stuck)
{
	struct cluster *c = new_group(test, 5, 0);

	c->loses = stuck ? cannot_catch_up : misses_decisions;
	KUNIT_ASSERT_EQ(test, cluster_change(c, 1, 5, PAXOS_ROLE_LEARNER), 0);
	pass(c, 5);
	KUNIT_ASSERT_GT(test, version_of(c, 1), 0);
	return c;
}

static void voter_that_misses_the_end_of_a_change_catches_up_soon(struct kunit *test)
{
	struct cluster *c = change_without_3(test, false);

	/* The catch-up may wait so long for memory, but not for an election timeout. */
	pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, version_of(c, 3), version_of(c, 1));
}

/* Let node 3 catch up, and stop in the ms in which it switches. */
static void let_3_switch(struct cluster *c)
{
	u32 ms;

	c->loses = NULL;
	for (ms = 0; ms < PAXOS_RETRY_MAX_MS && !version_of(c, 3); ms++)
		pass(c, 1);
	KUNIT_ASSERT_EQ(c->test, version_of(c, 3), version_of(c, 1));
}

static struct paxos_proposal *prepare_at_1(struct cluster *c)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_PREPARE };

	ev.prepare.owner = CLUSTER_OWNER;
	ev.prepare.ballot = cluster_hand_out(c->node[0], CLUSTER_OWNER, 0);
	ev.prepare.nonce = CLUSTER_NONCE + ev.prepare.ballot;
	ev.prepare.instance = prefix_of(c, 1) + 1;
	cluster_do(c, 1, &ev);
	settle(c);
	return paxos_core_proposal(cluster_core(c, 1), ev.prepare.ballot);
}

static void voter_that_switches_late_is_prepared_at_once(struct kunit *test)
{
	struct cluster *c = change_without_3(test, true);
	struct paxos_proposal *p;

	c->node[3]->down = true;
	p = prepare_at_1(c);
	KUNIT_ASSERT_EQ(test, p->phase, PAXOS_PHASE_PREPARING);
	p->retry.at = U64_MAX;
	let_3_switch(c);
	KUNIT_EXPECT_EQ(test, p->phase, PAXOS_PHASE_PREPARED);
}

static void member_that_switches_late_gets_a_heartbeat_at_once(struct kunit *test)
{
	struct cluster *c = change_without_3(test, true);
	struct paxos_event ev = { .type = PAXOS_EVENT_GRANT };

	ev.grant.owner = CLUSTER_OWNER;
	ev.grant.ballot = prepare_at_1(c)->ballot;
	ev.grant.first = prefix_of(c, 1) + 1;
	cluster_do(c, 1, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	settle(c);
	cluster_core(c, 1)->grant.heartbeat.due_at = U64_MAX;
	let_3_switch(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ev.grant.ballot);
}

static u32 hellos_between_learners;

static bool count_hellos(struct cluster *c, u8 to, struct paxos_out *out)
{
	hellos_between_learners += out->msg.type == PAXOS_WIRE_HELLO &&
				   out->msg.hello.state == PAXOS_STATE_LEARNING &&
				   cluster_core(c, to)->state == PAXOS_STATE_LEARNING;
	return false;
}

static void learners_report_to_voters_soon_and_to_each_other_each_second(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 2);
	u32 i;

	pass(c, 2 * PAXOS_HELLO_MS);
	c->loses = count_hellos;
	hellos_between_learners = 0;
	for (i = 0; i < 20; i++) {
		append(c, 1, SHORT);
		pass(c, PAXOS_HELLO_MS / 20);
		KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->peer[4].prefix, prefix_of(c, 1));
	}
	KUNIT_EXPECT_LE(test, hellos_between_learners, 4);
}

static void learner_behind_a_relay_learns_soon(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 2);
	u32 i;

	for (i = 0; i < 3; i++) {
		c->cut[i] = paxos_node_bit(5);
		c->cut[4] |= BIT_ULL(i);
	}
	pass(c, 200);
	for (i = 0; i < 5; i++) {
		append(c, 1, SHORT);
		pass(c, 3 * PAXOS_HELLO_SOON_MS);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 5), prefix_of(c, 1));
	}
}

static struct kunit_case events_cases[] = {
	KUNIT_CASE(leader_that_stays_full_gets_a_smaller_window_and_no_retry),
	KUNIT_CASE(decision_before_a_refusal_allows_one_retry),
	KUNIT_CASE(refusals_keep_the_window_while_a_new_leader_has_open_instances),
	KUNIT_CASE(voter_that_misses_the_end_of_a_change_catches_up_soon),
	KUNIT_CASE(voter_that_switches_late_is_prepared_at_once),
	KUNIT_CASE(member_that_switches_late_gets_a_heartbeat_at_once),
	KUNIT_CASE(learners_report_to_voters_soon_and_to_each_other_each_second),
	KUNIT_CASE(learner_behind_a_relay_learns_soon),
	{}
};

static struct kunit_suite events_suite = {
	.name = "paxos_events",
	.exit = cluster_exit,
	.test_cases = events_cases,
};

kunit_test_suite(events_suite);
