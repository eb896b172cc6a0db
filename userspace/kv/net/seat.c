// SPDX-License-Identifier: GPL-2.0
/*
 * Enforces --max-connections. Each connection within that limit holds a slot, called a seat.
 *
 * If all seats are taken, a new connection evicts one that has long been idle, or one of a host
 * that has more than half of the seats, as after a leak of connections. If there is none, the new
 * connection is "standing": it may only ask for probes and metrics, and is closed soon unless it
 * gets a seat. So monitoring works even while the server is at its limit.
 */
#include <stdlib.h>

#include "refusal.h"
#include "util/tree.h"

#define IDLE_TIME	(10 * SECOND)	/* a connection with no call for so long may be evicted */
#define STANDING_TIME	(10 * SECOND)	/* a probe may wait seven seconds for the group */
#define SHORTAGE_TIME	(20 * SECOND)	/* health warns at least so long after a refusal */

/* A client host, with the number of seats that its connections hold. */
struct address {
	struct node node;
	unsigned int seats;
	char *host;
};

static int compare_hosts(const void *host, const struct node *n)
{
	return strcmp(host, container_of(n, struct address, node)->host);
}

struct seats seats = { .limit = SEATS_DEFAULT };

static struct tree addresses = { .compare = compare_hosts };
static TAILQ_HEAD(, conn) seated = TAILQ_HEAD_INITIALIZER(seated);
static TAILQ_HEAD(, conn) standing = TAILQ_HEAD_INITIALIZER(standing);
static unsigned int n_standing;
static uint64_t refused_at;

static struct address *address_of(const struct conn *c)
{
	struct node *n = tree_find(&addresses, c->host);

	return n ? container_of(n, struct address, node) : NULL;
}

void seat_leave(struct conn *c)
{
	struct address *a = c->seat.address;

	if (c->seat.stands_until) {
		TAILQ_REMOVE(&standing, c, seat.link);
		n_standing--;
	} else if (a) {
		TAILQ_REMOVE(&seated, c, seat.link);
		seats.taken--;
		if (!--a->seats) {
			tree_remove(&addresses, a->host);
			free(a->host);
			free(a);
		}
	}
	c->seat = (struct seat){ .address = NULL };
}

static void note_shortage(enum refusal kind, const struct conn *c)
{
	refusal_note(kind, c, NULL);
	refused_at = clock_now();
	seats.are_short = true;
}

static void send_away(struct conn *c)
{
	seat_leave(c);
	c->broken = true;
	conn_touch(c);
}

static uint64_t idle_time(const struct conn *c, uint64_t now)
{
	return c->idle_since ? now - c->idle_since : 0;
}

/* May @c be evicted for a new connection, whose host already has @own seats? */
static bool must_yield(const struct conn *c, unsigned int own, uint64_t now)
{
	const unsigned int count = c->seat.address->seats;

	return (count >= own && idle_time(c, now) >= IDLE_TIME) ||
	       (count > own + 1 && count > seats.limit / 2);
}

/* The order of eviction: without calls first, then by the seats of the host, then by idle time. */
static bool yields_before(const struct conn *a, const struct conn *b, uint64_t now)
{
	if (!a->calls != !b->calls)
		return !a->calls;
	if (a->seat.address->seats != b->seat.address->seats)
		return a->seat.address->seats > b->seat.address->seats;
	return idle_time(a, now) > idle_time(b, now);
}

/* Evicts a connection to make room for @new. One with calls under way goes only with @insist. */
static bool clear_seat(const struct conn *new, bool insist)
{
	const struct address *own = address_of(new);
	const uint64_t now = clock_now();
	struct conn *c, *first = NULL;

	for (c = TAILQ_FIRST(&seated); c; c = TAILQ_NEXT(c, seat.link))
		if (must_yield(c, own ? own->seats : 0, now) &&
		    (!first || yields_before(c, first, now)))
			first = c;
	if (!first || (first->calls && !insist))
		return false;
	note_shortage(REFUSED_EVICTED, first);
	send_away(first);
	return true;
}

bool seat_take(struct conn *c, bool insist)
{
	struct address *a;

	if (c->seat.address)
		return true;
	if (c->broken || (seats.taken >= seats.limit && !clear_seat(c, insist)))
		return false;
	seat_leave(c);
	a = address_of(c);
	if (!a) {
		a = allocate(sizeof(*a));
		a->host = text_of("%s", c->host);
		tree_insert(&addresses, a->host, &a->node);
	}
	a->seats++;
	seats.taken++;
	c->seat.address = a;
	TAILQ_INSERT_TAIL(&seated, c, seat.link);
	return true;
}

void seat_arrive(struct conn *c)
{
	if (seat_take(c, false))
		return;
	note_shortage(REFUSED_CONNECTIONS, c);
	if (n_standing == STANDING_MAX)
		send_away(TAILQ_FIRST(&standing));
	c->seat.stands_until = clock_now() + STANDING_TIME;
	TAILQ_INSERT_TAIL(&standing, c, seat.link);
	n_standing++;
}

void seats_tick(uint64_t now)
{
	struct conn *c, *later;

	for (c = TAILQ_FIRST(&seated); c; c = TAILQ_NEXT(c, seat.link))
		if (!c->calls && !c->idle_since)
			c->idle_since = now;
	for (c = TAILQ_FIRST(&standing); c; c = later) {
		later = TAILQ_NEXT(c, seat.link);
		if (seat_take(c, c->seat.insists && conn_is_served(c)))
			conn_touch(c);
		else if (now >= c->seat.stands_until)
			send_away(c);
	}
	if (seats.taken < seats.limit && now >= refused_at + SHORTAGE_TIME)
		seats.are_short = false;
}
