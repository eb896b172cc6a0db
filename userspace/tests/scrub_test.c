// SPDX-License-Identifier: GPL-2.0
/* Tests the schedule of the scrubs and the wait of "group scrub", in virtual time. */
#include <string.h>

#include "policy/scrub.h"
#include "tap.h"

#define SECOND	UINT64_C(1000)
#define HOUR	(3600 * SECOND)
#define REQUEST	(UINT64_C(1) << 50)

/* A helper with a round each second, whose scrub needs @rounds of them. */
static struct node {
	struct scrub_schedule schedule;
	struct scrub_plan plan;
	uint32_t seed;
	uint64_t now;
	unsigned int rounds;
	unsigned int done;
	bool runs;
	bool fails;
	unsigned int ended;
} n;

static void restart(void)
{
	n.runs = false;
	scrub_start(&n.schedule, &n.plan, n.seed, n.now);
}

static void begin(uint64_t interval, unsigned int rounds, uint32_t seed)
{
	n = (struct node){ .plan = { interval }, seed, 500000 * HOUR, rounds };
	restart();
}

static void pass(uint64_t ms)
{
	const uint64_t end = n.now + ms;
	enum scrub_action action;

	for (; n.now < end; n.now += SECOND) {
		if (n.runs && ++n.done == n.rounds) {
			scrub_end(&n.schedule, n.fails, n.now);
			n.runs = false;
			n.ended++;
		}
		action = scrub_step(&n.schedule, &n.plan, n.runs, n.now);
		check(action == SCRUB_WAIT || n.runs == (action == SCRUB_ABORT));
		if (action != SCRUB_WAIT)
			n.runs = action != SCRUB_ABORT;
		if (action == SCRUB_BEGIN)
			n.done = 0;
	}
}

/* Returns the ms until a scrub runs. */
static uint64_t pass_until_scrub(void)
{
	const uint64_t began = n.now;

	while (!n.runs) {
		check(n.now - began <= HOUR);
		pass(SECOND);
	}
	return n.now - began;
}

static void each_interval_has_one_scrub(void)
{
	begin(HOUR, 100, 1);
	pass(24 * HOUR + 101 * SECOND);
	check(n.ended == 24);
	check(n.now - n.schedule.completed < HOUR);
}

static void restarts_neither_add_nor_prevent_scrubs(void)
{
	static const uint64_t lives[] = { 2 * SECOND, 50 * SECOND, HOUR / 2 };
	uint64_t ms;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(lives); i++) {
		begin(HOUR, 100, 1);
		for (ms = 0; ms < 24 * HOUR; ms += lives[i]) {
			pass(lives[i]);
			restart();
		}
		check(n.ended >= 22 && n.ended <= 24);
	}
}

static void groups_that_are_overdue_at_a_boot_begin_apart(void)
{
	uint64_t at[4];
	uint32_t i, k;

	for (i = 0; i < ARRAY_SIZE(at); i++) {
		begin(HOUR, 1, 64 * i + 1);
		check(pass_until_scrub() >= HOUR / 2);
		pass(SECOND);
		n.now += 24 * HOUR;
		restart();
		at[i] = pass_until_scrub();
		check(at[i] <= SCRUB_SPREAD + SECOND);
		for (k = 0; k < i; k++)
			check(at[k] > at[i] + 10 * SECOND || at[i] > at[k] + 10 * SECOND);
	}
}

static void off_leaves_only_requests(void)
{
	begin(HOUR, 100, 1);
	pass_until_scrub();
	n.plan.interval = 0;
	pass(24 * HOUR);
	check(!n.ended && !n.runs);
	n.plan.request = REQUEST;
	pass(50 * SECOND);
	restart();
	pass(HOUR);
	check(n.ended == 1 && n.schedule.served == REQUEST);
}

static void shorter_interval_counts_at_once(void)
{
	begin(HOUR, 1, 1);
	pass(5 * SECOND);
	n.plan.interval = SECOND;
	pass(11 * SECOND);
	check(n.ended == 10);
}

static void request_is_served_only_by_a_scrub_that_begins_after_it(void)
{
	begin(HOUR, 100, 1);
	pass_until_scrub();
	pass(90 * SECOND);
	n.plan.request = REQUEST;
	pass(99 * SECOND);
	check(!n.ended && n.schedule.requested);
	pass(5 * SECOND);
	check(n.ended == 1 && n.schedule.served == REQUEST);
	/* The group has started again, and has no request. */
	n.plan.request = 0;
	pass(HOUR / 2);
	check(n.ended == 1);
}

static void clock_that_jumps_back_delays_by_one_interval_at_most(void)
{
	begin(HOUR, 1, 1);
	n.now -= 10000 * HOUR;
	restart();
	pass(HOUR + 2 * SECOND);
	check(n.ended == 1);
}

static void failed_scrub_is_not_complete_and_is_repeated_soon(void)
{
	begin(HOUR, 1, 1);
	n.fails = true;
	pass_until_scrub();
	pass(SECOND);
	check(n.ended == 1 && !n.schedule.completed);
	n.fails = false;
	check(pass_until_scrub() == SCRUB_RETRY - SECOND);
	pass(HOUR / 2);
	check(n.ended == 2 && n.schedule.completed);
}

static void pauses_leave_most_of_the_disk_to_clients(void)
{
	check(scrub_pause(1000, false) == 9000);
	check(scrub_pause(1000, true) == 1000);
	check(scrub_pause(60000000, false) == 1000000);
}

static enum scrub_outcome outcome(uint64_t served, uint64_t latest)
{
	const struct scrub_sight sight = { .present = true, .has_result = true, .served = served };

	return scrub_await(&(struct scrub_wait){ REQUEST, SECOND }, &sight, latest, 0);
}

static void only_this_or_a_later_request_answers_a_command(void)
{
	check(outcome(REQUEST, REQUEST) == OUTCOME_ANSWERED);
	check(outcome(REQUEST, REQUEST + 2) == OUTCOME_ANSWERED);
	check(outcome(REQUEST + 1, REQUEST + 2) == OUTCOME_ANSWERED);
	check(outcome(REQUEST - 1, REQUEST) == OUTCOME_PENDING);
	/* These numbers are from before and after a restart of the group. */
	check(outcome(2 * REQUEST, REQUEST) == OUTCOME_PENDING);
	check(outcome(REQUEST - 1, 0) == OUTCOME_FORGOTTEN);
	check(outcome(2 * REQUEST, 3 * REQUEST) == OUTCOME_FORGOTTEN);
}

static void command_waits_while_there_is_progress_or_life(void)
{
	struct scrub_sight sight = { .present = true, .served = REQUEST };
	struct scrub_wait w = { REQUEST, 30 * SECOND };
	uint64_t now;

	for (now = 0; now < HOUR; now += 29 * SECOND) {
		sight.progress += now < HOUR / 2;
		sight.alive = now >= HOUR / 2;
		check(scrub_await(&w, &sight, REQUEST, now) == OUTCOME_PENDING);
	}
	sight.alive = false;
	check(scrub_await(&w, &sight, REQUEST, now) == OUTCOME_PENDING);
	check(scrub_await(&w, &sight, REQUEST, now + SECOND) == OUTCOME_STALLED);
	sight.alive = true;
	sight.hung = true;
	check(scrub_await(&w, &sight, REQUEST, now) == OUTCOME_HUNG);
	sight.present = false;
	check(scrub_await(&w, &sight, REQUEST, now) == OUTCOME_GONE);
}

int main(void)
{
	run(each_interval_has_one_scrub);
	run(restarts_neither_add_nor_prevent_scrubs);
	run(groups_that_are_overdue_at_a_boot_begin_apart);
	run(off_leaves_only_requests);
	run(shorter_interval_counts_at_once);
	run(request_is_served_only_by_a_scrub_that_begins_after_it);
	run(clock_that_jumps_back_delays_by_one_interval_at_most);
	run(failed_scrub_is_not_complete_and_is_repeated_soon);
	run(pauses_leave_most_of_the_disk_to_clients);
	run(only_this_or_a_later_request_answers_a_command);
	run(command_waits_while_there_is_progress_or_life);
	return finish();
}
