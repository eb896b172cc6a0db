// SPDX-License-Identifier: GPL-2.0
/* Warns if the log would fill while a member gets the state of this host's application. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "check.h"

#define MIB		(1024 * 1024)

/* The rate of writes is that of the last one or two periods. Times are in ms. */
#define PERIOD		60000
#define PERIOD_MIN	10000

/* Until the node has had one, a rebuild is taken to need this time, and 1 ms for so many bytes. */
#define REBUILD_MS	5000
#define REBUILD_RATE	20000

#define RAISE		"run \"paxosctl group set %s log-size %" PRIu64 "M\" on each host"

/* Get the bytes of the log that were recently filled in a ms, 0 = not known. */
static double write_rate(const struct health *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct growth last, next;
	/* A recovery skips instances, and a node that catches up is faster than the writers. */
	const bool known = report_read_growth(h->name, &last) && h->watch.fetched &&
			   !memcmp(last.identity, g->identity, sizeof(last.identity)) &&
			   last.at[1].time && last.at[1].prefix <= g->prefix;
	const uint64_t now = now_ms();

	if (!known || now - last.at[1].time >= PERIOD) {
		memcpy(next.identity, g->identity, sizeof(next.identity));
		next.at[1].time = h->watch.fetched ? now : 0;
		next.at[1].prefix = g->prefix;
		next.at[0] = known ? last.at[1] : next.at[1];
		report_growth(h->name, &next);
	}
	/* The memory of a short log tells little about the size of its entries. */
	if (!known || now - last.at[0].time < PERIOD_MIN || g->log_used < g->log_size / 8 ||
	    g->prefix <= g->trim)
		return 0;
	return (double)g->log_used / (double)(g->prefix - g->trim) *
	       (double)(g->prefix - last.at[0].prefix) / (double)(now - last.at[0].time);
}

/* A slow link or disk shows only in a real rebuild. That of a much smaller state tells little. */
static uint64_t rebuild_time(uint64_t state, const struct rebuilt *last)
{
	if (last->bytes < MIB || last->bytes < state / 16)
		return REBUILD_MS + state / REBUILD_RATE;
	return (uint64_t)((double)last->ms * (double)MAX(state, last->bytes) / (double)last->bytes);
}

void check_rebuild(struct health *h)
{
	const uint64_t log_size = h->st.group.log_size;
	struct rebuilt last;
	uint64_t state, ms;
	double needed = 0;

	if (!report_read_rebuilt(h->name, &last))
		last = (struct rebuilt){ .time = 0 };
	state = store_state_size(&h->st);
	ms = rebuild_time(state, &last);
	/* A rebuild may use three quarters of the log. */
	if (store_has_position(&h->st))
		needed = write_rate(h) * (double)ms * 4 / 3;
	if (last.log_size > log_size && now_ms() - last.time < REBUILT_LASTS)
		found_warning(h, IS_LOG_SHORT, 0,
			      "the log has not lasted for this node's rebuild of %" PRIu64
			      " MiB, which takes about %" PRIu64 " s: " RAISE, last.bytes / MIB,
			      last.ms / 1000, h->name, last.log_size / MIB);
	else if (state >= MIB && needed > (double)log_size)
		found_warning(h, IS_LOG_SHORT, 0,
			      "at the recent rate of writes, the log would not last for a rebuild of %"
			      PRIu64 " MiB, which may take %" PRIu64 " s: " RAISE, state / MIB,
			      ms / 1000, h->name, log_size_above(needed) / MIB);
}
