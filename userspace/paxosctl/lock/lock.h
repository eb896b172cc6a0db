/* SPDX-License-Identifier: GPL-2.0 */
/* The commands for locks and elections. */
#ifndef PAXOSCTL_LOCK_H
#define PAXOSCTL_LOCK_H

#include "util/paxosctl.h"

/* guard.c */

/* Not an exit code: the guard has ended the command, because the lock was not renewed. */
#define GUARD_LOST	(-1)

/**
 * struct guard - the process that watches a command
 * @pid: its id
 * @fd: becomes readable when the command has ended
 * @until: the lock's expiry time, as it was last sent to the guard
 * @terminate: guard_tell() has told the guard to end the command
 */
struct guard {
	pid_t pid;
	int fd;
	uint64_t until;
	bool terminate;
};

int guard_check(void);
int guard_start(struct guard *g, char **argv, uint64_t until, uint32_t ttl);
void guard_tell(struct guard *g, uint64_t until, bool terminate);
int guard_finish(struct guard *g);

/* lock.c */

void claim_print(struct print *p, const struct paxosnl_claim *claim);
int do_lock(struct ctl *ctl, int argc, char **argv);
int do_election(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_LOCK_H */
