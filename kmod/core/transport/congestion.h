/* SPDX-License-Identifier: GPL-2.0 */
/* Congestion control: the window of a flow, and its pacing. P40 */
#ifndef _PAXOS_CORE_CONGESTION_H
#define _PAXOS_CORE_CONGESTION_H

#include "rtt.h"

/* Bytes that Ethernet, IP and UDP add to a datagram. */
#define PAXOS_FLOW_HEADERS	48
#define PAXOS_FLOW_DATAGRAM	(PAXOS_WIRE_MAX + PAXOS_FLOW_HEADERS)

/* Limits of &paxos_congestion.window in bytes. */
#define PAXOS_FLOW_MIN		(4 * PAXOS_FLOW_DATAGRAM)
#define PAXOS_FLOW_INITIAL	(10 * PAXOS_FLOW_DATAGRAM)
#define PAXOS_FLOW_MAX		(64 << 20)

/* A delay may have other causes than a queue, so it shrinks the window only down to this size. */
#define PAXOS_FLOW_DELAYED	(8 * PAXOS_FLOW_DATAGRAM)

/*
 * A window that is not used shrinks to this size, because the path may change meanwhile. Half of it
 * holds the longest value, so a lone value needs no probe.
 */
#define PAXOS_FLOW_RESTING	(64 * PAXOS_FLOW_DATAGRAM)

/*
 * After slow start, the window grows once in a round trip, but not more often than this. A busy
 * flow without heartbeats sends a probe at this interval.
 */
#define PAXOS_ROUND_MS		12

static inline u32 paxos_round_ms(const struct paxos_rtt *rtt)
{
	return max_t(u32, paxos_rtt_ms(rtt), PAXOS_ROUND_MS);
}

void paxos_cc_begin(const struct paxos_core *core, struct paxos_flow *f);
void paxos_cc_acked(const struct paxos_core *core, struct paxos_flow *f, const struct paxos_mark *m,
		    u32 acked, u32 delay);
void paxos_cc_lost(const struct paxos_core *core, struct paxos_flow *f);
void paxos_cc_timed_out(const struct paxos_core *core, struct paxos_flow *f);
void paxos_cc_outage_ended(const struct paxos_core *core, struct paxos_flow *f);
void paxos_cc_route_changed(struct paxos_congestion *cc);
void paxos_cc_reordered(const struct paxos_core *core, struct paxos_congestion *cc);
int paxos_cc_paced_room(const struct paxos_core *core, struct paxos_flow *f);

#endif
