// SPDX-License-Identifier: GPL-2.0
/* See guard.h. */
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>

#include "guard.h"
#include "util/base.h"

static const int faults[] = { SIGBUS, SIGSEGV };
static struct sigaction earlier[ARRAY_SIZE(faults)];

static __thread sigjmp_buf *landing;	/* NULL = this thread has no guard */
static __thread const char *reason;

void guard_escape(const char *why)
{
	if (!landing)
		return;
	reason = why;
	siglongjmp(*landing, 1);
}

/* Without a guard, the instruction faults again, and then meets the earlier handler. */
static void take_fault(int number, siginfo_t *info, void *context)
{
	const bool is_sent = info->si_code <= 0;

	(void)context;
	if (!is_sent)
		guard_escape(number == SIGBUS ? "a block is unreadable, or beyond its end" :
						"a page is not valid");
	sigaction(number, &earlier[number == faults[1]], NULL);
	if (is_sent)
		raise(number);
}

/* With SA_NODEFER, the jump need not restore the signal mask, which would cost a system call. */
static void install(void)
{
	const struct sigaction action = {
		.sa_sigaction = take_fault, .sa_flags = SA_SIGINFO | SA_NODEFER,
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(faults); i++)
		sigaction(faults[i], &action, &earlier[i]);
}

void guard_install(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, install);
}

void guard_unblock(void)
{
	sigset_t set;
	size_t i;

	sigemptyset(&set);
	for (i = 0; i < ARRAY_SIZE(faults); i++)
		sigaddset(&set, faults[i]);
	pthread_sigmask(SIG_UNBLOCK, &set, NULL);
}

const char *guard_run(void (*read)(void *data), void *data)
{
	sigjmp_buf here;

	if (sigsetjmp(here, 0)) {
		landing = NULL;
		return reason;
	}
	landing = &here;
	read(data);
	landing = NULL;
	return NULL;
}
