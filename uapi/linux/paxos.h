/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/* Do not edit directly, auto-generated from: */
/*	uapi/specs/paxos.yaml */
/* YNL-GEN uapi header */

#ifndef _UAPI_LINUX_PAXOS_H
#define _UAPI_LINUX_PAXOS_H

#define PAXOS_GENL_NAME		"paxos"
#define PAXOS_GENL_VERSION	1

#define PAXOS_DEFAULT_PORT	3577
#define PAXOS_NAME_MAX		31
#define PAXOS_DEV_MAX		15
#define PAXOS_DSCP_MAX		63
#define PAXOS_KEY_LEN		32
#define PAXOS_NONCES_LEN	32
#define PAXOS_PATH_MAX		4095
#define PAXOS_VALUE_MAX		32768
#define PAXOS_NODE_MAX		64
#define PAXOS_VOTERS_MAX	15
#define PAXOS_SCRUB_MIN		1000
#define PAXOS_SCRUB_DEFAULT	3600000
#define PAXOS_SCRUB_MAX		2678400000

/**
 * enum paxos_store - Storage for promises and votes.
 * @PAXOS_STORE_VOLATILE: Memory. A node that restarts loses its promises and
 *   votes.
 * @PAXOS_STORE_JOURNAL: A file or a block device. Promises and votes survive a
 *   power cut.
 */
enum paxos_store {
	PAXOS_STORE_VOLATILE = 1,
	PAXOS_STORE_JOURNAL,
};

/**
 * enum paxos_auth - Authentication of datagrams.
 * @PAXOS_AUTH_NONE: No key. The tag of a datagram only detects damage, so any
 *   host that can send from a member's address can forge datagrams.
 * @PAXOS_AUTH_KEY: A key that all members share. Hosts without the key cannot
 *   forge datagrams.
 */
enum paxos_auth {
	PAXOS_AUTH_NONE = 1,
	PAXOS_AUTH_KEY,
};

/**
 * enum paxos_role - Configured role of a node.
 * @PAXOS_ROLE_VOTER: Acceptor and learner.
 * @PAXOS_ROLE_LEARNER: Learner only.
 */
enum paxos_role {
	PAXOS_ROLE_VOTER = 1,
	PAXOS_ROLE_LEARNER,
};

/**
 * enum paxos_state - State of a node in its group.
 * @PAXOS_STATE_CONFIGURED: The node does not know the identity of the group
 *   yet.
 * @PAXOS_STATE_ADOPTED: The node knows the identity of the group, but has not
 *   yet learned that every voter knows it, too.
 * @PAXOS_STATE_VOTING: The node is a voter and votes.
 * @PAXOS_STATE_LEARNING: The node is configured as a learner.
 * @PAXOS_STATE_NON_VOTING: The node is configured as a voter, but only learns,
 *   for example because it lost its promises and votes.
 * @PAXOS_STATE_READING: The node is reading its journal. Meanwhile the group
 *   only accepts group-get, member-get, leader-get, counter-get and group-del.
 * @PAXOS_STATE_STARTING: The node has read its journal. It begins to vote
 *   after a quorum of the voters has answered its HELLO messages.
 * @PAXOS_STATE_FAILED: The node cannot use its journal, so it does not vote.
 */
enum paxos_state {
	PAXOS_STATE_CONFIGURED,
	PAXOS_STATE_ADOPTED,
	PAXOS_STATE_VOTING,
	PAXOS_STATE_LEARNING,
	PAXOS_STATE_NON_VOTING,
	PAXOS_STATE_READING,
	PAXOS_STATE_STARTING,
	PAXOS_STATE_FAILED,
};

/**
 * enum paxos_kind - Kind of a log entry.
 * @PAXOS_KIND_VALUE: A value of an application.
 * @PAXOS_KIND_NO_OP: No value. Fills an instance that would otherwise stay
 *   undecided.
 * @PAXOS_KIND_CLOSE: End of the client's session.
 * @PAXOS_KIND_MEMBERSHIP: A change of the membership, in the format of struct
 *   paxos_wire_change.
 * @PAXOS_KIND_EXPIRE: End of idle sessions. The entry contains a list of these
 *   sessions, with the client and the last sequence of each. The attribute
 *   sequence has a special meaning in this kind of entry. It holds the number
 *   of an old instance, which is called the horizon. Each listed session was
 *   last used before the horizon.
 * @PAXOS_KIND_TOPIC: A value with a topic. The first byte of the entry is the
 *   length of the topic's name. The name follows, and then the value.
 * @PAXOS_KIND_LOCK: A request for a lock or an election. The kernel does not
 *   interpret the bytes of the entry.
 */
enum paxos_kind {
	PAXOS_KIND_VALUE = 1,
	PAXOS_KIND_NO_OP,
	PAXOS_KIND_CLOSE,
	PAXOS_KIND_MEMBERSHIP,
	PAXOS_KIND_EXPIRE,
	PAXOS_KIND_TOPIC,
	PAXOS_KIND_LOCK,
};

/**
 * enum paxos_trim_policy - When the log of a node is to be trimmed.
 * @PAXOS_TRIM_MANUAL: Trim only when an operator requests it.
 * @PAXOS_TRIM_KEEP: Trim all but the newest instances. The attribute keep says
 *   how many stay.
 * @PAXOS_TRIM_AFTER_SNAPSHOT: Trim up to the last snapshot of the application.
 * @PAXOS_TRIM_AUTO: Trim the oldest entries when the log needs room, but never
 *   above the last snapshot of an application.
 */
enum paxos_trim_policy {
	PAXOS_TRIM_MANUAL = 1,
	PAXOS_TRIM_KEEP,
	PAXOS_TRIM_AFTER_SNAPSHOT,
	PAXOS_TRIM_AUTO,
};

/**
 * enum paxos_cause - Reason why a node may not propose. Later releases may add
 *   reasons.
 * @PAXOS_CAUSE_NOT_STARTED: The group has not started at this node, or not at
 *   every voter.
 * @PAXOS_CAUSE_LEARNER: This node is a learner.
 * @PAXOS_CAUSE_STATE_LOST: This node has lost its state, and waits for its
 *   vote.
 * @PAXOS_CAUSE_READING: This node is reading its journal.
 * @PAXOS_CAUSE_RESTARTED: This node has restarted, and waits for the answers
 *   of a quorum.
 * @PAXOS_CAUSE_REMOVED: This node was removed from the group.
 * @PAXOS_CAUSE_MAJORITY_LOST: Too many voters have lost their state.
 * @PAXOS_CAUSE_SUPERSEDED: The group was recovered on another node.
 * @PAXOS_CAUSE_OTHER_IDENTITY: The members have another identity than the
 *   journal.
 * @PAXOS_CAUSE_JOURNAL_BAD: The journal is damaged or an old copy, and must be
 *   replaced.
 * @PAXOS_CAUSE_JOURNAL_FAILED: The journal could not be read or written.
 * @PAXOS_CAUSE_JOURNAL_HANGS: A write to the journal has not ended for
 *   seconds.
 * @PAXOS_CAUSE_CLONED: The machine was cloned or restored while it ran.
 */
enum paxos_cause {
	PAXOS_CAUSE_NOT_STARTED = 1,
	PAXOS_CAUSE_LEARNER,
	PAXOS_CAUSE_STATE_LOST,
	PAXOS_CAUSE_READING,
	PAXOS_CAUSE_RESTARTED,
	PAXOS_CAUSE_REMOVED,
	PAXOS_CAUSE_MAJORITY_LOST,
	PAXOS_CAUSE_SUPERSEDED,
	PAXOS_CAUSE_OTHER_IDENTITY,
	PAXOS_CAUSE_JOURNAL_BAD,
	PAXOS_CAUSE_JOURNAL_FAILED,
	PAXOS_CAUSE_JOURNAL_HANGS,
	PAXOS_CAUSE_CLONED,
};

/**
 * enum paxos_fault - Lasting sign that values are in conflict or lost. The
 *   journal stores it.
 * @PAXOS_FAULT_DIVERGED: This node has raised the alarm divergence or
 *   disagreement.
 * @PAXOS_FAULT_EQUIVOCATION: This node has raised the alarm equivocation.
 * @PAXOS_FAULT_OLD_VOTES: This node was voting when its journal was found to
 *   be an old copy. This fault ends only with that journal.
 */
enum paxos_fault {
	PAXOS_FAULT_DIVERGED = 1,
	PAXOS_FAULT_EQUIVOCATION = 2,
	PAXOS_FAULT_OLD_VOTES = 4,
};

/**
 * enum paxos_standing - Whether a node with the fault diverged has the log of
 *   the majority.
 * @PAXOS_STANDING_CONFIRMED: A majority of the voters has matched the node's
 *   running hash.
 * @PAXOS_STANDING_UNCONFIRMED: A majority may still do so. Barriers,
 *   submissions and changes of the membership fail with EAGAIN.
 * @PAXOS_STANDING_OUTVOTED: Too many voters have another log, or have lost
 *   their state. These requests fail with ENOTRECOVERABLE.
 */
enum paxos_standing {
	PAXOS_STANDING_CONFIRMED = 1,
	PAXOS_STANDING_UNCONFIRMED,
	PAXOS_STANDING_OUTVOTED,
};

/**
 * enum paxos_refusal - Reason why a member refused a ballot.
 * @PAXOS_REFUSAL_BALLOT: The member promised a higher ballot.
 * @PAXOS_REFUSAL_WINDOW: The instance is above the member's window.
 * @PAXOS_REFUSAL_TRIMMED: The member has trimmed the instance.
 * @PAXOS_REFUSAL_FULL: The member's log is full and must be trimmed.
 * @PAXOS_REFUSAL_NON_VOTING: The member does not vote, for example because it
 *   lost its promises and votes.
 * @PAXOS_REFUSAL_MEMBERSHIP: The member uses a different membership than this
 *   node.
 */
enum paxos_refusal {
	PAXOS_REFUSAL_BALLOT = 1,
	PAXOS_REFUSAL_WINDOW,
	PAXOS_REFUSAL_TRIMMED,
	PAXOS_REFUSAL_FULL,
	PAXOS_REFUSAL_NON_VOTING,
	PAXOS_REFUSAL_MEMBERSHIP,
};

/**
 * enum paxos_alarm - Condition that an operator must know about.
 * @PAXOS_ALARM_EQUIVOCATION: Two different values were proposed for one
 *   instance at the same ballot.
 * @PAXOS_ALARM_DISAGREEMENT: Two different values are chosen for one instance.
 * @PAXOS_ALARM_DIVERGENCE: A member and this node have different running
 *   hashes for the same decided prefix.
 * @PAXOS_ALARM_LOG_FILLING: The log is three quarters full.
 * @PAXOS_ALARM_TRIMMED_AWAY: This node needs a snapshot to catch up. The
 *   reachable members that are ahead have all trimmed the next instance that
 *   this node needs.
 * @PAXOS_ALARM_BALLOT_LEAP: A member sent a ballot that is too high to be
 *   valid.
 * @PAXOS_ALARM_STALLED: Values are pending, but the leader has decided none
 *   for several seconds.
 * @PAXOS_ALARM_DEAD: Too many voters lost their promises and votes, so the
 *   group cannot decide any more.
 * @PAXOS_ALARM_TWINS: Two hosts use the same node id.
 * @PAXOS_ALARM_RIVALS: The group was recovered separately at two nodes, so
 *   there are now two groups.
 * @PAXOS_ALARM_JOURNAL_FAILED: The node cannot use its journal, or its machine
 *   was cloned, so it does not vote.
 * @PAXOS_ALARM_JOURNAL_OLD: A member knows of writes that this node's journal
 *   lacks. The journal is therefore an old copy, and the node does not vote.
 */
enum paxos_alarm {
	PAXOS_ALARM_EQUIVOCATION = 1,
	PAXOS_ALARM_DISAGREEMENT,
	PAXOS_ALARM_DIVERGENCE,
	PAXOS_ALARM_LOG_FILLING,
	PAXOS_ALARM_TRIMMED_AWAY,
	PAXOS_ALARM_BALLOT_LEAP,
	PAXOS_ALARM_STALLED,
	PAXOS_ALARM_DEAD,
	PAXOS_ALARM_TWINS,
	PAXOS_ALARM_RIVALS,
	PAXOS_ALARM_JOURNAL_FAILED,
	PAXOS_ALARM_JOURNAL_OLD,
};

/**
 * enum paxos_grant_end - Reason why a node stopped leading.
 * @PAXOS_GRANT_RESIGNED: The program that owns the ballot deleted it or closed
 *   its socket, or an operator sent leader-resign.
 * @PAXOS_GRANT_OUTBID: The node received a higher ballot.
 * @PAXOS_GRANT_NOT_RENEWED: The program that owns the ballot did not renew the
 *   grant in time.
 * @PAXOS_GRANT_ALONE: Fewer voters than a quorum answered in time.
 * @PAXOS_GRANT_STALLED: Values were pending, but none was decided for several
 *   seconds, although a quorum of the other voters had room in their logs.
 * @PAXOS_GRANT_MEMBERSHIP: A new membership is in force, and the node needs a
 *   new ballot for it.
 * @PAXOS_GRANT_NON_VOTING: The node stopped voting, for example because its
 *   journal has failed or is an old copy.
 */
enum paxos_grant_end {
	PAXOS_GRANT_RESIGNED = 1,
	PAXOS_GRANT_OUTBID,
	PAXOS_GRANT_NOT_RENEWED,
	PAXOS_GRANT_ALONE,
	PAXOS_GRANT_STALLED,
	PAXOS_GRANT_MEMBERSHIP,
	PAXOS_GRANT_NON_VOTING,
};

enum {
	PAXOS_A_GROUP_ID = 1,
	PAXOS_A_GROUP_NAME,
	PAXOS_A_GROUP_NODE,
	PAXOS_A_GROUP_IPV4,
	PAXOS_A_GROUP_IPV6,
	PAXOS_A_GROUP_PORT,
	PAXOS_A_GROUP_STORE,
	PAXOS_A_GROUP_AUTH,
	PAXOS_A_GROUP_ROLE,
	PAXOS_A_GROUP_WINDOW,
	PAXOS_A_GROUP_WINDOW_BYTES,
	PAXOS_A_GROUP_LOG_SIZE,
	PAXOS_A_GROUP_QUORUM_1,
	PAXOS_A_GROUP_QUORUM_2,
	PAXOS_A_GROUP_STATE,
	PAXOS_A_GROUP_IDENTITY,
	PAXOS_A_GROUP_INCARNATION,
	PAXOS_A_GROUP_MEMBERSHIP,
	PAXOS_A_GROUP_PREFIX,
	PAXOS_A_GROUP_TRIM,
	PAXOS_A_GROUP_HASH,
	PAXOS_A_GROUP_PROMISED,
	PAXOS_A_GROUP_HIGHEST,
	PAXOS_A_GROUP_LOG_USED,
	PAXOS_A_GROUP_WHY,
	PAXOS_A_GROUP_TO,
	PAXOS_A_GROUP_FORCE,
	PAXOS_A_GROUP_ALARM,
	PAXOS_A_GROUP_INSTANCE,
	PAXOS_A_GROUP_VOTERS,
	PAXOS_A_GROUP_HEARTBEAT,
	PAXOS_A_GROUP_TIMEOUT_MIN,
	PAXOS_A_GROUP_TIMEOUT_MAX,
	PAXOS_A_GROUP_KEY,
	PAXOS_A_GROUP_KEY_FILE,
	PAXOS_A_GROUP_KEY_MISSING,
	PAXOS_A_GROUP_PREPARING,
	PAXOS_A_GROUP_NEXT_MEMBERSHIP,
	PAXOS_A_GROUP_MANUAL_RETURN,
	PAXOS_A_GROUP_MOVING,
	PAXOS_A_GROUP_JOURNAL_FD,
	PAXOS_A_GROUP_JOURNAL_FILE,
	PAXOS_A_GROUP_JOURNAL_SIZE,
	PAXOS_A_GROUP_SAVED,
	PAXOS_A_GROUP_WRITE_TIME,
	PAXOS_A_GROUP_BOOT,
	PAXOS_A_GROUP_TRIM_POLICY,
	PAXOS_A_GROUP_KEEP,
	PAXOS_A_GROUP_NEEDS_SNAPSHOT,
	PAXOS_A_GROUP_CLOSED,
	PAXOS_A_GROUP_HORIZON,
	PAXOS_A_GROUP_LOCKED,
	PAXOS_A_GROUP_FAST,
	PAXOS_A_GROUP_QUORUM_FAST,
	PAXOS_A_GROUP_FAST_BALLOT,
	PAXOS_A_GROUP_DEV,
	PAXOS_A_GROUP_DSCP,
	PAXOS_A_GROUP_FWMARK,
	PAXOS_A_GROUP_PUBLIC_IPV4,
	PAXOS_A_GROUP_PUBLIC_IPV6,
	PAXOS_A_GROUP_PUBLIC_PORT,
	PAXOS_A_GROUP_MISPLACED,
	PAXOS_A_GROUP_CAUSE,
	PAXOS_A_GROUP_ENCRYPT,
	PAXOS_A_GROUP_ENCRYPT_MISSING,
	PAXOS_A_GROUP_ENCRYPT_DIFFERS,
	PAXOS_A_GROUP_ENCRYPT_UNABLE,
	PAXOS_A_GROUP_QUEUE_DROPPED,
	PAXOS_A_GROUP_SCRUB,
	PAXOS_A_GROUP_SCRUB_REQUEST,
	PAXOS_A_GROUP_FAULTS,
	PAXOS_A_GROUP_STANDING,
	PAXOS_A_GROUP_DIVERGED_AT,
	PAXOS_A_GROUP_MATCHING,
	PAXOS_A_GROUP_DIFFERING,
	PAXOS_A_GROUP_SCRUB_DONE,
	PAXOS_A_GROUP_SCRUB_TOTAL,
	PAXOS_A_GROUP_SCRUB_SERVED,
	PAXOS_A_GROUP_SCRUB_FOUND,
	PAXOS_A_GROUP_SCRUB_ERROR,
	PAXOS_A_GROUP_SCRUB_COMPLETED,
	PAXOS_A_GROUP_JOURNAL_UNREADABLE,
	PAXOS_A_GROUP_JOURNAL_REPAIRS,
	PAXOS_A_GROUP_SCRUB_WAITED,
	PAXOS_A_GROUP_ENCRYPT_AWAITED,
	PAXOS_A_GROUP_ENCRYPT_DUE,

	__PAXOS_A_GROUP_MAX
};
#define PAXOS_A_GROUP_MAX (__PAXOS_A_GROUP_MAX - 1)

enum {
	PAXOS_A_MEMBER_GROUP_ID = 1,
	PAXOS_A_MEMBER_GROUP_NAME,
	PAXOS_A_MEMBER_NODE,
	PAXOS_A_MEMBER_IPV4,
	PAXOS_A_MEMBER_IPV6,
	PAXOS_A_MEMBER_PORT,
	PAXOS_A_MEMBER_ROLE,
	PAXOS_A_MEMBER_STATE,
	PAXOS_A_MEMBER_INCARNATION,
	PAXOS_A_MEMBER_PREFIX,
	PAXOS_A_MEMBER_TRIM,
	PAXOS_A_MEMBER_HEARD,
	PAXOS_A_MEMBER_FOLLOWS,
	PAXOS_A_MEMBER_ANSWERED,
	PAXOS_A_MEMBER_STRANGER,
	PAXOS_A_MEMBER_LAG,
	PAXOS_A_MEMBER_COUNTS,
	PAXOS_A_MEMBER_TWINS,
	PAXOS_A_MEMBER_SAVED,
	PAXOS_A_MEMBER_VERSION,
	PAXOS_A_MEMBER_LEAVES,
	PAXOS_A_MEMBER_ROUND_TRIP,
	PAXOS_A_MEMBER_NO_JOURNAL,
	PAXOS_A_MEMBER_NO_TRAINS,
	PAXOS_A_MEMBER_LOSS,
	PAXOS_A_MEMBER_OUTDATED,
	PAXOS_A_MEMBER_DIVERGED,

	__PAXOS_A_MEMBER_MAX
};
#define PAXOS_A_MEMBER_MAX (__PAXOS_A_MEMBER_MAX - 1)

enum {
	PAXOS_A_ENTRY_GROUP_ID = 1,
	PAXOS_A_ENTRY_GROUP_NAME,
	PAXOS_A_ENTRY_INSTANCE,
	PAXOS_A_ENTRY_UPTO,
	PAXOS_A_ENTRY_CLIENT,
	PAXOS_A_ENTRY_SEQUENCE,
	PAXOS_A_ENTRY_DIGEST,
	PAXOS_A_ENTRY_KIND,
	PAXOS_A_ENTRY_LENGTH,
	PAXOS_A_ENTRY_VALUE,
	PAXOS_A_ENTRY_HASH,
	PAXOS_A_ENTRY_TRIMMED,
	PAXOS_A_ENTRY_PREVIOUS,

	__PAXOS_A_ENTRY_MAX
};
#define PAXOS_A_ENTRY_MAX (__PAXOS_A_ENTRY_MAX - 1)

enum {
	PAXOS_A_VOTE_INSTANCE = 1,
	PAXOS_A_VOTE_BALLOT,
	PAXOS_A_VOTE_CLIENT,
	PAXOS_A_VOTE_SEQUENCE,
	PAXOS_A_VOTE_DIGEST,
	PAXOS_A_VOTE_KIND,
	PAXOS_A_VOTE_LENGTH,
	PAXOS_A_VOTE_CHOSEN,

	__PAXOS_A_VOTE_MAX
};
#define PAXOS_A_VOTE_MAX (__PAXOS_A_VOTE_MAX - 1)

enum {
	PAXOS_A_BALLOT_GROUP_ID = 1,
	PAXOS_A_BALLOT_GROUP_NAME,
	PAXOS_A_BALLOT_BALLOT,
	PAXOS_A_BALLOT_ABOVE,
	PAXOS_A_BALLOT_INSTANCE,
	PAXOS_A_BALLOT_SINGLE,
	PAXOS_A_BALLOT_NEXT,
	PAXOS_A_BALLOT_VOTERS,
	PAXOS_A_BALLOT_QUORUM_1,
	PAXOS_A_BALLOT_QUORUM_2,
	PAXOS_A_BALLOT_NODE,
	PAXOS_A_BALLOT_FROM,
	PAXOS_A_BALLOT_UPTO,
	PAXOS_A_BALLOT_TRIM,
	PAXOS_A_BALLOT_VOTE,
	PAXOS_A_BALLOT_WHOLE,
	PAXOS_A_BALLOT_QUORUM,
	PAXOS_A_BALLOT_REFUSAL,
	PAXOS_A_BALLOT_HIGHEST,
	PAXOS_A_BALLOT_CLIENT,
	PAXOS_A_BALLOT_SEQUENCE,
	PAXOS_A_BALLOT_DIGEST,
	PAXOS_A_BALLOT_KIND,
	PAXOS_A_BALLOT_VALUE,
	PAXOS_A_BALLOT_WHY,
	PAXOS_A_BALLOT_QUORUM_FAST,

	__PAXOS_A_BALLOT_MAX
};
#define PAXOS_A_BALLOT_MAX (__PAXOS_A_BALLOT_MAX - 1)

enum {
	PAXOS_A_LEADER_GROUP_ID = 1,
	PAXOS_A_LEADER_GROUP_NAME,
	PAXOS_A_LEADER_NODE,
	PAXOS_A_LEADER_BALLOT,
	PAXOS_A_LEADER_HEARD,
	PAXOS_A_LEADER_FIRST,
	PAXOS_A_LEADER_NEXT,
	PAXOS_A_LEADER_NUMBER,
	PAXOS_A_LEADER_QUORUM,
	PAXOS_A_LEADER_FOLLOWED,
	PAXOS_A_LEADER_RELAY,
	PAXOS_A_LEADER_SUCCESSOR,
	PAXOS_A_LEADER_ROUND_TRIP,
	PAXOS_A_LEADER_PRIORITY,
	PAXOS_A_LEADER_DRAIN,
	PAXOS_A_LEADER_DURATION,
	PAXOS_A_LEADER_COSTS,
	PAXOS_A_LEADER_PRIORITIES,
	PAXOS_A_LEADER_BEHIND,
	PAXOS_A_LEADER_LOADED,
	PAXOS_A_LEADER_LATENCIES,
	PAXOS_A_LEADER_CANDIDATE,
	PAXOS_A_LEADER_EXPECTED,

	__PAXOS_A_LEADER_MAX
};
#define PAXOS_A_LEADER_MAX (__PAXOS_A_LEADER_MAX - 1)

enum {
	PAXOS_A_BARRIER_GROUP_ID = 1,
	PAXOS_A_BARRIER_GROUP_NAME,
	PAXOS_A_BARRIER_COOKIE,
	PAXOS_A_BARRIER_INSTANCE,

	__PAXOS_A_BARRIER_MAX
};
#define PAXOS_A_BARRIER_MAX (__PAXOS_A_BARRIER_MAX - 1)

enum {
	PAXOS_A_SUBMIT_GROUP_ID = 1,
	PAXOS_A_SUBMIT_GROUP_NAME,
	PAXOS_A_SUBMIT_CLIENT,
	PAXOS_A_SUBMIT_SEQUENCE,
	PAXOS_A_SUBMIT_VALUE,
	PAXOS_A_SUBMIT_RUN,
	PAXOS_A_SUBMIT_KIND,

	__PAXOS_A_SUBMIT_MAX
};
#define PAXOS_A_SUBMIT_MAX (__PAXOS_A_SUBMIT_MAX - 1)

enum {
	PAXOS_A_RUN_SEQUENCE = 1,
	PAXOS_A_RUN_INSTANCE,
	PAXOS_A_RUN_COUNT,

	__PAXOS_A_RUN_MAX
};
#define PAXOS_A_RUN_MAX (__PAXOS_A_RUN_MAX - 1)

enum {
	PAXOS_A_CHANNEL_GROUP_ID = 1,
	PAXOS_A_CHANNEL_GROUP_NAME,
	PAXOS_A_CHANNEL_FD,
	PAXOS_A_CHANNEL_RIGHTS,

	__PAXOS_A_CHANNEL_MAX
};
#define PAXOS_A_CHANNEL_MAX (__PAXOS_A_CHANNEL_MAX - 1)

enum {
	PAXOS_A_COUNTER_GROUP_ID = 1,
	PAXOS_A_COUNTER_GROUP_NAME,
	PAXOS_A_COUNTER_COUNTER,
	PAXOS_A_COUNTER_HISTOGRAM,

	__PAXOS_A_COUNTER_MAX
};
#define PAXOS_A_COUNTER_MAX (__PAXOS_A_COUNTER_MAX - 1)

enum {
	PAXOS_A_HISTOGRAM_NAME = 1,
	PAXOS_A_HISTOGRAM_SUM,
	PAXOS_A_HISTOGRAM_LIMIT,
	PAXOS_A_HISTOGRAM_BUCKET,

	__PAXOS_A_HISTOGRAM_MAX
};
#define PAXOS_A_HISTOGRAM_MAX (__PAXOS_A_HISTOGRAM_MAX - 1)

enum {
	PAXOS_A_COUNT_NAME = 1,
	PAXOS_A_COUNT_VALUE,

	__PAXOS_A_COUNT_MAX
};
#define PAXOS_A_COUNT_MAX (__PAXOS_A_COUNT_MAX - 1)

enum {
	PAXOS_A_SNAPSHOT_GROUP_ID = 1,
	PAXOS_A_SNAPSHOT_GROUP_NAME,
	PAXOS_A_SNAPSHOT_INSTANCE,
	PAXOS_A_SNAPSHOT_BASE,
	PAXOS_A_SNAPSHOT_NONCES,
	PAXOS_A_SNAPSHOT_KEY_ID,
	PAXOS_A_SNAPSHOT_KEY,
	PAXOS_A_SNAPSHOT_ENCRYPTED,

	__PAXOS_A_SNAPSHOT_MAX
};
#define PAXOS_A_SNAPSHOT_MAX (__PAXOS_A_SNAPSHOT_MAX - 1)

enum {
	PAXOS_CMD_GROUP_GET = 1,
	PAXOS_CMD_GROUP_NEW,
	PAXOS_CMD_GROUP_SET,
	PAXOS_CMD_GROUP_DEL,
	PAXOS_CMD_GROUP_INIT,
	PAXOS_CMD_GROUP_TRIM,
	PAXOS_CMD_GROUP_NTF,
	PAXOS_CMD_GROUP_DEL_NTF,
	PAXOS_CMD_ALARM_NTF,
	PAXOS_CMD_MEMBER_GET,
	PAXOS_CMD_MEMBER_NEW,
	PAXOS_CMD_MEMBER_SET,
	PAXOS_CMD_MEMBER_DEL,
	PAXOS_CMD_MEMBER_NTF,
	PAXOS_CMD_MEMBER_DEL_NTF,
	PAXOS_CMD_ENTRY_GET,
	PAXOS_CMD_DECIDED_NTF,
	PAXOS_CMD_BALLOT_GET,
	PAXOS_CMD_BALLOT_PREPARE,
	PAXOS_CMD_BALLOT_ACCEPT,
	PAXOS_CMD_BALLOT_DEL,
	PAXOS_CMD_PROMISE_NTF,
	PAXOS_CMD_REFUSED_NTF,
	PAXOS_CMD_CHOSEN_NTF,
	PAXOS_CMD_COUNTER_GET,
	PAXOS_CMD_BALLOT_GRANT,
	PAXOS_CMD_BALLOT_RENEW,
	PAXOS_CMD_GRANT_NTF,
	PAXOS_CMD_LEADER_GET,
	PAXOS_CMD_LEADER_RESIGN,
	PAXOS_CMD_LEADER_ASK,
	PAXOS_CMD_LEADER_NTF,
	PAXOS_CMD_BARRIER,
	PAXOS_CMD_BARRIER_DEL,
	PAXOS_CMD_BARRIER_NTF,
	PAXOS_CMD_SUBMIT,
	PAXOS_CMD_SUBMITTED_NTF,
	PAXOS_CMD_CHANNEL,
	PAXOS_CMD_MEMBER_ROLE,
	PAXOS_CMD_GROUP_RECOVER,
	PAXOS_CMD_BASE_GET,
	PAXOS_CMD_BASE_CHECK,
	PAXOS_CMD_BASE_SET,
	PAXOS_CMD_TRANSFER_KEY_GET,
	PAXOS_CMD_GROUP_FAST,
	PAXOS_CMD_BASE_ADOPT,
	PAXOS_CMD_ENTRY_RESTORE,
	PAXOS_CMD_LEADER_OFFER,
	PAXOS_CMD_LEADER_ABSTAIN,
	PAXOS_CMD_GROUP_SCRUB,
	PAXOS_CMD_GROUP_CLEAR,
	PAXOS_CMD_LEADER_EXPECT,
	PAXOS_CMD_MEMBER_COMPARED,
	PAXOS_CMD_GROUP_COPY,

	__PAXOS_CMD_MAX
};
#define PAXOS_CMD_MAX (__PAXOS_CMD_MAX - 1)

#define PAXOS_MCGRP_DECIDED	"decided"
#define PAXOS_MCGRP_EVENTS	"events"

#endif /* _UAPI_LINUX_PAXOS_H */
