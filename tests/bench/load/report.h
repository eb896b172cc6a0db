/* SPDX-License-Identifier: GPL-2.0 */
/* The result of a run, as one line of JSON. */
#ifndef _PAXOS_BENCH_REPORT_H
#define _PAXOS_BENCH_REPORT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/**
 * struct lag - progress of a learner during the run
 * @learned: number of instances that the learner received
 * @behind: number of instances that the learner lacks at the end
 */
struct lag {
	uint64_t learned;
	uint64_t behind;
};

/**
 * struct report - the sizes and results of a run
 * @system: name of the system
 * @nodes: number of nodes
 * @bytes: size of a value
 * @outstanding: number of values in flight
 * @commits: number of values measured
 * @instructions: number of instructions that the whole machine ran during the measurement
 * @elapsed: time of the run in nanoseconds, with idle time
 * @latency: latency of each value (for "floor", of each burst) in ns; report_print() sorts it
 * @n_latency: number of elements in @latency
 * @learner: true if a learner catches up during the run
 * @lag: progress of the learner
 */
struct report {
	const char *system;
	unsigned int nodes;
	unsigned int bytes;
	unsigned int outstanding;
	uint64_t commits;
	uint64_t instructions;
	uint64_t elapsed;
	uint64_t *latency;
	size_t n_latency;
	bool learner;
	struct lag lag;
};

void report_print(struct report *report);

#endif
