/* SPDX-License-Identifier: GPL-2.0 */
/* The module's state in a network namespace. */
#ifndef _PAXOS_PERNET_H
#define _PAXOS_PERNET_H

#include <linux/atomic.h>
#include <linux/hrtimer.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/rbtree.h>
#include <linux/rhashtable-types.h>
#include <linux/spinlock.h>
#include <linux/timerqueue.h>
#include <linux/xarray.h>

struct net;
struct paxos_quota;
struct paxos_stats;

/**
 * struct paxos_remotes - the destinations of a namespace's LIVENESS messages, see remote.c
 * @table: hash table of the remotes; read under RCU, written under &paxos_net.mutex
 * @run_id: random number, drawn when this struct is set up; LIVENESS messages contain the number,
 *	so that their receivers notice a restart
 * @epoch: liveness epoch, see &struct paxos_epoch
 * @number: number of the last LIVENESS message
 */
struct paxos_remotes {
	struct rhashtable table;
	u64 run_id;
	atomic64_t epoch;
	atomic64_t number;
};

/**
 * struct paxos_timer - the timer that all groups of a namespace share
 * @lock: guards all fields; may be taken while a group's lock is held
 * @due: the groups, sorted by the time of their next tick
 * @armed: expiry time of @timer; KTIME_MAX = not armed; 0 = the timer's handler is running or due,
 *	and will arm the timer itself
 * @rests_until: @timer does not expire before this time, even if @armed is earlier
 * @liveness: the remotes that get LIVENESS messages, sorted by the time of the next one
 * @wake_passes: number of wake-up passes that remain, 0 = none. When the liveness epoch ends, the
 *	timer walks through all groups to wake their quiesced leaders. Each walk is one pass.
 * @wake_next: id of the group at which the current pass continues
 * @timer: expires as soon as a tick, a LIVENESS message or a wake-up pass is due
 */
struct paxos_timer {
	spinlock_t lock;	/* guards all fields */
	struct timerqueue_head due;
	ktime_t armed;
	ktime_t rests_until;
	struct timerqueue_head liveness;
	unsigned int wake_passes;
	unsigned long wake_next;
	struct hrtimer timer;
};

/**
 * struct paxos_net - the module's state in a network namespace
 * @net: the namespace
 * @mutex: held while groups, members and sockets are added, changed or deleted
 * @groups: groups by id; read under RCU, written under @mutex
 * @quick: some of @groups, by the remainder of their id; the same rules apply
 * @names: groups by name; read under RCU, written under @mutex
 * @generation: counter that rises when groups or members are added or deleted. Netlink marks a dump
 *	as interrupted if the counter rises during the dump.
 * @sockets: list of the open sockets; guarded by @mutex
 * @remotes: destinations of LIVENESS messages, and the liveness epoch of the namespace
 * @owner_mutex: guards @owners, &paxos_group.owners and &paxos_group.ballots
 * @owners: owners of ballots, barriers and submissions, sorted by netlink port and group
 * @stats: counters for datagrams that belong to no group
 * @queue_dropped_at: time in ms when the counter queue-drops last rose, 0 = never
 * @quota: counts the groups and the CPU time of @timer, see quota.c
 * @timer: the timer that runs the ticks of all groups
 *
 * Lock order: @mutex, @owner_mutex, &paxos_group.lock, then &paxos_remote.lock or
 * &paxos_timer.lock.
 */
struct paxos_net {
	struct net *net;
	struct mutex mutex;		/* configuration */
	struct xarray groups;
	struct paxos_group __rcu *quick[16];
	struct rhashtable names;
	atomic_t generation;
	struct list_head sockets;
	struct paxos_remotes remotes;
	struct mutex owner_mutex;	/* owners */
	struct rb_root owners;
	struct paxos_stats __percpu *stats;
	atomic64_t queue_dropped_at;
	struct paxos_quota *quota;
	struct paxos_timer timer;
};

extern unsigned int paxos_net_id;
extern bool paxos_hibernating;

struct paxos_net *paxos_net(const struct net *net);

/* Marks running dumps as interrupted, because groups or members were added or deleted. */
static inline void paxos_net_changed(struct paxos_net *home)
{
	atomic_inc(&home->generation);
}

#endif
