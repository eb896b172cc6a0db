// SPDX-License-Identifier: GPL-2.0
/*
 * The store: a group's journal and its thread. The thread first reads the journal. After that it
 * writes to the journal, one write at a time. It closes the journal after a failure or when the
 * group is deleted. Only the thread waits for the disk. It holds references to the group and the
 * module, but none to the namespace.
 */

#include <linux/delay.h>
#include <linux/freezer.h>
#include <linux/fs.h>
#include <linux/module.h>
#include <linux/netlink.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "core/journal/restore.h"
#include "free.h"
#include "group/group.h"
#include "group/stats.h"
#include "group/thread.h"
#include "group/timer.h"
#include "group/trace.h"
#include "journal_work.h"
#include "memory/memory.h"
#include "output/disk.h"
#include "output/notify.h"
#include "run.h"
#include "scrub_work.h"

/* The pause of store_gather() is this part of the last write's time, within these bounds. */
#define GATHER_PART	10
#define GATHER_MIN_US	100
#define GATHER_MAX_US	1000LL

/**
 * struct journal_store - an open journal and its group
 * @journal: state of the journal; only the thread may use it while &paxos_group.write_at is 0
 * @file: the file or block device that contains the journal
 * @group: the group
 * @thread: runs store_run()
 * @entry: entry in the list of all stores
 */
struct journal_store {
	struct paxos_journal journal;
	struct paxos_file file;
	struct paxos_group *group;
	struct paxos_thread thread;
	struct list_head entry;
};

/**
 * struct paxos_reading - memory that is needed while a journal is read
 * @restore: working state of paxos_restore()
 * @core: temporary core that receives the restored state, so that requests never see a partly
 *	restored state
 */
struct paxos_reading {
	struct paxos_restore restore;
	struct paxos_core core;
};

/*
 * One list holds the stores of all namespaces, because groups in different namespaces could try to
 * use the same journal.
 */
static LIST_HEAD(stores);
static DEFINE_MUTEX(stores_mutex);

static struct journal_store *store_of(const struct paxos_group *group)
{
	return container_of(group->journal, struct journal_store, journal);
}

static int store_refill(struct paxos_disk *disk)
{
	return paxos_memory_refill(container_of(disk, struct journal_store, file.disk)->group,
				   __GFP_RETRY_MAYFAIL);
}

/*
 * Let datagrams and requests use the state that was read from the journal. Programs see all of it
 * at once, because some take the journal's size as the sign that it is read.
 */
static void store_go_online(struct journal_store *store, const struct paxos_core *core)
{
	struct paxos_event tick = { .type = PAXOS_EVENT_TICK };
	struct paxos_group *group = store->group;

	store->file.disk.blocks = PAXOS_JOURNAL_SUPERS + store->journal.ring.blocks;
	spin_lock_bh(&group->lock);
	group->core = *core;
	group->journal_size = paxos_ring_bytes(&store->journal.ring);
	/*
	 * A node that starts from an old copy of its journal reuses a boot number. If it reused its
	 * sequence numbers, too, the members would drop its datagrams as replays. The node would
	 * then never get the answers that tell it that its journal is old. So begin the sequence
	 * numbers at the wall-clock time in ns. That time is normally higher than the sequence
	 * numbers of earlier starts.
	 */
	group->sequence = ktime_get_real_ns();
	/* Pairs with paxos_group_why_offline(). */
	smp_store_release(&group->offline, NULL);
	spin_unlock_bh(&group->lock);
	paxos_group_step(group, &tick);
}

static void store_stay_offline(struct paxos_group *group, const char *why, int err)
{
	spin_lock_bh(&group->lock);
	WRITE_ONCE(group->offline, why);
	group->core.hold = PAXOS_HOLD_FAILED;
	group->disk_full = store_of(group)->file.full;
	spin_unlock_bh(&group->lock);
	if (err != -ENODEV)
		pr_err("group %s: %s (%pe)\n", group->name, why, ERR_PTR(err));
}

/* The start has repaired the superblocks, and the next writes repair the gaps. */
static void store_report_damage(struct journal_store *store, const struct paxos_restore *r)
{
	struct paxos_group *group = store->group;

	if (r->repairs)
		pr_warn("group %s: the start has skipped damaged blocks of the journal that it does not need, and repairs the journal\n",
			group->name);
	spin_lock_bh(&group->lock);
	group->journal_health.repairs = store->journal.ring.repairs;
	group->journal_health.unreadable = r->unreadable;
	spin_unlock_bh(&group->lock);
}

/* While this function runs, the group is offline, so no other task changes its core or pool. */
static int store_read(struct journal_store *store)
{
	struct paxos_reading *r = kvzalloc(sizeof(*r), GFP_KERNEL | __GFP_NOWARN);
	struct paxos_group *group = store->group;
	struct mem_cgroup *old;
	int err;

	if (!r) {
		store_stay_offline(group, "there is no memory to read the journal", -ENOMEM);
		return -ENOMEM;
	}
	r->core = group->core;
	r->restore.reader.disk = &store->file.disk;
	r->restore.refill = store_refill;
	old = set_active_memcg(group->memcg);
	paxos_disk_begin_scan(&store->file);
	set_active_memcg(old);
	err = paxos_restore(&r->core, &store->journal, &r->restore);
	if (err) {
		paxos_group_clear_core(&r->core);
		store_refill(&store->file.disk);
		store_stay_offline(group, r->restore.reader.why, err);
		if (r->restore.reader.version)
			pr_err("group %s: the journal has version %u, and this module reads version %u\n",
			       group->name, r->restore.reader.version, PAXOS_JOURNAL_VERSION);
	} else {
		store_report_damage(store, &r->restore);
		paxos_scrubber_start(group, store->file.file, &store->journal.ring);
		store_go_online(store, &r->core);
	}
	kvfree_sensitive(r, sizeof(*r));
	return err;
}

/*
 * Tells programs the result of reading the journal. The events go through the group's namespace,
 * and the thread has no reference to that namespace. So send the events under RCU, and only if the
 * group is not dead (a group is dead from the moment its deletion begins). That is enough, because
 * the removal of a namespace first makes its groups dead, and then waits for a grace period.
 */
static void store_report_read(struct paxos_group *group, int err)
{
	const bool old = !err && READ_ONCE(group->core.hold) == PAXOS_HOLD_OLD;
	const struct paxos_note alarm = {
		.reason = old ? PAXOS_ALARM_JOURNAL_OLD : PAXOS_ALARM_JOURNAL_FAILED,
		.node = group->core.config.node,
	};

	if (old)
		pr_err("group %s: the journal is an old copy, so this node does not vote\n",
		       group->name);
	if (!err && READ_ONCE(group->core.divergence.marked))
		pr_err("group %s: the logs have diverged before this start\n", group->name);
	rcu_read_lock();
	if (!READ_ONCE(group->dead)) {
		paxos_notify_group(group);
		if (err || old)
			paxos_notify_alarm(group, &alarm);
	}
	rcu_read_unlock();
}

/* No superblock may name blocks that a power cut could take from the file. */
static int store_flush_length(struct journal_store *store)
{
	const u64 blocks = PAXOS_JOURNAL_SUPERS + store->journal.ring.blocks;
	struct paxos_disk *disk = &store->file.disk;

	if (disk->blocks == blocks)
		return 0;
	disk->blocks = blocks;
	return disk->flush(disk);
}

/*
 * The programs whose values a write has made durable are about to submit more. If the next write
 * began at once, these would wait for two writes. On a slow disk, a short pause lets many share the
 * next one. Only a busy journal pauses: its last batch had several blocks, and more values wait.
 * One with a backlog does not, because the pause would lower the rate at which it catches up.
 */
static void store_gather(struct journal_store *store, u32 blocks, ktime_t took)
{
	const unsigned long us = min(ktime_to_us(took) / GATHER_PART, GATHER_MAX_US);
	const struct paxos_journal *j = &store->journal;
	struct paxos_group *group = store->group;
	bool due;

	if (blocks < 2 || us < GATHER_MIN_US || paxos_journal_has_backlog(j))
		return;
	spin_lock_bh(&group->lock);
	due = !paxos_journal_deadline(j, &group->core);
	spin_unlock_bh(&group->lock);
	if (due)
		usleep_range(us, us + 1);
}

/* Write the next batch, wait until it is durable, and send the answers that depend on it. */
static int store_write(struct journal_store *store)
{
	struct paxos_disk *disk = &store->file.disk;
	struct paxos_journal *j = &store->journal;
	struct paxos_group *group = store->group;
	struct paxos_event event __uninitialized;
	ktime_t began, ended;
	u64 block;
	int err;
	u32 n;

	paxos_thread_charge(&store->thread);
	spin_lock_bh(&group->lock);
	while (!paxos_journal_fill(j, &group->core)) {
		spin_unlock_bh(&group->lock);
		cond_resched();
		spin_lock_bh(&group->lock);
	}
	paxos_stats_add(group->stats, PAXOS_COUNTER_JOURNAL_WRITES, 1);
	spin_unlock_bh(&group->lock);
	began = paxos_timer_clock();
	err = paxos_journal_seal(j, ktime_to_ms(began), &block, &n) ? :
	      store_flush_length(store) ? : disk->write(disk, block, n);
	ended = paxos_timer_clock();
	spin_lock_bh(&group->lock);
	/* A log may use the new length once both superblocks have it. */
	if (!err && j->supers == 1)
		group->journal_size = paxos_ring_bytes(&j->ring);
	if (!err)
		paxos_scrubber_written(group, &j->ring);
	group->disk_full = store->file.full;
	paxos_histogram_add(&group->write_time, ended - began);
	spin_unlock_bh(&group->lock);
	trace_paxos_journal(group->id, block, n, err, group->core.config.node);
	if (err == -ESTALE)
		pr_err("group %s: the journal's file was deleted or truncated, so this node stops voting: replace the journal\n",
		       group->name);
	else if (err)
		pr_err("group %s: a write to the journal failed (%pe), so this node stops voting\n",
		       group->name, ERR_PTR(err));
	paxos_journal_done(j, err, ktime_to_ms(ended), &event);
	while (!paxos_group_step(group, &event) && event.more)
		cond_resched();
	if (!err)
		store_gather(store, n, ended - began);
	return err;
}

/*
 * Called when the group is dead. Writes the group's last decisions, and then an empty batch.
 *
 * If the last batch of a journal is damaged, a starting node assumes that the write was
 * interrupted, and ignores the batch. The empty batch ensures that the decisions are not in the
 * last batch. So if they are damaged, the node notices the damage and does not just ignore them.
 * P32
 */
static void store_write_last(struct journal_store *store)
{
	struct paxos_journal *j = &store->journal;
	struct paxos_group *group = store->group;
	bool more;

	do {
		spin_lock_bh(&group->lock);
		more = paxos_journal_settle(j, &group->core);
		spin_unlock_bh(&group->lock);
	} while (more && !store_write(store));
}

/*
 * Wait until a write is due, and return with &paxos_group.write_at 0. Returns false if the group is
 * dead.
 *
 * The thread freezes here. Otherwise it could write votes after a hibernation image was taken, and
 * the resumed node would not know these votes. P33b
 */
static bool store_wait(struct journal_store *store)
{
	struct paxos_group *group = store->group;
	bool due, dead, repairs;

	for (;;) {
		try_to_freeze();
		spin_lock_bh(&group->lock);
		/* The timer wakes without the lock, so set the state before the plan. */
		set_current_state(TASK_INTERRUPTIBLE);
		/* Plan anew, because the timer may have expired. */
		group->write_at = 0;
		repairs = paxos_scrubber_repair(group, &store->journal);
		paxos_run_plan_write(group);
		due = !group->write_at;
		dead = group->dead;
		if (due || repairs)
			__set_current_state(TASK_RUNNING);
		spin_unlock_bh(&group->lock);
		if (repairs)
			pr_warn("group %s: the scrub has found damage in the journal, and the node repairs it\n",
				group->name);
		if (due)
			return !dead;
		paxos_thread_sleep(&store->thread);
	}
}

static int store_run(void *data)
{
	struct journal_store *store = data;
	struct paxos_group *group = store->group;
	int err;

	set_freezable();
	/* Reading may take seconds of CPU time, so it does not get real-time priority. */
	err = store_read(store);
	store_report_read(group, err);
	paxos_thread_raise(&store->thread);
	while (!err && store_wait(store))
		err = store_write(store);
	if (!err)
		store_write_last(store);
	paxos_scrubber_stop(group);
	paxos_store_close(group);
	paxos_group_put(group);
	module_put_and_kthread_exit(0);
}

static int store_insert(struct journal_store *store, struct netlink_ext_ack *extack)
{
	const struct journal_store *other;
	int err = 0;

	mutex_lock(&stores_mutex);
	list_for_each_entry(other, &stores, entry)
		if (other->file.file->f_mapping == store->file.file->f_mapping)
			err = -EBUSY;
	if (err)
		paxos_extack_text(extack, "another group uses the journal");
	else
		list_add(&store->entry, &stores);
	mutex_unlock(&stores_mutex);
	return err;
}

/**
 * paxos_store_open - give a new group its journal
 * @group: the group, which is not published yet; it is offline from now on
 * @fd: file descriptor of the journal in the calling process
 * @path: path of the journal, NULL = unknown
 * @extack: set to the reason on failure
 *
 * Context: process; does not wait for the disk.
 * Return: 0 or a negative errno. The caller runs paxos_store_start() or paxos_store_close() next.
 */
int paxos_store_open(struct paxos_group *group, u32 fd, const char *path,
		     struct netlink_ext_ack *extack)
{
	struct journal_store *store = kzalloc(sizeof(*store), GFP_KERNEL_ACCOUNT);
	const u64 least = paxos_ring_least(group->pool.limit);
	int err;

	if (!store)
		return -ENOMEM;
	store->group = group;
	INIT_LIST_HEAD(&store->entry);
	group->writer = &store->thread;
	group->journal = &store->journal;
	group->offline = "this node is reading its journal";
	group->journal_file = kstrdup(path, GFP_KERNEL_ACCOUNT);
	if (path && !group->journal_file)
		return -ENOMEM;
	err = paxos_disk_open(&store->file, fd, extack);
	if (err)
		return err;
	if (store->file.disk.blocks * PAXOS_JOURNAL_BLOCK < least) {
		paxos_extack_format(extack,
				    "the journal is too short: it needs 4 x log-size + 4 MiB",
				    "the journal is too short: this log-size needs %llu bytes",
				    least);
		return -ERANGE;
	}
	store->file.cancel = &group->dead;
	store->journal.buf = store->file.buf;
	err = store_insert(store, extack);
	if (err)
		return err;
	err = paxos_thread_create(&store->thread, store_run, store, group->name);
	if (err)
		paxos_extack_text(extack, "cannot start a thread for the journal: try again");
	return err;
}

/**
 * paxos_store_close - close the journal of a group, if it has one
 * @group: the group; either its thread has not started yet, or that thread is the caller
 *
 * Context: process.
 */
void paxos_store_close(struct paxos_group *group)
{
	struct journal_store *store;

	if (!group->journal)
		return;
	store = store_of(group);
	paxos_thread_end(&store->thread);
	group->writer = NULL;
	group->journal = NULL;
	mutex_lock(&stores_mutex);
	list_del(&store->entry);
	mutex_unlock(&stores_mutex);
	paxos_disk_close(&store->file);
	kfree(store);
}

static int store_grow(struct journal_store *store, u64 bytes, struct netlink_ext_ack *extack)
{
	const u64 has = i_size_read(store->file.file->f_mapping->host);
	struct paxos_group *group = store->group;
	struct paxos_journal *j = &store->journal;

	if (bytes % PAXOS_JOURNAL_BLOCK) {
		paxos_extack_text(extack, "journal-size must be a multiple of 4096");
		return -EINVAL;
	}
	if (bytes > has) {
		paxos_extack_format(extack, "the journal's file or device is too short",
				    "its file or device has %llu bytes, and needs %llu",
				    has, bytes);
		return -ERANGE;
	}
	spin_lock_bh(&group->lock);
	if (bytes > group->journal_size && !group->dead) {
		j->wanted = max(j->wanted, bytes / PAXOS_JOURNAL_BLOCK - PAXOS_JOURNAL_SUPERS);
		if (group->write_at)
			paxos_run_plan_write(group);
	}
	spin_unlock_bh(&group->lock);
	return 0;
}

/**
 * paxos_store_grow - let the journal of a group grow
 * @group: the group
 * @bytes: the new length; a journal never shrinks
 * @extack: set to the reason on failure
 *
 * Context: process; does not wait for the disk.
 * Return: 0 or a negative errno. The journal has grown when &paxos_group.journal_size says so.
 */
int paxos_store_grow(struct paxos_group *group, u64 bytes, struct netlink_ext_ack *extack)
{
	const char *why = paxos_group_why_offline(group);
	struct journal_store *store, *found = NULL;
	int err = -ENODEV;

	/* The worker may close the store at any time, but not while it is in the list. */
	mutex_lock(&stores_mutex);
	list_for_each_entry(store, &stores, entry)
		if (store->group == group)
			found = store;
	if (found && !why)
		err = store_grow(found, bytes, extack);
	else
		paxos_extack_text(extack, why ? : "this node has no working journal");
	mutex_unlock(&stores_mutex);
	return err;
}

/**
 * paxos_store_start - begin to read the journal of a group
 * @group: the group, which is already published and holds a reference to the module
 *
 * Context: process; does not wait for the disk.
 */
void paxos_store_start(struct paxos_group *group)
{
	paxos_group_get(group);
	__module_get(THIS_MODULE);
	wake_up_process(group->writer->task);
}
