/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_SEAT_H
#define KV_SEAT_H

#include "util/base.h"

#define SEATS_DEFAULT	8192
#define SEATS_MAX	65536
#define STANDING_MAX	32	/* connections beyond the limit */

struct conn;

struct seat {
	TAILQ_ENTRY(conn) link;
	struct address *address;	/* NULL = the connection has no seat */
	uint64_t stands_until;		/* it waits for a seat until then, 0 = it does not */
	bool insists;			/* its client waits for the greeting of HTTP/2 */
};

struct seats {
	unsigned int limit;
	unsigned int taken;
	bool are_short;		/* the limit has recently cost a client its connection */
};

extern struct seats seats;

/* Gives a new connection a seat, or lets it wait for one. */
void seat_arrive(struct conn *c);
/* Returns true if the connection has a seat. With @insist, it may evict one that has calls. */
bool seat_take(struct conn *c, bool insist);
void seat_leave(struct conn *c);
void seats_tick(uint64_t now);

#endif /* KV_SEAT_H */
