// SPDX-License-Identifier: GPL-2.0
/*
 * The guard is a child process of the tool, and the parent of the user's command. It passes the
 * tool's signals on, and ends the job at the times that schedule.c gives. It kills the job at once
 * if the tool dies. All of this works even while the tool is stopped by a signal. If the guard is
 * killed, the tool kills the job.
 *
 * The guard's second child is the witness, which only reports the signals that it gets (forward.c).
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "guard.h"
#include "job.h"
#include "netlink/nl.h"
#include "forward.h"
#include "util/paxosctl.h"
#include "util/resident.h"

#define WITNESS_NAME	"paxos-witness"
#define SIG_WITNESS	SIGRTMIN	/* its value is a signal that the witness got */
#define SIGNALS		32		/* the tool passes no real-time signal on */
#define TIMER_REPEAT_NS	10000000

/**
 * struct guard - the state of the guard
 * @tool: the socket to the tool
 * @signals: a signalfd
 * @timer: sends SIGCONT when a step is due, so it also wakes a guard that was stopped
 * @group: the process group of the tool
 * @command: the command's process
 * @status: its status from waitpid(), once it has ended
 * @witness: the witness, 0 = it was killed
 * @schedule: decides when the job gets SIGTERM and SIGKILL
 * @forwards: the signals that wait to be passed on, by their numbers
 * @at_stop: the processes that the job had when the first SIGTERM was passed on
 * @terminated: the processes that got SIGTERM, from the guard or from elsewhere
 * @killed: the processes for which SIGKILL has been due
 */
struct guard {
	int tool;
	int signals;
	timer_t timer;
	pid_t group;
	pid_t command;
	int status;
	pid_t witness;
	struct schedule schedule;
	struct forward forwards[SIGNALS];
	struct pids at_stop;
	struct pids terminated;
	enum job_scope killed;
};

static void guard_report(const struct guard *g, enum guard_news news, int value)
{
	const struct guard_report report = { .news = news, .value = value };

	send(g->tool, &report, sizeof(report), MSG_DONTWAIT | MSG_NOSIGNAL);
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

static void run_command(const struct guard_task *task, const int tie[2])
{
	int status;

	if (tie_to_guard(tie) || job_confine())
		_exit(fail("cannot start the command: %s", strerror(errno)));
	sigprocmask(SIG_SETMASK, &task->mask, NULL);
	execvp(*task->argv, task->argv);
	/* Use the same exit statuses as a shell that cannot run a command. */
	status = errno == ENOENT ? 127 : 126;
	fail("cannot run \"%s\": %s", *task->argv, strerror(errno));
	_exit(status);
}

/* A signal for all processes with the tool's name or arguments must not reach this process. */
static void take_name(const char *name)
{
	FILE *line = fopen("/proc/self/cmdline", "re");
	size_t length = 0;

	prctl(PR_SET_NAME, name);
	while (line && getc(line) != EOF)
		length++;
	if (line)
		fclose(line);
	if (length > strlen(name) + 1) {
		memset(program_invocation_name, 0, length);
		memcpy(program_invocation_name, name, strlen(name));
	}
}

static void run_witness(const struct guard *g, pid_t guard, const sigset_t *forwarded,
			const int tie[2])
{
	close(tie[0]);
	close(tie[1]);
	close(g->tool);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	take_name(WITNESS_NAME);
	while (getppid() == guard) {
		const int number = sigwaitinfo(forwarded, NULL);

		if (number > 0)
			sigqueue(guard, SIG_WITNESS, (union sigval){ .sival_int = number });
	}
	_exit(EXIT_DONE);
}

/*
 * A SIGKILL or SIGSTOP for the tool's process group must not reach the guard, so give the guard its
 * own session.
 *
 * A process group in the same session would not do. The command's group may be an orphaned one,
 * as under cron. It would stop being one, and be orphaned anew when the command ends. If one of its
 * processes is stopped then, the kernel sends SIGHUP to all of them, including the calling script.
 */
static void guard_step_aside(void)
{
	setsid();
	resident_avoid_oom_killer();
	take_name(GUARD_NAME);
	/*
	 * Use real-time priority, so that a busy host does not delay the guard. Setting this
	 * priority needs CAP_SYS_NICE.
	 */
	sched_setscheduler(0, SCHED_RR, &(struct sched_param){ .sched_priority = 1 });
}

/* The timer repeats, in case the guard is stopped again before it has set the next time. */
static void guard_set_timer(const struct guard *g, uint64_t at)
{
	const struct itimerspec time = {
		.it_value.tv_sec = (time_t)(at / 1000),
		.it_value.tv_nsec = (long)(at % 1000) * 1000000,
		.it_interval.tv_nsec = TIMER_REPEAT_NS,
	};

	timer_settime(g->timer, TIMER_ABSTIME, &time, NULL);
}

/* Returns 0, or -1 with errno. */
static int guard_start_job(struct guard *g, const struct guard_task *task)
{
	struct sigevent wake = { .sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGCONT };
	const pid_t guard = getpid();
	sigset_t signals = task->forwarded;
	int tie[2];

	sigaddset(&signals, SIGCHLD);
	sigaddset(&signals, SIGCONT);
	sigaddset(&signals, SIG_WITNESS);
	g->signals = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
	if (g->signals < 0 || timer_create(CLOCK_BOOTTIME, &wake, &g->timer) ||
	    prctl(PR_SET_CHILD_SUBREAPER, 1) || pipe2(tie, O_CLOEXEC))
		return -1;
	guard_set_timer(g, task->until - task->ttl / 4);
	g->command = fork();
	if (g->command < 0)
		return -1;
	if (!g->command)
		run_command(task, tie);
	/* The witness starts last, so that the command gets each signal that the witness gets. */
	g->witness = fork();
	if (g->witness < 0)
		return -1;
	if (!g->witness)
		run_witness(g, guard, &task->forwarded, tie);
	guard_step_aside();
	return 0;
}

static void guard_read_orders(struct guard *g)
{
	struct guard_order order;
	ssize_t length;

	while ((length = recv(g->tool, &order, sizeof(order), MSG_DONTWAIT)) > 0) {
		schedule_renew(&g->schedule, order.until);
		if (order.signal && order.signal < SIGNALS)
			forward_request(&g->forwards[order.signal], nl_uptime());
	}
	if (!length || errno != EAGAIN)
		schedule_renew(&g->schedule, 0);
}

/* Returns 0 if the parent is outside this PID namespace, or hidden from this user. */
static pid_t parent_of(pid_t pid)
{
	char path[32], line[128];
	pid_t parent = 0;
	FILE *status;

	snprintf(path, sizeof(path), "/proc/%d/status", pid);
	status = fopen(path, "re");
	if (!status)
		return 0;
	while (fgets(line, sizeof(line), status) && sscanf(line, "PPid: %d", &parent) != 1)
		continue;
	fclose(status);
	return parent;
}

/* A sender outside this PID namespace has the number 0, and counts like init. */
static bool is_ancestor(pid_t sender)
{
	pid_t pid = getppid();

	if (sender <= 1)
		return true;
	while (pid && pid != sender)
		pid = parent_of(pid);
	return pid == sender;
}

static void guard_read_signals(struct guard *g)
{
	struct signalfd_siginfo info;

	while (read(g->signals, &info, sizeof(info)) > 0) {
		const pid_t sender = (pid_t)info.ssi_pid;

		if (info.ssi_signo == SIGCHLD || info.ssi_signo == SIGCONT)
			continue;
		if (info.ssi_signo < SIGNALS) {
			g->forwards[info.ssi_signo].guard_at = nl_uptime();
			g->forwards[info.ssi_signo].from_supervisor = is_ancestor(sender);
		} else if (sender == g->witness && (uint32_t)info.ssi_int < SIGNALS) {
			g->forwards[info.ssi_int].witness_at = nl_uptime();
		}
	}
}

static void guard_reap(struct guard *g)
{
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG | __WALL)) > 0) {
		if (pid == g->witness)
			g->witness = 0;
		if (pid == g->command && !g->schedule.ended_at) {
			g->status = status;
			schedule_end(&g->schedule, nl_uptime(), WIFEXITED(status));
		}
	}
}

/* Pass a signal of the tool on to the command or, once that has ended, to the rest of the job. */
static void guard_forward(struct guard *g, int number)
{
	const enum forward_reach reach = forward_take(&g->forwards[number]);
	const bool is_first_stop = number == SIGTERM && !g->schedule.stopped_at;
	struct pids job __attribute__((cleanup(pids_free))) = job_list(JOB_ALL, g->witness);

	for (size_t i = 0; i < job.count; i++) {
		const pid_t pid = job.at[i];
		const bool has_it = reach == REACH_ALL ||
				    (reach == REACH_GROUP && getpgid(pid) == g->group);
		const bool is_target = pid == g->command || g->schedule.ended_at;

		if (is_target && !has_it)
			kill(pid, number);
		if (number == SIGTERM && (is_target || has_it))
			pids_add(&g->terminated, pid);
		if (is_first_stop)
			pids_add(&g->at_stop, pid);
	}
	if (is_first_stop)
		g->schedule.stopped_at = nl_uptime();
}

/* Pass on the signals that are due. Returns the time at which the next one is due. */
static uint64_t guard_forward_all(struct guard *g)
{
	uint64_t next = UINT64_MAX;

	for (int number = 1; number < SIGNALS; number++) {
		if (nl_uptime() >= forward_due(&g->forwards[number]))
			guard_forward(g, number);
		next = MIN(next, forward_due(&g->forwards[number]));
	}
	return next;
}

/*
 * Send SIGTERM to each process in @scope that has not got it yet, and that is in @only unless that
 * is NULL. All are listed first, so that the programs which they start for their cleanup get none.
 */
static void guard_terminate(struct guard *g, enum job_scope scope, const struct pids *only)
{
	struct pids job __attribute__((cleanup(pids_free))) = job_list(scope, g->witness);
	int count = 0;

	for (size_t i = 0; i < job.count; i++) {
		const pid_t pid = job.at[i];

		if (pids_has(&g->terminated, pid) || (only && !pids_has(only, pid)))
			continue;
		pids_add(&g->terminated, pid);
		count += !kill(pid, SIGTERM);
		/* A stopped process cannot handle the signal. */
		kill(pid, SIGCONT);
	}
	if (count && !g->schedule.late && !g->schedule.stopped_at)
		guard_report(g, GUARD_TERMINATES, count);
}

static void guard_kill(struct guard *g, enum job_scope scope)
{
	struct pids job __attribute__((cleanup(pids_free))) = job_list(scope, g->witness);

	for (size_t i = 0; i < job.count; i++)
		kill(job.at[i], SIGKILL);
	if (job.count && scope > g->killed)
		guard_report(g, GUARD_KILLS, (int)job.count);
	g->killed = scope;
}

/* Returns GUARD_ENDED or GUARD_LOST. Processes may be left, which the caller has to kill. */
static enum guard_news guard_watch(struct guard *g)
{
	struct pollfd fds[] = {
		{ .fd = g->tool, .events = POLLIN },
		{ .fd = g->signals, .events = POLLIN },
	};

	for (;;) {
		const bool was_late = g->schedule.late;
		struct schedule_step step;
		uint64_t forward_at;

		guard_read_orders(g);
		guard_read_signals(g);
		guard_reap(g);
		forward_at = guard_forward_all(g);
		step = schedule_step(&g->schedule, nl_uptime());
		if (step.lost)
			return GUARD_LOST;
		if (g->schedule.ended_at && job_is_empty(g->witness))
			return was_late ? GUARD_LOST : GUARD_ENDED;
		if (step.spread_stop)
			guard_terminate(g, JOB_ALL, &g->at_stop);
		if (step.terminate)
			guard_terminate(g, step.terminate, NULL);
		if (step.kill)
			guard_kill(g, step.kill);
		if (step.kill == JOB_ALL)
			return was_late ? GUARD_LOST : GUARD_ENDED;
		guard_set_timer(g, MIN(step.wake, forward_at));
		poll(fds, ARRAY_SIZE(fds), -1);
	}
}

static void guard_refused_cb(pid_t pid, void *g)
{
	guard_report(g, GUARD_CANNOT_KILL, pid);
}

/**
 * guard_run - be the guard, in a new child process of the tool
 * @fd: the socket to the tool
 * @task: the command and its lock
 */
void guard_run(int fd, const struct guard_task *task)
{
	struct guard g = {
		.tool = fd,
		.group = getpgrp(),
		.schedule = { .ttl = task->ttl, .until = task->until },
	};
	enum guard_news news;
	sigset_t all;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	resident_lock_memory();
	/*
	 * A signal may have stopped the tool after it got the lock. Do not start the command if the
	 * lock is about to expire.
	 */
	if (nl_uptime() + task->ttl / 4 >= task->until) {
		news = GUARD_LOST;
	} else if (guard_start_job(&g, task)) {
		news = GUARD_FAILED;
		g.status = errno;
	} else {
		news = guard_watch(&g);
	}
	job_kill(guard_refused_cb, &g);
	guard_report(&g, news, g.status);
	_exit(EXIT_DONE);
}
