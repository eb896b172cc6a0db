/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Whether a node may take a snapshot of a member, given what both know of diverged logs. */
#ifndef PAXOSNL_SOURCE_H
#define PAXOSNL_SOURCE_H

#include <stdbool.h>
#include <stdint.h>

/* After a lost flush, a member may return with so many instances more or less than are known. */
#define SOURCE_AHEAD_MAX	65536
#define SOURCE_BEHIND_MAX	1024

/* The two running hashes at the receiver's decided prefix. These numbers are on the wire. */
enum source_hashes {
	HASHES_UNKNOWN,		/* the source does not have that hash, or the prefix is 0 */
	HASHES_EQUAL,
	HASHES_DIFFER,
};

/* A source's answer. A standing is an enum paxos_standing, or 0 without a mark. */
struct source_answer {
	enum source_hashes hashes;
	uint32_t standing;
	bool is_witness;	/* the receiver's own log confirms that of the source */
};

/* The receiver, after its kernel has got the result of the comparison. */
struct source_receiver {
	uint64_t prefix;
	uint32_t standing;
	bool has_vote;		/* it is a voter, and has its state */
	bool sees_mark;		/* a member other than the source is marked */
};

uint64_t source_least_prefix(uint64_t reported, bool is_silent);
bool source_may_send(uint32_t standing);
bool source_is_fit(const struct source_answer *source, const struct source_receiver *receiver);

#endif /* PAXOSNL_SOURCE_H */
