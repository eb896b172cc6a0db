// SPDX-License-Identifier: GPL-2.0
/* Tests of encrypted messages, and of the setting "encrypt". P43 */

#include "cluster.h"

#include "core/member/encryption.h"

#define ALL	0x7

/* The encrypted example of Documentation/spec/wire.rst. scripts/doc-check also computes it. */
static const u8 example[] = {
	0x06, 0x02, 0xaf, 0xe3, 0x00, 0x00, 0x00, 0x07,
	0x20, 0x21, 0x22, 0x23, 0x24, 0x25, 0x26, 0x27,
	0x28, 0x29, 0x2a, 0x2b, 0x2c, 0x2d, 0x2e, 0x2f,
	0xc0, 0x78, 0x92, 0x50, 0x6f, 0xb5, 0xf3, 0xde,
	0x6c, 0x7a, 0xcd, 0x91, 0x47, 0x62, 0x11, 0x29,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x00, 0x00, 0x00, 0x01, 0x05, 0x02, 0x00, 0xc0,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x2a,
	0xb3, 0xd8, 0x0e, 0xd5, 0xa5, 0x72, 0x85, 0xfe,
	0x6e, 0x3f, 0x44, 0x3a, 0xf1, 0xed, 0x95, 0x54,
	0xc4, 0xfd, 0x7c, 0x13, 0x18, 0xe1, 0x1b, 0xa8,
	0xa3, 0x14, 0x07, 0x50, 0xad, 0x78, 0x95, 0xcc,
	0xf4, 0xd6, 0x29, 0x15, 0xb0, 0xe0, 0x5d, 0xe3,
	0x29, 0x51, 0xa3, 0x11, 0xeb, 0x3e, 0x2f, 0xd2,
	0x0a, 0x88, 0x80, 0x13, 0x53, 0x84, 0x1a, 0x5b,
	0xe8, 0x61, 0x19, 0x87, 0xa6, 0xa6, 0x2a, 0xf5,
	0x82, 0xb0, 0x2f, 0x37, 0x81, 0x07, 0x3e, 0x88,
	0xce, 0xfe, 0x7d, 0x95, 0xa5, 0x12, 0x24, 0x4b,
	0x11, 0x41, 0x4d, 0x56, 0x72, 0x1d, 0x29, 0x4d,
	0x5c, 0xb8, 0x12, 0x7a, 0x77, 0x82, 0xbb, 0x42,
	0xe8, 0xce, 0x73, 0x52, 0x4f, 0x1b, 0x3f, 0xe9,
	0x50, 0x5c, 0x32, 0xdd, 0x4e, 0xf6, 0xf1, 0xe3,
	0x3b, 0x4c, 0xab, 0x8e, 0xc4, 0xa5, 0xb4, 0xb9,
	0xcd, 0xbb, 0x6b, 0x44, 0x77, 0x03, 0xb4, 0x1a,
};

#define PLAIN	(sizeof(example) - PAXOS_WIRE_OVERHEAD)
#define VALUE	0x98	/* offset of "hello" */

struct bed {
	const struct paxos_cipher *cipher;
	struct paxos_keyring ring;
	u8 plain[sizeof(example)];
	u8 bytes[sizeof(example)];
};

static enum paxos_reason open_bytes(struct bed *bed, const u8 *bytes, size_t length)
{
	return paxos_cipher_open(bed->cipher, &bed->ring, &bytes, length);
}

/* The bed has the key of the example, and its plaintext. */
static struct bed *new_bed(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);
	const u8 *clear = example;
	u8 secret[PAXOS_KEY_LEN];
	struct paxos_key key;
	size_t i;

	KUNIT_ASSERT_NOT_NULL(test, bed);
	bed->cipher = cluster_cipher(test);
	for (i = 0; i < sizeof(secret); i++)
		secret[i] = i;
	paxos_key_make(&key, secret);
	paxos_keyring_init(&bed->ring, &key);
	KUNIT_ASSERT_EQ(test, paxos_cipher_open(bed->cipher, &bed->ring, &clear, sizeof(example)),
			PAXOS_REASON_OK);
	memcpy(bed->plain, clear, PLAIN - PAXOS_WIRE_TAG);
	return bed;
}

static const u8 *seal(struct bed *bed, u64 random)
{
	memcpy(bed->bytes, bed->plain, PLAIN);
	paxos_cipher_seal(bed->cipher, &bed->ring.key[0], random, bed->bytes, PLAIN);
	return bed->bytes;
}

static void example_matches_the_documentation(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	KUNIT_EXPECT_MEMEQ(test, bed->plain + VALUE, "hello", 5);
	KUNIT_EXPECT_MEMEQ(test, seal(bed, 1), example, sizeof(example));
}

static void changed_short_or_foreign_message_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u8 *bytes = bed->bytes;
	size_t i;

	for (i = 0; i < 8 * sizeof(example); i++) {
		memcpy(bytes, example, sizeof(example));
		bytes[i / 8] ^= 1 << i % 8;
		KUNIT_ASSERT_EQ(test, open_bytes(bed, bytes, sizeof(example)),
				i / 16 == 1 ? PAXOS_REASON_AUTH : PAXOS_REASON_TAG);
	}
	KUNIT_EXPECT_EQ(test, open_bytes(bed, example, PAXOS_WIRE_FRAME + PAXOS_WIRE_OVERHEAD - 1),
			PAXOS_REASON_SHORT);
	/* Everybody has the key of "auth none". */
	memset(&bed->ring.key[0], 0, sizeof(bed->ring.key[0]));
	KUNIT_EXPECT_EQ(test, open_bytes(bed, seal(bed, 1), sizeof(example)), PAXOS_REASON_AUTH);
}

static void node_without_the_cipher_refuses_the_message(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	bed->cipher = NULL;
	KUNIT_EXPECT_EQ(test, open_bytes(bed, example, sizeof(example)), PAXOS_REASON_NO_CIPHER);
}

static bool share_half_a_nonce(const u8 *a, const u8 *b)
{
	const size_t at = sizeof(example) - PAXOS_WIRE_NONCE;

	return !memcmp(a + at, b + at, 8) || !memcmp(a + at + 8, b + at + 8, 8);
}

static void each_bit_and_the_random_number_change_the_nonce(struct kunit *test)
{
	const size_t type = offsetof(struct paxos_wire_header, type);
	struct bed *bed = new_bed(test);
	size_t i;

	KUNIT_EXPECT_FALSE(test, share_half_a_nonce(seal(bed, 2), example));
	for (i = 0; i < 8 * (PLAIN - PAXOS_WIRE_TAG); i++) {
		/* The key id, the flags and the length are overwritten. */
		if (i / 16 == 1 || (i / 8 > type && i / 8 < type + 4))
			continue;
		bed->plain[i / 8] ^= 1 << i % 8;
		KUNIT_ASSERT_FALSE_MSG(test, share_half_a_nonce(seal(bed, 1), example),
				       "bit %zu", i);
		bed->plain[i / 8] ^= 1 << i % 8;
	}
}

static int set_encrypt(struct cluster *c, u8 id, bool on)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_ENCRYPT, .encrypt.on = on };

	cluster_do(c, id, &ev);
	return ev.error;
}

static struct paxos_encryption survey(struct cluster *c, u8 id)
{
	struct paxos_encryption e;

	paxos_encryption_survey(cluster_core(c, id), &e);
	return e;
}

static void start_node(struct cluster *c, u8 id, bool able)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_KEY };
	static const u8 secret[PAXOS_KEY_LEN] = { 1 };
	struct paxos_key key;

	paxos_key_make(&key, secret);
	ev.key.key = &key;
	cluster_do(c, id, &ev);
	if (able)
		cluster_core(c, id)->config.release.features |= PAXOS_FEATURE_ENCRYPT;
	c->node[id - 1]->unlimited = true;
	cluster_add_members(c, id, 0);
}

/* Node 1 leads. The nodes in @able have the cipher, and those in @on the setting. */
static struct cluster *new_group(struct kunit *test, u64 able, u64 on)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	c->cipher = cluster_cipher(test);
	for (id = 1; id <= 3; id++)
		start_node(c, id, able & paxos_node_bit(id));
	cluster_pass(c, 1100);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 1100);
	for (id = 1; id <= 3; id++)
		if (on & paxos_node_bit(id))
			KUNIT_ASSERT_EQ(test, set_encrypt(c, id, true), 0);
	cluster_settle(c);
	cluster_lead(c, 1);
	return c;
}

/* All nodes must have @n further values after a few ms, so no datagram may be lost. */
static void decide(struct cluster *c, u8 at, u32 n, u32 length)
{
	const u64 prefix = cluster_core(c, 1)->log.prefix;
	struct paxos_value *value[30];
	u32 i;

	cluster_values(c, at, value, n, length);
	for (i = 0; i < n; i++)
		value[i]->id.sequence = 1000 + 2 * (prefix + i);
	KUNIT_ASSERT_EQ(c->test, cluster_submit(c, at, CLUSTER_OWNER + 1, value, n), 0);
	cluster_pass(c, 5);
	for (i = 1; i <= 3; i++)
		KUNIT_ASSERT_EQ(c->test, cluster_core(c, i)->log.prefix, prefix + n);
}

/* Get the nodes that send in the clear while a value is decided. */
static u64 clear_senders(struct cluster *c)
{
	cluster_do(c, 1, &(struct paxos_event){
		.type = PAXOS_EVENT_RENEW,
		.grant = { .owner = CLUSTER_OWNER, .ballot = cluster_core(c, 1)->grant.ballot },
	});
	c->in_clear = 0;
	decide(c, 2, 1, 100);
	cluster_pass(c, 1000);
	return c->in_clear;
}

static void clones_with_equal_generators_share_no_nonce(struct kunit *test)
{
	struct cluster *c[] = { new_group(test, ALL, ALL), new_group(test, ALL, ALL) };
	const struct cluster_datagram *d[2];
	struct paxos_value *value;
	int i;

	for (i = 0; i < 2; i++) {
		value = cluster_value(c[i]->node[0], 1 + i, 32);
		value->id.sequence = 1;
		KUNIT_ASSERT_EQ(test, cluster_submit(c[i], 1, CLUSTER_OWNER + 1, &value, 1), 0);
		d[i] = c[i]->head;
		KUNIT_ASSERT_NOT_NULL(test, d[i]);
	}
	KUNIT_ASSERT_EQ(test, c[0]->seed, c[1]->seed);
	KUNIT_ASSERT_MEMEQ(test, d[0]->bytes, d[1]->bytes, sizeof(struct paxos_wire_header));
	for (i = sizeof(struct paxos_wire_header); i < d[0]->length; i += 8)
		KUNIT_EXPECT_NE(test, memcmp(d[0]->bytes + i, d[1]->bytes + i, 8), 0);
}

static void hosts_change_one_by_one_and_back(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, 0);
	u8 id;

	KUNIT_EXPECT_EQ(test, clear_senders(c), ALL);
	for (id = 1; id <= 3; id++) {
		KUNIT_ASSERT_EQ(test, set_encrypt(c, id, true), 0);
		cluster_settle(c);
		KUNIT_EXPECT_EQ(test, clear_senders(c), 0);
		KUNIT_EXPECT_EQ(test, survey(c, 1).missing, ALL >> id << id);
		KUNIT_EXPECT_EQ(test, survey(c, 1).differs, ALL >> id << id);
	}
	for (id = 1; id <= 3; id++) {
		KUNIT_ASSERT_EQ(test, set_encrypt(c, id, false), 0);
		cluster_settle(c);
		KUNIT_EXPECT_EQ(test, clear_senders(c), id == 3 ? ALL : 0);
		KUNIT_EXPECT_EQ(test, survey(c, 1).differs, ALL >> id << id);
	}
	cluster_no_alarm(c);
}

static void lost_hello_is_repeated_before_an_election(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, 0);
	const u64 ballot = cluster_core(c, 1)->grant.ballot;

	cluster_pass(c, 200);
	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 3, true), 0);
	c->losing = 0;
	cluster_pass(c, 35);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->leader.ballot, ballot);
	KUNIT_EXPECT_EQ(test, clear_senders(c), 0);
}

static void member_without_the_cipher_is_named_and_nothing_changes(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_ENCRYPT, .encrypt.on = true };
	struct cluster *c = new_group(test, 0x3, 0);

	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EPROTONOSUPPORT);
	KUNIT_EXPECT_EQ(test, ev.node, 3);
	KUNIT_EXPECT_EQ(test, survey(c, 1).unable, 0x4);
	/* The refusal has asked again. */
	cluster_core(c, 3)->config.release.features |= PAXOS_FEATURE_ENCRYPT;
	KUNIT_EXPECT_EQ(test, clear_senders(c), ALL);
	KUNIT_EXPECT_EQ(test, set_encrypt(c, 1, true), 0);
}

static void group_without_a_key_cannot_encrypt(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 1);

	KUNIT_EXPECT_EQ(test, set_encrypt(c, 1, true), -ENOKEY);
	KUNIT_EXPECT_FALSE(test, cluster_core(c, 1)->overhead);
}

static void node_with_the_setting_takes_nothing_in_the_clear(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, 0);
	struct paxos_value *value;
	u64 prefix;

	/* Node 1 does not hear of the change. */
	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 3, true), 0);
	prefix = cluster_core(c, 3)->log.prefix;
	c->in_clear = 0;
	cluster_values(c, 1, &value, 1, 100);
	KUNIT_ASSERT_EQ(test, cluster_submit(c, 1, CLUSTER_OWNER + 1, &value, 1), 0);
	cluster_pass(c, 500);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->log.prefix, prefix + 1);
	KUNIT_EXPECT_LE(test, cluster_core(c, 3)->log.top, prefix);
	KUNIT_EXPECT_EQ(test, c->in_clear, 0x3);
}

static void replayed_or_lost_datagrams_do_not_end_encryption(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, 0);

	/* Record encrypted HELLOs of node 1 without the setting, and some in the clear. */
	c->recording = true;
	cluster_pass(c, 1000);
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 2, true), 0);
	cluster_pass(c, 1000);
	c->recording = false;
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 2, false), 0);
	cluster_restart(c, 1);
	start_node(c, 1, true);
	cluster_pass(c, 1100);
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 1, true), 0);
	cluster_settle(c);
	c->in_clear = 0;
	c->losing = BIT_ULL(PAXOS_WIRE_FEATURES);
	cluster_replay(c);
	cluster_pass(c, 2000);
	KUNIT_EXPECT_EQ(test, c->in_clear, 0);
	KUNIT_EXPECT_EQ(test, survey(c, 1).missing, 0x6);
}

static void new_disk_without_the_setting_gets_the_log_encrypted(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, ALL);

	decide(c, 1, 3, 2000);
	c->in_clear = 0;
	cluster_restart(c, 3);
	start_node(c, 3, true);
	cluster_pass(c, 50);
	KUNIT_EXPECT_EQ(test, c->in_clear & 0x3, 0);
	c->in_clear = 0;
	cluster_pass(c, 2000);
	KUNIT_EXPECT_GE(test, cluster_core(c, 3)->log.prefix, 3);
	KUNIT_EXPECT_EQ(test, c->in_clear, 0);
	KUNIT_EXPECT_EQ(test, survey(c, 1).missing, 0x4);
}

static void encryption_for_a_dead_member_ends(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, 0x4);

	c->node[2]->down = true;
	c->in_clear = 0;
	cluster_pass(c, 2000);
	KUNIT_EXPECT_EQ(test, c->in_clear, 0);
	cluster_pass(c, 5000);
	KUNIT_EXPECT_EQ(test, c->in_clear, 0x3);
}

static void key_changes_in_an_encrypted_group(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, ALL);
	const u16 old = paxos_keyring_sends(&cluster_core(c, 1)->keys)->id;
	u8 id;

	for (id = 1; id <= 3; id++) {
		KUNIT_EXPECT_EQ(test, cluster_rekey(c, id, 9, false), 0);
		cluster_pass(c, 5);
		c->in_clear = 0;
		decide(c, 2, 1, 100);
		KUNIT_EXPECT_EQ(test, c->in_clear, 0);
	}
	KUNIT_EXPECT_NE(test, paxos_keyring_sends(&cluster_core(c, 1)->keys)->id, old);
}

static void full_messages_fit_the_smallest_mtu(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, ALL);

	c->losing = BIT_ULL(PAXOS_WIRE_PATH);
	decide(c, 1, 2, 3000);
	decide(c, 2, 30, 56);
	KUNIT_EXPECT_EQ(test, c->longest, PAXOS_WIRE_MAX);
	/* The promises to node 3 need two pages. */
	cluster_core(c, 3)->highest_seen = cluster_core(c, 1)->grant.ballot;
	c->delivered[PAXOS_WIRE_PROMISE] = 0;
	cluster_do(c, 3, &(struct paxos_event){
		.type = PAXOS_EVENT_PREPARE,
		.prepare = { CLUSTER_OWNER, cluster_hand_out(c->node[2], CLUSTER_OWNER, 0), 1, 1 },
	});
	cluster_settle(c);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_PROMISE], 4);
	KUNIT_EXPECT_EQ(test, c->longest, PAXOS_WIRE_MAX);
}

static void long_datagrams_have_the_length_of_the_probe(struct kunit *test)
{
	struct cluster *c = new_group(test, ALL, ALL);

	c->route = 1448;
	decide(c, 1, 1, 2000);
	KUNIT_EXPECT_EQ(test, c->longest, 1448);
	c->losing = BIT_ULL(PAXOS_WIRE_PATH);
	c->longest = 0;
	decide(c, 1, 2, 3000);
	KUNIT_EXPECT_EQ(test, c->longest, 1448);
}

#define SWITCH_MS	(PAXOS_ENCRYPT_GRACE_MS + 5 * PAXOS_HELLO_MS)

/* The node comes back with a release that switches by itself. */
static void upgrade(struct cluster *c, u8 id, bool able)
{
	c->node[id - 1]->down = false;
	cluster_restart(c, id);
	start_node(c, id, able);
	cluster_core(c, id)->config.release.features |= PAXOS_FEATURE_WILLING;
}

/* The nodes in @nodes have such a release. */
static struct cluster *upgraded_group(struct kunit *test, u64 nodes)
{
	struct cluster *c = new_group(test, ALL, 0);
	u8 id;

	for (id = 1; id <= 3; id++)
		if (nodes & paxos_node_bit(id))
			cluster_core(c, id)->config.release.features |= PAXOS_FEATURE_WILLING;
	cluster_pass(c, 4 * PAXOS_HELLO_MS);
	return c;
}

static u64 nodes_with_the_setting(struct cluster *c)
{
	u64 nodes = 0;
	u8 id;

	for (id = 1; id <= 3; id++)
		if (cluster_core(c, id)->config.encrypt)
			nodes |= paxos_node_bit(id);
	return nodes;
}

/* Health must not fail meanwhile. */
static void pass_without_difference(struct cluster *c, u32 ms)
{
	u32 i;
	u8 id;

	for (i = 0; i < ms; i += 50) {
		cluster_pass(c, 50);
		for (id = 1; id <= 3; id++)
			KUNIT_ASSERT_EQ(c->test, survey(c, id).differs, 0);
	}
}

static void switch_waits_for_the_last_release(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, 0x3);

	pass_without_difference(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0);
	KUNIT_EXPECT_EQ(test, survey(c, 1).awaited, 0x4);
	KUNIT_EXPECT_FALSE(test, survey(c, 1).due);
	upgrade(c, 3, true);
	pass_without_difference(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static void switch_encrypts_before_it_sets_and_loses_no_datagram(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, ALL);

	KUNIT_EXPECT_TRUE(test, survey(c, 1).due);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0);
	c->in_clear = 0;
	pass_without_difference(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, c->in_clear, 0);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static void switch_waits_for_the_cipher(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, 0x3);

	upgrade(c, 3, false);
	pass_without_difference(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0);
	KUNIT_EXPECT_EQ(test, survey(c, 1).awaited, 0x4);
	KUNIT_EXPECT_EQ(test, survey(c, 3).awaited, 0x4);
	cluster_core(c, 3)->config.release.features |= PAXOS_FEATURE_ENCRYPT;
	pass_without_difference(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static void report_of_a_member_that_has_just_failed_does_not_count(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, 0x3);

	c->node[1]->down = true;
	upgrade(c, 3, true);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_FALSE(test, survey(c, 1).due);
	cluster_pass(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0);
	KUNIT_EXPECT_EQ(test, survey(c, 1).awaited, 0x2);
}

static void old_all_ready_of_a_failed_voter_does_not_count(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, 0x3);
	struct paxos_core *core = cluster_core(c, 1);
	u32 ms;

	c->node[1]->down = true;
	core->peer[1].features.release.features |= PAXOS_FEATURE_ALL_READY;
	cluster_core(c, 3)->config.release.features |= PAXOS_FEATURE_WILLING;
	core->peer[2].features.release.features |= PAXOS_FEATURE_WILLING | PAXOS_FEATURE_ALL_READY;
	for (ms = 0; ms < SWITCH_MS; ms += 50) {
		cluster_pass(c, 50);
		KUNIT_ASSERT_FALSE(test, survey(c, 1).due);
	}
}

static void switch_is_not_due_while_a_member_owes_an_answer(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, ALL);
	struct paxos_core *core = cluster_core(c, 1);

	KUNIT_ASSERT_TRUE(test, survey(c, 1).due);
	core->peer[1].features.nonce = ++core->features_nonce;
	KUNIT_EXPECT_FALSE(test, survey(c, 1).due);
}

/* Node 3 is a learner without the cipher, which only voter 1 knows. */
static void switch_waits_for_a_learner_that_one_voter_does_not_know(struct kunit *test)
{
	struct paxos_event forget = { .type = PAXOS_EVENT_MEMBER_GONE, .member.node = 3 };
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	c->cipher = cluster_cipher(test);
	for (id = 1; id <= 3; id++) {
		KUNIT_ASSERT_EQ(test, cluster_rekey(c, id, 9, true), 0);
		cluster_core(c, id)->config.release.features =
			PAXOS_FEATURE_WILLING | (id == 3 ? 0 : PAXOS_FEATURE_ENCRYPT);
		cluster_add_members(c, id, 1);
	}
	cluster_do(c, 2, &forget);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 2)->members, 0x1);
	cluster_pass(c, 1100);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	pass_without_difference(c, 2 * SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->overhead, 0);
	KUNIT_EXPECT_EQ(test, survey(c, 2).awaited, 0x1);
	KUNIT_EXPECT_EQ(test, survey(c, 1).awaited, 0x4);

	cluster_core(c, 3)->config.release.features |= PAXOS_FEATURE_ENCRYPT;
	pass_without_difference(c, 2 * SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static void opt_out_of_one_node_stops_the_switch(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, 0x3);

	/* Node 1 still has the earlier report of node 2. */
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 2, false), 0);
	upgrade(c, 3, true);
	pass_without_difference(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0);
	KUNIT_EXPECT_EQ(test, survey(c, 1).awaited, 0x2);
	KUNIT_EXPECT_FALSE(test, survey(c, 2).undecided);
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 2, true), 0);
	cluster_pass(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static void opt_out_after_the_switch_is_a_difference(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, ALL);

	cluster_pass(c, SWITCH_MS);
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 2, false), 0);
	cluster_pass(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0x5);
	KUNIT_EXPECT_EQ(test, survey(c, 1).differs, 0x2);
	KUNIT_EXPECT_EQ(test, survey(c, 2).differs, 0x5);
}

static void begun_switch_ends_although_hosts_fail(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, ALL);

	/* Only node 1 has stored the setting when node 3 fails and node 2 restarts. */
	KUNIT_ASSERT_EQ(test, set_encrypt(c, 1, true), 0);
	c->node[2]->down = true;
	upgrade(c, 2, true);
	cluster_pass(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_TRUE(test, survey(c, 2).due);
	c->node[0]->down = true;
	cluster_pass(c, SWITCH_MS);
	upgrade(c, 3, true);
	cluster_pass(c, 2 * SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static void switch_ends_despite_loss(struct kunit *test)
{
	struct cluster *c = upgraded_group(test, 0x3);

	c->drop_every = 4;
	upgrade(c, 3, true);
	pass_without_difference(c, 5 * SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static void group_switches_only_when_it_has_a_key(struct kunit *test)
{
	struct cluster *c = cluster_new(test, 3);
	u8 id;

	c->cipher = cluster_cipher(test);
	for (id = 1; id <= 3; id++) {
		cluster_core(c, id)->config.release.features =
			PAXOS_FEATURE_ENCRYPT | PAXOS_FEATURE_WILLING;
		cluster_add_members(c, id, 0);
	}
	cluster_pass(c, 1100);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	for (id = 1; id <= 3; id++) {
		cluster_pass(c, SWITCH_MS);
		KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), 0);
		KUNIT_EXPECT_EQ(test, survey(c, 3).awaited, 0);
		KUNIT_ASSERT_EQ(test, cluster_rekey(c, id, 9, false), 0);
	}
	cluster_pass(c, SWITCH_MS);
	KUNIT_EXPECT_EQ(test, nodes_with_the_setting(c), ALL);
}

static struct kunit_case cipher_cases[] = {
	KUNIT_CASE(example_matches_the_documentation),
	KUNIT_CASE(changed_short_or_foreign_message_is_refused),
	KUNIT_CASE(node_without_the_cipher_refuses_the_message),
	KUNIT_CASE(each_bit_and_the_random_number_change_the_nonce),
	KUNIT_CASE(clones_with_equal_generators_share_no_nonce),
	KUNIT_CASE(hosts_change_one_by_one_and_back),
	KUNIT_CASE(lost_hello_is_repeated_before_an_election),
	KUNIT_CASE(member_without_the_cipher_is_named_and_nothing_changes),
	KUNIT_CASE(group_without_a_key_cannot_encrypt),
	KUNIT_CASE(node_with_the_setting_takes_nothing_in_the_clear),
	KUNIT_CASE(replayed_or_lost_datagrams_do_not_end_encryption),
	KUNIT_CASE(new_disk_without_the_setting_gets_the_log_encrypted),
	KUNIT_CASE(encryption_for_a_dead_member_ends),
	KUNIT_CASE(key_changes_in_an_encrypted_group),
	KUNIT_CASE(full_messages_fit_the_smallest_mtu),
	KUNIT_CASE(long_datagrams_have_the_length_of_the_probe),
	KUNIT_CASE(switch_waits_for_the_last_release),
	KUNIT_CASE(switch_encrypts_before_it_sets_and_loses_no_datagram),
	KUNIT_CASE(switch_waits_for_the_cipher),
	KUNIT_CASE(report_of_a_member_that_has_just_failed_does_not_count),
	KUNIT_CASE(old_all_ready_of_a_failed_voter_does_not_count),
	KUNIT_CASE(switch_is_not_due_while_a_member_owes_an_answer),
	KUNIT_CASE(switch_waits_for_a_learner_that_one_voter_does_not_know),
	KUNIT_CASE(opt_out_of_one_node_stops_the_switch),
	KUNIT_CASE(opt_out_after_the_switch_is_a_difference),
	KUNIT_CASE(begun_switch_ends_although_hosts_fail),
	KUNIT_CASE(switch_ends_despite_loss),
	KUNIT_CASE(group_switches_only_when_it_has_a_key),
	{ }
};

static struct kunit_suite cipher_suite = {
	.name = "paxos_cipher",
	.exit = cluster_exit,
	.test_cases = cipher_cases,
};

kunit_test_suites(&cipher_suite);
