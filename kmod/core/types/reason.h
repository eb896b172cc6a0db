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
	X(SHORT, "short", "it is shorter than a header")				\
	X(VERSION, "version", "it has another version of the protocol")			\
	X(TYPE, "type", "its message type is unknown")					\
	X(LENGTH, "length", "its length differs from the length in its header")		\
	X(PADDING, "padding", "its padding is not zero")				\
	X(FIELD, "field", "a field is out of range")					\
	X(AUTH, "auth", "its tag was made with a key that is not accepted")		\
	X(TAG, "tag", "its tag is wrong, so it is damaged or forged")			\
	X(NO_GROUP, "no-group", "this node has no such group")				\
	X(NO_MEMBER, "no-member", "its sender is not a configured member")		\
	X(ADDRESS, "address", "it did not come from the member's address")		\
	X(SELF, "self", "its sender has the id of this node")				\
	X(LARGE, "large", "it is longer than any valid message")			\
	X(BUNDLE, "bundle", "the data after its first message is invalid")		\
	X(CHECKSUM, "checksum", "its UDP checksum is wrong")				\
	X(NO_MEMORY, "no-memory", "there is no memory to receive it")			\
	X(DEAD, "dead", "the group is being deleted")					\
	X(NO_IDENTITY, "no-identity", "the group has no identity on this node")		\
	X(IDENTITY, "identity", "the group has another identity at its sender")		\
	X(INCARNATION, "incarnation", "its sender has an unexpected incarnation or boot")	\
	X(NO_VOTER, "no-voter", "its sender is not a voter")				\
	X(MEMBERSHIP, "membership", "its sender uses another membership")		\
	X(OPTIONS, "options", "its sender has other options for the group")		\
	X(NON_VOTING, "non-voting", "this node does not vote")				\
	X(BALLOT, "ballot", "its ballot is below this node's promise")			\
	X(FAST, "fast", "its ballot is fast, but must be classic")			\
	X(NO_SPAN, "no-span", "the leader has not allowed this fast vote")		\
	X(NOT_OWNER, "not-owner", "its ballot belongs to another node")			\
	X(LEAP, "leap", "its ballot is far above all known ballots")			\
	X(RATE, "rate", "its sender has exceeded a rate limit")				\
	X(STALE, "stale", "its ballot or request has already ended")			\
	X(SETTLED, "settled", "it asks for a vote in a decided instance")		\
	X(NONCE, "nonce", "it answers a PREPARE with another nonce")			\
	X(WINDOW, "window", "its instance is above the window")				\
	X(TRIMMED, "trimmed", "its instance is already trimmed")			\
	X(FULL, "full", "the log is full")						\
	X(POOL_EMPTY, "pool-empty", "no memory is free until the pool is refilled")	\
	X(DIGEST, "digest", "its value does not match the digest")			\
	X(UNWANTED, "unwanted", "this node has no use for this message")		\
	X(DUPLICATE, "duplicate", "this node has already received it")			\
	X(REPLAY, "replay", "its sequence number is repeated or too old")		\
	X(AHEAD, "ahead", "earlier values of its sender have not arrived")		\
	X(EQUIVOCATION, "equivocation", "it has a second value for one classic ballot")	\
	X(DISAGREEMENT, "disagreement", "it contradicts a chosen value")		\
	X(UNKNOWN, "unknown", "it asks for a value that this node lacks")		\
	X(OUTBOX_FULL, "outbox-full", "the outbox has no room for an answer")		\
	X(CLEAR, "clear", "it is not encrypted, but this node has \"encrypt\"")		\
	X(NO_CIPHER, "no-cipher", "it is encrypted, but this kernel lacks the cipher")	\
	X(RELEASE, "release", "its sender has reported a release before 0.8")

enum paxos_reason {
#define X(name, text, doc) PAXOS_REASON_##name,
	PAXOS_REASONS(X)
#undef X
	PAXOS_REASON_COUNT
};

const char *paxos_reason_name(enum paxos_reason reason);

#endif
