// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of proposals. Node 1 is the proposer. In most tests, the group has three or five voters.
 * The "owner" of a ballot is the program that got the ballot from node 1.
 */

#include "cluster.h"

#define OWNER	CLUSTER_OWNER
#define OTHER	(CLUSTER_OWNER + 1)

static struct paxos_slot *slot_of(struct cluster_node *node, u64 instance)
{
	return paxos_log_find(&node->core.log, instance);
}

static bool is_chosen(struct cluster_node *node, u64 instance, const struct paxos_value *value)
{
	struct paxos_slot *slot = slot_of(node, instance);

	return slot && slot->chosen && paxos_vid_equal(&slot->chosen->id, &value->id);
}

/* Get a ballot and send PREPARE. */
static u64 prepare_ballot(struct kunit *test, struct cluster_node *node, u64 instance, bool single)
{
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	KUNIT_ASSERT_EQ(test, cluster_prepare(node, OWNER, ballot, instance, single), 0);
	return ballot;
}

/* Get a ballot, and collect a quorum of promises for it. One of the promises is the node's own. */
static u64 prepare_with_quorum(struct kunit *test, struct cluster_node *node, u64 instance,
			       bool single)
{
	u64 ballot = prepare_ballot(test, node, instance, single);
	u8 id;

	for (id = 2; id <= node->core.membership.options.quorum.phase_1; id++)
		KUNIT_ASSERT_EQ(test, cluster_promise(node, id, ballot, instance, single),
				PAXOS_REASON_OK);
	return ballot;
}

static struct paxos_msg promise_page(u64 ballot, u64 from, u64 page, u64 upto)
{
	return (struct paxos_msg){
		.type = PAXOS_WIRE_PROMISE,
		.promise = {
			.ballot = ballot,
			.nonce = CLUSTER_NONCE,
			.from = from,
			.page = page,
			.upto = upto,
		},
	};
}

/* Deliver a promise that covers one instance and reports a vote. */
static enum paxos_reason receive_report(struct cluster_node *node, u8 from, u64 ballot,
					u64 instance, u64 vbal, struct paxos_value *value)
{
	struct paxos_msg msg = promise_page(ballot, instance, instance, instance);
	struct paxos_entry entry;

	cluster_entry(&entry, instance, value, NULL);
	entry.ballot = vbal;
	msg.promise.single = true;
	msg.n_entries = 1;
	msg.entry = &entry;
	return cluster_receive(node, from, &msg);
}

static enum paxos_reason receive_prepare(struct cluster_node *node, u64 ballot, u64 instance)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { ballot, CLUSTER_NONCE, instance, instance, true },
	};

	return cluster_receive(node, (u8)paxos_ballot_node(ballot), &msg);
}

static enum paxos_reason receive_fragment_of(struct kunit *test, struct cluster_node *node, u8 from,
					     u64 ballot, u64 instance, struct paxos_value *value,
					     u32 unit)
{
	u8 *bytes = kunit_kzalloc(test, PAXOS_WIRE_FRAGMENT_SIZE, GFP_KERNEL);
	struct paxos_entry entry;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_FRAGMENT,
		.n_entries = 1,
		.entry = &entry,
		.fragment.index = (u8)unit,
	};

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	cluster_entry(&entry, instance, value, NULL);
	entry.ballot = ballot;
	entry.carried = true;
	entry.bytes = bytes;
	memcpy(bytes, paxos_value_fragment(value, unit),
	       paxos_value_fragment_length(value->length, unit));
	return cluster_receive(node, from, &msg);
}

static enum paxos_reason receive_fragment(struct kunit *test, struct cluster_node *node, u8 from,
					  u64 ballot, struct paxos_value *value, u32 unit)
{
	return receive_fragment_of(test, node, from, ballot, 1, value, unit);
}

/* A new ballot is also above all ballots that this node has handed out itself. P10 */
static void new_ballot_is_above_all_that_were_seen(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_msg hello = { .type = PAXOS_WIRE_HELLO };
	u64 seen, ballot = 0, last;

	for (last = 0; ballot < 5ULL << PAXOS_BALLOT_COUNTER_SHIFT; last = ballot) {
		ballot = cluster_hand_out(node, OWNER, 0);
		KUNIT_EXPECT_GT(test, ballot, last);
		KUNIT_EXPECT_EQ(test, paxos_ballot_node(ballot), 1);
		KUNIT_EXPECT_TRUE(test, paxos_ballot_is_classic(ballot));
	}
	seen = paxos_ballot_make(50, 3, true);
	receive_prepare(node, seen, 1);
	KUNIT_EXPECT_GT(test, cluster_hand_out(node, OWNER, 0), seen);
	seen = paxos_ballot_make(60, 2, true);
	ballot = cluster_hand_out(node, OWNER, 0);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, 1, false), 0);
	cluster_refuse(node, 2, ballot, PAXOS_REFUSAL_BALLOT, seen);
	KUNIT_EXPECT_GT(test, cluster_hand_out(node, OWNER, 0), seen);
	seen = paxos_ballot_make(70, 3, true);
	hello.hello.highest = seen;
	hello.hello.state = PAXOS_STATE_VOTING;
	cluster_receive(node, 2, &hello);
	KUNIT_EXPECT_GT(test, cluster_hand_out(node, OWNER, 0), seen);
	seen = paxos_ballot_make(80, 2, true);
	KUNIT_EXPECT_GT(test, cluster_hand_out(node, OWNER, seen), seen);
	/* The next ballot must be higher, even if another program gets it. */
	KUNIT_EXPECT_GT(test, cluster_hand_out(node, OTHER, 0), seen);
}

/* Two owners get different ballots, and a dropped ballot is not handed out again. P10 */
static void each_ballot_is_handed_out_once(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 first = cluster_hand_out(node, OWNER, 0), second = cluster_hand_out(node, OTHER, 0);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_DROP,
		.drop = { OTHER, second },
	};

	KUNIT_EXPECT_GT(test, second, first);
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_GT(test, cluster_hand_out(node, OTHER, 0), second);
}

static void hand_out_fails_when_the_counter_is_used_up(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_HAND_OUT,
		.hand_out = {
			.proposal = kunit_kzalloc(test, sizeof(struct paxos_proposal), GFP_KERNEL),
			.owner = OWNER,
		},
	};

	KUNIT_ASSERT_NOT_NULL(test, ev.hand_out.proposal);
	node->core.highest_seen = paxos_ballot_make(PAXOS_BALLOT_COUNTER_MAX, 1, true);
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EOVERFLOW);
	KUNIT_EXPECT_NULL(test, node->core.proposals);
	node->core.highest_seen = 0;
	KUNIT_EXPECT_NE(test, cluster_hand_out(node, OWNER, 0), 0);
}

struct member_state {
	const char *desc;
	u8 state;
	bool proposes;
};

static const struct member_state member_states[] = {
	{ "a voter", PAXOS_STATE_VOTING, true },
	{ "non-voting", PAXOS_STATE_NON_VOTING, false },
	{ "a learner", PAXOS_STATE_LEARNING, false },
	{ "identity adopted", PAXOS_STATE_ADOPTED, false },
	{ "without identity", PAXOS_STATE_CONFIGURED, false },
};

KUNIT_ARRAY_PARAM_DESC(member_states, member_states, desc);

/* P10, P8 */
static void only_a_voter_hands_out_ballots(struct kunit *test)
{
	const struct member_state *param = test->param_value;
	struct cluster_node *node = cluster_voter(test, 1, 3);

	node->core.state = param->state;
	KUNIT_EXPECT_EQ(test, cluster_hand_out(node, OWNER, 0) != 0, param->proposes);
	KUNIT_EXPECT_EQ(test, !paxos_bootstrap_why_not(&node->core), param->proposes);
}

/* The node's own acceptor must promise first. P10 */
static void own_promise_comes_before_prepare(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 ballot = cluster_hand_out(node, OWNER, 0);
	struct paxos_out *out;

	node->core.volatile_store = false;
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, 3, false), 0);
	KUNIT_EXPECT_EQ(test, node->core.promise.ballot, ballot);
	/*
	 * Until its own promise is durable, the node neither sends PREPARE nor counts this promise
	 * towards the quorum. P7
	 */
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	KUNIT_EXPECT_EQ(test, node->core.proposals->whole, 0);
	cluster_durable(node, node->core.promise.record, 0);
	KUNIT_EXPECT_EQ(test, node->core.proposals->whole, paxos_node_bit(1));
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 1);
	out = cluster_out(node, PAXOS_WIRE_PREPARE, 0);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2) | paxos_node_bit(3));
	KUNIT_EXPECT_EQ(test, out->msg.prepare.ballot, ballot);
	KUNIT_EXPECT_EQ(test, out->msg.prepare.nonce, CLUSTER_NONCE);
	KUNIT_EXPECT_EQ(test, out->msg.prepare.from, 3);
	KUNIT_EXPECT_EQ(test, out->msg.prepare.page, 3);
}

/* The node's own acceptor has promised a higher ballot, so PREPARE would be useless. P10 */
static void ballot_below_the_own_promise_is_not_prepared(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 ballot = cluster_hand_out(node, OWNER, 0);
	u64 winner = paxos_ballot_make(9, 3, true);
	struct paxos_note *note;
	u64 now;

	receive_prepare(node, winner, 4);
	cluster_prepare(node, OWNER, ballot, 4, true);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	note = cluster_note(node, PAXOS_NOTE_REFUSED, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->owner, OWNER);
	KUNIT_EXPECT_EQ(test, note->ballot, ballot);
	KUNIT_EXPECT_EQ(test, note->highest, winner);
	KUNIT_EXPECT_EQ(test, note->node, 1);
	for (now = 0; now < 3000; now += 50) {
		cluster_tick(node, now);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	}
}

/* Only the program that got a ballot may use it. P11 */
static void ballot_of_another_owner_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OTHER, ballot, 1, true), -ENOENT);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot + 2, 1, true), -ENOENT);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, 0, 1, true), -ENOENT);
	/* The node never handed out this ballot. */
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, paxos_ballot_make(9, 1, true), 1,
					      true), -ENOENT);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, 1, true), 0);
	cluster_promise(node, 2, ballot, 1, true);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OTHER, ballot, 1, v), -ENOENT);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
}

static void second_prepare_of_a_ballot_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 ballot = prepare_ballot(test, node, 1, true);

	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, 1, true), -EBUSY);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, 2, false), -EBUSY);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
}

static void prepare_outside_the_window_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, 0, true), -ENOBUFS);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, CLUSTER_WINDOW + 1, true),
			-ENOBUFS);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, U64_MAX, false), -ENOBUFS);
	KUNIT_EXPECT_EQ(test, node->core.promise.ballot, 0);
	/* A refused request does not use up the ballot. */
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER, ballot, CLUSTER_WINDOW, true), 0);
}

/* A quorum needs complete promises of distinct voters. P12 */
static void accept_without_a_quorum_of_promises_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = cluster_hand_out(node, OWNER, 0);
	struct paxos_note *note;

	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), -EPERM);
	cluster_prepare(node, OWNER, ballot, 1, false);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), -EPERM);
	KUNIT_EXPECT_EQ(test, cluster_promise(node, 4, ballot, 1, false), PAXOS_REASON_OK);
	note = cluster_note(node, PAXOS_NOTE_PROMISE, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_TRUE(test, note->whole);
	KUNIT_EXPECT_FALSE(test, note->quorum);
	/* A second promise of the same voter does not count. */
	KUNIT_EXPECT_EQ(test, cluster_promise(node, 4, ballot, 1, false),
			PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), -EPERM);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	KUNIT_EXPECT_TRUE(test, !slot_of(node, 1) || !slot_of(node, 1)->vval);
	cluster_promise(node, 2, ballot, 1, false);
	note = cluster_note(node, PAXOS_NOTE_PROMISE, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_TRUE(test, note->quorum);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
}

struct wrong_promise {
	const char *desc;
	void (*spoil)(struct paxos_msg *msg);
};

static void other_nonce(struct paxos_msg *msg)
{
	msg->promise.nonce++;
}

static void other_ballot(struct paxos_msg *msg)
{
	msg->promise.ballot -= 2ULL << PAXOS_BALLOT_COUNTER_SHIFT;
}

static void fast_ballot(struct paxos_msg *msg)
{
	msg->promise.ballot--;
}

static void other_range(struct paxos_msg *msg)
{
	msg->promise.from++;
	msg->promise.page++;
}

static void for_one_instance(struct paxos_msg *msg)
{
	msg->promise.single = true;
	msg->promise.upto = msg->promise.from;
}

static void second_page(struct paxos_msg *msg)
{
	msg->promise.page++;
}

static void trimmed_above(struct paxos_msg *msg)
{
	msg->promise.trim = msg->promise.from;
}

static void voted_at_the_ballot(struct paxos_msg *msg)
{
	msg->n_entries = 1;
	msg->entry[0].ballot = msg->promise.ballot;
}

static void voted_above_the_ballot(struct paxos_msg *msg)
{
	msg->n_entries = 1;
	msg->entry[0].ballot = msg->promise.ballot + (1ULL << PAXOS_BALLOT_COUNTER_SHIFT);
}

static const struct wrong_promise wrong_promises[] = {
	{ "of another attempt", other_nonce },
	{ "of an older ballot", other_ballot },
	{ "of the fast ballot with the same counter", fast_ballot },
	{ "of another range", other_range },
	{ "of one instance alone", for_one_instance },
	{ "that begins with a later page", second_page },
	{ "of a voter that has trimmed some of it", trimmed_above },
	/*
	 * Each of the following promises reports an impossible vote, so the whole promise is void.
	 * The node must not just drop the reported vote and count the rest as a promise without
	 * votes. P13
	 */
	{ "that reports a vote at the ballot itself", voted_at_the_ballot },
	{ "that reports a vote above the ballot", voted_above_the_ballot },
};

KUNIT_ARRAY_PARAM_DESC(wrong_promises, wrong_promises, desc);

/* P12, P6 */
static void wrong_promise_does_not_count(struct kunit *test)
{
	const struct wrong_promise *param = test->param_value;
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = cluster_hand_out(node, OWNER, paxos_ballot_make(9, 1, true));
	struct paxos_msg msg = promise_page(ballot, 5, 5, U64_MAX);
	struct paxos_entry entry;

	cluster_prepare(node, OWNER, ballot, 5, false);
	cluster_entry(&entry, 6, v, NULL);
	msg.entry = &entry;
	param->spoil(&msg);
	KUNIT_EXPECT_NE(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_NULL(test, cluster_note(node, PAXOS_NOTE_PROMISE, 0));
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 5, v), -EPERM);
	/* A correct promise of the same voter still counts. */
	cluster_promise(node, 2, ballot, 5, false);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 5, v), 0);
}

/*
 * Deliver one page of a promise from node 2. The promise covers instances 3 and above. The page
 * covers the instances from @page to @upto.
 */
static enum paxos_reason receive_page(struct cluster_node *node, u64 ballot, u64 page, u64 upto)
{
	const struct paxos_msg msg = promise_page(ballot, 3, page, upto);

	return cluster_receive(node, 2, &msg);
}

/* A part of a promise must not count as the whole. P6 */
static void promise_counts_when_all_its_pages_have_come(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_ballot(test, node, 3, false);
	static const u64 end[] = { 9, 10, 40, U64_MAX };
	u64 page = 3, gap;
	int i;

	for (i = 0; i < 4; i++) {
		struct paxos_note *note;
		struct paxos_out *out;

		KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 3, v), -EPERM);
		/* The node drops a page that comes after a gap. It also drops a repeated page. */
		gap = end[i] == U64_MAX ? 99 : end[i] + 1;
		KUNIT_EXPECT_EQ(test, receive_page(node, ballot, gap, U64_MAX),
				PAXOS_REASON_DUPLICATE);
		if (i)
			KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 3, U64_MAX),
					PAXOS_REASON_DUPLICATE);
		KUNIT_EXPECT_EQ(test, receive_page(node, ballot, page, end[i]), PAXOS_REASON_OK);
		note = cluster_note(node, PAXOS_NOTE_PROMISE, 0);
		KUNIT_ASSERT_NOT_NULL(test, note);
		KUNIT_EXPECT_EQ(test, note->from, page);
		KUNIT_EXPECT_EQ(test, note->upto, end[i]);
		KUNIT_EXPECT_EQ(test, note->whole, i == 3);
		KUNIT_EXPECT_EQ(test, note->quorum, i == 3);
		page = end[i] + 1;
		out = cluster_out(node, PAXOS_WIRE_PREPARE, 0);
		if (i == 3) {
			KUNIT_EXPECT_NULL(test, out);
			break;
		}
		KUNIT_ASSERT_NOT_NULL(test, out);
		KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2));
		KUNIT_EXPECT_EQ(test, out->msg.prepare.page, page);
		KUNIT_EXPECT_EQ(test, out->msg.prepare.from, 3);
		KUNIT_EXPECT_EQ(test, out->msg.prepare.nonce, CLUSTER_NONCE);
	}
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 3, v), 0);
}

/* The owner applies the value rule, so it needs each reported vote. P13 */
static void owner_gets_each_reported_vote(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = cluster_hand_out(node, OWNER, paxos_ballot_make(9, 1, true));
	struct paxos_note *note;

	cluster_prepare(node, OWNER, ballot, 1, true);
	note = cluster_note(node, PAXOS_NOTE_PROMISE, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->node, 1);
	KUNIT_EXPECT_EQ(test, note->n_entries, 0);
	receive_report(node, 3, ballot, 1, paxos_ballot_make(4, 3, true), v);
	note = cluster_note(node, PAXOS_NOTE_PROMISE, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->owner, OWNER);
	KUNIT_EXPECT_EQ(test, note->ballot, ballot);
	KUNIT_EXPECT_EQ(test, note->node, 3);
	KUNIT_ASSERT_EQ(test, note->n_entries, 1);
	KUNIT_EXPECT_EQ(test, note->entry[0].instance, 1);
	KUNIT_EXPECT_EQ(test, note->entry[0].ballot, paxos_ballot_make(4, 3, true));
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&note->entry[0].id, &v->id));
}

/* The node votes in the step that sends ACCEPT. P11 */
static void own_vote_comes_before_accept(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, true);
	struct paxos_out *out;

	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
	KUNIT_ASSERT_NOT_NULL(test, slot_of(node, 1));
	KUNIT_EXPECT_EQ(test, slot_of(node, 1)->vbal, ballot);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&slot_of(node, 1)->vval->id, &v->id));
	KUNIT_EXPECT_EQ(test, slot_of(node, 1)->tally.voters, paxos_node_bit(1));
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
	out = cluster_out(node, PAXOS_WIRE_ACCEPT, 0);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2) | paxos_node_bit(3));
	KUNIT_EXPECT_EQ(test, out->msg.accept.ballot, ballot);
	KUNIT_ASSERT_EQ(test, out->msg.n_entries, 1);
	KUNIT_EXPECT_EQ(test, out->msg.entry[0].instance, 1);
	KUNIT_EXPECT_TRUE(test, out->msg.entry[0].carried);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&out->msg.entry[0].id, &v->id));
}

/* At most one value is proposed for each instance and ballot. P11 */
static void second_value_for_an_instance_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, false);

	cluster_accept(node, OWNER, ballot, 1, v);
	KUNIT_EXPECT_NE(test, cluster_accept(node, OWNER, ballot, 1, w), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&slot_of(node, 1)->vval->id, &v->id));
	/* The owner may propose the same value again. */
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
	cluster_vote(node, 3, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
	cluster_accept(node, OWNER, ballot, 1, w);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&slot_of(node, 1)->vval->id, &v->id));
}

static void next_instance_is_refused_until_the_last_is_chosen(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_with_quorum(test, node, 3, false), s;

	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 2, v), -EINVAL);
	for (s = 3; s < 20; s++) {
		struct paxos_note *note;

		KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, s, v), 0);
		KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, s + 1, v), -EBUSY);
		cluster_vote(node, 2, ballot, s, v);
		note = cluster_note(node, PAXOS_NOTE_CHOSEN, 0);
		KUNIT_ASSERT_NOT_NULL(test, note);
		KUNIT_EXPECT_EQ(test, note->owner, OWNER);
		KUNIT_EXPECT_EQ(test, note->ballot, ballot);
		KUNIT_EXPECT_EQ(test, note->instance, s);
		KUNIT_EXPECT_EQ(test, note->kind, PAXOS_KIND_VALUE);
		KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&note->id, &v->id));
	}
}

static void ballot_for_one_instance_ends_with_it(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_with_quorum(test, node, 3, true);

	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 4, v), -EINVAL);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 3, v), 0);
	cluster_vote(node, 2, ballot, 3, v);
	KUNIT_EXPECT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_CHOSEN, 0));
	KUNIT_EXPECT_NE(test, cluster_accept(node, OWNER, ballot, 4, v), 0);
	/*
	 * If the owner repeats its request, the node either reports the chosen value or refuses the
	 * request.
	 */
	if (!cluster_accept(node, OWNER, ballot, 3, v))
		KUNIT_EXPECT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_CHOSEN, 0));
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_EQ(test, paxos_proposal_deadline(&node->core), U64_MAX);
}

static void prepare_for_a_decided_instance_reports_its_value(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, false);
	struct paxos_note *note;

	cluster_accept(node, OWNER, ballot, 1, v);
	cluster_vote(node, 2, ballot, 1, v);
	ballot = cluster_hand_out(node, OTHER, 0);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OTHER, ballot, 1, true), 0);
	note = cluster_note(node, PAXOS_NOTE_CHOSEN, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->owner, OTHER);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&note->id, &v->id));
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	/*
	 * A ballot for all instances can be prepared, although the first instance is decided. The
	 * owner learns the decided value when it proposes its own value.
	 */
	ballot = cluster_hand_out(node, OTHER, 0);
	cluster_prepare(node, OTHER, ballot, 1, false);
	cluster_promise(node, 3, ballot, 1, false);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OTHER, ballot, 1, w), 0);
	note = cluster_note(node, PAXOS_NOTE_CHOSEN, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&note->id, &v->id));
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
}

/* The node has the bytes of the reported value. */
static void adopted_value_in_memory_is_not_fetched(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 first = prepare_with_quorum(test, node, 1, true), second;

	cluster_accept(node, OWNER, first, 1, v);
	second = cluster_hand_out(node, OTHER, 0);
	cluster_prepare(node, OTHER, second, 1, true);
	cluster_promise(node, 3, second, 1, true);
	KUNIT_EXPECT_EQ(test, cluster_adopt(node, OTHER, second, 1, &v->id), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FETCH), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
	KUNIT_EXPECT_EQ(test, slot_of(node, 1)->vbal, second);
}

static void missing_adopted_value_is_fetched(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	struct paxos_value *v = cluster_value(node, 1, 2500), *w = cluster_value(node, 2, 50);
	u64 ballot = cluster_hand_out(node, OWNER, paxos_ballot_make(9, 1, true));
	struct paxos_out *out;
	u32 unit;

	cluster_prepare(node, OWNER, ballot, 1, true);
	receive_report(node, 2, ballot, 1, paxos_ballot_make(2, 2, true), w);
	receive_report(node, 4, ballot, 1, paxos_ballot_make(4, 3, true), v);
	KUNIT_EXPECT_EQ(test, cluster_adopt(node, OWNER, ballot, 1, &v->id), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	out = cluster_out(node, PAXOS_WIRE_FETCH, 0);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(4));
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&out->msg.entry[0].id, &v->id));
	/* The owner must not propose a second value for the same instance and ballot. */
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, w), -EBUSY);
	for (unit = 0; unit < 3; unit++) {
		KUNIT_EXPECT_TRUE(test, !slot_of(node, 1)->vval);
		KUNIT_EXPECT_EQ(test, receive_fragment(test, node, 4, ballot, v, unit),
				PAXOS_REASON_OK);
	}
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FRAGMENT), 3);
	KUNIT_EXPECT_EQ(test, slot_of(node, 1)->vbal, ballot);
	cluster_vote(node, 2, ballot, 1, v);
	cluster_vote(node, 5, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
}

/*
 * Voters 2 and 4 have reported the value, but may be down now. Voters 3 and 5 have sent no promise,
 * so the node does not know whether they have the value. The node must ask voters 3 and 5 as well.
 */
static void fetch_without_an_answer_goes_to_all_voters(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	struct paxos_value *v = cluster_value(node, 1, 2500);
	u64 ballot = cluster_hand_out(node, OWNER, paxos_ballot_make(9, 1, true));
	u64 asked = 0;
	int i;

	cluster_prepare(node, OWNER, ballot, 1, true);
	receive_report(node, 2, ballot, 1, paxos_ballot_make(4, 3, true), v);
	receive_report(node, 4, ballot, 1, paxos_ballot_make(4, 3, true), v);
	cluster_adopt(node, OWNER, ballot, 1, &v->id);
	for (i = 0; i < 4; i++) {
		struct paxos_out *out = cluster_out(node, PAXOS_WIRE_FETCH, 0);

		KUNIT_ASSERT_NOT_NULL(test, out);
		asked |= out->to;
		cluster_tick(node, paxos_proposal_deadline(&node->core));
	}
	KUNIT_EXPECT_EQ(test, asked, paxos_core_others(&node->core));
}

/* The node promises a higher ballot before it has all fragments of the fetched value. P16 */
static void fetched_value_of_an_outbid_ballot_is_not_sent(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 1500);
	u64 ballot = cluster_hand_out(node, OWNER, paxos_ballot_make(9, 1, true));

	cluster_prepare(node, OWNER, ballot, 1, true);
	receive_report(node, 2, ballot, 1, paxos_ballot_make(4, 3, true), v);
	cluster_adopt(node, OWNER, ballot, 1, &v->id);
	receive_prepare(node, paxos_ballot_make(20, 3, true), 1);
	receive_fragment(test, node, 2, ballot, v, 0);
	receive_fragment(test, node, 2, ballot, v, 1);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FRAGMENT), 0);
	KUNIT_EXPECT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_REFUSED, 0));
	KUNIT_EXPECT_NULL(test, slot_of(node, 1)->vval);
}

static void prepare_is_repeated_to_voters_without_an_answer(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	u64 ballot = prepare_ballot(test, node, 1, false), now = 0, gap = 0;
	struct paxos_msg msg = promise_page(ballot, 1, 1, 7);
	int i;

	cluster_promise(node, 3, ballot, 1, false);
	cluster_receive(node, 4, &msg);
	for (i = 0; i < 10; i++) {
		u64 next = paxos_proposal_deadline(&node->core);
		struct paxos_out *out;
		u64 from_start = 0, second = 0;
		unsigned int n;

		KUNIT_ASSERT_GT(test, next, now);
		KUNIT_EXPECT_GE(test, next - now, gap);
		KUNIT_EXPECT_LE(test, next - now, PAXOS_RETRY_MAX_MS);
		gap = next - now;
		cluster_tick(node, next - 1);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
		now = next;
		cluster_tick(node, now);
		for (n = 0; (out = cluster_out(node, PAXOS_WIRE_PREPARE, n)); n++) {
			KUNIT_EXPECT_EQ(test, out->msg.prepare.nonce, CLUSTER_NONCE);
			KUNIT_EXPECT_EQ(test, out->msg.prepare.from, 1);
			if (out->msg.prepare.page == 1)
				from_start |= out->to;
			else if (out->msg.prepare.page == 8)
				second |= out->to;
		}
		KUNIT_EXPECT_EQ(test, from_start, paxos_node_bit(2) | paxos_node_bit(5));
		KUNIT_EXPECT_EQ(test, second, paxos_node_bit(4));
	}
	KUNIT_EXPECT_EQ(test, gap, PAXOS_RETRY_MAX_MS);
	/* With a quorum of promises there is nothing to repeat. */
	cluster_promise(node, 2, ballot, 1, false);
	KUNIT_EXPECT_EQ(test, paxos_proposal_deadline(&node->core), U64_MAX);
}

/*
 * An operator sets a short election timeout only on a fast network. On such a network, the node can
 * also repeat a request sooner.
 */
static void shorter_election_timeout_shortens_the_first_retry(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_TIMING,
		.timing = { .heartbeat = 1, .timeout_min = 5, .timeout_max = 10 },
	};
	struct paxos_value *v = cluster_value(node, 5, 10);
	u64 ballot;

	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	ballot = prepare_ballot(test, node, 1, false);
	cluster_tick(node, 4);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	cluster_tick(node, 5);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 1);
	cluster_promise(node, 2, ballot, 1, false);
	cluster_accept(node, OWNER, ballot, 1, v);
	cluster_tick(node, 9);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	cluster_tick(node, 10);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
}

static void accept_is_repeated_to_voters_without_an_answer(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	struct paxos_value *v = cluster_value(node, 1, 3000);
	u64 ballot = prepare_with_quorum(test, node, 1, true), now = 0;
	int i;

	cluster_accept(node, OWNER, ballot, 1, v);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FRAGMENT), 3);
	KUNIT_EXPECT_FALSE(test, cluster_out(node, PAXOS_WIRE_ACCEPT, 0)->msg.accept.again);
	cluster_vote(node, 3, ballot, 1, v);
	for (i = 0; i < 5; i++) {
		struct paxos_out *out;

		KUNIT_ASSERT_GT(test, paxos_proposal_deadline(&node->core), now);
		now = paxos_proposal_deadline(&node->core);
		cluster_tick(node, now);
		KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
		out = cluster_out(node, PAXOS_WIRE_ACCEPT, 0);
		KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2) | paxos_node_bit(4) |
				paxos_node_bit(5));
		/* Voters fetch missing fragments, so only ACCEPT is repeated. */
		KUNIT_EXPECT_TRUE(test, out->msg.accept.again);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FRAGMENT), 0);
	}
	cluster_vote(node, 5, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
	KUNIT_EXPECT_EQ(test, paxos_proposal_deadline(&node->core), U64_MAX);
}

/* After a refusal, the node does not even repeat earlier messages of the ballot. P16 */
static void refused_ballot_sends_nothing_more(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, true), now;
	u64 winner = paxos_ballot_make(20, 3, true);
	struct paxos_note *note;

	cluster_accept(node, OWNER, ballot, 1, v);
	KUNIT_EXPECT_EQ(test, cluster_refuse(node, 3, ballot, PAXOS_REFUSAL_BALLOT, winner),
			PAXOS_REASON_OK);
	note = cluster_note(node, PAXOS_NOTE_REFUSED, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->owner, OWNER);
	KUNIT_EXPECT_EQ(test, note->node, 3);
	KUNIT_EXPECT_EQ(test, note->reason, PAXOS_REFUSAL_BALLOT);
	KUNIT_EXPECT_EQ(test, note->highest, winner);
	KUNIT_EXPECT_NE(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
	for (now = 0; now < 3000; now += 50) {
		cluster_tick(node, now);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	}
	/* Earlier votes at the ballot still count. */
	cluster_vote(node, 2, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
}

/* The ballot also ends if the node's own acceptor promises a higher ballot. P16 */
static void ballot_outbid_at_the_own_acceptor_sends_nothing_more(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, true), now;
	u64 winner = paxos_ballot_make(20, 3, true);
	unsigned int refusals = 0;

	cluster_accept(node, OWNER, ballot, 1, v);
	KUNIT_EXPECT_EQ(test, receive_prepare(node, winner, 1), PAXOS_REASON_OK);
	for (now = 0; now < 3000; now += 50) {
		struct paxos_note *note;

		cluster_tick(node, now);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
		note = cluster_note(node, PAXOS_NOTE_REFUSED, 0);
		if (!note)
			continue;
		refusals++;
		KUNIT_EXPECT_EQ(test, note->owner, OWNER);
		KUNIT_EXPECT_EQ(test, note->highest, winner);
	}
	KUNIT_EXPECT_EQ(test, refusals, 1);
	KUNIT_EXPECT_EQ(test, paxos_proposal_deadline(&node->core), U64_MAX);
}

struct refusal {
	const char *desc;
	u8 reason;
};

static const struct refusal refusals[] = {
	{ "its window is full", PAXOS_REFUSAL_WINDOW },
	{ "it has trimmed", PAXOS_REFUSAL_TRIMMED },
	{ "its log is full", PAXOS_REFUSAL_FULL },
	{ "it is non-voting", PAXOS_REFUSAL_NON_VOTING },
	{ "it knows another membership", PAXOS_REFUSAL_MEMBERSHIP },
};

KUNIT_ARRAY_PARAM_DESC(refusals, refusals, desc);

/* The other voters may still form a quorum. */
static void refusal_for_another_reason_does_not_end_the_ballot(struct kunit *test)
{
	const struct refusal *param = test->param_value;
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, true);

	cluster_accept(node, OWNER, ballot, 1, v);
	cluster_refuse(node, 3, ballot, param->reason, 0);
	KUNIT_ASSERT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_REFUSED, 0));
	KUNIT_EXPECT_EQ(test, cluster_note(node, PAXOS_NOTE_REFUSED, 0)->reason, param->reason);
	cluster_tick(node, paxos_proposal_deadline(&node->core));
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
	cluster_vote(node, 2, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
}

static void unexpected_refusal_is_dropped(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	KUNIT_EXPECT_EQ(test, cluster_refuse(node, 2, ballot, PAXOS_REFUSAL_BALLOT, ballot + 2),
			PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, cluster_refuse(node, 2, ballot + (8ULL << 17),
					     PAXOS_REFUSAL_BALLOT, ballot + (9ULL << 17)),
			PAXOS_REASON_STALE);
	KUNIT_EXPECT_NULL(test, cluster_note(node, PAXOS_NOTE_REFUSED, 0));
}

/*
 * After a ballot is dropped, the owner cannot use it any more, and the node stops retransmitting.
 * P11
 */
static void dropped_ballot_sends_nothing_more(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, false), other, now;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_DROP,
		.drop = { OTHER, ballot },
	};

	cluster_accept(node, OWNER, ballot, 1, v);
	other = cluster_hand_out(node, OTHER, 0);
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -ENOENT);
	KUNIT_EXPECT_NULL(test, ev.dropped);
	ev.drop.owner = OWNER;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_ASSERT_NOT_NULL(test, ev.dropped);
	KUNIT_EXPECT_EQ(test, ev.dropped->ballot, ballot);
	KUNIT_EXPECT_NULL(test, ev.dropped->next);
	KUNIT_EXPECT_NULL(test, ev.dropped->value);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), -ENOENT);
	for (now = 0; now < 3000; now += 50) {
		cluster_tick(node, now);
		KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	}
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -ENOENT);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OTHER, other, 1, true), 0);
}

static void drop_of_an_owner_drops_all_its_ballots(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_DROP_OWNER,
		.drop.owner = OWNER,
	};
	struct paxos_proposal *p;
	int i, n = 0;

	for (i = 0; i < 9; i++)
		cluster_hand_out(node, i % 3 ? OWNER : OTHER, 0);
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	for (p = ev.dropped; p; p = p->next, n++)
		KUNIT_EXPECT_EQ(test, p->owner, OWNER);
	KUNIT_EXPECT_EQ(test, n, 6);
	for (p = node->core.proposals, n = 0; p; p = p->next, n++)
		KUNIT_EXPECT_EQ(test, p->owner, OTHER);
	KUNIT_EXPECT_EQ(test, n, 3);
	/* An owner without ballots can be dropped, too. */
	ev.drop.owner = OWNER + 9;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_NULL(test, ev.dropped);
}

/* Two programs of one node compete like two nodes. */
static void two_owners_compete_for_an_instance(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);
	u64 first = prepare_with_quorum(test, node, 1, true), second;

	second = cluster_hand_out(node, OTHER, 0);
	cluster_prepare(node, OTHER, second, 1, true);
	cluster_promise(node, 2, second, 1, true);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, first, 1, v), -ESTALE);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OTHER, second, 1, w), 0);
	KUNIT_EXPECT_EQ(test, cluster_vote(node, 2, first, 1, v), PAXOS_REASON_STALE);
	cluster_vote(node, 2, second, 1, w);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, w));
}

/*
 * Let the node vote for a short value of node 2, so that this undecided instance uses room in the
 * window.
 */
static void receive_accept(struct cluster_node *node, u64 instance, struct paxos_value *value)
{
	struct paxos_entry entry;
	u8 bytes[50];
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept.ballot = paxos_ballot_make(30, 2, true),
	};

	cluster_entry(&entry, instance, value, bytes);
	cluster_receive(node, 2, &msg);
}

/* After the refusal, the owner may propose a shorter value, or try the same value again later. */
static void accept_without_room_in_the_window_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 900), *w = cluster_value(node, 2, 50);
	u64 ballot = prepare_with_quorum(test, node, 1, false);

	receive_accept(node, 3, w);
	node->core.log.window_bytes = 500;
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 2, v), -ENOBUFS);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_NULL(test, slot_of(node, 2)->vval);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, CLUSTER_WINDOW + 1, w),
			-ENOBUFS);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 2, w), 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
}

/*
 * The window has no room for a fetched value. Once there is room, the owner may propose the value
 * again.
 */
static void fetched_value_without_room_can_be_accepted_again(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 1500), *w = cluster_value(node, 2, 50);
	u64 ballot = cluster_hand_out(node, OWNER, paxos_ballot_make(9, 1, true));
	const u64 window_bytes = node->core.log.window_bytes;

	/*
	 * Vote in another instance first, because window_bytes does not apply if only one undecided
	 * instance has a value.
	 */
	receive_accept(node, 1, w);
	cluster_prepare(node, OWNER, ballot, 2, true);
	receive_report(node, 2, ballot, 2, paxos_ballot_make(4, 3, true), v);
	KUNIT_EXPECT_EQ(test, cluster_adopt(node, OWNER, ballot, 2, &v->id), 0);
	receive_fragment_of(test, node, 2, ballot, 2, v, 0);
	node->core.log.window_bytes = 500;
	receive_fragment_of(test, node, 2, ballot, 2, v, 1);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 0);
	KUNIT_EXPECT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_REFUSED, 0));
	node->core.log.window_bytes = window_bytes;
	KUNIT_EXPECT_EQ(test, cluster_adopt(node, OWNER, ballot, 2, &v->id), 0);
	if (!cluster_outs(node, PAXOS_WIRE_ACCEPT)) {
		receive_fragment_of(test, node, 2, ballot, 2, v, 0);
		receive_fragment_of(test, node, 2, ballot, 2, v, 1);
	}
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPT), 1);
}

/* The node's own vote is a quorum. */
static void single_voter_decides_at_once(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 1);
	struct paxos_value *v = cluster_value(node, 1, 5000);
	u64 ballot = prepare_ballot(test, node, 1, false);

	KUNIT_EXPECT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_PROMISE, 0));
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
	KUNIT_EXPECT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_CHOSEN, 0));
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER, ballot, 2, v), 0);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 2);
}

/* The first PREPARE and all repetitions wait until the promise is durable. P10 */
static void prepare_is_not_repeated_before_its_promise_is_durable(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	node->core.volatile_store = false;
	cluster_prepare(node, OWNER, ballot, 1, false);
	cluster_tick(node, 100);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	cluster_durable(node, node->core.record, 0);
	/* The voters' disks may be as slow as this one. */
	cluster_tick(node, 100 + PAXOS_RETRY_MS + paxos_flush_us(&node->core) / 1000);
	KUNIT_EXPECT_GE(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 1);
}

static struct kunit_case proposal_cases[] = {
	KUNIT_CASE(new_ballot_is_above_all_that_were_seen),
	KUNIT_CASE(each_ballot_is_handed_out_once),
	KUNIT_CASE(hand_out_fails_when_the_counter_is_used_up),
	KUNIT_CASE_PARAM(only_a_voter_hands_out_ballots, member_states_gen_params),
	KUNIT_CASE(own_promise_comes_before_prepare),
	KUNIT_CASE(prepare_is_not_repeated_before_its_promise_is_durable),
	KUNIT_CASE(ballot_below_the_own_promise_is_not_prepared),
	KUNIT_CASE(ballot_of_another_owner_is_refused),
	KUNIT_CASE(second_prepare_of_a_ballot_is_refused),
	KUNIT_CASE(prepare_outside_the_window_is_refused),
	KUNIT_CASE(accept_without_a_quorum_of_promises_is_refused),
	KUNIT_CASE_PARAM(wrong_promise_does_not_count, wrong_promises_gen_params),
	KUNIT_CASE(promise_counts_when_all_its_pages_have_come),
	KUNIT_CASE(owner_gets_each_reported_vote),
	KUNIT_CASE(own_vote_comes_before_accept),
	KUNIT_CASE(second_value_for_an_instance_is_refused),
	KUNIT_CASE(next_instance_is_refused_until_the_last_is_chosen),
	KUNIT_CASE(ballot_for_one_instance_ends_with_it),
	KUNIT_CASE(prepare_for_a_decided_instance_reports_its_value),
	KUNIT_CASE(adopted_value_in_memory_is_not_fetched),
	KUNIT_CASE(missing_adopted_value_is_fetched),
	KUNIT_CASE(fetch_without_an_answer_goes_to_all_voters),
	KUNIT_CASE(fetched_value_of_an_outbid_ballot_is_not_sent),
	KUNIT_CASE(prepare_is_repeated_to_voters_without_an_answer),
	KUNIT_CASE(shorter_election_timeout_shortens_the_first_retry),
	KUNIT_CASE(accept_is_repeated_to_voters_without_an_answer),
	KUNIT_CASE(refused_ballot_sends_nothing_more),
	KUNIT_CASE(ballot_outbid_at_the_own_acceptor_sends_nothing_more),
	KUNIT_CASE_PARAM(refusal_for_another_reason_does_not_end_the_ballot, refusals_gen_params),
	KUNIT_CASE(unexpected_refusal_is_dropped),
	KUNIT_CASE(dropped_ballot_sends_nothing_more),
	KUNIT_CASE(drop_of_an_owner_drops_all_its_ballots),
	KUNIT_CASE(two_owners_compete_for_an_instance),
	KUNIT_CASE(accept_without_room_in_the_window_is_refused),
	KUNIT_CASE(fetched_value_without_room_can_be_accepted_again),
	KUNIT_CASE(single_voter_decides_at_once),
	{}
};

static struct kunit_suite proposal_suite = {
	.name = "paxos_proposal",
	.exit = cluster_exit,
	.test_cases = proposal_cases,
};

kunit_test_suite(proposal_suite);
