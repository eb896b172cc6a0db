/* SPDX-License-Identifier: GPL-2.0 */
/* The service, which runs all groups of a network namespace. */
#ifndef PAXOSCTL_SERVICE_H
#define PAXOSCTL_SERVICE_H

#include "config/host.h"
#include "config/options.h"
#include "util/report.h"

enum job {
	JOB_CANDIDATE,
	JOB_EXPIRER,
	JOB_HELPER,
	JOB_ACCESS,
	JOB_HEALTH,
	JOB_START,
	JOB_SAVE,
	JOB_STOP,
	JOB_METRICS,
};

/**
 * struct service_options - the arguments of "service run"
 * @priority: priority of the candidates
 * @no_placement: they neither give nor get the lead for a better place
 * @kept_size: for the groups whose options lack it, 0 = the default; only a sandbox sets it
 * @metrics: the address at which to serve metrics, or NULL
 */
struct service_options {
	uint32_t priority;
	bool no_placement;
	uint64_t kept_size;
	const char *metrics;
};

/* An exit code of JOB_START: a mount or a device is missing, and an event will tell of it. */
#define EXIT_NO_DISK	75

/* disks.c */

/**
 * struct disks - a watch on the host's disks
 * @mounts: has POLLPRI after a mount
 * @devices: readable after a change of a device
 */
struct disks {
	int mounts;
	int devices;
};

void disks_watch(struct disks *d);
bool disks_have_changed(const struct disks *d);
void disks_close(const struct disks *d);
[[nodiscard]] int disks_require(const char *path);
[[nodiscard]] int disks_probe(const char *name);
[[nodiscard]] int disks_order(const char *name);

/* files.c */

/**
 * struct files - a watch on the stored groups
 * @fd: readable after a change, -1 = none
 */
struct files {
	int fd;
};

bool files_watch(struct files *f);
bool files_have_changed(const struct files *f);
void files_close(struct files *f);

/* job.c */

enum trouble job_trouble(enum job job);
int job_run(struct ctl *ctl, enum job job, const char *name, const struct service_options *options);

/* supervise.c */

int service_supervise(struct ctl *ctl, const struct service_options *options);

/* service.c */

int do_service(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_SERVICE_H */
