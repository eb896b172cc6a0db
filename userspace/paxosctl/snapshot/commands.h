/* SPDX-License-Identifier: GPL-2.0 */
/* The commands for snapshots, and what higher folders ask of them. */
#ifndef PAXOSCTL_COMMANDS_H
#define PAXOSCTL_COMMANDS_H

#include "peer/transfer.h"

/* snapshot.c */

int do_snapshot(struct ctl *ctl, int argc, char **argv);

/* retire.c */

int retire_run(struct ctl *ctl, int argc, char **argv);

/* answer.c */

int answer_member(struct transfer *t, struct store *st, const struct transfer_hello *hello);

/* offer.c */

void offer_snapshot(struct store *st, uint64_t least, bool state, struct snapshot *s);
void offer_start(struct store *st, uint64_t log_size, struct snapshot *s);

/* helper.c */

int helper_run(struct ctl *ctl, int argc, char **argv);
int helper_probe(const struct store *st);
bool helper_is_missing(struct ctl *ctl, const char *name);

#endif /* PAXOSCTL_COMMANDS_H */
