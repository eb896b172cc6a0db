// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl lock run and paxosctl election run: run a job while this process holds a lock. The
 * library renews the lock, and guard.c ends the job before the lock expires.
 *
 * This process blocks the signals that it passes on, and changes none of their actions. So the
 * command inherits the actions that it would have had without the tool.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "app/handle.h"
#include "claimant.h"
#include "guard.h"
#include "job.h"

/* All times are in ms. */
#define TTL_DEFAULT	10000
#define LOOK		500	/* longest time between two looks at the lock */
#define REMINDER	60000	/* a waiter repeats that the group is silent */

#define EXIT_HELD	EX_TEMPFAIL
#define RUN_LOST	(-1)	/* not an exit code: the job was ended for a lost lock */

static const int forwarded[] = {
	SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGALRM, SIGTERM, SIGWINCH,
};

/**
 * struct run - state of one "lock run" or "election run"
 * @c: the group and the name
 * @task: the command, and the time to live of the lock
 * @timeout: maximum time to wait for the lock, 0 = no limit
 * @tries: if another process holds the lock, give up at once
 * @value: for an election, the text that this process publishes with its claim, or NULL
 * @signals: a signalfd
 * @has_terminal: this process had a controlling terminal at its start
 * @stop: the first signal that has asked this process to stop, 0 = none
 * @dies_of: the signal with which this process ends after it has released the lock, 0 = none
 * @guard: the guard, while a job runs
 * @guard_fd: the socket to the guard
 * @guard_until: the lock's expiry time, as it was last sent to the guard
 */
struct run {
	struct claimant c;
	struct guard_task task;
	uint32_t timeout;
	bool tries;
	const char *value;
	int signals;
	bool has_terminal;
	int stop;
	int dies_of;
	pid_t guard;
	int guard_fd;
	uint64_t guard_until;
};

static int fail_start(int error)
{
	return fail("cannot start the command: %s", strerror(error));
}

static int run_block_signals(struct run *r)
{
	const int terminal = open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	sigset_t blocked;

	r->has_terminal = terminal >= 0;
	if (r->has_terminal)
		close(terminal);
	sigemptyset(&r->task.forwarded);
	for (size_t i = 0; i < ARRAY_SIZE(forwarded); i++)
		sigaddset(&r->task.forwarded, forwarded[i]);
	blocked = r->task.forwarded;
	sigaddset(&blocked, SIGPIPE);
	r->signals = signalfd(-1, &blocked, SFD_NONBLOCK | SFD_CLOEXEC);
	if (r->signals < 0)
		return fail_start(errno);
	sigprocmask(SIG_BLOCK, &blocked, &r->task.mask);
	return EXIT_DONE;
}

/*
 * Without a terminal, SIGHUP asks a server to reload. That must not end a standby, whose server
 * will read its configuration when it starts.
 */
static bool run_is_stopped_by(const struct run *r, int number)
{
	const bool is_hangup = number == SIGHUP && r->has_terminal;
	struct sigaction action;

	if (!sigaction(number, NULL, &action) && action.sa_handler == SIG_IGN)
		return false;
	return is_hangup || number == SIGINT || number == SIGQUIT || number == SIGALRM ||
	       number == SIGTERM;
}

/* Get the next signal for the job, 0 = none. */
static int run_next_signal(struct run *r)
{
	struct signalfd_siginfo info;

	while (read(r->signals, &info, sizeof(info)) > 0) {
		const int number = (int)info.ssi_signo;

		if (!r->stop && run_is_stopped_by(r, number))
			r->stop = number;
		if (sigismember(&r->task.forwarded, number))
			return number;
	}
	return 0;
}

/* While no job runs, signals have no recipient. */
static bool run_is_stopped(struct run *r)
{
	while (run_next_signal(r))
		continue;
	return r->stop;
}

static void run_unblock_signals(struct run *r)
{
	run_is_stopped(r);
	close(r->signals);
	sigprocmask(SIG_SETMASK, &r->task.mask, NULL);
}

/* A shell, systemd and other parents tell a death by a signal from an exit with 128 plus it. */
static void die_of(int number)
{
	sigset_t set;

	/* A core dump of the tool could overwrite that of the command. */
	prctl(PR_SET_DUMPABLE, 0);
	fflush(NULL);
	signal(number, SIG_DFL);
	sigemptyset(&set);
	sigaddset(&set, number);
	sigprocmask(SIG_UNBLOCK, &set, NULL);
	raise(number);
}

/* Returns the exit code for process 1 of a container, which cannot kill itself. */
static int run_end_by(struct run *r, int number)
{
	r->dies_of = number;
	return 128 + number;
}

/* Wait for the group, a signal or the guard, and let the library work. */
static void run_poll(struct run *r, uint64_t timeout)
{
	struct pollfd fds[] = {
		{ .fd = paxosnl_log_fd(r->c.log), .events = POLLIN },
		{ .fd = r->signals, .events = POLLIN },
		{ .fd = r->guard ? r->guard_fd : -1, .events = POLLIN },
	};

	poll(fds, ARRAY_SIZE(fds), (int)MIN(timeout, LOOK));
	paxosnl_log_run(r->c.log, 0);
}

static int run_give_up(struct run *r, struct paxosnl_lock *lock)
{
	const enum paxosnl_status status = paxosnl_lock_wait(lock, 0);
	const bool is_held = status == PAXOSNL_REFUSED && errno == EBUSY;

	/* Under cron, each line of output is a mail. */
	if (!is_held || isatty(STDERR_FILENO))
		fail("cannot get the %s \"%s\": %s", claimant_noun(&r->c), r->c.name,
		     paxosnl_log_error(r->c.log));
	if (is_held)
		return EXIT_HELD;
	return status == PAXOSNL_FAILED ? EXIT_USAGE : EXIT_REFUSED;
}

/*
 * Wait for the lock. Returns EXIT_DONE once this process holds it. Never returns EXIT_UNKNOWN,
 * because after a failure it is certain that the user's command has not run.
 */
static int run_wait(struct run *r, struct paxosnl_lock *lock)
{
	const uint64_t begun = now_ms(), end = r->timeout ? begun + r->timeout : UINT64_MAX;
	uint64_t now = begun, complain_at = begun + SILENCE;

	do {
		run_poll(r, end - now);
		now = now_ms();
		if (run_is_stopped(r))
			return r->c.election ? RUN_LOST : run_end_by(r, r->stop);
		if (paxosnl_lock_wait(lock, 0) != PAXOSNL_NOT_KNOWN) {
			complain_at = now + SILENCE;
		} else if (now >= complain_at) {
			if (claimant_is_removed(&r->c))
				return EXIT_REFUSED;
			fail("still waiting for the %s \"%s\": %s", claimant_noun(&r->c), r->c.name,
			     paxosnl_log_error(r->c.log));
			complain_at = now + REMINDER + SILENCE;
		}
	} while (paxosnl_lock_state(lock) == PAXOSNL_LOCK_WAITING && now < end);
	return paxosnl_lock_token(lock) ? EXIT_DONE : run_give_up(r, lock);
}

static int run_start_guard(struct run *r, uint64_t until)
{
	int fds[2], rc;
	pid_t pid;

	/*
	 * This process may have inherited SIG_IGN for SIGCHLD. The kernel would then reap the
	 * children of this process at once, and their exit statuses would be lost.
	 */
	signal(SIGCHLD, SIG_DFL);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) ||
	    socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds))
		return fail_start(errno);
	r->task.until = until;
	pid = fork();
	if (!pid) {
		close(fds[0]);
		guard_run(fds[1], &r->task);
	}
	rc = pid < 0 ? fail_start(errno) : EXIT_DONE;
	close(fds[1]);
	if (rc) {
		close(fds[0]);
		return rc;
	}
	r->guard = pid;
	r->guard_fd = fds[0];
	r->guard_until = until;
	return EXIT_DONE;
}

/* Give the guard the lock's expiry time if that has changed, and the signal @number unless 0. */
static void run_tell_guard(struct run *r, uint64_t until, int number)
{
	const struct guard_order order = { .until = until, .signal = (uint64_t)number };

	if (until == r->guard_until && !number)
		return;
	kill(r->guard, SIGCONT);
	if (send(r->guard_fd, &order, sizeof(order), MSG_DONTWAIT | MSG_NOSIGNAL) > 0)
		r->guard_until = until;
}

static void warn_survivor_cb(pid_t pid, void *data)
{
	const struct run *r = data;

	fail("the kernel refuses to kill process %d, which may outlast the %s \"%s\": kill it as root",
	     pid, claimant_noun(&r->c), r->c.name);
}

/* Returns true, and sets @rc to an exit code or RUN_LOST, once no process of the job is left. */
static bool run_hear_guard(struct run *r, int *rc)
{
	struct guard_report report;
	const ssize_t length = recv(r->guard_fd, &report, sizeof(report), MSG_DONTWAIT);

	/* The first recv() fails with ECONNRESET if the guard ended with an order unread. */
	if (length < 0 && (errno == EAGAIN || errno == ECONNRESET))
		return false;
	if (length != sizeof(report)) {
		job_kill(warn_survivor_cb, r);
		fail("the process " GUARD_NAME " was killed, so the command is killed too");
		*rc = run_end_by(r, SIGKILL);
		return true;
	}
	switch (report.news) {
	case GUARD_TERMINATES:
		fail("the command has ended, so SIGTERM goes to %d of its processes that still run",
		     report.value);
		return false;
	case GUARD_KILLS:
		fail("SIGKILL goes to %d of the command's processes, which did not exit within the ttl",
		     report.value);
		return false;
	case GUARD_CANNOT_KILL:
		warn_survivor_cb(report.value, r);
		return false;
	case GUARD_FAILED:
		*rc = fail_start(report.value);
		break;
	case GUARD_ENDED:
		*rc = WIFEXITED(report.value) ? WEXITSTATUS(report.value) :
						run_end_by(r, WTERMSIG(report.value));
		break;
	case GUARD_LOST:
		*rc = RUN_LOST;
		break;
	}
	TEMP_FAILURE_RETRY(waitpid(r->guard, NULL, 0));
	return true;
}

/* Returns the exit status of the command, or RUN_LOST. */
static int run_hold(struct run *r, struct paxosnl_lock *lock)
{
	char token[24];
	int rc, number;

	snprintf(token, sizeof(token), "%" PRIu64, paxosnl_lock_token(lock));
	if (setenv("PAXOS_TOKEN", token, 1))
		return fail_start(errno);
	rc = run_start_guard(r, lock_until(lock));
	if (rc)
		return rc;
	do {
		run_poll(r, LOOK);
		do {
			number = run_next_signal(r);
			run_tell_guard(r, lock_until(lock), number);
		} while (number);
	} while (!run_hear_guard(r, &rc));
	close(r->guard_fd);
	r->guard = 0;
	if (rc == RUN_LOST)
		fail("the %s \"%s\" with token %s is lost, and the command has been ended: %s",
		     claimant_noun(&r->c), r->c.name, token,
		     paxosnl_lock_wait(lock, 0) ? paxosnl_log_error(r->c.log) :
						  "it was not renewed in time");
	return rc;
}

/* Wait for the lock, run the job, and release the lock. */
static int run_turn(struct run *r)
{
	const struct claimant *c = &r->c;
	struct paxosnl_lock *lock;
	enum paxosnl_status status;
	int rc;

	if (c->election)
		status = paxosnl_election_open(c->log, c->name, r->value, r->task.ttl, &lock);
	else if (r->tries)
		status = paxosnl_lock_try(c->log, c->name, r->task.ttl, &lock);
	else
		status = paxosnl_lock_open(c->log, c->name, r->task.ttl, &lock);
	if (status)
		return claimant_fail(c, status);
	rc = run_wait(r, lock);
	if (!rc)
		rc = run_hold(r, lock);
	else if (r->timeout)
		paxosnl_log_set_timeout(c->log, MIN(r->timeout, SILENCE));
	paxosnl_lock_close(lock);
	return rc;
}

/*
 * Each renewal of a lock adds an entry to the log. Once the log is full, no lock can be renewed. So
 * warn if the log is half full and has no automatic trim policy.
 */
static void claimant_warn_untrimmed(struct claimant *c)
{
	struct paxosnl_group group;

	if (!paxosnl_group_get(c->ctl->nl, c->group, &group) &&
	    group.trim_policy == PAXOS_TRIM_MANUAL && group.log_used > group.log_size / 2)
		fail("warning: the log is half full, and locks end when it is full; try \"paxosctl group set %s trim auto\"",
		     c->group);
	ctl_unwatch(c->ctl);
}

static int run_turns(struct run *r)
{
	const uint32_t usual_timeout = MIN(r->task.ttl, SILENCE);
	int rc;

	if (paxosnl_log_fd(r->c.log) < 0)
		return claimant_fail(&r->c, PAXOSNL_FAILED);
	claimant_warn_untrimmed(&r->c);
	/*
	 * Set how long the library waits for the group to decide a request for the lock. The lock's
	 * time to live starts when the request is made. So if the decision takes longer, the lock
	 * has already expired.
	 */
	paxosnl_log_set_timeout(r->c.log, r->tries && r->timeout ? r->timeout : usual_timeout);
	do
		rc = run_turn(r);
	while (rc == RUN_LOST && r->c.election && !run_is_stopped(r));
	if (rc == RUN_LOST)
		return r->c.election ? EXIT_DONE : EXIT_UNKNOWN;
	return rc;
}

static int run_parse(struct run *r, int argc, char **argv, struct arg *args, size_t count)
{
	int words = 0, rc = claimant_names(&r->c, &argc, &argv, true);

	if (rc)
		return rc;
	while (words < argc && strcmp(argv[words], "--"))
		words++;
	if (words + 1 >= argc)
		return argc && ctl_asks_help(argv[argc - 1]) ? EXIT_USAGE :
		       fail("the command is missing: expected \"-- COMMAND\" at the end");
	rc = args_parse(words, argv, args, count);
	if (rc)
		return rc;
	r->task.argv = calloc((size_t)(argc - words), sizeof(*argv));
	if (!r->task.argv)
		return fail("out of memory");
	memcpy(r->task.argv, argv + words + 1, (size_t)(argc - words - 1) * sizeof(*argv));
	return EXIT_DONE;
}

static int run_main(struct run *r, int argc, char **argv, struct arg *args, size_t count)
{
	int rc = run_parse(r, argc, argv, args, count) ? : job_check() ? : claimant_open(&r->c) ? :
		 run_block_signals(r);
	const bool has_begun = !rc;

	if (has_begun)
		rc = run_turns(r);
	free(r->task.argv);
	/* Closing waits for the release, which a late copy of a signal must not interrupt. */
	paxosnl_log_close(r->c.log);
	if (r->dies_of)
		die_of(r->dies_of);
	if (has_begun)
		run_unblock_signals(r);
	return rc;
}

int lock_run(struct ctl *ctl, int argc, char **argv)
{
	struct run r = { .c.ctl = ctl, .task.ttl = TTL_DEFAULT };
	struct arg args[] = {
		{ "ttl", ARG_MS, &r.task.ttl, false, PAXOSNL_TTL_MIN, UINT32_MAX },
		{ "timeout", ARG_MS, &r.timeout, false, 1, UINT32_MAX },
		{ "try", ARG_FLAG, &r.tries },
	};

	return run_main(&r, argc, argv, args, ARRAY_SIZE(args));
}

int election_run(struct ctl *ctl, int argc, char **argv)
{
	struct run r = { .c = { .ctl = ctl, .election = true }, .task.ttl = TTL_DEFAULT };
	struct arg args[] = {
		{ "ttl", ARG_MS, &r.task.ttl, false, PAXOSNL_TTL_MIN, UINT32_MAX },
		{ "value", ARG_TEXT, &r.value, false, 0, PAXOSNL_NAME_MAX },
	};

	return run_main(&r, argc, argv, args, ARRAY_SIZE(args));
}
