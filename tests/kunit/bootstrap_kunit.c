// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of bootstrap ("group init"). A group is never initialized twice, and all its voters must
 * take part.
 */

#include "cluster.h"

static int init_error(struct cluster *c, u8 id, u8 *node)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_INIT };

	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, !ev.error, !ev.why);
	*node = ev.node;
	return ev.error;
}

static struct cluster *new_configured_cluster(struct kunit *test, unsigned int n, u8 learners)
{
	struct cluster *c = cluster_new(test, n);
	u8 id;

	for (id = 1; id <= n; id++)
		cluster_add_members(c, id, learners);
	return c;
}

static const struct paxos_options *options_of(struct cluster *c, u8 id)
{
	return &cluster_core(c, id)->membership.options;
}

static void expect_state(struct kunit *test, struct cluster *c, u8 id, u8 state)
{
	KUNIT_EXPECT_EQ_MSG(test, cluster_core(c, id)->state, state, "node %u", id);
}

/* Check that all nodes have the same identity, and that the first @voters of them vote. */
static void expect_initialized(struct kunit *test, struct cluster *c, u8 voters)
{
	u8 id;

	for (id = 1; id <= c->n; id++) {
		struct paxos_core *core = cluster_core(c, id);

		expect_state(test, c, id, id <= voters ? PAXOS_STATE_VOTING :
			     PAXOS_STATE_LEARNING);
		KUNIT_EXPECT_MEMEQ(test, core->identity, cluster_core(c, 1)->identity,
				   PAXOS_ID_BYTES);
		KUNIT_EXPECT_EQ(test, core->membership.options.quorum.voters, voters);
		if (id <= voters)
			KUNIT_EXPECT_TRUE(test, paxos_membership_names(&core->membership, id,
								       core->config.incarnation));
	}
}

struct group {
	const char *desc;
	unsigned int nodes;
	u8 learners;
};

static const struct group groups[] = {
	{ "one voter", 1, 0 },
	{ "two voters", 2, 0 },
	{ "three voters", 3, 0 },
	{ "five voters", 5, 0 },
	{ "one voter, a learner", 2, 1 },
	{ "three voters, two learners", 5, 2 },
};

KUNIT_ARRAY_PARAM_DESC(groups, groups, desc);

static void init_makes_all_voters_vote(struct kunit *test)
{
	const struct group *param = test->param_value;
	struct cluster *c = new_configured_cluster(test, param->nodes, param->learners);

	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 3000);
	expect_initialized(test, c, (u8)(param->nodes - param->learners));
	cluster_no_alarm(c);
}

/* The identity is computed from the membership, so each init computes the same identity. */
static void repeated_init_at_any_voter_changes_nothing(struct kunit *test)
{
	const struct group *param = test->param_value;
	struct cluster *c = new_configured_cluster(test, param->nodes, param->learners);
	u8 identity[PAXOS_ID_BYTES];
	u8 id, voters = (u8)(param->nodes - param->learners);

	cluster_pass(c, 100);
	for (id = 1; id <= voters; id++)
		KUNIT_EXPECT_EQ(test, cluster_init(c, id), 0);
	memcpy(identity, cluster_core(c, 1)->identity, PAXOS_ID_BYTES);
	cluster_pass(c, 3000);
	for (id = 1; id <= voters; id++)
		KUNIT_EXPECT_EQ(test, cluster_init(c, id), 0);
	cluster_pass(c, 3000);
	expect_initialized(test, c, voters);
	KUNIT_EXPECT_MEMEQ(test, identity, cluster_core(c, 1)->identity, PAXOS_ID_BYTES);
}

static void identity_is_independent_of_the_order_of_configuration(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id, other;

	for (id = 1; id <= 3; id++)
		for (other = 3; other; other--) {
			struct paxos_event ev = {
				.type = PAXOS_EVENT_MEMBER,
				.member = { (u8)((other + id) % 3 + 1), PAXOS_ROLE_VOTER },
			};

			if (ev.member.node != id)
				cluster_do(c, id, &ev);
		}
	cluster_pass(c, 100);
	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_EQ(test, cluster_init(c, id), 0);
	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_MEMEQ(test, cluster_core(c, 1)->identity,
				   cluster_core(c, id)->identity, PAXOS_ID_BYTES);
	cluster_pass(c, 3000);
	expect_initialized(test, c, 3);
}

static void init_without_all_voters_is_refused(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);
	u8 node;

	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), -ENOTCONN);
	KUNIT_EXPECT_EQ(test, node, 2);
	c->node[2]->down = true;
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), -ENOTCONN);
	KUNIT_EXPECT_EQ(test, node, 3);
	expect_state(test, c, 1, PAXOS_STATE_CONFIGURED);
	c->node[2]->down = false;
	cluster_pass(c, 3000);
	/* A voter that sends no HELLO for a while counts as down. */
	c->node[1]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), -ENOTCONN);
	KUNIT_EXPECT_EQ(test, node, 2);
	c->node[1]->down = false;
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), 0);
	cluster_pass(c, 3000);
	expect_initialized(test, c, 3);
}

static void init_succeeds_while_a_learner_is_down(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 4, 1);

	c->node[3]->down = true;
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 3000);
	expect_state(test, c, 1, PAXOS_STATE_VOTING);
	c->node[3]->down = false;
	cluster_pass(c, 3000);
	expect_initialized(test, c, 3);
}

struct difference {
	const char *desc;
	void (*make)(struct paxos_config *config);
};

static void other_window(struct paxos_config *config)
{
	config->window *= 2;
}

static void other_bytes(struct paxos_config *config)
{
	config->window_bytes *= 2;
}

static void other_quorum_1(struct paxos_config *config)
{
	config->quorum_1 = 3;
}

static void other_quorum_2(struct paxos_config *config)
{
	config->quorum_2 = 3;
}

static const struct difference differences[] = {
	{ "window", other_window },
	{ "window-bytes", other_bytes },
	{ "quorum 1", other_quorum_1 },
	{ "quorum 2", other_quorum_2 },
};

KUNIT_ARRAY_PARAM_DESC(differences, differences, desc);

/* All voters must have the same options. P14 */
static void init_with_different_options_is_refused(struct kunit *test)
{
	const struct difference *param = test->param_value;
	struct cluster *c = new_configured_cluster(test, 3, 0);
	struct paxos_event ev = { .type = PAXOS_EVENT_INIT };
	char why[40];
	u8 node, id;

	param->make(&cluster_core(c, 2)->config);
	cluster_pass(c, 3000);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EINVAL);
	KUNIT_EXPECT_EQ(test, ev.node, 2);
	snprintf(why, sizeof(why), "a voter has another %s", param->desc);
	KUNIT_EXPECT_STREQ(test, ev.why, why);
	KUNIT_EXPECT_EQ(test, init_error(c, 2, &node), -EINVAL);
	/* After all voters have got the new option, init succeeds, and the option takes effect. */
	param->make(&cluster_core(c, 1)->config);
	param->make(&cluster_core(c, 3)->config);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), 0);
	cluster_pass(c, 3000);
	expect_initialized(test, c, 3);
	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_TRUE(test, paxos_options_equal(options_of(c, id), options_of(c, 2)));
	cluster_decide(c, 1, 1, cluster_value(c->node[0], 1, 10));
}

/* Node 2 is configured with an additional voter that the other nodes do not know. */
static void init_with_different_voters_is_refused(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER,
		.member = { 9, PAXOS_ROLE_VOTER },
	};
	u8 node;

	cluster_do(c, 2, &ev);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), -EINVAL);
	KUNIT_EXPECT_EQ(test, node, 2);
	ev.member.role = PAXOS_ROLE_LEARNER;
	cluster_do(c, 2, &ev);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), 0);
}

/* P14 */
static void init_with_unsafe_quorums_is_refused(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);
	u8 node, id;

	for (id = 1; id <= 3; id++)
		cluster_core(c, id)->config.quorum_1 = 1;
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), -EINVAL);
	for (id = 1; id <= 3; id++)
		cluster_core(c, id)->config.quorum_2 = 3;
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), 0);
	cluster_pass(c, 3000);
	expect_initialized(test, c, 3);
	KUNIT_EXPECT_NULL(test, paxos_quorum_check(&options_of(c, 1)->quorum));
}

static void init_at_a_learner_is_refused(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 1);
	u8 node;

	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, init_error(c, 3, &node), -EINVAL);
	expect_state(test, c, 3, PAXOS_STATE_CONFIGURED);
}

/*
 * A voter first adopts the group's identity. It starts to vote only when it knows that all voters
 * have adopted this identity.
 */
static void no_voter_votes_before_all_have_adopted(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);
	u8 id;

	cluster_pass(c, 100);
	c->cut[0] = paxos_node_bit(3);
	c->cut[1] = paxos_node_bit(3);
	KUNIT_EXPECT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 5000);
	expect_state(test, c, 1, PAXOS_STATE_ADOPTED);
	expect_state(test, c, 2, PAXOS_STATE_ADOPTED);
	expect_state(test, c, 3, PAXOS_STATE_CONFIGURED);
	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_NOT_NULL(test, paxos_bootstrap_why_not(cluster_core(c, id)));
	c->cut[0] = 0;
	cluster_pass(c, 3000);
	/* Datagrams from node 2 to node 3 are still lost. */
	expect_initialized(test, c, 3);
}

struct network {
	const char *desc;
	u64 losing;
	u32 drop_every;
	u32 duplicate_every;
	bool shuffle;
};

static const struct network networks[] = {
	{ "INIT lost", BIT_ULL(PAXOS_WIRE_INIT), 0, 0, false },
	{ "HELLO lost", BIT_ULL(PAXOS_WIRE_HELLO), 0, 0, false },
	{ "one in two lost", 0, 2, 0, true },
	{ "all duplicated and reordered", 0, 0, 1, true },
};

KUNIT_ARRAY_PARAM_DESC(networks, networks, desc);

static void init_succeeds_despite_losses(struct kunit *test)
{
	const struct network *param = test->param_value;
	struct cluster *c = new_configured_cluster(test, 5, 1);

	cluster_pass(c, 100);
	c->losing = param->losing;
	c->drop_every = param->drop_every;
	c->duplicate_every = param->duplicate_every;
	c->shuffle = param->shuffle;
	KUNIT_EXPECT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 3000);
	c->losing = 0;
	cluster_pass(c, 30000);
	expect_initialized(test, c, 4);
	cluster_no_alarm(c);
}

/* The voter restarts with a new incarnation, and then acts only as a learner. P8 */
static void voter_that_lost_its_state_does_not_vote(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *v = cluster_value(c->node[0], 1, 100);
	u8 node;

	cluster_decide(c, 1, 1, v);
	cluster_restart(c, 3);
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 3000);
	expect_state(test, c, 3, PAXOS_STATE_NON_VOTING);
	KUNIT_EXPECT_MEMEQ(test, cluster_core(c, 3)->identity, cluster_core(c, 1)->identity,
			   PAXOS_ID_BYTES);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 1);
	KUNIT_EXPECT_NOT_NULL(test, paxos_bootstrap_why_not(cluster_core(c, 3)));
	/* Another init does not make the node a voter again. */
	KUNIT_EXPECT_EQ(test, init_error(c, 3, &node), -EEXIST);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), 0);
	cluster_pass(c, 3000);
	expect_state(test, c, 3, PAXOS_STATE_NON_VOTING);
}

/* The remaining voter must not decide anything alone. P8 */
static void group_whose_majority_lost_its_state_decides_nothing(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	cluster_decide(c, 1, 1, cluster_value(c->node[0], 1, 100));
	cluster_restart(c, 2);
	cluster_restart(c, 3);
	cluster_add_members(c, 2, 0);
	cluster_add_members(c, 3, 0);
	/* Node 1 still proposes, because it does not know yet that the others lost their state. */
	cluster_propose(c, 1, 2, cluster_value(c->node[0], 2, 100));
	cluster_pass(c, 8000);
	KUNIT_EXPECT_FALSE(test, c->node[0]->proposer.chosen);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, 1);
}

static void restart_node(struct cluster *c, u8 id)
{
	cluster_restart(c, id);
	cluster_add_members(c, id, 0);
	cluster_pass(c, 2500);
}

/*
 * The hosts restart one after the other, and each loses its state. When too many voters have lost
 * their state, the remaining voter raises an alarm. From then on it does not give the old identity
 * to any restarted host.
 */
static void group_whose_majority_lost_its_state_raises_an_alarm(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value;
	u8 id, node;

	cluster_decide(c, 1, 1, cluster_value(c->node[0], 1, 100));
	restart_node(c, 1);
	KUNIT_EXPECT_NULL(test, paxos_bootstrap_why_not(cluster_core(c, 3)));
	expect_state(test, c, 1, PAXOS_STATE_NON_VOTING);
	cluster_no_alarm(c);
	restart_node(c, 2);
	KUNIT_EXPECT_NOT_NULL(test, paxos_bootstrap_why_not(cluster_core(c, 3)));
	KUNIT_EXPECT_EQ(test, c->node[2]->alarms, 1);
	KUNIT_EXPECT_EQ(test, c->node[2]->alarm, PAXOS_ALARM_DEAD);
	KUNIT_EXPECT_EQ(test, init_error(c, 3, &node), -ENOTRECOVERABLE);
	/* The group can never get a leader again, so the node refuses a submitted value. */
	value = cluster_value(c->node[2], 2, 100);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 3, 1, &value, 1), -ENOTRECOVERABLE);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 1);
	cluster_pass(c, 5000);
	KUNIT_EXPECT_EQ(test, c->node[2]->alarms, 1);
	/* The operator creates the group again, node by node. */
	restart_node(c, 3);
	expect_state(test, c, 3, PAXOS_STATE_CONFIGURED);
	for (id = 1; id <= 2; id++)
		restart_node(c, id);
	KUNIT_EXPECT_EQ(test, init_error(c, 1, &node), 0);
	cluster_pass(c, 3000);
	expect_initialized(test, c, 3);
}

static void start_probe(struct cluster *c, u8 id)
{
	struct paxos_core *core = cluster_core(c, id);

	cluster_restart(c, id);
	cluster_add_members(c, id, (u8)c->n);
	core->config.probe = true;
	core->config.manual = true;
	cluster_pass(c, 4000);
}

/* Node 2 has lost its state, so the group could never decide again without that of node 3. P8a */
static void probe_leaves_no_trace_at_the_members(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	const struct paxos_core *member = cluster_core(c, 1);
	struct paxos_peer *before = kunit_kzalloc(test, sizeof(*before), GFP_KERNEL);
	const struct paxos_peer *peer = &member->peer[2];

	KUNIT_ASSERT_NOT_NULL(test, before);
	cluster_decide(c, 1, 1, cluster_value(c->node[0], 1, 100));
	cluster_pass(c, 2000);
	c->node[2]->down = true;
	restart_node(c, 2);
	*before = *peer;
	c->node[2]->down = false;
	start_probe(c, 3);
	KUNIT_EXPECT_MEMEQ(test, cluster_core(c, 3)->identity, member->identity, PAXOS_ID_BYTES);
	KUNIT_EXPECT_EQ(test, paxos_core_heard(cluster_core(c, 3)), 3);
	KUNIT_EXPECT_MEMEQ(test, peer->incarnation, before->incarnation, PAXOS_ID_BYTES);
	KUNIT_EXPECT_EQ(test, peer->heard_at, before->heard_at);
	KUNIT_EXPECT_EQ(test, peer->state, PAXOS_STATE_VOTING);
	KUNIT_EXPECT_EQ(test, peer->prefix, 1);
	KUNIT_EXPECT_FALSE(test, paxos_bootstrap_is_dead(member));
	KUNIT_EXPECT_FALSE(test, paxos_bootstrap_is_dead(cluster_core(c, 2)));
	KUNIT_EXPECT_EQ(test, c->node[0]->alarms + c->node[1]->alarms, 0);
}

static void probe_does_not_hide_a_known_loss(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	restart_node(c, 2);
	restart_node(c, 3);
	start_probe(c, 3);
	KUNIT_EXPECT_TRUE(test, paxos_bootstrap_is_dead(cluster_core(c, 1)));
}

/* An empty member would answer each INIT with a question, and the probe each question with INIT. */
static void probe_passes_no_identity_on(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);

	start_probe(c, 3);
	c->node[0]->down = true;
	c->node[3]->down = true;
	c->node[4]->down = true;
	c->delivered[PAXOS_WIRE_INIT] = 0;
	restart_node(c, 2);
	KUNIT_EXPECT_TRUE(test, paxos_core_has_identity(cluster_core(c, 3)));
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_INIT], 0);
}

static void probes_hear_each_other(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);

	start_probe(c, 2);
	start_probe(c, 3);
	KUNIT_EXPECT_EQ(test, paxos_core_heard(cluster_core(c, 1)), 0);
	KUNIT_EXPECT_EQ(test, paxos_core_heard(cluster_core(c, 2)), 5);
}

/* The learner is down while the group begins and decides values. */
static void late_learner_adopts_the_identity_and_catches_up(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 4, 1);
	u64 s;

	c->node[3]->down = true;
	cluster_pass(c, 100);
	cluster_init(c, 1);
	cluster_pass(c, 100);
	for (s = 1; s <= 20; s++)
		cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, 100));
	c->node[3]->down = false;
	cluster_pass(c, 5000);
	expect_state(test, c, 4, PAXOS_STATE_LEARNING);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->log.prefix, 20);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->log.hash, cluster_core(c, 1)->log.hash);
	/* From now on the learner follows the group. */
	cluster_decide(c, 2, 21, cluster_value(c->node[1], 21, 3000));
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->log.prefix, 21);
}

/*
 * Node 1 still has the old identity. The operator must delete the group on node 1 and create it
 * again.
 */
static void init_with_a_voter_of_another_identity_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u8 node;

	cluster_decide(c, 1, 1, cluster_value(c->node[0], 1, 100));
	c->node[0]->down = true;
	cluster_restart(c, 2);
	cluster_restart(c, 3);
	cluster_add_members(c, 2, 0);
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 100);
	c->node[0]->down = false;
	/* Nodes 2 and 3 receive the HELLOs of node 1, but not its INIT. */
	c->losing = BIT_ULL(PAXOS_WIRE_INIT);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, init_error(c, 2, &node), -EEXIST);
	KUNIT_EXPECT_EQ(test, node, 1);
	c->losing = 0;
	cluster_restart(c, 1);
	cluster_add_members(c, 1, 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, init_error(c, 2, &node), 0);
	cluster_pass(c, 3000);
	expect_initialized(test, c, 3);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, 0);
}

/*
 * Make an INIT from node 2. If @live is set, the INIT is for a group that already runs. Otherwise
 * the INIT is for a group that is just beginning.
 */
static struct paxos_msg *init_of(struct cluster *c, struct paxos_header *header, bool live)
{
	struct paxos_membership *m = kunit_kzalloc(c->test, sizeof(*m), GFP_KERNEL);
	struct paxos_msg *msg = kunit_kzalloc(c->test, sizeof(*msg), GFP_KERNEL);
	u8 id;

	KUNIT_ASSERT_NOT_NULL(c->test, m);
	KUNIT_ASSERT_NOT_NULL(c->test, msg);
	paxos_core_options(cluster_core(c, 2), &m->options);
	for (id = 1; id <= c->n; id++) {
		m->voter[id - 1].node = id;
		memcpy(m->voter[id - 1].incarnation, cluster_core(c, id)->config.incarnation,
		       PAXOS_ID_BYTES);
	}
	paxos_core_header(cluster_core(c, 2), header);
	paxos_membership_identity(m, CLUSTER_GROUP, NULL, header->identity);
	msg->type = PAXOS_WIRE_INIT;
	msg->init.options = m->options;
	memcpy(msg->init.voter, m->voter, sizeof(msg->init.voter));
	msg->init.live = live;
	return msg;
}

static enum paxos_reason receive(struct cluster *c, u8 id, const struct paxos_header *header,
				 const struct paxos_msg *msg)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { header, msg },
	};

	cluster_do(c, id, &ev);
	return ev.reason;
}

/*
 * An INIT contains the options, the voters, and the identity that is computed from them. If an
 * option or a voter is changed, the identity no longer matches.
 */
static void forged_init_is_refused(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);
	struct paxos_header header, wrong;
	struct paxos_msg *msg;
	int i;

	cluster_pass(c, 100);
	msg = init_of(c, &header, false);
	for (i = 0; i < PAXOS_ID_BYTES; i++) {
		wrong = header;
		wrong.identity[i] ^= 1;
		KUNIT_EXPECT_EQ(test, receive(c, 1, &wrong, msg), PAXOS_REASON_IDENTITY);
	}
	msg->init.voter[2].incarnation[3] ^= 1;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_IDENTITY);
	msg->init.voter[2].incarnation[3] ^= 1;
	msg->init.options.window++;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_IDENTITY);
	msg->init.options.window--;
	msg->init.options.quorum.phase_2++;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_IDENTITY);
	msg->init.options.quorum.phase_2--;
	/* While the group begins, the sender of an INIT must be a voter that the INIT names. */
	wrong = header;
	wrong.incarnation[0]++;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &wrong, msg), PAXOS_REASON_INCARNATION);
	expect_state(test, c, 1, PAXOS_STATE_CONFIGURED);
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_OK);
	expect_state(test, c, 1, PAXOS_STATE_ADOPTED);
}

/*
 * A voter adopts an identity only if the options in the INIT equal the options that the voter's
 * operator has configured.
 */
static void voter_refuses_options_that_differ_from_its_own(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);
	struct paxos_header header;
	struct paxos_msg *msg;

	cluster_pass(c, 100);
	msg = init_of(c, &header, false);
	cluster_core(c, 1)->config.window++;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_OPTIONS);
	expect_state(test, c, 1, PAXOS_STATE_CONFIGURED);
	cluster_core(c, 1)->config.window--;
	cluster_core(c, 1)->config.role = PAXOS_ROLE_LEARNER;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_OPTIONS);
	cluster_core(c, 1)->config.role = PAXOS_ROLE_VOTER;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_OK);
}

/* A node that has an identity never takes another one. */
static void init_with_another_identity_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u8 identity[PAXOS_ID_BYTES];
	struct paxos_header header;
	struct paxos_msg *msg;

	memcpy(identity, cluster_core(c, 1)->identity, PAXOS_ID_BYTES);
	cluster_core(c, 3)->config.incarnation[5]++;
	msg = init_of(c, &header, true);
	cluster_core(c, 3)->config.incarnation[5]--;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_IDENTITY);
	KUNIT_EXPECT_MEMEQ(test, identity, cluster_core(c, 1)->identity, PAXOS_ID_BYTES);
	memset(msg, 0, sizeof(*msg));
	msg->type = PAXOS_WIRE_HELLO;
	msg->hello.state = PAXOS_STATE_VOTING;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_IDENTITY);
}

/*
 * Two programs may run init at the same time while a voter restarts. The two INITs then name
 * different incarnations of this voter, and therefore different identities. P8
 */
static void adopted_identity_is_not_replaced(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 3, 0);
	u8 identity[PAXOS_ID_BYTES];
	struct paxos_header header;
	struct paxos_msg *msg;

	cluster_pass(c, 100);
	msg = init_of(c, &header, false);
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_OK);
	expect_state(test, c, 1, PAXOS_STATE_ADOPTED);
	memcpy(identity, cluster_core(c, 1)->identity, PAXOS_ID_BYTES);
	cluster_core(c, 3)->config.incarnation[5]++;
	msg = init_of(c, &header, false);
	cluster_core(c, 3)->config.incarnation[5]--;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_IDENTITY);
	KUNIT_EXPECT_MEMEQ(test, identity, cluster_core(c, 1)->identity, PAXOS_ID_BYTES);
}

/*
 * A voter that has lost its state no longer has the instances that it reported earlier. So the
 * other nodes must not rely on those reports when they trim their logs. P22
 */
static void new_incarnation_resets_prefix_and_trim_point(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_peer *peer = paxos_core_peer(cluster_core(c, 1), 2);
	u64 s;

	for (s = 1; s <= 5; s++)
		cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, 100));
	cluster_pass(c, 2000);
	cluster_trim(c, 2, 3, 0);
	cluster_pass(c, 2000);
	KUNIT_EXPECT_EQ(test, peer->prefix, 5);
	KUNIT_EXPECT_EQ(test, peer->trim, 3);
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	cluster_restart(c, 2);
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 2000);
	KUNIT_EXPECT_MEMEQ(test, peer->incarnation, cluster_core(c, 2)->config.incarnation,
			   PAXOS_ID_BYTES);
	KUNIT_EXPECT_EQ(test, peer->prefix, 0);
	KUNIT_EXPECT_EQ(test, peer->trim, 0);
}

static void hello_is_sent_once_a_second(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 2, 0);
	u32 before;

	c->node[1]->down = true;
	cluster_pass(c, 5000);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_HELLO], 0);
	c->node[1]->down = false;
	cluster_pass(c, PAXOS_HELLO_MS);
	KUNIT_EXPECT_TRUE(test, paxos_core_peer(cluster_core(c, 1), 2)->heard);
	KUNIT_EXPECT_TRUE(test, paxos_core_peer(cluster_core(c, 2), 1)->heard);
	cluster_init(c, 1);
	cluster_pass(c, 3000);
	before = c->delivered[PAXOS_WIRE_HELLO];
	cluster_pass(c, 10 * PAXOS_HELLO_MS);
	/*
	 * Each of the two nodes sends one HELLO a second. By now these HELLOs do not ask for an
	 * answer, so no further HELLOs are sent. That makes about 20 HELLOs in ten seconds.
	 */
	KUNIT_EXPECT_GE(test, c->delivered[PAXOS_WIRE_HELLO] - before, 18);
	KUNIT_EXPECT_LE(test, c->delivered[PAXOS_WIRE_HELLO] - before, 22);
}

/* P21 */
static void different_hash_of_the_same_prefix_raises_an_alarm(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 s, at;

	for (s = 1; s <= 5; s++)
		cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, 100));
	cluster_pass(c, 2000);
	cluster_trim(c, 1, 3, 0);
	cluster_pass(c, 2000);
	cluster_no_alarm(c);
	for (at = 3; at <= 5; at++) {
		struct paxos_msg msg = { .type = PAXOS_WIRE_HELLO };
		struct paxos_header header;

		paxos_core_header(cluster_core(c, 2), &header);
		msg.hello.state = PAXOS_STATE_VOTING;
		msg.hello.prefix = at;
		msg.hello.hash = paxos_log_find(&cluster_core(c, 2)->log, at)->hash;
		receive(c, 1, &header, &msg);
		KUNIT_EXPECT_EQ(test, c->node[0]->alarms, 0);
		msg.hello.hash++;
		receive(c, 1, &header, &msg);
		KUNIT_EXPECT_EQ(test, c->node[0]->alarms, 1);
		KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_DIVERGENCE);
		c->node[0]->alarms = 0;
	}
}

/*
 * Nodes 1 and 2 agree that the group has two voters. Then node 1 adds a third voter, and must no
 * longer assume that node 2 agrees.
 */
static void agreement_ends_when_a_voter_is_added(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_MEMBER };
	u8 id;

	/* Nodes 1 and 2 know only each other. Node 3 knows nodes 1 and 2. */
	for (id = 1; id <= 2; id++) {
		ev.member.node = 3 - id;
		ev.member.role = PAXOS_ROLE_VOTER;
		cluster_do(c, id, &ev);
	}
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 100);
	c->cut[1] = paxos_node_bit(1);
	ev.member.node = 3;
	cluster_do(c, 1, &ev);
	cluster_pass(c, 100);
	KUNIT_EXPECT_NE(test, cluster_init(c, 1), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->state, PAXOS_STATE_CONFIGURED);
}

/* An INIT is captured, all voters lose their state, and then the INIT is replayed. */
static void recorded_init_of_an_old_identity_is_not_adopted(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_msg *msg = kunit_kzalloc(test, sizeof(*msg), GFP_KERNEL);
	struct paxos_header header;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { &header, msg },
	};
	u8 id;

	KUNIT_ASSERT_NOT_NULL(test, msg);
	msg->type = PAXOS_WIRE_INIT;
	paxos_core_header(cluster_core(c, 2), &header);
	msg->init.options = cluster_core(c, 2)->membership.options;
	memcpy(msg->init.voter, cluster_core(c, 2)->membership.voter, sizeof(msg->init.voter));
	msg->init.live = true;
	for (id = 1; id <= 3; id++)
		cluster_restart(c, id);
	for (id = 1; id <= 3; id++)
		cluster_add_members(c, id, 0);
	cluster_pass(c, 100);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->state, PAXOS_STATE_CONFIGURED);
	KUNIT_EXPECT_EQ(test, cluster_init(c, 2), 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->state, PAXOS_STATE_VOTING);
}

/* Node 2 sent a HELLO when it had another incarnation. Node 1 now gets a replay of this HELLO. */
static void recorded_hello_of_an_old_incarnation_is_dropped(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_msg msg = { .type = PAXOS_WIRE_HELLO };
	struct paxos_peer *peer = paxos_core_peer(&node->core, 2);
	struct paxos_header header;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { &header, &msg },
	};
	u8 before[PAXOS_ID_BYTES];
	u64 nonce;

	paxos_core_options(&node->core, &msg.hello.options);
	msg.hello.state = PAXOS_STATE_VOTING;
	memcpy(before, peer->incarnation, PAXOS_ID_BYTES);
	cluster_header(node, 2, &header);
	header.type = PAXOS_WIRE_HELLO;
	header.incarnation[0] ^= 1;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_INCARNATION);
	KUNIT_EXPECT_MEMEQ(test, peer->incarnation, before, PAXOS_ID_BYTES);
	/*
	 * Node 1 sends a HELLO with a nonce. A HELLO that echoes this nonce cannot be a replay, so
	 * node 1 accepts the incarnation in that HELLO. But the same nonce does not work a second
	 * time.
	 */
	KUNIT_ASSERT_EQ(test, cluster_outs(node, PAXOS_WIRE_HELLO), 1);
	nonce = cluster_out(node, PAXOS_WIRE_HELLO, 0)->msg.hello.nonce;
	KUNIT_EXPECT_NE(test, nonce, 0);
	msg.hello.echo = nonce;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_OK);
	KUNIT_EXPECT_MEMEQ(test, peer->incarnation, header.incarnation, PAXOS_ID_BYTES);
	header.incarnation[0] ^= 2;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_INCARNATION);
}

/*
 * Node 1 sends two questions (HELLOs with a nonce), and the questions arrive at node 2 in reverse
 * order. Node 2 answers the second question, restarts, and then answers the first question. The
 * answers arrive in reverse order, too. So the last answer that node 1 gets has the newest nonce,
 * but the old incarnation.
 */
static void late_answer_does_not_bring_back_an_old_incarnation(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 2);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_msg *msg = kunit_kzalloc(test, sizeof(*msg), GFP_KERNEL);
	struct paxos_header old, new;

	KUNIT_ASSERT_NOT_NULL(test, msg);
	msg->type = PAXOS_WIRE_HELLO;
	cluster_add_members(c, 1, 0);
	c->node[1]->down = true;
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_ASSERT_GE(test, core->nonce, 2);
	paxos_core_header(cluster_core(c, 2), &new);
	new.type = PAXOS_WIRE_HELLO;
	old = new;
	old.incarnation[0] ^= 1;
	msg->hello.echo = core->nonce - 1;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &new, msg), PAXOS_REASON_OK);
	msg->hello.echo = core->nonce;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &old, msg), PAXOS_REASON_INCARNATION);
	KUNIT_EXPECT_MEMEQ(test, paxos_core_peer(core, 2)->incarnation, new.incarnation,
			   PAXOS_ID_BYTES);
}

/*
 * Node 2 answers a HELLO of node 1. Before the answer arrives at node 1, the operator deletes
 * member 2 there and adds it again.
 */
static void answer_from_before_a_member_was_added_is_dropped(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 2);
	struct paxos_peer *peer = paxos_core_peer(cluster_core(c, 1), 2);
	struct paxos_event gone = { .type = PAXOS_EVENT_MEMBER_GONE, .member.node = 2 };
	struct paxos_msg *msg = kunit_kzalloc(test, sizeof(*msg), GFP_KERNEL);
	struct paxos_header header;

	KUNIT_ASSERT_NOT_NULL(test, msg);
	msg->type = PAXOS_WIRE_HELLO;
	cluster_add_members(c, 1, 0);
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 100);
	msg->hello.echo = peer->proved;
	cluster_do(c, 1, &gone);
	KUNIT_ASSERT_EQ(test, gone.error, 0);
	cluster_add_members(c, 1, 0);
	paxos_core_header(cluster_core(c, 2), &header);
	header.type = PAXOS_WIRE_HELLO;
	KUNIT_EXPECT_EQ(test, receive(c, 1, &header, msg), PAXOS_REASON_INCARNATION);
	KUNIT_EXPECT_FALSE(test, peer->heard);
	cluster_pass(c, 100);
	KUNIT_EXPECT_TRUE(test, peer->heard);
}

/*
 * Nodes 3 to 5 restarted before init, and node 2 knows only their old incarnations. Node 2 must not
 * mistake these nodes for voters that lost their state after init. P8
 */
static void restart_before_init_loses_no_vote(struct kunit *test)
{
	struct cluster *c = new_configured_cluster(test, 5, 0);
	u8 id;

	cluster_pass(c, 1000);
	for (id = 3; id <= 5; id++) {
		c->cut[id - 1] = paxos_node_bit(2);
		cluster_restart(c, id);
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 2000);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 100);
	KUNIT_ASSERT_TRUE(test, paxos_core_has_identity(cluster_core(c, 2)));
	KUNIT_EXPECT_FALSE(test, paxos_bootstrap_is_dead(cluster_core(c, 2)));
	cluster_no_alarm(c);
}

/*
 * Make node 1 of a group with @voters voters. The voters with id @first or higher have lost their
 * state, so they have new incarnations.
 */
static struct cluster_node *node_with_lost_voters(struct kunit *test, u8 voters, u8 first)
{
	struct cluster_node *node = cluster_voter(test, 1, voters);

	for (; first <= voters; first++)
		paxos_core_peer(&node->core, first)->incarnation[0] ^= 1;
	return node;
}

/*
 * Only two of five voters have kept their state. These two are a quorum of votes, but they are not
 * a quorum of promises. The group may still have a leader whose heartbeats do not reach this node.
 * Such a leader needs no new promises and can still decide values, so this node must not refuse
 * submitted values.
 */
static void values_wait_while_a_quorum_for_phase_2_has_its_state(struct kunit *test)
{
	struct cluster_node *node = node_with_lost_voters(test, 5, 3);
	struct paxos_core *core = &node->core;

	core->membership.options.quorum.phase_1 = 4;
	core->membership.options.quorum.phase_2 = 2;
	KUNIT_EXPECT_NULL(test, paxos_bootstrap_why_never(core));
	paxos_core_peer(core, 2)->incarnation[0] ^= 1;
	KUNIT_EXPECT_STREQ(test, paxos_bootstrap_why_never(core), PAXOS_WHY_DEAD);
}

/*
 * Nodes 2 and 3 have lost their state. But node 2 uses a later membership, so node 1 has missed a
 * change of membership. That change may have made node 2 a voter again, so node 1 must not refuse
 * submitted values.
 */
static void values_wait_while_a_member_uses_a_later_membership(struct kunit *test)
{
	struct cluster_node *node = node_with_lost_voters(test, 3, 2);
	struct paxos_core *core = &node->core;

	KUNIT_EXPECT_STREQ(test, paxos_bootstrap_why_never(core), PAXOS_WHY_DEAD);
	paxos_core_peer(core, 2)->version = core->membership.version + 1;
	KUNIT_EXPECT_NULL(test, paxos_bootstrap_why_never(core));
}

/* A member that waits for "group init" belongs to no group yet. */
static void member_without_an_identity_is_no_stranger(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_peer *peer = paxos_core_peer(&node->core, 2);

	KUNIT_EXPECT_FALSE(test, paxos_core_is_stranger(&node->core, peer));
	memset(peer->identity, 0, sizeof(peer->identity));
	peer->state = PAXOS_STATE_CONFIGURED;
	KUNIT_EXPECT_FALSE(test, paxos_core_is_stranger(&node->core, peer));
	peer->identity[0] = 1;
	peer->state = PAXOS_STATE_VOTING;
	KUNIT_EXPECT_TRUE(test, paxos_core_is_stranger(&node->core, peer));
	/* This node waits for "group init" itself. */
	node->core.state = PAXOS_STATE_CONFIGURED;
	KUNIT_EXPECT_FALSE(test, paxos_core_is_stranger(&node->core, peer));
}

static struct kunit_case bootstrap_cases[] = {
	KUNIT_CASE_PARAM(init_makes_all_voters_vote, groups_gen_params),
	KUNIT_CASE_PARAM(repeated_init_at_any_voter_changes_nothing, groups_gen_params),
	KUNIT_CASE(identity_is_independent_of_the_order_of_configuration),
	KUNIT_CASE(init_without_all_voters_is_refused),
	KUNIT_CASE(init_succeeds_while_a_learner_is_down),
	KUNIT_CASE_PARAM(init_with_different_options_is_refused, differences_gen_params),
	KUNIT_CASE(init_with_different_voters_is_refused),
	KUNIT_CASE(agreement_ends_when_a_voter_is_added),
	KUNIT_CASE(init_with_unsafe_quorums_is_refused),
	KUNIT_CASE(init_at_a_learner_is_refused),
	KUNIT_CASE(no_voter_votes_before_all_have_adopted),
	KUNIT_CASE_PARAM(init_succeeds_despite_losses, networks_gen_params),
	KUNIT_CASE(voter_that_lost_its_state_does_not_vote),
	KUNIT_CASE(group_whose_majority_lost_its_state_decides_nothing),
	KUNIT_CASE(group_whose_majority_lost_its_state_raises_an_alarm),
	KUNIT_CASE(probe_leaves_no_trace_at_the_members),
	KUNIT_CASE(probe_does_not_hide_a_known_loss),
	KUNIT_CASE(probe_passes_no_identity_on),
	KUNIT_CASE(probes_hear_each_other),
	KUNIT_CASE(late_learner_adopts_the_identity_and_catches_up),
	KUNIT_CASE(init_with_a_voter_of_another_identity_is_refused),
	KUNIT_CASE(recorded_init_of_an_old_identity_is_not_adopted),
	KUNIT_CASE(recorded_hello_of_an_old_incarnation_is_dropped),
	KUNIT_CASE(late_answer_does_not_bring_back_an_old_incarnation),
	KUNIT_CASE(answer_from_before_a_member_was_added_is_dropped),
	KUNIT_CASE(forged_init_is_refused),
	KUNIT_CASE(voter_refuses_options_that_differ_from_its_own),
	KUNIT_CASE(init_with_another_identity_is_refused),
	KUNIT_CASE(adopted_identity_is_not_replaced),
	KUNIT_CASE(new_incarnation_resets_prefix_and_trim_point),
	KUNIT_CASE(hello_is_sent_once_a_second),
	KUNIT_CASE(different_hash_of_the_same_prefix_raises_an_alarm),
	KUNIT_CASE(restart_before_init_loses_no_vote),
	KUNIT_CASE(values_wait_while_a_quorum_for_phase_2_has_its_state),
	KUNIT_CASE(values_wait_while_a_member_uses_a_later_membership),
	KUNIT_CASE(member_without_an_identity_is_no_stranger),
	{}
};

static struct kunit_suite bootstrap_suite = {
	.name = "paxos_bootstrap",
	.exit = cluster_exit,
	.test_cases = bootstrap_cases,
};

kunit_test_suite(bootstrap_suite);
