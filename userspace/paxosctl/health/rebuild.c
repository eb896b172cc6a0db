// SPDX-License-Identifier: GPL-2.0
/* The phase of this node's rebuild, and whether the log would last for one. */
#include <inttypes.h>
#include <string.h>

#include "check.h"
#include "helper/run.h"
#include "logic/remedy.h"

#define MIB		(1024 * 1024)

/* The rate of writes is that of the last one or two periods. Times are in ms. */
#define PERIOD		60000
#define PERIOD_MIN	10000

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

static const struct {
	const char *id;
	const char *text;
} phases[PHASES] = {
	[PHASE_IDLE] = { "idle", "has not begun" },
	[PHASE_PASSED] = { "trimmed-past", "has not begun" },
	[PHASE_WAITING] = { "waiting", "waits" },
	[PHASE_PAUSED] = { "paused", "pauses" },
	[PHASE_ASKING] = { "asking", "asks a member" },
	[PHASE_SAVING] = { "awaiting-save", "waits for a member's save" },
	[PHASE_TRANSFER] = { "transferring", "transfers the snapshot" },
	[PHASE_LOADING] = { "awaiting-load", "waits for the application to load" },
	[PHASE_CATCHING_UP] = { "catching-up", "waits for the log" },
}, obstacles[OBSTACLES] = {
	[OBSTACLE_UNREADABLE] = { "unreadable", "the snapshot cannot be read" },
	[OBSTACLE_OWN_WORK] = { "own-work", "the application here may still save or load" },
	[OBSTACLE_NO_MEMBER] = { "no-member", "no member is up" },
	[OBSTACLE_SOURCE] = { "source" },
	[OBSTACLE_NO_SAVE] = { "no-save", "its application does not save" },
	[OBSTACLE_NO_ROOM] = { "no-room", "the node's directory has no room" },
	[OBSTACLE_NO_LOAD] = { "no-load", "the application has not finished its load" },
	[OBSTACLE_LOG_SHORT] = { "log-short", "the log is too short" },
};

/* Only the helper of this release's service tells its phase. */
void print_rebuild(const struct health *h)
{
	const struct rebuild_status *s = &h->rebuild;
	struct print *p = &h->ctl->print;

	if (h->has_rebuild && p->json) {
		print_string(p, "phase", NULL, phases[s->phase].id);
		if (s->obstacle)
			print_string(p, "obstacle", NULL, obstacles[s->obstacle].id);
	} else if (h->has_rebuild && s->phase > PHASE_PASSED && h->count) {
		char text[ERROR_MAX], source[48] = "";

		if (s->obstacle == OBSTACLE_SOURCE || s->obstacle == OBSTACLE_NO_SAVE)
			snprintf(source, sizeof(source), "nothing comes from node %u: ", s->node);
		snprintf(text, sizeof(text), "the rebuild %s%s%s%s", phases[s->phase].text,
			 s->obstacle ? "; " : "", source,
			 s->obstacle ? obstacles[s->obstacle].text ? : helper_why(s) : "");
		print_break(p);
		print_text(p, text);
	}
}

void check_rebuild(struct health *h)
{
	const bool pauses = h->has_rebuild && h->rebuild.obstacle == OBSTACLE_LOG_SHORT;
	const uint64_t log_size = h->st.group.log_size, state = store_state_size(&h->st);
	uint64_t ms, needed = 0;
	struct rebuilt last;

	if (!report_read_rebuilt(h->name, &last))
		last = (struct rebuilt){ .time = 0 };
	ms = remedy_rebuild_time(state, &last);
	if (store_has_position(&h->st))
		needed = remedy_log_size(log_size, write_rate(h), ms);
	if (remedy_log_was_short(&last, log_size, now_ms())) {
		(pauses ? found_fault : found_warning)(h, IS_LOG_SHORT, 0,
			"the log has not lasted for this node's rebuild of %" PRIu64
			" MiB, which takes about %" PRIu64 " s: " RAISE, last.bytes / MIB,
			last.ms / 1000, h->name, last.log_size / MIB);
		if (pauses)
			h->finding[h->count - 1].remedy =
				"set that size, or pause the writes, and the rebuild begins again";
	} else if (state >= MIB && needed) {
		found_warning(h, IS_LOG_SHORT, 0,
			      "at the recent rate of writes, the log would not last for a rebuild of %"
			      PRIu64 " MiB, which may take %" PRIu64 " s: " RAISE, state / MIB,
			      ms / 1000, h->name, needed / MIB);
	}
}
