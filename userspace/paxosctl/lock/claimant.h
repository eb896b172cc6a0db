/* SPDX-License-Identifier: GPL-2.0 */
/* The state that the commands for locks and elections share. */
#ifndef PAXOSCTL_CLAIMANT_H
#define PAXOSCTL_CLAIMANT_H

#include "lock.h"

#define SILENCE		5000	/* ms without an answer, after which the user is told */

/**
 * struct claimant - one "paxosctl lock" or "paxosctl election" command
 * @ctl: the context
 * @election: true for "paxosctl election", false for "paxosctl lock"
 * @group: name of the group
 * @name: name of the lock or the election, NULL = all
 * @log: the library's handle for the group's log
 */
struct claimant {
	struct ctl *ctl;
	bool election;
	const char *group;
	const char *name;
	struct paxosnl_log *log;
};

/* lock.c */

const char *claimant_noun(const struct claimant *c);
int claimant_fail(const struct claimant *c, enum paxosnl_status status);
int claimant_open(struct claimant *c);
bool claimant_is_removed(struct claimant *c);
int claimant_names(struct claimant *c, int *argc, char ***argv, bool required);

/* run.c */

int lock_run(struct ctl *ctl, int argc, char **argv);
int election_run(struct ctl *ctl, int argc, char **argv);

/* show.c */

int lock_show(struct ctl *ctl, int argc, char **argv);
int election_show(struct ctl *ctl, int argc, char **argv);
int election_watch(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_CLAIMANT_H */
