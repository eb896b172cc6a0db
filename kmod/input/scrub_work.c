// SPDX-License-Identifier: GPL-2.0
/*
 * The scrubber reads the journal of a running group, and hands its findings to the journal's
 * thread. P32b
 *
 * A read of a bad block may hang. So the reads are asynchronous, and no thread and no lock waits
 * for them. They use a file of their own, which has neither the journal's lock nor its claim on a
 * block device. A group that ends leaves its scrubber behind until the read has ended. Until then
 * the scrubber keeps the module: a read cannot be cancelled, and no function of the kernel would
 * close the file and free the pages after it.
 *
 * Some file systems accept O_DIRECT, and then read through the page cache: ext4 with data=journal,
 * and btrfs for compressed extents. There, the scrubber's work waits for the read, without a lock.
 */

#include <linux/completion.h>
#include <linux/cred.h>
#include <linux/fadvise.h>
#include <linux/file.h>
#include <linux/highmem.h>
#include <linux/ioprio.h>
#include <linux/module.h>
#include <linux/pagemap.h>
#include <linux/paxos_fs.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/task_io_accounting_ops.h>
#include <linux/vmalloc.h>

#include "core/journal/journal.h"
#include "group/group.h"
#include "group/thread.h"
#include "group/timer.h"
#include "output/disk.h"
#include "scrub_work.h"

/*
 * Times are in ms. While the journal is written, the reads are so rare that less than one commit in
 * a hundred meets one. After QUIET without a write, they may take a fifth of the disk's time.
 */
#define BUSY_PAUSE	250
#define QUIET		1000
#define QUIET_FACTOR	4
#define TURN		10	/* between two reads of any groups, see take_turn() */
#define SLEEP_MAX	3600000
#define STOP_WAIT	250	/* for a read in flight, so that the disk is free after a stop */

#define CACHED_MAX	8	/* attempts at a read whose pages stay in the page cache */

/**
 * struct paxos_scrubber - the scrub of one journal
 * @refs: one for the group, and one for @work
 * @work: runs scrubber_work(). During a read, only the end of that read queues it.
 * @ended: @work has closed @file
 * @mutex: protects @group and @reading; its holder never waits for the disk
 * @group: the group, NULL = it has stopped the scrubber
 * @written: the ring after the last write; protected by the group's lock, as are the next two
 * @found: the journal's thread has not seen the finding in @pass yet
 * @repairs: number of the findings that have counted since the last pass ended
 * @pass: the pass that is under way while &paxos_journal_health.total is not 0
 * @serving: number of the last request when that pass began
 * @requested: an operator waits for that pass
 * @ended_at: time when the last pass ended
 * @number: number of the head at the last read
 * @busy_at: time when that number was last seen to change
 * @is_host: the host's root has opened the journal
 * @reading: a read is in flight, or @work has not seen its result yet
 * @result: its result: bytes or a negative errno; -EBUSY = the page cache may have served it
 * @cached: number of consecutive reads with that result
 * @iocb: its request
 * @file: the journal, opened for reading
 * @buf: buffer of PAXOS_BATCH_BYTES
 * @pages: the pages of @buf
 */
struct paxos_scrubber {
	refcount_t refs;
	struct delayed_work work;
	struct completion ended;
	struct mutex mutex;	/* protects group and reading */
	struct paxos_group *group;
	struct paxos_ring written;
	bool found;
	u32 repairs;
	struct paxos_scrub_pass pass;
	u64 serving;
	bool requested;
	u64 ended_at;
	u64 number;
	u64 busy_at;
	bool is_host;
	bool reading;
	long result;
	u32 cached;
	struct kiocb iocb;
	struct file *file;
	u8 *buf;
	struct bio_vec pages[DIV_ROUND_UP(PAXOS_BATCH_BYTES, PAGE_SIZE)];
};

static struct workqueue_struct *scrub_queue;

static void scrubber_put(struct paxos_scrubber *s)
{
	if (!refcount_dec_and_test(&s->refs))
		return;
	kvfree_sensitive(s->buf, PAXOS_BATCH_BYTES);
	kfree(s);
}

static void run_after(struct paxos_scrubber *s, u64 ms)
{
	mod_delayed_work(scrub_queue, &s->work, msecs_to_jiffies(min_t(u64, ms, SLEEP_MAX)));
}

/*
 * Get the pause until the next free turn. The turns limit the reads of all groups together, however
 * many there are. Ordinary users share turns of their own, so that they cannot delay root's groups.
 */
static u64 take_turn(bool is_host, u64 now)
{
	static DEFINE_SPINLOCK(lock);
	static u64 last[2];
	u64 at;

	spin_lock(&lock);
	at = max(last[is_host], now) + TURN;
	last[is_host] = at;
	spin_unlock(&lock);
	return at - now;
}

static void read_done(struct kiocb *iocb, long result)
{
	struct paxos_scrubber *s = container_of(iocb, struct paxos_scrubber, iocb);

	s->result = result;
	queue_delayed_work(scrub_queue, &s->work, 0);
}

/* Returns false if pages of the range stay in the page cache, because they are mapped or dirty. */
static bool evict(struct file *file, loff_t first, loff_t last)
{
	struct address_space *mapping = file->f_mapping;

	if (S_ISBLK(mapping->host->i_mode) || !filemap_range_has_page(mapping, first, last))
		return true;
	/* A folio may exceed the range, so take the whole file. Errors are for the writer. */
	filemap_fdatawrite_range(mapping, 0, LLONG_MAX);
	filemap_fdatawait_range_keep_errors(mapping, 0, LLONG_MAX);
	vfs_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
	return !filemap_range_has_page(mapping, first, last);
}

/* Could a read of @bytes get old pages from the cache? The journal's thread writes free blocks. */
static bool is_hidden(struct paxos_scrubber *s, size_t bytes)
{
	const loff_t first = s->pass.block * PAXOS_JOURNAL_BLOCK;

	if (evict(s->file, first, first + bytes - 1))
		return false;
	return !paxos_scrub_reads_free(&s->pass) || mapping_mapped(s->file->f_mapping);
}

static void read_begin(struct paxos_scrubber *s)
{
	const struct cred *old = override_creds(s->file->f_cred);
	const size_t bytes = s->pass.n * PAXOS_JOURNAL_BLOCK;
	const bool hidden = is_hidden(s, bytes);
	const unsigned long sectors = task_io_get_inblock(current);
	struct iov_iter iter;
	ssize_t result;

	init_sync_kiocb(&s->iocb, s->file);
	s->iocb.ki_pos = s->pass.block * PAXOS_JOURNAL_BLOCK;
	s->iocb.ki_ioprio = IOPRIO_PRIO_VALUE(IOPRIO_CLASS_BE, IOPRIO_BE_NR - 1);
	s->iocb.ki_complete = read_done;
	iov_iter_bvec(&iter, ITER_DEST, s->pages, DIV_ROUND_UP(bytes, PAGE_SIZE), bytes);
	result = vfs_iocb_iter_read(s->file, &s->iocb, &iter);
	revert_creds(old);
	/* A read that is really direct gets all its bytes from the disk, whatever the cache has. */
	if (hidden && result > (ssize_t)(task_io_get_inblock(current) - sectors) * 512)
		result = -EBUSY;
	if (result != -EIOCBQUEUED)
		read_done(&s->iocb, result);
}

/* The caller holds the group's lock. */
static void pass_end(struct paxos_scrubber *s, int err, u64 now)
{
	struct paxos_journal_health *health = &s->group->journal_health;

	health->total = 0;
	health->served = s->serving;
	health->found = s->repairs;
	health->error = -err;
	if (!err) {
		health->unreadable = s->pass.unreadable;
		health->completed = ktime_to_ms(ktime_get_real());
	}
	s->repairs = 0;
	s->ended_at = now;
}

/*
 * A read through the page cache ends before an unreadable block. Any other short read means that
 * the file was truncated, or that the device is gone.
 */
static int read_error(const struct paxos_scrubber *s, long bytes)
{
	const loff_t end = s->pass.block * PAXOS_JOURNAL_BLOCK + bytes;

	if (s->result < 0)
		return s->result;
	if (s->result == bytes)
		return 0;
	return i_size_read(s->file->f_mapping->host) < end ? -ESTALE : -EIO;
}

/* Judge the blocks that were read, and return the pause before the next read. */
static u64 read_end(struct paxos_scrubber *s, u64 now)
{
	const long bytes = s->pass.n * PAXOS_JOURNAL_BLOCK;
	struct paxos_group *group = s->group;
	u64 pause;
	int found;

	invalidate_kernel_vmap_range(s->buf, bytes);
	s->cached = s->result == -EBUSY ? (s->cached + 1) % CACHED_MAX : 0;
	found = s->cached ? 0 : paxos_scrub_check(&s->pass, s->buf, read_error(s, bytes));
	spin_lock_bh(&group->lock);
	pause = QUIET_FACTOR * (now - group->journal_health.read_at);
	group->journal_health.read_at = 0;
	if (found < 0)
		pass_end(s, found, now);
	if (found > 0) {
		s->found = true;
		wake_up_process(group->writer->task);
	}
	if (s->number != s->written.head.number)
		s->busy_at = now;
	s->number = s->written.head.number;
	spin_unlock_bh(&group->lock);
	if (now - s->busy_at < QUIET || s->cached)
		pause = BUSY_PAUSE;
	return max(min_t(u64, pause, BUSY_PAUSE), take_turn(s->is_host, now));
}

/* Begin or abandon a pass, as the group's settings say. Returns the time of the next pass. */
static u64 pass_schedule(struct paxos_scrubber *s, u64 now)
{
	struct paxos_journal_health *health = &s->group->journal_health;
	const struct paxos_scrub *plan = &s->group->scrub;
	const bool requested = plan->request != s->serving;
	const u64 due = requested ? now : plan->interval ? s->ended_at + plan->interval : U64_MAX;

	/* A pass that began before a request does not answer it. */
	if (!s->requested && (requested || !plan->interval))
		health->total = 0;
	if (!health->total && due <= now) {
		paxos_scrub_begin(&s->pass, &s->written);
		s->serving = plan->request;
		s->requested = requested;
		health->total = s->written.blocks * PAXOS_JOURNAL_BLOCK;
	}
	return due;
}

/* Returns true if a read is to begin. Otherwise plans the next run. Needs the group's lock. */
static bool plan_read(struct paxos_scrubber *s, u64 now)
{
	struct paxos_journal_health *health = &s->group->journal_health;
	const u64 due = s->found ? now : pass_schedule(s, now);

	if (!health->total) {
		if (due != U64_MAX)
			run_after(s, due - now);
		return false;
	}
	/* The disk of a cloned machine may have other batches, and the node repairs nothing. */
	if (s->group->core.hold == PAXOS_HOLD_CLONED && !s->found) {
		pass_end(s, -EROFS, now);
		run_after(s, BUSY_PAUSE);
		return false;
	}
	switch (s->found ? PAXOS_SCRUB_WAIT : paxos_scrub_next(&s->pass, &s->written)) {
	case PAXOS_SCRUB_READ:
		health->total = s->pass.ring.blocks * PAXOS_JOURNAL_BLOCK;
		health->done = health->total - paxos_scrub_left(&s->pass) * PAXOS_JOURNAL_BLOCK;
		health->read_at = now;
		/* paxos_scrubber_wake() may have queued the work before the pass began. */
		cancel_delayed_work(&s->work);
		return true;
	case PAXOS_SCRUB_DONE:
		pass_end(s, 0, now);
		break;
	case PAXOS_SCRUB_WAIT:
		break;
	}
	run_after(s, BUSY_PAUSE);
	return false;
}

static void scrubber_end(struct paxos_scrubber *s)
{
	/* paxos_scrubber_stop() may have queued the work while it ran. */
	cancel_delayed_work(&s->work);
	fput(s->file);
	/* The module's exit waits for the rest of this work. */
	module_put(THIS_MODULE);
	complete(&s->ended);
	scrubber_put(s);
}

static void scrubber_work(struct work_struct *work)
{
	struct paxos_scrubber *s = container_of(work, struct paxos_scrubber, work.work);
	const u64 now = paxos_timer_now();
	struct paxos_group *group;
	bool reads = false;

	mutex_lock(&s->mutex);
	group = s->group;
	if (group && s->reading) {
		run_after(s, read_end(s, now));
	} else if (group) {
		spin_lock_bh(&group->lock);
		reads = plan_read(s, now);
		spin_unlock_bh(&group->lock);
	}
	s->reading = reads;
	mutex_unlock(&s->mutex);
	if (!group)
		scrubber_end(s);
	else if (reads)
		read_begin(s);
}

static struct file *open_again(struct file *journal)
{
	struct file *file = dentry_open(&journal->f_path,
					O_RDONLY | O_DIRECT | O_NOATIME | O_LARGEFILE,
					journal->f_cred);

	if (IS_ERR(file) || file->f_mapping == journal->f_mapping)
		return file;
	/* Another device has got the number of the journal's. */
	fput(file);
	return ERR_PTR(-ESTALE);
}

static struct paxos_scrubber *scrubber_new(struct paxos_group *group, struct file *journal)
{
	struct paxos_scrubber *s = kzalloc(sizeof(*s), GFP_KERNEL_ACCOUNT);
	struct file *file;

	if (!s)
		return ERR_PTR(-ENOMEM);
	s->buf = __vmalloc(PAXOS_BATCH_BYTES, GFP_KERNEL_ACCOUNT | __GFP_NOWARN);
	file = s->buf ? open_again(journal) : ERR_PTR(-ENOMEM);
	if (IS_ERR(file)) {
		vfree(s->buf);
		kfree(s);
		return ERR_CAST(file);
	}
	/* Read-ahead would fill the page cache for the next read. */
	vfs_fadvise(file, 0, 0, POSIX_FADV_RANDOM);
	s->file = file;
	s->group = group;
	s->is_host = journal->f_cred->user_ns == &init_user_ns &&
		     uid_eq(journal->f_cred->fsuid, GLOBAL_ROOT_UID);
	paxos_disk_list_pages(s->pages, ARRAY_SIZE(s->pages), s->buf);
	refcount_set(&s->refs, 2);
	INIT_DELAYED_WORK(&s->work, scrubber_work);
	init_completion(&s->ended);
	mutex_init(&s->mutex);
	__module_get(THIS_MODULE);
	return s;
}

/**
 * paxos_scrubber_start - begin to scrub the journal of a group
 * @group: the group
 * @file: its journal
 * @ring: the ring. The start has read all of it, which counts as the first scrub.
 *
 * A node that cannot scrub works all the same, and reports the error.
 *
 * Context: the journal's thread.
 */
void paxos_scrubber_start(struct paxos_group *group, struct file *file,
			  const struct paxos_ring *ring)
{
	struct mem_cgroup *old = set_active_memcg(group->memcg);
	struct paxos_scrubber *s = scrubber_new(group, file);

	set_active_memcg(old);
	if (IS_ERR(s))
		pr_warn("group %s: the journal cannot be scrubbed (%pe)\n", group->name, s);
	spin_lock_bh(&group->lock);
	group->journal_health.completed = ktime_to_ms(ktime_get_real());
	group->journal_health.error = -PTR_ERR_OR_ZERO(s);
	if (!IS_ERR(s)) {
		s->written = *ring;
		s->ended_at = paxos_timer_now();
		group->scrubber = s;
		run_after(s, 0);
	}
	spin_unlock_bh(&group->lock);
}

/**
 * paxos_scrubber_stop - end the scrub of a group's journal, if it has one
 * @group: the group
 *
 * Context: the journal's thread; waits for the disk, but only for a moment.
 */
void paxos_scrubber_stop(struct paxos_group *group)
{
	struct paxos_scrubber *s = group->scrubber;

	if (!s)
		return;
	mutex_lock(&s->mutex);
	spin_lock_bh(&group->lock);
	group->scrubber = NULL;
	group->journal_health.total = 0;
	group->journal_health.read_at = 0;
	spin_unlock_bh(&group->lock);
	s->group = NULL;
	if (!s->reading)
		run_after(s, 0);
	mutex_unlock(&s->mutex);
	if (!wait_for_completion_timeout(&s->ended, msecs_to_jiffies(STOP_WAIT)))
		pr_warn("group %s: the module stays in use until the disk answers a read of the journal\n",
			group->name);
	scrubber_put(s);
}

/**
 * paxos_scrubber_wake - heed a new interval or request
 * @group: the group
 *
 * A pass that is under way looks at both before each read, so requests cannot make it read faster.
 *
 * Context: any, under the group's lock.
 */
void paxos_scrubber_wake(struct paxos_group *group)
{
	struct paxos_journal_health *health = &group->journal_health;

	if (group->scrubber && !health->total)
		run_after(group->scrubber, 0);
	/* If the scrubber could not be started, its error answers each request. */
	if (!group->scrubber && health->error)
		health->served = group->scrub.request;
}

/* The journal's thread calls this under the group's lock, after each write that has succeeded. */
void paxos_scrubber_written(struct paxos_group *group, const struct paxos_ring *ring)
{
	if (group->scrubber)
		group->scrubber->written = *ring;
}

/**
 * paxos_scrubber_repair - pass a finding on to the journal, if there is one
 * @group: the group
 * @j: its journal, between two writes
 *
 * Context: the journal's thread, under the group's lock.
 * Return: true if a repair begins.
 */
bool paxos_scrubber_repair(struct paxos_group *group, struct paxos_journal *j)
{
	struct paxos_scrubber *s = group->scrubber;

	if (!s || !s->found)
		return false;
	s->found = false;
	if (!paxos_journal_repair(j, &s->pass.damage))
		return false;
	s->repairs++;
	group->journal_health.repairs = j->ring.repairs;
	return true;
}

int paxos_scrubber_init(void)
{
	scrub_queue = alloc_workqueue("paxos-scrub", WQ_UNBOUND | WQ_FREEZABLE, 0);
	return scrub_queue ? 0 : -ENOMEM;
}

void paxos_scrubber_uninit(void)
{
	destroy_workqueue(scrub_queue);
}
