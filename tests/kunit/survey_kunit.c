// SPDX-License-Identifier: GPL-2.0
/* Tests of the survey and of hand-overs. tests/sim/place.c has those with delays. P44 */

#include "cluster.h"
#include "core/leader/clients.h"
#include "core/leader/survey.h"

static void offer(struct cluster *c, u8 node)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_OFFER, .offer.priority = 7 };

	cluster_do(c, node, &ev);
}

/* Node 1 leads a group that is in use, and each node has a candidate. */
static struct cluster *new_group(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value;
	u8 id;

	cluster_lead(c, 1);
	for (id = 1; id <= 3; id++)
		offer(c, id);
	cluster_values(c, 1, &value, 1, 50);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, CLUSTER_OWNER, &value, 1), 0);
	cluster_pass(c, 100);
	return c;
}

/* Let the leader measure, and get the priority that it has of @node. */
static u8 priority_of(struct kunit *test, struct cluster *c, u8 node)
{
	struct paxos_costs costs;

	paxos_survey_heartbeat(cluster_core(c, 1), 2, true);
	paxos_survey_heartbeat(cluster_core(c, 1), 3, true);
	cluster_pass(c, 400);
	KUNIT_ASSERT_TRUE(test, paxos_survey_costs(cluster_core(c, 1), &costs));
	return costs.priority[node - 1];
}

static void fill_log(struct cluster *c, u8 node)
{
	struct paxos_pool *pool = cluster_core(c, node)->log.pool;

	pool->limit = pool->used + pool->used / 8;
}

static void quick_quorum_needs_no_pings(struct kunit *test)
{
	struct cluster *c = new_group(test);

	paxos_survey_heartbeat(cluster_core(c, 1), 3, true);
	cluster_pass(c, 2500);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_PING], 0);
}

static void voter_that_abstains_is_not_offered(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_ABSTAIN, .abstain = 500 };
	struct cluster *c = new_group(test);

	cluster_do(c, 2, &ev);
	KUNIT_EXPECT_EQ(test, priority_of(test, c, 2), 0);
	KUNIT_EXPECT_EQ(test, priority_of(test, c, 2), 7);
}

static void full_voter_is_not_offered(struct kunit *test)
{
	struct cluster *c = new_group(test);

	fill_log(c, 2);
	KUNIT_EXPECT_EQ(test, priority_of(test, c, 2), 0);
	KUNIT_EXPECT_EQ(test, priority_of(test, c, 3), 7);
}

static void round_trip_delays_a_failover_by_at_most_500_ms(struct kunit *test)
{
	struct cluster *c = new_group(test);
	struct paxos_core *core = cluster_core(c, 2);

	core->peer[0].pings = (struct paxos_pings){
		.answered_at = core->now, .lowest = { 3000000, 3000000 },
	};
	cluster_pass(c, 2 * core->config.heartbeat);
	c->node[0]->down = true;
	cluster_pass(c, 500);
	KUNIT_EXPECT_NE(test, core->leader.ballot, 0);
	cluster_pass(c, core->config.timeout_max);
	KUNIT_EXPECT_EQ(test, core->leader.ballot, 0);
}

static void all_candidates_get_the_spacing_of_the_leader(struct kunit *test)
{
	struct cluster *c = new_group(test);
	struct paxos_core *core = cluster_core(c, 1);

	c->node[2]->down = true;
	core->peer[2].pings = (struct paxos_pings){
		.answered_at = core->now, .lowest = { 200000, 200000 },
	};
	priority_of(test, c, 2);
	KUNIT_EXPECT_EQ(test, paxos_survey_longest_trip(core), 200);
	KUNIT_EXPECT_EQ(test, paxos_survey_longest_trip(cluster_core(c, 2)), 200);
}

/*
 * Node 2 gets a round, @interval ms after the last one. The leader and node 3 are @trip ms away,
 * and have answered a HELLO @age ms ago. Returns the nodes that node 2 asks again.
 */
static u64 asked_in_round(struct kunit *test, u32 interval, u32 trip, u32 age)
{
	const struct paxos_msg round = { .type = PAXOS_WIRE_PING, .ping.round = true };
	struct cluster *c = new_group(test);
	struct paxos_core *core = cluster_core(c, 2);
	const struct paxos_out *hello;
	int i;

	cluster_pass(c, 2500);
	core->survey.asked_at = core->now - interval;
	for (i = 0; i <= 2; i += 2) {
		core->peer[i].answered_at = core->now - age;
		core->peer[i].pings = (struct paxos_pings){
			.answered_at = core->now, .lowest = { 1000 * trip, 1000 * trip },
		};
	}
	KUNIT_ASSERT_EQ(test, cluster_receive(c->node[1], 1, &round), PAXOS_REASON_OK);
	if (!cluster_outs(c->node[1], PAXOS_WIRE_HELLO))
		return 0;
	hello = cluster_out(c->node[1], PAXOS_WIRE_HELLO, 0);
	return hello->msg.hello.nonce ? hello->to : 0;
}

static void follower_renews_the_answer_of_a_far_voter(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, asked_in_round(test, 50, 50, 300), paxos_node_bit(3));
}

static void recent_answer_is_not_renewed(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, asked_in_round(test, 50, 50, 200), 0);
}

static void answer_of_a_near_voter_is_not_renewed(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, asked_in_round(test, 50, 10, 300), 0);
}

static void idle_group_renews_no_answers(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, asked_in_round(test, 2000, 50, 300), 0);
}

static void leader_does_not_resign_to_a_silenced_voter(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RESIGN, .successor = 3 };
	struct cluster *c = new_group(test);

	cluster_core(c, 1)->peer[2].silenced = true;
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EAGAIN);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
}

static int expect_lead(struct cluster *c, u8 node)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_EXPECT };

	cluster_do(c, node, &ev);
	return ev.error;
}

/* Node 2 gets a resignation of node 1. Does it tell its candidate that this was expected? */
static bool is_expected(struct cluster *c, u8 successor)
{
	struct paxos_core *core = cluster_core(c, 2);
	struct paxos_msg msg = { .type = PAXOS_WIRE_HEARTBEAT };
	const struct paxos_note *note;

	msg.heartbeat.ballot = core->leader.last_ballot;
	msg.heartbeat.number = core->leader.number + 1;
	cluster_receive(c->node[1], 1, &msg);
	msg.heartbeat.number++;
	msg.heartbeat.resign = true;
	msg.heartbeat.successor = successor;
	cluster_receive(c->node[1], 1, &msg);
	note = cluster_note(c->node[1], PAXOS_NOTE_LEADER, 0);
	KUNIT_ASSERT_TRUE(c->test, note && note->successor == successor);
	return note->expected;
}

static void expectation_counts_once_and_only_for_this_node(struct kunit *test)
{
	struct cluster *c = new_group(test);

	KUNIT_EXPECT_FALSE(test, is_expected(c, 2));
	KUNIT_EXPECT_EQ(test, expect_lead(c, 2), 0);
	KUNIT_EXPECT_FALSE(test, is_expected(c, 3));
	KUNIT_EXPECT_TRUE(test, is_expected(c, 2));
	KUNIT_EXPECT_FALSE(test, is_expected(c, 2));
}

static void node_that_cannot_lead_expects_nothing(struct kunit *test)
{
	struct paxos_event abstain = { .type = PAXOS_EVENT_ABSTAIN, .abstain = 500 };
	struct paxos_event no_placement = { .type = PAXOS_EVENT_OFFER, .offer.candidate = 4 };
	struct cluster *c = new_group(test);

	cluster_do(c, 2, &abstain);
	KUNIT_EXPECT_EQ(test, expect_lead(c, 2), -EBUSY);
	fill_log(c, 3);
	KUNIT_EXPECT_EQ(test, expect_lead(c, 3), -EBUSY);
	cluster_pass(c, 3500);
	KUNIT_EXPECT_EQ(test, expect_lead(c, 2), -ESRCH);
	cluster_do(c, 2, &no_placement);
	KUNIT_EXPECT_EQ(test, expect_lead(c, 2), 0);
}

static void set_trip(struct paxos_peer *peer, u16 ms)
{
	peer->flow.rtt.sampled = true;
	peer->flow.rtt.latest = ms;
	peer->flow.rtt.smoothed.mean = 1000U * ms;
}

static void successor_is_chosen_by_its_cost_or_else_by_its_distance(struct kunit *test)
{
	struct paxos_core *core = cluster_core(new_group(test), 1);
	const u64 both = paxos_core_others(core);

	set_trip(&core->peer[1], 1);
	set_trip(&core->peer[2], 0);
	KUNIT_EXPECT_EQ(test, paxos_survey_best_placed(core, both), both);
	set_trip(&core->peer[1], 100);
	set_trip(&core->peer[2], 20);
	KUNIT_EXPECT_EQ(test, paxos_survey_best_placed(core, both), paxos_node_bit(3));
	core->peer[1].pings.reported_at = core->now;
	core->peer[1].pings.cost = 10000;
	KUNIT_EXPECT_EQ(test, paxos_survey_best_placed(core, both), paxos_node_bit(2));
}

static void successor_that_declines_comes_after_its_equals(struct kunit *test)
{
	struct cluster *c = new_group(test);
	struct paxos_core *core = cluster_core(c, 1);
	const u64 both = paxos_core_others(core);

	fill_log(c, 2);
	KUNIT_ASSERT_EQ(test, priority_of(test, c, 2), 0);
	KUNIT_EXPECT_EQ(test, paxos_survey_best_placed(core, both), paxos_node_bit(3));
	core->peer[2].pings.cost = 100000;
	KUNIT_EXPECT_EQ(test, paxos_survey_best_placed(core, both), paxos_node_bit(2));
}

static void voters_report_their_paths_to_the_leader(struct kunit *test)
{
	struct cluster *c = new_group(test);

	priority_of(test, c, 2);
	priority_of(test, c, 2);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->survey.path[1][2], 0);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->survey.path[2][1], 0);
}

static void latency_is_the_mean_of_the_recent_requests(struct kunit *test)
{
	static const u32 cost[] = { 60, 60, 30, 30, 30 }, own_path[] = { 0, 2, 60, 60, 70 };
	struct paxos_core *core = cluster_core(cluster_new_group(test, 5), 1);

	KUNIT_EXPECT_EQ(test, paxos_clients_latency(core, 3, cost, own_path), 0);
	paxos_clients_count_writes(core, 2, 2);
	KUNIT_EXPECT_EQ(test, paxos_clients_latency(core, 1, cost, own_path), 2 + 60);
	KUNIT_EXPECT_EQ(test, paxos_clients_latency(core, 3, cost, own_path), 58 + 30);
	core->survey.path[2][1] = 70;
	KUNIT_EXPECT_EQ(test, paxos_clients_latency(core, 3, cost, own_path), 70 + 30);
	core->now += 1000;
	paxos_clients_age(core);
	paxos_clients_count_read(core, 1);
	KUNIT_EXPECT_EQ(test, paxos_clients_latency(core, 3, cost, own_path), (100 + 60) / 2);
}

static void full_leader_with_a_hung_disk_gives_up_if_others_have_room(struct kunit *test)
{
	struct cluster *c = new_group(test);
	struct paxos_core *core = cluster_core(c, 1);

	core->waits_at = core->now;
	cluster_pass(c, 300);
	fill_log(c, 2);
	cluster_pass(c, 100);
	fill_log(c, 1);
	cluster_pass(c, 300);
	KUNIT_EXPECT_NE(test, core->grant.ballot, 0);
	cluster_core(c, 2)->log.pool->limit = CLUSTER_LOG;
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, core->grant.ballot, 0);
}

static struct kunit_case survey_cases[] = {
	KUNIT_CASE(quick_quorum_needs_no_pings),
	KUNIT_CASE(voter_that_abstains_is_not_offered),
	KUNIT_CASE(full_voter_is_not_offered),
	KUNIT_CASE(round_trip_delays_a_failover_by_at_most_500_ms),
	KUNIT_CASE(all_candidates_get_the_spacing_of_the_leader),
	KUNIT_CASE(follower_renews_the_answer_of_a_far_voter),
	KUNIT_CASE(recent_answer_is_not_renewed),
	KUNIT_CASE(answer_of_a_near_voter_is_not_renewed),
	KUNIT_CASE(idle_group_renews_no_answers),
	KUNIT_CASE(leader_does_not_resign_to_a_silenced_voter),
	KUNIT_CASE(expectation_counts_once_and_only_for_this_node),
	KUNIT_CASE(node_that_cannot_lead_expects_nothing),
	KUNIT_CASE(successor_is_chosen_by_its_cost_or_else_by_its_distance),
	KUNIT_CASE(successor_that_declines_comes_after_its_equals),
	KUNIT_CASE(voters_report_their_paths_to_the_leader),
	KUNIT_CASE(latency_is_the_mean_of_the_recent_requests),
	KUNIT_CASE(full_leader_with_a_hung_disk_gives_up_if_others_have_room),
	{}
};

static struct kunit_suite survey_suite = {
	.name = "paxos_survey",
	.exit = cluster_exit,
	.test_cases = survey_cases,
};

kunit_test_suite(survey_suite);
