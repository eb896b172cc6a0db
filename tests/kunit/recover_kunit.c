// SPDX-License-Identifier: GPL-2.0
/* Tests of "group recover", which makes a new group out of the log of one node. */

#include "cluster.h"
#include "core/member/hold.h"
#include "core/member/recover.h"

#define OWNER	CLUSTER_OWNER
#define NUMBER	BIT_ULL(32)

/*
 * Ask a node to recover the group. After the first request, the node only asks which members are
 * up. So wait for their answers and then repeat the request. paxosctl does the same.
 */
static int recover(struct cluster *c, u8 id, u8 *node)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	u64 s;

	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, -EAGAIN);
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, id)->descent.jumps, 0);
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_do(c, id, &ev);
	if (node)
		*node = ev.node;
	/*
	 * Above the decided prefix, the new group may decide values that differ from the decisions
	 * of the old group. So the test cluster must forget the old decisions.
	 */
	for (s = cluster_core(c, id)->log.prefix + 1; !ev.error && s < CLUSTER_LOGGED; s++) {
		memset(&c->chosen[s], 0, sizeof(c->chosen[s]));
		c->hash[s] = 0;
	}
	return ev.error;
}

/* Let a leader decide some values, and wait until all nodes know them. */
static void decide(struct cluster *c, u8 id, u32 n)
{
	struct paxos_value *value[8];

	cluster_lead(c, id);
	cluster_values(c, id, value, n, 10);
	KUNIT_EXPECT_EQ(c->test, cluster_submit(c, id, OWNER, value, n), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
}

/*
 * Make a group, and destroy its nodes 1 and 2. Node 3 has voted for a value, but has not learned
 * whether that value is decided.
 */
static struct cluster *new_ruin(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value;

	decide(c, 1, 3);
	/* All ACCEPTEDs are lost, so node 3 votes, but no node learns of a decision. */
	c->losing = 1ULL << PAXOS_WIRE_ACCEPTED;
	cluster_values(c, 1, &value, 1, 10);
	/* The ACCEPT of a leader would let node 3 count a pair. */
	cluster_propose(c, 1, 4, value);
	cluster_pass(c, 10);
	c->losing = 0;
	c->node[0]->down = true;
	c->node[1]->down = true;
	cluster_pass(c, PAXOS_SILENT_MS + PAXOS_HELLO_MS);
	return c;
}

static void log_of_one_node_goes_on(struct kunit *test)
{
	struct cluster *c = new_ruin(test);
	struct paxos_core *core = cluster_core(c, 3);
	const u64 prefix = core->log.prefix;
	u8 identity[PAXOS_ID_BYTES], origin[PAXOS_ID_BYTES];
	struct paxos_value *voted;
	struct paxos_slot *slot;

	memcpy(identity, core->identity, sizeof(identity));
	memcpy(origin, core->descent.origin, sizeof(origin));
	KUNIT_EXPECT_GT(test, core->log.top, prefix);
	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	KUNIT_EXPECT_EQ(test, core->membership.options.voters, 4);
	KUNIT_EXPECT_EQ(test, core->state, PAXOS_STATE_VOTING);
	KUNIT_EXPECT_MEMNEQ(test, core->identity, identity, sizeof(identity));
	KUNIT_EXPECT_MEMEQ(test, core->descent.origin, origin, sizeof(origin));
	KUNIT_EXPECT_EQ(test, paxos_descent_number(&core->descent, prefix), prefix);
	KUNIT_EXPECT_EQ(test, paxos_descent_number(&core->descent, prefix + 1), NUMBER);
	/* The next ballot decides the value that the node had voted for. */
	slot = paxos_log_find(&core->log, prefix + 1);
	KUNIT_ASSERT_NOT_NULL(test, slot);
	voted = slot->vval;
	KUNIT_ASSERT_NOT_NULL(test, voted);
	cluster_propose(c, 3, prefix + 1, cluster_value(c->node[2], 9, 10));
	cluster_pass(c, 100);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 3, prefix + 1, voted));
	decide(c, 3, 2);
	KUNIT_EXPECT_EQ(test, core->log.prefix, prefix + 3);
	cluster_no_alarm(c);
}

/* P33b */
static void volatile_clones_do_not_vote_and_can_be_recovered(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 3);
	u64 prefix;
	u8 id;

	decide(c, 1, 3);
	prefix = core->log.prefix;
	for (id = 1; id <= 3; id++) {
		struct paxos_event ev = { .type = PAXOS_EVENT_HOLD, .hold = PAXOS_HOLD_CLONED };

		cluster_do(c, id, &ev);
	}
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, core->state, PAXOS_STATE_NON_VOTING);
	KUNIT_EXPECT_NOT_NULL(test, strstr(paxos_hold_why(core), "delete the group"));
	KUNIT_ASSERT_EQ(test, recover(c, 3, NULL), 0);
	decide(c, 3, 2);
	KUNIT_EXPECT_EQ(test, core->log.prefix, prefix + 2);
}

static void group_that_can_go_on_is_not_recovered(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	decide(c, 1, 1);
	KUNIT_EXPECT_EQ(test, recover(c, 2, NULL), -EBUSY);
	c->node[0]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 2, NULL), -EBUSY);
	/* Node 3 goes down, too. But node 1 comes back in time to answer node 2. */
	c->node[2]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	c->node[0]->down = false;
	KUNIT_EXPECT_EQ(test, recover(c, 2, NULL), -EBUSY);
}

static void longer_log_of_a_member_wins(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	u8 node;
	int i;

	decide(c, 1, 1);
	c->node[4]->down = true;
	decide(c, 1, 3);
	for (i = 0; i < 3; i++)
		c->node[i]->down = true;
	c->node[4]->down = false;
	/* Drop all VALUES messages, so that node 5 cannot catch up with node 4. */
	c->losing = 1ULL << PAXOS_WIRE_VALUES;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 5, &node), -EBUSY);
	KUNIT_EXPECT_EQ(test, node, 4);
	KUNIT_EXPECT_EQ(test, recover(c, 4, NULL), 0);
}

/*
 * Nodes 1 and 2 decide values that node 3 does not get. Node 3 learns only the length of the logs
 * of nodes 1 and 2. Then nodes 1 and 2 restart and lose their logs. The recovery at node 3 must
 * still report the highest instance of the lost logs.
 */
static void highest_instance_of_a_restarted_member_is_reported(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	struct cluster *c = cluster_new_group(test, 3);
	u64 highest;
	u8 id;

	c->node[2]->down = true;
	decide(c, 1, 5);
	highest = cluster_core(c, 1)->log.prefix;
	c->losing = 1ULL << PAXOS_WIRE_VALUES;
	c->node[2]->down = false;
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	for (id = 1; id <= 2; id++)
		cluster_restart(c, id);
	for (id = 1; id <= 2; id++)
		cluster_add_members(c, id, 0);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	cluster_do(c, 3, &ev);
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_do(c, 3, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_EQ(test, ev.recovered.prefix, 0);
	KUNIT_EXPECT_EQ(test, ev.recovered.highest, highest);
}

/*
 * When a voter of the old group comes into contact with the new group, the voter learns of the
 * recovery. The voter then gives the recovery as the reason why the old group cannot decide values.
 */
static void old_voter_learns_of_the_new_group(struct kunit *test)
{
	struct cluster *c = new_ruin(test);

	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	KUNIT_EXPECT_NULL(test, paxos_bootstrap_why_not(cluster_core(c, 2)));
	c->node[1]->down = false;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->successor, 3);
	KUNIT_EXPECT_STREQ(test, paxos_bootstrap_why_not(cluster_core(c, 2)), PAXOS_WHY_SUCCESSOR);
	KUNIT_EXPECT_EQ(test, paxos_descent_version(&cluster_core(c, 2)->descent), 0);
	/*
	 * Node 1 comes back, too. Nodes 1 and 2 are a majority of the old group, so the old group
	 * may go on in spite of the recovery.
	 */
	c->node[0]->down = false;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_NULL(test, paxos_bootstrap_why_not(cluster_core(c, 2)));
}

/*
 * Nodes 1 and 2 restart one after the other, and lose their memory. Node 1 still gets the identity
 * of the old group from a member. Node 2 gets no identity, because by then too many voters have
 * lost their memory. So after the recovery, node 2 joins the new group.
 */
static void group_goes_on_after_too_many_restarts(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u8 id;

	decide(c, 1, 3);
	for (id = 1; id <= 2; id++) {
		cluster_restart(c, id);
		cluster_add_members(c, id, 0);
		cluster_pass(c, 2500);
	}
	KUNIT_EXPECT_STREQ(test, paxos_bootstrap_why_not(cluster_core(c, 1)), PAXOS_WHY_DEAD);
	KUNIT_EXPECT_STREQ(test, paxos_bootstrap_why_not(cluster_core(c, 3)), PAXOS_WHY_DEAD);
	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	decide(c, 3, 2);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_STREQ(test, paxos_bootstrap_why_not(cluster_core(c, 1)), PAXOS_WHY_SUCCESSOR);
	KUNIT_EXPECT_MEMEQ(test, cluster_core(c, 2)->identity, cluster_core(c, 3)->identity,
			   PAXOS_ID_BYTES);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, cluster_core(c, 3)->log.prefix);
}

/*
 * Nodes 1 and 2 restart without their memory, join the new group and learn its log. This log
 * contains a change of the voters. The old group decided that change, so the change must have no
 * effect any more.
 */
static void new_nodes_join_the_new_group(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 4);
	struct paxos_submission *s = kunit_kzalloc(test, sizeof(*s), GFP_KERNEL);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_CHANGE,
		.change = { .submission = s, .node = 4, .role = PAXOS_ROLE_LEARNER },
	};
	u8 id;

	KUNIT_ASSERT_NOT_NULL(test, s);
	s->owner = OWNER;
	decide(c, 1, 2);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	cluster_pass(c, 100);
	decide(c, 1, 2);
	for (id = 1; id <= 3; id++)
		c->node[id - 1]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	/* The group can be recovered at a learner, too. */
	KUNIT_EXPECT_EQ(test, recover(c, 4, NULL), 0);
	decide(c, 4, 2);
	for (id = 1; id <= 2; id++) {
		cluster_restart(c, id);
		c->node[id - 1]->down = false;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 9 * PAXOS_HELLO_MS);
	for (id = 1; id <= 2; id++) {
		const struct paxos_core *core = cluster_core(c, id);

		KUNIT_EXPECT_MEMEQ(test, core->identity, cluster_core(c, 4)->identity,
				   PAXOS_ID_BYTES);
		KUNIT_EXPECT_MEMEQ(test, &core->descent, &cluster_core(c, 4)->descent,
				   sizeof(core->descent));
		KUNIT_EXPECT_EQ(test, core->log.prefix, cluster_core(c, 4)->log.prefix);
		KUNIT_EXPECT_EQ(test, core->membership.options.voters, 8);
	}
	cluster_no_alarm(c);
}

/*
 * Long ago, the node checked which members are up. A member may have come back since then, so the
 * node has to check again.
 */
static void answers_of_long_ago_do_not_count(struct kunit *test)
{
	struct cluster *c = new_ruin(test);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };

	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EAGAIN);
	cluster_pass(c, 10 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
}

/*
 * Node 5 knows that node 1 has a longer log, but then node 1 is destroyed, too. Node 5 must not
 * wait for that log.
 */
static void longer_log_of_a_lost_member_is_given_up(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_core *core = cluster_core(c, 5);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	u64 prefix;
	int i;

	decide(c, 1, 1);
	prefix = core->log.prefix;
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	c->node[4]->down = true;
	decide(c, 1, 3);
	for (i = 1; i < 4; i++)
		c->node[i]->down = true;
	c->node[4]->down = false;
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, core->peer[0].prefix, prefix + 3);
	c->node[0]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	cluster_do(c, 5, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EAGAIN);
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_do(c, 5, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_EQ(test, ev.recovered.prefix, prefix);
	KUNIT_EXPECT_EQ(test, ev.recovered.highest, prefix + 3);
	KUNIT_EXPECT_FALSE(test, paxos_catchup_is_behind(core));
	decide(c, 5, 1);
	KUNIT_EXPECT_EQ(test, core->log.prefix, prefix + 1);
}

/*
 * Only two of five voters are left. They are a quorum for phase 2, but not for phase 1. So they can
 * elect no leader, and the recovery must be allowed.
 */
static void group_without_a_quorum_for_phase_1_is_recovered(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 5);
	u8 id;

	for (id = 1; id <= 5; id++) {
		cluster_core(c, id)->config.quorum_1 = 4;
		cluster_core(c, id)->config.quorum_2 = 2;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	decide(c, 1, 1);
	for (id = 1; id <= 3; id++)
		c->node[id - 1]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 5, NULL), 0);
}

/* Operators recover the group at two nodes while these nodes cannot reach each other. */
static void group_that_was_recovered_twice_has_no_successor(struct kunit *test)
{
	struct cluster *c = new_ruin(test);

	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	c->node[2]->down = true;
	c->node[1]->down = false;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 2, NULL), 0);
	KUNIT_EXPECT_MEMEQ(test, cluster_core(c, 2)->descent.jump, cluster_core(c, 3)->descent.jump,
			   sizeof(struct paxos_jump));
	c->node[2]->down = false;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->successor, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->successor, 0);
}

/*
 * A trim normally keeps the log entry that contains the current membership. But the first
 * membership of a recovered group does not come from a log entry, so here the trim keeps no entry.
 */
static void log_of_a_recovered_group_is_trimmed(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 3);

	decide(c, 1, 3);
	c->node[0]->down = true;
	c->node[1]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	decide(c, 3, 2);
	cluster_trim(c, 3, core->log.prefix, 0);
	KUNIT_EXPECT_EQ(test, core->log.trim, core->log.prefix);
	KUNIT_EXPECT_NULL(test, core->kept[PAXOS_BASE_IN_FORCE].value);
	cluster_restart(c, 2);
	c->node[1]->down = false;
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 9 * PAXOS_HELLO_MS);
	cluster_snapshot(c, 3, 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, core->log.prefix);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->membership.options.voters, 4);
}

static void numbers_jump_where_the_group_was_recovered(struct kunit *test)
{
	static const struct paxos_descent descent = {
		.jumps = 2,
		.jump = { { 10, NUMBER }, { 15, 3 * NUMBER } },
	};
	static const struct {
		u64 instance;
		u64 number;
	} pair[] = {
		{ 0, 0 }, { 10, 10 }, { 11, NUMBER }, { 15, NUMBER + 4 }, { 16, 3 * NUMBER },
		{ 20, 3 * NUMBER + 4 },
	};
	u32 i;

	for (i = 0; i < ARRAY_SIZE(pair); i++) {
		KUNIT_EXPECT_EQ(test, paxos_descent_number(&descent, pair[i].instance),
				pair[i].number);
		KUNIT_EXPECT_EQ(test, paxos_descent_instance(&descent, pair[i].number, false),
				pair[i].instance);
		KUNIT_EXPECT_EQ(test, paxos_descent_instance(&descent, pair[i].number, true),
				pair[i].instance);
	}
	KUNIT_EXPECT_EQ(test, paxos_descent_instance(&descent, 11, false), 10);
	KUNIT_EXPECT_EQ(test, paxos_descent_instance(&descent, 11, true), 11);
	KUNIT_EXPECT_EQ(test, paxos_descent_instance(&descent, 2 * NUMBER, false), 15);
	KUNIT_EXPECT_EQ(test, paxos_descent_instance(&descent, 2 * NUMBER, true), 16);
	/* A PROMISE for all further instances ends at U64_MAX, so no jump may shift that number. */
	KUNIT_EXPECT_EQ(test, paxos_descent_number(&descent, U64_MAX), U64_MAX);
}

/*
 * The group was recovered at node 3, and node 3 is up. Node 2 must refuse a second recovery of the
 * group, because both new groups would use the same instance numbers.
 */
static void group_is_recovered_at_one_node_only(struct kunit *test)
{
	struct cluster *c = new_ruin(test);

	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	c->node[1]->down = false;
	cluster_propose(c, 3, cluster_core(c, 3)->log.prefix + 1,
			cluster_value(c->node[2], 9, 10));
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->successor, 3);
	KUNIT_EXPECT_EQ(test, recover(c, 2, NULL), -EBUSY);
	/* The operator deletes the new group. */
	cluster_restart(c, 3);
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->successor, 0);
	KUNIT_EXPECT_EQ(test, recover(c, 2, NULL), 0);
}

/* A faulty member may report an instance that is absurdly high. */
static void number_of_the_first_new_instance_has_a_limit(struct kunit *test)
{
	struct cluster *c = new_ruin(test);
	struct paxos_core *core = cluster_core(c, 3);
	const u64 prefix = core->log.prefix;

	core->highest_named = U64_MAX - 1000;
	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	KUNIT_EXPECT_GT(test, paxos_descent_number(&core->descent, prefix + 1), NUMBER);
	KUNIT_EXPECT_LE(test, paxos_descent_number(&core->descent, prefix + 1), BIT_ULL(61));
}

/* A group that has decided nothing can be recovered, too, because it may have votes to keep. */
static void empty_log_is_recovered(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	c->node[0]->down = true;
	c->node[1]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	KUNIT_EXPECT_EQ(test, paxos_descent_number(&cluster_core(c, 3)->descent, 1), NUMBER);
}

/* Voters 1, 2 and 3 of 5 are destroyed. Nodes 4 and 5 have the same log. */
static struct cluster *new_ruin_of_5(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	int i;

	decide(c, 1, 3);
	for (i = 0; i < 3; i++)
		c->node[i]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	return c;
}

/*
 * Node 4 is still in the old group when node 1 starts without an identity. Node 1 must join the new
 * group, so node 4 must not send the old identity to node 1.
 */
static void old_voter_gives_the_old_identity_to_no_new_host(struct kunit *test)
{
	struct cluster *c = new_ruin_of_5(test);

	KUNIT_EXPECT_EQ(test, recover(c, 5, NULL), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->successor, 5);
	cluster_restart(c, 1);
	c->node[0]->down = false;
	cluster_add_members(c, 1, 0);
	cluster_pass(c, 5 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_MEMEQ(test, cluster_core(c, 1)->identity, cluster_core(c, 5)->identity,
			   PAXOS_ID_BYTES);
}

/*
 * Node 5 recovers the group, decides values, and is destroyed, too. Then node 4 recovers the old
 * group a second time.
 */
static void second_new_group_uses_higher_numbers(struct kunit *test)
{
	struct cluster *c = new_ruin_of_5(test);
	u64 used;

	KUNIT_EXPECT_EQ(test, recover(c, 5, NULL), 0);
	decide(c, 5, 2);
	used = paxos_descent_number(&cluster_core(c, 5)->descent, cluster_core(c, 5)->log.prefix);
	c->node[4]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 4, NULL), 0);
	KUNIT_EXPECT_GT(test, paxos_descent_number(&cluster_core(c, 4)->descent,
						   cluster_core(c, 4)->log.prefix + 1), used);
}

/* A script runs "group recover" on all hosts at once. */
static void two_new_groups_raise_an_alarm(struct kunit *test)
{
	struct cluster *c = new_ruin_of_5(test);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	int round;
	u8 id;

	for (round = 0; round < 2; round++) {
		for (id = 4; id <= 5; id++) {
			cluster_do(c, id, &ev);
			KUNIT_EXPECT_EQ(test, ev.error, round ? 0 : -EAGAIN);
		}
		cluster_pass(c, PAXOS_SILENT_MS);
	}
	for (id = 4; id <= 5; id++) {
		KUNIT_EXPECT_EQ(test, c->node[id - 1]->alarms, 1);
		KUNIT_EXPECT_EQ(test, c->node[id - 1]->alarm, PAXOS_ALARM_RIVALS);
	}
}

/*
 * Nodes 1, 2 and 5 vote for a value, and node 1 tells its client that the value is decided. Then
 * nodes 1 to 3 are destroyed. Nodes 4 and 5 have the same decided prefix, but only node 5 has the
 * value, so the group must be recovered at node 5.
 */
static void node_with_more_votes_wins(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *value;
	u8 node;
	int i;

	decide(c, 1, 3);
	cluster_lead(c, 1);
	c->cut[0] = paxos_node_bit(3) | paxos_node_bit(4);
	c->losing = BIT_ULL(PAXOS_WIRE_DECIDED) | BIT_ULL(PAXOS_WIRE_HELLO) |
		    BIT_ULL(PAXOS_WIRE_VALUES);
	cluster_values(c, 1, &value, 1, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	cluster_settle(c);
	for (i = 0; i < 3; i++)
		c->node[i]->down = true;
	c->cut[0] = 0;
	c->losing = 0;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->log.prefix, cluster_core(c, 5)->log.prefix);
	KUNIT_EXPECT_EQ(test, recover(c, 4, &node), -EBUSY);
	KUNIT_EXPECT_EQ(test, node, 5);
	KUNIT_EXPECT_EQ(test, recover(c, 5, NULL), 0);
}

/*
 * Node 3 has voted for a change of the voters at instance 2, but has learned no decision. Each
 * change is based on one version of the membership. This change is based on version 0 of the old
 * group. The first membership of the new group has version 0, too. Even so, the change must have no
 * effect in the new group, because it would bring back the lost voters.
 */
static void old_change_has_no_effect_in_the_new_group(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 3);
	struct paxos_value *value;
	struct paxos_slot *slot;

	cluster_lead(c, 1);
	/*
	 * Node 3 misses instance 1, and then votes in instance 2. It cannot catch up, because all
	 * VALUES messages are lost.
	 */
	c->cut[0] = paxos_node_bit(3);
	cluster_values(c, 1, &value, 1, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	cluster_settle(c);
	c->cut[0] = 0;
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_LEARNER), 0);
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, core->log.prefix, 0);
	slot = paxos_log_find(&core->log, 2);
	KUNIT_ASSERT_NOT_NULL(test, slot);
	KUNIT_ASSERT_NOT_NULL(test, slot->vval);
	KUNIT_EXPECT_EQ(test, slot->vval->kind, PAXOS_KIND_MEMBERSHIP);
	c->node[0]->down = true;
	c->node[1]->down = true;
	c->losing = 0;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, recover(c, 3, NULL), 0);
	cluster_propose(c, 3, 1, cluster_value(c->node[2], 9, 10));
	cluster_propose(c, 3, 2, cluster_value(c->node[2], 10, 10));
	KUNIT_EXPECT_GE(test, core->log.prefix, 2);
	KUNIT_EXPECT_EQ(test, core->next.version, 0);
	KUNIT_EXPECT_EQ(test, core->membership.options.voters, 4);
}

static void jump_of_the_request_is_taken_if_it_is_unused(struct kunit *test)
{
	struct cluster *c = new_ruin(test);
	struct paxos_core *core = cluster_core(c, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	const u64 used = core->log.top + core->log.window;

	ev.recovered.next = used;
	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -ERANGE);
	ev.recovered.next = BIT_ULL(53);
	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -ERANGE);
	ev.recovered.next = used + 1;
	cluster_do(c, 3, &ev);
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_EQ(test, paxos_descent_number(&core->descent, core->log.prefix + 1), used + 1);
}

/* Give node @id a copy of the entry that node 1 has at @instance, under the number @number. */
static int restore(struct cluster *c, u8 id, u64 instance, u64 number)
{
	struct paxos_value *from = paxos_log_find(&cluster_core(c, 1)->log, instance)->chosen;
	struct paxos_value *value = cluster_value(c->node[id - 1], 0, from->length);
	struct paxos_event ev = { .type = PAXOS_EVENT_RESTORE, .restore = { value, number } };

	value->id = from->id;
	value->kind = from->kind;
	paxos_value_read(from, 0, value->bytes, from->length);
	cluster_do(c, id, &ev);
	return ev.error;
}

static void only_a_new_node_without_contact_takes_a_backup(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_event adopt = { .type = PAXOS_EVENT_ADOPT_BASE };
	struct paxos_core *core = cluster_core(c, 3);
	u64 last, s;

	decide(c, 1, 3);
	last = cluster_core(c, 1)->log.prefix;
	adopt.base.bytes = cluster_base(c, 1, last, 0);
	adopt.base.number = last;
	KUNIT_EXPECT_EQ(test, restore(c, 2, 1, last + 1), -EPERM);
	cluster_restart(c, 3);
	KUNIT_EXPECT_EQ(test, restore(c, 3, 1, 1), -EPERM);
	cluster_do(c, 3, &adopt);
	KUNIT_EXPECT_EQ(test, adopt.error, 0);
	KUNIT_EXPECT_EQ(test, core->log.prefix, 0);
	KUNIT_EXPECT_EQ(test, restore(c, 3, 2, 2), -ERANGE);
	for (s = 1; s <= last; s++)
		KUNIT_EXPECT_EQ(test, restore(c, 3, s, s), 0);
	KUNIT_EXPECT_EQ(test, core->log.prefix, last);
	KUNIT_EXPECT_EQ(test, core->log.hash, cluster_core(c, 1)->log.hash);
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, restore(c, 3, 1, core->log.prefix + 1), -EPERM);
}

static int lead_and_change(struct cluster *c, u8 at, u8 node, u8 role)
{
	cluster_lead(c, at);
	return cluster_change(c, at, node, role);
}

/* The log is shorter than a window, so the lag of the old voter does not keep it out. */
static void member_of_the_old_group_becomes_no_voter(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	decide(c, 1, 3);
	c->node[0]->down = true;
	c->node[1]->down = true;
	KUNIT_ASSERT_EQ(test, recover(c, 3, NULL), 0);
	c->node[1]->down = false;
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, lead_and_change(c, 3, 2, PAXOS_ROLE_VOTER), -ENOTCONN);
	cluster_restart(c, 2);
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 4 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, lead_and_change(c, 3, 2, PAXOS_ROLE_VOTER), 0);
}

/* The last voter is cut off and recovers a group of its own. It keeps its incarnation. */
static struct cluster *new_split(struct kunit *test, u8 voters, u8 learners)
{
	struct cluster *c = cluster_new(test, voters + learners);
	u8 id;

	for (id = 1; id <= c->n; id++)
		cluster_add_members(c, id, learners);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	for (id = 1; id <= c->n; id++)
		c->cut[id - 1] = id == voters ? U64_MAX : paxos_node_bit(voters);
	KUNIT_ASSERT_EQ(test, recover(c, voters, NULL), 0);
	memset(c->cut, 0, sizeof(c->cut));
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	return c;
}

static void voter_in_another_group_is_not_up_for_a_removal(struct kunit *test)
{
	struct cluster *c = new_split(test, 3, 0);

	KUNIT_EXPECT_EQ(test, lead_and_change(c, 1, 2, 0), -EBUSY);
	KUNIT_EXPECT_EQ(test, lead_and_change(c, 1, 3, PAXOS_ROLE_VOTER), -ENOTCONN);
	KUNIT_EXPECT_EQ(test, lead_and_change(c, 1, 3, 0), 0);
}

static void voter_in_another_group_gives_a_new_voter_no_contact(struct kunit *test)
{
	struct cluster *c = new_split(test, 3, 1);

	c->cut[3] = paxos_node_bit(2);
	cluster_pass(c, PAXOS_SILENT_MS + 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, lead_and_change(c, 1, 4, PAXOS_ROLE_VOTER), -ENOTCONN);
	c->cut[3] = 0;
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, lead_and_change(c, 1, 4, PAXOS_ROLE_VOTER), 0);
}

static struct kunit_case recover_cases[] = {
	KUNIT_CASE(log_of_one_node_goes_on),
	KUNIT_CASE(volatile_clones_do_not_vote_and_can_be_recovered),
	KUNIT_CASE(group_that_can_go_on_is_not_recovered),
	KUNIT_CASE(longer_log_of_a_member_wins),
	KUNIT_CASE(highest_instance_of_a_restarted_member_is_reported),
	KUNIT_CASE(old_voter_learns_of_the_new_group),
	KUNIT_CASE(group_goes_on_after_too_many_restarts),
	KUNIT_CASE(new_nodes_join_the_new_group),
	KUNIT_CASE(answers_of_long_ago_do_not_count),
	KUNIT_CASE(longer_log_of_a_lost_member_is_given_up),
	KUNIT_CASE(group_without_a_quorum_for_phase_1_is_recovered),
	KUNIT_CASE(group_that_was_recovered_twice_has_no_successor),
	KUNIT_CASE(log_of_a_recovered_group_is_trimmed),
	KUNIT_CASE(numbers_jump_where_the_group_was_recovered),
	KUNIT_CASE(group_is_recovered_at_one_node_only),
	KUNIT_CASE(number_of_the_first_new_instance_has_a_limit),
	KUNIT_CASE(empty_log_is_recovered),
	KUNIT_CASE(old_voter_gives_the_old_identity_to_no_new_host),
	KUNIT_CASE(second_new_group_uses_higher_numbers),
	KUNIT_CASE(two_new_groups_raise_an_alarm),
	KUNIT_CASE(node_with_more_votes_wins),
	KUNIT_CASE(old_change_has_no_effect_in_the_new_group),
	KUNIT_CASE(jump_of_the_request_is_taken_if_it_is_unused),
	KUNIT_CASE(only_a_new_node_without_contact_takes_a_backup),
	KUNIT_CASE(member_of_the_old_group_becomes_no_voter),
	KUNIT_CASE(voter_in_another_group_is_not_up_for_a_removal),
	KUNIT_CASE(voter_in_another_group_gives_a_new_voter_no_contact),
	{}
};

static struct kunit_suite recover_suite = {
	.name = "paxos_recover",
	.exit = cluster_exit,
	.test_cases = recover_cases,
};

kunit_test_suite(recover_suite);
