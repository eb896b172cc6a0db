/* SPDX-License-Identifier: GPL-2.0 */
/* Divides the trimmed instances of a backup into ranges, by what the node has of them. P22b */
#ifndef PAXOSCTL_BACKUP_RANGE_H
#define PAXOSCTL_BACKUP_RANGE_H

#include <sys/param.h>

#include "snapshot/segment.h"

/* A further &range.kind: the node has a hole there, which a member may fill. */
#define RANGE_MISSING	0

/**
 * struct range - instances whose kept values a backup has, or lacks for one reason
 * @after: it begins above this instance
 * @last: it ends at this one
 * @kind: an enum segment_kind, or RANGE_MISSING
 * @file: while it is saved: the node's segment that has the values, and perhaps further ones
 */
struct range {
	uint64_t after;
	uint64_t last;
	uint64_t kind;
	const struct segment_info *file;
};

/**
 * struct ranges - consecutive ranges from instance 1
 * @items: has room for two ranges for each of the node's segments, and for one more
 * @count: their number
 * @missing: the first one of the kind RANGE_MISSING, NULL = there is none
 */
struct ranges {
	struct range *items;
	size_t count;
	const struct range *missing;
};

static inline uint64_t ranges_end(const struct ranges *all)
{
	return all->count ? all->items[all->count - 1].last : 0;
}

static inline void ranges_extend(struct ranges *all, uint64_t last, uint64_t kind,
				 const struct segment_info *file)
{
	const uint64_t after = ranges_end(all);

	if (last <= after)
		return;
	if (after && kind != SEGMENT_VALUES && all->items[all->count - 1].kind == kind)
		all->items[all->count - 1].last = last;
	else
		all->items[all->count++] = (struct range){ after, last, kind, file };
	if (kind == RANGE_MISSING && !all->missing)
		all->missing = &all->items[all->count - 1];
}

/*
 * Fill the empty @all up to the kept value @upto. A hole gets the kind @hole. The backup has the
 * entries above @start, so a hole there only ends the ranges.
 */
static inline void ranges_plan(struct ranges *all, const struct segment_list *list, uint64_t upto,
			       uint64_t start, uint64_t hole)
{
	for (size_t i = 0; i < list->count; i++) {
		const struct segment_info *file = &list->items[i];

		ranges_extend(all, MIN(file->after, MIN(upto, start)), hole, NULL);
		if (ranges_end(all) >= file->after)
			ranges_extend(all, MIN(file->last, upto), file->kind, file);
	}
	ranges_extend(all, MIN(upto, start), hole, NULL);
}

/* A backup without ranges says that all kept values were discarded. Is that true? */
static inline bool ranges_are_implied(const struct ranges *all)
{
	return !all->count || (all->count == 1 && all->items->kind == SEGMENT_DISCARDED);
}

#endif /* PAXOSCTL_BACKUP_RANGE_H */
