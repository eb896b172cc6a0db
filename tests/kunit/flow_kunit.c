// SPDX-License-Identifier: GPL-2.0
/* Tests of the congestion control: flows, and the senders of values that use them. P40 */

#include "cluster.h"
#include "core/replica/catchup_serve.h"

#define OWNER		CLUSTER_OWNER
#define DATAGRAM	PAXOS_FLOW_DATAGRAM
#define FULL		PAXOS_WIRE_MAX
#define ROUND_MAX	1000000	/* datagrams; ends a round if a bug keeps the flow open */

static struct paxos_flow *flow_to(struct paxos_core *core, u8 node)
{
	return &paxos_core_peer(core, node)->flow;
}

/* Make a node whose flow to node 2 the test drives without steps. */
static struct cluster_node *new_sender(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	node->core.now = 1000;
	paxos_outbox_init(node->ob);
	return node;
}

/* Send as much to node 2 as one step may, and a probe if it is due. Returns the datagrams. */
static u32 send_step(struct cluster_node *node)
{
	struct paxos_core *core = &node->core;
	const u64 to = paxos_node_bit(2);
	u32 n = 0;

	core->now_ns = 1000000 * core->now;
	core->flows.queued = node->queued;
	core->flows.measured = 0;
	for (; paxos_flow_open(core, to, node->ob); n++)
		paxos_flow_charge(core, to, FULL);
	if (paxos_flow_needs_probe(core, flow_to(core, 2)))
		paxos_flow_mark(core, flow_to(core, 2), PAXOS_WIRE_HELLO, ++core->nonce, true);
	return n;
}

/* Send until the flow is closed, and answer each probe after @rtt ms. Returns the datagrams. */
static u32 send_round(struct cluster_node *node, u32 rtt)
{
	u64 nonce = node->core.nonce;
	u32 n = 0, more;

	while (n < ROUND_MAX && (more = send_step(node)))
		n += more;
	node->core.now += rtt;
	node->core.now_ns = 1000000 * node->core.now;
	while (nonce < node->core.nonce)
		paxos_flow_answered(&node->core, 2, PAXOS_WIRE_HELLO, ++nonce);
	return n;
}

/* Make a sender whose window has grown on a path without delay. */
static struct cluster_node *new_fast_sender(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);
	int i;

	for (i = 0; i < 4; i++)
		send_round(node, 0);
	KUNIT_ASSERT_GE(test, flow_to(&node->core, 2)->cc.window, 100 * DATAGRAM);
	return node;
}

static void window_starts_at_ten_datagrams_and_doubles(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);

	KUNIT_EXPECT_EQ(test, send_round(node, 0), 10);
	KUNIT_EXPECT_EQ(test, send_round(node, 0), 20);
	KUNIT_EXPECT_EQ(test, send_round(node, 0), 40);
}

static void burst_of_losses_shrinks_the_window_once(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	const struct paxos_flow *f = flow_to(&node->core, 2);
	const u32 before = f->cc.window;

	paxos_flow_lost(&node->core, 2);
	KUNIT_EXPECT_EQ(test, f->cc.window, before / 2);
	paxos_flow_lost(&node->core, 2);
	KUNIT_EXPECT_EQ(test, f->cc.window, before / 2);
	node->core.now += 5;
	paxos_flow_lost(&node->core, 2);
	KUNIT_EXPECT_LT(test, f->cc.window, before / 2);
}

/* Make a sender whose slow start ends with a loss after @rounds, on a path without delay. */
static struct cluster_node *new_sender_after_loss(struct kunit *test, u32 rounds)
{
	struct cluster_node *node = new_sender(test);

	while (rounds--)
		send_round(node, 0);
	paxos_flow_lost(&node->core, 2);
	return node;
}

static u32 growth_in_round_trip(struct cluster_node *node, u32 rtt)
{
	const u32 before = flow_to(&node->core, 2)->cc.window;

	send_round(node, rtt);
	return flow_to(&node->core, 2)->cc.window - before;
}

static void only_a_small_window_without_a_queue_grows_like_tcp(struct kunit *test)
{
	struct cluster_node *small = new_sender_after_loss(test, 1);
	struct cluster_node *large = new_sender_after_loss(test, 4);
	struct cluster_node *queued = new_sender_after_loss(test, 1);

	KUNIT_EXPECT_EQ(test, growth_in_round_trip(small, 0), DATAGRAM / 2);
	KUNIT_EXPECT_EQ(test, growth_in_round_trip(large, 0), 0);
	flow_to(&queued->core, 2)->rtt.smoothed.mean = 2000;
	KUNIT_EXPECT_EQ(test, growth_in_round_trip(queued, 2), 0);
}

static void loss_after_growth_shrinks_the_window_again(struct kunit *test)
{
	struct cluster_node *node = new_sender_after_loss(test, 1);
	const struct paxos_flow *f = flow_to(&node->core, 2);
	u32 before = f->cc.window;

	send_round(node, 0);
	paxos_flow_lost(&node->core, 2);
	KUNIT_EXPECT_LT(test, f->cc.window, before);
	before = f->cc.window;
	paxos_flow_lost(&node->core, 2);
	KUNIT_EXPECT_EQ(test, f->cc.window, before);
}

static void lost_probe_shrinks_the_window(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	const u32 before = flow_to(&node->core, 2)->cc.window;

	send_step(node);
	send_step(node);
	paxos_flow_answered(&node->core, 2, PAXOS_WIRE_HELLO, node->core.nonce);
	KUNIT_EXPECT_LT(test, flow_to(&node->core, 2)->cc.window, before);
}

/* Make a sender with two probes under way on a path of 8 ms. */
static struct cluster_node *new_far_sender(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);

	send_round(node, 8);
	while (flow_to(&node->core, 2)->probes.n < 2) {
		node->core.now++;
		send_step(node);
	}
	return node;
}

static void overtaken_probe_is_lost_only_when_it_is_overdue(struct kunit *test)
{
	u32 age;

	for (age = 9; age <= 10; age++) {
		struct cluster_node *node = new_far_sender(test);
		const struct paxos_flow *f = flow_to(&node->core, 2);
		const u32 before = f->cc.window;

		node->core.now = f->probes.mark[0].at + age;
		paxos_flow_answered(&node->core, 2, PAXOS_WIRE_HELLO, node->core.nonce);
		KUNIT_EXPECT_EQ(test, f->cc.window < before, age == 10);
	}
}

static void probe_is_not_lost_to_one_of_the_same_burst(struct kunit *test)
{
	struct cluster_node *node = new_far_sender(test);
	struct paxos_flow *f = flow_to(&node->core, 2);
	const u32 before = f->cc.window;

	f->probes.mark[1].at_us = f->probes.mark[0].at_us + 100;
	node->core.now = f->probes.mark[0].at + 10;
	paxos_flow_answered(&node->core, 2, PAXOS_WIRE_HELLO, node->core.nonce);
	KUNIT_EXPECT_GE(test, f->cc.window, before);
}

static void one_early_probe_does_not_lower_the_base(struct kunit *test)
{
	struct cluster_node *node = new_far_sender(test);
	const struct paxos_flow *f = flow_to(&node->core, 2);
	const u64 nonce = node->core.nonce;

	paxos_core_peer(&node->core, 2)->order.window = 1000000;
	node->core.now = f->probes.mark[1].at;
	paxos_flow_answered(&node->core, 2, PAXOS_WIRE_HELLO, nonce - 1);
	KUNIT_EXPECT_EQ(test, f->rtt.min, 8);
	paxos_flow_answered(&node->core, 2, PAXOS_WIRE_HELLO, nonce);
	KUNIT_EXPECT_LT(test, f->rtt.min, 8);
}

static void delay_shrinks_the_window(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	const u32 before = flow_to(&node->core, 2)->cc.window;

	send_round(node, 20);
	KUNIT_EXPECT_LT(test, flow_to(&node->core, 2)->cc.window, before);
}

static void longer_route_becomes_the_base(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	const struct paxos_flow *f = flow_to(&node->core, 2);
	int i;

	for (i = 0; i < 25; i++)
		send_round(node, 20);
	KUNIT_EXPECT_EQ(test, f->rtt.min, 0);
	for (i = 0; i < 50; i++)
		send_round(node, 20);
	KUNIT_EXPECT_EQ(test, f->rtt.min, 20);
	KUNIT_EXPECT_GT(test, paxos_rto_ms(&node->core, &f->rtt), PAXOS_RETRY_MS);
}

/* Probe node 2 without values, and let the answer take @us. */
static void probe_for(struct cluster_node *node, u32 us)
{
	struct paxos_core *core = &node->core;

	core->now_ns = max(core->now_ns, 1000000 * core->now);
	flow_to(core, 2)->probes.due = true;
	paxos_flow_mark(core, flow_to(core, 2), PAXOS_WIRE_HELLO, ++core->nonce, true);
	core->now_ns += 1000ULL * us;
	core->now = div_u64(core->now_ns, 1000000);
	paxos_flow_answered(core, 2, PAXOS_WIRE_HELLO, core->nonce);
}

static struct cluster_node *new_sender_on_a_short_path(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);

	probe_for(node, 75);
	node->core.now += 200;
	return node;
}

static void one_stall_changes_no_estimate(struct kunit *test)
{
	struct cluster_node *node = new_sender_on_a_short_path(test);
	struct paxos_core *core = &node->core;
	struct paxos_flow *f = flow_to(core, 2);
	const u32 pto = paxos_pto_us(core, 2);

	/* Two probes meet the stall, and the answer to the first comes first. */
	core->now_ns = 1000000 * core->now;
	paxos_flow_mark(core, f, PAXOS_WIRE_HELLO, ++core->nonce, true);
	core->now_ns = 1000000 * (core->now += 5);
	f->probes.due = true;
	paxos_flow_mark(core, f, PAXOS_WIRE_HELLO, ++core->nonce, true);
	core->now_ns = 1000000 * (core->now += 30);
	paxos_flow_answered(core, 2, PAXOS_WIRE_HELLO, core->nonce - 1);
	paxos_flow_answered(core, 2, PAXOS_WIRE_HELLO, core->nonce);
	KUNIT_EXPECT_EQ(test, paxos_pto_us(core, 2), pto);
	KUNIT_EXPECT_EQ(test, f->rtt.latest_us, 75);
	KUNIT_EXPECT_TRUE(test, paxos_flow_needs_probe(core, f));
	probe_for(node, 75);
	probe_for(node, 35000);
	KUNIT_EXPECT_LE(test, paxos_pto_us(core, 2), pto);
	KUNIT_EXPECT_EQ(test, f->rtt.min, 0);
}

static void estimate_from_a_past_delay_is_measured_again(struct kunit *test)
{
	struct cluster_node *node = new_sender_on_a_short_path(test);
	struct paxos_core *core = &node->core;
	const struct paxos_rtt *rtt = &flow_to(core, 2)->rtt;

	probe_for(node, 8000);
	probe_for(node, 8000);
	KUNIT_EXPECT_GT(test, paxos_pto_us(core, 2), 8000);
	core->now += PAXOS_HELLO_MS;
	KUNIT_EXPECT_TRUE(test, paxos_rtt_is_doubtful(core, rtt));
	probe_for(node, 75);
	KUNIT_EXPECT_LT(test, paxos_pto_us(core, 2), 1000);
	core->now += PAXOS_HELLO_MS;
	KUNIT_EXPECT_FALSE(test, paxos_rtt_is_doubtful(core, rtt));
}

/* Repeated probes and a timeout come before the first answer. */
static void route_that_grew_in_a_pause_becomes_the_base_after_two_answers(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);
	struct paxos_core *core = &node->core;
	struct paxos_flow *f = flow_to(core, 2);
	const u64 nonce = ++core->nonce;
	int i;

	paxos_flow_asked(core, paxos_node_bit(2));
	paxos_flow_answered(core, 2, PAXOS_WIRE_HELLO, nonce);
	core->now += 500;
	send_step(node);
	for (i = 0; i < 40; i++, core->now++)
		send_step(node);
	KUNIT_ASSERT_GT(test, f->probes.pto_count, 0);
	KUNIT_ASSERT_GT(test, f->timeouts, 0);
	paxos_flow_answered(core, 2, PAXOS_WIRE_HELLO, nonce + 1);
	KUNIT_EXPECT_EQ(test, f->rtt.min, 0);
	probe_for(node, 45000);
	KUNIT_EXPECT_EQ(test, f->rtt.min, 40);
}

static void slow_start_resumes_once_on_a_path_that_reorders(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);
	struct paxos_flow *f = flow_to(&node->core, 2);
	int i;

	send_round(node, 2);
	paxos_flow_lost(&node->core, 2);
	for (i = 0; i < 8; i++)
		send_round(node, 2);
	KUNIT_EXPECT_LT(test, f->cc.ssthresh, PAXOS_FLOW_MAX);
	paxos_core_peer(&node->core, 2)->order.window = 500000;
	send_round(node, 2);
	KUNIT_EXPECT_EQ(test, f->cc.ssthresh, PAXOS_FLOW_MAX);
	paxos_flow_lost(&node->core, 2);
	for (i = 0; i < 8; i++)
		send_round(node, 2);
	KUNIT_EXPECT_LT(test, f->cc.ssthresh, PAXOS_FLOW_MAX);
}

static void late_first_answer_is_measured_again(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 2);
	struct paxos_flow *f = flow_to(core, 1);

	f->rtt.sampled = false;
	f->probes.n = 0;
	paxos_flow_asked(core, paxos_node_bit(1));
	core->now += 700;
	core->now_ns = 1000000 * core->now;
	paxos_flow_answered(core, 1, PAXOS_WIRE_HELLO, core->nonce);
	KUNIT_EXPECT_GT(test, paxos_rto_ms(core, &f->rtt), 2000);
	cluster_pass(c, 4000);
	KUNIT_EXPECT_EQ(test, paxos_rto_ms(core, &f->rtt), PAXOS_RETRY_MS);
}

static void long_path_spreads_the_window(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);
	struct paxos_flow *f = flow_to(&node->core, 2);

	send_round(node, 40);
	f->cc.window = 400 * DATAGRAM;
	KUNIT_EXPECT_EQ(test, send_step(node), 20);
	KUNIT_EXPECT_EQ(test, send_step(node), 0);
	node->core.now++;
	KUNIT_EXPECT_EQ(test, send_step(node), 10);
}

/* Send a value of three datagrams on a path of 10 ms, and pause. Returns the ms that it waits. */
static u32 send_lone_value(struct cluster_node *node)
{
	struct paxos_core *core = &node->core;
	const u64 to = paxos_node_bit(2);
	u64 nonce = core->nonce;
	u32 left = 3, ms;

	for (ms = 0; left; ms++, core->now++) {
		core->flows.measured = 0;
		for (; left && paxos_flow_open(core, to, node->ob); left--)
			paxos_flow_charge(core, to, FULL);
		if (paxos_flow_needs_probe(core, flow_to(core, 2)))
			paxos_flow_mark(core, flow_to(core, 2), PAXOS_WIRE_HELLO, ++core->nonce,
					true);
	}
	core->now += 9;
	while (nonce < core->nonce)
		paxos_flow_answered(core, 2, PAXOS_WIRE_HELLO, ++nonce);
	core->now += 7;
	return ms - 1;
}

static void lone_long_values_soon_leave_at_once(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);
	u32 i, waited = 0;

	for (i = 0; i < 10; i++)
		send_lone_value(node);
	for (i = 0; i < 100; i++)
		waited += send_lone_value(node);
	KUNIT_EXPECT_EQ(test, waited, 0);
	KUNIT_EXPECT_LT(test, flow_to(&node->core, 2)->cc.window, 30 * DATAGRAM);
}

/* Get the datagrams that a window of 64 sends at once, @ms after an answer on a path of 40 ms. */
static u32 burst_after(struct kunit *test, u32 ms)
{
	struct cluster_node *node = new_sender(test);

	send_round(node, 40);
	flow_to(&node->core, 2)->cc.window = 64 * DATAGRAM;
	node->core.now += ms;
	return send_step(node);
}

static void burst_needs_a_pause_and_a_validated_window(struct kunit *test)
{
	const u32 validated_ms = 5 * 60 * 1000;

	KUNIT_EXPECT_EQ(test, burst_after(test, 0), 4);
	KUNIT_EXPECT_EQ(test, burst_after(test, 1), 32);
	KUNIT_EXPECT_EQ(test, burst_after(test, validated_ms), 32);
	KUNIT_EXPECT_EQ(test, burst_after(test, validated_ms + 1), 10);
}

static void silent_member_gets_the_smallest_window_ever_less_often(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);
	u32 wait;

	for (wait = PAXOS_RETRY_MS; wait <= 2 * PAXOS_RETRY_MAX_MS; wait *= 2) {
		const u64 start = node->core.now;
		u32 n = send_step(node);

		n += send_step(node);
		KUNIT_EXPECT_EQ(test, n, wait == PAXOS_RETRY_MS ? 10 : 4);
		node->core.now = paxos_flow_deadline(&node->core);
		KUNIT_EXPECT_EQ(test, node->core.now - start, min_t(u32, wait, PAXOS_RETRY_MAX_MS));
	}
}

/* Send a last probe @ms later, as an election does, and let node 2 answer only that one. */
static void answer_after_silence(struct cluster_node *node, u32 ms)
{
	node->core.now += ms;
	probe_for(node, 0);
}

static void probe_lost_in_an_outage_does_not_shrink_the_window(struct kunit *test)
{
	const u32 outage_ms = 3 * PAXOS_RETRY_MS;
	u32 ms;

	for (ms = outage_ms - 1; ms <= outage_ms; ms++) {
		struct cluster_node *node = new_fast_sender(test);
		const struct paxos_flow *f = flow_to(&node->core, 2);
		const u32 before = f->cc.window;

		send_step(node);
		answer_after_silence(node, ms);
		KUNIT_EXPECT_EQ(test, f->cc.window < before, ms < outage_ms);
		KUNIT_EXPECT_EQ(test, f->cc.ssthresh < PAXOS_FLOW_MAX, ms < outage_ms);
	}
}

/* Make a sender that has timed out once, and has no more values after the next probe. */
static struct cluster_node *new_sender_after_timeout(struct kunit *test)
{
	struct cluster_node *node = new_sender(test);

	send_round(node, 0);
	send_step(node);
	send_step(node);
	node->core.now += PAXOS_RETRY_MS;
	send_step(node);
	KUNIT_ASSERT_EQ(test, flow_to(&node->core, 2)->timeouts, 1);
	return node;
}

static void slow_start_follows_an_outage_with_a_single_timeout(struct kunit *test)
{
	struct cluster_node *node = new_sender_after_timeout(test);
	u32 datagrams;

	answer_after_silence(node, 20000);
	for (datagrams = 4; datagrams <= 64; datagrams *= 2)
		KUNIT_EXPECT_EQ(test, send_round(node, 0), datagrams);
}

static void timeout_without_an_outage_limits_slow_start(struct kunit *test)
{
	struct cluster_node *node = new_sender_after_timeout(test);

	answer_after_silence(node, PAXOS_RETRY_MS);
	KUNIT_EXPECT_LT(test, flow_to(&node->core, 2)->cc.ssthresh, 20 * DATAGRAM);
}

static void idle_flow_forgets_a_large_window(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);

	node->core.now += 1000;
	KUNIT_EXPECT_EQ(test, send_step(node), 32);
}

/* A catch-up ends with less than half of a large window, which needs no probe. */
static void bytes_without_a_probe_do_not_outlast_a_pause(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	const struct paxos_flow *f = flow_to(&node->core, 2);
	int i;

	for (i = 0; i < 70; i++)
		paxos_flow_charge(&node->core, paxos_node_bit(2), FULL);
	KUNIT_ASSERT_FALSE(test, paxos_flow_needs_probe(&node->core, f));
	node->core.now += 1000;
	KUNIT_EXPECT_EQ(test, send_round(node, 0), 64);
}

static void host_queue_holds_values_back(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	u32 queued[PAXOS_NODE_MAX] = {};

	node->queued = queued;
	queued[1] = send_step(node);
	KUNIT_EXPECT_EQ(test, queued[1], 6);
	KUNIT_EXPECT_EQ(test, send_step(node), 0);
	KUNIT_EXPECT_EQ(test, paxos_flow_deadline(&node->core), node->core.now + 1);
	/* The queue has run empty, so the limit was too low. */
	queued[1] = 0;
	KUNIT_EXPECT_EQ(test, send_step(node), 10);
}

static void voter_that_is_behind_gets_more_of_the_host_queue(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	struct paxos_core *core = &node->core;
	u32 queued[PAXOS_NODE_MAX] = { [2] = 10 };

	node->queued = queued;
	queued[1] = send_step(node);
	core->grant.ballot = 1;
	paxos_core_peer(core, 2)->stream.next = 1;
	paxos_core_peer(core, 3)->stream.next = 1;
	KUNIT_EXPECT_EQ(test, send_step(node), 0);
	paxos_core_peer(core, 2)->stream.next = 0;
	KUNIT_EXPECT_EQ(test, send_step(node), 15 - queued[1]);
	core->grant.ballot = 0;
}

static void standing_host_queue_lowers_the_limit(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	struct paxos_flow *f = flow_to(&node->core, 2);
	u32 queued[PAXOS_NODE_MAX] = {};
	int ms;

	node->queued = queued;
	f->host.limit = 30;
	/* The link sends one datagram each millisecond. */
	for (ms = 0; ms < 100; ms++, node->core.now++) {
		queued[1] += send_step(node);
		queued[1]--;
		f->acked = f->sent - queued[1] * DATAGRAM;
		f->probes.marked = f->sent;
	}
	KUNIT_EXPECT_LE(test, queued[1], 3);
	KUNIT_EXPECT_GE(test, queued[1], 1);
}

/*
 * A link sends @rate datagrams each @ms from a FIFO, in which another sender keeps @others. Returns
 * the flow's percentage of the link in a whole cycle, and its mean queue in @mean.
 */
static u32 share_link(struct kunit *test, u32 rate, u32 ms, u32 others, u32 *mean)
{
	struct cluster_node *node = new_fast_sender(test);
	struct paxos_flow *f = flow_to(&node->core, 2);
	u32 queued[PAXOS_NODE_MAX] = {};
	u32 sent = 0, area = 0, i;
	u8 head = 0, tail = (u8)others;
	bool own[256] = {};

	node->queued = queued;
	for (node->core.now = 1024; node->core.now < 2048; node->core.now++) {
		for (i = send_step(node); i; i--, queued[1]++)
			own[tail++] = true;
		area += queued[1];
		for (i = 0; i < rate && head != tail && !((u32)node->core.now % ms); i++) {
			if (own[head++]) {
				queued[1]--;
				sent++;
			} else {
				own[tail++] = false;
			}
		}
		f->acked = f->sent - queued[1] * DATAGRAM;
		f->probes.marked = f->sent;
	}
	*mean = area / 1024;
	return 100 * sent * ms / (1024 * rate);
}

static void flow_takes_a_share_only_beside_other_traffic(struct kunit *test)
{
	u32 mean, percent = share_link(test, 8, 1, 80, &mean);

	KUNIT_EXPECT_GE(test, percent, 25);
	KUNIT_EXPECT_LE(test, percent, 50);
	KUNIT_EXPECT_EQ(test, share_link(test, 1, 2, 0, &mean), 100);
	KUNIT_EXPECT_LE(test, mean, 3);
}

static struct cluster *new_led_group(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	cluster_lead(c, 1);
	cluster_pass(c, 20);
	return c;
}

static void submit_at(struct cluster *c, u8 id, u32 n, u32 length)
{
	struct paxos_value *value[CLUSTER_KEPT];

	cluster_values(c, id, value, n, length);
	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, id, OWNER, value, n), 0);
}

/* Count the datagrams from node @from to node @to that are on their way. */
static u32 on_the_way(const struct cluster *c, u8 from, u8 to)
{
	const struct cluster_datagram *d;
	u32 n = 0;

	for (d = c->head; d; d = d->next)
		n += d->from == from && d->to == to;
	return n;
}

static void long_value_leaves_in_portions(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	u8 id;

	for (id = 1; id <= 2; id++) {
		submit_at(c, id, 1, PAXOS_VALUE_MAX);
		KUNIT_EXPECT_LE(test, on_the_way(c, id, 3 - id), 12);
		cluster_pass(c, 5);
		KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, id);
	}
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FETCH], 0);
}

/* Node @from asks @node for all fragments of @value, as the chosen value of @instance. */
static enum paxos_reason receive_fetch(struct cluster_node *node, u8 from, u64 instance,
				       struct paxos_value *value)
{
	struct paxos_entry entry = {
		.instance = instance, .ballot = PAXOS_BALLOT_CHOSEN, .id = value->id,
	};
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_FETCH, .n_entries = 1, .entry = &entry, .fetch.missing = U32_MAX,
	};
	struct paxos_log *log = &node->core.log;
	enum paxos_reason reason;
	struct paxos_slot *slot = paxos_log_slot(log, instance, &reason);

	KUNIT_ASSERT_NOT_NULL(node->test, slot);
	if (!slot->chosen)
		paxos_log_set_chosen(log, slot, value);
	return cluster_receive(node, from, &msg);
}

static void fetched_value_leaves_in_portions(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	struct cluster_node *node = c->node[0];

	KUNIT_EXPECT_EQ(test, receive_fetch(node, 2, 2, cluster_value(node, 1, PAXOS_VALUE_MAX)),
			PAXOS_REASON_OK);
	KUNIT_EXPECT_GT(test, cluster_outs(node, PAXOS_WIRE_FRAGMENT), 0);
	KUNIT_EXPECT_LE(test, cluster_outs(node, PAXOS_WIRE_FRAGMENT), 12);
	cluster_pass(c, 5);
	KUNIT_EXPECT_GT(test, c->delivered[PAXOS_WIRE_FRAGMENT], 0);
	KUNIT_EXPECT_EQ(test, node->core.transfer.n, 0);
}

/* cluster_step() fails the test if the queue overflows. P36 */
static void fetches_do_not_overflow_the_queue(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);
	struct paxos_value *value = cluster_value(node, 1, 12 * PAXOS_WIRE_FRAGMENT_SIZE);
	enum paxos_reason reason = PAXOS_REASON_OK;
	u64 instance;
	u8 from;

	node->unlimited = false;
	cluster_tick(node, 1);
	for (from = 2; from <= 5; from++) {
		for (instance = 2; instance <= CLUSTER_WINDOW; instance++)
			reason = receive_fetch(node, from, instance, value);
		KUNIT_EXPECT_EQ(test, reason, PAXOS_REASON_RATE);
		/* One member leaves room for another. */
		KUNIT_EXPECT_LE(test, node->core.transfer.n, (from - 1) * PAXOS_TRANSFER_A_NODE);
	}
	KUNIT_EXPECT_GT(test, node->core.transfer.n, PAXOS_TRANSFER_A_NODE);
}

/* The slow voter gets each value once, and does not ask for values that are on their way. */
static void slow_voter_trails_without_slowing_the_quorum(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	int i;

	/* The answers of node 3 are missing for a while, so its window stays closed. */
	c->cut[2] = paxos_node_bit(1);
	submit_at(c, 1, 60, PAXOS_INLINE_MAX);
	cluster_pass(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 60);
	for (i = 0; i < 21; i++) {
		cluster_pass(c, 1);
		KUNIT_EXPECT_LT(test, cluster_core(c, 3)->catchup.target, 20);
	}
	KUNIT_EXPECT_LT(test, cluster_core(c, 3)->log.top, 20);
	KUNIT_EXPECT_EQ(test, paxos_core_peer(cluster_core(c, 3), 2)->prefix, 60);
	c->cut[2] = 0;
	cluster_pass(c, 15);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 60);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 2 * 60);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_LEARN], 0);
}

static void voter_gets_no_values_while_it_does_not_vote(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	u32 i;

	cluster_core(c, 3)->state = PAXOS_STATE_NON_VOTING;
	for (i = 1; i <= 5; i++) {
		submit_at(c, 1, 1, i);
		cluster_pass(c, 10);
	}
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 5 + 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 5);
	cluster_core(c, 3)->state = PAXOS_STATE_VOTING;
	cluster_pass(c, 10);
	submit_at(c, 1, 1, 6);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_ACCEPT], 5 + 1 + 2);
}

static void gap_in_the_votes_is_repeated_before_the_timeout(struct kunit *test)
{
	struct cluster *c = new_led_group(test);

	cluster_core(c, 1)->grant.streams.timeout = 1000 * PAXOS_RETRY_MS;
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	submit_at(c, 1, 1, 10);
	cluster_settle(c);
	c->losing = 0;
	submit_at(c, 1, 1, 20);
	cluster_pass(c, 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 2);
	KUNIT_EXPECT_LT(test, flow_to(cluster_core(c, 1), 2)->cc.window, PAXOS_FLOW_INITIAL);
}

static void slow_decision_repeats_only_the_last_submission(struct kunit *test)
{
	struct cluster *c = new_led_group(test);

	/* An ACCEPT would acknowledge the values. */
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	submit_at(c, 2, 8, PAXOS_INLINE_MAX);
	cluster_pass(c, 40);
	/* The eight values, the last one again, and the leader's answer. */
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_SUBMIT], 8 + 2);
}

static void learn_that_reports_a_loss_shrinks_the_window_of_the_source(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	const struct paxos_flow *f = flow_to(cluster_core(c, 1), 3);
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_LEARN, .learn = { .from = 1, .upto = 1, .stream = 9 },
	};
	u32 before;

	submit_at(c, 1, 1, 10);
	cluster_pass(c, 5);
	before = f->cc.window;
	cluster_receive(c->node[0], 3, &msg);
	/* A request for a gap may also be a probe, or ask for what no stream has sent. */
	msg.learn.upto = PAXOS_WIRE_PULL_BLOCK;
	msg.learn.wanted = 1;
	cluster_receive(c->node[0], 3, &msg);
	KUNIT_EXPECT_EQ(test, f->cc.window, before);
	msg.learn.lost = true;
	cluster_receive(c->node[0], 3, &msg);
	KUNIT_EXPECT_LT(test, f->cc.window, before);
}

static void fetch_of_some_fragments_shrinks_the_window(struct kunit *test)
{
	struct cluster_node *node = new_fast_sender(test);
	struct paxos_value *value = cluster_value(node, 1, 2 * PAXOS_WIRE_FRAGMENT_SIZE);
	const struct paxos_flow *f = flow_to(&node->core, 2);
	struct paxos_entry entry = { .instance = 1 };
	struct paxos_msg msg = { .type = PAXOS_WIRE_FETCH, .n_entries = 1, .entry = &entry };
	const u32 before = f->cc.window;

	node->core.flows.measured = 0;
	msg.fetch.missing = U32_MAX;
	paxos_transfer_receive_fetch(&node->core, 2, &msg, value, node->ob);
	KUNIT_EXPECT_EQ(test, f->cc.window, before);
	msg.fetch.missing = 1;
	paxos_transfer_receive_fetch(&node->core, 2, &msg, value, node->ob);
	KUNIT_EXPECT_LT(test, f->cc.window, before);
}

static void lost_submit_shrinks_the_window(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	const struct paxos_flow *f = flow_to(cluster_core(c, 2), 1);
	u32 before;

	c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
	submit_at(c, 2, 1, 10);
	cluster_settle(c);
	before = f->cc.window;
	c->losing = 0;
	submit_at(c, 2, 1, 20);
	cluster_pass(c, 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 2);
	KUNIT_EXPECT_LT(test, f->cc.window, before);
}

/* A leader that keeps no values after a gap only says which number it expects. */
static void answer_that_asks_to_go_back_shrinks_the_window(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	struct paxos_core *core = cluster_core(c, 2);
	struct paxos_msg answer = { .type = PAXOS_WIRE_SUBMIT, .submit.answer = true };
	u32 before;

	c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
	submit_at(c, 2, 1, 10);
	cluster_settle(c);
	before = flow_to(core, 1)->cc.window;
	answer.submit.ballot = core->submissions.ballot;
	answer.submit.number = core->submissions.oldest->number;
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[1], 1, &answer), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[1], PAXOS_WIRE_SUBMIT), 1);
	KUNIT_EXPECT_LT(test, flow_to(core, 1)->cc.window, before);
}

/* Expect ACCEPTs with these flags from the last step of @node. */
static void expect_accepts(struct cluster_node *node, bool kept, bool again)
{
	unsigned int n = cluster_outs(node, PAXOS_WIRE_ACCEPT);

	KUNIT_EXPECT_GT(node->test, n, 0);
	while (n--) {
		const struct paxos_msg *msg = &cluster_out(node, PAXOS_WIRE_ACCEPT, n)->msg;

		KUNIT_EXPECT_EQ(node->test, msg->accept.kept, kept);
		KUNIT_EXPECT_EQ(node->test, msg->accept.again, again);
	}
}

/* P3: a value may be damaged in memory while it waits for the flow. */
static void accept_of_a_later_step_asks_for_a_check(struct kunit *test)
{
	struct cluster *c = new_led_group(test);
	struct cluster_node *leader = c->node[0];

	submit_at(c, 1, 8, PAXOS_INLINE_MAX);
	expect_accepts(leader, false, false);
	paxos_flow_answered(&leader->core, 2, PAXOS_WIRE_HEARTBEAT,
			    leader->core.grant.heartbeat.number);
	cluster_tick(leader, c->now);
	expect_accepts(leader, true, false);
}

static void repeated_accept_asks_for_a_check(struct kunit *test)
{
	struct cluster *c = new_led_group(test);

	submit_at(c, 1, 1, 10);
	cluster_tick(c->node[0], c->now + PAXOS_RETRY_MS);
	expect_accepts(c->node[0], true, true);
}

static struct kunit_case flow_cases[] = {
	KUNIT_CASE(window_starts_at_ten_datagrams_and_doubles),
	KUNIT_CASE(burst_of_losses_shrinks_the_window_once),
	KUNIT_CASE(only_a_small_window_without_a_queue_grows_like_tcp),
	KUNIT_CASE(loss_after_growth_shrinks_the_window_again),
	KUNIT_CASE(lost_probe_shrinks_the_window),
	KUNIT_CASE(overtaken_probe_is_lost_only_when_it_is_overdue),
	KUNIT_CASE(probe_is_not_lost_to_one_of_the_same_burst),
	KUNIT_CASE(one_early_probe_does_not_lower_the_base),
	KUNIT_CASE(delay_shrinks_the_window),
	KUNIT_CASE(longer_route_becomes_the_base),
	KUNIT_CASE(one_stall_changes_no_estimate),
	KUNIT_CASE(estimate_from_a_past_delay_is_measured_again),
	KUNIT_CASE(route_that_grew_in_a_pause_becomes_the_base_after_two_answers),
	KUNIT_CASE(slow_start_resumes_once_on_a_path_that_reorders),
	KUNIT_CASE(late_first_answer_is_measured_again),
	KUNIT_CASE(long_path_spreads_the_window),
	KUNIT_CASE(lone_long_values_soon_leave_at_once),
	KUNIT_CASE(burst_needs_a_pause_and_a_validated_window),
	KUNIT_CASE(silent_member_gets_the_smallest_window_ever_less_often),
	KUNIT_CASE(probe_lost_in_an_outage_does_not_shrink_the_window),
	KUNIT_CASE(slow_start_follows_an_outage_with_a_single_timeout),
	KUNIT_CASE(timeout_without_an_outage_limits_slow_start),
	KUNIT_CASE(idle_flow_forgets_a_large_window),
	KUNIT_CASE(bytes_without_a_probe_do_not_outlast_a_pause),
	KUNIT_CASE(host_queue_holds_values_back),
	KUNIT_CASE(voter_that_is_behind_gets_more_of_the_host_queue),
	KUNIT_CASE(standing_host_queue_lowers_the_limit),
	KUNIT_CASE(flow_takes_a_share_only_beside_other_traffic),
	KUNIT_CASE(long_value_leaves_in_portions),
	KUNIT_CASE(fetched_value_leaves_in_portions),
	KUNIT_CASE(fetches_do_not_overflow_the_queue),
	KUNIT_CASE(slow_voter_trails_without_slowing_the_quorum),
	KUNIT_CASE(voter_gets_no_values_while_it_does_not_vote),
	KUNIT_CASE(gap_in_the_votes_is_repeated_before_the_timeout),
	KUNIT_CASE(slow_decision_repeats_only_the_last_submission),
	KUNIT_CASE(learn_that_reports_a_loss_shrinks_the_window_of_the_source),
	KUNIT_CASE(fetch_of_some_fragments_shrinks_the_window),
	KUNIT_CASE(lost_submit_shrinks_the_window),
	KUNIT_CASE(answer_that_asks_to_go_back_shrinks_the_window),
	KUNIT_CASE(accept_of_a_later_step_asks_for_a_check),
	KUNIT_CASE(repeated_accept_asks_for_a_check),
	{}
};

static struct kunit_suite flow_suite = {
	.name = "paxos_flow",
	.exit = cluster_exit,
	.test_cases = flow_cases,
};

kunit_test_suite(flow_suite);
