/* SPDX-License-Identifier: GPL-2.0 */
/* A leadership transfer, for "leader transfer" and for the service. */
#ifndef PAXOSCTL_LEAD_MOVE_H
#define PAXOSCTL_LEAD_MOVE_H

#include "peer/lead.h"

/**
 * struct lead_move - a transfer; the caller sets @st, and @machine.target and @machine.served
 * @st: the group at this node
 * @machine: the decisions
 * @previous: the first leader that was seen
 * @error: the negative errno of the last question, 0 = it was answered
 * @foreseen: the new leader and the other voters have told the following
 * @rival: the voter to which placement will move leadership, 0 = none
 * @priority: that of the new leader
 * @superior: a voter with the highest priority if that is above @priority, otherwise 0
 */
struct lead_move {
	struct store *st;
	struct handover machine;
	uint32_t previous;
	int error;
	bool foreseen;
	uint32_t rival;
	uint32_t priority;
	uint32_t superior;
};

/* Returns 0 or a negative errno, with its text in the handle. -ETIMEDOUT = it may yet happen. */
int lead_move_run(struct lead_move *m, uint32_t timeout);
/* After a success, find out what will undo it. This may take some seconds. */
void lead_move_foresee(struct lead_move *m);
void lead_move_print(struct print *p, const struct lead_move *m);

int leader_transfer(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_LEAD_MOVE_H */
