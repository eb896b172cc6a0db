/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The rule for trims: its inputs and its result. In a set of nodes, bit N - 1 is node N. */
#ifndef PAXOSNL_TRIM_H
#define PAXOSNL_TRIM_H

#include "paxosnl.h"

/* The newer one of the files "snapshot" and "durable". */
enum trim_file { FILE_ABSENT, FILE_UNREADABLE, FILE_SESSIONS, FILE_STATE, FILE_POSITION };

/* The file "application". */
enum trim_mark { MARK_ABSENT, MARK_UNREADABLE, MARK_PRESENT };

/* A node's log and directory, see store_view(). */
struct trim_view {
	uint32_t policy;
	uint64_t trim;
	uint64_t prefix;
	bool crowded;
	enum trim_file file;
	uint64_t instance;	/* of that file, 0 = none */
	enum trim_mark mark;
	bool damaged;		/* no file has replaced a damaged snapshot */
	bool retired;		/* an application was retired before the first trim */
	uint64_t saved;		/* beside a position: a saved state that is not trimmed, 0 = none */
	bool needed;		/* a member or a backup needs that state */
	uint64_t frozen;	/* beside a position: the state that is being saved, 0 = none */
};

struct trim_members {
	uint64_t voters;	/* up or not; all bits are set if the list cannot be read */
	uint64_t usable;	/* they are up, and are not about to delete their files */
	uint64_t asked;
	uint64_t answered;
	uint64_t busy;		/* their applications save or load */
	uint64_t running;	/* their states come from applications of their own */
	uint64_t prefix[PAXOS_NODE_MAX];
	uint64_t state[PAXOS_NODE_MAX];	/* 0 = none */
};

struct trim_wish {
	uint64_t to;		/* the last instance that the policy or the operator lets go */
	bool by_hand;		/* an operator waits for no member and no backup */
	bool unanswered;	/* a voter has not said whether it has an application */
	uint64_t spared;	/* ms for which the trim has waited for a busy member */
	uint32_t first;		/* the member to ask first, 0 = any */
};

#define TRIM_SPARE_MS	60000

enum trim_action {
	TRIM_WAIT,
	TRIM_ASK,		/* ask the members, and plan again */
	TRIM_DEMAND,		/* let this node's application save */
	TRIM_RENEW,		/* get a newer state, from anywhere */
	TRIM_BY_SNAPSHOT,
	TRIM_BY_POSITION,	/* after saving the sessions of the limit beside the position */
	TRIM_BY_SESSIONS,	/* after saving a snapshot without a state at the limit */
};

/* Why the trim goes no further. */
enum trim_reason {
	WHY_WISH, WHY_UNDECIDED, WHY_UNANSWERED, WHY_UNREADABLE, WHY_LOST_STATE, WHY_OLD_STATE,
	WHY_OLD_POSITION, WHY_SAVING, WHY_BUSY_MEMBER, WHY_NEEDED,
	/* With the reasons below, the trim waits for the state of a second host. */
	WHY_ALONE, WHY_SECOND_SILENT, WHY_SECOND_BEHIND,
};

struct trim_plan {
	uint64_t limit;		/* with TRIM_ASK, the answers may still lower it */
	enum trim_action action;
	enum trim_reason reason;
	uint32_t node;		/* the member that the reason names, 0 = none */
	uint32_t second;	/* the member with the newest state, 0 = none was needed or found */
	uint64_t ask;		/* the members for TRIM_ASK */
};

/* A log of @log_size bytes is crowded if it uses more than this. */
static inline uint64_t trim_crowded(uint64_t log_size)
{
	return log_size / 8 * 5;
}

static inline uint32_t nodes_first(uint64_t set)
{
	return (uint32_t)__builtin_ffsll((long long)set);
}

#define for_each_index(i, set) \
	for (uint64_t rest = (set); rest && ((i) = nodes_first(rest) - 1, true); rest &= rest - 1)

bool trim_has_state(const struct trim_view *v);
bool trim_needs_state(const struct trim_view *v);
bool trim_lacks_state(const struct trim_view *v);
bool trim_has_application(const struct trim_view *v);
uint64_t trim_covered(const struct trim_view *v);
struct trim_plan trim_plan(const struct trim_view *v, const struct trim_members *m,
			   const struct trim_wish *wish);

#endif /* PAXOSNL_TRIM_H */
