// SPDX-License-Identifier: GPL-2.0
/*
 * Bytes in flight, and loss detection (RFC 9002, 6). Each member has one flow, and each datagram of
 * values to that member counts in the flow, whichever part of the core sends it. P40
 *
 * Votes cannot acknowledge these datagrams: a vote waits for a disk and for the last fragment of a
 * value, and most senders get no vote. So the flow uses probes, which are messages that a member
 * answers at once. The answer shows that all bytes before the probe have left the network, and its
 * delay shows how long the queues are.
 *
 * The files of this folder call each other only in this order: retry.c, flow.c, path.c, offload.c,
 * host_queue.c, congestion.c, rtt.c. loss.c calls none.
 */
#include "flow.h"
#include "host_queue.h"
#include "loss.h"
#include "path.h"

/* Probes that leave within this time belong to one burst. */
#define BURST_US	500

/* After a pause of this length, the window shrinks to PAXOS_FLOW_RESTING. */
#define IDLE_MS		1000

/* After a pause of this length, no queue can hold earlier values of the flow. */
#define REST_MS		100

/* A full window repeats its probe after at most this many PTOs. */
#define PTOS_MAX	3

/* Two timeouts in a row take this many RTOs, because the second wait is twice as long. */
#define OUTAGE_RTOS	3

static u32 in_flight(const struct paxos_flow *f)
{
	return f->sent - f->acked;
}

static bool is_resting(const struct paxos_core *core, const struct paxos_flow *f)
{
	return !in_flight(f) && paxos_elapsed(core, f->sent_at) >= REST_MS;
}

/* Get the time in ms until the bytes in flight count as lost. */
static u32 time_to_rto(const struct paxos_core *core, const struct paxos_flow *f)
{
	const u32 rto = paxos_rto_ms(core, &f->rtt);
	const u32 longest = max_t(u32, rto, PAXOS_RETRY_MAX_MS);
	const u32 wait = min(rto << f->timeouts, longest);
	const u32 quiet = min(paxos_elapsed(core, f->sent_at), paxos_elapsed(core, f->acked_at));

	return wait > quiet ? wait - quiet : 0;
}

/*
 * Get the microseconds until a flow with a full window repeats its probe, U32_MAX = never. That is
 * sooner than the RTO, and sends no values (RFC 9002, 6.2).
 */
static u32 time_to_pto(const struct paxos_core *core, unsigned int i)
{
	const struct paxos_flow *f = &core->peer[i].flow;
	const struct paxos_probes *p = &f->probes;
	u32 wait, age;

	if (f->timeouts || p->pto_count == PTOS_MAX || !p->n || p->n == PAXOS_FLOW_MARKS)
		return U32_MAX;
	wait = paxos_pto_us(core, (u8)(i + 1)) << p->pto_count;
	age = paxos_clock_us(core) - p->mark[p->n - 1].at_us;
	return wait - min(wait, age);
}

static void drop_marks(struct paxos_probes *p, unsigned int n)
{
	p->n = (u8)(p->n - n);
	memmove(p->mark, p->mark + n, p->n * sizeof(p->mark[0]));
}

static void give_up_bytes(struct paxos_flow *f)
{
	f->acked = f->sent;
	f->probes.marked = f->sent;
}

/* Some marks stay after the RTO, because a late answer is the only way to measure a long RTT. */
static void flow_time_out(struct paxos_core *core, struct paxos_flow *f)
{
	struct paxos_probes *p = &f->probes;

	paxos_cc_timed_out(core, f);
	f->timeouts = min_t(u8, f->timeouts + 1, 8);
	give_up_bytes(f);
	/* Repeated probes must not displace the first one after a pause: it shows a new route. */
	if (f->timeouts == 1 && p->n > p->pto_count && p->mark[0].first)
		p->n = (u8)(p->n - p->pto_count);
	if (p->n > PAXOS_FLOW_MARKS / 2)
		drop_marks(p, p->n - PAXOS_FLOW_MARKS / 2U);
}

/* Timers only matter to a flow that has something to send, so they are checked then. */
static void check_timers(struct paxos_core *core, unsigned int i, u32 queued)
{
	struct paxos_flow *f = &core->peer[i].flow;

	if ((in_flight(f) >= f->cc.window || queued >= f->host.limit) && !time_to_rto(core, f))
		flow_time_out(core, f);
	if (in_flight(f) >= f->cc.window && !queued && !time_to_pto(core, i)) {
		f->probes.pto_count++;
		f->probes.due = true;
	}
	if (f->cc.window > PAXOS_FLOW_RESTING && paxos_elapsed(core, f->sent_at) >= IDLE_MS) {
		f->cc.window = PAXOS_FLOW_RESTING;
		/* The last bytes may have had no probe, and would fill the smaller window. */
		if (!time_to_rto(core, f))
			give_up_bytes(f);
	}
	if (f->sent == f->probes.marked) {
		f->probes.unmarked_at = (u32)core->now;
		f->probes.rested = is_resting(core, f);
	} else if (paxos_elapsed(core, f->probes.unmarked_at) >= PAXOS_ROUND_MS) {
		core->flows.unmarked |= BIT_ULL(i);
	}
}

static void measure_flow(struct paxos_core *core, unsigned int i)
{
	struct paxos_flow *f = &core->peer[i].flow;
	u32 queued = 0;
	int room;

	if (!f->cc.window) {
		paxos_cc_begin(core, f);
		f->host.limit = PAXOS_HOST_QUEUE_INITIAL;
	}
	/* The queue also has other messages, but they cannot stop the values for good. */
	if (in_flight(f) && !f->timeouts && core->flows.queued)
		queued = READ_ONCE(core->flows.queued[i]);
	if (queued && f->share.seen_at != (u32)core->now)
		paxos_share_watch(core, f, queued);
	check_timers(core, i, queued);
	room = (int)(f->cc.window - in_flight(f));
	/* Stop for a probe after half of the window, so that the other half covers its way. */
	if (f->probes.n < PAXOS_FLOW_MARKS)
		room = min(room, (int)(f->cc.window / 2 - (f->sent - f->probes.marked)));
	if (paxos_rtt_is_long(&f->rtt))
		room = min(room, paxos_cc_paced_room(core, f));
	else
		f->pacer.credit = PAXOS_FLOW_INITIAL;
	f->host.binds = false;
	if (core->flows.queued && !f->timeouts) {
		const int local = paxos_host_queue_room(core, &core->peer[i], queued);

		f->host.binds = local < room;
		room = min(room, local);
	}
	if (core->survey.drains)
		room = 0;
	f->room = room;
	if (room > 0)
		return;
	f->host.held = f->host.binds;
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
	const u32 interval = max_t(u32, paxos_rtt_ms(&f->rtt) / 4, PAXOS_ROUND_MS);
	const struct paxos_probes *p = &f->probes;
	const u32 bytes = f->sent - p->marked;

	if (p->due)
		return true;
	return bytes && p->n < PAXOS_FLOW_MARKS &&
	       (bytes >= f->cc.window / 2 ||
		(bytes >= PAXOS_FLOW_MIN && paxos_elapsed(core, p->unmarked_at) >= interval));
}

/* Lone long values never fill a small window, but its probes and its pacing delay them. */
static bool is_window_limited(const struct paxos_core *core, const struct paxos_flow *f)
{
	if (f->probes.stopped && f->cc.window < PAXOS_FLOW_RESTING)
		return true;
	return in_flight(f) >= f->cc.window / 2 &&
	       paxos_elapsed(core, f->probes.unmarked_at) <= paxos_round_ms(&f->rtt);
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
	struct paxos_probes *p = &f->probes;
	struct paxos_mark *m;

	p->due &= !counts;
	if (!counts && p->n) {
		if (paxos_mark_age(core, &p->mark[p->n - 1]) < PAXOS_RETRY_MAX_MS)
			return;
		drop_marks(p, p->n - 1U);
	}
	if (p->n == PAXOS_FLOW_MARKS)
		return;
	m = &p->mark[p->n];
	/* The marks must last for a whole round trip. */
	if (counts && p->n && !needed &&
	    (f->sent == p->marked || paxos_mark_age(core, m - 1) < paxos_rtt_ms(&f->rtt) / 4))
		return;
	*m = (struct paxos_mark){ .number = (u32)number, .at = (u16)core->now, .type = type };
	m->at_us = paxos_clock_us(core);
	m->light = in_flight(f) <= PAXOS_FLOW_DELAYED + PAXOS_FLOW_DATAGRAM;
	m->first = f->sent == p->marked ? is_resting(core, f) : p->rested;
	if (counts && f->sent != p->marked) {
		p->rested = false;
		m->limited = is_window_limited(core, f);
		p->stopped = false;
		m->unused = in_flight(f) < f->cc.window / 4;
		p->marked = f->sent;
		p->unmarked_at = (u32)core->now;
	}
	m->sent = p->marked;
	p->n++;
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

static void request_probe(struct paxos_core *core, u8 node)
{
	paxos_core_peer(core, node)->flow.probes.due = true;
	core->flows.unmarked |= paxos_node_bit(node);
}

/* A value of @bytes may come next. On a long path, probe now rather than in its middle. */
void paxos_flow_expect(struct paxos_core *core, u8 node, u32 bytes)
{
	const struct paxos_flow *f = &paxos_core_peer(core, node)->flow;

	if (paxos_rtt_is_long(&f->rtt) && f->probes.n < PAXOS_FLOW_MARKS &&
	    f->sent - f->probes.marked + bytes >= f->cc.window / 2)
		request_probe(core, node);
}

/* Measure the round trips to @nodes, unless they are recent or a probe is under way. */
void paxos_flow_refresh(struct paxos_core *core, u64 nodes)
{
	for (; nodes; nodes &= nodes - 1) {
		struct paxos_flow *f = &core->peer[__ffs64(nodes)].flow;
		struct paxos_probes *p = &f->probes;

		if (paxos_elapsed(core, f->rtt.sampled_at) < paxos_round_ms(&f->rtt) ||
		    (p->n && paxos_mark_age(core, &p->mark[p->n - 1]) < PAXOS_RETRY_MAX_MS))
			continue;
		/* An outage must leave marks for the values that follow it. */
		if (p->n > PAXOS_FLOW_MARKS / 2)
			drop_marks(p, 1);
		request_probe(core, (u8)(__ffs64(nodes) + 1));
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

		f->probes.n = 0;
		f->probes.marked = f->acked;
	}
}

/*
 * A later probe was answered. Is the answer to @m overdue, or may it just have been overtaken
 * (RFC 8985, 6.2)? That may happen on the way there and on the way back.
 */
static bool is_overdue(const struct paxos_core *core, const struct paxos_peer *peer,
		       const struct paxos_mark *m)
{
	const u32 window = DIV_ROUND_UP(peer->order.window, 1000000);
	const u32 rtt = window ? paxos_rtt_ms(&peer->flow.rtt) : peer->flow.rtt.min;

	return paxos_mark_age(core, m) >= rtt + max(rtt / 4, 2 * window);
}

/* Does this answer show that the oldest probe, or its answer, was lost? */
static bool skips_probe(const struct paxos_core *core, const struct paxos_peer *peer, u8 type,
			u64 number)
{
	const struct paxos_mark *oldest = &peer->flow.probes.mark[0];

	return oldest->number != (u32)number && oldest->type == type &&
	       is_overdue(core, peer, oldest);
}

/*
 * On a path with a delay, jitter may swap the probes of one burst, and the member then answers only
 * the later one. This node cannot see that the path reorders, so it allows for that, unless a queue
 * explains the loss.
 */
static bool may_overtake(const struct paxos_flow *f, const struct paxos_mark *m)
{
	const bool queues = paxos_rtt_ms(&f->rtt) > f->rtt.min + 1U;

	return f->rtt.min && !queues && m->at_us - (m - 1)->at_us < BURST_US;
}

/* A queue that has dropped the probe before @m has dropped values, too. */
static bool follows_loss(const struct paxos_core *core, const struct paxos_peer *peer,
			 const struct paxos_mark *m)
{
	const struct paxos_mark *before = m - 1;

	return before->type == m->type && (int)(before->sent - peer->flow.acked) > 0 &&
	       !before->outdated && is_overdue(core, peer, before) &&
	       !may_overtake(&peer->flow, m);
}

/*
 * Does this answer end an outage? A flow times out only while it has values to send, and a failover
 * takes them away. So the age of a lost probe counts too. As a loss, that probe would end slow
 * start when the flow is next needed, however much later that is.
 */
static bool ends_outage(const struct paxos_core *core, const struct paxos_flow *f, u8 type,
			u64 number)
{
	const struct paxos_mark *m;

	for (m = f->probes.mark; m < f->probes.mark + f->probes.n; m++) {
		const bool lost = m->type == type && (int)((u32)number - m->number) > 0;
		const bool had_values = f->timeouts || (int)(m->sent - f->acked) > 0;

		if (lost && had_values &&
		    paxos_mark_age(core, m) >= OUTAGE_RTOS * paxos_rto_ms(core, &f->rtt))
			return true;
	}
	return paxos_flow_is_dead(f);
}

/* The probe @m itself is answered, and has acknowledged @acked bytes. */
static void take_sample(struct paxos_core *core, u8 node, struct paxos_mark *m, u32 acked)
{
	struct paxos_peer *peer = paxos_core_peer(core, node);
	const bool suspect = paxos_rtt_is_suspect(core, node, m);
	const u16 ms = paxos_mark_age(core, m);
	struct paxos_flow *f = &peer->flow;
	u32 delay, chosen;

	if (!suspect)
		paxos_rtt_sample(core, peer, m);
	else if (!f->probes.n)
		request_probe(core, node);
	delay = (u32)(ms - min(ms, f->rtt.min));
	/* With a share of this host's queue, the flow has chosen the delay there. */
	chosen = paxos_share(core, f) ? min(f->share.wait_ms, delay) : 0;
	if (!m->outdated && f->cc.window)
		paxos_cc_acked(core, f, m, acked, delay - chosen);
	if (!suspect && paxos_rtt_follow_route(core, &f->rtt, m, delay))
		paxos_cc_route_changed(&f->cc);
	if (peer->order.window)
		paxos_cc_reordered(core, &f->cc);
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
	struct paxos_probes *p = &f->probes;
	unsigned int n = p->n;
	struct paxos_mark m;
	u32 acked = 0;

	if (ends_outage(core, f, type, number)) {
		paxos_cc_outage_ended(core, f);
		/* Another timeout for the bytes of the outage would end slow start at once. */
		give_up_bytes(f);
	}
	f->timeouts = 0;
	p->pto_count = 0;
	while (n && (p->mark[n - 1].type != type || (int)((u32)number - p->mark[n - 1].number) < 0))
		n--;
	if (!n)
		return;
	paxos_loss_answered(&peer->loss, core->now, skips_probe(core, peer, type, number));
	m = p->mark[n - 1];
	if (n > 1 && follows_loss(core, peer, &p->mark[n - 1])) {
		paxos_flow_lost(core, node);
		m.outdated = true;
	}
	drop_marks(p, n);
	if ((int)(m.sent - f->acked) > 0) {
		acked = m.sent - f->acked;
		f->acked = m.sent;
		f->acked_at = (u32)core->now;
		if (!m.unused)
			f->cc.used_at = f->acked_at;
	}
	if (m.number == (u32)number)
		take_sample(core, node, &m, acked);
}

/* A datagram of values to @node was lost. */
void paxos_flow_lost(struct paxos_core *core, u8 node)
{
	struct paxos_flow *f = &paxos_core_peer(core, node)->flow;

	paxos_path_doubt(core, paxos_node_bit(node));
	f->share.limit = 0;
	paxos_cc_lost(core, f);
}

/* Get the time in ms when values that wait for a flow may be sent without a further answer. */
u64 paxos_flow_deadline(const struct paxos_core *core)
{
	u64 nodes, deadline = U64_MAX;

	for (nodes = core->flows.waiting; nodes; nodes &= nodes - 1) {
		const unsigned int i = (unsigned int)__ffs64(nodes);
		const struct paxos_flow *f = &core->peer[i].flow;
		u32 ms = 1;

		if (in_flight(f) >= f->cc.window)
			ms = min(time_to_rto(core, f), time_to_pto(core, i) / 1000 + 1);
		deadline = min(deadline, core->now + max(ms, 1U));
	}
	return deadline;
}
