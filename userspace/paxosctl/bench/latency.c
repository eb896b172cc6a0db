// SPDX-License-Identifier: GPL-2.0
/*
 * A histogram of times, so that a long run needs no more memory than a short one. Times below
 * 2 * LATENCY_STEPS have a bucket each. A longer time keeps its eight highest bits.
 */
#include <sys/param.h>

#include "latency.h"

static uint64_t bucket_of(uint64_t time)
{
	unsigned int shift = 0;

	while (time >> shift >= 2 * LATENCY_STEPS)
		shift++;
	return shift * LATENCY_STEPS + (time >> shift);
}

void latencies_add(struct latencies *l, uint64_t time)
{
	l->bucket[bucket_of(time)]++;
	l->min = l->count ? MIN(l->min, time) : time;
	l->max = MAX(l->max, time);
	l->sum += time;
	l->count++;
}

/* Get the time that @per_mille of all times do not exceed, at most 1 % too high. 0 = no times. */
uint64_t latencies_quantile(const struct latencies *l, unsigned int per_mille)
{
	const uint64_t rank = howmany(l->count * per_mille, 1000);
	uint64_t i = 0, seen = l->bucket[0], shift;

	while (seen < rank)
		seen += l->bucket[++i];
	shift = MAX(i / LATENCY_STEPS, 1) - 1;
	return MIN(((i - shift * LATENCY_STEPS + 1) << shift) - 1, l->max);
}

static unsigned int bits_of(uint64_t time)
{
	return time ? 64u - (unsigned int)__builtin_clzll(time) : 0;
}

/* Sum all times, which must be below 2^48, into rows. Returns the number of rows. */
unsigned int latencies_rows(const struct latencies *l, struct latency_row row[LATENCY_ROWS])
{
	const unsigned int first = bits_of(l->min), span = bits_of(l->max) - first;
	const unsigned int step = howmany(span, LATENCY_ROWS - 1);
	uint64_t i = 0, seen = 0;
	unsigned int n;

	for (n = 0; seen < l->count; n++) {
		/* A power of two begins a bucket, so the counts are exact. */
		row[n] = (struct latency_row){ 1ULL << (first + n * step) };
		for (; i < bucket_of(row[n].below); i++)
			row[n].count += l->bucket[i];
		seen += row[n].count;
	}
	return n;
}
