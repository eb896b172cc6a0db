// SPDX-License-Identifier: LGPL-2.1-or-later
/* Whether an application runs, hangs, saves, or leaves a request for its state unanswered. */
#include "application.h"

/* For how many ms a time in a file counts. Its writer renews it about once a second. */
#define REQUEST_LASTS	5000
#define PROGRESS_LASTS	5000
#define NEED_LASTS	6000	/* a transfer pauses for less */
#define BUSY_LASTS	6000

#define US_PER_MS	1000ull

/* A time from before a reboot may lie in the future. It then counts as old. */
static bool is_within(struct stamp s, uint64_t ms)
{
	return s.at && s.read_at - s.at < ms * US_PER_MS;
}

static uint64_t hung_for(struct stamp alive)
{
	if (!alive.at || alive.read_at < alive.at + APPLICATION_HUNG_AFTER * US_PER_MS)
		return 0;
	return (alive.read_at - alive.at) / US_PER_MS;
}

/* A member does not ask during a save, so a save that keeps failing shows without a request. */
static bool is_overdue(const struct application_facts *a, bool wanted)
{
	const uint64_t waited = a->request.last.at - a->request.first;

	if (a->request.failures > 1)
		return wanted || a->works;
	return wanted && waited >= APPLICATION_SAVE_OVERDUE * US_PER_MS && !a->works;
}

struct application_state application_judge(const struct application_facts *a)
{
	struct application_state s = {
		.hung_for = hung_for(a->alive),
		.busy = a->works || is_within(a->worked, BUSY_LASTS),
		.wanted = is_within(a->request.last, REQUEST_LASTS),
		.needed = is_within(a->need, NEED_LASTS),
	};

	s.running = a->attached && !s.hung_for;
	/* An application that has told its size would also show that it runs. */
	s.stopped = !a->attached && a->size && !a->alive.at;
	s.overdue = is_overdue(a, s.wanted);
	if (a->saving) {
		s.progress_at = a->progress.at / US_PER_MS;
		s.saves = is_within(a->progress, PROGRESS_LASTS) ? a->saving : 0;
		s.save_hangs = a->progress.at && !is_within(a->progress, APPLICATION_SAVE_HANGS);
	} else if (a->works) {
		s.progress_at = a->alive.at / US_PER_MS;
	}
	return s;
}

/* Renew a request that was just read, or begin a new wait. @now is in microseconds. */
void application_ask(struct save_request *request, uint64_t now)
{
	request->last.read_at = now;
	if (!is_within(request->last, REQUEST_LASTS))
		request->first = now;
	request->last.at = now;
	request->exists = true;
}
