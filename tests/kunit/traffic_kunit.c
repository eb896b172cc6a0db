// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of how the members exchange and replace their traffic keys. P43a
 *
 * The cluster checks each message with a traffic key: it is no greeting, the key has not expired,
 * and it derives from the group's key with which the node sends.
 */

#include "cluster.h"

#define ALL		0x7
#define LIFETIME	BIT_ULL(24)

/* In this time the features and both salts have been exchanged. */
#define EXCHANGE_MS	(2 * PAXOS_HELLO_MS + 100)

#define BETWEEN(a, b)	(CLUSTER_LINK(a, b) | CLUSTER_LINK(b, a))
#define FROM(a)		(0xfe * CLUSTER_LINK(a, 0))
#define TO(b)		(CLUSTER_LINK(1, b) | CLUSTER_LINK(2, b) | CLUSTER_LINK(3, b))
#define STAR		(BETWEEN(1, 2) | BETWEEN(1, 3))

static void set_encrypt(struct cluster *c, u8 id, bool on)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_ENCRYPT, .encrypt = { on, .force = true } };

	cluster_do(c, id, &ev);
	KUNIT_ASSERT_EQ(c->test, ev.error, 0);
}

static void start_node(struct cluster *c, u8 id, bool gcm, u8 learners)
{
	KUNIT_ASSERT_EQ(c->test, cluster_rekey(c, id, 1, true), 0);
	cluster_core(c, id)->config.release.features = gcm ? PAXOS_FEATURE_GCM : 0;
	set_encrypt(c, id, true);
	c->node[id - 1]->unlimited = true;
	cluster_add_members(c, id, learners);
}

/* Node 1 goes on leading, and no node with the setting may send in the clear. */
static void pass(struct cluster *c, u32 ms)
{
	struct paxos_event renew = { .type = PAXOS_EVENT_RENEW, .grant.owner = CLUSTER_OWNER };
	u32 step;
	u8 id;

	for (; ms; ms -= step) {
		step = min(ms, 100U);
		renew.grant.ballot = cluster_core(c, 1)->grant.ballot;
		cluster_do(c, 1, &renew);
		KUNIT_ASSERT_EQ(c->test, renew.error, 0);
		cluster_pass(c, step);
	}
	for (id = 1; id <= (u8)c->n; id++)
		if (cluster_core(c, id)->config.encrypt)
			KUNIT_ASSERT_FALSE(c->test, c->in_clear & paxos_node_bit(id));
}

/* Three nodes encrypt, those in @gcm have the feature, and node 1 leads. */
static struct cluster *found_group(struct kunit *test, u64 gcm, u8 learners)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	c->cipher = cluster_cipher(test);
	for (id = 1; id <= 3; id++)
		start_node(c, id, gcm & paxos_node_bit(id), learners);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	cluster_lead(c, 1);
	return c;
}

static struct cluster *new_group(struct kunit *test, u64 gcm)
{
	struct cluster *c = found_group(test, gcm, 0);

	pass(c, EXCHANGE_MS);
	return c;
}

static void submit(struct cluster *c, u8 id, u8 client)
{
	struct paxos_value *value = cluster_value(c->node[id - 1], client, 100);

	value->id.sequence = 1000 + 2 * cluster_core(c, 1)->log.prefix;
	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, id, CLUSTER_OWNER + 1, &value, 1), 0);
}

/* Nodes 2 and 3 each submit a value. All nodes must have both soon, so no datagram may be lost. */
static void decide(struct cluster *c)
{
	const u64 prefix = cluster_core(c, 1)->log.prefix;
	u8 id;

	c->by_gcm = 0;
	c->by_chacha = 0;
	c->keyless = 0;
	for (id = 2; id <= 3; id++) {
		submit(c, id, id);
		pass(c, 15);
	}
	for (id = 1; id <= 3; id++)
		KUNIT_ASSERT_EQ(c->test, cluster_core(c, id)->log.prefix, prefix + 2);
	KUNIT_EXPECT_EQ(c->test, c->keyless, 0);
}

static bool decides_with_gcm_alone(struct cluster *c)
{
	decide(c);
	return (c->by_gcm & STAR) == STAR && !c->by_chacha;
}

/* Get the salt of the key that node @id has for node @of, 0 = it has none. */
static u64 salt_of(struct cluster *c, u8 id, u8 of)
{
	const struct paxos_traffic_key *key = cluster_core(c, id)->keys.traffic[of - 1];

	return key ? key->origin.salt : 0;
}

/* Account for @n messages of a node without sending them. */
static void skip_messages(struct cluster *c, u8 id, u64 n)
{
	struct cluster_node *node = c->node[id - 1];

	paxos_outbox_release(node->ob);
	node->sequence += n;
	for (; n; n -= node->ob->n_out) {
		node->ob->n_out = min(n, 0x8000ULL);
		paxos_traffic_spend(&node->core, node->ob);
	}
	paxos_outbox_init(node->ob);
}

/* The key of node @id expires after at most @n further messages. */
static void age_key(struct cluster *c, u8 id, u32 n)
{
	skip_messages(c, id, cluster_core(c, id)->traffic.left - n);
}

/* The node starts with its incarnation and @boot, but without its log and its traffic keys. */
static void restart(struct cluster *c, u8 id, u32 boot, bool gcm)
{
	struct cluster_node *node = c->node[id - 1];
	const u64 sequence = node->sequence, nonce = node->core.nonce;

	cluster_restart(c, id);
	node->core.config.incarnation[0]--;
	node->core.config.boot = boot;
	node->core.nonce = nonce;
	node->sequence = sequence + 100;
	start_node(c, id, gcm, 1);
}

static void group_begins_with_chacha_and_changes_to_gcm(struct kunit *test)
{
	struct cluster *c = found_group(test, ALL, 0);
	u8 id;

	KUNIT_EXPECT_EQ(test, c->by_gcm, 0);
	KUNIT_EXPECT_EQ(test, c->by_chacha & STAR, STAR);
	pass(c, EXCHANGE_MS);
	KUNIT_EXPECT_EQ(test, c->keyless, 0);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
	for (id = 1; id <= 3; id++) {
		KUNIT_EXPECT_EQ(test, salt_of(c, id % 3 + 1, id), salt_of(c, id, id));
		KUNIT_EXPECT_NE(test, salt_of(c, id, id % 3 + 1), salt_of(c, id, id));
	}
	cluster_no_alarm(c);
}

static void keys_stay_and_no_greeting_uses_them(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	const struct paxos_traffic_key *own = cluster_core(c, 1)->keys.traffic[0];
	const struct paxos_traffic_key *copy = cluster_core(c, 2)->keys.traffic[0];
	struct paxos_outbox *ob = c->node[0]->ob;
	struct paxos_out out = { .to = 0x6 };
	u8 type;

	c->by_chacha = 0;
	pass(c, 10 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_EQ(test, c->by_chacha, 0);
	KUNIT_EXPECT_PTR_EQ(test, cluster_core(c, 1)->keys.traffic[0], own);
	KUNIT_EXPECT_PTR_EQ(test, cluster_core(c, 2)->keys.traffic[0], copy);
	submit(c, 1, 1);
	for (type = 1; type < (u8)__PAXOS_WIRE_MAX; type++) {
		const bool greets = type == PAXOS_WIRE_HELLO || type == PAXOS_WIRE_INIT ||
				    type == PAXOS_WIRE_FEATURES;

		out.msg.type = type;
		KUNIT_EXPECT_PTR_EQ(test, paxos_outbox_traffic_key(ob, &out), greets ? NULL : own);
	}
}

static bool expect_no_salts_to_3(struct cluster *c, u8 to, struct paxos_out *out)
{
	if (to == 3 && out->msg.type == PAXOS_WIRE_HELLO)
		KUNIT_EXPECT_FALSE(c->test, out->msg.hello.has_traffic);
	return false;
}

/* Release 0.8 would drop a HELLO with salts. */
static void member_without_the_feature_gets_chacha_and_no_salts(struct kunit *test)
{
	struct cluster *c = found_group(test, 0x3, 0);

	c->loses = expect_no_salts_to_3;
	pass(c, 2 * EXCHANGE_MS);
	KUNIT_EXPECT_EQ(test, c->keyless, 0);
	decide(c);
	KUNIT_EXPECT_EQ(test, c->by_gcm & (FROM(3) | TO(3)), 0);
	KUNIT_EXPECT_TRUE(test, c->by_gcm & CLUSTER_LINK(2, 1));
	KUNIT_EXPECT_EQ(test, salt_of(c, 3, 3) | salt_of(c, 3, 1) | salt_of(c, 1, 3), 0);
}

static void message_uses_the_key_only_if_all_receivers_have_it(struct kunit *test)
{
	struct cluster *c = new_group(test, 0x3);
	struct paxos_out out = { .msg.type = PAXOS_WIRE_ACCEPT };

	submit(c, 1, 1);
	for (out.to = 0x2; out.to <= 0x6; out.to += 2)
		KUNIT_EXPECT_EQ(test, !!paxos_outbox_traffic_key(c->node[0]->ob, &out),
				out.to == 0x2);
}

static void only_node_with_the_feature_makes_no_key(struct kunit *test)
{
	struct cluster *c = new_group(test, 0x1);

	decide(c);
	KUNIT_EXPECT_EQ(test, c->by_gcm, 0);
	KUNIT_EXPECT_EQ(test, salt_of(c, 1, 1), 0);
}

/* Node 3 is a learner. Its first HELLOs must end the use of the keys that it has lost. */
static struct cluster *restarted_group(struct kunit *test, u32 boot, bool gcm)
{
	struct cluster *c = found_group(test, ALL, 1);
	u64 leaders, own;

	pass(c, EXCHANGE_MS);
	KUNIT_ASSERT_TRUE(test, c->by_gcm & CLUSTER_LINK(1, 3));
	leaders = salt_of(c, 1, 1);
	own = salt_of(c, 3, 3);
	restart(c, 3, boot, gcm);
	c->loses = gcm ? NULL : expect_no_salts_to_3;
	pass(c, 1);
	c->keyless = 0;
	pass(c, 2 * EXCHANGE_MS);
	KUNIT_EXPECT_EQ(test, c->keyless, 0);
	KUNIT_EXPECT_EQ(test, salt_of(c, 1, 1), leaders);
	KUNIT_EXPECT_NE(test, salt_of(c, 3, 3), own);
	return c;
}

static void restarted_member_gets_the_keys_again(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(restarted_group(test, 2, true)));
}

static void member_that_repeats_its_boot_gets_the_keys_again(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(restarted_group(test, 1, true)));
}

static void member_that_goes_back_to_0_8_gets_chacha(struct kunit *test)
{
	struct cluster *c;
	u32 boot;

	for (boot = 1; boot <= 2; boot++) {
		c = restarted_group(test, boot, false);
		decide(c);
		KUNIT_EXPECT_EQ(test, c->by_gcm & (FROM(3) | TO(3)), 0);
		KUNIT_EXPECT_TRUE(test, c->by_gcm & CLUSTER_LINK(2, 1));
	}
	KUNIT_EXPECT_EQ(test, salt_of(c, 1, 3), 0);
}

static bool loses_salts(struct cluster *c, u8 to, struct paxos_out *out)
{
	(void)c;
	return to == 1 && out->msg.type == PAXOS_WIRE_HELLO && out->msg.hello.has_traffic;
}

static void lost_hellos_only_delay_the_new_key(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);

	c->loses = loses_salts;
	age_key(c, 1, 1);
	pass(c, EXCHANGE_MS);
	decide(c);
	KUNIT_EXPECT_EQ(test, c->by_gcm & FROM(1), 0);
	c->loses = NULL;
	pass(c, PAXOS_HELLO_MS);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

static void lost_features_keep_the_group_on_chacha(struct kunit *test)
{
	struct cluster *c = found_group(test, ALL, 1);

	c->losing = BIT_ULL(PAXOS_WIRE_FEATURES);
	restart(c, 3, 2, true);
	pass(c, 2 * EXCHANGE_MS);
	decide(c);
	KUNIT_EXPECT_EQ(test, c->by_gcm & (FROM(3) | TO(3)), 0);
	KUNIT_EXPECT_EQ(test, c->by_chacha & BETWEEN(1, 3), BETWEEN(1, 3));
}

/* Record HELLOs with the present salts, let all keys expire, and deliver the HELLOs. */
static void deliver_old_salts(struct kunit *test, bool replayed)
{
	struct cluster *c = new_group(test, ALL);
	u64 salt[3];
	u8 id;

	c->recording = true;
	c->losing = replayed ? 0 : BIT_ULL(PAXOS_WIRE_HELLO);
	pass(c, PAXOS_HELLO_MS);
	c->recording = false;
	c->losing = 0;
	/* The skipped sequence numbers would push the HELLOs out of the window for replays. */
	for (id = 1; id <= 3; id++)
		cluster_core(c, id)->traffic.left = 1;
	pass(c, EXCHANGE_MS);
	for (id = 1; id <= 3; id++)
		salt[id - 1] = salt_of(c, id, id);
	cluster_replay(c);
	for (id = 1; id <= 3; id++)
		KUNIT_EXPECT_EQ(test, salt_of(c, id % 3 + 1, id), salt[id - 1]);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

static void replayed_hellos_change_no_key(struct kunit *test)
{
	deliver_old_salts(test, true);
}

static void overtaken_hellos_change_no_key(struct kunit *test)
{
	deliver_old_salts(test, false);
}

static void hellos_of_an_earlier_start_change_no_key(struct kunit *test)
{
	struct cluster *c = found_group(test, ALL, 1);

	c->recording = true;
	pass(c, EXCHANGE_MS);
	c->recording = false;
	restart(c, 3, 2, true);
	pass(c, 100);
	cluster_replay(c);
	c->keyless = 0;
	pass(c, 2 * EXCHANGE_MS);
	KUNIT_EXPECT_EQ(test, c->keyless, 0);
	cluster_replay(c);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

static void hello_from_before_a_repeated_boot_names_no_key(struct kunit *test)
{
	struct cluster *c = found_group(test, ALL, 1);

	pass(c, EXCHANGE_MS);
	c->recording = true;
	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	pass(c, PAXOS_HELLO_MS);
	c->recording = false;
	c->losing = 0;
	restart(c, 3, 1, false);
	pass(c, 100);
	cluster_replay(c);
	c->by_gcm = 0;
	pass(c, 100);
	KUNIT_EXPECT_EQ(test, c->by_gcm & TO(3), 0);
}

/* Node 3 announces @salt, and claims to hold a key with that salt. */
static void send_false_salt(struct cluster *c, u64 salt)
{
	struct cluster_node *node = c->node[2];
	struct paxos_out *out;

	paxos_outbox_release(node->ob);
	node->ob->overhead = node->core.overhead;
	out = paxos_core_send_hello(&node->core, 0x3, false, node->ob);
	out->msg.hello.has_traffic = true;
	out->msg.hello.salt = salt;
	out->msg.hello.installed = salt;
	cluster_send_outbox(c, node);
	cluster_settle(c);
}

static void hello_without_a_key_does_not_block_the_exchange(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	c->cipher = cluster_cipher(test);
	for (id = 1; id <= 3; id++) {
		cluster_core(c, id)->config.release.features = PAXOS_FEATURE_GCM;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	cluster_lead(c, 1);
	c->node[2]->sequence += BIT_ULL(60);
	send_false_salt(c, 1);
	c->node[2]->sequence -= BIT_ULL(60);
	for (id = 1; id <= 3; id++)
		KUNIT_ASSERT_EQ(test, cluster_rekey(c, id, 1, false), 0);
	pass(c, 100);
	for (id = 1; id <= 3; id++)
		set_encrypt(c, id, true);
	c->in_clear = 0;
	pass(c, EXCHANGE_MS);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

static void false_salts_yield_no_clear_text(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	static const u64 salts[] = { 0, 1, U64_MAX };
	size_t i;

	for (i = 0; i < ARRAY_SIZE(salts); i++) {
		send_false_salt(c, salts[i]);
		KUNIT_EXPECT_EQ(test, salt_of(c, 1, 3), salts[i]);
		c->by_gcm = 0;
		c->by_chacha = 0;
		submit(c, 1, 1);
		cluster_settle(c);
		KUNIT_EXPECT_EQ(test, c->by_gcm & TO(3), 0);
		KUNIT_EXPECT_TRUE(test, c->by_chacha & CLUSTER_LINK(1, 3));
		pass(c, EXCHANGE_MS);
		KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
	}
}

static void key_lasts_for_its_sequence_numbers_and_no_longer(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	struct cluster_node *node = c->node[0];
	const u64 salt = salt_of(c, 1, 1);

	skip_messages(c, 1, LIFETIME - 1000);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
	KUNIT_EXPECT_EQ(test, salt_of(c, 1, 1), salt);
	skip_messages(c, 1, node->keyed_at + LIFETIME - node->sequence);
	decide(c);
	KUNIT_EXPECT_NE(test, salt_of(c, 1, 1), salt);
}

/* The key ends at each place among the messages of two decisions. */
static void expiry_loses_no_datagram(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	u64 salt;
	u32 left;

	for (left = 1; left <= 12; left++) {
		salt = salt_of(c, 1, 1);
		age_key(c, 1, left);
		age_key(c, 2, left);
		decide(c);
		pass(c, 200);
		KUNIT_EXPECT_EQ(test, c->keyless, 0);
		KUNIT_EXPECT_NE(test, salt_of(c, 1, 1), salt);
		KUNIT_ASSERT_TRUE(test, decides_with_gcm_alone(c));
	}
}

static void repeated_random_number_gives_a_new_salt(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	struct paxos_traffic_key *key;
	u64 salt[3];
	int i;

	c->node[0]->keys_fail = true;
	for (i = 0; i < 3; i++) {
		age_key(c, 1, 1);
		pass(c, 100);
		c->seed = 1;
		key = cluster_plan_key(c, 1, 1);
		KUNIT_ASSERT_NOT_NULL(test, key);
		salt[i] = key->origin.salt;
		cluster_install_key(c, 1, 1, key);
	}
	for (i = 0; i < 3; i++)
		KUNIT_EXPECT_NE(test, salt[i], salt[(i + 1) % 3]);
}

static void expired_key_is_not_used_while_memory_lacks(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);

	c->node[0]->keys_fail = true;
	age_key(c, 1, 1);
	pass(c, EXCHANGE_MS);
	decide(c);
	KUNIT_EXPECT_EQ(test, c->by_gcm & FROM(1), 0);
	c->node[0]->keys_fail = false;
	pass(c, EXCHANGE_MS);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

static void receiver_without_memory_gets_chacha(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);

	c->node[2]->keys_fail = true;
	age_key(c, 1, 1);
	pass(c, EXCHANGE_MS);
	KUNIT_EXPECT_EQ(test, c->keyless, 0);
	decide(c);
	KUNIT_EXPECT_FALSE(test, c->by_gcm & CLUSTER_LINK(1, 3));
	KUNIT_EXPECT_TRUE(test, c->by_gcm & CLUSTER_LINK(3, 1));
	c->node[2]->keys_fail = false;
	pass(c, EXCHANGE_MS);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

static void new_group_key_brings_new_traffic_keys_without_a_loss(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	const u64 salt = salt_of(c, 1, 1);
	u8 id;

	for (id = 1; id <= 3; id++) {
		KUNIT_ASSERT_EQ(test, cluster_rekey(c, id, 9, false), 0);
		decide(c);
	}
	pass(c, 200);
	KUNIT_EXPECT_EQ(test, c->keyless, 0);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
	KUNIT_EXPECT_NE(test, salt_of(c, 2, 1), salt);
}

static enum paxos_reason open_at(struct cluster *c, const struct cluster_datagram *d)
{
	const u8 *bytes = d->bytes;

	return paxos_cipher_open(c->cipher, &cluster_core(c, d->to)->keys, &bytes, d->length);
}

/* Get a copy of a SUBMIT that node 3 has sent to node 1 with its traffic key. */
static struct cluster_datagram *sent_by_3(struct cluster *c)
{
	struct cluster_datagram *d = kunit_kmalloc(c->test, sizeof(*d), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(c->test, d);
	submit(c, 3, 3);
	KUNIT_ASSERT_NOT_NULL(c->test, c->head);
	memcpy(d, c->head, sizeof(*d));
	cluster_settle(c);
	KUNIT_ASSERT_EQ(c->test, d->to, 1);
	KUNIT_ASSERT_TRUE(c->test, d->bytes[offsetof(struct paxos_wire_header, flags)] &
				   PAXOS_WIRE_HEADER_GCM);
	KUNIT_ASSERT_EQ(c->test, open_at(c, d), PAXOS_REASON_OK);
	return d;
}

static void forced_group_key_revokes_the_traffic_keys_at_once(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	const struct cluster_datagram *d = sent_by_3(c);

	c->foreign = true;
	KUNIT_ASSERT_EQ(test, cluster_rekey(c, 1, 9, true), 0);
	KUNIT_EXPECT_EQ(test, open_at(c, d), PAXOS_REASON_AUTH);
	c->by_gcm = 0;
	submit(c, 1, 1);
	KUNIT_EXPECT_EQ(test, c->by_gcm, 0);
	KUNIT_ASSERT_EQ(test, cluster_rekey(c, 2, 9, true), 0);
	pass(c, EXCHANGE_MS);
	KUNIT_EXPECT_EQ(test, salt_of(c, 1, 3), 0);
	KUNIT_ASSERT_EQ(test, cluster_rekey(c, 3, 9, true), 0);
	pass(c, 2 * EXCHANGE_MS);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

/* The worker derives a key, and the group's key changes before the worker installs it. */
static void key_that_is_outdated_when_it_is_ready_is_not_used(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	struct paxos_traffic_key *late;
	u8 id;

	c->node[0]->keys_fail = true;
	age_key(c, 1, 1);
	pass(c, 100);
	late = cluster_plan_key(c, 1, 1);
	KUNIT_ASSERT_NOT_NULL(test, late);
	for (id = 1; id <= 3; id++)
		KUNIT_ASSERT_EQ(test, cluster_rekey(c, id, 9, true), 0);
	cluster_install_key(c, 1, 1, late);
	pass(c, EXCHANGE_MS);
	decide(c);
	KUNIT_EXPECT_EQ(test, c->by_gcm & FROM(1), 0);
	KUNIT_EXPECT_EQ(test, salt_of(c, 2, 1), 0);
}

static void removed_member_loses_its_key(struct kunit *test)
{
	struct paxos_event gone = { .type = PAXOS_EVENT_MEMBER_GONE, .member.node = 3 };
	struct paxos_event back = {
		.type = PAXOS_EVENT_MEMBER,
		.member = { .node = 3, .role = PAXOS_ROLE_LEARNER },
	};
	struct cluster *c = found_group(test, ALL, 1);
	const struct cluster_datagram *d;

	pass(c, EXCHANGE_MS);
	d = sent_by_3(c);
	cluster_do(c, 1, &gone);
	KUNIT_ASSERT_EQ(test, gone.error, 0);
	pass(c, 1);
	KUNIT_EXPECT_EQ(test, open_at(c, d), PAXOS_REASON_INCARNATION);
	cluster_do(c, 1, &back);
	KUNIT_ASSERT_EQ(test, back.error, 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->traffic.readers, 0x2);
	pass(c, 2 * EXCHANGE_MS);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
}

static void encrypt_off_removes_the_keys_and_on_makes_new_ones(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL);
	const u64 salt = salt_of(c, 1, 1);
	u8 id;

	for (id = 1; id <= 3; id++) {
		KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
		set_encrypt(c, id, false);
		cluster_settle(c);
	}
	pass(c, 2 * EXCHANGE_MS);
	c->loses = expect_no_salts_to_3;
	pass(c, PAXOS_HELLO_MS);
	c->loses = NULL;
	decide(c);
	KUNIT_EXPECT_EQ(test, c->by_gcm | c->by_chacha, 0);
	for (id = 0; id < 9; id++)
		KUNIT_EXPECT_EQ(test, salt_of(c, 1 + id / 3, 1 + id % 3), 0);
	for (id = 1; id <= 3; id++)
		set_encrypt(c, id, true);
	c->in_clear = 0;
	pass(c, EXCHANGE_MS);
	KUNIT_EXPECT_TRUE(test, decides_with_gcm_alone(c));
	KUNIT_EXPECT_NE(test, salt_of(c, 1, 1), salt);
}

static void clones_with_one_key_share_no_nonce(struct kunit *test)
{
	struct cluster *c[] = { new_group(test, ALL), new_group(test, ALL) };
	const u8 *a, *b;
	size_t i, salt;

	submit(c[0], 1, 1);
	submit(c[1], 1, 2);
	a = c[0]->head->bytes;
	b = c[1]->head->bytes;
	salt = c[0]->head->length - PAXOS_WIRE_NONCE;
	KUNIT_ASSERT_TRUE(test, a[offsetof(struct paxos_wire_header, flags)] &
				PAXOS_WIRE_HEADER_GCM);
	KUNIT_ASSERT_MEMEQ(test, a, b, sizeof(struct paxos_wire_header));
	KUNIT_ASSERT_MEMEQ(test, a + salt, b + salt, 8);
	for (i = sizeof(struct paxos_wire_header); i < c[0]->head->length; i += 8)
		if (i != salt)
			KUNIT_EXPECT_MEMNEQ(test, a + i, b + i, 8);
}

static struct kunit_case traffic_cases[] = {
	KUNIT_CASE(group_begins_with_chacha_and_changes_to_gcm),
	KUNIT_CASE(keys_stay_and_no_greeting_uses_them),
	KUNIT_CASE(member_without_the_feature_gets_chacha_and_no_salts),
	KUNIT_CASE(message_uses_the_key_only_if_all_receivers_have_it),
	KUNIT_CASE(only_node_with_the_feature_makes_no_key),
	KUNIT_CASE(restarted_member_gets_the_keys_again),
	KUNIT_CASE(member_that_repeats_its_boot_gets_the_keys_again),
	KUNIT_CASE(member_that_goes_back_to_0_8_gets_chacha),
	KUNIT_CASE(lost_hellos_only_delay_the_new_key),
	KUNIT_CASE(lost_features_keep_the_group_on_chacha),
	KUNIT_CASE(replayed_hellos_change_no_key),
	KUNIT_CASE(overtaken_hellos_change_no_key),
	KUNIT_CASE(hellos_of_an_earlier_start_change_no_key),
	KUNIT_CASE(hello_from_before_a_repeated_boot_names_no_key),
	KUNIT_CASE(hello_without_a_key_does_not_block_the_exchange),
	KUNIT_CASE(false_salts_yield_no_clear_text),
	KUNIT_CASE(key_lasts_for_its_sequence_numbers_and_no_longer),
	KUNIT_CASE(expiry_loses_no_datagram),
	KUNIT_CASE(repeated_random_number_gives_a_new_salt),
	KUNIT_CASE(expired_key_is_not_used_while_memory_lacks),
	KUNIT_CASE(receiver_without_memory_gets_chacha),
	KUNIT_CASE(new_group_key_brings_new_traffic_keys_without_a_loss),
	KUNIT_CASE(forced_group_key_revokes_the_traffic_keys_at_once),
	KUNIT_CASE(key_that_is_outdated_when_it_is_ready_is_not_used),
	KUNIT_CASE(removed_member_loses_its_key),
	KUNIT_CASE(encrypt_off_removes_the_keys_and_on_makes_new_ones),
	KUNIT_CASE(clones_with_one_key_share_no_nonce),
	{ }
};

static struct kunit_suite traffic_suite = {
	.name = "paxos_traffic",
	.exit = cluster_exit,
	.test_cases = traffic_cases,
};

kunit_test_suites(&traffic_suite);
