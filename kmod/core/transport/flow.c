// SPDX-License-Identifier: GPL-2.0
/*
 * Congestion control. Each member has one flow, and each datagram of values to that member counts
 * in the flow, whichever part of the core sends it. P40
 *
 * Votes cannot acknowledge these datagrams: a vote waits for a disk and for the last fragment of a
 * value, and most senders get no vote. So the flow uses probes, which are messages that a member
 * answers at once. The answer shows that all bytes before the probe have left the network, and its
 * delay shows how long the queues are.
 *
 * Times in a flow are the low 32 bits of &paxos_core.now.
 */
#include "flow.h"
#include "path.h"
#include "share.h"

#define DATAGRAM	PAXOS_FLOW_DATAGRAM

/* A delay may have other causes than a queue, so it shrinks the window only down to this size. */
#define DELAY_MIN	(8 * DATAGRAM)

/*
 * A window that is not used shrinks to this size, because the path may change meanwhile. Half of it
 * holds the longest value, so a lone value needs no probe.
 */
#define RESTING		(64 * DATAGRAM)
#define IDLE_MS		1000

/* For so long after its last use, such a window still counts as validated (RFC 7661, 4.4). */
#define VALIDATED_MS	300000

/*
 * After slow start, the window grows once in a round trip, but not more often than this. A busy
 * flow without heartbeats sends a probe at this interval.
 */
#define ROUND_MS	12

#define REPROBES	3

/* The lowest round-trip time is forgotten after one to two such periods. */
#define BASE_MS		10000

/* A delay that the smallest window does not lower within this time counts as part of the path. */
#define LATE_MS		1000

/* After a pause of this length, no queue can hold earlier values of the flow. */
#define REST_MS		100

/* The host's queue keeps this many datagrams at its lowest, so that the link is never idle. */
#define LOCAL_MIN	2
#define LOCAL_INITIAL	6

static u32 flow_elapsed(const struct paxos_core *core, u32 then)
{
	return (u32)core->now - then;
}

static u16 mark_age(const struct paxos_core *core, const struct paxos_mark *m)
{
	return (u16)((u16)core->now - m->at);
}

static u32 in_flight(const struct paxos_flow *f)
{
	return f->sent - f->acked;
}

static bool is_resting(const struct paxos_core *core, const struct paxos_flow *f)
{
	return !in_flight(f) && flow_elapsed(core, f->sent_at) >= REST_MS;
}

static u32 round_ms(const struct paxos_flow *f)
{
	return max_t(u32, paxos_flow_rtt(f), ROUND_MS);
}

/* Get the longest delay that values may cause. Heartbeats wait in the same queues. */
static u32 delay_target(const struct paxos_core *core)
{
	return max(4U, min(core->config.timeout_min / 4, 50U));
}

/* The flows of a group probably share a link, so many flows get less of a fixed window each. */
static u32 window_share(const struct paxos_core *core, u32 window)
{
	return max_t(u32, 2 * window / max_t(u32, hweight64(core->members), 2), PAXOS_FLOW_MIN);
}

static void flow_begin(const struct paxos_core *core, struct paxos_flow *f)
{
	f->window = window_share(core, PAXOS_FLOW_INITIAL);
	f->threshold = PAXOS_FLOW_MAX;
	f->local = LOCAL_INITIAL;
	f->credit = PAXOS_FLOW_INITIAL;
}

/* Get the time in ms after which an answer from the member is overdue (RFC 9002, 6.2.1). */
u32 paxos_flow_timeout(const struct paxos_core *core, const struct paxos_flow *f)
{
	const u32 rtt = paxos_flow_rtt(f);

	return max(paxos_core_retry_ms(core), rtt + max(f->trip.spread / 1000, rtt / 2));
}

/* Does the timeout rest on old, long round trips? One late answer would lengthen it for good. */
bool paxos_flow_is_doubtful(const struct paxos_core *core, const struct paxos_flow *f)
{
	return paxos_flow_timeout(core, f) > max_t(u32, PAXOS_RETRY_MS, 2U * f->base) &&
	       flow_elapsed(core, f->sampled_at) >= PAXOS_HELLO_MS / 2;
}

/* Get the time in ms until the bytes in flight count as lost. */
static u32 time_left(const struct paxos_core *core, const struct paxos_flow *f)
{
	const u32 timeout = paxos_flow_timeout(core, f);
	const u32 longest = max_t(u32, timeout, PAXOS_RETRY_MAX_MS);
	const u32 wait = min(timeout << f->timeouts, longest);
	const u32 quiet = min(flow_elapsed(core, f->sent_at), flow_elapsed(core, f->acked_at));

	return wait > quiet ? wait - quiet : 0;
}

/*
 * Get the microseconds until a flow with a full window repeats its probe, U32_MAX = never. That is
 * sooner than the timeout, and sends no values (RFC 9002, 6.2).
 */
static u32 time_to_reprobe(const struct paxos_core *core, unsigned int i)
{
	const struct paxos_flow *f = &core->peer[i].flow;
	u32 wait, age;

	if (f->timeouts || f->reprobes == REPROBES || !f->n_marks || f->n_marks == PAXOS_FLOW_MARKS)
		return U32_MAX;
	wait = paxos_answer_us(core, (u8)(i + 1)) << f->reprobes;
	age = paxos_clock_us(core) - f->mark[f->n_marks - 1].at_us;
	return wait - min(wait, age);
}

static void drop_marks(struct paxos_flow *f, unsigned int n)
{
	f->n_marks = (u8)(f->n_marks - n);
	memmove(f->mark, f->mark + n, f->n_marks * sizeof(f->mark[0]));
}

static void shrink_window(struct paxos_core *core, struct paxos_flow *f, u32 tenths, u32 least)
{
	int i;

	f->window = max(f->window / 10 * tenths, min(f->window, least));
	f->threshold = f->window;
	f->shrunk_at = (u32)core->now;
	f->calm_ms = paxos_flow_rtt(f) * 3 / 2 + 2;
	f->grown_at = (u32)core->now;
	f->grown = f->acked;
	f->regrown = false;
	f->rounds = 0;
	f->delays = 0;
	for (i = 0; i < f->n_marks; i++)
		f->mark[i].outdated = true;
}

/*
 * No probe was answered in time. Go on with the smallest window. Some marks stay, because a late
 * answer is the only way to measure a long round trip.
 */
static void flow_time_out(struct paxos_core *core, struct paxos_flow *f)
{
	if (f->sampled && !f->timeouts)
		shrink_window(core, f, 7, PAXOS_FLOW_INITIAL);
	/* After an outage, nothing is known about the path. */
	if (f->timeouts)
		f->threshold = PAXOS_FLOW_MAX;
	f->window = PAXOS_FLOW_MIN;
	f->timeouts = min_t(u8, f->timeouts + 1, 8);
	f->acked = f->sent;
	f->marked = f->sent;
	/* Repeated probes must not displace the first one after a pause: it shows a new route. */
	if (f->timeouts == 1 && f->n_marks > f->reprobes && f->mark[0].first)
		f->n_marks = (u8)(f->n_marks - f->reprobes);
	if (f->n_marks > PAXOS_FLOW_MARKS / 2)
		drop_marks(f, f->n_marks - PAXOS_FLOW_MARKS / 2U);
}

/* After a pause the queues are empty, so a lone value may use a window that the path has borne. */
static u32 burst_after_pause(const struct paxos_core *core, const struct paxos_flow *f)
{
	if (flow_elapsed(core, f->sent_at) <= f->base)
		return 0;
	if (flow_elapsed(core, f->used_at) > VALIDATED_MS)
		return PAXOS_FLOW_INITIAL;
	return max_t(u32, min_t(u32, f->window, RESTING) / 2, PAXOS_FLOW_INITIAL);
}

/*
 * On a long path, spread the window over the time in which it is acknowledged, so that short queues
 * do not overflow. That time is a round trip and the lag until the next probe.
 */
static int paced_room(struct paxos_core *core, struct paxos_flow *f)
{
	const u32 ms = min_t(u32, flow_elapsed(core, f->paced_at), f->base);
	const u32 lag = f->window < f->threshold ? 0 : min_t(u32, f->base / 2, ROUND_MS);
	const u32 rate = DIV_ROUND_UP(f->window, f->base + lag);
	const u32 burst = burst_after_pause(core, f);

	f->paced_at = (u32)core->now;
	f->credit = min(f->credit + (int)(rate * ms), (int)max(2 * rate, burst));
	return f->credit;
}

/*
 * Get the room in this host's queue. Nothing tells the core when a datagram leaves that queue, so
 * the queue must last from one step to the next. The limit rises if the queue ran empty while the
 * limit held values back, and falls by the part of the queue that did not drain for a whole round.
 */
static int local_room(struct paxos_core *core, struct paxos_flow *f, u32 queued)
{
	u32 limit;

	if (f->held && !queued)
		f->local = min(f->local + f->local / 2 + 1, f->window / DATAGRAM);
	f->held = false;
	f->lowest = min(f->lowest, queued);
	if (flow_elapsed(core, f->local_at) >= ROUND_MS / 2) {
		if (f->lowest > LOCAL_MIN)
			f->local -= min((f->lowest - LOCAL_MIN + 1) / 2, f->local - LOCAL_MIN);
		f->lowest = queued;
		f->local_at = (u32)core->now;
	}
	limit = max(f->local, paxos_share(core, f));
	return (int)(limit - min(queued, limit)) * DATAGRAM;
}

static void measure_flow(struct paxos_core *core, unsigned int i)
{
	struct paxos_flow *f = &core->peer[i].flow;
	u32 queued = 0;
	int room;

	if (!f->window)
		flow_begin(core, f);
	/* The queue also has other messages, but they cannot stop the values for good. */
	if (in_flight(f) && !f->timeouts && core->flows.queued)
		queued = READ_ONCE(core->flows.queued[i]);
	if (queued && f->share.seen_at != (u32)core->now)
		paxos_share_watch(core, f, queued);
	if ((in_flight(f) >= f->window || queued >= f->local) && !time_left(core, f))
		flow_time_out(core, f);
	if (in_flight(f) >= f->window && !queued && !time_to_reprobe(core, i)) {
		f->reprobes++;
		f->probes = true;
	}
	if (f->window > RESTING && flow_elapsed(core, f->sent_at) >= IDLE_MS)
		f->window = RESTING;
	room = (int)(f->window - in_flight(f));
	if (f->sent == f->marked) {
		f->unmarked_at = (u32)core->now;
		f->rested = is_resting(core, f);
	} else if (flow_elapsed(core, f->unmarked_at) >= ROUND_MS) {
		core->flows.unmarked |= BIT_ULL(i);
	}
	/* Stop for a probe after half of the window, so that the other half covers its way. */
	if (f->n_marks < PAXOS_FLOW_MARKS)
		room = min(room, (int)(f->window / 2 - (f->sent - f->marked)));
	if (paxos_flow_is_long(f))
		room = min(room, paced_room(core, f));
	else
		f->credit = PAXOS_FLOW_INITIAL;
	f->local_binds = false;
	if (core->flows.queued && !f->timeouts) {
		const int local = local_room(core, f, queued);

		f->local_binds = local < room;
		room = min(room, local);
	}
	if (core->survey.drains)
		room = 0;
	f->room = room;
	if (room > 0)
		return;
	f->held = f->local_binds;
	core->flows.closed |= BIT_ULL(i);
	core->flows.unmarked |= BIT_ULL(i);
}

/* Find out how many bytes this step may send to each of @nodes. */
void paxos_flow_measure(struct paxos_core *core, u64 nodes)
{
	core->flows.measured |= nodes;
	core->flows.closed &= ~nodes;
	for (; nodes; nodes &= nodes - 1)
		measure_flow(core, (unsigned int)__ffs64(nodes));
}

/* Get the bytes that this step may still send to all of @nodes, a result of paxos_flow_open(). */
int paxos_flow_room(const struct paxos_core *core, u64 nodes)
{
	int room = PAXOS_FLOW_MAX;

	for (; nodes; nodes &= nodes - 1)
		room = min(room, core->peer[__ffs64(nodes)].flow.room);
	return room;
}

bool paxos_flow_needs_probe(const struct paxos_core *core, const struct paxos_flow *f)
{
	const u32 bytes = f->sent - f->marked;
	const u32 interval = max_t(u32, paxos_flow_rtt(f) / 4, ROUND_MS);

	if (f->probes)
		return true;
	return bytes && f->n_marks < PAXOS_FLOW_MARKS &&
	       (bytes >= f->window / 2 ||
		(bytes >= PAXOS_FLOW_MIN && flow_elapsed(core, f->unmarked_at) >= interval));
}

/* Lone long values never fill a small window, but its probes and its pacing delay them. */
static bool is_window_limited(const struct paxos_core *core, const struct paxos_flow *f)
{
	if (f->stopped && f->window < RESTING)
		return true;
	return in_flight(f) >= f->window / 2 && flow_elapsed(core, f->unmarked_at) <= round_ms(f);
}

/**
 * paxos_flow_mark - record that this step sends a message that the member answers at once
 * @core: the group
 * @f: the member's flow
 * @type: PAXOS_WIRE_HEARTBEAT or PAXOS_WIRE_HELLO
 * @number: the number or nonce that the answer will repeat
 * @counts: false if the member may not answer; the bytes in flight then still need a probe
 *
 * Context: any, under the group's lock.
 */
void paxos_flow_mark(struct paxos_core *core, struct paxos_flow *f, u8 type, u64 number,
		     bool counts)
{
	const bool needed = counts && paxos_flow_needs_probe(core, f);
	struct paxos_mark *m;

	f->probes &= !counts;
	if (!counts && f->n_marks) {
		if (mark_age(core, &f->mark[f->n_marks - 1]) < PAXOS_RETRY_MAX_MS)
			return;
		drop_marks(f, f->n_marks - 1U);
	}
	if (f->n_marks == PAXOS_FLOW_MARKS)
		return;
	m = &f->mark[f->n_marks];
	/* The marks must last for a whole round trip. */
	if (counts && f->n_marks && !needed &&
	    (f->sent == f->marked || mark_age(core, m - 1) < paxos_flow_rtt(f) / 4))
		return;
	*m = (struct paxos_mark){ .number = (u32)number, .at = (u16)core->now, .type = type };
	m->at_us = paxos_clock_us(core);
	m->light = in_flight(f) <= DELAY_MIN + DATAGRAM;
	m->first = f->sent == f->marked ? is_resting(core, f) : f->rested;
	if (counts && f->sent != f->marked) {
		f->rested = false;
		m->limited = is_window_limited(core, f);
		f->stopped = false;
		m->unused = in_flight(f) < f->window / 4;
		f->marked = f->sent;
		f->unmarked_at = (u32)core->now;
	}
	m->sent = f->marked;
	f->n_marks++;
}

/*
 * This step asks @nodes a question in a HELLO. Use it to measure their round trips before values
 * fill the queues.
 */
void paxos_flow_asked(struct paxos_core *core, u64 nodes)
{
	for (; nodes; nodes &= nodes - 1)
		paxos_flow_mark(core, &core->peer[__ffs64(nodes)].flow, PAXOS_WIRE_HELLO,
				core->nonce, false);
}

/* A value of @bytes may come next. On a long path, probe now rather than in its middle. */
void paxos_flow_expect(struct paxos_core *core, u8 node, u32 bytes)
{
	struct paxos_flow *f = &paxos_core_peer(core, node)->flow;

	if (!paxos_flow_is_long(f) || f->n_marks == PAXOS_FLOW_MARKS ||
	    f->sent - f->marked + bytes < f->window / 2)
		return;
	f->probes = true;
	core->flows.unmarked |= paxos_node_bit(node);
}

/* Measure the round trips to @nodes, unless they are recent or a probe is under way. */
void paxos_flow_refresh(struct paxos_core *core, u64 nodes)
{
	for (; nodes; nodes &= nodes - 1) {
		struct paxos_flow *f = &core->peer[__ffs64(nodes)].flow;

		if (flow_elapsed(core, f->sampled_at) < round_ms(f) ||
		    (f->n_marks && mark_age(core, &f->mark[f->n_marks - 1]) < PAXOS_RETRY_MAX_MS))
			continue;
		/* An outage must leave marks for the values that follow it. */
		if (f->n_marks > PAXOS_FLOW_MARKS / 2)
			drop_marks(f, 1);
		f->probes = true;
		core->flows.unmarked |= nodes & -nodes;
	}
}

/*
 * This node stops leading, and ignores further answers to its heartbeats. Without another probe,
 * the bytes in flight would time out, just when the next leader needs this node's values.
 */
void paxos_flow_probe_again(struct paxos_core *core, u64 nodes)
{
	core->flows.unmarked |= nodes;
	for (; nodes; nodes &= nodes - 1) {
		struct paxos_flow *f = &core->peer[__ffs64(nodes)].flow;

		f->n_marks = 0;
		f->marked = f->acked;
	}
}

/* Update the estimates (RFC 9002, 5). Returns how long the probe has waited in queues. */
static u32 sample_rtt(struct paxos_core *core, struct paxos_flow *f, u16 rtt, bool reorders)
{
	/* A probe that has overtaken the values says nothing about their path. */
	const u16 low = reorders ? max(rtt, f->last_rtt) : rtt;

	f->last_rtt = rtt;
	f->sampled_at = (u32)core->now;
	/* Start anew if even the fastest answer so far was an outlier. */
	if (!f->sampled || low < f->base / 4) {
		f->sampled = true;
		paxos_estimate_begin(&f->trip, f->round_trip_us);
		f->base = rtt;
		f->next_base = rtt;
		f->base_at = (u32)core->now;
		return 0;
	}
	paxos_estimate_add(&f->trip, f->round_trip_us);
	if (flow_elapsed(core, f->base_at) >= BASE_MS) {
		f->base = f->next_base;
		f->next_base = low;
		f->base_at = (u32)core->now;
	}
	f->base = min(f->base, low);
	f->next_base = min(f->next_base, low);
	return rtt > f->base ? (u32)(rtt - f->base) : 0;
}

/*
 * If the delay stays although the flow sends next to nothing, the route has changed, or others keep
 * a queue full. Without a new base, the window would stay at its minimum.
 */
static void follow_route(struct paxos_core *core, struct paxos_flow *f, const struct paxos_mark *m,
			 u32 delay)
{
	const u16 rtt = (u16)(f->base + delay);
	const u32 target = delay_target(core);

	if (!m->light || delay <= target) {
		f->new_base = 0;
		return;
	}
	if (!f->new_base)
		f->late_at = (u32)core->now;
	f->new_base = f->new_base ? min(f->new_base, rtt) : rtt;
	if (flow_elapsed(core, f->late_at) < LATE_MS && !(m->first && delay > target * 3 / 2))
		return;
	f->delays = 0;
	f->base = f->new_base;
	f->next_base = f->new_base;
	f->new_base = 0;
	f->trip.mean = max(f->trip.mean, 1000U * f->base);
	f->threshold = PAXOS_FLOW_MAX;
}

/*
 * A short path has many round trips in a round. Unless a queue shows, a small window grows in each
 * of them, or it would fall far behind TCP's at the same loss (RFC 9438, 4.3).
 */
static void grow_like_tcp(struct paxos_flow *f)
{
	const bool queues = paxos_flow_rtt(f) > f->base + f->base / 4U;

	if (queues || f->window >= RESTING || f->acked - f->grown < f->window)
		return;
	f->grown = f->acked;
	f->regrown = true;
	f->window += DATAGRAM / 2;
}

/*
 * In slow start the window doubles in each round trip. Afterwards it grows by half a datagram a
 * round or more, and the longer there was no sign of congestion, the faster. Flows that share a
 * link see the same signs, so their windows converge.
 */
static void grow_window(struct paxos_core *core, struct paxos_flow *f, const struct paxos_mark *m,
			u32 acked)
{
	if (m->limited && f->window < f->threshold) {
		f->window = min(f->window + acked, f->threshold);
		return;
	}
	if (flow_elapsed(core, f->grown_at) < round_ms(f)) {
		if (m->limited)
			grow_like_tcp(f);
		return;
	}
	f->grown = f->acked;
	f->grown_at = (u32)core->now;
	if (m->limited) {
		f->rounds = min_t(u16, f->rounds + 1, 4096);
		f->window += min_t(u32, (4U + f->rounds) * DATAGRAM / 8, f->window / 8);
		f->window = min_t(u32, f->window, PAXOS_FLOW_MAX);
	} else if (m->unused && f->window > RESTING) {
		f->threshold = max(f->threshold, f->window);
		f->window = max_t(u32, f->window - f->window / 8, RESTING);
	}
}

static void follow_delay(struct paxos_core *core, struct paxos_flow *f, const struct paxos_mark *m,
			 u32 acked, u32 delay)
{
	const u32 target = delay_target(core);

	/* One late answer is no queue: the member may have been busy. */
	f->delays = delay > target / 2 && acked ? min_t(u8, f->delays + 1, 2) : 0;
	if (f->delays == 2 && min(delay, f->delay) > target) {
		shrink_window(core, f, delay > 2 * target ? 5 : 7, window_share(core, DELAY_MIN));
	} else if (delay <= target) {
		if (f->delays == 2)
			f->threshold = min(f->threshold, f->window);
		grow_window(core, f, m, acked);
	}
	f->delay = delay;
}

/*
 * A later probe was answered. Is the answer to @m overdue, or may it just have been overtaken
 * (RFC 8985, 6.2)? That may happen on the way there and on the way back.
 */
static bool is_overdue(const struct paxos_core *core, const struct paxos_peer *peer,
		       const struct paxos_mark *m)
{
	const u32 window = DIV_ROUND_UP(peer->order.window, 1000000);
	const u32 rtt = window ? paxos_flow_rtt(&peer->flow) : peer->flow.base;

	return mark_age(core, m) >= rtt + max(rtt / 4, 2 * window);
}

/* Does this answer show that the oldest probe, or its answer, was lost? */
static bool skips_probe(const struct paxos_core *core, const struct paxos_peer *peer, u8 type,
			u64 number)
{
	const struct paxos_mark *oldest = &peer->flow.mark[0];

	return oldest->number != (u32)number && oldest->type == type &&
	       is_overdue(core, peer, oldest);
}

/*
 * The path reorders. Until the member knew that, it took an overtaken datagram for a loss. So if a
 * loss has ended the first slow start and no other follows, try once more from the reduced window.
 */
static void resume_slow_start(const struct paxos_core *core, struct paxos_flow *f)
{
	if (f->cuts != 1 || f->delays || flow_elapsed(core, f->shrunk_at) <= 2 * f->calm_ms)
		return;
	f->cuts = 2;
	f->threshold = PAXOS_FLOW_MAX;
}

/**
 * paxos_flow_answered - take the answer to a probe
 * @core: the group
 * @node: the member that answered
 * @type: PAXOS_WIRE_HEARTBEAT or PAXOS_WIRE_HELLO
 * @number: the number or nonce that the answer repeats
 *
 * The answer also stands for all earlier probes, whose answers may be lost.
 *
 * Context: any, under the group's lock.
 */
void paxos_flow_answered(struct paxos_core *core, u8 node, u8 type, u64 number)
{
	struct paxos_peer *peer = paxos_core_peer(core, node);
	struct paxos_flow *f = &peer->flow;
	unsigned int n = f->n_marks;
	struct paxos_mark m;
	u32 acked = 0, delay, chosen;

	/* The member will now ask for all that it has missed in the outage. */
	if (paxos_flow_is_dead(f)) {
		f->shrunk_at = (u32)core->now;
		f->regrown = false;
		f->calm_ms = 2 * paxos_flow_timeout(core, f);
		/* Another timeout for the bytes of the outage would end slow start at once. */
		f->acked = f->sent;
		f->marked = f->sent;
	}
	f->timeouts = 0;
	f->reprobes = 0;
	while (n && (f->mark[n - 1].type != type || (int)((u32)number - f->mark[n - 1].number) < 0))
		n--;
	if (!n)
		return;
	paxos_loss_answered(&peer->loss, core->now, skips_probe(core, peer, type, number));
	m = f->mark[n - 1];
	/* A queue that has dropped a probe has dropped values, too. */
	if (n > 1 && f->mark[n - 2].type == type && (int)(f->mark[n - 2].sent - f->acked) > 0 &&
	    !f->mark[n - 2].outdated && is_overdue(core, peer, &f->mark[n - 2])) {
		paxos_flow_lost(core, node);
		m.outdated = true;
	}
	drop_marks(f, n);
	if ((int)(m.sent - f->acked) > 0) {
		acked = m.sent - f->acked;
		f->acked = m.sent;
		f->acked_at = (u32)core->now;
		if (!m.unused)
			f->used_at = f->acked_at;
	}
	if (m.number != (u32)number)
		return;
	f->round_trip_us = min(paxos_clock_us(core) - m.at_us, 1000U * (mark_age(core, &m) + 1U));
	delay = sample_rtt(core, f, mark_age(core, &m), peer->order.window);
	/* With a share of this host's queue, the flow has chosen the delay there. */
	chosen = paxos_share(core, f) ? min(f->share.wait_ms, delay) : 0;
	if (!m.outdated && f->window)
		follow_delay(core, f, &m, acked, delay - chosen);
	follow_route(core, f, &m, delay);
	if (peer->order.window)
		resume_slow_start(core, f);
}

/* Shrink the window because a datagram of values to @node was lost, once for a burst of losses. */
void paxos_flow_lost(struct paxos_core *core, u8 node)
{
	struct paxos_flow *f = &paxos_core_peer(core, node)->flow;
	/* Slow start has overshot by up to half. A large window takes long to grow back. */
	const u32 tenths = f->window < f->threshold ? 5 : f->window < RESTING ? 7 : 8;

	paxos_path_doubt(core, paxos_node_bit(node));
	f->share.limit = 0;
	if (!f->cuts && f->threshold == PAXOS_FLOW_MAX)
		f->cuts = 1;
	if (f->window && (f->regrown || flow_elapsed(core, f->shrunk_at) > f->calm_ms))
		shrink_window(core, f, tenths, PAXOS_FLOW_MIN);
}

/* Get the time in ms when values that wait for a flow may be sent without a further answer. */
u64 paxos_flow_deadline(const struct paxos_core *core)
{
	u64 nodes, deadline = U64_MAX;

	for (nodes = core->flows.waiting; nodes; nodes &= nodes - 1) {
		const unsigned int i = (unsigned int)__ffs64(nodes);
		const struct paxos_flow *f = &core->peer[i].flow;
		u32 ms = 1;

		if (in_flight(f) >= f->window)
			ms = min(time_left(core, f), time_to_reprobe(core, i) / 1000 + 1);
		deadline = min(deadline, core->now + max(ms, 1U));
	}
	return deadline;
}
