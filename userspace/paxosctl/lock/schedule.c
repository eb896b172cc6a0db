// SPDX-License-Identifier: GPL-2.0
/*
 * When the processes of a job get SIGTERM and SIGKILL. A job that ends while its lock is renewed
 * has a whole time to live between the two signals. If renewals fail, the lock's expiry overrides
 * all other times (P27).
 */
#include <sys/param.h>

#include "schedule.h"

/* A renewal that comes after the SIGTERM for a late lock must not give the job more time. */
void schedule_renew(struct schedule *s, uint64_t until)
{
	if (!s->late || !until)
		s->until = until;
}

/* The command has ended. @exited is false if a signal has terminated it. */
void schedule_end(struct schedule *s, uint64_t now, bool exited)
{
	s->ended_at = now;
	s->drains = exited && !s->stopped_at;
}

/* Returns true if the time @at has come. Otherwise the next step is at that time, or before. */
static bool has_come(uint64_t at, uint64_t now, struct schedule_step *step)
{
	if (now < at)
		step->wake = MIN(step->wake, at);
	return now >= at;
}

/* Get the processes whose time to exit by themselves has been over for @delay. */
static enum job_scope overdue(const struct schedule *s, uint64_t delay, uint64_t now,
			      struct schedule_step *step)
{
	const uint64_t from = s->ended_at + delay;

	if (!s->ended_at || !has_come(from + SCHEDULE_LINGER, now, step))
		return JOB_NONE;
	if (s->drains && !has_come(from + SCHEDULE_DRAIN, now, step))
		return JOB_WORKERS;
	return JOB_ALL;
}

struct schedule_step schedule_step(struct schedule *s, uint64_t now)
{
	struct schedule_step step = { .wake = UINT64_MAX };
	enum job_scope due;

	if (now + s->ttl / 10 >= s->until)
		return (struct schedule_step){ .lost = true };
	s->late |= now + s->ttl / 4 >= s->until;
	step.wake = s->until - s->ttl / (s->late ? 10 : 4);

	/* The command gets the first chance to stop its descendants, in the order that it needs. */
	if (s->stopped_at && !s->stop_spread && has_come(s->stopped_at + s->ttl, now, &step)) {
		s->stop_spread = true;
		step.spread_stop = true;
	}

	due = s->late ? JOB_ALL : overdue(s, 0, now, &step);
	if (due > s->terminated) {
		s->terminated = due;
		step.terminate = due;
	}
	step.kill = overdue(s, s->ttl, now, &step);
	if (step.kill)
		step.wake = MIN(step.wake, now + SCHEDULE_REPEAT);
	return step;
}
