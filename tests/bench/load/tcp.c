// SPDX-License-Identifier: GPL-2.0
/*
 * The target "tcp" (see target.h): sends each value to a sink (see ../tcp/sink.c) at each other
 * node. A value is complete when all sinks have acknowledged it. There is no log and no hash, so
 * the result is the cost of moving the bytes.
 */
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "../tcp/sink.h"
#include "target.h"

#define NETWORK		0x0a000000	/* see ../net.sh */
#define SINKS_MAX	14

static int fds[SINKS_MAX];
static uint64_t acknowledged[SINKS_MAX];
static int sinks;
static uint64_t reaped;

/* The sinks start in the background, so retry until they listen. */
static void tcp_open(const char *nodes)
{
	struct sockaddr_in addr = { .sin_family = AF_INET, .sin_port = htons(SINK_PORT) };
	int i, one = 1, tries = 1000;

	sinks = atoi(nodes) - 1;
	if (sinks < 1 || sinks > SINKS_MAX) {
		errno = EINVAL;
		die("number of nodes");
	}
	for (i = 0; i < sinks; i++) {
		addr.sin_addr.s_addr = htonl(NETWORK + i + 2);
		fds[i] = socket(AF_INET, SOCK_STREAM, 0);
		if (fds[i] < 0 || setsockopt(fds[i], IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one)))
			die("socket");
		while (connect(fds[i], (struct sockaddr *)&addr, sizeof(addr))) {
			if (!tries--)
				die("connect");
			usleep(10000);
		}
	}
}

static unsigned int tcp_submit(uint64_t first, unsigned int count, unsigned int bytes)
{
	static uint8_t values[TARGET_MANY * TARGET_BYTES];
	const ssize_t length = (ssize_t)count * bytes;
	int i;

	(void)first;
	for (i = 0; i < sinks; i++)
		if (send(fds[i], values, length, MSG_NOSIGNAL) != length)
			die("send");
	return count;
}

static unsigned int tcp_reap(uint64_t done[TARGET_MANY])
{
	uint64_t answers[512], end = reaped + TARGET_MANY;
	unsigned int n = 0;
	int i;

	for (i = 0; i < sinks; i++) {
		if (acknowledged[i] == reaped) {
			const ssize_t got = recv(fds[i], answers, sizeof(answers), 0);

			if (got <= 0 || got % sizeof(*answers))
				die("recv");
			acknowledged[i] = answers[got / sizeof(*answers) - 1];
		}
		if (acknowledged[i] < end)
			end = acknowledged[i];
	}
	while (reaped < end)
		done[n++] = reaped++;
	return n;
}

const struct target target_tcp = {
	.system = "tcp",
	.bytes_max = TARGET_BYTES,
	.open = tcp_open,
	.submit = tcp_submit,
	.reap = tcp_reap,
};
