// SPDX-License-Identifier: GPL-2.0
/*
 * The limits that a good protocol keeps in a scene. They follow from the settings alone:
 *
 *	median <= 1.05 floor + 0.1 ms + noise + 2 transfer + repairs * repair
 *	p99    <= 1.05 floor + 1.5 ms + noise + 8 transfer + repairs * repair
 *
 * At half of a path's capacity, 99 % of the requests leave an M/D/1 queue within about four service
 * times, and half of them within one. The factors are twice that, because a loss halves the window.
 *
 * Bulk writers add one term to the median, and twice that term to the p99, however many they are:
 *
 *	backlog = the time in which the group decides 640 KiB + 2 round trips
 *
 * An event adds a pause, in which no request may end:
 *
 *	worst    <= pause + slow start + the limit for the slowest steady request
 *	recovery <= 3 worst
 *
 * The load takes at most half of the capacity, so the backlog of a pause drains in as long again.
 * The third part is for the congestion windows.
 */
#include <math.h>

#include "latency.h"

#define PAYLOAD		1300	/* bytes of values in a datagram, at an MTU of 1500 */
#define TICK		1500	/* us by which a timer may be late: a whole ms, and the slack */
#define LEAST_LOSS	0.0001	/* gives a path without loss a finite window */
#define REPAIR_LEGS	4	/* the datagrams of a repair: probe, answer, repeat, vote */
#define BAD_LUCK	0.0001	/* chance that a good protocol needs more repairs than it gets */
#define MOST_REPAIRS	10
#define HEARTBEAT	10000	/* us, as in node.c */
#define TIMEOUT		51250	/* us for which a leader may be silent */
#define FIRST_WINDOW	4	/* datagrams with which a flow begins, at least */
#define BACKLOG		655360	/* bytes of bulk writers for which a request may wait */
#define LEAST_LENGTH	512	/* a shorter value of a bulk writer counts as so many bytes */
#define FILL_ROUNDS	8	/* in which no-ops fill the window before a change takes effect */

double formula_datagrams(uint64_t length)
{
	return ceil((double)length / PAYLOAD);
}

/* Get the datagrams that TCP carries in a round trip (Mathis et al., 1997). */
double formula_window(uint64_t loss)
{
	return sqrt(1.5 / fmax((double)loss / 1000, LEAST_LOSS));
}

/* P18b: if two votes are a quorum, a follower need not hear of the decision from the leader. */
static bool has_pairs(const struct sim_plan *plan)
{
	return plan->quorum_2 == 2;
}

/* Get the number of links that a value crosses on its way to a voter. */
static double value_legs(const struct sim_plan *plan)
{
	return plan->writer ? 2 : 1;
}

/* Does a write pass the odd disk by, with the votes of the others and the leader's announcement? */
static bool takes_detour(const struct sim_plan *plan)
{
	return seats_up(plan) > plan->quorum_2 && plan->odd_disk > plan->disk + 2 * plan->delay;
}

static double legs(const struct sim_plan *plan, enum measure what)
{
	if (what == MEASURE_READ || (what == MEASURE_WRITE && !plan->writer))
		return 2;
	return value_legs(plan) + (has_pairs(plan) && !takes_detour(plan) ? 0 : 2);
}

static double needed_flush(const struct sim_plan *plan, enum measure what)
{
	if (what == MEASURE_READ)
		return 0;
	return (double)(takes_detour(plan) ? plan->disk : max(plan->disk, plan->odd_disk));
}

static double with_spread(const struct sim_plan *plan, double flush)
{
	return flush * (1 + (double)plan->uneven / 100);
}

static double longest_flush(const struct sim_plan *plan)
{
	return plan->writes ? with_spread(plan, (double)max(plan->disk, plan->odd_disk)) : 0;
}

/* Get the time of a lone short request if its client and the odd disk have the worst seats. */
double formula_floor(const struct sim_plan *plan, enum measure what)
{
	return legs(plan, what) * (double)plan->delay + needed_flush(plan, what);
}

/*
 * A write may find a flush in progress. A read waits for no flush, with one exception: a pair may
 * have decided each value that is on the leader's disk, so the read waits while other disks trail.
 */
static double noise(const struct sim_plan *plan, enum measure what, bool tail)
{
	const double jitter = legs(plan, what) * (double)plan->jitter;
	const double flush = needed_flush(plan, what);
	const bool trails = tail || plan->uneven || plan->odd_disk;

	if (what != MEASURE_READ)
		return jitter + 2 * with_spread(plan, flush) - flush;
	return jitter + (has_pairs(plan) && trails ? 2 * longest_flush(plan) : 0);
}

static double round_trip(const struct sim_plan *plan)
{
	return 2 * (double)(plan->delay + plan->jitter);
}

/* Get the time that a value needs at TCP's rate. A read may need a value from the leader. */
static double transfer(const struct sim_plan *plan, enum measure what)
{
	const double datagrams = formula_datagrams(plan->length) * (double)max(plan->open, 1);
	const double links = what == MEASURE_READ ? !!plan->writes : value_legs(plan);

	return links * datagrams / formula_window(plan->loss) * round_trip(plan);
}

/* A timeout of two round trips (RFC 8985) and of a vote's two flushes, and one more round trip. */
static double repair(const struct sim_plan *plan)
{
	return 3 * round_trip(plan) + 2 * longest_flush(plan) + TICK;
}

/* Get the number of other requests that begin during a repair. */
static double neighbours(const struct sim_plan *plan, uint64_t rate)
{
	if (plan->open && rate)
		return (double)plan->open - 1;
	return (double)rate * repair(plan) / 1e6;
}

/* Chernoff's bound on the chance that a Poisson variable with this @mean reaches @count. */
static double chance_of(double count, double mean)
{
	return mean >= count ? 1 : exp(count - mean + count * log(mean / count));
}

/*
 * Get the number of successive repairs that the slowest @share of @count requests may need. The log
 * is ordered, so a loss also delays the neighbours of a write, and they count as a single sample.
 */
static double repairs(const struct sim_plan *plan, enum measure what, double share, uint32_t count)
{
	const double loss = (double)plan->loss / 1000;
	const double of_write = value_legs(plan) * formula_datagrams(plan->length) + 2;
	const double own = what == MEASURE_READ ? 2 * ((double)plan->quorum_2 - 1) : of_write;
	const uint64_t rate = what == MEASURE_READ ? plan->reads : plan->writes;
	const double samples = count / (1 + (plan->writes ? neighbours(plan, rate) : 0));
	double hit = loss * (own + neighbours(plan, plan->writes) * of_write);
	int n;

	for (n = 0; n < MOST_REPAIRS; n++) {
		if (chance_of(floor(share * samples) + 1, hit * samples) <= BAD_LUCK)
			break;
		hit *= REPAIR_LEGS * loss;
	}
	return n;
}

static double limit_of_share(const struct sim_plan *plan, enum measure what, double share,
			     uint32_t count)
{
	const bool tail = share < 0.5;

	return 1.05 * formula_floor(plan, what) + (tail ? TICK : 100) + noise(plan, what, tail) +
	       (tail ? 8 : 2) * transfer(plan, what) +
	       repairs(plan, what, share, count) * repair(plan);
}

/* Get the limit for the median of @count requests, or with @tail for their p99. */
double formula_limit(const struct sim_plan *plan, enum measure what, bool tail, uint32_t count)
{
	return limit_of_share(plan, what, tail ? 0.01 : 0.5, count);
}

/* Get the limit for the slowest of @count requests. */
double formula_slowest(const struct sim_plan *plan, enum measure what, uint32_t count)
{
	return limit_of_share(plan, what, 0, count);
}

/* Get what bulk writers may add to the limits, while the group decides @rate of their values. */
double formula_backlog(const struct sim_plan *plan, double rate, bool tail)
{
	const double values = BACKLOG / fmax((double)plan->bulk_length, LEAST_LENGTH);

	if (!plan->bulk)
		return 0;
	return (tail ? 2 : 1) * (1e6 * values / rate + 2 * round_trip(plan));
}

/* May the event bring another leader? A stall may, if lost heartbeats prolong it enough. */
bool formula_elects(const struct sim_plan *plan)
{
	const double silence = (double)(plan->freeze + 2 * plan->jitter) + HEARTBEAT + 2 * TICK;

	if (plan->event == EVENT_HOST_STALLS && !plan->victim)
		return silence + (plan->loss ? HEARTBEAT * (double)plan->burst : 0) > TIMEOUT;
	return plan->event == EVENT_LEADER_DIES || plan->event == EVENT_LEADER_RESIGNS ||
	       plan->event == EVENT_LEADERS_ARE_CUT_OFF;
}

/* Get the time in which a window that doubles in each round trip carries so many datagrams. */
static double slow_start(const struct sim_plan *plan, double datagrams)
{
	return log2(1 + datagrams / FIRST_WINDOW) * round_trip(plan);
}

static double pause_of(const struct sim_plan *plan)
{
	const double flush = with_spread(plan, (double)max(plan->disk, plan->odd_disk));
	/* The candidate's promise, those of the others, and the votes in the open instances. */
	const double election = 2.5 * round_trip(plan) + 3 * 2 * flush + TICK;
	const double detection = TIMEOUT + 2 * round_trip(plan) + TICK;

	switch (plan->event) {
	case EVENT_LEADER_DIES:
	case EVENT_LEADERS_ARE_CUT_OFF:
		return detection + election;
	case EVENT_LEADER_RESIGNS:
		return election;
	case EVENT_VOTERS_CHANGE:
		/* The last no-ops, and a voter that has to fetch them. */
		return 3 * round_trip(plan) + 2 * flush + election;
	case EVENT_FOLLOWER_DIES:
		return 0;
	default:
		return formula_elects(plan) ? detection + election : (double)plan->freeze;
	}
}

/* Get the limit for the slowest steady write, whichever host leads or is down. */
static double slowest_write(const struct sim_plan *plan)
{
	struct sim_plan worst = *plan;

	worst.writer = 1;
	worst.writes = max(plan->writes, 1);
	worst.disk = max(plan->disk, plan->odd_disk);
	return formula_slowest(&worst, MEASURE_WRITE, (uint32_t)plan->requests);
}

/* Get the limit for the slowest request during the event. */
double formula_worst(const struct sim_plan *plan)
{
	const double datagrams = (double)plan->writes * formula_datagrams(plan->length) / 1e6;

	return pause_of(plan) + 2 * slow_start(plan, datagrams * round_trip(plan)) +
	       slowest_write(plan);
}

/* Get the time from the event until the steady limits hold again. */
double formula_recovery(const struct sim_plan *plan)
{
	const double once = 3 * formula_worst(plan);

	if (plan->event == EVENT_VOTERS_CHANGE)
		return 2 * (once + FILL_ROUNDS * slowest_write(plan));
	if (plan->event == EVENT_LEADERS_ARE_CUT_OFF)
		return FAILOVERS * (double)(plan->freeze + REST) + once;
	return plan->event == EVENT_FOLLOWER_DIES ? 2 * AWAY + once : once;
}
