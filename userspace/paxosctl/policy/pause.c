// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Each attempt at a rebuild makes a member save its whole state, so a futile one is not repeated at
 * once. The pause ends early if the next attempt has a better chance, or is needed more.
 */
#include <sys/param.h>

#include "pause.h"

#define PAUSE_FIRST	15000
#define PAUSE_MAX	600000
#define WRITES_SAMPLE	2000	/* the rate of the writes is measured over at least this time */
#define RESTART_GRACE	2000	/* a count of the copies may miss a member that restarts */

/* Get the wait that follows the wait @last, which is 0 at first. */
uint64_t pause_back_off(uint64_t last, uint64_t first, uint64_t longest)
{
	return last ? MIN(4 * last, longest) : first;
}

void pause_begin(struct rebuild *r, uint64_t now)
{
	const uint64_t length = pause_back_off(r->pause.length, PAUSE_FIRST, PAUSE_MAX);

	r->pause = (struct rebuild_pause){
		.length = length,
		.until = now + length,
		.sampled_at = now,
		.sampled_prefix = r->highest,
		.ends_with_work = r->works_since != 0,
	};
}

void pause_forget(struct rebuild *r)
{
	r->pause = (struct rebuild_pause){ .length = 0 };
}

/*
 * A group without a running store never has enough copies, see trim_may_rest(). Its attempts must
 * back off too, so only the loss of copies that were seen counts.
 */
static bool has_lost_copies(const struct rebuild *r)
{
	const bool is_recent = r->counted_at > r->pause.sampled_at;

	return r->enough_at && is_recent && r->counted_at > r->enough_at + RESTART_GRACE;
}

/* At their rate since the last sample, would the writes during a rebuild fill half of the log? */
static bool are_writes_too_fast(const struct rebuild *r, uint64_t now)
{
	const uint64_t sample_entries = r->highest - r->pause.sampled_prefix;
	const uint64_t sample_ms = now - r->pause.sampled_at;
	const uint64_t rebuild_ms = MAX(r->result.ms, sample_ms);
	const uint64_t log_entries = r->attempt.overtaken_after;

	/* sample_entries / sample_ms * rebuild_ms > log_entries / 2, without rounding */
	return 2 * sample_entries * rebuild_ms > log_entries * sample_ms;
}

/* End the pause if there is a reason to. Returns true if it goes on. */
bool pause_lasts(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	struct rebuild_pause *p = &r->pause;

	if (v->log_size > r->attempt.log_size)
		pause_forget(r);
	if (has_lost_copies(r) || (p->ends_with_work && !v->works))
		p->until = 0;
	if (now < p->until && now - p->sampled_at >= WRITES_SAMPLE) {
		if (!are_writes_too_fast(r, now))
			p->until = 0;
		p->sampled_at = now;
		p->sampled_prefix = r->highest;
	}
	return now < p->until;
}

/*
 * An application that tells no progress may only be slow. Get the factor for the time that its
 * present work gets: 1 at first, and 2, 5, 17 and 41 for work that begins after each further pause.
 */
uint64_t pause_patience(const struct rebuild *r)
{
	const bool is_new_work = r->works_since >= r->pause.sampled_at;

	return is_new_work ? 1 + r->pause.length / PAUSE_FIRST : 1;
}
