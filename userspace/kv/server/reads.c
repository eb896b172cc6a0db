// SPDX-License-Identifier: GPL-2.0
/*
 * Requests that wait for a barrier. Barriers have numbers, and a read gets that of the next one, so
 * it never shares a barrier that began before it arrived (E4). An idle server begins a barrier each
 * second, to learn whether the group still decides.
 */
#include <limits.h>
#include <stdlib.h>

#include "server.h"

#define BARRIERS_MAX	16	/* in flight; a channel of the module takes no more */
#define BARRIERS_BURST	4	/* so many begin at once, and further ones are paced */
#define RECENT_TRIPS	4
#define PACE_MIN	(SECOND / 2000)
#define TURN_VISITS	4096	/* after which the reads wait for the next turn of the loop */
#define AT_ONCE_VISITS	256	/* after which a serializable read queues like the others */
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

struct barrier {
	uint64_t number;	/* 0 = it is not in flight */
	uint64_t begun_at;
};

static struct barrier flying[BARRIERS_MAX];
static unsigned int n_flying;
static uint64_t round_trip, paced_until;
static uint64_t shortest_trip = UINT64_MAX;	/* under the present leader */
static uint64_t recent_trips[RECENT_TRIPS];
static uint64_t wanted, begun, reached, reported;
static bool paused;	/* until the next tick, after a failure */

/* Ticks do not pass while the process is stopped, so a pause is not taken for a lost leader. */
static unsigned int idle_ticks, silent_ticks;

uint64_t reads_want_barrier(void)
{
	wanted = begun + 1;
	return wanted;
}

bool reads_have_reached(uint64_t barrier)
{
	return barrier <= reached;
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
	if (!linearizable && server.serving && !call->holds && (spent < AT_ONCE_VISITS || is_probe))
		return serve(call, request);
	if (linearizable)
		call->barrier = reads_want_barrier();
	r = pool_take(sizeof(*r));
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
	pool_give(r);
}

/* A round trip includes the steps that have run meanwhile, so only the shortest shows the path. */
static void note_trip(uint64_t time)
{
	static unsigned int trips;
	static uint32_t leader;

	recent_trips[trips++ % RECENT_TRIPS] = time;
	shortest_trip = leader == server.info.leader ? MIN(shortest_trip, time) : time;
	leader = server.info.leader;
}

uint64_t reads_recent_trip(void)
{
	uint64_t least = UINT64_MAX;
	size_t i;

	for (i = 0; i < RECENT_TRIPS; i++)
		least = MIN(least, recent_trips[i] ? : round_trip);
	return least;
}

static void barrier_done(const struct paxosnl_receipt *receipt, void *slot)
{
	struct barrier *b = slot;

	if (!receipt->status) {
		reached = MAX(reached, b->number);
		round_trip = server.now - b->begun_at;
		note_trip(round_trip);
	} else {
		paused = true;
		wanted = begun + 1;
	}
	b->number = 0;
	n_flying--;
}

int reads_wait_time(void)
{
	if (wanted <= begun || paused || n_flying == BARRIERS_MAX)
		return INT_MAX;
	if (n_flying < BARRIERS_BURST || server.now >= paced_until)
		return 0;
	return (int)((paced_until - server.now + 999) / 1000);
}

bool reads_begin_barrier(void)
{
	struct barrier *b = flying;

	if (reads_wait_time())
		return false;
	while (b->number)
		b++;
	if (paxosnl_log_barrier(server.log, barrier_done, b)) {
		paused = true;
		return false;
	}
	*b = (struct barrier){ .number = ++begun, .begun_at = server.now };
	n_flying++;
	/* The barriers must last for a round trip, or the next read would wait for two. */
	paced_until = server.now + MAX(round_trip / BARRIERS_MAX, PACE_MIN);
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

bool reads_expect_barrier(uint64_t within)
{
	return n_flying && !TAILQ_EMPTY(&reads) && server.serving && silent_ticks <= 1 &&
	       shortest_trip <= within;
}

bool reads_can_serve(void)
{
	return server.serving && first_due(TAILQ_FIRST(&reads));
}

/* Serves the oldest read of each connection. Returns true if it has passed over any other. */
static bool serve_one_each(void)
{
	struct read *r, *later = TAILQ_FIRST(&reads);
	static uint64_t turn;
	bool has_more = false;

	turn++;
	while (server.serving && spent < TURN_VISITS && (r = first_due(later))) {
		struct conn *conn = r->call->conn;

		later = TAILQ_NEXT(r, link);
		if (conn && conn->served_in == turn) {
			has_more = true;
			continue;
		}
		if (conn)
			conn->served_in = turn;
		read_end(r, r->serve);
	}
	return has_more;
}

static void serve_oldest(uint64_t end)
{
	struct read *r, *later = TAILQ_FIRST(&reads);

	while (server.serving && spent < TURN_VISITS && (r = first_due(later))) {
		later = TAILQ_NEXT(r, link);
		read_end(r, r->serve);
		if (clock_now() >= end)
			break;
	}
}

/* E18: a burst of reads delays neither the log, nor the single read of another connection. */
void reads_serve(void)
{
	spent = 0;
	if (serve_one_each())
		serve_oldest(clock_now() + TURN_TIME);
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
}

uint64_t reads_silence(void)
{
	return silent_ticks * TICK;
}

void reads_abandon(void)
{
	memset(flying, 0, sizeof(flying));
	n_flying = 0;
	reported = reached;
	wanted = begun + 1;
}

void reads_close(void)
{
	reads_expire(UINT64_MAX);
}
