// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of reassembly. Node 1 is one of three voters, and gets long values in fragments from nodes
 * 2 and 3.
 */

#include "cluster.h"

struct bed {
	struct cluster_node *node;
	struct paxos_entry entry;
	u8 bytes[PAXOS_WIRE_FRAGMENT_SIZE];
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

static enum paxos_reason accept(struct bed *bed, u64 b, u64 instance, struct paxos_value *value)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &bed->entry,
		.accept.ballot = b,
	};

	cluster_entry(&bed->entry, instance, value, NULL);
	return cluster_receive(bed->node, (u8)paxos_ballot_node(b), &msg);
}

static enum paxos_reason receive_fragment_from(struct bed *bed, u8 from, u64 b, u64 instance,
					       struct paxos_value *value, u32 unit)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_FRAGMENT,
		.n_entries = 1,
		.entry = &bed->entry,
		.fragment.index = (u8)unit,
	};

	cluster_entry(&bed->entry, instance, value, NULL);
	bed->entry.ballot = b;
	bed->entry.carried = true;
	bed->entry.bytes = bed->bytes;
	memcpy(bed->bytes, paxos_value_fragment(value, unit),
	       paxos_value_fragment_length(value->length, unit));
	return cluster_receive(bed->node, from, &msg);
}

static enum paxos_reason receive_fragment(struct bed *bed, u64 b, u64 instance,
					  struct paxos_value *value, u32 unit)
{
	return receive_fragment_from(bed, (u8)paxos_ballot_node(b), b, instance, value, unit);
}

static enum paxos_reason receive_values(struct bed *bed, u8 from, u64 instance,
					struct paxos_value *value)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_VALUES,
		.n_entries = 1,
		.entry = &bed->entry,
	};

	cluster_entry(&bed->entry, instance, value, NULL);
	bed->entry.chosen = true;
	return cluster_receive(bed->node, from, &msg);
}

static struct paxos_slot *slot_of(struct bed *bed, u64 instance)
{
	return paxos_log_find(&bed->node->core.log, instance);
}

/* Check the vote and all bytes of its value. */
static void expect_vote(struct kunit *test, struct bed *bed, u64 b, u64 instance,
			const struct paxos_value *value)
{
	struct paxos_slot *slot = slot_of(bed, instance);

	KUNIT_ASSERT_NOT_NULL(test, slot);
	KUNIT_ASSERT_NOT_NULL(test, slot->vval);
	KUNIT_EXPECT_EQ(test, slot->vbal, b);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&slot->vval->id, &value->id));
	KUNIT_EXPECT_EQ(test, paxos_value_digest(slot->vval, bed->node->core.descent.origin),
			value->id.digest);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_ACCEPTED), 1);
}

static void expect_no_vote(struct kunit *test, struct bed *bed, u64 instance)
{
	struct paxos_slot *slot = slot_of(bed, instance);

	KUNIT_EXPECT_TRUE(test, !slot || !slot->vval);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_ACCEPTED), 0);
}

/* Check that FETCH goes to node @to. Return a bit for each fragment that the FETCH asks for. */
static u32 expect_fetch(struct kunit *test, struct bed *bed, u8 to)
{
	struct paxos_out *out = cluster_out(bed->node, PAXOS_WIRE_FETCH, 0);

	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(to));
	return out->msg.fetch.missing;
}

struct size_of_value {
	u32 length;
};

static const struct size_of_value sizes[] = {
	{ 1025 }, { 2048 }, { 4096 }, { 4097 }, { 31745 }, { PAXOS_VALUE_MAX },
};

static void describe(const struct size_of_value *size, char *desc)
{
	snprintf(desc, KUNIT_PARAM_DESC_SIZE, "%u bytes", size->length);
}

KUNIT_ARRAY_PARAM(sizes, sizes, describe);

static void node_votes_once_the_last_fragment_has_come(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, param->length);
	u32 unit, units = paxos_value_fragments(param->length);

	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
	for (unit = 0; unit < units; unit++) {
		expect_no_vote(test, bed, 1);
		KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, unit),
				PAXOS_REASON_OK);
		KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_FETCH), 0);
	}
	expect_vote(test, bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_NULL(test, slot_of(bed, 1)->reassembly.value);
}

static void fragments_can_come_in_any_order(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, param->length);
	u32 units = paxos_value_fragments(param->length), unit = units, i;

	accept(bed, ballot(4, 2), 1, v);
	for (i = 0; i < units; i++) {
		expect_no_vote(test, bed, 1);
		/* Deliver the fragments out of order: go back by seven, and wrap around. */
		unit = (unit + 31 * units - 7) % units;
		while (!(slot_of(bed, 1)->reassembly.missing & 1U << unit))
			unit = (unit + 1) % units;
		KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, unit),
				PAXOS_REASON_OK);
	}
	expect_vote(test, bed, ballot(4, 2), 1, v);
}

static void repeated_fragment_is_dropped(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, param->length);
	u32 unit, units = paxos_value_fragments(param->length);

	accept(bed, ballot(4, 2), 1, v);
	for (unit = 0; unit < units; unit++) {
		KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, unit),
				PAXOS_REASON_OK);
		KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, unit),
				PAXOS_REASON_DUPLICATE);
		KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 0),
				PAXOS_REASON_DUPLICATE);
	}
	KUNIT_EXPECT_EQ(test, bed->node->core.record, 1);
}

/* One, two or all three fragments overtake the ACCEPT. */
static void fragments_can_come_before_their_accept(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	u32 before, unit;

	for (before = 1; before <= 3; before++) {
		u64 s = before;

		for (unit = 0; unit < before; unit++) {
			KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), s, v, unit),
					PAXOS_REASON_OK);
			expect_no_vote(test, bed, s);
		}
		accept(bed, ballot(4, 2), s, v);
		for (; unit < 3; unit++)
			receive_fragment(bed, ballot(4, 2), s, v, unit);
		expect_vote(test, bed, ballot(4, 2), s, v);
	}
}

/* Only an ACCEPT asks for a vote. */
static void fragments_without_an_accept_get_no_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	u32 unit;

	for (unit = 0; unit < 3; unit++)
		receive_fragment(bed, ballot(4, 2), 1, v, unit);
	expect_no_vote(test, bed, 1);
	KUNIT_EXPECT_EQ(test, bed->node->core.highest_promised, 0);
}

/* The node sends FETCH when the last fragment arrives, and also when a repeated ACCEPT arrives. */
static void missing_fragments_are_fetched(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 5000);

	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_FETCH), 0);
	receive_fragment(bed, ballot(4, 2), 1, v, 1);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_FETCH), 0);
	receive_fragment(bed, ballot(4, 2), 1, v, 4);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 2), 0xd);
	receive_fragment(bed, ballot(4, 2), 1, v, 2);
	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 2), 0x9);
	receive_fragment(bed, ballot(4, 2), 1, v, 0);
	receive_fragment(bed, ballot(4, 2), 1, v, 3);
	expect_vote(test, bed, ballot(4, 2), 1, v);
}

/* The node has missed both the first ACCEPT and the fragments that were sent with it. */
static void all_fragments_are_fetched_after_a_retransmission(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 5000);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &bed->entry,
		.accept.ballot = ballot(4, 2),
		.accept.again = true,
	};

	cluster_entry(&bed->entry, 1, v, NULL);
	cluster_receive(bed->node, 2, &msg);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 2), 0x1f);
}

static void all_32_fragments_can_be_fetched(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, PAXOS_VALUE_MAX);

	accept(bed, ballot(4, 2), 1, v);
	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 2), U32_MAX);
}

/* The node cannot tell which fragment is damaged, so it fetches all of them again. P9 */
static void value_with_a_wrong_digest_is_fetched_again(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_value *w = cluster_value(bed->node, 2, 3000);
	u32 unit;

	accept(bed, ballot(4, 2), 1, v);
	w->id = v->id;
	receive_fragment(bed, ballot(4, 2), 1, v, 0);
	receive_fragment(bed, ballot(4, 2), 1, w, 1);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 2), PAXOS_REASON_DIGEST);
	expect_no_vote(test, bed, 1);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 3), 7);
	for (unit = 0; unit < 3; unit++)
		receive_fragment(bed, ballot(4, 2), 1, v, unit);
	expect_vote(test, bed, ballot(4, 2), 1, v);
}

static void value_at_a_higher_ballot_replaces_a_reassembly(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_value *w = cluster_value(bed->node, 2, 2000);

	accept(bed, ballot(4, 2), 1, v);
	receive_fragment(bed, ballot(4, 2), 1, v, 0);
	accept(bed, ballot(5, 3), 1, w);
	KUNIT_EXPECT_EQ(test, slot_of(bed, 1)->reassembly.missing, 3);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 1), PAXOS_REASON_UNWANTED);
	receive_fragment(bed, ballot(5, 3), 1, w, 0);
	receive_fragment(bed, ballot(5, 3), 1, w, 1);
	expect_vote(test, bed, ballot(5, 3), 1, w);
}

static void value_at_a_lower_ballot_does_not_replace_a_reassembly(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_value *w = cluster_value(bed->node, 2, 2000);

	accept(bed, ballot(5, 2), 1, v);
	receive_fragment(bed, ballot(5, 2), 1, v, 0);
	accept(bed, ballot(4, 3), 1, w);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 3), 1, w, 0), PAXOS_REASON_UNWANTED);
	receive_fragment(bed, ballot(5, 2), 1, v, 1);
	receive_fragment(bed, ballot(5, 2), 1, v, 2);
	expect_vote(test, bed, ballot(5, 2), 1, v);
}

/* P39 */
static void reassembly_gives_way_only_if_it_gets_no_fragments(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_value *w = cluster_value(bed->node, 2, 2000);

	accept(bed, ballot(5, 2), 1, v);
	accept(bed, ballot(4, 3), 1, w);
	receive_fragment(bed, ballot(5, 2), 1, v, 0);
	accept(bed, ballot(4, 3), 1, w);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 3), 1, w, 0), PAXOS_REASON_UNWANTED);
	accept(bed, ballot(4, 3), 1, w);
	receive_fragment(bed, ballot(4, 3), 1, w, 0);
	receive_fragment(bed, ballot(4, 3), 1, w, 1);
	expect_vote(test, bed, ballot(4, 3), 1, w);
}

/* P39 */
static void chosen_value_with_a_false_length_is_replaced(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 2000);
	struct paxos_value *w = cluster_value(bed->node, 2, 5000);

	w->id = v->id;
	receive_values(bed, 2, 1, w);
	receive_values(bed, 3, 1, v);
	receive_values(bed, 3, 1, v);
	receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, v, 0);
	receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, v, 1);
	KUNIT_EXPECT_EQ(test, bed->node->core.log.prefix, 1);
}

/* P39 */
static void false_fragment_does_not_block_the_fetch_of_a_proposal(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 2000);
	struct paxos_value *w = cluster_value(bed->node, 2, 5000);
	const u64 own = cluster_hand_out(bed->node, CLUSTER_OWNER, 0);

	KUNIT_ASSERT_EQ(test, cluster_prepare(bed->node, CLUSTER_OWNER, own, 1, false), 0);
	cluster_promise(bed->node, 3, own, 1, false);
	KUNIT_ASSERT_EQ(test, cluster_adopt(bed->node, CLUSTER_OWNER, own, 1, &v->id), 0);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(1000, 2), 1, w, 0), PAXOS_REASON_OK);
	receive_fragment_from(bed, 3, own, 1, v, 0);
	receive_fragment_from(bed, 3, own, 1, v, 1);
	receive_fragment_from(bed, 3, own, 1, v, 0);
	KUNIT_EXPECT_EQ(test, slot_of(bed, 1)->vbal, own);
}

static void same_value_at_a_higher_ballot_keeps_its_fragments(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);

	accept(bed, ballot(4, 2), 1, v);
	receive_fragment(bed, ballot(4, 2), 1, v, 0);
	accept(bed, ballot(5, 3), 1, v);
	receive_fragment(bed, ballot(5, 3), 1, v, 1);
	receive_fragment(bed, ballot(5, 3), 1, v, 2);
	expect_vote(test, bed, ballot(5, 3), 1, v);
	KUNIT_EXPECT_EQ(test, cluster_out(bed->node, PAXOS_WIRE_ACCEPTED, 0)->to,
			paxos_node_bit(3));
}

/* A higher ballot is promised before the last fragment comes. P2 */
static void value_that_was_outbid_meanwhile_gets_no_vote(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 2000);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = ballot(5, 3), .from = 1, .page = 1, .single = true },
	};
	struct paxos_out *out;

	accept(bed, ballot(4, 2), 1, v);
	receive_fragment(bed, ballot(4, 2), 1, v, 0);
	cluster_receive(bed->node, 3, &msg);
	receive_fragment(bed, ballot(4, 2), 1, v, 1);
	expect_no_vote(test, bed, 1);
	out = cluster_out(bed->node, PAXOS_WIRE_REFUSED, 0);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(2));
	KUNIT_EXPECT_EQ(test, out->msg.refused.highest, ballot(5, 3));
}

static void fragment_with_another_length_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_value *w = cluster_value(bed->node, 2, 5000);

	accept(bed, ballot(4, 2), 1, v);
	w->id = v->id;
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, w, 0), PAXOS_REASON_FIELD);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, w, 4), PAXOS_REASON_FIELD);
	KUNIT_EXPECT_NE(test, accept(bed, ballot(4, 2), 1, w), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, slot_of(bed, 1)->reassembly.missing, 7);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 0), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 1), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 2), PAXOS_REASON_OK);
	expect_vote(test, bed, ballot(4, 2), 1, v);
}

struct stray {
	const char *desc;
	u8 from;
	u64 ballot;
	u64 instance;
	enum paxos_reason reason;
};

#define AT(counter, node) \
	((u64)(counter) << PAXOS_BALLOT_COUNTER_SHIFT | (node) << PAXOS_BALLOT_NODE_SHIFT | 1)

static const struct stray strays[] = {
	{ "of a ballot below the promise", 2, AT(2, 2), 1, PAXOS_REASON_UNWANTED },
	{ "of another node's ballot", 3, AT(4, 2), 1, PAXOS_REASON_UNWANTED },
	{ "of a value that is not known to be chosen", 2, PAXOS_BALLOT_CHOSEN, 1,
	  PAXOS_REASON_UNWANTED },
	{ "above the window", 2, AT(4, 2), CLUSTER_WINDOW + 1, PAXOS_REASON_WINDOW },
};

KUNIT_ARRAY_PARAM_DESC(strays, strays, desc);

/*
 * The node allocates memory for a fragment only if it could vote for the value, or if it knows that
 * the value is chosen. P36
 */
static void useless_fragment_takes_no_memory(struct kunit *test)
{
	const struct stray *param = test->param_value;
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = AT(3, 3), .from = 1, .page = 1 },
	};

	cluster_receive(bed->node, 3, &msg);
	KUNIT_EXPECT_EQ(test, receive_fragment_from(bed, param->from, param->ballot,
						    param->instance, v, 0),
			param->reason);
	KUNIT_EXPECT_TRUE(test, !slot_of(bed, param->instance) ||
			  !slot_of(bed, param->instance)->reassembly.value);
}

static void fragment_beyond_the_window_bytes_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 30000);
	u64 s;

	bed->node->core.log.window_bytes = 65536;
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 0), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 2, v, 0), PAXOS_REASON_OK);
	for (s = 3; s < 9; s++) {
		KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), s, v, 0),
				PAXOS_REASON_WINDOW);
		KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), s, v), PAXOS_REASON_WINDOW);
	}
	KUNIT_EXPECT_LE(test, bed->node->core.log.open_bytes, 65536);
}

/*
 * When a member sends a damaged value, the node sends one request for the value to the other
 * members. If the node gets a damaged copy again, it waits before it sends another request. P34
 */
static void damaged_copies_cause_one_request(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 2000);
	struct paxos_value *w = cluster_value(bed->node, 2, 2000);
	int round;

	w->id = v->id;
	for (round = 0; round < 2; round++) {
		receive_values(bed, 3, 1, v);
		KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 3), 3);
		receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, w, 0);
		KUNIT_EXPECT_EQ(test, receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, w, 1),
				PAXOS_REASON_DIGEST);
		KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 2), 3);
		receive_fragment_from(bed, 2, PAXOS_BALLOT_CHOSEN, 1, w, 0);
		KUNIT_EXPECT_EQ(test, receive_fragment_from(bed, 2, PAXOS_BALLOT_CHOSEN, 1, w, 1),
				PAXOS_REASON_DIGEST);
		KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_FETCH), 0);
	}
	receive_fragment_from(bed, 2, PAXOS_BALLOT_CHOSEN, 1, v, 0);
	receive_fragment_from(bed, 2, PAXOS_BALLOT_CHOSEN, 1, v, 1);
	KUNIT_EXPECT_NOT_NULL(test, slot_of(bed, 1)->chosen);
}

static void value_that_was_only_named_is_fetched(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	u32 unit;

	KUNIT_EXPECT_EQ(test, receive_values(bed, 3, 1, v), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 3), 7);
	KUNIT_EXPECT_EQ(test, cluster_out(bed->node, PAXOS_WIRE_FETCH, 0)->msg.entry[0].ballot,
			PAXOS_BALLOT_CHOSEN);
	for (unit = 0; unit < 3; unit++) {
		KUNIT_EXPECT_NULL(test, slot_of(bed, 1)->chosen);
		KUNIT_EXPECT_EQ(test,
				receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, v, unit),
				PAXOS_REASON_OK);
	}
	KUNIT_EXPECT_NOT_NULL(test, slot_of(bed, 1)->chosen);
	expect_no_vote(test, bed, 1);
	KUNIT_EXPECT_EQ(test, bed->node->core.log.prefix, 1);
	KUNIT_EXPECT_NULL(test, slot_of(bed, 1)->reassembly.value);
}

/* The node fetches only the fragments that it lacks. */
static void fragments_of_an_accept_count_for_the_chosen_value(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);

	accept(bed, ballot(4, 2), 1, v);
	receive_fragment(bed, ballot(4, 2), 1, v, 1);
	receive_values(bed, 3, 1, v);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 3), 5);
	receive_fragment(bed, ballot(4, 2), 1, v, 0);
	receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, v, 2);
	KUNIT_EXPECT_NOT_NULL(test, slot_of(bed, 1)->chosen);
}

/*
 * A chosen value replaces an incomplete value, even if the incomplete value has a very high ballot.
 */
static void chosen_value_replaces_any_reassembly(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_value *w = cluster_value(bed->node, 2, 2000);

	accept(bed, ballot(1ULL << 40, 2), 1, v);
	receive_values(bed, 3, 1, w);
	KUNIT_EXPECT_EQ(test, expect_fetch(test, bed, 3), 3);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(1ULL << 40, 2), 1, v, 0),
			PAXOS_REASON_UNWANTED);
	receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, w, 0);
	receive_fragment_from(bed, 3, PAXOS_BALLOT_CHOSEN, 1, w, 1);
	KUNIT_ASSERT_NOT_NULL(test, slot_of(bed, 1)->chosen);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&slot_of(bed, 1)->chosen->id, &w->id));
}

static enum paxos_reason receive_fetch(struct bed *bed, u8 from, u64 instance,
				       const struct paxos_vid *id, u32 missing)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_FETCH,
		.n_entries = 1,
		.entry = &bed->entry,
		.fetch.missing = missing,
	};

	memset(&bed->entry, 0, sizeof(bed->entry));
	bed->entry.instance = instance;
	bed->entry.ballot = ballot(9, 3);
	bed->entry.id = *id;
	return cluster_receive(bed->node, from, &msg);
}

/* P35 */
static void fetch_gets_the_requested_fragments(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	unsigned int i;
	u32 unit;

	accept(bed, ballot(4, 2), 1, v);
	for (unit = 0; unit < 3; unit++)
		receive_fragment(bed, ballot(4, 2), 1, v, unit);
	KUNIT_EXPECT_EQ(test, receive_fetch(bed, 3, 1, &v->id, 5), PAXOS_REASON_OK);
	KUNIT_ASSERT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_FRAGMENT), 2);
	for (i = 0; i < 2; i++) {
		struct paxos_out *out = cluster_out(bed->node, PAXOS_WIRE_FRAGMENT, i);

		KUNIT_EXPECT_EQ(test, out->to, paxos_node_bit(3));
		KUNIT_EXPECT_EQ(test, out->msg.fragment.index, 2 * i);
		KUNIT_EXPECT_EQ(test, out->msg.entry[0].ballot, ballot(9, 3));
		KUNIT_EXPECT_EQ(test, out->msg.entry[0].length, 3000);
	}
	KUNIT_EXPECT_EQ(test, receive_fetch(bed, 3, 1, &v->id, U32_MAX), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_FRAGMENT), 3);
}

static void empty_value_has_one_fragment(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 0);

	accept(bed, ballot(4, 2), 1, v);
	KUNIT_EXPECT_EQ(test, receive_fragment(bed, ballot(4, 2), 1, v, 0), PAXOS_REASON_OK);
	expect_vote(test, bed, ballot(4, 2), 1, v);
	receive_fetch(bed, 3, 1, &v->id, U32_MAX);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_FRAGMENT), 1);
}

static void fetch_of_a_missing_value_gets_nothing(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_value *v = cluster_value(bed->node, 1, 3000);
	struct paxos_vid other = v->id;

	KUNIT_EXPECT_EQ(test, receive_fetch(bed, 3, 1, &v->id, 1), PAXOS_REASON_UNKNOWN);
	accept(bed, ballot(4, 2), 1, v);
	receive_fragment(bed, ballot(4, 2), 1, v, 0);
	/* The node sends no fragments of an incomplete value. */
	KUNIT_EXPECT_EQ(test, receive_fetch(bed, 3, 1, &v->id, 1), PAXOS_REASON_UNKNOWN);
	receive_fragment(bed, ballot(4, 2), 1, v, 1);
	receive_fragment(bed, ballot(4, 2), 1, v, 2);
	other.digest++;
	KUNIT_EXPECT_EQ(test, receive_fetch(bed, 3, 1, &other, 1), PAXOS_REASON_UNKNOWN);
	KUNIT_EXPECT_EQ(test, receive_fetch(bed, 3, 2, &v->id, 1), PAXOS_REASON_UNKNOWN);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
}

/* The refused attempts must not leak memory. */
static void reassembly_begins_once_there_is_memory(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct paxos_pool *pool = &bed->node->pool;
	struct paxos_value *v = cluster_value(bed->node, 1, PAXOS_VALUE_MAX);
	void *page[64];
	u32 n = 0, unit;
	u64 used;

	receive_fragment(bed, ballot(4, 2), 2, cluster_value(bed->node, 2, 2000), 0);
	bed->node->starved = true;
	while (n < ARRAY_SIZE(page) && (page[n] = paxos_pool_take(pool, PAXOS_CHUNK_PAGE)))
		n++;
	used = pool->used;
	for (unit = 0; unit < 8; unit++) {
		KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_POOL_EMPTY);
		KUNIT_EXPECT_EQ(test, pool->used, used);
		used -= PAXOS_CHUNK_PAGE_SIZE;
		paxos_pool_put(pool, PAXOS_CHUNK_PAGE, page[--n]);
	}
	KUNIT_EXPECT_EQ(test, accept(bed, ballot(4, 2), 1, v), PAXOS_REASON_OK);
	while (n)
		paxos_pool_put(pool, PAXOS_CHUNK_PAGE, page[--n]);
	for (unit = 0; unit < 32; unit++)
		receive_fragment(bed, ballot(4, 2), 1, v, unit);
	expect_vote(test, bed, ballot(4, 2), 1, v);
}

static struct kunit_case fragment_cases[] = {
	KUNIT_CASE_PARAM(node_votes_once_the_last_fragment_has_come, sizes_gen_params),
	KUNIT_CASE_PARAM(fragments_can_come_in_any_order, sizes_gen_params),
	KUNIT_CASE_PARAM(repeated_fragment_is_dropped, sizes_gen_params),
	KUNIT_CASE(fragments_can_come_before_their_accept),
	KUNIT_CASE(fragments_without_an_accept_get_no_vote),
	KUNIT_CASE(missing_fragments_are_fetched),
	KUNIT_CASE(all_fragments_are_fetched_after_a_retransmission),
	KUNIT_CASE(all_32_fragments_can_be_fetched),
	KUNIT_CASE(value_with_a_wrong_digest_is_fetched_again),
	KUNIT_CASE(value_at_a_higher_ballot_replaces_a_reassembly),
	KUNIT_CASE(value_at_a_lower_ballot_does_not_replace_a_reassembly),
	KUNIT_CASE(reassembly_gives_way_only_if_it_gets_no_fragments),
	KUNIT_CASE(chosen_value_with_a_false_length_is_replaced),
	KUNIT_CASE(false_fragment_does_not_block_the_fetch_of_a_proposal),
	KUNIT_CASE(same_value_at_a_higher_ballot_keeps_its_fragments),
	KUNIT_CASE(value_that_was_outbid_meanwhile_gets_no_vote),
	KUNIT_CASE(fragment_with_another_length_is_refused),
	KUNIT_CASE_PARAM(useless_fragment_takes_no_memory, strays_gen_params),
	KUNIT_CASE(fragment_beyond_the_window_bytes_is_refused),
	KUNIT_CASE(value_that_was_only_named_is_fetched),
	KUNIT_CASE(damaged_copies_cause_one_request),
	KUNIT_CASE(fragments_of_an_accept_count_for_the_chosen_value),
	KUNIT_CASE(chosen_value_replaces_any_reassembly),
	KUNIT_CASE(fetch_gets_the_requested_fragments),
	KUNIT_CASE(empty_value_has_one_fragment),
	KUNIT_CASE(fetch_of_a_missing_value_gets_nothing),
	KUNIT_CASE(reassembly_begins_once_there_is_memory),
	{}
};

static struct kunit_suite fragment_suite = {
	.name = "paxos_fragment",
	.exit = cluster_exit,
	.test_cases = fragment_cases,
};

kunit_test_suite(fragment_suite);
