/* SPDX-License-Identifier: GPL-2.0 */
/* The guard, and the messages between it and "lock run", which is called the tool here. */
#ifndef PAXOSCTL_GUARD_H
#define PAXOSCTL_GUARD_H

#include <signal.h>
#include <stdint.h>

#define GUARD_NAME	"paxos-guard"

/**
 * struct guard_order - a message from the tool
 * @until: time at which the lock expires, see nl_uptime(); 0 = the lock is lost
 * @signal: a signal that the tool got, 0 = none
 */
struct guard_order {
	uint64_t until;
	uint64_t signal;
};

/* The guard prints nothing, because a full pipe or a stopped terminal would block it. */
enum guard_news {
	GUARD_TERMINATES,	/* so many processes have outlived the command, and got SIGTERM */
	GUARD_KILLS,		/* so many of them got SIGKILL */
	GUARD_CANNOT_KILL,	/* the process with this id goes on */
	/* Each of these is the last message. No process of the job is left. */
	GUARD_FAILED,		/* the command has not started, because of this errno */
	GUARD_ENDED,		/* the command has ended, with this status of waitpid() */
	GUARD_LOST,		/* the job was ended, because the lock was not renewed */
};

struct guard_report {
	enum guard_news news;
	int value;
};

/**
 * struct guard_task - what a guard starts with
 * @argv: the command
 * @mask: the command's signal mask
 * @forwarded: the signals that the tool passes on
 * @until: time at which the lock expires
 * @ttl: time to live of the lock in ms
 */
struct guard_task {
	char **argv;
	sigset_t mask;
	sigset_t forwarded;
	uint64_t until;
	uint32_t ttl;
};

void guard_run(int fd, const struct guard_task *task) __attribute__((noreturn));

#endif /* PAXOSCTL_GUARD_H */
