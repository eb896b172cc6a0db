// SPDX-License-Identifier: GPL-2.0
/*
 * Runs a program of the system, such as modprobe, without a shell.
 */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include "paxosctl.h"

/* The PATH of an ordinary user lacks modprobe. */
#define SYSTEM_PATH	"/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

static void __attribute__((noreturn)) program_exec(const char * const *argv, int stream, int out)
{
	const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	sigset_t none;
	int fd;

	/* A Ctrl-C at the terminal must not end the program halfway. */
	setsid();
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	for (fd = 0; fd <= 2; fd++)
		dup2(fd == stream ? out : null, fd);
	if (!setenv("PATH", SYSTEM_PATH, 1) && !setenv("LC_ALL", "C", 1))
		execvp(*argv, (char * const *)argv);
	dprintf(out, "cannot run %s: %s", *argv, strerror(errno));
	_exit(127);
}

/* The mount must not propagate to the host. After a failure, the directory stays visible. */
static void hide_directory(const char *path)
{
	if (!unshare(CLONE_NEWNS) && !mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL))
		mount("none", path, "tmpfs", MS_RDONLY, NULL);
}

/* Read to the end even if @said is full, so that the program can finish. */
static void program_read(int fd, char said[SAID_MAX])
{
	size_t used = 0;
	char rest[256];
	ssize_t n;

	do {
		const size_t room = SAID_MAX - 1 - used;

		n = room ? read(fd, said + used, room) : read(fd, rest, sizeof(rest));
		if (n > 0 && room)
			used += (size_t)n;
	} while (n > 0 || (n < 0 && errno == EINTR));
	while (used && said[used - 1] == '\n')
		used--;
	said[used] = '\0';
}

/**
 * program_run_hiding - run a program, and wait for its end
 * @hidden: a directory that is empty for the program, if this process may mount; NULL = none
 * @argv: its name and arguments; the last entry is NULL
 * @stream: STDOUT_FILENO or STDERR_FILENO; the other one is discarded
 * @said: set to the text that the program wrote to @stream, or to the reason why it did not start
 *
 * Return: true if the program has ended with status 0.
 */
bool program_run_hiding(const char *hidden, const char * const *argv, int stream,
			char said[SAID_MAX])
{
	int ends[2], status = -1;
	pid_t pid;

	/* If the parent of this process ignored SIGCHLD, waitpid() would get no status. */
	signal(SIGCHLD, SIG_DFL);
	if (pipe2(ends, O_CLOEXEC)) {
		snprintf(said, SAID_MAX, "cannot run %s: %s", *argv, strerror(errno));
		return false;
	}
	pid = fork();
	if (!pid) {
		if (hidden)
			hide_directory(hidden);
		program_exec(argv, stream, ends[1]);
	}
	if (pid < 0)
		dprintf(ends[1], "cannot run %s: %s", *argv, strerror(errno));
	close(ends[1]);
	program_read(ends[0], said);
	close(ends[0]);
	while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
		continue;
	return !status;
}

bool program_run(const char * const *argv, int stream, char said[SAID_MAX])
{
	return program_run_hiding(NULL, argv, stream, said);
}
