/* SPDX-License-Identifier: GPL-2.0 */
/* The helper of a node, as higher folders see it. */
#ifndef PAXOSCTL_RUN_H
#define PAXOSCTL_RUN_H

#include "peer/transfer.h"
#include "policy/rebuild.h"

/*
 * Lowest value for "idle", in ms. For one second after a client has used its session, the client
 * assumes that the session has not expired. So "idle" must be longer than that.
 */
#define HELPER_IDLE_MIN	2000

/* The arguments of "snapshot run"; 0 = the default. */
struct helper_options {
	uint32_t idle;
	uint32_t share;
	uint64_t kept_size;
};

int helper_serve(struct ctl *ctl, const char *name, const struct helper_options *options);
int helper_run(struct ctl *ctl, int argc, char **argv);
int helper_probe(const struct store *st);
bool helper_is_missing(struct ctl *ctl, const char *name);
const char *helper_why(const struct rebuild_status *status);

int answer_member(struct transfer *t, struct store *st, const struct transfer_hello *hello);
int answer_room(struct transfer *t);
void offer_snapshot(struct store *st, uint64_t least, bool state, struct snapshot *s);
void offer_start(struct store *st, uint64_t log_size, struct snapshot *s);

#endif /* PAXOSCTL_RUN_H */
