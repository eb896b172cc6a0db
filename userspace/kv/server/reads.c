// SPDX-License-Identifier: GPL-2.0
/*
 * Requests that wait for a barrier. Barriers have numbers, and a read gets that of the next one, so
 * it never shares a barrier that began before it arrived (E4). An idle server begins a barrier each
 * second, to learn whether the group still decides.
 */
#include <stdlib.h>

#include "server.h"

#define BARRIERS_MAX	4	/* in flight */
#define PROBE_TICKS	(SECOND / TICK)

struct read {
	STAILQ_ENTRY(read) link;
	struct call *call;
	struct arena arena;
	const void *request;
	read_cb serve, expired;
	uint64_t barrier;	/* 0 = it only waits until the server serves */
	uint64_t deadline;
};

static STAILQ_HEAD(, read) reads = STAILQ_HEAD_INITIALIZER(reads);
static size_t count, bytes;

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

void read_add(struct call *call, struct arena *arena, const void *request, bool linearizable,
	      read_cb serve, read_cb expired)
{
	struct read *r;

	/* The requests of a stream keep their order. */
	if (!linearizable && server.serving && !call->holds)
		return serve(call, request);
	if (count >= WAITING_MAX || bytes + arena->size > WAITING_BYTES)
		return call_fail(call, ERR_BUSY);
	if (linearizable)
		reads_want_barrier();
	r = reallocate(NULL, sizeof(*r));
	*r = (struct read){
		.call = call, .arena = *arena, .request = request, .serve = serve,
		.expired = expired, .barrier = linearizable ? wanted : 0,
		.deadline = clock_now() + REQUEST_TIME,
	};
	*arena = (struct arena){ NULL };
	call_hold(call);
	STAILQ_INSERT_TAIL(&reads, r, link);
	count++;
	bytes += r->arena.size;
}

static void end_first(read_cb cb)
{
	struct read *r = STAILQ_FIRST(&reads);

	STAILQ_REMOVE_HEAD(&reads, link);
	count--;
	bytes -= r->arena.size;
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

void reads_serve(void)
{
	const struct read *r;

	while (server.serving && (r = STAILQ_FIRST(&reads)) && r->barrier <= reached)
		end_first(r->serve);
}

static void reads_expire(uint64_t now)
{
	const struct read *r;

	while ((r = STAILQ_FIRST(&reads)) && r->deadline <= now)
		end_first(r->expired);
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
