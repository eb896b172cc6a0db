// SPDX-License-Identifier: GPL-2.0
/* The findings about the kept values. They come from the helper's summary, and open no segment. */
#include <inttypes.h>
#include <string.h>

#include "check.h"

static void tell_limit(struct health *h, const struct kept_summary *s)
{
	const size_t before = h->count;
	char cause[SUMMARY_TEXT];

	summary_cause(s, cause);
	/* No restart of a host ends a refusal, and all hosts usually share it. */
	if (s->verdict)
		(h->skips_alarms ? found_warning : found_fault)(h, IS_KEPT_FULL, 0,
								"appends are refused: %s", cause);
	else if (2 * s->bytes >= s->limit)
		found_warning(h, IS_KEPT_FILLING, 0, "%s", cause);
	if (h->count > before)
		h->finding[before].remedy = summary_remedy(s, h->name, h->kept_remedy);
}

static void publish_for_metrics(const char *name, const struct kept_summary *s)
{
	struct kept_summary last;

	if (report_read_kept(name, &last) ? memcmp(&last, s, sizeof(last)) : s->setting > 0)
		report_kept(name, s);
}

void check_kept(struct health *h)
{
	struct paxosnl_group g = h->st.group;
	struct kept_summary s;

	g.name = h->name;
	if (!summary_read(h->st.nl, &g, &s))
		return publish_for_metrics(h->name, &(struct kept_summary){ .setting = 0 });
	publish_for_metrics(h->name, &s);
	/* The checks of the disk speak for a group that has had no value to keep. */
	if (s.has_values)
		tell_limit(h, &s);
	if (s.missing)
		found_warning(h, IS_KEPT_MISSING, 0,
			      "this host lacks kept values from instance %" PRIu64
			      " on, and its readers wait there", s.missing);
	if (s.lost)
		found_warning(h, IS_KEPT_LOST, 0,
			      "no host has some of the kept values up to instance %" PRIu64,
			      s.lost);
}
