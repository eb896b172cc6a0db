/* SPDX-License-Identifier: GPL-2.0 */
/* Lets the log decide which host gets a new node id. */
#ifndef PAXOSCTL_INVITATION_H
#define PAXOSCTL_INVITATION_H

#include "util/paxosctl.h"

/* A point in the log at which no change of the voters is pending. */
struct invitation_start {
	uint64_t prefix;
	uint64_t voters;	/* bit N - 1 for node N */
};

/* The reading of the entries after such a point. */
struct invitation {
	uint32_t node;
	uint64_t voters;	/* those of the latest membership */
	uint64_t least_base;	/* a change with a lower base has no effect */
	struct paxosnl_address first;	/* of the first host invited as @node, family 0 = none */
	bool has_gap;		/* entries before that one were trimmed */
};

/* Take the next entry of the log. This does no I/O. */
void invitation_add_entry(struct invitation *in, const struct paxosnl_entry *entry);

/* The functions below return exit codes, and give up at the time @end, see now_ms(). */

/* Learn of the earlier invitations. Choose an id only afterwards. */
int invitation_begin(struct ctl *ctl, const char *name, uint64_t end,
		     struct invitation_start *start);

/* Announce @member as a learner. Unless @won is set, its id has gone to another host. */
[[nodiscard]] int invitation_record(struct ctl *ctl, const struct invitation_start *start,
				    const struct paxosnl_member *member, uint64_t end, bool *won);

#endif /* PAXOSCTL_INVITATION_H */
