// SPDX-License-Identifier: GPL-2.0
/*
 * The coordinator: the leader's part in fast rounds. The leader opens a span, extends the span as
 * the decided prefix rises, and announces the values decided in it. If an instance gets no fast
 * quorum, the leader proposes a value for it in a classic round. If that happens often, the leader
 * closes the span. See Lamport, "Fast Paxos", 2006, section 3.2. P14, P15
 */
#include "ballot.h"
#include "change.h"
#include "coordinator.h"
#include "fast.h"
#include "fragment.h"
#include "leader.h"
#include "stall.h"

/*
 * The leader keeps a penalty, and closes the span when the penalty reaches PENALTY_MAX. A fast
 * decision saves two message delays and lowers the penalty by one. In a collision two values
 * compete for one instance, and each loses about three delays. The span closes after four
 * collisions or two timeouts in a row, or soon if more than a quarter of the instances collide.
 */
#define PENALTY_COLLISION	3
#define PENALTY_TIMEOUT		6
#define PENALTY_MAX		12

/* The timeout for fast votes doubles at most this many times. */
#define TIMEOUTS_MAX		5

/* After this many timeouts in a row, the leader checks that it reaches enough voters. */
#define TIMEOUTS_ALONE		3

/*
 * A span opens only when no value is in flight. Under steady load, ask the members at this interval
 * to hold back new values until those in flight are decided.
 */
#define DRAIN_MS		1000

/*
 * Are enough voters for a fast quorum up, with room in their logs? Count only voters that answered
 * a heartbeat after the time @after.
 */
static bool has_fast_quorum(const struct paxos_core *core, u64 after)
{
	return paxos_quorum_has(paxos_stall_with_room(core, after) | paxos_core_self(core),
				core->membership.options.quorum.fast);
}

/*
 * Only classic rounds can refuse values or slow them down. The leader must close a span before the
 * logs are full, because the no-ops that fill a closed span need memory, and barriers wait for
 * these no-ops.
 */
static bool needs_classic(const struct paxos_core *core)
{
	const struct paxos_options *options = &core->membership.options;

	return core->grant.pace.limit || paxos_pool_is_nearly_full(core->log.pool) ||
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

/* Get one above the highest instance of the span that is in use. */
static u64 above_used(const struct paxos_core *core)
{
	return min(core->grant.next, core->fast.span.upto + 1);
}

/*
 * A single submitter causes no collisions, so fast rounds suit it. But it may always have values in
 * flight, which keeps a span from opening.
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
 * P14: g->next and all higher instances are free, because no promise reported a vote in them, and
 * this leader has proposed nothing in them. All earlier instances must be decided, so that one span
 * at a time is enough. P23: no change of the membership may be pending.
 */
static void open_span(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	struct paxos_coordination *c = &g->fast;

	if (paxos_core_has_span(core, g->ballot) && core->log.prefix < core->fast.span.upto)
		c->changed_at = core->now;
	/* A voter that has failed may be the reason why the last span was closed. */
	if (core->now - c->changed_at < c->pause_ms || paxos_change_is_pending(core) ||
	    needs_classic(core) || !has_fast_quorum(core, c->changed_at))
		return;
	if (g->next != core->log.prefix + 1)
		return ask_to_drain(core, ob);
	/* P26: the no-op for the first barrier needs a classic round, so propose it now. */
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

/* Extend the span after a quarter of it was used, so that few decisions need an ANY. */
static void extend_span(struct paxos_core *core)
{
	struct paxos_span *span = &core->fast.span;
	const u64 end = span_end(core);

	if (end <= span->upto || end - span->upto < (end - core->log.prefix) / 4)
		return;
	span->upto = end;
	core->grant.fast.any_at = 0;
}

/* Repeat ANY after heartbeats, for members that missed the ANY or have restarted. P3 */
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
 * Send the decided values of the span to all members. P18a: a DECIDED would not do, because a voter
 * may have voted for another value at the same ballot. Returns false if the outbox had no room.
 */
static bool announce_values(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_coordination *c = &core->grant.fast;
	const u64 upto = min(core->log.prefix, core->fast.span.upto);
	struct paxos_out *out = NULL;

	c->announced = max(c->announced, core->log.trim);
	for (; c->announced < upto; c->announced++) {
		const struct paxos_slot *slot = paxos_log_find(&core->log, c->announced + 1);

		if (PAXOS_VIOLATED(!slot) || !paxos_fast_room(ob))
			return false;
		if (slot->tally.ballot != core->grant.ballot &&
		    slot->chosen->kind != PAXOS_KIND_NO_OP) {
			c->gains++;
			if (c->penalty)
				c->penalty--;
		}
		if (!out || !paxos_outbox_append(ob, out, slot->instance, 0, slot->chosen, true)) {
			out = paxos_outbox_message(ob, PAXOS_WIRE_VALUES, paxos_core_members(core));
			if (!out)
				continue;
			paxos_outbox_append(ob, out, slot->instance, 0, slot->chosen, true);
		}
		/*
		 * Name only this instance as the prefix. A higher prefix would make the members ask
		 * for values that this leader is about to send.
		 */
		out->msg.values.prefix = slot->instance;
		out->msg.values.trim = core->log.trim;
	}
	return true;
}

/* Is an instance of the span neither decided nor in a classic round? */
static bool is_undecided(const struct paxos_core *core, u64 instance)
{
	const struct paxos_slot *slot = paxos_log_find(&core->log, instance);

	return !slot || (!slot->chosen && slot->vbal != core->grant.ballot);
}

/*
 * P13: get the index of the value that a fast quorum may have voted for, or -1 if there is none.
 * The voters whose votes are unknown may have voted for it, too. Once the votes of a phase 1 quorum
 * are known, at most one value passes this test. P14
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
 * Get the value to propose in a classic round, with a reference. Returns NULL if it is too early.
 *
 * P15: the fast votes of a phase 1 quorum count as promises for the classic ballot, because a voter
 * votes only once at the fast ballot, and no ballot lies between the fast and the classic one.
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
	/* Any value is allowed. Prefer the leader's own vote, because its bytes are here. */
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

/* Leave out the no-ops that fill a closed span, because they say nothing about the load. */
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
 * Ask for the missing votes in overdue instances, by proposing a no-op at the fast ballot. A voter
 * that has voted repeats its vote. Returns false if the outbox had no room.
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
	/* The next timeout tries again. */
	if (!no_op)
		return true;
	while (c->remind < c->overdue && (room = paxos_fast_room(ob))) {
		for (n = 0; c->remind < c->overdue && n < room; c->remind++)
			if (is_undecided(core, c->remind))
				guess[n++] = (struct paxos_guess){ c->remind, no_op };
		paxos_fast_propose(core, core->fast.span.ballot, guess, n, ob);
	}
	paxos_value_put(no_op);
	return c->remind >= c->overdue;
}

/* The timer has expired, so stop waiting for a fast quorum in instances below c->marked. */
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

/* One timer serves all instances, so an instance waits between one and two periods. */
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
 * P38: recovering an instance needs a phase 1 quorum. If that is the larger quorum, a leader may
 * get enough answers to its heartbeats to stay leader, and yet decide nothing in the span.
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
 * @core: the group, which has the option fast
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
		/* Only a higher ballot can move the prefix above all instances in use. */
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
