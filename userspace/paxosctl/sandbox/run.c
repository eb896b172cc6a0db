// SPDX-License-Identifier: GPL-2.0
/*
 * The processes of a sandbox. The first only waits, and passes signals on. Its child, the keeper,
 * runs the nodes, and is the parent of the command and of each node's service. The keeper has a
 * process group of its own, and each of the two clears the sandbox away if the other is killed.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helper/run.h"
#include "netlink/access.h"
#include "sandbox.h"
#include "service/service.h"

#define START_MS	30000	/* longest wait for the nodes and their services */

/**
 * struct keeper - the state of that process
 * @s: the arguments
 * @parent: the first process
 * @mask: the signal mask with which the tool was started
 * @command: the process of the command
 * @gate: a byte in this pipe lets the command begin; -1 after that
 * @followers: likewise for the services after the first. Candidates that began together would duel.
 */
struct keeper {
	const struct sandbox *s;
	pid_t parent;
	sigset_t mask;
	pid_t command;
	int gate;
	int followers;
};

static void fill_signals(sigset_t *set)
{
	static const int all[] = { SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2 };
	size_t i;

	sigemptyset(set);
	for (i = 0; i < ARRAY_SIZE(all); i++)
		sigaddset(set, all[i]);
}

static int exit_code(int status)
{
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

static int fail_process(void)
{
	return fail("cannot start the sandbox: %s", strerror(errno));
}

/* Like fork(), but the child goes on only when it gets a byte through the pipe @gate. */
static pid_t fork_gated(const struct keeper *k, const int gate[2])
{
	const pid_t pid = fork();

	if (pid)
		return pid;
	close(gate[1]);
	if (read(gate[0], &(char){ 0 }, 1) != 1)
		_exit(EXIT_USAGE);
	close(gate[0]);
	sigprocmask(SIG_SETMASK, &k->mask, NULL);
	return 0;
}

/* Let all children behind the gate go on, unless that was done. */
static void gate_open(int *gate)
{
	static const char bytes[SANDBOX_NODES_MAX];

	if (*gate < 0)
		return;
	(void)!write(*gate, bytes, sizeof(bytes));
	close(*gate);
	*gate = -1;
}

static int command_run(const struct sandbox *s)
{
	int error;

	enclose_enter(s, 0);
	execvp(*s->command, s->command);
	error = errno;
	fail("cannot run \"%s\": %s", *s->command, strerror(error));
	return error == ENOENT ? 127 : 126;
}

static int service_run(struct ctl *ctl, const struct keeper *k, uint32_t node)
{
	const struct service_options options = {
		.priority = PAXOSNL_PRIORITY_MAX, .kept_size = k->s->kept_size,
	};
	char path[SANDBOX_PATH_MAX];
	int log;

	prctl(PR_SET_NAME, "paxosd");
	enclose_enter(k->s, node);
	sandbox_path(path, sandbox_node(), SANDBOX_LOG);
	log = open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);
	if (log < 0 || dup2(log, STDOUT_FILENO) < 0 || dup2(log, STDERR_FILENO) < 0)
		return fail("cannot write %s: %s", path, strerror(errno));
	closefrom(STDERR_FILENO + 1);
	return service_supervise(ctl, &options);
}

/* The children get no copy of the nodes, and the services find the sockets at once. */
static int keeper_start(struct ctl *ctl, struct keeper *k, int signals)
{
	const uint32_t count = k->s->config.count;
	struct rlimit files;
	const char *why;
	uint32_t node;
	int gate[2], first[2];
	pid_t pid;

	if (pipe2(gate, O_CLOEXEC))
		return fail_process();
	k->command = fork_gated(k, gate);
	if (!k->command)
		_exit(command_run(k->s));
	close(gate[0]);
	k->gate = gate[1];
	if (k->command < 0 || setpgid(0, 0) || pipe2(gate, O_CLOEXEC) || pipe2(first, O_CLOEXEC))
		return fail_process();
	k->followers = gate[1];
	signal(SIGPIPE, SIG_IGN);
	signal(SIGTTOU, SIG_IGN);
	for (node = 1; node <= count; node++) {
		pid = fork_gated(k, node == 1 ? first : gate);
		if (!pid)
			_exit(service_run(ctl, k, node));
		if (pid < 0)
			return fail_process();
	}
	if (!getrlimit(RLIMIT_NOFILE, &files))
		setrlimit(RLIMIT_NOFILE, &(struct rlimit){ files.rlim_max, files.rlim_max });
	why = nodes_open(&k->s->config, signals);
	if (why)
		return fail("cannot start the sandbox: %s", why);
	gate_open(&first[1]);
	return EXIT_DONE;
}

static bool services_are_ready(const struct sandbox *s)
{
	char path[PATH_MAX];
	uint32_t node;

	for (node = 1; node <= s->config.count; node++) {
		snprintf(path, sizeof(path), "%s/%u/" SANDBOX_RUN "/%s/" PAXOS_ACCESS_READ,
			 sandbox_root(), node, s->config.name);
		if (access(path, F_OK))
			return false;
	}
	return true;
}

/* Returns the exit code of the sandbox, or -1 if it goes on. */
static int keeper_take_signals(const struct keeper *k, int signals)
{
	struct signalfd_siginfo info;
	int status;
	pid_t pid;

	while (read(signals, &info, sizeof(info)) > 0) {
		if (info.ssi_signo == SIGCHLD)
			continue;
		if (k->gate >= 0 || getppid() != k->parent)
			return 128 + (int)info.ssi_signo;
		kill(k->command, (int)info.ssi_signo);
	}
	while ((pid = waitpid(-1, &status, WNOHANG)) > 0)
		if (pid == k->command)
			return exit_code(status);
	return -1;
}

static int keeper_run(struct ctl *ctl, struct keeper *k, const sigset_t *set)
{
	const int signals = signalfd(-1, set, SFD_NONBLOCK | SFD_CLOEXEC);
	const uint64_t end = now_ms() + START_MS;
	int rc;

	prctl(PR_SET_NAME, "paxos-sandbox");
	if (signals < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) || prctl(PR_SET_PDEATHSIG, SIGTERM) ||
	    getppid() != k->parent)
		return fail_process();
	rc = enclose_bar_module() ? : keeper_start(ctl, k, signals);
	if (rc)
		return rc;
	for (;;) {
		rc = nodes_turn() ? keeper_take_signals(k, signals) : -1;
		if (rc >= 0)
			return rc;
		if (k->gate < 0)
			continue;
		if (now_ms() >= end)
			return fail("the nodes of the sandbox have not started within %d s",
				    START_MS / 1000);
		if (!nodes_are_ready())
			continue;
		gate_open(&k->followers);
		if (services_are_ready(k->s))
			gate_open(&k->gate);
	}
}

static int wait_for_keeper(pid_t keeper, const sigset_t *set)
{
	siginfo_t info;
	int status;

	while (waitpid(keeper, &status, WNOHANG) != keeper) {
		/* A terminal signals the command itself, except when it hangs up. */
		if (sigwaitinfo(set, &info) > 0 && info.si_signo != SIGCHLD &&
		    (info.si_code != SI_KERNEL || info.si_signo == SIGHUP))
			kill(keeper, info.si_signo);
	}
	if (WIFSIGNALED(status)) {
		fail("the process of the nodes has ended: %s", strsignal(WTERMSIG(status)));
		enclose_kill();
	}
	return exit_code(status);
}

/* Returns the exit code of the command. */
int sandbox_run(struct ctl *ctl, const struct sandbox *s)
{
	struct keeper k = { s, getpid() };
	sigset_t set;
	pid_t keeper;
	int rc;

	fill_signals(&set);
	sigprocmask(SIG_BLOCK, &set, &k.mask);
	signal(SIGCHLD, SIG_DFL);
	enclose_spare_children();
	rc = prctl(PR_SET_CHILD_SUBREAPER, 1) ? fail_process() : enclose_make(s);
	keeper = rc ? -1 : fork();
	if (!keeper) {
		rc = keeper_run(ctl, &k, &set);
		enclose_kill();
		enclose_delete();
		_exit(rc);
	}
	rc = rc ? : keeper < 0 ? fail_process() : wait_for_keeper(keeper, &set);
	enclose_delete();
	return rc;
}
