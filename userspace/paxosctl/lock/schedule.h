/* SPDX-License-Identifier: GPL-2.0 */
/* When the processes of a job get SIGTERM and SIGKILL. No I/O, and no clock. Times are in ms. */
#ifndef PAXOSCTL_SCHEDULE_H
#define PAXOSCTL_SCHEDULE_H

#include <stdbool.h>
#include <stdint.h>

#define SCHEDULE_LINGER	1000	/* processes that outlive the command may exit by themselves */
#define SCHEDULE_DRAIN	60000	/* the same for filters, if the command has exited normally */
#define SCHEDULE_REPEAT	100	/* interval of SIGKILL, because a process may fork meanwhile */

/*
 * A filter reads a pipe that the job has made, like "tee" in "exec > >(tee log)", or descends from
 * such a process. All other processes are workers.
 */
enum job_scope {
	JOB_NONE,
	JOB_WORKERS,
	JOB_ALL,
};

/**
 * struct schedule - what has happened to a job and to its lock
 * @ttl: time to live of the lock
 * @until: time at which the lock expires, 0 = it is lost
 * @late: the lock was not renewed in time, so the job has to end
 * @stopped_at: time at which a SIGTERM for the tool was passed on, 0 = none
 * @stop_spread: that SIGTERM has been extended to the command's descendants
 * @ended_at: time at which the command ended, 0 = it runs
 * @drains: the command has exited normally, so filters get more time
 * @terminated: the processes for which SIGTERM has been due
 */
struct schedule {
	uint32_t ttl;
	uint64_t until;
	bool late;
	uint64_t stopped_at;
	bool stop_spread;
	uint64_t ended_at;
	bool drains;
	enum job_scope terminated;
};

/**
 * struct schedule_step - what is due
 * @lost: the lock is about to expire, so kill the job; the other fields do not matter
 * @spread_stop: send SIGTERM to the processes that the job had at &schedule.stopped_at
 * @terminate: send SIGTERM to these processes
 * @kill: send SIGKILL to these processes
 * @wake: time of the next step
 */
struct schedule_step {
	bool lost;
	bool spread_stop;
	enum job_scope terminate;
	enum job_scope kill;
	uint64_t wake;
};

void schedule_renew(struct schedule *s, uint64_t until);
void schedule_end(struct schedule *s, uint64_t now, bool exited);
struct schedule_step schedule_step(struct schedule *s, uint64_t now);

#endif /* PAXOSCTL_SCHEDULE_H */
