/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The reasons for dropping a datagram: X(constant, name, description). Counters, tracepoints and
 * documentation use the same names. Most of the reasons listed before NO_IDENTITY are detected
 * without the group's lock, before the step begins.
 */
#ifndef _PAXOS_CORE_REASON_H
#define _PAXOS_CORE_REASON_H

#define PAXOS_REASONS(X)								\
	X(OK, "ok", "not dropped")							\
	X(SHORT, "short", "shorter than its header")					\
	X(VERSION, "version", "another version of the protocol")			\
	X(TYPE, "type", "unknown type of message")					\
	X(LENGTH, "length", "its length is not the one in its header")			\
	X(PADDING, "padding", "padding is not zero")					\
	X(FIELD, "field", "a field is out of range")					\
	X(AUTH, "auth", "tagged with a key that the group does not accept")		\
	X(TAG, "tag", "its tag is wrong: it is damaged or forged")			\
	X(NO_GROUP, "no-group", "this node has no such group")				\
	X(NO_MEMBER, "no-member", "its sender is not a configured member")		\
	X(ADDRESS, "address", "its source is not the member's address")			\
	X(SELF, "self", "its sender has the id of this node")				\
	X(LARGE, "large", "longer than any message")					\
	X(BUNDLE, "bundle", "the bytes after its first message are no bundle")		\
	X(CHECKSUM, "checksum", "its UDP checksum is wrong")				\
	X(NO_MEMORY, "no-memory", "no memory to receive it")				\
	X(DEAD, "dead", "the group is being deleted")					\
	X(NO_IDENTITY, "no-identity", "the group has no identity on this node")		\
	X(IDENTITY, "identity", "its sender has another identity of the group")		\
	X(INCARNATION, "incarnation", "not the known incarnation or boot of its sender")	\
	X(NO_VOTER, "no-voter", "only a voter may send this")				\
	X(MEMBERSHIP, "membership", "another version of the membership")		\
	X(OPTIONS, "options", "the voters' options differ")				\
	X(NON_VOTING, "non-voting", "this node does not vote")				\
	X(BALLOT, "ballot", "below the promise, refused")				\
	X(FAST, "fast", "a fast ballot instead of a classic one")			\
	X(NO_SPAN, "no-span", "no ANY allows a fast vote in the instance")		\
	X(NOT_OWNER, "not-owner", "the ballot of another node")				\
	X(LEAP, "leap", "a ballot too far above those of the voters")			\
	X(RATE, "rate", "the member got all answers that it may get in a second")	\
	X(STALE, "stale", "too late: it is for a ballot or a request that has ended")	\
	X(SETTLED, "settled", "asks for a vote, but another value is chosen")		\
	X(NONCE, "nonce", "answers another PREPARE")					\
	X(WINDOW, "window", "above the window, refused")				\
	X(TRIMMED, "trimmed", "at or below the trim point")				\
	X(FULL, "full", "the log is full, refused")					\
	X(POOL_EMPTY, "pool-empty", "no free memory; the sender repeats it")		\
	X(DIGEST, "digest", "its bytes do not match their digest")			\
	X(UNWANTED, "unwanted", "a fragment or an answer that this node does not need")	\
	X(DUPLICATE, "duplicate", "received before")					\
	X(REPLAY, "replay", "its sequence number came before, or is too old to tell")	\
	X(AHEAD, "ahead", "values before it have not come")				\
	X(EQUIVOCATION, "equivocation", "two values at one classic ballot")		\
	X(DISAGREEMENT, "disagreement", "contradicts a value that is chosen here")	\
	X(UNKNOWN, "unknown", "asks for a value that this node does not have")		\
	X(OUTBOX_FULL, "outbox-full", "no room for an answer")

enum paxos_reason {
#define X(name, text, doc) PAXOS_REASON_##name,
	PAXOS_REASONS(X)
#undef X
	PAXOS_REASON_COUNT
};

const char *paxos_reason_name(enum paxos_reason reason);

#endif
