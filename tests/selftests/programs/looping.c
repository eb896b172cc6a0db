// SPDX-License-Identifier: GPL-2.0
/*
 * looping GROUP MODE [COUNT]: run a handle that has an application.
 *
 *   append, sync   make COUNT such calls, while the process has the name "counted"
 *   epoll          check a handle in the program's epoll set
 *   signals        check the wait for a lock that another handle has
 */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <paxosnl.h>

#define expect(condition) \
	((condition) ? (void)0 : (printf("line %d: %s\n", __LINE__, #condition), exit(1)))

static struct paxosnl_log *handle, *other;
static int applied, results;

static int apply(const struct paxosnl_entry *entry, void *data)
{
	(void)data;
	applied += entry->length == 1 && *(const char *)entry->value == 'x';
	return 0;
}

static void count_result(const struct paxosnl_receipt *receipt, void *data)
{
	(void)data;
	expect(!receipt->status);
	results++;
}

static void append(struct paxosnl_log *log)
{
	expect(!paxosnl_log_append(log, "t", "x", 1, NULL));
}

static void repeat(bool appends, int count)
{
	int i;

	prctl(PR_SET_NAME, "counted");
	for (i = 0; i < count; i++)
		if (appends)
			append(handle);
		else
			expect(!paxosnl_log_sync(handle));
	prctl(PR_SET_NAME, "looping");
	expect(applied == (appends ? count : 0));
}

static void run_until(int set, const int *count, int wanted)
{
	struct epoll_event event;

	while (*count < wanted) {
		if (paxosnl_log_wait_time(handle))
			expect(epoll_wait(set, &event, 1, 10000) == 1 && event.data.ptr == &handle);
		expect(!paxosnl_log_run(handle, 0));
	}
}

static void in_epoll_set(void)
{
	const int set = epoll_create1(0);
	struct epoll_event event;
	pid_t child;

	expect(paxosnl_log_set_epoll(handle, -1, NULL) && errno == EBADF);
	expect(!paxosnl_log_set_epoll(handle, set, &handle));
	expect(paxosnl_log_fd(handle) < 0 && errno == EEXIST);
	expect(paxosnl_log_fd(other) >= 0 && paxosnl_log_set_epoll(other, set, NULL));
	expect(!paxosnl_log_submit(handle, "t", "x", 1, count_result, NULL));
	expect(!paxosnl_log_wait_time(handle));
	run_until(set, &results, 1);
	expect(paxosnl_log_wait_time(handle) && !epoll_wait(set, &event, 1, 0));

	/* A child that closes the handle leaves the set alone. */
	if (!fork()) {
		paxosnl_log_close(handle);
		_exit(0);
	}
	wait(NULL);
	append(other);
	run_until(set, &applied, 2);

	/* A child that has the descriptors does not keep them in the set. */
	child = fork();
	if (!child)
		_exit(pause());
	paxosnl_log_close(handle);
	append(other);
	expect(!epoll_wait(set, &event, 1, 100) && !kill(child, SIGKILL));
}

static void count_signal(int number)
{
	results += number == SIGUSR1;
}

static void only_a_handler_ends_a_wait(void)
{
	static const int signals[] = { SIGSTOP, SIGCONT, SIGUSR1 };
	struct paxosnl_lock *held, *lock;
	int i;

	signal(SIGUSR1, count_signal);
	expect(!paxosnl_lock_open(other, "a", 60000, &held) && !paxosnl_lock_wait(held, -1));
	expect(!paxosnl_lock_open(handle, "a", 60000, &lock));
	if (!fork()) {
		for (i = 0; i < 3; i++) {
			usleep(200000);
			kill(getppid(), signals[i]);
		}
		_exit(0);
	}
	expect(paxosnl_lock_wait(lock, -1) && results == 1);
	paxosnl_lock_close(held);
	expect(!paxosnl_lock_wait(lock, -1));
}

int main(int argc, char **argv)
{
	const struct paxosnl_application app = { .apply = apply, .topic = "t" };

	alarm(30);
	expect(argc > 2 && !paxosnl_log_open(&handle, argv[1]));
	expect(!paxosnl_log_open(&other, argv[1]) && !paxosnl_log_follow(handle, &app, NULL));
	append(handle);
	expect(!paxosnl_log_sync(handle));
	applied = 0;
	if (argc > 3)
		repeat(!strcmp(argv[2], "append"), atoi(argv[3]));
	else if (!strcmp(argv[2], "epoll"))
		in_epoll_set();
	else
		only_a_handler_ends_a_wait();
	return 0;
}
