// SPDX-License-Identifier: GPL-2.0
/*
 * A histogram of times, so that a long run needs no more memory than a short one. Times below
 * 2 * LATENCY_STEPS have a bucket each. A longer time keeps its eight highest bits.
 */
#include <sys/param.h>

#include "log.h"

void latencies_add(struct latencies *l, uint64_t time)
{
	unsigned int shift = 0;

	while (time >> shift >= 2 * LATENCY_STEPS)
		shift++;
	l->bucket[shift * LATENCY_STEPS + (time >> shift)]++;
	l->count++;
	l->max = MAX(l->max, time);
}

/* Get the time that @percent of all times do not exceed, at most 1 % too high. 0 = no times. */
uint64_t latencies_percentile(const struct latencies *l, unsigned int percent)
{
	const uint64_t rank = howmany(l->count * percent, 100);
	uint64_t i = 0, seen = l->bucket[0], shift;

	while (seen < rank)
		seen += l->bucket[++i];
	shift = MAX(i / LATENCY_STEPS, 1) - 1;
	return MIN(((i - shift * LATENCY_STEPS + 1) << shift) - 1, l->max);
}
