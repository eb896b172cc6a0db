// SPDX-License-Identifier: GPL-2.0
/*
 * calls GROUP [overrun]: check the library's lower-level calls, which must be alike on the module
 * and in a sandbox. The log must have room for 2 MiB. "overrun" also lets the events overflow.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "netlink/sandbox.h"
#include "paxosnl.h"

#define VALUES	600
#define FOREVER	UINT64_MAX

#define expect(condition) \
	((condition) ? (void)0 : (printf("line %d: %s\n", __LINE__, #condition), exit(1)))

static struct paxos_channel_value values[VALUES];
static struct paxos_channel_run runs[VALUES];
static uint8_t bytes[PAXOS_VALUE_MAX + VALUES];
static struct paxosnl_channel *ch;
static uint64_t client, next = 1;
static struct paxosnl *nl;
static const char *group;
static unsigned int turns, single_calls;

/* The library reaches a channel of the module through this function. */
int ioctl(int fd, unsigned long request, ...)
{
	va_list args;
	void *arg;

	va_start(args, request);
	arg = va_arg(args, void *);
	va_end(args);
	++*(request == PAXOS_CHANNEL_TURN ? &turns : &single_calls);
	return (int)syscall(SYS_ioctl, fd, request, arg);
}

/* Likewise, in a sandbox. */
ssize_t sendmsg(int fd, const struct msghdr *msg, int flags)
{
	const struct sandbox_call *call = msg->msg_iov->iov_base;

	++*(call->request == SANDBOX_TURN ? &turns : &single_calls);
	return syscall(SYS_sendmsg, fd, msg, flags);
}

static struct paxos_channel_enter submission(uint32_t count)
{
	return (struct paxos_channel_enter){
		.client = client, .sequence = next, .values = (uintptr_t)values, .n_values = count,
		.kind = PAXOS_KIND_VALUE, .runs = (uintptr_t)runs, .max_runs = VALUES,
		.min_done = count, .timeout = FOREVER,
	};
}

static void submit(uint32_t count)
{
	struct paxos_channel_enter e = submission(count);
	uint32_t i;

	expect(!paxosnl_channel_enter(ch, &e) && e.taken == count);
	for (i = 0; i < e.n_runs; next += runs[i++].count)
		expect(runs[i].client == client && runs[i].sequence == next && runs[i].instance);
	expect(next == e.sequence + count);
}

static int entry_cb(const struct paxosnl_entry *entry, void *seen)
{
	const struct paxos_channel_value *v = &values[*(uint32_t *)seen];

	if (entry->client != client || entry->sequence != *(uint32_t *)seen + 1)
		return 0;
	expect(entry->length == v->length &&
	       (!v->length || !memcmp(entry->value, (void *)(uintptr_t)v->addr, v->length)));
	++*(uint32_t *)seen;
	return 0;
}

static void one_call_takes_many_values_of_any_length(void)
{
	uint32_t i, seen = 0;

	for (i = 0; i < VALUES; i++)
		values[i] = (struct paxos_channel_value){
			(uintptr_t)(bytes + i), i % 30 == 7 ? PAXOS_VALUE_MAX : i, 0,
		};
	submit(VALUES);
	expect(!paxosnl_entry_dump(nl, group, 1, 0, entry_cb, &seen) && seen == VALUES);
}

static void descriptor_is_readable_while_results_wait(void)
{
	struct pollfd p = { .fd = paxosnl_channel_fd(ch), .events = POLLIN };
	struct paxos_channel_enter e = submission(1);

	e.max_runs = 0;
	e.min_done = 0;
	expect(!poll(&p, 1, 0) && !paxosnl_channel_enter(ch, &e) && poll(&p, 1, -1) == 1);
	next++;
	e = submission(0);
	expect(!paxosnl_channel_enter(ch, &e) && e.n_runs == 1 && !poll(&p, 1, 0));
}

static void ignore(int number)
{
	(void)number;
}

/* Send a signal after each @us microseconds, 0 = stop. */
static void interrupt_every(long us)
{
	sigaction(SIGALRM, &(struct sigaction){ .sa_handler = ignore }, NULL);
	setitimer(ITIMER_REAL, &(struct itimerval){ { 0, us }, { 0, us } }, NULL);
}

static void wait_ends_with_its_timeout_or_a_signal(void)
{
	struct paxos_channel_enter e = submission(0);

	e.min_done = 1;
	e.timeout = 20000000;
	expect(!paxosnl_channel_enter(ch, &e) && !e.n_runs);
	e.timeout = FOREVER;
	interrupt_every(20000);
	expect(paxosnl_channel_enter(ch, &e) == -EINTR);
	interrupt_every(0);
}

/* A turn that submits @count values to @ch, and waits. */
static struct paxos_channel_turn turn_with(uint32_t count)
{
	struct paxos_channel_turn t = {
		.call.size = sizeof(t), .parts = PAXOS_TURN_ENTER | PAXOS_TURN_STATUS,
		.writer = paxosnl_channel_fd(ch), .timeout = FOREVER, .enter = submission(count),
		.status.flags = PAXOS_CHANNEL_CLEAR,
	};

	t.enter.min_done = 0;
	return t;
}

static int turn_on(struct paxosnl_channel *reader, struct paxos_channel_turn *t)
{
	return paxosnl_channel_call(reader, PAXOS_CHANNEL_TURN, &t->call);
}

static void turn_submits_waits_and_reads(struct paxosnl_channel *reader)
{
	struct pollfd p = { .fd = paxosnl_channel_fd(ch), .events = POLLIN };
	struct paxos_channel_turn t = turn_with(0);
	struct {
		struct paxos_channel_entry head;
		char bytes[8];
	} entry;

	t.timeout = 0;
	expect(!turn_on(reader, &t));
	const uint64_t instance = t.status.prefix + 1;

	*values = (struct paxos_channel_value){ .addr = (uintptr_t)"turn", .length = 4 };
	t = turn_with(1);
	t.parts |= PAXOS_TURN_READ;
	t.read = (struct paxos_channel_read){
		.from = instance, .entries = (uintptr_t)&entry, .length = sizeof(entry),
		.max_entries = 1,
	};
	expect(!turn_on(reader, &t) && !t.failed && t.enter.taken == 1 && t.enter.n_runs == 1);
	expect(runs->sequence == next++ && runs->instance == instance && !poll(&p, 1, 0));
	expect(t.status.prefix == instance && t.roster.leader && t.read.n_entries == 1);
	expect(entry.head.instance == instance && !memcmp(entry.bytes, "turn", 4));
	t = turn_with(0);
	t.parts |= PAXOS_TURN_BARRIER;
	expect(!turn_on(reader, &t) && !t.failed && t.barrier == 1);
	expect(t.status.barrier == 1 && t.status.barrier_instance == instance);
}

static void idle_turn_ends_with_its_timeout_or_a_signal(struct paxosnl_channel *reader)
{
	struct paxos_channel_turn t = turn_with(0);

	t.timeout = 20000000;
	expect(!turn_on(reader, &t) && !t.failed && !t.enter.n_runs && t.status.prefix);
	t.timeout = FOREVER;
	interrupt_every(20000);
	expect(turn_on(reader, &t) == -EINTR && !t.timeout);
	interrupt_every(0);
}

static void bad_turns_get_a_text(struct paxosnl_channel *reader)
{
	struct paxos_channel_turn t = turn_with(1);

	t.writer = STDOUT_FILENO;
	expect(turn_on(reader, &t) == -EBADF && strstr(paxosnl_channel_error(reader), "writer"));
	t.writer = paxosnl_channel_fd(reader);
	expect(!turn_on(reader, &t) && t.failed == PAXOS_TURN_ENTER && t.error == EPERM);
	expect(!t.enter.taken && strstr(paxosnl_channel_error(reader), "reading only"));
}

static void turns_work(void)
{
	struct paxosnl_channel *reader;

	expect(!paxosnl_channel_open_rights(nl, group, PAXOS_CHANNEL_MAY_READ, &reader));
	turn_submits_waits_and_reads(reader);
	idle_turn_ends_with_its_timeout_or_a_signal(reader);
	bad_turns_get_a_text(reader);
	paxosnl_channel_close(reader);
}

static int count_cb(const struct paxosnl_entry *entry, void *count)
{
	(void)entry;
	++*(unsigned int *)count;
	return 0;
}

/* A handle that makes single calls works too, so only their number shows which loop it runs. */
static void busy_handle_runs_on_turns(void)
{
	const struct paxosnl_application app = { .apply = count_cb, .topic = "turns" };
	unsigned int applied = 0;
	struct paxosnl_log *log;

	expect(!paxosnl_log_open(&log, group) && !paxosnl_log_follow(log, &app, &applied));
	expect(!paxosnl_log_append(log, "turns", "", 0, NULL) && !paxosnl_log_sync(log));
	applied = 0;
	turns = 0;
	single_calls = 0;
	for (unsigned int i = 1; i <= 100; i++)
		expect(!paxosnl_log_append(log, "turns", "", 0, NULL) && !paxosnl_log_sync(log) &&
		       applied == i);
	expect(turns >= 200 && single_calls < 50);
	paxosnl_log_close(log);
}

static void bad_calls_get_a_text(void)
{
	struct paxos_channel_status s = { .call.size = sizeof(s) };
	struct paxos_channel_enter e = submission(1);
	struct paxosnl_entry entry;

	values->length = PAXOS_VALUE_MAX + 1;
	expect(paxosnl_channel_enter(ch, &e) == -EMSGSIZE && !e.taken);
	expect(strstr(paxosnl_channel_error(ch), "32768"));
	values->length = 1;
	values->addr = 8;
	expect(paxosnl_channel_enter(ch, &e) == -EFAULT && !e.taken);
	values->addr = (uintptr_t)bytes;
	e.values = 0;
	expect(paxosnl_channel_enter(ch, &e) == -EFAULT && !e.taken);
	expect(paxosnl_channel_call(ch, PAXOS_CHANNEL_STATUS, &s.call) == -EPERM);
	s.call.size = 8;
	expect(paxosnl_channel_call(ch, PAXOS_CHANNEL_STATUS, &s.call) == -EINVAL);
	expect(strstr(paxosnl_channel_error(ch), "invalid size"));
	expect(paxosnl_channel_call(ch, PAXOS_CHANNEL_SKIM + 99, &s.call) == -ENOTTY);
	expect(paxosnl_entry_get(nl, "other", 1, &entry) == -ENOENT && paxosnl_refused(nl));
	expect(paxosnl_entry_get(nl, group, 1ULL << 31, &entry) == -ENODATA);
}

static void child_uses_a_passed_channel(void)
{
	const uint32_t rights = PAXOS_CHANNEL_MAY_SUBMIT | PAXOS_CHANNEL_MAY_READ;
	struct paxosnl_channel *both;
	struct paxosnl_log *log;
	int status;

	expect(!paxosnl_channel_open_rights(nl, group, rights, &both));
	if (!fork())
		_exit(paxosnl_log_open_channel(&log, paxosnl_channel_fd(both)) ||
		      paxosnl_log_append(log, NULL, "passed", 6, NULL) || paxosnl_log_sync(log));
	paxosnl_channel_close(both);
	expect(wait(&status) > 0 && !status);
	expect(paxosnl_log_open_channel(&log, STDOUT_FILENO) && errno == ENOTTY);
	paxosnl_log_close(log);
}

static int event_cb(const struct paxosnl_event *event, void *count)
{
	*(int *)count += event->type == PAXOS_CMD_DECIDED_NTF;
	return 0;
}

static void events_come_and_their_loss_is_told(int values)
{
	struct paxosnl *events;
	int i, count = 0, rc;

	expect(!paxosnl_open(&events) && !paxosnl_subscribe(events, PAXOS_MCGRP_DECIDED));
	for (i = 0; i < values; i++)
		submit(1);
	do
		rc = paxosnl_event_read(events, -1, event_cb, &count);
	while (!rc && count < values);
	expect(values == 1 ? !rc : rc == -ENOBUFS && count);
	paxosnl_close(events);
}

int main(int argc, char **argv)
{
	expect(argc > 1 && getrandom(&client, sizeof(client), 0) > 0);
	expect(getrandom(bytes, sizeof(bytes), 0) == sizeof(bytes));
	group = argv[1];
	expect(!paxosnl_open(&nl) && !paxosnl_channel_open(nl, group, &ch));
	one_call_takes_many_values_of_any_length();
	descriptor_is_readable_while_results_wait();
	wait_ends_with_its_timeout_or_a_signal();
	bad_calls_get_a_text();
	turns_work();
	busy_handle_runs_on_turns();
	child_uses_a_passed_channel();
	events_come_and_their_loss_is_told(argc > 2 ? 6000 : 1);
	paxosnl_channel_close(ch);
	paxosnl_close(nl);
	return 0;
}
