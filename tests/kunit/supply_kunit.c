// SPDX-License-Identifier: GPL-2.0
/* Tests of the source of a catch-up: what it streams to a member, and how fast. P34, P35, P36 */

#include "cluster.h"

#define STREAM		9
#define DECIDED		(4 * CLUSTER_WINDOW)
#define LENGTH		400
#define A_DATAGRAM	2	/* values of LENGTH bytes in a datagram */

/* The rate limit of a node that votes, in datagrams. */
#define BURST		8
#define A_MS		2

/* Decide @n further instances, each with @value. */
static void grow_log(struct cluster_node *node, u32 n, struct paxos_value *value)
{
	struct paxos_log *log = &node->core.log;
	enum paxos_reason reason;

	while (n--) {
		const u64 instance = log->prefix + 1;
		struct paxos_slot *slot;

		cluster_refill(node);
		slot = paxos_log_slot(log, instance, &reason);
		KUNIT_ASSERT_NOT_NULL(node->test, slot);
		paxos_log_set_chosen(log, slot, value);
		paxos_log_advance(log, node->core.descent.origin, instance);
		KUNIT_ASSERT_EQ(node->test, log->prefix, instance);
	}
}

static void vote(struct cluster_node *node, u64 instance, struct paxos_value *value)
{
	struct paxos_entry entry;
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept.ballot = paxos_ballot_make(4, 2, true),
	};
	u8 bytes[LENGTH];

	cluster_entry(&entry, instance, value, bytes);
	KUNIT_ASSERT_EQ(node->test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
}

/* Make a node that has DECIDED instances, and has just voted. */
static struct cluster_node *busy_node(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *value = cluster_value(node, 1, LENGTH);

	grow_log(node, DECIDED, value);
	cluster_tick(node, 1000);
	vote(node, DECIDED + 1, value);
	return node;
}

static enum paxos_reason pull(struct cluster_node *node, u8 from, u32 stream, u64 first, u64 last)
{
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_LEARN,
		.learn = { .from = first, .upto = last, .stream = stream },
	};

	return cluster_receive(node, from, &msg);
}

/* Count the VALUES that the last step has sent to node @to. */
static u32 datagrams_to(const struct cluster_node *node, u8 to)
{
	const struct paxos_out *out;
	u32 i, n = 0;

	for (i = 0; (out = cluster_out(node, PAXOS_WIRE_VALUES, i)); i++)
		n += out->to == paxos_node_bit(to);
	return n;
}

static u32 datagrams_after(struct cluster_node *node, u32 ms, u8 to)
{
	cluster_tick(node, node->core.now + ms);
	return datagrams_to(node, to);
}

/* Instance 7 has only a vote. P18a */
static void stream_has_each_chosen_value_once_and_in_order(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *value = cluster_value(node, 1, LENGTH);
	struct paxos_log *log = &node->core.log;
	const struct paxos_out *out;
	enum paxos_reason reason;
	u64 s, next = 3;
	u32 i, k;

	grow_log(node, 6, value);
	vote(node, 7, value);
	for (s = 8; s <= 20; s++)
		paxos_log_set_chosen(log, paxos_log_slot(log, s, &reason), value);
	KUNIT_EXPECT_EQ(test, pull(node, 3, STREAM, 3, 20), PAXOS_REASON_OK);
	for (i = 0; (out = cluster_out(node, PAXOS_WIRE_VALUES, i)); i++) {
		KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(3));
		KUNIT_EXPECT_LE(test, paxos_wire_size(&out->msg), PAXOS_WIRE_MAX);
		KUNIT_EXPECT_EQ(test, out->msg.values.prefix, 6);
		KUNIT_EXPECT_EQ(test, out->msg.values.asked, STREAM);
		for (k = 0; k < out->msg.n_entries; k++) {
			const struct paxos_entry *entry = &out->msg.entry[k];

			KUNIT_EXPECT_EQ(test, entry->instance, next);
			KUNIT_EXPECT_TRUE(test, entry->chosen && entry->carried);
			next += next == 6 ? 2 : 1;
		}
		KUNIT_EXPECT_EQ(test, out->msg.values.last, next > 20);
	}
	KUNIT_EXPECT_EQ(test, next, 21);
	/* The same LEARN again brings nothing twice. */
	pull(node, 3, STREAM, 3, 20);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), 0);
}

/* The member may have heard of a decision before its source has. */
static void stream_waits_for_instances_that_the_source_lacks(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	KUNIT_EXPECT_EQ(test, pull(node, 3, STREAM, 1, 60), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), 0);
	KUNIT_EXPECT_NULL(test, paxos_log_find(&node->core.log, 60));
	grow_log(node, 1, cluster_value(node, 1, LENGTH));
	KUNIT_EXPECT_EQ(test, datagrams_after(node, 1, 3), 1);
}

static void stream_stops_when_the_flow_is_full(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u32 sent, step;

	node->unlimited = false;
	grow_log(node, CLUSTER_WINDOW, cluster_value(node, 1, PAXOS_INLINE_MAX));
	cluster_tick(node, 1);
	pull(node, 3, STREAM, 1, CLUSTER_WINDOW);
	KUNIT_EXPECT_GT(test, datagrams_to(node, 3), 0);
	sent = datagrams_to(node, 3);
	for (step = 0; step < 4; step++)
		sent += datagrams_after(node, 0, 3);
	KUNIT_EXPECT_LE(test, sent, PAXOS_FLOW_INITIAL / PAXOS_INLINE_MAX);
}

/* Members that are far behind must not slow down the node's own work. */
static void stream_to_a_late_member_is_slow_while_voting(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);

	pull(node, 3, STREAM, 1, CLUSTER_WINDOW);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), BURST);
	KUNIT_EXPECT_LE(test, paxos_core_deadline(&node->core), node->core.now + 1);
	KUNIT_EXPECT_EQ(test, datagrams_after(node, 0, 3), 0);
	KUNIT_EXPECT_EQ(test, datagrams_after(node, 1, 3), A_MS);
	KUNIT_EXPECT_EQ(test, datagrams_after(node, 2, 3), 2 * A_MS);
}

static void late_members_share_the_rate_in_turns(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);
	u32 to_2 = 0, to_3 = 0, ms;

	pull(node, 3, STREAM, 1, CLUSTER_WINDOW);
	pull(node, 2, STREAM, 1, CLUSTER_WINDOW);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 2), 0);
	for (ms = 0; ms < 4; ms++) {
		to_2 += datagrams_after(node, 1, 2);
		to_3 += datagrams_to(node, 3);
	}
	KUNIT_EXPECT_EQ(test, to_2, 2 * A_MS);
	KUNIT_EXPECT_EQ(test, to_3, 2 * A_MS);
}

/* Otherwise a member could never catch up with a log that grows faster than the rate limit. */
static void late_members_get_twice_what_the_log_grows(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);
	u32 grown;

	pull(node, 3, STREAM, 1, CLUSTER_WINDOW);
	/* The time stands still, so the rate limit allows no further datagram. */
	for (grown = 1; grown <= 5; grown++) {
		grow_log(node, grown, node->value[0]);
		KUNIT_EXPECT_EQ(test, datagrams_after(node, 0, 3), 2 * grown / A_DATAGRAM);
	}
}

static void growth_before_the_first_stream_allows_no_burst(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);

	grow_log(node, DECIDED, node->value[0]);
	pull(node, 3, STREAM, 1, CLUSTER_WINDOW);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), BURST);
}

static void member_close_behind_is_served_at_once(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);

	pull(node, 3, STREAM, DECIDED - 59, DECIDED);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), 60 / A_DATAGRAM);
}

static void idle_node_serves_late_members_at_once(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);

	cluster_tick(node, node->core.now + 20);
	pull(node, 3, STREAM, 1, 60);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), 60 / A_DATAGRAM);
}

static void stream_to_a_deleted_member_ends(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);
	struct paxos_msg hello = { .type = PAXOS_WIRE_HELLO, .hello.state = PAXOS_STATE_LEARNING };
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER,
		.member = { .node = 9, .role = PAXOS_ROLE_LEARNER },
	};

	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	paxos_core_options(&node->core, &hello.hello.options);
	cluster_receive(node, 9, &hello);
	pull(node, 9, STREAM, 1, CLUSTER_WINDOW);
	KUNIT_ASSERT_EQ(test, datagrams_to(node, 9), BURST);
	pull(node, 3, STREAM, 1, CLUSTER_WINDOW);
	ev.type = PAXOS_EVENT_MEMBER_GONE;
	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_EQ(test, datagrams_after(node, 1, 3), A_MS);
	KUNIT_EXPECT_EQ(test, datagrams_after(node, 1, 3), A_MS);
	KUNIT_EXPECT_EQ(test, node->core.supplies.nodes, paxos_node_bit(3));
}

static void delayed_values_count_towards_the_limit_of_answers(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);
	struct paxos_peer *peer = paxos_core_peer(&node->core, 3);
	u64 spent;

	pull(node, 3, STREAM, 1, CLUSTER_WINDOW);
	spent = peer->spent;
	KUNIT_ASSERT_EQ(test, datagrams_after(node, 1, 3), A_MS);
	KUNIT_EXPECT_GT(test, peer->spent, spent + A_MS * A_DATAGRAM * LENGTH);
	peer->spent = U64_MAX / 2;
	KUNIT_EXPECT_EQ(test, datagrams_after(node, 1, 3), 0);
}

static void number_of_waiting_repairs_is_limited(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_LEARN, .learn = { .stream = STREAM, .wanted = U64_MAX },
	};
	u32 blocks = 2 * PAXOS_SUPPLY_A_NODE, block;
	enum paxos_reason reason = PAXOS_REASON_OK;
	u8 from;

	node->unlimited = false;
	grow_log(node, blocks * PAXOS_WIRE_PULL_BLOCK, cluster_value(node, 1, LENGTH));
	cluster_tick(node, 1);
	for (from = 2; from <= 3; from++) {
		for (block = 0; block < blocks; block++) {
			msg.learn.from = block * PAXOS_WIRE_PULL_BLOCK + 1;
			msg.learn.upto = (block + 1) * PAXOS_WIRE_PULL_BLOCK;
			reason = cluster_receive(node, from, &msg);
		}
		KUNIT_EXPECT_EQ(test, reason, PAXOS_REASON_RATE);
		KUNIT_EXPECT_EQ(test, node->core.supplies.n,
				from == 2 ? PAXOS_SUPPLY_A_NODE : PAXOS_SUPPLY_REPAIRS);
	}
}

/* A trimmed instance must not look like an instance that has no chosen value. P6, P22 */
static void answer_for_trimmed_instances_has_the_trim_point(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_TRIM, .trim = { .to = 4, .force = true } };
	const struct paxos_out *out;

	grow_log(node, 6, cluster_value(node, 1, 50));
	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	pull(node, 3, STREAM, 4, 6);
	KUNIT_ASSERT_EQ(test, datagrams_to(node, 3), 1);
	out = cluster_out(node, PAXOS_WIRE_VALUES, 0);
	KUNIT_EXPECT_EQ(test, out->msg.values.trim, 4);
	KUNIT_EXPECT_EQ(test, out->msg.values.prefix, 6);
	KUNIT_EXPECT_EQ(test, out->msg.n_entries, 0);
	KUNIT_EXPECT_TRUE(test, out->msg.values.last);
	pull(node, 3, STREAM + 1, 5, 6);
	KUNIT_ASSERT_EQ(test, datagrams_to(node, 3), 1);
	KUNIT_EXPECT_EQ(test, cluster_out(node, PAXOS_WIRE_VALUES, 0)->msg.n_entries, 2);
}

/* Release 0.8 sends such a LEARN after a start, until it has this node's FEATURES. P41 */
static void learn_without_a_stream_is_dropped(struct kunit *test)
{
	struct cluster_node *node = busy_node(test);

	KUNIT_EXPECT_EQ(test, pull(node, 3, 0, 1, 2), PAXOS_REASON_UNWANTED);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), 0);
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
	KUNIT_EXPECT_EQ(test, pull(node, 3, STREAM, 1, 2), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, datagrams_to(node, 3), 1);
}

static struct kunit_case supply_cases[] = {
	KUNIT_CASE(stream_has_each_chosen_value_once_and_in_order),
	KUNIT_CASE(stream_waits_for_instances_that_the_source_lacks),
	KUNIT_CASE(stream_stops_when_the_flow_is_full),
	KUNIT_CASE(stream_to_a_late_member_is_slow_while_voting),
	KUNIT_CASE(late_members_share_the_rate_in_turns),
	KUNIT_CASE(late_members_get_twice_what_the_log_grows),
	KUNIT_CASE(growth_before_the_first_stream_allows_no_burst),
	KUNIT_CASE(member_close_behind_is_served_at_once),
	KUNIT_CASE(idle_node_serves_late_members_at_once),
	KUNIT_CASE(stream_to_a_deleted_member_ends),
	KUNIT_CASE(delayed_values_count_towards_the_limit_of_answers),
	KUNIT_CASE(number_of_waiting_repairs_is_limited),
	KUNIT_CASE(answer_for_trimmed_instances_has_the_trim_point),
	KUNIT_CASE(learn_without_a_stream_is_dropped),
	{}
};

static struct kunit_suite supply_suite = {
	.name = "paxos_supply",
	.exit = cluster_exit,
	.test_cases = supply_cases,
};

kunit_test_suite(supply_suite);
