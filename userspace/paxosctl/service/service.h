/* SPDX-License-Identifier: GPL-2.0 */
/* The service, which runs all groups of a network namespace. */
#ifndef PAXOSCTL_SERVICE_H
#define PAXOSCTL_SERVICE_H

#include <sys/types.h>

#include "config/stored.h"

enum job {
	JOB_CANDIDATE,
	JOB_EXPIRER,
	JOB_HELPER,
	JOB_ACCESS,
	JOB_START,
	JOB_SAVE,
	JOB_STOP,
	JOB_METRICS,
};

/**
 * struct service_options - the arguments of "service run"
 * @priority: priority of the candidates
 * @metrics: where to serve metrics; family 0 = nowhere
 */
struct service_options {
	uint32_t priority;
	struct paxosnl_address metrics;
};

/* The older units that run something of a group. */
#define OLD_GROUP	1u	/* paxos@ */
#define OLD_CANDIDATE	2u	/* paxos-leader@ */
#define OLD_HELPER	4u	/* paxos-snapshot@ */

/* job.c */

int job_run(struct ctl *ctl, enum job job, const char *name, const struct service_options *options);

/* host.c */

bool module_is_loaded(void);
int service_claim(void);
pid_t service_pid(void);
void service_notify(const char *text);
int stored_each(void (*visit)(const char *name, void *data), void *data);
json_t *old_units_read(void);
unsigned int old_units_of(const json_t *units, const char *name, bool stored);
bool service_leaves_alone(const char *name);

/* supervise.c */

int service_supervise(struct ctl *ctl, const struct service_options *options);

/* service.c */

int do_service(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_SERVICE_H */
