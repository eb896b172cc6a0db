/* SPDX-License-Identifier: GPL-2.0 */
/* Histograms of durations, for operators. The protocol does not use them. */
#ifndef _PAXOS_CORE_HISTOGRAM_H
#define _PAXOS_CORE_HISTOGRAM_H

#include "port.h"

#define PAXOS_HISTOGRAM_FIRST	16	/* limit of the first bucket in microseconds */
#define PAXOS_HISTOGRAM_BUCKETS	22	/* each doubles the limit, and the last has none */

struct paxos_histogram {
	u64 sum;	/* in microseconds; nanoseconds could wrap within days */
	u64 count[PAXOS_HISTOGRAM_BUCKETS];
};

static inline void paxos_histogram_add(struct paxos_histogram *h, u64 ns)
{
	const u64 us = div_u64(ns, 1000);
	const unsigned int bucket = (unsigned int)fls64(us / PAXOS_HISTOGRAM_FIRST);

	h->sum += us;
	h->count[min(bucket, PAXOS_HISTOGRAM_BUCKETS - 1U)]++;
}

#endif
