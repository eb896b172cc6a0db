// SPDX-License-Identifier: GPL-2.0
/* Finds the segments for a backup. Functions return 0, or a negative errno with a text. P22b */
#include <errno.h>
#include <stdlib.h>

#include "file.h"
#include "gather.h"
#include "netlink/nl.h"
#include "trim/trim.h"

#define GATHER_PAUSE	200	/* ms between two looks for a segment that the node lacks */

void gather_close(struct gather *g)
{
	free(g->ranges.items);
	g->ranges = (struct ranges){ .items = NULL };
	segment_list_free(&g->list);
}

static int gather_list(struct gather *g, uint64_t upto, uint64_t start)
{
	struct store *st = g->all.st;
	int rc;

	gather_close(g);
	/* The backup omits entries that the log still has. A failure leaves a hole. */
	if (st->group.trim_policy == PAXOS_TRIM_AUTO && MIN(upto, start) > st->group.trim)
		(void)spill_values(st, start, false);
	rc = segments_list(&g->all, &g->list);
	if (rc)
		return rc;
	g->ranges.items = calloc(2 * g->list.count + 1, sizeof(*g->ranges.items));
	if (!g->ranges.items)
		return nl_error(st->nl, -ENOMEM, NULL);
	ranges_plan(&g->ranges, &g->list, upto, start,
		    st->group.trim_policy == PAXOS_TRIM_AUTO ? RANGE_MISSING : SEGMENT_DISCARDED);
	return 0;
}

/**
 * gather_plan - list the kept values that readers of the restored log will need
 * @g: gets the list; the caller closes it in any case
 * @st: the node
 * @sessions: the snapshot with the earliest sessions of the backup
 * @start: the backup has the entries above this instance
 * @deadline: wait until this now_ms() for the helper to fill the holes
 *
 * Return: 0, also if holes are left, or a negative errno.
 */
int gather_plan(struct gather *g, struct store *st, struct snapshot *sessions, uint64_t start,
		uint64_t deadline)
{
	uint64_t upto = 0;
	int rc = start ? kept_last_of(sessions, &upto) : 0;

	if (rc)
		return store_unreadable(st, sessions, rc);
	if (!upto)
		return 0;
	/* Without their sessions, the earlier entries of the backup reach no reader. */
	start = MAX(start, sessions->instance);
	rc = segments_open(&g->all, st) ? : gather_list(g, upto, start);
	while (!rc && g->ranges.missing && now_ms() < deadline && !stop_asked()) {
		stop_wait(-1, GATHER_PAUSE);
		rc = gather_list(g, upto, start);
	}
	return rc;
}

/* Open the segment of @r. Returns -ENOENT, perhaps without a text, if it is gone. */
int gather_open(struct gather *g, const struct range *r, struct snapshot *s)
{
	char name[SEGMENT_NAME_MAX];
	const int rc = segment_open(&g->all, segment_name(r->file->after, r->file->last, name), s);

	if (rc)
		return rc == -ESTALE ? -ENOENT : rc;
	return s->segment == SEGMENT_VALUES && s->after <= r->after && s->instance >= r->last ?
	       0 : -ENOENT;
}
