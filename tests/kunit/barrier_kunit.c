// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of barriers. The "point" of a barrier is the instance that the decided prefix must reach. A
 * node asks the leader for the point in a BARRIER message, called a "question". The point holds
 * once enough voters have confirmed the leader, to the node that polls them or in answers to a
 * heartbeat. Cases in which followers must not decide by counting a pair have five voters. P26
 */

#include "cluster.h"

#define OWNER	CLUSTER_OWNER
#define READER	7

/*
 * Make node @id the leader. The kernel proposes from instance @first on. The instances below @first
 * are left to the program that owns the ballot.
 */
static u64 make_leader_from(struct cluster *c, u8 id, u64 first)
{
	struct cluster_node *node = c->node[id - 1];
	u64 ballot = cluster_hand_out(node, OWNER, 0);
	struct paxos_event prepare = {
		.type = PAXOS_EVENT_PREPARE,
		.prepare = { OWNER, ballot, CLUSTER_NONCE + ballot, 1, false },
	};
	struct paxos_event grant = {
		.type = PAXOS_EVENT_GRANT,
		.grant = { .owner = OWNER, .ballot = ballot, .first = first },
	};

	prepare.prepare.instance = node->core.log.prefix + 1;
	cluster_do(c, id, &prepare);
	cluster_settle(c);
	cluster_do(c, id, &grant);
	KUNIT_ASSERT_EQ(c->test, grant.error, 0);
	cluster_pass(c, 1);
	return ballot;
}

static u64 make_leader(struct cluster *c, u8 id)
{
	return make_leader_from(c, id, cluster_core(c, id)->log.prefix + 1);
}

static u32 submit(struct cluster *c, u8 id, u8 seed)
{
	struct paxos_value *value = cluster_value(c->node[id - 1], seed, 10);
	u64 next = cluster_core(c, id)->grant.next;

	cluster_submit(c, id, OWNER, &value, 1);
	return (u32)(cluster_core(c, id)->grant.next - next);
}

static struct paxos_barrier *begin_barrier(struct cluster *c, u8 id, u64 cookie)
{
	struct paxos_barrier *b = kunit_kzalloc(c->test, sizeof(*b), GFP_KERNEL);
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };

	KUNIT_ASSERT_NOT_NULL(c->test, b);
	b->owner = READER;
	b->cookie = cookie;
	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, 0);
	return b;
}

/* Number of barriers that wait at a node. */
static u32 count_waiting(struct cluster *c, u8 id)
{
	return cluster_core(c, id)->barriers.count;
}

/* Let node @id find that it reaches only node 1, the leader, which then confirms its questions. */
static void fail_polls(struct cluster *c, u8 id)
{
	c->cut[id - 1] = ~paxos_node_bit(1);
	begin_barrier(c, id, 0);
	cluster_pass(c, 5);
	KUNIT_ASSERT_EQ(c->test, count_waiting(c, id), 0);
	KUNIT_ASSERT_TRUE(c->test, cluster_core(c, id)->questions.polls_fail);
}

/* Give the leader a question of node 2 that only a heartbeat can confirm. */
static void ask_leader(struct cluster_node *leader)
{
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_BARRIER,
		.barrier = { .ballot = leader->core.grant.ballot, .number = 1 },
	};

	KUNIT_ASSERT_EQ(leader->test, cluster_receive(leader, 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(leader->test, cluster_outs(leader, PAXOS_WIRE_BARRIER), 0);
}

/* Give the leader an answer to a heartbeat. Returns true if the leader then sends a point. */
static bool answer_confirms(struct cluster_node *leader, u8 from, u64 ballot, u64 number)
{
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_HEARTBEAT,
		.heartbeat = { .ballot = ballot, .number = number, .prefix = 1, .answer = true },
	};

	KUNIT_EXPECT_EQ(leader->test, cluster_receive(leader, from, &msg), PAXOS_REASON_OK);
	return cluster_outs(leader, PAXOS_WIRE_BARRIER);
}

static void barrier_covers_all_acknowledged_values(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b;
	u8 id, seed;

	make_leader(c, 1);
	for (seed = 1; seed <= 3; seed++)
		submit(c, 1, seed);
	for (id = 1; id <= 3; id++) {
		b = begin_barrier(c, id, 0);
		cluster_settle(c);
		cluster_pass(c, PAXOS_TELL_MS);
		KUNIT_EXPECT_TRUE(test, b->done);
		KUNIT_EXPECT_EQ(test, b->point, 3);
		KUNIT_EXPECT_GE(test, cluster_core(c, id)->log.prefix, b->point);
	}
	KUNIT_EXPECT_EQ(test, count_waiting(c, 2), 0);
	cluster_no_alarm(c);
}

static void barrier_at_a_follower_waits_for_no_timer(struct kunit *test)
{
	int polls;

	for (polls = 0; polls <= 1; polls++) {
		struct cluster *c = cluster_new_group(test, 5);
		struct paxos_barrier *b;

		make_leader(c, 1);
		submit(c, 1, 1);
		cluster_pass(c, 20);
		if (!polls)
			fail_polls(c, 2);
		/* The question reaches the leader before the second value is decided. */
		b = begin_barrier(c, 2, 0);
		submit(c, 1, 2);
		cluster_settle(c);
		KUNIT_EXPECT_TRUE(test, b->done);
		KUNIT_EXPECT_EQ(test, b->point, 2);
		KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 1);
	}
}

/*
 * The leader has sent ACCEPT for a value, but has no quorum of votes yet. The barrier must cover
 * this value, because the value may be decided at any moment.
 */
static void barrier_covers_values_without_a_quorum(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_barrier *b;

	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_settle(c);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	submit(c, 1, 2);
	b = begin_barrier(c, 1, 0);
	cluster_pass(c, 20);
	KUNIT_EXPECT_FALSE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 2);
	c->losing = 0;
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
}

static void barrier_covers_instances_below_the_grant(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b;
	u64 ballot, s;

	ballot = make_leader_from(c, 1, 4);
	b = begin_barrier(c, 2, 0);
	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, b->point, 3);
	KUNIT_EXPECT_FALSE(test, b->done);
	for (s = 1; s <= 3; s++) {
		KUNIT_EXPECT_FALSE(test, b->done);
		cluster_accept(c->node[0], OWNER, ballot, s, cluster_value(c->node[0], (u8)s, 9));
		cluster_pass(c, 2 * PAXOS_RETRY_MS);
	}
	KUNIT_EXPECT_TRUE(test, b->done);
}

static void barrier_waits_for_a_leader(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b = begin_barrier(c, 3, 0);

	cluster_pass(c, 1000);
	KUNIT_EXPECT_FALSE(test, b->done);
	KUNIT_EXPECT_EQ(test, count_waiting(c, 3), 1);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_BARRIER], 0);
	make_leader(c, 1);
	cluster_pass(c, 20);
	KUNIT_EXPECT_TRUE(test, b->done);
}

/*
 * At first, only the datagrams from node 3 to the leader are lost. Later, the datagrams from the
 * leader to node 3 are lost, too. P38
 */
static void question_to_an_unreachable_leader_is_relayed(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b, *own;

	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_settle(c);
	c->cut[2] = paxos_node_bit(1);
	b = begin_barrier(c, 3, 0);
	cluster_pass(c, 5 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 1);
	c->cut[0] = paxos_node_bit(3);
	cluster_pass(c, 1400);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
	submit(c, 1, 2);
	b = begin_barrier(c, 3, 1);
	own = begin_barrier(c, 2, 0);
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 2);
	KUNIT_EXPECT_TRUE(test, own->done);
	cluster_no_alarm(c);
}

/*
 * Node 2 is the relay for node 3. When the question of node 3 arrives, node 2 is still waiting for
 * the answer to a question of its own. That answer might miss values that were decided after node 2
 * asked. So node 2 must send a new question on behalf of node 3. P26
 */
static void relay_sends_a_new_question_for_a_member(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b, *own;

	make_leader(c, 1);
	submit(c, 1, 1);
	c->cut[0] = paxos_node_bit(3);
	c->cut[2] = paxos_node_bit(1);
	cluster_pass(c, 1400);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
	/* The question of node 2 reaches the leader, but the answer is lost. */
	c->cut[0] |= paxos_node_bit(2);
	own = begin_barrier(c, 2, 0);
	cluster_settle(c);
	c->cut[0] = paxos_node_bit(3);
	submit(c, 1, 2);
	b = begin_barrier(c, 3, 0);
	cluster_pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, own->done);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 2);
}

/* P39 */
static void false_point_does_not_block_later_barriers(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_BARRIER,
		.barrier = { .ballot = make_leader(c, 1), .point = 1ULL << 40, .answer = true },
	};
	struct paxos_barrier *first, *second;

	submit(c, 1, 1);
	first = begin_barrier(c, 3, 0);
	msg.barrier.number = paxos_question_number(cluster_core(c, 3));
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[2], 1, &msg), PAXOS_REASON_OK);
	cluster_pass(c, 20);
	KUNIT_EXPECT_FALSE(test, first->done);
	second = begin_barrier(c, 3, 1);
	cluster_pass(c, 20);
	KUNIT_EXPECT_TRUE(test, first->done);
	KUNIT_EXPECT_EQ(test, first->point, 1);
	KUNIT_EXPECT_TRUE(test, second->done);
}

static void leader_without_a_decided_value_proposes_a_no_op(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b;

	make_leader(c, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	b = begin_barrier(c, 2, 0);
	cluster_pass(c, 20);
	KUNIT_EXPECT_FALSE(test, b->done);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 2);
	c->losing = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
	/* The leader set the point before it proposed the no-op, when the log was still empty. */
	KUNIT_EXPECT_EQ(test, b->point, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 1);
	/* One no-op is enough for all barriers. */
	begin_barrier(c, 3, 0);
	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, count_waiting(c, 3), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 2);
}

static void leader_with_an_open_value_proposes_no_no_op(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_barrier *b;

	make_leader(c, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	submit(c, 1, 1);
	b = begin_barrier(c, 1, 0);
	cluster_pass(c, 20);
	c->losing = 0;
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 2);
}

/* Only a heartbeat that the leader has sent after a question came can confirm that question. */
static void earlier_heartbeat_does_not_confirm_a_barrier(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	const u64 ballot = make_leader(c, 1);
	struct cluster_node *leader = c->node[0];
	u64 earlier;

	submit(c, 1, 1);
	cluster_pass(c, 20);
	c->losing = BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	cluster_pass(c, 10);
	earlier = leader->core.grant.heartbeat.number;
	ask_leader(leader);
	KUNIT_EXPECT_EQ(test, leader->core.grant.heartbeat.number, earlier + 1);
	KUNIT_EXPECT_FALSE(test, answer_confirms(leader, 2, ballot, earlier));
	KUNIT_EXPECT_FALSE(test, answer_confirms(leader, 3, ballot, earlier));
	KUNIT_EXPECT_TRUE(test, answer_confirms(leader, 2, ballot, earlier + 1));
}

/* The third voter answers either a heartbeat of the leader or a poll of the reader. */
static void barrier_needs_answers_of_a_quorum(struct kunit *test)
{
	const u64 others = paxos_node_bit(3) | paxos_node_bit(4) | paxos_node_bit(5);
	u8 asker;

	for (asker = 1; asker <= 2; asker++) {
		struct cluster *c = cluster_new_group(test, 5);
		struct paxos_barrier *b;

		make_leader(c, 1);
		submit(c, 1, 1);
		cluster_pass(c, 20);
		c->cut[0] = others;
		c->cut[1] = others;
		b = begin_barrier(c, 2, 0);
		cluster_pass(c, 20);
		KUNIT_EXPECT_FALSE(test, b->done);
		c->cut[asker - 1] &= ~paxos_node_bit(3);
		cluster_pass(c, 20);
		KUNIT_EXPECT_TRUE(test, b->done);
	}
}

/*
 * Each quorum of promises shares a voter with each quorum of votes. A new leader needs both kinds
 * of quorum to decide a value. So if a quorum of either kind answers the heartbeat, at least one
 * answer would reveal such a leader.
 */
static void smaller_of_two_quorums_can_confirm_a_barrier(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 5);
	struct paxos_barrier *b;
	u8 id;

	for (id = 1; id <= 5; id++) {
		c->node[id - 1]->core.config.quorum_1 = 4;
		c->node[id - 1]->core.config.quorum_2 = 2;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_pass(c, 20);
	c->cut[0] = ~0ULL;
	b = begin_barrier(c, 1, 0);
	cluster_pass(c, 40);
	KUNIT_EXPECT_FALSE(test, b->done);
	c->cut[0] = paxos_node_bit(3) | paxos_node_bit(4) | paxos_node_bit(5);
	cluster_pass(c, 20);
	KUNIT_EXPECT_TRUE(test, b->done);
}

/* The other nodes have a new leader, and decide values that the old leader does not know of. */
static void outbid_leader_does_not_confirm_a_barrier(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b;
	u64 higher;

	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_pass(c, 20);
	c->cut[0] = ~0ULL;
	c->cut[1] = paxos_node_bit(1);
	c->cut[2] = paxos_node_bit(1);
	higher = make_leader(c, 2);
	submit(c, 2, 2);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, 2);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	b = begin_barrier(c, 1, 0);
	cluster_pass(c, 20);
	KUNIT_EXPECT_FALSE(test, b->done);
	/* The old leader gets heartbeat answers again, and they report the higher ballot. */
	memset(c->cut, 0, sizeof(c->cut));
	cluster_pass(c, 60);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->leader.ballot, higher);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 2);
	cluster_no_alarm(c);
}

/*
 * The leader is a voter, too. If it has promised a higher ballot itself, it must not confirm a
 * barrier, even though the other voters answer its heartbeat.
 */
static void higher_own_promise_prevents_a_confirmation(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_msg msg = { .type = PAXOS_WIRE_HEARTBEAT };
	struct paxos_submission submission = { .owner = OWNER };
	struct paxos_value *value;
	struct paxos_event ev = { .type = PAXOS_EVENT_GRANT };
	u64 ballot;
	u8 from;

	value = cluster_value(node, 1, 10);
	ballot = cluster_hand_out(node, OWNER, 0);
	cluster_prepare(node, OWNER, ballot, 1, false);
	cluster_promise(node, 2, ballot, 1, false);
	ev.grant.owner = OWNER;
	ev.grant.ballot = ballot;
	ev.grant.first = 1;
	cluster_step(node, &ev);
	submission.value = paxos_value_get(value);
	ev.type = PAXOS_EVENT_SUBMIT;
	ev.submit.first = &submission;
	ev.submit.count = 1;
	cluster_step(node, &ev);
	cluster_vote(node, 2, ballot, 1, value);
	KUNIT_ASSERT_EQ(test, node->core.log.prefix, 1);
	ask_leader(node);
	/* The leader's own acceptor promises a higher ballot while the answers are in flight. */
	node->core.highest_promised = ballot + 2;
	msg.heartbeat.ballot = ballot;
	msg.heartbeat.number = node->core.grant.heartbeat.number;
	msg.heartbeat.answer = true;
	for (from = 2; from <= 3; from++) {
		cluster_receive(node, from, &msg);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_BARRIER), 0);
	}
}

/* Begin 25 barriers each at nodes 2 and 3, and count the datagrams until all are done. */
static void flood_with_barriers(struct cluster *c)
{
	struct paxos_barrier *b[50];
	u32 i;

	memset(c->delivered, 0, sizeof(c->delivered));
	for (i = 0; i < ARRAY_SIZE(b); i++)
		b[i] = begin_barrier(c, i % 2 ? 2 : 3, i);
	cluster_settle(c);
	for (i = 0; i < ARRAY_SIZE(b); i++)
		KUNIT_EXPECT_TRUE(c->test, b[i]->done);
}

static void barriers_share_questions(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_pass(c, 11);
	flood_with_barriers(c);
	/* Each node sends one question, four that overlap it, and one for all other barriers. */
	KUNIT_EXPECT_LE(test, c->delivered[PAXOS_WIRE_BARRIER], 2 * 2 * (1 + 4 + 1));
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_HEARTBEAT], 0);
}

static void barriers_share_heartbeats(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);

	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_pass(c, 11);
	fail_polls(c, 2);
	fail_polls(c, 3);
	flood_with_barriers(c);
	/* Two nodes send two questions each, and each question gets an answer. */
	KUNIT_EXPECT_LE(test, c->delivered[PAXOS_WIRE_BARRIER], 8);
	/* Each question causes at most one exchange of heartbeats with the four followers. */
	KUNIT_EXPECT_LE(test, c->delivered[PAXOS_WIRE_HEARTBEAT], 4 * 2 * 4);
}

/* An answer is valid only for barriers that began before the question was sent. */
static void later_barrier_waits_for_the_next_question(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg answer = { .type = PAXOS_WIRE_BARRIER };
	struct paxos_barrier *first, *second;
	u64 ballot = make_leader(c, 1), number;

	submit(c, 1, 1);
	cluster_pass(c, 20);
	c->losing = BIT_ULL(PAXOS_WIRE_BARRIER);
	first = begin_barrier(c, 2, 1);
	number = paxos_question_number(cluster_core(c, 2));
	second = begin_barrier(c, 2, 2);
	answer.barrier.ballot = ballot;
	answer.barrier.number = number;
	answer.barrier.point = 1;
	answer.barrier.answer = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &answer), PAXOS_REASON_OK);
	KUNIT_EXPECT_TRUE(test, first->done);
	KUNIT_EXPECT_FALSE(test, second->done);
	KUNIT_EXPECT_NE(test, paxos_question_number(cluster_core(c, 2)), number);
	/* A second copy of the same answer is dropped. */
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &answer), PAXOS_REASON_STALE);
	KUNIT_EXPECT_FALSE(test, second->done);
	c->losing = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, second->done);
}

static void answer_of_another_node_than_the_leader_is_dropped(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg answer = { .type = PAXOS_WIRE_BARRIER };
	struct paxos_barrier *b;
	u64 ballot = make_leader(c, 1);

	cluster_pass(c, 20);
	c->losing = BIT_ULL(PAXOS_WIRE_BARRIER);
	b = begin_barrier(c, 2, 0);
	answer.barrier.ballot = ballot;
	answer.barrier.number = paxos_question_number(cluster_core(c, 2));
	answer.barrier.answer = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 3, &answer), PAXOS_REASON_STALE);
	answer.barrier.ballot += 2;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &answer), PAXOS_REASON_STALE);
	KUNIT_EXPECT_FALSE(test, b->done);
	/* The node relays questions only to the leader that it follows. */
	answer.barrier.answer = false;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 3, &answer), PAXOS_REASON_STALE);
	answer.barrier.ballot = ballot;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 3, &answer), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 3, &answer), PAXOS_REASON_DUPLICATE);
}

/*
 * If a node reused its question numbers after a restart, it could mistake an old answer for the
 * answer to a new question.
 */
static void restarted_node_uses_new_question_numbers(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 number;

	make_leader(c, 1);
	cluster_pass(c, 20);
	c->losing = BIT_ULL(PAXOS_WIRE_BARRIER);
	begin_barrier(c, 3, 0);
	number = paxos_question_number(cluster_core(c, 3));
	cluster_restart(c, 3);
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 3000);
	make_leader(c, 2);
	cluster_pass(c, 20);
	begin_barrier(c, 3, 0);
	KUNIT_EXPECT_NE(test, paxos_question_number(cluster_core(c, 3)), 0);
	KUNIT_EXPECT_NE(test, paxos_question_number(cluster_core(c, 3)), number);
}

/* This leader learns that its next instance is already decided, with another leader's value. */
static void leader_whose_next_instance_is_decided_ends(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg msg = { .type = PAXOS_WIRE_VALUES };
	struct cluster_node *node = c->node[0];
	struct paxos_entry entry[2];
	u64 ballot = make_leader(c, 1);
	u8 bytes[2][10];
	u8 i;

	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	begin_barrier(c, 1, 0);
	cluster_settle(c);
	for (i = 0; i < 2; i++) {
		cluster_entry(&entry[i], i + 1, cluster_value(c->node[2], i, 10), bytes[i]);
		entry[i].chosen = true;
	}
	msg.entry = entry;
	msg.n_entries = 2;
	msg.values.prefix = 2;
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 3, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_TRUE(test, paxos_core_leads(&node->core, ballot));
	cluster_tick(node, c->now + 1);
	KUNIT_EXPECT_FALSE(test, paxos_core_leads(&node->core, ballot));
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_HEARTBEAT), 1);
	KUNIT_EXPECT_EQ(test, node->core.leader.last_ballot, ballot);
}

static void lost_messages_are_sent_again(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b;

	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_pass(c, 20);
	/* The question is lost. */
	c->cut[1] = paxos_node_bit(1);
	b = begin_barrier(c, 2, 0);
	cluster_settle(c);
	c->cut[1] = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
	/* The answer is lost. */
	b = begin_barrier(c, 2, 0);
	c->losing = BIT_ULL(PAXOS_WIRE_BARRIER);
	cluster_settle(c);
	c->losing = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
	/* The heartbeats are lost. */
	c->losing = BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	b = begin_barrier(c, 2, 0);
	cluster_settle(c);
	c->losing = 0;
	cluster_pass(c, 20);
	KUNIT_EXPECT_TRUE(test, b->done);
}

/*
 * The leader answers a question with point 2, and fails before instance 2 is decided. The new
 * leader might never propose a value for instance 2. So the node must ask the new leader for a new
 * point.
 */
static void new_leader_is_asked_again(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_barrier *b;

	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_pass(c, 20);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	submit(c, 1, 2);
	b = begin_barrier(c, 3, 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, b->point, 2);
	c->node[0]->down = true;
	cluster_pass(c, 200);
	c->losing = 0;
	make_leader(c, 2);
	cluster_pass(c, 40);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 1);
	cluster_no_alarm(c);
}

static void single_voter_answers_its_own_question(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 1);
	struct paxos_barrier *b;

	make_leader(c, 1);
	b = begin_barrier(c, 1, 0);
	KUNIT_EXPECT_TRUE(test, b->done);
	submit(c, 1, 1);
	b = begin_barrier(c, 1, 0);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 2);
}

static void learner_can_use_a_barrier(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 4);
	struct paxos_barrier *b;
	u8 id;

	for (id = 1; id <= 4; id++)
		cluster_add_members(c, id, 1);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 2500);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 4)->state, PAXOS_STATE_LEARNING);
	make_leader(c, 1);
	submit(c, 1, 1);
	cluster_pass(c, 20);
	b = begin_barrier(c, 4, 0);
	cluster_pass(c, 20);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, 1);
}

static void dropped_barriers_do_not_wait_any_more(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_event drop = {
		.type = PAXOS_EVENT_DROP_BARRIER,
		.drop = { .owner = READER, .cookie = 2 },
	};
	struct paxos_barrier *b[4];
	u32 i;

	for (i = 0; i < ARRAY_SIZE(b); i++)
		b[i] = begin_barrier(c, 1, i);
	cluster_do(c, 1, &drop);
	KUNIT_EXPECT_EQ(test, count_waiting(c, 1), 3);
	drop.drop.cookie = 3;
	cluster_do(c, 1, &drop);
	KUNIT_EXPECT_EQ(test, count_waiting(c, 1), 2);
	b[3] = begin_barrier(c, 1, 3);
	make_leader(c, 1);
	cluster_pass(c, 20);
	KUNIT_EXPECT_TRUE(test, b[0]->done);
	KUNIT_EXPECT_TRUE(test, b[1]->done);
	KUNIT_EXPECT_FALSE(test, b[2]->done);
	KUNIT_EXPECT_TRUE(test, b[3]->done);
	c->losing = BIT_ULL(PAXOS_WIRE_BARRIER);
	begin_barrier(c, 2, 0);
	drop.type = PAXOS_EVENT_DROP_OWNER;
	cluster_do(c, 2, &drop);
	KUNIT_EXPECT_EQ(test, count_waiting(c, 2), 0);
	KUNIT_EXPECT_NULL(test, cluster_core(c, 2)->barriers.first);
	KUNIT_EXPECT_NULL(test, cluster_core(c, 2)->barriers.last);
}

static void number_of_barriers_is_limited(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 1);
	struct paxos_barrier *all, one;
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = &one };
	u32 i;

	memset(&one, 0, sizeof(one));
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EPERM);
	KUNIT_EXPECT_NOT_NULL(test, ev.why);
	c = cluster_new_group(test, 1);
	all = kunit_kcalloc(test, PAXOS_BARRIERS_MAX, sizeof(*all), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, all);
	for (i = 0; i < PAXOS_BARRIERS_MAX; i++) {
		ev.barrier = &all[i];
		cluster_do(c, 1, &ev);
		KUNIT_ASSERT_EQ(test, ev.error, 0);
	}
	ev.barrier = &one;
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EAGAIN);
	make_leader(c, 1);
	cluster_pass(c, 20);
	for (i = 0; i < PAXOS_BARRIERS_MAX; i++)
		KUNIT_EXPECT_TRUE(test, all[i].done);
	KUNIT_EXPECT_EQ(test, count_waiting(c, 1), 0);
}

static struct kunit_case barrier_cases[] = {
	KUNIT_CASE(barrier_covers_all_acknowledged_values),
	KUNIT_CASE(barrier_at_a_follower_waits_for_no_timer),
	KUNIT_CASE(barrier_covers_values_without_a_quorum),
	KUNIT_CASE(barrier_covers_instances_below_the_grant),
	KUNIT_CASE(barrier_waits_for_a_leader),
	KUNIT_CASE(question_to_an_unreachable_leader_is_relayed),
	KUNIT_CASE(relay_sends_a_new_question_for_a_member),
	KUNIT_CASE(false_point_does_not_block_later_barriers),
	KUNIT_CASE(leader_without_a_decided_value_proposes_a_no_op),
	KUNIT_CASE(leader_with_an_open_value_proposes_no_no_op),
	KUNIT_CASE(earlier_heartbeat_does_not_confirm_a_barrier),
	KUNIT_CASE(barrier_needs_answers_of_a_quorum),
	KUNIT_CASE(smaller_of_two_quorums_can_confirm_a_barrier),
	KUNIT_CASE(outbid_leader_does_not_confirm_a_barrier),
	KUNIT_CASE(higher_own_promise_prevents_a_confirmation),
	KUNIT_CASE(barriers_share_questions),
	KUNIT_CASE(barriers_share_heartbeats),
	KUNIT_CASE(later_barrier_waits_for_the_next_question),
	KUNIT_CASE(answer_of_another_node_than_the_leader_is_dropped),
	KUNIT_CASE(restarted_node_uses_new_question_numbers),
	KUNIT_CASE(leader_whose_next_instance_is_decided_ends),
	KUNIT_CASE(lost_messages_are_sent_again),
	KUNIT_CASE(new_leader_is_asked_again),
	KUNIT_CASE(single_voter_answers_its_own_question),
	KUNIT_CASE(learner_can_use_a_barrier),
	KUNIT_CASE(dropped_barriers_do_not_wait_any_more),
	KUNIT_CASE(number_of_barriers_is_limited),
	{}
};

static struct kunit_suite barrier_suite = {
	.name = "paxos_barrier",
	.exit = cluster_exit,
	.test_cases = barrier_cases,
};

kunit_test_suite(barrier_suite);
