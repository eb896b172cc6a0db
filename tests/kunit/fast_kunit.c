// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of fast rounds: votes, collisions, recovery, and the return to classic rounds. In this
 * file, "recovery" means that the fast round of an instance has failed, and the leader then gets a
 * value decided for this instance. P3, P15
 */

#include "cluster.h"
#include "core/request/forward.h"

#define OWNER		CLUSTER_OWNER
#define FIRST		2	/* first instance of the span, after the leader's no-op */

/* Make a group with fast rounds, led by node 1. The last @learners nodes are learners. */
static struct cluster *start_fast_group(struct cluster *c, u8 learners)
{
	struct kunit *test = c->test;
	u8 id;

	for (id = 1; id <= c->n; id++) {
		cluster_core(c, id)->config.fast = true;
		cluster_add_members(c, id, learners);
	}
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	cluster_pass(c, 5);
	for (id = 1; id <= c->n; id++)
		KUNIT_ASSERT_EQ(test, cluster_core(c, id)->fast.span.from, FIRST);
	return c;
}

static struct cluster *new_fast_group(struct kunit *test, u8 n, u8 learners)
{
	return start_fast_group(cluster_new(test, n), learners);
}

static bool is_fast(struct cluster *c, u8 id)
{
	return paxos_core_is_fast(cluster_core(c, id), cluster_core(c, id)->leader.ballot);
}

static u64 counter(struct cluster *c, u8 id, enum paxos_fast_counter which)
{
	return cluster_core(c, id)->fast.counter[which];
}

static struct paxos_value *submit_bytes(struct cluster *c, u8 id, u8 seed, u32 length)
{
	struct paxos_value *value = cluster_value(c->node[id - 1], seed, length);

	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, id, OWNER, &value, 1), 0);
	return value;
}

static struct paxos_value *submit(struct cluster *c, u8 id, u8 seed)
{
	return submit_bytes(c, id, seed, 10);
}

static void no_load(struct cluster *c)
{
	(void)c;
}

/*
 * Run the cluster until the node has no submission left, and return the time that this took. Each
 * datagram takes a millisecond.
 */
static u32 time_to_decide(struct cluster *c, u8 id)
{
	u32 ms;

	for (ms = 0; cluster_core(c, id)->submissions.count && ms < 1000; ms++)
		cluster_run(c, 1, no_load);
	return ms;
}

static u32 count_copies(struct cluster *c, u8 id, const struct paxos_value *value)
{
	u32 n = 0;
	u64 s;

	for (s = 1; s <= cluster_core(c, id)->log.prefix; s++)
		n += cluster_has_chosen(c, id, s, value);
	return n;
}

/* Cut a node off in both directions. */
static void cut_off(struct cluster *c, u8 id)
{
	unsigned int i;

	for (i = 0; i < c->n; i++)
		c->cut[i] |= paxos_node_bit(id);
	c->cut[id - 1] = U64_MAX;
}

static enum paxos_reason fast_accept(struct cluster *c, u8 from, u8 to, u64 instance,
				     struct paxos_value *value)
{
	struct paxos_entry entry;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_FAST_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept.ballot = cluster_core(c, 1)->fast.span.ballot,
	};
	u8 bytes[16];

	cluster_entry(&entry, instance, value, bytes);
	return cluster_receive(c->node[to - 1], from, &msg);
}

static void fast_vote(struct cluster *c, u8 from, u8 to, const struct paxos_value *value)
{
	cluster_vote(c->node[to - 1], from, cluster_core(c, 1)->fast.span.ballot, FIRST, value);
}

static enum paxos_reason receive_any(struct cluster *c, u8 to, const struct paxos_span *span)
{
	const struct paxos_msg msg = { .type = PAXOS_WIRE_ANY, .any = *span };

	return cluster_receive(c->node[to - 1], (u8)paxos_ballot_node(span->ballot), &msg);
}

static const struct paxos_slot *first_slot(struct cluster *c, u8 id)
{
	const struct paxos_slot *slot = paxos_log_find(&cluster_core(c, id)->log, FIRST);

	KUNIT_ASSERT_NOT_NULL(c->test, slot);
	return slot;
}

static void only_a_higher_hand_out_outbids(struct kunit *test)
{
	const u64 fast = paxos_ballot_make(5, 2, false);

	KUNIT_EXPECT_FALSE(test, paxos_ballot_outbids(fast + 1, fast));
	KUNIT_EXPECT_FALSE(test, paxos_ballot_outbids(fast, fast + 1));
	KUNIT_EXPECT_FALSE(test, paxos_ballot_outbids(fast + 1, fast + 1));
	KUNIT_EXPECT_TRUE(test, paxos_ballot_outbids(paxos_ballot_make(5, 3, false), fast));
	KUNIT_EXPECT_TRUE(test, paxos_ballot_outbids(paxos_ballot_make(5, 3, false), fast + 1));
}

static void value_of_any_member_takes_two_delays(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 5, 1);
	struct paxos_value *value;
	u8 id;

	for (id = 1; id <= 5; id++) {
		value = submit(c, id, id);
		KUNIT_EXPECT_EQ(test, time_to_decide(c, id), 2);
		cluster_settle(c);
		KUNIT_EXPECT_TRUE(test, cluster_all_have(c, FIRST + id - 1, value));
	}
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 0);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_DECIDED), 5);
	cluster_no_alarm(c);
}

static void span_follows_the_decided_prefix(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	u8 seed;

	for (seed = 1; seed <= 2 * PAXOS_SPAN_MAX; seed++) {
		submit(c, 1 + seed % 3, seed);
		cluster_settle(c);
	}
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_DECIDED), 2 * PAXOS_SPAN_MAX);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RETURNS), 0);
}

static void second_value_gets_the_first_vote_again(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 4, 0);
	struct paxos_value *a = cluster_value(c->node[1], 1, 9);
	struct paxos_value *b = cluster_value(c->node[1], 2, 9);
	struct paxos_out *out;

	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST, a), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, fast_accept(c, 4, 2, FIRST, b), PAXOS_REASON_OK);
	out = cluster_out(c->node[1], PAXOS_WIRE_ACCEPTED, 0);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(1) | paxos_node_bit(4));
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&out->msg.entry[0].id, &a->id));
	cluster_no_alarm(c);
}

static void member_gets_no_vote_outside_the_span(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_value *a = cluster_value(c->node[1], 1, 9);
	struct paxos_span *span = &cluster_core(c, 2)->fast.span;

	span->from = FIRST + 1;
	span->upto = FIRST + 2;
	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST, a), PAXOS_REASON_NO_SPAN);
	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST + 3, a), PAXOS_REASON_NO_SPAN);
	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST + 2, a), PAXOS_REASON_OK);
	/*
	 * The voter forgets the span in a restart, and learns it again from the ANY message that
	 * follows a heartbeat.
	 */
	memset(span, 0, sizeof(*span));
	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST, a), PAXOS_REASON_NO_SPAN);
	cluster_pass(c, 2 * cluster_core(c, 1)->config.heartbeat);
	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST, a), PAXOS_REASON_OK);
}

static void any_of_an_earlier_leader_is_dropped(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	const struct paxos_span old = cluster_core(c, 1)->fast.span;

	cluster_lead(c, 2);
	cluster_pass(c, 200);
	KUNIT_ASSERT_TRUE(test, is_fast(c, 3));
	KUNIT_EXPECT_EQ(test, receive_any(c, 3, &old), PAXOS_REASON_STALE);
	KUNIT_EXPECT_TRUE(test, is_fast(c, 3));
}

static void late_any_does_not_open_a_closed_span(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	const struct paxos_span open = cluster_core(c, 1)->fast.span;

	submit_bytes(c, 2, 1, 3000);
	cluster_pass(c, 5);
	KUNIT_ASSERT_FALSE(test, is_fast(c, 3));
	receive_any(c, 3, &open);
	KUNIT_EXPECT_FALSE(test, is_fast(c, 3));
}

/*
 * A voter that has restarted may know the chosen value of an instance, but no longer know that it
 * voted for another value there. So a fast vote could be its second vote at the same ballot. P3
 */
static void voter_that_knows_the_decision_gives_no_fast_vote(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 4, 0);
	struct paxos_value *value;

	c->cut[1] = paxos_node_bit(4);
	value = submit(c, 2, 1);
	cluster_settle(c);
	KUNIT_ASSERT_TRUE(test, cluster_has_chosen(c, 4, FIRST, value));
	KUNIT_EXPECT_EQ(test, fast_accept(c, 2, 4, FIRST, value), PAXOS_REASON_SETTLED);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[3], PAXOS_WIRE_ACCEPTED), 0);
}

static void no_fast_vote_follows_a_classic_vote_or_a_higher_promise(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_value *a = cluster_value(c->node[1], 1, 9);
	struct paxos_entry entry;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept.ballot = cluster_core(c, 1)->grant.ballot,
	};
	u8 bytes[16];

	cluster_entry(&entry, FIRST, a, bytes);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST, a), PAXOS_REASON_BALLOT);
	cluster_prepare(c->node[1], OWNER, cluster_hand_out(c->node[1], OWNER, 0), FIRST + 1, true);
	KUNIT_EXPECT_EQ(test, fast_accept(c, 3, 2, FIRST + 1, a), PAXOS_REASON_BALLOT);
}

static void votes_with_different_digests_do_not_add_up(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_value *a = cluster_value(c->node[0], 1, 9);
	struct paxos_value *b = cluster_value(c->node[0], 1, 10);

	fast_accept(c, 2, 1, FIRST, a);
	fast_vote(c, 2, 1, a);
	fast_vote(c, 3, 1, b);
	KUNIT_EXPECT_NULL(test, first_slot(c, 1)->chosen);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_COLLISIONS), 1);
}

static void votes_of_an_earlier_fast_ballot_do_not_count(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_value *a = cluster_value(c->node[0], 1, 9);

	cluster_vote(c->node[0], 3, core->fast.span.ballot, FIRST + 1, a);
	cluster_lead(c, 1);
	cluster_pass(c, 5);
	KUNIT_ASSERT_EQ(test, core->fast.span.from, FIRST + 1);
	fast_accept(c, 2, 1, FIRST + 1, a);
	cluster_vote(c->node[0], 2, core->fast.span.ballot, FIRST + 1, a);
	KUNIT_EXPECT_EQ(test, core->log.prefix, FIRST);
	cluster_vote(c->node[0], 3, core->fast.span.ballot, FIRST + 1, a);
	KUNIT_EXPECT_EQ(test, core->log.prefix, FIRST + 1);
}

static void member_waits_for_the_vote_of_the_leader(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 4, 0);
	struct paxos_value *a = submit(c, 2, 1);

	fast_vote(c, 3, 2, a);
	fast_vote(c, 4, 2, a);
	KUNIT_EXPECT_NULL(test, first_slot(c, 2)->chosen);
	fast_vote(c, 1, 2, cluster_value(c->node[1], 2, 9));
	KUNIT_EXPECT_PTR_EQ(test, first_slot(c, 2)->chosen, a);
}

static void barrier_covers_a_fast_value_that_the_leader_has_not_decided(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_barrier *b = kunit_kzalloc(test, sizeof(*b), GFP_KERNEL);
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };

	KUNIT_ASSERT_NOT_NULL(test, b);
	c->cut[2] = paxos_node_bit(1);
	submit(c, 2, 1);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, FIRST);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, FIRST - 1);
	cluster_do(c, 1, &ev);
	cluster_pass(c, 100);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, b->point, FIRST);
}

static void collision_is_recovered_without_a_timeout(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_value *a = submit(c, 2, 1), *b = submit(c, 3, 2);

	cluster_settle(c);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, FIRST, a));
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, FIRST + 1, b));
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, FIRST + 1);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_COLLISIONS), 1);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RECOVERIES), 1);
	KUNIT_EXPECT_EQ(test, counter(c, 3, PAXOS_FAST_LOST), 1);
	KUNIT_EXPECT_TRUE(test, is_fast(c, 3));
}

/*
 * The leader has voted for value a, and nodes 2 to 4 have voted for value b. Node 5 is cut off, and
 * may have voted for b, too. So b may already be chosen, and the leader must propose b.
 */
static void recovery_fetches_the_value_that_may_be_chosen(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 5, 0);
	struct paxos_value *a, *b;

	cut_off(c, 5);
	c->losing = BIT_ULL(PAXOS_WIRE_FAST_ACCEPT);
	a = submit(c, 1, 1);
	c->losing = 0;
	c->cut[1] |= paxos_node_bit(1);
	b = submit(c, 2, 2);
	c->cut[1] &= ~paxos_node_bit(1);
	cluster_pass(c, 200);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, FIRST, b));
	KUNIT_EXPECT_GT(test, c->delivered[PAXOS_WIRE_FETCH], 0);
	KUNIT_EXPECT_EQ(test, count_copies(c, 1, a), 1);
	KUNIT_EXPECT_EQ(test, count_copies(c, 1, b), 1);
}

/*
 * Nodes 3 to 5 may have voted like node 1 or like node 2, so either value may already be chosen.
 * P15
 */
static void recovery_waits_for_a_quorum_of_phase_1(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 5);
	u8 id;

	for (id = 1; id <= 5; id++) {
		cluster_core(c, id)->config.quorum_1 = 4;
		cluster_core(c, id)->config.quorum_2 = 2;
	}
	start_fast_group(c, 0);
	c->losing = BIT_ULL(PAXOS_WIRE_FAST_ACCEPT);
	submit(c, 1, 1);
	fast_vote(c, 2, 1, cluster_value(c->node[0], 2, 9));
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_GT(test, cluster_core(c, 1)->grant.fast.overdue, FIRST);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RECOVERIES), 0);
}

static void recovery_repeats_a_lost_fetch(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 5, 0);
	struct paxos_value *value;

	cut_off(c, 5);
	c->losing = BIT_ULL(PAXOS_WIRE_FAST_ACCEPT);
	submit(c, 1, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_FETCH);
	c->cut[1] |= paxos_node_bit(1);
	value = submit(c, 2, 2);
	c->cut[1] &= ~paxos_node_bit(1);
	cluster_pass(c, 200);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 1)->log.prefix, FIRST - 1);
	c->losing = 0;
	cluster_pass(c, 2 * PAXOS_RETRY_MAX_MS);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 1, FIRST, value));
}

static void frequent_collisions_close_the_span_for_a_while(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	u8 round;

	for (round = 0; round < 10 && is_fast(c, 1); round++) {
		submit(c, 2, 1 + 2 * round);
		submit(c, 3, 2 + 2 * round);
		cluster_settle(c);
	}
	KUNIT_EXPECT_GT(test, round, 2);
	KUNIT_EXPECT_FALSE(test, is_fast(c, 2));
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RETURNS), 1);
	cluster_pass(c, 50);
	KUNIT_EXPECT_FALSE(test, is_fast(c, 2));
	cluster_pass(c, 100);
	submit(c, 2, 50);
	KUNIT_EXPECT_EQ(test, time_to_decide(c, 2), 2);
}

static void rare_collisions_leave_the_span_open(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	u8 seed;

	for (seed = 1; seed <= 50; seed++) {
		if (seed % 5 == 0)
			submit(c, 3, seed + 100);
		submit(c, 2, seed);
		cluster_settle(c);
	}
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_COLLISIONS), 10);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RETURNS), 0);
}

static void voter_that_is_down_costs_one_timeout(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	u8 seed;

	cut_off(c, 3);
	cluster_pass(c, 200);
	submit(c, 2, 1);
	KUNIT_EXPECT_LT(test, time_to_decide(c, 2), PAXOS_RETRY_MS + 10);
	for (seed = 2; seed < 12; seed++) {
		cluster_pass(c, 100);
		submit(c, 2, seed);
		KUNIT_EXPECT_LE(test, time_to_decide(c, 2), 4 + PAXOS_TELL_MS);
	}
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RETURNS), 1);
	memset(c->cut, 0, sizeof(c->cut));
	cluster_pass(c, 200);
	submit(c, 3, 20);
	KUNIT_EXPECT_EQ(test, time_to_decide(c, 3), 2);
}

static void span_does_not_open_again_on_old_answers(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	u8 seed;

	cluster_core(c, 1)->config.timeout_max = 2000;
	cut_off(c, 3);
	for (seed = 1; seed <= 2; seed++) {
		submit(c, 2, seed);
		time_to_decide(c, 2);
	}
	cluster_pass(c, 500);
	KUNIT_EXPECT_FALSE(test, is_fast(c, 1));
}

/* Three voters are enough to confirm the leader's heartbeats, but a recovery needs four. P38 */
static void leader_that_cannot_recover_steps_down(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 5);
	u8 id;

	for (id = 1; id <= 5; id++) {
		cluster_core(c, id)->config.quorum_1 = 4;
		cluster_core(c, id)->config.quorum_2 = 2;
	}
	start_fast_group(c, 0);
	cut_off(c, 4);
	cut_off(c, 5);
	cluster_pass(c, 500);
	KUNIT_ASSERT_TRUE(test, is_fast(c, 1));
	submit(c, 2, 1);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
}

/*
 * The link between nodes 2 and 3 is broken. The leader reaches all voters, so it sees only one sign
 * of the fault: no fast round leads to a decision. The leader then doubles the pause before it
 * opens the next span.
 */
static void idle_span_without_fast_decisions_doubles_the_pause(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	const struct paxos_coordination *leader = &cluster_core(c, 1)->grant.fast;
	u8 seed;

	c->cut[1] = paxos_node_bit(3);
	c->cut[2] = paxos_node_bit(2);
	for (seed = 1; seed <= 4; seed++) {
		cluster_pass(c, 150);
		submit(c, 2, seed);
		time_to_decide(c, 2);
	}
	cluster_pass(c, 10);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RETURNS), 2);
	KUNIT_EXPECT_EQ(test, leader->pause_ms, 200);
}

static void span_with_fast_decisions_resets_the_pause(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_coordination *leader = &cluster_core(c, 1)->grant.fast;
	u8 seed;

	leader->pause_ms = 200;
	for (seed = 1; seed <= 12; seed++) {
		submit(c, 2, seed);
		cluster_pass(c, 20);
	}
	submit_bytes(c, 2, seed, 3000);
	cluster_pass(c, 10);
	KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RETURNS), 1);
	KUNIT_EXPECT_EQ(test, leader->pause_ms, 100);
}

/*
 * Node 2 casts a fast vote after its promise, and then gets the PREPARE again. A PROMISE would now
 * report this vote. But a PROMISE waits only until the record of the promise is durable. So the
 * PROMISE could report a vote that is not durable yet. P7
 */
static void late_prepare_gets_no_page_with_a_fast_vote(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	const struct paxos_promise *promise = &cluster_core(c, 2)->promise;
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = {
			.ballot = promise->ballot, .nonce = promise->nonce,
			.from = promise->from, .page = FIRST,
		},
	};

	KUNIT_ASSERT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_OK);
	submit(c, 2, 1);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &msg), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_PROMISE), 0);
}

static void long_value_waits_for_fast_ones_and_goes_to_the_leader(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_value *a = submit(c, 2, 1), *b = submit_bytes(c, 2, 2, 3000);

	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_SUBMIT), 0);
	cluster_pass(c, 5);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, FIRST, a));
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, FIRST + PAXOS_SPAN_MAX, b));
	KUNIT_EXPECT_FALSE(test, is_fast(c, 3));
}

static void bulk_of_values_goes_to_the_leader(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_value *value[PAXOS_SPAN_MAX / 2 + 1];

	cluster_values(c, 2, value, ARRAY_SIZE(value), 10);
	cluster_submit(c, 2, OWNER, value, ARRAY_SIZE(value));
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_FAST_ACCEPT), 0);
	KUNIT_EXPECT_LT(test, time_to_decide(c, 2), PAXOS_RETRY_MS);
}

/*
 * Node 4 submits a value, but its datagrams are lost. Twice in a row, a value of node 2 wins the
 * instance that node 4 has tried. Node 4 then sends its value to the leader.
 */
static void value_that_lost_twice_goes_to_the_leader(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 4, 1);
	struct paxos_value *value;
	u8 seed;

	c->cut[3] = U64_MAX;
	value = submit(c, 4, 100);
	for (seed = 1; seed <= 2; seed++) {
		submit(c, 2, seed);
		cluster_settle(c);
	}
	KUNIT_EXPECT_EQ(test, counter(c, 4, PAXOS_FAST_LOST), 2);
	c->cut[3] = 0;
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_GT(test, c->delivered[PAXOS_WIRE_SUBMIT], 0);
	KUNIT_EXPECT_EQ(test, count_copies(c, 1, value), 1);
}

/*
 * Make a group in which node 4 has submitted two values. A value of node 2 has won the instance
 * that node 4 tried for the first value. The instance of the second value is still undecided. P28
 */
static struct cluster *new_group_with_lost_value(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 4, 1);

	c->cut[3] = U64_MAX;
	submit(c, 4, 1);
	submit(c, 4, 2);
	submit(c, 2, 3);
	cluster_settle(c);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 4)->log.prefix, FIRST);
	return c;
}

/*
 * The second value of node 4 may still be chosen at its instance. If node 4 tried another instance
 * now, the value could get into the log twice. P28
 */
static void undecided_value_keeps_its_instance(struct kunit *test)
{
	struct cluster *c = new_group_with_lost_value(test);

	KUNIT_EXPECT_EQ(test, counter(c, 4, PAXOS_FAST_LOST), 0);
}

static void new_value_waits_behind_a_lost_one(struct kunit *test)
{
	struct cluster *c = new_group_with_lost_value(test);

	submit(c, 4, 4);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[3], PAXOS_WIRE_FAST_ACCEPT), 0);
}

static void leader_fills_a_gap_with_a_no_op(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_event gone = { .type = PAXOS_EVENT_DROP_OWNER, .drop.owner = OWNER };
	struct paxos_value *value;

	c->losing = BIT_ULL(PAXOS_WIRE_FAST_ACCEPT) | BIT_ULL(PAXOS_WIRE_ACCEPTED);
	submit(c, 2, 1);
	cluster_do(c, 2, &gone);
	c->losing = 0;
	value = submit(c, 2, 2);
	cluster_pass(c, 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, FIRST + 1, value));
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, FIRST + 1);
}

/*
 * Submit one value each millisecond. A classic round takes up to four milliseconds, so a new value
 * comes before the previous one is decided.
 */
static void stream_values(struct cluster *c, u8 id, u32 ms)
{
	struct cluster_node *node = c->node[id - 1];
	struct paxos_value *value;

	for (; ms; ms--) {
		value = cluster_value(node, 1, 10);
		value->id.sequence = c->now;
		KUNIT_ASSERT_EQ(c->test, cluster_submit(c, id, OWNER, &value, 1), 0);
		paxos_value_put(node->value[--node->n_values]);
		node->n_done = 0;
		cluster_run(c, 1, no_load);
	}
}

static void steady_submitter_gets_fast_rounds_back(struct kunit *test)
{
	u8 id;

	for (id = 1; id <= 2; id++) {
		struct cluster *c = new_fast_group(test, 3, 0);

		submit_bytes(c, id, 2, 3000);
		stream_values(c, id, 900);
		KUNIT_EXPECT_FALSE(test, is_fast(c, 1));
		stream_values(c, id, 300);
		KUNIT_EXPECT_TRUE(test, is_fast(c, 1));
		KUNIT_EXPECT_EQ(test, counter(c, 1, PAXOS_FAST_RETURNS), 1);
	}
}

static bool loses_all_but_drain(struct cluster *c, u8 to, struct paxos_out *out)
{
	(void)c;
	(void)to;
	return out->msg.type == PAXOS_WIRE_ANY ? !out->msg.any.drain :
						 out->msg.type == PAXOS_WIRE_DECIDED;
}

/* Node 2 drains, decides its last value as a pair, and then hears of no span and no decision. */
static void drained_submitter_does_not_wait_long_for_a_span(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	u32 ms, most = 0;

	submit_bytes(c, 2, 2, 3000);
	stream_values(c, 2, 900);
	c->loses = loses_all_but_drain;
	for (ms = 0; ms < 300; ms++) {
		stream_values(c, 2, 1);
		most = max(most, cluster_core(c, 2)->submissions.count);
	}
	KUNIT_EXPECT_GT(test, counter(c, 1, PAXOS_FAST_RETURNS), 1);
	KUNIT_EXPECT_LT(test, most, 12);
}

static void value_that_waits_for_fast_ones_needs_no_ticks(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);

	submit(c, 2, 1);
	submit_bytes(c, 2, 2, 3000);
	KUNIT_EXPECT_EQ(test, paxos_client_deadline(cluster_core(c, 2)), c->now + PAXOS_RETRY_MS);
}

static void span_is_closed_before_the_log_is_full(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct paxos_pool *pool = &c->node[0]->pool;
	const u64 limit = pool->limit;

	pool->used += limit - limit / 32;
	cluster_pass(c, 20);
	pool->used -= limit - limit / 32;
	KUNIT_EXPECT_FALSE(test, is_fast(c, 1));
}

static void span_is_closed_while_the_leader_slows_down(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);

	cluster_core(c, 1)->grant.pace.limit = 8;
	cluster_pass(c, 20);
	KUNIT_EXPECT_FALSE(test, is_fast(c, 1));
}

static int set_fast(struct cluster *c, u8 id, bool fast)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_CHANGE, .change.fast = fast };

	ev.change.submission = kunit_kzalloc(c->test, sizeof(struct paxos_submission), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(c->test, ev.change.submission);
	ev.change.submission->owner = OWNER;
	cluster_do(c, id, &ev);
	cluster_pass(c, 200);
	return ev.error;
}

static void option_changes_through_the_log(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);

	KUNIT_EXPECT_EQ(test, set_fast(c, 2, true), -EEXIST);
	KUNIT_EXPECT_EQ(test, set_fast(c, 2, false), 0);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 3)->membership.options.fast);
	cluster_lead(c, 1);
	cluster_pass(c, 200);
	KUNIT_EXPECT_FALSE(test, is_fast(c, 1));
	KUNIT_EXPECT_EQ(test, set_fast(c, 3, true), 0);
	cluster_lead(c, 2);
	cluster_pass(c, 200);
	submit(c, 3, 1);
	KUNIT_EXPECT_EQ(test, time_to_decide(c, 3), 2);
	cluster_no_alarm(c);
}

/*
 * A change is decided, but the leader has no memory for the no-ops that would bring the change into
 * force. So the change stays pending, although no instance is open. P23
 */
static void no_span_opens_while_a_change_is_pending(struct kunit *test)
{
	struct cluster *c = new_fast_group(test, 3, 0);
	struct cluster_node *leader = c->node[0];

	submit_bytes(c, 1, 1, 3000);
	cluster_pass(c, 5);
	KUNIT_ASSERT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	leader->starved = true;
	while (paxos_pool_reclaim(&leader->pool, PAXOS_CHUNK_SMALL))
		;
	cluster_pass(c, 300);
	KUNIT_ASSERT_NE(test, leader->core.next.version, 0);
	KUNIT_EXPECT_EQ(test, leader->core.fast.span.from, FIRST);
}

static void init_needs_the_option_on_all_voters(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 2);

	cluster_core(c, 1)->config.fast = true;
	cluster_add_members(c, 1, 0);
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 10);
	KUNIT_EXPECT_EQ(test, cluster_init(c, 1), -EINVAL);
}

static struct kunit_case fast_cases[] = {
	KUNIT_CASE(only_a_higher_hand_out_outbids),
	KUNIT_CASE(value_of_any_member_takes_two_delays),
	KUNIT_CASE(span_follows_the_decided_prefix),
	KUNIT_CASE(second_value_gets_the_first_vote_again),
	KUNIT_CASE(member_gets_no_vote_outside_the_span),
	KUNIT_CASE(any_of_an_earlier_leader_is_dropped),
	KUNIT_CASE(late_any_does_not_open_a_closed_span),
	KUNIT_CASE(voter_that_knows_the_decision_gives_no_fast_vote),
	KUNIT_CASE(no_fast_vote_follows_a_classic_vote_or_a_higher_promise),
	KUNIT_CASE(votes_with_different_digests_do_not_add_up),
	KUNIT_CASE(votes_of_an_earlier_fast_ballot_do_not_count),
	KUNIT_CASE(member_waits_for_the_vote_of_the_leader),
	KUNIT_CASE(barrier_covers_a_fast_value_that_the_leader_has_not_decided),
	KUNIT_CASE(collision_is_recovered_without_a_timeout),
	KUNIT_CASE(recovery_fetches_the_value_that_may_be_chosen),
	KUNIT_CASE(recovery_waits_for_a_quorum_of_phase_1),
	KUNIT_CASE(recovery_repeats_a_lost_fetch),
	KUNIT_CASE(frequent_collisions_close_the_span_for_a_while),
	KUNIT_CASE(rare_collisions_leave_the_span_open),
	KUNIT_CASE(voter_that_is_down_costs_one_timeout),
	KUNIT_CASE(span_does_not_open_again_on_old_answers),
	KUNIT_CASE(leader_that_cannot_recover_steps_down),
	KUNIT_CASE(idle_span_without_fast_decisions_doubles_the_pause),
	KUNIT_CASE(span_with_fast_decisions_resets_the_pause),
	KUNIT_CASE(late_prepare_gets_no_page_with_a_fast_vote),
	KUNIT_CASE(long_value_waits_for_fast_ones_and_goes_to_the_leader),
	KUNIT_CASE(bulk_of_values_goes_to_the_leader),
	KUNIT_CASE(value_that_lost_twice_goes_to_the_leader),
	KUNIT_CASE(undecided_value_keeps_its_instance),
	KUNIT_CASE(new_value_waits_behind_a_lost_one),
	KUNIT_CASE(leader_fills_a_gap_with_a_no_op),
	KUNIT_CASE(steady_submitter_gets_fast_rounds_back),
	KUNIT_CASE(drained_submitter_does_not_wait_long_for_a_span),
	KUNIT_CASE(value_that_waits_for_fast_ones_needs_no_ticks),
	KUNIT_CASE(span_is_closed_before_the_log_is_full),
	KUNIT_CASE(span_is_closed_while_the_leader_slows_down),
	KUNIT_CASE(option_changes_through_the_log),
	KUNIT_CASE(no_span_opens_while_a_change_is_pending),
	KUNIT_CASE(init_needs_the_option_on_all_voters),
	{}
};

static struct kunit_suite fast_suite = {
	.name = "paxos_fast",
	.exit = cluster_exit,
	.test_cases = fast_cases,
};

kunit_test_suite(fast_suite);
