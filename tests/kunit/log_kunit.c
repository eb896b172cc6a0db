// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the log. The log refuses instances outside its window, evicts nothing, and gives each
 * instance a slot of its own. P5
 */

#include "cluster.h"

#define SPAN	(4 * (u32)PAXOS_SLOTS_PER_PAGE)

static const u8 identity[PAXOS_ID_BYTES] __nonstring = "an identity here";

struct bed {
	struct paxos_pool pool;
	struct paxos_log w;
	struct paxos_slot *dir[8];
	struct paxos_slot *longer[16];
	struct paxos_value *value[2 * SPAN];
};

/*
 * The log keeps its slots in pages, and its directory is a ring of pointers to these pages. In
 * these tests the directory has eight entries, and the window is four pages long.
 */
static int log_test_init(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);

	if (!bed)
		return -ENOMEM;
	test->priv = bed;
	paxos_pool_init(&bed->pool, 1 << 20);
	cluster_give(test, &bed->pool, PAXOS_CHUNK_SMALL, 2 * SPAN);
	cluster_give(test, &bed->pool, PAXOS_CHUNK_PAGE, 24);
	paxos_log_init(&bed->w, &bed->pool, bed->dir, ARRAY_SIZE(bed->dir));
	bed->w.window = SPAN;
	bed->w.window_bytes = 10000;
	return 0;
}

static void log_test_exit(struct kunit *test)
{
	struct bed *bed = test->priv;
	unsigned int i;

	paxos_log_clear(&bed->w);
	for (i = 0; i < ARRAY_SIZE(bed->value); i++)
		paxos_value_put(bed->value[i]);
	paxos_pool_drain(&bed->pool);
	KUNIT_EXPECT_EQ(test, bed->pool.used, 0);
}

static struct paxos_slot *slot_of(struct kunit *test, u64 instance)
{
	struct bed *bed = test->priv;
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_slot *slot = paxos_log_slot(&bed->w, instance, &reason);

	KUNIT_ASSERT_NOT_NULL_MSG(test, slot, "instance %llu: %s", (unsigned long long)instance,
				  paxos_reason_name(reason));
	KUNIT_EXPECT_EQ(test, slot->instance, instance);
	return slot;
}

static void expect_refused(struct kunit *test, u64 instance, enum paxos_reason expected)
{
	struct bed *bed = test->priv;
	enum paxos_reason reason = PAXOS_REASON_OK;

	KUNIT_EXPECT_NULL(test, paxos_log_slot(&bed->w, instance, &reason));
	KUNIT_EXPECT_EQ(test, reason, expected);
}

/*
 * Get the nth value of a test. The first call for each @n makes the value, which is @length bytes
 * long.
 */
static struct paxos_value *value_of(struct kunit *test, unsigned int n, u32 length)
{
	struct bed *bed = test->priv;

	KUNIT_ASSERT_LT(test, n, ARRAY_SIZE(bed->value));
	if (!bed->value[n]) {
		bed->value[n] = paxos_value_alloc(&bed->pool, length, PAXOS_KIND_VALUE, NULL);
		KUNIT_ASSERT_NOT_NULL(test, bed->value[n]);
		bed->value[n]->id.client = n + 1;
		bed->value[n]->id.digest = 1000 + n;
	}
	return bed->value[n];
}

static void choose(struct kunit *test, u64 first, u64 last)
{
	struct bed *bed = test->priv;
	u64 s;

	for (s = first; s <= last; s++) {
		paxos_log_set_chosen(&bed->w, slot_of(test, s),
				     value_of(test, (s - 1) % (2 * SPAN), 10));
		paxos_log_advance(&bed->w, identity, 0);
	}
	KUNIT_EXPECT_EQ(test, bed->w.prefix, last);
}

static void reap_all(struct kunit *test)
{
	struct bed *bed = test->priv;
	int i;

	for (i = 0; paxos_log_reap(&bed->w, 1); i++)
		KUNIT_ASSERT_LT(test, i, 1000);
}

static void new_log_has_no_slots(struct kunit *test)
{
	struct bed *bed = test->priv;

	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, 0));
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, 1));
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, U64_MAX));
	KUNIT_EXPECT_EQ(test, bed->pool.used, 0);
}

static void slot_after_the_last_is_not_found(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_slot *first = slot_of(test, 1), *second = slot_of(test, 2);

	KUNIT_EXPECT_PTR_EQ(test, paxos_log_after(&bed->w, first, 1), second);
	KUNIT_EXPECT_NULL(test, paxos_log_after(&bed->w, second, 2));
}

/* Instance 0 does not exist, so it counts as trimmed. */
static void instance_outside_the_window_is_refused(struct kunit *test)
{
	expect_refused(test, 0, PAXOS_REASON_TRIMMED);
	expect_refused(test, SPAN + 1, PAXOS_REASON_WINDOW);
	expect_refused(test, U64_MAX, PAXOS_REASON_WINDOW);
	slot_of(test, 1);
	slot_of(test, SPAN);
	choose(test, 1, 1);
	slot_of(test, SPAN + 1);
	expect_refused(test, SPAN + 2, PAXOS_REASON_WINDOW);
	choose(test, 2, 2);
	paxos_log_trim(&((struct bed *)test->priv)->w, 2);
	expect_refused(test, 1, PAXOS_REASON_TRIMMED);
	expect_refused(test, 2, PAXOS_REASON_TRIMMED);
	slot_of(test, 3);
}

/* Write to all slots first, and compare them afterwards. */
static void no_two_instances_share_a_slot(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 s;

	for (s = SPAN; s; s--)
		slot_of(test, s)->nonce = ~s;
	for (s = 1; s <= SPAN; s++) {
		struct paxos_slot *slot = paxos_log_find(&bed->w, s);

		KUNIT_ASSERT_NOT_NULL(test, slot);
		KUNIT_EXPECT_EQ(test, slot->instance, s);
		KUNIT_EXPECT_EQ(test, slot->nonce, ~s);
		KUNIT_EXPECT_PTR_EQ(test, slot, slot_of(test, s));
	}
}

/* Decide many more instances than the directory has room for, and trim the old ones. */
static void directory_is_reused_after_trims(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 s;

	for (s = 1; s <= 40 * SPAN; s++) {
		struct paxos_slot *slot = slot_of(test, s);

		KUNIT_ASSERT_EQ(test, slot->vbal, 0);
		KUNIT_ASSERT_EQ(test, slot->promised, 0);
		KUNIT_ASSERT_NULL(test, slot->chosen);
		slot->promised = s;
		choose(test, s, s);
		if (s % 7 == 0 && s > SPAN)
			paxos_log_trim(&bed->w, s - SPAN);
		paxos_log_reap(&bed->w, 1);
	}
	KUNIT_EXPECT_GE(test, bed->pool.n_free[PAXOS_CHUNK_PAGE], 24 - ARRAY_SIZE(bed->dir));
	for (s = bed->w.trim + 1; s <= bed->w.prefix; s++) {
		struct paxos_slot *slot = paxos_log_find(&bed->w, s);

		KUNIT_ASSERT_NOT_NULL(test, slot);
		KUNIT_EXPECT_EQ(test, slot->promised, s);
	}
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, bed->w.trim));
}

/*
 * All entries of the directory are in use. The log must refuse further instances until a trim frees
 * a page.
 */
static void full_log_refuses_and_evicts_nothing(struct kunit *test)
{
	struct bed *bed = test->priv;
	const u64 last = ARRAY_SIZE(bed->dir) * PAXOS_SLOTS_PER_PAGE;
	u64 s;

	choose(test, 1, last);
	expect_refused(test, last + 1, PAXOS_REASON_POOL_EMPTY);
	for (s = 1; s <= last; s++) {
		struct paxos_slot *slot = paxos_log_find(&bed->w, s);

		KUNIT_ASSERT_NOT_NULL(test, slot);
		KUNIT_EXPECT_EQ(test, slot->instance, s);
		KUNIT_EXPECT_NOT_NULL(test, slot->chosen);
	}
	paxos_log_trim(&bed->w, PAXOS_SLOTS_PER_PAGE);
	reap_all(test);
	slot_of(test, last + 1);
}

static void instance_without_memory_is_refused(struct kunit *test)
{
	struct bed *bed = test->priv;
	void *page[32];
	int n = 0;

	slot_of(test, 1);
	while ((page[n] = paxos_pool_take(&bed->pool, PAXOS_CHUNK_PAGE)))
		n++;
	slot_of(test, PAXOS_SLOTS_PER_PAGE);
	expect_refused(test, PAXOS_SLOTS_PER_PAGE + 1, PAXOS_REASON_POOL_EMPTY);
	bed->pool.limit = bed->pool.given;
	expect_refused(test, PAXOS_SLOTS_PER_PAGE + 1, PAXOS_REASON_FULL);
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, PAXOS_SLOTS_PER_PAGE + 1));
	while (n)
		paxos_pool_put(&bed->pool, PAXOS_CHUNK_PAGE, page[--n]);
	slot_of(test, PAXOS_SLOTS_PER_PAGE + 1);
}

/* P20 */
static void prefix_stops_at_a_gap(struct kunit *test)
{
	struct bed *bed = test->priv;

	paxos_log_set_chosen(&bed->w, slot_of(test, 1), value_of(test, 0, 10));
	paxos_log_set_chosen(&bed->w, slot_of(test, 3), value_of(test, 2, 10));
	slot_of(test, 2);
	KUNIT_EXPECT_EQ(test, paxos_log_advance(&bed->w, identity, 0), 1);
	KUNIT_EXPECT_EQ(test, paxos_log_advance(&bed->w, identity, 0), 0);
	KUNIT_EXPECT_EQ(test, bed->w.prefix, 1);
	paxos_log_set_chosen(&bed->w, slot_of(test, 2), value_of(test, 1, 10));
	KUNIT_EXPECT_EQ(test, paxos_log_advance(&bed->w, identity, 0), 2);
	KUNIT_EXPECT_EQ(test, bed->w.prefix, 3);
}

/* The hash depends on the chosen values and not on the order in which they were learnt. P21 */
static void hash_is_the_same_in_every_order_of_arrival(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_slot **dir = kunit_kcalloc(test, 8, sizeof(*dir), GFP_KERNEL);
	struct paxos_log *other = kunit_kzalloc(test, sizeof(*other), GFP_KERNEL);
	enum paxos_reason reason;
	u64 s;

	KUNIT_ASSERT_NOT_NULL(test, dir);
	KUNIT_ASSERT_NOT_NULL(test, other);
	choose(test, 1, SPAN);
	paxos_log_init(other, &bed->pool, dir, 8);
	other->window = SPAN;
	for (s = SPAN; s; s--) {
		struct paxos_slot *slot = paxos_log_slot(other, s, &reason);

		KUNIT_ASSERT_NOT_NULL(test, slot);
		/* Votes do not change the hash. */
		paxos_log_set_vote(other, slot, s, value_of(test, s % 5, 10));
		paxos_log_set_chosen(other, slot, value_of(test, s - 1, 10));
	}
	KUNIT_EXPECT_EQ(test, paxos_log_advance(other, identity, 0), SPAN);
	KUNIT_EXPECT_EQ(test, other->hash, bed->w.hash);
	for (s = 1; s <= SPAN; s++)
		KUNIT_EXPECT_EQ(test, paxos_log_find(other, s)->hash,
				paxos_log_find(&bed->w, s)->hash);
	paxos_log_clear(other);
}

struct change {
	const char *desc;
	struct paxos_vid id;
	bool other_identity;
};

static const struct change changes[] = {
	{ "client", { 9, 0, 1001 }, false },
	{ "sequence", { 2, 9, 1001 }, false },
	{ "digest", { 2, 0, 9 }, false },
	{ "identity", { 2, 0, 1001 }, true },
};

KUNIT_ARRAY_PARAM_DESC(changes, changes, desc);

static void hash_depends_on_each_part_of_an_id(struct kunit *test)
{
	const struct change *param = test->param_value;
	u8 other[PAXOS_ID_BYTES] __nonstring = "another identity";
	struct bed *bed = test->priv;
	u64 hash;

	choose(test, 1, 2);
	hash = bed->w.hash;
	paxos_log_clear(&bed->w);
	paxos_log_init(&bed->w, &bed->pool, bed->dir, ARRAY_SIZE(bed->dir));
	bed->w.window = SPAN;
	value_of(test, 1, 10)->id = param->id;
	paxos_log_set_chosen(&bed->w, slot_of(test, 1), value_of(test, 0, 10));
	paxos_log_set_chosen(&bed->w, slot_of(test, 2), value_of(test, 1, 10));
	paxos_log_advance(&bed->w, param->other_identity ? other : identity, 0);
	KUNIT_EXPECT_EQ(test, bed->w.prefix, 2);
	KUNIT_EXPECT_NE(test, bed->w.hash, hash);
}

/* The hash depends on all earlier values and on the instance numbers. P21 */
static void hash_runs_over_the_whole_log(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 hash[3];
	int i;

	for (i = 0; i < 3; i++) {
		/*
		 * The second log has a different first value. The third log begins one instance
		 * later.
		 */
		paxos_log_clear(&bed->w);
		paxos_log_init(&bed->w, &bed->pool, bed->dir, ARRAY_SIZE(bed->dir));
		bed->w.window = SPAN;
		if (i == 2) {
			paxos_log_skip(&bed->w, 1, 0);
			KUNIT_EXPECT_GE(test, bed->w.top, bed->w.prefix);
		}
		paxos_log_set_chosen(&bed->w, slot_of(test, bed->w.prefix + 1),
				     value_of(test, i % 2, 10));
		paxos_log_advance(&bed->w, identity, 0);
		paxos_log_set_chosen(&bed->w, slot_of(test, bed->w.prefix + 1),
				     value_of(test, 5, 10));
		paxos_log_advance(&bed->w, identity, 0);
		hash[i] = bed->w.hash;
	}
	KUNIT_EXPECT_NE(test, hash[0], hash[1]);
	KUNIT_EXPECT_NE(test, hash[0], hash[2]);
}

static void open_bytes_count_the_values_of_open_instances(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_value *a = value_of(test, 0, 100), *b = value_of(test, 1, 30);
	struct paxos_reassembly parts = { .ballot = 5, .value = b, .missing = 1 };
	struct paxos_slot *slot = slot_of(test, 1);

	paxos_log_set_vote(&bed->w, slot, 1, a);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 100);
	paxos_log_set_reassembly(&bed->w, slot, &parts);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 130);
	paxos_log_set_vote(&bed->w, slot, 2, b);
	/* A slot that refers to the same value twice counts the value's bytes only once. */
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 30);
	paxos_log_set_reassembly(&bed->w, slot, NULL);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 30);
	KUNIT_EXPECT_NULL(test, slot->reassembly.value);
	paxos_log_set_vote(&bed->w, slot_of(test, 2), 1, a);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 130);
	paxos_log_set_chosen(&bed->w, slot, b);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 130);
	paxos_log_advance(&bed->w, identity, 0);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 100);
	/* The instance is decided, so its values do not count towards open_bytes. */
	paxos_log_set_vote(&bed->w, slot, 9, a);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 100);
	paxos_log_trim(&bed->w, 1);
	reap_all(test);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, 100);
}

static void window_limits_the_open_bytes(struct kunit *test)
{
	struct bed *bed = test->priv;
	/*
	 * An instance is open if it is above the decided prefix. The lowest open instance always
	 * has room, so do not use instance 1.
	 */
	struct paxos_slot *first = slot_of(test, 2), *second = slot_of(test, 3);

	bed->w.window_bytes = 100;
	/* If no other open instance has a value, a value of any length fits. */
	KUNIT_EXPECT_TRUE(test, paxos_log_has_room(&bed->w, first, PAXOS_VALUE_MAX));
	paxos_log_set_vote(&bed->w, first, 1, value_of(test, 0, 60));
	KUNIT_EXPECT_TRUE(test, paxos_log_has_room(&bed->w, second, 40));
	KUNIT_EXPECT_FALSE(test, paxos_log_has_room(&bed->w, second, 41));
	/*
	 * No other open instance has a value, so a value of any length may replace the value of
	 * this instance.
	 */
	KUNIT_EXPECT_TRUE(test, paxos_log_has_room(&bed->w, first, PAXOS_VALUE_MAX));
	paxos_log_set_chosen(&bed->w, slot_of(test, 1), value_of(test, 1, 10));
	paxos_log_advance(&bed->w, identity, 0);
	paxos_log_set_chosen(&bed->w, first, value_of(test, 0, 60));
	paxos_log_advance(&bed->w, identity, 0);
	KUNIT_EXPECT_TRUE(test, paxos_log_has_room(&bed->w, slot_of(test, 4), 101));
	KUNIT_EXPECT_TRUE(test, paxos_log_has_room(&bed->w, first, 101));
}

/*
 * Later instances cannot be delivered until the lowest open instance is decided, so the lowest open
 * instance must never be refused for lack of room. P38
 */
static void lowest_open_instance_always_has_room(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_slot *first = slot_of(test, 1), *third = slot_of(test, 3);

	bed->w.window_bytes = 100;
	paxos_log_set_vote(&bed->w, third, 1, value_of(test, 0, 100));
	KUNIT_EXPECT_TRUE(test, paxos_log_has_room(&bed->w, first, PAXOS_VALUE_MAX));
	KUNIT_EXPECT_FALSE(test, paxos_log_has_room(&bed->w, slot_of(test, 2), 1));
	paxos_log_set_vote(&bed->w, first, 1, value_of(test, 0, 60));
	paxos_log_set_chosen(&bed->w, first, first->vval);
	paxos_log_advance(&bed->w, identity, 0);
	KUNIT_EXPECT_TRUE(test, paxos_log_has_room(&bed->w, slot_of(test, 2), 1));
}

/* P4 */
static void vote_replaces_ballot_and_value_together(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_slot *slot = slot_of(test, 1);

	paxos_log_set_vote(&bed->w, slot, 3, value_of(test, 0, 10));
	paxos_log_set_vote(&bed->w, slot, 4, value_of(test, 1, 10));
	KUNIT_EXPECT_EQ(test, slot->vbal, 4);
	KUNIT_EXPECT_PTR_EQ(test, slot->vval, value_of(test, 1, 10));
	KUNIT_EXPECT_EQ(test, paxos_ref_read(&value_of(test, 0, 10)->ref), 1);
	KUNIT_EXPECT_EQ(test, paxos_ref_read(&value_of(test, 1, 10)->ref), 2);
	/* The chosen value is separate from the vote. P18a */
	paxos_log_set_chosen(&bed->w, slot, value_of(test, 2, 10));
	KUNIT_EXPECT_EQ(test, slot->vbal, 4);
	KUNIT_EXPECT_PTR_EQ(test, slot->vval, value_of(test, 1, 10));
}

static void trimmed_instances_are_unknown_at_once_and_freed_later(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 hash, used;

	choose(test, 1, 3 * PAXOS_SLOTS_PER_PAGE);
	hash = paxos_log_find(&bed->w, 70)->hash;
	paxos_log_trim(&bed->w, 70);
	KUNIT_EXPECT_EQ(test, bed->w.trim, 70);
	KUNIT_EXPECT_EQ(test, bed->w.trim_hash, hash);
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, 1));
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, 70));
	KUNIT_EXPECT_NOT_NULL(test, paxos_log_find(&bed->w, 71));
	used = bed->pool.used;
	KUNIT_EXPECT_TRUE(test, paxos_log_reap(&bed->w, 1));
	KUNIT_EXPECT_FALSE(test, paxos_log_reap(&bed->w, 1));
	KUNIT_EXPECT_EQ(test, bed->pool.used, used - 2 * PAXOS_CHUNK_PAGE_SIZE);
	/* The trim point never falls. */
	paxos_log_trim(&bed->w, 10);
	KUNIT_EXPECT_EQ(test, bed->w.trim, 70);
	KUNIT_EXPECT_NOT_NULL(test, paxos_log_find(&bed->w, 71));
}

/*
 * A page that is only partly trimmed may stay for a long time, so the values of its trimmed slots
 * must be released at once.
 */
static void trim_releases_values_on_a_page_that_stays(struct kunit *test)
{
	struct bed *bed = test->priv;

	choose(test, 1, 3);
	paxos_log_trim(&bed->w, 2);
	reap_all(test);
	KUNIT_EXPECT_EQ(test, paxos_ref_read(&value_of(test, 0, 10)->ref), 1);
	KUNIT_EXPECT_EQ(test, paxos_ref_read(&value_of(test, 1, 10)->ref), 1);
	KUNIT_EXPECT_EQ(test, paxos_ref_read(&value_of(test, 2, 10)->ref), 2);
}

static void trimmed_pages_block_new_instances_until_reaped(struct kunit *test)
{
	struct bed *bed = test->priv;
	const u64 last = ARRAY_SIZE(bed->dir) * PAXOS_SLOTS_PER_PAGE;

	choose(test, 1, last);
	paxos_log_trim(&bed->w, last);
	expect_refused(test, last + 1, PAXOS_REASON_POOL_EMPTY);
	reap_all(test);
	slot_of(test, last + 1);
	KUNIT_EXPECT_EQ(test, bed->pool.used, 2 * SPAN * 256 + PAXOS_CHUNK_PAGE_SIZE);
}

/*
 * The test calls paxos_log_forget(). At that time, the log contains some decided instances, then a
 * gap, and then a slot of an undecided instance.
 */
static void forgotten_log_is_freed_page_by_page(struct kunit *test)
{
	struct bed *bed = test->priv;
	const u64 last = 2 * PAXOS_SLOTS_PER_PAGE;

	choose(test, 1, last);
	paxos_log_trim(&bed->w, 3);
	slot_of(test, last + PAXOS_SLOTS_PER_PAGE + 1);
	paxos_log_forget(&bed->w);
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, last));
	KUNIT_EXPECT_TRUE(test, paxos_log_reap(&bed->w, 1));
	KUNIT_EXPECT_GT(test, bed->pool.used, 0);
	reap_all(test);
	paxos_pool_drain(&bed->pool);
	/* The test still holds references to the values. */
	KUNIT_EXPECT_EQ(test, bed->pool.used, last * 256);
}

struct jump {
	const char *desc;
	u64 to;
};

static const struct jump jumps[] = {
	{ "one further", 6 },
	{ "within the page", 20 },
	{ "to the end of the page", 32 },
	{ "within the window", 50 },
	{ "to the end of the window", 128 },
	{ "within the directory", 200 },
	{ "once around the directory", 261 },
	{ "just beyond the directory", 300 },
	{ "far ahead", 1ULL << 50 },
	{ "to the last instances", U64_MAX - 2 },
};

KUNIT_ARRAY_PARAM_DESC(jumps, jumps, desc);

/* paxos_log_skip() keeps the votes above the new trim point. P20 */
static void skip_continues_at_another_trim_point(struct kunit *test)
{
	const struct jump *param = test->param_value;
	struct bed *bed = test->priv;
	u64 s, open = 0;

	choose(test, 1, 5);
	for (s = 6; s <= 100; s++) {
		paxos_log_set_vote(&bed->w, slot_of(test, s), s, value_of(test, s, 10));
		open += s > param->to ? 10 : 0;
	}
	paxos_log_skip(&bed->w, param->to, 0x1234);
	KUNIT_EXPECT_EQ(test, bed->w.trim, param->to);
	KUNIT_EXPECT_EQ(test, bed->w.trim_hash, 0x1234);
	KUNIT_EXPECT_EQ(test, bed->w.prefix, param->to);
	KUNIT_EXPECT_EQ(test, bed->w.hash, 0x1234);
	KUNIT_EXPECT_EQ(test, bed->w.open_bytes, open);
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, 1));
	KUNIT_EXPECT_NULL(test, paxos_log_find(&bed->w, param->to));
	reap_all(test);
	for (s = param->to + 1; s <= 100; s++) {
		struct paxos_slot *slot = paxos_log_find(&bed->w, s);

		KUNIT_ASSERT_NOT_NULL(test, slot);
		KUNIT_EXPECT_EQ(test, slot->vbal, s);
	}
	/* New instances can be decided above the new trim point. */
	s = param->to + 1;
	if (!slot_of(test, s)->vval)
		KUNIT_EXPECT_EQ(test, slot_of(test, s)->promised, 0);
	choose(test, s, s);
	KUNIT_EXPECT_EQ(test, bed->w.prefix, s);
	KUNIT_EXPECT_NE(test, bed->w.hash, 0x1234);
	if (s < U64_MAX - 300)
		slot_of(test, s + SPAN);
	expect_refused(test, U64_MAX, PAXOS_REASON_WINDOW);
}

/* Pages are freed one at a time. */
static void reap_after_a_skip_keeps_new_instances(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 s, to = 5 * PAXOS_SLOTS_PER_PAGE;

	choose(test, 1, 4 * PAXOS_SLOTS_PER_PAGE);
	paxos_log_skip(&bed->w, to, 1);
	for (s = to + 1; s <= to + 2 * PAXOS_SLOTS_PER_PAGE; s++)
		slot_of(test, s)->nonce = s;
	while (paxos_log_reap(&bed->w, 1))
		for (s = to + 1; s <= to + 2 * PAXOS_SLOTS_PER_PAGE; s++) {
			KUNIT_ASSERT_NOT_NULL(test, paxos_log_find(&bed->w, s));
			KUNIT_ASSERT_EQ(test, paxos_log_find(&bed->w, s)->nonce, s);
		}
	KUNIT_EXPECT_EQ(test, bed->pool.n_free[PAXOS_CHUNK_PAGE], 22);
}

static void log_moves_to_a_longer_directory(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 s;

	/* The first page in use is not the first entry of the directory. */
	choose(test, 1, 5 * PAXOS_SLOTS_PER_PAGE);
	paxos_log_trim(&bed->w, 3 * PAXOS_SLOTS_PER_PAGE + 1);
	reap_all(test);
	for (s = bed->w.prefix + 1; s <= bed->w.prefix + SPAN; s++)
		slot_of(test, s)->nonce = s;
	KUNIT_EXPECT_PTR_EQ(test, paxos_log_move(&bed->w, bed->longer,
						 ARRAY_SIZE(bed->longer)),
			    (struct paxos_slot **)bed->dir);
	for (s = bed->w.trim + 1; s <= bed->w.top; s++) {
		struct paxos_slot *slot = paxos_log_find(&bed->w, s);

		KUNIT_ASSERT_NOT_NULL(test, slot);
		KUNIT_EXPECT_EQ(test, slot->instance, s);
		if (s > bed->w.prefix)
			KUNIT_EXPECT_EQ(test, slot->nonce, s);
	}
	choose(test, bed->w.prefix + 1, bed->w.trim + 15 * PAXOS_SLOTS_PER_PAGE);
	paxos_log_trim(&bed->w, bed->w.prefix);
	reap_all(test);
	memset(bed->dir, 0, sizeof(bed->dir));
}

/* The directory must have an entry for each page that the pool can supply. P36 */
static void directory_is_long_enough_for_the_pool(struct kunit *test)
{
	static const u64 logs[] = { 0, 65536, 1 << 20, 16 << 20, 1ULL << 32 };
	static const u32 windows[] = { 1, 31, 32, 33, 1024, 65536 };
	unsigned int i, k;

	for (i = 0; i < ARRAY_SIZE(logs); i++)
		for (k = 0; k < ARRAY_SIZE(windows); k++) {
			u32 size = paxos_log_dir_size(logs[i], windows[k]);

			KUNIT_EXPECT_EQ(test, size & (size - 1), 0);
			/*
			 * Decided instances may use all pages of the pool. The directory must also
			 * have entries for a window of instances above the decided ones.
			 */
			KUNIT_EXPECT_GE(test, size, logs[i] / PAXOS_CHUNK_PAGE_SIZE +
					windows[k] / PAXOS_SLOTS_PER_PAGE + 2);
		}
}

static void incomplete_value_is_not_found(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_slot *slot = slot_of(test, 1);
	struct paxos_value *a = value_of(test, 0, 10), *b = value_of(test, 1, 10);
	struct paxos_value *c = value_of(test, 2, 10);
	struct paxos_reassembly parts = { .ballot = 5, .value = c, .missing = 1 };

	paxos_log_set_vote(&bed->w, slot, 1, a);
	paxos_log_set_chosen(&bed->w, slot, b);
	paxos_log_set_reassembly(&bed->w, slot, &parts);
	KUNIT_EXPECT_PTR_EQ(test, paxos_log_value(slot, &a->id), a);
	KUNIT_EXPECT_PTR_EQ(test, paxos_log_value(slot, &b->id), b);
	KUNIT_EXPECT_NULL(test, paxos_log_value(slot, &c->id));
	slot->reassembly.missing = 0;
	KUNIT_EXPECT_PTR_EQ(test, paxos_log_value(slot, &c->id), c);
	KUNIT_EXPECT_NULL(test, paxos_log_value(slot, &(struct paxos_vid){ 1, 0, 1 }));
}

static struct kunit_case log_cases[] = {
	KUNIT_CASE(new_log_has_no_slots),
	KUNIT_CASE(slot_after_the_last_is_not_found),
	KUNIT_CASE(instance_outside_the_window_is_refused),
	KUNIT_CASE(no_two_instances_share_a_slot),
	KUNIT_CASE(directory_is_reused_after_trims),
	KUNIT_CASE(full_log_refuses_and_evicts_nothing),
	KUNIT_CASE(instance_without_memory_is_refused),
	KUNIT_CASE(prefix_stops_at_a_gap),
	KUNIT_CASE(hash_is_the_same_in_every_order_of_arrival),
	KUNIT_CASE_PARAM(hash_depends_on_each_part_of_an_id, changes_gen_params),
	KUNIT_CASE(hash_runs_over_the_whole_log),
	KUNIT_CASE(open_bytes_count_the_values_of_open_instances),
	KUNIT_CASE(window_limits_the_open_bytes),
	KUNIT_CASE(lowest_open_instance_always_has_room),
	KUNIT_CASE(vote_replaces_ballot_and_value_together),
	KUNIT_CASE(trimmed_instances_are_unknown_at_once_and_freed_later),
	KUNIT_CASE(trim_releases_values_on_a_page_that_stays),
	KUNIT_CASE(trimmed_pages_block_new_instances_until_reaped),
	KUNIT_CASE(forgotten_log_is_freed_page_by_page),
	KUNIT_CASE_PARAM(skip_continues_at_another_trim_point, jumps_gen_params),
	KUNIT_CASE(reap_after_a_skip_keeps_new_instances),
	KUNIT_CASE(log_moves_to_a_longer_directory),
	KUNIT_CASE(directory_is_long_enough_for_the_pool),
	KUNIT_CASE(incomplete_value_is_not_found),
	{}
};

static struct kunit_suite log_suite = {
	.name = "paxos_log",
	.init = log_test_init,
	.exit = log_test_exit,
	.test_cases = log_cases,
};

kunit_test_suite(log_suite);
