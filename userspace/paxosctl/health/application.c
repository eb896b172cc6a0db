// SPDX-License-Identifier: GPL-2.0
/* The health that applications report themselves, see paxosnl_log_report(). */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>

#include "check.h"
#include "config/host.h"
#include "snapshot/condition.h"

#define ATTACH_MS	1500	/* a server that runs reaches a group that has just started */

static void found_condition(struct health *h, struct condition *c)
{
	const bool alarm = c->level == PAXOSNL_HEALTH_ALARM;
	const enum severity severity = health_judge_report(c->level, h->skips_alarms);
	const bool fault = severity == SEVERITY_FAULT;
	const size_t before = h->count;

	if (!severity)
		return;
	(fault ? found_fault : found_warning)(h, alarm ? IS_ALARM : IS_REPORTED, 0,
		"an application reports: %s",
		*c->says.text ? printable(c->says.text) : "a text that it could not write");
	if (*c->says.remedy && (fault || h->count > before))
		h->finding[h->count - 1].remedy = printable(c->says.remedy);
}

/* After a boot, the group may work before the server has reached it. */
static bool kv_is_expected(const struct health *h)
{
	return h->stored && kv_unit_state(h->name) == UNIT_RUNS;
}

void check_applications(struct health *h)
{
	static struct condition all[CONDITIONS_MAX];
	const uint64_t end = now_ms() + ATTACH_MS;
	int count, i;

	found_symptom(h, SYMPTOM_HUNG, IS_HUNG, 0,
		      "the application or its disk has hung for %" PRIu64 " s",
		      h->verdict.symptom[SYMPTOM_HUNG].number / 1000);
	while (!(count = store_find_conditions(&h->st, all)) && kv_is_expected(h)) {
		if (now_ms() >= end)
			return found_fault(h, IS_KV_DOWN, 0,
					   "the server paxos-kv runs, but has not reached the group");
		poll(NULL, 0, 50);
	}
	if (count < 0 && count != -ENOENT)
		found_warning(h, IS_REPORTED, 0, "cannot read the reports of applications in %s: %s",
			      h->st.dir, strerror(-count));
	for (i = 0; i < count; i++)
		found_condition(h, &all[i]);
}
