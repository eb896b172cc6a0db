/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The helper's summary of a node's kept values, for writers and health: spec/storage.rst. */
#ifndef PAXOSNL_SUMMARY_H
#define PAXOSNL_SUMMARY_H

#include "maintenance/limit.h"
#include "paxosnl.h"

#define SUMMARY_TEXT	448

/**
 * struct kept_summary - the content of the file; sizes are in bytes
 * @check: SipHash-2-4 of the other fields, with a key of zeros
 * @group: id of the group
 * @node: id of the node
 * @setting: its kept-size, 0 = the trim policy keeps no values
 * @limit: see limit_of()
 * @bytes: the disk space that its segments take
 * @oldest: it has discarded the values below this instance
 * @advised: "log trim" up to this instance leaves less than half of @limit, 0 = there is no segment
 * @missing: first instance of the first hole, 0 = none
 * @lost: last instance of the last range whose values are lost, 0 = none
 * @full: the voters that are known to have no room, bit N - 1 for node N
 * @has_values: the group has had values to keep
 * @verdict: enum limit_verdict. With LIMIT_OPEN, the file ends before this field.
 * @covered: topics_key() of the registered application's topic, 0 = none
 */
struct kept_summary {
	uint64_t check;
	uint32_t group;
	uint32_t node;
	uint64_t setting;
	uint64_t limit;
	uint64_t bytes;
	uint64_t oldest;
	uint64_t advised;
	uint64_t missing;
	uint64_t lost;
	uint64_t full;
	uint64_t has_values;
	uint64_t verdict;
	uint64_t covered;
};

/* These two return a negative errno without a text. */
int summary_create(const char *group);
[[nodiscard]] int summary_write(int fd, const struct kept_summary *s);

bool summary_read(const struct paxosnl *nl, const struct paxosnl_group *g, struct kept_summary *s);
void summary_read_refusal(const struct paxosnl *nl, const char *group, struct kept_summary *s);
void summary_await_room(const struct paxosnl *nl, const char *group);
const char *summary_cause(const struct kept_summary *s, char text[SUMMARY_TEXT]);
const char *summary_remedy(const struct kept_summary *s, const char *group,
			   char text[SUMMARY_TEXT]);

#endif /* PAXOSNL_SUMMARY_H */
