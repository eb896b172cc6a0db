// SPDX-License-Identifier: GPL-2.0
/* Runs the rule for trims and the machine of a host, as userspace/paxosctl/helper does. */
#include <errno.h>
#include <inttypes.h>

#include "world.h"

#define SILENT		10000	/* a connection without an answer fails */

void helper_restart(struct host *h)
{
	h->machine = (struct rebuild){ .keep = 0 };
	h->child = (struct child){ NULL };
	for_each_host(to)
		if (to->child.source == h)
			to->child.offer = 0;
}

/* No program can know that the files of a stopped application are gone. */
static bool positions_are_true(void)
{
	for_each_host(h)
		if (h->files.durable > h->app.store)
			return false;
	return true;
}

static void begin_log_after(struct host *h, uint64_t instance)
{
	const bool survived = group_survives();

	h->trim = instance;
	h->prefix = MAX(h->prefix, instance);
	require(!survived || group_survives() || !positions_are_true(),
		"1: no helper destroys the last state");
}

static void trim(struct host *h)
{
	const struct trim_wish wish = {
		h->prefix - w.log_size / ENTRY * 3 / 8, .first = h->machine.trims.helped,
	};
	const struct trim_view v = log_view(h);
	struct trim_members m;
	struct trim_plan plan;
	uint64_t asked = 0;

	if (!rebuild_may_plan(&h->machine, &v, &wish, w.now))
		return;
	for (plan = trim_plan(&v, NULL, &wish); plan.action == TRIM_ASK; asked |= plan.ask) {
		m = host_survey(h, asked);
		plan = trim_plan(&v, &m, &wish);
	}
	rebuild_note_plan(&h->machine, &v, &plan, h->files.durable, w.now);
	if (plan.limit > h->trim)
		begin_log_after(h, plan.limit);
}

/* Like start_find(). @own is UINT64_MAX if the node has no file to go on by. */
static void install(struct host *h, uint64_t own, uint64_t prefix)
{
	uint64_t start = own;

	for_each_host(m)
		if (m->prefix >= prefix && reaches(h, m) && m->trim > h->prefix &&
		    m->trim < m->prefix)
			start = MIN(start, m->trim);
	if (start == UINT64_MAX || start <= h->prefix)
		return;
	begin_log_after(h, start);
	h->needs_snapshot = false;
}

/* Like offer_snapshot(). */
static void ask(struct host *h)
{
	const struct rebuild_attempt *a = &h->machine.attempt;
	struct host *source = &w.host[a->source - 1];
	const struct trim_view v = log_view(source);
	struct rebuild_event *e = &h->child.event;

	h->child = (struct child){ source, .event = { EVENT_ANSWERED, .error = -ENODATA } };
	if (!reaches(h, source)) {
		e->error = -ETIMEDOUT;
		h->child.event_at = w.now + SILENT;
		return;
	}
	if (source->files.snapshot >= MAX(a->least, 1)) {
		h->child.offer = source->files.snapshot;
		*e = (struct rebuild_event){ e->kind, .instance = h->child.offer, w.state, true };
	} else if (a->least <= source->prefix && !trim_is_passed(&v)) {
		source->files.needed_at = source->files.durable ? w.now : 0;
		if (!source->app.work)
			ask_save(source);
	}
	e->told = a->inquires;
	if (e->told)
		e->has = host_holdings(source);
}

static void transfer_end(struct host *h, int error)
{
	h->child.receives = false;
	h->child.event = (struct rebuild_event){ EVENT_RECEIVED, .error = error };
}

void transfer_tick(struct host *h)
{
	const bool filling = (h->prefix - h->trim) * ENTRY > w.log_size / 4 * 3;
	struct child *c = &h->child;
	struct files *f = &h->files;
	uint64_t bytes;

	if (!c->receives || h->child_hangs)
		return;
	if (c->stops)
		return transfer_end(h, -EINTR);
	if (!c->offer || !reaches(h, c->source))
		return transfer_end(h, -ECONNRESET);
	bytes = MIN(speed_of(h), speed_of(c->source)) / 100 *
		rebuild_share(&h->machine, filling, 0, w.now);
	f->partial = f->partial_of == c->offer ? f->partial : 0;
	f->partial_of = c->offer;
	bytes = MIN(bytes, w.state - f->partial);
	require(!lacks_room(h, bytes), "1: no fetch takes the room of the store");
	f->partial += bytes;
	c->received += bytes;
	c->source->files.needed_at = c->source->files.durable ? w.now : 0;
	if (f->partial < w.state)
		return;
	f->partial = 0;
	put_snapshot(h, c->offer, true);
	transfer_end(h, 0);
}

static struct rebuild_event act(struct host *h, unsigned int actions, const struct rebuild_view *v)
{
	const struct rebuild *r = &h->machine;
	struct trim_members m;

	if (actions & DO_SAY_RESULT) {
		w.overtaken += !!r->result.log_size;
		if (r->result.log_size || !remedy_log_was_short(&h->reported, w.log_size, w.now))
			h->reported = r->result;
	}
	h->child.stops |= actions & DO_STOP;
	if (actions & DO_HANG_UP)
		h->child = (struct child){ NULL };
	if (actions & DO_DISCARD)
		h->files.partial = 0;
	if (actions & DO_INSTALL)
		install(h, v->log.instance, rebuild_start_prefix(r, v));
	if (actions & DO_INSTALL_BASE)
		install(h, UINT64_MAX, 0);
	if (actions & DO_RESIGN)
		w.leader = nodes_first(voting() & ~bit_of(h));
	h->child.receives |= actions & DO_RECEIVE;
	if (actions & DO_ASK)
		ask(h);
	if (actions & DO_SAVE)
		ask_save(h);
	if (!(actions & DO_COUNT))
		return (struct rebuild_event){ EVENT_NONE };
	m = host_survey(h, UINT64_MAX);
	return (struct rebuild_event){ EVENT_COUNTED, trim_may_rest(&m) };
}

static void step(struct host *h, struct rebuild_event e)
{
	struct rebuild *r = &h->machine;

	do {
		const enum rebuild_phase before = r->status.phase;
		struct rebuild_view v = host_view(h);
		unsigned int actions;

		if (e.bytes || r->need.bytes)
			v.lacks_room = lacks_room(h, w.state - h->files.partial);
		if (rebuild_is_calm(r, &v))
			v = (struct rebuild_view){ v.log, v.log_size, v.needs_snapshot };
		actions = rebuild_step(r, &v, &e, w.now);
		if (r->status.phase != before)
			note(h, "phase %d, obstacle %d, source %u, actions %#x", r->status.phase,
			     r->status.obstacle, r->attempt.source, actions);
		e = act(h, actions, &v);
	} while (e.kind);
}

void helper_tick(struct host *h)
{
	const bool crowded = (h->prefix - h->trim) * ENTRY > trim_crowded(w.log_size);
	const bool round = w.now >= h->round_at;
	struct rebuild *r = &h->machine;

	rebuild_note_prefix(r, h->prefix, w.now);
	if (crowded)
		trim(h);
	if (round)
		h->round_at = w.now + ROUND;
	if (round || w.now >= r->wake_at || (crowded && r->wake_at == UINT64_MAX))
		step(h, (struct rebuild_event){ EVENT_NONE });
	while (h->child.event.kind && w.now >= h->child.event_at) {
		const struct rebuild_event e = h->child.event;

		h->child.event.kind = EVENT_NONE;
		step(h, e);
	}
}
