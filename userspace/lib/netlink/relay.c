// SPDX-License-Identifier: LGPL-2.1-or-later
/* Passes the calls on a channel to the sandbox, see sandbox.h. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nl.h"

#define PARTS	2	/* of each call: the head and the argument */

union control {
	struct cmsghdr head;
	char bytes[CMSG_SPACE(sizeof(int))];
};

/* Send one message, with the descriptor @passed unless it is -1. Returns as sendmsg() does. */
ssize_t relay_send(int fd, struct iovec *iov, size_t count, int passed, int flags)
{
	union control control = { .head = { CMSG_LEN(sizeof(passed)), SOL_SOCKET, SCM_RIGHTS } };
	const struct msghdr msg = {
		.msg_iov = iov, .msg_iovlen = count, .msg_control = passed < 0 ? NULL : &control,
		.msg_controllen = passed < 0 ? 0 : sizeof(control),
	};

	memcpy(CMSG_DATA(&control.head), &passed, sizeof(passed));
	return TEMP_FAILURE_RETRY(sendmsg(fd, &msg, flags | MSG_NOSIGNAL));
}

/* Like recvmsg(). A descriptor that comes with the message replaces *@passed, which may be -1. */
ssize_t relay_receive(int fd, struct iovec *iov, size_t count, int *passed, int flags)
{
	union control control;
	struct msghdr msg = {
		.msg_iov = iov, .msg_iovlen = count, .msg_control = &control,
		.msg_controllen = CMSG_LEN(sizeof(*passed)),
	};
	const ssize_t length = recvmsg(fd, &msg, flags | MSG_CMSG_CLOEXEC);

	if (length < 0 || !CMSG_FIRSTHDR(&msg) || control.head.cmsg_type != SCM_RIGHTS)
		return length;
	if (*passed >= 0)
		close(*passed);
	memcpy(passed, CMSG_DATA(&control.head), sizeof(*passed));
	return length;
}

/**
 * struct relay - one call
 * @head: its head, and then that of the reply
 * @sent: the parts of the call
 * @count: their number
 * @runs: receives the runs
 * @entries: receives the entries
 * @passed: the descriptor of the reply, or -1
 */
struct relay {
	struct sandbox_call head;
	struct iovec sent[PARTS + 1 + SANDBOX_VALUES_MAX];
	size_t count;
	struct iovec runs;
	struct iovec entries;
	int passed;
};

static void relay_init(struct relay *r, unsigned int request, void *arg, uint32_t size)
{
	r->head = (struct sandbox_call){ request, size };
	r->sent[0] = (struct iovec){ &r->head, sizeof(r->head) };
	r->sent[1] = (struct iovec){ arg, size };
	r->count = PARTS;
	r->runs = (struct iovec){ };
	r->entries = (struct iovec){ };
	r->passed = -1;
}

/* Make the descriptor of a channel unreadable. */
static void relay_clear(int fd)
{
	recv(fd, &(char){ 0 }, 1, MSG_DONTWAIT);
}

/* Returns 0 or a negative errno. The end of the sandbox is the end of its groups. */
static int relay_exchange(int fd, struct relay *r)
{
	struct iovec reply[] = { r->sent[0], r->sent[1], r->runs, r->entries };
	int pair[2], error;
	ssize_t n;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	n = relay_send(fd, r->sent, r->count, pair[1], 0);
	error = errno;
	close(pair[1]);
	if (n > 0) {
		n = TEMP_FAILURE_RETRY(relay_receive(pair[0], reply, ARRAY_SIZE(reply), &r->passed,
						     0));
		error = n ? errno : EPIPE;
	}
	close(pair[0]);
	if (n <= 0)
		return error == EPIPE || error == ECONNRESET ? -ENODEV : -error;
	if (r->head.flags & SANDBOX_STALE)
		relay_clear(fd);
	return -(int)r->head.error;
}

static void relay_tell(const struct relay *r, uint64_t text, uint32_t length)
{
	if (text && length && *r->head.why)
		snprintf((char *)(uintptr_t)text, length, "%.255s", r->head.why);
}

/* Add as many values of @e as fit into one call. The sandbox refuses one that is too long. */
static void relay_add_values(struct relay *r, struct paxos_channel_enter *e)
{
	struct paxos_channel_value *v = (void *)(uintptr_t)e->values;
	uint32_t n, length, bytes = 0;

	r->count++;
	for (n = 0; n < MIN(e->n_values, SANDBOX_VALUES_MAX); n++) {
		length = v[n].length > PAXOS_VALUE_MAX ? 0 : v[n].length;
		bytes += length;
		if (bytes > SANDBOX_BYTES_MAX)
			break;
		r->sent[r->count++] = (struct iovec){ (void *)(uintptr_t)v[n].addr, length };
	}
	e->n_values = n;
	r->sent[PARTS] = (struct iovec){ v, n * sizeof(*v) };
}

/* Go on with @e, without waiting. Submit only if @submits, and read only after the last value. */
static int relay_enter_once(int fd, struct paxos_channel_enter *e, bool submits)
{
	struct paxos_channel_run *runs = (void *)(uintptr_t)e->runs;
	struct paxos_channel_enter part = *e;
	struct relay r;
	int rc;

	relay_init(&r, PAXOS_CHANNEL_ENTER, &part, sizeof(part));
	part.n_values = submits ? e->n_values - e->taken : 0;
	part.sequence += e->taken;
	if (part.n_values && e->values && e->kind != PAXOS_KIND_CLOSE) {
		part.values += e->taken * sizeof(struct paxos_channel_value);
		relay_add_values(&r, &part);
	}
	part.max_runs = MIN(e->max_runs - e->n_runs, (uint32_t)(SANDBOX_BYTES_MAX / sizeof(*runs)));
	part.min_done = e->max_runs ? 0 : e->min_done;
	r.runs = (struct iovec){ runs ? runs + e->n_runs : NULL, part.max_runs * sizeof(*runs) };
	rc = relay_exchange(fd, &r);
	relay_tell(&r, e->text, e->text_length);
	if (rc)
		return rc;
	e->taken += part.taken;
	e->n_runs += part.n_runs;
	return part.taken < part.n_values ? -EAGAIN : 0;
}

static bool relay_has_enough(const struct paxos_channel_enter *e)
{
	const struct paxos_channel_run *runs = (const void *)(uintptr_t)e->runs;
	uint64_t done = 0;
	uint32_t i;

	for (i = 0; i < e->n_runs; i++)
		done += runs[i].count;
	return done >= e->min_done || e->n_runs == e->max_runs;
}

/* The sandbox has one thread and cannot wait for a caller, so the caller waits in poll(). */
static int relay_enter(int fd, struct paxos_channel_enter *e)
{
	const uint64_t end = nl_now() + e->timeout / 1000;
	struct pollfd p = { fd, POLLIN };
	uint32_t before = UINT32_MAX;
	uint64_t now;
	int rc;

	e->taken = 0;
	e->n_runs = 0;
	do
		rc = relay_enter_once(fd, e, true);
	while (!rc && e->taken < e->n_values);
	if (rc && !e->taken)
		return rc;
	for (rc = 0; !rc && !relay_has_enough(e) && (now = nl_now()) < end;) {
		/* News keep the descriptor readable. */
		if ((e->n_runs == before && poll(NULL, 0, 1)) ||
		    poll(&p, 1, (int)MIN((end - now) / 1000 + 1, 1000)) < 0)
			rc = -errno;
		before = e->n_runs;
		rc = rc ? : relay_enter_once(fd, e, false);
	}
	return e->taken || e->n_runs ? 0 : rc;
}

/* Get the number by which the sandbox knows the channel @fd, 0 = it is no socket. */
int relay_inode(int fd)
{
	struct stat st;

	return fstat(fd, &st) || !S_ISSOCK(st.st_mode) ? 0 : (int)st.st_ino;
}

/* Run the turn @part without waiting, and add its results to @t. */
static int relay_turn_once(int fd, struct paxos_channel_turn part, struct paxos_channel_turn *t,
			   bool *waits)
{
	const bool enters = part.parts & PAXOS_TURN_ENTER;
	struct paxos_channel_enter *e = &part.enter;
	struct relay r;
	int rc;

	relay_init(&r, SANDBOX_TURN, &part, sizeof(part));
	part.writer = enters ? relay_inode(t->writer) : 0;
	if (enters && e->n_values && e->values && e->kind != PAXOS_KIND_CLOSE) {
		relay_add_values(&r, e);
		/* A turn does not wait if a value was not taken. */
		if (e->n_values < t->enter.n_values)
			part.timeout = 0;
	}
	e->max_runs = enters ? MIN(e->max_runs, SANDBOX_RUNS_MAX) : 0;
	r.runs = (struct iovec){
		(void *)(uintptr_t)e->runs, e->max_runs * sizeof(struct paxos_channel_run),
	};
	if (part.parts & PAXOS_TURN_READ)
		r.entries = (struct iovec){ (void *)(uintptr_t)t->read.entries, t->read.length };
	rc = relay_exchange(fd, &r);
	if (r.head.flags & SANDBOX_STALE_WRITER)
		relay_clear(t->writer);
	relay_tell(&r, t->call.text, t->call.text_length);
	*waits = r.head.flags & SANDBOX_WAITS;
	if (rc)
		return rc;
	t->enter.taken += e->taken;
	t->enter.n_runs = e->n_runs;
	t->barrier += part.barrier;
	t->status = part.status;
	t->roster = part.roster;
	part.read.entries = t->read.entries;
	part.read.length = t->read.length;
	t->read = part.read;
	t->failed = part.failed;
	t->error = part.error;
	return 0;
}

/* Wait for the two channels of a turn, at most until @end. Returns 0 or a negative errno. */
static int relay_wait(struct pollfd fds[2], uint64_t end)
{
	const uint64_t now = nl_now(), left = end > now ? (end - now + 999) / 1000 : 0;

	/* The last wait has found no work, so something else keeps a descriptor readable. */
	if ((fds[0].revents || fds[1].revents) && poll(NULL, 0, 1))
		return -errno;
	return poll(fds, 2, (int)MIN(left, 1000)) < 0 ? -errno : 0;
}

/* The module's code decides whether the turn waits. The caller then does that in poll(). */
static int relay_turn(int fd, struct paxos_channel_turn *t)
{
	struct pollfd fds[] = { { .fd = fd, .events = POLLIN }, { .fd = -1, .events = POLLIN } };
	struct paxos_channel_turn rest;
	uint64_t end;
	bool waits;
	int rc;

	if (t->call.size != sizeof(*t))
		return -EINVAL;
	if (t->parts & PAXOS_TURN_ENTER)
		fds[1].fd = t->writer;
	end = nl_now() + t->timeout / 1000;
	t->enter.taken = 0;
	t->barrier = 0;
	rest = *t;
	while (!(rc = relay_turn_once(fd, rest, t, &waits)) && waits) {
		rest.enter.n_values = 0;
		rest.parts &= ~(uint32_t)PAXOS_TURN_BARRIER;
		rc = relay_wait(fds, end);
		if (rc && !t->enter.taken && !t->barrier) {
			t->timeout = 0;
			return rc;
		}
		if (rc || nl_now() >= end)
			rest.timeout = 0;
	}
	if (!t->enter.taken && !t->barrier)
		return rc;
	/* The caller must learn of the effect, or it would report a taken value as refused. */
	if (rc) {
		t->failed = rest.parts;
		t->error = (uint32_t)-rc;
	}
	if (t->enter.taken)
		t->failed &= ~(uint32_t)PAXOS_TURN_ENTER;
	if (!t->failed)
		t->error = 0;
	return 0;
}

/* Like ioctl() on a channel of the module, but returns 0 or a negative errno. */
int relay_ioctl(int fd, unsigned int request, void *arg)
{
	struct paxos_channel_call *call = arg;
	struct paxos_channel_read *read = arg;
	struct paxos_channel_open *open = arg;
	struct relay r;
	int rc;

	if (request == PAXOS_CHANNEL_ENTER)
		return relay_enter(fd, arg);
	if (request == PAXOS_CHANNEL_TURN)
		return relay_turn(fd, arg);
	relay_init(&r, request, arg,
		   call->size > SANDBOX_ARGUMENT_MAX || call->size < sizeof(*call) ? sizeof(*call) :
										     call->size);
	if ((request == PAXOS_CHANNEL_READ || request == PAXOS_CHANNEL_SKIM) &&
	    r.head.size >= sizeof(*read))
		r.entries = (struct iovec){ (void *)(uintptr_t)read->entries, read->length };
	rc = relay_exchange(fd, &r);
	relay_tell(&r, call->text, call->text_length);
	if (rc || request != PAXOS_CHANNEL_OPEN)
		return rc;
	open->fd = r.passed;
	return r.passed < 0 ? -EMFILE : 0;
}

/* Is @fd of the kind that a channel of the sandbox is? Nothing is sent to any other. */
bool relay_may_be_channel(int fd)
{
	struct sockaddr peer;
	socklen_t size = sizeof(int), length = sizeof(peer);
	int type;

	return !getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &size) && type == SOCK_SEQPACKET &&
	       !getpeername(fd, &peer, &length) && length == sizeof(peer.sa_family);
}
