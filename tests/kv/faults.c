// SPDX-License-Identifier: GPL-2.0
/*
 * Makes one call fail, by LD_PRELOAD. If $FAULTS/CALL is a link to the number of an error, the next
 * such call removes the link, and fails with that error. CALL is "write", "flush" or "root", for
 * the steps of a commit to store.mdb, or "rename", for a new file that takes this name.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static bool take_fault(const char *call)
{
	char link[PATH_MAX], number[16] = "";

	snprintf(link, sizeof(link), "%s/%s", getenv("FAULTS"), call);
	if (readlink(link, number, sizeof(number) - 1) < 0 || unlink(link))
		return false;
	errno = (int)strtol(number, NULL, 10);
	return true;
}

static bool fails(int fd, const char *call)
{
	char link[PATH_MAX], file[PATH_MAX] = "";

	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	if (readlink(link, file, sizeof(file) - 1) < 0 || strcmp(basename(file), "store.mdb"))
		return false;
	return take_fault(call);
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t at)
{
	if (fcntl(fd, F_GETFL) & O_DSYNC && fails(fd, "root"))
		return -1;
	return pwritev(fd, &(struct iovec){ (void *)bytes, length }, 1, at);
}

int fdatasync(int fd)
{
	return fails(fd, "flush") ? -1 : (int)syscall(SYS_fdatasync, fd);
}

int rename(const char *from, const char *to)
{
	if (!strcmp(basename(to), "store.mdb") && take_fault("rename"))
		return -1;
	return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

ssize_t writev(int fd, const struct iovec *parts, int count)
{
	return fails(fd, "write") ? -1 : syscall(SYS_writev, fd, parts, count);
}
