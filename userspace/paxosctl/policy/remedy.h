/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The advice of "group health" about the state of an application. */
#ifndef PAXOSNL_REMEDY_H
#define PAXOSNL_REMEDY_H

#include "rebuild.h"

/* From the best to the worst. */
enum state_loss {
	STATE_FINE,
	STATE_ALONE,		/* no member has a state, or the log that leads to one */
	STATE_COMES,		/* the state is lost, and a member has one that fits this log */
	STATE_OLDER,		/* a member has only an older one, or none, and the log after it */
	STATE_STRANDED,		/* the application's own files fit only the log of a member */
	STATE_OVERTAKEN,	/* the members have trimmed beyond the only state */
	STATE_NOWHERE,		/* it is lost, and no member that answers can help */
};

/* The members of a node. Node N has the index N - 1, and that bit in each set. */
struct remedy_members {
	uint64_t asked;
	uint64_t voting;	/* they are up, and their votes count */
	uint32_t quorum;	/* the larger one */
	const struct holdings *has[PAXOS_NODE_MAX];	/* NULL = no answer */
};

struct remedy {
	enum state_loss loss;
	uint32_t node;		/* the member that can help, 0 = none */
	bool new_journal;	/* a new journal helps too, and the members can spare the old one */
};

bool remedy_misses_state(const struct rebuild_view *v);
struct remedy remedy_choose(const struct rebuild_view *v, const struct remedy_members *m);
uint64_t remedy_rebuild_time(uint64_t state, const struct rebuilt *last);
uint64_t remedy_log_size(uint64_t log_size, double rate, uint64_t ms);
bool remedy_log_was_short(const struct rebuilt *last, uint64_t log_size, uint64_t now);
uint64_t log_size_above(double least);

#endif /* PAXOSNL_REMEDY_H */
