// SPDX-License-Identifier: GPL-2.0
/*
 * Makes requests at a socket of the service without the checks of the library.
 *
 *	bare dump SOCKET	print each byte that the socket and its channel give
 *	bare refusals SOCKET	make the requests that this socket and its channel must refuse
 *	bare hoard SOCKET	take channels until the service refuses, and print their number
 *	bare save SOCKET	begin a save; after SIGUSR1, end it, submit, and print both results
 *	bare unread SOCKET	submit and read no result; print how many values each channel takes
 *	bare netlink GROUP	print the changes of the voters; one must be short and one long
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "netlink/access.h"

#define SHORT_COPY	256	/* PAXOS_SHORT_COPY of the module */

#define expect(holds)	expect_at(holds, #holds, __LINE__)

static struct sockaddr_un address = { .sun_family = AF_UNIX };
static struct paxos_access_request request = { .version = PAXOS_ACCESS_VERSION };
static struct paxos_access_reply reply;
static char bytes[1 << 20];
static int channel = -1;

static void expect_at(bool holds, const char *what, int line)
{
	if (holds)
		return;
	fprintf(stderr, "line %d: expected %s (request %u: %s)\n", line, what, request.op,
		reply.why);
	exit(1);
}

static void print(const void *from, size_t length)
{
	expect(fwrite(from, 1, length, stdout) == length);
}

/* Returns the connection. */
static int ask(uint32_t op)
{
	const int fd = socket(AF_UNIX, SOCK_STREAM, 0);
	struct cmsghdr control[2] = { 0 };
	struct iovec iov = { &reply, sizeof(reply) };
	struct msghdr msg = {
		.msg_iov = &iov, .msg_iovlen = 1,
		.msg_control = control, .msg_controllen = sizeof(control),
	};

	request.op = op;
	expect(!connect(fd, (struct sockaddr *)&address, sizeof(address)));
	expect(write(fd, &request, sizeof(request)) == sizeof(request));
	expect(recvmsg(fd, &msg, MSG_WAITALL) == sizeof(reply));
	expect(!msg.msg_controllen == (op != PAXOS_ACCESS_CHANNEL || reply.error));
	if (msg.msg_controllen) {
		memcpy(&channel, CMSG_DATA(control), sizeof(channel));
		memcpy(request.identity, reply.identity, sizeof(reply.identity));
	}
	return fd;
}

/* The snapshot must have one block. A request for a second one ends the connection. */
static void dump_snapshot(void)
{
	const int fd = ask(PAXOS_ACCESS_FIND);
	const uint64_t blocks[] = { 0, 1 };
	ssize_t n;

	print(&reply, sizeof(reply));
	expect(!reply.error && write(fd, blocks, sizeof(blocks)) == sizeof(blocks));
	while ((n = read(fd, bytes, sizeof(bytes))) > 0)
		print(bytes, n);
}

static void dump(void)
{
	struct paxos_channel_status status = { .call.size = sizeof(status) };
	struct paxos_channel_info info = { .call.size = sizeof(info) };
	struct paxos_channel_open further = {
		.call.size = sizeof(further), .rights = PAXOS_CHANNEL_MAY_READ,
	};
	struct paxos_channel_read r = {
		.call.size = sizeof(r), .entries = (uintptr_t)bytes, .length = sizeof(bytes),
		.max_entries = UINT32_MAX,
	};

	print(&reply, sizeof(reply));
	/* A further channel must not tell more. */
	expect(!ioctl(channel, PAXOS_CHANNEL_OPEN, &further));
	channel = further.fd;
	expect(!ioctl(channel, PAXOS_CHANNEL_INFO, &info));
	expect(!ioctl(channel, PAXOS_CHANNEL_STATUS, &status));
	r.from = status.trim + 1;
	expect(!ioctl(channel, PAXOS_CHANNEL_READ, &r) && r.n_entries == r.prefix - r.trim);
	print(&info, sizeof(info));
	print(&status, sizeof(status));
	print(&r, sizeof(r));
	print(bytes, r.used + 4096);
	dump_snapshot();
}

static int submit(uint32_t kind)
{
	struct paxos_channel_value value = { .addr = (uintptr_t)bytes, .length = 48 };
	struct paxos_channel_enter e = {
		.client = 1, .sequence = 1, .values = (uintptr_t)&value, .n_values = 1,
		.kind = kind,
	};

	return ioctl(channel, PAXOS_CHANNEL_ENTER, &e) ? errno : 0;
}

static void refusals(bool reads)
{
	struct paxos_channel_open further = {
		.call.size = sizeof(further), .rights = PAXOS_CHANNEL_MAY_SUBMIT,
	};
	struct paxos_channel_holder holder = { .call.size = sizeof(holder) };
	uint32_t op;

	expect(ioctl(channel, PAXOS_CHANNEL_LEND, &holder) && errno == EPERM);
	expect(ioctl(channel, PAXOS_CHANNEL_REVOKE, &holder) && errno == EPERM);
	expect(submit(PAXOS_KIND_MEMBERSHIP) == (reads ? EPERM : EINVAL));
	expect(submit(PAXOS_KIND_EXPIRE) == (reads ? EPERM : EINVAL));
	close(ask(ACCESS_OPS));
	expect(reply.error == (reads ? EPERM : EOPNOTSUPP));
	if (!reads)
		return;
	expect(submit(PAXOS_KIND_VALUE) == EPERM);
	expect(ioctl(channel, PAXOS_CHANNEL_OPEN, &further) && errno == EPERM);
	for (op = PAXOS_ACCESS_SAVE; op < ACCESS_OPS; op++) {
		close(ask(op));
		expect(reply.error == EPERM);
	}
}

static void hoard(void)
{
	struct paxos_channel_open further = {
		.call.size = sizeof(further), .rights = PAXOS_CHANNEL_MAY_READ,
	};
	int n;

	for (n = 1; !reply.error && n < 2 * PAXOS_CHANNEL_MASKED_MAX; n += !reply.error) {
		if (!ioctl(channel, PAXOS_CHANNEL_OPEN, &further))
			continue;
		expect(errno == EMFILE);
		close(ask(PAXOS_ACCESS_CHANNEL));
	}
	expect(reply.error == EMFILE);
	dprintf(1, "%d\n", n);
	pause();
}

static void save(void)
{
	struct paxos_channel_status status = { .call.size = sizeof(status) };
	struct paxos_channel_open further = {
		.call.size = sizeof(further), .rights = PAXOS_CHANNEL_MAY_SUBMIT,
	};
	const uint32_t pieces[] = { 4, 0x61616161, 0 };
	sigset_t go;
	bool saved;
	int fd;

	sigemptyset(&go);
	sigaddset(&go, SIGUSR1);
	sigprocmask(SIG_BLOCK, &go, NULL);
	expect(!ioctl(channel, PAXOS_CHANNEL_STATUS, &status));
	expect(!ioctl(channel, PAXOS_CHANNEL_OPEN, &further));
	channel = further.fd;
	request.instance = status.prefix;
	fd = ask(PAXOS_ACCESS_SAVE);
	expect(!reply.error);
	dprintf(1, "began\n");
	sigwaitinfo(&go, NULL);
	saved = send(fd, pieces, sizeof(pieces), MSG_NOSIGNAL) > 0 &&
		recv(fd, &reply, sizeof(reply), MSG_WAITALL) == sizeof(reply);
	expect(!reply.error);
	printf("%s, %s\n", saved ? "saved" : "cut off", strerror(submit(PAXOS_KIND_VALUE)));
}

/* Returns the number of values that the channel takes before it says that it has too many. */
static uint32_t fill(int fd, uint64_t client)
{
	static struct paxos_channel_value values[4096];
	char why[128];
	struct paxos_channel_enter e = {
		.client = client, .sequence = 1, .values = (uintptr_t)values, .n_values = 4096,
		.kind = PAXOS_KIND_VALUE, .text = (uintptr_t)why, .text_length = sizeof(why),
	};
	size_t i;

	for (i = 0; i < e.n_values; i++)
		values[i] = (struct paxos_channel_value){ .addr = (uintptr_t)bytes, .length = 1 };
	for (;; e.sequence += e.taken) {
		if (!ioctl(fd, PAXOS_CHANNEL_ENTER, &e))
			continue;
		expect(errno == EAGAIN || errno == ENOSPC);
		if (strstr(why, "unread results"))
			return e.sequence - 1;
		poll(NULL, 0, 1);
	}
}

/* The room returns when a channel reads its results, and when it is closed. */
static void unread(void)
{
	struct paxos_channel_open further = {
		.call.size = sizeof(further), .rights = PAXOS_CHANNEL_MAY_SUBMIT,
	};
	struct paxos_channel_enter e = { .runs = (uintptr_t)bytes, .max_runs = 32768 };
	int fd[6], i;

	for (i = 0; i < 6; i++) {
		expect(!ioctl(channel, PAXOS_CHANNEL_OPEN, &further));
		fd[i] = further.fd;
		if (i == 4)
			expect(!ioctl(fd[2], PAXOS_CHANNEL_ENTER, &e));
		if (i == 5)
			close(fd[4]);
		printf("%u ", fill(fd[i], i + 1));
		/* Let the last results arrive. */
		poll(NULL, 0, i == 2 ? 1000 : 0);
	}
}

static int print_change(const struct paxosnl_entry *entry, void *found)
{
	if (entry->kind != PAXOS_KIND_MEMBERSHIP)
		return 0;
	((bool *)found)[entry->length > SHORT_COPY] = true;
	print(entry->value, entry->length);
	return 0;
}

static int dump_changes(const char *group)
{
	bool found[2] = { false };
	struct paxosnl *nl;

	expect(!paxosnl_open(&nl) && !paxosnl_entry_dump(nl, group, 1, 0, print_change, found));
	expect(found[0] && found[1]);
	return 0;
}

int main(int argc, char **argv)
{
	expect(argc == 3);
	if (!strcmp(argv[1], "netlink"))
		return dump_changes(argv[2]);
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", argv[2]);
	close(ask(PAXOS_ACCESS_CHANNEL));
	if (!strcmp(argv[1], "dump"))
		dump();
	else if (!strcmp(argv[1], "hoard"))
		hoard();
	else if (!strcmp(argv[1], "save"))
		save();
	else if (!strcmp(argv[1], "unread"))
		unread();
	else
		refusals(!strcmp(basename(argv[2]), PAXOS_ACCESS_READ));
	return 0;
}
