// SPDX-License-Identifier: GPL-2.0
/*
 * These tests check how values are read, written and allocated, and how their digests are computed.
 * A long value is stored in several chunks of the pool, so many tests cross the border between two
 * chunks.
 */

#include "cluster.h"
#include "types/digest.h"
#include "types/lanes.h"

static const u8 identity[PAXOS_ID_BYTES] __nonstring = "an identity here";

struct size_of_value {
	u32 length;
	u32 chunks;
};

/*
 * The length of the longest value that fits into one chunk. This length differs between
 * architectures, because struct paxos_value contains pointers.
 */
#define INLINE_MAX	(2048 - (u32)offsetof(struct paxos_value, bytes))

static const struct size_of_value sizes[] = {
	{ 0, 1 }, { 1, 1 }, { 183, 1 }, { 184, 1 }, { 185, 1 }, { 191, 1 }, { 192, 1 },
	{ 193, 1 }, { 1023, 1 }, { 1024, 1 }, { 1025, 1 }, { INLINE_MAX - 1, 1 },
	{ INLINE_MAX, 1 }, { INLINE_MAX + 1, 2 }, { 2048, 2 }, { 4095, 2 }, { 4096, 2 },
	{ 4097, 3 }, { 8191, 3 }, { 8192, 3 }, { 8193, 4 }, { 28672, 8 }, { 28673, 9 },
	{ 32767, 9 }, { PAXOS_VALUE_MAX, 9 },
};

static void describe(const struct size_of_value *size, char *desc)
{
	snprintf(desc, KUNIT_PARAM_DESC_SIZE, "%u bytes", size->length);
}

KUNIT_ARRAY_PARAM(sizes, sizes, describe);

static struct paxos_pool *new_pool(struct kunit *test, u32 small, u32 middle, u32 pages)
{
	struct paxos_pool *pool = kunit_kzalloc(test, sizeof(*pool), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, pool);
	paxos_pool_init(pool, 1 << 20);
	cluster_give(test, pool, PAXOS_CHUNK_SMALL, small);
	cluster_give(test, pool, PAXOS_CHUNK_MIDDLE, middle);
	cluster_give(test, pool, PAXOS_CHUNK_PAGE, pages);
	return pool;
}

static struct paxos_value *new_value(struct kunit *test, struct paxos_pool *pool, u32 length)
{
	struct paxos_value *value;

	value = paxos_value_alloc(pool, length, PAXOS_KIND_VALUE, NULL);
	KUNIT_ASSERT_NOT_NULL(test, value);
	return value;
}

static void release_value(struct kunit *test, struct paxos_pool *pool, struct paxos_value *value)
{
	paxos_value_put(value);
	paxos_pool_drain(pool);
	KUNIT_EXPECT_EQ(test, pool->used, 0);
}

static u8 *new_bytes(struct kunit *test, u32 length, u32 seed)
{
	u8 *bytes = kunit_kmalloc(test, length + 1, GFP_KERNEL);
	u32 i;

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	for (i = 0; i < length; i++)
		bytes[i] = (u8)cluster_random(&seed);
	return bytes;
}

static void value_has_the_bytes_that_were_written(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	struct paxos_value *value = new_value(test, pool, param->length);
	u8 *in = new_bytes(test, param->length, 1);
	u8 *out = new_bytes(test, param->length, 2);

	paxos_value_write(value, 0, in, param->length);
	paxos_value_read(value, 0, out, param->length);
	KUNIT_EXPECT_MEMEQ(test, in, out, param->length);
	release_value(test, pool, value);
}

static void value_takes_no_more_chunks_than_it_needs(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	struct paxos_value *value = new_value(test, pool, param->length);

	KUNIT_EXPECT_EQ(test, 12 - pool->n_free[PAXOS_CHUNK_SMALL] -
			pool->n_free[PAXOS_CHUNK_MIDDLE] - pool->n_free[PAXOS_CHUNK_PAGE],
			param->chunks);
	release_value(test, pool, value);
}

static void shortest_values_take_tiny_chunks_while_there_are_some(struct kunit *test)
{
	const u32 room = paxos_value_room(PAXOS_CHUNK_TINY);
	const struct {
		u32 length;
		u32 memory;
	} row[] = {
		{ room + 1, 256 }, { room, 128 }, { 4096, 128 + 4096 }, { 0, 128 }, { 1, 256 },
	};
	struct paxos_pool *pool = new_pool(test, 2, 0, 1);
	u64 used = 0;
	size_t i;

	KUNIT_EXPECT_GE(test, room, 64);
	cluster_give(test, pool, PAXOS_CHUNK_TINY, 3);
	for (i = 0; i < ARRAY_SIZE(row); i++) {
		new_value(test, pool, row[i].length);
		KUNIT_EXPECT_EQ(test, pool->used - used, row[i].memory);
		used = pool->used;
	}
}

/*
 * The pieces cross the borders between chunks. The test writes the last piece first, and reads the
 * first piece first.
 */
static void value_can_be_written_in_pieces(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	struct paxos_value *value = new_value(test, pool, param->length);
	u8 *in = new_bytes(test, param->length, 1);
	u8 *out = new_bytes(test, param->length, 2);
	u32 at, n;

	for (at = 0; at < param->length; at += n) {
		n = min_t(u32, 777, param->length - at);
		paxos_value_write(value, param->length - at - n, in + param->length - at - n, n);
	}
	for (at = 0; at < param->length; at += n) {
		n = min_t(u32, 1500, param->length - at);
		paxos_value_read(value, at, out + at, n);
	}
	KUNIT_EXPECT_MEMEQ(test, in, out, param->length);
	release_value(test, pool, value);
}

static void fragments_have_each_byte_once(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	struct paxos_value *value = new_value(test, pool, param->length);
	u8 *in = new_bytes(test, param->length, 1);
	u32 unit, at = 0;

	paxos_value_write(value, 0, in, param->length);
	KUNIT_EXPECT_GE(test, paxos_value_fragments(param->length), 1);
	KUNIT_EXPECT_LE(test, paxos_value_fragments(param->length), 32);
	for (unit = 0; unit < paxos_value_fragments(param->length); unit++) {
		u32 n = paxos_value_fragment_length(param->length, unit);

		KUNIT_EXPECT_LE(test, n, PAXOS_WIRE_FRAGMENT_SIZE);
		KUNIT_EXPECT_MEMEQ(test, paxos_value_fragment(value, unit), in + at, n);
		at += n;
	}
	KUNIT_EXPECT_EQ(test, at, param->length);
	release_value(test, pool, value);
}

static void digest_depends_on_every_byte(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	struct paxos_value *value = new_value(test, pool, param->length);
	u8 *in = new_bytes(test, param->length, 1);
	u64 digest;
	u32 i;

	paxos_value_write(value, 0, in, param->length);
	digest = paxos_value_digest(value, identity);
	KUNIT_EXPECT_EQ(test, digest, paxos_value_digest(value, identity));
	for (i = 0; i < param->length; i += i < 300 || i + 300 > param->length ? 1 : 97) {
		u8 other = in[i] ^ (u8)(1 << i % 8);

		paxos_value_write(value, i, &other, 1);
		KUNIT_ASSERT_NE_MSG(test, digest, paxos_value_digest(value, identity),
				    "byte %u", i);
		paxos_value_write(value, i, in + i, 1);
	}
	KUNIT_EXPECT_EQ(test, digest, paxos_value_digest(value, identity));
	release_value(test, pool, value);
}

static void digest_depends_on_kind_length_and_identity(struct kunit *test)
{
	const struct size_of_value *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 4, 4, 16);
	struct paxos_value *value = new_value(test, pool, param->length);
	u8 *zero = kunit_kzalloc(test, PAXOS_VALUE_MAX, GFP_KERNEL);
	u8 other[PAXOS_ID_BYTES];
	u64 digest;
	int i;

	KUNIT_ASSERT_NOT_NULL(test, zero);
	paxos_value_write(value, 0, zero, param->length);
	digest = paxos_value_digest(value, identity);
	value->kind = PAXOS_KIND_NO_OP;
	KUNIT_EXPECT_NE(test, digest, paxos_value_digest(value, identity));
	value->kind = PAXOS_KIND_VALUE;
	for (i = 0; i < PAXOS_ID_BYTES; i++) {
		memcpy(other, identity, sizeof(other));
		other[i] ^= 0x10;
		KUNIT_EXPECT_NE(test, digest, paxos_value_digest(value, other));
	}
	paxos_value_put(value);
	if (param->length < PAXOS_VALUE_MAX) {
		value = new_value(test, pool, param->length + 1);
		paxos_value_write(value, 0, zero, param->length + 1);
		KUNIT_EXPECT_NE(test, digest, paxos_value_digest(value, identity));
		paxos_value_put(value);
	}
	paxos_pool_drain(pool);
	KUNIT_EXPECT_EQ(test, pool->used, 0);
}

/* Another program computed these digests from the description in Documentation/spec/wire.rst. */
static void digest_matches_the_documentation(struct kunit *test)
{
	static const struct {
		u32 length;
		u64 digest;
	} known[] = {
		{ 0, 0x9027ba61ed15677a },
		{ 64, 0x132f3f103a0e90ce },
		{ 1024, 0xfca1d0a32cc23a86 },
		{ 2500, 0xd53cc052fa66aa9b },
	};
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	u32 i;

	for (i = 0; i < ARRAY_SIZE(known); i++) {
		struct paxos_value *value = new_value(test, pool, known[i].length);
		u32 at;

		for (at = 0; at < known[i].length; at++) {
			u8 byte = (u8)(at % 251);

			paxos_value_write(value, at, &byte, 1);
		}
		KUNIT_EXPECT_EQ(test, paxos_value_digest(value, identity), known[i].digest);
		release_value(test, pool, value);
	}
}

/* Ask the CPU itself, so that a mistake in paxos_avx2_begin() cannot skip the test. */
static bool has_avx2(void)
{
#if !defined(__x86_64__) || defined(CONFIG_UML)
	return false;
#elif defined(__KERNEL__)
	return boot_cpu_has(X86_FEATURE_AVX2);
#else
	return __builtin_cpu_supports("avx2");
#endif
}

/* A value of one fragment has only the plain way. */
static void vector_digest_equals_the_plain_one_for_all_lengths(struct kunit *test)
{
	const u32 unit = PAXOS_WIRE_FRAGMENT_SIZE;
	__be64 plain[1 + PAXOS_VALUE_MAX / PAXOS_WIRE_FRAGMENT_SIZE];
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	u8 *in = new_bytes(test, PAXOS_VALUE_MAX, 1);
	struct paxos_value *value;
	u32 length;

	if (!has_avx2())
		kunit_skip(test, "this CPU or kernel has no AVX2");
	value = new_value(test, pool, PAXOS_VALUE_MAX);
	paxos_value_write(value, 0, in, PAXOS_VALUE_MAX);
	KUNIT_ASSERT_EQ(test, paxos_lanes_hash(identity, value->page, 32, plain), 32);
	plain[1] = cpu_to_be64(paxos_digest_bytes(identity, in, unit));
	for (length = unit + 1; length <= PAXOS_VALUE_MAX; length++) {
		const u32 last = (length - 1) / unit, at = last * unit;

		plain[0] = cpu_to_be64((u64)PAXOS_KIND_VALUE << 32 | length);
		plain[1 + last] = cpu_to_be64(paxos_digest_bytes(identity, in + at, length - at));
		value->length = length;
		KUNIT_ASSERT_EQ_MSG(test, paxos_value_digest(value, identity),
				    paxos_digest_bytes(identity, plain, 8 * (2 + last)),
				    "%u bytes", length);
	}
	release_value(test, pool, value);
}

static void digest_depends_on_the_order_of_fragments(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 2, 2, 8);
	struct paxos_value *value = new_value(test, pool, 2 * PAXOS_WIRE_FRAGMENT_SIZE);
	u8 *in = new_bytes(test, 2 * PAXOS_WIRE_FRAGMENT_SIZE, 1);
	u64 digest;

	paxos_value_write(value, 0, in, 2 * PAXOS_WIRE_FRAGMENT_SIZE);
	digest = paxos_value_digest(value, identity);
	paxos_value_write(value, 0, in + PAXOS_WIRE_FRAGMENT_SIZE, PAXOS_WIRE_FRAGMENT_SIZE);
	paxos_value_write(value, PAXOS_WIRE_FRAGMENT_SIZE, in, PAXOS_WIRE_FRAGMENT_SIZE);
	KUNIT_EXPECT_NE(test, digest, paxos_value_digest(value, identity));
	release_value(test, pool, value);
}

/*
 * Each round gives the pool one more page. The allocation fails until the pool has all eight pages
 * that the value needs.
 */
static void failed_allocation_leaks_nothing(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 1, 0, 0);
	u32 pages;
	bool full;

	for (pages = 0; pages < 8; pages++) {
		full = true;
		KUNIT_EXPECT_NULL(test, paxos_value_alloc(pool, PAXOS_VALUE_MAX,
							  PAXOS_KIND_VALUE, &full));
		KUNIT_EXPECT_FALSE(test, full);
		KUNIT_EXPECT_EQ(test, pool->used, 0);
		KUNIT_EXPECT_EQ(test, pool->n_free[PAXOS_CHUNK_SMALL], 1);
		KUNIT_EXPECT_EQ(test, pool->n_free[PAXOS_CHUNK_PAGE], pages);
		cluster_give(test, pool, PAXOS_CHUNK_PAGE, 1);
	}
	release_value(test, pool, new_value(test, pool, PAXOS_VALUE_MAX));
}

/*
 * A failed allocation reports a full log only if the pool has reached its limit. Below the limit,
 * the failure is temporary, because a worker will add memory.
 */
static void failed_allocation_reports_a_full_log(struct kunit *test)
{
	static const u32 lengths[] = { 0, 1000, 5000 };
	struct paxos_pool *pool = new_pool(test, 0, 0, 0);
	bool full;
	int i;

	for (i = 0; i < 3; i++) {
		full = true;
		pool->limit = 1 << 20;
		KUNIT_EXPECT_NULL(test, paxos_value_alloc(pool, lengths[i], PAXOS_KIND_VALUE,
							  &full));
		KUNIT_EXPECT_FALSE(test, full);
		pool->limit = 255;
		KUNIT_EXPECT_NULL(test, paxos_value_alloc(pool, lengths[i], PAXOS_KIND_VALUE,
							  &full));
		KUNIT_EXPECT_TRUE(test, full);
	}
}

static void value_is_freed_with_its_last_reference(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 1, 0, 2);
	struct paxos_value *value = new_value(test, pool, 8192);

	KUNIT_EXPECT_PTR_EQ(test, paxos_value_get(value), value);
	paxos_value_put(value);
	paxos_pool_drain(pool);
	KUNIT_EXPECT_EQ(test, pool->used, pool->given);
	release_value(test, pool, value);
	KUNIT_EXPECT_NULL(test, paxos_value_get(NULL));
	paxos_value_put(NULL);
}

static void ids_with_any_different_part_are_unequal(struct kunit *test)
{
	const struct paxos_vid id = { 1, 2, 3 };

	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&id, &(struct paxos_vid){ 1, 2, 3 }));
	KUNIT_EXPECT_FALSE(test, paxos_vid_equal(&id, &(struct paxos_vid){ 0, 2, 3 }));
	KUNIT_EXPECT_FALSE(test, paxos_vid_equal(&id, &(struct paxos_vid){ 1, 0, 3 }));
	KUNIT_EXPECT_FALSE(test, paxos_vid_equal(&id, &(struct paxos_vid){ 1, 2, 0 }));
}

static struct kunit_case value_cases[] = {
	KUNIT_CASE_PARAM(value_has_the_bytes_that_were_written, sizes_gen_params),
	KUNIT_CASE(shortest_values_take_tiny_chunks_while_there_are_some),
	KUNIT_CASE_PARAM(value_takes_no_more_chunks_than_it_needs, sizes_gen_params),
	KUNIT_CASE_PARAM(value_can_be_written_in_pieces, sizes_gen_params),
	KUNIT_CASE_PARAM(fragments_have_each_byte_once, sizes_gen_params),
	KUNIT_CASE_PARAM(digest_depends_on_every_byte, sizes_gen_params),
	KUNIT_CASE_PARAM(digest_depends_on_kind_length_and_identity, sizes_gen_params),
	KUNIT_CASE(digest_matches_the_documentation),
	KUNIT_CASE_SLOW(vector_digest_equals_the_plain_one_for_all_lengths),
	KUNIT_CASE(digest_depends_on_the_order_of_fragments),
	KUNIT_CASE(failed_allocation_leaks_nothing),
	KUNIT_CASE(failed_allocation_reports_a_full_log),
	KUNIT_CASE(value_is_freed_with_its_last_reference),
	KUNIT_CASE(ids_with_any_different_part_are_unequal),
	{}
};

static struct kunit_suite value_suite = {
	.name = "paxos_value",
	.test_cases = value_cases,
};

kunit_test_suite(value_suite);
