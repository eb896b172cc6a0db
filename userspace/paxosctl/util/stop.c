// SPDX-License-Identifier: GPL-2.0
/*
 * Signals and closed pipes: an orderly end for commands that run until they are stopped.
 */
#include <poll.h>
#include <signal.h>
#include <string.h>

#include "paxosctl.h"

static volatile sig_atomic_t stopped;
static volatile uint64_t stopped_at;

/*
 * The first signal asks for an orderly end, and a second signal ends the process at once. But
 * timeout(1) sends each signal twice, to the process and to its process group. So ignore a second
 * signal that comes within half a second of the first.
 */
static void stop_handler(int number)
{
	uint64_t now = now_ms();

	if (stopped && now - stopped_at >= 500) {
		signal(number, SIG_DFL);
		raise(number);
	}
	if (!stopped)
		stopped_at = now;
	stopped = 1;
}

/* Makes SIGINT and SIGTERM set a flag that stop_asked() returns. */
void stop_on_signals(void)
{
	struct sigaction action;

	memset(&action, 0, sizeof(action));
	action.sa_handler = stop_handler;
	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
}

/*
 * Like stop_on_signals(), but a write that is blocked on a full pipe continues after the signal. If
 * the write were to fail with EINTR, stdio would drop the output in its buffer.
 */
void stop_after_writes(void)
{
	const struct sigaction action = { .sa_handler = stop_handler, .sa_flags = SA_RESTART };

	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
}

bool stop_asked(void)
{
	return stopped;
}

/* Sleep for @ms, or until @fd is readable, or until stop_asked() is true. */
void stop_wait(int fd, int ms)
{
	const struct timespec time = { ms / 1000, ms % 1000 * 1000000L };
	sigset_t all, before;

	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &before);
	if (!stopped)
		ppoll(&(struct pollfd){ fd, POLLIN }, 1, &time, &before);
	sigprocmask(SIG_SETMASK, &before, NULL);
}

/* Returns true if the output goes to a program, such as "head", and that program has ended. */
bool stop_unread(const struct ctl *ctl)
{
	struct pollfd p = { .fd = fileno(ctl->print.file) };

	return poll(&p, 1, 0) > 0 && p.revents & (POLLERR | POLLNVAL);
}
