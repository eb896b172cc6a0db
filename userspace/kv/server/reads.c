// SPDX-License-Identifier: GPL-2.0
/*
 * Requests that wait for a barrier. Barriers have numbers, and a read gets that of the next one, so
 * it never shares a barrier that began before it arrived (E4). An idle server begins a barrier each
 * second, to learn whether the group still decides.
 */
#include <stdlib.h>

#include "server.h"

#define BARRIERS_MAX	4	/* in flight */
#define TURN_VISITS	4096	/* after which the reads wait for the next turn of the loop */
#define PROBE_TICKS	(SECOND / TICK)

struct read {
	TAILQ_ENTRY(read) link;
	struct call *call;
	struct arena arena;
	const void *request;
	read_cb serve, expired;
	uint64_t barrier;	/* 0 = it only waits until the server serves */
	uint64_t deadline;
};

static TAILQ_HEAD(, read) reads = TAILQ_HEAD_INITIALIZER(reads);
static size_t spent;

/* The number of each barrier in flight, 0 = none. */
static uint64_t flying[BARRIERS_MAX];
static uint64_t wanted, begun, reached, reported;
static bool paused;	/* until the next tick, after a failure */

/* Ticks do not pass while the process is stopped, so a pause is not taken for a lost leader. */
static unsigned int idle_ticks, silent_ticks;

void reads_want_barrier(void)
{
	wanted = begun + 1;
	server.has_work = true;
}

void reads_charge(const struct answer *a)
{
	spent += a->visits + a->bytes.length / 128;
}

void read_add(struct call *call, struct arena *arena, const void *request, bool linearizable,
	      read_cb serve, read_cb expired)
{
	const bool is_probe = call->lane == LANE_PROBE;
	struct read *r;

	/* The requests of a stream keep their order. */
	if (!linearizable && server.serving && !call->holds && (spent < TURN_VISITS || is_probe))
		return serve(call, request);
	if (linearizable) {
		reads_want_barrier();
		call->barrier = wanted;
	}
	r = reallocate(NULL, sizeof(*r));
	*r = (struct read){
		.call = call, .arena = *arena, .request = request, .serve = serve,
		.expired = expired, .barrier = call->barrier,
		.deadline = clock_now() + REQUEST_TIME,
	};
	/* E12: its time in the lane counts as far as the group was silent. */
	if (call->ticket.since)
		r->deadline -= MIN(clock_now() - call->ticket.since, reads_silence());
	*arena = (struct arena){ NULL };
	call_hold(call);
	if (is_probe)
		TAILQ_INSERT_HEAD(&reads, r, link);
	else
		TAILQ_INSERT_TAIL(&reads, r, link);
}

static void read_end(struct read *r, read_cb cb)
{
	TAILQ_REMOVE(&reads, r, link);
	if (!r->call->ended && cb)
		cb(r->call, r->request);
	else if (!r->call->ended)
		call_fail(r->call, ERR_TIMEOUT);
	call_release(r->call);
	arena_free(&r->arena);
	free(r);
}

static void barrier_done(const struct paxosnl_receipt *receipt, void *slot)
{
	uint64_t *number = slot;

	if (!receipt->status) {
		reached = MAX(reached, *number);
	} else {
		paused = true;
		wanted = begun + 1;
	}
	*number = 0;
	server.has_work |= wanted > begun;
}

bool reads_begin_barrier(void)
{
	uint64_t *slot = flying;

	while (slot < flying + BARRIERS_MAX && *slot)
		slot++;
	if (paused || wanted <= begun || slot == flying + BARRIERS_MAX ||
	    paxosnl_log_barrier(server.log, barrier_done, slot))
		return false;
	*slot = ++begun;
	return true;
}

bool reads_confirmed(uint64_t *silence)
{
	if (reported == reached)
		return false;
	*silence = reads_silence();
	reported = reached;
	idle_ticks = 0;
	silent_ticks = 0;
	return true;
}

static struct read *first_due(struct read *r)
{
	while (r && r->barrier > reached)
		r = TAILQ_NEXT(r, link);
	return r;
}

bool reads_can_serve(void)
{
	return server.serving && first_due(TAILQ_FIRST(&reads));
}

/* However long the reads take, the log and the clients get their turn between them (E16). */
void reads_serve(void)
{
	struct read *r, *later = TAILQ_FIRST(&reads);

	for (spent = 0; server.serving && spent < TURN_VISITS && (r = first_due(later));) {
		later = TAILQ_NEXT(r, link);
		read_end(r, r->serve);
	}
}

static bool waits_for_group(const struct read *r)
{
	return !server.serving || r->barrier > reached;
}

static void reads_expire(uint64_t now)
{
	struct read *r, *later;

	for (r = TAILQ_FIRST(&reads); r; r = later) {
		later = TAILQ_NEXT(r, link);
		if (r->deadline <= now && waits_for_group(r))
			read_end(r, r->expired);
	}
}

void reads_tick(void)
{
	reads_expire(server.now);
	paused = false;
	if (wanted > reached)
		silent_ticks++;
	else if (++idle_ticks >= PROBE_TICKS || !server.info.leader)
		reads_want_barrier();
	server.has_work |= wanted > begun;
}

uint64_t reads_silence(void)
{
	return silent_ticks * TICK;
}

void reads_abandon(void)
{
	memset(flying, 0, sizeof(flying));
	reported = reached;
	wanted = begun + 1;
}

void reads_close(void)
{
	reads_expire(UINT64_MAX);
}
