// SPDX-License-Identifier: GPL-2.0
/*
 * The congestion controller (RFC 9002, 7). Its signals are loss and queuing delay, which flow.c
 * detects. P40
 */
#include "congestion.h"

#define DATAGRAM	PAXOS_FLOW_DATAGRAM
#define RESTING		PAXOS_FLOW_RESTING

/* For so long after its last use, a resting window still counts as validated (RFC 7661, 4.4). */
#define VALIDATED_MS	300000

/* The flows of a group probably share a link, so many flows get less of a fixed window each. */
static u32 window_share(const struct paxos_core *core, u32 window)
{
	return max_t(u32, 2 * window / max_t(u32, hweight64(core->members), 2), PAXOS_FLOW_MIN);
}

void paxos_cc_begin(const struct paxos_core *core, struct paxos_flow *f)
{
	f->cc.window = window_share(core, PAXOS_FLOW_INITIAL);
	f->cc.ssthresh = PAXOS_FLOW_MAX;
	f->pacer.credit = PAXOS_FLOW_INITIAL;
}

/* Shrink the window, and begin a recovery period. */
static void shrink_window(const struct paxos_core *core, struct paxos_flow *f, u32 tenths,
			  u32 least)
{
	struct paxos_congestion *cc = &f->cc;
	int i;

	cc->window = max(cc->window / 10 * tenths, min(cc->window, least));
	cc->ssthresh = cc->window;
	cc->recovery_at = (u32)core->now;
	cc->recovery_ms = paxos_rtt_ms(&f->rtt) * 3 / 2 + 2;
	cc->grown_at = (u32)core->now;
	cc->grown = f->acked;
	cc->regrown = false;
	cc->rounds = 0;
	cc->delays = 0;
	for (i = 0; i < f->probes.n; i++)
		f->probes.mark[i].outdated = true;
}

/*
 * A short path has many round trips in a round. Unless a queue shows, a small window grows in each
 * of them, or it would fall far behind TCP's at the same loss (RFC 9438, 4.3).
 */
static void grow_like_tcp(struct paxos_flow *f)
{
	const bool queues = paxos_rtt_ms(&f->rtt) > f->rtt.min + f->rtt.min / 4U;
	struct paxos_congestion *cc = &f->cc;

	if (queues || cc->window >= RESTING || f->acked - cc->grown < cc->window)
		return;
	cc->grown = f->acked;
	cc->regrown = true;
	cc->window += DATAGRAM / 2;
}

/*
 * In slow start the window doubles in each round trip. Afterwards it grows by half a datagram a
 * round or more, and the longer there was no sign of congestion, the faster. Flows that share a
 * link see the same signs, so their windows converge.
 */
static void grow_window(const struct paxos_core *core, struct paxos_flow *f,
			const struct paxos_mark *m, u32 acked)
{
	struct paxos_congestion *cc = &f->cc;

	if (m->limited && cc->window < cc->ssthresh) {
		cc->window = min(cc->window + acked, cc->ssthresh);
		return;
	}
	if (paxos_elapsed(core, cc->grown_at) < paxos_round_ms(&f->rtt)) {
		if (m->limited)
			grow_like_tcp(f);
		return;
	}
	cc->grown = f->acked;
	cc->grown_at = (u32)core->now;
	if (m->limited) {
		cc->rounds = min_t(u16, cc->rounds + 1, 4096);
		cc->window += min_t(u32, (4U + cc->rounds) * DATAGRAM / 8, cc->window / 8);
		cc->window = min_t(u32, cc->window, PAXOS_FLOW_MAX);
	} else if (m->unused && cc->window > RESTING) {
		cc->ssthresh = max(cc->ssthresh, cc->window);
		cc->window = max_t(u32, cc->window - cc->window / 8, RESTING);
	}
}

/* The answer to @m has acknowledged @acked bytes, after a queuing delay of @delay ms. */
void paxos_cc_acked(const struct paxos_core *core, struct paxos_flow *f, const struct paxos_mark *m,
		    u32 acked, u32 delay)
{
	const u32 target = paxos_delay_target(core);
	struct paxos_congestion *cc = &f->cc;

	/* One late answer is no queue: the member may have been busy. */
	cc->delays = delay > target / 2 && acked ? min_t(u8, cc->delays + 1, 2) : 0;
	if (cc->delays == 2 && min(delay, cc->delay) > target) {
		shrink_window(core, f, delay > 2 * target ? 5 : 7,
			      window_share(core, PAXOS_FLOW_DELAYED));
	} else if (delay <= target) {
		if (cc->delays == 2)
			cc->ssthresh = min(cc->ssthresh, cc->window);
		grow_window(core, f, m, acked);
	}
	cc->delay = delay;
}

/* Shrink the window because of a loss, once in a recovery period. */
void paxos_cc_lost(const struct paxos_core *core, struct paxos_flow *f)
{
	struct paxos_congestion *cc = &f->cc;
	/* Slow start has overshot by up to half. A large window takes long to grow back. */
	const u32 tenths = cc->window < cc->ssthresh ? 5 : cc->window < RESTING ? 7 : 8;

	if (!cc->cuts && cc->ssthresh == PAXOS_FLOW_MAX)
		cc->cuts = 1;
	if (cc->window && (cc->regrown || paxos_elapsed(core, cc->recovery_at) > cc->recovery_ms))
		shrink_window(core, f, tenths, PAXOS_FLOW_MIN);
}

/* The RTO has expired, which is persistent congestion. Go on with the smallest window. */
void paxos_cc_timed_out(const struct paxos_core *core, struct paxos_flow *f)
{
	if (f->rtt.sampled && !f->timeouts)
		shrink_window(core, f, 7, PAXOS_FLOW_INITIAL);
	/* After an outage, nothing is known about the path. */
	if (f->timeouts)
		f->cc.ssthresh = PAXOS_FLOW_MAX;
	f->cc.window = PAXOS_FLOW_MIN;
}

/* The member will now ask for all that it has missed in the outage. Those are no new losses. */
void paxos_cc_outage_ended(const struct paxos_core *core, struct paxos_flow *f)
{
	f->cc.recovery_at = (u32)core->now;
	f->cc.recovery_ms = 2 * paxos_rto_ms(core, &f->rtt);
	f->cc.regrown = false;
	/* The timeout was no sign of congestion, even if there was only one. */
	if (f->timeouts)
		f->cc.ssthresh = PAXOS_FLOW_MAX;
}

/* The delay was no queue, so begin slow start again. */
void paxos_cc_route_changed(struct paxos_congestion *cc)
{
	cc->delays = 0;
	cc->ssthresh = PAXOS_FLOW_MAX;
}

/*
 * The path reorders. Until the member knew that, it took an overtaken datagram for a loss. So if a
 * loss has ended the first slow start and no other follows, try once more from the reduced window.
 */
void paxos_cc_reordered(const struct paxos_core *core, struct paxos_congestion *cc)
{
	if (cc->cuts != 1 || cc->delays ||
	    paxos_elapsed(core, cc->recovery_at) <= 2 * cc->recovery_ms)
		return;
	cc->cuts = 2;
	cc->ssthresh = PAXOS_FLOW_MAX;
}

/* After a pause the queues are empty, so a lone value may use a window that the path has borne. */
static u32 burst_after_pause(const struct paxos_core *core, const struct paxos_flow *f)
{
	if (paxos_elapsed(core, f->sent_at) <= f->rtt.min)
		return 0;
	if (paxos_elapsed(core, f->cc.used_at) > VALIDATED_MS)
		return PAXOS_FLOW_INITIAL;
	return max_t(u32, min_t(u32, f->cc.window, RESTING) / 2, PAXOS_FLOW_INITIAL);
}

/*
 * On a long path, spread the window over the time in which it is acknowledged, so that short queues
 * do not overflow. That time is a round trip and the lag until the next probe.
 */
int paxos_cc_paced_room(const struct paxos_core *core, struct paxos_flow *f)
{
	const bool slow_start = f->cc.window < f->cc.ssthresh;
	const u32 ms = min_t(u32, paxos_elapsed(core, f->pacer.refilled_at), f->rtt.min);
	const u32 lag = slow_start ? 0 : min_t(u32, f->rtt.min / 2, PAXOS_ROUND_MS);
	const u32 rate = DIV_ROUND_UP(f->cc.window, f->rtt.min + lag);
	const u32 burst = burst_after_pause(core, f);

	f->pacer.refilled_at = (u32)core->now;
	f->pacer.credit = min(f->pacer.credit + (int)(rate * ms), (int)max(2 * rate, burst));
	return f->pacer.credit;
}
