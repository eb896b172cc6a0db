// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * P44: a leader hands over if another voter has been clearly better for some seconds. The cause
 * may follow the lead, as the traffic of clients does. So the old leader watches its successor, and
 * waits longer before its next move if this one did not help.
 *
 * A voter whose link fails now and then looks good in between. So each candidate counts who loses
 * the lead, and waits ever longer before it hands over to that voter.
 */
#include "placement.h"

#define MS	1000ull

#define GAIN_MIN	1500

/* A follower's cost is estimated from above, so equal latencies may differ by this and a 16th. */
#define LATENCY_NOISE	500

/* Five steps in a row. Each futile move or lost lead quadruples the time, up to about an hour. */
#define PATIENCE	(3900 * MS)
#define SETBACKS_MAX	5
#define FORGET		(4 * (PATIENCE << 2 * SETBACKS_MAX))

/* A move is judged during this time after it. */
#define JUDGE_FROM	(2000 * MS)
#define JUDGE_UNTIL	(60000 * MS)

static uint64_t patience_after(unsigned int setbacks)
{
	return PATIENCE << 2 * setbacks;
}

static bool is_clearly_less(uint64_t cost, uint64_t than)
{
	return cost + cost / 2 + GAIN_MIN < than;
}

/* Get the voters under which the present clients would be slower than under this leader. */
static uint64_t slower_voters(const struct placement_view *v)
{
	const uint64_t present = v->latency[v->leader - 1];
	uint64_t voters = 0;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (v->latency[i] > present + present / 16 + LATENCY_NOISE)
			voters |= 1ull << i;
	return voters;
}

/* Get the best of @voters if its cost is clearly below that of this leader, or else 0. */
static uint32_t find_cheaper(const struct placement_view *v, uint64_t voters)
{
	uint32_t i, best = 0;

	if (!v->leads || !v->cost[v->leader - 1])
		return 0;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (voters >> i & 1 && v->cost[i] && (!best || v->cost[i] < v->cost[best - 1]))
			best = i + 1;
	return best && is_clearly_less(v->cost[best - 1], v->cost[v->leader - 1]) ? best : 0;
}

/* Like find_cheaper(), among those under which the present clients would be no slower. */
static uint32_t find_better(const struct placement_view *v, uint64_t voters)
{
	return v->leads ? find_cheaper(v, voters & ~slower_voters(v)) : 0;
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

static uint64_t unsteady_voters(const struct placement *p, uint64_t now)
{
	uint64_t voters = 0;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		const struct placement_losses *losses = &p->losses[i];

		if (losses->count && now - losses->last_at < patience_after(losses->count))
			voters |= 1ull << i;
	}
	return voters;
}

static void count_loss(struct placement_losses *losses, uint64_t now)
{
	if (now - losses->last_at >= FORGET)
		losses->count = 0;
	losses->count += losses->count < SETBACKS_MAX;
	losses->last_at = now;
}

/*
 * This node follows @leader, 0 = none. @resigned: the last leader has a named successor. A loss
 * counts only when another voter leads, because this node alone may have missed the heartbeats.
 */
void placement_leader(struct placement *p, uint32_t leader, bool resigned, uint64_t now)
{
	if (resigned)
		p->leader = 0;
	if (!leader || leader > PAXOS_NODE_MAX || leader == p->leader)
		return;
	if (p->leader)
		count_loss(&p->losses[p->leader - 1], now);
	p->leader = leader;
	/* The successor may be told to resign before the next step. */
	if (leader == p->successor)
		p->arrived = true;
}

static void judge_move(struct placement *p, const struct placement_view *v, uint64_t now)
{
	bool futile = !p->arrived;

	if (now - p->moved_at < JUDGE_FROM || !v->leader)
		return;
	/* A leader with a quick quorum measures nothing, so its cost is 0. */
	if (v->leader == p->successor)
		futile = v->cost[v->leader - 1] > p->cost - p->cost / 4;
	if (futile) {
		p->futile += p->futile < SETBACKS_MAX;
		p->successor = 0;
	} else if (now - p->moved_at >= JUDGE_UNTIL) {
		p->futile = 0;
		p->successor = 0;
	}
}

/* Returns the voter that this node should resign to now, 0 = none. */
uint32_t placement_step(struct placement *p, const struct placement_view *v, uint64_t now)
{
	const uint64_t willing = willing_voters(v) & ~unsteady_voters(p, now);
	uint64_t due;

	if (p->successor)
		judge_move(p, v, now);
	if (now - p->moved_at >= FORGET)
		p->futile = 0;
	p->drain = false;
	if (!find_better(v, willing)) {
		/* Loss makes the latencies noisy, so one high sample must not restart the wait. */
		if (p->wavered || !find_cheaper(v, willing))
			p->worse_since = 0;
		p->wavered = true;
		return 0;
	}
	p->wavered = false;
	if (!p->worse_since)
		p->worse_since = now;
	due = p->worse_since + patience_after(p->futile);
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
	p->worse_since = 0;
	p->moved_at = now;
	p->cost = v->cost[v->leader - 1];
	p->successor = successor;
	p->arrived = false;
}

/* Get a voter that would be a clearly better leader, if no such voter can take over; or else 0. */
uint32_t placement_blocked(const struct placement_view *v)
{
	if (v->loaded || find_better(v, willing_voters(v) & ~v->behind))
		return 0;
	return find_better(v, UINT64_MAX);
}

/* Get the voter that this leader will hand over to if the costs stay as they are, or else 0. */
uint32_t placement_rival(const struct placement_view *v)
{
	return find_better(v, willing_voters(v));
}

/* Does this leader compare the costs, and still lack that of a voter that could take over? */
bool placement_lacks_costs(const struct placement_view *v)
{
	const uint64_t willing = willing_voters(v);
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (willing >> i & 1 && !v->cost[i])
			return v->cost[v->leader - 1];
	return false;
}
