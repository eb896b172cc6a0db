// SPDX-License-Identifier: GPL-2.0
/*
 * The guard is a child process of "lock run", and the parent of the user's command. The guard ends
 * the command and all of the command's descendants when the lock is about to expire, or when
 * "lock run" has ended. This works even while "lock run" is stopped by a signal. If the guard is
 * killed, "lock run" ends the command itself.
 *
 * Both the guard and "lock run" are subreapers, which means that they adopt their orphaned
 * descendants. So a daemon cannot escape them by a double fork.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lock.h"
#include "netlink/nl.h"
#include "util/resident.h"

#define GUARD_NAME	"paxos-guard"

/**
 * struct guard_order - a message from "lock run"
 * @until: time at which the lock expires, see nl_uptime(); 0 = the lock is lost
 * @terminate: nonzero if the guard should send SIGTERM to the command
 */
struct guard_order {
	uint64_t until;
	uint64_t terminate;
};

/**
 * struct watch - the state of the guard
 * @fds: the socket to "lock run", a signalfd for SIGCHLD, and a timer
 * @command: the command's process
 * @order: the latest message from "lock run", not counting those that watch_read_orders() ignored
 * @ttl: time to live of the lock in ms
 * @late: true if the guard has sent SIGTERM to the command because the lock was not renewed
 */
struct watch {
	struct pollfd fds[3];
	pid_t command;
	struct guard_order order;
	uint32_t ttl;
	bool late;
};

/*
 * Kill all descendants of a process. Kill a parent before its children, so that the parent cannot
 * start new children in the meantime.
 */
static void kill_below(pid_t pid, unsigned int depth)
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
		while (children && fscanf(children, "%d", &child) == 1) {
			kill(child, SIGKILL);
			/* Deeper processes become orphans, and a later call finds them. */
			if (depth < 32)
				kill_below(child, depth + 1);
		}
		if (children)
			fclose(children);
	}
	if (tasks)
		closedir(tasks);
}

/* Returns when this process has no descendant any more. */
static void kill_descendants(void)
{
	pid_t ended;

	do {
		kill_below(getpid(), 0);
		while ((ended = waitpid(-1, NULL, WNOHANG | __WALL)) > 0)
			continue;
	} while (!ended && poll(NULL, 0, 1) <= 0);
}

/*
 * Make the kernel kill this process when the guard ends. PR_SET_PDEATHSIG would be lost at a change
 * of the uid. After the exec, only the guard has the pipe @tie open. Whichever end is closed first,
 * the other end sends its signal, with the rights that this process has now.
 */
static int tie_to_guard(const int tie[2])
{
	int i;

	for (i = 0; i < 2; i++)
		if (fcntl(tie[i], F_SETOWN, getpid()) || fcntl(tie[i], F_SETSIG, SIGKILL) ||
		    fcntl(tie[i], F_SETFL, O_ASYNC))
			return -1;
	return 0;
}

static void run_command(char **argv, const sigset_t *mask, const int tie[2])
{
	int status;

	if (tie_to_guard(tie))
		_exit(fail("cannot start the command: %s", strerror(errno)));
	signal(SIGINT, SIG_DFL);
	signal(SIGTERM, SIG_DFL);
	signal(SIGPIPE, SIG_DFL);
	sigprocmask(SIG_SETMASK, mask, NULL);
	execvp(*argv, argv);
	/* Use the same exit statuses as a shell that cannot run a command. */
	status = errno == ENOENT ? 127 : 126;
	fail("cannot run \"%s\": %s", *argv, strerror(errno));
	_exit(status);
}

/*
 * A signal for "lock run" may be sent to its whole process group, or to all processes with its
 * name. Such a signal must not reach the guard, so give the guard its own session and its own name.
 *
 * A process group in the same session would not do. The command's group may be an orphaned one,
 * as under cron. It would stop being one, and be orphaned anew when the command ends. If one of its
 * processes is stopped then, the kernel sends SIGHUP to all of them, including the calling script.
 */
static void guard_step_aside(void)
{
	FILE *line = fopen("/proc/self/cmdline", "re");
	size_t length = 0;

	setsid();
	resident_avoid_oom_killer();
	prctl(PR_SET_NAME, GUARD_NAME);
	while (line && getc(line) != EOF)
		length++;
	if (line)
		fclose(line);
	if (length > sizeof(GUARD_NAME)) {
		memset(program_invocation_name, 0, length);
		memcpy(program_invocation_name, GUARD_NAME, sizeof(GUARD_NAME));
	}
	/*
	 * Use real-time priority, so that a busy host does not delay the guard. Setting this
	 * priority needs CAP_SYS_NICE.
	 */
	sched_setscheduler(0, SCHED_RR, &(struct sched_param){ .sched_priority = 1 });
}

/*
 * Read the messages from "lock run". If the lock is not renewed in time, the guard sends SIGTERM to
 * the command. After that, ignore renewals, because they must not give the command more time.
 */
static void watch_read_orders(struct watch *w)
{
	struct guard_order order;
	ssize_t length;

	while ((length = recv(w->fds[0].fd, &order, sizeof(order), MSG_DONTWAIT)) > 0) {
		if (order.terminate && !w->order.terminate && !w->late)
			kill(w->command, SIGTERM);
		if (!w->late || !order.until)
			w->order = order;
	}
	if (!length || errno != EAGAIN)
		w->order.until = 0;
}

/* Returns the exit status of the command, or -1 while it runs. Also reaps orphans. */
static int watch_reap(struct watch *w)
{
	struct signalfd_siginfo info;
	int status;
	pid_t pid;

	(void)!read(w->fds[1].fd, &info, sizeof(info));
	while ((pid = waitpid(-1, &status, WNOHANG | __WALL)) > 0)
		if (pid == w->command)
			return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	return -1;
}

/* Returns the exit status of the command, or GUARD_LOST. */
static int watch_command(struct watch *w)
{
	struct itimerspec timer = { .it_value = { 0, 0 } };
	uint64_t now, at;
	int status;

	for (;;) {
		watch_read_orders(w);
		now = nl_uptime();
		if (now + w->ttl / 10 >= w->order.until)
			return GUARD_LOST;
		status = watch_reap(w);
		if (status >= 0)
			return w->late ? GUARD_LOST : status;
		if (!w->late && now + w->ttl / 4 >= w->order.until) {
			kill(w->command, SIGTERM);
			w->late = true;
		}
		at = w->order.until - w->ttl / (w->late ? 10 : 4);
		timer.it_value.tv_sec = (time_t)(at / 1000);
		timer.it_value.tv_nsec = (long)(at % 1000) * 1000000;
		timerfd_settime(w->fds[2].fd, TFD_TIMER_ABSTIME, &timer, NULL);
		poll(w->fds, ARRAY_SIZE(w->fds), -1);
	}
}

static int guard_main(int fd, char **argv, uint64_t until, uint32_t ttl)
{
	struct watch w = { .order.until = until, .ttl = ttl };
	sigset_t signals, mask;
	int status, tie[2];

	sigfillset(&signals);
	sigprocmask(SIG_SETMASK, &signals, &mask);
	sigemptyset(&signals);
	sigaddset(&signals, SIGCHLD);
	w.fds[0] = (struct pollfd){ fd, POLLIN };
	w.fds[1] = (struct pollfd){ signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC), POLLIN };
	w.fds[2] = (struct pollfd){ timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC), POLLIN };
	resident_lock_memory();
	/*
	 * A signal may have stopped "lock run" after it got the lock. Do not start the command if
	 * the lock is about to expire.
	 */
	if (nl_uptime() + ttl / 4 >= until)
		return GUARD_LOST;
	if (w.fds[1].fd < 0 || w.fds[2].fd < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) ||
	    pipe2(tie, O_CLOEXEC))
		w.command = -1;
	else
		w.command = fork();
	if (w.command < 0)
		return fail("cannot start the command: %s", strerror(errno));
	if (!w.command)
		run_command(argv, &mask, tie);
	guard_step_aside();
	status = watch_command(&w);
	kill_descendants();
	return status;
}

/**
 * guard_check - make sure that a guard can find the processes of a command
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int guard_check(void)
{
	char path[64], self[16] = "";

	snprintf(path, sizeof(path), "/proc/self/task/%d/children", getpid());
	if (readlink("/proc/self", self, sizeof(self) - 1) < 0 || atoi(self) != getpid() ||
	    access(path, R_OK))
		return fail("cannot watch a command: /proc must be mounted for this PID namespace, and the kernel needs CONFIG_PROC_CHILDREN");
	return EXIT_DONE;
}

/**
 * guard_start - start a command below a guard
 * @g: set to the guard
 * @argv: the command
 * @until: time at which the lock expires, see nl_uptime()
 * @ttl: time to live of the lock in ms
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int guard_start(struct guard *g, char **argv, uint64_t until, uint32_t ttl)
{
	int fds[2], status;

	/*
	 * This process may have inherited SIG_IGN for SIGCHLD. The kernel would then reap the
	 * children of this process at once, and their exit statuses would be lost.
	 */
	signal(SIGCHLD, SIG_DFL);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) ||
	    socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds))
		return fail("cannot start the command: %s", strerror(errno));
	*g = (struct guard){ .pid = fork(), .fd = fds[0], .until = until };
	if (!g->pid) {
		close(fds[0]);
		status = guard_main(fds[1], argv, until, ttl);
		send(fds[1], &status, sizeof(status), MSG_NOSIGNAL);
		_exit(EXIT_DONE);
	}
	status = g->pid < 0 ? fail("cannot start the command: %s", strerror(errno)) : EXIT_DONE;
	close(fds[1]);
	if (status)
		close(fds[0]);
	return status;
}

/**
 * guard_tell - give the guard the present state of the lock
 * @g: the guard
 * @until: as in guard_start(), 0 = kill the command now
 * @terminate: true if the guard should send SIGTERM to the command
 */
void guard_tell(struct guard *g, uint64_t until, bool terminate)
{
	const struct guard_order order = { until, terminate };

	if (until == g->until && terminate == g->terminate)
		return;
	kill(g->pid, SIGCONT);
	if (send(g->fd, &order, sizeof(order), MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
		return;
	g->until = until;
	g->terminate = terminate;
}

/**
 * guard_finish - wait until no process of the command is left
 * @g: the guard, whose descriptor is readable
 *
 * Return: the exit status of the command, or GUARD_LOST.
 */
int guard_finish(struct guard *g)
{
	ssize_t length;
	int status;

	/* The first recv() fails with ECONNRESET if the guard ended with a message unread. */
	do
		length = recv(g->fd, &status, sizeof(status), 0);
	while (length < 0 && (errno == ECONNRESET || errno == EINTR));
	close(g->fd);
	if (length == sizeof(status)) {
		TEMP_FAILURE_RETRY(waitpid(g->pid, NULL, 0));
		return status;
	}
	kill_descendants();
	fail("the process " GUARD_NAME " was killed, so the command is killed too");
	return 128 + SIGKILL;
}
