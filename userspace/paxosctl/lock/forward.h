/* SPDX-License-Identifier: GPL-2.0 */
/* Which processes of a job still need a signal that the tool got. No I/O, and no clock. */
#ifndef PAXOSCTL_FORWARD_H
#define PAXOSCTL_FORWARD_H

#include <stdbool.h>
#include <stdint.h>

#define FORWARD_DELAY	100	/* ms that a sender may need to signal the other processes */
#define FORWARD_MEMORY	1000	/* ms by which the tool's report may follow the other copies */

/* The processes that a sender has signalled. */
enum forward_reach {
	REACH_TOOL,	/* as with "kill PID" */
	REACH_GROUP,	/* the tool's process group, as with Ctrl-C */
	REACH_ALL,	/* as with "systemctl stop" */
};

/* For one signal, the times in ms at which three processes got it; 0 = they did not. */
struct forward {
	uint64_t tool_at;
	uint64_t witness_at;
	uint64_t guard_at;
	bool from_supervisor;	/* the sender of the guard's copy is an ancestor of the tool */
};

void forward_request(struct forward *r, uint64_t now);
uint64_t forward_due(const struct forward *r);
enum forward_reach forward_take(struct forward *r);

#endif /* PAXOSCTL_FORWARD_H */
