// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of pairs and of loyal questions. Node 1 leads, and has decided instance 1 when a test
 * begins. P18b, P22, P26
 */

#include "core/leader/announce.h"
#include "led_group.h"

static const struct store stores[] = {
	{ "volatile", false },
	{ "journals", true },
};

KUNIT_ARRAY_PARAM_DESC(stores, stores, desc);

static struct cluster *new_trio(struct kunit *test)
{
	return start(cluster_new(test, 3), 0);
}

static struct cluster *new_five(struct kunit *test, u8 quorum_1, u8 quorum_2)
{
	struct cluster *c = cluster_new(test, 5);
	u8 id;

	for (id = 1; id <= c->n; id++) {
		cluster_core(c, id)->config.quorum_1 = quorum_1;
		cluster_core(c, id)->config.quorum_2 = quorum_2;
	}
	return start(c, 0);
}

/* Does a read end without the word of a third node? */
static bool reads_as_a_pair(struct cluster *c, u8 id)
{
	const u64 cut = c->cut[id - 1];
	bool done;

	c->cut[id - 1] |= ~paxos_node_bit(1);
	done = reads_without_heartbeat(c, id);
	c->cut[id - 1] = cut;
	return done;
}

/* Give node 2 an ACCEPT without VOTED, and let it write its vote. */
static void give_accept(struct cluster *c, u64 ballot, u64 instance, struct paxos_value *value,
			bool more)
{
	struct paxos_entry entry;
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept = { .ballot = ballot, .more = more },
	};
	u8 bytes[SHORT];

	cluster_entry(&entry, instance, value, bytes);
	KUNIT_EXPECT_EQ(c->test, cluster_receive(c->node[1], paxos_ballot_node(ballot), &msg),
			PAXOS_REASON_OK);
	write_journal(c, 2);
}

static enum paxos_reason give_notice(struct cluster *c, u64 ballot, u64 instance,
				     const struct paxos_value *value)
{
	return cluster_vote(c->node[1], paxos_ballot_node(ballot), ballot, instance, value);
}

static void append_at_a_follower_takes_one_round_trip(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	u8 id;

	/* From now on a datagram takes 1 ms, which must not look like a loss. */
	for (id = 2; id <= 3; id++)
		paxos_estimate_begin(&cluster_core(c, 1)->peer[id - 1].flow.rtt.smoothed, 2000);
	append(c, 2, SHORT);
	cluster_run(c, 2, write_journals);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 3), 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 1);
	settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 2);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 2);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPTED], has_journals(test) ? 4 : 2);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_DECIDED], 0);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_HEARTBEAT], 0);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_LEARN], 0);
}

static void read_at_a_follower_takes_two_datagrams(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	const u64 sent = c->sent;
	const struct paxos_barrier *b = begin_read(c, 2);

	settle(c);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_EQ(test, c->sent - sent, 2);
}

static void voter_that_is_down_adds_no_round_trip(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	u32 i;

	c->node[2]->down = true;
	for (i = 1; i <= 10; i++) {
		append(c, 2, SHORT);
		cluster_run(c, 2, write_journals);
		KUNIT_EXPECT_EQ(test, c->node[1]->n_done, i);
		KUNIT_EXPECT_TRUE(test, reads_as_a_pair(c, 2));
		pass(c, 50);
	}
}

static void unwritten_vote_of_the_follower_does_not_count(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	append(c, 1, SHORT);
	write_journal(c, 1);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
	write_journal(c, 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
}

static void unwritten_vote_of_the_leader_does_not_count(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	u64 record;

	c->loses = is_vote_for_leader;
	append(c, 2, SHORT);
	cluster_settle(c);
	record = cluster_core(c, 1)->record;
	append(c, 1, SHORT);
	cluster_settle(c);
	write_journal(c, 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
	write_upto(c, 1, record);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
	settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 3);
}

static void votes_that_differ_are_no_pair(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *v = new_value(c, 1, SHORT), *w = new_value(c, 1, SHORT);
	const u64 low = ballot_of(c), high = higher_ballot(c, 3);

	give_notice(c, low, 2, w);
	give_accept(c, low, 2, v, false);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 2, 2, NULL));
	give_notice(c, high, 3, v);
	give_accept(c, low, 3, v, false);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 2, 3, NULL));
	give_notice(c, low, 4, v);
	give_accept(c, high, 4, v, false);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 2, 4, NULL));
	give_notice(c, high, 4, v);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, 4, v));
}

static void leader_is_no_pair_with_itself(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value;

	KUNIT_EXPECT_FALSE(test, reads_as_a_pair(c, 1));
	c->cut[0] = ~0ULL;
	value = append(c, 1, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 1);
	/* Its own tally looks like the record of a notice. */
	cluster_vote(c->node[0], 3, higher_ballot(c, 3), 2, value);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 1);
	cluster_vote(c->node[0], 2, ballot_of(c), 2, value);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 2);
}

static void two_of_five_neither_decide_nor_confirm(struct kunit *test)
{
	struct cluster *c = new_five(test, 0, 0);
	struct paxos_value *value;

	KUNIT_EXPECT_FALSE(test, reads_as_a_pair(c, 2));
	c->loses = is_vote_for_leader;
	value = append(c, 2, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPTED], 0);
	give_notice(c, ballot_of(c), 2, value);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
}

static void either_quorum_of_two_confirms_and_the_second_decides(struct kunit *test)
{
	u8 quorum_2;

	for (quorum_2 = 2; quorum_2 <= 4; quorum_2 += 2) {
		struct cluster *c = new_five(test, 6 - quorum_2, quorum_2);

		KUNIT_EXPECT_TRUE(test, reads_as_a_pair(c, 2));
		c->loses = is_vote_for_leader;
		append(c, 2, SHORT);
		settle(c);
		KUNIT_EXPECT_EQ(test, prefix_of(c, 2), quorum_2 == 2 ? 2 : 1);
	}
}

static void follower_that_counts_still_sends_its_vote(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	append(c, 1, SHORT);
	write_journal(c, 1);
	settle(c);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 2, NULL));
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_LEARN], 0);
}

static void follower_that_has_counted_repeats_a_lost_vote(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->losing = BIT_ULL(PAXOS_WIRE_LEARN);
	c->loses = is_vote_for_leader;
	append(c, 2, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 3), 2);
	c->loses = NULL;
	pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 2);
}

static void notice_sends_a_delayed_vote(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value = new_value(c, 1, SHORT);

	give_accept(c, ballot_of(c), 2, value, false);
	give_accept(c, ballot_of(c), 2, value, true);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_ACCEPTED), 0);
	give_notice(c, ballot_of(c), 2, value);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_ACCEPTED), 1);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
}

static void notice_of_an_unknown_sender_is_dropped(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value = new_value(c, 1, SHORT);

	give_accept(c, ballot_of(c), 2, value, false);
	KUNIT_EXPECT_EQ(test, cluster_vote(c->node[1], 3, ballot_of(c), 2, value),
			PAXOS_REASON_NOT_OWNER);
	cluster_entry(c->entry, 2, value, NULL);
	memset(&c->msg, 0, sizeof(c->msg));
	c->msg.type = PAXOS_WIRE_ACCEPTED;
	c->msg.n_entries = 1;
	c->msg.entry = c->entry;
	c->msg.accepted.ballot = ballot_of(c);
	expect_only_voter_is_heard(c, 1, 2);
	/* The batch of an unproved boot cannot be recorded. */
	c->msg.accepted.batch = cluster_core(c, 1)->batch + 1;
	c->header.boot++;
	KUNIT_EXPECT_EQ(test, give_message(c, 2), PAXOS_REASON_INCARNATION);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
	c->header.boot--;
	KUNIT_EXPECT_EQ(test, give_message(c, 2), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
}

static void follower_that_counts_knows_the_batch_of_the_leader(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	c->loses = is_vote_for_leader;
	append(c, 2, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->seen[0].batch, cluster_core(c, 1)->batch);
}

static void follower_on_hold_neither_counts_nor_confirms(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value = new_value(c, 1, SHORT);

	give_accept(c, ballot_of(c), 2, value, false);
	hold(c, 2);
	KUNIT_EXPECT_EQ(test, give_notice(c, ballot_of(c), 2, value), PAXOS_REASON_NON_VOTING);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
	KUNIT_EXPECT_FALSE(test, reads_as_a_pair(c, 2));
}

static void leader_on_hold_sends_no_notice(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->loses = is_vote_for_leader;
	append(c, 1, SHORT);
	hold(c, 1);
	settle(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
}

/* The follower cannot know whether instance 2 is a change. */
static void last_instance_of_the_window_is_not_counted(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value = new_value(c, 1, SHORT);
	u64 s;

	for (s = CLUSTER_WINDOW; s <= CLUSTER_WINDOW + 1; s++) {
		give_accept(c, ballot_of(c), s, value, false);
		give_notice(c, ballot_of(c), s, value);
		KUNIT_EXPECT_EQ(test, cluster_has_chosen(c, 2, s, NULL), s == CLUSTER_WINDOW);
	}
	give_notice(c, ballot_of(c), s, value);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.top, CLUSTER_WINDOW + 1);
}

static bool is_vote_after_change(struct cluster *c, u8 to, struct paxos_out *out)
{
	return is_vote_for_leader(c, to, out) && out->msg.entry[0].instance > 2;
}

static void leader_is_the_first_to_end_a_membership(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	u8 id;

	c->loses = is_vote_after_change;
	KUNIT_ASSERT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	write_journal(c, 1);
	cluster_run(c, 1, write_journals);
	/* A program that waits at node 2 makes the busy leader send notices. */
	paxos_announce_await(cluster_core(c, 1), 2, CLUSTER_WINDOW + 1, CLUSTER_WINDOW + 1);
	pass(c, 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.next, CLUSTER_WINDOW + 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), CLUSTER_WINDOW);
	c->loses = NULL;
	pass(c, 4 * PAXOS_RETRY_MS);
	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->membership.version, 2);
}

static void trim_beyond_the_leader_is_refused(struct kunit *test)
{
	struct paxos_event forced = {
		.type = PAXOS_EVENT_TRIM, .trim = { .to = 2, .force = true },
	};
	struct cluster *c = new_trio(test);

	c->cut[1] = paxos_node_bit(1);
	c->cut[2] = paxos_node_bit(1);
	append(c, 1, SHORT);
	pass(c, PAXOS_HELLO_SOON_MS + 5);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->peer[2].prefix, 2);
	cluster_trim(c, 2, 1, 0);
	cluster_trim(c, 2, 2, -EBUSY);
	cluster_do(c, 3, &forced);
	KUNIT_EXPECT_EQ(test, forced.error, 0);
	memset(c->cut, 0, sizeof(c->cut));
	pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 2);
	cluster_trim(c, 2, 2, 0);
}

/* Nodes 2 and 3 decide instance 2. Only node 3 knows that, and node 2 still follows node 1. */
static void decide_behind_the_leader(struct cluster *c)
{
	c->cut[1] = paxos_node_bit(1);
	c->cut[2] = paxos_node_bit(1);
	c->losing = BIT_ULL(PAXOS_WIRE_DECIDED) | BIT_ULL(PAXOS_WIRE_VALUES);
	cluster_propose(c, 3, 2, new_value(c, 3, SHORT));
	settle(c);
	c->cut[1] = 0;
	KUNIT_ASSERT_EQ(c->test, prefix_of(c, 3), 2);
	KUNIT_ASSERT_EQ(c->test, prefix_of(c, 2), 1);
}

static void voter_with_a_higher_promise_confirms_no_read(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	const struct paxos_barrier *b;

	KUNIT_EXPECT_TRUE(test, reads_as_a_pair(c, 2));
	decide_behind_the_leader(c);
	b = begin_read(c, 2);
	settle(c);
	KUNIT_EXPECT_FALSE(test, b->done);
	/* The polls fail, so the leader asks the voters with a heartbeat. */
	pass(c, 3);
	KUNIT_EXPECT_FALSE(test, b->done);
	KUNIT_EXPECT_EQ(test, c->node[0]->grant_end, PAXOS_GRANT_OUTBID);
}

static void voter_that_lost_its_state_confirms_no_read(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	cluster_core(c, 1)->config.manual = true;
	decide_behind_the_leader(c);
	c->node[2]->down = true;
	c->losing = 0;
	cluster_restart(c, 2);
	cluster_add_members(c, 2, 0);
	pass(c, 30);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 2), 1);
	KUNIT_EXPECT_FALSE(test, reads_as_a_pair(c, 2));
	/* Nor does its answer to the leader's heartbeat count, when its polls have failed. */
	cluster_core(c, 2)->questions.polls_fail = true;
	begin_read(c, 2);
	pass(c, 3);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.reads.members, paxos_node_bit(2));
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->barriers.count, 2);
}

static void loyal_question_of_an_unknown_sender_is_dropped(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 4), 1);

	memset(&c->msg, 0, sizeof(c->msg));
	c->msg.type = PAXOS_WIRE_BARRIER;
	c->msg.barrier.ballot = ballot_of(c);
	c->msg.barrier.number = 1;
	c->msg.barrier.loyal = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 4, &c->msg), PAXOS_REASON_NO_VOTER);
	expect_only_voter_is_heard(c, 2, 1);
	KUNIT_EXPECT_EQ(test, give_message(c, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[0], PAXOS_WIRE_BARRIER), 1);
}

static void learner_is_no_pair_with_the_leader(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 4), 1);
	const struct paxos_barrier *b = begin_read(c, 4);

	settle(c);
	KUNIT_EXPECT_TRUE(test, b->done);
	KUNIT_EXPECT_FALSE(test, reads_as_a_pair(c, 4));
}

static void read_covers_a_value_that_only_a_follower_has_counted(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	const struct paxos_barrier *b;

	c->loses = is_vote_for_leader;
	c->cut[0] = paxos_node_bit(3);
	append(c, 2, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 1);
	c->cut[0] = 0;
	b = begin_read(c, 3);
	settle(c);
	KUNIT_EXPECT_EQ(test, b->point, 2);
	KUNIT_EXPECT_FALSE(test, b->done);
	pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
}

static void loyal_question_waits_for_the_first_decision(struct kunit *test)
{
	struct cluster *c = elect(cluster_new(test, 3), 0);
	const struct paxos_barrier *b;

	c->loses = is_vote_for_leader;
	b = begin_read(c, 2);
	settle(c);
	KUNIT_EXPECT_FALSE(test, b->done);
	c->loses = NULL;
	pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, b->done);
}

static void ask_relay(struct cluster *c)
{
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_BARRIER,
		.barrier = { .ballot = ballot_of(c), .number = 1, .loyal = true },
	};

	KUNIT_EXPECT_EQ(c->test, cluster_receive(c->node[1], 3, &msg), PAXOS_REASON_OK);
}

static void relay_asks_a_later_question(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	begin_read(c, 2);
	ask_relay(c);
	/* ask_relay() sends nothing, so the second question arrives as a retransmission. */
	pass(c, 3);
	/* Two questions of the relay, their answers, and the answer to node 3. */
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_BARRIER], 5);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_HEARTBEAT], 0);
}

static void relay_vouches_only_for_itself(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	const struct paxos_out *out;
	unsigned int i;
	u64 asked = 0;

	decide_behind_the_leader(c);
	ask_relay(c);
	for (i = 0; (out = cluster_out(c->node[1], PAXOS_WIRE_BARRIER, i)); i++) {
		KUNIT_EXPECT_FALSE(test, out->msg.barrier.loyal);
		asked |= out->to;
	}
	KUNIT_EXPECT_TRUE(test, asked & paxos_node_bit(1));
}

static void follower_counts_the_values_of_others_too(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->loses = is_vote_for_leader;
	append(c, 1, SHORT);
	append(c, 3, SHORT);
	settle(c);
	/* A busy leader spares a near voter the notice, until a program waits there. */
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), has_journals(test) ? 1 : 3);
	append(c, 2, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 4);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 1);
}

static void reader_gets_decided_if_its_notice_was_left_out(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	append(c, 1, SHORT);
	append(c, 1, SHORT);
	settle(c);
	KUNIT_EXPECT_TRUE(test, reads_as_a_pair(c, 2));
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_DECIDED], has_journals(test) ? 1 : 0);
}

static void leader_learns_a_pair_and_does_not_announce_it(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->loses = is_vote_for_leader;
	append(c, 1, SHORT);
	pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, c->node[0]->n_done, 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.announced, 1);
	c->loses = NULL;
	append(c, 1, SHORT);
	pass(c, PAXOS_TELL_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->leader.announced, 3);
}

static void two_fast_votes_are_no_pair(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	const struct paxos_slot *slot;
	u8 id;

	for (id = 1; id <= 3; id++)
		cluster_core(c, id)->config.fast = true;
	pass(elect(c, 0), 5);
	c->node[2]->down = true;
	append(c, 2, SHORT);
	settle(c);
	slot = paxos_log_find(&cluster_core(c, 2)->log, 2);
	KUNIT_ASSERT_NOT_NULL(test, slot);
	KUNIT_EXPECT_TRUE(test, slot->vval && !paxos_ballot_is_classic(slot->vbal));
	KUNIT_EXPECT_NULL(test, slot->chosen);
	pass(c, 8 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
}

static void counted_value_outlives_the_leader_once(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value;

	c->loses = is_vote_for_leader;
	c->cut[0] = paxos_node_bit(3);
	value = append(c, 2, SHORT);
	settle(c);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	c->node[0]->down = true;
	cluster_propose(c, 3, 2, new_value(c, 3, SHORT));
	pass(c, PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 3, 2, value));
	/* cluster_lead() does not wait for journals. */
	cluster_core(c, 2)->volatile_store = true;
	cluster_core(c, 3)->volatile_store = true;
	cluster_lead(c, 3);
	value = append(c, 2, SHORT);
	pass(c, 4 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 3, 3, value));
	KUNIT_EXPECT_EQ(test, prefix_of(c, 3), 3);
	cluster_no_alarm(c);
}

static void notice_before_its_value_counts(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	struct paxos_value *value = new_value(c, 1, SHORT);

	give_notice(c, ballot_of(c), 2, value);
	KUNIT_EXPECT_EQ(test, c->node[1]->ob->n_out, 0);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 1);
	give_accept(c, ballot_of(c), 2, value, false);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
}

static void value_that_waits_for_the_flow_is_counted(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	c->loses = is_vote_for_leader;
	c->losing = BIT_ULL(PAXOS_WIRE_LEARN);
	append(c, 1, PAXOS_VALUE_MAX);
	write_journal(c, 1);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.streams.unsent, 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[0], PAXOS_WIRE_ACCEPTED), 0);
	pass(c, 10);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 2), 2);
	KUNIT_EXPECT_EQ(test, prefix_of(c, 1), 1);
}

static void submitter_gets_decided_if_a_disk_is_slow(struct kunit *test)
{
	u8 slow;

	for (slow = 1; slow <= 2; slow++) {
		struct cluster *c = new_trio(test);

		append(c, 2, SHORT);
		cluster_settle(c);
		write_journal(c, 3 - slow);
		write_journal(c, 3);
		cluster_settle(c);
		KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_DECIDED], 1);
		KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	}
}

static void submitter_gets_decided_if_it_missed_an_earlier_value(struct kunit *test)
{
	struct cluster *c = new_trio(test);

	append(c, 2, SHORT);
	c->cut[0] = paxos_node_bit(2);
	append(c, 1, SHORT);
	c->cut[0] = 0;
	settle(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_DECIDED], 1);
}

static void leader_announces_before_it_quiesces(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 4), 1);

	cluster_send_liveness(c);
	pass(c, 300);
	KUNIT_ASSERT_TRUE(test, cluster_core(c, 1)->grant.quiesce.active);
	append(c, 2, SHORT);
	cluster_settle(c);
	c->cut[0] = paxos_node_bit(3);
	settle(c);
	c->cut[0] = 0;
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->grant.quiesce.active);
	pass(c, PAXOS_TELL_MS);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 2, NULL));
}

static void quiesced_leader_needs_a_loyal_question_or_a_heartbeat(struct kunit *test)
{
	struct cluster *c = new_trio(test);
	const struct paxos_msg question = {
		.type = PAXOS_WIRE_BARRIER,
		.barrier = { .ballot = ballot_of(c), .number = 1 },
	};

	cluster_send_liveness(c);
	pass(c, 300);
	KUNIT_EXPECT_TRUE(test, reads_as_a_pair(c, 2));
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->grant.quiesce.active);
	KUNIT_EXPECT_FALSE(test, reads_as_a_pair(c, 1));
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[0], 3, &question), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[0], PAXOS_WIRE_BARRIER), 0);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->grant.quiesce.active);
}

#define BOTH_STORES(name)	KUNIT_CASE_PARAM(name, stores_gen_params)

static struct kunit_case pair_cases[] = {
	BOTH_STORES(append_at_a_follower_takes_one_round_trip),
	BOTH_STORES(read_at_a_follower_takes_two_datagrams),
	BOTH_STORES(voter_that_is_down_adds_no_round_trip),
	KUNIT_CASE(unwritten_vote_of_the_follower_does_not_count),
	KUNIT_CASE(unwritten_vote_of_the_leader_does_not_count),
	BOTH_STORES(votes_that_differ_are_no_pair),
	BOTH_STORES(leader_is_no_pair_with_itself),
	BOTH_STORES(two_of_five_neither_decide_nor_confirm),
	BOTH_STORES(either_quorum_of_two_confirms_and_the_second_decides),
	BOTH_STORES(follower_that_counts_still_sends_its_vote),
	BOTH_STORES(follower_that_has_counted_repeats_a_lost_vote),
	BOTH_STORES(notice_sends_a_delayed_vote),
	BOTH_STORES(notice_of_an_unknown_sender_is_dropped),
	KUNIT_CASE(follower_that_counts_knows_the_batch_of_the_leader),
	BOTH_STORES(follower_on_hold_neither_counts_nor_confirms),
	KUNIT_CASE(leader_on_hold_sends_no_notice),
	BOTH_STORES(last_instance_of_the_window_is_not_counted),
	BOTH_STORES(leader_is_the_first_to_end_a_membership),
	BOTH_STORES(trim_beyond_the_leader_is_refused),
	BOTH_STORES(voter_with_a_higher_promise_confirms_no_read),
	BOTH_STORES(voter_that_lost_its_state_confirms_no_read),
	BOTH_STORES(loyal_question_of_an_unknown_sender_is_dropped),
	BOTH_STORES(learner_is_no_pair_with_the_leader),
	BOTH_STORES(read_covers_a_value_that_only_a_follower_has_counted),
	BOTH_STORES(loyal_question_waits_for_the_first_decision),
	BOTH_STORES(relay_asks_a_later_question),
	BOTH_STORES(relay_vouches_only_for_itself),
	BOTH_STORES(follower_counts_the_values_of_others_too),
	BOTH_STORES(reader_gets_decided_if_its_notice_was_left_out),
	BOTH_STORES(leader_learns_a_pair_and_does_not_announce_it),
	BOTH_STORES(two_fast_votes_are_no_pair),
	BOTH_STORES(counted_value_outlives_the_leader_once),
	BOTH_STORES(notice_before_its_value_counts),
	BOTH_STORES(value_that_waits_for_the_flow_is_counted),
	KUNIT_CASE(submitter_gets_decided_if_a_disk_is_slow),
	BOTH_STORES(submitter_gets_decided_if_it_missed_an_earlier_value),
	BOTH_STORES(leader_announces_before_it_quiesces),
	BOTH_STORES(quiesced_leader_needs_a_loyal_question_or_a_heartbeat),
	{}
};

static struct kunit_suite pair_suite = {
	.name = "paxos_pair",
	.exit = cluster_exit,
	.test_cases = pair_cases,
};

kunit_test_suite(pair_suite);
