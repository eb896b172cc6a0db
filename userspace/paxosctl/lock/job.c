// SPDX-License-Identifier: GPL-2.0
/*
 * Find and kill the processes of a job. They are the descendants of the calling process, which is
 * a subreaper: it adopts its orphaned descendants. So a daemon cannot escape by a double fork.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "job.h"
#include "util/paxosctl.h"

/* Deeper processes become orphans when their ancestors are killed, and a later walk finds them. */
#define DEPTH_MAX	32

struct listing {
	enum job_scope scope;
	pid_t except;
	struct pids found;
};

bool pids_has(const struct pids *set, pid_t pid)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->at[i] == pid)
			return true;
	return false;
}

/* Without memory, the process is left out. job_kill() needs no set, so it still finds it. */
void pids_add(struct pids *set, pid_t pid)
{
	pid_t *at;

	if (pids_has(set, pid))
		return;
	at = reallocarray(set->at, set->count + 1, sizeof(*at));
	if (!at)
		return;
	at[set->count++] = pid;
	set->at = at;
}

void pids_free(struct pids *set)
{
	free(set->at);
	*set = (struct pids){ .at = NULL };
}

/**
 * job_check - make sure that the processes of a job can be found
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int job_check(void)
{
	char path[64], self[16] = "";

	snprintf(path, sizeof(path), "/proc/self/task/%d/children", getpid());
	if (readlink("/proc/self", self, sizeof(self) - 1) < 0 || atoi(self) != getpid() ||
	    access(path, R_OK))
		return fail("cannot watch a command: /proc must be mounted for this PID namespace, and the kernel needs CONFIG_PROC_CHILDREN");
	return EXIT_DONE;
}

/**
 * job_confine - keep this process and its descendants within reach of its parent's signals
 *
 * Without CAP_KILL, a process may signal only processes of its own user. So the job must not become
 * another user, neither through a set-user-ID program such as sudo, nor with CAP_SETUID. With
 * no_new_privs, not even root regains that capability at an exec.
 *
 * Return: 0, or -1 with errno.
 */
int job_confine(void)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
	struct __user_cap_data_struct *with_setuid = &sets[CAP_TO_INDEX(CAP_SETUID)];

	if (syscall(SYS_capget, &header, sets))
		return -1;
	if (sets[CAP_TO_INDEX(CAP_KILL)].effective & CAP_TO_MASK(CAP_KILL))
		return 0;
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
		return -1;
	/* A unit's filter of system calls may forbid capset(), so call it only if necessary. */
	if (!(with_setuid->permitted & CAP_TO_MASK(CAP_SETUID)))
		return 0;
	with_setuid->effective &= ~CAP_TO_MASK(CAP_SETUID);
	with_setuid->permitted &= ~CAP_TO_MASK(CAP_SETUID);
	with_setuid->inheritable &= ~CAP_TO_MASK(CAP_SETUID);
	return (int)syscall(SYS_capset, &header, sets);
}

/* Visit each child of @pid, and then the child's descendants if @visit has returned true. */
static void walk(pid_t pid, unsigned int depth, bool (*visit)(pid_t pid, void *data), void *data)
{
	struct dirent *task;
	char path[320];
	FILE *children;
	DIR *tasks;
	int child;

	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	tasks = opendir(path);
	while (tasks && (task = readdir(tasks))) {
		snprintf(path, sizeof(path), "/proc/%d/task/%s/children", pid, task->d_name);
		children = *task->d_name == '.' ? NULL : fopen(path, "re");
		while (children && fscanf(children, "%d", &child) == 1)
			if (visit(child, data) && depth < DEPTH_MAX)
				walk(child, depth + 1, visit, data);
		if (children)
			fclose(children);
	}
	if (tasks)
		closedir(tasks);
}

/*
 * Get the inode of the pipe or FIFO that is a process's standard input, 0 = none. Without
 * AT_STATX_DONT_SYNC, this would hang on a file of an unreachable NFS server.
 */
static unsigned long long input_pipe(pid_t pid)
{
	struct statx input;
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/fd/0", pid);
	if (statx(AT_FDCWD, path, AT_STATX_DONT_SYNC, STATX_TYPE | STATX_INO, &input))
		return 0;
	return S_ISFIFO(input.stx_mode) ? input.stx_ino : 0;
}

static bool is_filter(pid_t pid)
{
	const unsigned long long inode = input_pipe(pid);

	return inode && inode != input_pipe(getpid());
}

static bool list_cb(pid_t pid, void *data)
{
	struct listing *l = data;

	if (pid == l->except || (l->scope == JOB_WORKERS && is_filter(pid)))
		return false;
	pids_add(&l->found, pid);
	return true;
}

/* Get the processes in @scope, without the child @except. The caller frees the set. */
struct pids job_list(enum job_scope scope, pid_t except)
{
	struct listing l = { .scope = scope, .except = except };

	/* The first walk misses a process whose parent exits meanwhile. */
	walk(getpid(), 0, list_cb, &l);
	walk(getpid(), 0, list_cb, &l);
	return l.found;
}

static bool count_cb(pid_t pid, void *data)
{
	struct listing *l = data;

	l->found.count += pid != l->except;
	return false;
}

/* Returns true if this process has no child but @except. */
bool job_is_empty(pid_t except)
{
	struct listing l = { .except = except };

	walk(getpid(), 0, count_cb, &l);
	return !l.found.count;
}

static bool kill_cb(pid_t pid, void *data)
{
	pid_t *survivor = data;

	if (kill(pid, SIGKILL) && errno != ESRCH)
		*survivor = pid;
	return true;
}

/**
 * job_kill - kill all descendants, and wait until none is left
 * @refused: is called once if the kernel refuses to kill a process, as a security module may
 * @data: passed to @refused
 *
 * A parent is killed before its children, so that it cannot start new children in the meantime.
 */
void job_kill(void (*refused)(pid_t pid, void *data), void *data)
{
	bool reported = false;

	for (;;) {
		pid_t survivor = 0, ended;

		walk(getpid(), 0, kill_cb, &survivor);
		while ((ended = waitpid(-1, NULL, WNOHANG | __WALL)) > 0)
			continue;
		if (ended)
			return;
		if (survivor && !reported) {
			refused(survivor, data);
			reported = true;
		}
		poll(NULL, 0, survivor ? SCHEDULE_REPEAT : 1);
	}
}
