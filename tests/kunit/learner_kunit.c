// SPDX-License-Identifier: GPL-2.0
/* Tests of the learner: counting votes, and learning decided values. */

#include "cluster.h"
#include "core/replica/learner.h"

#define OWNER	CLUSTER_OWNER

static struct paxos_slot *slot_of(struct cluster_node *node, u64 instance)
{
	return paxos_log_find(&node->core.log, instance);
}

static bool is_chosen(struct cluster_node *node, u64 instance, const struct paxos_value *value)
{
	struct paxos_slot *slot = slot_of(node, instance);

	return slot && slot->chosen && paxos_vid_equal(&slot->chosen->id, &value->id);
}

static bool is_open(struct cluster_node *node, u64 instance)
{
	struct paxos_slot *slot = slot_of(node, instance);

	return !slot || !slot->chosen;
}

/* Let node 1 send ACCEPT at a new ballot. Return the ballot. */
static u64 send_accept(struct kunit *test, struct cluster_node *node, u64 instance,
		       struct paxos_value *value)
{
	u64 ballot = cluster_hand_out(node, OWNER, 0);
	u8 voters = node->core.membership.options.quorum.voters;
	u8 id;

	KUNIT_ASSERT_EQ(test, cluster_prepare(node, OWNER, ballot, instance, true), 0);
	for (id = 2; id <= voters / 2 + 1; id++)
		KUNIT_ASSERT_EQ(test, cluster_promise(node, id, ballot, instance, true),
				PAXOS_REASON_OK);
	KUNIT_ASSERT_EQ(test, cluster_accept(node, OWNER, ballot, instance, value), 0);
	return ballot;
}

/* Let the node vote at a ballot of another node. */
static void receive_accept(struct kunit *test, struct cluster_node *node, u64 ballot, u64 instance,
			   struct paxos_value *value)
{
	u8 *bytes = kunit_kmalloc(test, PAXOS_INLINE_MAX, GFP_KERNEL);
	struct paxos_entry entry;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept.ballot = ballot,
	};

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	cluster_entry(&entry, instance, value, bytes);
	KUNIT_ASSERT_EQ(test, cluster_receive(node, (u8)paxos_ballot_node(ballot), &msg),
			PAXOS_REASON_OK);
}

static enum paxos_reason receive_decided(struct cluster_node *node, u8 from, u64 ballot, u64 first,
					 u64 upto)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_DECIDED,
		.decided = { ballot, first, upto },
	};

	return cluster_receive(node, from, &msg);
}

static enum paxos_reason receive_values(struct kunit *test, struct cluster_node *node, u8 from,
					u64 first, u16 n, struct paxos_value *value, u64 prefix,
					u64 trim)
{
	struct paxos_entry *entry = kunit_kcalloc(test, n + 1, sizeof(*entry), GFP_KERNEL);
	u8 *bytes = kunit_kmalloc(test, PAXOS_INLINE_MAX, GFP_KERNEL);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_VALUES,
		.n_entries = n,
		.entry = entry,
		.values = { .prefix = prefix, .trim = trim },
	};
	u16 i;

	/* If the node pulls a stream, this message belongs to it. */
	msg.values.asked = node->core.catchup.pull.stream;
	msg.values.stream = msg.values.asked != 0;

	KUNIT_ASSERT_NOT_NULL(test, entry);
	KUNIT_ASSERT_NOT_NULL(test, bytes);
	for (i = 0; i < n; i++) {
		cluster_entry(&entry[i], first + i, value, bytes);
		entry[i].chosen = true;
	}
	return cluster_receive(node, from, &msg);
}

static void receive_hello(struct cluster_node *node, u8 from, u64 prefix, u64 trim)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HELLO,
		.hello = { .prefix = prefix, .trim = trim, .state = PAXOS_STATE_VOTING },
	};

	paxos_core_options(&node->core, &msg.hello.options);
	cluster_receive(node, from, &msg);
}

struct group {
	const char *desc;
	u8 voters;
};

static const struct group groups[] = {
	{ "one voter", 1 }, { "two voters", 2 }, { "three voters", 3 }, { "four voters", 4 },
	{ "five voters", 5 }, { "fifteen voters", 15 },
};

KUNIT_ARRAY_PARAM_DESC(groups, groups, desc);

/*
 * The value is decided when a quorum of distinct voters has voted for it. This node is one of these
 * voters. P18
 */
static void quorum_of_votes_decides_a_value(struct kunit *test)
{
	const struct group *param = test->param_value;
	struct cluster_node *node = cluster_voter(test, 1, param->voters);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = send_accept(test, node, 1, v);
	u8 id;

	for (id = 2; id <= param->voters / 2 + 1; id++) {
		KUNIT_EXPECT_TRUE(test, is_open(node, 1));
		KUNIT_EXPECT_EQ(test, cluster_vote(node, id, ballot, 1, v), PAXOS_REASON_OK);
	}
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 1);
	/* A vote that comes after the decision is dropped. */
	if (param->voters > 2)
		KUNIT_EXPECT_EQ(test, cluster_vote(node, param->voters, ballot, 1, v),
				PAXOS_REASON_STALE);
}

/* P18 */
static void repeated_vote_does_not_count_twice(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = send_accept(test, node, 1, v);
	int i;

	cluster_vote(node, 4, ballot, 1, v);
	for (i = 0; i < 5; i++) {
		KUNIT_EXPECT_EQ(test, cluster_vote(node, 4, ballot, 1, v),
				PAXOS_REASON_DUPLICATE);
		KUNIT_EXPECT_TRUE(test, is_open(node, 1));
	}
}

/* P18 */
static void votes_of_two_ballots_never_add_up(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 first = send_accept(test, node, 1, v), second;

	cluster_vote(node, 2, first, 1, v);
	second = send_accept(test, node, 1, v);
	KUNIT_ASSERT_GT(test, second, first);
	KUNIT_EXPECT_EQ(test, cluster_vote(node, 3, first, 1, v), PAXOS_REASON_STALE);
	cluster_vote(node, 4, second, 1, v);
	KUNIT_EXPECT_EQ(test, cluster_vote(node, 5, first, 1, v), PAXOS_REASON_STALE);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
	cluster_vote(node, 3, second, 1, v);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
}

/* A vote counts only for its own instance, ballot and value. P18 */
static void vote_for_another_value_does_not_count(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);
	u64 ballot = send_accept(test, node, 1, v);

	KUNIT_EXPECT_EQ(test, cluster_vote(node, 2, ballot, 1, w), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, cluster_vote(node, 2, ballot, 2, v), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, cluster_vote(node, 2, ballot + (2ULL << PAXOS_BALLOT_COUNTER_SHIFT),
					   1, v), PAXOS_REASON_STALE);
	/* In a classic round, the ballot must belong to the receiver or the sender. */
	KUNIT_EXPECT_EQ(test, cluster_vote(node, 2, paxos_ballot_make(9, 3, true), 1, v),
			PAXOS_REASON_NOT_OWNER);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
}

/* The membership names each voter with its incarnation. P8, P18 */
static void vote_of_a_node_that_is_no_voter_does_not_count(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = send_accept(test, node, 1, v);
	struct paxos_entry entry = { .instance = 1, .id = v->id };
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPTED,
		.n_entries = 1,
		.entry = &entry,
		.accepted.ballot = ballot,
	};
	struct paxos_header *header = kunit_kzalloc(test, sizeof(*header), GFP_KERNEL);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { header, &msg },
	};

	KUNIT_ASSERT_NOT_NULL(test, header);
	/* A learner. */
	paxos_core_peer(&node->core, 9)->present = true;
	node->core.members |= paxos_node_bit(9);
	cluster_header(node, 9, header);
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_NO_VOTER);
	/* A voter that lost its state. */
	cluster_header(node, 2, header);
	header->incarnation[0]++;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_INCARNATION);
	/* A voter that has another membership. P24 */
	cluster_header(node, 2, header);
	header->membership = 5;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_MEMBERSHIP);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
}

/* P7 */
static void own_vote_does_not_count_before_it_is_durable(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	cluster_prepare(node, OWNER, ballot, 1, true);
	cluster_promise(node, 2, ballot, 1, true);
	node->core.volatile_store = false;
	KUNIT_ASSERT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
	KUNIT_ASSERT_NOT_NULL(test, slot_of(node, 1));
	KUNIT_EXPECT_EQ(test, slot_of(node, 1)->vbal, ballot);
	KUNIT_EXPECT_EQ(test, slot_of(node, 1)->tally.voters, 0);
	cluster_vote(node, 2, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
	cluster_vote(node, 3, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
}

/* P7 */
static void own_vote_counts_once_it_is_durable(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = cluster_hand_out(node, OWNER, 0);

	cluster_prepare(node, OWNER, ballot, 1, true);
	cluster_promise(node, 2, ballot, 1, true);
	node->core.volatile_store = false;
	KUNIT_ASSERT_EQ(test, cluster_accept(node, OWNER, ballot, 1, v), 0);
	cluster_vote(node, 2, ballot, 1, v);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
	cluster_durable(node, node->core.record, 0);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
}

/* DECIDED names the ballot and the range of instances. P18a */
static void decided_goes_to_all_members(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = send_accept(test, node, 2, v);
	struct paxos_out *out;

	paxos_core_peer(&node->core, 9)->present = true;
	node->core.members |= paxos_node_bit(9);
	cluster_vote(node, 3, ballot, 2, v);
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_DECIDED), 1);
	out = cluster_out(node, PAXOS_WIRE_DECIDED, 0);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2) | paxos_node_bit(3) | paxos_node_bit(9));
	KUNIT_EXPECT_EQ(test, out->msg.decided.ballot, ballot);
	KUNIT_EXPECT_EQ(test, out->msg.decided.first, 2);
	KUNIT_EXPECT_EQ(test, out->msg.decided.upto, 2);
}

/* P18a */
static void decided_makes_the_vote_at_that_ballot_chosen(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = paxos_ballot_make(4, 2, true);
	u64 s;

	for (s = 1; s <= 5; s++)
		receive_accept(test, node, ballot, s, v);
	KUNIT_EXPECT_EQ(test, receive_decided(node, 2, ballot, 2, 4), PAXOS_REASON_OK);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
	for (s = 2; s <= 4; s++)
		KUNIT_EXPECT_TRUE(test, is_chosen(node, s, v));
	KUNIT_EXPECT_TRUE(test, is_open(node, 5));
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 0);
	receive_decided(node, 2, ballot, 1, 1);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 4);
	KUNIT_EXPECT_EQ(test, receive_decided(node, 2, ballot, 1, 4), PAXOS_REASON_DUPLICATE);
}

struct mismatch {
	const char *desc;
	u64 voted;
	u64 decided;
};

#define AT(counter, node) \
	((u64)(counter) << PAXOS_BALLOT_COUNTER_SHIFT | (node) << PAXOS_BALLOT_NODE_SHIFT | 1)

static const struct mismatch mismatches[] = {
	{ "a lower ballot", AT(4, 2), AT(5, 2) },
	{ "a higher ballot", AT(5, 2), AT(4, 2) },
	{ "another node's ballot", AT(4, 2), AT(4, 3) },
	{ "the fast ballot with the same counter", AT(4, 2), AT(4, 2) - 1 },
};

KUNIT_ARRAY_PARAM_DESC(mismatches, mismatches, desc);

/*
 * The ballot of the node's vote differs from the ballot in the DECIDED. DECIDED does not say which
 * value was chosen, so the node has to ask for the value. P18a
 */
static void decided_does_not_apply_to_a_vote_at_another_ballot(struct kunit *test)
{
	const struct mismatch *param = test->param_value;
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	struct paxos_out *out;

	receive_accept(test, node, param->voted, 1, v);
	receive_decided(node, 3, param->decided, 1, 1);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 0);
	if (!paxos_ballot_is_classic(param->decided))
		return;
	out = cluster_out(node, PAXOS_WIRE_LEARN, 0);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(3));
	KUNIT_EXPECT_EQ(test, out->msg.learn.from, 1);
	KUNIT_EXPECT_EQ(test, out->msg.learn.upto, 1);
}

/* The range is 2 to 5. The vote in 3 has another ballot, and 4 is decided already. */
static void decided_range_tells_each_ballot_that_awaits_it_once(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 leader = paxos_ballot_make(50, 2, true), other = paxos_ballot_make(51, 3, true);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot[7], i, told = 0;
	struct paxos_note *note;

	for (i = 1; i <= 6; i++) {
		ballot[i] = cluster_hand_out(node, OWNER, 0);
		KUNIT_ASSERT_EQ(test, cluster_prepare(node, OWNER, ballot[i], i, true), 0);
	}
	for (i = 1; i <= 6; i++)
		receive_accept(test, node, leader, i, v);
	receive_accept(test, node, other, 3, v);
	receive_decided(node, 2, leader, 4, 4);
	KUNIT_EXPECT_EQ(test, receive_decided(node, 2, leader, 2, 5), PAXOS_REASON_OK);
	for (i = 0; (note = cluster_note(node, PAXOS_NOTE_CHOSEN, i)); i++) {
		KUNIT_EXPECT_EQ(test, note->ballot, ballot[note->instance]);
		KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&note->id, &v->id));
		KUNIT_EXPECT_TRUE(test, is_chosen(node, note->instance, v));
		told += 1ULL << note->instance;
	}
	KUNIT_EXPECT_EQ(test, told, 1ULL << 2 | 1ULL << 5);
	KUNIT_EXPECT_NOT_NULL(test, paxos_core_proposal(&node->core, ballot[1]));
}

static void decided_range_in_an_accept_is_applied(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = paxos_ballot_make(4, 2, true);
	struct paxos_entry entry;
	u8 bytes[50];
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept = { ballot, { ballot, 1, 1 } },
	};

	receive_accept(test, node, ballot, 1, v);
	cluster_entry(&entry, 2, v, bytes);
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
	KUNIT_EXPECT_TRUE(test, is_open(node, 2));
}

/* P38 */
static void decided_range_makes_room_for_the_values_of_its_accept(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = paxos_ballot_make(4, 2, true);
	struct paxos_entry entry;
	u8 bytes[50];
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept = { ballot, { ballot, 1, 1 } },
	};

	receive_accept(test, node, ballot, 1, v);
	cluster_entry(&entry, CLUSTER_WINDOW + 1, v, bytes);
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_ACCEPTED), 1);
}

/* The window limits the work that one DECIDED can cause. */
static void decided_is_applied_only_within_the_window(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot = paxos_ballot_make(4, 2, true);

	receive_accept(test, node, ballot, CLUSTER_WINDOW, v);
	receive_decided(node, 2, ballot, 1, 4096);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, CLUSTER_WINDOW, v));
	receive_decided(node, 2, ballot, U64_MAX - 100, U64_MAX - 1);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 0);
}

/* P17 */
static void second_chosen_value_is_refused_with_an_alarm(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);

	KUNIT_EXPECT_EQ(test, receive_values(test, node, 2, 1, 1, v, 1, 0), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_values(test, node, 2, 1, 1, v, 1, 0),
			PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
	KUNIT_EXPECT_EQ(test, receive_values(test, node, 3, 1, 1, w, 1, 0),
			PAXOS_REASON_DISAGREEMENT);
	KUNIT_EXPECT_EQ(test, node->alarm, PAXOS_ALARM_DISAGREEMENT);
	KUNIT_ASSERT_NOT_NULL(test, cluster_note(node, PAXOS_NOTE_ALARM, 0));
	KUNIT_EXPECT_EQ(test, cluster_note(node, PAXOS_NOTE_ALARM, 0)->node, 3);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, v));
}

/* P18a */
static void learnt_value_does_not_change_the_vote(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);
	u64 ballot = paxos_ballot_make(4, 2, true);

	receive_accept(test, node, ballot, 1, v);
	receive_values(test, node, 3, 1, 1, w, 1, 0);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 1, w));
	KUNIT_EXPECT_EQ(test, slot_of(node, 1)->vbal, ballot);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&slot_of(node, 1)->vval->id, &v->id));
}

/* Instance 1 stays open, so that the decided prefix does not cover the announcement. P17 */
static void decided_does_not_replace_a_chosen_value(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);
	u64 ballot = paxos_ballot_make(4, 2, true);

	receive_accept(test, node, ballot, 2, v);
	receive_values(test, node, 3, 2, 1, w, 2, 0);
	receive_decided(node, 2, ballot, 2, 2);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 2, w));
}

/* P17 */
static void other_value_does_not_replace_a_chosen_one(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);

	receive_values(test, node, 2, 2, 1, v, 2, 0);
	KUNIT_EXPECT_EQ(test, paxos_learner_chosen(&node->core, slot_of(node, 2), w, node->ob),
			PAXOS_REASON_DISAGREEMENT);
	KUNIT_EXPECT_TRUE(test, is_chosen(node, 2, v));
}

/* P9 */
static void damaged_value_is_not_learnt(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);

	v->id.digest++;
	KUNIT_EXPECT_EQ(test, receive_values(test, node, 2, 1, 1, v, 1, 0), PAXOS_REASON_DIGEST);
	KUNIT_EXPECT_TRUE(test, is_open(node, 1));
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 0);
}

/* Instances above a gap are reported only after the gap is closed. P20 */
static void decided_instances_are_reported_in_order(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	struct paxos_note *note;

	receive_values(test, node, 2, 2, 3, v, 0, 0);
	KUNIT_EXPECT_NULL(test, cluster_note(node, PAXOS_NOTE_DECIDED, 0));
	receive_values(test, node, 2, 1, 1, v, 0, 0);
	note = cluster_note(node, PAXOS_NOTE_DECIDED, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->from, 1);
	KUNIT_EXPECT_EQ(test, note->upto, 4);
	receive_values(test, node, 2, 5, 1, v, 0, 0);
	note = cluster_note(node, PAXOS_NOTE_DECIDED, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->from, 5);
	KUNIT_EXPECT_EQ(test, note->upto, 5);
}

/* Node 2 has trimmed instances that this node needs, and no other member has them. P20 */
static void trimmed_instances_raise_an_alarm(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	struct paxos_note *note;

	receive_values(test, node, 2, 1, 2, v, 0, 0);
	receive_hello(node, 2, 50, 40);
	receive_values(test, node, 2, 1, 0, v, 50, 40);
	note = cluster_note(node, PAXOS_NOTE_ALARM, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_EQ(test, note->reason, PAXOS_ALARM_TRIMMED_AWAY);
	KUNIT_EXPECT_EQ(test, note->instance, 3);
	receive_values(test, node, 2, 41, 10, v, 50, 40);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 2);
}

/* Node 2 has trimmed its log up to instance 5, but this node already has those instances. */
static void trim_point_within_the_prefix_skips_nothing(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);

	receive_values(test, node, 2, 1, 5, v, 0, 0);
	receive_hello(node, 2, 7, 5);
	/* That HELLO has no real hash. */
	paxos_core_peer(&node->core, 2)->comparison.ahead = 0;
	receive_values(test, node, 2, 6, 2, v, 7, 5);
	KUNIT_EXPECT_EQ(test, node->core.log.prefix, 7);
	KUNIT_EXPECT_EQ(test, node->core.log.trim, 0);
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
}

static struct kunit_case learner_cases[] = {
	KUNIT_CASE_PARAM(quorum_of_votes_decides_a_value, groups_gen_params),
	KUNIT_CASE(repeated_vote_does_not_count_twice),
	KUNIT_CASE(votes_of_two_ballots_never_add_up),
	KUNIT_CASE(vote_for_another_value_does_not_count),
	KUNIT_CASE(vote_of_a_node_that_is_no_voter_does_not_count),
	KUNIT_CASE(own_vote_does_not_count_before_it_is_durable),
	KUNIT_CASE(own_vote_counts_once_it_is_durable),
	KUNIT_CASE(decided_goes_to_all_members),
	KUNIT_CASE(decided_makes_the_vote_at_that_ballot_chosen),
	KUNIT_CASE_PARAM(decided_does_not_apply_to_a_vote_at_another_ballot,
			 mismatches_gen_params),
	KUNIT_CASE(decided_range_tells_each_ballot_that_awaits_it_once),
	KUNIT_CASE(decided_range_in_an_accept_is_applied),
	KUNIT_CASE(decided_range_makes_room_for_the_values_of_its_accept),
	KUNIT_CASE(decided_is_applied_only_within_the_window),
	KUNIT_CASE(second_chosen_value_is_refused_with_an_alarm),
	KUNIT_CASE(learnt_value_does_not_change_the_vote),
	KUNIT_CASE(decided_does_not_replace_a_chosen_value),
	KUNIT_CASE(other_value_does_not_replace_a_chosen_one),
	KUNIT_CASE(damaged_value_is_not_learnt),
	KUNIT_CASE(decided_instances_are_reported_in_order),
	KUNIT_CASE(trimmed_instances_raise_an_alarm),
	KUNIT_CASE(trim_point_within_the_prefix_skips_nothing),
	{}
};

static struct kunit_suite learner_suite = {
	.name = "paxos_learner",
	.exit = cluster_exit,
	.test_cases = learner_cases,
};

kunit_test_suite(learner_suite);
