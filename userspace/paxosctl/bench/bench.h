/* SPDX-License-Identifier: GPL-2.0 */
/* Declarations that the files of "paxosctl bench" share. Times are in microseconds. */
#ifndef PAXOSCTL_BENCH_H
#define PAXOSCTL_BENCH_H

#include "driver/writer.h"
#include "latency.h"
#include "logic/kept.h"
#include "observe.h"
#include "schedule.h"

struct bench;

/* A kind of request. The requests end in the order in which they were added. */
struct workload {
	const char *doing;
	const char *unit;
	/* Returns an exit code. */
	int (*prepare)(struct bench *b);
	/* Get the number of further requests that may be added now. It may stop the run. */
	uint64_t (*room)(struct bench *b);
	/* Add the request with the index &bench.added. */
	void (*add)(struct bench *b);
	/* Pass new requests to the kernel, and report results. */
	void (*step)(struct bench *b);
	/* Get the time of the next step, and a descriptor that calls for an earlier one. */
	uint64_t (*wake)(const struct bench *b, int *fd);
};

struct bench_values {
	struct writer writer;
	bool was_paused;	/* the writer's pause has kept further values out */
	bool trims;		/* the log has a trim policy, and may have its helper */
	uint64_t trim;		/* the trim point before the run */
	uint64_t full_since;	/* since when the log has had no room, 0 = it has room */
	uint64_t refused;	/* values that the module had not taken after the last step */
	uint64_t refused_at;	/* the start of that step */
};

struct bench_reads {
	uint64_t covered;	/* number of reads that have a barrier */
	uint64_t begun;		/* the number of the last barrier */
	uint64_t reached;	/* the number of the last barrier that was reached */
	uint64_t cookie;	/* plus a barrier's number, if the module has no channel for it */
	struct {
		uint64_t barrier;
		uint64_t deadline;
	} read[PAXOSNL_IN_FLIGHT];
};

struct bench {
	struct ctl *ctl;
	const char *group;
	const struct workload *load;
	uint64_t size;		/* bytes of each value */
	uint32_t in_flight;	/* most requests that wait for their results */
	uint64_t count;		/* most requests of the run */
	uint32_t timeout;	/* ms */
	bool force;

	struct schedule schedule;	/* rate 0 = a request is due as soon as it has room */
	int timer;		/* wakes the bench for the schedule */
	uint64_t began;
	uint64_t ended;
	uint64_t deadline;	/* no request is added after this time */
	bool blocked;		/* the last look found no room for a request */
	uint64_t room_since;	/* the end of the last wait for room */
	uint64_t added;
	uint64_t due_at[PAXOSNL_IN_FLIGHT];	/* of each request in flight */
	struct bench_values values;
	struct bench_reads reads;

	struct latencies latencies;	/* from the due time to the result */
	uint64_t queued;	/* the sum of the waits of due requests until they had room */
	uint64_t held;		/* the sum for &figures.held */
	uint64_t late;		/* the sum for &figures.late */
	struct observer observer;
	const char *stopped;	/* why no further request is added, NULL = the run goes on */
	int status;		/* the exit code for the first request that has failed */
	char why[400];		/* the reason for it */
};

extern const struct workload workload_values;
extern const struct workload workload_reads;

/* bench.c */

int do_bench(struct ctl *ctl, int argc, char **argv);

/* run.c */

void bench_succeed(struct bench *b);
void bench_fail(struct bench *b, int status, const char *why);
void bench_run(struct bench *b, uint32_t time);

/* output.c */

void bench_print(const struct bench *b, const struct figures *f);

#endif /* PAXOSCTL_BENCH_H */
