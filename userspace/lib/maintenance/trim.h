/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The rule for trims: its inputs and its result. In a set of nodes, bit N - 1 is node N. */
#ifndef PAXOSNL_TRIM_H
#define PAXOSNL_TRIM_H

#include "paxosnl.h"

/* The newer one of the files "snapshot" and "durable". */
enum trim_file { FILE_ABSENT, FILE_UNREADABLE, FILE_SESSIONS, FILE_STATE, FILE_POSITION };

/* The file "application". */
enum trim_mark { MARK_ABSENT, MARK_UNREADABLE, MARK_PRESENT };

/* A node's log and directory, see node_log(). */
struct trim_view {
	uint32_t policy;
	uint64_t trim;
	uint64_t prefix;
	bool crowded;
	bool filling;		/* without a trim, the log would soon be full */
	enum trim_file file;
	uint64_t instance;	/* of that file, 0 = none */
	enum trim_mark mark;
	bool damaged;		/* no file has replaced a damaged snapshot */
	bool retired;		/* an application was retired before the first trim */
	uint64_t saved;		/* beside a position: a saved state that is not trimmed, 0 = none */
	bool running;		/* an application has checked its store, and reports positions */
	uint64_t kept;		/* a state that is being saved, sent or loaded, 0 = none */
	bool needed;		/* a node waits for that state, and not only a backup */
	uint64_t next_kept;	/* if @kept is the trim point: the next such state, 0 = none */
};

/* The states on their way at a node. Each is an instance that the log follows, 0 = none. */
struct trim_activity {
	uint64_t moving;	/* it is being sent, received or loaded */
	uint64_t frozen;	/* the application is saving it */
	bool hangs;		/* that save gets no further */
	uint64_t backup;
	bool requested;		/* a member has lately asked for a state */
	uint64_t snapshot;	/* with @requested: the node's snapshot */
	bool refused;		/* likewise: a later state than that is wanted */
};

/* A membership, with this node if it votes. */
struct trim_voters {
	uint64_t nodes;		/* 0 = there is no such membership */
	uint32_t quorum_2;
};

struct trim_members {
	uint64_t voters;	/* up or not; all bits are set if the list cannot be read */
	uint64_t usable;	/* they are up, and are not about to delete their files */
	uint64_t asked;
	uint64_t answered;
	uint64_t running;	/* their states come from applications of their own */
	uint64_t unfit;		/* they have another log, or a bad state */
	uint64_t state[PAXOS_NODE_MAX];	/* 0 = none */
	/* The fields below include this node. */
	struct trim_voters present;
	struct trim_voters pending;
	uint64_t live;		/* see &trim_view.running */
	uint64_t copy[PAXOS_NODE_MAX];	/* see trim_copy(), 0 = none */
};

struct trim_wish {
	uint64_t to;		/* the last instance that the policy or the operator lets go */
	bool by_hand;		/* an operator waits for no member, and passes no application */
	bool unanswered;	/* a voter has not said whether it has an application */
	uint64_t first;		/* the members to ask first, 0 = any */
};

enum trim_action {
	TRIM_WAIT,
	TRIM_ASK,		/* ask the members, and plan again */
	TRIM_RENEW,		/* get a newer state, from anywhere */
	TRIM_BY_SNAPSHOT,
	TRIM_BY_POSITION,	/* after saving the sessions of the limit beside the position */
	TRIM_BY_SESSIONS,	/* after saving a snapshot without a state at the limit */
	TRIM_BY_COPIES,		/* past the application, after flushing the sessions and the mark */
};

/* Why the trim goes no further. */
enum trim_reason {
	WHY_WISH, WHY_UNDECIDED, WHY_UNANSWERED, WHY_UNREADABLE, WHY_LOST_STATE, WHY_OLD_STATE,
	WHY_OLD_POSITION, WHY_KEPT, WHY_ROOM, WHY_COPIES,
	/* With the reasons below, the trim waits for the state of a second host. */
	WHY_ALONE, WHY_SECOND_SILENT, WHY_SECOND_BEHIND,
};

struct trim_plan {
	uint64_t limit;		/* with TRIM_ASK, the answers may still lower it */
	enum trim_action action;
	enum trim_reason reason;
	uint32_t node;		/* the member that the reason names, 0 = none */
	uint64_t helped;	/* the members whose answers have let the trim go on */
	uint32_t copies;	/* the voters with a copy beyond the trim point */
	uint32_t enough;	/* how many must have one, 0 = they were not counted */
	bool passes;		/* enough copies stand in for the state of this node */
	bool no_second;		/* all members that are up are unfit as a second host */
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

/* The node 0 gives the empty set. */
static inline uint64_t nodes_only(uint32_t node)
{
	return node ? 1ull << (node - 1) : 0;
}

static inline uint32_t nodes_count(uint64_t set)
{
	return (uint32_t)__builtin_popcountll(set);
}

#define for_each_index(i, set) \
	for (uint64_t rest = (set); rest && ((i) = nodes_first(rest) - 1, true); rest &= rest - 1)

bool trim_has_state(const struct trim_view *v);
bool trim_needs_state(const struct trim_view *v);
bool trim_lacks_state(const struct trim_view *v);
bool trim_has_application(const struct trim_view *v);
uint64_t trim_covered(const struct trim_view *v);
bool trim_awaits_state(const struct trim_view *v);
bool trim_is_passed(const struct trim_view *v);
uint64_t trim_copy(const struct trim_view *v, uint64_t position, uint64_t verified);
uint64_t trim_own_copy(const struct trim_view *v);
uint64_t trim_kept(const struct trim_activity *a, bool *needed);
uint32_t trim_enough(const struct trim_voters *voters);
uint64_t trim_holders(const struct trim_members *m, uint64_t least);
uint64_t trim_reach(const struct trim_members *m);
bool trim_may_rest(const struct trim_members *m);
struct trim_plan trim_plan(const struct trim_view *v, const struct trim_members *m,
			   const struct trim_wish *wish);

#endif /* PAXOSNL_TRIM_H */
