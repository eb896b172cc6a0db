/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* When a leader hands over to a better placed voter. Pure; times and costs are in microseconds. */
#ifndef PAXOSNL_PLACEMENT_H
#define PAXOSNL_PLACEMENT_H

#include "paxosnl.h"

/* A leader takes a step with each renewal of its grant, and any other candidate this often. */
#define PLACEMENT_PERIOD	2200000

/* The kernel's measurements. The index is the node id - 1. */
struct placement_view {
	uint32_t leader;			/* 0 = none */
	bool leads;				/* that is this node */
	bool loaded;				/* its own values may have raised its cost */
	uint32_t cost[PAXOS_NODE_MAX];		/* time to reach a quorum, 0 = not known */
	uint32_t latency[PAXOS_NODE_MAX];	/* of the clients if it led, 0 = not known */
	uint8_t priority[PAXOS_NODE_MAX];	/* 0 = it must not be handed the lead */
	uint64_t behind;			/* voters that have not caught up */
};

/* How often a voter has lost the lead without resigning. */
struct placement_losses {
	unsigned int count;
	uint64_t last_at;
};

/* Zeroed at first. */
struct placement {
	uint64_t worse_since;	/* since when another voter has been better, 0 = none is */
	bool wavered;		/* none was better in the last step */
	bool drain;		/* the kernel should next measure without this node's load */
	unsigned int futile;	/* moves in a row that did not help */
	uint64_t moved_at;	/* time of the last move */
	uint32_t cost;		/* this node's cost at that time */
	uint32_t successor;	/* its successor, 0 = the move has been judged */
	bool arrived;		/* the successor was seen to lead */
	uint32_t leader;	/* the present or last leader, 0 = none yet, or it has resigned */
	struct placement_losses losses[PAXOS_NODE_MAX];
};

void placement_leader(struct placement *p, uint32_t leader, bool resigned, uint64_t now);
uint32_t placement_step(struct placement *p, const struct placement_view *v, uint64_t now);
void placement_moved(struct placement *p, const struct placement_view *v, uint32_t successor,
		     uint64_t now);
uint32_t placement_blocked(const struct placement_view *v);
uint32_t placement_rival(const struct placement_view *v);
bool placement_lacks_costs(const struct placement_view *v);

#endif /* PAXOSNL_PLACEMENT_H */
