/* SPDX-License-Identifier: GPL-2.0 */
/* The trial write before the removal of a voter. */
#ifndef PAXOSCTL_TRIAL_H
#define PAXOSCTL_TRIAL_H

#include "peer/census.h"

/* As &census.trial: no voter has saved the entry, because it has no instance yet. */
#define TRIAL_UNDECIDED	UINT64_MAX

/* The caller sets the first field, and zeroes the rest. */
struct trial {
	const char *name;
	struct paxosnl *nl;	/* submits the entry; NULL until that is needed */
	bool submitted;		/* the kernel has not reported the result yet */
	bool no_room;		/* it has refused the entry, because the log is full */
	uint64_t instance;	/* 0 = the entry is not decided */
};

int trial_watch(struct trial *t, struct census *c, uint32_t node, bool votes);
void trial_end(struct trial *t);

#endif /* PAXOSCTL_TRIAL_H */
