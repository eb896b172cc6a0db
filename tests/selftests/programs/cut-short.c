// SPDX-License-Identifier: GPL-2.0
/*
 * cut-short N COMMAND...: run the command, and kill it with SIGKILL when it begins its Nth fsync().
 * The status is that of the command, or 137.
 */
#include <err.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	struct __ptrace_syscall_info info;
	long left, passed = 0;
	int status;
	pid_t child;

	if (argc < 3)
		errx(1, "usage: cut-short N COMMAND...");
	left = atol(argv[1]);
	child = fork();
	if (!child) {
		ptrace(PTRACE_TRACEME, 0, 0L, 0L);
		execvp(argv[2], argv + 2);
		err(1, "cannot run %s", argv[2]);
	}
	if (child < 0 || waitpid(child, &status, 0) < 0 ||
	    ptrace(PTRACE_SETOPTIONS, child, 0L, (long)(PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL)))
		err(1, "cannot trace %s", argv[2]);
	while (WIFSTOPPED(status)) {
		ptrace(PTRACE_SYSCALL, child, 0L, passed);
		if (waitpid(child, &status, 0) < 0)
			err(1, "cannot wait for %s", argv[2]);
		passed = WSTOPSIG(status) == (SIGTRAP | 0x80) ? 0 : WSTOPSIG(status);
		if (!passed && ptrace(PTRACE_GET_SYSCALL_INFO, child, sizeof(info), &info) > 0 &&
		    info.op == PTRACE_SYSCALL_INFO_ENTRY && info.entry.nr == SYS_fsync && !--left)
			kill(child, SIGKILL);
	}
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
