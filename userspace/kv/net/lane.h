/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_LANE_H
#define KV_LANE_H

#include "util/base.h"

/* The method gives a short request its lane. All others take LANE_LONG. */
enum lane { LANE_READ, LANE_WRITE, LANE_RENEWAL, LANE_WATCH, LANE_PROBE, LANE_LONG, LANES };

struct call;

/* A call's part in the lanes. */
struct ticket {
	TAILQ_ENTRY(call) link;
	bool waits;		/* in the queue of @lane */
	enum lane lane;		/* of the present message */
	uint64_t since;		/* when that began to wait, 0 = it has not waited */
	size_t reserved;	/* bytes for a long message that is arriving */
	size_t kept[LANES];	/* bytes of the messages that the server holds */
};

/* May a message of @length bytes go on? If not, the call waits for lanes_admit(). */
bool lane_enter(struct call *c, size_t length);
/* The message is delivered, or the call has ended. */
void lane_leave(struct call *c);
/* The server holds the call for the message, which takes @bytes there. */
void lane_charge(struct call *c, size_t bytes);
/* One of the call's holds is about to end. */
void lane_refund(struct call *c);
/* The call is about to lose its connection. */
void lane_disconnect(struct call *c);
bool lane_has_queue(enum lane lane);
/* Returns true if it has resumed a call. */
bool lanes_admit(void (*resume)(struct call *c));

#endif /* KV_LANE_H */
