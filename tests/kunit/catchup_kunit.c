// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of catching up: which instances the node requests, which member it asks, and what
 * it does without an answer.
 */

#include "cluster.h"

#define MANY	1000	/* more instances than all LEARNs in flight can ask for */
#define MANY_OPEN	1024	/* a window with room for MANY instances */

/*
 * Return the nth LEARN that the node sent in its last step. A LEARN asks a member for the decided
 * values of a range of instances.
 */
static struct paxos_out *learn(struct cluster_node *node, unsigned int nth)
{
	return cluster_out(node, PAXOS_WIRE_LEARN, nth);
}

static unsigned int n_learns(struct cluster_node *node)
{
	return cluster_outs(node, PAXOS_WIRE_LEARN);
}

static void expect_learn(struct kunit *test, struct cluster_node *node, unsigned int nth, u8 to,
			 u64 from, u64 upto)
{
	struct paxos_out *out = learn(node, nth);

	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(to));
	KUNIT_EXPECT_EQ(test, out->msg.learn.from, from);
	KUNIT_EXPECT_EQ(test, out->msg.learn.upto, upto);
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

/* One datagram of the answer to a LEARN. @asked is the first instance that the LEARN asked for. */
struct answer {
	u8 from;
	u64 asked;
	u64 first;
	u16 n;
	bool last;
	u64 prefix;
	u64 trim;
};

static enum paxos_reason receive_answer(struct kunit *test, struct cluster_node *node,
					struct paxos_value *value, struct answer a)
{
	struct paxos_entry *entry = kunit_kcalloc(test, a.n + 1, sizeof(*entry), GFP_KERNEL);
	u8 *bytes = kunit_kmalloc(test, PAXOS_INLINE_MAX, GFP_KERNEL);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_VALUES,
		.n_entries = a.n,
		.entry = entry,
		.values = {
			.prefix = a.prefix ? a.prefix : MANY,
			.trim = a.trim,
			.asked = (u32)a.asked,
			.last = a.last,
		},
	};
	u16 i;

	KUNIT_ASSERT_NOT_NULL(test, entry);
	KUNIT_ASSERT_NOT_NULL(test, bytes);
	for (i = 0; i < a.n; i++) {
		if (value->length <= PAXOS_INLINE_MAX) {
			cluster_entry(&entry[i], a.first + i, value, bytes);
		} else {
			entry[i].instance = a.first + i;
			entry[i].id = value->id;
			entry[i].length = value->length;
			entry[i].kind = value->kind;
		}
		entry[i].chosen = true;
	}
	return cluster_receive(node, a.from ? a.from : 2, &msg);
}

/* Deliver an answer that fits in one datagram. The LEARN and the answer both begin at @first. */
static enum paxos_reason receive_whole_answer(struct kunit *test, struct cluster_node *node,
					      struct paxos_value *value, u64 first, u16 n)
{
	const struct answer a = { .asked = first, .first = first, .n = n, .last = true };

	return receive_answer(test, node, value, a);
}

/* Make a node that has a large window, and has enough memory for many values. */
static struct cluster_node *new_node_with_memory(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	node->core.log.window = MANY_OPEN;
	cluster_give(test, &node->pool, PAXOS_CHUNK_SMALL, MANY);
	cluster_give(test, &node->pool, PAXOS_CHUNK_MIDDLE, MANY / 10);
	cluster_give(test, &node->pool, PAXOS_CHUNK_PAGE, MANY / 10);
	return node;
}

/* Make a node with enough memory, and tell it that node 2 has the decided prefix @prefix. */
static struct cluster_node *new_late_node(struct kunit *test, u64 prefix)
{
	struct cluster_node *node = new_node_with_memory(test);

	receive_hello(node, 2, prefix, 0);
	return node;
}

/* The next range is requested as soon as the previous range is complete. P20 */
static void long_gap_is_requested_in_ranges(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, PAXOS_LEARN_MAX + 4);
	struct paxos_value *v = cluster_value(node, 1, 50);
	const u16 half = PAXOS_LEARN_MAX / 2;

	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
	expect_learn(test, node, 0, 2, 1, PAXOS_LEARN_MAX);
	receive_answer(test, node, v, (struct answer){ .asked = 1, .first = 1, .n = half });
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	/* These values are not the answer to any LEARN, but they still complete the range. */
	receive_answer(test, node, v, (struct answer){ .first = half + 1, .n = half });
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
	expect_learn(test, node, 0, 2, PAXOS_LEARN_MAX + 1, 2 * PAXOS_LEARN_MAX);
}

static void complete_answer_ends_the_requests(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 10);
	const struct answer all = { .asked = 1, .first = 1, .n = 10, .last = true, .prefix = 10 };

	expect_learn(test, node, 0, 2, 1, 10);
	receive_answer(test, node, cluster_value(node, 1, 50), all);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), U64_MAX);
}

/* After the first complete answer, PAXOS_LEARN_REQUESTS requests are in flight. */
static void complete_answer_allows_several_requests(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, MANY);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 first = 1, next = PAXOS_LEARN_MAX + 1;
	unsigned int i, under_way = 1;

	for (i = 0; i < 6; i++) {
		receive_whole_answer(test, node, v, first, PAXOS_LEARN_MAX);
		first += PAXOS_LEARN_MAX;
		under_way += n_learns(node) - 1;
		for (; n_learns(node) && next <= learn(node, n_learns(node) - 1)->msg.learn.from;
		     next += PAXOS_LEARN_MAX)
			;
		KUNIT_EXPECT_EQ(test, under_way, PAXOS_LEARN_REQUESTS);
		KUNIT_EXPECT_EQ(test, next, first + under_way * PAXOS_LEARN_MAX);
	}
}

/* The last datagram of an answer shows which instances were lost. */
static void lost_part_of_an_answer_is_requested_again(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, PAXOS_LEARN_MAX);
	struct paxos_value *v = cluster_value(node, 1, 50);
	const struct answer some = { .asked = 1, .first = 1, .n = 10, .prefix = PAXOS_LEARN_MAX };
	struct answer a = some;

	receive_answer(test, node, v, a);
	a.first = 31;
	receive_answer(test, node, v, a);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	a.first = 71;
	a.last = true;
	receive_answer(test, node, v, a);
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
	expect_learn(test, node, 0, 2, 11, 30);
	/* The same datagram again causes no second request. */
	receive_answer(test, node, v, a);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	a.asked = 11;
	a.first = 11;
	a.n = 20;
	receive_answer(test, node, v, a);
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
	expect_learn(test, node, 0, 2, 41, 70);
}

/*
 * An answer has a limited number of datagrams, so it may end before the requested range does. The
 * node then requests the rest of the range at once.
 */
static void rest_of_a_range_is_requested_after_a_short_answer(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, PAXOS_LEARN_MAX);
	struct paxos_value *v = cluster_value(node, 1, 1000);
	const u64 upto = learn(node, 0)->msg.learn.upto;

	receive_answer(test, node, v, (struct answer){ .asked = 1, .first = 1, .n = 1 });
	receive_answer(test, node, v,
		       (struct answer){ .asked = 1, .first = 2, .n = 1, .last = true });
	expect_learn(test, node, 0, 2, 3, upto);
}

/* If the node asked again at once, requests and useless answers could alternate for ever. P34 */
static void useless_answer_is_not_requested_again_at_once(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, PAXOS_LEARN_MAX);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 deadline = paxos_catchup_deadline(&node->core);

	v->id.digest++;
	KUNIT_EXPECT_EQ(test, receive_whole_answer(test, node, v, 1, 10), PAXOS_REASON_DIGEST);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	KUNIT_EXPECT_GE(test, paxos_catchup_deadline(&node->core), deadline);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	/*
	 * The LEARN asks only for instance 1, because the node has already asked node 3 for the
	 * other damaged values.
	 */
	expect_learn(test, node, 0, 2, 1, 1);
}

/*
 * The log has no room for the values of an answer. The node must then wait before it sends another
 * LEARN, even though it lacks more instances and still has memory for shorter values. P34
 */
static void values_for_a_full_log_are_not_requested_again_at_once(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 400);
	struct paxos_pool *pool = &node->pool;
	u64 deadline;

	node->core.log.window = MANY_OPEN;
	node->starved = true;
	cluster_give(test, pool, PAXOS_CHUNK_SMALL, PAXOS_LEARN_MAX);
	while (pool->n_free[PAXOS_CHUNK_MIDDLE])
		KUNIT_ASSERT_NOT_NULL(test, paxos_pool_reclaim(pool, PAXOS_CHUNK_MIDDLE));
	while (pool->n_free[PAXOS_CHUNK_SMALL] >= PAXOS_LEARN_MAX)
		KUNIT_ASSERT_NOT_NULL(test, paxos_pool_reclaim(pool, PAXOS_CHUNK_SMALL));
	pool->limit = pool->given;
	receive_hello(node, 2, MANY, 0);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	KUNIT_ASSERT_EQ(test, n_learns(node), 1);
	/* Allow several requests, as a complete answer would. */
	node->core.catchup.several = true;
	cluster_tick(node, node->core.now);
	deadline = paxos_catchup_deadline(&node->core);
	KUNIT_EXPECT_EQ(test, receive_whole_answer(test, node, v, 1, 2), PAXOS_REASON_FULL);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	/* The next step sends no request either. */
	cluster_tick(node, node->core.now);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, max(deadline, paxos_catchup_deadline(&node->core)));
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
}

/*
 * The second answer names two long values. The node is already fetching the first value, and has no
 * memory for the second value. So the answer brings no progress, and the node must not repeat its
 * LEARN at once. P34
 */
static void value_that_is_being_fetched_is_not_requested_again(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 2);
	struct paxos_value *v = cluster_value(node, 1, 2000);
	struct paxos_pool *pool = &node->pool;
	const struct answer a = { .asked = 1, .first = 1, .n = 2, .last = true };
	int class;

	KUNIT_EXPECT_EQ(test, receive_whole_answer(test, node, v, 1, 1), PAXOS_REASON_OK);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	expect_learn(test, node, 0, 2, 1, 2);
	node->starved = true;
	for (class = 0; class < PAXOS_CHUNK_CLASSES; class++)
		while (pool->n_free[class])
			KUNIT_ASSERT_NOT_NULL(test, paxos_pool_reclaim(pool, class));
	pool->limit = pool->given;
	KUNIT_EXPECT_EQ(test, receive_answer(test, node, v, a), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, node->core.now);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
}

/*
 * If a member answers a later LEARN first, the node assumes that the answer to the earlier LEARN is
 * lost.
 */
static void overtaken_answer_counts_as_lost(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, MANY);
	struct paxos_value *v = cluster_value(node, 1, 50);
	const u16 all = PAXOS_LEARN_MAX;

	receive_whole_answer(test, node, v, 1, all);
	KUNIT_ASSERT_EQ(test, n_learns(node), PAXOS_LEARN_REQUESTS);
	expect_learn(test, node, 0, 2, all + 1, 2 * all);
	expect_learn(test, node, 1, 2, 2 * all + 1, 3 * all);
	receive_whole_answer(test, node, v, 2 * all + 1, all);
	expect_learn(test, node, 0, 2, all + 1, 2 * all);
	/* The other request takes the place of the one that was answered. */
	KUNIT_EXPECT_EQ(test, n_learns(node), 2);
	expect_learn(test, node, 1, 2, 5 * all + 1, 6 * all);
}

/* The log has no room above the window. P5 */
static void requests_end_at_the_window(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);

	node->core.log.window = CLUSTER_WINDOW;
	receive_hello(node, 2, MANY, 0);
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
	expect_learn(test, node, 0, 2, 1, CLUSTER_WINDOW);
}

/* P36 */
static void requests_are_limited_by_free_memory(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	struct paxos_pool *pool = &node->pool;
	u32 n;

	node->core.log.window = MANY_OPEN;
	node->starved = true;
	while (pool->n_free[PAXOS_CHUNK_SMALL] > 5)
		KUNIT_ASSERT_NOT_NULL(test, paxos_pool_reclaim(pool, PAXOS_CHUNK_SMALL));
	receive_hello(node, 2, MANY, 0);
	/* The node waits for more memory, but only for a limited time. */
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	expect_learn(test, node, 0, 2, 1, 5);
	receive_whole_answer(test, node, v, 1, 5);
	expect_learn(test, node, 0, 2, 6, 6);
	KUNIT_EXPECT_EQ(test, receive_whole_answer(test, node, v, 6, 1), PAXOS_REASON_POOL_EMPTY);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	KUNIT_EXPECT_GT(test, paxos_catchup_deadline(&node->core), node->core.now);
	for (n = 0; n < PAXOS_CHUNK_CLASSES; n++)
		cluster_give(test, pool, n, paxos_pool_wants(pool, n));
	cluster_tick(node, node->core.now);
	expect_learn(test, node, 0, 2, 6, 6);
}

/* The node starts to wait for memory at the moment when it first fails to allocate a value. */
static void node_waits_for_memory_after_a_value_found_none(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);

	node->core.log.window = MANY_OPEN;
	node->starved = true;
	while (node->pool.n_free[PAXOS_CHUNK_SMALL] > 5)
		KUNIT_ASSERT_NOT_NULL(test, paxos_pool_reclaim(&node->pool, PAXOS_CHUNK_SMALL));
	cluster_tick(node, 1000);
	receive_hello(node, 2, 5, 0);
	expect_learn(test, node, 0, 2, 1, 5);
	receive_hello(node, 2, MANY, 0);
	/* There is memory for five of these six values. */
	receive_whole_answer(test, node, v, 1, 6);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 5);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), 1000 + PAXOS_RETRY_MS);
}

/*
 * At most PAXOS_FETCH_MAX long values are fetched at the same time. The node fetches the values of
 * the lowest instances first.
 */
static void few_long_values_are_fetched_at_once(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 40);
	struct paxos_value *v = cluster_value(node, 1, 2000);
	unsigned int i;

	receive_answer(test, node, v, (struct answer){ .asked = 1, .first = 1, .n = 20 });
	receive_answer(test, node, v,
		       (struct answer){ .asked = 1, .first = 21, .n = 20, .last = true });
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	for (i = 1; i <= 40; i++) {
		struct paxos_slot *slot = paxos_log_find(&node->core.log, i);

		KUNIT_EXPECT_EQ(test, slot && slot->reassembly.flags, i <= PAXOS_FETCH_MAX);
	}
	/* When one value is complete, the node fetches one more. */
	for (i = 0; i < 2; i++) {
		struct paxos_entry entry = {
			.instance = 1,
			.ballot = PAXOS_BALLOT_CHOSEN,
			.id = v->id,
			.length = v->length,
			.kind = v->kind,
			.carried = true,
			.bytes = paxos_value_fragment(v, i),
		};
		struct paxos_msg msg = {
			.type = PAXOS_WIRE_FRAGMENT,
			.n_entries = 1,
			.entry = &entry,
			.fragment.index = (u8)i,
		};

		KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	}
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 1);
	expect_learn(test, node, 0, 2, PAXOS_FETCH_MAX + 1, PAXOS_FETCH_MAX + 1);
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
	receive_hello(node, 2, 10, 0);
	expect_learn(test, node, 0, 2, 1, 10);
	cluster_tick(node, 4);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, 5);
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
	cluster_tick(node, 14);
	KUNIT_EXPECT_EQ(test, n_learns(node), 0);
	cluster_tick(node, 15);
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
}

/*
 * The node must not mistake a slow member for a silent one. So before it repeats a request, it
 * waits twice as long as the last answer took.
 */
static void retry_time_follows_the_time_of_the_last_answer(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);
	struct paxos_value *v = cluster_value(node, 5, 1);
	struct answer a = { .asked = 1, .first = 1, .n = 10, .last = true };

	set_short_timeouts(test, node);
	receive_hello(node, 2, MANY, 0);
	expect_learn(test, node, 0, 2, 1, PAXOS_LEARN_MAX);
	cluster_tick(node, 5);
	expect_learn(test, node, 0, 2, 1, PAXOS_LEARN_MAX);
	cluster_tick(node, 8);
	/* The answer took 8 ms, measured from the first request and not from its repetition. */
	receive_answer(test, node, v, a);
	expect_learn(test, node, 0, 2, 11, PAXOS_LEARN_MAX);
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), 8 + 2 * 8);
	cluster_tick(node, 10);
	a = (struct answer){ .asked = 11, .first = 11, .n = 10, .last = true };
	receive_answer(test, node, v, a);
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), 10 + 5);
	/* The retry time does not exceed PAXOS_RETRY_MAX_MS. */
	cluster_tick(node, 10 + 5);
	cluster_tick(node, 2000);
	a = (struct answer){ .asked = 21, .first = 21, .n = 10, .last = true };
	receive_answer(test, node, v, a);
	KUNIT_EXPECT_EQ(test, paxos_catchup_deadline(&node->core), 2000 + PAXOS_RETRY_MAX_MS);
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
	struct cluster_node *node = new_late_node(test, PAXOS_LEARN_MAX);
	struct paxos_value *v = cluster_value(node, 1, 50);

	receive_hello(node, 3, PAXOS_LEARN_MAX, 0);
	receive_answer(test, node, v, (struct answer){ .asked = 1, .first = 1, .n = 10 });
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	expect_learn(test, node, 0, 2, 11, PAXOS_LEARN_MAX);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	expect_learn(test, node, 0, 3, 11, PAXOS_LEARN_MAX);
}

/* A long answer would delay the other work of the leader. */
static void long_gap_is_not_requested_from_the_leader(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);
	struct paxos_value *v = cluster_value(node, 1, 50);

	node->core.highest_seen = paxos_ballot_make(4, 2, true);
	receive_hello(node, 2, 1, 0);
	expect_learn(test, node, 0, 2, 1, 1);
	receive_hello(node, 3, MANY, 0);
	receive_hello(node, 2, MANY, 0);
	receive_whole_answer(test, node, v, 1, 1);
	KUNIT_ASSERT_NOT_NULL(test, learn(node, 0));
	KUNIT_EXPECT_EQ(test, learn(node, 0)->to, paxos_node_bit(3));
	/* Node 3 does not answer, so the node asks the leader after all. */
	receive_hello(node, 2, MANY, 0);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	KUNIT_ASSERT_NOT_NULL(test, learn(node, 0));
	KUNIT_EXPECT_EQ(test, learn(node, 0)->to, paxos_node_bit(2));
}

/* The node sends no LEARN to the deleted member. It asks another member instead. */
static void deleted_member_is_not_asked(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER,
		.member = { .node = 9, .role = PAXOS_ROLE_LEARNER },
	};
	unsigned int i, n = 0;

	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	receive_hello(node, 9, 10, 0);
	expect_learn(test, node, 0, 9, 1, 10);
	ev.type = PAXOS_EVENT_MEMBER_GONE;
	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	for (i = 0; i < 3; i++) {
		cluster_tick(node, paxos_catchup_deadline(&node->core));
		n += n_learns(node);
	}
	KUNIT_EXPECT_EQ(test, n, 0);
	receive_hello(node, 3, 10, 0);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	expect_learn(test, node, 0, 3, 1, 10);
}

/*
 * Only node 2 has the instances, but node 2 is down. Node 3 has trimmed them. The node asks node 3
 * anyway, because node 3 can answer with its trim point.
 */
static void member_that_trimmed_is_asked_if_no_other_has_the_instances(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	receive_hello(node, 2, 10, 0);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	cluster_tick(node, PAXOS_SILENT_MS + 1000);
	receive_hello(node, 3, 10, 6);
	cluster_tick(node, paxos_catchup_deadline(&node->core));
	expect_learn(test, node, 0, 3, 1, 10);
}

/* P22 */
static void instances_trimmed_at_one_member_are_requested_from_another(struct kunit *test)
{
	struct cluster_node *node = new_late_node(test, 10);
	const struct answer none = { .asked = 1, .last = true, .prefix = 10, .trim = 4 };

	expect_learn(test, node, 0, 2, 1, 10);
	receive_hello(node, 3, 10, 0);
	KUNIT_EXPECT_EQ(test, receive_answer(test, node, cluster_value(node, 1, 50), none),
			PAXOS_REASON_TRIMMED);
	KUNIT_EXPECT_EQ(test, n_learns(node), 1);
	expect_learn(test, node, 0, 3, 1, 10);
}

/* Instance numbers must not wrap around. */
static void requests_end_at_the_last_instance(struct kunit *test)
{
	struct cluster_node *node = new_node_with_memory(test);

	paxos_log_skip(&node->core.log, U64_MAX - 9, 0);
	receive_hello(node, 3, U64_MAX - 1, U64_MAX - 9);
	expect_learn(test, node, 0, 3, U64_MAX - 8, U64_MAX - 1);
}

static struct kunit_case catchup_cases[] = {
	KUNIT_CASE(long_gap_is_requested_in_ranges),
	KUNIT_CASE(complete_answer_ends_the_requests),
	KUNIT_CASE(complete_answer_allows_several_requests),
	KUNIT_CASE(lost_part_of_an_answer_is_requested_again),
	KUNIT_CASE(rest_of_a_range_is_requested_after_a_short_answer),
	KUNIT_CASE(useless_answer_is_not_requested_again_at_once),
	KUNIT_CASE(values_for_a_full_log_are_not_requested_again_at_once),
	KUNIT_CASE(value_that_is_being_fetched_is_not_requested_again),
	KUNIT_CASE(overtaken_answer_counts_as_lost),
	KUNIT_CASE(requests_end_at_the_window),
	KUNIT_CASE(requests_are_limited_by_free_memory),
	KUNIT_CASE(node_waits_for_memory_after_a_value_found_none),
	KUNIT_CASE(few_long_values_are_fetched_at_once),
	KUNIT_CASE(shorter_election_timeout_shortens_the_first_retry),
	KUNIT_CASE(retry_time_follows_the_time_of_the_last_answer),
	KUNIT_CASE(silent_member_is_replaced_by_another),
	KUNIT_CASE(member_that_answered_in_part_is_asked_again),
	KUNIT_CASE(long_gap_is_not_requested_from_the_leader),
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
