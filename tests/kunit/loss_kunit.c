// SPDX-License-Identifier: GPL-2.0
/* A node reports lasting loss on a path, but no outage and no single burst. */

#include "cluster.h"

static struct cluster *new_group(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	for (id = 1; id <= 3; id++)
		cluster_add_members(c, id, 0);
	cluster_pass(c, 1100);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 1100);
	return c;
}

static u32 loss_to_node_2(struct paxos_core *core)
{
	return paxos_loss_lasting(&core->peer[1].loss, core->now);
}

/* Probe node 2 every 10 ms. One probe in @every gets no answer, 0 = all get one. */
static u32 send_probes(struct paxos_core *core, u32 seconds, u32 every)
{
	u32 i;

	for (i = 1; i <= 100 * seconds; i++) {
		core->now += 10;
		paxos_flow_mark(core, &core->peer[1].flow, PAXOS_WIRE_HELLO, ++core->nonce, true);
		if (!every || i % every)
			paxos_flow_answered(core, 2, PAXOS_WIRE_HELLO, core->nonce);
	}
	return loss_to_node_2(core);
}

static void lost_probes_give_the_rate_while_they_last(struct kunit *test)
{
	struct paxos_core *core = &cluster_voter(test, 1, 3)->core;

	KUNIT_EXPECT_EQ(test, send_probes(core, 41, 0), 0);
	KUNIT_EXPECT_EQ(test, send_probes(core, 15, 50), 0);
	KUNIT_EXPECT_EQ(test, send_probes(core, 45, 50), 10);
	KUNIT_EXPECT_EQ(test, send_probes(core, 45, 0), 0);
}

static void old_loss_ends_without_further_probes(struct kunit *test)
{
	struct paxos_core *core = &cluster_voter(test, 1, 3)->core;

	KUNIT_EXPECT_GT(test, send_probes(core, 60, 10), 0);
	core->now += 45000;
	KUNIT_EXPECT_EQ(test, loss_to_node_2(core), 0);
}

static void rare_loss_and_an_outage_are_not_reported(struct kunit *test)
{
	struct paxos_core *core = &cluster_voter(test, 1, 3)->core;

	KUNIT_EXPECT_EQ(test, send_probes(core, 100, 500), 0);
	send_probes(core, 40, 1);
	KUNIT_EXPECT_EQ(test, send_probes(core, 1, 0), 0);
}

static void idle_group_sees_lost_hellos(struct kunit *test)
{
	struct cluster *c = new_group(test);
	int second;

	cluster_pass(c, 60000);
	KUNIT_EXPECT_EQ(test, loss_to_node_2(cluster_core(c, 1)), 0);
	for (second = 0; second < 70; second++) {
		c->losing = second % 10 ? 0 : BIT_ULL(PAXOS_WIRE_HELLO);
		cluster_pass(c, 1000);
	}
	KUNIT_EXPECT_GE(test, loss_to_node_2(cluster_core(c, 1)), 80);
	KUNIT_EXPECT_LE(test, loss_to_node_2(cluster_core(c, 1)), 120);
}

static struct kunit_case loss_cases[] = {
	KUNIT_CASE(lost_probes_give_the_rate_while_they_last),
	KUNIT_CASE(old_loss_ends_without_further_probes),
	KUNIT_CASE(rare_loss_and_an_outage_are_not_reported),
	KUNIT_CASE(idle_group_sees_lost_hellos),
	{}
};

static struct kunit_suite loss_suite = {
	.name = "paxos_loss",
	.exit = cluster_exit,
	.test_cases = loss_cases,
};

kunit_test_suite(loss_suite);
