// SPDX-License-Identifier: GPL-2.0
/* P20, P35: catching up in a stream, and the successor of a leader that resigns. */

#include "cluster.h"
#include "core/replica/catchup.h"
#include "core/transport/flow.h"
#include "core/types/ballot.h"

/* The faults and the statistics of the network in the running test. */
static struct {
	int lose;		/* the datagram of a stream with this number is lost, from 1 */
	int streamed;
	int pulls;
	int most;		/* all is lost after this many pulls, 0 = no limit */
	u8 successor[3];	/* what each node was told */
} pulled;

static bool pull_loses(struct cluster *c, u8 to, struct paxos_out *out)
{
	const struct paxos_msg *msg = &out->msg;

	(void)c;
	pulled.pulls += msg->type == PAXOS_WIRE_LEARN && msg->learn.stream;
	if (pulled.most && pulled.pulls > pulled.most)
		return true;
	if (msg->type == PAXOS_WIRE_HEARTBEAT && msg->heartbeat.resign)
		pulled.successor[to - 1] = msg->heartbeat.successor;
	return msg->type == PAXOS_WIRE_VALUES && msg->values.stream &&
	       ++pulled.streamed == pulled.lose;
}

/* Node 1 leads. */
static struct cluster *pull_group(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	memset(&pulled, 0, sizeof(pulled));
	c->loses = pull_loses;
	c->route = 1472;
	for (id = 1; id <= 3; id++) {
		c->node[id - 1]->unlimited = true;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 1100);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 1100);
	cluster_lead(c, 1);
	return c;
}

/* Node 3 misses @n values of @length bytes. It must have them @ms after it hears of them. */
static void miss_values(struct cluster *c, u32 n, u32 length, u32 ms)
{
	struct paxos_core *core = cluster_core(c, 3);
	const u64 first = core->log.prefix + 1;
	struct paxos_value *value[8];
	u32 i;

	c->node[2]->down = true;
	cluster_values(c, 1, value, n, length);
	for (i = 0; i < n; i++)
		value[i]->id.sequence = 1000 + first + i;
	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, 1, CLUSTER_OWNER + 1, value, n), 0);
	cluster_pass(c, 5);
	c->node[2]->down = false;
	memset(c->delivered, 0, sizeof(c->delivered));
	pulled.streamed = 0;
	for (i = 0; i < 30 && !c->delivered[PAXOS_WIRE_LEARN]; i++)
		cluster_pass(c, 1);
	cluster_pass(c, ms);
	KUNIT_ASSERT_EQ(c->test, core->log.prefix, first + n - 1);
	for (i = 0; i < n; i++) {
		struct paxos_value *chosen = paxos_log_find(&core->log, first + i)->chosen;

		KUNIT_EXPECT_TRUE(c->test, paxos_value_is_intact(chosen, core->descent.origin));
	}
	cluster_no_alarm(c);
}

static void values_of_any_length_come_unfetched(struct kunit *test)
{
	static const u32 length[] = { 8, 1024, 1025, 1320, 4097, 32768 };
	struct cluster *c = pull_group(test);
	size_t i;

	for (i = 0; i < ARRAY_SIZE(length); i++) {
		miss_values(c, 6, length[i], 2);
		KUNIT_EXPECT_GT(test, pulled.streamed, 0);
		KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH], 0);
	}
}

static void gap_is_repaired_before_the_timeout(struct kunit *test)
{
	struct cluster *c = pull_group(test);

	for (pulled.lose = 1; pulled.lose <= 3; pulled.lose++) {
		miss_values(c, 4, 1000, 4);
		KUNIT_EXPECT_EQ(test, pulled.streamed, 5);
		miss_values(c, 3, 8192, 4);
		KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH], 1);
	}
}

static void lost_end_is_repaired_after_the_timeout(struct kunit *test)
{
	struct cluster *c = pull_group(test);

	pulled.lose = 4;
	miss_values(c, 4, 1000, PAXOS_RETRY_MS + 2);
	KUNIT_EXPECT_EQ(test, pulled.streamed, 5);
}

static void trimmed_sources_are_not_asked_in_a_loop(struct kunit *test)
{
	struct cluster *c = pull_group(test);
	struct paxos_value *value[4];

	c->node[2]->down = true;
	cluster_values(c, 1, value, 4, 8);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, CLUSTER_OWNER + 1, value, 4), 0);
	cluster_pass(c, 30);
	cluster_trim(c, 1, 3, 0);
	cluster_trim(c, 2, 3, 0);
	c->node[2]->down = false;
	/* If the node asked in a loop, the network would never settle. */
	pulled.most = 100;
	cluster_pass(c, 2000);
	KUNIT_EXPECT_GT(test, pulled.pulls, 1);
	KUNIT_EXPECT_LE(test, pulled.pulls, 20);
	KUNIT_EXPECT_TRUE(test, paxos_catchup_needs_snapshot(cluster_core(c, 3)));
}

static void streamed_vote_is_not_chosen(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_entry entry;
	struct paxos_msg msg = { .type = PAXOS_WIRE_VALUES, .entry = &entry, .n_entries = 1 };
	u8 bytes[8];

	cluster_tick(node, node->core.now + 1);
	msg.values.asked = 9;
	msg.values.stream = true;
	cluster_entry(&entry, 1, cluster_value(node, 1, sizeof(bytes)), bytes);
	entry.chosen = false;
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_UNWANTED);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 0);
	/* This node has not asked for the stream. */
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_LEARN), 1);
	KUNIT_EXPECT_TRUE(test, cluster_out(node, PAXOS_WIRE_LEARN, 0)->msg.learn.stop);
	KUNIT_EXPECT_EQ(test, cluster_out(node, PAXOS_WIRE_LEARN, 0)->msg.learn.stream, 9);
	entry.chosen = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 1);
}

static void source_that_repeats_known_values_is_not_late(struct kunit *test)
{
	struct cluster *c = pull_group(test);
	struct cluster_node *node = c->node[2];
	const struct paxos_catchup *catchup = &node->core.catchup;
	struct paxos_entry entry;
	struct paxos_msg msg = { .type = PAXOS_WIRE_VALUES, .entry = &entry, .n_entries = 1 };
	u8 bytes[8];
	u64 last;
	int i;

	miss_values(c, 1, sizeof(bytes), 2);
	last = node->core.log.prefix;
	cluster_entry(&entry, last, paxos_log_find(&node->core.log, last)->chosen, bytes);
	entry.chosen = true;
	paxos_catchup_set_target(&node->core, 2, last + 1);
	cluster_tick(node, node->core.now + 1);
	msg.values.stream = true;
	msg.values.asked = catchup->pull.stream;
	KUNIT_ASSERT_NE(test, catchup->pull.stream, 0);
	for (i = 0; i < 3; i++) {
		cluster_receive(node, 2, &msg);
		cluster_tick(node, node->core.now + catchup->retry_ms - 1);
	}
	KUNIT_EXPECT_EQ(test, catchup->pull.stream, msg.values.asked);
	cluster_tick(node, node->core.now + 1);
	KUNIT_EXPECT_NE(test, catchup->pull.stream, msg.values.asked);
}

/* Node 2 sends the bytes from @offset to @end of a long value, in @msg. */
static enum paxos_reason send_part(struct cluster_node *node, struct paxos_msg *msg,
				   struct paxos_value *value, u16 offset, u16 end, bool damaged)
{
	struct paxos_entry entry;
	u8 bytes[600];

	cluster_entry(&entry, 1, value, NULL);
	paxos_value_read(value, offset, bytes, end - offset);
	bytes[0] ^= damaged;
	entry.chosen = msg->type == PAXOS_WIRE_VALUES;
	entry.ballot = entry.chosen ? 0 : msg->accept.ballot;
	entry.offset = offset;
	entry.part = end - offset;
	entry.bytes = bytes;
	msg->entry = &entry;
	msg->n_entries = 1;
	return cluster_receive(node, 2, msg);
}

/* A stream begins a chosen value, and a message of @type brings the rest. P19 */
static struct cluster_node *end_value(struct kunit *test, u8 type, bool damaged)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *value = cluster_value(node, 1, 1200);
	struct paxos_msg msg = { .type = PAXOS_WIRE_VALUES };

	msg.values.asked = 9;
	msg.values.stream = true;
	KUNIT_EXPECT_EQ(test, send_part(node, &msg, value, 0, 600, damaged), PAXOS_REASON_OK);
	if (type == PAXOS_WIRE_ACCEPT) {
		msg = (struct paxos_msg){ .type = type };
		msg.accept.ballot = paxos_ballot_above(0, 2);
	}
	KUNIT_EXPECT_EQ(test, send_part(node, &msg, value, 600, 1200, false),
			damaged ? PAXOS_REASON_DIGEST : PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, !damaged);
	return node;
}

static void damaged_part_is_not_learned(struct kunit *test)
{
	end_value(test, PAXOS_WIRE_VALUES, false);
	KUNIT_EXPECT_EQ(test, cluster_outs(end_value(test, PAXOS_WIRE_VALUES, true),
					   PAXOS_WIRE_FETCH), 1);
}

static void accept_ends_a_streamed_value_unless_it_is_damaged(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, cluster_outs(end_value(test, PAXOS_WIRE_ACCEPT, false),
					   PAXOS_WIRE_ACCEPTED), 1);
	KUNIT_EXPECT_EQ(test, cluster_outs(end_value(test, PAXOS_WIRE_ACCEPT, true),
					   PAXOS_WIRE_ACCEPTED), 0);
}

/* P18a */
static void vote_is_streamed_on_request_and_not_as_chosen(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_entry entry;
	struct paxos_msg msg = { .type = PAXOS_WIRE_ACCEPT, .entry = &entry, .n_entries = 1 };
	u8 bytes[8];

	cluster_entry(&entry, 1, cluster_value(node, 1, sizeof(bytes)), bytes);
	entry.ballot = paxos_ballot_above(0, 2);
	msg.accept.ballot = entry.ballot;
	KUNIT_ASSERT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	msg = (struct paxos_msg){ .type = PAXOS_WIRE_LEARN };
	msg.learn.from = 1;
	msg.learn.upto = 1;
	msg.learn.stream = 8;
	cluster_receive(node, 3, &msg);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_VALUES), 0);
	msg.learn.stream = 9;
	msg.learn.votes = true;
	cluster_receive(node, 3, &msg);
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_VALUES), 1);
	KUNIT_EXPECT_FALSE(test, cluster_out(node, PAXOS_WIRE_VALUES, 0)->msg.entry[0].chosen);
}

static void stream_is_bounded_and_can_be_stopped(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_msg msg = { .type = PAXOS_WIRE_LEARN };

	msg.learn.from = 1;
	msg.learn.upto = U64_MAX - 1;
	msg.learn.stream = 9;
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, paxos_core_peer(&node->core, 2)->supply.upto, CLUSTER_WINDOW);
	msg.learn.stop = true;
	msg.learn.stream = 8;
	cluster_receive(node, 2, &msg);
	KUNIT_EXPECT_EQ(test, node->core.supplies.nodes, paxos_node_bit(2));
	msg.learn.stream = 9;
	cluster_receive(node, 2, &msg);
	KUNIT_EXPECT_EQ(test, node->core.supplies.nodes, 0);
}

static void timeout_shrinks_the_window_unless_it_is_the_first(struct kunit *test)
{
	struct cluster *c = pull_group(test);
	struct paxos_flow *f = &paxos_core_peer(cluster_core(c, 2), 3)->flow;
	struct paxos_msg msg = { .type = PAXOS_WIRE_LEARN };

	miss_values(c, 1, 8, 2);
	msg.learn.from = 1;
	msg.learn.upto = 1;
	msg.learn.lost = true;
	c->node[1]->unlimited = false;
	f->cc.window = PAXOS_FLOW_INITIAL;
	f->cc.ssthresh = PAXOS_FLOW_MAX;
	for (msg.learn.stream = 100; msg.learn.stream < 103; msg.learn.stream++)
		KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 3, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, f->cc.ssthresh, PAXOS_FLOW_MAX);
	f->cc.window = 4 * PAXOS_FLOW_INITIAL;
	cluster_receive(c->node[1], 3, &msg);
	KUNIT_EXPECT_EQ(test, f->cc.ssthresh, 2 * PAXOS_FLOW_INITIAL);
}

static void resign_node_1(struct cluster *c)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RESIGN };

	cluster_do(c, 1, &ev);
	KUNIT_ASSERT_EQ(c->test, ev.error, 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 2)->leader.ballot, 0);
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 3)->leader.ballot, 0);
}

static void successor_has_the_longest_log(struct kunit *test)
{
	struct cluster *c = pull_group(test);
	struct paxos_value *value;

	c->node[1]->down = true;
	cluster_values(c, 1, &value, 1, 8);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, CLUSTER_OWNER + 1, &value, 1), 0);
	cluster_pass(c, 30);
	c->node[1]->down = false;
	resign_node_1(c);
	KUNIT_EXPECT_EQ(test, pulled.successor[1], 3);
	KUNIT_EXPECT_EQ(test, pulled.successor[2], 3);
}

static struct kunit_case pull_cases[] = {
	KUNIT_CASE(values_of_any_length_come_unfetched),
	KUNIT_CASE(gap_is_repaired_before_the_timeout),
	KUNIT_CASE(lost_end_is_repaired_after_the_timeout),
	KUNIT_CASE(trimmed_sources_are_not_asked_in_a_loop),
	KUNIT_CASE(streamed_vote_is_not_chosen),
	KUNIT_CASE(source_that_repeats_known_values_is_not_late),
	KUNIT_CASE(damaged_part_is_not_learned),
	KUNIT_CASE(accept_ends_a_streamed_value_unless_it_is_damaged),
	KUNIT_CASE(vote_is_streamed_on_request_and_not_as_chosen),
	KUNIT_CASE(stream_is_bounded_and_can_be_stopped),
	KUNIT_CASE(timeout_shrinks_the_window_unless_it_is_the_first),
	KUNIT_CASE(successor_has_the_longest_log),
	{}
};

static struct kunit_suite pull_suite = {
	.name = "paxos_pull",
	.exit = cluster_exit,
	.test_cases = pull_cases,
};

kunit_test_suite(pull_suite);
