// SPDX-License-Identifier: LGPL-2.1-or-later
/* The lists in this file are sorted, but their ranges may overlap. P22b */
#include <sys/param.h>

#include "stock.h"

static bool range_is(const struct segment_info *range, enum segment_kind kind)
{
	return kind == SEGMENT_ANY || range->kind == kind;
}

/* Join neighbours of one kind. Only their ranges and kinds are valid afterwards. */
void ranges_merge(struct segment_list *list)
{
	struct segment_info *items = list->items;
	size_t n = 0;

	for (size_t i = 0; i < list->count; i++) {
		if (n && items[n - 1].kind == items[i].kind && items[i].after <= items[n - 1].last)
			items[n - 1].last = MAX(items[n - 1].last, items[i].last);
		else
			items[n++] = items[i];
	}
	list->count = n;
}

/* Get the instance up to which ranges of @kind follow @after without a gap. */
uint64_t ranges_reach(const struct segment_list *list, uint64_t after, enum segment_kind kind)
{
	for (size_t i = 0; i < list->count && list->items[i].after <= after; i++)
		if (range_is(&list->items[i], kind))
			after = MAX(after, list->items[i].last);
	return after;
}

/* Get the first &segment_info.after of @kind above @after, UINT64_MAX = none. */
static uint64_t ranges_next(const struct segment_list *list, uint64_t after, enum segment_kind kind)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->items[i].after > after && range_is(&list->items[i], kind))
			return list->items[i].after;
	return UINT64_MAX;
}

/* Get the first hole among the instances @within. Returns false if there is none. */
bool ranges_find_hole(const struct segment_list *list, struct span within, struct span *hole)
{
	hole->after = ranges_reach(list, within.after, SEGMENT_ANY);
	hole->last = MIN(ranges_next(list, hole->after, SEGMENT_ANY), within.last);
	return hole->after < hole->last;
}

/* Are the values of @instance lost, or may they yet be fetched? */
static bool ranges_miss(const struct segment_list *list, uint64_t instance)
{
	return ranges_reach(list, instance - 1, SEGMENT_DISCARDED) < instance;
}

/*
 * Do the merged ranges in @list have all values of a damaged segment? Unless @is_exact, @damaged is
 * only a part of that segment's range. The node must have the values up to @needed.
 */
bool ranges_replace(const struct segment_list *list, struct span damaged, bool is_exact,
		    uint64_t needed)
{
	for (size_t i = 0; i < list->count; i++) {
		const struct segment_info *r = &list->items[i];

		if (r->kind != SEGMENT_VALUES || r->after > damaged.after || r->last < damaged.last)
			continue;
		return is_exact || !((r->after && ranges_miss(list, r->after)) ||
				     (r->last < needed && ranges_miss(list, r->last + 1)));
	}
	return false;
}

/* Silence is no answer. A marked node may have the values, but cannot give them. */
static bool stocks_are_final(const struct stocks *all)
{
	uint32_t i;

	if (!all->voters || all->voters & ~all->answered)
		return false;
	for_each_index(i, all->answered)
		if (!all->of[i].is_complete || !all->of[i].is_fit)
			return false;
	return true;
}

/* The node kept no values at first, as under release 0.8 or another policy. */
static bool stocks_began_late(const struct stocks *all, uint32_t self, uint64_t after)
{
	uint32_t i;

	for_each_index(i, all->answered)
		if (all->of[i].has_damage)
			return false;
	return ranges_reach(&all->of[self - 1].ranges, 0, SEGMENT_DISCARDED) >= after;
}

/* Get the end of the members' tombstones of @kind that begin @hole, or its start without any. */
static uint64_t stocks_buried(const struct stocks *all, struct span hole, enum segment_kind kind)
{
	uint64_t last = hole.after;
	uint32_t i;

	for_each_index(i, all->answered)
		last = MAX(last, ranges_reach(&all->of[i].ranges, hole.after, kind));
	return MIN(last, hole.last);
}

/* Get the end of the part of @hole in which no range of @kind begins on any node. */
static uint64_t stocks_next(const struct stocks *all, struct span hole, enum segment_kind kind)
{
	uint32_t i;

	for_each_index(i, all->answered)
		hole.last = MIN(hole.last, ranges_next(&all->of[i].ranges, hole.after, kind));
	return hole.last;
}

/* Get the tombstone for the start of @hole, if no node has those values. */
static struct refill_step stocks_find_tombstone(const struct stocks *all, uint32_t self,
						struct span hole)
{
	struct refill_step step = { .sources = 0 };

	for (step.tombstone = SEGMENT_DISCARDED; step.tombstone <= SEGMENT_LOST; step.tombstone++) {
		step.last = stocks_buried(all, hole, step.tombstone);
		if (step.last > hole.after)
			return step;
	}
	step.last = stocks_next(all, hole, SEGMENT_ANY);
	step.tombstone = stocks_began_late(all, self, hole.after) ? SEGMENT_DISCARDED :
								    SEGMENT_LOST;
	return step;
}

/* @hole is one of the node @self, whose stock is in @all. */
struct refill_step stocks_plan(const struct stocks *all, uint32_t self, struct span hole)
{
	struct refill_step step = { .last = hole.last }, burial;
	uint32_t i;

	for_each_index(i, all->answered & ~nodes_only(self))
		if (all->of[i].is_fit &&
		    ranges_reach(&all->of[i].ranges, hole.after, SEGMENT_VALUES) > hole.after)
			step.sources |= 1ull << i;
	if (step.sources)
		return step;
	hole.last = stocks_next(all, hole, SEGMENT_VALUES);
	step.last = hole.last;
	if (!stocks_are_final(all))
		return step;
	burial = stocks_find_tombstone(all, self, hole);
	/* A learner may have the last copy. */
	return burial.tombstone == SEGMENT_LOST && all->members & ~all->answered ? step : burial;
}

/* Has a majority of the voters flushed all @values, and will it keep them? */
bool stocks_have_majority(const struct stocks *all, struct span values)
{
	uint32_t holders = 0, i;

	for_each_index(i, all->answered & all->voters)
		holders += all->of[i].keeps && all->of[i].is_fit &&
			   ranges_reach(&all->of[i].ranges, values.after, SEGMENT_VALUES) >=
			   values.last;
	return 2 * holders > nodes_count(all->voters);
}

/* Get the instance up to which the nodes in @others together have the values above @after. */
static uint64_t stocks_reach(const struct stocks *all, uint64_t others, uint64_t after)
{
	uint64_t before;
	uint32_t i;

	do {
		before = after;
		for_each_index(i, others)
			if (all->of[i].is_fit && !all->of[i].drops)
				after = ranges_reach(&all->of[i].ranges, after, SEGMENT_VALUES);
	} while (after > before);
	return after;
}

/* Get the first instance whose values only @node would go on keeping, 0 = none. */
uint64_t stocks_find_sole(const struct stocks *all, uint32_t node)
{
	const struct segment_list *own = &all->of[node - 1].ranges;
	const uint64_t others = all->answered & ~nodes_only(node);

	for (size_t i = 0; i < own->count && !all->of[node - 1].drops; i++) {
		const struct segment_info *r = &own->items[i];
		const uint64_t reach = stocks_reach(all, others, r->after);

		if (r->kind == SEGMENT_VALUES && reach < r->last)
			return reach + 1;
	}
	return 0;
}
