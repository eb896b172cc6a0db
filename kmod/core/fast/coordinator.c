// SPDX-License-Identifier: GPL-2.0
/*
 * The coordinator: the leader's part in fast rounds. The leader opens a span, extends the span as
 * the decided prefix rises, and announces the values that are decided in the span. If no value gets
 * a fast quorum in an instance, the leader "recovers" the instance: it proposes a value there in a
 * classic round. If many instances need a classic round, the leader closes the span. See Lamport,
 * "Fast Paxos", 2006, section 3.2. P14, P15
 */
#include "coordinator.h"
#include "fast.h"
#include "leader/leader.h"
#include "leader/stall.h"
#include "member/change.h"
#include "replica/fragment.h"
#include "transport/flow.h"
#include "types/ballot.h"

/*
 * The leader keeps a score, the penalty, which shows whether fast rounds cost more time than they
 * save. It closes the span when the penalty reaches PENALTY_MAX.
 *
 * A fast decision saves two message delays, and lowers the penalty by one. In a collision, two
 * values compete for one instance, and each value loses about three message delays. A collision
 * raises the penalty, and so does a timeout.
 *
 * With these numbers, the span closes after four collisions in a row, or after two timeouts in a
 * row. If more than a quarter of the instances have a collision, the penalty rises faster than it
 * falls, so the span closes in that case, too.
 */
#define PENALTY_COLLISION	3
#define PENALTY_TIMEOUT		6
#define PENALTY_MAX		12

/* The timeout for fast votes doubles at most this many times. */
#define TIMEOUTS_MAX		5

/* After this many timeouts in a row, the leader checks whether it reaches enough voters. */
#define TIMEOUTS_ALONE		3

/*
 * The leader can open a span only when no value is in flight, and under steady load that may never
 * be the case. So at this interval the leader asks the members to drain. A member that drains holds
 * back new values until the values in flight are decided.
 */
#define DRAIN_MS		1000

/*
 * Is there a fast quorum of voters that are up and have room in their logs? Another voter counts as
 * up only if its last answer to a heartbeat is recent, and arrived after the time @after.
 */
static bool has_fast_quorum(const struct paxos_core *core, u64 after)
{
	return paxos_quorum_has(paxos_stall_with_room(core, after) | paxos_core_self(core),
				core->membership.options.quorum.fast);
}

/*
 * Must the leader use classic rounds? It must if it has to slow the group down, or if logs are
 * nearly full. The reason is that the leader can delay or refuse values only in classic rounds.
 *
 * After the leader has closed the span, it fills the unused instances with no-ops, and barriers
 * wait until these no-ops are decided. The no-ops need memory. So the leader must close the span
 * before the logs are completely full.
 */
static bool needs_classic(const struct paxos_core *core)
{
	const struct paxos_options *options = &core->membership.options;

	return core->grant.pace.limit || paxos_log_is_nearly_full(&core->log) ||
	       !paxos_quorum_has(options->voters & ~core->grant.stall.full, options->quorum.fast);
}

static u64 span_end(const struct paxos_core *core)
{
	return min(core->log.prefix + PAXOS_SPAN_MAX, paxos_log_window_end(&core->log));
}

static u64 lowest_in_span(const struct paxos_core *core)
{
	return max(core->fast.span.from, core->log.prefix + 1);
}

/* Get the instance that follows the highest used instance of the span. */
static u64 above_used(const struct paxos_core *core)
{
	return min(core->grant.next, core->fast.span.upto + 1);
}

/*
 * Ask the members to drain, once every DRAIN_MS. This helps if only one node submits values. Such a
 * node causes no collisions, so fast rounds suit it. But that node may have values in flight all
 * the time, and then the leader could never open a span.
 */
static void ask_to_drain(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	const bool due = g->fast.drain_at && core->now >= g->fast.drain_at;
	struct paxos_out *out;

	if (due || !g->fast.drain_at)
		g->fast.drain_at = core->now + DRAIN_MS;
	if (!due)
		return;
	core->fast.drains = true;
	out = paxos_outbox_message(ob, PAXOS_WIRE_ANY, paxos_core_members(core));
	if (out)
		out->msg.any = (struct paxos_span){
			.ballot = paxos_ballot_fast(g->ballot), .from = g->next, .upto = g->next,
			.drain = true,
		};
}

/*
 * Open a span at g->next, if the conditions for a span are met.
 *
 * P14: g->next and all higher instances are free, because no promise reported a vote in them, and
 * this leader has proposed nothing in them. All instances below g->next must be decided. Among them
 * are the instances of the previous span, so a node has to remember only one span.
 *
 * P23: the leader opens no span while a change of the membership is pending.
 */
static void open_span(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	struct paxos_coordination *c = &g->fast;

	if (paxos_core_has_span(core, g->ballot) && core->log.prefix < core->fast.span.upto)
		c->changed_at = core->now;
	/*
	 * The last span may have been closed because a voter failed. That span ended at
	 * c->changed_at, so count only the voters that have answered a heartbeat since then.
	 */
	if (core->now - c->changed_at < c->pause_ms || paxos_change_is_pending(core) ||
	    needs_classic(core) || !has_fast_quorum(core, c->changed_at))
		return;
	if (g->next != core->log.prefix + 1)
		return ask_to_drain(core, ob);
	/*
	 * P26: before the leader answers a barrier, a value must be decided at its classic ballot.
	 * That needs a classic round, so propose a no-op now, before the span opens.
	 */
	if (!g->proved)
		return paxos_leader_prove(core, ob);
	paxos_fast_set_span(core, &(struct paxos_span){
		.ballot = paxos_ballot_fast(g->ballot), .from = g->next, .upto = span_end(core),
	});
	c->announced = core->log.prefix;
	c->any_at = 0;
	c->penalty = 0;
	c->gains = 0;
	c->drain_at = 0;
	c->changed_at = core->now;
}

/*
 * Each extension of the span costs an ANY, the message that tells the members about the span. So do
 * not extend the span after every decision, but only when the decided prefix has risen by a quarter
 * of the span's length.
 */
static void extend_span(struct paxos_core *core)
{
	struct paxos_span *span = &core->fast.span;
	const u64 end = span_end(core);

	if (end <= span->upto || end - span->upto < (end - core->log.prefix) / 4)
		return;
	span->upto = end;
	core->grant.fast.any_at = 0;
}

/*
 * Send ANY if the span has changed. While the span is open, also repeat the ANY after heartbeats,
 * because a member may have missed it or may have restarted. P3
 */
static void send_any(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	struct paxos_coordination *c = &g->fast;
	struct paxos_out *out;

	if (c->any_at && (core->fast.span.closed || c->any_beat == g->heartbeat.number ||
			  core->now - c->any_at < core->config.heartbeat))
		return;
	c->any_at = max(core->now, 1ULL);
	c->any_beat = g->heartbeat.number;
	out = paxos_outbox_message(ob, PAXOS_WIRE_ANY, paxos_core_members(core));
	if (out)
		out->msg.any = core->fast.span;
}

/*
 * Only the members in @open have room in their flows. Should the announcement of the values up to
 * @upto wait for the others? A slow member may hold back half a span. After that it misses values,
 * and has to catch up.
 */
static bool waits_for_flows(const struct paxos_core *core, u64 open, u64 upto)
{
	u64 nodes;

	if (upto - core->grant.fast.announced > PAXOS_SPAN_MAX / 2 || core->fast.span.closed)
		return false;
	for (nodes = core->members & ~open; nodes; nodes &= nodes - 1)
		if (!core->peer[__ffs64(nodes)].flow.timeouts)
			return true;
	return false;
}

/*
 * Send the decided values of the span to all members. Returns false if some of them have to wait.
 *
 * P18a: a DECIDED is not enough here, because it contains only a ballot and no values. At a fast
 * ballot, a voter may have voted for a value other than the decided one.
 */
static bool announce_values(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_coordination *c = &core->grant.fast;
	const u64 upto = min(core->log.prefix, core->fast.span.upto);
	struct paxos_out *out = NULL;
	u64 to;

	c->announced = max(c->announced, core->log.trim);
	for (; c->announced < upto; c->announced++) {
		const struct paxos_slot *slot = paxos_log_find(&core->log, c->announced + 1);

		if (PAXOS_VIOLATED(!slot) || !paxos_fast_room(ob))
			break;
		if (!out || !paxos_outbox_append(ob, out, slot->instance, 0, slot->chosen, true)) {
			if (out)
				paxos_flow_charge(core, out->to, out->size);
			out = NULL;
			to = paxos_flow_open(core, core->members, ob);
			if (waits_for_flows(core, to, upto))
				break;
			out = paxos_outbox_message(ob, PAXOS_WIRE_VALUES, to);
			if (out)
				paxos_outbox_append(ob, out, slot->instance, 0, slot->chosen, true);
		}
		if (slot->tally.ballot != core->grant.ballot &&
		    slot->chosen->kind != PAXOS_KIND_NO_OP) {
			c->gains++;
			if (c->penalty)
				c->penalty--;
		}
		if (!out)
			continue;
		/*
		 * Report this instance as the decided prefix, even if the real prefix is higher.
		 * With the real prefix, the members would ask for values that this leader is about
		 * to send anyway.
		 */
		out->msg.values.prefix = slot->instance;
		out->msg.values.trim = core->log.trim;
	}
	if (out)
		paxos_flow_charge(core, out->to, out->size);
	return c->announced >= upto;
}

/* Is an instance of the span neither decided nor in a classic round? */
static bool is_undecided(const struct paxos_core *core, u64 instance)
{
	const struct paxos_slot *slot = paxos_log_find(&core->log, instance);

	return !slot || (!slot->chosen && slot->vbal != core->grant.ballot);
}

/*
 * P13: find a value that a fast quorum may have voted for. Returns its index in @tally, or -1 if
 * there is no such value.
 *
 * Some votes may not have arrived here, and each of these unknown votes could be for any value. So
 * a value qualifies if its known votes and all unknown votes together are a fast quorum. When the
 * votes of a phase 1 quorum are known, at most one value qualifies. P14
 */
static int possible_value(const struct paxos_core *core, const struct paxos_fast_tally *tally)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;
	const unsigned int unknown = quorum->voters - hweight64((u64)tally->voted);
	int i;

	for (i = 0; i < PAXOS_FAST_VALUES && tally->voters[i]; i++)
		if (hweight64((u64)tally->voters[i]) + unknown >= quorum->fast)
			return i;
	return -1;
}

/**
 * paxos_coordinator_wants - does this leader need the bytes of a value that a voter voted for?
 * @core: the group
 * @instance: the instance
 * @id: id of the value
 *
 * Context: any, under the group's lock.
 * Return: true if this leader has asked for the bytes.
 */
bool paxos_coordinator_wants(const struct paxos_core *core, u64 instance,
			     const struct paxos_vid *id)
{
	const struct paxos_fast_tally *tally = paxos_fast_tally(core, instance);
	const int i = tally && tally->fetching ? possible_value(core, tally) : -1;

	return i >= 0 && paxos_vid_equal(&tally->id[i], id);
}

static void fetch_voted(struct paxos_core *core, struct paxos_fast_tally *tally, int i,
			struct paxos_outbox *ob)
{
	u64 voters, to = 0;

	if (tally->fetching)
		return;
	tally->fetching = true;
	for (voters = tally->voters[i]; voters; voters &= voters - 1)
		to |= paxos_node_bit(core->membership.voter[__ffs64(voters)].node);
	paxos_fragment_request(ob, to & ~paxos_core_self(core), tally->instance, core->grant.ballot,
			       &tally->id[i], U32_MAX);
}

static struct paxos_value *new_no_op(struct paxos_core *core)
{
	struct paxos_value *value = paxos_value_alloc(core->log.pool, 0, PAXOS_KIND_NO_OP, NULL);

	if (value)
		value->id.digest = paxos_value_digest(value, core->descent.origin);
	return value;
}

/*
 * Get the value that the leader must propose in order to recover an instance. The caller gets a
 * reference to the value. Returns NULL if the leader still has to wait, for example for votes or
 * for the bytes of the value.
 *
 * P15: the leader needs no PREPARE for this classic round, because the fast votes of a phase 1
 * quorum serve as promises for the classic ballot. That is safe for two reasons: a voter never
 * votes twice in one instance at the fast ballot, and no ballot lies between the fast and the
 * classic ballot.
 */
static struct paxos_value *recovery_value(struct paxos_core *core, struct paxos_slot *slot,
					  struct paxos_fast_tally *tally, struct paxos_outbox *ob)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;
	const int i = possible_value(core, tally);
	const bool chosen = i >= 0 && paxos_quorum_has(tally->voters[i], quorum->fast);
	struct paxos_value *value;

	if (!chosen && !paxos_quorum_has(tally->voted, quorum->phase_1))
		return NULL;
	/*
	 * If no value can have a fast quorum, any value is allowed. Prefer the value that this
	 * leader voted for, because this node has its bytes.
	 */
	if (i < 0)
		return slot->vval && paxos_value_is_intact(slot->vval, core->descent.origin) ?
		       paxos_value_get(slot->vval) : new_no_op(core);
	if (!chosen && slot->instance >= core->grant.fast.overdue)
		return NULL;
	value = paxos_log_value(slot, &tally->id[i]);
	if (!value)
		fetch_voted(core, tally, i, ob);
	return paxos_value_get(value);
}

/*
 * Update the counters and the penalty when the leader recovers an instance. Do not count the no-ops
 * that fill a closed span, because they say nothing about the load.
 */
static void count_recovery(struct paxos_core *core, const struct paxos_fast_tally *tally,
			   const struct paxos_value *value)
{
	if (value->kind == PAXOS_KIND_NO_OP && core->fast.span.closed)
		return;
	core->fast.counter[PAXOS_FAST_RECOVERIES]++;
	if (possible_value(core, tally) >= 0)
		return;
	core->fast.counter[PAXOS_FAST_COLLISIONS]++;
	core->grant.fast.penalty += PENALTY_COLLISION;
}

/* Begin classic rounds in the instances that need one. Returns false if the outbox had no room. */
static bool recover_instances(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_value *value[PAXOS_FAST_BATCH];
	struct paxos_slot *slot[PAXOS_FAST_BATCH];
	u64 s = lowest_in_span(core);
	u32 n = 0;

	for (; s < above_used(core) && n < paxos_fast_room(ob); s++) {
		struct paxos_fast_tally *tally = paxos_fast_tally(core, s);
		enum paxos_reason reason;

		if (!tally || !is_undecided(core, s) || paxos_fast_decide(core, tally, ob))
			continue;
		slot[n] = paxos_log_slot(&core->log, s, &reason);
		value[n] = slot[n] ? recovery_value(core, slot[n], tally, ob) : NULL;
		if (!value[n])
			continue;
		count_recovery(core, tally, value[n++]);
	}
	paxos_leader_recover(core, slot, value, n, ob);
	while (n)
		paxos_value_put(value[--n]);
	return s >= above_used(core);
}

/*
 * Ask for the missing votes in overdue instances. An instance is overdue if the leader no longer
 * waits for a fast quorum in it. To ask, the leader proposes a no-op at the fast ballot. A voter
 * that has already voted repeats its vote, and any other voter votes for the no-op. Returns false
 * if the outbox had no room.
 */
static bool remind_voters(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_coordination *c = &core->grant.fast;
	struct paxos_guess guess[PAXOS_FAST_BATCH];
	struct paxos_value *no_op;
	u32 n, room;

	c->remind = max(c->remind, lowest_in_span(core));
	if (c->remind >= c->overdue)
		return true;
	no_op = new_no_op(core);
	/* If there is no memory, the leader tries again after the next timeout. */
	if (!no_op)
		return true;
	while (c->remind < c->overdue && (room = paxos_fast_room(ob))) {
		for (n = 0; c->remind < c->overdue && n < room; c->remind++)
			if (is_undecided(core, c->remind))
				guess[n++] = (struct paxos_guess){ c->remind, no_op };
		paxos_fast_propose(core, core->fast.span.ballot, guess, n, paxos_core_others(core),
				   ob);
	}
	paxos_value_put(no_op);
	return c->remind >= c->overdue;
}

/*
 * Called when the timer has expired. Stop waiting for a fast quorum in instances below c->marked.
 */
static void time_out(struct paxos_core *core)
{
	struct paxos_coordination *c = &core->grant.fast;
	bool missing = false;
	u64 s;

	c->remind = lowest_in_span(core);
	c->overdue = max(c->overdue, c->marked);
	c->timeouts = min_t(u8, c->timeouts + 1, TIMEOUTS_MAX);
	c->due_at = 0;
	for (s = c->remind; s < c->overdue; s++) {
		struct paxos_fast_tally *tally = paxos_fast_tally(core, s);

		if (tally)
			tally->fetching = false;
		missing |= is_undecided(core, s);
	}
	if (missing)
		c->penalty += has_fast_quorum(core, 0) ? PENALTY_TIMEOUT : PENALTY_MAX;
}

/*
 * All instances share one timer. When the timer starts, c->marked records which instances are in
 * use, and only these instances become overdue when the timer expires. An instance that comes into
 * use meanwhile waits for the next run of the timer. So an instance becomes overdue after one to
 * two timeouts.
 */
static void run_timer(struct paxos_core *core)
{
	struct paxos_coordination *c = &core->grant.fast;

	if (lowest_in_span(core) >= c->marked) {
		c->due_at = 0;
		c->timeouts = 0;
	}
	if (c->due_at && core->now >= c->due_at)
		time_out(core);
	if (c->due_at || lowest_in_span(core) >= above_used(core))
		return;
	c->marked = above_used(core);
	c->due_at = core->now + max(c->wait_ms, min_t(u32, c->wait_ms << c->timeouts,
						      PAXOS_RETRY_MAX_MS));
}

/*
 * P38: does the leader reach too few voters to recover an instance? To stay leader, it needs
 * answers to its heartbeats from a phase 2 quorum. To recover an instance, it needs votes from a
 * phase 1 quorum. So if the phase 1 quorum is larger, the leader could stay leader and yet decide
 * nothing in the span.
 */
static bool cannot_recover(const struct paxos_core *core)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;

	return core->grant.fast.timeouts >= TIMEOUTS_ALONE && quorum->phase_1 > quorum->phase_2 &&
	       !paxos_quorum_has(paxos_stall_with_room(core, 0) | paxos_core_self(core),
				 quorum->phase_1);
}

/**
 * paxos_coordinator_step - do the leader's work for fast rounds
 * @core: the group, in which the option "fast" is on
 * @ob: the outbox, which may have messages already
 *
 * Context: any, under the group's lock; O(PAXOS_SPAN_MAX).
 */
void paxos_coordinator_step(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	struct paxos_coordination *c = &g->fast;
	bool done = true;

	if (!g->ballot)
		return;
	if (paxos_core_has_span(core, g->ballot)) {
		done &= announce_values(core, ob);
		run_timer(core);
		if (cannot_recover(core))
			return paxos_leader_end(core, PAXOS_GRANT_ALONE, 0, ob);
		done &= recover_instances(core, ob);
		/*
		 * This leader has seen no instance in use at or above g->next. If the decided
		 * prefix has reached g->next anyway, a higher ballot must have decided that
		 * instance. The leader closes the span in that case, too.
		 */
		if (c->penalty >= PENALTY_MAX || needs_classic(core) || core->log.prefix >= g->next)
			paxos_leader_close_span(core);
		done &= remind_voters(core, ob);
	}
	if (paxos_core_is_fast(core, g->ballot))
		extend_span(core);
	else if (done)
		open_span(core, ob);
	if (!paxos_core_has_span(core, g->ballot))
		return;
	run_timer(core);
	send_any(core, ob);
	c->wake_at = done ? c->due_at : core->now;
}
