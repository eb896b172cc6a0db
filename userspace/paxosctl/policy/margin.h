/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which voters can vote, and which the group can spare. Node N has index and bit N - 1. */
#ifndef PAXOSNL_MARGIN_H
#define PAXOSNL_MARGIN_H

#include "maintenance/trim.h"

/*
 * One look cannot tell a busy voter from one that is stuck, because both lack some entries. So a
 * voter gets this time, in which it sends two HELLOs, to learn what was decided at the first look.
 */
#define MARGIN_WATCH_MS	2200

struct margin_voters {
	uint64_t nodes;		/* 0 = there is no such membership */
	uint32_t quorum_1;
	uint32_t quorum_2;
};

struct margin_log {
	uint64_t first;		/* the decided prefix at the first look */
	uint64_t prefix;	/* and at the last one */
	uint64_t trim;
};

/* The facts about a node and its members. A fault that is not known is in no set. */
struct margin_facts {
	struct margin_voters present;
	struct margin_voters pending;
	uint32_t window;
	bool glance;		/* the voters have had no time to catch up */
	bool led;		/* some node follows a leader */
	bool undecided;		/* this node leads, and has values that wait for votes */
	uint64_t up;
	uint64_t unconfirmed;	/* they seem to be up, but may just have stopped */
	uint64_t no_journal;	/* it has failed, hangs or is an old copy */
	uint64_t rolled_back;	/* it is an old copy */
	uint64_t no_vote;	/* their state allows no vote; for a learner, no promotion */
	uint64_t lost;		/* they have another incarnation than the membership names */
	uint64_t bad_disk;	/* the probe of the disk has failed or hangs */
	uint64_t unsaved;	/* their journals lack the trial write that precedes a removal */
	uint64_t full;		/* their logs are not trimmed, or their disks lack the room */
	uint64_t no_candidate;
	struct margin_log log[PAXOS_NODE_MAX];	/* valid for those that are up */
};

/* From the best to the worst. */
enum voter_state {
	VOTER_READY,
	VOTER_CATCHES_UP,	/* within the window, so it votes, but it cannot lead yet */
	/* These two vote for a limited number of values, so they make up for no failure. */
	VOTER_FILLS_UP,
	VOTER_NEEDS_SNAPSHOT,
	/* The voters below do not count. */
	VOTER_BEHIND,		/* it catches up, from beyond the window */
	VOTER_STUCK,		/* it lacks entries, and takes none */
	VOTER_BAD_DISK,
	VOTER_UNCONFIRMED,
	/* The kernel does not count the voters below either. */
	VOTER_NO_VOTE,
	VOTER_NO_JOURNAL,
	VOTER_SILENT,
};

/* During a change, this is for the membership that has less to spare. */
struct margin {
	uint32_t voters;
	uint32_t voting;
	uint32_t quorum;	/* the larger one */
	int may_fail;		/* any so many voters may stop; negative without a quorum */
};

struct recovery {
	uint64_t lost;		/* the voters whose loss leaves no quorum, 0 = none is needed */
	uint64_t mend_first;	/* the voters that are silent, or whose journals do not work */
	uint32_t node;		/* the one with the longest log, 0 = none */
};

enum voter_state margin_state(const struct margin_facts *f, uint32_t i);
uint64_t margin_nodes(const struct margin_facts *f, enum voter_state worst);
uint64_t margin_late(const struct margin_facts *f);
struct margin margin_count(const struct margin_facts *f);
bool margin_spares(const struct margin_facts *f, uint64_t nodes);
uint32_t margin_quorum(const struct margin_voters *voters);
struct margin_voters margin_voters_after(const struct margin_voters *now, uint32_t node,
					 bool votes);
uint64_t margin_change_awaits(const struct margin_facts *f, uint32_t node, bool votes);
struct recovery margin_recovery(const struct margin_facts *f);

#endif /* PAXOSNL_MARGIN_H */
