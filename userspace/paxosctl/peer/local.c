// SPDX-License-Identifier: GPL-2.0
/* In a sandbox, Unix sockets replace those of tcp.c. An address ends with the node's id. */
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "transfer.h"

#define LOCAL_SOCKET	"helper"

static struct sockaddr_un local_path(const struct paxosnl_address *node, const char *file)
{
	struct sockaddr_un path = { .sun_family = AF_UNIX };
	char id[4];

	snprintf(id, sizeof(id), "%u", ntohl(node->v4.s_addr) & 0xff);
	sandbox_path(path.sun_path, id, file);
	return path;
}

static bool local_is_cut(const struct paxosnl_address *node)
{
	return !access(local_path(node, SANDBOX_CUT).sun_path, F_OK) ||
	       !access(local_path(node, SANDBOX_LAG).sun_path, F_OK);
}

static int local_fail(int fd)
{
	const int error = errno == ENOENT ? ECONNREFUSED : errno;

	close(fd);
	return -error;
}

int local_listen(const struct paxosnl_address *own)
{
	const struct sockaddr_un path = local_path(own, LOCAL_SOCKET);
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -errno;
	unlink(path.sun_path);
	return bind(fd, (const struct sockaddr *)&path, sizeof(path)) ? local_fail(fd) : fd;
}

/* Connect, and tell the other end the address of this node. */
int local_connect(struct paxosnl *nl, const char *name, const struct paxosnl_address *to)
{
	const struct sockaddr_un path = local_path(to, LOCAL_SOCKET);
	struct sockaddr_un from = { .sun_family = AF_UNIX };
	struct paxosnl_group g;
	int fd = paxosnl_group_get(nl, name, &g);

	if (fd)
		return fd;
	if (local_is_cut(to) || local_is_cut(&g.local))
		return -EHOSTUNREACH;
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	/* An abstract name: the address, and then bytes that no other socket has. */
	memcpy(from.sun_path + 1, &g.local.v4, sizeof(g.local.v4));
	randombytes_buf(from.sun_path + 1 + sizeof(g.local.v4), 16);
	return bind(fd, (struct sockaddr *)&from, sizeof(from)) ||
	       connect(fd, (const struct sockaddr *)&path, sizeof(path)) ? local_fail(fd) : fd;
}

/* Like accept(). */
int local_accept(int listener, struct sockaddr_in *peer)
{
	struct sockaddr_un from = { .sun_family = AF_UNIX };
	const int fd = accept(listener, (struct sockaddr *)&from, &(socklen_t){ sizeof(from) });

	peer->sin_family = AF_INET;
	memcpy(&peer->sin_addr, from.sun_path + 1, sizeof(peer->sin_addr));
	return fd;
}
