// SPDX-License-Identifier: GPL-2.0
/* Tests of the acceptor. Node 1 is one of three voters, and gets messages from nodes 2 and 3. */

#include "cluster.h"

#define LONG_LOG	300

struct bed {
	struct cluster_node *node;
	struct paxos_entry entry[PAXOS_ENTRIES_MAX];
	u8 bytes[PAXOS_ENTRIES_MAX][PAXOS_INLINE_MAX];
	bool kept;
};

static struct bed *new_bed(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, bed);
	bed->node = cluster_voter(test, 1, 3);
	return bed;
}

static u64 ballot(u64 counter, u32 node)
{
	return paxos_ballot_make(counter, node, true);
}

static enum paxos_reason prepare_page(struct bed *bed, u64 b, u64 nonce, u64 from, u64 page,
				      bool single)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = {
			.ballot = b,
			.nonce = nonce,
			.from = from,
			.page = page,
			.single = single,
		},
	};

	return cluster_receive(bed->node, (u8)paxos_ballot_node(b), &msg);
}

static enum paxos_reason prepare(struct bed *bed, u64 b, u64 from)
{
	return prepare_page(bed, b, CLUSTER_NONCE, from, from, false);
}

static enum paxos_reason prepare_single(struct bed *bed, u64 b, u64 instance)
{
	return prepare_page(bed, b, CLUSTER_NONCE, instance, instance, true);
}

static enum paxos_reason accept_of(struct bed *bed, u64 b, u16 n, bool more)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = n,
		.entry = bed->entry,
		.accept = { .ballot = b, .more = more, .kept = bed->kept },
	};

	return cluster_receive(bed->node, (u8)paxos_ballot_node(b), &msg);
}

static enum paxos_reason accept_n(struct bed *bed, u64 b, u16 n)
{
	return accept_of(bed, b, n, false);
}

static enum paxos_reason accept(struct bed *bed, u64 b, u64 instance, struct paxos_value *value)
{
	cluster_entry(&bed->entry[0], instance, value, bed->bytes[0]);
	return accept_n(bed, b, 1);
}

static struct paxos_value *value(struct bed *bed, u8 seed)
{
	return cluster_value(bed->node, seed, 50);
}

static struct paxos_slot *slot_of(struct bed *bed, u64 instance)
{
	return paxos_log_find(&bed->node->core.log, instance);
}

static void learn_chosen(struct kunit *test, struct bed *bed, u64 instance,
			 struct paxos_value *value)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_VALUES,
		.n_entries = 1,
		.entry = bed->entry,
	};

	cluster_entry(&bed->entry[0], instance, value, bed->bytes[0]);
	bed->entry[0].chosen = true;
	KUNIT_EXPECT_EQ(test, cluster_receive(bed->node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_ASSERT_NOT_NULL(test, slot_of(bed, instance));
	KUNIT_ASSERT_NOT_NULL(test, slot_of(bed, instance)->chosen);
}

/* Check that the outbox has a single message, of this type and to this node. */
static const struct paxos_msg *only_message(struct kunit *test, struct bed *bed, u8 type, u8 to)
{
	struct paxos_out *out = cluster_out(bed->node, type, 0);

	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 1);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(to));
	return &out->msg;
}

/*
 * Check that the PROMISEs in the outbox cover a range of instances that begins at @page and has no
 * gap. Return the last instance that they cover.
 */
static u64 last_covered_instance(struct kunit *test, struct bed *bed, u64 page)
{
	const struct paxos_out *out;
	unsigned int n;

	for (n = 0; (out = cluster_out(bed->node, PAXOS_WIRE_PROMISE, n)); n++) {
		KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2));
		KUNIT_EXPECT_EQ(test, out->msg.promise.page, page);
		KUNIT_EXPECT_EQ(test, out->msg.promise.more,
				!!cluster_out(bed->node, PAXOS_WIRE_PROMISE, n + 1));
		KUNIT_EXPECT_LE(test, paxos_wire_size(&out->msg), PAXOS_WIRE_MAX);
		page = out->msg.promise.upto + 1;
	}
	KUNIT_EXPECT_GT(test, n, 0);
	return page - 1;
}

static void expect_refused(struct kunit *test, struct bed *bed, u64 b, u8 reason, u64 highest)
{
	const struct paxos_msg *msg = only_message(test, bed, PAXOS_WIRE_REFUSED,
						   (u8)paxos_ballot_node(b));

	KUNIT_EXPECT_EQ(test, msg->refused.ballot, b);
	KUNIT_EXPECT_EQ(test, msg->refused.reason, reason);
	KUNIT_EXPECT_EQ(test, msg->refused.highest, highest);
}

static void expect_promise(struct kunit *test, struct bed *bed, u64 b)
{
	const struct paxos_msg *msg = only_message(test, bed, PAXOS_WIRE_PROMISE,
						   (u8)paxos_ballot_node(b));

	KUNIT_EXPECT_EQ(test, msg->promise.ballot, b);
}

static void expect_vote(struct kunit *test, struct bed *bed, u64 b, u64 instance,
			const struct paxos_value *value)
{
	struct paxos_slot *slot = slot_of(bed, instance);

	KUNIT_ASSERT_NOT_NULL(test, slot);
	KUNIT_EXPECT_EQ(test, slot->vbal, b);
	KUNIT_ASSERT_NOT_NULL(test, slot->vval);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&slot->vval->id, &value->id));
}

static void expect_accepted(struct kunit *test, struct bed *bed, u64 b, u64 instance,
			    const struct paxos_value *value)
{
	const struct paxos_msg *msg = only_message(test, bed, PAXOS_WIRE_ACCEPTED,
						   (u8)paxos_ballot_node(b));

	KUNIT_EXPECT_EQ(test, msg->accepted.ballot, b);
	KUNIT_ASSERT_EQ(test, msg->n_entries, 1);
	KUNIT_EXPECT_EQ(test, msg->entry[0].instance, instance);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&msg->entry[0].id, &value->id));
}

/* P1 */
static void promise_repeats_the_range_and_nonce_of_the_prepare(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	const struct paxos_msg *msg;

	KUNIT_EXPECT_EQ(test, prepare_page(bed, ballot(4, 2), 99, 7, 7, false), PAXOS_REASON_OK);
	msg = only_message(test, bed, PAXOS_WIRE_PROMISE, 2);
	KUNIT_EXPECT_EQ(test, msg->promise.ballot, ballot(4, 2));
	KUNIT_EXPECT_EQ(test, msg->promise.nonce, 99);
	KUNIT_EXPECT_EQ(test, msg->promise.from, 7);
	KUNIT_EXPECT_EQ(test, msg->promise.page, 7);
	KUNIT_EXPECT_EQ(test, msg->promise.upto, U64_MAX);
	KUNIT_EXPECT_EQ(test, msg->promise.trim, 0);
	KUNIT_EXPECT_FALSE(test, msg->promise.single);
	KUNIT_EXPECT_EQ(test, msg->n_entries, 0);
}

/* P1 */
static void promise_never_falls(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	prepare(bed, ballot(4, 2), 1);
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(3, 3), 1), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(3, 3), PAXOS_REFUSAL_BALLOT, ballot(4, 2));
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(3, 3), 50), PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(3, 3), 9), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(3, 3), PAXOS_REFUSAL_BALLOT, ballot(4, 2));
	KUNIT_EXPECT_EQ(test, bed->node->core.promise.ballot, ballot(4, 2));
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 3), 1), PAXOS_REASON_OK);
	expect_promise(test, bed, ballot(4, 3));
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 2), 1), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_BALLOT, ballot(4, 3));
}

/* A promise for all instances also holds below the first instance named in the PREPARE. P1 */
static void promise_for_all_holds_below_its_first_instance(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	prepare(bed, ballot(4, 2), 20);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(3, 3), 1, value(bed, 1)), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(3, 3), PAXOS_REFUSAL_BALLOT, ballot(4, 2));
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(3, 3), 1), PAXOS_REASON_BALLOT);
}

/* The proposer repeats its PREPARE, because the PROMISE may be lost. P1 */
static void same_nonce_gets_the_same_promise(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	int i;

	for (i = 0; i < 3; i++) {
		KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 2), 3), PAXOS_REASON_OK);
		expect_promise(test, bed, ballot(4, 2));
	}
	for (i = 0; i < 3; i++) {
		KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(5, 2), 3), PAXOS_REASON_OK);
		expect_promise(test, bed, ballot(5, 2));
	}
	KUNIT_EXPECT_EQ(test, bed->node->core.record, 2);
}

/* P1 */
static void another_nonce_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	prepare(bed, ballot(4, 2), 3);
	KUNIT_EXPECT_EQ(test, prepare_page(bed, ballot(4, 2), CLUSTER_NONCE + 1, 3, 3, false),
			PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
	prepare_single(bed, ballot(5, 2), 3);
	KUNIT_EXPECT_EQ(test, prepare_page(bed, ballot(5, 2), CLUSTER_NONCE + 1, 3, 3, true),
			PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
	/* A PREPARE with the same nonce but another range of instances is refused, too. */
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 2), 2), PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(4, 2), 9), PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
}

/*
 * A vote raises the promise to the ballot of the vote. Even so, a later PREPARE with that ballot
 * must not get a PROMISE. P1
 */
static void promise_raised_by_a_vote_answers_no_prepare(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	accept(bed, ballot(4, 2), 3, value(bed, 1));
	KUNIT_EXPECT_NE(test, prepare_single(bed, ballot(4, 2), 3), PAXOS_REASON_OK);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
	KUNIT_EXPECT_NE(test, prepare(bed, ballot(4, 2), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
	KUNIT_EXPECT_NE(test, prepare(bed, ballot(3, 3), 1), PAXOS_REASON_OK);
	expect_refused(test, bed, ballot(3, 3), PAXOS_REFUSAL_BALLOT, ballot(4, 2));
	KUNIT_EXPECT_NE(test, prepare_single(bed, ballot(3, 3), 3), PAXOS_REASON_OK);
	expect_refused(test, bed, ballot(3, 3), PAXOS_REFUSAL_BALLOT, ballot(4, 2));
}

/*
 * The acceptor has promised a ballot and then voted at it. If it repeated its PROMISE now, it would
 * report a vote at the promised ballot itself, and a proposer drops such a PROMISE.
 */
static void promise_is_not_repeated_after_a_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	prepare(bed, ballot(4, 2), 1);
	accept(bed, ballot(4, 2), 3, value(bed, 1));
	KUNIT_EXPECT_NE(test, prepare(bed, ballot(4, 2), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
	prepare_single(bed, ballot(5, 2), 4);
	accept(bed, ballot(5, 2), 4, value(bed, 1));
	KUNIT_EXPECT_NE(test, prepare_single(bed, ballot(5, 2), 4), PAXOS_REASON_OK);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0));
}

/* P1 */
static void single_promise_does_not_raise_the_promise_for_all(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	prepare(bed, ballot(4, 2), 1);
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(9, 3), 5), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, bed->node->core.promise.ballot, ballot(4, 2));
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 4, value(bed, 1)), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(8, 3), 6), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 5, value(bed, 1)), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_BALLOT, ballot(9, 3));
}

/* The acceptor refuses the whole PREPARE, and names the highest ballot that it promised. P1 */
static void promise_for_all_must_outbid_every_single_promise(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	prepare_single(bed, ballot(9, 3), 5);
	accept(bed, ballot(12, 3), 7, value(bed, 1));
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(10, 2), 1), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(10, 2), PAXOS_REFUSAL_BALLOT, ballot(12, 3));
	KUNIT_EXPECT_EQ(test, bed->node->core.promise.ballot, 0);
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(13, 2), 1), PAXOS_REASON_OK);
}

/* P2 */
static void accept_at_or_above_the_promise_gets_a_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = value(bed, 2);

	prepare(bed, ballot(4, 2), 1);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
	expect_accepted(test, bed, ballot(4, 2), 1, v);
	expect_vote(test, bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(5, 3), 1, w), PAXOS_REASON_OK);
	expect_accepted(test, bed, ballot(5, 3), 1, w);
	expect_vote(test, bed, ballot(5, 3), 1, w);
}

/* P2 */
static void accept_below_the_promise_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);

	prepare(bed, ballot(4, 2), 1);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(3, 3), 1, v), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(3, 3), PAXOS_REFUSAL_BALLOT, ballot(4, 2));
	KUNIT_EXPECT_TRUE(test, !slot_of(bed, 1) || !slot_of(bed, 1)->vval);
	/* Ballot 4 of node 3 is higher than ballot 4 of node 2. */
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 3), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_BALLOT);
}

/*
 * If a vote did not raise the promise, three competing ballots could get two different values
 * chosen. P2
 */
static void vote_raises_the_promise(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = value(bed, 2);

	KUNIT_EXPECT_EQ(test, accept(bed, ballot(6, 2), 1, v), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(5, 3), 1, w), PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(5, 3), PAXOS_REFUSAL_BALLOT, ballot(6, 2));
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(5, 3), 1), PAXOS_REASON_BALLOT);
	expect_vote(test, bed, ballot(6, 2), 1, v);
	KUNIT_EXPECT_EQ(test, paxos_acceptor_promised(&bed->node->core, slot_of(bed, 1)),
			ballot(6, 2));
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(7, 3), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(6, 2), 1, w), PAXOS_REASON_BALLOT);
}

/*
 * A vote stays valid after a higher promise, so the acceptor still confirms the vote when the
 * ACCEPT is repeated. P3
 */
static void vote_is_confirmed_again_after_a_higher_promise(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);

	accept(bed, ballot(6, 2), 1, v);
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(7, 3), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(6, 2), 1, v), PAXOS_REASON_OK);
	expect_accepted(test, bed, ballot(6, 2), 1, v);
}

/* P3 */
static void repeated_accept_gets_the_same_answer(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);
	int i;

	for (i = 0; i < 3; i++) {
		KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
		expect_accepted(test, bed, ballot(4, 2), 1, v);
	}
	KUNIT_EXPECT_EQ(test, bed->node->core.record, 1);
}

/* P3 */
static void second_value_at_a_ballot_is_dropped_with_an_alarm(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = value(bed, 2);

	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, w), PAXOS_REASON_EQUIVOCATION);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	KUNIT_EXPECT_EQ(test, bed->node->alarms, 1);
	KUNIT_EXPECT_EQ(test, bed->node->alarm, PAXOS_ALARM_EQUIVOCATION);
	KUNIT_ASSERT_NOT_NULL(test, cluster_note(bed->node, PAXOS_NOTE_ALARM, 0));
	KUNIT_EXPECT_EQ(test, cluster_note(bed->node, PAXOS_NOTE_ALARM, 0)->node, 2);
	KUNIT_EXPECT_EQ(test, cluster_note(bed->node, PAXOS_NOTE_ALARM, 0)->instance, 1);
	expect_vote(test, bed, ballot(4, 2), 1, v);
}

/* The two values have the same client and the same sequence number. */
static void values_with_different_digests_are_different(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = cluster_value(bed->node, 1, 51);

	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, w), PAXOS_REASON_EQUIVOCATION);
	expect_vote(test, bed, ballot(4, 2), 1, v);
}

/* P4 */
static void value_with_a_wrong_digest_gets_no_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);

	/*
	 * This value is short, so the ACCEPT itself carries its bytes. The tag of the datagram
	 * protects these bytes, and the acceptor usually does not check the digest. But a bit may
	 * flip while a value waits in the leader's memory. So if a value has waited there, the
	 * leader marks the ACCEPT as "kept", and the acceptor then checks the digest.
	 */
	bed->kept = true;
	cluster_entry(&bed->entry[0], 1, v, bed->bytes[0]);
	bed->bytes[0][49] ^= 1;
	KUNIT_EXPECT_EQ(test, accept_n(bed, ballot(4, 2), 1), PAXOS_REASON_DIGEST);
	/*
	 * The leader would send the same damaged bytes again, so the acceptor asks the other
	 * members for the value.
	 */
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 1);
	KUNIT_ASSERT_NOT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_FETCH, 0));
	KUNIT_EXPECT_EQ(test, cluster_out(bed->node, PAXOS_WIRE_FETCH, 0)->to, paxos_node_bit(3));
	KUNIT_EXPECT_TRUE(test, !slot_of(bed, 1) || !slot_of(bed, 1)->vval);
	cluster_entry(&bed->entry[0], 1, v, bed->bytes[0]);
	bed->entry[0].kind = PAXOS_KIND_NO_OP;
	KUNIT_EXPECT_EQ(test, accept_n(bed, ballot(4, 2), 1), PAXOS_REASON_DIGEST);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
}

/* P5 */
static void accept_above_the_window_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);
	const struct paxos_msg *msg;

	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), CLUSTER_WINDOW, v), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), CLUSTER_WINDOW + 1, v),
			PAXOS_REASON_WINDOW);
	msg = only_message(test, bed, PAXOS_WIRE_REFUSED, 2);
	KUNIT_EXPECT_EQ(test, msg->refused.reason, PAXOS_REFUSAL_WINDOW);
	KUNIT_EXPECT_EQ(test, msg->refused.instance, CLUSTER_WINDOW + 1);
	KUNIT_EXPECT_EQ(test, msg->refused.upto, CLUSTER_WINDOW);
	KUNIT_EXPECT_NULL(test, slot_of(bed, CLUSTER_WINDOW + 1));
	learn_chosen(test, bed, 1, v);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), CLUSTER_WINDOW + 1, v),
			PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(4, 2), CLUSTER_WINDOW + 2),
			PAXOS_REASON_WINDOW);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_WINDOW, 0);
}

/* The acceptor sends REFUSED and keeps the earlier vote. P5 */
static void accept_beyond_the_window_bytes_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = value(bed, 2);

	bed->node->core.log.window_bytes = 99;
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 2, w), PAXOS_REASON_WINDOW);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_WINDOW, 0);
	expect_vote(test, bed, ballot(4, 2), 1, v);
	/* The new vote replaces the old one, so the old value no longer uses up window_bytes. */
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(5, 2), 1, w), PAXOS_REASON_OK);
}

static void trim(struct kunit *test, struct bed *bed, u64 to)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_TRIM, .trim = { to, true } };

	cluster_step(bed->node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
}

/*
 * The acceptor must answer that the instance is trimmed. It must never answer that the instance has
 * no vote. P5, P6
 */
static void trimmed_instance_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);
	u64 s;

	for (s = 1; s <= 3; s++)
		learn_chosen(test, bed, s, v);
	trim(test, bed, 2);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 2, v), PAXOS_REASON_TRIMMED);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_TRIMMED, 0);
	KUNIT_EXPECT_EQ(test, only_message(test, bed, PAXOS_WIRE_REFUSED, 2)->refused.trim, 2);
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 2), 2), PAXOS_REASON_TRIMMED);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_TRIMMED, 0);
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(4, 2), 1), PAXOS_REASON_TRIMMED);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_TRIMMED, 0);
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 2), 3), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, only_message(test, bed, PAXOS_WIRE_PROMISE, 2)->promise.trim, 2);
	/*
	 * The promise begins at instance 3, and the next line trims that instance. The acceptor can
	 * no longer report its vote there, so it refuses a repeated PREPARE.
	 */
	trim(test, bed, 3);
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(4, 2), 3), PAXOS_REASON_TRIMMED);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_TRIMMED, ballot(4, 2));
}

/*
 * The acceptor may vote for a value that is already chosen, because such a vote cannot change the
 * decision. P5
 */
static void chosen_value_gets_a_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);

	learn_chosen(test, bed, 1, v);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
	expect_accepted(test, bed, ballot(4, 2), 1, v);
}

/*
 * An ACCEPT may arrive after another value was chosen. That is not an error, so the node raises no
 * alarm. P17
 */
static void other_value_than_the_chosen_gets_no_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = value(bed, 2);

	learn_chosen(test, bed, 1, v);
	KUNIT_EXPECT_NE(test, accept(bed, ballot(4, 2), 1, w), PAXOS_REASON_OK);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_ACCEPTED, 0));
	KUNIT_EXPECT_NULL(test, slot_of(bed, 1)->vval);
	KUNIT_EXPECT_EQ(test, bed->node->alarms, 0);
}

static void full_log_refuses_and_empty_pool_is_silent(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);
	struct paxos_pool *pool = &bed->node->pool;
	void **chunk = kunit_kcalloc(test, 1024, sizeof(*chunk), GFP_KERNEL);
	u64 limit = pool->limit;
	u32 n = 0;

	KUNIT_ASSERT_NOT_NULL(test, chunk);
	accept(bed, ballot(4, 2), 1, v);
	bed->node->starved = true;
	while (n < 1024 && (chunk[n] = paxos_pool_take(pool, PAXOS_CHUNK_SMALL)))
		n++;
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 2, v), PAXOS_REASON_POOL_EMPTY);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	pool->limit = pool->given;
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 2, v), PAXOS_REASON_FULL);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_FULL, 0);
	/* No vote was evicted, and requests that need no memory still succeed. */
	expect_vote(test, bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(5, 2), 1), PAXOS_REASON_OK);
	while (n)
		paxos_pool_put(pool, PAXOS_CHUNK_SMALL, chunk[--n]);
	pool->limit = limit;
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(5, 2), 2, v), PAXOS_REASON_OK);
}

/* P6 */
static void promise_reports_votes_from_its_first_instance(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = cluster_value(bed->node, 2, 5000);
	const struct paxos_msg *msg;

	accept(bed, ballot(1, 2), 2, v);
	accept(bed, ballot(2, 3), 4, v);
	accept(bed, ballot(1, 2), 9, v);
	prepare_single(bed, ballot(2, 2), 6);
	KUNIT_EXPECT_EQ(test, prepare(bed, ballot(7, 3), 3), PAXOS_REASON_OK);
	msg = only_message(test, bed, PAXOS_WIRE_PROMISE, 3);
	KUNIT_ASSERT_EQ(test, msg->n_entries, 2);
	KUNIT_EXPECT_EQ(test, msg->entry[0].instance, 4);
	KUNIT_EXPECT_EQ(test, msg->entry[0].ballot, ballot(2, 3));
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&msg->entry[0].id, &v->id));
	KUNIT_EXPECT_EQ(test, msg->entry[0].length, 50);
	KUNIT_EXPECT_EQ(test, msg->entry[0].kind, PAXOS_KIND_VALUE);
	KUNIT_EXPECT_FALSE(test, msg->entry[0].chosen);
	KUNIT_EXPECT_FALSE(test, msg->entry[0].carried);
	KUNIT_EXPECT_EQ(test, msg->entry[1].instance, 9);
	KUNIT_EXPECT_EQ(test, msg->promise.upto, U64_MAX);

	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(8, 2), 4), PAXOS_REASON_OK);
	msg = only_message(test, bed, PAXOS_WIRE_PROMISE, 2);
	KUNIT_EXPECT_TRUE(test, msg->promise.single);
	KUNIT_EXPECT_EQ(test, msg->promise.upto, 4);
	KUNIT_ASSERT_EQ(test, msg->n_entries, 1);
	KUNIT_EXPECT_EQ(test, msg->entry[0].instance, 4);
	/* Fragments of the value are missing, so there is no vote yet. */
	cluster_entry(&bed->entry[0], 5, w, NULL);
	accept_n(bed, ballot(9, 2), 1);
	KUNIT_EXPECT_EQ(test, prepare_single(bed, ballot(10, 2), 5), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, only_message(test, bed, PAXOS_WIRE_PROMISE, 2)->n_entries, 0);
}

/* P5 */
static void promise_reports_the_chosen_value_instead_of_the_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = value(bed, 2);
	const struct paxos_msg *msg;

	accept(bed, ballot(1, 2), 1, v);
	learn_chosen(test, bed, 1, w);
	learn_chosen(test, bed, 3, v);
	prepare(bed, ballot(4, 3), 1);
	msg = only_message(test, bed, PAXOS_WIRE_PROMISE, 3);
	KUNIT_ASSERT_EQ(test, msg->n_entries, 2);
	KUNIT_EXPECT_TRUE(test, msg->entry[0].chosen);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&msg->entry[0].id, &w->id));
	KUNIT_EXPECT_TRUE(test, msg->entry[1].chosen);
	KUNIT_EXPECT_EQ(test, msg->entry[1].instance, 3);
	/* The vote itself does not change. P18a */
	expect_vote(test, bed, ballot(1, 2), 1, v);
	prepare_single(bed, ballot(5, 3), 1);
	msg = only_message(test, bed, PAXOS_WIRE_PROMISE, 3);
	KUNIT_ASSERT_EQ(test, msg->n_entries, 1);
	KUNIT_EXPECT_TRUE(test, msg->entry[0].chosen);
}

static void vote_for_many(struct kunit *test, struct bed *bed, u64 b)
{
	struct paxos_value *v = value(bed, 1);
	u64 s;

	bed->node->core.log.window = LONG_LOG;
	for (s = 1; s <= LONG_LOG; s++)
		if (s % 9)
			KUNIT_ASSERT_EQ(test, accept(bed, b, s, v), PAXOS_REASON_OK);
}

/*
 * A long promise is split into pages, each for a range of instances. Together, the pages must cover
 * all instances and report each vote once. P6
 */
static void pages_join_without_a_hole(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u64 page = 2, last = 1;
	int answers = 0;

	vote_for_many(test, bed, ballot(1, 2));
	while (page != 0) {
		const struct paxos_out *out;
		unsigned int n;
		u16 i;

		KUNIT_ASSERT_EQ(test, prepare_page(bed, ballot(4, 2), 5, 2, page, false),
				PAXOS_REASON_OK);
		page = last_covered_instance(test, bed, page) + 1;
		for (n = 0; (out = cluster_out(bed->node, PAXOS_WIRE_PROMISE, n)); n++) {
			KUNIT_EXPECT_EQ(test, out->msg.promise.from, 2);
			for (i = 0; i < out->msg.n_entries; i++) {
				last += (last + 1) % 9 ? 1 : 2;
				KUNIT_EXPECT_EQ(test, out->msg.entry[i].instance, last);
				KUNIT_EXPECT_LE(test, last, out->msg.promise.upto);
			}
		}
		answers++;
	}
	KUNIT_EXPECT_EQ(test, last, LONG_LOG);
	KUNIT_EXPECT_GT(test, answers, 1);
	KUNIT_EXPECT_LT(test, answers, 5);
	KUNIT_EXPECT_EQ(test, bed->node->core.promise.ballot, ballot(4, 2));
}

/*
 * The acceptor sends a page only if it has promised no higher ballot for any instance of the page.
 * P6
 */
static void no_page_after_a_higher_promise(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u64 upto;

	vote_for_many(test, bed, ballot(1, 2));
	prepare_page(bed, ballot(4, 2), 5, 1, 1, false);
	upto = last_covered_instance(test, bed, 1);
	KUNIT_ASSERT_LT(test, upto, LONG_LOG);
	prepare(bed, ballot(5, 3), LONG_LOG);
	KUNIT_EXPECT_EQ(test, prepare_page(bed, ballot(4, 2), 5, 1, upto + 1, false),
			PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_BALLOT, ballot(5, 3));
}

/* The acceptor promises a higher ballot for one instance that belongs to the second page. P6 */
static void no_page_over_an_instance_promised_to_another(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u64 upto;

	vote_for_many(test, bed, ballot(1, 2));
	prepare_page(bed, ballot(4, 2), 5, 1, 1, false);
	upto = last_covered_instance(test, bed, 1);
	prepare_single(bed, ballot(5, 3), upto + 2);
	KUNIT_EXPECT_EQ(test, prepare_page(bed, ballot(4, 2), 5, 1, upto + 1, false),
			PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_BALLOT, ballot(5, 3));
	/* The instance with the higher promise is not part of the first page. */
	KUNIT_EXPECT_EQ(test, prepare_page(bed, ballot(4, 2), 5, 1, 1, false), PAXOS_REASON_OK);
	accept(bed, ballot(6, 3), 2, value(bed, 2));
	KUNIT_EXPECT_EQ(test, prepare_page(bed, ballot(4, 2), 5, 1, 1, false),
			PAXOS_REASON_BALLOT);
	expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_BALLOT, ballot(6, 3));
}

/*
 * One step examines only a limited number of instances. When it reaches this limit, the acceptor
 * ends the page early, and the page says which instance is the last one that it covers. P6
 */
static void page_over_many_empty_instances_is_limited(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_core *core = &bed->node->core;
	u64 page = 1;
	int pages = 0;

	core->log.window = 3000;
	accept(bed, ballot(1, 2), 3000, value(bed, 1));
	while (page != 0) {
		const struct paxos_out *out;
		unsigned int n;

		KUNIT_ASSERT_EQ(test, prepare_page(bed, ballot(4, 2), 5, 1, page, false),
				PAXOS_REASON_OK);
		page = last_covered_instance(test, bed, page) + 1;
		for (n = 0; (out = cluster_out(bed->node, PAXOS_WIRE_PROMISE, n)); n++) {
			const bool last = out->msg.promise.upto == U64_MAX;

			KUNIT_ASSERT_EQ(test, out->msg.n_entries, last);
			if (last)
				KUNIT_EXPECT_EQ(test, out->msg.entry[0].instance, 3000);
			KUNIT_ASSERT_LT(test, pages++, 100);
		}
	}
	KUNIT_EXPECT_GT(test, pages, 1);
}

/* A proposer must never mistake a part of a promise for the whole promise. P6 */
static void promise_without_room_in_the_outbox_is_not_cut(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_outbox *ob = bed->node->ob;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = ballot(4, 2), .from = 1, .page = 1 },
	};
	struct paxos_out *out = NULL;
	int i, room;

	vote_for_many(test, bed, ballot(1, 2));
	for (room = 0; room < 25; room++) {
		u64 last = 0;

		paxos_outbox_release(ob);
		for (i = 0; i < PAXOS_OUTBOX_ENTRIES - room; i++) {
			if (i % 40 == 0)
				out = paxos_outbox_message(ob, PAXOS_WIRE_ACCEPTED, 2);
			KUNIT_ASSERT_NOT_NULL(test, paxos_outbox_entry(ob, &out->msg));
		}
		paxos_acceptor_prepare(&bed->node->core, 2, &msg, ob);
		out = cluster_out(bed->node, PAXOS_WIRE_PROMISE, 0);
		if (!out)
			continue;
		for (i = 0; i < out->msg.n_entries; i++)
			last = out->msg.entry[i].instance;
		/* The promise must report all votes in the range that it covers. */
		KUNIT_EXPECT_LE_MSG(test, out->msg.promise.upto, last + 1, "room %d", room);
	}
}

/* P7 */
static void promise_waits_for_its_record(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct cluster_node *node = bed->node;
	u64 record;

	node->core.volatile_store = false;
	prepare(bed, ballot(4, 2), 10);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	record = node->core.record;
	/* A repeated answer waits for the same record. */
	prepare(bed, ballot(4, 2), 10);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	KUNIT_EXPECT_EQ(test, node->core.record, record);
	prepare_single(bed, ballot(5, 2), 9);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	prepare_single(bed, ballot(5, 2), 9);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	/* A refusal waits for no record. */
	prepare_single(bed, ballot(1, 2), 9);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_REFUSED), 1);
	cluster_durable(node, record - 1, 0);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	cluster_durable(node, record, 0);
	expect_promise(test, bed, ballot(4, 2));
	cluster_durable(node, node->core.record, 0);
	expect_promise(test, bed, ballot(5, 2));
	cluster_durable(node, node->core.record, 0);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	/* Now the promise is repeated at once. */
	prepare_single(bed, ballot(5, 2), 9);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 1);
}

/* P7 */
static void vote_waits_for_its_record(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct cluster_node *node = bed->node;
	struct paxos_value *v = value(bed, 1);
	const struct paxos_out *out = &node->ob->out[0];
	u64 first;

	node->core.volatile_store = false;
	accept(bed, ballot(4, 2), 1, v);
	first = node->core.record;
	accept(bed, ballot(4, 2), 2, v);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	cluster_durable(node, first, 0);
	KUNIT_ASSERT_EQ(test, node->ob->n_out, 1);
	KUNIT_EXPECT_EQ(test, out->msg.n_entries, 1);
	KUNIT_EXPECT_EQ(test, out->msg.entry[0].instance, 1);
	accept(bed, ballot(4, 2), 3, v);
	cluster_durable(node, node->core.record, 0);
	KUNIT_ASSERT_EQ(test, node->ob->n_out, 1);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2));
	KUNIT_EXPECT_EQ(test, out->msg.accepted.ballot, ballot(4, 2));
	KUNIT_EXPECT_EQ(test, out->msg.n_entries, 2);
	KUNIT_EXPECT_EQ(test, out->msg.entry[0].instance, 2);
	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPTED), 1);
}

/* The outbox of one step is too small for the answers to all votes of a large window. P7 */
static void many_votes_are_answered_in_several_steps(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct cluster_node *node = bed->node;
	struct paxos_event ev = { .type = PAXOS_EVENT_DURABLE };
	struct paxos_value *v = value(bed, 1);
	u64 s, answered = 0;
	int steps = 0;
	u16 i;

	node->core.volatile_store = false;
	node->core.log.window = 300;
	for (s = 1; s <= 300; s++)
		accept(bed, ballot(4, 2), s, v);
	ev.durable.record = node->core.record;
	do {
		ev.more = false;
		cluster_step(node, &ev);
		for (i = 0; i < node->ob->n_out; i++)
			answered += node->ob->out[i].msg.n_entries;
		KUNIT_ASSERT_EQ(test, node->ob->lost, 0);
		KUNIT_ASSERT_LT(test, ++steps, 10);
	} while (ev.more);
	KUNIT_EXPECT_GT(test, steps, 1);
	KUNIT_EXPECT_EQ(test, answered, 300);
}

/*
 * After this node has saved the chosen value of an instance on its disk, later promises and votes
 * for that instance need no record. P7
 */
static void saved_instance_needs_no_record(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct cluster_node *node = bed->node;
	struct paxos_value *v = value(bed, 1);

	accept(bed, ballot(4, 2), 1, v);
	learn_chosen(test, bed, 1, v);
	node->core.volatile_store = false;
	accept(bed, ballot(5, 2), 1, v);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	cluster_durable(node, node->core.record - 1, 1);
	KUNIT_EXPECT_EQ(test, node->core.saved, 1);
	accept(bed, ballot(6, 2), 1, v);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPTED), 1);
	prepare_single(bed, ballot(7, 2), 1);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PROMISE), 1);
}

struct non_voter {
	const char *desc;
	u8 state;
	bool refuses;
};

static const struct non_voter non_voters[] = {
	{ "non-voting", PAXOS_STATE_NON_VOTING, true },
	{ "a learner", PAXOS_STATE_LEARNING, true },
	/*
	 * This node is a voter, but does not know yet whether all voters have adopted the identity.
	 * Until it knows, it neither votes nor sends a refusal.
	 */
	{ "identity adopted", PAXOS_STATE_ADOPTED, false },
	{ "without identity", PAXOS_STATE_CONFIGURED, false },
};

KUNIT_ARRAY_PARAM_DESC(non_voters, non_voters, desc);

/* P8 */
static void only_a_voter_promises_and_votes(struct kunit *test)
{
	const struct non_voter *param = test->param_value;
	struct bed *bed = new_bed(test);
	struct paxos_core *core = &bed->node->core;
	struct paxos_value *v = value(bed, 1);

	core->state = param->state;
	KUNIT_EXPECT_NE(test, prepare(bed, ballot(4, 2), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_REFUSED), param->refuses);
	if (param->refuses)
		expect_refused(test, bed, ballot(4, 2), PAXOS_REFUSAL_NON_VOTING, 0);
	KUNIT_EXPECT_NE(test, prepare_single(bed, ballot(4, 2), 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_NE(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_REFUSED), param->refuses);
	KUNIT_EXPECT_NULL(test, cluster_out(bed->node, PAXOS_WIRE_ACCEPTED, 0));
	KUNIT_EXPECT_EQ(test, core->promise.ballot, 0);
	KUNIT_EXPECT_EQ(test, core->highest_promised, 0);
	KUNIT_EXPECT_TRUE(test, !slot_of(bed, 1) || (!slot_of(bed, 1)->vval &&
						     !slot_of(bed, 1)->promised));
}

/* A ballot contains the id of its node, so node 3 cannot use a ballot of node 2. P10 */
static void ballot_of_another_node_is_dropped(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = ballot(4, 2), .from = 1, .page = 1 },
	};

	KUNIT_EXPECT_EQ(test, cluster_receive(bed->node, 3, &msg), PAXOS_REASON_NOT_OWNER);
	KUNIT_EXPECT_EQ(test, bed->node->core.promise.ballot, 0);
	msg = (struct paxos_msg){
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = bed->entry,
		.accept.ballot = ballot(4, 2),
	};
	cluster_entry(&bed->entry[0], 1, value(bed, 1), bed->bytes[0]);
	KUNIT_EXPECT_EQ(test, cluster_receive(bed->node, 3, &msg), PAXOS_REASON_NOT_OWNER);
	KUNIT_EXPECT_TRUE(test, !slot_of(bed, 1) || !slot_of(bed, 1)->vval);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
}

/* Only a FAST_ACCEPT asks for a vote at a fast ballot. P3 */
static void accept_at_a_fast_ballot_is_dropped(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2) - 1, 1, value(bed, 1)), PAXOS_REASON_FAST);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	KUNIT_EXPECT_EQ(test, bed->node->core.highest_promised, 0);
}

static void accept_of_several_values_gets_one_answer(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);
	const struct paxos_msg *msg;
	u16 i;

	for (i = 0; i < 10; i++)
		cluster_entry(&bed->entry[i], 1 + i, v, bed->bytes[i]);
	KUNIT_EXPECT_EQ(test, accept_n(bed, ballot(4, 2), 10), PAXOS_REASON_OK);
	msg = only_message(test, bed, PAXOS_WIRE_ACCEPTED, 2);
	KUNIT_ASSERT_EQ(test, msg->n_entries, 10);
	for (i = 0; i < 10; i++)
		KUNIT_EXPECT_EQ(test, msg->entry[i].instance, 1 + i);
}

/* P5 */
static void accept_with_a_gap_gets_no_vote_in_the_gap(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1), *w = value(bed, 2);

	cluster_entry(&bed->entry[0], 1, v, bed->bytes[0]);
	cluster_entry(&bed->entry[1], 3, w, bed->bytes[1]);
	KUNIT_EXPECT_EQ(test, accept_n(bed, ballot(4, 2), 2), PAXOS_REASON_OK);
	KUNIT_EXPECT_NULL(test, slot_of(bed, 2));
	expect_vote(test, bed, ballot(4, 2), 1, v);
	expect_vote(test, bed, ballot(4, 2), 3, w);
}

/* P5 */
static void accept_across_the_end_of_the_window_is_cut(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);
	const u64 end = CLUSTER_WINDOW + 1;

	learn_chosen(test, bed, 1, v);
	/* The first slot of a page never takes the shortcut. */
	KUNIT_ASSERT_NE(test, end % PAXOS_SLOTS_PER_PAGE, 0);
	cluster_entry(&bed->entry[0], end, v, bed->bytes[0]);
	cluster_entry(&bed->entry[1], end + 1, v, bed->bytes[1]);
	KUNIT_EXPECT_EQ(test, accept_n(bed, ballot(4, 2), 2), PAXOS_REASON_WINDOW);
	expect_vote(test, bed, ballot(4, 2), end, v);
	KUNIT_EXPECT_NULL(test, slot_of(bed, end + 1));
}

/* P8 */
static void instance_of_an_earlier_membership_gets_no_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_core *core = &bed->node->core;

	/* This membership was decided at instance 1, so it begins a window later. */
	core->membership.version = 1;
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 2, value(bed, 1)), PAXOS_REASON_NON_VOTING);
	KUNIT_ASSERT_NOT_NULL(test, slot_of(bed, 2));
	KUNIT_EXPECT_NULL(test, slot_of(bed, 2)->vval);
}

/* Deliver an ACCEPT with @n values. Its flag "more" says that another ACCEPT follows. */
static void accept_more(struct kunit *test, struct bed *bed, u64 b, u64 first, u16 n)
{
	struct paxos_value *v = value(bed, 1);
	u16 i;

	for (i = 0; i < n; i++)
		cluster_entry(&bed->entry[i], first + i, v, bed->bytes[i]);
	KUNIT_EXPECT_EQ(test, accept_of(bed, b, n, true), PAXOS_REASON_OK);
}

static void expect_answer(struct kunit *test, struct bed *bed, unsigned int nth, u64 b,
			  u64 first, u16 n)
{
	const struct paxos_out *out = cluster_out(bed->node, PAXOS_WIRE_ACCEPTED, nth);

	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(paxos_ballot_node(b)));
	KUNIT_EXPECT_EQ(test, out->msg.accepted.ballot, b);
	KUNIT_EXPECT_EQ(test, out->msg.n_entries, n);
	KUNIT_EXPECT_EQ(test, out->msg.entry[0].instance, first);
}

static void several_accepts_get_one_answer(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	accept_more(test, bed, ballot(4, 2), 1, 5);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	accept_more(test, bed, ballot(4, 2), 6, 5);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	accept(bed, ballot(4, 2), 11, value(bed, 1));
	only_message(test, bed, PAXOS_WIRE_ACCEPTED, 2);
	expect_answer(test, bed, 0, ballot(4, 2), 1, 11);
	/* The answer is sent once. */
	cluster_tick(bed->node, bed->node->core.now + PAXOS_TELL_MS);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_ACCEPTED), 0);
}

static void answer_is_sent_in_time_without_another_accept(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u64 now = bed->node->core.now;

	accept_more(test, bed, ballot(4, 2), 1, 5);
	KUNIT_EXPECT_LE(test, paxos_core_deadline(&bed->node->core), now + PAXOS_TELL_MS);
	cluster_tick(bed->node, now + PAXOS_TELL_MS);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_ACCEPTED), 1);
	expect_answer(test, bed, 0, ballot(4, 2), 1, 5);
}

/*
 * A delayed answer can hold at most PAXOS_ENTRIES_MAX votes. When the acceptor casts one more vote,
 * it sends the delayed answer, even if further ACCEPTs follow.
 */
static void full_answer_is_sent_while_more_accepts_follow(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u16 i;

	bed->node->core.log.window = 2 * PAXOS_ENTRIES_MAX;
	for (i = 0; i < PAXOS_ENTRIES_MAX; i += 9) {
		accept_more(test, bed, ballot(4, 2), 1 + i, 9);
		KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	}
	accept_more(test, bed, ballot(4, 2), 1 + i, 9);
	KUNIT_EXPECT_GE(test, cluster_outs(bed->node, PAXOS_WIRE_ACCEPTED), 1);
	expect_answer(test, bed, 0, ballot(4, 2), 1, 47);
	expect_answer(test, bed, 1, ballot(4, 2), 48, PAXOS_ENTRIES_MAX - 47);
}

/*
 * The acceptor has delayed its answer for instances 1 to 3. An ACCEPT at another ballot makes the
 * acceptor send this answer. The new ACCEPT also replaces the vote for instance 2, so the delayed
 * answer omits instance 2.
 */
static void delayed_answer_is_sent_before_a_vote_at_another_ballot(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	accept_more(test, bed, ballot(4, 2), 1, 3);
	accept(bed, ballot(5, 3), 2, value(bed, 1));
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_ACCEPTED), 3);
	expect_answer(test, bed, 0, ballot(4, 2), 1, 1);
	expect_answer(test, bed, 1, ballot(4, 2), 3, 1);
	expect_answer(test, bed, 2, ballot(5, 3), 2, 1);
}

/* One REFUSED covers instances 3 and 4, and the ACCEPTEDs omit these instances. */
static void answer_leaves_out_refused_instances(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = value(bed, 1);
	const struct paxos_out *out;
	u16 i;

	prepare_single(bed, ballot(5, 3), 3);
	prepare_single(bed, ballot(5, 3), 4);
	for (i = 0; i < 6; i++)
		cluster_entry(&bed->entry[i], 1 + i, v, bed->bytes[i]);
	KUNIT_EXPECT_EQ(test, accept_n(bed, ballot(4, 2), 6), PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_REFUSED), 1);
	KUNIT_ASSERT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_ACCEPTED), 2);
	out = cluster_out(bed->node, PAXOS_WIRE_ACCEPTED, 0);
	KUNIT_EXPECT_EQ(test, out->msg.n_entries, 2);
	KUNIT_EXPECT_EQ(test, out->msg.entry[0].instance, 1);
	out = cluster_out(bed->node, PAXOS_WIRE_ACCEPTED, 1);
	KUNIT_EXPECT_EQ(test, out->msg.n_entries, 2);
	KUNIT_EXPECT_EQ(test, out->msg.entry[0].instance, 5);
	KUNIT_EXPECT_EQ(test, out->msg.entry[1].instance, 6);
	expect_vote(test, bed, ballot(4, 2), 6, v);
	KUNIT_EXPECT_NULL(test, slot_of(bed, 3)->vval);
}

/* The acceptor fetches the damaged values one at a time. P35 */
static void accept_of_many_damaged_values_causes_one_fetch(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_entry *entry = kunit_kcalloc(test, 20, sizeof(*entry), GFP_KERNEL);
	u8 (*bytes)[16] = kunit_kcalloc(test, 20, sizeof(*bytes), GFP_KERNEL);
	struct paxos_msg msg = { .type = PAXOS_WIRE_ACCEPT, .n_entries = 20, .entry = entry };
	u32 i, round, n;

	KUNIT_ASSERT_NOT_NULL(test, entry);
	KUNIT_ASSERT_NOT_NULL(test, bytes);
	for (i = 0; i < 20; i++) {
		struct paxos_value *value = cluster_value(c->node[0], (u8)(i + 1), 1);

		cluster_entry(&entry[i], i + 1, value, bytes[i]);
		bytes[i][0] ^= 1;
	}
	msg.accept.ballot = paxos_ballot_make(5, 1, true);
	msg.accept.kept = true;
	for (round = 0; round < 3; round++) {
		cluster_receive(c->node[1], 1, &msg);
		for (i = 0, n = 0; i < c->node[1]->ob->n_out; i++)
			n += hweight64(c->node[1]->ob->out[i].to);
		KUNIT_EXPECT_GE(test, n, 1);
		KUNIT_EXPECT_LE(test, n, 4);
	}
}

static struct kunit_case acceptor_cases[] = {
	KUNIT_CASE(accept_of_many_damaged_values_causes_one_fetch),
	KUNIT_CASE(promise_repeats_the_range_and_nonce_of_the_prepare),
	KUNIT_CASE(promise_never_falls),
	KUNIT_CASE(promise_for_all_holds_below_its_first_instance),
	KUNIT_CASE(same_nonce_gets_the_same_promise),
	KUNIT_CASE(another_nonce_is_refused),
	KUNIT_CASE(promise_raised_by_a_vote_answers_no_prepare),
	KUNIT_CASE(promise_is_not_repeated_after_a_vote),
	KUNIT_CASE(single_promise_does_not_raise_the_promise_for_all),
	KUNIT_CASE(promise_for_all_must_outbid_every_single_promise),
	KUNIT_CASE(accept_at_or_above_the_promise_gets_a_vote),
	KUNIT_CASE(accept_below_the_promise_is_refused),
	KUNIT_CASE(vote_raises_the_promise),
	KUNIT_CASE(vote_is_confirmed_again_after_a_higher_promise),
	KUNIT_CASE(repeated_accept_gets_the_same_answer),
	KUNIT_CASE(second_value_at_a_ballot_is_dropped_with_an_alarm),
	KUNIT_CASE(values_with_different_digests_are_different),
	KUNIT_CASE(value_with_a_wrong_digest_gets_no_vote),
	KUNIT_CASE(accept_above_the_window_is_refused),
	KUNIT_CASE(accept_beyond_the_window_bytes_is_refused),
	KUNIT_CASE(trimmed_instance_is_refused),
	KUNIT_CASE(chosen_value_gets_a_vote),
	KUNIT_CASE(other_value_than_the_chosen_gets_no_vote),
	KUNIT_CASE(full_log_refuses_and_empty_pool_is_silent),
	KUNIT_CASE(promise_reports_votes_from_its_first_instance),
	KUNIT_CASE(promise_reports_the_chosen_value_instead_of_the_vote),
	KUNIT_CASE(pages_join_without_a_hole),
	KUNIT_CASE(no_page_after_a_higher_promise),
	KUNIT_CASE(no_page_over_an_instance_promised_to_another),
	KUNIT_CASE(page_over_many_empty_instances_is_limited),
	KUNIT_CASE(promise_without_room_in_the_outbox_is_not_cut),
	KUNIT_CASE(promise_waits_for_its_record),
	KUNIT_CASE(vote_waits_for_its_record),
	KUNIT_CASE(many_votes_are_answered_in_several_steps),
	KUNIT_CASE(saved_instance_needs_no_record),
	KUNIT_CASE_PARAM(only_a_voter_promises_and_votes, non_voters_gen_params),
	KUNIT_CASE(ballot_of_another_node_is_dropped),
	KUNIT_CASE(accept_at_a_fast_ballot_is_dropped),
	KUNIT_CASE(accept_of_several_values_gets_one_answer),
	KUNIT_CASE(accept_with_a_gap_gets_no_vote_in_the_gap),
	KUNIT_CASE(accept_across_the_end_of_the_window_is_cut),
	KUNIT_CASE(instance_of_an_earlier_membership_gets_no_vote),
	KUNIT_CASE(several_accepts_get_one_answer),
	KUNIT_CASE(answer_is_sent_in_time_without_another_accept),
	KUNIT_CASE(full_answer_is_sent_while_more_accepts_follow),
	KUNIT_CASE(delayed_answer_is_sent_before_a_vote_at_another_ballot),
	KUNIT_CASE(answer_leaves_out_refused_instances),
	{}
};

static struct kunit_suite acceptor_suite = {
	.name = "paxos_acceptor",
	.exit = cluster_exit,
	.test_cases = acceptor_cases,
};

kunit_test_suite(acceptor_suite);
