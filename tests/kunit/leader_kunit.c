// SPDX-License-Identifier: GPL-2.0
/* Tests of the leader: grants, values, heartbeats, and how a grant ends. */

#include "cluster.h"

#define OWNER	CLUSTER_OWNER
#define MANY	40

static int request_grant(struct cluster *c, u8 id, u8 type, u64 owner, u64 ballot, u64 first)
{
	struct paxos_event ev = {
		.type = type,
		.grant = { .owner = owner, .ballot = ballot, .first = first },
	};

	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, !ev.error, !ev.why);
	return ev.error;
}

static int grant(struct cluster *c, u8 id, u64 ballot, u64 first)
{
	return request_grant(c, id, PAXOS_EVENT_GRANT, OWNER, ballot, first);
}

/*
 * Get a ballot for node @id and send PREPARE. The PREPARE covers instance @from and all later
 * instances. If @single is set, it covers only @from.
 */
static u64 send_prepare(struct cluster *c, u8 id, u64 from, bool single)
{
	struct cluster_node *node = c->node[id - 1];
	u64 ballot = cluster_hand_out(node, OWNER, 0);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_PREPARE,
		.prepare = { OWNER, ballot, CLUSTER_NONCE + ballot, from, single },
	};

	cluster_do(c, id, &ev);
	KUNIT_ASSERT_EQ(c->test, ev.error, 0);
	return ballot;
}

static u64 prepare_ballot(struct cluster *c, u8 id, u64 from)
{
	u64 ballot = send_prepare(c, id, from, false);

	cluster_settle(c);
	return ballot;
}

static u64 make_leader(struct cluster *c, u8 id)
{
	u64 first = cluster_core(c, id)->log.prefix + 1;
	u64 ballot = prepare_ballot(c, id, first);

	KUNIT_ASSERT_EQ(c->test, grant(c, id, ballot, first), 0);
	cluster_settle(c);
	return ballot;
}

static int submit(struct cluster *c, u8 id, struct paxos_value **value, u32 n)
{
	return cluster_submit(c, id, OWNER, value, n);
}

static bool is_leader(struct cluster *c, u8 id, u64 ballot)
{
	return paxos_core_leads(cluster_core(c, id), ballot);
}

/* Return the reason why the last step ended a grant, or -1 if the step ended no grant. */
static int grant_end_reason(struct cluster *c, u8 id)
{
	struct paxos_note *note = cluster_note(c->node[id - 1], PAXOS_NOTE_GRANT, 0);

	return note ? note->reason : -1;
}

static void only_a_prepared_ballot_is_granted(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot;

	ballot = send_prepare(c, 1, 1, false);
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 1), -EPERM);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot + 2, 1), -ENOENT);
	KUNIT_EXPECT_EQ(test, request_grant(c, 1, PAXOS_EVENT_GRANT, OWNER + 1, ballot, 1),
			-ENOENT);
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 1), 0);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 1), -EEXIST);
	ballot = send_prepare(c, 2, 1, true);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, grant(c, 2, ballot, 1), -EINVAL);
	cluster_no_alarm(c);
}

/*
 * If promises report votes for some instances, the program that owns the ballot has to get these
 * instances decided. So the grant begins above them. P13
 */
static void grant_begins_above_reported_votes(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *old = cluster_value(c->node[1], 1, 10);
	u64 ballot;

	/* Node 2 votes for its own value at instance 3, and its ACCEPT is lost. */
	c->cut[1] = ~0ULL;
	ballot = send_prepare(c, 2, 3, true);
	c->cut[1] = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	c->cut[1] = ~0ULL;
	KUNIT_ASSERT_EQ(test, cluster_accept(c->node[1], OWNER, ballot, 3, old), 0);
	c->cut[1] = 0;
	c->cut[2] = ~0ULL;
	ballot = prepare_ballot(c, 1, 1);
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 3), -EINVAL);
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 4), 0);
	KUNIT_EXPECT_EQ(test, cluster_accept(c->node[0], OWNER, ballot, 4, old), -EPERM);
}

static void values_are_chosen_in_one_round_trip(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[MANY];
	u32 i, before;

	make_leader(c, 1);
	/*
	 * Let the leader send the heartbeat that is due now. If that heartbeat were sent later, it
	 * would announce the decided instances in place of the DECIDED that this test counts.
	 */
	cluster_pass(c, 1);
	cluster_values(c, 1, value, MANY, 64);
	before = c->delivered[PAXOS_WIRE_PREPARE];
	KUNIT_EXPECT_EQ(test, submit(c, 1, value, MANY), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, MANY);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_PREPARE], before);
	cluster_pass(c, PAXOS_TELL_MS);
	for (i = 0; i < MANY; i++)
		KUNIT_EXPECT_TRUE(test, cluster_all_have(c, i + 1, value[i]));
	/* A datagram has room for 10 values of 64 bytes, and goes to two nodes. */
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 2 * DIV_ROUND_UP(MANY, 10));
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_DECIDED], 2);
	cluster_no_alarm(c);
}

/*
 * If the leader soon sends another ACCEPT, this ACCEPT announces the decision, and the leader sends
 * no DECIDED. Of five voters, none can count a pair. P18a
 */
static void next_accept_announces_decided_instances(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *value[2];

	make_leader(c, 1);
	cluster_values(c, 1, value, 2, 10);
	submit(c, 1, &value[0], 1);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, 0);
	submit(c, 1, &value[1], 1);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 1);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_DECIDED], 0);
	cluster_pass(c, PAXOS_TELL_MS);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 2, value[1]));
}

static void long_values_are_sent_in_fragments(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[8];

	make_leader(c, 1);
	cluster_values(c, 1, value, 8, PAXOS_VALUE_MAX);
	KUNIT_EXPECT_EQ(test, submit(c, 1, value, 8), 0);
	/* This step has room for six values of this length. Later steps send the others. */
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 7);
	cluster_pass(c, 100);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 8, value[7]));
	cluster_no_alarm(c);
}

/* The caller gets an error. The values that were submitted before are still decided. */
static void submission_to_a_full_window_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[CLUSTER_KEPT];

	make_leader(c, 1);
	cluster_values(c, 1, value, CLUSTER_KEPT, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	KUNIT_EXPECT_EQ(test, submit(c, 1, value, 48), 0);
	KUNIT_EXPECT_EQ(test, submit(c, 1, &value[48], 16), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 65);
	KUNIT_EXPECT_EQ(test, submit(c, 1, &value[0], 1), -EAGAIN);
	cluster_settle(c);
	c->losing = 0;
	cluster_pass(c, 200);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 64);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 64, value[63]));
}

/* Voters that have answered get no second ACCEPT. */
static void accept_is_repeated_to_voters_without_an_answer(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *value[4];
	u32 i;

	make_leader(c, 1);
	cluster_values(c, 1, value, 4, 10);
	c->cut[0] = paxos_node_bit(3) | paxos_node_bit(4) | paxos_node_bit(5);
	submit(c, 1, value, 4);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 0);
	c->cut[0] = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 4);
	for (i = 0; i < 4; i++)
		KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, i + 1, value[i]));
	cluster_pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 4);
}

/* Voters fetch the lost fragments as soon as the ACCEPT is repeated for the first time. */
static void lost_long_value_is_fetched_at_once(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[1];

	make_leader(c, 1);
	cluster_values(c, 1, value, 1, 5000);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT) | BIT_ULL(PAXOS_WIRE_FRAGMENT);
	submit(c, 1, value, 1);
	cluster_settle(c);
	c->losing = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, 1, value[0]));
}

/*
 * The ACCEPT for one instance is lost, and so is the copy that the gap in the votes causes. Later
 * instances are chosen all the time, but this progress must not delay the next retransmission.
 */
static void gap_is_closed_under_load(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[CLUSTER_KEPT];
	u32 i;

	make_leader(c, 1);
	cluster_values(c, 1, value, CLUSTER_KEPT, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	submit(c, 1, value, 1);
	cluster_settle(c);
	c->losing = 0;
	submit(c, 1, &value[1], 1);
	cluster_settle(c);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	cluster_pass(c, 3);
	c->losing = 0;
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 0);
	for (i = 2; i < 30; i++) {
		/* The values must follow each other within the timeout. */
		cluster_core(c, 1)->grant.streams.timeout = 5000;
		submit(c, 1, &value[i], 1);
		cluster_pass(c, 2);
	}
	KUNIT_EXPECT_GE(test, cluster_core(c, 1)->log.prefix, 25);
	cluster_no_alarm(c);
}

/* P16 */
static void higher_ballot_ends_the_grant(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[1];
	u64 ballot = make_leader(c, 1), higher;

	c->losing = BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	c->cut[1] = paxos_node_bit(1);
	higher = prepare_ballot(c, 2, 1);
	c->cut[1] = 0;
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	cluster_values(c, 1, value, 1, 10);
	submit(c, 1, value, 1);
	cluster_settle(c);
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 2), -ESTALE);
	KUNIT_EXPECT_GT(test, cluster_core(c, 1)->highest_seen, ballot);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->highest_seen, higher);
	cluster_no_alarm(c);
}

/*
 * The leader's own acceptor promises a higher ballot. The promise is only for a single instance,
 * but it still ends the grant. Afterwards neither the kernel nor the owner of the grant may ask for
 * votes. P16
 */
static void higher_promise_of_the_own_acceptor_ends_the_grant(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 first = 3, ballot = prepare_ballot(c, 1, 1);
	struct paxos_value *value[1];
	u32 before;

	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, first), 0);
	cluster_values(c, 1, value, 1, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	KUNIT_EXPECT_EQ(test, cluster_accept(c->node[0], OWNER, ballot, 1, value[0]), 0);
	cluster_settle(c);
	before = c->delivered[PAXOS_WIRE_ACCEPT];
	c->cut[1] = paxos_node_bit(3);
	send_prepare(c, 2, 40, true);
	cluster_settle(c);
	KUNIT_EXPECT_GT(test, cluster_core(c, 1)->highest_promised, ballot);
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_EQ(test, cluster_accept(c->node[0], OWNER, ballot, 2, value[0]), -ESTALE);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], before);
}

/*
 * The leader's PREPARE reaches node 3 only after node 3 has voted at the same ballot, so node 3
 * refuses the PREPARE. This refusal reports no higher ballot, so the leader goes on.
 */
static void refusal_with_the_own_ballot_does_not_end_the_grant(struct kunit *test)
{
	struct paxos_msg late = { .type = PAXOS_WIRE_PREPARE };
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[1];
	u64 ballot;

	c->cut[0] = paxos_node_bit(3);
	ballot = make_leader(c, 1);
	c->cut[0] = 0;
	cluster_values(c, 1, value, 1, 10);
	submit(c, 1, value, 1);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, paxos_log_find(&cluster_core(c, 3)->log, 1)->vbal, ballot);
	late.prepare.ballot = ballot;
	late.prepare.nonce = CLUSTER_NONCE + ballot;
	late.prepare.from = 1;
	late.prepare.page = 1;
	cluster_receive(c->node[2], 1, &late);
	cluster_refuse(c->node[0], 3, ballot, PAXOS_REFUSAL_BALLOT, ballot);
	KUNIT_EXPECT_EQ(test, grant_end_reason(c, 1), -1);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_NULL(test, cluster_note(c->node[0], PAXOS_NOTE_REFUSED, 0));
}

/* A false answer must not prolong the grant, and must not confirm reads. P26, P38 */
static void answer_to_an_unsent_heartbeat_does_not_count(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg msg = { .type = PAXOS_WIRE_HEARTBEAT, .heartbeat.answer = true };
	struct paxos_grant *g = &cluster_core(c, 1)->grant;
	u64 quorum_at;

	msg.heartbeat.ballot = make_leader(c, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	cluster_pass(c, 30);
	quorum_at = g->heartbeat.quorum_at;
	KUNIT_ASSERT_LT(test, quorum_at, c->now);
	msg.heartbeat.number = g->heartbeat.number + 1;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, g->heartbeat.quorum_at, quorum_at);
	msg.heartbeat.number = g->heartbeat.number;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, g->heartbeat.quorum_at, c->now);
}

static void drop_of_the_owner_ends_the_grant(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = make_leader(c, 1);
	struct paxos_event ev = { .type = PAXOS_EVENT_DROP_OWNER, .drop = { .owner = OWNER } };

	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_NOT_NULL(test, ev.dropped);
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
	cluster_settle(c);
	/* The other nodes are notified at once and do not wait for their election timeout. */
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

static void grant_lasts_while_it_is_renewed(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = make_leader(c, 1);

	cluster_pass(c, PAXOS_GRANT_MS - 100);
	KUNIT_EXPECT_EQ(test, request_grant(c, 1, PAXOS_EVENT_RENEW, OWNER + 1, ballot, 0),
			-ESTALE);
	KUNIT_EXPECT_EQ(test, request_grant(c, 1, PAXOS_EVENT_RENEW, OWNER, ballot, 0), 0);
	cluster_pass(c, PAXOS_GRANT_MS - 100);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	cluster_pass(c, 100);
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_EQ(test, request_grant(c, 1, PAXOS_EVENT_RENEW, OWNER, ballot, 0), -ESTALE);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
}

/* A leader without a quorum must stop, so that another node can lead. P38 */
static void leader_without_a_quorum_stops(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	u64 ballot = make_leader(c, 1);

	c->cut[0] = paxos_node_bit(2) | paxos_node_bit(3);
	cluster_pass(c, 500);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	c->cut[0] |= paxos_node_bit(4);
	cluster_pass(c, 120);
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
}

/*
 * The promises took longer than the election timeout to arrive. So the leader must wait just as
 * long for the first answers to its heartbeats. P38
 */
static void first_heartbeat_answers_may_take_as_long_as_promises(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot;

	c->losing = BIT_ULL(PAXOS_WIRE_PROMISE);
	ballot = send_prepare(c, 1, 1, false);
	cluster_pass(c, 200);
	c->losing = 0;
	while (grant(c, 1, ballot, 1))
		cluster_pass(c, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	cluster_pass(c, 250);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	c->losing = 0;
	cluster_pass(c, 20);
	c->losing = BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	cluster_pass(c, 120);
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
}

/*
 * Node 1 follows another leader. That leader has a higher ballot, and a quorum has promised this
 * ballot. P38
 */
static void grant_below_the_ballot_of_another_leader_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = prepare_ballot(c, 1, 1), higher;

	c->cut[1] = paxos_node_bit(1);
	higher = make_leader(c, 2);
	c->cut[1] = 0;
	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->leader.ballot, higher);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->highest_promised, ballot);
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 1), -ESTALE);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 2, higher));
}

/* A learner gets no ACCEPT, so the leader must send it DECIDED in time. P18a */
static void expect_decided_at_the_learner(struct kunit *test, bool further_accept)
{
	struct cluster *c = cluster_new(test, 4);
	struct paxos_value *value[5];
	u8 id;
	int i;

	for (id = 1; id <= 4; id++)
		cluster_add_members(c, id, 1);
	cluster_pass(c, 100);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 2500);
	make_leader(c, 1);
	cluster_values(c, 1, value, 5, 10);
	for (i = 0; i < 3; i++) {
		submit(c, 1, &value[i], 1);
		cluster_settle(c);
	}
	/* The later values are not decided, and no heartbeat can announce the third value. */
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED) | BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	submit(c, 1, &value[3], 1);
	if (further_accept)
		submit(c, 1, &value[4], 1);
	cluster_settle(c);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 4, 3, value[2]));
	cluster_pass(c, 2 * PAXOS_TELL_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 3);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 4, 3, value[2]));
}

static void learner_gets_the_last_decided_instance(struct kunit *test)
{
	expect_decided_at_the_learner(test, false);
}

static void further_accept_does_not_delay_a_learner(struct kunit *test)
{
	expect_decided_at_the_learner(test, true);
}

static void single_voter_can_lead(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 1);
	struct paxos_value *value[1];
	u64 ballot = make_leader(c, 1);

	cluster_pass(c, 500);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	cluster_values(c, 1, value, 1, 10);
	submit(c, 1, value, 1);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, 1, value[0]));
}

static void silent_leader_is_dropped_after_the_timeout(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = make_leader(c, 1);

	cluster_pass(c, 300);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, ballot);
	c->node[0]->down = true;
	cluster_pass(c, 50);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, ballot);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	/* Neither follower waits for a random time. */
	cluster_pass(c, 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

/* A promise for a single instance uses a slot in the log, but this slot contains no vote. */
static void promise_without_a_vote_does_not_prevent_a_grant(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot;

	send_prepare(c, 2, 5, true);
	cluster_settle(c);
	KUNIT_EXPECT_GE(test, cluster_core(c, 1)->log.top, 5);
	ballot = prepare_ballot(c, 1, 1);
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 1), 0);
}

/* The node's own timer was late, so the node may simply have missed heartbeats. */
static void late_tick_does_not_drop_the_leader(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = make_leader(c, 1);
	struct paxos_event ev = { .type = PAXOS_EVENT_TICK };

	cluster_pass(c, 300);
	c->now += 5000;
	cluster_do(c, 2, &ev);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, ballot);
	c->node[0]->down = true;
	cluster_pass(c, 112);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
}

/*
 * A member reports which leader it follows. It does so when its leader changes, and when a program
 * asks.
 */
static void members_report_which_leader_they_follow(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_peer *peer = &cluster_core(c, 2)->peer[2];
	struct paxos_event ask = { .type = PAXOS_EVENT_ASK };
	u64 ballot = make_leader(c, 1);
	u64 before;

	cluster_pass(c, 10);
	KUNIT_EXPECT_EQ(test, peer->follows, ballot);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->peer[0].follows, ballot);
	before = peer->answered_at;
	c->cut[1] = paxos_node_bit(3);
	cluster_do(c, 2, &ask);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, peer->answered_at, before);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->peer[0].answered_at, c->now);
	c->cut[1] = 0;
	cluster_do(c, 2, &ask);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, peer->answered_at, c->now);
	/* Only node 3 loses the leader. Node 3 reports this loss. */
	c->cut[0] = paxos_node_bit(3);
	cluster_pass(c, 120);
	KUNIT_EXPECT_EQ(test, peer->follows, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->peer[1].follows, ballot);
}

/* Nodes 1 and 2 both lead, and node 3 gets heartbeats of both. */
static void leader_with_the_higher_ballot_is_followed(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = make_leader(c, 1), higher;

	cluster_pass(c, 20);
	c->cut[0] = paxos_node_bit(2);
	c->cut[1] = paxos_node_bit(1);
	higher = make_leader(c, 2);
	KUNIT_EXPECT_GT(test, higher, ballot);
	KUNIT_EXPECT_TRUE(test, is_leader(c, 1, ballot));
	cluster_pass(c, 40);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, higher);
	/* Node 1 learnt the higher ballot when node 3 answered its heartbeat. */
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_TRUE(test, is_leader(c, 2, higher));
	cluster_no_alarm(c);
}

/* Datagrams are lost, duplicated and reordered. */
static void all_values_are_decided_despite_losses(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *value[CLUSTER_KEPT];
	u32 n = 0, round;

	c->drop_every = 5;
	c->duplicate_every = 5;
	c->shuffle = true;
	c->seed = 7;
	make_leader(c, 1);
	cluster_values(c, 1, value, CLUSTER_KEPT, 700);
	for (round = 0; round < 400 && cluster_core(c, 1)->log.prefix < CLUSTER_KEPT; round++) {
		if (n < CLUSTER_KEPT && !submit(c, 1, &value[n], min_t(u32, 3, CLUSTER_KEPT - n)))
			n += min_t(u32, 3, CLUSTER_KEPT - n);
		cluster_pass(c, 10);
		request_grant(c, 1, PAXOS_EVENT_RENEW, OWNER, cluster_core(c, 1)->grant.ballot, 0);
	}
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, CLUSTER_KEPT);
	c->drop_every = 0;
	cluster_pass(c, 2000);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, CLUSTER_KEPT, value[CLUSTER_KEPT - 1]));
	cluster_no_alarm(c);
}

static void owner_is_notified_why_the_grant_ended(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_note *note;
	u64 ballot = make_leader(c, 1);

	cluster_tick(c->node[0], c->now + PAXOS_GRANT_MS);
	KUNIT_EXPECT_EQ(test, grant_end_reason(c, 1), PAXOS_GRANT_NOT_RENEWED);
	note = cluster_note(c->node[0], PAXOS_NOTE_GRANT, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->owner, OWNER);
	KUNIT_EXPECT_EQ(test, note->ballot, ballot);
}

/* An operator can end any grant, and the owner of the grant is notified. */
static void resign_event_ends_the_grant(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_RESIGN };
	struct paxos_note *note;
	u64 ballot;

	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EHOSTUNREACH);
	KUNIT_EXPECT_NOT_NULL(test, ev.why);
	ballot = make_leader(c, 1);
	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	ev = (struct paxos_event){ .type = PAXOS_EVENT_RESIGN };
	cluster_step(c->node[0], &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_EQ(test, grant_end_reason(c, 1), PAXOS_GRANT_RESIGNED);
	note = cluster_note(c->node[0], PAXOS_NOTE_GRANT, 0);
	KUNIT_EXPECT_EQ(test, note ? note->owner : 0, OWNER);
	KUNIT_EXPECT_NOT_NULL(test, cluster_note(c->node[0], PAXOS_NOTE_LEADER, 0));
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_EQ(test, grant(c, 1, ballot, 1), -ESTALE);
}

static void owner_that_ended_is_not_notified(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_DROP_OWNER, .drop = { .owner = OWNER } };
	u64 ballot = make_leader(c, 1);

	cluster_step(c->node[0], &ev);
	KUNIT_EXPECT_FALSE(test, is_leader(c, 1, ballot));
	KUNIT_EXPECT_EQ(test, grant_end_reason(c, 1), -1);
	KUNIT_EXPECT_NOT_NULL(test, cluster_note(c->node[0], PAXOS_NOTE_LEADER, 0));
}

static void set_timing(struct cluster *c, u8 id, u32 heartbeat, u32 min, u32 max)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_TIMING,
		.timing = { .heartbeat = heartbeat, .timeout_min = min, .timeout_max = max },
	};

	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, 0);
}

/* 1 ms is the shortest heartbeat interval. */
static void timing_can_change_while_a_leader_is_followed(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = make_leader(c, 1), number;
	u8 id;

	cluster_pass(c, 300);
	for (id = 1; id <= 3; id++)
		set_timing(c, id, 1, 5, 10);
	number = cluster_core(c, 1)->grant.heartbeat.number;
	cluster_pass(c, 100);
	KUNIT_EXPECT_GE(test, cluster_core(c, 1)->grant.heartbeat.number, number + 99);
	KUNIT_EXPECT_LE(test, cluster_core(c, 1)->grant.heartbeat.number, number + 101);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, ballot);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	c->node[0]->down = true;
	cluster_pass(c, 4);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, ballot);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	cluster_pass(c, 8);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

/* A quorum has promised a higher ballot, so late heartbeats of the old leader do not count. */
static void outbid_leader_is_not_followed_again(struct kunit *test)
{
	struct paxos_msg msg = { .type = PAXOS_WIRE_HEARTBEAT };
	struct cluster *c = cluster_new_group(test, 3);
	u64 first = make_leader(c, 1), second;

	c->cut[0] = ~0ULL;
	second = make_leader(c, 2);
	cluster_pass(c, 20);
	KUNIT_EXPECT_GT(test, second, first);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, second);
	c->node[1]->down = true;
	cluster_pass(c, 120);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
	msg.heartbeat.ballot = first;
	msg.heartbeat.number = 1000;
	cluster_receive(c->node[2], 1, &msg);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, 0);
}

/*
 * Heartbeats are due at multiples of the interval. So the heartbeats of many groups are due at the
 * same time, and can share a datagram.
 */
static void heartbeats_of_all_groups_are_due_together(struct kunit *test)
{
	struct cluster *a = cluster_new_group(test, 3), *b = cluster_new_group(test, 3);
	struct paxos_core *one, *two;
	u32 i;

	make_leader(a, 1);
	cluster_pass(a, 3);
	cluster_pass(b, 6);
	make_leader(b, 1);
	one = cluster_core(a, 1);
	two = cluster_core(b, 1);
	for (i = 0; i < 40; i++) {
		cluster_pass(a, 1);
		cluster_pass(b, 1);
		KUNIT_EXPECT_GT(test, one->grant.heartbeat.due_at, one->now);
		KUNIT_EXPECT_LE(test, one->grant.heartbeat.due_at,
				one->now + one->config.heartbeat);
		KUNIT_EXPECT_EQ(test, one->grant.heartbeat.due_at % one->config.heartbeat, 0);
		KUNIT_EXPECT_EQ(test, two->grant.heartbeat.due_at % two->config.heartbeat, 0);
	}
}

/* Other candidates learn of the new leader before its first regular heartbeat is due. */
static void new_leader_is_announced_at_once(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 ballot = prepare_ballot(c, 1, 1);

	KUNIT_ASSERT_EQ(test, grant(c, 1, ballot, 1), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, ballot);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
}

/*
 * The leader learnt the value from a member and counted no votes for the value. So the leader must
 * not announce the instance as decided at its own ballot. P18a
 */
static void leader_announces_only_instances_that_it_counted(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct cluster_node *node = c->node[0];
	struct paxos_value *value = cluster_value(node, 1, 10), *own;
	u8 *bytes = kunit_kmalloc(test, PAXOS_INLINE_MAX, GFP_KERNEL);
	struct paxos_entry entry = { 0 };
	struct paxos_msg msg = { .type = PAXOS_WIRE_VALUES, .n_entries = 1, .entry = &entry };
	u64 ballot = make_leader(c, 1), end;
	u32 beats = 0;

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	cluster_values(c, 1, &own, 1, 10);
	c->cut[0] = ~0ULL;
	submit(c, 1, &own, 1);
	cluster_settle(c);
	cluster_entry(&entry, 1, value, bytes);
	entry.chosen = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_ASSERT_EQ(test, node->core.log.prefix, 1);
	for (end = node->core.now + 3 * node->core.config.heartbeat; node->core.now < end;) {
		struct paxos_out *out;

		cluster_tick(node, node->core.now + 1);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_DECIDED), 0);
		out = cluster_out(node, PAXOS_WIRE_HEARTBEAT, 0);
		if (!out)
			continue;
		KUNIT_EXPECT_EQ(test, out->msg.heartbeat.ballot, ballot);
		KUNIT_EXPECT_EQ(test, out->msg.heartbeat.decided.ballot, 0);
		beats++;
	}
	KUNIT_EXPECT_GT(test, beats, 0);
}

/*
 * An operator sets a short election timeout only if the network is fast. On such a network, the
 * node can also repeat a request sooner.
 */
static void shorter_election_timeout_shortens_the_first_retry(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value;
	u8 id;

	make_leader(c, 1);
	for (id = 1; id <= 3; id++)
		set_timing(c, id, 1, 5, 10);
	/* Without a measured round trip there is no early retry. */
	for (id = 2; id <= 3; id++)
		paxos_core_peer(cluster_core(c, 1), id)->flow.rtt.sampled = false;
	cluster_values(c, 1, &value, 1, 10);
	c->cut[0] = paxos_node_bit(2) | paxos_node_bit(3);
	submit(c, 1, &value, 1);
	cluster_settle(c);
	c->cut[0] = 0;
	cluster_pass(c, 4);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 1, 1, value));
	cluster_pass(c, 1);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, 1, value));
}

static struct kunit_case leader_cases[] = {
	KUNIT_CASE(only_a_prepared_ballot_is_granted),
	KUNIT_CASE(grant_begins_above_reported_votes),
	KUNIT_CASE(values_are_chosen_in_one_round_trip),
	KUNIT_CASE(next_accept_announces_decided_instances),
	KUNIT_CASE(long_values_are_sent_in_fragments),
	KUNIT_CASE(submission_to_a_full_window_is_refused),
	KUNIT_CASE(accept_is_repeated_to_voters_without_an_answer),
	KUNIT_CASE(lost_long_value_is_fetched_at_once),
	KUNIT_CASE(gap_is_closed_under_load),
	KUNIT_CASE(higher_ballot_ends_the_grant),
	KUNIT_CASE(higher_promise_of_the_own_acceptor_ends_the_grant),
	KUNIT_CASE(refusal_with_the_own_ballot_does_not_end_the_grant),
	KUNIT_CASE(answer_to_an_unsent_heartbeat_does_not_count),
	KUNIT_CASE(drop_of_the_owner_ends_the_grant),
	KUNIT_CASE(grant_lasts_while_it_is_renewed),
	KUNIT_CASE(leader_without_a_quorum_stops),
	KUNIT_CASE(first_heartbeat_answers_may_take_as_long_as_promises),
	KUNIT_CASE(grant_below_the_ballot_of_another_leader_is_refused),
	KUNIT_CASE(learner_gets_the_last_decided_instance),
	KUNIT_CASE(further_accept_does_not_delay_a_learner),
	KUNIT_CASE(single_voter_can_lead),
	KUNIT_CASE(silent_leader_is_dropped_after_the_timeout),
	KUNIT_CASE(promise_without_a_vote_does_not_prevent_a_grant),
	KUNIT_CASE(late_tick_does_not_drop_the_leader),
	KUNIT_CASE(members_report_which_leader_they_follow),
	KUNIT_CASE(leader_with_the_higher_ballot_is_followed),
	KUNIT_CASE(all_values_are_decided_despite_losses),
	KUNIT_CASE(owner_is_notified_why_the_grant_ended),
	KUNIT_CASE(resign_event_ends_the_grant),
	KUNIT_CASE(owner_that_ended_is_not_notified),
	KUNIT_CASE(timing_can_change_while_a_leader_is_followed),
	KUNIT_CASE(outbid_leader_is_not_followed_again),
	KUNIT_CASE(heartbeats_of_all_groups_are_due_together),
	KUNIT_CASE(new_leader_is_announced_at_once),
	KUNIT_CASE(leader_announces_only_instances_that_it_counted),
	KUNIT_CASE(shorter_election_timeout_shortens_the_first_retry),
	{}
};

static struct kunit_suite leader_suite = {
	.name = "paxos_leader",
	.exit = cluster_exit,
	.test_cases = leader_cases,
};

kunit_test_suite(leader_suite);
