// SPDX-License-Identifier: GPL-2.0
/*
 * Pull: this node catches up from a source that streams its values, see supply.c. The source's flow
 * sets the rate. This node only says how far the stream may run, and asks for the gaps that it
 * leaves. catchup.c chooses the source. P20, P36
 */
#include "catchup.h"
#include "fragment.h"
#include "pull.h"
#include "transport/flow.h"
#include "transport/retry.h"

/* A LEARN follows this many datagrams at the latest, because the source sends only in a step. */
#define ANSWER_AFTER	32

/* Within one millisecond, another LEARN must let the stream run this many instances further. */
#define EXTEND_BY	104

/* A shorter value is sent again as a whole. */
#define FETCH_ABOVE	4096

/* One step sends at most this many requests for gaps. The source's queues have room for them. */
#define STEP_FETCHES	8
#define STEP_REPAIRS	16

static bool pull_has(const struct paxos_core *core, u64 instance)
{
	const struct paxos_slot *slot = paxos_log_find(&core->log, instance);

	if (instance <= core->log.prefix || (slot && slot->chosen))
		return true;
	return slot && instance <= core->catchup.votes &&
	       (slot->vval || (slot->reassembly.value && !slot->reassembly.missing));
}

/* Get the slot of a value of which only some fragments are worth asking for. */
static struct paxos_slot *find_begun(const struct paxos_core *core, u64 instance)
{
	struct paxos_slot *slot = paxos_log_find(&core->log, instance);

	return slot && slot->reassembly.flags & PAXOS_REASSEMBLY_CHOSEN &&
	       slot->reassembly.value->length > FETCH_ABOVE ? slot : NULL;
}

/* Get the instance before the first one from @from on that this node has, at most @upto. */
static u64 last_lacking(const struct paxos_core *core, u64 from, u64 upto)
{
	for (; from <= min(upto, core->log.top); from++)
		if (pull_has(core, from))
			return from - 1;
	return upto;
}

static u64 pull_goal(const struct paxos_core *core)
{
	return max(core->catchup.target, core->catchup.votes);
}

/*
 * Get the number of further values that the stream may bring. On a short path no flow paces them,
 * and short ones would come faster than the pool is refilled.
 */
static u64 pull_room(const struct paxos_core *core)
{
	const struct paxos_pull *p = &core->catchup.pull;
	const struct paxos_slot *slot = paxos_log_find(&core->log, p->have);

	if (p->cautious)
		return PAXOS_PULL_CAUTIOUS;
	if (paxos_rtt_ms(&core->peer[p->source - 1].flow.rtt) || !slot || !slot->chosen ||
	    slot->chosen->length > PAXOS_INLINE_MAX)
		return paxos_pull_reach(core);
	return min_t(u64, core->log.pool->n_free[slot->chosen->class] + 1, paxos_pull_reach(core));
}

/* Get the instance up to which the stream may run. */
static u64 pull_limit(const struct paxos_core *core)
{
	const struct paxos_pull *p = &core->catchup.pull;

	return p->have + min(pull_goal(core) - p->have, pull_room(core));
}

static void renumber_stream(struct paxos_catchup *c)
{
	do {
		c->pull.stream = (u32)(++c->sequence);
	} while (!c->pull.stream);
}

/* The value after &paxos_pull.have was asked for, or bytes have come. */
void paxos_pull_restart_timers(struct paxos_core *core)
{
	struct paxos_pull *p = &core->catchup.pull;

	p->retry_at = core->now + core->catchup.retry_ms;
	/* The source's flow may be waiting for the answer to a probe. */
	paxos_retry_start(core, &p->early, 2 * paxos_pto_us(core, p->source));
}

static void pull_begin(struct paxos_core *core)
{
	struct paxos_catchup *c = &core->catchup;
	const u64 prefix = core->log.prefix;

	c->pull = (struct paxos_pull){
		.have = prefix, .checked = prefix, .next = prefix + 1, .upto = prefix,
		.began_at = core->now, .source = c->source,
		.lost = c->pull.lost, .cautious = c->pull.cautious,
		.reorders = paxos_core_peer(core, c->source)->order.window,
	};
	paxos_pull_restart_timers(core);
	renumber_stream(c);
}

/* Pass the instances that have come. */
static void pull_advance(struct paxos_core *core)
{
	struct paxos_pull *p = &core->catchup.pull;
	u64 have = max(p->have, core->log.prefix);

	while (pull_has(core, have + 1))
		have++;
	if (have > p->have)
		paxos_pull_restart_timers(core);
	p->have = have;
	p->next = max(p->next, have + 1);
	p->checked = max(p->checked, have);
	while (p->checked + 1 < p->next && pull_has(core, p->checked + 1))
		p->checked++;
	if (p->checked >= p->doubted)
		p->doubted = 0;
}

static struct paxos_out *send_pull(struct paxos_core *core, u64 from, u64 upto,
				   struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_LEARN,
						     paxos_node_bit(p->source));

	if (!out)
		return NULL;
	out->msg.learn.from = from;
	out->msg.learn.upto = upto;
	out->msg.learn.stream = p->stream;
	out->msg.learn.lost = p->lost;
	out->msg.learn.votes = core->catchup.votes;
	/* A voter gets each value unasked, unless it is lost. */
	if (p->lost || core->state == PAXOS_STATE_VOTING)
		core->repairs++;
	p->lost = false;
	return out;
}

/* Is a FETCH the better way to complete this value, rather than streaming it again? */
static bool prefers_fetch(const struct paxos_pull *p, const struct paxos_reassembly *r)
{
	/*
	 * A stream's parts count only in order, so a path that reorders them needs fragments. A
	 * value whose vote was refused lacks none, and only a VALUES records it as chosen.
	 */
	if (r->shuffled && r->missing)
		return true;
	/* A FETCH reports a loss, but another stream may have left the value begun. */
	return !p->cautious && (p->lost || r->flags & PAXOS_REASSEMBLY_STREAMED);
}

/* Ask for the values that are missing above &paxos_pull.checked, up to @upto. */
static void ask_for_gaps(struct paxos_core *core, u64 upto, int fetches, struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;
	struct paxos_out *out = NULL;
	int repairs = STEP_REPAIRS;

	if (p->checked == p->have)
		paxos_pull_restart_timers(core);
	for (; p->checked < upto; p->checked++) {
		const u64 s = p->checked + 1, bit = p->checked % PAXOS_WIRE_PULL_BLOCK;
		struct paxos_slot *slot = find_begun(core, s);

		if (pull_has(core, s))
			continue;
		if (slot && fetches && prefers_fetch(p, &slot->reassembly)) {
			fetches--;
			paxos_fragment_fetch(core, slot, paxos_node_bit(p->source), ob);
			continue;
		}
		if (!out || s > out->msg.learn.upto) {
			out = repairs-- ? send_pull(core, s - bit,
						    s - bit + PAXOS_WIRE_PULL_BLOCK - 1, ob) : NULL;
			if (!out)
				return;
		}
		out->msg.learn.wanted |= BIT_ULL(bit);
	}
}

/*
 * order.c holds datagrams only after it has seen one overtaken, so the first reordering leaves a
 * gap. Report no loss for it, neither with LOST nor by a FETCH: that would end the source's slow
 * start.
 */
static void repair_doubted(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;
	const bool reorders = paxos_core_peer(core, p->source)->order.window;

	p->lost = p->reorders || !reorders;
	p->reorders = reorders;
	ask_for_gaps(core, p->doubted, p->lost ? STEP_FETCHES : 0, ob);
	p->lost = false;
	pull_advance(core);
}

/* A gap that the stream has passed is a loss, unless it closes within a quarter of a round trip. */
static void watch_gaps(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;

	if (p->doubted && core->now >= p->doubt_at)
		repair_doubted(core, ob);
	if (p->doubted || p->checked + 1 == p->next)
		return;
	p->doubted = p->next - 1;
	p->doubt_at = core->now + 1 + paxos_rtt_ms(&paxos_core_peer(core, p->source)->flow.rtt) / 4;
}

/* A source that sends to a node far behind may pause for its rate limit, which is no loss. */
static bool asks_early(const struct paxos_core *core)
{
	const struct paxos_pull *p = &core->catchup.pull;

	return pull_goal(core) - p->have < core->log.window && p->upto > p->have && !p->blocked &&
	       !p->cautious && paxos_retry_is_early(core, &p->early);
}

/*
 * The source has fallen silent, so the requests for the other gaps are lost too. One gap for each
 * timeout would be progress, and the stream would never start over.
 */
static void ask_for_later_gaps(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;
	const u64 upto = p->checked;

	if (upto <= p->have + 1)
		return;
	p->checked = p->have + 1;
	ask_for_gaps(core, upto, STEP_FETCHES, ob);
}

/* No later datagram shows the loss of a request, or of the end of an answer. */
static void ask_early(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;
	const u64 bit = p->have % PAXOS_WIRE_PULL_BLOCK, first = p->have + 1 - bit;
	struct paxos_slot *slot = find_begun(core, p->have + 1);
	struct paxos_out *out;

	paxos_retry_back_off(core, &p->early);
	paxos_flow_refresh(core, paxos_node_bit(p->source));
	if (p->next <= p->upto && !p->arrived && !send_pull(core, p->next, p->upto, ob))
		return;
	if (slot) {
		/*
		 * Within a value, the source may just be waiting for its flow. A source whose copy
		 * is damaged must time out, and each of its answers would put that off. P34
		 */
		if (p->next <= slot->instance || slot->reassembly.flags & PAXOS_REASSEMBLY_DAMAGED)
			return;
		paxos_fragment_fetch(core, slot, paxos_node_bit(p->source), ob);
	} else {
		out = send_pull(core, first, first + PAXOS_WIRE_PULL_BLOCK - 1, ob);
		if (out)
			out->msg.learn.wanted = BIT_ULL(bit);
	}
	ask_for_later_gaps(core, ob);
}

/* The stream has ended. Ask for short gaps all at once: a stream takes a round trip for each. */
static void pass_short_gaps(struct paxos_core *core, u64 limit, struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;
	const bool clean = p->checked + 1 == p->next;

	while (p->next <= limit) {
		const u64 last = find_begun(core, p->next) ? p->next - 1 :
							     last_lacking(core, p->next, limit);

		if (last == limit || last + 1 - p->next > PAXOS_WIRE_PULL_BLOCK)
			break;
		p->next = last + 2;
	}
	p->upto = p->next - 1;
	if (clean && p->checked < p->upto)
		ask_for_gaps(core, p->upto, STEP_FETCHES, ob);
}

/*
 * After a value has found no room, wait until the values below it are complete and the pool is
 * refilled. Without progress, only a timeout goes on, or the same value would come over and over.
 */
static bool stays_blocked(struct paxos_core *core)
{
	struct paxos_pull *p = &core->catchup.pull;

	if (!p->blocked)
		return false;
	if (p->have + 1 < p->next || p->have == p->resumed || paxos_pool_is_low(core->log.pool))
		return true;
	p->resumed = p->have;
	p->blocked = false;
	return false;
}

static void extend_stream(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_pull *p = &core->catchup.pull;
	const u64 limit = pull_limit(core);
	const bool ended = p->next > p->upto;
	u64 upto;

	if (ended)
		pass_short_gaps(core, limit, ob);
	upto = max(p->upto, last_lacking(core, p->upto + 1, limit));
	if (upto < p->next)
		return;
	if (!ended && p->arrived < ANSWER_AFTER &&
	    (upto == p->upto || (core->now == p->asked_at && upto - p->upto < EXTEND_BY)))
		return;
	if (!send_pull(core, p->next, upto, ob))
		return;
	p->upto = upto;
	p->arrived = 0;
	p->asked_at = core->now;
}

/*
 * A member asks for this node's features when it finds that this node has restarted. It has then
 * forgotten the stream, so begin another. A timeout would report a loss, and end its slow start.
 */
void paxos_pull_forgotten(struct paxos_core *core, u8 node)
{
	if (core->catchup.pull.source == node)
		core->catchup.pull.stream = 0;
}

/* Does this VALUES belong to the stream that this node pulls? */
bool paxos_pull_is_current(const struct paxos_core *core, u8 from, const struct paxos_msg *msg)
{
	const struct paxos_pull *p = &core->catchup.pull;

	return msg->values.stream && msg->values.asked == p->stream && from == p->source &&
	       paxos_catchup_has_work(core);
}

/* Is the stream of a holder's votes yet to bring a value for @instance? */
bool paxos_pull_brings(const struct paxos_core *core, u64 instance)
{
	const struct paxos_catchup *c = &core->catchup;

	return instance <= c->votes && instance >= c->pull.next && !pull_has(core, instance) &&
	       !(c->silent & paxos_node_bit(c->source));
}

/* A stream that this node has left would run on to its end. */
static void stop_stream(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
			struct paxos_outbox *ob)
{
	struct paxos_out *out;

	if (msg->values.last || core->catchup.stopped_at == core->now)
		return;
	core->catchup.stopped_at = core->now;
	out = paxos_outbox_message(ob, PAXOS_WIRE_LEARN, paxos_node_bit(from));
	if (!out)
		return;
	out->msg.learn.from = 1;
	out->msg.learn.upto = 1;
	out->msg.learn.stream = msg->values.asked;
	out->msg.learn.stop = true;
}

/* The values from @instance on have to come again, in another stream. */
static void block_stream(struct paxos_catchup *c, u64 instance)
{
	struct paxos_pull *p = &c->pull;

	p->next = min(p->next, instance);
	p->upto = p->next - 1;
	p->checked = min(p->checked, p->upto);
	p->doubted = min(p->doubted, p->upto);
	p->blocked = true;
	renumber_stream(c);
}

/**
 * paxos_pull_received - follow the stream after VALUES came
 * @core: the group
 * @from: the member that sent @msg
 * @msg: the message, which belongs to a stream
 * @taken: number of its entries before the first one that has found no room
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(1).
 */
void paxos_pull_received(struct paxos_core *core, u8 from, const struct paxos_msg *msg, u16 taken,
			 struct paxos_outbox *ob)
{
	struct paxos_catchup *c = &core->catchup;
	struct paxos_pull *p = &c->pull;

	if (!paxos_pull_is_current(core, from, msg))
		return stop_stream(core, from, msg, ob);
	if (taken) {
		const struct paxos_entry *e = &msg->entry[taken - 1];
		const bool ends = e->carried || e->offset + e->part == e->length;

		if (!p->timed)
			c->retry_ms = paxos_catchup_answer_time(core, p->began_at);
		p->timed = true;
		p->next = max(p->next, min(e->instance + ends, p->upto + 1));
		p->arrived++;
		/* A new source first repeats the values that the last one still had under way. */
		if (msg->entry[0].instance <= p->have + 1)
			paxos_pull_restart_timers(core);
	}
	if (taken < msg->n_entries)
		block_stream(c, msg->entry[taken].instance);
}

/* Has the lowest missing value been silent for too long? Also passes the values that have come. */
bool paxos_pull_is_late(struct paxos_core *core)
{
	const struct paxos_pull *p = &core->catchup.pull;

	if (!p->stream)
		return false;
	pull_advance(core);
	return p->have < pull_goal(core) && core->now >= p->retry_at;
}

/**
 * paxos_pull_tick - let the stream go on, and ask for its gaps
 * @core: the group; paxos_pull_is_late() has run in this step
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(1) for each instance, at most O(window).
 */
void paxos_pull_tick(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_catchup *c = &core->catchup;

	if (!c->pull.stream || c->pull.source != c->source) {
		pull_begin(core);
		pull_advance(core);
	}
	if (c->pull.have >= pull_goal(core))
		return;
	if (!stays_blocked(core))
		extend_stream(core, ob);
	watch_gaps(core, ob);
	if (core->now >= c->pull.early.at && asks_early(core))
		ask_early(core, ob);
}

/* Get the time in ms of the next paxos_pull_tick(), U64_MAX = no value is missing. */
u64 paxos_pull_deadline(const struct paxos_core *core)
{
	const struct paxos_pull *p = &core->catchup.pull;
	u64 at;

	if (!p->stream || p->have >= pull_goal(core))
		return U64_MAX;
	at = asks_early(core) ? min(p->retry_at, p->early.at) : p->retry_at;
	return p->doubted ? min(at, p->doubt_at) : at;
}
