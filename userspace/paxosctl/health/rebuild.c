// SPDX-License-Identifier: GPL-2.0
/* The phase of this node's rebuild, and whether the log would last for one. */
#include <inttypes.h>
#include <string.h>

#include "check.h"
#include "helper/run.h"

#define MIB		(1024 * 1024)

/* The rate of writes is that of the last one or two periods of so many ms. */
#define PERIOD		60000

#define RAISE		"run \"paxosctl group set %s log-size %" PRIu64 "M\" on each host"

static void read_growth(struct health *h)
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
	h->facts.written = known ? g->prefix - last.at[0].prefix : 0;
	h->facts.period = known ? now - last.at[0].time : 0;
}

/* Add the reports of the helper and of earlier checks to the facts. */
void read_rebuild(struct health *h)
{
	struct health_facts *f = &h->facts;

	h->has_rebuild = report_read_phase(h->name, &f->rebuild) && helper_probe(&h->st) > 0;
	if (!h->has_rebuild)
		f->rebuild = (struct rebuild_status){ PHASE_IDLE };
	if (!report_read_rebuilt(h->name, &f->rebuilt))
		f->rebuilt = (struct rebuilt){ .time = 0 };
	if (f->node.has_position)
		read_growth(h);
	f->now = now_ms();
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

/* Only a helper that the service runs tells its phase. */
void print_rebuild(const struct health *h)
{
	const struct rebuild_status *s = &h->facts.rebuild;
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

void tell_rebuild(struct health *h)
{
	const struct symptom *s = h->verdict.symptom;
	const struct rebuilt *last = &h->facts.rebuilt;

	if (found_symptom(h, SYMPTOM_LOG_WAS_SHORT, IS_LOG_SHORT, 0,
			  "the log has not lasted for this node's rebuild of %" PRIu64
			  " MiB, which takes about %" PRIu64 " s: " RAISE, last->bytes / MIB,
			  last->ms / 1000, h->name, s[SYMPTOM_LOG_WAS_SHORT].number / MIB))
		h->finding[h->count - 1].remedy =
			"set that size, or pause the writes, and the rebuild begins again";
	found_symptom(h, SYMPTOM_LOG_SHORT, IS_LOG_SHORT, 0,
		      "at the recent rate of writes, the log would not last for a rebuild of %"
		      PRIu64 " MiB, which may take %" PRIu64 " s: " RAISE,
		      node_state_size(&h->facts.node) / MIB, h->verdict.rebuild_ms / 1000, h->name,
		      s[SYMPTOM_LOG_SHORT].number / MIB);
}
