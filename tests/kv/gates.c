// SPDX-License-Identifier: GPL-2.0
/*
 * Makes a disk hang, by LD_PRELOAD. A flush of the file NAME waits while $GATES/NAME exists, and
 * makes $GATES/NAME.reached.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static void pass_gate(int fd)
{
	char link[32], file[PATH_MAX] = "", gate[2 * PATH_MAX], reached[3 * PATH_MAX];

	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	if (getenv("GATES") && readlink(link, file, sizeof(file) - 1) > 0 && strchr(file, '/')) {
		snprintf(gate, sizeof(gate), "%s%s", getenv("GATES"), strrchr(file, '/'));
		snprintf(reached, sizeof(reached), "%s.reached", gate);
		for (; !access(gate, F_OK); usleep(20000))
			close(creat(reached, 0600));
	}
}

int fsync(int fd)
{
	pass_gate(fd);
	return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fd)
{
	pass_gate(fd);
	return (int)syscall(SYS_fdatasync, fd);
}

int sync_file_range(int fd, off64_t at, off64_t length, unsigned int flags)
{
	__typeof__(sync_file_range) *real = dlsym(RTLD_NEXT, __func__);

	if (flags & SYNC_FILE_RANGE_WAIT_BEFORE)
		pass_gate(fd);
	return real(fd, at, length, flags);
}
