/* SPDX-License-Identifier: GPL-2.0 */
/* A group as "cluster status" sees it. Node N has the index N - 1, and that bit. */
#ifndef PAXOSCTL_OVERVIEW_H
#define PAXOSCTL_OVERVIEW_H

#include "peer/status.h"
#include "policy/margin.h"

#define NOT_KNOWN	UINT64_MAX

enum copy { COPY_NOT_KNOWN, COPY_NO_APPLICATION, COPY_NO, COPY_YES };

struct row {
	struct paxosnl_address address;
	const char *role;
	uint64_t round_trip;	/* microseconds from this host, or NOT_KNOWN */
	uint64_t behind;	/* instances, or NOT_KNOWN */
	enum copy copy;
	struct status *status;	/* NULL = the host has not told it */
	int error;		/* why not, a negative errno */
	char module[VERSION_MAX];	/* version of its module, empty = not known */
};

struct overview {
	const char *name;
	uint32_t self;		/* index of this host, 0 if it does not run the group */
	uint64_t nodes;		/* those in the table, none if it does not run the group */
	struct margin margin;	/* without voters if it is not known */
	struct row row[PAXOS_NODE_MAX];
};

/* Returns an exit code, EXIT_REFUSED if a host has a fault. */
int overview_print(struct ctl *ctl, const struct overview *o);

#endif /* PAXOSCTL_OVERVIEW_H */
