// SPDX-License-Identifier: GPL-2.0
/* tcp-sink BYTES: reads values of BYTES bytes from one connection, and acknowledges them. */
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include "sink.h"

static char buffer[1 << 20];

static void die(const char *what)
{
	perror(what);
	exit(1);
}

int main(int argc, char **argv)
{
	struct sockaddr_in addr = { .sin_family = AF_INET, .sin_port = htons(SINK_PORT) };
	const int bytes = argc == 2 ? atoi(argv[1]) : 0, one = 1;
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	uint64_t received = 0, values = 0;
	ssize_t n;

	if (bytes <= 0) {
		fputs("usage: tcp-sink BYTES\n", stderr);
		return 1;
	}
	if (mlockall(MCL_CURRENT))
		die("mlockall");
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one)) ||
	    bind(fd, (struct sockaddr *)&addr, sizeof(addr)) || listen(fd, 1))
		die("listen");
	fd = accept(fd, NULL, NULL);
	if (fd < 0 || setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one)))
		die("accept");
	while ((n = recv(fd, buffer, sizeof(buffer), 0)) > 0) {
		received += n;
		if (received / bytes == values)
			continue;
		values = received / bytes;
		if (send(fd, &values, sizeof(values), MSG_NOSIGNAL) != sizeof(values))
			die("send");
	}
	return n < 0;
}
