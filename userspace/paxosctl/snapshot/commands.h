/* SPDX-License-Identifier: GPL-2.0 */
/* The commands for snapshots, and what higher folders ask of them. */
#ifndef PAXOSCTL_COMMANDS_H
#define PAXOSCTL_COMMANDS_H

#include "snapshot/snapshot.h"
#include "util/paxosctl.h"

/* snapshot.c */

int do_snapshot(struct ctl *ctl, int argc, char **argv);
bool snapshot_is_damaged(const struct store *st);
bool snapshot_is_missing(struct ctl *ctl, const char *name);
int snapshot_cover(struct ctl *ctl, const char *name, uint64_t to);

/* lost.c */

int snapshot_catch_up(struct ctl *ctl, const char *name);

/* demand.c */

bool demand_service(struct snapshot *s, char name[PAXOSNL_NAME_MAX + 1]);
bool demand_is_possible(struct store *st, char name[PAXOSNL_NAME_MAX + 1]);
int demand_state(struct store *st, uint64_t least, const char *service, bool keeps);

/* helper.c */

int helper_run(struct ctl *ctl, int argc, char **argv);
struct store;
int helper_probe(const struct store *st);
bool helper_is_missing(struct ctl *ctl, const char *name);

#endif /* PAXOSCTL_COMMANDS_H */
