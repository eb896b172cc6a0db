// SPDX-License-Identifier: GPL-2.0
/* Tests of the decisions about holes between segments, and about their last copies. P22b */
#include <string.h>

#include "policy/stock.h"
#include "tap.h"

#define VALUES(a, b)	{ .after = (a), .last = (b), .kind = SEGMENT_VALUES }
#define DISCARDED(a, b)	{ .after = (a), .last = (b), .kind = SEGMENT_DISCARDED }
#define LOST(a, b)	{ .after = (a), .last = (b), .kind = SEGMENT_LOST }

#define ITEMS(...)	((struct segment_info[]){ __VA_ARGS__ })
#define LIST(...)	make_list(ITEMS(__VA_ARGS__), ARRAY_SIZE(ITEMS(__VA_ARGS__)))

/* The tests decide for node 1. */
static struct stocks all;

static struct segment_list make_list(const struct segment_info *items, size_t count)
{
	static struct segment_info pool[128];
	static size_t used;
	const struct segment_list list = { .items = pool + used, .count = count };

	used += count;
	check(used <= ARRAY_SIZE(pool));
	memcpy(list.items, items, count * sizeof(*items));
	return list;
}

static void three_voters_answer(void)
{
	all = (struct stocks){ .voters = 7, .answered = 7 };
	for (size_t i = 0; i < ARRAY_SIZE(all.of); i++)
		all.of[i] = (struct stock){ .is_complete = true, .keeps = true, .is_fit = true };
}

static bool plans(uint64_t after, uint64_t last, struct refill_step expected)
{
	const struct refill_step step = stocks_plan(&all, 1, (struct span){ after, last });

	return step.last == expected.last && step.sources == expected.sources &&
	       step.tombstone == expected.tombstone;
}

static void holes_lie_between_ranges_and_before_the_end(void)
{
	const struct segment_list list = LIST(DISCARDED(5, 10), VALUES(10, 30), VALUES(15, 20),
					      LOST(40, 50), VALUES(70, 80));
	static const struct span holes[] = { { 0, 5 }, { 30, 40 }, { 50, 60 } };
	struct span hole = { .last = 0 };

	for (size_t i = 0; i < ARRAY_SIZE(holes); i++) {
		check(ranges_find_hole(&list, (struct span){ hole.last, 60 }, &hole));
		check(!memcmp(&hole, &holes[i], sizeof(hole)));
	}
	check(!ranges_find_hole(&list, (struct span){ 60, 60 }, &hole));
	check(!ranges_find_hole(&list, (struct span){ 5, 30 }, &hole));
}

static void merge_keeps_holes_and_kinds(void)
{
	struct segment_list list = LIST(VALUES(0, 10), VALUES(10, 30), VALUES(15, 20),
					VALUES(31, 40), LOST(40, 50));

	ranges_merge(&list);
	check(list.count == 3 && list.items[0].last == 30 && list.items[1].after == 31);
	check(list.items[2].kind == SEGMENT_LOST);
}

static void values_come_from_any_fit_member(void)
{
	three_voters_answer();
	all.of[1].ranges = LIST(DISCARDED(0, 50));
	all.of[2].ranges = LIST(VALUES(0, 20));
	all.of[3].ranges = LIST(VALUES(10, 11));
	all.answered = 15;
	check(plans(10, 50, (struct refill_step){ .last = 50, .sources = 12 }));
	all.of[2].is_fit = false;
	check(plans(11, 50, (struct refill_step){ .last = 50 }));
}

static void hole_stays_until_all_voters_lack_it(void)
{
	three_voters_answer();
	check(plans(10, 50, (struct refill_step){ .last = 50, .tombstone = SEGMENT_LOST }));
	all.answered = 3;
	check(plans(10, 50, (struct refill_step){ .last = 50 }));
	all.answered = 7;
	all.of[2].is_complete = false;
	check(plans(10, 50, (struct refill_step){ .last = 50 }));
	all.voters = 0;
	all.answered = 1;
	check(plans(10, 50, (struct refill_step){ .last = 50 }));
	all.voters = 1;
	check(plans(10, 50, (struct refill_step){ .last = 50, .tombstone = SEGMENT_LOST }));
}

static void loss_also_waits_for_the_learners(void)
{
	three_voters_answer();
	all.members = 15;
	check(plans(10, 50, (struct refill_step){ .last = 50 }));
	check(plans(0, 50, (struct refill_step){ .last = 50, .tombstone = SEGMENT_DISCARDED }));
	all.answered = 15;
	check(plans(10, 50, (struct refill_step){ .last = 50, .tombstone = SEGMENT_LOST }));
}

static void tombstone_ends_where_a_member_has_values(void)
{
	three_voters_answer();
	all.of[1].ranges = LIST(DISCARDED(0, 40));
	all.of[2].ranges = LIST(LOST(0, 20), VALUES(30, 35), LOST(35, 45));
	check(plans(10, 60, (struct refill_step){ .last = 30, .tombstone = SEGMENT_DISCARDED }));
	check(plans(35, 60, (struct refill_step){ .last = 40, .tombstone = SEGMENT_DISCARDED }));
	check(plans(40, 60, (struct refill_step){ .last = 45, .tombstone = SEGMENT_LOST }));
	all.answered = 5;
	check(plans(10, 60, (struct refill_step){ .last = 30 }));
}

static void first_hole_is_a_loss_only_after_damage(void)
{
	three_voters_answer();
	check(plans(0, 50, (struct refill_step){ .last = 50, .tombstone = SEGMENT_DISCARDED }));
	all.of[0].ranges = LIST(DISCARDED(0, 10));
	check(plans(10, 50, (struct refill_step){ .last = 50, .tombstone = SEGMENT_DISCARDED }));
	all.of[2].has_damage = true;
	check(plans(10, 50, (struct refill_step){ .last = 50, .tombstone = SEGMENT_LOST }));
}

static void damaged_file_stays_until_its_range_is_whole(void)
{
	const struct segment_list list = LIST(DISCARDED(0, 10), VALUES(10, 30), LOST(30, 40),
					      VALUES(40, 50));

	check(ranges_replace(&list, (struct span){ 10, 30 }, true, 50));
	check(!ranges_replace(&list, (struct span){ 20, 31 }, true, 50));
	check(!ranges_replace(&list, (struct span){ 9, 20 }, true, 50));
	check(!ranges_replace(&list, (struct span){ 15, 16 }, false, 50));
	check(!ranges_replace(&list, (struct span){ 47, 48 }, false, 50));
	check(ranges_replace(&list, (struct span){ 15, 16 }, false, 30));
}

static void majority_needs_all_values_on_voters_that_keep_them(void)
{
	const struct span values = { 10, 50 };

	three_voters_answer();
	all.answered = 14;
	all.of[1].ranges = LIST(VALUES(0, 50));
	all.of[3].ranges = all.of[1].ranges;
	check(!stocks_have_majority(&all, values));
	all.of[2].ranges = LIST(VALUES(0, 49));
	check(!stocks_have_majority(&all, values));
	all.of[2].ranges = LIST(DISCARDED(0, 11), VALUES(11, 50));
	check(!stocks_have_majority(&all, values));
	all.of[2].ranges = LIST(VALUES(10, 60));
	check(stocks_have_majority(&all, values));
	all.of[2].keeps = false;
	check(!stocks_have_majority(&all, values));
	all.voters = 15;
	check(!stocks_have_majority(&all, values));
}

static void last_copy_is_found_among_the_parts_of_the_others(void)
{
	three_voters_answer();
	all.of[0].ranges = LIST(LOST(0, 10), VALUES(10, 50));
	check(stocks_find_sole(&all, 1) == 11);
	all.of[1].ranges = LIST(VALUES(20, 30), DISCARDED(30, 50));
	all.of[2].ranges = LIST(VALUES(10, 20), VALUES(30, 49));
	check(stocks_find_sole(&all, 1) == 50);
	all.of[2].ranges = LIST(VALUES(10, 20), VALUES(30, 50));
	check(!stocks_find_sole(&all, 1));
	all.of[1].drops = true;
	check(stocks_find_sole(&all, 1) == 21);
	all.of[1].drops = false;
	all.answered = 5;
	check(stocks_find_sole(&all, 1) == 21);
	all.of[0].drops = true;
	check(!stocks_find_sole(&all, 1));
}

int main(void)
{
	run(holes_lie_between_ranges_and_before_the_end);
	run(merge_keeps_holes_and_kinds);
	run(values_come_from_any_fit_member);
	run(hole_stays_until_all_voters_lack_it);
	run(loss_also_waits_for_the_learners);
	run(tombstone_ends_where_a_member_has_values);
	run(first_hole_is_a_loss_only_after_damage);
	run(damaged_file_stays_until_its_range_is_whole);
	run(majority_needs_all_values_on_voters_that_keep_them);
	run(last_copy_is_found_among_the_parts_of_the_others);
	return finish();
}
