// SPDX-License-Identifier: GPL-2.0
/*
 * A library for LD_PRELOAD that shows what a process can do. After SIGURG, the process tries some
 * calls on each file in $REACH, and prints a line "reach PID: WORD..." with those that succeed. A
 * process of the helper also does so at its end. No call changes the contents of a file.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static char said[4096];

static void say(long result, const char *what, const char *path)
{
	const size_t used = strlen(said);

	if (result >= 0)
		snprintf(said + used, sizeof(said) - used, " %s-%s", what, basename(path));
}

static int opens(const char *path, int flags)
{
	const int fd = open(path, flags, 0600);

	return fd < 0 ? fd : close(fd);
}

static void try_file(const char *path)
{
	struct stat file;
	char beside[512];

	say(opens(path, O_RDONLY), "read", path);
	say(opens(path, O_WRONLY), "write", path);
	say(opens(path, O_ACCMODE), "open", path);
	snprintf(beside, sizeof(beside), "%s.beside", path);
	say(opens(beside, O_WRONLY | O_CREAT) ? : unlink(beside), "beside", path);
	if (stat(path, &file))
		return;
	say(truncate(path, file.st_size), "truncate", path);
	say(chmod(path, file.st_mode), "chmod", path);
	say(chown(path, file.st_uid, file.st_gid), "chown", path);
	say(utimensat(AT_FDCWD, path, NULL, 0), "touch", path);
}

static void try_all(int number)
{
	const int error = errno;
	char paths[1024], *rest = paths, *path;
	int fd;

	(void)number;
	*said = '\0';
	snprintf(paths, sizeof(paths), "%s", getenv("REACH"));
	while ((path = strsep(&rest, " ")))
		try_file(path);
	fd = socket(AF_UNIX, SOCK_STREAM, 0);
	say(fd < 0 ? fd : close(fd), "unix", "socket");
	syscall(SYS_openat2, AT_FDCWD, NULL, NULL, 0);
	say(errno == ENOSYS ? -1 : 0, "new", "calls");
	dprintf(STDERR_FILENO, "reach %d:%s\n", getpid(), said);
	errno = error;
}

void _exit(int status)
{
	char name[16] = "";

	prctl(PR_GET_NAME, name);
	if (!strcmp(name, "paxos-snapshot"))
		try_all(0);
	for (;;)
		syscall(SYS_exit_group, status);
}

static void __attribute__((constructor)) await_signal(void)
{
	signal(SIGURG, try_all);
}
