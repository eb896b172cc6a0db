// SPDX-License-Identifier: GPL-2.0
/* The content of a backup that trims overtake, and the ranges of its kept values. */
#include "backup/extent.h"
#include "backup/range.h"
#include "tap.h"

#define END	5

static void check_fit(enum extent extent, uint64_t saved, uint64_t trim, uint64_t barrier)
{
	const bool fits = extent_fit(&extent, saved, trim, barrier);
	uint64_t i;

	/* The log is of no use to a state that it does not follow. */
	check(!fits || extent == EXTENT_STATE || saved >= trim);
	for (i = saved + 1; fits && i <= barrier; i++)
		check(extent != EXTENT_STATE && i > trim);
	check(fits || saved < barrier);
}

static void backup_has_each_value_up_to_its_barrier(void)
{
	unsigned int n;

	for (n = 0; n < 3 * END * END * END; n++)
		check_fit(n % 3, n / 3 % END, n / 3 / END % END, 1 + n / 3 / END / END);
}

static void whole_log_comes_first_and_the_state_alone_last(void)
{
	check(extent_of_try(0, true) == EXTENT_LOG && extent_of_try(0, false) == EXTENT_LOG);
	check(extent_of_try(3, true) == EXTENT_STATE);
	check(extent_of_try(EXTENT_TRIES - 1, false) == EXTENT_STATE);
}

/* The node's files: values up to 10, a hole, two tombstones, and values from 41 to 60. */
static struct segment_info files[] = {
	{ .after = 0, .last = 10, .kind = SEGMENT_VALUES },
	{ .after = 20, .last = 30, .kind = SEGMENT_LOST },
	{ .after = 30, .last = 40, .kind = SEGMENT_LOST },
	{ .after = 40, .last = 60, .kind = SEGMENT_VALUES },
};

static struct ranges plan(size_t count, uint64_t upto, uint64_t start, uint64_t hole)
{
	static struct range items[2 * 4 + 1];
	struct ranges all = { .items = items };

	ranges_plan(&all, &(struct segment_list){ files, count }, upto, start, hole);
	return all;
}

static void ranges_tile_the_instances_up_to_the_last_kept_value(void)
{
	const struct ranges all = plan(4, 50, 55, RANGE_MISSING);
	const struct range *r = all.items;

	check(all.count == 4 && all.missing == &r[1]);
	check(r[0].last == 10 && r[0].file == &files[0] && r[1].after == 10 && r[1].last == 20);
	check(r[2].kind == SEGMENT_LOST && r[2].last == 40);
	check(r[3].after == 40 && r[3].last == 50 && r[3].file == &files[3]);
}

static void hole_among_the_entries_is_not_missing(void)
{
	struct ranges all = plan(4, 50, 10, RANGE_MISSING);

	check(all.count == 1 && !all.missing);
	all = plan(1, 50, 15, RANGE_MISSING);
	check(all.count == 2 && ranges_end(&all) == 15 && all.missing);
}

static void only_discarded_values_fit_the_first_version(void)
{
	struct ranges all = plan(0, 50, 50, SEGMENT_DISCARDED);

	check(all.count == 1 && ranges_are_implied(&all));
	all = plan(4, 0, 50, RANGE_MISSING);
	check(ranges_are_implied(&all));
	all = plan(0, 50, 50, RANGE_MISSING);
	check(!ranges_are_implied(&all));
	all = plan(1, 10, 50, RANGE_MISSING);
	check(!ranges_are_implied(&all));
}

int main(void)
{
	run(backup_has_each_value_up_to_its_barrier);
	run(whole_log_comes_first_and_the_state_alone_last);
	run(ranges_tile_the_instances_up_to_the_last_kept_value);
	run(hole_among_the_entries_is_not_missing);
	run(only_discarded_values_fit_the_first_version);
	return finish();
}
