// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of questions in flight, of the point, and of polls. Node 1 leads, and has decided instance
 * 1 when a test begins. The nodes have journals. P26
 */

#include "led_group.h"

#define BARRIERS	BIT_ULL(PAXOS_WIRE_BARRIER)
#define HEARTBEATS	BIT_ULL(PAXOS_WIRE_HEARTBEAT)

/* The ms in which a loss is repaired. No heartbeat is due so soon after the start of a test. */
#define SOON		3

static struct cluster *new_group(struct kunit *test, u8 n)
{
	return start(cluster_new(test, n), 0);
}

/* Node 2 has found that it reaches only the leader, so it lets the leader count the voters. */
static struct cluster *new_five_with_failed_polls(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);

	c->cut[1] = ~paxos_node_bit(1);
	begin_read(c, 2);
	pass(c, SOON);
	KUNIT_ASSERT_TRUE(test, cluster_core(c, 2)->questions.polls_fail);
	return c;
}

static u64 number_of(struct cluster *c, u8 id)
{
	return paxos_question_number(cluster_core(c, id));
}

static struct paxos_barrier_msg *make_message(struct cluster *c, u64 number, bool poll, bool answer)
{
	memset(&c->msg, 0, sizeof(c->msg));
	c->msg.type = PAXOS_WIRE_BARRIER;
	c->msg.barrier.ballot = cluster_core(c, 2)->leader.last_ballot;
	c->msg.barrier.number = number;
	c->msg.barrier.poll = poll;
	c->msg.barrier.answer = answer;
	return &c->msg.barrier;
}

/* Give node 2 a point that the leader has confirmed. */
static enum paxos_reason give_point(struct cluster *c, u64 number, u64 point)
{
	make_message(c, number, false, true)->point = point;
	return cluster_receive(c->node[1], 1, &c->msg);
}

/* Give node 2 the answer to a poll. */
static void give_loyalty(struct cluster *c, u8 from, u64 number)
{
	make_message(c, number, true, true)->point = from == 1;
	KUNIT_EXPECT_EQ(c->test, cluster_receive(c->node[1], from, &c->msg), PAXOS_REASON_OK);
}

static bool answers_poll(struct cluster *c, u8 id)
{
	make_message(c, 1, true, false);
	cluster_receive(c->node[id - 1], 2, &c->msg);
	return cluster_outs(c->node[id - 1], PAXOS_WIRE_BARRIER);
}

/* No journal writes meanwhile, and no timer expires. */
static u64 point_at(struct cluster *c, u8 id)
{
	const struct paxos_barrier *b = begin_read(c, id);

	cluster_settle(c);
	return b->point;
}

static void promise_higher_ballot(struct cluster *c, u8 id)
{
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = higher_ballot(c, 5), .nonce = 1, .from = 2, .page = 2 },
	};

	KUNIT_EXPECT_EQ(c->test, cluster_receive(c->node[id - 1], 5, &msg), PAXOS_REASON_OK);
}

static void overlapping_reads_take_one_round_trip_at_each_node(struct kunit *test)
{
	const struct paxos_barrier *first, *second;
	u8 n, id;

	for (n = 3; n <= 5; n++) {
		struct cluster *c = start(cluster_new(test, n), n == 4);

		c->losing = HEARTBEATS;
		for (id = 1; id <= n; id++) {
			first = begin_read(c, id);
			second = begin_read(c, id);
			cluster_run(c, 2, write_journals);
			KUNIT_EXPECT_TRUE(test, first->done && second->done);
			KUNIT_EXPECT_EQ(test, second->point, 1);
		}
	}
}

static void one_lost_poll_is_no_partition(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);
	const struct paxos_barrier *b;

	c->losing = BARRIERS;
	b = begin_read(c, 1);
	settle(c);
	c->losing = HEARTBEATS;
	pass(c, 1);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->questions.kept);
}

static void reader_without_a_vote_waits_for_the_far_voters(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 2);

	core->state = PAXOS_STATE_NON_VOTING;
	paxos_estimate_begin(&core->peer[2].flow.rtt.smoothed, 50000);
	begin_read(c, 2);
	KUNIT_EXPECT_GT(test, core->questions.retry.us, 50000);
	settle(c);
}

static void flood_of_reads_shares_questions(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	int i;

	for (i = 0; i < 200; i++)
		begin_read(c, 2);
	settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->barriers.count, 0);
	KUNIT_EXPECT_LE(test, c->delivered[PAXOS_WIRE_BARRIER], 12);
}

static void full_ring_keeps_its_oldest_question(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	u64 oldest;
	int i;

	c->losing = BARRIERS;
	begin_read(c, 2);
	oldest = number_of(c, 2);
	for (i = 0; i < PAXOS_QUESTIONS_MAX + 2; i++) {
		begin_read(c, 2);
		pass(c, 1);
	}
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->questions.asked, PAXOS_QUESTIONS_MAX);
	KUNIT_EXPECT_EQ(test, give_point(c, oldest, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->barriers.count, PAXOS_QUESTIONS_MAX + 2);
}

static void answer_serves_earlier_reads_and_no_later_one(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	const struct paxos_barrier *b[4];
	u64 number[4];
	int i;

	for (i = 0; i < 4; i++) {
		b[i] = begin_read(c, 2);
		number[i] = number_of(c, 2);
	}
	give_point(c, number[1], 1);
	KUNIT_EXPECT_TRUE(test, b[0]->done && b[1]->done);
	KUNIT_EXPECT_FALSE(test, b[2]->done);
	give_point(c, number[3], 2);
	KUNIT_EXPECT_EQ(test, give_point(c, number[2], 1), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, b[3]->point, 2);
}

static void lost_question_is_one_repair(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 2);
	const u64 before = core->repairs;

	KUNIT_EXPECT_EQ(test, point_at(c, 2), 1);
	KUNIT_EXPECT_EQ(test, core->repairs, before);
	begin_read(c, 2);
	begin_read(c, 2);
	give_point(c, number_of(c, 2), 1);
	KUNIT_EXPECT_EQ(test, core->repairs, before + 1);

	/* This time the timeout comes first. */
	begin_read(c, 2);
	begin_read(c, 2);
	cluster_tick(c->node[1], core->questions.retry.at);
	KUNIT_EXPECT_EQ(test, core->repairs, before + 2);
	KUNIT_EXPECT_EQ(test, give_point(c, number_of(c, 2), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->repairs, before + 2);
}

static void relay_forwards_no_answer_to_an_earlier_question(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	u64 earlier;

	begin_read(c, 2);
	earlier = number_of(c, 2);
	make_message(c, 7, false, false);
	cluster_receive(c->node[1], 3, &c->msg);
	give_point(c, earlier, 1);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_BARRIER), 0);
	give_point(c, number_of(c, 2), 2);
	KUNIT_ASSERT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_BARRIER), 1);
	KUNIT_EXPECT_EQ(test, cluster_out(c->node[1], PAXOS_WIRE_BARRIER, 0)->msg.barrier.point, 2);
}

static void answer_from_before_a_restart_is_dropped(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 2);
	u64 before;

	KUNIT_EXPECT_EQ(test, point_at(c, 2), 1);
	before = number_of(c, 2);
	/* A start from the journal keeps the incarnation. */
	memset(&core->questions, 0, sizeof(core->questions));
	core->config.boot++;
	begin_read(c, 2);
	KUNIT_EXPECT_EQ(test, give_point(c, before, 1), PAXOS_REASON_STALE);
}

static void read_at_node_2(struct cluster *c)
{
	begin_read(c, 2);
}

static void stream_of_reads_starves_none_while_the_leader_counts(struct kunit *test)
{
	struct cluster *c = new_five_with_failed_polls(test);
	const struct paxos_barrier *b = begin_read(c, 2);

	cluster_run(c, 4, read_at_node_2);
	KUNIT_EXPECT_TRUE(test, b->done);
}

static void point_leaves_out_a_value_on_its_way_to_the_disks(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	u8 id;

	append(c, 1, SHORT);
	cluster_settle(c);
	write_journal(c, 2);
	for (id = 1; id <= 3; id++) {
		KUNIT_EXPECT_EQ(test, point_at(c, id), 1);
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->barriers.count, 0);
	}
}

static void point_without_pairs_leaves_out_each_uncounted_value(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);
	u8 id;

	c->loses = is_vote_for_leader;
	append(c, 2, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, point_at(c, 2), 1);
	for (id = 1; id <= 5; id++)
		KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, id, 2, NULL));
}

/* Only node 1 knows that instance 2 is decided, and node 2 takes over. */
static void point_covers_the_instances_below_the_grant(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);
	struct paxos_event ev = { .type = PAXOS_EVENT_PREPARE };
	const struct paxos_barrier *b;
	u64 ballot;

	append(c, 1, SHORT);
	settle(c);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 1), 2);
	c->node[0]->down = true;
	ballot = cluster_hand_out(c->node[1], CLUSTER_OWNER, 0);
	ev.prepare = (typeof(ev.prepare)){ CLUSTER_OWNER, ballot, CLUSTER_NONCE, 2, false };
	cluster_do(c, 2, &ev);
	settle(c);
	ev.type = PAXOS_EVENT_GRANT;
	ev.grant = (typeof(ev.grant)){ .owner = CLUSTER_OWNER, .ballot = ballot, .first = 3 };
	cluster_do(c, 2, &ev);
	b = begin_read(c, 2);
	settle(c);
	KUNIT_EXPECT_EQ(test, b->point, 2);
	KUNIT_EXPECT_FALSE(test, b->done);
}

static void point_covers_a_value_that_outran_the_disk_of_the_leader(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);

	/* The votes for instance 2 are lost, so the prefix does not cover instance 3. */
	c->loses = is_vote_for_leader;
	while (cluster_core(c, 1)->grant.next <= 3) {
		append(c, 1, SHORT);
		cluster_settle(c);
		write_journal(c, 2);
		write_journal(c, 3);
		c->loses = NULL;
	}
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	cluster_settle(c);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 1), 1);
	KUNIT_EXPECT_EQ(test, point_at(c, 2), 3);
}

static void later_read_covers_the_pair_that_an_earlier_one_saw(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	const struct paxos_barrier *earlier;

	c->loses = is_vote_for_leader;
	append(c, 2, SHORT);
	cluster_settle(c);
	write_journal(c, 2);
	earlier = begin_read(c, 2);
	write_journal(c, 1);
	cluster_settle(c);
	KUNIT_ASSERT_TRUE(test, earlier->done);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 2), 2);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 1), 1);
	KUNIT_EXPECT_EQ(test, point_at(c, 3), 2);
	KUNIT_EXPECT_EQ(test, point_at(c, 1), 2);
}

static void point_covers_a_value_whose_fast_votes_a_member_has_counted(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 5);
	u64 prefix;
	u8 id;

	for (id = 1; id <= 5; id++)
		cluster_core(c, id)->config.fast = true;
	pass(elect(c, 0), 30);
	prefix = prefix_of(c, 1);
	c->loses = is_vote_for_leader;
	append(c, 2, SHORT);
	settle(c);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 2), prefix + 1);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 1), prefix);
	KUNIT_EXPECT_EQ(test, point_at(c, 3), prefix + 1);
}

static void proposer_learns_nothing_from_a_quorum_of_reported_votes(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);

	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	append(c, 1, SHORT);
	settle(c);
	cluster_propose(c, 3, 2, new_value(c, 3, SHORT));
	settle(c);
	KUNIT_EXPECT_TRUE(test, c->node[2]->proposer.accepting);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 3, 2, NULL));
}

static void only_a_loyal_voter_answers_a_poll(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);

	KUNIT_EXPECT_TRUE(test, answers_poll(c, 3));
	promise_higher_ballot(c, 3);
	KUNIT_EXPECT_FALSE(test, answers_poll(c, 3));
	hold(c, 4);
	KUNIT_EXPECT_FALSE(test, answers_poll(c, 4));
	cluster_header(c->node[4], 2, &c->header);
	c->header.membership++;
	make_message(c, 1, true, false);
	KUNIT_EXPECT_EQ(test, give_message(c, 5), PAXOS_REASON_MEMBERSHIP);
}

static void leader_that_has_resigned_answers_no_poll(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RESIGN };
	struct cluster *c = new_group(test, 5);

	KUNIT_EXPECT_TRUE(test, answers_poll(c, 1));
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_FALSE(test, answers_poll(c, 1));
}

static void answer_of_an_unknown_voter_is_dropped(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 4), 1);

	begin_read(c, 1);
	make_message(c, number_of(c, 1), true, true);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 4, &c->msg), PAXOS_REASON_NO_VOTER);
	expect_only_voter_is_heard(c, 2, 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->barriers.count, 1);
	KUNIT_EXPECT_EQ(test, give_message(c, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->barriers.count, 0);
}

static void voter_counts_only_for_reads_before_its_poll(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);
	const struct paxos_barrier *first = begin_read(c, 2), *second;
	const u64 earlier = number_of(c, 2);

	second = begin_read(c, 2);
	give_loyalty(c, 3, earlier);
	give_loyalty(c, 4, earlier);
	KUNIT_EXPECT_FALSE(test, first->done);
	give_loyalty(c, 1, number_of(c, 2));
	KUNIT_EXPECT_TRUE(test, first->done);
	KUNIT_EXPECT_EQ(test, first->point, 1);
	KUNIT_EXPECT_FALSE(test, second->done);
}

static void reader_with_a_higher_promise_does_not_count_itself(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);
	const struct paxos_barrier *b;

	promise_higher_ballot(c, 2);
	b = begin_read(c, 2);
	give_loyalty(c, 1, number_of(c, 2));
	give_loyalty(c, 3, number_of(c, 2));
	give_loyalty(c, 3, number_of(c, 2));
	KUNIT_EXPECT_FALSE(test, b->done);
	give_loyalty(c, 4, number_of(c, 2));
	KUNIT_EXPECT_TRUE(test, b->done);
}

static void unconfirmed_point_ends_no_read_and_is_not_relayed(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);

	c->cut[1] = ~paxos_node_bit(1);
	make_message(c, 7, false, false);
	cluster_header(c->node[1], 3, &c->header);
	give_message(c, 2);
	KUNIT_EXPECT_FALSE(test, reads_without_heartbeat(c, 2));
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_BARRIER], 4);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->questions.relayed, paxos_node_bit(3));
}

/* The sender of such a question counts no voters, and takes any answer for a confirmed point. */
static void question_without_a_poll_gets_only_a_confirmed_point(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);

	make_message(c, 7, false, false);
	cluster_header(c->node[0], 2, &c->header);
	KUNIT_EXPECT_EQ(test, give_message(c, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[0], PAXOS_WIRE_BARRIER), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[0], PAXOS_WIRE_HEARTBEAT), 1);
	settle(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_BARRIER], 1);
}

static void reader_that_reaches_only_the_leader_lets_it_count(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);
	const struct paxos_barrier *b;

	c->cut[1] = ~paxos_node_bit(1);
	b = begin_read(c, 2);
	pass(c, SOON);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, point_at(c, 2), 1);
	c->cut[1] = 0;
	KUNIT_EXPECT_EQ(test, point_at(c, 2), 1);
	KUNIT_EXPECT_TRUE(test, reads_without_heartbeat(c, 2));
}

static void expect_repair(struct cluster *c, u8 id, u64 lost)
{
	const u64 repairs = cluster_core(c, id)->repairs;
	const struct paxos_barrier *b;

	c->losing = lost;
	b = begin_read(c, id);
	settle(c);
	KUNIT_EXPECT_FALSE(c->test, b->done);
	c->losing = 0;
	pass(c, SOON);
	KUNIT_EXPECT_TRUE(c->test, b->done);
	KUNIT_EXPECT_GT(c->test, cluster_core(c, id)->repairs, repairs);
}

static void lost_question_is_repeated_early(struct kunit *test)
{
	expect_repair(new_group(test, 3), 1, BARRIERS);
	expect_repair(new_group(test, 3), 2, BARRIERS);
}

static void lost_heartbeat_is_repeated_early(struct kunit *test)
{
	expect_repair(new_five_with_failed_polls(test), 2, HEARTBEATS);
}

static void lost_announcement_is_repeated_early(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);

	c->losing = BIT_ULL(PAXOS_WIRE_DECIDED);
	append(c, 1, SHORT);
	pass(c, PAXOS_TELL_MS);
	expect_repair(c, 2, c->losing);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_HEARTBEAT], 0);
}

static void slow_disk_causes_no_repeat(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);

	append(c, 1, SHORT);
	write_journal(c, 1);
	KUNIT_EXPECT_EQ(test, point_at(c, 2), 2);
	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_BARRIER], 2);
}

static void early_repeats_go_to_no_relay(struct kunit *test)
{
	struct cluster *c = new_group(test, 3);
	const struct paxos_barrier *b;

	c->cut[1] = paxos_node_bit(1);
	b = begin_read(c, 2);
	pass(c, 3 * PAXOS_RETRY_MS - 1);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_BARRIER], 0);
	pass(c, SOON);
	KUNIT_EXPECT_TRUE(test, b->done);
}

static struct kunit_case question_cases[] = {
	KUNIT_CASE(overlapping_reads_take_one_round_trip_at_each_node),
	KUNIT_CASE(one_lost_poll_is_no_partition),
	KUNIT_CASE(reader_without_a_vote_waits_for_the_far_voters),
	KUNIT_CASE(flood_of_reads_shares_questions),
	KUNIT_CASE(full_ring_keeps_its_oldest_question),
	KUNIT_CASE(answer_serves_earlier_reads_and_no_later_one),
	KUNIT_CASE(lost_question_is_one_repair),
	KUNIT_CASE(relay_forwards_no_answer_to_an_earlier_question),
	KUNIT_CASE(answer_from_before_a_restart_is_dropped),
	KUNIT_CASE(stream_of_reads_starves_none_while_the_leader_counts),
	KUNIT_CASE(point_leaves_out_a_value_on_its_way_to_the_disks),
	KUNIT_CASE(point_without_pairs_leaves_out_each_uncounted_value),
	KUNIT_CASE(point_covers_the_instances_below_the_grant),
	KUNIT_CASE(point_covers_a_value_that_outran_the_disk_of_the_leader),
	KUNIT_CASE(later_read_covers_the_pair_that_an_earlier_one_saw),
	KUNIT_CASE(point_covers_a_value_whose_fast_votes_a_member_has_counted),
	KUNIT_CASE(proposer_learns_nothing_from_a_quorum_of_reported_votes),
	KUNIT_CASE(only_a_loyal_voter_answers_a_poll),
	KUNIT_CASE(leader_that_has_resigned_answers_no_poll),
	KUNIT_CASE(answer_of_an_unknown_voter_is_dropped),
	KUNIT_CASE(voter_counts_only_for_reads_before_its_poll),
	KUNIT_CASE(reader_with_a_higher_promise_does_not_count_itself),
	KUNIT_CASE(unconfirmed_point_ends_no_read_and_is_not_relayed),
	KUNIT_CASE(question_without_a_poll_gets_only_a_confirmed_point),
	KUNIT_CASE(reader_that_reaches_only_the_leader_lets_it_count),
	KUNIT_CASE(lost_question_is_repeated_early),
	KUNIT_CASE(lost_heartbeat_is_repeated_early),
	KUNIT_CASE(lost_announcement_is_repeated_early),
	KUNIT_CASE(slow_disk_causes_no_repeat),
	KUNIT_CASE(early_repeats_go_to_no_relay),
	{}
};

static struct kunit_suite question_suite = {
	.name = "paxos_question",
	.exit = cluster_exit,
	.test_cases = question_cases,
};

kunit_test_suite(question_suite);
