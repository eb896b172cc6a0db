// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of long promises. A long promise is split into pages, and each page covers a range of
 * instances. P6, P12
 */

#include "cluster.h"

/* More votes than one outbox can report. */
#define VOTED	150

static u64 hand_out(struct kunit *test, struct cluster_node *node)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_HAND_OUT,
		.hand_out.owner = CLUSTER_OWNER,
	};

	ev.hand_out.proposal = kunit_kzalloc(test, sizeof(struct paxos_proposal), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, ev.hand_out.proposal);
	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	return ev.ballot;
}

static void prepare(struct kunit *test, struct cluster_node *node, u64 ballot, u64 instance,
		    bool single)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_PREPARE,
		.prepare = {
			.owner = CLUSTER_OWNER,
			.ballot = ballot,
			.nonce = CLUSTER_NONCE,
			.instance = instance,
			.single = single,
		},
	};

	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
}

static void decide(struct kunit *test, struct cluster_node *node, u64 instance,
		   struct paxos_value *value)
{
	u64 ballot = hand_out(test, node);
	struct paxos_event accept = {
		.type = PAXOS_EVENT_ACCEPT,
		.accept = {
			.owner = CLUSTER_OWNER,
			.ballot = ballot,
			.instance = instance,
			.value = value,
		},
	};
	struct paxos_event drop = {
		.type = PAXOS_EVENT_DROP_OWNER,
		.drop.owner = CLUSTER_OWNER,
	};

	prepare(test, node, ballot, instance, true);
	cluster_step(node, &accept);
	KUNIT_ASSERT_EQ(test, accept.error, 0);
	cluster_step(node, &drop);
}

/*
 * Check the pages that are reported in the notes of the last step. These pages must begin at
 * instance @next and leave no gap. Add the number of votes to @reports, and return the first
 * instance that no page covers.
 */
static u64 read_pages(struct kunit *test, struct cluster_node *node, u64 next,
		      unsigned int *reports)
{
	struct paxos_note *note;
	unsigned int n;

	for (n = 0; (note = cluster_note(node, PAXOS_NOTE_PROMISE, n)); n++) {
		KUNIT_EXPECT_EQ(test, note->from, next);
		KUNIT_EXPECT_EQ(test, note->whole, note->upto == U64_MAX);
		KUNIT_EXPECT_EQ(test, note->quorum, note->whole);
		*reports += note->n_entries;
		next = note->upto + 1;
	}
	return next;
}

static void own_promise_reports_every_vote(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 1);
	struct paxos_value *value = cluster_value(node, 1, 10);
	unsigned int reports = 0, ticks = 0;
	u64 s, next;

	for (s = 1; s <= VOTED; s++)
		decide(test, node, s, value);
	KUNIT_ASSERT_EQ(test, node->core.log.prefix, VOTED);
	prepare(test, node, hand_out(test, node), 1, false);
	next = read_pages(test, node, 1, &reports);
	KUNIT_EXPECT_NE(test, next, 0);
	/* The timeout of a single voter would expire at the next tick anyway. */
	node->core.proposals->retry.at = node->core.now + PAXOS_RETRY_MS;
	while (next && ticks++ < 10) {
		struct paxos_event tick = {
			.type = PAXOS_EVENT_TICK,
			.now = paxos_core_deadline(&node->core),
		};

		/* The next page must not wait for a timeout, because a node may have many votes. */
		KUNIT_EXPECT_LE(test, paxos_proposal_deadline(&node->core), node->core.now + 1);
		cluster_step(node, &tick);
		next = read_pages(test, node, next, &reports);
	}
	KUNIT_EXPECT_EQ(test, next, 0);
	KUNIT_EXPECT_EQ(test, reports, VOTED);
}

static enum paxos_reason receive_page(struct cluster_node *node, u64 ballot, u64 from, u64 upto,
				      bool more)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PROMISE,
		.promise = {
			.ballot = ballot, .nonce = CLUSTER_NONCE, .from = 1, .page = from,
			.upto = upto, .more = more,
		},
	};

	return cluster_receive(node, 2, &msg);
}

/*
 * The node must request a lost page without waiting for a timeout. But the node must send only one
 * request, even if several pages arrive after the gap.
 */
static void lost_page_is_requested_after_the_last_page_of_an_answer(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 ballot = hand_out(test, node);

	prepare(test, node, ballot, 1, false);
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 1, 10, true), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	/* The page that begins at 11 is lost. */
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 21, 30, true), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 31, 40, false), PAXOS_REASON_DUPLICATE);
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 1);
	KUNIT_EXPECT_EQ(test, cluster_out(node, PAXOS_WIRE_PREPARE, 0)->msg.prepare.page, 11);
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 11, 20, false), PAXOS_REASON_OK);
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 1);
	KUNIT_EXPECT_EQ(test, cluster_out(node, PAXOS_WIRE_PREPARE, 0)->msg.prepare.page, 21);
}

/*
 * If a link loses all long datagrams, the same page is lost each time. If each loss caused a
 * request, every round trip would carry a request and six pages. So only the first loss of a page
 * causes an immediate request.
 */
static void page_that_is_always_lost_is_requested_again_once(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const u64 ballot = hand_out(test, node);

	prepare(test, node, ballot, 1, false);
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 11, 20, false), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 1);
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 11, 20, false), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 0);
	/* If another page is lost, the node sends one request for that page, too. */
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 1, 10, true), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive_page(node, ballot, 21, 30, false), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PREPARE), 1);
}

static void receive_prepare(struct cluster_node *node, u64 ballot, u64 page, u64 now)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = ballot, .nonce = CLUSTER_NONCE, .from = 1, .page = page },
	};

	cluster_tick(node, now);
	KUNIT_EXPECT_EQ(node->test, cluster_receive(node, (u8)paxos_ballot_node(ballot), &msg),
			PAXOS_REASON_OK);
}

/*
 * A candidate may need some time to collect all pages of a promise. Other candidates wait for this
 * candidate, but only while it makes progress. So the voter stores the time at which the candidate
 * last asked for a new page.
 */
static void only_a_request_for_a_further_page_is_progress(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	const struct paxos_promise *promise = &node->core.promise;
	const u64 first = paxos_ballot_make(1, 2, true), next = paxos_ballot_make(2, 3, true);
	const u64 now = node->core.now + 100;

	receive_prepare(node, first, 1, now);
	KUNIT_EXPECT_EQ(test, promise->page_at, now);
	receive_prepare(node, first, 21, now + 10);
	KUNIT_EXPECT_EQ(test, promise->page_at, now + 10);
	/* The candidate repeats its requests, because answers are lost. */
	receive_prepare(node, first, 21, now + 20);
	receive_prepare(node, first, 1, now + 30);
	KUNIT_EXPECT_EQ(test, promise->page_at, now + 10);
	/* Another candidate begins with the first page. */
	receive_prepare(node, next, 1, now + 40);
	KUNIT_EXPECT_EQ(test, promise->page_at, now + 40);
}

static struct kunit_case pages_cases[] = {
	KUNIT_CASE(own_promise_reports_every_vote),
	KUNIT_CASE(lost_page_is_requested_after_the_last_page_of_an_answer),
	KUNIT_CASE(page_that_is_always_lost_is_requested_again_once),
	KUNIT_CASE(only_a_request_for_a_further_page_is_progress),
	{}
};

static struct kunit_suite pages_suite = {
	.name = "paxos_pages",
	.exit = cluster_exit,
	.test_cases = pages_cases,
};

kunit_test_suite(pages_suite);
