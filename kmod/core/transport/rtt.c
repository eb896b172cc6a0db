// SPDX-License-Identifier: GPL-2.0
/*
 * RTT estimation (RFC 9002, 5). The samples are the answers to a flow's probes. P38
 *
 * There are two timeouts, because a busy host is silent for longer than a round trip on a local
 * network. After the probe timeout (PTO) a sender repeats a little, and concludes nothing, so the
 * PTO may be short. After the retransmission timeout (RTO) all bytes in flight count as lost, and
 * the congestion window collapses. So the RTO has a floor.
 */
#include "rtt.h"

/* The minimum RTT is forgotten after one to two such periods. */
#define MIN_PERIOD_MS	10000

/* A delay that the smallest window does not lower within this time counts as part of the path. */
#define LATE_MS		1000

void paxos_estimate_begin(struct paxos_estimate *e, u32 us)
{
	e->mean = us;
	e->spread = 2 * us;
}

void paxos_estimate_add(struct paxos_estimate *e, u32 us)
{
	e->spread += (us > e->mean ? us - e->mean : e->mean - us) - DIV_ROUND_UP(e->spread, 4);
	e->mean = (7 * e->mean + us) / 8;
}

/* Get the time in microseconds after which an answer of @node that needs no disk is overdue. */
u32 paxos_pto_us(const struct paxos_core *core, u8 node)
{
	const struct paxos_peer *peer = &core->peer[node - 1];
	const struct paxos_estimate *e = &peer->flow.rtt.smoothed;
	const u32 margin = max(e->spread, e->mean / 4) + PAXOS_ANSWER_DELAY_US;

	if (!peer->flow.rtt.sampled)
		return 1000 * paxos_core_retry_ms(core);
	/* Unlike a probe, other messages may be held until they are in order. */
	return min(e->mean + margin + peer->order.window / 1000, PAXOS_RETRY_MAX_US);
}

/* Get the time in ms after which silence means that all bytes in flight are lost. */
u32 paxos_rto_ms(const struct paxos_core *core, const struct paxos_rtt *rtt)
{
	const u32 ms = paxos_rtt_ms(rtt);

	return max(paxos_core_retry_ms(core), ms + max(rtt->smoothed.spread / 1000, ms / 2));
}

/* Does the timeout rest on old, long round trips? One late answer would lengthen it for good. */
bool paxos_rtt_is_doubtful(const struct paxos_core *core, const struct paxos_rtt *rtt)
{
	return paxos_rto_ms(core, rtt) > max_t(u32, PAXOS_RETRY_MS, 2U * rtt->min) &&
	       paxos_elapsed(core, rtt->sampled_at) >= PAXOS_HELLO_MS / 2;
}

/* The probe @m is answered now. Returns the time in ms for which it has waited in queues. */
u32 paxos_rtt_sample(const struct paxos_core *core, struct paxos_peer *peer,
		     const struct paxos_mark *m)
{
	struct paxos_rtt *rtt = &peer->flow.rtt;
	const u16 ms = paxos_mark_age(core, m);
	/* A probe that has overtaken the values says nothing about their path. */
	const u16 low = peer->order.window ? max(ms, rtt->latest) : ms;

	rtt->latest = ms;
	rtt->latest_us = min(paxos_clock_us(core) - m->at_us, 1000U * (ms + 1U));
	rtt->sampled_at = (u32)core->now;
	/* Start anew if even the fastest answer so far was an outlier. */
	if (!rtt->sampled || low < rtt->min / 4) {
		rtt->sampled = true;
		paxos_estimate_begin(&rtt->smoothed, rtt->latest_us);
		rtt->min = ms;
		rtt->next_min = ms;
		rtt->min_at = (u32)core->now;
		return 0;
	}
	paxos_estimate_add(&rtt->smoothed, rtt->latest_us);
	if (paxos_elapsed(core, rtt->min_at) >= MIN_PERIOD_MS) {
		rtt->min = rtt->next_min;
		rtt->next_min = low;
		rtt->min_at = (u32)core->now;
	}
	rtt->min = min(rtt->min, low);
	rtt->next_min = min(rtt->next_min, low);
	return ms > rtt->min ? (u32)(ms - rtt->min) : 0;
}

/*
 * If the delay stays although the flow sends next to nothing, the route has changed, or others keep
 * a queue full. Without a new minimum, the window would stay at its smallest. Returns true if the
 * minimum has risen.
 */
bool paxos_rtt_follow_route(const struct paxos_core *core, struct paxos_rtt *rtt,
			    const struct paxos_mark *m, u32 delay)
{
	const u32 target = paxos_delay_target(core);
	const u16 ms = (u16)(rtt->min + delay);

	if (!m->light || delay <= target) {
		rtt->late_min = 0;
		return false;
	}
	if (!rtt->late_min)
		rtt->late_at = (u32)core->now;
	rtt->late_min = rtt->late_min ? min(rtt->late_min, ms) : ms;
	if (paxos_elapsed(core, rtt->late_at) < LATE_MS && !(m->first && delay > target * 3 / 2))
		return false;
	rtt->min = rtt->late_min;
	rtt->next_min = rtt->late_min;
	rtt->late_min = 0;
	rtt->smoothed.mean = max(rtt->smoothed.mean, 1000U * rtt->min);
	return true;
}
