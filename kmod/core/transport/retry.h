/* SPDX-License-Identifier: GPL-2.0 */
/* The retransmission timers of all senders. P38 */
#ifndef _PAXOS_CORE_RETRY_H
#define _PAXOS_CORE_RETRY_H

#include "rtt.h"

/* Let the timer expire at the first tick that is at least @us after the time @ns. */
static inline void paxos_retry_start_at(struct paxos_retry *r, u64 ns, u32 us)
{
	r->us = us;
	r->at = div_u64(ns + 1000ULL * us + 999999, 1000000);
}

static inline void paxos_retry_start(const struct paxos_core *core, struct paxos_retry *r, u32 us)
{
	paxos_retry_start_at(r, core->now_ns, us);
}

/*
 * Is the wait so short that a busy host explains the silence as well as a loss does? The sender
 * then repeats only a little, and concludes nothing about the path or the member (RFC 8985, 7).
 */
static inline bool paxos_retry_is_early(const struct paxos_core *core, const struct paxos_retry *r)
{
	return r->us < 1000 * paxos_core_retry_ms(core);
}

/* Get the time in microseconds that a vote may wait for this node's disk: two writes. */
static inline u32 paxos_flush_us(const struct paxos_core *core)
{
	return min(2 * core->flush.mean + core->flush.spread, PAXOS_RETRY_MAX_US);
}

void paxos_flush_measure(struct paxos_core *core, u64 record);
u32 paxos_quorum_us(const struct paxos_core *core, u32 size);
u32 paxos_votes_us(const struct paxos_core *core, u32 size);
u32 paxos_pipeline_us(const struct paxos_core *core);
void paxos_retry_back_off(struct paxos_core *core, struct paxos_retry *r);
void paxos_retry_submissions(struct paxos_core *core);

#endif
