/* SPDX-License-Identifier: GPL-2.0 */
/* The helper of a node, as higher folders see it. */
#ifndef PAXOSCTL_RUN_H
#define PAXOSCTL_RUN_H

#include "peer/transfer.h"
#include "policy/rebuild.h"

int helper_run(struct ctl *ctl, int argc, char **argv);
int helper_probe(const struct store *st);
bool helper_is_missing(struct ctl *ctl, const char *name);
const char *helper_why(const struct rebuild_status *status);

void marker_update(const struct store *st);
bool marker_exists(const char *name, uint32_t node);

int answer_member(struct transfer *t, struct store *st, const struct transfer_hello *hello);
void offer_snapshot(struct store *st, uint64_t least, bool state, struct snapshot *s);
void offer_start(struct store *st, uint64_t log_size, struct snapshot *s);

#endif /* PAXOSCTL_RUN_H */
