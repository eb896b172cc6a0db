// SPDX-License-Identifier: GPL-2.0
/* Tells the operator of automatic compactions. Clients only see their tokens and watches expire. */
#include <inttypes.h>

#include "server.h"

#define LINE_INTERVAL	(600 * SECOND)	/* for each cause */

static struct {
	const char *name, *text;
	uint64_t count;
	uint64_t quiet_until;
} causes[BOUNDS] = {
	[BOUND_HISTORY] = { "history", "because of the setting history" },
	[BOUND_QUOTA] = { "quota", "because the quota has no room for more" },
};

void retention_note_compaction(const struct store *s, enum bound cause)
{
	causes[cause].count++;
	if (server.now < causes[cause].quiet_until)
		return;
	causes[cause].quiet_until = server.now + LINE_INTERVAL;
	say("%s: automatically compacted up to revision %" PRId64 ", and keeps %" PRId64
	    " revisions, %s (%" PRIu64 " so far): if clients need more, raise the %s",
	    server.options.group, s->state.compacted, s->state.revision - s->state.compacted,
	    causes[cause].text, causes[cause].count, causes[cause].name);
}

void retention_print_counts(struct buffer *out, const char *metric)
{
	enum bound cause;

	for (cause = 0; cause < BOUNDS; cause++)
		buffer_print(out, "%s{cause=\"%s\"} %" PRIu64 "\n", metric, causes[cause].name,
			     causes[cause].count);
}
