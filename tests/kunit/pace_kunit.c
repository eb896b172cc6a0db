// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of a group under full load. Programs submit the next value as soon as an earlier value is
 * decided, and each datagram takes a millisecond.
 */

#include "cluster.h"

#define OWNER	CLUSTER_OWNER
#define KEPT	3000	/* instances that nodes keep when they trim */

/**
 * struct load - what the programs of the group do
 * @open: number of values that each node's programs keep undecided
 * @sequence: number of the last value
 * @submitted: number of values that each node's programs have submitted
 * @no_snapshots: late nodes get no snapshots
 */
struct load {
	u32 open[CLUSTER_NODES];
	u64 sequence;
	u64 submitted[CLUSTER_NODES];
	bool no_snapshots;
};

static struct load load;

static struct paxos_value *new_value(struct cluster_node *node)
{
	struct paxos_value *value = paxos_value_alloc(&node->pool, sizeof(load.sequence),
						      PAXOS_KIND_VALUE, NULL);

	if (!value)
		return NULL;
	paxos_value_write(value, 0, (const u8 *)&load.sequence, sizeof(load.sequence));
	value->id.client = node->core.config.node;
	value->id.sequence = ++load.sequence;
	value->id.digest = paxos_value_digest(value, node->core.descent.origin);
	return value;
}

/* Submit a value. Returns false if the node refuses it. */
static bool submit(struct cluster *c, struct cluster_node *node)
{
	struct paxos_submission *s = kunit_kzalloc(c->test, sizeof(*s), GFP_KERNEL);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_SUBMIT,
		.submit = { .first = s, .count = 1 },
	};

	KUNIT_ASSERT_NOT_NULL(c->test, s);
	s->owner = OWNER;
	s->value = new_value(node);
	if (!s->value)
		return false;
	cluster_do(c, node->core.config.node, &ev);
	if (ev.error)
		paxos_value_put(s->value);
	else
		load.submitted[node->core.config.node - 1]++;
	return !ev.error;
}

static void submit_all(struct cluster *c)
{
	unsigned int i;

	for (i = 0; i < c->n; i++) {
		struct cluster_node *node = c->node[i];

		node->n_done = 0;
		while (node->core.submissions.count < load.open[i] && submit(c, node))
			;
		node->n_done = 0;
	}
}

/*
 * Give node @id a snapshot if the node needs one, or if the node has no free memory for the log.
 * The longer the test runs, the further the snapshot lags behind the leader's decided prefix.
 */
static void help(struct cluster *c, u8 id)
{
	const struct paxos_log *log = &cluster_core(c, 1)->log;
	const u64 at = log->prefix - KEPT / 4 - c->now / 20;

	if (!load.no_snapshots && log->prefix > KEPT / 2 && cluster_core(c, id)->log.prefix < at &&
	    (c->node[id - 1]->starved || paxos_catchup_needs_snapshot(cluster_core(c, id))))
		cluster_install(c, id, cluster_base(c, 1, at, 0), at);
}

/* Run the load for @ms, but stop early if node 1 no longer leads. */
static void run(struct cluster *c, u32 ms)
{
	u8 id;

	for (; ms; ms -= 100) {
		struct paxos_event renew = {
			.type = PAXOS_EVENT_RENEW,
			.grant = { .owner = OWNER, .ballot = cluster_core(c, 1)->grant.ballot },
		};

		if (!renew.grant.ballot)
			return;
		cluster_do(c, 1, &renew);
		cluster_run(c, 100, submit_all);
		for (id = 2; id <= c->n; id++)
			help(c, id);
		for (id = 1; id <= c->n; id++)
			if (cluster_core(c, id)->log.prefix > KEPT)
				cluster_trim(c, id, cluster_core(c, id)->log.prefix - KEPT, 0);
	}
}

static struct cluster *new_group(struct kunit *test, unsigned int n, u32 open)
{
	struct cluster *c = cluster_new_group(test, n);
	unsigned int i;

	memset(&load, 0, sizeof(load));
	load.open[0] = open;
	for (i = 0; i < n; i++)
		cluster_give(test, &c->node[i]->pool, PAXOS_CHUNK_SMALL, 20000);
	cluster_lead(c, 1);
	return c;
}

/*
 * Restart a voter without its state, and take away its free memory, so that it cannot learn the
 * log.
 */
static void restart_without_memory(struct cluster *c, u8 id)
{
	struct cluster_node *node = c->node[id - 1];

	cluster_restart(c, id);
	cluster_add_members(c, id, 0);
	node->starved = true;
	while (paxos_pool_reclaim(&node->pool, PAXOS_CHUNK_SMALL))
		;
}

/*
 * A full window must not slow the group down. An ACCEPT announces decided instances, which makes
 * room in the voter's window. The values in the same ACCEPT can already use this room. Of
 * five voters, none can decide earlier by counting a pair.
 */
static void full_window_is_as_fast(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, CLUSTER_WINDOW - 1);
	const struct paxos_log *log = &cluster_core(c, 1)->log;
	u64 before, nearly;

	run(c, 100);
	before = log->prefix;
	run(c, 200);
	nearly = log->prefix - before;
	load.open[0] = CLUSTER_WINDOW;
	before = log->prefix;
	run(c, 200);
	KUNIT_EXPECT_GT(test, log->prefix - before, nearly / 2);
}

/*
 * Node 3 cannot catch up, so the leader, node 1, slows the group down. The leader must still
 * propose some of the values that other members submit.
 */
static void members_get_their_turn_while_a_voter_is_late(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 12);
	const struct paxos_core *core = cluster_core(c, 1);
	u64 before;

	run(c, 100);
	restart_without_memory(c, 3);
	run(c, 1000);
	load.open[1] = 1;
	run(c, 5000);
	KUNIT_EXPECT_GT(test, core->grant.pace.limit, 0);
	before = load.submitted[1];
	run(c, 1000);
	KUNIT_EXPECT_GT(test, load.submitted[1] - before, 100);
	KUNIT_EXPECT_TRUE(test, core->grant.ballot);
	/*
	 * If the pace limit has not helped for a long time, the leader removes the limit, because
	 * node 3 may never catch up.
	 */
	cluster_core(c, 1)->grant.pace.failed = 14;
	run(c, 8000);
	KUNIT_EXPECT_EQ(test, core->grant.pace.limit, 0);
}

/*
 * Node 5 cannot catch up. Node 4 also loses its state, but learns the log again, and must get its
 * vote back without waiting for node 5.
 */
static void voter_returns_while_another_is_late(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 12);
	const struct paxos_core *core = cluster_core(c, 1);

	run(c, 100);
	restart_without_memory(c, 5);
	run(c, 5000);
	KUNIT_EXPECT_GT(test, core->grant.pace.limit, 0);
	cluster_restart(c, 4);
	cluster_add_members(c, 4, 0);
	/*
	 * A change of the membership gives node 4 its vote back. This change also ends the ballot
	 * of node 1, so run() returns early.
	 */
	run(c, 6000);
	KUNIT_EXPECT_TRUE(test, paxos_membership_names(&core->membership, 4,
						       cluster_core(c, 4)->config.incarnation));
}

/*
 * Two voters lose their state. They then receive instances faster than the log grows, so they catch
 * up under load.
 */
static void late_voters_catch_up_under_load(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 40);
	u8 id;

	run(c, 1000);
	for (id = 4; id <= 5; id++) {
		cluster_restart(c, id);
		cluster_add_members(c, id, 0);
	}
	run(c, 3000);
	for (id = 4; id <= 5; id++)
		KUNIT_EXPECT_GT(test, cluster_core(c, id)->log.prefix + CLUSTER_WINDOW,
				cluster_core(c, 1)->log.prefix);
}

static void voter_that_waits_for_a_snapshot_does_not_slow_the_leader(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 4);

	load.no_snapshots = true;
	run(c, 2000);
	restart_without_memory(c, 3);
	run(c, 4500);
	KUNIT_EXPECT_TRUE(test, paxos_catchup_needs_snapshot(cluster_core(c, 3)));
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.pace.limit, 0);
}

static struct kunit_case pace_cases[] = {
	KUNIT_CASE_SLOW(full_window_is_as_fast),
	KUNIT_CASE_SLOW(members_get_their_turn_while_a_voter_is_late),
	KUNIT_CASE_SLOW(voter_returns_while_another_is_late),
	KUNIT_CASE_SLOW(late_voters_catch_up_under_load),
	KUNIT_CASE(voter_that_waits_for_a_snapshot_does_not_slow_the_leader),
	{}
};

static struct kunit_suite pace_suite = {
	.name = "paxos_pace",
	.exit = cluster_exit,
	.test_cases = pace_cases,
};

kunit_test_suite(pace_suite);
