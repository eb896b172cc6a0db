// SPDX-License-Identifier: GPL-2.0
/*
 * A flow keeps as few datagrams in this host's queue as it can, so that heartbeats and votes wait
 * little. But a FIFO serves each sender in proportion to the bytes that it keeps there, so a TCP
 * flow of this host would take nearly the whole link.
 *
 * The length of the queue does not tell other traffic from a slow link. So once in a cycle, a flow
 * measures how long its datagrams wait while it keeps few, and then tries twice as many. If that
 * raises its rate, it keeps so many that they wait 7/4 as long, which gives it 3/7 of the link.
 *
 * The cycles follow the clock, and each begins afresh. So all flows of the host take the same steps
 * together: they do not take each other for other traffic, and they divide the 3/7 evenly.
 */
#include "congestion.h"
#include "host_queue.h"

/* The queue keeps this many datagrams at its lowest, so that the link is never idle. */
#define QUEUED_MIN	2

#define PERIOD_MS	PAXOS_SHARE_PERIOD_MS

/* The first periods of a cycle, and their number. */
enum { DRAIN, MEASURE, TRY, PERIODS = 16 };

/* A shorter wait is what a flow needs to keep the link busy from one tick to the next. */
#define WAIT_MIN_MS	3

static bool is_behind(const struct paxos_core *core, const struct paxos_peer *peer)
{
	return core->grant.ballot && peer->role == PAXOS_ROLE_VOTER &&
	       peer->stream.next <= core->log.prefix;
}

/*
 * Flows that fill one link get unequal shares by chance, and the faster ones make the quorum. The
 * other voters would fall further and further behind, and their programs with them. So such a voter
 * may keep half as much again in the queue as any voter that keeps up. O(voters)
 */
static u32 catch_up_limit(const struct paxos_core *core)
{
	u32 most = 0;
	u64 nodes;

	for (nodes = paxos_core_others(core); nodes; nodes &= nodes - 1)
		if (!is_behind(core, &core->peer[__ffs64(nodes)]))
			most = max(most, READ_ONCE(core->flows.queued[__ffs64(nodes)]));
	return most + most / 2;
}

/*
 * Get the room in this host's queue. Nothing tells the core when a datagram leaves that queue, so
 * the queue must last from one step to the next. The limit rises if the queue ran empty while the
 * limit held values back, and falls by the part of the queue that did not drain for a whole round.
 */
int paxos_host_queue_room(const struct paxos_core *core, struct paxos_peer *peer, u32 queued)
{
	struct paxos_flow *f = &peer->flow;
	struct paxos_host_queue *q = &f->host;
	u32 limit;

	if (q->held && !queued)
		q->limit = min(q->limit + q->limit / 2 + 1, f->cc.window / PAXOS_FLOW_DATAGRAM);
	q->held = false;
	q->lowest = min(q->lowest, queued);
	if (paxos_elapsed(core, q->lowest_at) >= PAXOS_ROUND_MS / 2) {
		if (q->lowest > QUEUED_MIN)
			q->limit -= min((q->lowest - QUEUED_MIN + 1) / 2, q->limit - QUEUED_MIN);
		q->lowest = queued;
		q->lowest_at = (u32)core->now;
	}
	limit = max(q->limit, paxos_share(core, f));
	if (queued && is_behind(core, peer))
		limit = max(limit, catch_up_limit(core));
	return (int)(limit - min(queued, limit)) * PAXOS_FLOW_DATAGRAM;
}

/* Get the limit for the period after @period, in which the flow has sent @datagrams. */
static u32 next_limit(const struct paxos_core *core, struct paxos_share *s, u32 period,
		      u32 datagrams)
{
	/* Heartbeats wait in the same queue. */
	const u32 most = datagrams * min(core->config.timeout_min / 2, 100U) / PERIOD_MS;
	u32 limit;

	if (period == DRAIN || period == PERIODS - 1 || !datagrams)
		return 0;
	if (period == MEASURE) {
		s->least = s->area;
		s->datagrams = datagrams;
		/* By Little's law, the mean wait is area / datagrams. */
		if (s->area < WAIT_MIN_MS * datagrams)
			return 0;
		return min(2 * s->area / PERIOD_MS + 2, most);
	}
	/* Alone on its link, the flow has not gained a third. */
	if (!s->limit || (period == TRY && 3 * datagrams < 4 * s->datagrams))
		return 0;
	limit = (u32)div_u64(7ULL * s->least * datagrams, 4 * PERIOD_MS * s->datagrams);
	return min(limit + 2, most);
}

static void end_period(const struct paxos_core *core, struct paxos_flow *f, u32 period)
{
	struct paxos_share *s = &f->share;
	const u32 datagrams = (f->sent - s->sent) / PAXOS_FLOW_DATAGRAM;

	s->limit = period == s->period + 1 ?
		   next_limit(core, s, s->period % PERIODS, datagrams) : 0;
	/* The delay has kept the window small. Half of it may wait for a probe. */
	f->cc.window = max(f->cc.window,
			   min_t(u32, 2 * s->limit * PAXOS_FLOW_DATAGRAM, PAXOS_FLOW_MAX));
	s->wait_ms = s->limit ? s->area / datagrams : 0;
	s->period = period;
	s->sent = f->sent;
	s->area = 0;
}

/* This host still holds @queued datagrams of the flow, at least one. */
noinline void paxos_share_watch(const struct paxos_core *core, struct paxos_flow *f, u32 queued)
{
	const u32 now = (u32)core->now;
	struct paxos_share *s = &f->share;

	s->area += min_t(u32, min(now - s->seen_at, now - f->sent_at), PERIOD_MS) * queued;
	s->seen_at = now;
	if (now / PERIOD_MS != s->period)
		end_period(core, f, now / PERIOD_MS);
}
