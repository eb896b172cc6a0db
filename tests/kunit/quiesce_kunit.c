// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of quiescence and of the events that end it. During quiescence, LIVENESS messages replace
 * the heartbeats of an idle leader.
 */

#include "cluster.h"

#define OWNER	CLUSTER_OWNER
#define LOSES(type)	BIT_ULL(PAXOS_WIRE_##type)

/* Make node 1 the leader, and wait until all members follow it. */
static struct cluster *new_cluster_with_a_leader(struct kunit *test, bool liveness_on, u64 *ballot)
{
	struct cluster *c = cluster_new_group(test, 3);

	if (liveness_on)
		cluster_send_liveness(c);
	cluster_lead(c, 1);
	*ballot = cluster_core(c, 1)->grant.ballot;
	KUNIT_ASSERT_NE(test, *ballot, 0);
	cluster_pass(c, 200);
	return c;
}

static struct cluster *new_quiescent_cluster(struct kunit *test, u64 *ballot)
{
	struct cluster *c = new_cluster_with_a_leader(test, true, ballot);

	KUNIT_ASSERT_TRUE(test, cluster_core(c, 1)->grant.quiesce.active);
	return c;
}

static void expect_leader(struct cluster *c, u64 ballot)
{
	u8 id;

	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 1)->grant.ballot, ballot);
	for (id = 1; id <= c->n; id++)
		KUNIT_EXPECT_EQ(c->test, cluster_core(c, id)->leader.ballot, ballot);
}

static u32 count_heartbeats(struct cluster *c, u32 ms)
{
	u32 before = c->delivered[PAXOS_WIRE_HEARTBEAT];

	cluster_pass(c, ms);
	return c->delivered[PAXOS_WIRE_HEARTBEAT] - before;
}

/* Let a node keep sending LIVENESS messages, as if its other groups needed them. */
static void keep_sending_liveness(struct cluster *c, u8 from)
{
	unsigned int to;

	for (to = 0; to < c->n; to++)
		if (to != from - 1U)
			paxos_liveness_want(&c->liveness[from - 1][to], 10, c->now, c->now + 5000);
}

static void idle_leader_becomes_quiescent(struct kunit *test)
{
	u64 ballot, before;
	struct cluster *c = new_quiescent_cluster(test, &ballot);
	u32 n;

	before = c->liveness_sent;
	n = count_heartbeats(c, 2 * PAXOS_QUIESCE_BEATS * 10);
	/*
	 * The test has waited for 2 * PAXOS_QUIESCE_BEATS heartbeat intervals. Each of the two
	 * members gets only two heartbeats in all, but it gets one LIVENESS message in each
	 * interval. The members answer every message, which doubles both counts.
	 */
	KUNIT_EXPECT_EQ(test, n, 8);
	KUNIT_EXPECT_LE(test, c->liveness_sent - before, 4 * (2 * PAXOS_QUIESCE_BEATS + 1));
	KUNIT_EXPECT_GE(test, c->liveness_sent - before, 4 * (2 * PAXOS_QUIESCE_BEATS - 1));
	expect_leader(c, ballot);
}

static void leader_without_liveness_messages_sends_heartbeats(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_cluster_with_a_leader(test, false, &ballot);

	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->grant.quiesce.active);
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 1000), 4 * 99);
	expect_leader(c, ballot);
}

/*
 * If LIVENESS messages are lost, a quiescent leader cannot tell that a quorum still follows it. So
 * it must send heartbeats again.
 */
static void leader_with_lost_liveness_messages_sends_heartbeats(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->no_liveness = paxos_node_bit(2) | paxos_node_bit(3);
	cluster_pass(c, 100);
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 1000), 4 * 99);
	expect_leader(c, ballot);
	c->no_liveness = paxos_node_bit(1);
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 1000), 4 * 99);
	expect_leader(c, ballot);
}

/* Soon after a boot, the time 0 is less than a timeout ago. It still means "never". */
static void liveness_that_never_came_is_not_recent(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 1);

	cluster_send_liveness(c);
	c->no_liveness = paxos_node_bit(1) | paxos_node_bit(2) | paxos_node_bit(3);
	cluster_lead(c, 1);
	core->config.timeout_min = 2 * (c->now + 2000);
	core->config.timeout_max = core->config.timeout_min;
	cluster_pass(c, 200);
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 1000), 4 * 99);
}

/* When a member goes down, the leader sends heartbeats only for a short time. */
static void member_that_is_down_does_not_prevent_quiescence(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->node[2]->down = true;
	cluster_pass(c, 300);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->grant.quiesce.active);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, ballot);
	c->node[1]->down = true;
	cluster_pass(c, 101);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
}

/*
 * The election timeout starts when the last LIVENESS message arrives. The group looks at that
 * message only in a later tick, but this delay must not extend the timeout. P38
 */
static void failure_of_a_quiescent_leader_is_noticed_in_time(struct kunit *test)
{
	u32 after, ms;

	for (after = 0; after < 100; after += 10) {
		u64 ballot;
		struct cluster *c = new_quiescent_cluster(test, &ballot);
		struct paxos_leader *l = &cluster_core(c, 2)->leader;
		u64 patience = paxos_core_patience(cluster_core(c, 2));

		cluster_pass(c, after);
		c->node[0]->down = true;
		for (ms = 0; l->ballot && ms < 1000; ms++)
			cluster_pass(c, 1);
		KUNIT_EXPECT_LE(test, ms, patience + 1);
	}
}

/* A node that no longer leads must not go on sending to members that it cannot reach. */
static void leader_that_was_cut_off_stops_its_liveness_messages(struct kunit *test)
{
	u64 ballot, before;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->cut[0] = ~0ULL;
	cluster_pass(c, 101);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
	cluster_pass(c, 120);
	before = c->liveness_sent;
	cluster_pass(c, 1000);
	KUNIT_EXPECT_EQ(test, c->liveness_sent, before);
}

/*
 * LIVENESS messages are authenticated with the new key, so node 3 drops them until it gets this
 * key.
 */
static void heartbeats_continue_while_a_member_lacks_the_key(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 1, 1, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 2, 1, false), 0);
	cluster_pass(c, 200);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->grant.quiesce.active);
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 1000), 4 * 99);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 1, false), 0);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->grant.quiesce.active);
	expect_leader(c, ballot);
}

static void submitted_value_ends_quiescence(struct kunit *test)
{
	struct paxos_value *value[1];
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	cluster_values(c, 1, value, 1, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, 1), 0);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->grant.quiesce.active);
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 30), 4 * 2);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 1, value[0]));
	cluster_pass(c, 50);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->grant.quiesce.active);
}

/*
 * The members must notice the resignation in time, although the leader's node keeps sending
 * LIVENESS messages for other groups. P38
 */
static void resignation_of_a_quiescent_leader_is_noticed(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RESIGN };
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->losing = LOSES(HEARTBEAT) | LOSES(HELLO);
	keep_sending_liveness(c, 1);
	cluster_do(c, 1, &ev);
	cluster_pass(c, 112);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

static void quiescent_leader_without_renewal_ends(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->losing = LOSES(HEARTBEAT) | LOSES(HELLO);
	keep_sending_liveness(c, 1);
	cluster_pass(c, PAXOS_GRANT_MS + 112);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

/* Another group of the node has ended the liveness epoch. */
static void new_liveness_epoch_ends_quiescence(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->epoch_id[0].epoch++;
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 40), 4 * 2);
	cluster_pass(c, 200);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->grant.quiesce.active);
	expect_leader(c, ballot);
	/* Members that miss the heartbeats of the new epoch drop the leader. */
	c->losing = LOSES(HEARTBEAT) | LOSES(HELLO);
	c->epoch_id[0].epoch++;
	cluster_pass(c, 112);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

/* The leader's host has restarted, so the groups on that host have lost their state. */
static void liveness_messages_of_a_restarted_node_do_not_count(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->losing = LOSES(HEARTBEAT) | LOSES(HELLO);
	c->epoch_id[0].run_id += 100;
	c->number[0] = 0;
	memset(c->liveness[0], 0, sizeof(c->liveness[0]));
	keep_sending_liveness(c, 1);
	cluster_pass(c, 112);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

/*
 * A LIVENESS message contains no ballot, so it cannot tell a quiescent leader that a voter has
 * promised a higher ballot. Instead, the voter ends its liveness epoch. The leader then sends
 * heartbeats again, and the voter's answer reports the higher ballot.
 */
static void higher_promise_ends_the_liveness_epoch(struct kunit *test)
{
	u64 ballot, epoch;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	epoch = c->epoch_id[1].epoch;
	c->cut[2] = paxos_node_bit(1);
	c->losing = LOSES(HELLO);
	cluster_prepare(c->node[2], OWNER, cluster_hand_out(c->node[2], OWNER, ballot), 1, false);
	cluster_settle(c);
	c->cut[2] = 0;
	{
		struct paxos_event ev = { .type = PAXOS_EVENT_PREPARE };

		ev.prepare.owner = OWNER;
		ev.prepare.ballot = cluster_hand_out(c->node[1], OWNER, ballot);
		ev.prepare.nonce = CLUSTER_NONCE;
		ev.prepare.instance = 1;
		c->losing |= LOSES(PREPARE);
		cluster_do(c, 2, &ev);
	}
	KUNIT_EXPECT_GT(test, c->epoch_id[1].epoch, epoch);
	cluster_pass(c, 150);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
}

/*
 * In the first cluster, the datagrams to the leader are lost. In the second cluster, the datagrams
 * from the leader are lost. P38
 */
static void quiescent_leader_with_a_one_way_link_ends(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	c->cut[1] = ~0ULL;
	c->cut[2] = ~0ULL;
	keep_sending_liveness(c, 2);
	keep_sending_liveness(c, 3);
	cluster_pass(c, 101);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);

	c = new_quiescent_cluster(test, &ballot);
	c->cut[0] = ~0ULL;
	keep_sending_liveness(c, 2);
	keep_sending_liveness(c, 3);
	cluster_pass(c, 112);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
}

/*
 * A LIVENESS message can replace a heartbeat only if an earlier heartbeat had the same liveness
 * epoch. In this test, node 2 does not remember such a heartbeat.
 */
static void liveness_messages_without_a_heartbeat_do_not_count(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_TICK };
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);
	struct paxos_core *core = cluster_core(c, 2);

	c->losing = LOSES(HEARTBEAT) | LOSES(HELLO);
	core->leader.epoch_id = 0;
	cluster_pass(c, 112);
	cluster_do(c, 2, &ev);
	KUNIT_EXPECT_EQ(test, core->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	/*
	 * The HELLO of node 2 says that node 2 follows no leader, so the leader sends heartbeats.
	 */
	c->losing = 0;
	cluster_pass(c, PAXOS_HELLO_MS);
	expect_leader(c, ballot);
}

/* A LIVENESS message does not confirm a barrier. P26 */
static void barrier_whose_polls_fail_ends_quiescence(struct kunit *test)
{
	struct paxos_barrier *b = kunit_kzalloc(test, sizeof(*b), GFP_KERNEL);
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);
	u64 number = cluster_core(c, 1)->grant.heartbeat.number;

	b->owner = OWNER;
	c->losing = LOSES(HEARTBEAT) | LOSES(BARRIER);
	cluster_do(c, 1, &ev);
	cluster_pass(c, 80);
	KUNIT_EXPECT_GT(test, cluster_core(c, 1)->grant.heartbeat.number, number);
	KUNIT_EXPECT_FALSE(test, b->done);
	c->losing = 0;
	cluster_pass(c, 20);
	KUNIT_EXPECT_TRUE(test, b->done);
}

/*
 * A member may have got a new address. No LIVENESS message has been sent to that address yet, and
 * other groups may keep exchanging LIVENESS messages with the old address. So the leader must send
 * heartbeats again.
 */
static void change_of_a_member_ends_quiescence(struct kunit *test)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER, .member = { .node = 2, .role = PAXOS_ROLE_VOTER },
	};
	u64 ballot, epoch;
	struct cluster *c = new_quiescent_cluster(test, &ballot);

	epoch = c->epoch_id[0].epoch;
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_GT(test, c->epoch_id[0].epoch, epoch);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->grant.quiesce.active);
	KUNIT_EXPECT_GE(test, count_heartbeats(c, 40), 4 * 2);
}

static void quiescent_leader_stays_despite_losses(struct kunit *test)
{
	u64 ballot;
	struct cluster *c = new_quiescent_cluster(test, &ballot);
	u32 i;

	c->drop_every = 10;
	c->duplicate_every = 5;
	c->shuffle = true;
	for (i = 0; i < 20; i++) {
		c->epoch_id[i % 3].epoch++;
		cluster_pass(c, 100);
		KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, ballot);
	}
	cluster_no_alarm(c);
}

static struct kunit_case quiesce_cases[] = {
	KUNIT_CASE(idle_leader_becomes_quiescent),
	KUNIT_CASE(leader_without_liveness_messages_sends_heartbeats),
	KUNIT_CASE(leader_with_lost_liveness_messages_sends_heartbeats),
	KUNIT_CASE(liveness_that_never_came_is_not_recent),
	KUNIT_CASE(member_that_is_down_does_not_prevent_quiescence),
	KUNIT_CASE(failure_of_a_quiescent_leader_is_noticed_in_time),
	KUNIT_CASE(leader_that_was_cut_off_stops_its_liveness_messages),
	KUNIT_CASE(heartbeats_continue_while_a_member_lacks_the_key),
	KUNIT_CASE(submitted_value_ends_quiescence),
	KUNIT_CASE(resignation_of_a_quiescent_leader_is_noticed),
	KUNIT_CASE(quiescent_leader_without_renewal_ends),
	KUNIT_CASE(new_liveness_epoch_ends_quiescence),
	KUNIT_CASE(liveness_messages_of_a_restarted_node_do_not_count),
	KUNIT_CASE(higher_promise_ends_the_liveness_epoch),
	KUNIT_CASE(quiescent_leader_with_a_one_way_link_ends),
	KUNIT_CASE(liveness_messages_without_a_heartbeat_do_not_count),
	KUNIT_CASE(barrier_whose_polls_fail_ends_quiescence),
	KUNIT_CASE(change_of_a_member_ends_quiescence),
	KUNIT_CASE(quiescent_leader_stays_despite_losses),
	{}
};

static struct kunit_suite quiesce_suite = {
	.name = "paxos_quiesce",
	.exit = cluster_exit,
	.test_cases = quiesce_cases,
};

kunit_test_suite(quiesce_suite);

MODULE_LICENSE("GPL");
