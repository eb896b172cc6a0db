// SPDX-License-Identifier: GPL-2.0
/*
 * The disk of a journal. Reads and writes bypass the page cache, and each write is durable.
 *
 * A write leaves the file's times alone, because changing them may wait for the file system's own
 * journal. But copy tools skip a file whose length and times are the same, and an old copy of a
 * journal loses values. So a worker changes the times later, and so does closing the file.
 */

#include <linux/cred.h>
#include <linux/file.h>
#include <linux/highmem.h>
#include <linux/magic.h>
#include <linux/netlink.h>
#include <linux/paxos_fs.h>
#include <linux/slab.h>
#include <linux/uio.h>
#include <linux/vmalloc.h>

#include "disk.h"

#define TOUCH_DELAY	(30 * HZ)

/* The block layer splits a read of this length into requests that run at the same time. */
#define AHEAD_BYTES	(4 << 20)

/**
 * struct paxos_read_ahead - the buffer with which a start reads the journal
 * @buf: the blocks, as the disk had them before the first write
 * @pages: the pages of @buf
 * @block: number of the first block
 * @n: number of blocks
 */
struct paxos_read_ahead {
	u8 buf[AHEAD_BYTES];
	struct bio_vec pages[AHEAD_BYTES / PAGE_SIZE];
	u64 block;
	u32 n;
};

/* Its work may wait for a disk that hangs, so it shares no queue with other work. */
static struct workqueue_struct *touch_queue;

/* Describe the first @n pages of the vmalloc area @buf. */
void paxos_disk_list_pages(struct bio_vec *pages, size_t n, const u8 *buf)
{
	size_t i;

	for (i = 0; i < n; i++) {
		pages[i].bv_page = vmalloc_to_page(buf + i * PAGE_SIZE);
		pages[i].bv_len = PAGE_SIZE;
		pages[i].bv_offset = 0;
	}
}

/*
 * Read or write with the credentials of the program that opened the file. This runs in a kernel
 * thread, and the thread's own credentials would grant all privileges.
 */
static int disk_transfer(struct paxos_file *f, unsigned int direction, u8 *buf,
			 const struct bio_vec *pages, u64 block, u32 n)
{
	const struct cred *old = override_creds(f->file->f_cred);
	const size_t bytes = n * PAXOS_JOURNAL_BLOCK;
	loff_t pos = block * PAXOS_JOURNAL_BLOCK;
	struct iov_iter iter;
	ssize_t done;

	iov_iter_bvec(&iter, direction, pages, DIV_ROUND_UP(bytes, PAGE_SIZE), bytes);
	flush_kernel_vmap_range(buf, bytes);
	if (direction == ITER_SOURCE)
		done = paxos_iter_write(f->file, &iter, &pos);
	else
		done = vfs_iter_read(f->file, &iter, &pos, 0);
	invalidate_kernel_vmap_range(buf, bytes);
	revert_creds(old);
	/* I/O on a RAM disk never sleeps, so without this call the thread would keep the CPU. */
	cond_resched();
	if (done < 0)
		return done;
	return done == bytes ? 0 : -EIO;
}

/**
 * paxos_disk_begin_scan - read ahead until the first write
 * @f: the journal
 *
 * Without the memory for that, the reads are short.
 *
 * Context: process; charges the active memory cgroup.
 */
void paxos_disk_begin_scan(struct paxos_file *f)
{
	struct paxos_read_ahead *a;

	a = __vmalloc(sizeof(*a), GFP_KERNEL_ACCOUNT | __GFP_NORETRY | __GFP_NOWARN);
	if (!a)
		return;
	paxos_disk_list_pages(a->pages, ARRAY_SIZE(a->pages), a->buf);
	a->block = 0;
	a->n = 0;
	f->ahead = a;
}

static void end_scan(struct paxos_file *f)
{
	kvfree_sensitive(f->ahead, sizeof(*f->ahead));
	f->ahead = NULL;
}

/* Returns the contents of the blocks, or NULL if a short read has to get them. */
static const u8 *read_ahead(struct paxos_file *f, u64 block, u32 n)
{
	struct paxos_read_ahead *a = f->ahead;

	if (block < a->block || block + n > a->block + a->n) {
		a->block = block;
		a->n = clamp_t(u64, f->disk.blocks - block, n, AHEAD_BYTES / PAXOS_JOURNAL_BLOCK);
		/* The bad block may be one that the journal does not need. */
		if (disk_transfer(f, ITER_DEST, a->buf, a->pages, block, a->n)) {
			end_scan(f);
			return NULL;
		}
	}
	return a->buf + (block - a->block) * PAXOS_JOURNAL_BLOCK;
}

static int disk_read(struct paxos_disk *disk, u64 block, u32 n, const u8 **bytes)
{
	struct paxos_file *f = container_of(disk, struct paxos_file, disk);

	if (READ_ONCE(*f->cancel))
		return -ENODEV;
	*bytes = f->ahead ? read_ahead(f, block, n) : NULL;
	if (*bytes)
		return 0;
	*bytes = f->buf;
	return disk_transfer(f, ITER_DEST, f->buf, f->pages, block, n);
}

/* A device that was pulled has the size 0, and so refuses each write with ENOSPC, too. */
static bool is_lack_of_space(const struct paxos_file *f, int err)
{
	return (err == -ENOSPC || err == -EDQUOT) &&
	       i_size_read(f->file->f_mapping->host) >= f->disk.blocks * PAXOS_JOURNAL_BLOCK;
}

static int disk_write(struct paxos_disk *disk, u64 block, u32 n)
{
	struct paxos_file *f = container_of(disk, struct paxos_file, disk);
	const struct inode *inode = file_inode(f->file);
	int err;

	/*
	 * If the file was deleted or truncated, the write would succeed, but the next start would
	 * find no journal. So report an error now.
	 */
	if (S_ISREG(inode->i_mode) &&
	    (!inode->i_nlink || i_size_read(inode) < disk->blocks * PAXOS_JOURNAL_BLOCK))
		return -ESTALE;
	if (f->ahead)
		end_scan(f);
	err = disk_transfer(f, ITER_SOURCE, f->buf, f->pages, block, n);
	f->full = is_lack_of_space(f, err);
	if (S_ISREG(inode->i_mode)) {
		f->written = true;
		queue_delayed_work(touch_queue, &f->touch, TOUCH_DELAY);
	}
	return err;
}

static void note_latest(struct paxos_file *f)
{
	struct kstat stat;

	if (!vfs_getattr(&f->file->f_path, &stat, STATX_MTIME, 0))
		f->latest = max(f->latest, stat.mtime.tv_sec);
}

/*
 * notify_change() needs the inode's lock, for which the next write would wait. file_update_time()
 * does not, but it needs a file without FMODE_NOCMTIME.
 */
static int touch_now(struct paxos_file *f)
{
	struct file *file = dentry_open(&f->file->f_path, O_PATH, f->file->f_cred);
	int err;

	if (IS_ERR(file))
		return PTR_ERR(file);
	err = mnt_want_write_file(file);
	if (!err) {
		note_latest(f);
		err = file_update_time(file);
		mnt_drop_write_file(file);
	}
	fput(file);
	return err;
}

/* A worker that waited for a frozen file system would keep the host from suspending. */
static void touch_work(struct work_struct *work)
{
	struct paxos_file *f = container_of(work, struct paxos_file, touch.work);

	if (READ_ONCE(file_inode(f->file)->i_sb->s_writers.frozen) || touch_now(f))
		queue_delayed_work(touch_queue, &f->touch, TOUCH_DELAY);
}

/*
 * rsync compares whole seconds, and "cp -u" wants a later time even if the clock was set back. So
 * the last time of change is in a later second than all before.
 */
static int touch_last(struct paxos_file *f)
{
	struct iattr attr = { .ia_valid = ATTR_CTIME | ATTR_MTIME | ATTR_MTIME_SET };
	struct file *file = f->file;
	int err;

	err = mnt_want_write_file(file);
	if (err)
		return err;
	note_latest(f);
	ktime_get_real_ts64(&attr.ia_mtime);
	if (attr.ia_mtime.tv_sec <= f->latest)
		attr.ia_mtime = (struct timespec64){ .tv_sec = f->latest + 1 };
	inode_lock(file_inode(file));
	err = notify_change(file_mnt_idmap(file), file->f_path.dentry, &attr, NULL);
	inode_unlock(file_inode(file));
	mnt_drop_write_file(file);
	return err;
}

static int disk_flush(struct paxos_disk *disk)
{
	struct paxos_file *f = container_of(disk, struct paxos_file, disk);
	const struct cred *old = override_creds(f->file->f_cred);
	const int err = vfs_fsync(f->file, 0);

	revert_creds(old);
	f->full = is_lack_of_space(f, err);
	return err;
}

/*
 * The file system must be on a local disk. On other file systems a write may not be durable, or a
 * program (such as a FUSE server) can delay the write for ever.
 */
static bool is_on_disk(const struct super_block *sb)
{
	return sb->s_type->fs_flags & FS_REQUIRES_DEV && sb->s_magic != FUSE_SUPER_MAGIC &&
	       sb->s_user_ns == &init_user_ns;
}

static int check_file(const struct file *file, struct netlink_ext_ack *extack)
{
	const struct inode *inode = file_inode(file);

	if (!S_ISBLK(inode->i_mode) && !S_ISREG(inode->i_mode)) {
		paxos_extack_text(extack, "the journal must be a regular file or a block device");
		return -EINVAL;
	}
	if (S_ISREG(inode->i_mode) && !is_on_disk(inode->i_sb)) {
		paxos_extack_format(extack, "the journal must be on a local disk",
				    "the journal must be on a local disk, not on %s",
				    inode->i_sb->s_type->name);
		return -EINVAL;
	}
	if ((file->f_flags & (O_ACCMODE | O_DIRECT | O_DSYNC | O_APPEND | O_NONBLOCK)) !=
	    (O_RDWR | O_DIRECT | O_DSYNC)) {
		paxos_extack_text(extack, "open the journal with O_RDWR, O_DIRECT and O_DSYNC only");
		return -EINVAL;
	}
	return 0;
}

/**
 * paxos_disk_open - take a journal from the calling process
 * @f: zeroed memory, filled in
 * @fd: file descriptor of the journal
 * @extack: set to the reason on failure
 *
 * Context: process; does not wait for the disk.
 * Return: 0 or a negative errno. The caller runs paxos_disk_close() in both cases.
 */
int paxos_disk_open(struct paxos_file *f, u32 fd, struct netlink_ext_ack *extack)
{
	int err;

	f->file = fget(fd);
	if (!f->file) {
		paxos_extack_text(extack, "journal-fd is not an open file");
		return -EBADF;
	}
	err = check_file(f->file, extack);
	if (err)
		return err;
	f->buf = __vmalloc(PAXOS_BATCH_BYTES, GFP_KERNEL_ACCOUNT | __GFP_NOWARN);
	if (!f->buf)
		return -ENOMEM;
	paxos_disk_list_pages(f->pages, ARRAY_SIZE(f->pages), f->buf);
	INIT_DELAYED_WORK(&f->touch, touch_work);
	spin_lock(&f->file->f_lock);
	f->file->f_mode |= FMODE_NOCMTIME;
	spin_unlock(&f->file->f_lock);
	f->disk.blocks = i_size_read(f->file->f_mapping->host) / PAXOS_JOURNAL_BLOCK;
	f->disk.read = disk_read;
	f->disk.write = disk_write;
	f->disk.flush = disk_flush;
	return 0;
}

/**
 * paxos_disk_close - undo paxos_disk_open()
 * @f: the journal
 *
 * Context: process; waits for the disk if the journal was written.
 */
void paxos_disk_close(struct paxos_file *f)
{
	if (f->written) {
		cancel_delayed_work_sync(&f->touch);
		/* A security module may refuse a chosen time. */
		if (touch_last(f))
			touch_now(f);
	}
	end_scan(f);
	kvfree_sensitive(f->buf, PAXOS_BATCH_BYTES);
	if (f->file)
		fput(f->file);
}

int paxos_disk_init(void)
{
	touch_queue = alloc_workqueue("paxos-touch", WQ_UNBOUND | WQ_HIGHPRI | WQ_FREEZABLE, 0);
	return touch_queue ? 0 : -ENOMEM;
}

void paxos_disk_uninit(void)
{
	destroy_workqueue(touch_queue);
}
