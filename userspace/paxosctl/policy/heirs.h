/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Do the other hosts have all that a node has, so that it may be removed or delete its files? */
#ifndef PAXOSNL_HEIRS_H
#define PAXOSNL_HEIRS_H

#include "holdings.h"
#include "margin.h"

enum lack {
	LACKS_NOTHING,
	LACKS_LOG,
	LACKS_START,	/* the other logs begin late */
	LACKS_STATE,
	LACKS_QUORUM,	/* too few voters have the log up to the node's removal */
};

/* Node N has the index N - 1, and that bit in each set. */
struct heirs {
	uint64_t trim;		/* the node's trim point */
	uint64_t end;		/* the other logs must reach this instance */
	bool has_state;		/* the node has an application's state, or a file that may be one */
	/* The next three fields are for a node that has no vote and deletes its log. */
	struct margin_voters voters;	/* as the node knows them */
	uint64_t removal;	/* the last instance before these voters took over, 0 = none */
	uint32_t window;
	uint64_t answered;	/* without the node itself */
	uint64_t unasked;	/* they may still answer, so they are not silent */
	struct holdings has[PAXOS_NODE_MAX];
};

enum lack heirs_lack(const struct heirs *h);
bool heirs_need_proof(const struct holdings *h);

#endif /* PAXOSNL_HEIRS_H */
