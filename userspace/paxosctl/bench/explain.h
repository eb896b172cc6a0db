/* SPDX-License-Identifier: GPL-2.0 */
/* Where the time of a run has gone. All times are in microseconds. */
#ifndef PAXOSCTL_EXPLAIN_H
#define PAXOSCTL_EXPLAIN_H

#include <stdbool.h>
#include <stdint.h>

#include <linux/paxos.h>

#define UNMEASURED	UINT64_MAX

/* Another voter, as this host sees it. */
struct voter_figures {
	bool votes;
	bool trip_is_old;	/* the module has hardly measured @trip during the run */
	bool no_journal;
	uint64_t trip;		/* the round trip from this host, or UNMEASURED */
	uint64_t idle_trip;	/* that of short packets after the run, 0 = not known */
	uint64_t last_write;	/* to its journal, exact to a millisecond, or UNMEASURED */
};

#define FLUSH_BUCKETS	32

/* The writes to this host's journal, by their length. Each bucket doubles the limit. */
struct flush_histogram {
	uint64_t limit;		/* of the first bucket */
	uint64_t count[FLUSH_BUCKETS];
};

/* The figures of a run. */
struct figures {
	/* The bench measures these itself. */
	bool reads;
	bool paced;		/* requests come due at a rate, also during a stall */
	bool real_time;		/* the bench runs with a real-time priority */
	uint64_t size;		/* bytes of each value, 0 for reads */
	uint64_t requests;	/* at least 1 */
	uint64_t time;		/* the length of the run */
	uint64_t fastest;
	uint64_t mean;
	uint64_t median;
	uint64_t p99;
	uint64_t p999;
	uint64_t slowest;
	uint64_t queued;	/* the mean wait of a due request for room */
	uint64_t held;		/* the part of @queued in which the module had no room */
	uint64_t late;		/* the mean further wait until the bench has made the request */

	/* The group at the end of the run. */
	uint32_t node;
	uint32_t leader;	/* 0 = none */
	uint32_t quorum;	/* voters that must answer a request */
	bool learner;
	bool votes;
	bool fast;		/* fast rounds have decided most values */
	bool sandbox;
	struct voter_figures voter[PAXOS_NODE_MAX];	/* node N has the index N - 1 */

	/* Each of these may be UNMEASURED. */
	uint64_t commits;	/* values of all programs at this host */
	uint64_t commit;	/* their mean time in the module */
	uint64_t flush;		/* the mean write to this host's journal, 0 = it has none */
	uint64_t flushing;	/* the sum of these writes */
	uint64_t cpu_wait;	/* the sum of the times that the bench has waited for a CPU */
	uint64_t repairs;
	uint64_t elections;

	uint64_t unconfirmed;	/* the repairs for which no datagram is known to be missing */
	struct flush_histogram flushes;
};

/* The module's counters that show whether datagrams are missing. */
enum traffic_counter {
	OUT_HEARTBEAT,
	IN_HEARTBEAT,
	OUT_BARRIER,
	IN_BARRIER,
	IN_SUBMIT,
	OUT_LEARN,
	OUT_FETCH,
	DROP_STALE,
	DROP_DUPLICATE,
	TRAFFIC_COUNTERS,
};

/* The messages of this node in a run. */
struct traffic {
	uint64_t count[TRAFFIC_COUNTERS];
	uint64_t heartbeat;	/* the time between two heartbeats */
	bool has_absent_voter;	/* another voter is silent, or does not vote */
	bool has_learner;
};

/* The round trip and the flush that no request can avoid. Each may be UNMEASURED. */
struct floor {
	uint64_t trip;
	uint64_t flush;
	uint32_t trip_to;	/* a node */
	uint32_t flush_at;	/* a node */
	bool goes_on;		/* the leader then needs a round trip that this host cannot see */
};

enum part { PART_NETWORK, PART_DISK, PART_MODULE, PART_WAKING, PART_QUEUE, PARTS };

/* The known parts and @rest add up to the mean. */
struct division {
	struct floor floor;
	uint64_t part[PARTS];	/* or UNMEASURED */
	uint64_t rest;		/* the sum of the UNMEASURED parts */
};

enum bench_verdict {
	VERDICT_NONE,
	VERDICT_NETWORK,
	VERDICT_DISK,
	VERDICT_LOSS,
	VERDICT_ELECTION,
	VERDICT_LOAD,
	VERDICT_MODULE,
	VERDICT_BUSY_HOST,
	VERDICT_BUSY_REAL_TIME,	/* a real-time priority has not helped */
	VERDICT_WAKING,
	VERDICT_QUEUE,
	VERDICT_SANDBOX,
	VERDICT_NOT_KNOWN,
	VERDICT_DISK_STALLS,
	VERDICT_STALLS,		/* of a host or a disk that this host cannot name */
	VERDICT_LONG_VALUES,	/* they take their time, on a link or on a CPU */
	VERDICT_DISTANCE_OR_WIDTH,
};

static inline uint64_t measured_or_0(uint64_t figure)
{
	return figure == UNMEASURED ? 0 : figure;
}

/* Get the sum of what is known of the floor. */
static inline uint64_t floor_time(const struct floor *floor)
{
	return measured_or_0(floor->trip) + measured_or_0(floor->flush);
}

/* These do no I/O, and read no clock. */
uint64_t bench_unconfirmed_repairs(const struct figures *f, const struct traffic *t);
struct division bench_divide(const struct figures *f);
enum bench_verdict bench_judge(const struct figures *f, const struct division *d);

#endif /* PAXOSCTL_EXPLAIN_H */
