// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * P44: a leader hands over if another voter has been clearly better for some seconds. The cause
 * may follow the lead, as the traffic of clients does. So the old leader watches its successor, and
 * waits longer before its next move if this one did not help.
 */
#include "placement.h"

#define MS	1000ull

#define GAIN_MIN	1500

/* Five steps in a row. Each futile move quadruples the time, up to about an hour. */
#define PATIENCE	(3900 * MS)
#define FUTILE_MAX	5
#define FORGET		(4 * (PATIENCE << 2 * FUTILE_MAX))

/* A move is judged during this time after it. */
#define JUDGE_FROM	(2000 * MS)
#define JUDGE_UNTIL	(60000 * MS)

static bool is_clearly_less(uint64_t cost, uint64_t than)
{
	return cost + cost / 2 + GAIN_MIN < than;
}

/* Get the best of @voters if it is clearly better than this node as the leader, or else 0. */
static uint32_t find_better(const struct placement_view *v, uint64_t voters)
{
	uint32_t i, best = 0;

	if (!v->leads || !v->cost[v->leader - 1])
		return 0;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (voters >> i & 1 && v->cost[i] && (!best || v->cost[i] < v->cost[best - 1]))
			best = i + 1;
	return best && is_clearly_less(v->cost[best - 1], v->cost[v->leader - 1]) ? best : 0;
}

static uint64_t willing_voters(const struct placement_view *v)
{
	const uint8_t own = v->leads ? v->priority[v->leader - 1] : 0;
	uint64_t voters = 0;
	uint32_t i;

	for (i = 0; own && i < PAXOS_NODE_MAX; i++)
		if (v->priority[i] >= own)
			voters |= 1ull << i;
	return voters;
}

static void judge_move(struct placement *p, const struct placement_view *v, uint64_t now)
{
	bool futile = !p->arrived;

	if (now - p->moved_at < JUDGE_FROM || !v->leader)
		return;
	/* A leader with a quick quorum measures nothing, so its cost is 0. */
	if (v->leader == p->successor) {
		p->arrived = true;
		futile = v->cost[v->leader - 1] > p->cost - p->cost / 4;
	}
	if (futile) {
		p->futile += p->futile < FUTILE_MAX;
		p->successor = 0;
	} else if (now - p->moved_at >= JUDGE_UNTIL) {
		p->futile = 0;
		p->successor = 0;
	}
}

/* Returns the voter that this node should resign to now, 0 = none. */
uint32_t placement_step(struct placement *p, const struct placement_view *v, uint64_t now)
{
	const uint64_t willing = willing_voters(v);
	uint64_t due;

	if (p->successor)
		judge_move(p, v, now);
	if (now - p->moved_at >= FORGET)
		p->futile = 0;
	p->drain = false;
	if (!find_better(v, willing)) {
		p->worse_since = 0;
		return 0;
	}
	if (!p->worse_since)
		p->worse_since = now;
	due = p->worse_since + (PATIENCE << 2 * p->futile);
	if (now < due) {
		p->drain = due - now <= PATIENCE && due - now > PATIENCE / 3;
		return 0;
	}
	/* Under load a voter is behind for moments, which must not restart the wait. */
	return find_better(v, willing & ~v->behind);
}

/* This node has resigned as placement_step() has told it to. */
void placement_moved(struct placement *p, const struct placement_view *v, uint32_t successor,
		     uint64_t now)
{
	*p = (struct placement){
		.futile = p->futile,
		.moved_at = now,
		.cost = v->cost[v->leader - 1],
		.successor = successor,
	};
}

/* Get a voter that would be a clearly better leader, if no such voter can take over; or else 0. */
uint32_t placement_blocked(const struct placement_view *v)
{
	if (v->loaded || find_better(v, willing_voters(v) & ~v->behind))
		return 0;
	return find_better(v, UINT64_MAX);
}
