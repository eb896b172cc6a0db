// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of stalls. A leader is stalled if it has work but decides nothing. It then gives up its
 * grant, but only if enough other voters for a quorum have room in their logs. P38
 */

#include "cluster.h"

#define OWNER	CLUSTER_OWNER

/* Advance the time. Meanwhile renew the grant of node 1, in place of its candidate. */
static void pass_with_renewals(struct cluster *c, u32 ms)
{
	struct paxos_event renew = { .type = PAXOS_EVENT_RENEW, .grant.owner = OWNER };

	for (; ms && cluster_core(c, 1)->grant.ballot; ms -= 500) {
		renew.grant.ballot = cluster_core(c, 1)->grant.ballot;
		cluster_do(c, 1, &renew);
		cluster_pass(c, 500);
	}
}

/*
 * Make node 1 the leader, and let it decide ten values. Then submit one more value, and drop all
 * ACCEPTs from then on.
 */
static struct cluster *new_stalled_cluster(struct kunit *test, unsigned int n)
{
	struct cluster *c = cluster_new_group(test, n);
	struct paxos_value *value[11];

	cluster_lead(c, 1);
	cluster_values(c, 1, value, 11, 50);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, OWNER, value, 10), 0);
	cluster_pass(c, 100);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 1)->log.prefix, 10);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, OWNER, &value[10], 1), 0);
	return c;
}

static void leader_whose_accepts_are_lost_gives_up(struct kunit *test)
{
	struct cluster *c = new_stalled_cluster(test, 3);

	pass_with_renewals(c, 2000);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	pass_with_renewals(c, 2000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_STALLED);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarms, 1);
}

static void leader_that_decides_values_slowly_stays(struct kunit *test)
{
	struct cluster *c = new_stalled_cluster(test, 3);
	int i;

	for (i = 0; i < 4; i++) {
		struct paxos_value *value;

		pass_with_renewals(c, 2000);
		c->losing = 0;
		pass_with_renewals(c, 1000);
		c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
		cluster_values(c, 1, &value, 1, 50);
		KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	}
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
}

/*
 * A new leader would not help, because the full logs of the voters would stall the new leader, too.
 */
static void leader_stays_with_an_alarm_if_the_others_are_full(struct kunit *test)
{
	struct cluster *c = new_stalled_cluster(test, 3);
	u8 id;

	for (id = 2; id <= 3; id++) {
		struct paxos_pool *pool = cluster_core(c, id)->log.pool;

		pool->limit = pool->used + pool->used / 8;
	}
	pass_with_renewals(c, 6000);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_STALLED);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarms, 1);
}

/*
 * A new leader answers barriers only after it has decided a value. If no value is waiting, the
 * leader proposes a no-op. This leader cannot propose the no-op, because its log is full.
 */
static void full_leader_gives_up_if_only_barriers_wait(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_pool *pool = core->log.pool;
	struct paxos_barrier *b = kunit_kzalloc(test, sizeof(*b), GFP_KERNEL);
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };
	struct paxos_chunk *taken = NULL, *chunk;

	KUNIT_ASSERT_NOT_NULL(test, b);
	cluster_lead(c, 1);
	c->node[0]->starved = true;
	while ((chunk = paxos_pool_take(pool, PAXOS_CHUNK_SMALL))) {
		chunk->next = taken;
		taken = chunk;
	}
	pool->limit = pool->given;
	b->owner = OWNER;
	cluster_do(c, 2, &ev);
	pass_with_renewals(c, 6000);
	KUNIT_EXPECT_EQ(test, core->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_STALLED);
	pool->limit = CLUSTER_LOG;
	while ((chunk = taken)) {
		taken = chunk->next;
		paxos_pool_put(pool, PAXOS_CHUNK_SMALL, chunk);
	}
}

/* The other voters get room in their logs again while the leader is still stalled. */
static void leader_gives_up_once_the_others_have_room_again(struct kunit *test)
{
	struct cluster *c = new_stalled_cluster(test, 3);
	u8 id;

	for (id = 2; id <= 3; id++) {
		struct paxos_pool *pool = cluster_core(c, id)->log.pool;

		pool->limit = pool->used + pool->used / 8;
	}
	pass_with_renewals(c, 4000);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	for (id = 2; id <= 3; id++)
		cluster_core(c, id)->log.pool->limit = CLUSTER_LOG;
	pass_with_renewals(c, 1000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
}

/*
 * Two of five voters are down. Only two voters are left besides the leader, and they are not a
 * quorum.
 */
static void leader_stays_if_too_few_other_voters_are_up(struct kunit *test)
{
	struct cluster *c = new_stalled_cluster(test, 5);

	c->node[3]->down = true;
	c->node[4]->down = true;
	pass_with_renewals(c, 6000);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_STALLED);
}

/* No value was proposed for 10 s before the grant. That time does not count as a stall. */
static void new_leader_has_time_to_decide(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value;

	cluster_pass(c, 10000);
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	cluster_lead(c, 1);
	cluster_values(c, 1, &value, 1, 50);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	pass_with_renewals(c, 2000);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	cluster_no_alarm(c);
}

/* Use up all free memory of a node's log, and allow no more. */
static void fill_log(struct cluster_node *node)
{
	enum paxos_chunk_class class;

	for (class = 0; class < PAXOS_CHUNK_CLASSES; class++)
		while (paxos_pool_reclaim(&node->pool, class))
			;
	node->pool.limit = node->pool.given;
}

/*
 * Make node 1 the leader of an idle group. Node 2 submits a value, and the leader's log has no room
 * for it.
 */
static struct cluster *new_cluster_with_a_full_leader(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value;

	cluster_lead(c, 1);
	cluster_pass(c, 100);
	cluster_values(c, 2, &value, 1, 50);
	fill_log(c->node[0]);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 2, OWNER, &value, 1), 0);
	return c;
}

static void leader_with_a_full_log_gives_up(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_full_leader(test);

	pass_with_renewals(c, 2000);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	pass_with_renewals(c, 2000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_STALLED);
}

/*
 * The waiting value is decided as soon as the log has room. Afterwards the leader decides nothing,
 * because it has no work. An idle leader is not stalled.
 */
static void leader_stays_once_its_full_log_has_room_again(struct kunit *test)
{
	struct cluster *c = new_cluster_with_a_full_leader(test);

	pass_with_renewals(c, 1000);
	paxos_pool_set_limit(&c->node[0]->pool, CLUSTER_LOG);
	pass_with_renewals(c, 1000);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	pass_with_renewals(c, 6000);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
	cluster_no_alarm(c);
}

/*
 * A client at the leader submits a value. The leader has memory for the value, but it has no memory
 * for the slot of the value's instance.
 */
static void leader_without_room_for_its_own_client_gives_up(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value;

	cluster_lead(c, 1);
	cluster_pass(c, 100);
	cluster_values(c, 1, &value, 1, 50);
	fill_log(c->node[0]);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	pass_with_renewals(c, 4000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_STALLED);
}

static struct kunit_case stall_cases[] = {
	KUNIT_CASE(full_leader_gives_up_if_only_barriers_wait),
	KUNIT_CASE(leader_whose_accepts_are_lost_gives_up),
	KUNIT_CASE(leader_that_decides_values_slowly_stays),
	KUNIT_CASE(leader_stays_with_an_alarm_if_the_others_are_full),
	KUNIT_CASE(leader_gives_up_once_the_others_have_room_again),
	KUNIT_CASE(leader_stays_if_too_few_other_voters_are_up),
	KUNIT_CASE(new_leader_has_time_to_decide),
	KUNIT_CASE(leader_with_a_full_log_gives_up),
	KUNIT_CASE(leader_stays_once_its_full_log_has_room_again),
	KUNIT_CASE(leader_without_room_for_its_own_client_gives_up),
	{}
};

static struct kunit_suite stall_suite = {
	.name = "paxos_stall",
	.exit = cluster_exit,
	.test_cases = stall_cases,
};

kunit_test_suite(stall_suite);
