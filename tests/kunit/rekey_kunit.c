// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of key changes. A group keeps working while its key changes. The group refuses nodes that
 * do not have the key.
 */

#include "cluster.h"

#include "core/replica/rekey.h"

static void make_key(struct paxos_key *key, u8 seed)
{
	u8 secret[PAXOS_KEY_LEN];

	memset(secret, seed, sizeof(secret));
	paxos_key_make(key, secret);
}

/*
 * Does the node send with the key made from @seed? If @seed is 0, check that the node sends without
 * a key.
 */
static bool sends_with_key(struct cluster *c, u8 id, u8 seed)
{
	struct paxos_key key = { };

	if (seed)
		make_key(&key, seed);
	return paxos_keyring_sends(&cluster_core(c, id)->keys)->mark == key.mark;
}

static bool accepts_one_key(struct cluster *c, u8 id)
{
	return hweight64(cluster_core(c, id)->keys.accepts) == 1;
}

static void key_can_change_while_values_are_decided(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 s = 1;
	u8 seed, id;

	for (seed = 1; seed <= 10; seed++) {
		for (id = 1; id <= 3; id++) {
			/* Node 1 sends with the old key until all nodes have the new key. */
			KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, seed - 1));
			KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, seed, false), 0);
			cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, 100));
			s++;
			cluster_pass(c, 20);
		}
		cluster_pass(c, 3000);
		for (id = 1; id <= 3; id++) {
			KUNIT_EXPECT_TRUE(test, sends_with_key(c, id, seed));
			KUNIT_EXPECT_TRUE(test, accepts_one_key(c, id));
		}
	}
	cluster_no_alarm(c);
}

static void old_key_stays_until_all_members_have_the_new_one(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 1, 1, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 2, 1, false), 0);
	cluster_pass(c, 5000);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 0));
	KUNIT_EXPECT_TRUE(test, paxos_rekey_lacks(cluster_core(c, 1), 3));
	KUNIT_EXPECT_FALSE(test, paxos_rekey_lacks(cluster_core(c, 1), 2));
	/* A key that is not in use yet can be replaced, for example if the file was wrong. */
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 1, 2, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 2, 2, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 2, false), 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 2));
	KUNIT_EXPECT_FALSE(test, paxos_rekey_lacks(cluster_core(c, 1), 3));
}

/* The member gets the new key before it comes back, and has no other key. */
static void member_that_is_down_does_not_delay_a_change(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u8 id;

	c->foreign = true;
	c->node[2]->down = true;
	cluster_pass(c, 5000);
	for (id = 1; id <= 2; id++)
		KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, 1, false), 0);
	cluster_pass(c, 3000);
	for (id = 1; id <= 2; id++) {
		KUNIT_EXPECT_TRUE(test, sends_with_key(c, id, 1));
		KUNIT_EXPECT_TRUE(test, accepts_one_key(c, id));
	}
	cluster_restart(c, 3);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 1, true), 0);
	cluster_add_members(c, 3, 0);
	c->node[2]->down = false;
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->state, PAXOS_STATE_NON_VOTING);
}

/*
 * Node 3 restarts with only the new key. The other nodes still send their HELLOs with the old key,
 * so node 3 cannot accept these HELLOs at first.
 */
static void member_can_return_with_the_new_key_during_a_change(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u8 id;

	c->foreign = true;
	for (id = 1; id <= 2; id++)
		KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, 1, false), 0);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 0));
	cluster_restart(c, 3);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 1, true), 0);
	cluster_add_members(c, 3, 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->state, PAXOS_STATE_NON_VOTING);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 1));
	KUNIT_EXPECT_TRUE(test, accepts_one_key(c, 1));
}

/* The test sets each key twice. Even so, the nodes must end up accepting only the newest key. */
static void small_groups_can_change_their_key(struct kunit *test)
{
	unsigned int n;

	for (n = 1; n <= 2; n++) {
		struct cluster *c = cluster_new_group(test, n);
		u8 id, seed;

		for (seed = 1; seed <= 4; seed++) {
			for (id = 1; id <= n; id++)
				KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, (seed + 1) / 2, false),
						0);
			cluster_pass(c, 3000);
			for (id = 1; id <= n; id++) {
				KUNIT_EXPECT_TRUE(test, sends_with_key(c, id, (seed + 1) / 2));
				KUNIT_EXPECT_TRUE(test, accepts_one_key(c, id));
			}
		}
	}
}

/*
 * The operator gives node 3 the key that the node already uses. The node must not store a second
 * copy, because the copy would fill the place in the key ring that the next key needs.
 */
static void present_key_again_does_not_block_a_change(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u8 id;

	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, 1, false), 0);
	cluster_pass(c, 3000);
	for (id = 1; id <= 2; id++)
		KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, 2, false), 0);
	cluster_pass(c, 1000);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 1, false), 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 2, false), 0);
	cluster_pass(c, 3000);
	for (id = 1; id <= 3; id++) {
		KUNIT_EXPECT_TRUE(test, sends_with_key(c, id, 2));
		KUNIT_EXPECT_TRUE(test, accepts_one_key(c, id));
	}
}

/*
 * A HELLO contains only the id of a key. If the new key had the id of the present key, all members
 * would seem to have the new key already. But they would drop each datagram that is sent with the
 * new key.
 */
static void key_with_the_id_of_the_present_one_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_KEY };
	struct paxos_key key;

	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 1, 1, true), 0);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	make_key(&key, 2);
	key.id = paxos_keyring_sends(&cluster_core(c, 1)->keys)->id;
	ev.key.key = &key;
	c->losing = ~0ULL;
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EEXIST);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 1));
}

/* If the old key has leaked, the node must not wait for other members. */
static void forced_change_drops_the_old_key_at_once(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_keyring *ring = &cluster_core(c, 1)->keys;

	c->losing = ~0ULL;
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 1, 1, true), 0);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 1));
	KUNIT_EXPECT_TRUE(test, accepts_one_key(c, 1));
	KUNIT_EXPECT_EQ(test, ring->accepts, 1 << ring->newest);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 2, 1, true), 0);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 1, true), 0);
	c->losing = 0;
	cluster_pass(c, 3000);
	cluster_decide(c, 1, 1, cluster_value(c->node[0], 1, 100));
}

static void second_change_during_the_first_is_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_event ev = { .type = PAXOS_EVENT_KEY };
	u8 id;

	/*
	 * Node 3 gets the new key, but it receives no datagrams from the other nodes. So node 3
	 * does not learn that the other nodes have the new key. Node 3 therefore goes on sending
	 * with the old key.
	 */
	for (id = 1; id <= 2; id++)
		KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, 1, false), 0);
	c->cut[0] = paxos_node_bit(3);
	c->cut[1] = paxos_node_bit(3);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 1, false), 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 1));
	KUNIT_EXPECT_FALSE(test, accepts_one_key(c, 1));
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EBUSY);
	KUNIT_EXPECT_EQ(test, ev.node, 3);
	KUNIT_EXPECT_NOT_NULL(test, ev.why);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 1, 2, true), 0);
}

/*
 * Nodes 1 and 2 have got key 1, but do not send with it yet, because node 3 lacks it. Now the
 * operator tells node 1 to replace key 1 with key 2. This takes two steps: the node first stops
 * accepting key 1, and later stores key 2. In between, the module waits until no CPU uses key 1 any
 * more. During this wait, node 3 gets key 1 after all, and reports that key in a HELLO. This HELLO
 * must not make node 1 use key 1.
 */
static void hello_between_the_two_steps_changes_no_key(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_keyring *ring = &cluster_core(c, 1)->keys;
	struct paxos_event ev = { .type = PAXOS_EVENT_KEY };
	struct paxos_key key;

	c->foreign = true;
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 1, 1, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 2, 1, false), 0);
	cluster_pass(c, 1000);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	/* No CPU may read the place in the key ring where the next key will be written. */
	KUNIT_EXPECT_EQ(test, ring->accepts, 1 << ring->sends);
	/* Node 1 says at once that it no longer has key 1. */
	cluster_pass(c, 10);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 1, false), 0);
	cluster_pass(c, 2000);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 0));
	KUNIT_EXPECT_EQ(test, ring->accepts, 1 << ring->sends);
	make_key(&key, 2);
	ev.key.key = &key;
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, 0);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 0));
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 2, 2, false), 0);
	KUNIT_EXPECT_EQ(test, cluster_rekey(c, 3, 2, false), 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_TRUE(test, sends_with_key(c, 1, 2));
	KUNIT_EXPECT_TRUE(test, accepts_one_key(c, 1));
}

static struct kunit_case rekey_cases[] = {
	KUNIT_CASE(key_can_change_while_values_are_decided),
	KUNIT_CASE(old_key_stays_until_all_members_have_the_new_one),
	KUNIT_CASE(member_that_is_down_does_not_delay_a_change),
	KUNIT_CASE(member_can_return_with_the_new_key_during_a_change),
	KUNIT_CASE(small_groups_can_change_their_key),
	KUNIT_CASE(key_with_the_id_of_the_present_one_is_refused),
	KUNIT_CASE(present_key_again_does_not_block_a_change),
	KUNIT_CASE(forced_change_drops_the_old_key_at_once),
	KUNIT_CASE(second_change_during_the_first_is_refused),
	KUNIT_CASE(hello_between_the_two_steps_changes_no_key),
	{}
};

static struct kunit_suite rekey_suite = {
	.name = "paxos_rekey",
	.exit = cluster_exit,
	.test_cases = rekey_cases,
};

kunit_test_suite(rekey_suite);
