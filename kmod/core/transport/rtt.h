/* SPDX-License-Identifier: GPL-2.0 */
/* The round-trip time (RTT) to a member, and the two timeouts that follow from it. P38 */
#ifndef _PAXOS_CORE_RTT_H
#define _PAXOS_CORE_RTT_H

#include "state/state.h"

#define PAXOS_RETRY_MAX_US	(1000U * PAXOS_RETRY_MAX_MS)

/* A member may need this long for a datagram, even if it has answered all probes at once. */
#define PAXOS_ANSWER_DELAY_US	300U

/* Get the low bits of the step's time in microseconds. */
static inline u32 paxos_clock_us(const struct paxos_core *core)
{
	return (u32)div_u64(core->now_ns, 1000);
}

/* Get the ms since @then. Times in a flow are the low 32 bits of &paxos_core.now. */
static inline u32 paxos_elapsed(const struct paxos_core *core, u32 then)
{
	return (u32)core->now - then;
}

/* Get the time in ms since a probe was sent. */
static inline u16 paxos_mark_age(const struct paxos_core *core, const struct paxos_mark *m)
{
	return (u16)((u16)core->now - m->at);
}

/* Get the smoothed RTT in ms, 0 = below 1 ms or not known. */
static inline u32 paxos_rtt_ms(const struct paxos_rtt *rtt)
{
	return rtt->smoothed.mean / 1000;
}

/* Is the path so long that its values are paced, and that its window takes a while to grow? */
static inline bool paxos_rtt_is_long(const struct paxos_rtt *rtt)
{
	return rtt->min > 2;
}

/* Get the longest queuing delay in ms that values may cause. Heartbeats wait in the same queues. */
static inline u32 paxos_delay_target(const struct paxos_core *core)
{
	return max(4U, min(core->config.timeout_min / 4, 50U));
}

void paxos_estimate_begin(struct paxos_estimate *e, u32 us);
void paxos_estimate_add(struct paxos_estimate *e, u32 us);
bool paxos_rtt_is_suspect(struct paxos_core *core, u8 node, struct paxos_mark *m);
void paxos_rtt_sample(const struct paxos_core *core, struct paxos_peer *peer,
		      const struct paxos_mark *m);
bool paxos_rtt_follow_route(const struct paxos_core *core, struct paxos_rtt *rtt,
			    const struct paxos_mark *m, u32 delay);
bool paxos_rtt_is_doubtful(const struct paxos_core *core, const struct paxos_rtt *rtt);
u32 paxos_pto_us(const struct paxos_core *core, u8 node);
u32 paxos_rto_ms(const struct paxos_core *core, const struct paxos_rtt *rtt);

#endif
