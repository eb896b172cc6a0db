// SPDX-License-Identifier: GPL-2.0
/* See plan.h. */
#include "plan.h"

static struct stop *stops_of(const struct plan *p)
{
	return (void *)p->stops.data;
}

size_t plan_count(const struct plan *p)
{
	return p->stops.length / sizeof(struct stop);
}

const struct stop *plan_last(const struct plan *p, size_t later)
{
	return plan_count(p) > later ? &stops_of(p)[plan_count(p) - 1 - later] : &p->flushed;
}

void plan_note_dead(struct plan *p, size_t length)
{
	size_t i;

	if (p->flushed.compactions == p->compactions)
		p->flushed.dead = length;
	for (i = 0; i < plan_count(p); i++)
		if (stops_of(p)[i].compactions == p->compactions)
			stops_of(p)[i].dead = length;
}

const struct stop *plan_choose(struct plan *p, bool is_tight, bool reuses_pages)
{
	const bool can_gain_room = reuses_pages && p->flushed.at.instance;

	if (p->attempt == ATTEMPT_EMPTY && !can_gain_room)
		p->attempt = ATTEMPT_SMALL;
	if (p->attempt == ATTEMPT_WHOLE || (p->attempt == ATTEMPT_USUAL && !is_tight))
		return NULL;
	if (p->attempt == ATTEMPT_EMPTY || (can_gain_room && p->flushed.dead))
		return &p->flushed;
	return plan_count(p) ? stops_of(p) : NULL;
}

void plan_settle(struct plan *p, struct stop written, size_t purged)
{
	size_t i;

	while (plan_count(p) && stops_of(p)->layers <= written.layers)
		buffer_consume(&p->stops, sizeof(struct stop));
	for (i = 0; i < plan_count(p); i++) {
		stops_of(p)[i].layers -= written.layers;
		stops_of(p)[i].dead -= purged;
	}
	p->flushed = written;
	p->flushed.layers = 0;
	p->flushed.dead -= purged;
	p->attempt = p->attempt == ATTEMPT_EMPTY ? ATTEMPT_SMALL : ATTEMPT_USUAL;
}

void plan_fail(struct plan *p, int lack)
{
	p->attempt = (p->attempt + 1) % ATTEMPTS;
	if (p->attempt == ATTEMPT_USUAL)
		p->lack = lack;
}

static void forget_dead(struct stop *stop)
{
	stop->holds_dead |= !!stop->dead;
	stop->dead = 0;
}

void plan_forget_dead(struct plan *p, struct stop *sealed)
{
	size_t i;

	forget_dead(sealed);
	forget_dead(&p->flushed);
	for (i = 0; i < plan_count(p); i++)
		forget_dead(&stops_of(p)[i]);
}
