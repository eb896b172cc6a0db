// SPDX-License-Identifier: LGPL-2.1-or-later
/* The decisions of a scrub, see scrub.h. */
#include <sys/param.h>

#include "scrub.h"

#define PAUSE_MAX	1000000		/* microseconds */
#define REQUESTS_MAX	UINT32_MAX	/* a number further ahead is from another start */

/* Get a share of @span that differs between the seeds. */
static uint64_t spread(uint64_t span, uint32_t seed)
{
	return span * (seed * 2654435769u >> 16) >> 16;
}

static uint64_t interval_of(const struct scrub_schedule *s, const struct scrub_plan *plan)
{
	return s->failed ? MIN(plan->interval, SCRUB_RETRY) : plan->interval;
}

static bool is_due(const struct scrub_schedule *s, const struct scrub_plan *plan, uint64_t now)
{
	return plan->interval && now - s->since >= interval_of(s, plan);
}

/*
 * The helper has started. After a boot or an upgrade, all groups of a host may be due while their
 * applications read their states, so spread them by @seed.
 */
void scrub_start(struct scrub_schedule *s, const struct scrub_plan *plan, uint32_t seed,
		 uint64_t now)
{
	const uint64_t interval = interval_of(s, plan);

	if (!s->since) {
		s->since = now - MIN(spread(interval / 2, seed), now);
	} else if (s->since <= now && is_due(s, plan, now) && !s->postponed) {
		s->since = now - interval + spread(MIN(interval, SCRUB_SPREAD), seed);
		s->postponed = true;
	}
}

/* @runs says that this helper has a scrub running. */
enum scrub_action scrub_step(struct scrub_schedule *s, const struct scrub_plan *plan, bool runs,
			     uint64_t now)
{
	/* A scrub answers only the requests that came before it began. */
	const bool is_asked = plan->request && plan->request != (s->begun ? s->serving : s->served);
	const bool is_unwanted = s->begun && !s->requested && !plan->interval;

	/* The clock was set back. */
	s->since = MIN(s->since, now);
	if (runs)
		return is_asked || is_unwanted ? SCRUB_ABORT : SCRUB_WAIT;
	if (is_unwanted)
		s->begun = false;
	if (s->begun && !is_asked)
		return SCRUB_RESUME;
	if (!is_asked && !is_due(s, plan, now))
		return SCRUB_WAIT;
	s->since = now;
	s->serving = plan->request;
	s->begun = true;
	s->requested = is_asked;
	s->postponed = false;
	return SCRUB_BEGIN;
}

void scrub_end(struct scrub_schedule *s, bool failed, uint64_t now)
{
	s->served = s->serving;
	s->begun = false;
	s->failed = failed;
	if (!failed)
		s->completed = now;
}

/*
 * Get the pause after a block that took @took microseconds. A scrub uses a tenth of the disk's
 * time, or half if an operator waits. A busy disk takes longer, so it gets longer pauses.
 */
uint64_t scrub_pause(uint64_t took, bool requested)
{
	return MIN(requested ? took : 9 * took, PAUSE_MAX);
}

/* @latest is the number of the group's last request, which may be that of another command. */
enum scrub_outcome scrub_await(struct scrub_wait *w, const struct scrub_sight *sight,
			       uint64_t latest, uint64_t now)
{
	if (latest < w->request || latest - w->request > REQUESTS_MAX)
		return OUTCOME_FORGOTTEN;
	if (sight->has_result && sight->served >= w->request && sight->served <= latest)
		return OUTCOME_ANSWERED;
	if (!sight->present)
		return OUTCOME_GONE;
	if (sight->hung)
		return OUTCOME_HUNG;
	if (sight->alive || sight->progress != w->progress)
		w->moved_at = now;
	w->progress = sight->progress;
	return now - w->moved_at >= w->patience ? OUTCOME_STALLED : OUTCOME_PENDING;
}
