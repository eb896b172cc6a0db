/* SPDX-License-Identifier: GPL-2.0 */
/* Finds the segments that "backup save" needs. */
#ifndef PAXOSCTL_BACKUP_GATHER_H
#define PAXOSCTL_BACKUP_GATHER_H

#include "range.h"

/**
 * struct gather - the node's kept values; zeroed = none are needed
 * @all: the node's segments
 * @list: their list
 * @ranges: the plan of the backup, which points into @list
 */
struct gather {
	struct segments all;
	struct segment_list list;
	struct ranges ranges;
};

[[nodiscard]] int gather_plan(struct gather *g, struct store *st, struct snapshot *sessions,
			      uint64_t start, uint64_t deadline);
[[nodiscard]] int gather_open(struct gather *g, const struct range *r, struct snapshot *s);
void gather_close(struct gather *g);

#endif /* PAXOSCTL_BACKUP_GATHER_H */
