/* SPDX-License-Identifier: GPL-2.0 */
/* A histogram of times. */
#ifndef PAXOSCTL_LATENCY_H
#define PAXOSCTL_LATENCY_H

#include <stdint.h>

#define LATENCY_STEPS	128	/* buckets for each power of two */
#define LATENCY_ROWS	8

struct latencies {
	uint64_t count;
	uint64_t sum;
	uint64_t min;
	uint64_t max;
	uint64_t bucket[58 * LATENCY_STEPS];	/* see latency.c */
};

/* The number of times that are below a limit, and in no earlier row. */
struct latency_row {
	uint64_t below;
	uint64_t count;
};

void latencies_add(struct latencies *l, uint64_t time);
uint64_t latencies_quantile(const struct latencies *l, unsigned int per_mille);
unsigned int latencies_rows(const struct latencies *l, struct latency_row row[LATENCY_ROWS]);

#endif /* PAXOSCTL_LATENCY_H */
