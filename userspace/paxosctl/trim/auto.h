/* SPDX-License-Identifier: GPL-2.0 */
/* The policy "trim auto": the sizes of the entries, and the search for an application. */
#ifndef PAXOSCTL_AUTO_H
#define PAXOSCTL_AUTO_H

#include "snapshot/snapshot.h"

/* The newest entries stay, as many as fill this number of eighths of the log. */
#define AUTO_EIGHTHS	3

/**
 * struct eighths - where the newest eighths of the log's memory begin; zeroed at first
 * @size: bytes of an eighth
 * @read: last instance that was counted
 * @bytes: bytes of the entries after @end[0]
 * @end: last instances of the newest complete eighths, the newest first; 0 = none
 */
struct eighths {
	uint64_t size;
	uint64_t read;
	uint64_t bytes;
	uint64_t end[AUTO_EIGHTHS + 1];
};

/**
 * struct search - the members that a search for an application may skip; zeroed at first
 * @knows: this node knows of an application
 * @settled: if so, the members that it has told; else those that have promised to tell it
 * @prefix: the promises count while this is the decided prefix
 * @until: and until this time
 */
struct search {
	bool knows;
	uint64_t settled;
	uint64_t prefix;
	uint64_t until;
};

uint64_t auto_cost(uint32_t length);
uint64_t auto_unkept(struct eighths *e, const struct store *st);
uint32_t auto_find_application(struct store *st);
bool auto_search(struct search *search, struct store *st, bool idle);

#endif /* PAXOSCTL_AUTO_H */
