// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of membership changes. Some changes come from an operator. Others give the vote back to a
 * voter that has lost its state.
 */

#include "cluster.h"
#include "core/member/change.h"

#define OWNER	CLUSTER_OWNER
#define WAIT	(PAXOS_SILENT_MS + PAXOS_HELLO_MS)

/* Start a group whose last @learners nodes are learners, and let node 1 lead it. */
static struct cluster *start_group(struct cluster *c, u8 learners)
{
	u8 id;

	for (id = 1; id <= c->n; id++)
		cluster_add_members(c, id, learners);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(c->test, cluster_init(c, 1), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	return c;
}

static struct cluster *new_group(struct kunit *test, unsigned int n, u8 learners)
{
	return start_group(cluster_new(test, n), learners);
}

static u64 voters(struct cluster *c, u8 id)
{
	return cluster_core(c, id)->membership.options.voters;
}

static void expect_voters(struct cluster *c, u64 expected)
{
	u8 id;

	for (id = 1; id <= c->n; id++) {
		const bool votes = expected & paxos_node_bit(id);

		if (c->node[id - 1]->down)
			continue;
		KUNIT_EXPECT_EQ_MSG(c->test, voters(c, id), expected, "node %u", id);
		KUNIT_EXPECT_EQ_MSG(c->test, cluster_core(c, id)->state, votes ?
				    PAXOS_STATE_VOTING : PAXOS_STATE_LEARNING, "node %u", id);
	}
}

/* Make node @id the leader of the present membership, and check that it gets a value decided. */
static void expect_progress(struct cluster *c, u8 id)
{
	const u64 before = cluster_core(c, id)->log.prefix;
	struct paxos_value *value;

	cluster_lead(c, id);
	cluster_values(c, id, &value, 1, 10);
	KUNIT_EXPECT_EQ(c->test, cluster_submit(c, id, OWNER, &value, 1), 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_GT(c->test, cluster_core(c, id)->log.prefix, before);
}

/* P23 */
static void change_is_in_force_a_window_later(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 2);

	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_settle(c);
	cluster_pass(c, 100);
	expect_voters(c, 3);
	KUNIT_EXPECT_GT(test, core->membership.version, 0);
	KUNIT_EXPECT_EQ(test, core->log.prefix, core->membership.version + CLUSTER_WINDOW - 1);
	KUNIT_EXPECT_EQ(test, core->membership.options.quorum.phase_1, 2);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->grant.ballot);
	KUNIT_EXPECT_EQ(test, c->node[0]->grant_end, PAXOS_GRANT_MEMBERSHIP);
	KUNIT_ASSERT_EQ(test, c->node[1]->n_done, 1);
	KUNIT_EXPECT_EQ(test, c->node[1]->done[0]->instance, core->membership.version);
	expect_progress(c, 2);
	cluster_no_alarm(c);
}

static void group_grows_and_is_replaced_node_by_node(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 4);

	expect_voters(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 3);
	expect_progress(c, 2);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 4, 3, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 7);
	expect_progress(c, 3);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 5, 1, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 6);
	expect_progress(c, 3);
	cluster_no_alarm(c);
}

/* The log is shorter than a window, so the node's lag does not keep it out. */
static void node_without_the_identity_becomes_no_voter(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 1);

	cluster_restart(c, 4);
	cluster_add_members(c, 4, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_INIT);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), -ENOTCONN);
	c->losing = 0;
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), 0);
}

/* P12: a ballot that was prepared for the old membership is void. */
static void ballot_is_void_after_a_change(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_value *value = cluster_value(c->node[0], 9, 10);
	const u64 ballot = cluster_core(c, 1)->grant.ballot;
	u64 next;

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 3);
	next = cluster_core(c, 1)->log.prefix + 1;
	KUNIT_EXPECT_EQ(test, cluster_accept(c->node[0], OWNER, ballot, next, value), -ESTALE);
	cluster_no_alarm(c);
}

/*
 * P12: in Basic Paxos, too, a change makes earlier promises void. Node 2 learns the leader's
 * decisions, but never promises the leader's higher ballot. So if the ballot of node 2 is refused,
 * the change must be the reason.
 */
static void promises_are_void_after_a_change(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);
	struct cluster_node *node = c->node[1];
	const u64 ballot = cluster_hand_out(node, OWNER + 1, 0);

	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER + 1, ballot, node->core.log.prefix + 1,
					      false), 0);
	cluster_settle(c);
	c->cut[0] = paxos_node_bit(2);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	expect_voters(c, 7);
	KUNIT_EXPECT_EQ(test, node->core.highest_promised, ballot);
	KUNIT_EXPECT_EQ(test, cluster_accept(node, OWNER + 1, ballot, node->core.log.prefix + 1,
					     cluster_value(node, 9, 10)), -ESTALE);
}

/* A program got a ballot before the change, and uses the ballot after the change. */
static void ballot_is_handed_out_for_one_membership(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);
	struct cluster_node *node = c->node[1];
	const u64 ballot = cluster_hand_out(node, OWNER + 1, 0);

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 7);
	KUNIT_EXPECT_EQ(test, cluster_prepare(node, OWNER + 1, ballot, node->core.log.prefix + 1,
					      false), -ESTALE);
}

/* P24 */
static void message_of_another_membership_is_refused(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct cluster_node *node = c->node[1];
	struct paxos_msg msg = { .type = PAXOS_WIRE_PREPARE };
	struct paxos_header header;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { .header = &header, .msg = &msg },
	};
	struct paxos_out *out;

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	msg.prepare.ballot = paxos_ballot_make(900, 1, true);
	msg.prepare.nonce = 1;
	msg.prepare.from = node->core.log.prefix + 1;
	msg.prepare.page = msg.prepare.from;
	cluster_header(node, 1, &header);
	header.type = msg.type;
	header.membership = 0;
	ev.now = c->now;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_MEMBERSHIP);
	out = cluster_out(node, PAXOS_WIRE_REFUSED, 0);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_EQ(test, out->msg.refused.reason, PAXOS_REFUSAL_MEMBERSHIP);
	header.membership = node->core.membership.version;
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(test, ev.reason, PAXOS_REASON_OK);
}

/* Two changes are based on the same membership. Only the first of them has an effect. */
static void second_change_has_no_effect(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 0);

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 5, PAXOS_ROLE_LEARNER), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 4, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 15);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	KUNIT_EXPECT_FALSE(test, paxos_change_is_pending(cluster_core(c, 1)));
	expect_progress(c, 1);
}

/*
 * Two changes are based on the same membership, and the second one is decided only after the first
 * one is in force. Here, too, the second change has no effect.
 */
static void change_of_an_old_membership_has_no_effect(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 0);

	c->cut[1] = ~0ULL;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 4, PAXOS_ROLE_LEARNER), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 5, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, voters(c, 1), 15);
	c->cut[1] = 0;
	cluster_lead(c, 1);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, 1);
	expect_voters(c, 15);
	expect_progress(c, 1);
}

/* P23: a leader proposes a change only after a value was chosen at the leader's own ballot. */
static void new_leader_proposes_a_value_before_a_change(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 1);
	const u64 first = core->log.prefix + 1;

	KUNIT_ASSERT_FALSE(test, core->grant.proved);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 3);
	KUNIT_EXPECT_EQ(test, core->membership.version, first + 1);
}

static void change_that_cannot_work_is_refused(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 1);

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 1, PAXOS_ROLE_VOTER), -EEXIST);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 9, PAXOS_ROLE_VOTER), -ENOENT);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, 0), -EINVAL);
	/* Only one voter receives the HELLOs of node 4. */
	c->cut[3] = paxos_node_bit(2) | paxos_node_bit(3);
	cluster_pass(c, WAIT);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), -ENOTCONN);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 4, 4, PAXOS_ROLE_VOTER), -ENOTCONN);
	c->cut[3] = 0;
	cluster_pass(c, WAIT);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), -EBUSY);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), 0);
}

/*
 * If node 3 became a learner, a quorum would need both remaining voters. But one of these voters,
 * node 2, is down.
 */
static void change_that_would_stop_the_group_is_refused(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	c->node[1]->down = true;
	cluster_pass(c, WAIT);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), -EBUSY);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, voters(c, 1), 5);
}

/* Restart node @id without its state, and make @leader the leader. No value is submitted. */
static void reboot(struct cluster *c, u8 id, u8 leader)
{
	cluster_restart(c, id);
	cluster_add_members(c, id, 0);
	cluster_pass(c, 100);
	cluster_lead(c, leader);
}

/* Let @ms pass, and keep renewing the leader's grant, as the candidate would. */
static void pass_with_leader(struct cluster *c, u8 leader, u32 ms)
{
	for (; ms >= 1000; ms -= 1000) {
		const u64 ballot = cluster_core(c, leader)->grant.ballot;
		struct paxos_event ev = {
			.type = PAXOS_EVENT_RENEW,
			.grant = { .owner = OWNER, .ballot = ballot },
		};

		cluster_pass(c, 1000);
		if (ev.grant.ballot)
			cluster_do(c, leader, &ev);
	}
	cluster_pass(c, ms);
}

/* P8: the new incarnation replaces the old one. */
static void voter_without_state_gets_its_vote_back(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	int i;

	for (i = 0; i < 2; i++) {
		reboot(c, 3, 1);
		KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->state, PAXOS_STATE_NON_VOTING);
		/* After the second restart, the node waits twice as long for its vote. */
		pass_with_leader(c, 1, (i + 1) * PAXOS_SILENT_MS - 500);
		KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->state, PAXOS_STATE_NON_VOTING);
		pass_with_leader(c, 1, 2500);
		expect_voters(c, 7);
	}
	/* Nodes 1 and 2 lose their state in turn, too, and the group still goes on. */
	reboot(c, 1, 2);
	pass_with_leader(c, 2, WAIT);
	expect_voters(c, 7);
	reboot(c, 2, 3);
	pass_with_leader(c, 3, WAIT);
	expect_voters(c, 7);
	expect_progress(c, 3);
	cluster_no_alarm(c);
}

/* Restart node 3, and check that it gets its vote back after about @ms. Node 1 leads. */
static void expect_return_after(struct cluster *c, u32 ms)
{
	reboot(c, 3, 1);
	pass_with_leader(c, 1, ms - 500);
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 3)->state, PAXOS_STATE_NON_VOTING);
	pass_with_leader(c, 1, 2500);
	expect_voters(c, 7);
}

static void return_takes_ten_timeouts_and_at_most_a_minute(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	cluster_core(c, 1)->config.timeout_max = 4000;
	expect_return_after(c, 40000);
	expect_return_after(c, 60000);
}

static void restart_after_a_long_time_waits_no_longer(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	expect_return_after(c, PAXOS_SILENT_MS);
	c->now += PAXOS_REPLACED_MS;
	expect_return_after(c, PAXOS_SILENT_MS);
}

static void replacements_in_a_relearned_log_are_not_recent(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	expect_return_after(c, PAXOS_SILENT_MS);
	c->now += PAXOS_REPLACED_MS;
	reboot(c, 1, 2);
	pass_with_leader(c, 2, WAIT);
	expect_return_after(c, PAXOS_SILENT_MS);
}

static bool is_accept_for_node_2(struct cluster *c, u8 to, struct paxos_out *out)
{
	(void)c;
	return to == 2 && out->msg.type == PAXOS_WIRE_ACCEPT;
}

/* P8: a quorum of the old membership must decide the change that names the new incarnation. */
static void voter_is_not_replaced_without_a_quorum(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	reboot(c, 3, 1);
	expect_progress(c, 1);
	c->loses = is_accept_for_node_2;
	pass_with_leader(c, 1, WAIT);
	KUNIT_EXPECT_GT(test, cluster_core(c, 1)->grant.change, cluster_core(c, 1)->log.prefix);
	KUNIT_EXPECT_FALSE(test, paxos_change_is_pending(cluster_core(c, 1)));
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->state, PAXOS_STATE_NON_VOTING);
}

/* P10: node 4 gets no ACCEPT, heartbeat or HELLO, so it learns the ballot only from the change. */
static void new_voter_hands_out_ballots_above_that_of_the_change(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 1);
	u64 ballot;

	c->losing = 1ULL << PAXOS_WIRE_HELLO | 1ULL << PAXOS_WIRE_HEARTBEAT;
	cluster_core(c, 1)->highest_seen = paxos_ballot_make(900, 1, true);
	ballot = cluster_core(c, 1)->highest_seen;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 100);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 4)->state, PAXOS_STATE_VOTING);
	KUNIT_EXPECT_GT(test, cluster_hand_out(c->node[3], OWNER, 0), ballot);
}

/*
 * The other nodes learn all decisions of the leader, and they learn that the leader has resigned.
 * Both happen before any election timeout expires.
 */
static void leader_that_removes_itself_hands_over(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	u8 id;

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 1, 0), 0);
	cluster_pass(c, cluster_core(c, 2)->config.timeout_min / 2);
	expect_voters(c, 6);
	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->leader.ballot, 0);
	expect_progress(c, 2);
}

static void set_quorum_sizes_stay_and_must_intersect(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 5);
	const struct paxos_quorum *q = &cluster_core(c, 2)->membership.options.quorum;
	u8 id;

	for (id = 1; id <= 5; id++)
		cluster_core(c, id)->config.quorum_1 = 3;
	start_group(c, 2);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), -EINVAL);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, q->voters, 4);
	KUNIT_EXPECT_EQ(test, q->phase_1, 3);
	KUNIT_EXPECT_EQ(test, q->phase_2, 2);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 5, PAXOS_ROLE_VOTER), -EINVAL);
}

static void last_voter_is_not_removed(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, cluster_change(new_group(test, 2, 1), 1, 1, 0), -EINVAL);
}

/*
 * Node 3 has lost its state, and gets its vote back through a change. Then a late ACCEPT arrives.
 * It is for an instance at which the change is not yet in force. At that instance the old
 * incarnation of node 3 is the voter, so the new incarnation must not vote. P8
 */
static void new_incarnation_does_not_vote_below_the_change(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 3);
	const struct paxos_slot *slot;
	struct paxos_entry entry;
	struct paxos_msg msg = { .type = PAXOS_WIRE_ACCEPT, .n_entries = 1, .entry = &entry };
	u64 last;

	reboot(c, 3, 1);
	pass_with_leader(c, 1, WAIT);
	KUNIT_ASSERT_EQ(test, core->state, PAXOS_STATE_VOTING);
	KUNIT_ASSERT_GT(test, core->membership.version, 0);
	last = core->membership.version + CLUSTER_WINDOW - 1;
	slot = paxos_log_find(&core->log, last);
	KUNIT_ASSERT_NOT_NULL(test, slot);
	msg.accept.ballot = paxos_ballot_make(1000, 1, true);
	cluster_entry(&entry, last, slot->chosen, NULL);
	KUNIT_EXPECT_EQ(test, cluster_receive(c->node[2], 1, &msg), PAXOS_REASON_NON_VOTING);
	KUNIT_EXPECT_EQ(test, slot->vbal, 0);
	expect_progress(c, 1);
}

/* Submit values at the leader, and let a second pass. */
static void load_leader(struct cluster *c, u8 leader, u32 n)
{
	struct paxos_value *value[16];

	cluster_values(c, leader, value, n, 10);
	KUNIT_EXPECT_EQ(c->test, cluster_submit(c, leader, OWNER, value, n), 0);
	pass_with_leader(c, leader, PAXOS_HELLO_MS);
}

/* The leader must slow down, because node 3 cannot get its vote back while it falls behind. */
static void leader_takes_fewer_values_for_a_late_voter(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 1);
	struct paxos_value *value[12];
	int i;

	core->log.window = 16;
	cluster_lead(c, 1);
	load_leader(c, 1, 16);
	load_leader(c, 1, 4);
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	reboot(c, 3, 1);
	for (i = 0; i < 12; i++)
		load_leader(c, 1, 2);
	KUNIT_EXPECT_EQ(test, core->grant.pace.limit, 8);
	c->node[1]->down = true;
	cluster_values(c, 1, value, ARRAY_SIZE(value), 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, value, ARRAY_SIZE(value)), 0);
	cluster_pass(c, 1);
	KUNIT_EXPECT_EQ(test, core->grant.next, core->log.prefix + 9);
	c->node[1]->down = false;
	c->losing = 0;
	/*
	 * Pretend that node 3 has often got its vote back recently. It then has to wait a minute
	 * for its vote, even after it has caught up.
	 */
	core->peer[2].replacements = 5;
	core->peer[2].replaced_at = core->now;
	pass_with_leader(c, 1, 12 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, core->log.prefix);
	KUNIT_EXPECT_TRUE(test, core->grant.ballot);
	KUNIT_EXPECT_EQ(test, core->grant.pace.limit, 0);
	pass_with_leader(c, 1, 60 * PAXOS_HELLO_MS);
	expect_voters(c, 7);
	cluster_no_alarm(c);
}

/* P8: node 5 gets its vote back, but node 4 still has to wait. */
static void one_voter_at_a_time_gets_its_vote_back(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 0);

	cluster_restart(c, 4);
	cluster_core(c, 4)->config.manual = true;
	cluster_add_members(c, 4, 0);
	reboot(c, 5, 1);
	pass_with_leader(c, 1, WAIT);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 5)->state, PAXOS_STATE_VOTING);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->state, PAXOS_STATE_NON_VOTING);
}

/*
 * Node 3 restarts without its state, and later gets its vote back. Node 2 receives no datagram from
 * the restarted node 3, and learns the new incarnation only from the log. Then node 1 loses its
 * state. Node 2 must recognize that node 3 is a voter again, and that the group therefore still has
 * a quorum.
 *
 * If @late is set, node 2 also gets a delayed HELLO that node 3 sent before its restart.
 */
static void return_unheard(struct kunit *test, bool late)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_event ask = { .type = PAXOS_EVENT_ASK };

	c->cut[2] = paxos_node_bit(2);
	c->recording = late;
	cluster_do(c, 2, &ask);
	cluster_settle(c);
	c->recording = false;
	reboot(c, 3, 1);
	pass_with_leader(c, 1, WAIT);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->state, PAXOS_STATE_VOTING);
	KUNIT_EXPECT_GT(test, cluster_core(c, 2)->membership.version, 0);
	cluster_replay(c);
	cluster_restart(c, 1);
	cluster_add_members(c, 1, 0);
	cluster_pass(c, PAXOS_HELLO_MS);
	KUNIT_EXPECT_FALSE(test, paxos_bootstrap_is_dead(cluster_core(c, 2)));
}

static void voter_that_returned_unheard_is_not_lost(struct kunit *test)
{
	return_unheard(test, false);
}

static void late_hello_does_not_show_that_a_voter_is_lost(struct kunit *test)
{
	return_unheard(test, true);
}

static void voter_with_manual_return_waits_for_the_operator(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	cluster_restart(c, 3);
	cluster_core(c, 3)->config.manual = true;
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 100);
	expect_progress(c, 1);
	pass_with_leader(c, 1, 2 * WAIT);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->state, PAXOS_STATE_NON_VOTING);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 3, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 7);
}

/*
 * Two hosts take turns in using the same node id. Neither becomes a voter, and the leader raises an
 * alarm.
 */
static void two_hosts_with_one_id_are_reported(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_config *config;
	u32 turn;

	reboot(c, 3, 1);
	config = &cluster_core(c, 3)->config;
	for (turn = 0; turn < 12; turn++) {
		config->incarnation[1] ^= 1;
		pass_with_leader(c, 1, 1000);
	}
	KUNIT_EXPECT_EQ(test, c->node[0]->alarms, 1);
	KUNIT_EXPECT_EQ(test, c->node[0]->alarm, PAXOS_ALARM_TWINS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->membership.version, 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_VOTER), -EEXIST);
	pass_with_leader(c, 1, 2 * WAIT);
	expect_voters(c, 7);
}

static void operator_replaces_a_voter_after_its_twin_has_stopped(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	reboot(c, 3, 1);
	cluster_core(c, 3)->config.manual = true;
	cluster_core(c, 1)->peer[2].twins = PAXOS_TWINS;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_VOTER), -EEXIST);
	pass_with_leader(c, 1, WAIT);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_VOTER), 0);
}

/* P23a */
static void trim_keeps_a_pending_change_and_one_in_force(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 1);
	u64 version;

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	version = core->membership.version;
	cluster_trim(c, 1, version + CLUSTER_WINDOW - 2, 0);
	KUNIT_EXPECT_EQ(test, core->kept[PAXOS_BASE_PENDING].instance, version);
	KUNIT_EXPECT_NULL(test, core->kept[PAXOS_BASE_IN_FORCE].value);
	cluster_trim(c, 1, version + CLUSTER_WINDOW - 1, 0);
	KUNIT_EXPECT_EQ(test, core->log.trim, version + CLUSTER_WINDOW - 1);
	KUNIT_ASSERT_NOT_NULL(test, core->kept[PAXOS_BASE_IN_FORCE].value);
	KUNIT_EXPECT_EQ(test, core->kept[PAXOS_BASE_IN_FORCE].instance, version);
	KUNIT_EXPECT_NULL(test, core->kept[PAXOS_BASE_PENDING].value);
}

/*
 * Node 1 becomes the only voter, and node 2 misses that change. Node 1 goes on alone and trims its
 * log. P23a
 */
static void former_voter_learns_that_the_other_one_went_on(struct kunit *test)
{
	struct cluster *c = new_group(test, 2, 0);
	u64 version;

	expect_progress(c, 1);
	c->losing = 1ULL << PAXOS_WIRE_DECIDED | 1ULL << PAXOS_WIRE_HEARTBEAT |
		    1ULL << PAXOS_WIRE_HELLO | 1ULL << PAXOS_WIRE_VALUES;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	version = cluster_core(c, 1)->membership.version;
	KUNIT_ASSERT_EQ(test, voters(c, 1), 1);
	KUNIT_ASSERT_EQ(test, voters(c, 2), 3);
	c->node[1]->down = true;
	c->losing = 0;
	cluster_lead(c, 1);
	while (cluster_core(c, 1)->log.prefix < version + 3 * CLUSTER_WINDOW) {
		load_leader(c, 1, 16);
		while (c->node[0]->n_values)
			paxos_value_put(c->node[0]->value[--c->node[0]->n_values]);
	}
	cluster_trim(c, 1, cluster_core(c, 1)->log.prefix, 0);
	c->node[1]->down = false;
	cluster_pass(c, WAIT);
	cluster_snapshot(c, 1, 2);
	KUNIT_EXPECT_EQ(test, voters(c, 2), 1);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, cluster_core(c, 1)->log.prefix);
}

/* A node keeps a copy of the change that is in force at its trim point. Flip a bit of this copy. */
static void damage_base(struct kunit *test, struct paxos_core *core)
{
	u8 byte;

	KUNIT_ASSERT_NOT_NULL(test, core->kept[PAXOS_BASE_IN_FORCE].value);
	paxos_value_read(core->kept[PAXOS_BASE_IN_FORCE].value, 20, &byte, 1);
	byte ^= 4;
	paxos_value_write(core->kept[PAXOS_BASE_IN_FORCE].value, 20, &byte, 1);
}

/*
 * P34: the base must contain a change, but this node's copy of the change is damaged. In each retry
 * interval, the node sends at most one FETCH for the change, even if programs ask for the base many
 * times.
 */
static void damaged_change_is_fetched_now_and_then(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct cluster_node *node = c->node[0];

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	cluster_trim(c, 1, node->core.log.prefix, 0);
	damage_base(test, &node->core);
	cluster_base(c, 1, node->core.log.trim, -EAGAIN);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FETCH), 1);
	cluster_base(c, 1, node->core.log.trim, -EAGAIN);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FETCH), 0);
	cluster_tick(node, node->core.now + PAXOS_RETRY_MS);
	cluster_base(c, 1, node->core.log.trim, -EAGAIN);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_FETCH), 1);
}

/*
 * P23a: node 4 misses a change, and all other members trim the change from their logs. Each of them
 * keeps a copy of the change. @flip has a bit for each node whose copy is damaged. Bit 0 stands for
 * node 1.
 */
static void join_late(struct kunit *test, u64 flip)
{
	struct cluster *c = new_group(test, 4, 0);
	u8 id;

	c->node[3]->down = true;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	expect_progress(c, 1);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	for (id = 1; id <= 3; id++) {
		struct paxos_core *core = cluster_core(c, id);

		cluster_trim(c, id, core->log.prefix, 0);
		KUNIT_ASSERT_NOT_NULL(test, core->kept[PAXOS_BASE_IN_FORCE].value);
		if (flip & paxos_node_bit(id))
			damage_base(test, core);
	}
	c->node[3]->down = false;
	cluster_base(c, 1, cluster_core(c, 1)->log.trim, flip & 1 ? -EAGAIN : 0);
	cluster_pass(c, WAIT);
	cluster_snapshot(c, 1, 4);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->log.prefix, cluster_core(c, 1)->log.prefix);
	expect_voters(c, 11);
	expect_progress(c, 4);
}

static void late_node_learns_the_membership_at_the_trim_point(struct kunit *test)
{
	join_late(test, 0);
}

static void late_node_learns_it_from_a_member_with_intact_memory(struct kunit *test)
{
	join_late(test, paxos_node_bit(1));
	join_late(test, paxos_node_bit(2));
	/* Nodes 1 and 2 repair their copies of the change with the help of node 3. */
	join_late(test, paxos_node_bit(1) | paxos_node_bit(2));
}

/*
 * Nodes 1 to 3 have trimmed the change from their logs, and their copies of the change are all
 * damaged. Node 4 is behind the others, but still has the intact change. Nodes 1 to 3 fetch the
 * change from node 4 to repair their copies, and can then make a snapshot for node 4.
 */
static void members_repair_the_change_at_the_trim_point(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);
	u8 id;

	expect_progress(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_ASSERT_EQ(test, voters(c, 4), 11);
	c->node[3]->down = true;
	expect_progress(c, 1);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	for (id = 1; id <= 3; id++) {
		cluster_trim(c, id, cluster_core(c, id)->log.prefix, 0);
		damage_base(test, cluster_core(c, id));
	}
	c->node[3]->down = false;
	cluster_pass(c, WAIT);
	for (id = 1; id <= 3; id++)
		cluster_base(c, id, cluster_core(c, id)->log.trim, -EAGAIN);
	cluster_settle(c);
	cluster_snapshot(c, 1, 4);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->log.prefix, cluster_core(c, 1)->log.prefix);
	for (id = 1; id <= 3; id++)
		cluster_base(c, id, cluster_core(c, id)->log.trim, 0);
	expect_progress(c, 4);
}

/*
 * Node 4 has missed a change, and gets this change in the base of a snapshot. But its log is full,
 * so there is no memory for the change. The first attempt to install the base fails, but this
 * attempt trims the log to make room. The second attempt succeeds.
 */
static void late_node_with_a_full_log_learns_it(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);
	struct paxos_pool *pool = &c->node[3]->pool;
	void *taken[PAXOS_CHUNK_CLASSES] = { NULL }, *chunk;
	enum paxos_chunk_class class;
	struct paxos_value *value;
	u64 trim;
	u8 id;

	/* This value is about as long as the change, so trimming it frees enough memory. */
	cluster_values(c, 1, &value, 1, 208);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	cluster_pass(c, PAXOS_HELLO_MS);
	c->node[3]->down = true;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	for (id = 1; id <= 3; id++)
		cluster_trim(c, id, cluster_core(c, id)->log.prefix, 0);
	pool->limit = pool->given;
	for (class = 0; class < PAXOS_CHUNK_CLASSES; class++) {
		while (pool->n_free[class]) {
			chunk = paxos_pool_pop(pool, class);
			*(void **)chunk = taken[class];
			taken[class] = chunk;
		}
	}
	c->node[3]->down = false;
	trim = cluster_core(c, 1)->log.trim;
	KUNIT_EXPECT_EQ(test, cluster_install(c, 4, cluster_base(c, 1, trim, 0), trim), -EAGAIN);
	cluster_pass(c, WAIT);
	cluster_snapshot(c, 1, 4);
	KUNIT_EXPECT_EQ(test, voters(c, 4), 11);
	for (class = 0; class < PAXOS_CHUNK_CLASSES; class++) {
		while (taken[class]) {
			chunk = taken[class];
			taken[class] = *(void **)chunk;
			paxos_pool_push(pool, class, chunk);
		}
	}
}

/*
 * Node 5 installs a snapshot, so it never sees the change that made node 3 a learner. It only sees
 * that node 3 is no longer a voter, and must not conclude that node 3 was removed.
 */
static void late_node_keeps_a_former_voter(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 0);
	u8 id;

	c->node[4]->down = true;
	for (id = 3; id <= 4; id++) {
		cluster_lead(c, 1);
		KUNIT_EXPECT_EQ(test, cluster_change(c, 1, id, PAXOS_ROLE_LEARNER), 0);
		cluster_pass(c, 2 * PAXOS_HELLO_MS);
	}
	expect_voters(c, 19);
	for (id = 1; id <= 4; id++)
		cluster_trim(c, id, cluster_core(c, id)->log.prefix, 0);
	c->node[4]->down = false;
	cluster_pass(c, WAIT);
	cluster_snapshot(c, 1, 5);
	cluster_pass(c, 12 * PAXOS_SILENT_MS);
	expect_voters(c, 19);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 5)->peer[2].present);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 5)->peer[3].present);
	/*
	 * Node 3 now goes down. If a former voter is silent for a minute, node 5 assumes that this
	 * voter was removed from the group. Node 5 then drops the voter from its members.
	 */
	c->node[2]->down = true;
	cluster_pass(c, 60000 + 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 5)->peer[2].present);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 5)->peer[3].present);
}

/*
 * A removed voter stays a member until it knows of its removal, or until it has been silent for a
 * minute.
 */
static void removed_voter_leaves_once_it_knows(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, 0), 0);
	/*
	 * Node 4 stays a member for a few more seconds. Its operator may have run "member del" on
	 * node 4 itself. That command waits until node 4 has learned that a quorum of the new
	 * voters has the change. Node 4 learns this from the messages of the other nodes.
	 */
	cluster_pass(c, PAXOS_SILENT_MS - PAXOS_HELLO_MS);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->peer[3].present);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	expect_voters(c, 7);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->peer[3].present);
	expect_progress(c, 1);
	c->node[2]->down = true;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, 0), 0);
	cluster_pass(c, 100);
	expect_progress(c, 1);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->peer[2].present);
	cluster_pass(c, 60000 + 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->peer[2].present);
}

static void removed_voter_stays_until_a_quorum_has_switched(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	c->node[2]->down = true;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, 0), 0);
	cluster_pass(c, 6 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->peer[1].present);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 2)->removed);
	c->node[2]->down = false;
	cluster_pass(c, 3 * PAXOS_SILENT_MS);
	expect_voters(c, 5);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->peer[1].present);
}

static void add_member(struct cluster *c, u8 at, u8 node, u8 role, u8 subnet)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER,
		.member = {
			.node = node,
			.role = role,
			.place = {
				.family = 4,
				.port = cpu_to_be16(7),
				.addr = { 10, 0, subnet, node },
			},
		},
	};

	cluster_do(c, at, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, 0);
}

/* Let node 3 lead, and change the role of a node. */
static void change_by_3(struct cluster *c, u8 node, u8 role, u64 expected)
{
	cluster_lead(c, 3);
	KUNIT_EXPECT_EQ(c->test, cluster_change(c, 3, node, role), 0);
	cluster_pass(c, PAXOS_SILENT_MS + 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(c->test, voters(c, 3), expected);
}

/*
 * Nodes 1 and 2 left the group, moved to new addresses and joined again. Node 3 then loses its
 * state, and learns these changes from the log one by one. While it catches up, node 3 must neither
 * drop nodes 1 and 2 nor use their old addresses.
 */
static void old_changes_do_not_cut_off_a_late_node(struct kunit *test)
{
	const u8 learner = PAXOS_ROLE_LEARNER, voter = PAXOS_ROLE_VOTER;
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 3);
	int i;
	u8 id;

	for (id = 1; id <= 2; id++) {
		add_member(c, 3, id, voter, 1);
		change_by_3(c, id, 0, voters(c, 3) & ~paxos_node_bit(id));
	}
	for (id = 1; id <= 2; id++) {
		add_member(c, 3, id, learner, 2);
		change_by_3(c, id, learner, voters(c, 3));
		change_by_3(c, id, voter, voters(c, 3) | paxos_node_bit(id));
	}
	expect_voters(c, 7);
	cluster_restart(c, 3);
	core->config.role = voter;
	for (id = 1; id <= 2; id++)
		add_member(c, 3, id, voter, 3);
	/* Slow node 3 down, and stop it at the part of the log where it is the only voter. */
	c->drop_every = 4;
	for (i = 0; i < 20000 && voters(c, 3) != 4; i++)
		cluster_pass(c, 1);
	KUNIT_EXPECT_EQ(test, voters(c, 3), 4);
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	c->losing = 0;
	c->drop_every = 0;
	cluster_pass(c, 20000);
	KUNIT_EXPECT_EQ(test, core->log.prefix, cluster_core(c, 1)->log.prefix);
	KUNIT_EXPECT_EQ(test, core->members, 3);
	for (id = 1; id <= 2; id++)
		KUNIT_EXPECT_EQ(test, core->peer[id - 1].place.addr[2], 3);
}

/*
 * Node 3 left the group and came back as a learner. Node 4 then loses its state, and catches up.
 * Node 4 must not drop node 3, because the operator configured node 3 as a learner.
 */
static void expect_former_voter_stays(struct kunit *test, bool by_snapshot)
{
	struct cluster *c = new_group(test, 4, 0);
	u8 id;

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, 0), 0);
	cluster_pass(c, WAIT + PAXOS_HELLO_MS);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->peer[2].present);
	for (id = 1; id <= 2; id++)
		add_member(c, id, 3, PAXOS_ROLE_LEARNER, 0);
	for (id = 1; id <= 3 && by_snapshot; id++)
		cluster_trim(c, id, cluster_core(c, id)->log.prefix, 0);
	cluster_restart(c, 4);
	for (id = 1; id <= 3; id++)
		add_member(c, 4, id, id == 3 ? PAXOS_ROLE_LEARNER : PAXOS_ROLE_VOTER, 0);
	cluster_pass(c, WAIT);
	if (by_snapshot)
		cluster_snapshot(c, 1, 4);
	cluster_pass(c, 12 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->log.prefix, cluster_core(c, 1)->log.prefix);
	KUNIT_EXPECT_EQ(test, voters(c, 4), 11);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 4)->members, 7);
}

static void former_voter_stays_a_learner_of_a_late_node(struct kunit *test)
{
	expect_former_voter_stays(test, true);
	expect_former_voter_stays(test, false);
}

/*
 * While node 3 is cut off, nodes 4 and 5 replace nodes 1 and 2. To find the group again, node 3
 * needs the address of only one of the new voters.
 */
static void node_that_missed_all_changes_needs_one_address(struct kunit *test)
{
	static const struct { u8 by, node, role; } steps[] = {
		{ 2, 4, PAXOS_ROLE_VOTER }, { 2, 1, 0 }, { 2, 5, PAXOS_ROLE_VOTER }, { 4, 2, 0 },
	};
	struct cluster *c = new_group(test, 5, 2);
	struct paxos_event gone = { .type = PAXOS_EVENT_MEMBER_GONE };
	u32 i;

	for (i = 4; i <= 5; i++) {
		gone.member.node = (u8)i;
		cluster_do(c, 3, &gone);
		KUNIT_EXPECT_EQ(test, gone.error, 0);
	}
	for (i = 0; i < 5; i++)
		c->cut[i] = i == 2 ? ~0ULL : paxos_node_bit(3);
	cluster_pass(c, WAIT);
	for (i = 0; i < ARRAY_SIZE(steps); i++) {
		cluster_lead(c, steps[i].by);
		KUNIT_EXPECT_EQ(test, cluster_change(c, steps[i].by, steps[i].node, steps[i].role),
				0);
		cluster_pass(c, WAIT + PAXOS_HELLO_MS);
	}
	KUNIT_EXPECT_EQ(test, voters(c, 4), 28);
	c->node[0]->down = true;
	c->node[1]->down = true;
	memset(c->cut, 0, sizeof(c->cut));
	cluster_pass(c, WAIT);
	KUNIT_EXPECT_EQ(test, voters(c, 3), 7);
	add_member(c, 3, 4, PAXOS_ROLE_LEARNER, 0);
	cluster_pass(c, WAIT);
	expect_voters(c, 28);
	expect_progress(c, 3);
}

/*
 * If the learner became a voter now, the group could decide nothing until this new voter had caught
 * up.
 */
static void learner_far_behind_does_not_become_a_voter(struct kunit *test)
{
	struct cluster *c = new_group(test, 2, 1);
	struct paxos_value *value[CLUSTER_WINDOW / 2 + 1];
	u8 id;

	c->losing = BIT_ULL(PAXOS_WIRE_VALUES) | BIT_ULL(PAXOS_WIRE_ACCEPT);
	for (id = 1; id <= 2; id++) {
		cluster_values(c, id, value, ARRAY_SIZE(value), 10);
		KUNIT_EXPECT_EQ(test, cluster_submit(c, id, OWNER, value, ARRAY_SIZE(value)), 0);
	}
	cluster_pass(c, PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_VOTER), -ENOTCONN);
	c->losing = 0;
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 3);
}

/*
 * At first only node 2 knows node 4. Node 2 submits a change. This change carries the address of
 * node 4, so all nodes add node 4 as a member.
 */
static void change_names_the_addresses_of_its_nodes(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 4);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER,
		.member = {
			.node = 4,
			.role = PAXOS_ROLE_LEARNER,
			.place = { .family = 4, .port = cpu_to_be16(7), .addr = { 10, 0, 0, 4 } },
		},
	};
	u8 id;

	c->n = 3;
	for (id = 1; id <= 3; id++)
		cluster_add_members(c, id, 0);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	cluster_lead(c, 1);
	cluster_do(c, 2, &ev);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 4, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	for (id = 1; id <= 3; id++) {
		const struct paxos_peer *peer = &cluster_core(c, id)->peer[3];

		KUNIT_EXPECT_TRUE(test, peer->present);
		KUNIT_EXPECT_MEMEQ(test, &peer->place, &ev.member.place, sizeof(peer->place));
		/* The voters are the same, so the leader goes on. */
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->membership.version, 0);
	}
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->grant.ballot);
}

/*
 * The operator gives node 3 a new address. Only node 2 is told, so the leader still has the old
 * address. The leader then changes the role of node 4. This change must not make node 2 use the old
 * address again.
 */
static void change_of_another_node_keeps_an_address(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER_MOVED,
		.member = {
			.node = 3,
			.place = { .family = 4, .port = cpu_to_be16(7), .addr = { 10, 0, 0, 4 } },
		},
	};

	cluster_core(c, 1)->peer[2].place = ev.member.place;
	cluster_core(c, 1)->peer[2].place.addr[3] = 3;
	cluster_do(c, 2, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 100);
	expect_voters(c, 7);
	KUNIT_EXPECT_MEMEQ(test, &cluster_core(c, 2)->peer[2].place, &ev.member.place,
			   sizeof(ev.member.place));
	ev.member.node = 5;
	cluster_do(c, 2, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -ENOENT);
}

/*
 * P34: a bit of a decided change flips in the memory of node 3. Node 3 then fetches the change from
 * another node.
 */
static void damaged_change_is_fetched_again(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 0);
	struct paxos_core *core = cluster_core(c, 3);
	struct paxos_slot *slot;
	u8 byte, id;

	/* Node 3 votes for the change, and learns of the decision only after the damage. */
	expect_progress(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_LEARNER), 0);
	for (id = 1; id <= c->n; id++)
		c->cut[id - 1] = paxos_node_bit(3);
	cluster_settle(c);
	slot = paxos_log_find(&core->log, core->log.top);
	KUNIT_ASSERT_NOT_NULL(test, slot);
	KUNIT_ASSERT_NOT_NULL(test, slot->vval);
	KUNIT_ASSERT_EQ(test, slot->vval->kind, PAXOS_KIND_MEMBERSHIP);
	paxos_value_read(slot->vval, 20, &byte, 1);
	byte ^= 4;
	paxos_value_write(slot->vval, 20, &byte, 1);
	memset(c->cut, 0, sizeof(c->cut));
	c->losing = BIT_ULL(PAXOS_WIRE_FETCH);
	cluster_pass(c, PAXOS_HELLO_MS);
	KUNIT_EXPECT_GT(test, core->repair_at, 0);
	KUNIT_EXPECT_GT(test, paxos_core_deadline(core), core->now);
	c->losing = 0;
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	expect_voters(c, 0x1f & ~paxos_node_bit(2));
	cluster_no_alarm(c);
}

/*
 * A damaged change is fetched again even if it is already in force. A trim needs the bytes of this
 * change, so every trim would fail until the change is repaired.
 */
static void trim_repairs_a_damaged_change(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 1);
	const struct paxos_slot *slot;
	u64 version;
	u8 byte;

	expect_progress(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	version = core->membership.version;
	KUNIT_ASSERT_GT(test, version, 1);
	slot = paxos_log_find(&core->log, version);
	KUNIT_ASSERT_NOT_NULL(test, slot);
	paxos_value_read(slot->chosen, 20, &byte, 1);
	byte ^= 4;
	paxos_value_write(slot->chosen, 20, &byte, 1);
	cluster_trim(c, 1, version, -EAGAIN);
	KUNIT_EXPECT_EQ(test, core->log.trim, 0);
	cluster_pass(c, 100);
	cluster_trim(c, 1, version, 0);
	KUNIT_EXPECT_EQ(test, core->log.trim, version);
}

/*
 * The change in force at node 1's trim point is damaged, and the other members have dropped their
 * copies. Node 1 keeps this change anyway, so a trim does not need its bytes. A base needs them.
 */
static void damaged_change_that_is_already_kept_does_not_block_a_trim(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);
	struct paxos_core *core = cluster_core(c, 1);
	u8 id;

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	cluster_trim(c, 1, core->log.prefix, 0);
	expect_progress(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	for (id = 2; id <= 4; id++)
		cluster_trim(c, id, core->log.prefix, 0);
	damage_base(test, core);
	cluster_base(c, 1, core->membership.version, -EAGAIN);
	cluster_pass(c, PAXOS_HELLO_MS);
	cluster_trim(c, 1, core->membership.version, 0);
	KUNIT_EXPECT_EQ(test, core->kept[PAXOS_BASE_PENDING].instance, core->membership.version);
	cluster_base(c, 1, core->membership.version, -EAGAIN);
	/* The second change is in force here, so it replaces the damaged one. */
	cluster_trim(c, 1, core->log.prefix, 0);
	cluster_base(c, 1, core->log.trim, 0);
}

/*
 * If the operator sets the address of a removed voter, that node stays in the group as a learner.
 */
static void removed_voter_stays_if_it_is_added_again(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER_MOVED,
		.member = {
			.node = 4,
			.place = { .family = 4, .port = cpu_to_be16(7), .addr = { 10 } },
		},
	};

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, 0), 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_GT(test, cluster_core(c, 1)->peer[3].leaves, 0);
	cluster_do(c, 1, &ev);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->peer[3].present);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 2)->peer[3].present);
}

/* Tell node @at that @node has the new address 10.0.0.@last. @node may be @at itself. */
static int move(struct cluster *c, u8 at, u8 node, u8 last, bool force)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER_MOVED,
		.member = {
			.node = node,
			.force = force,
			.place = {
				.family = 4,
				.port = cpu_to_be16(7),
				.addr = { 10, 0, 0, last },
			},
		},
	};

	cluster_do(c, at, &ev);
	return ev.error;
}

/* At each other node that is up, check that the address of @node ends in @last. */
static void expect_place(struct cluster *c, u8 node, u8 last)
{
	u8 id;

	for (id = 1; id <= c->n; id++)
		if (id != node && !c->node[id - 1]->down)
			KUNIT_EXPECT_EQ(c->test, cluster_core(c, id)->peer[node - 1].place.addr[3],
					last);
}

/*
 * Node 2 gets a new address. The other nodes learn this address from the log. Node 2 starts to use
 * the address after all other nodes have learned it.
 */
static void node_moves_to_another_address(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 1);
	struct paxos_core *core = cluster_core(c, 2);
	u8 id;

	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, false), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, core->moves_at, PAXOS_MOVES);
	KUNIT_EXPECT_EQ(test, core->config.place.addr[3], 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	/* Node 4 does not hear of the change yet. */
	for (id = 1; id <= 3; id++)
		c->cut[id - 1] = paxos_node_bit(4);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, core->moves_at, core->membership.version);
	KUNIT_EXPECT_GT(test, core->moves_at, 0);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, false), 0);
	KUNIT_EXPECT_EQ(test, core->moves_at, core->membership.version);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 8, false), -EBUSY);
	for (id = 1; id <= 3; id++)
		c->cut[id - 1] = 0;
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, core->moves_at, 0);
	expect_place(c, 2, 9);
	expect_voters(c, 7);
	expect_progress(c, 1);
	cluster_no_alarm(c);
}

/*
 * Node 3 has learned of a change that removes node 2. Before the change is in force, nodes 1 and 2
 * are destroyed, and node 3 recovers the group. Node 2 must stay a member of the recovered group,
 * so that node 2 can learn of the recovery.
 */
static void recovery_cancels_a_removal(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	int i;

	c->node[2]->down = true;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, 0), 0);
	cluster_pass(c, 100);
	c->node[2]->down = false;
	c->drop_every = 2;
	for (i = 0; i < 20000 && !core->next.version; i++)
		cluster_pass(c, 1);
	KUNIT_ASSERT_GT(test, core->next.version, 0);
	c->node[0]->down = true;
	c->node[1]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	cluster_do(c, 3, &ev);
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	cluster_pass(c, 60000 + 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, core->members, 3);
}

/*
 * A move normally needs a leader. But if the node's old address no longer works, the node cannot
 * reach a leader. So the operator can force the move.
 */
static void node_without_a_leader_moves_at_once_by_force(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 2);

	c->node[0]->down = true;
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, false), -EBUSY);
	KUNIT_EXPECT_EQ(test, core->moves_at, 0);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, true), 0);
	KUNIT_EXPECT_EQ(test, core->moves_at, PAXOS_MOVES);
	KUNIT_EXPECT_EQ(test, core->config.place.addr[3], 9);
}

/*
 * Node 2 takes back a move. Members may already know the new address, so another change has to put
 * the old address into the log again.
 */
static void move_is_taken_back_by_another_move(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 1, true), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	expect_place(c, 2, 1);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 1, false), -EBUSY);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 1, true), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->moves_at, PAXOS_MOVES);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->moves_at, 0);
	expect_place(c, 2, 1);
}

/*
 * A host that restarts without its state learns all changes from the log again, including the
 * addresses in them. So a forced move must get into the log, too. Otherwise this host would end up
 * with the address from before the move.
 */
static void forced_move_is_in_the_log_too(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);

	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 8, true), 0);
	KUNIT_EXPECT_EQ(test, move(c, 1, 2, 8, false), 0);
	KUNIT_EXPECT_EQ(test, move(c, 3, 2, 8, false), 0);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->moves_at, 0);
	cluster_lead(c, 1);
	cluster_restart(c, 3);
	cluster_add_members(c, 3, 0);
	KUNIT_EXPECT_EQ(test, move(c, 3, 2, 8, false), 0);
	cluster_pass(c, 20 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, cluster_core(c, 1)->log.prefix);
	expect_place(c, 2, 8);
}

/*
 * Node 3 restarts and is configured with the present address of node 2, but does not hear node 2 at
 * first. Node 3 then learns an old change from the log. This change sets the old address of node 2.
 * A later change in the log has moved node 2, and that change must set the present address again.
 */
static void last_move_in_the_log_counts(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 0);

	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 1, true), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	expect_place(c, 2, 9);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	cluster_restart(c, 3);
	cluster_add_members(c, 3, 0);
	KUNIT_EXPECT_EQ(test, move(c, 3, 2, 9, false), 0);
	c->cut[1] = paxos_node_bit(3);
	/* Pretend that node 3 has applied the old change. Then let it hear node 2. */
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	cluster_core(c, 3)->peer[1].place.addr[3] = 1;
	cluster_core(c, 3)->peer[1].logged = true;
	c->cut[1] = 0;
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	c->losing = 0;
	cluster_pass(c, 20 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, cluster_core(c, 1)->log.prefix);
	expect_place(c, 2, 9);
}

/* Node 1 has no quorum when it moves, so only the change of node 2 has its new address. */
static void one_change_records_nodes_that_move_together(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 0);

	KUNIT_EXPECT_EQ(test, move(c, 5, 1, 1, false), 0);
	c->node[4]->down = true;
	KUNIT_EXPECT_EQ(test, move(c, 1, 1, 11, true), 0);
	KUNIT_EXPECT_EQ(test, move(c, 2, 1, 11, false), 0);
	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 12, true), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->moves_at, 0);
	/* Node 5 drops the datagrams from the new address of node 1. */
	c->cut[0] = paxos_node_bit(5);
	c->node[4]->down = false;
	cluster_pass(c, 5 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 5)->peer[0].place.addr[3], 11);
}

static void node_is_misplaced_until_the_log_has_its_address(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	u8 last;

	for (last = 8; last <= 9; last++) {
		cluster_lead(c, 1);
		KUNIT_EXPECT_EQ(test, move(c, 2, 2, last, true), 0);
		KUNIT_EXPECT_EQ(test, paxos_change_is_misplaced(cluster_core(c, 2)), last == 9);
		KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
		cluster_pass(c, 3 * PAXOS_HELLO_MS);
		KUNIT_EXPECT_FALSE(test, paxos_change_is_misplaced(cluster_core(c, 2)));
	}
}

/*
 * The other nodes do not answer a removed node. The removed node must not conclude that they are
 * gone.
 */
static void removed_node_does_not_recover_the_group(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, 0), 0);
	cluster_pass(c, 4 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->peer[2].present);
	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EPERM);
	KUNIT_EXPECT_STREQ(test, paxos_bootstrap_why_not(cluster_core(c, 3)), PAXOS_WHY_REMOVED);
}

/* A member that has no identity yet cannot learn the change, so the move must not wait for it. */
static void move_does_not_wait_for_a_host_outside_the_group(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 1);

	KUNIT_EXPECT_EQ(test, move(c, 2, 2, 9, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 2, PAXOS_ROLE_VOTER), 0);
	cluster_restart(c, 4);
	cluster_add_members(c, 4, 1);
	c->losing = BIT_ULL(PAXOS_WIRE_INIT);
	cluster_pass(c, 5 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->moves_at, 0);
}

/* Only the change that moves the node may name the new address. */
static void other_changes_name_the_old_address(struct kunit *test)
{
	struct cluster *c = new_group(test, 4, 1);

	KUNIT_EXPECT_EQ(test, move(c, 1, 1, 1, true), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 1, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, move(c, 1, 1, 9, false), 0);
	/* Node 4 does not know node 1, as if node 4 were a new host. */
	paxos_change_drop_peer(cluster_core(c, 4), 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 3, PAXOS_ROLE_LEARNER), 0);
	cluster_pass(c, 5 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->moves_at, PAXOS_MOVES);
	expect_place(c, 1, 1);
}

/*
 * P38: the change that moves a node also contains the node's incarnation. If the node has lost its
 * state, this change would also make it a voter again. So the change is refused while the node is
 * far behind.
 */
static void late_voter_gets_no_vote_by_a_move(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_core *core = cluster_core(c, 3);

	expect_progress(c, 1);
	cluster_restart(c, 3);
	cluster_add_members(c, 3, 0);
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	core = cluster_core(c, 3);
	KUNIT_EXPECT_EQ(test, core->state, PAXOS_STATE_NON_VOTING);
	KUNIT_EXPECT_EQ(test, move(c, 3, 3, 9, false), 0);
	core->catchup.target = core->log.prefix + 2 * core->log.window;
	KUNIT_EXPECT_EQ(test, cluster_change(c, 3, 3, PAXOS_ROLE_VOTER), -ENOTCONN);
}

/*
 * An election needs all three voters, but node 3 has a failed journal. The present leader can still
 * get a move decided. The move would end its ballot, and no other leader could be elected.
 */
static void move_of_a_silenced_voter_needs_a_quorum_of_the_others(struct kunit *test)
{
	struct paxos_event fail = { .type = PAXOS_EVENT_HOLD, .hold = PAXOS_HOLD_FAILED };
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	for (id = 1; id <= 3; id++)
		cluster_core(c, id)->config.quorum_1 = 3;
	start_group(c, 0);
	cluster_do(c, 3, &fail);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, move(c, 3, 3, 9, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 3, 3, PAXOS_ROLE_VOTER), -EBUSY);
	cluster_pass(c, 100);
	KUNIT_EXPECT_NE(test, cluster_core(c, 1)->grant.ballot, 0);
}

static void silenced_voter_moves_if_the_others_are_a_quorum(struct kunit *test)
{
	struct paxos_event fail = { .type = PAXOS_EVENT_HOLD, .hold = PAXOS_HOLD_FAILED };
	struct cluster *c = new_group(test, 3, 0);

	cluster_do(c, 3, &fail);
	cluster_pass(c, 100);
	KUNIT_EXPECT_EQ(test, move(c, 3, 3, 9, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 3, 3, PAXOS_ROLE_VOTER), 0);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	expect_place(c, 3, 9);
	expect_progress(c, 1);
}

/*
 * Node 5 is removed, but still learns of the next change. It must stay removed, and must not use a
 * recovery to start a second group.
 */
static void removed_node_stays_removed(struct kunit *test)
{
	struct cluster *c = new_group(test, 5, 0);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	struct paxos_value *value;

	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 5, 0), 0);
	cluster_pass(c, 100);
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 5)->removed);
	cluster_lead(c, 1);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, 0), 0);
	cluster_pass(c, 4 * PAXOS_SILENT_MS);
	KUNIT_ASSERT_EQ(test, voters(c, 5), 7);
	cluster_do(c, 5, &ev);
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_do(c, 5, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EPERM);
	value = cluster_value(c->node[4], 1, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 5, OWNER, &value, 1), -ENOTRECOVERABLE);
}

/*
 * Node 3 was cut off and recovered the group, while nodes 1 and 2 went on with the old group. Now
 * node 2 is down, so the old group has no quorum. Node 1 must still queue the values that programs
 * submit, because the old group goes on when node 2 is back.
 */
static void values_wait_although_the_group_was_recovered(struct kunit *test)
{
	struct cluster *c = new_group(test, 3, 0);
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	struct paxos_value *value;

	c->cut[0] = paxos_node_bit(3);
	c->cut[1] = paxos_node_bit(3);
	c->cut[2] = paxos_node_bit(1) | paxos_node_bit(2);
	cluster_pass(c, 2 * PAXOS_SILENT_MS);
	cluster_do(c, 3, &ev);
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	memset(c->cut, 0, sizeof(c->cut));
	cluster_pass(c, 3 * PAXOS_HELLO_MS);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 1)->successor, 3);
	expect_progress(c, 1);
	c->node[1]->down = true;
	cluster_pass(c, PAXOS_SILENT_MS + 500);
	value = cluster_value(c->node[0], 77, 10);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 1, OWNER, &value, 1), 0);
	c->node[1]->down = false;
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	expect_progress(c, 1);
}

static struct kunit_case change_cases[] = {
	KUNIT_CASE(change_is_in_force_a_window_later),
	KUNIT_CASE(group_grows_and_is_replaced_node_by_node),
	KUNIT_CASE(node_without_the_identity_becomes_no_voter),
	KUNIT_CASE(ballot_is_void_after_a_change),
	KUNIT_CASE(promises_are_void_after_a_change),
	KUNIT_CASE(ballot_is_handed_out_for_one_membership),
	KUNIT_CASE(message_of_another_membership_is_refused),
	KUNIT_CASE(second_change_has_no_effect),
	KUNIT_CASE(change_of_an_old_membership_has_no_effect),
	KUNIT_CASE(new_leader_proposes_a_value_before_a_change),
	KUNIT_CASE(change_that_cannot_work_is_refused),
	KUNIT_CASE(change_that_would_stop_the_group_is_refused),
	KUNIT_CASE(voter_without_state_gets_its_vote_back),
	KUNIT_CASE(return_takes_ten_timeouts_and_at_most_a_minute),
	KUNIT_CASE(restart_after_a_long_time_waits_no_longer),
	KUNIT_CASE(replacements_in_a_relearned_log_are_not_recent),
	KUNIT_CASE(voter_is_not_replaced_without_a_quorum),
	KUNIT_CASE(new_voter_hands_out_ballots_above_that_of_the_change),
	KUNIT_CASE(leader_that_removes_itself_hands_over),
	KUNIT_CASE(set_quorum_sizes_stay_and_must_intersect),
	KUNIT_CASE(last_voter_is_not_removed),
	KUNIT_CASE(operator_replaces_a_voter_after_its_twin_has_stopped),
	KUNIT_CASE(new_incarnation_does_not_vote_below_the_change),
	KUNIT_CASE(leader_takes_fewer_values_for_a_late_voter),
	KUNIT_CASE(one_voter_at_a_time_gets_its_vote_back),
	KUNIT_CASE(voter_that_returned_unheard_is_not_lost),
	KUNIT_CASE(late_hello_does_not_show_that_a_voter_is_lost),
	KUNIT_CASE(voter_with_manual_return_waits_for_the_operator),
	KUNIT_CASE(two_hosts_with_one_id_are_reported),
	KUNIT_CASE(trim_keeps_a_pending_change_and_one_in_force),
	KUNIT_CASE(late_node_learns_the_membership_at_the_trim_point),
	KUNIT_CASE(late_node_learns_it_from_a_member_with_intact_memory),
	KUNIT_CASE(former_voter_learns_that_the_other_one_went_on),
	KUNIT_CASE(members_repair_the_change_at_the_trim_point),
	KUNIT_CASE(damaged_change_is_fetched_now_and_then),
	KUNIT_CASE(late_node_with_a_full_log_learns_it),
	KUNIT_CASE(late_node_keeps_a_former_voter),
	KUNIT_CASE(removed_voter_leaves_once_it_knows),
	KUNIT_CASE(removed_voter_stays_until_a_quorum_has_switched),
	KUNIT_CASE(old_changes_do_not_cut_off_a_late_node),
	KUNIT_CASE(former_voter_stays_a_learner_of_a_late_node),
	KUNIT_CASE(node_that_missed_all_changes_needs_one_address),
	KUNIT_CASE(learner_far_behind_does_not_become_a_voter),
	KUNIT_CASE(change_names_the_addresses_of_its_nodes),
	KUNIT_CASE(change_of_another_node_keeps_an_address),
	KUNIT_CASE(damaged_change_is_fetched_again),
	KUNIT_CASE(trim_repairs_a_damaged_change),
	KUNIT_CASE(damaged_change_that_is_already_kept_does_not_block_a_trim),
	KUNIT_CASE(removed_voter_stays_if_it_is_added_again),
	KUNIT_CASE(node_moves_to_another_address),
	KUNIT_CASE(recovery_cancels_a_removal),
	KUNIT_CASE(node_without_a_leader_moves_at_once_by_force),
	KUNIT_CASE(move_is_taken_back_by_another_move),
	KUNIT_CASE(forced_move_is_in_the_log_too),
	KUNIT_CASE(last_move_in_the_log_counts),
	KUNIT_CASE(one_change_records_nodes_that_move_together),
	KUNIT_CASE(node_is_misplaced_until_the_log_has_its_address),
	KUNIT_CASE(removed_node_does_not_recover_the_group),
	KUNIT_CASE(move_does_not_wait_for_a_host_outside_the_group),
	KUNIT_CASE(other_changes_name_the_old_address),
	KUNIT_CASE(late_voter_gets_no_vote_by_a_move),
	KUNIT_CASE(move_of_a_silenced_voter_needs_a_quorum_of_the_others),
	KUNIT_CASE(silenced_voter_moves_if_the_others_are_a_quorum),
	KUNIT_CASE(removed_node_stays_removed),
	KUNIT_CASE(values_wait_although_the_group_was_recovered),
	{}
};

static struct kunit_suite change_suite = {
	.name = "paxos_change",
	.exit = cluster_exit,
	.test_cases = change_cases,
};

kunit_test_suite(change_suite);
