/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The count of the copies before a change of the voters. */
#ifndef PAXOSNL_TALLY_H
#define PAXOSNL_TALLY_H

#include "holdings.h"

/* The answers of one survey. Bit N - 1 of a set is node N. */
struct tally {
	uint64_t passed;	/* the future voters that have no state, and would fetch one */
	uint64_t silent;	/* the nodes that are up, and have not answered */
	uint64_t down;		/* the present voters that are not up */
	bool durable;		/* some node has an application with durable positions */
	bool source;		/* some node can give a state */
};

enum tally_verdict {
	TALLY_ALLOWS,
	TALLY_NOT_KNOWN,	/* no node could fetch a state, but a future voter is silent */
	TALLY_WAITS,		/* let the nodes in &tally.passed fetch, and count again */
	TALLY_REFUSES,
};

void tally_add(struct tally *t, const struct holdings *h, uint64_t voter);
enum tally_verdict tally_judge(const struct tally *t, const struct trim_members *future,
			       bool first);

#endif /* PAXOSNL_TALLY_H */
