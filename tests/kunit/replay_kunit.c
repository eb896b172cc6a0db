// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of replay protection. Some tests check the window in which a node remembers the sequence
 * numbers that it has seen. The last test records all datagrams of a run and sends them again. P34,
 * P39
 */

#include "cluster.h"

#include "core/wire/replay.h"

static void each_number_counts_once(struct kunit *test)
{
	struct paxos_replay r = { };
	u64 n;

	KUNIT_EXPECT_FALSE(test, paxos_replay_take(&r, 0));
	for (n = 1; n <= 3 * PAXOS_REPLAY_SPAN; n++)
		KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, n));
	for (n = 1; n <= 3 * PAXOS_REPLAY_SPAN; n++)
		KUNIT_EXPECT_FALSE(test, paxos_replay_take(&r, n));
}

static void late_number_within_the_window_counts(struct kunit *test)
{
	struct paxos_replay r = { };
	u64 n;

	/*
	 * In the first loop, every hundredth number arrives as late as the window allows. In the
	 * second loop, the numbers arrive swapped in pairs, as in 2, 1, 4, 3.
	 */
	for (n = 1; n < 5 * PAXOS_REPLAY_SPAN; n++) {
		const u64 late = n + 1 - PAXOS_REPLAY_SPAN;

		if (n % 100)
			KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, n));
		if (n >= PAXOS_REPLAY_SPAN && late % 100 == 0)
			KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, late));
	}
	for (; n < 9 * PAXOS_REPLAY_SPAN; n += 2) {
		KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, n + 1));
		KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, n));
	}
}

static void number_below_the_window_is_refused(struct kunit *test)
{
	struct paxos_replay r = { };
	const u64 high = 1ULL << 50;

	KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, 5));
	KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, high));
	KUNIT_EXPECT_FALSE(test, paxos_replay_take(&r, 6));
	KUNIT_EXPECT_FALSE(test, paxos_replay_take(&r, high - PAXOS_REPLAY_SPAN));
	KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, high - PAXOS_REPLAY_SPAN + 1));
	KUNIT_EXPECT_FALSE(test, paxos_replay_take(&r, high));
	KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, U64_MAX));
	KUNIT_EXPECT_FALSE(test, paxos_replay_take(&r, U64_MAX));
	KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, U64_MAX - 1));
}

/*
 * The sequence number rises by more than the length of the window, so each word of the window's
 * bitmap must be cleared.
 */
static void jump_clears_the_whole_window(struct kunit *test)
{
	const u64 high = 100 * PAXOS_REPLAY_SPAN + 7;
	struct paxos_replay r = { };
	u64 n;

	/* Set every bit of the window. */
	for (n = 1; n < 2 * 64 * PAXOS_REPLAY_WORDS; n++)
		KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, n));
	KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, high));
	for (n = high - PAXOS_REPLAY_SPAN + 1; n < high; n++)
		KUNIT_EXPECT_TRUE(test, paxos_replay_take(&r, n));
}

/*
 * Deliver a message from node 2. Its header gets the given key id, boot and sequence number. Key id
 * 0 means that the group has no key.
 */
static enum paxos_reason receive(struct cluster_node *node, u16 key, u32 boot, u64 sequence,
				 struct paxos_msg *msg)
{
	struct paxos_header header;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { .header = &header, .msg = msg },
	};

	cluster_header(node, 2, &header);
	header.type = msg->type;
	header.key = key;
	header.boot = boot;
	header.sequence = sequence;
	cluster_step(node, &ev);
	return ev.reason;
}

static enum paxos_reason receive_hello(struct cluster_node *node, u16 key, u32 boot, u64 sequence,
				       u64 echo)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HELLO,
		.hello = { .state = PAXOS_STATE_VOTING, .echo = echo },
	};

	paxos_core_options(&node->core, &msg.hello.options);
	return receive(node, key, boot, sequence, &msg);
}

static enum paxos_reason receive_prepare(struct cluster_node *node, u16 key, u32 boot,
					 u64 sequence)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = paxos_ballot_make(1, 2, true), .from = 1, .page = 1 },
	};

	return receive(node, key, boot, sequence, &msg);
}

/* A recorded HELLO must not make a member that is down seem to be up. */
static void repeated_hello_with_a_key_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	KUNIT_EXPECT_EQ(test, receive_hello(node, 9, 1, 5, 0), PAXOS_REASON_OK);
	cluster_tick(node, 3000);
	KUNIT_EXPECT_EQ(test, receive_hello(node, 9, 1, 5, 0), PAXOS_REASON_REPLAY);
	KUNIT_EXPECT_LT(test, paxos_core_peer(&node->core, 2)->heard_at, 3000);
	KUNIT_EXPECT_EQ(test, receive_hello(node, 9, 1, 6, 0), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, paxos_core_peer(&node->core, 2)->heard_at, 3000);
}

/*
 * Without a key, any host can forge a high sequence number. So a lower sequence number must not
 * make a node drop a later message.
 */
static void high_number_without_a_key_does_not_count(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	KUNIT_EXPECT_EQ(test, receive_hello(node, 0, 1, U64_MAX, 0), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_hello(node, 0, 1, 1, 0), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, 0, 1, U64_MAX), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, 0, 1, 1), PAXOS_REASON_OK);
}

static void numbers_begin_again_with_each_boot(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 nonce;

	KUNIT_EXPECT_EQ(test, receive_hello(node, 9, 1, 50000, 0), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, 9, 1, 50001), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_hello(node, 9, 2, 1, 0), PAXOS_REASON_INCARNATION);
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_HELLO), 1);
	nonce = cluster_out(node, PAXOS_WIRE_HELLO, 0)->msg.hello.nonce;
	KUNIT_EXPECT_EQ(test, receive_hello(node, 9, 2, 2, nonce), PAXOS_REASON_OK);
	/* A replay of the HELLO that proved the new boot is dropped, too. */
	KUNIT_EXPECT_EQ(test, receive_hello(node, 9, 2, 2, nonce), PAXOS_REASON_REPLAY);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, 9, 2, 3), PAXOS_REASON_OK);
	/* This datagram was recorded during the previous boot. */
	KUNIT_EXPECT_EQ(test, receive_prepare(node, 9, 1, 50002), PAXOS_REASON_INCARNATION);
}

/*
 * The membership tells a node the incarnation of each voter. But the node can detect replays only
 * after the voter's first HELLO, which shows the voter's present boot and sequence number. So if
 * the group has a key, the node drops the voter's other messages until then.
 */
static void message_with_a_key_before_the_first_hello_is_dropped(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	paxos_core_peer(&node->core, 2)->heard = false;
	KUNIT_EXPECT_EQ(test, receive_prepare(node, 0, 1, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, 9, 1, 2), PAXOS_REASON_INCARNATION);
}

struct snapshot {
	u64 prefix, trim, hash, promised, highest;
	u8 identity[PAXOS_ID_BYTES];
	u8 state;
};

static void take_snapshot(struct cluster *c, struct snapshot shot[4])
{
	u8 id;

	memset(shot, 0, 4 * sizeof(*shot));
	for (id = 1; id <= 4; id++) {
		const struct paxos_core *core = cluster_core(c, id);

		shot[id - 1] = (struct snapshot){
			.prefix = core->log.prefix,
			.trim = core->log.trim,
			.hash = core->log.hash,
			.promised = core->promise.ballot,
			.highest = core->highest_seen,
			.state = core->state,
		};
		memcpy(shot[id - 1].identity, core->identity, PAXOS_ID_BYTES);
	}
}

/* Send all recorded datagrams again, and check that nothing changes, now or later. */
static void expect_no_change(struct kunit *test, struct cluster *c)
{
	struct snapshot before[4], after[4];

	take_snapshot(c, before);
	cluster_replay(c);
	cluster_pass(c, 3000);
	take_snapshot(c, after);
	KUNIT_EXPECT_MEMEQ(test, after, before, sizeof(after));
	cluster_no_alarm(c);
}

static void decide(struct kunit *test, struct cluster *c, u8 leader, u8 first)
{
	struct paxos_value *value[10];

	cluster_lead(c, leader);
	cluster_values(c, 3, value, ARRAY_SIZE(value), 100 * first);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, 7, value, ARRAY_SIZE(value)), 0);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, first + ARRAY_SIZE(value) - 1);
}

static void give_keys(struct kunit *test, struct cluster *c)
{
	u8 id;

	for (id = 1; *(const bool *)test->param_value && id <= 4; id++)
		KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, 9, true), 0);
}

static void replay_of_a_whole_run_changes_nothing(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 4);
	u8 id;

	c->recording = true;
	for (id = 1; id <= 4; id++)
		cluster_add_members(c, id, 1);
	give_keys(test, c);
	c->node[3]->down = true;
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	decide(test, c, 1, 1);
	/* Node 4 was down during the init, so another node sends it the identity in an INIT. */
	c->node[3]->down = false;
	decide(test, c, 2, 11);
	cluster_pass(c, 3000);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 4)->state, PAXOS_STATE_LEARNING);
	KUNIT_ASSERT_GT(test, c->n_recorded, 100);
	expect_no_change(test, c);
	decide(test, c, 1, 21);

	/*
	 * Let all nodes lose their state. Then replay the recorded datagrams twice: once before the
	 * group is initialized again, and once afterwards.
	 */
	memset(c->chosen, 0, sizeof(c->chosen));
	memset(c->hash, 0, sizeof(c->hash));
	for (id = 1; id <= 4; id++)
		cluster_restart(c, id);
	give_keys(test, c);
	for (id = 1; id <= 4; id++)
		cluster_add_members(c, id, 1);
	cluster_pass(c, 100);
	expect_no_change(test, c);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 3000);
	expect_no_change(test, c);
	decide(test, c, 1, 1);
}

static const bool keyed[] = { false, true };

static void keyed_text(const bool *with, char *name)
{
	snprintf(name, KUNIT_PARAM_DESC_SIZE, "%s a key", *with ? "with" : "without");
}

KUNIT_ARRAY_PARAM(keyed, keyed, keyed_text);

static struct kunit_case replay_cases[] = {
	KUNIT_CASE(each_number_counts_once),
	KUNIT_CASE(late_number_within_the_window_counts),
	KUNIT_CASE(number_below_the_window_is_refused),
	KUNIT_CASE(jump_clears_the_whole_window),
	KUNIT_CASE(repeated_hello_with_a_key_is_refused),
	KUNIT_CASE(high_number_without_a_key_does_not_count),
	KUNIT_CASE(numbers_begin_again_with_each_boot),
	KUNIT_CASE(message_with_a_key_before_the_first_hello_is_dropped),
	KUNIT_CASE_PARAM(replay_of_a_whole_run_changes_nothing, keyed_gen_params),
	{}
};

static struct kunit_suite replay_suite = {
	.name = "paxos_replay",
	.exit = cluster_exit,
	.test_cases = replay_cases,
};

kunit_test_suite(replay_suite);
