// SPDX-License-Identifier: GPL-2.0
/* The content of a backup that trims overtake, and whether it omits values of other topics. */
#include "backup/extent.h"
#include "logic/topic.h"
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

static void only_values_of_other_topics_are_omitted(void)
{
	struct topics all = { NULL };

	topics_raise(&all, "own", 9);
	check(!topics_have_other(&all, "own", 5) && topics_have_other(&all, "", 5));
	topics_raise(&all, "other", 2);
	check(topics_have_other(&all, "own", 5) && !topics_have_other(&all, "*", 5));
	topics_reset(&all, 0);
	topics_raise(&all, "", 2);
	check(topics_have_other(&all, "own", 5) && !topics_have_other(&all, "", 5));
	/* An earlier release has trimmed up to instance 4, and has noted no topics. */
	topics_reset(&all, 4);
	check(!topics_have_other(&all, "own", 5) && topics_have_other(&all, "own", 3));
}

int main(void)
{
	run(backup_has_each_value_up_to_its_barrier);
	run(whole_log_comes_first_and_the_state_alone_last);
	run(only_values_of_other_topics_are_omitted);
	return finish();
}
