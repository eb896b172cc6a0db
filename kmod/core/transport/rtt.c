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

/* An estimate is stale after this time without a sample. */
#define STALE_MS	(PAXOS_HELLO_MS / 2)

/* An estimate is doubtful if it exceeds twice the minimum RTT by this much. */
#define DOUBTFUL_US	2000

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

static bool is_stale(const struct paxos_core *core, const struct paxos_rtt *rtt)
{
	return paxos_elapsed(core, rtt->sampled_at) >= STALE_MS;
}

/* Is there no sample, or did the last ones include a queue or a stall? Then measure again. */
bool paxos_rtt_is_doubtful(const struct paxos_core *core, const struct paxos_rtt *rtt)
{
	if (!rtt->sampled)
		return true;
	return rtt->smoothed.mean + rtt->smoothed.spread > 2000U * rtt->min + DOUBTFUL_US &&
	       is_stale(core, rtt);
}

static u32 sample_us(const struct paxos_core *core, const struct paxos_mark *m)
{
	return min(paxos_clock_us(core) - m->at_us, 1000U * (paxos_mark_age(core, m) + 1U));
}

/* The first probe after a pause meets no queue of this flow, so a long delay is the path's. */
static bool hints_at_new_route(const struct paxos_core *core, const struct paxos_rtt *rtt,
			       const struct paxos_mark *m, u16 ms)
{
	return m->first && ms > rtt->min + paxos_delay_target(core) * 3 / 2;
}

/**
 * paxos_rtt_is_suspect - must the answer to a probe be left out of the estimate?
 * @core: the group
 * @node: the member that has answered
 * @m: a copy of the probe's mark; if it confirms a suspect probe, it takes over that one's flags
 *
 * A timeout sends a probe just when the member is late, and all probes that meet the same stall are
 * late together. So a late answer to a light probe counts only if a probe that leaves afterwards is
 * late too.
 *
 * Return: true if the caller must send another probe instead of taking the sample.
 */
bool paxos_rtt_is_suspect(struct paxos_core *core, u8 node, struct paxos_mark *m)
{
	struct paxos_rtt *rtt = &paxos_core_peer(core, node)->flow.rtt;
	const u32 us = sample_us(core, m);

	if (!rtt->sampled || us <= paxos_pto_us(core, node)) {
		rtt->suspect = false;
		return false;
	}
	if (!rtt->suspect) {
		rtt->suspect = m->light;
		rtt->suspect_ms = paxos_mark_age(core, m);
		rtt->suspect_first = hints_at_new_route(core, rtt, m, rtt->suspect_ms);
		rtt->suspect_at_us = paxos_clock_us(core);
		return rtt->suspect;
	}
	if (us > paxos_clock_us(core) - rtt->suspect_at_us)
		return true;
	if (rtt->suspect_first) {
		rtt->suspect_first = false;
		rtt->late_min = rtt->suspect_ms;
		rtt->late_at = (u32)core->now;
		m->first = true;
		m->light = true;
	}
	return false;
}

/* The probe @m is answered now. */
void paxos_rtt_sample(const struct paxos_core *core, struct paxos_peer *peer,
		      const struct paxos_mark *m)
{
	struct paxos_rtt *rtt = &peer->flow.rtt;
	struct paxos_estimate *e = &rtt->smoothed;
	const u16 ms = paxos_mark_age(core, m);
	/* A probe that has overtaken the values says nothing about their path. */
	const u16 low = peer->order.window ? max(ms, rtt->latest) : ms;
	const bool stale = is_stale(core, rtt);

	rtt->latest = ms;
	rtt->latest_us = sample_us(core, m);
	rtt->sampled_at = (u32)core->now;
	/* Start anew if even the fastest answer so far was an outlier. */
	if (!rtt->sampled || low < rtt->min / 4) {
		rtt->sampled = true;
		paxos_estimate_begin(e, rtt->latest_us);
		rtt->min = ms;
		rtt->next_min = ms;
		rtt->min_at = (u32)core->now;
		return;
	}
	paxos_estimate_add(e, rtt->latest_us);
	/* Rare samples would take a minute to outweigh an old queue or stall. */
	if (stale && 3 * rtt->latest_us < e->mean + e->spread)
		paxos_estimate_begin(e, rtt->latest_us);
	if (paxos_elapsed(core, rtt->min_at) >= MIN_PERIOD_MS) {
		rtt->min = rtt->next_min;
		rtt->next_min = low;
		rtt->min_at = (u32)core->now;
	}
	rtt->min = min(rtt->min, low);
	rtt->next_min = min(rtt->next_min, low);
}

/*
 * If the delay stays although the flow sends next to nothing, the route has changed, or others keep
 * a queue full. Without a new minimum, the window would stay at its smallest. Returns true if the
 * minimum has risen.
 */
bool paxos_rtt_follow_route(const struct paxos_core *core, struct paxos_rtt *rtt,
			    const struct paxos_mark *m, u32 delay)
{
	const u16 ms = (u16)(rtt->min + delay);

	if (!m->light || delay <= paxos_delay_target(core)) {
		rtt->late_min = 0;
		return false;
	}
	if (!rtt->late_min)
		rtt->late_at = (u32)core->now;
	rtt->late_min = rtt->late_min ? min(rtt->late_min, ms) : ms;
	if (paxos_elapsed(core, rtt->late_at) < LATE_MS && !hints_at_new_route(core, rtt, m, ms))
		return false;
	rtt->min = rtt->late_min;
	rtt->next_min = rtt->late_min;
	rtt->late_min = 0;
	rtt->smoothed.mean = max(rtt->smoothed.mean, 1000U * rtt->min);
	return true;
}
