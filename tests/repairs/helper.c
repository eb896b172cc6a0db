// SPDX-License-Identifier: GPL-2.0
/* Runs the rule for trims and the machine of a host, as userspace/paxosctl/helper does. */
#include <errno.h>

#include "rules.h"

#define SILENT		10000	/* a connection without an answer fails */

void helper_restart(struct host *h)
{
	h->machine = (struct rebuild){ .keep = 0 };
	h->child = (struct child){ NULL };
	h->alone_since = 0;
	for_each_host(to)
		if (to->child.source == h)
			to->child.offer = 0;
}

static void begin_log_after(struct host *h, uint64_t instance)
{
	const bool survived = is_main_scene() && group_survives();

	h->alone_since = 0;
	h->trim = instance;
	h->prefix = MAX(h->prefix, instance);
	require(!survived || group_survives() || !positions_are_true(),
		"1: no helper destroys the last state");
}

static struct trim_plan follow_rule(struct host *h, const struct trim_view *v,
				    const struct trim_wish *wish)
{
	struct trim_plan plan = trim_plan(v, NULL, wish);
	uint64_t asked = 0;

	for (int questions = 0; plan.action == TRIM_ASK; questions++) {
		const struct trim_members m = host_survey(h, v, asked);

		require(questions <= HOSTS, "2: the questions of a trim end");
		plan = trim_plan(v, &m, wish);
		asked |= plan.ask;
	}
	check_trim(h, wish, &plan);
	if (plan.limit <= h->trim || (wish->by_hand && plan.limit < wish->to))
		return plan;
	if (!can_write(h) || !kernel_allows_trim(plan.limit))
		return plan;
	if (plan.action == TRIM_BY_SESSIONS) {
		h->files.sessions = plan.limit;
		h->files.damaged = false;
	}
	begin_log_after(h, plan.limit);
	return plan;
}

/* Under "trim auto", learn of an application. Returns false if a voter has not answered. */
static bool search_application(struct host *h)
{
	bool answered = true;

	if (w.policy != PAXOS_TRIM_AUTO)
		return false;
	h->files.mark |= w.registered;
	for_each_host(m) {
		if (answers(h, m))
			h->files.mark |= m->files.mark;
		else if (w.voters.nodes & bit_of(m))
			answered = false;
	}
	return answered;
}

/* Returns the limit of the rule. */
static uint64_t follow_wish(struct host *h, struct trim_wish wish)
{
	const bool answered = search_application(h);
	const struct node_facts f = host_facts(h);
	const struct trim_view v = node_log(&f);

	wish.unanswered = !answered && !wish.by_hand;
	return follow_rule(h, &v, &wish).limit;
}

/* "log trim" without "force". Returns how far the command would go. */
uint64_t trim_by_hand(struct host *h, uint64_t to)
{
	return follow_wish(h, (struct trim_wish){ to, .by_hand = true });
}

/* Trim as far as the helper can, then as far as an operator can, and undo both. */
void try_trims(struct host *h)
{
	const struct host before = *h;

	follow_wish(h, (struct trim_wish){ h->prefix, .first = draw(1 << w.hosts) });
	*h = before;
	trim_by_hand(h, trim_by_hand(h, h->prefix + 1));
	trim_by_hand(h, h->prefix);
	*h = before;
}

/* Get the last instance that the policy lets go. */
static uint64_t unkept(const struct host *h, bool crowded)
{
	uint64_t to = h->prefix - MIN(h->prefix, w.keep);

	if (w.policy == PAXOS_TRIM_AUTO)
		return h->prefix - w.log_size / ENTRY * 3 / 8;
	if (crowded)
		return MIN(to, h->trim + (h->prefix - h->trim) / 4);
	for_each_host(m)
		to = m->up ? MIN(to, m->prefix) : to;
	return to;
}

static void trim(struct host *h, bool crowded)
{
	const struct trim_wish wish = {
		unkept(h, crowded), .unanswered = !search_application(h),
		.first = h->machine.trims.helped,
	};
	const struct node_facts f = host_facts(h);
	const struct trim_view v = node_log(&f);
	struct trim_plan plan;

	if (!rebuild_may_plan(&h->machine, &v, &wish, w.now))
		return;
	plan = follow_rule(h, &v, &wish);
	check_lone_wait(h, &plan);
	rebuild_note_plan(&h->machine, &v, &plan, has_position(h), w.now);
}

/* Like start_find(). @own is UINT64_MAX if the node has no file to go on by. */
static void install(struct host *h, uint64_t own, uint64_t prefix)
{
	uint64_t start = own;

	for_each_host(m)
		if (m->prefix >= prefix && reaches(h, m) && m->trim > h->prefix &&
		    m->trim < m->prefix)
			start = MIN(start, m->trim);
	if (start == UINT64_MAX || start <= h->prefix || !can_write(h))
		return;
	begin_log_after(h, start);
	h->files.skipped = start;
	h->needs_snapshot = false;
}

/* Like carry_state() for a request. It matters only for a bad state, which gets a new digest. */
static void carry_bad_state(struct host *h, uint64_t least)
{
	const struct files *f = &h->files;
	const bool can_carry = f->snapshot >= MAX(f->durable, w.last_value) && least <= h->prefix;

	if (f->digest & BAD && can_carry && f->snapshot < least && f->request.exists)
		put_snapshot(h, h->prefix, new_digest(true));
}

/* This stands for offer_snapshot(). */
static void ask(struct host *h)
{
	const struct rebuild_attempt *a = &h->machine.attempt;
	struct host *source = &w.host[a->source - 1];
	const struct node_facts f = host_facts(source);
	const struct trim_view v = node_log(&f);
	struct rebuild_event *e = &h->child.event;

	h->child = (struct child){ source, .event = { EVENT_ANSWERED, .error = -ENODATA } };
	if (!reaches(h, source)) {
		e->error = -ETIMEDOUT;
		h->child.event_at = w.now + SILENT;
		return;
	}
	if (source->unreadable)
		return;
	carry_bad_state(source, a->least);
	if (source->files.snapshot >= MAX(a->least, 1)) {
		h->child.has_state = true;
		h->child.offer = source->files.snapshot;
		*e = (struct rebuild_event){ e->kind, .instance = h->child.offer, w.state, true };
		h->child.digest = source->files.digest;
		e->digest = h->child.digest;
	} else if (a->least <= source->prefix && !a->state && !trim_has_application(&v)) {
		h->child.offer = source->prefix;
		*e = (struct rebuild_event){ e->kind, .instance = h->child.offer, ENTRY };
	} else if (a->least <= source->prefix && !trim_is_passed(&v)) {
		note_need(source);
		if (!source->app.work)
			ask_save(source);
	}
	e->told = a->inquires;
	if (e->told)
		e->has = host_answer(source);
}

static void transfer_end(struct host *h, int error)
{
	h->child.receives = false;
	h->child.event = (struct rebuild_event){ EVENT_RECEIVED, .error = error };
}

/* Each attempt holds the log of its source for a moment, unless there are enough copies. */
static void fail_to_write(struct host *h)
{
	if (w.now - h->failed_at > MINUTE / 6 || are_enough(certain_copies(h, 0)))
		h->failing_since = w.now;
	h->failed_at = w.now;
	require(w.now - h->failing_since < 5 * MINUTE / 2, "5: a disk that fails backs off");
	transfer_end(h, -EROFS);
}

/* The directory refuses a snapshot without a state if the node needs one. */
static void receive_sessions(struct host *h)
{
	if (own_state(h) || (h->files.mark && w.policy == PAXOS_TRIM_AUTO))
		return transfer_end(h, -EBUSY);
	h->files.sessions = h->child.offer;
	h->files.damaged = false;
	transfer_end(h, 0);
}

void transfer_tick(struct host *h)
{
	struct child *c = &h->child;
	struct files *f = &h->files;
	uint64_t bytes;

	if (!c->receives || h->child_hangs)
		return;
	if (c->stops)
		return transfer_end(h, -EINTR);
	if (!c->offer || !reaches(h, c->source))
		return transfer_end(h, -ECONNRESET);
	if (h->read_only)
		return fail_to_write(h);
	if (!c->has_state)
		return receive_sessions(h);
	bytes = MIN(speed_of(h), speed_of(c->source)) / 100 *
		rebuild_share(&h->machine, is_filling(h), 0, w.now);
	f->partial = f->partial_of == c->offer ? f->partial : 0;
	f->partial_of = c->offer;
	bytes = MIN(bytes, w.state - f->partial);
	require(!lacks_room(h, bytes), "1: no fetch takes the room of the store");
	f->partial += bytes;
	c->received += bytes;
	note_need(c->source);
	if (f->partial < w.state)
		return;
	f->partial = 0;
	f->copied = c->offer;
	put_snapshot(h, c->offer, c->digest);
	transfer_end(h, 0);
}

static struct rebuild_event act(struct host *h, unsigned int actions, const struct rebuild_view *v)
{
	const struct rebuild *r = &h->machine;
	struct trim_members m;

	if (actions & DO_SAY_RESULT) {
		require(r->result.ms < 5 * MINUTE + 8 * w.state / MIB * TICK,
			"5: a standstill does not count as the speed of a rebuild");
		w.overtaken += !!r->result.log_size;
		if (r->result.log_size || !remedy_log_was_short(&h->reported, w.log_size, w.now))
			h->reported = r->result;
	}
	h->child.stops |= actions & DO_STOP;
	if (actions & DO_HANG_UP)
		h->child = (struct child){ NULL };
	if (actions & DO_DISCARD)
		h->files.partial = 0;
	if (actions & DO_INSTALL) {
		install(h, v->log.instance, rebuild_start_prefix(r, v));
		if (!h->needs_snapshot && v->log.file == FILE_POSITION)
			require(log_end(h) >= MIN(h->files.durable, v->highest),
				"3: a new log has room for the entries up to the store");
	}
	if (actions & DO_INSTALL_BASE)
		install(h, UINT64_MAX, 0);
	if (actions & DO_RESIGN && is_quorum(&w.voters, voting()))
		w.leader = nodes_first(w.voters.nodes & voting() & ~bit_of(h));
	if (actions & DO_RECEIVE)
		check_fetch(h, h->child.digest);
	h->child.receives |= actions & DO_RECEIVE;
	w.appends |= actions & DO_APPEND;
	if (actions & DO_ASK)
		ask(h);
	if (actions & DO_SAVE)
		ask_save(h);
	if (!(actions & DO_COUNT))
		return (struct rebuild_event){ EVENT_NONE };
	m = host_survey(h, &v->log, UINT64_MAX);
	return (struct rebuild_event){ EVENT_COUNTED, trim_may_rest(&m) };
}

/* @bytes is the size of the snapshot that a member has offered. */
static struct rebuild_view look(const struct host *h, uint64_t bytes)
{
	const struct node_facts f = host_facts(h);
	struct rebuild_view v = node_view(&f);

	if (rebuild_is_calm(&h->machine, &v))
		return (struct rebuild_view){ v.log, v.log_size, v.needs_snapshot };
	for_each_host(m)
		if (m != h && m->up)
			node_view_member(&v, m->node, m->trim, m->prefix);
	check_progress(h, v.progress_at);
	v.leader = w.leader;
	v.voters = w.voters.nodes & ~bit_of(h);
	v.locked = w.kind == APP_SAVING && h->app.work == WORK_SAVE;
	v.child_steps = h->child.received;
	v.received = h->child.received;
	if (bytes > h->files.partial)
		v.lacks_room = lacks_room(h, bytes - h->files.partial);
	return v;
}

/* A node that turns an offer down makes its source save, so it must wait for that save. */
static void check_second_request(struct host *h, const struct rebuild_event *e,
				 unsigned int actions)
{
	if (h->declined_at == w.now && e->error == -ENODATA && e->has.live && !e->has.down)
		require(h->machine.status.phase == PHASE_SAVING, "5: a requested save is awaited");
	h->declined_at = e->has_state && actions & DO_ASK ? w.now : 0;
}

static void step(struct host *h, struct rebuild_event e)
{
	struct rebuild *r = &h->machine;

	do {
		const enum rebuild_phase before = r->status.phase;
		const struct rebuild_view v = look(h, e.bytes ? : r->need.bytes);
		const unsigned int actions = rebuild_step(r, &v, &e, w.now);

		if (r->status.phase != before)
			note(h, "phase %d, obstacle %d, source %u, actions %#x", r->status.phase,
			     r->status.obstacle, r->attempt.source, actions);
		if (e.kind == EVENT_ANSWERED)
			check_second_request(h, &e, actions);
		e = act(h, actions, &v);
	} while (e.kind);
}

void helper_tick(struct host *h)
{
	const bool crowded = log_used(h) > trim_crowded(w.log_size);
	const bool round = w.now >= h->round_at;
	struct rebuild *r = &h->machine;

	rebuild_note_prefix(r, h->prefix, w.now);
	if (w.policy != PAXOS_TRIM_MANUAL && (crowded || (round && w.policy != PAXOS_TRIM_AUTO)))
		trim(h, crowded);
	if (round) {
		h->round_at = w.now + ROUND;
		h->files.mark |= h->files.snapshot || (w.registered && w.policy == PAXOS_TRIM_AUTO);
		if (r->status.phase <= PHASE_PASSED)
			h->files.partial = 0;
	}
	if (round || w.now >= r->wake_at || (crowded && r->wake_at == UINT64_MAX))
		step(h, (struct rebuild_event){ EVENT_NONE });
	while (h->child.event.kind && w.now >= h->child.event_at) {
		const struct rebuild_event e = h->child.event;

		h->child.event.kind = EVENT_NONE;
		step(h, e);
	}
}
