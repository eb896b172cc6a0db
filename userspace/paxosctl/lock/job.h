/* SPDX-License-Identifier: GPL-2.0 */
/* A job is the command of "lock run" with all of its descendants. */
#ifndef PAXOSCTL_JOB_H
#define PAXOSCTL_JOB_H

#include <stddef.h>
#include <sys/types.h>

#include "schedule.h"

/* A set of processes. */
struct pids {
	pid_t *at;
	size_t count;
};

bool pids_has(const struct pids *set, pid_t pid);
void pids_add(struct pids *set, pid_t pid);
void pids_free(struct pids *set);

[[nodiscard]] int job_check(void);
[[nodiscard]] int job_confine(void);
struct pids job_list(enum job_scope scope, pid_t except);
bool job_is_empty(pid_t except);
void job_kill(void (*refused)(pid_t pid, void *data), void *data);

#endif /* PAXOSCTL_JOB_H */
