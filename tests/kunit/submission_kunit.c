// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of submissions. Values go from any node to the leader, in order. The owner of a value is
 * the program that submitted it. The owner gets the result when the value appears in the log of the
 * owner's node.
 */

#include "cluster.h"

#define OWNER	(CLUSTER_OWNER + 1)
#define MANY	60

static struct paxos_submission *nth_done(struct cluster *c, u8 id, u32 nth)
{
	struct cluster_node *node = c->node[id - 1];

	KUNIT_ASSERT_LT(c->test, nth, node->n_done);
	return node->done[nth];
}

/*
 * Check that the log has each value exactly once, and that the values are in order, beginning at
 * instance @first. Also check that the owner got the results.
 */
static void expect_in_order(struct cluster *c, u8 id, struct paxos_value **value, u32 n, u64 first)
{
	u32 i;

	KUNIT_EXPECT_EQ(c->test, c->node[id - 1]->n_done, n);
	for (i = 0; i < n; i++) {
		KUNIT_EXPECT_TRUE(c->test, cluster_has_chosen(c, id, first + i, value[i]));
		KUNIT_EXPECT_EQ(c->test, nth_done(c, id, i)->instance, first + i);
		KUNIT_EXPECT_EQ(c->test, nth_done(c, id, i)->owner, OWNER);
	}
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, id)->submissions.count, 0);
	cluster_no_alarm(c);
}

static void follower_sends_its_values_in_one_datagram(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[9];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, value, 9, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 9), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 9);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 1);
	cluster_pass(c, PAXOS_TELL_MS);
	expect_in_order(c, 2, value, 9, 1);
	/* The values are in the log of node 2 now, so node 2 does not send them again. */
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 1);
}

/* Of five voters, none can count a pair, so each needs the leader's word. */
static void only_the_submitter_is_told_at_once(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *value[2], *own;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, value, 2, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 2), 0);
	cluster_settle(c);
	expect_in_order(c, 2, value, 2, 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 0);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_DECIDED], 1);
	/* Node 2 does not wait for the leader's own value. */
	cluster_values(c, 1, &own, 1, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &own, 1), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 3);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, 2);
}

static void lost_decided_for_the_submitter_needs_no_catch_up(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *value;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, &value, 1, 64);
	c->losing = BIT_ULL(PAXOS_WIRE_DECIDED);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, &value, 1), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 0);
	c->losing = BIT_ULL(PAXOS_WIRE_LEARN);
	cluster_pass(c, PAXOS_TELL_MS);
	expect_in_order(c, 2, &value, 1, 1);
}

static void leader_submits_its_values_without_a_datagram(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[MANY];

	cluster_lead(c, 1);
	cluster_values(c, 1, value, MANY, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, MANY), 0);
	cluster_pass(c, 5);
	expect_in_order(c, 1, value, MANY, 1);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 0);
}

static void values_wait_for_a_leader(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[3];

	cluster_values(c, 2, value, 3, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 3), 0);
	cluster_pass(c, 500);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 0);
	cluster_lead(c, 3);
	cluster_pass(c, 20);
	expect_in_order(c, 2, value, 3, 1);
}

/* SUBMITs are lost, duplicated and reordered, but the leader takes each value once, in order. */
static void values_keep_their_order_despite_losses(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[MANY];
	u32 i;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	c->drop_every = 4;
	c->duplicate_every = 4;
	c->shuffle = true;
	c->seed = 11;
	cluster_values(c, 2, value, MANY, 300);
	for (i = 0; i < MANY; i += 4) {
		KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, &value[i], 4), 0);
		cluster_settle(c);
	}
	cluster_pass(c, 2500);
	expect_in_order(c, 2, value, MANY, 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, MANY + 1);
}

static void long_values_reach_the_leader(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[6];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, value, 6, 20000);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 6), 0);
	cluster_pass(c, 100);
	expect_in_order(c, 2, value, 6, 1);
}

static void long_values_reach_the_leader_despite_losses(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[8];
	u32 i;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	c->drop_every = 5;
	c->seed = 3;
	for (i = 0; i < 8; i++)
		value[i] = cluster_value(c->node[1], (u8)(i + 1), i % 2 ? 9000 : 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 8), 0);
	cluster_pass(c, 2500);
	expect_in_order(c, 2, value, 8, 1);
}

static void values_are_sent_again_to_the_next_leader(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[MANY];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, value, MANY, 64);
	/* The leader receives the values, but all datagrams that it sends are lost. */
	c->cut[0] = ~0ULL;
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, MANY), 0);
	cluster_settle(c);
	KUNIT_EXPECT_GT(test, cluster_core(c, 1)->grant.next, 40);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 0);
	cluster_pass(c, 200);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.ballot, 0);
	cluster_lead(c, 3);
	cluster_pass(c, 50);
	expect_in_order(c, 2, value, MANY, 1);
}

/* The leader's window is full of values that get no votes. */
static void values_wait_while_the_leader_is_full(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[CLUSTER_WINDOW], *more[4];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	cluster_values(c, 1, value, CLUSTER_WINDOW, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, CLUSTER_WINDOW), 0);
	cluster_pass(c, 2);
	cluster_values(c, 2, more, 4, 20);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, more, 4), 0);
	cluster_settle(c);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 2)->submissions.full);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, CLUSTER_WINDOW + 1);
	c->losing = 0;
	cluster_pass(c, 200);
	expect_in_order(c, 2, more, 4, CLUSTER_WINDOW + 1);
}

/*
 * Pretend that a value of a member has just had to wait for room at the leader. For a while after
 * that, the leader's own values may fill only three quarters of the window, so that the rest stays
 * free for the members.
 */
static void leader_leaves_room_for_values_of_members(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[CLUSTER_WINDOW], *more[1];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 1, value, CLUSTER_WINDOW, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, 20), 0);
	cluster_core(c, 1)->grant.backpressure_at = c->now;
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value[20], 44), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 3 * CLUSTER_WINDOW / 4 + 1);
	cluster_values(c, 2, more, 1, 20);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, more, 1), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 3 * CLUSTER_WINDOW / 4 + 2);
}

/* Members that refill the window as fast as it empties must not starve the leader's programs. */
static void leader_keeps_a_quarter_of_the_window(struct kunit *test)
{
	const u32 quarter = CLUSTER_WINDOW / 4;
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *theirs[3 * CLUSTER_WINDOW / 4], *own[CLUSTER_WINDOW / 4];
	struct paxos_grant *g = &cluster_core(c, 1)->grant;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, theirs, 3 * quarter, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, theirs, 3 * quarter), 0);
	cluster_settle(c);
	KUNIT_ASSERT_EQ(test, g->next, 3 * quarter + 1);
	g->backpressure_at = c->now;
	cluster_values(c, 1, own, quarter, 20);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, own, quarter), 0);
	KUNIT_EXPECT_EQ(test, g->next, CLUSTER_WINDOW + 1);
}

static void invalid_submission_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	struct paxos_value *value[CLUSTER_WINDOW + 1];

	cluster_values(c, 1, value, 1, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, 1), -EPERM);
	c = cluster_new_group(test, 3);
	cluster_values(c, 1, value, CLUSTER_WINDOW, 10);
	value[CLUSTER_WINDOW] = value[0];
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, CLUSTER_WINDOW + 1), -EMSGSIZE);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, CLUSTER_WINDOW - 1), 0);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, 1), -EEXIST);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value[CLUSTER_WINDOW - 1], 2), -EAGAIN);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value[CLUSTER_WINDOW - 1], 1), 0);
}

/*
 * A SUBMIT only announces a long value, and the bytes follow in fragments. Each fragment must have
 * the id, the length and the kind that the SUBMIT announced.
 */
static void fragment_of_another_value_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_entry entry = { .kind = PAXOS_KIND_VALUE, .length = 1500 };
	struct paxos_value *v = cluster_value(c->node[1], 1, 1500);
	struct paxos_value *longer = cluster_value(c->node[1], 2, 4000);
	struct paxos_msg msg = { .type = PAXOS_WIRE_SUBMIT, .n_entries = 1, .entry = &entry };
	struct paxos_core *core = cluster_core(c, 1);
	u64 number;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	entry.id = v->id;
	number = core->intake[1].expected;
	msg.submit.ballot = core->grant.ballot;
	msg.submit.number = number;
	msg.submit.base = number;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_OK);
	KUNIT_ASSERT_EQ(test, core->intake[1].first->bytes.missing, 3);
	entry.ballot = core->grant.ballot;
	entry.carried = true;
	msg.type = PAXOS_WIRE_FRAGMENT;
	memset(&msg.fragment, 0, sizeof(msg.fragment));
	msg.fragment.index = 1;
	/* This fragment would go beyond the end of the shorter value. */
	entry.length = longer->length;
	entry.bytes = paxos_value_fragment(longer, 1);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_FIELD);
	entry.length = v->length;
	entry.bytes = paxos_value_fragment(v, 1);
	entry.kind = PAXOS_KIND_CLOSE;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_FIELD);
	entry.kind = PAXOS_KIND_VALUE;
	entry.id = longer->id;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_UNWANTED);
	KUNIT_EXPECT_EQ(test, core->intake[1].first->bytes.missing, 3);
	entry.id = v->id;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->intake[1].first->bytes.missing, 1);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_DUPLICATE);
	msg.fragment.index = 0;
	entry.bytes = paxos_value_fragment(v, 0);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->intake[1].expected, number + 1);
}

static void values_of_an_ended_owner_are_dropped(struct kunit *test)
{
	struct paxos_event gone = { .type = PAXOS_EVENT_DROP_OWNER, .drop.owner = OWNER };
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[6];

	cluster_values(c, 2, value, 6, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 3), 0);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER + 1, &value[3], 3), 0);
	cluster_do(c, 2, &gone);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 3);
	KUNIT_EXPECT_EQ(test, nth_done(c, 2, 0)->owner, 0);
	KUNIT_EXPECT_EQ(test, nth_done(c, 2, 0)->instance, 0);
	cluster_lead(c, 1);
	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 6);
	KUNIT_EXPECT_EQ(test, nth_done(c, 2, 3)->owner, OWNER + 1);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, nth_done(c, 2, 3)->instance, value[3]));
}

/*
 * A node numbers the values that it sends to the leader. Here the SUBMITs of six values are lost.
 * Before the node sends the SUBMITs again, the program that owns two of the values exits. So the
 * node withdraws these two values. The leader must not wait for the numbers of the withdrawn
 * values.
 */
static void leader_skips_numbers_of_withdrawn_values(struct kunit *test)
{
	struct paxos_event gone = { .type = PAXOS_EVENT_DROP_OWNER, .drop.owner = OWNER + 1 };
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[6];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, value, 6, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 2), 0);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER + 1, &value[2], 2), 0);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, &value[4], 2), 0);
	cluster_settle(c);
	cluster_do(c, 2, &gone);
	c->losing = 0;
	cluster_pass(c, 200);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 4);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, 3, value[4]));
}

/*
 * The restarted node numbers its values anew, but the leader still expects the old numbering to
 * continue.
 */
static void restarted_node_can_submit_again(struct kunit *test)
{
	struct paxos_event renew = { .type = PAXOS_EVENT_RENEW };
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[30];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	renew.grant.owner = CLUSTER_OWNER;
	renew.grant.ballot = cluster_core(c, 1)->grant.ballot;
	cluster_values(c, 2, value, 20, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 20), 0);
	cluster_pass(c, 5);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 20);
	cluster_restart(c, 2);
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 1500);
	cluster_do(c, 1, &renew);
	KUNIT_ASSERT_EQ(test, renew.error, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->state, PAXOS_STATE_NON_VOTING);
	cluster_values(c, 2, value, 30, 20);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 30), 0);
	cluster_pass(c, 200);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 50);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, 50, value[29]));
	cluster_no_alarm(c);
}

/* Allocate the message, because the stack of a test is too small for several messages. */
static struct paxos_msg *new_submit(struct cluster *c, struct paxos_entry *entry, u16 n)
{
	const struct paxos_core *core = cluster_core(c, 1);
	struct paxos_msg *msg = kunit_kzalloc(c->test, sizeof(*msg), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(c->test, msg);
	msg->type = PAXOS_WIRE_SUBMIT;
	msg->n_entries = n;
	msg->entry = entry;
	msg->submit.ballot = core->grant.ballot;
	msg->submit.number = core->intake[1].expected;
	msg->submit.base = core->intake[1].expected;
	return msg;
}

/*
 * The third of four values is long, so the SUBMIT does not carry its bytes. The leader must not
 * propose the fourth value before it has all bytes of the third.
 */
static void values_behind_an_incomplete_value_wait(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_entry entry[4];
	struct paxos_value *value[4];
	struct paxos_msg *msg;
	u8 bytes[4][16];
	u64 first;
	u32 i;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	for (i = 0; i < 4; i++) {
		value[i] = cluster_value(c->node[1], (u8)(i + 1), i == 2 ? 1500 : 16);
		cluster_entry(&entry[i], 0, value[i], i == 2 ? NULL : bytes[i]);
	}
	msg = new_submit(c, entry, 4);
	first = msg->submit.number;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->intake[1].expected, first + 2);
	KUNIT_EXPECT_EQ(test, core->grant.next, 3);
	/*
	 * A repeated SUBMIT changes nothing, because the leader still waits for the third
	 * value.
	 */
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->intake[1].first->bytes.missing, 3);
	KUNIT_EXPECT_EQ(test, core->intake[1].expected, first + 2);
	KUNIT_EXPECT_EQ(test, core->grant.next, 3);
}

/*
 * While the leader waits for the bytes of a long value, the member withdraws that value, and
 * submits another value under the same number.
 */
static void another_long_value_replaces_a_withdrawn_one(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_value *one = cluster_value(c->node[1], 1, 1500);
	struct paxos_value *other = cluster_value(c->node[1], 2, 3000);
	struct paxos_entry entry;
	struct paxos_msg *msg;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_entry(&entry, 0, one, NULL);
	msg = new_submit(c, &entry, 1);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->intake[1].first->bytes.missing, 3);
	cluster_entry(&entry, 0, other, NULL);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->intake[1].first->bytes.missing, 7);
	KUNIT_ASSERT_NOT_NULL(test, core->intake[1].first->bytes.value);
	KUNIT_EXPECT_EQ(test, core->intake[1].first->bytes.value->length, 3000);
	KUNIT_EXPECT_TRUE(test,
			  paxos_vid_equal(&core->intake[1].first->bytes.value->id, &other->id));
}

/* The leader answers that it has no room. P5 */
static void leader_with_a_full_log_refuses_values(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_value *value = cluster_value(c->node[1], 1, 16);
	struct paxos_pool *pool = &c->node[0]->pool;
	void **chunk = kunit_kcalloc(test, 1024, sizeof(*chunk), GFP_KERNEL);
	struct paxos_entry entry;
	struct paxos_msg *msg;
	struct paxos_out *out;
	u64 limit, first;
	u8 bytes[16];
	u32 n = 0;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_entry(&entry, 0, value, bytes);
	msg = new_submit(c, &entry, 1);
	first = msg->submit.number;
	limit = pool->limit;
	KUNIT_ASSERT_NOT_NULL(test, chunk);
	c->node[0]->starved = true;
	while (n < 1024 && (chunk[n] = paxos_pool_take(pool, PAXOS_CHUNK_SMALL)))
		n++;
	pool->limit = pool->given;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, msg), PAXOS_REASON_FULL);
	out = cluster_out(c->node[0], PAXOS_WIRE_SUBMIT, 0);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2));
	KUNIT_EXPECT_TRUE(test, out->msg.submit.answer && out->msg.submit.full);
	KUNIT_EXPECT_EQ(test, out->msg.submit.number, first);
	KUNIT_EXPECT_EQ(test, core->grant.next, 1);
	pool->limit = limit;
	while (n)
		paxos_pool_put(pool, PAXOS_CHUNK_SMALL, chunk[--n]);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 2, msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, core->grant.next, 2);
}

/*
 * The leader's pool is empty for a moment, so the leader cannot propose a value. No instance is in
 * progress, so no vote will arrive that could trigger a second attempt. The leader must try again
 * by itself.
 */
static void leader_proposes_soon_after_a_refill(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct cluster_node *node = c->node[0];
	struct paxos_value *value;
	void *page[32];
	int n = 0;

	cluster_lead(c, 1);
	cluster_values(c, 1, &value, 1, 64);
	node->starved = true;
	while (n < 32 && (page[n] = paxos_pool_take(&node->pool, PAXOS_CHUNK_PAGE)))
		n++;
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, node->core.grant.next, 1);
	while (n)
		paxos_pool_put(&node->pool, PAXOS_CHUNK_PAGE, page[--n]);
	cluster_pass(c, 2);
	expect_in_order(c, 1, &value, 1, 1);
}

/*
 * The leader has no room, and the follower's log is full, too. Waiting would not help, so the
 * follower refuses new values.
 */
static void follower_with_a_full_log_refuses_values(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_pool *pool = &c->node[1]->pool;
	struct paxos_value *value[2];
	struct paxos_msg msg = { .type = PAXOS_WIRE_SUBMIT };

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_values(c, 2, value, 2, 64);
	c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 1), 0);
	cluster_settle(c);
	msg.submit.ballot = cluster_core(c, 2)->submissions.ballot;
	msg.submit.number = cluster_core(c, 2)->submissions.acked;
	msg.submit.answer = true;
	msg.submit.full = true;
	cluster_receive(c->node[1], 1, &msg);
	c->node[1]->starved = true;
	pool->limit = pool->given;
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, &value[1], 1), -ENOSPC);
	pool->limit = CLUSTER_LOG;
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, &value[1], 1), 0);
}

/*
 * A node refuses values while its log is full and the leader has no room. The next decision
 * normally ends this state. But if the waiting values were withdrawn, no decision comes, so a trim
 * must end the state, too.
 */
static void trim_ends_the_refusal_of_values(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_pool *pool = &c->node[0]->pool;
	struct paxos_value *value;
	u64 s;

	for (s = 1; s <= 5; s++)
		cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, 100));
	cluster_pass(c, 2000);
	cluster_values(c, 1, &value, 1, 64);
	cluster_core(c, 1)->submissions.full = true;
	c->node[0]->starved = true;
	pool->limit = pool->given;
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), -ENOSPC);
	cluster_trim(c, 1, 5, 0);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
}

/* The numbers that a member gives to its values are valid only until the member restarts. */
static void submit_from_before_a_restart_is_dropped(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value = cluster_value(c->node[1], 1, 16);
	struct paxos_header header;
	struct paxos_entry entry;
	struct paxos_msg *msg;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { .header = &header },
	};
	u8 bytes[16];

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cluster_entry(&entry, 0, value, bytes);
	msg = new_submit(c, &entry, 1);
	cluster_header(c->node[0], 2, &header);
	ev.message.msg = msg;
	header.type = msg->type;
	header.boot--;
	cluster_step(c->node[0], &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_INCARNATION);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 1);
	header.boot++;
	cluster_step(c->node[0], &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, 2);
}

/*
 * The leader acknowledges values by their number. The submitting node drops an acknowledgement if:
 * - its sender is not the leader that the values were sent to,
 * - its ballot is not the ballot of that leader,
 * - its number is lower than that of the previous acknowledgement, or
 * - its number is so high that no node could have counted that far.
 */
static void wrong_acknowledgement_is_dropped(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg msg = { .type = PAXOS_WIRE_SUBMIT };
	struct paxos_submissions *all;
	struct paxos_value *value[4];
	u64 held;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
	cluster_values(c, 2, value, 4, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 4), 0);
	cluster_settle(c);
	all = &cluster_core(c, 2)->submissions;
	held = all->acked;
	msg.submit.answer = true;
	msg.submit.ballot = all->ballot;
	msg.submit.number = held + 2;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 3, &msg), PAXOS_REASON_STALE);
	msg.submit.ballot--;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_STALE);
	msg.submit.ballot = all->ballot;
	msg.submit.number = U64_MAX / 2 + 1;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_FIELD);
	KUNIT_EXPECT_EQ(test, all->acked, held);
	msg.submit.number = held + 2;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, all->acked, held + 2);
	msg.submit.number = held + 1;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, all->acked, held + 2);
}

/* Three values wait for a leader. Meanwhile, one bit flips in the second value. */
static void expect_damaged_value_is_returned(struct kunit *test, u8 leader)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[3];

	cluster_values(c, 2, value, 3, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, value, 3), 0);
	paxos_value_fragment(value[1], 0)[7] ^= 1;
	cluster_lead(c, leader);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 3);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, 2);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 3, 1, value[0]));
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 3, 2, value[2]));
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.count, 0);
	cluster_no_alarm(c);
}

static void damaged_value_at_the_leader_is_returned(struct kunit *test)
{
	expect_damaged_value_is_returned(test, 2);
}

static void damaged_value_at_a_follower_is_returned(struct kunit *test)
{
	expect_damaged_value_is_returned(test, 1);
}

static void cut_link(struct cluster *c, u8 a, u8 b)
{
	c->cut[a - 1] |= paxos_node_bit(b);
	c->cut[b - 1] |= paxos_node_bit(a);
}

static void renew_grant(struct cluster *c)
{
	struct paxos_event renew = { .type = PAXOS_EVENT_RENEW };

	renew.grant.owner = CLUSTER_OWNER;
	renew.grant.ballot = cluster_core(c, 1)->grant.ballot;
	cluster_do(c, 1, &renew);
	KUNIT_EXPECT_EQ(c->test, renew.error, 0);
}

/*
 * Make a group that node 1 leads. The last node is cut off from the leader, but knows which members
 * still follow the leader and can serve as relays.
 */
static struct cluster *new_group_with_a_cut_link(struct kunit *test, u8 n)
{
	struct cluster *c = cluster_new_group(test, n);

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	cut_link(c, 1, n);
	cluster_pass(c, 1400);
	KUNIT_EXPECT_EQ(test, cluster_core(c, n)->leader.ballot, 0);
	KUNIT_EXPECT_NE(test, paxos_submission_find_relay(&c->node[n - 1]->core), 0);
	return c;
}

static void values_are_relayed_to_an_unreachable_leader(struct kunit *test)
{
	struct cluster *c = new_group_with_a_cut_link(test, 3);
	const u64 ballot = cluster_core(c, 1)->grant.ballot;
	struct paxos_value *value[MANY];
	u32 i;

	for (i = 0; i < MANY; i++)
		value[i] = cluster_value(c->node[2], (u8)(i + 1), i % 8 ? 100 : 9000);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, value, MANY), 0);
	cluster_pass(c, 900);
	expect_in_order(c, 3, value, MANY, 1);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.relayed, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, ballot);
}

/* Node 3 receives the leader's heartbeats, but its own datagrams to the leader are lost. P38 */
static void values_are_relayed_if_the_leader_takes_none(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[MANY];
	u64 ballot;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	ballot = cluster_core(c, 1)->grant.ballot;
	c->cut[2] = paxos_node_bit(1);
	cluster_values(c, 3, value, MANY, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, value, MANY / 2), 0);
	cluster_pass(c, 1500);
	KUNIT_EXPECT_EQ(test, c->node[2]->n_done, 0);
	renew_grant(c);
	cluster_pass(c, 400);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	KUNIT_EXPECT_EQ(test, c->node[2]->n_done, MANY / 2);
	/* Later values go to the relay at once. */
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, &value[MANY / 2], MANY / 2), 0);
	cluster_pass(c, 50);
	expect_in_order(c, 3, value, MANY, 1);
}

/* At first, datagrams of node 3 reach neither the leader nor the relay. P38 */
static void leader_is_tried_again_after_a_failed_relay(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[MANY];
	int i;

	cluster_lead(c, 1);
	cluster_pass(c, 1);
	c->cut[2] = paxos_node_bit(1) | paxos_node_bit(2);
	cluster_values(c, 3, value, MANY, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, value, MANY), 0);
	for (i = 0; i < 40; i++) {
		/* From now on the datagrams of node 3 reach the leader, but still not the relay. */
		if (i == 20)
			c->cut[2] = paxos_node_bit(2);
		renew_grant(c);
		cluster_pass(c, 100);
	}
	expect_in_order(c, 3, value, MANY, 1);
}

/* A relay needs memory for its own votes, so relayed values may use only a part of its memory. */
static void relay_limits_the_number_of_relayed_values(struct kunit *test)
{
	struct cluster *c = new_group_with_a_cut_link(test, 3);
	struct paxos_value *value[MANY];

	c->cut[1] |= paxos_node_bit(1);
	cluster_values(c, 3, value, MANY, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, value, MANY), 0);
	cluster_pass(c, 50);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.relayed,
			CLUSTER_LOG / 8 / PAXOS_VALUE_MAX);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 3)->submissions.full);
	c->cut[1] = 0;
	cluster_pass(c, 900);
	expect_in_order(c, 3, value, MANY, 1);
}

/* The relay restarts and loses the relayed values, so node 5 must send them again. */
static void restarted_relay_gets_the_values_again(struct kunit *test)
{
	struct cluster *c = new_group_with_a_cut_link(test, 5);
	struct paxos_value *value[20];

	c->cut[1] |= paxos_node_bit(1);
	cluster_values(c, 5, value, 20, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 5, OWNER, value, 20), 0);
	cluster_pass(c, 200);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.relayed, 20);
	cluster_restart(c, 2);
	c->cut[1] = 0;
	cluster_add_members(c, 2, 0);
	renew_grant(c);
	cluster_pass(c, 1400);
	expect_in_order(c, 5, value, 20, 1);
}

/*
 * Node 5 prefers the relay whose leader has the highest ballot. The test pretends that the leader
 * of member @relay has this ballot, so node 5 chooses this member first. But no datagram from node
 * 5 reaches this member, so node 5 must try another relay.
 */
static void expect_relay_is_replaced(struct kunit *test, u8 relay)
{
	struct cluster *c = new_group_with_a_cut_link(test, 5);
	const u64 ballot = paxos_ballot_make(1000, 3, true);
	struct paxos_value *value[20];
	u32 i;

	c->cut[4] |= paxos_node_bit(relay);
	cluster_core(c, 5)->peer[relay - 1].follows = ballot;
	cluster_values(c, 5, value, 20, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 5, OWNER, value, 20), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 5)->submissions.relay, relay);
	for (i = 0; i < 30; i++) {
		cluster_core(c, 5)->peer[relay - 1].follows = ballot;
		renew_grant(c);
		cluster_pass(c, 100);
	}
	expect_in_order(c, 5, value, 20, 1);
}

/*
 * Node 3 gets a false acknowledgement with an absurdly high number. From then on, node 3 gives its
 * values even higher numbers. When the leader changes, node 3 must go back to lower numbers. P39
 */
static void false_number_is_dropped_with_the_next_leader(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg msg = { .type = PAXOS_WIRE_SUBMIT };
	struct paxos_submissions *all = &cluster_core(c, 3)->submissions;
	struct paxos_value *value[2];

	cluster_lead(c, 1);
	cluster_pass(c, 10);
	cluster_values(c, 3, value, 2, 64);
	c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, value, 1), 0);
	msg.submit.ballot = all->ballot;
	msg.submit.number = U64_MAX / 2;
	msg.submit.answer = true;
	cluster_receive(c->node[2], 1, &msg);
	KUNIT_EXPECT_GT(test, all->number, U64_MAX / 2);
	c->losing = 0;
	cluster_lead(c, 2);
	cluster_pass(c, 200);
	KUNIT_EXPECT_LT(test, all->number, U64_MAX / 4);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, &value[1], 1), 0);
	cluster_pass(c, 200);
	expect_in_order(c, 3, value, 2, 1);
}

/* Two of the three possible relays get no datagrams from node 5. P38 */
static void each_relay_is_tried(struct kunit *test)
{
	struct cluster *c = new_group_with_a_cut_link(test, 5);
	struct paxos_value *value[4];
	u32 i;

	c->cut[4] |= paxos_node_bit(2) | paxos_node_bit(3);
	cluster_values(c, 5, value, 4, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 5, OWNER, value, 4), 0);
	for (i = 0; i < 150 && c->node[4]->n_done < 4; i++) {
		renew_grant(c);
		cluster_pass(c, 100);
	}
	expect_in_order(c, 5, value, 4, 1);
}

/*
 * The relay acknowledges values, but cannot forward them. A client keeps submitting values, so new
 * acknowledgements keep arriving. Node 5 must still give up this relay.
 */
static void relay_that_forwards_nothing_is_replaced(struct kunit *test)
{
	struct cluster *c = new_group_with_a_cut_link(test, 5);
	struct paxos_value *value[10];
	u32 i;

	c->cut[1] |= paxos_node_bit(1);
	cluster_values(c, 5, value, 10, 64);
	for (i = 0; i < 10; i++) {
		KUNIT_EXPECT_EQ(test, cluster_submit(c, 5, OWNER, &value[i], 1), 0);
		renew_grant(c);
		cluster_pass(c, 500);
	}
	KUNIT_EXPECT_GE(test, c->node[4]->n_done, 5);
}

static void unreachable_relay_is_replaced(struct kunit *test)
{
	expect_relay_is_replaced(test, 2);
}

/*
 * The search for a relay compares the members in the order of their ids. Here the unreachable relay
 * is the last one in that order, and the search must not choose it again.
 */
static void unreachable_relay_with_the_highest_id_is_replaced(struct kunit *test)
{
	expect_relay_is_replaced(test, 4);
}

/*
 * Node 3 sends two values to the leader, and is then cut off from the leader. Node 3 sends further
 * values to a relay. This relay seems to follow a leader with an older ballot, so node 3 acts as if
 * the leader had changed. Finally the link works again, and node 3 sends the values to the original
 * leader. The leader remembers the numbers of the first two values, so node 3 must not use these
 * numbers again. P28
 */
static void numbers_for_a_leader_are_not_reused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value[8];

	cluster_lead(c, 3);
	cluster_lead(c, 1);
	cluster_pass(c, 10);
	cluster_values(c, 3, value, 8, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, value, 2), 0);
	cluster_pass(c, 10);
	KUNIT_EXPECT_EQ(test, c->node[2]->n_done, 2);
	cut_link(c, 1, 3);
	cluster_pass(c, 1400);
	c->cut[2] |= paxos_node_bit(2);
	cluster_core(c, 3)->peer[1].follows = paxos_ballot_make(1, 1, true);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, OWNER, &value[2], 6), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->submissions.relay, 2);
	memset(c->cut, 0, sizeof(c->cut));
	cluster_pass(c, 500);
	expect_in_order(c, 3, value, 8, 1);
}

/*
 * The relay is cut off from the leader, too, and now needs a relay itself. It sends only its own
 * values to the second relay, and drops the values of node 5.
 */
static void relayed_values_do_not_go_to_a_second_relay(struct kunit *test)
{
	struct cluster *c = new_group_with_a_cut_link(test, 5);
	struct paxos_value *value[20], *own[1];
	u8 relay;

	cluster_values(c, 5, value, 20, 64);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 5, OWNER, value, 20), 0);
	cluster_settle(c);
	relay = cluster_core(c, 5)->submissions.relay;
	KUNIT_ASSERT_NE(test, relay, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, relay)->submissions.relayed, 20);
	cut_link(c, 1, relay);
	cluster_values(c, relay, own, 1, 30);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, relay, OWNER, own, 1), 0);
	cluster_pass(c, 1300);
	KUNIT_EXPECT_EQ(test, cluster_core(c, relay)->submissions.relayed, 0);
	KUNIT_EXPECT_NE(test, cluster_core(c, relay)->submissions.relay, 0);
	KUNIT_EXPECT_NE(test, cluster_core(c, 5)->submissions.relay, relay);
	c->losing = 0;
	renew_grant(c);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_EQ(test, c->node[4]->n_done, 20);
	KUNIT_EXPECT_EQ(test, c->node[relay - 1]->n_done, 1);
}

/*
 * A client submits its value at node 5, and then again at node 2. Node 2 is already the relay for
 * this value.
 */
static void relay_takes_a_relayed_value_from_its_own_client(struct kunit *test)
{
	struct cluster *c = new_group_with_a_cut_link(test, 5);
	struct paxos_value *value[4];

	c->cut[1] |= paxos_node_bit(1);
	cluster_values(c, 5, value, 4, 64);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 5, OWNER, value, 4), 0);
	/* Wait until the relay has acknowledged the values. */
	cluster_pass(c, 200);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.relayed, 4);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, OWNER, &value[1], 1), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.relayed, 0);
	c->cut[1] = 0;
	cluster_pass(c, 900);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	KUNIT_EXPECT_EQ(test, c->node[4]->n_done, 4);
}

/* Submit empty values with the sequences 1 to @n at node 1. */
static void submit_many(struct cluster *c, u32 n)
{
	struct paxos_value *value;
	u32 i;

	cluster_core(c, 1)->log.window = n;
	for (i = 1; i <= n; i++) {
		cluster_refill(c->node[0]);
		value = paxos_value_alloc(&c->node[0]->pool, 0, PAXOS_KIND_VALUE, &(bool){ false });
		KUNIT_ASSERT_NOT_NULL(c->test, value);
		value->id = (struct paxos_vid){ .client = 1, .sequence = i };
		KUNIT_ASSERT_EQ(c->test, cluster_submit(c, 1, OWNER, &value, 1), 0);
		paxos_value_put(value);
	}
}

static bool drop_a_part(struct cluster_node *node)
{
	struct paxos_submission *s;
	bool more;

	paxos_outbox_init(node->ob);
	more = paxos_submission_drop(&node->core, OWNER, node->ob);
	for (s = node->ob->done; s; s = s->next)
		paxos_value_put(s->value);
	node->ob->done = NULL;
	return more;
}

static void many_values_are_dropped_in_parts_youngest_first(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	const struct paxos_submissions *all = &cluster_core(c, 1)->submissions;

	submit_many(c, PAXOS_DROP_MAX + 3);
	KUNIT_EXPECT_TRUE(test, drop_a_part(c->node[0]));
	KUNIT_ASSERT_EQ(test, all->count, 3);
	KUNIT_EXPECT_EQ(test, all->youngest->value->id.sequence, 3);
	KUNIT_EXPECT_FALSE(test, drop_a_part(c->node[0]));
	KUNIT_EXPECT_EQ(test, all->count, 0);
}

static struct kunit_case submission_cases[] = {
	KUNIT_CASE(follower_sends_its_values_in_one_datagram),
	KUNIT_CASE(only_the_submitter_is_told_at_once),
	KUNIT_CASE(lost_decided_for_the_submitter_needs_no_catch_up),
	KUNIT_CASE(leader_submits_its_values_without_a_datagram),
	KUNIT_CASE(values_wait_for_a_leader),
	KUNIT_CASE(values_keep_their_order_despite_losses),
	KUNIT_CASE(long_values_reach_the_leader),
	KUNIT_CASE(long_values_reach_the_leader_despite_losses),
	KUNIT_CASE(values_are_sent_again_to_the_next_leader),
	KUNIT_CASE(values_wait_while_the_leader_is_full),
	KUNIT_CASE(leader_leaves_room_for_values_of_members),
	KUNIT_CASE(leader_keeps_a_quarter_of_the_window),
	KUNIT_CASE(invalid_submission_is_refused),
	KUNIT_CASE(fragment_of_another_value_is_refused),
	KUNIT_CASE(values_of_an_ended_owner_are_dropped),
	KUNIT_CASE(many_values_are_dropped_in_parts_youngest_first),
	KUNIT_CASE(leader_skips_numbers_of_withdrawn_values),
	KUNIT_CASE(restarted_node_can_submit_again),
	KUNIT_CASE(values_behind_an_incomplete_value_wait),
	KUNIT_CASE(another_long_value_replaces_a_withdrawn_one),
	KUNIT_CASE(leader_proposes_soon_after_a_refill),
	KUNIT_CASE(leader_with_a_full_log_refuses_values),
	KUNIT_CASE(follower_with_a_full_log_refuses_values),
	KUNIT_CASE(trim_ends_the_refusal_of_values),
	KUNIT_CASE(submit_from_before_a_restart_is_dropped),
	KUNIT_CASE(wrong_acknowledgement_is_dropped),
	KUNIT_CASE(damaged_value_at_the_leader_is_returned),
	KUNIT_CASE(damaged_value_at_a_follower_is_returned),
	KUNIT_CASE(values_are_relayed_to_an_unreachable_leader),
	KUNIT_CASE(values_are_relayed_if_the_leader_takes_none),
	KUNIT_CASE(leader_is_tried_again_after_a_failed_relay),
	KUNIT_CASE(relay_limits_the_number_of_relayed_values),
	KUNIT_CASE(restarted_relay_gets_the_values_again),
	KUNIT_CASE(unreachable_relay_is_replaced),
	KUNIT_CASE(false_number_is_dropped_with_the_next_leader),
	KUNIT_CASE(each_relay_is_tried),
	KUNIT_CASE(relay_that_forwards_nothing_is_replaced),
	KUNIT_CASE(unreachable_relay_with_the_highest_id_is_replaced),
	KUNIT_CASE(numbers_for_a_leader_are_not_reused),
	KUNIT_CASE(relayed_values_do_not_go_to_a_second_relay),
	KUNIT_CASE(relay_takes_a_relayed_value_from_its_own_client),
	{}
};

static struct kunit_suite submission_suite = {
	.name = "paxos_submission",
	.exit = cluster_exit,
	.test_cases = submission_cases,
};

kunit_test_suite(submission_suite);
