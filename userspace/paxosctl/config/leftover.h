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

/**
 * struct leftover_guard - undoes a step of a command that is killed
 * @process: the process that does so, negative = none
 * @ends: the pipe whose closing wakes that process
 */
struct leftover_guard {
	pid_t process;
	int ends[2];
};

/* Always call leftover_end_guard() afterwards. With @undoes, it waits until @undo has run. */
int leftover_begin_guard(struct leftover_guard *g, int (*undo)(const void *data), const void *data);
void leftover_end_guard(struct leftover_guard *g, bool undoes);

/**
 * struct leftover_probe - a volatile learner that asks the members in the place of this host's node
 * @name: name of its group in the kernel
 * @guard: deletes it
 */
struct leftover_probe {
	char name[PAXOS_NAME_MAX + 1];
	struct leftover_guard guard;
};

/* Always call leftover_end_probe() after leftover_begin_probe(). Adding changes @spec. */
int leftover_begin_probe(struct leftover_probe *p, const char *name);
int leftover_add_probe(struct ctl *ctl, const struct leftover_probe *p, struct group_spec *spec,
		       const struct paxosnl_member members[PAXOS_NODE_MAX]);
void leftover_end_probe(struct leftover_probe *p);

/* Call this before a node starts, and before a command judges what the host has of the group. */
[[nodiscard]] int leftover_clear(struct ctl *ctl, const char *name);

#endif /* PAXOSCTL_LEFTOVER_H */
