// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of catching up: which instances the node requests, which member it asks, and what
 * it does without an answer.
 */

#include "cluster.h"

#define MANY	1000	/* more instances than one LEARN can ask for */

/* Return the nth LEARN that the node sent in its last step. */
static struct paxos_out *learn(struct cluster_node *node, unsigned int nth)
{
	return cluster_out(node, PAXOS_WIRE_LEARN, nth);
}

static unsigned int n_learns(struct cluster_node *node)
{
	return cluster_outs(node, PAXOS_WIRE_LEARN);
}

/* Expect that the last step has asked node @to for a stream of the instances @from to @upto. */
static void expect_learn(struct cluster_node *node, u8 to, u64 from, u64 upto)
{
	const struct paxos_out *out = learn(node, 0);
	struct kunit *test = node->test;

	KUNIT_ASSERT_EQ(test, n_learns(node), 1);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(to));
	KUNIT_EXPECT_EQ(test, out->msg.learn.from, from);
	KUNIT_EXPECT_EQ(test, out->msg.learn.upto, upto);
	KUNIT_EXPECT_NE(test, out->msg.learn.stream, 0);
	KUNIT_EXPECT_EQ(test, out->msg.learn.wanted, 0);
}

static void receive_hello(struct cluster_node *node, u8 from, u64 prefix, u64 trim)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HELLO,
		.hello = { .prefix = prefix, .trim = trim, .state = PAXOS_STATE_VOTING },
	};

	paxos_core_options(&node->core, &msg.hello.options);
	msg.hello.highest = node->core.highest_seen;
	cluster_receive(node, from, &msg);
}

/* Deliver a datagram of the node's stream, with @value in @n instances from @first on. */
static enum paxos_reason receive_stream(struct cluster_node *node, struct paxos_value *value,
					u64 first, u16 n)
{
	struct paxos_entry *entry = kunit_kcalloc(node->test, n, sizeof(*entry), GFP_KERNEL);
	u8 *bytes = kunit_kmalloc(node->test, PAXOS_INLINE_MAX, GFP_KERNEL);
	const struct paxos_pull *pull = &node->core.catchup.pull;
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_VALUES,
		.n_entries = n,
		.entry = entry,
		.values = { .prefix = first + n - 1, .asked = pull->stream, .stream = true },
	};
	u16 i;

	KUNIT_ASSERT_NOT_NULL(node->test, entry);
	KUNIT_ASSERT_NOT_NULL(node->test, bytes);
	for (i = 0; i < n; i++) {
		cluster_entry(&entry[i], first + i, value, bytes);
		entry[i].chosen = true;
	}
	return cluster_receive(node, pull->source, &msg);
}

/* Get the time at which the stream counts as lost. Early requests for one value may precede it. */
static u64 timeout_at(const struct cluster_node *node)
{
	return node->core.catchup.pull.retry_at;
}

static void time_out(struct cluster_node *node)
{
	KUNIT_EXPECT_LE(node->test, paxos_catchup_deadline(&node->core), timeout_at(node));
	cluster_tick(node, timeout_at(node));
}

/* Make a node that has enough memory for many values. */
static struct cluster_node *new_node_with_memory(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	cluster_give(test, &node->pool, PAXOS_CHUNK_SMALL, MANY / 4);
	return node;
}

/* Make a node with enough memory, and tell it that node 2 has the decided prefix @prefix. */
static struct cluster_node *new_late_node(struct kunit *test, u64 prefix)
{
	struct cluster_node *node = new_node_with_memory(test);

	receive_hello(node, 2, prefix, 0);
	return node;
}

/* Leave the node @n free chunks of a class, and do not refill its pool. */
static void starve(struct cluster_node *node, enum paxos_chunk_class class, u32 n)
{
	node->starved = true;
	while (node->pool.n_free[class] > n)
		KUNIT_ASSERT_NOT_NULL(node->test, paxos_pool_reclaim(&node->pool, class));
}

static void refill(struct cluster_node *node)
{
	enum paxos_chunk_class class;

	for (class = 0; class < PAXOS_CHUNK_CLASSES; class++)
		cluster_give(node->test, &node->pool, class, paxos_pool_wants(&node->pool, class));
}

/* The log has no room above the window, so the stream goes on as the values come. P5, P20 */
static void requests_end_at_the_window(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, MANY);

	expect_learn(node, 2, 1, CLUSTER_WINDOW);
	node->core.now++;
	receive_stream(node, cluster_value(node, 1, 50), 1, 10);
	expect_learn(node, 2, 11, 10 + CLUSTER_WINDOW);
}

static void complete_answer_ends_the_requests(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 10);

	expect_learn(node, 2, 1, 10);
	receive_stream(node, cluster_value(node, 1, 50), 1, 10);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), U64_MAX);
}

/* A later datagram shows which instances were lost, unless it has only overtaken them. */
static void lost_part_of_a_stream_is_requested_again(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 50);
	struct paxos_value *v = cluster_value(node, 1, 50);
	const u64 ten = BIT_ULL(10) - 1;

	receive_stream(node, v, 1, 10);
	receive_stream(node, v, 21, 10);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), 1);
	cluster_tick(node, 1);
	KUNIT_ASSERT_EQ(test, n_learns(node), 1);
	KUNIT_EXPECT_EQ(test, learn(node, 0)->msg.learn.from, 1);
	KUNIT_EXPECT_EQ(test, learn(node, 0)->msg.learn.wanted, ten << 10);
	KUNIT_EXPECT_TRUE(test, learn(node, 0)->msg.learn.lost);
	/* The same datagram again causes no second request. */
	receive_stream(node, v, 21, 10);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	receive_stream(node, v, 41, 10);
	cluster_tick(node, 2);
	KUNIT_ASSERT_EQ(test, n_learns(node), 1);
	KUNIT_EXPECT_EQ(test, learn(node, 0)->msg.learn.wanted, ten << 30);
}

/* If the node asked again at once, requests and useless answers could alternate for ever. P34 */
static void useless_answer_is_not_requested_again_at_once(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 10);
	struct paxos_value *v = cluster_value(node, 1, 50);

	receive_hello(node, 3, 10, 0);
	v->id.digest++;
	KUNIT_EXPECT_EQ(test, receive_stream(node, v, 1, 10), PAXOS_REASON_DIGEST);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	KUNIT_EXPECT_GT(test, paxos_catchup_deadline(&node->core), node->core.now);
	/* The source would send the same damaged bytes again. */
	KUNIT_ASSERT_NOT_NULL(test, cluster_out(node, PAXOS_WIRE_FETCH, 0));
	KUNIT_EXPECT_EQ(test, cluster_out(node, PAXOS_WIRE_FETCH, 0)->to, paxos_node_bit(3));
	time_out(node);
	KUNIT_ASSERT_NOT_NULL(test, learn(node, 0));
	KUNIT_EXPECT_EQ(test, learn(node, 0)->to, paxos_node_bit(3));
}

/*
 * The log has no room for the values of a stream. The node must then wait before it sends another
 * LEARN, even though it lacks more instances and still has memory for shorter values. P34
 */
static void values_for_a_full_log_are_not_requested_again_at_once(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 400);

	refill(node);
	starve(node, PAXOS_CHUNK_MIDDLE, 0);
	node->pool.limit = node->pool.given;
	receive_hello(node, 2, MANY, 0);
	KUNIT_EXPECT_EQ(test, receive_stream(node, v, 1, 2), PAXOS_REASON_FULL);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, timeout_at(node) - 1);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	time_out(node);
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
}

/* A member that names a value again and again, and never sends it, is of no use. P34 */
static void value_that_is_being_fetched_is_no_news(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_entry entry;
	const struct paxos_msg msg = { .type = PAXOS_WIRE_VALUES, .n_entries = 1, .entry = &entry };

	cluster_entry(&entry, 1, cluster_value(node, 1, 2000), NULL);
	entry.chosen = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
}

/* On a short path, short values would come faster than the pool is refilled. P36 */
static void requests_are_limited_by_free_memory(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 1);

	receive_stream(node, cluster_value(node, 1, 50), 1, 1);
	starve(node, PAXOS_CHUNK_SMALL, 5);
	receive_hello(node, 2, MANY, 0);
	expect_learn(node, 2, 2, 7);
}

static void node_waits_for_memory_after_a_value_found_none(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 20);
	struct paxos_value *v = cluster_value(node, 1, 50);

	starve(node, PAXOS_CHUNK_SMALL, 5);
	/* There is memory for five of these six values. */
	KUNIT_EXPECT_EQ(test, receive_stream(node, v, 1, 6), PAXOS_REASON_POOL_EMPTY);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 5);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, 1);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	/* The node waits for more memory, but only for a limited time. */
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), PAXOS_RETRY_MS);
	refill(node);
	cluster_tick(node, 1);
	expect_learn(node, 2, 6, 20);
}

/* Each timeout would otherwise put another window of values on a path that delivers none. P36 */
static void few_values_are_requested_after_silence(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 40);

	time_out(node);
	expect_learn(node, 2, 1, PAXOS_PULL_CAUTIOUS);
	receive_stream(node, cluster_value(node, 1, 50), 1, PAXOS_PULL_CAUTIOUS);
	expect_learn(node, 2, PAXOS_PULL_CAUTIOUS + 1, 40);
}

static void set_short_timeouts(struct kunit *test, struct cluster_node *node)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_TIMING,
		.timing = { .heartbeat = 1, .timeout_min = 5, .timeout_max = 10 },
	};

	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
}

/*
 * An operator sets a short election timeout only if the network is fast. On such a network, the
 * node can also repeat a request sooner.
 */
static void shorter_election_timeout_shortens_the_first_retry(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);

	set_short_timeouts(test, node);
	receive_hello(node, 2, 3, 0);
	expect_learn(node, 2, 1, 3);
	cluster_tick(node, 4);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, 5);
	expect_learn(node, 2, 1, 3);
	cluster_tick(node, 14);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, 15);
	expect_learn(node, 2, 1, 3);
}

/*
 * The node must not mistake a slow member for a silent one. So before it leaves a stream, it waits
 * twice as long as the first datagram took.
 */
static void retry_time_follows_the_time_of_the_first_answer(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);
	struct paxos_value *v = cluster_value(node, 5, 1);

	set_short_timeouts(test, node);
	receive_hello(node, 2, MANY, 0);
	cluster_tick(node, 4);
	receive_stream(node, v, 1, 2);
	KUNIT_EXPECT_EQ(test, timeout_at(node), 4 + 2 * 4);
	/* The next stream answers at once. The retry time does not fall below the timeout. */
	time_out(node);
	receive_stream(node, v, 3, 2);
	KUNIT_EXPECT_EQ(test, timeout_at(node), node->core.now + 5);
	/* Nor does it exceed PAXOS_RETRY_MAX_MS. */
	time_out(node);
	node->core.now = 2000;
	receive_stream(node, v, 5, 2);
	KUNIT_EXPECT_EQ(test, timeout_at(node), 2000 + PAXOS_RETRY_MAX_MS);
}

/* The time between two requests grows until it reaches a limit. P38 */
static void silent_member_is_replaced_by_another(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 now = 0, gap = 0, asked[2] = { };
	int i;

	receive_hello(node, 2, 10, 0);
	receive_hello(node, 3, 10, 0);
	for (i = 0; i < 12; i++) {
		u64 next = paxos_catchup_deadline(&node->core);
		struct paxos_out *out;

		KUNIT_ASSERT_GT(test, next, now);
		KUNIT_EXPECT_GE(test, next - now, min_t(u64, gap, PAXOS_RETRY_MAX_MS));
		KUNIT_EXPECT_LE(test, next - now, PAXOS_RETRY_MAX_MS);
		gap = next - now;
		receive_hello(node, 2, 10, 0);
		receive_hello(node, 3, 10, 0);
		cluster_tick(node, next - 1);
		KUNIT_EXPECT_EQ(test, n_learns(node), 0);
		now = next;
		cluster_tick(node, now);
		out = learn(node, 0);
		KUNIT_ASSERT_NOT_NULL(test, out);
		asked[out->to == paxos_node_bit(3)]++;
	}
	KUNIT_EXPECT_EQ(test, gap, PAXOS_RETRY_MAX_MS);
	KUNIT_EXPECT_EQ(test, asked[0], 6);
	KUNIT_EXPECT_EQ(test, asked[1], 6);
}

/*
 * After a partial answer, the node asks the same member again. It turns to another member only if
 * that second request gets no answer at all.
 */
static void member_that_answered_in_part_is_asked_again(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 40);

	receive_hello(node, 3, 40, 0);
	receive_stream(node, cluster_value(node, 1, 50), 1, 10);
	time_out(node);
	expect_learn(node, 2, 11, 40);
	time_out(node);
	expect_learn(node, 3, 11, 10 + PAXOS_PULL_CAUTIOUS);
}

/* A long stream would delay the other work of the leader. */
static void long_gap_is_not_requested_from_the_leader(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);

	node->core.highest_seen = paxos_ballot_make(4, 2, true);
	receive_hello(node, 2, MANY, 0);
	expect_learn(node, 2, 1, CLUSTER_WINDOW);
	receive_hello(node, 3, MANY, 0);
	expect_learn(node, 3, 1, CLUSTER_WINDOW);
	/* Node 3 does not answer, so the node asks the leader after all. */
	time_out(node);
	expect_learn(node, 2, 1, PAXOS_PULL_CAUTIOUS);
}

/* The node sends no LEARN to the deleted member. It asks another member instead. */
static void stream_begins_again_when_the_source_notices_a_restart(struct kunit *test)
{
	struct paxos_msg question = { .type = PAXOS_WIRE_FEATURES, .features.nonce = 7 };
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u32 stream;

	receive_hello(node, 2, 10, 0);
	expect_learn(node, 2, 1, 10);
	stream = learn(node, 0)->msg.learn.stream;
	cluster_receive(node, 3, &question);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_receive(node, 2, &question);
	expect_learn(node, 2, 1, 10);
	KUNIT_EXPECT_NE(test, learn(node, 0)->msg.learn.stream, stream);
	KUNIT_EXPECT_FALSE(test, learn(node, 0)->msg.learn.lost);
}

static void deleted_member_is_not_asked(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER,
		.member = { .node = 9, .role = PAXOS_ROLE_LEARNER },
	};
	unsigned int i, n;

	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	receive_hello(node, 9, 10, 0);
	expect_learn(node, 9, 1, 10);
	ev.type = PAXOS_EVENT_MEMBER_GONE;
	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	n = n_learns(node);
	for (i = 1; i <= 3; i++) {
		cluster_tick(node, i * PAXOS_RETRY_MAX_MS);
		n += n_learns(node);
	}
	KUNIT_EXPECT_EQ(test, n, 0);
	receive_hello(node, 3, 10, 0);
	expect_learn(node, 3, 1, 10);
}

/*
 * Only node 2 has the instances, but node 2 is down. Node 3 has trimmed them. The node asks node 3
 * anyway, because node 3 can answer with its trim point.
 */
static void member_that_trimmed_is_asked_if_no_other_has_the_instances(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 10);

	time_out(node);
	cluster_tick(node, PAXOS_SILENT_MS + 1000);
	receive_hello(node, 3, 10, 6);
	time_out(node);
	expect_learn(node, 3, 1, PAXOS_PULL_CAUTIOUS);
}

/* P22 */
static void instances_trimmed_at_one_member_are_requested_from_another(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 10);
	const struct paxos_msg none = {
		.type = PAXOS_WIRE_VALUES,
		.values = {
			.prefix = 10, .trim = 4, .asked = node->core.catchup.pull.stream,
			.stream = true, .last = true,
		},
	};

	expect_learn(node, 2, 1, 10);
	receive_hello(node, 3, 10, 0);
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &none), PAXOS_REASON_TRIMMED);
	expect_learn(node, 3, 1, 10);
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
}

/* Instance numbers must not wrap around. */
static void requests_end_at_the_last_instance(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);

	paxos_log_skip(&node->core.log, U64_MAX - 9, 0);
	receive_hello(node, 3, U64_MAX - 1, U64_MAX - 9);
	expect_learn(node, 3, U64_MAX - 8, U64_MAX - 1);
}

static struct kunit_case catchup_cases[] = {
	KUNIT_CASE(requests_end_at_the_window),
	KUNIT_CASE(complete_answer_ends_the_requests),
	KUNIT_CASE(lost_part_of_a_stream_is_requested_again),
	KUNIT_CASE(useless_answer_is_not_requested_again_at_once),
	KUNIT_CASE(values_for_a_full_log_are_not_requested_again_at_once),
	KUNIT_CASE(value_that_is_being_fetched_is_no_news),
	KUNIT_CASE(requests_are_limited_by_free_memory),
	KUNIT_CASE(node_waits_for_memory_after_a_value_found_none),
	KUNIT_CASE(few_values_are_requested_after_silence),
	KUNIT_CASE(shorter_election_timeout_shortens_the_first_retry),
	KUNIT_CASE(retry_time_follows_the_time_of_the_first_answer),
	KUNIT_CASE(silent_member_is_replaced_by_another),
	KUNIT_CASE(member_that_answered_in_part_is_asked_again),
	KUNIT_CASE(long_gap_is_not_requested_from_the_leader),
	KUNIT_CASE(stream_begins_again_when_the_source_notices_a_restart),
	KUNIT_CASE(deleted_member_is_not_asked),
	KUNIT_CASE(member_that_trimmed_is_asked_if_no_other_has_the_instances),
	KUNIT_CASE(instances_trimmed_at_one_member_are_requested_from_another),
	KUNIT_CASE(requests_end_at_the_last_instance),
	{}
};

static struct kunit_suite catchup_suite = {
	.name = "paxos_catchup",
	.exit = cluster_exit,
	.test_cases = catchup_cases,
};

kunit_test_suite(catchup_suite);
