// SPDX-License-Identifier: GPL-2.0
/* Names the largest avoidable part of a run's latency, and its cause. */
#include <sys/param.h>

#include "explain.h"

#define FLOOR_GOOD	500	/* a local network, or a server's SSD, takes less */
#define WAIT_GOOD	150	/* a quiet host takes less for its work, or to wake a program */
#define CROWD		4	/* so many requests at once wait for each other */
#define VALUE_LONG	512	/* from so many bytes on, a narrow link delays a single value */
#define STALL_MEDIANS	8	/* ordinary queueing holds up no request for so many medians */
#define LONG_FLUSH	3	/* buckets above the median: over four times as long */

#define REPAIR_TIMER	1500	/* what a repair takes beside its round trips and flushes */
#define REPAIR_LEAST	300
#define REPAIRS_FEW	3	/* fewer may be chance */

struct suspect {
	enum bench_verdict verdict;
	uint64_t time;
};

/* Get the mean number of requests in flight, by Little's law, but at least 1. */
static double in_flight(const struct figures *f)
{
	const double sum = (double)(f->mean - f->queued) * (double)f->requests;

	return MAX(sum / (double)MAX(f->time, 1), 1);
}

/* Get the most that pauses of this sum add to the mean: each holds up all requests in flight. */
static uint64_t cost_of_pauses(const struct figures *f, uint64_t sum)
{
	return (uint64_t)((double)measured_or_0(sum) * in_flight(f) / (double)f->requests);
}

/* A wait for a CPU also holds up the requests that come due in it, each for up to the p99. */
static uint64_t wait_for_cpu(const struct figures *f)
{
	const double share = (double)measured_or_0(f->cpu_wait) / (double)MAX(f->time, 1);

	return MAX(cost_of_pauses(f, f->cpu_wait), (uint64_t)(share * (double)f->p99));
}

/* Get the most that a value waits for an earlier write to end. */
static uint64_t wait_for_disk(const struct figures *f, const struct floor *floor)
{
	const double busy = (double)measured_or_0(f->flushing) / (double)MAX(f->time, 1);
	const uint64_t flush = measured_or_0(floor->flush);

	return floor->flush_at == f->node && busy < 1 ? (uint64_t)((double)flush * busy) : flush;
}

/* One in @one_in requests takes @tail. Are there enough repairs for that, and is it that long? */
static bool has_repairs_in_tail(const struct figures *f, const struct floor *floor, uint64_t tail,
				uint64_t one_in)
{
	const uint64_t repair = MAX(measured_or_0(floor->trip) / 2, REPAIR_LEAST);

	return measured_or_0(f->repairs) >= MAX(f->requests / one_in / 2, REPAIRS_FEW) &&
	       tail >= f->median + repair + 2 * measured_or_0(floor->flush);
}

/* Do the repairs show in the latency, and can they account for half of @wait? */
static bool is_lossy(const struct figures *f, const struct floor *floor, uint64_t wait)
{
	const uint64_t trip = measured_or_0(floor->trip), flush = measured_or_0(floor->flush);
	const uint64_t repairs = measured_or_0(f->repairs);
	const uint64_t cost = cost_of_pauses(f, repairs * (3 * trip + 2 * flush + REPAIR_TIMER));
	const bool in_mean = repairs >= REPAIRS_FEW && wait >= MAX(f->mean / 5, WAIT_GOOD);

	return (in_mean || has_repairs_in_tail(f, floor, f->p99, 100)) && cost >= wait / 2;
}

/* A late host or disk causes repairs too, so enough datagrams must be known to be missing. */
static bool is_loss_confirmed(const struct figures *f)
{
	const uint64_t repairs = measured_or_0(f->repairs);

	return repairs - f->unconfirmed >= MAX(repairs / 4, REPAIRS_FEW);
}

/* Does most of @wait come from a few very slow requests? */
static bool has_stalls(const struct figures *f, uint64_t wait)
{
	return wait >= WAIT_GOOD && f->mean >= f->median + (wait + f->queued) / 2 &&
	       f->slowest >= STALL_MEDIANS * f->median;
}

static uint32_t median_bucket(const struct flush_histogram *h)
{
	uint64_t all = 0, below = 0;
	uint32_t i;

	for (i = 0; i < FLUSH_BUCKETS; i++)
		all += h->count[i];
	for (i = 0; i < FLUSH_BUCKETS - 1 && 2 * (below + h->count[i]) < all; i++)
		below += h->count[i];
	return i;
}

/*
 * Get what the long writes of this host add to the mean, if each lies in the middle of its bucket.
 * A paced request that comes due during such a write waits for half of it on average.
 */
static uint64_t cost_of_long_flushes(const struct figures *f)
{
	double sum = 0, squares = 0;
	uint32_t i;

	for (i = median_bucket(&f->flushes) + LONG_FLUSH; i < FLUSH_BUCKETS; i++) {
		const double middle = 0.75 * (double)(f->flushes.limit << i);

		sum += (double)f->flushes.count[i] * middle;
		squares += (double)f->flushes.count[i] * middle * middle;
	}
	if (!f->paced)
		return cost_of_pauses(f, (uint64_t)sum);
	return (uint64_t)(squares / 2 / (double)MAX(f->time, 1));
}

/*
 * Do the long writes of this host account for the stalls? If they account for far more, the quorum
 * has not needed this disk.
 */
static bool has_stalling_disk(const struct figures *f)
{
	const uint64_t mean_wait = cost_of_long_flushes(f);
	const uint64_t stalls = f->mean - f->median;

	return !f->reads && mean_wait >= stalls / 3 && mean_wait <= 4 * stalls;
}

/* Without a rate, no backlog forms, and the stalls of the disk hide in its mean flush. */
static struct suspect suspect_hidden_stalls(const struct figures *f)
{
	const uint64_t stalls = f->mean - MIN(f->median, f->mean);
	const bool found = !f->paced && has_stalls(f, stalls) && has_stalling_disk(f);

	return (struct suspect){ VERDICT_DISK_STALLS, found ? stalls : 0 };
}

/* Without the module's time, only the waits that the bench has seen itself count. */
static struct suspect suspect_waking(const struct figures *f, const struct division *d,
				     uint64_t above_floor)
{
	const uint64_t for_cpu = wait_for_cpu(f);
	struct suspect s = { VERDICT_WAKING, d->part[PART_WAKING] };

	if (s.time == UNMEASURED)
		s.time = MIN(MAX(f->late, for_cpu), above_floor);
	if (for_cpu >= s.time / 2)
		s.verdict = f->real_time ? VERDICT_BUSY_REAL_TIME : VERDICT_BUSY_HOST;
	else if (in_flight(f) >= CROWD)
		s.verdict = VERDICT_LOAD;
	return s;
}

static enum bench_verdict cause_of_wait(const struct figures *f, const struct division *d,
					uint64_t wait)
{
	const bool stalls = has_stalls(f, wait), lossy = is_lossy(f, &d->floor, wait);
	const bool long_values = f->size >= VALUE_LONG;

	if (measured_or_0(f->elections))
		return VERDICT_ELECTION;
	if (stalls && has_stalling_disk(f))
		return VERDICT_DISK_STALLS;
	if (lossy && is_loss_confirmed(f))
		return VERDICT_LOSS;
	if (stalls)
		return VERDICT_STALLS;
	if (lossy)
		return long_values ? VERDICT_LONG_VALUES : VERDICT_STALLS;
	if (d->part[PART_MODULE] == UNMEASURED)
		return VERDICT_NOT_KNOWN;
	if (in_flight(f) >= CROWD)
		return VERDICT_LOAD;
	return long_values ? VERDICT_LONG_VALUES : VERDICT_MODULE;
}

/* Only an idle round trip tells distance from the time that long values take on a narrow link. */
static struct suspect suspect_network(const struct figures *f, const struct floor *floor)
{
	struct suspect s = { VERDICT_NETWORK, measured_or_0(floor->trip) };

	if (s.time && f->size >= VALUE_LONG && !f->voter[floor->trip_to - 1].idle_trip)
		s.verdict = VERDICT_DISTANCE_OR_WIDTH;
	return s;
}

/* A part that takes less than @good is not avoidable. */
static void keep_larger(struct suspect *worst, struct suspect s, uint64_t good)
{
	if (s.time >= good && s.time > worst->time)
		*worst = s;
}

enum bench_verdict bench_judge(const struct figures *f, const struct division *d)
{
	const uint64_t above_floor = f->mean - f->queued - floor_time(&d->floor);
	const struct suspect waking = suspect_waking(f, d, above_floor);
	const bool module_is_full = f->held > f->queued / 2;
	const struct suspect queue = { module_is_full ? VERDICT_LOAD : VERDICT_QUEUE, f->queued };
	const struct suspect network = suspect_network(f, &d->floor);
	const struct suspect hidden = suspect_hidden_stalls(f);
	struct suspect disk = { VERDICT_DISK, measured_or_0(d->floor.flush) };
	struct suspect wait = { .time = above_floor - waking.time };
	struct suspect worst = { VERDICT_NONE, 0 };
	const uint64_t behind_writes = MIN(wait.time, wait_for_disk(f, &d->floor));
	bool is_fault;

	if (f->sandbox)
		return VERDICT_SANDBOX;
	disk.time += behind_writes;
	disk.time -= MIN(disk.time, hidden.time);
	wait.time -= behind_writes;
	/* A second round trip like the first is no sign of another cause. */
	if (d->floor.goes_on)
		wait.time -= MIN(wait.time, network.time);
	wait.verdict = cause_of_wait(f, d, wait.time);
	is_fault = wait.verdict == VERDICT_ELECTION || is_lossy(f, &d->floor, wait.time);
	/* The backlog of a stall is part of the stall. */
	if (wait.verdict == VERDICT_STALLS || wait.verdict == VERDICT_DISK_STALLS)
		wait.time += has_stalls(f, wait.time) ? f->queued : 0;
	keep_larger(&worst, waking, WAIT_GOOD);
	keep_larger(&worst, queue, WAIT_GOOD);
	/* Elections and repairs go before a floor that the operator may have chosen. */
	if (is_fault && wait.time >= worst.time) {
		worst = wait;
	} else {
		keep_larger(&worst, network, FLOOR_GOOD);
		keep_larger(&worst, disk, FLOOR_GOOD);
		keep_larger(&worst, wait, WAIT_GOOD);
		keep_larger(&worst, hidden, WAIT_GOOD);
	}
	if (worst.verdict == VERDICT_NONE && has_repairs_in_tail(f, &d->floor, f->p999, 1000))
		return is_loss_confirmed(f) ? VERDICT_LOSS : VERDICT_STALLS;
	return worst.verdict;
}
