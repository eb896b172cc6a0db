// SPDX-License-Identifier: LGPL-2.1-or-later
/* Checks a value against the limit of the kept values. It makes no request, and never waits. */
#include <errno.h>

#include "gate.h"
#include "logic/kept.h"
#include "netlink/nl.h"

#define GATE_PERIOD	100000	/* microseconds between two looks at the summary */

static bool gate_spares(const struct gate *g, const char *topic)
{
	return !strcmp(topic, BENCH_TOPIC) || kept_key_covers(g->summary.covered, topic) ||
	       (g->own && kept_key_covers(topics_key(g->own), topic));
}

/* @topic is NULL for a value without one. Returns 0, or -EDQUOT if the value is refused. */
int gate_check(struct gate *g, const struct paxosnl *nl, const char *group, uint32_t kind,
	       const char *topic)
{
	uint64_t now;

	/* A writer of locks has no other values. */
	if (kind == PAXOS_KIND_LOCK) {
		g->open_until = INT64_MAX;
		return 0;
	}
	now = nl_now();
	if (!g->summary.verdict || now >= g->read_at) {
		summary_read_refusal(nl, group, &g->summary);
		g->read_at = now + GATE_PERIOD;
	}
	g->open_until = g->summary.verdict ? 0 : (int64_t)g->read_at;
	return g->summary.verdict && !gate_spares(g, topic ? : "") ? -EDQUOT : 0;
}

/* Get the text for the last refusal. */
const char *gate_explain(const struct gate *g, const char *group, char text[2 * SUMMARY_TEXT])
{
	char cause[SUMMARY_TEXT], remedy[SUMMARY_TEXT];

	snprintf(text, 2 * SUMMARY_TEXT, "%.200s: %s", summary_cause(&g->summary, cause),
		 summary_remedy(&g->summary, group, remedy));
	return text;
}
