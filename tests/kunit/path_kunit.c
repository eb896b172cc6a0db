// SPDX-License-Identifier: GPL-2.0
/* P41, P42: long datagrams, and long values that travel as parts of ACCEPTs. */

#include "cluster.h"

#include "core/transport/path.h"

#define ETHERNET	1472
#define VOTERS		(paxos_node_bit(2) | paxos_node_bit(3))

/* The faults and the statistics of the network in the running test. */
static struct {
	size_t longest;		/* longer datagrams vanish, 0 = none do */
	int lose;		/* the ACCEPT with this number is lost, from 1 */
	int accepts;
	size_t widest;
} net;

static bool loses(struct cluster *c, u8 to, struct paxos_out *out)
{
	const size_t size = paxos_wire_size(&out->msg);

	(void)c;
	if (out->msg.type != PAXOS_WIRE_PATH)
		net.widest = max(net.widest, size);
	if (to == 2 && out->msg.type == PAXOS_WIRE_ACCEPT && ++net.accepts == net.lose)
		return true;
	return net.longest && size > net.longest;
}

/* Get @n values of @length bytes decided, and check that node 2 has their bytes. */
static void decide(struct cluster *c, u8 at, u32 n, u32 length, u32 ms)
{
	struct paxos_core *core = cluster_core(c, 2);
	const u64 first = core->log.prefix + 1;
	struct paxos_value *value[16];
	u32 i;

	memset(c->delivered, 0, sizeof(c->delivered));
	net.accepts = 0;
	net.widest = 0;
	cluster_values(c, at, value, n, length);
	for (i = 0; i < n; i++)
		value[i]->id.sequence = 1000 + first + i;
	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, at, CLUSTER_OWNER + 1, value, n), 0);
	cluster_pass(c, ms);
	KUNIT_ASSERT_EQ(c->test, core->log.prefix, first + n - 1);
	for (i = 0; i < n; i++) {
		struct paxos_value *chosen = paxos_log_find(&core->log, first + i)->chosen;

		KUNIT_EXPECT_TRUE(c->test, paxos_value_is_intact(chosen, core->descent.origin));
	}
}

/* Node 1 leads, and has probed routes of @route bytes. */
static struct cluster *new_group(struct kunit *test, u16 route, size_t longest)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	memset(&net, 0, sizeof(net));
	net.longest = longest;
	c->loses = loses;
	c->route = route;
	for (id = 1; id <= 3; id++) {
		c->node[id - 1]->unlimited = true;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 1100);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 1100);
	cluster_lead(c, 1);
	decide(c, 1, 1, 2000, 5);
	return c;
}

static void long_values_fill_their_accepts(struct kunit *test)
{
	struct cluster *c = new_group(test, ETHERNET, 0);

	KUNIT_EXPECT_EQ(test, net.widest, PAXOS_WIRE_MAX);
	decide(c, 1, 10, 4096, 2);
	KUNIT_EXPECT_EQ(test, net.widest, ETHERNET);
	KUNIT_EXPECT_EQ(test, net.accepts, 32);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FRAGMENT], 0);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPTED], 2);
	cluster_no_alarm(c);
}

static void values_of_any_length_arrive_whole(struct kunit *test)
{
	static const u32 length[] = { 1024, 1025, 1312, 1313, 1984, 1985, 2624, 4097, 32768 };
	struct cluster *c = new_group(test, ETHERNET, 0);
	size_t i;

	for (i = 0; i < ARRAY_SIZE(length); i++) {
		decide(c, 1, 3, length[i], 2);
		KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH], 0);
	}
}

/* Only node 2 can complete a quorum. A value's last part shows a loss before it at once. */
static void lost_part_is_fetched(struct kunit *test)
{
	struct cluster *c = new_group(test, ETHERNET, 0);

	c->node[2]->down = true;
	for (net.lose = 1; net.lose <= 4; net.lose++) {
		decide(c, 1, 1, 4096, net.lose < 4 ? 2 : 200);
		KUNIT_EXPECT_GT(test, c->delivered[PAXOS_WIRE_FRAGMENT], 0);
		KUNIT_EXPECT_LT(test, c->delivered[PAXOS_WIRE_FRAGMENT], 4);
	}
}

static void vanishing_datagrams_become_short_and_later_long_again(struct kunit *test)
{
	struct cluster *c = new_group(test, PAXOS_WIRE_LONG, 0);

	decide(c, 1, 4, 4096, 2);
	KUNIT_EXPECT_EQ(test, net.widest, PAXOS_WIRE_LONG);
	net.longest = PAXOS_WIRE_MAX;
	decide(c, 1, 1, 4096, 100);
	decide(c, 1, 4, 4096, 2);
	KUNIT_EXPECT_EQ(test, net.widest, PAXOS_WIRE_MAX);
	net.longest = 0;
	cluster_pass(c, 1100);
	decide(c, 1, 1, 4096, 2);
	decide(c, 1, 4, 4096, 2);
	KUNIT_EXPECT_EQ(test, net.widest, PAXOS_WIRE_LONG);
}

static void jumbo_host_finds_an_ethernet_path(struct kunit *test)
{
	struct cluster *c = new_group(test, PAXOS_WIRE_LONG, ETHERNET);

	cluster_pass(c, 1000);
	decide(c, 1, 1, 4096, 2);
	decide(c, 1, 1, 4096, 2);
	KUNIT_EXPECT_EQ(test, net.widest, 1448);
}

static void probe_is_as_long_as_the_window_allows(struct kunit *test)
{
	struct cluster *c = new_group(test, PAXOS_WIRE_LONG, 0);
	struct paxos_outbox *ob = kunit_kzalloc(test, sizeof(*ob), GFP_KERNEL);
	struct paxos_core *core = cluster_core(c, 1);

	KUNIT_ASSERT_NOT_NULL(test, ob);
	paxos_outbox_init(ob);
	cluster_pass(c, 1000);
	core->peer[1].flow.cc.window = PAXOS_FLOW_INITIAL;
	paxos_path_probe(core, paxos_node_bit(2), ob);
	paxos_path_probe(core, paxos_node_bit(2), ob);
	KUNIT_ASSERT_EQ(test, ob->n_out, 1);
	KUNIT_EXPECT_EQ(test, ob->out[0].msg.path.length, 1448);
	core->peer[1].flow.cc.window = PAXOS_FLOW_MAX;
	paxos_path_probe(core, paxos_node_bit(2), ob);
	KUNIT_ASSERT_GT(test, ob->n_out, 1);
	KUNIT_EXPECT_EQ(test, ob->out[1].msg.path.length, PAXOS_WIRE_LONG);
}

static void length_lasts_only_while_probes_arrive(struct kunit *test)
{
	struct cluster *c = new_group(test, ETHERNET, 0);
	struct paxos_core *core = cluster_core(c, 1);

	KUNIT_EXPECT_EQ(test, paxos_path_limit(core, VOTERS), ETHERNET);
	cluster_pass(c, 2900);
	KUNIT_EXPECT_EQ(test, paxos_path_limit(core, VOTERS), ETHERNET);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, paxos_path_limit(core, VOTERS), PAXOS_WIRE_MAX);
}

static void answer_from_before_a_loss_does_not_count(struct kunit *test)
{
	struct cluster *c = new_group(test, ETHERNET, 0);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PATH,
		.path = { .nonce = core->peer[1].path.nonce, .length = ETHERNET, .answer = true },
	};

	paxos_flow_lost(core, 2);
	KUNIT_EXPECT_EQ(test, paxos_path_receive(core, 2, &msg, NULL), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, paxos_path_limit(core, paxos_node_bit(2)), PAXOS_WIRE_MAX);
	KUNIT_EXPECT_EQ(test, paxos_path_limit(core, paxos_node_bit(3)), ETHERNET);
}

static void restart_ends_the_length(struct kunit *test)
{
	struct cluster *c = new_group(test, ETHERNET, 0);

	/* No new probe may confirm the length. */
	c->losing = BIT_ULL(PAXOS_WIRE_PATH);
	cluster_restart(c, 3);
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 20);
	KUNIT_EXPECT_EQ(test, paxos_path_limit(cluster_core(c, 1), paxos_node_bit(3)),
			PAXOS_WIRE_MAX);
}

/* Node 2 fetches the last decided value from node 1. Returns the number of datagrams. */
static unsigned int fetch_last_value(struct cluster *c)
{
	const struct paxos_log *log = &cluster_core(c, 1)->log;
	struct paxos_entry entry = {
		.instance = log->prefix,
		.ballot = PAXOS_BALLOT_CHOSEN,
		.id = paxos_log_find(log, log->prefix)->chosen->id,
	};
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_FETCH, .n_entries = 1, .entry = &entry, .fetch.missing = U32_MAX,
	};

	KUNIT_EXPECT_EQ(c->test, cluster_receive(c->node[0], 2, &msg), PAXOS_REASON_OK);
	return cluster_outs(c->node[0], PAXOS_WIRE_FRAGMENT);
}

static void long_datagram_has_several_fragments(struct kunit *test)
{
	struct cluster *c = new_group(test, PAXOS_WIRE_LONG, 0);

	decide(c, 1, 1, 20000, 2);
	KUNIT_EXPECT_EQ(test, fetch_last_value(c), 3);
	paxos_path_doubt(cluster_core(c, 1), paxos_node_bit(2));
	KUNIT_EXPECT_EQ(test, fetch_last_value(c), 20);
}

static enum paxos_reason receive_part(struct cluster_node *node, struct paxos_value *value,
				      const u8 *bytes, u16 offset, u16 n, bool kept)
{
	const u64 ballot = paxos_ballot_make(1, 2, true);
	struct paxos_entry entry = {
		.instance = 1, .ballot = ballot, .id = value->id, .length = value->length,
		.kind = value->kind, .offset = offset, .part = n, .bytes = bytes + offset,
	};
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT, .n_entries = 1, .entry = &entry,
		.accept = { .ballot = ballot, .kept = kept },
	};

	return cluster_receive(node, 2, &msg);
}

static u8 *bytes_of(struct kunit *test, struct paxos_value *value)
{
	u8 *bytes = kunit_kmalloc(test, value->length, GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	paxos_value_read(value, 0, bytes, value->length);
	return bytes;
}

static void value_with_a_kept_part_is_checked(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *value = cluster_value(node, 1, 2000);
	u8 *bytes = bytes_of(test, value);

	bytes[7] ^= 1;
	KUNIT_EXPECT_EQ(test, receive_part(node, value, bytes, 0, 1200, true), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_part(node, value, bytes, 1200, 800, false),
			PAXOS_REASON_DIGEST);
	KUNIT_EXPECT_NULL(test, paxos_log_find(&node->core.log, 1)->vval);
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_FETCH), 1);
	KUNIT_EXPECT_EQ(test, cluster_out(node, PAXOS_WIRE_FETCH, 0)->to, paxos_node_bit(3));
}

/* Nothing checks the digest here, so a gap that counted as filled would be decided. */
static void vote_has_every_byte_whatever_parts_come(struct kunit *test)
{
	u32 seed = 1, round, votes = 0;

	for (round = 0; round < 40; round++) {
		struct cluster_node *node = cluster_voter(test, 1, 3);
		struct paxos_value *value = cluster_value(node, (u8)round, 4096 + round);
		const u8 *bytes = bytes_of(test, value);
		const struct paxos_slot *slot = NULL;
		u32 i, at = 0;

		for (i = 0; i < 30 && !(slot && slot->vval); i++) {
			const u32 n = 8 + cluster_random(&seed) % 200 * 8;

			if (at >= value->length || cluster_random(&seed) % 3 == 0)
				at = (at + cluster_random(&seed) % 100 * 8) % 4096;
			receive_part(node, value, bytes, (u16)at, (u16)min(n, value->length - at),
				     false);
			at += n;
			slot = paxos_log_find(&node->core.log, 1);
		}
		if (!slot->vval)
			continue;
		votes++;
		KUNIT_EXPECT_TRUE(test,
				  paxos_value_is_intact(slot->vval, node->core.descent.origin));
	}
	KUNIT_EXPECT_GT(test, votes, 10);
}

static struct kunit_case path_cases[] = {
	KUNIT_CASE(long_values_fill_their_accepts),
	KUNIT_CASE(values_of_any_length_arrive_whole),
	KUNIT_CASE(lost_part_is_fetched),
	KUNIT_CASE(vanishing_datagrams_become_short_and_later_long_again),
	KUNIT_CASE(jumbo_host_finds_an_ethernet_path),
	KUNIT_CASE(probe_is_as_long_as_the_window_allows),
	KUNIT_CASE(length_lasts_only_while_probes_arrive),
	KUNIT_CASE(answer_from_before_a_loss_does_not_count),
	KUNIT_CASE(restart_ends_the_length),
	KUNIT_CASE(long_datagram_has_several_fragments),
	KUNIT_CASE(value_with_a_kept_part_is_checked),
	KUNIT_CASE(vote_has_every_byte_whatever_parts_come),
	{}
};

static struct kunit_suite path_suite = {
	.name = "paxos_path",
	.exit = cluster_exit,
	.test_cases = path_cases,
};

kunit_test_suite(path_suite);
