/* SPDX-License-Identifier: GPL-2.0 */
/* Groups: each is one replicated log, with a lock and memory of its own. */
#ifndef _PAXOS_GROUP_H
#define _PAXOS_GROUP_H

#include <linux/llist.h>
#include <linux/refcount.h>
#include <linux/rhashtable-types.h>
#include <linux/spinlock.h>
#include <linux/timerqueue.h>
#include <linux/workqueue.h>
#include <linux/xarray.h>

#include "addr.h"
#include "core/step.h"

struct mem_cgroup;
struct netlink_ext_ack;
struct paxos_backlog;
struct paxos_journal;
struct paxos_net;
struct paxos_socket;
struct paxos_stats;
struct paxos_thread;

/**
 * struct paxos_trimming - when the helper program is to trim the log
 * @policy: enum paxos_trim_policy
 * @keep: for PAXOS_TRIM_KEEP, the number of instances that a trim leaves in the log
 */
struct paxos_trimming {
	u32 policy;
	u64 keep;
};

/**
 * struct paxos_scrub - when the stored data of this node is to be verified
 * @interval: time between two scrubs in ms, 0 = only on request
 * @request: number of the operator's last request, 0 = none
 */
struct paxos_scrub {
	u32 interval;
	u64 request;
};

/**
 * struct paxos_journal_health - what the start and the scrubs have found in the journal
 * @done: bytes that the running scrub has checked
 * @total: bytes that it has to check, 0 = none runs
 * @read_at: time when the read that is in flight began, 0 = none
 * @served: &paxos_scrub.request when the last scrub that has ended began
 * @found: repairs that this scrub has caused
 * @error: positive errno with which it has ended, or 0
 * @completed: wall-clock time in ms when the whole journal was last read, 0 = never
 * @unreadable: reads of blocks that no batch needs, and that have failed then
 * @repairs: copy of &paxos_ring.repairs
 */
struct paxos_journal_health {
	u64 done;
	u64 total;
	u64 read_at;
	u64 served;
	u32 found;
	u32 error;
	u64 completed;
	u32 unreadable;
	u32 repairs;
};

/**
 * struct paxos_unheard - decisions that wait for their event, see decided.c
 * @active: the last such event has reached no socket, so further decisions are collected
 * @from: first of the collected instances, 0 = none
 * @upto: last of them
 * @work: sends the event
 */
struct paxos_unheard {
	bool active;
	u64 from;
	u64 upto;
	struct delayed_work work;
};

/**
 * struct paxos_group - a group at this node
 * @id: the group's id on the wire
 * @name: the group's name on this host, padded with zeros, because it is a hash key
 * @local: address at which this node sends and receives
 * @public: address at which the members reach @local through NAT, family 0 = none; written like
 *	@marks
 * @marks: marks of this node's packets; written under both the namespace's mutex and @lock
 * @home: the namespace's state; valid until the group is dead
 * @by_name: entry in &paxos_net.names
 * @refs: references; the namespace holds one until the group is deleted
 * @lock: guards the fields from @core to @sequence; the lock is taken with bottom halves off, and
 *	is released before datagrams and events are sent
 * @core: the protocol's state
 * @pool: memory for the log
 * @log_size: limit of @pool in bytes, as the operator has set it; the pool has a higher limit
 *	while the journal is read
 * @eighth: the use of @pool was in the eighth of @log_size that begins above so many bytes
 * @secret: the group has encrypted at some time, so @pool may hold secret values
 * @dead: true if the group is being deleted; a dead group runs no more steps, and nothing arms its
 *	timer
 * @disk_full: the journal has failed for lack of space
 * @armed: time of the next tick in ms, 0 = none
 * @offline: a group is offline while it has not loaded its state from its journal. An offline group
 *	has no members and runs no steps. This field is a constant text that says why the group is
 *	offline; NULL = the group has loaded its state, or is volatile.
 * @write_at: time in ms at which @writer is to write; U64_MAX = no write is planned; 0 = @writer is
 *	woken or busy, or no journal is open
 * @journal_size: length of the journal in bytes, 0 = no journal has been read
 * @write_time: durations of the writes to the journal
 * @trimming: when the log is to be trimmed
 * @scrub: when the stored data is to be verified
 * @scrubber: verifies @journal, NULL = none runs; see scrub_work.c
 * @journal_health: its progress and its results
 * @sequence: sequence number of the last datagram that this node sent
 * @outputs: scratch memory of the steps whose outboxes wait to be sent, newest first; entries are
 *	added under @lock and removed under @output_lock
 * @output_lock: held while outboxes or other events of the group are sent, so that they keep their
 *	order; taken with bottom halves off, and never under @lock
 * @watchers: channels that wait for the next change; guarded by @output_lock
 * @use_watchers: likewise, for those with PAXOS_CHANNEL_WATCH_USE
 * @unheard: decisions that are not reported yet; guarded by @output_lock
 * @socket: socket that is bound to @local. Use it in an RCU read section or under the namespace's
 *	mutex. It stays valid for one grace period after the group becomes dead.
 * @other_socket: while this node moves to a new address, it receives at both the old and the new
 *	address. One of these addresses is @local, and @other_socket is bound to the other address.
 *	NULL = the node is not moving. The rules for using @socket apply here, too.
 * @last: true if the deleted group was the last user of @socket and must release the socket
 * @peer: links to the members, by node id - 1; read under RCU, written under the namespace's
 *	mutex
 * @backlog: datagrams to the members that this host still holds
 * @trained: see &paxos_event.trained
 * @due: entry in &paxos_timer.due, while @armed is set
 * @refill: work that allocates memory for @pool
 * @peers_changed: work that updates @peer after the log has changed members or their addresses
 * @writer: thread that reads and writes @journal, see journal_work.c
 * @journal: the open journal, NULL = none; while @write_at is 0, the journal belongs to @writer,
 *	and steps must not use it
 * @journal_file: path of the journal, NULL = unknown
 * @memcg: memory cgroup that is charged for @pool
 * @key_file: path of the file with the newest key, NULL = unknown; guarded by @lock
 * @owners: sockets that hold ballots, wait for barriers or submit values; see owner.c
 * @ballots: number of ballots that @owners hold
 * @channels: descriptors of programs, by channel number; see channel.c
 * @next_channel: where the search for the next channel number begins
 * @masked: number of masked channels that come from one without and with the right to submit
 * @borrowed: sum of &paxos_channel.borrowed
 * @ending: entry in the list of groups that are deleted together
 * @stats: the group's counters
 */
struct paxos_group {
	u32 id;
	char name[PAXOS_NAME_MAX + 1];
	struct paxos_addr local;
	struct paxos_addr public;
	struct paxos_marks marks;
	struct paxos_net *home;
	struct rhash_head by_name;
	refcount_t refs;
	spinlock_t lock;	/* guards the fields below, up to sequence */
	struct paxos_core core;
	struct paxos_pool pool;
	u64 log_size;
	u64 eighth;
	bool secret;
	bool dead;
	bool disk_full;
	u64 armed;
	const char *offline;
	u64 write_at;
	u64 journal_size;
	struct paxos_histogram write_time;
	struct paxos_trimming trimming;
	struct paxos_scrub scrub;
	struct paxos_scrubber *scrubber;
	struct paxos_journal_health journal_health;
	u64 sequence;
	struct llist_head outputs;
	spinlock_t output_lock;	/* orders datagrams and events */
	struct hlist_head watchers;
	struct hlist_head use_watchers;
	struct paxos_unheard unheard;
	struct paxos_socket *socket;
	struct paxos_socket *other_socket;
	bool last;
	struct paxos_peer_link __rcu *peer[PAXOS_NODE_MAX];
	struct paxos_backlog *backlog;
	atomic64_t trained;
	struct timerqueue_node due;
	struct work_struct refill;
	struct delayed_work peers_changed;
	struct paxos_thread *writer;
	struct paxos_journal *journal;
	char *journal_file;
	struct mem_cgroup *memcg;
	char *key_file;
	struct list_head owners;
	unsigned int ballots;
	struct xarray channels;
	u32 next_channel;
	atomic_t masked[2];
	atomic_t borrowed;
	struct list_head ending;
	struct paxos_stats __percpu *stats;
};

/* Takes a reference. The caller has one already, or holds a lock that keeps the group valid. */
static inline void paxos_group_get(struct paxos_group *group)
{
	refcount_inc(&group->refs);
}

/* Read &paxos_group.offline without the lock. Once a group is online, it stays online. */
static inline const char *paxos_group_why_offline(const struct paxos_group *group)
{
	/* Pairs with store_go_online(). */
	return smp_load_acquire(&group->offline);
}

/*
 * Convert an instance to the number that programs see for it. The two are equal until the group is
 * recovered. At each recovery the numbers that programs see jump ahead, while the kernel's
 * instances continue without a gap. The descent lists these jumps. Reading the descent needs no
 * lock, because jumps are only appended, and a new jump is stored before the count of jumps rises.
 */
static inline u64 paxos_group_number(const struct paxos_group *group, u64 instance)
{
	return paxos_descent_number(&group->core.descent, instance);
}

static inline u64 paxos_group_instance(const struct paxos_group *group, u64 number, bool next)
{
	return paxos_descent_instance(&group->core.descent, number, next);
}

struct paxos_group *paxos_group_lookup(struct paxos_net *home, u32 id);
struct paxos_group *paxos_group_find_id(struct paxos_net *home, u32 id);
struct paxos_group *paxos_group_find_name(struct paxos_net *home, const char *name);
struct paxos_group *paxos_group_next(struct paxos_net *home, u32 *id);

bool paxos_group_identity(struct paxos_group *group, u8 *identity);
bool paxos_group_peer_addr(struct paxos_group *group, u8 node, struct paxos_addr *addr);

int paxos_group_insert(struct paxos_group *group, struct netlink_ext_ack *extack);
void paxos_group_remove(struct paxos_group *group);
int paxos_group_open(struct paxos_net *home);
void paxos_group_close(struct paxos_net *home);

#endif
