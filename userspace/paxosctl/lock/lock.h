/* SPDX-License-Identifier: GPL-2.0 */
/* The commands for locks and elections. */
#ifndef PAXOSCTL_LOCK_H
#define PAXOSCTL_LOCK_H

#include "util/paxosctl.h"

/* lock.c */

int do_lock(struct ctl *ctl, int argc, char **argv);
int do_election(struct ctl *ctl, int argc, char **argv);

/* show.c */

void claim_print(struct print *p, const struct paxosnl_claim *claim);

#endif /* PAXOSCTL_LOCK_H */
