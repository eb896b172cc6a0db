// SPDX-License-Identifier: GPL-2.0
/* P40: datagrams that overtake others cause no repair, and lost ones still do. */

#include "cluster.h"
#include "core/replica/catchup_serve.h"

#define MS	1000000

/* The datagram to node 2 with this type and number, from 1, is lost. */
static struct {
	u8 type;
	int number;
} lost;

static bool loses(struct cluster *c, u8 to, struct paxos_out *out)
{
	(void)c;
	return to == 2 && out->msg.type == lost.type && !--lost.number;
}

static struct paxos_order *order_at(struct cluster *c, u8 at, u8 from)
{
	return &paxos_core_peer(cluster_core(c, at), from)->order;
}

static void submit(struct cluster *c, u8 at, u32 n, u32 length)
{
	struct paxos_value *value[CLUSTER_KEPT];
	const u32 before = c->node[at - 1]->n_values;
	u32 i;

	memset(c->delivered, 0, sizeof(c->delivered));
	/* The values have the same bytes. */
	for (i = 0; i < n; i++) {
		value[i] = cluster_value(c->node[at - 1], 1, length);
		value[i]->id.sequence = 1000 * at + before + i;
	}
	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, at, CLUSTER_OWNER + 1, value, n), 0);
}

/*
 * Send the leader's open instances as release 0.8 does until it has its members' features: ACCEPTs
 * that only name long values, each followed by FRAGMENTs. P41
 */
static void send_plain_accepts(struct cluster *c)
{
	struct cluster_node *node = c->node[0];
	struct paxos_core *core = &node->core;
	const u64 ballot = core->grant.ballot, to = paxos_core_others(core);
	u64 s;

	for (s = core->log.prefix + 1; s < core->grant.next; s++) {
		struct paxos_value *value = paxos_log_find(&core->log, s)->vval;
		struct paxos_out *out;

		paxos_outbox_release(node->ob);
		out = paxos_outbox_message(node->ob, PAXOS_WIRE_ACCEPT, to);
		out->msg.accept.ballot = ballot;
		paxos_outbox_append(node->ob, out, s, ballot, value, false);
		paxos_transfer_fragments(core, s, ballot, value, to, node->ob);
		cluster_send_outbox(c, node);
	}
}

/* The same for the submissions of a follower: SUBMITs without KEEP, and FRAGMENTs. */
static void send_plain_submits(struct cluster *c, struct cluster_node *node)
{
	const struct paxos_submissions *all = &node->core.submissions;
	const u64 to = paxos_node_bit(1);
	const struct paxos_submission *s;

	/* The leader holds early FRAGMENTs only once it has had a SUBMIT in this form. */
	cluster_core(c, 1)->intake[node->core.config.node - 1].keeps = false;
	for (s = all->first_unacked; s; s = s->younger) {
		struct paxos_out *out;

		paxos_outbox_release(node->ob);
		out = paxos_outbox_message(node->ob, PAXOS_WIRE_SUBMIT, to);
		out->msg.submit.ballot = all->ballot;
		out->msg.submit.number = s->number;
		out->msg.submit.base = all->first_unacked->number;
		paxos_outbox_append(node->ob, out, 0, 0, s->value, false);
		if (s->value->length > PAXOS_INLINE_MAX)
			paxos_transfer_fragments(&node->core, 0, all->ballot, s->value, to,
						 node->ob);
		cluster_send_outbox(c, node);
	}
}

static void submit_plainly(struct cluster *c, u8 at, u32 n, u32 length)
{
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT) | BIT_ULL(PAXOS_WIRE_SUBMIT);
	submit(c, at, n, length);
	c->losing = 0;
	if (at == 1)
		send_plain_accepts(c);
	else
		send_plain_submits(c, c->node[at - 1]);
}

/* Node 1 leads. With @reorders, the paths from and to it have shuffled datagrams. */
static struct cluster *new_group(struct kunit *test, bool reorders)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	lost.type = 0;
	c->loses = loses;
	c->holds = true;
	c->route = 1472;
	for (id = 1; id <= 3; id++) {
		c->node[id - 1]->unlimited = true;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	cluster_lead(c, 1);
	cluster_pass(c, 20);
	c->shuffle = reorders;
	submit(c, 1, 8, 4000);
	cluster_settle(c);
	submit(c, 2, 4, 4000);
	cluster_settle(c);
	c->shuffle = false;
	cluster_pass(c, 200);
	submit(c, 1, 1, 10);
	cluster_pass(c, 2);
	KUNIT_ASSERT_EQ(test, order_at(c, 2, 1)->window > 0, reorders);
	KUNIT_ASSERT_EQ(test, order_at(c, 1, 2)->window > 0, reorders);
	return c;
}

/* Submit values while all datagrams are shuffled, and expect neither a repair nor a wait. */
static void expect_no_repair(struct kunit *test, void (*send)(struct cluster *, u8, u32, u32),
			     u8 at, u32 n, u32 length)
{
	struct cluster *c = new_group(test, true);
	const u64 prefix = cluster_core(c, 1)->log.prefix + n;
	const u64 rewound_at = cluster_core(c, 2)->submissions.rewound_at;
	u8 id;

	c->shuffle = true;
	send(c, at, n, length);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, prefix);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.streams.gaps, 0);
	cluster_pass(c, 2);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH] + c->delivered[PAXOS_WIRE_LEARN], 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.rewound_at, rewound_at);
	for (id = 1; id <= 3; id++) {
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->log.prefix, prefix);
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->holding.count, 0);
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->holding.bytes, 0);
	}
}

static void shuffled_parts_need_no_repair(struct kunit *test)
{
	expect_no_repair(test, submit, 1, 8, 5000);
}

static void shuffled_short_submissions_need_no_repair(struct kunit *test)
{
	expect_no_repair(test, submit, 2, 24, 1000);
}

static void shuffled_long_submissions_need_no_repair(struct kunit *test)
{
	expect_no_repair(test, submit, 2, 8, 5000);
}

static void shuffled_fragments_need_no_repair(struct kunit *test)
{
	expect_no_repair(test, submit_plainly, 1, 8, 5000);
}

static void shuffled_submissions_without_keep_need_no_repair(struct kunit *test)
{
	expect_no_repair(test, submit_plainly, 2, 24, 1000);
	expect_no_repair(test, submit_plainly, 2, 6, 5000);
}

/* Returns the ms until node 2 asks for a lost part. */
static u32 time_to_fetch(struct cluster *c)
{
	u32 ms = 0;

	lost.type = PAXOS_WIRE_ACCEPT;
	lost.number = 2;
	submit(c, 1, 1, 5000);
	for (cluster_settle(c); !c->delivered[PAXOS_WIRE_FETCH] && ms < 100; ms++)
		cluster_pass(c, 1);
	return ms;
}

static void loss_on_an_ordered_path_is_repaired_at_once(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, time_to_fetch(new_group(test, false)), 0);
}

static void loss_on_a_reordering_path_is_repaired_after_the_window(struct kunit *test)
{
	struct cluster *c = new_group(test, true);

	KUNIT_EXPECT_EQ(test, time_to_fetch(c), 1);
	cluster_pass(c, 100);
	KUNIT_EXPECT_LE(test, order_at(c, 2, 1)->until, c->now + 10000);
	order_at(c, 2, 1)->until = c->now;
	submit(c, 1, 1, 10);
	cluster_pass(c, 2);
	KUNIT_EXPECT_EQ(test, time_to_fetch(c), 0);
}

/* Submit a long value whose first part reaches node 2 @ms late. Returns the number of FETCHes. */
static u32 delay_part(struct cluster *c, u32 ms)
{
	struct cluster_datagram **at, *late;

	submit(c, 1, 1, 5000);
	for (at = &c->head; (*at)->to != 2; at = &(*at)->next)
		;
	late = *at;
	*at = late->next;
	cluster_pass(c, ms);
	late->next = NULL;
	*c->tail = late;
	c->tail = &late->next;
	cluster_pass(c, 50);
	return c->delivered[PAXOS_WIRE_FETCH];
}

static void window_follows_the_reordering(struct kunit *test)
{
	struct cluster *c = new_group(test, true);
	int i;

	KUNIT_EXPECT_GT(test, delay_part(c, 4), 0);
	KUNIT_EXPECT_EQ(test, delay_part(c, 4), 0);
	delay_part(c, 500);
	KUNIT_EXPECT_EQ(test, order_at(c, 2, 1)->window, 25 * MS);
	/* Gaps that do not close shrink it again. */
	for (i = 0; i < 6; i++) {
		time_to_fetch(c);
		cluster_pass(c, 60);
	}
	KUNIT_EXPECT_LT(test, order_at(c, 2, 1)->window, 13 * MS);
}

static void submissions_behind_a_loss_are_not_sent_again(struct kunit *test)
{
	struct cluster *c = new_group(test, true);
	const u64 prefix = cluster_core(c, 1)->log.prefix + 16;

	submit(c, 2, 1, 1000);
	c->cut[1] = paxos_node_bit(1);
	submit(c, 2, 1, 1000);
	c->cut[1] = 0;
	submit(c, 2, 1, 1000);
	cluster_settle(c);
	/* These arrive after the leader has reported the gap, and before the repair. */
	c->now++;
	submit(c, 2, 13, 1000);
	cluster_pass(c, 5);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, prefix);
	/* The 13, one answer, and the lost one. */
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 13 + 1 + 1);
}

static void late_datagram_does_not_prolong_the_wait_of_others(struct kunit *test)
{
	struct cluster *c = new_group(test, true);
	struct cluster_datagram **at, *late;
	u64 since;

	order_at(c, 2, 1)->window = 20 * MS;
	lost.type = PAXOS_WIRE_ACCEPT;
	lost.number = 1;
	submit(c, 1, 1, 5000);
	for (at = &c->head; (*at)->to != 2; at = &(*at)->next)
		;
	late = *at;
	*at = late->next;
	cluster_settle(c);
	KUNIT_ASSERT_NOT_NULL(test, cluster_core(c, 2)->holding.first[0]);
	since = cluster_core(c, 2)->holding.first[0]->at_ns;
	cluster_pass(c, 10);
	late->next = NULL;
	*c->tail = late;
	c->tail = &late->next;
	cluster_settle(c);
	KUNIT_ASSERT_NOT_NULL(test, cluster_core(c, 2)->holding.first[0]);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->holding.first[0]->at_ns, since);
}

static void false_sequence_number_blocks_no_submission(struct kunit *test)
{
	struct cluster *c = new_group(test, true);
	const u64 prefix = cluster_core(c, 1)->log.prefix;

	order_at(c, 1, 2)->resumed = U64_MAX / 2;
	submit(c, 2, 1, 100);
	cluster_pass(c, 5);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, prefix + 1);
}

static void held_datagrams_are_limited_and_freed(struct kunit *test)
{
	struct cluster *c = new_group(test, true);
	const struct paxos_holding *all = &cluster_core(c, 2)->holding;

	c->node[2]->down = true;
	lost.type = PAXOS_WIRE_ACCEPT;
	lost.number = 1;
	submit(c, 1, 12, 32000);
	cluster_settle(c);
	KUNIT_EXPECT_GT(test, all->count, 0);
	KUNIT_EXPECT_LE(test, all->bytes, CLUSTER_LOG / 32 + PAXOS_CHUNK_PAGE_SIZE);
	/* cluster_exit() checks the pool. */
}

static struct kunit_case order_cases[] = {
	KUNIT_CASE(shuffled_parts_need_no_repair),
	KUNIT_CASE(shuffled_short_submissions_need_no_repair),
	KUNIT_CASE(shuffled_long_submissions_need_no_repair),
	KUNIT_CASE(shuffled_fragments_need_no_repair),
	KUNIT_CASE(shuffled_submissions_without_keep_need_no_repair),
	KUNIT_CASE(loss_on_an_ordered_path_is_repaired_at_once),
	KUNIT_CASE(loss_on_a_reordering_path_is_repaired_after_the_window),
	KUNIT_CASE(window_follows_the_reordering),
	KUNIT_CASE(submissions_behind_a_loss_are_not_sent_again),
	KUNIT_CASE(late_datagram_does_not_prolong_the_wait_of_others),
	KUNIT_CASE(false_sequence_number_blocks_no_submission),
	KUNIT_CASE(held_datagrams_are_limited_and_freed),
	{}
};

static struct kunit_suite order_suite = {
	.name = "paxos_order",
	.exit = cluster_exit,
	.test_cases = order_cases,
};

kunit_test_suite(order_suite);
