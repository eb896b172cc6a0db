// SPDX-License-Identifier: GPL-2.0
/* The order of the work in one turn of the loop. */
#include "server.h"

#define NOTICE_TIME	(SECOND / 2)	/* for a client to learn that the server stops */
#define DRAIN_TIME	(2 * SECOND)
#define SWEEP_STEP	256		/* changes and records in a step of a compaction */
#define SWEEP_OWED_MAX	2000

static uint64_t next_tick;
static bool draining;
static bool has_backlog;	/* the next turn must not wait */

static void begin(struct call *call)
{
	if (method_is_meant(call))
		method_begin(call);
	else
		page_serve(call);
}

static void gone(struct call *call)
{
	method_end(call);
	job_end(call);
}

static const struct call_server handlers = { begin, method_take, job_resume, gone };

/* The turn that reads a store calls this again and again, so that probes get their answers. */
static void meanwhile(void)
{
	server.loading = true;
	server_turn(0);
	server.loading = false;
}

void server_start(const struct server_options *options)
{
	server = (struct server){ .options = *options, .now = clock_now() };
	server.meanwhile = meanwhile;
	call_server = &handlers;
	next_tick = 0;
}

/* E12: a call may wait for its lane as long as the group works. */
static void time_out_waiting_calls(void)
{
	if (MAX(commands_standstill(), reads_silence()) >= REQUEST_TIME)
		calls_time_out(server.now - REQUEST_TIME);
}

static void tick(void)
{
	if (next_tick)
		expiry_note_pause(server.now - next_tick);
	next_tick = server.now + TICK;
	certificate_tick();
	group_tick();
	commands_tick();
	stall_tick();
	time_out_waiting_calls();
	health_tick();
	locks_tick();
	reads_tick();
	expiry_tick();
	watches_tick();
	/* E9 */
	calls_tick(server.now, reads_silence() >= LEADERLESS_TIME);
	conns_tick(server.now);
}

static bool has_dead_records(void)
{
	return server.store && compaction_is_due(server.store);
}

static struct task_owner own_tasks;

static void sweep(struct task *task)
{
	if (has_dead_records())
		compaction_step(server.store, SWEEP_STEP);
	if (has_dead_records())
		task_add(task, &own_tasks, CLASS_COMPACTION);
}

/* Writers pay for twice the dead records that they can make, so they do not outrun the sweeps. */
static void compact(void)
{
	static struct task task = { .step = sweep };
	struct store *s = server.store;

	if (!s)
		return;
	if (s->unswept && compaction_is_due(s))
		compaction_step(s, (uint32_t)MIN(4 * s->unswept, SWEEP_OWED_MAX));
	s->unswept = 0;
	if (compaction_is_due(s))
		task_add(&task, &own_tasks, CLASS_COMPACTION);
}

/* A burst may pause "apply" for a moment, which is no reason to send clients away. */
static bool can_serve(void)
{
	static uint64_t unpaused_at;

	if (!server.paused)
		unpaused_at = server.now;
	return !draining && !server.loading && server.serving &&
	       !paxosnl_log_stalled(server.log) && server.now - unpaused_at < SECOND;
}

/* An election is no reason to send clients away, so a node without a leader may still be ready. */
static enum readiness readiness(void)
{
	if (!can_serve())
		return READY_FOR_NONE;
	return reads_silence() < LEADERLESS_TIME ? READY_FOR_ALL : READY_WITHOUT_QUORUM;
}

void server_turn(int timeout)
{
	const uint64_t until_tick = next_tick - MIN(server.now, next_tick);
	const int until_step = group_wait_time();

	timeout = MIN(timeout, (int)((until_tick + 999) / 1000));
	loop_turn(has_backlog ? 0 : MIN(timeout, until_step));
	server.now = clock_now();
	if (server.now >= next_tick)
		tick();
	group_step();
	callers_recheck();
	waits_step();
	defragment_step();
	conns_set_readiness(readiness());
	reads_serve();
	jobs_run(reads_expect_barrier(REPAY_MAX));
	conns_flush();
	calls_offer_room();
	compact();
	/* Sending may have made room for answers, or have let HTTP/1.1 read its next request. */
	has_backlog = calls_resume() || reads_can_serve() || tasks_are_due(ALL_CLASSES) ||
		      (server.has_work && server.log);
}

/* Not each client repeats a failed call: etcd's grpc-proxy cancels the watch that it was for. */
void server_drain(void)
{
	const uint64_t began = clock_now();

	draining = true;
	server_turn(0);
	while (server.serving && server.now - began < DRAIN_TIME &&
	       conns_are_busy(server.now - began < NOTICE_TIME))
		server_turn(50);
}

void server_stop(void)
{
	group_close();
	calls_fail(ERR_STOPPED);
	conns_close();
	hashing_close();
	commands_close();
	locks_close();
	defragment_step();
	reads_close();
	group_close_store();
}
