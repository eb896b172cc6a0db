// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of finishing. An old leader may leave instances undecided (open). The new leader must
 * "finish" these instances, which means that it proposes their values again. It finishes all of
 * them at the same time. The "owner" is the program that prepared the new leader's ballot.
 */

#include "cluster.h"

#define OWNER	CLUSTER_OWNER
#define OPEN	6
#define LOSES(type)	BIT_ULL(PAXOS_WIRE_##type)

static struct paxos_value *value[OPEN];

/* Cut off node 2, which has led until now. */
static void cut_off_node_2(struct cluster *c)
{
	unsigned int i;

	c->losing = 0;
	for (i = 0; i < c->n; i++)
		c->cut[i] = i == 1 ? ~0ULL : paxos_node_bit(2);
}

/*
 * Submit values at node 2, the leader. Its ACCEPTs reach only the nodes in @to, and all
 * votes are lost.
 */
static void submit_at_node_2(struct cluster *c, u32 first, u32 n, u64 to)
{
	c->losing = LOSES(ACCEPTED) | LOSES(HEARTBEAT);
	c->cut[1] = ~to;
	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, 2, OWNER, &value[first - 1], n), 0);
	cluster_settle(c);
}

static struct cluster *new_cluster_with_a_leader(struct kunit *test, unsigned int n)
{
	struct cluster *c = cluster_new_group(test, n);

	cluster_lead(c, 2);
	/* Its journal never writes, or a follower would count the two votes as a quorum. P18b */
	cluster_core(c, 2)->volatile_store = false;
	cluster_values(c, 2, value, OPEN, 50);
	return c;
}

static u64 prepare_ballot(struct cluster *c)
{
	struct cluster_node *node = c->node[0];
	const u64 ballot = cluster_hand_out(node, OWNER, 0);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_PREPARE,
		.prepare = { OWNER, ballot, CLUSTER_NONCE + ballot, 1, false },
	};

	cluster_do(c, 1, &ev);
	KUNIT_ASSERT_EQ(c->test, ev.error, 0);
	cluster_settle(c);
	return ballot;
}

static void grant_ballot(struct cluster *c, u64 ballot)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_GRANT,
		.grant = { .owner = OWNER, .ballot = ballot, .first = OPEN + 1 },
	};

	cluster_do(c, 1, &ev);
	KUNIT_ASSERT_EQ(c->test, ev.error, 0);
}

/* The next cluster_settle() delivers the messages of this step. */
static int adopt_value(struct cluster *c, u64 ballot, u64 instance)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_ACCEPT,
		.accept = {
			.owner = OWNER, .ballot = ballot, .instance = instance,
			.id = value[instance - 1]->id,
		},
	};

	cluster_do(c, 1, &ev);
	return ev.error;
}

/*
 * Make node 1 the new leader. The old leader, node 2, has left all its values undecided, although
 * all other nodes have voted for them.
 */
static struct cluster *new_cluster_with_open_instances(struct kunit *test, u64 *ballot)
{
	struct cluster *c = new_cluster_with_a_leader(test, 3);

	submit_at_node_2(c, 1, OPEN, ~0ULL);
	cut_off_node_2(c);
	*ballot = prepare_ballot(c);
	grant_ballot(c, *ballot);
	return c;
}

/* Get the nodes to which the last step has sent a message of @type. */
static u64 receivers(const struct cluster_node *node, u8 type)
{
	const struct paxos_out *out;
	unsigned int i;
	u64 to = 0;

	for (i = 0; (out = cluster_out(node, type, i)); i++)
		to |= out->to;
	return to;
}

static void expect_all(struct cluster *c)
{
	u64 s;

	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 1)->log.prefix, OPEN);
	for (s = 1; s <= OPEN; s++)
		KUNIT_EXPECT_TRUE(c->test, cluster_has_chosen(c, 1, s, value[s - 1]));
	cluster_no_alarm(c);
}

static void all_open_instances_are_proposed_at_once(struct kunit *test)
{
	u64 ballot, s;
	struct cluster *c = new_cluster_with_open_instances(test, &ballot);

	for (s = OPEN; s; s--)
		KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, s), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 0);
	cluster_settle(c);
	expect_all(c);
}

/* The kernel repeats lost ACCEPTs by itself, so the owner has to propose each value only once. */
static void lost_accepts_are_sent_again(struct kunit *test)
{
	u64 ballot, s;
	struct cluster *c = new_cluster_with_open_instances(test, &ballot);

	c->losing = LOSES(ACCEPT);
	for (s = 1; s <= OPEN; s++)
		KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, s), 0);
	cluster_settle(c);
	c->losing = 0;
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 0);
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	expect_all(c);
	KUNIT_EXPECT_EQ(test, paxos_proposal_deadline(cluster_core(c, 1)), U64_MAX);
}

/* The leader sends DECIDED soon, and does not wait for the next heartbeat. P18a */
static void decided_instances_are_announced_soon(struct kunit *test)
{
	/* Of five voters, none can count a pair. */
	struct cluster *c = new_cluster_with_a_leader(test, 5);
	u64 ballot, s;

	submit_at_node_2(c, 1, OPEN, ~0ULL);
	cut_off_node_2(c);
	ballot = prepare_ballot(c);
	grant_ballot(c, ballot);
	for (s = 1; s <= OPEN; s++)
		adopt_value(c, ballot, s);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 0);
	c->losing = LOSES(HEARTBEAT) | LOSES(HELLO) | LOSES(VALUES);
	cluster_pass(c, PAXOS_TELL_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, OPEN);
}

/* Check that a single note reports all instances. */
static void expect_note(struct cluster_node *node, u64 ballot)
{
	struct paxos_note *note = cluster_note(node, PAXOS_NOTE_CHOSEN, 0);

	KUNIT_ASSERT_NOT_NULL(node->test, note);
	KUNIT_EXPECT_EQ(node->test, note->owner, OWNER);
	KUNIT_EXPECT_EQ(node->test, note->ballot, ballot);
	KUNIT_EXPECT_EQ(node->test, note->upto, OPEN);
	KUNIT_EXPECT_NULL(node->test, cluster_note(node, PAXOS_NOTE_CHOSEN, 1));
}

/* The note contains the instance up to which all instances are decided. */
static void owner_is_notified_of_decided_instances(struct kunit *test)
{
	struct cluster_node *node;
	struct paxos_value *own;
	u64 ballot, s;
	struct cluster *c = new_cluster_with_open_instances(test, &ballot);

	node = c->node[0];
	for (s = 1; s <= OPEN; s++)
		adopt_value(c, ballot, s);
	/* Decided instances above a gap are not reported. */
	for (s = OPEN; s > 1; s--) {
		cluster_vote(node, 3, ballot, s, value[s - 1]);
		KUNIT_EXPECT_NULL(test, cluster_note(node, PAXOS_NOTE_CHOSEN, 0));
		KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, s), 0);
		KUNIT_EXPECT_NULL(test, cluster_note(node, PAXOS_NOTE_CHOSEN, 0));
	}
	cluster_vote(node, 3, ballot, 1, value[0]);
	expect_note(node, ballot);
	/* A repeated request is answered at once. */
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 3), 0);
	expect_note(node, ballot);
	/* The owner gets no notes about values that the kernel proposes by itself. */
	own = cluster_value(node, OPEN + 1, 50);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, OWNER, &own, 1), 0);
	cluster_vote(node, 3, ballot, OPEN + 1, own);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, OPEN + 1);
	KUNIT_EXPECT_NULL(test, cluster_note(node, PAXOS_NOTE_CHOSEN, 0));
}

/* P11 */
static void second_value_at_a_ballot_is_refused(struct kunit *test)
{
	struct cluster_node *node;
	u64 ballot;
	struct cluster *c = new_cluster_with_open_instances(test, &ballot);
	u64 voters;

	node = c->node[0];
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 1), 0);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 2), 0);
	voters = paxos_log_find(&node->core.log, 1)->tally.voters;
	KUNIT_EXPECT_NE(test, cluster_accept(node, OWNER, ballot, 1, value[4]), 0);
	KUNIT_EXPECT_NE(test, cluster_adopt(node, OWNER, ballot, 1, &value[4]->id), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FETCH), 0);
	/*
	 * The owner may propose the same value again. Nothing is sent for this request, because the
	 * leader repeats its ACCEPT anyway.
	 */
	KUNIT_EXPECT_EQ(test, cluster_adopt(node, OWNER, ballot, 1, &value[0]->id), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_EQ(test, paxos_log_find(&node->core.log, 1)->tally.voters, voters);
	cluster_no_alarm(c);
}

/*
 * At the first instance of the grant and at all later instances, the kernel may propose, but the
 * owner may not. After the grant has ended, neither of them may propose with the ballot of the
 * grant. P11, P16
 */
static void proposal_above_or_after_the_grant_is_refused(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RESIGN };
	struct cluster_node *node;
	u64 ballot;
	struct cluster *c = new_cluster_with_open_instances(test, &ballot);

	node = c->node[0];
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, OPEN + 1, value[0]), -EPERM);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER + 1, ballot, 1, value[0]), -ENOENT);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 1), 0);
	c->losing = LOSES(ACCEPT);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_NE(test, adopt_value(c, ballot, 2), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	cluster_settle(c);
	c->losing = 0;
	c->delivered[PAXOS_WIRE_ACCEPT] = 0;
	cluster_pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 0);
}

/*
 * Before the grant, the owner can propose only one value at a time. One such proposal is still
 * undecided when the grant begins. From then on, this proposal must not prevent the owner from
 * proposing at other instances.
 */
static void proposal_from_before_the_grant_continues(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_leader(test, 3);
	u64 ballot, s;

	submit_at_node_2(c, 1, OPEN, ~0ULL);
	cut_off_node_2(c);
	ballot = prepare_ballot(c);
	c->losing = LOSES(ACCEPT);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 3), 0);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 4), -EBUSY);
	cluster_settle(c);
	c->losing = 0;
	grant_ballot(c, ballot);
	KUNIT_EXPECT_EQ(test, paxos_proposal_deadline(cluster_core(c, 1)), U64_MAX);
	for (s = 1; s <= OPEN; s++)
		KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, s), 0);
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	expect_all(c);
}

/*
 * The owner waits for only one missing value at a time. Meanwhile, it can still propose
 * values that the leader already has.
 */
static void value_in_memory_does_not_wait_for_a_missing_one(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_leader(test, 3);
	u64 ballot;

	submit_at_node_2(c, 1, 2, paxos_node_bit(3));
	submit_at_node_2(c, 3, OPEN - 2, ~0ULL);
	cut_off_node_2(c);
	ballot = prepare_ballot(c);
	grant_ballot(c, ballot);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 1), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[0], PAXOS_WIRE_LEARN), 1);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 2), -EBUSY);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 3), 0);
	KUNIT_EXPECT_EQ(test, receivers(c->node[0], PAXOS_WIRE_ACCEPT),
			paxos_core_others(cluster_core(c, 1)));
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 4), 0);
	cluster_settle(c);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, 1, value[0]));
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, 4, value[3]));
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 6), 0);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 5), 0);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 2), 0);
	cluster_settle(c);
	expect_all(c);
}

/*
 * Node 3 has reported the highest vote, so the leader pulls its votes. But only node 4 has the
 * values 2 and 3. The first FETCH goes to all voters, including node 2, which is cut off. Node 4
 * answers this FETCH, so the next FETCH goes only to node 4.
 */
static void voter_that_had_the_last_value_is_asked_first(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_leader(test, 5);
	u64 ballot;

	/* The first value reaches no other node. */
	submit_at_node_2(c, 1, 1, 0);
	submit_at_node_2(c, 2, 2, paxos_node_bit(4));
	submit_at_node_2(c, 4, OPEN - 3, ~0ULL);
	cut_off_node_2(c);
	ballot = prepare_ballot(c);
	grant_ballot(c, ballot);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 2), 0);
	KUNIT_EXPECT_EQ(test, receivers(c->node[0], PAXOS_WIRE_LEARN), paxos_node_bit(3));
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, 2, value[1]));
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 3), 0);
	KUNIT_EXPECT_EQ(test, receivers(c->node[0], PAXOS_WIRE_FETCH), paxos_node_bit(4));
	/* Node 4 is cut off, so the other voters are asked after a timeout. */
	c->cut[3] = ~0ULL;
	cluster_settle(c);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 1, 3, value[2]));
	c->delivered[PAXOS_WIRE_FETCH] = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH], 3);
	cluster_no_alarm(c);
}

/*
 * The values of instances 3 to 6 use up window_bytes, so the value of instance 2 has no room. But
 * the lowest open instance always has room. So instance 1 is decided first, and then instance 2.
 */
static void lowest_instance_does_not_wait_for_later_ones(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_leader(test, 3);
	u64 ballot, s;

	submit_at_node_2(c, 1, 2, paxos_node_bit(3));
	submit_at_node_2(c, 3, OPEN - 2, ~0ULL);
	cut_off_node_2(c);
	ballot = prepare_ballot(c);
	grant_ballot(c, ballot);
	cluster_core(c, 1)->log.window_bytes = 4 * 50;
	/* A stream would bring both values in order, so let the leader fetch them. */
	c->losing = LOSES(LEARN);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 2), 0);
	cluster_pass(c, 4 * PAXOS_RETRY_MS);
	for (s = 3; s <= OPEN; s++)
		KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, s), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 1), 0);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 1);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 2), 0);
	cluster_pass(c, 1000);
	expect_all(c);
}

/* The pulled values exceed window_bytes, so a value has room only when its turn has come. P36 */
static void pulled_values_are_finished_in_a_full_window(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_leader(test, 3);
	u64 ballot, s;

	submit_at_node_2(c, 1, 2, paxos_node_bit(3));
	submit_at_node_2(c, 3, OPEN - 2, ~0ULL);
	cut_off_node_2(c);
	ballot = prepare_ballot(c);
	grant_ballot(c, ballot);
	cluster_core(c, 1)->log.window_bytes = 4 * 50;
	for (s = 1; s <= OPEN; s++) {
		KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, s), 0);
		cluster_settle(c);
	}
	expect_all(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH], 0);
}

/*
 * The ACCEPTs for instances 2 and above have been lost for a long time, so their retry time has
 * grown. Then the owner proposes for instance 1. All other instances wait for instance 1, so the
 * ACCEPT for instance 1 must be repeated after a short time.
 */
static void lowest_instance_is_repeated_soon(struct kunit *test)
{
	u64 ballot, s;
	struct cluster *c = new_cluster_with_open_instances(test, &ballot);

	c->losing = LOSES(ACCEPT);
	for (s = 2; s <= OPEN; s++)
		KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, s), 0);
	cluster_pass(c, 2000);
	KUNIT_EXPECT_EQ(test, adopt_value(c, ballot, 1), 0);
	cluster_settle(c);
	c->losing = 0;
	cluster_pass(c, PAXOS_RETRY_MS);
	expect_all(c);
}

/*
 * The owner has proposed a value whose bytes are still being fetched. The instance of this value is
 * in use, so the grant must begin above it.
 */
static void grant_begins_above_a_value_that_is_being_fetched(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_leader(test, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_GRANT };
	const struct paxos_vid id = { 1, 2, 3 };
	u64 ballot;

	cut_off_node_2(c);
	ballot = prepare_ballot(c);
	KUNIT_EXPECT_EQ(test, cluster_adopt(c->node[0], OWNER, ballot, OPEN, &id), 0);
	ev.grant.owner = OWNER;
	ev.grant.ballot = ballot;
	ev.grant.first = OPEN;
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EINVAL);
	KUNIT_EXPECT_EQ(test, ev.instance, OPEN + 1);
	grant_ballot(c, ballot);
}

static struct kunit_case finish_cases[] = {
	KUNIT_CASE(all_open_instances_are_proposed_at_once),
	KUNIT_CASE(lost_accepts_are_sent_again),
	KUNIT_CASE(decided_instances_are_announced_soon),
	KUNIT_CASE(owner_is_notified_of_decided_instances),
	KUNIT_CASE(second_value_at_a_ballot_is_refused),
	KUNIT_CASE(proposal_above_or_after_the_grant_is_refused),
	KUNIT_CASE(proposal_from_before_the_grant_continues),
	KUNIT_CASE(value_in_memory_does_not_wait_for_a_missing_one),
	KUNIT_CASE(voter_that_had_the_last_value_is_asked_first),
	KUNIT_CASE(lowest_instance_does_not_wait_for_later_ones),
	KUNIT_CASE(pulled_values_are_finished_in_a_full_window),
	KUNIT_CASE(lowest_instance_is_repeated_soon),
	KUNIT_CASE(grant_begins_above_a_value_that_is_being_fetched),
	{}
};

static struct kunit_suite finish_suite = {
	.name = "paxos_finish",
	.exit = cluster_exit,
	.test_cases = finish_cases,
};

kunit_test_suite(finish_suite);

MODULE_LICENSE("GPL");
