// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of keys and authentication tags. Some tests check which datagrams are accepted. Other tests
 * check the example datagrams in the documentation. These examples are meant for authors of other
 * implementations. P34
 */

#include "cluster.h"

#include "core/wire/liveness.h"
#include "core/wire/tag.h"

/* The two examples of Documentation/spec/wire.rst. scripts/doc-check also computes them. */
static const u8 init_example[] = {
	0x06, 0x02, 0x00, 0x00, 0x00, 0x00, 0x00, 0x07,
	0x20, 0x21, 0x22, 0x23, 0x24, 0x25, 0x26, 0x27,
	0x28, 0x29, 0x2a, 0x2b, 0x2c, 0x2d, 0x2e, 0x2f,
	0xc0, 0x78, 0x92, 0x50, 0x6f, 0xb5, 0xf3, 0xde,
	0x6c, 0x7a, 0xcd, 0x91, 0x47, 0x62, 0x11, 0x29,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x00, 0x00, 0x00, 0x01, 0x02, 0x00, 0x00, 0xb0,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x29,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x07,
	0x00, 0x00, 0x04, 0x00, 0x00, 0x80, 0x00, 0x00,
	0x00, 0x00, 0x04, 0x00, 0x02, 0x02, 0x03, 0x00,
	0x03, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x01, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x10, 0x11, 0x12, 0x13, 0x14, 0x15, 0x16, 0x17,
	0x18, 0x19, 0x1a, 0x1b, 0x1c, 0x1d, 0x1e, 0x1f,
	0x02, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x20, 0x21, 0x22, 0x23, 0x24, 0x25, 0x26, 0x27,
	0x28, 0x29, 0x2a, 0x2b, 0x2c, 0x2d, 0x2e, 0x2f,
	0x03, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x30, 0x31, 0x32, 0x33, 0x34, 0x35, 0x36, 0x37,
	0x38, 0x39, 0x3a, 0x3b, 0x3c, 0x3d, 0x3e, 0x3f,
	0x8b, 0x83, 0xef, 0x48, 0x73, 0x8f, 0x82, 0xe2,
};

static const u8 accept_example[] = {
	0x06, 0x02, 0xaf, 0xe3, 0x00, 0x00, 0x00, 0x07,
	0x20, 0x21, 0x22, 0x23, 0x24, 0x25, 0x26, 0x27,
	0x28, 0x29, 0x2a, 0x2b, 0x2c, 0x2d, 0x2e, 0x2f,
	0xc0, 0x78, 0x92, 0x50, 0x6f, 0xb5, 0xf3, 0xde,
	0x6c, 0x7a, 0xcd, 0x91, 0x47, 0x62, 0x11, 0x29,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x00, 0x00, 0x00, 0x01, 0x05, 0x00, 0x00, 0xa8,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x2a,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x06, 0x00, 0x05,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x00, 0x01, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
	0x37, 0xa9, 0x85, 0xad, 0x5f, 0x3b, 0xc2, 0x0c,
	0x00, 0x00, 0x00, 0x05, 0x01, 0x02, 0x00, 0x00,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x0c,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x06, 0x00, 0x05,
	0x11, 0x22, 0x33, 0x44, 0x55, 0x66, 0x77, 0x88,
	0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x01,
	0x68, 0x65, 0x6c, 0x6c, 0x6f, 0x00, 0x00, 0x00,
	0x39, 0x2c, 0x85, 0xa8, 0x48, 0x17, 0x6b, 0x7f,
};

struct bed {
	struct paxos_subkeys subkeys;
	struct paxos_header header;
	struct paxos_msg msg;
	struct paxos_entry entry;
	u8 bytes[PAXOS_WIRE_MAX];
};

static struct bed *new_bed(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, bed);
	return bed;
}

static void make_key(struct paxos_key *key, u8 first)
{
	u8 secret[PAXOS_KEY_LEN];
	u8 i;

	for (i = 0; i < sizeof(secret); i++)
		secret[i] = first + i;
	paxos_key_make(key, secret);
}

/* The incarnation of node N has the bytes 0xN0 to 0xNf. */
static void incarnation_of(u8 node, u8 incarnation[PAXOS_ID_BYTES])
{
	u8 i;

	for (i = 0; i < PAXOS_ID_BYTES; i++)
		incarnation[i] = 16 * node + i;
}

static void expect_bytes(struct kunit *test, struct bed *bed, const struct paxos_key *key,
			 const u8 *example, size_t length)
{
	KUNIT_ASSERT_EQ(test, length, paxos_wire_encode(bed->bytes, sizeof(bed->bytes),
							&bed->header, &bed->msg));
	paxos_tag_seal(key, &bed->subkeys, bed->bytes, length);
	KUNIT_EXPECT_MEMEQ(test, bed->bytes, example, length);
}

/* Group 7 has three nodes. Node 2 sends an INIT without a key, and an ACCEPT with a key. */
static void encoded_examples_match_the_documentation(struct kunit *test)
{
	static const struct paxos_key none;
	struct cluster_node *node = cluster_node(test, 2);
	struct paxos_membership m = {
		.options = {
			.voters = 7,
			.window = 1024,
			.window_bytes = 8 * 1024 * 1024,
			.alpha = 1024,
			.quorum = { .voters = 3, .phase_1 = 2, .phase_2 = 2, .fast = 3 },
		},
	};
	struct bed *bed = new_bed(test);
	struct paxos_key key;
	u8 i;

	for (i = 0; i < 3; i++) {
		m.voter[i].node = i + 1;
		incarnation_of(i + 1, m.voter[i].incarnation);
	}
	bed->header = (struct paxos_header){
		.type = PAXOS_WIRE_INIT, .sender = 2, .group = 7, .boot = 1, .sequence = 41,
	};
	incarnation_of(2, bed->header.incarnation);
	paxos_membership_identity(&m, 7, NULL, bed->header.identity);
	bed->msg.type = PAXOS_WIRE_INIT;
	bed->msg.init.options = m.options;
	memcpy(bed->msg.init.voter, m.voter, sizeof(m.voter));
	expect_bytes(test, bed, &none, init_example, sizeof(init_example));

	bed->header.type = PAXOS_WIRE_ACCEPT;
	bed->header.sequence++;
	memset(&bed->msg, 0, sizeof(bed->msg));
	bed->msg.type = PAXOS_WIRE_ACCEPT;
	bed->msg.accept.ballot = paxos_ballot_make(3, 2, true);
	bed->msg.n_entries = 1;
	bed->msg.entry = &bed->entry;
	bed->entry.value = cluster_value(node, 1, 5);
	paxos_value_write(bed->entry.value, 0, (const u8 *)"hello", 5);
	bed->entry.instance = 12;
	bed->entry.ballot = bed->msg.accept.ballot;
	bed->entry.id.client = 0x1122334455667788;
	bed->entry.id.sequence = 1;
	bed->entry.id.digest = paxos_value_digest(bed->entry.value, bed->header.identity);
	bed->entry.kind = PAXOS_KIND_VALUE;
	bed->entry.length = 5;
	bed->entry.carried = true;
	make_key(&key, 0);
	expect_bytes(test, bed, &key, accept_example, sizeof(accept_example));
}

/*
 * The expected tag comes from tag_of() in scripts/doc-check, which follows the description in
 * Documentation/spec/wire.rst. The script itself does not check this message.
 */
static void tag_of_a_long_message_matches_the_documentation(struct kunit *test)
{
	static const u8 tag[PAXOS_WIRE_TAG] = {
		0xff, 0x52, 0xf0, 0x09, 0x3e, 0x32, 0x77, 0xa8,
	};
	struct bed *bed = new_bed(test);
	const size_t length = 800;
	struct paxos_key key;
	size_t i;

	for (i = 0; i < length; i++)
		bed->bytes[i] = (u8)i;
	make_key(&key, 0);
	paxos_tag_seal(&key, &bed->subkeys, bed->bytes, length);
	KUNIT_EXPECT_MEMEQ(test, bed->bytes + length - PAXOS_WIRE_TAG, tag, PAXOS_WIRE_TAG);
}

static size_t encode_hello(struct bed *bed)
{
	bed->header.type = PAXOS_WIRE_HELLO;
	bed->header.sender = 2;
	bed->msg.type = PAXOS_WIRE_HELLO;
	return paxos_wire_encode(bed->bytes, sizeof(bed->bytes), &bed->header, &bed->msg);
}

/* Key ids have only 16 bits, so two different keys may have the same id. */
static void both_keys_with_the_same_id_are_tried(struct kunit *test)
{
	struct paxos_keyring ring = { .accepts = 3 };
	struct bed *bed = new_bed(test);
	size_t length = encode_hello(bed);
	struct paxos_key third;
	int i;

	make_key(&ring.key[0], 0);
	make_key(&ring.key[1], 1);
	make_key(&third, 2);
	ring.key[1].id = ring.key[0].id;
	for (i = 0; i < 2; i++) {
		paxos_tag_seal(&ring.key[i], &bed->subkeys, bed->bytes, length);
		KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
				PAXOS_REASON_OK);
	}
	paxos_tag_seal(&third, &bed->subkeys, bed->bytes, length);
	KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
			PAXOS_REASON_AUTH);
	third.id = ring.key[0].id;
	paxos_tag_seal(&third, &bed->subkeys, bed->bytes, length);
	KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
			PAXOS_REASON_TAG);
}

static void tag_of_a_dropped_key_is_refused(struct kunit *test)
{
	struct paxos_keyring ring = { .accepts = 2, .sends = 1, .newest = 1 };
	struct bed *bed = new_bed(test);
	size_t length = encode_hello(bed);

	make_key(&ring.key[0], 0);
	make_key(&ring.key[1], 1);
	paxos_tag_seal(&ring.key[0], &bed->subkeys, bed->bytes, length);
	KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
			PAXOS_REASON_AUTH);
	/* The tag is also refused if the dropped key has the id of the present one. */
	ring.key[0].id = ring.key[1].id;
	paxos_tag_seal(&ring.key[0], &bed->subkeys, bed->bytes, length);
	KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
			PAXOS_REASON_TAG);
}

/* The selftest "long-datagrams" checks the real hash. */
static void stand_in(const struct paxos_universal *universal, const u8 *data, size_t len,
		     u8 out[PAXOS_UNIVERSAL_HASH])
{
	static const u64 key[2];
	const u64 hash[2] = { paxos_siphash(key, data, len) };

	(void)universal;
	memcpy(out, hash, sizeof(hash));
}

static void tag_with_the_universal_hash_covers_every_bit(struct kunit *test)
{
	struct paxos_universal universal = { .hash = stand_in };
	struct paxos_keyring ring = { .accepts = 2, .sends = 1, .universal[1] = &universal };
	struct bed *bed = new_bed(test);
	/* The body ends with half a unit of the hash. */
	const size_t length = encode_hello(bed);
	size_t i;

	make_key(&ring.key[1], 1);
	paxos_tag_seal_universal(&ring, &bed->subkeys, bed->bytes, length);
	KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
			PAXOS_REASON_OK);
	for (i = 0; i < 8 * length; i++) {
		bed->bytes[i / 8] ^= (u8)(1 << i % 8);
		KUNIT_EXPECT_NE_MSG(test, PAXOS_REASON_OK,
				    paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
				    "bit %zu", i);
		bed->bytes[i / 8] ^= (u8)(1 << i % 8);
	}
	ring.universal[1] = NULL;
	KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, &bed->subkeys, bed->bytes, length),
			PAXOS_REASON_TAG);
}

static void liveness_message_with_a_flipped_bit_is_refused(struct kunit *test)
{
	struct paxos_wire_liveness liveness = {
		.version = PAXOS_WIRE_VERSION,
		.type = PAXOS_WIRE_LIVENESS,
		.run_id = cpu_to_be64(77),
		.number = cpu_to_be64(5),
		.length = cpu_to_be16(sizeof(liveness)),
	};
	u8 *bytes = (u8 *)&liveness;
	struct paxos_key key;
	size_t i;

	make_key(&key, 0);
	paxos_tag_seal_liveness(&key, bytes);
	KUNIT_EXPECT_EQ(test, paxos_tag_check_liveness(&key, bytes), PAXOS_REASON_OK);
	for (i = 0; i < 8 * sizeof(liveness); i++) {
		bytes[i / 8] ^= (u8)(1 << i % 8);
		KUNIT_EXPECT_NE_MSG(test, PAXOS_REASON_OK, paxos_tag_check_liveness(&key, bytes),
				    "bit %zu", i);
		bytes[i / 8] ^= (u8)(1 << i % 8);
	}
}

static struct kunit_case tag_cases[] = {
	KUNIT_CASE(encoded_examples_match_the_documentation),
	KUNIT_CASE(tag_of_a_long_message_matches_the_documentation),
	KUNIT_CASE(both_keys_with_the_same_id_are_tried),
	KUNIT_CASE(tag_of_a_dropped_key_is_refused),
	KUNIT_CASE(tag_with_the_universal_hash_covers_every_bit),
	KUNIT_CASE(liveness_message_with_a_flipped_bit_is_refused),
	{}
};

static struct kunit_suite tag_suite = {
	.name = "paxos_tag",
	.exit = cluster_exit,
	.test_cases = tag_cases,
};

kunit_test_suite(tag_suite);
