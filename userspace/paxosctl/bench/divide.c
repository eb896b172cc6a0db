// SPDX-License-Identifier: GPL-2.0
/*
 * Divides the mean latency of a run. Network and disk are the floor, which follows from the way of
 * a request. The module times each commit, so the remainder splits into the waits inside and
 * outside of the module. A figure that contradicts the measured latency is dropped.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "explain.h"

#define REPORT_ERROR	1000	/* of another host's last write */
#define PROBE_ERROR	50	/* a probe may take so much longer than a request */
#define WORK_MAX	200	/* the hosts' own work for one request */

static const struct floor no_floor = { UNMEASURED, UNMEASURED };

/* One coarse sample says less than this host's mean, unless it shows another kind of disk. */
static bool has_other_disk(const struct figures *f, const struct voter_figures *v)
{
	if (v->last_write == UNMEASURED || f->flush == UNMEASURED)
		return false;
	return !f->flush || v->last_write > f->flush + f->flush / 5 + REPORT_ERROR ||
	       f->flush > 2 * v->last_write + REPORT_ERROR;
}

/* Under load, the module's probes wait behind the values. That wait is no distance. */
static uint64_t distance_of(const struct voter_figures *v)
{
	const bool loaded = v->idle_trip && v->trip != UNMEASURED &&
			    v->trip > v->idle_trip + v->idle_trip / 4 + WORK_MAX;

	return loaded ? v->idle_trip : v->trip;
}

/* Get the time until this host has the answer of @node. @reports: use other hosts' last writes. */
static struct floor answer_of(const struct figures *f, uint32_t node, bool reports)
{
	const struct voter_figures *v = &f->voter[node - 1];
	struct floor answer = { 0, f->reads ? 0 : f->flush, node, f->node };

	if (node == f->node)
		return answer;
	answer.trip = distance_of(v);
	if (f->reads || v->no_journal) {
		answer.flush = 0;
	} else if (reports && has_other_disk(f, v)) {
		answer.flush = v->last_write ? : UNMEASURED;
		answer.flush_at = node;
	}
	return answer;
}

static uint64_t answer_rank(const struct floor *answer)
{
	return answer->trip == UNMEASURED ? UINT64_MAX : floor_time(answer);
}

static int compare_answers(const void *a, const void *b)
{
	return (answer_rank(a) > answer_rank(b)) - (answer_rank(a) < answer_rank(b));
}

/* Get the answer that completes a quorum at this host. */
static struct floor answer_of_quorum(const struct figures *f, bool reports)
{
	struct floor answers[PAXOS_NODE_MAX];
	uint32_t node, n = 0;

	for (node = 1; node <= PAXOS_NODE_MAX; node++)
		if (node == f->node ? f->votes : f->voter[node - 1].votes)
			answers[n++] = answer_of(f, node, reports);
	qsort(answers, n, sizeof(*answers), compare_answers);
	return f->quorum && f->quorum <= n ? answers[f->quorum - 1] : no_floor;
}

static struct floor follow_request(const struct figures *f, bool reports)
{
	/* A follower and the leader suffice as a quorum of two. */
	const bool pair = f->votes && f->quorum == 2;
	const struct floor quorum = answer_of_quorum(f, reports);
	struct floor leader;

	/* The requests of such a run have taken different ways. */
	if (!f->leader || f->elections)
		return no_floor;
	if (f->leader == f->node || f->fast)
		return quorum;
	leader = answer_of(f, f->leader, reports);
	/* A reader asks the voters itself. */
	if (f->reads)
		return compare_answers(&quorum, &leader) > 0 ? quorum : leader;
	/* The two disks of a pair write at the same time. */
	if (pair && f->flush > measured_or_0(leader.flush)) {
		leader.flush = f->flush;
		leader.flush_at = f->node;
	}
	leader.goes_on = !pair && f->quorum > 1;
	return leader;
}

static bool fits_into(uint64_t time, uint64_t limit)
{
	return time <= limit + limit / 10 + PROBE_ERROR;
}

/* The path may have become longer, so an old round trip counts only if a request was that fast. */
static bool is_outdated(const struct figures *f, const struct floor *floor)
{
	const uint64_t time = floor_time(floor) + (floor->goes_on ? measured_or_0(floor->trip) : 0);

	return floor->trip != UNMEASURED && f->voter[floor->trip_to - 1].trip_is_old &&
	       f->fastest > time + time / 5 + WORK_MAX;
}

/* Without an idle round trip, only the fastest request shows that the probes have met a queue. */
static bool includes_queue(const struct figures *f, const struct floor *floor)
{
	return measured_or_0(floor->trip) > 2 * f->fastest &&
	       !f->voter[floor->trip_to - 1].idle_trip;
}

/* @limit: the measured time that includes the floor. */
static struct floor find_floor(const struct figures *f, uint64_t limit)
{
	struct floor floor = follow_request(f, true);
	uint64_t time;

	if (!fits_into(floor_time(&floor), limit))
		floor = follow_request(f, false);
	if (!fits_into(floor.trip, limit) || is_outdated(f, &floor) || includes_queue(f, &floor))
		floor.trip = UNMEASURED;
	if (!fits_into(floor_time(&floor), limit))
		floor.flush = UNMEASURED;
	/* Within their error, both figures give way to the measured time. */
	time = floor_time(&floor);
	if (time > limit && floor.trip != UNMEASURED)
		floor.trip = floor.trip * limit / time;
	if (time > limit && floor.flush != UNMEASURED)
		floor.flush = floor.flush * limit / time;
	return floor;
}

/* The module times no read, and has one mean for the values of all programs. */
static bool is_timed_by_module(const struct figures *f)
{
	return !f->reads && f->commit != UNMEASURED && f->commits >= f->requests &&
	       f->commits <= f->requests + f->requests / 20;
}

struct division bench_divide(const struct figures *f)
{
	const bool timed = is_timed_by_module(f);
	const uint64_t served = f->mean - f->queued;
	const uint64_t inside = timed ? MIN(f->commit, served) : served;
	struct division d = { .floor = find_floor(f, inside), .rest = f->mean };
	unsigned int i;

	d.part[PART_NETWORK] = d.floor.goes_on ? UNMEASURED : d.floor.trip;
	d.part[PART_DISK] = f->reads ? 0 : d.floor.flush;
	d.part[PART_MODULE] = UNMEASURED;
	if (timed && d.part[PART_NETWORK] != UNMEASURED && d.part[PART_DISK] != UNMEASURED)
		d.part[PART_MODULE] = inside - floor_time(&d.floor);
	d.part[PART_WAKING] = timed ? served - inside : UNMEASURED;
	d.part[PART_QUEUE] = f->queued;
	for (i = 0; i < PARTS; i++)
		d.rest -= measured_or_0(d.part[i]);
	return d;
}
