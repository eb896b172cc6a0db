/* SPDX-License-Identifier: GPL-2.0 */
/* Collects the figures of a run that the bench does not measure itself. */
#ifndef PAXOSCTL_OBSERVE_H
#define PAXOSCTL_OBSERVE_H

#include "explain.h"
#include "util/paxosctl.h"

#define TRIP_SAMPLES	64

/* Sums that only rise. Each may be UNMEASURED. */
struct totals {
	uint64_t commits;
	uint64_t commit_time;
	uint64_t writes;
	uint64_t write_time;
	uint64_t fast_decided;
	uint64_t repairs;
	uint64_t cpu_wait;
	struct flush_histogram flushes;
};

/* The round trips to one member, in microseconds. */
struct trips {
	bool known;		/* the module has told @last */
	uint32_t last;
	uint64_t count;		/* of the new ones in this run */
	uint32_t sample[TRIP_SAMPLES];	/* a random choice of them */
};

struct observer {
	struct paxosnl *nl;
	const char *group;
	struct paxosnl *events;	/* NULL = the elections are not known */
	uint32_t leader;	/* 0 = none */
	uint64_t ballot;	/* of the last leader */
	uint64_t elections;
	uint64_t looked_at;	/* see nl_now() */
	struct totals before;
	bool has_traffic;	/* the module has told @traffic */
	struct traffic traffic;	/* before the run */
	struct trips trips[PAXOS_NODE_MAX];
};

/* observe.c */

void observer_begin(struct observer *o, struct paxosnl *nl, const char *group);
void observer_look(struct observer *o, bool idle);
void observer_report(struct observer *o, struct figures *f);
void observer_close(struct observer *o);

/* hosts.c */

void bench_ask_hosts(const char *group, struct figures *f);

#endif /* PAXOSCTL_OBSERVE_H */
