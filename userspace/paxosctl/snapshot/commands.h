/* SPDX-License-Identifier: GPL-2.0 */
/* The commands for snapshots. */
#ifndef PAXOSCTL_COMMANDS_H
#define PAXOSCTL_COMMANDS_H

#include "peer/transfer.h"

/* snapshot.c */

int do_snapshot(struct ctl *ctl, int argc, char **argv);

/* retire.c */

int retire_run(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_COMMANDS_H */
