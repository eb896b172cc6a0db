// SPDX-License-Identifier: GPL-2.0
/* Tests of the plausibility check: a false number from a single member does not stop a node. P39 */

#include "cluster.h"

#include "core/replica/plausible.h"
#include "core/wire/liveness.h"

#define OWNER		100
#define HIGHEST		paxos_ballot_make(PAXOS_BALLOT_COUNTER_MAX, 2, true)

static void receive_hello(struct cluster_node *node, u8 from, u64 highest, u64 prefix)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HELLO,
		.hello = { .highest = highest, .prefix = prefix, .state = PAXOS_STATE_VOTING },
	};

	paxos_core_options(&node->core, &msg.hello.options);
	cluster_receive(node, from, &msg);
}

static enum paxos_reason receive_prepare(struct cluster_node *node, u64 ballot)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = ballot, .from = 1, .page = 1 },
	};

	return cluster_receive(node, (u8)paxos_ballot_node(ballot), &msg);
}

static enum paxos_reason receive_heartbeat(struct cluster_node *node, u64 ballot, u64 number)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HEARTBEAT,
		.heartbeat = { .ballot = ballot, .number = number },
	};

	return cluster_receive(node, (u8)paxos_ballot_node(ballot), &msg);
}

static enum paxos_reason receive_accept_of(struct kunit *test, struct cluster_node *node,
					   u64 ballot, struct paxos_value *value)
{
	u8 *bytes = kunit_kmalloc(test, PAXOS_INLINE_MAX, GFP_KERNEL);
	struct paxos_entry entry;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept.ballot = ballot,
	};

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	cluster_entry(&entry, 1, value, bytes);
	entry.ballot = ballot;
	return cluster_receive(node, (u8)paxos_ballot_node(ballot), &msg);
}

static enum paxos_reason receive_accept(struct kunit *test, struct cluster_node *node, u64 ballot)
{
	return receive_accept_of(test, node, ballot, cluster_value(node, 1, 50));
}

/*
 * Such a ballot would use up the ballot counter, at this node and at all nodes that see the ballot.
 */
static void ballot_near_the_end_of_the_counter_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 low = paxos_ballot_make(3, 2, true);

	receive_hello(node, 2, HIGHEST, 0);
	KUNIT_EXPECT_EQ(test, node->alarm, PAXOS_ALARM_BALLOT_LEAP);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, HIGHEST), PAXOS_REASON_LEAP);
	KUNIT_EXPECT_EQ(test, receive_accept(test, node, HIGHEST), PAXOS_REASON_LEAP);
	KUNIT_EXPECT_EQ(test, receive_heartbeat(node, HIGHEST, 1), PAXOS_REASON_LEAP);
	KUNIT_EXPECT_EQ(test, node->alarms, 4);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, 0);
	KUNIT_EXPECT_EQ(test, node->core.highest_promised, 0);
	KUNIT_EXPECT_EQ(test, node->core.leader.ballot, 0);
	/* Ballots in the usual range still work. */
	KUNIT_EXPECT_EQ(test, receive_prepare(node, low), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_accept(test, node, low), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_heartbeat(node, low, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_hand_out(node, OWNER, 0), paxos_ballot_make(4, 1, true));
}

static void refusal_with_too_high_a_ballot_does_not_end_a_proposal(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	/*
	 * The refusal is for a ballot that this node never handed out. So the node ignores the
	 * whole refusal, including the higher ballot in it.
	 */
	KUNIT_EXPECT_EQ(test, cluster_refuse(node, 2, paxos_ballot_make(9, 1, true),
					     PAXOS_REFUSAL_BALLOT, paxos_ballot_make(99, 2, true)),
			PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, ballot);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, 1, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_refuse(node, 2, ballot, PAXOS_REFUSAL_BALLOT, HIGHEST),
			PAXOS_REASON_LEAP);
	KUNIT_EXPECT_EQ(test, cluster_promise(node, 3, ballot, 1, false), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, node->core.proposals->phase, PAXOS_PHASE_PREPARED);
}

static void ballot_that_a_majority_names_is_accepted(struct kunit *test)
{
	const u64 far = paxos_ballot_make(PAXOS_BALLOT_LEAP + 10, 3, true);
	const u64 near = paxos_ballot_make(PAXOS_BALLOT_LEAP, 3, true);
	struct cluster_node *node = cluster_voter(test, 1, 3);

	receive_hello(node, 2, near, 0);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, near);
	node->core.highest_seen = 0;
	node->core.risen = 0;
	paxos_core_peer(&node->core, 2)->named = 0;
	receive_hello(node, 2, far, 0);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, 0);
	receive_hello(node, 3, far, 0);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, far);
	KUNIT_EXPECT_GT(test, cluster_hand_out(node, OWNER, 0), far);
}

/*
 * A majority of the voters reports a ballot far above the limit of the plausibility check. The node
 * must accept this ballot, so that the next election can succeed.
 */
static void election_after_a_leap_of_the_majority_succeeds(struct kunit *test)
{
	const u64 counter = 10 * PAXOS_BALLOT_LEAP;
	struct cluster_node *node = cluster_voter(test, 1, 3);

	receive_hello(node, 2, paxos_ballot_make(counter, 3, true), 0);
	receive_hello(node, 3, paxos_ballot_make(counter, 3, true), 0);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(counter + 1, 2, true)),
			PAXOS_REASON_OK);
}

/*
 * The ballot counter may rise by at most PAXOS_BALLOT_LEAP at once. Such a rise is a "leap". This
 * limit must not grow while a node is idle, because nodes that were started at different times must
 * refuse the same ballots.
 */
static void idle_group_allows_no_longer_leap(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	cluster_tick(node, node->core.now + 3600 * 1000);
	KUNIT_EXPECT_EQ(test, receive_prepare(node,
					      paxos_ballot_make(PAXOS_BALLOT_LEAP + 1, 2, true)),
			PAXOS_REASON_LEAP);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(PAXOS_BALLOT_LEAP, 2, true)),
			PAXOS_REASON_OK);
}

/* If leaps could be repeated, one member could use up the counter with 32,768 datagrams. */
static void repeated_leaps_of_a_member_are_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 hour = 3600 * 1000;
	u64 counter = PAXOS_BALLOT_LEAP;

	receive_hello(node, 2, paxos_ballot_make(counter, 2, true), 0);
	KUNIT_EXPECT_EQ(test, paxos_ballot_counter(node->core.highest_seen), counter);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(2 * counter, 2, true)),
			PAXOS_REASON_LEAP);
	cluster_tick(node, node->core.now + hour);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(2 * counter, 2, true)),
			PAXOS_REASON_LEAP);
	/*
	 * After a leap, the counter may rise by PAXOS_BALLOT_RISE each millisecond. This rate is
	 * enough even for hosts that hold elections all the time.
	 */
	counter += hour * PAXOS_BALLOT_RISE;
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(counter, 2, true)),
			PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(counter + 1, 3, true)),
			PAXOS_REASON_LEAP);
	cluster_tick(node, node->core.now + 1);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(counter + 1, 3, true)),
			PAXOS_REASON_OK);
}

/*
 * False HELLOs of node 2 have raised the counter of node 1 by more than a leap. Then node 2 goes
 * down. Nodes 1 and 3 are now the only quorum, so node 3 must come to accept the ballots of node 1.
 */
static void voter_that_is_more_than_a_leap_ahead_can_lead_again(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct cluster_node *ahead = c->node[0];

	c->cut[0] = ~0ULL;
	c->cut[1] = ~0ULL;
	c->cut[2] = paxos_node_bit(2);
	KUNIT_ASSERT_TRUE(test, paxos_claim_take(&ahead->core,
						 paxos_ballot_make(PAXOS_BALLOT_LEAP, 2, true)));
	cluster_pass(c, 3000);
	KUNIT_ASSERT_TRUE(test, paxos_claim_take(&ahead->core,
						 paxos_ballot_make(PAXOS_BALLOT_LEAP + 300000, 2,
								   true)));
	c->cut[0] = paxos_node_bit(2);
	cluster_decide(c, 1, 1, cluster_value(ahead, 1, 50));
	cluster_decide(c, 3, 2, cluster_value(c->node[2], 2, 50));
}

static void repeated_hellos_raise_the_counter_within_the_limits(struct kunit *test)
{
	const u64 limit = PAXOS_BALLOT_LEAP + 60000 * PAXOS_BALLOT_RISE;
	const u64 near = paxos_ballot_make(limit, 2, true);
	const u64 far = paxos_ballot_make(limit + 1, 3, true);
	struct cluster_node *node = cluster_voter(test, 1, 5);
	const u64 *highest = &node->core.highest_seen;

	receive_hello(node, 3, far, 0);
	receive_hello(node, 3, far, 0);
	receive_hello(node, 2, near, 0);
	KUNIT_EXPECT_EQ(test, *highest, 0);
	receive_hello(node, 2, near, 0);
	KUNIT_EXPECT_EQ(test, paxos_ballot_counter(*highest), PAXOS_BALLOT_LEAP);
	receive_hello(node, 2, near, 0);
	KUNIT_EXPECT_EQ(test, paxos_ballot_counter(*highest), PAXOS_BALLOT_LEAP);
	cluster_tick(node, node->core.now + 10);
	receive_hello(node, 2, near, 0);
	KUNIT_EXPECT_EQ(test, paxos_ballot_counter(*highest),
			PAXOS_BALLOT_LEAP + 10 * PAXOS_BALLOT_RISE);
	KUNIT_EXPECT_EQ(test, node->core.highest_promised, 0);
}

static void ballot_that_half_of_the_voters_name_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 4);

	receive_hello(node, 2, HIGHEST, 0);
	receive_hello(node, 3, HIGHEST, 0);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, 0);
	receive_hello(node, 4, HIGHEST, 0);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, HIGHEST);
}

/* The other nodes would refuse such a high ballot. */
static void hand_out_far_above_the_ballots_in_use_fails(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 far = paxos_ballot_make(2 * PAXOS_BALLOT_LEAP, 2, true);

	KUNIT_EXPECT_EQ(test, cluster_hand_out(node, OWNER, far), 0);
	KUNIT_EXPECT_EQ(test, node->core.highest_seen, 0);
	KUNIT_EXPECT_EQ(test, cluster_hand_out(node, OWNER, 0), paxos_ballot_make(1, 1, true));
}

static void heartbeat_answer_with_too_high_a_ballot_does_not_end_a_grant(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HEARTBEAT,
		.heartbeat = { .promised = HIGHEST, .answer = true },
	};
	u64 ballot;

	cluster_lead(c, 1);
	ballot = cluster_core(c, 1)->grant.ballot;
	msg.heartbeat.ballot = ballot;
	msg.heartbeat.number = cluster_core(c, 1)->grant.heartbeat.number;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_LEAP);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, ballot);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->highest_seen, ballot);
}

/* Deliver the end of a stream that has no values. Stream 0 = VALUES that belong to none. */
static enum paxos_reason receive_values(struct cluster_node *node, u8 from, u64 trim, u32 stream)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_VALUES,
		.values = {
			.prefix = trim, .trim = trim, .asked = stream, .stream = stream != 0,
			.last = true,
		},
	};

	return cluster_receive(node, from, &msg);
}

/* If the node skipped to this false trim point, it would never decide anything again. */
static void high_trim_point_of_one_member_is_ignored(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const struct paxos_pull *pull = &node->core.catchup.pull;

	/* The node has not asked for this answer. */
	KUNIT_EXPECT_EQ(test, receive_values(node, 2, U64_MAX - 1, 0), PAXOS_REASON_UNWANTED);
	receive_hello(node, 2, 0, U64_MAX - 1);
	KUNIT_ASSERT_NE(test, pull->stream, 0);
	KUNIT_EXPECT_EQ(test, receive_values(node, 2, U64_MAX - 1, pull->stream),
			PAXOS_REASON_TRIMMED);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 0);
}

/* Such a datagram may be a replay, or may answer a LEARN that was sent before a restart. */
static void trim_point_that_answers_no_learn_is_ignored(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 far = 10 * CLUSTER_WINDOW;
	u32 stream;

	receive_hello(node, 2, 0, far);
	receive_hello(node, 3, 0, far);
	KUNIT_ASSERT_EQ(test, node->core.catchup.pull.source, 2);
	stream = node->core.catchup.pull.stream;
	KUNIT_EXPECT_EQ(test, receive_values(node, 2, far, 0), PAXOS_REASON_UNWANTED);
	KUNIT_EXPECT_EQ(test, receive_values(node, 2, far, stream + 1), PAXOS_REASON_UNWANTED);
	KUNIT_EXPECT_EQ(test, receive_values(node, 3, far, stream), PAXOS_REASON_UNWANTED);
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
	KUNIT_EXPECT_EQ(test, receive_values(node, 2, far, stream), PAXOS_REASON_TRIMMED);
	KUNIT_EXPECT_EQ(test, node->alarms, 1);
}

/* The node must not vote at a ballot that is too high, but it still learns decided values. */
static void instances_decided_at_too_high_a_ballot_are_learnt(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_entry entry;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept = { .ballot = HIGHEST, .decided = { HIGHEST, 1, 5 } },
	};

	cluster_entry(&entry, 6, cluster_value(node, 1, 5000), NULL);
	entry.ballot = HIGHEST;
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_LEAP);
	KUNIT_EXPECT_EQ(test, node->core.catchup.target, 5);
}

/*
 * Node 2 falsely reports a very high instance as decided. A program then submits a value at node 3.
 * This value must not wait until node 3 has caught up to that instance.
 */
static void high_instance_of_one_member_does_not_delay_submissions(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	const struct paxos_decided far = { paxos_ballot_make(1, 2, true), 1ULL << 40, 1ULL << 40 };
	struct paxos_msg msg = { .type = PAXOS_WIRE_DECIDED, .decided = far };
	struct paxos_value *value;

	cluster_receive(c->node[2], 2, &msg);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->catchup.target, 1ULL << 40);
	cluster_lead(c, 1);
	cluster_values(c, 3, &value, 1, 50);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, &value, 1), 0);
	cluster_pass(c, 200);
	KUNIT_EXPECT_EQ(test, c->node[2]->n_done, 1);
	KUNIT_EXPECT_LT(test, cluster_core(c, 3)->catchup.target, 1ULL << 40);
	cluster_no_alarm(c);
}

static enum paxos_reason receive_named_value(struct cluster_node *node, u8 from,
					     const struct paxos_value *value, u64 digest)
{
	struct paxos_entry entry = {
		.instance = 1, .id = value->id, .length = value->length, .kind = value->kind,
		.chosen = true,
	};
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_VALUES, .n_entries = 1, .entry = &entry,
		.values = { .prefix = 1 },
	};

	entry.id.digest = digest;
	return cluster_receive(node, from, &msg);
}

/*
 * Node 2 reports a chosen value that does not exist, so its bytes can never be fetched. This false
 * value must not block the true value, which node 3 reports.
 */
static void long_value_that_no_member_has_is_replaced(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 5000);
	const struct paxos_slot *slot;

	KUNIT_EXPECT_EQ(test, receive_named_value(node, 2, v, v->id.digest + 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
	KUNIT_EXPECT_EQ(test, receive_named_value(node, 3, v, v->id.digest), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, node->alarm, PAXOS_ALARM_DISAGREEMENT);
	slot = paxos_log_find(&node->core.log, 1);
	KUNIT_ASSERT_NOT_NULL(test, slot->reassembly.value);
	KUNIT_EXPECT_EQ(test, slot->reassembly.value->id.digest, v->id.digest);
}

static enum paxos_reason receive_learn(struct cluster_node *node, u8 from)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_LEARN, .learn = { .from = 1, .upto = 1, .stream = 9 },
	};

	return cluster_receive(node, from, &msg);
}

/* A FETCH of 120 bytes can cause an answer that is 305 times as long as the FETCH. P35 */
static void bytes_of_answers_are_limited(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, PAXOS_VALUE_MAX);
	struct paxos_entry entry = { .instance = 1, .id = v->id, .ballot = PAXOS_BALLOT_CHOSEN };
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_FETCH, .n_entries = 1, .entry = &entry,
		.fetch.missing = U32_MAX,
	};
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_value *other = cluster_value(node, 2, 50);
	u64 bytes, second;
	u32 i;

	paxos_log_set_chosen(&node->core.log,
			     paxos_log_slot(&node->core.log, 1, &reason), v);
	/* The member gets the same number of bytes in each second. */
	for (second = 5; second < 8; second++) {
		cluster_tick(node, 1000 * second);
		reason = PAXOS_REASON_OK;
		bytes = 0;
		for (i = 0; reason == PAXOS_REASON_OK && i < 5000; i++) {
			reason = cluster_receive(node, 2, &msg);
			bytes += cluster_outs(node, PAXOS_WIRE_FRAGMENT) * PAXOS_WIRE_FRAGMENT_SIZE;
		}
		KUNIT_EXPECT_EQ(test, reason, PAXOS_REASON_RATE);
		KUNIT_EXPECT_GE(test, bytes, 3 * node->pool.limit);
		KUNIT_EXPECT_LE(test, bytes, 4 * node->pool.limit);
	}
	/* The member has reached its limit, so its other requests get no answers either. */
	KUNIT_EXPECT_EQ(test, receive_learn(node, 2), PAXOS_REASON_RATE);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(1, 2, true)),
			PAXOS_REASON_RATE);
	receive_accept_of(test, node, paxos_ballot_make(1, 2, true), other);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_VALUES), 0);
	/* Other members still get answers. */
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 3, &msg), PAXOS_REASON_OK);
	receive_accept_of(test, node, paxos_ballot_make(1, 3, true), other);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_VALUES), 1);
}

/* A PREPARE of 112 bytes can cause six long PROMISE messages. */
static void promises_count_towards_the_limit(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	KUNIT_EXPECT_EQ(test, receive_prepare(node, paxos_ballot_make(1, 2, true)),
			PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PROMISE), 1);
	KUNIT_EXPECT_GE(test, paxos_core_peer(&node->core, 2)->spent, PAXOS_WIRE_FRAME);
}

static void false_heartbeat_number_hides_the_leader_for_seconds_only(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 leads = paxos_ballot_make(5, 2, true);
	u64 until;

	KUNIT_EXPECT_EQ(test, receive_heartbeat(node, leads, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_heartbeat(node, leads, U64_MAX), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_heartbeat(node, leads, 2), PAXOS_REASON_STALE);
	for (until = node->core.now + 1000; node->core.now < until;)
		cluster_tick(node, node->core.now + 10);
	KUNIT_EXPECT_EQ(test, node->core.leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, receive_heartbeat(node, leads, 3), PAXOS_REASON_STALE);
	cluster_tick(node, node->core.now + PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, receive_heartbeat(node, leads, 4), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, node->core.leader.ballot, leads);
}

/* Let time pass, and renew the grant of node 1 meanwhile. */
static void lead_for(struct cluster *c, u32 seconds)
{
	struct paxos_event renew = {
		.type = PAXOS_EVENT_RENEW,
		.grant = { .owner = CLUSTER_OWNER, .ballot = cluster_core(c, 1)->grant.ballot },
	};

	while (seconds--) {
		cluster_pass(c, 1000);
		cluster_do(c, 1, &renew);
		KUNIT_ASSERT_EQ(c->test, renew.error, 0);
	}
}

static void expect_decision(struct cluster *c, u8 id, u32 length, u32 seconds)
{
	const u32 done = c->node[id - 1]->n_done;
	struct paxos_value *value = cluster_value(c->node[id - 1], (u8)(done + 1), length);

	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, id, OWNER, &value, 1), 0);
	lead_for(c, seconds);
	KUNIT_EXPECT_EQ(c->test, c->node[id - 1]->n_done, done + 1);
}

/* Node 3 has no relay, and it goes on answering the leader, so no election follows. */
static void false_heartbeat_ballot_hides_the_leader_for_seconds_only(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	cluster_lead(c, 1);
	c->node[1]->down = true;
	KUNIT_EXPECT_EQ(test, receive_heartbeat(c->node[2], paxos_ballot_make(1000, 2, true), 1),
			PAXOS_REASON_OK);
	expect_decision(c, 3, 50, 4);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, cluster_core(c, 1)->grant.ballot);
}

static void false_prefix_of_a_silent_member_delays_values_for_seconds_only(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HEARTBEAT,
		.heartbeat = { .number = 1, .prefix = 1ULL << 40, .answer = true },
	};

	cluster_lead(c, 1);
	c->node[1]->down = true;
	msg.heartbeat.ballot = cluster_core(c, 1)->grant.ballot;
	cluster_receive(c->node[0], 2, &msg);
	expect_decision(c, 1, 50, 1);
	/* After an election, values wait for the instances that members have reported. */
	cluster_lead(c, 1);
	expect_decision(c, 1, 50, 5);
	KUNIT_EXPECT_LE(test, cluster_core(c, 1)->catchup.target, cluster_core(c, 1)->log.prefix);
}

/* In a busy group no LEARN times out. */
static void false_target_is_lowered_without_a_timeout(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 ballot = paxos_ballot_make(1, 2, true), far = 1ULL << 40;
	struct paxos_msg msg = { .type = PAXOS_WIRE_DECIDED, .decided = { ballot, far, far } };

	receive_hello(node, 3, 0, 10 * CLUSTER_WINDOW);
	cluster_receive(node, 2, &msg);
	receive_heartbeat(node, ballot, 1);
	KUNIT_EXPECT_EQ(test, node->core.submissions.after, far);
	cluster_tick(node, node->core.now + 1);
	KUNIT_EXPECT_EQ(test, node->core.catchup.target, 10 * CLUSTER_WINDOW);
	KUNIT_EXPECT_EQ(test, node->core.submissions.after, 10 * CLUSTER_WINDOW);
}

static void fragment_with_a_far_ballot_does_not_block_its_instance(struct kunit *test)
{
	static const u8 bytes[PAXOS_WIRE_FRAGMENT_SIZE];
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_entry entry = {
		.instance = 1, .ballot = HIGHEST, .length = 5000, .kind = PAXOS_KIND_VALUE,
		.carried = true, .bytes = bytes,
	};
	struct paxos_msg msg = { .type = PAXOS_WIRE_FRAGMENT, .n_entries = 1, .entry = &entry };

	cluster_lead(c, 1);
	c->node[1]->down = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[2], 2, &msg), PAXOS_REASON_OK);
	expect_decision(c, 1, 5000, 1);
}

static void submit_with_a_false_length_does_not_block_its_value(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value = cluster_value(c->node[1], 1, 5000);
	struct paxos_entry entry = { .id = value->id, .length = 6000, .kind = value->kind };
	struct paxos_msg msg = { .type = PAXOS_WIRE_SUBMIT, .n_entries = 1, .entry = &entry };

	cluster_lead(c, 1);
	msg.submit.ballot = cluster_core(c, 1)->grant.ballot;
	msg.submit.number = cluster_core(c, 2)->submissions.number;
	msg.submit.base = msg.submit.number;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, &value, 1), 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
}

static void false_liveness_number_does_not_hide_later_messages(struct kunit *test)
{
	const struct paxos_epoch own = { .run_id = 1, .epoch = 1 };
	struct paxos_liveness_msg liveness = { .run_id = 2, .epoch = U64_MAX, .number = U64_MAX };
	struct paxos_liveness p = { };
	u8 bytes[PAXOS_LIVENESS_SIZE];

	KUNIT_EXPECT_EQ(test, paxos_liveness_receive(&p, &own, &liveness, 1), PAXOS_REASON_OK);
	liveness.epoch = 1;
	liveness.number = 2;
	KUNIT_EXPECT_EQ(test, paxos_liveness_receive(&p, &own, &liveness, 2),
			PAXOS_REASON_DUPLICATE);
	paxos_liveness_write(&p, &own, 7, 3, false, bytes);
	liveness.number = 3;
	liveness.echo_run_id = own.run_id;
	liveness.echo_number = 7;
	KUNIT_EXPECT_EQ(test, paxos_liveness_receive(&p, &own, &liveness, 4), PAXOS_REASON_OK);
	liveness.number = 4;
	KUNIT_EXPECT_EQ(test, paxos_liveness_receive(&p, &own, &liveness, 5), PAXOS_REASON_OK);
}

static struct kunit_case claim_cases[] = {
	KUNIT_CASE(false_heartbeat_number_hides_the_leader_for_seconds_only),
	KUNIT_CASE(false_heartbeat_ballot_hides_the_leader_for_seconds_only),
	KUNIT_CASE(false_prefix_of_a_silent_member_delays_values_for_seconds_only),
	KUNIT_CASE(false_target_is_lowered_without_a_timeout),
	KUNIT_CASE(fragment_with_a_far_ballot_does_not_block_its_instance),
	KUNIT_CASE(submit_with_a_false_length_does_not_block_its_value),
	KUNIT_CASE(false_liveness_number_does_not_hide_later_messages),
	KUNIT_CASE(ballot_near_the_end_of_the_counter_is_refused),
	KUNIT_CASE(refusal_with_too_high_a_ballot_does_not_end_a_proposal),
	KUNIT_CASE(ballot_that_a_majority_names_is_accepted),
	KUNIT_CASE(election_after_a_leap_of_the_majority_succeeds),
	KUNIT_CASE(idle_group_allows_no_longer_leap),
	KUNIT_CASE(repeated_leaps_of_a_member_are_refused),
	KUNIT_CASE(voter_that_is_more_than_a_leap_ahead_can_lead_again),
	KUNIT_CASE(repeated_hellos_raise_the_counter_within_the_limits),
	KUNIT_CASE(ballot_that_half_of_the_voters_name_is_refused),
	KUNIT_CASE(hand_out_far_above_the_ballots_in_use_fails),
	KUNIT_CASE(heartbeat_answer_with_too_high_a_ballot_does_not_end_a_grant),
	KUNIT_CASE(high_trim_point_of_one_member_is_ignored),
	KUNIT_CASE(trim_point_that_answers_no_learn_is_ignored),
	KUNIT_CASE(instances_decided_at_too_high_a_ballot_are_learnt),
	KUNIT_CASE(high_instance_of_one_member_does_not_delay_submissions),
	KUNIT_CASE(long_value_that_no_member_has_is_replaced),
	KUNIT_CASE(bytes_of_answers_are_limited),
	KUNIT_CASE(promises_count_towards_the_limit),
	{}
};

static struct kunit_suite claim_suite = {
	.name = "paxos_claim",
	.exit = cluster_exit,
	.test_cases = claim_cases,
};

kunit_test_suite(claim_suite);
