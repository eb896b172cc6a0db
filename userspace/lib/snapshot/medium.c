// SPDX-License-Identifier: LGPL-2.1-or-later
/* See medium.h. */
#include <errno.h>
#include <fcntl.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <stdint.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "medium.h"

#define SECTOR		512
#define PAGE_MIN	4096
#define FOLIO_MAX	(2 * 1024 * 1024)
#define EVICTIONS	8	/* a busy reader may map a page again before it is evicted */

struct range {
	off64_t at;
	size_t length;
};

static struct range widen(struct range r, size_t unit)
{
	const size_t before = (size_t)(r.at % (off64_t)unit);

	return (struct range){ r.at - (off64_t)before, howmany(before + r.length, unit) * unit };
}

bool medium_is_bad(int error)
{
	return error == EIO || error == EBADMSG || error == EILSEQ || error == ENODATA ||
	       error == EUCLEAN;
}

/* Returns a bit for each page that the cache has. */
static uint64_t find_cached(int fd, struct range r)
{
	const struct range pages = widen(r, (size_t)getpagesize());
	void *map = mmap64(NULL, pages.length, PROT_READ, MAP_SHARED, fd, pages.at);
	unsigned char is_cached[MEDIUM_READ_MAX / PAGE_MIN + 1] = { 0 };
	uint64_t cached;
	size_t i;

	if (map == MAP_FAILED)
		return UINT64_MAX;
	cached = mincore(map, pages.length, is_cached) ? UINT64_MAX : 0;
	munmap(map, pages.length);
	for (i = 0; i < sizeof(is_cached); i++)
		cached |= (uint64_t)(is_cached[i] & 1) << i % 64;
	return cached;
}

bool medium_is_cached(const struct medium *m, size_t length, off64_t at)
{
	return find_cached(m->fd, (struct range){ at, length });
}

/* A file without extents, such as one on tmpfs or NFS, has no disk of this host below its cache. */
static bool has_disk(int fd)
{
	struct fiemap extents = { .fm_length = 1 };

	return !ioctl(fd, FS_IOC_FIEMAP, &extents) || (errno != EOPNOTSUPP && errno != ENOTTY);
}

static long count_sectors_read(void)
{
	struct rusage usage;

	return getrusage(RUSAGE_THREAD, &usage) ? 0 : usage.ru_inblock;
}

/* A read through the cache ends before an unreadable block, and does not tell the error. */
static ssize_t read_range(int fd, void *bytes, struct range r)
{
	struct stat64 file;
	ssize_t n;

	/* Read-ahead would fill the cache for the next read. */
	posix_fadvise64(fd, 0, 0, POSIX_FADV_RANDOM);
	n = TEMP_FAILURE_RETRY(pread64(fd, bytes, r.length, r.at));
	if (n < 0 || ((size_t)n < r.length && fstat64(fd, &file)))
		return -errno;
	return (size_t)n < r.length && r.at + n < file.st_size ? -EIO : n;
}

/* A read that is really direct gets all its bytes from the disk, and adds no page to the cache. */
ssize_t medium_read_direct(const struct medium *m, void *bytes, size_t length, off64_t at)
{
	const struct range r = { at, length };
	const uint64_t cached = find_cached(m->fd, r);
	const long sectors = count_sectors_read();
	ssize_t n;

	if (fcntl(m->fd, F_SETFL, O_DIRECT))
		return -EBUSY;
	n = read_range(m->fd, bytes, r);
	fcntl(m->fd, F_SETFL, 0);
	if (n == -EINVAL)
		return -EBUSY;
	if (n < 0 || !cached)
		return n;
	if ((count_sectors_read() - sectors) * SECTOR >= n && !(find_cached(m->fd, r) & ~cached))
		return n;
	return has_disk(m->fd) ? -EBUSY : n;
}

/* The kernel evicts only pages that are clean and not mapped. */
static void evict(const struct medium *m, struct range r)
{
	sync_file_range(m->fd, r.at, (off64_t)r.length, SYNC_FILE_RANGE_WAIT_BEFORE |
			SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
	if (m->map)
		madvise((char *)m->map + r.at, r.length, MADV_DONTNEED);
	posix_fadvise64(m->fd, r.at, (off64_t)r.length, POSIX_FADV_DONTNEED);
}

/* A page that has once left the cache can only come back from the disk. */
static bool evict_each_page(const struct medium *m, struct range r)
{
	uint64_t staying = find_cached(m->fd, r);
	int i;

	for (i = 0; staying && i < EVICTIONS; i++) {
		/* A large folio goes only as a whole. */
		evict(m, widen(r, i < EVICTIONS / 2 ? (size_t)getpagesize() : FOLIO_MAX));
		staying &= find_cached(m->fd, r);
	}
	return !staying;
}

ssize_t medium_read(const struct medium *m, void *bytes, size_t length, off64_t at)
{
	const ssize_t n = medium_read_direct(m, bytes, length, at);
	const struct range r = { at, length };

	if (n != -EBUSY)
		return n;
	if (!has_disk(m->fd))
		posix_fadvise64(m->fd, at, (off64_t)length, POSIX_FADV_DONTNEED);
	else if (!evict_each_page(m, r))
		return -EBUSY;
	return read_range(m->fd, bytes, r);
}
