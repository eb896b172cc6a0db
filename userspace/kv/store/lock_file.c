// SPDX-License-Identifier: GPL-2.0
/* See lock_file.h. */
#undef _FORTIFY_SOURCE	/* its inline open() would hide the target of the alias below */
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lock_file.h"
#include "util/base.h"

#define LOCK_SIZE	(16 * KIB)	/* more than LMDB needs, so it does not extend the file */

static __thread struct {
	char *path;	/* NULL = this thread opens no environment */
	int fd;		/* -1 = there is none, or LMDB has taken it */
} lock;

/*
 * LMDB derives the name of the lock file from that of the store, and a link under that name would
 * mislead earlier releases after a crash. So this function stands between LMDB and the C library.
 * The labels keep both names independent of _FILE_OFFSET_BITS.
 */
#pragma GCC visibility push(default)
int open_or_take(const char *path, int flags, ...) __asm__("open");
int open_or_take64(const char *path, int flags, ...) __asm__("open64")
	__attribute__((alias("open")));
#pragma GCC visibility pop

int open_or_take(const char *path, int flags, ...)
{
	mode_t mode = 0;
	va_list rest;

	if (lock.path && lock.fd >= 0 && !strcmp(path, lock.path)) {
		const int fd = lock.fd;

		lock.fd = -1;
		return fd;
	}
	va_start(rest, flags);
	if (flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE)
		mode = va_arg(rest, mode_t);
	va_end(rest);
	return openat64(AT_FDCWD, path, flags, mode);
}

static void report_fallback(const char *why)
{
	static bool reported;

	if (!__atomic_exchange_n(&reported, true, __ATOMIC_RELAXED))
		say("cannot keep %s in memory: %s; a full disk may crash the server", lock.path,
		    why);
}

int lock_file_begin(const char *path)
{
	int rc;

	lock.path = text_of("%s-lock", path);
	lock.fd = memfd_create("lmdb-lock", MFD_CLOEXEC);
	if (lock.fd < 0) {
		report_fallback(strerror(errno));
		lock.fd = openat64(AT_FDCWD, lock.path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	}
	if (lock.fd < 0)
		return errno;
	rc = posix_fallocate(lock.fd, 0, LOCK_SIZE);
	if (rc) {
		close(lock.fd);
		lock.fd = -1;
	}
	return rc;
}

void lock_file_end(void)
{
	/* A lock file on the disk must not pass to a renamed store. */
	const bool was_on_disk = !unlink(lock.path);

	if (lock.fd >= 0 && was_on_disk)
		report_fallback("LMDB has opened it in an unknown way");
	if (lock.fd >= 0)
		close(lock.fd);
	free(lock.path);
	lock.path = NULL;
}
