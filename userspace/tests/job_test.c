// SPDX-License-Identifier: GPL-2.0
/* When the guard of "lock run" signals the processes of a job, in virtual time. */
#include <sys/param.h>

#include "lock/forward.h"
#include "lock/schedule.h"
#include "tap.h"

#define TTL	8000
#define START	1000000
#define NEVER	UINT64_MAX

/* Times are in ms after START. */
struct events {
	uint64_t stop;
	uint64_t end;
	bool exits;
	uint64_t last_renewal;
};

/* When each step was first due, 0 = never. */
struct outcome {
	uint64_t spread;
	uint64_t terminate[JOB_ALL + 1];
	uint64_t kill[JOB_ALL + 1];
	uint64_t lost;
};

static uint64_t next_after(uint64_t now, uint64_t at, uint64_t next)
{
	return at > now ? MIN(at, next) : next;
}

/* No process ever exits, except for the command. Steps happen only when they were asked for. */
static struct outcome play(struct events e)
{
	struct schedule s = { .ttl = TTL };
	struct outcome o = { .lost = 0 };

	for (uint64_t now = 0; now < 3 * SCHEDULE_DRAIN && !o.lost && !o.kill[JOB_ALL];) {
		const uint64_t renewal = now - now % (TTL / 4);
		struct schedule_step step;
		uint64_t next;

		schedule_renew(&s, START + MIN(renewal, e.last_renewal) + TTL);
		if (now == e.stop)
			s.stopped_at = START + now;
		if (now == e.end)
			schedule_end(&s, START + now, e.exits);
		step = schedule_step(&s, START + now);
		if (step.lost)
			o.lost = now;
		check(step.lost || step.wake > START + now);
		if (step.spread_stop) {
			check(!o.spread);
			o.spread = now;
		}
		if (step.terminate) {
			check(!o.terminate[step.terminate]);
			o.terminate[step.terminate] = now;
		}
		if (step.kill && !o.kill[step.kill])
			o.kill[step.kill] = now;
		next = next_after(now, e.stop, next_after(now, e.end, step.wake - START));
		now = renewal < e.last_renewal ? MIN(next, renewal + TTL / 4) : next;
	}
	return o;
}

static void renewed_job_gets_no_signal(void)
{
	const struct outcome o = play((struct events){ NEVER, NEVER, false, NEVER });

	check(!o.spread && !o.lost);
	for (int scope = JOB_WORKERS; scope <= JOB_ALL; scope++)
		check(!o.terminate[scope] && !o.kill[scope]);
}

static void filters_outlast_workers_after_a_normal_exit(void)
{
	const struct outcome o = play((struct events){ NEVER, 123, true, NEVER });

	check(o.terminate[JOB_WORKERS] == 123 + SCHEDULE_LINGER);
	check(o.kill[JOB_WORKERS] == 123 + SCHEDULE_LINGER + TTL);
	check(o.terminate[JOB_ALL] == 123 + SCHEDULE_DRAIN);
	check(o.kill[JOB_ALL] == 123 + SCHEDULE_DRAIN + TTL);
	check(!o.lost);
}

static void filters_get_no_extra_time_after_a_stop_or_a_crash(void)
{
	const struct events cases[] = { { 50, 123, true, NEVER }, { NEVER, 123, false, NEVER } };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct outcome o = play(cases[i]);

		check(o.terminate[JOB_ALL] == 123 + SCHEDULE_LINGER);
		check(o.kill[JOB_ALL] == 123 + SCHEDULE_LINGER + TTL);
	}
}

static void command_that_stops_slowly_is_not_killed(void)
{
	const struct outcome o = play((struct events){ 50, NEVER, false, NEVER });

	check(o.spread == 50 + TTL);
	check(!o.kill[JOB_WORKERS] && !o.kill[JOB_ALL] && !o.lost);
}

/* P27 */
static void expiry_overrides_each_grace_period(void)
{
	const uint64_t renewal = 2 * TTL;

	for (uint64_t at = renewal; at < renewal + TTL; at += 37) {
		const struct events cases[] = {
			{ NEVER, at, true, renewal },
			{ at, NEVER, false, renewal },
			{ at, at + 1, false, renewal },
		};

		for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
			const struct outcome o = play(cases[i]);

			check(o.terminate[JOB_ALL]);
			check(o.terminate[JOB_ALL] <= renewal + TTL * 3 / 4);
			check(o.lost == renewal + TTL * 9 / 10);
		}
	}
}

static void renewal_after_sigterm_gives_no_time(void)
{
	struct schedule s = { .ttl = TTL, .until = START + TTL };

	check(schedule_step(&s, START + TTL * 3 / 4).terminate == JOB_ALL);
	schedule_renew(&s, START + 2 * TTL);
	check(schedule_step(&s, START + TTL * 9 / 10).lost);
}

static enum forward_reach reach(uint64_t witness_at, uint64_t guard_at)
{
	struct forward f = { .witness_at = witness_at, .guard_at = guard_at,
			     .from_supervisor = true };

	forward_request(&f, START);
	return forward_take(&f);
}

static void copies_of_a_signal_show_its_reach(void)
{
	check(reach(0, 0) == REACH_TOOL);
	check(reach(0, START) == REACH_TOOL);
	check(reach(START + FORWARD_DELAY, 0) == REACH_GROUP);
	check(reach(START - FORWARD_MEMORY, START) == REACH_ALL);
	check(reach(START - FORWARD_MEMORY - 1, START) == REACH_TOOL);
	check(reach(START, START - FORWARD_MEMORY - 1) == REACH_GROUP);
}

static void copy_counts_for_one_signal(void)
{
	struct forward f = { .witness_at = START };

	check(forward_due(&f) == NEVER);
	forward_request(&f, START);
	forward_request(&f, START + 1);
	check(forward_due(&f) == START + FORWARD_DELAY);
	check(forward_take(&f) == REACH_GROUP);
	check(forward_due(&f) == NEVER);
	forward_request(&f, START + FORWARD_DELAY + 1);
	check(forward_take(&f) == REACH_TOOL);
}

int main(void)
{
	run(renewed_job_gets_no_signal);
	run(filters_outlast_workers_after_a_normal_exit);
	run(filters_get_no_extra_time_after_a_stop_or_a_crash);
	run(command_that_stops_slowly_is_not_killed);
	run(expiry_overrides_each_grace_period);
	run(renewal_after_sigterm_gives_no_time);
	run(copies_of_a_signal_show_its_reach);
	run(copy_counts_for_one_signal);
	return finish();
}
