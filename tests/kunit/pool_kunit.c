// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the pool: its limit, its reserve, and the count of chunks. A chunk is a block of memory
 * with a fixed size. The reserve is the number of chunks that should be kept free. A worker adds
 * chunks to the pool, and removes spare ones.
 */

#include "cluster.h"

struct class_of_chunk {
	const char *desc;
	enum paxos_chunk_class class;
};

static const struct class_of_chunk classes[] = {
	{ "small", PAXOS_CHUNK_SMALL },
	{ "middle", PAXOS_CHUNK_MIDDLE },
	{ "page", PAXOS_CHUNK_PAGE },
};

KUNIT_ARRAY_PARAM_DESC(classes, classes, desc);

static struct paxos_pool *new_pool(struct kunit *test, u64 limit)
{
	struct paxos_pool *pool = kunit_kzalloc(test, sizeof(*pool), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, pool);
	paxos_pool_init(pool, limit);
	return pool;
}

static void empty_pool_has_no_chunks(struct kunit *test)
{
	const struct class_of_chunk *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 1 << 20);

	KUNIT_EXPECT_NULL(test, paxos_pool_take(pool, param->class));
	KUNIT_EXPECT_NULL(test, paxos_pool_reclaim(pool, param->class));
	KUNIT_EXPECT_EQ(test, pool->used, 0);
	KUNIT_EXPECT_TRUE(test, paxos_pool_is_low(pool));
	KUNIT_EXPECT_FALSE(test, paxos_pool_is_full(pool, param->class));
}

static void taken_chunks_are_counted(struct kunit *test)
{
	const struct class_of_chunk *param = test->param_value;
	const size_t size = paxos_pool_chunk_size(param->class);
	struct paxos_pool *pool = new_pool(test, 1 << 20);
	void *chunk[3];
	int i;

	cluster_give(test, pool, param->class, 3);
	KUNIT_EXPECT_EQ(test, pool->given, 3 * size);
	for (i = 0; i < 3; i++) {
		chunk[i] = paxos_pool_take(pool, param->class);
		KUNIT_ASSERT_NOT_NULL(test, chunk[i]);
		memset(chunk[i], 0xff, size);
		KUNIT_EXPECT_EQ(test, pool->used, (i + 1) * size);
	}
	KUNIT_EXPECT_NULL(test, paxos_pool_take(pool, param->class));
	KUNIT_EXPECT_PTR_NE(test, chunk[0], chunk[1]);
	KUNIT_EXPECT_PTR_NE(test, chunk[1], chunk[2]);
	for (i = 0; i < 3; i++)
		paxos_pool_put(pool, param->class, chunk[i]);
	KUNIT_EXPECT_EQ(test, pool->used, 0);
	for (i = 0; i < 3; i++)
		KUNIT_EXPECT_NOT_NULL(test, paxos_pool_reclaim(pool, param->class));
	KUNIT_EXPECT_EQ(test, pool->given, 0);
}

/* P36 */
static void pool_wants_no_more_than_its_limit(struct kunit *test)
{
	const struct class_of_chunk *param = test->param_value;
	const size_t size = paxos_pool_chunk_size(param->class);
	struct paxos_pool *pool = new_pool(test, 5 * size + size - 1);

	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, param->class), 5);
	cluster_give(test, pool, param->class, 4);
	KUNIT_EXPECT_FALSE(test, paxos_pool_is_full(pool, param->class));
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, param->class), 1);
	cluster_give(test, pool, param->class, 1);
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, param->class), 0);
	KUNIT_EXPECT_TRUE(test, paxos_pool_is_full(pool, param->class));
	/* The limit may be lower than the memory that the pool already has. */
	pool->limit = 0;
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, param->class), 0);
	KUNIT_EXPECT_TRUE(test, paxos_pool_is_full(pool, param->class));
}

static void pool_is_low_before_it_is_empty(struct kunit *test)
{
	const struct class_of_chunk *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 16 << 20);
	u32 reserve = paxos_pool_wants(pool, param->class);
	enum paxos_chunk_class c;
	u32 i;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		cluster_give(test, pool, c, paxos_pool_wants(pool, c));
	KUNIT_EXPECT_GT(test, reserve, 0);
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, param->class), 0);
	KUNIT_EXPECT_FALSE(test, paxos_pool_is_low(pool));
	for (i = 0; i < reserve / 2; i++)
		KUNIT_ASSERT_NOT_NULL(test, paxos_pool_take(pool, param->class));
	KUNIT_EXPECT_FALSE(test, paxos_pool_is_low(pool));
	KUNIT_ASSERT_NOT_NULL(test, paxos_pool_take(pool, param->class));
	KUNIT_EXPECT_TRUE(test, paxos_pool_is_low(pool));
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, param->class), reserve / 2 + 1);
	/* The limit allows no more chunks, so there is nothing for a worker to do. */
	pool->limit = pool->given;
	KUNIT_EXPECT_FALSE(test, paxos_pool_is_low(pool));
}

/*
 * A pool that is within its limit gives up free chunks only if their number is more than twice the
 * reserve. If the pool gave them up sooner, the worker would add and remove the same chunks again
 * and again.
 */
static void pool_keeps_twice_its_reserve(struct kunit *test)
{
	const struct class_of_chunk *param = test->param_value;
	struct paxos_pool *pool = new_pool(test, 16 << 20);
	u32 reserve = paxos_pool_wants(pool, param->class);

	cluster_give(test, pool, param->class, 2 * reserve);
	KUNIT_EXPECT_EQ(test, paxos_pool_spares(pool, param->class), 0);
	cluster_give(test, pool, param->class, 3);
	KUNIT_EXPECT_EQ(test, paxos_pool_spares(pool, param->class), 3);
	KUNIT_EXPECT_NOT_NULL(test, paxos_pool_reclaim(pool, param->class));
	KUNIT_EXPECT_EQ(test, paxos_pool_spares(pool, param->class), 2);
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, param->class), 0);
}

static void give_all(struct kunit *test, struct paxos_pool *pool)
{
	enum paxos_chunk_class c;

	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		cluster_give(test, pool, c, paxos_pool_wants(pool, c));
}

/* A softirq can receive 256 values in one run, and no worker can add memory meanwhile. */
static void burst_of_values_finds_memory(struct kunit *test)
{
	static const u32 length[] = { 64, 1024 };
	u32 i, n;

	for (i = 0; i < ARRAY_SIZE(length); i++) {
		struct paxos_pool *pool = new_pool(test, 16 << 20);

		give_all(test, pool);
		for (n = 0; n < 256; n++)
			KUNIT_ASSERT_NOT_NULL(test, paxos_value_alloc(pool, length[i],
								      PAXOS_KIND_VALUE, NULL));
		KUNIT_EXPECT_TRUE(test, paxos_pool_is_low(pool) || length[i] < 256);
	}
}

/*
 * A follower needs memory for a full window of values. Otherwise it would have to wait for
 * retransmissions.
 */
static void reserve_of_small_chunks_is_enough_for_a_window(struct kunit *test)
{
	struct paxos_pool *pool = kunit_kzalloc(test, sizeof(*pool), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, pool);
	paxos_pool_init(pool, 16 << 20);
	KUNIT_EXPECT_LT(test, paxos_pool_wants(pool, PAXOS_CHUNK_SMALL), 1024);
	paxos_pool_set_window(pool, 1024);
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, PAXOS_CHUNK_SMALL), 1024);
	/* Most of the log's memory is meant for decided values, so the reserve has a limit. */
	paxos_pool_set_window(pool, 1 << 20);
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, PAXOS_CHUNK_SMALL), 4096);
	paxos_pool_set_limit(pool, 32 << 20);
	KUNIT_EXPECT_EQ(test, paxos_pool_wants(pool, PAXOS_CHUNK_SMALL), 8192);
}

/*
 * When a burst of values has emptied the pool, the reserve grows, because the next burst may be
 * just as large. The reserve shrinks again when the log is full, because a full log has no room for
 * so many free chunks.
 */
static void reserve_grows_once_the_pool_was_empty(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 16 << 20);
	const u32 before = pool->reserve[PAXOS_CHUNK_PAGE];

	KUNIT_EXPECT_NULL(test, paxos_pool_take(pool, PAXOS_CHUNK_PAGE));
	KUNIT_EXPECT_EQ(test, pool->reserve[PAXOS_CHUNK_PAGE], 256);
	KUNIT_EXPECT_GT(test, 256, before);
	pool->given = pool->limit;
	KUNIT_EXPECT_NULL(test, paxos_pool_take(pool, PAXOS_CHUNK_SMALL));
	KUNIT_EXPECT_EQ(test, pool->reserve[PAXOS_CHUNK_PAGE], before);
	pool->given = 0;
	paxos_pool_set_limit(pool, 1ULL << 38);
	KUNIT_EXPECT_NULL(test, paxos_pool_take(pool, PAXOS_CHUNK_PAGE));
	KUNIT_EXPECT_EQ(test, pool->reserve[PAXOS_CHUNK_PAGE], 2048);
}

/*
 * The pool may keep twice as many free chunks as its reserve asks for. But the log's memory is
 * meant for decided values. So the free chunks must take up at most a quarter of that memory. This
 * rule holds only for the normal reserve. A burst or a large window may raise the reserve.
 */
static void reserve_is_a_small_part_of_the_log(struct kunit *test)
{
	enum paxos_chunk_class c;
	u64 limit;

	for (limit = 1 << 20; limit <= 1ULL << 38; limit *= 2) {
		struct paxos_pool *pool = new_pool(test, limit);
		u64 idle = 0;

		for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
			idle += 2 * pool->reserve[c] * paxos_pool_chunk_size(c);
		KUNIT_EXPECT_LE(test, idle, limit / 4);
		/* Even in a very large log, the free chunks must not exceed 16 MiB. */
		KUNIT_EXPECT_LE(test, idle, 16 << 20);
	}
}

/*
 * The worker adds chunks only when more than half of the reserve is used. So the longest value must
 * fit into the other half.
 */
static void longest_value_always_fits(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 1 << 20);
	enum paxos_chunk_class c;
	u32 i;

	give_all(test, pool);
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		for (i = pool->reserve[c] / 2; i; i--)
			KUNIT_ASSERT_NOT_NULL(test, paxos_pool_take(pool, c));
	KUNIT_EXPECT_FALSE(test, paxos_pool_is_low(pool));
	KUNIT_EXPECT_NOT_NULL(test, paxos_value_alloc(pool, PAXOS_VALUE_MAX, PAXOS_KIND_VALUE,
						      NULL));
}

/* A trim has freed short values. Two pages are left, and the next value needs three. */
static void spare_chunks_make_room_for_a_long_value(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 1 << 20);
	bool full = false;

	cluster_give(test, pool, PAXOS_CHUNK_TINY, 32);
	cluster_give(test, pool, PAXOS_CHUNK_SMALL, 64);
	cluster_give(test, pool, PAXOS_CHUNK_MIDDLE, 200);
	cluster_give(test, pool, PAXOS_CHUNK_PAGE, 2);
	pool->limit = pool->given;
	KUNIT_EXPECT_NULL(test, paxos_value_alloc(pool, 9000, PAXOS_KIND_VALUE, &full));
	KUNIT_EXPECT_TRUE(test, full);
	KUNIT_EXPECT_TRUE(test, paxos_pool_wants_worker(pool));
}

static void reserve_follows_the_limit(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 1 << 20);
	u32 before;

	give_all(test, pool);
	before = pool->n_free[PAXOS_CHUNK_MIDDLE];
	paxos_pool_set_limit(pool, 16 << 20);
	give_all(test, pool);
	KUNIT_EXPECT_GT(test, pool->n_free[PAXOS_CHUNK_MIDDLE], 2 * before);
	paxos_pool_set_limit(pool, 1 << 20);
	KUNIT_EXPECT_EQ(test, paxos_pool_spares(pool, PAXOS_CHUNK_MIDDLE),
			pool->n_free[PAXOS_CHUNK_MIDDLE] - 2 * before);
}

static void drain_frees_released_values(struct kunit *test)
{
	struct paxos_pool *pool = new_pool(test, 1 << 20);
	struct paxos_value *value[3];
	int i;

	cluster_give(test, pool, PAXOS_CHUNK_SMALL, 3);
	cluster_give(test, pool, PAXOS_CHUNK_PAGE, 24);
	for (i = 0; i < 3; i++) {
		value[i] = paxos_value_alloc(pool, PAXOS_VALUE_MAX, PAXOS_KIND_VALUE, NULL);
		KUNIT_ASSERT_NOT_NULL(test, value[i]);
	}
	KUNIT_EXPECT_EQ(test, pool->used, pool->given);
	paxos_value_put(value[0]);
	paxos_value_put(value[2]);
	KUNIT_EXPECT_EQ(test, pool->used, pool->given);
	paxos_pool_drain(pool);
	KUNIT_EXPECT_EQ(test, pool->used, pool->given / 3);
	KUNIT_EXPECT_EQ(test, pool->n_free[PAXOS_CHUNK_PAGE], 16);
	paxos_pool_drain(pool);
	paxos_value_put(value[1]);
	paxos_pool_drain(pool);
	KUNIT_EXPECT_EQ(test, pool->used, 0);
}

static struct kunit_case pool_cases[] = {
	KUNIT_CASE_PARAM(empty_pool_has_no_chunks, classes_gen_params),
	KUNIT_CASE_PARAM(taken_chunks_are_counted, classes_gen_params),
	KUNIT_CASE_PARAM(pool_wants_no_more_than_its_limit, classes_gen_params),
	KUNIT_CASE_PARAM(pool_is_low_before_it_is_empty, classes_gen_params),
	KUNIT_CASE_PARAM(pool_keeps_twice_its_reserve, classes_gen_params),
	KUNIT_CASE(burst_of_values_finds_memory),
	KUNIT_CASE(reserve_of_small_chunks_is_enough_for_a_window),
	KUNIT_CASE(reserve_grows_once_the_pool_was_empty),
	KUNIT_CASE(reserve_is_a_small_part_of_the_log),
	KUNIT_CASE(longest_value_always_fits),
	KUNIT_CASE(spare_chunks_make_room_for_a_long_value),
	KUNIT_CASE(reserve_follows_the_limit),
	KUNIT_CASE(drain_frees_released_values),
	{}
};

static struct kunit_suite pool_suite = {
	.name = "paxos_pool",
	.test_cases = pool_cases,
};

kunit_test_suite(pool_suite);
