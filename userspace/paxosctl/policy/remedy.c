// SPDX-License-Identifier: LGPL-2.1-or-later
/* Which remedy brings a missing state back, and which log lasts for a rebuild. */
#include <sys/param.h>

#include "remedy.h"

#define MIB		(1024 * 1024)

/* Until the node has had one, a rebuild is taken to need this time, and 1 ms for so many bytes. */
#define REBUILD_MS	5000
#define REBUILD_RATE	20000

#define REBUILT_LASTS	86400000	/* ms for which health names a log that was needed */

/* A state below the trim point is missing if the node has trimmed by a position or by copies. */
bool remedy_misses_state(const struct rebuild_view *v)
{
	const struct trim_view *log = &v->log;

	if (log->file == FILE_UNREADABLE || !log->trim || v->needs_snapshot)
		return false;
	if (trim_has_state(log))
		return log->instance < log->trim && v->has_sessions;
	return trim_lacks_state(log) || trim_needs_state(log);
}

/* What does a member with @h offer to this node? */
static enum state_loss loss_with(const struct rebuild_view *v, const struct holdings *h)
{
	if (!remedy_misses_state(v)) {
		if (h && v->needs_snapshot)
			return h->state || h->application ? STATE_FINE : STATE_OVERTAKEN;
		return !h || h->state >= h->trim ? STATE_FINE : STATE_ALONE;
	}
	if (h && h->state >= v->log.trim)
		return STATE_COMES;
	/* An empty log is not trimmed either, but it leads to no state. */
	if (!h || h->prefix < v->log.trim)
		return STATE_NOWHERE;
	if (h->state >= h->trim)
		return STATE_OLDER;
	/* An application that has lost its files withdraws the position before it asks. */
	return v->wanted && v->position >= h->trim ? STATE_STRANDED : STATE_NOWHERE;
}

/* Up to which instance do the members' logs lead from @prefix, without this node's log? */
static uint64_t reach_of_logs(const struct remedy_members *m, uint64_t prefix)
{
	uint64_t before;
	uint32_t i;

	do {
		before = prefix;
		for_each_index(i, m->asked)
			if (m->has[i] && m->has[i]->trim <= prefix)
				prefix = MAX(prefix, m->has[i]->prefix);
	} while (prefix > before);
	return prefix;
}

struct remedy remedy_choose(const struct rebuild_view *v, const struct remedy_members *m)
{
	struct remedy best = { STATE_NOWHERE };
	uint32_t i, successors = 0;

	for_each_index(i, m->asked) {
		const enum state_loss loss = loss_with(v, m->has[i]);

		if (loss < best.loss)
			best = (struct remedy){ loss, i + 1 };
		successors += m->voting >> i & 1 && m->has[i] && m->has[i]->prefix >= v->log.prefix;
	}
	if (!best.node && !remedy_misses_state(v))
		best.loss = STATE_FINE;
	best.new_journal = best.loss == STATE_OLDER && successors >= m->quorum &&
			   reach_of_logs(m, m->has[best.node - 1]->prefix) >= v->log.prefix;
	return best;
}

/* A slow link or disk shows only in a real rebuild. That of a much smaller state tells little. */
uint64_t remedy_rebuild_time(uint64_t state, const struct rebuilt *last)
{
	if (last->bytes < MIB || last->bytes < state / 16)
		return REBUILD_MS + state / REBUILD_RATE;
	return (uint64_t)((double)last->ms * (double)MAX(state, last->bytes) / (double)last->bytes);
}

/* A later rebuild may succeed only because the writes have paused, so it leaves such a report. */
bool remedy_log_was_short(const struct rebuilt *last, uint64_t log_size, uint64_t now)
{
	return last->log_size > log_size && now - last->time < REBUILT_LASTS;
}

/* Get a round log-size to recommend, with a margin of at least a half. */
uint64_t log_size_above(double least)
{
	uint64_t size = MIB;

	while ((double)size < 1.5 * least && size < UINT64_MAX / 2)
		size *= 2;
	return size;
}

/* Get the log for a rebuild of @ms while each ms fills @rate bytes, 0 = @log_size suffices. */
uint64_t remedy_log_size(uint64_t log_size, double rate, uint64_t ms)
{
	/* A rebuild may use three quarters of the log, less the eighth until the next position. */
	const double needed = rate * (double)ms * 8 / 5;

	return needed > (double)log_size ? log_size_above(needed) : 0;
}
