/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of "log append". */
#ifndef PAXOSCTL_APPEND_H
#define PAXOSCTL_APPEND_H

#include "log.h"

/* lineage.c */

/**
 * struct lineage - hashes that tell one log from another; all but @incarnation include the topic
 * @target: of the group's identity, which each recovery changes
 * @origin: of its identity before any recovery, 0 = not known
 * @group: of its id, which stands in for @origin
 * @incarnation: of the node's incarnation
 */
struct lineage {
	uint64_t target;
	uint64_t origin;
	uint64_t group;
	uint64_t incarnation;
};

uint64_t lineage_target(const struct paxosnl_group *g, const char *topic);
int lineage_get(struct ctl *ctl, const struct submit_order *order, struct lineage *l);
bool lineage_is_related(const struct lineage *a, const struct lineage *b);
[[nodiscard]] bool lineage_keeps(struct ctl *ctl, const char *group, const struct lineage *then,
				 const struct lineage *now, uint64_t instance);

/* record.c */

/**
 * struct bulk_record - the numbers in the state file
 * @log: the log that has the lines; its target is 0 if the file is new
 * @applied: number of lines that are known to be applied
 * @read: number of lines that were read, and so may have reached the kernel
 * @hash: hash of the first @read lines
 * @open: 1 if line @read had no newline
 * @session: state of the last session after the first @applied lines. If the client id is 0, no
 *	lines are in flight, and the next run has no session to close.
 * @client: client id of that session, even if no lines are in flight
 * @first: number of lines that were applied before that session
 * @since: those lines are at or below this instance, UINT64_MAX = not known
 * @check: hash of the file's first line; it differs if release 0.2 has written that line last
 */
struct bulk_record {
	struct lineage log;
	uint64_t applied;
	uint64_t read;
	uint64_t hash;
	uint64_t open;
	struct paxosnl_session session;
	uint64_t client;
	uint64_t first;
	uint64_t since;
	uint64_t check;
};

/**
 * struct bulk - a run of "log append"
 * @ctl: the context
 * @order: what to submit
 * @file: the state file; the path is empty if this run has no state file
 * @record: the numbers in the state file
 * @from: the user's word for the first line that the log lacks, 0 = none
 * @submitted: the input fits the state file, so the run has begun to submit
 * @earlier: number of lines that were in the log before this run
 * @doubtful: number of lines whose outcome is not known
 * @too_long: the line that has ended the run because no value can have it, 0 = none
 * @replaced: the log was replaced during this run, and may lack lines
 */
struct bulk {
	struct ctl *ctl;
	struct submit_order order;
	struct position file;
	struct bulk_record record;
	uint64_t from;
	bool submitted;
	uint64_t earlier;
	uint64_t doubtful;
	uint64_t too_long;
	bool replaced;
};

[[nodiscard]] int bulk_open(struct bulk *b);
[[nodiscard]] int bulk_write(struct bulk *b, bool durable);
void bulk_set_applied(struct bulk *b, uint64_t lines, uint64_t since);
[[nodiscard]] int bulk_end(struct bulk *b, int rc);

/* resume.c */

[[nodiscard]] int bulk_resume(struct bulk *b);

/* replay.c */

[[nodiscard]] int bulk_replay(struct bulk *b);

#endif /* PAXOSCTL_APPEND_H */
