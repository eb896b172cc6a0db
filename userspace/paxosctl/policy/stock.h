/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Decisions from the ranges of instances for which the nodes have segments. P22b */
#ifndef PAXOSNL_STOCK_H
#define PAXOSNL_STOCK_H

#include "snapshot/segment.h"

/* In place of an enum segment_kind: segments and tombstones alike. */
#define SEGMENT_ANY	0

/* The instances above @after, up to @last. */
struct span {
	uint64_t after;
	uint64_t last;
};

/**
 * struct stock - what a node has of the kept values
 * @ranges: its segments and tombstones
 * @is_complete: it cannot write further segments from its log, up to the instance that was asked
 * @has_damage: it has set a damaged segment aside
 * @keeps: its policy is "trim auto"
 * @drops: its policy is "trim keep"
 * @is_fit: its log is not in doubt, see source_may_send()
 * @is_marked: it knows of diverged logs
 */
struct stock {
	struct segment_list ranges;
	bool is_complete;
	bool has_damage;
	bool keeps;
	bool drops;
	bool is_fit;
	bool is_marked;
};

/**
 * struct stocks - a survey of the nodes; node N has the index N - 1, and that bit in each set
 * @voters: up or not, and with this node if it votes
 * @members: likewise, with the learners
 * @answered: the nodes with a valid stock, whose log is not known to differ from this node's
 * @of: their stocks
 */
struct stocks {
	uint64_t voters;
	uint64_t members;
	uint64_t answered;
	struct stock of[PAXOS_NODE_MAX];
};

/**
 * struct refill_step - what to do about the start of a hole
 * @last: the step is for the instances up to this one
 * @sources: the nodes that have the first of them
 * @tombstone: the kind of tombstone to write, 0 = none; without @sources too, the hole stays
 */
struct refill_step {
	uint64_t last;
	uint64_t sources;
	enum segment_kind tombstone;
};

void ranges_merge(struct segment_list *list);
uint64_t ranges_reach(const struct segment_list *list, uint64_t after, enum segment_kind kind);
bool ranges_find_hole(const struct segment_list *list, struct span within, struct span *hole);
bool ranges_replace(const struct segment_list *list, struct span damaged, bool is_exact,
		    uint64_t needed);

struct refill_step stocks_plan(const struct stocks *all, uint32_t self, struct span hole);
bool stocks_have_majority(const struct stocks *all, struct span values);
uint64_t stocks_find_sole(const struct stocks *all, uint32_t node);

#endif /* PAXOSNL_STOCK_H */
