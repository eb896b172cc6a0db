/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Counters. Each group has its own counters. Each namespace has counters, too, for datagrams that
 * belong to no group.
 */
#ifndef _PAXOS_STATS_H
#define _PAXOS_STATS_H

#include <linux/u64_stats_sync.h>

#include "core/types/port.h"
#include "core/types/reason.h"

/*
 * The list of counters, each as X(constant, name, description). The counters for each message type
 * and drop reason, and for fast rounds, are elsewhere. In collect.c, a prefix selects the metric.
 */
#define PAXOS_COUNTERS(X)							\
	X(IN_BYTES, "in-bytes", "bytes of accepted messages")			\
	X(OUT_BYTES, "out-bytes", "bytes of sent messages")			\
	X(IN_BUNDLED, "in-bundled", "accepted messages that shared a datagram")	\
	X(OUT_BUNDLED, "out-bundled", "sent messages that were not the first in their datagram") \
	X(OUT_SEGMENTED, "out-segmented", "sent messages that left as segments of one packet") \
	X(IN_LIVENESS, "in-liveness", "LIVENESS messages received from other nodes")	\
	X(OUT_LIVENESS, "out-liveness", "LIVENESS messages sent to other nodes")	\
	X(DECIDED, "decided", "instances added to the decided prefix")	\
	X(SEND_NO_MEMBER, "send-no-member", "datagrams not sent, because the member was deleted") \
	X(SEND_NO_ROUTE, "send-no-route", "datagrams not sent for lack of a route") \
	X(SEND_NO_MEMORY, "send-no-memory", "datagrams not sent for lack of memory") \
	X(SEND_DROPPED, "send-dropped", "datagrams that this host's network stack dropped") \
	X(SEND_LARGE, "send-large", "messages not sent, because they exceed a datagram") \
	X(LOST, "lost", "messages and events dropped for lack of space")	\
	X(JOURNAL_WRITES, "journal-writes", "writes to the journal, each with one flush") \
	X(REFILLS, "refills", "times that the pool grew or shrank")	\
	X(REFILL_FAILED, "refill-failed", "failed allocations for the pool")	\
	X(IN_HELD, "in-held", "messages that waited for others which they had overtaken") \
	X(FROM_TRAINS, "from-trains", "accepted datagrams that came as segments of one packet") \
	X(QUEUE_DROPS, "queue-drops", "packets that UDP dropped while it queued trains")

enum paxos_counter {
#define X(name, text, doc) PAXOS_COUNTER_##name,
	PAXOS_COUNTERS(X)
#undef X
	PAXOS_COUNTER_COUNT
};

/**
 * struct paxos_stats - counters of one CPU
 * @drop: dropped messages, by enum paxos_reason
 * @in: accepted messages, by enum paxos_wire_type
 * @out: sent messages, by enum paxos_wire_type
 * @counter: other counters, by enum paxos_counter
 * @sync: makes reads of 64-bit counters atomic on 32-bit CPUs
 *
 * Written with bottom halves off.
 */
struct paxos_stats {
	u64_stats_t drop[PAXOS_REASON_COUNT];
	u64_stats_t in[__PAXOS_WIRE_MAX];
	u64_stats_t out[__PAXOS_WIRE_MAX];
	u64_stats_t counter[PAXOS_COUNTER_COUNT];
	struct u64_stats_sync sync;
};

struct paxos_stats __percpu *paxos_stats_alloc(void);
void paxos_stats_free(struct paxos_stats __percpu *stats);
void paxos_stats_drop(struct paxos_stats __percpu *stats, enum paxos_reason reason);
void paxos_stats_in(struct paxos_stats __percpu *stats, u8 type, u32 bytes);
void paxos_stats_out(struct paxos_stats __percpu *stats, u8 type, u32 bytes);
void paxos_stats_add(struct paxos_stats __percpu *stats, enum paxos_counter counter, u64 n);
int paxos_stats_read(struct paxos_stats __percpu *stats,
		     int (*emit)(void *ctx, const char *name, u64 value), void *ctx);

#endif
