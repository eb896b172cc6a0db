/* SPDX-License-Identifier: GPL-2.0 */
/* Completions: finished submissions, and the channels that report them. */
#ifndef _PAXOS_COMPLETE_H
#define _PAXOS_COMPLETE_H

#include <linux/atomic.h>
#include <linux/bits.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/spinlock.h>
#include <linux/wait.h>

#include <linux/paxos_channel.h>

struct paxos_barrier;
struct paxos_group;
struct paxos_submission;

/*
 * If a submission belongs to a channel, this bit is set in its field "owner". Otherwise the field
 * holds a netlink port or 0. A port has only 32 bits, so it never has this bit.
 */
#define PAXOS_CHANNEL_OWNER		BIT_ULL(63)

/**
 * struct paxos_completion - a run: unread results for values whose sequences are consecutive
 * @next: the next run
 * @run: the run, as the process reads it
 */
struct paxos_completion {
	struct paxos_completion *next;
	struct paxos_channel_run run;
};

/**
 * struct paxos_family - the channels that come from one netlink request
 * @count: number of those that are open
 * @rights: rights of the first channel once it has lent the family, before that 0
 * @user: the holder, see &struct paxos_channel_holder
 * @group: likewise
 * @revoked: the family gets no further channel
 */
struct paxos_family {
	atomic_t count;
	u32 rights;
	u32 user;
	u32 group;
	bool revoked;
};

/**
 * struct paxos_channel - a file descriptor for submitting values and reading the log
 * @lock: guards the fields from @group to @barrier_instance; taken with bottom halves off, not
 *	under the group's lock
 * @group: the group; NULL after the group has been deleted, or the channel revoked
 * @listed: the group that has the channel in its lists; NULL after it has been deleted
 * @closed: true if the descriptor is closed; completions are then dropped
 * @first: oldest run that was not read, NULL = none
 * @last: newest run; valid if @first is set
 * @done: number of values in all unread runs
 * @pending: number of values that are in flight or have an unread result
 * @borrowed: the part of PAXOS_CHANNEL_PENDING_SHARED that the channel has
 * @news: see &struct paxos_channel_status
 * @barrier: number of the last barrier that was reached
 * @barrier_instance: its instance, as programs see it
 * @barrier_mutex: held while a barrier begins or is dropped; guards @barriers
 * @barriers: number of the last barrier that was begun
 * @read_mutex: held during a read; a second read is refused
 * @family: the channels that come from the same netlink request
 * @further: the channel comes from another one
 * @counted: the counter of &paxos_group.masked that includes this channel, NULL = none
 * @number: index in &paxos_group.channels
 * @rights: PAXOS_CHANNEL_MAY_*, PAXOS_CHANNEL_MASKED
 * @watch: entry in one of the group's lists of watchers; guarded by its output lock
 * @wait: processes that wait for completions
 * @rcu: frees the channel after a grace period, because steps look up the channel without a lock
 */
struct paxos_channel {
	spinlock_t lock;	/* guards the fields below, up to barrier_instance */
	struct paxos_group *group;
	struct paxos_group *listed;
	bool closed;
	struct paxos_completion *first;
	struct paxos_completion *last;
	u32 done;
	u32 pending;
	u32 borrowed;
	bool news;
	u64 barrier;
	u64 barrier_instance;
	struct mutex barrier_mutex;	/* keeps the number of waiting barriers from rising */
	u64 barriers;
	struct mutex read_mutex;	/* allows one read at a time */
	struct paxos_family *family;
	bool further;
	atomic_t *counted;
	u32 number;
	u32 rights;
	struct hlist_node watch;
	wait_queue_head_t wait;
	struct rcu_head rcu;
};

void paxos_complete(struct paxos_group *group, struct paxos_submission *first);
void paxos_complete_barrier(struct paxos_group *group, const struct paxos_barrier *b);
void paxos_complete_watch(struct paxos_group *group, struct paxos_channel *ch, bool use);
void paxos_complete_unwatch(struct paxos_group *group, struct paxos_channel *ch);
void paxos_complete_news(struct hlist_head *watchers);
void paxos_complete_watchers(struct paxos_group *group);
void paxos_complete_detach(struct paxos_channel *ch);
void paxos_complete_detach_all(struct paxos_group *group);

#endif
