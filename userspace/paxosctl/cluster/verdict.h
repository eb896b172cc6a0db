/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Decides whether a node may use another device, or give up its journal. Nothing here does I/O.
 * In a set of nodes, bit N - 1 is node N.
 */
#ifndef PAXOSCTL_VERDICT_H
#define PAXOSCTL_VERDICT_H

#include "config/stamp.h"
#include "peer/status.h"

enum adoption {
	ADOPT_YES,
	ADOPT_UNSTAMPED,	/* the host does not know which journal it has used last */
	ADOPT_GIVEN_UP,
	ADOPT_OUTDATED,		/* it lacks a later start, is damaged, or is marked as old */
	ADOPT_SECOND,		/* the stored path may still have the journal */
};

/* @named is a device with a journal of this node, and @stored is at the configured path. */
enum adoption verdict_adoption(const struct device_stamp *stamp, const struct journal_facts *named,
			       const struct journal_facts *stored);

/* Get the stamp for a device that verdict_adoption() has accepted. */
struct device_stamp verdict_trial(const struct device_stamp *stamp,
				  const struct journal_facts *named);

/* Is it known that overwriting @f destroys nothing but the journal of this node? */
[[nodiscard]] bool verdict_may_overwrite(const struct journal_facts *f, uint32_t id, uint32_t node);

enum requirement {
	NEED_QUORUM,		/* the other voters that work are a quorum */
	NEED_ANY_QUORUM,	/* or the group has other voters by now, and all of those work */
	NEED_ALL,		/* the other voters are a quorum, and all of them work */
	NEED_WINNER,		/* only the winner's log is left, and a quorum has it */
};

/**
 * struct others - what the other hosts have answered
 * @need: what the command requires
 * @self: this node
 * @winner: for NEED_WINNER, the node whose log is kept
 * @voters: the other voters in this host's configuration, which may be outdated
 * @quorum: the larger quorum of that configuration
 * @answered: these have answered; the remaining sets hold only what was told
 * @other_key: they lack the key of this host, which has no identity
 * @unfit: they do not vote, or their journals may be lost
 * @leaderless: they have no leader that a quorum answers
 * @changing: they know of a pending change of the voters
 * @marked: they have seen diverged logs
 * @blamed: voters of which some host says that they do not work
 * @rivals: members that are up, and have another log than the winner, or else than any host
 */
struct others {
	enum requirement need;
	uint32_t self;
	uint32_t winner;
	uint64_t voters;
	uint32_t quorum;
	uint64_t answered;
	uint64_t other_key;
	uint64_t unfit;
	uint64_t leaderless;
	uint64_t changing;
	uint64_t marked;
	uint64_t blamed;
	uint64_t rivals;
};

enum doubt_kind {
	DOUBT_NONE,
	DOUBT_SILENT,
	DOUBT_UNFIT,
	DOUBT_LEADERLESS,
	DOUBT_CHANGING,
	DOUBT_MARKED,
	DOUBT_RIVAL,
	DOUBT_TOO_FEW,
};

struct objection {
	enum doubt_kind doubt;
	uint32_t node;		/* 0 = none */
};

struct others others_of(const struct stored *s, enum requirement need, uint32_t winner);
void others_add_hello(struct others *o, const struct paxosnl_member *member, bool has_journal);
void others_add_status(struct others *o, uint32_t node, const struct status *s);
struct objection verdict_others(const struct others *o);

#endif /* PAXOSCTL_VERDICT_H */
