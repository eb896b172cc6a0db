/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/*
 * Channels. A channel is a file descriptor through which a process submits values to one group and
 * reads their completions. A completion reports the outcome of one or more values. One system call
 * can both submit values and read completions. A channel can also deliver the decided entries, and
 * wait for barriers. PAXOS_CMD_CHANNEL opens the descriptor, and fixes its rights.
 *
 * Any process that has the descriptor may use it, without further privileges. Several threads may
 * use it at the same time. After the last copy of the descriptor is closed, completions are
 * dropped, but values in flight may still be decided.
 *
 * poll() reports POLLIN while there are completions to read, and while the channel has news, see
 * struct paxos_channel_status. It reports POLLHUP and POLLERR after the group was deleted, and
 * after PAXOS_CHANNEL_REVOKE has ended the channel.
 */
#ifndef _UAPI_LINUX_PAXOS_CHANNEL_H
#define _UAPI_LINUX_PAXOS_CHANNEL_H

#include <linux/ioctl.h>
#include <linux/paxos.h>
#include <linux/types.h>

/* Rights. A call that needs a right which the channel lacks fails with EPERM. */
#define PAXOS_CHANNEL_MAY_SUBMIT	1	/* PAXOS_CHANNEL_ENTER */
#define PAXOS_CHANNEL_MAY_READ		2	/* the calls that read, BARRIER and TURN */

/*
 * The running hash lets a program compute the group's identity. With this bit among its rights, a
 * channel tells a keyed hash of each running hash instead, which is also equal on all nodes.
 * PAXOS_CHANNEL_OPEN can set the bit, and all further channels inherit it.
 */
#define PAXOS_CHANNEL_MASKED		4

/* Limits of one channel. All channels of a group share the room for values and for barriers. */
#define PAXOS_CHANNEL_FAMILY_MAX	32	/* a channel and all that come from it */
#define PAXOS_CHANNEL_MASKED_MAX	1024	/* of a group's writers, and of its readers */
#define PAXOS_CHANNEL_BARRIERS_MAX	16	/* waiting barriers of one channel */
#define PAXOS_CHANNEL_PINNED_MAX	65536	/* bytes of values that a read keeps from a trim */

/*
 * Values that are in flight or have unread completions: each masked channel may have OWN, and those
 * of a group together SHARED more. A submission beyond that fails with EAGAIN.
 */
#define PAXOS_CHANNEL_PENDING_OWN	256
#define PAXOS_CHANNEL_PENDING_SHARED	262144

/**
 * struct paxos_channel_value - location of a value
 * @addr: address of the bytes
 * @length: number of bytes, at most PAXOS_VALUE_MAX
 * @reserved: must be 0
 */
struct paxos_channel_value {
	__u64 addr;
	__u32 length;
	__u32 reserved;
};

/**
 * struct paxos_channel_run - a completion, for values with consecutive sequences and instances
 * @client: id of the client that made the values
 * @sequence: sequence number that the client gave the first value
 * @instance: instance of the first value; 0 if this node does not know the result
 * @count: number of values
 * @kind: enum paxos_kind, the same for all values
 */
struct paxos_channel_run {
	__u64 client;
	__u64 sequence;
	__u64 instance;
	__u32 count;
	__u32 kind;
};

/**
 * struct paxos_channel_enter - submit values, wait, and read completions
 * @client: id of the client that made the values, not 0
 * @sequence: sequence number of the first value, at least 1; each further value gets the next
 *	number
 * @values: array of @n_values struct paxos_channel_value; NULL for PAXOS_KIND_CLOSE
 * @runs: array of @max_runs struct paxos_channel_run; the kernel stores completions in it
 * @text: buffer of @text_length bytes, or NULL. If the call fails or does not take all values, the
 *	kernel stores the reason here as a zero-terminated text.
 * @timeout: longest time to wait in ns, 0 = do not wait, 2^63 or more = no limit
 * @n_values: number of values to submit; if 0, the other fields about values are ignored
 * @kind: PAXOS_KIND_VALUE, PAXOS_KIND_TOPIC or PAXOS_KIND_LOCK; or PAXOS_KIND_CLOSE, with
 *	@n_values 1
 * @max_runs: number of elements of @runs
 * @min_done: wait until the outcomes of at least this many values are ready to be read; values
 *	from earlier calls count, too
 * @text_length: size of @text in bytes
 * @flags: must be 0
 * @taken: set to the number of values that were taken
 * @n_runs: set to the number of completions in @runs
 *
 * The kernel takes the values in order, in portions of up to 256 values. It takes each portion
 * completely or not at all. If it refuses the first portion, the call fails at once and reads no
 * completions. If it refuses a later portion, the call takes no more values, but still waits and
 * reads completions, and @text contains the reason.
 *
 * After the kernel has taken a portion, the only possible error is EFAULT. If the cause is a bad
 * address in @runs, @taken is still valid and no completion is lost. The other possible cause is
 * that this struct is not writable.
 *
 * A signal or the deletion of the group ends the wait. The call still succeeds if it has taken
 * values or can read completions. If it has neither taken a value nor found a completion, it fails
 * with EINTR after a signal, and with ENODEV after a deletion. If values are in flight when the
 * group is deleted, they get completions with instance 0.
 *
 * EAGAIN means that too many values are in flight at this node, or that too many completions have
 * not been read yet. One channel has room for 131,072 of both together.
 */
struct paxos_channel_enter {
	__u64 client;
	__u64 sequence;
	__u64 values;
	__u64 runs;
	__u64 text;
	__u64 timeout;
	__u32 n_values;
	__u32 kind;
	__u32 max_runs;
	__u32 min_done;
	__u32 text_length;
	__u32 flags;
	__u32 taken;
	__u32 n_runs;
};

#define PAXOS_CHANNEL_ENTER	_IOWR(0xbe, 1, struct paxos_channel_enter)

/**
 * struct paxos_channel_call - the start of the argument of each later call
 * @size: size of the whole argument in bytes. A later release may append fields. The kernel refuses
 *	fields that it does not know with E2BIG, unless they are 0.
 * @text_length: size of @text in bytes
 * @text: buffer for the zero-terminated reason of a failure, or NULL
 *
 * Except for PAXOS_CHANNEL_TURN, these calls never wait, and they fail with ENODEV after the group
 * was deleted.
 */
struct paxos_channel_call {
	__u32 size;
	__u32 text_length;
	__u64 text;
};

/* Values of &paxos_channel_status.flags. */
#define PAXOS_CHANNEL_CLEAR		1	/* clear the news */
#define PAXOS_CHANNEL_WATCH		2	/* the next change of the group is news */
#define PAXOS_CHANNEL_WATCH_USE		4	/* likewise, but not each rise of the prefix */

/* Bits of &paxos_channel_status.state. */
#define PAXOS_CHANNEL_NEWS		1	/* the channel had news before this call */
#define PAXOS_CHANNEL_JOINED		2	/* the node has the group's identity */
#define PAXOS_CHANNEL_NEEDS_SNAPSHOT	4	/* the members have trimmed what the node lacks */
#define PAXOS_CHANNEL_DIVERGED		8	/* the node has the fault diverged */

/**
 * struct paxos_channel_status - get the state of the group
 * @call: see &struct paxos_channel_call
 * @flags: PAXOS_CHANNEL_CLEAR, PAXOS_CHANNEL_WATCH*; the kernel sets all later fields
 * @state: PAXOS_CHANNEL_NEWS, PAXOS_CHANNEL_JOINED, PAXOS_CHANNEL_NEEDS_SNAPSHOT,
 *	PAXOS_CHANNEL_DIVERGED
 * @node: id of this node
 * @recoveries: how often the group was recovered
 * @trim_policy: enum paxos_trim_policy
 * @keep: for PAXOS_TRIM_KEEP, the instances that a trim leaves; else 0
 * @prefix: the decided prefix
 * @trim: the trim point
 * @closed: as PAXOS_A_GROUP_CLOSED
 * @locked: as PAXOS_A_GROUP_LOCKED
 * @horizon: as PAXOS_A_GROUP_HORIZON
 * @log_used: bytes that the log takes
 * @log_size: limit of @log_used
 * @barrier: all barriers of the channel up to this number are reached, 0 = none
 * @barrier_instance: a read behind these barriers must first apply the log up to this instance
 *
 * A barrier that is reached is news. After a call with PAXOS_CHANNEL_WATCH, so is the next rise of
 * the prefix, event group-ntf, or change of the leader or the members. To follow the log, clear and
 * watch, read the entries up to @prefix, and then wait in poll().
 *
 * PAXOS_CHANNEL_WATCH_USE is for a program that trims. In place of a rise of the prefix, it is news
 * when @log_used rises above a multiple of @log_size / 8. The two flags exclude each other, and the
 * later call counts.
 */
struct paxos_channel_status {
	struct paxos_channel_call call;
	__u32 flags;
	__u32 state;
	__u16 node;
	__u16 recoveries;
	__u32 trim_policy;
	__u64 keep;
	__u64 prefix;
	__u64 trim;
	__u64 closed;
	__u64 locked;
	__u64 horizon;
	__u64 log_used;
	__u64 log_size;
	__u64 barrier;
	__u64 barrier_instance;
};

#define PAXOS_CHANNEL_RECOVERIES	4

/**
 * struct paxos_channel_roster - get the leader, the members and the recoveries
 * @call: see &struct paxos_channel_call; the kernel sets all later fields
 * @node: id of this node
 * @leader: id of the leader that this node follows, 0 = none
 * @ballot: ballot of that leader, 0 = none
 * @members: bit N - 1 is set if node N is a member or this node
 * @voters: likewise, for the voters in force; 0 until the node has joined
 * @recovery: for each recovery, the instance at which the log goes on, in rising order; the rest
 *	is 0
 */
struct paxos_channel_roster {
	struct paxos_channel_call call;
	__u32 node;
	__u32 leader;
	__u64 ballot;
	__u64 members;
	__u64 voters;
	__u64 recovery[PAXOS_CHANNEL_RECOVERIES];
};

/**
 * struct paxos_channel_journal - tell which log the node has, and how much of it is durable
 * @call: see &struct paxos_channel_call; the kernel sets all later fields
 * @saved: the journal has the entries up to this instance as decided, so the node has them after a
 *	power cut without asking a member. It stands still while the journal hangs or has failed.
 *	At a node without a journal, it is the decided prefix. Its rise is no news.
 * @origin: a number that differs between groups, 0 until the node has joined. It is the same on all
 *	nodes and channels, and a recovery or restore keeps it.
 * @kept: for each recovery, the last instance that it has kept
 * @recovery: as in &struct paxos_channel_roster
 */
struct paxos_channel_journal {
	struct paxos_channel_call call;
	__u64 saved;
	__u64 origin;
	__u64 kept[PAXOS_CHANNEL_RECOVERIES];
	__u64 recovery[PAXOS_CHANNEL_RECOVERIES];
};

/**
 * struct paxos_channel_scrub - tell when the node's stored data is to be verified
 * @call: see &struct paxos_channel_call; the kernel sets all later fields
 * @interval: as PAXOS_A_GROUP_SCRUB
 * @request: as PAXOS_A_GROUP_SCRUB_REQUEST, 0 = none
 */
struct paxos_channel_scrub {
	struct paxos_channel_call call;
	__u64 interval;
	__u64 request;
};

/**
 * struct paxos_channel_entry - a decided entry
 * @size: size of this structure in bytes; a later release may append fields
 * @kind: enum paxos_kind
 * @length: length of the value; its bytes follow, and the next entry begins at a multiple of 8
 * @instance: its instance
 * @previous: instance of the entry before it; this is @instance - 1, except after a recovery
 * @client: client that made the value
 * @sequence: number that the client gave the value
 * @digest: keyed hash of the value
 * @hash: running hash of the log at @instance
 *
 * Of a value of PAXOS_KIND_MEMBERSHIP, a channel gives only the struct paxos_wire_change at its
 * beginning, and @length is the size of that. Netlink gives the whole value.
 */
struct paxos_channel_entry {
	__u16 size;
	__u16 kind;
	__u32 length;
	__u64 instance;
	__u64 previous;
	__u64 client;
	__u64 sequence;
	__u64 digest;
	__u64 hash;
};

/**
 * struct paxos_channel_read - read decided entries in order
 * @call: see &struct paxos_channel_call
 * @from: first instance, at least 1; if a recovery has skipped it, the next that exists
 * @entries: buffer of @length bytes, in which the kernel stores struct paxos_channel_entry
 * @length: size of @entries in bytes
 * @max_entries: most entries to read, at least 1; the kernel sets all later fields
 * @used: bytes of @entries that hold entries
 * @n_entries: number of entries, 0 if @from is not decided
 * @prefix: the decided prefix
 * @trim: the trim point
 * @trim_hash: running hash of the log at @trim
 *
 * The call fails with ERANGE if @from is trimmed, and with EMSGSIZE if its entry does not fit. In
 * both cases the last three fields are valid. It fails with EBUSY while another thread reads from
 * the same channel.
 *
 * PAXOS_CHANNEL_SKIM is the same call for a reader that needs no application's bytes. Each entry
 * has its whole length, but one of PAXOS_KIND_VALUE comes without bytes, and one of
 * PAXOS_KIND_TOPIC ends after the topic's name.
 */
struct paxos_channel_read {
	struct paxos_channel_call call;
	__u64 from;
	__u64 entries;
	__u32 length;
	__u32 max_entries;
	__u32 used;
	__u32 n_entries;
	__u64 prefix;
	__u64 trim;
	__u64 trim_hash;
};

/**
 * struct paxos_channel_barrier - begin or drop a barrier, for a linearizable read
 * @call: see &struct paxos_channel_call
 * @number: 0 begins a barrier, and the kernel stores its number here. Another number drops that
 *	barrier, if it still waits.
 *
 * &paxos_channel_status.barrier tells when the barrier is reached. A barrier waits as long as the
 * group has no leader. EAGAIN means that too many barriers wait, on this channel or at this node.
 */
struct paxos_channel_barrier {
	struct paxos_channel_call call;
	__u64 number;
};

/* The parts of a turn, in the order in which they run. The wait comes after the barrier. */
#define PAXOS_TURN_ENTER	1	/* submit values, and read completions */
#define PAXOS_TURN_BARRIER	2	/* begin a barrier */
#define PAXOS_TURN_STATUS	4	/* get the status and the roster */
#define PAXOS_TURN_READ		8	/* read entries; needs PAXOS_TURN_STATUS */

/**
 * struct paxos_channel_turn - submit, wait and read in one call
 * @call: see &struct paxos_channel_call; the kernel ignores the heads and texts of the parts
 * @parts: PAXOS_TURN_*
 * @writer: for PAXOS_TURN_ENTER, the descriptor of the channel that submits; it may be this one
 * @timeout: longest time to wait in ns, 0 = do not wait, 2^63 or more = no limit
 * @enter: as for PAXOS_CHANNEL_ENTER on @writer, but min_done must be 0
 * @status: as for PAXOS_CHANNEL_STATUS; it is later than the completions in @enter
 * @roster: as for PAXOS_CHANNEL_ROSTER, from the same moment as @status
 * @read: as for PAXOS_CHANNEL_READ; if it begins above the prefix of @status, the kernel only sets
 *	its counts to 0
 * @barrier: set to the number of the barrier that has begun, or to 0
 * @failed: set to the parts that have failed
 * @error: set to the positive errno of the first of them, or to 0; @call gets its text
 *
 * The turn waits until this channel has news, @writer has completions, or one of them has ended. It
 * does not wait if a part has failed, or if a value was not taken.
 *
 * The call succeeds even if parts fail, as they do after the group was deleted. A call that fails
 * has had no effect, unless another thread has made this structure unwritable meanwhile. EBADF
 * means that @writer is no channel.
 *
 * A signal ends the wait. Unless the turn has taken a value or begun a barrier, the kernel then
 * sets @timeout to 0. The call fails with EINTR if a handler has run, and is otherwise repeated.
 */
struct paxos_channel_turn {
	struct paxos_channel_call call;
	__u32 parts;
	__s32 writer;
	__u64 timeout;
	struct paxos_channel_enter enter;
	struct paxos_channel_status status;
	struct paxos_channel_roster roster;
	struct paxos_channel_read read;
	__u64 barrier;
	__u32 failed;
	__u32 error;
};

/**
 * struct paxos_channel_info - get what never changes in a channel
 * @call: see &struct paxos_channel_call; the kernel sets all later fields
 * @rights: PAXOS_CHANNEL_MAY_*, PAXOS_CHANNEL_MASKED
 * @group_id: id of the group
 * @group_name: its name on this host, zero-terminated
 *
 * A channel never moves to another group, not even to one with the same name and journal. It does
 * not tell the group's key, its identity or an incarnation; but see PAXOS_CHANNEL_MASKED.
 */
struct paxos_channel_info {
	struct paxos_channel_call call;
	__u32 rights;
	__u32 group_id;
	char group_name[PAXOS_NAME_MAX + 1];
};

/**
 * struct paxos_channel_open - open a further channel to the same group
 * @call: see &struct paxos_channel_call
 * @rights: its rights, at least one; EPERM means that this channel lacks one of them
 * @fd: set to its descriptor, which is closed on exec
 *
 * The new channel has completions, news and barriers of its own, and stays open after this channel
 * closes. EMFILE means that PAXOS_CHANNEL_FAMILY_MAX or the limit of the process is reached.
 */
struct paxos_channel_open {
	struct paxos_channel_call call;
	__u32 rights;
	__s32 fd;
};

#define PAXOS_CHANNEL_NO_ID	0xffffffffU

/**
 * struct paxos_channel_holder - lend a channel, or revoke lent ones
 * @call: see &struct paxos_channel_call
 * @user: a user id, or PAXOS_CHANNEL_NO_ID; the kernel only compares it
 * @group: likewise, the id of a group of users
 *
 * PAXOS_CHANNEL_LEND names the holder of this channel and of all that come from it, once.
 *
 * PAXOS_CHANNEL_REVOKE ends the channels that were lent by one with the same rights as this one,
 * unless their holder has @user or @group. Their calls then fail with ENODEV. Their values in
 * flight get no completion, and may still be decided.
 *
 * Both calls need CAP_NET_ADMIN, and a channel that PAXOS_CMD_CHANNEL has opened.
 */
struct paxos_channel_holder {
	struct paxos_channel_call call;
	__u32 user;
	__u32 group;
};

#define PAXOS_CHANNEL_STATUS	_IO(0xbe, 2)
#define PAXOS_CHANNEL_READ	_IO(0xbe, 3)
#define PAXOS_CHANNEL_BARRIER	_IO(0xbe, 4)
#define PAXOS_CHANNEL_INFO	_IO(0xbe, 5)
#define PAXOS_CHANNEL_OPEN	_IO(0xbe, 6)
#define PAXOS_CHANNEL_LEND	_IO(0xbe, 7)
#define PAXOS_CHANNEL_REVOKE	_IO(0xbe, 8)
#define PAXOS_CHANNEL_SKIM	_IO(0xbe, 9)
#define PAXOS_CHANNEL_ROSTER	_IO(0xbe, 10)
#define PAXOS_CHANNEL_JOURNAL	_IO(0xbe, 11)
#define PAXOS_CHANNEL_TURN	_IO(0xbe, 12)
#define PAXOS_CHANNEL_SCRUB	_IO(0xbe, 13)

#endif /* _UAPI_LINUX_PAXOS_CHANNEL_H */
