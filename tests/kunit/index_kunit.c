// SPDX-License-Identifier: GPL-2.0
/* Tests of the index of submissions. All ids here fall into one bucket. P34 */

#include "cluster.h"

#include "core/state/index.h"

#define ENTRIES		1024
#define ENTRIES_LOG2	10

struct entry {
	struct paxos_submission s;
	struct paxos_value value;
	bool added;
};

struct bed {
	struct paxos_index index;
	struct entry *entry[ENTRIES];
};

enum field { SEQUENCE, CLIENT, DIGEST, FIELDS };

/* The ids rise with the number of the entry, and differ only in @field. */
static struct bed *bed_new(struct kunit *test, enum field field)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);
	u64 i;

	KUNIT_ASSERT_NOT_NULL(test, bed);
	for (i = 0; i < ENTRIES; i++) {
		struct entry *e = kunit_kzalloc(test, sizeof(*e), GFP_KERNEL);

		KUNIT_ASSERT_NOT_NULL(test, e);
		e->s.value = &e->value;
		e->value.id.sequence = field == SEQUENCE ? i * PAXOS_INDEX_BUCKETS : 0;
		e->value.id.client = field == CLIENT ? i * PAXOS_INDEX_BUCKETS : 0;
		e->value.id.digest = field == DIGEST ? i : 0;
		bed->entry[i] = e;
	}
	return bed;
}

static void run_random_operations(struct kunit *test, struct bed *bed)
{
	u32 seed = 1, i;

	for (i = 0; i < 16 * ENTRIES; i++) {
		struct entry *e = bed->entry[cluster_random(&seed) % ENTRIES];
		struct paxos_submission twin = { .value = &e->value };

		switch (cluster_random(&seed) % 3) {
		case 0:
			KUNIT_ASSERT_PTR_EQ(test, paxos_index_find(&bed->index, &e->value.id),
					    e->added ? &e->s : NULL);
			break;
		case 1:
			KUNIT_ASSERT_PTR_EQ(test,
					    paxos_index_add(&bed->index, e->added ? &twin : &e->s),
					    e->added ? &e->s : NULL);
			e->added = true;
			break;
		default:
			if (e->added)
				paxos_index_remove(&bed->index, &e->s);
			e->added = false;
		}
	}
}

static void exactly_the_added_ids_are_found(struct kunit *test)
{
	enum field field;

	for (field = 0; field < FIELDS; field++)
		run_random_operations(test, bed_new(test, field));
}

static u32 depth_of(const struct bed *bed, const struct entry *e)
{
	const struct paxos_submission *s = bed->index.root[0];
	u32 depth = 0;

	for (; s != &e->s; depth++)
		s = e->value.id.sequence < s->value->id.sequence ? s->lower : s->higher;
	return depth;
}

static struct entry *nth(struct bed *bed, u32 i, bool falling)
{
	return bed->entry[falling ? ENTRIES - 1 - i : i];
}

/* Adding in order makes the tree a list, and each search then wants the far end of that list. */
static void expect_short_searches(struct kunit *test, bool falling)
{
	struct bed *bed = bed_new(test, SEQUENCE);
	u32 i, steps = 0;

	for (i = 0; i < ENTRIES; i++)
		KUNIT_ASSERT_NULL(test, paxos_index_add(&bed->index, &nth(bed, i, falling)->s));
	for (i = 0; i < ENTRIES; i++) {
		struct entry *e = nth(bed, i, falling);

		steps += depth_of(bed, e);
		KUNIT_ASSERT_PTR_EQ(test, paxos_index_find(&bed->index, &e->value.id), &e->s);
	}
	KUNIT_EXPECT_LT(test, steps, ENTRIES * ENTRIES_LOG2);
}

static void searches_in_one_bucket_stay_short(struct kunit *test)
{
	expect_short_searches(test, false);
	expect_short_searches(test, true);
}

static struct kunit_case index_cases[] = {
	KUNIT_CASE(exactly_the_added_ids_are_found),
	KUNIT_CASE(searches_in_one_bucket_stay_short),
	{}
};

static struct kunit_suite index_suite = {
	.name = "paxos_index",
	.test_cases = index_cases,
};

kunit_test_suite(index_suite);
