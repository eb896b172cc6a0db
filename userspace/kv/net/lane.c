// SPDX-License-Identifier: GPL-2.0
/*
 * The memory for requests. A call whose lane is full waits, and the server reads no more of it, so
 * overload slows the sender down. Each kind of request has a lane, and waits for no other kind.
 */
#include "call.h"

#define SHORT_BYTES	(16 * MIB)	/* of each lane for short requests */
#define LONG_BYTES	(64 * MIB)
#define CONN_BYTES	(4 * MIB)	/* of one connection in each lane */
#define MESSAGE_COST	512

#define LANE(i)	{ TAILQ_HEAD_INITIALIZER(lanes[i].queue) }

static struct {
	TAILQ_HEAD(, call) queue;
	size_t used;
	bool has_new_room;
} lanes[LANES] = {
	LANE(LANE_READ), LANE(LANE_WRITE), LANE(LANE_RENEWAL), LANE(LANE_WATCH), LANE(LANE_PROBE),
	LANE(LANE_LONG),
};

static void take(struct call *c, size_t lane, size_t bytes)
{
	lanes[lane].used += bytes;
	c->conn->in_lane[lane] += bytes;
}

static void give_back(struct call *c, size_t lane, size_t bytes)
{
	lanes[lane].used -= bytes;
	lanes[lane].has_new_room = true;
	if (c->conn)
		c->conn->in_lane[lane] -= bytes;
}

static bool is_full(enum lane lane)
{
	return lanes[lane].used >= (lane == LANE_LONG ? LONG_BYTES : SHORT_BYTES);
}

static bool has_share(const struct call *c)
{
	return c->conn->in_lane[c->ticket.lane] < CONN_BYTES;
}

bool lane_enter(struct call *c, size_t length)
{
	struct ticket *t = &c->ticket;

	if (t->reserved)
		return true;
	t->lane = length > CALL_SHORT ? LANE_LONG : c->lane;
	if (is_full(t->lane) || !has_share(c)) {
		t->waits = true;
		t->since = clock_now();
		TAILQ_INSERT_TAIL(&lanes[t->lane].queue, c, ticket.link);
	} else if (t->lane == LANE_LONG) {
		t->reserved = length;
		take(c, LANE_LONG, length);
	}
	return !t->waits;
}

static void stop_waiting(struct call *c)
{
	TAILQ_REMOVE(&lanes[c->ticket.lane].queue, c, ticket.link);
	c->ticket.waits = false;
}

void lane_leave(struct call *c)
{
	if (c->ticket.waits)
		stop_waiting(c);
	if (c->ticket.reserved)
		give_back(c, LANE_LONG, c->ticket.reserved);
	c->ticket.reserved = 0;
	c->ticket.since = 0;
}

void lane_charge(struct call *c, size_t bytes)
{
	c->ticket.kept[c->ticket.lane] += bytes + MESSAGE_COST;
	take(c, c->ticket.lane, bytes + MESSAGE_COST);
}

/* The messages of a stream count as equally long. */
void lane_refund(struct call *c)
{
	size_t *kept = c->ticket.kept;
	enum lane lane;

	for (lane = 0; lane < LANES; lane++) {
		if (!kept[lane])
			continue;
		give_back(c, lane, kept[lane] / c->holds);
		kept[lane] -= kept[lane] / c->holds;
	}
}

void lane_disconnect(struct call *c)
{
	enum lane lane;

	lane_leave(c);
	for (lane = 0; c->holds && lane < LANES; lane++) {
		c->conn->in_lane[lane] -= c->ticket.kept[lane];
		lanes[lane].has_new_room = true;
	}
}

bool lane_has_queue(enum lane lane)
{
	return !TAILQ_EMPTY(&lanes[lane].queue);
}

static bool admit(enum lane lane, void (*resume)(struct call *c))
{
	struct call *c, *later;
	bool resumed = false;

	lanes[lane].has_new_room = false;
	for (c = TAILQ_FIRST(&lanes[lane].queue); c && !is_full(lane); c = later) {
		later = TAILQ_NEXT(c, ticket.link);
		if (!has_share(c))
			continue;
		stop_waiting(c);
		resume(c);
		resumed = true;
		/* The answer may have filled the buffers, and so ended the next call. */
		if (later && !later->ticket.waits)
			later = TAILQ_FIRST(&lanes[lane].queue);
	}
	return resumed;
}

bool lanes_admit(void (*resume)(struct call *c))
{
	bool resumed = false;
	enum lane lane;

	for (lane = 0; lane < LANES; lane++)
		if (lane_has_queue(lane) && lanes[lane].has_new_room)
			resumed |= admit(lane, resume);
	return resumed;
}
