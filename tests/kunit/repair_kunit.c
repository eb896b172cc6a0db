// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the repair of losses on a short path. Node 1 leads, and has decided instance 1 when a
 * test begins. P18a, P36, P38
 */

#include "cluster.h"

#define SHORT		10
#define LONG		5000

/* The datagrams of one type to one node. Bit n of @lose is set if the nth of them is lost. */
static struct {
	u8 to;
	u8 type;
	u64 lose;
	u32 count;
	size_t bytes;
} watched;

static bool watch_loses(struct cluster *c, u8 to, struct paxos_out *out)
{
	const bool lost = watched.lose & 1;

	(void)c;
	if (to != watched.to || out->msg.type != watched.type)
		return false;
	watched.lose >>= 1;
	watched.count++;
	watched.bytes += paxos_wire_size(&out->msg);
	return lost;
}

static void watch(struct cluster *c, u8 to, u8 type, u64 lose)
{
	memset(&watched, 0, sizeof(watched));
	watched.to = to;
	watched.type = type;
	watched.lose = lose;
	c->loses = watch_loses;
}

static u64 prefix_of(struct cluster *c, u8 id)
{
	return cluster_core(c, id)->log.prefix;
}

static struct paxos_value *submit_as(struct cluster *c, u8 id, u64 owner, u32 length)
{
	struct cluster_node *node = c->node[id - 1];
	const u8 seed = (u8)(CLUSTER_KEPT * (id - 1) + node->n_values + 1);
	struct paxos_value *value = cluster_value(node, seed, length);

	KUNIT_EXPECT_EQ(c->test, cluster_submit(c, id, owner, &value, 1), 0);
	return value;
}

static struct paxos_value *submit(struct cluster *c, u8 id, u32 length)
{
	return submit_as(c, id, CLUSTER_OWNER, length);
}

static struct cluster *new_group(struct kunit *test, u8 n)
{
	struct cluster *c = cluster_new(test, n);
	u8 id;

	for (id = 1; id <= n; id++)
		cluster_add_members(c, id, 0);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	cluster_lead(c, 1);
	submit(c, 1, SHORT);
	cluster_pass(c, 2 * PAXOS_HELLO_SOON_MS + 2);
	KUNIT_ASSERT_TRUE(test, cluster_all_have(c, 1, NULL));
	memset(c->delivered, 0, sizeof(c->delivered));
	return c;
}

static struct cluster *new_trio(struct kunit *test)
{
	return new_group(test, 3);
}

static void end_program(struct cluster *c, u8 id, u64 owner)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_DROP_OWNER, .drop.owner = owner };

	cluster_do(c, id, &ev);
}

/* Let the write of a node's journal take @ms. */
static void write_slowly(struct cluster *c, u8 id, u32 ms)
{
	const struct paxos_core *core = cluster_core(c, id);
	struct paxos_event ev = { .type = PAXOS_EVENT_DURABLE };

	cluster_settle(c);
	cluster_pass(c, ms);
	ev.durable.record = core->record;
	ev.durable.batch = core->batch + 1;
	cluster_do(c, id, &ev);
	cluster_settle(c);
}

static void only_lost_submissions_are_repeated(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value[6];
	u32 i;

	watch(c, 1, PAXOS_WIRE_SUBMIT, BIT_ULL(1) | BIT_ULL(3));
	for (i = 0; i < ARRAY_SIZE(value); i++)
		value[i] = submit(c, 2, 1000);
	cluster_settle(c);
	for (i = 0; i < ARRAY_SIZE(value); i++)
		KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, 2 + i, value[i]));
	KUNIT_EXPECT_EQ(test, watched.count, ARRAY_SIZE(value) + 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->repairs, 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->repairs, 0);
	KUNIT_EXPECT_LT(test, cluster_core(c, 2)->peer[0].flow.cc.ssthresh, PAXOS_FLOW_MAX);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->intake[1].memory, 0);
}

static void lost_part_of_a_submission_is_fetched(struct kunit *test)
{
	u32 part;

	for (part = 0; part < 5; part++) {
		struct cluster *c = new_trio(test);

		watch(c, 1, PAXOS_WIRE_SUBMIT, BIT_ULL(part));
		submit(c, 2, LONG);
		submit(c, 2, SHORT);
		cluster_settle(c);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 3);
		KUNIT_EXPECT_EQ(test, watched.count, 6);
		KUNIT_EXPECT_LE(test, c->delivered[PAXOS_WIRE_FRAGMENT], 2);
	}
}

static void lost_repair_is_asked_for_again(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	watch(c, 1, PAXOS_WIRE_SUBMIT, BIT_ULL(0) | BIT_ULL(2));
	submit(c, 2, SHORT);
	submit(c, 2, SHORT);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
	cluster_pass(c, 1);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 3);
}

static void leave_gap_on_a_long_path(struct cluster *c, u32 length)
{
	cluster_core(c, 1)->peer[1].flow.rtt.min = 10;
	watch(c, 1, PAXOS_WIRE_SUBMIT, 1);
	submit(c, 2, length);
	submit(c, 2, SHORT);
	cluster_settle(c);
}

static void only_the_first_gap_of_a_long_path_waits(struct kunit *test)
{
	static const u32 lengths[] = { SHORT, 2000 };
	u32 i;

	for (i = 0; i < ARRAY_SIZE(lengths); i++) {
		struct cluster *c = new_trio(test);

		leave_gap_on_a_long_path(c, lengths[i]);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
		cluster_pass(c, 1);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 3);
		leave_gap_on_a_long_path(c, lengths[i]);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 5);
	}
}

/* A request for all fragments does not shrink the sender's window. */
static void shuffled_parts_make_one_request_for_all_fragments(struct kunit *test)
{
	static const u8 part[PAXOS_WIRE_FRAGMENT_SIZE + 64];
	const u32 all = paxos_fragment_mask(LONG), n = sizeof(part);
	struct paxos_reassembly r = { .missing = all };

	r.value = cluster_value(cluster_node(test, 1), 1, LONG);
	paxos_fragment_store(&r, 0, part, n, false);
	paxos_fragment_store(&r, 2 * n, part, n, false);
	KUNIT_EXPECT_EQ(test, paxos_fragment_wanted(&r), all & ~1U);
	paxos_fragment_store(&r, n, part, n, false);
	KUNIT_EXPECT_EQ(test, paxos_fragment_wanted(&r), all);
	KUNIT_EXPECT_EQ(test, paxos_fragment_wanted(&r), r.missing);
}

static void more_values_than_an_outbox_takes_follow_a_gap(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	u32 i;

	c->node[1]->unlimited = true;
	watch(c, 1, PAXOS_WIRE_SUBMIT, 1);
	for (i = 0; i < 60; i++)
		submit(c, 2, SHORT);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 61);
	KUNIT_EXPECT_EQ(test, watched.count, 61);
}

static void gap_of_an_ended_program_is_skipped(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value;

	watch(c, 1, PAXOS_WIRE_SUBMIT, 1);
	submit_as(c, 2, CLUSTER_OWNER + 1, SHORT);
	value = submit(c, 2, SHORT);
	end_program(c, 2, CLUSTER_OWNER + 1);
	cluster_pass(c, 2);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, 2, value));
}

static void values_after_a_gap_take_a_bounded_share(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	const struct paxos_intake *in = &cluster_core(c, 1)->intake[1];
	u64 most = 0;
	u32 i;

	c->node[1]->unlimited = true;
	/* The sender's own admission control would stay below the leader's bound. */
	cluster_core(c, 2)->submissions.admission.budget = CLUSTER_LOG;
	c->cut[0] = paxos_node_bit(2);
	watch(c, 1, PAXOS_WIRE_SUBMIT, 1);
	for (i = 0; i < 24; i++) {
		submit(c, 2, PAXOS_VALUE_MAX);
		cluster_settle(c);
		most = max(most, in->memory);
	}
	KUNIT_EXPECT_GT(test, most, CLUSTER_LOG / 32);
	KUNIT_EXPECT_LT(test, most, CLUSTER_LOG / 16 + 2 * PAXOS_VALUE_MAX);
	c->cut[0] = 0;
	cluster_pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 25);
}

static void values_of_a_failed_member_are_freed(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	const struct paxos_core *leader = cluster_core(c, 1);

	watch(c, 1, PAXOS_WIRE_SUBMIT, 1);
	submit(c, 2, SHORT);
	submit(c, 2, SHORT);
	c->cut[0] = paxos_node_bit(2);
	cluster_settle(c);
	c->node[1]->down = true;
	KUNIT_EXPECT_GT(test, leader->intake[1].memory, 0);
	cluster_pass(c, 2000);
	KUNIT_EXPECT_NE(test, leader->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, leader->intake[1].memory, 0);
}

static void value_that_is_damaged_behind_a_gap_is_sent_again(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_core *leader = cluster_core(c, 1);

	watch(c, 1, PAXOS_WIRE_SUBMIT, BIT_ULL(0) | BIT_ULL(2));
	submit(c, 2, SHORT);
	submit(c, 2, SHORT);
	cluster_settle(c);
	KUNIT_ASSERT_NOT_NULL(test, leader->intake[1].first);
	*paxos_value_short(leader->intake[1].first->bytes.value) ^= 1;
	cluster_pass(c, 5);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 1), 3);
	KUNIT_EXPECT_TRUE(test, paxos_value_is_intact(paxos_log_find(&leader->log, 3)->chosen,
						      leader->descent.origin));
}

static void damaged_submission_does_not_block_its_datagram(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value[3];

	cluster_values(c, 2, value, 3, 1100);
	*paxos_value_fragment(value[1], 0) ^= 1;
	cluster_core(c, 2)->peer[0].path = (struct paxos_path){ .until = U64_MAX, .length = 8000 };
	c->node[1]->unlimited = true;
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 2, CLUSTER_OWNER, value, 3), 0);
	cluster_settle(c);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, 2, value[0]));
	cluster_pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, 3, value[2]));
}

static void long_value_does_not_travel_back(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value;

	watch(c, 2, PAXOS_WIRE_ACCEPT, 0);
	value = submit(c, 2, LONG);
	cluster_settle(c);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 2, value));
	KUNIT_EXPECT_LT(test, watched.bytes, 200);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH], 0);
}

static void submitter_fetches_what_it_has_dropped_or_damaged(struct kunit *test)
{
	int damaged;

	for (damaged = 0; damaged < 2; damaged++) {
		struct cluster *c = new_trio(test);
		struct paxos_core *core = cluster_core(c, 2);
		struct paxos_value *value = submit(c, 2, LONG);

		c->node[2]->down = true;
		if (damaged)
			*paxos_value_fragment(value, 1) ^= 1;
		else
			end_program(c, 2, CLUSTER_OWNER);
		cluster_pass(c, 3);
		KUNIT_ASSERT_EQ(test, core->log.prefix, 2);
		value = paxos_log_find(&core->log, 2)->chosen;
		KUNIT_EXPECT_TRUE(test, paxos_value_is_intact(value, core->descent.origin));
	}
}

static void lone_datagram_is_repeated_at_the_next_tick(struct kunit *test)
{
	static const u8 cases[][2] = {
		{ 1, PAXOS_WIRE_SUBMIT }, { 2, PAXOS_WIRE_ACCEPT }, { 1, PAXOS_WIRE_ACCEPTED },
	};
	u32 i;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		struct cluster *c = new_trio(test);

		c->node[2]->down = true;
		watch(c, cases[i][0], cases[i][1], 1);
		submit(c, 2, SHORT);
		cluster_settle(c);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 1);
		cluster_pass(c, 1);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 2);
		KUNIT_EXPECT_GT(test, cluster_core(c, i ? 1 : 2)->repairs, 0);
	}
}

static void long_lost_tail_takes_one_probe(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	int i;

	cluster_core(c, 1)->peer[1].flow.cc.window = PAXOS_FLOW_MAX;
	c->node[2]->down = true;
	watch(c, 2, PAXOS_WIRE_ACCEPT, BIT_ULL(50) - 1);
	for (i = 0; i < 50; i++)
		submit(c, 1, SHORT);
	cluster_pass(c, 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 51);
}

static void lost_learn_is_repeated_early(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->cut[0] = paxos_node_bit(2);
	submit(c, 1, SHORT);
	cluster_settle(c);
	c->cut[0] = 0;
	watch(c, 1, PAXOS_WIRE_LEARN, 1);
	cluster_pass(c, 3);
	KUNIT_EXPECT_GT(test, watched.count, 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->repairs, watched.count);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
}

/* Node 3 decides instance 2 in a pair, and node 2 keeps sending the value of instance 3. */
static void leader_that_installs_a_base_takes_no_value_twice(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->cut[0] = paxos_node_bit(2);
	c->cut[2] = paxos_node_bit(1);
	submit(c, 1, SHORT);
	cluster_settle(c);
	submit(c, 2, SHORT);
	cluster_pass(c, 1);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 1)->grant.next, 4);
	KUNIT_ASSERT_EQ(test, cluster_install(c, 1, cluster_base(c, 3, 2, 0), 2), 0);
	watch(c, 1, PAXOS_WIRE_SUBMIT, 0);
	cluster_pass(c, 10);
	KUNIT_EXPECT_GT(test, watched.count, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 4);
}

/* Only a stream can bring the copy of node 3. */
static bool loses_other_fetch(struct cluster *c, u8 to, struct paxos_out *out)
{
	return watch_loses(c, to, out) || (out->msg.type == PAXOS_WIRE_FETCH && to == 3);
}

/* Each answer of the source restarts the timeout, so early requests could keep that source. P34 */
static void source_with_a_damaged_copy_is_left(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value;

	c->cut[0] = paxos_node_bit(2);
	value = submit(c, 1, LONG);
	cluster_settle(c);
	c->cut[0] = 0;
	paxos_value_write(value, 0, (const u8 *)"damaged", 8);
	/* After this gap, it is a FETCH that completes the value. */
	watch(c, 2, PAXOS_WIRE_VALUES, 2);
	c->loses = loses_other_fetch;
	cluster_pass(c, 300);
	KUNIT_EXPECT_GT(test, c->delivered[PAXOS_WIRE_FETCH], 0);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
}

static void lost_probes_are_repeated_early_and_shrink_the_window(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	watch(c, 1, PAXOS_WIRE_HELLO, BIT_ULL(0) | BIT_ULL(1));
	submit(c, 2, PAXOS_VALUE_MAX);
	cluster_pass(c, 4);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
	KUNIT_EXPECT_LT(test, cluster_core(c, 2)->peer[0].flow.cc.ssthresh, PAXOS_FLOW_INITIAL);
}

static void slow_disk_of_a_voter_is_no_loss(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	int i;

	c->node[2]->down = true;
	/* Node 3 has been down for long, so the leader does not count on its fast disk. */
	cluster_core(c, 1)->peer[2].heard = false;
	cluster_core(c, 2)->volatile_store = false;
	for (i = 0; i < 6; i++) {
		memset(c->delivered, 0, sizeof(c->delivered));
		submit(c, 2, SHORT);
		write_slowly(c, 2, 60);
	}
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 7);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 1);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 1);
}

static void no_load(struct cluster *c)
{
	(void)c;
}

static void timeout_follows_a_path_that_has_grown(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	int i;

	for (i = 0; i < 3; i++) {
		watch(c, 1, PAXOS_WIRE_SUBMIT, 0);
		submit(c, 2, SHORT);
		cluster_run(c, 20, no_load);
	}
	KUNIT_EXPECT_GT(test, paxos_pto_us(cluster_core(c, 2), 1), 1000);
	KUNIT_EXPECT_EQ(test, watched.count, 1);
}

static void early_waits_count_towards_the_first_late_one(struct kunit *test)
{
	struct paxos_core *core = &cluster_voter(test, 1, 3)->core;
	struct paxos_retry retry;
	u32 us;

	for (us = 300; us < 12000; us += 100) {
		core->now_ns = 0;
		paxos_retry_start(core, &retry, us);
		while (paxos_retry_is_early(core, &retry)) {
			core->now_ns = 1000000 * retry.at;
			paxos_retry_back_off(core, &retry);
		}
		KUNIT_EXPECT_GE(test, retry.at, 2 * PAXOS_RETRY_MS / 3);
		KUNIT_EXPECT_LE(test, retry.at, PAXOS_RETRY_MS + 5);
	}
}

/* Let node 2 miss one part of a value, and then hear of a decision at the leader's ballot + @n. */
static struct cluster *decide_incomplete_value(struct kunit *test, u64 n)
{
	struct cluster *c = new_trio(test);
	const u64 counter = paxos_ballot_counter(cluster_core(c, 1)->grant.ballot) + n;
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_DECIDED,
		.decided = { .ballot = paxos_ballot_make(counter, 1, true), .first = 2, .upto = 2 },
	};

	c->losing = BIT_ULL(PAXOS_WIRE_FETCH) | BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	watch(c, 2, PAXOS_WIRE_ACCEPT, BIT_ULL(1));
	submit(c, 1, LONG);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_OK);
	return c;
}

static void decision_makes_a_voter_fetch_only_the_rest(struct kunit *test)
{
	struct cluster *c = decide_incomplete_value(test, 0);

	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_FETCH), 1);
	c->losing = 0;
	cluster_pass(c, 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_VALUES], 0);
}

static void decision_at_another_ballot_chooses_no_incomplete_value(struct kunit *test)
{
	struct cluster *c = decide_incomplete_value(test, 1);
	const struct paxos_slot *slot = paxos_log_find(&cluster_core(c, 2)->log, 2);

	KUNIT_ASSERT_NOT_NULL(test, slot);
	KUNIT_EXPECT_EQ(test, slot->reassembly.flags, PAXOS_REASSEMBLY_ACCEPT);
}

static void calm_leader_tells_all_voters_at_once(struct kunit *test)
{
	struct cluster *c = new_group(test, 5);
	int i;

	for (i = 0; i < 3; i++) {
		cluster_pass(c, 1);
		submit(c, 1, SHORT);
		cluster_settle(c);
	}
	KUNIT_EXPECT_EQ(test, prefix_of(c, 5), 4);
	for (i = 0; i < 40; i++) {
		watch(c, 5, PAXOS_WIRE_DECIDED, 0);
		submit(c, 1, SHORT);
		cluster_settle(c);
	}
	KUNIT_EXPECT_EQ(test, watched.count, 0);
}

static struct kunit_case repair_cases[] = {
	KUNIT_CASE(only_lost_submissions_are_repeated),
	KUNIT_CASE(lost_part_of_a_submission_is_fetched),
	KUNIT_CASE(lost_repair_is_asked_for_again),
	KUNIT_CASE(only_the_first_gap_of_a_long_path_waits),
	KUNIT_CASE(shuffled_parts_make_one_request_for_all_fragments),
	KUNIT_CASE(more_values_than_an_outbox_takes_follow_a_gap),
	KUNIT_CASE(gap_of_an_ended_program_is_skipped),
	KUNIT_CASE(values_after_a_gap_take_a_bounded_share),
	KUNIT_CASE(values_of_a_failed_member_are_freed),
	KUNIT_CASE(value_that_is_damaged_behind_a_gap_is_sent_again),
	KUNIT_CASE(damaged_submission_does_not_block_its_datagram),
	KUNIT_CASE(long_value_does_not_travel_back),
	KUNIT_CASE(submitter_fetches_what_it_has_dropped_or_damaged),
	KUNIT_CASE(lone_datagram_is_repeated_at_the_next_tick),
	KUNIT_CASE(long_lost_tail_takes_one_probe),
	KUNIT_CASE(lost_learn_is_repeated_early),
	KUNIT_CASE(leader_that_installs_a_base_takes_no_value_twice),
	KUNIT_CASE(source_with_a_damaged_copy_is_left),
	KUNIT_CASE(lost_probes_are_repeated_early_and_shrink_the_window),
	KUNIT_CASE(slow_disk_of_a_voter_is_no_loss),
	KUNIT_CASE(timeout_follows_a_path_that_has_grown),
	KUNIT_CASE(early_waits_count_towards_the_first_late_one),
	KUNIT_CASE(decision_makes_a_voter_fetch_only_the_rest),
	KUNIT_CASE(decision_at_another_ballot_chooses_no_incomplete_value),
	KUNIT_CASE(calm_leader_tells_all_voters_at_once),
	{}
};

static struct kunit_suite repair_suite = {
	.name = "paxos_repair",
	.exit = cluster_exit,
	.test_cases = repair_cases,
};

kunit_test_suite(repair_suite);
