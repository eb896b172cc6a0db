/* SPDX-License-Identifier: GPL-2.0 */
/* The questions of a leadership transfer, to this host or to the helper of another. */
#ifndef PAXOSCTL_LEAD_H
#define PAXOSCTL_LEAD_H

#include "policy/handover.h"
#include "transfer.h"

/* These numbers are on the wire. */
enum lead_question {
	LEAD_SHOW,
	LEAD_EXPECT,
	LEAD_RESIGN,
};

/**
 * struct lead_answer - what a host says; all but @said and @error are only for LEAD_SHOW
 * @said: the answer
 * @error: the negative errno behind SAID_CLOSED or SAID_NOTHING, otherwise 0
 * @priority: of its candidate, 0 = none is known
 * @rival: see placement_rival()
 * @lacks_costs: see placement_lacks_costs()
 */
struct lead_answer {
	enum handover_said said;
	int error;
	uint8_t priority;
	uint8_t rival;
	bool lacks_costs;
};

/* Ask @node, which may be this one. @successor is for LEAD_RESIGN. */
struct lead_answer lead_ask(struct store *st, uint32_t node, enum lead_question question,
			    uint32_t successor);
void lead_answer(struct transfer *t, struct store *st, uint64_t least);

#endif /* PAXOSCTL_LEAD_H */
