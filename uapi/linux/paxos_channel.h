/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/*
 * Channels. A channel is a file descriptor through which a process submits values to one group and
 * reads their completions. A completion reports the outcome of one or more values. One system call
 * can both submit values and read completions. PAXOS_CMD_CHANNEL opens the descriptor.
 *
 * Any process that has the descriptor may use it, without further privileges. Several threads may
 * use it at the same time. After the last copy of the descriptor is closed, completions are
 * dropped, but values in flight may still be decided.
 *
 * poll() reports POLLIN while there are completions to read. It reports POLLHUP and POLLERR after
 * the group was deleted.
 */
#ifndef _UAPI_LINUX_PAXOS_CHANNEL_H
#define _UAPI_LINUX_PAXOS_CHANNEL_H

#include <linux/ioctl.h>
#include <linux/types.h>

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
 * not been read yet.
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

#endif /* _UAPI_LINUX_PAXOS_CHANNEL_H */
