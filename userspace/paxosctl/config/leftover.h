/* SPDX-License-Identifier: GPL-2.0 */
/* The remains of a killed "backup restore" or "cluster join". Callers hold stored_lock(). */
#ifndef PAXOSCTL_LEFTOVER_H
#define PAXOSCTL_LEFTOVER_H

#include "stored.h"

/* Suffixes for leftover_path(). */
#define LEFTOVER_JOURNAL	""		/* the journal in its default place */
#define LEFTOVER_DRAFT		".restore"	/* its other name until it has a configuration */
#define LEFTOVER_STORING	".storing"	/* a join is storing a key and its configuration */
#define LEFTOVER_UNTRIED	".untried"	/* names a key that no member has accepted yet */

const char *leftover_path(const char *name, const char *suffix, char path[PATH_MAX]);
const char *leftover_probe(const char *name, char probe[PAXOS_NAME_MAX + 1]);

/* Call this before a node starts, and before a command judges what the host has of the group. */
int leftover_clear(struct ctl *ctl, const char *name);

#endif /* PAXOSCTL_LEFTOVER_H */
