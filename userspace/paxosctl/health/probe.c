// SPDX-License-Identifier: GPL-2.0
/*
 * The probe of the journal's disk. An idle node never touches its journal, and would notice a dead
 * disk only when the group needs its vote. The probe bypasses the module, so it takes no vote away.
 *
 * The module tells only the journal's path, which may be gone or name another file by now. So the
 * service records which device the path has led to.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdalign.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <linux/paxos_journal.h>

#include "config/mounts.h"
#include "probe.h"
#include "util/report.h"

#define LINK_BYTES	48
#define OPEN_FLAGS	(O_RDONLY | O_DIRECT | O_CLOEXEC)

static struct disk_result failed(int error)
{
	return (struct disk_result){ DISK_FAILS, error };
}

static struct disk_result not_known(int error)
{
	return (struct disk_result){ DISK_NOT_KNOWN, error };
}

/* Other errors of open() are about the path or this process, and the module has the file open. */
static struct disk_result judge_open_error(int error)
{
	const bool no_device = error == ENXIO || error == ENODEV || error == ENOMEDIUM;
	const bool bad_file_system = error == EIO || error == EUCLEAN || error == EBADMSG;

	return no_device || bad_file_system ? failed(error) : not_known(error);
}

static struct disk_result judge_io_error(int error)
{
	return error == ENOMEM || error == EINTR || error == EINVAL ? not_known(error) :
								      failed(error);
}

static bool is_read_only(int fd, const struct stat *file)
{
	int read_only;

	if (S_ISBLK(file->st_mode))
		return !ioctl(fd, BLKROGET, &read_only) && read_only;
	return mount_refuses_writes(fd);
}

/* The flush finds a file system that has stopped after an error, and is not marked read-only. */
static struct disk_result touch(int fd, const struct stat *file)
{
	alignas(PAXOS_JOURNAL_BLOCK) char block[PAXOS_JOURNAL_BLOCK];
	ssize_t length;

	fcntl(fd, F_SETFL, O_DIRECT | O_NOATIME);
	length = read(fd, block, sizeof(block));
	/* One bad superblock is no dead disk. The scrub reports and repairs it. */
	if (length < 0)
		length = pread(fd, block, sizeof(block), sizeof(block));
	if (length < 0 || fdatasync(fd))
		return judge_io_error(errno);
	if (length != sizeof(block))
		return failed(ENODATA);
	return is_read_only(fd, file) ? failed(EROFS) : (struct disk_result){ DISK_WORKS };
}

/* The lock of journal_try() lasts while the module has the file open. */
static bool is_open_in_module(int fd)
{
	struct flock lock = { .l_type = F_RDLCK };

	return !fcntl(fd, F_OFD_GETLK, &lock) && lock.l_type == F_WRLCK;
}

static bool recall_device(const char *name, const struct paxosnl_group *g,
			  struct journal_device *d)
{
	return report_read_device(name, d) && d->boot == g->boot &&
	       !memcmp(d->incarnation, g->incarnation, sizeof(d->incarnation));
}

static const char *sysfs_link(dev_t number, char link[LINK_BYTES])
{
	snprintf(link, LINK_BYTES, "/sys/dev/block/%u:%u", major(number), minor(number));
	return link;
}

static void record_device(const char *name, const struct paxosnl_group *g, const struct stat *file)
{
	char link[LINK_BYTES];
	struct journal_device d;
	struct stat directory;

	if (recall_device(name, g, &d))
		return;
	d = (struct journal_device){ .boot = g->boot, .raw = S_ISBLK(file->st_mode) };
	d.number = d.raw ? file->st_rdev : file->st_dev;
	/* btrfs gives its files the number of no real device. */
	d.sysfs_inode = stat(sysfs_link(d.number, link), &directory) ? 0 : directory.st_ino;
	memcpy(d.incarnation, g->incarnation, sizeof(d.incarnation));
	report_device(name, &d);
}

/* @link is the device's entry in sysfs, whose target ends with the kernel's name for it. */
static struct disk_result probe_raw_device(const char *link, dev_t number, int path_error)
{
	char target[PATH_MAX] = "", path[PATH_MAX + 8];
	struct disk_result result = not_known(path_error);
	struct stat file;
	int fd;

	if (readlink(link, target, sizeof(target) - 1) < 0)
		return result;
	snprintf(path, sizeof(path), "/dev/%s", basename(target));
	if (stat(path, &file) || !S_ISBLK(file.st_mode) || file.st_rdev != number)
		return result;
	fd = open(path, OPEN_FLAGS);
	if (fd < 0)
		return judge_open_error(errno);
	result = touch(fd, &file);
	close(fd);
	return result;
}

/*
 * The path does not lead to the journal, for the reason @path_error. A disk that was plugged in
 * again may have its old number, but is another device than the one that the module has open.
 */
static struct disk_result probe_device(const struct journal_device *d, int path_error)
{
	char link[LINK_BYTES];
	struct stat directory;

	if (!d->sysfs_inode)
		return not_known(path_error);
	if (stat(sysfs_link(d->number, link), &directory))
		return errno == ENOENT ? failed(ENODEV) : not_known(path_error);
	if (directory.st_ino != d->sysfs_inode)
		return failed(ENODEV);
	return d->raw ? probe_raw_device(link, d->number, path_error) : not_known(path_error);
}

static struct disk_result probe_file(const char *name, const struct paxosnl_group *g, int fd)
{
	struct journal_device device;
	struct disk_result result;
	struct stat file;

	if (fstat(fd, &file))
		return judge_io_error(errno);
	if (is_open_in_module(fd)) {
		record_device(name, g, &file);
		return touch(fd, &file);
	}
	if (recall_device(name, g, &device))
		return probe_device(&device, ESTALE);
	/* A program that adds a group through the library need not lock the journal. */
	result = touch(fd, &file);
	return result.state == DISK_WORKS ? not_known(ESTALE) : result;
}

struct disk_result probe_journal(const char *name, const struct paxosnl_group *g)
{
	const int fd = open(g->journal_file, OPEN_FLAGS);
	struct journal_device device;
	struct disk_result result;

	if (fd >= 0) {
		result = probe_file(name, g, fd);
		close(fd);
		return result;
	}
	result = judge_open_error(errno);
	if (result.state == DISK_NOT_KNOWN && recall_device(name, g, &device))
		return probe_device(&device, result.error);
	return result;
}

/* Reading the entries spares the later lookups the disk. */
struct disk_result probe_directory(const char *path)
{
	struct disk_result result = { DISK_WORKS };
	DIR *dir = opendir(path);

	if (!dir)
		return judge_open_error(errno);
	while (readdir(dir))
		;
	if (fsync(dirfd(dir)))
		result = judge_io_error(errno);
	else if (mount_refuses_writes(dirfd(dir)))
		result = failed(EROFS);
	closedir(dir);
	return result;
}
